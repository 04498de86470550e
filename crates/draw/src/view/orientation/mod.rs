//! Everything that depends on the direction of time: the coordinate mapping, the [`Metrics`], and
//! the label [`Strategy`].

mod horizontal;
mod vertical;

use leaseline::sim::time::TimeRange;
use leaseline::trace::describe::TimeFormat;

use super::labels::LINE_HEIGHT;
use super::{
    Appearance, Area, Frame, Gaps, Hatch, Label, Layout, Placement, Point, Priority, Px, Shape,
    Span, TimeScale, Tone, px,
};

/// The direction of the time axis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Orientation {
    /// Time runs to the right, and lanes are rows.
    #[default]
    Horizontal,
    /// Time runs down, and lanes are columns. Used on narrow screens.
    Vertical,
}

impl Orientation {
    pub(super) const fn strategy(self) -> &'static dyn Strategy {
        match self {
            Self::Horizontal => &horizontal::Horizontal,
            Self::Vertical => &vertical::Vertical,
        }
    }

    /// Returns the CSS classes of an `<svg>` element in this orientation.
    pub const fn svg_class(self) -> &'static str {
        match self {
            Self::Horizontal => "ll",
            Self::Vertical => "ll is-down",
        }
    }

    /// Returns the value of `aria-orientation` for sliders.
    pub(crate) const fn aria(self) -> &'static str {
        match self {
            Self::Horizontal => "horizontal",
            Self::Vertical => "vertical",
        }
    }

    /// Converts (along, across) to (x, y), or the reverse.
    pub const fn transform<T: Copy>(self, a: T, b: T) -> (T, T) {
        match self {
            Self::Horizontal => (a, b),
            Self::Vertical => (b, a),
        }
    }

    /// Converts positions along and across the time axis to a screen point.
    pub const fn point(self, along: Px, across: Px) -> Point {
        let (x, y) = self.transform(along, across);
        Point::new(x, y)
    }

    /// Returns a point's position along the time axis.
    pub const fn along(self, point: Point) -> Px {
        let (along, _) = self.transform(point.x, point.y);
        along
    }

    /// Returns a point's position across the time axis.
    pub const fn across(self, point: Point) -> Px {
        let (_, across) = self.transform(point.x, point.y);
        across
    }

    /// Moves a point along and across the time axis.
    pub fn shift(self, point: Point, along: Px, across: Px) -> Point {
        let (dx, dy) = self.transform(along, across);
        point.shifted(dx, dy)
    }

    /// Converts extents along and across the time axis to a screen rectangle.
    pub fn area(self, along: Span, across: Span) -> Area {
        Area::between(self.point(along.start, across.start), self.point(along.end, across.end))
    }

    /// Returns the extent of an area along the time axis.
    pub fn span_along(self, area: Area) -> Span {
        match self {
            Self::Horizontal => Span::new(area.x, area.right()),
            Self::Vertical => Span::new(area.y, area.bottom()),
        }
    }

    /// Returns the extent of an area across the time axis.
    pub fn span_across(self, area: Area) -> Span {
        match self {
            Self::Horizontal => Span::new(area.y, area.bottom()),
            Self::Vertical => Span::new(area.x, area.right()),
        }
    }

    pub(crate) const fn line_along(self, along: Span, across: Px) -> (Point, Point) {
        (self.point(along.start, across), self.point(along.end, across))
    }

    pub(crate) const fn line_across(self, along: Px, across: Span) -> (Point, Point) {
        (self.point(along, across.start), self.point(along, across.end))
    }
}

/// Sizes a drawing and positions its text for one orientation. Other shapes only need their x and y
/// swapped, but text needs its own rules.
pub(super) trait Strategy {
    /// Chooses the dimensions of a drawing.
    fn metrics(&self, layout: &Layout, content: &Content) -> Metrics;

    /// Returns the size of the drawing and the position of the axis line.
    fn size_and_axis(&self, layout: &Layout, scale: &TimeScale, lanes: Span) -> (Point, Px);

