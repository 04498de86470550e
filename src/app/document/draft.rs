//! Drafts: the part of the state that survives a reload.
//!
//! The browser keeps a draft with each entry of a tab's history, and the latest draft of any tab
//! in its storage. A draft names the original document, and holds the edited scenario next to it,
//! so that "Reset" still works after a reload.

use crate::app::command::Command;
use crate::app::document::version::Version;
use crate::app::edit::Edit;
use crate::app::lesson::{LESSONS, LessonCommand, OpenLesson};
use crate::app::place::Place;
use crate::app::route::Route;
use crate::app::state::App;
use leaseline::scenario::{self, Document, Errors, Scenario};
use leaseline::sim::setting::Keyword as _;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::rc::Rc;

/// A snapshot of the open scenario or lesson step.
///
/// The keys must stay stable: browsers hold drafts from earlier releases, and `index.html` reads
/// a draft to choose the placeholder that it shows while the app loads.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Draft {
    #[serde(rename = "draft")]
    format_version: u32,
    /// The name of the gallery scenario, if the playground is open.
    #[serde(rename = "of")]
    gallery: Option<String>,
    /// The name of the gallery lesson, if a lesson is open.
    lesson: Option<String>,
    /// The original document, if it is not from the gallery.
    base: Option<Value>,
    /// The name of the figure file that `base` came from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    figure_name: Option<String>,
    /// The name of the variant, if the playground shows one.
    variant: Option<String>,
    /// The lesson step, starting at 1.
    step: Option<usize>,
    /// The edited scenario, if there are edits.
    scenario: Option<Value>,
    /// The place's keyword, unless it is the playground or a lesson.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    page: Option<String>,
    /// The way back, if the report opened this document to demonstrate something.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    origin: Option<Box<Origin>>,
}

/// The saved form of a [`WorstCase`](crate::app::report::WorstCase).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Origin {
    /// What the document demonstrates.
    caption: String,
    /// The user's own scenario.
    draft: Draft,
}

impl Draft {
    /// Captures the state on display, including the edit in progress.
    pub(crate) fn new(app: &App) -> Self {
        let version = app.document.version();
        let is_edited = version.edited || version.scenario != *app.scenario();
        Self::with_edits(app, is_edited.then_some(app.scenario()))
    }

    /// Captures the state without the edit in progress.
    pub(crate) fn committed(app: &App) -> Self {
        let version = app.document.version();
        Self::with_edits(app, version.edited.then_some(&version.scenario))
    }

    /// Captures the place and the document, with `edited` as its edited scenario, if any.
    fn with_edits(app: &App, edited: Option<&Scenario>) -> Self {
        let step = app.lesson().map(|lesson| lesson.index() + 1);
        let page = app.place().parameter().map(str::to_owned);
        Self { page, ..Self::of_version(app.document.version(), step, edited) }
    }

    /// Captures a version. `step` is the one-based step number, if a lesson is open.
    fn of_version(version: &Version, step: Option<usize>, edited: Option<&Scenario>) -> Self {
        let Version { source, variant, .. } = version;
        let origin = source.worst_case.as_ref().map(|case| {
            let edits = case.origin.edited.then_some(&*case.origin.scenario);
            let draft = Self::of_version(&case.origin, None, edits);
            Box::new(Origin { caption: case.caption.clone(), draft })
        });
        // A lesson's step determines its own variant.
        let is_lesson = step.is_some();
        Self {
            format_version: 1,
            gallery: if is_lesson { None } else { source.name.clone() },
            lesson: if is_lesson { source.lesson_name().map(str::to_owned) } else { None },
            base: source.name.is_none().then(|| source.document.value.clone()),
            figure_name: source.figure_name.clone(),
            variant: if is_lesson { None } else { variant.clone() },
            step,
            scenario: edited.map(scenario::print),
            page: None,
            origin,
        }
    }

    /// Opens as much of the draft as is still valid, and reports the rest in a notice.
    pub(in crate::app) fn open(&self, app: &mut App) {
        let original = match self.original() {
            Ok(original) => original,
            Err(error) => {
                return app.panels.notify(format!("Your saved work could not be opened. {error}"));
            }
        };
        match self.apply_edits(&original) {
            Ok(version) => self.open_version(version, app),
            Err(errors) => {
                self.open_version(original, app);
                app.panels.notify(format!("Your saved changes could not be restored. {errors}"));
            }
        }
    }

