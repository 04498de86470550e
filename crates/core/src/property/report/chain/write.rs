//! What led to one write (or read): granted, held up, expired unnoticed, overtaken, decided.

use crate::property::report::chain::grants::granted;
use crate::property::report::chain::loss::loss;
use crate::property::report::chain::{Chain, Weight};
use crate::property::report::facts::Facts;
use crate::property::{FindingId, Found};
use crate::protocol::{Note, Outcome, RequestKind};
use crate::resource::Check;
use crate::time::Instant;
use crate::trace::history::{Operation, RefusedRequest};
use crate::trace::words;

/// The story of one operation.
pub(crate) fn about_operation(
    facts: &Facts<'_>,
    chain: &mut Chain,
    found: Option<&Found>,
    operation: &Operation,
) {
    let grant = operation.grant.and_then(|grant| facts.grant(grant));
    if let Some(grant) = grant {
        granted(facts, chain, Weight::Needed, grant);
        if operation.late {
            loss(facts, chain, grant, operation);
        }
    }
    let id = found.map(|found| found.id);
    if let Some(id @ (FindingId::LostUpdate | FindingId::StaleRead)) = id {
        known(facts, chain, id, operation);
    }
    if id == Some(FindingId::WrittenWithoutLock) {
        unlocked(facts, chain, found, operation);
    }
    let before = match id {
        Some(
            FindingId::LostUpdate
            | FindingId::DuplicateEffect
            | FindingId::StaleRead
            | FindingId::WriteSwallowed,
        ) => {
            let record = found.and_then(|found| found.records[0]);
            record.and_then(|record| facts.history.operation(record))
        }
        _ => facts.overtaker(operation),
    };
    if let Some(before) = before {
        if let Some(theirs) = before.grant.and_then(|grant| facts.grant(grant))
            && Some(theirs.ordinal) != operation.grant
        {
            granted(facts, chain, Weight::Helpful, theirs);
            if before.late {
                loss(facts, chain, theirs, before);
            }
        }
        went_before(facts, chain, before);
    }
    sent(facts, chain, operation);
    decision(facts, chain, found, operation);
}

/// Who held the lock instead of the writer, and that the writer had been refused it.
fn unlocked(facts: &Facts<'_>, chain: &mut Chain, found: Option<&Found>, operation: &Operation) {
    let holder = found.and_then(|found| found.records[0]);
    if let Some(holder) = holder.and_then(|record| facts.history.grant_of(record)) {
        granted(facts, chain, Weight::Needed, holder);
    }
    let refusals = facts.history.refusals.iter().rev().filter(|refused| {
        refused.client == operation.client && refused.request == RequestKind::Acquire
    });
    let before = |refused: &&RefusedRequest| Some(refused.record) < operation.sent_record;
    if let Some(refused) = refusals.clone().find(before) {
        let (at, name) = (facts.run_info.time.instant(refused.at), facts.name(operation.client));
        let service = words::service(facts.run_info);
        let sentence = format!("At {at} {service} refused {name} the lock, and {name} went on.");
        chain.add(Weight::Needed, refused.at, refused.record, sentence);
    }
}

/// What the client knew: the read that its write was computed from, or what its copy dates from.
fn known(facts: &Facts<'_>, chain: &mut Chain, id: FindingId, operation: &Operation) {
    let (known, what) = match id {
        FindingId::StaleRead => (facts.copied(operation), "its copy dates from then"),
        _ => (facts.last_read(operation), "its later write is computed from that"),
    };
    let Some(known) = known else { return };
    let verb = if known.is_write { "wrote to" } else { "read" };
    let (at, name) = (facts.run_info.time.instant(known.decided), facts.name(operation.client));
    let sentence = format!("At {at} {name} {verb} {}; {what}.", facts.name(operation.resource));
    chain.add(Weight::Needed, known.decided, known.record, sentence);
}

