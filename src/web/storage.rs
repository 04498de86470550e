//! The browser's two storages. It may deny access to either.

use crate::app::state::saved::{SavedWork, Storage};
use crate::web::dom::ok_or_log;

/// The user's documents.
pub(crate) const SAVED_WORK: SavedWork<WebStorage> =
    SavedWork { shared: WebStorage::Local, own: WebStorage::Session };

/// `localStorage` or `sessionStorage`.
#[derive(Clone, Copy)]
pub(crate) enum WebStorage {
    Local,
    Session,
}

impl WebStorage {
    fn open(self) -> Option<web_sys::Storage> {
        let window = web_sys::window()?;
        match self {
            Self::Local => window.local_storage().ok()?,
            Self::Session => window.session_storage().ok()?,
        }
    }
}

impl Storage for WebStorage {
    fn keys(&self) -> Vec<String> {
        let Some(storage) = self.open() else { return Vec::new() };
        let count = storage.length().unwrap_or_default();
        (0..count).filter_map(|index| storage.key(index).ok()?).collect()
    }

    fn get(&self, key: &str) -> Option<String> {
        self.open()?.get_item(key).ok()?
    }

    fn set(&self, key: &str, value: &str) -> bool {
        self.open().is_some_and(|storage| storage.set_item(key, value).is_ok())
    }

    fn remove(&self, key: &str) {
        if let Some(storage) = self.open() {
            ok_or_log("remove a stored value", storage.remove_item(key));
        }
    }
}
