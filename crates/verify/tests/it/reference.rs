//! A naive reference implementation of the metrics, used to check the single-pass monitors. It
//! follows the definitions directly and rescans the trace for every instant.

use std::collections::BTreeSet;

use leaseline::check::{Metrics, Verdict};
use leaseline::model::client::OpKind;
use leaseline::model::resource::{Check, ResourceKind};
use leaseline::run::{Coordinator, Plan};
use leaseline::sim::id::{GrantId, KeyId, ProcessId, RecordId, ValueId};
use leaseline::sim::kernel::Thread;
use leaseline::sim::protocol::{Decision, MessageName, Note, Outcome, Payload, RequestKind};
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::{MonitorConfig, Record, RecordKind, RunInfo, Trace};

/// The expected results for a run.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Reference {
    pub(crate) metrics: Metrics,
    pub(crate) verdict: Verdict,
    /// The records of stale operations.
    pub(crate) stale: BTreeSet<RecordId>,
    pub(crate) late: BTreeSet<RecordId>,
    pub(crate) overlaps: Vec<(Instant, Instant, Vec<ProcessId>)>,
    pub(crate) unavailable: Vec<(Instant, Instant)>,
}

pub(crate) fn reference(plan: &Plan, trace: &Trace) -> Reference {
    let run_info = &plan.run_info;
    let config = &plan.config();
    let checker = Checker { plan, run_info, config, records: &trace.records, refusals: &[] };
    Checker { refusals: &checker.find_refusals(), ..checker }.reference()
}

#[derive(Clone, Copy)]
struct Checker<'a> {
    plan: &'a Plan,
    /// The periods in which a client counts as waiting because its `try_acquire` was refused.
    refusals: &'a [(ProcessId, TimeRange)],
    run_info: &'a RunInfo,
    config: &'a MonitorConfig,
    records: &'a [Record],
}

struct KeyedValue {
    client: usize,
    key: KeyId,
    value: ValueId,
}

/// The maximal intervals in which a condition holds, each with the clients involved.
type Intervals = Vec<(Instant, Instant, BTreeSet<ProcessId>)>;

impl<'a> Checker<'a> {
    fn reference(&self) -> Reference {
        let overlaps = self.intervals(|at| {
            let believers: BTreeSet<_> = self
                .clients(|c| {
                    self.believed_grant(c, at).is_some_and(|grant| {
                        self.is_current(grant, at) || !self.has_finished(c, at)
                    })
                })
                .collect();
            (believers.len() >= 2).then_some(believers)
        });
        let unavailable = self.intervals(|at| {
            let active_holders = self.clients(|c| self.holds(c, at) && self.can_run(c, at)).count();
            let waiting: BTreeSet<_> = self.clients(|c| self.is_waiting(c, at)).collect();
            (active_holders == 0 && !waiting.is_empty()).then_some(waiting)
        });
        let mut metrics = self.counts();
        metrics.overlap = sum(&overlaps);
        metrics.longest_unavailable = longest(&unavailable);
        metrics.believed_after_expiry = (self.clients(|_| true))
            .map(|client| {
                sum(&self.intervals(|at| {
                    let grant = self.believed_grant(client, at)?;
                    (!self.is_current(grant, at)).then(BTreeSet::new)
                }))
            })
            .fold(Duration::ZERO, |total, duration| total + duration);
        let is_late = |(record, decision): &(&Record, &Decision)| {
            decision.grant.is_some_and(|grant| !self.is_current(grant, record.at))
        };
        let decisions = || self.decisions();
        Reference {
            metrics,
            verdict: self.verdict(&metrics, &unavailable),
            stale: (decisions().filter(|(r, d)| self.is_stale(r, d)).map(|(r, _)| r.number))
                .chain(self.cache_reads().filter(|r| self.is_stale_cache_read(r)).map(|r| r.number))
                .collect(),
            late: decisions().filter(is_late).map(|(record, _)| record.number).collect(),
            overlaps: (overlaps.into_iter())
                .map(|(from, to, clients)| (from, to, clients.into_iter().collect()))
                .collect(),
            unavailable: unavailable.into_iter().map(|(from, to, _)| (from, to)).collect(),
        }
    }

