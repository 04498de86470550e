//! Selects the event that explains the verdict, and tells its story.
//!
//! The verdict decides what that event can be: a *harm* in a violated run, a *hindrance* (something
//! that kept a client from working) in a degraded run, and a close call in a safe run.

use crate::check::{FindingId, RawFinding, Severity, Verdict};
use crate::report::explain::findings::FindingFormatter;
use crate::report::explain::{Facts, chain};
use crate::report::{ChainLink, Headline, Problem, Topic};
use crate::sim::protocol::Outcome;
use crate::trace::describe;
use crate::trace::history::Operation;

/// The event that the headline and the causal chain explain.
#[derive(Clone, Copy)]
pub(crate) enum Subject<'a> {
    Finding(&'a RawFinding),
    /// A rejected or deduplicated write, if nothing worse happened.
    Write(&'a Operation),
    /// An uneventful run.
    Nothing,
}

/// The parts of a report that explain its verdict.
pub(crate) struct Explanation {
    pub(crate) headline: Headline,
    pub(crate) chain: Vec<ChainLink>,
    pub(crate) notes: Vec<String>,
    /// The harm or hindrance that the headline describes, or else an overlap.
    pub(crate) problem: Option<Problem>,
}

impl Facts<'_> {
    /// Returns the headline, the chain and the notes.
    pub(crate) fn explain_verdict(&self) -> Explanation {
        let subject = self.select_subject();
        let draft = self.draft_headline(subject);
        let problem = match subject {
            Subject::Finding(finding) if finding.id.severity() != Severity::Remark => {
                Some(Problem { finding: *finding, reason_topic: draft.reason_topic })
            }
            _ => self.overlap_problem(subject),
        };
        let sentence = |clause: &String| describe::sentence(self.run_info, clause);
        Explanation {
            headline: Headline {
                outcome: sentence(&draft.outcome),
                reason: draft.reason.as_ref().map(sentence),
            },
            chain: chain::explain(*self, subject),
            notes: self.notes(subject).iter().map(sentence).collect(),
            problem,
        }
    }

    /// Returns the first overlap. Its cause can be the reason only in a headline about the overlap.
    fn overlap_problem(&self, subject: Subject<'_>) -> Option<Problem> {
        let finding = *self.monitors.findings().iter().find(|raw| raw.id == FindingId::Overlap)?;
        let is_subject = matches!(subject, Subject::Finding(raw) if raw.id == FindingId::Overlap);
        // No topic outranks a flaw, so no cause replaces the reason of another headline.
        Some(Problem { finding, reason_topic: (!is_subject).then_some(Topic::Flaw) })
    }

    /// Returns clauses for what neither the headline nor the chain is sure to say.
    fn notes(&self, subject: Subject<'_>) -> Vec<String> {
        let formatter = FindingFormatter { facts: *self, with_times: false };
        let findings = self.monitors.findings();
        let mut notes = Vec::new();
        match subject {
            Subject::Finding(finding) => {
                // The chain about an operation ends with the decision and its reason.
                let is_told = self.operation(finding.evidence.offending).is_some()
                    && finding.id != FindingId::KeyCollision;
                if !is_told {
                    notes.push(formatter.clause(finding));
                }
                let count = findings.iter().filter(|other| other.id == finding.id).count();
                if count > 1 {
                    notes.push(format!("in all, {count} {}", plural(finding.id)));
                }
            }
            Subject::Write(_) => {}
            Subject::Nothing => notes.extend(self.quiet_step_down().map(|step_down| {
                let name = self.name(step_down.client);
                let reason = self.loss_reason(step_down.client, step_down.signal);
                format!("{name} stepped down because {reason}")
            })),
        }
        notes.extend(match self.monitors.verdict() {
            Verdict::Safe => self.caveat().map(|finding| formatter.clause(finding)),
            Verdict::Degraded => self.late_write_note(&formatter),
            Verdict::Violated => None,
        });
        notes
    }

    /// Says what became of a late write in a run whose headline is about a hindrance.
    fn late_write_note(&self, formatter: &FindingFormatter<'_>) -> Option<String> {
        let mut writes = self.history.writes.iter();
        if let Some(write) = writes.find(|write| write.late && write.outcome == Outcome::Rejected) {
            let resource = self.name(write.resource);
            let sender = self.sender_name(write);
            return Some(format!("{resource} rejected {sender}'s late write, so it did no harm"));
        }
        let mut findings = self.monitors.findings().iter();
        let accepted = findings.find(|finding| finding.id == FindingId::LateWriteAccepted)?;
        Some(formatter.clause(accepted))
    }

    /// Returns a finding that may be harmful, depending on what the writes mean.
    pub(super) fn caveat(&self) -> Option<&RawFinding> {
        let caveats = [FindingId::RepeatedWrite, FindingId::OwnWritesReordered];
        self.monitors.findings().iter().find(|finding| caveats.contains(&finding.id))
    }
}

