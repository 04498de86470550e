//! Selects what held up the work, and reads its reason from the record.
//!
//! No fault is rerun for a wait. Its reason is the state that fills most of it.

use crate::check::{IdleHolder, RawFinding, Termination};
use crate::report::facts::{Facts, merged};
use crate::report::wait::{IdleWaiter, Wait, WaitState};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{GrantEnd, Note, RequestKind};
use crate::sim::time::{Duration, Instant, Offset, TimeRange};
use crate::trace::history::Grant;
use crate::trace::{Record, RecordKind, Role};
use crate::verdict::FindingId;

/// The findings that say that a wait is too long.
const WAIT_FINDINGS: [FindingId; 5] = [
    FindingId::OrphanedLock,
    FindingId::StuckHolder,
    FindingId::UnawareHolder,
    FindingId::Unavailability,
    FindingId::LockDelay,
];

/// The way in which the work was held up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Hindrance {
    Wait(WaitReason),
    NoLeader {
        duration: Duration,
        is_ongoing: bool,
    },
    /// Others waited for this client's lease after its TTL had passed.
    Overdue {
        holder: ProcessId,
        extension: Option<Extension>,
    },
    StepDown(StepDown),
    /// A holder crashed or was shut down, and nobody wanted the lock.
    Stopped {
        client: ProcessId,
        by: Termination,
    },
}

/// A wait and the state that fills most of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WaitReason {
    /// `None` if the lock is stuck for good.
    pub(super) duration: Option<Duration>,
    /// Whether the run ended during the wait.
    pub(super) is_ongoing: bool,
    pub(super) lock_delay: Duration,
    /// An outage for all clients that covers a quarter of the wait, without the rest of it.
    pub(super) outage: Option<Outage>,
    pub(super) state: WaitState,
    /// The time that the state fills, if that is less than three quarters of the rest.
    pub(super) share: Option<Duration>,
    /// The same for the whole wait, for a sentence that leaves out the lock delay and the outage.
    pub(super) share_of_whole: Option<Duration>,
    /// The time at which the longest part with that state began.
    pub(super) since: Instant,
    /// The index of the pause that the state is about, if any.
    pub(super) pause: Option<u16>,
    pub(super) extension: Option<Extension>,
}

/// A holder that lost its lease, or `gave_up` on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct StepDown {
    pub(super) client: ProcessId,
    pub(super) gave_up: bool,
    /// Whether it could have renewed the lease before it ran out.
    pub(super) is_needless: bool,
    /// The time since its last renewal, and the outage that began in that time, if there was one.
    pub(super) unrenewed: Option<(Duration, Outage)>,
}

/// A time in which the lock service could not be reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Outage {
    /// `None` if it never ends.
    pub(super) duration: Option<Duration>,
    /// Whether the service was down, rather than stalled, slow or cut off.
    pub(super) is_down: bool,
}

/// The reason that an unused lease lived on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Extension {
    NoTtl,
    Renewed,
    TtlReset,
    ClockSetBack { process: ProcessId, by: Offset },
}

/// The hindrance that a headline reports, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct MainHindrance {
    pub(crate) kind: Hindrance,
    pub(super) finding: RawFinding,
    /// The time that it is about.
    pub(super) range: TimeRange,
    /// The records with which its pauses and faults began.
    pub(crate) records: Vec<RecordId>,
}

impl Hindrance {
    /// Returns whether the record explains it, so that no fault is rerun.
    pub(crate) const fn is_explained(self) -> bool {
        !matches!(self, Self::StepDown(StepDown { unrenewed: None, .. }))
    }
}

/// Returns the time that two lists of disjoint ranges have in common.
fn common_time(ranges: impl IntoIterator<Item = TimeRange>, others: &[TimeRange]) -> Duration {
    let mut sum = Duration::ZERO;
    for range in ranges {
        for other in others {
            sum += range.to.min(other.to).since(range.from.max(other.from));
        }
    }
    sum
}

/// Returns the first of the items with the greatest key.
fn first_max<T, K: Ord>(items: impl Iterator<Item = T>, key: impl Fn(&T) -> K) -> Option<T> {
    items.min_by_key(|item| std::cmp::Reverse(key(item)))
}

