//! Detects whether the page runs from a single HTML file (`www/standalone.js`).

use crate::web::{ok_or_log, script_global};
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

/// Returns a string property of the object that describes the file.
fn property(name: &str) -> Option<String> {
    // The first lesson is also rendered natively, where there is no JavaScript to call.
    if !cfg!(target_family = "wasm") {
        return None;
    }
    let file = script_global("leaselineFile");
    if !file.is_object() {
        return None;
    }
    ok_or_log("read the file's settings", Reflect::get(&file, &name.into()))?.as_string()
}
