//! Converts the Markdown on standard input to HTML.
//!
//! The build runs it on the chapter, `docs/chapter/leases-and-fencing.md`.

use std::io;

fn main() -> io::Result<()> {
    leaseline_web::write_chapter(&io::read_to_string(io::stdin())?, io::stdout())
}
