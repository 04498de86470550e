//! Time runs down, with headings at the top and the axis on the left.
//!
//! This is the layout for phones, where width is scarce. The lock service or the replicas and the
//! resources get columns of fixed widths, and the clients share the rest.

use leaseline::sim::time::Instant;

use super::{
    BarMetrics, ChartMetrics, ClientMetrics, Content, Heading, Metrics, QueueMetrics, RaftMetrics,
    Room, Site, Strategy, ValueMetrics,
};
use crate::view::Anchor::{End, Middle, Start};
use crate::view::ticks::{ticks, without_unit};
use crate::view::{
    Area, CENTER_TO_BASELINE, Font, Frame, Hatch, Label, Layout, Placement, Point, Priority, Px,
    Shape, Span, TimeScale, Tone, px, size,
};

/// The height of the headings above the lanes.
const HEADER: Px = px(36);
/// The minimum distance between tick labels, in pixels.
const TICK_SPACING: f64 = 36.0;
/// The distance from one replica's column to the next.
const REPLICA_PITCH: Px = px(50);
const MAX_QUEUE_ROWS: i32 = 2;
const MIN_CLIENT_WIDTH: Px = px(44);
const MAX_CLIENT_WIDTH: Px = px(140);
/// The width from which a client's column has room for all of its labels.
const AMPLE_CLIENT_WIDTH: Px = px(80);

pub(super) struct Vertical;

impl Strategy for Vertical {
    fn metrics(&self, layout: &Layout, content: &Content) -> Metrics {
        let scale = time_scale(layout, content);
        let origin = axis_width(&scale, content);

        let queue_rows = content.max_waiters.min(MAX_QUEUE_ROWS);
        let service_width = if queue_rows > 1 { px(66) } else { px(54) };
        let resource_width = resource_width(content);

        // The clients share the remaining width, in whole pixels.
        let taken = origin
            + coordinator_width(content, service_width)
            + resource_width * content.resource_count;
        let remaining = layout.width as i32 - taken.whole_pixels();
        let client_width =
            px(remaining / content.client_count.max(1)).clamp(MIN_CLIENT_WIDTH, MAX_CLIENT_WIDTH);
        let room = if client_width >= AMPLE_CLIENT_WIDTH {
            Room::Ample
        } else {
            content.room().min(Room::Limited)
        };
        let client = client_metrics(client_width, room);

        Metrics {
            scale,
            origin,
            tick_spacing: TICK_SPACING,
            minor_tick: Px::ZERO,
            major_tick: Px::ZERO,
            room,
            client,
            paused_client: client,
            denials_offset: px(22),
            renewals_offset: px(22),
            service: bar_in_column(service_width, px(12), px(30)),
            queue: QueueMetrics {
                row_count: queue_rows,
                before: px(1),
                row_pitch: px(12),
                after: Px::ZERO,
            },
            chart: chart_metrics(resource_width),
            chart_inverted: false,
            fence_hatch: Hatch::FenceDown,
            values: value_metrics(resource_width),
            raft: RaftMetrics {
                strip: BarMetrics { before: px(2), thickness: px(18), after: px(2) },
                client_line: px(10),
                client_thickness: client_width,
                after_clients: Px::ZERO,
                before_replicas: px(18),
                after_replicas: px(6),
                replica_pitch: REPLICA_PITCH,
                role_thickness: px(22),
                lease_thickness: px(18),
                lease_gap: px(2),
                promise_gap: px(2),
            },
            confines_labels: false,
            terse: true,
            shows_extras: false,
            steady: layout.steady,
        }
    }

    fn size_and_axis(&self, layout: &Layout, scale: &TimeScale, lanes: Span) -> (Point, Px) {
        let width = lanes.end.max(px(layout.width as i32));
        (Point::new(width, scale.end() + size::LABEL_ROW), lanes.start)
    }

