//! Moves a step by resizing the work or wait before it.
//!
//! A [`StepId`] numbers the steps as they run, with loops unrolled. A step's *path* locates it in
//! the file: its top-level index, then its index in each enclosing repeat.

use crate::app::edit::program::{siblings_mut, step_at};
use crate::app::edit::{EditError, not_found};
use leaseline::scenario::{Action, Client, MAX_STEPS, Scenario, Step, step_path};
use leaseline::sim::id::StepId;
use leaseline::sim::time::{Duration, HORIZON, Instant};

/// The predecessor of a step in a client's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WorkBefore {
    /// The client's start time, for the first step.
    Start(Duration),
    /// Work or a wait of this duration.
    Work(Duration),
    /// Another kind of step.
    Nothing,
}

impl WorkBefore {
    /// Returns the duration of the work or wait, the client's start time, or zero for `Nothing`.
    pub(crate) const fn duration(self) -> Duration {
        match self {
            Self::Start(duration) | Self::Work(duration) => duration,
            Self::Nothing => Duration::ZERO,
        }
    }
}

/// Returns the predecessor of a step. Steps are numbered as in the run, with loops unrolled.
pub(crate) fn work_before(client: &Client, step: StepId) -> Option<WorkBefore> {
    let path = step_path(client, step)?;
    let is_first_step = path == [0];
    if is_first_step {
        return Some(WorkBefore::Start(client.starts.unwrap_or_default().since(Instant::ZERO)));
    }

    // The first step of a repeat has no predecessor in its own list.
    let (index, parents) = path.split_last()?;
    let Some(previous_index) = index.checked_sub(1) else { return Some(WorkBefore::Nothing) };
    let previous = step_at(client, &[parents, &[previous_index]].concat())?;
    Some(match previous.action {
        Action::Work(duration) | Action::Wait(duration) => WorkBefore::Work(duration),
        _ => WorkBefore::Nothing,
    })
}

/// Sets the duration of the work or wait before a step. Inserts work if there is none.
pub(super) fn set_work_before(
    scenario: &mut Scenario,
    client: usize,
    step: StepId,
    duration: Duration,
) -> Result<(), EditError> {
    let client = scenario.clients.get_mut(client).ok_or_else(|| not_found("client"))?;
    let duration = duration.min(HORIZON);
    let current = work_before(client, step).ok_or_else(|| not_found("step"))?;
    if let WorkBefore::Start(_) = current {
        client.starts = Some(Instant::ZERO + duration);
        return Ok(());
    }

    let path = step_path(client, step).ok_or_else(|| not_found("step"))?;
    let (steps, index) = siblings_mut(client, &path)?;
    if let WorkBefore::Work(_) = current {
        // `work_before` has found the work or wait in the same list, right before the step.
        if let Action::Work(old) | Action::Wait(old) = &mut steps[index - 1].action {
            *old = duration;
        }
    } else if duration > Duration::ZERO {
        if steps.len() as u64 >= MAX_STEPS {
            return Err(EditError(format!("at most {MAX_STEPS} steps are allowed")));
        }
        steps.insert(index, Step { action: Action::Work(duration), label: None });
    }
    Ok(())
}

/// Returns the number that `step` has after [`set_work_before`] changed `before` into `after`.
pub(crate) fn moved_step(before: &Client, after: &Client, step: StepId) -> StepId {
    let had_work = work_before(before, step) != Some(WorkBefore::Nothing);
    if had_work || before.steps == after.steps {
        return step;
    }
    let path = step_path(before, step);
    // Changing the `wait_until` before a top-level step inserts nothing.
    let is_top_level = matches!(path.as_deref(), Some([_]));
    if is_top_level && before.steps.len() == after.steps.len() {
        return step;
    }

    // Work that is inserted into a loop also adds a step to each earlier iteration, so count how
    // often the step has run so far.
    let steps_so_far = (0..=step.0).map(StepId);
    let inserted = steps_so_far.filter(|other| step_path(before, *other) == path).count();
    StepId(step.0 + inserted as u16)
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::scenario::{Document, print};
    use serde_json::json;

    fn program(steps: serde_json::Value) -> Scenario {
        let client = json!({ "name": "A", "starts": "1s", "steps": steps });
        let value = json!({
            "leaseline": 1, "title": "t", "resources": [{ "name": "storage" }], "clients": [client],
        });
        Document::from_value(value).expect("valid").scenario
    }

    /// Sets the work before a step, and returns the client's JSON.
    fn edited_client(mut scenario: Scenario, step: StepId, seconds: u64) -> serde_json::Value {
        set_work_before(&mut scenario, 0, step, Duration::from_seconds(seconds)).expect("applies");
        print(&scenario)["clients"][0].clone()
    }

    #[test]
    fn the_work_before_a_step_grows() {
        let steps = json!([{ "acquire": {} }, { "work": "2s" }, { "write": "x" }]);
        let client = edited_client(program(steps.clone()), StepId(2), 5);
        assert_eq!(client["steps"][1], json!({ "work": "5s" }));
        assert_eq!(
            work_before(&program(steps).clients[0], StepId(2)).map(WorkBefore::duration),
            Some(Duration::from_seconds(2))
        );
    }

    #[test]
    fn inserts_missing_work_or_delays_the_start() {
        let steps = json!([{ "acquire": {} }, { "write": "x" }]);
        let client = edited_client(program(steps.clone()), StepId(1), 3);
        assert_eq!(client["steps"][1], json!({ "work": "3s" }));
        assert_eq!(edited_client(program(steps), StepId(0), 3)["starts"], json!("3s"));
    }

    #[test]
    fn finds_a_step_in_any_iteration_of_a_repeat() {
        let repeat = json!({ "times": 3, "steps": [{ "work": "1s" }, { "write": "x" }] });
        let scenario = program(json!([{ "acquire": {} }, { "repeat": repeat }]));
        // acquire, work, write, work, write: step 4 is the write in the second iteration.
        let client = edited_client(scenario, StepId(4), 4);
        assert_eq!(client["steps"][1]["repeat"]["steps"][0], json!({ "work": "4s" }));
    }

    #[test]
    fn moving_the_first_step_is_described_as_a_start_time() {
        let scenario = program(json!([{ "acquire": {} }]));
        let edit = crate::app::Edit::MoveStep {
            client: 0,
            step: StepId(0),
            to: Instant::from_micros(1_000_000),
        };
        assert_eq!(edit.describe(&scenario), "A starts at 1.0\u{a0}s.");
    }
}
