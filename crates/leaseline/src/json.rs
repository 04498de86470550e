//! Writes values in the scenario format.

use std::time::Duration;

use json_patch::jsonptr::Pointer;
use serde_json::Value;

/// Formats a duration exactly, so that the parser decides whether it is allowed.
pub(crate) fn time(duration: Duration) -> String {
    let exact = format!("{}.{:09}", duration.as_secs(), duration.subsec_nanos());
    format!("{}s", exact.trim_end_matches('0').trim_end_matches('.'))
}

/// A value for the place that a JSON Pointer (RFC 6901) names.
#[derive(Clone, Debug)]
pub(crate) struct Setting {
    pub pointer: String,
    pub value: Value,
}

impl Setting {
    /// Puts the value into `file`, and creates the objects and lists that lead to it.
    pub(crate) fn apply(&self, file: &mut Value) -> Result<(), String> {
        let Self { pointer, value } = self;
        let path = Pointer::parse(pointer)
            .map_err(|_| format!("{pointer}: must be a JSON Pointer, such as /service/ttl"))?;
        // Assigning would replace the value that is in the way, and say nothing.
        if path.resolve(file).is_err_and(|error| error.is_unreachable()) {
            return Err(format!("{pointer}: leads into a value that has no keys"));
        }
        path.assign(file, value.clone())
            .map_err(|_| format!("{pointer}: needs the index of an item, or - to append one"))?;
        Ok(())
    }
}
