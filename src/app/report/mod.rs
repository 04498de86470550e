//! Relates the results of the explorer, which runs in a web worker, to the scenario on display.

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
pub(crate) use safety_map::{MapAxes, MapPosition};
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
    let example =
        design.counterexample.as_ref().filter(|_| design.answer == Some(Answer::Lucky))?;
    let processes = 0..example.clients.len() + example.nodes().len();
    let mut pauses = processes.flat_map(|process| {
        (0..example.pauses(process).len()).map(move |index| PauseRef { process, index })
    });
    let (pause, limit) = pauses.find_map(|pause| {
        let limit = pause.get(example)?.duration;
        (pause.get(scenario)?.duration < limit).then_some((pause, limit))
    })?;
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
        let options = Options { ..Options::default() };
        let mut explorer = Explorer::new(&scenario, options).unwrap();
        while explorer.step(u64::MAX) {}
        let design = DesignState::from(&explorer);
        let (pause, limit) = pause_limit(&design, &scenario).unwrap();
        assert_eq!((pause.process, pause.index, limit.micros() / 100_000), (0, 0, 77));
        scenario.clients[0].pauses[0].duration = limit;
        assert_eq!(scenario.run().unwrap().report.verdict, Verdict::Violated);
        assert_eq!(pause_limit(&design, &scenario), None);
    }
}
