//! Time runs to the right, with headings on the left and the axis below.
//!
//! The headings share a column called the *gutter*. The first part of this file chooses dimensions,
//! most of which come in three sizes ([`LaneSize`]). The second lists the positions that a label
//! may take around each kind of [`Site`].

use super::{
    BarMetrics, ChartMetrics, ClientMetrics, Content, Heading, Metrics, QueueMetrics, RaftMetrics,
    Room, Site, Strategy, ValueMetrics,
};
use crate::view::Anchor::{End, Middle, Start};
use crate::view::frame::{AXIS_HEIGHT, AXIS_TO_BASELINE, NARROW_WIDTH};
use crate::view::{
    Area, CENTER_TO_BASELINE, Density, Font, Frame, Hatch, Label, LabelRequest, Layout, Placement,
    Point, Priority, Px, Shape, Span, TimeScale, Tone, ViewMode, px, size,
};

/// Leaves room for the playhead's chip at the end of the axis.
const RIGHT_MARGIN: Px = px(24);

const MIN_AXIS_LENGTH: Px = px(120);
/// The least width of the Detailed view of a Raft group.
const MIN_RAFT_WIDTH: Px = px(700);
/// The width of the headings in that view.
const RAFT_GUTTER: Px = px(150);

const RAFT: RaftMetrics = RaftMetrics {
    strip: BarMetrics { before: px(10), thickness: px(22), after: px(5) },
    client_line: px(13),
    client_thickness: px(26),
    after_clients: px(13),
    before_replicas: px(30),
    after_replicas: px(22),
    replica_pitch: px(82),
    role_thickness: px(26),
    lease_thickness: px(20),
    lease_gap: px(9),
    promise_gap: px(4),
};

const RAFT_COMPACT: RaftMetrics = RaftMetrics {
    strip: BarMetrics { before: px(5), thickness: px(19), after: px(3) },
    client_line: px(11),
    client_thickness: px(22),
    after_clients: px(6),
    before_replicas: px(22),
    after_replicas: px(14),
    replica_pitch: px(59),
    role_thickness: px(19),
    lease_thickness: px(16),
    lease_gap: px(3),
    promise_gap: px(2),
};

/// The three sizes in which lanes come.
#[derive(Clone, Copy, PartialEq)]
enum LaneSize {
    Full,
    /// Short enough for a laptop screen. See [`Layout::steady`].
    Steady,
    /// Short enough for an embed.
    Min,
}

pub(super) struct Horizontal;

impl Strategy for Horizontal {
    fn metrics(&self, layout: &Layout, content: &Content) -> Metrics {
        let size = LaneSize::of(layout);
        let is_full_density = layout.density == Density::Full;
        let is_simple = layout.is_simple();
        let has_replicas = content.replica_count > 0;
        let room = content.room();

        // The drawing is laid out at a smaller width and then magnified. `zoom` is in percent.
        let mut width = px(layout.width as i32 * 100 / layout.zoom());
        let is_detailed_raft = has_replicas && !is_simple;
        if is_detailed_raft {
            width = width.max(MIN_RAFT_WIDTH);
        }
        let gutter = if is_simple {
            simple_gutter(width, content)
        } else if has_replicas {
            RAFT_GUTTER
        } else {
            lock_gutter(width, layout.density, content)
        };
        let right_margin = RIGHT_MARGIN.max(content.trailing_width);
        let axis_length = (width - gutter - right_margin).max(MIN_AXIS_LENGTH);
        let chart = if is_detailed_raft { size.term_chart() } else { size.token_chart() };

        let shows_time_of_day = content.time_format.start.is_some();
        let is_wide_simple_lock = is_simple && width >= NARROW_WIDTH && !has_replicas;
        let max_queue_rows = if is_full_density { 3 } else { 1 };
        let paused_client = size.paused_client(room);
        Metrics {
            scale: TimeScale::new(content.range, gutter, axis_length).with_gaps(content.gaps),
            origin: Px::ZERO,
            tick_spacing: if shows_time_of_day || is_wide_simple_lock { 80.0 } else { 56.0 },
            minor_tick: if is_simple { Px::ZERO } else { px(4) },
            major_tick: if is_simple { px(5) } else { px(7) },
            room,
            // A steady lane keeps its size when it gets a pause.
            client: if layout.steady { paused_client } else { size.client(room) },
            paused_client,
            denials_offset: px(34),
            renewals_offset: px(65),
            service: size.service(),
            queue: QueueMetrics {
                row_count: content.max_waiters.min(max_queue_rows),
                before: px(3),
                row_pitch: if is_full_density { px(16) } else { px(14) },
                after: px(4),
            },
            chart,
            chart_inverted: true,
            fence_hatch: Hatch::Fence,
            values: ValueMetrics {
                before_signs: chart.before,
                band: BarMetrics { before: px(17), thickness: px(19), after: px(13) },
            },
            raft: if size == LaneSize::Full { RAFT } else { RAFT_COMPACT },
            confines_labels: true,
            terse: false,
            shows_extras: is_full_density,
            steady: layout.steady,
        }
    }

