//! A replica's state, what of it survives a crash, and what wakes it.

use crate::id::ProcessId;
use crate::kernel::{Effect, Readings, Thread, Wake, When};
use crate::protocol::{
    Command, LogEntry, LogPosition, MessageName, Note, Payload, RaftMessage, RaftNote, ReplicaRole,
    RequestKind, SafetyRule,
};
use crate::raft::serve::Request;
use crate::raft::{Effects, Settings};
use crate::time::{Duration, LocalTime};

/// The timers a replica has; each is one slot in the kernel.
pub(super) mod slot {
    /// It has waited for its leader, or for votes, for long enough.
    pub(crate) const ELECTION: u8 = 0;
    /// The leader's next round is due.
    pub(crate) const HEARTBEAT: u8 = 1;
    /// The leader looks whether a majority still answers.
    pub(crate) const QUORUM: u8 = 2;
    /// The answers to the reads that were taken are ready.
    pub(crate) const ANSWER: u8 = 3;
    /// It is to hand its leadership over.
    pub(crate) const HAND_OVER: u8 = 4;
}

/// The most replicas that a group may have.
pub(super) const MOST: usize = 7;
/// Of how many rounds a leader remembers when it sent them. An answer to an older one renews nothing.
const ROUNDS: usize = 64;

/// A replica at the moment at which it is woken.
pub(super) struct Context<'a> {
    pub(super) settings: &'a Settings,
    pub(super) me: ProcessId,
    pub(super) now: LocalTime,
    /// What the clock shows by which leases are measured.
    pub(super) lease_clock: LocalTime,
    pub(super) out: &'a mut Effects,
}

impl<'a> Context<'a> {
    pub(super) fn new(
        settings: &'a Settings,
        me: ProcessId,
        clocks: Readings,
        out: &'a mut Effects,
    ) -> Self {
        let lease_clock = match settings.keeps(SafetyRule::MonotonicClock) {
            true => clocks.monotonic,
            false => clocks.wall,
        };
        Self { settings, me, now: clocks.monotonic, lease_clock, out }
    }

    pub(super) fn note(&mut self, note: RaftNote) {
        self.out.push(Effect::Note(Note::Raft(note)));
    }

    /// Notes something that lasts until this replica's clock shows `until`.
    pub(super) fn note_until(&mut self, note: RaftNote, until: LocalTime) {
        self.out.push(Effect::NoteUntil(Note::Raft(note), When::Monotonic(until)));
    }

    /// Notes something that lasts as long as a lease.
    pub(super) fn note_lease(&mut self, note: RaftNote, until: LocalTime) {
        let when = match self.settings.keeps(SafetyRule::MonotonicClock) {
            true => When::Monotonic(until),
            false => When::Wall(until),
        };
        self.out.push(Effect::NoteUntil(Note::Raft(note), when));
    }

    pub(super) fn set_timer(&mut self, slot: u8, at: LocalTime) {
        let (thread, when) = (Thread::Any, When::Monotonic(at));
        self.out.push(Effect::SetTimer { slot, thread, when });
    }

    pub(super) fn cancel_timer(&mut self, slot: u8) {
        self.out.push(Effect::CancelTimer { slot });
    }
}

/// One replica.
#[derive(Clone, Debug, Default)]
pub struct Replica {
    // These three are written to disk before it answers anybody, and survive a crash.
    pub(super) term: u32,
    pub(super) voted_for: Option<ProcessId>,
    pub(super) log: Vec<LogEntry>,
    /// Everything else is lost.
    pub(super) memory: Memory,
    /// How often it has drawn a timeout, and how many messages it has sent. Only so that chance and
    /// the names of messages go on after a crash.
    pub(super) n_draws: u32,
    pub(super) n_messages: u16,
}

/// What a replica forgets in a crash.
#[derive(Clone, Debug, Default)]
pub(super) struct Memory {
    pub(super) role: ReplicaRole,
    pub(super) leader: Option<ProcessId>,
    /// When it last heard from its leader, or gave somebody its vote.
    pub(super) heard: LocalTime,
    /// Before this it votes for nobody: it has promised so to a leader, or may have done so before it
    /// crashed. It keeps its word also when it hears of a newer term: the leader's lease still runs.
    pub(super) quiet_until: LocalTime,
    /// How long it waits for its leader.
    pub(super) patience: Duration,
    /// How far the log is known to be committed, and all of that is applied.
    pub(super) commit: u32,
    /// The entry that wrote the register last; 0: none.
    pub(super) version: u32,
    /// By client: the number of its last write that was applied, and that write's entry.
    pub(super) written: Vec<(u16, u32)>,
    /// Candidate: whether it only asks who would vote for it, and who has agreed, one bit each.
    pub(super) is_trial: bool,
    pub(super) votes: u8,
    pub(super) lead: Lead,
    /// Requests that wait until it knows who leads.
    pub(super) waiting: Vec<Request>,
    /// Reads that were taken and are being answered.
    pub(super) taken: Vec<Request>,
    /// Whether the lease ran when the first of them was taken.
    pub(super) lease_ran: bool,
    /// What others have sent while it was busy with them.
    pub(super) unread: Vec<(ProcessId, RaftMessage)>,
}