impl<'a> Facts<'a> {
    /// Returns a lock that is stuck for good, or else a step-down, or else the longest wait.
    pub(super) fn main_hindrance(&self, waits: &[Wait]) -> Option<MainHindrance> {
        if self.raft().is_some() {
            let gap = first_max(self.findings(FindingId::Unavailability), |it| it.duration)?;
            let is_ongoing = gap.range().to == self.history.end;
            let kind = Hindrance::NoLeader { duration: gap.range().duration(), is_ongoing };
            return Some(MainHindrance::new(kind, gap));
        }
        if let Some(stuck) = self.stuck_lock(waits) {
            return Some(stuck);
        }

        let longest = first_max(waits.iter(), |wait| wait.range.duration());
        let too_long = longest.and_then(|wait| {
            let findings = || WAIT_FINDINGS.into_iter().flat_map(|id| self.findings(id));
            let own = findings().find(|finding| finding.range().overlaps(wait.range));
            Some(self.wait_hindrance(wait, own.or(findings().next())?))
        });
        let leads_to_longest =
            |stop: &RawFinding| longest.is_some_and(|wait| self.leads_to(stop, wait));

        // A step-down outranks the wait that follows from it, but no other.
        let stops = || self.findings(FindingId::WorkStopped);
        let mut step_downs = (self.findings(FindingId::NeedlessStepDown).chain(stops()))
            .filter(|finding| too_long.is_none() || leads_to_longest(finding))
            .filter_map(|finding| self.stop_hindrance(finding));
        let step_down = step_downs.find(|it| {
            matches!(it.kind, Hindrance::StepDown(it) if it.is_needless || it.unrenewed.is_some())
        });

        step_down.or(too_long).or_else(|| self.overdue_lease()).or_else(|| {
            match stops().find(|stop| leads_to_longest(stop)) {
                Some(stop) => Some(self.wait_hindrance(longest?, stop)),
                None => self.stop_hindrance(stops().next()?),
            }
        })
    }

    /// Returns whether no client took over between a holder's stop and the end of a wait.
    fn leads_to(&self, stop: &RawFinding, wait: &Wait) -> bool {
        let between = TimeRange::new(stop.at, wait.range.from.max(stop.at));
        stop.at <= wait.range.to
            && !self.history.beliefs().any(|it| between.contains(it.range.from))
    }

    /// Returns the last wait, if its holder keeps a lock without a TTL that it will never use.
    fn stuck_lock(&self, waits: &[Wait]) -> Option<MainHindrance> {
        let wait = waits.last()?;
        let part = wait.parts.last()?;
        let WaitState::Held(holder, state) = part.state else { return None };
        let grant = self.grant_of(holder, part.range.from)?;
        let finding = self.findings(state.finding()).find(|it| it.range().overlaps(part.range))?;

        // A pause ends, and so may a wait that the end of the run has cut off.
        let mut beliefs = self.history.beliefs();
        let is_stuck = state != IdleHolder::Paused
            && grant.ended.is_none()
            && self.has_no_ttl(grant)
            && !beliefs.any(|belief| belief.range.from >= part.range.to)
            && self.continuing.is_none_or(<[_]>::is_empty);
        let reason = WaitReason {
            duration: None,
            is_ongoing: true,
            lock_delay: Duration::ZERO,
            outage: None,
            state: part.state,
            share: None,
            share_of_whole: None,
            since: part.range.from,
            pause: None,
            extension: Some(Extension::NoTtl),
        };
        is_stuck.then(|| MainHindrance {
            range: part.range,
            records: self.origins(part.state, part.range),
            ..MainHindrance::new(Hindrance::Wait(reason), finding)
        })
    }