    /// Returns the name, the badge and the notes of a lane.
    fn heading(&self, frame: &Frame, heading: &Heading) -> Vec<Shape>;

    /// Returns the label of the tick at `along` on the time axis.
    fn tick_label(&self, frame: &Frame, along: Px, text: &str) -> Label;

    /// Returns a label of a token chart's axis.
    fn level_label(&self, frame: &Frame, across: Px, text: &str) -> Label;

    /// Returns the box on the axis that shows the playhead's time, and the text in it.
    fn playhead_chip<'a>(&self, frame: &Frame, along: Px, time: &'a str) -> (Area, &'a str);

    /// Makes a label parallel to the time axis, with its glyphs centered on its position.
    fn align_with_axis(&self, label: Label) -> Label;

    /// Wraps `text` to fit inside a lane.
    fn wrap(&self, text: &str, tone: Tone, lane: Span) -> String;

    /// Returns the candidate positions of a label, best first. An empty list omits the label.
    fn placements(&self, frame: &Frame, site: Site) -> Vec<Placement>;

    /// Returns the area available to the labels of a lane.
    fn label_bounds(&self, frame: &Frame, lane: Span) -> Area;

    /// Returns the number of lines that may cross a label.
    fn max_crossings(&self, priority: Priority) -> usize;
}

/// The thing that a label annotates. [`Strategy::placements`] turns it into candidate positions.
#[derive(Clone, Copy)]
pub(super) enum Site {
    /// A point on a client's line. A vertical layout uses only `at`.
    Event {
        at: Point,
        /// The number of rows above the line that the label may use.
        row_count: i32,
        /// The distance from the point to the label, along the time axis.
        gap_pixels: i32,
        /// Whether the label must come after the point on the time axis.
        must_follow: bool,
    },
    /// A second label for an event.
    Detail(Point),
    /// A shape that may be labeled above or below.
    Around(Area),
    /// A shape that may be labeled to its right or left.
    Beside(Area),
    /// A shape that may be labeled only on the side of later times.
    After(Area),
    /// The band in which a client believes it holds the lease.
    Belief(Area),
    /// A pause that is too short to contain its label.
    Pause(Area),
    /// The box of a fault that has no room for its label.
    Fault(Area),
    /// A shape that is labeled below its middle, or across its middle in a vertical layout.
    Below(Area),
    /// The sign of an operation on a token chart.
    Outcome(Point),
    /// The first and last sign in a series of writes.
    Values(Point, Point),
    /// The first point of a fence's line.
    FenceStart(Point),
    /// The point at which a fence reaches a new level.
    FenceRise(Point),
    /// A shape among close neighbors, whose label always needs a leader line.
    Callout,
    /// A whole lane.
    Lane(Span),
    /// The start of a request to a Raft group.
    Request(Point),
    /// The start of a request that is never answered.
    Pending(Point),
    /// The sign at the end of a request.
    Response(Point),
}

/// The heading of a lane.
#[derive(Default)]
pub(super) struct Heading {
    pub lane: Span,
    /// The baseline of the name in a horizontal layout.
    pub baseline: Px,
    /// Whether a name on two lines must end at the baseline, because text follows it.
    pub wraps_upward: bool,
    /// The offset of the name in a vertical layout. The name may extend into a neighboring lane.
    pub indent: Px,
    /// Alternative names, from longest to shortest.
    pub names: Vec<String>,
    /// The appearance of the badge before the name, if there is one.
    pub appearance: Option<Appearance>,
    /// The lines below the name in a horizontal layout.
    pub notes: Vec<String>,
    /// The position at which the notes must end, if they cannot use the whole lane.
    pub notes_end: Option<Px>,
    /// The note shown instead of `notes` in a vertical layout.
    pub short_note: Option<String>,
    /// Whether the notes report a problem.
    pub is_warning: bool,
    /// The width taken by the axis of a token chart.
    pub reserved_width: Px,
}

