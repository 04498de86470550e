//! One clause for each kind of finding. The verdict's sentence takes it without times, the list of
//! findings with them.

use crate::id::{ProcessId, RecordNo};
use crate::property::report::facts::{Facts, WaitCause};
use crate::property::{FindingId, Found};
use crate::protocol::{Decision, Note, Outcome};
use crate::time::{Instant, TimeRange};
use crate::trace::history::Operation;
use crate::trace::{What, words};

/// Words what was found.
#[derive(Clone, Copy)]
pub(crate) struct FindingWords<'a> {
    pub(crate) facts: Facts<'a>,
    /// Whether instants are named.
    pub(crate) with_times: bool,
}

impl<'a> FindingWords<'a> {
    /// " at 12.0 s", where instants are named.
    fn at(&self, at: Instant) -> String {
        if self.with_times {
            format!(" at {}", self.facts.run_info.time.instant(at))
        } else {
            String::new()
        }
    }

    /// The same with a comma behind, to go on after it.
    fn at_which(&self, at: Instant) -> String {
        if self.with_times { self.at(at) + "," } else { String::new() }
    }

    /// "for 4.2 s, from 11.3 s to 15.5 s"
    fn span(&self, found: &Found) -> String {
        let TimeRange { from, to } = found.range();
        let length = words::duration(to.since(from));
        match self.with_times {
            true => {
                format!(
                    "for {length}, from {} to {}",
                    self.facts.run_info.time.instant(from),
                    self.facts.run_info.time.instant(to)
                )
            }
            false => format!("for {length}"),
        }
    }

    /// A clause for what was found, without a capital letter and a full stop.
    pub(crate) fn clause(&self, found: &Found) -> String {
        let facts = &self.facts;
        let [before, operation] = found.records.map(|record| facts.history.operation(record?));
        let names = facts.names(found.clients);
        match (found.id, operation) {
            (FindingId::Overlap, _) => {
                format!("{}, {}", self.span(found), both_believed(facts, found))
            }
            (FindingId::StaleWriteRejected, Some(write)) => self.refused(write),
            (FindingId::RightfulWriteRefused, Some(write)) => {
                format!("{names} held the lease, but {}", self.refused(write))
            }
            (FindingId::StaleWriteAccepted, Some(write)) => self.stale_write_accepted(write),
            (FindingId::LateWriteAccepted, Some(write)) => self.late_write_accepted(write),
            (FindingId::WrittenWithoutLock, Some(write)) => {
                let holder = found.records[0].and_then(|record| facts.history.grant_of(record));
                format!(
                    "{} accepted {names}'s write{} although {names} had been refused the lock, which \
                     {} held",
                    facts.name(write.resource),
                    self.at(write.decided),
                    holder.map_or("another client", |holder| facts.name(holder.client)),
                )
            }
            (FindingId::LostUpdate, Some(write)) => self.lost_update(write, before),
            (FindingId::DuplicateEffect, Some(write)) => self.duplicate_effect(write, before),
            (FindingId::RepeatedWrite, Some(write)) => self.repeated_write(write, before),
            (FindingId::WriteSwallowed, Some(write)) => self.write_swallowed(write, before),
            (FindingId::OwnWritesReordered, Some(write)) => format!(
                "{} accepted two of {names}'s writes in the wrong order: the one sent earlier came \
                 last{}",
                facts.name(write.resource),
                self.at(write.decided),
            ),
            (FindingId::StaleRead, Some(read)) => format!(
                "{names} read its own copy of {}{}, which lacks {}",
                facts.name(read.resource),
                self.at(read.decided),
                self.other(before, "write"),
            ),
            (FindingId::Unavailability, _) => self.unavailability(found),
            (FindingId::HeldByTheDead, _) => format!(
                "{names} {} without releasing the lease, and others waited for it {}",
                facts.death(found),
                self.span(found)
            ),
            (FindingId::HeldByAStuckWorker, _) => format!(
                "{names}'s worker was frozen while {names} held the lease, and others waited for \
                 it {}",
                self.span(found)
            ),
            (FindingId::HeldWithoutKnowing, _) => self.held_without_knowing(found),
            (FindingId::ExpiredLate, _) => {
                let holder = found.grant.and_then(|grant| facts.grant(grant));
                format!(
                    "{}'s lease outlived its TTL {}, and {names} waited for it",
                    holder.map_or("a client", |holder| facts.name(holder.client)),
                    self.span(found)
                )
            }
            (FindingId::LockDelay, _) => format!(
                "nobody could get the lock {}, because its last holder had not released it \
                 (lock-delay), and {names} waited for it",
                self.span(found)
            ),
            (FindingId::ThunderingHerd, _) => format!(
                "{names} were all woken{} for one lock, which only one of them could get",
                self.at(found.at)
            ),
            (FindingId::NeverSteppedDown, _) => self.never_stepped_down(found),
            (FindingId::DefectiveToken, _) => self.defective_token(found),
            (FindingId::LeaseCameBack, _) => self.lease_came_back(found),
            (FindingId::RunCutShort, _) => format!(
                "the run was cut short after {} records, at {}; what comes later is not known",
                facts.trace.records.len(),
                self.facts.run_info.time.instant(found.at),
            ),
            // A finding about an operation that is not in the trace: say at least what and when.
            (id, _) => format!("{}{}", id.word(), self.at(found.at)),
        }
    }