    fn verdict(&self, metrics: &Metrics, unavailable: &Intervals) -> Verdict {
        let violation_counts = [
            metrics.stale_writes_accepted,
            metrics.writes_without_lock,
            metrics.lost_updates,
            metrics.duplicate_effects,
            metrics.stale_reads,
        ];
        if violation_counts.iter().any(|n| *n > 0) {
            return Verdict::Violated;
        }
        let max_wait = self.config.ttl.unwrap_or(Duration::from_seconds(10));
        let has_waiter = |at| self.clients(|c| self.is_waiting(c, at)).count() > 0;
        let is_blocked = self.clients(|_| true).any(|client| {
            let dead = self.intervals(|at| {
                let held = self.holds(client, at) && self.is_dead(client, at);
                (held && has_waiter(at)).then(BTreeSet::new)
            });
            let stuck = self.intervals(|at| {
                let held = self.holds(client, at) && !self.is_dead(client, at);
                let paused = self.is_paused(client, at);
                (held && paused && has_waiter(at)).then(BTreeSet::new)
            });
            let unaware = self.intervals(|at| {
                let held = self.holds(client, at) && self.can_run(client, at);
                let is_aware = self.believed_grant(client, at).is_some();
                (held && !is_aware && has_waiter(at)).then(BTreeSet::new)
            });
            let reaches_end = |intervals: &Intervals| {
                intervals.last().is_some_and(|(_, to, _)| *to == self.end())
            };
            let never_ends = reaches_end(&stuck) || reaches_end(&unaware);
            let is_abandoned = |c| self.holds(c, self.end()) && self.is_dead(c, self.end());
            let stays_unused = |from| {
                let mut later = (0..self.records.len())
                    .filter(|index| self.records.get(index + 1).is_none_or(|next| next.at > from));
                self.clients(is_abandoned).count() == 0
                    && later.all(|index| self.is_unused_after(index))
            };
            longest(&dead).max(longest(&stuck)) > max_wait
                || longest(&unaware) >= max_wait
                || self.config.ttl.is_none()
                    && (never_ends
                        || !dead.is_empty() && is_abandoned(client)
                        || unaware.last().is_some_and(|(from, ..)| stays_unused(*from)))
        });
        let too_long = longest(unavailable) > max_wait;
        let rejected = metrics.valid_writes_rejected > 0;
        match is_blocked || too_long || rejected || self.swallows_a_write() {
            true => Verdict::Degraded,
            false => Verdict::Safe,
        }
    }

    /// Returns whether a write was dropped as a duplicate of a different operation.
    fn swallows_a_write(&self) -> bool {
        self.decisions().any(|(record, decision)| {
            let same_key = self.decisions().filter(|(earlier, other)| {
                earlier.process == record.process
                    && earlier.number < record.number
                    && other.outcome == Outcome::Accepted
                    && other.is_write
                    && other.key == decision.key
            });
            let aliases = self.aliases(record.process, decision.value);
            let differs =
                same_key.last().is_some_and(|(_, original)| !aliases.contains(&original.value));
            decision.outcome == Outcome::Deduplicated && differs
        })
    }

    /// Returns `value` and every value that is linked to it by keys that name one operation.
    fn aliases(&self, resource: ProcessId, value: ValueId) -> BTreeSet<ValueId> {
        let index = self.run_info.resource_index(resource);
        let mut writes = Vec::new();
        for (client, settings) in self.plan.clients.iter().enumerate() {
            for op in &settings.program {
                if let OpKind::Write(write) = &op.kind
                    && write.store.index() == index
                    && self.run_info.kinds[index] != ResourceKind::Register
                {
                    writes.extend(write.key.map(|key| KeyedValue {
                        client,
                        key,
                        value: write.value,
                    }));
                }
            }
        }
        let pairs = || {
            writes
                .iter()
                .flat_map(|a| writes.iter().map(move |b| (a, b)))
                .filter(|(a, b)| a.key == b.key)
        };
        let coarse = pairs().filter(|(a, b)| a.client == b.client && a.value != b.value);
        let coarse_keys: Vec<_> = coarse.map(|(a, _)| a.key).collect();
        let mut aliases = BTreeSet::from([value]);
        while let Some((_, linked)) = pairs().find(|(a, b)| {
            aliases.contains(&a.value)
                && !aliases.contains(&b.value)
                && !coarse_keys.contains(&a.key)
        }) {
            aliases.insert(linked.value);
        }
        aliases
    }

