//! The order of events at each process.
//!
//! What comes of a run changes only when the order of events at one process changes. So two
//! schedules with the same order do the same, and only one of them need be judged. Two events that
//! only look (a refused request, a read) may change places without any effect.

use std::hash::{Hash as _, Hasher};

use crate::copy::clone_in_place;
use crate::explore::group::is_routine;
use crate::id::{ProcessId, ResourceNo};
use crate::kernel::{Label, Observer, TIMER_SLOTS};
use crate::protocol::{
    Decision, GrantEnd, MessageName, Note, Outcome, Payload, RaftNote, RequestKind,
};
use crate::time::Instant;
use crate::trace::{Record, Role, RunInfo, What};

/// Watches a run and keeps the order of its events, process by process.
#[derive(Debug, Default)]
pub(super) struct EventOrder {
    lanes: Vec<Lane>,
    /// Reads of clients' own copies, and the answers to writes: a read is out of date if it came after
    /// the answer to a write that it does not know.
    copies: Lane,
    n_clients: usize,
    n_nodes: usize,
    is_group: bool,
    /// Of a group: who stood, led and crashed, and which requests came in between.
    story: u64,
    /// Timers that are set, by process and slot.
    timers: Vec<Option<Instant>>,
    /// What did not happen because something else came first: when that was, and when the timer
    /// would have fired.
    avoided: Vec<(Instant, Instant)>,
    now: Instant,
}

clone_in_place!(EventOrder {
    lanes,
    copies,
    n_clients,
    n_nodes,
    is_group,
    story,
    timers,
    avoided,
    now
});

/// The timers of a process and its alarm.
const SLOTS: usize = TIMER_SLOTS + 1;

#[derive(Debug, Default)]
struct Lane {
    events: Vec<Event>,
    /// The events that change something, each with those between it and the one before.
    changes: u64,
    /// The other events since the last change. When a run ends they have led to nothing.
    since: u64,
    /// What the lock service granted and ended and the resources accepted.
    outcome: u64,
    outcome_since: u64,
    /// Of a replica: the last event that counted for the outcome.
    last_role: Option<u64>,
}

clone_in_place!(Lane { events, changes, since, outcome, outcome_since, last_role });

#[derive(Clone, Copy, Debug)]
struct Event {
    at: Instant,
    what: u64,
    effect: Effect,
}

/// What an event does to its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect {
    /// Afterwards the process may do something else than before.
    Changes,
    /// Nothing yet: a client sends or hears something, or a lease runs out. That counts only if
    /// something else follows, and otherwise not: a client may ask for the lock for ever.
    Prepares,
    /// Nothing. Two such events may change places.
    Looks,
}

impl EventOrder {
    /// Makes ready for a run of these, and keeps the memory.
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        (self.n_clients, self.n_nodes) = (run_info.n_clients, run_info.n_nodes);
        self.is_group = run_info.group.is_some();
        self.story = 0;
        self.lanes.resize_with(run_info.names.len(), Lane::default);
        for lane in self.lanes.iter_mut().chain([&mut self.copies]) {
            lane.events.clear();
            *lane = Lane { events: std::mem::take(&mut lane.events), ..Lane::default() };
        }
        self.timers.clear();
        self.timers.resize(run_info.names.len() * SLOTS, None);
        self.avoided.clear();
        self.now = Instant::ZERO;
    }

    /// The same for two runs if and (but for chance) only if their events have the same order.
    pub(super) fn signature(&self) -> u64 {
        self.lanes.iter().fold(self.copies.changes, |sum, lane| mix(sum, lane.changes))
    }

    /// The same for two runs in which the lock service and the resources did the same in the same
    /// order, whatever else happened. Of a group, it is who led when clients asked.
    pub(super) fn outcome(&self) -> u64 {
        self.lanes.iter().fold(self.story, |sum, lane| mix(sum, lane.outcome))
    }

    /// How much longer a move can get before the order changes, as far as can be told from this run
    /// and one in which it is a microsecond longer: some events have moved with it, and the first
    /// that reaches one that stands still changes the order. None: none ever does.
    pub(super) fn room(&self, longer: &Self) -> Option<u64> {
        let of = |(one, other): (&Lane, &Lane)| one.room(other);
        let copies = [(&self.copies, &longer.copies)];
        let events = self.lanes.iter().zip(&longer.lanes).chain(copies).filter_map(of).min();
        let avoided = self
            .avoided
            .iter()
            .zip(&longer.avoided)
            .filter(|((at, due), (then, still))| then.since(*at) > still.since(*due));
        let timers = avoided.map(|((at, due), _)| due.since(*at).micros()).min();
        events.into_iter().chain(timers).min()
    }

    /// Closes what is open when a run is over.
    pub(super) fn finish(&mut self) {
        let pending = self.timers.iter().flatten().filter(|due| **due >= self.now);
        self.avoided.extend(pending.map(|due| (self.now, *due)));
    }

    fn role(&self, record: &Record) -> Role {
        match record.process.index() {
            place if place < self.n_clients => Role::Client,
            place if place < self.n_clients + self.n_nodes => Role::Service,
            place => Role::Resource(ResourceNo((place - self.n_clients - self.n_nodes) as u8)),
        }
    }
}