/// What a leader keeps.
#[derive(Clone, Debug)]
pub(super) struct Lead {
    /// By replica: the next entry to be sent, and up to where its log agrees.
    pub(super) next: [u32; MOST],
    pub(super) agreed: [u32; MOST],
    /// By replica: the last round that it has answered.
    pub(super) answered: [u32; MOST],
    pub(super) round: u32,
    /// When the last rounds were sent by the clock for leases, by the lower bits of their number.
    pub(super) sent: [LocalTime; ROUNDS],
    /// The last round that a majority has answered.
    pub(super) confirmed: u32,
    /// Who has answered since it last looked, one bit each.
    pub(super) contact: u8,
    pub(super) lease_until: Option<LocalTime>,
    /// It has begun to hand over, and does not use a lease again in this term: its word to take over
    /// may still be under way.
    pub(super) has_lease: bool,
    pub(super) hands_over_to: Option<ProcessId>,
    /// It takes no new entries until its successor stands, or has let an election timeout pass.
    pub(super) is_leaving: bool,
    /// Its own first entry. Before that is committed it does not know what else is.
    pub(super) first: u32,
    /// Requests whose entry is not committed yet, with its place.
    pub(super) proposed: Vec<(u32, Request)>,
    /// Reads that wait for a majority to answer a round.
    pub(super) asking: Vec<(u32, Request)>,
}

impl Default for Lead {
    fn default() -> Self {
        Self {
            next: [1; MOST],
            agreed: [0; MOST],
            answered: [0; MOST],
            round: 0,
            sent: [LocalTime::default(); ROUNDS],
            confirmed: 0,
            contact: 0,
            lease_until: None,
            has_lease: true,
            hands_over_to: None,
            is_leaving: false,
            first: 0,
            proposed: Vec::new(),
            asking: Vec::new(),
        }
    }
}

impl Replica {
    /// What it has on disk.
    pub fn log(&self) -> &[LogEntry] {
        &self.log
    }

    /// How many entries it knows to be committed.
    pub fn commit(&self) -> u32 {
        self.memory.commit
    }

    /// Begins a run, in the middle of a leader's term if the settings name one.
    pub(super) fn begin(&mut self, cx: &mut Context<'_>) {
        let settings = cx.settings;
        let start = &settings.replicas[settings.place(cx.me)];
        (self.term, self.voted_for) = (settings.term, settings.leader);
        self.log.clear();
        (self.n_draws, self.n_messages) = (0, 0);
        self.memory = Memory { heard: cx.now, ..Memory::default() };
        if let Some(leader) = settings.leader {
            // The leader's first entry is long committed.
            let entry = LogEntry { term: self.term, command: Command::Nothing };
            self.log.push(entry);
            self.memory.commit = 1;
            self.memory.leader = Some(leader);
            self.memory.heard = earlier(cx.now, start.heard);
        }
        Self::plan_to_hand_over(cx);
        if settings.leader == Some(cx.me) {
            self.begin_as_leader(cx);
            return;
        }
        self.memory.patience = self.draw(cx);
        let note = RaftNote::Became { role: ReplicaRole::Follower, term: self.term };
        cx.note(note);
        if let Some(leader) = settings.leader {
            self.promise(cx, leader);
        }
        self.wait_for_leader(cx);
    }

    /// It votes for nobody else for an election timeout after it has heard from its leader, if this group
    /// keeps that rule.
    pub(super) fn promise(&mut self, cx: &mut Context<'_>, leader: ProcessId) {
        if cx.settings.keeps(SafetyRule::VoteRefusal) {
            let until = self.memory.heard + cx.settings.election_timeout;
            self.memory.quiet_until = self.memory.quiet_until.max(until);
            cx.note_until(RaftNote::Promised { leader }, until);
        }
    }

