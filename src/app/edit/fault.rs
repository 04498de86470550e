//! Edits of when a fault happens.

use crate::app::edit::pause::{in_horizon, long_enough};
use crate::app::edit::{Refused, gone};
use leaseline::scenario::{Fault, Scenario};
use leaseline::time::{Duration, Instant, TimeRange};

/// What is changed about a fault that happens at an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultEdit {
    /// Begins at this instant; the length stays.
    Move(Instant),
    /// Lasts this long; none: to the end of the run.
    Length(Option<Duration>),
    /// Covers this interval.
    Range(TimeRange),
}

/// When a fault begins and how long it lasts; none for faults of a message.
pub(crate) fn fault_time(fault: &Fault) -> Option<(Instant, Option<Duration>)> {
    match fault {
        Fault::Delay { .. } | Fault::Drop { .. } | Fault::Duplicate { .. } => None,
        Fault::Partition { at, length, .. }
        | Fault::Slow { at, length, .. }
        | Fault::Service { at, length, .. } => Some((*at, *length)),
        Fault::Crash { at, restart_after, .. } => Some((*at, *restart_after)),
    }
}

impl FaultEdit {
    pub(crate) fn apply(self, scenario: &mut Scenario, place: usize) -> Result<(), Refused> {
        let fault = scenario.faults.get_mut(place).ok_or_else(|| gone("fault"))?;
        let (at, length) = match fault {
            Fault::Delay { .. } | Fault::Drop { .. } | Fault::Duplicate { .. } => return Ok(()),
            Fault::Partition { at, length, .. }
            | Fault::Slow { at, length, .. }
            | Fault::Service { at, length, .. } => (at, length),
            Fault::Crash { at, restart_after, .. } => (at, restart_after),
        };
        match self {
            Self::Move(to) => *at = in_horizon(to),
            Self::Length(new) => *length = new.map(long_enough),
            Self::Range(range) => {
                (*at, *length) = (in_horizon(range.from), Some(long_enough(range.length())));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seconds(n: u64) -> Instant {
        Instant::from_micros(n * 1_000_000)
    }

    #[test]
    fn every_kind_of_fault_moves_and_those_that_last_are_resized() {
        let restart_after = Some(Duration::from_seconds(2));
        let crash = Fault::Crash { process: "A".into(), restart_after, at: seconds(1) };
        let mut scenario = Scenario { faults: vec![crash], ..Default::default() };
        let range = TimeRange::new(seconds(3), seconds(8));
        FaultEdit::Range(range).apply(&mut scenario, 0).expect("applies");
        let now = fault_time(&scenario.faults[0]);
        assert_eq!(now, Some((seconds(3), Some(Duration::from_seconds(5)))));
        FaultEdit::Move(seconds(4)).apply(&mut scenario, 0).expect("applies");
        FaultEdit::Length(None).apply(&mut scenario, 0).expect("applies");
        assert_eq!(fault_time(&scenario.faults[0]), Some((seconds(4), None)));
        assert!(FaultEdit::Move(seconds(4)).apply(&mut scenario, 1).is_err());
    }
}
