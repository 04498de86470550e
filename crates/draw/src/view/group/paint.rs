//! The shapes of the drawing, and what puts them there.

use crate::view::{Anchor, Area, Label, Look, Plane, Point, Px, TimeScale, Tone};
use leaseline::protocol::Outcome;
use leaseline::time::{Instant, TimeRange};

/// One shape. Classes are those of `www/drawing.css`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shape {
    /// `late`: hatched, because a lease is relied on for too long there.
    Area {
        area: Area,
        class: String,
        late: bool,
    },
    Lines {
        lines: Vec<(Point, Point)>,
        class: String,
    },
    /// `turned`: written along a bar where time runs down.
    Text {
        label: Label,
        class: &'static str,
        turned: bool,
    },
    Badge {
        look: Look,
        at: Point,
        class: String,
    },
    /// What became of a read or write.
    Mark {
        at: Point,
        sign: Sign,
    },
}

/// The sign of what became of a read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sign {
    /// It went well, or was refused.
    Decided(Outcome),
    /// A read misses what was known before it was sent, or a write came too late and was accepted.
    Harmful,
    /// An old answer to a read that was sent before the newer value was known.
    OldButAllowed,
}

/// Collects shapes. Coordinates are along time and across it, in this order, also those of points,
/// areas and labels: this is the only place that knows which way time runs.
pub(super) struct Paint {
    pub(super) scale: TimeScale,
    pub(super) plane: Plane,
    pub(super) sections: Vec<Vec<Shape>>,
}

/// How far the letters of a label reach above its baseline.
const LETTERS: Px = Px::whole(9);
/// From one line of a text to the next.
const LINE: i32 = 140;

impl Paint {
    pub(super) const fn new(scale: TimeScale, plane: Plane) -> Self {
        Self { scale, plane, sections: Vec::new() }
    }

    /// What follows is drawn again apart from what came before. A drag changes only some sections, and a new
    /// shape in one does not push those of the others from their places.
    pub(super) fn begin_section(&mut self) {
        self.sections.push(Vec::new());
    }

    /// Divides the newest section into its areas, the lines above them, and the rest. So a drag that adds an
    /// area does not push lines and texts from their places: to replace a shape by one of another kind takes
    /// longer than to change it.
    pub(super) fn divide_section(&mut self) {
        let section = self.sections.pop().unwrap_or_default();
        let (areas, others): (Vec<_>, Vec<_>) =
            section.into_iter().partition(|shape| matches!(shape, Shape::Area { .. }));
        let (lines, rest) =
            others.into_iter().partition(|shape| matches!(shape, Shape::Lines { .. }));
        self.sections.extend([areas, lines, rest]);
    }

    pub(super) fn add(&mut self, shape: Shape) {
        match self.sections.last_mut() {
            Some(section) => section.push(shape),
            None => self.sections.push(vec![shape]),
        }
    }

    /// Where an instant lies along time.
    pub(super) fn at(&self, at: Instant) -> Px {
        self.scale.x_clamped(at)
    }

    /// The whole lane of a process, with its name.
    pub(super) fn lane(&self, across: (Px, Px)) -> Area {
        self.plane.area((Px::ZERO, self.scale.end()), across)
    }

    /// The room between two instants.
    pub(super) fn room(&self, range: TimeRange) -> Px {
        self.at(range.to) - self.at(range.from)
    }

    /// A rectangle from one instant to another; across time, from `from` on and so thick.
    pub(super) fn area(&mut self, range: TimeRange, (from, thick): (Px, Px), class: &str) {
        self.maybe_late(range, (from, thick), class, false);
    }

    pub(super) fn maybe_late(
        &mut self,
        range: TimeRange,
        (from, thick): (Px, Px),
        class: &str,
        late: bool,
    ) {
        let along = (self.at(range.from), self.at(range.to));
        if along.0 < along.1 {
            let area = self.plane.area(along, (from, from + thick));
            self.add(Shape::Area { area, class: class.to_owned(), late });
        }
    }

    pub(super) fn lines(&mut self, lines: Vec<(Point, Point)>, class: &str) {
        if !lines.is_empty() {
            let turn = |(from, to)| (self.turned(from), self.turned(to));
            let lines = lines.into_iter().map(turn).collect();
            self.add(Shape::Lines { lines, class: class.to_owned() });
        }
    }

    pub(super) fn line(&mut self, from: Point, to: Point, class: &str) {
        self.lines(vec![(from, to)], class);
    }

    /// A line across time at an instant; none outside of what is drawn, where nothing ends.
    pub(super) fn post(&mut self, at: Instant, (from, to): (Px, Px), class: &str) {
        if !self.scale.range().contains(at) {
            return;
        }
        let along = self.at(at);
        self.line(Point::new(along, from), Point::new(along, to), class);
    }

    pub(super) fn badge(&mut self, look: Look, at: Point, class: String) {
        let at = self.turned(at);
        self.add(Shape::Badge { look, at, class });
    }

    pub(super) fn mark(&mut self, at: Point, sign: Sign) {
        let at = self.turned(at);
        self.add(Shape::Mark { at, sign });
    }

    /// A text along time.
    pub(super) fn label(&mut self, mut label: Label, class: &'static str) {
        let turned = self.plane.is_down();
        if turned {
            // Turned letters stand to the right of their baseline.
            label.at = self.turned(Point::new(label.at.x, label.at.y - LETTERS));
        }
        self.add(Shape::Text { label, class, turned });
    }

    /// A text on a ground of its own, which lines do not cross.
    pub(super) fn clear(&mut self, texts: &[String], at: Point, room: Px, style: (Tone, Anchor)) {
        let (tone, anchor) = style;
        let fits = texts.iter().find(|text| tone.font().width(text) <= room);
        let Some(text) = fits else { return };
        let label = Label::fixed(text.clone(), at, anchor, tone);
        let Area { x, y, w, h } = label.area();
        let area = self.plane.area((x, x + w), (y, y + h));
        self.add(Shape::Area { area, class: "paper".to_owned(), late: false });
        self.label(label, "");
    }

    /// The first of some texts that fits into the room; none, if none does.
    pub(super) fn fitting(
        &mut self,
        texts: &[String],
        at: Point,
        room: Px,
        (tone, anchor): (Tone, Anchor),
        class: &'static str,
    ) {
        let fits = texts.iter().find(|text| tone.font().width(text) <= room);
        if let Some(text) = fits.filter(|text| !text.is_empty()) {
            self.label(Label::fixed(text.clone(), at, anchor, tone), class);
        }
    }

    /// Where time runs down: the first of some texts that fits into `room` (along time and across it) in
    /// upright lines, beside its mark.
    pub(super) fn beside(&mut self, texts: &[String], at: Point, room: (Px, Px), tone: Tone) {
        let font = tone.font();
        let fits = texts.iter().map(|text| font.wrapped(text, room.1)).find(|lines| {
            let is_narrow = lines.iter().all(|line| font.width(line) <= room.1);
            is_narrow && LINE * lines.len() as i32 <= room.0.0
        });
        for (n, line) in fits.into_iter().flatten().enumerate() {
            let at = self.turned(at).shifted(Px::ZERO, Px(LINE * n as i32));
            let label = Label::fixed(line, at, Anchor::Start, tone);
            self.add(Shape::Text { label, class: "halo", turned: false });
        }
    }

    fn turned(&self, at: Point) -> Point {
        self.plane.point(at.x, at.y)
    }
}
