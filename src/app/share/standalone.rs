//! The contents of a single HTML file. `www/standalone.js` packs the file itself.

use crate::app::document::version::Source;
use crate::app::route::NO_PLAYGROUND_QUERY;

/// The state that a single file starts in.
#[derive(Debug, Default)]
pub(crate) struct StandaloneFile {
    /// The page's title. It is empty for the course and for an untitled scenario.
    pub title: String,
    /// The URL parameters.
    pub query: String,
    /// The document as JSON, unless it is built in. A link would limit its size.
    pub scenario: Option<String>,
}

impl StandaloneFile {
    /// Describes a file that opens a lesson and keeps students out of the playground.
    pub(crate) fn lesson(source: &Source, first_step: usize, include_answers: bool) -> Self {
        Self {
            title: source.document.scenario.title.clone(),
            query: NO_PLAYGROUND_QUERY.to_owned(),
            scenario: Some(source.lesson_json(first_step, include_answers).to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use std::rc::Rc;

    use crate::app::document::version::built_in;
    use crate::app::lesson::LessonCommand;
    use crate::app::route::Route;
    use crate::app::state::{App, page};

    /// Opens `file` at a URL that has the route `url`.
    fn open(file: &StandaloneFile, url: Route) -> App {
        let saved = Route::from_query(|name| {
            let mut pairs = file.query.split(['?', '&']).filter_map(|pair| pair.split_once('='));
            pairs.find(|(key, _)| *key == name).map(|(_, value)| value.to_owned())
        });
        let route = url.in_file(Route { document: file.scenario.clone(), ..saved });
        App::from_page_load(&route, None, None)
    }

    fn other_scenario() -> Route {
        Route { scenario: Some("leader-paused".to_owned()), ..Route::default() }
    }

    #[test]
    fn scenario_file_opens_its_scenario_unless_the_url_names_another() {
        let mut app = page("paused-holder");
        let custom = built_in("paused-holder").text();
        let variant = Command::SelectVariant(Some("fencing off".to_owned()));
        for command in [Command::Reset, Command::New, Command::Load(custom), variant] {
            app.apply(command);
            let file = app.shared_file();
            assert_eq!(open(&file, Route::default()).scenario(), app.scenario());
            assert_ne!(open(&file, other_scenario()).scenario(), app.scenario());
        }
    }

    #[test]
    fn lesson_file_never_reaches_the_playground() {
        let include_answers = false;
        let file =
            StandaloneFile::lesson(&built_in("course/two-holders").source, 0, include_answers);
        let mut app = open(&file, other_scenario());
        let source = app.lesson_source().unwrap();
        let other = App::new(&other_scenario());
        let steps = &source.document.lesson.as_ref().unwrap().steps;
        assert!(steps.iter().flat_map(|step| step.tasks()).all(|task| task.answer.is_none()));
        for command in [
            Command::Lesson(LessonCommand::Leave),
            Command::Lesson(LessonCommand::GoTo(steps.len() - 1)),
            Command::Lesson(LessonCommand::Next),
            Command::Lesson(LessonCommand::start("two-holders")),
            Command::Load(other.document.version().text()),
            Command::OpenLink(other.document.version().link().unwrap()),
            Command::OpenDraft(Box::new(other.draft())),
        ] {
            app.apply(command);
            assert!(Rc::ptr_eq(&app.lesson().unwrap().source, &source));
        }
    }
}
