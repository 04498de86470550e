//! Tracks the order of events at each process.
//!
//! A run's outcome can change only if this order changes, so the search checks one schedule per
//! order. Read-only events, such as reads and denied requests, commute.
//!
//! Each event is reduced to a hash that omits its time, and is appended to its process's *lane*.
//! The lanes answer three questions:
//!
//! - [`EventOrder::signature`]: did two runs have the same order?
//! - [`EventOrder::outcome`]: did they at least lead to the same decisions?
//! - [`EventOrder::slack`]: how much longer can an injected fault (a *move*) last before the order
//!   changes?

use std::hash::{Hash as _, Hasher};

use leaseline_engine::sim::copy::clone_in_place;
use leaseline_engine::sim::id::{ProcessId, ResourceId};
use leaseline_engine::sim::kernel::{Label, Observer, TIMER_SLOTS};
use leaseline_engine::sim::protocol::{
    Decision, GrantEnd, MessageName, Note, Outcome, Payload, RaftNote, RequestKind,
};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::{Record, RecordKind, Role, RunInfo};

/// An observer that records the order of events at each process.
#[derive(Debug, Default)]
pub(crate) struct EventOrder {
    /// One lane per process.
    lanes: Vec<Lane>,
    /// Reads of clients' cached copies, and responses to writes, across all clients. Their order
    /// decides whether a read is stale.
    cache_lane: Lane,
    client_count: usize,
    node_count: usize,
    is_raft: bool,
    /// A hash of a Raft group's role changes and crashes, interleaved with client requests.
    leadership: u64,
    /// The deadline of each timer that has been set, with [`SLOTS`] entries per process.
    timers: Vec<Option<Instant>>,
    /// Timers that never fired.
    canceled_timers: Vec<CanceledTimer>,
    /// The time of the latest record.
    now: Instant,
}

clone_in_place!(EventOrder {
    lanes,
    cache_lane,
    client_count,
    node_count,
    is_raft,
    leadership,
    timers,
    canceled_timers,
    now
});

/// Timer slots per process, including its alarm.
const SLOTS: usize = TIMER_SLOTS + 1;

/// A timer that was cleared or replaced in time. It leaves no record, but it would fire, and so
/// change the order, if a longer move postponed its cancellation.
#[derive(Clone, Copy, Debug)]
struct CanceledTimer {
    canceled_at: Instant,
    deadline: Instant,
}

/// A sequence of events, usually at one process, with hashes of their order.
#[derive(Debug, Default)]
struct Lane {
    events: Vec<Event>,
    /// A hash of all events up to the last state change.
    change_hash: u64,
    /// A hash of the events since then. They are ignored unless another change follows.
    pending_hash: u64,
    /// A hash of the lock service's grants and the resources' decisions.
    outcome: u64,
    /// Like `pending_hash`, for `outcome`.
    pending_outcome: u64,
    /// The hash of the latest record for which [`affects_leadership`] holds, in a Raft group.
    last_leadership_event: Option<u64>,
}

clone_in_place!(Lane {
    events,
    change_hash,
    pending_hash,
    outcome,
    pending_outcome,
    last_leadership_event
});

#[derive(Clone, Copy, Debug)]
struct Event {
    at: Instant,
    /// Identifies what happened, but not when.
    hash: u64,
    effect: Effect,
}

/// The effect of an event on its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect {
    /// Changes the process's state.
    Mutating,
    /// Matters only if a state change follows. This keeps endless retries from counting as new
    /// orders.
    Deferred,
    /// Has no effect, and commutes with other read-only events.
    ReadOnly,
}

