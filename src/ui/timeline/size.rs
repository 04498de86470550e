//! Measuring an element.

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
            let target = element.clone();
            let measure = move || {
                if let Ok(width @ 1..) = u32::try_from(element.client_width()) {
                    setter.set(width);
                }
            };
            measure();
            ResizeListener::new(&target, measure)
        });
        move || drop(listener)
    });
    *width
}

/// Calls a function whenever an element is resized, until dropped.
struct ResizeListener {
    observer: ResizeObserver,
    _callback: Closure<dyn Fn()>,
}

impl ResizeListener {
    fn new(element: &Element, callback: impl Fn() + 'static) -> Option<Self> {
        let callback = Closure::<dyn Fn()>::new(callback);
        let observer = ResizeObserver::new(callback.as_ref().unchecked_ref()).ok()?;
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
    let window = web_sys::window().and_then(|window| window.inner_width().ok()?.as_f64());
    match window.unwrap_or(1440.0) as u32 {
        width @ 641.. => width.min(1366) - 82,
        width => width,
    }
}
