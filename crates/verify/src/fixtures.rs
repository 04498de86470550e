//! Loads and runs scenarios for tests. These functions panic if a scenario is invalid.

use leaseline_analysis::explore::{Conclusion, Explorer, Options};
use leaseline_course::gallery::{gallery, gallery_entry};
use leaseline_design::assessment::{Assessor, Detail, Stage};
use leaseline_design::questionnaire::{Habits, Questionnaire, TargetCheck, Work};
use leaseline_engine::scenario::{Expectation, Library, Preset, parse_duration, print};
use leaseline_engine::verdict::FindingId;
use leaseline_engine::{Document, Report, Run, Scenario};
use serde_json::{Map, Value, json};

use crate::files;

/// The lock services under which the default run must lose a deposit until fencing is on.
pub const TEXTBOOK_SYSTEMS: [&str; 5] = ["generic", "etcd", "zookeeper", "redis", "database"];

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

/// Rates a design, and stops after `last_stage` instead of going on to the figures and the fixes.
pub fn safety_after(scenario: &Scenario, options: Options, last_stage: Stage) -> Conclusion {
    const RECORDS_PER_STEP: u64 = 20_000;
    let mut assessor = Assessor::new(scenario, options, Detail::Full).expect("a valid scenario");
    while assessor.stage() <= last_stage && assessor.step(RECORDS_PER_STEP) {}
    assessor.report().conclusion
}

/// Explores until the answer is known or the budget is spent, which is faster than a full search.
/// Looks at the answer after every `records_per_step` simulated records.
pub fn explore_until_known(
    scenario: &Scenario,
    options: Options,
    records_per_step: u64,
) -> Conclusion {
    let mut explorer = Explorer::new(scenario, options).expect("a valid scenario");
    while explorer.rating().is_none() && explorer.step(records_per_step) {}
    explorer.conclusion()
}

/// Answers the three questions of *Check my design*. `lock` is a preset or a lock service, and its
/// settings, as for `leaseline new`. For example: `redis-py timeout=5`.
pub fn answers(lock: &str, work: Work, takes: &str) -> Questionnaire {
    let mut words = lock.split(' ');
    let name = words.next().expect("a name");
    let settings = words.filter_map(|word| word.split_once('='));
    let mut habits = Habits::default();
    let service = if let Some(preset) = Preset::named(name) {
        let mut library = Library::new(preset);
        for (name, value) in settings {
            library.set(name, value).expect("a valid setting");
        }
        library.into()
    } else {
        let mut lease: Map<_, _> = settings.map(|(key, text)| (key.into(), json!(text))).collect();
        let mut service = json!({ "system": name });
        if let Some(ttl) = lease.remove("ttl") {
            service["ttl"] = ttl;
        }
        let client = json!({ "name": "A", "lease": lease, "steps": [{ "acquire": {} }] });
        let scenario = parse(&json!({ "leaseline": 1, "service": service, "clients": [client] }));
        habits.lease = scenario.clients[0].lease;
        scenario.service
    };
    let duration = parse_duration(takes).expect("a duration");
    Questionnaire { service, work, duration, every: None, guard: TargetCheck::None, habits }
}
