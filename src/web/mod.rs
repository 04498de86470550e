//! Browser integration: the URL, saved drafts, the panic screen and hooks for tests.
//!
//! Any browser API may be unavailable. Storage, for example, throws in a sandboxed frame and is
//! then treated as empty.

mod panic;
pub(crate) mod session;
mod standalone;
pub(crate) mod url;

pub(crate) use panic::install_panic_hook;
pub(crate) use standalone::is_standalone;

use js_sys::{Function, Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Document, Element, FocusOptions, HtmlElement, HtmlInputElement, Response, window};

/// Returns the DOM document.
pub(crate) fn document() -> Option<Document> {
    window()?.document()
}

/// Returns the element that the page is mounted in.
pub(crate) fn mount_point() -> Option<Element> {
    document()?.get_element_by_id("app")
}

/// Sets or removes a `data-*` attribute of the `<html>` element.
pub(crate) fn set_root_data(name: &str, value: Option<&str>) {
    let Some(root) = document().and_then(|document| document.document_element()) else { return };
    let name = format!("data-{name}");
    let _ = match value {
        Some(value) => root.set_attribute(&name, value),
        None => root.remove_attribute(&name),
    };
}

/// The title and language of the page.
#[derive(PartialEq)]
pub(crate) struct PageLabel {
    pub title: String,
    /// A BCP 47 language tag.
    pub lang: String,
}

/// Sets the title and language of the page, and returns the previous ones.
pub(crate) fn replace_page_label(label: &PageLabel) -> Option<PageLabel> {
    let document = document()?;
    let root: HtmlElement = document.document_element()?.unchecked_into();
    let previous = PageLabel { title: document.title(), lang: root.lang() };
    document.set_title(&label.title);
    root.set_lang(&label.lang);
    Some(previous)
}

/// Returns whether a sandbox may discard downloads, which it does without telling the page. Returns
/// `None` if `www/export.js`, which makes this decision and saves most files, has not loaded.
pub(crate) fn may_block_downloads() -> Option<bool> {
    Reflect::get(&js_sys::global(), &"leaselineMayBlockDownloads".into()).ok()?.as_bool()
}

/// Removes the prerendered placeholder and signals to tests that the page is ready.
pub(crate) fn mark_ready() {
    if let Some(placeholder) = document().and_then(|page| page.get_element_by_id("first-paint")) {
        placeholder.remove();
    }
    set_root_data("leaseline", Some("ready"));
}

/// Installs `window.leaseline.idle()` for tests. Its promise resolves when nothing is pending.
pub(crate) fn install_idle_hook(is_idle: fn() -> bool) {
    let Some(window) = window() else { return };
    let idle = Closure::<dyn Fn() -> Promise>::new(move || {
        wasm_bindgen_futures::future_to_promise(async move {
            // Wait two idle frames: one to render the last change, and one to paint it.
            let mut idle_frames = 0;
            while idle_frames < 2 {
                next_frame().await;
                idle_frames = if is_idle() { idle_frames + 1 } else { 0 };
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
    let _ = JsFuture::from(frame).await;
}

/// Scrolls to the top of the page.
pub(crate) fn scroll_to_top() {
    if let Some(window) = web_sys::window() {
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
}

/// Takes the focus out of a text field, which makes the field apply what was typed.
pub(crate) fn leave_field() {
    let active = document().and_then(|document| document.active_element());
    if let Some(field) = active.and_then(|element| element.dyn_into::<HtmlInputElement>().ok()) {
        let _ = field.blur();
    }
}

/// Focuses `element` or its closest focusable ancestor, without scrolling.
pub(crate) fn focus_closest(element: &Element) {
    let Ok(Some(focusable)) = element.closest("a, button, input, select, [tabindex]") else {
        return;
    };
    let options = FocusOptions::new();
    options.set_prevent_scroll(true);
    // SVG elements are not `HtmlElement`s, but they have the same `focus` method.
    let _ = focusable.unchecked_into::<HtmlElement>().focus_with_options(&options);
}

/// Focuses an element and scrolls it into view.
pub(crate) fn focus(element: &Element) {
    let _ = element.unchecked_ref::<HtmlElement>().focus();
}

/// Returns the first element that matches a CSS selector.
pub(crate) fn find(selector: &str) -> Option<Element> {
    document()?.query_selector(selector).ok()?
}

/// Downloads a text file of the site. Returns `None` if that fails.
pub(crate) async fn fetch_text(url: &str) -> Option<String> {
    let response: Response =
        JsFuture::from(window()?.fetch_with_str(url)).await.ok()?.unchecked_into();
    JsFuture::from(response.text().ok().filter(|_| response.ok())?).await.ok()?.as_string()
}
