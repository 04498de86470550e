//! The animations of a lesson. Their frames are displayed but never become the student's attempt.

use crate::app::control::interpolate_controls;
use crate::app::run::ShownScenario;
use leaseline::judge::Attack;
use leaseline::scenario::{Control, Document, Scenario, parse_duration, print};
use leaseline::time::{Duration, Instant};
use leaseline_draw::Shared;
use serde_json::Value;
use std::rc::Rc;

/// A change that the student watches.
#[derive(Debug)]
pub(crate) enum Animation {
    /// Moves the controls and the playhead to a solution, which is then judged.
    Solution { to: Shared<ShownScenario>, playhead: Instant },
    /// Gradually introduces an attack's faults. The attack's outcome is applied at the end.
    Attack(Box<Attack>),
    /// Shows each of the runs that a solution has survived.
    Sweep(Vec<Scenario>),
}

impl Animation {
    /// Returns the duration in milliseconds.
    pub(crate) const fn duration_ms(&self) -> f64 {
        match self {
            Self::Solution { .. } => 1200.0,
            Self::Attack(_) => 1600.0,
            Self::Sweep(_) => 2400.0,
        }
    }

    /// Returns the scenario at `fraction` (0 to 1) of the way, or `None` if it is invalid.
    pub(super) fn frame(
        &self,
        from: &ShownScenario,
        controls: &[Control],
        fraction: f64,
    ) -> Option<ShownScenario> {
        let scenario = match self {
            Self::Solution { to, .. } => {
                let mut scenario = Scenario::clone(&from.scenario);
                interpolate_controls(controls, from, to, fraction).apply(&mut scenario).ok()?;
                scenario
            }
            Self::Attack(attack) => {
                let mut value = print(attack.replay.as_ref()?);
                grow_faults(&print(&from.scenario), &mut value, fraction);
                Document::from_value(value).ok()?.scenario
            }
            Self::Sweep(runs) => runs.get((runs.len() as f64 * fraction) as usize)?.clone(),
        };
        ShownScenario::new(Rc::new(scenario)).ok()
    }
}

/// Interpolates between two times in microseconds. The distance covered is rounded to two or three
/// digits, so that labels stay short.
pub(super) fn interpolate(from: u64, to: u64, fraction: f64) -> u64 {
    let distance = from.abs_diff(to);
    let tick = 10_u64.pow((distance / 10).max(1).ilog10()).min(100_000);
    let covered = (distance as f64 * fraction) as u64 / tick * tick;
    if from < to { from + covered } else { from - covered }
}

/// Moves the times of the pauses and faults in `to` back toward those in `from`. A fault that `from`
/// lacks grows in place from a length of zero.
fn grow_faults(from: &Value, to: &mut Value, fraction: f64) {
    let micros = |value: &Value| Some(parse_duration(value.as_str()?).ok()?.micros());
    match to {
        Value::Array(items) => {
            for (index, item) in items.iter_mut().enumerate() {
                grow_faults(&from[index], item, fraction);
            }
        }
        Value::Object(entries) => {
            for (key, value) in entries {
                let start = match key.as_str() {
                    "at" => micros(&from[key]),
                    "for" | "by" => micros(&from[key]).or(Some(0)),
                    _ => None,
                };
                if let Some((start, end)) = start.zip(micros(value)) {
                    let time = Duration::from_micros(interpolate(start, end, fraction));
                    *value = time.to_string().into();
                } else {
                    grow_faults(&from[key], value, fraction);
                }
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn existing_faults_move_and_new_faults_grow_in_place() {
        let from = json!({ "ttl": "2s", "pauses": [{ "at": "4s", "for": "3s" }] });
        let mut to = json!({ "ttl": "8s", "pauses": [{ "at": "2s", "for": "13s" }, { "at": "20s", "for": "4s" }] });
        grow_faults(&from, &mut to, 0.5);
        let pauses = json!([{ "at": "3s", "for": "8s" }, { "at": "20s", "for": "2s" }]);
        assert_eq!(to, json!({ "ttl": "8s", "pauses": pauses }));
    }
}
