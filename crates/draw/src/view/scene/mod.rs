//! The finished layout of a run, and what can be asked of it.

mod handle;
pub(super) mod stroke;
pub(super) mod target;

pub(crate) use handle::Edge;
pub use handle::Handle;

use std::rc::Rc;

use leaseline_engine::report::table::Row;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::MessageName;

use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::Label;
use crate::view::geometry::px::{Area, Point, Px};
use crate::view::geometry::shape::{Arrow, Depth, Figure, Shape, Subject};
use crate::view::geometry::size;
use crate::view::interaction::control::Knob;
use crate::view::interaction::gesture::TimelineItem;

/// Everything that is drawn for one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    /// The coordinate system.
    pub frame: Frame,
    /// Clients, then the lock service or the replicas, then resources.
    pub lanes: Vec<Lane>,
    /// The lanes that [`SceneOptions::extra_lanes`] asks for.
    pub extra_lanes: Vec<ExtraLane>,
    /// The handles of the sliders that are in view.
    pub knobs: Vec<Knob>,
    /// The space reserved for [`SceneOptions::switch`], if the switch fits on its lane.
    pub switch_area: Option<Area>,
    /// The bars of the strip, if it has any.
    pub strip_area: Option<Area>,
    /// The boxes of the small symbols, such as checks and crosses.
    pub(crate) symbol_areas: Vec<Area>,
    /// Shapes that belong to no lane.
    pub(crate) background: Stack,
    /// The labels of the time axis, stored separately because the playhead hides some of them.
    pub(crate) tick_labels: Rc<Vec<Label>>,
    /// A description for screen readers.
    pub(crate) summary: String,
}

/// A thin, empty lane that belongs to no process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtraLane {
    /// The heading.
    pub name: String,
    /// The area, from one edge of the drawing to the other.
    pub area: Area,
}

/// The part of a scene that belongs to one process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// The process that the lane shows.
    pub process: ProcessId,
    /// The name used in test ids and to match lanes between scenes.
    pub name: String,
    /// The whole lane, including its heading.
    pub(crate) area: Area,
    /// The button around the lane's name and badge, unless there was no room for it.
    pub(crate) name_area: Option<Area>,
    /// The vertical position of the lane's main line.
    pub line: Px,
    /// Whether the lane belongs to a client or a replica, on which a drag draws a pause.
    pub can_pause: bool,
    pub(crate) stack: Stack,
    pub(crate) handles: Rc<Vec<Handle>>,
    pub(crate) captions: Vec<Caption>,
    /// The tags on the lane's arrows.
    pub(crate) tokens: Vec<Caption>,
    /// The cell of the number that a resource starts with.
    pub(crate) initial_value: Option<Area>,
}

/// A label or tag, which stands for its owner under a pointer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Caption {
    pub area: Area,
    pub owner: TimelineItem,
}

/// The shapes of a lane, indexed by [`Depth`]. Each list has its own `Rc`, so that scenes can share
/// the lists that are equal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Stack([Option<Rc<Vec<Shape>>>; Depth::Folds as usize + 1]);

impl Scene {
    /// Reuses the unchanged parts of an earlier scene, so that rendering can skip them by
    /// comparing pointers.
    pub fn sharing(mut self, earlier: &Self) -> Self {
        share(&mut self.tick_labels, &earlier.tick_labels);
        self.background.share(&earlier.background);
        for (new, old) in self.lanes.iter_mut().zip(&earlier.lanes) {
            new.stack.share(&old.stack);
            share(&mut new.handles, &old.handles);
        }
        self
    }

    /// Returns the lane of a process, if it has one.
    pub fn lane(&self, process: ProcessId) -> Option<&Lane> {
        self.lanes.iter().find(|lane| lane.process == process)
    }

    /// Returns the lane that contains a point.
    pub fn lane_at(&self, at: Point) -> Option<&Lane> {
        let point = Area::around(at, Px::ZERO);
        self.lanes.iter().find(|lane| lane.area.covers(point))
    }

