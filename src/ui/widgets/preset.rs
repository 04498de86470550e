//! The notes on a client library.

use crate::app::describe;
use leaseline_engine::scenario::{Preset, PresetSetting};
use yew::prelude::*;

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
        html! { if is_code { <code translate="no">{ span }</code> } else { { describe::typeset(span) } } }
    });
    spans.collect()
}
