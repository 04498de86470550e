//! Other runs of the scenario on display, which say more about it than one run can.

use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::run::{Run, Shown};
use leaseline::scenario::Scenario;
use leaseline::time::{HORIZON, Instant};
use leaseline::trace::describe;
use leaseline_draw::Shared;

/// A run that ended too early.
#[derive(Debug)]
pub(crate) struct CutOff {
    /// When it ended, and who would still write.
    pub sentence: String,
    /// What lets the run go on.
    pub edit: Edit,
}

impl Shown {
    /// The run with the fencing switch the other way; none where the switch can change nothing.
    pub(crate) fn what_if(&self) -> Option<&Shared<Run>> {
        let run = || {
            let mut other = Scenario::clone(&self.scenario);
            Edit::Fencing(!self.fencing()?).apply(&mut other).ok()?;
            Run::of(&other).ok().map(Shared::new)
        };
        self.what_if.get_or_init(run).as_ref()
    }

    /// Whether a longer run of the scenario would bring more writes.
    pub(crate) fn cut_off(&self) -> Option<&CutOff> {
        self.cut_off.get_or_init(|| self.find_cut_off()).as_ref()
    }

    fn find_cut_off(&self) -> Option<CutOff> {
        let end = self.plan().until();
        let clients = &self.run().report.history.clients;
        if clients.iter().all(|client| client.program_over.is_some()) {
            return None;
        }
        // Without an end of its own, the scenario ends when its steps and pauses should be over.
        let twice = Instant::ZERO + end.since(Instant::ZERO).times(2).min(HORIZON);
        let path = Path::default().key("until");
        let edits = [ValueEdit::Remove, ValueEdit::Put(twice.to_string().into())];
        edits.into_iter().find_map(|edit| {
            let edit = Edit::Value(path.clone(), edit);
            let mut longer = Scenario::clone(&self.scenario);
            edit.apply(&mut longer).ok()?;
            let run = Run::of(&longer).ok()?;
            let writes = run.report.history.writes.iter().filter(|write| write.decided >= end);
            let mut clients: Vec<_> = writes.map(|write| write.client).collect();
            clients.sort_by_key(|client| *client);
            clients.dedup();
            let run_info = &run.plan.run_info;
            let unfinished = run_info.clients().zip(&self.run().report.history.clients);
            let unfinished = unfinished.filter(|(_, client)| client.program_over.is_none());
            let names: Vec<_> = unfinished.map(|(client, _)| run_info.name(client)).collect();
            let names = match names.as_slice() {
                [first, .., _] if names.len() > 4 => {
                    format!("{first} and {} others", names.len() - 1)
                }
                _ => describe::list(&names),
            };
            let end = self.plan().run_info.time.instant(end);
            let sentence = format!("The run was cut off at {end}, before {names} had finished.");
            (!clients.is_empty()).then_some(CutOff { sentence, edit })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Address, App, Command, PauseEdit, PauseRef};
    use leaseline::property::Verdict;
    use leaseline::protocol::Ttl;
    use leaseline::scenario::{Document, gallery};
    use leaseline::time::Duration;
    use std::rc::Rc;

    fn page(scenario: &str, variant: Option<&str>) -> App {
        App::new(&Address {
            scenario: Some(scenario.to_owned()),
            variant: variant.map(str::to_owned),
            ..Default::default()
        })
    }

    #[test]
    fn fencing_the_other_way_is_run_only_where_a_token_can_be_checked() {
        let app = page("paused-holder", None);
        let other = app.shown().what_if().expect("storage can check tokens");
        assert_eq!(other.report.verdict, Verdict::Violated);
        assert!(page("external-api", None).shown().what_if().is_none());
    }

    #[test]
    fn a_run_that_is_cut_off_says_so_and_can_go_on() {
        let mut app = page("paused-holder", None);
        assert!(app.shown().cut_off().is_none());
        app.apply(Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(60)))));
        let pause = PauseRef { client: 0, place: 0 };
        let long = PauseEdit::Length(Duration::from_seconds(90));
        app.apply(Command::Edit(Edit::Pause(pause, long)));
        let cut_off = app.shown().cut_off().expect("its author fixed the end at 22 s");
        assert!(cut_off.sentence.contains("before A and B"), "{}", cut_off.sentence);
        let go_on = cut_off.edit.clone();
        app.apply(Command::Edit(go_on));
        assert_eq!(app.shown().run().report.history.writes.len(), 2);
        assert!(app.shown().cut_off().is_none());
        // From now on the end follows each edit.
        let longer = PauseEdit::Length(Duration::from_seconds(200));
        app.apply(Command::Edit(Edit::Pause(pause, longer)));
        assert_eq!(app.shown().run().report.history.writes.len(), 2);
        assert!(app.shown().cut_off().is_none());
    }

    #[test]
    fn no_run_of_the_gallery_is_cut_off() {
        for entry in gallery() {
            let document = Document::parse(entry.json).expect("the gallery is valid");
            let variants = document.variants.iter().map(|it| (it.name.as_str(), &it.scenario));
            for (name, scenario) in [("as written", &document.scenario)].into_iter().chain(variants)
            {
                let shown = Shown::new(Rc::new(scenario.clone())).expect("it can be run");
                assert!(shown.cut_off().is_none(), "{}, {name}: {:?}", entry.name, shown.cut_off());
            }
        }
    }
}
