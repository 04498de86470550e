//! A second opinion on harm, which shares no code with the monitors.
//!
//! The oracle replays the writes that each resource applied. It knows nothing about checks, tokens,
//! beliefs or time. It reports only data that is plainly wrong, so the monitors may report more.
//!
//! Each applied write creates a *version* of its resource: the first write creates version 1, and
//! so on. A read-modify-write says in `computed_from` which version it read. Any other write is
//! *blind*.

use std::collections::{BTreeMap, BTreeSet};

use leaseline_engine::model::client::{ClientSettings, Op, OpKind};
use leaseline_engine::model::resource::ResourceKind;
use leaseline_engine::run::Plan;
use leaseline_engine::sim::id::{KeyId, ProcessId};
use leaseline_engine::sim::kernel::Observer;
use leaseline_engine::sim::protocol::{Decision, Note, Outcome, Payload};
use leaseline_engine::trace::{Record, RecordKind};

/// A way in which the data is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Damage {
    /// A write under an earlier grant follows a write under a later one.
    OldData,
    /// A write ignores an update that was applied before it.
    LostUpdate,
    /// An effect or a log entry with a key was applied twice.
    DoneTwice,
    /// A number includes the same addition twice.
    AddedTwice,
    /// A number has grown by more than the rounds of its cron job can account for.
    RoundAddedTwice,
}

/// Collects the applied writes of one run.
#[derive(Debug, Default)]
pub(super) struct Oracle {
    /// The writes that each resource applied, in order.
    applied: BTreeMap<ProcessId, Vec<Decision>>,
}

impl Observer<Payload, Note> for Oracle {
    fn observe(&mut self, record: &Record) {
        if let RecordKind::Note { note: Note::Decided(write), .. } = record.kind
            && write.is_write
            && write.outcome == Outcome::Accepted
        {
            self.applied.entry(record.process).or_default().push(write);
        }
    }
}

/// One write step that went into a register's number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Term {
    /// The write with this number in one client's program.
    Step { client: ProcessId, n: u16 },
    /// The addition with this index in a queue's job, whichever worker makes it.
    Job(usize),
}

impl Term {
    fn of(plan: &Plan, write: &Decision) -> Self {
        let client = write.client;
        let n = write.request.n;
        let adds = |n: &u16| plan.run_info.addition(client, *n).is_some();
        if is_queue(plan) && plan.clients[client.index()].behavior.acquires && adds(&n) {
            let writes = &plan.run_info.programs[client.index()].writes;
            let resource = |n: u16| writes[usize::from(n) - 1].resource;
            Self::Job((1..n).filter(adds).filter(|other| resource(*other) == resource(n)).count())
        } else {
            Self::Step { client, n }
        }
    }
}

impl Oracle {
    /// Returns the damage in the run of `plan` that was observed.
    pub(super) fn damage(&self, plan: &Plan) -> BTreeSet<Damage> {
        let mut damage = BTreeSet::new();
        for (resource, writes) in &self.applied {
            let index = plan.run_info.resource_index(*resource);
            let kind = plan.resources[index].kind;
            let coarse_keys = coarse_keys(plan, index);
            for (position, write) in writes.iter().enumerate() {
                let earlier = &writes[..position];
                if kind != ResourceKind::Effects && overwrites_later_grant(write, earlier) {
                    damage.insert(Damage::OldData);
                }
                // Additions are judged below, by their sum.
                let is_addition = plan.run_info.addition(write.client, write.request.n).is_some();
                if !is_addition && misses_other_client(plan, write, earlier) {
                    damage.insert(Damage::LostUpdate);
                }
                if earlier.iter().any(|other| is_same_operation(kind, &coarse_keys, write, other)) {
                    damage.insert(Damage::DoneTwice);
                }
            }
            if plan.clients.iter().any(|client| adds_in_turns(client, index)) {
                let limit = most_that_rounds_add(plan, index);
                let is_too_much = limit.is_some_and(|limit| total_added(plan, writes) > limit);
                damage.extend(is_too_much.then_some(Damage::RoundAddedTwice));
            } else {
                damage.extend(self.wrong_sum(plan, writes));
            }
        }
        damage
    }

    /// Returns the first damage to a register's number.
    ///
    /// Each version is a sum, which is tracked as the list of its terms. An addition appends its
    /// own term to the version that it read. That list must include all terms of the latest
    /// version.
    fn wrong_sum(&self, plan: &Plan, writes: &[Decision]) -> Option<Damage> {
        // Indexed by version. The initial value contains no write.
        let mut versions: Vec<Vec<Term>> = vec![Vec::new()];
        for write in writes {
            let term = Term::of(plan, write);
            let is_addition = plan.run_info.addition(write.client, write.request.n).is_some();
            let Some(read_version) = write.computed_from.filter(|_| is_addition) else {
                // Any other write replaces the number.
                versions.push(vec![term]);
                continue;
            };

            let mut terms = versions[read_version as usize].clone();
            if terms.contains(&term) {
                return Some(Damage::AddedTwice);
            }
            terms.push(term);
            let latest = versions.last().expect("the initial version");
            if !terms.starts_with(latest) {
                return Some(Damage::LostUpdate);
            }
            versions.push(terms);
        }
        None
    }
}

