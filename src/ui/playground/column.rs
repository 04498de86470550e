//! The column beside the timeline, with a tab each for the writes, the events and the code.
//! The settings of the selected item are below them.

use super::popover::Popover;
use super::{AppProps, code, events, writes};
use crate::app::describe::typeset;
use crate::app::edit::cure::cannot_check;
use crate::app::panels::ColumnTab;
use crate::app::playground::shortfall::shortfall;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::widgets::{TabButton, tab_list};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_engine::scenario::Cure;
use yew::prelude::*;

/// Returns whether there is a column, and the style sheet has room for it beside the drawing.
pub(super) fn is_beside_drawing(app: &App, context: &PageContext) -> bool {
    let has_column = !app.settings.is_embedded() && !app.panels.layout.presenting;
    has_column && !context.is_narrow && app.panels.text.is_none()
}

pub(super) fn column(app: &Shared<App>, context: &PageContext) -> Html {
    let PageContext { settled, dispatch, .. } = context;
    let current = app.panels.layout.column_tab();
    let content = match app.code_tab() {
        Some(tab) => code::panel(app, context, tab),
        None if current == ColumnTab::Events => events::events(app, dispatch),
        None => writes::writes(app, dispatch),
    };
    let is_docked = is_beside_drawing(app, context);
    let has_settings = is_docked && app.settings.edit && settled.selection().is_some();
    html! {
        <div class={classes!("column", has_settings.then_some("has-settings"))}>
            { note(context) }
            { part(AppProps { app: settled.clone(), dispatch: dispatch.clone() }, tabs) }
            // With its own key, each tab starts at the top.
            <div key={current.id()} role="tabpanel" aria-labelledby={current.id()}>{ content }</div>
            if is_docked { <Popover app={settled.clone()} {is_docked} {dispatch} /> }
        </div>
    }
}

/// Renders the column's one note: why a remedy is not enough, and what else the latest edit changed.
fn note(PageContext { settled, explorer, .. }: &PageContext) -> Html {
    let scenario = settled.scenario();
    let conclusion = explorer.design.as_ref().map(|design| &design.conclusion);
    let shortfall = shortfall(settled.shown(), conclusion);
    let apis = if scenario.cure() == Cure::IdempotencyKeys { scenario.apis() } else { Vec::new() };
    let aside = settled.document.side_effect().or_else(|| cannot_check(scenario, &apis));
    // Both together would hide the rules at the end of the code.
    let aside = aside.filter(|_| shortfall.is_none() || settled.code_tab().is_none());
    html! {
        if shortfall.is_some() || aside.is_some() {
            <p class="changed" role="status" data-testid="changed">
                if let Some(text) = shortfall { <span class="shortfall">{ typeset(&text) }{ " " }</span> }
                if let Some(text) = aside { <span>{ typeset(&text) }</span> }
            </p>
        }
    }
}

fn tabs(AppProps { app, dispatch }: &AppProps) -> Html {
    let panels = &app.panels.layout;
    let tabs = ColumnTab::ALL.map(|tab| TabButton {
        id: tab.id(),
        title: tab.title(),
        select: panels.update(|panels| panels.show(tab)),
    });
    tab_list("About this run", tabs.into(), panels.column_tab() as usize, dispatch)
}

impl ColumnTab {
    const ALL: [Self; 3] = [Self::Writes, Self::Events, Self::Code];

    const fn title(self) -> &'static str {
        match self {
            Self::Writes => "Writes",
            Self::Events => "Events",
            Self::Code => "Code",
        }
    }

    const fn id(self) -> &'static str {
        match self {
            Self::Writes => "open-writes",
            Self::Events => "open-story",
            Self::Code => "code",
        }
    }
}
