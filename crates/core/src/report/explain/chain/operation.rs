//! Chain links about one read or write at a resource, under a lock or through a Raft leader.
//!
//! A resource's *fence* is the highest token that it has seen. It rejects operations with a lower
//! one.

use crate::check::FindingId::{self, DuplicateEffect, KeyCollision, LostUpdate, StaleRead};
use crate::check::RawFinding;
use crate::model::resource::Check;
use crate::report::explain::chain::Chain;
use crate::report::explain::chain::Priority::{self, Essential, Helpful};
use crate::sim::id::RecordId;
use crate::sim::protocol::{Note, Outcome, RequestKind};
use crate::sim::time::Instant;
use crate::trace::history::Operation;
use crate::trace::{RecordKind, describe};

impl Chain<'_> {
    /// Adds the story of an operation: its lease, what it conflicts with, and its outcome.
    pub(super) fn add_operation(&mut self, finding: Option<&RawFinding>, operation: &Operation) {
        let facts = self.facts;
        let id = finding.map(|finding| finding.id);
        // The record that the operation conflicts with. For a write without the lock, it is the
        // grant of the rightful holder.
        let evidence = finding.and_then(|finding| finding.evidence.earlier);

        self.add_lease(Essential, operation);
        self.add_source(id, operation);
        if id == Some(FindingId::WrittenWithoutLock) {
            if let Some(holder) = evidence.and_then(|record| facts.history.grant_of(record)) {
                self.add_grant(Essential, holder);
            }
            self.add_ignored_denial(operation);
        }

        let earlier = match id {
            Some(LostUpdate | DuplicateEffect | StaleRead | KeyCollision) => {
                facts.operation(evidence)
            }
            _ => facts.superseding_operation(operation),
        };
        if let Some(earlier) = earlier {
            if earlier.grant != operation.grant {
                self.add_lease(Helpful, earlier);
            }
            self.add_accepted(Essential, earlier);
        }
        // A newer grant to the same client explains why an old write passed the resource's check.
        if let Some(grant) = facts.grant_with_same_owner(operation) {
            self.add_grant(Essential, grant);
        }

        self.add_forgotten_fence(operation);
        self.add_request(operation);
        self.add_decision(id, operation);
    }

    /// Adds the earlier operation from which the client knew the data, if that matters.
    fn add_source(&mut self, id: Option<FindingId>, operation: &Operation) {
        let facts = self.facts;
        let relevance = match id {
            Some(StaleRead) => "its copy dates from then",
            Some(LostUpdate) => "its later write is based on this read",
            Some(DuplicateEffect) if operation.addition.is_some() => {
                "the number already included its addition"
            }
            _ => return,
        };
        let source = match id {
            Some(StaleRead) => facts.copy_source(operation),
            _ => facts.last_read(operation),
        };
        let Some(source) = source else { return };

        let name = facts.name(operation.client);
        let resource = facts.name(operation.resource);
        let verb = if source.is_write { "wrote to" } else { "read" };
        self.add(Essential, source.record, format!("{name} {verb} {resource}; {relevance}"));
    }

    /// Adds the last time that the client was denied the lock before it sent `operation`.
    fn add_ignored_denial(&mut self, operation: &Operation) {
        let facts = self.facts;
        let denial = facts.history.denials.iter().rfind(|denial| {
            denial.client == operation.client
                && denial.request == RequestKind::Acquire
                && Some(denial.record) < operation.sent_record
        });
        if let Some(denial) = denial {
            let service = describe::service(facts.run_info);
            let name = facts.name(operation.client);
            let clause = format!("{service} denied {name} the lock, but {name} continued");
            self.add(Essential, denial.record, clause);
        }
    }

    /// Adds the last restart before `operation` in which its resource forgot the fence.
    fn add_forgotten_fence(&mut self, operation: &Operation) {
        let earlier = &self.facts.trace.records[..operation.record.index()];
        let restart = earlier.iter().rfind(|record| {
            record.process == operation.resource
                && matches!(record.kind, RecordKind::Note { note: Note::FenceForgotten, .. })
        });
        if let Some(restart) = restart {
            let name = self.facts.name(operation.resource);
            self.add(Essential, restart.number, format!("{name} restarted and forgot its fence"));
        }
    }

    /// Adds an accepted operation and its effect on the fence.
    pub(super) fn add_accepted(&mut self, priority: Priority, operation: &Operation) {
        let facts = self.facts;
        let resource = operation.resource;
        let noun = facts.token_noun();
        let raised = operation.highest_after > operation.highest_before;
        let fence = match operation.token.filter(|_| raised) {
            Some(token) if facts.run_info.has_check(resource, Check::TokenEqual) => {
                format!("; from then on it accepts only {noun} {token}")
            }
            Some(token) if facts.run_info.compares_tokens(resource) => {
                format!("; from then on it rejects every {noun} below {token}")
            }
            _ => String::new(),
        };
        let request = facts.describe_request(operation);
        let token = facts.with_token(operation);
        let clause = format!("{} accepted {request}{token}{fence}", facts.name(resource));
        self.add(priority, operation.record, clause);
    }

    /// Adds the request, and what its sender believed at the time.
    fn add_request(&mut self, operation: &Operation) {
        let Some(record) = operation.sent_record else { return };
        let facts = self.facts;
        let sender = facts.name(operation.sender);
        let verb = self.sending_phrase(operation, record);
        // A Raft leader sends a write on behalf of a client.
        let is_forwarded = operation.sender != operation.client;
        let owner =
            if is_forwarded { &format!("{}'s", facts.name(operation.client)) } else { "its" };
        let noun = facts.operation_noun(operation);
        let token = facts.with_token(operation);
        self.add(Helpful, record, format!("{sender} {verb} {owner} {noun}{token}"));
    }

    /// Returns a verb phrase that ends in "sent". For a request that was sent after its lease had
    /// ended, the phrase says why the client went ahead.
    fn sending_phrase(&self, operation: &Operation, sent_record: RecordId) -> &'static str {
        let Operation { client, sender, sent_at, .. } = *operation;
        let facts = self.facts;
        let just_resumed = facts
            .pauses(sender)
            .any(|pause| pause.affects_worker() && pause.span.ends_at == sent_at);

        let grant = facts.grant(operation.grant);
        let ending = grant.and_then(|grant| grant.period_before(operation.record).ended);
        let ended_at = ending.map_or(Instant::MAX, |ending| ending.at);
        let was_sent_late = operation.late && sent_at >= ended_at;
        // The chain has already said that such a client knew, and continued.
        let knew = grant.is_some_and(|it| facts.loss_detected_before(it, sent_record).is_some());
        if !was_sent_late || knew {
            return if just_resumed { "resumed and sent" } else { "sent" };
        }

        let mut earlier = facts.notes_between(client, ended_at, sent_at);
        if earlier.any(|it| {
            it.record < sent_record && matches!(it.note, Note::Checked { holds: false, .. })
        }) {
            return "ignored its failed check and sent";
        }

        let local_pass = Note::Checked { at_service: false, holds: true };
        let mut notes = facts.notes_between(client, ended_at, sent_at);
        if notes.any(|entry| entry.record < sent_record && entry.note == local_pass) {
            return if facts.run_info.checks_clock(client) {
                "found its lease still valid by its own clock and sent"
            } else {
                "was told by its library that it still held the lease, and sent"
            };
        }

        let believed = facts.history.clients[client.index()].beliefs.iter().any(|belief| {
            Some(belief.grant) == operation.grant
                && belief.start_record < sent_record
                && belief.end_record.is_none_or(|end_record| sent_record < end_record)
        });
        match (just_resumed, believed) {
            (true, true) => "resumed, still believing it held the lease, and sent",
            (true, false) => "resumed and no longer believed it held the lease, but still sent",
            (false, true) => "still believed that it held the lease and sent",
            (false, false) => "no longer believed it held the lease, but still sent",
        }
    }

    /// Adds the resource's decision about `operation`, with its reason and any harm.
    fn add_decision(&mut self, id: Option<FindingId>, operation: &Operation) {
        let facts = self.facts;
        let name = facts.name(operation.client);
        let resource = facts.name(operation.resource);
        let request = facts.describe_request(operation);
        let accepted = format!("{resource} accepted {request}");
        let reason = facts.acceptance_reason(operation);
        let clause = match (operation.outcome, id) {
            (_, Some(StaleRead)) => {
                format!("{name} read its own copy of {resource}, which missed that write")
            }
            (_, Some(LostUpdate)) if !facts.run_info.keeps_one_value(operation.resource) => {
                format!("{accepted}, because {reason}; it was based on an outdated read")
            }
            (_, Some(LostUpdate)) => {
                format!("{accepted}, because {reason}; the update in between was lost")
            }
            (_, Some(DuplicateEffect)) => {
                // Only an idempotency key can stop a duplicate, so other checks go unmentioned.
                let checks_keys = facts.run_info.checks_keys(operation.resource);
                let reason = if checks_keys { &reason } else { "it does not detect duplicates" };
                let result = if operation.addition.is_some() {
                    "the amount was added a second time"
                } else {
                    "the same effect happened again"
                };
                format!("{accepted} too, because {reason}: {result}")
            }
            (Outcome::Accepted, _) => format!("{accepted}, because {reason}"),
            (Outcome::Rejected, _) => {
                format!("{resource} rejected {request}: {}", facts.rejection_reason(operation))
            }
            (Outcome::Deduplicated, _) => format!(
                "{resource} recognized the key of {request} and returned the original result"
            ),
        };
        self.add(Essential, operation.record, clause);
    }
}
