//! Finds the parts of a task that a student could not see or reach in the step's drawing.
//!
//! A *lane* is the row of one process on the timeline. A step can hide lanes, and can limit the
//! time axis to a window.

use leaseline_engine::run::Run;
use leaseline_engine::scenario::{Control, LessonStep, Scenario, Task, print, quoted};
use leaseline_engine::sim::time::Instant;

/// A part of a task that a student could not see or reach.
pub(super) struct Unreachable {
    /// The path of the part within the task, such as `ask[0].at`.
    pub(super) key: String,
    pub(super) reason: String,
}

/// Returns each unreachable part of a task. `run` is the run of `start`, the scenario that the task
/// starts with.
pub(super) fn unreachable_parts(
    step: &LessonStep,
    task: &Task,
    start: &Scenario,
    run: &Run,
) -> Vec<Unreachable> {
    let mut parts = Vec::new();
    let mut report = |key, reason| parts.push(Unreachable { key, reason });

    let [from, to] = step.window.unwrap_or([Instant::ZERO, run.plan.until()]);
    let off_axis_reason = format!("must be on the step's time axis, from {from} to {to}");
    if let Some(target) = task.playhead
        && (target.min.is_some_and(|min| min > to) || target.max.is_some_and(|max| max < from))
    {
        report("playhead".to_owned(), off_axis_reason.clone());
    }

    let hidden_lane_reason =
        |lane: &str| format!("is on the lane {}, which the step hides", quoted(lane));
    let has_extra_lanes = start.group.is_none();
    for (i, answer) in task.ask.iter().enumerate() {
        if answer.at.is_some_and(|at| at < from || at > to) {
            report(format!("ask[{i}].at"), off_axis_reason.clone());
        }
        let Some(lane) = &answer.lane else { continue };
        let is_process = lane == "service" || run.plan.run_info.names.contains(lane);
        if step.hides(lane) {
            report(format!("ask[{i}]"), hidden_lane_reason(lane));
        } else if !is_process && !has_extra_lanes {
            let reason = "must name a process; only the Simple view of a lock has extra lanes";
            report(format!("ask[{i}].lane"), reason.to_owned());
        }
    }

    for (i, control) in task.controls.iter().enumerate() {
        if let Some(lane) = paused_process(control, start).filter(|lane| step.hides(lane)) {
            report(format!("controls[{i}]"), hidden_lane_reason(&lane));
        }
    }
    parts
}

/// Returns the name of the process whose pause a handle moves.
fn paused_process(control: &Control, scenario: &Scenario) -> Option<String> {
    let pointer = control.path.as_ref().filter(|_| !control.is_switch())?;
    let (process, _) = pointer.split_once("/pauses/")?;
    Some(print(scenario).pointer(process)?.get("name")?.as_str()?.to_owned())
}
