//! Converts the Markdown on standard input to HTML.
//!
//! The build runs it on the chapter, `docs/chapter/leases-and-fencing.md`.

use pulldown_cmark::{Options, Parser, html};
use std::io;

fn main() -> io::Result<()> {
    let markdown = io::read_to_string(io::stdin())?;
    let options = Options::ENABLE_TABLES | Options::ENABLE_SMART_PUNCTUATION;
    html::write_html_io(io::stdout(), Parser::new_ext(&markdown, options))
}
