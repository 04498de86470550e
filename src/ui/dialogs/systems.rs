//! The dialog about one lock service.
//!
//! A lock service is called a *system* in the code. A *preset* describes a client library for one
//! system, with the library's own settings.

use crate::app::{App, Command, Edit, describe};
use crate::ui::widgets::{click, close_dialog, dialog};
use leaseline::model::service::System;
use leaseline::scenario::{Preset, PresetSetting};
use leaseline_draw::part::part;
use yew::prelude::*;

/// Renders the dialog about the current lock service. `www/system-card.js` loads its text.
pub(crate) fn system_dialog(app: &App, dispatch: &Callback<Command>) -> Html {
    let system = app.scenario().service.system;
    let current = app.scenario().service.preset.as_ref().map(|library| library.preset);
    let presets_props = PresetsProps { system, current, dispatch: dispatch.clone() };
    let close = close_dialog(app);
    let content = html! {
        <div class="system">
            { part(presets_props, presets) }
            <system-card system={system.keyword}></system-card>
        </div>
    };
    dialog(system.name, "system", dispatch, close, content)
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

/// Renders a preset's settings, the behavior that it leaves out, and the source of its defaults.
pub(crate) fn preset_notes(preset: &Preset) -> Html {
    let setting = |PresetSetting { name, default, description, .. }: &PresetSetting| {
        html! { <li>{ with_code(&format!("`{name}` (default {default}): {description}.")) }</li> }
    };
    html! {
        <div class="preset-notes">
            <p>{ with_code(&preset.summary) }</p>
            <ul>{ for preset.settings.iter().map(setting) }</ul>
            <p><b>{ "Not modeled: " }</b>{ with_code(&preset.not_modeled) }</p>
            <p>
                <b>{ "Source: " }</b>
                <a href={preset.source.url.clone()} target="_blank" rel="noopener">
                    { &preset.source.label }
                </a>
                { format!(", version {}", preset.version) }
            </p>
        </div>
    }
}

/// Renders the text between backticks as code.
pub(crate) fn with_code(text: &str) -> Html {
    let spans = text.split('`').enumerate().map(|(index, span)| {
        let is_code = index % 2 == 1;
        html! { if is_code { <code>{ span }</code> } else { { describe::typeset(span) } } }
    });
    spans.collect()
}
