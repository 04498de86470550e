//! Connects each panel to the state it needs.

use crate::app::{App, Command, Detail, Run, Selection, pause_limit};
use crate::ui::control::{
    CurrentEventProps, current_event, cut_off_notice, event_filter, fencing_switch, inspector,
    text_card, view_switch,
};
use crate::ui::lesson::lesson_link;
use crate::ui::page::shell::PageContext;
use crate::ui::page::stage::Stage;
use crate::ui::panel::{
    CausalChainProps, EventTableProps, StateCardProps, causal_chain, click, code_cards,
    event_table, findings, notice_bar, outcome, state_card, verdict,
};
use crate::ui::setup::{SetupProps, setup};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render;
use yew::prelude::*;

pub(super) fn fencing_control(app: &App, context: &PageContext) -> Html {
    if app.scenario().resources.is_empty() {
        return Html::default();
    }
    fencing_switch(app.shown(), &context.dispatch)
}

pub(super) fn notices(app: &App, context: &PageContext) -> Html {
    let Some(notice) = &app.panels.notice else { return Html::default() };
    notice_bar(notice, context.dispatch.reform(|_| Command::DismissNotice))
}

/// Renders the scenario's warnings. They go below the timeline, which must not move during a drag.
pub(super) fn warnings(app: &App) -> Html {
    let warnings = &app.shown().run().warnings;
    html! {
        if !warnings.is_empty() {
            <div class="warnings" role="status" data-testid="warnings">
                { for warnings.iter().map(|warning| html! { <p>{ warning }</p> }) }
            </div>
        }
    }
}

pub(super) fn text_editor(app: &App, context: &PageContext) -> Html {
    match &app.panels.text {
        Some(text) => part((text.clone(), context.dispatch.clone()), text_card),
        None => Html::default(),
    }
}

/// Renders the verdict and the link to the lesson.
pub(super) fn run_header(app: &App, context: &PageContext) -> Html {
    html! {
        <header class="said">
            <h1 class="hidden" id="title">{ &app.scenario().title }</h1>
            if let Some(subtitle) = subtitle(app).filter(|_| context.phone) { <p class="about">{ subtitle }</p> }
            { verdict_row(app, context) }
            { lesson_link(app, &context.dispatch) }
        </header>
    }
}

/// Renders the summary of the data and the view switch. During playback, the summary follows the
/// playhead.
pub(super) fn data_row(app: &App, context: &PageContext) -> Html {
    let at = app.viewport.playback.playing.then_some(app.viewport.playhead);
    html! {
        <div class="data-row">
            { render::summary(app.shown().run(), at, true) }
            { view_switch(app.settings.view, &context.dispatch) }
        </div>
    }
}

pub(super) fn stage(app: &App, context: &PageContext) -> Html {
    let (shown, settings) = (app.shown(), app.settings);
    let compared = (*context.compared).as_ref().map(|other| other.run.clone());
    let help = app.panels.layout.update(|panels| panels.help = true);
    let limit =
        context.explorer.design.as_ref().and_then(|design| pause_limit(design, app.scenario()));
    let limit = limit.and_then(|(at, duration)| Some((Selection::Pause(at).item()?, duration)));
    // Outline the comparison run if there is one, or else the run from before the current gesture.
    let outlined =
        compared.or_else(|| app.document.is_previewing().then(|| context.committed_run.clone()));
    html! {
        <Stage shown={shown.clone()} playhead={app.viewport.playhead} selection={app.selection()}
            outlined={outlined} limit={limit}
            compared={context.compared.clone()} highlighted={app.viewport.highlighted} window={app.viewport.window()} collapse={app.viewport.collapses_gaps} folding={app.viewport.folding}
            playing={app.viewport.playback.playing} previewing={app.document.is_previewing()} edit={settings.edit} shortcuts={app.panels.layout.shortcuts}
            embedded={settings.is_embedded()} view={settings.view} dispatch={context.dispatch.clone()}
            onhelp={context.dispatch.reform(move |()| help.clone())} />
    }
}

/// Properties of the panels below the timeline.
#[derive(Clone, PartialEq)]
pub(super) struct LowerPanelsProps {
    pub(super) app: Shared<App>,
    pub(super) committed_run: Shared<Run>,
    pub(super) phone: bool,
    pub(super) dispatch: Callback<Command>,
}

