//! Leader election (Raft §5.2) and leadership transfer (thesis §3.10).
//!
//! A replica that has heard from a leader *promises* not to vote for one election timeout. The
//! leader's lease rests on these promises.

use crate::model::raft::replica::{Context, LeaderState, slot, time_before};
use crate::model::raft::{Replica, ScheduledTransfer};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{Command, LogPosition, RaftMessage, RaftNote, ReplicaRole, SafetyRule};

/// The fields of [`RaftMessage::RequestVote`].
pub(super) struct VoteRequest {
    pub(super) term: u32,
    pub(super) pre_vote: bool,
    pub(super) is_transfer: bool,
    pub(super) last_log: LogPosition,
}

/// The kind of vote that a candidate asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Campaign {
    /// A trial that shows whether an election could succeed, without raising any term.
    PreVote,
    Election,
    /// An election that the leader requested with `TimeoutNow`.
    Transfer,
}

impl Replica {
    /// Starts a pre-vote, so that a partitioned replica does not raise the term (thesis §9.6).
    pub(super) fn handle_election_timeout(&mut self, cx: &mut Context<'_>) {
        if self.volatile.role != ReplicaRole::Leader {
            self.volatile.leader = None;
            self.restart_election_timeout(cx);
            self.campaign(cx, Campaign::PreVote);
        }
    }

    /// Becomes a candidate and requests a vote or pre-vote from every peer.
    pub(super) fn campaign(&mut self, cx: &mut Context<'_>, kind: Campaign) {
        let pre_vote = kind == Campaign::PreVote;
        let is_transfer = kind == Campaign::Transfer;
        if !pre_vote {
            self.term += 1;
            self.voted_for = Some(cx.me);
        }
        self.volatile.is_pre_vote = pre_vote;
        self.volatile.votes = replica_mask(cx, cx.me);
        self.set_role(cx, ReplicaRole::Candidate);

        let term = self.campaign_term(pre_vote);
        let message =
            RaftMessage::RequestVote { term, pre_vote, is_transfer, last_log: self.last_log() };
        for peer in cx.settings.peers(cx.me) {
            self.send(cx, peer, message);
        }
    }

    /// Returns the term to campaign for. A pre-vote asks about the next term without entering it.
    fn campaign_term(&self, pre_vote: bool) -> u32 {
        if pre_vote { self.term + 1 } else { self.term }
    }

    pub(super) fn handle_request_vote(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        request: VoteRequest,
    ) {
        let VoteRequest { term, pre_vote, is_transfer, last_log } = request;
        if !is_transfer && self.has_promised(cx) {
            // Ignore the request without adopting its term. Leader leases rely on no new leader
            // being elected while a quorum has promised not to vote.
            return;
        }
        if term > self.term && !pre_vote {
            self.become_follower(cx, term, None);
        }

        // A candidate needs a log that is at least as up to date as the voter's (Raft §5.4.1).
        let own_last_log = self.last_log();
        let is_up_to_date =
            (last_log.term, last_log.index) >= (own_last_log.term, own_last_log.index);
        let can_vote = if pre_vote {
            term > self.term
        } else {
            term == self.term && self.voted_for.is_none_or(|candidate| candidate == from)
        };
        let granted = is_up_to_date && can_vote;
        if granted && !pre_vote {
            self.voted_for = Some(from);
            // A promise not to vote can still be active here only during a leadership transfer,
            // which cancels the promise.
            self.volatile.promised_until = cx.now;
            self.volatile.election_timer_start = cx.now;
            self.set_election_timer(cx);
        }

        // A granted pre-vote names the candidate's next term, which the voter has not entered.
        let response_term = if granted { term } else { self.term };
        let response = RaftMessage::RequestVoteResponse { term: response_term, pre_vote, granted };
        self.send(cx, from, response);
    }

    /// Returns whether vote requests are ignored because a leader may be alive (thesis §4.2.3).
    fn has_promised(&self, cx: &Context<'_>) -> bool {
        let is_leader = self.volatile.role == ReplicaRole::Leader;
        (is_leader && cx.settings.enforces(SafetyRule::VoteRefusal))
            || cx.now < self.volatile.promised_until
    }

    pub(super) fn handle_vote_response(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        term: u32,
        pre_vote: bool,
        granted: bool,
    ) {
        if !granted {
            if term > self.term {
                self.become_follower(cx, term, None);
            }
            return;
        }

        let is_candidate = self.volatile.role == ReplicaRole::Candidate;
        let is_current_campaign =
            pre_vote == self.volatile.is_pre_vote && term == self.campaign_term(pre_vote);
        if !is_candidate || !is_current_campaign {
            return;
        }

        self.volatile.votes |= replica_mask(cx, from);
        if cx.settings.is_quorum(self.volatile.votes.count_ones() as usize) {
            if pre_vote { self.campaign(cx, Campaign::Election) } else { self.become_leader(cx) }
        }
    }

    /// Becomes the leader and appends a no-op, which commits entries of earlier terms (Raft §8).
    fn become_leader(&mut self, cx: &mut Context<'_>) {
        let next_index = self.log.len() as u32 + 1;
        self.volatile.leader_state = LeaderState {
            next_index: [next_index; _],
            noop_index: next_index,
            ..LeaderState::default()
        };
        self.start_leading(cx);
        self.propose(Command::Noop);
        self.serve_queued_requests(cx);
        self.send_heartbeat(cx);
    }

    /// Serves the requests that arrived while no leader could take them.
    fn serve_queued_requests(&mut self, cx: &mut Context<'_>) {
        for request in std::mem::take(&mut self.volatile.queued_requests) {
            self.serve(cx, request);
        }
    }

