//! The entry points of the WebAssembly module. One instance of the module runs the page, and
//! `www/explorer.js` starts another for the searches.

use leaseline_worker::{Worker, decode, encode};
use wasm_bindgen::prelude::*;

/// Does nothing, because it runs in every instance. The script that made the instance picks its role.
fn main() {}

/// Mounts the page.
#[wasm_bindgen(js_name = startPage)]
pub fn start_page() {
    leaseline_web::start();
}

/// A [`Worker`] whose requests and responses are strings.
#[wasm_bindgen]
pub struct Searches {
    worker: Worker,
}

#[wasm_bindgen]
impl Searches {
    /// Dedicates this instance of the module to searches.
    pub fn start() -> Self {
        std::panic::set_hook(Box::new(|info| web_sys::console::error_1(&info.to_string().into())));
        Self { worker: Worker::default() }
    }

    /// Accepts a request. A malformed one has no ID to respond to, so it is ignored.
    pub fn handle(&mut self, message: &str) {
        if let Some(request) = decode(message) {
            self.worker.handle(request);
        }
    }

    /// Returns whether [`Self::step`] has work to do.
    #[wasm_bindgen(js_name = isBusy)]
    pub fn is_busy(&self) -> bool {
        self.worker.is_busy()
    }

    /// Does a little work, and returns the responses that are now ready.
    pub fn step(&mut self) -> Vec<String> {
        let mut responses = Vec::new();
        self.worker.step(|response| responses.push(encode(&response)));
        responses
    }
}
