//! Saves drafts so that they survive a reload, a crash, a closed tab, and Back or Forward.
//!
//! A *draft* is a snapshot of the open document and of the user's place on the page.
//!
//! Each history entry holds its own draft. Browsers rate-limit history updates, so edits first go
//! to a write-ahead log in `sessionStorage`, keyed by history entry. A draft in the log takes
//! precedence over the entry's draft, and is removed once the entry has been updated.
//! `localStorage` holds the latest draft from any tab, for the next visit.
//!
//! Both storage writes are synchronous, so saving never depends on a timer or an unload event.

use crate::app::command::Command;
use crate::app::document::draft::Draft;
use crate::app::document::id::DocumentId;
use crate::app::lesson::course_progress::CourseProgress;
use crate::app::share::options::FigureChoices;
use crate::app::state::saved::Storage as _;
use crate::app::state::{App, Navigation};
use crate::web::storage::SAVED_WORK;
use crate::web::storage::WebStorage::{Local, Session};
use crate::web::{is_standalone, url};
use gloo_timers::callback::Timeout;
use js_sys::Date;
use leaseline_draw::Shared;
use serde::{Deserialize, Serialize};
use std::cell::{Cell, RefCell};
use wasm_bindgen::JsValue;
use web_sys::window;

/// The `localStorage` key of the latest draft. `index.html` also reads it.
const LATEST_DRAFT_KEY: &str = "leaseline.draft.1";

/// The `localStorage` key of the progress in the course.
const PROGRESS_KEY: &str = "leaseline.progress.1";

/// The `localStorage` key of the latest draft that was not a lesson or the report's sample.
const PLAYGROUND_KEY: &str = "leaseline.playground.1";

/// The `localStorage` key of the figure's options in Share.
const FIGURE_KEY: &str = "leaseline.figure.3";

/// The minimum time between updates of a history entry. Safari allows 100 updates in 10 seconds.
const THROTTLE_MS: u32 = 200;

/// The state of a history entry, stored as a JSON string.
#[derive(Serialize, Deserialize)]
struct Entry {
    /// The entry's key in the log.
    key: String,
    draft: Draft,
}

/// A change that has not reached its history entry yet.
struct PendingUpdate {
    /// The entry's key in the log.
    key: String,
    app: Shared<App>,
}

/// What writing a history entry does to its URL.
#[derive(Clone, Copy)]
enum UrlChange {
    Keep,
    Update,
}

thread_local! {
    /// Whether the browser refused to store the user's document.
    static IS_UNSAVED: Cell<bool> = const { Cell::new(false) };
    /// The change that the next `flush` writes.
    static PENDING_UPDATE: RefCell<Option<PendingUpdate>> = const { RefCell::new(None) };
    /// The timer that holds back the next history update for `THROTTLE_MS`.
    static THROTTLE: RefCell<Option<Timeout>> = const { RefCell::new(None) };
    /// The most recently saved state.
    static LAST_SAVED: RefCell<Option<Shared<App>>> = const { RefCell::new(None) };
    /// Whether a panic has stopped all saving.
    static IS_CLOSED: Cell<bool> = const { Cell::new(false) };
}

/// Restores the state for this page load.
pub(crate) fn open() -> Shared<App> {
    DocumentId::start_at(random_number());
    let route = url::parse();
    let latest_key = if route.needs_document() { PLAYGROUND_KEY } else { LATEST_DRAFT_KEY };
    let latest = Local.read(&own_key(latest_key));
    let mut app = App::from_page_load(&route, entry_draft().as_ref(), latest.as_ref());
    app.last_playground = Local.read(&own_key(PLAYGROUND_KEY));
    if app.document.version().source.document.figure.is_none() {
        app.panels.layout.share.figure = Local.read(FIGURE_KEY).unwrap_or_default();
    }
    app.course.merge(stored_progress());
    if let Some(value) = super::previewed_value() {
        app.set_first_handle(value);
    }
    let app = Shared::new(app);
    LAST_SAVED.set(Some(app.clone()));

    // Merely opening a page does not overwrite the latest draft or rewrite an accurate URL.
    if !app.settings.is_embedded() {
        IS_UNSAVED.set(app.document.is_edited() && SAVED_WORK.is_at_risk(&app, Date::now()));
        let has_logged_draft = Session.read::<Draft>(&entry_key()).is_some();
        let is_url_stale = app.document.is_edited() || has_logged_draft;
        let url_change = if is_url_stale { UrlChange::Update } else { UrlChange::Keep };
        write_entry(&app, Navigation::Replace, url_change);
    }
    app
}

/// Returns the draft of the current history entry.
pub(crate) fn entry_draft() -> Option<Draft> {
    Session
        .read(&entry_key())
        .or_else(|| Some(entry()?.draft))
        // Earlier releases stored the bare draft.
        .or_else(|| serde_json::from_str(&history_state()?).ok())
}

/// Saves a change. Embedded pages store nothing.
pub(crate) fn save(app: &Shared<App>, navigation: Navigation) {
    if IS_CLOSED.get() {
        return;
    }
    LAST_SAVED.set(Some(app.clone()));
    if app.settings.is_embedded() {
        return;
    }

    let draft = app.draft();
    Local.write(&own_key(LATEST_DRAFT_KEY), &draft);
    IS_UNSAVED.set(SAVED_WORK.is_at_risk(app, Date::now()));
    if let Some(playground) = app.playground_draft() {
        Local.write(&own_key(PLAYGROUND_KEY), &playground);
    }

    // If the current entry has no draft, the browser has just created it for a link pasted into
    // the address bar. Fill in that entry instead of pushing another.
    if navigation == Navigation::Push && entry_draft().is_some_and(|current| current != draft) {
        // Bring the current entry up to date before leaving it.
        flush();
        let is_pushed = write_entry(app, Navigation::Push, UrlChange::Update);
        if is_pushed {
            return;
        }
    }
    update_current_entry(app, &draft);
}

