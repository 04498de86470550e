//! The lanes of a group of replicas: who leads, who may answer alone, and who has promised what.

use crate::id::ProcessId;
use crate::protocol::{Outcome, ReplicaRole};
use crate::time::{Instant, TimeRange};
use crate::trace::ascii::{Row, Scale};
use crate::trace::history::{GroupHistory, History};

pub(super) const LEGEND: &str = "
  [7==) leads in term 7   ? wants to lead   # frozen   x crashed   (nothing: it follows)
  - its lease runs   : votes for nobody but the leader
  r read   w write   . waits for the answer   + answered, or accepted   - refused
";

/// What a client has asked of the register, or of a resource behind it, and for how long it waited.
pub(super) fn client_row(
    scale: &Scale,
    history: &History,
    group: &GroupHistory,
    client: ProcessId,
) -> Row {
    let mut row = Row::new(scale);
    let mut ask = |is_write: bool, sent: Instant, answered: Option<(Instant, char)>| {
        let until = answered.map_or(scale.end, |(at, _)| at);
        row.fill(scale, TimeRange::new(sent, until), '.');
        let column = scale.column(sent);
        row.0[column] = if is_write { 'w' } else { 'r' };
        // An answer in the same column stands beside its request.
        if let Some((at, mark)) = answered {
            let place = scale.column(at).max(column + 1).min(scale.width - 1);
            row.0[place] = mark;
        }
    };
    for it in group.operations.iter().filter(|it| it.client == client) {
        ask(it.is_write, it.sent, it.answered.map(|at| (at, '+')));
    }
    for it in history.writes.iter().filter(|it| it.client == client) {
        let mark = if it.outcome == Outcome::Rejected { '-' } else { '+' };
        // What the leader passes on, the client has asked for before.
        let own = history.messages.iter().filter(|own| own.from == client && own.sent <= it.sent);
        let asked = own.map(|own| own.sent).max().unwrap_or(it.sent);
        ask(true, asked, Some((it.decided, mark)));
    }
    row
}

/// What a replica is, and below it its lease, or its promise to the leader.
pub(super) fn replica_rows(scale: &Scale, group: &GroupHistory, replica: ProcessId) -> [Row; 2] {
    let (mut role, mut bound) = (Row::new(scale), Row::new(scale));
    for promise in group.promises.iter().filter(|it| it.replica == replica) {
        bound.fill(scale, promise.range, ':');
    }
    for lease in group.leases.iter().filter(|it| it.leader == replica) {
        // Who hands over, or no longer leads, has no lease.
        let given_up = group.given_up(replica);
        let led = group.leaders().filter(|it| (it.replica, it.term) == (replica, lease.term));
        let ends = given_up.chain(led.map(|it| it.range.to)).filter(|at| *at >= lease.range.from);
        let until = ends.min().map_or(lease.range.to, |at| at.min(lease.range.to));
        bound.fill(scale, TimeRange::new(lease.range.from, until), '-');
    }
    for span in group.roles.iter().filter(|it| it.replica == replica) {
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
    [role, bound]
}
