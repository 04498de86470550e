//! Opens the schedules behind a report's figures and assumptions.

use crate::app::document::version::{Source, Version};
use leaseline_engine::scenario::{self, Document, Errors, Scenario};
use std::rc::Rc;

/// The origin of a scenario that the report opened to demonstrate something.
#[derive(Debug)]
pub(crate) struct WorstCase {
    /// What the scenario demonstrates, in full sentences.
    pub caption: String,
    /// The user's own scenario, which "Back" returns to.
    pub origin: Version,
}

impl Version {
    /// Creates a version that shows `schedule` and leads back to this one.
    pub(in crate::app) fn worst_case(
        &self,
        schedule: &Scenario,
        caption: String,
    ) -> Result<Self, Errors> {
        let document = Document::from_value(scenario::print(schedule))?;
        // A worst case that is opened from another one still leads back to the user's scenario.
        let origin = self.source.worst_case.as_ref().map_or(self, |case| &case.origin).clone();
        let worst_case = Some(WorstCase { caption, origin });
        Self::new(Rc::new(Source { name: None, document, worst_case, figure_name: None }), None)
    }
}

#[cfg(test)]
mod tests {
    use crate::app::command::Command;

    use crate::app::edit::Edit;
    use crate::app::place::Place;
    use crate::app::route::Route;
    use crate::app::state::{App, page};
    use leaseline_design::availability::{AvailabilityMetric, Design};
    use leaseline_engine::sim::protocol::Ttl;
    use leaseline_engine::sim::time::Duration;

    #[test]
    fn worst_cases_lead_back_to_the_edited_scenario() {
        let mut app = page("paused-holder");
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(12)))));
        let origin = app.document.version().clone();
        let design = Design::of(&origin.scenario).unwrap();
        for metric in [AvailabilityMetric::Failover, AvailabilityMetric::PauseTolerance] {
            let figure = design.figure(metric);
            app.apply(Command::OpenWorstCase(
                figure.schedule.clone().unwrap().into(),
                figure.sentence,
            ));
            assert_eq!(Some(&**app.scenario()), figure.schedule.as_ref());
        }
        app.apply(Command::CloseWorstCase);
        assert_eq!(app.place(), Place::Check);
        assert_eq!(*app.document.version(), origin);
    }

    #[test]
    fn a_demonstration_still_leads_back_after_a_reload() {
        let mut app = page("paused-holder");
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(12)))));
        let own = app.scenario().clone();
        let schedule = page("forgotten-counter").scenario().clone();
        app.apply(Command::OpenWorstCase(schedule, String::new()));
        let mut reloaded = App::from_page_load(&Route::default(), Some(&app.draft()), None);
        reloaded.apply(Command::GoTo(Place::Check));
        assert_eq!(*reloaded.scenario(), own);
    }

    #[test]
    fn the_report_is_about_the_users_scenario_again_after_a_demonstration() {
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