    fn heading(&self, frame: &Frame, heading: &Heading) -> Vec<Shape> {
        const MIN_NAME_WIDTH: Px = px(16);
        const NAME_BASELINE: Px = px(14);
        const NOTE_BASELINE: Px = px(29);

        let left = heading.lane.start + heading.indent + size::GAP_XS;
        let right =
            (heading.lane.end + heading.indent.max(Px::ZERO) - size::GAP_S).min(frame.size.x);
        let name_left = if heading.appearance.is_some() { left + size::BADGE_OFFSET } else { left };
        let name_width = right - name_left;
        if name_width < MIN_NAME_WIDTH {
            return Vec::new();
        }

        let mut shapes = heading.name_and_badge(Point::new(name_left, NAME_BASELINE), name_width);
        if let Some(note) = &heading.short_note {
            let width = (right + size::GAP_S).min(frame.size.x) - left;
            shapes.push(heading.note(note, Point::new(left, NOTE_BASELINE), width));
        }
        shapes
    }

    fn tick_label(&self, frame: &Frame, along: Px, text: &str) -> Label {
        let at = Point::new(frame.axis - px(8), along + CENTER_TO_BASELINE);
        Label::new(text, at, End, Tone::Number)
    }

    fn level_label(&self, frame: &Frame, across: Px, text: &str) -> Label {
        const BASELINE: Px = px(30);

        let max_x = frame.size.x - px(2) - Font::SMALL.width(text).half();
        Label::new(text, Point::new(across.min(max_x), BASELINE), Middle, Tone::Number)
    }

    fn playhead_chip<'a>(&self, frame: &Frame, along: Px, time: &'a str) -> (Area, &'a str) {
        let text = time.strip_suffix("\u{a0}s").unwrap_or(time);
        let w = (frame.axis - px(2)).max(Font::SMALL_BOLD.width(text) + px(8));
        (Area { x: px(2), y: along - px(10), w, h: px(20) }, text)
    }

    fn align_with_axis(&self, label: Label) -> Label {
        Label { at: label.at.shifted(-CENTER_TO_BASELINE, Px::ZERO), rotated: true, ..label }
    }

    fn wrap(&self, text: &str, tone: Tone, lane: Span) -> String {
        const MARGINS: Px = px(24);
        const MIN_WIDTH: Px = px(54);

        tone.font().wrap(text, (lane.length() - MARGINS).max(MIN_WIDTH)).join("\n")
    }

    // The numbers are offsets in pixels from the site to the label's baseline: right, then down.
    fn placements(&self, frame: &Frame, site: Site) -> Vec<Placement> {
        const ROW_PITCH: i32 = 14;
        const MAX_ROWS: i32 = 12;

        let near = Placement::near;
        let right_of = |area: Area, dx| {
            let corner = Point::new(area.right(), area.y);
            let row_count = (area.h.whole_pixels() / ROW_PITCH).clamp(1, MAX_ROWS);
            (0..row_count).map(|row| near(corner, dx, 12 + ROW_PITCH * row, Start)).collect()
        };
        match site {
            Site::Event { at, .. } => {
                [4, 16, -8, 28].map(|dy| Placement::either_side(at, 8, dy)).concat()
            }
            Site::Around(area)
            | Site::Beside(area)
            | Site::After(area)
            | Site::Belief(area)
            | Site::Fault(area) => right_of(area, 5),
            Site::Pause(area) => right_of(area, 20),
            Site::Below(area) => vec![near(Point::new(area.x, area.middle().y), 0, 4, Start)],
            Site::Outcome(at) => {
                let edge = Point::new(frame.size.x, at.y);
                let row = |dy| {
                    [near(at, 0, dy, Middle), near(edge, -3, dy, End), near(at, -40, dy, Middle)]
                };
                [21, -11, 33, -23].map(row).concat()
            }
            Site::FenceRise(at) => [-13, -25, 22].map(|dy| near(at, 12, dy, End)).into(),
            Site::Lane(lane) => vec![near(Point::new(lane.end, HEADER), -2, 14, End)],
            Site::Request(at) => [-4, -18, -32].map(|dy| near(at, 12, dy, Start)).into(),
            Site::Pending(at) => vec![near(at, 6, 14, Start)],
            Site::Response(at) => [(12, 4), (-10, 21), (12, -10), (12, -24)]
                .map(|(dx, dy)| near(at, dx, dy, Start))
                .into(),
            // A column has no room for these labels.
            Site::Callout | Site::Detail(_) | Site::Values(..) | Site::FenceStart(_) => Vec::new(),
        }
    }

    /// Columns are narrow, so labels may extend into other lanes.
    fn label_bounds(&self, frame: &Frame, _: Span) -> Area {
        let across = Span::new(frame.axis, frame.size.x).shrunk(px(2));
        frame.orientation.area(Span::new(HEADER, frame.along(frame.until)), across)
    }

    /// Allows one crossing for outcomes and faults, and none for other labels. Message arrows run
    /// almost parallel to the text, so a crossing looks like a strikethrough.
    fn max_crossings(&self, priority: Priority) -> usize {
        priority.strict_crossing_limit()
    }
}

