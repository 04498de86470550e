//! Throttling: a thread that runs in slices. What one throttling does is worked out without walking
//! its slices; only where several overlap are they walked.

use crate::kernel::{PauseSetup, Thread};
use crate::time::{Duration, Instant};

/// A thread runs for `run` microseconds, then stalls for `stall`, in turns.
#[derive(Clone, Copy, Debug)]
pub(super) struct Throttle {
    from: Instant,
    until: Instant,
    run: u64,
    stall: u64,
    scope: Thread,
}

impl Throttle {
    /// What a pause in slices begins at `now`; none for a pause of another kind.
    pub(super) fn begun_by(pause: &PauseSetup, now: Instant) -> Option<Self> {
        let (run, stall) = pause.slices?;
        let (run, stall) = (run.micros().max(1), stall.micros());
        Some(Self { from: now, until: now + pause.length, run, stall, scope: pause.scope })
    }

    fn holds(&self, thread: Thread) -> bool {
        self.scope == Thread::Any || self.scope == thread
    }

    fn period(&self) -> u64 {
        self.run + self.stall
    }

    /// Running time from the beginning to `now`, which is not after its end.
    fn running(&self, now: Instant) -> u64 {
        let passed = now.since(self.from).micros();
        passed / self.period() * self.run + (passed % self.period()).min(self.run)
    }

    fn ran(&self, from: Instant, to: Instant) -> Duration {
        Duration::from_micros(self.running(to) - self.running(from))
    }

    /// When a thread that is held by nothing else will have run for `left`, which is not zero.
    fn has_run_at(&self, now: Instant, left: Duration) -> Instant {
        let target = self.running(now) + left.micros();
        // The end of a slice belongs to it, hence the one off.
        let slices = (target - 1) / self.run;
        let within = slices * self.period() + target - slices * self.run;
        let at = self.from + Duration::from_micros(within);
        if at <= self.until {
            return at;
        }
        self.until + left.saturating_sub(self.ran(now, self.until))
    }

    /// The beginning of the next slice, if it stalls at `now`. The end of a slice still runs.
    fn stalled_until(&self, now: Instant) -> Option<Instant> {
        let passed = now.since(self.from).micros();
        if passed % self.period() <= self.run || now >= self.until {
            return None;
        }
        let next = self.from + Duration::from_micros((passed / self.period() + 1) * self.period());
        Some(next.min(self.until))
    }

    /// Whether it lets run from `at` on, and until when that stays so.
    fn turn(&self, at: Instant) -> (bool, Instant) {
        if at >= self.until {
            return (true, Instant::MAX);
        }
        let passed = at.since(self.from).micros();
        let runs = passed % self.period() < self.run;
        let begun = passed / self.period() * self.period();
        let next = begun + if runs { self.run } else { self.period() };
        (runs, (self.from + Duration::from_micros(next)).min(self.until))
    }
}

/// All that throttles a process at once: a thread runs while each of them lets it.
#[derive(Clone, Debug)]
pub(super) struct Throttles(Vec<Throttle>);

impl Throttles {
    pub(super) const NONE: Self = Self(Vec::new());

