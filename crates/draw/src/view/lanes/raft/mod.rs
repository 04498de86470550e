//! The lanes of a Raft group.
//!
//! If a visible client reads, the drawing explains the answer with the leader's lease, the
//! followers' promises and the stored value. Otherwise the drawing explains terms, with heartbeats,
//! votes and the fence that each replica keeps.

mod client;
mod clocks;
mod faults;
mod group;
mod replica;
mod requests;
mod roles;
mod terms;

#[cfg(test)]
mod tests;
mod traffic;

use leaseline_engine::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::GroupInfo;

use crate::view::canvas::heading::Heading;
use crate::view::canvas::options::{LeaseBars, SceneOptions};
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{CENTER_TO_BASELINE, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::Mark;
use crate::view::geometry::metrics::Metrics;
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::shape::{Class, Depth, Figure, Shape, Subject};
use crate::view::geometry::size;
use crate::view::lanes::resource::ResourceTrack;
use crate::view::lanes::{CoordinatorLanes, unsent};
use group::{ConfirmedValue, Group, Replica, Row, drawing_order};

const ROLE_BAR_HEIGHT: Px = px(26);
/// The length below which labels that would sit side by side need rows of their own.
const SHORT_AXIS: Px = px(400);
/// The distance in pixels from a point to a label that [`label_beside`] puts next to it.
const LABEL_GAP: i32 = 7;

/// The vertical positions of the visible lanes.
pub(crate) struct Tracks {
    clients: Vec<ClientRow>,
    /// The replicas in drawing order. A replica without a lease or promise has an empty
    /// `lease_bar`.
    replicas: Vec<Replica>,
    /// The row of the group's register.
    value: Option<Span>,
    /// Whether the drawing explains reads rather than terms. See the module's documentation.
    explains_reads: bool,
    end: Px,
}

#[derive(Clone, Copy)]
struct ClientRow {
    client: ProcessId,
    row: Row,
}

impl Tracks {
    /// Stacks the clients, the replicas and the register's value.
    pub(crate) fn new(
        run: &Run,
        settings: &GroupInfo,
        metrics: &Metrics,
        options: &SceneOptions<'_>,
    ) -> Self {
        let info = &run.plan.run_info;
        let is_visible = |process: &ProcessId| !options.hidden_lanes.contains(process);

        let mut clients = Vec::new();
        let mut end = metrics.origin + size::GAP_L;
        for client in info.clients().filter(is_visible) {
            let lane = Span::with_length(end, size::ROW);
            clients.push(ClientRow { client, row: Row { lane, line: lane.center() } });
            end = lane.end;
        }
        let has_value = !clients.is_empty() && !settings.writes_externally;
        let mut steps = clients.iter().flat_map(|row| &info.steps[row.client.index()]);
        let explains_reads = has_value && steps.any(|step| step.kind == "read");

        let group = Group::from_run(run);
        let is_short = metrics.scale.end() - metrics.scale.start() < SHORT_AXIS;

        // The gap above a replica holds arrows and labels. Row 0 is the old leader's.
        let gap_above = |row: usize| match row {
            0 if clients.is_empty() => px(44),
            0 if is_short && explains_reads => px(40),
            0 => px(32),
            _ if settings.writes_externally => px(46),
            // Votes, fences and rejected messages need the most room.
            _ if !explains_reads => px(78),
            1 if is_short => px(62),
            // A knob on the lease needs a row for its label.
            1 if !metrics.steady && options.lease_bars == LeaseBars::All => px(58),
            1 => px(44),
            _ => px(34),
        };

        let mut replicas = Vec::<Replica>::new();
        for (index, process) in drawing_order(run).into_iter().filter(|(_, id)| is_visible(id)) {
            let link = Span::with_length(end, gap_above(replicas.len()));
            let role_bar = Span::with_length(link.end, ROLE_BAR_HEIGHT);
            let shows_lease = explains_reads
                && group.is_some_and(|group| has_lease_bar(group, process, metrics, options));
            let lease_bar = if shows_lease {
                Span::with_length(role_bar.end + size::GAP_S, size::PILL)
            } else {
                Span::at(role_bar.end)
            };
            end = lease_bar.end;

            let lane = Span::new(link.start, end);
            let rate_ppm = settings.rates_ppm[index];
            replicas.push(Replica { process, index, rate_ppm, lane, role_bar, lease_bar, link });
        }

        // A knob on the last promise needs a row for its label.
        let has_knob_row =
            !metrics.steady && replicas.last().is_some_and(|last| !last.lease_bar.is_empty());
        let value_gap = if has_knob_row { px(30) } else { px(12) };
        let value = has_value.then(|| Span::with_length(end + value_gap, size::TWO_LINES));
        end = match value {
            Some(value) => value.end + px(2),
            // The label of a write to a resource goes below the last replica.
            None => end + px(36),
        };
        Self { clients, replicas, value, explains_reads, end }
    }

    fn replica(&self, process: ProcessId) -> Option<&Replica> {
        self.replicas.iter().find(|replica| replica.process == process)
    }
}

impl CoordinatorLanes for Tracks {
    fn end(&self) -> Px {
        self.end
    }

    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]) {
        for &ClientRow { client, row } in &self.clients {
            client::begin_lane(canvas, client, row);
            canvas.draw_baseline(row.line);
        }

        let group = Group::from_run(canvas.run);
        for replica in &self.replicas {
            begin_replica_lane(canvas, replica);
            let Some(group) = group else {
                canvas.draw_baseline(replica.role_bar.center());
                continue;
            };
            roles::draw(canvas, group, replica);
            if self.explains_reads {
                clocks::draw(canvas, group, replica);
            } else {
                roles::draw_heartbeats(canvas, group, replica);
            }
        }

        if let Some(group) = group {
            requests::draw(canvas, group, self, resources);
            if !self.explains_reads {
                terms::draw(canvas, group, self);
            } else if canvas.options.lease_bars == LeaseBars::All {
                clocks::draw_last_heartbeat(canvas, group, self);
                clocks::draw_overlap(canvas, group, self);
                clocks::draw_safety_gap(canvas, group, self);
                clocks::draw_reused_check(canvas, group, self);
            }
        } else if let Some(first) = self.replicas.first() {
            let at = Point::new(canvas.frame.scale.start(), first.link.center());
            let texts = texts!["Nobody is elected in this run."];
            label_beside(canvas, Priority::Outcome, &[at], Tone::Strong, texts);
        }
        let slots: Vec<_> = self.clients.iter().map(|it| it.row.fault_slot(it.client)).collect();
        // A drawing that explains terms has a fence or a labeled bracket on top of each follower.
        // Otherwise the successor needs a row for the signs of its writes and for labels.
        let lift = |row| match row {
            _ if !self.explains_reads => px(27),
            1 => px(22),
            _ => Px::ZERO,
        };
        faults::draw(canvas, &slots, &self.replicas, lift);
        if canvas.layout.layers.messages {
            traffic::draw(canvas, self);
        }
        unsent::draw(canvas);
    }
}

