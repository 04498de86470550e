//! Links about one read or write at a resource, under a lock or through a Raft leader.

use crate::property::FindingId::{self, DuplicateEffect, LostUpdate, StaleRead, WriteSwallowed};
use crate::property::Found;
use crate::property::explain::chain::Chain;
use crate::property::explain::chain::Weight::{self, Helpful, Needed};
use crate::protocol::{Note, Outcome, RequestKind};
use crate::resource::Check;
use crate::time::Instant;
use crate::trace::describe;
use crate::trace::history::Operation;

impl Chain<'_> {
    pub(super) fn operation(&mut self, found: Option<&Found>, operation: &Operation) {
        let (facts, id) = (self.facts, found.map(|found| found.id));
        let evidence = found.and_then(|found| found.records[0]);
        let (name, resource) = (facts.name(operation.client), facts.name(operation.resource));
        self.lease_of(Needed, operation);
        let (source, role) = match id {
            Some(StaleRead) => (facts.copied(operation), "its copy dates from then"),
            Some(LostUpdate) => {
                (facts.last_read(operation), "its later write is computed from that")
            }
            _ => (None, ""),
        };
        if let Some(source) = source {
            let verb = if source.is_write { "wrote to" } else { "read" };
            self.add(Needed, source.record, format!("{name} {verb} {resource}; {role}"));
        }
        if id == Some(FindingId::WrittenWithoutLock) {
            if let Some(holder) = evidence.and_then(|record| facts.history.grant_of(record)) {
                self.granted(Needed, holder);
            }
            let denial = facts.history.refusals.iter().rfind(|denial| {
                (denial.client, denial.request) == (operation.client, RequestKind::Acquire)
                    && Some(denial.record) < operation.sent_record
            });
            if let Some(denial) = denial {
                let service = describe::service(facts.run_info);
                let clause = format!("{service} refused {name} the lock, and {name} went on");
                self.add(Needed, denial.record, clause);
            }
        }
        let earlier = match id {
            Some(LostUpdate | DuplicateEffect | StaleRead | WriteSwallowed) => {
                facts.operation(evidence)
            }
            _ => facts.overtaker(operation),
        };
        if let Some(earlier) = earlier {
            if earlier.grant != operation.grant {
                self.lease_of(Helpful, earlier);
            }
            self.accepted(Needed, earlier);
        }
        self.sent(operation);
        self.decided(id, operation);
    }

    /// Adds an accepted operation and its effect on the fence.
    pub(super) fn accepted(&mut self, weight: Weight, operation: &Operation) {
        let (facts, resource, noun) = (self.facts, operation.resource, self.facts.token_noun());
        let raised = operation.highest_after > operation.highest_before;
        let fence = match operation.token.filter(|_| raised) {
            Some(token) if facts.run_info.has_check(resource, Check::TokenEqual) => {
                format!("; from then on it accepts only {noun} {token}")
            }
            Some(token) if facts.run_info.compares_tokens(resource) => {
                format!("; from then on it refuses every {noun} below {token}")
            }
            _ => String::new(),
        };
        let (request, token) = (facts.request(operation), facts.with_token(operation));
        let clause = format!("{} accepted {request}{token}{fence}", facts.name(resource));
        self.add(weight, operation.record, clause);
    }

    /// Adds the request, and what its sender believed at the time.
    fn sent(&mut self, operation: &Operation) {
        let Operation { client, sender, sent, .. } = *operation;
        let (facts, Some(record)) = (self.facts, operation.sent_record) else { return };
        let woke =
            facts.pauses(sender).any(|pause| pause.holds_up_worker() && pause.span.ends == sent);
        let believed = facts.history.clients[client.index()].beliefs.iter().any(|belief| {
            Some(belief.grant) == operation.grant
                && belief.began < record
                && belief.ended.is_none_or(|ended| record < ended)
        });
        let ended = facts.grant(operation.grant).and_then(|grant| grant.ended);
        let over = ended.map_or(Instant::MAX, |(over, _)| over);
        let misled = facts.notes_between(client, over, sent).any(|noted| {
            noted.record < record && noted.note == Note::Checked { at_service: false, holds: true }
        });
        let verb = match (operation.late && sent >= over, woke, believed) {
            (true, ..) if misled => "saw on its own clock that its lease still held, and sent",
            (true, true, true) => "woke, still believed that it held the lease, and sent",
            (true, true, false) => {
                "woke, no longer believed that it held the lease, and still sent"
            }
            (true, false, true) => "still believed that it held the lease and sent",
            (true, false, false) => "no longer believed that it held the lease and still sent",
            (false, true, _) => "woke and sent",
            (false, ..) => "sent",
        };
        let owner = if sender == client { "its" } else { &format!("{}'s", facts.name(client)) };
        let (noun, token) = (facts.noun(operation), facts.with_token(operation));
        self.add(Helpful, record, format!("{} {verb} {owner} {noun}{token}", facts.name(sender)));
    }

    fn decided(&mut self, id: Option<FindingId>, operation: &Operation) {
        let (facts, name) = (self.facts, self.facts.name(operation.client));
        let (resource, request) = (facts.name(operation.resource), facts.request(operation));
        let (accepted, why) =
            (format!("{resource} accepted {request}"), facts.why_passed(operation));
        let clause = match (operation.outcome, id) {
            (_, Some(StaleRead)) => {
                format!("{name} read its own copy of {resource}, without that write")
            }
            (_, Some(LostUpdate)) => {
                format!("{accepted}, because {why}; what was written between is lost")
            }
            (_, Some(DuplicateEffect)) => {
                // A token check would not have stopped the current holder.
                let is_stale = facts.overtaker(operation).is_some();
                let why = if is_stale { &why } else { "it does not recognize a repetition" };
                format!("{accepted} too, because {why}: the same effect took place again")
            }
            (Outcome::Accepted, _) => format!("{accepted}, because {why}"),
            (Outcome::Rejected, _) => {
                format!("{resource} refused {request}: {}", facts.why_refused(operation))
            }
            (Outcome::Deduplicated, _) => format!(
                "{resource} knew the key of {request} already and only gave the first result back"
            ),
        };
        self.add(Needed, operation.record, clause);
    }
}
