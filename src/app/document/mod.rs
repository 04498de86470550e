//! The scenario being edited: its versions, its undo history, and the drafts that save it.
//!
//! An edit goes through two stages. While its gesture lasts, it is a *preview*: it is on display,
//! but the committed version is unchanged. Committing it then makes one undo step.

pub(crate) mod draft;
pub(super) mod history;
pub(crate) mod id;
pub(crate) mod series;
pub(crate) mod source;
mod systems;
pub(crate) mod version;
mod worst_case;

use crate::app::document::history::History;
use crate::app::document::version::Version;
use crate::app::edit::EditError;
use crate::app::edit::program::fault_count;
use crate::app::edit::selection::Selection;
use crate::app::edit::{Edit, PauseRef, cure};
use crate::app::run::ShownScenario;
use id::DocumentId;
use leaseline_draw::Shared;
use leaseline_engine::scenario::{Cure, Errors, Scenario};
use leaseline_engine::sim::protocol::ReadMode;
use series::{KeyPress, Series};
use std::rc::Rc;

/// The open scenario: its committed version, its undo history and the edit in progress.
///
/// Every scenario that the document holds compiles. A method that returns an error leaves the
/// document unchanged.
#[derive(Clone, Debug)]
pub(crate) struct OpenDocument {
    version: Version,
    history: Rc<History<Version>>,
    preview: Option<Preview>,
    /// The series that have not yet gone back, oldest first. Each starts where the one before it stopped.
    series: Vec<Series>,
    /// `version` with `preview` applied.
    shown: Shared<ShownScenario>,
    /// A sentence about the latest change.
    last_change: String,
    /// A description of what else the latest edit had to change.
    side_effect: Option<String>,
}

/// The latest edit of an unfinished gesture.
#[derive(Clone, Debug)]
struct Preview {
    edit: Edit,
    gesture: Gesture,
    /// The committed scenario with its run.
    before: Shared<ShownScenario>,
}

/// The kind of input that an edit in progress comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::app) enum Gesture {
    /// A pointer drag, which is not saved until it ends.
    Drag,
    /// A key that moves a handle.
    Key(KeyPress),
    /// Any other input, such as typing.
    Other,
}

/// The way the end of the run responds to an edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::app) enum RunEnd {
    /// It stays where it is, as a lesson's task requires.
    Fixed,
    /// It moves if the edit would push a read, a write, a pause or a fault past it, or if a typed value
    /// leaves most of the run empty.
    FollowsStory,
}

impl OpenDocument {
    /// Opens a version with an empty undo history.
    pub(in crate::app) fn new(version: Version) -> Result<Self, Errors> {
        let shown = Shared::new(ShownScenario::new(version.scenario.clone())?);
        let last_change = version.description();
        Ok(Self {
            version,
            history: Rc::default(),
            preview: None,
            series: Vec::new(),
            shown,
            last_change,
            side_effect: None,
        })
    }

    /// Returns the committed version, which excludes the edit in progress.
    pub(crate) fn version(&self) -> &Version {
        &self.version
    }

    /// Returns the scenario on display, which includes the edit in progress.
    pub(in crate::app) fn shown(&self) -> &Shared<ShownScenario> {
        &self.shown
    }

    /// Returns the committed scenario with its run.
    pub(in crate::app) fn committed(&self) -> &Shared<ShownScenario> {
        self.preview.as_ref().map_or(&self.shown, |preview| &preview.before)
    }

    /// Returns the edit in progress.
    pub(in crate::app) fn previewed_edit(&self) -> Option<&Edit> {
        self.preview.as_ref().map(|preview| &preview.edit)
    }

    pub(in crate::app) fn history(&self) -> &History<Version> {
        &self.history
    }

    /// Gives the document another id, also in its undo history.
    pub(in crate::app) fn set_id(&mut self, id: DocumentId) {
        let old = std::mem::replace(&mut self.version.id, id);
        let versions = Rc::make_mut(&mut self.history).iter_mut();
        versions.filter(|version| version.id == old).for_each(|version| version.id = id);
    }

    /// Returns the series that `edit` continues. Each drag stands alone.
    fn series_of(&self, edit: &Edit, gesture: &Gesture) -> Option<&Series> {
        self.series.last().filter(|it| *gesture != Gesture::Drag && edit.continues(&it.latest))
    }

    /// Makes the next edit start from the current scenario, whichever control makes it.
    pub(in crate::app) fn end_series(&mut self) {
        self.series.clear();
    }

    /// Returns the scenario to which `edit` applies. Edits hold absolute values, so that is the one
    /// from before its gesture or its series.
    fn base(&self, edit: &Edit, gesture: &Gesture) -> &Shared<ShownScenario> {
        let series = self.series_of(edit, gesture).filter(|_| *gesture == Gesture::Other);
        series.map_or(self.committed(), |series| &series.origin)
    }

