//! Decides which design the availability figures describe, and opens the schedules behind them.

use crate::app::version::{Source, Version};
use leaseline::availability::Design;
use leaseline::scenario::{self, Document, Errors, Scenario};
use std::rc::Rc;

/// A design, with a scenario that has this design. Equality ignores the scenario, so a change to
/// the schedule does not start a new measurement.
#[derive(Clone, Debug)]
pub(crate) struct MeasuredDesign {
    /// The settings that determine availability.
    pub design: Rc<Design>,
    /// The scenario to send to the worker.
    pub scenario: Rc<Scenario>,
}

impl MeasuredDesign {
    fn new(scenario: &Rc<Scenario>) -> Option<Self> {
        Some(Self { design: Rc::new(Design::of(scenario).ok()?), scenario: scenario.clone() })
    }
}

impl PartialEq for MeasuredDesign {
    fn eq(&self, other: &Self) -> bool {
        self.design == other.design
    }
}

/// The origin of a scenario that the report opened to demonstrate something.
#[derive(Debug)]
pub(crate) struct WorstCase {
    /// What the scenario demonstrates, in full sentences.
    pub caption: String,
    /// The user's own scenario, which "Back" returns to.
    pub origin: Version,
    /// The design that the report was about.
    measured: Option<MeasuredDesign>,
}

impl Version {
    /// Creates a version that shows `schedule` and leads back to this one.
    pub(in crate::app) fn worst_case(
        &self,
        schedule: &Scenario,
        caption: String,
    ) -> Result<Self, Errors> {
        let document = Document::from_value(scenario::print(schedule))?;
        let origin = self.source.worst_case.as_ref().map_or(self, |case| &case.origin).clone();
        let worst_case = Some(WorstCase { caption, origin, measured: self.measured_design() });
        Self::new(Rc::new(Source { name: None, document, worst_case }), None)
    }

    /// Returns the design to measure. A worst case has programs of its own, but it stands for the
    /// design that it came from until the user changes a setting.
    pub(crate) fn measured_design(&self) -> Option<MeasuredDesign> {
        let own = MeasuredDesign::new(&self.scenario)?;
        match &self.source.worst_case {
            Some(case) if Design::of(&self.source.document.scenario).ok()? == *own.design => {
                case.measured.clone()
            }
            _ => Some(own),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::app::{Command, Edit, PauseEdit, PauseRef, Place, page};
    use leaseline::availability::Metric;
    use leaseline::protocol::Ttl;
    use leaseline::time::Duration;

    #[test]
    fn only_a_change_to_the_design_needs_a_new_measurement() {
        let (mut app, duration) = (page("paused-holder"), Duration::from_seconds(3));
        let before = app.document.version().measured_design();
        let pause = PauseRef { process: 0, index: 0 };
        app.apply(Command::Edit(Edit::Pause(pause, PauseEdit::Duration(duration))));
        assert_eq!(app.document.version().measured_design(), before);
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(duration))));
        assert_ne!(app.document.version().measured_design(), before);
    }

    #[test]
    fn worst_cases_keep_the_figures_and_lead_back_to_the_edited_scenario() {
        let mut app = page("paused-holder");
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(12)))));
        let origin = app.document.version().clone();
        let measured = origin.measured_design().unwrap();
        for metric in [Metric::Failover, Metric::PauseTolerance] {
            let figure = measured.design.figure(metric);
            app.apply(Command::OpenWorstCase(
                figure.schedule.clone().unwrap().into(),
                figure.sentence,
            ));
            assert_eq!(Some(&**app.scenario()), figure.schedule.as_ref());
            assert_eq!(app.document.version().measured_design().as_ref(), Some(&measured));
        }
        app.apply(Command::CloseWorstCase);
        assert_eq!(*app.document.version(), origin);
    }

    #[test]
    fn the_report_is_about_the_own_scenario_again_after_a_demonstration() {
        let mut app = page("paused-holder");
        let origin = app.document.version().clone();
        app.apply(Command::OpenWorstCase(
            page("forgotten-counter").scenario().clone(),
            String::new(),
        ));
        app.apply(Command::GoTo(Place::Check));
        assert_eq!(*app.document.version(), origin);
        assert_eq!(app.place(), Place::Check);
    }
}