    fn size_and_axis(&self, layout: &Layout, scale: &TimeScale, lanes: Span) -> (Point, Px) {
        let axis = lanes.end + size::GAP_S;
        let width = px(layout.width as i32) * 100 / layout.zoom();
        (Point::new(width.max(scale.end() + RIGHT_MARGIN), axis + AXIS_HEIGHT), axis)
    }

    fn heading(&self, frame: &Frame, heading: &Heading) -> Vec<Shape> {
        /// The room that a note needs below its baseline.
        const NOTE_DESCENT: Px = px(2);

        let indent = if heading.appearance.is_some() { Heading::BADGE_INDENT } else { Px::ZERO };
        let mut at = Point::new(frame.margin() + indent, heading.baseline);
        let is_cramped = frame.view == ViewMode::Simple && frame.is_narrow();
        let gap = if is_cramped { Px::ZERO } else { px(6) };
        let width = frame.scale.start() - at.x - heading.reserved_width - gap;
        let mut shapes = heading.wrapped_name_and_badge(at, width);

        let notes_end = heading.notes_end.unwrap_or(heading.lane.end);
        for line in heading.notes.iter().flat_map(|note| Font::LABEL.wrap(note, width)) {
            at.y += size::TEXT_BOX;
            if at.y + NOTE_DESCENT < notes_end {
                shapes.push(heading.note(&line, at, width));
            }
        }
        shapes
    }

    fn tick_label(&self, frame: &Frame, along: Px, text: &str) -> Label {
        let max_x = frame.size.x - px(2) - Font::SMALL.width(text).half();
        let at = Point::new(along.min(max_x), frame.axis + AXIS_TO_BASELINE);
        Label::new(text, at, Middle, Tone::Number)
    }

    fn level_label(&self, frame: &Frame, across: Px, text: &str) -> Label {
        let at = Point::new(frame.scale.start() - px(8), across + CENTER_TO_BASELINE);
        Label::new(text, at, End, Tone::Number)
    }

