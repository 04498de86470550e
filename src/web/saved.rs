//! The list of the user's scenarios, in `localStorage`.
//!
//! Each entry has a key of its own, so that two tabs never write over each other's work. The key is
//! a hash of the scenario, so that any tab can find the entry of the scenario that it shows.

use crate::app::document::draft::Draft;
use crate::app::state::WorkChange;
use crate::web::ok_or_log;
use crate::web::session::{local_storage, read, write};
use leaseline_draw::pictures::stable_hash;
use serde::{Deserialize, Serialize};

/// The number of scenarios that are kept.
pub(crate) const MAX_SAVED: usize = 50;

const KEY_PREFIX: &str = "leaseline.saved.1.";

/// A scenario that the user has made.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct SavedScenario {
    pub title: String,
    pub detail: String,
    /// The time of the last edit, in milliseconds since 1970.
    pub time: f64,
    pub draft: Draft,
}

/// Returns the saved scenarios, newest first.
pub(crate) fn list() -> Vec<SavedScenario> {
    let Some(storage) = local_storage() else { return Vec::new() };
    let count = storage.length().unwrap_or_default();
    let keys = (0..count).filter_map(|index| storage.key(index).ok()?);
    let mut saved: Vec<SavedScenario> = Vec::new();
    for key in keys.filter(|key| key.starts_with(KEY_PREFIX)) {
        if let Some(entry) = read::<SavedScenario>(local_storage(), &key) {
            let position = saved.partition_point(|other| other.time > entry.time);
            saved.insert(position, entry);
        }
    }
    saved
}

/// Stores a change. Returns `false`, and keeps the list as it was, if the browser refuses.
pub(super) fn store(WorkChange { title, detail, draft, replaces }: WorkChange) -> bool {
    let entry = SavedScenario { title, detail, time: js_sys::Date::now(), draft };
    if !insert(&entry) {
        return false;
    }
    if let Some(earlier) = replaces.filter(|earlier| *earlier != entry.draft) {
        delete(&earlier);
    }
    for oldest in list().iter().skip(MAX_SAVED) {
        delete(&oldest.draft);
    }
    true
}

/// Adds a scenario to the list. Returns `false` if the browser refuses.
pub(crate) fn insert(entry: &SavedScenario) -> bool {
    write(local_storage(), &key(&entry.draft), entry)
}

/// Removes a scenario from the list, if it is there.
pub(crate) fn delete(draft: &Draft) {
    if let Some(storage) = local_storage() {
        ok_or_log("delete a scenario", storage.remove_item(&key(draft)));
    }
}

fn key(draft: &Draft) -> String {
    let json = serde_json::to_string(draft).expect("a draft is plain data");
    format!("{KEY_PREFIX}{:08x}", stable_hash(&json))
}
