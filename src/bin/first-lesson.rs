//! Prints the first step of the first lesson as HTML, and writes the pictures of its drag into the
//! directory that the argument names.
//!
//! The build inlines the HTML in `index.html`, so visitors can start while the WebAssembly loads.

use std::path::PathBuf;
use std::{env, fs, io};

use leaseline_draw::part::render_to_string;
use leaseline_web::{first_step, write_previews};

fn main() -> io::Result<()> {
    let site = env::args_os()
        .nth(1)
        .map(PathBuf::from)
        .ok_or_else(|| io::Error::other("usage: first-lesson SITE_DIRECTORY"))?;
    write_previews(|name, json| fs::write(site.join(name), json))?;
    println!("{}", render_to_string((), |()| first_step()));
    Ok(())
}
