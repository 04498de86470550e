//! The lanes of a Raft group and its clients.
//!
//! The leader's lease is drawn next to its followers' promises not to vote for anyone else. The
//! background is green while a majority is bound by a promise, and yellow while two leaders would
//! serve reads.
//!
//! A drawing explains one change of leader ([`LeaderChange`]). *The leader* is the outgoing one,
//! even if it never loses its role. This module is the Detailed view; [`simple`] is the other.

mod backdrop;
mod client;
mod faults;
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

use super::orientation::RaftMetrics;
use super::resource::ResourceTrack;
use super::scene::CoordinatorLanes;
use super::{Appearance, Canvas, Metrics, Px, Span, size, unsent};

/// The denominator of a rate in parts per million.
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
    read_modes: Vec<ReadModeRow<'a>>,
}

/// A row in the comparison of read modes.
struct ReadModeRow<'a> {
    row: Row,
    /// The scenario's run in this read mode.
    run: &'a Run,
}

/// A row of requests.
#[derive(Clone, Copy)]
struct Row {
    lane: Span,
    line: Px,
}

/// A replica and the positions of its bars across the time axis.
struct Replica {
    process: ProcessId,
    /// The replica's index in the scenario.
    index: usize,
    /// The drift of the replica's clock, in parts per million. A fast clock has a positive drift.
    rate_ppm: i32,
    lane: Span,
    /// The bar that shows whether the replica leads, follows or is a candidate.
    role_bar: Span,
    /// The leader's lease or a follower's promise.
    lease_bar: Span,
    /// The gap between the previous replica and this one, which holds the messages between them.
    link: Span,
}

/// The Raft-specific results of a run in which a leader was elected.
#[derive(Clone, Copy)]
struct Group<'a> {
    info: &'a GroupInfo,
    history: &'a GroupHistory,
    /// The change of leader that the drawing explains.
    change: &'a LeaderChange,
}

/// A value of the register that the group confirmed to a writer, or the initial value.
struct ConfirmedValue<'a> {
    value: &'a str,
    /// The log index of the write, or 0 for the initial value.
    version: u32,
    /// The period in which this was the newest confirmed value.
    range: TimeRange,
    /// The leader that confirmed the value, or that led at the start of the run.
    leader: Option<ProcessId>,
}

impl<'a> Tracks<'a> {
    /// Stacks the strip of confirmed values, the clients, the replicas and the read modes.
    pub(super) fn new(
        run: &Run,
        settings: &GroupInfo,
        metrics: &Metrics,
        read_modes: &'a [Run],
    ) -> Self {
        let sizes = &metrics.raft;
        let strip_start = metrics.origin + sizes.strip.before;
        let strip = (!settings.writes_externally)
            .then(|| Span::with_length(strip_start, sizes.strip.thickness));

        let client_count = run.plan.run_info.client_count;
        let clients_start = strip.map_or(strip_start, |strip| strip.end) + sizes.strip.after;
        let clients =
            (0..client_count).map(|index| Row::nth(index, clients_start, sizes)).collect();
        let clients_end = clients_start + sizes.client_thickness * client_count as i32;

        let group_start = clients_end + sizes.after_clients;
        let replicas = arrange_replicas(run, settings, group_start, sizes);
        let group_end =
            replicas.last().map_or(group_start + sizes.after_replicas, |last| last.lane.end);

        let shown_modes = if metrics.shows_extras { read_modes } else { &[] };
        let modes_start = group_end + size::GAP_S;
        let read_modes = shown_modes
            .iter()
            .enumerate()
            .map(|(index, run)| ReadModeRow { row: Row::nth(index, modes_start, sizes), run })
            .collect();

        Self { strip, clients, replicas, group: Span::new(group_start, group_end), read_modes }
    }

    fn replica(&self, process: ProcessId) -> Option<&Replica> {
        self.replicas.iter().find(|replica| replica.process == process)
    }
}

impl CoordinatorLanes for Tracks<'_> {
    fn end(&self) -> Px {
        self.read_modes.last().map_or(self.group.end, |last| last.row.lane.end)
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
                lease::draw_promise(canvas, group, replica);
            }
        }

        let clients = canvas.info.clients().zip(&self.clients);
        let slots: Vec<_> = clients.map(|(client, row)| row.fault_slot(client)).collect();
        faults::draw(canvas, &slots, &self.replicas, |_| Px::ZERO);
        unsent::draw(canvas);

        canvas.select_lane(None);
        backdrop::draw(canvas, group, self.group);
        let Some(group) = group else { return };
        client::draw_confirmed_values(canvas, group, self);
        for ReadModeRow { row, run } in &self.read_modes {
            client::draw_read_mode(canvas, group, run, *row);
        }
    }
}

