//! The state of a pointer or keyboard drag.

use crate::app::{Command, Edit, gesture_edit};
use crate::ui::pending::Pending;
use gloo_render::{AnimationFrame, request_animation_frame};
use gloo_timers::callback::Timeout;
use leaseline::time::Instant;
use leaseline_draw::view::control::KnobDrag;
use leaseline_draw::view::gesture::{Gesture, GestureOutcome, Grip, Precision, TimelineItem};
use leaseline_draw::view::{Orientation, Point, Px, TimeScale, snap, tick_for_range};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::Callback;

/// The interval within which key presses count as one gesture.
const DEBOUNCE_MS: u32 = 300;

/// An active drag or sequence of key presses.
#[derive(Default)]
pub(super) struct Drag {
    gesture: Gesture,
    /// The instants that the dragged item's start snaps to.
    snap_points: Vec<Instant>,
    /// The drag of a knob, which takes the place of `gesture`.
    knob: Option<KnobDrag>,
    /// Whether the playhead is being dragged.
    is_scrubbing: bool,
    screen_map: Option<ScreenMap>,
    /// The latest pointer position, until it is applied.
    pending_position: Option<(f64, Precision)>,
    /// The animation frame that will apply `pending_position`.
    frame: Option<(AnimationFrame, Pending)>,
    /// The timer that commits a sequence of key presses.
    debounce: Option<(Timeout, Pending)>,
    /// The most recently dragged item, until the pointer leaves it.
    last_dragged: Option<TimelineItem>,
}

/// A mapping from screen to drawing coordinates. It is fixed for the duration of a drag, even if
/// the edit changes the layout.
#[derive(Clone, Copy)]
pub(super) struct ScreenMap {
    pub(super) pointer: i32,
    pub(super) scale: TimeScale,
    pub(super) orientation: Orientation,
    /// The drawing's origin on the screen.
    pub(super) origin: (f64, f64),
    /// Drawing pixels per screen pixel.
    pub(super) zoom: f64,
}

impl ScreenMap {
    /// Returns a screen point's position along the time axis, in drawing pixels.
    pub(super) fn along(&self, x: f64, y: f64) -> f64 {
        let (along, _) = self.orientation.transform(x - self.origin.0, y - self.origin.1);
        along * self.zoom
    }

    /// Converts a screen point to drawing coordinates.
    pub(super) fn point(&self, x: f64, y: f64) -> Point {
        let convert = |at: f64, origin: f64| Px::nearest((at - origin) * self.zoom);
        Point::new(convert(x, self.origin.0), convert(y, self.origin.1))
    }
}

impl Drag {
    /// Returns whether a pointer drag is in progress.
    pub(super) fn is_active(&self) -> bool {
        self.screen_map.is_some()
    }

    pub(super) fn start(
        &mut self,
        screen_map: ScreenMap,
        grip: Grip,
        at: f64,
        snap_points: Vec<Instant>,
    ) {
        self.screen_map = Some(screen_map);
        self.snap_points = snap_points;
        self.gesture.press(grip, at);
    }

    pub(super) fn start_knob(&mut self, screen_map: ScreenMap, knob: KnobDrag) {
        (self.screen_map, self.knob) = (Some(screen_map), Some(knob));
    }

    pub(super) fn start_scrub(&mut self, screen_map: ScreenMap, at: f64) {
        self.screen_map = Some(screen_map);
        self.is_scrubbing = true;
        self.pending_position = Some((at, Precision::Normal));
    }

    /// Handles a pointer move. The first move in a frame is applied immediately, because browsers
    /// report moves right before painting. Later moves wait for the next frame.
    pub(super) fn pointer_moved(
        this: &Rc<RefCell<Self>>,
        pointer: i32,
        (x, y): (f64, f64),
        precision: Precision,
        dispatch: Callback<Command>,
    ) {
        let mut drag = this.borrow_mut();
        let Some(screen_map) = drag.screen_map.filter(|screen_map| screen_map.pointer == pointer)
        else {
            return;
        };
        drag.pending_position = Some((screen_map.along(x, y), precision));
        if drag.frame.is_some() {
            return;
        }
        let command = drag.flush();
        drag.frame = Some((Self::next_frame(this, dispatch.clone()), Pending::start()));
        drop(drag);
        if let Some(command) = command {
            dispatch.emit(command);
        }
    }

