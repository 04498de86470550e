//! The links, figures and files that share the state, and the opening of a link.

use crate::app::command::{Command, ExerciseCommand};
use crate::app::describe;
use crate::app::document::version::{Source, Version};
use crate::app::lesson::{LessonCommand, OpenLesson};
use crate::app::panels::Card;
use crate::app::place::Place;
use crate::app::route::{NO_PLAYGROUND_QUERY, Settings, Theme, Ui};
use crate::app::share::options::{Contents, FigureChoices, ShareTab};
use crate::app::share::snippet::{LESSON_HEIGHT, LinkTarget, Method, Snippet, height_for};
use crate::app::share::standalone::StandaloneFile;
use crate::app::state::App;
use crate::app::state::ShownScenario;
use leaseline_draw::Placement;
use leaseline_draw::Shared;
use leaseline_draw::figure::FigureFile;
use leaseline_engine::scenario::link::{self, LinkError};
use leaseline_engine::scenario::{Document, Errors, ViewMode};
use std::rc::Rc;

impl App {
    /// Returns the command that opens the Share dialog.
    pub(crate) fn share_command(&self) -> Command {
        if self.lesson().is_none() && self.is_writing_exercise() && !self.shows_solution() {
            Command::Exercise(ExerciseCommand::Show(Card::Share))
        } else {
            self.panels.layout.update(|panels| panels.card = Some(Card::Share))
        }
    }

    /// Returns `true` if the user has left a lesson with edits, which may be their solution.
    fn shows_solution(&self) -> bool {
        self.document.is_edited() && self.suspended_lesson().is_some()
    }

    /// Returns what the open tab of Share can hand out. The first is the default.
    pub(crate) fn offered_contents(&self) -> Vec<Contents> {
        let tab = self.panels.layout.share.tab;
        let mut offered = vec![Contents::Scenario];
        if tab != ShareTab::Slides && self.exercise().is_some() {
            let is_own = self.document.version().custom_lesson().is_some();
            let comes_first = self.lesson().is_some() || (is_own && !self.shows_solution());
            offered.insert(usize::from(!comes_first), Contents::Lesson);
        }
        if tab == ShareTab::Offline {
            offered.push(Contents::Course);
        }
        offered
    }

    /// Returns what Share hands out.
    pub(crate) fn shared_contents(&self) -> Contents {
        let offered = self.offered_contents();
        let chosen = self.panels.layout.share.contents;
        chosen.filter(|chosen| offered.contains(chosen)).unwrap_or(offered[0])
    }

    /// Returns the lesson that Share hands out, unless it hands out something else.
    pub(crate) fn shared_lesson(&self) -> Option<Rc<Source>> {
        self.exercise().filter(|_| self.shared_contents() == Contents::Lesson)
    }

    /// Returns whether a shared lesson keeps its answers. By default, an exercise does not.
    pub(crate) fn shares_answers(&self) -> bool {
        let is_exercise = self.exercise().is_some_and(|source| source.is_exercise());
        self.panels.layout.share.answers.unwrap_or(!is_exercise)
    }

    /// Returns the index of the step at which a shared lesson starts. By default, a file has the
    /// whole lesson, and everything else starts at the current step.
    pub(crate) fn first_shared_step(&self) -> usize {
        let options = &self.panels.layout.share;
        let current = self.lesson().filter(|_| options.tab != ShareTab::Offline);
        options.step.or(current.map(OpenLesson::index)).unwrap_or(0)
    }

    /// Returns the version that Share hands out as a scenario.
    fn shared_version(&self) -> Version {
        let mut version = self.document.version().clone();
        // Outside its lesson, a step's own changes count as edits.
        version.edited |= self.lesson().is_some();
        version
    }

    /// Returns the URL that opens the scenario alone, in the current place and view.
    pub(crate) fn scenario_url(&self, base_url: &str) -> Result<String, LinkError> {
        let link = link::encode(&self.shared_version().shared_scenario())?;
        let page =
            (self.place() == Place::Check).then(|| format!("page={}", Place::Check.keyword()));
        let query: Vec<_> = page.into_iter().chain(self.settings.shared_query()).collect();
        Ok(LinkTarget::Link(link).url(base_url, &query))
    }

    /// Returns the URL on the tab Link.
    pub(crate) fn shared_url(&self, base_url: &str) -> Result<String, LinkError> {
        let Some(source) = self.shared_lesson() else { return self.scenario_url(base_url) };
        let target = source.lesson_target(self.first_shared_step(), self.shares_answers())?;
        // The playground would give away the answer.
        let query = (!self.shares_answers()).then(|| NO_PLAYGROUND_QUERY.to_owned());
        Ok(target.url(base_url, query.as_slice()))
    }

