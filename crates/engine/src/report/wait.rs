//! The waits of a run, and the recorded state that fills each part of them.

use crate::check::monitors::{LockState, Phase, span};
use crate::check::{ClientSet, IdleHolder};
use crate::report::facts::Facts;
use crate::sim::id::ProcessId;
use crate::sim::protocol::{MessageName, Note, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::RecordKind;

/// A longest span in which some client wants the lock, and no holder is both running and aware that
/// it holds it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The whole span.
    pub range: TimeRange,
    /// The states, which cover the span without gaps. Neighbors differ.
    pub parts: Vec<WaitPart>,
}

/// A part of a [`Wait`] with one state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WaitPart {
    /// The time for which the state lasted.
    pub range: TimeRange,
    /// The state.
    pub state: WaitState,
}

/// Why nobody works at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WaitState {
    /// This client holds the lock, but is not using it.
    Held(ProcessId, IdleHolder),
    /// This client's uncommitted lock request blocks the others.
    Uncommitted(ProcessId),
    /// The lock service grants the lock to nobody for a time after a grant has ended.
    LockDelay,
    /// The lock is free. Of the clients that want it, this one is the closest to getting it.
    Free(ProcessId, IdleWaiter),
}

/// The state of a client that wants a free lock, from the closest to getting it to the furthest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum IdleWaiter {
    /// Its request has had no response yet.
    Asking,
    /// It has not asked again since the lock was held, or since its request timed out.
    NotAsking,
    /// Its last request was denied although nobody held the lock, as during `lockAtLeastFor`.
    Denied,
    /// It cannot reach the lock service.
    CutOff,
    /// A pause has stopped its program.
    Paused,
}

impl Wait {
    /// Returns the parts with this state.
    pub(super) fn ranges(&self, state: WaitState) -> impl Iterator<Item = TimeRange> {
        self.parts.iter().filter(move |part| part.state == state).map(|part| part.range)
    }

    /// Returns the time that a state fills.
    pub(super) fn time_in(&self, state: WaitState) -> Duration {
        self.ranges(state).fold(Duration::ZERO, |sum, range| sum + range.duration())
    }

    fn push(&mut self, range: TimeRange, state: WaitState) {
        match self.parts.last_mut() {
            Some(last) if last.state == state => last.range.to = range.to,
            _ => self.parts.push(WaitPart { range, state }),
        }
    }
}

/// A change in the state of a client's lock requests.
#[derive(Clone, Copy)]
struct RequestChange {
    at: Instant,
    state: IdleWaiter,
}

impl Facts<'_> {
    /// Returns all waits, in chronological order.
    pub(super) fn waits(&self) -> Vec<Wait> {
        let requests = self.request_changes();
        let wait = |phases: &[Phase]| {
            let mut wait = Wait { range: span(phases).range, parts: Vec::new() };
            for &Phase { interval, lock } in phases {
                match lock {
                    LockState::Held { holder, state } => {
                        wait.push(interval.range, WaitState::Held(holder, state));
                    }
                    LockState::Uncommitted(by) => {
                        wait.push(interval.range, WaitState::Uncommitted(by));
                    }
                    LockState::Free { running } => {
                        for range in self.split(interval.range, &requests) {
                            let state =
                                self.free_state(range.from, interval.clients, running, &requests);
                            wait.push(range, state);
                        }
                    }
                }
            }
            wait
        };
        self.monitors.waits().iter().map(wait).collect()
    }

    /// Splits a period with a free lock at every instant at which its state can change.
    fn split(&self, range: TimeRange, requests: &[Vec<RequestChange>]) -> Vec<TimeRange> {
        let outages = self.run_info.outages.iter().map(|outage| outage.range);
        let known = outages.chain(self.history.lock_delays.iter().copied());
        let mut edges: Vec<_> = known.flat_map(|it| [it.from, it.to]).collect();
        for changes in requests {
            let later = &changes[changes.partition_point(|it| it.at <= range.from)..];
            edges.extend(later.iter().map(|it| it.at).take_while(|at| *at < range.to));
        }
        edges.retain(|at| range.contains(*at));
        edges.extend([range.from, range.to]);
        edges.sort_compact();
        edges.dedup();
        edges.windows(2).map(|pair| TimeRange::new(pair[0], pair[1])).collect()
    }

    fn free_state(
        &self,
        at: Instant,
        wanting: ClientSet,
        running: ClientSet,
        requests: &[Vec<RequestChange>],
    ) -> WaitState {
        let state_of = |client: ProcessId| {
            if !running.contains(client) {
                return IdleWaiter::Paused;
            }
            if self.run_info.is_cut_off(client, at) {
                return IdleWaiter::CutOff;
            }
            let changes = &requests[client.index()];
            let last = changes[..changes.partition_point(|it| it.at <= at)].last();
            last.map_or(IdleWaiter::NotAsking, |change| change.state)
        };
        let is_delayed = self.history.lock_delays.iter().any(|delay| delay.contains(at));
        match wanting.iter().min_by_key(|client| state_of(*client)) {
            Some(client) if !is_delayed => WaitState::Free(client, state_of(client)),
            _ => WaitState::LockDelay,
        }
    }

    /// Returns the changes of each client's lock requests, in order.
    fn request_changes(&self) -> Vec<Vec<RequestChange>> {
        /// A client's last lock request, until it is answered.
        #[derive(Clone, Copy)]
        struct Open {
            name: MessageName,
            outcome: IdleWaiter,
        }

        let mut changes = vec![Vec::new(); self.run_info.client_count];
        let mut open: Vec<Option<Open>> = vec![None; self.run_info.client_count];
        let mut active_grants = 0;
        for record in &self.trace.records {
            let at = record.at;
            let mut settle = |client: ProcessId, is_match: &dyn Fn(MessageName) -> bool| {
                let request = open.get_mut(client.index())?.take_if(|it| is_match(it.name))?;
                changes[client.index()].push(RequestChange { at, state: request.outcome });
                Some(())
            };
            match record.kind {
                RecordKind::Delivered { label, .. } => {
                    settle(record.process, &|name| name.response().label() == label);
                }
                RecordKind::Note { note: Note::RequestFailed { request, .. }, .. } => {
                    settle(record.process, &|name| name == request);
                }
                RecordKind::Sent { label, .. } => {
                    let name = MessageName::from_label(label);
                    if name.kind == RequestKind::Acquire && name.client == record.process {
                        let client = name.client.index();
                        open[client] = Some(Open { name, outcome: IdleWaiter::NotAsking });
                        changes[client].push(RequestChange { at, state: IdleWaiter::Asking });
                    }
                }
                RecordKind::Note {
                    note: Note::Denied { client, request: RequestKind::Acquire, .. },
                    ..
                } if active_grants == 0 => {
                    if let Some(request) = &mut open[client.index()] {
                        request.outcome = IdleWaiter::Denied;
                    }
                }
                RecordKind::Note {
                    note: Note::Granted { .. } | Note::GrantRevived { .. }, ..
                } => {
                    active_grants += 1;
                }
                RecordKind::Note { note: Note::GrantEnded { .. }, .. } => active_grants -= 1,
                _ => {}
            }
        }
        changes
    }
}