    fn wait_hindrance(&self, wait: &Wait, finding: &RawFinding) -> MainHindrance {
        let lock_delay = wait.time_in(WaitState::LockDelay);
        let mut rest = wait.range.duration().saturating_sub(lock_delay);
        let mut totals: Vec<(WaitState, Duration)> = Vec::new();
        for part in wait.parts.iter().filter(|part| part.state != WaitState::LockDelay) {
            match totals.iter_mut().find(|(state, _)| *state == part.state) {
                Some((_, total)) => *total += part.range.duration(),
                None => totals.push((part.state, part.range.duration())),
            }
        }
        // After a lock delay, the rest may be no more than the time that a request takes.
        let is_all_delay = lock_delay > rest && rest < Duration::from_seconds(1);
        let (state, filled) = first_max(totals.into_iter(), |(_, total)| *total)
            .filter(|_| !is_all_delay)
            .unwrap_or((WaitState::LockDelay, lock_delay));
        let main_part = first_max(wait.ranges(state), |it| it.duration()).unwrap_or(wait.range);
        let mut records = self.origins(state, main_part);
        let pause = self.history.pauses.iter().find(|it| records.contains(&it.start_record));

        let outages = self.total_outages();
        let down_time = common_time([wait.range], &outages);
        let is_told =
            matches!(state, WaitState::LockDelay | WaitState::Free(_, IdleWaiter::CutOff));
        let outage = (!is_told && down_time.times(4) >= wait.range.duration()).then(|| {
            let shared = wait.ranges(state).chain(wait.ranges(WaitState::LockDelay));
            rest = rest.saturating_sub(down_time.saturating_sub(common_time(shared, &outages)));
            let starts = self.outage_starts(self.run_info.clients(), wait.range);
            Outage { duration: Some(down_time), is_down: is_crash(&starts) }
        });

        let extension = self.extension_during(wait, state, main_part);
        records.extend(extension.iter().flat_map(|(_, records)| records));
        let share_of = |total: Duration| (filled.times(4) < total.times(3)).then_some(filled);
        let reason = WaitReason {
            duration: Some(wait.range.duration()),
            is_ongoing: wait.range.to == self.history.end,
            lock_delay,
            outage,
            state,
            share: share_of(rest),
            share_of_whole: share_of(wait.range.duration()),
            since: main_part.from,
            pause: pause.map(|span| span.pause),
            extension: extension.map(|(extension, _)| extension),
        };
        MainHindrance {
            range: wait.range,
            records,
            ..MainHindrance::new(Hindrance::Wait(reason), finding)
        }
    }

    fn overdue_lease(&self) -> Option<MainHindrance> {
        let finding = self.findings(FindingId::ExpiredLate).next()?;
        let grant = self.grant(finding.grant)?;
        let since = self.trace.get(finding.evidence.earlier?).at;
        let (extension, records) =
            self.extension(grant, TimeRange::new(since, finding.range().to)).unzip();
        let kind = Hindrance::Overdue { holder: grant.client, extension };
        Some(MainHindrance {
            records: records.unwrap_or_default(),
            ..MainHindrance::new(kind, finding)
        })
    }

    /// Describes a `needless-step-down` or a `work-stopped` finding.
    fn stop_hindrance(&self, finding: &RawFinding) -> Option<MainHindrance> {
        let client = finding.clients.iter().next()?;
        let is_needless = finding.id == FindingId::NeedlessStepDown;
        let record =
            if is_needless { finding.evidence.offending } else { finding.evidence.earlier };
        let record = self.trace.get(record?);
        let by = match record.kind {
            RecordKind::Crashed => Some(Termination::Crashed),
            RecordKind::Note { note: Note::ShutdownStarted, .. } => Some(Termination::ShutDown),
            _ => None,
        };
        if let Some(by) = by {
            let stopped = MainHindrance::new(Hindrance::Stopped { client, by }, finding);
            return Some(MainHindrance { records: vec![record.number], ..stopped });
        }

        let mut notes = self.history.clients[client.index()].notes.iter();
        let last_renewal = notes.rfind(|it| {
            it.record < record.number
                && matches!(it.note, Note::BeliefStarted { .. } | Note::RenewalConfirmed { .. })
        });
        let range = TimeRange::new(last_renewal.map_or(finding.at, |it| it.at), finding.at);
        let interval = self.run_info.leases.get(client.index()).and_then(|it| it.renew_every);
        // An outage matters only if a renewal was due in it.
        let due = interval.map(|it| TimeRange::new((range.from + it).min(range.to), range.to));
        let mut outages = self.outages_of(client);
        outages.retain(|outage| due.is_some_and(|due| !due.is_empty() && outage.overlaps(due)));
        let starts = self.outage_starts([client].into_iter(), due.unwrap_or(range));
        let unrenewed = outages.last().map(|last| {
            let total = outages.iter().fold(Duration::ZERO, |sum, it| sum + it.duration());
            let duration = (last.to != Instant::MAX).then_some(total);
            (range.duration(), Outage { duration, is_down: is_crash(&starts) })
        });

        // The client records its own decision, but the lock service records an expiry.
        let was_holding = self.grant(finding.grant)?.end_record.is_none_or(|it| it > record.number);
        let gave_up = record.process == client && (is_needless || was_holding);
        let step_down = StepDown { client, gave_up, is_needless, unrenewed };
        let records = starts.iter().map(|start| start.number).filter(|_| unrenewed.is_some());
        Some(MainHindrance {
            range,
            records: records.collect(),
            ..MainHindrance::new(Hindrance::StepDown(step_down), finding)
        })
    }