    /// "B's write at 12.0 s"
    fn other(&self, operation: Option<&Operation>, noun: &str) -> String {
        operation.map_or(format!("another client's {noun}"), |it| {
            format!("{}'s {noun}{}", self.facts.name(it.client), self.at(it.decided))
        })
    }

    /// That a resource refused a write, and why.
    pub(crate) fn refused(&self, write: &Operation) -> String {
        let adjective = match (write.late, write.stale) {
            (true, _) => "late ",
            (false, true) => "stale ",
            (false, false) => "",
        };
        format!(
            "{} refused {}'s {adjective}write{}, because {}",
            self.facts.name(write.resource),
            self.facts.name(write.client),
            self.at(write.decided),
            self.facts.why_refused(write),
        )
    }

    fn stale_write_accepted(&self, write: &Operation) -> String {
        let facts = &self.facts;
        let after = facts.overtaker(write).map_or(String::new(), |other| {
            format!(" after {}", self.other(Some(other), facts.noun(other)))
        });
        format!(
            "{} accepted {}'s stale write{}{after}, because {}",
            facts.name(write.resource),
            facts.name(write.client),
            self.at_which(write.decided),
            facts.why_passed(write)
        )
    }

    fn late_write_accepted(&self, write: &Operation) -> String {
        let facts = &self.facts;
        let client = facts.name(write.client);
        let grant = write.grant.and_then(|grant| facts.grant(grant));
        let over = grant.and_then(|grant| grant.ended).map(|(end, _)| write.decided.since(end));
        let late = match over {
            Some(_) if facts.holds_by_another(write) => {
                format!("under a grant that was over, while {client} held the lease by a newer one")
            }
            Some(length) if length.micros() > 0 => {
                format!("{} after {client}'s lease ended", words::duration(length))
            }
            _ => format!("at the instant when {client}'s lease ended"),
        };
        let order = facts.why_in_order(write).map_or(String::new(), |why| format!("; {why}"));
        let (resource, at) = (facts.name(write.resource), self.at_which(write.decided));
        format!("{resource} accepted {client}'s write{at} {late}{order}")
    }

    fn lost_update(&self, write: &Operation, other: Option<&Operation>) -> String {
        let facts = &self.facts;
        let client = facts.name(write.client);
        let why = match facts.last_read(write) {
            Some(read) => {
                let others = other.map_or("another client", |other| facts.name(other.client));
                format!("{client} had read{} before {others} wrote", self.at_which(read.decided))
            }
            None => format!("{client} had not read it"),
        };
        format!(
            "{client}'s write to {}{} wiped out {}, because {why}",
            facts.name(write.resource),
            self.at(write.decided),
            self.other(other, "update"),
        )
    }

