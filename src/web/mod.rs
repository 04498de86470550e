//! Browser integration: the URL, saved drafts, the panic screen and hooks for tests.
//!
//! Any browser API may be unavailable. Storage, for example, throws in a sandboxed frame and is
//! then treated as empty.

mod dom;
mod panic;
pub(crate) mod session;
mod standalone;
pub(crate) mod storage;
pub(crate) mod url;

pub(crate) use dom::{
    active_element, capture_pointer, closest, document, find, find_all_in, find_by_id, find_in,
    focus, focus_closest, font_scale, has_shortcut_modifier, is_inside, leave_field, matches,
    ok_or_log, remove_attribute, scroll_down, scroll_to_top, select_field, set_attribute,
    set_style, window_height, window_width,
};
pub(crate) use panic::install_panic_hook;
pub(crate) use standalone::is_standalone;

use js_sys::{Function, Object, Promise, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Element, HtmlElement, Response, window};

/// Returns the element that the page is mounted in.
pub(crate) fn mount_point() -> Option<Element> {
    find_by_id("app")
}

/// Sets or removes a `data-*` attribute of the `<html>` element.
pub(crate) fn set_root_data(name: &str, value: Option<&str>) {
    let Some(root) = document().and_then(|document| document.document_element()) else { return };
    let name = format!("data-{name}");
    match value {
        Some(value) => set_attribute(&root, &name, value),
        None => remove_attribute(&root, &name),
    }
}

/// Returns a global that one of the page's scripts defines, or `undefined` if it has not loaded.
pub(crate) fn script_global(name: &str) -> JsValue {
    ok_or_log("read a global", Reflect::get(&js_sys::global(), &name.into())).unwrap_or_default()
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
    script_global("leaselineMayBlockDownloads").as_bool()
}

/// Encodes JSON as a `data:` URL, for a link that downloads it.
pub(crate) fn json_url(text: &str) -> String {
    format!("data:application/json,{}", js_sys::encode_uri_component(text))
}

/// Returns the value to which the visitor has dragged the placeholder's handle, if they have.
fn previewed_value() -> Option<i64> {
    find_by_id("first-paint")?.get_attribute("data-value")?.parse().ok()
}

/// Returns the width at which the first lesson's placeholder was laid out, if it is on the page.
pub(crate) fn placeholder_width() -> Option<u32> {
    find_by_id("first-paint")?.get_attribute("data-width")?.parse().ok()
}

/// Removes the prerendered placeholder and signals to tests that the page is ready.
pub(crate) fn mark_ready() {
    if let Some(placeholder) = find_by_id("first-paint") {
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

    let hooks = Object::new();
    let installed = Reflect::set(&hooks, &"idle".into(), &idle.into_js_value())
        .and_then(|_| Reflect::set(&window, &"leaseline".into(), &hooks));
    ok_or_log("install the idle hook", installed);
}

/// Waits for the next animation frame.
async fn next_frame() {
    let frame = Promise::new(&mut |resolve: Function, _reject: Function| {
        if let Some(window) = window() {
            ok_or_log("request a frame", window.request_animation_frame(&resolve));
        }
    });
    ok_or_log("wait for a frame", JsFuture::from(frame).await);
}

/// Downloads a text file of the site.
///
/// Returns `None` if that fails. The browser itself logs network errors and HTTP errors.
pub(crate) async fn fetch_text(url: &str) -> Option<String> {
    let request = window()?.fetch_with_str(url);
    let response: Response = JsFuture::from(request).await.ok()?.unchecked_into();
    if !response.ok() {
        return None;
    }
    let text = ok_or_log("read a response", response.text())?;
    JsFuture::from(text).await.ok()?.as_string()
}
