//! The shapes that make up a scene.
//!
//! A shape has a position and CSS classes, but no colors: those come from `www/drawing.css`, so one
//! scene serves every theme.

use std::fmt;

use leaseline_engine::report::Report;
use leaseline_engine::sim::id::{FencingToken, GrantId, ProcessId, RecordId};
use leaseline_engine::sim::protocol::{MessageName, Outcome};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::table::{Row, Status};
use leaseline_engine::trace::history::Operation;

use crate::view::geometry::labels::Label;
use crate::view::geometry::px::{Area, Point, Px};

/// One element of the drawing, in screen coordinates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shape {
    /// A rectangle.
    Rect {
        /// The position and size.
        area: Area,
        /// The corner radius.
        radius: Px,
        /// The CSS classes.
        class: Class,
        /// The striped fill, if any.
        hatch: Option<Hatch>,
    },
    /// Separate line segments, rendered as one path.
    Lines {
        /// The endpoints of each segment.
        lines: Vec<(Point, Point)>,
        /// The CSS classes.
        class: Class,
    },
    /// Connected line segments.
    Polyline {
        /// The vertices. The path is closed if the last equals the first.
        points: Vec<Point>,
        /// The CSS classes.
        class: Class,
        /// The striped fill, if any.
        hatch: Option<Hatch>,
    },
    /// A circle.
    Circle {
        /// The center.
        at: Point,
        /// The radius.
        radius: Px,
        /// The CSS classes.
        class: Class,
    },
    /// The icon of a client or replica.
    Badge {
        /// The center.
        at: Point,
        /// The appearance that selects the icon.
        appearance: Appearance,
        /// The CSS classes.
        class: Class,
    },
    /// The result of a read or write.
    Sign {
        /// The center.
        at: Point,
        /// The radius of the outline.
        radius: Px,
        /// The symbol to draw.
        sign: Sign,
    },
    /// One line of text.
    Text(Label),
    /// A group of shapes.
    Figure(Box<Figure>),
}

/// Shapes that depict one thing and share a tooltip. Figures do not nest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Figure {
    /// The thing depicted.
    pub subject: Subject,
    /// The `data-testid` attribute.
    pub(crate) test_id: Option<String>,
    /// The CSS class of the group.
    pub(crate) class: Option<&'static str>,
    /// The tooltip.
    pub(crate) title: Option<String>,
    /// The record whose causes and effects are highlighted on hover.
    pub record: Option<RecordId>,
    /// The shapes, from back to front.
    pub(crate) shapes: Vec<Shape>,
}

/// The meaning of a figure, for code that annotates or reacts to the drawing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    /// A figure with no special meaning.
    #[default]
    Other,
    /// A lane's heading, with a description for screen readers.
    Heading(String),
    /// A message's arrow.
    Message(Arrow),
    /// An arrow between two replicas.
    Traffic {
        /// The tail.
        from: Point,
        /// The head.
        to: Point,
    },
    /// A lease bar in the lock service's lane.
    Grant {
        /// The grant's id.
        number: GrantId,
        /// The fencing token, if the lock service issues one.
        token: Option<FencingToken>,
        /// The holder's appearance.
        appearance: Appearance,
        /// The visible part of the bar.
        area: Area,
    },
    /// The sign of a read or write.
    Operation {
        /// The center of the sign.
        at: Point,
        /// The time of the resource's decision.
        decided_at: Instant,
        /// The resource's decision.
        outcome: Outcome,
        /// The symbol for the result.
        sign: Sign,
        /// Whether the operation was stale.
        stale: bool,
        /// Whether the client's grant had already ended.
        late: bool,
    },
    /// The mark of a write that was never sent, with its center and the name it would have had.
    Unsent(Point, MessageName),
    /// The symbol of a jump of a client's clock.
    ClockJump {
        /// The client.
        client: ProcessId,
        /// The time of the jump.
        at: Instant,
        /// The center of the symbol.
        center: Point,
    },
    /// The label of a series of requests, which unfolds them.
    Fold,
    /// An interval in which several clients believe they hold the lease.
    Overlap(Area),
    /// The rest of a lease in a run that is in progress.
    Countdown,
    /// The token carried by a message.
    Token(Area),
}

/// The visible part of a message's path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrow {
    /// The message.
    pub name: MessageName,
    /// The tail.
    pub from: Point,
    /// The head.
    pub to: Point,
    /// The state of the message at the head.
    pub delivery: Delivery,
}

/// The state of a message at the end of its arrow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// The message was delivered.
    Arrived,
    /// The message was lost.
    Lost,
    /// The message is still in flight at the end of the visible range.
    InFlight,
}