    fn playhead_chip<'a>(&self, frame: &Frame, along: Px, time: &'a str) -> (Area, &'a str) {
        const MIN_TEXT_WIDTH: Px = px(34);
        const PADDING: Px = px(7);

        let w = Font::SMALL_BOLD.width(time).max(MIN_TEXT_WIDTH) + PADDING * 2;
        let x = (along - w.half()).min(frame.size.x - w);
        (Area { x, y: frame.axis + px(5), w, h: px(20) }, time)
    }

    fn align_with_axis(&self, label: Label) -> Label {
        Label { at: label.at.shifted(Px::ZERO, CENTER_TO_BASELINE), ..label }
    }

    fn wrap(&self, text: &str, _: Tone, _: Span) -> String {
        text.to_owned()
    }

    // The numbers are offsets in pixels from the site to the label's baseline: right, then down.
    fn placements(&self, frame: &Frame, site: Site) -> Vec<Placement> {
        let near = Placement::near;
        let below =
            |area: Area, x, dx, dy, anchor| near(Point::new(x, area.bottom()), dx, dy, anchor);
        match site {
            Site::Event { at, row_count, gap_pixels, must_follow } => {
                let mut placements = placements_above(at, row_count, gap_pixels);
                // A label that starts at its anchor extends to the right, which is later in time.
                placements.retain(|placement| !must_follow || placement.anchor == Start);
                placements
            }
            Site::Detail(at) => Placement::either_side(at, 8, 16).into(),
            Site::Belief(area) => placements_below_band(area),
            Site::Around(area) => placements_around(area),
            Site::Beside(area) => {
                let left = Point::new(area.x, area.middle().y);
                let right = Point::new(area.right(), area.middle().y);
                let row = |dy| [near(right, 6, dy, Start), near(left, -6, dy, End)];
                let mut placements = [4, -3, 11, -11, 19].map(row).concat();
                placements.extend([near(right, 16, 4, Start), near(left, -16, 4, End)]);
                placements
            }
            Site::After(area) => {
                let mut placements = self.placements(frame, Site::Beside(area));
                placements.retain(|placement| placement.anchor == Start);
                placements
            }
            // The labels of events need the room around a pause. Only a leader line gets past them.
            Site::Pause(_) | Site::Callout => Vec::new(),
            Site::Fault(area) => {
                let mut placements = self.placements(frame, Site::Beside(area));
                placements.truncate(2);
                placements.extend([
                    below(area, area.x, 0, 11, Start),
                    below(area, area.right(), 0, 11, End),
                ]);
                placements.push(near(Point::new(area.x, area.y), 0, -5, Start));
                placements
            }
            Site::Below(area) => vec![below(area, area.middle().x, 0, 14, Middle)],
            Site::Outcome(at) => placements_beside(at, at, -3).collect(),
            Site::Values(first, last) => {
                let under = (first != last).then(|| near(first.lerp(last, 0.5), 0, 26, Middle));
                under.into_iter().chain(placements_beside(first, last, 14)).collect()
            }
            Site::FenceStart(at) => vec![near(at, 8, -8, Start), near(at, 8, 15, Start)],
            Site::FenceRise(at) => [4, -13, 20].map(|dy| near(at, -14, dy, End)).into(),
            Site::Lane(lane) => vec![near(Point::new(frame.scale.start(), lane.end), 8, -8, Start)],
            Site::Request(at) => vec![near(at, -8, 4, End)],
            Site::Pending(at) => vec![near(at, -8, 4, End), near(at, 10, -5, Start)],
            Site::Response(at) => vec![near(at, 13, 4, Start)],
        }
    }

    fn label_bounds(&self, frame: &Frame, lane: Span) -> Area {
        // If the run ends before the axis does, keep labels out of the blank space after the run.
        // Otherwise they may reach a little into the right margin.
        const OVERHANG: Px = px(20);

        let run_end = frame.along(frame.until);
        let end = if run_end < frame.scale.end() { run_end } else { run_end + OVERHANG };
        frame.orientation.area(Span::new(frame.scale.start(), end), lane.shrunk(px(1)))
    }

    fn max_crossings(&self, _: Priority) -> usize {
        LabelRequest::DEFAULT_MAX_CROSSINGS
    }
}

impl LaneSize {
    const fn of(layout: &Layout) -> Self {
        match layout.density {
            Density::Full if layout.steady => Self::Steady,
            Density::Full => Self::Full,
            Density::Min => Self::Min,
        }
    }

