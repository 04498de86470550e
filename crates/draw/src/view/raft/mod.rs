//! The lanes of a Raft group and its clients.
//!
//! The leader's lease is drawn next to its followers' promises not to vote for anyone else. The
//! background is green while a majority is bound by a promise, and yellow while two leaders would
//! serve reads.

mod backdrop;
mod client;
mod lease;
mod link;
mod replica;
pub(super) mod simple;

#[cfg(test)]
mod tests;

use leaseline::Run;
use leaseline::report::LeaderChange;
use leaseline::sim::id::ProcessId;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::GroupInfo;
use leaseline::trace::history::{GroupHistory, Promise, RoleSpan};

use super::resource::ResourceTrack;
use super::scene::CoordinatorLanes;
use super::{Appearance, Canvas, Metrics, Px, Span, center, px};

const MILLION: u64 = 1_000_000;

/// The positions of the clients' and replicas' lanes across the time axis.
pub(super) struct Tracks<'a> {
    /// The strip of confirmed values, unless the group writes to an external resource.
    strip: Option<Span>,
    clients: Vec<Row>,
    /// The replicas in drawing order, starting with the leader whose lease is drawn.
    replicas: Vec<Replica>,
    /// The lanes of all replicas.
    group: Span,
    read_modes: Vec<(Row, &'a Run)>,
}

/// A row of requests.
#[derive(Clone, Copy)]
struct Row {
    lane: Span,
    line: Px,
}

struct Replica {
    process: ProcessId,
    /// The replica's index in the scenario.
    index: usize,
    rate_ppm: i32,
    lane: Span,
    role_bar: Span,
    /// The leader's lease or a follower's promise.
    lease_bar: Span,
    /// The gap between the previous replica and this one.
    link: Span,
}

/// The Raft-specific results of a run in which a leader was elected.
#[derive(Clone, Copy)]
struct Group<'a> {
    info: &'a GroupInfo,
    history: &'a GroupHistory,
    change: &'a LeaderChange,
}

impl<'a> Tracks<'a> {
    pub(super) fn new(
        run: &Run,
        group: &GroupInfo,
        metrics: &Metrics,
        read_modes: &'a [Run],
    ) -> Self {
        let info = &run.plan.run_info;
        let sizes = &metrics.raft;
        let row = |start: Px, index: usize| {
            let [line, size] = sizes.client;
            let start = start + px(size * index as i32);
            Row { lane: (start, start + px(size)), line: start + px(line) }
        };
        let [before, size, after] = sizes.strip.map(px);
        let start = metrics.origin + before;
        let strip = (!group.writes_externally).then_some((start, start + size));
        let start = strip.map_or(start, |strip| strip.1) + after;
        let clients = (0..info.client_count).map(|index| row(start, index)).collect();

        let [margin, head, foot] = sizes.padding.map(px);
        let [lease_gap, promise_gap] = sizes.gaps.map(px);
        let bar = |start: Px, size| (start, start + px(size));
        let start = row(start, info.client_count).lane.0 + margin;
        let mut replicas = Vec::<Replica>::new();
        let mut end = start;
        for (index, process) in drawing_order(run) {
            let slot = start + head + px(sizes.pitch * replicas.len() as i32);
            let link = (end, slot + promise_gap);
            let (edge, role_bar, lease_bar) = if let Some(previous) = replicas.last_mut() {
                previous.lane.1 = center(link);
                let promise = bar(link.1, sizes.lease_bar);
                (center(link), bar(promise.1 + promise_gap, sizes.role_bar), promise)
            } else {
                let role = bar(slot, sizes.role_bar);
                (start, role, bar(role.1 + lease_gap, sizes.lease_bar))
            };
            end = role_bar.1.max(lease_bar.1);
            let rate_ppm = group.rates_ppm[index];
            let lane = (edge, end + foot);
            replicas.push(Replica { process, index, rate_ppm, lane, role_bar, lease_bar, link });
        }
        let group = (start, end + foot);
        let runs = read_modes.iter().filter(|_| metrics.shows_extras).enumerate();
        let read_modes = runs.map(|(index, run)| (row(group.1 + px(4), index), run)).collect();
        Self { strip, clients, replicas, group, read_modes }
    }

    fn replica(&self, process: ProcessId) -> Option<&Replica> {
        self.replicas.iter().find(|replica| replica.process == process)
    }
}

