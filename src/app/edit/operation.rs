//! Adds a read or write at a given time, and moves a step to a given time.
//!
//! A program does not say when its steps start. These edits therefore run the scenario to see when
//! they do, and then split or resize the `work` and `wait` steps. A pause stops work, so work is
//! measured in *running time*, which leaves the pauses out.
//!
//! A [`StepId`] numbers the steps as they run, with loops unrolled. A [`StepPath`] locates a step
//! as it is written in the file.

use leaseline_engine::Run;
use leaseline_engine::model::resource::ResourceKind;
use leaseline_engine::scenario::{Action, Client, Resource, Scenario, Step, Write, step_path};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::history::StepStart;

use crate::app::edit::program::{self, StepPath, siblings_mut};
use crate::app::edit::{EditError, not_found};

/// The distance that a moved step keeps from the edge of a pause, so that their order is certain.
pub(crate) const PAUSE_CLEARANCE: Duration = Duration::from_millis(1);

/// The amount that a new write adds to a number, unless a smaller one is usual.
const DEFAULT_AMOUNT: i64 = 10;

/// Makes a client read or write at `at`, or as soon afterward as it can.
pub(super) fn add(
    scenario: &mut Scenario,
    client: usize,
    kind: RequestKind,
    at: Instant,
) -> Result<(), EditError> {
    if client >= scenario.clients.len() {
        return Err(EditError("Only a client can read or write. Use a client's line.".to_owned()));
    }
    ensure_resource(scenario);

    let run = scenario.run()?;
    let operation = new_operation(scenario, client, kind);
    let Slot { path, before, after } = make_room(scenario, &run, client, at)?;

    // From `path` on, the program will read: `before`, the operation, `after`, the old steps.
    let operation_start = later_sibling(&path, usize::from(before.is_some()));
    let after_operation = later_sibling(&operation_start, operation.len());
    let actions = before.into_iter().chain(operation).chain(after).collect();
    program::insert(scenario, client, &path, actions)?;
    make_up_for(scenario, client, &operation_start, &after_operation)
}

/// Adds a resource if the clients have nothing to read or write.
pub(super) fn ensure_resource(scenario: &mut Scenario) {
    if scenario.resources.is_empty() && scenario.group.is_none() {
        scenario.resources.push(Resource { name: "storage".into(), ..Resource::default() });
    }
}

/// Returns the path that is `offset` steps after `path` in the same list.
pub(super) fn later_sibling(path: &[usize], offset: usize) -> StepPath {
    let mut sibling = path.to_vec();
    if let Some(index) = sibling.last_mut() {
        *index += offset;
    }
    sibling
}

/// Shortens the work or wait at `next` by the time that the steps from `first` to there take, so
/// that the rest of the program keeps its timing.
fn make_up_for(
    scenario: &mut Scenario,
    client: usize,
    first: &[usize],
    next: &[usize],
) -> Result<(), EditError> {
    let run = scenario.run()?;
    let start_of = |path: &[usize]| {
        let mut starts = run.report.history.clients[client].steps.iter();
        let start = starts.find(|start| {
            step_path(&scenario.clients[client], start.step).as_deref() == Some(path)
        });
        start.map(|start| start.at)
    };

    // If either step never runs, there is no timing to keep.
    let (Some(from), Some(to)) = (start_of(first), start_of(next)) else { return Ok(()) };
    let spent = running_time(&run, ProcessId(client as u8), TimeRange::new(from, to));
    let (steps, index) = siblings_mut(&mut scenario.clients[client], next)?;
    if let Action::Work(duration) | Action::Wait(duration) = &mut steps[index].action {
        shorten(duration, spent);
    }
    Ok(())
}

/// The position of a new operation in a program, and the steps that keep the timing around it.
struct Slot {
    path: StepPath,
    /// The step to insert in front of the operation.
    before: Option<Action>,
    /// The step to insert behind the operation.
    after: Option<Action>,
}

impl Slot {
    /// Creates a slot directly in front of the step at `path`.
    fn at(path: StepPath) -> Self {
        Self { path, before: None, after: None }
    }

