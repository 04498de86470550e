//! The wording of the headline: an outcome, and at most one reason.
//!
//! A headline should fit on one line. Details belong in the chain and the notes.
//!
//! The reason given here comes from the trace alone. The search for causes may later replace it
//! with a fault or a setting, if that cause has a more telling [`Topic`]. [`Draft::ranked_as`] sets
//! the rank to beat, and nothing beats [`Topic::Flaw`].

use std::collections::BTreeMap;

use crate::check::{FindingId, RawFinding};
use crate::model::resource::Check;
use crate::report::explain::Facts;
use crate::report::explain::facts::{StepDown, WaitCause};
use crate::report::explain::missing::Stop;
use crate::report::explain::verdict::Subject;
use crate::report::{Fate, MissingWrites, Topic};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{ExitCause, MessageName, Note, Outcome, Reason, RequestKind};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::describe::{self, short_duration};
use crate::trace::history::{ClientStatus, Grant, Operation, Oversale};
use crate::trace::{RecordKind, WriteStep};

/// A headline as clauses, without capitalization or final periods.
pub(super) struct Draft {
    pub(super) outcome: String,
    /// What to report instead if a wait displaces a `reason` that completes the outcome.
    pub(super) standalone_outcome: Option<String>,
    pub(super) reason: Option<String>,
    /// How telling `reason` is. `None` lets any cause replace it.
    pub(super) reason_topic: Option<Topic>,
    /// Whether `reason` already says why the work was held up.
    pub(super) explains_wait: bool,
}

impl Draft {
    pub(super) fn new(outcome: impl Into<String>) -> Self {
        Self {
            outcome: outcome.into(),
            standalone_outcome: None,
            reason: None,
            reason_topic: None,
            explains_wait: false,
        }
    }

    pub(super) fn because(self, reason: impl Into<String>) -> Self {
        Self { reason: Some(reason.into()), ..self }
    }

    /// Keeps the reason unless a cause is more telling than `topic`.
    pub(super) const fn ranked_as(mut self, topic: Topic) -> Self {
        self.reason_topic = Some(topic);
        self
    }
}

/// Quotes a written value, shortened to fit a headline.
pub(super) fn quoted_value(value: &str) -> String {
    const MAX_WORDS: usize = 4;
    const MAX_CHARS: usize = 28;
    let mut spaces = value.chars().enumerate().filter(|(_, c)| c.is_whitespace());
    let last_word_end = spaces.nth(MAX_WORDS - 1).map(|(index, _)| index);
    let length = last_word_end.map_or(MAX_CHARS, |end| end.min(MAX_CHARS));
    describe::quoted_prefix(value, length)
}

