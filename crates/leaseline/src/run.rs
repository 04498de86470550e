//! One run, and what became of its writes.

use std::fmt;
use std::time::Duration;

use leaseline_analysis::Analyze as _;
use leaseline_engine::scenario::print;
use leaseline_engine::table::{Intent, Row, Status};
use leaseline_engine::trace::RunInfo;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{self as engine, Fate, Outcome};

use crate::json::Draft;
use crate::{Error, Scenario};

/// One simulated execution of a [`Scenario`].
///
/// Printing it, with `{}` or `{:?}`, gives its events in order and then its verdict.
pub struct Run {
    scenario: Scenario,
    run: engine::Run,
    writes: Vec<Write>,
}

/// Whether a run did harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It did none. A write may still have been rejected, or a client kept waiting.
    Harmless,
    /// It damaged data, repeated an effect, or returned a stale read.
    Harmful,
}

/// One delivery of a write, or writes that were not sent.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Write {
    /// The time since the start of the run at which it was decided, lost or given up.
    pub at: Duration,
    /// The name of the client.
    pub client: String,
    /// The name of the resource.
    pub resource: String,
    /// The fencing token that it carried.
    pub token: Option<u64>,
    /// What became of it.
    pub decision: Decision,
    /// Why, such as "token 33 < 34". The wording may change.
    pub reason: String,
    /// Whether it did harm.
    pub is_harmful: bool,
}

/// What became of a [`Write`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Decision {
    /// The resource applied it.
    Accepted,
    /// One of the resource's checks failed.
    Rejected,
    /// The resource had seen its idempotency key, and did not apply it again.
    Skipped,
    /// The network lost it.
    Dropped,
    /// It was sent, and had no answer when the run ended.
    Undecided,
    /// Its client did not send it, for example because it had crashed or lost its lease.
    NotSent,
}

impl Run {
    pub(crate) fn of(scenario: &engine::Scenario) -> Result<Self, Error> {
        let run = scenario.explain().map_err(Error::new)?;
        let rows = run.report.table.rows.iter();
        let rows = rows.filter(|row| !matches!(row.intent, Intent::Read(_)));
        let writes = rows.map(|row| Write::new(row, &run.plan.run_info)).collect();
        Ok(Self { scenario: Scenario(Draft::new(print(scenario))), run, writes })
    }

    /// Returns whether the run did harm.
    pub fn verdict(&self) -> Verdict {
        match self.run.report.verdict {
            engine::Verdict::Harmless => Verdict::Harmless,
            engine::Verdict::Harmful => Verdict::Harmful,
        }
    }

    /// Says what happened and why, in a sentence or two. The wording may change.
    pub fn headline(&self) -> String {
        plain(&self.run.report.headline.to_string())
    }

    /// Returns the writes in the order in which they were decided, and then those that were not sent.
    pub fn writes(&self) -> &[Write] {
        &self.writes
    }

    /// Returns what a resource holds at the end: every accepted value, or only the current one if
    /// it holds a number. Returns `None` if there is no resource of that name.
    pub fn data(&self, resource: &str) -> Option<Vec<String>> {
        self.run.final_data(resource)
    }

    /// Returns likely mistakes in the scenario, such as a fault that never happened.
    pub fn warnings(&self) -> Vec<String> {
        self.run.warnings.iter().map(|warning| plain(&warning.to_string())).collect()
    }

    /// Returns the scenario that gives this run.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Asserts that the run did no harm.
    ///
    /// # Panics
    ///
    /// Panics with the events of the run if it did. It also panics if the run was cut short, or if
    /// one of its pauses or faults never happened, so that a mistake does not pass for safety.
    #[track_caller]
    pub fn assert_harmless(&self) {
        assert!(self.verdict() == Verdict::Harmless, "the run did harm:\n\n{self}");
        let report = &self.run.report;
        let is_cut_off = report.history.is_truncated || report.cut_off_clause.is_some();
        let is_open = self.writes.iter().any(|write| write.decision == Decision::Undecided);
        assert!(!is_cut_off && !is_open, "the run ended too soon to tell:\n\n{self}");

        let mut paths = self.run.warnings.iter().map(|warning| &warning.path);
        let has_idle_fault = paths.any(|it| it.starts_with("faults[") || it.contains(".pauses["));
        assert!(!has_idle_fault, "a pause or a fault had no effect:\n\n{self}");
    }
}

impl fmt::Display for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for event in self.run.story() {
            writeln!(f, "{:>8}  {}", plain(&event.time), plain(&event.text))?;
        }
        for warning in self.warnings() {
            writeln!(f, "Warning: {warning}")?;
        }
        write!(f, "{:?}: {}", self.verdict(), self.headline())
    }
}

impl fmt::Debug for Run {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl Write {
    fn new(row: &Row, run_info: &RunInfo) -> Self {
        let decision = match row.status {
            Status::Decided(Outcome::Accepted) | Status::Answered => Decision::Accepted,
            Status::Decided(Outcome::Rejected) => Decision::Rejected,
            Status::Decided(Outcome::Deduplicated) => Decision::Skipped,
            Status::Missing(Fate::Lost) => Decision::Dropped,
            Status::Missing(Fate::InFlight) | Status::Unanswered => Decision::Undecided,
            Status::Missing(_) | Status::NotNeeded => Decision::NotSent,
        };
        Self {
            at: Duration::from_micros(row.at.micros()),
            client: run_info.name(row.client).to_owned(),
            resource: run_info.name(row.resource).to_owned(),
            token: row.token.map(|token| token.0),
            decision,
            reason: plain(&row.cells(run_info).because),
            is_harmful: row.is_harmful(),
        }
    }
}
