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

impl History {
    /// Returns the queue's contents, head first, for each period between two changes.
    fn queue_states(&self) -> Vec<(TimeRange, Vec<&Waiter>)> {
        let queued =
            || self.waiters.iter().filter(|waiter| waiter.in_queue && !waiter.range.is_empty());
        let mut changes: Vec<Instant> =
            queued().flat_map(|waiter| [waiter.range.from, waiter.range.to]).collect();
        changes.sort_compact_by_key(|at| *at);
        changes.dedup();
        let periods = changes.windows(2).map(|pair| TimeRange::new(pair[0], pair[1]));
        let queue_during = |range: TimeRange| {
            queued().filter(|waiter| waiter.range.contains(range.from)).collect()
        };
        periods.map(|range| (range, queue_during(range))).collect()
    }

    /// Returns the maximum length of the queue.
    pub fn max_queue_len(&self) -> usize {
        self.queue_states().iter().map(|(_, queue)| queue.len()).max().unwrap_or(0)
    }

    /// Returns the first `max_slots` positions over time. The last one holds all remaining waiters.
    pub fn queue_slots(&self, max_slots: usize) -> Vec<QueueSlot<'_>> {
        let mut slots: Vec<QueueSlot<'_>> = Vec::new();
        for (range, queue) in self.queue_states() {
            for position in 0..queue.len().min(max_slots) {
                let end = if position + 1 == max_slots { queue.len() } else { position + 1 };
                let waiters = queue[position..end].to_vec();
                let mut previous = slots.iter_mut().rev();
                match previous.find(|slot| slot.position == position) {
                    Some(previous)
                        if previous.waiters == waiters && previous.range.to == range.from =>
                    {
                        previous.range.to = range.to;
                    }
                    _ => slots.push(QueueSlot { position, waiters, range }),
                }
            }
        }
        slots
    }
}
