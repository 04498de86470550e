//! A naive reference implementation of the metrics, used to check the single-pass monitors. It
//! follows the definitions directly and rescans the trace for every instant.
//!
//! The terms that the definitions use:
//!
//! - A client *holds* the lock while the lock service considers its grant current. It *believes* in
//!   a grant from when it learns of it until it releases it or notices its loss.
//! - A write is *blind* unless it was computed from a read. An *addition* adds to the number that
//!   its client has read.
//! - Each applied write creates the next *version* of its resource.
//! - A *copy* is a second delivery of a write, after a retry or a duplicated message.
//! - A *run of a program* lasts until the client crashes, exits or starts over.

mod faults;
mod jobs;
pub(crate) mod waits;

use std::collections::BTreeSet;

use leaseline_engine::check::IdleHolder;
use leaseline_engine::model::client::{OpKind, reachable};
use leaseline_engine::model::resource::{Check, ResourceKind};
use leaseline_engine::report::{Overlap, Wait, WaitPart, WaitState};
use leaseline_engine::run::Plan;
use leaseline_engine::sim::id::{GrantId, KeyId, ProcessId, RecordId, ValueId};
use leaseline_engine::sim::protocol::{Decision, GrantEnd, MessageName, Note, Outcome};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::{MonitorConfig, Record, RecordKind, RunInfo, Trace};
use leaseline_engine::verdict::{Metrics, Verdict};

/// The expected results for a run.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Reference {
    pub(crate) metrics: Metrics,
    pub(crate) verdict: Verdict,
    pub(crate) is_held_up: bool,
    pub(crate) is_half_done: bool,
    /// The records of stale operations.
    pub(crate) stale: BTreeSet<RecordId>,
    /// The records of operations whose grant had ended when the resource decided them.
    pub(crate) late: BTreeSet<RecordId>,
    pub(crate) overlaps: Vec<Overlap>,
    pub(crate) waits: Vec<Wait>,
}

/// Computes the expected results for a run.
pub(crate) fn reference(plan: &Plan, trace: &Trace) -> Reference {
    Checker { plan, run_info: &plan.run_info, config: &plan.config(), records: &trace.records }
        .reference()
}

/// The longest acceptable wait for a lock that has no TTL.
const MAX_WAIT_WITHOUT_TTL: Duration = Duration::from_seconds(10);

/// Answers questions about a trace. A copy with fewer `records` answers them about the past.
#[derive(Clone, Copy)]
struct Checker<'a> {
    plan: &'a Plan,
    run_info: &'a RunInfo,
    config: &'a MonitorConfig,
    records: &'a [Record],
}

/// A read or write that a resource has decided.
#[derive(Clone, Copy)]
struct Operation<'a> {
    /// The resource's record of the decision.
    record: &'a Record,
    decision: &'a Decision,
}

impl Operation<'_> {
    fn resource(self) -> ProcessId {
        self.record.process
    }

    fn is_accepted(self) -> bool {
        self.decision.outcome == Outcome::Accepted
    }
}

/// A write step with an idempotency key.
struct KeyedValue {
    /// The index of the client whose program has the step.
    client: usize,
    key: KeyId,
    value: ValueId,
}

/// The number that a write stores.
#[derive(PartialEq)]
struct Sum {
    /// The version that the deposits were added to.
    start: u32,
    /// Newest first.
    deposits: Vec<Deposit>,
}

#[derive(PartialEq)]
struct Deposit {
    /// `None` for a queue's job.
    owner: Option<ProcessId>,
    index: usize,
    amount: i64,
}

impl Deposit {
    fn is_same(&self, other: &Self) -> bool {
        self.owner == other.owner && self.index == other.index
    }
}

