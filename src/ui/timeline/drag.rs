//! The state of a pointer or keyboard drag.
//!
//! A pointer drag starts as a [`Press`]. Once the press passes its [`Threshold`], its subject
//! follows the pointer and previews an edit at each move. Releasing the pointer commits the
//! preview, or runs the press's click command if nothing has moved.
//!
//! A keyboard drag is a series of *nudges*: key presses that each preview a small edit, and that
//! are committed as one undo step when they stop.
//!
//! The functions that set timers take `this`, the shared cell, because their callbacks need the
//! state later.

use crate::app::command::Command;
use crate::app::playground::intent::Intent;
use crate::app::playground::snapping::SnapPoint;
use crate::ui::pending::Scheduled;
use crate::ui::screen::ScreenPoint;
use gloo_render::{AnimationFrame, request_animation_frame};
use gloo_timers::callback::Timeout;
use leaseline_draw::view::interaction::gesture::Precision;
use leaseline_draw::view::{Point, Px, TimeScale};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::Callback;

/// The interval within which key presses count as one gesture.
const DEBOUNCE_MS: u32 = 300;

/// The distance in screen pixels beyond which a press is no longer a click.
const CLICK_RADIUS: f64 = 10.0;

/// An active drag or sequence of key presses.
#[derive(Default)]
pub(super) struct Drag {
    press: Option<Press>,
    /// The latest command of the press's subject.
    last_command: Option<Command>,
    /// The latest pointer position, until it is applied.
    pending_position: Option<PointerPosition>,
    /// The animation frame that will apply `pending_position`.
    frame: Option<Scheduled<AnimationFrame>>,
    /// The timer that commits a series of nudges. It exists while they are uncommitted.
    nudge_timer: Option<Scheduled<Timeout>>,
}

/// A position to move the subject of a drag to.
struct PointerPosition {
    /// The position in the drawing.
    at: Point,
    precision: Precision,
}

/// A pointer that is down on the timeline.
pub(super) struct Press {
    pub(super) pointer_id: i32,
    pub(super) screen_map: ScreenMap,
    /// The position of the press on the screen.
    pub(super) origin: ScreenPoint,
    pub(super) intent: Intent,
    pub(super) threshold: Threshold,
}

/// The condition for a press to become a drag. Distances are in screen pixels.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Threshold {
    /// The condition is met, so the subject follows the pointer.
    Passed,
    /// The pointer must move this far.
    AnyDirection(f64),
    /// The pointer must move this far along the time axis.
    Along(f64),
    /// Like [`Self::Along`], and farther than it moves up or down.
    Sideways(f64),
}

/// A mapping from screen to drawing coordinates. It is fixed for the duration of a drag, even if
/// the edit changes the layout.
#[derive(Clone, Copy)]
pub(super) struct ScreenMap {
    pub(super) scale: TimeScale,
    /// The drawing's origin on the screen.
    pub(super) origin: ScreenPoint,
    /// Drawing pixels per screen pixel.
    pub(super) zoom: f64,
}

impl ScreenMap {
    /// Converts a screen point to drawing coordinates.
    pub(super) fn point(&self, ScreenPoint { x, y }: ScreenPoint) -> Point {
        let convert = |at: f64, origin: f64| Px::nearest((at - origin) * self.zoom);
        Point::new(convert(x, self.origin.x), convert(y, self.origin.y))
    }
}

impl Press {
    /// Updates the press for a new pointer position. Returns whether the subject should follow.
    fn track(&mut self, ScreenPoint { x, y }: ScreenPoint) -> bool {
        let dx = x - self.origin.x;
        let dy = y - self.origin.y;
        if dx.hypot(dy) > CLICK_RADIUS {
            self.intent.on_click = None;
        }
        let has_passed = match self.threshold {
            Threshold::Passed => true,
            Threshold::AnyDirection(distance) => dx.hypot(dy) >= distance,
            Threshold::Along(distance) => dx.abs() >= distance,
            Threshold::Sideways(distance) => dx.abs() >= distance.max(dy.abs()),
        };
        if has_passed {
            self.threshold = Threshold::Passed;
        }
        has_passed
    }
}

impl Drag {
    /// Returns whether a pointer is down.
    pub(super) fn is_active(&self) -> bool {
        self.press.is_some()
    }

    /// Returns whether the press belongs to this pointer.
    fn is_down(&self, pointer_id: i32) -> bool {
        self.press.as_ref().is_some_and(|press| press.pointer_id == pointer_id)
    }

    /// Returns whether something follows the pointer, in which case the page must not scroll.
    pub(super) fn is_following(&self) -> bool {
        self.press.as_ref().is_some_and(|press| {
            press.threshold == Threshold::Passed && press.intent.subject.is_some()
        })
    }