impl EventOrder {
    /// Prepares for a new run, reusing allocations.
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        self.client_count = run_info.client_count;
        self.node_count = run_info.node_count;
        self.is_raft = run_info.group.is_some();
        self.leadership = 0;
        self.lanes.resize_with(run_info.names.len(), Lane::default);
        for lane in self.lanes.iter_mut().chain([&mut self.cache_lane]) {
            // Reset everything, but keep the buffer.
            lane.events.clear();
            *lane = Lane { events: std::mem::take(&mut lane.events), ..Lane::default() };
        }
        self.timers.clear();
        self.timers.resize(run_info.names.len() * SLOTS, None);
        self.canceled_timers.clear();
        self.now = Instant::ZERO;
    }

    /// Returns a hash of the event order.
    pub(crate) fn signature(&self) -> u64 {
        self.lanes.iter().fold(self.cache_lane.change_hash, |sum, lane| mix(sum, lane.change_hash))
    }

    /// Returns a coarser hash that covers only the decisions of the lock service and the resources,
    /// or, for Raft, the leader at the time of each request.
    pub(crate) fn outcome(&self) -> u64 {
        self.lanes.iter().fold(self.leadership, |sum, lane| mix(sum, lane.outcome))
    }

    /// Estimates how many microseconds a move can grow before the order changes. Returns `None` if
    /// the order is not expected to change at all.
    ///
    /// `longer` is the same run with the move extended by a microsecond. Comparing the two runs
    /// shows which events shift with the move and which are fixed. The order changes when a
    /// shifting event reaches a fixed event.
    pub(crate) fn slack(&self, longer: &Self) -> Option<u64> {
        let process_slacks =
            self.lanes.iter().zip(&longer.lanes).filter_map(|(lane, other)| lane.slack(other));
        let cache_slack = self.cache_lane.slack(&longer.cache_lane);
        let timer_pairs = self.canceled_timers.iter().zip(&longer.canceled_timers);
        let timer_slacks = timer_pairs.filter_map(|(timer, other)| timer.slack(other));
        process_slacks.chain(cache_slack).chain(timer_slacks).min()
    }

    /// Treats the timers still pending at the end of the run as canceled.
    pub(crate) fn finish(&mut self) {
        let canceled_at = self.now;
        let pending = self.timers.iter().flatten().filter(|deadline| **deadline >= canceled_at);
        self.canceled_timers
            .extend(pending.map(|&deadline| CanceledTimer { canceled_at, deadline }));
    }

    /// Returns the role of the record's process. Clients are numbered first, then the nodes of the
    /// lock service or Raft group, then resources.
    fn role(&self, record: &Record) -> Role {
        match record.process.index() {
            index if index < self.client_count => Role::Client,
            index if index < self.client_count + self.node_count => Role::Service,
            index => {
                Role::Resource(ResourceId((index - self.client_count - self.node_count) as u8))
            }
        }
    }

    /// Adds a record to the coarser hash that [`EventOrder::outcome`] returns.
    fn update_outcome(&mut self, record: &Record, role: Role, event: Event) {
        let lane = &mut self.lanes[record.process.index()];
        if self.is_raft {
            // A replica that campaigns again and again counts only once.
            let mut is_leadership_change = false;
            if affects_leadership(&record.kind) {
                is_leadership_change = lane.last_leadership_event != Some(event.hash);
                lane.last_leadership_event = Some(event.hash);
            }
            if is_leadership_change || is_first_request(role, &record.kind) {
                self.leadership = mix(mix(self.leadership, record.process.0.into()), event.hash);
            }
        } else if role != Role::Client {
            // A renewal counts as read-only for the order, but it is a decision of the service.
            let is_renewal =
                matches!(record.kind, RecordKind::Note { note: Note::Renewed { .. }, .. });
            if is_renewal || event.effect != Effect::ReadOnly {
                lane.add_outcome(event);
            }
        }
    }

    /// Copies an event to other lanes, if its order relative to other processes matters too.
    fn order_across_processes(&mut self, record: &Record, role: Role, event: Event) {
        match record.kind {
            // Whether a write is stale depends on who holds the lease at that instant, so the
            // decision must also be ordered against the coordinator's events.
            RecordKind::Note { note: Note::Decided(_), .. } => {
                // Any node of a lock service may have recorded the grant. A Raft group uses only
                // the lane of its first replica.
                let first_node = self.client_count;
                let lane_count = if self.is_raft { 1 } else { self.node_count };
                for lane in &mut self.lanes[first_node..first_node + lane_count] {
                    lane.add(Event { effect: Effect::ReadOnly, ..event });
                }
            }
            RecordKind::Note { note: Note::CacheRead { .. }, .. } => {
                self.cache_lane.add(Event { effect: Effect::Mutating, ..event });
            }
            // The response to a write matters only if a read of a cached copy follows.
            RecordKind::Delivered { label, .. }
                if role == Role::Client
                    && MessageName::from_label(label).kind == RequestKind::Write =>
            {
                self.cache_lane.add(Event { effect: Effect::Deferred, ..event });
            }
            _ => {}
        }
    }
}

