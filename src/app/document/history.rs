//! Undo and redo.

/// The maximum number of undo steps.
pub(crate) const MAX_UNDO: usize = 1000;

/// Undo and redo stacks of whole states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct History<T> {
    undo: Vec<T>,
    redo: Vec<T>,
    /// Whether changes older than those in `undo` were dropped.
    is_truncated: bool,
}

impl<T> Default for History<T> {
    fn default() -> Self {
        Self { undo: Vec::new(), redo: Vec::new(), is_truncated: false }
    }
}

impl<T> History<T> {
    /// Records the state before a change. Undone changes can no longer be redone.
    pub(crate) fn record(&mut self, before: T) {
        if self.undo.len() == MAX_UNDO {
            self.undo.remove(0);
            self.is_truncated = true;
        }
        self.undo.push(before);
        self.redo.clear();
    }

    /// Replaces `current` with the previous state. Returns `false` if there is none.
    pub(crate) fn undo(&mut self, current: &mut T) -> bool {
        Self::exchange(&mut self.undo, &mut self.redo, current)
    }

    /// Replaces `current` with the latest undone state. Returns `false` if there is none.
    pub(crate) fn redo(&mut self, current: &mut T) -> bool {
        Self::exchange(&mut self.redo, &mut self.undo, current)
    }

    /// Returns every state that can be undone or redone.
    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.undo.iter_mut().chain(&mut self.redo)
    }

    /// Returns the earlier states, newest first.
    pub(crate) fn past(&self) -> impl Iterator<Item = &T> {
        self.undo.iter().rev()
    }

    /// Returns `true` if old states were dropped to stay within [`MAX_UNDO`].
    pub(crate) fn is_truncated(&self) -> bool {
        self.is_truncated
    }

    /// Returns `true` if there is a change to undo.
    pub(crate) fn can_undo(&self) -> bool {
        !self.undo.is_empty()
    }

    /// Returns `true` if there is a change to redo.
    pub(crate) fn can_redo(&self) -> bool {
        !self.redo.is_empty()
    }

    /// Pushes `current` onto `to` and replaces it with the top of `from`, if there is one.
    fn exchange(from: &mut Vec<T>, to: &mut Vec<T>, current: &mut T) -> bool {
        let Some(other) = from.pop() else { return false };
        to.push(std::mem::replace(current, other));
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_the_last_thousand_steps() {
        let mut history = History::default();
        let mut current = 0;
        let change_count = MAX_UNDO + 50;
        for next in 1..=change_count {
            history.record(current);
            current = next;
        }
        while history.undo(&mut current) {}
        assert_eq!(current, change_count - MAX_UNDO);
        assert!(history.is_truncated());
        while history.redo(&mut current) {}
        assert_eq!(current, change_count);
    }

    #[test]
    fn new_change_clears_the_redo_stack() {
        let mut history = History::default();
        let mut current = "a";
        history.record(current);
        current = "b";
        assert!(history.undo(&mut current) && history.can_redo());
        history.record(current);
        assert!(!history.can_redo());
    }
}
