//! Edits to a fault.

use crate::app::edit::pause::{clamp_duration, clamp_instant};
use crate::app::edit::{EditError, not_found};
use leaseline_engine::scenario::{Fault, Scenario};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

/// A change to a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultEdit {
    /// Sets the start and keeps the duration.
    Move(Instant),
    /// Sets the duration. `None` extends the fault to the end of the run.
    Duration(Option<Duration>),
    /// Sets the start and the end.
    Range(TimeRange),
    /// Turns a crash into a clean shutdown (`true`), or back.
    Clean(bool),
}

impl FaultEdit {
    /// Changes the fault at `index`. A message fault has no timing, so it stays as it is.
    pub(crate) fn apply(self, scenario: &mut Scenario, index: usize) -> Result<(), EditError> {
        let fault = scenario.faults.get_mut(index).ok_or_else(|| not_found("fault"))?;
        let Some(mut time) = fault.time() else { return Ok(()) };
        match self {
            Self::Move(to) => time.start = clamp_instant(to),
            Self::Duration(new) => time.duration = new.map(clamp_duration),
            Self::Range(range) => {
                time.start = clamp_instant(range.from);
                time.duration = Some(clamp_duration(range.duration()));
            }
            Self::Clean(is_clean) => set_clean(fault, is_clean),
        }
        fault.set_time(time);
        Ok(())
    }
}

fn set_clean(fault: &mut Fault, is_clean: bool) {
    if let Fault::Crash { process, restart_after, at, label }
    | Fault::Shutdown { process, restart_after, at, label } = fault.clone()
    {
        *fault = if is_clean {
            Fault::Shutdown { process, restart_after, at, label }
        } else {
            Fault::Crash { process, restart_after, at, label }
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline_engine::scenario::FaultTime;

    fn seconds(n: u64) -> Instant {
        Instant::from_micros(n * 1_000_000)
    }

    #[test]
    fn switches_between_a_crash_and_a_shutdown() {
        let restart_after = Some(Duration::from_seconds(2));
        let crash =
            Fault::Crash { process: "A".into(), restart_after, at: seconds(1), label: None };
        let mut scenario = Scenario { faults: vec![crash], ..Default::default() };
        FaultEdit::Clean(true).apply(&mut scenario, 0).expect("applies");
        FaultEdit::Move(seconds(4)).apply(&mut scenario, 0).expect("applies");
        let at = seconds(4);
        assert_eq!(
            scenario.faults,
            [Fault::Shutdown { process: "A".into(), restart_after, at, label: None }]
        );
        FaultEdit::Clean(false).apply(&mut scenario, 0).expect("applies");
        assert_eq!(
            scenario.faults,
            [Fault::Crash { process: "A".into(), restart_after, at, label: None }]
        );
    }

    #[test]
    fn moves_and_resizes_a_fault() {
        let restart_after = Some(Duration::from_seconds(2));
        let crash =
            Fault::Crash { process: "A".into(), restart_after, at: seconds(1), label: None };
        let mut scenario = Scenario { faults: vec![crash], ..Default::default() };
        let range = TimeRange::new(seconds(3), seconds(8));
        FaultEdit::Range(range).apply(&mut scenario, 0).expect("applies");
        let timing = scenario.faults[0].time();
        assert_eq!(
            timing,
            Some(FaultTime { start: seconds(3), duration: Some(Duration::from_seconds(5)) })
        );
        FaultEdit::Move(seconds(4)).apply(&mut scenario, 0).expect("applies");
        FaultEdit::Duration(None).apply(&mut scenario, 0).expect("applies");
        assert_eq!(
            scenario.faults[0].time(),
            Some(FaultTime { start: seconds(4), duration: None })
        );
        assert!(FaultEdit::Move(seconds(4)).apply(&mut scenario, 1).is_err());
    }
}