// The metrics and the verdict.
impl Checker<'_> {
    fn reference(&self) -> Reference {
        let overlaps = self.overlaps();
        let waits = waits::waits(self.plan, self.records, self.end());

        let mut metrics = self.counts();
        metrics.longest_unavailable =
            waits.iter().map(|it| it.range.duration()).max().unwrap_or_default();
        for overlap in &overlaps {
            metrics.overlap += overlap.range.duration();
        }
        for client in self.run_info.clients() {
            let believes_in_ended_grant = |at| {
                self.believed_grant(client, at).is_some_and(|grant| !self.is_current(grant, at))
            };
            for range in self.intervals(believes_in_ended_grant) {
                metrics.believed_after_expiry += range.duration();
            }
        }

        let stale = self.operations().filter(|op| self.is_stale(*op)).map(|op| op.record);
        let late = self.operations().filter(|op| self.is_late(*op)).map(|op| op.record);
        Reference {
            metrics,
            verdict: self.verdict(&metrics),
            is_held_up: self.is_held_up(&metrics, &waits),
            is_half_done: self.has_half_done_job(),
            stale: stale.chain(self.stale_cache_reads()).map(|record| record.number).collect(),
            late: late.map(|record| record.number).collect(),
            overlaps,
            waits,
        }
    }

    /// Returns the intervals in which two or more clients believe that they hold the lock.
    fn overlaps(&self) -> Vec<Overlap> {
        let overlap = |range: TimeRange| {
            let instants = self.event_times().into_iter().filter(|at| range.contains(*at));
            let clients: BTreeSet<_> = instants.flat_map(|at| self.believers(at)).collect();
            Overlap { range, clients: clients.into_iter().collect() }
        };
        self.intervals(|at| self.believers(at).len() >= 2).into_iter().map(overlap).collect()
    }

    /// Returns the clients that believe in a grant, except those that finished and then lost it.
    fn believers(&self, at: Instant) -> Vec<ProcessId> {
        let believes = |client: &ProcessId| {
            let Some(grant) = self.believed_grant(*client, at) else { return false };
            self.is_current(grant, at) || !self.has_finished(*client, at)
        };
        self.run_info.clients().filter(believes).collect()
    }

    fn counts(&self) -> Metrics {
        let mut metrics = Metrics::default();
        for write in self.operations().filter(|op| op.decision.is_write) {
            match write.decision.outcome {
                Outcome::Accepted => {
                    let is_duplicate = self.is_duplicate(write) || self.is_counted_twice(write);
                    metrics.stale_writes_accepted += u32::from(self.is_stale(write));
                    metrics.late_writes_accepted += u32::from(self.is_late(write));
                    metrics.writes_without_lock += u32::from(self.lacks_needed_lock(write));
                    metrics.lost_updates += u32::from(self.loses_update(write));
                    metrics.duplicate_effects += u32::from(is_duplicate);
                }
                Outcome::Rejected => {
                    let is_valid = write.decision.grant.is_some() && !self.is_late(write);
                    metrics.stale_writes_rejected += u32::from(self.is_stale(write));
                    metrics.valid_writes_rejected += u32::from(is_valid);
                }
                Outcome::Deduplicated => {}
            }
        }
        metrics.stale_reads = self.stale_cache_reads().count() as u32;
        metrics
    }

    fn verdict(&self, metrics: &Metrics) -> Verdict {
        let violation_counts = [
            metrics.stale_writes_accepted,
            metrics.writes_without_lock,
            metrics.lost_updates,
            metrics.duplicate_effects,
            metrics.stale_reads,
        ];
        if violation_counts.iter().any(|count| *count > 0) || self.has_half_done_job() {
            return Verdict::Harmful;
        }
        Verdict::Harmless
    }

    fn is_held_up(&self, metrics: &Metrics, waits: &[Wait]) -> bool {
        let writes = || self.operations().filter(|op| op.decision.is_write);
        let mut ops = self.plan.clients.iter().flat_map(|it| reachable(&it.program));
        let means_to_write = ops.any(|op| matches!(op.kind, OpKind::Write(_)));
        let rejects_all = means_to_write
            && self.operations().any(|op| !op.is_accepted())
            && !writes().any(|op| op.is_accepted());
        waits.iter().any(|wait| self.has_blocking_holder(wait))
            || metrics.longest_unavailable > self.max_wait()
            || metrics.valid_writes_rejected > 0
            || (rejects_all && !self.has_relevant_fault())
            || self.operations().any(|op| self.is_swallowed(op))
    }

    fn max_wait(&self) -> Duration {
        self.config.ttl.unwrap_or(MAX_WAIT_WITHOUT_TTL)
    }

    /// Returns whether a wait that is no longer than the TTL counts because of its holder.
    fn has_blocking_holder(&self, wait: &Wait) -> bool {
        let unaware_holder = |part: &WaitPart| match part.state {
            WaitState::Held(holder, IdleHolder::Unaware | IdleHolder::Releasing) => Some(holder),
            _ => None,
        };
        // A grant whose response was lost lasts exactly one TTL.
        let lasts_whole_ttl = wait.range.duration() == self.max_wait()
            && wait.parts.iter().all(|it| unaware_holder(it).is_some())
            && wait.parts.iter().all(|it| unaware_holder(it) == unaware_holder(&wait.parts[0]));
        // Without a TTL, even a short wait counts if nothing is going to end it.
        let is_permanent = |part: &WaitPart| {
            matches!(part.state, WaitState::Held(..))
                && (part.range.to == self.end()
                    || waits::is_abandoned_from(self.plan, self.records, part.range.from))
        };
        lasts_whole_ttl || (self.config.ttl.is_none() && wait.parts.iter().any(is_permanent))
    }
}

