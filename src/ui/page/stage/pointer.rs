//! The timeline's pointer and wheel handlers.

use crate::app::edit::new_pause;
use crate::app::{Command, Edit, Selection, item_span, lease_check_instants};
use crate::ui::page::drag::{Drag, ScreenMap};
use crate::ui::page::hit::{Hit, hit_test};
use crate::ui::page::stage::StageProps;
use crate::ui::page::stage::causal_links::{next_mark, record_of};
use crate::ui::page::touch::is_touch_draggable;
use gloo_events::{EventListener, EventListenerOptions};
use leaseline::id::ProcessId;
use leaseline::time::{Instant, TimeRange};
use leaseline_draw::view::control::{Knob, KnobDrag};
use leaseline_draw::view::gesture::{Grip, Part, Precision, TimelineItem, default_tick};
use leaseline_draw::view::{Bracket, Folding, Scene, snap, tick_for_range};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The state shared by the timeline's event handlers.
pub(super) struct StageState {
    pub(super) props: StageProps,
    pub(super) scene: Rc<Scene>,
    pub(super) node: NodeRef,
    pub(super) drag: Rc<RefCell<Drag>>,
    pub(super) pinned_range: UseStateHandle<Option<TimeRange>>,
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

    pub(super) fn hit(&self, target: Option<web_sys::EventTarget>) -> Option<Hit> {
        hit_test(&target?.dyn_into::<Element>().ok()?)
    }

    /// Returns the current mapping from screen to drawing coordinates.
    pub(super) fn screen_map(&self, pointer: i32) -> Option<ScreenMap> {
        let svg = self.element()?.query_selector("svg").ok().flatten()?;
        let area = svg.get_bounding_client_rect();
        Some(ScreenMap {
            pointer,
            scale: self.scene.frame.scale,
            orientation: self.scene.frame.orientation,
            origin: (area.left(), area.top()),
            zoom: self.scene.frame.size.x.get() / area.width().max(1.0),
        })
    }

    pub(super) fn until(&self) -> Instant {
        self.props.shown.plan().until()
    }

    /// Returns a grip on part of an item. The duration comes from the scenario, because the drawing
    /// may clip the item.
    pub(super) fn grip(&self, item: TimelineItem, part: Part) -> Option<Grip> {
        let range = self.scene.handle(item)?.range;
        let (start, duration) = item_span(&self.props.shown.scenario, item, range.from)?;
        Some(Grip { item, part, start, duration, tick: default_tick(self.until()) })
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
        self.props.edit && self.props.lesson.is_none()
    }

    /// Returns the knob that contains `target`.
    pub(super) fn knob(&self, target: Option<web_sys::EventTarget>) -> Option<&Knob> {
        let element = target?.dyn_into::<Element>().ok()?.closest("[data-control]").ok()??;
        let pointer = element.get_attribute("data-control")?;
        self.scene.knobs.iter().find(|knob| knob.slider.pointer == pointer)
    }

    pub(super) fn pointer_down(&self, event: &PointerEvent) {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let Some(target) = target else { return };
        // A touch outside a draggable handle is a scroll or a tap. Taps are handled on release.
        let may_scroll = event.pointer_type() == "touch" && !is_touch_draggable(&target);
        if may_scroll {
            // Keep the browser from moving focus after a tap, because `tap` sets the focus itself.
            return event.prevent_default();
        }
        if !self.start_drag(event) {
            return;
        }
        // Prevent text selection. That also stops the browser from moving focus, so move it here.
        event.prevent_default();
        focus_closest(&target);
        // Capture now, because the pointer may leave the drawing before the next event.
        if let Some(element) = self.element() {
            let _ = element.set_pointer_capture(event.pointer_id());
        }
    }

    /// Starts dragging the event's target. Returns whether a drag started.
    pub(super) fn start_drag(&self, event: &PointerEvent) -> bool {
        let mut drag = self.drag.borrow_mut();
        if event.button() != 0 || drag.is_active() || self.unfold(event.target()) {
            return false;
        }
        let hit = self.hit(event.target());
        let Some(screen_map) = self.screen_map(event.pointer_id()) else { return false };
        let at = screen_map.along(f64::from(event.client_x()), f64::from(event.client_y()));
        if let Some(knob) = self.knob(event.target()) {
            drag.commit_nudges(&self.props.dispatch);
            drag.start_knob(screen_map, KnobDrag::new(knob.clone(), at));
            self.pinned_range.set(Some(screen_map.scale.range()));
            self.props.dispatch.emit(Command::Highlight(None));
            return true;
        }
        match hit {
            Some(Hit::TimelineItem(item, part)) if self.can_edit_items() => {
                let Some(grip) = self.grip(item, part) else { return false };
                drag.commit_nudges(&self.props.dispatch);
                drag.start(screen_map, grip, at, self.snap_points(item));
                self.pinned_range.set(Some(screen_map.scale.range()));
                self.props.dispatch.emit(Command::Select(Some(Selection::from(item))));
                // Clear the highlight, because updating it on every frame would slow the drag.
                self.props.dispatch.emit(Command::Highlight(None));
            }
            _ if !self.props.can_scrub() => return false,
            // The lane headings come before the start of the time axis.
            hit if hit != Some(Hit::Playhead) && at < self.scene.frame.scale.start().get() => {
                self.select_at_pointer(&screen_map, event);
                return false;
            }
            // Elsewhere, a press moves the playhead.
            _ => {
                if hit != Some(Hit::Playhead) {
                    self.select_at_pointer(&screen_map, event);
                }
                drag.start_scrub(screen_map, at);
            }
        }
        true
    }