    /// Creates a slot in front of the step at `path`, in which the client first works for `lead`.
    fn after_work(path: StepPath, lead: Duration) -> Self {
        Self { before: (lead > Duration::ZERO).then_some(Action::Work(lead)), ..Self::at(path) }
    }

    /// Like [`Self::after_work`], but the client waits.
    fn after_wait(path: StepPath, lead: Duration) -> Self {
        Self { before: (lead > Duration::ZERO).then_some(Action::Wait(lead)), ..Self::at(path) }
    }
}

/// Finds the step that the client executes at `at`, and shortens it if the operation splits it.
fn make_room(
    scenario: &mut Scenario,
    run: &Run,
    client_index: usize,
    at: Instant,
) -> Result<Slot, EditError> {
    let id = ProcessId(client_index as u8);
    let history = &run.report.history.clients[client_index];
    let client = &mut scenario.clients[client_index];
    let Some(current) = history.steps.iter().rfind(|step| step.at <= at) else {
        return Ok(slot_before_start(client, at));
    };

    // A program that ran to its last step can be extended, but one that quit earlier cannot.
    let ended_at = history.program_end.filter(|end| *end <= at);
    let is_last_step = current.step.index() + 1 >= run.plan.clients[client_index].program.len();
    let has_quit = ended_at.is_some() && !is_last_step;
    let is_down = run.report.history.outages_of(id).any(|outage| outage.range.contains(at));
    if has_quit || is_down {
        let time = run.plan.run_info.time.instant(at);
        return Err(EditError(format!(
            "{} is not running at {time}. Choose an earlier time.",
            client.name
        )));
    }

    // The wait between two rounds of a repeat is not a step of the file, so use the step before it.
    let mut steps_backward = (0..=current.step.0).rev().map(StepId);
    let path = steps_backward.find_map(|step| step_path(client, step));
    let path = path.ok_or_else(|| not_found("step"))?;

    let worked_since = |start| running_time(run, id, TimeRange::new(start, at));
    let (steps, index) = siblings_mut(client, &path)?;
    Ok(match (&mut steps[index].action, ended_at) {
        // Split the work or wait that is in progress. Its elapsed part moves in front of the slot.
        (Action::Work(work), None) => {
            Slot::after_work(path, shorten(work, worked_since(current.at)))
        }
        (Action::Wait(wait), None) => Slot::after_wait(path, shorten(wait, at.since(current.at))),
        (Action::WaitUntil(_), None) => {
            Slot { before: Some(Action::WaitUntil(at)), ..Slot::at(path) }
        }
        // Postpone the release or exit until after the operation.
        (Action::Release | Action::Exit, _) => Slot::after_work(path, worked_since(current.at)),
        // Extend a program that has already ended.
        (_, Some(end)) => Slot::after_work(vec![client.steps.len()], worked_since(end)),
        // Any other step cannot be split, so the operation follows it.
        (_, None) => Slot::at(later_sibling(&path, 1)),
    })
}

/// Returns the slot for an operation at `at`, which is before the client starts.
fn slot_before_start(client: &mut Client, at: Instant) -> Slot {
    // A step before the repeat would take a cron job off the wall clock.
    if client.period().is_some() {
        return Slot::at(vec![0, 1]);
    }
    let first_step = vec![0];
    let first_action = client.steps.first().map(|step| &step.action);
    // If the program begins by taking the lock, the operation comes right after that.
    if matches!(first_action, Some(Action::Acquire { .. } | Action::TryAcquire { .. })) {
        return Slot::at(later_sibling(&first_step, 1));
    }

    // Otherwise the client starts earlier, and its steps, if it has any, wait for the old start.
    let old_start = client.starts.replace(at);
    let after = if first_action.is_some() { old_start.map(Action::WaitUntil) } else { None };
    Slot { after, ..Slot::at(first_step) }
}

/// Shortens `duration` by up to `wanted`, and returns the amount taken.
fn shorten(duration: &mut Duration, wanted: Duration) -> Duration {
    let taken = wanted.min(*duration);
    *duration = duration.saturating_sub(taken);
    taken
}

