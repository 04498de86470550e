//! The shapes that make up a scene.

use std::fmt;

use leaseline::id::{FencingToken, GrantNo, ProcessId, RecordNo};
use leaseline::protocol::{MessageName, Outcome};
use leaseline::time::Instant;

use super::{Area, Bracket, Label, Point, Px};

/// One element of the drawing, in screen coordinates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shape {
    Rect { area: Area, radius: Px, class: Class, hatch: Option<Hatch> },
    Lines { lines: Vec<(Point, Point)>, class: Class },
    Polyline { points: Vec<Point>, class: Class, hatch: Option<Hatch> },
    Circle { at: Point, radius: Px, class: Class },
    Badge { at: Point, look: Look, class: Class },
    Sign { at: Point, radius: Px, sign: Sign },
    Text(Label),
    Figure(Box<Figure>),
}

/// Shapes that depict one thing and share a tooltip. Figures do not nest.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Figure {
    pub subject: Subject,
    pub test_id: Option<String>,
    pub class: Option<&'static str>,
    pub title: Option<String>,
    /// The record whose causes and effects are highlighted on hover.
    pub record: Option<RecordNo>,
    pub shapes: Vec<Shape>,
}

/// The meaning of a figure, for code that annotates or reacts to the drawing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Subject {
    #[default]
    Other,
    /// A lane's heading, with a description for screen readers.
    Heading(String),
    Message(Arrow),
    Grant {
        number: GrantNo,
        token: Option<FencingToken>,
        look: Look,
        area: Area,
    },
    Operation {
        at: Point,
        decided: Instant,
        outcome: Outcome,
        stale: bool,
        late: bool,
    },
    Fold(Bracket),
    /// An interval in which a client believes it holds the lease.
    Belief(Area),
    /// An interval in which several clients believe they hold the lease.
    Overlap(Area),
    /// The token carried by a message.
    Token(Area),
}

/// The visible part of a message's path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrow {
    pub name: MessageName,
    pub from: Point,
    pub to: Point,
    pub fate: Fate,
    /// Whether a resource sends or receives the message.
    pub involves_resource: bool,
}

/// The state of a message at the end of its arrow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Arrived,
    Lost,
    InFlight,
}

/// The symbol for the result of a read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    Accepted,
    Rejected,
    Deduplicated,
    /// A stale read, or a stale write that was accepted.
    Stale,
    /// A read that may return the old value because it overlaps the write.
    Concurrent,
    /// An uneventful read of a resource.
    Read,
}

/// A striped fill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hatch {
    Pause,
    Throttle,
    Late,
    Overtime,
    Fence,
    FenceDown,
}

/// The stacking order, from back to front.
///
/// Each depth of each lane is memoized separately, so a drag re-renders only what changed. Keeping
/// rectangles, lines and text at different depths also lets Yew update elements in place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Depth {
    Grid,
    Backdrop,
    Heading,
    Shading,
    Activity,
    /// Lines that pass behind the bars.
    BackLines,
    Bars,
    Lines,
    /// Text that a pause may cover.
    BarText,
    Pauses,
    Marks,
    /// The axis and the leader lines of labels.
    Guides,
    Text,
    Folds,
}

/// The hue and badge of a client or replica. The badge ensures that color is never the only cue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Look {
    /// An index into the palette of `www/drawing.css`.
    pub hue: u8,
    /// 0 square, 1 circle, 2 triangle, 3 diamond, 4 house, 5 hexagon.
    pub badge: u8,
}

/// CSS classes from `www/drawing.css`: fixed names, and optionally a variant of a hue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Class {
    names: &'static str,
    hue: Option<(u8, &'static str)>,
}

impl Shape {
    pub(crate) fn rect(area: Area, class: impl Into<Class>) -> Self {
        Self::rounded(area, Px::ZERO, class)
    }

    pub(crate) fn rounded(area: Area, radius: Px, class: impl Into<Class>) -> Self {
        Self::Rect { area, radius, class: class.into(), hatch: None }
    }

    pub(crate) fn hatched(area: Area, hatch: Hatch, class: &'static str) -> Self {
        Self::Rect { area, radius: Px::ZERO, class: class.into(), hatch: Some(hatch) }
    }

    pub fn lines(lines: impl Into<Vec<(Point, Point)>>, class: impl Into<Class>) -> Self {
        Self::Lines { lines: lines.into(), class: class.into() }
    }

    pub(crate) fn polyline(points: Vec<Point>, class: impl Into<Class>) -> Self {
        Self::Polyline { points, class: class.into(), hatch: None }
    }

    pub(crate) fn circle(at: Point, radius: Px, class: &'static str) -> Self {
        Self::Circle { at, radius, class: class.into() }
    }

    pub(crate) fn cross(at: Point, radius: Px, class: &'static str) -> Self {
        let diagonal = |dx: Px| (at.shifted(-dx, -radius), at.shifted(dx, radius));
        Self::lines([radius, -radius].map(diagonal), class)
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

    pub(crate) fn record(self, record: RecordNo) -> Self {
        Self { record: Some(record), ..self }
    }
}

impl Sign {
    pub(crate) const fn of(outcome: Outcome, stale: bool) -> Self {
        match outcome {
            Outcome::Accepted if stale => Self::Stale,
            Outcome::Accepted => Self::Accepted,
            Outcome::Rejected => Self::Rejected,
            Outcome::Deduplicated => Self::Deduplicated,
        }
    }
}

impl Look {
    const HUES: u8 = 6;

    /// Returns the look of a client. The first 36 are distinct.
    pub const fn of(client: ProcessId) -> Self {
        Self::nth(client.0)
    }

    pub(crate) const fn nth(n: u8) -> Self {
        Self { hue: n % Self::HUES, badge: (n + n / Self::HUES) % Self::HUES }
    }

    pub(crate) const fn solid(self) -> Class {
        self.variant("")
    }

    pub(crate) const fn tint(self) -> Class {
        self.variant("-tint")
    }

    pub(crate) const fn stroke(self) -> Class {
        self.variant("-line")
    }

    pub(crate) const fn arrowhead(self) -> Class {
        self.variant("-tip")
    }

    pub(crate) const fn ink(self) -> Class {
        self.variant("-ink")
    }

    /// Returns the class of text on a [`solid`](Self::solid) fill.
    pub(crate) const fn on_solid(self) -> Class {
        self.variant("-on").with("on")
    }

    const fn variant(self, suffix: &'static str) -> Class {
        Class { names: "", hue: Some((self.hue, suffix)) }
    }
}

impl Class {
    /// Replaces the fixed names and keeps the hue.
    pub(crate) const fn with(self, names: &'static str) -> Self {
        Self { names, ..self }
    }

    /// For text on a solid fill, returns the class that stays legible when the fill is dimmed.
    pub(crate) fn dimmed(self) -> Option<Self> {
        let (hue, "-on") = self.hue? else { return None };
        Some(Self { hue: Some((hue, "-ink")), ..self })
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
        let space = if self.names.is_empty() { "" } else { " " };
        self.hue.map_or(Ok(()), |(hue, suffix)| write!(f, "{space}h{hue}{suffix}"))
    }
}
