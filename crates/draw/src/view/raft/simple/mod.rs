//! The Simple view of a Raft group.
//!
//! If a visible client reads, the drawing explains the answer with the leader's lease, the
//! followers' promises and the stored value. Otherwise the drawing explains terms, with heartbeats,
//! votes and the fence that each replica keeps.

mod clocks;
mod faults;
mod requests;
mod roles;
mod terms;

#[cfg(test)]
mod tests;

use leaseline::Run;
use leaseline::sim::id::ProcessId;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::GroupInfo;

use super::{Group, Replica, Row, client, drawing_order, replica};
use crate::view::resource::ResourceTrack;
use crate::view::scene::CoordinatorLanes;
use crate::view::{
    Anchor, Canvas, Class, Depth, Heading, LabelRequest, LeaseBars, Metrics, Placement, Point,
    Priority, Px, SceneOptions, Shape, Span, Tone, center, px,
};

const CLIENT_ROW_HEIGHT: Px = px(24);
const ROLE_BAR_HEIGHT: Px = px(26);
const LEASE_BAR_HEIGHT: Px = px(22);
const VALUE_BAR_HEIGHT: Px = px(28);
const SHORT_AXIS: Px = px(400);

/// The positions of the visible lanes across the time axis.
pub(in crate::view) struct Tracks {
    clients: Vec<(ProcessId, Row)>,
    /// The replicas in drawing order. A replica without a lease or promise has an empty
    /// `lease_bar`.
    replicas: Vec<Replica>,
    /// The row of the group's register.
    value: Option<Span>,
    explains_reads: bool,
    end: Px,
}

impl Tracks {
    pub(in crate::view) fn new(
        run: &Run,
        settings: &GroupInfo,
        metrics: &Metrics,
        options: &SceneOptions<'_>,
    ) -> Self {
        let info = &run.plan.run_info;
        let group = Group::from_run(run);
        let is_visible = |process: &ProcessId| !options.hidden_lanes.contains(process);
        let mut clients = Vec::new();
        let mut end = metrics.origin + px(8);
        for client in info.clients().filter(is_visible) {
            let lane = (end, end + CLIENT_ROW_HEIGHT);
            clients.push((client, Row { lane, line: center(lane) }));
            end = lane.1;
        }
        let has_value = !clients.is_empty() && !settings.writes_externally;
        let mut steps = clients.iter().flat_map(|(client, _)| &info.steps[client.index()]);
        let explains_reads = has_value && steps.any(|step| step.kind == "read");
        let has_lease_bar = |process| {
            group.filter(|_| explains_reads).is_some_and(|group| {
                let is_leader = process == group.change.old.replica;
                let has_promised =
                    || group.promises(process).any(|promise| promise.range.from > Instant::ZERO);
                match options.lease_bars {
                    LeaseBars::All => metrics.steady || is_leader || has_promised(),
                    LeaseBars::Leader => is_leader,
                    LeaseBars::None => false,
                }
            })
        };

        // Labels that would sit side by side on a long axis need rows of their own on a short one.
        let is_short = metrics.scale.end() - metrics.scale.start() < SHORT_AXIS;
        let mut replicas = Vec::<Replica>::new();
        for (index, process) in drawing_order(run).into_iter().filter(|(_, id)| is_visible(id)) {
            let gap = match replicas.len() {
                0 if clients.is_empty() => 44,
                0 if is_short && explains_reads => 40,
                0 => 32,
                _ if settings.writes_externally => 46,
                _ if !explains_reads => 78,
                1 if is_short => 62,
                // A knob on the lease needs a row for its label.
                1 if !metrics.steady && options.lease_bars == LeaseBars::All => 58,
                1 => 44,
                _ => 34,
            };
            let link = (end, end + px(gap));
            let role_bar = (link.1, link.1 + ROLE_BAR_HEIGHT);
            let lease_bar = if has_lease_bar(process) {
                (role_bar.1 + px(4), role_bar.1 + px(4) + LEASE_BAR_HEIGHT)
            } else {
                (role_bar.1, role_bar.1)
            };
            end = lease_bar.1;
            let lane = (link.0, end);
            let rate_ppm = settings.rates_ppm[index];
            replicas.push(Replica { process, index, rate_ppm, lane, role_bar, lease_bar, link });
        }
        // A knob on the last promise needs a row for its label.
        let has_knob_row = !metrics.steady
            && replicas.last().is_some_and(|last| last.lease_bar.0 != last.lease_bar.1);
        let value_start = end + px(if has_knob_row { 30 } else { 12 });
        let value = has_value.then_some((value_start, value_start + VALUE_BAR_HEIGHT));
        let end = value.map_or(end + px(36), |value| value.1 + px(2));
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
        for &(client, row) in &self.clients {
            client::begin_lane(canvas, client, row);
            canvas.draw_baseline(row.line);
        }
        let group = Group::from_run(canvas.run);
        for replica in &self.replicas {
            let name = canvas.info.name(replica.process);
            let line = center(replica.role_bar);
            let heading = Heading {
                appearance: Some(replica.appearance()),
                ..canvas.heading(replica.process, replica.lane, line + px(4), Vec::new())
            };
            canvas.begin_lane(replica.process, name, line, heading, name.to_owned());
            replica::draw_interruptions(canvas, replica, Px::ZERO);
            let Some(group) = group else {
                canvas.draw_baseline(line);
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
            }
        } else if let Some(first) = self.replicas.first() {
            let at = Point::new(canvas.frame.scale.start(), center(first.link));
            label_beside(
                canvas,
                Priority::Outcome,
                &[at],
                Tone::Strong,
                texts!["Nobody is elected in this run."],
            );
        }
        faults::draw(canvas, self);
    }
}

/// Draws a bar with rounded corners.
fn draw_bar(canvas: &mut Canvas<'_>, range: TimeRange, across: Span, class: impl Into<Class>) {
    let area = canvas.reserve(range, across);
    canvas.extend(Depth::Bars, area.map(|area| Shape::rounded(area, px(3), class)));
}

/// Returns whether [`Canvas::draw_bar_text`] has room for `text` on the bar of `range`.
fn fits_on_bar(canvas: &Canvas<'_>, text: &str, range: TimeRange, tone: Tone) -> bool {
    let (from, to) = canvas.frame.span(range);
    tone.font().width(text) + px(13) <= to - from
}

/// Returns the edge of a bar that faces `other`.
fn facing_edge(bar: Span, other: Px) -> Px {
    if other < bar.0 { bar.0 } else { bar.1 }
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
    let sides = |at: Point, gap: i32| {
        [Placement::near(at, gap, 4, Anchor::Start), Placement::near(at, -gap, 4, Anchor::End)]
    };
    let placements =
        points.iter().flat_map(|at| [sides(*at, 7), sides(*at, 16)].concat()).collect();
    let within = canvas.strategy.label_bounds(canvas.frame, canvas.frame.lanes);
    let max_crossings = usize::from(priority <= Priority::Fault);
    canvas.queue_label_request(
        priority,
        LabelRequest { texts, tone, placements, within, max_crossings },
    );
}
