//! The selected part of the scenario, in fields and menus: everything that can also be dragged.

mod add;
mod fault;
mod message;
mod pause;
mod row;
mod service;
mod step;
mod target;
mod transfer;

use crate::app::{App, Card, Command, Selection};
use crate::ui::control::view_menu;
use crate::ui::panel::click;
use yew::prelude::*;

/// What is selected, its fields, and the menu that adds pauses and faults.
pub(crate) fn strip(app: &App, act: &Callback<Command>) -> Html {
    let shown = app.shown();
    let fields = match app.selection() {
        Some(Selection::Pause(at)) => pause::fields(shown, act, at),
        Some(Selection::Message(name)) => message::fields(shown, act, name),
        Some(Selection::Step { client, step }) => step::fields(shown, act, client, step),
        Some(Selection::Fault(place)) => fault::fields(shown, act, place),
        Some(Selection::Transfer(place)) => transfer::fields(shown, act, place),
        Some(Selection::Process(client)) if client < shown.scenario.clients.len() => {
            row::client(shown, act, client)
        }
        Some(Selection::Service) => service::fields(app, act),
        Some(Selection::Resource(resource)) => row::resource(shown, act, resource),
        // Replica settings are in the group's own bar.
        Some(Selection::Process(_)) | None => Html::default(),
    };
    let key = app.panels.layout.arrange(|panels| {
        panels.card = (panels.card != Some(Card::Key)).then_some(Card::Key);
    });
    html! {
        <section class="strip" aria-label="Edit" data-testid="strip">
            { target::menu(shown, app.selection(), act) }
            { fields }
            <span class="grow" />
            { add::menu(app, act) }
            { view_menu(app, act) }
            <button type="button" class="plain" data-testid="key" onclick={click(act, key)}>{ "Key" }</button>
            { service::changed(app) }
        </section>
    }
}

/// A button that stays pressed.
fn toggle(
    label: &'static str,
    testid: &'static str,
    on: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class="button" data-testid={testid} {onclick}
            aria-pressed={if on { "true" } else { "false" }}>{ label }</button>
    }
}
