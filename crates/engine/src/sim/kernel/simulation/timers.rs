//! Timers, alarms, and deferring events while a process is paused.
//!
//! Timers are lazy. Canceling or postponing one leaves its event in the queue, and so does a clock
//! that stops. When the event comes up, it is checked against the timer's state, and is then
//! dropped, queued again or delivered.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::process::Timer;
use crate::sim::kernel::queue::{Class, Event, Key};
use crate::sim::kernel::{Kernel, Thread, Wake, When};
use crate::sim::time::Instant;

impl<P: Copy> Kernel<P> {
    /// Handles a timer's event, and returns the process to wake if the timer is really due.
    pub(super) fn fire_timer(
        &mut self,
        key: Key,
        process: ProcessId,
        slot: u8,
        generation: u32,
    ) -> Option<(ProcessId, Wake<P>)> {
        let timer = &mut self.processes[process.index()].timers[slot as usize];
        if timer.generation != generation {
            // Another event has replaced this one, or the process has gone down since.
            return None;
        }
        timer.queued_for = None;
        if !timer.is_set {
            return None;
        }
        // The timer was reset after this event was queued.
        if timer.ordinal != key.ordinal() {
            self.queue_timer(process, slot);
            return None;
        }

        let timer = *timer;
        let event = Event::Timer { process, slot, generation };
        if self.defer_if_paused(key, process, timer.thread, event) {
            self.processes[process.index()].timers[slot as usize].due_at = None;
            return None;
        }

        // The event is early if the clock has since been suspended or set back. CPU timers are
        // never early, because every pause reschedules them.
        if !matches!(timer.when, When::CpuTime(_)) {
            let state = &mut self.processes[process.index()];
            let reached_at = state.reached_at(self.now, timer.when);
            if reached_at > self.now {
                state.timers[slot as usize].due_at = Some(reached_at);
                self.queue_timer(process, slot);
                return None;
            }
        }

        self.processes[process.index()].timers[slot as usize].is_set = false;
        self.cause = self.cause_of_deferred(key, process).or(timer.cause);
        Some((process, Wake::Timer { slot }))
    }

    /// Handles an alarm's event. Unlike a timer, the alarm also fires during a pause.
    pub(super) fn fire_alarm(
        &mut self,
        process: ProcessId,
        generation: u32,
    ) -> Option<(ProcessId, Wake<P>)> {
        let state = &mut self.processes[process.index()];
        if state.alarm.generation != generation || !state.alarm.is_set {
            return None;
        }

        // The event is early if the clock has since been suspended or set back.
        let reached_at = state.reached_at(self.now, state.alarm.when);
        if reached_at > self.now {
            self.queue.push(reached_at, Class::Clock, Event::Alarm { process, generation });
            return None;
        }

        state.alarm.is_set = false;
        self.cause = state.alarm.cause;
        Some((process, Wake::Alarm))
    }

    /// Returns the record that ended the last pause, or `None` if the event was not deferred.
    pub(super) fn cause_of_deferred(&self, key: Key, process: ProcessId) -> Option<RecordId> {
        if key.is_deferred() { self.processes[process.index()].resumed_by } else { None }
    }

    /// Defers an event if its thread is paused, and returns whether it did.
    ///
    /// Every event passes through here, so only the fast path is inlined.
    #[inline(always)]
    pub(super) fn defer_if_paused(
        &mut self,
        key: Key,
        process: ProcessId,
        thread: Thread,
        event: Event,
    ) -> bool {
        let state = &self.processes[process.index()];
        if state.host.is_none() && state.is_running(self.now) {
            return false;
        }
        self.defer_until_resumed(key, process, thread, event)
    }