    #[inline]
    pub(super) fn is_none(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    pub(super) fn begin(&mut self, throttle: Throttle) {
        self.0.push(throttle);
    }

    /// Forgets those that are over.
    pub(super) fn end(&mut self, now: Instant) {
        self.0.retain(|throttle| now < throttle.until);
    }

    /// Until when one of them stalls the thread at `now`; another may stall it then.
    pub(super) fn stalled_until(&self, thread: Thread, now: Instant) -> Option<Instant> {
        self.0.iter().filter(|it| it.holds(thread)).filter_map(|it| it.stalled_until(now)).max()
    }

    /// How long the worker runs between two instants, the later not after the end of any.
    pub(super) fn ran(&self, from: Instant, to: Instant) -> Duration {
        match self.of_worker() {
            (None, _) => to.since(from),
            (Some(one), false) => one.ran(from, to),
            (Some(_), true) => {
                let slices = self.slices(from).take_while(|(begin, _)| *begin < to);
                slices.fold(Duration::ZERO, |ran, (begin, end)| ran + end.min(to).since(begin))
            }
        }
    }

    /// When the worker will have run for `left`, if none is added.
    pub(super) fn has_run_at(&self, now: Instant, left: Duration) -> Instant {
        match self.of_worker() {
            _ if left == Duration::ZERO => now,
            (None, _) => now + left,
            (Some(one), false) => one.has_run_at(now, left),
            (Some(_), true) => {
                let mut left = left;
                for (begin, end) in self.slices(now) {
                    let slice = end.since(begin);
                    if left <= slice || end == Instant::MAX {
                        return begin + left;
                    }
                    left = left.saturating_sub(slice);
                }
                Instant::MAX
            }
        }
    }

    /// A throttling of the worker, and whether there are more.
    fn of_worker(&self) -> (Option<&Throttle>, bool) {
        let mut held = self.0.iter().filter(|it| it.holds(Thread::Worker));
        (held.next(), held.next().is_some())
    }

    /// The stretches from `from` on in which all of them let the worker run.
    fn slices(&self, from: Instant) -> impl Iterator<Item = (Instant, Instant)> {
        let mut at = from;
        std::iter::from_fn(move || {
            loop {
                let (mut begin, mut end) = (at, Instant::MAX);
                for throttle in self.0.iter().filter(|it| it.holds(Thread::Worker)) {
                    match throttle.turn(at) {
                        (true, until) => end = end.min(until),
                        (false, until) => begin = begin.max(until),
                    }
                }
                if begin == at {
                    at = end;
                    return Some((begin, end));
                }
                at = begin;
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::ProcessId;

    fn at(micros: u64) -> Instant {
        Instant::from_micros(micros)
    }

    fn micros(micros: u64) -> Duration {
        Duration::from_micros(micros)
    }

    fn throttle(from: u64, length: u64, run: u64, stall: u64, scope: Thread) -> Throttle {
        let slices = Some((micros(run), micros(stall)));
        let (process, length) = (ProcessId(0), micros(length));
        let pause = PauseSetup { process, at: None, length, scope, stops_clock: false, slices };
        Throttle::begun_by(&pause, at(from)).expect("has slices")
    }

    #[test]
    fn one_throttling_lets_run_one_slice_in_each_period() {
        let one = Throttles(vec![throttle(0, 1000, 10, 90, Thread::Any)]);
        let reached = |left| one.has_run_at(at(0), micros(left));
        assert_eq!(reached(10), at(10));
        assert_eq!(reached(11), at(101));
        assert_eq!(reached(25), at(205));
        // 100 in the ten periods, the rest afterwards.
        assert_eq!(reached(130), at(1030));
        assert_eq!(one.stalled_until(Thread::Worker, at(10)), None);
        assert_eq!(one.stalled_until(Thread::Worker, at(11)), Some(at(100)));
        assert_eq!(one.stalled_until(Thread::Worker, at(100)), None);
        assert_eq!(one.ran(at(5), at(205)), micros(20));
    }

    #[test]
    fn walked_slices_say_the_same_as_those_worked_out() {
        // A second one that never stalls changes nothing, and has everything walked.
        let one = throttle(7, 1003, 10, 33, Thread::Any);
        let alone = Throttles(vec![one]);
        let walked = Throttles(vec![one, throttle(0, 2000, 2000, 1, Thread::Worker)]);
        for from in [7, 8, 17, 18, 49, 50, 700] {
            for left in [0, 1, 9, 10, 11, 100, 230, 500] {
                let (from, left) = (at(from), micros(left));
                assert_eq!(walked.has_run_at(from, left), alone.has_run_at(from, left));
                let to = (from + left).min(at(1010));
                assert_eq!(walked.ran(from, to), alone.ran(from, to));
            }
        }
    }

    #[test]
    fn several_let_run_only_what_each_of_them_does() {
        let both = Throttles(vec![
            throttle(0, 1000, 10, 90, Thread::Any),
            throttle(105, 200, 50, 50, Thread::Worker),
        ]);
        // The first runs in [100, 110], [200, 210], [300, 310]; the second in [105, 155],
        // [205, 255] and is over at 305.
        assert_eq!(both.ran(at(105), at(305)), micros(5 + 5));
        assert_eq!(both.has_run_at(at(105), micros(6)), at(206));
        assert_eq!(both.has_run_at(at(105), micros(11)), at(306));
        // The renewer is held by the first alone.
        assert_eq!(both.stalled_until(Thread::Renewer, at(160)), Some(at(200)));
        assert_eq!(both.stalled_until(Thread::Worker, at(160)), Some(at(205)));
    }
}