impl Lane {
    fn add(&mut self, at: Instant, what: u64, effect: Effect) {
        self.events.push(Event { at, what, effect });
        match effect {
            Effect::Changes => {
                self.changes = mix(mix(self.changes, std::mem::take(&mut self.since)), what);
            }
            Effect::Prepares => self.since = mix(self.since, what),
            // A sum has no order.
            Effect::Looks => self.since = self.since.wrapping_add(mix(1, what)),
        }
    }

    fn add_outcome(&mut self, what: u64, effect: Effect) {
        if effect == Effect::Changes {
            self.outcome = mix(mix(self.outcome, std::mem::take(&mut self.outcome_since)), what);
        } else {
            self.outcome_since = mix(self.outcome_since, what);
        }
    }

    fn room(&self, longer: &Self) -> Option<u64> {
        // The next events, seen from behind, that stand still: any, and one that changes something.
        let (mut next, mut next_change) = (None, None);
        let mut room = None;
        let same = |(event, later): &(&Event, &Event)| event.what == later.what;
        for (event, later) in self.events.iter().zip(&longer.events).rev().filter(same) {
            let looks = event.effect == Effect::Looks;
            if later.at <= event.at {
                next = Some(event.at);
                next_change = if looks { next_change } else { next };
            } else if let Some(fixed) = if looks { next_change } else { next } {
                let left = fixed.since(event.at).micros();
                room = Some(room.map_or(left, |room: u64| room.min(left)));
            }
        }
        room
    }
}

impl Observer<Payload, Note> for EventOrder {
    fn timer(&mut self, process: ProcessId, slot: u8, due: Option<Instant>) {
        let set = &mut self.timers[process.index() * SLOTS + usize::from(slot)];
        if let Some(avoided) = std::mem::replace(set, due).filter(|due| *due >= self.now) {
            self.avoided.push((self.now, avoided));
        }
    }

    fn observe(&mut self, record: &Record) {
        self.now = record.at;
        let role = self.role(record);
        if self.is_group && is_routine(&record.what) {
            return;
        }
        let Some((what, effect)) = event(role, &record.what) else { return };
        let lane = &mut self.lanes[record.process.index()];
        lane.add(record.at, what, effect);
        let is_renewal = matches!(record.what, What::Note { note: Note::Renewed { .. }, .. });
        if self.is_group {
            // To stand again is nothing new.
            let mut is_new = || lane.last_role.replace(what) != Some(what);
            if changes_roles(&record.what) && is_new() || is_first_request(role, &record.what) {
                self.story = mix(mix(self.story, record.process.0.into()), what);
            }
        } else if role != Role::Client && (is_renewal || effect != Effect::Looks) {
            lane.add_outcome(what, effect);
        }
        match record.what {
            // Whether a write is in order depends on who holds the lease at that instant.
            What::Note { note: Note::Decided(_), .. } => {
                // Any node may have noted who that is.
                let n = if self.is_group { 1 } else { self.n_nodes };
                for lane in &mut self.lanes[self.n_clients..][..n] {
                    lane.add(record.at, what, Effect::Looks);
                }
            }
            What::Note { note: Note::OwnCopyRead { .. }, .. } => {
                self.copies.add(record.at, what, Effect::Changes);
            }
            What::Delivered { label, .. }
                if role == Role::Client
                    && MessageName::from_label(label).kind == RequestKind::Write =>
            {
                self.copies.add(record.at, what, Effect::Prepares);
            }
            _ => {}
        }
    }
}

