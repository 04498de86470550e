//! `docs/embedding.md` shows the texts that the page writes.

use crate::app::snippet::{HEIGHT, LinkTarget, Snippet, Tool};
use crate::app::{Settings, Ui};

use leaseline_verify::files;

#[test]
fn the_docs_show_what_the_embed_button_writes() {
    let snippet = Snippet {
        home: "https://a.example/v1/".to_owned(),
        target: LinkTarget::Gallery { name: "paused-holder".to_owned(), variant: None },
        title: "Paused holder, late write".to_owned(),
        settings: Settings { ui: Ui::Min, ..Settings::default() },
        height: HEIGHT,
    };
    // Quarto's text is indented, because it contains code fences.
    let docs: String = files::read("docs/embedding.md")
        .lines()
        .map(|line| format!("{}\n", line.strip_prefix("    ").unwrap_or(line)))
        .collect();
    for tool in Tool::ALL {
        let text = snippet.text(tool);
        assert!(docs.contains(&text), "{}: docs/embedding.md does not have\n{text}", tool.word());
    }
}