    /// Expands the bracket of repeated requests at `target`. Returns whether a bracket was opened.
    pub(super) fn unfold(&self, target: Option<web_sys::EventTarget>) -> bool {
        let target = target.and_then(|target| target.dyn_into::<Element>().ok());
        let fold = target.and_then(|target| target.closest("[data-fold]").ok().flatten());
        let bracket = fold.and_then(|fold| Bracket::parse(&fold.get_attribute("data-fold")?));
        if let Some(bracket) = bracket.filter(|_| self.props.lesson.is_none()) {
            self.props.dispatch.emit(Command::Fold(Folding::Except(bracket)));
            // The focused bracket disappears, so focus the stage to keep Escape working.
            if let Some(element) = self.element() {
                let _ = element.focus();
            }
            return true;
        }
        false
    }

    /// Selects the read, write or takeover under the pointer, or else the lane.
    fn select_at_pointer(&self, screen_map: &ScreenMap, event: &PointerEvent) {
        let shown = &self.props.shown;
        let point = screen_map.point(f64::from(event.client_x()), f64::from(event.client_y()));
        let record = event.target_dyn_into::<Element>().and_then(|target| record_of(&target));
        let record = record.filter(|_| self.can_edit_items());
        let marked = record.and_then(|record| Selection::from_record(shown, record));
        let lane = self.scene.lane_at(point).map(|process| Selection::from_lane(shown, process));
        if let Some(selection) = marked.or(lane) {
            self.props.dispatch.emit(Command::Select(Some(selection)));
        }
    }

    pub(super) fn pointer_move(&self, event: &PointerEvent) {
        let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
        let precision = match (event.shift_key(), event.alt_key()) {
            (true, _) => Precision::Coarse,
            (_, true) => Precision::Fine,
            _ => Precision::Normal,
        };
        let dispatch = self.props.dispatch.clone();
        Drag::pointer_moved(&self.drag, event.pointer_id(), (x, y), precision, dispatch);
    }

    pub(super) fn pointer_up(&self, event: &PointerEvent) {
        let was_dragged = self.drag.borrow_mut().release(event.pointer_id(), &self.props.dispatch);
        if was_dragged {
            // A lesson judges the playhead's position once the gesture is committed.
            if self.props.lesson.is_some() && self.props.can_scrub() {
                self.props.dispatch.emit(Command::Commit);
            }
            self.pinned_range.set(None);
        }
        if event.pointer_type() == "touch" {
            self.tap(event, was_dragged);
        }
    }

    /// Highlights the touched item, and selects it unless it was dragged. Finds the item by
    /// position, because pointer capture can make the stage the event's target.
    fn tap(&self, event: &PointerEvent, was_dragged: bool) {
        let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
        let document = self.element().and_then(|element| element.owner_document());
        let target = document.and_then(|document| document.element_from_point(x as f32, y as f32));
        let Some(target) = target else { return };
        if !was_dragged && self.props.lesson.is_none() {
            if self.unfold(Some(target.clone().into())) {
                return;
            }
            focus_closest(&target);
            match (hit_test(&target), self.screen_map(event.pointer_id())) {
                (Some(Hit::TimelineItem(item, _)), _) if self.can_edit_items() => {
                    self.props.dispatch.emit(Command::Select(Some(Selection::from(item))));
                }
                (_, Some(screen_map)) => self.select_at_pointer(&screen_map, event),
                _ => {}
            }
        }
        self.highlight(Some(target.into()));
    }

    pub(super) fn pointer_cancel(&self, event: &PointerEvent) {
        if self.drag.borrow_mut().cancel(Some(event.pointer_id()), &self.props.dispatch) {
            self.pinned_range.set(None);
        }
    }

    /// Adds a pause at the pointer, unless one is already there.
    pub(super) fn double_click(&self, event: &MouseEvent) {
        if self.props.lesson.is_some() {
            return;
        }
        let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
        let Some(screen_map) = self.screen_map(0) else { return };
        let is_on_pause = |process: ProcessId, at: Instant| {
            let lane = self.scene.lane(process);
            lane.is_some_and(|lane| lane.pauses().any(|pause| pause.range.contains(at)))
        };
        let at = screen_map.scale.instant_from_x(screen_map.along(x, y));
        // Find the lane by position, because pointer capture makes the stage the event's target.
        let Some(process) = self.scene.lane_at(screen_map.point(x, y)) else { return };
        let can_pause =
            matches!(Selection::from_lane(&self.props.shown, process), Selection::Process(_));
        if self.props.edit && can_pause && !is_on_pause(process, at) {
            self.add_pause(process, at);
        }
    }

