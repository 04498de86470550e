//! The card about one lock service.
//!
//! A lock service is called a *system* in the code. A *preset* describes a client library for one
//! system, with the library's own settings.

use crate::app::command::Command;
use crate::app::edit::Edit;
use crate::app::state::App;
use crate::ui::widgets::{click, preset_notes};
use leaseline_draw::part::part;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::Preset;
use yew::prelude::*;

/// Renders the card about the current lock service. `www/system-card.js` loads its text.
pub(super) fn system_card(app: &App, dispatch: &Callback<Command>) -> Html {
    let system = app.scenario().service.system;
    let current = app.scenario().service.preset.as_ref().map(|library| library.preset);
    let presets_props = PresetsProps { system, current, dispatch: dispatch.clone() };
    html! {
        <details class="more system" data-testid="system">
            <summary data-testid="about-system">{ "About this lock service" }</summary>
            { part(presets_props, presets) }
            <system-card key={system.keyword} system={system.keyword}></system-card>
        </details>
    }
}

#[derive(PartialEq)]
struct PresetsProps {
    system: System,
    /// The preset that the scenario uses, if any.
    current: Option<&'static Preset>,
    dispatch: Callback<Command>,
}

/// Renders the libraries for a lock service, each with a button that switches to its preset.
fn presets(PresetsProps { system, current, dispatch }: &PresetsProps) -> Html {
    let presets: Vec<_> = Preset::all().iter().filter(|preset| preset.system == *system).collect();
    let row = |preset: &'static Preset| {
        let is_current = *current == Some(preset);
        let onclick = (!is_current).then(|| click(dispatch, Command::Edit(Edit::Preset(preset))));
        let label = if is_current { "In use" } else { "Use" };
        html! {
            <li key={preset.name.as_str()} data-testid={format!("preset-{}", preset.name)}>
                <details open={is_current}>
                    <summary>{ &preset.title }</summary>
                    { preset_notes(preset) }
                </details>
                <button type="button" class="button" {onclick}
                    aria-disabled={is_current.then_some("true")}
                    aria-label={format!("{label}: {}", preset.title)}>
                    { label }
                </button>
            </li>
        }
    };
    html! {
        if !presets.is_empty() {
            <div class="presets">
                <h3>{ "Libraries" }</h3>
                <ul>{ for presets.into_iter().map(row) }</ul>
            </div>
        }
    }
}
