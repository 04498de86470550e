//! The timeline's keyboard handlers.
//!
//! `keys` maps a key to its effect. This module finds the focused element that the key applies to:
//! a *knob* (the handle of one value), an *item* (a pause, a message, a step or a fault), a lane or
//! the playhead. The user can also jump between *marks*, the elements that stand for trace records.

use crate::app::command::Command;
use crate::app::direction::Direction;
use crate::app::document::series::KeyPress;
use crate::app::edit::selection::{Selection, gesture_edit};
use crate::app::edit::{Edit, Insertion};
use crate::ui::timeline::causal_links::next_mark;
use crate::ui::timeline::drag::Drag;
use crate::ui::timeline::element::{FocusedHandle, handle_of, lane_line, lane_name};
use crate::ui::timeline::keys::{Key, item_key, knob_key, playhead_key, timeline_key};
use crate::ui::timeline::pointer::StageState;
use crate::web;
use leaseline_draw::view::interaction::gesture::Part;
use leaseline_draw::view::{Folding, Stroke, snap};
use leaseline_engine::sim::id::ProcessId;
use web_sys::Element;
use yew::prelude::*;

impl StageState {
    pub(super) fn key_down(&self, event: &KeyboardEvent) {
        let Some(target) = event.target_dyn_into::<Element>() else { return };
        // A pointer may have put the focus here, and let go since.
        if event.key().starts_with("Arrow") {
            self.follow_focus(event);
        }
        if self.handle_key(event, &target) {
            event.prevent_default();
            event.stop_propagation();
        }
        // A key may undo, zoom or play, but a modifier may only prepare the next drag.
        if !matches!(event.key().as_str(), "Alt" | "Shift") {
            self.refit();
        }
    }

    /// Acts on a key. Returns whether the timeline has used it.
    fn handle_key(&self, event: &KeyboardEvent, target: &Element) -> bool {
        let key = Key::from_event(event, self.props.shortcuts);
        if let Some(key) = &key
            && self.adjustment(key, target).is_some()
        {
            self.keys.push(key.clone(), event.repeat());
            self.adjust();
            return true;
        }

        // Any other key may cancel the moves, or take the focus to another handle.
        if event.key() != "Shift" {
            self.keys.clear();
        }
        if event.key() == "Escape" && self.drag.borrow_mut().cancel(&self.props.dispatch) {
            return true;
        }
        if let Some(direction) = mark_key(event) {
            return self.go_to_mark(direction);
        }
        key.is_some_and(|key| self.run_shortcut(&key, target))
    }

    /// Returns the command with which a key moves the focused knob, item or playhead, if it does that.
    fn adjustment(&self, key: &Key, target: &Element) -> Option<Command> {
        let edit = match (self.knob(target), handle_of(target)) {
            (Some(knob), _) => Edit::Sliders(vec![knob_key(key, knob)?]),
            (None, Some(FocusedHandle::TimelineItem(item, part))) if self.can_edit_items() => {
                let part = if matches!(key.name.as_str(), "[" | "]") { Part::End } else { part };
                let grip = self.surface().grip(item, part)?;
                gesture_edit(part, item_key(key, grip, self.until())?)
            }
            (None, Some(FocusedHandle::Playhead)) => {
                // A hidden playhead starts from the end of the axis.
                let at = self.props.playhead.unwrap_or(self.props.shown.axis_end());
                return playhead_key(key, at, self.until());
            }
            _ => return None,
        };
        Some(Command::Nudge(edit, KeyPress { name: key.name.clone(), shift: key.shift }))
    }

    /// Moves the focused handle by the next key in the queue, if it is that key's turn.
    pub(super) fn adjust(&self) {
        let Some(key) = self.keys.pop() else { return };
        let dispatch = &self.props.dispatch;
        match web::active_element().and_then(|target| self.adjustment(&key, &target)) {
            Some(nudge @ Command::Nudge(..)) => Drag::nudge(&self.drag, nudge, dispatch.clone()),
            Some(command) => {
                dispatch.emit(command);
                // A lesson judges the playhead's position once it is committed.
                dispatch.emit(Command::Commit);
            }
            None => {}
        }
    }

