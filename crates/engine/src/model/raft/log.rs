//! Log replication and commitment (Raft §5.3 and §5.4).
//!
//! Log indexes start at 1, so the entry with index `i` is `log[i - 1]`. A *round* is one broadcast
//! of `AppendEntries`. Responses echo its number, which tells the leader how recently a quorum
//! still followed it.

use crate::model::raft::Replica;
use crate::model::raft::election::replica_mask;
use crate::model::raft::replica::{Context, Session, slot};
use crate::model::raft::serve::Authority;
use crate::sim::id::ProcessId;
use crate::sim::protocol::{
    Command, LogEntry, LogPosition, Outcome, Payload, RaftMessage, RaftNote, ReplicaRole,
};

/// The maximum number of entries sent to a follower in one batch.
const MAX_BATCH: usize = 8;

/// The fields of [`RaftMessage::AppendEntries`].
pub(super) struct AppendRequest {
    pub(super) term: u32,
    pub(super) round: u32,
    pub(super) prev_log: LogPosition,
    pub(super) entry: Option<LogEntry>,
    pub(super) leader_commit: u32,
}

/// The fields of [`RaftMessage::AppendEntriesResponse`].
pub(super) struct AppendResponse {
    pub(super) term: u32,
    pub(super) round: u32,
    pub(super) success: bool,
    pub(super) match_index: u32,
}

/// A batch that the leader sent again after a rejection.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Resend {
    /// The round in which it was sent.
    round: u32,
    /// The index of its first entry.
    next_index: u32,
}

impl Replica {
    /// Appends a command to the leader's log and returns its index. The next round replicates it.
    pub(super) fn propose(&mut self, command: Command) -> u32 {
        self.log.push(LogEntry { term: self.term, command });
        self.log.len() as u32
    }

    /// Sends a heartbeat and schedules the next one.
    pub(super) fn send_heartbeat(&mut self, cx: &mut Context<'_>) {
        if self.volatile.role == ReplicaRole::Leader {
            cx.set_timer(slot::HEARTBEAT, cx.now + cx.settings.heartbeat);
            self.broadcast_append(cx);
        }
    }

    /// Starts a new round by sending `AppendEntries` to every peer.
    pub(super) fn broadcast_append(&mut self, cx: &mut Context<'_>) {
        self.volatile.leader_state.start_round(cx.lease_clock);
        for peer in cx.settings.peers(cx.me) {
            self.send_append(cx, peer);
        }
    }

    /// Sends a follower its missing entries, one per message, or an empty heartbeat.
    fn send_append(&mut self, cx: &mut Context<'_>, to: ProcessId) {
        let peer = cx.settings.index_of(to);
        for sent_count in 0..MAX_BATCH {
            let next_index = self.volatile.leader_state.next_index[peer];
            let entry = self.log.get(next_index as usize - 1).copied();
            // An empty message is needed only if there was nothing else to send.
            if entry.is_none() && sent_count > 0 {
                break;
            }

            let message = RaftMessage::AppendEntries {
                term: self.term,
                round: self.volatile.leader_state.round,
                prev_log: self.position(next_index - 1),
                entry,
                leader_commit: self.volatile.commit_index,
            };
            self.send(cx, to, message);
            if entry.is_some() {
                // Assume that the entry arrives. If not, a rejection moves the index back.
                self.volatile.leader_state.next_index[peer] += 1;
            }
        }
    }

    pub(super) fn handle_append_entries(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        request: AppendRequest,
    ) {
        let AppendRequest { term, round, prev_log, entry, leader_commit } = request;
        if term < self.term {
            // The sender may have been reelected in the meantime. It must not mistake a round of
            // its old term for an acknowledgment in its new term, so the response names no round.
            let message = RaftMessage::AppendEntriesResponse {
                term: self.term,
                round: 0,
                success: false,
                match_index: 0,
            };
            self.send(cx, from, message);
            return;
        }

        let is_following_sender = term == self.term
            && self.volatile.role == ReplicaRole::Follower
            && self.volatile.leader == Some(from);
        if !is_following_sender {
            self.become_follower(cx, term, Some(from));
        }
        self.volatile.election_timer_start = cx.now;
        self.promise_not_to_vote(cx, from);
        self.set_election_timer(cx);
        self.redirect_queued_requests(cx);

        let last_index = self.log.len() as u32;
        let success = prev_log.index <= last_index && self.position(prev_log.index) == prev_log;
        let match_index = if success {
            let match_index = self.append_entry(prev_log.index, entry);
            self.commit_to(cx, leader_commit.min(match_index));
            match_index
        } else {
            self.backtracking_hint(prev_log.index)
        };
        let message = RaftMessage::AppendEntriesResponse { term, round, success, match_index };
        self.send(cx, from, message);
    }

