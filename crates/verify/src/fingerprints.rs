//! Fingerprints of the gallery traces, shared by the native and browser tests.

use leaseline_course::gallery::gallery;
use leaseline_engine::run::{compile, simulate};
use leaseline_engine::scenario::Document;

/// Returns a `scenario / variant: fingerprint` line for each gallery scenario and variant.
pub fn for_gallery() -> String {
    let mut lines = String::new();
    for entry in gallery() {
        let document = Document::parse(entry.json).expect("the gallery is valid");
        lines.push_str(&line(entry.name, "as written", &document));
        for variant in &document.variants {
            let patched = document.variant(&variant.name).expect("the gallery is valid");
            lines.push_str(&line(entry.name, &variant.name, &patched));
        }
    }
    lines
}

fn line(scenario: &str, variant: &str, document: &Document) -> String {
    let compiled = compile(&document.scenario).expect("the gallery is valid");
    let trace = simulate(&compiled.plan);
    let record_count = trace.records.len();
    format!("{scenario} / {variant}: {:016x}, {record_count} records\n", trace.fingerprint())
}
