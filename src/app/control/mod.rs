//! Controls: handles that are bound to values of the scenario.
//!
//! A *slider* is a value that can be dragged, with its limits and the JSON Pointer that locates it
//! in the scenario. The drawing shows it as a *knob*. Times are in microseconds.
//!
//! A lesson's task declares its controls. The playground offers those that belong to what
//! is drawn or selected.

mod slider;
#[cfg(test)]
mod tests;

use crate::app::edit::Edit;
use crate::app::edit::tab::Tab;
use crate::app::run::ShownScenario;
use leaseline_draw::view::interaction::control::{Complement, ENDLESS, Slider, Target};
use leaseline_draw::view::interaction::gesture::Precision;
use leaseline_engine::model::resource::Check;
use leaseline_engine::scenario::{Control, parse_duration};
use leaseline_engine::sim::protocol::{GrantEnd, Note};
use leaseline_engine::sim::time::HORIZON;
use serde_json::Value;
use slider::slider;

/// Returns whether a control can be dragged in the drawing.
pub(crate) fn has_handle(control: &Control, shown: &ShownScenario) -> bool {
    declared_slider(control, shown).is_some()
}

/// Returns the sliders of a task's controls.
///
/// The work before a step and the work after that step share one slider, which moves the step
/// without moving the rest of the program.
pub(crate) fn sliders(controls: &[Control], shown: &ShownScenario) -> Vec<Slider> {
    let mut sliders = Vec::<Slider>::new();
    for slider in controls.iter().filter_map(|control| declared_slider(control, shown)) {
        match sliders.last_mut() {
            Some(previous) if surround_a_step(previous, &slider) => couple(previous, slider),
            _ => sliders.push(slider),
        }
    }
    sliders
}

/// Makes `first` shrink the value of `second` by as much as its own value grows.
fn couple(first: &mut Slider, second: Slider) {
    // The sum stays the same, so the limits of the second value also limit the first.
    let sum = first.value + second.value;
    let value_at_second_max = sum - second.max.unwrap_or(sum);
    let value_at_second_min = sum - second.min;

    first.min = first.min.max(value_at_second_max);
    first.max = Some(first.max.unwrap_or(sum).min(value_at_second_min));
    first.complement = Some(Complement { pointer: second.pointer, sum });
}

/// Returns `true` if two sliders set the work right before and right after the same step.
fn surround_a_step(first: &Slider, second: &Slider) -> bool {
    match (first.target, second.target) {
        // The program reads: first work, `step`, second work, `later_step`.
        (Target::WorkBefore(client, step), Target::WorkBefore(other_client, later_step)) => {
            client == other_client && step.index() + 2 == later_step.index()
        }
        _ => false,
    }
}

/// Returns the slider of a task's control, with the label and the limits that the control declares.
fn declared_slider(control: &Control, shown: &ShownScenario) -> Option<Slider> {
    if control.is_switch() {
        return None;
    }
    let default = slider(control.path.as_ref()?, shown)?;
    let declared = |limit: &Option<Value>| limit.as_ref().and_then(parse_limit);
    let step = declared(&control.step).filter(|step| *step > 0).unwrap_or(default.step);

    // Default limits are rounded inward, so that every value is a multiple of the step.
    let round_up = |value: i64| -(-value).div_euclid(step) * step;
    let round_down = |value: i64| value / step * step;
    Some(Slider {
        name: control.label.clone().unwrap_or(default.name),
        min: declared(&control.min).unwrap_or(round_up(default.min)),
        max: declared(&control.max).or(default.max.map(round_down)),
        step,
        ..default
    })
}

/// Converts a rate, or a duration that may be negative, to a slider's unit. Returns `None` for any
/// other value, such as `"never"`.
fn parse_limit(value: &Value) -> Option<i64> {
    let Some(text) = value.as_str() else {
        return i32::try_from(value.as_i64()?).ok().map(i64::from);
    };
    let magnitude = parse_duration(text.strip_prefix('-').unwrap_or(text)).ok()?.micros() as i64;
    Some(if text.starts_with('-') { -magnitude } else { magnitude })
}

/// Returns the playground's sliders: the ends of leases and clock jumps, and the settings of the
/// `selected` lane. Pauses, faults, messages and steps have handles of their own.
pub(crate) fn playground_sliders(shown: &ShownScenario, selected: Option<Tab>) -> Vec<Slider> {
    // A pointer that does not apply to this scenario yields no slider.
    let pointers = playground_pointers(shown, selected);
    let mut sliders: Vec<_> =
        pointers.iter().filter_map(|pointer| slider(pointer, shown)).collect();
    if let Some(shared_ttl) = sliders.iter().find(|slider| slider.pointer == "/service/ttl") {
        sliders.extend(other_lease_ends(shown, shared_ttl));
    }
    sliders
}

