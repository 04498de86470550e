//! Lets only one key move a handle in each render.
//!
//! A key moves a handle from where it is drawn. After a slow render, Yew yields to the browser, which
//! can deliver several keys before the next one. They would all start from the same position.

use crate::ui::timeline::keys::Key;
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use yew::prelude::*;

/// The keys that have yet to move the focused handle, as one render sees them.
pub(super) struct KeyQueue {
    waiting: Rc<RefCell<VecDeque<Key>>>,
    /// Whether a key has had its turn since this render.
    is_outdated: Cell<bool>,
    renderer: UseForceUpdateHandle,
}

#[hook]
pub(super) fn use_key_queue() -> KeyQueue {
    let waiting = use_mut_ref(VecDeque::new);
    let renderer = use_force_update();
    KeyQueue { waiting, is_outdated: Cell::new(false), renderer }
}

impl KeyQueue {
    /// Adds a key. The repeats of a held key do not pile up, so that the handle stops on release.
    pub(super) fn push(&self, key: Key, is_repeat: bool) {
        let mut waiting = self.waiting.borrow_mut();
        if !is_repeat || waiting.is_empty() {
            waiting.push_back(key);
        }
    }

    /// Takes the oldest key, unless it must wait for the next render.
    pub(super) fn pop(&self) -> Option<Key> {
        if self.is_outdated.get() {
            return None;
        }
        let key = self.waiting.borrow_mut().pop_front()?;
        self.is_outdated.set(true);
        // The next key needs a render even if this one changes nothing.
        self.renderer.force_update();
        Some(key)
    }

    pub(super) fn clear(&self) {
        self.waiting.borrow_mut().clear();
    }
}
