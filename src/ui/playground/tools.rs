//! The bar below the timeline: Play, and the things that can be added.
//!
//! A *tool* is what a drag on a lane adds, such as a pause.

use super::AppProps;
use crate::app::{App, Command, Edit, Tool};
use crate::ui::widgets::{Icon, click, icon, play_button};
use yew::prelude::*;

pub(super) fn tools(AppProps { app, dispatch }: &AppProps) -> Html {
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
            { play_button(app.viewport.playback.playing, dispatch) }
            if app.settings.edit {
                <p class="hint" id="tool-hint">{ tool.instruction(app.shown()) }</p>
                <div class="segments" role="group" aria-labelledby="tool-hint">
                    { for Tool::MAIN.map(button) }
                    { more_tools(app, dispatch) }
                </div>
                <button type="button" class="button" data-testid="add-client"
                    aria-label="Add a client"
                    onclick={click(dispatch, Command::Edit(Edit::AddClient))}>
                    { "+ Client" }
                </button>
            }
        </>
    }
}

/// Renders the menu of the other tools. Its button keeps its label, so that nothing moves.
fn more_tools(app: &App, dispatch: &Callback<Command>) -> Html {
    let tool = app.viewport.tool;
    let item = |option: Tool| {
        let class = classes!("plain", option.works_on_any_lane().then_some("of-service"));
        html! {
            <button type="button" {class} popovertarget="more-tools"
                aria-pressed={(option == tool).to_string()}
                data-testid={format!("tool-{}", option.keyword())}
                onclick={click(dispatch, Command::SetTool(option))}>
                { option.label(app.shown()) }
            </button>
        }
    };
    let has_current_tool = !Tool::MAIN.contains(&tool);
    let class = classes!("button", "more-tools", has_current_tool.then_some("primary"));
    html! {
        <>
            <button type="button" {class}
                popovertarget="more-tools" data-testid="more-tools" aria-label="More things to add">
                <span class="wide-only">{ "More" }</span>{ icon(Icon::DOWN) }
            </button>
            <div id="more-tools" popover="auto" class="card drop-menu">
                { for Tool::more(app.shown()).into_iter().map(item) }
            </div>
        </>
    }
}