// Judgments of single operations.
impl<'a> Checker<'a> {
    /// Returns whether the operation's grant had ended when the resource decided it.
    fn is_late(&self, op: Operation<'_>) -> bool {
        let Some(grant) = op.decision.grant else { return false };
        let mut rest_of_instant =
            self.records[op.record.number.index()..].iter().take_while(|it| it.at == op.record.at);
        // A lease does not include the instant of its expiry. Any other end comes in its turn.
        let is_ended_afterward = rest_of_instant.any(|record| {
            matches!(record.kind, RecordKind::Note { note: Note::GrantEnded { grant: ended, by }, .. } if ended == grant && by != GrantEnd::Expiry)
        });
        !self.is_current(grant, op.record.at) && !is_ended_afterward
    }

    /// Returns whether an accepted write replaces an update that it has not seen.
    fn loses_update(&self, write: Operation<'_>) -> bool {
        // An addition must see every earlier write. Other writes may replace the client's own.
        let is_addition = self.is_addition(write.decision);
        let must_be_seen =
            |unseen: &&Decision| is_addition || unseen.client != write.decision.client;
        let misses_update =
            !self.is_copy(write) && self.unseen_writes(write).iter().any(must_be_seen);

        // If the write is stale, it is counted as that instead.
        let erases_addition = !is_addition && self.erases_addition(write) && !self.is_stale(write);
        misses_update || erases_addition
    }

    /// Returns whether an accepted write needed the lock, which its client had been denied and
    /// another client held.
    fn lacks_needed_lock(&self, write: Operation<'_>) -> bool {
        let Operation { record, decision } = write;
        let is_other_holder = |client| client != decision.client && self.holds(client, record.at);
        if !decision.lock_denied || !self.any_client(is_other_holder) {
            return false;
        }

        // A new effect needs no lock, and neither does an update that has seen all earlier ones.
        let is_blind = decision.computed_from.is_none();
        !self.is_new_effect(write) && (is_blind || self.loses_update(write))
    }

    /// Returns whether a write was dropped as a duplicate of a different operation.
    fn is_swallowed(&self, write: Operation<'_>) -> bool {
        if write.decision.outcome != Outcome::Deduplicated {
            return false;
        }
        let earlier = self.earlier_writes(write);
        let original = earlier.iter().rfind(|other| other.key == write.decision.key);
        original.is_some_and(|original| !self.aliases(write).contains(&original.value))
    }