    /// Returns whether an addition builds on a number that includes the same addition.
    fn is_counted_twice(&self, record: &Record, decision: &Decision) -> bool {
        let earlier = self.earlier_writes(record);
        let is_same =
            |d: &Decision| self.is_same_run(d, decision) && d.request.n == decision.request.n;
        let is_copy =
            earlier.iter().any(|d| is_same(d) && d.computed_from == decision.computed_from);
        let mut since_last_set = earlier.iter().rev().take_while(|d| self.is_addition(d));
        self.is_addition(decision)
            && !is_copy
            && since_last_set.any(|d| is_same(d) && Some(d.version) <= decision.computed_from)
    }

    /// Returns whether a write follows an addition that it has not read, although that write or a
    /// later one from the same run of its program had already been applied.
    fn erases_addition(&self, record: &Record, decision: &Decision) -> bool {
        let earlier = self.earlier_writes(record);
        earlier
            .last()
            .is_some_and(|d| self.is_addition(d) && decision.computed_from < Some(d.version))
            && earlier
                .iter()
                .any(|d| self.is_same_run(d, decision) && d.request.n >= decision.request.n)
    }

    /// Returns the writes that the resource had applied before `record`.
    fn earlier_writes(&self, record: &Record) -> Vec<&'a Decision> {
        let earlier = self.decisions().filter(|(other, d)| {
            other.process == record.process
                && other.number < record.number
                && d.is_write
                && d.outcome == Outcome::Accepted
        });
        earlier.map(|(_, d)| d).collect()
    }

    fn is_addition(&self, write: &Decision) -> bool {
        self.run_info.addition(write.client, write.request.n).is_some()
    }

    fn is_same_run(&self, a: &Decision, b: &Decision) -> bool {
        a.client == b.client && self.restarts_before(a.request) == self.restarts_before(b.request)
    }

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

    fn counts(&self) -> Metrics {
        let mut metrics = Metrics::default();
        for (record, decision) in self.decisions().filter(|(_, decision)| decision.is_write) {
            let accepted = decision.outcome == Outcome::Accepted;
            let rejected = decision.outcome == Outcome::Rejected;
            let current = decision.grant.map(|grant| self.is_current(grant, record.at));
            let is_addition = self.run_info.addition(decision.client, decision.request.n).is_some();
            let misses_update = !self.is_copy(record.process, decision)
                && self
                    .unseen_writes(record.process, decision)
                    .iter()
                    .any(|d| is_addition || d.client != decision.client);
            let erases_addition = !is_addition
                && self.erases_addition(record, decision)
                && !self.is_stale(record, decision);
            let loses_update = accepted && (misses_update || erases_addition);
            let needs_lock = || {
                !self.is_new_effect(record, decision)
                    && (decision.computed_from.is_none() || loses_update)
            };
            if self.is_stale(record, decision) {
                metrics.stale_writes_accepted += u32::from(accepted);
                metrics.stale_writes_rejected += u32::from(rejected);
            }
            let other_holder_count =
                self.clients(|c| c != decision.client && self.holds(c, record.at)).count();
            let without_lock = accepted && decision.lock_denied && other_holder_count > 0;
            metrics.writes_without_lock += u32::from(without_lock && needs_lock());
            metrics.late_writes_accepted += u32::from(accepted && current == Some(false));
            metrics.valid_writes_rejected += u32::from(rejected && current == Some(true));
            metrics.lost_updates += u32::from(loses_update);
            let is_duplicate = accepted
                && (self.is_duplicate(record, decision) || self.is_counted_twice(record, decision));
            metrics.duplicate_effects += u32::from(is_duplicate);
        }
        let stale_reads = self.cache_reads().filter(|read| self.is_stale_cache_read(read)).count();
        metrics.stale_reads = stale_reads as u32;
        metrics
    }

    /// Returns whether a write is a copy of the last write that its resource accepted before it.
    fn is_copy(&self, resource: ProcessId, write: &Decision) -> bool {
        let identity = |d: &Decision| {
            let restarts = self.is_addition(d).then(|| self.restarts_before(d.request));
            (d.client, d.request.n, d.computed_from, restarts)
        };
        let is_original = |d: &Decision| {
            d.is_write && d.version + 1 == write.version && identity(d) == identity(write)
        };
        self.accepted_records(resource, is_original).next().is_some()
    }

    /// Returns the accepted writes between a write's read and the write itself, without copies.
    fn unseen_writes(&self, resource: ProcessId, write: &Decision) -> Vec<Decision> {
        let versions = write.computed_from.map_or(0..0, |read| read + 1..write.version);
        let unseen = self.decisions().filter(|(record, d)| {
            let is_applied =
                record.process == resource && d.is_write && d.outcome == Outcome::Accepted;
            is_applied && versions.contains(&d.version) && !self.is_copy(resource, d)
        });
        unseen.map(|(_, decision)| *decision).collect()
    }

    fn is_new_effect(&self, record: &Record, decision: &Decision) -> bool {
        self.run_info.has_effects(record.process) && !self.is_duplicate(record, decision)
    }

    /// Returns whether a write repeats an effect.
    ///
    /// A log entry with a key, or in an external log, is a duplicate if the same request or the
    /// same key and operation were already accepted, or if only other clients have written its
    /// value.
    fn is_duplicate(&self, record: &Record, decision: &Decision) -> bool {
        let has_earlier_write = |predicate: &dyn Fn(&Decision) -> bool| {
            let mut writes = self.accepted_records(record.process, |d| d.is_write && predicate(d));
            writes.any(|earlier| earlier.number < record.number)
        };
        let aliases = self.aliases(record.process, decision.value);
        let is_external = self.run_info.has_check(record.process, Check::External);
        match self.run_info.kinds[self.run_info.resource_index(record.process)] {
            ResourceKind::Effects => return has_earlier_write(&|d| aliases.contains(&d.value)),
            ResourceKind::Log if is_external || decision.key.is_some() => {}
            ResourceKind::Log | ResourceKind::Register => return false,
        }
        let is_same_client = |d: &Decision| d.client == decision.client;
        let is_same_value = |d: &Decision| d.value == decision.value;
        let repeats_other_client = !self.run_info.value(decision.value).is_empty()
            && has_earlier_write(&|d| is_same_value(d) && !is_same_client(d))
            && !has_earlier_write(&|d| is_same_value(d) && is_same_client(d));
        repeats_other_client
            || has_earlier_write(&|d| {
                aliases.contains(&d.value) && d.key.is_some() && d.key == decision.key
            })
            || has_earlier_write(&|d| is_same_client(d) && d.request.n == decision.request.n)
    }

    /// Returns whether the resource had already accepted a write under a later grant. If the
    /// operation was not accepted, a read that raised the fence also counts.
    ///
    /// An accepted operation is not stale if it is a read, is a new effect, or was
    /// computed from a read that saw the later grant's writes.
    fn is_stale(&self, record: &Record, decision: &Decision) -> bool {
        let Some(grant) = decision.grant else { return false };
        let is_accepted = decision.outcome == Outcome::Accepted;
        if is_accepted && (!decision.is_write || self.is_new_effect(record, decision)) {
            return false;
        }
        let first_unseen = self.unseen_writes(record.process, decision).first().map(|d| d.version);
        let mut superseding_records = self.accepted_records(record.process, |d| {
            let raised_fence = d.highest_after > d.highest_before;
            let is_unseen = !is_accepted
                || decision.computed_from.is_none()
                || first_unseen.is_some_and(|first| d.version >= first);
            let supersedes = d.is_write && is_unseen || raised_fence && !is_accepted;
            d.grant.is_some_and(|g| g > grant) && supersedes
        });
        superseding_records.any(|earlier| earlier.number < record.number)
    }

    /// Returns whether the local copy lacked a write already acknowledged to another client.
    fn is_stale_cache_read(&self, read: &Record) -> bool {
        let RecordKind::Note { note: Note::CacheRead { resource, version }, .. } = read.kind else {
            return false;
        };
        let process = self.run_info.resource(resource);
        let mut newer_writes = self.decisions().filter(|(record, decision)| {
            let accepted = decision.is_write && decision.outcome == Outcome::Accepted;
            let is_from_other_client = record.process == process && decision.client != read.process;
            accepted && is_from_other_client && decision.version > version
        });
        newer_writes.any(|(record, decision)| {
            let acknowledgment = self.acknowledgment(decision);
            acknowledgment.is_some_and(|at| record.number < at && at < read.number)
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
        let end = since_sent.skip(1).find(|record| match record.kind {
            RecordKind::Delivered { label, .. } => label == request.response().label(),
            RecordKind::Note { note: Note::RequestFailed { request: timed_out, .. }, .. } => {
                timed_out == request
            }
            RecordKind::Note { note: Note::Exited { .. } | Note::ProgramRestarted, .. } => true,
            RecordKind::Crashed => true,
            _ => false,
        });
        end.filter(|end| matches!(end.kind, RecordKind::Delivered { .. })).map(|end| end.number)
    }

    fn decisions(&self) -> impl Iterator<Item = (&'a Record, &'a Decision)> {
        self.records.iter().filter_map(|record| match &record.kind {
            RecordKind::Note { note: Note::Decided(decision), .. } => Some((record, decision)),
            _ => None,
        })
    }

    fn accepted_records(
        &self,
        resource: ProcessId,
        predicate: impl Fn(&Decision) -> bool,
    ) -> impl Iterator<Item = &'a Record> {
        self.decisions()
            .filter(move |(record, decision)| {
                record.process == resource
                    && decision.outcome == Outcome::Accepted
                    && predicate(decision)
            })
            .map(|(record, _)| record)
    }

    fn cache_reads(&self) -> impl Iterator<Item = &'a Record> {
        self.records.iter().filter(|record| {
            matches!(record.kind, RecordKind::Note { note: Note::CacheRead { .. }, .. })
        })
    }

    fn clients(&self, predicate: impl Fn(ProcessId) -> bool) -> impl Iterator<Item = ProcessId> {
        self.run_info.clients().filter(move |client| predicate(*client))
    }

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

    /// Returns the grant that a client believes it holds after all events at `at`.
    fn believed_grant(&self, client: ProcessId, at: Instant) -> Option<GrantId> {
        let client_records =
            self.records_newest_first(at).filter(|record| record.process == client);
        client_records
            .filter_map(|record| match record.kind {
                RecordKind::Note { note: Note::BeliefStarted { grant, .. }, .. } => {
                    Some(Some(grant))
                }
                RecordKind::Note { note: Note::BeliefEnded { .. }, .. } | RecordKind::Crashed => {
                    Some(None)
                }
                _ => None,
            })
            .next()
            .flatten()
    }

    fn has_finished(&self, client: ProcessId, at: Instant) -> bool {
        let mut records = self.records_newest_first(at).filter(|record| record.process == client);
        let change = records.find_map(|record| match record.kind {
            RecordKind::Note { note: Note::ProgramEnded, .. } => Some(true),
            RecordKind::Note { note: Note::ProgramRestarted, .. } | RecordKind::Restarted => {
                Some(false)
            }
            _ => None,
        });
        change == Some(true)
    }

    fn is_current(&self, grant: GrantId, at: Instant) -> bool {
        let change = self.records_newest_first(at).find_map(|record| match record.kind {
            RecordKind::Note { note: Note::Granted { grant: g, .. }, .. } if g == grant => {
                Some(true)
            }
            RecordKind::Note { note: Note::GrantRevived { grant: g }, .. } if g == grant => {
                Some(true)
            }
            RecordKind::Note { note: Note::GrantEnded { grant: g, .. }, .. } if g == grant => {
                Some(false)
            }
            _ => None,
        });
        change == Some(true)
    }

    fn holds(&self, client: ProcessId, at: Instant) -> bool {
        self.records_newest_first(at).any(|record| match record.kind {
            RecordKind::Note { note: Note::Granted { grant, client: holder, .. }, .. } => {
                holder == client && self.is_current(grant, at)
            }
            _ => false,
        })
    }

    fn is_waiting(&self, client: ProcessId, at: Instant) -> bool {
        let client_records =
            self.records_newest_first(at).filter(|record| record.process == client);
        let change = client_records.filter_map(|record| match record.kind {
            RecordKind::Note { note: Note::WaitStarted, .. } => Some(true),
            RecordKind::Note { note: Note::WaitEnded | Note::Exited { .. }, .. } => Some(false),
            RecordKind::Crashed => Some(false),
            _ => None,
        });
        // An open transaction blocks every other lock request until it ends.
        let mut since_unblocked = self.records_newest_first(at).take_while(|record| {
            !matches!(record.kind, RecordKind::Note { note: Note::Unblocked, .. })
        });
        let is_blocked = since_unblocked.any(|record| {
            matches!(record.kind, RecordKind::Note { note: Note::Blocked { client: blocked, .. }, .. } if blocked == client)
        });
        change.take(1).any(|is_waiting| is_waiting)
            || is_blocked
            || self.refusals.iter().any(|(other, range)| *other == client && range.contains(at))
    }

    fn find_refusals(&self) -> Vec<(ProcessId, TimeRange)> {
        let attempts = self.records.iter().enumerate().filter(|(_, record)| {
            matches!(record.kind, RecordKind::Sent { payload: Payload::Acquire { waits: false, .. }, label, .. }
                if MessageName::from_label(label).kind == RequestKind::Acquire)
        });
        let refusal = |(start, record): (usize, &Record)| {
            let end = (start..self.records.len()).find(|index| !self.is_unused_after(*index));
            let to = end.map_or(self.end(), |index| self.records[index].at);
            (record.process, TimeRange::new(record.at, to))
        };
        attempts.map(refusal).collect()
    }

    /// Returns whether the lock is held, but not by a working client, after the record at `index`.
    fn is_unused_after(&self, index: usize) -> bool {
        let past = Self { records: &self.records[..=index], ..*self };
        let at = Instant::MAX;
        let holders: Vec<_> = past.clients(|c| past.holds(c, at)).collect();
        let works = |c: &ProcessId| past.can_run(*c, at) && past.believed_grant(*c, at).is_some();
        !holders.is_empty() && !holders.iter().any(works)
    }

    /// Returns whether the program that ends with `end` should have released its lock.
    fn leaks_lock(&self, end: &Record) -> bool {
        let count = self.records.partition_point(|record| record.number < end.number);
        let past = Self { records: &self.records[..count], ..*self };
        let lease = self.plan.clients[end.process.index()].lease;
        let has_idle_timeout = matches!(&self.plan.coordinator, Coordinator::Lock(service) if service.idle_timeout().is_some());
        let is_partial_release = |record: &Record| {
            matches!(record.kind, RecordKind::Sent { to, payload: Payload::StillHeld { .. }, .. }
                if to == end.process)
        };
        past.believed_grant(end.process, end.at).is_some()
            && (lease.ttl.duration().or(lease.renew_every).is_none() && !has_idle_timeout
                || past.records.iter().any(is_partial_release))
    }

    fn is_dead(&self, client: ProcessId, at: Instant) -> bool {
        let client_records =
            self.records_newest_first(at).filter(|record| record.process == client);
        let change = client_records.filter_map(|record| match record.kind {
            RecordKind::Crashed | RecordKind::Note { note: Note::Exited { .. }, .. } => Some(true),
            RecordKind::Note { note: Note::ProgramEnded, .. } if self.leaks_lock(record) => {
                Some(true)
            }
            RecordKind::Restarted | RecordKind::Note { note: Note::ProgramRestarted, .. } => {
                Some(false)
            }
            _ => None,
        });
        change.take(1).any(|dead| dead)
    }

    fn is_paused(&self, client: ProcessId, at: Instant) -> bool {
        let stops_worker = |pause: u16| {
            let info = &self.run_info.pauses[pause as usize];
            info.slices.is_none() && info.scope != Thread::Renewer
        };
        let client_records =
            self.records_newest_first(at).filter(|record| record.process == client);
        let depth: i32 = client_records
            .map(|record| match record.kind {
                RecordKind::PauseStarted { pause, .. } if stops_worker(pause) => 1,
                RecordKind::PauseEnded { pause } if stops_worker(pause) => -1,
                _ => 0,
            })
            .sum();
        depth > 0
    }

    fn can_run(&self, client: ProcessId, at: Instant) -> bool {
        !self.is_dead(client, at) && !self.is_paused(client, at)
    }

    /// Returns the intervals in which `condition` holds, evaluating it at every event time.
    fn intervals(&self, condition: impl Fn(Instant) -> Option<BTreeSet<ProcessId>>) -> Intervals {
        let mut instants: Vec<Instant> = vec![Instant::ZERO];
        instants.extend(self.records.iter().map(|record| record.at));
        instants.retain(|at| *at < self.end());
        instants.dedup();
        let ends = instants.iter().skip(1).copied().chain([self.end()]);
        let mut intervals: Intervals = Vec::new();
        for (from, to) in instants.iter().copied().zip(ends) {
            let Some(involved) = condition(from) else { continue };
            match intervals.last_mut() {
                Some((_, last, all)) if *last == from => {
                    *last = to;
                    all.extend(involved);
                }
                _ => intervals.push((from, to, involved)),
            }
        }
        intervals
    }
}

fn sum(intervals: &Intervals) -> Duration {
    intervals.iter().fold(Duration::ZERO, |sum, (from, to, _)| sum + to.since(*from))
}

fn longest(intervals: &Intervals) -> Duration {
    intervals.iter().map(|(from, to, _)| to.since(*from)).max().unwrap_or_default()
}
