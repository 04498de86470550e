//! Page layouts: desktop, phone, embedded and presentation.

use crate::app::{App, Card, Command, ComparedRun, OpenLesson, Run, SystemRun, Ui};
use crate::ui::control::{
    availability_panel, checklist, design_panel, dialog, embed_card, export_card, group_fields,
    header, help, play_button, playback_controls, questionnaire_card, read_modes, safety_map,
    scenario_menus, share_card, standalone_card, student_link_card, system_card, system_comparison,
    view_switch, worst_case_bar,
};
use crate::ui::page::effects::PanelSnapshots;
use crate::ui::page::explorer::ExplorerResults;
use crate::ui::page::files::open_selected_file;
use crate::ui::page::panels::{
    LowerPanelsProps, data_row, event_line, fencing_control, inspector_panel, lower_panels,
    notices, run_header, setup_card, stage, text_editor, verdict_row, warnings,
};
use crate::ui::panel::{click, logo};
use crate::ui::teacher::{exercise_bar, grade_card};
use crate::web;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::legend;
use std::rc::Rc;
use yew::prelude::*;

/// Derived state and callbacks shared by all layouts.
pub(super) struct PageContext {
    /// The screen reader announcement for the latest change.
    pub(super) announcement: String,
    /// The latest run that is not a preview.
    pub(super) committed_run: Shared<Run>,
    /// The state shown by the panels, which may lag behind during a drag.
    pub(super) panel_snapshots: PanelSnapshots,
    /// The scenario's file name and download URL.
    pub(super) file: (AttrValue, AttrValue),
    /// The run selected for comparison.
    pub(super) compared: Rc<Option<ComparedRun>>,
    pub(super) base_url: AttrValue,
    /// The results of exploring other schedules.
    pub(super) explorer: ExplorerResults,
    /// The runs completed so far for the lock service comparison.
    pub(super) system_runs: Vec<SystemRun>,
    /// Whether to use the phone layout.
    pub(super) phone: bool,
    pub(super) dispatch: Callback<Command>,
}

/// Renders the workbench, with the run on the left and the exploration results on the right. On
/// phones, they are stacked.
pub(super) fn workbench(app: &App, context: &PageContext) -> Html {
    let retry = context.explorer.retry.as_ref().map(|retry| retry.reform(|_: MouseEvent| ()));
    let is_group = app.scenario().group.is_some();
    // These snapshots rarely change during a drag.
    let [inspector_app, lower_app, sidebar_app] = &context.panel_snapshots;
    let (field_props, dispatch) =
        ((inspector_app.clone(), context.dispatch.clone()), &context.dispatch);
    let (committed_run, phone) = (context.committed_run.clone(), context.phone);
    let lower_props = LowerPanelsProps {
        app: lower_app.clone(),
        committed_run,
        phone,
        dispatch: dispatch.clone(),
    };
    html! {
        <div class={classes!("app", "workbench", context.phone.then_some("phone"))}>
            { part(field_props.clone(), top_bar) }
            { notices(app, context) }
            { exercise_bar(app, dispatch) }
            { text_editor(app, context) }
            <main>
                <section class="run" aria-label="This run">
                    { worst_case_bar(app, dispatch) }
                    { run_header(app, context) }
                    <div class="timeline-box" id="timeline">
                        { data_row(app, context) }
                        { stage(app, context) }
                        if !context.phone { { playback_controls(app.viewport.playback.playing, &context.dispatch) } }
                    </div>
                    { part(field_props.clone(), group_panel) }
                    { part(field_props.clone(), inspector_panel) }
                    { warnings(app) }
                    <div class="below">{ part(lower_props, lower_panels) }</div>
                </section>
                <aside class={classes!("design", app.panels.layout.system_info.then_some("has-card"))} aria-label="The design">
                    { design_panel(app, context.explorer.design.as_deref(), retry.as_ref(), &context.dispatch) }
                    { availability_panel(app, &context.explorer.availability, dispatch) }
                    if is_group {
                        { read_modes(sidebar_app.shown(), dispatch) }
                    } else {
                        { safety_map(app, context.explorer.map.as_ref(), context.explorer.design.as_deref(), &context.dispatch) }
                        { system_card(sidebar_app, dispatch) }
                        { checklist(sidebar_app.shown(), dispatch) }
                    }
                </aside>
            </main>
            { setup_card(app, context) }
            if context.phone { { phone_bar(app, context) } }
            { dialogs(app, context) }
        </div>
    }
}

/// Renders the phone layout's bottom bar: playback controls and section links.
fn phone_bar(app: &App, context: &PageContext) -> Html {
    // A group shows its read modes instead of a map.
    let map = match &app.scenario().group {
        None => Some(("Map", ".map")),
        // There are no reads when leaders write to an external resource.
        Some(group) => group.writes_to.is_none().then_some(("Reads", "[data-testid=ways]")),
    };
    let fixed_sections =
        [("Timeline", ".timeline-box"), ("Answer", ".design-question"), ("Why", ".why")];
    let sections = fixed_sections.into_iter().chain(map).chain([("Setup", ".setup")]);
    let [_, lower_app, _] = &context.panel_snapshots;
    let links = sections.map(|(name, selector)| {
        let onclick = Callback::from(move |_: MouseEvent| scroll_to(selector));
        html! { <button key={name} type="button" {onclick}>{ name }</button> }
    });
    html! {
        <footer>
            <div class="playing">{ playback_controls(app.viewport.playback.playing, &context.dispatch) }{ event_line(lower_app, &context.committed_run) }</div>
            <nav class="parts" aria-label="Page sections">{ for links }</nav>
        </footer>
    }
}