    /// Puts an event back into the queue until the end of the pause that stops its thread or its
    /// host, if there is one. The process learns nothing of this: it just sees the event late.
    /// Returns whether the event was put back.
    #[inline(never)]
    fn defer_until_resumed(
        &mut self,
        key: Key,
        process: ProcessId,
        thread: Thread,
        event: Event,
    ) -> bool {
        let state = &self.processes[process.index()];
        let host = state.host.map(|host| &self.processes[host.index()]);
        let own_pause_end = state.paused_until(thread, self.now);
        let host_pause_end = host.and_then(|host| host.paused_until(thread, self.now));
        let Some(until) = own_pause_end.max(host_pause_end) else { return false };
        self.queue.defer(key, until, event);
        true
    }

    pub(super) fn set_timer(&mut self, process: ProcessId, slot: u8, thread: Thread, when: When) {
        let now = self.now;
        let cause = self.cause;
        let state = &mut self.processes[process.index()];
        // A fault can wake a process that is down, but nothing runs in it afterward.
        if state.is_down {
            return;
        }
        // The CPU timer of a paused worker is queued when the worker resumes.
        let is_blocked = matches!(when, When::CpuTime(_)) && state.is_worker_paused(now);
        let due_at = if is_blocked { None } else { Some(state.reached_at(now, when)) };
        let ordinal = self.queue.reserve_ordinal();

        let timer = &mut state.timers[slot as usize];
        *timer = Timer {
            // An event that is already queued may serve the new setting too.
            generation: timer.generation,
            queued_for: timer.queued_for,
            due_at,
            ordinal,
            is_set: true,
            when,
            thread,
            cause,
            charged_at: now,
        };
        self.queue_timer(process, slot);
    }

    /// Queues an event for a timer, unless the timer has an event queued at or before its due time.
    pub(super) fn queue_timer(&mut self, process: ProcessId, slot: u8) {
        let timer = &mut self.processes[process.index()].timers[slot as usize];
        let Some(due_at) = timer.due_at else { return };
        if timer.queued_for.is_some_and(|queued| queued <= due_at) {
            return;
        }
        timer.generation += 1;
        timer.queued_for = Some(due_at);
        let event = Event::Timer { process, slot, generation: timer.generation };
        self.queue.push_reserved(due_at, Class::Timer, timer.ordinal, event);
    }

    /// Sets the alarm and returns the time at which it will fire.
    pub(super) fn set_alarm(&mut self, process: ProcessId, when: When) -> Instant {
        let now = self.now;
        let cause = self.cause;
        let state = &mut self.processes[process.index()];
        let generation = state.alarm.generation + 1;
        state.alarm =
            Timer { generation, is_set: true, when, cause, charged_at: now, ..Timer::UNSET };
        let at = state.reached_at(now, when);
        self.queue.push(at, Class::Clock, Event::Alarm { process, generation });
        at
    }

    /// Deducts elapsed CPU time from the CPU timers. Must be called before a pause starts or ends.
    pub(super) fn charge_cpu_time(&mut self, process: ProcessId) {
        let now = self.now;
        let state = &mut self.processes[process.index()];
        for slot in 0..state.timers.len() {
            let timer = state.timers[slot];
            if timer.is_set
                && let When::CpuTime(remaining) = timer.when
            {
                let cpu_time = state.cpu_time(timer.charged_at, now);
                state.timers[slot].when = When::CpuTime(remaining.saturating_sub(cpu_time));
                state.timers[slot].charged_at = now;
            }
        }
    }

    /// Reschedules the CPU timers after a pause has started or ended.
    pub(super) fn reschedule_cpu_timers(&mut self, process: ProcessId) {
        for slot in 0..self.processes[process.index()].timers.len() {
            let timer = self.processes[process.index()].timers[slot];
            if timer.is_set && matches!(timer.when, When::CpuTime(_)) {
                // `set_timer` stores the current cause, but the timer must keep its original one.
                let cause = std::mem::replace(&mut self.cause, timer.cause);
                self.set_timer(process, slot as u8, timer.thread, timer.when);
                self.cause = cause;
            }
        }
    }
}
