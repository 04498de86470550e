//! The page: holds the state and passes it down to the components.

mod drag;
mod effects;
mod explorer;
mod files;
mod hit;
mod keys;
mod lesson;
mod outside;
mod panels;
mod play;
mod regions;
mod shell;
mod size;
mod stage;
mod store;
mod systems;
mod touch;

use crate::app::{App, BrowserRequest, Command, Shared};
use crate::ui::lesson::{use_clicker, use_lesson_focus};
use crate::ui::pending::Pending;
use effects::{
    use_announcement, use_browser_requests, use_card_focus, use_file, use_followed, use_media,
    use_settled, use_undo_keys,
};
use explorer::use_explorer;
use files::use_drops;
use outside::{use_links, use_parent};
use play::use_playing;
use regions::use_regions;
use shell::{PageContext, frame, presentation, workbench};
use store::Store;
use systems::use_replays;
use yew::prelude::*;

/// On such a screen, time runs down and panels are tabs.
const PHONE: &str = "(max-width: 640px)";

/// Properties of [`Page`].
#[derive(Clone, PartialEq, Properties)]
pub struct PageProps {
    /// The initial state.
    pub app: Shared<App>,
    /// Handles requests to the browser.
    pub onrequest: Callback<BrowserRequest>,
    /// The address of the page's folder, for links.
    pub home: AttrValue,
}

/// The page.
#[component]
pub fn Page(props: &PageProps) -> Html {
    let store = use_reducer(|| Store(App::clone(&props.app)));
    let changing = use_mut_ref(|| None);
    let act = {
        let changing = changing.clone();
        use_callback(store.dispatcher(), move |command: Command, dispatcher| {
            changing.replace(Some(Pending::begin()));
            dispatcher.dispatch(command);
        })
    };
    let change = changing.take();
    let app = &store.0;
    use_browser_requests(app, &props.onrequest);
    use_undo_keys(&act);
    use_regions();
    use_links(&act);
    use_parent(app, &act);
    use_drops(app.settings().edit && !app.settings().embedded(), &act);
    use_card_focus(app.panels(), app.text().is_some());
    use_playing(app.playback(), app.playhead(), app.until(), &act);
    let comparison = (app.version().clone(), app.panels().compare.clone());
    let context = PageContext {
        compared: use_memo(comparison, |_| app.compared()),
        announcement: use_announcement(app),
        settled: use_settled(app),
        followed: use_followed(app),
        file: use_file(app),
        home: props.home.clone(),
        phone: use_media(PHONE),
        explored: use_explorer(app),
        replays: use_replays(app),
        act,
    };
    use_lesson_focus(app);
    use_clicker(app, &context.act);
    // The last effect: after a slow drawing, Yew lets the browser work before it runs them.
    use_effect(move || drop(change));
    let body = match (app.settings().embedded(), app.panels().presenting) {
        _ if let Some(open) = app.lesson() => lesson::lesson(app, open, &context),
        (true, _) => frame(app, &context),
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

/// Whether a media query matches.
fn media(query: &str) -> bool {
    web_sys::window()
        .and_then(|window| window.match_media(query).ok().flatten())
        .is_some_and(|list| list.matches())
}