/// The operation that was accepted before, and what it changed.
fn went_before(facts: &Facts<'_>, chain: &mut Chain, before: &Operation) {
    let resource = facts.name(before.resource);
    let raised = before.highest_after > before.highest_before;
    let fence = match before.token.filter(|_| raised) {
        Some(token) if facts.run_info.has_check(before.resource, Check::TokenEqual) => {
            format!("; from then on it accepts only token {token}")
        }
        Some(token) if facts.run_info.compares_tokens(before.resource) => {
            format!("; from then on it refuses every token below {token}")
        }
        _ => String::new(),
    };
    let sentence = format!(
        "At {} {resource} accepted {}'s {}{}{fence}.",
        facts.run_info.time.instant(before.decided),
        facts.name(before.client),
        facts.noun(before),
        facts.with_token(before),
    );
    chain.add(Weight::Needed, before.decided, before.record, sentence);
}

/// When it was sent, and what its sender believed.
fn sent(facts: &Facts<'_>, chain: &mut Chain, operation: &Operation) {
    let Some(record) = operation.sent_record else { return };
    let (name, at) = (facts.name(operation.client), operation.sent);
    let woke = facts
        .pauses(operation.client)
        .any(|pause| pause.holds_up_worker() && pause.span.ends == at);
    let beliefs = &facts.history.clients[operation.client.index()].beliefs;
    let believed = beliefs.iter().any(|belief| {
        Some(belief.grant) == operation.grant
            && belief.began < record
            && belief.ended.is_none_or(|ended| record < ended)
    });
    let over = facts.over(operation);
    let is_over = operation.late && at >= over;
    // A check that still said yes after the end says more than the belief.
    let misled = facts.notes_between(operation.client, over, at).any(|noted| {
        let misled = matches!(noted.note, Note::Checked { at_service: false, holds: true });
        noted.record < record && misled
    });
    let verb = match (is_over, misled, woke, believed) {
        (true, true, ..) => "saw on its own clock that its lease still held, and sent",
        (true, _, true, true) => "woke, still believed that it held the lease, and sent",
        (true, _, true, false) => "woke, no longer believed that it held the lease, and still sent",
        (true, _, false, true) => "still believed that it held the lease and sent",
        (true, _, false, false) => "no longer believed that it held the lease and still sent",
        (false, _, true, _) => "woke and sent",
        (false, ..) => "sent",
    };
    let sentence = format!(
        "At {} {name} {verb} its {}{}.",
        facts.run_info.time.instant(at),
        facts.noun(operation),
        facts.with_token(operation)
    );
    chain.add(Weight::Helpful, at, record, sentence);
}

/// What the resource decided.
fn decision(facts: &Facts<'_>, chain: &mut Chain, found: Option<&Found>, operation: &Operation) {
    let at = facts.run_info.time.instant(operation.decided);
    let (resource, name) = (facts.name(operation.resource), facts.name(operation.client));
    let noun = facts.noun(operation);
    let why = || facts.why_passed(operation);
    let sentence = match (operation.outcome, found.map(|found| found.id)) {
        (_, Some(FindingId::StaleRead)) => {
            format!("At {at} {name} read its own copy of {resource}, without that write.")
        }
        (Outcome::Accepted, Some(FindingId::LostUpdate)) => format!(
            "At {at} {resource} accepted {name}'s {noun}, because {}; what was written between is \
             lost.",
            why()
        ),
        (Outcome::Accepted, Some(FindingId::DuplicateEffect)) => {
            // Whoever holds the lock may write; what is missing then is no check of the token.
            let why = match facts.overtaker(operation) {
                Some(_) => why(),
                None => "it does not recognize a repetition".to_owned(),
            };
            format!(
                "At {at} {resource} accepted {name}'s {noun} too, because {why}: the same effect took \
                 place again."
            )
        }
        (Outcome::Accepted, _) => {
            format!("At {at} {resource} accepted {name}'s {noun}, because {}.", why())
        }
        (Outcome::Rejected, _) => {
            format!("At {at} {resource} refused {name}'s {noun}: {}.", facts.why_refused(operation))
        }
        (Outcome::Deduplicated, _) => format!(
            "At {at} {resource} knew the key of {name}'s {noun} already and only gave the first \
             result back."
        ),
    };
    chain.add(Weight::Needed, operation.decided, operation.record, sentence);
}

impl Facts<'_> {
    /// When the grant of an operation ended; "never" if it did not.
    fn over(&self, operation: &Operation) -> Instant {
        let grant = operation.grant.and_then(|grant| self.grant(grant));
        grant.and_then(|grant| grant.ended).map_or(Instant::MAX, |(over, _)| over)
    }
}