    /// Handles what woke it.
    pub(super) fn wake(&mut self, cx: &mut Context<'_>, wake: Wake<Payload>) {
        match wake {
            Wake::Message { from, payload: Payload::Raft(message), .. } => {
                // One thing after the other: the reads that it has taken come first.
                if self.memory.taken.is_empty() {
                    self.hear(cx, from, message);
                } else {
                    self.memory.unread.push((from, message));
                }
            }
            Wake::Message { from, thread, label, payload } => {
                self.hear_client(cx, from, thread, label, payload);
            }
            Wake::Timer { slot: slot::ELECTION } => self.stand(cx),
            Wake::Timer { slot: slot::HEARTBEAT } => self.beat(cx),
            Wake::Timer { slot: slot::QUORUM } => self.check_quorum(cx),
            Wake::Timer { slot: slot::ANSWER } => self.answer_taken(cx),
            Wake::Timer { .. } => self.hand_over(cx),
            Wake::Restarted => self.restart(cx),
            Wake::Crashed => self.memory = Memory::default(),
            Wake::Alarm | Wake::Step { .. } | Wake::ClockStepped | Wake::Told { .. } => {}
        }
    }

    pub(super) fn hear(&mut self, cx: &mut Context<'_>, from: ProcessId, message: RaftMessage) {
        match message {
            RaftMessage::Append { term, round, previous, entry, commit } => {
                self.append(cx, from, (term, round), previous, entry, commit);
            }
            RaftMessage::Appended { term, round, fits, agreed } => {
                self.appended(cx, from, (term, round), fits, agreed);
            }
            RaftMessage::AskVote { term, trial, handed_over, last } => {
                self.asked_for_vote(cx, from, (term, trial, handed_over), last);
            }
            RaftMessage::Vote { term, trial, granted } => {
                self.count_vote(cx, from, term, trial, granted);
            }
            RaftMessage::TakeOver { term } => {
                if term == self.term && self.memory.role == ReplicaRole::Follower {
                    self.memory.leader = None;
                    self.ask_for_votes(cx, false, true);
                }
            }
        }
    }

    fn plan_to_hand_over(cx: &mut Context<'_>) {
        if let Some((at, _)) = cx.settings.replicas[cx.settings.place(cx.me)].hands_over {
            let (slot, thread, when) = (slot::HAND_OVER, Thread::Any, When::True(at));
            cx.out.push(Effect::SetTimer { slot, thread, when });
        }
    }

    /// It knows its term, its vote and its log, and nothing else. It may have told a leader just before
    /// the crash that it would vote for nobody else.
    fn restart(&mut self, cx: &mut Context<'_>) {
        let quiet = cx.settings.keeps(SafetyRule::QuietRestart);
        let until = cx.now + cx.settings.election_timeout;
        self.memory = Memory {
            heard: cx.now,
            quiet_until: if quiet { until } else { cx.now },
            patience: self.draw(cx),
            ..Memory::default()
        };
        cx.note(RaftNote::Became { role: ReplicaRole::Follower, term: self.term });
        self.wait_for_leader(cx);
        Self::plan_to_hand_over(cx);
    }

    /// The last entry of its log.
    pub(super) fn last(&self) -> LogPosition {
        self.position(self.log.len() as u32)
    }

    /// The entry at that place, which must be in the log; 0 is before the first.
    pub(super) fn position(&self, index: u32) -> LogPosition {
        let term = index.checked_sub(1).and_then(|place| self.log.get(place as usize));
        LogPosition { index, term: term.map_or(0, |entry| entry.term) }
    }

    pub(super) fn send(&mut self, cx: &mut Context<'_>, to: ProcessId, message: RaftMessage) {
        self.n_messages = self.n_messages.wrapping_add(1);
        let (client, kind, n) = (cx.me, RequestKind::Peer, self.n_messages);
        let label = MessageName { client, kind, n, attempt: 1, reply: false }.label();
        let payload = Payload::Raft(message);
        cx.out.push(Effect::Send { to, thread: Thread::Any, label, payload });
    }

    pub(super) fn draw(&mut self, cx: &Context<'_>) -> Duration {
        let first = cx.settings.replicas[cx.settings.place(cx.me)].first_timeout;
        self.n_draws += 1;
        let first = first.filter(|_| self.n_draws == 1);
        first.unwrap_or_else(|| cx.settings.timeout(cx.me, self.n_draws))
    }

    /// Sets the timer for an election, from when it last heard from its leader.
    pub(super) fn wait_for_leader(&mut self, cx: &mut Context<'_>) {
        cx.set_timer(slot::ELECTION, self.memory.heard + self.memory.patience);
    }
}

pub(super) const fn earlier(now: LocalTime, by: Duration) -> LocalTime {
    LocalTime::from_micros(now.micros() - by.micros() as i64)
}
