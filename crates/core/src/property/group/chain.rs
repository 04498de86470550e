//! How it came to the last read, or to the last write outside: at most seven sentences.

use crate::id::{ProcessId, RecordNo};
use crate::property::ChainLink;
use crate::property::group::Facts;
use crate::protocol::{Note, Outcome, Payload, RaftMessage, RaftNote, ReadMode, Reason};
use crate::time::Instant;
use crate::trace::What;
use crate::trace::history::{Promise, RegisterOperation, RoleSpan};
use crate::trace::words::{duration, list, pause_effect, quoted};

/// The most sentences that a reader wants.
const MOST: usize = 7;

pub(super) fn chain(facts: &Facts<'_>) -> Vec<ChainLink> {
    let mut chain = Vec::new();
    let key = facts.key_read();
    let Some((old, next)) = facts.change_of_leader() else { return chain };
    let answered = key.and_then(|read| facts.answer_sent(read)).unwrap_or(facts.history.end);
    let until = next.map_or(answered, |next| next.range.from);
    facts.last_round(old, until, next.is_some(), &mut chain);
    facts.disturbances(until, &mut chain);
    if let Some(next) = next {
        facts.election(old, next, &mut chain);
    }
    facts.confirmed_write(&mut chain);
    facts.late_writes_told(&mut chain);
    if let Some(read) = key {
        facts.read(read, &mut chain);
    }
    chain.sort_by_key(|link| (link.at, link.record));
    while chain.len() > MOST {
        // What happened last explains most.
        chain.remove(0);
    }
    chain
}

