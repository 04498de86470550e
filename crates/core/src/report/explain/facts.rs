//! Lookups and phrases shared by the report's sentences.
//!
//! These terms recur:
//!
//! - A *grant* is a lease as the lock service sees it. A *belief* is the period in which a client
//!   thinks that it holds that lease.
//! - A write is *late* if its lease had ended, and *stale* if a newer holder got there first.
//! - A resource's *fence* is the highest token that it has seen.
//! - A finding's evidence is up to two records: the `offending` event, and an `earlier` one that it
//!   conflicts with or follows from.
//!
//! Record ids increase through the trace, so comparing them orders events within one instant.

use std::cell::OnceCell;

use crate::check::{ClientSet, FindingId, Monitors, RawFinding};
use crate::model::resource::Check;
use crate::sim::id::{FencingToken, GrantId, ProcessId, RecordId};
use crate::sim::kernel::Thread;
use crate::sim::protocol::{
    BeliefEnd, Decision, ExitCause, LossSignal, Note, Outcome, Payload, Reason, RequestKind,
};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::history::{
    Belief, ClientNote, Grant, History, Message, Operation, PauseSpan, RegisterOperation,
};
use crate::trace::{MonitorConfig, PauseInfo, RecordKind, RunInfo, Trace, describe};

/// A read-only view of one run.
#[derive(Clone, Copy)]
pub(crate) struct Facts<'a> {
    pub(crate) run_info: &'a RunInfo,
    pub(crate) config: &'a MonitorConfig,
    pub(crate) trace: &'a Trace,
    pub(crate) history: &'a History,
    pub(crate) monitors: &'a Monitors,
    /// The clients that would read or write if the run went on, or `None` if that is not known.
    pub(crate) cut_off: Option<&'a [ProcessId]>,
    /// The linearizability counterexample that all stale reads share; it is expensive to find.
    pub(crate) counterexample: &'a OnceCell<Vec<RegisterOperation>>,
}

/// One pause as it happened, with its settings.
#[derive(Clone, Copy)]
pub(crate) struct Pause<'a> {
    pub(crate) info: &'a PauseInfo,
    pub(crate) span: &'a PauseSpan,
}

/// A client's decision to abandon its work and a lease that it still held.
#[derive(Clone, Copy)]
pub(crate) struct StepDown {
    pub(crate) client: ProcessId,
    pub(crate) signal: LossSignal,
}

/// A client's crash, exit or completion.
#[derive(Clone, Copy)]
pub(crate) struct Termination {
    pub(crate) record: RecordId,
    /// "crashed", "shut down", "exited" or "finished".
    pub(crate) verb: &'static str,
}

/// A lock request that its client has not committed, so that it blocks all others.
#[derive(Clone, Copy)]
pub(crate) struct OpenTransaction {
    pub(crate) owner: ProcessId,
    /// The record of the first request that had to wait for it.
    pub(crate) first_blocked: RecordId,
}

/// The cause of a long wait for the lock.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WaitCause {
    /// Another client held the lock but could not work.
    Holder,
    /// No other client held the lock, but this waiter was paused.
    WaiterPaused(ProcessId),
    /// This client had not committed its lock request, which blocked all others.
    OpenTransaction(ProcessId),
    /// The lock was free, but no waiter got it.
    NotGranted,
}

