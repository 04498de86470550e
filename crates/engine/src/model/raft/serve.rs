//! Client requests: proposals, redirects, ReadIndex and lease reads (thesis §6.2 to §6.4).
//!
//! A write to the register is *proposed*: it is appended to the log and answered once it commits.
//! A read joins a *batch*, which takes CPU time to process, so that a pause can fall between a
//! check of the lease and the response. The read is then served locally if the read mode allows it,
//! or else after a quorum has acknowledged a *round* (a broadcast of `AppendEntries`).
//!
//! A write to an external resource bypasses the log. It needs the same proof of leadership as a
//! read, so it takes the path of a read and is forwarded at the end.

use crate::model::raft::Replica;
use crate::model::raft::replica::{Context, PeerMessage, PendingRead, Proposal, slot};
use crate::sim::id::{FencingToken, ProcessId};
use crate::sim::kernel::{Effect, Label, Thread, When};
use crate::sim::protocol::{
    Command, MessageName, Payload, RaftNote, ReadMode, ReplicaRole, SafetyRule, WriteRequest,
};

/// A follower redirects clients only to a leader that it heard from within this many heartbeats.
const RECENT_HEARTBEATS: u64 = 2;

/// The evidence on which a replica serves a read or forwards a write.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Authority {
    /// The replica's own state, such as its lease.
    Local,
    /// A quorum confirmed the leadership after the request arrived.
    Quorum,
}

/// A client request and its return address.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    client: ProcessId,
    thread: Thread,
    label: Label,
    /// `None` for a read.
    write: Option<WriteRequest>,
}

impl Request {
    pub(super) const fn is_read(&self) -> bool {
        self.write.is_none()
    }

    pub(super) fn respond(self, payload: Payload, cx: &mut Context<'_>) {
        let label = MessageName::from_label(self.label).response().label();
        cx.out.push(Effect::Send { to: self.client, thread: self.thread, label, payload });
    }
}

impl Replica {
    pub(super) fn handle_client_message(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        thread: Thread,
        label: Label,
        payload: Payload,
    ) {
        let write = match payload {
            Payload::Write(write) => Some(write),
            Payload::Read { .. } => None,
            // Relay the external resource's response to a forwarded write.
            Payload::WriteResponse { .. } => {
                let to = MessageName::from_label(label).client;
                cx.out.push(Effect::Send { to, thread, label, payload });
                return;
            }
            _ => return,
        };
        self.serve(cx, Request { client: from, thread, label, write });
    }

    /// Serves a request, redirects it, or queues it until a leader is known.
    pub(super) fn serve(&mut self, cx: &mut Context<'_>, request: Request) {
        let is_local_read = request.is_read() && cx.settings.reads == ReadMode::Local;
        if self.volatile.role != ReplicaRole::Leader && !is_local_read {
            self.volatile.queued_requests.push(request);
            // Do not send clients to a leader that may be gone.
            let silence = cx.now.since(self.volatile.election_timer_start);
            if silence < cx.settings.heartbeat.times(RECENT_HEARTBEATS) {
                self.redirect_queued_requests(cx);
            }
            return;
        }

        let needs_entry = match request.write {
            Some(_) => cx.settings.writes_to.is_none(),
            None => cx.settings.reads == ReadMode::Log,
        };
        // New entries would keep the target of a leadership transfer from catching up.
        if needs_entry && self.volatile.leader_state.is_transferring {
            self.volatile.queued_requests.push(request);
            return;
        }

        match request.write {
            Some(write) if cx.settings.writes_to.is_none() => {
                let MessageName { client, n, .. } = MessageName::from_label(request.label);
                let index = self.propose(Command::Write { client, n, value: write.value });
                self.volatile.leader_state.proposals.push(Proposal { index, request });
                // A newly elected leader (round 0) is about to broadcast its no-op, and that
                // broadcast will include this entry.
                if self.volatile.leader_state.round > 0 {
                    self.broadcast_append(cx);
                }
            }
            _ => self.add_to_batch(cx, request),
        }
    }

    /// Redirects queued requests to the leader, if it is known.
    pub(super) fn redirect_queued_requests(&mut self, cx: &mut Context<'_>) {
        let Some(node) = self.volatile.leader.filter(|leader| *leader != cx.me) else { return };
        for request in std::mem::take(&mut self.volatile.queued_requests) {
            request.respond(Payload::Redirect { node }, cx);
        }
    }

    /// Adds a read or an external write to the current batch, starting a batch if necessary.
    fn add_to_batch(&mut self, cx: &mut Context<'_>, request: Request) {
        if self.volatile.batch.is_empty() {
            let checks_once = !cx.settings.enforces(SafetyRule::CheckForEachRead);
            self.volatile.batch_has_lease = checks_once && self.can_read_locally(cx);
            let when = When::CpuTime(cx.settings.read_time);
            cx.out.push(Effect::SetTimer { slot: slot::BATCH, thread: Thread::Any, when });
        }
        self.volatile.batch.push(request);
    }

