//! The page: holds the state and passes it down to the components.

mod drag;
mod effects;
mod embed;
mod explorer;
mod files;
mod hit;
mod keys;
mod lesson;
mod panels;
mod playback;
mod regions;
mod shell;
mod size;
mod stage;
mod store;
mod systems;
mod touch;

use crate::ui::lesson::{use_clicker, use_lesson_focus};
use crate::web;
use effects::{
    use_announcement, use_card_focus, use_committed_run, use_download, use_media_query,
    use_panel_snapshots, use_popstate, use_theme, use_undo_keys,
};
use embed::use_parent_messages;
use explorer::use_explorer;
use files::use_drop_and_paste;
use lesson::{use_animation, use_attack_search};
use playback::use_playback;
use regions::use_region_keys;
use shell::{PageContext, embedded_page, presentation, workbench};
use store::use_store;
use systems::use_system_runs;
use yew::prelude::*;

/// The media query for the phone layout, which has a vertical timeline.
const PHONE: &str = "(max-width: 640px)";

/// The root component.
#[component]
pub fn Page() -> Html {
    let (app, dispatch, render_guard) = use_store();
    let app = &app;
    use_theme(app.settings.theme);
    use_effect_with((), |()| web::mark_ready());
    use_undo_keys(&dispatch);
    use_region_keys();
    use_popstate(&dispatch);
    effects::use_unload_warning(app.has_unsaved_text());
    use_parent_messages(app, &dispatch);
    use_drop_and_paste(
        app.settings.edit && !app.settings.is_embedded() && !app.is_confined_to_lesson(),
        &dispatch,
    );
    use_card_focus(&app.panels.layout, app.panels.text.is_some());
    use_playback(app.viewport.playback, app.viewport.playhead, app.viewport.end, &dispatch);
    let comparison = (app.document.version().clone(), app.panels.layout.compare.clone());
    let context = PageContext {
        compared: use_memo(comparison, |(_, compare)| app.document.compared_run(compare)),
        announcement: use_announcement(app),
        committed_run: use_committed_run(app),
        panel_snapshots: use_panel_snapshots(app),
        file: use_download(app),
        base_url: (*use_memo((), |()| AttrValue::from(web::url::base_url()))).clone(),
        phone: use_media_query(PHONE),
        explorer: use_explorer(app),
        system_runs: use_system_runs(app),
        dispatch,
    };
    use_lesson_focus(app);
    use_animation(app, &context.dispatch);
    use_attack_search(app, &context.explorer, &context.dispatch);
    use_clicker(app, &context.dispatch);
    // Dropping the guard lets the page report that it is idle, so this must be the last effect.
    // Dropping it during the render is too early, because Yew may yield before running effects.
    use_effect(move || drop(render_guard));
    let body = match (app.settings.is_embedded(), app.panels.layout.presenting) {
        _ if let Some(open_lesson) = app.lesson() => lesson::lesson(app, open_lesson, &context),
        (true, _) => embedded_page(app, &context),
        (_, true) => presentation(app, &context),
        _ => workbench(app, &context),
    };
    html! {
        <>
            { body }
            <p class="hidden" role="status" data-testid="status">{ &context.announcement }</p>
        </>
    }
}

/// Returns whether a media query matches.
fn matches_media(query: &str) -> bool {
    web_sys::window()
        .and_then(|window| window.match_media(query).ok().flatten())
        .is_some_and(|list| list.matches())
}