/// Returns the amount of each write to a resource, or `None` for a write that adds nothing.
fn amounts(ops: &[Op], resource: usize) -> impl Iterator<Item = Option<i64>> {
    ops.iter().filter_map(move |op| match &op.kind {
        OpKind::Write(write) if write.store.index() == resource => Some(write.add),
        _ => None,
    })
}

/// Returns whether a client may leave some of its additions to whoever has the lock at a tick.
fn adds_in_turns(client: &ClientSettings, resource: usize) -> bool {
    client.program.iter().enumerate().any(|(start, op)| {
        let OpKind::AwaitRound(round) = op.kind else { return false };
        let body = &client.program[start..usize::from(round.end)];
        body.iter().any(|op| matches!(op.kind, OpKind::TryAcquire { .. }))
            && amounts(body, resource).any(|amount| amount.is_some())
    })
}

/// Returns the number of rounds times the amount of one. Returns `None` unless all clients are nodes
/// of one cron job, which makes the same deposits in each round and writes nothing else.
fn most_that_rounds_add(plan: &Plan, resource: usize) -> Option<i64> {
    let mut rounds = BTreeSet::new();
    let mut periods = BTreeSet::new();
    let mut deposits = BTreeSet::new();
    for client in &plan.clients {
        let OpKind::AwaitRound(first) = client.program.first()?.kind else { return None };
        let body = &client.program[..usize::from(first.end)];
        let is_only_job = body.len() * client.ticks().count() == client.program.len();
        if !is_only_job || !adds_in_turns(client, resource) {
            return None;
        }
        rounds.extend(client.ticks().map(|tick| tick.round));
        periods.insert(first.every);
        deposits.insert(amounts(body, resource).collect::<Option<Vec<_>>>()?);
    }

    let amounts = deposits.first()?;
    let is_one_job = periods.len() == 1 && deposits.len() == 1 && !is_queue(plan);
    let only_grows = amounts.iter().all(|amount| *amount > 0);
    (is_one_job && only_grows).then(|| rounds.len() as i64 * amounts.iter().sum::<i64>())
}

/// Returns the final number less the initial one. All of `writes` must be additions.
fn total_added(plan: &Plan, writes: &[Decision]) -> i64 {
    // Indexed by version.
    let mut totals = vec![0];
    for write in writes {
        let read = totals[write.computed_from.unwrap_or(0) as usize];
        let amount = plan.run_info.addition(write.client, write.request.n).expect("an addition");
        totals.push(read + amount);
    }
    totals[writes.len()]
}

fn is_queue(plan: &Plan) -> bool {
    plan.coordinator.lock().is_some_and(|lock| lock.system.keyword == "job-queue")
}

/// Returns whether `write` is blind, and follows a write that was sent under a later grant.
fn overwrites_later_grant(write: &Decision, earlier: &[Decision]) -> bool {
    let is_blind = write.computed_from.is_none();
    // Grants are numbered in the order in which they were made.
    is_blind && write.grant.is_some() && earlier.iter().any(|other| other.grant > write.grant)
}

/// Returns whether `write` was computed before another client's write that it now replaces.
fn misses_other_client(plan: &Plan, write: &Decision, earlier: &[Decision]) -> bool {
    let Some(read_version) = write.computed_from else { return false };
    if repeats_last(plan, write, earlier) {
        return false;
    }
    // The write at index `i` creates version `i + 1`, so these are the writes since the read.
    let mut unseen = read_version as usize..earlier.len();
    unseen.any(|index| {
        let missed = &earlier[index];
        missed.client != write.client && !repeats_last(plan, missed, &earlier[..index])
    })
}

/// Returns whether `write` is a copy of the write right before it, and so changes nothing.
fn repeats_last(plan: &Plan, write: &Decision, earlier: &[Decision]) -> bool {
    earlier.last().is_some_and(|last| {
        Term::of(plan, last) == Term::of(plan, write) && last.computed_from == write.computed_from
    })
}

/// Returns whether two writes to a resource of this `kind` perform one operation twice.
fn is_same_operation(
    kind: ResourceKind,
    coarse_keys: &BTreeSet<KeyId>,
    a: &Decision,
    b: &Decision,
) -> bool {
    let has_same_value = a.value == b.value;
    let shared_key = a.key.filter(|_| a.key == b.key);
    // A key names one job, however its clients word the value, unless the key is too coarse.
    let is_same_job = shared_key.is_some_and(|key| has_same_value || !coarse_keys.contains(&key));
    match kind {
        ResourceKind::Register => false,
        ResourceKind::Log => is_same_job,
        ResourceKind::Effects => is_same_job || has_same_value,
    }
}

/// Returns the idempotency keys that are too coarse to name one job, because a single program
/// sends them to the resource with different values.
fn coarse_keys(plan: &Plan, resource: usize) -> BTreeSet<KeyId> {
    let mut keys = BTreeSet::new();
    for client in &plan.clients {
        let writes = client.program.iter().filter_map(|op| match &op.kind {
            OpKind::Write(write) if write.store.index() == resource => Some(write),
            _ => None,
        });
        let writes: Vec<_> = writes.collect();
        for write in &writes {
            if let Some(key) = write.key
                && writes.iter().any(|other| other.key == Some(key) && other.value != write.value)
            {
                keys.insert(key);
            }
        }
    }
    keys
}
