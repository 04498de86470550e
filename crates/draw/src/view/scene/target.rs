//! The hit test: what lies under a pointer. It decides the cursor, the highlight and the drag.
//!
//! What can be seen at a point comes first. The invisible margins that make small things easier to
//! hit come later, so that they never take a press away from something that is plainly there.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::Instant;

use crate::view::geometry::mark::Outline;
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Arrow, Delivery, Shape, Subject};
use crate::view::geometry::size;
use crate::view::interaction::gesture::{Part, TimelineItem};
use crate::view::scene::{Handle, Lane, Scene};

/// The distance from an arrow within which a press is on it.
const ARROW_REACH: Px = px(4);

/// A pointing device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pointer {
    /// A mouse or a pen.
    Mouse,
    /// A finger, which needs larger targets.
    Finger,
}

/// Something in the drawing that a pointer can be on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PointerTarget {
    /// A part of a pause or fault, a client's start, or the tip of an arrow.
    Item(TimelineItem, Part),
    /// A knob, by its index in [`Scene::knobs`].
    Knob(usize),
    /// The arrow, the token or a label of a message.
    Message(MessageName),
    /// The symbol of a client's clock jump at an instant.
    ClockJump(ProcessId, Instant),
    /// The label of a series of requests, which unfolds them.
    Fold,
    /// A lane's name.
    Name(ProcessId),
    /// The number that a resource starts with.
    InitialValue(ProcessId),
    /// The time axis.
    Axis,
    /// The strip below the axis.
    Strip,
    /// The part of a lane that the time axis spans.
    Lane {
        /// The lane's process.
        process: ProcessId,
        /// Whether the pointer is on the line of a client or a replica.
        is_on_line: bool,
    },
    /// Empty space, or something that a scenario has no name for, such as a Raft heartbeat.
    Background,
}

/// A target with the shape at which it is hit.
#[derive(Clone, Copy)]
struct Zone {
    target: PointerTarget,
    outline: Outline,
}

impl Zone {
    const fn area(target: PointerTarget, area: Area) -> Self {
        Self { target, outline: Outline::Box(area) }
    }

    const fn disc(target: PointerTarget, center: Point, radius: Px) -> Self {
        Self { target, outline: Outline::Disc { center, radius } }
    }

    const fn line(target: PointerTarget, from: Point, to: Point) -> Self {
        Self { target, outline: Outline::Line { from, to } }
    }

    /// Returns the distance in pixels from the outline, which is zero inside it.
    fn distance(self, at: Point) -> f64 {
        match self.outline {
            Outline::Box(area) => at.distance(area.nearest_point(at)),
            Outline::Disc { center, radius } => (at.distance(center) - radius.get()).max(0.0),
            Outline::Line { from, to } => at.distance(at.projected(from, to)),
        }
    }
}

/// Returns the target of the nearest zone within `reach`. Of those that contain the point, the one
/// whose middle is nearest wins, and then the one that is drawn last.
fn nearest(zones: impl IntoIterator<Item = Zone>, at: Point, reach: Px) -> Option<PointerTarget> {
    let in_reach = zones.into_iter().enumerate().filter(|(_, it)| it.distance(at) <= reach.get());
    let best = in_reach.min_by_key(|(order, zone)| {
        let from_middle = at.distance(zone.outline.bounds().middle());
        (Px::nearest(zone.distance(at)), Px::nearest(from_middle), std::cmp::Reverse(*order))
    });
    best.map(|(_, zone)| zone.target)
}

