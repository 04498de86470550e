//! Decides what goes into the list under Open: one entry for each scenario that the user has made.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::document::draft::Draft;
use crate::app::document::version::Version;
use crate::app::state::App;
use leaseline_engine::Run;
use leaseline_engine::trace::describe::short_duration;

/// A change to the list of the user's scenarios.
#[derive(Debug)]
pub(crate) struct WorkChange {
    pub title: String,
    /// What tells it from other edits of the same example.
    pub detail: String,
    /// The scenario as it is now.
    pub draft: Draft,
    /// The earlier state of the same scenario, whose entry it takes if there is one.
    pub replaces: Option<Draft>,
}

impl WorkChange {
    /// Returns what `command` has made, if anything. Opening a scenario makes nothing.
    pub(crate) fn between(before: &App, command: &Command, after: &App) -> Option<Self> {
        let old = before.own_version();
        let new = after.own_version()?;
        let is_restored = matches!(command, Command::OpenDraft(_) | Command::OpenSaved(_));
        if old == Some(new) || is_restored || after.settings.is_embedded() {
            return None;
        }

        // These make a new document instead of editing the old one.
        let is_written = match command {
            Command::Load(_) => before.panels.text.is_some(),
            Command::Exercise(command) => !matches!(command, ExerciseCommand::OpenLink(_)),
            Command::Answer(_) => true,
            _ => false,
        };
        if !new.edited && !is_written {
            return None;
        }

        // A text with another title and other clients has probably been pasted over the old one.
        let is_rewritten = |old: &Version| {
            let is_new = matches!(command, Command::Exercise(ExerciseCommand::Create(_)));
            let is_alike = old.scenario.title == new.scenario.title
                || old.scenario.clients == new.scenario.clients;
            is_written && !is_new && is_alike
        };
        let continued = old.filter(|old| old.has_same_origin(new) || is_rewritten(old));
        Some(Self {
            title: new.title().to_owned(),
            detail: detail(new, after.shown().run()),
            draft: Draft::of_playground(new),
            replaces: continued.map(Draft::of_playground),
        })
    }
}

fn detail(version: &Version, run: &Run) -> String {
    if version.source.is_exercise() {
        return "Exercise".to_owned();
    }
    let ttl = run.plan.ttl.map(|ttl| format!("TTL {}. ", short_duration(ttl)));
    ttl.unwrap_or_default() + &run.report.headline.outcome
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::edit::Edit;
    use crate::app::lesson::LessonCommand;
    use crate::app::place::Place;
    use crate::app::route::Route;
    use crate::app::state::page;
    use leaseline_course::gallery::DEFAULT_SCENARIO;
    use leaseline_engine::sim::protocol::Ttl;
    use leaseline_engine::sim::time::Duration;

    fn set_ttl(seconds: u64) -> Command {
        Command::Edit(Edit::Ttl(Ttl::After(Duration::from_seconds(seconds))))
    }

    /// Applies commands, and keeps `list` as the browser would.
    fn run(app: &mut App, list: &mut Vec<Draft>, commands: impl IntoIterator<Item = Command>) {
        for command in commands {
            let before = app.clone();
            app.apply(command.clone());
            if let Some(change) = WorkChange::between(&before, &command, app) {
                list.retain(|it| Some(it) != change.replaces.as_ref() && *it != change.draft);
                list.push(change.draft);
            }
        }
    }

    #[test]
    fn a_scenario_has_one_entry_however_often_it_is_edited_and_reopened() {
        let mut list = Vec::new();
        let mut app = page("paused-holder");
        run(&mut app, &mut list, [set_ttl(3), set_ttl(4), Command::Undo, set_ttl(5)]);
        let text = app.document.version().text().replace("\"5s\"", "\"6s\"");
        run(&mut app, &mut list, [Command::OpenText, Command::Load(text), set_ttl(7)]);

        let stored = serde_json::to_string(&list[0]).unwrap();
        let open = Command::OpenSaved(serde_json::from_str(&stored).unwrap());
        let mut later = page("any-ttl");
        run(&mut later, &mut list, [open, set_ttl(8)]);
        assert_eq!(list.len(), 1);
        assert_eq!(list[0].version().unwrap().scenario, *later.scenario());
    }

    #[test]
    fn starting_again_from_the_same_example_keeps_the_first_attempt() {
        let mut list = Vec::new();
        run(&mut page("paused-holder"), &mut list, [set_ttl(3)]);
        run(&mut page("paused-holder"), &mut list, [set_ttl(4), Command::Reset, set_ttl(5)]);
        assert_eq!(list.len(), 3);
    }

    #[test]
    fn looking_around_makes_no_entry() {
        let mut list = Vec::new();
        let commands = [
            Command::GoTo(Place::Check),
            Command::SelectScenario("any-ttl".to_owned()),
            Command::New,
            Command::Lesson(LessonCommand::start("two-holders")),
            set_ttl(3),
            Command::GoTo(Place::Playground),
        ];
        run(&mut App::from_page_load(&Route::default(), None, None), &mut list, commands);
        assert_eq!(list, []);
    }

    #[test]
    fn the_report_and_the_course_leave_the_playground_as_it_was() {
        let mut own = page("paused-holder");
        own.apply(set_ttl(3));
        let untouched = page(DEFAULT_SCENARIO);
        for (last, expected) in [(own.playground_draft(), &own), (None, &untouched)] {
            let mut app = App::new(&Route { place: Some(Place::Check), ..Route::default() });
            app.last_playground.clone_from(&last);
            assert_eq!(app.playground_draft(), None);
            app.apply(Command::GoTo(Place::Playground));
            assert_eq!(app.scenario(), expected.scenario());

            let mut app = App::from_page_load(&Route::default(), None, None);
            app.last_playground = last;
            while app.lesson().is_some() {
                app.apply(Command::Lesson(LessonCommand::Next));
            }
            assert_eq!(app.scenario(), expected.scenario());
        }
    }
}
