//! The lanes of a Raft group: roles, leases, promises and client requests.

use crate::sim::id::ProcessId;
use crate::sim::protocol::{Outcome, ReplicaRole};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::ascii::{Band, Row, Scale};
use crate::trace::history::{GroupHistory, History, LeaseSpan};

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
    for op in group.operations.iter().filter(|op| op.client == client) {
        let request = Mark { at: op.sent_at, symbol: if op.is_write { 'w' } else { 'r' } };
        let response = op.completed_at.map(|at| Mark { at, symbol: '+' });
        draw_request(&mut row, scale, request, response);
    }

    // These are the writes that the leader forwarded to an external resource.
    for write in history.writes.iter().filter(|write| write.client == client) {
        // A forwarded write starts when the client sent it to the leader.
        let sent_at = history
            .messages
            .iter()
            .filter(|message| message.from == client && message.sent_at <= write.sent_at)
            .map(|message| message.sent_at)
            .max()
            .unwrap_or(write.sent_at);
        let symbol = if write.outcome == Outcome::Rejected { '-' } else { '+' };
        let request = Mark { at: sent_at, symbol: 'w' };
        let response = Mark { at: write.decided_at, symbol };
        draw_request(&mut row, scale, request, Some(response));
    }
    row
}

/// A character at a point in time.
#[derive(Clone, Copy)]
struct Mark {
    at: Instant,
    symbol: char,
}

/// Draws a request, the wait that follows it, and its response.
fn draw_request(row: &mut Row, scale: &Scale, request: Mark, response: Option<Mark>) {
    let until = response.map_or(scale.end, |response| response.at);
    row.fill(scale, TimeRange::new(request.at, until), '.');
    row.put(scale, request.at, request.symbol);

    if let Some(response) = response {
        // Shift the response right if it would overwrite its request.
        let after_request = scale.column(request.at) + 1;
        let column = scale.column(response.at).max(after_request).min(scale.width - 1);
        row.cells[column] = response.symbol;
    }
}

/// Draws a replica's role.
pub(super) fn role_row(scale: &Scale, group: &GroupHistory, replica: ProcessId) -> Row {
    let mut row = Row::new(scale);
    for span in group.roles.iter().filter(|span| span.replica == replica) {
        match span.role {
            ReplicaRole::Follower => {}
            ReplicaRole::Candidate => row.fill(scale, span.range, '?'),
            ReplicaRole::Leader => {
                let has_ended = span.range.to < scale.end;
                let band = Band { range: span.range, overtime: None, has_ended };
                row.band(scale, band, &[format!("[{}", span.term)]);
            }
        }
    }
    row
}

/// Draws a replica's promises and leases.
pub(super) fn lease_row(scale: &Scale, group: &GroupHistory, replica: ProcessId) -> Row {
    let mut row = Row::new(scale);
    for promise in group.promises.iter().filter(|promise| promise.replica == replica) {
        row.fill(scale, promise.range, ':');
    }
    for lease in group.leases.iter().filter(|lease| lease.leader == replica) {
        row.fill(scale, TimeRange::new(lease.range.from, lease_end(group, lease)), '-');
    }
    row
}

/// Returns the end of a lease, which a leader transfer or a step-down brings forward.
fn lease_end(group: &GroupHistory, lease: &LeaseSpan) -> Instant {
    let transfers = group.lease_releases(lease.leader);
    let step_downs = group
        .leaders()
        .filter(|span| span.replica == lease.leader && span.term == lease.term)
        .map(|span| span.range.to);
    transfers
        .chain(step_downs)
        .filter(|at| *at >= lease.range.from)
        .fold(lease.range.to, Instant::min)
}
