//! The guided search, which stages a race around each access that the analysis reports.
//!
//! An *access* is a read or write in a client's program. A *race* holds one access back and runs
//! another client, the *rival*, in the gap. A first run shows when the rival acts, and the
//! following runs aim the access at those instants. A race therefore takes dozens of runs, where an
//! unguided search for the same combination of faults would take millions.
//!
//! Most races run in a *staged* scenario: a copy whose *lineup*, the list of clients and their
//! start times, was chosen for the race. Staging renumbers the processes, so `Access::client` is
//! valid only in the original. In a staged scenario, the same client is [`CLIENT`].

mod jobs;
mod lock;
mod raft;
mod retries;

use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::execute::runner::Runner;
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::without_faults;
use crate::explore::schedule::moves::Move;
use crate::explore::schedule::options::FaultBounds;
use crate::explore::search::task::SearchTask;
use crate::guarantee::{Access, Breach, Guarantee};
use leaseline_engine::model::client::OpKind;
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::{ProcessId, ResourceId};
use leaseline_engine::sim::time::Duration;

/// The maximum number of accesses that races are staged around.
const MAX_TARGETS: usize = 32;
/// The maximum number of other clients that race against one access.
const MAX_RIVALS: usize = 2;
/// The time between an event and a fault that must come just before or after that event.
const FAULT_OFFSET: Duration = Duration::from_millis(1);

/// The access's client in a staged scenario, whose lineup always starts with that client.
const CLIENT: ProcessId = ProcessId(0);
/// The rival in a staged scenario.
const RIVAL: ProcessId = ProcessId(1);

/// A resumable series of races, which ends at the first harm.
#[derive(Debug)]
pub(crate) struct Races {
    /// The scenario as written, to which the IDs in every [`Race`] refer.
    original: Injector,
    bounds: FaultBounds,
    /// The assumptions that the races may break.
    breaches: Vec<Breach>,
    /// The remaining races, in reverse order.
    pending: Vec<Race>,
    /// Whether a job remains to be interrupted, in case no other race does harm.
    has_job_to_interrupt: bool,
    runner: Runner,
    /// The budget, in simulated trace records.
    max_records: u64,
    /// The number of schedules checked so far.
    schedules: u64,
    pub(crate) counterexample: Option<Counterexample>,
}

/// An access to hold back, and the client that runs in the gap.
#[derive(Clone, Debug)]
struct Race {
    access: Access,
    /// The index of the only other client that runs, or `None` to keep the scenario's clients and
    /// start times. If this is the access's own client, the rival is a second instance of it.
    rival: Option<usize>,
}

impl Races {
    /// Lists the races for each access: first with the scenario's own clients, then with each
    /// rival.
    pub(crate) fn new(
        original: &Injector,
        guarantee: &Guarantee,
        bounds: FaultBounds,
        breaches: Vec<Breach>,
        max_records: u64,
    ) -> Self {
        let mut pending = Vec::new();
        for access in targets(guarantee) {
            pending.push(Race { access: *access, rival: None });
            for rival in rivals(&original.plan, access) {
                pending.push(Race { access: *access, rival: Some(rival) });
            }
        }
        pending.reverse();
        // No other race breaks that assumption.
        if breaches == [Breach::JobAbandoned] {
            pending.clear();
        }

        Self {
            original: original.clone(),
            bounds,
            has_job_to_interrupt: !guarantee.job_gaps.is_empty()
                || breaches.contains(&Breach::JobAbandoned),
            runner: Runner::new(guarantee, &breaches),
            breaches,
            pending,
            max_records,
            schedules: 0,
            counterexample: None,
        }
    }

    /// Returns whether the budget ran out before every race was tried.
    pub(crate) fn is_cut_short(&self) -> bool {
        self.counterexample.is_none() && self.should_stop()
    }

    /// Returns whether a race has found harm, or the budget is used up.
    fn should_stop(&self) -> bool {
        self.counterexample.is_some() || self.runner.record_count >= self.max_records
    }

    /// Compiles a staged scenario, unless the search is over or the scenario exceeds a limit.
    fn stage(&self, scenario: Scenario) -> Option<Injector> {
        if self.should_stop() { None } else { Injector::new(scenario).ok() }
    }

