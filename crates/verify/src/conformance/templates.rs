//! The files in `crates/conformance/templates/`: how to run each preset's templates against the
//! real library, and the results of the last run.

use std::collections::BTreeMap;

use leaseline_engine::scenario::{Check, Library, Preset};
use serde::{Deserialize, Serialize};

use super::recording::load;
use crate::files;

/// The hand-written test of one preset's templates, or of one file of example code.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TemplateCheck {
    /// The name of the preset, or of a file in `crates/design/snippets/`.
    pub name: String,
    /// The suite that provides the library and the server.
    pub suite: String,
    /// The program in the suite's `templates/` directory that the code is inserted into.
    pub harness: String,
    /// The title of the template that configures the server.
    pub server_config: Option<String>,
    /// What the harness checks, in a sentence or two.
    pub checks: String,
    /// The runs.
    pub cases: Vec<TemplateCase>,
}

/// One run of a harness.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TemplateCase {
    /// The settings that differ from the preset's defaults.
    #[serde(default)]
    pub settings: BTreeMap<String, String>,
    /// The target's check.
    pub check: Option<Check>,
    /// The lines that the harness must print.
    pub prints: Vec<String>,
}

/// The record of a [`TemplateCheck`] whose cases have all passed.
#[derive(Debug, Deserialize, Serialize)]
pub struct TemplateResult {
    /// The name and version of the library.
    pub client: String,
    /// The name and version of the server.
    pub server: String,
    /// The date of the run.
    pub day: String,
    /// See [`TemplateCheck::checks`].
    pub checked: String,
    /// See [`TemplateCheck::fingerprint`].
    pub fingerprint: String,
}

impl TemplateCheck {
    /// Loads all checks. Panics if the file is missing or invalid.
    pub fn load_all() -> Vec<Self> {
        load("crates/conformance/templates/checks.json")
    }

    /// Returns the code to run in a case, by title. Panics if a setting is invalid.
    pub fn code(&self, case: &TemplateCase) -> BTreeMap<String, String> {
        let Some(preset) = Preset::named(&self.name) else {
            let code = files::read(&format!("crates/design/snippets/{}", self.name));
            return BTreeMap::from([(self.name.clone(), code)]);
        };
        let mut library = Library::new(preset);
        for (name, value) in &case.settings {
            library.set(name, value).unwrap_or_else(|error| panic!("{}: {error}", self.name));
        }
        library
            .configuration(case.check.as_slice())
            .into_iter()
            .map(|block| (block.title, block.code))
            .collect()
    }

    /// Returns a hash of the templates, and of each case's code and expected output.
    pub fn fingerprint(&self) -> String {
        let templates = Preset::named(&self.name).into_iter().flat_map(|preset| &preset.templates);
        let mut lines: Vec<_> = templates.flat_map(|template| template.lines.clone()).collect();
        for case in &self.cases {
            lines.extend(self.code(case).into_values());
            lines.extend(case.prints.clone());
        }
        fingerprint(&lines)
    }
}

impl TemplateResult {
    /// The file with the results, relative to the workspace root.
    pub const PATH: &str = "crates/conformance/templates/results.json";

    /// Loads the results, by the name of their check. Panics if the file is missing or invalid.
    pub fn load_all() -> BTreeMap<String, Self> {
        load(Self::PATH)
    }
}

/// Returns a hash of some lines of code.
pub(super) fn fingerprint(lines: &[String]) -> String {
    // This is FNV-1a. The standard library's hasher may change between versions of Rust.
    let hash = lines.join("\n").bytes().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3)
    });
    format!("{hash:016x}")
}
