//! The clocks, pauses and timers of one process.
//!
//! Clocks are computed from true time on demand. Both run at the process's own rate. The wall clock
//! adds an offset, and the monotonic clock leaves out *suspensions*: the pauses that stop it.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::throttle::{Throttle, Throttles};
use crate::sim::kernel::{PauseSetup, ProcessSetup, Thread};
use crate::sim::time::{Duration, Instant, LocalTime, TimeRange};

/// The number of timers per process.
pub const TIMER_SLOTS: usize = 9;

const MILLION: i64 = 1_000_000;

const NO_SUSPENSION: TimeRange = TimeRange::new(Instant::ZERO, Instant::ZERO);

/// The condition on which a timer fires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    /// The monotonic clock reaches this time.
    Monotonic(LocalTime),
    /// The wall clock reaches this time.
    Wall(LocalTime),
    /// True time reaches this instant. Only for times that a scenario specifies.
    TrueTime(Instant),
    /// The worker thread has run for this long, not counting pauses (a "CPU timer").
    CpuTime(Duration),
}

/// Simultaneous readings of a process's two clocks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Readings {
    /// The monotonic clock, which never steps but may stop while the machine is suspended.
    pub monotonic: LocalTime,
    /// The wall clock, which can be stepped in either direction.
    pub wall: LocalTime,
}

/// Returns the reading of a clock that has run at this rate since time zero.
pub const fn drifted(at: Instant, rate_ppm: i64) -> LocalTime {
    LocalTime::from_micros(at.micros() as i64 * (MILLION + rate_ppm) / MILLION)
}

/// The state of a timer slot.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timer {
    /// Identifies the timer's latest queued event. Events with another generation are ignored.
    pub(crate) generation: u32,
    /// The time of the queued event. If the timer is postponed, that event stays in the queue and
    /// is requeued when it comes up. Most timeouts are reset long before they fire, so this is
    /// cheaper than queuing a new event on every reset.
    pub(crate) queued_for: Option<Instant>,
    /// The expected firing time, or `None` while the timer is waiting for its thread to resume.
    pub(crate) due_at: Option<Instant>,
    /// Makes timers that are due at the same instant fire in the order in which they were set.
    pub(crate) ordinal: u64,
    /// Whether the timer is waiting to fire. Canceling it leaves its event in the queue.
    pub(crate) is_set: bool,
    pub(crate) when: When,
    /// The thread that must be running for the timer to fire.
    pub(crate) thread: Thread,
    /// The record that caused the timer to be set.
    pub(crate) cause: Option<RecordId>,
    /// For [`When::CpuTime`], the time at which the remaining duration was last updated.
    pub(crate) charged_at: Instant,
}

impl Timer {
    pub(crate) const UNSET: Self = Self {
        generation: 0,
        queued_for: None,
        due_at: None,
        ordinal: 0,
        is_set: false,
        when: When::TrueTime(Instant::ZERO),
        thread: Thread::Any,
        cause: None,
        charged_at: Instant::ZERO,
    };
}

/// The time until which each thread is paused.
#[derive(Clone, Copy, Debug)]
struct PausedUntil {
    worker: Instant,
    renewer: Instant,
}

impl PausedUntil {
    const NONE: Self = Self { worker: Instant::ZERO, renewer: Instant::ZERO };

    /// Pauses the threads in `scope` until at least `until`.
    fn extend(&mut self, until: Instant, scope: Thread) {
        if scope != Thread::Renewer {
            self.worker = self.worker.max(until);
        }
        if scope != Thread::Worker {
            self.renewer = self.renewer.max(until);
        }
    }
}

