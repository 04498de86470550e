//! What replicas of a group say and note, in words.

use crate::id::ValueId;
use crate::protocol::{Command, RaftMessage, RaftNote, ReplicaRole};
use crate::trace::RunInfo;
use crate::trace::describe::quoted;

/// What one replica says to another, after "A to B:".
pub(super) fn said(message: &RaftMessage) -> String {
    match *message {
        RaftMessage::AppendEntries { term, entry, .. } => {
            let what = match entry.map(|entry| entry.command) {
                None => "I lead",
                Some(Command::Noop) => "I lead, and begin with an empty entry",
                Some(Command::Write { .. }) => "I lead, and here is a write",
                Some(Command::Read) => "I lead, and here is a read",
            };
            format!("{what}, term {term}")
        }
        RaftMessage::AppendEntriesResponse { term, success: true, .. } => {
            format!("yes, term {term}")
        }
        RaftMessage::AppendEntriesResponse { term, .. } => {
            format!("that does not fit, term {term}")
        }
        RaftMessage::RequestVote { term, pre_vote: true, .. } => {
            format!("would you vote for me in term {term}?")
        }
        RaftMessage::RequestVote { term, .. } => format!("vote for me in term {term}"),
        RaftMessage::RequestVoteResponse { pre_vote: true, granted: true, .. } => {
            "I would".to_owned()
        }
        RaftMessage::RequestVoteResponse { term, granted: true, .. } => {
            format!("you have my vote in term {term}")
        }
        RaftMessage::RequestVoteResponse { term, .. } => format!("no, term {term}"),
        RaftMessage::TimeoutNow { term } => format!("take over from me, term {term}"),
    }
}

/// What a replica notes, as a clause; `until` words the instant that the record refers to.
pub(super) fn noted(
    run_info: &RunInfo,
    who: &str,
    note: &RaftNote,
    has_end: bool,
    until: &str,
) -> String {
    match *note {
        RaftNote::RoleChanged { role, term } => match role {
            ReplicaRole::Follower => format!("{who} follows in term {term}"),
            ReplicaRole::Candidate => format!("{who} wants to lead; its term is {term}"),
            ReplicaRole::Leader => format!("{who} leads in term {term}"),
        },
        RaftNote::Promised { leader } => {
            format!("{who} votes for nobody but {} {until}", run_info.name(leader))
        }
        RaftNote::RoundAcked { round, .. } => {
            let lease = match has_end {
                true => format!("its lease runs {until}"),
                false => "that gives it no lease".to_owned(),
            };
            format!("{who} has a majority's answer to round {round}; {lease}")
        }
        RaftNote::LeaseChecked { valid: true } => {
            format!("{who} looks at its clock: its lease runs")
        }
        RaftNote::LeaseChecked { .. } => format!("{who} looks at its clock: it has no lease"),
        RaftNote::Applied { index, entry } => {
            let what = match entry.command {
                Command::Noop => "which is empty".to_owned(),
                Command::Read => "a read".to_owned(),
                Command::Write { client, value: ValueId(value), .. } => {
                    let value = run_info.values.get(usize::from(value)).map_or("", |it| it);
                    format!("{}'s write of {}", run_info.name(client), quoted(value))
                }
            };
            format!("{who} applies entry {index}, {what}")
        }
        RaftNote::ReadServed { client, asked_majority, .. } => {
            let how = if asked_majority { "a majority has agreed" } else { "it asks nobody" };
            format!("{who} answers {}'s read from its copy: {how}", run_info.name(client))
        }
        RaftNote::TransferStarted { to, keeps_lease } => {
            let lease = if keeps_lease { "keeps" } else { "gives up" };
            format!("{who} {lease} its lease and hands over to {}", run_info.name(to))
        }
    }
}
