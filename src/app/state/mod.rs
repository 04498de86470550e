//! [`App`], the state of the whole page, and the code that applies each command to it.

mod apply;
mod code;
#[cfg(test)]
mod cure_tests;
mod draft;
mod exercise;
#[cfg(test)]
mod exercise_tests;
#[cfg(test)]
mod experiment_tests;
#[cfg(test)]
mod law_tests;
mod lesson;
mod place;
mod playback;
#[cfg(test)]
mod playground_tests;
pub(crate) mod saved;
mod share;
mod strip;
mod task;
#[cfg(test)]
mod task_tests;
#[cfg(test)]
mod tests;
mod text;

use crate::app::document::OpenDocument;
use crate::app::document::draft::Draft;
use crate::app::document::version::{Version, built_in};
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::Tab;
use crate::app::lesson::course_progress::CourseProgress;
use crate::app::lesson::{LessonCommand, LessonPosition, OpenLesson};
use crate::app::panels::Panels;
use crate::app::place::Place;
use crate::app::route::{FigureControls, Route, Settings};
use crate::app::run::ShownScenario;
use crate::app::state::exercise::SavedEditor;
use crate::app::viewport::Viewport;
use leaseline_course::gallery::DEFAULT_SCENARIO;
use leaseline_draw::Placement;
use leaseline_draw::Shared;
use leaseline_engine::scenario::Scenario;
use std::rc::Rc;

pub(crate) use draft::Navigation;

/// The state of the page.
///
/// The document, the viewport and the panels do not refer to each other. [`App::apply`] routes each
/// command to them and keeps them consistent; components only read them.
#[derive(Clone, Debug)]
pub(crate) struct App {
    /// The scenario and its undo history.
    pub document: OpenDocument,
    /// The playhead, zoom and selection.
    pub viewport: Viewport,
    /// Everything around the timeline.
    pub panels: Panels,
    /// The display options from the URL.
    pub settings: Settings,
    /// The only controls of an embedded figure, if the URL lists them.
    pub controls: Option<FigureControls>,
    /// The picture whose place the page takes, if it is a live figure.
    pub picture: Option<Placement>,
    /// Why an embed cannot show what its URL names. It then shows nothing else.
    pub embed_error: Option<String>,
    /// The solved steps of the course.
    pub course: CourseProgress,
    /// What the playground showed before this page load, in any tab.
    pub last_playground: Option<Draft>,
    /// The place to show while no lesson is open.
    page: Place,
    /// The latest lesson. It is kept, suspended, while another place is on display.
    lesson: Option<OpenLesson>,
    /// The playground's document, while a lesson has displaced it.
    set_aside: Option<OpenDocument>,
    /// The state to return to after trying an exercise.
    editor: Option<SavedEditor>,
    pending_text: Option<text::PendingText>,
}

impl App {
    /// Opens the target of a URL. If it does not exist, opens the default scenario with a notice.
    pub(crate) fn new(route: &Route) -> Self {
        let mut panels = Panels::default();
        panels.layout.code = route.settings.code.then_some(Tab::FIRST);
        let name = route.scenario.as_deref().unwrap_or(DEFAULT_SCENARIO);
        let mut version = Version::gallery(name).unwrap_or_else(|error| {
            panels.notify(error);
            built_in(DEFAULT_SCENARIO)
        });
        if route.variant.is_some() {
            match Version::new(version.source.clone(), route.variant.clone()) {
                Ok(variant) => version = variant,
                Err(errors) => panels.notify(errors),
            }
        }

        let document = OpenDocument::new(version).expect("gallery scenarios compile");
        let viewport = Viewport::new(document.shown());
        let mut app = Self {
            document,
            viewport,
            panels,
            settings: route.settings,
            controls: route.controls.clone().filter(|_| route.settings.is_embedded()),
            picture: None,
            embed_error: None,
            course: CourseProgress::default(),
            last_playground: None,
            page: Place::Playground,
            lesson: None,
            set_aside: None,
            editor: None,
            pending_text: None,
        };
        app.open_route_target(route);
        app.embed_error = app.panels.notice.clone().filter(|_| route.settings.is_embedded());
        app.go_to_route_place(route);
        if let Some(parameter) = &route.ignored {
            app.panels
                .notify(format!("This link may be damaged: “{parameter}” was not understood."));
        }
        if let Some(at) = route.at {
            app.viewport.seek(at);
        }
        app
    }

    /// Opens the document, link and lesson that a URL names, in rising order of precedence. None
    /// of this can be undone.
    fn open_route_target(&mut self, route: &Route) {
        // Step numbers in a URL start at 1.
        let step_index = |number: usize| number.saturating_sub(1);

        if let Some(json) = &route.document {
            self.load(json, None);
            // A file without a playground holds an exercise, which starts right away.
            if !route.settings.playground {
                let index = route.step.map_or(0, step_index);
                self.open_lesson(None, index);
            }
            self.document.clear_history();
        }
        if let Some(link) = &route.link {
            self.open_link(link);
            if let Some(step) = route.step {
                self.apply_lesson_command(LessonCommand::GoTo(step_index(step)));
            }
            self.document.clear_history();
        }
        if let Some(LessonPosition { name, step }) = &route.lesson {
            self.open_lesson(Some(name.clone()), step_index(*step));
        }
        if route.link.is_none() {
            self.forget_unseen_document();
        }
    }

    /// Goes to the place that a URL names, unless a lesson is open or the page is embedded.
    fn go_to_route_place(&mut self, route: &Route) {
        if self.lesson().is_some() || route.settings.is_embedded() {
            return;
        }
        match route.place {
            Some(Place::Check) if !route.names_document() => self.show_sample_design(),
            Some(place) => self.go_to(place),
            None => {}
        }
    }

    /// Forgets the default scenario that a lesson displaced during the page load. The user never
    /// saw it, so it does not count as their design when they leave the lesson.
    fn forget_unseen_document(&mut self) {
        self.set_aside = None;
    }

    /// Returns the scenario on display with its runs.
    pub(crate) fn shown(&self) -> &Shared<ShownScenario> {
        self.document.shown()
    }

    /// Returns the scenario on display, including the edit in progress.
    pub(crate) fn scenario(&self) -> &Rc<Scenario> {
        &self.shown().scenario
    }

    /// Returns the selected item, unless it has been removed.
    pub(crate) fn selection(&self) -> Option<Selection> {
        self.viewport.selection.filter(|selection| selection.exists_in(self.scenario()))
    }
}

/// Creates an app that shows a gallery scenario.
#[cfg(test)]
pub(crate) fn page(scenario: &str) -> App {
    App::new(&Route { scenario: Some(scenario.to_owned()), ..Route::default() })
}

/// Creates an app that shows the file at `path`, which is relative to `crates/verify/tests/it`.
#[cfg(test)]
pub(crate) fn page_of_file(path: &str) -> App {
    let json = leaseline_verify::files::read(&format!("crates/verify/tests/it/{path}"));
    App::new(&Route { document: Some(json), ..Route::default() })
}

/// Creates an app that shows two deposits, with a pause in the middle of A's work. Nobody starts over.
#[cfg(test)]
pub(crate) fn early_pause() -> App {
    page_of_file("pictures/early-pause.json")
}
