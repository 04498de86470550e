//! Lookups in a Raft group's history, for the headline, the table and the drawing.
//!
//! The *register* is the one value that the group replicates. When a follower hears from the
//! leader, it *promises* not to vote for anyone else for an election timeout. A leader's *lease* is
//! the period in which it counts on a majority of those promises, and so may answer reads without
//! asking a quorum.

use crate::check::{Evidence, RawFinding};
use crate::report::facts::{Facts, merged};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::ReadMode;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::{GroupHistory, LeaseSpan, Message, RegisterOperation, RoleSpan};
use crate::trace::{GroupInfo, RecordKind};
use crate::verdict::FindingId;

/// The change of leader that determines the verdict, as shown in the drawing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaderChange {
    /// The outgoing leader.
    pub old: RoleSpan,
    /// Its successor, if one was elected.
    pub next: Option<RoleSpan>,
    /// The old leader's last lease before `until`.
    pub lease: Option<LeaseSpan>,
    /// The time up to which leases and promises are relevant: the successor's election or, if there
    /// is no successor, the time of a read that was served on an expired lease.
    pub until: Option<Instant>,
    /// The time until which the old leader served reads without a quorum, if it ever did.
    pub relied_until: Option<Instant>,
    /// The periods in which no other replica could be elected. Gaps occur when the followers hear
    /// nothing from the leader for so long that their promises expire.
    pub(crate) exclusive_ranges: Vec<TimeRange>,
    /// The period in which both leaders would have served reads without a quorum.
    pub overlap: Option<TimeRange>,
    /// The request record of each read that returned an outdated value.
    pub stale_reads: Vec<RecordId>,
    /// The request record of each read that went unanswered because its leader reached no quorum.
    pub reads_without_quorum: Vec<RecordId>,
}

impl LeaderChange {
    /// Returns the end of the last period in which no other replica could be elected.
    pub fn exclusive_until(&self) -> Instant {
        self.exclusive_ranges.last().map_or(Instant::ZERO, |range| range.to)
    }
}

/// The facts of a run with a Raft group.
#[derive(Clone, Copy)]
pub(super) struct RaftFacts<'a> {
    pub(super) facts: Facts<'a>,
    pub(super) info: &'a GroupInfo,
    pub(super) group: &'a GroupHistory,
}

/// A read of the register that returned an outdated value.
#[derive(Clone, Copy)]
struct StaleRead<'a> {
    read: &'a RegisterOperation,
    /// The earlier operation that had revealed a newer value.
    missed: &'a RegisterOperation,
}

/// A leader and its successor, if it has one.
#[derive(Clone, Copy)]
pub(super) struct Succession<'a> {
    pub(super) old: &'a RoleSpan,
    pub(super) next: Option<&'a RoleSpan>,
}

impl<'a> Facts<'a> {
    /// Returns the facts about the run's Raft group, if it has one.
    pub(super) fn raft(self) -> Option<RaftFacts<'a>> {
        let info = self.run_info.group.as_ref()?;
        let group = self.history.group.as_ref()?;
        Some(RaftFacts { facts: self, info, group })
    }
}

