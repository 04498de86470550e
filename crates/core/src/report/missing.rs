//! The writes that no resource handled.
//!
//! Every write step of a program ends up either in the history's writes, with the resource's
//! decision, or in one of these entries, unless its condition was false.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::setting::keyword_enums;
use crate::sim::time::Instant;

keyword_enums! {
    /// What became of a write that no resource handled.
    #[non_exhaustive]
    pub enum Fate {
        /// Every attempt to send it was lost.
        Lost = "lost",
        /// It was sent, and had not been handled when the run ended.
        InFlight = "in-flight",
        /// Its client stopped, or is blocked for good.
        NeverSent = "never-sent",
        /// The run ended before its client got that far.
        NotSentYet = "not-sent-yet",
        /// The lock did its job: the client stands by, or skipped its turn, because another client
        /// had the work.
        NotItsTurn = "not-its-turn",
    }
}

/// The writes of one client that share a [`Fate`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MissingWrites {
    /// The client whose program has the writes.
    pub client: ProcessId,
    /// The resource that the first of them was meant for.
    pub resource: ProcessId,
    /// What became of them.
    pub fate: Fate,
    /// Their numbers in the program, as in `A.write#2`, in ascending order. There is at least one.
    /// Of a loop that outlasts the run, only the current round counts.
    pub numbers: Vec<u16>,
    /// The time at which the fate was settled, or else the end of the run.
    pub at: Instant,
    /// The writes in words: "A's $50", "A's write" or "3 of A's writes".
    pub subject: String,
    /// The reason, as a clause: "A woke up past its deadline and quit".
    pub reason: String,
    /// The record that settled the fate, or else the last record of the run.
    pub record: RecordId,
}

impl Fate {
    /// Returns whether the writes should have been made, and never will be.
    pub const fn is_failure(self) -> bool {
        matches!(self, Self::Lost | Self::NeverSent)
    }

    /// Returns a label for a list of writes, such as "Never sent".
    pub const fn title(self) -> &'static str {
        match self {
            Self::Lost => "Lost",
            Self::InFlight => "Still on its way",
            Self::NeverSent => "Never sent",
            Self::NotSentYet => "Not sent yet",
            Self::NotItsTurn => "Not its turn",
        }
    }
}

impl MissingWrites {
    /// Returns what became of the writes, as a clause: "A's $50 was never sent".
    pub fn clause(&self) -> String {
        let is_one = self.numbers.len() == 1;
        let verb = if is_one { "was" } else { "were" };
        let predicate = match self.fate {
            Fate::Lost => "lost on the way",
            Fate::InFlight => "still on the way",
            Fate::NeverSent => "never sent",
            Fate::NotSentYet => "not sent yet",
            Fate::NotItsTurn => "not sent",
        };
        format!("{} {verb} {predicate}", self.subject)
    }
}