    /// Shortens a pause or delay to the limit that the user set, if any.
    fn cap_duration(&self, duration: Duration) -> Duration {
        self.bounds.max_race_duration.min(duration)
    }

    /// Returns whether the races may make `resource` forget its fence.
    fn may_erase_fence(&self, injector: &Injector, resource: ProcessId) -> bool {
        let index = injector.plan.run_info.resource_index(resource);
        self.breaches.contains(&Breach::ResourceRestart(ResourceId(index as u8)))
    }

    /// Runs a schedule, and keeps a simplified copy if the schedule does harm.
    fn try_schedule(&mut self, injector: &mut Injector, moves: &[Move]) {
        let is_too_long = |mv: &Move| mv.duration() > Some(self.bounds.max_race_duration);
        if self.should_stop() || moves.iter().any(is_too_long) {
            return;
        }
        self.schedules += 1;
        let run = self.runner.run(injector, moves);
        let Some(mut example) = Counterexample::from_run(Baseline::FaultFree, moves, run) else {
            return;
        };

        let is_staged = injector.scenario != without_faults(&self.original.scenario);
        example.remove_unneeded_moves(&mut self.runner, injector);
        // An example of a broken assumption keeps its durations. Shrinking them would crowd the
        // breach and the harm into one instant.
        if self.breaches.is_empty() {
            example.shrink(&mut self.runner, injector);
        }
        if example.replays(injector) {
            example.staged = is_staged.then(|| Box::new(injector.clone()));
            self.counterexample = Some(example);
        }
    }
}

impl SearchTask for Races {
    fn step(&mut self, records: u64) {
        let end = self.runner.record_count.saturating_add(records);
        while !self.should_stop()
            && self.runner.record_count < end
            && let Some(race) = self.pending.pop()
        {
            // Each of these skips a race that does not concern it.
            self.race_replicas(&race);
            self.race_holders(&race);
        }

        let is_last = self.pending.is_empty() || self.should_stop();
        if is_last
            && std::mem::take(&mut self.has_job_to_interrupt)
            && self.counterexample.is_none()
        {
            self.interrupt_jobs();
        }
    }

    fn is_done(&self) -> bool {
        (self.pending.is_empty() || self.should_stop()) && !self.has_job_to_interrupt
    }

    fn schedules(&self) -> u64 {
        self.schedules
    }
}

/// Returns the accesses to race against, with the uncovered accesses first. Of a client's similar
/// accesses, only the first and the last are used.
fn targets(guarantee: &Guarantee) -> Vec<&Access> {
    let uncovered = guarantee.accesses.iter().filter(|access| access.cover.is_err());
    let mut targets: Vec<&Access> = Vec::new();
    // The second pass skips the uncovered accesses, because each is similar to a target by then.
    for first in uncovered.chain(&guarantee.accesses) {
        if targets.len() >= MAX_TARGETS {
            break;
        }
        if targets.iter().any(|target| is_similar(target, first)) {
            continue;
        }
        let last = guarantee.accesses.iter().rfind(|other| is_similar(other, first));
        targets.push(first);
        targets.extend(last.filter(|last| last.step != first.step));
    }
    targets
}

/// Returns whether two accesses differ only in their step and message.
fn is_similar(one: &Access, other: &Access) -> bool {
    one.client == other.client
        && one.resource == other.resource
        && one.pattern == other.pattern
        && one.cover == other.cover
}

/// Returns the indexes of the clients to race against an access: a few other writers of its
/// resource, and then its own client if that is a writer too.
fn rivals(plan: &Plan, access: &Access) -> Vec<usize> {
    let is_writer = |client: &usize| {
        let mut program = plan.clients[*client].program.iter();
        program.any(|op| matches!(&op.kind, OpKind::Write(write) if write.store == access.resource))
    };
    let own_client = access.client.index();
    let others = (0..plan.clients.len()).filter(|client| *client != own_client);

    let mut rivals: Vec<_> = others.filter(is_writer).take(MAX_RIVALS).collect();
    if is_writer(&own_client) {
        rivals.push(own_client);
    }
    rivals
}