impl Row {
    /// Returns a row of a stack that begins at `start`.
    fn nth(index: usize, start: Px, sizes: &RaftMetrics) -> Self {
        let row_start = start + sizes.client_thickness * index as i32;
        let lane = Span::with_length(row_start, sizes.client_thickness);
        Self { lane, line: row_start + sizes.client_line }
    }
}

/// Positions the replicas from `start` on. The leader's lease follows its role bar, and a
/// follower's promise precedes its role bar, so that the lease lies next to the first promise.
fn arrange_replicas(
    run: &Run,
    settings: &GroupInfo,
    start: Px,
    sizes: &RaftMetrics,
) -> Vec<Replica> {
    let mut replicas = Vec::<Replica>::new();
    // The end of the previous replica's bars.
    let mut bars_end = start;
    for (index, process) in drawing_order(run) {
        let slot_start =
            start + sizes.before_replicas + sizes.replica_pitch * replicas.len() as i32;
        let link = Span::new(bars_end, slot_start + sizes.promise_gap);

        let lane_start;
        let role_bar;
        let lease_bar;
        if let Some(previous) = replicas.last_mut() {
            // Neighboring lanes meet in the middle of the gap between their bars.
            lane_start = link.center();
            previous.lane.end = lane_start;
            lease_bar = Span::with_length(link.end, sizes.lease_thickness);
            role_bar = Span::with_length(lease_bar.end + sizes.promise_gap, sizes.role_thickness);
        } else {
            lane_start = start;
            role_bar = Span::with_length(slot_start, sizes.role_thickness);
            lease_bar = Span::with_length(role_bar.end + sizes.lease_gap, sizes.lease_thickness);
        }
        bars_end = role_bar.end.max(lease_bar.end);

        let lane = Span::new(lane_start, bars_end + sizes.after_replicas);
        let rate_ppm = settings.rates_ppm[index];
        replicas.push(Replica { process, index, rate_ppm, lane, role_bar, lease_bar, link });
    }
    replicas
}

/// Returns the index and process of each replica, starting with the leader whose lease is drawn.
fn drawing_order(run: &Run) -> Vec<(usize, ProcessId)> {
    let leader = Group::from_run(run).map(|group| group.change.old.replica);
    let mut order: Vec<_> = run.plan.run_info.nodes().enumerate().collect();
    // `false` sorts first, and the stable sort keeps the followers in order.
    order.sort_compact_by_key(|(_, process)| Some(*process) != leader);
    order
}

impl<'a> Group<'a> {
    /// Returns `None` if the run has no Raft group, or if nobody was elected.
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
        let leader = self.change.old.replica;
        let promises = self.history.promises.iter();
        promises.filter(move |promise| promise.replica == follower && promise.leader == leader)
    }

    /// Returns a follower's last promise before the change of leader.
    fn last_promise(self, follower: ProcessId) -> Option<&'a Promise> {
        let until = self.change.until.unwrap_or(Instant::MAX);
        self.promises(follower).rfind(|promise| promise.range.from <= until)
    }

    /// Returns the values that were in turn the newest confirmed one, starting with the initial
    /// value. The last one lasts `until` the end of the run.
    fn confirmed_values(self, until: Instant) -> Vec<ConfirmedValue<'a>> {
        let first_leader = self.history.leaders().rfind(|span| span.range.from == Instant::ZERO);
        let mut values = vec![ConfirmedValue {
            value: &self.info.value,
            version: 0,
            range: TimeRange::new(Instant::ZERO, until),
            leader: first_leader.map(|span| span.replica),
        }];

        let mut writes: Vec<_> = self.history.operations.iter().filter(|op| op.is_write).collect();
        writes.sort_compact_by_key(|write| write.completed_at);
        for write in writes {
            let Some(confirmed_at) = write.completed_at else { continue };
            let Some(version) = write.version else { continue };
            // A late confirmation may be for a version that has already been replaced.
            if let Some(newest) = values.last_mut()
                && version > newest.version
            {
                newest.range.to = confirmed_at;
                values.push(ConfirmedValue {
                    value: &write.value,
                    version,
                    range: TimeRange::new(confirmed_at, until),
                    leader: write.responder,
                });
            }
        }
        values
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
        // A follower is too fast if its speed exceeds the leader's times (1 + allowance). Both
        // sides are multiplied by a million to stay in integers.
        let limit = leader.clock_speed() * (MILLION + u64::from(group.info.drift_allowance_ppm));
        followers.iter().any(|follower| {
            let is_too_fast = follower.clock_speed() * MILLION > limit;
            let cause =
                if leader.rate_ppm.abs() > follower.rate_ppm.abs() { leader } else { follower };
            is_too_fast && cause.process == self.process
        })
    }
}
