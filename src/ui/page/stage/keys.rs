//! The timeline's keyboard handlers.

use crate::app::{Command, Edit, Selection, fault_target, gesture_edit};
use crate::ui::page::drag::Drag;
use crate::ui::page::hit::Hit;
use crate::ui::page::keys::{ItemKey, Key, item_key, knob_key, playhead_key, timeline_key};
use crate::ui::page::stage::pointer::StageState;
use leaseline::id::ProcessId;
use leaseline_draw::view::Folding;
use yew::prelude::*;

impl StageState {
    pub(super) fn key_down(&self, event: &KeyboardEvent) {
        if event.key() == "Escape" && self.drag.borrow_mut().cancel(None, &self.props.dispatch) {
            self.pinned_range.set(None);
            return event.prevent_default();
        }
        let handled = match mark_key(event) {
            Some(forward) => self.go_to_mark(forward).is_some(),
            None => Key::from_event(event, self.props.shortcuts)
                .is_some_and(|key| self.handle_key(&key, event)),
        };
        if handled {
            event.prevent_default();
            event.stop_propagation();
        }
    }

    /// Runs the key's action and returns whether it had one.
    fn handle_key(&self, key: &Key, event: &KeyboardEvent) -> bool {
        let dispatch = &self.props.dispatch;
        if key.name == "Enter" && self.unfold(event.target()) {
            return true;
        }
        if let Some(knob) = self.knob(event.target())
            && let Some(slider) = knob_key(key, knob, self.scene.frame.orientation)
        {
            Drag::nudge(&self.drag, Edit::Sliders(vec![slider]), dispatch.clone());
            return true;
        }
        let hit = self.hit(event.target());
        if let Some(Hit::TimelineItem(item, part)) = hit
            && self.can_edit_items()
        {
            let Some(grip) = self.grip(item, part) else { return false };
            let selection = Selection::from(item);
            dispatch.emit(Command::Select(Some(selection)));
            match (item_key(key, grip, self.until()), selection.removal()) {
                (Some(ItemKey::Change(change)), _) => {
                    Drag::nudge(&self.drag, gesture_edit(part, change), dispatch.clone());
                    return true;
                }
                (Some(ItemKey::Remove), Some(removal)) => {
                    dispatch.emit(Command::Edit(removal));
                    if let Some(element) = self.element() {
                        let _ = element.focus();
                    }
                    return true;
                }
                _ => {}
            }
        }
        if hit == Some(Hit::Playhead)
            && let Some(command) = playhead_key(key, self.props.playhead, self.until())
        {
            dispatch.emit(command);
            dispatch.emit(Command::Commit);
            return true;
        }
        // The remaining keys apply only in the workbench.
        if self.props.lesson.is_some() {
            return false;
        }
        match (key.name.as_str(), hit) {
            ("Escape", _) if self.props.folding != Folding::Repeats => {
                dispatch.emit(Command::Fold(Folding::Repeats));
            }
            ("?", _) if key.shortcuts => self.props.onhelp.emit(()),
            ("p" | "P", _) if key.shortcuts && self.props.edit => {
                let process = fault_target(self.props.selection, &self.props.shown.scenario);
                self.add_pause(ProcessId(process as u8), self.props.playhead);
            }
            ("Delete" | "Backspace", None) if self.props.edit => {
                let Some(removal) = self.props.selection.and_then(Selection::removal) else {
                    return false;
                };
                dispatch.emit(Command::Edit(removal));
            }
            ("m" | "M", _) if key.shortcuts => return self.go_to_mark(!key.shift).is_some(),
            _ => match timeline_key(key, self.props.playing) {
                Some(command) => dispatch.emit(command),
                None => return false,
            },
        }
        true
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
