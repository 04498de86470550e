//! Replica state (Raft, Figure 2) and event dispatch.

use crate::model::raft::election::{Campaign, VoteRequest};
use crate::model::raft::log::{AppendRequest, AppendResponse, Resend};
use crate::model::raft::serve::Request;
use crate::model::raft::{GroupSettings, ReplicaSettings};
use crate::sim::id::ProcessId;
use crate::sim::kernel::{Effect, Readings, Thread, Wake, When};
use crate::sim::protocol::{
    Command, Effects, LogEntry, LogPosition, MessageName, Note, Payload, RaftMessage, RaftNote,
    ReplicaRole, RequestKind, SafetyRule,
};
use crate::sim::time::{Duration, LocalTime};

/// The kernel timer slots of a replica.
pub(super) mod slot {
    pub(crate) const ELECTION: u8 = 0;
    pub(crate) const HEARTBEAT: u8 = 1;
    pub(crate) const CHECK_QUORUM: u8 = 2;
    /// Fires when the current batch of reads has been processed.
    pub(crate) const BATCH: u8 = 3;
    pub(crate) const TRANSFER: u8 = 4;
}

/// The size of the largest group. A bit set of replicas must fit in a `u8`.
pub(super) const MAX_REPLICAS: usize = 7;
/// The number of recent rounds (`AppendEntries` broadcasts) whose send time is kept. The lease
/// counts from the send time, so acknowledging an older round does not extend the lease.
const ROUND_HISTORY: usize = 64;

/// The inputs and the effect buffer for handling one event.
pub(super) struct Context<'a> {
    pub(super) settings: &'a GroupSettings,
    pub(super) me: ProcessId,
    /// The reading of the monotonic clock, which all timeouts use.
    pub(super) now: LocalTime,
    /// The reading of the clock that measures leases.
    pub(super) lease_clock: LocalTime,
    pub(super) out: &'a mut Effects,
}

impl<'a> Context<'a> {
    pub(super) fn new(
        settings: &'a GroupSettings,
        me: ProcessId,
        clocks: Readings,
        out: &'a mut Effects,
    ) -> Self {
        let is_monotonic = settings.enforces(SafetyRule::MonotonicClock);
        let lease_clock = if is_monotonic { clocks.monotonic } else { clocks.wall };
        Self { settings, me, now: clocks.monotonic, lease_clock, out }
    }

    /// Returns the settings of this replica.
    pub(super) fn own_settings(&self) -> &'a ReplicaSettings {
        &self.settings.replicas[self.settings.index_of(self.me)]
    }

    pub(super) fn note(&mut self, note: RaftNote) {
        self.out.push(Effect::Note(Note::Raft(note)));
    }

    /// Records a note that holds until the monotonic clock reads `until`.
    pub(super) fn note_until(&mut self, note: RaftNote, until: LocalTime) {
        self.out.push(Effect::NoteUntil(Note::Raft(note), When::Monotonic(until)));
    }

    /// Records a note that holds until the lease clock reads `until`.
    pub(super) fn note_lease(&mut self, note: RaftNote, until: LocalTime) {
        let is_monotonic = self.settings.enforces(SafetyRule::MonotonicClock);
        let when = if is_monotonic { When::Monotonic(until) } else { When::Wall(until) };
        self.out.push(Effect::NoteUntil(Note::Raft(note), when));
    }

    pub(super) fn set_timer(&mut self, slot: u8, at: LocalTime) {
        self.out.push(Effect::SetTimer { slot, thread: Thread::Any, when: When::Monotonic(at) });
    }

    pub(super) fn cancel_timer(&mut self, slot: u8) {
        self.out.push(Effect::CancelTimer { slot });
    }
}

/// A member of a Raft group.
#[derive(Clone, Debug, Default)]
pub struct Replica {
    // The term, the vote and the log are persistent: they survive a crash.
    pub(super) term: u32,
    pub(super) voted_for: Option<ProcessId>,
    pub(super) log: Vec<LogEntry>,
    pub(super) volatile: VolatileState,
    /// The number of election timeouts drawn. Survives a crash, so that draws do not repeat.
    pub(super) draw_count: u32,
    /// The number of peer messages sent. Survives a crash, so that names do not repeat.
    pub(super) message_count: u16,
}

