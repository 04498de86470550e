//! Simulates and selects the schedules that a student sees during an attack.
//!
//! When a student's design is attacked, the page plays a *volley*: a quick series of schedules that
//! the design survives, before it shows the outcome. The *window* is the part of the run that the
//! lesson's step draws.
//!
//! Most attacks end at one of the task's own schedules and never search. The search also prefers
//! the smallest faults, which are too small to see. A volley therefore injects its own faults,
//! sized to fit the drawing. It only illustrates: [`attack`](super::attack) decides the task.

use leaseline_analysis::explore::without_faults;
use leaseline_engine::run::Run;
use leaseline_engine::scenario::{Fault, LessonStep, Names, Pause, PauseStart, Scenario, Task};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::splitmix64;
use leaseline_engine::sim::protocol::{Outcome, RequestKind};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::Message;
use leaseline_engine::verdict::Verdict;

use crate::judge::WorkBudget;

/// The most schedules to show, not counting the harmful one.
const MAX_TRIALS: usize = 8;
/// The most of those that come from the task.
const MAX_TASK_TRIALS: usize = 3;
/// The most reads and writes at which faults are injected.
const MAX_REQUESTS: usize = 4;
/// The work of simulating all candidates, in records.
const MAX_RECORDS: u64 = 100_000;
/// The instants at which an injected pause or delay ends, in percent of the window.
const END_PERCENTS: [u64; 6] = [40, 55, 65, 72, 80, 88];
/// How long before a request the injected pauses start, in ticks of the [`Grid`], in rotation.
const PAUSE_LEAD_TICKS: [u64; 3] = [2, 8, 5];
/// How long before a request an injected crash happens, in ticks of the [`Grid`].
const CRASH_LEAD_TICKS: u64 = 2;

/// The harmless schedules to show before the outcome of an attack.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Volley {
    /// Up to eight different schedules. If a check stopped a write in any, it did in the last.
    pub trials: Vec<Trial>,
    /// The number of simulated schedules that did no harm, including those that were not selected.
    pub survived: u64,
}

/// A simulated schedule that does no harm.
#[derive(Clone, Debug, PartialEq)]
pub struct Trial {
    /// The student's design under the schedule.
    pub scenario: Scenario,
    /// The outcome of the first write in the window that a check stopped, if there is one.
    pub stopped: Option<Outcome>,
}

/// A kind of schedule. A volley shows as many kinds as it can.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// The student's own schedule.
    Attempt,
    /// One of the task's schedules.
    Task,
    /// An injected pause of this process.
    Pause(ProcessId),
    /// An injected delay of this client's request.
    Delay(ProcessId),
    /// A lost request.
    Drop,
    /// A client's crash just before its request.
    Crash,
}

/// A schedule for a volley: a [`Scenario`] before it is simulated, and a [`Trial`] afterward.
struct Candidate<T> {
    kind: Kind,
    schedule: T,
}

/// Round times for injected faults: multiples of a power of ten, so that their labels are short.
#[derive(Clone, Copy)]
struct Grid {
    tick_micros: u64,
}

impl Grid {
    /// Returns the coarsest grid that has at least a hundred ticks in `window`.
    fn new(window: TimeRange) -> Self {
        let hundredth = (window.duration().micros() / 100).max(1);
        Self { tick_micros: 10_u64.pow(hundredth.ilog10()) }
    }

    const fn round_down(self, at: Instant) -> Instant {
        Instant::from_micros(at.micros() / self.tick_micros * self.tick_micros)
    }

    /// Returns the round time that is `ticks` before `at`.
    fn before(self, at: Instant, ticks: u64) -> Instant {
        self.round_down(at - Duration::from_micros(ticks * self.tick_micros))
    }
}

impl Volley {
    /// Simulates `attempt` under the schedules of `task`, and under single faults in the part of
    /// the run that `step` draws. The result is deterministic and the work is bounded.
    pub fn new(step: &LessonStep, task: &Task, attempt: &Scenario) -> Self {
        let mut budget = WorkBudget::new(MAX_RECORDS);
        let Ok(own_run) = budget.run(attempt) else { return Self::default() };
        let [from, to] = step.window.unwrap_or([Instant::ZERO, own_run.plan.until()]);
        let window = TimeRange::new(from, to);

        let task_schedules = task.attack.iter().flatten();
        let task_schedules = task_schedules
            .filter_map(|changes| changes.apply(attempt).ok())
            .filter(|schedule| schedule != attempt)
            .take(MAX_TASK_TRIALS);
        let mut schedules = vec![Candidate { kind: Kind::Attempt, schedule: attempt.clone() }];
        schedules.extend(task_schedules.map(|schedule| Candidate { kind: Kind::Task, schedule }));
        schedules.extend(single_faults(step, attempt, window, &mut budget));

        let harmless = harmless_trials(schedules, window, &mut budget);
        Self { survived: harmless.len() as u64, trials: select(harmless) }
    }
}