/// Returns the steps of a new operation that resembles the scenario's other writes.
pub(super) fn new_operation(scenario: &Scenario, client: usize, kind: RequestKind) -> Vec<Action> {
    let own_writes = writes(&scenario.clients[client].steps);
    let mut all_writes = scenario.clients.iter().flat_map(|client| writes(&client.steps));
    let model = own_writes.first().copied().or_else(|| all_writes.next());
    let mut write = model.cloned().unwrap_or_default();
    let read = Action::Read { from: write.to.clone(), served_by: None };
    if kind == RequestKind::Read {
        return vec![read];
    }

    let target = target_of(scenario, &write);
    let is_number = target.is_some_and(|index| scenario.resources[index].initial.is_some());
    write.value = neutral_value(scenario, &write, &scenario.clients[client].name, own_writes.len());
    // With the model's key, the new write would be deduplicated.
    if write.idempotency_key.is_some() {
        write.idempotency_key = Some(write.value.clone());
    }
    if is_number {
        write.value.clear();
        // Another buyer takes as much as the first.
        if write.condition.is_none() {
            write.add = Some(write.add.map_or(DEFAULT_AMOUNT, neutral_amount));
        }
    }

    let needs_read = is_number || write.condition.is_some() || write.depends_on_read == Some(true);
    if needs_read { vec![read, Action::Write(write)] } else { vec![Action::Write(write)] }
}

/// Returns the index of a write's resource. A write without a target goes to the first one.
fn target_of(scenario: &Scenario, write: &Write) -> Option<usize> {
    let is_target =
        |resource: &Resource| write.to.as_ref().is_none_or(|name| *name == resource.name);
    scenario.resources.iter().position(is_target)
}

/// Returns a value for a new write that says only whose it is, such as "C's data". `earlier_count`
/// is the number of writes that the client already has.
pub(super) fn neutral_value(
    scenario: &Scenario,
    write: &Write,
    client: &str,
    earlier_count: usize,
) -> String {
    let kind = target_of(scenario, write).map(|index| scenario.resource_kind(index));
    let noun = if kind == Some(ResourceKind::Effects) { "request" } else { "data" };
    match earlier_count {
        0 => format!("{client}'s {noun}"),
        count => format!("{client}'s {noun} {}", count + 1),
    }
}

/// Returns the amount for a new write that is modeled on one that adds `amount`. A small amount is
/// what the job does, such as taking one item from stock. A larger one belongs to its own client.
pub(super) fn neutral_amount(amount: i64) -> i64 {
    amount.clamp(-DEFAULT_AMOUNT, DEFAULT_AMOUNT)
}

/// Lists the writes of a program, including those in repeats.
pub(super) fn writes(steps: &[Step]) -> Vec<&Write> {
    let mut found = Vec::new();
    for step in steps {
        match &step.action {
            Action::Write(write) => found.push(write),
            Action::Repeat { steps, .. } => found.extend(writes(steps)),
            _ => {}
        }
    }
    found
}

/// Calls `change` on each write of a program, including those in repeats.
pub(super) fn for_each_write(steps: &mut [Step], change: &mut dyn FnMut(&mut Write)) {
    for step in steps {
        match &mut step.action {
            Action::Write(write) => change(write),
            Action::Repeat { steps, .. } => for_each_write(steps, change),
            _ => {}
        }
    }
}