/// The last write of a client that was applied, for deduplication (Raft §8).
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Session {
    /// The client's serial number for the write.
    pub(super) serial: u16,
    /// The index of the entry that applied the write.
    pub(super) log_index: u32,
}

/// A message from another replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct PeerMessage {
    pub(super) from: ProcessId,
    pub(super) message: RaftMessage,
}

/// A request that waits for the log entry at `index` to commit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Proposal {
    pub(super) index: u32,
    pub(super) request: Request,
}

/// A read, or a write to the external resource, that waits for a quorum to acknowledge `round`.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingRead {
    pub(super) round: u32,
    pub(super) request: Request,
}

/// State that is lost in a crash.
#[derive(Clone, Debug, Default)]
pub(super) struct VolatileState {
    pub(super) role: ReplicaRole,
    pub(super) leader: Option<ProcessId>,
    /// The start of the current election timeout, usually the last message from the leader.
    pub(super) election_timer_start: LocalTime,
    /// Vote requests are ignored until this time. The replica keeps this promise even if it learns
    /// of a higher term, because the old leader's lease may still be valid.
    pub(super) promised_until: LocalTime,
    pub(super) randomized_election_timeout: Duration,
    /// The highest committed index. Also the last applied index, as entries are applied on commit.
    pub(super) commit_index: u32,
    /// The index of the entry that last wrote the register, or 0.
    pub(super) version: u32,
    /// The sessions, by client index.
    pub(super) sessions: Vec<Session>,
    /// Whether the current campaign is a pre-vote.
    pub(super) is_pre_vote: bool,
    /// The votes received in the current campaign, as a bit set.
    pub(super) votes: u8,
    pub(super) leader_state: LeaderState,
    /// Requests waiting for a leader.
    pub(super) queued_requests: Vec<Request>,
    /// The reads, and writes to the external resource, that are being processed.
    pub(super) batch: Vec<Request>,
    /// Whether the lease was valid when the batch started. Used only if
    /// [`SafetyRule::CheckForEachRead`] is disabled.
    pub(super) batch_has_lease: bool,
    /// Peer messages that arrived during the batch.
    pub(super) inbox: Vec<PeerMessage>,
}

/// Volatile state of a leader. Per-replica arrays are indexed by [`GroupSettings::index_of`].
#[derive(Clone, Debug)]
pub(super) struct LeaderState {
    /// The index of the next entry to send to each replica.
    pub(super) next_index: [u32; MAX_REPLICAS],
    /// The highest index up to which each replica's log is known to match the leader's.
    pub(super) match_index: [u32; MAX_REPLICAS],
    /// The last batch that each replica was sent again.
    pub(super) last_resend: [Resend; MAX_REPLICAS],
    /// The latest round that each replica has acknowledged.
    pub(super) acked_round: [u32; MAX_REPLICAS],
    /// The number of rounds (`AppendEntries` broadcasts) started in this term.
    pub(super) round: u32,
    /// A ring buffer of the send times of recent rounds, on the lease clock.
    pub(super) sent_at: [LocalTime; ROUND_HISTORY],
    /// The latest round that a quorum has acknowledged.
    pub(super) confirmed_round: u32,
    /// The replicas that have responded since the last quorum check, as a bit set.
    pub(super) recent_active: u8,
    /// The end of the lease, on the lease clock.
    pub(super) lease_until: Option<LocalTime>,
    /// Whether lease reads are allowed. A leadership transfer clears this flag for the rest of the
    /// term, even if the transfer is aborted, because its `TimeoutNow` may still be in flight.
    pub(super) may_use_lease: bool,
    /// The target of a leadership transfer, until it has been sent `TimeoutNow`.
    pub(super) transferee: Option<ProcessId>,
    /// Whether a leadership transfer is in progress. New proposals wait until it ends.
    pub(super) is_transferring: bool,
    /// The index of this term's no-op. Until it commits, the commit index may be stale.
    pub(super) noop_index: u32,
    pub(super) proposals: Vec<Proposal>,
    pub(super) pending_reads: Vec<PendingRead>,
}

impl Default for LeaderState {
    fn default() -> Self {
        Self {
            next_index: [1; MAX_REPLICAS],
            match_index: [0; MAX_REPLICAS],
            last_resend: [Resend::default(); MAX_REPLICAS],
            acked_round: [0; MAX_REPLICAS],
            round: 0,
            sent_at: [LocalTime::default(); ROUND_HISTORY],
            confirmed_round: 0,
            recent_active: 0,
            lease_until: None,
            may_use_lease: true,
            transferee: None,
            is_transferring: false,
            noop_index: 0,
            proposals: Vec::new(),
            pending_reads: Vec::new(),
        }
    }
}