    /// Returns the cursor of the press, which stays the same while the drawing changes under it.
    pub(super) fn cursor(&self) -> Option<&'static str> {
        self.press.as_ref().map(|press| press.intent.cursor())
    }

    /// Returns the point to which a dragged pause has snapped.
    pub(super) fn snap_point(&self) -> Option<&SnapPoint> {
        self.press.as_ref()?.intent.subject.as_ref()?.snap_point()
    }

    /// Starts tracking a press.
    pub(super) fn start(&mut self, press: Press) {
        self.press = Some(press);
    }

    /// Handles a pointer move. The first move in a frame is applied immediately, because browsers
    /// report moves right before painting. Later moves wait for the next frame.
    pub(super) fn pointer_moved(
        this: &Rc<RefCell<Self>>,
        pointer_id: i32,
        position: ScreenPoint,
        precision: Precision,
        dispatch: Callback<Command>,
    ) {
        let mut drag = this.borrow_mut();
        let Some(press) = drag.press.as_mut().filter(|press| press.pointer_id == pointer_id) else {
            return;
        };
        if !press.track(position) {
            return;
        }

        let at = press.screen_map.point(position);
        drag.pending_position = Some(PointerPosition { at, precision });
        let has_moved_in_this_frame = drag.frame.is_some();
        if has_moved_in_this_frame {
            return;
        }

        let command = drag.flush();
        drag.frame = Some(Scheduled::new(Self::next_frame(this, dispatch.clone())));
        // The command causes a render, which borrows this state again.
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

    /// Consumes the latest position, and returns the resulting command if that is a new one.
    fn flush(&mut self) -> Option<Command> {
        let PointerPosition { at, precision } = self.pending_position.take()?;
        let press = self.press.as_mut()?;
        let command =
            press.intent.subject.as_mut()?.move_to(at, precision, &press.screen_map.scale)?;
        let previous = self.last_command.replace(command.clone());
        (previous != self.last_command).then_some(command)
    }

    /// Returns whether the press has previewed an edit.
    const fn has_edited(&self) -> bool {
        matches!(self.last_command, Some(Command::Drag(_)))
    }

    /// Ends a press as a drag or as a click. Returns whether this pointer was down.
    pub(super) fn release(&mut self, pointer_id: i32, dispatch: &Callback<Command>) -> bool {
        if !self.is_down(pointer_id) {
            return false;
        }

        // Apply a move that was still waiting for its frame. A press that has dragged nothing ends
        // as a click.
        let last_move = self.flush();
        let ending = match self.last_command {
            Some(Command::Drag(_)) => Some(Command::Commit),
            Some(_) => None,
            None => self.press.as_ref().and_then(|press| press.intent.on_click.clone()),
        };
        self.end_press();
        for command in [last_move, ending].into_iter().flatten() {
            dispatch.emit(command);
        }
        true
    }

    /// Cancels the pointer drag and any uncommitted nudges. Returns whether either was in progress.
    pub(super) fn cancel(&mut self, dispatch: &Callback<Command>) -> bool {
        let ends_press = self.is_active();
        self.cancel_gesture(ends_press, dispatch)
    }

    /// Like [`Self::cancel`], but leaves the drag of any other pointer alone.
    pub(super) fn cancel_pointer(&mut self, pointer_id: i32, dispatch: &Callback<Command>) -> bool {
        let ends_press = self.is_down(pointer_id);
        self.cancel_gesture(ends_press, dispatch)
    }

    fn cancel_gesture(&mut self, ends_press: bool, dispatch: &Callback<Command>) -> bool {
        let had_nudges = self.nudge_timer.take().is_some();
        let has_preview = (ends_press && self.has_edited()) || had_nudges;
        if has_preview {
            dispatch.emit(Command::Cancel);
        }
        if ends_press {
            self.end_press();
        }
        ends_press || had_nudges
    }

    /// Returns whether the gesture in progress has previewed an edit.
    pub(super) fn has_previewed(&self) -> bool {
        self.has_edited() || self.nudge_timer.is_some()
    }

    /// Ends the drag without notifying the app, which has already discarded the preview.
    pub(super) fn discard(&mut self) {
        *self = Self::default();
    }

    fn end_press(&mut self) -> Option<Press> {
        self.pending_position = None;
        self.frame = None;

        self.last_command = None;
        self.press.take()
    }

    /// Previews a keyboard adjustment and commits it once the key presses stop.
    pub(super) fn nudge(this: &Rc<RefCell<Self>>, nudge: Command, dispatch: Callback<Command>) {
        dispatch.emit(nudge);
        let shared = this.clone();
        let timer = Timeout::new(DEBOUNCE_MS, move || {
            shared.borrow_mut().nudge_timer = None;
            dispatch.emit(Command::Commit);
        });
        this.borrow_mut().nudge_timer = Some(Scheduled::new(timer));
    }

    /// Commits pending keyboard adjustments immediately.
    pub(super) fn commit_nudges(&mut self, dispatch: &Callback<Command>) {
        if self.nudge_timer.take().is_some() {
            dispatch.emit(Command::Commit);
        }
    }
}