    const fn client(self, room: Room) -> ClientMetrics {
        match (room, self) {
            (Room::Ample, Self::Full) => ClientMetrics {
                before_line: px(46),
                pause_reach: px(17),
                belief_gap: px(22),
                belief_thickness: px(9),
                after_belief: px(24),
            },
            (Room::Ample, Self::Steady) => ClientMetrics {
                before_line: px(44),
                pause_reach: px(15),
                belief_gap: px(24),
                belief_thickness: px(8),
                after_belief: px(22),
            },
            (Room::Ample, Self::Min) => ClientMetrics {
                before_line: px(26),
                pause_reach: px(12),
                belief_gap: px(16),
                belief_thickness: px(8),
                after_belief: px(17),
            },
            (Room::Limited, _) => ClientMetrics {
                before_line: px(24),
                pause_reach: px(11),
                belief_gap: px(13),
                belief_thickness: px(6),
                after_belief: px(16),
            },
            (Room::Tight, _) => ClientMetrics {
                before_line: px(11),
                pause_reach: px(7),
                belief_gap: px(9),
                belief_thickness: px(4),
                after_belief: px(6),
            },
        }
    }

    /// Returns the lane of a client that has a pause, which needs more room around the line.
    const fn paused_client(self, room: Room) -> ClientMetrics {
        let base = self.client(room);
        match (room, self) {
            (Room::Ample, Self::Full) => ClientMetrics {
                before_line: px(56),
                belief_gap: px(28),
                after_belief: px(28),
                ..base
            },
            (Room::Ample, Self::Min) => ClientMetrics {
                before_line: px(32),
                belief_gap: px(21),
                after_belief: px(21),
                ..base
            },
            (Room::Limited, _) => ClientMetrics {
                before_line: px(28),
                belief_gap: px(17),
                after_belief: px(17),
                ..base
            },
            (Room::Ample, Self::Steady) | (Room::Tight, _) => base,
        }
    }

    const fn service(self) -> BarMetrics {
        match self {
            Self::Full => BarMetrics { before: px(26), thickness: px(32), after: px(22) },
            Self::Steady => BarMetrics { before: px(22), thickness: px(26), after: px(21) },
            Self::Min => BarMetrics { before: px(20), thickness: px(24), after: px(14) },
        }
    }

    const fn token_chart(self) -> ChartMetrics {
        match self {
            Self::Full => ChartMetrics {
                before: px(40),
                level_spacing: px(26),
                max_extent: px(130),
                after: px(34),
            },
            Self::Steady => ChartMetrics {
                before: px(30),
                level_spacing: px(22),
                max_extent: px(110),
                after: px(24),
            },
            Self::Min => ChartMetrics {
                before: px(28),
                level_spacing: px(22),
                max_extent: px(110),
                after: px(22),
            },
        }
    }

    /// Returns the chart of a resource that a Raft group writes to.
    const fn term_chart(self) -> ChartMetrics {
        match self {
            Self::Full => ChartMetrics {
                before: px(28),
                level_spacing: px(36),
                max_extent: px(36),
                after: px(32),
            },
            Self::Steady | Self::Min => ChartMetrics {
                before: px(14),
                level_spacing: px(22),
                max_extent: px(22),
                after: px(18),
            },
        }
    }
}

/// Returns the width of the headings in a Simple view that is `width` wide.
fn simple_gutter(width: Px, content: &Content) -> Px {
    const MIN_WIDE_GUTTER: Px = px(120);

    let gutter = if width < NARROW_WIDTH {
        narrow_simple_gutter(width, content.heading_width)
    } else {
        let quarter = px(width.whole_pixels() / 4);
        content.heading_width.max(MIN_WIDE_GUTTER).min(quarter)
    };

    // The axis gives up a little more, up to 30% of the drawing, to keep words whole.
    let unbroken = content.min_heading_width + size::GAP_L;
    gutter.max(unbroken.min(px(width.whole_pixels() * 3 / 10)))
}

