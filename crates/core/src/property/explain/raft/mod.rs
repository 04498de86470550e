//! Lookups in a Raft group's history, for sentences and for the drawing.

mod findings;

use crate::id::{ProcessId, RecordNo};
use crate::property::explain::Facts;
use crate::property::{FindingId, Found};
use crate::protocol::ReadMode;
use crate::time::{Instant, TimeRange};
use crate::trace::history::{GroupHistory, LeaseSpan, Message, RegisterOperation, RoleSpan};
use crate::trace::{GroupInfo, What};

/// How one leader followed another, as far as it matters for the verdict: what is drawn of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaderChange {
    pub old: RoleSpan,
    pub next: Option<RoleSpan>,
    /// The old leader's last lease before `until`.
    pub lease: Option<LeaseSpan>,
    /// Leases and promises count up to here: to the next leader, or, without one, to a read that was answered
    /// after the lease had ended.
    pub until: Option<Instant>,
    /// Until when it answered reads without asking; none: it always asks.
    pub relied_until: Option<Instant>,
    /// When nobody else could be elected. There are gaps where a leader was silent for long and came back.
    pub alone: Vec<TimeRange>,
    /// When both would have answered reads without asking.
    pub both: Option<TimeRange>,
    /// The sending of the read that decides the verdict.
    pub key_read: Option<RecordNo>,
    /// The sending of each stale read, and since when somebody knew what it misses.
    pub stale: Vec<(RecordNo, Instant)>,
}

impl LeaderChange {
    /// The last instant before which nobody else could be elected.
    pub fn alone_until(&self) -> Instant {
        self.alone.last().map_or(Instant::ZERO, |range| range.to)
    }
}

/// The facts of a run with a Raft group.
#[derive(Clone, Copy)]
pub(crate) struct Raft<'a> {
    facts: Facts<'a>,
    pub(super) info: &'a GroupInfo,
    pub(super) group: &'a GroupHistory,
}

impl<'a> Facts<'a> {
    pub(crate) fn raft(self) -> Option<Raft<'a>> {
        let (info, group) = self.run_info.group.as_ref().zip(self.history.group.as_ref())?;
        Some(Raft { facts: self, info, group })
    }
}

impl<'a> Raft<'a> {
    /// Returns a finding's stale read, and the operation that had revealed a newer value.
    fn stale_read(self, found: &Found) -> Option<[&'a RegisterOperation; 2]> {
        let [missed, read] = (found.id == FindingId::StaleRead).then_some(found.records)?;
        let answered = |record| self.group.operations.iter().find(|op| op.answer_record == record);
        Some([answered(read)?, answered(missed)?])
    }

    fn stale_reads(self) -> impl Iterator<Item = [&'a RegisterOperation; 2]> {
        self.facts.monitors.findings().iter().filter_map(move |found| self.stale_read(found))
    }

    /// Who was asked for a read and never heard of it.
    pub(super) fn was_not_reached(self, read: &RegisterOperation) -> Option<ProcessId> {
        let messages = || self.facts.history.messages.iter();
        let first = messages().find(|it| it.record == read.sent_record)?;
        let key = |it: &Message| (it.name.client, it.name.kind, it.name.n, it.name.reply);
        let mut attempts = messages().filter(|it| key(it) == key(first));
        attempts.all(|it| it.arrival.is_some_and(|it| it.lost.is_some())).then_some(first.to)
    }

    /// Who was asked for a read and could not answer it, because no majority answered there.
    pub(super) fn reaches_no_majority(self, read: &RegisterOperation) -> Option<ProcessId> {
        let What::Sent { to, .. } = self.facts.trace.get(read.sent_record).what else {
            return None;
        };
        let asks = !matches!(self.info.reads, ReadMode::Local);
        let leads = self.group.leaders().any(|it| it.replica == to && it.range.contains(read.sent));
        let frozen = self.facts.history.pauses_of(to).any(|pause| pause.ends > read.sent);
        let answered =
            self.group.leases.iter().any(|it| it.leader == to && it.answered > read.sent);
        (asks && leads && !frozen && !answered).then_some(to)
    }

    /// When the answer to an operation was sent.
    pub(super) fn answer_sent(self, operation: &RegisterOperation) -> Option<Instant> {
        let arrived = self.facts.trace.get(operation.answer_record?);
        let What::Delivered { message, .. } = arrived.what else { return None };
        Some(self.facts.trace.get(message).at)
    }

    /// A lease ends early if its leader gives it up to hand over, steps down or crashes.
    pub(super) fn until_over(self, leader: &RoleSpan, mut lease: LeaseSpan) -> LeaseSpan {
        let given_up = self.group.given_up(leader.replica).find(|at| lease.range.contains(*at));
        // At the end of the run it may still lead.
        let stepped_down = Some(leader.range.to).filter(|at| *at < self.facts.history.end);
        for at in given_up.into_iter().chain(stepped_down) {
            lease.range.to = lease.range.to.min(at.max(lease.range.from));
        }
        lease
    }

