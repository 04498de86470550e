//! The column beside the timeline, with a tab each for the writes, the events and the code.

use super::{AppProps, code, events, writes};
use crate::app::describe::typeset;
use crate::app::panels::ColumnTab;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::widgets::{TabButton, tab_list};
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
            if let Some(text) = settled.document.side_effect() {
                <p class="changed" role="status" data-testid="changed">{ typeset(&text) }</p>
            }
            { part(AppProps { app: settled.clone(), dispatch: dispatch.clone() }, tabs) }
            // With its own key, each tab starts at the top.
            <div key={current.id()} role="tabpanel" aria-labelledby={current.id()}>{ content }</div>
        </div>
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