impl LeaderState {
    /// Starts the next round, which is sent at `now` on the lease clock.
    pub(super) fn start_round(&mut self, now: LocalTime) {
        self.round += 1;
        self.sent_at[self.round as usize % ROUND_HISTORY] = now;
    }

    /// Returns the send time of `round` on the lease clock, unless it is too old to be remembered.
    pub(super) fn send_time(&self, round: u32) -> Option<LocalTime> {
        let is_remembered = self.round - round < ROUND_HISTORY as u32;
        is_remembered.then(|| self.sent_at[round as usize % ROUND_HISTORY])
    }

    /// Removes and returns the oldest request that waits for the log entry at `index`.
    pub(super) fn take_proposal(&mut self, index: u32) -> Option<Request> {
        let position = self.proposals.iter().position(|proposal| proposal.index == index)?;
        Some(self.proposals.remove(position).request)
    }

    /// Removes and returns the oldest pending read whose round a quorum has acknowledged.
    pub(super) fn take_confirmed_read(&mut self) -> Option<Request> {
        let position =
            self.pending_reads.iter().position(|read| read.round <= self.confirmed_round)?;
        Some(self.pending_reads.remove(position).request)
    }
}

impl Replica {
    /// Returns the log. The entry with index 1 comes first.
    pub fn log(&self) -> &[LogEntry] {
        &self.log
    }

    /// Resets the replica. If the settings name a leader, the run starts in the middle of its term.
    pub(super) fn reset(&mut self, cx: &mut Context<'_>) {
        let settings = cx.settings;
        self.term = settings.term;
        self.voted_for = settings.leader;
        self.log.clear();
        self.draw_count = 0;
        self.message_count = 0;
        self.volatile = VolatileState { election_timer_start: cx.now, ..VolatileState::default() };

        if let Some(leader) = settings.leader {
            // The leader's no-op was committed before the run.
            let entry = LogEntry { term: self.term, command: Command::Noop };
            self.log.push(entry);
            self.volatile.commit_index = 1;
            self.volatile.leader = Some(leader);
            self.volatile.election_timer_start =
                time_before(cx.now, cx.own_settings().since_heartbeat);
        }
        Self::schedule_transfer(cx);

        if settings.leader == Some(cx.me) {
            self.start_as_leader(cx);
            return;
        }

        self.volatile.randomized_election_timeout = self.next_election_timeout(cx);
        cx.note(RaftNote::RoleChanged { role: ReplicaRole::Follower, term: self.term });
        if let Some(leader) = settings.leader {
            self.promise_not_to_vote(cx, leader);
        }
        self.set_election_timer(cx);
    }

    /// Promises not to vote for one election timeout after hearing from `leader` (thesis §4.2.3).
    pub(super) fn promise_not_to_vote(&mut self, cx: &mut Context<'_>, leader: ProcessId) {
        if cx.settings.enforces(SafetyRule::VoteRefusal) {
            let until = self.volatile.election_timer_start + cx.settings.election_timeout;
            self.volatile.promised_until = self.volatile.promised_until.max(until);
            cx.note_until(RaftNote::Promised { leader }, until);
        }
    }

    pub(super) fn wake(&mut self, cx: &mut Context<'_>, wake: Wake<Payload>) {
        match wake {
            Wake::Message { from, payload: Payload::Raft(message), .. } => {
                // A replica is single-threaded, so it finishes its batch of reads first.
                if self.volatile.batch.is_empty() {
                    self.step(cx, from, message);
                } else {
                    self.volatile.inbox.push(PeerMessage { from, message });
                }
            }
            Wake::Message { from, thread, label, payload } => {
                self.handle_client_message(cx, from, thread, label, payload);
            }
            Wake::Timer { slot: slot::ELECTION } => self.handle_election_timeout(cx),
            Wake::Timer { slot: slot::HEARTBEAT } => self.send_heartbeat(cx),
            Wake::Timer { slot: slot::CHECK_QUORUM } => self.check_quorum(cx),
            Wake::Timer { slot: slot::BATCH } => self.finish_batch(cx),
            Wake::Timer { slot: slot::TRANSFER } => self.transfer_leader(cx),
            Wake::Restarted => self.restart(cx),
            Wake::Crashed => self.volatile = VolatileState::default(),
            Wake::Alarm
            | Wake::Timer { .. }
            | Wake::Step { .. }
            | Wake::Shutdown
            | Wake::ConnectionRefused { .. }
            | Wake::ClockStepped
            | Wake::Fault { .. } => {}
        }
    }

