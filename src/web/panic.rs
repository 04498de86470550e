//! The screen that appears after a panic.

use crate::app::App;
use crate::web::{document, session};
use gloo_events::{EventListener, EventListenerOptions};
use leaseline::scenario;

/// Makes a panic show its message, with links to download the scenario, reload or start over.
pub(crate) fn install_panic_hook() {
    // Yew would overwrite a hook set with `std::panic::set_hook`.
    yew::set_custom_panic_hook(Box::new(|info| {
        let message = info.to_string();
        web_sys::console::error_1(&message.as_str().into());
        show_failure(&message, session::close().as_deref());
    }));
}

/// Builds the screen directly in the DOM, because Yew is unusable after a panic.
fn show_failure(message: &str, app: Option<&App>) -> Option<()> {
    let document = document()?;
    let element = |tag: &str, class: &str, text: &str| {
        let element = document.create_element(tag).ok()?;
        element.set_class_name(class);
        element.set_text_content(Some(text));
        Some(element)
    };
    let card = element("section", "failure card", "")?;
    card.set_attribute("role", "alert").ok()?;
    card.append_child(&*element("h1", "", "Something went wrong")?).ok()?;
    let explanation =
        "This is a bug in Leaseline, not in your scenario. Nothing was sent anywhere.";
    card.append_child(&*element("p", "", explanation)?).ok()?;
    card.append_child(&*element("pre", "", message)?).ok()?;
    let add_link = |text: &str, href: &str| {
        let link = element("a", "button", text)?;
        link.set_attribute("href", href).ok()?;
        card.append_child(&link).ok()?;
        Some(link)
    };
    if let Some(app) = app {
        let json = format!("{:#}", scenario::print(&app.document.version().scenario));
        let href = format!("data:application/json,{}", js_sys::encode_uri_component(&json));
        add_link("Save the scenario", &href)?.set_attribute("download", "scenario.json").ok()?;
        if super::may_block_downloads() == Some(true) {
            let advice = "If this frame blocks the download, copy the scenario from here:";
            card.append_child(&*element("p", "", advice)?).ok()?;
            card.append_child(&*element("pre", "", &json)?).ok()?;
        }
    }
    // Reload instead of following the link. Following it would drop the URL fragment and navigate
    // away from the history entry that holds the draft.
    let reload = add_link("Reload the page", "")?;
    let location = document.location()?;
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&reload, "click", options, move |event| {
        event.prevent_default();
        let _ = location.reload();
    })
    .forget();
    add_link("Start over", "?scenario=paused-holder")?;
    document.body()?.prepend_with_node_1(&card).ok()
}
