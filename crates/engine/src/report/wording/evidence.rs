//! Puts reasons into words. It sees only their values and the names in the run.

use crate::report::evidence::{Consequence, Flaw, WriteStatus};
use crate::trace::describe::short_duration;
use crate::trace::{RunInfo, WriteStep};
use crate::verdict::FindingId;

impl Consequence {
    /// Describes the consequence, given the words for its fault: "the pause".
    pub fn clause(self, names: &RunInfo, fault: &str) -> String {
        let name = |WriteStep { client, n }| {
            format!("{}'s {}", names.name(client), names.write_noun(client, n))
        };
        let otherwise = match self {
            Self::CausedHarm(FindingId::LostUpdate) => "no update would have been lost",
            Self::CausedHarm(FindingId::HalfDone) => "no job would be half done",
            Self::CausedHarm(_) => "there would have been no harm",
            Self::PreventedHarm(FindingId::LostUpdate) => "an update would have been lost",
            Self::PreventedHarm(FindingId::DuplicateEffect) => "work would have been done twice",
            Self::PreventedHarm(FindingId::StaleRead) => "a read would have been stale",
            Self::PreventedHarm(FindingId::HalfDone) => "a job would be half done",
            Self::PreventedHarm(_) => "there would have been harm",
            Self::OtherHarm => "there would still have been harm",
            Self::Hindrance(FindingId::NeedlessStepDown) => "no lease would have ended needlessly",
            Self::Hindrance(FindingId::ValidWriteRejected) => {
                "no valid write would have been rejected"
            }

            Self::Hindrance(FindingId::WorkStopped) => "the work would not have stopped",
            Self::Hindrance(
                FindingId::Unavailability
                | FindingId::OrphanedLock
                | FindingId::StuckHolder
                | FindingId::UnawareHolder,
            ) => "there would have been no long wait",
            Self::Hindrance(_) => "the work would not have been held up",
            Self::CausedOverlap => "only one client at a time would have believed it held the lock",
            Self::PreventedHindrance => "the work would have been held up",
            // An earlier attempt may have landed in time in this run too.
            Self::Write {
                write,
                actual: WriteStatus::Deduplicated,
                otherwise: WriteStatus::InTime,
            } => &format!("no attempt at {} would have been skipped", name(write)),
            Self::Write {
                write,
                actual: WriteStatus::Rejected,
                otherwise: WriteStatus::InTime,
            } => &format!("{} would not have been rejected", name(write)),
            Self::Write { write, actual, otherwise } => {
                let predicate = match otherwise {
                    WriteStatus::InTime if actual == WriteStatus::Missing => "have landed",
                    WriteStatus::InTime => "have landed in time",
                    WriteStatus::Late => "have been late, but harmless",
                    WriteStatus::Harmful => "have done harm",
                    WriteStatus::Rejected => "have been rejected",
                    WriteStatus::Deduplicated => "have been skipped as a repeat",
                    WriteStatus::Missing => "not have landed",
                };
                &format!("{} would {predicate}", name(write))
            }
            Self::Repeat { write, is_caused: true } => {
                return format!("{fault} made {} land again", name(write));
            }
            Self::Repeat { write, .. } => &format!("{} would have landed again", name(write)),
            Self::Timing { write, by, is_later } => {
                let direction = if is_later { "later" } else { "sooner" };
                return format!(
                    "{fault} made {} arrive {} {direction}",
                    name(write),
                    short_duration(by)
                );
            }
            Self::Nothing if names.programs.iter().any(|it| !it.writes.is_empty()) => {
                return format!("{fault} changed no write");
            }
            Self::Nothing => return format!("{fault} did not change the verdict"),
        };
        format!("without {fault}, {otherwise}")
    }
}

impl Flaw {
    /// Returns the words that follow the name of the client.
    pub fn predicate(self, names: &RunInfo) -> String {
        match self {
            Self::NoLock => "wrote without the lock".to_owned(),
            Self::EarlyRelease => "released the lock before it wrote".to_owned(),
            Self::EarlyRead => "did not reread after acquiring the lock".to_owned(),
            Self::SameWork { rival } => format!("and {} did the same work", names.name(rival)),
        }
    }
}
