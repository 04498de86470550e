//! The parts of the page, each with its share of the state.

use crate::app::{App, Command, Detail, Run, Selection, pause_limit};
use crate::ui::control::{NowProps, cut_off, event_filter, fencing_switch, now, strip, text_card};
use crate::ui::lesson::lesson_link;
use crate::ui::page::shell::PageContext;
use crate::ui::page::stage::Stage;
use crate::ui::panel::{
    EventTableProps, StateCardProps, WhyProps, click, code_cards, event_table, findings,
    notice_bar, outcome, state_card, verdict, why,
};
use crate::ui::setup::{SetupProps, setup};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use yew::prelude::*;

pub(super) fn switch(app: &App, context: &PageContext) -> Html {
    if app.scenario().resources.is_empty() {
        return Html::default();
    }
    fencing_switch(app.shown(), &context.act)
}

pub(super) fn notices(app: &App, context: &PageContext) -> Html {
    let warnings = &app.shown().run().warnings;
    html! {
        <>
            if let Some(notice) = &app.panels.notice {
                { notice_bar(notice, Some(context.act.reform(|_| Command::DismissNotice))) }
            }
            if !warnings.is_empty() { { notice_bar(&warnings.join("\n"), None) } }
        </>
    }
}

pub(super) fn text(app: &App, context: &PageContext) -> Html {
    match &app.panels.text {
        Some(text) => part((text.clone(), context.act.clone()), text_card),
        None => Html::default(),
    }
}

/// What happened, in one sentence, and the way back to the lesson.
pub(super) fn said(app: &App, context: &PageContext) -> Html {
    html! {
        <header class="said">
            <h1 class="hidden" id="title">{ &app.scenario().title }</h1>
            if let Some(about) = about(app).filter(|_| context.phone) { <p class="about">{ about }</p> }
            { the_verdict(app, context) }
            { lesson_link(app, &context.act) }
        </header>
    }
}

pub(super) fn stage(app: &App, context: &PageContext) -> Html {
    let (shown, settings) = (app.shown(), app.settings);
    // While a gesture lasts, its starting point is drawn in outlines.
    let compared = (*context.compared).as_ref().map(|it| it.run.clone());
    let help = app.panels.layout.arrange(|panels| panels.help = true);
    let limit =
        context.explored.design.as_ref().and_then(|design| pause_limit(design, app.scenario()));
    let limit = limit.and_then(|(at, length)| Some((Selection::Pause(at).item()?, length)));
    let outlined =
        compared.or_else(|| app.document.is_previewing().then(|| context.settled.clone()));
    html! {
        <Stage shown={shown.clone()} playhead={app.viewport.playhead} selection={app.selection()}
            outlined={outlined} limit={limit}
            compared={context.compared.clone()} pointed={app.viewport.highlighted} window={app.viewport.window()} collapse={app.viewport.collapses_gaps} folding={app.viewport.folding}
            playing={app.viewport.playback.playing} previewing={app.document.is_previewing()} edit={settings.edit} shortcuts={app.panels.layout.shortcuts}
            embedded={settings.embedded()} act={context.act.clone()}
            onhelp={context.act.reform(move |()| help.clone())} />
    }
}

/// What the parts below the drawing are drawn from.
#[derive(Clone, PartialEq)]
pub(super) struct Below {
    pub(super) app: Shared<App>,
    pub(super) settled: Shared<Run>,
    pub(super) phone: bool,
    pub(super) act: Callback<Command>,
}

/// The reasons, and what can be looked up.
pub(super) fn below(below: &Below) -> Html {
    html! { <>{ reasons(below) }{ details(below) }</> }
}

/// The event at the playhead.
pub(super) fn the_event(app: &App, settled: &Shared<Run>) -> Html {
    // Listing the events of a long run takes long, so that waits for the end of a gesture.
    let run = app.shown().run();
    let is_long = run.trace.records.len() > 500;
    let run = if is_long { settled.clone() } else { run.clone() };
    part(NowProps { run, playhead: app.viewport.playhead, pointed: app.viewport.highlighted }, now)
}

pub(super) fn selected((app, act): &(Shared<App>, Callback<Command>)) -> Html {
    if !app.settings.edit {
        return Html::default();
    }
    strip(app, act)
}

/// The verdict, and beside it whether the run ended too early.
pub(super) fn the_verdict(app: &App, context: &PageContext) -> Html {
    if app.viewport.playback.playing {
        return html! {
            <div class="verdict-row">
                <p class="verdict playing" data-testid="verdict-later">{ "What came of it is shown at the end." }</p>
            </div>
        };
    }
    html! {
        <div class="verdict-row">
            { part(app.shown().run().clone(), if app.settings.embedded() || app.panels.layout.presenting { verdict } else { outcome }) }
            if !app.document.is_previewing() { { cut_off(app.shown(), &context.act) } }
        </div>
    }
}

/// What the author wrote about the run; none of a changed one or of a variant, of which it need not be true.
fn summary(app: &App) -> Option<&str> {
    let (summary, version) = (&app.scenario().summary, app.document.version());
    let is_changed = app.document.is_edited() || version.variant.is_some();
    let is_outdated = is_changed && version.source.document.scenario.summary == *summary;
    Some(summary.as_str()).filter(|it| !it.is_empty() && !is_outdated)
}

