//! Chain links about a Raft group: the change of leader, and the read that decides the verdict.
//!
//! The *register* is the one value that the group replicates. When a follower hears from the
//! leader, it *promises* not to vote for anyone else for an election timeout. The leader's lease
//! rests on those promises.

use crate::report::explain::chain::Priority::{Essential, Helpful, Optional};
use crate::report::explain::chain::{Chain, MAX_LINKS};
use crate::report::explain::raft::{LostUpdate, RaftFacts, Succession};
use crate::sim::protocol::{Note, Outcome, Payload, RaftMessage, RaftNote, ReadMode};
use crate::sim::time::{Duration, Instant};
use crate::trace::RecordKind;
use crate::trace::describe::{duration, list, quoted};
use crate::trace::history::{LeaseSpan, Operation, RegisterOperation, RoleSpan};

/// A lease check that is followed by a pause within this time counts as "just before" that pause.
const JUST_BEFORE: Duration = Duration::from_millis(2);

impl Chain<'_> {
    /// Adds the links about the group. `subject` is the operation at a resource that the headline
    /// is about, if any. The caller has already added the links for that operation.
    pub(super) fn add_raft(&mut self, raft: RaftFacts<'_>, subject: Option<&Operation>) {
        let facts = self.facts;
        let read = raft.key_read();
        let Some(Succession { old, next }) = raft.succession() else { return };
        let served_at = subject.map(|op| op.sent_at).or_else(|| raft.response_sent_at(read?));
        // The story of the old leader ends with the next election, or else with the operation.
        let until = next.map(|next| next.range.from).or(served_at).unwrap_or(facts.history.end);

        self.add_faults(raft, until);
        if let Some(next) = next {
            self.add_expired_promise(raft, old, next);
            self.add_election(next);
        }
        if let Some(lease) = raft.last_lease(old, until) {
            let article = if next.is_some() { "the last" } else { "a" };
            self.add_heartbeat(raft, old, lease, article);
        }

        // The remaining links tell the story of a run whose headline is not about a resource.
        if subject.is_some() {
            return;
        }

        let accepted = facts.history.writes.iter().filter(|op| op.outcome == Outcome::Accepted);
        // If there is room for only some of the writes, keep the latest.
        for write in accepted.rev().take(MAX_LINKS) {
            self.add_accepted(Optional, write);
        }
        let answered_at = read.and_then(|read| read.completed_at).unwrap_or(facts.history.end);
        self.add_last_confirmed_write(raft, answered_at);
        if let Some(read) = read {
            self.add_register_read(raft, read);
        }
    }

    /// Adds the heartbeat that started `lease`, as "a" or "the last" heartbeat.
    fn add_heartbeat(
        &mut self,
        raft: RaftFacts<'_>,
        leader: &RoleSpan,
        lease: &LeaseSpan,
        article: &str,
    ) {
        let name = self.facts.name(leader.replica);
        let mut clause = format!("{name} sent {article} heartbeat that a majority acknowledged");
        if raft.info.reads == ReadMode::Lease {
            let ran_in_full = raft.truncated_lease(leader, *lease) == *lease;
            let verb = if ran_in_full { "ran" } else { "was due to run" };
            clause += &format!("; its lease {verb} until {}", self.facts.time(lease.range.to));
        }
        self.add_at(Optional, lease.range.from, lease.record, clause);
    }

    /// Adds the last write to the register that was confirmed by `until`.
    fn add_last_confirmed_write(&mut self, raft: RaftFacts<'_>, until: Instant) {
        let mut writes = raft.group.operations.iter().filter(|op| op.is_write);
        if let Some(write) = writes.rfind(|write| write.completed_at.is_some_and(|at| at <= until))
            && let Some(replica) = write.responder
            && let Some(record) = write.response_record
        {
            let replica = self.facts.name(replica);
            let client = self.facts.name(write.client);
            let committed = format!("{replica} had committed {}", quoted(&write.value));
            self.add(Essential, record, format!("{committed} and confirmed it to {client}"));
        }
    }

    /// Adds an update to the register, the write that overwrote it, and the read behind that write.
    pub(super) fn add_lost_register_update(&mut self, raft: RaftFacts<'_>, update: LostUpdate<'_>) {
        let LostUpdate { lost, overwrite } = update;
        // Find the overwriting client's last read before its write. `n` is the number of an
        // operation among the client's operations of that kind.
        let own = raft.group.operations.iter().filter(|op| op.client == overwrite.client);
        let before_overwrite = own.take_while(|op| !(op.is_write && op.n == overwrite.n));
        if let Some(read) = before_overwrite.filter(|op| !op.is_write).last() {
            self.add_register_read(raft, read);
        }
        self.add_faults(raft, overwrite.at);
        for write in [lost, overwrite] {
            let replica = self.facts.name(write.replica);
            let client = self.facts.name(write.client);
            self.add(Essential, write.record, format!("{replica} committed {client}'s write"));
        }
    }

    /// Adds the pauses, leader transfers and faults up to `until`.
    fn add_faults(&mut self, raft: RaftFacts<'_>, until: Instant) {
        let facts = self.facts;
        let pauses = facts.run_info.nodes().flat_map(|replica| facts.pauses(replica));
        for pause in pauses.filter(|pause| pause.span.range.from <= until) {
            let from = pause.span.range.from;
            let follows_check = raft.group.lease_checks.iter().any(|check| {
                let just_before = check.at <= from && from.since(check.at) < JUST_BEFORE;
                check.is_valid && check.replica == pause.span.process && just_before
            });
            let suffix =
                if follows_check { ", just after it had found its lease valid" } else { "" };
            self.add_pause_with_suffix(Helpful, pause, suffix);
        }

        for transfer in raft.group.transfers.iter().filter(|transfer| transfer.at <= until) {
            let verb = match (raft.info.reads, transfer.keeps_lease) {
                (ReadMode::Lease, true) => "kept its lease and told",
                (ReadMode::Lease, false) => "gave up its lease and told",
                _ => "told",
            };
            let from = facts.name(transfer.leader);
            let to = facts.name(transfer.to);
            self.add(Helpful, transfer.record, format!("{from} {verb} {to} to take over"));
        }

        // If the chain has no room for every fault, it keeps those that were added first, so start
        // with the latest.
        for fault in facts.history.faults.iter().rev().filter(|fault| fault.at <= until) {
            let Some(info) = facts.run_info.faults.get(usize::from(fault.fault)) else { continue };
            let clause = match info.crashed {
                _ if let Some(label) = &info.label => label.clone(),
                Some(crashed) => format!("{} crashed", facts.name(crashed)),
                None => format!("a {} started", info.description),
            };
            self.add(Helpful, fault.start_record, clause);
        }
    }

    /// Adds the moment at which the next leader's promise to the old one ran out, if it did.
    fn add_expired_promise(&mut self, raft: RaftFacts<'_>, old: &RoleSpan, next: &RoleSpan) {
        let elected_at = next.range.from;
        let last_promise = raft.group.promises.iter().rfind(|promise| {
            promise.replica == next.replica
                && promise.leader == old.replica
                && promise.range.from <= elected_at
        });
        let Some(promise) = last_promise else { return };
        if promise.is_canceled || promise.range.to > elected_at {
            return;
        }

        let timeout = raft.info.election_timeout;
        let actual = promise.range.duration();
        // A promise made before the run started is clipped at time zero, so its shorter duration
        // does not indicate clock drift.
        let drifted = timeout != actual && promise.range.from > Instant::ZERO;
        let true_time = if drifted { &format!(" ({} of true time)", duration(actual)) } else { "" };
        let clause = format!(
            "{} had heard nothing from {} for {} by its own clock{true_time}, and could vote for \
             another leader",
            self.facts.name(next.replica),
            self.facts.name(old.replica),
            duration(timeout),
        );
        self.add_at(Helpful, promise.range.to, next.record, clause);
    }

    /// Adds the election of `next`, with the votes that had arrived by then.
    fn add_election(&mut self, next: &RoleSpan) {
        let facts = self.facts;
        let name = facts.name(next.replica);
        let vote =
            RaftMessage::RequestVoteResponse { term: next.term, pre_vote: false, granted: true };
        let voters: Vec<_> = facts
            .history
            .messages
            .iter()
            .filter(|message| message.payload == Payload::Raft(vote) && message.to == next.replica)
            .filter(|message| message.arrival.is_some_and(|arrival| arrival.record < next.record))
            .map(|message| facts.name(message.from))
            .collect();
        let votes = match voters[..] {
            [] => String::new(),
            [voter] => format!(" with {voter}'s vote"),
            _ => format!(" with the votes of {}", list(&voters)),
        };
        let clause = format!("{name} was elected{votes} for term {}", next.term);
        self.add(Essential, next.record, clause);
    }

    /// Adds a read of the register and its response.
    fn add_register_read(&mut self, raft: RaftFacts<'_>, read: &RegisterOperation) {
        let facts = self.facts;
        let RecordKind::Sent { to, .. } = facts.trace.get(read.sent_record).kind else { return };
        let client = facts.name(read.client);
        let replica = facts.name(to);
        let sent_at = facts.time(read.sent_at);
        let request_clause = format!("{client} asked {replica} for the value");
        let Some(response) = read.response_record else {
            let clause = format!("{request_clause} but got no response");
            return self.add(Essential, read.sent_record, clause);
        };

        // Find the moment at which the replica served the read.
        let serve_record = facts.trace.records[..response.index()].iter().rfind(|record| {
            let RecordKind::Note { note: Note::Raft(note), .. } = record.kind else { return false };
            let RaftNote::ReadServed { client, n, .. } = note else { return false };
            Some(record.process) == read.responder && client == read.client && n == read.n
        });
        let Some(serve_record) = serve_record else { return };

        let quorum_phrase = if read.quorum_confirmed {
            "after asking a majority"
        } else {
            "without asking a majority"
        };
        let response_clause = format!("{} {quorum_phrase}", raft.describe_response(read));
        // A response within one heartbeat interval shares a link with its request.
        let clause = if serve_record.at.since(read.sent_at) >= raft.info.heartbeat {
            self.add(Essential, read.sent_record, request_clause);
            response_clause
        } else if sent_at == facts.time(serve_record.at) {
            format!("{client} asked {replica}; {response_clause}")
        } else {
            format!("{response_clause}; {client} had asked {replica} at {sent_at}")
        };
        self.add(Essential, serve_record.number, clause);
    }
}