    /// Returns a client's last grant up to `at`.
    fn grant_of(&self, client: ProcessId, at: Instant) -> Option<&'a Grant> {
        self.history.grants.iter().rfind(|grant| grant.client == client && grant.at <= at)
    }

    fn has_no_ttl(&self, grant: &Grant) -> bool {
        let lease = self.run_info.leases.get(grant.client.index());
        grant.expires_at.is_none() && lease.is_none_or(|lease| lease.ttl.is_none())
    }

    /// Returns why the holder's lease lived on, if it was unused for longer than its TTL.
    fn extension_during(
        &self,
        wait: &Wait,
        state: WaitState,
        range: TimeRange,
    ) -> Option<(Extension, Vec<RecordId>)> {
        let WaitState::Held(holder, _) = state else { return None };
        let grant = self.grant_of(holder, range.from)?;
        if self.has_no_ttl(grant) {
            return Some((Extension::NoTtl, Vec::new()));
        }
        let ttl = self.run_info.leases.get(holder.index())?.ttl?;
        // The lease may have been extended before anybody waited.
        let since =
            grant.renewals.iter().rfind(|it| it.at <= range.from).map_or(grant.at, |it| it.at);
        self.extension(grant, TimeRange::new(since, range.to)).filter(|_| wait.time_in(state) > ttl)
    }

    /// Returns the last event after the start of `range` that extended a lease, with the records of
    /// its fault.
    fn extension(&self, grant: &Grant, range: TimeRange) -> Option<(Extension, Vec<RecordId>)> {
        let is_overdue = self.findings(FindingId::ExpiredLate).any(|it| it.grant == Some(grant.id));
        let records = self.records_in(range).iter().filter(|record| record.at > range.from);
        records.rev().find_map(|record| match record.kind {
            RecordKind::Note { note: Note::Renewed { grant: id }, .. } if id == grant.id => {
                Some((Extension::Renewed, Vec::new()))
            }
            RecordKind::Note { note: Note::TtlReset { grant: id }, .. } if id == grant.id => {
                let mut faults = self.history.faults.iter();
                let fault = faults
                    .rfind(|it| it.process == record.process && it.start_record < record.number);
                Some((Extension::TtlReset, Vec::from_iter(fault.map(|it| it.start_record))))
            }
            // A lease that expired in time did not depend on that clock.
            RecordKind::ClockStepped { by }
                if by.micros() < 0 && is_overdue && record.process != grant.client =>
            {
                let extension = Extension::ClockSetBack { process: record.process, by };
                Some((extension, [record.number].into_iter().chain(record.cause).collect()))
            }
            _ => None,
        })
    }

    /// Returns the records with which the pauses and faults behind a state began.
    fn origins(&self, state: WaitState, range: TimeRange) -> Vec<RecordId> {
        let history = self.history;
        // The messages of one kind since the last one that was sent before `from`.
        let messages = |client: ProcessId, kind: RequestKind, from: Instant| {
            let own = history
                .messages
                .iter()
                .filter(|it| it.name.client == client && it.name.kind == kind);
            let requests = own.clone().filter(|it| !it.name.reply && it.sent_at <= from);
            let first = requests.map(|it| it.sent_at).next_back().unwrap_or(from);
            let relevant = own.filter(|it| (first..range.to).contains(&it.sent_at));
            relevant.map(|it| it.record).collect()
        };
        let outages = |client| {
            Vec::from_iter(
                self.outage_starts([client].into_iter(), range).iter().map(|it| it.number),
            )
        };
        match state {
            WaitState::Held(client, IdleHolder::Paused)
            | WaitState::Free(client, IdleWaiter::Paused) => {
                let pauses = self.worker_pauses(client);
                let main = first_max(pauses, |pause| common_time([pause.range], &[range]));
                Vec::from_iter(main.map(|pause| pause.start_record))
            }
            WaitState::Held(client, IdleHolder::Gone(how)) => {
                let mut earlier = self.trace.records.iter().filter(|it| it.at <= range.from);
                let end = earlier.rfind(|record| {
                    record.process == client
                        && match record.kind {
                            RecordKind::Crashed => how == Termination::Crashed,
                            RecordKind::Note { note: Note::ShutdownStarted, .. } => {
                                how == Termination::ShutDown
                            }
                            _ => false,
                        }
                });
                Vec::from_iter(end.map(|record| record.number))
            }
            WaitState::Held(client, IdleHolder::Releasing) => {
                [messages(client, RequestKind::Release, range.from), outages(client)].concat()
            }
            WaitState::Held(client, IdleHolder::Unaware) => {
                let granted_at = self.grant_of(client, range.from).map_or(range.from, |it| it.at);
                [messages(client, RequestKind::Acquire, granted_at), outages(client)].concat()
            }
            WaitState::Free(client, IdleWaiter::Asking) | WaitState::Uncommitted(client) => {
                messages(client, RequestKind::Acquire, range.from)
            }
            WaitState::Free(client, IdleWaiter::CutOff) => outages(client),
            WaitState::LockDelay => self.end_of_session(range.from),
            WaitState::Held(_, IdleHolder::GaveUp)
            | WaitState::Free(_, IdleWaiter::NotAsking | IdleWaiter::Denied) => Vec::new(),
        }
    }

    /// Returns the records of the fault that ended the last grant up to `at`.
    fn end_of_session(&self, at: Instant) -> Vec<RecordId> {
        let mut grants = self.history.grants.iter();
        let Some(grant) = grants.rfind(|it| it.ended_at().is_some_and(|end| end <= at)) else {
            return Vec::new();
        };
        let ended_at = grant.ended_at().unwrap_or(at);
        if grant.end_cause() == Some(GrantEnd::Expiry) {
            let last_moment = TimeRange::new(ended_at - Duration::from_micros(1), ended_at);
            let starts = self.outage_starts([grant.client].into_iter(), last_moment);
            return starts.iter().map(|start| start.number).collect();
        }
        let faults = self.history.faults.iter().filter(|fault| fault.at == ended_at);
        faults.map(|fault| fault.start_record).collect()
    }

    /// Returns the periods in which a client cannot reach the lock service.
    fn outages_of(&self, client: ProcessId) -> Vec<TimeRange> {
        let own = self.run_info.outages.iter().filter(|outage| outage.client == client);
        merged(own.map(|outage| outage.range).collect())
    }

    /// Returns the periods in which no client can reach the lock service.
    fn total_outages(&self) -> Vec<TimeRange> {
        let intersect = |all: Vec<TimeRange>, own: Vec<TimeRange>| {
            let pairs = all.iter().flat_map(|one| own.iter().map(move |other| (one, other)));
            let common = pairs.filter(|(one, other)| one.overlaps(**other));
            common
                .map(|(one, other)| TimeRange::new(one.from.max(other.from), one.to.min(other.to)))
                .collect()
        };
        let each = self.run_info.clients().map(|client| self.outages_of(client));
        each.reduce(intersect).unwrap_or_default()
    }

    /// Returns the first records of the faults that cut these clients off during `range`.
    fn outage_starts(
        &self,
        clients: impl Iterator<Item = ProcessId>,
        range: TimeRange,
    ) -> Vec<&'a Record> {
        let outages = clients.flat_map(|client| self.outages_of(client));
        let instants = outages.filter(|it| it.overlaps(range)).map(|it| it.from);
        let records = instants
            .flat_map(|at| self.records_in(TimeRange::new(at, at + Duration::from_micros(1))));
        let starts = records.filter(|record| {
            let is_service = self.run_info.role(record.process) == Role::Service;
            match record.kind {
                RecordKind::FaultStarted { fault } => {
                    let info = &self.run_info.faults[usize::from(fault)];
                    is_service || !info.cuts.is_empty() || info.slow_link.is_some()
                }
                RecordKind::PauseStarted { .. } | RecordKind::Crashed => is_service,
                _ => false,
            }
        });
        starts.collect()
    }

    fn records_in(&self, range: TimeRange) -> &'a [Record] {
        let records = &self.trace.records;
        let index = |at: Instant| records.partition_point(|record| record.at < at);
        &records[index(range.from)..index(range.to)]
    }
}

fn is_crash(starts: &[&Record]) -> bool {
    starts.iter().any(|record| matches!(record.kind, RecordKind::Crashed))
}

impl MainHindrance {
    fn new(kind: Hindrance, finding: &RawFinding) -> Self {
        Self { kind, finding: *finding, range: finding.range(), records: Vec::new() }
    }
}
