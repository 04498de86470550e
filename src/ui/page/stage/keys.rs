//! What keys do while the focus is inside the drawing.

use crate::app::{Command, Selection, process_to_disturb};
use crate::ui::page::drag::Drag;
use crate::ui::page::hit::Hit;
use crate::ui::page::keys::{ItemKey, Key, item_key, playhead_key, timeline_key};
use crate::ui::page::stage::pointer::StageState;
use leaseline::id::ProcessId;
use leaseline_draw::view::Folding;
use yew::prelude::*;

impl StageState {
    /// Handles a pressed key.
    pub(super) fn key(&self, event: &KeyboardEvent) {
        if event.key() == "Escape" && self.drag.borrow_mut().give_up(None, &self.props.act) {
            self.held_range.set(None);
            return event.prevent_default();
        }
        let did = match mark_key(event) {
            Some(forward) => self.go_to_mark(forward).is_some(),
            None => Key::of(event, self.props.shortcuts).is_some_and(|key| self.react(&key, event)),
        };
        if did {
            event.prevent_default();
            event.stop_propagation();
        }
    }

    /// Whether the key did something.
    fn react(&self, key: &Key, event: &KeyboardEvent) -> bool {
        let act = &self.props.act;
        if key.name == "Enter" && self.unfold(event.target()) {
            return true;
        }
        let hit = self.hit(event.target());
        if let Some(Hit::TimelineItem(item, part)) = hit
            && self.can_edit(item, part)
        {
            let Some(grip) = self.grip(item, part) else { return false };
            let selection = Selection::from(item);
            act.emit(Command::Select(Some(selection)));
            match (item_key(key, grip, self.until()), selection.removal()) {
                (Some(ItemKey::Change(change)), _) => {
                    Drag::nudge(&self.drag, part, change, act.clone());
                    return true;
                }
                _ if self.props.lesson.is_some() => return false,
                (Some(ItemKey::Remove), Some(removal)) => {
                    act.emit(Command::Edit(removal));
                    if let Some(element) = self.element() {
                        let _ = element.focus();
                    }
                    return true;
                }
                _ => {}
            }
        }
        // What is left belongs to the workbench.
        if self.props.lesson.is_some() {
            return false;
        }
        if hit == Some(Hit::Playhead)
            && let Some(command) = playhead_key(key, self.props.playhead, self.until())
        {
            act.emit(command);
            return true;
        }
        match (key.name.as_str(), hit) {
            ("Escape", _) if self.props.folding != Folding::Repeats => {
                act.emit(Command::Fold(Folding::Repeats));
            }
            ("?", _) if key.shortcuts => self.props.onhelp.emit(()),
            ("p" | "P", _) if key.shortcuts && self.props.edit => {
                let process = process_to_disturb(self.props.selection, &self.props.shown.scenario);
                self.add_pause(ProcessId(process as u8), self.props.playhead);
            }
            ("Delete" | "Backspace", None) if self.props.edit => {
                let Some(removal) = self.props.selection.and_then(Selection::removal) else {
                    return false;
                };
                act.emit(Command::Edit(removal));
            }
            ("m" | "M", _) if key.shortcuts => return self.go_to_mark(!key.shift).is_some(),
            _ => match timeline_key(key, self.props.playing) {
                Some(command) => act.emit(command),
                None => return false,
            },
        }
        true
    }
}

/// Whether a key moves to the next mark (true) or the previous one (false). With Alt, these keys
/// work even if single-key shortcuts are off.
fn mark_key(event: &KeyboardEvent) -> Option<bool> {
    let alone = event.alt_key() && !event.ctrl_key() && !event.meta_key();
    match event.key().as_str() {
        "ArrowDown" if alone => Some(true),
        "ArrowUp" if alone => Some(false),
        _ => None,
    }
}
