//! The findings about a group, and its verdict, in sentences.

use crate::id::FencingToken;
use crate::property::group::{Facts, StaleRead};
use crate::property::{Finding, Severity};
use crate::protocol::{Outcome, ReadMode, Reason};
use crate::time::{Duration, TimeRange};
use crate::trace::history::{Operation, RegisterOperation, RoleSpan};
use crate::trace::words::{duration, list, quoted};

/// Begins the last sentence of a finding, which is too long for a verdict.
const TOGETHER: &str = "These cannot all be right, in any order:";

/// Words what was found in one run.
#[derive(Clone, Copy)]
pub(super) struct Words<'a>(pub(super) Facts<'a>);

impl Words<'_> {
    fn name(self, process: crate::id::ProcessId) -> String {
        self.0.run_info.name(process).to_owned()
    }

    /// `part` is the shortest part of the clients' history that is not linearizable.
    pub(super) fn stale_read(
        self,
        stale: StaleRead<'_>,
        part: Option<&[&RegisterOperation]>,
    ) -> String {
        let StaleRead { read, missed } = stale;
        let by = read.by.map_or_else(|| "Somebody".to_owned(), |by| self.name(by));
        let newer = quoted(&missed.value);
        let known = match missed.is_write {
            true => format!("{newer} had been confirmed"),
            false => format!("{} had read {newer}", self.name(missed.client)),
        };
        let before = read.sent.since(missed.answered.unwrap_or(read.sent));
        // Shorter times would round to nothing.
        let before = match before >= Duration::from_millis(1) {
            true => duration(before),
            false => "just".to_owned(),
        };
        let when = format!("{before} before the read was sent");
        let part = part.filter(|part| part.iter().any(|it| std::ptr::eq(*it, read)));
        let part = part.map_or(String::new(), |part| format!(" {}", self.contradiction(part)));
        format!("{by} answered {}, but {known} {when}.{part}", quoted(&read.value))
    }

    fn contradiction(self, part: &[&RegisterOperation]) -> String {
        let told = |it: &&RegisterOperation| {
            let client = self.name(it.client);
            match (it.is_write, it.answered) {
                (true, Some(at)) => {
                    format!(
                        "{client}'s write of {}, confirmed at {}",
                        quoted(&it.value),
                        self.0.run_info.time.hundredths(at)
                    )
                }
                (true, None) => format!("{client}'s write of {}", quoted(&it.value)),
                (false, _) => {
                    let sent = self.0.run_info.time.hundredths(it.sent);
                    format!("{client}'s read, sent at {sent}, which returned {}", quoted(&it.value))
                }
            }
        };
        let told: Vec<String> = part.iter().map(told).collect();
        format!("{TOGETHER} {}.", told.join("; "))
    }

    pub(super) fn late_write(self, write: &Operation, seen: FencingToken) -> String {
        let (resource, term) = (self.name(write.resource), write.token.unwrap_or_default());
        let leader = self.0.group.leaders().find(|it| u64::from(it.term) == term.0);
        let whose = leader.map_or_else(|| self.name(write.client), |it| self.name(it.replica));
        match write.outcome {
            Outcome::Rejected if write.reason == Some(Reason::StaleToken) => format!(
                "{resource} refused {whose}'s late write, because it had already seen term {seen}, and \
                 the write was of term {term}."
            ),
            Outcome::Rejected => format!(
                "{resource} refused {whose}'s late write of term {term}: {}.",
                write.reason.map_or("refused", Reason::word)
            ),
            _ => format!(
                "{resource} accepted {whose}'s late write of term {term}, although it had already \
                 accepted one of term {seen}."
            ),
        }
    }

    pub(super) fn two_leaders(self, range: TimeRange, old: &RoleSpan, new: &RoleSpan) -> String {
        let (from, to) = (
            self.0.run_info.time.hundredths(range.from),
            self.0.run_info.time.hundredths(range.to),
        );
        let leaders = [old, new].map(|it| format!("{} (term {})", self.name(it.replica), it.term));
        let what = if self.0.info.writes_outside { "written" } else { "answered reads" };
        format!(
            "For {}, from {from} to {to}, {} would both have {what} without asking anybody.",
            duration(range.length()),
            list(&leaders)
        )
    }

    pub(super) fn without_leader(self, range: TimeRange, next: Option<&RoleSpan>) -> String {
        let end = match next {
            Some(next) => format!("then {} was elected", self.name(next.replica)),
            None if range.to < self.0.history.end => "then a leader had one again".to_owned(),
            None => "and so it was at the end".to_owned(),
        };
        format!(
            "For {}, from {} to {}, no leader had an answer from a majority; {end}.",
            duration(range.length()),
            self.0.run_info.time.hundredths(range.from),
            self.0.run_info.time.hundredths(range.to)
        )
    }

    /// The verdict in one sentence: the worst thing found or, if there is none, why the last read was
    /// right.
    pub(super) fn verdict(self, findings: &[Finding]) -> String {
        let of = |severity| findings.iter().find(|found| found.id.severity() == severity);
        if let Some(found) = of(Severity::Harm) {
            let end = found.sentence.find(&format!(" {TOGETHER}")).unwrap_or(found.sentence.len());
            return found.sentence[..end].to_owned();
        }
        if self.0.history.is_cut_short {
            let n = self.0.trace.records.len();
            return format!("the run is too long, and what comes after {n} records is not known.");
        }
        if let Some((write, seen)) = self.0.late_writes().next() {
            return self.late_write(write, seen);
        }
        if let Some(found) = of(Severity::Hindrance) {
            return found.sentence.clone();
        }
        let answered = self.0.group.reads().rfind(|read| read.answered.is_some());
        match (answered, self.0.group.reads().next_back()) {
            (Some(read), _) => self.fresh(read),
            (None, Some(read)) if let Some(asked) = self.0.was_not_reached(read) => {
                let reader = self.name(read.client);
                format!("no read was answered: {reader} did not reach {}.", self.name(asked))
            }
            (None, Some(read)) => match self.0.reaches_no_majority(read) {
                Some(asked) => {
                    format!("no read was answered: {} reached no majority.", self.name(asked))
                }
                None => "no read was answered before the run ended.".to_owned(),
            },
            (None, None) if self.0.info.writes_outside => {
                "no write came after one of a higher term.".to_owned()
            }
            (None, None) => "nobody read anything.".to_owned(),
        }
    }

    fn fresh(self, read: &RegisterOperation) -> String {
        let by = read.by.map_or_else(|| "Somebody".to_owned(), |by| self.name(by));
        let answered = format!("{by} answered {}", quoted(&read.value));
        let at = read.answered.unwrap_or(read.sent);
        let leader =
            self.0.group.leaders().find(|it| it.range.contains(at) && Some(it.replica) == read.by);
        let end = self.0.history.end;
        // Also while the read waited: it may have been answered on an older check.
        let holds = |it: &TimeRange| it.contains(read.sent) && it.contains(at);
        let alone = leader.and_then(|leader| self.0.alone(leader, end).into_iter().find(holds));
        let alone = alone.map(|range| range.to);
        if let Some(newer) = self.0.confirmed_meanwhile(read) {
            return format!(
                "{answered}. That is allowed: the read was sent before {} was confirmed.",
                quoted(&newer.value)
            );
        }
        match (read.asked_majority, alone) {
            _ if self.0.info.reads == ReadMode::Local => {
                format!("{answered} from its own copy, and nobody knew of a newer value.")
            }
            (true, _) => format!("{answered}, after a majority had confirmed that it leads."),
            (false, Some(until)) if until >= end => {
                format!("{answered}, when nobody else could be elected.")
            }
            (false, Some(until)) => {
                format!(
                    "{answered}, and nobody else could be elected before {}.",
                    self.0.run_info.time.hundredths(until)
                )
            }
            (false, None) => format!("{answered}, and nobody knew of a newer value."),
        }
    }
}
