//! Pauses, crashes, shutdowns, clock steps and link faults.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::queue::{Class, Event};
use crate::sim::kernel::union::FaultUnion;
use crate::sim::kernel::{
    FaultKind, Kernel, KernelRecordKind, Observer, PauseSetup, Setup, Thread, Wake, When,
};
use crate::sim::time::{Duration, Instant, Offset};

/// The time for which the pauses after one step stop each thread.
#[derive(Default)]
pub(super) struct PinnedTime {
    worker: Duration,
    renewer: Duration,
}

impl<P: Copy> Kernel<P> {
    pub(super) fn start_pause<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        pause: u16,
        observer: &mut O,
    ) {
        let spec = &setup.pauses[pause as usize];
        let PauseSetup { process, duration, .. } = *spec;
        if !self.can_start_pause(setup, pause) {
            return;
        }
        self.charge_cpu_time(process);
        self.processes[process.index()].pause(self.now, spec);
        self.active_pauses.push(pause);

        let until = self.now + duration;
        self.record(process, KernelRecordKind::PauseStarted { pause, until }, observer);
        self.queue.push(until, Class::Resume, Event::PauseEnd { pause });
        self.reschedule_cpu_timers(process);
    }

    /// Starts a pause that follows a step, or queues it behind the others that follow that step.
    /// `ahead` is their total length so far.
    pub(super) fn start_pinned_pause<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        pause: u16,
        ahead: &mut PinnedTime,
        observer: &mut O,
    ) {
        let PauseSetup { process, duration, scope, .. } = setup.pauses[usize::from(pause)];
        let ahead = if scope == Thread::Renewer { &mut ahead.renewer } else { &mut ahead.worker };
        if *ahead == Duration::ZERO {
            self.start_pause(setup, pause, observer);
        } else {
            // This class precedes the deferred events, so the process does nothing in between.
            let incarnation = self.processes[process.index()].incarnation;
            let event = Event::NextPause { pause, incarnation };
            self.queue.push(self.now + *ahead, Class::Resume, event);
        }
        *ahead += duration;
    }

    fn can_start_pause(&self, setup: &Setup, pause: u16) -> bool {
        let spec = &setup.pauses[usize::from(pause)];
        let state = &self.processes[spec.process.index()];
        // Only its machine can be paused while a process is down.
        let has_target = !state.is_halted && (!state.is_down || spec.survives_crash);
        has_target && !self.active_pauses.contains(&pause)
    }

    /// Starts the like pauses that are due at the end of `ending`, so that the process cannot run
    /// in between.
    pub(super) fn start_touching_pauses<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        ending: u16,
        observer: &mut O,
    ) {
        for (index, next) in setup.pauses.iter().enumerate() {
            if next.at == Some(self.now) && next.is_like(&setup.pauses[usize::from(ending)]) {
                self.start_pause(setup, index as u16, observer);
            }
        }
    }

    pub(super) fn end_pause<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        pause: u16,
        observer: &mut O,
    ) {
        // A crash may have ended the pause already.
        let Some(index) = self.active_pauses.iter().position(|it| *it == pause) else { return };
        self.active_pauses.remove(index);

        let process = setup.pauses[pause as usize].process;
        self.charge_cpu_time(process);
        self.processes[process.index()].remove_ended_throttles(self.now);
        let number = self.record(process, KernelRecordKind::PauseEnded { pause }, observer);
        self.processes[process.index()].resumed_by = Some(number);
        self.reschedule_cpu_timers(process);
    }

    pub(super) fn step_clock<N: Copy, O: Observer<P, N>>(
        &mut self,
        process: ProcessId,
        by: Offset,
        observer: &mut O,
    ) -> (ProcessId, Wake<P>) {
        self.processes[process.index()].wall_offset += by.micros();
        self.cause = Some(self.record(process, KernelRecordKind::ClockStepped { by }, observer));

        // Reschedule wall clock timers, except those that a pause has already deferred.
        for slot in 0..self.processes[process.index()].timers.len() {
            let timer = self.processes[process.index()].timers[slot];
            if timer.is_set && timer.due_at.is_some() && matches!(timer.when, When::Wall(_)) {
                let state = &mut self.processes[process.index()];
                state.timers[slot].due_at = Some(state.reached_at(self.now, timer.when));
                self.queue_timer(process, slot as u8);
            }
        }
        (process, Wake::ClockStepped)
    }

    /// Starts the fault with this index, and returns the process to wake, if any.
    pub(super) fn start_fault<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        fault: u16,
        observer: &mut O,
    ) -> Option<(ProcessId, Wake<P>)> {
        let spec = &setup.faults[fault as usize];
        if let FaultKind::ClockStep(process, by) = spec.kind {
            // A clock step has its own kind of record instead of `FaultStarted`.
            return Some(self.step_clock(process, by, observer));
        }

        let process = affected_process(&spec.kind);
        let number = self.record(process, KernelRecordKind::FaultStarted { fault }, observer);
        self.cause = Some(number);

        if let FaultKind::Custom(_) = spec.kind {
            return Some((process, Wake::Fault { fault }));
        }
        if self.unions.iter().any(|union| union.includes(setup, spec)) {
            return None;
        }
        let union = FaultUnion::new(setup, fault);
        self.unions.push(union);

        let ends_at = union.end();
        match spec.kind {
            FaultKind::Crash(..) => return self.crash(setup, process, ends_at, observer),
            FaultKind::Shutdown(_) => {
                self.request_shutdown(process, ends_at, number);
                return None;
            }
            FaultKind::Stall(_) => {
                self.processes[process.index()].pause_machine(union.until, Thread::Any);
            }
            _ => self.network.apply(fault, &spec.kind),
        }

        // Only stalls and link faults get this far, and only they have an end to record.
        if let Some(at) = ends_at {
            self.queue.push(at, Class::Resume, Event::FaultEnd { fault });
        }
        None
    }

    /// Ends a stall or a link fault.
    pub(super) fn end_fault<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        fault: u16,
        observer: &mut O,
    ) {
        let kind = &setup.faults[fault as usize].kind;
        self.network.revert(fault, kind);
        let process = affected_process(kind);
        let number = self.record(process, KernelRecordKind::FaultEnded { fault }, observer);
        if matches!(kind, FaultKind::Stall(_)) {
            self.processes[process.index()].resumed_by = Some(number);
        }
    }

    /// Brings a process back up, unless a crash keeps it down for longer. `cause` is the record of
    /// its crash or exit.
    pub(super) fn restart<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        process: ProcessId,
        cause: RecordId,
        observer: &mut O,
    ) -> Option<(ProcessId, Wake<P>)> {
        let state = &mut self.processes[process.index()];
        if let Some(crash) = self.unions.iter().find(|it| it.keeps_down(setup, process, self.now)) {
            state.restarts_at = crash.end();
            if let Some(at) = crash.end() {
                self.queue.push(at, Class::Resume, Event::Restart { process, cause });
            }
            return None;
        }

        state.is_down = false;
        state.restarts_at = None;
        let kind = KernelRecordKind::Restarted;
        self.cause = Some(self.record_with_cause(process, Some(cause), kind, observer));
        Some((process, Wake::Restarted))
    }

    fn crash<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        process: ProcessId,
        restarts_at: Option<Instant>,
        observer: &mut O,
    ) -> Option<(ProcessId, Wake<P>)> {
        if self.processes[process.index()].is_down {
            return None;
        }
        // The crash replaces any shutdown in progress.
        self.processes[process.index()].restarts_at = None;
        self.take_down(process);
        let number = self.record(process, KernelRecordKind::Crashed, observer);
        self.cause = Some(number);
        self.end_own_pauses(setup, process, observer);
        if let Some(at) = restarts_at {
            let event = Event::Restart { process, cause: number };
            self.queue.push(at, Class::Resume, event);
        }
        Some((process, Wake::Crashed))
    }

    /// Ends the pauses that die with a process that has just crashed.
    fn end_own_pauses<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        process: ProcessId,
        observer: &mut O,
    ) {
        self.processes[process.index()].end_own_pauses(self.now);
        let is_own = |pause: &u16| {
            let spec = &setup.pauses[usize::from(*pause)];
            spec.process == process && !spec.survives_crash
        };
        while let Some(pause) = self.active_pauses.iter().copied().find(is_own) {
            self.end_pause(setup, pause, observer);
        }
    }

    /// Queues the signal as an event of its own, so that a pause can defer it.
    fn request_shutdown(
        &mut self,
        process: ProcessId,
        restarts_at: Option<Instant>,
        cause: RecordId,
    ) {
        let state = &mut self.processes[process.index()];
        if !state.is_down {
            state.restarts_at = restarts_at;
            let event = Event::Shutdown { process, incarnation: state.incarnation, cause };
            self.queue.push(self.now, Class::Start, event);
        }
    }

    /// Completes a shutdown, and schedules the restart if there is to be one.
    pub(super) fn exit(&mut self, process: ProcessId) {
        self.take_down(process);
        if let (Some(at), Some(cause)) = (self.processes[process.index()].restarts_at, self.cause) {
            self.queue.push(at.max(self.now), Class::Resume, Event::Restart { process, cause });
        }
    }

    /// Returns whether a process has been asked to shut down, and has yet to restart.
    pub(crate) fn is_restart_pending(&self, process: ProcessId) -> bool {
        self.processes[process.index()].restarts_at.is_some()
    }

    fn take_down(&mut self, process: ProcessId) {
        let state = &mut self.processes[process.index()];
        state.is_down = true;
        state.is_halted = false;
        state.incarnation += 1;
        state.cancel_timers();
        self.network.disconnect(process);
    }
}

/// Returns the process at which a fault is recorded. For a link fault, the choice is arbitrary: it
/// is the sender of the first link, or the first process if there are no links.
fn affected_process(kind: &FaultKind) -> ProcessId {
    match kind {
        FaultKind::Partition(links) | FaultKind::Slow(links, _) => {
            links.first().map_or(ProcessId(0), |link| link.from)
        }
        FaultKind::Crash(process, _)
        | FaultKind::Shutdown(process)
        | FaultKind::Stall(process)
        | FaultKind::ClockStep(process, _)
        | FaultKind::Custom(process) => *process,
    }
}
