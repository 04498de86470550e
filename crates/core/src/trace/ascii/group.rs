//! The lanes of a Raft group: roles, leases, promises and client requests.

use crate::sim::id::ProcessId;
use crate::sim::protocol::{Outcome, ReplicaRole};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::ascii::{Row, Scale};
use crate::trace::history::{GroupHistory, History};

pub(super) const LEGEND: &str = "
  [7==) leads in term 7   ? candidate   # paused   x crashed   (blank: follower)
  - lease is valid   : will not vote for a new leader
  r read   w write   . awaits the response   + answered or accepted   - rejected
";

/// Draws a client's requests and the time spent waiting for each response.
pub(super) fn client_row(
    scale: &Scale,
    history: &History,
    group: &GroupHistory,
    client: ProcessId,
) -> Row {
    let mut row = Row::new(scale);
    let mut draw_request = |is_write: bool, sent_at: Instant, response: Option<(Instant, char)>| {
        let until = response.map_or(scale.end, |(at, _)| at);
        row.fill(scale, TimeRange::new(sent_at, until), '.');
        let column = scale.column(sent_at);
        row.0[column] = if is_write { 'w' } else { 'r' };
        // Shift the response right if it would overwrite its request.
        if let Some((at, mark)) = response {
            let index = scale.column(at).max(column + 1).min(scale.width - 1);
            row.0[index] = mark;
        }
    };
    for op in group.operations.iter().filter(|op| op.client == client) {
        draw_request(op.is_write, op.sent_at, op.completed_at.map(|at| (at, '+')));
    }
    for op in history.writes.iter().filter(|op| op.client == client) {
        let mark = if op.outcome == Outcome::Rejected { '-' } else { '+' };
        // A forwarded write starts when the client sent it to the leader.
        let requests =
            history.messages.iter().filter(|m| m.from == client && m.sent_at <= op.sent_at);
        let sent_at = requests.map(|request| request.sent_at).max().unwrap_or(op.sent_at);
        draw_request(true, sent_at, Some((op.decided_at, mark)));
    }
    row
}

/// Draws a replica's role and, below it, its leases and promises.
pub(super) fn replica_rows(scale: &Scale, group: &GroupHistory, replica: ProcessId) -> [Row; 2] {
    let mut role = Row::new(scale);
    let mut lease_row = Row::new(scale);
    for promise in group.promises.iter().filter(|promise| promise.replica == replica) {
        lease_row.fill(scale, promise.range, ':');
    }
    for lease in group.leases.iter().filter(|lease| lease.leader == replica) {
        // A leader transfer or step-down ends the lease early.
        let releases = group.lease_releases(replica);
        let terms =
            group.leaders().filter(|span| (span.replica, span.term) == (replica, lease.term));
        let ends =
            releases.chain(terms.map(|span| span.range.to)).filter(|at| *at >= lease.range.from);
        let until = ends.min().map_or(lease.range.to, |at| at.min(lease.range.to));
        lease_row.fill(scale, TimeRange::new(lease.range.from, until), '-');
    }
    for span in group.roles.iter().filter(|span| span.replica == replica) {
        match span.role {
            ReplicaRole::Follower => {}
            ReplicaRole::Candidate => role.fill(scale, span.range, '?'),
            ReplicaRole::Leader => role.band(
                scale,
                (span.range, None),
                span.range.to < scale.end,
                &[format!("[{}", span.term)],
            ),
        }
    }
    [role, lease_row]
}