/// Renders the causal chain and the detail tabs.
pub(super) fn lower_panels(lower_panels: &LowerPanelsProps) -> Html {
    html! { <>{ why_panel(lower_panels) }{ details(lower_panels) }</> }
}

/// Renders the event at the playhead.
pub(super) fn event_line(app: &App, committed_run: &Shared<Run>) -> Html {
    // Listing a long run's events is slow, so use the committed run until the gesture ends.
    let run = app.shown().run();
    let is_long = run.trace.records.len() > 500;
    let run = if is_long { committed_run.clone() } else { run.clone() };
    part(
        CurrentEventProps {
            run,
            playhead: app.viewport.playhead,
            highlighted: app.viewport.highlighted,
        },
        current_event,
    )
}

pub(super) fn inspector_panel((app, dispatch): &(Shared<App>, Callback<Command>)) -> Html {
    if !app.settings.edit {
        return Html::default();
    }
    inspector(app, dispatch)
}

/// Renders the verdict, with a notice if the run ended too early.
pub(super) fn verdict_row(app: &App, context: &PageContext) -> Html {
    if app.viewport.playback.playing {
        return html! {
            <div class="verdict-row">
                <p class="verdict playing" data-testid="verdict-later">{ "The outcome appears when playback ends." }</p>
            </div>
        };
    }
    html! {
        <div class="verdict-row">
            { part(app.shown().run().clone(), if app.settings.is_embedded() || app.panels.layout.presenting { verdict } else { outcome }) }
            if !app.document.is_previewing() { { cut_off_notice(app.shown(), &context.dispatch) } }
        </div>
    }
}

/// Returns the scenario's summary, unless an edit or a variant may have made it outdated.
fn summary(app: &App) -> Option<&str> {
    let (summary, version) = (&app.scenario().summary, app.document.version());
    let is_changed = app.document.is_edited() || version.variant.is_some();
    let is_outdated = is_changed && version.source.document.scenario.summary == *summary;
    Some(summary.as_str()).filter(|text| !text.is_empty() && !is_outdated)
}

/// Returns the variant title or summary for phones, whose menu fits only the scenario name.
fn subtitle(app: &App) -> Option<String> {
    let version = app.document.version();
    let mut variants = version.source.document.variants.iter();
    let variant = variants.find(|variant| Some(&variant.name) == version.variant.as_ref());
    let title = variant.map(|variant| variant.title.as_ref().unwrap_or(&variant.name).clone());
    let title = match (title, version.edited) {
        (Some(title), true) => Some(format!("{title}, edited")),
        (None, true) => Some("Edited".to_owned()),
        (title, false) => title,
    };
    title.or_else(|| summary(app).map(str::to_owned))
}

fn why_panel(LowerPanelsProps { app, dispatch, .. }: &LowerPanelsProps) -> Html {
    let (shown, at, dispatch) = (app.shown().clone(), app.viewport.playhead, dispatch.clone());
    let reached_count = shown.run().report.chain.iter().filter(|link| link.at <= at).count();
    let playing = app.viewport.playback.playing;
    let props =
        CausalChainProps { shown, current: reached_count.checked_sub(1), playing, dispatch };
    html! {
        <section class="why" aria-labelledby="why-title">
            <h2 id="why-title">{ "Why" }</h2>
            if let Some(summary) = summary(app) { <p class="summary">{ summary }</p> }
            { part(props, causal_chain) }
        </section>
    }
}

fn all_findings(LowerPanelsProps { app, dispatch, .. }: &LowerPanelsProps) -> Html {
    if app.viewport.playback.playing {
        return Html::default();
    }
    part((app.shown().run().clone(), dispatch.clone()), findings)
}

fn state(LowerPanelsProps { app, dispatch, .. }: &LowerPanelsProps) -> Html {
    let props = StateCardProps {
        run: app.shown().run().clone(),
        at: app.viewport.playhead,
        panels: app.panels.layout.clone(),
        dispatch: dispatch.clone(),
    };
    part(props, state_card)
}

