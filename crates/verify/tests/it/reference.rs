//! The metrics once more, slowly and from their definitions: at every instant the whole trace is
//! read again. Compared with the monitors, which see each record once.

use std::collections::BTreeSet;

use leaseline::id::{GrantNo, ProcessId, RecordNo};
use leaseline::kernel::Thread;
use leaseline::property::{Metrics, Verdict};
use leaseline::protocol::{Decision, Note, Outcome};
use leaseline::resource::{Check, Kind};
use leaseline::time::{Duration, Instant};
use leaseline::trace::{MonitorConfig, Record, RunInfo, Trace, What};

/// What the reference makes of a run.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Reference {
    pub(crate) metrics: Metrics,
    pub(crate) verdict: Verdict,
    /// Every stale and every late operation.
    pub(crate) stale: BTreeSet<RecordNo>,
    pub(crate) late: BTreeSet<RecordNo>,
    pub(crate) overlaps: Vec<(Instant, Instant, Vec<ProcessId>)>,
    pub(crate) unavailable: Vec<(Instant, Instant)>,
}

pub(crate) fn reference(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Reference {
    Run { run_info, config, records: &trace.records }.reference()
}

struct Run<'a> {
    run_info: &'a RunInfo,
    config: &'a MonitorConfig,
    records: &'a [Record],
}

/// A condition over time, as its maximal intervals with everybody concerned.
type Intervals = Vec<(Instant, Instant, BTreeSet<ProcessId>)>;

impl<'a> Run<'a> {
    fn reference(&self) -> Reference {
        let overlaps = self.intervals(|at| {
            let believers: BTreeSet<_> = self.clients(|c| self.believes(c, at).is_some()).collect();
            (believers.len() >= 2).then_some(believers)
        });
        let unavailable = self.intervals(|at| {
            let able = self.clients(|c| self.holds(c, at) && self.can_run(c, at)).count();
            let waiting: BTreeSet<_> = self.clients(|c| self.waits(c, at)).collect();
            (able == 0 && !waiting.is_empty()).then_some(waiting)
        });
        let mut metrics = self.counts();
        metrics.overlap = sum(&overlaps);
        metrics.longest_unavailable = longest(&unavailable);
        metrics.believed_after_expiry = (self.clients(|_| true))
            .map(|client| {
                sum(&self.intervals(|at| {
                    let grant = self.believes(client, at)?;
                    (!self.is_current(grant, at)).then(BTreeSet::new)
                }))
            })
            .fold(Duration::ZERO, |total, one| total + one);
        let late = |(record, decision): &(&Record, &Decision)| {
            decision.grant.is_some_and(|grant| !self.is_current(grant, record.at))
        };
        let decisions = || self.decisions();
        Reference {
            metrics,
            verdict: self.verdict(&metrics, &unavailable),
            stale: (decisions().filter(|(r, d)| self.is_stale(r, d)).map(|(r, _)| r.number))
                .chain(self.own_copy_reads().filter(|r| self.is_stale_copy(r)).map(|r| r.number))
                .collect(),
            late: decisions().filter(late).map(|(record, _)| record.number).collect(),
            overlaps: (overlaps.into_iter())
                .map(|(from, to, who)| (from, to, who.into_iter().collect()))
                .collect(),
            unavailable: unavailable.into_iter().map(|(from, to, _)| (from, to)).collect(),
        }
    }

