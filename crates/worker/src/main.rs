//! Connects a [`Worker`] to the browser. `www/explorer.js` starts this program in a web worker, or
//! on the page's thread where workers are not allowed.

use std::cell::RefCell;
use std::rc::Rc;

use js_sys::{Array, Date, Function, Reflect};
use leaseline_worker::{Worker, decode, encode};
use wasm_bindgen::prelude::*;

/// The time to work before yielding to the event loop, in milliseconds.
const SLICE_MS: f64 = 8.0;

/// Runs the worker in slices, so that new requests can arrive in between.
struct Scheduler {
    worker: Worker,
    /// Posting to this port schedules a call to `run_slice`, without a timer's minimum delay.
    wake_port: JsValue,
    /// Whether a call to `run_slice` is already on its way.
    is_scheduled: bool,
}

impl Scheduler {
    fn receive(&mut self, message: &str) {
        // A malformed message has no request ID to respond to, so it is ignored.
        if let Some(request) = decode(message) {
            self.worker.handle(request);
        }
        self.schedule();
    }

    /// Arranges a call to `run_slice`, if there is work to do.
    fn schedule(&mut self) {
        if !self.is_scheduled && self.worker.is_busy() {
            self.is_scheduled = true;
            post(&self.wake_port, JsValue::NULL);
        }
    }

    fn run_slice(&mut self) {
        self.is_scheduled = false;
        let deadline = Date::now() + SLICE_MS;
        while self.worker.is_busy() && Date::now() < deadline {
            self.worker.step(|response| post(&page_port(), encode(&response).into()));
        }
        self.schedule();
    }
}

fn main() {
    // `null` tells the page that the worker has crashed.
    std::panic::set_hook(Box::new(|_| post(&page_port(), JsValue::NULL)));

    // The worker wakes itself through this channel: it posts to `port1` and listens on `port2`.
    // Browsers and workers always provide `MessageChannel`.
    let channel = new_message_channel().unwrap_or_default();
    let scheduler = Rc::new(RefCell::new(Scheduler {
        worker: Worker::default(),
        wake_port: property(&channel, "port1"),
        is_scheduled: false,
    }));
    let receiver = Rc::clone(&scheduler);
    on_message(&property(&channel, "port2"), move |_| scheduler.borrow_mut().run_slice());
    on_message(&page_port(), move |message| receiver.borrow_mut().receive(&message));

    // An empty message tells the page that the worker is ready.
    post(&page_port(), "".into());
}

/// Evaluates `new MessageChannel()`.
fn new_message_channel() -> Result<JsValue, JsValue> {
    let constructor = property(&js_sys::global(), "MessageChannel").dyn_into::<Function>()?;
    Reflect::construct(&constructor, &Array::new())
}

/// Returns the endpoint for messages to and from the page. In a web worker, this is the global
/// scope. On the page's own thread, it is a port that the page provides.
fn page_port() -> JsValue {
    let global = JsValue::from(js_sys::global());
    let port = property(&global, "leaselinePort");
    if port.is_undefined() { global } else { port }
}

/// Returns `object[name]`, or `undefined` if that cannot be read.
fn property(object: &JsValue, name: &str) -> JsValue {
    Reflect::get(object, &name.into()).unwrap_or_default()
}

/// Evaluates `port.postMessage(message)`.
fn post(port: &JsValue, message: JsValue) {
    if let Ok(post_message) = property(port, "postMessage").dyn_into::<Function>() {
        // Posting is the only way to reach the page, so a failure cannot be reported.
        let _ = post_message.call1(port, &message);
    }
}

/// Calls `handler` with the text of each message that arrives at `port`.
fn on_message(port: &JsValue, handler: impl Fn(String) + 'static) {
    let listener = Closure::<dyn Fn(JsValue)>::new(move |event: JsValue| {
        handler(property(&event, "data").as_string().unwrap_or_default());
    });
    // This fails only if `port` is not an object.
    let _ = Reflect::set(port, &"onmessage".into(), &listener.into_js_value());
}