impl CanceledTimer {
    /// Returns the microseconds until the timer would fire, if a longer move brings its
    /// cancellation closer to its deadline. See [`EventOrder::slack`].
    fn slack(&self, longer: &Self) -> Option<u64> {
        let cancellation_shift = longer.canceled_at.since(self.canceled_at);
        let deadline_shift = longer.deadline.since(self.deadline);
        (cancellation_shift > deadline_shift)
            .then(|| self.deadline.since(self.canceled_at).micros())
    }
}

impl Lane {
    /// Appends an event. A mutating event moves itself and the pending ones into `change_hash`.
    fn add(&mut self, event: Event) {
        self.events.push(event);
        let Event { hash, effect, .. } = event;
        match effect {
            Effect::Mutating => {
                let pending = std::mem::take(&mut self.pending_hash);
                self.change_hash = mix(mix(self.change_hash, pending), hash);
            }
            Effect::Deferred => self.pending_hash = mix(self.pending_hash, hash),
            // Addition commutes, so the order does not affect the hash.
            Effect::ReadOnly => self.pending_hash = self.pending_hash.wrapping_add(mix(1, hash)),
        }
    }

    /// Like [`Lane::add`], for the `outcome` hash, in which no events commute.
    fn add_outcome(&mut self, Event { hash, effect, .. }: Event) {
        if effect == Effect::Mutating {
            let pending = std::mem::take(&mut self.pending_outcome);
            self.outcome = mix(mix(self.outcome, pending), hash);
        } else {
            self.pending_outcome = mix(self.pending_outcome, hash);
        }
    }

    /// Returns the smallest gap from a shifting event to a fixed event that it does not commute
    /// with, in microseconds. See [`EventOrder::slack`].
    fn slack(&self, longer: &Self) -> Option<u64> {
        // The scan goes backward, so these are the times of the closest later events.
        let mut next_fixed = None;
        let mut next_fixed_change = None;
        let mut slack: Option<u64> = None;
        for (event, counterpart) in self.events.iter().zip(&longer.events).rev() {
            // Different events say nothing about how either of them shifts.
            if event.hash != counterpart.hash {
                continue;
            }
            let is_read_only = event.effect == Effect::ReadOnly;
            let is_fixed = counterpart.at <= event.at;
            if is_fixed {
                next_fixed = Some(event.at);
                if !is_read_only {
                    next_fixed_change = next_fixed;
                }
                continue;
            }

            // A read-only event can pass other read-only events without changing the order.
            let obstacle = if is_read_only { next_fixed_change } else { next_fixed };
            if let Some(obstacle_at) = obstacle {
                let gap = obstacle_at.since(event.at).micros();
                slack = Some(slack.map_or(gap, |smallest| smallest.min(gap)));
            }
        }
        slack
    }
}

impl Observer<Payload, Note> for EventOrder {
    fn timer_changed(&mut self, process: ProcessId, slot: u8, new_deadline: Option<Instant>) {
        let timer = &mut self.timers[process.index() * SLOTS + usize::from(slot)];
        // An old deadline in the past belongs to a timer that has already fired.
        if let Some(deadline) = std::mem::replace(timer, new_deadline)
            && deadline >= self.now
        {
            self.canceled_timers.push(CanceledTimer { canceled_at: self.now, deadline });
        }
    }

    fn observe(&mut self, record: &Record) {
        self.now = record.at;
        let role = self.role(record);
        if self.is_raft && is_peer_traffic(&record.kind) {
            return;
        }
        let Some(event) = to_event(record, role) else { return };
        self.lanes[record.process.index()].add(event);
        self.update_outcome(record, role, event);
        self.order_across_processes(record, role, event);
    }
}

/// Returns whether a record is a role change, a leader transfer, a crash, a restart or a resource's
/// decision.
fn affects_leadership(kind: &RecordKind) -> bool {
    match kind {
        RecordKind::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::RoleChanged { .. } | RaftNote::TransferStarted { .. })
        }
        RecordKind::Crashed
        | RecordKind::Restarted
        | RecordKind::Note { note: Note::Decided(_), .. } => true,
        _ => false,
    }
}

/// Returns whether a record is a client request other than a retry.
fn is_first_request(role: Role, kind: &RecordKind) -> bool {
    match kind {
        RecordKind::Sent { label, .. } if role == Role::Client => {
            MessageName::from_label(*label).attempt == 1
        }
        _ => false,
    }
}

