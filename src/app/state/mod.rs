//! The page's state.

mod apply;
mod edits;
mod lesson;
mod window;

use crate::app::address::{Address, Settings};
use crate::app::command::Command;
use crate::app::edit::{Edit, Path};
use crate::app::history::History;
use crate::app::lesson::{LessonCommand, OpenLesson};
use crate::app::panels::PanelState;
use crate::app::playback::Playback;
use crate::app::run::Shown;
use crate::app::selection::Selection;
use crate::app::source::Source as SourceText;
use crate::app::version::{Version, built_in};
use leaseline::id::RecordNo;
use leaseline::scenario::{DEFAULT_SCENARIO, Scenario};
use leaseline::time::{Instant, TimeRange};
use leaseline_draw::Shared;
use leaseline_draw::view::Folding;
use std::rc::Rc;

/// A message that stays until it is dismissed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice(pub String);

/// A value typed into the form that the format refused. It stays in its field, with the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The key's place.
    pub path: Path,
    /// What was typed.
    pub text: String,
    /// Why it was refused.
    pub why: String,
}

/// The page's state. It changes only by [`App::apply`].
#[derive(Clone, Debug)]
pub struct App {
    version: Version,
    history: Rc<History<Version>>,
    preview: Option<Preview>,
    shown: Shared<Shown>,
    playhead: Instant,
    /// Whether the playhead is where the page put it. Playing then starts at the beginning.
    playhead_untouched: bool,
    playback: Playback,
    selection: Option<Selection>,
    pointed: Option<RecordNo>,
    window: Option<TimeRange>,
    collapses_gaps: bool,
    folding: Folding,
    settings: Settings,
    notice: Option<Notice>,
    refusal: Option<Refusal>,
    text: Option<SourceText>,
    /// A text that was closed before it was run, and the version beside which it was written.
    unfinished: Option<(SourceText, Version)>,
    panels: PanelState,
    lesson: Option<OpenLesson>,
    last_change: String,
}

/// The newest edit of a gesture that is not over.
#[derive(Clone, Debug)]
struct Preview {
    edit: Edit,
    scenario: Rc<Scenario>,
    /// Whether something is dragged in the drawing.
    in_drawing: bool,
}

impl App {
    /// The page for an address. If that names something that does not exist, a notice says so and
    /// the first scenario of the gallery is shown.
    pub fn new(address: &Address) -> Self {
        let mut notice = None;
        let mut version = match address.scenario.as_deref().map(Version::gallery) {
            Some(Ok(version)) => version,
            Some(Err(why)) => {
                notice = Some(Notice(why));
                built_in(DEFAULT_SCENARIO)
            }
            None => built_in(DEFAULT_SCENARIO),
        };
        if let Some(variant) = &address.variant {
            match Version::of(version.source.clone(), Some(variant.clone())) {
                Ok(varied) => version = varied,
                Err(why) => notice = Some(Notice(why.to_string())),
            }
        }
        let mut app = Self::showing(version, address.settings);
        app.notice = notice;
        if let Some(link) = &address.link {
            app.open_link(link);
            if let Some(step) = address.step {
                app.teach(LessonCommand::GoTo(step.saturating_sub(1)));
            }
            app.forget_history();
        }
        if let Some((name, step)) = &address.lesson {
            app.teach(LessonCommand::Open(Some(name.clone()), step.saturating_sub(1)));
        }
        if let Some(at) = address.at {
            app.apply(Command::SetPlayhead(at));
        }
        app
    }

    fn showing(version: Version, settings: Settings) -> Self {
        let shown = Shown::new(version.scenario.clone()).map(Shared::new);
        let shown = shown.unwrap_or_else(|errors| {
            panic!("a document that was read cannot be run: {errors}");
        });
        let mut app = Self {
            version,
            history: Rc::default(),
            preview: None,
            shown,
            playhead: Instant::ZERO,
            playhead_untouched: true,
            playback: Playback::default(),
            selection: None,
            pointed: None,
            window: None,
            collapses_gaps: false,
            folding: Folding::Repeats,
            settings,
            notice: None,
            refusal: None,
            text: None,
            unfinished: None,
            panels: PanelState::default(),
            lesson: None,
            last_change: String::new(),
        };
        app.reset_view();
        app
    }

    /// The scenario on display with its runs.
    pub fn shown(&self) -> &Shared<Shown> {
        &self.shown
    }

    /// The state that is kept when a gesture is canceled.
    pub fn version(&self) -> &Version {
        &self.version
    }

    /// The scenario on display, including the preview of a gesture.
    pub fn scenario(&self) -> &Rc<Scenario> {
        &self.shown.scenario
    }

    /// Whether a gesture is under way.
    pub fn previewing(&self) -> bool {
        self.preview.is_some()
    }

    /// Whether something is dragged in the drawing.
    pub fn drags(&self) -> bool {
        self.preview.as_ref().is_some_and(|preview| preview.in_drawing)
    }

    /// Whether the scenario was edited.
    pub fn edited(&self) -> bool {
        self.version.edited
    }

    /// Whether there is something to undo.
    pub fn can_undo(&self) -> bool {
        self.history.can_undo() || self.preview.is_some()
    }

    /// Whether there is something to redo.
    pub fn can_redo(&self) -> bool {
        self.history.can_redo()
    }

    /// The playhead's position.
    pub fn playhead(&self) -> Instant {
        self.playhead
    }

    /// Whether the run is being played, and how fast.
    pub fn playback(&self) -> Playback {
        self.playback
    }

    /// What is selected, if the scenario still has it.
    pub fn selection(&self) -> Option<Selection> {
        self.selection.filter(|selection| selection.is_in(self.scenario()))
    }

    /// The highlighted record, if this run has it.
    pub fn pointed(&self) -> Option<RecordNo> {
        let n_records = self.shown.run().trace.records.len();
        self.pointed.filter(|record| record.index() < n_records)
    }

    /// The time range that is drawn; none: the whole run.
    pub fn window(&self) -> Option<TimeRange> {
        let until = self.until();
        let shown = self.window.filter(|it| it.from < until)?;
        Some(TimeRange::new(shown.from, shown.to.min(until)))
    }

    /// Whether long stretches in which nothing happens are shortened.
    pub fn collapses_gaps(&self) -> bool {
        self.collapses_gaps
    }

    /// Which requests in a row are drawn as one bracket.
    pub fn folding(&self) -> Folding {
        self.folding
    }

    /// Whether some of them are drawn one by one.
    pub fn unfolds(&self) -> bool {
        self.folding != Folding::Repeats
    }

    /// How the page shows it.
    pub fn settings(&self) -> Settings {
        self.settings
    }

    /// The notice, if there is one.
    pub fn notice(&self) -> Option<&Notice> {
        self.notice.as_ref()
    }

    /// Which panels are open.
    pub fn panels(&self) -> &PanelState {
        &self.panels
    }

    /// The scenario as a text, while it is being edited as one.
    pub fn text(&self) -> Option<&SourceText> {
        self.text.as_ref()
    }

    /// The newest refused value of the form.
    pub fn refusal(&self) -> Option<&Refusal> {
        self.refusal.as_ref()
    }

    /// The newest change, as a sentence.
    pub fn last_change(&self) -> &str {
        &self.last_change
    }

    /// When the run on display ends.
    pub fn until(&self) -> Instant {
        self.shown.plan().until()
    }

    pub(crate) fn history(&self) -> &History<Version> {
        &self.history
    }

    pub(crate) fn forget_history(&mut self) {
        self.history = Rc::default();
    }
}
