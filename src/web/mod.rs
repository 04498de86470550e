//! What needs the browser outside the page's components: address, storage, colors, and the signals
//! that tests wait for.
//!
//! Anything here may be unavailable; storage, for example, fails in a sandboxed frame. Then it counts
//! as empty.

mod address;

pub use address::{home, is_settled};

use crate::app::{Address, Arrival, BrowserRequest, Theme};
use gloo_events::EventListener;
use js_sys::{Function, Object, Promise, Reflect};
use leaseline::scenario::{self, Scenario};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use web_sys::{Document, HtmlElement, Location, Storage, UrlSearchParams, Window};

/// The key of the draft in the browser's storage. The first script of `index.html` reads it, too.
const DRAFT: &str = "leaseline.draft.1";

thread_local! {
    /// The scenario on display, so that it can be saved if the page crashes.
    static SHOWN: RefCell<Option<Rc<Scenario>>> = const { RefCell::new(None) };
}

fn window() -> Option<Window> {
    web_sys::window()
}

fn document() -> Option<Document> {
    window()?.document()
}

fn root() -> Option<HtmlElement> {
    document()?.document_element()?.dyn_into().ok()
}

/// Carries out a request of the page.
pub fn handle(request: BrowserRequest) {
    match request {
        BrowserRequest::Drawn => show_ready(),
        BrowserRequest::Theme(theme) => set_theme(theme),
        BrowserRequest::Changed(app, arrival) => {
            SHOWN.set(Some(app.version().scenario.clone()));
            if app.settings().embedded() {
                return;
            }
            let draft = app.draft();
            // Only opening a link must not overwrite the draft of the last visit.
            if arrival != Arrival::First {
                keep_draft(&draft);
            }
            let is_as_asked = arrival == Arrival::First && !app.edited();
            let url = if is_as_asked { None } else { address::url(&app) };
            address::follow(url, draft, arrival == Arrival::Chosen);
        }
    }
}

/// Reads the address.
pub fn address() -> Address {
    let location = window().map(|window| window.location());
    let part = |of: fn(&Location) -> Result<String, JsValue>| {
        location.as_ref().and_then(|location| of(location).ok()).unwrap_or_default()
    };
    let read = UrlSearchParams::new_with_str(&part(Location::search))
        .map_or_else(|_| Address::default(), |query| Address::read(|name| query.get(name)));
    let link = Some(part(Location::hash)).filter(|link| link.len() > 1);
    Address { link, ..read }
}

/// Makes a pending change of the address when the page is left.
pub fn write_address_on_leaving() {
    if let Some(window) = window() {
        EventListener::new(&window, "pagehide", |_| address::write()).forget();
    }
}

/// Sets the colors. Without the attribute, the style sheet follows the system.
fn set_theme(theme: Theme) {
    let Some(data) = root().map(|root| root.dataset()) else { return };
    match theme {
        Theme::Auto => data.delete("theme"),
        theme => {
            let _ = data.set("theme", theme.word());
        }
    }
}

/// Removes the placeholder that was shown until the page could draw, and tells tests that it is
/// drawn.
fn show_ready() {
    if let Some(first) = document().and_then(|document| document.get_element_by_id("first-paint")) {
        first.remove();
    }
    if let Some(root) = root() {
        let _ = root.dataset().set("leaseline", "ready");
    }
}

fn storage() -> Option<Storage> {
    window()?.local_storage().ok().flatten()
}

/// The draft of this tab, if it is opened again, or else that of the last visit: another tab may have
/// changed that since.
pub fn kept_draft() -> Option<String> {
    address::kept().or_else(|| storage()?.get_item(DRAFT).ok().flatten())
}

/// Stores a draft.
fn keep_draft(draft: &str) {
    if let Some(storage) = storage() {
        let _ = storage.set_item(DRAFT, draft);
    }
}

/// Installs `window.leaseline.idle()` for tests. Its promise resolves when nothing is pending.
pub fn install_idle(is_idle: fn() -> bool) {
    let Some(window) = window() else { return };
    let idle = Closure::<dyn Fn() -> Promise>::new(move || {
        wasm_bindgen_futures::future_to_promise(async move {
            // One frame to draw the last change, and one until it is on the screen.
            let mut quiet = 0;
            while quiet < 2 {
                next_frame().await;
                quiet = if is_idle() { quiet + 1 } else { 0 };
            }
            Ok(JsValue::UNDEFINED)
        })
    });
    let object = Object::new();
    let _ = Reflect::set(&object, &"idle".into(), &idle.into_js_value());
    let _ = Reflect::set(&window, &"leaseline".into(), &object);
}

async fn next_frame() {
    let frame = Promise::new(&mut |resolve: Function, _: Function| {
        if let Some(window) = window() {
            let _ = window.request_animation_frame(&resolve);
        }
    });
    let _ = wasm_bindgen_futures::JsFuture::from(frame).await;
}

/// If the program panics, shows a message with links to save the scenario and to start again. Only
/// links, because no code of the page can be relied on any more.
pub fn catch_failures() {
    // Set through Yew, which would replace the standard library's hook by its own.
    yew::set_custom_panic_hook(Box::new(|failure| {
        let what = failure.to_string();
        web_sys::console::error_1(&what.as_str().into());
        // If even this message cannot be shown, nothing else can be done.
        let _ = show_failure(&what);
    }));
}

fn show_failure(what: &str) -> Option<()> {
    let document = document()?;
    let element = |tag: &str, class: &str, text: &str| {
        let element = document.create_element(tag).ok()?;
        element.set_class_name(class);
        element.set_text_content(Some(text));
        Some(element)
    };
    let card = element("section", "failure card", "")?;
    card.set_attribute("role", "alert").ok()?;
    card.append_child(&*element("h1", "", "Something in this page broke")?).ok()?;
    let sorry = "This is a fault of Leaseline, not of your scenario. Nothing was sent anywhere.";
    card.append_child(&*element("p", "", sorry)?).ok()?;
    card.append_child(&*element("pre", "", what)?).ok()?;
    if let Some(file) = SHOWN.with(|shown| shown.try_borrow().ok()?.as_deref().map(as_file)) {
        let save = element("a", "button", "Save the scenario")?;
        save.set_attribute("href", &file).ok()?;
        save.set_attribute("download", "scenario.json").ok()?;
        card.append_child(&save).ok()?;
    }
    for (href, text) in [("", "Load the page again"), ("?scenario=paused-holder", "Begin afresh")] {
        let link = element("a", "button", text)?;
        link.set_attribute("href", href).ok()?;
        card.append_child(&link).ok()?;
    }
    document.body()?.prepend_with_node_1(&card).ok()?;
    Some(())
}

/// A data address from which the scenario can be saved.
fn as_file(scenario: &Scenario) -> String {
    let text = format!("{:#}", scenario::print(scenario));
    format!("data:application/json,{}", js_sys::encode_uri_component(&text))
}

/// The element that the page is mounted in.
pub fn mount() -> Option<web_sys::Element> {
    document()?.get_element_by_id("app")
}
