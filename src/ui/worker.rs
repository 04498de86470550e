//! The page's one connection to the worker, which several components share.

use js_sys::{Function, Reflect};
use std::cell::RefCell;
use std::rc::{Rc, Weak};
use wasm_bindgen::prelude::*;

/// A function that receives each of the worker's messages, or `None` if the worker has failed.
pub(crate) type Listener = dyn Fn(Option<&str>);

thread_local! {
    static POST: RefCell<Option<Function>> = const { RefCell::new(None) };
    static LISTENERS: RefCell<Vec<Weak<Listener>>> = const { RefCell::new(Vec::new()) };
}

/// Starts the worker through `www/explorer.js` unless it is running, and returns the function that
/// sends it messages. `listener` stays subscribed until it is dropped.
pub(crate) fn connect(listener: &Rc<Listener>) -> Option<Function> {
    LISTENERS.with_borrow_mut(|listeners| {
        listeners.retain(|listener| listener.strong_count() > 0);
        listeners.push(Rc::downgrade(listener));
    });
    let post = POST.take().or_else(start);
    POST.set(post.clone());
    post
}

fn start() -> Option<Function> {
    let on_message = Closure::<dyn Fn(Option<String>)>::new(|text: Option<String>| {
        if text.is_none() {
            POST.set(None);
        }
        for listener in LISTENERS.with_borrow(Vec::clone).iter().filter_map(Weak::upgrade) {
            listener(text.as_deref());
        }
    });
    let start = Reflect::get(&js_sys::global(), &"leaselineExplorer".into()).ok()?;
    let post =
        start.dyn_into::<Function>().ok()?.call1(&JsValue::NULL, &on_message.into_js_value());
    post.ok()?.dyn_into().ok()
}