    /// Returns all the values that stand for the same operation as a write's value.
    ///
    /// Clients may word one operation differently, as in "sent by A" and "sent by B". Two values
    /// are aliases if steps send them with the same idempotency key. The relation is transitive.
    fn aliases(&self, write: Operation<'_>) -> BTreeSet<ValueId> {
        let all_steps = self.keyed_values(write.resource());

        // A key that one program uses for two values does not name an operation.
        let has_conflict = |step: &KeyedValue| {
            all_steps.iter().any(|other| {
                other.key == step.key && other.client == step.client && other.value != step.value
            })
        };
        let coarse_keys: BTreeSet<KeyId> =
            all_steps.iter().filter(|step| has_conflict(step)).map(|step| step.key).collect();
        let steps = || all_steps.iter().filter(|step| !coarse_keys.contains(&step.key));

        // Go from values to their keys and back, until that finds no new value.
        let mut aliases = BTreeSet::from([write.decision.value]);
        loop {
            let known_steps = steps().filter(|step| aliases.contains(&step.value));
            let keys: BTreeSet<KeyId> = known_steps.map(|step| step.key).collect();
            let count_before = aliases.len();
            aliases.extend(steps().filter(|step| keys.contains(&step.key)).map(|step| step.value));
            if aliases.len() == count_before {
                return aliases;
            }
        }
    }

    /// Returns the steps that write to `resource` with a key. Keys link no values in a register.
    fn keyed_values(&self, resource: ProcessId) -> Vec<KeyedValue> {
        let index = self.run_info.resource_index(resource);
        if self.run_info.kinds[index] == ResourceKind::Register {
            return Vec::new();
        }
        let mut steps = Vec::new();
        for (client, settings) in self.plan.clients.iter().enumerate() {
            for op in &settings.program {
                if let OpKind::Write(write) = &op.kind
                    && write.store.index() == index
                    && let Some(key) = write.key
                {
                    steps.push(KeyedValue { client, key, value: write.value });
                }
            }
        }
        steps
    }

    /// Returns whether an addition builds on a number that includes the same deposit.
    fn is_counted_twice(&self, write: Operation<'_>) -> bool {
        let earlier = self.earlier_writes(write);
        let sum = self.sum(write.decision, &earlier);
        let Some((own, included)) = sum.deposits.split_first() else { return false };
        // A copy of the addition writes the same number again, so it adds nothing.
        let is_copy = earlier.iter().any(|other| self.sum(other, &earlier) == sum);
        // A write that sets the number discards the additions before it.
        let is_discarded = earlier[sum.start as usize..].iter().any(|it| !self.is_addition(it));
        !is_copy && !is_discarded && included.iter().any(|other| other.is_same(own))
    }

    /// Follows the reads behind `write` back to a version that is not a sum.
    fn sum(&self, write: &Decision, earlier: &[&Decision]) -> Sum {
        let mut sum = Sum { start: write.version, deposits: Vec::new() };
        let mut next = Some(write);
        while let Some(write) = next
            && let Some(amount) = self.run_info.addition(write.client, write.request.n)
            && let Some(read) = write.computed_from
        {
            let is_queue =
                self.plan.coordinator.lock().is_some_and(|it| it.system.keyword == "job-queue");
            let is_worker = is_queue && self.plan.clients[write.client.index()].behavior.acquires;
            let index = (1..write.request.n)
                .filter_map(|n| self.run_info.addition(write.client, n))
                .count();
            sum.deposits.push(Deposit {
                owner: (!is_worker).then_some(write.client),
                index,
                amount,
            });
            sum.start = read;
            next = earlier.iter().copied().find(|other| other.version == read);
        }
        sum
    }

    /// Returns whether a write arrives again or out of order, and wipes out an addition.
    ///
    /// For example, a client sets the number to 100 and adds 50. A late copy of the first write
    /// then sets the number back to 100.
    fn erases_addition(&self, write: Operation<'_>) -> bool {
        let decision = write.decision;
        let earlier = self.earlier_writes(write);
        let follows_unread_addition = earlier.last().is_some_and(|last| {
            self.is_addition(last) && decision.computed_from < Some(last.version)
        });
        let is_same_or_later_step = |other: &&Decision| {
            self.is_same_run(other, decision) && other.request.n >= decision.request.n
        };
        follows_unread_addition && earlier.iter().any(is_same_or_later_step)
    }

