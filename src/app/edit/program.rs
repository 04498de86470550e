//! Inserts and removes the steps of a program.
//!
//! Faults and pauses refer to steps by number, as in `A.write#2`. These references are renumbered,
//! so that each stays with its step.

use leaseline::scenario::{
    Action, Client, Fault, Pause, PauseStart, Scenario, ServedBy, Step, step_names, step_path,
};
use leaseline::sim::id::StepId;

use crate::app::edit::{EditError, Path, not_found};

/// The position of a step as it is written: its top-level index, then its index in each repeat.
pub(super) type StepPath = Vec<usize>;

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
    let inserted = index..index + actions.len();
    steps.splice(index..index, actions.into_iter().map(|action| Step { action, label: None }));

    let parents = &path[..path.len() - 1];
    let is_new = |other: &[usize]| match other.strip_prefix(parents) {
        Some([index]) => inserted.contains(index),
        _ => false,
    };
    let is_removed = |_: &[usize]| false;
    renumber(scenario, client, &before, is_removed, is_new);
    Ok(())
}

/// Removes a step, along with the faults of its messages and the pauses that follow it.
pub(super) fn remove(
    scenario: &mut Scenario,
    client: usize,
    step: StepId,
) -> Result<(), EditError> {
    let before = scenario.clients.get(client).ok_or_else(|| not_found("client"))?.clone();
    let mut path = step_path(&before, step).ok_or_else(|| not_found("step"))?;
    loop {
        let (steps, index) = siblings_mut(&mut scenario.clients[client], &path)?;
        steps.remove(index);
        // A repeat cannot be empty, so it goes with its last step.
        if !steps.is_empty() || path.len() == 1 {
            break;
        }
        path.pop();
    }

    let is_removed = |other: &[usize]| other.starts_with(&path);
    let is_new = |_: &[usize]| false;
    renumber(scenario, client, &before, is_removed, is_new);
    Ok(())
}

/// One step of a program whose repeats are unrolled.
pub(crate) struct UnrolledStep {
    pub id: StepId,
    pub path: StepPath,
    /// The name by which a pause refers to the step.
    name: Option<String>,
    /// The name of the request that a read or write sends, such as `write#2`.
    pub request: Option<String>,
}

/// Lists a client's steps in the order in which they run.
pub(crate) fn unroll(client: &Client) -> Vec<UnrolledStep> {
    let mut write_count = 0;
    let mut read_count = 0;
    let mut steps = Vec::new();
    for (name, id) in step_names(client).into_iter().zip((0..).map(StepId)) {
        // The wait between two rounds of a repeat has an id, but is not a step of the file.
        let Some(path) = step_path(client, id) else { continue };
        let request = match step_at(client, &path).map(|step| &step.action) {
            Some(Action::Write(_)) => {
                write_count += 1;
                Some(format!("write#{write_count}"))
            }
            // A read from the client's own cache sends no request.
            Some(Action::Read { served_by: None | Some(ServedBy::Resource), .. }) => {
                read_count += 1;
                Some(format!("read#{read_count}"))
            }
            _ => None,
        };
        steps.push(UnrolledStep { id, path, name, request });
    }
    steps
}

/// Updates the references to a client's steps after its program was changed from `before`.
///
/// `is_removed` takes a path in the old program, and `is_new` a path in the new one. A pause or
/// fault that refers to a removed step is removed too.
fn renumber(
    scenario: &mut Scenario,
    client: usize,
    before: &Client,
    is_removed: impl Fn(&[usize]) -> bool,
    is_new: impl Fn(&[usize]) -> bool,
) {
    let new_steps = unroll(&scenario.clients[client]);
    let mut kept_steps = new_steps.into_iter().filter(|step| !is_new(&step.path));

    // Without the removed and the new steps, both programs have the same steps in the same order.
    let mut changes = Vec::new();
    for old in unroll(before) {
        let new = if is_removed(&old.path) { None } else { kept_steps.next() };
        changes.push(StepChange { old, new });
    }

    scenario.clients[client].pauses.retain_mut(|pause| update_pause(pause, &changes));
    scenario.faults.retain_mut(|fault| update_fault(fault, &before.name, &changes));
}

/// What became of one step of the old program.
struct StepChange {
    old: UnrolledStep,
    /// The same step in the new program, or `None` if it was removed.
    new: Option<UnrolledStep>,
}

/// Renames the step that a pause follows. Returns whether to keep the pause, which is `false` only
/// if that step was removed.
fn update_pause(pause: &mut Pause, changes: &[StepChange]) -> bool {
    let PauseStart::After(name) = &mut pause.start else { return true };
    // A name without a number refers to the first step of its kind.
    let numbered = format!("{name}#1");
    let change = changes
        .iter()
        .find(|change| change.old.name.as_ref().is_some_and(|own| own == name || *own == numbered));
    let Some(StepChange { old, new }) = change else { return true };
    let Some(new) = new else { return false };

    if new.name != old.name
        && let Some(new_name) = &new.name
    {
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
