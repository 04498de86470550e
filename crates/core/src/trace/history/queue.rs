//! The lock's queue over time.

use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::{History, Waiter};

/// A queue position during a period in which its occupants do not change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueSlot<'a> {
    /// The position; 0 is the head of the queue.
    pub position: usize,
    /// The occupants. Only the last position can have more than one.
    pub waiters: Vec<&'a Waiter>,
    /// The period.
    pub range: TimeRange,
}

/// The queue during a period in which it does not change.
struct QueueState<'a> {
    range: TimeRange,
    /// The waiters, head first.
    waiters: Vec<&'a Waiter>,
}

impl History {
    /// Returns the queue's contents for each period between two changes.
    fn queue_states(&self) -> Vec<QueueState<'_>> {
        let queued =
            || self.waiters.iter().filter(|waiter| waiter.in_queue && !waiter.range.is_empty());
        let mut changes: Vec<Instant> =
            queued().flat_map(|waiter| [waiter.range.from, waiter.range.to]).collect();
        changes.sort_compact_by_key(|at| *at);
        changes.dedup();

        let mut states = Vec::new();
        for &[from, to] in changes.array_windows() {
            let waiters = queued().filter(|waiter| waiter.range.contains(from)).collect();
            states.push(QueueState { range: TimeRange::new(from, to), waiters });
        }
        states
    }

    /// Returns the maximum length of the queue.
    pub(crate) fn max_queue_len(&self) -> usize {
        self.queue_states().iter().map(|state| state.waiters.len()).max().unwrap_or(0)
    }

    /// Returns the first `max_slots` positions over time. The last one holds all remaining waiters.
    pub(crate) fn queue_slots(&self, max_slots: usize) -> Vec<QueueSlot<'_>> {
        let mut slots: Vec<QueueSlot<'_>> = Vec::new();
        for QueueState { range, waiters: queue } in self.queue_states() {
            for position in 0..queue.len().min(max_slots) {
                let is_last_slot = position + 1 == max_slots;
                let end = if is_last_slot { queue.len() } else { position + 1 };
                let waiters = queue[position..end].to_vec();

                // Extend the position's previous slot if its occupants have stayed the same.
                let previous = slots.iter_mut().rfind(|slot| slot.position == position);
                if let Some(previous) = previous
                    && previous.waiters == waiters
                    && previous.range.to == range.from
                {
                    previous.range.to = range.to;
                } else {
                    slots.push(QueueSlot { position, waiters, range });
                }
            }
        }
        slots
    }
}
