//! Sends the worker a request about input that may still be changing.

use crate::ui::worker::{self, Listener};
use gloo_timers::callback::Timeout;
use leaseline_worker::{RequestId, WorkerRequest, WorkerResponse, decode, encode};
use std::cell::Cell;
use std::rc::Rc;
use wasm_bindgen::JsValue;
use yew::prelude::*;

/// The pause in typing after which a request is sent, in milliseconds.
const DEBOUNCE_MS: u32 = 250;

thread_local! {
    static LAST_ID: Cell<RequestId> = const { Cell::new(0) };
}

/// The state of a request.
pub(super) enum Reply {
    Waiting,
    Failed,
    Ready(WorkerResponse),
}

/// Returns the reply to the request for `input`. A reply for an earlier input is never returned.
#[hook]
pub(super) fn use_reply<T>(input: T, request: fn(RequestId, T) -> WorkerRequest) -> Rc<Reply>
where
    T: Clone + PartialEq + 'static,
{
    let id = *use_memo(input.clone(), |_| LAST_ID.replace(LAST_ID.get() + 1));
    let latest = use_state(|| None::<(RequestId, Rc<Reply>)>);
    let setter = latest.setter();
    use_effect_with(id, move |_| {
        let listener: Rc<Listener> = Rc::new(move |text| {
            let reply = match text.map(decode) {
                None => Reply::Failed,
                Some(Some(
                    response @ (WorkerResponse::Problems(to, _)
                    | WorkerResponse::Grades(to, _)
                    | WorkerResponse::TtlSeries(to, _)
                    | WorkerResponse::Schedule(to, _)),
                )) if to == id => Reply::Ready(response),
                Some(_) => return,
            };
            setter.set(Some((id, Rc::new(reply))));
        });
        let subscription = listener.clone();
        let timer = Timeout::new(DEBOUNCE_MS, move || match worker::connect(&listener) {
            Some(post) => drop(post.call1(&JsValue::NULL, &encode(&request(id, input)).into())),
            None => listener(None),
        });
        move || drop((timer, subscription))
    });
    match &*latest {
        Some((to, reply)) if *to == id => reply.clone(),
        _ => Rc::new(Reply::Waiting),
    }
}
