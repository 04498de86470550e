//! Time runs to the right, with headings on the left and the axis below.

use super::{Content, Heading, Metrics, RaftMetrics, Room, Site, Strategy};
use crate::view::Anchor::{End, Middle, Start};
use crate::view::frame::NARROW_WIDTH;
use crate::view::{
    Area, Density, Font, Frame, Hatch, Label, Layout, Placement, Point, Priority, Px, Shape, Span,
    TimeScale, Tone, ViewMode, px,
};

/// Leaves room for the playhead's chip at the end of the axis.
const RIGHT_MARGIN: Px = px(24);

const RAFT: RaftMetrics = RaftMetrics {
    strip: [10, 22, 5],
    client: [13, 26],
    padding: [13, 30, 22],
    pitch: 82,
    role_bar: 26,
    lease_bar: 20,
    gaps: [9, 4],
};

const RAFT_COMPACT: RaftMetrics = RaftMetrics {
    strip: [5, 19, 3],
    client: [11, 22],
    padding: [6, 22, 14],
    pitch: 59,
    role_bar: 19,
    lease_bar: 16,
    gaps: [3, 2],
};

pub(super) struct Horizontal;

impl Strategy for Horizontal {
    fn metrics(&self, layout: &Layout, content: &Content) -> Metrics {
        let full = layout.density == Density::Full;
        let room = content.room();
        let (client, paused_client) = match (room, full, layout.steady) {
            (Room::Ample, true, false) => ([46, 17, 22, 9, 24], [56, 17, 28, 9, 28]),
            (Room::Ample, true, true) => ([44, 15, 24, 8, 22], [44, 15, 24, 8, 22]),
            (Room::Ample, false, _) => ([26, 12, 16, 8, 17], [32, 12, 21, 8, 21]),
            (Room::Limited, ..) => ([24, 11, 13, 6, 16], [28, 11, 17, 6, 17]),
            (Room::Tight, ..) => ([11, 7, 9, 4, 6], [11, 7, 9, 4, 6]),
        };
        let (service, chart, raft, raft_chart) = match (full, layout.steady) {
            (true, false) => ([26, 32, 22], [40, 26, 130, 34], RAFT, [28, 36, 36, 32]),
            (true, true) => ([22, 26, 21], [30, 22, 110, 24], RAFT_COMPACT, [14, 22, 22, 18]),
            (false, _) => ([20, 24, 14], [28, 22, 110, 22], RAFT_COMPACT, [14, 22, 22, 18]),
        };
        let width = layout.width as i32 * 100 / layout.zoom();
        let is_narrow = layout.is_simple() && px(width) < NARROW_WIDTH;
        let (width, gutter, chart) = if layout.is_simple() {
            // A narrow drawing has smaller margins, and long names get what the axis can spare.
            let spare = (content.heading_width.0 / 10 - 18).min(width - 340);
            let (min, max) = if is_narrow { (70, spare.max(78)) } else { (120, width / 4) };
            let gutter = content.heading_width.max(px(min)).min(px(max));
            // The axis gives up a little more to keep words whole.
            let unbroken = (content.min_heading_width + px(8)).min(px(width * 3 / 10));
            (width, gutter.max(unbroken), chart)
        } else if content.replica_count > 0 {
            (width.max(700), px(150), raft_chart)
        } else {
            let (min, max) = if full { (132, 210) } else { (108, 128) };
            (width, content.heading_width.max(px(min)).min(px((width / 5).clamp(128, max))), chart)
        };
        let length = (px(width) - gutter - RIGHT_MARGIN.max(content.trailing_width)).max(px(120));
        let (queue_rows, queue_row) = if full { (3, 16) } else { (1, 14) };
        let is_sparse = content.time_format.start.is_some()
            || layout.is_simple() && !is_narrow && content.replica_count == 0;
        Metrics {
            scale: TimeScale::new(content.range, gutter, length).with_gaps(content.gaps),
            origin: Px::ZERO,
            tick_spacing: if is_sparse { 80.0 } else { 56.0 },
            tick_lengths: if layout.is_simple() { [0, 5] } else { [4, 7] },
            room,
            client: if layout.steady { paused_client } else { client },
            paused_client,
            fold_offsets: [34, 65],
            service,
            queue: [content.max_waiters.min(queue_rows), 3, queue_row, 4],
            chart,
            chart_inverted: true,
            fence_hatch: Hatch::Fence,
            values: [chart[0], 17, 19, 13],
            raft,
            confines_labels: true,
            terse: false,
            shows_extras: full,
            steady: layout.steady,
        }
    }