/// The state of one process.
#[derive(Clone, Debug)]
pub(crate) struct Process {
    /// The number of crashes so far. Steps and deferred messages carry this count, so that the
    /// kernel can drop those from before the last crash.
    pub(crate) incarnation: u16,
    pub(crate) is_down: bool,
    /// Whether the process has exited by itself, and has not crashed since.
    pub(crate) is_halted: bool,
    /// The earliest time at which the process restarts after the shutdown in progress.
    pub(crate) restarts_at: Option<Instant>,
    /// See [`ProcessSetup::hosted_by`].
    pub(crate) host: Option<ProcessId>,
    paused: PausedUntil,
    /// The part of `paused` that a crash does not end.
    machine_paused: PausedUntil,
    /// The end of the suspensions that a crash does not end.
    machine_suspended_until: Instant,
    throttles: Throttles,
    /// The record that ended the last pause.
    pub(crate) resumed_by: Option<RecordId>,
    /// The drift of both clocks in parts per million; positive is fast.
    rate_ppm: i64,
    /// The offset of the wall clock in microseconds, excluding drift.
    pub(crate) wall_offset: i64,
    /// The total duration in microseconds of all suspensions before `last_suspension`.
    suspended_before: u64,
    /// The latest suspension (a pause that stops the monotonic clock).
    last_suspension: TimeRange,
    pub(crate) timers: [Timer; TIMER_SLOTS],
    pub(crate) alarm: Timer,
}

impl Process {
    const INITIAL: Self = Self {
        incarnation: 0,
        is_down: false,
        is_halted: false,
        restarts_at: None,
        host: None,
        paused: PausedUntil::NONE,
        machine_paused: PausedUntil::NONE,
        machine_suspended_until: Instant::ZERO,
        throttles: Throttles::NONE,
        resumed_by: None,
        rate_ppm: 0,
        wall_offset: 0,
        suspended_before: 0,
        last_suspension: NO_SUSPENSION,
        timers: [Timer::UNSET; TIMER_SLOTS],
        alarm: Timer::UNSET,
    };

    pub(crate) fn new(setup: &ProcessSetup) -> Self {
        let mut process = Self::INITIAL;
        process.reset(setup);
        process
    }

    /// Resets the process in place, which is cheaper than rebuilding its timers.
    pub(crate) fn reset(&mut self, setup: &ProcessSetup) {
        // Destructure exhaustively, so that a new field cannot be forgotten.
        let Self {
            incarnation,
            is_down,
            is_halted,
            restarts_at,
            host,
            paused,
            machine_paused,
            machine_suspended_until,
            throttles,
            resumed_by,
            rate_ppm,
            wall_offset,
            suspended_before,
            last_suspension,
            timers,
            alarm,
        } = self;
        *incarnation = 0;
        *is_down = false;
        *is_halted = false;
        *restarts_at = None;
        *host = setup.hosted_by;
        *paused = PausedUntil::NONE;
        *machine_paused = PausedUntil::NONE;
        *machine_suspended_until = Instant::ZERO;
        throttles.clear();
        *resumed_by = None;
        *rate_ppm = i64::from(setup.rate_ppm);
        *wall_offset = setup.offset.micros();
        *suspended_before = 0;
        *last_suspension = NO_SUSPENSION;
        // Setting a timer overwrites its other fields.
        for timer in timers.iter_mut().chain([alarm]) {
            timer.generation = 0;
            timer.queued_for = None;
            timer.is_set = false;
        }
    }

    #[inline]
    pub(crate) fn readings(&self, now: Instant) -> Readings {
        if self.follows_true_time() {
            let micros = now.micros() as i64;
            return Readings {
                monotonic: LocalTime::from_micros(micros),
                wall: LocalTime::from_micros(micros + self.wall_offset),
            };
        }

        let awake_micros = now.micros() - self.suspended_micros(now);
        Readings {
            monotonic: LocalTime::from_micros(self.local_micros(awake_micros)),
            wall: LocalTime::from_micros(self.local_micros(now.micros()) + self.wall_offset),
        }
    }

    /// Returns whether the monotonic clock equals true time, which is the common case.
    #[inline]
    fn follows_true_time(&self) -> bool {
        self.rate_ppm == 0 && self.last_suspension.to == NO_SUSPENSION.to
    }

    /// Converts true microseconds to local ones.
    fn local_micros(&self, micros: u64) -> i64 {
        if self.rate_ppm == 0 {
            return micros as i64;
        }
        drifted(Instant::from_micros(micros), self.rate_ppm).micros()
    }

