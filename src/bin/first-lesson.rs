//! Prints the first step of the first lesson as HTML.
//!
//! The build inlines it in `index.html`, so visitors can read while the WebAssembly loads.

use leaseline_draw::part::render_to_string;
use leaseline_web::first_step;

fn main() {
    println!("{}", render_to_string((), |()| first_step()));
}
