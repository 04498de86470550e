//! A brute-force search for safety violations, used to check the explorer. The two share only the
//! simulator and the monitors.

use leaseline_engine::check::Monitors;
use leaseline_engine::run::{Plan, Simulator, compile, simulate};
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::{
    FaultKind, FaultSetup, MessageFault, MessageFaultSetup, PauseSetup, Thread,
};
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{PauseInfo, RecordKind, Trace};
use leaseline_engine::verdict::Verdict;

/// The start times and durations to try.
pub struct Grid {
    /// The spacing of both start times and durations.
    pub step: Duration,
    /// The longest pause or delay.
    pub max_duration: Duration,
}

/// A runner that checks modified scenarios for safety violations.
#[derive(Default)]
pub struct BruteForce {
    simulator: Simulator,
    monitors: Monitors,
    /// The number of runs so far.
    pub run_count: u64,
}

/// A pause or fault added to a scenario.
#[derive(Clone, Copy, Debug)]
pub enum Change {
    /// A client pause.
    Pause {
        /// The client that is paused.
        client: ProcessId,
        /// The start of the pause.
        at: Instant,
        /// The length of the pause.
        duration: Duration,
    },
    /// A client crash without a restart.
    Crash {
        /// The client that crashes.
        client: ProcessId,
        /// The time of the crash.
        at: Instant,
    },
    /// A dropped, delayed or duplicated message.
    Message(MessageName, MessageFault),
}

impl BruteForce {
    /// Runs the scenario with `changes` and returns whether it violates safety.
    pub fn violates_safety(&mut self, scenario: &mut MutablePlan, changes: &[Change]) -> bool {
        self.run_count += 1;
        let plan = scenario.apply(changes);
        self.monitors.reset(&plan.run_info, &plan.config());
        self.simulator.run(plan, &mut self.monitors);
        self.monitors.finish();
        self.monitors.verdict() == Verdict::Harmful
    }
}

/// A compiled scenario that is modified in place, because compiling takes longer than a run.
pub struct MutablePlan {
    plan: Plan,
    /// The end of the unmodified scenario.
    base_end: Instant,
    /// The longest pause or delay that a change may add.
    max_duration: Duration,
    // The scenario's own pauses and faults, which stay when changes are reverted.
    base_pause_count: usize,
    base_fault_count: usize,
    base_message_faults: Vec<MessageFaultSetup>,
}

impl MutablePlan {
    /// Compiles a valid scenario. `max_duration` is the longest pause or delay a change may add.
    pub fn new(scenario: &Scenario, max_duration: Duration) -> Self {
        let plan = compile(scenario).expect("a valid scenario").plan;
        Self {
            base_end: plan.until(),
            max_duration,
            base_pause_count: plan.kernel.pauses.len(),
            base_fault_count: plan.kernel.faults.len(),
            base_message_faults: plan.kernel.message_faults.clone(),
            plan,
        }
    }

    /// Reverts earlier changes, applies `changes`, and returns the plan.
    pub fn apply(&mut self, changes: &[Change]) -> &Plan {
        self.revert();
        for change in changes {
            match *change {
                Change::Pause { client, at, duration } => self.add_pause(client, at, duration),
                Change::Crash { client, at } => {
                    let kind = FaultKind::Crash(client, None);
                    self.plan.kernel.faults.push(FaultSetup { at, duration: None, kind });
                }
                Change::Message(name, fault) => {
                    self.plan
                        .kernel
                        .message_faults
                        .push(MessageFaultSetup { label: name.label(), fault });
                }
            }
        }

        let kernel = &mut self.plan.kernel;
        // The kernel requires this order.
        kernel.message_faults.sort_by_key(|entry| entry.label);
        // Each change can postpone the end of the work by up to `max_duration`. One more
        // `max_duration` is a margin.
        let added_time = self.max_duration.times(changes.len() as u64);
        kernel.until = self.base_end + added_time + self.max_duration;
        &self.plan
    }

    fn revert(&mut self) {
        let Plan { kernel, run_info, .. } = &mut self.plan;
        kernel.pauses.truncate(self.base_pause_count);
        run_info.pauses.truncate(self.base_pause_count);
        kernel.faults.truncate(self.base_fault_count);
        kernel.message_faults.clone_from(&self.base_message_faults);
    }

    /// Adds a pause with the defaults of the scenario format, for the kernel and for the monitors.
    fn add_pause(&mut self, process: ProcessId, at: Instant, duration: Duration) {
        let Plan { kernel, run_info, .. } = &mut self.plan;
        kernel.pauses.push(PauseSetup {
            process,
            at: Some(at),
            duration,
            scope: Thread::Any,
            stops_clock: false,
            survives_crash: false,
            slices: None,
        });
        run_info.pauses.push(PauseInfo {
            process,
            index: run_info.pauses.len(),
            cause: "gc",
            label: None,
            scope: Thread::Any,
            pinned: false,
            stops_clock: false,
            slices: None,
        });
    }
}