    /// Returns the index after which the leader should resume, given that the logs do not match at
    /// `index`. Skipping the whole conflicting term takes one round trip per term (Raft §5.3).
    fn backtracking_hint(&self, index: u32) -> u32 {
        let Some(conflict) = self.log.get(index as usize - 1) else { return self.log.len() as u32 };
        let earlier_terms = self.log.partition_point(|entry| entry.term < conflict.term);
        self.volatile.commit_index.max(earlier_terms as u32)
    }

    /// Stores `entry` after `prev_index`, truncating any conflicting suffix. Returns the match
    /// index.
    fn append_entry(&mut self, prev_index: u32, entry: Option<LogEntry>) -> u32 {
        let Some(entry) = entry else { return prev_index };
        let preceding_count = prev_index as usize;
        let is_stored = self.log.get(preceding_count).is_some_and(|old| old.term == entry.term);
        if !is_stored {
            self.log.truncate(preceding_count);
            self.log.push(entry);
        }
        prev_index + 1
    }

    pub(super) fn handle_append_response(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        response: AppendResponse,
    ) {
        let AppendResponse { term, round, success, match_index } = response;
        if term > self.term {
            self.become_follower(cx, term, None);
            return;
        }
        if self.volatile.role != ReplicaRole::Leader || term < self.term {
            return;
        }

        let peer = cx.settings.index_of(from);
        let leader_state = &mut self.volatile.leader_state;
        leader_state.recent_active |= replica_mask(cx, from);
        leader_state.acked_round[peer] = leader_state.acked_round[peer].max(round);

        if success {
            leader_state.match_index[peer] = leader_state.match_index[peer].max(match_index);
            leader_state.next_index[peer] = leader_state.next_index[peer].max(match_index + 1);
            // A follower that is far behind need not wait for the next heartbeat.
            if leader_state.next_index[peer] as usize <= self.log.len() {
                self.send_append(cx, from);
            }
            self.maybe_commit(cx);
            self.maybe_send_timeout_now(cx);
        } else {
            // Back up to the follower's hint, but not past the entries that are known to match.
            let next_index = match_index.max(leader_state.match_index[peer]) + 1;
            // Each message of a batch is rejected, but only one rejection may cause a new batch.
            let last = leader_state.last_resend[peer];
            if round > last.round || next_index < last.next_index {
                leader_state.last_resend[peer] = Resend { round: leader_state.round, next_index };
                leader_state.next_index[peer] = next_index;
                self.send_append(cx, from);
            }
        }
        self.maybe_confirm_round(cx, round);
    }

    /// Commits the highest entry stored on a quorum, if it is from the current term (Raft §5.4.2).
    fn maybe_commit(&mut self, cx: &mut Context<'_>) {
        let replica_count = cx.settings.replicas.len();
        let mut match_index = self.volatile.leader_state.match_index;
        match_index[cx.settings.index_of(cx.me)] = self.log.len() as u32;
        match_index[..replica_count].sort_unstable();
        // The match indexes are sorted, so a quorum stores every entry up to the median.
        let index = match_index[(replica_count - 1) / 2];
        if index > self.volatile.commit_index && self.position(index).term == self.term {
            self.commit_to(cx, index);
        }
    }

    /// Advances the commit index and applies the newly committed entries.
    fn commit_to(&mut self, cx: &mut Context<'_>, last_index: u32) {
        while self.volatile.commit_index < last_index {
            let entry = self.log[self.volatile.commit_index as usize];
            self.volatile.commit_index += 1;
            let index = self.volatile.commit_index;
            cx.note(RaftNote::Applied { index, entry });
            let version = match entry.command {
                Command::Write { client, n, .. } => self.apply_write(client, n),
                Command::Noop | Command::Read => self.volatile.version,
            };
            self.respond_to_proposals(cx, version);
        }
    }

    /// Applies a write unless it is a duplicate (Raft §8). Returns the log index of the client's
    /// latest applied write.
    fn apply_write(&mut self, client: ProcessId, serial: u16) -> u32 {
        let volatile = &mut self.volatile;
        if volatile.sessions.len() <= client.index() {
            volatile.sessions.resize(client.index() + 1, Session::default());
        }
        let session = &mut volatile.sessions[client.index()];
        if serial > session.serial {
            *session = Session { serial, log_index: volatile.commit_index };
            volatile.version = volatile.commit_index;
        }
        session.log_index
    }

    /// Responds to the requests that were waiting for the entry just applied.
    fn respond_to_proposals(&mut self, cx: &mut Context<'_>, version: u32) {
        let index = self.volatile.commit_index;
        while let Some(request) = self.volatile.leader_state.take_proposal(index) {
            if request.is_read() {
                self.serve_or_forward(cx, request, Authority::Quorum);
            } else {
                let response =
                    Payload::WriteResponse { outcome: Outcome::Accepted, reason: None, version };
                request.respond(response, cx);
            }
        }
    }
}
