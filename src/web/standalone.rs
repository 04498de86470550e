//! Detects whether the page runs from a single HTML file (`www/standalone.js`).

use js_sys::Reflect;

/// Returns `true` if the page runs from a single file, so that no other page of the site exists.
pub(crate) fn is_standalone() -> bool {
    query().is_some()
}

/// Returns the URL parameters that the file was saved with.
pub(super) fn query() -> Option<String> {
    property("query")
}

/// Returns the JSON of the scenario or lesson that the file was saved with.
pub(super) fn scenario() -> Option<String> {
    property("scenario").filter(|json| !json.is_empty())
}

fn property(name: &str) -> Option<String> {
    // The first lesson is also rendered natively, where there is no JavaScript to call.
    let global = cfg!(target_family = "wasm").then(js_sys::global)?;
    let file =
        Reflect::get(&global, &"leaselineFile".into()).ok().filter(|file| file.is_object())?;
    Reflect::get(&file, &name.into()).ok()?.as_string()
}