impl Facts<'_> {
    /// Returns the headline about `subject`.
    pub(super) fn draft_headline(&self, subject: Subject<'_>, missing: &[MissingWrites]) -> Draft {
        match subject {
            Subject::Finding(finding) if finding.id == FindingId::HalfDone => {
                self.half_done_headline(finding)
            }
            Subject::Finding(finding) => match self.operation(finding.evidence.offending) {
                Some(operation) => self.operation_headline(finding, operation),
                None if let Some(raft) = self.raft() => raft.headline(finding),
                None => self.lock_headline(finding),
            },
            Subject::Write(write) if write.outcome == Outcome::Rejected => self.rejection(write),
            Subject::Write(write) => self.deduplication(write),
            Subject::Missing(writes) => self.missing_headline(writes),
            Subject::StepDown(finding, writes) => {
                let draft = self.lock_headline(finding);
                let outcome = format!("{} and {}", draft.outcome, self.omission(writes));
                Draft { outcome, explains_wait: true, ..draft }
            }
            Subject::SkippedRuns => self.skipped_runs_headline(),
            Subject::Nothing => {
                let draft = match self.raft() {
                    // The reason that a read was not stale says more than any fault.
                    Some(raft) => raft.uneventful().ranked_as(Topic::Flaw),
                    None => self.uneventful(missing),
                };
                // Reordered writes would be the subject, so any caveat is a repeated write.
                match self.caveat() {
                    Some(_) => draft.because("one value was written twice").ranked_as(Topic::Flaw),
                    None => draft,
                }
            }
        }
    }

    /// Describes a run in which every write landed in time, if a program's own decision is the news:
    /// it started over, skipped a write, or sold what was not there.
    pub(super) fn decision_headline(&self, missing: &[MissingWrites]) -> Option<Draft> {
        let history = self.history;
        if self.raft().is_some() || self.caveat().is_some() {
            return None;
        }
        if let Some(sale) = self.unchecked_sale() {
            let draft = Draft::new(sale.clause()).because("a write never checked what was left");
            return Some(draft.ranked_as(Topic::Flaw));
        }

        let landed = (!history.writes.is_empty()).then(|| self.accepted_writes(missing));
        let skip = history.first_skip();
        let skip = skip
            .map(|(client, cause)| format!("{} saw that {}", self.name(client), cause.clause()));
        let restart = self.run_info.clients().find_map(|client| self.first_restart(client));
        match restart {
            Some(restart) => {
                Some(Draft::new(restart).because(skip.or(landed)?).ranked_as(Topic::Flaw))
            }
            None => {
                Some(Draft::new(landed.as_deref().unwrap_or("nothing was written")).because(skip?))
            }
        }
    }

    /// Returns the sales that exceed a stock, if one of them has no condition.
    pub(super) fn unchecked_sale(&self) -> Option<Oversale<'_>> {
        let Self { history, run_info, .. } = self;
        let is_unchecked = |write: &&Operation| {
            write.addition.is_some_and(|addition| addition.amount < 0)
                && run_info.write_info(write.client, write.n).is_some_and(|it| !it.is_sale)
        };
        run_info.resources().find_map(|resource| {
            history.accepted_writes(resource).find(is_unchecked)?;
            history.oversale(run_info, resource, history.end)
        })
    }

    /// Says why a client first started over, if it did.
    fn first_restart(&self, client: ProcessId) -> Option<String> {
        let notes = &self.history.clients[client.index()].notes;
        let restart = notes.iter().position(|entry| entry.note == Note::ProgramRestarted)?;
        let loss =
            notes[..restart].iter().rfind(|it| matches!(it.note, Note::LossDetected { .. }))?;
        let was_holding = self.history.holder_at(loss.at).is_some_and(|it| it.client == client);
        let event =
            if was_holding { "gave up its lease" } else { "noticed that it had lost the lock" };
        Some(format!("{} {event}, and started over", self.name(client)))
    }

    /// Describes a finding about a read or write at a resource.
    fn operation_headline(&self, finding: &RawFinding, operation: &Operation) -> Draft {
        let earlier = self.operation(finding.evidence.earlier);
        // The client of the operation that this one conflicts with, unless it is the same client.
        let rival = earlier.map(|earlier| earlier.client).filter(|id| *id != operation.client);
        let client = self.name(operation.client);
        let resource = self.name(operation.resource);
        match finding.id {
            FindingId::StaleWriteAccepted => self.stale_write(operation),
            FindingId::LateWriteAccepted => {
                let sender = self.sender_name(operation);
                let draft = Draft::new(format!("{resource} accepted {sender}'s late write"));
                Draft { reason: self.not_stale_reason(operation), ..draft }
            }
            FindingId::OwnWritesReordered => {
                let effect = if self.run_info.keeps_one_value(operation.resource) {
                    "replaced"
                } else {
                    "landed after"
                };
                Draft::new(format!("{client}'s older write {effect} its newer one"))
                    .because("both came from one lease, so fencing cannot prevent that")
            }
            FindingId::WrittenWithoutLock => {
                Draft::new(format!("{resource} accepted {client}'s write without the lock"))
                    .because(format!("{client} was denied the lock, but continued"))
                    .ranked_as(Topic::Flaw)
            }
            FindingId::LostUpdate => self.lost_update_headline(operation, rival),
            FindingId::AllWritesRejected => {
                let reason = if operation.late {
                    format!(
                        "{client}'s lease ended before its {} arrived",
                        self.operation_noun(operation)
                    )
                } else {
                    self.short_rejection_reason(operation)
                };
                Draft::new("no write was accepted, even without a fault")
                    .because(reason)
                    .ranked_as(Topic::Flaw)
            }
            FindingId::DuplicateEffect if let Some(amount) = self.added_amount(operation) => {
                let is_money =
                    self.run_info.numeric(operation.resource).is_some_and(|it| it.is_money());
                let noun = match (is_money, amount.starts_with('-')) {
                    (true, false) => "deposit",
                    (true, true) => "withdrawal",
                    (false, false) => "addition",
                    (false, true) => "deduction",
                };
                let amount = amount.trim_start_matches('-');
                let draft = match rival.map(|rival| self.name(rival)) {
                    Some(rival) => Draft::new(format!("one job's {noun} was applied twice"))
                        .because(format!("the queue gave the job to both {rival} and {client}")),
                    None => Draft::new(format!("{client}'s {noun} of {amount} was applied twice"))
                        .because(format!("{client} repeated a write that had succeeded")),
                };
                draft.ranked_as(Topic::Flaw)
            }
            FindingId::DuplicateEffect => {
                let reason = match rival {
                    Some(rival) => format!("{client} redid {}'s work", self.name(rival)),
                    None => format!("{client} sent the same write again"),
                };
                Draft::new(self.duplicates(operation)).because(reason)
            }
            FindingId::StaleRead => Draft::new(format!("{client} read stale data"))
                .because("its local copy had missed a newer write"),
            FindingId::KeyCollision => {
                Draft::new(format!("{resource} mistook {client}'s write for a duplicate"))
                    .because("a different write had used the same key")
                    .ranked_as(Topic::Flaw)
            }
            _ => self.rejection(operation),
        }
    }

    /// Describes a write that overwrote the update of `rival`, or else one of its own client.
    fn lost_update_headline(&self, write: &Operation, rival: Option<ProcessId>) -> Draft {
        let client = self.name(write.client);
        let sale = self.history.oversale(self.run_info, write.resource, self.history.end);
        let sale = sale.map(|sale| sale.clause());
        let Some(rival) = rival.map(|rival| self.name(rival)) else {
            return Draft::new(sale.unwrap_or(format!("{client} overwrote its own update")))
                .because("the write was based on an older value");
        };

        // The table knows whose updates are missing in the end, so `Summary` revises this outcome.
        let draft = Draft::new(sale.unwrap_or(format!("{rival}'s update was lost")))
            .because(format!("{client} wrote without having read {rival}'s update"));
        if self.history.grants.is_empty() && self.raft().is_none() {
            return draft.because("nobody held the lock");
        }
        if self.was_retaken_after_read(write) {
            let reason = format!("a renewal took the lock again after {client} had read");
            return draft.because(reason).ranked_as(Topic::Flaw);
        }
        draft
    }

    /// Returns whether a write was sent under a grant that a renewal obtained after the last read.
    fn was_retaken_after_read(&self, write: &Operation) -> bool {
        let Some(grant) = self.grant(write.grant) else { return false };
        let request = self.trace.originating_request(self.trace.get(grant.record));
        let Some(RecordKind::Sent { label, .. }) = request.map(|it| it.kind) else { return false };
        MessageName::has_kind(label, RequestKind::Renew)
            && self.history.read_before(write).is_some_and(|read| read.record < grant.record)
    }

    /// Describes an accepted stale write. The reason says why no check stopped it.
    fn stale_write(&self, write: &Operation) -> Draft {
        let sender = self.sender_name(write);
        let resource = self.name(write.resource);
        let place = match self.run_info.resource_count() {
            1 => String::new(),
            _ => format!(" in {resource}"),
        };
        let draft = Draft::new(if self.run_info.keeps_one_value(write.resource) {
            let adjective = if write.late { "late" } else { "stale" };
            format!("{sender}'s {adjective} write overwrote newer data{place}")
        } else {
            format!("{sender}'s stale write landed{place} after a newer one")
        });

        let has_check = |check| self.run_info.has_check(write.resource, check);
        let noun = self.token_noun();
        if self.run_info.compares_tokens(write.resource) {
            if self.borrows_token(write) {
                let reason = format!("{sender} sent the newest token instead of its own");
                return draft.because(reason).ranked_as(Topic::Flaw);
            }
            draft.because(format!("its {noun} passed the check"))
        } else if has_check(Check::Version) {
            draft.because("it passed the version check")
        } else if self.grant_with_same_owner(write).is_some() {
            draft.because(format!("{sender}'s owner ID held the lock again")).ranked_as(Topic::Flaw)
        } else if has_check(Check::LockKey) {
            draft.because("it passed the lock check")
        } else if has_check(Check::External) {
            draft.because(format!("{resource} cannot check {noun}s"))
        } else if write.token.is_some() {
            // The drawing shows a pause or delay, but not that a check would have stopped the
            // write.
            draft.because(format!("nothing checked its {noun}")).ranked_as(Topic::Pause)
        } else {
            draft.because("nothing checked who held the lock")
        }
    }

    /// Names the effect of `write`, and counts the other effects that its resource repeated.
    fn duplicates(&self, write: &Operation) -> String {
        let mut repeats = BTreeMap::<&str, usize>::new();
        let findings = self.monitors.findings().iter();
        for finding in findings.filter(|finding| finding.id == FindingId::DuplicateEffect) {
            let repeat = self.operation(finding.evidence.offending);
            if let Some(repeat) = repeat.filter(|repeat| repeat.resource == write.resource) {
                *repeats.entry(&repeat.effect).or_default() += 1;
            }
        }

        let is_twice = repeats.values().all(|count| *count == 1);
        let times = if is_twice { "twice" } else { "more than once" };
        let effect = quoted_value(&write.effect);
        match repeats.len() {
            ..=1 => format!("{effect} happened {times}"),
            2 => format!("{effect} and 1 other happened {times}"),
            count => format!("{effect} and {} others happened {times}", count - 1),
        }
    }

    /// Describes the writes that the resource of `first` skipped as duplicates.
    fn deduplication(&self, first: &Operation) -> Draft {
        let resource = self.name(first.resource);
        let has_repeated = |client: &ProcessId| {
            self.history.writes.iter().any(|write| {
                write.client == *client
                    && write.resource == first.resource
                    && write.outcome == Outcome::Deduplicated
            })
        };
        let clients = self.run_info.clients().filter(has_repeated);
        let names: Vec<_> = clients.map(|client| self.name(client)).collect();
        if let [only] = names[..] {
            return Draft::new(format!("{resource} skipped {only}'s repeated write"))
                .because("it recognized the idempotency key");
        }
        Draft::new(format!("{resource} skipped repeated writes by {}", describe::clients(&names)))
            .because("it recognized the idempotency keys")
    }

    /// Describes a rejected write.
    fn rejection(&self, write: &Operation) -> Draft {
        let resource = self.name(write.resource);
        let sender = self.sender_name(write);
        let outcome = if write.is_rightful() {
            let role = if write.grant.is_some() { "the lock's holder" } else { "the leader" };
            format!("{resource} rejected a write by {sender}, {role}")
        } else {
            let adjective = if write.late { "late " } else { "" };
            format!("{resource} rejected {sender}'s {adjective}write")
        };

        let reason = if self.history.was_redone(write) && self.raft().is_none() {
            let mut earlier = self.history.writes.iter().take_while(|it| it.record < write.record);
            let is_overtaken = earlier.any(|it| {
                it.client == write.client && it.n == write.n && it.outcome == Outcome::Accepted
            });
            if is_overtaken {
                "another attempt had already succeeded".to_owned()
            } else {
                format!("{sender} tried again and succeeded")
            }
        } else {
            self.reason_not_redone(write).unwrap_or_else(|| self.short_rejection_reason(write))
        };
        Draft::new(outcome).because(reason).ranked_as(Topic::Flaw)
    }

    /// Says why a rejected write never landed, although its client is set to try again.
    fn reason_not_redone(&self, write: &Operation) -> Option<String> {
        self.run_info.write_info(write.client, write.n).filter(|it| it.is_redone_if_rejected)?;
        self.history.failed_writes().find(|failed| failed.record == write.record)?;

        let name = self.name(write.client);
        let notes = self.history.clients[write.client.index()].notes.iter();
        let mut later = notes.filter(|entry| Some(entry.record) > write.sent_record);
        later.find_map(|entry| match entry.note {
            Note::WriteNotNeeded { first, last, cause } if (first..=last).contains(&write.n) => {
                Some(format!("{name} tried again, and saw that {}", cause.clause()))
            }
            Note::RequestFailed { request, is_final: true, .. }
                if request == self.decision(write.record)?.request =>
            {
                Some(format!("{name} had stopped waiting, and never learned of it"))
            }
            _ => None,
        })
    }

    /// Like [`Self::rejection_reason`], but short enough for a headline.
    pub(super) fn short_rejection_reason(&self, write: &Operation) -> String {
        let sender = self.sender_name(write);
        let is_rightful = write.is_rightful();
        let highest = write.highest_before;
        let noun = self.token_noun();
        match (write.reason, write.token) {
            (Some(Reason::StaleToken), Some(token)) if token < highest => {
                format!("{noun} {token} is lower than {highest}")
            }
            (Some(Reason::NoToken), _) => {
                format!("the {} carried no token", self.operation_noun(write))
            }
            (Some(Reason::TokenDiffers), _) => format!("it accepts only {noun} {highest}"),
            (Some(Reason::VersionChanged), _) => match self.superseding_operation(write) {
                // The check did its job. The holder was hindered by the write that came before.
                Some(earlier) if is_rightful && earlier.late => {
                    format!("{}'s late write had changed the version", self.sender_name(earlier))
                }
                _ => "the version had changed".to_owned(),
            },
            (Some(Reason::NotTheHolder), _) if self.reuses_token(write) => {
                format!("another client had already used {noun} {highest}")
            }
            (Some(Reason::NotTheHolder), _) if is_rightful => "the lock check failed".to_owned(),
            (Some(Reason::NotTheHolder), _) => format!("{sender} was not the lock's holder"),
            _ => self.rejection_reason(write),
        }
    }

    /// Describes an overlap, a step-down or a wait for the lock.
    fn lock_headline(&self, finding: &RawFinding) -> Draft {
        let names: Vec<_> = finding.clients.iter().map(|client| self.name(client)).collect();
        let clients = describe::clients(&names);
        let duration = short_duration(finding.range().duration());
        let is_stuck = self.stuck_grant(finding).is_some();

        match finding.id {
            FindingId::Overlap => {
                let all = if names.len() == 2 { "both" } else { "each" };
                let belief = format!("{clients} {all} believed they held");
                if let Some((releaser, grant)) = self.foreign_release_before(finding) {
                    let holder = self.name(grant.client);
                    return Draft::new(format!("{} released {holder}'s lock", self.name(releaser)))
                        .because(format!("then {belief} it"))
                        .ranked_as(Topic::Flaw);
                }
                let reason = (!self.history.writes.is_empty()).then(|| "no write was late".into());
                Draft { reason, ..Draft::new(format!("{belief} the lock")) }
            }
            FindingId::NeedlessStepDown if let Some(overlap) = self.unnoticed_overlap(finding) => {
                let duration = short_duration(overlap.range().duration());
                let leaders: Vec<_> = overlap.clients.iter().map(|it| self.name(it)).collect();
                Draft::new(format!("{clients} lost its lease without noticing"))
                    .because(format!(
                        "{} led side by side for {duration}",
                        describe::clients(&leaders)
                    ))
                    .ranked_as(Topic::Flaw)
            }
            FindingId::NeedlessStepDown => self.needless_step_down(finding, &clients),
            FindingId::WorkStopped => {
                let outcome = match self.stop_verb(finding) {
                    Some(verb) => format!("{clients} {verb} with its work unfinished"),
                    None => format!("{clients} gave up: {}", self.stop_reason(finding)),
                };
                let reason = (!self.is_lone_stop(finding)).then(|| self.wait_clause(finding));
                Draft { reason, ..Draft::new(outcome) }.ranked_as(Topic::Flaw)
            }
            FindingId::OrphanedLock => {
                let verb = self.last_termination(finding);
                if is_stuck {
                    Draft::new("the lock is stuck")
                        .because(format!("{clients} {verb} while holding it, and it has no TTL"))
                        .ranked_as(Topic::Flaw)
                } else {
                    let reason = |lease| match self.prolongation(finding) {
                        Some(prolongation) => format!("{clients} {verb}, and {prolongation}"),
                        None => format!("{clients} {verb} without releasing {lease}"),
                    };
                    self.unused_lease(finding, reason).ranked_as(Topic::Pause)
                }
            }
            FindingId::StuckHolder => {
                self.unused_lease(finding, |lease| format!("{clients} held {lease} while paused"))
            }
            FindingId::UnawareHolder => {
                let unused = self.unused_period(finding);
                let idle = format!("the lock sat unused for {}", short_duration(unused.duration()));
                let client = finding.clients.iter().next();
                let end =
                    client.and_then(|it| self.terminations(it, unused.from, finding.at).next());
                let reason = match self.step_down_before(finding) {
                    _ if let Some(end) = end => {
                        format!("{clients} {} without releasing it", end.verb)
                    }
                    Some(_) => format!("{clients} stepped down but still held it"),
                    None if self.was_granted_while_paused(finding) => {
                        format!("{clients} got it while paused, and did not know")
                    }
                    None => format!("{clients} held it without knowing"),
                };
                Draft::new(if is_stuck { "the lock is stuck" } else { &idle })
                    .because(reason)
                    .ranked_as(Topic::Surprise)
            }
            FindingId::ExpiredLate => {
                let holder = self.grant(finding.grant).map(|grant| self.name(grant.client));
                let holder = holder.unwrap_or("a client");
                Draft::new(format!("{holder}'s lease outlived its TTL by {duration}"))
                    .because(format!("{clients} had to wait"))
            }
            FindingId::LockDelay => Draft::new(format!("nobody could get the lock for {duration}"))
                .because("a lock-delay follows a lease that is not released")
                .ranked_as(Topic::Flaw),
            _ => self.unavailability(finding, &clients),
        }
    }

    /// Describes a holder that lost or gave up a lease that it could have kept.
    fn needless_step_down(&self, finding: &RawFinding, clients: &str) -> Draft {
        let service = describe::service(self.run_info);
        let verb = if self.gave_up(finding) { "gave up" } else { "lost" };
        let has_carried_on =
            self.history.writes.iter().any(|write| {
                write.grant == finding.grant && write.sent_at > finding.at && !write.late
            });
        let has_stopped =
            finding.clients.iter().filter_map(|it| self.stop(it)).any(|it| it.fate.is_failure());
        Draft::new(if self.gave_up(finding) && has_carried_on && !has_stopped {
            format!("{clients} wrongly thought that it had lost its lease")
        } else {
            format!("{clients} {verb} its lease needlessly")
        })
        .because(format!("{service} was reachable before the lease ran out"))
    }

    /// Returns the client that released the lock of one party to an overlap, and that party's grant.
    pub(super) fn foreign_release_before(
        &self,
        overlap: &RawFinding,
    ) -> Option<(ProcessId, &Grant)> {
        let beliefs = self.history.beliefs().filter(|it| it.range.overlaps(overlap.range()));
        beliefs.filter_map(|belief| self.history.grant(belief.grant)).find_map(|grant| {
            let release = grant.foreign_release(self.trace)?;
            (grant.ended_at()? <= overlap.at).then_some((release.process, grant))
        })
    }

    /// Returns the time for which a holder did not know of its lease. The finding covers only the
    /// part in which somebody waited.
    fn unused_period(&self, finding: &RawFinding) -> TimeRange {
        let wait = finding.range();
        let is_own = |grant: &&Grant| finding.clients.contains(grant.client);
        let grant = self.history.grants.iter().filter(is_own).rfind(|it| it.holds_at(wait.from));
        let Some(grant) = grant else { return wait };
        let beliefs = self.history.beliefs().filter(|belief| belief.grant == grant.id);
        let last_use = beliefs.map(|belief| belief.range.to).filter(|end| *end <= wait.from).max();
        TimeRange::new(last_use.unwrap_or(grant.at), wait.to)
    }

    /// Returns the overlap that followed the end of a lease, if its holder never learned of that end.
    fn unnoticed_overlap(&self, step_down: &RawFinding) -> Option<&RawFinding> {
        let client = step_down.clients.iter().next().filter(|_| !self.gave_up(step_down))?;
        let mut notes = self.history.clients[client.index()].notes.iter();
        let has_noticed = notes.any(|it| {
            matches!(it.note, Note::LossDetected { .. } | Note::Checked { holds: false, .. })
        });
        self.overlap_of(client).filter(|overlap| !has_noticed && overlap.at >= step_down.at)
    }

    fn was_granted_while_paused(&self, finding: &RawFinding) -> bool {
        self.grant(finding.grant)
            .is_some_and(|grant| self.history.activity_at(grant.client, grant.at).pause.is_some())
    }

    /// Describes the wait for an idle holder. `reason` is given the words that refer to the
    /// holder's lease, which depend on whether the outcome has already mentioned it.
    fn unused_lease(&self, finding: &RawFinding, reason: impl Fn(&'static str) -> String) -> Draft {
        let duration = short_duration(finding.range().duration());
        let wait = self.whole_wait(finding);
        // Compare the texts, because a difference that is rounded away does not matter.
        if short_duration(wait.duration()) == duration {
            let outcome = format!("an unused lease blocked others for {duration}");
            Draft::new(outcome).because(reason("it"))
        } else {
            self.no_work(wait).because(reason("the lock"))
        }
    }

    /// Says what happened to the lock service's timer for the lease that others waited for.
    fn prolongation(&self, finding: &RawFinding) -> Option<String> {
        let grant = self.history.holder_at(finding.at)?;
        let period = TimeRange::new(grant.at, finding.range().to);
        let service = describe::service(self.run_info);
        let resets = self.trace.records.iter().filter(|record| {
            matches!(record.kind, RecordKind::Note { note: Note::TtlReset { grant: id }, .. } if id == grant.id)
                && period.contains(record.at)
        });
        let mut steps = self.history.clock_steps.iter().filter(|step| period.contains(step.at));
        let setback =
            steps.find(|step| step.process == self.run_info.service() && step.by.micros() < 0);
        match (setback, resets.count()) {
            (Some(step), _) => {
                Some(format!("{service}'s clock jumped {}", describe::clock_step(step.by)))
            }
            (None, 0) => None,
            (None, 1) => Some(format!("{service} restarted its TTL")),
            (None, 2) => Some(format!("{service} restarted its TTL twice")),
            (None, count) => Some(format!("{service} restarted its TTL {count} times")),
        }
    }

    /// Describes a period without work, and the part of it that was a lock delay.
    fn no_work(&self, wait: TimeRange) -> Draft {
        let delay = self.lock_delay_during(wait).map_or(String::new(), |delay| {
            let range = delay.range();
            let shared = range.to.min(wait.to).since(range.from.max(wait.from));
            format!(", including {} of lock delay", short_duration(shared))
        });
        Draft::new(format!("no client could work for {}{delay}", short_duration(wait.duration())))
    }

    /// Describes a wait that has no more specific finding.
    fn unavailability(&self, finding: &RawFinding, waiters: &str) -> Draft {
        let draft = self.no_work(finding.range());
        match self.wait_cause(finding) {
            WaitCause::Holder => draft.because("the lock's holder had stopped"),
            WaitCause::WaiterPaused(client) => {
                draft.because(format!("{} was paused while it waited", self.name(client)))
            }
            WaitCause::OpenTransaction(client) => {
                let owner = self.name(client);
                let reason = format!("{owner}'s uncommitted lock request blocked {waiters}");
                draft.because(reason).ranked_as(Topic::Flaw)
            }
            WaitCause::NotGranted if self.lock_delay_during(finding.range()).is_some() => {
                draft.because("the lock had not been released")
            }
            // Work may have stopped long before the lock became free.
            WaitCause::NotGranted => Draft::new(format!(
                "nobody held the lock for {}",
                short_duration(finding.range().duration())
            ))
            .because(format!("{waiters} could not get it")),
        }
    }

    /// Says in a few words how the work was held up, as the second sentence of a headline.
    pub(super) fn wait_clause(&self, finding: &RawFinding) -> String {
        if let Some(raft) = self.raft() {
            return raft.headline(finding).outcome;
        }
        match finding.id {
            FindingId::WorkStopped => match self.time_to_takeover(finding) {
                Some(gap) => format!("nobody took the lock for {}", short_duration(gap)),
                // The client may have lost the lock to another long before it stopped.
                None if self.was_succeeded(finding) => {
                    format!("nobody took over after {}", self.run_info.time.instant(finding.at))
                }
                None => "nobody took over".to_owned(),
            },
            FindingId::NeedlessStepDown | FindingId::ExpiredLate | FindingId::LockDelay => {
                self.lock_headline(finding).outcome
            }
            _ if self.stuck_grant(finding).is_some() => {
                "the lock is stuck, because it has no TTL".to_owned()
            }
            FindingId::UnawareHolder => self.lock_headline(finding).outcome,
            _ => self.no_work(self.whole_wait(finding)).outcome,
        }
    }

    /// Returns whether another client took the lock from a finding's client before the finding.
    fn was_succeeded(&self, finding: &RawFinding) -> bool {
        let earlier = self.history.grants.iter().filter(|grant| grant.at <= finding.at);
        let is_own = earlier.map(|grant| finding.clients.contains(grant.client));
        is_own.skip_while(|is_own| !is_own).any(|is_own| !is_own)
    }

    /// Like [`Self::wait_clause`], but also says who stopped, if the outcome is about another client.
    pub(super) fn wait_after(&self, finding: &RawFinding, subject: Subject<'_>) -> String {
        let wait = self.wait_clause(finding);
        let is_named =
            matches!(subject, Subject::Missing(it) if finding.clients.contains(it.client));
        match finding.clients.iter().next() {
            Some(client) if finding.id == FindingId::WorkStopped && !is_named => {
                let verb = self.stop_verb(finding).unwrap_or("stopped");
                format!("{} {verb} and {wait}", self.name(client))
            }
            _ if finding.id == FindingId::OrphanedLock
                && let Some(prolongation) = self.prolongation(finding) =>
            {
                format!("{prolongation}, and {wait}")
            }
            _ => wait,
        }
    }

    /// Describes writes that were lost or never sent.
    fn missing_headline(&self, writes: &MissingWrites) -> Draft {
        let client = writes.client;
        let stop = self.stop(client).filter(|_| writes.fate == Fate::NeverSent);
        let Some(Stop { event, detail, is_blocked, .. }) = stop else {
            return Draft::new(writes.clause()).because(&writes.reason);
        };
        if is_blocked {
            return Draft { reason: detail, explains_wait: true, ..Draft::new(event) };
        }

        let reason = detail.or_else(|| self.takeover(client, writes.at));
        Draft { reason, ..Draft::new(format!("{event} and {}", self.omission(writes))) }
    }

    /// Returns a verb phrase for a client's unsent writes: "never made its deposit".
    fn omission(&self, writes: &MissingWrites) -> String {
        let has_written = !self.handled_writes(writes.client).is_empty();
        match writes.numbers[..] {
            [n] if !has_written && self.run_info.deposit(writes.client, n).is_some() => {
                "never made its deposit".to_owned()
            }
            _ if !has_written => "never wrote".to_owned(),
            [_] => "left a write unsent".to_owned(),
            _ => format!("left {} writes unsent", writes.numbers.len()),
        }
    }

    /// Says who got the lock after `client`, if that client believed it held it until `at`.
    fn takeover(&self, client: ProcessId, at: Instant) -> Option<String> {
        let beliefs = &self.history.clients[client.index()].beliefs;
        let belief = beliefs.last().filter(|belief| belief.range.to >= at)?;
        let next = self.history.grants.get(belief.grant.index() + 1)?;
        let successor = self.name(next.client);
        Some(if next.at > at {
            format!("{successor} took over {} later", short_duration(next.at.since(at)))
        } else {
            format!("{successor} had already taken over")
        })
    }

    /// Returns the abandoned grant that made a client exit, once for each such exit.
    pub(super) fn skipped_runs(&self) -> impl Iterator<Item = &Grant> {
        self.run_info.clients().flat_map(move |client| {
            let notes = self.history.clients[client.index()].notes.iter();
            notes
                .filter(|entry| entry.note == Note::Exited { reason: ExitCause::NotGranted })
                .filter_map(move |exit| {
                    let holder = self.other_holder(client, exit.at)?;
                    self.is_abandoned(holder, exit.at).then_some(holder)
                })
        })
    }

    fn skipped_runs_headline(&self) -> Draft {
        let draft = Draft::new(match self.skipped_runs().count() {
            1 => "a run was skipped".to_owned(),
            count => format!("{count} runs were skipped"),
        });
        let Some(grant) = self.skipped_runs().min_by_key(|grant| grant.id) else { return draft };
        let name = self.name(grant.client);
        let termination = self.terminations(grant.client, grant.at, self.history.end).next();
        let verb = termination.map_or("stopped", |termination| termination.verb);
        let duration = match grant.ended_at().or(grant.expires_at) {
            Some(end) => format!("for {}", short_duration(end.since(grant.at))),
            None => "forever".to_owned(),
        };
        let reason = format!("{name} {verb}, and kept the lock {duration}");
        Draft { explains_wait: true, ..draft.because(reason) }
    }

    /// Describes a run with a lock service in which nothing went wrong.
    fn uneventful(&self, missing: &[MissingWrites]) -> Draft {
        let history = self.history;
        if let Some(write) = history.writes.iter().find(|write| write.grant.is_none()) {
            let client = self.name(write.client);
            return Draft::new(format!("{client} wrote without the lock, but did no harm"))
                .ranked_as(Topic::Flaw);
        }
        if !history.writes.is_empty() {
            let reason = match self.quiet_step_down() {
                Some(StepDown { client, .. }) => {
                    format!("{} stepped down early", self.name(client))
                }
                None => "every write came from the lock's holder".to_owned(),
            };
            return Draft::new(self.accepted_writes(missing)).because(reason);
        }

        let has_write_steps = self.run_info.programs.iter().any(|it| !it.writes.is_empty());
        if let Some(draft) = self.interrupted_work().filter(|_| !has_write_steps) {
            return draft;
        }
        let draft = match self.workers().filter(|_| !has_write_steps) {
            Some(workers) => Draft::new(workers),
            None if has_write_steps => Draft::new("nothing was written"),
            None => Draft::new("no work was done"),
        };
        let reason = match missing.iter().find(|writes| writes.fate == Fate::InFlight) {
            Some(writes) => Some(writes.clause()),
            None if history.grants.is_empty() => Some("nobody got the lock".to_owned()),
            None => self.first_early_exit(),
        };
        Draft { reason, ..draft }
    }

    /// Counts the writes of a run in which all that arrived were accepted in time.
    fn accepted_writes(&self, missing: &[MissingWrites]) -> String {
        let mut writes = Vec::new();
        for client in self.run_info.clients() {
            writes.extend(self.handled_writes(client).into_iter().map(|n| WriteStep { client, n }));
        }
        let are_deposits = writes.iter().all(|it| self.run_info.deposit(it.client, it.n).is_some());
        let noun = if are_deposits { "deposit" } else { "write" };
        let count = match writes[..] {
            [only] => return format!("{}'s {noun} landed", self.name(only.client)),
            _ if !missing.is_empty() || self.history.first_skip().is_some() => {
                describe::count(writes.len())
            }
            [_, _] => "both".to_owned(),
            _ => format!("all {}", describe::count(writes.len())),
        };
        format!("{count} {noun}s landed")
    }

    /// Describes the first holder that stopped in the middle of its work and was replaced.
    fn interrupted_work(&self) -> Option<Draft> {
        let stops = self.run_info.clients().filter_map(|client| Some((client, self.stop(client)?)));
        let interruptions =
            stops.filter(|(_, stop)| stop.fate == Fate::NeverSent && !stop.is_blocked);
        let drafts = interruptions.filter_map(|(client, stop)| {
            let takeover = self.takeover(client, self.trace.get(stop.record).at)?;
            Some((stop.record, Draft::new(stop.event).because(takeover).ranked_as(Topic::Flaw)))
        });
        drafts.min_by_key(|(record, _)| *record).map(|(_, draft)| draft)
    }

    /// Says who held the lock, in order. Returns `None` if nobody did.
    fn workers(&self) -> Option<String> {
        let mut holders = Vec::new();
        for grant in &self.history.grants {
            let knew_it = self.history.beliefs().any(|belief| belief.grant == grant.id);
            if knew_it && !holders.contains(&grant.client) {
                holders.push(grant.client);
            }
        }
        let names: Vec<_> = holders.iter().map(|client| self.name(*client)).collect();
        let last = *holders.last()?;
        let is_working = matches!(
            self.history.activity_at(last, self.history.end).status,
            ClientStatus::Step(_)
        );
        let action = if self.stop(last).is_none() { "did the work" } else { "held the lock" };
        Some(match names[..] {
            [only] if is_working => format!("{only} was still working when the run ended"),
            [only] => format!("{only} {action}"),
            _ => format!("{} {action} in turn", describe::clients(&names)),
        })
    }

    /// Returns the first early step-down in a run with a lock service and at least one write.
    pub(super) fn quiet_step_down(&self) -> Option<StepDown> {
        if self.history.writes.is_empty() {
            return None;
        }
        self.history.beliefs().find_map(|belief| self.early_step_down(belief))
    }

    /// Describes the first client that stopped early, unless it only left the work to another.
    fn first_early_exit(&self) -> Option<String> {
        let stops = self.run_info.clients().filter_map(|client| self.stop(client));
        let early = stops.filter(|stop| stop.fate == Fate::NeverSent && !stop.is_blocked);
        Some(early.min_by_key(|stop| stop.record)?.event)
    }
}
