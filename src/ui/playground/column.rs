//! The column beside the timeline, with a tab each for the writes, the events and the code.

use super::{AppProps, code, events, writes};
use crate::app::command::Command;
use crate::app::direction::{Direction, neighbor_index};
use crate::app::panels::ColumnTab;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::widgets::click;
use crate::web;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use yew::prelude::*;

pub(super) fn column(app: &Shared<App>, context: &PageContext) -> Html {
    let PageContext { settled, dispatch, .. } = context;
    let current = app.panels.layout.column_tab();
    let content = match app.code_tab() {
        Some(tab) => code::panel(app, context, tab),
        None if current == ColumnTab::Events => events::events(app, dispatch),
        None => writes::writes(app, dispatch),
    };
    html! {
        <div class="column">
            { part(AppProps { app: settled.clone(), dispatch: dispatch.clone() }, tabs) }
            // With its own key, each tab starts at the top.
            <div key={current.id()} role="tabpanel" aria-labelledby={current.id()}>{ content }</div>
        </div>
    }
}

fn tabs(AppProps { app, dispatch }: &AppProps) -> Html {
    let panels = app.panels.layout.clone();
    let current = panels.column_tab();
    let select = move |tab| -> Command { panels.update(|panels| panels.show(tab)) };
    let buttons = ColumnTab::ALL.map(|tab| {
        html! {
            <button type="button" role="tab" id={tab.id()} data-testid={tab.id()}
                aria-selected={(tab == current).to_string()} tabindex={(tab != current).then_some("-1")}
                onclick={click(dispatch, select(tab))}>{ tab.title() }</button>
        }
    });

    let dispatch = dispatch.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let direction = match event.key().as_str() {
            "ArrowLeft" => Direction::Back,
            "ArrowRight" => Direction::Forward,
            _ => return,
        };
        if let Some(index) = neighbor_index(Some(current as usize), ColumnTab::ALL.len(), direction)
            && let Some(button) = web::find_by_id(ColumnTab::ALL[index].id())
        {
            event.prevent_default();
            web::focus(&button);
            dispatch.emit(select(ColumnTab::ALL[index]));
        }
    };
    html! {
        <div class="column-tabs" role="tablist" aria-label="About this run" {onkeydown}>
            { for buttons }
        </div>
    }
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
