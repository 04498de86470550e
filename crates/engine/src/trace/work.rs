//! The work that a write stands for.

use crate::sim::id::{KeyId, ProcessId, ResourceId, ValueId};
use crate::trace::{DepositId, RoundId, RunInfo, WriteInfo, WriteStep};

/// What a write does. Writes that do the same work at one resource stand in for each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Work {
    Effect(ValueId),
    /// A value under an idempotency key that the resource checks.
    Keyed(KeyId, ValueId),
    Deposit(DepositId),
    Unique(WriteStep),
}

/// A piece of work at one resource. Any one of its writes gets it done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PieceId {
    /// One effect or one addition.
    Single(Work),
    /// The overwrites and log entries of one round of a scheduled job.
    Round(RoundId),
    /// All other overwrites and log entries, and everything that a leader writes.
    Plain,
}

impl Work {
    pub(crate) fn of(run_info: &RunInfo, step: WriteStep, write: &WriteInfo) -> Self {
        // A Raft group's own register is not among the resources.
        let Some(index) = run_info.resources().position(|it| it == write.resource) else {
            return Self::Unique(step);
        };
        let value = run_info.aliases.canonical(ResourceId(index as u8), write.value);
        let key = write.key.filter(|_| run_info.checks_keys(write.resource));
        match (key, run_info.additions.get(&step)) {
            _ if run_info.has_effects(write.resource) => Self::Effect(value),
            // A round is the same work even if its nodes disagree on the key.
            (_, Some(addition)) if addition.deposit.round.is_some() => {
                Self::Deposit(addition.deposit)
            }
            (Some(key), _) => Self::Keyed(key, value),
            (None, Some(addition)) => Self::Deposit(addition.deposit),
            (None, None) => Self::Unique(step),
        }
    }
}

impl PieceId {
    /// Returns the piece of a client's write. A client `leads` if its loops stand for endless ones.
    pub(crate) fn of(
        run_info: &RunInfo,
        client: ProcessId,
        write: &WriteInfo,
        leads: bool,
    ) -> Self {
        let adds = run_info.addition(client, write.n).is_some();
        match write.tick {
            None if leads && write.enclosing_round.is_some() => Self::Plain,
            _ if adds || run_info.has_effects(write.resource) => {
                Self::Single(Work::of(run_info, WriteStep { client, n: write.n }, write))
            }
            Some(tick) => Self::Round(tick.round),
            None => Self::Plain,
        }
    }
}
