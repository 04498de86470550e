//! The things that follow a pointer, and the edit that each position makes.

use leaseline_draw::view::interaction::control::Knob;
use leaseline_draw::view::interaction::gesture::{Change, Grip, Part, Precision, TimelineItem};
use leaseline_draw::view::{
    Point, Pointer, Px, Scene, Strip, Stroke, TimeScale, px, snap, tick_for_range,
};
use leaseline_engine::scenario::PauseStart;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use std::rc::Rc;

use crate::app::command::Command;
use crate::app::edit::selection::gesture_edit;
use crate::app::edit::tool::Tool;
use crate::app::edit::{Edit, Insertion, PauseEdit, PauseRef, outside_pauses, stopped_ranges};
use crate::app::playground::intent::Surface;
use crate::app::playground::snapping::{SnapPoint, Snapping};

/// The thing that a drag moves. It holds the state at the time of the press, so that the same
/// position keeps giving the same edit while the run changes under the pointer.
#[derive(Clone)]
pub(crate) enum Subject {
    Playhead,
    /// The handle of one value, such as a TTL.
    Knob {
        knob: Box<Knob>,
        pressed_at: Px,
    },
    /// A pause, a fault, a step or the arrival of a message.
    Item(Box<ItemDrag>),
    /// The handle that the strip follows, which goes wherever the pointer is.
    Strip {
        handle: SweptHandle,
        strip: Rc<Strip>,
        tick: Duration,
    },
    /// Something new, which is being drawn on a lane.
    Stroke(Box<StrokeDrag>),
}

/// The handle that a strip follows.
#[derive(Clone)]
pub(crate) enum SweptHandle {
    Knob(Box<Knob>),
    Item(Grip),
}

impl Subject {
    /// Moves the subject to a point. Returns the command that shows it there, or `None` if it has
    /// not left its place yet.
    pub(crate) fn move_to(
        &mut self,
        at: Point,
        precision: Precision,
        scale: &TimeScale,
    ) -> Option<Command> {
        let instant = scale.instant_from_x(at.x.get());
        let edit = match self {
            Self::Playhead => {
                let tick = tick_for_range(scale.range().duration());
                return Some(Command::SetPlayhead(snap(instant, tick)));
            }
            Self::Knob { knob, pressed_at } => {
                let slider = knob.dragged(at.x - *pressed_at, precision, scale);
                if slider == knob.slider || is_back(at.x - *pressed_at, precision) {
                    return Some(Command::Cancel);
                }
                Edit::Sliders(vec![slider])
            }
            Self::Item(drag) => return drag.move_to(at, precision, scale),
            Self::Strip { handle, strip, tick } => {
                // A round number could lie in the next stretch, with another outcome.
                let is_delicate = strip.changes_near(instant, *tick);
                handle.placed_at(instant, if is_delicate { Precision::Fine } else { precision })
            }
            Self::Stroke(drag) if is_back(at.x - scale.x_clamped(drag.pressed_at), precision) => {
                return Some(Command::Cancel);
            }
            Self::Stroke(drag) => drag.move_to(instant, precision, scale),
        };
        Some(Command::Drag(edit))
    }

    /// Returns the point to which the start of a pause has snapped.
    pub(crate) fn snap_point(&self) -> Option<&SnapPoint> {
        match self {
            Self::Item(drag) => drag.snap_point.as_ref(),
            Self::Stroke(drag) => drag.snap_point.as_ref(),
            _ => None,
        }
    }

    /// Returns whether the subject can also move up and down.
    pub(crate) fn can_change_lanes(&self) -> bool {
        matches!(self, Self::Item(drag) if !drag.other_lanes.is_empty())
    }
}

/// Returns whether a pointer at `distance` from its press is back there, as nearly as a hand can tell.
fn is_back(distance: Px, precision: Precision) -> bool {
    let tolerance = if precision == Precision::Fine { 0.5 } else { 1.5 };
    distance.get().abs() < tolerance
}

impl SweptHandle {
    fn placed_at(&self, at: Instant, precision: Precision) -> Edit {
        match self {
            Self::Knob(knob) => Edit::Sliders(vec![knob.moved_to(at, precision)]),
            Self::Item(grip) => {
                let distance = at.micros() as f64 - grip.position().micros() as f64;
                gesture_edit(grip.part, grip.moved(distance, precision))
            }
        }
    }
}