    /// Returns whether the read mode allows a response without contacting a quorum.
    fn can_read_locally(&self, cx: &mut Context<'_>) -> bool {
        let leader_state = &self.volatile.leader_state;
        // Until its no-op commits, a new leader may not have applied the latest writes.
        let is_established_leader = self.volatile.role == ReplicaRole::Leader
            && self.volatile.commit_index >= leader_state.noop_index;
        match cx.settings.reads {
            ReadMode::Lease => {
                let is_unexpired =
                    leader_state.lease_until.is_some_and(|until| cx.lease_clock < until);
                let valid = is_established_leader && leader_state.may_use_lease && is_unexpired;
                cx.note(RaftNote::LeaseChecked { valid });
                valid
            }
            ReadMode::LeaseWithoutClock => is_established_leader,
            ReadMode::Local => true,
            ReadMode::ReadIndex | ReadMode::Log => false,
        }
    }

    /// Serves the batch, then handles the peer messages that arrived in the meantime.
    pub(super) fn finish_batch(&mut self, cx: &mut Context<'_>) {
        let mut needs_round = false;
        for request in std::mem::take(&mut self.volatile.batch) {
            let is_local = if cx.settings.enforces(SafetyRule::CheckForEachRead) {
                self.can_read_locally(cx)
            } else {
                self.volatile.batch_has_lease
            };
            if is_local {
                self.serve_or_forward(cx, request, Authority::Local);
            } else if self.volatile.role != ReplicaRole::Leader {
                self.volatile.queued_requests.push(request);
            } else if cx.settings.reads == ReadMode::Log && request.is_read() {
                let index = self.propose(Command::Read);
                self.volatile.leader_state.proposals.push(Proposal { index, request });
                needs_round = true;
            } else {
                // Only a round that is sent after the request arrived can confirm it.
                let round = self.volatile.leader_state.round + 1;
                self.volatile.leader_state.pending_reads.push(PendingRead { round, request });
                needs_round = true;
            }
        }
        if needs_round {
            self.broadcast_append(cx);
        }

        for PeerMessage { from, message } in std::mem::take(&mut self.volatile.inbox) {
            self.step(cx, from, message);
        }
    }

    /// Extends the lease and serves pending reads once a quorum has acknowledged `round`. The
    /// acknowledgments prove that there was no newer leader when the round was sent (thesis §6.4).
    pub(super) fn maybe_confirm_round(&mut self, cx: &mut Context<'_>, round: u32) {
        let leader_state = &mut self.volatile.leader_state;
        if round > leader_state.confirmed_round {
            let peers = cx.settings.peers(cx.me).map(|peer| cx.settings.index_of(peer));
            let ack_count = peers.filter(|index| leader_state.acked_round[*index] >= round).count();
            // The leader counts toward its own quorum.
            if !cx.settings.is_quorum(ack_count + 1) {
                return;
            }
            leader_state.confirmed_round = round;
            self.extend_lease(cx, round);
        }

        // Until its no-op commits, the leader may not have applied the latest writes.
        if self.volatile.commit_index < self.volatile.leader_state.noop_index {
            return;
        }
        while let Some(request) = self.volatile.leader_state.take_confirmed_read() {
            self.serve_or_forward(cx, request, Authority::Quorum);
        }
    }

    /// Records that a quorum acknowledged `round`, and extends the lease if the leader may use one.
    fn extend_lease(&mut self, cx: &mut Context<'_>, round: u32) {
        let leader_state = &mut self.volatile.leader_state;
        let note = RaftNote::RoundAcked { term: self.term, round };
        if !leader_state.may_use_lease {
            return cx.note(note);
        }

        let Some(sent_at) = leader_state.send_time(round) else { return };
        let until = sent_at + cx.settings.lease_duration();
        leader_state.lease_until = Some(until);
        // The lease counts from the send time, so it may already have expired.
        if cx.lease_clock < until {
            cx.note_lease(note, until);
        } else {
            cx.note(note);
        }
    }

    /// Serves a read from local state, or forwards a write to the external resource.
    pub(super) fn serve_or_forward(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        authority: Authority,
    ) {
        match (request.write, cx.settings.writes_to) {
            (Some(write), Some(to)) => {
                let token = Some(FencingToken(self.term.into()));
                let payload = Payload::Write(WriteRequest { token, ..write });
                let Request { thread, label, .. } = request;
                cx.out.push(Effect::Send { to, thread, label, payload });
            }
            _ => {
                let MessageName { client, n, .. } = MessageName::from_label(request.label);
                let quorum_confirmed = authority == Authority::Quorum;
                cx.note(RaftNote::ReadServed { client, n, quorum_confirmed });
                let version = self.volatile.version;
                request.respond(Payload::ReadResponse { rejection: None, version }, cx);
            }
        }
    }
}