    /// Returns the iframe or element on the tab Course notes, for the site at `base_url`.
    pub(crate) fn shared_snippet(&self, base_url: &str) -> Result<Snippet, LinkError> {
        let options = &self.panels.layout.share;
        let base_url = base_url.to_owned();
        let title = self.scenario().title.clone();
        if let Some(source) = self.shared_lesson() {
            let target = source.lesson_target(self.first_shared_step(), self.shares_answers())?;
            let settings = Settings {
                ui: Ui::Minimal,
                // Unlike the element, a frame cannot see its page, and most pages are white.
                theme: if options.method == Method::Iframe { Theme::Light } else { Theme::Auto },
                playground: !source.is_exercise(),
                ..Settings::default()
            };
            return Ok(Snippet { base_url, target, title, settings, height: LESSON_HEIGHT });
        }

        let version = self.shared_version();
        let target = match version.link_target() {
            Ok(target @ LinkTarget::Gallery { .. }) => target,
            _ => LinkTarget::Link(link::encode(&version.shared_scenario())?),
        };
        let settings = Settings { view: self.settings.view, ..options.figure.frame_settings() };
        let height = height_for(self.scenario(), self.shown().run(), settings);
        Ok(Snippet { base_url, target, title, settings, height })
    }

    /// Returns the link target for the current state. A link to a lesson omits the user's edits.
    pub(crate) fn link_target(&self) -> Result<LinkTarget, LinkError> {
        match self.lesson() {
            None => self.document.version().link_target(),
            Some(lesson) => match lesson.position() {
                Some(position) => Ok(LinkTarget::Lesson(position)),
                None => link::encode_lesson(&lesson.source.document).map(LinkTarget::Link),
            },
        }
    }

    /// Opens the scenario in a link, or shows a notice if the link is invalid.
    pub(crate) fn open_link(&mut self, link: &str) {
        let decoded = link::decode(link);
        self.picture = decoded.as_ref().ok().and_then(|document| self.picture_placement(document));
        match decoded.and_then(|document| Ok(Version::from_link(document)?)) {
            Ok(version) => {
                let has_lesson = version.source.document.lesson.is_some();
                self.open(version);
                if has_lesson && self.document.version().source.name.is_none() {
                    self.apply(Command::Lesson(LessonCommand::START_OWN));
                }
            }
            Err(error) => {
                let reason = describe::capitalized(&error.to_string());
                let period = if reason.ends_with('?') { "" } else { "." };
                self.panels.notify(format!("This link could not be opened. {reason}{period}"));
            }
        }
    }

    /// Returns the figure that the choices in Share describe.
    pub(crate) fn shared_figure(&self) -> Result<FigureFile, Errors> {
        let mut figure = self.shared_version().figure()?;
        figure.options = self.panels.layout.share.figure.apply(figure.options);
        figure.options.view = Some(self.settings.view);
        Ok(figure)
    }

    /// Returns the run of [`Self::shared_figure`], which may end sooner than the one on display.
    pub(crate) fn figure_run(&self, figure: &FigureFile) -> Shared<ShownScenario> {
        let scenario = figure.scenario();
        let is_fitted = scenario.until != self.scenario().until;
        let fitted =
            is_fitted.then(|| ShownScenario::new(Rc::new(scenario.clone())).ok()).flatten();
        fitted.map_or_else(|| self.shown().clone(), Shared::new)
    }

    /// Returns the name of the file of [`Self::shared_figure`].
    pub(crate) fn figure_name(&self, figure: &FigureFile) -> String {
        self.shared_version().figure_name(&figure.options)
    }

    /// Returns the place of the drawing in the picture of `document`, if this page is its live figure.
    fn picture_placement(&self, document: &Document) -> Option<Placement> {
        // With the code panel open, the page no longer matches the picture's layout.
        if document.figure.is_none() || !self.settings.is_embedded() || self.settings.code {
            return None;
        }
        FigureFile::new(document).placement(&document.scenario.run().ok()?)
    }

    /// Sets the Messages switch and the Share dialog to the open figure's options, if it is one.
    pub(super) fn adopt_figure_options(&mut self) {
        let Some(options) = &self.document.version().source.document.figure else { return };
        self.panels.layout.share.figure = FigureChoices::of(options);
        // The element's attributes decide what an embed shows.
        if !self.settings.is_embedded() {
            self.settings.view = options.view.unwrap_or(ViewMode::Simple);
        }
    }

    /// Returns the current document if it has a lesson, without edits made while solving a task.
    pub(crate) fn lesson_source(&self) -> Option<Rc<Source>> {
        match self.lesson() {
            Some(lesson) => Some(lesson.source.clone()),
            None => self.document.version().lesson_source(),
        }
    }

    /// Describes the file on the tab Offline.
    pub(crate) fn shared_file(&self) -> StandaloneFile {
        if let Some(source) = self.shared_lesson() {
            return StandaloneFile::lesson(
                &source,
                self.first_shared_step(),
                self.shares_answers(),
            );
        }
        if self.shared_contents() == Contents::Course {
            return StandaloneFile::default();
        }

        let version = self.shared_version();
        let settings = self.settings.shared_query();
        let title = version.scenario.title.clone();
        if let Ok(target @ LinkTarget::Gallery { .. }) = version.link_target() {
            return StandaloneFile { title, query: target.url("", &settings), scenario: None };
        }
        StandaloneFile {
            title,
            query: settings.join("&"),
            scenario: Some(version.to_json().to_string()),
        }
    }
}