/// The symbol for the result of a read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    /// A harmless write within its lease, or a fresh read.
    Accepted,
    /// A write that was accepted after its lease had ended, and did no harm itself.
    Late,
    /// A rejected operation.
    Rejected,
    /// A duplicate write that was not applied again.
    Deduplicated,
    /// A stale read, or a write that damaged the data.
    Harmful,
    /// An uneventful read of a resource.
    Read,
}

/// A striped fill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hatch {
    /// A pause.
    Pause,
    /// CPU throttling.
    Throttle,
    /// The tokens that a fence rejects.
    Fence,
}

/// The stacking order, from back to front.
///
/// Each depth of each lane is memoized separately, so a drag re-renders only what changed. Keeping
/// rectangles, lines and text at different depths also lets Yew update elements in place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Depth {
    /// Grid lines and the separators between lanes.
    Grid,
    /// Background colors that span rows or lanes.
    Backdrop,
    /// The names of the lanes.
    Heading,
    /// Overlaps, and the area under a fence.
    Shading,
    /// The clients' lines and beliefs.
    Activity,
    /// Lines that pass behind the bars.
    BackLines,
    /// Leases, promises and roles.
    Bars,
    /// Lines in front of the bars.
    Lines,
    /// Text that a pause may cover.
    BarText,
    /// Pauses and faults.
    Pauses,
    /// Reads and writes. Behind another client's pause, an arrow would seem to end there.
    Arrows,
    /// Steps, and the signs of operations.
    Marks,
    /// The axis, and the lines that connect labels to the things they annotate.
    Guides,
    /// Labels.
    Text,
    /// The buttons of folds, and tallies. `Stack` relies on this being the last variant.
    Folds,
}

/// The hue and badge of a client or replica. The badge ensures that color is never the only cue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Appearance {
    /// An index into the palette of `www/drawing.css`.
    pub hue: u8,
    /// The badge's shape: 0 square, 1 circle, 2 triangle, 3 diamond, 4 house, 5 hexagon.
    pub(crate) badge: u8,
}

/// CSS classes from `www/drawing.css`: fixed names, and optionally a variant of a hue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Class {
    names: &'static str,
    hue: Option<HueVariant>,
}

/// A class such as `h2-tint`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct HueVariant {
    hue: u8,
    suffix: &'static str,
}

impl Shape {
    /// The length of an arrowhead in pixels.
    pub(crate) const HEAD_LENGTH: f64 = 7.0;

    pub(crate) fn rect(area: Area, class: impl Into<Class>) -> Self {
        Self::rounded(area, Px::ZERO, class)
    }

    pub(crate) fn rounded(area: Area, radius: Px, class: impl Into<Class>) -> Self {
        Self::Rect { area, radius, class: class.into(), hatch: None }
    }

    pub(crate) fn hatched(area: Area, hatch: Hatch, class: &'static str) -> Self {
        Self::Rect { area, radius: Px::ZERO, class: class.into(), hatch: Some(hatch) }
    }

    /// Creates a shape from separate line segments.
    pub fn lines(lines: impl Into<Vec<(Point, Point)>>, class: impl Into<Class>) -> Self {
        Self::Lines { lines: lines.into(), class: class.into() }
    }

    pub(crate) fn polyline(points: Vec<Point>, class: impl Into<Class>) -> Self {
        Self::Polyline { points, class: class.into(), hatch: None }
    }

    pub(crate) fn circle(at: Point, radius: Px, class: &'static str) -> Self {
        Self::Circle { at, radius, class: class.into() }
    }

    /// Returns the symbol of a check, outlined with `stroke`.
    pub(crate) fn diamond(at: Point, stroke: Class) -> Self {
        let radius = crate::view::geometry::size::SIGN;
        // Top, right, bottom, left, and back to the top.
        let directions = [(0, -1), (1, 0), (0, 1), (-1, 0), (0, -1)];
        let corners = directions.map(|(dx, dy)| at.shifted(radius * dx, radius * dy));
        Self::polyline(corners.into(), stroke.with("diamond"))
    }

    pub(crate) fn cross(at: Point, radius: Px, class: &'static str) -> Self {
        let diagonal = |dx: Px| (at.shifted(-dx, -radius), at.shifted(dx, radius));
        Self::lines([radius, -radius].map(diagonal), class)
    }

    /// Returns the shaft and the head of an arrow.
    pub(crate) fn arrow(from: Point, to: Point, stroke: Class, head: Class) -> [Self; 2] {
        let base = to.toward(from, Self::HEAD_LENGTH);
        // The head's base is perpendicular to the shaft, and as wide as the head is long.
        let dx = (base.y - to.y).half();
        let dy = (to.x - base.x).half();
        let corners = vec![to, base.shifted(dx, dy), base.shifted(-dx, -dy)];
        [Self::lines([(from, base)], stroke), Self::polyline(corners, head)]
    }

