//! A slow search for schedules that do harm. Of the fast one it uses nothing but the simulator and
//! the monitors: it changes scenarios and runs them one by one.

use leaseline::id::ProcessId;
use leaseline::kernel::{FaultKind, FaultSetup, Label, MessageFault, PauseSetup, Thread};
use leaseline::property::{Monitors, Verdict};
use leaseline::protocol::{MessageName, RequestKind};
use leaseline::scenario::{Plan, Scenario, Simulator, compile, simulate};
use leaseline::time::{Duration, Instant};
use leaseline::trace::{PauseInfo, What};

/// Where the moves begin and how long they are.
pub struct Grid {
    /// The distance of instants and lengths.
    pub step: Duration,
    /// The longest pause or delay.
    pub longest: Duration,
}

/// Runs scenarios and says which do harm.
#[derive(Default)]
pub struct Slow {
    simulator: Simulator,
    monitors: Monitors,
    /// How many it has run.
    pub n_runs: u64,
}

/// A change of a scenario.
#[derive(Clone, Copy, Debug)]
pub enum Change {
    /// A client is paused once more, from an instant on, for so long.
    Pause(ProcessId, Instant, Duration),
    /// It crashes and does not come back.
    Crash(ProcessId, Instant),
    /// Something happens to a message.
    Message(MessageName, MessageFault),
}

impl Slow {
    /// Whether harm is done in the scenario with these changes.
    pub fn does_harm(&mut self, scenario: &mut Changeable, changes: &[Change]) -> bool {
        self.n_runs += 1;
        let plan = scenario.with(changes);
        self.monitors.reset(&plan.run_info, &plan.config());
        self.simulator.run(plan, &mut self.monitors);
        self.monitors.finish();
        self.monitors.verdict() == Verdict::Violated
    }
}

/// A scenario that is run with one set of changes after the other. It is made ready to run only once,
/// which takes longer than a run.
pub struct Changeable {
    plan: Plan,
    end: Instant,
    longest: Duration,
    /// What it had before any change.
    n_pauses: usize,
    n_faults: usize,
    message_faults: Vec<(Label, MessageFault)>,
}

impl Changeable {
    /// `longest` is for how long a change may hold somebody up.
    pub fn new(scenario: &Scenario, longest: Duration) -> Self {
        let plan = compile(scenario).expect("a valid scenario").plan;
        let (n_pauses, n_faults) = (plan.kernel.pauses.len(), plan.kernel.faults.len());
        let message_faults = plan.kernel.message_faults.clone();
        Self { end: plan.until(), plan, longest, n_pauses, n_faults, message_faults }
    }

    /// The scenario with these changes and no others.
    pub fn with(&mut self, changes: &[Change]) -> &Plan {
        let (kernel, pauses) = (&mut self.plan.kernel, &mut self.plan.run_info.pauses);
        kernel.until = self.end + self.longest.times(1 + changes.len() as u64);
        kernel.pauses.truncate(self.n_pauses);
        pauses.truncate(self.n_pauses);
        kernel.faults.truncate(self.n_faults);
        kernel.message_faults.clone_from(&self.message_faults);
        for change in changes {
            match *change {
                Change::Pause(process, at, length) => {
                    let (scope, stops_clock, slices) = (Thread::Any, false, None);
                    let at = Some(at);
                    kernel.pauses.push(PauseSetup {
                        process,
                        at,
                        length,
                        scope,
                        stops_clock,
                        slices,
                    });
                    let (place, cause, scope, pinned) = (pauses.len(), "gc", Thread::Any, false);
                    pauses.push(PauseInfo {
                        process,
                        place,
                        cause,
                        scope,
                        pinned,
                        stops_clock,
                        slices,
                    });
                }
                Change::Crash(process, at) => {
                    let kind = FaultKind::Crash(process, None);
                    kernel.faults.push(FaultSetup { at, length: None, kind });
                }
                Change::Message(name, fault) => kernel.message_faults.push((name.label(), fault)),
            }
        }
        kernel.message_faults.sort_by_key(|(label, _)| *label);
        &self.plan
    }
}

/// The scenario without its own pauses and faults.
pub fn undisturbed(scenario: &Scenario) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.faults.clear();
    scenario.clients.iter_mut().for_each(|client| client.pauses.clear());
    scenario
}

/// Every pause of a client, crash, and delay, loss or doubling of a message: at each instant of the
/// grid and a microsecond around each event, with each length of the grid. There can be more of them
/// than fit into memory, so each is made when it is asked for.
pub struct Changes {
    n_clients: usize,
    messages: Vec<MessageName>,
    /// In microseconds.
    instants: Vec<u64>,
    step: Duration,
    n_lengths: usize,
}

impl Changes {
    pub fn new(scenario: &Scenario, grid: &Grid) -> Self {
        let plan = compile(scenario).expect("a valid scenario").plan;
        let trace = simulate(&plan);
        let around = |at: Instant| [at.micros().saturating_sub(1), at.micros(), at.micros() + 1];
        let events = trace.records.iter().flat_map(|record| around(record.at));
        let on_grid = (0..plan.until().micros()).step_by(grid.step.micros() as usize);
        let mut instants: Vec<u64> = events.chain(on_grid).collect();
        instants.sort_unstable();
        instants.dedup();
        let names = trace.records.iter().filter_map(|record| match record.what {
            What::Sent { label, .. } => Some(MessageName::from_label(label)),
            _ => None,
        });
        // Those that have a name in the format.
        use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
        let kinds = [Acquire, Renew, Release, Check, Read, Write];
        let mut messages: Vec<_> = names.filter(|name| kinds.contains(&name.kind)).collect();
        messages.sort_unstable();
        messages.dedup();
        let n_lengths = (grid.longest.micros() / grid.step.micros()) as usize;
        Self { n_clients: scenario.clients.len(), messages, instants, step: grid.step, n_lengths }
    }

    /// How many there are.
    pub fn count(&self) -> usize {
        self.n_at_instants() + self.messages.len() * (2 * self.n_lengths + 1)
    }

    /// Of each client at each instant a crash, and a pause of each length.
    fn n_at_instants(&self) -> usize {
        self.n_clients * self.instants.len() * (self.n_lengths + 1)
    }

    /// The change of that number.
    pub fn get(&self, number: usize) -> Change {
        let lasting = |n: usize| self.step.times(n as u64);
        if let Some(number) = number.checked_sub(self.n_at_instants()) {
            let (place, kind) =
                (number / (2 * self.n_lengths + 1), number % (2 * self.n_lengths + 1));
            let fault = match kind {
                0 => MessageFault::Drop,
                n if n <= self.n_lengths => MessageFault::Delay(lasting(n)),
                n => MessageFault::Duplicate(lasting(n - self.n_lengths)),
            };
            return Change::Message(self.messages[place], fault);
        }
        let (place, n) = (number / (self.n_lengths + 1), number % (self.n_lengths + 1));
        let at = Instant::from_micros(self.instants[place / self.n_clients]);
        let client = ProcessId((place % self.n_clients) as u8);
        if n == 0 { Change::Crash(client, at) } else { Change::Pause(client, at, lasting(n)) }
    }
}