impl Scene {
    /// Returns the targets at a point, from front to back. The caller takes the first one that it
    /// has a use for.
    pub fn targets_at(&self, at: Point, pointer: Pointer) -> Vec<PointerTarget> {
        let (line_reach, margin) = match pointer {
            Pointer::Mouse => (size::GAP_XL, size::GAP_L),
            Pointer::Finger => (size::HOVER, size::HOVER),
        };
        let is_on_line = |lane: &Lane| lane.can_pause && lane.is_near_line(at, line_reach);
        let is_clear_of_lines = !self.lanes.iter().any(is_on_line);
        // A line wins over the arrows, tokens and labels that touch it, but not over a handle.
        let slack = if pointer == Pointer::Mouse { size::GAP_M } else { size::GAP_XL };
        let line_wins = self.lanes.iter().any(|it| it.can_pause && it.is_near_line(at, slack));
        let is_available = |zone: &Zone| match zone.target {
            PointerTarget::Message(_) | PointerTarget::Background => !line_wins,
            PointerTarget::Item(TimelineItem::Message(name), _) if name.reply => !line_wins,
            _ => true,
        };
        let arrows = || self.arrows().filter(is_available);
        let captions = || self.captions().filter(|_| is_clear_of_lines);
        // A long block must not hide a short one, such as a pause during an outage.
        let bodies = self.bodies().filter(|zone| zone.distance(at) == 0.0);

        let mut targets = vec![
            nearest(self.buttons(), at, Px::ZERO),
            nearest(self.symbols().into_iter().filter(is_available), at, Px::ZERO),
            nearest(self.arrowheads(slack).filter(|_| !line_wins), at, Px::ZERO),
            nearest(arrows(), at, ARROW_REACH),
            nearest(captions(), at, Px::ZERO),
            nearest(self.margins_of_symbols().into_iter().filter(is_available), at, Px::ZERO),
            bodies.min_by_key(|zone| zone.outline.bounds().w).map(|zone| zone.target),
            nearest(self.tails().filter(|_| is_clear_of_lines), at, Px::ZERO),
            nearest(arrows().filter(|_| is_clear_of_lines), at, margin),
            nearest(captions(), at, size::GAP_S),
        ];

        let lane = self.lanes.iter().find(|lane| is_on_line(lane)).or_else(|| self.lane_at(at));
        if let Some(lane) = lane.filter(|_| self.frame.axis_span().contains(at.x)) {
            let process = lane.process;
            let value = lane
                .initial_value
                .map(|area| Zone::area(PointerTarget::InitialValue(process), area));
            targets.push(nearest(value, at, Px::ZERO));
            // A mouse on a remark such as "working" does not mean to draw. A finger may have missed.
            let is_precise = pointer == Pointer::Mouse && is_clear_of_lines && lane.can_pause;
            let remarks = self.labels().map(|it| Zone::area(PointerTarget::Background, it.area()));
            targets.push(nearest(remarks.filter(|_| is_precise), at, Px::ZERO));
            targets.push(Some(PointerTarget::Lane { process, is_on_line: is_on_line(lane) }));
        }
        targets.into_iter().flatten().chain([PointerTarget::Background]).collect()
    }

    /// Returns the index of the nearest knob whose row contains a point.
    pub fn knob_in_row(&self, at: Point) -> Option<usize> {
        if !self.frame.axis_span().grown(size::HOVER).contains(at.x) {
            return None;
        }
        let lane_of = |point| self.lane_at(point).map(|lane| lane.process);
        let is_level = |center: Point| Span::around(center.y, size::TAG).contains(at.y);
        let centers = self.knobs.iter().map(|knob| knob.center).enumerate();
        let in_row = centers.filter(|(_, center)| {
            is_level(*center) || lane_of(at).is_some_and(|lane| lane_of(*center) == Some(lane))
        });
        let best =
            in_row.min_by_key(|(_, center)| (!is_level(*center), Px::nearest(center.distance(at))));
        best.map(|(index, _)| index)
    }

    /// Returns the step that sends a read or write, if a drag can move it. A retry has no step of
    /// its own, and neither has a request that a restarted program repeats.
    pub fn sending_step(&self, message: MessageName) -> Option<TimelineItem> {
        let request = Some(request_of(message));
        self.handles().find(|handle| handle.sends == request).map(|handle| handle.item)
    }