/// Makes a step start as close to `target` as it can, by resizing the work or wait before it.
pub(super) fn move_step(
    scenario: &mut Scenario,
    client: usize,
    step: StepId,
    target: Instant,
) -> Result<(), EditError> {
    let owner = scenario.clients.get(client).ok_or_else(|| not_found("client"))?;
    if step == StepId(0) {
        scenario.clients[client].starts = Some(target);
        return Ok(());
    }
    let path = step_path(owner, step).ok_or_else(|| not_found("step"))?;

    // Find when the step and its predecessor start now.
    let run = scenario.run()?;
    let id = ProcessId(client as u8);
    let starts = &run.report.history.clients[client].steps;
    let position = starts.iter().position(|start| start.step == step);
    let position = position.ok_or_else(|| not_found("step"))?;
    // A timed loop that opens the program has an operation before its first step.
    if position == 0 {
        return move_step(scenario, client, StepId(0), target);
    }
    let current_start = starts[position].at;
    let previous = starts[position - 1];
    if target == current_start {
        return Ok(());
    }

    // A pause that is pinned before the step moves along, so the work must end that much earlier.
    let pinned = run.report.history.pauses_of(id).filter(|pause| {
        pause.ends_at == current_start && run.plan.run_info.pauses[usize::from(pause.pause)].pinned
    });
    let held = pinned.map(|pause| pause.range.duration()).max().unwrap_or_default();
    let current_start = current_start - held;
    let target = target - held;

    // A key that moves the step into a pause takes it to the other side.
    let other_side = if target > current_start { Instant::MAX } else { Instant::ZERO };
    let target = outside_pauses(&stopped_ranges(&run, id), target, other_side);

    // In a loop, the change counts once in each round so far.
    let is_same_step = |start: &&StepStart| step_path(owner, start.step).as_ref() == Some(&path);
    let rounds = starts[..=position].iter().filter(is_same_step).count().max(1) as u64;
    let resized = |old: Duration, wanted: Duration| {
        let growth = wanted.saturating_sub(old).divided_by(rounds);
        (old + growth).saturating_sub(old.saturating_sub(wanted).divided_by(rounds))
    };
    let since_previous = TimeRange::new(previous.at, target.max(previous.at));
    let delay = running_time(&run, id, TimeRange::new(current_start, target.max(current_start)));

    if let Some(previous_path) = step_path(owner, previous.step) {
        let (steps, index) = siblings_mut(&mut scenario.clients[client], &previous_path)?;
        let resized_action = match steps[index].action {
            Action::Work(work) => {
                Some(Action::Work(resized(work, running_time(&run, id, since_previous))))
            }
            Action::Wait(wait) => Some(Action::Wait(resized(wait, since_previous.duration()))),
            Action::WaitUntil(_) => Some(Action::WaitUntil(target)),
            _ => None,
        };
        if let Some(action) = resized_action {
            steps[index].action = action;
            return Ok(());
        }
    }

    // Without work or a wait to resize, the step can only move later, behind new work.
    match delay.divided_by(rounds) {
        Duration::ZERO => Ok(()),
        work => program::insert(scenario, client, &path, vec![Action::Work(work)]),
    }
}

/// Returns the disjoint intervals in which a client's program cannot run, in order. Pinned pauses
/// are left out, because they interrupt no step, and move with the steps.
pub(crate) fn stopped_ranges(run: &Run, client: ProcessId) -> Vec<TimeRange> {
    let mut ranges = Vec::<TimeRange>::new();
    for pause in run.report.history.pauses_of(client) {
        // A pause of only the renewal thread lets the program run.
        let info = &run.plan.run_info.pauses[usize::from(pause.pause)];
        if info.scope == Thread::Renewer || info.pinned {
            continue;
        }
        // Merge pauses that overlap. Unlike `range.to`, `ends_at` is not clipped to the run.
        match ranges.last_mut().filter(|last| pause.range.from <= last.to) {
            Some(last) => last.to = last.to.max(pause.ends_at),
            None => ranges.push(TimeRange::new(pause.range.from, pause.ends_at)),
        }
    }
    ranges
}

/// Returns the part of `range` in which a client is not paused.
fn running_time(run: &Run, client: ProcessId, range: TimeRange) -> Duration {
    stopped_ranges(run, client).iter().fold(range.duration(), |rest, pause| {
        let overlap = pause.to.min(range.to).since(pause.from.max(range.from));
        rest.saturating_sub(overlap)
    })
}

/// Moves an instant out of `pauses`, to the side on which `side` is.
pub(crate) fn outside_pauses(pauses: &[TimeRange], at: Instant, side: Instant) -> Instant {
    match pauses.iter().find(|pause| pause.contains(at)) {
        Some(pause) if side >= pause.to => pause.to + PAUSE_CLEARANCE,
        Some(pause) => pause.from - PAUSE_CLEARANCE,
        None => at,
    }
}
