//! The things that can be added.
//!
//! A *tool* is what a drag on a lane adds, such as a pause.

use crate::app::command::Command;
use crate::app::edit::Edit;
use crate::app::edit::tool::Tool;
use crate::app::state::App;
use crate::ui::widgets::{Icon, click, icon, with_code};
use yew::prelude::*;

pub(super) fn tools(app: &App, dispatch: &Callback<Command>) -> Html {
    let tool = app.viewport.tool;
    let button = |option: Tool| {
        html! {
            <button type="button" class="button" data-testid={format!("tool-{}", option.keyword())}
                aria-pressed={(option == tool).to_string()}
                onclick={click(dispatch, Command::SetTool(option))}>
                { option.label(app.shown()) }
            </button>
        }
    };
    html! {
        <>
            <p class="hint" id="tool-hint">{ tool.instruction(app.shown()) }</p>
            <div class="segments" role="group" aria-labelledby="tool-hint">
                { for Tool::MAIN.map(button) }
                { more_tools(app, dispatch) }
            </div>
        </>
    }
}

/// Renders the button that adds a client.
pub(super) fn add_client(dispatch: &Callback<Command>) -> Html {
    let onclick = click(dispatch, Command::Edit(Edit::AddClient));
    html! {
        <button type="button" class="button" data-testid="add-client" aria-label="Add a client"
            {onclick}>{ "+ Client" }</button>
    }
}

/// Renders the menu of the other tools. Its button is named after the one that is in use.
fn more_tools(app: &App, dispatch: &Callback<Command>) -> Html {
    let tool = app.viewport.tool;
    let item = |option: Tool| {
        let fault = match option {
            Tool::ServiceFault(keyword) => app.scenario().service.system.fault(keyword),
            _ => None,
        };
        let description = fault.map(|it| html! { <small>{ with_code(it.description) }</small> });
        let class = classes!("plain", option.works_on_any_lane().then_some("of-service"));
        html! {
            <button type="button" {class} popovertarget="more-tools"
                aria-pressed={(option == tool).to_string()}
                data-testid={format!("tool-{}", option.keyword())}
                onclick={click(dispatch, Command::SetTool(option))}>
                <span>{ option.label(app.shown()) }{ description }</span>
            </button>
        }
    };
    let has_current_tool = !Tool::MAIN.contains(&tool);
    let class = classes!("button", "more-tools", has_current_tool.then_some("primary"));
    let current = has_current_tool.then(|| tool.label(app.shown()));
    let name = current.as_ref().map_or(String::new(), |label| format!("{label}. "));
    html! {
        <>
            <button type="button" {class} popovertarget="more-tools" data-testid="more-tools"
                aria-label={format!("{name}More things to add")}>
                <span class="wide-only">{ current.as_deref().unwrap_or("More") }</span>{ icon(Icon::DOWN) }
            </button>
            <div id="more-tools" popover="auto" class="card drop-menu">
                { for Tool::more(app.shown()).into_iter().map(item) }
            </div>
        </>
    }
}
