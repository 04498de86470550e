//! The page's one connection to the worker, which several components share.

use crate::web;
use js_sys::Function;
use leaseline_worker::{WorkerRequest, encode};
use std::cell::RefCell;
use std::rc::{Rc, Weak};
use wasm_bindgen::prelude::*;

/// A function that receives each of the worker's messages, or `None` if the worker has failed.
pub(crate) type Listener = dyn Fn(Option<&str>);

/// A handle that sends requests to the worker.
#[derive(Clone)]
pub(crate) struct Sender {
    post_message: Function,
}

impl Sender {
    pub(crate) fn send(&self, request: &WorkerRequest) {
        let message = JsValue::from(encode(request));
        web::ok_or_log("reach the worker", self.post_message.call1(&JsValue::NULL, &message));
    }
}

thread_local! {
    /// The handle to the worker, while it is running.
    static SENDER: RefCell<Option<Sender>> = const { RefCell::new(None) };
    static LISTENERS: RefCell<Vec<Weak<Listener>>> = const { RefCell::new(Vec::new()) };
}

/// Starts the worker unless it is running. `listener` stays subscribed until it is dropped.
///
/// Returns `None` if the worker cannot be started, which the caller must report to the user.
pub(crate) fn connect(listener: &Rc<Listener>) -> Option<Sender> {
    LISTENERS.with_borrow_mut(|listeners| {
        listeners.retain(|listener| listener.strong_count() > 0);
        listeners.push(Rc::downgrade(listener));
    });
    let sender = SENDER.take().or_else(start);
    SENDER.set(sender.clone());
    sender
}

/// Starts the worker through `www/explorer.js`. Returns `None` if that script is missing or fails.
fn start() -> Option<Sender> {
    let start_worker: Function = web::script_global("leaselineExplorer").dyn_into().ok()?;
    let on_message = Closure::<dyn Fn(Option<String>)>::new(broadcast).into_js_value();
    let started = start_worker.call2(&JsValue::NULL, &on_message, &wasm_bindgen::module());
    let post_message = web::ok_or_log("start the worker", started)?.dyn_into().ok()?;
    Some(Sender { post_message })
}

/// Passes a message, or `None` for a failure, to every listener.
fn broadcast(message: Option<String>) {
    if message.is_none() {
        // Make the next `connect` start a new worker.
        SENDER.set(None);
    }
    // Iterate over a copy, so that the list is not borrowed if a listener calls `connect`.
    let listeners = LISTENERS.with_borrow(Vec::clone);
    for listener in listeners.iter().filter_map(Weak::upgrade) {
        listener(message.as_deref());
    }
}
