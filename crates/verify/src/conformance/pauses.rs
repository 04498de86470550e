//! The designs whose reports are tried with real workers and real pauses, and the recorded results.

use std::collections::BTreeMap;

use leaseline::analysis::questionnaire::Work;
use leaseline::scenario::CodeBlock;
use leaseline::{Detail, Options};
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};
use serde::{Deserialize, Serialize};

use super::recording::load;
use super::templates::fingerprint;
use crate::fixtures::answers;

/// The points at which the first worker is stopped.
pub const STOP_POINTS: [&str; 3] = ["before-read", "before-write", "after-write"];

/// A read-modify-write job under one library's lock, whose target checks nothing.
#[derive(Clone, Copy, Debug)]
pub struct PauseTrial {
    /// The name of the preset, and of the suite that provides its library and its server.
    pub name: &'static str,
    /// The settings, as `leaseline new` takes them. A short lease keeps the pauses short.
    pub settings: &'static str,
    /// The program in the suite's `templates/` directory.
    pub worker: &'static str,
    /// The number of jobs that the two workers have, each of which adds 1 to the counter.
    pub job_count: i64,
}

/// The code that a user would copy from a report.
#[derive(Debug)]
pub struct ReportCode {
    /// The title of the first fix that protects the data.
    pub fix: String,
    /// The code for the design as it is.
    pub control: Vec<CodeBlock>,
    /// The same, with the blocks that the fix adds or replaces.
    pub fixed: Vec<CodeBlock>,
}

/// The record of a [`PauseTrial`].
#[derive(Debug, Deserialize, Serialize)]
pub struct PauseResult {
    /// The name and version of the library.
    pub client: String,
    /// The name and version of the lock's server.
    pub server: String,
    /// The date of the run.
    pub day: String,
    /// See [`ReportCode::fix`].
    pub fix: String,
    /// The final counter for each of [`STOP_POINTS`], without the fix.
    pub control: Vec<i64>,
    /// The same with the fix.
    pub fixed: Vec<i64>,
    /// See [`ReportCode::fingerprint`].
    pub fingerprint: String,
}

impl PauseTrial {
    /// All trials.
    pub const ALL: [Self; 4] = [
        Self { name: "redis-py", settings: "timeout=2s", worker: "worker.py", job_count: 2 },
        Self {
            name: "psycopg",
            settings: "autocommit=true idle_session_timeout=2s",
            worker: "worker.py",
            job_count: 2,
        },
        Self {
            name: "etcd-concurrency",
            settings: "WithTTL=3s",
            worker: "worker.go",
            job_count: 2,
        },
        Self {
            name: "bullmq",
            settings: "lockDuration=2s stalledInterval=1s",
            worker: "worker.mjs",
            job_count: 1,
        },
    ];

    /// Cuts the code out of the Markdown of the design's report. Panics if no fix protects the data.
    pub fn code(&self) -> ReportCode {
        let answers = answers(&format!("{} {}", self.name, self.settings), Work::Update, "100ms");
        let design = answers.design().expect("valid answers");
        let report = design.assess(Options::default(), Detail::Brief).expect("a valid design");
        let fixes = &report.advice.as_ref().expect("a finished report").fixes;
        let index = fixes.iter().position(|fix| fix.adds_protection).expect("a protecting fix");

        let markdown = report.to_markdown(None);
        let code_after =
            |marker: &str| code_blocks(&markdown[markdown.find(marker).expect("a section")..]);
        let control = code_after("### Code for this design");
        let mut fixed = code_after(&format!("\n{}. **", index + 1));
        for block in &control {
            if fixed.iter().all(|other| other.title != block.title) {
                fixed.push(block.clone());
            }
        }
        ReportCode { fix: fixes[index].title.clone(), control, fixed }
    }

    /// Returns whether the counter is always right with the fix, and at least once wrong without it.
    pub fn is_passed_by(&self, result: &PauseResult) -> bool {
        let right = [self.job_count; STOP_POINTS.len()];
        result.fixed == right && result.control != right
    }
}

impl ReportCode {
    /// Returns a hash of all the code.
    pub fn fingerprint(&self) -> String {
        let blocks = self.control.iter().chain(&self.fixed);
        fingerprint(&Vec::from_iter(blocks.map(|block| block.code.clone())))
    }
}

impl PauseResult {
    /// The file with the results, relative to the workspace root.
    pub const PATH: &str = "crates/conformance/templates/pauses.json";

    /// Loads the results, by the name of their trial. Panics if the file is missing or invalid.
    pub fn load_all() -> BTreeMap<String, Self> {
        load(Self::PATH)
    }
}

/// Returns the fenced blocks up to the end of the first list item. The paragraph above each is its title.
fn code_blocks(markdown: &str) -> Vec<CodeBlock> {
    let mut blocks = Vec::new();
    let mut text = String::new();
    for event in Parser::new(markdown) {
        match event {
            Event::Start(Tag::Paragraph) => text.clear(),
            Event::Text(part) => text += &part,
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                blocks.push(CodeBlock::new(text.trim_end_matches(':'), &language, ""));
                text.clear();
            }
            Event::End(TagEnd::CodeBlock) => {
                blocks.last_mut().expect("an open block").code.clone_from(&text)
            }
            Event::End(TagEnd::Item) => break,
            _ => {}
        }
    }
    blocks
}
