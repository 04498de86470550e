//! Inserts and removes the steps of a program.
//!
//! Faults and pauses refer to steps by number, as in `A.write#2`. These references are renumbered,
//! so that each stays with its step.

use leaseline::scenario::{
    Action, Client, Fault, PauseStart, Scenario, ServedBy, Step, step_names, step_path,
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
        let Some(path) = step_path(client, id) else { continue };
        let request = match step_at(client, &path).map(|step| &step.action) {
            Some(Action::Write(_)) => {
                write_count += 1;
                Some(format!("write#{write_count}"))
            }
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
    let old_steps = unroll(before);
    let new_steps = unroll(&scenario.clients[client]);

    // Without the removed and the new steps, both programs have the same steps in the same order.
    let old_kept = old_steps.iter().filter(|step| !is_removed(&step.path));
    let new_kept = new_steps.iter().filter(|step| !is_new(&step.path));
    let pairs: Vec<_> = old_kept.zip(new_kept).collect();
    let counterpart =
        |old: &UnrolledStep| pairs.iter().find(|(kept, _)| kept.id == old.id).map(|(_, new)| *new);

    scenario.clients[client].pauses.retain_mut(|pause| {
        let PauseStart::After(name) = &mut pause.start else { return true };
        // A name without a number refers to the first step of its kind.
        let numbered = format!("{name}#1");
        let is_named = |step: &&UnrolledStep| {
            step.name.as_ref().is_some_and(|own| own == name || *own == numbered)
        };
        let Some(old) = old_steps.iter().find(is_named) else { return true };
        let Some(new) = counterpart(old) else { return false };
        if let Some(new_name) = new.name.as_ref().filter(|_| new.name != old.name) {
            name.clone_from(new_name);
        }
        true
    });

    // In a message name such as `A.write#2.reply`, only the request `write#2` changes.
    let prefix = format!("{}.", before.name);
    scenario.faults.retain_mut(|fault| {
        let Some(message) = message_mut(fault) else { return true };
        let Some(rest) = message.strip_prefix(&prefix) else { return true };
        let request = rest.split('.').next().unwrap_or(rest);
        let is_sender = |step: &&UnrolledStep| step.request.as_deref() == Some(request);
        let Some(old) = old_steps.iter().find(is_sender) else { return true };
        let Some(new_request) = counterpart(old).and_then(|new| new.request.as_ref()) else {
            return false;
        };
        let range = prefix.len()..prefix.len() + request.len();
        message.replace_range(range, new_request);
        true
    });
}

/// Returns the name of the message that a fault targets.
pub(super) fn message_mut(fault: &mut Fault) -> Option<&mut String> {
    match fault {
        Fault::Delay { message, .. }
        | Fault::Drop { message }
        | Fault::Duplicate { message, .. } => Some(message),
        _ => None,
    }
}
