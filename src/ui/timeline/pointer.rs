//! The timeline's pointer and wheel handlers.
//!
//! A press is first interpreted as an [`Intent`]: what a drag from there would move, and what a
//! click would do. [`Drag`] then tracks it until the pointer is released.
//!
//! A *knob* is the handle of one value, such as a TTL. An *item* is a pause, a message, a step or a
//! fault, and a *grip* is the part of an item that was grabbed: its start, its body or its end.

use crate::app::command::Command;
use crate::app::playground::intent::{Intent, Surface};
use crate::app::playground::strip::{item_parameter, slider_parameter};
use crate::app::playground::subject::Subject;
use crate::ui::screen::ScreenPoint;
use crate::ui::timeline::StageProps;
use crate::ui::timeline::drag::{Drag, Press, ScreenMap, Threshold};
use crate::ui::timeline::element::{FocusedHandle, handle_of, number_of, selector};
use crate::ui::timeline::key_queue::KeyQueue;
use crate::ui::timeline::touch::blocks_scrolling;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions};

use leaseline_analysis::sweep::Parameter;
use leaseline_draw::view::interaction::control::Knob;
use leaseline_draw::view::interaction::gesture::Precision;
use leaseline_draw::view::{Point, Pointer, PointerTarget, Scene};
use leaseline_engine::sim::time::{Instant, TimeRange};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The distance in pixels that a finger must move before it drags. Less may be a tap or a scroll.
const TOUCH_SLOP: f64 = 8.0;
/// The distance in pixels that a mouse must move before it draws. Less is an unsteady click.
const DRAWING_SLOP: f64 = 5.0;
/// The same distance for a mouse that moves something, which is often a small correction.
const MOVING_SLOP: f64 = 3.0;

/// The wheel distance that zooms by a factor of e, in pixels.
const WHEEL_ZOOM_DISTANCE: f64 = 200.0;
/// The most that one wheel event zooms in or out.
const MAX_WHEEL_ZOOM: f64 = 4.0;

/// The state shared by the timeline's event handlers.
pub(super) struct StageState {
    pub(super) props: StageProps,
    pub(super) scene: Rc<Scene>,
    pub(super) node: NodeRef,
    pub(super) drag: Rc<RefCell<Drag>>,
    pub(super) keys: KeyQueue,
    /// The time range on display when the drag began. It stays until [`Self::refit`].
    pub(super) pinned_range: UseStateHandle<Option<TimeRange>>,
    /// Sets the position of the mouse over the drawing.
    pub(super) hover: UseStateSetter<Option<Point>>,
}

