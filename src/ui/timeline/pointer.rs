//! The timeline's pointer and wheel handlers.
//!
//! A press is first interpreted as an [`Intent`]: what a drag from there would move, and what a
//! click would do. [`Drag`] then tracks it until the pointer is released.
//!
//! A *knob* is the handle of one value, such as a TTL. An *item* is a pause, a message, a step or a
//! fault, and a *grip* is the part of an item that was grabbed: its start, its body or its end.

use crate::app::edit::Insertion;
use crate::app::{
    Command, Edit, Selection, item_parameter, item_span, lease_check_instants, slider_parameter,
};
use crate::ui::screen::ScreenPoint;
use crate::ui::timeline::StageProps;
use crate::ui::timeline::drag::{Drag, Press, ScreenMap, Subject, Threshold};
use crate::ui::timeline::ghost::Hover;
use crate::ui::timeline::hit::{Hit, hit_test, lane_name, number_of};
use crate::ui::timeline::touch::blocks_scrolling;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions};
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline_draw::view::interaction::control::{Knob, KnobDrag};
use leaseline_draw::view::interaction::gesture::{
    Gesture, Grip, Part, Precision, TimelineItem, default_tick,
};
use leaseline_draw::view::{Folding, Point, Scene, StrokeDrag};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The distance in pixels that a finger must move before it drags. Less may be a tap or a scroll.
const TOUCH_SLOP: f64 = 8.0;
/// The distance in pixels that a mouse must move before it draws. Less is an unsteady click.
const MOUSE_SLOP: f64 = 5.0;

/// The distance in drawing pixels from a line within which a click adds something to it.
const LINE_REACH: f64 = 10.0;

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
    /// The time range on display when the drag began.
    pub(super) pinned_range: UseStateHandle<Option<TimeRange>>,
    /// Shows or hides the preview of what a drag would draw.
    pub(super) hover: UseStateSetter<Option<Hover>>,
}

/// The meaning of a press at some position.
struct Intent {
    subject: Subject,
    on_click: Option<Command>,
}

impl Intent {
    /// Moves the playhead with the pointer.
    const SCRUB: Self = Self { subject: Subject::Playhead, on_click: None };

    const fn click(command: Command) -> Self {
        Self { subject: Subject::Nothing, on_click: Some(command) }
    }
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

    /// Returns a grip on part of an item. The duration comes from the scenario, because the drawing
    /// may clip the item.
    pub(super) fn grip(&self, item: TimelineItem, part: Part) -> Option<Grip> {
        let range = self.scene.handle(item)?.range;
        let (start, duration) = item_span(&self.props.shown.scenario, item, range.from)?;
        Some(Grip { item, part, start, duration, tick: self.tick() })
    }

    /// Returns the step by which drags and arrow keys change a time.
    pub(super) fn tick(&self) -> Duration {
        default_tick(self.props.shown.axis_end())
    }

