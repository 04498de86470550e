//! Accumulates the intervals in which a condition holds.

use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::RecordId;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::verdict::FindingId;

/// A maximal interval in which a condition held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Interval {
    pub(crate) range: TimeRange,
    /// The clients affected at any point in the interval.
    pub(crate) clients: ClientSet,
    pub(crate) start_record: RecordId,
    /// `None` if the run ended first.
    pub(crate) end_record: Option<RecordId>,
}

impl Interval {
    /// Appends an interval that starts where this one ends.
    pub(crate) const fn extend(&mut self, next: Self) {
        self.range.to = next.range.to;
        self.clients = self.clients.union(next.clients);
        self.end_record = next.end_record;
    }

    pub(crate) fn finding(&self, id: FindingId) -> RawFinding {
        let evidence = Evidence { earlier: Some(self.start_record), offending: self.end_record };
        RawFinding::during(id, self.range, self.clients, evidence)
    }
}

/// The intervals of one condition, in order. Monitors add the elapsed time before each state
/// change, so states that last no time are ignored.
#[derive(Debug, Default)]
pub(crate) struct Intervals {
    list: Vec<Interval>,
}

clone_in_place!(Intervals { list });

impl Intervals {
    pub(crate) fn clear(&mut self) {
        self.list.clear();
    }

    pub(crate) fn as_slice(&self) -> &[Interval] {
        &self.list
    }

    /// Appends a non-empty interval, merging it with the previous one if they are adjacent.
    pub(crate) fn add(&mut self, interval: Interval) {
        match self.list.last_mut() {
            Some(last) if last.range.to == interval.range.from => last.extend(interval),
            _ => self.list.push(interval),
        }
    }

    pub(crate) fn total(&self) -> Duration {
        self.list.iter().fold(Duration::ZERO, |sum, interval| sum + interval.range.duration())
    }
}

/// The last instant up to which time has been accounted for, and the record it came from.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cursor {
    pub(crate) at: Instant,
    pub(crate) record: RecordId,
}

impl Default for Cursor {
    fn default() -> Self {
        Self { at: Instant::ZERO, record: RecordId::after(0) }
    }
}

impl Cursor {
    /// Advances to `at` and returns the elapsed time, if any, as an interval without clients.
    /// `record` ends that interval and starts the next one. Without a `record`, the next interval
    /// keeps the current start record.
    pub(crate) fn advance(&mut self, at: Instant, record: Option<RecordId>) -> Option<Interval> {
        let before = *self;
        self.record = record.unwrap_or(self.record);
        if at <= before.at {
            return None;
        }
        self.at = at;
        let range = TimeRange::new(before.at, at);
        let clients = ClientSet::EMPTY;
        Some(Interval { range, clients, start_record: before.record, end_record: record })
    }
}