    fn duplicate_effect(&self, write: &Operation, first: Option<&Operation>) -> String {
        let facts = &self.facts;
        let effect = words::quoted(facts.key_of(write.record).unwrap_or(&write.value));
        let by = |it: &Operation| format!("{}{}", facts.name(it.client), self.at(it.decided));
        let first = first.map_or("another client".to_owned(), by);
        let (resource, second) = (facts.name(write.resource), by(write));
        format!("the effect {effect} took place twice at {resource}: by {first}, then by {second}")
    }

    fn repeated_write(&self, write: &Operation, first: Option<&Operation>) -> String {
        let facts = &self.facts;
        let (resource, value) = (facts.name(write.resource), words::quoted(&write.value));
        let by = |it: &Operation| format!("{}{}", facts.name(it.client), self.at(it.decided));
        let from = match first.filter(|first| first.client != write.client) {
            Some(first) => format!("from {} and from {}", by(first), by(write)),
            None => format!("from {} again", by(write)),
        };
        format!("{resource} accepted {value} {from}, which may be the same effect twice")
    }

    fn write_swallowed(&self, write: &Operation, first: Option<&Operation>) -> String {
        let facts = &self.facts;
        let key = facts.key_of(write.record).map_or(String::new(), words::quoted);
        format!(
            "{} did not apply {}'s write {}{}: it took it for a repetition of {}, because both had the \
             key {key}",
            facts.name(write.resource),
            facts.name(write.client),
            words::quoted(&write.value),
            self.at(write.decided),
            first.map_or("another".to_owned(), |it| words::quoted(&it.value)),
        )
    }

    fn unavailability(&self, found: &Found) -> String {
        let (when, waiting) = (self.span(found), self.facts.names(found.clients));
        let ttl = self.facts.config.ttl.map_or(String::new(), |ttl| {
            format!(", longer than one TTL ({}),", words::duration(ttl))
        });
        match self.facts.wait_cause(found) {
            WaitCause::Holder => format!(
                "nobody could work under the lock {when}{ttl} while {waiting} waited for it"
            ),
            WaitCause::FrozenItself(client) => {
                let name = self.facts.name(client);
                let who = if waiting == name { "it" } else { name };
                format!(
                    "{waiting} waited for the lock {when}{ttl} because {who} was frozen meanwhile"
                )
            }
            WaitCause::Unreached => {
                format!("nobody held the lock {when}{ttl} while {waiting} waited for it")
            }
        }
    }

    fn held_without_knowing(&self, found: &Found) -> String {
        let (names, span) = (self.facts.names(found.clients), self.span(found));
        let others = if self.facts.others_waited(found) { "others " } else { "" };
        format!("{names} held the lease without knowing it, and {others}waited for it {span}")
    }

    fn never_stepped_down(&self, found: &Found) -> String {
        let facts = &self.facts;
        let client = facts.names(found.clients);
        let own = found.grant.and_then(|grant| facts.grant(grant));
        let next = found.records[1].and_then(|record| facts.history.grant_of(record));
        let (Some(own), Some(next)) = (own, next) else {
            return format!("{client} never stepped down");
        };
        let over = own.ended.map_or(own.at, |(end, _)| end);
        format!(
            "{client} still believed at the end of the run ({}) that it held the lease, which ended \
             at {} and went to {} at {}",
            self.facts.run_info.time.instant(found.at),
            self.facts.run_info.time.instant(over),
            facts.name(next.client),
            self.facts.run_info.time.instant(next.at),
        )
    }

    fn lease_came_back(&self, found: &Found) -> String {
        let end = found.records[0].map(|record| self.facts.trace.get(record).at);
        format!(
            "{}'s lease had ended{} and held again{}",
            self.facts.names(found.clients),
            end.map_or(String::new(), |end| self.at(end)),
            self.at(found.at),
        )
    }