    fn open_version(&self, version: Version, app: &mut App) {
        match self.step {
            Some(step) => self.open_lesson_step(version, step.saturating_sub(1), app),
            None => self.open_place(version, app),
        }
    }

    fn open_place(&self, version: Version, app: &mut App) {
        // Back and Forward between the places of one document keep its undo history.
        let current = Self { page: self.page.clone(), ..Self::new(app) };
        if current != *self {
            app.open(version);
        }
        let place = self.page.as_deref().and_then(Place::from_keyword);
        app.go_to(place.unwrap_or_default());
    }

    fn open_lesson_step(&self, version: Version, index: usize, app: &mut App) {
        let attempt = version.edited.then(|| version.scenario.clone());
        if app.lesson().is_some_and(|lesson| lesson.source.document == version.source.document) {
            // Reopening the lesson would discard its answers.
            app.apply(Command::Lesson(LessonCommand::GoTo(index)));
        } else if app.is_confined_to_lesson() {
            return;
        } else {
            // A custom lesson has no name, so it is opened through its document.
            if self.lesson.is_none() {
                app.open(version);
            }
            let name = self.lesson.clone();
            app.apply(Command::Lesson(LessonCommand::Open { name, step_index: index }));
        }

        // If the lesson has restored its own copy of the user's attempt at the task, keep that
        // copy. It is at least as recent as the attempt in the draft.
        if let Some(attempt) = attempt
            && !app.document.is_edited()
        {
            app.apply(Command::Edit(Edit::Replace(attempt, "Restored your changes".to_owned())));
        }
    }

    /// Returns the saved version, without its edits if they are invalid.
    fn version(&self) -> Result<Version, String> {
        let original = self.original()?;
        Ok(self.apply_edits(&original).unwrap_or(original))
    }

    /// Returns the saved version as it was before any edits.
    fn original(&self) -> Result<Version, String> {
        let message = |errors: Errors| errors.to_string();
        let base_document = || {
            let json = self.base.clone().ok_or("It contains no scenario.")?;
            Document::from_value(json).map_err(message)
        };
        let base = if let Some(origin) = &self.origin {
            let schedule = base_document()?.scenario;
            let users_own = origin.draft.version()?;
            users_own.worst_case(&schedule, origin.caption.clone()).map_err(message)?
        } else if let Some(name) = &self.gallery {
            Version::gallery(name)?
        } else if let Some(name) = &self.lesson {
            Version::lesson(name)?
        } else {
            Version::from_file(base_document()?, self.figure_name.clone()).map_err(message)?
        };
        Version::new(base.source, self.variant.clone()).map_err(message)
    }

    /// Returns `original` with the saved edits, if there are any.
    fn apply_edits(&self, original: &Version) -> Result<Version, Errors> {
        let Some(json) = &self.scenario else { return Ok(original.clone()) };
        let scenario = Rc::new(Document::from_value(json.clone())?.scenario);
        Ok(Version { edited: true, scenario, ..original.clone() })
    }

    /// Returns `true` if the draft holds the scenario that `app` opened from a link.
    fn matches_link(&self, app: &App) -> bool {
        // Right after a page load, a notice can only be about the URL.
        let is_link_valid = app.panels.notice.is_none();
        is_link_valid
            && self.step.is_none()
            && self.page.as_deref() == app.place().parameter()
            && self.version().is_ok_and(|version| version.shared_scenario() == **app.scenario())
    }
}

impl App {
    /// Creates the state for a page load from the first of these that exists:
    ///
    /// 1. `entry`, the draft of this history entry, which can be newer than the entry's URL.
    /// 2. The target of the URL.
    /// 3. `latest`, the most recent draft from any tab.
    /// 4. The first lesson.
    pub(crate) fn from_page_load(
        route: &Route,
        entry: Option<&Draft>,
        latest: Option<&Draft>,
    ) -> Self {
        let mut app = Self::new(route);
        if !route.settings.is_embedded() {
            app.resume_work(route, entry, latest);
        }
        if route.link.is_none() {
            app.forget_unseen_document();
        }
        app
    }

