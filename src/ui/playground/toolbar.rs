//! The bar above the timeline: the lock, the cure, the tools and the view.

use super::AppProps;
use super::code::{group, service};
use super::tools::{add_client, tools};
use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::edit::Edit;
use crate::app::edit::cure::Refusal;
use crate::app::edit::tab::Tab;
use crate::app::panels::FieldError;
use crate::app::state::App;
use crate::ui::widgets::{click, close_button, messages_switch, toggle};
use yew::prelude::*;

pub(super) fn toolbar(AppProps { app, dispatch }: &AppProps) -> Html {
    let shown = app.shown();
    html! {
        <>
            if app.settings.edit && shown.scenario.group.is_some() {
                <span class="lock-fields" data-testid="group-settings">
                    { group::main_fields(shown, dispatch) }
                </span>
            } else if app.settings.edit {
                <span class="lock-fields">
                    <span class="wide-only">
                        { service::system_menu(shown, "service", dispatch) }
                    </span>
                    { service::ttl_field(shown, "ttl", dispatch) }
                    if let Some(error) = ttl_error(app) {
                        <span class="card bubble error" role="alert" data-testid="error">
                            { &error.message }
                        </span>
                    }
                </span>
            }
            { cure_control(app, dispatch) }
            <div class="tools">
                if app.settings.edit { { tools(app, dispatch) }{ add_client(dispatch) } }
            </div>
            { messages_switch(app.settings.view, dispatch) }
        </>
    }
}

/// Returns the error of a value that was typed into the toolbar's TTL field.
pub(super) fn ttl_error(app: &App) -> Option<&FieldError> {
    let panels = &app.panels.layout;
    let has_toolbar = !app.settings.is_embedded() && !panels.presenting;
    // The lock's tab has a TTL field too, and may be far from the toolbar.
    let has_other_form = app.selection().is_some() || app.code_tab() == Some(Tab::Coordinator);
    if !has_toolbar || has_other_form {
        return None;
    }
    app.panels.field_error.as_ref().filter(|error| error.path.last_key() == "ttl")
}

/// Renders the switch for the design's cure, and the reason if it has just refused to turn on.
pub(crate) fn cure_control(app: &App, dispatch: &Callback<Command>) -> Html {
    let is_on = app.scenario().active_cure().is_some();
    let onclick = click(dispatch, Command::Edit(Edit::Cure(!is_on)));
    let refusal = app.panels.cure_refusal.as_ref().map(|refusal| explanation(refusal, dispatch));
    html! {
        <span class="fencing">
            { toggle(app.scenario().cure().title(), "fencing", is_on, onclick) }
            { refusal.unwrap_or_default() }
        </span>
    }
}

fn explanation(refusal: &Refusal, dispatch: &Callback<Command>) -> Html {
    let alternative = refusal.alternative.as_ref().map(|alternative| {
        let edit = Edit::Replace(alternative.scenario.clone(), alternative.label.to_owned());
        html! {
            <button type="button" class="button primary" data-testid="fencing-alternative"
                onclick={click(dispatch, Command::Edit(edit))}>{ alternative.label }</button>
        }
    });
    let onclose = click(dispatch, Command::DismissNotice);
    html! {
        <span class="card bubble" role="alert" data-testid="no-fencing">
            <span>{ typeset(&refusal.reason) }</span>
            { close_button("close-no-fencing", onclose) }
            { alternative }
        </span>
    }
}