impl<'a> Facts<'a> {
    pub(crate) fn name(&self, process: ProcessId) -> &'a str {
        self.run_info.name(process)
    }

    pub(crate) fn names(&self, clients: ClientSet) -> String {
        let names: Vec<&str> = clients.iter().map(|client| self.name(client)).collect();
        describe::list(&names)
    }

    pub(crate) fn operation(&self, record: Option<RecordId>) -> Option<&'a Operation> {
        self.history.operation(record?)
    }

    pub(crate) fn grant(&self, grant: Option<GrantId>) -> Option<&'a Grant> {
        self.history.grant(grant?)
    }

    /// Returns the newer grant that the sender of a late write held when the write was handled.
    pub(crate) fn newer_grant(&self, write: &Operation) -> Option<&Grant> {
        self.history.grants.iter().find(|grant| {
            grant.client == write.client
                && Some(grant.id) > write.grant
                && grant.holds_at(write.decided_at)
        })
    }

    /// Returns the sender's newer grant, if that is what let an old write pass the `lock-key`
    /// check.
    pub(crate) fn grant_with_same_owner(&self, write: &Operation) -> Option<&Grant> {
        let has_passed = write.outcome == Outcome::Accepted
            && self.run_info.has_check(write.resource, Check::LockKey);
        self.newer_grant(write).filter(|_| has_passed && write.grant.is_some())
    }

    /// Formats an instant.
    pub(crate) fn time(&self, at: Instant) -> String {
        describe::instant(self.run_info, at)
    }

    /// Returns the noun for a fencing token: "term" in a Raft group, otherwise "token".
    pub(crate) fn token_noun(&self) -> &'static str {
        if self.run_info.group.is_some() { "term" } else { "token" }
    }

    /// Returns the name of the client that sent an operation, or of the leader that forwarded it.
    pub(crate) fn sender_name(&self, operation: &Operation) -> &'a str {
        self.name(operation.sender)
    }

    /// Names an operation: "A's write".
    pub(crate) fn describe_request(&self, operation: &Operation) -> String {
        format!("{}'s {}", self.sender_name(operation), self.operation_noun(operation))
    }

    /// Returns " with token 33", " without a token", or an empty string if tokens are not in use.
    pub(crate) fn with_token(&self, operation: &Operation) -> String {
        match operation.token {
            _ if !self.run_info.sees_tokens(operation.resource) => String::new(),
            Some(token) => format!(" with {} {token}", self.token_noun()),
            None if self.history.grants.iter().any(|grant| grant.token.is_some()) => {
                " without a token".to_owned()
            }
            None => String::new(),
        }
    }

    pub(crate) fn operation_noun(&self, operation: &Operation) -> &'static str {
        if operation.is_write { "write" } else { "read" }
    }

    /// Explains why the resource rejected an operation, as a clause that can follow "because".
    pub(crate) fn rejection_reason(&self, operation: &Operation) -> String {
        let client = self.name(operation.client);
        let highest = operation.highest_before;
        let noun = self.token_noun();
        match (operation.reason, operation.token) {
            (Some(Reason::StaleToken), Some(token)) if token < highest => {
                format!("{noun} {token} is lower than {highest}, the highest it had seen")
            }
            (Some(Reason::NoToken), _) => "it carried no token".to_owned(),
            (Some(Reason::TokenDiffers), Some(token)) => {
                format!("it accepts only the first token it saw, {highest}, and not {token}")
            }
            (Some(Reason::VersionChanged), _) => {
                format!("the version had changed since {client} last saw it")
            }
            (Some(Reason::NotTheHolder), Some(token)) if self.reuses_token(operation) => {
                format!("another client had already used token {token}")
            }
            (Some(Reason::NotTheHolder), _) => {
                let error = describe::parenthesized(self.run_info.errors.write);
                format!("{client} was not the holder of the lock{error}")
            }
            (Some(Reason::FencedOut), _) => format!("{client} had been fenced out"),
            _ => "its check failed".to_owned(),
        }
    }

    /// Returns whether an operation carries a token that is reserved for its first user.
    pub(crate) fn reuses_token(&self, operation: &Operation) -> bool {
        self.run_info.has_check(operation.resource, Check::TokenOneWriter)
            && operation.token == Some(operation.highest_before)
    }

    /// Returns whether a client sent a token other than that of its own grant.
    pub(crate) fn borrows_token(&self, operation: &Operation) -> bool {
        let grant_token = self.grant(operation.grant).and_then(|grant| grant.token);
        grant_token != operation.token && operation.sender == operation.client
    }

    /// Explains why the resource accepted an operation, as a clause that can follow "because".
    pub(crate) fn acceptance_reason(&self, operation: &Operation) -> String {
        if self.run_info.checks_keys(operation.resource) && self.is_duplicate(operation) {
            return "it no longer remembered the key".to_owned();
        }
        let checks = self.run_info.checks(operation.resource).iter();
        let reasons: Vec<_> = checks.map(|check| self.passing_reason(*check, operation)).collect();
        describe::list(&reasons)
    }

    /// Formats the amount that a write adds, or returns `None` if it is not an addition.
    pub(crate) fn added_amount(&self, write: &Operation) -> Option<String> {
        Some(self.run_info.numeric(write.resource)?.format(write.addition?.amount))
    }

    /// Explains why an operation passed one of its resource's checks.
    fn passing_reason(&self, check: Check, operation: &Operation) -> String {
        let noun = self.token_noun();
        match (check, operation.token) {
            // A token check would stop only a stale write.
            (Check::None | Check::External, _) if !operation.stale => {
                "it checks nothing".to_owned()
            }
            (Check::None, _) => format!("it does not check {noun}s"),
            (Check::External, _) => "it cannot check tokens".to_owned(),
            (Check::TokenEqual, Some(token)) => {
                format!("{noun} {token} matches the first one it saw")
            }
            (Check::Token | Check::TokenOneWriter, Some(token)) => {
                self.fence_passing_reason(operation, token)
            }
            (Check::Version, _) => {
                "the version had not changed since the writer last saw it".to_owned()
            }
            // The key is worth a mention if it can stop a repeated effect, or if another check
            // already accounts for tokens.
            (Check::IdempotencyKey, _)
                if self.run_info.checks(operation.resource).len() > 1
                    || self.run_info.has_effects(operation.resource) =>
            {
                match self.key_of(operation.record) {
                    Some(_) => "the idempotency key was new".to_owned(),
                    None => "the write had no idempotency key".to_owned(),
                }
            }
            (Check::IdempotencyKey, _) => "it checks only idempotency keys".to_owned(),
            (Check::LockKey, _) if self.run_info.checks_epoch => {
                "no successor had raised the epoch yet".to_owned()
            }
            (Check::LockKey, _) => {
                let role = if self.run_info.checks_membership {
                    "a member of the group"
                } else {
                    "the holder"
                };
                format!("{} listed the writer as {role}", describe::service(self.run_info))
            }
            _ => "its check passed".to_owned(),
        }
    }

    /// Explains why a resource that compares tokens let an operation with `token` pass.
    fn fence_passing_reason(&self, operation: &Operation, token: FencingToken) -> String {
        if self.borrows_token(operation) {
            return format!("the client sent the newest token, {token}, instead of its own");
        }
        let noun = self.token_noun();
        match self.superseding_operation(operation) {
            // The fence had been above this token, so the resource must have lost it since.
            Some(newer) if newer.highest_after > token => {
                format!("it no longer remembered {noun} {}", newer.highest_after)
            }
            Some(read) if !read.is_write && read.token > operation.token => {
                format!("{}'s read had not raised the fence", self.name(read.client))
            }
            _ => format!("{noun} {token} was not lower than any it had seen"),
        }
    }

    /// Explains why a late write is not stale, or returns `None` if it is stale.
    pub(crate) fn not_stale_reason(&self, write: &Operation) -> Option<String> {
        if write.stale {
            return None;
        }
        if let Some(read) = self.decisive_read_after(write) {
            let mut earlier = self.history.reads.iter().take_while(|it| it.record < write.record);
            let has_read =
                earlier.any(|it| it.client == read.client && it.resource == read.resource);
            let predicate = if has_read { "read again afterward" } else { "had not read yet" };
            return Some(format!("{} {predicate}", self.name(read.client)));
        }
        let follows_newer_write =
            self.superseding_operation(write).is_some_and(|newer| newer.is_write);
        let reason = if self.overtaking_write(write).is_some() {
            "only its own newer write had arrived"
        } else if !follows_newer_write {
            "no newer write had arrived yet"
        } else if self.run_info.has_effects(write.resource) {
            "that effect had not happened yet"
        } else {
            return Some(format!("{} had read the newer data first", self.name(write.client)));
        };
        Some(reason.to_owned())
    }

    /// Returns the read by a newer holder that a late write only just beat. Had the read come first,
    /// it would have raised the fence, or its client would have missed the write.
    fn decisive_read_after(&self, write: &Operation) -> Option<&'a Operation> {
        let operations = self.history.reads.iter().chain(&self.history.writes);
        let first_newer = operations
            .filter(|other| other.resource == write.resource && other.sent_record.is_some())
            .filter(|other| other.client != write.client && other.epoch() > write.epoch())
            .min_by_key(|other| other.record)?;
        let raises_fence = first_newer.highest_after > first_newer.highest_before;
        let is_built_on = self.history.writes.iter().any(|later| {
            later.client == first_newer.client
                && later.resource == write.resource
                && self.decision(later.record).is_some_and(|it| it.computed_from.is_some())
        });
        let is_later_read = !first_newer.is_write && first_newer.record > write.record;
        (is_later_read && (raises_fence || is_built_on)).then_some(first_newer)
    }

    /// Returns the write that the same client sent after `write`, if it was applied before `write`.
    pub(crate) fn overtaking_write(&self, write: &Operation) -> Option<&'a Operation> {
        let reordering = self.monitors.findings().iter().find(|finding| {
            finding.id == FindingId::OwnWritesReordered
                && finding.evidence.offending == Some(write.record)
        })?;
        self.operation(reordering.evidence.earlier)
    }

    /// Returns whether an earlier write with the same idempotency key was accepted.
    fn is_duplicate(&self, operation: &Operation) -> bool {
        let Some(key) = self.key_of(operation.record) else { return false };
        self.history.writes.iter().any(|other| {
            other.resource == operation.resource
                && other.record < operation.record
                && other.outcome == Outcome::Accepted
                && self.key_of(other.record) == Some(key)
        })
    }

    /// Returns the earlier operation that made `operation` stale or caused its rejection.
    ///
    /// For a rejection, this is the operation that set the fence or changed the version. Otherwise,
    /// it is the first operation accepted under a later grant or term.
    pub(crate) fn superseding_operation(&self, operation: &Operation) -> Option<&'a Operation> {
        let all = self.history.writes.iter().chain(&self.history.reads);
        let earlier = all.filter(|other| {
            // A read of a client's own copy sends no request.
            let reached_resource = other.sent_record.is_some();
            other.resource == operation.resource
                && other.record < operation.record
                && reached_resource
                && other.outcome == Outcome::Accepted
        });
        let fence = Some(operation.highest_before);
        match operation.reason {
            Some(Reason::StaleToken | Reason::TokenDiffers | Reason::NotTheHolder) => {
                earlier.filter(|other| other.token == fence).min_by_key(|other| other.record)
            }
            Some(Reason::VersionChanged) => earlier
                .filter(|other| other.is_write && other.client != operation.client)
                .max_by_key(|other| other.record),
            Some(Reason::NoToken | Reason::FencedOut) => None,
            None => {
                // An epoch is the ordinal of a grant, or a Raft term.
                let epoch = operation.epoch()?;
                // Prefer a write, even if a read came first.
                earlier
                    .filter(|other| other.epoch() > Some(epoch))
                    .min_by_key(|other| (!other.is_write, other.record))
            }
        }
    }

    /// Returns the pauses of a process that began during the run.
    pub(crate) fn pauses(&self, process: ProcessId) -> impl Iterator<Item = Pause<'a>> + use<'a> {
        let run_info = self.run_info;
        let info = |span: &PauseSpan| run_info.pauses.get(usize::from(span.pause));
        self.history
            .pauses_of(process)
            .filter_map(move |span| Some(Pause { info: info(span)?, span }))
    }

    /// Returns the first pause of a client's worker that overlaps `range`.
    pub(crate) fn pause_within(&self, client: ProcessId, range: TimeRange) -> Option<Pause<'a>> {
        self.pauses(client).find(|pause| pause.span.range.overlaps(range) && pause.affects_worker())
    }

    /// Determines why the clients of a finding had to wait.
    pub(crate) fn wait_cause(&self, finding: &RawFinding) -> WaitCause {
        let range = finding.range();
        let is_held = self.history.grants.iter().any(|grant| {
            let overlaps = |held: &TimeRange| held.overlaps(range);
            !finding.clients.contains(grant.client) && grant.held.iter().any(overlaps)
        });
        if is_held {
            return WaitCause::Holder;
        }
        if let Some(transaction) = self.open_transaction(range) {
            return WaitCause::OpenTransaction(transaction.owner);
        }
        let is_paused = |client: &ProcessId| self.pause_within(*client, range).is_some();
        finding
            .clients
            .iter()
            .find(is_paused)
            .map_or(WaitCause::NotGranted, WaitCause::WaiterPaused)
    }

    /// Finds the transaction that was open midway through `range`.
    pub(crate) fn open_transaction(&self, range: TimeRange) -> Option<OpenTransaction> {
        let middle = range.from + range.duration().divided_by(2);
        let mut open = None;
        for record in self.trace.records.iter().take_while(|record| record.at <= middle) {
            match record.kind {
                RecordKind::Note { note: Note::Blocked { by, .. }, .. } if open.is_none() => {
                    open = Some(OpenTransaction { owner: by, first_blocked: record.number });
                }
                RecordKind::Note { note: Note::Unblocked, .. } => open = None,
                _ => {}
            }
        }
        open
    }

    /// Returns whether a client that the finding does not name waited during the finding's range.
    pub(crate) fn others_waited(&self, finding: &RawFinding) -> bool {
        let range = finding.range();
        let others = self.run_info.clients().filter(|client| !finding.clients.contains(*client));
        let mut waits = others.flat_map(|client| &self.history.clients[client.index()].waits);
        waits.any(|wait| wait.range.overlaps(range))
            || self.single_attempts(range).any(|attempt| !finding.clients.contains(attempt.from))
    }

    /// Returns the requests that `try_acquire` steps sent during `range`.
    pub(crate) fn single_attempts(
        &self,
        range: TimeRange,
    ) -> impl Iterator<Item = &'a Message> + use<'a> {
        self.history.messages.iter().filter(move |message| {
            matches!(message.payload, Payload::Acquire { waits: false, .. })
                && message.name.kind == RequestKind::Acquire
                && range.contains(message.sent_at)
        })
    }

    /// Returns the grant behind a long wait, if that grant has no expiry and never ended.
    pub(crate) fn stuck_grant(&self, finding: &RawFinding) -> Option<&'a Grant> {
        self.history.grants.iter().rfind(|grant| {
            finding.clients.contains(grant.client)
                && grant.holds_at(finding.at)
                && grant.ended.is_none()
                && grant.expires_at.is_none()
                && self.config.ttl.is_none()
        })
    }

    /// Returns a client's notes in `from..=to`.
    pub(crate) fn notes_between(
        &self,
        client: ProcessId,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = &'a ClientNote> {
        self.history.clients[client.index()].notes_between(from, to)
    }

    /// Returns a client's notes from one instant.
    pub(crate) fn notes_at(
        &self,
        client: ProcessId,
        at: Instant,
    ) -> impl Iterator<Item = &'a ClientNote> {
        self.notes_between(client, at, at)
    }

    /// Returns whether a belief ended because the client detected a loss or exited.
    pub(crate) fn ended_by_loss_or_exit(&self, belief: &Belief) -> bool {
        belief.end_record.is_some_and(|record| match self.trace.get(record).kind {
            RecordKind::Note { note: Note::BeliefEnded { reason, .. }, .. } => {
                matches!(reason, BeliefEnd::Lost(_) | BeliefEnd::Exited)
            }
            _ => false,
        })
    }

    /// Returns the step-down that ended a belief, if the client still held its lease and had not
    /// finished its program.
    pub(crate) fn early_step_down(&self, belief: &Belief) -> Option<StepDown> {
        let end = self.trace.get(belief.end_record?);
        let RecordKind::Note {
            note: Note::BeliefEnded { reason: BeliefEnd::Lost(signal), .. },
            ..
        } = end.kind
        else {
            return None;
        };
        let mut notes = self.notes_between(belief.client, belief.range.from, end.at);
        let is_early = self.history.grant(belief.grant)?.holds_at(end.at)
            && notes.all(|entry| entry.note != Note::ProgramEnded);
        is_early.then_some(StepDown { client: belief.client, signal })
    }

    /// Returns the step-down that left a finding's client holding a lease without knowing it.
    pub(crate) fn step_down_before(&self, finding: &RawFinding) -> Option<StepDown> {
        let beliefs = self.history.beliefs().filter(|belief| {
            finding.clients.contains(belief.client)
                && belief.range.to <= finding.at
                && self.history.grant(belief.grant).is_some_and(|grant| grant.holds_at(finding.at))
        });
        self.early_step_down(beliefs.last()?)
    }

    /// Returns whether a needless step-down was the client's own decision rather than an expiry.
    pub(crate) fn gave_up(&self, finding: &RawFinding) -> bool {
        // The client records its own decision, but the lock service records an expiry.
        let recorded_by = finding.evidence.offending.map(|record| self.trace.get(record).process);
        recorded_by.is_some_and(|process| finding.clients.contains(process))
    }

    /// Returns "crashed" or "shut down" if that is how the holder in a `work-stopped` finding
    /// stopped, or `None` if it gave up.
    pub(crate) fn stop_verb(&self, finding: &RawFinding) -> Option<&'static str> {
        match self.trace.get(finding.evidence.earlier?).kind {
            RecordKind::Crashed => Some("crashed"),
            RecordKind::Note { note: Note::ShutdownStarted, .. } => Some("shut down"),
            _ => None,
        }
    }

    /// Explains why the holder in a `work-stopped` finding gave up. The earlier record of such a
    /// finding is the end of the holder's belief.
    pub(crate) fn stop_reason(&self, finding: &RawFinding) -> String {
        let Some(record) = finding.evidence.earlier else { return String::new() };
        match self.trace.get(record).kind {
            RecordKind::Note {
                note: Note::BeliefEnded { reason: BeliefEnd::Lost(LossSignal::Event), .. },
                ..
            } => "the lock service had ended its lease".to_owned(),
            _ => self.belief_end_reason(record),
        }
    }

    /// Returns the time from a `work-stopped` finding to the takeover, which is its offending
    /// record. Returns `None` if nobody took over.
    pub(crate) fn time_to_takeover(&self, finding: &RawFinding) -> Option<Duration> {
        Some(self.trace.get(finding.evidence.offending?).at.since(finding.at))
    }

    /// Returns the whole period without work that a wait belongs to. It can outlast the lease,
    /// because of a lock delay or the time between a waiter's attempts.
    pub(crate) fn whole_wait(&self, finding: &RawFinding) -> TimeRange {
        let mut periods = self.monitors.unavailable().iter().map(|interval| interval.range);
        periods.find(|period| period.contains(finding.at)).unwrap_or(finding.range())
    }

    /// Returns the lock delay that kept clients waiting during `wait`.
    pub(crate) fn lock_delay_during(&self, wait: TimeRange) -> Option<&'a RawFinding> {
        let mut findings = self.monitors.findings().iter();
        findings.find(|other| other.id == FindingId::LockDelay && other.range().overlaps(wait))
    }

    /// Explains why a client considered its lease lost, in its library's terms if there are any.
    pub(crate) fn loss_reason(&self, client: ProcessId, signal: LossSignal) -> String {
        let lease = self.run_info.leases.get(client.index());
        let is_rejected =
            |write: &Operation| write.client == client && write.outcome == Outcome::Rejected;
        match lease.and_then(|lease| lease.renew_deadline_name) {
            Some(name) if signal == LossSignal::Deadline => {
                format!("no renewal succeeded within {name}")
            }
            // The signal does not tell a read from a write.
            _ if signal == LossSignal::WriteRejected
                && !self.history.writes.iter().any(is_rejected) =>
            {
                "its read was rejected".to_owned()
            }
            _ => describe::loss_signal(signal).to_owned(),
        }
    }

    /// Explains an early exit. Returns `None` for any other record, including an `exit` step
    /// and a shutdown.
    pub(crate) fn exit_reason(&self, record: RecordId) -> Option<String> {
        let exit = self.trace.get(record);
        let RecordKind::Note { note: Note::Exited { reason }, .. } = exit.kind else { return None };
        let notes = self.history.clients[exit.process.index()].notes.iter();
        let earlier = notes.take_while(|entry| entry.record < record);
        let signals = earlier.filter_map(|entry| match entry.note {
            Note::LossDetected { signal, .. } => Some(signal),
            _ => None,
        });
        match (reason, signals.last()) {
            (ExitCause::Step | ExitCause::Shutdown, _) => None,
            (ExitCause::Loss, Some(signal)) => Some(self.loss_reason(exit.process, signal)),
            _ => Some(describe::exit_cause(reason).to_owned()),
        }
    }

    /// Describes why a belief ended with `record`.
    pub(crate) fn belief_end_reason(&self, record: RecordId) -> String {
        let end = self.trace.get(record);
        let RecordKind::Note { note: Note::BeliefEnded { reason, .. }, .. } = end.kind else {
            // A crashed client writes no note, so its belief ends with the record of the crash.
            return describe::belief_end(BeliefEnd::Crashed).to_owned();
        };
        let mut notes = self.notes_at(end.process, end.at);
        let detail = match reason {
            BeliefEnd::Lost(signal) => Some(self.loss_reason(end.process, signal)),
            BeliefEnd::Exited => notes.find_map(|entry| self.exit_reason(entry.record)),
            _ => None,
        };
        detail.unwrap_or_else(|| describe::belief_end(reason).to_owned())
    }

    /// Returns the read that a write is based on: the last to complete before the write was sent.
    pub(crate) fn last_read(&self, write: &Operation) -> Option<&'a Operation> {
        // The version that the write was computed from, if the write says so.
        let base_version = self.decision(write.record).and_then(|decision| decision.computed_from);
        let returned_base_version = |read: &Operation| {
            let version = self.decision(read.record).map(|decision| decision.version);
            base_version.is_none() || version == base_version
        };
        self.history.reads.iter().rfind(|read| {
            let was_rejected = read.reason.is_some();
            read.client == write.client
                && read.resource == write.resource
                && Some(read.record) < write.sent_record
                && !was_rejected
                && returned_base_version(read)
                && self.was_answered(read, write.sent_record)
        })
    }

    /// Returns the read or write that last updated a client's local copy.
    pub(crate) fn copy_source(&self, copy: &Operation) -> Option<&'a Operation> {
        let version = match self.trace.get(copy.record).kind {
            RecordKind::Note { note: Note::CacheRead { version, .. }, .. } => version,
            _ => return None,
        };
        let is_source = |op: &&Operation| {
            op.client == copy.client
                && op.resource == copy.resource
                && op.outcome == Outcome::Accepted
                && op.record < copy.record
                && self.decision(op.record).is_some_and(|decision| decision.version == version)
        };
        let operations = self.history.reads.iter().chain(&self.history.writes);
        operations.filter(is_source).max_by_key(|op| op.record)
    }

    /// Returns whether the response to a read arrived before the given record.
    fn was_answered(&self, read: &Operation, before: Option<RecordId>) -> bool {
        let responses = self.history.messages.iter().filter(|message| {
            message.in_reply_to.is_some() && message.in_reply_to == read.sent_record
        });
        responses
            .flat_map(|response| response.arrival)
            .any(|arrival| arrival.loss.is_none() && Some(arrival.record) < before)
    }

    /// Returns the idempotency key of the write with the given record, if it has one.
    pub(crate) fn key_of(&self, record: RecordId) -> Option<&'a str> {
        self.decision(record)?.key.map(|key| self.run_info.key(key))
    }

    pub(crate) fn decision(&self, record: RecordId) -> Option<&'a Decision> {
        match &self.trace.get(record).kind {
            RecordKind::Note { note: Note::Decided(decision), .. } => Some(decision),
            _ => None,
        }
    }

    /// Returns a client's crashes, shutdowns, exits and completions in `from..=to`.
    pub(crate) fn terminations(
        &self,
        client: ProcessId,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = Termination> {
        let outages = self
            .history
            .outages_of(client)
            .filter(move |outage| from <= outage.range.from && outage.range.from <= to)
            .map(|outage| {
                let verb = if outage.is_shutdown { "shut down" } else { "crashed" };
                Termination { record: outage.start_record, verb }
            });

        // The end of a program matters only if the lock that it leaves behind never expires.
        let has_no_ttl = self.config.ttl.is_none();
        outages.chain(self.notes_between(client, from, to).filter_map(move |entry| {
            let verb = match entry.note {
                // The outages already include shutdowns.
                Note::Exited { reason: ExitCause::Shutdown } => return None,
                Note::Exited { .. } => "exited",
                Note::ProgramEnded if has_no_ttl => "finished",
                _ => return None,
            };
            Some(Termination { record: entry.record, verb })
        }))
    }

    /// Returns the verb for how a finding's client last terminated, such as "crashed".
    pub(crate) fn last_termination(&self, finding: &RawFinding) -> &'static str {
        let client = finding.clients.iter().next();
        let last = client.and_then(|client| {
            let terminations = self.terminations(client, Instant::ZERO, finding.at);
            terminations.max_by_key(|termination| termination.record)
        });
        last.map_or("finished", |termination| termination.verb)
    }
}

impl Pause<'_> {
    /// Returns whether the worker is completely stopped at `at`.
    pub(crate) fn stops_worker_at(&self, at: Instant) -> bool {
        let is_throttled = self.info.slices.is_some();
        self.span.range.contains(at) && self.affects_worker() && !is_throttled
    }

    /// Returns whether the pause stops or throttles the worker, the thread that runs the client's
    /// program. Other pauses affect only the thread that renews the lease.
    pub(crate) fn affects_worker(&self) -> bool {
        self.info.scope != Thread::Renewer
    }
}
