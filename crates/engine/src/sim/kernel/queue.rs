//! The event queue, whose total order makes runs deterministic.
//!
//! Events are ordered by time, then by [`Class`], and then by *ordinal*, which counts the events in
//! the order of their creation. An event that finds its process paused is *deferred*: it is queued
//! again for the end of the pause, where it keeps its place relative to other deferred events.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::binary_heap::PeekMut;

use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::time::Instant;

/// The priority among events at the same instant. Lower values come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    /// Clock steps and alarms.
    Clock = 0,
    /// Processes resume or restart, links heal.
    Resume = 1,
    /// Events that a pause deferred, in their original order.
    Deferred = 2,
    /// Messages arrive, in the order sent.
    Delivery = 3,
    /// Timers fire, in the order set.
    Timer = 4,
    /// Programs take steps.
    Step = 5,
    /// Pauses, crashes and partitions start.
    Start = 6,
}

/// A scheduled event.
///
/// `step`, `pause` and `fault` are indexes into the setup, and `message` is a slot among the
/// messages in flight. Events are never removed from the queue. Instead, an event is ignored if its
/// `generation` (of a timer) or `incarnation` (of a process) is out of date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Event {
    ClockStep {
        process: ProcessId,
        step: u16,
    },
    Alarm {
        process: ProcessId,
        generation: u32,
    },
    PauseEnd {
        pause: u16,
    },
    /// A pause starts, because those before it that follow the same step are over.
    NextPause {
        pause: u16,
        incarnation: u16,
    },
    FaultEnd {
        fault: u16,
    },
    Restart {
        process: ProcessId,
        cause: RecordId,
    },
    /// A message arrives at its destination, unless it is lost there.
    Deliver {
        message: u32,
    },
    /// A process handles a message that a pause deferred, or learns of a refused connection.
    Handle {
        message: u32,
        incarnation: u16,
    },
    Timer {
        process: ProcessId,
        slot: u8,
        generation: u32,
    },
    Step {
        process: ProcessId,
        incarnation: u16,
        cause: Option<RecordId>,
    },
    PauseStart {
        pause: u16,
    },
    FaultStart {
        fault: u16,
    },
    Shutdown {
        process: ProcessId,
        incarnation: u16,
        cause: RecordId,
    },
}

/// The sort key of an event, packed into one integer for fast comparison.
///
/// From the most significant bits: time, class, original time and class (deferred events only), and
/// creation order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Key(u128);

const INSTANT_BITS: u32 = 42;
const CLASS_BITS: u32 = 3;
const ORDINAL_BITS: u32 = 38;

// The position of each field in a key. The ordinal occupies the lowest bits.
const ORIGINAL_CLASS_SHIFT: u32 = ORDINAL_BITS;
const ORIGINAL_TIME_SHIFT: u32 = ORIGINAL_CLASS_SHIFT + CLASS_BITS;
const CLASS_SHIFT: u32 = ORIGINAL_TIME_SHIFT + INSTANT_BITS;
const TIME_SHIFT: u32 = CLASS_SHIFT + CLASS_BITS;
const _: () = assert!(TIME_SHIFT + INSTANT_BITS == u128::BITS);

/// The largest time that a key can hold, about 51 days. Later times are clamped to this value.
///
/// Events at this time are never popped. If they were, a clamped timer would come up before it
/// was due, be requeued at the same clamped time, and loop forever.
const NEVER: Instant = Instant::from_micros((1 << INSTANT_BITS) - 1);

impl Key {
    /// Returns the key of an event that has not been deferred.
    fn new(at: Instant, class: Class, ordinal: u64) -> Self {
        let time = u128::from(at.min(NEVER).micros());
        Self(time << TIME_SHIFT | (class as u128) << CLASS_SHIFT | u128::from(ordinal))
    }

    /// Returns the key of an event that has been deferred until `at`.
    fn deferred(at: Instant, original_time: Instant, original_class: u64, ordinal: u64) -> Self {
        let Self(key) = Self::new(at, Class::Deferred, ordinal);
        let original_time = u128::from(original_time.micros()) << ORIGINAL_TIME_SHIFT;
        let original_class = u128::from(original_class) << ORIGINAL_CLASS_SHIFT;
        Self(key | original_time | original_class)
    }