    /// Returns the writes that the resource had applied before it decided `op`.
    fn earlier_writes(&self, op: Operation<'_>) -> Vec<&'a Decision> {
        let writes = self.applied_writes(op.resource());
        let earlier = writes.filter(|write| write.record.number < op.record.number);
        earlier.map(|write| write.decision).collect()
    }

    fn is_addition(&self, write: &Decision) -> bool {
        self.run_info.addition(write.client, write.request.n).is_some()
    }

    /// Returns whether two requests come from the same run of one client's program.
    fn is_same_run(&self, a: &Decision, b: &Decision) -> bool {
        a.client == b.client && self.restarts_before(a.request) == self.restarts_before(b.request)
    }

    /// Counts how often the client's program had stopped or started over when it sent `request`.
    fn restarts_before(&self, request: MessageName) -> usize {
        let own = self.records.iter().filter(|record| record.process == request.client);
        let before = own.take_while(|record| {
            !matches!(record.kind, RecordKind::Sent { label, .. } if label == request.label())
        });
        let is_restart = |record: &&Record| {
            matches!(
                record.kind,
                RecordKind::Crashed
                    | RecordKind::Note { note: Note::ProgramRestarted | Note::Exited { .. }, .. }
            )
        };
        before.filter(is_restart).count()
    }

    /// Returns whether a write is a copy of the last write that its resource accepted before it.
    fn is_copy(&self, write: Operation<'_>) -> bool {
        let copy = write.decision;
        let earlier = self.earlier_writes(write);
        let Some(original) = earlier.last() else { return false };
        if self.is_addition(copy) {
            return self.sum(original, &earlier) == self.sum(copy, &earlier);
        }
        original.client == copy.client
            && original.request.n == copy.request.n
            && original.computed_from == copy.computed_from
    }

    /// Returns the accepted writes between a write's read and the write itself, without copies.
    fn unseen_writes(&self, write: Operation<'_>) -> Vec<&'a Decision> {
        let Some(read_version) = write.decision.computed_from else { return Vec::new() };
        let unseen_versions = read_version + 1..write.decision.version;
        self.applied_writes(write.resource())
            .filter(|other| {
                unseen_versions.contains(&other.decision.version) && !self.is_copy(*other)
            })
            .map(|other| other.decision)
            .collect()
    }

    fn is_new_effect(&self, write: Operation<'_>) -> bool {
        self.run_info.has_effects(write.resource()) && !self.is_duplicate(write)
    }

    /// Returns whether a write repeats an effect.
    fn is_duplicate(&self, write: Operation<'_>) -> bool {
        let resource = write.resource();
        match self.run_info.kinds[self.run_info.resource_index(resource)] {
            ResourceKind::Register => false,
            ResourceKind::Effects => {
                let aliases = self.aliases(write);
                self.earlier_writes(write).iter().any(|other| aliases.contains(&other.value))
            }
            ResourceKind::Log => {
                let is_effect = write.decision.key.is_some()
                    || self.run_info.has_check(resource, Check::External);
                is_effect && self.repeats_log_entry(write)
            }
        }
    }

    /// Returns whether a log has already accepted the same request, or the same operation under the
    /// same key, or whether only other clients have written the value so far.
    fn repeats_log_entry(&self, write: Operation<'_>) -> bool {
        let decision = write.decision;
        let earlier = self.earlier_writes(write);
        let aliases = self.aliases(write);

        let repeats_request = earlier
            .iter()
            .any(|other| other.client == decision.client && other.request.n == decision.request.n);
        let repeats_key = decision.key.is_some()
            && earlier
                .iter()
                .any(|other| other.key == decision.key && aliases.contains(&other.value));

        let with_same_value = earlier.iter().filter(|other| other.value == decision.value);
        let earlier_writers: Vec<_> = with_same_value.map(|other| other.client).collect();
        let repeats_other_client = !self.run_info.value(decision.value).is_empty()
            && !earlier_writers.is_empty()
            && !earlier_writers.contains(&decision.client);

        repeats_request || repeats_key || repeats_other_client
    }

    /// Returns whether an operation under a later grant reached the resource first.
    fn is_stale(&self, op: Operation<'_>) -> bool {
        let Some(grant) = op.decision.grant else { return false };
        let mut overtakers = self
            .accepted_operations(op.resource())
            .filter(|other| other.record.number < op.record.number)
            .map(|other| other.decision)
            .filter(|other| other.grant > Some(grant));

        // An operation that was not accepted can also be overtaken by a read that raised the fence.
        if !op.is_accepted() {
            let raised_fence = |other: &Decision| other.highest_after > other.highest_before;
            return overtakers.any(|other| other.is_write || raised_fence(other));
        }

        // Reads and new effects replace nothing, so their order does not matter.
        if !op.decision.is_write || self.is_new_effect(op) {
            return false;
        }

        if self.is_addition(op.decision) && self.is_copy(op) {
            return false;
        }

        // A write is not stale if it was computed from a read that saw the later grant's writes.
        let is_blind = op.decision.computed_from.is_none();
        let first_unseen = self.unseen_writes(op).first().map(|write| write.version);
        let is_unseen = |other: &Decision| {
            is_blind || first_unseen.is_some_and(|version| other.version >= version)
        };
        overtakers.any(|other| other.is_write && is_unseen(other))
    }

    fn stale_cache_reads(&self) -> impl Iterator<Item = &'a Record> {
        self.records.iter().filter(|record| self.is_stale_cache_read(record))
    }

    /// Returns whether `read` used a local copy that lacked a write already acknowledged to another
    /// client.
    fn is_stale_cache_read(&self, read: &Record) -> bool {
        let RecordKind::Note { note: Note::CacheRead { resource, version }, .. } = read.kind else {
            return false;
        };
        let writes = self.applied_writes(self.run_info.resource(resource));
        let mut missed = writes.filter(|write| {
            write.decision.client != read.process && write.decision.version > version
        });
        missed.any(|write| {
            let acknowledgment = self.acknowledgment(write.decision);
            acknowledgment.is_some_and(|ack| write.record.number < ack && ack < read.number)
        })
    }

    /// Returns the record that delivered a write's response, if the client was still waiting.
    fn acknowledgment(&self, write: &Decision) -> Option<RecordId> {
        let client_records = self.records.iter().filter(|record| record.process == write.client);
        let request = write.request;
        let since_sent = client_records.skip_while(|record| match record.kind {
            RecordKind::Sent { label, .. } => label != request.label(),
            _ => true,
        });

        // The wait ends with the response, with a failed request, or with the end of the program.
        let end_of_wait = since_sent.skip(1).find(|record| match record.kind {
            RecordKind::Delivered { label, .. } => label == request.response().label(),
            RecordKind::Note { note: Note::RequestFailed { request: timed_out, .. }, .. } => {
                timed_out == request
            }
            RecordKind::Note { note: Note::Exited { .. } | Note::ProgramRestarted, .. } => true,
            RecordKind::Crashed => true,
            _ => false,
        });
        let response = end_of_wait.filter(|end| matches!(end.kind, RecordKind::Delivered { .. }));
        response.map(|record| record.number)
    }

    fn operations(&self) -> impl Iterator<Item = Operation<'a>> {
        self.records.iter().filter_map(|record| match &record.kind {
            RecordKind::Note { note: Note::Decided(decision), .. } => {
                Some(Operation { record, decision })
            }
            _ => None,
        })
    }

