//! Saves the state as a draft, and restores it when the page loads or goes back.

use crate::app::command::Command;
use crate::app::document::draft::Draft;
use crate::app::document::id::DocumentId;
use crate::app::document::version::Version;
use crate::app::edit::Edit;
use crate::app::lesson::{LESSONS, LessonCommand, OpenLesson};
use crate::app::place::Place;
use crate::app::route::Route;
use crate::app::state::App;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::setting::Keyword as _;

impl App {
    /// Captures the state on display, including the edit in progress.
    pub(crate) fn draft(&self) -> Draft {
        let version = self.document.version();
        let is_edited = version.edited || version.scenario != *self.scenario();
        self.draft_with_edits(is_edited.then_some(self.scenario()))
    }

    /// Captures the state without the edit in progress.
    pub(crate) fn committed_draft(&self) -> Draft {
        let version = self.document.version();
        self.draft_with_edits(version.edited.then_some(&version.scenario))
    }

    /// Captures the place and the document, with `edited` as its edited scenario, if any.
    fn draft_with_edits(&self, edited: Option<&Scenario>) -> Draft {
        let step = self.lesson().map(|lesson| lesson.index() + 1);
        Draft::of_version(self.document.version(), step, edited).with_page(self.place().parameter())
    }

    /// Opens as much of the draft as is still valid, and reports the rest in a notice.
    pub(super) fn open_draft(&mut self, draft: &Draft) {
        let original = match draft.original() {
            Ok(original) => original,
            Err(error) => {
                return self.panels.notify(format!("Your saved work could not be opened. {error}"));
            }
        };
        match draft.apply_edits(&original) {
            Ok(version) => self.restore_version(draft, version),
            Err(errors) => {
                self.restore_version(draft, original);
                self.panels.notify(format!("Your saved changes could not be restored. {errors}"));
            }
        }
    }

    pub(super) fn open_saved(&mut self, draft: &Draft) {
        self.panels.layout.card = None;
        match draft.version() {
            // Another tab has edited the document that this one shows.
            Ok(version) if self.playground_id() == draft.id && self.draft() != *draft => {
                self.open(version)
            }
            _ => self.open_draft(draft),
        }
    }

    /// Returns the id of the playground's document, even if a lesson has displaced that.
    fn playground_id(&self) -> Option<DocumentId> {
        let document =
            if self.lesson().is_some() { self.set_aside.as_ref()? } else { &self.document };
        Some(document.version().id)
    }

    fn restore_version(&mut self, draft: &Draft, version: Version) {
        match draft.step {
            Some(step) => self.restore_lesson_step(draft, version, step.saturating_sub(1)),
            None => self.restore_place(draft, version),
        }
    }

    fn restore_place(&mut self, draft: &Draft, version: Version) {
        // Back and Forward between the places of one document keep its edits and its undo history.
        let is_other_document = self.playground_id() != Some(version.id);
        let left = self.playground_draft();
        if is_other_document {
            self.open(version);
        }
        let place = draft.page.as_deref().and_then(Place::from_keyword);
        self.go_to(place.unwrap_or_default());

        // The report's sample never takes the place of the playground's document.
        if is_other_document && self.reports_on_default_answers() {
            self.last_playground = left.or(self.last_playground.take());
            self.document.clear_history();
        }
    }

    fn restore_lesson_step(&mut self, draft: &Draft, version: Version, index: usize) {
        let attempt = version.edited.then(|| version.scenario.clone());
        if self.lesson().is_some_and(|lesson| lesson.source.document == version.source.document) {
            // Reopening the lesson would discard its answers.
            self.apply(Command::Lesson(LessonCommand::GoTo(index)));
        } else if self.is_confined_to_lesson() {
            return;
        } else {
            // A custom lesson has no name, so it is opened through its document.
            if draft.lesson.is_none() {
                self.open(version);
            }
            let name = draft.lesson.clone();
            self.apply(Command::Lesson(LessonCommand::Open { name, step_index: index }));
        }

        // If the lesson has restored its own copy of the user's attempt at the task, keep that
        // copy. It is at least as recent as the attempt in the draft.
        if let Some(attempt) = attempt
            && !self.document.is_edited()
        {
            self.apply(Command::Edit(Edit::Replace(attempt, "Restored your changes".to_owned())));
        }
    }

    /// Returns `true` if the draft holds the scenario that was opened from a link.
    fn is_draft_of_link(&self, draft: &Draft) -> bool {
        // Right after a page load, a notice can only be about the URL.
        let is_link_valid = self.panels.notice.is_none();
        is_link_valid
            && draft.step.is_none()
            && draft.page.as_deref() == self.place().parameter()
            && draft.version().is_ok_and(|version| version.shared_scenario() == **self.scenario())
    }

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
            let mut opened = self.draft();
            opened.id = entry.id;
            if *entry != opened {
                self.resume_draft(entry);
            } else if let Some(id) = entry.id {
                self.document.set_id(id);
            }
            return;
        }

        if route.link.is_some() {
            // Prefer a draft of the linked scenario, because only the draft includes the original
            // that "Reset" returns to.
            if let Some(latest) = latest
                && self.is_draft_of_link(latest)
            {
                self.resume_draft(latest);
            }
            return;
        }

        // A URL that names only the playground or the examples gets the document of the last visit,
        // unless that was a lesson.
        if route.needs_document()
            && let Some(latest) = latest
            && latest.step.is_none()
        {
            self.open_draft(&latest.clone().with_page(self.place().parameter()));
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
        self.open_draft(draft);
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
    use crate::app::edit::{PauseEdit, PauseRef};
    use crate::app::state::page;
    use leaseline_engine::sim::time::Duration;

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
        let mut app = round_trip(&edited.draft());
        assert!(app.document.is_edited() && !app.document.can_undo());
        assert_eq!(app.scenario(), edited.scenario());
        app.apply(Command::Reset);
        assert_eq!(app.scenario(), page("paused-holder").scenario());
    }

    #[test]
    fn includes_the_edit_in_progress() {
        let typing = after(Command::Preview(pause_for(3)));
        assert_eq!(round_trip(&typing.draft()).scenario(), typing.scenario());
        assert!(!round_trip(&typing.committed_draft()).document.is_edited());
    }

    #[test]
    fn restores_an_attempt_at_a_task() {
        let mut app = App::from_page_load(&Route::default(), None, None);
        let steps = app.lesson().expect("first lesson").steps();
        let task = steps.iter().position(|step| step.task.is_some()).expect("has a task");
        app.apply(Command::Lesson(LessonCommand::GoTo(task)));
        app.apply(Command::Edit(pause_for(5)));
        assert!(app.document.is_edited());
        let restored = round_trip(&app.draft());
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
            let app = App::from_page_load(&route, Some(&newer.draft()), Some(&older.draft()));
            assert_eq!(app.scenario(), newer.scenario(), "{route:?}");
        }
    }

    #[test]
    fn link_uses_the_latest_draft_only_if_it_matches() {
        let linked = after(Command::Edit(pause_for(3)));
        let other = after(Command::Edit(pause_for(4)));
        let route = Route { link: linked.document.version().link().ok(), ..Route::default() };
        for (latest, original) in [(&linked, Some("paused-holder")), (&other, None)] {
            let app = App::from_page_load(&route, None, Some(&latest.draft()));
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