    fn size_and_axis(&self, layout: &Layout, scale: &TimeScale, lanes: Span) -> (Point, Px) {
        let axis = lanes.1 + px(4);
        let width = Px(px(layout.width as i32).0 * 100 / layout.zoom());
        (Point::new(width.max(scale.end() + RIGHT_MARGIN), axis + px(30)), axis)
    }

    fn heading(&self, frame: &Frame, heading: &Heading) -> Vec<Shape> {
        let indent = px(if heading.appearance.is_some() { 18 } else { 0 });
        let mut at = Point::new(frame.margin() + indent, heading.baseline);
        let gap = px(if frame.view == ViewMode::Simple && frame.is_narrow() { 0 } else { 6 });
        let width = frame.scale.start() - at.x - heading.reserved_width - gap;
        let mut shapes = heading.wrapped_name_and_badge(at, width);
        for line in heading.notes.iter().flat_map(|note| Font::LABEL.wrap(note, width)) {
            at.y += px(15);
            if at.y + px(2) < heading.notes_end.unwrap_or(heading.lane.1) {
                shapes.push(heading.note(&line, at, width));
            }
        }
        shapes
    }

    fn tick_label(&self, frame: &Frame, along: Px, text: &str) -> Label {
        let x = along.min(frame.size.x - px(2) - Font::SMALL.width(text).half());
        Label::new(text, Point::new(x, frame.axis + px(20)), Middle, Tone::Number)
    }

    fn level_label(&self, frame: &Frame, across: Px, text: &str) -> Label {
        Label::new(text, Point::new(frame.scale.start() - px(8), across + px(4)), End, Tone::Number)
    }

