//! Checks that `docs/guides/embedding.md` matches the generated snippets.

use crate::app::share::snippet::{HEIGHT, LinkTarget, Snippet, Tool};
use crate::app::{Settings, Ui};
use leaseline_verify::files;

#[test]
fn docs_match_the_generated_snippets() {
    let snippet = Snippet {
        base_url: "https://a.example/v1/".to_owned(),
        target: LinkTarget::Gallery { name: "paused-holder".to_owned(), variant: None },
        title: "Paused holder, late write".to_owned(),
        settings: Settings { ui: Ui::Minimal, ..Settings::default() },
        height: HEIGHT,
    };
    // The Quarto snippet is indented because it contains code fences.
    let docs: String = files::read("docs/guides/embedding.md")
        .lines()
        .map(|line| format!("{}\n", line.strip_prefix("    ").unwrap_or(line)))
        .collect();
    for tool in Tool::ALL {
        let text = snippet.render(tool);
        assert!(
            docs.contains(&text),
            "{}: docs/guides/embedding.md is missing\n{text}",
            tool.keyword()
        );
    }
}