    /// Schedules the latest position to be applied in the next frame.
    fn next_frame(this: &Rc<RefCell<Self>>, dispatch: Callback<Command>) -> AnimationFrame {
        let shared = this.clone();
        request_animation_frame(move |_| {
            let command = {
                let mut drag = shared.borrow_mut();
                drag.frame = None;
                drag.flush()
            };
            if let Some(command) = command {
                dispatch.emit(command);
            }
        })
    }

    /// Consumes the latest position and returns the resulting command, if any.
    fn flush(&mut self) -> Option<Command> {
        let (at, precision) = self.pending_position.take()?;
        let scale = self.screen_map?.scale;
        if self.is_scrubbing {
            let tick = tick_for_range(scale.range().duration());
            let at = snap(scale.instant_from_x(at), tick);
            return Some(Command::SetPlayhead(at));
        }
        if let Some(knob) = &mut self.knob {
            return Some(Command::Drag(Edit::Sliders(vec![knob.move_to(at, precision, &scale)?])));
        }
        let change = self.gesture.move_to(at, precision, &scale)?;
        let part = self.gesture.grip()?.part;
        // Fine precision disables snapping, so that an item can be placed close to a snap point.
        let snap_points =
            if precision == Precision::Fine { &[] } else { self.snap_points.as_slice() };
        Some(Command::Drag(gesture_edit(part, change.snapped_to(part, snap_points))))
    }

    /// Ends the drag and commits its edit, if any. Returns whether `pointer` was dragging.
    pub(super) fn release(&mut self, pointer: i32, dispatch: &Callback<Command>) -> bool {
        if self.screen_map.is_none_or(|screen_map| screen_map.pointer != pointer) {
            return false;
        }
        if let Some(command) = self.flush() {
            dispatch.emit(command);
        }
        if self.has_moved_knob() {
            dispatch.emit(Command::Commit);
        }
        let item = self.gesture.grip().map(|grip| grip.item);
        match self.gesture.release() {
            GestureOutcome::Drag(_) => {
                self.last_dragged = item;
                dispatch.emit(Command::Commit);
            }
            GestureOutcome::Cancel(_) => dispatch.emit(Command::Cancel),
            GestureOutcome::Click(_) | GestureOutcome::Nothing => {}
        }
        self.reset();
        true
    }

    /// Returns whether `item` was just dragged and the pointer has not left it since.
    pub(super) fn hovers_last_dragged(&mut self, item: Option<TimelineItem>) -> bool {
        if item != self.last_dragged {
            self.last_dragged = None;
        }
        self.last_dragged.is_some()
    }

    /// Cancels the pointer drag and any uncommitted key presses. Returns whether either was in
    /// progress. A `pointer` of `None` matches any pointer.
    pub(super) fn cancel(&mut self, pointer: Option<i32>, dispatch: &Callback<Command>) -> bool {
        let was_debouncing = self.debounce.take().is_some();
        let is_pointer_down =
            self.screen_map.is_some_and(|map| pointer.is_none_or(|id| id == map.pointer));
        let was_dragging = is_pointer_down
            && (self.has_moved_knob()
                || matches!(self.gesture.cancel(), GestureOutcome::Cancel(_)));
        if was_dragging || was_debouncing {
            dispatch.emit(Command::Cancel);
        }
        if is_pointer_down {
            self.reset();
        }
        is_pointer_down || was_debouncing
    }

    /// Ends the drag without notifying the app, which has already discarded the preview.
    pub(super) fn discard(&mut self) {
        self.gesture.cancel();
        self.debounce = None;
        self.reset();
    }

    fn has_moved_knob(&self) -> bool {
        self.knob.as_ref().is_some_and(KnobDrag::has_moved)
    }

    fn reset(&mut self) {
        self.knob = None;
        (self.screen_map, self.pending_position, self.frame, self.is_scrubbing) =
            (None, None, None, false);
    }

    /// Previews a keyboard adjustment and commits it once the key presses stop.
    pub(super) fn nudge(this: &Rc<RefCell<Self>>, edit: Edit, dispatch: Callback<Command>) {
        dispatch.emit(Command::Preview(edit));
        let shared = this.clone();
        let timer = Timeout::new(DEBOUNCE_MS, move || {
            shared.borrow_mut().debounce = None;
            dispatch.emit(Command::Commit);
        });
        this.borrow_mut().debounce = Some((timer, Pending::start()));
    }

    /// Commits pending keyboard adjustments immediately.
    pub(super) fn commit_nudges(&mut self, dispatch: &Callback<Command>) {
        if self.debounce.take().is_some() {
            dispatch.emit(Command::Commit);
        }
    }
}