    /// Converts local microseconds to true ones, rounding up.
    fn true_micros(&self, local: i64) -> u64 {
        let local = local.max(0);
        if self.rate_ppm == 0 {
            return local as u64;
        }
        // The product can overflow 64 bits.
        let local = i128::from(local);
        let million = i128::from(MILLION);
        let rate = million + i128::from(self.rate_ppm);
        let rounded_up = (local * million + rate - 1) / rate;
        rounded_up.min(i128::from(Instant::MAX.micros())) as u64
    }

    /// Returns the microseconds for which the monotonic clock has been suspended up to `now`.
    fn suspended_micros(&self, now: Instant) -> u64 {
        let TimeRange { from, to } = self.last_suspension;
        self.suspended_before + now.min(to).since(from).micros()
    }

    /// Returns the first instant from `now` on at which `when` holds, assuming no new faults.
    #[inline]
    pub(crate) fn reached_at(&self, now: Instant, when: When) -> Instant {
        match when {
            When::Monotonic(local) if self.follows_true_time() => {
                Instant::from_micros(local.micros().max(0) as u64).max(now)
            }
            _ => self.reached_at_slow(now, when),
        }
    }

    #[inline(never)]
    fn reached_at_slow(&self, now: Instant, when: When) -> Instant {
        match when {
            When::TrueTime(at) => at.max(now),
            When::Monotonic(local) => {
                // A time that has already passed is reached now, even during a suspension.
                if self.readings(now).monotonic >= local {
                    return now;
                }
                // Any later time is reached only after the last suspension has ended.
                let suspended_micros =
                    self.suspended_before + self.last_suspension.duration().micros();
                let awake_micros = self.true_micros(local.micros());
                Instant::from_micros(awake_micros.saturating_add(suspended_micros)).max(now)
            }
            When::Wall(local) => {
                Instant::from_micros(self.true_micros(local.micros() - self.wall_offset)).max(now)
            }
            When::CpuTime(remaining) => self.throttles.finishes_at(now, remaining),
        }
    }

    /// Returns the worker's CPU time in an interval during which no pause starts or ends.
    pub(crate) fn cpu_time(&self, from: Instant, to: Instant) -> Duration {
        if to <= self.paused.worker {
            return Duration::ZERO;
        }
        self.throttles.cpu_time(from, to)
    }

    /// Returns whether no thread is paused or throttled.
    #[inline]
    pub(crate) fn is_running(&self, now: Instant) -> bool {
        now >= self.paused.worker && now >= self.paused.renewer && self.throttles.is_empty()
    }

    /// Returns the time at which `thread` resumes, or `None` if it is running.
    #[inline]
    pub(crate) fn paused_until(&self, thread: Thread, now: Instant) -> Option<Instant> {
        if self.is_running(now) {
            return None;
        }
        let resumes_at = |thread, until: Instant| {
            if now < until { Some(until) } else { self.throttles.stalled_until(thread, now) }
        };
        let worker = || resumes_at(Thread::Worker, self.paused.worker);
        let renewer = || resumes_at(Thread::Renewer, self.paused.renewer);
        match thread {
            Thread::Worker => worker(),
            Thread::Renewer => renewer(),
            // The process is paused only while both threads are.
            Thread::Any => Some(worker()?.min(renewer()?)),
        }
    }

    /// Returns whether the worker is paused. Throttling does not count.
    pub(crate) fn is_worker_paused(&self, now: Instant) -> bool {
        now < self.paused.worker
    }

    /// Starts a pause at `now`.
    pub(crate) fn pause(&mut self, now: Instant, pause: &PauseSetup) {
        let until = now + pause.duration;
        if pause.stops_clock {
            // Suspensions that overlap merge into one.
            if now >= self.last_suspension.to {
                self.suspended_before += self.last_suspension.duration().micros();
                self.last_suspension = TimeRange::new(now, until);
            } else {
                self.last_suspension.to = self.last_suspension.to.max(until);
            }
        }
        if pause.stops_clock && pause.survives_crash {
            self.machine_suspended_until = self.machine_suspended_until.max(until);
        }
        match Throttle::from_pause(pause, now) {
            Some(throttle) => self.throttles.start(throttle),
            None if pause.survives_crash => self.pause_machine(until, pause.scope),
            None => self.paused.extend(until, pause.scope),
        }
    }

