//! Alternative runs of the current scenario: with fencing toggled, or with a later end.

use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::run::{Run, ShownScenario};
use leaseline::scenario::{Scenario, compile};
use leaseline::time::{HORIZON, Instant};
use leaseline::trace::describe;
use leaseline_draw::Shared;

/// A run that ended too early.
#[derive(Debug)]
pub(crate) struct CutOff {
    /// A message with the end time and the unfinished clients.
    pub sentence: String,
    /// The edit that extends the run.
    pub edit: Edit,
}

impl ShownScenario {
    /// Returns the run with fencing toggled, or `None` if the switch is unavailable.
    pub(crate) fn toggled_fencing_run(&self) -> Option<&Shared<Run>> {
        let run = || {
            let mut other = Scenario::clone(&self.scenario);
            Edit::Fencing(!self.fencing()?).apply(&mut other).ok()?;
            Run::from_scenario(&other).ok().map(Shared::new)
        };
        self.toggled_fencing_run.get_or_init(run).as_ref()
    }

    /// Returns a way to extend the run, if that would produce more reads or writes.
    pub(crate) fn cut_off(&self) -> Option<&CutOff> {
        self.cut_off.get_or_init(|| self.find_cut_off()).as_ref()
    }

    fn find_cut_off(&self) -> Option<CutOff> {
        let sentence =
            format!("{}.", describe::capitalized(self.run().report.cut_off_clause.as_ref()?));
        let end = self.plan().until();
        // Without `until`, the run lasts until the last program ends. If the programs never end,
        // double the length of the run instead.
        let doubled = Instant::ZERO + end.since(Instant::ZERO).times(2).min(HORIZON);
        let path = Path::default().key("until");
        let edits = [ValueEdit::Remove, ValueEdit::Put(doubled.to_string().into())];
        edits.into_iter().find_map(|edit| {
            let edit = Edit::Value(path.clone(), edit);
            let mut longer = Scenario::clone(&self.scenario);
            edit.apply(&mut longer).ok()?;
            let is_longer = compile(&longer).ok()?.plan.until() > end;
            is_longer.then(|| CutOff { sentence: sentence.clone(), edit })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{App, Command, PauseEdit, PauseRef, Route};
    use leaseline::property::Verdict;
    use leaseline::protocol::Ttl;
    use leaseline::scenario::{Document, gallery};
    use leaseline::time::Duration;
    use std::rc::Rc;

    fn page(scenario: &str, variant: Option<&str>) -> App {
        App::new(&Route {
            scenario: Some(scenario.to_owned()),
            variant: variant.map(str::to_owned),
            ..Default::default()
        })
    }

    #[test]
    fn toggled_fencing_run_requires_a_fenceable_resource() {
        let app = page("paused-holder", None);
        let other = app.shown().toggled_fencing_run().expect("storage can check tokens");
        assert_eq!(other.report.verdict, Verdict::Violated);
        assert!(page("external-api", None).shown().toggled_fencing_run().is_none());
    }

    #[test]
    fn cut_off_run_is_reported_and_can_be_extended() {
        let mut app = page("paused-holder", None);
        assert!(app.shown().cut_off().is_none());
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(60)))));
        let pause = PauseRef { process: 0, index: 0 };
        let long = PauseEdit::Duration(Duration::from_seconds(90));
        app.apply(Command::Edit(Edit::Pause(pause, long)));
        let cut_off = app.shown().cut_off().expect("the scenario ends at 22 s");
        assert!(cut_off.sentence.contains("before A and B"), "{}", cut_off.sentence);
        let extend = cut_off.edit.clone();
        app.apply(Command::Edit(extend));
        assert_eq!(app.shown().run().report.history.writes.len(), 2);
        assert!(app.shown().cut_off().is_none());
        // With `until` removed, the end adapts to each edit.
        let longer = PauseEdit::Duration(Duration::from_seconds(200));
        app.apply(Command::Edit(Edit::Pause(pause, longer)));
        assert_eq!(app.shown().run().report.history.writes.len(), 2);
        assert!(app.shown().cut_off().is_none());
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
}