impl Heading {
    /// The room for a badge before the name in a horizontal layout.
    pub(super) const BADGE_INDENT: Px = px(18);

    /// Returns the badge, and the first name that fits `width` with its baseline starting at `at`.
    fn name_and_badge(&self, at: Point, width: Px) -> Vec<Shape> {
        /// The center of the badge, relative to the start of the name's baseline.
        const BADGE_OFFSET: Point = Point::new(Px::from_tenths(-115), Px::from_tenths(-45));

        let mut shapes = Vec::new();
        if let Some(appearance) = self.appearance {
            let center = at.shifted(BADGE_OFFSET.x, BADGE_OFFSET.y);
            shapes.push(Shape::Badge { at: center, appearance, class: appearance.solid() });
        }
        let fitting = self.names.iter().find(|name| Tone::Name.font().width(name) <= width);
        if let Some(name) = fitting.or(self.names.last()) {
            shapes.push(Label::truncated(name, at, Tone::Name, width).into());
        }
        shapes
    }

    /// Like [`Self::name_and_badge`], but a name that would be cut takes two lines instead.
    fn wrapped_name_and_badge(&self, at: Point, width: Px) -> Vec<Shape> {
        const TWO_LINES: Px = px(26);

        let font = Tone::Name.font();
        let mut shapes = self.name_and_badge(at, width);
        let is_cut = self.names.iter().all(|name| font.width(name) > width);
        let has_room = self.lane.length() >= TWO_LINES;
        let Some(name) = self.names.last().filter(|_| is_cut && has_room) else { return shapes };

        // The last line keeps the baseline if text follows it. Otherwise the lines are centered.
        let is_followed = self.wraps_upward || !self.notes.is_empty();
        let rise = if is_followed { LINE_HEIGHT } else { LINE_HEIGHT.half() };
        let mut line_start = at.shifted(Px::ZERO, -rise);
        shapes.retain(|shape| shape.as_label().is_none());
        for line in font.split_in_two(name, width) {
            shapes.push(Label::truncated(line, line_start, Tone::Name, width).into());
            line_start.y += LINE_HEIGHT;
        }
        shapes
    }

    fn note(&self, text: &str, at: Point, width: Px) -> Shape {
        let tone = if self.is_warning { Tone::Bad } else { Tone::Faint };
        Label::truncated(text, at, tone, width).into()
    }
}

/// The properties of a run that affect the [`Metrics`].
pub(super) struct Content {
    /// The time that the axis shows.
    pub range: TimeRange,
    /// The idle intervals that the axis collapses.
    pub gaps: Gaps,
    pub time_format: TimeFormat,
    pub client_count: i32,
    /// The size of the Raft group, or 0 for a lock service.
    pub replica_count: i32,
    pub resource_count: i32,
    /// The largest number of clients that wait for the lock at the same time.
    pub max_waiters: i32,
    /// The width of the widest heading, including its indent.
    pub heading_width: Px,
    /// The width that the headings need to wrap between words, including their indents.
    pub min_heading_width: Px,
    /// The width that lanes need after the end of a horizontal time axis.
    pub trailing_width: Px,
}

impl Content {
    const fn room(&self) -> Room {
        match self.client_count {
            0..=3 => Room::Ample,
            4..=10 => Room::Limited,
            _ => Room::Tight,
        }
    }
}

/// The space available for labels in a client's lane.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Room {
    /// No labels.
    Tight,
    /// One row of labels.
    Limited,
    /// Several rows of labels.
    Ample,
}

