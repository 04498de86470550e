//! Undo and redo.

/// How many changes can be undone.
pub(crate) const MAX_UNDO: usize = 1000;

/// The states before each change, and the states that were undone. The newest is last in both.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct History<T> {
    undo: Vec<T>,
    redo: Vec<T>,
    /// Whether changes older than those in `undo` were dropped.
    is_cut: bool,
}

impl<T> Default for History<T> {
    fn default() -> Self {
        Self { undo: Vec::new(), redo: Vec::new(), is_cut: false }
    }
}

impl<T> History<T> {
    /// Records the state before a change. Undone changes can no longer be redone.
    pub(crate) fn record(&mut self, before: T) {
        if self.undo.len() == MAX_UNDO {
            self.undo.remove(0);
            self.is_cut = true;
        }
        self.undo.push(before);
        self.redo.clear();
    }

    /// Undoes the newest change: replaces `now` by the state before it. Returns whether there was
    /// one.
    pub(crate) fn undo(&mut self, now: &mut T) -> bool {
        Self::exchange(&mut self.undo, &mut self.redo, now)
    }

    /// Redoes the change that was undone last. Returns whether there was one.
    pub(crate) fn redo(&mut self, now: &mut T) -> bool {
        Self::exchange(&mut self.redo, &mut self.undo, now)
    }

    /// The state before the newest change.
    pub(crate) fn before(&self) -> Option<&T> {
        self.undo.last()
    }

    /// The states before each change, the newest first.
    pub(crate) fn past(&self) -> impl Iterator<Item = &T> {
        self.undo.iter().rev()
    }

    /// Whether there were changes that can no longer be undone.
    pub(crate) fn is_cut(&self) -> bool {
        self.is_cut
    }

    /// Whether there is something to undo.
    pub(crate) fn can_undo(&self) -> bool {
        !self.undo.is_empty()
    }

    /// Whether there is something to redo.
    pub(crate) fn can_redo(&self) -> bool {
        !self.redo.is_empty()
    }

    fn exchange(from: &mut Vec<T>, to: &mut Vec<T>, now: &mut T) -> bool {
        let Some(other) = from.pop() else { return false };
        to.push(std::mem::replace(now, other));
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_thousand_newest_steps_can_be_undone() {
        let (mut history, mut now) = (History::default(), 0);
        for next in 1..=1050 {
            history.record(now);
            now = next;
        }
        while history.undo(&mut now) {}
        assert_eq!(now, 50);
        assert!(history.is_cut());
        while history.redo(&mut now) {}
        assert_eq!(now, 1050);
    }

    #[test]
    fn a_new_change_forgets_what_was_undone() {
        let (mut history, mut now) = (History::default(), "a");
        history.record(now);
        now = "b";
        assert!(history.undo(&mut now) && history.can_redo());
        history.record(now);
        assert!(!history.can_redo());
    }
}
