//! Inserts, moves and removes the steps of a program.
//!
//! Faults and pauses refer to steps by number, as in `A.write#2`. These references are renumbered,
//! so that each stays with its step.

use std::collections::BTreeMap;

use leaseline_engine::scenario::{
    Action, Client, Fault, MAX_STEPS, Pause, PauseStart, Scenario, Step, step_count, step_names,
    step_path,
};
use leaseline_engine::sim::id::StepId;
use leaseline_engine::sim::time::Duration;

use crate::app::direction::Direction;
use crate::app::edit::operation::later_sibling;
use crate::app::edit::{EditError, Path, not_found};

/// The position of a step as it is written: its top-level index, then its index in each repeat.
pub(crate) type StepPath = Vec<usize>;

/// Returns the step at a path.
pub(crate) fn step_at<'a>(client: &'a Client, path: &[usize]) -> Option<&'a Step> {
    let (first, rest) = path.split_first()?;
    rest.iter().try_fold(client.steps.get(*first)?, |step, index| match &step.action {
        Action::Repeat { steps, .. } => steps.get(*index),
        _ => None,
    })
}

/// Returns the list that contains the step at `path`, and the step's index in it.
pub(super) fn siblings_mut<'a>(
    client: &'a mut Client,
    path: &[usize],
) -> Result<(&'a mut Vec<Step>, usize), EditError> {
    let (index, parents) = path.split_last().ok_or_else(|| not_found("step"))?;
    let mut steps = &mut client.steps;
    for parent in parents {
        match steps.get_mut(*parent).map(|step| &mut step.action) {
            Some(Action::Repeat { steps: inner, .. }) => steps = inner,
            _ => return Err(not_found("step")),
        }
    }
    Ok((steps, *index))
}

/// Returns the path of an unrolled step in the scenario's JSON.
pub(crate) fn json_path(scenario: &Scenario, client: usize, step: StepId) -> Option<Path> {
    let indices = step_path(scenario.clients.get(client)?, step)?;
    let mut path = Path::default().key("clients").item(client);
    for (depth, index) in indices.into_iter().enumerate() {
        if depth > 0 {
            path = path.key("repeat");
        }
        path = path.key("steps").item(index);
    }
    Some(path)
}

/// Inserts steps, so that the first of them is at `path`.
pub(super) fn insert(
    scenario: &mut Scenario,
    client: usize,
    path: &[usize],
    actions: Vec<Action>,
) -> Result<(), EditError> {
    let before = scenario.clients.get(client).ok_or_else(|| not_found("client"))?.clone();
    let (steps, index) = siblings_mut(&mut scenario.clients[client], path)?;
    let count = actions.len();
    steps.splice(index..index, actions.into_iter().map(|action| Step { action, label: None }));

    renumber(scenario, client, &before, |old| Some(after_insertion(old, path, count)));
    Ok(())
}

/// Removes the step from which an unrolled step comes.
pub(super) fn remove(
    scenario: &mut Scenario,
    client: usize,
    step: StepId,
) -> Result<(), EditError> {
    let path = scenario.clients.get(client).and_then(|client| step_path(client, step));
    remove_at(scenario, client, path.ok_or_else(|| not_found("step"))?)
}

/// Removes a step, along with the faults of its messages and the pauses that follow it.
pub(super) fn remove_at(
    scenario: &mut Scenario,
    client: usize,
    mut path: StepPath,
) -> Result<(), EditError> {
    let before = scenario.clients[client].clone();
    step_at(&before, &path).ok_or_else(|| not_found("step"))?;
    loop {
        let (steps, index) = siblings_mut(&mut scenario.clients[client], &path)?;
        steps.remove(index);
        // A repeat cannot be empty, so it goes with its last step.
        if !steps.is_empty() || path.len() == 1 {
            break;
        }
        path.pop();
    }

    renumber(scenario, client, &before, |old| after_removal(old, &path));
    Ok(())
}

/// Returns the path that a step has after it moves by one line, which may take it into or out of a
/// loop. Returns `None` if it cannot move that way.
pub(crate) fn destination(
    client: &Client,
    path: &[usize],
    direction: Direction,
) -> Option<StepPath> {
    let (&index, parent) = path.split_last()?;
    let body_length = |path: &[usize]| match &step_at(client, path)?.action {
        Action::Repeat { steps, .. } => Some(steps.len()),
        _ => None,
    };
    let is_forward = direction == Direction::Forward;
    let neighbor = if is_forward { Some(index + 1) } else { index.checked_sub(1) };
    let neighbor = neighbor.map(|index| [parent, &[index]].concat());

    let Some(neighbor) = neighbor.filter(|path| step_at(client, path).is_some()) else {
        // A loop cannot be left empty.
        let can_leave = body_length(parent)? > 1;
        return can_leave.then(|| later_sibling(parent, usize::from(is_forward)));
    };
    Some(match body_length(&neighbor) {
        // The loop moves up to where the step was.
        Some(_) if is_forward => [path, &[0]].concat(),
        Some(length) => [&neighbor[..], &[length]].concat(),
        None => neighbor,
    })
}