/// A press on a lane, which draws something new.
#[derive(Clone)]
pub(crate) struct StrokeDrag {
    /// What has been drawn so far. Before the first move, it is what a click adds.
    pub insertion: Insertion,
    pressed_at: Instant,
    tick: Duration,
    snapping: Option<Snapping>,
    snap_point: Option<SnapPoint>,
}

impl StrokeDrag {
    pub(super) fn new(
        surface: &Surface<'_>,
        tool: Tool,
        process: ProcessId,
        x: Px,
        pointer: Pointer,
    ) -> Self {
        let scale = &surface.scene.frame.scale;
        let tick = surface.tick();
        let pressed_at = scale.instant_from_x(x.get());
        let mut snapping = (tool == Tool::Pause).then(|| Snapping::new(surface, None, pointer));
        let snap_point = snapping.as_mut().and_then(|it| it.near(process, pressed_at, scale));

        let start = snap_point.as_ref().map_or(snap(pressed_at, tick), |point| point.at);
        let mut insertion = Insertion::new(surface.shown, tool, process, Stroke::click(start));
        insertion.start = snap_point.clone().map(|point| point.start);
        Self { insertion, pressed_at, tick, snapping, snap_point }
    }

    fn move_to(&mut self, at: Instant, precision: Precision, scale: &TimeScale) -> Edit {
        let tick = precision.scale(self.tick);
        let from = snap(self.pressed_at, tick.min(self.tick));
        let mut stroke = Stroke { from, to: snap(at, tick) };
        // A drag of less than a tick must not turn into a click, which adds a long pause.
        if stroke.to == from {
            stroke.to += tick;
        }

        let snapping = self.snapping.as_mut().filter(|_| precision != Precision::Fine);
        self.snap_point = snapping
            .and_then(|it| it.near(self.insertion.process, at.min(self.pressed_at), scale))
            .filter(|point| point.at < stroke.range().to);
        match &self.snap_point {
            Some(point) if stroke.to < from => stroke.to = point.at,
            Some(point) => stroke.from = point.at,
            None => {}
        }
        self.insertion.stroke = stroke;
        self.insertion.start = self.snap_point.clone().map(|point| point.start);
        Edit::Insert(self.insertion.clone())
    }
}

/// A drag of an item.
#[derive(Clone)]
pub(crate) struct ItemDrag {
    grip: Grip,
    pressed_at: Point,
    /// The time by which a pause or fault outlasts its block, which the end of the run cuts off.
    overhang: Duration,
    snapping: Option<Snapping>,
    snap_point: Option<SnapPoint>,
    /// The pauses in which a step cannot start.
    pauses: Vec<TimeRange>,
    /// The lines to which a pause can move.
    other_lanes: Vec<OtherLane>,
    /// The latest times of the item.
    change: Change,
    /// The lane that the pause is on, once it has left its own.
    lane: Option<ProcessId>,
    has_moved: bool,
}

#[derive(Clone, Copy)]
struct OtherLane {
    process: ProcessId,
    /// The distance of its line below that of the pause.
    offset: Px,
}

impl ItemDrag {
    pub(super) fn new(
        grip: Grip,
        surface: &Surface<'_>,
        pressed_at: Point,
        pointer: Pointer,
    ) -> Self {
        let Surface { scene, shown, .. } = *surface;
        let drawn_end = scene.handle(grip.item).map(|handle| handle.range.to);
        let mut drag = Self {
            grip,
            pressed_at,
            overhang: drawn_end.map_or(Duration::ZERO, |end| grip.position().since(end)),
            snapping: None,
            snap_point: None,
            pauses: Vec::new(),
            other_lanes: Vec::new(),
            change: grip.unchanged(),
            lane: None,
            has_moved: false,
        };

        match grip.item {
            TimelineItem::Pause { process, index } if grip.part != Part::End => {
                let pause = PauseRef { process: process.index(), index };
                drag.snapping = Some(Snapping::new(surface, Some(pause), pointer));
                // A finger that moves up or down scrolls the page.
                if grip.part == Part::Body && pointer == Pointer::Mouse {
                    drag.other_lanes = other_lanes(scene, process);
                }
            }
            // A client can be due to start at any time.
            TimelineItem::Step { process, step } if step != StepId(0) => {
                drag.pauses = stopped_ranges(shown.run(), process);
            }
            _ => {}
        }
        drag
    }