impl CoordinatorLanes for Tracks<'_> {
    fn end(&self) -> Px {
        self.read_modes.last().map_or(self.group.1, |(row, _)| row.lane.1)
    }

    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]) {
        let group = Group::from_run(canvas.run);
        for (client, row) in canvas.info.clients().zip(&self.clients) {
            client::begin_lane(canvas, client, *row);
            if let Some(group) = group {
                client::draw_requests(canvas, group, self, client, resources);
            }
        }
        for replica in &self.replicas {
            let exceeds_allowance =
                group.is_some_and(|group| replica.exceeds_allowance(group, &self.replicas));
            replica::begin_lane(canvas, replica, exceeds_allowance);
            let Some(group) = group else { continue };
            replica::draw_roles(canvas, group, replica);
            link::draw_heartbeats(canvas, group, replica, &self.replicas);
            if replica.process == group.change.old.replica {
                lease::draw_lease(canvas, group, replica);
            } else {
                link::draw_partitions(canvas, group.change.old.replica, replica);
                lease::draw_promise(canvas, group, replica);
            }
        }
        canvas.select_lane(None);
        backdrop::draw(canvas, group, self.group);
        let Some(group) = group else { return };
        client::draw_confirmed_values(canvas, group, self);
        for (row, run) in &self.read_modes {
            client::draw_read_mode(canvas, group, run, *row);
        }
    }
}

/// Returns the index and process of each replica, starting with the leader whose lease is drawn.
fn drawing_order(run: &Run) -> Vec<(usize, ProcessId)> {
    let leader = Group::from_run(run).map(|group| group.change.old.replica);
    let mut order: Vec<_> = run.plan.run_info.nodes().enumerate().collect();
    order.sort_compact_by_key(|(_, process)| Some(*process) != leader);
    order
}

impl<'a> Group<'a> {
    fn from_run(run: &'a Run) -> Option<Self> {
        Some(Self {
            info: run.plan.run_info.group.as_ref()?,
            history: run.report.history.group.as_ref()?,
            change: run.report.leader_change.as_ref()?,
        })
    }

    /// Iterates over a replica's roles, in order.
    fn roles(self, replica: ProcessId) -> impl DoubleEndedIterator<Item = &'a RoleSpan> + Clone {
        self.history.roles.iter().filter(move |span| span.replica == replica)
    }

    /// Iterates over a follower's promises to the old leader.
    fn promises(self, follower: ProcessId) -> impl DoubleEndedIterator<Item = &'a Promise> {
        let parties = (follower, self.change.old.replica);
        self.history
            .promises
            .iter()
            .filter(move |promise| (promise.replica, promise.leader) == parties)
    }

    /// Returns a follower's last promise before the change of leader.
    fn last_promise(self, follower: ProcessId) -> Option<&'a Promise> {
        let until = self.change.until.unwrap_or(Instant::MAX);
        self.promises(follower).rfind(|promise| promise.range.from <= until)
    }

    /// Returns each value that was confirmed to a writer, with the period in which it was the
    /// newest such value and the leader that confirmed it. The initial value comes first.
    fn confirmed_values(self, until: Instant) -> Vec<(TimeRange, Option<ProcessId>, &'a str)> {
        let first = self.history.leaders().rfind(|span| span.range.from == Instant::ZERO);
        let mut values = vec![(Instant::ZERO, 0, first.map(|span| span.replica), &self.info.value)];
        let writes = self.history.operations.iter().filter(|op| op.is_write);
        values.extend(
            writes.filter_map(|op| Some((op.completed_at?, op.version?, op.responder, &op.value))),
        );
        values.sort_compact_by_key(|(at, ..)| *at);
        // A late confirmation may be for a version that has already been replaced.
        values.dedup_by(|(_, later, ..), (_, earlier, ..)| later <= earlier);
        let ends = values.iter().skip(1).map(|(at, ..)| *at).chain([until]);
        (values.iter().zip(ends))
            .map(|(&(from, _, leader, value), to)| {
                (TimeRange::new(from, to), leader, value.as_str())
            })
            .collect()
    }
}

impl Replica {
    const fn appearance(&self) -> Appearance {
        Appearance::nth(self.index as u8)
    }

    /// Returns the microseconds that the replica's clock counts per true second.
    fn clock_speed(&self) -> u64 {
        MILLION.saturating_add_signed(self.rate_ppm.into()).max(1)
    }

    /// Returns whether this replica's clock causes more drift than the lease allows for.
    ///
    /// If a follower's clock runs too fast relative to the leader's, its promise can expire before
    /// the lease. Whichever of the two clocks has the larger error counts as the cause.
    fn exceeds_allowance(&self, group: Group<'_>, replicas: &[Self]) -> bool {
        let [leader, followers @ ..] = replicas else { return false };
        let limit = leader.clock_speed() * (MILLION + u64::from(group.info.drift_allowance_ppm));
        followers.iter().filter(|follower| follower.clock_speed() * MILLION > limit).any(
            |follower| {
                let worse =
                    if leader.rate_ppm.abs() > follower.rate_ppm.abs() { leader } else { follower };
                worse.process == self.process
            },
        )
    }
}
