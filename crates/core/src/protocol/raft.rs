//! The words of a group of replicas that keep one register with Raft: what they say to each other,
//! and what they note about themselves.

use crate::id::{ProcessId, ValueId};
use crate::setting::word_enums;

word_enums! {
    /// How a leader makes sure that a read misses nothing.
    #[derive(Default)]
    pub enum ReadMode {
        /// It asks a majority whether it still leads, and then answers.
        #[default]
        ReadIndex = "read-index",
        /// It asks nobody while its lease runs, which its own clock tells.
        Lease = "lease",
        /// It asks nobody as long as it takes itself for the leader.
        LeaseWithoutClock = "lease-without-clock",
        /// Whoever is asked answers from its own copy.
        Local = "local",
        /// The read becomes an entry of the log, as a write does.
        Log = "log",
    }
}

word_enums! {
    /// A rule that makes leases safe, and that an implementation may have left out.
    #[derive(Default)]
    pub enum SafetyRule {
        /// Who has heard from a leader within an election timeout votes for nobody else.
        #[default]
        VoteRefusal = "vote-refusal",
        /// A replica that restarts votes for nobody within its first election timeout.
        QuietRestart = "quiet-restart",
        /// A leader that hands over its leadership first gives up its lease.
        LeaseEndsAtTransfer = "lease-ends-at-transfer",
        /// The lease is checked for each read, after the read was taken.
        CheckForEachRead = "check-for-each-read",
        /// Leases are measured with a clock that nobody sets.
        MonotonicClock = "monotonic-clock",
    }
}

/// What a replica is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ReplicaRole {
    #[default]
    Follower,
    Candidate,
    Leader,
}

/// The place of an entry in the log, from 1, and the term in which it was proposed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct LogPosition {
    pub index: u32,
    pub term: u32,
}

/// One entry of the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LogEntry {
    pub term: u32,
    pub command: Command,
}

/// What an entry does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Nothing: the first entry of a new leader, which commits what earlier leaders left behind.
    Nothing,
    /// Sets the register. Client and number tell a repetition from a new write.
    Write { client: ProcessId, n: u16, value: ValueId },
    /// Changes nothing: a read that waits for its turn.
    Read,
}

/// What replicas say to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RaftMessage {
    /// Leader to follower: I still lead. With the entry that follows `previous`, if there is one.
    /// `round` counts the times at which the leader has asked all others.
    Append { term: u32, round: u32, previous: LogPosition, entry: Option<LogEntry>, commit: u32 },
    /// Its answer: whether the entry fits, and up to where the logs agree (or may agree).
    Appended { term: u32, round: u32, fits: bool, agreed: u32 },
    /// Candidate to all: vote for me in this term. With `trial` it only asks who would. With
    /// `handed_over` the leader has told it to.
    AskVote { term: u32, trial: bool, handed_over: bool, last: LogPosition },
    /// The answer to it.
    Vote { term: u32, trial: bool, granted: bool },
    /// Leader to follower: be a candidate now.
    TakeOver { term: u32 },
}

/// What a replica notes about itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RaftNote {
    /// It has become that.
    Became { role: ReplicaRole, term: u32 },
    /// It has heard from the leader, and votes for nobody else until the instant that the record
    /// refers to.
    Promised { leader: ProcessId },
    /// A majority has answered that round. Its lease lasts until the instant that the record refers to;
    /// without one, it has given up its lease.
    RoundAnswered { term: u32, round: u32 },
    /// It looked whether its lease runs.
    LeaseChecked { runs: bool },
    /// It has applied a committed entry.
    Applied { index: u32, entry: LogEntry },
    /// It answers a read of the register, after asking a majority or without.
    ReadServed { client: ProcessId, n: u16, asked_majority: bool },
    /// It hands its leadership over, and perhaps forgets that it still has a lease.
    HandsOver { to: ProcessId, keeps_lease: bool },
}
