//! Marks, which are the things that labels describe, and the spacing of symbols.

use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::time::Instant;

use crate::view::geometry::frame::Frame;
use crate::view::geometry::px::{Area, Point, Px, px};
use crate::view::geometry::size;

/// A class of marks. A reader could take a label for that of any other mark of the same kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MarkKind {
    /// The sign of a read or write.
    Outcome,
    /// The stub of a write that was never sent.
    Unsent,
    /// The arrow of a request.
    Request,
    /// The labeled end of one of the lock's messages, or of Raft's.
    Traffic,
    /// A check's diamond.
    Check,
    /// Something that happens to a process at one instant.
    Event,
    /// A pause, or a fault that lasts.
    Interval,
    /// A cell or a bar.
    Value,
    /// The line from the end of a lease to its holder.
    Guide,
}

impl MarkKind {
    /// Returns whether the label of such a mark could be taken for that of an `other`.
    pub(crate) fn can_be_confused_with(self, other: Self) -> bool {
        match (self, other) {
            // The sign of a local read shares the client's line with its checks.
            (Self::Check, Self::Outcome) => true,
            // A stub looks like a sign, and starts at the event that stopped its client.
            (Self::Unsent, Self::Outcome) | (Self::Outcome | Self::Event, Self::Unsent) => true,
            _ => self == other,
        }
    }
}

/// Something that a label can describe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Mark {
    pub kind: MarkKind,
    pub outline: Outline,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outline {
    Box(Area),
    Disc { center: Point, radius: Px },
    Line { from: Point, to: Point },
}

/// The shortest line between a mark and a label.
#[derive(Clone, Copy)]
pub(crate) struct Gap {
    pub on_mark: Point,
    pub on_label: Point,
}

impl Gap {
    /// Returns the length in pixels.
    pub(crate) fn length(self) -> f64 {
        self.on_mark.distance(self.on_label)
    }
}

impl Outline {
    pub(crate) fn bounds(self) -> Area {
        match self {
            Self::Box(area) => area,
            Self::Disc { center, radius } => Area::around(center, radius),
            Self::Line { from, to } => Area::between(from, to),
        }
    }

    /// Returns the shortest line to a label.
    pub(crate) fn gap_to(self, label: Area) -> Gap {
        let from = |on_mark| Gap { on_mark, on_label: label.nearest_point(on_mark) };
        match self {
            Self::Box(area) => from(area.nearest_point(label.nearest_point(area.middle()))),
            Self::Disc { center, radius } => {
                from(center.toward(label.nearest_point(center), radius.get()))
            }
            Self::Line { from: start, to: end } => {
                if let Some((entry, _)) = label.clip_line(start, end) {
                    return from(start.lerp(end, entry));
                }
                let gaps = label.corners().map(|corner| from(corner.projected(start, end)));
                let shorter = |a: Gap, b: Gap| if b.length() < a.length() { b } else { a };
                gaps.into_iter().chain([from(end)]).fold(from(start), shorter)
            }
        }
    }
}

/// The position of an event in the run. Records break ties between equal instants.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    pub at: Instant,
    pub sequence: usize,
}

impl Moment {
    pub(crate) fn new(at: Instant, record: RecordId) -> Self {
        Self { at, sequence: record.index() }
    }
}

#[derive(Clone, Copy)]
struct Symbol {
    area: Area,
    moment: Moment,
}

/// The symbols and grips drawn so far, none of which may cover another.
#[derive(Default)]
pub(crate) struct Symbols(Vec<Symbol>);

impl Symbols {
    pub(crate) fn add(&mut self, area: Area, moment: Moment) {
        self.0.push(Symbol { area, moment });
    }

    /// Returns whether a symbol overlaps `area`.
    pub(crate) fn overlaps(&self, area: Area) -> bool {
        self.obstacle(area).is_some()
    }

    pub(crate) fn areas(&self) -> Vec<Area> {
        self.0.iter().map(|symbol| symbol.area).collect()
    }

    fn obstacle(&self, area: Area) -> Option<Symbol> {
        self.0.iter().rev().find(|symbol| symbol.area.overlaps(area)).copied()
    }

    /// Moves the center of a symbol along the time axis until the symbol is clear of the others.
    /// The symbols stay in the order of their events, unless the drawing ends in that direction.
    /// Returns `None` if there is no room in either direction.
    pub(crate) fn free_spot(
        &self,
        frame: &Frame,
        at: Point,
        radius: Px,
        moment: Moment,
    ) -> Option<Point> {
        let reach = radius + px(1);
        let Some(first) = self.obstacle(Area::around(at, reach)) else { return Some(at) };
        let limits = frame.axis_span().grown(size::SIGN);
        let slide = |is_forward: bool| {
            let mut spot = at;
            while let Some(other) = self.obstacle(Area::around(spot, reach)) {
                let taken = other.area.x_span().grown(reach);
                let x = if is_forward { taken.end } else { taken.start };
                spot = Point::new(x, at.y);
            }
            (limits.start..=limits.end).contains(&spot.x).then_some(spot)
        };
        let is_later = moment > first.moment;
        slide(is_later).or_else(|| slide(!is_later))
    }
}