/// Returns the words that follow the number of findings of one kind.
const fn plural(id: FindingId) -> &'static str {
    match id {
        FindingId::Overlap => "overlaps occurred",
        FindingId::StaleWriteAccepted => "stale writes were accepted",
        FindingId::StaleWriteRejected => "stale writes were rejected",
        FindingId::LateWriteAccepted => "late writes were accepted",
        FindingId::WrittenWithoutLock => "writes were made without the lock",
        FindingId::LostUpdate => "updates were lost",
        FindingId::DuplicateEffect => "writes repeated an effect",
        FindingId::StaleRead => "reads were stale",
        FindingId::KeyCollision => "writes were mistaken for duplicates",
        FindingId::ValidWriteRejected => "rightful writes were rejected",
        FindingId::NeedlessStepDown => "leases ended needlessly",
        FindingId::WorkStopped => "such stops occurred",
        _ => "such waits occurred",
    }
}

impl<'a> Facts<'a> {
    /// Selects the earliest event of the most serious kind.
    fn select_subject(&self) -> Subject<'a> {
        let subject = match self.monitors.verdict() {
            Verdict::Violated => self.main_harm().map(Subject::Finding),
            Verdict::Degraded => self.main_hindrance().map(Subject::Finding),
            Verdict::Safe => self.main_close_call(),
        };
        subject.unwrap_or(Subject::Nothing)
    }

    /// Returns the first finding of the first kind in `ids` that occurs in the run.
    fn first_finding(&self, ids: &[FindingId]) -> Option<&'a RawFinding> {
        let findings = self.monitors.findings();
        ids.iter().find_map(|id| findings.iter().find(|finding| finding.id == *id))
    }

    /// Returns the harm that the headline describes.
    fn main_harm(&self) -> Option<&'a RawFinding> {
        let findings = self.monitors.findings();
        let harms = || findings.iter().filter(|harm| harm.id.severity() == Severity::Harm);

        // Pick the first kind of harm in the order of `FindingId`. Within that kind, prefer a
        // writer whose lease another client released. Its causal chain shows both failures: the
        // other client lost its own lease, and then released the writer's.
        let is_victim = |harm: &RawFinding| {
            self.grant(harm.grant).is_some_and(|grant| grant.foreign_release(self.trace).is_some())
        };
        let first = harms().min_by_key(|harm| (harm.id, !is_victim(harm)))?;
        let operation = first.evidence.offending;

        // One write can cause several findings. Prefer its consequence, such as a lost update, to
        // the fact that it was stale. Consequences come later in `FindingId`.
        harms().filter(|harm| harm.evidence.offending == operation).max_by_key(|harm| harm.id)
    }

    /// Returns the hindrance that the headline describes.
    ///
    /// A rejected late write does not qualify. The check did its job, so it must not stand where
    /// the reader expects the cause.
    fn main_hindrance(&self) -> Option<&'a RawFinding> {
        use FindingId::{
            ExpiredLate, KeyCollision, LockDelay, NeedlessStepDown, OrphanedLock, StuckHolder,
            Unavailability, UnawareHolder, ValidWriteRejected, WorkStopped,
        };

        // A holder that gave up, and that nobody ever replaced.
        let final_stop =
            self.monitors.findings().iter().find(|finding| {
                finding.id == WorkStopped && self.time_to_takeover(finding).is_none()
            });

        // An orphaned lock comes first, unless a step-down precedes it and explains the wait.
        let step_down = self.first_finding(&[NeedlessStepDown]).or(final_stop);
        let orphaned_lock = self
            .first_finding(&[OrphanedLock])
            .filter(|orphaned| step_down.is_none_or(|step_down| step_down.at > orphaned.at));

        orphaned_lock
            .or_else(|| self.first_finding(&[KeyCollision, ValidWriteRejected, NeedlessStepDown]))
            .or(final_stop)
            .or_else(|| self.first_finding(&[StuckHolder, UnawareHolder]))
            .or_else(|| self.first_finding(&[Unavailability, ExpiredLate, LockDelay, WorkStopped]))
    }

    /// Returns the event that came closest to harm in a safe run.
    fn main_close_call(&self) -> Option<Subject<'a>> {
        let finding = |ids: &[FindingId]| self.first_finding(ids).map(Subject::Finding);
        let write = |outcome: Outcome| {
            self.history.writes.iter().find(|write| write.outcome == outcome).map(Subject::Write)
        };
        finding(&[FindingId::StaleWriteRejected])
            .or_else(|| write(Outcome::Rejected))
            .or_else(|| write(Outcome::Deduplicated))
            .or_else(|| finding(&[FindingId::LateWriteAccepted, FindingId::Overlap]))
    }
}