impl Facts<'_> {
    fn link(&self, at: Instant, record: RecordNo, text: String) -> ChainLink {
        ChainLink {
            at,
            record,
            sentence: format!("At {} {text}.", self.run_info.time.hundredths(at)),
        }
    }

    fn name(&self, process: ProcessId) -> &str {
        self.run_info.name(process)
    }

    /// The last round of a leader that a majority answered before another one was elected, or else before
    /// the answer.
    fn last_round(
        &self,
        leader: &RoleSpan,
        until: Instant,
        is_replaced: bool,
        chain: &mut Vec<ChainLink>,
    ) {
        let Some(lease) = self.last_lease(leader, until) else { return };
        let who = self.name(leader.replica);
        let lease_end = match self.info.reads {
            ReadMode::Lease => {
                let is_whole = self.until_over(leader, *lease).range == lease.range;
                let ran = if is_whole { "ran" } else { "was to run" };
                format!("; its lease {ran} until {}", self.run_info.time.hundredths(lease.range.to))
            }
            _ => String::new(),
        };
        let which = if is_replaced { "the last" } else { "a" };
        let text = format!("{who} sent {which} round that a majority answered{lease_end}");
        chain.push(self.link(lease.range.from, lease.record, text));
    }

    /// Pauses, crashes and cut links before the election.
    fn disturbances(&self, until: Instant, chain: &mut Vec<ChainLink>) {
        let replicas: Vec<ProcessId> = self.run_info.nodes().collect();
        let pauses = self.history.pauses.iter().filter(|it| it.range.from <= until);
        for pause in pauses.filter(|it| replicas.contains(&it.process)) {
            let Some(info) = self.run_info.pauses.get(usize::from(pause.pause)) else { continue };
            let checked = self.group.checks.iter().any(|(replica, at, runs)| {
                let just_before =
                    pause.range.from.since(*at) < crate::time::Duration::from_millis(2);
                *runs && *replica == pause.process && *at <= pause.range.from && just_before
            });
            let check = if checked { ", just after it had found its lease valid" } else { "" };
            let effect = pause_effect(info, pause.ends.since(pause.range.from));
            let text = format!("{} was {effect}{check}", self.name(pause.process));
            chain.push(self.link(pause.range.from, pause.began, text));
        }
        let handed_over = self.trace.records.iter().filter(|it| it.at <= until);
        for record in handed_over {
            let What::Note { note: Note::Raft(note), .. } = record.what else { continue };
            if let RaftNote::TransferStarted { to, keeps_lease } = note {
                let did = match (self.info.reads, keeps_lease) {
                    (ReadMode::Lease, true) => "kept its lease and told",
                    (ReadMode::Lease, false) => "gave up its lease and told",
                    _ => "told",
                };
                let text =
                    format!("{} {did} {} to take over", self.name(record.process), self.name(to));
                chain.push(self.link(record.at, record.number, text));
            }
        }
        for fault in self.history.faults.iter().filter(|it| it.at <= until) {
            let Some(info) = self.run_info.faults.get(usize::from(fault.fault)) else { continue };
            let text = match info.phrase.strip_prefix("crash of ") {
                Some(crashed) => format!("{crashed} crashed"),
                None => format!("a {} began", info.phrase),
            };
            chain.push(self.link(fault.at, fault.began, text));
        }
    }

    fn election(&self, old: &RoleSpan, next: &RoleSpan, chain: &mut Vec<ChainLink>) {
        let promises = self.group.promises.iter().rev();
        let mut promises = promises.filter(|it| it.replica == next.replica);
        let before = |it: &&Promise| it.leader == old.replica && it.range.from <= next.range.from;
        let promise = promises.find(before).filter(|it| !it.is_released);
        if let Some(promise) = promise.filter(|it| it.range.to <= next.range.from) {
            let (who, old) = (self.name(next.replica), self.name(old.replica));
            let (own, really) = (self.info.election_timeout, promise.range.length());
            // Of what a replica heard before the run began, only the rest is in the history.
            let really = if own == really || promise.range.from == Instant::ZERO {
                String::new()
            } else {
                format!(" ({} of true time)", duration(really))
            };
            let text = format!(
                "{who} had heard nothing from {old} for {} by its own clock{really}, and could vote for \
                 another leader",
                duration(own)
            );
            chain.push(self.link(promise.range.to, next.record, text));
        }
        let voters: Vec<&str> = self.voters(next).map(|voter| self.name(voter)).collect();
        let votes = match voters.len() {
            0 => String::new(),
            1 => format!(" with {}'s vote", voters[0]),
            _ => format!(" with the votes of {}", list(&voters)),
        };
        let text = format!("{} was elected{votes}: term {}", self.name(next.replica), next.term);
        chain.push(self.link(next.range.from, next.record, text));
    }

    /// Who voted for a leader, as far as that had arrived when it was elected.
    fn voters(&self, leader: &RoleSpan) -> impl Iterator<Item = ProcessId> {
        let (term, to) = (leader.term, leader.replica);
        self.history.messages.iter().filter_map(move |message| {
            let vote = RaftMessage::RequestVoteResponse { term, pre_vote: false, granted: true };
            let arrived = message.arrival.as_ref().is_some_and(|it| it.record < leader.record);
            let is_vote = message.payload == Payload::Raft(vote) && message.to == to;
            (is_vote && arrived).then_some(message.from)
        })
    }

    /// The last write that was confirmed before the read, or before the end.
    fn confirmed_write(&self, chain: &mut Vec<ChainLink>) {
        let read = self.key_read().and_then(|read| read.answered).unwrap_or(self.history.end);
        let known = |it: &&RegisterOperation| it.answered.is_some_and(|at| at <= read);
        let last = self.group.operations.iter().rfind(|it| it.is_write && known(it));
        let Some((write, at, record)) =
            last.and_then(|it| Some((it, it.answered?, it.answer_record?)))
        else {
            return;
        };
        let by = write.by.map_or("a leader", |by| self.name(by));
        let client = self.name(write.client);
        let text =
            format!("{by} had committed {} and confirmed it to {client}", quoted(&write.value));
        chain.push(self.link(at, record, text));
    }

    /// What the resource outside decided.
    fn late_writes_told(&self, chain: &mut Vec<ChainLink>) {
        for write in &self.history.writes {
            let (resource, term) = (self.name(write.resource), write.token.unwrap_or_default());
            let text = match write.outcome {
                Outcome::Rejected if write.reason != Some(Reason::StaleToken) => {
                    let reason = write.reason.map_or("refused", Reason::word);
                    format!("{resource} refused a write of term {term}: {reason}")
                }
                Outcome::Rejected => {
                    let seen = write.highest_before;
                    format!(
                        "{resource} refused a write of term {term}: {term} is lower than {seen}"
                    )
                }
                _ => format!("{resource} accepted a write of term {term}"),
            };
            chain.push(self.link(write.decided, write.record, text));
        }
    }

    fn read(&self, read: &RegisterOperation, chain: &mut Vec<ChainLink>) {
        let client = self.name(read.client);
        let What::Sent { to, .. } = self.trace.get(read.sent_record).what else { return };
        let asked = format!("{client} asked {} for the value", self.name(to));
        let (Some(by), Some(answer)) = (read.by, read.answer_record) else {
            chain.push(self.link(
                read.sent,
                read.sent_record,
                format!("{asked}, and got no answer"),
            ));
            return;
        };
        // The answer is told when it was sent: the replica's own note of it.
        let served = self.trace.records[..answer.index()].iter().rev().find(|record| {
            let What::Note { note: Note::Raft(note), .. } = &record.what else { return false };
            let is_it = |client, n| client == read.client && n == read.n;
            record.process == by
                && matches!(*note, RaftNote::ReadServed { client, n, .. } if is_it(client, n))
        });
        let Some(served) = served else { return };
        let how = match read.asked_majority {
            true => "after asking a majority",
            false => "without asking anybody",
        };
        let (by, value) = (self.name(by), quoted(&read.value));
        // What follows at once is one sentence.
        if served.at.since(read.sent) < self.info.heartbeat {
            let (to, at) = (self.name(to), self.run_info.time.hundredths(read.sent));
            let text = if at == self.run_info.time.hundredths(served.at) {
                format!("{client} asked {to}; {by} answered {value} {how}")
            } else {
                format!("{by} answered {value} {how}; {client} had asked {to} at {at}")
            };
            chain.push(self.link(served.at, served.number, text));
        } else {
            chain.push(self.link(read.sent, read.sent_record, asked));
            chain.push(self.link(served.at, served.number, format!("{by} answered {value} {how}")));
        }
    }
}