    fn defective_token(&self, found: &Found) -> String {
        let facts = &self.facts;
        let [earlier, later] =
            found.records.map(|record| record.and_then(|record| facts.history.grant_of(record)));
        let (Some(earlier), Some(later)) = (earlier, later) else {
            return "a grant's token is not greater than an earlier one".to_owned();
        };
        format!(
            "{}'s grant at {} has {}, which is not greater than {}'s {} from {}: no resource can \
             tell which of the two is newer",
            facts.name(later.client),
            self.facts.run_info.time.instant(later.at),
            facts.mark_of(later),
            facts.name(earlier.client),
            facts.mark_of(earlier),
            self.facts.run_info.time.instant(earlier.at),
        )
    }
}

/// "A and B both believed they held the lease"
pub(crate) fn both_believed(facts: &Facts<'_>, found: &Found) -> String {
    let names = facts.names(found.clients);
    match found.clients.len() {
        2 => format!("{names} both believed they held the lease"),
        _ => format!("{names} believed they held the lease, at least two at the same time"),
    }
}

impl<'a> Facts<'a> {
    /// The read that a write was computed from: the last one whose answer its writer had when it
    /// sent the write.
    pub(crate) fn last_read(&self, write: &Operation) -> Option<&'a Operation> {
        let version = |record| self.decision(record).map(|decision| decision.version);
        let known = self.decision(write.record).and_then(|decision| decision.computed_from);
        (self.history.reads.iter().rev()).find(|read| {
            read.client == write.client
                && read.resource == write.resource
                && Some(read.record) < write.sent_record
                && read.reason.is_none()
                && (known.is_none() || version(read.record) == known)
                && self.was_answered(read, write.sent_record)
        })
    }

    /// The read or write that a client's own copy dates from.
    pub(crate) fn copied(&self, copy: &Operation) -> Option<&'a Operation> {
        let version = match self.trace.get(copy.record).what {
            What::Note { note: Note::OwnCopyRead { version, .. }, .. } => version,
            _ => return None,
        };
        let known = self.history.reads.iter().chain(&self.history.writes).filter(|known| {
            let is_own = known.client == copy.client && known.resource == copy.resource;
            is_own && known.outcome == Outcome::Accepted && known.record < copy.record
        });
        let known = known.filter(|known| {
            self.decision(known.record).is_some_and(|decision| decision.version == version)
        });
        known.max_by_key(|known| known.record)
    }

    /// Whether the answer to a read had arrived before a record.
    fn was_answered(&self, read: &Operation, before: Option<RecordNo>) -> bool {
        let answers = self
            .history
            .messages
            .iter()
            .filter(|message| message.answers.is_some() && message.answers == read.sent_record);
        answers
            .flat_map(|answer| answer.arrival)
            .any(|arrival| arrival.lost.is_none() && Some(arrival.record) < before)
    }

    /// The idempotency key of the operation that a record decided.
    pub(crate) fn key_of(&self, record: RecordNo) -> Option<&'a str> {
        self.decision(record)?.key.map(|key| self.run_info.key(key))
    }

    fn decision(&self, record: RecordNo) -> Option<&'a Decision> {
        match &self.trace.get(record).what {
            What::Note { note: Note::Decided(decision), .. } => Some(decision),
            _ => None,
        }
    }

    /// What ended a client's life in an interval, with the record of it: crashes and exits.
    pub(crate) fn deaths(
        &self,
        client: ProcessId,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = (RecordNo, Instant, String)> {
        let crashes = self
            .history
            .outages_of(client)
            .filter(move |outage| from <= outage.range.from && outage.range.from <= to);
        let crashes = crashes.map(|outage| (outage.began, outage.range.from, "crashed".to_owned()));
        crashes.chain(self.notes_between(client, from, to).filter_map(|noted| match noted.note {
            Note::Exited { why } => Some((noted.record, noted.at, words::exited(why))),
            _ => None,
        }))
    }

    /// How the client that a finding is about had ended by then, as a verb.
    pub(crate) fn death(&self, found: &Found) -> String {
        let client = found.clients.iter().next();
        let deaths = client.map(|client| self.deaths(client, Instant::ZERO, found.at));
        let last = deaths.and_then(|deaths| deaths.max_by_key(|(record, ..)| *record));
        last.map_or("was gone".to_owned(), |(.., how)| how)
    }
}