    /// Replaces what the URL has opened with a draft or the first lesson, in the order of
    /// precedence that [`Self::from_page_load`] lists.
    fn resume_work(&mut self, route: &Route, entry: Option<&Draft>, latest: Option<&Draft>) {
        if let Some(entry) = entry {
            // Skip the draft if the URL describes the same state. Opening the draft would reset
            // the playhead and clear any error about the URL.
            if *entry != Draft::new(self) {
                self.resume_draft(entry);
            }
            return;
        }

        if route.link.is_some() {
            // Prefer a draft of the linked scenario, because only the draft includes the original
            // that "Reset" returns to.
            if let Some(latest) = latest
                && latest.matches_link(self)
            {
                self.resume_draft(latest);
            }
            return;
        }

        // A URL that names only the playground or the examples gets the document of the last visit,
        // unless that was a lesson.
        let needs_document = matches!(route.place, Some(Place::Playground | Place::Examples))
            && !route.names_document();
        if needs_document
            && let Some(latest) = latest
            && latest.step.is_none()
        {
            let page = self.place().parameter().map(str::to_owned);
            Draft { page, ..latest.clone() }.open(self);
            self.document.clear_history();
            return;
        }

        if route.has_target() {
            return;
        }
        match latest {
            Some(latest) => self.resume_draft(latest),
            None => self.apply(Command::Lesson(LessonCommand::start(LESSONS[0]))),
        }
    }

    /// Opens a draft during a page load, so that there is nothing to undo.
    fn resume_draft(&mut self, draft: &Draft) {
        draft.open(self);
        self.mark_lesson_resumed();
        self.document.clear_history();
    }
}

/// The effect of a state change on the browser's session history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Navigation {
    /// Another place, scenario, variant or lesson step was opened and gets a new entry.
    Push,
    /// The current entry was edited.
    Replace,
}

