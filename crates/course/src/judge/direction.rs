//! Tells a student in which direction a time has to change.

use leaseline_engine::scenario::{Changes, Control, Scenario, Task, parse_duration, print};
use leaseline_engine::sim::time::{Duration, Instant};
use serde_json::Value;

use crate::judge::{WorkBudget, check_limits, judge_with_budget};

/// The number of intervals into which the range of a control is divided.
const INTERVALS: u64 = 50;

/// Returns advice such as "Try a longer pause." for an attempt that misses a task's goals.
///
/// A value that is too low and one that is too high often miss a goal in the same way. This
/// function tries other values of each time that the student controls, nearest first, so it needs
/// no `answer`. It returns `None` if no such change meets the goals within one
/// [`WorkBudget::task`].
pub fn suggest_direction(
    task: &Task,
    attempt: &Scenario,
    playhead: Option<Instant>,
) -> Option<String> {
    let mut budget = WorkBudget::task();
    let end = budget.run(attempt).ok()?.plan.until().since(Instant::ZERO);
    let json = print(attempt);

    // A handle is a control that the student drags, as opposed to a switch.
    let mut handles = task.controls.iter().filter(|control| !control.is_switch());
    handles.find_map(|control| {
        let path = control.path.as_deref()?;
        let current = duration(json.pointer(path)?)?;
        let solves = |value: &Duration| {
            if budget.spend_on(attempt).is_err() {
                return false;
            }
            let change = Changes::single(path, value.to_string().into());
            let Ok(trial) = change.apply(attempt) else { return false };
            check_limits(task, attempt, &trial).is_ok()
                && judge_with_budget(task, &trial, playhead, &mut budget).is_ok()
        };
        let solution = candidates(control, current, end).into_iter().find(solves)?;
        Some(advice(control, path, solution > current))
    })
}

fn duration(value: &Value) -> Option<Duration> {
    parse_duration(value.as_str()?).ok()
}

/// Returns evenly spaced values of a control, nearest to `current` first. Without limits, they
/// reach from zero to `end`.
fn candidates(control: &Control, current: Duration, end: Duration) -> Vec<Duration> {
    let min = control.min.as_ref().and_then(duration).map_or(0, Duration::micros);
    let max = control.max.as_ref().and_then(duration).unwrap_or(end).micros();
    let step = max.saturating_sub(min) / INTERVALS;
    let mut values: Vec<_> = (0..=INTERVALS).map(|index| min + index * step).collect();
    values.sort_by_key(|value| value.abs_diff(current.micros()));
    values.into_iter().map(Duration::from_micros).collect()
}

/// Words the advice for the control at the JSON Pointer `path`, whose value must rise or fall.
fn advice(control: &Control, path: &str, is_higher: bool) -> String {
    let key = path.rsplit('/').next().unwrap_or_default();
    let is_instant = matches!(key, "at" | "starts" | "wait_until");
    let comparative = match (is_instant, is_higher) {
        (true, true) => "a later",
        (true, false) => "an earlier",
        (false, true) => "a longer",
        (false, false) => "a shorter",
    };
    let noun = match key {
        _ if path.contains("/pauses/") => "pause",
        _ if path.contains("/delay/") => "delay",
        "ttl" => "lease",
        "starts" => "start",
        "renew_every" => "renewal interval",
        "safety_margin" => "safety margin",
        _ => {
            let name = control.label.as_ref().map(|label| format!(" for “{label}”"));
            return format!("Try {comparative} time{}.", name.unwrap_or_default());
        }
    };
    format!("Try {comparative} {noun}.")
}
