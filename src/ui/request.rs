//! Sends the worker a request about input that may still be changing.

use crate::ui::worker::{self, Listener};
use gloo_timers::callback::Timeout;
use leaseline_worker::{RequestId, WorkerRequest, WorkerResponse, decode};
use std::cell::Cell;
use std::rc::Rc;
use yew::prelude::*;

/// The pause in typing after which a request is sent, in milliseconds.
const DEBOUNCE_MS: u32 = 250;

thread_local! {
    static NEXT_ID: Cell<RequestId> = const { Cell::new(0) };
}

/// The state of a request.
pub(super) enum Reply {
    Waiting,
    Failed,
    Ready(WorkerResponse),
}

/// A reply, and the request that it belongs to.
struct Received {
    id: RequestId,
    reply: Rc<Reply>,
}

/// Returns the reply to the request for `input`. A reply for an earlier input is never returned.
#[hook]
pub(super) fn use_reply<T>(input: T, request: fn(RequestId, T) -> WorkerRequest) -> Rc<Reply>
where
    T: Clone + PartialEq + 'static,
{
    // Each new input gets a new id.
    let id = *use_memo(input.clone(), |_| NEXT_ID.replace(NEXT_ID.get() + 1));
    let latest = use_state(|| None::<Received>);
    let setter = latest.setter();
    use_effect_with(id, move |_| {
        let listener: Rc<Listener> = Rc::new(move |message| {
            if let Some(reply) = reply_to(id, message) {
                setter.set(Some(Received { id, reply: Rc::new(reply) }));
            }
        });
        // The worker holds its listeners weakly, so keep this one alive until the input changes.
        let subscription = listener.clone();
        let timer = Timeout::new(DEBOUNCE_MS, move || match worker::connect(&listener) {
            Some(sender) => sender.send(&request(id, input)),
            // The worker cannot be started, which counts as a failure of the worker.
            None => listener(None),
        });
        move || drop((timer, subscription))
    });

    match &*latest {
        Some(received) if received.id == id => received.reply.clone(),
        _ => Rc::new(Reply::Waiting),
    }
}

/// Interprets a message of the worker. Returns `None` if it is not about the request `id`.
///
/// `message` is `None` if the worker has failed.
fn reply_to(id: RequestId, message: Option<&str>) -> Option<Reply> {
    let Some(message) = message else { return Some(Reply::Failed) };
    let response = decode(message)?;
    let answered_id = match &response {
        WorkerResponse::Problems(id, _)
        | WorkerResponse::Grades(id, _)
        | WorkerResponse::Schedule(id, _) => *id,
        // The other responses are for `use_explorer`, which shares the worker.
        _ => return None,
    };
    (answered_id == id).then_some(Reply::Ready(response))
}