fn scroll_to(selector: &str) {
    let document = web::document();
    let section = document.and_then(|document| document.query_selector(selector).ok().flatten());
    if let Some(section) = section {
        section.scroll_into_view();
    }
}

/// Renders the embedded layout: timeline, verdict, fencing switch and play button.
pub(super) fn embedded_page(app: &App, context: &PageContext) -> Html {
    if app.settings.ui == Ui::Bare {
        return html! { <main class="app frame bare">{ stage(app, context) }</main> };
    }
    html! {
        <main class="app frame">
            <header>
                <h1>{ &app.scenario().title }</h1>
                <span class="grow" />
                { view_switch(app.settings.view, &context.dispatch) }
                { fencing_control(app, context) }
            </header>
            { notices(app, context) }
            { stage(app, context) }
            { warnings(app) }
            <footer>
                { verdict_row(app, context) }
                { play_button(app.viewport.playback.playing, &context.dispatch) }
                <a class="open" href={full_page_url(app, context)} target="_blank" data-testid="open">
                    { logo() }{ "Open in Leaseline" }
                </a>
            </footer>
        </main>
    }
}

/// Renders the presentation layout, with an enlarged timeline.
pub(super) fn presentation(app: &App, context: &PageContext) -> Html {
    let leave = app.panels.layout.update(|panels| panels.presenting = false);
    html! {
        <main class="app presenting" data-testid="presentation">
            <header>
                <h1>{ &app.scenario().title }</h1>
                <span class="grow" />
                { fencing_control(app, context) }
                <button type="button" class="button" data-testid="leave"
                    onclick={click(&context.dispatch, leave)}>{ "Exit" }</button>
            </header>
            { notices(app, context) }
            { verdict_row(app, context) }
            { data_row(app, context) }
            { stage(app, context) }
            { playback_controls(app.viewport.playback.playing, &context.dispatch) }
            { warnings(app) }
            { dialogs(app, context) }
        </main>
    }
}

/// Returns the URL that opens the current lesson or edited scenario in the full app.
pub(super) fn full_page_url(app: &App, context: &PageContext) -> String {
    let base_url = context.base_url.to_string();
    // The workbench would give away the answer to a teacher's exercise.
    let is_exercise = app.lesson().is_some_and(OpenLesson::is_exercise);
    let edited =
        (app.document.is_edited() && !is_exercise).then(|| app.document.version().link_target());
    let mut query = app.settings.shared_query();
    query.extend(is_exercise.then(|| "workbench=0".to_owned()));
    match edited.unwrap_or_else(|| app.link_target()) {
        Ok(target) => target.url(&base_url, &query),
        Err(_) => base_url,
    }
}

/// Renders the open dialogs, if any.
pub(super) fn dialogs(app: &App, context: &PageContext) -> Html {
    let (panels, dispatch) = (&app.panels.layout, &context.dispatch);
    let card = match panels.card {
        Some(Card::Share) => share_card(app, &context.base_url, dispatch),
        Some(Card::Standalone) => standalone_card(app, dispatch),
        // Snippets and student links need a hosted site, so a single file offers another file.
        Some(Card::Embed | Card::StudentLink) if web::is_standalone() => {
            standalone_card(app, dispatch)
        }
        Some(Card::Embed) => embed_card(app, &context.base_url, dispatch),
        Some(Card::Export) => {
            let answer = context.explorer.design.as_ref().and_then(|design| design.answer);
            export_card(app, answer, &context.file, dispatch)
        }
        Some(Card::StudentLink) => student_link_card(app, &context.base_url, dispatch),
        Some(Card::Grade) => {
            let file_dispatch = dispatch.clone();
            let onpick = Callback::from(move |event| open_selected_file(&event, &file_dispatch));
            grade_card(app, onpick, dispatch)
        }
        Some(Card::Legend) => {
            let close = panels.update(|panels| panels.card = None);
            let marks = legend(&app.shown().plan().run_info, app.settings.view, "ll");
            dialog("Legend", "legend", dispatch, close, marks)
        }
        Some(Card::Questionnaire) => questionnaire_card(panels, dispatch),
        Some(Card::Systems) => system_comparison(app, &context.system_runs, dispatch),
        None => Html::default(),
    };
    html! { <>if panels.help { { help(panels, dispatch) } }{ card }</> }
}

fn top_bar((app, dispatch): &(Shared<App>, Callback<Command>)) -> Html {
    let file_dispatch = dispatch.clone();
    let onpick = Callback::from(move |event: Event| open_selected_file(&event, &file_dispatch));
    let menus = part((app.document.version().clone(), dispatch.clone()), scenario_menus);
    header(app, dispatch, onpick, menus)
}

fn group_panel((app, dispatch): &(Shared<App>, Callback<Command>)) -> Html {
    group_fields(app, dispatch)
}