    /// Returns shapes that cover what a press on a target takes hold of.
    pub fn highlight(&self, target: PointerTarget) -> Vec<Shape> {
        let is_same = |zone: &Zone| match (zone.target, target) {
            (PointerTarget::Message(one), PointerTarget::Message(other)) => {
                request_of(one) == request_of(other)
            }
            _ => zone.target == target,
        };
        let zones: Vec<_> = match target {
            PointerTarget::Message(_) => {
                self.arrows().chain(self.captions()).chain(self.symbols()).collect()
            }
            PointerTarget::Item(_, Part::Body) => self.bodies().collect(),
            PointerTarget::Item(..) | PointerTarget::Knob(_) | PointerTarget::ClockJump(..) => {
                let mut symbols = self.symbols();
                if !symbols.iter().any(is_same) {
                    symbols = self.margins_of_symbols();
                }
                symbols
            }
            PointerTarget::Name(_) | PointerTarget::Fold => self.buttons(),
            PointerTarget::InitialValue(process) => {
                let area = self.lane(process).and_then(|lane| lane.initial_value);
                Vec::from_iter(area.map(|area| Zone::area(target, area)))
            }
            _ => Vec::new(),
        };
        let shape = |zone: Zone| match zone.outline {
            Outline::Box(area) => Shape::rounded(area.grown(size::GAP_XS), size::GAP_M, ""),
            Outline::Disc { center, radius } => Shape::circle(center, radius + size::GAP_S, ""),
            Outline::Line { from, to } => Shape::lines([(from, to)], ""),
        };
        zones.into_iter().filter(is_same).map(shape).collect()
    }

    /// Iterates over the items that have a handle.
    pub fn items(&self) -> impl Iterator<Item = TimelineItem> {
        self.handles().map(|handle| handle.item)
    }

    fn handles(&self) -> impl Iterator<Item = &Handle> {
        self.lanes.iter().flat_map(|lane| lane.handles.iter())
    }

    /// Returns the zones that nothing else overlaps.
    fn buttons(&self) -> Vec<Zone> {
        // The playhead's chip hangs over the ends of the axis.
        let axis = self.frame.axis_area();
        let axis = Area::from_spans(axis.x_span().grown(size::ROW), axis.y_span());
        let mut zones = vec![Zone::area(PointerTarget::Axis, axis)];
        zones.extend(self.strip_area.map(|area| Zone::area(PointerTarget::Strip, area)));
        for lane in &self.lanes {
            let name = PointerTarget::Name(lane.process);
            zones.extend(lane.name_area.map(|area| Zone::area(name, area)));
        }
        for fold in self.figures().filter(|figure| figure.subject == Subject::Fold) {
            let labels = fold.shapes.iter().filter_map(Shape::as_label);
            zones.extend(labels.map(|label| Zone::area(PointerTarget::Fold, label.area())));
        }
        zones
    }

    /// Returns the small things that can be seen: signs, rings, grips, clocks, knobs and tokens.
    fn symbols(&self) -> Vec<Zone> {
        let tokens = self.lanes.iter().flat_map(|lane| &lane.tokens);
        let mut zones: Vec<_> =
            tokens.map(|token| Zone::area(target_of(token.owner), token.area)).collect();
        for handle in self.handles() {
            let end = PointerTarget::Item(handle.item, Part::End);
            let middle = handle.area.middle();
            match handle.item {
                TimelineItem::Pause { .. } => {
                    zones.extend(handle.edges(&self.frame).into_iter().map(|edge| {
                        Zone::area(PointerTarget::Item(handle.item, edge.part), edge.pill)
                    }));
                }
                TimelineItem::Message(_) => {
                    zones.push(Zone::disc(end, middle, size::SIGN));
                    zones.extend(handle.grip.map(|at| Zone::area(end, Handle::pill_at(at))));
                }
                _ => zones.extend(handle.ring.map(|_| Zone::disc(end, middle, size::SIGN))),
            }
        }
        for figure in self.figures() {
            match figure.subject {
                Subject::ClockJump { client, at, center } => {
                    zones.push(Zone::disc(
                        PointerTarget::ClockJump(client, at),
                        center,
                        size::SIGN,
                    ));
                }
                Subject::Unsent(center, name) => {
                    zones.push(Zone::disc(PointerTarget::Message(name), center, size::SIGN));
                }
                _ => {}
            }
        }
        for (index, knob) in self.knobs.iter().enumerate() {
            zones.push(Zone::area(PointerTarget::Knob(index), knob.body));
        }
        zones
    }