    fn accepted_operations(&self, resource: ProcessId) -> impl Iterator<Item = Operation<'a>> {
        self.operations().filter(move |op| op.resource() == resource && op.is_accepted())
    }

    fn applied_writes(&self, resource: ProcessId) -> impl Iterator<Item = Operation<'a>> {
        self.accepted_operations(resource).filter(|op| op.decision.is_write)
    }
}

// The state of the clients and the lock at an instant. Most of these methods look for the latest
// record that turned the state on (`Some(true)`) or off (`Some(false)`).
impl<'a> Checker<'a> {
    fn any_client(&self, predicate: impl Fn(ProcessId) -> bool) -> bool {
        self.run_info.clients().any(predicate)
    }

    /// Returns the end of the run, which is early if the run reached the record limit.
    fn end(&self) -> Instant {
        match self.records.last() {
            Some(Record { kind: RecordKind::Truncated, at, .. }) => *at,
            _ => self.config.until,
        }
    }

    /// Returns the records up to and including `at`, newest first.
    fn records_newest_first(&self, at: Instant) -> impl Iterator<Item = &'a Record> {
        self.records.iter().rev().skip_while(move |record| record.at > at)
    }

    /// Returns one client's records up to and including `at`, newest first.
    fn client_records(&self, client: ProcessId, at: Instant) -> impl Iterator<Item = &'a Record> {
        self.records_newest_first(at).filter(move |record| record.process == client)
    }

    /// Returns the grant that a client believes it holds after all events at `at`.
    fn believed_grant(&self, client: ProcessId, at: Instant) -> Option<GrantId> {
        for record in self.client_records(client, at) {
            match record.kind {
                RecordKind::Note { note: Note::BeliefStarted { grant, .. }, .. } => {
                    return Some(grant);
                }
                RecordKind::Note { note: Note::BeliefEnded { .. }, .. } | RecordKind::Crashed => {
                    return None;
                }
                _ => {}
            }
        }
        None
    }

    fn has_finished(&self, client: ProcessId, at: Instant) -> bool {
        let latest_change = self.client_records(client, at).find_map(|record| match record.kind {
            RecordKind::Note { note: Note::ProgramEnded, .. } => Some(true),
            RecordKind::Note { note: Note::ProgramRestarted, .. } | RecordKind::Restarted => {
                Some(false)
            }
            _ => None,
        });
        latest_change == Some(true)
    }

    fn is_current(&self, grant: GrantId, at: Instant) -> bool {
        let latest_change = self.records_newest_first(at).find_map(|record| {
            let RecordKind::Note { note, .. } = record.kind else { return None };
            match note {
                Note::Granted { grant: started, .. } if started == grant => Some(true),
                Note::GrantRevived { grant: revived } if revived == grant => Some(true),
                Note::GrantEnded { grant: ended, .. } if ended == grant => Some(false),
                _ => None,
            }
        });
        latest_change == Some(true)
    }

    fn holds(&self, client: ProcessId, at: Instant) -> bool {
        self.records_newest_first(at).any(|record| match record.kind {
            RecordKind::Note { note: Note::Granted { grant, client: holder, .. }, .. } => {
                holder == client && self.is_current(grant, at)
            }
            _ => false,
        })
    }

    /// Returns the instants before the end at which the state can change, in order.
    fn event_times(&self) -> Vec<Instant> {
        let mut instants = vec![Instant::ZERO];
        instants.extend(self.records.iter().map(|record| record.at));
        instants.retain(|at| *at < self.end());
        instants.dedup();
        instants
    }

    /// Returns the maximal intervals in which `condition` holds, evaluating it at every event time.
    fn intervals(&self, condition: impl Fn(Instant) -> bool) -> Vec<TimeRange> {
        let mut boundaries = self.event_times();
        boundaries.push(self.end());

        let mut intervals: Vec<TimeRange> = Vec::new();
        for pair in boundaries.windows(2) {
            let range = TimeRange::new(pair[0], pair[1]);
            if !condition(range.from) {
                continue;
            }
            match intervals.last_mut() {
                Some(last) if last.to == range.from => last.to = range.to,
                _ => intervals.push(range),
            }
        }
        intervals
    }
}
