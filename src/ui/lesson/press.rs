//! Click handling for a lesson's buttons, which replace each other under the pointer.

use crate::app::Command;
use std::cell::Cell;
use yew::prelude::*;

thread_local! {
    /// The name of the button that was pressed last.
    static LAST_PRESSED: Cell<&'static str> = const { Cell::new("") };
}

/// Returns a click handler for the button called `name`. It ignores the second half of a
/// double-click that began on another button.
pub(super) fn press(
    name: &'static str,
    dispatch: &Callback<Command>,
    command: Command,
) -> Callback<MouseEvent> {
    let dispatch = dispatch.clone();
    Callback::from(move |event: MouseEvent| {
        if event.detail() <= 1 || LAST_PRESSED.get() == name {
            LAST_PRESSED.set(name);
            dispatch.emit(command.clone());
        }
    })
}
