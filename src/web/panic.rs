//! The screen that appears after a panic.

use crate::app::state::App;
use crate::web::{document, may_block_downloads, ok_or_log, session};
use gloo_events::{EventListener, EventListenerOptions};
use leaseline_engine::scenario;
use wasm_bindgen::JsValue;
use web_sys::{Document, Element};

/// Makes a panic show its message, with links to download the scenario, reload or start over.
pub(crate) fn install_panic_hook() {
    // Yew would overwrite a hook set with `std::panic::set_hook`.
    yew::set_custom_panic_hook(Box::new(|info| {
        let message = info.to_string();
        web_sys::console::error_1(&message.as_str().into());
        let app = session::close();
        if let Some(document) = document() {
            ok_or_log("show the error", show_failure(&document, &message, app.as_deref()));
        }
    }));
}

/// Builds the screen directly in the DOM, because Yew is unusable after a panic.
fn show_failure(document: &Document, message: &str, app: Option<&App>) -> Result<(), JsValue> {
    let card = FailureCard::new(document)?;
    card.add("h1", "Something went wrong")?;
    card.add("p", "This is a bug in Leaseline, not in your scenario. Nothing was sent anywhere.")?;
    card.add("pre", message)?;
    if let Some(app) = app {
        card.add_download(app)?;
    }
    card.add_reload()?;
    card.add_link("Start over", "?scenario=paused-holder")?;

    let body = document.body().ok_or("the document has no body")?;
    body.prepend_with_node_1(&card.root)
}

/// The card that reports a panic, while it is being built.
struct FailureCard<'a> {
    document: &'a Document,
    root: Element,
}

impl<'a> FailureCard<'a> {
    fn new(document: &'a Document) -> Result<Self, JsValue> {
        let root = document.create_element("section")?;
        root.set_class_name("failure card");
        root.set_attribute("role", "alert")?;
        Ok(Self { document, root })
    }

    /// Appends an element that contains `text`, and returns it.
    fn add(&self, tag: &str, text: &str) -> Result<Element, JsValue> {
        let element = self.document.create_element(tag)?;
        element.set_class_name("");
        element.set_text_content(Some(text));
        self.root.append_child(&element)?;
        Ok(element)
    }

    /// Appends a link that looks like a button, and returns it.
    fn add_link(&self, text: &str, href: &str) -> Result<Element, JsValue> {
        let link = self.add("a", text)?;
        link.set_class_name("button");
        link.set_attribute("href", href)?;
        Ok(link)
    }

    /// Appends the link that saves the scenario, and its JSON if the download may be blocked.
    fn add_download(&self, app: &App) -> Result<(), JsValue> {
        let json = format!("{:#}", scenario::print(&app.document.version().scenario));
        let href = format!("data:application/json,{}", js_sys::encode_uri_component(&json));
        self.add_link("Save the scenario", &href)?.set_attribute("download", "scenario.json")?;
        if may_block_downloads() == Some(true) {
            self.add("p", "If this frame blocks the download, copy the scenario from here:")?;
            self.add("pre", &json)?;
        }
        Ok(())
    }

    /// Appends the link that reloads the page.
    fn add_reload(&self) -> Result<(), JsValue> {
        let link = self.add_link("Reload the page", "")?;
        let location = self.document.location().ok_or("the document has no location")?;
        // Reload instead of following the link. Following it would drop the URL fragment and
        // navigate away from the history entry that holds the draft.
        let options = EventListenerOptions::enable_prevent_default();
        let listener = EventListener::new_with_options(&link, "click", options, move |event| {
            event.prevent_default();
            ok_or_log("reload the page", location.reload());
        });
        listener.forget();
        Ok(())
    }
}
