//! The event loop.
//!
//! The kernel does not own the processes' state machines. Its caller alternates between
//! [`Kernel::next_event`], which says which process to wake, and [`Kernel::apply`], which carries
//! out the effects that the process has emitted.
//!
//! Each record names its cause. Handling an event sets [`Kernel::cause`], and each note then
//! becomes the cause of whatever the process does next.

use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::network::{Message, Network};
use crate::sim::kernel::process::{Process, TIMER_SLOTS};
use crate::sim::kernel::queue::{Class, Event, Key, Queue};
use crate::sim::kernel::union::FaultUnion;
use crate::sim::kernel::{
    ClockStepSetup, Effect, FaultKind, KernelRecord, KernelRecordKind, Observer, Readings, Setup,
    Thread, Wake,
};
use crate::sim::time::Instant;

use messages::Outgoing;

mod faults;
mod messages;
mod timers;

/// The maximum number of records in a run.
const RECORD_LIMIT: u32 = 100_000;
/// The maximum number of timer events in a run. Some leave no record, such as a keepalive probe.
const TIMER_LIMIT: u32 = 3 * RECORD_LIMIT;

/// The slot under which observers see the alarm: the one after the last timer.
const ALARM_SLOT: u8 = TIMER_SLOTS as u8;

/// The state of a simulation. Reuses its buffers across runs.
#[derive(Debug)]
pub(crate) struct Kernel<P> {
    now: Instant,
    record_count: u32,
    /// The number of timer events so far.
    timer_count: u32,
    is_truncated: bool,
    queue: Queue,
    processes: Vec<Process>,
    /// The pauses in progress, as indexes into [`Setup::pauses`].
    active_pauses: Vec<u16>,
    /// The faults that have started, including those that are over.
    unions: Vec<FaultUnion>,
    network: Network,
    /// The messages in flight. Events refer to them by index, which keeps the queue small.
    messages: Vec<Message<P>>,
    /// The indexes in `messages` that can be reused.
    free_slots: Vec<u32>,
    /// The cause of the next record.
    cause: Option<RecordId>,
    /// The event being handled.
    current_event: Option<Key>,
}

clone_in_place!(Kernel<P> {
    now, record_count, timer_count, is_truncated, queue, processes, active_pauses, unions,
    network, messages, free_slots, cause, current_event,
});

impl<P> Default for Kernel<P> {
    fn default() -> Self {
        Self {
            now: Instant::ZERO,
            record_count: 0,
            timer_count: 0,
            is_truncated: false,
            queue: Queue::default(),
            processes: Vec::new(),
            active_pauses: Vec::new(),
            unions: Vec::new(),
            network: Network::default(),
            messages: Vec::new(),
            free_slots: Vec::new(),
            cause: None,
            current_event: None,
        }
    }
}

impl<P: Copy> Kernel<P> {
    /// Resets the kernel and schedules the pauses and faults of `setup`.
    pub(crate) fn reset(&mut self, setup: &Setup) {
        self.now = Instant::ZERO;
        self.record_count = 0;
        self.timer_count = 0;
        self.is_truncated = false;
        self.queue.clear();

        // Reuse the processes of the previous run, and add any that are missing.
        self.processes.truncate(setup.processes.len());
        for (process, setup) in self.processes.iter_mut().zip(&setup.processes) {
            process.reset(setup);
        }
        let added = setup.processes.iter().skip(self.processes.len());
        self.processes.extend(added.map(Process::new));

        self.active_pauses.clear();
        self.unions.clear();
        self.network.reset(setup.processes.len());
        self.messages.clear();
        self.free_slots.clear();
        self.cause = None;
        self.current_event = None;

        self.schedule_faults(setup);
    }

    /// Queues the clock steps, pauses and faults that start at a fixed time.
    fn schedule_faults(&mut self, setup: &Setup) {
        for (index, process) in setup.processes.iter().enumerate() {
            for (step, &ClockStepSetup { at, .. }) in process.clock_steps.iter().enumerate() {
                let event = Event::ClockStep { process: ProcessId(index as u8), step: step as u16 };
                self.queue.push(at, Class::Clock, event);
            }
        }

        for (index, pause) in setup.pauses.iter().enumerate() {
            if let Some(at) = pause.at {
                self.queue.push(at, Class::Start, Event::PauseStart { pause: index as u16 });
            }
        }

        for (index, fault) in setup.faults.iter().enumerate() {
            let class = if matches!(fault.kind, FaultKind::ClockStep(..)) {
                Class::Clock
            } else {
                Class::Start
            };
            self.queue.push(fault.at, class, Event::FaultStart { fault: index as u16 });
        }
    }

    /// Queues a process's first step.
    pub(crate) fn start(&mut self, process: ProcessId, at: Instant) {
        self.queue.push(at, Class::Step, Event::Step { process, incarnation: 0, cause: None });
    }