/// Returns the width of the headings on a phone, where long names get what the axis can spare.
fn narrow_simple_gutter(width: Px, heading_width: Px) -> Px {
    const MIN_GUTTER: Px = px(70);
    /// The width that headings may have even if the axis cannot spare it.
    const GUARANTEED_WIDTH: Px = px(78);
    /// The width that the drawing prefers to keep for everything but the headings.
    const PLOT_WIDTH: Px = px(340);
    /// The width that the smaller margins of a heading save.
    const MARGIN_SAVING: Px = px(18);

    let needed = px(heading_width.whole_pixels()) - MARGIN_SAVING;
    let spare = width - PLOT_WIDTH;
    let max = needed.min(spare).max(GUARANTEED_WIDTH);
    heading_width.max(MIN_GUTTER).min(max)
}

/// Returns the width of the headings in the Detailed view of a lock that is `width` wide.
fn lock_gutter(width: Px, density: Density, content: &Content) -> Px {
    let fifth = px(width.whole_pixels() / 5);
    let (min, max) = match density {
        Density::Full => (px(132), fifth.clamp(px(128), px(210))),
        Density::Min => (px(108), px(128)),
    };
    // In a narrow drawing, the maximum is below the minimum and wins.
    content.heading_width.max(min).min(max)
}

/// Returns positions above a point. Higher rows are tried first with a line that connects the label
/// to the point, and then without, in case the line is blocked.
fn placements_above(at: Point, rows: i32, gap: i32) -> Vec<Placement> {
    const FIRST_ROW: i32 = -9;
    const ROW_PITCH: i32 = 16;

    let mut placements = Vec::new();
    placements.extend(Placement::either_side(at, gap, FIRST_ROW));
    placements.extend(Placement::either_side(at, gap + 7, FIRST_ROW));
    placements.push(Placement::near(at, 0, FIRST_ROW, Middle));

    let higher =
        (1..rows).flat_map(|row| Placement::either_side(at, gap, FIRST_ROW - ROW_PITCH * row));
    for placement in higher.clone() {
        let foot = Point::new(at.x, at.y - px(4));
        let top = Point::new(at.x, placement.at.y - px(8));
        placements.push(placement.with_connector(foot, top));
    }
    placements.extend(higher);
    placements
}

/// Returns positions below a band: at its start, at its end, and then at intervals in between.
fn placements_below_band(band: Area) -> Vec<Placement> {
    const COLUMN_PITCH: i32 = 20;
    const MAX_COLUMNS: i32 = 16;

    let left = Point::new(band.x, band.bottom());
    let right = Point::new(band.right(), band.bottom());
    let column = |n| Placement::near(left, 5 + COLUMN_PITCH * n, 14, Start);
    let column_count = (band.w.whole_pixels() / COLUMN_PITCH).clamp(1, MAX_COLUMNS);
    let mut placements = vec![column(0), Placement::near(right, -5, 14, End)];
    placements.extend((1..column_count).map(column));
    placements
}

/// Returns positions in the row above an area, and then in the row below it.
fn placements_around(area: Area) -> Vec<Placement> {
    let above = area.y - px(9);
    let below = area.bottom() + px(15);
    let mut placements = Vec::new();
    for baseline in [above, below] {
        let at = |x| Point::new(x, baseline);
        placements.push(Placement::near(at(area.middle().x), 0, 0, Middle));
        placements.push(Placement::near(at(area.x), 0, 0, Start));
        placements.push(Placement::near(at(area.right()), 0, 0, End));
        placements.extend(Placement::either_side(at(area.middle().x), 8, 0));
    }
    // A knob and its caption may take up the space next to the shape.
    placements.extend(Placement::either_side(Point::new(area.middle().x, above), 52, 0));
    placements
}

/// Returns positions to the right of `last` and to the left of `first`. The best row has its
/// baseline `dy` pixels below them, and the others lie above and below that row.
fn placements_beside(first: Point, last: Point, dy: i32) -> impl Iterator<Item = Placement> {
    let sides =
        move |dy| [Placement::near(last, 14, dy, Start), Placement::near(first, -14, dy, End)];
    [dy, dy - 16, dy + 16, dy - 31].into_iter().flat_map(sides)
}
