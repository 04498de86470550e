//! Shorthands for DOM calls.
//!
//! Most of these calls throw only because of a bug, such as an invalid selector. The page can go
//! on without them, so their errors are logged to the console instead of returned.

use wasm_bindgen::prelude::*;
use web_sys::{
    Document, Element, FocusOptions, HtmlElement, HtmlInputElement, KeyboardEvent, PointerEvent,
    console, window,
};

/// Returns the value of a browser call that is not expected to fail, or logs its error.
///
/// `action` completes the sentence "Leaseline could not …".
pub(crate) fn ok_or_log<T>(action: &str, result: Result<T, JsValue>) -> Option<T> {
    result.inspect_err(|error| log_error(action, error)).ok()
}

fn log_error(action: &str, error: &JsValue) {
    console::error_2(&format!("Leaseline could not {action}:").into(), error);
}

/// Returns the DOM document.
pub(crate) fn document() -> Option<Document> {
    window()?.document()
}

/// Returns the width of the window in pixels.
pub(crate) fn window_width() -> Option<f64> {
    ok_or_log("measure the window", window()?.inner_width())?.as_f64()
}

/// Returns the reader's default font size as a multiple of the usual 16 px.
pub(crate) fn font_scale() -> Option<f64> {
    let style = window()?.get_computed_style(&document()?.document_element()?).ok()??;
    let size = style.get_property_value("font-size").ok()?;
    Some(js_sys::parse_float(&size) / 16.0)
}

/// Returns the height of the window in pixels.
pub(crate) fn window_height() -> Option<f64> {
    ok_or_log("measure the window", window()?.inner_height())?.as_f64()
}

/// Scrolls to the top of the page.
pub(crate) fn scroll_to_top() {
    if let Some(window) = window() {
        window.scroll_to_with_x_and_y(0.0, 0.0);
    }
}

/// Scrolls the page down by a number of CSS pixels.
pub(crate) fn scroll_down(pixels: f64) {
    if let Some(window) = web_sys::window() {
        window.scroll_by_with_x_and_y(0.0, pixels);
    }
}

/// Returns the element with this id.
pub(crate) fn find_by_id(id: &str) -> Option<Element> {
    document()?.get_element_by_id(id)
}

/// Returns the first element that matches a CSS selector.
pub(crate) fn find(selector: &str) -> Option<Element> {
    ok_or_log("apply a selector", document()?.query_selector(selector)).flatten()
}

/// Returns the first descendant of `root` that matches a CSS selector.
pub(crate) fn find_in(root: &Element, selector: &str) -> Option<Element> {
    ok_or_log("apply a selector", root.query_selector(selector)).flatten()
}

/// Returns the descendants of `root` that match a CSS selector, in document order.
pub(crate) fn find_all_in(root: &Element, selector: &str) -> Vec<Element> {
    let Some(nodes) = ok_or_log("apply a selector", root.query_selector_all(selector)) else {
        return Vec::new();
    };
    (0..nodes.length()).filter_map(|index| nodes.item(index)?.dyn_into().ok()).collect()
}

/// Returns `element` or its closest ancestor that matches a CSS selector.
pub(crate) fn closest(element: &Element, selector: &str) -> Option<Element> {
    ok_or_log("apply a selector", element.closest(selector)).flatten()
}

/// Returns whether `element` or one of its ancestors matches a CSS selector.
pub(crate) fn is_inside(element: &Element, selector: &str) -> bool {
    closest(element, selector).is_some()
}

/// Returns whether `element` itself matches a CSS selector.
pub(crate) fn matches(element: &Element, selector: &str) -> bool {
    ok_or_log("apply a selector", element.matches(selector)).unwrap_or(false)
}

/// Sets an attribute without going through Yew.
pub(crate) fn set_attribute(element: &Element, name: &str, value: &str) {
    ok_or_log("set an attribute", element.set_attribute(name, value));
}

/// Removes an attribute without going through Yew.
pub(crate) fn remove_attribute(element: &Element, name: &str) {
    ok_or_log("remove an attribute", element.remove_attribute(name));
}

/// Sets a CSS property. The content security policy forbids `style` attributes, but allows this.
pub(crate) fn set_style(element: &HtmlElement, property: &str, value: &str) {
    ok_or_log("set a style", element.style().set_property(property, value));
}

/// Returns the element that has the focus. That is the body if no control has it.
pub(crate) fn active_element() -> Option<Element> {
    document()?.active_element()
}

/// Focuses an element and scrolls it into view.
pub(crate) fn focus(element: &Element) {
    // SVG elements are not `HtmlElement`s, but they have the same `focus` method.
    ok_or_log("move the focus", element.unchecked_ref::<HtmlElement>().focus());
}

/// Focuses `element` or its closest focusable ancestor, without scrolling.
pub(crate) fn focus_closest(element: &Element) {
    let Some(focusable) = closest(element, "a, button, input, select, [tabindex]") else { return };
    let options = FocusOptions::new();
    options.set_prevent_scroll(true);
    // As in `focus`, the cast also works for SVG elements.
    let focusable = focusable.unchecked_into::<HtmlElement>();
    ok_or_log("move the focus", focusable.focus_with_options(&options));
}

/// Focuses the text field that matches `selector`, if there is one, and selects its text.
pub(crate) fn select_field(selector: &str) {
    if let Some(field) = find(selector).and_then(|it| it.dyn_into::<HtmlInputElement>().ok()) {
        focus(&field);
        field.select();
    }
}

/// Takes the focus out of a text field, which makes the field apply what was typed.
pub(crate) fn leave_field() {
    if let Some(active) = active_element()
        && let Some(field) = active.dyn_ref::<HtmlInputElement>()
    {
        ok_or_log("leave a field", field.blur());
    }
}

/// Sends a pointer's later events to `element`. Returns whether that succeeded.
pub(crate) fn capture_pointer(element: &Element, event: &PointerEvent) -> bool {
    // The browser refuses if the pointer is no longer active, which is not a bug.
    element.set_pointer_capture(event.pointer_id()).is_ok()
}

/// Returns whether Ctrl, Meta or Alt is held, which makes a key a browser or system shortcut.
pub(crate) fn has_shortcut_modifier(event: &KeyboardEvent) -> bool {
    event.ctrl_key() || event.meta_key() || event.alt_key()
}
