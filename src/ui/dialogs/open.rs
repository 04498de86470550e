//! The Open dialog: a file, or one of the scenarios that the user has made.

use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::state::saved::{MAX_SAVED, SavedScenario};
use crate::ui::widgets::{CLOSE_BUTTON_ID, Icon, click, dialog, icon};
use crate::web;
use crate::web::storage::SAVED_WORK;
use js_sys::Date;
use wasm_bindgen::JsValue;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub onpick: Callback<Event>,
    pub close: Command,
    pub dispatch: Callback<Command>,
}

/// The Open dialog.
#[component]
pub(crate) fn OpenDialog(Props { onpick, close, dispatch }: &Props) -> Html {
    // Setting this renders the list anew.
    let deleted = use_state(|| None::<SavedScenario>);
    let saved = SAVED_WORK.list();
    let note = if saved.is_empty() {
        "This browser has none.".to_owned()
    } else {
        format!("This browser keeps {MAX_SAVED}. Examples that you have not renamed go first.")
    };

    let undo = deleted.as_ref().cloned().map(|entry| {
        let deleted = deleted.setter();
        move |_| {
            if SAVED_WORK.insert(&entry) {
                deleted.set(None);
                keep_focus();
            }
        }
    });
    let row = |entry: SavedScenario| {
        let SavedScenario { title, detail, time, draft, .. } = entry.clone();
        // The locale "default" is the reader's own.
        let time = Date::new(&JsValue::from_f64(time));
        let time = String::from(time.to_locale_string("default", &JsValue::UNDEFINED));
        let open = click(dispatch, Command::OpenSaved(Box::new(draft)));
        let deleted = deleted.setter();
        let delete = move |_| {
            SAVED_WORK.delete(&entry);
            deleted.set(Some(entry.clone()));
            keep_focus();
        };
        html! {
            <li>
                <button type="button" class="plain" data-testid="saved" onclick={open}>
                    <b>{ typeset(&title) }</b>
                    <small>{ format!("{time} · {}", typeset(&detail)) }</small>
                </button>
                <button type="button" class="quiet-button" data-testid="delete-saved"
                    aria-label={format!("Delete {title}, {time}")} onclick={delete}>
                    { "Delete" }
                </button>
            </li>
        }
    };
    let children = html! {
        <>
            <p class="row">
                <label class="button file-button">
                    { icon(Icon::OPEN) }{ "Choose a file…" }
                    <input type="file" accept=".json,.svg" data-testid="open-file"
                        onchange={onpick} />
                </label>
                { "Or drop a scenario or a figure on the page." }
            </p>
            <h3>{ "Your scenarios" }</h3>
            <p class="row">
                { note }
                if let Some(undo) = undo {
                    <button type="button" class="button" onclick={undo}>{ "Undo delete" }</button>
                }
            </p>
            <ul class="saved">{ for saved.into_iter().map(row) }</ul>
        </>
    };
    dialog("Open", "sheet", dispatch, close.clone(), children)
}

/// Moves the focus off a button that is about to disappear, or to stand for another scenario.
fn keep_focus() {
    if let Some(button) = web::find_by_id(CLOSE_BUTTON_ID) {
        web::focus(&button);
    }
}
