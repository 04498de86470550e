//! Effects of state changes outside the drawing.

use crate::app::{App, Command, PanelState, Run, Shown, Theme, announcement};
use crate::ui::control::{CLOSE, TEXT_FIELD, download};
use crate::ui::lesson::task_announcement;
use crate::ui::pending::Pending;
use crate::web;
use gloo_events::{EventListener, EventListenerOptions};
use gloo_timers::callback::Timeout;
use leaseline_draw::Shared;
use std::rc::Rc;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, HtmlInputElement, KeyboardEvent};
use yew::prelude::*;

/// Listens for an event on the window, using the handler from the component's first render.
#[hook]
pub(super) fn use_window_event<E, F>(name: &'static str, handler: F)
where
    E: JsCast + 'static,
    F: Fn(&E) + 'static,
{
    use_effect_with((), move |()| {
        let options = EventListenerOptions::enable_prevent_default();
        let listener = web_sys::window().map(|window| {
            EventListener::new_with_options(&window, name, options, move |event| {
                if let Some(event) = event.dyn_ref() {
                    handler(event);
                }
            })
        });
        move || drop(listener)
    });
}

/// Applies the theme. Without the attribute, the style sheet follows the system setting.
#[hook]
pub(super) fn use_theme(theme: Theme) {
    use_effect_with(theme, |&theme| {
        web::set_root_data("theme", (theme != Theme::Auto).then_some(theme.word()));
    });
}

/// Follows Back and Forward, and opens links that are entered in the address bar.
#[hook]
pub(super) fn use_popstate(act: &Callback<Command>) {
    let act = act.clone();
    use_window_event("popstate", move |_: &Event| {
        if let Some(draft) = web::session::entry_draft() {
            act.emit(Command::OpenDraft(Box::new(draft)));
        } else if let Some(link) = web::url::parse().link {
            act.emit(Command::OpenLink(link));
        }
    });
}

/// The announcement of the newest change; unchanged while a gesture lasts.
#[hook]
pub(super) fn use_announcement(app: &App) -> String {
    let said = use_mut_ref(String::new);
    let before = use_mut_ref(|| app.shown().run().clone());
    if !app.document.is_previewing() {
        let run = app.shown().run();
        let previous = before.replace(run.clone());
        if previous != *run {
            // In a lesson, what comes of the run is told by the text, and not before its time.
            said.replace(match app.lesson() {
                Some(_) => task_announcement(app).unwrap_or_default(),
                None => announcement(app.document.last_change(), &previous, run),
            });
        }
    }
    said.borrow().clone()
}

/// The newest run that is not a gesture's preview, for parts that are slow to draw.
#[hook]
pub(super) fn use_settled(app: &App) -> Shared<Run> {
    let settled = use_mut_ref(|| app.shown().run().clone());
    if !app.document.is_previewing() {
        settled.replace(app.shown().run().clone());
    }
    settled.borrow().clone()
}

/// For how many milliseconds a drag must rest until the parts beside the drawing follow, and after how many
/// changes one of them does so without a rest.
const REST: u32 = 100;
const EVERY: usize = 60;

/// What the fields, the parts below the drawing and those right of it show.
pub(super) type Beside = [Shared<App>; 3];

/// What the parts beside the drawing show. Nobody can read what changes with every frame, and they take half of
/// a frame's time: so they follow a drag when it rests, and else now and then, never all of them in one frame.
#[hook]
pub(super) fn use_followed(app: &Shared<App>) -> Beside {
    let (last, draw_again) = (use_mut_ref(|| Followed::new(app)), use_force_update());
    let mut followed = last.borrow_mut();
    // A drawing that brings no new run is the one that was waited for.
    if app.document.is_dragging() && followed.newest != *app.shown() {
        followed.newest = app.shown().clone();
        followed.n_changes += 1;
        let (turn, rest) = (followed.n_changes / EVERY, followed.n_changes % EVERY);
        if rest == 0 {
            let n_parts = followed.parts.len();
            followed.parts[turn % n_parts] = app.clone();
        }
        let timer = Timeout::new(REST, move || draw_again.force_update());
        followed.timer = Some((timer, Pending::begin()));
    } else {
        *followed = Followed::new(app);
    }
    followed.parts.clone()
}

/// What the parts beside the drawing show, and what there is to show since.
struct Followed {
    parts: Beside,
    newest: Shared<Shown>,
    n_changes: usize,
    timer: Option<(Timeout, Pending)>,
}

impl Followed {
    fn new(app: &Shared<App>) -> Self {
        let newest = app.shown().clone();
        Self { parts: std::array::from_fn(|_| app.clone()), newest, n_changes: 0, timer: None }
    }
}

/// Handles the usual keys for undo and redo, except in text fields, which have their own undo. A field for
/// a number has none of its own: what it undid would be a new change.
#[hook]
pub(super) fn use_undo_keys(act: &Callback<Command>) {
    let act = act.clone();
    use_window_event("keydown", move |event: &KeyboardEvent| {
        let Some(command) = undo_key(event) else { return };
        event.prevent_default();
        // A focused field would keep showing the typed text.
        if let Some(field) = event.target_dyn_into::<HtmlInputElement>()
            && field.matches(NUMBER) == Ok(true)
        {
            let _ = field.blur();
        }
        act.emit(command);
    });
}

/// Fields for times.
const NUMBER: &str = "input[inputmode=decimal]";

fn undo_key(event: &KeyboardEvent) -> Option<Command> {
    if !(event.ctrl_key() || event.meta_key()) || event.alt_key() {
        return None;
    }
    let in_a_field = event
        .target()
        .and_then(|target| target.dyn_into::<Element>().ok())
        .is_some_and(|element| {
            element.matches("input[type=text],textarea") == Ok(true)
                && element.matches(NUMBER) != Ok(true)
        });
    if in_a_field {
        return None;
    }
    match (event.key().as_str(), event.shift_key()) {
        ("z" | "Z", false) => Some(Command::Undo),
        ("z" | "Z", true) | ("y" | "Y", false) => Some(Command::Redo),
        _ => None,
    }
}

/// Moves the focus to a card when it opens, so that Escape and Tab act on it, and to the text of the
/// scenario, which may open out of sight.
#[hook]
pub(super) fn use_card_focus(panels: &PanelState, edits_text: bool) {
    use_effect_with(edits_text, |edits_text| {
        let field = web::document().and_then(|it| it.get_element_by_id(TEXT_FIELD));
        if let Some(field) =
            field.and_then(|it| it.dyn_into::<HtmlElement>().ok()).filter(|_| *edits_text)
        {
            let _ = field.focus();
        }
    });
    // What opened the card gets the focus back when it closes.
    let opener = use_mut_ref(|| None::<HtmlElement>);
    use_effect_with((panels.help, panels.card), move |_| {
        let Some(page) = web::document() else { return };
        let mut opener = opener.borrow_mut();
        if let Some(button) = page.get_element_by_id(CLOSE) {
            let active = page.active_element().and_then(|it| it.dyn_into().ok());
            *opener = opener.take().or(active);
            let _ = button.dyn_into::<HtmlElement>().map(|it| it.focus());
        } else if let Some(opener) = opener.take() {
            let _ = opener.focus();
        }
    });
}

/// Whether a media query matches, kept up to date.
#[hook]
pub(super) fn use_media(query: &'static str) -> bool {
    let matches = use_state_eq(|| super::media(query));
    let setter = matches.setter();
    use_window_event("resize", move |_: &Event| setter.set(super::media(query)));
    *matches
}

/// The scenario as a download: file name and address.
#[hook]
pub(super) fn use_file(app: &App) -> (AttrValue, AttrValue) {
    let version = app.document.version().clone();
    (*use_memo(version, |version| {
        let name = version.file_name();
        let href = download(&version.text());
        (AttrValue::from(Rc::<str>::from(format!("{name}.json"))), AttrValue::from(href))
    }))
    .clone()
}