/// Returns the JSON Pointers of the values that can have a slider.
fn playground_pointers(shown: &ShownScenario, selected: Option<Tab>) -> Vec<String> {
    let scenario = &shown.scenario;
    let mut pointers = Vec::new();
    if shows_ttl(shown) {
        pointers.push("/service/ttl".to_owned());
    }

    pointers.push("/group/drift_allowance_ppm".to_owned());
    let replica_count = scenario.group.as_ref().map_or(0, |group| group.replicas.len());
    for index in 0..replica_count {
        pointers.push(format!("/group/replicas/{index}/clock/rate_ppm"));
    }

    for (index, client) in scenario.clients.iter().enumerate() {
        if client.lease.ttl.is_some() {
            pointers.push(format!("/clients/{index}/lease/ttl"));
        }
        if selected == Some(Tab::Process(index)) {
            for key in lease_keys_in_use(shown, index) {
                pointers.push(format!("/clients/{index}/lease/{key}"));
            }
        }
        for step in 0..client.clock.steps.len() {
            pointers.push(format!("/clients/{index}/clock/steps/{step}/by"));
        }
    }

    for (index, resource) in shown.plan().resources.iter().enumerate() {
        let is_selected = selected == Some(Tab::Resource(index));
        if is_selected {
            pointers.push(format!("/resources/{index}/fence_on"));
        }
        let remembers_keys = resource.checks.contains(Check::IdempotencyKey);
        if remembers_keys && (is_selected || resource.retention.is_some()) {
            pointers.push(format!("/resources/{index}/retention"));
        }
    }
    pointers
}

/// Returns whether the drawing shows where the first lease's TTL ends. If a fault cuts the lease
/// short, the TTL's knob would float next to nothing.
fn shows_ttl(shown: &ShownScenario) -> bool {
    let ending = shown.run().report.history.grants.first().and_then(|grant| grant.ended);
    ending.is_none_or(|ending| {
        matches!(ending.cause, GrantEnd::Expiry | GrantEnd::Takeover | GrantEnd::Release)
    })
}

/// Returns the keys of a client's lease settings that have a visible effect in the run.
fn lease_keys_in_use(shown: &ShownScenario, client: usize) -> Vec<&'static str> {
    let lease = shown.plan().clients[client].lease;
    let overrides = &shown.scenario.clients[client].lease;
    let history = &shown.run().report.history.clients[client];

    // An inherited renewal interval matters only if the first lease is held long enough to renew.
    let hold_time = history.beliefs.first().map(|belief| belief.range.duration());
    let renews = overrides.renew_every.is_some() || lease.renew_every < hold_time;

    // A client that never notices a loss has no deadline mark for the knob to sit on.
    let loses_lease =
        history.notes.iter().any(|entry| matches!(entry.note, Note::LossDetected { .. }));
    let has_deadline =
        loses_lease && lease.has_deadline_timer() && lease.deadline.renew_deadline.is_none();
    let has_margin = has_deadline || overrides.safety_margin.is_some();

    let mut keys = Vec::new();
    if renews {
        keys.push("renew_every");
    }
    if has_margin {
        keys.push("safety_margin");
    }
    keys
}

/// Returns a copy of the shared TTL's slider for each other client whose first lease expires.
fn other_lease_ends(shown: &ShownScenario, shared_ttl: &Slider) -> Vec<Slider> {
    let grants = &shown.run().report.history.grants;
    // A slider without a maximum takes the end of the axis to mean "never expires". These knobs
    // often sit near there, so they need a maximum.
    let max = Some(HORIZON.micros() as i64);

    let mut copies = Vec::new();
    for client in shown.plan().run_info.clients() {
        let inherits_ttl = shown.scenario.clients[client.index()].lease.ttl.is_none();
        let first_grant = grants.iter().find(|grant| grant.client == client);
        let expires = first_grant.is_some_and(|grant| grant.end_cause() == Some(GrantEnd::Expiry));
        let target = Target::Ttl(client);
        if inherits_ttl && expires && target != shared_ttl.target {
            let name = format!("{} of {}", shared_ttl.name, shown.plan().run_info.name(client));
            copies.push(Slider { name, target, max, ..shared_ttl.clone() });
        }
    }
    copies
}

/// Returns the edit that moves the controls' handles a `fraction` of the way, from 0 to 1, between
/// their values in two scenarios.
pub(crate) fn interpolate_controls(
    controls: &[Control],
    from: &ShownScenario,
    to: &ShownScenario,
    fraction: f64,
) -> Edit {
    let starts = sliders(controls, from);
    // The knob of an endless value moves as if it were at the end of the run.
    let until = from.plan().until().micros() as i64;
    let position = |slider: &Slider| if slider.value == ENDLESS { until } else { slider.value };

    let mut moved = Vec::new();
    for end in sliders(controls, to) {
        let Some(start) = starts.iter().find(|start| start.pointer == end.pointer) else {
            continue;
        };
        if start.value == end.value {
            continue;
        }
        if fraction < 1.0 {
            let covered = ((position(&end) - position(start)) as f64 * fraction) as i64;
            moved.push(end.snapped(position(start) + covered, Precision::Normal));
        } else {
            moved.push(end);
        }
    }
    Edit::Sliders(moved)
}
