//! Detects periods in which clients wait for a lock that is free, or whose holder is dead, paused
//! or unaware that it holds the lock.

use crate::check::monitors::interval::{Cursor, Interval, Intervals};
use crate::check::{ClientSet, FindingId, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::RecordId;
use crate::sim::kernel::Thread;
use crate::sim::protocol::{MessageName, Note, Payload, RequestKind};
use crate::sim::time::{Duration, Instant};
use crate::trace::{PauseInfo, Record, RecordKind, RunInfo};

/// The longest acceptable wait for an unused lock that has no TTL.
pub(super) const MAX_WAIT_WITHOUT_TTL: Duration = Duration::from_seconds(10);

#[derive(Debug, Default)]
pub(crate) struct Availability {
    pub(crate) clients: Clients,
    /// Whether each pause stops a worker. A throttled worker still makes progress.
    stops_worker: Vec<bool>,
    /// The number of pauses in effect for each client's worker.
    pause_counts: Vec<u16>,
    /// The clients that leak the lock if they finish while holding it: those with neither a TTL nor
    /// renewals, and those whose release left a reentrant lock held.
    must_release: ClientSet,
    /// The last time at which the lock was free or had a working holder.
    last_used_at: Instant,
    cursor: Cursor,
    /// The intervals in which clients waited and no holder could work.
    pub(crate) unavailable: Intervals,
    /// The intervals in which clients waited for a dead holder.
    dead: Intervals,
    /// The intervals in which clients waited for a paused holder.
    stuck: Intervals,
    /// The intervals in which clients waited for a holder that did not know of its grant.
    unaware: Intervals,
}

clone_in_place!(Availability {
    clients,
    stops_worker,
    pause_counts,
    must_release,
    last_used_at,
    cursor,
    unavailable,
    dead,
    stuck,
    unaware
});

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clients {
    pub(crate) waiting: ClientSet,
    pub(crate) holding: ClientSet,
    believing: ClientSet,
    /// Crashed, exited or finished, and so unable to release the lock.
    dead: ClientSet,
    paused: ClientSet,
    /// The clients whose `try_acquire` found the lock held but unused. They count as waiting for as
    /// long as the lock stays that way.
    refused: ClientSet,
    /// The clients that the open transaction has blocked. They count as waiting until it ends.
    pub(crate) blocked: ClientSet,
}

impl Clients {
    fn is_held_but_unused(&self) -> bool {
        let working = self.believing.difference(self.dead.union(self.paused));
        !self.holding.is_empty() && self.holding.intersection(working).is_empty()
    }
}

impl Availability {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        self.clients = Clients::default();
        self.must_release = ClientSet::EMPTY;
        self.last_used_at = Instant::ZERO;
        self.cursor = Cursor::default();
        for (client, lease) in run_info.clients().zip(&run_info.leases) {
            if lease.ttl.or(lease.renew_every).is_none() {
                self.must_release.insert(client);
            }
        }
        let stops_worker =
            |pause: &PauseInfo| pause.slices.is_none() && pause.scope != Thread::Renewer;
        self.stops_worker.clear();
        self.stops_worker.extend(run_info.pauses.iter().map(stops_worker));
        self.pause_counts.clear();
        self.pause_counts.resize(run_info.client_count, 0);
        for list in [&mut self.unavailable, &mut self.dead, &mut self.stuck, &mut self.unaware] {
            list.clear();
        }
    }

    #[inline]
    pub(crate) fn observe(&mut self, record: &Record) {
        if let RecordKind::Sent { to, payload: Payload::StillHeld { .. }, .. } = record.kind {
            self.must_release.insert(to);
        }
        let client = record.process;
        let Some(pause_count) = self.pause_counts.get_mut(client.index()) else { return };
        let stops_worker = |pause: &u16| self.stops_worker.get(usize::from(*pause)) == Some(&true);
        match &record.kind {
            RecordKind::PauseStarted { pause, .. } if stops_worker(pause) => {
                *pause_count += 1;
                self.update(record).paused.insert(client);
            }
            RecordKind::PauseEnded { pause } if stops_worker(pause) => {
                *pause_count = pause_count.saturating_sub(1);
                if *pause_count == 0 {
                    self.update(record).paused.remove(client);
                }
            }
            RecordKind::Crashed | RecordKind::Note { note: Note::Exited { .. }, .. } => {
                self.update(record).dead.insert(client);
                self.clients.waiting.remove(client);
                self.clients.believing.remove(client);
            }
            RecordKind::Restarted => self.update(record).dead.remove(client),
            RecordKind::Sent { payload: Payload::Acquire { waits: false, .. }, label, .. }
                if MessageName::has_kind(*label, RequestKind::Acquire)
                    && self.clients.is_held_but_unused() =>
            {
                self.update(record).refused.insert(client);
            }
            RecordKind::Note { note, .. } => match note {
                Note::ProgramEnded
                    if self.must_release.intersection(self.clients.believing).contains(client) =>
                {
                    self.update(record).dead.insert(client);
                }
                Note::ProgramRestarted => self.update(record).dead.remove(client),
                Note::WaitStarted => self.update(record).waiting.insert(client),
                Note::WaitEnded => self.update(record).waiting.remove(client),
                Note::BeliefStarted { .. } => self.update(record).believing.insert(client),
                Note::BeliefEnded { .. } => self.update(record).believing.remove(client),
                _ => {}
            },
            _ => {}
        }
    }

    /// Accounts for the time up to `record`, and returns the client sets for the caller to update.
    pub(crate) fn update(&mut self, record: &Record) -> &mut Clients {
        self.advance(record.at, Some(record.number));
        &mut self.clients
    }

    /// Reports the intervals that outlast the TTL. Without a TTL, a dead, paused or unaware holder
    /// is also reported if it still holds the lock at the end of the run.
    pub(crate) fn finish(
        &mut self,
        at: Instant,
        ttl: Option<Duration>,
        findings: &mut Vec<RawFinding>,
    ) {
        self.advance(at, None);
        let max_wait = ttl.unwrap_or(MAX_WAIT_WITHOUT_TTL);
        let too_long = |interval: &Interval| interval.range.duration() > max_wait;
        let mut report = |id, intervals: &Intervals, predicate: &dyn Fn(&Interval) -> bool| {
            let matching = intervals.as_slice().iter().filter(|interval| predicate(interval));
            findings.extend(matching.map(|interval| interval.finding(id)));
        };

        let without_ttl = ttl.is_none();
        let still_held = self.clients.holding.intersection(self.clients.dead);
        let is_abandoned = |interval: &Interval| {
            too_long(interval)
                || without_ttl && !interval.clients.intersection(still_held).is_empty()
        };
        // Compare times instead of testing `end_record`: a record at the run's last instant sets
        // `end_record` even if the condition still holds.
        let lasts_to_end = |interval: &Interval| interval.range.to == at;
        let is_stuck =
            |interval: &Interval| too_long(interval) || without_ttl && lasts_to_end(interval);
        let is_never_used_again = |interval: &Interval| {
            interval.range.from >= self.last_used_at
                && still_held.is_empty()
                && self.clients.is_held_but_unused()
        };
        // A grant whose response was lost lasts exactly one TTL, so the bound is inclusive.
        let is_unaware = |interval: &Interval| {
            interval.range.duration() >= max_wait
                || without_ttl && (lasts_to_end(interval) || is_never_used_again(interval))
        };

        report(FindingId::Unavailability, &self.unavailable, &too_long);
        report(FindingId::OrphanedLock, &self.dead, &is_abandoned);
        report(FindingId::StuckHolder, &self.stuck, &is_stuck);
        report(FindingId::UnawareHolder, &self.unaware, &is_unaware);
    }

    fn advance(&mut self, at: Instant, record: Option<RecordId>) {
        if !self.clients.is_held_but_unused() {
            self.clients.refused = ClientSet::EMPTY;
            self.last_used_at = at;
        }
        let Some(elapsed) = self.cursor.advance(at, record) else { return };
        let waiting = self.clients.waiting.union(self.clients.refused).union(self.clients.blocked);
        if waiting.is_empty() {
            return;
        }
        let inactive = self.clients.dead.union(self.clients.paused);
        if self.clients.holding.difference(inactive).is_empty() {
            self.unavailable.add(Interval { clients: waiting, ..elapsed });
        }
        let dead = self.clients.holding.intersection(self.clients.dead);
        if !dead.is_empty() {
            self.dead.add_per_client_set(Interval { clients: dead, ..elapsed });
        }
        let stuck =
            self.clients.holding.intersection(self.clients.paused).difference(self.clients.dead);
        if !stuck.is_empty() {
            self.stuck.add_per_client_set(Interval { clients: stuck, ..elapsed });
        }
        let unaware = self.clients.holding.difference(self.clients.believing).difference(inactive);
        if !unaware.is_empty() {
            self.unaware.add_per_client_set(Interval { clients: unaware, ..elapsed });
        }
    }
}