    /// Returns the larger, invisible zones around [`Self::symbols`], and the ends of faults.
    fn margins_of_symbols(&self) -> Vec<Zone> {
        let mut zones = Vec::new();
        for handle in self.handles() {
            let part = |part| PointerTarget::Item(handle.item, part);
            let edges = handle.edges(&self.frame).into_iter();
            zones.extend(edges.map(|edge| Zone::area(part(edge.part), edge.target)));
            let is_tip = matches!(handle.item, TimelineItem::Message(_));
            if is_tip || handle.ring.is_some() {
                zones.push(Zone::area(part(Part::End), handle.area));
            }
            zones.extend(handle.grip.map(|at| Zone::disc(part(Part::End), at, size::HOVER)));
        }
        for (index, knob) in self.knobs.iter().enumerate() {
            let areas = knob.targets.iter();
            zones.extend(areas.map(|area| Zone::area(PointerTarget::Knob(index), *area)));
        }
        zones
    }

    /// Returns the outlines of everything that a hint must not cover.
    pub(super) fn marks(&self) -> Vec<Outline> {
        let zones = self.symbols().into_iter().chain(self.arrows()).chain(self.bodies());
        let mut marks: Vec<_> = zones.map(|zone| zone.outline).collect();
        marks.extend(self.labels().map(|label| Outline::Box(label.area())));
        marks.extend(self.symbol_areas.iter().copied().map(Outline::Box));
        marks
    }

    fn arrows(&self) -> impl Iterator<Item = Zone> {
        self.figures().filter_map(|figure| match figure.subject {
            Subject::Message(Arrow { name, from, to, .. }) => {
                Some(Zone::line(PointerTarget::Message(name), from, to))
            }
            Subject::Traffic { from, to } => Some(Zone::line(PointerTarget::Background, from, to)),
            _ => None,
        })
    }

    /// Returns the heads of the arrows of writes, which delay a write as its sign does. They can lie
    /// within the margin of another write's sign. A client's line takes `slack` from each arrow.
    fn arrowheads(&self, slack: Px) -> impl Iterator<Item = Zone> {
        self.figures().filter_map(move |figure| match figure.subject {
            Subject::Message(Arrow { name, from, to, delivery: Delivery::Arrived })
                if name.kind == RequestKind::Write && !name.reply =>
            {
                // A short arrow keeps a part of its shaft, by which the write is moved.
                let radius = size::SMALL_SIGN.min((Px::nearest(from.distance(to)) - slack) / 3);
                let center = to.toward(from, size::DOT.min(radius).get());
                let tip = PointerTarget::Item(TimelineItem::Message(name), Part::End);
                Some(Zone::disc(tip, center, radius))
            }
            _ => None,
        })
    }

    /// Returns the labels that stand for a message, a pause or a fault, and the tokens.
    fn captions(&self) -> impl Iterator<Item = Zone> {
        let captions = self.lanes.iter().flat_map(|lane| lane.captions.iter().chain(&lane.tokens));
        captions.map(|caption| Zone::area(target_of(caption.owner), caption.area))
    }

    /// Returns the blocks of pauses, and the boxes and symbols of faults.
    fn bodies(&self) -> impl Iterator<Item = Zone> {
        self.handles().filter_map(|handle| {
            Some(Zone::area(PointerTarget::Item(handle.item, Part::Body), handle.body()?))
        })
    }

    /// Returns the handles of the steps that have no symbol, such as the writes that a band hides.
    fn tails(&self) -> impl Iterator<Item = Zone> {
        let steps = self.handles().filter(|it| matches!(it.item, TimelineItem::Step { .. }));
        steps.map(|handle| {
            let start = PointerTarget::Item(handle.item, Part::End);
            Zone::area(handle.sends.map_or(start, PointerTarget::Message), handle.area)
        })
    }
}

impl Lane {
    fn is_near_line(&self, at: Point, reach: Px) -> bool {
        Span::around(self.line, reach).contains(at.y)
    }
}

/// Returns the target of a label that stands for an item.
const fn target_of(owner: TimelineItem) -> PointerTarget {
    match owner {
        TimelineItem::Message(name) => PointerTarget::Message(name),
        _ => PointerTarget::Item(owner, Part::Body),
    }
}

/// Returns the request of a read or write, whose two arrows are one target. Returns any other
/// message as it is.
const fn request_of(message: MessageName) -> MessageName {
    match message.kind {
        RequestKind::Read | RequestKind::Write => MessageName { reply: false, ..message },
        _ => message,
    }
}