    /// Extracts the field that is `bits` wide and starts at bit `shift`.
    #[inline(always)]
    fn field(self, shift: u32, bits: u32) -> u64 {
        (self.0 >> shift) as u64 & ((1 << bits) - 1)
    }

    /// Returns the time at which the event is handled.
    pub(crate) fn at(self) -> Instant {
        Instant::from_micros(self.field(TIME_SHIFT, INSTANT_BITS))
    }

    pub(crate) fn is_deferred(self) -> bool {
        self.class() == Class::Deferred as u64
    }

    fn class(self) -> u64 {
        self.field(CLASS_SHIFT, CLASS_BITS)
    }

    /// Returns the time of the event before any deferral.
    pub(crate) fn original_time(self) -> Instant {
        if !self.is_deferred() {
            return self.at();
        }
        Instant::from_micros(self.field(ORIGINAL_TIME_SHIFT, INSTANT_BITS))
    }

    /// Returns the class of the event before any deferral.
    fn original_class(self) -> u64 {
        if !self.is_deferred() {
            return self.class();
        }
        self.field(ORIGINAL_CLASS_SHIFT, CLASS_BITS)
    }

    pub(crate) fn ordinal(self) -> u64 {
        self.field(0, ORDINAL_BITS)
    }
}

/// A queued event. Keys are unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    key: Key,
    event: Event,
}

/// The capacity of the sorted list. Few runs queue more events than this.
const LIST_CAPACITY: usize = 16;

/// A priority queue optimized for few entries.
///
/// The earliest entries live in a short sorted list, and only the overflow goes to a heap. Small
/// runs never touch the heap, and large ones never shift a long list.
#[derive(Debug, Default)]
pub(crate) struct Queue {
    /// Sorted latest first. Every entry is earlier than everything in the heap.
    earliest: Vec<Entry>,
    heap: BinaryHeap<Reverse<Entry>>,
    next_ordinal: u64,
}

clone_in_place!(Queue { earliest, heap, next_ordinal });

impl Queue {
    pub(crate) fn clear(&mut self) {
        self.earliest.clear();
        self.heap.clear();
        self.next_ordinal = 0;
    }

    #[inline]
    fn insert(&mut self, entry: Entry) {
        if self.heap.is_empty() && self.earliest.len() < LIST_CAPACITY {
            self.insert_sorted(entry);
        } else {
            self.insert_with_overflow(entry);
        }
    }

    /// Inserts into the sorted list, which must have room.
    fn insert_sorted(&mut self, entry: Entry) {
        let mut index = self.earliest.len();
        self.earliest.push(entry);
        while index > 0 && self.earliest[index - 1].key < entry.key {
            self.earliest[index] = self.earliest[index - 1];
            index -= 1;
        }
        self.earliest[index] = entry;
    }

    /// Inserts an entry when the list is full or the heap is in use.
    #[cold]
    fn insert_with_overflow(&mut self, entry: Entry) {
        let belongs_in_heap = self.heap.peek().is_some_and(|Reverse(first)| first.key < entry.key);
        if belongs_in_heap {
            return self.heap.push(Reverse(entry));
        }

        if self.earliest.len() == LIST_CAPACITY {
            // Either the new entry or the list's latest one, at index 0, has to go to the heap.
            if self.earliest[0].key < entry.key {
                return self.heap.push(Reverse(entry));
            }
            self.heap.push(Reverse(self.earliest.remove(0)));
        }
        self.insert_sorted(entry);
    }

    pub(crate) fn push(&mut self, at: Instant, class: Class, event: Event) {
        let ordinal = self.reserve_ordinal();
        self.push_reserved(at, class, ordinal, event);
    }

    /// Reserves a position in the creation order for an event that may be queued later.
    pub(crate) fn reserve_ordinal(&mut self) -> u64 {
        let ordinal = self.next_ordinal;
        self.next_ordinal += 1;
        ordinal
    }

    /// Adds an event with a reserved `ordinal`.
    pub(crate) fn push_reserved(&mut self, at: Instant, class: Class, ordinal: u64, event: Event) {
        self.insert(Entry { key: Key::new(at, class, ordinal), event });
    }

    /// Defers an event until its process resumes, preserving its order among deferred events.
    pub(crate) fn defer(&mut self, key: Key, resumes_at: Instant, event: Event) {
        let key =
            Key::deferred(resumes_at, key.original_time(), key.original_class(), key.ordinal());
        self.insert(Entry { key, event });
    }