/// Begins a replica's lane, with its pauses and crashes.
fn begin_replica_lane(canvas: &mut Canvas<'_>, replica: &Replica) {
    let name = canvas.info.name(replica.process);
    let line = replica.role_bar.center();
    let heading = Heading {
        appearance: Some(replica.appearance()),
        ..canvas.heading(replica.process, replica.lane, line + CENTER_TO_BASELINE)
    };
    canvas.begin_lane(replica.process, name, line, heading, name.to_owned());
    replica::draw_interruptions(canvas, replica, Px::ZERO);
}

/// Returns whether a replica gets a row for its lease or promise in a drawing that explains reads.
fn has_lease_bar(
    group: Group<'_>,
    replica: ProcessId,
    metrics: &Metrics,
    options: &SceneOptions<'_>,
) -> bool {
    let is_leader = replica == group.change.old.replica;
    match options.lease_bars {
        // A steady drawing keeps every row, so that an edit moves nothing.
        LeaseBars::All if metrics.steady || is_leader => true,
        // Otherwise a follower needs a row only if it makes a promise during the run.
        LeaseBars::All => group.promises(replica).any(|promise| promise.range.from > Instant::ZERO),
        LeaseBars::Leader => is_leader,
        LeaseBars::None => false,
    }
}

/// Draws a bar with rounded corners.
fn draw_bar(canvas: &mut Canvas<'_>, range: TimeRange, y_span: Span, class: impl Into<Class>) {
    let area = canvas.reserve(range, y_span);
    canvas.extend(Depth::Bars, area.map(|area| Shape::rounded(area, px(3), class)));
}

/// Returns the edge of a bar that faces `other`.
fn facing_edge(bar: Span, other: Px) -> Px {
    if other < bar.start { bar.start } else { bar.end }
}

/// Returns an arrow between two replicas, which takes a press away from the lane behind it.
fn peer_arrow(canvas: &mut Canvas<'_>, from: Point, to: Point, sender: &Replica) -> Figure {
    Figure::new(arrow(canvas, from, to, sender).into()).subject(Subject::Traffic { from, to })
}

/// Returns the shapes of an arrow in a replica's color, and keeps labels off the arrow.
fn arrow(canvas: &mut Canvas<'_>, from: Point, to: Point, sender: &Replica) -> [Shape; 2] {
    canvas.placer.avoid_line(from, to);
    Shape::arrow(from, to, sender.appearance().stroke().with("m"), sender.appearance().arrowhead())
}

/// Queues a label to the right or left of one of `points`. The label may leave the current lane.
fn label_beside(
    canvas: &mut Canvas<'_>,
    priority: Priority,
    points: &[Point],
    tone: Tone,
    texts: Vec<String>,
) {
    label_mark_beside(canvas, None, priority, points, tone, texts);
}

/// Like [`label_beside`], for a label that may describe a mark.
fn label_mark_beside(
    canvas: &mut Canvas<'_>,
    mark: Option<Mark>,
    priority: Priority,
    points: &[Point],
    tone: Tone,
    texts: Vec<String>,
) {
    const WIDE_GAP: i32 = 16;

    let dy = CENTER_TO_BASELINE.whole_pixels();
    let mut placements = Vec::new();
    for &at in points {
        placements.extend(Placement::either_side(at, LABEL_GAP, dy));
        placements.extend(Placement::either_side(at, WIDE_GAP, dy));
    }
    let within = canvas.frame.label_bounds(canvas.frame.lanes);
    let max_crossings = priority.strict_crossing_limit();
    let request = LabelRequest { texts, tone, placements, within, max_crossings };
    canvas.queue(priority, request, mark);
}