/// Moves a step by one line. Its pauses and faults move with it.
pub(super) fn shift(
    scenario: &mut Scenario,
    client: usize,
    from: &[usize],
    direction: Direction,
) -> Result<(), EditError> {
    let before = scenario.clients[client].clone();
    step_at(&before, from).ok_or_else(|| not_found("step"))?;
    let to = destination(&before, from, direction)
        .ok_or_else(|| EditError("This step cannot move any further.".to_owned()))?;

    let (steps, index) = siblings_mut(&mut scenario.clients[client], from)?;
    let step = steps.remove(index);
    let (steps, index) = siblings_mut(&mut scenario.clients[client], &to)?;
    steps.insert(index, step);

    check_size(&scenario.clients[client])?;
    renumber(scenario, client, &before, |old| match old.strip_prefix(from) {
        Some(inner) => Some([&to, inner].concat()),
        None => Some(after_insertion(&after_removal(old, from)?, &to, 1)),
    });
    Ok(())
}

/// Changes a step in place.
pub(super) fn update(
    scenario: &mut Scenario,
    client: usize,
    path: &[usize],
    change: impl FnOnce(&mut Action),
) -> Result<(), EditError> {
    let before = scenario.clients[client].clone();
    let (steps, index) = siblings_mut(&mut scenario.clients[client], path)?;
    change(&mut steps.get_mut(index).ok_or_else(|| not_found("step"))?.action);

    // Another number of rounds renumbers the steps after the loop.
    check_size(&scenario.clients[client])?;
    renumber(scenario, client, &before, |old| Some(old.to_vec()));
    Ok(())
}

/// Makes a program a cron job of three rounds or, without a `period`, makes a cron job run once.
pub(super) fn schedule(
    scenario: &mut Scenario,
    client: usize,
    period: Option<Duration>,
) -> Result<(), EditError> {
    let before = scenario.clients[client].clone();
    let program = &mut scenario.clients[client];
    match (period, before.period()) {
        (Some(period), None) => {
            program.schedule(period, 3);
            // A client that came up any later would miss the first tick.
            program.starts = None;
            check_size(program)?;
            renumber(scenario, client, &before, |old| Some([&[0], old].concat()));
        }
        (None, Some(_)) => {
            let round = before.job_steps();
            program.steps.splice(..1, round.iter().cloned());
            renumber(scenario, client, &before, |old| match old {
                [0, inner @ ..] => Some(inner.to_vec()),
                _ => Some(after_insertion(old, &[1], round.len() - 1)),
            });
        }
        _ => {}
    }
    Ok(())
}

/// Counts the faults and the clients' pauses, some of which may be removed along with a step.
pub(crate) fn fault_count(scenario: &Scenario) -> usize {
    scenario.faults.len() + scenario.clients.iter().map(|it| it.pauses.len()).sum::<usize>()
}

/// Fails if a program is too long to unroll.
fn check_size(client: &Client) -> Result<(), EditError> {
    if step_count(&client.steps) > MAX_STEPS {
        return Err(EditError(format!("A program can run at most {MAX_STEPS} steps.")));
    }
    Ok(())
}

/// Returns whether `path` leads to or into the step at `start`, or a later step of the same list.
fn is_at_or_after(path: &[usize], start: &[usize]) -> bool {
    path.starts_with(&start[..start.len() - 1]) && path >= start
}

/// Returns the new path of a step after `count` steps were inserted at `inserted`.
fn after_insertion(path: &[usize], inserted: &[usize], count: usize) -> StepPath {
    let mut new = path.to_vec();
    if is_at_or_after(path, inserted) {
        new[inserted.len() - 1] += count;
    }
    new
}

/// Returns the new path of a step after the one at `removed` was removed, if it still exists.
fn after_removal(path: &[usize], removed: &[usize]) -> Option<StepPath> {
    if path.starts_with(removed) {
        return None;
    }
    let mut new = path.to_vec();
    if is_at_or_after(path, removed) {
        new[removed.len() - 1] -= 1;
    }
    Some(new)
}

/// One step of a program as it is written.
pub(crate) struct WrittenStep<'a> {
    pub path: StepPath,
    pub action: &'a Action,
}

/// Lists steps from top to bottom. A loop comes before its body.
pub(crate) fn outline(steps: &[Step]) -> Vec<WrittenStep<'_>> {
    let mut written = Vec::new();
    for (index, Step { action, .. }) in steps.iter().enumerate() {
        written.push(WrittenStep { path: vec![index], action });
        if let Action::Repeat { steps, .. } = action {
            for mut inner in outline(steps) {
                inner.path.insert(0, index);
                written.push(inner);
            }
        }
    }
    written
}