    /// Pauses the threads in `scope` until at least `until`, even if the process crashes.
    pub(crate) fn pause_machine(&mut self, until: Instant, scope: Thread) {
        self.paused.extend(until, scope);
        self.machine_paused.extend(until, scope);
    }

    /// Ends the pauses that die with the process when it crashes at `now`.
    pub(crate) fn end_own_pauses(&mut self, now: Instant) {
        self.paused = self.machine_paused;
        let suspended_until = self.machine_suspended_until.max(now);
        self.last_suspension.to = self.last_suspension.to.min(suspended_until);
    }

    /// Removes the throttles that have ended.
    pub(crate) fn remove_ended_throttles(&mut self, now: Instant) {
        self.throttles.remove_ended(now);
    }

    /// Cancels all timers after a crash. The alarm stays set, because its only purpose is to
    /// record events in the trace, such as an expiry while the process is down.
    pub(crate) fn cancel_timers(&mut self) {
        for timer in &mut self.timers {
            timer.generation += 1;
            timer.queued_for = None;
            timer.is_set = false;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::time::Offset;

    fn at(micros: u64) -> Instant {
        Instant::from_micros(micros)
    }

    fn drifting_process(rate_ppm: i32) -> Process {
        Process::new(&ProcessSetup { rate_ppm, ..ProcessSetup::default() })
    }

    fn pause(micros: u64, scope: Thread) -> PauseSetup {
        PauseSetup {
            process: ProcessId(0),
            at: None,
            duration: Duration::from_micros(micros),
            scope,
            stops_clock: false,
            survives_crash: false,
            slices: None,
        }
    }

    #[test]
    fn timers_fire_at_the_first_instant_a_drifting_clock_allows() {
        for rate in [-200_000, -3, 0, 7, 200_000] {
            let process = drifting_process(rate);
            for local in [1, 999, 1_000_000, 10_000_001] {
                let when = When::Monotonic(LocalTime::from_micros(local));
                let reached_at = process.reached_at(Instant::ZERO, when);
                assert!(process.readings(reached_at).monotonic.micros() >= local);
                let before = Instant::from_micros(reached_at.micros() - 1);
                assert!(process.readings(before).monotonic.micros() < local);
            }
        }
    }

    #[test]
    fn suspension_stops_only_the_monotonic_clock() {
        let mut process = Process::new(&ProcessSetup::default());
        let mut suspend = pause(100, Thread::Any);
        suspend.stops_clock = true;
        process.pause(at(50), &suspend);
        assert_eq!(process.readings(at(120)).monotonic, LocalTime::from_micros(50));
        let after = process.readings(at(170));
        assert_eq!(after.monotonic, LocalTime::from_micros(70));
        assert_eq!(after.wall, LocalTime::from_micros(170));
        // Suspensions accumulate.
        process.pause(at(200), &suspend);
        assert_eq!(process.readings(at(400)).monotonic, LocalTime::from_micros(200));
    }

    #[test]
    fn a_wall_clock_steps_and_the_monotonic_one_does_not() {
        let setup = ProcessSetup { offset: Offset::from_micros(-5), ..ProcessSetup::default() };
        let mut process = Process::new(&setup);
        assert_eq!(process.readings(at(10)).wall, LocalTime::from_micros(5));
        process.wall_offset += 100;
        assert_eq!(process.readings(at(10)).wall, LocalTime::from_micros(105));
        assert_eq!(process.readings(at(10)).monotonic, LocalTime::from_micros(10));
    }

    #[test]
    fn overlapping_pauses_merge_per_thread() {
        let mut process = Process::new(&ProcessSetup::default());
        process.pause(at(10), &pause(20, Thread::Any));
        process.pause(at(20), &pause(5, Thread::Worker));
        assert_eq!(process.paused_until(Thread::Worker, at(25)), Some(at(30)));
        process.pause(at(28), &pause(10, Thread::Worker));
        assert_eq!(process.paused_until(Thread::Worker, at(30)), Some(at(38)));
        assert_eq!(process.paused_until(Thread::Renewer, at(30)), None);
        assert_eq!(process.paused_until(Thread::Any, at(30)), None);
    }
}