/// Updates the list under Open. Call it before [`save`], because the document may get a new id.
pub(crate) fn save_work(before: &App, command: &Command, after: &mut App) {
    if !IS_CLOSED.get() {
        SAVED_WORK.record(before, command, after, Date::now());
    }
}

/// Logs `draft`, and writes it to the current history entry as soon as the throttle allows.
fn update_current_entry(app: &Shared<App>, draft: &Draft) {
    let key = entry_key();
    let is_logged = Session.write(&key, draft);
    PENDING_UPDATE.set(Some(PendingUpdate { key, app: app.clone() }));

    // The update can wait only if it is safe in the log and its entry already has a key.
    let can_wait = is_logged && entry().is_some();
    let is_throttled = THROTTLE.with_borrow(Option::is_some);
    if !can_wait || !is_throttled {
        flush();
    }
}

/// Saves the progress in the course, and keeps what other tabs have saved. Embedded pages store
/// nothing.
pub(crate) fn save_progress(app: &App) {
    if !app.settings.is_embedded() {
        let mut progress = app.course.clone();
        progress.merge(stored_progress());
        Local.write(PROGRESS_KEY, &progress);
    }
}

/// Returns `true` if the latest change could not be stored for the next visit.
pub(crate) fn is_unsaved() -> bool {
    IS_UNSAVED.get()
}

/// Stores the figure's options in Share, if the browser allows it.
pub(crate) fn save_figure_choices(choices: &FigureChoices) {
    Local.write(FIGURE_KEY, choices);
}

fn stored_progress() -> CourseProgress {
    Local.read(PROGRESS_KEY).unwrap_or_default()
}

/// Stops saving after a panic, and returns the last saved state.
///
/// Rolls back any edit in progress, because that edit probably caused the panic and would cause it
/// again on every reload.
pub(super) fn close() -> Option<Shared<App>> {
    IS_CLOSED.set(true);
    let app = LAST_SAVED.take()?;
    if app.document.is_previewing() && !app.settings.is_embedded() {
        PENDING_UPDATE.set(None);
        let draft = app.committed_draft();
        Local.write(&own_key(LATEST_DRAFT_KEY), &draft);
        Session.write(&entry_key(), &draft);
    }
    Some(app)
}

/// Returns `true` if the URL and the history entry are up to date.
pub(crate) fn is_flushed() -> bool {
    PENDING_UPDATE.with_borrow(Option::is_none)
}

/// Writes the pending update to its history entry.
fn flush() {
    THROTTLE.set(None);
    // If the user has left the entry, its draft stays in the log until they return.
    let Some(update) = PENDING_UPDATE.take().filter(|update| update.key == entry_key()) else {
        return;
    };

    let is_written = write_entry(&update.app, Navigation::Replace, UrlChange::Update);
    // Retry when rate-limited, but not in a sandbox that never accepts an update.
    if !is_written && entry().is_some() {
        PENDING_UPDATE.set(Some(update));
    }
    THROTTLE.set(Some(Timeout::new(THROTTLE_MS, flush)));
}

/// Adds or replaces a history entry. Returns `false` if the browser rejected it.
fn write_entry(app: &App, navigation: Navigation, url_change: UrlChange) -> bool {
    let Some(history) = window().and_then(|window| window.history().ok()) else { return false };

    // An entry keeps its key. A new entry, or one without a state yet, gets a random key.
    let old_key = entry_key();
    let key = match entry() {
        Some(entry) if navigation == Navigation::Replace => entry.key,
        _ => format!("leaseline.entry.{}", random_number()),
    };
    let Ok(json) = serde_json::to_string(&Entry { key, draft: app.draft() }) else {
        return false;
    };
    let state = JsValue::from_str(&json);
    let url = match url_change {
        UrlChange::Keep => None,
        UrlChange::Update => url::format(app),
    };

    // The result says too little: Chromium drops rate-limited updates without throwing. Reading the
    // state back detects every kind of rejection.
    let _ = match navigation {
        Navigation::Push => history.push_state_with_url(&state, "", url.as_deref()),
        Navigation::Replace => history.replace_state_with_url(&state, "", url.as_deref()),
    };
    let is_written = history_state() == Some(json);

    // The entry is now up to date, so its draft in the log is no longer needed.
    if is_written && navigation == Navigation::Replace {
        Session.remove(&old_key);
    }
    is_written
}

/// Returns a number that no other history entry or page load has.
fn random_number() -> u64 {
    // An `f64` holds every integer up to this limit exactly.
    (js_sys::Math::random() * 1e15) as u64
}

/// Returns the JSON in the current history entry, unless it has none or a sandbox hides it.
fn history_state() -> Option<String> {
    window()?.history().ok()?.state().ok()?.as_string()
}

/// Parses the state of the current history entry.
fn entry() -> Option<Entry> {
    serde_json::from_str(&history_state()?).ok()
}

/// Returns the log key of the current history entry. If the entry has no state yet, the key is
/// derived from its URL.
fn entry_key() -> String {
    entry().map_or_else(|| format!("leaseline.entry.{}", url::href()), |entry| entry.key)
}

/// Returns this page's key for a draft. Single files can share an origin, so each has its own.
fn own_key(key: &str) -> String {
    if is_standalone() { format!("{key} {}", url::base_url()) } else { key.to_owned() }
}
