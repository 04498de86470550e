//! Simulates past the end of a run to find out whether any work was cut off.
//!
//! A run has *settled* once no more work can happen. Clients that wait for a lock make this hard to
//! tell, so the simulation advances in growing strides until they have waited longer than any
//! lease, retry or fault could explain.

use crate::model::client::{ClientSettings, Op, OpKind};
use crate::run::{Plan, Simulator};
use crate::sim::id::ProcessId;
use crate::sim::kernel::{FaultKind, FaultSetup, MAX_BACKOFF, MessageFault, Observer};
use crate::sim::protocol::{MessageName, Note, Outcome, Payload};
use crate::sim::time::{Duration, HORIZON, Instant};
use crate::trace::{Record, RecordKind};

/// The number of times that the programs may run before they are considered to loop forever.
const MAX_ROUNDS: usize = 16;

/// The simulated time between the first two checks for remaining work. It doubles after each check.
const FIRST_STRIDE: Duration = Duration::from_millis(100);

/// Returns the time of the last step, read or write if the plan runs for as long as necessary.
///
/// For programs that loop forever, returns the last time that a program reached a new step.
pub(super) fn last_activity(simulator: &mut Simulator, plan: &Plan) -> Instant {
    let mut progress = Progress::new(plan, Instant::ZERO);
    simulator.reset(plan, &mut progress);

    let any_op = |_: &Op| true;
    run_until_settled(simulator, plan, &mut progress, any_op, Progress::is_looping);

    if progress.is_looping() { progress.last_new_step_at } else { progress.last_active_at }
}

/// Returns the clients that may still read or write after the end of the run.
///
/// The `simulator` must have run `plan` to its end. The result is empty if a longer run would have
/// no more reads or writes, for example because the remaining clients are blocked forever.
pub(super) fn continuing_clients(simulator: &mut Simulator, plan: &Plan) -> Vec<ProcessId> {
    if simulator.kernel.is_truncated() {
        return Vec::new();
    }

    let is_access = |op: &Op| matches!(op.kind, OpKind::Read { .. } | OpKind::Write(_));
    let mut clients = PendingWork::new(simulator, plan, plan.until(), is_access).clients;

    let mut progress = Progress::new(plan, plan.until());
    let has_served = |progress: &Progress| progress.last_served_client.is_some();
    let is_settled = run_until_settled(simulator, plan, &mut progress, is_access, has_served);
    match progress.last_served_client {
        // The longer run ended without another read or write, so nothing was cut off.
        None if is_settled => clients.clear(),
        None if are_standbys(simulator, plan, &clients) => clients.clear(),
        // No client had work left, but a request was still served after the end.
        Some(client) if clients.is_empty() => clients.push(client),
        _ => {}
    }

    // Clients whose job outlasts their lease can start over for ever, and only get to read.
    let can_start_over = plan.run_info.programs.iter().any(|program| program.restarts_on_loss);
    if can_start_over && !is_settled && last_fault(plan) <= plan.until() {
        let is_decided = |progress: &Progress| progress.has_landed_write || progress.is_looping();
        run_until_settled(simulator, plan, &mut progress, is_access, is_decided);
        if progress.is_looping() && !progress.has_landed_write {
            clients.clear();
        }
    }
    clients
}

/// Returns whether all of `clients` are waiting for the lock, while a leader is at work.
fn are_standbys(simulator: &Simulator, plan: &Plan, clients: &[ProcessId]) -> bool {
    let mut all = simulator.clients.iter().zip(&plan.clients);
    all.any(|(client, settings)| {
        settings.behavior.campaign.is_some() && client.is_advancing(settings)
    }) && clients.iter().all(|id| simulator.clients[id.index()].is_waiting())
}

