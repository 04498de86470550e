//! Loads and runs scenarios for tests. These functions panic if a scenario is invalid.

use leaseline::analysis::explore::Explorer;
use leaseline::check::FindingId;
use leaseline::course::gallery::{gallery, gallery_entry};
use leaseline::report::Expectation;
use leaseline::scenario::print;
use leaseline::{Answer, Conclusion, Document, Options, Report, Run, Scenario};
use serde_json::Value;

use crate::files;

/// Parses a scenario file.
#[track_caller]
pub fn parse(file: &Value) -> Scenario {
    match Document::from_value(file.clone()) {
        Ok(document) => document.scenario,
        Err(errors) => panic!("{errors}\n{file}"),
    }
}

/// Parses and runs a scenario file.
#[track_caller]
pub fn run(file: &Value) -> Run {
    parse(file).run().expect("a valid scenario")
}

/// Reads and parses the scenario file at `path`, which is relative to the workspace root.
pub fn load(path: &str) -> Document {
    Document::parse(&files::read(path)).unwrap_or_else(|errors| panic!("{path}: {errors}"))
}

/// Parses the gallery scenario called `name`.
pub fn gallery_document(name: &str) -> Document {
    let entry = gallery_entry(name).unwrap_or_else(|| panic!("{name} is not in the gallery"));
    Document::parse(entry.json).unwrap_or_else(|errors| panic!("{name}: {errors}"))
}

/// Returns a variant of the gallery scenario called `name`.
pub fn gallery_variant(name: &str, variant: &str) -> Scenario {
    gallery_document(name).variant(variant).expect("a known variant").scenario
}

/// A parsed scenario file.
pub struct NamedDocument {
    /// The file's path, or its name in the gallery.
    pub name: String,
    /// The file's content.
    pub document: Document,
}

/// Parses every gallery scenario.
pub fn gallery_documents() -> impl Iterator<Item = NamedDocument> {
    gallery().iter().map(|entry| NamedDocument {
        name: entry.name.to_owned(),
        document: gallery_document(entry.name),
    })
}

/// Parses every file under `dir`, in the order of their paths.
pub fn documents_in(dir: &str) -> impl Iterator<Item = NamedDocument> + use<> {
    files::walk(dir).into_iter().map(|path| NamedDocument { document: load(&path), name: path })
}

/// The base scenario of a document, or one of its variants.
pub struct Version<'a> {
    /// The name of the variant. It is empty for the base scenario.
    pub variant: &'a str,
    /// The scenario, with the variant's patch applied.
    pub scenario: &'a Scenario,
    /// The expected outcome.
    pub expect: Option<&'a Expectation>,
}

/// Returns a document's base scenario, followed by its variants.
pub fn versions(document: &Document) -> impl Iterator<Item = Version<'_>> {
    let base =
        Version { variant: "", scenario: &document.scenario, expect: document.expect.as_ref() };
    let variants = document.variants.iter().map(|variant| Version {
        variant: &variant.name,
        scenario: &variant.scenario,
        expect: variant.expect.as_ref(),
    });
    std::iter::once(base).chain(variants)
}

/// Serializes, parses and runs a scenario, as if a user had opened it from a file.
pub fn replay(scenario: &Scenario) -> Report {
    let text = print(scenario).to_string();
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}\n{text}"));
    document.scenario.run().expect("a valid scenario").report
}

/// Returns whether the report has a finding of the kind `id`.
pub fn has_finding(report: &Report, id: FindingId) -> bool {
    report.findings.iter().any(|finding| finding.id == id)
}

/// Explores until the answer is known or the budget is spent, which is faster than a full search.
/// Looks at the answer after every `records_per_step` simulated records.
pub fn explore_until_known(
    scenario: &Scenario,
    options: Options,
    records_per_step: u64,
) -> Conclusion {
    let mut explorer = Explorer::new(scenario, options).expect("a valid scenario");
    while explorer.conclusion().answer == Answer::NotKnown && explorer.step(records_per_step) {}
    explorer.conclusion()
}
