//! Writes the value of a dragged knob into the scenario.

use crate::app::edit::EditError;
use leaseline_draw::view::interaction::control::{Complement, Slider, Target};
use leaseline_engine::scenario::{Changes, Scenario};
use leaseline_engine::sim::time::Offset;
use serde_json::Value;

/// Writes a slider's value into the scenario.
pub(super) fn apply(slider: &Slider, scenario: &mut Scenario) -> Result<(), EditError> {
    if let Some(Complement { pointer, sum }) = &slider.complement {
        let remainder = Offset::from_micros(sum - slider.value);
        set_value(scenario, pointer, remainder.to_string().into())?;
    }
    let value = match slider.target {
        // The file holds rates as numbers, and every other value as a string.
        Target::ClockRate(_) | Target::Allowance => Value::from(slider.value),
        _ => slider.file_value().into(),
    };
    set_value(scenario, &slider.pointer, value)
}

/// Sets the value at `pointer`. If the scenario's preset has its own setting for that value, the
/// preset's setting changes instead.
fn set_value(scenario: &mut Scenario, pointer: &str, value: Value) -> Result<(), EditError> {
    let mut changed = Changes::single(pointer, value).apply(scenario)?;
    changed.fold_into_preset(scenario);
    *scenario = changed;
    Ok(())
}