    /// Handles a message from another replica.
    pub(super) fn step(&mut self, cx: &mut Context<'_>, from: ProcessId, message: RaftMessage) {
        match message {
            RaftMessage::AppendEntries { term, round, prev_log, entry, leader_commit } => {
                let request = AppendRequest { term, round, prev_log, entry, leader_commit };
                self.handle_append_entries(cx, from, request);
            }
            RaftMessage::AppendEntriesResponse { term, round, success, match_index } => {
                let response = AppendResponse { term, round, success, match_index };
                self.handle_append_response(cx, from, response);
            }
            RaftMessage::RequestVote { term, pre_vote, is_transfer, last_log } => {
                let request = VoteRequest { term, pre_vote, is_transfer, last_log };
                self.handle_request_vote(cx, from, request);
            }
            RaftMessage::RequestVoteResponse { term, pre_vote, granted } => {
                self.handle_vote_response(cx, from, term, pre_vote, granted);
            }
            RaftMessage::TimeoutNow { term } => {
                if term == self.term && self.volatile.role == ReplicaRole::Follower {
                    self.volatile.leader = None;
                    self.campaign(cx, Campaign::Transfer);
                }
            }
        }
    }

    fn schedule_transfer(cx: &mut Context<'_>) {
        if let Some(transfer) = cx.own_settings().transfer {
            let when = When::TrueTime(transfer.at);
            cx.out.push(Effect::SetTimer { slot: slot::TRANSFER, thread: Thread::Any, when });
        }
    }

    /// Recovers from a crash. The replica may have forgotten a promise not to vote, so it withholds
    /// its vote for one election timeout, unless [`SafetyRule::QuietRestart`] is disabled.
    fn restart(&mut self, cx: &mut Context<'_>) {
        let withholds_votes = cx.settings.enforces(SafetyRule::QuietRestart);
        let until = cx.now + cx.settings.election_timeout;
        self.volatile = VolatileState {
            election_timer_start: cx.now,
            promised_until: if withholds_votes { until } else { cx.now },
            randomized_election_timeout: self.next_election_timeout(cx),
            ..VolatileState::default()
        };
        cx.note(RaftNote::RoleChanged { role: ReplicaRole::Follower, term: self.term });
        self.set_election_timer(cx);
        Self::schedule_transfer(cx);
    }

    pub(super) fn last_log(&self) -> LogPosition {
        self.position(self.log.len() as u32)
    }

    /// Returns the index and term of an entry. Index 0 precedes the log and has term 0.
    pub(super) fn position(&self, index: u32) -> LogPosition {
        let entry = index.checked_sub(1).and_then(|index| self.log.get(index as usize));
        LogPosition { index, term: entry.map_or(0, |entry| entry.term) }
    }

    pub(super) fn send(&mut self, cx: &mut Context<'_>, to: ProcessId, message: RaftMessage) {
        self.message_count = self.message_count.wrapping_add(1);
        let label = MessageName::new(cx.me, RequestKind::Peer, self.message_count).label();
        let payload = Payload::Raft(message);
        cx.out.push(Effect::Send { to, thread: Thread::Any, label, payload });
    }

    /// Draws a randomized election timeout. A scenario can fix the first one.
    pub(super) fn next_election_timeout(&mut self, cx: &Context<'_>) -> Duration {
        self.draw_count += 1;
        match cx.own_settings().first_timeout {
            Some(timeout) if self.draw_count == 1 => timeout,
            _ => cx.settings.randomized_election_timeout(cx.me, self.draw_count),
        }
    }

    pub(super) fn set_election_timer(&mut self, cx: &mut Context<'_>) {
        cx.set_timer(
            slot::ELECTION,
            self.volatile.election_timer_start + self.volatile.randomized_election_timeout,
        );
    }
}

pub(super) const fn time_before(now: LocalTime, by: Duration) -> LocalTime {
    LocalTime::from_micros(now.micros() - by.micros() as i64)
}
