//! CPU throttling, in which a thread alternates between running (a "slice") and stalling.
//!
//! CPU time under a single throttle has a closed form. Overlapping throttles require iterating
//! over the slices.

use crate::sim::kernel::{PauseSetup, Thread, ThrottleSlices};
use crate::sim::time::{Duration, Instant, TimeRange};

/// Alternates between running for `run` microseconds and stalling for `stall`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Throttle {
    from: Instant,
    until: Instant,
    run: u64,
    stall: u64,
    scope: Thread,
}

/// A slice or a stall.
struct Phase {
    is_running: bool,
    until: Instant,
}

/// The throttles that apply to the worker thread.
enum WorkerThrottles<'a> {
    None,
    One(&'a Throttle),
    Several,
}

impl Throttle {
    /// Returns the throttle for a pause that starts `now`, or `None` if it is a full pause.
    pub(super) fn from_pause(pause: &PauseSetup, now: Instant) -> Option<Self> {
        let ThrottleSlices { run, stall } = pause.slices?;
        let run = run.micros().max(1);
        let stall = stall.micros();
        Some(Self { from: now, until: now + pause.duration, run, stall, scope: pause.scope })
    }

    fn applies_to(&self, thread: Thread) -> bool {
        self.scope == Thread::Any || self.scope == thread
    }

    fn period(&self) -> u64 {
        self.run + self.stall
    }

    /// Returns the CPU microseconds up to `now`, which must not be past the throttle's end.
    fn elapsed_cpu(&self, now: Instant) -> u64 {
        let elapsed = now.since(self.from).micros();
        let full_periods = elapsed / self.period();
        let into_period = elapsed % self.period();
        full_periods * self.run + into_period.min(self.run)
    }

    fn cpu_time(&self, from: Instant, to: Instant) -> Duration {
        Duration::from_micros(self.elapsed_cpu(to) - self.elapsed_cpu(from))
    }

    /// Returns the time at which the `remaining` CPU time, which must be positive, is used up.
    fn finishes_at(&self, now: Instant, remaining: Duration) -> Instant {
        // The work is done when the CPU time since the throttle began reaches `target`.
        let target = self.elapsed_cpu(now) + remaining.micros();
        // Count the slices that are followed by a stall. Work that ends exactly at the end of a
        // slice does not wait for the next stall, hence the `- 1`.
        let slices = (target - 1) / self.run;
        let elapsed =
            Duration::from_micros(slices.saturating_mul(self.stall).saturating_add(target));
        if elapsed <= self.until.since(self.from) {
            return self.from + elapsed;
        }

        // The throttle ends first, and the rest of the work runs at full speed.
        self.until + remaining.saturating_sub(self.cpu_time(now, self.until))
    }

    /// Returns the end of the current stall, if any. At the instant a slice ends, the thread
    /// still counts as running.
    fn stalled_until(&self, now: Instant) -> Option<Instant> {
        let elapsed = now.since(self.from).micros();
        if elapsed % self.period() <= self.run || now >= self.until {
            return None;
        }
        let period_end = (elapsed / self.period() + 1) * self.period();
        Some((self.from + Duration::from_micros(period_end)).min(self.until))
    }

    /// Returns the slice or stall that contains `at`.
    fn phase(&self, at: Instant) -> Phase {
        if at >= self.until {
            return Phase { is_running: true, until: Instant::MAX };
        }
        let elapsed = at.since(self.from).micros();
        let is_running = elapsed % self.period() < self.run;
        let period_start = elapsed / self.period() * self.period();
        let phase_end = period_start + if is_running { self.run } else { self.period() };
        Phase { is_running, until: (self.from + Duration::from_micros(phase_end)).min(self.until) }
    }
}

/// The active throttles of a process. A thread runs only while all of them allow it.
#[derive(Clone, Debug)]
pub(super) struct Throttles(Vec<Throttle>);

impl Throttles {
    pub(super) const NONE: Self = Self(Vec::new());

    #[inline]
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// Starts a throttle. If a like one is still in effect, that one goes on in its rhythm instead.
    pub(super) fn start(&mut self, throttle: Throttle) {
        let is_continued = |old: &&mut Throttle| {
            throttle.from <= old.until
                && **old == Throttle { from: old.from, until: old.until, ..throttle }
        };
        match self.0.iter_mut().find(is_continued) {
            Some(old) => old.until = old.until.max(throttle.until),
            None => self.0.push(throttle),
        }
    }

    /// Removes the throttles that have ended.
    pub(super) fn remove_ended(&mut self, now: Instant) {
        self.0.retain(|throttle| now < throttle.until);
    }

    /// Returns the latest end of any current stall. Another stall may have started by then.
    pub(super) fn stalled_until(&self, thread: Thread, now: Instant) -> Option<Instant> {
        self.0
            .iter()
            .filter(|throttle| throttle.applies_to(thread))
            .filter_map(|throttle| throttle.stalled_until(now))
            .max()
    }

    /// Returns the worker's CPU time in an interval during which no throttle ends.
    pub(super) fn cpu_time(&self, from: Instant, to: Instant) -> Duration {
        match self.for_worker() {
            WorkerThrottles::None => to.since(from),
            WorkerThrottles::One(throttle) => throttle.cpu_time(from, to),
            WorkerThrottles::Several => {
                let mut cpu_time = Duration::ZERO;
                for slice in self.slices(from).take_while(|slice| slice.from < to) {
                    cpu_time += slice.to.min(to).since(slice.from);
                }
                cpu_time
            }
        }
    }