/// Reduces a record of a process with this role to an event, or to `None` if it is redundant.
fn to_event(record: &Record, role: Role) -> Option<Event> {
    // Each kind of record starts with a tag of its own, so that equal fields hash differently.
    let mut hasher = Mixer(0);
    let effect = match record.kind {
        // A server sends a message only in reaction to an event that has its own record.
        RecordKind::Sent { .. } if role != Role::Client => return None,
        RecordKind::Sent { label, arrives_at, .. } => {
            let is_lost = arrives_at.is_none();
            (1_u8, label, is_lost).hash(&mut hasher);
            message_effect(role, label)
        }
        RecordKind::Delivered { label, .. } => {
            (2_u8, label).hash(&mut hasher);
            message_effect(role, label)
        }
        RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
            (3_u8, step).hash(&mut hasher);
            Effect::Mutating
        }
        // These only serve the drawing. Votes and grants show what the keys lead to.
        RecordKind::Note { note: Note::KeySet { .. } | Note::KeyDeleted { .. }, .. } => {
            return None;
        }
        RecordKind::Note { ref note, .. } => {
            (4_u8, note).hash(&mut hasher);
            note_effect(note)
        }
        RecordKind::Lost { label, .. } => {
            (5_u8, label).hash(&mut hasher);
            Effect::ReadOnly
        }
        // The lock service records any effect on the lease separately.
        RecordKind::FaultStarted { fault } => {
            (6_u8, fault).hash(&mut hasher);
            Effect::ReadOnly
        }
        RecordKind::PauseStarted { pause, .. } => {
            (7_u8, pause).hash(&mut hasher);
            Effect::Mutating
        }
        RecordKind::PauseEnded { pause } => {
            (8_u8, pause).hash(&mut hasher);
            Effect::Deferred
        }
        ref other => {
            other.hash(&mut hasher);
            Effect::Mutating
        }
    };
    Some(Event { at: record.at, hash: hasher.finish(), effect })
}

/// Returns the effect of sending or receiving a message on a process with this role.
fn message_effect(role: Role, label: Label) -> Effect {
    match (role, MessageName::from_label(label).kind) {
        // If the message changes the client's state, a separate record shows the change.
        (Role::Client, _) => Effect::Deferred,
        (_, RequestKind::Peer | RequestKind::FenceOut) => Effect::Mutating,
        // Likewise, a separate record shows any change to the server's state.
        _ => Effect::ReadOnly,
    }
}

fn note_effect(note: &Note) -> Effect {
    match note {
        Note::Denied { .. } | Note::Renewed { .. } | Note::CheckServed { .. } => Effect::ReadOnly,
        Note::RenewalConfirmed { .. } | Note::GrantEnded { by: GrantEnd::Expiry, .. } => {
            Effect::Deferred
        }
        Note::Decided(decision) if !changes_resource(decision) => Effect::ReadOnly,
        _ => Effect::Mutating,
    }
}

/// Returns whether a decision changes the resource's data or its fence.
fn changes_resource(decision: &Decision) -> bool {
    let changes_data = decision.is_write && decision.outcome == Outcome::Accepted;
    changes_data || decision.highest_before != decision.highest_after
}

/// Combines two hashes. The result depends on their order.
const fn mix(this: u64, other: u64) -> u64 {
    /// 2^64 divided by the golden ratio, the usual factor for multiplicative hashing.
    const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;
    let mixed = (this.rotate_left(5) ^ other).wrapping_mul(MULTIPLIER);
    mixed ^ (mixed >> 32)
}

/// A fast hasher. Its hashes are never persisted, so the algorithm is free to change.
///
/// Every event of every run is hashed, so speed matters. `Mixer` multiplies once per integer,
/// whereas FNV-1a, which trace fingerprints use, multiplies once per byte.
struct Mixer(u64);

impl Hasher for Mixer {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_u8(&mut self, value: u8) {
        self.write_u64(value.into());
    }

    fn write_u16(&mut self, value: u16) {
        self.write_u64(value.into());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    fn write_u64(&mut self, value: u64) {
        self.0 = mix(self.0, value);
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}

/// Returns whether a record is routine traffic between replicas. A missed heartbeat matters only
/// through the timeout it causes.
pub(crate) fn is_peer_traffic(kind: &RecordKind) -> bool {
    match kind {
        RecordKind::Sent { label, .. }
        | RecordKind::Delivered { label, .. }
        | RecordKind::Lost { label, .. } => {
            MessageName::from_label(*label).kind == RequestKind::Peer
        }
        RecordKind::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::Promised { .. } | RaftNote::RoundAcked { .. })
        }
        _ => false,
    }
}