    /// Starts the run as an established leader.
    pub(super) fn start_as_leader(&mut self, cx: &mut Context<'_>) {
        let settings = cx.settings;
        // Every replica already stores the no-op, which is the only entry in the log.
        let noop_index = 1;
        let mut leader_state = LeaderState {
            next_index: [noop_index + 1; _],
            match_index: [noop_index; _],
            noop_index,
            ..LeaderState::default()
        };

        // The leader holds a lease if its last heartbeat before the run reached a quorum.
        let reached_count = settings
            .replicas
            .iter()
            .filter(|replica| replica.since_heartbeat <= settings.heartbeat)
            .count();
        if settings.is_quorum(reached_count) {
            let sent_at = time_before(cx.lease_clock, settings.heartbeat);
            leader_state.lease_until = Some(sent_at + settings.lease_duration());
        }

        self.volatile.leader_state = leader_state;
        self.start_leading(cx);
        // Every follower counts as having responded just before the run.
        self.volatile.leader_state.recent_active = u8::MAX;
        self.send_heartbeat(cx);
    }

    fn start_leading(&mut self, cx: &mut Context<'_>) {
        self.volatile.leader = Some(cx.me);
        self.volatile.leader_state.recent_active = replica_mask(cx, cx.me);
        self.set_role(cx, ReplicaRole::Leader);
        cx.cancel_timer(slot::ELECTION);
        cx.set_timer(slot::CHECK_QUORUM, cx.now + cx.settings.election_timeout);
    }

    /// Steps down unless a quorum responded within the last election timeout (thesis §6.2).
    pub(super) fn check_quorum(&mut self, cx: &mut Context<'_>) {
        let leader_state = &mut self.volatile.leader_state;
        if !cx.settings.is_quorum(leader_state.recent_active.count_ones() as usize) {
            self.become_follower(cx, self.term, None);
            return;
        }
        leader_state.recent_active = replica_mask(cx, cx.me);
        cx.set_timer(slot::CHECK_QUORUM, cx.now + cx.settings.election_timeout);

        // Abort a transfer that has timed out.
        if std::mem::take(&mut leader_state.is_transferring) {
            leader_state.transferee = None;
            self.serve_queued_requests(cx);
        }
    }

    /// Becomes a follower in `term`. `leader` is `None` if it is not known yet.
    pub(super) fn become_follower(
        &mut self,
        cx: &mut Context<'_>,
        term: u32,
        leader: Option<ProcessId>,
    ) {
        if term > self.term {
            self.term = term;
            self.voted_for = None;
        }
        let was_leader = self.volatile.role == ReplicaRole::Leader;
        self.volatile.leader = leader;
        self.set_role(cx, ReplicaRole::Follower);
        if was_leader {
            cx.cancel_timer(slot::HEARTBEAT);
            cx.cancel_timer(slot::CHECK_QUORUM);

            // Unfinished requests are redirected to the next leader, which deduplicates writes.
            let LeaderState { proposals, pending_reads, .. } =
                std::mem::take(&mut self.volatile.leader_state);
            let proposed = proposals.into_iter().map(|proposal| proposal.request);
            let reads = pending_reads.into_iter().map(|read| read.request);
            self.volatile.queued_requests.extend(proposed.chain(reads));

            self.restart_election_timeout(cx);
        }
    }

    fn restart_election_timeout(&mut self, cx: &mut Context<'_>) {
        self.volatile.election_timer_start = cx.now;
        self.volatile.randomized_election_timeout = self.next_election_timeout(cx);
        self.set_election_timer(cx);
    }

    fn set_role(&mut self, cx: &mut Context<'_>, role: ReplicaRole) {
        self.volatile.role = role;
        cx.note(RaftNote::RoleChanged { role, term: self.term });
    }

    /// Starts the scheduled leadership transfer. The leader must give up its lease first, because
    /// the transferee does not wait for the lease to expire (thesis §6.4.1).
    pub(super) fn transfer_leader(&mut self, cx: &mut Context<'_>) {
        let Some(ScheduledTransfer { to, .. }) = cx.own_settings().transfer else { return };
        if self.volatile.role != ReplicaRole::Leader {
            return;
        }

        let keeps_lease = !cx.settings.enforces(SafetyRule::LeaseEndsAtTransfer);
        self.volatile.leader_state.may_use_lease &= keeps_lease;
        cx.note(RaftNote::TransferStarted { to, keeps_lease });
        self.volatile.leader_state.transferee = Some(to);
        self.volatile.leader_state.is_transferring = true;
        // The next quorum check aborts the transfer, so postpone it by a full election timeout.
        cx.set_timer(slot::CHECK_QUORUM, cx.now + cx.settings.election_timeout);
        self.maybe_send_timeout_now(cx);
    }

    /// Sends `TimeoutNow` once the transferee's log is up to date.
    pub(super) fn maybe_send_timeout_now(&mut self, cx: &mut Context<'_>) {
        let leader_state = &mut self.volatile.leader_state;
        let Some(to) = leader_state.transferee else { return };
        if leader_state.match_index[cx.settings.index_of(to)] == self.log.len() as u32 {
            leader_state.transferee = None;
            self.send(cx, to, RaftMessage::TimeoutNow { term: self.term });
        }
    }
}

/// Returns the mask of `replica` in a bit set of replicas.
pub(super) fn replica_mask(cx: &Context<'_>, replica: ProcessId) -> u8 {
    1 << cx.settings.index_of(replica)
}