    pub(super) fn add_pause(&self, process: ProcessId, at: Instant) {
        let at = snap(at, tick_for_range(self.until().since(Instant::ZERO)));
        let pause = new_pause(&self.props.shown.scenario, at);
        self.props.dispatch.emit(Command::Edit(Edit::AddPause { process: process.index(), pause }));
        // Focus the timeline so that the new pause can be edited with the keyboard.
        if let Some(element) = self.element() {
            let _ = element.focus();
        }
    }

    /// Highlights the record at `target`. Does nothing during a drag or until the pointer leaves
    /// the dragged item, because highlighting would dim the results of the edit.
    pub(super) fn highlight(&self, target: Option<web_sys::EventTarget>) {
        let item = match self.hit(target.clone()) {
            Some(Hit::TimelineItem(item, _)) => Some(item),
            _ => None,
        };
        let is_idle = self
            .drag
            .try_borrow_mut()
            .is_ok_and(|mut drag| !drag.is_active() && !drag.hovers_last_dragged(item));
        if is_idle && self.props.lesson.is_none() {
            let record = target.and_then(|target| record_of(&target.dyn_into::<Element>().ok()?));
            if record != self.props.highlighted {
                self.props.dispatch.emit(Command::Highlight(record));
            }
        }
    }

    /// Highlights the hovered mark. Ignores touches, which may be the start of a scroll.
    pub(super) fn pointer_over(&self, event: &PointerEvent) {
        if event.pointer_type() != "touch" {
            self.highlight(event.target());
        }
    }

    /// Clears the highlight. Ignores touches, so that a tapped item stays highlighted.
    pub(super) fn pointer_leave(&self, event: &PointerEvent) {
        if event.pointer_type() != "touch" {
            self.highlight(None);
        }
    }

    /// Handles focus loss. `self.drag` may already be borrowed, because this handler also runs when
    /// a gesture removes the focused element.
    pub(super) fn focus_out(&self, event: &FocusEvent) {
        if let Ok(mut drag) = self.drag.try_borrow_mut() {
            drag.commit_nudges(&self.props.dispatch);
        }
        // Clear the highlight when focus leaves the timeline.
        let next = event.related_target().and_then(|target| target.dyn_into::<Element>().ok());
        let keeps_focus = self.element().is_some_and(|stage| stage.contains(next.as_deref()));
        if next.is_some() && !keeps_focus {
            self.highlight(None);
        }
    }

    /// Moves the focus to the next or previous mark and selects it.
    pub(super) fn go_to_mark(&self, forward: bool) -> Option<()> {
        let stage = self.element()?;
        let mark = next_mark(&stage, forward)?;
        mark.dyn_ref::<web_sys::SvgElement>()?.focus().ok()?;
        if let (Some(Hit::TimelineItem(item, _)), true) = (hit_test(&mark), self.props.edit) {
            self.props.dispatch.emit(Command::Select(Some(Selection::from(item))));
        }
        Some(())
    }

    /// Zooms on Ctrl+wheel or a touchpad pinch, and pans on Shift+wheel or a horizontal scroll.
    pub(super) fn wheel(&self, event: &WheelEvent) {
        if self.props.lesson.is_some() {
            return;
        }
        let Some(screen_map) = self.screen_map(0) else { return };
        let at = screen_map.along(f64::from(event.client_x()), f64::from(event.client_y()));
        if event.ctrl_key() {
            event.prevent_default();
            let factor = (-event.delta_y() / 200.0).exp().clamp(0.25, 4.0);
            let range = screen_map.scale.zoomed(at, factor, self.scene.full_range());
            return self.props.dispatch.emit(Command::SetWindow(Some(range)));
        }
        let pan_delta = if event.shift_key() && event.delta_x() == 0.0 {
            event.delta_y()
        } else {
            event.delta_x()
        };
        if self.props.window.is_some() && pan_delta != 0.0 {
            event.prevent_default();
            let range =
                screen_map.scale.panned(pan_delta * screen_map.zoom, self.scene.full_range());
            self.props.dispatch.emit(Command::SetWindow(Some(range)));
        }
    }
}

/// Focuses `element` or its closest focusable SVG ancestor.
fn focus_closest(element: &Element) {
    let slider = element.closest("[role=slider],[tabindex]").ok().flatten();
    if let Some(slider) = slider.and_then(|element| element.dyn_into::<web_sys::SvgElement>().ok())
    {
        let _ = slider.focus();
    }
}

/// Listens for wheel events. Yew's own listener is passive and cannot prevent scrolling.
#[hook]
pub(super) fn use_wheel(node: &NodeRef, stage: &Rc<StageState>) {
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
