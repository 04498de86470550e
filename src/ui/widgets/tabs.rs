//! A row of tabs.

use crate::app::command::Command;
use crate::app::direction::{Direction, neighbor_index};
use crate::ui::widgets::click;
use crate::web;
use yew::prelude::*;

/// A tab's button.
pub(crate) struct TabButton {
    pub id: &'static str,
    pub title: &'static str,
    pub select: Command,
}

/// Renders tabs, of which the one at index `current` is selected. The arrow keys move between them.
pub(crate) fn tab_list(
    label: &'static str,
    tabs: Vec<TabButton>,
    current: usize,
    dispatch: &Callback<Command>,
) -> Html {
    let buttons = tabs.iter().enumerate().map(|(index, tab)| {
        html! {
            <button type="button" role="tab" id={tab.id} data-testid={tab.id}
                aria-selected={(index == current).to_string()}
                tabindex={(index != current).then_some("-1")}
                onclick={click(dispatch, tab.select.clone())}>{ tab.title }</button>
        }
    });
    let buttons: Html = buttons.collect();

    let dispatch = dispatch.clone();
    let onkeydown = move |event: KeyboardEvent| {
        let direction = match event.key().as_str() {
            "ArrowLeft" => Direction::Back,
            "ArrowRight" => Direction::Forward,
            _ => return,
        };
        if let Some(index) = neighbor_index(Some(current), tabs.len(), direction)
            && let Some(button) = web::find_by_id(tabs[index].id)
        {
            event.prevent_default();
            web::focus(&button);
            dispatch.emit(tabs[index].select.clone());
        }
    };
    html! { <div class="column-tabs" role="tablist" aria-label={label} {onkeydown}>{ buttons }</div> }
}
