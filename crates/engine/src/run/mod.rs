//! Compiles and simulates scenarios.
//!
//! [`compile()`] resolves names and fills in defaults, which gives a [`Plan`]. A [`Simulator`] runs
//! the plan. [`Scenario::run`] does both and checks the result.

mod compare;
mod compile;
mod contents;
mod coordinator;
mod ending;
mod extension;
mod outcome;
mod plan;
mod simulate;
mod unused;

pub use compare::{Mismatch, compare};
pub use compile::service_fault;
pub use compile::{Compiled, compile};
pub use coordinator::Coordinator;
pub use extension::Extent;
pub use outcome::write_outcome;
pub use plan::Plan;
pub use simulate::{Quiescence, Simulator, simulate};

use crate::report::{Event, Report, Warning, WarningKind, story};
use crate::run::ending::continuing_clients;
use crate::scenario::{Errors, Expectation, Scenario, Timestamp};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::time::Instant;
use crate::trace::describe::TimeFormat;
use crate::trace::history::Operation;
use crate::trace::{Record, RecordKind, Trace};
use crate::verdict::Verdict;

/// One simulated execution of a scenario.
#[derive(Debug)]
#[non_exhaustive]
pub struct Run {
    /// The compiled scenario.
    pub plan: Plan,
    /// Every event, in order.
    pub trace: Trace,
    /// The verdict, the findings and their explanation.
    pub report: Report,
    /// Likely mistakes that do not make the scenario invalid.
    pub warnings: Vec<Warning>,
    /// The number of records simulated, including those that only looked past the end of the run.
    pub simulated_records: u32,
    /// For each setting among the causes in the report, the scenario with a safer value.
    pub repairs: Vec<Scenario>,
}

impl Run {
    /// Returns what the resource called `name` holds at the end: every accepted value, or only the
    /// last one of a register. A number has its unit, as in "$120". Returns `None` if the scenario
    /// has no such resource.
    pub fn final_data(&self, name: &str) -> Option<Vec<String>> {
        let run_info = &self.plan.run_info;
        let resource = run_info.resources().find(|resource| run_info.name(*resource) == name)?;
        Some(self.report.history.data_at(resource, crate::sim::time::Instant::MAX))
    }
}

impl Scenario {
    /// Returns the format for displaying this scenario's instants: elapsed time or time of day.
    pub fn time_format(&self) -> TimeFormat {
        TimeFormat { start: self.start_time.map(Timestamp::time_of_day) }
    }

    /// Returns whether the scenario is valid, and its own run is harmful.
    pub fn does_harm(&self) -> bool {
        self.run().is_ok_and(|run| run.report.verdict == Verdict::Harmful)
    }

    /// Simulates the scenario and checks the result. The same scenario always gives the same run.
    ///
    /// # Errors
    ///
    /// Returns every validation error, each with its path. A scenario that comes unchanged from
    /// [`Document::parse`](crate::Document::parse) fails only if it omits `until` and would run for
    /// more than 30 days.
    ///
    /// # Examples
    ///
    /// ```
    /// use leaseline_engine::{Document, Verdict};
    ///
    /// let json = std::fs::read_to_string("tests/paused-holder.json")?;
    /// let document = Document::parse(&json)?;
    /// let run = document.scenario.run()?;
    /// assert!(run.report.is_clean());
    /// assert_eq!(run.report.headline.outcome, "Storage rejected A's late write.");
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn run(&self) -> Result<Run, Errors> {
        let Compiled { plan, warnings, simulated_records } = compile(self)?;
        let mut run = plan.run_with_warnings(warnings);
        run.simulated_records += simulated_records;
        Ok(run)
    }
}

impl Plan {
    /// Like [`Self::run`]. Adds to the compiler's `warnings` those that only the run can tell.
    pub fn run_with_warnings(self, mut warnings: Vec<Warning>) -> Run {
        let run = self.run();
        warnings.extend(run.unused_faults());
        Run { warnings, ..run }
    }

    /// Simulates the plan and checks the result.
    pub fn run(self) -> Run {
        let mut simulator = Simulator::default();
        let mut trace = Trace::default();
        simulator.run(&self, &mut trace);

        let continuing = continuing_clients(&mut simulator, &self);
        let report =
            Report::with_lookahead(&self.run_info, &self.config(), &trace, Some(&continuing));
        let simulated_records = simulator.kernel.record_count();
        Run {
            plan: self,
            trace,
            report,
            warnings: Vec::new(),
            repairs: Vec::new(),
            simulated_records,
        }
    }
}

