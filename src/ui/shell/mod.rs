//! The root component: holds the state, runs the effects and picks the place to show.
//!
//! The *places* are the lessons, the playground, the examples and the report. Every command renders
//! this component again. Its hooks keep the browser in step with the state, and collect what is
//! derived from that state in a [`PageContext`].

mod effects;
mod embed;
mod files;
mod header;
mod layouts;
mod lesson;
mod playback;
mod regions;
mod store;

use crate::app::place::Place;
use crate::app::state::App;
use crate::ui::context::PageContext;
use crate::ui::examples::Examples;
use crate::ui::explorer::use_explorer;
use crate::ui::lesson::{use_clicker, use_lesson_focus};
use crate::ui::playground::{playground, use_code_focus};
use crate::ui::report::report;
use crate::ui::widgets::STATUS_ID;
use crate::web;
use effects::{
    use_announcement, use_base_url, use_dialog_focus, use_input_mode, use_lesson_label,
    use_media_query, use_place_change, use_popstate, use_scenario_file, use_settled, use_theme,
    use_undo_keys, use_unload_warning,
};
use embed::{use_parent_messages, use_picture};
use files::use_drop_and_paste;
use layouts::{embedded_page, full_page, presentation};
use leaseline_draw::Shared;
use lesson::{use_animation, use_attack_search};
use playback::use_playback;
use regions::{use_menu_keys, use_region_keys};
use store::{Store, use_store};
use yew::prelude::*;

/// The media query for the phone layout.
const PHONE: &str = "(max-width: 40em)";

/// The media query for a report in one column.
const NARROW: &str = "(max-width: 62.5em)";

/// The root component.
#[component]
pub fn Page() -> Html {
    let Store { app, dispatch, render_guard } = use_store();

    use_theme(app.settings.theme);
    use_effect_with((), |()| web::mark_ready());
    use_undo_keys(&dispatch);
    use_region_keys();
    use_menu_keys();
    use_input_mode();
    use_lesson_label(&app);
    use_popstate(&dispatch);
    use_unload_warning(app.has_unsaved_text());
    use_picture(app.picture);
    use_parent_messages(&app, &dispatch);
    let can_open_files =
        app.settings.edit && !app.settings.is_embedded() && !app.is_confined_to_lesson();
    use_drop_and_paste(can_open_files, &dispatch);
    use_dialog_focus(&app.panels.layout, app.panels.text.is_some());
    use_playback(&app, &dispatch);

    let context = PageContext {
        settled: use_settled(&app),
        scenario_file: use_scenario_file(&app),
        base_url: use_base_url(),
        phone: use_media_query(PHONE),
        is_narrow: use_media_query(NARROW),
        explorer: use_explorer(&app, &dispatch),
        dispatch,
    };

    let announcement = use_announcement(&app);
    use_place_change(app.place());
    use_lesson_focus(&app);
    use_code_focus(app.code_tab(), app.panels.initial_value_clicks);
    use_animation(&app, &context.dispatch);
    use_attack_search(&app, &context.explorer, &context.dispatch);
    use_clicker(&app, &context.dispatch);

    // Dropping the guard lets the page report that it is idle, so this must be the last effect.
    // Dropping it during the render is too early, because Yew may yield before running effects.
    use_effect(move || drop(render_guard));

    html! {
        <>
            { body(&app, &context) }
            <p id={STATUS_ID} class="hidden" role="status" data-testid="status">{ announcement }</p>
        </>
    }
}

/// Picks the layout and the place to show.
fn body(app: &Shared<App>, context: &PageContext) -> Html {
    if let Some(error) = &app.embed_error {
        return html! { <p class="notice" role="alert">{ error }</p> };
    }
    if let Some(open_lesson) = app.lesson() {
        return lesson::lesson(app, open_lesson, context);
    }
    if app.settings.is_embedded() {
        return embedded_page(app, context);
    }
    if app.panels.layout.presenting {
        return presentation(app, context);
    }

    let content = match app.place() {
        Place::Examples => {
            html! { <Examples panels={app.panels.layout.clone()} dispatch={&context.dispatch} /> }
        }
        Place::Check => report(app, context),
        Place::Learn | Place::Playground => playground(app, context),
    };
    full_page(app, context, content)
}

/// Returns whether a media query matches.
pub(super) fn matches_media(query: &str) -> bool {
    let Some(window) = web_sys::window() else { return false };
    let list = web::ok_or_log("evaluate a media query", window.match_media(query)).flatten();
    list.is_some_and(|list| list.matches())
}
