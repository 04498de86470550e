//! A brute-force search for safety violations, used to check the explorer. The two share only the
//! simulator and the monitors.

use leaseline::check::{Monitors, Verdict};
use leaseline::run::{Plan, Simulator, compile, simulate};
use leaseline::scenario::Scenario;
use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::{FaultKind, FaultSetup, Label, MessageFault, PauseSetup, Thread};
use leaseline::sim::protocol::{MessageName, RequestKind};
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::{PauseInfo, RecordKind};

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
    /// A client pause, with its start time and duration.
    Pause(ProcessId, Instant, Duration),
    /// A client crash without a restart.
    Crash(ProcessId, Instant),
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
        self.monitors.verdict() == Verdict::Violated
    }
}

/// A compiled scenario that is modified in place, because compiling takes longer than a run.
pub struct MutablePlan {
    plan: Plan,
    end: Instant,
    max_duration: Duration,
    base_pause_count: usize,
    base_fault_count: usize,
    base_message_faults: Vec<(Label, MessageFault)>,
}

impl MutablePlan {
    /// Compiles a valid scenario. `max_duration` is the longest pause or delay a change may add.
    pub fn new(scenario: &Scenario, max_duration: Duration) -> Self {
        let plan = compile(scenario).expect("a valid scenario").plan;
        let base_pause_count = plan.kernel.pauses.len();
        let base_fault_count = plan.kernel.faults.len();
        let base_message_faults = plan.kernel.message_faults.clone();
        Self {
            end: plan.until(),
            plan,
            max_duration,
            base_pause_count,
            base_fault_count,
            base_message_faults,
        }
    }

    /// Reverts earlier changes, applies `changes`, and returns the plan.
    pub fn apply(&mut self, changes: &[Change]) -> &Plan {
        let kernel = &mut self.plan.kernel;
        let pauses = &mut self.plan.run_info.pauses;
        kernel.until = self.end + self.max_duration.times(1 + changes.len() as u64);
        kernel.pauses.truncate(self.base_pause_count);
        pauses.truncate(self.base_pause_count);
        kernel.faults.truncate(self.base_fault_count);
        kernel.message_faults.clone_from(&self.base_message_faults);
        for change in changes {
            match *change {
                Change::Pause(process, at, duration) => {
                    let scope = Thread::Any;
                    let stops_clock = false;
                    let slices = None;
                    let at = Some(at);
                    kernel.pauses.push(PauseSetup {
                        process,
                        at,
                        duration,
                        scope,
                        stops_clock,
                        slices,
                    });
                    let index = pauses.len();
                    let cause = "gc";
                    let scope = Thread::Any;
                    let pinned = false;
                    pauses.push(PauseInfo {
                        process,
                        index,
                        cause,
                        scope,
                        pinned,
                        stops_clock,
                        slices,
                    });
                }
                Change::Crash(process, at) => {
                    let kind = FaultKind::Crash(process, None);
                    kernel.faults.push(FaultSetup { at, duration: None, kind });
                }
                Change::Message(name, fault) => kernel.message_faults.push((name.label(), fault)),
            }
        }
        kernel.message_faults.sort_by_key(|(label, _)| *label);
        &self.plan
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
    duration_count: usize,
}

impl ChangeSpace {
    /// Runs a valid scenario once to collect its event times and messages.
    pub fn new(scenario: &Scenario, grid: &Grid) -> Self {
        let plan = compile(scenario).expect("a valid scenario").plan;
        let trace = simulate(&plan);
        let around = |at: Instant| [at.micros().saturating_sub(1), at.micros(), at.micros() + 1];
        let events = trace.records.iter().flat_map(|record| around(record.at));
        let on_grid = (0..plan.until().micros()).step_by(grid.step.micros() as usize);
        let mut instants: Vec<u64> = events.chain(on_grid).collect();
        instants.sort_unstable();
        instants.dedup();
        let names = trace.records.iter().filter_map(|record| match record.kind {
            RecordKind::Sent { label, .. } => Some(MessageName::from_label(label)),
            _ => None,
        });
        // Keep only the messages that the scenario format can refer to.
        use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
        let kinds = [Acquire, Renew, Release, Check, Read, Write];
        let mut messages: Vec<_> = names.filter(|name| kinds.contains(&name.kind)).collect();
        messages.sort_unstable();
        messages.dedup();
        let duration_count = (grid.max_duration.micros() / grid.step.micros()) as usize;
        Self {
            client_count: scenario.clients.len(),
            messages,
            instants,
            step: grid.step,
            duration_count,
        }
    }

    /// Returns the number of changes.
    pub fn count(&self) -> usize {
        self.client_change_count() + self.messages.len() * (2 * self.duration_count + 1)
    }

    /// Counts one crash, plus one pause per duration, for each client and start time.
    fn client_change_count(&self) -> usize {
        self.client_count * self.instants.len() * (self.duration_count + 1)
    }

    /// Returns the change at `index`, which must be less than [`Self::count`].
    pub fn get(&self, index: usize) -> Change {
        let duration = |n: usize| self.step.times(n as u64);
        if let Some(index) = index.checked_sub(self.client_change_count()) {
            let message_index = index / (2 * self.duration_count + 1);
            let kind = index % (2 * self.duration_count + 1);
            let fault = match kind {
                0 => MessageFault::Drop,
                n if n <= self.duration_count => MessageFault::Delay(duration(n)),
                n => MessageFault::Duplicate(duration(n - self.duration_count)),
            };
            return Change::Message(self.messages[message_index], fault);
        }
        let slot = index / (self.duration_count + 1);
        let n = index % (self.duration_count + 1);
        let at = Instant::from_micros(self.instants[slot / self.client_count]);
        let client = ProcessId((slot % self.client_count) as u8);
        if n == 0 { Change::Crash(client, at) } else { Change::Pause(client, at, duration(n)) }
    }
}
