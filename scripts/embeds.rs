//! Prints the embed snippet for each tool as JSON, for `scripts/embeds.mjs`:
//!
//!     cargo run --example embeds -- https://a.example/v1/

use leaseline_web::{HEIGHT, LinkTarget, Settings, Snippet, Tool, Ui};
use serde_json::{Map, Value};

fn main() {
    let Some(base_url) = std::env::args().nth(1).filter(|base_url| base_url.ends_with('/')) else {
        eprintln!("usage: embeds BASE_URL (must end in /)");
        std::process::exit(2);
    };
    let snippet = Snippet {
        base_url,
        target: LinkTarget::Gallery {
            name: "paused-holder".to_owned(),
            variant: Some("fencing off".to_owned()),
        },
        title: "Paused holder, late write".to_owned(),
        settings: Settings { ui: Ui::Minimal, ..Settings::default() },
        height: HEIGHT,
    };
    let snippets: Map<String, Value> = Tool::ALL
        .iter()
        .map(|tool| (tool.keyword().to_owned(), Value::from(snippet.render(*tool))))
        .collect();
    println!("{}", Value::Object(snippets));
}
