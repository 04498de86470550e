//! Counts pending work that will change the page, so that tests can wait for it.

use std::cell::Cell;

thread_local! {
    static PENDING: Cell<usize> = const { Cell::new(0) };
}

/// A guard that counts as pending work until it is dropped.
#[derive(Debug)]
pub(crate) struct Pending(());

impl Pending {
    /// Registers pending work.
    pub(crate) fn start() -> Self {
        PENDING.set(PENDING.get() + 1);
        Self(())
    }
}

impl Drop for Pending {
    fn drop(&mut self) {
        PENDING.set(PENDING.get() - 1);
    }
}

/// A timer or an animation frame that counts as pending work. Dropping it cancels the callback.
pub(crate) struct Scheduled<T> {
    _handle: T,
    _pending: Pending,
}

impl<T> Scheduled<T> {
    pub(crate) fn new(handle: T) -> Self {
        Self { _handle: handle, _pending: Pending::start() }
    }
}

/// Returns whether no work is pending.
pub(crate) fn is_idle() -> bool {
    PENDING.get() == 0
}