/// Simulates `schedules` until the budget ends, and returns the distinct ones that do no harm.
fn harmless_trials(
    schedules: Vec<Candidate<Scenario>>,
    window: TimeRange,
    budget: &mut WorkBudget,
) -> Vec<Candidate<Trial>> {
    let mut harmless: Vec<Candidate<Trial>> = Vec::new();
    for Candidate { kind, schedule: scenario } in schedules {
        if harmless.iter().any(|earlier| earlier.schedule.scenario == scenario) {
            continue;
        }
        let run = match budget.run(&scenario) {
            Ok(run) => run,
            Err(_) if budget.is_exhausted() => break,
            // The fault made the scenario invalid.
            Err(_) => continue,
        };

        // A retry beyond the edge of the drawing would look like a lost write.
        let is_injected = !matches!(kind, Kind::Attempt | Kind::Task);
        let last_write = run.report.history.writes.last();
        let hides_write =
            is_injected && last_write.is_some_and(|write| write.decided_at > window.to);
        if run.report.verdict != Verdict::Harmful && !hides_write {
            let stopped = stopped_write(&run, window);
            harmless.push(Candidate { kind, schedule: Trial { scenario, stopped } });
        }
    }
    harmless
}

/// Names the first change that `schedule` makes to `attempt`, such as "A pauses for 8.5 s".
pub fn describe_schedule(attempt: &Scenario, schedule: &Scenario) -> String {
    let names = Names::new(schedule);
    let message = |text: &str| match names.message(text) {
        Ok(name) => {
            let client = schedule.clients[name.client.index()].name.as_str();
            let reply = if name.reply { "the response to " } else { "" };
            format!("{reply}{client}'s {}", name.kind.keyword())
        }
        Err(_) => text.to_owned(),
    };

    let mut clauses = Vec::new();
    for (client, before) in schedule.clients.iter().zip(&attempt.clients) {
        if let Some(start) = client.starts.filter(|_| client.starts != before.starts) {
            let time = describe::duration(start.since(Instant::ZERO));
            clauses.push(format!("{} starts at {time}", client.name));
        }
    }

    // `Scenario::pauses` numbers the clients first, and then the nodes.
    let clients = schedule.clients.iter().map(|client| client.name.to_string());
    let nodes = schedule.nodes().iter().map(|node| node.name.to_string());
    for (index, name) in clients.chain(nodes).enumerate() {
        let is_new = |pause: &&Pause| !attempt.pauses(index).contains(pause);
        for pause in schedule.pauses(index).iter().filter(is_new) {
            clauses.push(format!("{name} pauses for {}", describe::duration(pause.duration)));
        }
    }

    for fault in schedule.faults.iter().filter(|fault| !attempt.faults.contains(fault)) {
        clauses.push(match fault {
            Fault::Delay { message: name, by, .. } => {
                format!("{} takes {} longer", message(name), describe::duration(*by))
            }
            Fault::Drop { message: name, .. } => format!("{} is dropped", message(name)),
            Fault::Duplicate { message: name, .. } => format!("{} arrives twice", message(name)),
            Fault::Crash { process, .. } => format!("{process} crashes"),
            Fault::Partition { .. } => "a link fails".to_owned(),
            _ => "a fault strikes".to_owned(),
        });
    }

    match clauses.first() {
        _ if schedule == attempt => "Your own run".to_owned(),
        None => "A different schedule".to_owned(),
        Some(first) => describe::capitalized(first),
    }
}

/// Returns the outcome of the first write in `window` that was not accepted.
fn stopped_write(run: &Run, window: TimeRange) -> Option<Outcome> {
    let writes = run.report.history.writes.iter();
    let visible = writes.filter(|write| window.contains(write.decided_at));
    visible.map(|write| write.outcome).find(|outcome| *outcome != Outcome::Accepted)
}

/// Returns the design with one fault at a time, each aimed at one of its reads or writes.
fn single_faults(
    step: &LessonStep,
    attempt: &Scenario,
    window: TimeRange,
    budget: &mut WorkBudget,
) -> Vec<Candidate<Scenario>> {
    // A default end would depend on the fault, and the axis would change with it.
    let until = attempt.until.or(Some(window.to));
    let design = Scenario { until, ..without_faults(attempt) };
    let Ok(run) = budget.run(&design) else { return Vec::new() };
    let mut requests: Vec<_> = run.report.history.messages.iter().collect();
    requests.retain(|message| {
        matches!(message.name.kind, RequestKind::Read | RequestKind::Write)
            && message.from == message.name.client
            && window.contains(message.sent_at)
    });

    // Spread the sample evenly over the run.
    let stride = requests.len().div_ceil(MAX_REQUESTS).max(1);
    let sample = requests.into_iter().step_by(stride);
    let candidates = sample.flat_map(|request| faults_at(request, step, &design, &run, window));

    // The budget may end early, so shuffle the candidates to get a fair sample.
    let draws = (0..).map(|index| splitmix64(0, index));
    let mut shuffled: Vec<_> = draws.zip(candidates).collect();
    shuffled.sort_compact_by_key(|(draw, _)| *draw);
    shuffled.into_iter().map(|(_, candidate)| candidate).collect()
}