    /// Returns the shapes of a figure, or else the shape itself.
    pub(crate) fn parts(&self) -> &[Self] {
        match self {
            Self::Figure(figure) => &figure.shapes,
            shape => std::slice::from_ref(shape),
        }
    }

    pub(crate) fn as_figure(&self) -> Option<&Figure> {
        if let Self::Figure(figure) = self { Some(figure) } else { None }
    }

    pub(crate) const fn as_label(&self) -> Option<&Label> {
        if let Self::Text(label) = self { Some(label) } else { None }
    }
}

impl From<Label> for Shape {
    fn from(label: Label) -> Self {
        Self::Text(label)
    }
}

impl From<Figure> for Shape {
    fn from(figure: Figure) -> Self {
        Self::Figure(Box::new(figure))
    }
}

impl Figure {
    pub(crate) fn new(shapes: Vec<Shape>) -> Self {
        Self { shapes, ..Self::default() }
    }

    pub(crate) fn subject(self, subject: Subject) -> Self {
        Self { subject, ..self }
    }

    pub(crate) fn test_id(self, id: impl Into<String>) -> Self {
        Self { test_id: Some(id.into()), ..self }
    }

    pub(crate) fn class(self, class: &'static str) -> Self {
        Self { class: Some(class), ..self }
    }

    pub(crate) fn title(self, title: String) -> Self {
        Self { title: Some(title), ..self }
    }

    pub(crate) fn record(self, record: RecordId) -> Self {
        Self { record: Some(record), ..self }
    }
}

impl Sign {
    /// Returns the sign of an operation in the run that `report` describes.
    pub fn from_operation(report: &Report, op: &Operation) -> Self {
        let is_stale_read = op.stale && !op.is_write;
        let does_harm =
            report.harm(op.record).is_some() || report.is_intrusion(op.record) || is_stale_read;
        match op.outcome {
            Outcome::Accepted if does_harm => Self::Harmful,
            Outcome::Accepted if op.is_write && op.late => Self::Late,
            Outcome::Accepted => Self::Accepted,
            Outcome::Rejected => Self::Rejected,
            Outcome::Deduplicated => Self::Deduplicated,
        }
    }

    /// Returns the same sign for a row of the table, or `None` if nothing decided on its request.
    pub fn from_row(row: &Row) -> Option<Self> {
        Some(match row.status {
            Status::Unanswered | Status::NotNeeded | Status::Missing(_) => return None,
            Status::Decided(Outcome::Rejected) => Self::Rejected,
            Status::Decided(Outcome::Deduplicated) => Self::Deduplicated,
            _ if row.is_harmful() => Self::Harmful,
            _ if row.is_late() && !row.is_read() => Self::Late,
            _ => Self::Accepted,
        })
    }
}

impl Appearance {
    const HUES: u8 = 8;
    const BADGES: u8 = 6;

    /// Returns the appearance of a client. The first 48 are distinct.
    pub const fn for_client(client: ProcessId) -> Self {
        Self::nth(client.0)
    }

    /// Returns the `n`th appearance.
    pub(crate) const fn nth(n: u8) -> Self {
        // Each time the hues repeat, the badges shift by one.
        let hue = n % Self::HUES;
        Self { hue, badge: (hue + n / Self::HUES) % Self::BADGES }
    }

    /// Returns the class of a fill in the full color.
    pub(crate) const fn solid(self) -> Class {
        self.variant("")
    }

    /// Returns the class of a pale fill.
    pub(crate) const fn tint(self) -> Class {
        self.variant("-tint")
    }

    pub(crate) const fn stroke(self) -> Class {
        self.variant("-line")
    }

    pub(crate) const fn arrowhead(self) -> Class {
        self.variant("-tip")
    }

    /// Returns the class of colored text.
    pub(crate) const fn ink(self) -> Class {
        self.variant("-ink")
    }

    /// Returns the class of text on a [`solid`](Self::solid) fill.
    pub(crate) const fn on_solid(self) -> Class {
        self.variant("-on").with("on")
    }

    const fn variant(self, suffix: &'static str) -> Class {
        Class { names: "", hue: Some(HueVariant { hue: self.hue, suffix }) }
    }
}

impl Class {
    /// Replaces the fixed names and keeps the hue.
    pub(crate) const fn with(self, names: &'static str) -> Self {
        Self { names, ..self }
    }
}

impl From<&'static str> for Class {
    fn from(names: &'static str) -> Self {
        Self { names, hue: None }
    }
}

impl fmt::Display for Class {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.names)?;
        let Some(HueVariant { hue, suffix }) = self.hue else { return Ok(()) };
        let space = if self.names.is_empty() { "" } else { " " };
        write!(f, "{space}h{hue}{suffix}")
    }
}
