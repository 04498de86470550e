//! The inspector: form controls for the selected item, as an alternative to dragging.

mod add;
mod fault;
mod lane;
mod message;
mod moment;
mod pause;
mod service;
mod step;
mod target;
mod transfer;

use crate::app::{App, Card, Command, Edit, Path, Selection, ValueEdit};
use crate::ui::control::field::focused_text;
use crate::ui::control::view_menu;
use crate::ui::panel::click;
use serde_json::Value;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Renders the selection menu, the selected item's fields, and the Add and View menus.
pub(crate) fn inspector(app: &App, dispatch: &Callback<Command>) -> Html {
    let shown = app.shown();
    let fields = match app.selection() {
        Some(Selection::Pause(pause_ref)) => pause::fields(shown, dispatch, pause_ref),
        Some(Selection::Message(name)) => message::fields(shown, dispatch, name),
        Some(Selection::Step { client, step }) => step::fields(shown, dispatch, client, step),
        Some(Selection::Fault(index)) => fault::fields(shown, dispatch, index),
        Some(Selection::Transfer(index)) => transfer::fields(shown, dispatch, index),
        Some(Selection::Process(client)) if client < shown.scenario.clients.len() => {
            lane::client(shown, dispatch, client)
        }
        Some(Selection::Service) => service::fields(app, dispatch),
        Some(Selection::Resource(resource)) => lane::resource(shown, dispatch, resource),
        // Any other process is a replica, whose settings are rendered by `group_fields`.
        Some(Selection::Process(_)) | None => Html::default(),
    };
    let toggle_legend = app.panels.layout.update(|panels| {
        panels.card = (panels.card != Some(Card::Legend)).then_some(Card::Legend);
    });
    html! {
        <section class="strip" aria-label="Edit" data-testid="strip">
            { target::menu(shown, app.selection(), dispatch) }
            { fields }
            <span class="grow" />
            { add::menu(app, dispatch) }
            { view_menu(app, dispatch) }
            <button type="button" class="plain" data-testid="key" onclick={click(dispatch, toggle_legend)}>{ "Legend" }</button>
            { service::change_notice(app) }
            if let Some(text) = app.document.side_effect() {
                <p class="changed" role="status" data-testid="side-effect">{ text }</p>
            }
        </section>
    }
}

fn toggle(
    label: &'static str,
    testid: &'static str,
    is_pressed: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="button" data-testid={testid} {onclick}
            aria-pressed={if is_pressed { "true" } else { "false" }}>{ label }</button>
    }
}

/// Renders an input for the whole number at `path`. Emptying the input removes the key, and the
/// scenario parser reports invalid input.
fn amount_field(
    label: &'static str,
    testid: &'static str,
    (path, amount): (Path, Option<i64>),
    dispatch: &Callback<Command>,
) -> Html {
    let onchange = dispatch.reform(move |event: Event| {
        let edit = match event.target_unchecked_into::<HtmlInputElement>().value().trim() {
            "" => ValueEdit::Remove,
            text => ValueEdit::Put(text.parse::<i64>().map_or_else(|_| text.into(), Value::from)),
        };
        Command::Edit(Edit::Value(path.clone(), edit))
    });
    // A search result can cause a render while the user types.
    let value =
        focused_text(testid).or(amount.map(|amount| amount.to_string())).unwrap_or_default();
    html! {
        <label class="field">
            <span class="label">{ label }</span>
            <span class="number-box"><input type="text" autocomplete="off" data-testid={testid} {value} {onchange} /></span>
        </label>
    }
}
