//! Shows why a protected design needs each of its assumptions.
//!
//! A *breach* is the event that an assumption rules out. For each assumption, the search allows
//! that one breach and reruns its *races*, the schedules that hold a request back while a rival
//! client takes over.

use serde::{Deserialize, Serialize};

use crate::explore::schedule::options::{Budget, Clocks, FaultBounds};
use crate::explore::search::race::Races;
use crate::explore::search::systematic::Search;
use crate::guarantee::{Assumption, Breach};
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::HORIZON;

/// An assumption of a protected design, and what happens if the assumption is false.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct TestedAssumption {
    /// A stable identifier, such as `durable-fence`.
    pub id: String,
    /// A lowercase clause that can follow "Assumes that".
    pub sentence: String,
    /// Whether the simulator can break the assumption. If not, there is no counterexample.
    pub is_simulated: bool,
    /// A schedule that breaks the assumption and damages the data, if the search found any.
    pub counterexample: Option<Scenario>,
    /// The counterexample in words.
    pub consequence: Option<String>,
}

impl Search {
    /// Returns the races that look for harm when only `assumption` is broken.
    pub(crate) fn races_breaking(&self, assumption: &Assumption, budget: Budget) -> Races {
        // The user's limit on durations does not apply here, and the clocks may go beyond the
        // assumption.
        let mut bounds = FaultBounds { max_race_duration: HORIZON, ..self.bounds };
        match assumption.breach {
            Breach::ClockDrift { allowance_ppm } => {
                bounds.clocks.drift_ppm = allowance_ppm + Clocks::BAD.drift_ppm;
            }
            Breach::ClockStops => bounds.clocks.may_stop = true,
            _ => {}
        }

        // Without a budget, the races end immediately.
        let records = if assumption.breach.is_simulated() { budget.race_records() } else { 0 };
        Races::new(self.original(), &self.guarantee, bounds, vec![assumption.breach], records)
    }

    /// Describes the design's assumptions, without counterexamples.
    pub(crate) fn untested_assumptions(&self) -> Vec<TestedAssumption> {
        let assumptions = self.guarantee.assumptions.iter();
        assumptions.map(|assumption| self.describe_assumption(assumption, None)).collect()
    }

    /// Describes an assumption, including any counterexample that its `races` have found so far.
    pub(crate) fn describe_assumption(
        &self,
        assumption: &Assumption,
        races: Option<&Races>,
    ) -> TestedAssumption {
        let example = races.and_then(|races| races.counterexample.as_ref());
        TestedAssumption {
            id: assumption.id.to_owned(),
            sentence: assumption.sentence.clone(),
            is_simulated: assumption.breach.is_simulated(),
            counterexample: example.map(|example| example.scenario(self.injector_of(example))),
            consequence: example.map(|example| self.describer_for(example).counterexample(example)),
        }
    }
}