impl<'a> RaftFacts<'a> {
    /// Returns the stale read that a finding is about, if any.
    fn stale_read(self, finding: &RawFinding) -> Option<StaleRead<'a>> {
        if finding.id != FindingId::StaleRead {
            return None;
        }
        let operation_for =
            |record| self.group.operations.iter().find(|op| op.response_record == record);
        Some(StaleRead {
            read: operation_for(finding.evidence.offending)?,
            missed: operation_for(finding.evidence.earlier)?,
        })
    }

    fn stale_reads(self) -> impl Iterator<Item = StaleRead<'a>> {
        self.facts.monitors.findings().iter().filter_map(move |finding| self.stale_read(finding))
    }

    /// Returns whether the first request of a read reached its replica.
    fn was_delivered(self, read: &RegisterOperation) -> bool {
        let request = self.facts.history.message(read.sent_record);
        request.and_then(|request| request.arrival).is_some_and(|arrival| arrival.loss.is_none())
    }

    /// Returns the replica that a read was sent to, if every attempt was lost.
    pub(super) fn unreachable_replica(self, read: &RegisterOperation) -> Option<ProcessId> {
        let messages = || self.facts.history.messages.iter();
        let first = messages().find(|message| message.record == read.sent_record)?;
        // Retries have the same name, apart from the number of the attempt.
        let is_attempt = |Message { name, .. }: &&Message| {
            name.client == first.name.client
                && name.kind == first.name.kind
                && name.n == first.name.n
                && name.reply == first.name.reply
        };
        let is_lost = |message: &Message| message.arrival.is_some_and(|end| end.loss.is_some());
        messages().filter(is_attempt).all(is_lost).then_some(first.to)
    }

    /// Returns the replica that a read was sent to, if it was a leader that reached no quorum.
    pub(super) fn leader_without_quorum(self, read: &RegisterOperation) -> Option<ProcessId> {
        let RecordKind::Sent { to, .. } = self.facts.trace.get(read.sent_record).kind else {
            return None;
        };
        let needs_quorum = !matches!(self.info.reads, ReadMode::Local);
        let is_leader = self
            .group
            .leaders()
            .any(|role| role.replica == to && role.range.contains(read.sent_at));
        // A paused leader never gets to ask, so the quorum is not to blame.
        let paused = self.facts.history.pauses_of(to).any(|pause| pause.ends_at > read.sent_at);
        // Each lease stands for a heartbeat that a majority acknowledged.
        let reached_quorum = self
            .group
            .leases
            .iter()
            .any(|lease| lease.leader == to && lease.acked_at > read.sent_at);
        (needs_quorum && is_leader && !paused && !reached_quorum).then_some(to)
    }

    /// Returns the time at which a replica sent the response to `operation`.
    pub(super) fn response_sent_at(self, operation: &RegisterOperation) -> Option<Instant> {
        let delivery = self.facts.trace.get(operation.response_record?);
        let RecordKind::Delivered { message, .. } = delivery.kind else { return None };
        Some(self.facts.trace.get(message).at)
    }

    /// Shortens a lease if its leader gave it up for a transfer, stepped down or crashed.
    pub(super) fn truncated_lease(self, leader: &RoleSpan, mut lease: LeaseSpan) -> LeaseSpan {
        let released_at =
            self.group.lease_releases(leader.replica).find(|at| lease.range.contains(*at));
        // A role that lasts until the end of the run is not a step-down.
        let stepped_down_at = Some(leader.range.to).filter(|at| *at < self.facts.history.end);
        for at in released_at.into_iter().chain(stepped_down_at) {
            lease.range.to = lease.range.to.min(at.max(lease.range.from));
        }
        lease
    }

    /// Returns the leader's last lease acknowledged at or before `before`.
    pub(super) fn last_lease(self, leader: &RoleSpan, before: Instant) -> Option<&'a LeaseSpan> {
        let is_same_term =
            |lease: &&LeaseSpan| lease.leader == leader.replica && lease.term == leader.term;
        self.group.leases.iter().rev().filter(is_same_term).find(|lease| lease.acked_at <= before)
    }

    /// Returns the time of a read served on an expired lease, preferring [`Self::key_read`].
    fn served_after_expiry(self, leader: &RoleSpan) -> Option<Instant> {
        let unconfirmed = self
            .group
            .reads()
            .filter(|read| !read.quorum_confirmed && read.responder == Some(leader.replica));
        let reads = self.key_read().into_iter().chain(unconfirmed);
        let is_after_expiry =
            |at: &Instant| self.last_lease(leader, *at).is_some_and(|lease| lease.range.to < *at);
        reads.filter_map(|read| self.response_sent_at(read)).find(is_after_expiry)
    }

    /// Returns the periods before `until` in which too few replicas were free to vote for another
    /// leader.
    pub(super) fn exclusive_ranges(self, leader: &RoleSpan, until: Instant) -> Vec<TimeRange> {
        /// A start sorts before an end at the same instant, so that adjacent ranges merge.
        #[derive(PartialEq, Eq, PartialOrd, Ord)]
        enum Edge {
            Start,
            End,
        }

        let mut edges = Vec::new();
        for replica in self.facts.run_info.nodes() {
            for range in self.vote_blocked_ranges(replica, leader) {
                edges.extend([(range.from, Edge::Start), (range.to, Edge::End)]);
            }
        }
        edges.sort_compact();

        // Sweep over the edges, and count the replicas that are free to vote.
        let replicas = self.facts.run_info.nodes().count();
        let majority = replicas / 2 + 1;
        let mut free = replicas;
        let mut since = Instant::ZERO;
        let mut exclusive_ranges = Vec::new();
        for (at, edge) in edges {
            let could_elect = free >= majority;
            match edge {
                Edge::Start => free -= 1,
                Edge::End => free += 1,
            }
            let can_elect = free >= majority;
            if could_elect && !can_elect {
                since = at;
            } else if !could_elect && can_elect {
                exclusive_ranges.push(TimeRange::new(since, at.min(until)));
            }
        }
        exclusive_ranges.retain(|range| !range.is_empty());
        exclusive_ranges
    }

    /// Returns the periods in which a replica was the leader, bound by a promise, or down.
    fn vote_blocked_ranges(self, replica: ProcessId, leader: &RoleSpan) -> Vec<TimeRange> {
        let leadership = (replica == leader.replica).then_some(leader.range);
        let promises = self
            .group
            .promises
            .iter()
            .filter(|promise| promise.replica == replica && promise.leader == leader.replica)
            .map(|promise| promise.range);
        let outages = self
            .facts
            .history
            .outages_of(replica)
            .map(|outage| outage.range)
            .filter(|range| range.from >= leader.range.from);
        // The replica must count only once at any time.
        merged(leadership.into_iter().chain(promises).chain(outages).collect())
    }

    /// Returns the read that determines the verdict: the first stale one, or else the last that was
    /// answered, or else the last that was sent.
    pub(super) fn key_read(self) -> Option<&'a RegisterOperation> {
        let stale = self.stale_reads().next().map(|stale| stale.read);
        let last_completed = || self.group.reads().rfind(|read| read.completed_at.is_some());
        stale.or_else(last_completed).or_else(|| self.group.reads().next_back())
    }

    /// Returns the change of leader around [`Self::key_read`], or `None` if nobody ever led. The
    /// old leader is usually the one that answered that read.
    pub(super) fn succession(self) -> Option<Succession<'a>> {
        let leaders: Vec<_> = self.group.leaders().collect();
        let responder_index = self.key_read().and_then(|read| {
            let at = self.response_sent_at(read)?;
            let is_responder =
                |role: &&RoleSpan| Some(role.replica) == read.responder && role.range.from <= at;
            leaders.iter().rposition(is_responder)
        });

        let old_index = match responder_index {
            // The last leader has no successor, so show how it replaced its predecessor, if any.
            Some(index) if index + 1 == leaders.len() => index.saturating_sub(1),
            Some(index) => index,
            None => 0,
        };
        let old = *leaders.get(old_index)?;
        let next = leaders.get(old_index + 1).copied();
        Some(Succession { old, next })
    }

    /// Returns the change of leader for the drawing, or `None` if nobody ever led.
    pub(super) fn leader_change(self) -> Option<LeaderChange> {
        let Succession { old, next } = self.succession()?;
        let late_read_at = self.served_after_expiry(old);
        let elected_at = next.map(|next| next.range.from);
        let until = elected_at.or(late_read_at);
        let end = self.facts.history.end;
        let lease = self.last_lease(old, until.unwrap_or(end));

        // A finding about an overlap has the two leaders' elections as its evidence.
        let elections =
            Evidence { earlier: Some(old.record), offending: next.map(|next| next.record) };
        let overlap =
            self.facts.monitors.findings().iter().find(|finding| finding.evidence == elections);
        let stale_reads = self.stale_reads().filter(|stale| stale.missed.completed_at.is_some());
        let reads_without_quorum = self.group.reads().filter(|read| {
            read.completed_at.is_none()
                && self.was_delivered(read)
                && self.leader_without_quorum(read).is_some()
        });

        Some(LeaderChange {
            old: *old,
            next: next.copied(),
            lease: lease.map(|lease| self.truncated_lease(old, *lease)),
            until,
            relied_until: self.facts.monitors.lease_reliance_end(old.term),
            // Stop at the next election: a leader transfer elects the successor before the
            // followers' promises expire.
            exclusive_ranges: self.exclusive_ranges(old, elected_at.unwrap_or(end)),
            overlap: overlap.map(RawFinding::range),
            stale_reads: stale_reads.map(|stale| stale.read.sent_record).collect(),
            reads_without_quorum: reads_without_quorum.map(|read| read.sent_record).collect(),
        })
    }
}