    pub(crate) fn record_count(&self) -> u32 {
        self.record_count
    }

    pub(crate) fn now(&self) -> Instant {
        self.now
    }

    /// Returns whether no message is in flight, and no process is paused or about to restart.
    pub(crate) fn is_idle(&self) -> bool {
        let is_running =
            |process: &Process| process.is_running(self.now) && process.restarts_at.is_none();
        self.messages.len() == self.free_slots.len() && self.processes.iter().all(is_running)
    }

    /// Returns whether the run has reached the record limit.
    pub(crate) fn is_truncated(&self) -> bool {
        self.is_truncated
    }

    /// Returns the messages that have been sent, but neither handled nor lost.
    pub(crate) fn in_flight(&self) -> impl Iterator<Item = &Message<P>> {
        let mut is_free = vec![false; self.messages.len()];
        for index in &self.free_slots {
            is_free[*index as usize] = true;
        }
        self.messages
            .iter()
            .zip(is_free)
            .filter(|(_, is_free)| !is_free)
            .map(|(message, _)| message)
    }

    /// Returns the current readings of a process's clocks.
    pub(crate) fn readings(&self, process: ProcessId) -> Readings {
        self.processes[process.index()].readings(self.now)
    }

    /// Advances to the next event for a process, or returns `None` if there is none by `until`.
    pub(crate) fn next_event<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        until: Instant,
        observer: &mut O,
    ) -> Option<(ProcessId, Wake<P>)> {
        loop {
            if self.is_truncated {
                return None;
            }
            let (key, event) = self.queue.pop(until)?;
            self.now = key.at();
            self.current_event = Some(key);
            self.cause = None;
            if let Some(wake) = self.handle(setup, key, event, observer) {
                return Some(wake);
            }
        }
    }

    /// Handles one event, and returns the process to wake, if any.
    fn handle<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        key: Key,
        event: Event,
        observer: &mut O,
    ) -> Option<(ProcessId, Wake<P>)> {
        match event {
            Event::Deliver { message } => self.deliver(setup, key, message, observer),
            Event::Handle { message, incarnation } => {
                let receiver = self.messages[message as usize].to;
                if self.processes[receiver.index()].incarnation != incarnation {
                    // The receiver went down before it could handle the message.
                    self.free_slots.push(message);
                    return None;
                }
                self.dispatch(key, message)
            }
            Event::Timer { process, slot, generation } => {
                self.timer_count += 1;
                if self.timer_count > TIMER_LIMIT {
                    self.truncate(process, None, observer);
                    return None;
                }
                self.fire_timer(key, process, slot, generation)
            }
            Event::Step { process, incarnation, cause } => self
                .reaches_worker(key, event, process, incarnation, cause)
                .then(|| (process, Wake::Step { scheduled_at: key.original_time() })),
            // A process that has exited gets no signal, and so does not restart either.
            Event::Shutdown { process, .. } if self.processes[process.index()].is_halted => {
                self.processes[process.index()].restarts_at = None;
                None
            }
            Event::Shutdown { process, incarnation, cause } => self
                .reaches_worker(key, event, process, incarnation, Some(cause))
                .then_some((process, Wake::Shutdown)),
            Event::Alarm { process, generation } => self.fire_alarm(process, generation),
            Event::PauseStart { pause } => {
                self.start_pause(setup, pause, observer);
                None
            }
            Event::NextPause { pause, incarnation } => {
                let process = setup.pauses[usize::from(pause)].process;
                if self.processes[process.index()].incarnation == incarnation {
                    self.start_pause(setup, pause, observer);
                }
                None
            }
            Event::PauseEnd { pause } => {
                self.start_touching_pauses(setup, pause, observer);
                self.end_pause(setup, pause, observer);
                None
            }
            Event::ClockStep { process, step } => {
                let by = setup.processes[process.index()].clock_steps[step as usize].by;
                Some(self.step_clock(process, by, observer))
            }
            Event::FaultStart { fault } => self.start_fault(setup, fault, observer),
            Event::FaultEnd { fault } => {
                self.end_fault(setup, fault, observer);
                None
            }
            Event::Restart { process, cause } => self.restart(setup, process, cause, observer),
        }
    }

    /// Returns whether the worker of `process` handles `event` now. A pause defers the event, and
    /// an event for an earlier `incarnation` is dropped. Also sets the cause of the next record.
    #[inline(always)]
    fn reaches_worker(
        &mut self,
        key: Key,
        event: Event,
        process: ProcessId,
        incarnation: u16,
        cause: Option<RecordId>,
    ) -> bool {
        if self.processes[process.index()].incarnation != incarnation
            || self.defer_if_paused(key, process, Thread::Worker, event)
        {
            return false;
        }
        self.cause = self.cause_of_deferred(key, process).or(cause);
        true
    }

    /// Applies and drains the effects of `process`.
    #[inline(always)]
    pub(crate) fn apply<N: Copy, O: Observer<P, N>>(
        &mut self,
        setup: &Setup,
        process: ProcessId,
        effects: &mut Vec<Effect<P, N>>,
        observer: &mut O,
    ) {
        let mut pinned_time = faults::PinnedTime::default();
        for effect in effects.iter() {
            match *effect {
                Effect::Note(ref note) => {
                    let is_wanted = observer.wants_note(note);
                    let kind = || KernelRecordKind::Note { note: *note, refers_to: None };
                    self.cause =
                        Some(self.record_if(is_wanted, process, self.cause, kind, observer));
                }
                Effect::NoteUntil(note, when) => {
                    let at = self.processes[process.index()].reached_at(self.now, when);
                    let kind = KernelRecordKind::Note { note, refers_to: Some(at) };
                    self.cause = Some(self.record(process, kind, observer));
                }
                Effect::Send { to, thread, label, ref payload } => {
                    let outgoing = Outgoing { from: process, to, thread, label, payload };
                    self.send(setup, outgoing, observer);
                }
                Effect::SetTimer { slot, thread, when } => {
                    self.set_timer(process, slot, thread, when);
                    let timer = &self.processes[process.index()].timers[slot as usize];
                    observer.timer_changed(process, slot, timer.due_at);
                }
                Effect::CancelTimer { slot } => {
                    let timer = &mut self.processes[process.index()].timers[slot as usize];
                    timer.is_set = false;
                    observer.timer_changed(process, slot, None);
                }
                Effect::SetAlarm { when } => {
                    let due_at = self.set_alarm(process, when);
                    observer.timer_changed(process, ALARM_SLOT, Some(due_at));
                }
                Effect::CancelAlarm => {
                    let alarm = &mut self.processes[process.index()].alarm;
                    alarm.generation += 1;
                    alarm.is_set = false;
                    observer.timer_changed(process, ALARM_SLOT, None);
                }
                Effect::Step => {
                    let incarnation = self.processes[process.index()].incarnation;
                    let event = Event::Step { process, incarnation, cause: self.cause };
                    self.queue.push_step(self.now, self.current_event, event);
                }
                Effect::Exit => self.exit(process),
                Effect::Halt => {
                    let state = &mut self.processes[process.index()];
                    state.is_halted = !state.is_down;
                }
                Effect::StartPause { pause } => {
                    self.start_pinned_pause(setup, pause, &mut pinned_time, observer);
                    // Keep the next step from inheriting a deferred event's original time.
                    self.current_event = None;
                }
            }
        }
        effects.clear();
    }

    fn record<N: Copy, O: Observer<P, N>>(
        &mut self,
        process: ProcessId,
        kind: KernelRecordKind<P, N>,
        observer: &mut O,
    ) -> RecordId {
        self.record_with_cause(process, self.cause, kind, observer)
    }

    fn record_with_cause<N: Copy, O: Observer<P, N>>(
        &mut self,
        process: ProcessId,
        cause: Option<RecordId>,
        kind: KernelRecordKind<P, N>,
        observer: &mut O,
    ) -> RecordId {
        let is_wanted = true;
        self.record_if(is_wanted, process, cause, || kind, observer)
    }

    /// Numbers a record, and builds it only if the observer wants it.
    #[inline]
    fn record_if<N: Copy, O: Observer<P, N>>(
        &mut self,
        is_wanted: bool,
        process: ProcessId,
        cause: Option<RecordId>,
        kind: impl FnOnce() -> KernelRecordKind<P, N>,
        observer: &mut O,
    ) -> RecordId {
        // The last record is reserved for `Truncated`.
        if self.record_count + 1 >= RECORD_LIMIT {
            return self.truncate(process, cause, observer);
        }
        let number = RecordId::after(self.record_count);
        self.record_count += 1;
        if is_wanted {
            observer.observe(&KernelRecord { number, cause, at: self.now, process, kind: kind() });
        }
        number
    }

    /// Ends the trace with a `Truncated` record. Later calls only return its id.
    #[cold]
    fn truncate<N: Copy, O: Observer<P, N>>(
        &mut self,
        process: ProcessId,
        cause: Option<RecordId>,
        observer: &mut O,
    ) -> RecordId {
        if self.is_truncated {
            return RecordId::after(self.record_count - 1);
        }
        self.is_truncated = true;
        let number = RecordId::after(self.record_count);
        self.record_count += 1;
        observer.observe(&KernelRecord {
            number,
            cause,
            at: self.now,
            process,
            kind: KernelRecordKind::Truncated,
        });
        number
    }
}
