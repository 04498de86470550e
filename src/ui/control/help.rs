//! The list of keys.

use crate::app::{Command, PanelState};
use crate::ui::control::sheet;
use yew::prelude::*;

/// Keys and what they do. They act only while the focus is inside the timeline.
const KEYS: [(&[&str], &str); 18] = [
    (&["Tab"], "go to the next pause or handle"),
    (&["←", "→"], "move by 0.1 s; with Shift by 1 s"),
    (&[",", "."], "move by 10 ms; on the playhead: previous, next event"),
    (&["Page ↑", "Page ↓"], "move by 1 s"),
    (&["Home", "End"], "move as early or as late as possible"),
    (&["[", "]"], "make the pause shorter, longer"),
    (&["M", "Shift M"], "go to the next message, step or fault; back"),
    (&["Alt ↓", "Alt ↑"], "the same, even with single-key shortcuts off"),
    (&["P"], "add a pause at the playhead"),
    (&["+", "−", "0"], "zoom in, out, show the whole run"),
    (&["Page ↑", "Page ↓"], "when zoomed, outside a handle: earlier, later"),
    (&["Del"], "remove the selected pause"),
    (&["Space"], "play or stop"),
    (&["J", "L"], "previous, next event; requests refused in a row are one"),
    (&["Shift J", "Shift L"], "the same, and stop at each of these requests"),
    (&["Enter", "Esc"], "on a bracket: draw each of its requests; draw them as one again"),
    (&["F6", "Shift F6"], "anywhere: go to the next part of the page; back"),
    (&["Ctrl Z", "Ctrl Shift Z"], "undo, redo"),
];

/// The list of keys, over the page.
pub(crate) fn help(panels: &PanelState, act: &Callback<Command>) -> Html {
    let switch = panels.arrange(|panels| panels.shortcuts = !panels.shortcuts);
    let close = panels.arrange(|panels| panels.help = false);
    let rows = KEYS.iter().map(|(keys, what)| {
        html! {
            <div>
                <dt>{ for keys.iter().map(|key| html! { <kbd>{ key }</kbd> }) }</dt>
                <dd>{ what }</dd>
            </div>
        }
    });
    let children = html! {
        <>
            <dl class="keys">{ for rows }</dl>
            <label class="check">
                <input type="checkbox" checked={panels.shortcuts}
                    onchange={act.reform(move |_: Event| switch.clone())} />
                { "Single-key shortcuts" }
            </label>
        </>
    };
    sheet("Keys, while the timeline has the focus", "help", act, close, children)
}
