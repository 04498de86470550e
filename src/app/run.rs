//! A scenario's run, with everything computed from it.

use crate::app::event::Events;
use crate::app::other_runs::CutOff;
use leaseline::protocol::Ttl;
use leaseline::scenario::{self, Errors, Plan, Scenario};
use leaseline::time::Instant;
use leaseline_draw::Shared;
use leaseline_draw::view;
use std::cell::OnceCell;
use std::ops::Deref;
use std::rc::Rc;

/// A [`leaseline::Run`] with lazily computed views of it.
#[derive(Debug)]
pub(crate) struct Run {
    inner: leaseline::Run,
    events: OnceCell<Events>,
    folded: OnceCell<Events>,
    has_gaps: OnceCell<bool>,
}

/// A scenario on display with its run, and other runs that say more about it. Each is made when
/// first asked for.
#[derive(Debug)]
pub(crate) struct Shown {
    /// The scenario.
    pub scenario: Rc<Scenario>,
    plan: Plan,
    warnings: Vec<String>,
    run: OnceCell<Shared<Run>>,
    pub(super) what_if: OnceCell<Option<Shared<Run>>>,
    pub(super) cut_off: OnceCell<Option<CutOff>>,
}

impl From<leaseline::Run> for Run {
    fn from(inner: leaseline::Run) -> Self {
        Self { inner, events: OnceCell::new(), folded: OnceCell::new(), has_gaps: OnceCell::new() }
    }
}

impl Deref for Run {
    type Target = leaseline::Run;

    fn deref(&self) -> &Self::Target {
        &self.inner
    }
}

impl Run {
    /// The events, in the steps in which the playhead moves; computed when first asked for.
    pub(crate) fn events(&self) -> &Events {
        self.events.get_or_init(|| Events::new(&self.plan.run_info, &self.trace, &self.report))
    }

    /// The events as the drawing shows them: with each request, or with those that were refused in a
    /// row as one.
    pub(crate) fn steps(&self, unfolds: bool) -> &Events {
        let fold = || self.events().folded(&self.plan.run_info, &self.trace, &self.report);
        if unfolds { self.events() } else { self.folded.get_or_init(fold) }
    }

    /// Whether there are long stretches in which nothing happens.
    pub(crate) fn has_gaps(&self) -> bool {
        let find = || !view::quiet(&self.trace, &self.report, self.plan.until()).is_empty();
        *self.has_gaps.get_or_init(find)
    }

    /// Compiles and runs a scenario.
    pub(crate) fn of(scenario: &Scenario) -> Result<Self, Errors> {
        scenario.run().map(Self::from)
    }
}

impl Shown {
    /// Prepares a scenario to be run when first asked for.
    pub(crate) fn new(scenario: Rc<Scenario>) -> Result<Self, Errors> {
        let scenario::Compiled { plan, warnings, .. } = scenario::compile(&scenario)?;
        Ok(Self::of_plan(scenario, plan, warnings))
    }

    fn of_plan(scenario: Rc<Scenario>, plan: Plan, warnings: Vec<String>) -> Self {
        Self {
            scenario,
            plan,
            warnings,
            run: OnceCell::new(),
            what_if: OnceCell::new(),
            cut_off: OnceCell::new(),
        }
    }

    /// The same, with a run that ends earlier.
    pub(super) fn cut(&self, until: Instant) -> Self {
        let mut plan = self.plan.clone();
        plan.kernel.until = until;
        Self::of_plan(self.scenario.clone(), plan, Vec::new())
    }

    /// The plan of the run.
    pub(crate) fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Its run.
    pub(crate) fn run(&self) -> &Shared<Run> {
        self.run.get_or_init(|| {
            let warnings = self.warnings.clone();
            Shared::new(leaseline::Run { warnings, ..self.plan.clone().run() }.into())
        })
    }

    /// The TTL of the lock service's leases.
    pub(crate) fn ttl(&self) -> Ttl {
        let service = &self.scenario.service;
        service.ttl.unwrap_or(service.system.ttl)
    }
}
