//! Everything that depends on the direction of time: the coordinate mapping, the [`Metrics`], and
//! the label [`Strategy`].

mod horizontal;
mod vertical;

use leaseline::sim::time::TimeRange;
use leaseline::trace::describe::TimeFormat;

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
        self.transform(point.x, point.y).0
    }

    /// Returns a point's position across the time axis.
    pub const fn across(self, point: Point) -> Px {
        self.transform(point.x, point.y).1
    }

    /// Moves a point along and across the time axis.
    pub fn shift(self, point: Point, along: Px, across: Px) -> Point {
        let (dx, dy) = self.transform(along, across);
        point.shifted(dx, dy)
    }

    /// Converts extents along and across the time axis to a screen rectangle.
    pub fn area(self, along: Span, across: Span) -> Area {
        Area::between(self.point(along.0, across.0), self.point(along.1, across.1))
    }

    /// Returns the extents of an area along and across the time axis.
    pub fn spans(self, area: Area) -> (Span, Span) {
        self.transform((area.x, area.right()), (area.y, area.bottom()))
    }

    pub(crate) const fn line_along(self, along: Span, across: Px) -> (Point, Point) {
        (self.point(along.0, across), self.point(along.1, across))
    }

    pub(crate) const fn line_across(self, along: Px, across: Span) -> (Point, Point) {
        (self.point(along, across.0), self.point(along, across.1))
    }
}

/// Sizes a drawing and positions its text for one orientation. Other shapes only need their x and y
/// swapped, but text needs its own rules.
pub(super) trait Strategy {
    fn metrics(&self, layout: &Layout, content: &Content) -> Metrics;

    /// Returns the size of the drawing and the position of the axis line.
    fn size_and_axis(&self, layout: &Layout, scale: &TimeScale, lanes: Span) -> (Point, Px);

    fn heading(&self, frame: &Frame, heading: &Heading) -> Vec<Shape>;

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

/// The thing that a label annotates.
#[derive(Clone, Copy)]
pub(super) enum Site {
    /// A point on a client's line. The label keeps a distance of `gap` pixels and may use one of
    /// `rows` rows. If `after` is true, the label must come after `at` on the time axis.
    Event {
        at: Point,
        rows: i32,
        gap: i32,
        after: bool,
    },
    /// A second label for an event.
    Detail(Point),
    /// A shape that may be labeled above or below.
    Around(Area),
    /// A shape that may be labeled to its right or left.
    Beside(Area),
    Belief(Area),
    /// A pause that is too short to contain its label.
    Pause(Area),
    /// The extension that would make a pause harmful.
    Limit(Area),
    Fault(Area),
    /// The interval between two grants.
    Vacancy(Area),
    /// The sign of an operation on a token chart.
    Outcome(Point),
    /// The first and last sign in a series of writes.
    Values(Point, Point),
    FenceStart(Point),
    FenceRise(Point),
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
    pub appearance: Option<Appearance>,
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
    fn name_and_badge(&self, at: Point, width: Px) -> Vec<Shape> {
        let fitting = self.names.iter().find(|name| Tone::Name.font().width(name) <= width);
        let name = fitting.or(self.names.last());
        let name = name.map(|name| Label::truncated(name, at, Tone::Name, width).into());
        let at = at.shifted(Px(-115), Px(-45));
        let badge = self.appearance.map(|appearance| Shape::Badge {
            at,
            appearance,
            class: appearance.solid(),
        });
        badge.into_iter().chain(name).collect()
    }

    /// Like [`Self::name_and_badge`], but a name that would be cut takes two lines instead.
    fn wrapped_name_and_badge(&self, at: Point, width: Px) -> Vec<Shape> {
        const TWO_LINES: Px = px(26);

        let font = Tone::Name.font();
        let mut shapes = self.name_and_badge(at, width);
        let is_cut = self.names.iter().all(|name| font.width(name) > width);
        let has_room = self.lane.1 - self.lane.0 >= TWO_LINES;
        let Some(name) = self.names.last().filter(|_| is_cut && has_room) else { return shapes };
        let [first, second] = font.split_in_two(name, width);
        // The last line keeps the baseline if notes follow it.
        let rise = px(if self.wraps_upward || !self.notes.is_empty() { 14 } else { 7 });
        let top = at.shifted(Px::ZERO, -rise);
        shapes.retain(|shape| shape.as_label().is_none());
        shapes.push(Label::truncated(first, top, Tone::Name, width).into());
        shapes.push(
            Label::truncated(second, top.shifted(Px::ZERO, px(14)), Tone::Name, width).into(),
        );
        shapes
    }

    fn note(&self, text: &str, at: Point, width: Px) -> Shape {
        Label::truncated(text, at, if self.is_warning { Tone::Bad } else { Tone::Faint }, width)
            .into()
    }
}

/// The properties of a run that affect the [`Metrics`].
pub(super) struct Content {
    pub range: TimeRange,
    pub gaps: Gaps,
    pub time_format: TimeFormat,
    pub client_count: i32,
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

/// The dimensions of a drawing. Integers are whole pixels across the time axis.
pub(super) struct Metrics {
    pub scale: TimeScale,
    /// The start of the first lane.
    pub origin: Px,
    /// The minimum distance between tick labels.
    pub tick_spacing: f64,
    /// The lengths of minor and major ticks.
    pub tick_lengths: [i32; 2],
    pub room: Room,
    /// The sizes in a client's lane: from the lane's start to the client's line, half the thickness
    /// of a pause, from the line to the belief band, the band's thickness, and the margin after it.
    pub client: [i32; 5],
    pub paused_client: [i32; 5],
    /// The distances from a client's line to its brackets of denials and of renewals. Brackets are
    /// clamped to the lane.
    pub fold_offsets: [i32; 2],
    /// The lock service's lane: margin before the lease bar, bar thickness, margin after the bar.
    pub service: [i32; 3],
    /// The wait queue: number of rows, gap after the lease bar, row thickness, trailing margin.
    pub queue: [i32; 4],
    /// A token chart: leading margin, level spacing, maximum extent of all levels, trailing margin.
    pub chart: [i32; 4],
    /// Whether higher tokens have lower coordinates.
    pub chart_inverted: bool,
    pub fence_hatch: Hatch,
    /// The lane of a resource without tokens: margin before the signs, distance from the signs to
    /// the band of stored values, band thickness, trailing margin.
    pub values: [i32; 4],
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

/// The dimensions of a Raft group's lanes.
#[derive(Clone, Copy)]
pub(super) struct RaftMetrics {
    /// The strip of confirmed values: leading margin, thickness, gap before the first client.
    pub strip: [i32; 3],
    /// A client's lane: distance from its start to the client's line, and total thickness.
    pub client: [i32; 2],
    /// The space after the clients, before the first role bar, and after the last.
    pub padding: [i32; 3],
    /// The distance between replicas.
    pub pitch: i32,
    pub role_bar: i32,
    pub lease_bar: i32,
    /// The gaps between a role bar and the leader's lease or a follower's promise.
    pub gaps: [i32; 2],
}
