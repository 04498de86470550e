//! The identity of a document.

use serde::{Deserialize, Serialize};
use std::cell::Cell;

thread_local! {
    static NEXT: Cell<u64> = const { Cell::new(0) };
}

/// Identifies a document through all its edits, in every tab and on later visits.
///
/// It is chosen when a scenario is opened, so that the browser's history can refer to it. The list
/// under Open has it from the first edit on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DocumentId(pub u64);

impl DocumentId {
    /// Sets the next id. Each page load chooses it at random, so that no two share an id.
    pub(crate) fn start_at(first: u64) {
        NEXT.set(first);
    }

    pub(in crate::app) fn unique() -> Self {
        Self(NEXT.replace(NEXT.get() + 1))
    }
}
