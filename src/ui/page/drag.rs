//! A drag by pointer or keys, from its beginning to its end.

use crate::app::{Command, edit_of};
use crate::ui::pending::Pending;
use gloo_render::{AnimationFrame, request_animation_frame};
use gloo_timers::callback::Timeout;
use leaseline::time::Instant;
use leaseline_draw::view::gesture::{Change, Ended, Gesture, Grip, Part, Precision, TimelineItem};
use leaseline_draw::view::{Orientation, Point, Px, TimeScale, fitting_tick, snap};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::Callback;

/// Key presses less than this many milliseconds apart are one gesture.
const SETTLE: u32 = 300;

/// A drag that is under way, or a sequence of key presses.
#[derive(Default)]
pub(super) struct Drag {
    gesture: Gesture,
    /// To these instants the beginning of what is held is drawn.
    checks: Vec<Instant>,
    /// Whether it moves the playhead.
    scrubs: bool,
    held: Option<ScreenMap>,
    /// The pointer's newest position, if that was not shown yet.
    latest: Option<(f64, Precision)>,
    /// The frame in which it will be shown.
    frame: Option<(AnimationFrame, Pending)>,
    /// Ends a sequence of key presses when it fires.
    settling: Option<(Timeout, Pending)>,
    /// What was dragged last, as long as the pointer has stayed on it.
    rests_on: Option<TimelineItem>,
}

/// Maps the screen to the drawing. It stays the same from press to release, however the edit changes
/// the drawing.
#[derive(Clone, Copy)]
pub(super) struct ScreenMap {
    pub(super) pointer: i32,
    pub(super) scale: TimeScale,
    pub(super) orientation: Orientation,
    /// The drawing's origin on the screen.
    pub(super) origin: (f64, f64),
    /// A pixel of the screen in the drawing.
    pub(super) zoom: f64,
}

impl ScreenMap {
    /// The position of a screen point along the time axis, in the drawing's pixels.
    pub(super) fn along(&self, x: f64, y: f64) -> f64 {
        let (along, _) = self.orientation.transform(x - self.origin.0, y - self.origin.1);
        along * self.zoom
    }

    /// A screen point in the drawing's coordinates.
    pub(super) fn point(&self, x: f64, y: f64) -> Point {
        let inside = |at: f64, origin: f64| Px::nearest((at - origin) * self.zoom);
        Point::new(inside(x, self.origin.0), inside(y, self.origin.1))
    }
}

impl Drag {
    /// Whether a drag is under way.
    pub(super) fn is_busy(&self) -> bool {
        self.held.is_some()
    }

    pub(super) fn take(&mut self, held: ScreenMap, grip: Grip, at: f64, checks: Vec<Instant>) {
        self.held = Some(held);
        self.checks = checks;
        self.gesture.press(grip, at);
    }

    pub(super) fn take_playhead(&mut self, held: ScreenMap, at: f64) {
        self.held = Some(held);
        self.scrubs = true;
        self.latest = Some((at, Precision::Normal));
    }

    /// Handles a pointer move. The first move of a frame is shown at once, because browsers report
    /// moves right before they draw. Further moves wait for the next frame.
    pub(super) fn follow(
        this: &Rc<RefCell<Self>>,
        pointer: i32,
        (x, y): (f64, f64),
        precision: Precision,
        act: Callback<Command>,
    ) {
        let mut drag = this.borrow_mut();
        let Some(held) = drag.held.filter(|held| held.pointer == pointer) else { return };
        drag.latest = Some((held.along(x, y), precision));
        if drag.frame.is_some() {
            return;
        }
        let command = drag.show();
        drag.frame = Some((Self::next_frame(this, act.clone()), Pending::begin()));
        drop(drag);
        if let Some(command) = command {
            act.emit(command);
        }
    }

    /// Shows the newest position in the next frame.
    fn next_frame(this: &Rc<RefCell<Self>>, act: Callback<Command>) -> AnimationFrame {
        let later = this.clone();
        request_animation_frame(move |_| {
            let command = {
                let mut drag = later.borrow_mut();
                drag.frame = None;
                drag.show()
            };
            if let Some(command) = command {
                act.emit(command);
            }
        })
    }

    /// The command for the newest position, if it changes anything.
    fn show(&mut self) -> Option<Command> {
        let (at, precision) = self.latest.take()?;
        let scale = self.held?.scale;
        if self.scrubs {
            let tick = fitting_tick(scale.range().length());
            let at = snap(scale.instant_from_x(at), tick);
            return Some(Command::SetPlayhead(at));
        }
        let change = self.gesture.moved(at, precision, &scale)?;
        let part = self.gesture.grip()?.part;
        // Whoever asks for fine steps wants to be near a check and not on it.
        let checks = if precision == Precision::Fine { &[] } else { self.checks.as_slice() };
        Some(Command::Drag(edit_of(part, change.drawn_to(part, checks))))
    }

    /// Ends the drag. Returns whether there was one.
    pub(super) fn release(&mut self, pointer: i32, act: &Callback<Command>) -> bool {
        if self.held.is_none_or(|held| held.pointer != pointer) {
            return false;
        }
        if let Some(command) = self.show() {
            act.emit(command);
        }
        let item = self.gesture.grip().map(|grip| grip.item);
        match self.gesture.release() {
            Ended::Drag(_) => {
                self.rests_on = item;
                act.emit(Command::Commit);
            }
            Ended::Cancel(_) => act.emit(Command::Cancel),
            Ended::Click(_) | Ended::Nothing => {}
        }
        self.let_go();
        true
    }

    /// Whether the pointer still rests where it dragged something, now that it is on this item.
    pub(super) fn still_rests_on(&mut self, item: Option<TimelineItem>) -> bool {
        if item != self.rests_on {
            self.rests_on = None;
        }
        self.rests_on.is_some()
    }

    /// Cancels the drag. Returns whether there was one.
    pub(super) fn give_up(&mut self, pointer: Option<i32>, act: &Callback<Command>) -> bool {
        let settling = self.settling.take().is_some();
        let held = self.held.is_some_and(|held| pointer.is_none_or(|it| it == held.pointer));
        if held && matches!(self.gesture.cancel(), Ended::Cancel(_)) || settling {
            act.emit(Command::Cancel);
        }
        if held {
            self.let_go();
        }
        held || settling
    }

    /// Ends the drag without a word to the app, which has dropped it already.
    pub(super) fn forget(&mut self) {
        self.gesture.cancel();
        self.settling = None;
        self.let_go();
    }

    fn let_go(&mut self) {
        (self.held, self.latest, self.frame, self.scrubs) = (None, None, None, false);
    }

    /// Changes an item by a key press. Further presses soon after belong to the same gesture.
    pub(super) fn nudge(
        this: &Rc<RefCell<Self>>,
        part: Part,
        change: Change,
        act: Callback<Command>,
    ) {
        act.emit(Command::Preview(edit_of(part, change)));
        let later = this.clone();
        let settle = Timeout::new(SETTLE, move || {
            later.borrow_mut().settling = None;
            act.emit(Command::Commit);
        });
        this.borrow_mut().settling = Some((settle, Pending::begin()));
    }

    /// Ends a sequence of key presses.
    pub(super) fn settle_now(&mut self, act: &Callback<Command>) {
        if self.settling.take().is_some() {
            act.emit(Command::Commit);
        }
    }
}
