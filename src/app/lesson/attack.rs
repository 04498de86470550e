//! An attack as the student watches it: one simulated schedule after another.
//!
//! An *attack* tests the student's design against *schedules*, which are combinations of pauses and
//! faults. The judge decides the outcome. A *volley* is a handful of harmless schedules that only
//! illustrate the attack, and the *reel* plays them as frames before the outcome is revealed.

use crate::app::describe::typeset;
use crate::app::run::ShownScenario;
use leaseline_analysis::explore::format_count;
use leaseline_course::judge::{Attack, Trial, Volley, describe_schedule};
use leaseline_draw::Shared;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::protocol::Outcome;
use std::rc::Rc;

/// The time for which a schedule is shown, in milliseconds. The last one gets twice as long.
const FRAME_MS: f64 = 450.0;

/// The schedules of an attack, and the outcome that is applied after them.
#[derive(Debug)]
pub(crate) struct AttackReel {
    /// The outcome.
    pub(in crate::app) attack: Attack,
    /// The number of simulated schedules that did no harm.
    pub(in crate::app) survived: u64,
    /// The schedules in order. There is at least one.
    pub(in crate::app) frames: Vec<AttackFrame>,
}

/// One schedule of an attack.
#[derive(Debug)]
pub(crate) struct AttackFrame {
    pub(in crate::app) shown: Shared<ShownScenario>,
    /// The running line, such as "Attack 4: rejected".
    pub(crate) caption: String,
    /// The fault that was tried, such as "A pauses for 8.5 s".
    pub(crate) fault: String,
    pub(crate) outcome: FrameOutcome,
}

/// The effect of a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FrameOutcome {
    /// Nothing went wrong, and no check had to act.
    Harmless,
    /// A check rejected a write or ignored a duplicate.
    Stopped,
    /// The schedule did harm.
    Harmful,
}

impl AttackReel {
    /// Lines up the harmless schedules of `volley` and then the harmful schedule, if there is one.
    /// Returns `None` if there is nothing to show.
    ///
    /// `survived_in_search` is the number of harmless schedules that the explorer has tried.
    pub(in crate::app) fn new(
        attempt: &Scenario,
        attack: Attack,
        volley: Volley,
        survived_in_search: u64,
    ) -> Option<Self> {
        let mut frames = Vec::new();
        let mut add = |scenario: Scenario, result: &str, outcome| {
            let fault = typeset(&describe_schedule(attempt, &scenario));
            // Each of these scenarios has been simulated before, so it compiles.
            if let Ok(shown) = ShownScenario::new(Rc::new(scenario)) {
                let caption = format!("Attack {}: {result}", frames.len() + 1);
                frames.push(AttackFrame { shown: Shared::new(shown), caption, fault, outcome });
            }
        };

        for Trial { scenario, stopped } in volley.trials {
            match stopped {
                Some(Outcome::Deduplicated) => add(scenario, "deduplicated", FrameOutcome::Stopped),
                Some(_) => add(scenario, "rejected", FrameOutcome::Stopped),
                None => add(scenario, "no harm", FrameOutcome::Harmless),
            }
        }
        if let Some(replay) = &attack.replay {
            add(replay.clone(), "got through", FrameOutcome::Harmful);
        }

        let survived = volley.survived + survived_in_search;
        let last = frames.last_mut()?;
        if attack.passed && last.outcome != FrameOutcome::Harmful {
            last.caption = format!("Survived {}", count_attacks(survived));
        }
        Some(Self { attack, survived, frames })
    }

    /// Returns the duration in milliseconds.
    pub(in crate::app) const fn duration_ms(&self) -> f64 {
        // The last frame counts twice.
        (self.frames.len() + 1) as f64 * FRAME_MS
    }

    /// Returns the frame at `fraction` (0 to 1) of the duration.
    pub(in crate::app) fn frame_at(&self, fraction: f64) -> &AttackFrame {
        let index = (fraction * self.duration_ms() / FRAME_MS) as usize;
        &self.frames[index.min(self.frames.len() - 1)]
    }
}

/// Returns a count such as "2,844 attacks".
pub(crate) fn count_attacks(count: u64) -> String {
    format!("{} {}", format_count(count), if count == 1 { "attack" } else { "attacks" })
}
