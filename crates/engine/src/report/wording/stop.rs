//! The wording of writes that never arrived, and of clients that stopped early.

use crate::check::Termination;
use crate::report::cut_off::CutOff;
use crate::report::missing::{Fate, Loss, MissingWrites, Obstacle, Stop};
use crate::report::tally::{Failure, Stage};
use crate::sim::id::ProcessId;
use crate::sim::kernel::LossCause;
use crate::sim::protocol::LossSignal;
use crate::sim::time::Instant;
use crate::trace::{RunInfo, describe};

impl MissingWrites {
    /// Returns what became of the writes, as a clause: "A's $50 was never sent".
    pub fn clause(&self, run_info: &RunInfo) -> String {
        let predicate = match self.fate {
            Fate::Lost => "dropped on the way",
            Fate::InFlight => "still on the way",
            Fate::NeverSent => "never sent",
            Fate::NotSentYet => "not sent yet",
            Fate::NotItsTurn => "not sent",
        };
        format!("{} {predicate}", writes_were(run_info, self.client, &self.numbers))
    }
}

impl Failure {
    /// Returns what became of the write, as a clause: "A's $50 was rejected".
    pub fn clause(self, run_info: &RunInfo) -> String {
        format!(
            "{} {}",
            writes_were(run_info, self.write.client, &[self.write.n]),
            self.participle()
        )
    }

    /// Returns the end of that clause: "rejected".
    pub const fn participle(self) -> &'static str {
        match self.stage {
            Stage::Rejected => "rejected",
            Stage::Skipped => "wrongly skipped",
            Stage::Dropped => "dropped",
            _ => "never sent",
        }
    }
}

/// Returns the start of a clause about a client's writes: "A's $50 was", "3 of A's writes were".
pub(super) fn writes_were(run_info: &RunInfo, client: ProcessId, numbers: &[u16]) -> String {
    let name = run_info.name(client);
    let [n] = *numbers else { return format!("{} of {name}'s writes were", numbers.len()) };
    let noun = run_info.deposit(client, n).unwrap_or_else(|| run_info.write_noun(client, n));
    format!("{name}'s {noun} was")
}

impl Stop {
    /// Returns what `client` did, and what led to it: "A lost its lease; its renewal was denied".
    pub fn reason(self, run_info: &RunInfo, client: ProcessId) -> String {
        let event = self.event(run_info.name(client));
        match self.detail(run_info, client) {
            Some(detail) => format!("{event}; {detail}"),
            None => event,
        }
    }

    pub(super) fn event(self, name: &str) -> String {
        let predicate = match self {
            Self::NotStarted => return format!("the run ended before {name} started"),
            Self::StillWaiting => {
                return format!("the run ended while {name} was waiting for the lock");
            }
            Self::Unfinished => return format!("the run ended before {name} got that far"),
            Self::StoodBy(_) => "stood by",
            Self::SkippedTurn(_) => "skipped its turn",
            Self::MissedTick => "missed a tick",
            Self::LeftRound => "restarted during a round",
            Self::NoWork => "found the job already done",
            Self::Terminated(termination) => termination.verb(),
            Self::CheckFailed => "quit after a failed check",
            Self::WriteRejected => "quit after a rejected write",
            Self::ReadRejected => "had its read rejected",
            Self::ReadUnanswered(_) => "gave up on its read",
            Self::GaveUpWaiting(_) => "gave up waiting",
            Self::Overslept => "woke up past its deadline",
            Self::LostLease(_) => "lost its lease",
            Self::GaveUpLease(_) => "gave up its lease",
            Self::NotGranted { had_lock: false } => "failed to get the lock",
            Self::NotGranted { had_lock: true } => "could not get the lock back",
            Self::Blocked { had_lock: false, .. } => "never got the lock",
            Self::Blocked { had_lock: true, .. } => "never got the lock back",
        };
        format!("{name} {predicate}")
    }

    /// Says what led to the stop, in the terms of the client's library if it has any.
    pub(super) fn detail(self, run_info: &RunInfo, client: ProcessId) -> Option<String> {
        let name = |process| run_info.name(process);
        Some(match self {
            Self::StoodBy(holder) | Self::SkippedTurn(holder) => {
                format!("{} had the lock", name(holder))
            }
            Self::ReadUnanswered(Some(loss)) => loss.clause(run_info),
            Self::ReadUnanswered(None) => "no response came in time".to_owned(),
            Self::GaveUpWaiting(wait) => {
                let limit = run_info.programs.get(client.index())?.wait_limit_name;
                let limit = limit.map_or(String::new(), |name| format!(", until {name} ran out"));
                format!("it waited {}{limit}", describe::short_duration(wait))
            }
            Self::LostLease(signal) | Self::GaveUpLease(signal) => {
                let deadline = run_info.leases.get(client.index())?.renew_deadline_name;
                match deadline.filter(|_| signal == LossSignal::Deadline) {
                    Some(deadline) => format!("no renewal succeeded within {deadline}"),
                    None => describe::loss_signal(signal).to_owned(),
                }
            }
            Self::Blocked { by, .. } => match by? {
                Obstacle::Holder(holder) if holder == client => {
                    "it held a lease that it did not know of".to_owned()
                }
                Obstacle::Holder(holder) => format!("{} still held it at the end", name(holder)),
                Obstacle::Renewer(holder) => {
                    format!("{} finished without releasing it, and keeps renewing", name(holder))
                }
                Obstacle::Lost(loss) => loss.clause(run_info),
            },
            _ => return None,
        })
    }
}

impl Termination {
    pub(super) const fn verb(self) -> &'static str {
        match self {
            Self::Crashed => "crashed",
            Self::ShutDown => "shut down",
            Self::Exited => "exited",
            Self::Finished => "finished",
        }
    }
}

impl Loss {
    fn clause(self, run_info: &RunInfo) -> String {
        self.clause_about(run_info, if self.is_response { "the response" } else { "the request" })
    }

    /// Says how the message was lost, given the words for it.
    pub(super) fn clause_about(self, run_info: &RunInfo, noun: &str) -> String {
        match self.cause {
            LossCause::Partition => format!("a partition blocked {noun}"),
            LossCause::Dropped => format!("the network dropped {noun}"),
            LossCause::ReceiverDown => {
                format!("{} was down", describe::process(run_info, self.receiver))
            }
        }
    }
}

impl CutOff {
    /// Says that the run was cut off at `end`, as a clause.
    pub fn clause(&self, run_info: &RunInfo, end: Instant) -> String {
        const MAX_NAMES: usize = 4;
        let Self::Before(clients) = self else {
            return "the run was too long to finish".to_owned();
        };
        let names: Vec<_> = clients.iter().map(|client| run_info.name(*client)).collect();
        let all = match names[..] {
            [first, ..] if names.len() > MAX_NAMES => {
                format!("{first} and {} others", names.len() - 1)
            }
            _ => describe::list(&names),
        };
        format!("the run was cut off at {}, before {all} had finished", run_info.time.instant(end))
    }
}
