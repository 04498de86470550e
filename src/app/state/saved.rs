//! The user's documents: the list under Open, and the state in which a tab has left each of them.
//!
//! All tabs share the list, which has one key for each document. A tab replaces an entry only if that
//! still holds what the tab had before its edit. Otherwise another tab got there first, and the
//! document goes on under a new id.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::document::draft::Draft;
use crate::app::document::id::DocumentId;
use crate::app::document::version::Version;
use crate::app::state::App;
use leaseline_engine::Run;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::trace::describe::short_duration;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// The number of scenarios that are kept.
pub(crate) const MAX_SAVED: usize = 50;

const KEY_PREFIX: &str = "leaseline.saved.1.";

/// A map of strings that outlasts the page, such as the browser's `localStorage`.
pub(crate) trait Storage {
    fn keys(&self) -> Vec<String>;

    fn get(&self, key: &str) -> Option<String>;

    /// Returns `false` if the storage is unavailable or full.
    fn set(&self, key: &str, value: &str) -> bool;

    fn remove(&self, key: &str);

    /// Reads a JSON value. One that does not parse, perhaps from another release, counts as absent.
    fn read<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        serde_json::from_str(&self.get(key)?).ok()
    }

    /// Stores a value as JSON. Returns `false` if the storage is unavailable or full.
    fn write(&self, key: &str, value: &impl Serialize) -> bool {
        serde_json::to_string(value).is_ok_and(|json| self.set(key, &json))
    }
}

/// A scenario that the user has made.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SavedScenario {
    pub title: String,
    /// What tells it from other edits of the same example.
    pub detail: String,
    /// The time at which it was last edited or opened, in milliseconds since 1970.
    pub time: f64,
    /// See [`Version::is_tweak`].
    #[serde(default)]
    is_tweak: bool,
    pub draft: Draft,
}

/// The user's documents, as one tab sees them.
pub(crate) struct SavedWork<S> {
    /// The storage that all tabs share.
    pub shared: S,
    /// The tab's own storage.
    pub own: S,
}

impl<S: Storage> SavedWork<S> {
    /// Returns the list under Open, newest first.
    pub(crate) fn list(&self) -> Vec<SavedScenario> {
        let id = |key: String| u64::from_str_radix(key.strip_prefix(KEY_PREFIX)?, 16).ok();
        let ids = self.shared.keys().into_iter().filter_map(id);
        let mut entries: Vec<_> = ids.filter_map(|id| self.entry(DocumentId(id))).collect();
        entries.sort_compact_by_key(|entry| u64::MAX - entry.time as u64);
        entries
    }

    fn entry(&self, id: DocumentId) -> Option<SavedScenario> {
        let mut entry: SavedScenario = self.shared.read(&key(id))?;
        entry.draft.id = Some(id);
        Some(entry)
    }

    /// Adds a scenario to the list, or replaces it. Returns `false` if the storage refuses.
    pub(crate) fn insert(&self, entry: &SavedScenario) -> bool {
        entry.draft.id.is_some_and(|id| self.shared.write(&key(id), entry))
    }

    pub(crate) fn delete(&self, entry: &SavedScenario) {
        if let Some(id) = entry.draft.id {
            self.shared.remove(&key(id));
        }
    }

    /// Returns the draft of a history entry, with the edits that this tab has made since.
    pub(crate) fn with_later_edits(&self, mut draft: Draft) -> Draft {
        // A document that has gone on under a new id is found through its old one.
        while let Some(id) = draft.id
            && let Some(later) = self.own.read::<Draft>(&key(id))
        {
            draft = later.with_page(draft.page.as_deref());
            if draft.id == Some(id) {
                break;
            }
        }
        draft
    }

    /// Stores what `command` has done to the user's document. `time` is as in [`SavedScenario::time`].
    pub(crate) fn record(&self, before: &App, command: &Command, after: &mut App, time: f64) {
        let Some(new) = after.own_version().filter(|_| !after.settings.is_embedded()) else {
            return;
        };
        let id = new.id;
        let old = before.own_version().filter(|old| old.id == id);
        let is_reopened = matches!(command, Command::OpenSaved(_));
        if old == Some(new) && !is_reopened {
            return;
        }

        // These make a document of the user's own that does not count as edited.
        let is_written = match command {
            Command::Exercise(command) => !matches!(command, ExerciseCommand::OpenLink(_)),
            _ => matches!(command, Command::RunText | Command::Answer(_)),
        };
        let is_work = new.edited || is_written;
        let is_example = !new.edited && new.source.name.is_some();
        match (self.entry(id), old) {
            (Some(stored), _) if is_reopened => {
                self.insert(&SavedScenario { time, ..stored });
            }
            (Some(stored), Some(old)) if stored.draft != Draft::of_playground(old) => {
                after.set_own_id(DocumentId::unique());
                if is_work {
                    self.save(after, time);
                }
            }
            // Every edit has been taken back.
            (Some(stored), Some(_)) if is_example => self.delete(&stored),
            (Some(_), Some(_)) => self.save(after, time),
            (None, _) if is_work && !matches!(command, Command::OpenDraft(_)) => {
                self.save(after, time)
            }
            _ => {}
        }

        if let Some(version) = after.own_version() {
            self.own.write(&key(id), &Draft::of_playground(version));
        }
    }

    fn save(&self, app: &App, time: f64) {
        let Some(entry) = SavedScenario::of(app, time) else { return };
        if self.insert(&entry) {
            let mut others = self.list();
            others.retain(|other| other.draft.id != entry.draft.id);
            // The sort is stable, so the oldest tweaks come last.
            others.sort_compact_by_key(|other| other.is_tweak);
            others.iter().skip(MAX_SAVED - 1).for_each(|other| self.delete(other));
        }
    }

    /// Returns whether the list lacks the user's document, and the storage would refuse it.
    pub(crate) fn is_at_risk(&self, app: &App, time: f64) -> bool {
        const PROBE_KEY: &str = "leaseline.probe-for-free-space";

        let Some(entry) = SavedScenario::of(app, time) else { return false };
        let stored = entry.draft.id.and_then(|id| self.entry(id));
        if stored.is_some_and(|stored| stored.draft == entry.draft) {
            return false;
        }
        let has_room = self.shared.write(PROBE_KEY, &entry);
        self.shared.remove(PROBE_KEY);
        !has_room
    }
}

impl SavedScenario {
    fn of(app: &App, time: f64) -> Option<Self> {
        let version = app.own_version()?;
        Some(Self {
            title: version.title().to_owned(),
            detail: detail(version, app.shown().run()),
            time,
            is_tweak: version.is_tweak(),
            draft: Draft::of_playground(version),
        })
    }
}

fn key(id: DocumentId) -> String {
    format!("{KEY_PREFIX}{:08x}", id.0)
}

fn detail(version: &Version, run: &Run) -> String {
    if version.source.is_exercise() {
        return "Exercise".to_owned();
    }
    let ttl = run.plan.ttl.map(|ttl| format!("TTL {}. ", short_duration(ttl)));
    ttl.unwrap_or_default() + &run.report.headline.outcome
}
