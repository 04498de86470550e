//! The links, figures and files that share the state, and the opening of a link.

use crate::app::command::Command;
use crate::app::describe;
use crate::app::document::version::{Source, Version};
use crate::app::lesson::LessonCommand;
use crate::app::place::Place;
use crate::app::route::Ui;
use crate::app::share::snippet::LinkTarget;
use crate::app::share::standalone::StandaloneFile;
use crate::app::state::App;
use leaseline::scenario::link::{self, LinkError};
use leaseline::scenario::{Document, Errors, FigureOptions, ViewMode};
use leaseline_draw::Placement;
use leaseline_draw::figure::FigureFile;
use std::rc::Rc;

impl App {
    /// Returns whether a shared link includes the custom lesson, or `None` without such a lesson.
    ///
    /// If the user has left the lesson and the scenario is edited, the edits are assumed to be
    /// their solution to a task. By default, a link to a solution omits the lesson.
    pub(crate) fn shares_lesson(&self) -> Option<bool> {
        self.document.version().custom_lesson()?;
        let is_solution = self.document.is_edited() && self.suspended_lesson().is_some();
        Some(self.panels.layout.share_lesson.unwrap_or(!is_solution))
    }

    /// Returns the query parameters of a shared link.
    pub(crate) fn shared_query(&self) -> Vec<String> {
        let page =
            (self.place() == Place::Check).then(|| format!("page={}", Place::Check.keyword()));
        page.into_iter().chain(self.settings.shared_query()).collect()
    }

    /// Returns the link for the Share card.
    pub(crate) fn shared_link(&self) -> Result<String, LinkError> {
        let version = self.document.version();
        match (self.shares_lesson(), version.custom_lesson()) {
            (Some(true), Some(source)) => link::encode_lesson(&source.document),
            _ => link::encode(&version.shared_scenario()),
        }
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

    /// Returns the figure that the Embed dialog's choices describe.
    pub(crate) fn embedded_figure(&self) -> Result<FigureFile, Errors> {
        let version = self.document.version();
        let settings = self.panels.layout.embed.settings;
        let mut figure = version.figure()?;
        if version.source.document.figure.is_none() {
            // This is a typical column of text.
            figure.options.width = Some("760px".to_owned());
        }
        let is_bare = settings.ui == Ui::Bare;
        // The picture has what the live figure has, unless the author has chosen otherwise.
        let is_choice_new = is_bare != (figure.options.bare == Some(true));
        figure.options = FigureOptions {
            heading: if is_choice_new { Some(!is_bare) } else { figure.options.heading },
            view: Some(self.settings.view),
            strip: Some(settings.strip),
            tokens: Some(true),
            bare: Some(is_bare),
            edit: Some(settings.edit),
            ..figure.options
        };
        Ok(figure)
    }

    /// Returns the place of the drawing in the picture of `document`, if this page is its live figure.
    fn picture_placement(&self, document: &Document) -> Option<Placement> {
        // With the code panel open, the page no longer matches the picture's layout.
        if document.figure.is_none() || !self.settings.is_embedded() || self.settings.code {
            return None;
        }
        FigureFile::new(document).placement(&document.scenario.run().ok()?)
    }

    /// Sets the Messages switch and the Embed dialog to the open figure's options, if it is one.
    pub(super) fn adopt_figure_options(&mut self) {
        let Some(options) = &self.document.version().source.document.figure else { return };
        let settings = &mut self.panels.layout.embed.settings;
        settings.strip = options.strip == Some(true);
        settings.ui = if options.bare == Some(true) { Ui::Bare } else { Ui::Minimal };
        settings.edit = options.edit != Some(false);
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

    /// Describes a file that opens the current scenario in the current view.
    pub(crate) fn standalone_scenario(&self) -> StandaloneFile {
        let version = self.document.version();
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
