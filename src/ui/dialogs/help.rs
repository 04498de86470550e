//! The keyboard shortcuts dialog.

use crate::app::{Command, PanelState};
use crate::ui::widgets::dialog;
use yew::prelude::*;

/// Shortcuts and their descriptions. Most work only while the timeline has focus.
const KEYS: [(&[&str], &str); 18] = [
    (&["Tab"], "go to the next name, line or handle"),
    (&["Enter"], "on a line: add a pause, or use the chosen tool; elsewhere: open the settings"),
    (&["←", "→"], "move by one step; with Shift by ten"),
    (&[",", "."], "move by a tenth of a step; on the time axis: previous or next event"),
    (&["Home", "End"], "move as early or as late as possible"),
    (&["[", "]"], "shorten or lengthen the pause"),
    (&["Del"], "remove the pause, fault, write or client"),
    (&["Esc"], "cancel a drag, close the settings, or hide the playhead"),
    (&["M", "Shift M"], "go to the next or previous message, step or fault"),
    (&["Alt ↓", "Alt ↑"], "same as M, even with single-key shortcuts off"),
    (&["P"], "use the chosen tool at the playhead"),
    (&["+", "−", "0"], "zoom in, zoom out, show the whole run"),
    (&["Page ↑", "Page ↓"], "pan when zoomed in and no handle has focus"),
    (&["Space"], "play or stop"),
    (&["J", "L"], "previous or next event, skipping repeated denials"),
    (&["Shift J", "Shift L"], "previous or next event, including repeated denials"),
    (&["F6", "Shift F6"], "anywhere: go to the next or previous page section"),
    (&["Ctrl Z", "Ctrl Shift Z"], "undo, redo"),
];

/// Renders the keyboard shortcuts dialog.
pub(crate) fn help(panels: &PanelState, dispatch: &Callback<Command>) -> Html {
    let toggle = panels.update(|panels| panels.shortcuts = !panels.shortcuts);
    let close = panels.update(|panels| panels.help = false);
    let rows = KEYS.iter().map(|(keys, description)| {
        html! {
            <div>
                <dt>{ for keys.iter().map(|key| html! { <kbd>{ key }</kbd> }) }</dt>
                <dd>{ description }</dd>
            </div>
        }
    });
    let children = html! {
        <>
            <dl class="keys">{ for rows }</dl>
            <label class="check">
                <input type="checkbox" checked={panels.shortcuts}
                    onchange={dispatch.reform(move |_: Event| toggle.clone())} />
                { "Single-key shortcuts" }
            </label>
        </>
    };
    dialog("Timeline keyboard shortcuts", "help", dispatch, close, children)
}