/// The dimensions of a drawing. Distances run across the time axis unless stated otherwise.
pub(super) struct Metrics {
    /// The mapping from time to positions along the axis.
    pub scale: TimeScale,
    /// The start of the first lane.
    pub origin: Px,
    /// The minimum distance between tick labels, in pixels along the time axis.
    pub tick_spacing: f64,
    /// The length of a tick without a label.
    pub minor_tick: Px,
    /// The length of a tick with a label.
    pub major_tick: Px,
    /// The space that each client's lane has for labels.
    pub room: Room,
    pub client: ClientMetrics,
    /// The lane of a client that has a pause.
    pub paused_client: ClientMetrics,
    /// The distance from a client's line to its bracket of denials, if the lane is that thick.
    pub denials_offset: Px,
    /// The distance from a client's line to its bracket of renewals, if the lane is that thick.
    pub renewals_offset: Px,
    /// The lease bar in the lock service's lane.
    pub service: BarMetrics,
    pub queue: QueueMetrics,
    pub chart: ChartMetrics,
    /// Whether higher tokens have lower coordinates.
    pub chart_inverted: bool,
    /// The stripes under a fence, which depend on the orientation.
    pub fence_hatch: Hatch,
    pub values: ValueMetrics,
    pub raft: RaftMetrics,
    /// Whether labels stay inside their lane and off the fence. Such lanes get separators.
    pub confines_labels: bool,
    /// Whether to show axis times, fold counts and Raft terms as numbers without units or words.
    pub terse: bool,
    /// Whether to draw tokens on messages and the comparison of read modes.
    pub shows_extras: bool,
    /// See [`Layout::steady`].
    pub steady: bool,
}

/// The dimensions of a lock client's lane.
#[derive(Clone, Copy)]
pub(super) struct ClientMetrics {
    /// The distance from the start of the lane to the client's line.
    pub before_line: Px,
    /// The distance by which a pause extends to each side of the line.
    pub pause_reach: Px,
    /// The distance from the line to the band of the client's beliefs.
    pub belief_gap: Px,
    pub belief_thickness: Px,
    /// The margin at the end of the lane.
    pub after_belief: Px,
}

/// A bar and the margins around it.
#[derive(Clone, Copy)]
pub(super) struct BarMetrics {
    pub before: Px,
    pub thickness: Px,
    pub after: Px,
}

/// The dimensions of the lock service's wait queue.
#[derive(Clone, Copy)]
pub(super) struct QueueMetrics {
    pub row_count: i32,
    /// The gap between the lease bar and the first row.
    pub before: Px,
    /// The distance from the start of one row to the start of the next.
    pub row_pitch: Px,
    pub after: Px,
}

/// The dimensions of a token chart, in which each token has its own *level* across the time axis.
/// `before` and `after` are the margins around the levels.
#[derive(Clone, Copy)]
pub(super) struct ChartMetrics {
    pub before: Px,
    /// The distance between two levels, unless the levels would exceed `max_extent`.
    pub level_spacing: Px,
    pub max_extent: Px,
    pub after: Px,
}

/// The dimensions of the lane of a resource without a token chart.
#[derive(Clone, Copy)]
pub(super) struct ValueMetrics {
    /// The distance from the start of the lane to the signs of reads and writes.
    pub before_signs: Px,
    /// The band of stored values, which follows the signs.
    pub band: BarMetrics,
}

/// The dimensions of a Raft group's lanes.
#[derive(Clone, Copy)]
pub(super) struct RaftMetrics {
    /// The strip of confirmed values, which precedes the clients.
    pub strip: BarMetrics,
    /// The distance from the start of a client's lane to its line.
    pub client_line: Px,
    pub client_thickness: Px,
    /// The gap between the clients and the replicas.
    pub after_clients: Px,
    /// The space before the first replica's bars, which holds the backdrop's captions.
    pub before_replicas: Px,
    pub after_replicas: Px,
    /// The distance from the start of one replica to the start of the next.
    pub replica_pitch: Px,
    pub role_thickness: Px,
    /// The thickness of a lease or a promise.
    pub lease_thickness: Px,
    /// The gap between the leader's role bar and its lease.
    pub lease_gap: Px,
    /// The gap between a follower's promise and its role bar.
    pub promise_gap: Px,
}