    /// Adds a program step. If the current event was deferred, the step counts as deferred too
    /// and inherits that event's original time.
    pub(crate) fn push_step(&mut self, now: Instant, current: Option<Key>, event: Event) {
        match current {
            Some(current) if current.is_deferred() => {
                let ordinal = self.reserve_ordinal();
                let key = Key::deferred(now, current.original_time(), Class::Step as u64, ordinal);
                self.insert(Entry { key, event });
            }
            _ => self.push(now, Class::Step, event),
        }
    }

    /// Takes the next event that is due at or before `until`.
    #[inline(always)]
    pub(crate) fn pop(&mut self, until: Instant) -> Option<(Key, Event)> {
        let is_due = |entry: &Entry| entry.key.at() <= until && entry.key.at() != NEVER;
        let entry = if self.earliest.is_empty() {
            let first = self.heap.peek_mut().filter(|first| is_due(&first.0))?;
            PeekMut::pop(first).0
        } else {
            self.earliest.pop_if(|entry| is_due(entry))?
        };
        Some((entry.key, entry.event))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns an event that the tests can recognize by its `id`.
    fn step(id: u8) -> Event {
        Event::Step { process: ProcessId(id), incarnation: 0, cause: None }
    }

    #[test]
    fn ties_are_broken_by_class_then_creation_order() {
        let mut queue = Queue::default();
        let at = Instant::from_micros(7);
        queue.push(at, Class::Start, step(5));
        queue.push(at, Class::Step, step(3));
        queue.push(at, Class::Step, step(4));
        queue.push(at, Class::Timer, step(2));
        queue.push(at, Class::Delivery, step(1));
        queue.push(at, Class::Clock, step(0));
        for expected in 0..6 {
            assert_eq!(queue.pop(at).map(|(_, event)| event), Some(step(expected)));
        }
    }

    #[test]
    fn deferred_events_keep_their_original_order() {
        let mut queue = Queue::default();
        let resumes_at = Instant::from_micros(100);
        queue.push(Instant::from_micros(20), Class::Timer, step(2));
        queue.push(Instant::from_micros(10), Class::Step, step(1));
        queue.push(resumes_at, Class::Delivery, step(3));
        while let Some((key, event)) = queue.pop(Instant::from_micros(50)) {
            queue.defer(key, resumes_at, event);
        }
        for expected in 1..4 {
            let (key, event) = queue.pop(resumes_at).expect("three events are queued");
            assert_eq!(event, step(expected));
            assert_eq!(key.at(), resumes_at);
            if expected < 3 {
                assert_eq!(key.original_time(), Instant::from_micros(10 * u64::from(expected)));
            }
        }
    }

    #[test]
    fn order_holds_when_entries_overflow_to_the_heap() {
        let mut queue = Queue::default();
        let mut expected = Vec::new();
        for id in 0..5 * LIST_CAPACITY as u8 {
            // Scatter the times, so that both early and late events arrive at a full list.
            let at = Instant::from_micros(u64::from(id) * 37 % 101);
            queue.push(at, Class::Timer, step(id));
            expected.push((at, step(id)));
        }
        expected.sort_unstable();

        // Once the list has run empty, add an event that precedes everything left in the heap.
        let insert_after = 2 * LIST_CAPACITY;
        let newcomer = step(u8::MAX);
        let mut actual = Vec::new();
        while let Some((key, event)) = queue.pop(Instant::MAX) {
            actual.push((key.at(), event));
            if actual.len() == insert_after {
                queue.push(key.at(), Class::Timer, newcomer);
                expected.insert(insert_after, (key.at(), newcomer));
            }
        }
        assert_eq!(actual, expected);
    }

    #[test]
    fn events_beyond_the_range_of_a_key_are_never_due() {
        let mut queue = Queue::default();
        queue.push(Instant::from_micros(1 << 50), Class::Timer, step(0));
        assert!(queue.pop(Instant::MAX).is_none());
    }

    #[test]
    fn nothing_is_due_after_the_end() {
        let mut queue = Queue::default();
        queue.push(Instant::from_micros(8), Class::Step, step(0));
        assert!(queue.pop(Instant::from_micros(7)).is_none());
        assert!(queue.pop(Instant::from_micros(8)).is_some());
    }
}