    fn move_to(&mut self, at: Point, precision: Precision, scale: &TimeScale) -> Option<Command> {
        let mut micros = scale.micros_in((at.x - self.pressed_at.x).get());
        if micros < 0.0 {
            micros -= self.overhang.micros() as f64;
        }
        let mut change = self.grip.moved(micros, precision);
        if !self.pauses.is_empty() {
            // The step waits on the side of the pause from which it came.
            let send = outside_pauses(&self.pauses, change.end(), self.change.end());
            let original = self.grip.position();
            let send = if micros < 0.0 { send.min(original) } else { send.max(original) };
            change.duration = send.since(change.start);
        }
        self.change = change;
        self.lane = self.lane_at(at).or(self.lane);

        let is_on_other_lane = self.other_lanes.iter().any(|it| Some(it.process) == self.lane);
        let has_old_times =
            change == self.grip.unchanged() || is_back(at.x - self.pressed_at.x, precision);
        if has_old_times && !is_on_other_lane {
            self.snap_point = None;
            return self.has_moved.then_some(Command::Cancel);
        }

        self.has_moved = true;
        let edit = self.move_pause(precision, scale);
        Some(Command::Drag(edit.unwrap_or_else(|| gesture_edit(self.grip.part, change))))
    }

    /// Returns the edit for the latest change, if that moves the start of a pause.
    fn move_pause(&mut self, precision: Precision, scale: &TimeScale) -> Option<Edit> {
        let TimelineItem::Pause { process, index } = self.grip.item else { return None };
        let pause = PauseRef { process: process.index(), index };
        let lane = self.lane.unwrap_or(process);
        let end = self.change.end();

        // Fine precision disables snapping, so that a pause can go close to a snap point.
        let near = self.snapping.as_mut()?.near(lane, self.change.start, scale);
        self.snap_point = near.filter(|point| precision != Precision::Fine && point.at < end);
        let at = self.snap_point.as_ref().map_or(self.change.start, |point| point.at);
        let start = self.snap_point.clone().map_or(PauseStart::At(at), |point| point.start);
        Some(match self.grip.part {
            Part::Start => Edit::Pause(pause, PauseEdit::Range(start, end.since(at))),
            _ if lane == process => Edit::Pause(pause, PauseEdit::Move(start)),
            _ => Edit::MovePause { pause, to: lane.index(), start },
        })
    }

    /// Returns the lane whose line the pause has been carried to, if it is on one.
    fn lane_at(&self, at: Point) -> Option<ProcessId> {
        /// The distance from a line at which a pause drops onto it.
        const REACH: Px = px(14);
        /// A drag that is this many times longer than high is slanted by about ten degrees.
        const SLIGHT_SLANT: f64 = 6.0;

        let TimelineItem::Pause { process, .. } = self.grip.item else { return None };
        let dx = (at.x - self.pressed_at.x).get();
        let dy = at.y - self.pressed_at.y;
        let has_left_own_lane = self.lane.is_some();
        if !has_left_own_lane && dy.get().abs() * SLIGHT_SLANT < dx.abs() {
            return None;
        }

        let own = has_left_own_lane.then_some(OtherLane { process, offset: Px::ZERO });
        let distance = |lane: &OtherLane| (lane.offset - dy).max(dy - lane.offset);
        let nearest = self.other_lanes.iter().copied().chain(own).min_by_key(distance)?;
        (distance(&nearest) <= REACH).then_some(nearest.process)
    }
}

/// Returns the lanes other than that of `process` on which there can be a pause.
fn other_lanes(scene: &Scene, process: ProcessId) -> Vec<OtherLane> {
    let Some(own) = scene.lane(process) else { return Vec::new() };
    let others = scene.lanes.iter().filter(|lane| lane.can_pause && lane.process != process);
    others.map(|lane| OtherLane { process: lane.process, offset: lane.line - own.line }).collect()
}
