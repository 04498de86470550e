//! Faults that act as one.
//!
//! Two faults or pauses are *alike* if they differ only in their times. Those that also touch or
//! overlap act as their union: the first has its effect until the last one ends.

use crate::sim::id::ProcessId;
use crate::sim::kernel::{FaultKind, FaultSetup, Hop, PauseSetup, Setup};
use crate::sim::time::{Duration, Instant, TimeRange};

/// A fault that has started, together with the later ones that continue it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FaultUnion {
    /// The index of the first one in [`Setup::faults`].
    pub(crate) first: u16,
    /// The end of the last one, or [`Instant::MAX`] if it never ends.
    pub(crate) until: Instant,
}

impl FaultUnion {
    /// Returns the union that begins with the fault at index `first`.
    pub(super) fn new(setup: &Setup, first: u16) -> Self {
        let fault = &setup.faults[usize::from(first)];
        let mut until = fault.period().to;
        while let Some(next) =
            setup.faults.iter().find(|it| it.period().contains(until) && it.is_like(fault))
        {
            until = next.period().to;
        }
        Self { first, until }
    }

    /// Returns the end, if there is one.
    pub(super) fn end(self) -> Option<Instant> {
        (self.until < Instant::MAX).then_some(self.until)
    }

    /// Returns the effect that all of its faults share.
    pub(super) fn kind(self, setup: &Setup) -> &FaultKind {
        &setup.faults[usize::from(self.first)].kind
    }

    /// Returns whether this is a crash of `process` that is not over at `now`.
    pub(super) fn keeps_down(self, setup: &Setup, process: ProcessId, now: Instant) -> bool {
        now < self.until && matches!(self.kind(setup), FaultKind::Crash(it, _) if *it == process)
    }

    /// Returns whether `fault`, which is starting, is a part of this union.
    pub(super) fn includes(self, setup: &Setup, fault: &FaultSetup) -> bool {
        fault.at <= self.until && fault.is_like(&setup.faults[usize::from(self.first)])
    }
}

impl Setup {
    /// Returns whether a fault from `at` on continues an earlier one. If so, its duration can
    /// affect the run before `at`.
    pub fn has_union_across(&self, at: Instant) -> bool {
        let mut ongoing = self.faults.iter().filter(|it| it.at < at && at <= it.period().to);
        let later = || self.faults.iter().filter(|it| it.at >= at);
        ongoing.any(|fault| later().any(|other| other.is_like(fault)))
    }
}

impl FaultSetup {
    /// Returns the time from the start to the end or the restart. It reaches [`Instant::MAX`] if
    /// there is neither.
    fn period(&self) -> TimeRange {
        let duration = match self.kind {
            FaultKind::Crash(_, downtime) => downtime,
            FaultKind::ClockStep(..) | FaultKind::Custom(_) => Some(Duration::ZERO),
            _ => self.duration,
        };
        TimeRange::new(self.at, duration.map_or(Instant::MAX, |duration| self.at + duration))
    }

    fn is_like(&self, other: &Self) -> bool {
        use FaultKind::{Crash, Partition, Shutdown, Slow, Stall};
        match (&self.kind, &other.kind) {
            (Partition(links), Partition(others)) => are_same_links(links, others),
            (Slow(links, latency), Slow(others, other_latency)) => {
                latency == other_latency && are_same_links(links, others)
            }
            (Crash(process, _), Crash(other, _))
            | (Shutdown(process), Shutdown(other))
            | (Stall(process), Stall(other)) => process == other,
            _ => false,
        }
    }
}

impl PauseSetup {
    pub(super) fn is_like(&self, other: &Self) -> bool {
        *self == Self { at: self.at, duration: self.duration, ..*other }
    }
}

fn are_same_links(links: &[Hop], others: &[Hop]) -> bool {
    links.len() == others.len() && links.iter().all(|link| others.contains(link))
}
