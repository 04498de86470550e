//! Flaws in the clients' programs. The trace suggests them, and a rerun with repaired programs
//! confirms them.

use crate::cause::CauseSearch;
use leaseline_engine::report::evidence::{Flaw, Proof};
use leaseline_engine::report::{Cause, CauseKind, Topic};
use leaseline_engine::run::Run;
use leaseline_engine::scenario::{Action, Scenario, Step};
use leaseline_engine::sim::protocol::{BeliefEnd, Note, RequestKind};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{HORIZON, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::history::Operation;
use leaseline_engine::verdict::FindingId;

/// A write that shows a flaw in its client's program.
#[derive(Clone, Copy)]
struct FlawedWrite<'a> {
    write: &'a Operation,
    flaw: Flaw,
}

impl CauseSearch<'_> {
    /// Returns the flaws behind a harmful write. `is_unexplained` means that the harm needs no fault,
    /// and that no setting avoids it.
    pub(super) fn blame_programs(
        &mut self,
        scenario: &Scenario,
        is_unexplained: bool,
    ) -> Vec<Cause> {
        use FindingId::{DuplicateEffect, LostUpdate, StaleWriteAccepted};
        let run = self.run;
        let history = &run.report.history;
        let Some(finding) = self.finding else { return Vec::new() };
        let is_about_lock = scenario.group.is_none()
            && matches!(finding.id, StaleWriteAccepted | LostUpdate | DuplicateEffect);
        let harmful = finding.evidence.offending.and_then(|record| history.operation(record));
        let Some(harmful) = harmful.filter(|_| is_about_lock) else { return Vec::new() };

        let first_flaw = |client| {
            let writes = history.writes.iter();
            let mut own =
                writes.filter(|it| it.client == client && it.resource == harmful.resource);
            own.find_map(|write| Some(FlawedWrite { write, flaw: flaw(run, write)? }))
        };
        let mut suspects: Vec<_> = run.plan.run_info.clients().filter_map(first_flaw).collect();
        // If either of two repairs would do, the last one remains.
        suspects.sort_compact_by_key(|suspect| suspect.write.client == harmful.client);
        let mut flawed = self.needed_repairs(scenario, suspects);
        flawed.sort_compact_by_key(|suspect| suspect.write.client);

        // If nothing else is needed for a duplicate, the programs simply repeat the work.
        if finding.id == DuplicateEffect
            && flawed.is_empty()
            && is_unexplained
            && let Some(rival) = finding.evidence.earlier.and_then(|it| history.operation(it))
            && rival.client != harmful.client
        {
            // The holder of the later lease is not always the one whose write came second.
            let [write, second] =
                if rival.grant <= harmful.grant { [rival, harmful] } else { [harmful, rival] };
            flawed.push(FlawedWrite { write, flaw: Flaw::SameWork { rival: second.client } });
        }
        flawed.iter().map(|flawed| flawed.cause(run)).collect()
    }

    /// Returns suspects whose repair removes the harm, and of which none can be left unrepaired.
    fn needed_repairs<'a>(
        &mut self,
        scenario: &Scenario,
        suspects: Vec<FlawedWrite<'a>>,
    ) -> Vec<FlawedWrite<'a>> {
        let mut needed = suspects.clone();
        if self.is_cured_by(scenario, &needed) != Some(true) {
            return Vec::new();
        }
        for suspect in suspects {
            let mut others = needed.clone();
            others.retain(|other| other.write.client != suspect.write.client);
            match self.is_cured_by(scenario, &others) {
                Some(true) => needed = others,
                Some(false) => {}
                None => return Vec::new(),
            }
        }
        needed
    }

    /// Returns whether repairing these clients removes the harm, or `None` if that is not known.
    fn is_cured_by(&mut self, scenario: &Scenario, repaired: &[FlawedWrite<'_>]) -> Option<bool> {
        if repaired.is_empty() {
            return Some(false);
        }
        // Clients that now take turns need longer, which must not just push the harm past the end.
        let duration = scenario.until?.since(Instant::ZERO).times(2).min(HORIZON);
        let mut trial = Scenario { until: Some(Instant::ZERO + duration), ..scenario.clone() };
        for flawed in repaired {
            hold_lock_throughout(&mut trial.clients[flawed.write.client.index()].steps);
        }
        Some(self.measure(&trial)? == 0)
    }
}

impl FlawedWrite<'_> {
    fn cause(&self, run: &Run) -> Cause {
        let Self { write, flaw } = *self;
        let path = format!("clients[{}].steps", write.client.index());
        let predicate = flaw.predicate(&run.plan.run_info);
        let cause =
            Cause::new(CauseKind::Program, Topic::Flaw, path, run.name(write.client), predicate);
        Cause { proof: Some(Proof::Flaw { flaw, write: write.record }), ..cause }
    }
}

/// Returns the way in which the lock failed to cover a write and its read, if it did.
fn flaw(run: &Run, write: &Operation) -> Option<Flaw> {
    let history = &run.report.history;
    // A client that was denied the lock still presents its grant from an earlier round.
    let was_denied = match run.trace.get(write.record).kind {
        RecordKind::Note { note: Note::Decided(decision), .. } => decision.lock_denied,
        _ => false,
    };
    let Some(grant) = write.grant.filter(|_| !was_denied) else { return Some(Flaw::NoLock) };
    let release = Note::BeliefEnded { grant, reason: BeliefEnd::Released };
    let mut notes = history.clients[write.client.index()].notes.iter();
    if notes.any(|entry| entry.note == release && Some(entry.record) < write.sent_record) {
        return Some(Flaw::EarlyRelease);
    }
    (history.read_before(write)?.record < history.grant(grant)?.record).then_some(Flaw::EarlyRead)
}

/// Makes a program hold the lock from its first read or write to its last. A loop that has all of
/// them takes the lock in each round, unless the lock is taken outside of it.
fn hold_lock_throughout(steps: &mut Vec<Step>) {
    let is_acquire = |step: &Step| step.action.request() == Some(RequestKind::Acquire);
    let Some(first) = steps.iter().position(has_access) else { return };
    let last = steps.iter().rposition(has_access).unwrap_or(first);
    if first == last
        && !steps.iter().any(is_acquire)
        && let Action::Repeat { steps: round, .. } = &mut steps[first].action
    {
        return hold_lock_throughout(round);
    }

    let mut section = steps[first..=last].to_vec();
    remove_locking(&mut section);
    let acquire = Action::Acquire { retry_every: None, give_up_after: None };
    match steps[..first].iter_mut().rfind(|step| is_locking(step)) {
        Some(Step { action: Action::Acquire { .. }, .. }) => {}
        Some(Step { action: Action::TryAcquire { on_failure }, .. }) => *on_failure = None,
        _ => section.insert(0, Step { label: None, action: acquire }),
    }
    if steps[last..].iter().find(|step| is_locking(step)).is_none_or(is_acquire) {
        section.push(Step { label: None, action: Action::Release });
    }
    steps.splice(first..=last, section);
}

fn has_access(step: &Step) -> bool {
    match &step.action {
        Action::Repeat { steps, .. } => steps.iter().any(has_access),
        action => matches!(action, Action::Read { .. } | Action::Write(_)),
    }
}

const fn is_locking(step: &Step) -> bool {
    matches!(step.action.request(), Some(RequestKind::Acquire | RequestKind::Release))
}

fn remove_locking(steps: &mut Vec<Step>) {
    steps.retain(|step| !is_locking(step));
    for step in steps {
        if let Action::Repeat { steps: round, .. } = &mut step.action {
            remove_locking(round);
        }
    }
}
