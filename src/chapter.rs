//! Converts the chapter for the site's build.

use crate::app::examples::section_id;
use pulldown_cmark::{Options, Parser, html};
use std::io;

/// Writes `markdown` as HTML, with an id on each section.
///
/// # Errors
///
/// Fails if `output` does.
pub fn write_chapter(markdown: &str, output: impl io::Write) -> io::Result<()> {
    // The search links to each section.
    let with_id = |line: &str| match line.strip_prefix("## ") {
        Some(heading) => format!("{line} {{#{}}}\n", section_id(heading)),
        None => format!("{line}\n"),
    };
    let markdown: String = markdown.lines().map(with_id).collect();
    let options = Options::ENABLE_TABLES
        | Options::ENABLE_SMART_PUNCTUATION
        | Options::ENABLE_HEADING_ATTRIBUTES;
    html::write_html_io(output, Parser::new_ext(&markdown, options))
}
