//! What pointer and wheel do in the timeline.

use crate::app::edit::new_pause;
use crate::app::{Command, Edit, Selection, after_checks, item_span};
use crate::ui::lesson::LessonDrawing;
use crate::ui::page::drag::{Drag, ScreenMap};
use crate::ui::page::hit::{Hit, hit};
use crate::ui::page::stage::StageProps;
use crate::ui::page::stage::causal_links::{next_mark, record_of};
use crate::ui::page::touch::is_held_by_touch;
use gloo_events::{EventListener, EventListenerOptions};
use leaseline::id::ProcessId;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline_draw::view::gesture::{Grip, Part, Precision, TimelineItem, usual_tick};
use leaseline_draw::view::{Bracket, Folding, Scene, fitting_tick, snap};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The latest drawing and the drag that is under way, for event handlers.
pub(super) struct StageState {
    pub(super) props: StageProps,
    pub(super) scene: Rc<Scene>,
    pub(super) node: NodeRef,
    pub(super) drag: Rc<RefCell<Drag>>,
    pub(super) held_range: UseStateHandle<Option<TimeRange>>,
}

impl StageState {
    /// A handler of events that has this state.
    pub(super) fn on<E: 'static>(self: &Rc<Self>, react: fn(&Self, &E)) -> Callback<E> {
        let stage = self.clone();
        Callback::from(move |event| react(&stage, &event))
    }

    pub(super) fn element(&self) -> Option<HtmlElement> {
        self.node.cast()
    }

    pub(super) fn hit(&self, target: Option<web_sys::EventTarget>) -> Option<Hit> {
        hit(&target?.dyn_into::<Element>().ok()?)
    }

    /// The current mapping from the screen to the drawing.
    pub(super) fn held(&self, pointer: i32) -> Option<ScreenMap> {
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

    /// The grip on a part of an item. Its length comes from the scenario, because the drawing may
    /// show only a part of it.
    pub(super) fn grip(&self, item: TimelineItem, part: Part) -> Option<Grip> {
        let range = self.scene.handle(item)?.range;
        if let TimelineItem::ScaleEnd(_) = item {
            let (start, length) = (range.from, range.length());
            return Some(Grip { item, part, start, length, tick: Duration::from_millis(1) });
        }
        let (start, length) = item_span(&self.props.shown.scenario, item, range.from)?;
        Some(Grip { item, part, start, length, tick: usual_tick(self.until()) })
    }

    /// The instants to which the beginning of a pause is drawn.
    fn checks(&self, item: TimelineItem) -> Vec<Instant> {
        match item {
            TimelineItem::Pause { process, .. } => after_checks(&self.props.shown, process),
            _ => Vec::new(),
        }
    }

    /// Whether a part of an item can be dragged: all of them, or what the lesson's task allows.
    pub(super) fn can_edit(&self, item: TimelineItem, part: Part) -> bool {
        let allows = |lesson: &Rc<LessonDrawing>| lesson.allows(item, part);
        self.props.edit && self.props.lesson.as_ref().is_none_or(allows)
    }

    pub(super) fn press(&self, event: &PointerEvent) {
        let target = event.target().and_then(|it| it.dyn_into::<Element>().ok());
        let Some(target) = target else { return };
        // A finger that scrolls changes nothing. What a tap does is known when it ends.
        let scrolls = event.pointer_type() == "touch" && !is_held_by_touch(&target);
        if scrolls {
            // Otherwise the browser would move the focus after a tap, as after a click.
            return event.prevent_default();
        }
        if !self.take(event) {
            return;
        }
        // This prevents selecting text, but also the focus, which the keys need.
        event.prevent_default();
        focus_around(&target);
        // Captured at once, because the pointer may leave the drawing before the next event.
        if let Some(element) = self.element() {
            let _ = element.set_pointer_capture(event.pointer_id());
        }
    }

    /// Starts dragging what was pressed. Returns whether a drag began.
    pub(super) fn take(&self, event: &PointerEvent) -> bool {
        let mut drag = self.drag.borrow_mut();
        if event.button() != 0 || drag.is_busy() || self.unfold(event.target()) {
            return false;
        }
        let hit = self.hit(event.target());
        let Some(held) = self.held(event.pointer_id()) else { return false };
        let at = held.along(f64::from(event.client_x()), f64::from(event.client_y()));
        match hit {
            Some(Hit::TimelineItem(item, part)) if self.can_edit(item, part) => {
                let Some(grip) = self.grip(item, part) else { return false };
                drag.settle_now(&self.props.act);
                drag.take(held, grip, at, self.checks(item));
                self.held_range.set(Some(held.scale.range()));
                self.props.act.emit(Command::Select(Some(Selection::from(item))));
                // Highlighting marks at each step would make the drag slow.
                self.props.act.emit(Command::PointAt(None));
            }
            _ if self.props.lesson.is_some() => return false,
            // Beside the plot are the rows' names.
            hit if hit != Some(Hit::Playhead) && at < self.scene.frame.scale.start().get() => {
                self.select_row(&held, event);
                return false;
            }
            // Elsewhere, a press moves the playhead.
            _ => {
                if hit != Some(Hit::Playhead) {
                    self.select_row(&held, event);
                }
                drag.take_playhead(held, at);
            }
        }
        true
    }

    /// Draws what a bracket stands for, if that was pressed.
    pub(super) fn unfold(&self, target: Option<web_sys::EventTarget>) -> bool {
        let target = target.and_then(|it| it.dyn_into::<Element>().ok());
        let fold = target.and_then(|it| it.closest("[data-fold]").ok().flatten());
        let bracket = fold.and_then(|fold| Bracket::parse(&fold.get_attribute("data-fold")?));
        if let Some(bracket) = bracket.filter(|_| self.props.lesson.is_none()) {
            self.props.act.emit(Command::Fold(Folding::But(bracket)));
            // The bracket that had the focus is gone, and Escape is to fold it again.
            if let Some(element) = self.element() {
                let _ = element.focus();
            }
            return true;
        }
        false
    }

    /// Selects the row that was pressed.
    fn select_row(&self, held: &ScreenMap, event: &PointerEvent) {
        let there = held.point(f64::from(event.client_x()), f64::from(event.client_y()));
        if let Some(process) = self.scene.lane_at(there) {
            let row = Selection::row(&self.props.shown, process);
            self.props.act.emit(Command::Select(Some(row)));
        }
    }

    pub(super) fn moved(&self, event: &PointerEvent) {
        let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
        let precision = match (event.shift_key(), event.alt_key()) {
            (true, _) => Precision::Coarse,
            (_, true) => Precision::Fine,
            _ => Precision::Normal,
        };
        let act = self.props.act.clone();
        Drag::follow(&self.drag, event.pointer_id(), (x, y), precision, act);
    }

    pub(super) fn release(&self, event: &PointerEvent) {
        let dragged = self.drag.borrow_mut().release(event.pointer_id(), &self.props.act);
        if dragged {
            self.held_range.set(None);
        }
        if event.pointer_type() == "touch" {
            self.tap(event, dragged);
        }
    }

    /// Selects and highlights what was tapped, but highlights nothing that was dragged. The event's target
    /// can be the stage, which has captured the pointer.
    fn tap(&self, event: &PointerEvent, was_held: bool) {
        let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
        let page = self.element().and_then(|it| it.owner_document());
        let there = page.and_then(|page| page.element_from_point(x as f32, y as f32));
        let Some(there) = there else { return };
        if !was_held && self.props.lesson.is_none() {
            if self.unfold(Some(there.clone().into())) {
                return;
            }
            focus_around(&there);
            match (hit(&there), self.held(event.pointer_id())) {
                (Some(Hit::TimelineItem(item, part)), _) if self.can_edit(item, part) => {
                    self.props.act.emit(Command::Select(Some(Selection::from(item))));
                }
                (_, Some(held)) => self.select_row(&held, event),
                _ => {}
            }
        }
        self.point_at(Some(there.into()));
    }

    pub(super) fn give_up(&self, event: &PointerEvent) {
        if self.drag.borrow_mut().give_up(Some(event.pointer_id()), &self.props.act) {
            self.held_range.set(None);
        }
    }

    /// Adds a pause where there is none.
    pub(super) fn double_click(&self, event: &MouseEvent) {
        if self.props.lesson.is_some() {
            return;
        }
        let (x, y) = (f64::from(event.client_x()), f64::from(event.client_y()));
        let Some(held) = self.held(0) else { return };
        let on_a_pause = |process: ProcessId, at: Instant| {
            let lane = self.scene.lane(process);
            lane.is_some_and(|lane| lane.pauses().any(|pause| pause.range.contains(at)))
        };
        let at = held.scale.instant_from_x(held.along(x, y));
        // The event's target is the stage, which has captured the pointer.
        let Some(process) = self.scene.lane_at(held.point(x, y)) else { return };
        let can_pause = matches!(Selection::row(&self.props.shown, process), Selection::Process(_));
        if self.props.edit && can_pause && !on_a_pause(process, at) {
            self.add_pause(process, at);
        }
    }

    pub(super) fn add_pause(&self, process: ProcessId, at: Instant) {
        let at = snap(at, fitting_tick(self.until().since(Instant::ZERO)));
        let pause = new_pause(&self.props.shown.scenario, at);
        self.props.act.emit(Command::Edit(Edit::AddPause { client: process.index(), pause }));
        // The keys that change or remove it work only in the drawing.
        if let Some(element) = self.element() {
            let _ = element.focus();
        }
    }

    /// Highlights the record behind a mark, except during a drag, and after it until the pointer has
    /// left: whoever has just moved a pause wants to see all that came of it.
    pub(super) fn point_at(&self, target: Option<web_sys::EventTarget>) {
        let item = match self.hit(target.clone()) {
            Some(Hit::TimelineItem(item, _)) => Some(item),
            _ => None,
        };
        let is_free = self
            .drag
            .try_borrow_mut()
            .is_ok_and(|mut drag| !drag.is_busy() && !drag.still_rests_on(item));
        if is_free && self.props.lesson.is_none() {
            let record = target.and_then(|it| record_of(&it.dyn_into::<Element>().ok()?));
            if record != self.props.pointed {
                self.props.act.emit(Command::PointAt(record));
            }
        }
    }

    /// A finger may be about to scroll.
    pub(super) fn enter(&self, event: &PointerEvent) {
        if event.pointer_type() != "touch" {
            self.point_at(event.target());
        }
    }

    /// A lifted finger also leaves; what it tapped stays highlighted.
    pub(super) fn leave(&self, event: &PointerEvent) {
        if event.pointer_type() != "touch" {
            self.point_at(None);
        }
    }

    /// The focused element can also disappear during a gesture; then the drag is borrowed.
    pub(super) fn unfocus(&self, event: &FocusEvent) {
        if let Ok(mut drag) = self.drag.try_borrow_mut() {
            drag.settle_now(&self.props.act);
        }
        // What had the focus is no longer what the page tells of.
        let next = event.related_target().and_then(|it| it.dyn_into::<Element>().ok());
        let stays = self.element().is_some_and(|stage| stage.contains(next.as_deref()));
        if next.is_some() && !stays {
            self.point_at(None);
        }
    }

    /// Moves the focus to the next or previous mark and selects it.
    pub(super) fn go_to_mark(&self, forward: bool) -> Option<()> {
        let stage = self.element()?;
        let mark = next_mark(&stage, forward)?;
        mark.dyn_ref::<web_sys::SvgElement>()?.focus().ok()?;
        if let (Some(Hit::TimelineItem(item, _)), true) = (hit(&mark), self.props.edit) {
            self.props.act.emit(Command::Select(Some(Selection::from(item))));
        }
        Some(())
    }

    /// With Ctrl (or by pinching a touchpad) the wheel zooms. With Shift, or sideways, it pans.
    /// Otherwise it scrolls the page.
    pub(super) fn wheel(&self, event: &WheelEvent) {
        if self.props.lesson.is_some() {
            return;
        }
        let Some(held) = self.held(0) else { return };
        let at = held.along(f64::from(event.client_x()), f64::from(event.client_y()));
        if event.ctrl_key() {
            event.prevent_default();
            let factor = (-event.delta_y() / 200.0).exp().clamp(0.25, 4.0);
            let range = held.scale.zoomed(at, factor, self.scene.whole());
            return self.props.act.emit(Command::SetWindow(Some(range)));
        }
        let aside = if event.shift_key() && event.delta_x() == 0.0 {
            event.delta_y()
        } else {
            event.delta_x()
        };
        if self.props.window.is_some() && aside != 0.0 {
            event.prevent_default();
            let range = held.scale.panned(aside * held.zoom, self.scene.whole());
            self.props.act.emit(Command::SetWindow(Some(range)));
        }
    }
}

/// Gives the focus to what can have it, here or around it.
fn focus_around(element: &Element) {
    let slider = element.closest("[role=slider],[tabindex]").ok().flatten();
    if let Some(slider) = slider.and_then(|it| it.dyn_into::<web_sys::SvgElement>().ok()) {
        let _ = slider.focus();
    }
}

/// Listens to the wheel. Yew's own listener is passive and could not prevent scrolling.
#[hook]
pub(super) fn use_wheel(node: &NodeRef, stage: &Rc<StageState>) {
    let now = use_mut_ref(|| stage.clone());
    *now.borrow_mut() = stage.clone();
    let node = node.clone();
    use_effect_with((), move |()| {
        let listener = node.cast::<Element>().map(|element| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&element, "wheel", options, move |event| {
                if let Some(event) = event.dyn_ref::<WheelEvent>() {
                    let stage = now.borrow().clone();
                    stage.wheel(event);
                }
            })
        });
        move || drop(listener)
    });
}
