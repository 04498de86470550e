//! A compiled scenario and its run, with the values that are computed from them on first use.

mod cut_off;
#[cfg(test)]
mod tests;

use crate::app::explanation::event::Events;
use crate::app::run::cut_off::LongerRun;
use leaseline_analysis::cause::with_causes;
use leaseline_draw::Shared;
use leaseline_draw::view;
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::{Errors, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{RequestKind, Ttl};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::{Event, Warning};
use std::cell::OnceCell;
use std::ops::Deref;
use std::rc::Rc;

/// A [`leaseline_engine::Run`] with lazily computed views of it.
#[derive(Debug)]
pub(crate) struct Run {
    inner: leaseline_engine::Run,
    events: OnceCell<Events>,
    /// `events` with repeated requests folded.
    folded: OnceCell<Events>,
    has_gaps: OnceCell<bool>,
    story: OnceCell<Vec<Event>>,
}

/// A compiled scenario with its lazily computed run.
#[derive(Debug)]
pub(crate) struct ShownScenario {
    /// The scenario.
    pub scenario: Rc<Scenario>,
    plan: Plan,
    warnings: Vec<Warning>,
    run: OnceCell<Shared<Run>>,
    cut_off: OnceCell<Option<LongerRun>>,
}

impl From<leaseline_engine::Run> for Run {
    fn from(mut inner: leaseline_engine::Run) -> Self {
        // WebAssembly never returns memory, and an edit keeps several runs alive at once.
        inner.trace.records.shrink_to_fit();
        inner.report.history.messages.shrink_to_fit();
        Self {
            inner,
            events: OnceCell::new(),
            folded: OnceCell::new(),
            has_gaps: OnceCell::new(),
            story: OnceCell::new(),
        }
    }
}

impl Deref for Run {
    type Target = leaseline_engine::Run;

    fn deref(&self) -> &Self::Target {
        &self.inner
    }
}

impl Run {
    /// Returns the event table, building it on first use.
    pub(crate) fn events(&self) -> &Events {
        self.events.get_or_init(|| Events::new(&self.plan.run_info, &self.trace, &self.report))
    }

    /// Returns the event table with repeated requests folded, unless `unfold` is set.
    pub(crate) fn visible_events(&self, unfold: bool) -> &Events {
        let fold = || Events::folded(&self.plan.run_info, &self.trace, &self.report);
        if unfold { self.events() } else { self.folded.get_or_init(fold) }
    }

    /// Returns the events that tell the run.
    pub(crate) fn story(&self) -> &[Event] {
        self.story.get_or_init(|| leaseline_engine::Run::story(self))
    }

    /// Returns `true` if the run has long idle periods.
    pub(crate) fn has_gaps(&self) -> bool {
        let find = || !view::idle_gaps(&self.trace, &self.report, self.plan.until()).is_empty();
        *self.has_gaps.get_or_init(find)
    }

    /// Compiles and runs a scenario.
    pub(crate) fn from_scenario(scenario: &Scenario) -> Result<Self, Errors> {
        scenario.run().map(Self::from)
    }
}

impl ShownScenario {
    /// Compiles a scenario without running it.
    pub(crate) fn new(scenario: Rc<Scenario>) -> Result<Self, Errors> {
        let leaseline_engine::run::Compiled { plan, warnings, .. } =
            leaseline_engine::run::compile(&scenario)?;
        Ok(Self::from_plan(scenario, plan, warnings))
    }

    fn from_plan(scenario: Rc<Scenario>, plan: Plan, warnings: Vec<Warning>) -> Self {
        Self { scenario, plan, warnings, run: OnceCell::new(), cut_off: OnceCell::new() }
    }

    /// Returns a copy whose run ends at `until`.
    pub(in crate::app) fn truncated(&self, until: Instant) -> Self {
        let mut plan = self.plan.clone();
        plan.kernel.until = until;
        Self::from_plan(self.scenario.clone(), plan, Vec::new())
    }

    /// Returns the compiled plan.
    pub(crate) fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Returns the run, simulating it on first use.
    pub(crate) fn run(&self) -> &Shared<Run> {
        self.run.get_or_init(|| {
            let run = self.plan.clone().run_with_warnings(self.warnings.clone());
            Shared::new(with_causes(run, &self.scenario).into())
        })
    }

    /// Returns the end of the time axis.
    pub(crate) fn axis_end(&self) -> Instant {
        view::story_range(self.run()).to
    }

    /// Returns an instant at which a pause of `process` is likely to matter: between getting the
    /// lock and writing, or else early in the story.
    pub(crate) fn busy_instant(&self, process: ProcessId) -> Instant {
        let history = &self.run().report.history;
        let a_quarter_into = |from: Instant, to: Instant| from + to.since(from).divided_by(4);
        let client = history.clients.get(process.index());
        let Some(belief) = client.and_then(|client| client.beliefs.first()) else {
            return a_quarter_into(Instant::ZERO, self.axis_end());
        };

        let mut sent = history.messages.iter().filter(|message| message.from == process);
        let write = sent.find(|message| message.name.kind == RequestKind::Write);
        let end = write.map_or(belief.range.to, |write| write.sent_at.min(belief.range.to));
        a_quarter_into(belief.range.from, end)
    }

    /// Returns the lock service's TTL.
    pub(crate) fn ttl(&self) -> Ttl {
        self.scenario.service.effective_ttl()
    }
}
