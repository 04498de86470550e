//! Chain links that explain why clients waited too long for the lock.

use crate::check::{FindingId, RawFinding};
use crate::report::explain::chain::Chain;
use crate::report::explain::chain::Priority::{Essential, Helpful, Optional};
use crate::report::explain::facts::{Facts, OpenTransaction, Termination, WaitCause};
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
        let wait = finding.range();
        let transaction = self.facts.open_transaction(wait);

        self.add_holders(finding);
        self.add_paused_waiter(finding);
        if let Some(transaction) = transaction {
            self.add_open_transaction(transaction);
        }
        self.add_lock_delay(finding);
        self.add_wait_faults(wait);

        self.add_first_waiter(wait);
        // During an open transaction, the lock is blocked rather than held.
        if transaction.is_none() {
            self.add_denied_attempts(wait);
        }
        self.add_end_of_wait(wait);
    }

    /// Adds the first clients that held the lock during a wait, and why they did not use it.
    fn add_holders(&mut self, finding: &RawFinding) {
        let wait = finding.range();
        let was_held = |grant: &&Grant| grant.held.iter().any(|held| held.overlaps(wait));
        for grant in self.facts.history.grants.iter().filter(was_held).take(MAX_HOLDERS) {
            self.add_idle_holder(grant, wait);
            let is_subject = finding.clients.contains(grant.client) && grant.at <= wait.from;
            if finding.id == FindingId::UnawareHolder && is_subject {
                self.add_unaware_holder(grant, wait);
            }
            self.add_grant_end(Optional, grant);
        }
    }

    /// Adds the pause of a waiter, if that pause is why the free lock went unused.
    fn add_paused_waiter(&mut self, finding: &RawFinding) {
        if finding.id == FindingId::Unavailability
            && let WaitCause::WaiterPaused(client) = self.facts.wait_cause(finding)
            && let Some(pause) = self.facts.pause_within(client, finding.range())
        {
            self.add_pause(Essential, pause);
        }
    }

    /// Adds the first request that was blocked by another client's uncommitted lock request.
    fn add_open_transaction(&mut self, transaction: OpenTransaction) {
        let name = self.facts.name(transaction.owner);
        let clause =
            format!("a lock request had to wait for {name}'s open transaction, which has no TTL");
        self.add(Essential, transaction.first_blocked, clause);
    }

    /// Adds the start of a lock delay, in which the service keeps an expired lock unavailable.
    fn add_lock_delay(&mut self, finding: &RawFinding) {
        if let Some(delay) = self.facts.lock_delay_during(self.facts.whole_wait(finding))
            && let Some(start_record) = delay.evidence.earlier
        {
            let duration = describe::duration(delay.range().duration());
            self.add(Essential, start_record, format!("a lock delay of {duration} started"));
        }
    }

    /// Adds the first `try_acquire` steps during a wait.
    fn add_denied_attempts(&mut self, wait: TimeRange) {
        for attempt in self.facts.single_attempts(wait).take(MAX_ATTEMPTS) {
            let name = self.facts.name(attempt.from);
            let clause = format!("{name} tried to get the lock, but it was held");
            self.add(Helpful, attempt.record, clause);
        }
    }

    /// Adds the first grant after a wait, or else the end of the run.
    fn add_end_of_wait(&mut self, wait: TimeRange) {
        let history = self.facts.history;
        if let Some(next) = history.grants.iter().find(|grant| grant.at >= wait.to) {
            self.add_grant(Helpful, next);
        } else if let Some(last) = self.facts.trace.records.last()
            && history.grants.iter().all(|grant| grant.at <= wait.from)
        {
            let clause = "the run ended, and nobody else had been granted the lease".to_owned();
            self.add_at(Helpful, history.end, last.number, clause);
        }
    }

    /// Adds the moment at which the first of the clients in `wait` started waiting.
    fn add_first_waiter(&mut self, wait: TimeRange) {
        let facts = self.facts;
        let spans = facts.history.clients.iter().flat_map(|client| &client.waits);
        let starts = spans.filter(|span| span.range.overlaps(wait)).map(|span| span.start_record);
        if let Some(record) = starts.min() {
            let name = facts.name(facts.trace.get(record).process);
            self.add(Essential, record, format!("{name} started waiting for the lock"));
        }
    }

    /// Adds the outages, faults and clock steps that started before the end of a wait.
    pub(super) fn add_wait_faults(&mut self, wait: TimeRange) {
        self.add_service_outages(wait);
        self.add_faults_other_than_crashes(wait.to);
        self.add_clock_steps(wait.to);
    }

    fn add_service_outages(&mut self, wait: TimeRange) {
        let Facts { history, run_info, .. } = self.facts;
        let outages = run_info.nodes().flat_map(|node| history.outages_of(node));
        for outage in outages.filter(|outage| outage.range.from < wait.to) {
            let name = describe::process(run_info, outage.process);
            let length = if outage.has_ended {
                &describe::duration(outage.range.duration())
            } else {
                "the rest of the run"
            };
            let priority = if outage.range.overlaps(wait) { Essential } else { Helpful };
            self.add(priority, outage.start_record, format!("{name} went down for {length}"));
        }
    }

    /// Leaves crashes to [`Self::add_service_outages`] and [`Self::add_idle_holder`].
    fn add_faults_other_than_crashes(&mut self, before: Instant) {
        let Facts { history, run_info, .. } = self.facts;
        for fault in history.faults.iter().take_while(|fault| fault.at < before) {
            let info = run_info.faults.get(usize::from(fault.fault));
            if let Some(info) = info.filter(|info| info.crashed.is_none()) {
                let description = info.label.as_ref().unwrap_or(&info.description);
                let clause = format!("a fault started: {description}");
                self.add(Helpful, fault.start_record, clause);
            }
        }
    }

    /// Adds the steps of the wall clocks that can affect the lock, which excludes a resource's.
    fn add_clock_steps(&mut self, before: Instant) {
        let Facts { history, run_info, .. } = self.facts;
        for step in history.clock_steps.iter().take_while(|step| step.at < before) {
            // A step that a fault caused already has that fault's link.
            let mut faults = history.faults.iter();
            let has_link = faults.any(|fault| fault.process == step.process && fault.at == step.at);
            let is_at_resource = matches!(run_info.role(step.process), Role::Resource(_));
            if !has_link && !is_at_resource {
                let name = describe::process(run_info, step.process);
                let by = describe::clock_step(step.by);
                self.add(Helpful, step.record, format!("{name}'s wall clock jumped {by}"));
            }
        }
    }

    /// Explains why a holder could not work, and what kept its lease alive.
    fn add_idle_holder(&mut self, grant: &Grant, wait: TimeRange) {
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
        if let Some(pause) = facts.pause_within(grant.client, wait) {
            self.add_pause(Essential, pause);
        }

        let terminations = facts.terminations(grant.client, grant.at, wait.to);
        if let Some(Termination { record, verb }) = terminations.min_by_key(|end| end.record) {
            let reason = facts.exit_reason(record);
            let reason = reason.map_or(String::new(), |reason| format!(", because {reason}"));
            self.add(Essential, record, format!("{name} {verb} with the lease still held{reason}"));
        }

        let mut renewals = grant.renewals.iter().filter(|renewal| wait.contains(renewal.at));
        if let Some(first) = renewals.next() {
            let count = 1 + renewals.count();
            let times = if count == 1 { "once" } else { &format!("{count} times") };
            // A stalled server may be handling a request from before the wait.
            let request = facts.trace.originating_request(facts.trace.get(first.record));
            let clause = if request.is_some_and(|request| request.at > wait.from) {
                format!("{name}'s renewal thread was still running; it renewed the lease {times}")
            } else {
                format!("a renewal that {name} had sent earlier extended the lease")
            };
            self.add_at(Helpful, first.at, first.record, clause);
        }
    }

    /// Explains why a holder was unaware of its lease: it gave the lease up, or its lock request
    /// timed out.
    fn add_unaware_holder(&mut self, grant: &Grant, wait: TimeRange) {
        let facts = self.facts;
        let name = facts.name(grant.client);
        let beliefs = facts.history.beliefs().filter(|belief| belief.grant == grant.id);
        let timeouts = facts.notes_between(grant.client, Instant::ZERO, wait.to).filter(|entry| {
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