/// Returns `design` with each of the faults that are aimed at `request`, a message of its `run`.
fn faults_at(
    request: &Message,
    step: &LessonStep,
    design: &Scenario,
    run: &Run,
    window: TimeRange,
) -> Vec<Candidate<Scenario>> {
    let grid = Grid::new(window);
    let client = run.plan.run_info.name(request.from);
    let message = request.name.format(client);
    let with_fault = |kind, fault| {
        let mut schedule = design.clone();
        schedule.faults.push(fault);
        Candidate { kind, schedule }
    };
    let with_pause = |process: ProcessId, pause| {
        let mut schedule = design.clone();
        if let Some(pauses) = schedule.pauses_mut(process.index()) {
            pauses.push(pause);
        }
        Candidate { kind: Kind::Pause(process), schedule }
    };

    // Inject only faults that the student can see. The timeline draws the way of a write to a
    // resource, or that of a read to a replica.
    let is_group = design.group.is_some();
    let drawn_kind = if is_group { RequestKind::Read } else { RequestKind::Write };
    let is_drawn = !step.hides(client) && request.name.kind == drawn_kind;
    let client_has_lane = if is_group { is_drawn } else { !step.hides(client) };
    let sender = client_has_lane.then_some(request.from);
    let replica = is_group.then_some(request.to);

    let mut candidates = Vec::new();
    for (index, percent) in END_PERCENTS.into_iter().enumerate() {
        // Hold the request up until `end`, with a pause or with a delay.
        let end = grid.round_down(window.from + window.duration().times(percent).divided_by(100));
        if end <= request.sent_at {
            continue;
        }

        let lead_ticks = PAUSE_LEAD_TICKS[index % PAUSE_LEAD_TICKS.len()];
        let start = grid.before(request.sent_at, lead_ticks);
        let pause =
            Pause { start: PauseStart::At(start), duration: end.since(start), ..Pause::default() };
        for process in [sender, replica].into_iter().flatten() {
            candidates.push(with_pause(process, pause.clone()));
        }
        if is_drawn {
            let by = end.since(grid.round_down(request.sent_at));
            let delay = Fault::Delay { message: message.clone(), by, label: None };
            candidates.push(with_fault(Kind::Delay(request.from), delay));
        }
    }

    if is_drawn {
        candidates.push(with_fault(Kind::Drop, Fault::Drop { message, label: None }));
        let at = grid.before(request.sent_at, CRASH_LEAD_TICKS);
        let crash = Fault::Crash { process: client.into(), restart_after: None, at, label: None };
        candidates.push(with_fault(Kind::Crash, crash));
    }
    candidates
}

/// Picks the task's schedules and a variety of others, preferring those that a check stopped.
fn select(mut candidates: Vec<Candidate<Trial>>) -> Vec<Trial> {
    // The attempt comes first among the candidates, so a volley ends on the student's own run if a
    // check stopped a write in it. Otherwise that run is left out, because it was just on display.
    let first_stopped = candidates.iter().position(|other| other.schedule.stopped.is_some());
    let finale = first_stopped.map(|index| candidates.remove(index));
    candidates.retain(|candidate| candidate.kind != Kind::Attempt);

    let mut chosen: Vec<Candidate<Trial>> = Vec::new();
    while chosen.len() + usize::from(finale.is_some()) < MAX_TRIALS {
        // The lowest rank wins, so the task's schedules come first. Among the rest, a kind loses a
        // place each time that it is picked, and a penalty counts like that many earlier picks.
        let rank = |candidate: &Candidate<Trial>| {
            let repeats = chosen.iter().filter(|other| other.kind == candidate.kind).count();
            let penalty = match candidate.kind {
                _ if candidate.schedule.stopped.is_some() => 0,
                // A write that never arrives is harmless, but a student may take it for lost data.
                Kind::Drop | Kind::Crash => 5,
                _ => 2,
            };
            (candidate.kind != Kind::Task, repeats + penalty)
        };
        let best = (0..candidates.len()).min_by_key(|index| rank(&candidates[*index]));
        let Some(best) = best else { break };
        chosen.push(candidates.remove(best));
    }
    // Build up to the best schedules.
    chosen.into_iter().rev().chain(finale).map(|candidate| candidate.schedule).collect()
}