    /// Returns the first handle of an item, if it is visible.
    pub fn handle(&self, item: TimelineItem) -> Option<&Handle> {
        self.lanes.iter().flat_map(|lane| lane.handles.iter()).find(|handle| handle.item == item)
    }

    /// Returns the first arrow of a message, if it is visible.
    pub fn message(&self, name: MessageName) -> Option<Arrow> {
        self.lane(name.client)?.figures().find_map(|figure| match figure.subject {
            Subject::Message(arrow) if arrow.name == name => Some(arrow),
            _ => None,
        })
    }

    /// Returns shapes that cover the arrow and the sign of a row in the table of writes.
    pub fn glow(&self, row: &Row) -> Vec<Shape> {
        let ring = |at| Shape::circle(at, size::HOVER, "");
        let mut shapes = Vec::new();
        let mut arrows = Vec::new();
        for figure in self.figures() {
            let is_own = figure.record == Some(row.record);
            match figure.subject {
                Subject::Message(arrow)
                    if figure.record.is_some() && figure.record == row.sent_record =>
                {
                    arrows.push(arrow);
                }
                // A fast read is drawn as its response, under the name of the request.
                Subject::Message(arrow) if Some(arrow.name) == row.request && row.is_read() => {
                    arrows.push(arrow)
                }
                Subject::Operation { at, .. } if is_own => shapes.push(ring(at)),
                Subject::Unsent(at, _) if is_own => shapes.push(ring(at)),
                _ => {}
            }
        }
        // Each delivery of a duplicated request has an arrow, and a row.
        let arrow = if row.is_duplicate { arrows.last() } else { arrows.first() };
        shapes.extend(arrow.map(|arrow| Shape::lines([(arrow.from, arrow.to)], "")));
        shapes
    }

    /// Iterates over all figures, starting with those of the background.
    pub fn figures(&self) -> impl Iterator<Item = &Figure> {
        self.stacks().flat_map(Stack::iter).filter_map(Shape::as_figure)
    }

    /// Iterates over all shapes, replacing each figure with its parts.
    pub fn shapes(&self) -> impl Iterator<Item = &Shape> {
        self.stacks().flat_map(Stack::iter).flat_map(Shape::parts)
    }

    /// Iterates over all text.
    pub fn labels(&self) -> impl Iterator<Item = &Label> {
        self.shapes().filter_map(Shape::as_label).chain(self.tick_labels.iter())
    }

    pub(crate) fn stacks(&self) -> impl Iterator<Item = &Stack> {
        [&self.background].into_iter().chain(self.lanes.iter().map(|lane| &lane.stack))
    }
}

impl Lane {
    /// Iterates over the lane's figures, from back to front.
    pub fn figures(&self) -> impl Iterator<Item = &Figure> {
        self.stack.iter().filter_map(Shape::as_figure)
    }

    /// Iterates over the lane's text, starting with its heading.
    pub fn labels(&self) -> impl Iterator<Item = &Label> {
        self.stack.iter().flat_map(Shape::parts).filter_map(Shape::as_label)
    }

    /// Iterates over the handles of the lane's visible pauses.
    pub fn pauses(&self) -> impl Iterator<Item = &Handle> {
        self.handles.iter().filter(|handle| handle.is_pause())
    }
}

impl Stack {
    pub(crate) const fn get(&self, depth: Depth) -> Option<&Rc<Vec<Shape>>> {
        self.0[depth as usize].as_ref()
    }

    pub(crate) fn push(&mut self, depth: Depth, shape: Shape) {
        Rc::make_mut(self.0[depth as usize].get_or_insert_default()).push(shape);
    }

    /// Iterates over the shapes from back to front.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Shape> {
        self.0.iter().flatten().flat_map(|shapes| shapes.iter())
    }

    fn share(&mut self, earlier: &Self) {
        self.0.iter_mut().zip(&earlier.0).for_each(|(new, old)| share(new, old));
    }
}

/// Replaces `new` with a clone of `old` if they are equal, so that their `Rc`s point to one value.
fn share<T: Clone + PartialEq>(new: &mut T, old: &T) {
    if new == old {
        new.clone_from(old);
    }
}