/// Continues a run until no more operations that satisfy `is_relevant` can occur.
///
/// Returns `false` if the record limit, the horizon or `should_stop` ends the run first.
fn run_until_settled(
    simulator: &mut Simulator,
    plan: &Plan,
    progress: &mut Progress,
    is_relevant: fn(&Op) -> bool,
    should_stop: impl Fn(&Progress) -> bool,
) -> bool {
    let horizon = Instant::ZERO + HORIZON;
    let last_fault = last_fault(plan);
    let longest_wait = longest_wait(plan);

    let mut now = progress.last_active_at;
    let mut stride = FIRST_STRIDE;
    while !simulator.kernel.is_truncated() && !should_stop(progress) {
        let pending = PendingWork::new(simulator, plan, now, is_relevant);
        let settles_at = if pending.clients.is_empty() {
            // A paused Raft leader can forward a write after the writer has given up.
            let has_forwarded_writes = !plan.kernel.relayed.is_empty();
            if has_forwarded_writes {
                last_fault + plan.coordinator.failover_time(plan.ttl)
            } else {
                now
            }
        } else if pending.is_advancing {
            Instant::MAX
        } else {
            // The remaining clients are all waiting, perhaps forever.
            progress.last_active_at.max(last_fault) + longest_wait
        };
        if now >= settles_at {
            return true;
        }
        if now >= horizon {
            return false;
        }

        now = (now + stride).min(settles_at).min(horizon);
        stride = stride.times(2).min(HORIZON);
        simulator.run_until(plan, now, None, progress);
    }
    false
}

/// The work that remains at one instant of a run.
#[derive(Default)]
struct PendingWork {
    /// The clients with a write in flight, or with relevant operations still to run.
    clients: Vec<ProcessId>,
    /// Whether any client, listed or not, is certain to make progress.
    is_advancing: bool,
}

impl PendingWork {
    fn new(simulator: &Simulator, plan: &Plan, now: Instant, is_relevant: fn(&Op) -> bool) -> Self {
        let in_flight = simulator.kernel.in_flight();
        let writers: Vec<ProcessId> = in_flight
            .filter(|message| matches!(message.payload, Payload::Write(_)))
            .map(|message| MessageName::from_label(message.label).client)
            .collect();

        let mut pending = Self::default();
        for (id, settings) in plan.run_info.clients().zip(&plan.clients) {
            let client = &simulator.clients[id.index()];
            let mut faults = plan.kernel.faults.iter();
            let will_restart = faults.any(|fault| restarts(fault, id) && fault_end(fault) > now);
            // A pause or a slow release can delay the restart after a shutdown.
            let may_restart = will_restart || simulator.kernel.is_restart_pending(id);
            // A restart runs the whole program again.
            let ops = if may_restart { &settings.program } else { client.remaining_ops(settings) };

            let is_writing = writers.contains(&id);
            pending.is_advancing |= will_restart || is_writing || client.is_advancing(settings);
            if is_writing || ops.iter().any(is_relevant) {
                pending.clients.push(id);
            }
        }
        pending
    }
}

/// Tracks the progress of the programs.
struct Progress {
    /// The last time that a step started, a program ended, or a read or write was served.
    last_active_at: Instant,
    /// The last time that a client started a step that it had not reached before.
    last_new_step_at: Instant,
    /// For each client, the index after the furthest step that the client has started.
    steps_reached: Vec<usize>,
    /// The number of steps started since `last_new_step_at`.
    repeated_steps: usize,
    /// The number of steps in all programs.
    step_count: usize,
    has_landed_write: bool,
    /// The client whose read or write was served last.
    last_served_client: Option<ProcessId>,
}

impl Progress {
    fn new(plan: &Plan, start: Instant) -> Self {
        Self {
            last_active_at: start,
            last_new_step_at: start,
            steps_reached: vec![0; plan.clients.len()],
            repeated_steps: 0,
            step_count: plan.clients.iter().map(|client| client.program.len()).sum(),
            has_landed_write: false,
            last_served_client: None,
        }
    }

    const fn is_looping(&self) -> bool {
        self.repeated_steps > MAX_ROUNDS * self.step_count
    }
}

