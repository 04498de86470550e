//! Descriptions of Raft messages and notes.

use crate::sim::id::ValueId;
use crate::sim::protocol::{Command, RaftMessage, RaftNote, ReplicaRole};
use crate::trace::RunInfo;
use crate::trace::describe::quoted;

/// Describes a message, as a phrase that follows "A to B:".
pub(super) fn describe_message(message: &RaftMessage) -> String {
    match *message {
        RaftMessage::AppendEntries { term, entry, .. } => {
            let description = match entry.map(|entry| entry.command) {
                None => "heartbeat",
                Some(Command::Noop) => "append a no-op entry",
                Some(Command::Write { .. }) => "append a write",
                Some(Command::Read) => "append a read",
            };
            format!("{description}, term {term}")
        }
        RaftMessage::AppendEntriesResponse { term, success: true, .. } => {
            format!("acknowledged, term {term}")
        }
        RaftMessage::AppendEntriesResponse { term, .. } => {
            format!("append rejected, term {term}")
        }
        RaftMessage::RequestVote { term, pre_vote: true, .. } => {
            format!("pre-vote request for term {term}")
        }
        RaftMessage::RequestVote { term, .. } => format!("vote request for term {term}"),
        RaftMessage::RequestVoteResponse { pre_vote: true, granted: true, .. } => {
            "pre-vote granted".to_owned()
        }
        RaftMessage::RequestVoteResponse { term, granted: true, .. } => {
            format!("vote granted for term {term}")
        }
        RaftMessage::RequestVoteResponse { term, .. } => format!("vote denied, term {term}"),
        RaftMessage::TimeoutNow { term } => format!("leader transfer, term {term}"),
    }
}

/// Describes a replica's note. `until` is the formatted end of the lease or promise, and `has_end`
/// is whether the note has such an end.
pub(super) fn describe_note(
    run_info: &RunInfo,
    subject: &str,
    note: &RaftNote,
    has_end: bool,
    until: &str,
) -> String {
    match *note {
        RaftNote::RoleChanged { role, term } => match role {
            ReplicaRole::Follower => format!("{subject} becomes a follower in term {term}"),
            ReplicaRole::Candidate => format!("{subject} becomes a candidate in term {term}"),
            ReplicaRole::Leader => format!("{subject} becomes leader in term {term}"),
        },
        RaftNote::Promised { leader } => {
            format!("{subject} will not vote to replace {} {until}", run_info.name(leader))
        }
        RaftNote::RoundAcked { round, .. } => {
            let lease = if has_end {
                format!("its lease is valid {until}")
            } else {
                "it gets no lease".to_owned()
            };
            format!("{subject} reaches a quorum in round {round}; {lease}")
        }
        RaftNote::LeaseChecked { valid: true } => {
            format!("{subject} checks its clock: lease valid")
        }
        RaftNote::LeaseChecked { .. } => format!("{subject} checks its clock: no valid lease"),
        RaftNote::Applied { index, entry } => {
            let description = match entry.command {
                Command::Noop => "a no-op".to_owned(),
                Command::Read => "a read".to_owned(),
                Command::Write { client, value: ValueId(value), .. } => {
                    let value = run_info.values.get(usize::from(value)).map_or("", |value| value);
                    format!("{}'s write of {}", run_info.name(client), quoted(value))
                }
            };
            format!("{subject} applies entry {index}, {description}")
        }
        RaftNote::ReadServed { client, quorum_confirmed, .. } => {
            let quorum_phrase = if quorum_confirmed {
                "after asking a majority"
            } else {
                "without asking a majority"
            };
            format!(
                "{subject} answers {}'s read from its copy {quorum_phrase}",
                run_info.name(client)
            )
        }
        RaftNote::TransferStarted { to, keeps_lease } => {
            let lease = if keeps_lease { "keeps" } else { "gives up" };
            format!("{subject} {lease} its lease and transfers leadership to {}", run_info.name(to))
        }
    }
}