/// Whether a replica is something else than before, or a resource has decided.
fn changes_roles(what: &What) -> bool {
    match what {
        What::Note { note: Note::Raft(note), .. } => {
            matches!(note, RaftNote::RoleChanged { .. } | RaftNote::TransferStarted { .. })
        }
        What::Crashed | What::Restarted | What::Note { note: Note::Decided(_), .. } => true,
        _ => false,
    }
}

/// Whether a client asks something for the first time.
fn is_first_request(role: Role, what: &What) -> bool {
    match what {
        What::Sent { label, .. } if role == Role::Client => {
            MessageName::from_label(*label).attempt == 1
        }
        _ => false,
    }
}

/// What a record is to the process, apart from its time, and what it does; none: it goes with
/// another record.
fn event(role: Role, what: &What) -> Option<(u64, Effect)> {
    let mut hasher = Mixer(0);
    let effect = match *what {
        // Servers send nothing by themselves but answers.
        What::Sent { .. } if role != Role::Client => return None,
        What::Sent { label, arrives, .. } => {
            (1_u8, label, arrives.is_none()).hash(&mut hasher);
            of_message(role, label)
        }
        What::Delivered { label, .. } => {
            (2_u8, label).hash(&mut hasher);
            of_message(role, label)
        }
        What::Note { note: Note::StepBegan { step, .. }, .. } => {
            (3_u8, step).hash(&mut hasher);
            Effect::Changes
        }
        What::Note { ref note, .. } => {
            (4_u8, note).hash(&mut hasher);
            of_note(note)
        }
        What::Lost { label, .. } => {
            (5_u8, label).hash(&mut hasher);
            Effect::Looks
        }
        // What a fault does to the lease, the lock service notes.
        What::FaultBegan { fault } => {
            (6_u8, fault).hash(&mut hasher);
            Effect::Looks
        }
        What::PauseBegan { pause, .. } => {
            (7_u8, pause).hash(&mut hasher);
            Effect::Changes
        }
        What::PauseEnded { pause } => {
            (8_u8, pause).hash(&mut hasher);
            Effect::Prepares
        }
        ref other => {
            other.hash(&mut hasher);
            Effect::Changes
        }
    };
    Some((hasher.finish(), effect))
}

fn of_message(role: Role, label: Label) -> Effect {
    match (role, MessageName::from_label(label).kind) {
        // What a client makes of a message, it notes or sends.
        (Role::Client, _) => Effect::Prepares,
        (_, RequestKind::Peer | RequestKind::FenceOut) => Effect::Changes,
        // What a server then does, it notes.
        _ => Effect::Looks,
    }
}

fn of_note(note: &Note) -> Effect {
    match note {
        Note::Refused { .. } | Note::Renewed { .. } | Note::CheckAnswered { .. } => Effect::Looks,
        Note::RenewalHeard { .. } | Note::GrantEnded { by: GrantEnd::Expiry, .. } => {
            Effect::Prepares
        }
        Note::Decided(Decision { is_write, outcome, highest_before, highest_after, .. })
            if highest_before == highest_after && !(*is_write && *outcome == Outcome::Accepted) =>
        {
            Effect::Looks
        }
        _ => Effect::Changes,
    }
}

const fn mix(one: u64, other: u64) -> u64 {
    let mixed = (one.rotate_left(5) ^ other).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    mixed ^ mixed >> 32
}

/// Mixes whole numbers, for hashes that are only compared with each other.
///
/// The fingerprints of traces are FNV-1a (`trace::hash`), which takes one multiplication for each byte. Here
/// every event of every run is hashed, so a whole number must do with one.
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