    /// The lease of a leader that it had renewed last before an instant.
    pub(super) fn last_lease(self, leader: &RoleSpan, before: Instant) -> Option<&'a LeaseSpan> {
        let own = |it: &&LeaseSpan| it.leader == leader.replica && it.term == leader.term;
        self.group.leases.iter().rev().filter(own).find(|lease| lease.answered <= before)
    }

    /// When a read was answered although the lease that stood behind it had ended: the one that decides the
    /// verdict, or else the first.
    fn answered_late(self, leader: &RoleSpan) -> Option<Instant> {
        let of_leader = |read: &&RegisterOperation| read.by == Some(leader.replica);
        let others = self.group.reads().filter(|read| !read.asked_majority).filter(of_leader);
        let mut answers =
            self.key_read().into_iter().chain(others).filter_map(|read| self.answer_sent(read));
        answers.find(|at| self.last_lease(leader, *at).is_some_and(|lease| lease.range.to < *at))
    }

    /// Times before `until` in which nobody but this leader could be elected: too few replicas were free
    /// to vote. Who leads is not free, and who has promised its vote is not either.
    pub(super) fn alone(self, leader: &RoleSpan, until: Instant) -> Vec<TimeRange> {
        let n_nodes = self.facts.run_info.nodes().count();
        let mut changes = Vec::new();
        for replica in self.facts.run_info.nodes() {
            for range in self.bound(replica, leader) {
                changes.extend([(range.from, true), (range.to, false)]);
            }
        }
        // What begins at an instant comes before what ends then.
        changes.sort_by_key(|(at, begins)| (*at, !*begins));
        let (mut n_bound, mut since) = (0, Instant::ZERO);
        let mut alone = Vec::new();
        for (at, begins) in changes {
            let was = n_bound;
            n_bound = if begins { n_bound + 1 } else { n_bound - 1 };
            let is_enough = |n| 2 * (n_nodes - n) <= n_nodes;
            match (is_enough(was), is_enough(n_bound)) {
                (false, true) => since = at,
                (true, false) => alone.push(TimeRange::new(since, at.min(until))),
                _ => {}
            }
        }
        alone.retain(|range| !range.is_empty());
        alone
    }

    /// When a replica could not vote for anybody else: it led, had promised not to, or was down.
    fn bound(self, replica: ProcessId, leader: &RoleSpan) -> Vec<TimeRange> {
        let leads = (replica == leader.replica).then_some(leader.range);
        let promises = self.group.promises.iter();
        let promises = promises.filter(|it| it.replica == replica && it.leader == leader.replica);
        let outages = self.facts.history.outages_of(replica).map(|it| it.range);
        let outages = outages.filter(|range| range.from >= leader.range.from);
        let all = leads.into_iter().chain(promises.map(|it| it.range)).chain(outages);
        let mut all: Vec<_> = all.collect();
        all.sort_by_key(|range| range.from);
        let mut bound: Vec<TimeRange> = Vec::new();
        for range in all {
            match bound.last_mut().filter(|last| range.from <= last.to) {
                Some(last) => last.to = last.to.max(range.to),
                None => bound.push(range),
            }
        }
        bound
    }

    /// The read that decides the verdict: the first stale one, or else the last that was answered.
    pub(super) fn key_read(self) -> Option<&'a RegisterOperation> {
        let stale = self.stale_reads().next().map(|[read, _]| read);
        let answered = || self.group.reads().rfind(|read| read.answered.is_some());
        stale.or_else(answered).or_else(|| self.group.reads().next_back())
    }

    /// The leader whose replacement matters for that read, and who replaced it, if anybody did.
    pub(super) fn change_of_leader(self) -> Option<(&'a RoleSpan, Option<&'a RoleSpan>)> {
        let leaders: Vec<_> = self.group.leaders().collect();
        let answered = self.key_read().and_then(|read| {
            let at = self.answer_sent(read)?;
            let by_it = |it: &&RoleSpan| Some(it.replica) == read.by && it.range.from <= at;
            leaders.iter().rposition(by_it)
        });
        match answered.unwrap_or(0) {
            0 => Some((leaders.first()?, leaders.get(1).copied())),
            // It was the new leader that answered.
            place if leaders.get(place + 1).is_none() => {
                Some((leaders[place - 1], Some(leaders[place])))
            }
            place => Some((leaders[place], leaders.get(place + 1).copied())),
        }
    }

    pub(crate) fn leader_change(self) -> Option<LeaderChange> {
        let (old, next) = self.change_of_leader()?;
        let late = self.answered_late(old);
        let until = next.map(|next| next.range.from).or(late);
        let records = [Some(old.record), next.map(|next| next.record)];
        let both = self.facts.monitors.findings().iter().find(|found| found.records == records);
        let stale = (self.stale_reads())
            .filter_map(|[read, missed]| Some((read.sent_record, missed.answered?)));
        Some(LeaderChange {
            old: *old,
            next: next.copied(),
            lease: self
                .last_lease(old, until.unwrap_or(self.facts.history.end))
                .map(|lease| self.until_over(old, *lease)),
            until,
            relied_until: self.facts.monitors.lease_reliance_end(old.term),
            // Who hands over releases the others from their promises.
            alone: self.alone(old, next.map_or(self.facts.history.end, |next| next.range.from)),
            both: both.map(Found::range),
            key_read: self.key_read().map(|read| read.sent_record),
            stale: stale.collect(),
        })
    }
}
