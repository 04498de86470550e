//! The dialog about one lock service, and the comparison of all lock services.
//!
//! A lock service is called a *system* in the code. A *preset* describes a client library for one
//! system, with the library's own settings.

use crate::app::{App, Card, Command, Edit, Run, SystemRun, describe};
use crate::ui::widgets::{click, close_dialog, dialog, verdict_glyph};
use leaseline::check::Verdict;
use leaseline::model::service::System;
use leaseline::scenario::{Preset, PresetSetting};
use leaseline_draw::part::{keyed, part};
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Layout, Scene, ViewMode};
use std::rc::Rc;
use yew::prelude::*;

/// A small layout that still shows the holder, the pauses and the outcome of each write.
const THUMBNAIL: Layout = Layout::minimal(440).with_view(ViewMode::Simple);

/// Renders the dialog about the current lock service. `www/system-card.js` loads its text.
pub(crate) fn system_dialog(app: &App, dispatch: &Callback<Command>) -> Html {
    let system = app.scenario().service.system;
    let current = app.scenario().service.preset.as_ref().map(|library| library.preset);
    let presets_props = PresetsProps { system, current, dispatch: dispatch.clone() };
    let close = close_dialog(app);
    let compare_all = app.panels.layout.update(|panels| panels.card = Some(Card::Systems));
    let content = html! {
        <div class="system">
            <button type="button" class="button" data-testid="every-system"
                onclick={click(dispatch, compare_all)}>
                { "Same pause, every system" }
            </button>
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

/// Renders the scenario's run under each lock service simulated so far.
pub(crate) fn system_comparison(
    app: &App,
    system_runs: &[SystemRun],
    dispatch: &Callback<Command>,
) -> Html {
    let close = close_dialog(app);
    let current = app.scenario().service.system;
    let remaining = System::ALL.len() - system_runs.len();
    let cards = system_runs.iter().map(|system_run| {
        let props = SystemRunProps {
            system_run: system_run.clone(),
            is_current: system_run.system == current,
            dispatch: dispatch.clone(),
            close: close.clone(),
        };
        keyed(system_run.system.keyword, props, system_run_card)
    });
    let content = html! {
        <>
            <p>{ "The clients and pauses are the same. Systems differ in how they expire a lease, \
                  pick the next holder and notify clients." }</p>
            <ul class="replays" data-testid="replays" data-left={remaining.to_string()}>
                { for cards }
            </ul>
            if remaining > 0 { <p role="status">{ format!("{remaining} more to run…") }</p> }
        </>
    };
    dialog("Same pause, every system", "systems", dispatch, close.clone(), content)
}

#[derive(PartialEq)]
struct SystemRunProps {
    system_run: SystemRun,
    is_current: bool,
    dispatch: Callback<Command>,
    close: Command,
}

/// Renders the outcome under one lock service, with a button that switches to that service.
fn system_run_card(props: &SystemRunProps) -> Html {
    let SystemRunProps { system_run, is_current, dispatch, close } = props;
    let SystemRun { system, scenario, run } = system_run;
    let choose = (!is_current).then(|| {
        let dispatch = dispatch.clone();
        let close = close.clone();
        let edit = Edit::Replace(scenario.clone(), format!("The lock service is {}", system.name));
        Callback::from(move |_: MouseEvent| {
            dispatch.emit(Command::Edit(edit.clone()));
            dispatch.emit(close.clone());
        })
    });

    let id = format!("replay-{}", system.keyword);
    let summary = match run {
        Ok(run) => describe::typeset(&run.report.headline.to_string()),
        Err(error) => error.clone(),
    };
    // A scenario that cannot run with this system shows only the error.
    let run = run.as_ref().ok();
    let ttl = run.and_then(|run| run.plan.ttl);
    let verdict = run.map(|run| run.report.verdict);
    let drawing = run.map(|run| thumbnail(run, id.clone())).unwrap_or_default();

    html! {
        <li class={classes!(is_current.then_some("current"))} data-testid={id}
            data-verdict={verdict.map(Verdict::keyword)}>
            <div class="row">
                <h3>{ system.name }</h3>
                if let Some(ttl) = ttl {
                    <span class="default">{ format!("TTL {}", describe::duration(ttl)) }</span>
                }
                if let Some(onclick) = choose {
                    <button type="button" class="button" {onclick}
                        aria-label={format!("Show the run with {}", system.name)}>
                        { "Show" }
                    </button>
                } else {
                    <span class="default">{ "current" }</span>
                }
            </div>
            <p class="row">
                { for verdict.map(|verdict| verdict_glyph(verdict, 16)) }
                <span>{ summary }</span>
            </p>
            <div class="stage">{ drawing }</div>
        </li>
    }
}

fn thumbnail(run: &Run, id: String) -> Html {
    // The dialog has many drawings, so it leaves out even the beginnings of long runs.
    if !Scene::is_complete(run, &THUMBNAIL) {
        return html! { <p>{ "This run is too long to draw." }</p> };
    }
    let scene = Rc::new(Scene::new(run, &THUMBNAIL));
    part(TimelineProps::picture(scene, id), timeline)
}