impl StageState {
    /// Binds an event handler to this state.
    pub(super) fn callback<E: 'static>(self: &Rc<Self>, handler: fn(&Self, &E)) -> Callback<E> {
        let stage = self.clone();
        Callback::from(move |event| handler(&stage, &event))
    }

    pub(super) fn element(&self) -> Option<HtmlElement> {
        self.node.cast()
    }

    /// Returns the current mapping from screen to drawing coordinates.
    pub(super) fn screen_map(&self) -> Option<ScreenMap> {
        let stage = self.element()?;
        let svg = web::find_in(&stage, "svg")?;
        let area = svg.get_bounding_client_rect();
        let size = self.scene.frame.size;

        // A presented drawing that is too tall shrinks, and is centered in its element. A hidden
        // element has no size, so divide by at least one pixel.
        let zoom_x = size.x.get() / area.width().max(1.0);
        let zoom_y = size.y.get() / area.height().max(1.0);
        let zoom = zoom_x.max(zoom_y);
        let margin = (area.width() - size.x.get() / zoom) / 2.0;
        Some(ScreenMap {
            scale: self.scene.frame.scale,
            origin: ScreenPoint { x: area.left() + margin, y: area.top() },
            zoom,
        })
    }

    /// Returns the end of the run.
    pub(super) fn until(&self) -> Instant {
        self.props.shown.plan().until()
    }

    /// Returns the drawing, with what the user may do there.
    pub(super) fn surface(&self) -> Surface<'_> {
        let props = &self.props;
        Surface {
            scene: &self.scene,
            shown: &props.shown,
            strip: props.strip.as_ref().filter(|_| props.can_edit),
            tool: self.can_edit_items().then_some(props.tool),
            // A click that closes a popover does nothing else. In an embed, a click may be meant only
            // to focus the frame.
            can_add_by_click: props.selection.is_none() && !props.embedded,
            can_scrub: props.can_scrub(),
            can_unfold: props.lesson.is_none(),
        }
    }

    /// Returns whether timeline items can be dragged. A lesson offers only its task's knobs.
    pub(super) fn can_edit_items(&self) -> bool {
        self.props.can_edit && !self.props.has_only_knobs()
    }

    /// Returns the knob that contains `target`.
    pub(super) fn knob(&self, target: &Element) -> Option<&Knob> {
        self.scene.knobs.get(number_of::<usize>(target, "data-knob")?)
    }

    /// Makes the strip follow the handle that has the focus, if it can.
    pub(super) fn follow_focus(&self, event: &Event) {
        let Some(target) = event.target_dyn_into::<Element>() else { return };
        self.follow(match (self.knob(&target), handle_of(&target)) {
            (Some(knob), _) => slider_parameter(&knob.slider),
            (None, Some(FocusedHandle::TimelineItem(item, part))) => item_parameter(item, part),
            _ => None,
        });
        // What a pointer has just drawn gets the focus too.
        if web::find(":root[data-input=pointer]").is_some() {
            self.let_go();
        }
    }

    fn let_go(&self) {
        if self.props.strip.is_some() {
            self.props.dispatch.emit(Command::LetGo);
        }
    }

    fn follow(&self, parameter: Option<Parameter>) {
        if let Some(parameter) = parameter.filter(|_| self.props.strip.is_some()) {
            self.props.dispatch.emit(Command::Follow(parameter));
        }
    }

    pub(super) fn pointer_down(&self, event: &PointerEvent) {
        let Some(press) = self.press(event) else { return self.refit() };
        let Some(stage) = self.element() else { return };
        let dispatch = &self.props.dispatch;

        // Finish any edit that is being made with the keyboard.
        web::leave_field();
        self.keys.clear();
        self.drag.borrow_mut().commit_nudges(dispatch);
        if self.closes_popover(&press.intent) {
            dispatch.emit(Command::Select(None));
        }

        // An edit can change the length of the run, so pin the axis under the pointer.
        if !matches!(press.intent.subject, None | Some(Subject::Playhead)) {
            self.pinned_range.set(Some(press.screen_map.scale.range()));
        }
        let target = press.intent.target;
        self.drag.borrow_mut().start(press);

        // Prevent text selection. That also stops the browser from moving focus, so move it here.
        event.prevent_default();
        let handle = selector(&self.scene, target).and_then(|it| web::find_in(&stage, &it));
        web::focus_closest(handle.as_ref().unwrap_or(&stage));
        // The handle may have had the focus already, or stand for several parts.
        self.follow(match target {
            PointerTarget::Knob(index) => slider_parameter(&self.scene.knobs[index].slider),
            PointerTarget::Item(item, part) => item_parameter(item, part),
            _ => None,
        });
        // Capture now, because the pointer may leave the drawing before the next event.
        web::capture_pointer(&stage, event);
    }

    /// Interprets a press. Returns `None` if the timeline has no use for it.
    fn press(&self, event: &PointerEvent) -> Option<Press> {
        let is_main_button = event.button() == 0;
        if !is_main_button || self.drag.borrow().is_active() {
            return None;
        }
        let at = self.position(event)?;
        let pointer =
            if event.pointer_type() == "touch" { Pointer::Finger } else { Pointer::Mouse };
        let mut intent = self.surface().intent(at, pointer)?;

        let may_scroll = pointer == Pointer::Finger && !blocks_scrolling(&event.target_dyn_into()?);
        // In a lesson, a finger drags only the grips and the strip. Anywhere else, it taps or scrolls.
        if may_scroll && self.props.lesson.is_some() && intent.target != PointerTarget::Strip {
            intent.subject = None;
        }
        let threshold = match &intent.subject {
            _ if may_scroll => Threshold::Sideways(TOUCH_SLOP),
            Some(Subject::Stroke(_)) => Threshold::Sideways(DRAWING_SLOP),
            Some(subject) if subject.can_change_lanes() => Threshold::AnyDirection(MOVING_SLOP),
            _ => Threshold::Along(MOVING_SLOP),
        };

        Some(Press {
            pointer_id: event.pointer_id(),
            screen_map: self.screen_map()?,
            origin: ScreenPoint::of(event),
            intent,
            threshold,
        })
    }

    /// Returns the position of a pointer in the drawing, unless it is on something that lies over that,
    /// such as a button.
    fn position(&self, event: &PointerEvent) -> Option<Point> {
        let is_on_overlay =
            web::is_inside(&event.target_dyn_into()?, ".stage > :not(:first-child)");
        let screen_map = self.screen_map().filter(|_| !is_on_overlay)?;
        Some(screen_map.point(ScreenPoint::of(event)))
    }

    /// Returns whether a press is on something other than the selection. Some knobs exist only
    /// while their lane is selected, so a knob never closes the popover.
    fn closes_popover(&self, intent: &Intent) -> bool {
        let selection = self.props.selection;
        selection.is_some()
            && !matches!(intent.target, PointerTarget::Knob(_))
            && intent.on_click != Some(Command::Select(selection))
    }

    pub(super) fn pointer_move(&self, event: &PointerEvent) {
        if !self.drag.borrow().is_active() {
            return self.track_mouse(event);
        }

        let precision = if event.shift_key() {
            Precision::Coarse
        } else if event.alt_key() {
            Precision::Fine
        } else {
            Precision::Normal
        };
        let dispatch = self.props.dispatch.clone();
        let position = ScreenPoint::of(event);
        Drag::pointer_moved(&self.drag, event.pointer_id(), position, precision, dispatch);
    }

    fn track_mouse(&self, event: &PointerEvent) {
        self.hover.set(self.position(event).filter(|_| event.pointer_type() != "touch"));
    }

    pub(super) fn pointer_up(&self, event: &PointerEvent) {
        if !self.drag.borrow_mut().release(event.pointer_id(), &self.props.dispatch) {
            return;
        }
        self.let_go();
        // A lesson judges the playhead's position once the gesture is committed.
        if self.props.lesson.is_some() && self.props.can_scrub() {
            self.props.dispatch.emit(Command::Commit);
        }
        // What a mouse has let go of stays under it, unless the drag has run out of room.
        let has_room = self.position(event).is_some_and(|at| !self.is_at_edge(at));
        if !has_room || event.pointer_type() == "touch" || self.props.lesson.is_some() {
            self.refit();
        }
        // A hint waits for the next move.
        self.hover.set(None);
    }

    pub(super) fn pointer_cancel(&self, event: &PointerEvent) {
        if self.drag.borrow_mut().cancel_pointer(event.pointer_id(), &self.props.dispatch) {
            self.let_go();
            self.refit();
        }
    }

    /// Returns whether a point is at the end of the time axis, where later writes leave their marks.
    pub(super) fn is_at_edge(&self, at: Point) -> bool {
        at.x.get() >= self.scene.frame.scale.end().get() - DRAWING_SLOP
    }

    /// Lets the axis fit the story again, unless a pointer is down.
    pub(super) fn refit(&self) {
        if !self.drag.borrow().is_active() {
            self.pinned_range.set(None);
        }
    }

    pub(super) fn pointer_leave(&self, _: &PointerEvent) {
        self.hover.set(None);
        self.refit();
    }

    /// Handles focus loss. `self.drag` may already be borrowed, because this handler also runs when
    /// a gesture removes the focused element.
    pub(super) fn focus_out(&self, _: &FocusEvent) {
        if let Ok(mut drag) = self.drag.try_borrow_mut() {
            drag.commit_nudges(&self.props.dispatch);
        }
        self.let_go();
    }

    /// Zooms on Ctrl+wheel or a touchpad pinch, and pans on Shift+wheel or a horizontal scroll.
    pub(super) fn wheel(&self, event: &WheelEvent) {
        // In an embed, the wheel belongs to the host page.
        if self.props.lesson.is_some() || self.props.embedded {
            return;
        }
        let Some(screen_map) = self.screen_map() else { return };
        let x = screen_map.point(ScreenPoint::of(event)).x.get();
        let full_range = TimeRange::new(Instant::ZERO, self.props.shown.axis_end());

        // Browsers report a pinch as a wheel event with Ctrl held.
        if event.ctrl_key() {
            event.prevent_default();
            let factor = (-event.delta_y() / WHEEL_ZOOM_DISTANCE).exp();
            let factor = factor.clamp(1.0 / MAX_WHEEL_ZOOM, MAX_WHEEL_ZOOM);
            let range = screen_map.scale.zoomed(x, factor, full_range);
            self.refit();
            self.props.dispatch.emit(Command::SetWindow(Some(range)));
            return;
        }

        // Some browsers turn Shift+wheel into a horizontal scroll, and others leave it vertical.
        let pan_delta = if event.shift_key() && event.delta_x() == 0.0 {
            event.delta_y()
        } else {
            event.delta_x()
        };
        let is_zoomed_in = self.props.window.is_some();
        if is_zoomed_in && pan_delta != 0.0 {
            event.prevent_default();
            let range = screen_map.scale.panned(pan_delta * screen_map.zoom, full_range);
            self.refit();
            self.props.dispatch.emit(Command::SetWindow(Some(range)));
        }
    }
}

/// Listens for wheel events. Yew's own listener is passive and cannot prevent scrolling.
#[hook]
pub(super) fn use_wheel(node: &NodeRef, stage: &Rc<StageState>) {
    // The listener is added once, so it reads the state of the latest render from this cell.
    let latest = use_mut_ref(|| stage.clone());
    *latest.borrow_mut() = stage.clone();
    let node = node.clone();
    use_effect_with((), move |()| {
        let listener = node.cast::<Element>().map(|element| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&element, "wheel", options, move |event| {
                if let Some(event) = event.dyn_ref::<WheelEvent>() {
                    let stage = latest.borrow().clone();
                    stage.wheel(event);
                }
            })
        });
        move || drop(listener)
    });
}
