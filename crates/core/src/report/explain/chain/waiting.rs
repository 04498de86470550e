//! Chain links that explain why clients waited too long for the lock.

use crate::check::{FindingId, RawFinding};
use crate::report::explain::chain::Chain;
use crate::report::explain::chain::Priority::{Essential, Helpful, Optional};
use crate::report::explain::facts::{Termination, WaitCause};
use crate::sim::protocol::{Note, Payload, RequestError, RequestKind};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::Grant;
use crate::trace::{Role, describe};

/// The most holders that the chain about a wait mentions.
const MAX_HOLDERS: usize = 2;
/// The most denied `try_acquire` steps that the chain about a wait mentions.
const MAX_ATTEMPTS: usize = 2;

impl Chain<'_> {
    /// Adds what blocked the lock during a wait, who waited for it, and how the wait ended.
    pub(super) fn add_wait(&mut self, finding: &RawFinding) {
        let facts = self.facts;
        let history = facts.history;
        let range = finding.range();

        let was_held = |grant: &&Grant| grant.held.iter().any(|held| held.overlaps(range));
        for grant in history.grants.iter().filter(was_held).take(MAX_HOLDERS) {
            self.add_idle_holder(grant, range);
            if finding.id == FindingId::UnawareHolder && finding.clients.contains(grant.client) {
                self.add_unaware_holder(grant, range);
            }
            self.add_grant_end(Optional, grant, "");
        }
        if finding.id == FindingId::Unavailability
            && let WaitCause::WaiterPaused(client) = facts.wait_cause(finding)
            && let Some(pause) = facts.pause_within(client, range)
        {
            self.add_pause(Essential, pause, "");
        }
        let transaction = facts.open_transaction(range);
        if let Some(transaction) = transaction {
            let name = facts.name(transaction.owner);
            let clause = format!(
                "a lock request had to wait for {name}'s open transaction, which has no TTL"
            );
            self.add(Essential, transaction.first_blocked, clause);
        }
        if let Some(delay) = facts.lock_delay_during(facts.whole_wait(finding))
            && let Some(record) = delay.evidence.earlier
        {
            let duration = describe::duration(delay.range().duration());
            self.add(Essential, record, format!("a lock delay of {duration} started"));
        }
        self.add_wait_faults(range);

        self.add_first_waiter(range);
        // During an open transaction, the lock is blocked rather than held.
        if transaction.is_none() {
            for attempt in facts.single_attempts(range).take(MAX_ATTEMPTS) {
                let name = facts.name(attempt.from);
                let clause = format!("{name} tried to get the lock, but it was held");
                self.add(Helpful, attempt.record, clause);
            }
        }

        if let Some(next) = history.grants.iter().find(|grant| grant.at >= range.to) {
            self.add_grant(Helpful, next);
        } else if let Some(last) = facts.trace.records.last() {
            let clause = "the run ended, and nobody else had been granted the lease".to_owned();
            self.add_at(Helpful, history.end, last.number, clause);
        }
    }

    /// Adds the start of the earliest wait that overlaps `range`.
    fn add_first_waiter(&mut self, range: TimeRange) {
        let facts = self.facts;
        let waits = facts.history.clients.iter().flat_map(|client| &client.waits);
        let starts = waits.filter(|wait| wait.range.overlaps(range)).map(|wait| wait.start_record);
        if let Some(record) = starts.min() {
            let name = facts.name(facts.trace.get(record).process);
            self.add(Essential, record, format!("{name} started waiting for the lock"));
        }
    }

    /// Adds the faults and clock steps that happened before the end of a wait.
    pub(super) fn add_wait_faults(&mut self, range: TimeRange) {
        let history = self.facts.history;
        let run_info = self.facts.run_info;
        for outage in run_info.nodes().flat_map(|node| history.outages_of(node)) {
            let name = describe::process(run_info, outage.process);
            let clause = match outage.has_ended {
                true => {
                    format!("{name} went down for {}", describe::duration(outage.range.duration()))
                }
                false => format!("{name} went down for the rest of the run"),
            };
            if outage.range.from < range.to {
                let priority = if outage.range.overlaps(range) { Essential } else { Helpful };
                self.add(priority, outage.start_record, clause);
            }
        }

        for fault in history.faults.iter().take_while(|fault| fault.at < range.to) {
            // The loop above reports a node's crash, and `add_idle_holder` reports a holder's.
            let info = run_info.faults.get(usize::from(fault.fault));
            if let Some(info) = info.filter(|info| info.crashed.is_none()) {
                let clause = format!("a fault started: {}", info.description);
                self.add(Helpful, fault.start_record, clause);
            }
        }

        for step in history.clock_steps.iter().take_while(|step| step.at < range.to) {
            let is_fault = history
                .faults
                .iter()
                .any(|fault| fault.process == step.process && fault.at == step.at);
            if !is_fault && !matches!(run_info.role(step.process), Role::Resource(_)) {
                let name = describe::process(run_info, step.process);
                let by = describe::clock_step(step.by);
                self.add(Helpful, step.record, format!("{name}'s wall clock was set {by}"));
            }
        }
    }

    /// Explains why a holder could not work, and what kept its lease alive.
    fn add_idle_holder(&mut self, grant: &Grant, range: TimeRange) {
        let facts = self.facts;
        let name = facts.name(grant.client);
        self.add_grant(Essential, grant);

        let responses = facts.history.messages.iter().filter(|message| {
            matches!(message.payload, Payload::Granted { grant: id, .. } if id == grant.id)
        });
        let mut arrivals = responses.flat_map(|message| message.arrivals());
        if let Some(lost) = arrivals.find(|arrival| arrival.loss.is_some()) {
            self.add(Essential, lost.record, format!("the response to {name} was lost"));
        }
        if let Some(pause) = facts.pause_within(grant.client, range) {
            self.add_pause(Essential, pause, "");
        }

        let terminations = facts.terminations(grant.client, grant.at, range.to);
        if let Some(Termination { record, verb }) = terminations.min_by_key(|end| end.record) {
            let reason = facts.exit_reason(record);
            let reason = reason.map_or(String::new(), |reason| format!(", because {reason}"));
            self.add(Essential, record, format!("{name} {verb} with the lease still held{reason}"));
        }

        let mut renewals = grant.renewals.iter().filter(|renewal| range.contains(renewal.at));
        if let Some(first) = renewals.next() {
            let count = 1 + renewals.count();
            let times = if count == 1 { "once" } else { &format!("{count} times") };
            let clause =
                format!("{name}'s renewal thread was still running; it renewed the lease {times}");
            self.add_at(Helpful, first.at, first.record, clause);
        }
    }

    /// Explains why a holder was unaware of its lease: it gave the lease up, or its lock request
    /// timed out.
    fn add_unaware_holder(&mut self, grant: &Grant, range: TimeRange) {
        let facts = self.facts;
        let name = facts.name(grant.client);
        let beliefs = facts.history.beliefs().filter(|belief| belief.grant == grant.id);
        let timeouts = facts.notes_between(grant.client, Instant::ZERO, range.to).filter(|entry| {
            matches!(entry.note, Note::RequestFailed { request, error: RequestError::TimedOut, .. }
                if request.kind == RequestKind::Acquire)
        });
        if let Some(belief) = beliefs.max_by_key(|belief| belief.start_record) {
            self.add_belief_end(Essential, belief);
        } else if let Some(timeout) = timeouts.last() {
            let clause = format!("{name} stopped waiting for the response to its request");
            self.add(Essential, timeout.record, clause);
        }
    }
}