    /// Returns the earlier scenario to which `edit` leads back, if there is one.
    fn way_back(&self, edit: &Edit, gesture: &Gesture) -> Option<&Scenario> {
        let series = self.series_of(edit, gesture)?;
        match gesture {
            Gesture::Key(key) => series.step_back(key),
            _ => series.is_ended_by(edit).then_some(&series.origin.scenario),
        }
    }

    /// Returns the result of an edit, without displaying it.
    pub(in crate::app) fn result_of(
        &self,
        edit: &Edit,
        gesture: &Gesture,
    ) -> Result<Scenario, EditError> {
        if let Some(earlier) = self.way_back(edit, gesture) {
            return Ok(earlier.clone());
        }
        if let Edit::Cure(is_on) = *edit
            && let Some(restored) = self.with_cure_restored(is_on)
        {
            return Ok(restored);
        }

        let mut scenario = Scenario::clone(&self.base(edit, gesture).scenario);
        edit.apply(&mut scenario)?;
        self.version.drop_outdated_title(&mut scenario);
        Ok(scenario)
    }

    /// Returns the committed scenario with its cure as it was when the switch last had this position.
    fn with_cure_restored(&self, is_on: bool) -> Option<Scenario> {
        let scenario = &self.version.scenario;
        let has_position = |scenario: &Scenario| scenario.active_cure().is_some() == is_on;
        if has_position(scenario) {
            return None;
        }

        let mut next = scenario;
        for past in self.history.past().take_while(|past| past.has_same_origin(&self.version)) {
            if has_position(&past.scenario) {
                // Going back also removes what the checks relied on, such as a token counter.
                let mut switched_off =
                    Scenario { until: next.until, ..Scenario::clone(&past.scenario) };
                switched_off.remove_cure();
                let is_intact = scenario.cure() == Cure::ReadIndex || switched_off == **next;
                return cure::restored(scenario, &past.scenario).filter(|_| is_intact);
            }
            next = &past.scenario;
        }

        // A reload loses the history, but not the document that was opened.
        let original = Some(self.version.original()).filter(|original| has_position(original))?;
        cure::restored(scenario, original)
    }

    /// Returns the read mode that turning ReadIndex off would bring back, if there was one.
    pub(in crate::app) fn reads_before_cure(&self) -> Option<ReadMode> {
        self.version.scenario.group.as_ref()?;
        self.with_cure_restored(false)?.group?.reads
    }

    /// Describes the latest change in one sentence.
    pub(crate) fn last_change(&self) -> &str {
        &self.last_change
    }

    /// Describes what else the latest edit had to change.
    pub(crate) fn side_effect(&self) -> Option<String> {
        self.side_effect.clone()
    }

    /// Returns `true` if the committed version has been edited.
    pub(crate) fn is_edited(&self) -> bool {
        self.version.edited
    }

    /// Returns `true` if an edit is in progress.
    pub(crate) fn is_previewing(&self) -> bool {
        self.preview.is_some()
    }

    /// Returns `true` if the edit in progress is a pointer drag.
    pub(crate) fn is_dragging(&self) -> bool {
        self.preview.as_ref().is_some_and(|preview| preview.gesture == Gesture::Drag)
    }

    /// Returns `true` if `edit` belongs to the same gesture as the edit in progress.
    pub(in crate::app) fn is_continued_by(&self, edit: &Edit) -> bool {
        self.preview.as_ref().is_some_and(|preview| edit.continues(&preview.edit))
    }

    /// Returns `true` if there is a change to undo.
    pub(crate) fn can_undo(&self) -> bool {
        self.history.can_undo() || self.is_previewing()
    }

    /// Returns `true` if there is a change to redo.
    pub(crate) fn can_redo(&self) -> bool {
        self.history.can_redo()
    }

    /// Switches to another version as one undo step.
    pub(in crate::app) fn replace(
        &mut self,
        version: Version,
        description: String,
    ) -> Result<(), Errors> {
        self.shown = Shared::new(ShownScenario::new(version.scenario.clone())?);
        self.preview = None;
        self.series.clear();
        self.record(version, description);
        Ok(())
    }

    /// Displays `scenario`, the result of `edit`, without committing it.
    pub(in crate::app) fn preview(
        &mut self,
        edit: Edit,
        scenario: Scenario,
        gesture: Gesture,
        end: RunEnd,
    ) -> Result<(), Errors> {
        let base = self.base(&edit, &gesture);
        let is_known = scenario == *base.scenario || self.way_back(&edit, &gesture).is_some();
        let follows_story = end == RunEnd::FollowsStory && !is_known;
        let mut shown = ShownScenario::new(Rc::new(scenario))?;
        if follows_story && let Some(longer) = shown.extended_after_edit(base) {
            shown = ShownScenario::new(Rc::new(longer))?;
        } else if follows_story
            && gesture != Gesture::Drag
            && edit.can_be_typed()
            && shown.scenario.until == base.scenario.until
        {
            shown = shown.fitted_to_story().unwrap_or(shown);
        }
        self.add_to_series(&edit, &gesture);
        self.preview = Some(Preview { edit, gesture, before: self.committed().clone() });
        self.shown = Shared::new(shown);
        Ok(())
    }

