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
    /// It did none. Its work may still be unfinished: see [`Run::made_progress`].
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
    /// What it would store, as in [`Run::data`]. `None` if it was not sent.
    pub value: Option<String>,
    /// The fencing token that it carried.
    pub token: Option<u64>,
    /// What became of it.
    pub decision: Decision,
    /// Why, such as "token 33 < fence 34". The wording may change.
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

    /// Returns whether the work got done, and nothing held the clients up.
    ///
    /// Every effect and every addition must land, from whichever client. Of the plain writes to a
    /// resource, one is enough, so a rejected stale write does not count against a run. A lock that
    /// a dead holder keeps does. Standing by behind a holder that never releases, but renews, does not.
    /// A run that is cut off, because it ends while work is open, has made no progress.
    pub fn made_progress(&self) -> bool {
        self.run.report.progress
    }

    /// Returns the longest time for which some client wanted the lock, and none could work.
    ///
    /// After a holder's crash, that is the failover time of this run. A wait that outlasts the run
    /// counts up to its end.
    pub fn longest_wait(&self) -> Duration {
        Duration::from_micros(self.run.report.metrics.longest_unavailable.micros())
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

    /// Asserts that the run did no harm. A run in which every write is rejected passes, so call
    /// [`Self::assert_progress`] too.
    ///
    /// # Panics
    ///
    /// Panics with the events of the run if it did. It also panics if the run was cut off, or if
    /// a pause or a fault never happened or came after the work, so that a mistake does not pass.
    #[track_caller]
    pub fn assert_harmless(&self) {
        assert!(self.verdict() == Verdict::Harmless, "the run did harm:\n\n{self}");
        self.assert_conclusive();
    }

    /// Asserts that the run [made progress](Self::made_progress), whether or not it did harm.
    ///
    /// # Panics
    ///
    /// Panics with the events of the run if it did not, and for the same mistakes as
    /// [`Self::assert_harmless`].
    #[track_caller]
    pub fn assert_progress(&self) {
        self.assert_conclusive();
        assert!(self.made_progress(), "the run did not make progress:\n\n{self}");
    }

    #[track_caller]
    fn assert_conclusive(&self) {
        let reasons = plain(&self.run.why_inconclusive().join("; "));
        let problem = match self.run.report.cut_off {
            Some(_) => "the run ended too soon to tell",
            None => "a pause or a fault had no effect",
        };
        assert!(reasons.is_empty(), "{problem}: {reasons}\n\n{self}");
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
        write!(f, "{}: {}", self.run.report.title(), self.headline())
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
        let value = match &row.intent {
            Intent::Set(value) => Some(value.clone()),
            Intent::Add { base, amount } => {
                run_info.numeric(row.resource).map(|it| it.format(base.saturating_add(*amount)))
            }
            Intent::Read(_) | Intent::Unsent(_) => None,
        };
        Self {
            value,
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