/// One step of a program whose repeats are unrolled.
pub(crate) struct UnrolledStep {
    pub id: StepId,
    pub path: StepPath,
    /// The name by which a pause refers to the step.
    name: Option<String>,
    /// The name of the request that the step sends, such as `write#2`.
    pub request: Option<String>,
}

/// Lists a client's steps in the order in which they run.
pub(crate) fn unroll(client: &Client) -> Vec<UnrolledStep> {
    let mut request_counts = BTreeMap::new();
    let mut steps = Vec::new();
    for (name, id) in step_names(client).into_iter().zip((0..).map(StepId)) {
        // The wait between two rounds of a repeat has an id, but is not a step of the file.
        let Some(path) = step_path(client, id) else { continue };
        let kind = step_at(client, &path).and_then(|step| step.action.request());
        let request = kind.map(|kind| {
            let count = request_counts.entry(kind).or_insert(0);
            *count += 1;
            format!("{}#{count}", kind.keyword())
        });
        steps.push(UnrolledStep { id, path, name, request });
    }
    steps
}

/// Updates the references to a client's steps after its program was changed from `before`.
///
/// `new_path` maps the old path of a step to its new one. A pause or fault that refers to a removed
/// step is removed too.
fn renumber(
    scenario: &mut Scenario,
    client: usize,
    before: &Client,
    new_path: impl Fn(&[usize]) -> Option<StepPath>,
) {
    let mut unmatched = unroll(&scenario.clients[client]);
    let mut changes = Vec::new();
    for old in unroll(before) {
        // The rounds of a loop have the same path, and are matched in order.
        let position = new_path(&old.path)
            .and_then(|path| unmatched.iter().position(|step| step.path == path));
        changes.push(StepChange { old, new: position.map(|index| unmatched.remove(index)) });
    }

    let names = step_names(&scenario.clients[client]);
    scenario.clients[client].pauses.retain_mut(|pause| update_pause(pause, &changes, &names));
    scenario.faults.retain_mut(|fault| update_fault(fault, &before.name, &changes));
}

/// What became of one step of the old program.
struct StepChange {
    old: UnrolledStep,
    /// The same step in the new program, or `None` if it was removed.
    new: Option<UnrolledStep>,
}

/// Renames the step that a pause follows, given the `names` of the new program's steps. A pause
/// just before a write stays there. Returns `false` if the pause has lost its place.
fn update_pause(pause: &mut Pause, changes: &[StepChange], names: &[Option<String>]) -> bool {
    let PauseStart::After(name) = &mut pause.start else { return true };
    // A name without a number refers to the first step of its kind.
    let numbered = format!("{name}#1");
    let change = changes
        .iter()
        .find(|change| change.old.name.as_ref().is_some_and(|own| own == name || *own == numbered));
    let Some(StepChange { old, new }) = change else { return true };

    let next = changes.iter().find(|change| change.old.id.0 == old.id.0 + 1);
    let is_write = |step: &&UnrolledStep| step.request.iter().any(|it| it.starts_with("write#"));
    let write = next.and_then(|change| change.new.as_ref()).filter(is_write);
    let before_write = write.and_then(|write| names[..write.id.index()].last()?.as_ref());
    let Some(new_name) = before_write.or_else(|| new.as_ref()?.name.as_ref()) else { return false };
    if *new_name != numbered {
        name.clone_from(new_name);
    }
    true
}

/// Renumbers the request of `client` that a fault targets. Returns whether to keep the fault, which
/// is `false` only if the step that sent the request was removed.
fn update_fault(fault: &mut Fault, client: &str, changes: &[StepChange]) -> bool {
    // In a message name such as `A.write#2.reply`, only the request `write#2` changes.
    let prefix = format!("{client}.");
    let Some(message) = message_mut(fault) else { return true };
    let Some(rest) = message.strip_prefix(&prefix) else { return true };
    let request = rest.split('.').next().unwrap_or(rest);

    let sender = changes.iter().find(|change| change.old.request.as_deref() == Some(request));
    let Some(StepChange { new, .. }) = sender else { return true };
    let Some(new_request) = new.as_ref().and_then(|new| new.request.as_ref()) else { return false };

    let range = prefix.len()..prefix.len() + request.len();
    message.replace_range(range, new_request);
    true
}

/// Returns the name of the message that a fault targets.
fn message_mut(fault: &mut Fault) -> Option<&mut String> {
    match fault {
        Fault::Delay { message, .. }
        | Fault::Drop { message, .. }
        | Fault::Duplicate { message, .. } => Some(message),
        _ => None,
    }
}