    /// Returns the instants that a pause's start snaps to.
    fn snap_points(&self, item: TimelineItem) -> Vec<Instant> {
        match item {
            TimelineItem::Pause { process, .. } => lease_check_instants(&self.props.shown, process),
            _ => Vec::new(),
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

    /// Makes the strip follow the handle that is the target of an event, if it can.
    pub(super) fn follow(&self, event: &Event) {
        let Some(target) = event.target_dyn_into::<Element>() else { return };
        let parameter = match (self.knob(&target), hit_test(&target)) {
            (Some(knob), _) => slider_parameter(&knob.slider),
            (None, Some(Hit::TimelineItem(item, part))) => item_parameter(item, part),
            _ => None,
        };
        if let Some(parameter) = parameter.filter(|_| self.props.strip.is_some()) {
            self.props.dispatch.emit(Command::Follow(parameter));
        }
    }

    pub(super) fn pointer_down(&self, event: &PointerEvent) {
        let Some(press) = self.press(event) else { return };
        let dispatch = &self.props.dispatch;

        // Finish any edit that is being made with the keyboard.
        web::leave_field();
        self.drag.borrow_mut().commit_nudges(dispatch);
        if self.closes_popover(&press) {
            dispatch.emit(Command::Select(None));
        }

        // An edit can change the length of the run, so pin the axis under the pointer.
        if matches!(press.subject, Subject::Knob(_) | Subject::Item { .. } | Subject::Stroke { .. })
        {
            self.pinned_range.set(Some(press.screen_map.scale.range()));
        }

        self.drag.borrow_mut().start(press);

        // Prevent text selection. That also stops the browser from moving focus, so move it here.
        event.prevent_default();
        if let Some(target) = event.target_dyn_into::<Element>() {
            web::focus_closest(&target);
        }
        // Some handles cannot take the focus, or have it already.
        self.follow(event);
        // Capture now, because the pointer may leave the drawing before the next event.
        if let Some(element) = self.element() {
            web::capture_pointer(&element, event);
        }
    }

    /// Interprets a press. Returns `None` if the timeline has no use for it.
    fn press(&self, event: &PointerEvent) -> Option<Press> {
        let target = event.target_dyn_into::<Element>()?;
        let is_main_button = event.button() == 0;
        if !is_main_button || self.drag.borrow().is_active() {
            return None;
        }
        let screen_map = self.screen_map()?;
        let position = ScreenPoint::of(event);
        let Intent { subject, on_click } = self.intent(&target, &screen_map, position)?;

        let may_scroll = event.pointer_type() == "touch" && !blocks_scrolling(&target);
        // In a lesson, a finger drags only the grips. Anywhere else, it scrolls the page.
        if may_scroll && self.props.lesson.is_some() {
            return None;
        }
        let threshold = if may_scroll {
            Threshold::Distance(TOUCH_SLOP)
        } else if matches!(subject, Subject::Stroke { .. }) {
            Threshold::Distance(MOUSE_SLOP)
        } else {
            Threshold::Passed
        };

        let pointer_id = event.pointer_id();
        Some(Press { pointer_id, screen_map, origin: position, subject, threshold, on_click })
    }

    /// Returns what dragging and clicking do at a position on the screen.
    fn intent(
        &self,
        target: &Element,
        screen_map: &ScreenMap,
        position: ScreenPoint,
    ) -> Option<Intent> {
        let shown = &self.props.shown;
        let x = screen_map.x(position);
        let select = |selection| self.can_edit_items().then_some(Command::Select(Some(selection)));

        if let Some(unfold) = self.unfold(target) {
            return Some(Intent::click(unfold));
        }
        if let Some(knob) = self.knob(target) {
            let subject = Subject::Knob(Box::new(KnobDrag::new(knob.clone(), x)));
            return Some(Intent { subject, on_click: select(Selection::from_knob(shown, knob)) });
        }
        // Without items to drag, a press anywhere past the lanes' headings moves the playhead.
        if !self.can_edit_items() {
            let is_past_headings = x >= screen_map.scale.start().get();
            let grabs_playhead = is_past_headings || hit_test(target) == Some(Hit::Playhead);
            return (self.props.can_scrub() && grabs_playhead).then_some(Intent::SCRUB);
        }

        match hit_test(target) {
            Some(Hit::Playhead) => Some(Intent::SCRUB),
            Some(Hit::TimelineItem(item, Part::Body))
                if self.props.tool.draws_over(item, &shown.scenario) =>
            {
                Some(self.lane_intent(target, screen_map.point(position), x))
            }
            Some(Hit::TimelineItem(item, part)) if let Some(grip) = self.grip(item, part) => {
                let mut gesture = Gesture::default();
                gesture.press(grip, x);
                let subject = Subject::Item { gesture, snap_points: self.snap_points(item) };
                Some(Intent { subject, on_click: select(Selection::from_click(shown, item)) })
            }
            _ => Some(self.lane_intent(target, screen_map.point(position), x)),
        }
    }

    /// Returns what dragging and clicking do where there is no handle.
    fn lane_intent(&self, target: &Element, point: Point, x: f64) -> Intent {
        let StageProps { shown, tool, selection, embedded, .. } = &self.props;
        if let Some(process) = lane_name(target) {
            return Intent::click(Command::Select(Some(Selection::from_lane(shown, process))));
        }

        // A click that closes a popover does nothing else. In an embed, a click may be meant only
        // to focus the frame.
        let click_can_act = selection.is_none() && !embedded;
        let message = self.scene.message_at(point).filter(|name| name.is_addressable());
        let open = message.map(|name| Command::Select(Some(Selection::Message(name))));
        if let Some(Hover { process, .. }) = self.drawable_at(point) {
            let drag = StrokeDrag::new(x, self.tick(), &self.scene.frame.scale);
            let insertion = Insertion::new(shown, *tool, process, drag.stroke());
            // Far from a client's line, a click is more likely meant for the band or a label.
            let is_aimed = self.scene.lane(process).is_some_and(|lane| {
                !lane.can_pause || (point.y - lane.line).get().abs() <= LINE_REACH
            });
            let insert =
                (click_can_act && is_aimed).then(|| Command::Edit(Edit::Insert(insertion.clone())));
            let on_click = open.or(insert);
            return Intent { subject: Subject::Stroke { drag, insertion }, on_click };
        }
        if let Some(open) = open {
            return Intent::click(open);
        }
        // `Rest` hides the playhead.
        Intent::click(Command::Rest)
    }

    /// Returns the position on a lane at `point`, if the current tool can draw there.
    fn drawable_at(&self, point: Point) -> Option<Hover> {
        let frame = &self.scene.frame;
        let x = point.x;
        let lane = self.scene.lane_at(point)?;
        let is_on_axis = (frame.scale.start()..=frame.scale.end()).contains(&x);
        let accepts_tool = lane.can_pause || self.props.tool.works_on_any_lane();
        (self.can_edit_items() && is_on_axis && accepts_tool)
            .then_some(Hover { process: lane.process, x })
    }

    /// Returns whether a press is on something other than the selection. Some knobs exist only
    /// while their lane is selected, so a knob never closes the popover.
    fn closes_popover(&self, press: &Press) -> bool {
        let selection = self.props.selection;
        selection.is_some()
            && !matches!(press.subject, Subject::Knob(_))
            && press.on_click != Some(Command::Select(selection))
    }

    /// Returns the command that unfolds the repeated requests at `target`.
    pub(super) fn unfold(&self, target: &Element) -> Option<Command> {
        web::closest(target, "[data-fold]")?;
        self.props.lesson.is_none().then_some(Command::Fold(Folding::Nothing))
    }

    pub(super) fn pointer_move(&self, event: &PointerEvent) {
        if !self.drag.borrow().is_active() {
            self.hover.set(self.hovered(event));
            return;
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

    /// Returns the position of a mouse that is over an empty stretch of a lane.
    fn hovered(&self, event: &PointerEvent) -> Option<Hover> {
        if event.pointer_type() == "touch" || !self.can_edit_items() {
            return None;
        }
        let target = event.target_dyn_into::<Element>()?;
        let screen_map = self.screen_map()?;
        let position = ScreenPoint::of(event);
        match self.intent(&target, &screen_map, position)? {
            Intent { on_click: Some(Command::Select(_)), .. } => None,
            Intent { subject: Subject::Stroke { .. }, .. } => {
                self.drawable_at(screen_map.point(position))
            }
            _ => None,
        }
    }

    pub(super) fn pointer_up(&self, event: &PointerEvent) {
        if !self.drag.borrow_mut().release(event.pointer_id(), &self.props.dispatch) {
            return;
        }
        // A lesson judges the playhead's position once the gesture is committed.
        if self.props.lesson.is_some() && self.props.can_scrub() {
            self.props.dispatch.emit(Command::Commit);
        }
        self.end_gesture();
    }

    pub(super) fn pointer_cancel(&self, event: &PointerEvent) {
        if self.drag.borrow_mut().cancel_pointer(event.pointer_id(), &self.props.dispatch) {
            self.end_gesture();
        }
    }

    /// Lets the axis fit the story again, and hides the preview.
    pub(super) fn end_gesture(&self) {
        self.pinned_range.set(None);
        self.hover.set(None);
    }

    pub(super) fn pointer_leave(&self, _: &PointerEvent) {
        self.hover.set(None);
    }

    /// Handles focus loss. `self.drag` may already be borrowed, because this handler also runs when
    /// a gesture removes the focused element.
    pub(super) fn focus_out(&self, _: &FocusEvent) {
        if let Ok(mut drag) = self.drag.try_borrow_mut() {
            drag.commit_nudges(&self.props.dispatch);
        }
    }

    /// Zooms on Ctrl+wheel or a touchpad pinch, and pans on Shift+wheel or a horizontal scroll.
    pub(super) fn wheel(&self, event: &WheelEvent) {
        // In an embed, the wheel belongs to the host page.
        if self.props.lesson.is_some() || self.props.embedded {
            return;
        }
        let Some(screen_map) = self.screen_map() else { return };
        let x = screen_map.x(ScreenPoint::of(event));
        let full_range = TimeRange::new(Instant::ZERO, self.props.shown.axis_end());

        // Browsers report a pinch as a wheel event with Ctrl held.
        if event.ctrl_key() {
            event.prevent_default();
            let factor = (-event.delta_y() / WHEEL_ZOOM_DISTANCE).exp();
            let factor = factor.clamp(1.0 / MAX_WHEEL_ZOOM, MAX_WHEEL_ZOOM);
            let range = screen_map.scale.zoomed(x, factor, full_range);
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
