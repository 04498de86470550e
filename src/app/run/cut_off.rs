//! Runs that end too early or too late.

use crate::app::run::ShownScenario;
use leaseline_draw::view::last_event;
use leaseline_engine::report::CutOff;
use leaseline_engine::run::Extent;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe;
use std::rc::Rc;

/// The offer to extend a run that is cut off.
#[derive(Debug)]
pub(crate) struct LongerRun {
    /// A message with the end time and the unfinished clients.
    pub sentence: String,
    /// The `until` that lets the run finish, or `None` if the scenario needs none.
    pub until: Option<Instant>,
}

impl ShownScenario {
    /// Returns a way to extend the run, if that would produce more reads or writes.
    pub(crate) fn cut_off(&self) -> Option<&LongerRun> {
        self.cut_off.get_or_init(|| self.find_cut_off()).as_ref()
    }

    /// Returns this scenario with a later end, if the edit that turned `before` into it pushed a
    /// read, a write, a pause or a fault past the end of the run.
    pub(in crate::app) fn extended_after_edit(&self, before: &Self) -> Option<Scenario> {
        Extent::of(&before.scenario, before.run()).extend(&self.scenario, self.run())
    }

    /// Returns this scenario without its `until`, if the whole story is over in under half that time.
    pub(in crate::app) fn fitted_to_story(&self) -> Option<Self> {
        let half = self.scenario.until?.micros() / 2;
        let open_ended = Scenario { until: None, ..Scenario::clone(&self.scenario) };
        let fitted = Self::new(Rc::new(open_ended)).ok()?;
        let is_short = last_event(fitted.run())?.micros() < half;
        // An open axis leaves room for the first lease, which may be long.
        (is_short && fitted.axis_end() < self.axis_end()).then_some(fitted)
    }

    fn find_cut_off(&self) -> Option<LongerRun> {
        let Some(CutOff::Before(_)) = self.run().report.cut_off else { return None };
        let sentence = describe::sentence(&self.plan().run_info, &self.run().cut_off_clause()?);
        let until = self.scenario.running_past(self.plan().until())?.until;
        Some(LongerRun { sentence, until })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::{Edit, Path, PauseEdit, PauseRef, ValueEdit};
    use crate::app::route::Route;
    use crate::app::state::App;
    use leaseline_course::gallery::gallery;
    use leaseline_engine::scenario::Document;
    use leaseline_engine::sim::protocol::Ttl;
    use leaseline_engine::sim::time::Duration;

    fn page(scenario: &str, variant: Option<&str>) -> App {
        App::new(&Route {
            scenario: Some(scenario.to_owned()),
            variant: variant.map(str::to_owned),
            ..Default::default()
        })
    }

    #[test]
    fn cut_off_run_is_reported_and_can_be_extended() {
        let mut app = page("paused-holder", None);
        assert!(app.shown().cut_off().is_none());
        app.apply(Command::Edit(Edit::Value(
            Path::default().key("until"),
            ValueEdit::Put("5s".into()),
        )));
        let cut_off = app.shown().cut_off().expect("the scenario ends at 5 s");
        assert!(cut_off.sentence.contains("before A and B"), "{}", cut_off.sentence);
        app.apply(Command::Edit(Edit::set_until(cut_off.until)));
        assert_eq!(app.shown().run().report.history.writes.len(), 2);
        assert!(app.shown().cut_off().is_none());
    }

    #[test]
    fn an_edit_does_not_cut_the_run_off() {
        let mut app = page("paused-holder", None);
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(60)))));
        for seconds in [90, 200] {
            let longer = PauseEdit::Duration(Duration::from_seconds(seconds));
            app.apply(Command::Edit(Edit::Pause(PauseRef { process: 0, index: 0 }, longer)));
            assert_eq!(app.shown().run().report.history.writes.len(), 2);
            assert!(app.shown().cut_off().is_none());
        }
    }

    #[test]
    fn no_gallery_run_is_cut_off() {
        for entry in gallery() {
            let document = Document::parse(entry.json).expect("the gallery is valid");
            let variants =
                document.variants.iter().map(|variant| (variant.name.as_str(), &variant.scenario));
            for (name, scenario) in [("as written", &document.scenario)].into_iter().chain(variants)
            {
                let shown = ShownScenario::new(Rc::new(scenario.clone())).expect("compiles");
                assert!(shown.cut_off().is_none(), "{}, {name}: {:?}", entry.name, shown.cut_off());
            }
        }
    }

    #[test]
    fn a_typed_value_fits_the_axis_to_a_short_story_but_a_drag_does_not() {
        let until_after = |command: fn(Edit) -> Command, seconds| {
            let mut app = page("two-deposits", None);
            let edit = PauseEdit::Duration(Duration::from_seconds(seconds));
            app.apply(command(Edit::Pause(PauseRef { process: 0, index: 0 }, edit)));
            app.scenario().until
        };
        assert_eq!(until_after(Command::Preview, 1), None);
        assert!(until_after(Command::Preview, 5).is_some());
        assert!(until_after(Command::Drag, 1).is_some());
    }
}
