//! The animations of a lesson. Their frames are displayed but never become the student's attempt.

use crate::app::control::interpolate_controls;
use crate::app::lesson::attack::AttackReel;
use crate::app::run::ShownScenario;
use leaseline_draw::Shared;
use leaseline_engine::scenario::{Control, Scenario};
use leaseline_engine::sim::time::Instant;
use std::rc::Rc;

/// A change that the student watches.
#[derive(Debug)]
pub(crate) enum Animation {
    /// Moves the controls and the playhead to a solution, which is then judged.
    Solution { to: Shared<ShownScenario>, playhead: Instant },
    /// Shows the schedules of an attack. The attack's outcome is applied at the end.
    Attack(Box<AttackReel>),
    /// Shows the runs that a solution has survived, one for each value that the task's goal tries.
    Sweep(Vec<Scenario>),
}

impl Animation {
    /// Returns the duration in milliseconds.
    pub(crate) const fn duration_ms(&self) -> f64 {
        match self {
            Self::Solution { .. } => 1200.0,
            Self::Attack(reel) => reel.duration_ms(),
            Self::Sweep(_) => 2400.0,
        }
    }

    /// Converts the elapsed share of the duration (0 to 1) to the share of the way.
    pub(crate) fn ease(&self, elapsed: f64) -> f64 {
        match self {
            Self::Attack(_) => elapsed,
            // Smoothstep, which starts and ends slowly.
            Self::Solution { .. } | Self::Sweep(_) => elapsed * elapsed * (3.0 - 2.0 * elapsed),
        }
    }

    /// Returns the scenario at `fraction` (0 to 1) of the way, starting at `from`. Returns `None`
    /// if that scenario is invalid, or if a sweep has no more runs.
    pub(in crate::app) fn frame(
        &self,
        from: &ShownScenario,
        controls: &[Control],
        fraction: f64,
    ) -> Option<Shared<ShownScenario>> {
        let scenario = match self {
            Self::Solution { to, .. } => {
                let mut scenario = Scenario::clone(&from.scenario);
                interpolate_controls(controls, from, to, fraction).apply(&mut scenario).ok()?;
                scenario
            }
            Self::Attack(reel) => return Some(reel.frame_at(fraction).shown.clone()),
            Self::Sweep(runs) => {
                let index = (runs.len() as f64 * fraction) as usize;
                runs.get(index)?.clone()
            }
        };
        ShownScenario::new(Rc::new(scenario)).ok().map(Shared::new)
    }
}

/// Interpolates between two times in microseconds. The distance covered is rounded down to whole
/// ticks, so that labels stay short.
pub(in crate::app) fn interpolate(from: u64, to: u64, fraction: f64) -> u64 {
    const MAX_TICK_MICROS: u64 = 100_000;
    let distance = from.abs_diff(to);
    // The largest power of ten that divides the distance into at least ten ticks.
    let tick = 10_u64.pow((distance / 10).max(1).ilog10()).min(MAX_TICK_MICROS);
    let covered = (distance as f64 * fraction) as u64 / tick * tick;
    if from < to { from + covered } else { from - covered }
}
