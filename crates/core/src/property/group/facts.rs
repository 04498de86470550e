//! What is to be known of a group's run, read off its history.

use std::cmp::Reverse;

use crate::id::{FencingToken, ProcessId};
use crate::property::group::{Facts, LeaderChange, StaleRead, call};
use crate::property::linearizable::contradiction;
use crate::protocol::{Outcome, Payload, ReadMode};
use crate::time::{Instant, TimeRange};
use crate::trace::What;
use crate::trace::history::{LeaseSpan, Message, Operation, RegisterOperation, RoleSpan};

impl<'a> Facts<'a> {
    /// Reads that lack a write of which somebody had been told before they were sent.
    pub(super) fn stale_reads(self) -> impl Iterator<Item = StaleRead<'a>> {
        let operations = &self.group.operations;
        operations.iter().filter(|it| !it.is_write).filter_map(move |read| {
            read.answered?;
            let told = operations.iter().filter(|it| {
                it.answer_record.is_some_and(|answer| answer < read.sent_record)
                    && it.version > read.version
            });
            // The newest write; of those who were told of it, the one who knew first.
            let missed = told.max_by_key(|it| (it.version, Reverse(it.answer_record)))?;
            Some(StaleRead { read, missed })
        })
    }

    /// The shortest part of what clients were told that cannot have happened one after the other.
    pub(super) fn contradiction(self) -> Option<Vec<&'a RegisterOperation>> {
        let operations = &self.group.operations;
        // A write that was never applied is none.
        let known: Vec<_> = operations.iter().filter(|it| it.version.is_some()).collect();
        let calls: Vec<_> = known.iter().map(|it| call(it)).collect();
        Some(contradiction(&calls)?.into_iter().map(|place| known[place]).collect())
    }

    /// Writes to the resource outside that carry a lower term than one that it had already accepted.
    pub(super) fn late_writes(self) -> impl Iterator<Item = (&'a Operation, FencingToken)> {
        let mut highest = FencingToken(0);
        self.history.writes.iter().filter_map(move |write| {
            let token = write.token?;
            let seen = highest;
            if write.outcome == Outcome::Accepted {
                highest = highest.max(token);
            }
            (token < seen).then_some((write, seen))
        })
    }

    /// How long a leader answers reads without asking a majority; none: it always asks.
    pub(super) fn answers_alone(self, leader: &RoleSpan) -> Option<TimeRange> {
        let end = match self.info.reads {
            ReadMode::ReadIndex | ReadMode::Log | ReadMode::Local => return None,
            ReadMode::LeaseWithoutClock => {
                // Before a majority has answered a new leader, it does not know what is committed.
                let is_new = leader.range.from > Instant::ZERO;
                if is_new && self.last_lease(leader, Instant::MAX).is_none() {
                    return None;
                }
                leader.range.to
            }
            ReadMode::Lease => {
                let last = self.last_lease(leader, Instant::MAX)?;
                // It may still answer on a check that it made before.
                let served = self.group.operations.iter().filter(|read| {
                    let by = read.by == Some(leader.replica) && !read.is_write;
                    by && !read.asked_majority && leader.range.contains(read.sent)
                });
                let answers = served.filter_map(|read| self.answer_sent(read));
                let answers = answers.chain(self.passed_on_alone(leader));
                let mut given_up = self.group.given_up(leader.replica);
                let given_up = given_up.find(|at| leader.range.contains(*at));
                let end = last.range.to.min(leader.range.to);
                // What it is asked while it is frozen, it answers when the lease is over.
                let frozen = self.history.pauses_of(leader.replica).map(|it| it.range);
                let end = frozen.fold(end, |end, pause| match pause.contains(end) {
                    true => pause.from,
                    false => end,
                });
                answers.fold(given_up.map_or(end, |at| end.min(at)), Instant::max)
            }
        };
        Some(TimeRange::new(leader.range.from, end))
    }

    /// When a leader passed writes on to the resource outside because it had found its lease valid.
    fn passed_on_alone(self, leader: &RoleSpan) -> impl Iterator<Item = Instant> {
        let (replica, leads) = (leader.replica, leader.range);
        let is_write = |payload: &Payload| matches!(payload, Payload::Write(_));
        let messages = self.history.messages.iter();
        let passed = messages.filter(move |it| it.from == replica && is_write(&it.payload));
        let sent = passed
            .map(|message| message.sent)
            .filter(move |at| leads.from <= *at && *at <= leads.to);
        sent.filter(move |at| {
            let mut checks = self.group.checks.iter().rev();
            checks.find(|it| it.0 == replica && it.1 <= *at).is_some_and(|(_, _, runs)| *runs)
        })
    }

    /// Who was asked for a read and never heard of it.
    pub(super) fn was_not_reached(self, read: &RegisterOperation) -> Option<ProcessId> {
        let messages = || self.history.messages.iter();
        let first = messages().find(|it| it.record == read.sent_record)?;
        let key = |it: &Message| (it.name.client, it.name.kind, it.name.n, it.name.reply);
        let mut attempts = messages().filter(|it| key(it) == key(first));
        attempts.all(|it| it.arrival.is_some_and(|it| it.lost.is_some())).then_some(first.to)
    }

    /// Who was asked for a read and could not answer it, because no majority answered there.
    pub(super) fn reaches_no_majority(self, read: &RegisterOperation) -> Option<ProcessId> {
        let What::Sent { to, .. } = self.trace.get(read.sent_record).what else { return None };
        let asks = !matches!(self.info.reads, ReadMode::Local);
        let leads = self.group.leaders().any(|it| it.replica == to && it.range.contains(read.sent));
        let frozen = self.history.pauses_of(to).any(|pause| pause.ends > read.sent);
        let answered =
            self.group.leases.iter().any(|it| it.leader == to && it.answered > read.sent);
        (asks && leads && !frozen && !answered).then_some(to)
    }

    /// A write that was confirmed after a read had been sent and before it was answered without it.
    pub(super) fn confirmed_meanwhile(
        self,
        read: &RegisterOperation,
    ) -> Option<&'a RegisterOperation> {
        self.group.operations.iter().find(|write| {
            let is_newer = write.is_write && write.version > read.version;
            is_newer && write.answer_record.is_some_and(|known| Some(known) < read.answer_record)
        })
    }

    /// When the answer to an operation was sent.
    pub(super) fn answer_sent(self, operation: &RegisterOperation) -> Option<Instant> {
        let arrived = self.trace.get(operation.answer_record?);
        let What::Delivered { message, .. } = arrived.what else { return None };
        Some(self.trace.get(message).at)
    }

    /// A lease ends early if its leader gives it up to hand over, steps down or crashes.
    pub(super) fn until_over(self, leader: &RoleSpan, mut lease: LeaseSpan) -> LeaseSpan {
        let given_up = self.group.given_up(leader.replica).find(|at| lease.range.contains(*at));
        // At the end of the run it may still lead.
        let stepped_down = Some(leader.range.to).filter(|at| *at < self.history.end);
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

    /// Times at which two leaders would both answer reads without asking.
    pub(super) fn two_leaders(self) -> Vec<(TimeRange, [&'a RoleSpan; 2])> {
        let leaders: Vec<_> = self.group.leaders().collect();
        let mut found = Vec::new();
        for (place, new) in leaders.iter().enumerate() {
            for old in leaders[..place].iter().filter(|old| old.replica != new.replica) {
                let (Some(one), Some(other)) = (self.answers_alone(old), self.answers_alone(new))
                else {
                    continue;
                };
                let both = TimeRange::new(one.from.max(other.from), one.to.min(other.to));
                if !both.is_empty() {
                    found.push((both, [*old, *new]));
                }
            }
        }
        found
    }

    /// Times in which no leader had a majority, and who was elected then.
    pub(super) fn without_leader(self) -> Vec<(TimeRange, Option<&'a RoleSpan>)> {
        let end = self.history.end;
        let mut found = Vec::new();
        let mut since = Instant::ZERO;
        // A leader that is well has an answer after each heartbeat.
        let usual = self.info.heartbeat.times(3);
        let first = self.group.leaders().next().map_or(end, |leader| leader.range.from);
        let marks = self.group.answered.iter().copied().chain([end]);
        for at in marks {
            let gap = TimeRange::new(since, at);
            let elected = self.group.leaders().rev().find(|it| {
                since <= it.range.from && it.range.from <= at && it.range.from > Instant::ZERO
            });
            if at.since(since) > usual && (since > Instant::ZERO || first > Instant::ZERO) {
                let to = elected.map_or(at, |leader| leader.range.from);
                found.push((TimeRange::new(gap.from, to), elected));
            }
            since = since.max(at);
        }
        found
    }

    /// Times before `until` in which nobody but this leader could be elected: too few replicas were free
    /// to vote. Who leads is not free, and who has promised its vote is not either.
    pub(super) fn alone(self, leader: &RoleSpan, until: Instant) -> Vec<TimeRange> {
        let n_nodes = self.run_info.nodes().count();
        let mut changes = Vec::new();
        for replica in self.run_info.nodes() {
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
        let outages = self.history.outages_of(replica).map(|it| it.range);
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
        let stale = self.stale_reads().next().map(|stale| stale.read);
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

    pub(super) fn leader_change(self) -> Option<LeaderChange> {
        let (old, next) = self.change_of_leader()?;
        let late = self.answered_late(old);
        let until = next.map(|next| next.range.from).or(late);
        let relied_on = self.answers_alone(old);
        let of_next = next.and_then(|next| self.answers_alone(next));
        let both = relied_on
            .zip(of_next)
            .map(|(one, other)| TimeRange::new(one.from.max(other.from), one.to.min(other.to)));
        let stale = self.stale_reads().map(|it| {
            let known = it.missed.answered.unwrap_or(it.read.sent);
            (it.read.sent_record, known)
        });
        Some(LeaderChange {
            old: *old,
            next: next.copied(),
            lease: self
                .last_lease(old, until.unwrap_or(self.history.end))
                .map(|lease| self.until_over(old, *lease)),
            until,
            relied_until: relied_on.map(|range| range.to),
            // Who hands over releases the others from their promises.
            alone: self.alone(old, next.map_or(self.history.end, |next| next.range.from)),
            both: both.filter(|both| !both.is_empty()),
            key_read: self.key_read().map(|read| read.sent_record),
            stale: stale.collect(),
        })
    }
}
