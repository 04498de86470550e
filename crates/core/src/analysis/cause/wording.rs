//! Puts reasons into words. It sees only their values and the names in the run.

use crate::check::FindingId;
use crate::report::evidence::{
    Circumstance, Consequence, Flaw, HolderFate, IdleState, Succession, WriteStatus,
};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{GrantEnd, MessageName};
use crate::trace::describe::{self, short_duration};
use crate::trace::{RunInfo, WriteStep};

impl Circumstance {
    pub(super) fn clause(&self, names: &RunInfo) -> String {
        match *self {
            Self::AfterEnd => "it starts after the end of the run".to_owned(),
            Self::NeverSent(_) => "that message was never sent".to_owned(),
            Self::UnusedLinks(_) => "no message needed that link".to_owned(),
            Self::Lost { name, retry: None, .. } => format!("{} was lost", message(names, name)),
            Self::Lost { name, sent, retry: Some(retry) } => format!(
                "{} was lost, and {} tried again {} later",
                message(names, name),
                names.name(name.client),
                short_duration(retry.at.since(sent.at))
            ),
            Self::Idle { client, state } => {
                let predicate = match state {
                    IdleState::NotStarted => "had not started yet",
                    IdleState::Waiting => "was waiting for the lock",
                    IdleState::Finished => "had already finished",
                    IdleState::Quit => "had already quit",
                    IdleState::Down => "was already down",
                };
                format!("{} {predicate}", names.name(client))
            }
            Self::Leader { replica, next: None } => {
                format!("{} was the leader, and nobody else was elected", names.name(replica))
            }
            Self::Leader { replica, next: Some(next) } => format!(
                "{} was the leader, and {} was elected at {}",
                names.name(replica),
                names.name(next.process),
                describe::instant(names, next.event.at)
            ),
            Self::Follower(replica) => format!("{} was not the leader", names.name(replica)),
            Self::NotHeld(Some(client)) => format!("{} did not hold the lock", names.name(client)),
            Self::NotHeld(None) => "nobody held the lock".to_owned(),
            Self::Holder { client, fate, .. } => fate.clause(names, client),
        }
    }
}

impl HolderFate {
    fn clause(self, names: &RunInfo, client: ProcessId) -> String {
        let name = names.name(client);
        match self {
            Self::Replaced(None) => format!("nobody got the lock after {name}"),
            Self::Replaced(Some(Succession { process, event })) => {
                let again = if process == client { " again" } else { "" };
                format!(
                    "{} got the lock{again} at {}",
                    names.name(process),
                    describe::instant(names, event.at)
                )
            }
            Self::KeptAlive { .. } => format!("{name} kept renewing its lease meanwhile"),
            Self::HadWritten { .. } => format!("{name} had already written"),
            Self::Ended { cause, end, fresh_read } => {
                let ending = match cause {
                    GrantEnd::Expiry => format!("{name}'s lease ran out meanwhile"),
                    GrantEnd::Takeover => format!("{name}'s lease was taken over meanwhile"),
                    // The label has already said why.
                    _ if names.fault_label_at(end.at).is_some() => format!("{name}'s lease ended"),
                    _ => format!("{name}'s lease ended because {}", describe::grant_end(cause)),
                };
                let sequel = fresh_read.map(|_| format!(", but {name} read only afterward"));
                ending + &sequel.unwrap_or_default()
            }
            Self::GaveUp(_) => format!("{name} gave up its lease"),
            Self::LateWrite { write, end } if write.at == end.at => {
                format!("{name}'s write arrived just as its lease ended")
            }
            Self::LateWrite { write, end } => format!(
                "{name}'s write arrived {} after its lease had ended",
                short_duration(write.at.since(end.at))
            ),
            Self::TimelyWrite { write, expiry } => format!(
                "{name}'s write arrived with {} of its lease left",
                short_duration(expiry.since(write.at))
            ),
            Self::OutlivedTtl { .. } => {
                format!("{name}'s TTL had passed, but {name} still held the lock when it wrote")
            }
        }
    }
}

impl Consequence {
    /// Describes the consequence, given the words for its fault: "the pause" or "A's pause".
    pub(super) fn clause(self, names: &RunInfo, fault: &str) -> String {
        let name = |WriteStep { client, n }| {
            format!("{}'s {}", names.name(client), names.write_noun(client, n))
        };
        let otherwise = match self {
            Self::CausedHarm(FindingId::LostUpdate) => "no update would have been lost",
            Self::CausedHarm(_) => "there would have been no harm",
            Self::PreventedHarm(FindingId::LostUpdate) => "an update would have been lost",
            Self::PreventedHarm(FindingId::DuplicateEffect) => "work would have been done twice",
            Self::PreventedHarm(FindingId::StaleRead) => "a read would have been stale",
            Self::PreventedHarm(_) => "there would have been harm",
            Self::OtherHarm => "there would still have been harm",
            Self::Hindrance(FindingId::NeedlessStepDown) => "no lease would have ended needlessly",
            Self::Hindrance(FindingId::ValidWriteRejected) => {
                "no valid write would have been rejected"
            }
            Self::Hindrance(FindingId::HalfDone) => "no job would be half done",
            Self::Hindrance(FindingId::WorkStopped) => "the work would not have stopped",
            Self::Hindrance(
                FindingId::Unavailability
                | FindingId::OrphanedLock
                | FindingId::StuckHolder
                | FindingId::UnawareHolder,
            ) => "there would have been no long wait",
            Self::Hindrance(_) => "the run would not be degraded",
            Self::OtherVerdict(verdict) => &format!("the verdict would be “{}”", verdict.title()),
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
            // The comparison does not cover the writes to a Raft group's own register.
            Self::Nothing
                if names.group.is_none()
                    && names.programs.iter().any(|it| !it.writes.is_empty()) =>
            {
                return format!("{fault} changed no write");
            }
            Self::Nothing => return format!("{fault} did not change the verdict"),
        };
        format!("without {fault}, {otherwise}")
    }
}

impl Flaw {
    /// Returns the words that follow the name of the client.
    pub(super) fn predicate(self, names: &RunInfo) -> String {
        match self {
            Self::NoLock => "wrote without the lock".to_owned(),
            Self::EarlyRelease => "released the lock before it wrote".to_owned(),
            Self::EarlyRead => "did not reread after acquiring the lock".to_owned(),
            Self::SameWork { rival } => format!("and {} did the same work", names.name(rival)),
        }
    }
}

/// Names a message: "A's renewal", "the response to A's write".
pub(super) fn message(names: &RunInfo, name: MessageName) -> String {
    let prefix = if name.reply { "the response to " } else { "" };
    format!("{prefix}{}'s {}", names.name(name.client), describe::request(name.kind))
}