    fn verdict(&self, metrics: &Metrics, unavailable: &Intervals) -> Verdict {
        let harmed = [
            metrics.stale_writes_accepted,
            metrics.writes_without_lock,
            metrics.lost_updates,
            metrics.duplicate_effects,
            metrics.stale_reads,
        ];
        if harmed.iter().any(|n| *n > 0) {
            return Verdict::Violated;
        }
        let someone_waits = |at| self.clients(|c| self.waits(c, at)).count() > 0;
        let hindered = self.clients(|_| true).any(|client| {
            let dead = self.intervals(|at| {
                let held = self.holds(client, at) && self.is_dead(client, at);
                (held && someone_waits(at)).then(BTreeSet::new)
            });
            let stuck = self.intervals(|at| {
                let held = self.holds(client, at) && !self.is_dead(client, at);
                let frozen = self.is_frozen(client, at);
                (held && frozen && someone_waits(at)).then(BTreeSet::new)
            });
            let unknown = self.intervals(|at| {
                let held = self.holds(client, at) && self.can_run(client, at);
                let knows = self.believes(client, at).is_some();
                (held && !knows && someone_waits(at)).then(BTreeSet::new)
            });
            let lasts = |it: &Intervals| it.last().is_some_and(|(_, to, _)| *to == self.end());
            let for_ever = lasts(&stuck) || lasts(&unknown);
            match self.config.ttl {
                Some(ttl) => {
                    longest(&dead) > ttl || longest(&stuck) > ttl || longest(&unknown) >= ttl
                }
                None => {
                    let end = self.end();
                    let lost = self.holds(client, end) && self.is_dead(client, end);
                    !dead.is_empty() && lost || for_ever
                }
            }
        });
        let too_long = self.config.ttl.is_some_and(|ttl| longest(unavailable) > ttl);
        let refused = metrics.rightful_writes_refused > 0;
        match hindered || too_long || refused || self.swallows_a_write() {
            true => Verdict::Degraded,
            false => Verdict::Safe,
        }
    }

    /// Whether a write was taken for the repetition of one that wrote something else.
    fn swallows_a_write(&self) -> bool {
        self.decisions().any(|(record, decision)| {
            let same_key = self.decisions().filter(|(earlier, other)| {
                earlier.process == record.process
                    && earlier.number < record.number
                    && other.outcome == Outcome::Accepted
                    && other.is_write
                    && other.key == decision.key
            });
            let is_other = same_key.last().is_some_and(|(_, it)| it.value != decision.value);
            decision.outcome == Outcome::Deduplicated && is_other
        })
    }

    fn counts(&self) -> Metrics {
        let mut metrics = Metrics::default();
        for (record, decision) in self.decisions().filter(|(_, decision)| decision.is_write) {
            let accepted = decision.outcome == Outcome::Accepted;
            let rejected = decision.outcome == Outcome::Rejected;
            let current = decision.grant.map(|grant| self.is_current(grant, record.at));
            let before = |earlier: &&Record| earlier.number < record.number;
            if self.is_stale(record, decision) {
                metrics.stale_writes_accepted += u32::from(accepted);
                metrics.stale_writes_rejected += u32::from(rejected);
            }
            let others = self.clients(|c| c != decision.client && self.holds(c, record.at)).count();
            let without_lock = accepted && decision.lock_refused && others > 0;
            metrics.writes_without_lock += u32::from(without_lock);
            metrics.late_writes_accepted += u32::from(accepted && current == Some(false));
            metrics.rightful_writes_refused += u32::from(rejected && current == Some(true));
            if let Some(read) = decision.computed_from.filter(|_| accepted) {
                let others = self.accepted(record.process, |d| {
                    d.is_write && d.client != decision.client && d.version > read
                });
                metrics.lost_updates += u32::from(others.filter(before).count() > 0);
            }
            let is_repeated = accepted && self.is_repeated(record, decision);
            metrics.duplicate_effects += u32::from(is_repeated);
        }
        let stale_reads = self.own_copy_reads().filter(|read| self.is_stale_copy(read)).count();
        metrics.stale_reads = stale_reads as u32;
        metrics
    }

    /// The same effect took place before: under the same key, or at an outside API by the same step,
    /// or by another client's write of the same value, if this client writes that for the first time.
    fn is_repeated(&self, record: &Record, decision: &Decision) -> bool {
        let earlier = |which: &dyn Fn(&Decision) -> bool| {
            let mut same = self.accepted(record.process, |d| d.is_write && which(d));
            same.any(|earlier| earlier.number < record.number)
        };
        if decision.key.is_some() {
            return earlier(&|d| d.key == decision.key);
        }
        let place = self.run_info.resource_place(record.process);
        if !self.run_info.has_check(record.process, Check::External)
            || self.run_info.kinds[place] == Kind::Register
        {
            return false;
        }
        let is_own = |d: &Decision| d.client == decision.client;
        let is_same = |d: &Decision| d.value == decision.value;
        let by_another = !self.run_info.value(decision.value).is_empty()
            && earlier(&|d| is_same(d) && !is_own(d))
            && !earlier(&|d| is_same(d) && is_own(d));
        by_another || earlier(&|d| is_own(d) && d.request.n == decision.request.n)
    }