/// Returns a copy of the scenario without its client pauses and faults.
pub fn without_faults(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.faults.clear();
    scenario.clients.iter_mut().for_each(|client| client.pauses.clear());
    scenario
}

/// All single changes to a scenario, generated on demand because they may not fit in memory.
///
/// Pauses and crashes start at each grid point and within a microsecond of each event.
pub struct ChangeSpace {
    client_count: usize,
    messages: Vec<MessageName>,
    /// Start times, in microseconds.
    instants: Vec<u64>,
    step: Duration,
    /// The durations are the multiples of `step`, from 1 to this number.
    duration_count: usize,
}

impl ChangeSpace {
    /// Runs a valid scenario once to collect its event times and messages.
    pub fn new(scenario: &Scenario, grid: &Grid) -> Self {
        let plan = compile(scenario).expect("a valid scenario").plan;
        let trace = simulate(&plan);

        Self {
            client_count: scenario.clients.len(),
            messages: addressable_messages(&trace),
            instants: start_times(&trace, plan.until(), grid.step),
            step: grid.step,
            duration_count: (grid.max_duration.micros() / grid.step.micros()) as usize,
        }
    }

    /// Returns the number of changes.
    pub fn count(&self) -> usize {
        self.client_change_count() + self.messages.len() * self.changes_per_message()
    }

    fn client_change_count(&self) -> usize {
        self.client_count * self.instants.len() * self.changes_per_start()
    }

    /// Counts the changes for one client and start time: a crash, and a pause per duration.
    fn changes_per_start(&self) -> usize {
        1 + self.duration_count
    }

    /// Counts the changes for one message: a drop, and a delay and a duplicate per duration.
    fn changes_per_message(&self) -> usize {
        1 + 2 * self.duration_count
    }

    /// Returns the change at `index`, which must be less than [`Self::count`].
    pub fn get(&self, index: usize) -> Change {
        match index.checked_sub(self.client_change_count()) {
            None => self.client_change(index),
            Some(index) => self.message_change(index),
        }
    }

    /// Returns a crash or a pause. They are ordered by start time, then client, then duration.
    fn client_change(&self, index: usize) -> Change {
        // Each combination of a start time and a client has a block of consecutive indexes.
        let block = index / self.changes_per_start();
        let at = Instant::from_micros(self.instants[block / self.client_count]);
        // Clients are the first processes.
        let client = ProcessId((block % self.client_count) as u8);
        match index % self.changes_per_start() {
            0 => Change::Crash { client, at },
            steps => Change::Pause { client, at, duration: self.duration(steps) },
        }
    }

    /// Returns a message fault. Each message has its drop, then its delays, then its duplicates.
    fn message_change(&self, index: usize) -> Change {
        let message = self.messages[index / self.changes_per_message()];
        let fault = match index % self.changes_per_message() {
            0 => MessageFault::Drop,
            n if n <= self.duration_count => MessageFault::Delay(self.duration(n)),
            n => MessageFault::Duplicate(self.duration(n - self.duration_count)),
        };
        Change::Message(message, fault)
    }

    fn duration(&self, steps: usize) -> Duration {
        self.step.times(steps as u64)
    }
}

/// Returns the multiples of `step` before `end`, and the times within a microsecond of each record.
/// They are in microseconds, and sorted.
fn start_times(trace: &Trace, end: Instant, step: Duration) -> Vec<u64> {
    let around = |at: Instant| [at.micros().saturating_sub(1), at.micros(), at.micros() + 1];
    let near_records = trace.records.iter().flat_map(|record| around(record.at));
    let on_grid = (0..end.micros()).step_by(step.micros() as usize);

    let mut times: Vec<u64> = near_records.chain(on_grid).collect();
    times.sort_unstable();
    times.dedup();
    times
}

/// Returns the messages of a run that a fault in a scenario file can refer to, sorted by name.
fn addressable_messages(trace: &Trace) -> Vec<MessageName> {
    use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
    let kinds = [Acquire, Renew, Release, Check, Read, Write];
    let sent = trace.records.iter().filter_map(|record| match record.kind {
        RecordKind::Sent { label, .. } => Some(MessageName::from_label(label)),
        _ => None,
    });

    let mut messages: Vec<_> = sent.filter(|name| kinds.contains(&name.kind)).collect();
    messages.sort_unstable();
    messages.dedup();
    messages
}
