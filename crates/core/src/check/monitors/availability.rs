//! Detects periods in which clients wait for a lock that is free, or whose holder is dead, paused
//! or unaware that it holds the lock.
//!
//! The monitor keeps sets of clients, such as those that are waiting or paused. Before any set
//! changes, it adds the time since the last change to the intervals of each condition that held in
//! the meantime. At the end of the run, it reports the intervals that are too long.

use crate::check::monitors::interval::{Cursor, Interval, Intervals};
use crate::check::{ClientSet, FindingId, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::RecordId;
use crate::sim::kernel::Thread;
use crate::sim::protocol::{ExitCause, MessageName, Note, Payload, RequestKind};
use crate::sim::time::{Duration, Instant};
use crate::trace::{PauseInfo, Record, RecordKind, RunInfo};

/// The longest acceptable wait for an unused lock that has no TTL.
pub(super) const MAX_WAIT_WITHOUT_TTL: Duration = Duration::from_seconds(10);

#[derive(Debug, Default)]
pub(crate) struct Availability {
    pub(crate) clients: Clients,
    /// For each of the run's pauses, whether it stops the worker, the thread that runs the client's
    /// program. A throttled worker still makes progress.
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

/// The clients in each state. A client can be in several.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clients {
    /// Waiting to be granted the lock.
    pub(crate) waiting: ClientSet,
    /// Holding a grant, according to the lock service.
    pub(crate) holding: ClientSet,
    /// Holding a grant, according to the client itself.
    believing: ClientSet,
    /// Crashed, exited or finished, and so unable to release the lock.
    dead: ClientSet,
    /// With a worker that a pause has stopped.
    paused: ClientSet,
    /// The clients whose `try_acquire` found the lock held but unused. They count as waiting for as
    /// long as the lock stays that way.
    refused: ClientSet,
    /// The clients that the open transaction has blocked. They count as waiting until it ends.
    pub(crate) blocked: ClientSet,
}

impl Clients {
    /// Returns whether the lock is held, but every holder is dead, paused or unaware of its grant.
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
            if lease.ttl.is_none() && lease.renew_every.is_none() {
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

        // Only clients have a pause count, so this skips the records of all other processes.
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
            // A worker that finds the job done has not been kept from any work.
            RecordKind::Note { note: Note::Exited { reason: ExitCause::NoWork }, .. } => {
                self.update(record).dead.insert(client);
                self.clients.waiting.remove(client);
                self.unavailable.discard_until(record.at);
            }
            RecordKind::Crashed | RecordKind::Note { note: Note::Exited { .. }, .. } => {
                self.update(record).dead.insert(client);
                self.clients.waiting.remove(client);
                self.clients.believing.remove(client);
            }
            RecordKind::Restarted => self.update(record).dead.remove(client),
            // A `try_acquire`. A release can send the same payload, in order to read the lock
            // record.
            RecordKind::Sent { payload: Payload::Acquire { waits: false, .. }, label, .. }
                if MessageName::has_kind(*label, RequestKind::Acquire)
                    && self.clients.is_held_but_unused() =>
            {
                self.update(record).refused.insert(client);
            }
            RecordKind::Note { note, .. } => match note {
                // The client finished without the release that its lock needs.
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

    /// Ends the run, and reports the intervals that outlast the TTL. Without a TTL, a dead, paused
    /// or unaware holder is also reported if it still holds the lock at the end.
    pub(crate) fn finish(
        &mut self,
        end: Instant,
        ttl: Option<Duration>,
        findings: &mut Vec<RawFinding>,
    ) {
        self.advance(end, None);

        let max_wait = ttl.unwrap_or(MAX_WAIT_WITHOUT_TTL);
        let never_expires = ttl.is_none();
        let dead_holders = self.clients.holding.intersection(self.clients.dead);
        let is_too_long = |interval: &Interval| interval.range.duration() > max_wait;
        // Compare times instead of testing `end_record`: a record at the run's last instant sets
        // `end_record` even if the condition still holds.
        let lasts_to_end = |interval: &Interval| interval.range.to == end;

        for interval in self.unavailable.as_slice() {
            if is_too_long(interval) {
                findings.push(interval.finding(FindingId::Unavailability));
            }
        }

        for interval in self.dead.as_slice() {
            let is_still_held = !interval.clients.intersection(dead_holders).is_empty();
            if is_too_long(interval) || (never_expires && is_still_held) {
                findings.push(interval.finding(FindingId::OrphanedLock));
            }
        }

        for interval in self.stuck.as_slice() {
            if is_too_long(interval) || (never_expires && lasts_to_end(interval)) {
                findings.push(interval.finding(FindingId::StuckHolder));
            }
        }

        for interval in self.unaware.as_slice() {
            // A grant whose response was lost lasts exactly one TTL, so the bound is inclusive.
            let lasts_whole_ttl = interval.range.duration() >= max_wait;
            // An interval also ends when the waiters give up, although the lock stays unused.
            let is_never_used_again = interval.range.from >= self.last_used_at
                && dead_holders.is_empty()
                && self.clients.is_held_but_unused();
            let is_permanent = never_expires && (lasts_to_end(interval) || is_never_used_again);
            if lasts_whole_ttl || is_permanent {
                findings.push(interval.finding(FindingId::UnawareHolder));
            }
        }
    }

    /// Adds the time up to `at` to each condition that holds. Must be called before the client sets
    /// change. `record` is the cause of that change, or `None` at the end of the run.
    fn advance(&mut self, at: Instant, record: Option<RecordId>) {
        if !self.clients.is_held_but_unused() {
            self.clients.refused = ClientSet::EMPTY;
            self.last_used_at = at;
        }

        let Some(elapsed) = self.cursor.advance(at, record) else { return };
        let Clients { waiting, holding, believing, dead, paused, refused, blocked } = self.clients;
        let kept_waiting = waiting.union(refused).union(blocked);
        if kept_waiting.is_empty() {
            return;
        }

        let running_holders = holding.difference(dead.union(paused));
        if running_holders.is_empty() {
            self.unavailable.add(Interval { clients: kept_waiting, ..elapsed });
        }

        // The other three conditions name the holders that are to blame, not the waiters.
        let dead_holders = holding.intersection(dead);
        if !dead_holders.is_empty() {
            self.dead.add_per_client_set(Interval { clients: dead_holders, ..elapsed });
        }
        let paused_holders = holding.intersection(paused).difference(dead);
        if !paused_holders.is_empty() {
            self.stuck.add_per_client_set(Interval { clients: paused_holders, ..elapsed });
        }
        let unaware_holders = running_holders.difference(believing);
        if !unaware_holders.is_empty() {
            self.unaware.add_per_client_set(Interval { clients: unaware_holders, ..elapsed });
        }
    }
}