    /// The resource had accepted a write of a later grant before; of what it did not accept: also a
    /// read that raised the fence.
    fn is_stale(&self, record: &Record, decision: &Decision) -> bool {
        let Some(grant) = decision.grant else { return false };
        let is_accepted = decision.outcome == Outcome::Accepted;
        let by_effect = decision.key.is_some() && self.run_info.checks_keys(record.process);
        if is_accepted && (by_effect || !decision.is_write) {
            return false;
        }
        let mut later = self.accepted(record.process, |d| {
            let raised = d.highest_after > d.highest_before;
            let is_unknown = !is_accepted || decision.computed_from.is_none_or(|v| d.version > v);
            let counts = d.is_write && is_unknown || raised && !is_accepted;
            d.grant.is_some_and(|g| g > grant) && counts
        });
        later.any(|earlier| earlier.number < record.number)
    }

    /// The copy lacked a write that another client knew to be accepted.
    fn is_stale_copy(&self, read: &Record) -> bool {
        let What::Note { note: Note::OwnCopyRead { resource, version }, .. } = read.what else {
            return false;
        };
        let process = self.run_info.resource(resource);
        let mut newer = self.decisions().filter(|(record, decision)| {
            let accepted = decision.is_write && decision.outcome == Outcome::Accepted;
            let others = record.process == process && decision.client != read.process;
            accepted && others && decision.version > version
        });
        newer.any(|(record, decision)| {
            let confirmed = self.confirmed(decision);
            confirmed.is_some_and(|at| record.number < at && at < read.number)
        })
    }

    /// The record at which the answer to a write arrived, if its writer still waited for it.
    fn confirmed(&self, write: &Decision) -> Option<RecordNo> {
        let own = self.records.iter().filter(|record| record.process == write.client);
        let request = write.request;
        let since = own.skip_while(|record| match record.what {
            What::Sent { label, .. } => label != request.label(),
            _ => true,
        });
        let end = since.skip(1).find(|record| match record.what {
            What::Delivered { label, .. } => label == request.answer().label(),
            What::Note { note: Note::TimedOut { request: given_up, .. }, .. } => {
                given_up == request
            }
            What::Note { note: Note::Exited { .. } | Note::ProgramRestarted, .. } => true,
            What::Crashed => true,
            _ => false,
        });
        end.filter(|end| matches!(end.what, What::Delivered { .. })).map(|end| end.number)
    }

    fn decisions(&self) -> impl Iterator<Item = (&'a Record, &'a Decision)> {
        self.records.iter().filter_map(|record| match &record.what {
            What::Note { note: Note::Decided(decision), .. } => Some((record, decision)),
            _ => None,
        })
    }