impl Run {
    /// Returns the events that tell the run, in order: grants and their ends, faults, checks, reads,
    /// writes, timeouts and elections. The renewals of a lease share one event.
    pub fn story(&self) -> Vec<Event> {
        story(&self.plan.run_info, &self.trace, &self.report.history)
    }

    /// Returns the headline and the key events as one paragraph, the drawing's text alternative.
    pub fn description(&self) -> String {
        let report = &self.report;
        let mut text = format!("{}: {}", report.title(), report.headline);
        for record in &report.key_records {
            let event = Event::new(&self.plan.run_info, &report.history, record, 1);
            text += &format!(" At {}: {}.", event.time, event.text);
        }
        text
    }

    /// Says how the run was cut off, as a clause, if it was.
    pub fn cut_off_clause(&self) -> Option<String> {
        Some(self.report.cut_off.as_ref()?.clause(&self.plan.run_info, self.report.history.end))
    }

    /// Returns the reasons that a test must not pass on this run, as clauses: it is cut off, or a
    /// pause or a fault tested nothing.
    pub fn why_inconclusive(&self) -> Vec<String> {
        let unused = self.warnings.iter().filter(|it| it.kind == WarningKind::UnusedFault);
        self.cut_off_clause().into_iter().chain(unused.map(ToString::to_string)).collect()
    }

    /// Returns the writes that reached a resource, in the order in which they were handled.
    pub fn writes(&self) -> &[Operation] {
        &self.report.history.writes
    }

    /// Returns the name of a client, node or resource.
    ///
    /// # Panics
    ///
    /// Panics if `process` is not part of this run.
    pub fn name(&self, process: ProcessId) -> &str {
        self.plan.run_info.name(process)
    }

    /// Returns the ways in which this run differs from an `expect` block.
    ///
    /// The block's `protected` and `availability` describe the design, so they are not checked.
    ///
    /// # Examples
    ///
    /// ```
    /// use leaseline_engine::Document;
    ///
    /// let json = std::fs::read_to_string("tests/paused-holder.json")?;
    /// let mut document = Document::parse(&json)?;
    /// let expected = document.expect.expect("the file states its outcome");
    /// assert!(document.scenario.run()?.check(&expected).is_empty());
    ///
    /// // Without its fence, the storage accepts a write that it should reject.
    /// document.scenario.resources[0].check = None;
    /// let run = document.scenario.run()?;
    /// assert!(!run.check(&expected).is_empty());
    ///
    /// let stale = run.writes().iter().find(|write| write.stale).expect("a stale write");
    /// assert_eq!(run.name(stale.client), "A");
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn check(&self, expected: &Expectation) -> Vec<Mismatch> {
        compare(expected, &self.report, &self.plan.run_info)
    }

    /// Returns the run as it stands at the instant `now`, events at that instant included.
    #[must_use]
    pub fn so_far(&self, now: Instant) -> Self {
        let count = self.trace.records.partition_point(|record| record.at <= now);
        self.with_records(self.trace.records[..count].to_vec(), now)
    }

    /// Returns the run as if it had reached the record limit at the record `end`.
    ///
    /// # Panics
    ///
    /// Panics if `end` is not in the trace.
    #[must_use]
    pub fn cut_short_at(&self, end: RecordId) -> Self {
        let last = Record { kind: RecordKind::Truncated, ..*self.trace.get(end) };
        let mut records = self.trace.records[..end.index()].to_vec();
        records.push(last);
        self.with_records(records, last.at)
    }

    /// Returns a run that consists of `records` and ends at `until`, with a new report.
    fn with_records(&self, records: Vec<Record>, until: Instant) -> Self {
        let mut plan = self.plan.clone();
        // Like a scenario's `until`, the end must be later than zero.
        plan.kernel.until = until.max(Instant::from_micros(1));
        let trace = Trace { records };
        let report = Report::new(&plan.run_info, &plan.config(), &trace);
        Self {
            plan,
            trace,
            report,
            warnings: Vec::new(),
            repairs: Vec::new(),
            simulated_records: 0,
        }
    }
}