/// What a phone says above the verdict: its menu has room for the name of the scenario only.
fn about(app: &App) -> Option<String> {
    let version = app.document.version();
    let mut variants = version.source.document.variants.iter();
    let variant = variants.find(|it| Some(&it.name) == version.variant.as_ref());
    let title = variant.map(|it| it.title.as_ref().unwrap_or(&it.name).clone());
    let title = match (title, version.edited) {
        (Some(title), true) => Some(format!("{title}, edited")),
        (None, true) => Some("Edited".to_owned()),
        (title, false) => title,
    };
    title.or_else(|| summary(app).map(str::to_owned))
}

fn reasons(Below { app, act, .. }: &Below) -> Html {
    let (shown, at, act) = (app.shown().clone(), app.viewport.playhead, act.clone());
    let passed = shown.run().report.chain.iter().filter(|link| link.at <= at).count();
    let playing = app.viewport.playback.playing;
    let props = WhyProps { shown, current: passed.checked_sub(1), playing, act };
    html! {
        <section class="why" aria-labelledby="why-title">
            <h2 id="why-title">{ "Why" }</h2>
            if let Some(summary) = summary(app) { <p class="summary">{ summary }</p> }
            { part(props, why) }
        </section>
    }
}

fn all_findings(Below { app, act, .. }: &Below) -> Html {
    if app.viewport.playback.playing {
        return Html::default();
    }
    part((app.shown().run().clone(), act.clone()), findings)
}

fn state(Below { app, act, .. }: &Below) -> Html {
    let props = StateCardProps {
        run: app.shown().run().clone(),
        at: app.viewport.playhead,
        panels: app.panels.layout.clone(),
        act: act.clone(),
    };
    part(props, state_card)
}

fn events(Below { app, settled, act, .. }: &Below) -> Html {
    let props = EventTableProps {
        run: settled.clone(),
        unfolds: app.viewport.unfolds(),
        passed: settled.steps(app.viewport.unfolds()).passed(app.viewport.playhead),
        playing: app.viewport.playback.playing,
        panels: app.panels.layout.clone(),
        act: act.clone(),
    };
    // The table and its filter are one part, so that a drag redraws neither.
    part(props, |props| {
        event_table(props, event_filter(&props.run.plan.run_info, &props.panels, &props.act))
    })
}

/// What can be looked up about the run: one thing at a time, below the event at the playhead.
fn details(below: &Below) -> Html {
    let Below { app, settled, phone, act } = below;
    // A group has no lock service whose code and state could be shown.
    let is_group = app.scenario().group.is_some();
    let has = |detail: &Detail| !is_group || matches!(detail, Detail::Events | Detail::Findings);
    let open = Some(app.panels.layout.detail).filter(has).unwrap_or(Detail::Findings);
    let tabs = Detail::ALL.into_iter().filter(has).map(|detail| {
        let (word, is_open) = (detail.word(), detail == open);
        let onclick = click(act, app.panels.layout.arrange(|panels| panels.detail = detail));
        html! {
            <button key={word} type="button" role="tab" class="plain" {onclick} aria-controls={format!("detail-{word}")}
                aria-selected={if is_open { "true" } else { "false" }}
                data-testid={format!("open-{}", word.to_ascii_lowercase())}>{ word }</button>
        }
    });
    // Those that others look for by name are there even while they are not shown.
    let panels = Detail::ALL.into_iter().filter(has).map(|detail| {
        let inside = match detail {
            Detail::Code | Detail::State if detail != open => Html::default(),
            Detail::Code => part((app.shown().run().clone(), app.viewport.playhead), code_cards),
            Detail::State => state(below),
            Detail::Events => events(below),
            Detail::Findings => all_findings(below),
        };
        let id = format!("detail-{}", detail.word());
        html! { <div key={detail.word()} {id} role="tabpanel" aria-label={detail.word()} hidden={detail != open}>{ inside }</div> }
    });
    html! {
        <section class="details" aria-label="Details">
            <div class="tabs" role="tablist" aria-label="Details">{ for tabs }</div>
            // A phone has it beside the playback buttons.
            if !phone { { the_event(app, settled) } }
            { for panels }
        </section>
    }
}

/// The card with the form of every key, closed at first.
pub(super) fn setup_card(app: &App, context: &PageContext) -> Html {
    if !app.settings.edit {
        return Html::default();
    }
    let toggle = app.panels.layout.arrange(|panels| panels.setup = !panels.setup);
    let (title, onclick) = ("Setup: every part of the scenario", click(&context.act, toggle));
    folded("setup", title, app.panels.layout.setup, onclick, &|| form(app, context))
}

/// A card that shows only its title until it is opened.
fn folded(
    name: &str,
    title: &str,
    open: bool,
    onclick: Callback<MouseEvent>,
    inside: &dyn Fn() -> Html,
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
            if open { { inside() } }
        </section>
    }
}

pub(super) fn form(app: &App, context: &PageContext) -> Html {
    let props = SetupProps {
        scenario: app.document.version().scenario.clone(),
        lesson: app.document.version().lesson_value(),
        refusal: app.panels.refusal.clone(),
        act: context.act.clone(),
    };
    part(props, setup)
}