    fn accepted(
        &self,
        resource: ProcessId,
        which: impl Fn(&Decision) -> bool,
    ) -> impl Iterator<Item = &'a Record> {
        self.decisions()
            .filter(move |(record, decision)| {
                record.process == resource
                    && decision.outcome == Outcome::Accepted
                    && which(decision)
            })
            .map(|(record, _)| record)
    }

    fn own_copy_reads(&self) -> impl Iterator<Item = &'a Record> {
        self.records.iter().filter(|record| {
            matches!(record.what, What::Note { note: Note::OwnCopyRead { .. }, .. })
        })
    }

    fn clients(&self, which: impl Fn(ProcessId) -> bool) -> impl Iterator<Item = ProcessId> {
        self.run_info.clients().filter(move |client| which(*client))
    }

    fn end(&self) -> Instant {
        match self.records.last() {
            Some(Record { what: What::CutShort, at, .. }) => *at,
            _ => self.config.until,
        }
    }

    /// What happened up to an instant, that instant included, the latest first.
    fn back_from(&self, at: Instant) -> impl Iterator<Item = &'a Record> {
        self.records.iter().rev().skip_while(move |record| record.at > at)
    }

    /// By which grant a client believes, after all that happens at `at`.
    fn believes(&self, client: ProcessId, at: Instant) -> Option<GrantNo> {
        let own = self.back_from(at).filter(|record| record.process == client);
        own.filter_map(|record| match record.what {
            What::Note { note: Note::Believed { grant, .. }, .. } => Some(Some(grant)),
            What::Note { note: Note::BeliefEnded { .. }, .. } | What::Crashed => Some(None),
            _ => None,
        })
        .next()
        .flatten()
    }

    fn is_current(&self, grant: GrantNo, at: Instant) -> bool {
        let change = self.back_from(at).find_map(|record| match record.what {
            What::Note { note: Note::Granted { grant: g, .. }, .. } if g == grant => Some(true),
            What::Note { note: Note::GrantRevived { grant: g }, .. } if g == grant => Some(true),
            What::Note { note: Note::GrantEnded { grant: g, .. }, .. } if g == grant => Some(false),
            _ => None,
        });
        change == Some(true)
    }

    fn holds(&self, client: ProcessId, at: Instant) -> bool {
        self.back_from(at).any(|record| match record.what {
            What::Note { note: Note::Granted { grant, client: whose, .. }, .. } => {
                whose == client && self.is_current(grant, at)
            }
            _ => false,
        })
    }

    fn waits(&self, client: ProcessId, at: Instant) -> bool {
        let own = self.back_from(at).filter(|record| record.process == client);
        let change = own.filter_map(|record| match record.what {
            What::Note { note: Note::WaitBegan, .. } => Some(true),
            What::Note { note: Note::WaitEnded | Note::Exited { .. }, .. } => Some(false),
            What::Crashed => Some(false),
            _ => None,
        });
        change.take(1).any(|waits| waits)
    }

    fn is_dead(&self, client: ProcessId, at: Instant) -> bool {
        let own = self.back_from(at).filter(|record| record.process == client);
        let change = own.filter_map(|record| match record.what {
            What::Crashed | What::Note { note: Note::Exited { .. }, .. } => Some(true),
            What::Restarted | What::Note { note: Note::ProgramRestarted, .. } => Some(false),
            _ => None,
        });
        change.take(1).any(|dead| dead)
    }

    fn is_frozen(&self, client: ProcessId, at: Instant) -> bool {
        let freezes = |pause: u16| {
            let info = &self.run_info.pauses[pause as usize];
            info.slices.is_none() && info.scope != Thread::Renewer
        };
        let own = self.back_from(at).filter(|record| record.process == client);
        let depth: i32 = own
            .map(|record| match record.what {
                What::PauseBegan { pause, .. } if freezes(pause) => 1,
                What::PauseEnded { pause } if freezes(pause) => -1,
                _ => 0,
            })
            .sum();
        depth > 0
    }

    fn can_run(&self, client: ProcessId, at: Instant) -> bool {
        !self.is_dead(client, at) && !self.is_frozen(client, at)
    }

    /// Where `condition` holds, asked once between every two instants at which anything happens.
    fn intervals(&self, condition: impl Fn(Instant) -> Option<BTreeSet<ProcessId>>) -> Intervals {
        let mut instants: Vec<Instant> = vec![Instant::ZERO];
        instants.extend(self.records.iter().map(|record| record.at));
        instants.retain(|at| *at < self.end());
        instants.dedup();
        let ends = instants.iter().skip(1).copied().chain([self.end()]);
        let mut intervals: Intervals = Vec::new();
        for (from, to) in instants.iter().copied().zip(ends) {
            let Some(concerned) = condition(from) else { continue };
            match intervals.last_mut() {
                Some((_, last, all)) if *last == from => {
                    *last = to;
                    all.extend(concerned);
                }
                _ => intervals.push((from, to, concerned)),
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
