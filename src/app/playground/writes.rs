//! The list of writes below the timeline.

use leaseline::sim::protocol::{MessageName, Outcome, RequestKind};
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::Instant;
use leaseline::trace::describe::typeset;
use leaseline::trace::history::{Message, Operation};
use leaseline::{Fate, FindingId, MissingWrites, Run};
use leaseline_draw::view::Sign;
use std::collections::BTreeSet;

/// What became of one delivery of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct WriteEntry {
    /// The client's request.
    pub message: MessageName,
    /// The write's mark in the drawing, or `None` if nothing decided about the write.
    pub sign: Option<Sign>,
    /// The outcome in a few words, such as "Accepted, but stale".
    pub outcome: String,
    /// The writer and its token, such as "A, token 33".
    pub sender: String,
    /// The time of the decision, or else of sending, or else that at which the client stopped.
    pub at: Instant,
    /// The reason that the write was not sent, if it was not.
    pub unsent_reason: Option<String>,
}

impl WriteEntry {
    /// Returns the order in which writes are kept when a list is folded: harm first, and plain
    /// successes last.
    pub(crate) const fn rank(&self) -> u8 {
        match self.sign {
            Some(Sign::Harmful) => 0,
            Some(Sign::Accepted) => 2,
            _ => 1,
        }
    }
}

/// Lists a run's writes in chronological order.
pub(crate) fn write_entries(run: &Run) -> Vec<WriteEntry> {
    let history = &run.report.history;
    let mut entries: Vec<_> =
        history.writes.iter().filter_map(|write| decided(run, write)).collect();

    // Add the writes that no resource decided: those to a Raft group, and those that never arrived.
    let requests = history.messages.iter().filter(|message| {
        let name = message.name;
        let is_from_client = message.from == name.client;
        name.kind == RequestKind::Write && !name.reply && is_from_client
    });
    // A label is a message's name, packed into one number.
    let mut listed = BTreeSet::new();
    listed.extend(entries.iter().map(|entry| entry.message.label()));
    for request in requests {
        if !listed.contains(&request.name.label())
            && let Some(entry) = committed(run, request).or_else(|| undecided(run, request))
        {
            listed.insert(entry.message.label());
            entries.push(entry);
        }
    }
    entries.extend(run.report.missing_writes.iter().filter_map(unsent));
    entries.sort_compact_by_key(|entry| entry.at);
    entries
}

/// Describes a client's writes that were not sent. Returns `None` for writes that were.
fn unsent(writes: &MissingWrites) -> Option<WriteEntry> {
    if matches!(writes.fate, Fate::Lost | Fate::InFlight) {
        return None;
    }
    Some(WriteEntry {
        message: MessageName::new(writes.client, RequestKind::Write, *writes.numbers.first()?),
        sign: None,
        outcome: writes.fate.title().to_owned(),
        sender: typeset(&writes.subject),
        at: writes.at,
        unsent_reason: Some(typeset(&writes.reason)),
    })
}

/// Describes a write that reached a resource. Returns `None` if no message carried it.
fn decided(run: &Run, write: &Operation) -> Option<WriteEntry> {
    let info = &run.plan.run_info;
    let sign = Sign::from_operation(&run.report, write);
    let harm = run.report.harm(write.record).map(|harm| harm.cost.as_str());
    let is_reordered = run.report.findings.iter().any(|finding| {
        finding.id == FindingId::OwnWritesReordered && finding.records.last() == Some(&write.record)
    });
    // The timing is "late" or "stale", or `None` for a write within its lease.
    let outcome = match (write.outcome, write.timing(), harm) {
        (Outcome::Accepted, _, None) if is_reordered => "Accepted out of order".to_owned(),
        (Outcome::Accepted, Some(timing), _) => format!("Accepted, but {timing}"),
        (Outcome::Accepted, None, Some(cost)) => format!("Accepted: {cost}"),
        (Outcome::Accepted, None, None) => "Accepted".to_owned(),
        (Outcome::Rejected, Some(timing), _) => format!("Rejected, {timing}"),
        (Outcome::Rejected, None, _) => "Rejected".to_owned(),
        (Outcome::Deduplicated, ..) if run.report.is_key_collision(write.record) => {
            "Mistaken for a repeat".to_owned()
        }
        (Outcome::Deduplicated, ..) => "Skipped as a repeat".to_owned(),
    };
    let mut sender = info.name(write.client).to_owned();
    if let Some(token) = write.token.filter(|_| info.sees_tokens(write.resource)) {
        let noun = if info.group.is_some() { "term" } else { "token" };
        sender += &format!(", {noun} {token}");
    }
    if info.resources().count() > 1 {
        sender += &format!(", to {}", info.name(write.resource));
    }
    let message = run.report.history.message(write.sent_record?)?.name;
    Some(WriteEntry {
        message,
        sign: Some(sign),
        outcome,
        sender,
        at: write.decided_at,
        unsent_reason: None,
    })
}

/// Describes a write that a Raft group confirmed. Returns `None` for any other request.
fn committed(run: &Run, request: &Message) -> Option<WriteEntry> {
    let operations = &run.report.history.group.as_ref()?.operations;
    // The operations are in the order in which they were sent.
    let index = operations.binary_search_by_key(&request.record, |op| op.sent_record).ok()?;
    let write = &operations[index];
    let harm = run.report.harm(write.sent_record);
    Some(WriteEntry {
        message: request.name,
        sign: Some(if harm.is_some() { Sign::Harmful } else { Sign::Accepted }),
        outcome: harm.map_or("Accepted".to_owned(), |harm| format!("Accepted: {}", harm.cost)),
        sender: run.plan.run_info.name(write.client).to_owned(),
        at: write.completed_at?,
        unsent_reason: None,
    })
}

/// Describes a write that was lost, is still in flight, or never got a response.
fn undecided(run: &Run, request: &Message) -> Option<WriteEntry> {
    let outcome = match request.arrival {
        None => Fate::InFlight.title(),
        Some(arrival) if arrival.loss.is_some() => Fate::Lost.title(),
        // A client of a Raft group retries until a replica answers, which makes one write.
        Some(_) if request.name.attempt > 1 => return None,
        Some(_) => "No response",
    };
    let sender = run.plan.run_info.name(request.from).to_owned();
    Some(WriteEntry {
        message: request.name,
        sign: None,
        outcome: outcome.to_owned(),
        sender,
        at: request.sent_at,
        unsent_reason: None,
    })
}
