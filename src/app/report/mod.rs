//! The model behind "Check my design": its form, checklist, safety map and worst cases.
//!
//! The explorer runs in a web worker. This module relates its results to the scenario on display.

pub(super) mod checklist;
mod form;
mod safety_map;
mod worst_case;

use crate::app::edit::PauseRef;
use leaseline::analysis::explore::Cell;
use leaseline::sim::time::Duration;
use leaseline::{Answer, Scenario};
use leaseline_worker::{DesignState, MapRequest};

pub(crate) use form::{DesignForm, Lock};
pub(crate) use safety_map::{MapAxes, MapPoint, MapPosition};
pub(crate) use worst_case::WorstCase;

/// A computed safety map.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SafetyMap {
    /// The map's parameters.
    pub request: MapRequest,
    /// The outcomes row by row, shortest pause or delay first.
    pub cells: Vec<Cell>,
}

/// Returns a pause and the shortest duration at which it causes harm. Returns `None` unless the
/// explorer's counterexample is `scenario` with just that pause lengthened.
pub(crate) fn pause_limit(
    design: &DesignState,
    scenario: &Scenario,
) -> Option<(PauseRef, Duration)> {
    // "Lucky" means that this run does no harm, but another schedule does.
    if design.answer != Some(Answer::Lucky) {
        return None;
    }
    let example = design.counterexample.as_ref()?;

    let processes = 0..example.clients.len() + example.nodes().len();
    let mut pauses = processes.flat_map(|process| {
        (0..example.pauses(process).len()).map(move |index| PauseRef { process, index })
    });
    let is_lengthened = |pause: &PauseRef| match (pause.get(scenario), pause.get(example)) {
        (Some(own), Some(harmful)) => own.duration < harmful.duration,
        _ => false,
    };
    let pause = pauses.find(is_lengthened)?;
    let limit = pause.get(example)?.duration;

    // Apart from that pause, only the end of the run may differ.
    let mut extended = Scenario { until: example.until, ..scenario.clone() };
    extended.pauses_mut(pause.process)?.get_mut(pause.index)?.duration = limit;
    (extended == **example).then_some((pause, limit))
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::analysis::explore::Explorer;
    use leaseline::course::gallery::gallery_entry;
    use leaseline::{Document, Options, Verdict};

    #[test]
    fn a_harmless_pause_becomes_harmful_at_its_limit() {
        let document = Document::parse(gallery_entry("paused-holder").unwrap().json).unwrap();
        let mut scenario = document.variant("fencing off").unwrap().scenario;
        scenario.clients[0].pauses[0].duration = Duration::from_seconds(7);
        let mut explorer = Explorer::new(&scenario, Options::default()).unwrap();
        // Run the search to its end.
        while explorer.step(u64::MAX) {}

        let design = DesignState::from(&explorer);
        let (pause, limit) = pause_limit(&design, &scenario).unwrap();
        assert_eq!(pause, PauseRef { process: 0, index: 0 });
        assert!((Duration::from_millis(7700)..Duration::from_millis(7800)).contains(&limit));

        scenario.clients[0].pauses[0].duration = limit;
        assert_eq!(scenario.run().unwrap().report.verdict, Verdict::Violated);
        assert_eq!(pause_limit(&design, &scenario), None);
    }
}
