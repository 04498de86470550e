//! Measuring an element.

use crate::ui::window::use_window_event;
use crate::web;
use wasm_bindgen::prelude::*;
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

/// Returns an element's width in pixels, or an estimate before the first render.
#[hook]
pub(crate) fn use_width(node: &NodeRef) -> u32 {
    let width = use_state_eq(estimate_width);
    let node = node.clone();
    let setter = width.setter();
    use_effect_with((), move |()| {
        let listener = node.cast::<Element>().and_then(|element| {
            let measured = element.clone();
            let measure = move || {
                // A hidden element has a width of zero. Keep the previous width then.
                if let Ok(width @ 1..) = u32::try_from(measured.client_width()) {
                    setter.set(width);
                }
            };
            measure();
            ResizeListener::new(&element, measure)
        });
        move || drop(listener)
    });
    *width
}

/// Returns the height in pixels that the window leaves for the drawing in `node`, when the page is
/// scrolled to the top. Returns `None` before the first render.
#[hook]
pub(super) fn use_drawing_height(node: &NodeRef) -> Option<u32> {
    /// The border of the timeline's card, and the page's margin below it.
    const BOTTOM_PX: f64 = 10.0;

    let height = use_state_eq(|| None);
    let setter = height.setter();
    let node = node.clone();
    let available = move || {
        let top = |element: Element| element.get_bounding_client_rect().top();
        // During the first render, the placeholder is still above the app.
        let above = top(node.cast()?) - top(web::find("#app")?);
        Some((web::window_height()? - above - BOTTOM_PX) as u32)
    };
    let measure = Callback::from(move |()| setter.set(available()));
    let on_resize = measure.clone();
    use_window_event("resize", move |_: &Event| on_resize.emit(()));
    use_effect_with((), move |()| measure.emit(()));
    *height
}

/// If the reader's default font is large, returns the smaller width at which to lay out a drawing.
/// The class `is-scaled` then stretches it to `width`, along with its labels.
#[hook]
pub(crate) fn use_scaled_width(width: u32) -> Option<u32> {
    // Reading a style during a drag would cost a layout in each frame.
    let scale = *use_memo(width, |_| web::font_scale());
    let narrowest_phone = width.min(320);
    let scale = scale.filter(|scale| *scale > 1.0);
    scale.map(|scale| narrowest_phone.max((f64::from(width) / scale) as u32))
}

/// Returns the width at which the placeholder was laid out, until the window's width changes.
///
/// A drawing of any other width would move the handle, which the visitor may already be holding.
#[hook]
pub(super) fn use_placeholder_width() -> Option<u32> {
    let width = *use_state(web::placeholder_width);
    let first_window_width = *use_state(web::window_width);
    width.filter(|_| web::window_width() == first_window_width)
}

/// Calls a function whenever an element is resized, until dropped.
struct ResizeListener {
    observer: ResizeObserver,
    _callback: Closure<dyn Fn()>,
}

impl ResizeListener {
    fn new(element: &Element, callback: impl Fn() + 'static) -> Option<Self> {
        let callback = Closure::<dyn Fn()>::new(callback);
        let observer = ResizeObserver::new(callback.as_ref().unchecked_ref());
        let observer = web::ok_or_log("observe a size", observer)?;
        observer.observe(element);
        Some(Self { observer, _callback: callback })
    }
}

impl Drop for ResizeListener {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// Estimates the timeline's width from the window's width.
fn estimate_width() -> u32 {
    const FALLBACK_WINDOW_PX: f64 = 1440.0;
    /// The widest window that gets the phone layout, in which the timeline has no margins.
    const MAX_PHONE_PX: u32 = 640;
    /// The page's `max-width` in the style sheets.
    const MAX_PAGE_PX: u32 = 1366;
    const MARGINS_PX: u32 = 82;

    let window_width = web::window_width().unwrap_or(FALLBACK_WINDOW_PX) as u32;
    if window_width <= MAX_PHONE_PX {
        window_width
    } else {
        window_width.min(MAX_PAGE_PX) - MARGINS_PX
    }
}
