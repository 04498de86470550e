//! The rows of a Raft group, and the parts of its history that they show.

use super::clocks::MILLION;
use leaseline_engine::Run;
use leaseline_engine::report::LeaderChange;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::GroupInfo;
use leaseline_engine::trace::history::{GroupHistory, Promise, RegisterOperation, RoleSpan};

use crate::view::geometry::px::{Px, Span};
use crate::view::geometry::shape::Appearance;

/// A row of requests.
#[derive(Clone, Copy)]
pub(super) struct Row {
    pub lane: Span,
    pub line: Px,
}

/// A replica and the vertical positions of its bars.
pub(super) struct Replica {
    pub process: ProcessId,
    /// The replica's index in the scenario.
    pub index: usize,
    /// The drift of the replica's clock, in parts per million. A fast clock has a positive drift.
    pub rate_ppm: i32,
    pub lane: Span,
    /// The bar that shows whether the replica leads, follows or is a candidate.
    pub role_bar: Span,
    /// The leader's lease or a follower's promise.
    pub lease_bar: Span,
    /// The gap between the previous replica and this one, which holds the messages between them.
    pub link: Span,
}

/// The Raft-specific results of a run in which a leader was elected.
#[derive(Clone, Copy)]
pub(super) struct Group<'a> {
    pub info: &'a GroupInfo,
    pub history: &'a GroupHistory,
    /// The change of leader that the drawing explains.
    pub change: &'a LeaderChange,
}

/// A value of the register that the group confirmed to a writer, or the initial value.
pub(super) struct ConfirmedValue<'a> {
    pub value: &'a str,
    /// The log index of the write, or 0 for the initial value.
    pub version: u32,
    /// The period in which this was the newest confirmed value.
    pub range: TimeRange,
    /// The leader that confirmed the value, or that led at the start of the run.
    pub leader: Option<ProcessId>,
}

/// Returns the index and process of each replica, starting with the leader whose lease is drawn.
pub(super) fn drawing_order(run: &Run) -> Vec<(usize, ProcessId)> {
    let leader = Group::from_run(run).map(|group| group.change.old.replica);
    let mut order: Vec<_> = run.plan.run_info.nodes().enumerate().collect();
    // `false` sorts first, and the stable sort keeps the followers in order.
    order.sort_compact_by_key(|(_, process)| Some(*process) != leader);
    order
}

impl<'a> Group<'a> {
    /// Returns `None` if the run has no Raft group, or if nobody was elected.
    pub(super) fn from_run(run: &'a Run) -> Option<Self> {
        Some(Self {
            info: run.plan.run_info.group.as_ref()?,
            history: run.report.history.group.as_ref()?,
            change: run.report.leader_change.as_ref()?,
        })
    }

    /// Iterates over a replica's roles, in order.
    pub(super) fn roles(
        self,
        replica: ProcessId,
    ) -> impl DoubleEndedIterator<Item = &'a RoleSpan> + Clone {
        self.history.roles.iter().filter(move |span| span.replica == replica)
    }

    /// Iterates over a follower's promises to the old leader.
    pub(super) fn promises(
        self,
        follower: ProcessId,
    ) -> impl DoubleEndedIterator<Item = &'a Promise> {
        let leader = self.change.old.replica;
        let promises = self.history.promises.iter();
        promises.filter(move |promise| promise.replica == follower && promise.leader == leader)
    }

    /// Returns a follower's last promise before the change of leader.
    pub(super) fn last_promise(self, follower: ProcessId) -> Option<&'a Promise> {
        let until = self.change.until.unwrap_or(Instant::MAX);
        self.promises(follower).rfind(|promise| promise.range.from <= until)
    }

    /// Returns the values that were in turn the newest confirmed one, starting with the initial
    /// value. The last one lasts `until` the end of the run.
    pub(super) fn confirmed_values(self, until: Instant) -> Vec<ConfirmedValue<'a>> {
        let first_leader = self.history.leaders().rfind(|span| span.range.from == Instant::ZERO);
        let mut values = vec![ConfirmedValue {
            value: &self.info.value,
            version: 0,
            range: TimeRange::new(Instant::ZERO, until),
            leader: first_leader.map(|span| span.replica),
        }];

        let writes = self.history.operations.iter().filter(|op| op.is_write);
        let mut confirmed: Vec<_> = writes.filter_map(|op| self.confirmation(op, until)).collect();
        confirmed.sort_compact_by_key(|value| value.range.from);
        for value in confirmed {
            // A late confirmation may be for a version that has already been replaced.
            if let Some(newest) = values.last_mut()
                && value.version > newest.version
            {
                newest.range.to = value.range.from;
                values.push(value);
            }
        }
        values
    }

    /// Returns the value of a write from the time at which its client got the response. If the client
    /// never does, the value counts from when it was committed.
    fn confirmation(
        self,
        write: &'a RegisterOperation,
        until: Instant,
    ) -> Option<ConfirmedValue<'a>> {
        let from = |at, version, leader| ConfirmedValue {
            value: &write.value,
            version,
            range: TimeRange::new(at, until),
            leader,
        };
        if let Some(at) = write.completed_at {
            return Some(from(at, write.version?, write.responder));
        }
        let commit =
            self.history.writes.iter().find(|it| it.client == write.client && it.n == write.n)?;
        Some(from(commit.at, commit.index, Some(commit.replica)))
    }
}

impl Replica {
    pub(super) const fn appearance(&self) -> Appearance {
        Appearance::nth(self.index as u8)
    }

    /// Returns the microseconds that the replica's clock counts per true second.
    pub(super) fn clock_speed(&self) -> u64 {
        MILLION.saturating_add_signed(self.rate_ppm.into()).max(1)
    }
}
