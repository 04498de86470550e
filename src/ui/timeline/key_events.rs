//! The timeline's keyboard handlers.

use crate::app::edit::Insertion;
use crate::app::{Command, Edit, Selection, gesture_edit};
use crate::ui::timeline::causal_links::next_mark;
use crate::ui::timeline::drag::Drag;
use crate::ui::timeline::hit::{Hit, hit_test, lane_line, lane_name};
use crate::ui::timeline::keys::{Key, item_key, knob_key, playhead_key, timeline_key};
use crate::ui::timeline::pointer::StageState;
use crate::web;
use leaseline::sim::id::ProcessId;
use leaseline_draw::view::{Folding, Stroke, snap};
use web_sys::Element;
use yew::prelude::*;

impl StageState {
    pub(super) fn key_down(&self, event: &KeyboardEvent) {
        let Some(target) = event.target_dyn_into::<Element>() else { return };
        let handled = if event.key() == "Escape"
            && self.drag.borrow_mut().cancel(None, &self.props.dispatch)
        {
            self.end_gesture();
            true
        } else if let Some(forward) = mark_key(event) {
            self.go_to_mark(forward)
        } else {
            Key::from_event(event, self.props.shortcuts)
                .is_some_and(|key| self.adjust(&key, &target) || self.act(&key, &target))
        };
        if handled {
            event.prevent_default();
            event.stop_propagation();
        }
    }

    /// Moves the focused knob, item or playhead. Returns whether the key does that.
    fn adjust(&self, key: &Key, target: &Element) -> bool {
        let dispatch = &self.props.dispatch;
        let edit = match (self.knob(target), hit_test(target)) {
            (Some(knob), _) => knob_key(key, knob, self.scene.frame.orientation)
                .map(|slider| Edit::Sliders(vec![slider])),
            (_, Some(Hit::TimelineItem(item, part))) if self.can_edit_items() => {
                let change =
                    self.grip(item, part).and_then(|grip| item_key(key, grip, self.until()));
                change.map(|change| gesture_edit(part, change))
            }
            (_, Some(Hit::Playhead)) => {
                let at = self.props.playhead.unwrap_or(self.props.shown.axis_end());
                let Some(command) = playhead_key(key, at, self.until()) else { return false };
                dispatch.emit(command);
                dispatch.emit(Command::Commit);
                return true;
            }
            _ => None,
        };
        edit.map(|edit| Drag::nudge(&self.drag, edit, dispatch.clone())).is_some()
    }

    /// Runs the action of a key that applies only outside lessons. Returns whether it has one.
    fn act(&self, key: &Key, target: &Element) -> bool {
        let props = &self.props;
        let command = match key.name.as_str() {
            _ if props.lesson.is_some() => None,
            "?" if key.shortcuts => {
                props.onhelp.emit(());
                return true;
            }
            "m" | "M" if key.shortcuts => return self.go_to_mark(!key.shift),
            "Escape" if props.selection.is_some() => Some(Command::Select(None)),
            "Escape" if props.folding != Folding::Repeats => Some(Command::Fold(Folding::Repeats)),
            "Escape" => props.playhead.filter(|_| !props.magnified).map(|_| Command::Rest),
            "Enter" => self.activate(target),
            " " if lane_line(target).or(lane_name(target)).is_some() => self.activate(target),
            "p" | "P" if key.shortcuts && props.edit => {
                let owner = self
                    .focused(target)
                    .or(props.selection)
                    .and_then(|selection| selection.process(&props.shown.scenario));
                Some(self.insert(
                    lane_line(target).unwrap_or(ProcessId(owner.unwrap_or_default() as u8)),
                ))
            }
            "Delete" | "Backspace" if props.edit => {
                let selection = self.focused(target).or(props.selection);
                selection
                    .and_then(|selection| selection.removal(&props.shown.scenario))
                    .map(Command::Edit)
            }
            _ => timeline_key(key, props.playing),
        };
        command.map(|command| props.dispatch.emit(command)).is_some()
    }

    /// Returns the command that a click on the focused element would run.
    fn activate(&self, target: &Element) -> Option<Command> {
        let open = || self.focused(target).map(|selection| Command::Select(Some(selection)));
        self.unfold(target).or_else(|| Some(self.insert(lane_line(target)?))).or_else(open)
    }

    /// Returns the part of the scenario that the focused element stands for.
    fn focused(&self, target: &Element) -> Option<Selection> {
        let shown = &self.props.shown;
        match (self.knob(target), hit_test(target)) {
            (Some(knob), _) => Some(Selection::from_knob(shown, knob)),
            (_, Some(Hit::TimelineItem(item, _))) => Some(Selection::from_click(shown, item)),
            _ => lane_name(target).map(|process| Selection::from_lane(shown, process)),
        }
    }

    /// Returns the command that uses the current tool on a lane, at the playhead if it is visible.
    fn insert(&self, process: ProcessId) -> Command {
        let shown = &self.props.shown;
        let at = self.props.playhead.unwrap_or_else(|| shown.busy_instant(process));
        let stroke = Stroke::click(snap(at, self.tick()));
        Command::Edit(Edit::Insert(Insertion::new(shown, self.props.tool, process, stroke)))
    }

    /// Moves the focus to the next or previous mark. Returns `false` if there is none.
    fn go_to_mark(&self, forward: bool) -> bool {
        self.element()
            .and_then(|stage| next_mark(&stage, forward))
            .inspect(web::focus_closest)
            .is_some()
    }
}

/// Returns `true` for Alt+Down (next mark) and `false` for Alt+Up (previous mark). These work even
/// when single-key shortcuts are off.
fn mark_key(event: &KeyboardEvent) -> Option<bool> {
    let alt_only = event.alt_key() && !event.ctrl_key() && !event.meta_key();
    match event.key().as_str() {
        "ArrowDown" if alt_only => Some(true),
        "ArrowUp" if alt_only => Some(false),
        _ => None,
    }
}