    fn add_to_series(&mut self, edit: &Edit, gesture: &Gesture) {
        let key = match gesture {
            Gesture::Key(key) => Some(key),
            Gesture::Other if edit.sets_a_value() => None,
            _ => return self.end_series(),
        };
        if self.series_of(edit, gesture).is_none() {
            // Each series keeps a whole run in memory.
            if self.series.len() == 8 {
                self.series.remove(0);
            }
            let origin = self.committed().clone();
            self.series.push(Series::new(origin, self.version.edited, edit.clone()));
        }
        if let Some(series) = self.series.last_mut() {
            series.push(edit.clone(), key, &self.shown.scenario);
        }
    }

    /// Merges the pause that is being drawn or dragged with those that it overlaps. Returns the merged
    /// pause, or `None` if nothing changed.
    pub(in crate::app) fn merge_drawn_pause(&mut self) -> Option<PauseRef> {
        let preview = self.preview.as_ref()?;
        let pause = match &preview.edit {
            Edit::Pause(pause, _) if preview.gesture == Gesture::Drag => *pause,
            Edit::MovePause { to, .. } => {
                PauseRef { process: *to, index: self.version.scenario.pauses(*to).len() }
            }
            Edit::Insert(insertion)
                if let Some(Selection::Pause(pause)) = insertion.selection(&self.shown) =>
            {
                pause
            }
            _ => return None,
        };
        let mut scenario = Scenario::clone(&self.shown.scenario);
        let merged = pause.merge(&mut scenario, self.shown.run())?;
        self.shown = Shared::new(ShownScenario::new(Rc::new(scenario)).ok()?);
        Some(merged)
    }

    /// Commits the edit in progress as one undo step. Returns the edit, or `None` if the scenario
    /// did not change.
    pub(in crate::app) fn commit(&mut self) -> Option<Edit> {
        let Preview { edit, before, .. } = self.preview.take()?;
        let scenario = self.shown.scenario.clone();
        let ended = self.series.pop_if(|series| series.origin.scenario == scenario);
        if scenario == self.version.scenario {
            return None;
        }

        let description = edit.describe(&scenario);
        let origin = self.series.last().map_or(&before, |series| &series.origin);
        let side_effect = match edit {
            _ if ended.is_some() => None,
            _ if origin.scenario.service.system != scenario.service.system => {
                systems::side_effects(&origin.scenario, &scenario)
            }
            Edit::Cure(true) if self.with_cure_restored(true).is_some() => None,
            Edit::Insert(ref insertion) => insertion.displacement(&self.shown),
            Edit::Attack(_, ref explanation) => Some(explanation.clone()),
            Edit::Client { .. } if fault_count(&scenario) < fault_count(&self.version.scenario) => {
                Some("A pause or fault was tied to that step, so it was removed too.".to_owned())
            }
            Edit::Cure(true) | Edit::Check { .. } => {
                cure::side_effects(&self.version.scenario, &scenario)
            }
            _ => None,
        };
        let edited = ended.is_none_or(|series| series.was_edited);
        self.record(Version { edited, scenario, ..self.version.clone() }, description);
        self.side_effect = side_effect;
        Some(edit)
    }

    /// Discards the edit in progress. Returns `false` if there is none.
    pub(in crate::app) fn cancel(&mut self) -> bool {
        let Some(preview) = self.preview.take() else { return false };
        self.shown = preview.before;
        if let Some(series) = self.series.last_mut() {
            series.forget_keys();
        }
        self.series.pop_if(|series| series.origin.scenario == self.version.scenario);
        true
    }

    /// Undoes the latest committed change. Returns `false` if there is none.
    pub(in crate::app) fn undo(&mut self) -> bool {
        self.traverse(History::undo, "Undone.")
    }

    /// Redoes the latest undone change. Returns `false` if there is none.
    pub(in crate::app) fn redo(&mut self) -> bool {
        self.traverse(History::redo, "Redone.")
    }

    pub(in crate::app) fn clear_history(&mut self) {
        self.history = Rc::default();
    }

    /// Makes `version` the committed version. If it differs, the old one goes into the history.
    fn record(&mut self, version: Version, description: String) {
        let before = std::mem::replace(&mut self.version, version);
        if before != self.version {
            Rc::make_mut(&mut self.history).record(before);
        }
        self.last_change = description;
        self.side_effect = None;
    }

    /// Takes one `step` through the history. Returns `false` if there is nowhere to go.
    fn traverse(
        &mut self,
        step: fn(&mut History<Version>, &mut Version) -> bool,
        description: &str,
    ) -> bool {
        let moved = step(Rc::make_mut(&mut self.history), &mut self.version);
        if moved {
            description.clone_into(&mut self.last_change);
            self.side_effect = None;
            self.series.clear();
            self.show_version();
        }
        moved
    }

    /// Displays the committed version, and discards the edit in progress.
    fn show_version(&mut self) {
        let shown = ShownScenario::new(self.version.scenario.clone());
        self.shown = Shared::new(shown.expect("the version compiled when it was recorded"));
        self.preview = None;
    }
}