    /// Returns the time at which the worker has used up the `remaining` CPU time.
    pub(super) fn finishes_at(&self, now: Instant, remaining: Duration) -> Instant {
        match self.for_worker() {
            _ if remaining == Duration::ZERO => now,
            WorkerThrottles::None => now + remaining,
            WorkerThrottles::One(throttle) => throttle.finishes_at(now, remaining),
            WorkerThrottles::Several => {
                let mut remaining = remaining;
                for slice in self.slices(now) {
                    if remaining <= slice.duration() || slice.to == Instant::MAX {
                        return slice.from + remaining;
                    }
                    remaining = remaining.saturating_sub(slice.duration());
                }
                Instant::MAX
            }
        }
    }

    fn for_worker(&self) -> WorkerThrottles<'_> {
        let mut throttles = self.0.iter().filter(|throttle| throttle.applies_to(Thread::Worker));
        match (throttles.next(), throttles.next()) {
            (None, _) => WorkerThrottles::None,
            (Some(only), None) => WorkerThrottles::One(only),
            (Some(_), Some(_)) => WorkerThrottles::Several,
        }
    }

    /// Returns the intervals in which the worker runs, starting at `from`. The iterator is endless:
    /// after the last throttle, its intervals end at [`Instant::MAX`].
    fn slices(&self, from: Instant) -> impl Iterator<Item = TimeRange> {
        let mut at = from;
        std::iter::repeat_with(move || {
            let slice = self.next_slice(at);
            at = slice.to;
            slice
        })
    }

    /// Returns the first interval from `at` on in which every throttle lets the worker run.
    fn next_slice(&self, mut at: Instant) -> TimeRange {
        loop {
            let mut stalled_until = at;
            let mut runs_until = Instant::MAX;
            for throttle in self.0.iter().filter(|throttle| throttle.applies_to(Thread::Worker)) {
                let phase = throttle.phase(at);
                if phase.is_running {
                    runs_until = runs_until.min(phase.until);
                } else {
                    stalled_until = stalled_until.max(phase.until);
                }
            }
            if stalled_until == at {
                return TimeRange::new(at, runs_until);
            }
            // Some throttle stalls the worker. Another may stall it when that one ends.
            at = stalled_until;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(micros: u64) -> Instant {
        Instant::from_micros(micros)
    }

    fn micros(micros: u64) -> Duration {
        Duration::from_micros(micros)
    }

    /// Runs for 10 µs of every 100 µs, during the first millisecond.
    const TEN_PERCENT: Throttle = Throttle {
        from: Instant::ZERO,
        until: Instant::from_micros(1000),
        run: 10,
        stall: 90,
        scope: Thread::Any,
    };

    #[test]
    fn throttle_allows_one_slice_per_period() {
        let throttles = Throttles(vec![TEN_PERCENT]);
        let finishes_at = |remaining| throttles.finishes_at(at(0), micros(remaining));
        assert_eq!(finishes_at(10), at(10));
        assert_eq!(finishes_at(11), at(101));
        assert_eq!(finishes_at(25), at(205));
        // The ten periods provide 100 µs; the rest runs unthrottled.
        assert_eq!(finishes_at(130), at(1030));
        assert_eq!(throttles.stalled_until(Thread::Worker, at(10)), None);
        assert_eq!(throttles.stalled_until(Thread::Worker, at(11)), Some(at(100)));
        assert_eq!(throttles.stalled_until(Thread::Worker, at(100)), None);
        assert_eq!(throttles.cpu_time(at(5), at(205)), micros(20));
    }

    #[test]
    fn long_work_with_long_stalls_does_not_overflow() {
        const LONG: u64 = 1 << 40;
        let throttles = Throttles(vec![Throttle { run: 1, stall: LONG, ..TEN_PERCENT }]);
        // The worker gets 1 µs before the throttle ends at 1000 µs.
        assert_eq!(throttles.finishes_at(at(0), micros(LONG)), at(1000 + LONG - 1));
    }

    #[test]
    fn slice_iteration_matches_the_closed_form() {
        let base =
            Throttle { from: at(7), until: at(1010), run: 10, stall: 33, scope: Thread::Any };
        let closed_form = Throttles(vec![base]);
        // A second throttle that never stalls forces the slice-by-slice path.
        let never_stalls =
            Throttle { from: at(0), until: at(2000), run: 2000, stall: 1, scope: Thread::Worker };
        let iterated = Throttles(vec![base, never_stalls]);

        // Most of the start times are at the edges of the slices [7, 17] and [50, 60].
        for from in [7, 8, 17, 18, 49, 50, 700] {
            for remaining in [0, 1, 9, 10, 11, 100, 230, 500] {
                let from = at(from);
                let remaining = micros(remaining);
                assert_eq!(
                    iterated.finishes_at(from, remaining),
                    closed_form.finishes_at(from, remaining)
                );
                let to = (from + remaining).min(base.until);
                assert_eq!(iterated.cpu_time(from, to), closed_form.cpu_time(from, to));
            }
        }
    }

    #[test]
    fn overlapping_throttles_intersect() {
        let throttles = Throttles(vec![
            TEN_PERCENT,
            Throttle { from: at(105), until: at(305), run: 50, stall: 50, scope: Thread::Worker },
        ]);
        // The first throttle allows [100, 110], [200, 210] and [300, 310]. The second allows
        // [105, 155] and [205, 255], and ends at 305.
        assert_eq!(throttles.cpu_time(at(105), at(305)), micros(5 + 5));
        assert_eq!(throttles.finishes_at(at(105), micros(6)), at(206));
        assert_eq!(throttles.finishes_at(at(105), micros(11)), at(306));
        // Only the first throttle applies to the renewer.
        assert_eq!(throttles.stalled_until(Thread::Renewer, at(160)), Some(at(200)));
        assert_eq!(throttles.stalled_until(Thread::Worker, at(160)), Some(at(205)));
    }
}