impl Observer<Payload, Note> for Progress {
    fn observe(&mut self, record: &Record) {
        match record.kind {
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
                let steps_reached = &mut self.steps_reached[record.process.index()];
                if step.index() >= *steps_reached {
                    *steps_reached = step.index() + 1;
                    self.last_new_step_at = record.at;
                    self.repeated_steps = 0;
                } else {
                    self.repeated_steps += 1;
                }
            }
            RecordKind::Note { note: Note::Decided(decision), .. } => {
                self.has_landed_write |= decision.is_write && decision.outcome == Outcome::Accepted;
            }
            // These only update `last_active_at`, below.
            RecordKind::Note {
                note: Note::ProgramEnded | Note::Exited { .. } | Note::RoundSkipped { .. },
                ..
            } => {}
            RecordKind::Note {
                note: Note::CacheRead { .. } | Note::WriteNotNeeded { .. }, ..
            } => {
                self.last_served_client = Some(record.process);
            }
            RecordKind::Sent {
                label,
                payload: Payload::ReadResponse { .. } | Payload::WriteResponse { .. },
                ..
            } => self.last_served_client = Some(MessageName::from_label(label).client),
            _ => return,
        }
        self.last_active_at = record.at;
    }
}

/// Returns whether `process` restarts at the end of a fault.
fn restarts(fault: &FaultSetup, process: ProcessId) -> bool {
    match fault.kind {
        FaultKind::Crash(target, downtime) => target == process && downtime.is_some(),
        FaultKind::Shutdown(target) => target == process && fault.duration.is_some(),
        _ => false,
    }
}

/// Returns the end of a fault, or its start if it never ends.
fn fault_end(fault: &FaultSetup) -> Instant {
    match fault.kind {
        FaultKind::Crash(_, Some(downtime)) => fault.at + downtime,
        _ => fault.at + fault.duration.unwrap_or_default(),
    }
}

/// Returns the last instant at which a scheduled fault, pause or clock step starts or ends.
fn last_fault(Plan { kernel, .. }: &Plan) -> Instant {
    let pauses = kernel.pauses.iter().filter_map(|pause| Some(pause.at? + pause.duration));
    let steps = kernel.processes.iter().flat_map(|process| &process.clock_steps);
    let faults = kernel.faults.iter().map(fault_end);
    faults.chain(pauses).chain(steps.map(|step| step.at)).max().unwrap_or_default()
}

/// Returns the time without progress after which a waiting client is considered blocked forever.
fn longest_wait(plan: &Plan) -> Duration {
    let kernel = &plan.kernel;
    let slowest_attempt = plan.clients.iter().map(longest_attempt).max().unwrap_or_default();
    let handover = plan.coordinator.failover_time(plan.ttl) + slowest_attempt;

    // A clock may run at half speed, and each crashed waiter may be granted the lock in turn.
    let stops_process =
        |fault: &&FaultSetup| matches!(fault.kind, FaultKind::Crash(..) | FaultKind::Shutdown(_));
    let crash_count = kernel.faults.iter().filter(stops_process).count() as u64;
    let mut wait = handover.times(2 + crash_count);

    // Pauses that follow a step and delayed messages have no start time, so `last_fault` omits
    // them.
    for pause in kernel.pauses.iter().filter(|pause| pause.at.is_none()) {
        wait += pause.duration;
    }
    for entry in &kernel.message_faults {
        if let MessageFault::Delay(delay) | MessageFault::Duplicate(delay) = entry.fault {
            wait += delay;
        }
    }

    // Backoff doubles, so the next retransmission can come as long after an outage as that lasted.
    if kernel.processes.iter().any(|process| process.connections.is_some()) {
        wait += last_fault(plan).since(Instant::ZERO).min(MAX_BACKOFF);
    }
    // A wrong wall clock can extend a lease by the size of its error.
    wait + plan.clock_error
}

/// Returns the longest time that one of a client's attempts to acquire the lock can take.
fn longest_attempt(client: &ClientSettings) -> Duration {
    let retry = client.lease.retry;
    let timers = client.program.iter().filter_map(|op| match op.kind {
        OpKind::Acquire { retry_every, give_up_after } => {
            retry_every.max(give_up_after.or(retry.acquire_timeout))
        }
        _ => None,
    });
    let longest_timer = timers.fold(retry.retry_every, Duration::max);
    longest_timer + retry.retry_jitter + retry.timeout_with_backoff()
}
