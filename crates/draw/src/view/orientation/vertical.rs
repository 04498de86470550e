//! Time runs down, with headings at the top and the axis on the left.

use leaseline::sim::time::Instant;

use super::{Content, Heading, Metrics, RaftMetrics, Room, Site, Strategy};
use crate::view::Anchor::{End, Middle, Start};
use crate::view::ticks::{ticks, without_unit};
use crate::view::{
    Area, Font, Frame, Hatch, Label, Layout, Placement, Point, Priority, Px, Shape, Span,
    TimeScale, Tone, px,
};

const HEADER: Px = px(36);
const TICK_SPACING: f64 = 36.0;

pub(super) struct Vertical;

impl Strategy for Vertical {
    fn metrics(&self, layout: &Layout, content: &Content) -> Metrics {
        let queue_rows = content.max_waiters.min(2);
        let service = if queue_rows > 1 { 66 } else { 54 };
        // The widths of a resource and of the lock service or group, and the minimum axis length.
        let (resource, coordinator, min_length) =
            match (content.replica_count, content.resource_count) {
                (0, 0 | 1) => (100, service + 8, 440.0),
                (0, _) => (76, service + 8, 440.0),
                (replicas, 0) => (0, 40 + 50 * replicas, 540.0),
                (replicas, _) => (64, 22 + 50 * replicas, 540.0),
            };
        let seconds = |at: Instant| content.gaps.compress(at.micros() as f64) / 1e6;
        let length = (seconds(content.range.to) - seconds(content.range.from)) * 25.0;
        let length =
            px(layout.axis_length.unwrap_or(length.clamp(min_length, 900.0) as u32) as i32);
        let scale = TimeScale::new(content.range, HEADER, length).with_gaps(content.gaps);
        let numbers = ticks(&scale, content.time_format, TICK_SPACING)
            .into_iter()
            .filter_map(|tick| tick.text);
        let origin = numbers
            .map(|text| Font::SMALL.width(without_unit(&text)) + px(12))
            .fold(px(34), Px::max);

        // The clients share the remaining width.
        let rest =
            layout.width as i32 - origin.0 / 10 - coordinator - resource * content.resource_count;
        let width = (rest / content.client_count.max(1)).clamp(44, 140);
        let line = width * 38 / 100;
        let (room, client) = match width {
            80.. => (Room::Ample, [line, 13, 20, 8, width - line - 28]),
            _ => (content.room().min(Room::Limited), [16, 9, 12, 5, width - 33]),
        };
        Metrics {
            scale,
            origin,
            tick_spacing: TICK_SPACING,
            tick_lengths: [0, 0],
            room,
            client,
            paused_client: client,
            fold_offsets: [22, 22],
            service: [12, 30, service - 42],
            queue: [queue_rows, 1, 12, 0],
            chart: [18, resource - 32, resource - 32, 14],
            chart_inverted: false,
            fence_hatch: Hatch::FenceDown,
            values: [26, 16, resource - 46, 4],
            raft: RaftMetrics {
                strip: [2, 18, 2],
                client: [10, width],
                padding: [0, 18, 6],
                pitch: 50,
                role_bar: 22,
                lease_bar: 18,
                gaps: [2, 2],
            },
            confines_labels: false,
            terse: true,
            shows_extras: false,
            steady: layout.steady,
        }
    }

    fn size_and_axis(&self, layout: &Layout, scale: &TimeScale, lanes: Span) -> (Point, Px) {
        (Point::new(lanes.1.max(px(layout.width as i32)), scale.end() + px(12)), lanes.0)
    }

    fn heading(&self, frame: &Frame, heading: &Heading) -> Vec<Shape> {
        let left = heading.lane.0 + heading.indent + px(2);
        let right = (heading.lane.1 + heading.indent.max(Px::ZERO) - px(4)).min(frame.size.x);
        let x = left + px(if heading.appearance.is_some() { 14 } else { 0 });
        if right - x < px(16) {
            return Vec::new();
        }
        let mut shapes = heading.name_and_badge(Point::new(x, px(14)), right - x);
        let at = Point::new(left, px(29));
        let width = (right + px(4)).min(frame.size.x) - left;
        shapes.extend(heading.short_note.iter().map(|note| heading.note(note, at, width)));
        shapes
    }

