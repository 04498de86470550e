//! The program that tries other schedules for the page. It has a thread of its own, or shares the page's
//! where the browser allows no worker. `www/explorer.js` starts it and carries the messages.

use js_sys::{Array, Date, Function, Reflect};
use leaseline_web::app::Explorer;
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

/// How long it may work before it looks for new questions, in milliseconds.
const SLICE: f64 = 8.0;
/// How often it says what is known, in milliseconds, if nothing important was found out in between.
const REPORT: f64 = 150.0;
/// How many records it tries between two looks at the clock: less than a millisecond's work.
const RECORDS: u64 = 5_000;

/// The program between two slices.
struct Program {
    explorer: Explorer,
    /// Where questions come from and answers go.
    port: JsValue,
    /// A message to this port begins the next slice. Unlike a timer it has no least wait, and what the page
    /// has sent by then comes first.
    next: JsValue,
    reported: f64,
    /// What it said last about the design.
    said: String,
    /// Whether the next slice was ordered.
    is_due: bool,
}

fn main() {
    // No code of it runs any more then, in whichever thread.
    std::panic::set_hook(Box::new(|_| post(&port(), JsValue::NULL)));
    let channel = property(&js_sys::global(), "MessageChannel").dyn_into::<Function>();
    let channel = channel.and_then(|channel| Reflect::construct(&channel, &Array::new()));
    let channel = channel.unwrap_or_default();
    let program = Rc::new(RefCell::new(Program {
        explorer: Explorer::default(),
        port: port(),
        next: property(&channel, "port1"),
        reported: 0.0,
        said: String::new(),
        is_due: false,
    }));
    let worker = program.clone();
    on_message(&property(&channel, "port2"), move |_| worker.borrow_mut().work());
    on_message(&port(), move |question| program.borrow_mut().ask(&question));
    // Says that it listens.
    post(&port(), "".into());
}

/// Where questions come from and answers go: a worker's messages are its own; in the page's thread, the
/// page has left a port.
fn port() -> JsValue {
    let global = JsValue::from(js_sys::global());
    let left = property(&global, "leaselinePort");
    if left.is_undefined() { global } else { left }
}

fn property(of: &JsValue, name: &str) -> JsValue {
    Reflect::get(of, &name.into()).unwrap_or_default()
}

fn post(port: &JsValue, message: JsValue) {
    if let Ok(post) = property(port, "postMessage").dyn_into::<Function>() {
        let _ = post.call1(port, &message);
    }
}

fn on_message(port: &JsValue, hear: impl Fn(String) + 'static) {
    let hear = Closure::<dyn Fn(JsValue)>::new(move |event: JsValue| {
        hear(property(&event, "data").as_string().unwrap_or_default());
    });
    let _ = Reflect::set(port, &"onmessage".into(), &hear.into_js_value());
}

impl Program {
    fn ask(&mut self, question: &str) {
        self.explorer.ask(question);
        self.order();
    }

    /// Orders the next slice if there is something to do.
    fn order(&mut self) {
        if !self.is_due && self.explorer.is_busy() {
            self.is_due = true;
            post(&self.next, JsValue::NULL);
        }
    }

    /// Works for a slice.
    fn work(&mut self) {
        self.is_due = false;
        let began = Date::now();
        let mut goes_on = true;
        while goes_on && Date::now() - began < SLICE {
            goes_on = self.explorer.step(RECORDS);
            if self.explorer.has_news() || goes_on && Date::now() - self.reported > REPORT {
                self.report();
            }
            // After the first answer about the design, which takes less time and is awaited more.
            if let Some(map) = self.explorer.map() {
                post(&self.port, map.into());
            }
        }
        self.order();
    }

    fn report(&mut self) {
        self.reported = Date::now();
        let known = self.explorer.design().unwrap_or_default();
        // The page would be drawn again for nothing.
        if known != self.said {
            post(&self.port, known.as_str().into());
            self.said = known;
        }
    }
}
