//! The designs whose reports are tried with real workers and real pauses, and the recorded results.

use std::collections::BTreeMap;

use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{DesignReport, Detail, assess};
use leaseline_design::questionnaire::Work;
use leaseline_engine::scenario::CodeBlock;
use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};
use serde::{Deserialize, Serialize};

use super::recording::load;
use super::templates::fingerprint;
use crate::fixtures::answers;

/// The points at which the first worker is stopped. The last is after the write is sent, and before
/// its response is read.
pub const STOP_POINTS: [&str; 4] = ["before-read", "before-write", "after-write", "in-flight"];

/// A read-modify-write job under one library's lock, whose target checks nothing.
#[derive(Clone, Copy, Debug)]
pub struct PauseTrial {
    /// The name of the preset.
    pub name: &'static str,
    /// The suite that provides the library and its server.
    pub suite: &'static str,
    /// The identifier of the fix to apply.
    pub fix: &'static str,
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
    /// The title of the fix.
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
    pub const ALL: [Self; 5] = [
        Self {
            name: "curator-mutex",
            suite: "curator",
            fix: "lock-store",
            settings: "sessionTimeoutMs=6s",
            worker: "Worker.java",
            job_count: 2,
        },
        Self {
            name: "redis-py",
            suite: "redis-py",
            fix: "compare-and-set",
            settings: "timeout=2s",
            worker: "worker.py",
            job_count: 2,
        },
        Self {
            name: "psycopg",
            suite: "psycopg",
            fix: "token",
            settings: "autocommit=true idle_session_timeout=2s",
            worker: "worker.py",
            job_count: 2,
        },
        Self {
            name: "etcd-concurrency",
            suite: "etcd-concurrency",
            fix: "token",
            settings: "WithTTL=3s",
            worker: "worker.go",
            job_count: 2,
        },
        Self {
            name: "bullmq",
            suite: "bullmq",
            fix: "idempotency-key",
            settings: "lockDuration=2s stalledInterval=1s",
            worker: "worker.mjs",
            job_count: 1,
        },
    ];

    /// Returns the code in the design's report. Panics unless the fix protects the data.
    pub fn code(&self) -> ReportCode {
        let lock = format!("{} {}", self.name, self.settings);
        ReportCode::of(&report(&lock, Work::Update, "100ms"), self.fix)
    }

    /// Returns whether the counter is always right with the fix, and at least once wrong without it.
    pub fn is_passed_by(&self, result: &PauseResult) -> bool {
        let right = [self.job_count; STOP_POINTS.len()];
        result.fixed == right && result.control != right
    }
}

/// The billing job: look whether the charge was made, work, and then charge.
#[derive(Debug)]
pub struct BillingTrial {
    /// The shortest harmful pause, as the report's first sentence gives it.
    pub pause_seconds: f64,
    /// The code without and with the idempotency key.
    pub code: ReportCode,
}

/// One recorded run of the [`BillingTrial`].
#[derive(Debug, PartialEq, Deserialize, Serialize)]
pub struct BillingRun {
    /// The length of the first worker's stop between its look and its charge.
    pub pause_millis: u64,
    /// Whether the requests have the idempotency key.
    pub has_key: bool,
    /// The number of requests to charge that reach the provider.
    pub requests: u32,
    /// The number of charges that the provider makes.
    pub charges: u32,
    /// See [`ReportCode::fingerprint`].
    pub fingerprint: String,
}

impl BillingTrial {
    /// The lock, as `leaseline new` takes it.
    pub const LOCK: &str = "redis-py timeout=5s";
    /// The length of the work.
    pub const WORK_SECONDS: &str = "1";
    /// The file with the runs, relative to the workspace root.
    pub const PATH: &str = "crates/conformance/templates/billing.json";

    /// Reads the report. Panics unless it leads with a pause and offers the key.
    pub fn from_report() -> Self {
        let report = report(Self::LOCK, Work::Effect, &format!("{}s", Self::WORK_SECONDS));
        let pause = report.conclusion.harmful_pause.expect("a pause");
        Self {
            // The report shows tenths of a second.
            pause_seconds: (pause.seconds() * 10.0).round() / 10.0,
            code: ReportCode::of(&report, "idempotency-key"),
        }
    }

    /// Returns the runs as the report predicts them.
    pub fn predicted(&self) -> [BillingRun; 3] {
        let run = |factor: f64| BillingRun {
            pause_millis: (self.pause_seconds * factor * 1000.0).round() as u64,
            has_key: false,
            requests: 1,
            charges: 1,
            fingerprint: self.code.fingerprint(),
        };
        [
            run(0.8),
            BillingRun { requests: 2, charges: 2, ..run(1.2) },
            BillingRun { has_key: true, requests: 2, ..run(1.2) },
        ]
    }

    /// Loads the real runs. Panics if the file is missing or invalid.
    pub fn recorded() -> Vec<BillingRun> {
        load(Self::PATH)
    }
}

fn report(lock: &str, work: Work, duration: &str) -> DesignReport {
    let design = answers(lock, work, duration).design().expect("valid answers");
    assess(&design, Options::default(), Detail::Brief).expect("a valid design")
}

impl ReportCode {
    /// Cuts the code out of a report's Markdown.
    fn of(report: &DesignReport, fix_id: &str) -> Self {
        // The page has the code of every fix, but the Markdown has only that of the first two.
        let mut report = report.clone();
        let fixes = &mut report.advice.as_mut().expect("a finished report").protects;
        fixes.retain(|fix| fix.id == fix_id);
        let fix = fixes.first().expect("a protecting fix").title.clone();

        let markdown = report.to_markdown(None);
        let code_after =
            |marker: &str| code_blocks(&markdown[markdown.find(marker).expect("a section")..]);
        let control = code_after("### Code for this design");
        let mut fixed = code_after("\n1. **");
        for block in &control {
            if fixed.iter().all(|other| other.title != block.title) {
                fixed.push(block.clone());
            }
        }
        Self { fix, control, fixed }
    }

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