    fn tick_label(&self, frame: &Frame, along: Px, text: &str) -> Label {
        Label::new(text, Point::new(frame.axis - px(8), along + px(4)), End, Tone::Number)
    }

    fn level_label(&self, frame: &Frame, across: Px, text: &str) -> Label {
        let x = across.min(frame.size.x - px(2) - Font::SMALL.width(text).half());
        Label::new(text, Point::new(x, px(30)), Middle, Tone::Number)
    }

    fn playhead_chip<'a>(&self, frame: &Frame, along: Px, time: &'a str) -> (Area, &'a str) {
        let text = time.strip_suffix("\u{a0}s").unwrap_or(time);
        let w = (frame.axis - px(2)).max(Font::SMALL_BOLD.width(text) + px(8));
        (Area { x: px(2), y: along - px(10), w, h: px(20) }, text)
    }

    fn align_with_axis(&self, label: Label) -> Label {
        Label { at: label.at.shifted(px(-4), Px::ZERO), rotated: true, ..label }
    }

    fn wrap(&self, text: &str, tone: Tone, lane: Span) -> String {
        tone.font().wrap(text, (lane.1 - lane.0 - px(24)).max(px(54))).join("\n")
    }

    fn placements(&self, frame: &Frame, site: Site) -> Vec<Placement> {
        let near = Placement::near;
        let right_of = |area: Area, dx| {
            let rows = 0..(area.h.0 / 140).clamp(1, 12);
            rows.map(|n| near(Point::new(area.right(), area.y), dx, 12 + 14 * n, Start)).collect()
        };
        match site {
            Site::Event { at, .. } => {
                [4, 16, -8, 28].map(|dy| [near(at, 8, dy, Start), near(at, -8, dy, End)]).concat()
            }
            Site::Around(area) | Site::Beside(area) | Site::Belief(area) => right_of(area, 5),
            Site::Pause(area) => right_of(area, 20),
            Site::Vacancy(area) => vec![near(Point::new(area.x, area.middle().y), 0, 4, Start)],
            Site::Outcome(at) => {
                let edge = Point::new(frame.size.x, at.y);
                let row = |dy| {
                    [near(at, 0, dy, Middle), near(edge, -3, dy, End), near(at, -40, dy, Middle)]
                };
                [21, -11, 33, -23].map(row).concat()
            }
            Site::FenceRise(at) => [-13, -25, 22].map(|dy| near(at, 12, dy, End)).into(),
            Site::Lane(lane) => vec![near(Point::new(lane.1, HEADER), -2, 14, End)],
            Site::Request(at) => [-4, -18, -32].map(|dy| near(at, 12, dy, Start)).into(),
            Site::Pending(at) => vec![near(at, 6, 14, Start)],
            Site::Response(at) => [(12, 4), (-10, 21), (12, -10), (12, -24)]
                .map(|(dx, dy)| near(at, dx, dy, Start))
                .into(),
            Site::Detail(_)
            | Site::Limit(_)
            | Site::Fault(_)
            | Site::Values(..)
            | Site::FenceStart(_) => Vec::new(),
        }
    }

    /// Columns are narrow, so labels may extend into other lanes.
    fn label_bounds(&self, frame: &Frame, _: Span) -> Area {
        let across = (frame.axis + px(2), frame.size.x - px(2));
        frame.orientation.area((HEADER, frame.along(frame.until)), across)
    }

    /// Allows one crossing for outcomes and faults, and none for other labels. Message arrows run
    /// almost parallel to the text, so a crossing looks like a strikethrough.
    fn max_crossings(&self, priority: Priority) -> usize {
        usize::from(priority <= Priority::Fault)
    }
}