    fn playhead_chip<'a>(&self, frame: &Frame, along: Px, time: &'a str) -> (Area, &'a str) {
        let w = Font::SMALL_BOLD.width(time).max(px(34)) + px(14);
        let x = (along - w.half()).min(frame.size.x - w);
        (Area { x, y: frame.axis + px(5), w, h: px(20) }, time)
    }

    fn align_with_axis(&self, label: Label) -> Label {
        Label { at: label.at.shifted(Px::ZERO, px(4)), ..label }
    }

    fn wrap(&self, text: &str, _: Tone, _: Span) -> String {
        text.to_owned()
    }

    fn placements(&self, frame: &Frame, site: Site) -> Vec<Placement> {
        let near = Placement::near;
        let below =
            |area: Area, x, dx, dy, anchor| near(Point::new(x, area.bottom()), dx, dy, anchor);
        match site {
            Site::Event { at, rows, gap, after } => {
                let mut placements = placements_above(at, rows, gap);
                placements.retain(|placement| !after || placement.anchor == Start);
                placements
            }
            Site::Detail(at) => vec![near(at, 8, 16, Start), near(at, -8, 16, End)],
            Site::Belief(area) => {
                let columns = 0..(area.w.0 / 200).clamp(1, 16);
                let mut placements: Vec<_> =
                    columns.map(|n| below(area, area.x, 5 + 20 * n, 14, Start)).collect();
                placements.insert(1, below(area, area.right(), -5, 14, End));
                placements
            }
            Site::Around(area) => {
                let row = |y| {
                    let at = |x| Point::new(x, y);
                    let middle = at(area.middle().x);
                    [
                        near(middle, 0, 0, Middle),
                        near(at(area.x), 0, 0, Start),
                        near(at(area.right()), 0, 0, End),
                        near(middle, 8, 0, Start),
                        near(middle, -8, 0, End),
                    ]
                };
                let mut placements = [area.y - px(9), area.bottom() + px(15)].map(row).concat();
                // A knob and its caption may take up the space next to the shape.
                let top = Point::new(area.middle().x, area.y - px(9));
                placements.extend([near(top, 52, 0, Start), near(top, -52, 0, End)]);
                placements
            }
            Site::Beside(area) => {
                let [left, right] = [area.x, area.right()].map(|x| Point::new(x, area.middle().y));
                let row = |dy| [near(right, 6, dy, Start), near(left, -6, dy, End)];
                let mut placements = [4, -3, 11, -11, 19].map(row).concat();
                placements.extend([near(right, 16, 4, Start), near(left, -16, 4, End)]);
                placements
            }
            Site::Pause(_) => Vec::new(),
            Site::Limit(area) => {
                let at = Point::new(area.x.max(area.right() - px(12)), area.y);
                let placement =
                    |dy| near(at, 12, dy + 4, Start).with_connector(at, at.shifted(px(8), px(dy)));
                [-8, -14, -20, -26].map(placement).into()
            }
            Site::Fault(area) => {
                vec![below(area, area.x, 0, 11, Start), below(area, area.right(), 0, 11, End)]
            }
            Site::Vacancy(area) => vec![below(area, area.middle().x, 0, 14, Middle)],
            Site::Outcome(at) => placements_beside(at, at, -3).collect(),
            Site::Values(first, last) => {
                let under = (first != last).then(|| near(first.lerp(last, 0.5), 0, 26, Middle));
                under.into_iter().chain(placements_beside(first, last, 14)).collect()
            }
            Site::FenceStart(at) => vec![near(at, 8, -8, Start), near(at, 8, 15, Start)],
            Site::FenceRise(at) => [4, -13, 20].map(|dy| near(at, -14, dy, End)).into(),
            Site::Lane(lane) => vec![near(Point::new(frame.scale.start(), lane.1), 8, -8, Start)],
            Site::Request(at) => vec![near(at, -8, 4, End)],
            Site::Pending(at) => vec![near(at, -8, 4, End), near(at, 10, -5, Start)],
            Site::Response(at) => vec![near(at, 13, 4, Start)],
        }
    }

    fn label_bounds(&self, frame: &Frame, lane: Span) -> Area {
        // If the run ends before the axis does, keep labels out of the blank space after the run.
        let end = frame.along(frame.until);
        let end = if end < frame.scale.end() { end } else { end + px(20) };
        frame.orientation.area((frame.scale.start(), end), (lane.0 + px(1), lane.1 - px(1)))
    }

    fn max_crossings(&self, _: Priority) -> usize {
        2
    }
}

/// Returns positions above a point. Higher rows are tried first with a line that connects the label
/// to the point, and then without, in case the line is blocked.
fn placements_above(at: Point, rows: i32, gap: i32) -> Vec<Placement> {
    let sides =
        |gap: i32, dy| [Placement::near(at, gap, dy, Start), Placement::near(at, -gap, dy, End)];
    let mut placements = [sides(gap, -9), sides(gap + 7, -9)].concat();
    placements.push(Placement::near(at, 0, -9, Middle));
    let higher = (1..rows).flat_map(|row| sides(gap, -9 - 16 * row));
    placements.extend(higher.clone().map(|placement| {
        placement.with_connector(
            Point::new(at.x, at.y - px(4)),
            Point::new(at.x, placement.at.y - px(8)),
        )
    }));
    placements.extend(higher);
    placements
}

/// Returns positions to the right of `last` and to the left of `first`.
fn placements_beside(first: Point, last: Point, dy: i32) -> impl Iterator<Item = Placement> {
    let sides =
        move |dy| [Placement::near(last, 14, dy, Start), Placement::near(first, -14, dy, End)];
    [dy, dy - 16, dy + 16, dy - 31].into_iter().flat_map(sides)
}
