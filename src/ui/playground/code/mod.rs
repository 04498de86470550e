//! The code panel: a tab for each client, each resource and the lock.
//!
//! Only the notes beside the code follow a drag. The rest renders from the state before it.

mod card;
pub(super) mod client;
pub(super) mod group;
mod program;
mod resource;
pub(super) mod service;
mod step;

use super::AppProps;
use super::fields::{Fields, more_fields};
use crate::app::command::Command;
use crate::app::describe;
use crate::app::direction::{Direction, neighbor_index};
use crate::app::edit::experiment::Experiment;
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::Tab;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::widgets::{click, close_button, with_code};
use crate::web;
use leaseline_draw::part::part;
use leaseline_draw::render::badge_icon;
use leaseline_draw::view::Appearance;
use leaseline_engine::sim::id::ProcessId;
use program::Program;
use std::rc::Rc;
use web_sys::{ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

const SELECTED_TAB: &str = ".code-panel [aria-selected=true]";

/// Renders `timeline`, and the panel beside it if that is open, for an embed or a presentation.
pub(crate) fn with_code_panel(app: &App, context: &PageContext, timeline: Html) -> Html {
    let tab = app.code_tab();
    html! {
        <div class={classes!("workbench", tab.map(|_| "has-code"))}>
            { timeline }
            { tab.map(|tab| panel(app, context, tab)).unwrap_or_default() }
        </div>
    }
}

/// Brings a tab that the user has chosen into view, and gives it the keyboard's focus. After a
/// click on a resource's first value, the focus goes on to that field.
#[hook]
pub(crate) fn use_code_focus(tab: Option<Tab>, initial_value_clicks: usize) {
    let previous = use_mut_ref(|| tab);
    use_effect_with(tab, move |&tab| {
        // A panel that is open from the start must not scroll the page around an embed.
        if previous.replace(tab) == tab {
            return;
        }
        // The arrow keys must be able to move on from the column's Code tab.
        if web::active_element().is_some_and(|active| web::matches(&active, "#code")) {
            return;
        }
        if let Some(selected) = web::find(SELECTED_TAB) {
            web::focus_closest(&selected);
            let options = ScrollIntoViewOptions::new();
            options.set_block(ScrollLogicalPosition::Nearest);
            selected.scroll_into_view_with_scroll_into_view_options(&options);
        } else if web::active_element().is_none_or(|active| web::matches(&active, "body"))
            && let Some(opener) = web::find(".editor > .stage")
        {
            web::focus_closest(&opener);
        }
    });
    use_effect_with(initial_value_clicks, |&clicks| {
        if clicks > 0 {
            web::select_field("[data-testid=resource-initial]");
        }
    });
}

pub(super) fn panel(app: &App, context: &PageContext, tab: Tab) -> Html {
    let PageContext { settled, dispatch, .. } = context;
    let props = AppProps { app: settled.clone(), dispatch: dispatch.clone() };
    let code = match (tab, tab.client(app.scenario())) {
        (_, Some(client)) => {
            // Most drags leave the program as it is, and then its inputs need no update.
            let is_same =
                app.scenario().clients[client].steps == settled.scenario().clients[client].steps;
            let source = if is_same { settled } else { app };
            let editor = client::ClientEditor::new(settled, client, dispatch);
            let rules = client::RulesProps {
                lines: app.rule_lines(client),
                editor: app.can_edit_code().then(|| editor.clone()),
                schedule: Experiment::schedule(settled.scenario(), client),
                renewal: Experiment::renewal(settled.scenario(), client),
                stop_before_expiry: Experiment::stop_before_expiry(settled.scenario(), client),
            };
            html! {
                <>
                    <Program shown={source.shown().clone()} notes={Rc::new(app.line_notes(client))}
                        {editor} can_edit={app.can_edit_code()} shows_tokens={app.shows_tokens()} />
                    { part(rules, client::rules) }
                </>
            }
        }
        (Tab::Resource(index), _) => resource::code(app, index),
        _ => Html::default(),
    };
    html! {
        <section class="card code-panel" aria-label="Code" data-testid="code-panel">
            <div class="card-head">{ part(props.clone(), tabs) }</div>
            <div role="tabpanel" aria-label={tab.title(app.scenario())}>
                <div key={format!("{tab:?}")}>
                    { code }
                    if app.can_edit_code() { { part(props, settings) } }
                </div>
            </div>
        </section>
    }
}

fn tabs(AppProps { app, dispatch }: &AppProps) -> Html {
    let scenario = app.scenario();
    let mut tabs = Tab::all(scenario);
    tabs.retain(|tab| app.can_edit_code() || tab.has_code(scenario));
    let select = |tab| Command::Select(Some(Selection::Lane(tab)));

    let button = |&tab: &Tab| {
        let title = tab.title(scenario);
        let is_selected = app.code_tab() == Some(tab);
        let holder = tab.client(scenario).filter(|_| scenario.group.is_none());
        let badge = holder.map(|index| badge_icon(Appearance::for_client(ProcessId(index as u8))));
        html! {
            <button type="button" role="tab" data-testid={format!("tab-{title}")}
                aria-selected={is_selected.to_string()} tabindex={(!is_selected).then_some("-1")}
                onclick={click(dispatch, select(tab))}>{ badge }{ &title }</button>
        }
    };
    let buttons: Html = tabs.iter().map(button).collect();

    let current = tabs.iter().position(|tab| app.code_tab() == Some(*tab));
    // A click on a lane's name leaves the focus here.
    let removal = app.code_tab().and_then(|tab| Selection::Lane(tab).removal(scenario));
    let removal = removal.filter(|_| app.can_edit_code()).map(Command::Edit);
    let step = dispatch.filter_reform(move |event: KeyboardEvent| {
        let direction = match event.key().as_str() {
            "ArrowLeft" => Direction::Back,
            "ArrowRight" => Direction::Forward,
            "Delete" | "Backspace" => return removal.clone(),
            _ => return None,
        };
        event.prevent_default();
        neighbor_index(current, tabs.len(), direction).map(|index| select(tabs[index]))
    });
    let onkeydown = move |event| {
        step.emit(event);
    };

    // The playground has tabs instead, and a read-only embed has no way to open the panel again.
    let can_close =
        app.panels.layout.presenting || (app.settings.is_embedded() && app.can_edit_code());
    let close = app.panels.layout.update(|panels| panels.code = None);
    html! {
        <>
            <div role="tablist" aria-label="Parts of the design" {onkeydown}>{ buttons }</div>
            if can_close { { close_button("close-code", click(dispatch, close)) } }
        </>
    }
}

fn settings(AppProps { app, dispatch }: &AppProps) -> Html {
    let scenario = app.scenario();
    let tab = app.code_tab().unwrap_or(Tab::FIRST);
    let client = tab.client(scenario);
    let Fields { usual, more } = match tab {
        Tab::Process(index) if client.is_some() => client::fields(app, dispatch, index),
        Tab::Process(index) => group::replica_fields(app, dispatch, index),
        Tab::Resource(index) => resource::fields(app, dispatch, index),
        Tab::Coordinator if scenario.group.is_some() => group::fields(app, dispatch),
        Tab::Coordinator => service::fields(app, dispatch),
    };
    let has_card = tab == Tab::Coordinator && scenario.group.is_none();
    html! {
        <>
            { client.map(|client| client::step_bar(app, dispatch, client)) }
            <div class="fields is-list">
                { usual }
                { more_fields(more) }
                if has_card { { card::system_card(app, dispatch) } }
                <div class="remarks">
                    for warning in tab.warnings(app.shown()) { <p>{ warning }</p> }
                    { rare_keys(app, tab, dispatch) }
                </div>
            </div>
        </>
    }
}

/// Says which settings the tab cannot edit.
fn rare_keys(app: &App, tab: Tab, dispatch: &Callback<Command>) -> Html {
    let keys: Vec<_> = tab.rare_keys(app.scenario()).iter().map(|key| format!("`{key}`")).collect();
    let has_text_editor = !app.settings.is_embedded() && !app.panels.layout.presenting;
    html! {
        if !keys.is_empty() {
            <p data-testid="rare-keys">
                { with_code(&format!("This scenario also sets {}. ", describe::list(&keys))) }
                if has_text_editor {
                    <button type="button" onclick={click(dispatch, Command::OpenText)}>
                        { "Edit as text" }
                    </button>
                }
            </p>
        }
    }
}