impl Navigation {
    /// Classifies a change. Returns `None` if there is nothing to save, or a drag is unfinished.
    pub(crate) fn between(before: &App, after: &App) -> Option<Self> {
        // A lesson from outside the gallery has no position, so the step is compared separately.
        let position = |app: &App| app.lesson().and_then(OpenLesson::position);
        let step = |app: &App| app.lesson().map(OpenLesson::index);
        let old = before.document.version();
        let new = after.document.version();
        let has_moved = !old.has_same_origin(new)
            || position(before) != position(after)
            || step(before) != step(after)
            || before.place() != after.place();
        if has_moved {
            return Some(Self::Push);
        }

        let changed = old != new
            || before.shown() != after.shown()
            || before.settings.view != after.settings.view;
        (changed && !after.document.is_dragging()).then_some(Self::Replace)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{PauseEdit, PauseRef, page};
    use leaseline::sim::time::Duration;

    fn pause_for(seconds: u64) -> Edit {
        let edit = PauseEdit::Duration(Duration::from_seconds(seconds));
        Edit::Pause(PauseRef { process: 0, index: 0 }, edit)
    }

    fn after(command: Command) -> App {
        let mut app = page("paused-holder");
        app.apply(command);
        app
    }

    /// Loads the page in a new tab, with `json` as the latest draft.
    fn load(json: &str) -> App {
        let draft = serde_json::from_str(json).expect("valid draft");
        let no_history_entry = None;
        App::from_page_load(&Route::default(), no_history_entry, Some(&draft))
    }

    fn round_trip(draft: &Draft) -> App {
        load(&serde_json::to_string(draft).expect("serializable"))
    }

    #[test]
    fn restores_edits_and_the_original() {
        let edited = after(Command::Edit(pause_for(3)));
        let mut app = round_trip(&Draft::new(&edited));
        assert!(app.document.is_edited() && !app.document.can_undo());
        assert_eq!(app.scenario(), edited.scenario());
        app.apply(Command::Reset);
        assert_eq!(app.scenario(), page("paused-holder").scenario());
    }

    #[test]
    fn includes_the_edit_in_progress() {
        let typing = after(Command::Preview(pause_for(3)));
        assert_eq!(round_trip(&Draft::new(&typing)).scenario(), typing.scenario());
        assert!(!round_trip(&Draft::committed(&typing)).document.is_edited());
    }

    #[test]
    fn restores_an_attempt_at_a_task() {
        let mut app = App::from_page_load(&Route::default(), None, None);
        let steps = app.lesson().expect("first lesson").steps();
        let task = steps.iter().position(|step| step.task.is_some()).expect("has a task");
        app.apply(Command::Lesson(LessonCommand::GoTo(task)));
        app.apply(Command::Edit(pause_for(5)));
        assert!(app.document.is_edited());
        let restored = round_trip(&Draft::new(&app));
        assert_eq!(restored.lesson().map(OpenLesson::index), Some(task));
        assert_eq!(restored.scenario(), app.scenario());
    }

    #[test]
    fn entry_overrides_a_stale_url_and_other_tabs() {
        let older = after(Command::Edit(pause_for(3)));
        let newer = after(Command::Edit(pause_for(4)));
        for route in [
            Route::default(),
            Route { scenario: Some("paused-holder".to_owned()), ..Route::default() },
            Route { link: older.document.version().link().ok(), ..Route::default() },
        ] {
            let app =
                App::from_page_load(&route, Some(&Draft::new(&newer)), Some(&Draft::new(&older)));
            assert_eq!(app.scenario(), newer.scenario(), "{route:?}");
        }
    }

    #[test]
    fn link_uses_the_latest_draft_only_if_it_matches() {
        let linked = after(Command::Edit(pause_for(3)));
        let other = after(Command::Edit(pause_for(4)));
        let route = Route { link: linked.document.version().link().ok(), ..Route::default() };
        for (latest, original) in [(&linked, Some("paused-holder")), (&other, None)] {
            let app = App::from_page_load(&route, None, Some(&Draft::new(latest)));
            assert_eq!(app.scenario().clients, linked.scenario().clients);
            assert_eq!(app.document.version().source.name.as_deref(), original);
        }
    }

    #[test]
    fn loads_drafts_from_earlier_releases() {
        let app = load(r#"{"draft":1,"lesson":"two-holders","base":null,"step":3}"#);
        assert_eq!(app.lesson().map(OpenLesson::index), Some(2));

        let app = load(
            r#"{"draft":1,"of":"paused-holder","base":null,
                "variant":"fencing off","scenario":null}"#,
        );
        assert_eq!(app.document.version().variant.as_deref(), Some("fencing off"));

        let mut app = load(
            r#"{"draft":1,"of":null,"variant":null,
                "base":{"leaseline":1,"title":"Original","clients":[{"name":"A"}]},
                "scenario":{"leaseline":1,"title":"Edited","clients":[{"name":"A"}]}}"#,
        );
        assert_eq!(app.scenario().title, "Edited");
        app.apply(Command::Reset);
        assert_eq!(app.scenario().title, "Original");
    }

    #[test]
    fn a_draft_without_a_valid_document_only_shows_a_notice() {
        for json in [r#"{"draft":1}"#, r#"{"draft":1,"of":"gone"}"#, r#"{"draft":1,"base":7}"#] {
            let app = load(json);
            assert_eq!(app.scenario(), page("two-deposits").scenario(), "{json}");
            assert!(app.panels.notice.is_some(), "{json}");
        }
    }

    #[test]
    fn a_draft_with_invalid_edits_opens_the_original_with_a_notice() {
        let app = load(r#"{"draft":1,"of":"any-ttl","scenario":{"leaseline":1,"clients":7}}"#);
        assert_eq!(app.scenario(), page("any-ttl").scenario());
        let notice = app.panels.notice.expect("the edits were lost");
        assert!(notice.contains("clients"), "{notice}");
    }

    #[test]
    fn every_edit_is_saved_except_mid_drag() {
        let mut app = page("paused-holder");
        for (command, expected) in [
            (Command::Zoom(2.0), None),
            (Command::Drag(pause_for(3)), None),
            (Command::Commit, Some(Navigation::Replace)),
            (Command::Preview(pause_for(4)), Some(Navigation::Replace)),
            (Command::Cancel, Some(Navigation::Replace)),
            (Command::Undo, Some(Navigation::Replace)),
            (Command::SelectScenario("any-ttl".to_owned()), Some(Navigation::Push)),
        ] {
            let before = app.clone();
            app.apply(command.clone());
            assert_eq!(Navigation::between(&before, &app), expected, "{command:?}");
        }
    }
}
