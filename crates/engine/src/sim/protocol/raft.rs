//! Raft messages and trace notes. See [`crate::model::raft`] for the sources cited.

use serde::Serialize;

use crate::sim::id::{ProcessId, ValueId};
use crate::sim::setting::keyword_enums;

keyword_enums! {
    /// The way a Raft group serves reads.
    #[derive(Default)]
    pub enum ReadMode {
        /// The leader confirms its leadership with a quorum before responding (thesis §6.4).
        #[default]
        ReadIndex = "read-index",
        /// The leader responds locally while its clock says that its lease is valid (thesis
        /// §6.4.1).
        Lease = "lease",
        /// The leader responds locally until it steps down, like `LeaseBased` in raft-rs.
        LeaseWithoutClock = "lease-without-clock",
        /// Any replica responds from its local state.
        Local = "local",
        /// Reads go through the log, like writes.
        Log = "log",
    }
}

keyword_enums! {
    /// A rule that leader leases depend on, and that a scenario can disable.
    #[derive(Default)]
    pub enum SafetyRule {
        /// A replica does not vote within an election timeout of hearing from a leader.
        #[default]
        VoteRefusal = "vote-refusal",
        /// A replica does not vote within an election timeout of restarting.
        QuietRestart = "quiet-restart",
        /// A leader gives up its lease before transferring leadership.
        LeaseEndsAtTransfer = "lease-ends-at-transfer",
        /// The lease is checked after each read arrives, not once per batch.
        CheckForEachRead = "check-for-each-read",
        /// Leases are measured on the monotonic clock.
        MonotonicClock = "monotonic-clock",
    }
}

/// The role of a replica (Raft §5.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum ReplicaRole {
    /// Responds to leaders and candidates.
    #[default]
    Follower,
    /// Campaigns in a pre-vote or an election.
    Candidate,
    /// Serves clients and replicates the log.
    Leader,
}

/// The index and term that identify a log entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct LogPosition {
    /// The index, starting at 1.
    pub(crate) index: u32,
    /// The term in which the entry was proposed.
    pub(crate) term: u32,
}

/// An entry of the replicated log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LogEntry {
    /// The term in which the entry was proposed.
    pub term: u32,
    /// The command to apply.
    pub command: Command,
}

/// A command for the replicated register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Command {
    /// A new leader's first entry, which commits the entries of earlier terms (Raft §8).
    Noop,
    /// Sets the register.
    Write {
        /// The writer.
        client: ProcessId,
        /// The client's serial number, for deduplication.
        n: u16,
        /// The new value.
        value: ValueId,
    },
    /// A read in [`ReadMode::Log`].
    Read,
}

/// A message between replicas (Raft, Figure 2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RaftMessage {
    /// Replicates an entry or serves as a heartbeat (Raft §5.3).
    AppendEntries {
        /// The leader's term.
        term: u32,
        /// The sequence number of this broadcast within the leader's term.
        round: u32,
        /// The entry that precedes `entry`.
        prev_log: LogPosition,
        /// `None` for a heartbeat.
        entry: Option<LogEntry>,
        /// The leader's commit index.
        leader_commit: u32,
    },
    /// The response to [`Self::AppendEntries`].
    AppendEntriesResponse {
        /// The follower's term.
        term: u32,
        /// The round of the request, or 0 if the request was from an earlier term.
        round: u32,
        /// Whether the follower's log contained `prev_log`.
        success: bool,
        /// The last matching index, or an upper bound for it on failure.
        match_index: u32,
    },
    /// Requests a vote (Raft §5.2).
    RequestVote {
        /// The term that the candidate campaigns for.
        term: u32,
        /// Whether this is a pre-vote, which changes no state (thesis §9.6).
        pre_vote: bool,
        /// Whether this is a leader transfer, which overrides a replica's promise not to vote.
        is_transfer: bool,
        /// The candidate's last entry (Raft §5.4.1).
        last_log: LogPosition,
    },
    /// The response to [`Self::RequestVote`].
    RequestVoteResponse {
        /// The requested term if the vote is granted, otherwise the voter's.
        term: u32,
        /// Whether the request was a pre-vote.
        pre_vote: bool,
        /// Whether the candidate received the vote.
        granted: bool,
    },
    /// Tells a follower to campaign immediately (thesis §3.10).
    TimeoutNow {
        /// The leader's term.
        term: u32,
    },
}

/// An event that a replica records in the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RaftNote {
    /// The replica changed its role, term or leader.
    RoleChanged {
        /// The new role.
        role: ReplicaRole,
        /// The current term.
        term: u32,
    },
    /// The replica promised not to vote until the time in the record's `refers_to` field.
    Promised {
        /// The leader that the replica heard from.
        leader: ProcessId,
    },
    /// A quorum acknowledged a round. The record's `refers_to`, if any, is the end of the lease.
    RoundAcked {
        /// The leader's term.
        term: u32,
        /// The acknowledged round.
        round: u32,
    },
    /// The leader checked its lease.
    LeaseChecked {
        /// Whether the lease was valid.
        valid: bool,
    },
    /// The replica applied a committed entry.
    Applied {
        /// The log index.
        index: u32,
        /// The applied entry.
        entry: LogEntry,
    },
    /// The replica served a read.
    ReadServed {
        /// The reader.
        client: ProcessId,
        /// The client's serial number for the read.
        n: u16,
        /// Whether a quorum confirmed the leadership first.
        quorum_confirmed: bool,
    },
    /// The leader started a leadership transfer.
    TransferStarted {
        /// The transferee.
        to: ProcessId,
        /// Whether the leader keeps using its lease, which is unsafe.
        keeps_lease: bool,
    },
}
