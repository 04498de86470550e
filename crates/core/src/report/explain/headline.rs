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
use crate::report::Topic;
use crate::report::explain::Facts;
use crate::report::explain::facts::{StepDown, WaitCause};
use crate::report::explain::verdict::Subject;
use crate::sim::id::ProcessId;
use crate::sim::protocol::{ExitCause, Note, Outcome, Reason};
use crate::sim::time::TimeRange;
use crate::trace::describe::{self, short_duration};
use crate::trace::history::Operation;

/// A headline as clauses, without capitalization or final periods.
pub(super) struct Draft {
    pub(super) outcome: String,
    pub(super) reason: Option<String>,
    /// How telling `reason` is. `None` lets any cause replace it.
    pub(super) reason_topic: Option<Topic>,
}

impl Draft {
    pub(super) fn new(outcome: impl Into<String>) -> Self {
        Self { outcome: outcome.into(), reason: None, reason_topic: None }
    }

    pub(super) fn because(self, reason: impl Into<String>) -> Self {
        Self { reason: Some(reason.into()), ..self }
    }

    /// Keeps the reason unless a cause is more telling than `topic`.
    const fn ranked_as(mut self, topic: Topic) -> Self {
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
    pub(super) fn draft_headline(&self, subject: Subject<'_>) -> Draft {
        match subject {
            Subject::Finding(finding) => match self.operation(finding.evidence.offending) {
                Some(operation) => self.operation_headline(finding, operation),
                None if let Some(raft) = self.raft() => raft.headline(finding),
                None => self.lock_headline(finding),
            },
            Subject::Write(write) if write.outcome == Outcome::Rejected => self.rejection(write),
            Subject::Write(write) => {
                let resource = self.name(write.resource);
                let client = self.name(write.client);
                Draft::new(format!("{resource} ignored {client}'s repeated write"))
                    .because("it recognized the idempotency key")
            }
            Subject::Nothing => {
                let draft = self.raft().map_or_else(|| self.uneventful(), |raft| raft.uneventful());
                match self.caveat().map(|finding| finding.id) {
                    Some(FindingId::RepeatedWrite) => draft.because("one value was written twice"),
                    Some(_) => draft.because("one client's writes arrived out of order"),
                    None => draft,
                }
            }
        }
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
                Draft { reason: self.not_stale_reason(operation).map(str::to_owned), ..draft }
            }
            FindingId::WrittenWithoutLock => {
                Draft::new(format!("{resource} accepted {client}'s write without the lock"))
                    .because(format!("{client} was denied the lock, but continued"))
                    .ranked_as(Topic::Flaw)
            }
            FindingId::LostUpdate => match rival.map(|rival| self.name(rival)) {
                Some(rival) => Draft::new(format!("{rival}'s update was lost"))
                    .because(format!("{client} overwrote it without having read it")),
                None => Draft::new(format!("{client} overwrote its own update"))
                    .because("the write was based on an older value"),
            },
            FindingId::DuplicateEffect if let Some(amount) = self.added_amount(operation) => {
                Draft::new(format!("{client}'s addition of {amount} was applied twice"))
                    .because(format!("{client} repeated a write that had succeeded"))
                    .ranked_as(Topic::Flaw)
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

    /// Describes a rejected write. Its reasons are shorter than those of
    /// [`Self::rejection_reason`].
    fn rejection(&self, write: &Operation) -> Draft {
        let resource = self.name(write.resource);
        let sender = self.sender_name(write);
        // The sender still had its grant or its term.
        let is_rightful = write.epoch().is_some() && !write.late;
        let outcome = if is_rightful {
            let role = if write.grant.is_some() { "the lock's holder" } else { "the leader" };
            format!("{resource} rejected a write by {sender}, {role}")
        } else {
            let adjective = if write.late { "late " } else { "" };
            format!("{resource} rejected {sender}'s {adjective}write")
        };

        let highest = write.highest_before;
        let noun = self.token_noun();
        let reason = match (write.reason, write.token) {
            (Some(Reason::StaleToken), Some(token)) if token < highest => {
                format!("{noun} {token} is lower than {highest}")
            }
            (Some(Reason::NoToken), _) => "the write carried no token".to_owned(),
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
        };
        Draft::new(outcome).because(reason).ranked_as(Topic::Flaw)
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
                Draft::new(format!("{clients} {all} believed they held the lock"))
                    .because("no write was late")
            }
            FindingId::NeedlessStepDown => {
                let service = describe::service(self.run_info);
                let verb = if self.gave_up(finding) { "gave up" } else { "lost" };
                Draft::new(format!("{clients} {verb} its lease needlessly"))
                    .because(format!("{service} was reachable before the lease ran out"))
            }
            FindingId::WorkStopped => {
                let reason = match self.time_to_takeover(finding) {
                    Some(gap) => format!("nobody took the lock for {}", short_duration(gap)),
                    None => "nobody took over".to_owned(),
                };
                Draft::new(format!("{clients} gave up: {}", self.stop_reason(finding)))
                    .because(reason)
                    .ranked_as(Topic::Flaw)
            }
            FindingId::OrphanedLock => {
                let verb = self.last_termination(finding);
                if is_stuck {
                    Draft::new("the lock is stuck")
                        .because(format!("{clients} {verb} while holding it, and it has no TTL"))
                        .ranked_as(Topic::Flaw)
                } else {
                    let reason = |lease| format!("{clients} {verb} without releasing {lease}");
                    self.unused_lease(finding, reason).ranked_as(Topic::Pause)
                }
            }
            FindingId::StuckHolder => {
                self.unused_lease(finding, |lease| format!("{clients} held {lease} while paused"))
            }
            FindingId::UnawareHolder => {
                let idle = format!("the lock sat unused for {duration}");
                let reason = match self.step_down_before(finding) {
                    Some(_) => format!("{clients} stepped down but still held it"),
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
            WaitCause::NotGranted => draft.because(format!("{waiters} could not get the lock")),
        }
    }

    /// Describes a run with a lock service in which nothing went wrong.
    fn uneventful(&self) -> Draft {
        let history = self.history;
        if let Some(write) = history.writes.iter().find(|write| write.grant.is_none()) {
            let client = self.name(write.client);
            return Draft::new(format!("{client} wrote without the lock, but did no harm"));
        }
        if !history.writes.is_empty() {
            let draft = Draft::new("every write came from the lock's holder");
            return match self.quiet_step_down() {
                Some(StepDown { client, .. }) => {
                    draft.because(format!("{} stepped down early", self.name(client)))
                }
                None => draft,
            };
        }

        let draft = Draft::new("nothing was written");
        if history.grants.is_empty() {
            return draft.because("nobody got the lock");
        }
        let has_writes = self.run_info.steps.iter().flatten().any(|step| step.kind == "write");
        match self.first_early_exit() {
            Some(exit) => draft.because(exit),
            None if has_writes => draft,
            None => draft.because("no client has a write step"),
        }
    }

    /// Returns the first early step-down in a run with a lock service and at least one write.
    pub(super) fn quiet_step_down(&self) -> Option<StepDown> {
        if self.history.writes.is_empty() {
            return None;
        }
        self.history.beliefs().find_map(|belief| self.early_step_down(belief))
    }

    /// Describes the first client that exited early, such as after a failed check.
    fn first_early_exit(&self) -> Option<String> {
        let exits = |client: ProcessId| {
            let notes = self.history.clients[client.index()].notes.iter();
            notes.filter_map(move |entry| match entry.note {
                Note::Exited { reason } if reason != ExitCause::Step => Some(entry.record),
                _ => None,
            })
        };
        let record = self.run_info.clients().flat_map(exits).min()?;
        let client = self.name(self.trace.get(record).process);
        Some(match self.exit_reason(record) {
            Some(reason) => format!("{client} exited because {reason}"),
            None => format!("{client} was shut down"),
        })
    }
}