fn events(LowerPanelsProps { app, committed_run, dispatch, .. }: &LowerPanelsProps) -> Html {
    let props = EventTableProps {
        run: committed_run.clone(),
        unfolded: app.viewport.is_unfolded(),
        reached_count: committed_run
            .visible_events(app.viewport.is_unfolded())
            .steps_until(app.viewport.playhead),
        playing: app.viewport.playback.playing,
        panels: app.panels.layout.clone(),
        dispatch: dispatch.clone(),
    };
    // The table and its filter are memoized together, so that a drag rerenders neither.
    part(props, |props| {
        event_table(props, event_filter(&props.run.plan.run_info, &props.panels, &props.dispatch))
    })
}

/// Renders the detail tabs and the event at the playhead.
fn details(props: &LowerPanelsProps) -> Html {
    let LowerPanelsProps { app, committed_run, phone, dispatch } = props;
    // A group has no lock service, so it has no Code or State tab.
    let is_group = app.scenario().group.is_some();
    let is_available =
        |detail: &Detail| !is_group || matches!(detail, Detail::Events | Detail::Findings);
    let active_tab =
        Some(app.panels.layout.detail).filter(is_available).unwrap_or(Detail::Findings);
    let tabs = Detail::ALL.into_iter().filter(is_available).map(|detail| {
        let (label, is_open) = (detail.keyword(), detail == active_tab);
        let onclick = click(dispatch, app.panels.layout.update(|panels| panels.detail = detail));
        html! {
            <button key={label} type="button" role="tab" class="plain" {onclick} aria-controls={format!("detail-{label}")}
                aria-selected={if is_open { "true" } else { "false" }}
                data-testid={format!("open-{}", label.to_ascii_lowercase())}>{ label }</button>
        }
    });
    // Events and Findings stay in the DOM while hidden, so that they can be looked up by id.
    let panels = Detail::ALL.into_iter().filter(is_available).map(|detail| {
        let content = match detail {
            Detail::Code | Detail::State if detail != active_tab => Html::default(),
            Detail::Code => part((app.shown().run().clone(), app.viewport.playhead), code_cards),
            Detail::State => state(props),
            Detail::Events => events(props),
            Detail::Findings => all_findings(props),
        };
        let id = format!("detail-{}", detail.keyword());
        html! { <div key={detail.keyword()} {id} role="tabpanel" aria-label={detail.keyword()} hidden={detail != active_tab}>{ content }</div> }
    });
    html! {
        <section class="details" aria-label="Details">
            <div class="tabs" role="tablist" aria-label="Details">{ for tabs }</div>
            // Phones show the event next to the playback buttons.
            if !phone { { event_line(app, committed_run) } }
            { for panels }
        </section>
    }
}

/// Renders the setup form in an initially collapsed card.
pub(super) fn setup_card(app: &App, context: &PageContext) -> Html {
    if !app.settings.edit {
        return Html::default();
    }
    let toggle = app.panels.layout.update(|panels| panels.setup = !panels.setup);
    let (title, onclick) = ("Setup: all scenario settings", click(&context.dispatch, toggle));
    collapsible_card("setup", title, app.panels.layout.setup, onclick, &|| form(app, context))
}

/// Renders a card that shows only its title until it is expanded.
fn collapsible_card(
    name: &str,
    title: &str,
    open: bool,
    onclick: Callback<MouseEvent>,
    content: &dyn Fn() -> Html,
) -> Html {
    let id = format!("{name}-title");
    html! {
        <section class={format!("card fold-card {name}")} aria-labelledby={id.clone()}>
            <h2 {id}>
                <button type="button" class="plain" data-testid={format!("open-{name}")} {onclick}
                    aria-expanded={if open { "true" } else { "false" }}>
                    <span class="angle" aria-hidden="true" />{ title }
                </button>
            </h2>
            if open { { content() } }
        </section>
    }
}

pub(super) fn form(app: &App, context: &PageContext) -> Html {
    let props = SetupProps {
        scenario: app.document.version().scenario.clone(),
        lesson: app.document.version().lesson_value(),
        rejection: app.panels.field_error.clone(),
        dispatch: context.dispatch.clone(),
    };
    part(props, setup)
}