    /// Runs the action of a key that applies only where everything can be edited. Returns whether it has one.
    fn run_shortcut(&self, key: &Key, target: &Element) -> bool {
        let props = &self.props;
        if props.has_only_knobs() {
            return false;
        }

        let command = match key.name.as_str() {
            "?" if key.shortcuts => {
                props.onhelp.emit(());
                return true;
            }
            "m" | "M" if key.shortcuts => {
                let direction = if key.shift { Direction::Back } else { Direction::Forward };
                return self.go_to_mark(direction);
            }
            // Each Escape resets one thing: the selection, the folding, and then the playhead.
            "Escape" if props.selection.is_some() => Some(Command::Select(None)),
            "Escape" if props.folding != Folding::Repeats => Some(Command::Fold(Folding::Repeats)),
            // In a presentation, Escape is left to end the presentation.
            "Escape" => (props.playhead.is_some() && !props.magnified).then_some(Command::Rest),
            "Enter" => self.activate(target),
            // Space activates a lane, and toggles playback anywhere else.
            " " if lane_line(target).or(lane_name(target)).is_some() => self.activate(target),
            "p" | "P" if key.shortcuts && props.can_edit => {
                Some(self.insert(self.current_lane(target)))
            }
            "Delete" | "Backspace" if props.can_edit => self.removal(target).map(Command::Edit),
            _ => timeline_key(key, props.playing),
        };

        let Some(command) = command else { return false };
        props.dispatch.emit(command);
        true
    }

    /// Returns the lane that has the focus, or else the lane of the focused or selected item, or
    /// else the first lane.
    fn current_lane(&self, target: &Element) -> ProcessId {
        let item = self.focused(target).or(self.props.selection);
        let owner_index = item.and_then(|item| item.process(&self.props.shown.scenario));
        lane_line(target).unwrap_or(ProcessId(owner_index.unwrap_or(0) as u8))
    }

    /// Returns the edit that removes the focused item, or else the selected one.
    fn removal(&self, target: &Element) -> Option<Edit> {
        let item = self.focused(target).or(self.props.selection)?;
        item.removal(&self.props.shown.scenario)
    }

    /// Returns the command that a click on the focused element would run.
    fn activate(&self, target: &Element) -> Option<Command> {
        if web::is_inside(target, "[data-fold]") {
            return Some(Command::Fold(Folding::Nothing));
        }
        if let Some(process) = lane_line(target) {
            return Some(self.insert(process));
        }
        self.focused(target).map(|selection| Command::Select(Some(selection)))
    }

    /// Returns the part of the scenario that the focused element stands for.
    fn focused(&self, target: &Element) -> Option<Selection> {
        let shown = &self.props.shown;
        match (self.knob(target), handle_of(target)) {
            (Some(knob), _) => Some(Selection::from_knob(shown, knob)),
            (_, Some(FocusedHandle::TimelineItem(item, _))) => {
                Some(Selection::from_click(shown, item))
            }
            _ => lane_name(target).map(|process| Selection::from_lane(shown, process)),
        }
    }

    /// Returns the command that uses the current tool on a lane, at the playhead if it is visible.
    fn insert(&self, process: ProcessId) -> Command {
        let shown = &self.props.shown;
        let at = self.props.playhead.unwrap_or_else(|| shown.busy_instant(process));
        let stroke = Stroke::click(snap(at, self.surface().tick()));
        Command::Edit(Edit::Insert(Insertion::new(shown, self.props.tool, process, stroke)))
    }

    /// Moves the focus to the next or previous mark. Returns `false` if there is none.
    fn go_to_mark(&self, direction: Direction) -> bool {
        let Some(mark) = self.element().and_then(|stage| next_mark(&stage, direction)) else {
            return false;
        };
        web::focus_closest(&mark);
        true
    }
}

/// Returns the direction in which Alt+Down or Alt+Up moves between marks. These keys work even when
/// single-key shortcuts are off.
fn mark_key(event: &KeyboardEvent) -> Option<Direction> {
    let alt_only = event.alt_key() && !event.ctrl_key() && !event.meta_key();
    match event.key().as_str() {
        "ArrowDown" if alt_only => Some(Direction::Forward),
        "ArrowUp" if alt_only => Some(Direction::Back),
        _ => None,
    }
}