/// Returns the width to set aside for the lock service or the replicas, including their margins.
fn coordinator_width(content: &Content, service_width: Px) -> Px {
    if content.replica_count == 0 {
        return service_width + px(8);
    }
    // A group without resources also has a strip for the values of its own register.
    let margins = if content.resource_count == 0 { px(40) } else { px(22) };
    margins + REPLICA_PITCH * content.replica_count
}

/// Returns the width of each resource's column.
const fn resource_width(content: &Content) -> Px {
    let is_raft = content.replica_count > 0;
    match content.resource_count {
        0 if is_raft => Px::ZERO,
        _ if is_raft => px(64),
        0 | 1 => px(100),
        _ => px(76),
    }
}

/// Returns a scale that grows with the visible duration, unless the layout sets its length.
fn time_scale(layout: &Layout, content: &Content) -> TimeScale {
    const PIXELS_PER_SECOND: f64 = 25.0;
    const MAX_PIXELS: f64 = 900.0;

    let seconds = |at: Instant| content.gaps.compress(at.micros() as f64) / 1e6;
    let pixels = (seconds(content.range.to) - seconds(content.range.from)) * PIXELS_PER_SECOND;
    let min_pixels = if content.replica_count == 0 { 440.0 } else { 540.0 };
    let length = layout.axis_length.unwrap_or(pixels.clamp(min_pixels, MAX_PIXELS) as u32);
    TimeScale::new(content.range, HEADER, px(length as i32)).with_gaps(content.gaps)
}

/// Returns the width that the axis needs for its labels.
fn axis_width(scale: &TimeScale, content: &Content) -> Px {
    const MARGINS: Px = px(12);
    const MIN_WIDTH: Px = px(34);

    ticks(scale, content.time_format, TICK_SPACING)
        .into_iter()
        .filter_map(|tick| tick.text)
        .map(|text| Font::SMALL.width(without_unit(&text)) + MARGINS)
        .fold(MIN_WIDTH, Px::max)
}

/// Divides a client's column. The margin after the belief band gets whatever is left.
fn client_metrics(width: Px, room: Room) -> ClientMetrics {
    let is_ample = room == Room::Ample;
    let before_line = if is_ample { px(width.whole_pixels() * 38 / 100) } else { px(16) };
    let pause_reach = if is_ample { px(13) } else { px(9) };
    let belief_gap = if is_ample { px(20) } else { px(12) };
    let belief_thickness = if is_ample { px(8) } else { px(5) };
    let after_belief = width - before_line - belief_gap - belief_thickness;
    ClientMetrics { before_line, pause_reach, belief_gap, belief_thickness, after_belief }
}

/// Returns a bar whose trailing margin fills the rest of a column.
fn bar_in_column(width: Px, before: Px, thickness: Px) -> BarMetrics {
    BarMetrics { before, thickness, after: width - before - thickness }
}

/// Returns a chart whose levels fill a column.
fn chart_metrics(width: Px) -> ChartMetrics {
    let before = px(18);
    let after = px(14);
    let extent = width - before - after;
    ChartMetrics { before, level_spacing: extent, max_extent: extent, after }
}

/// Returns a lane whose band of values fills the rest of a column.
fn value_metrics(width: Px) -> ValueMetrics {
    let before_signs = px(26);
    let before = px(16);
    let after = px(4);
    let thickness = width - before_signs - before - after;
    ValueMetrics { before_signs, band: BarMetrics { before, thickness, after } }
}
