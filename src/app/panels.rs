//! The panels around the timeline. None of this is part of the scenario.

use crate::app::MapAxes;
use crate::app::command::Command;
use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::event::{EventKind, Row};
use crate::app::route::{Settings, Ui};
use crate::app::snippet::Tool;
use crate::app::source::Source as SourceText;
use crate::app::version::Version;
use leaseline::id::ProcessId;
use leaseline::setting::word_enums;

/// The state of everything around the timeline.
#[derive(Clone, Debug, Default)]
pub(crate) struct Panels {
    /// The open panels and their options.
    pub layout: PanelState,
    /// A message that stays until it is dismissed or the scenario changes.
    pub notice: Option<String>,
    /// The form value that was last rejected.
    pub refusal: Option<Refusal>,
    /// The contents of the text editor while it is open.
    pub text: Option<SourceText>,
    /// Text that was closed without being run, and the version it was based on.
    stashed_text: Option<(SourceText, Version)>,
}

/// An invalid form value. It stays in its field, next to the error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    /// The path of the field.
    pub path: Path,
    /// The user's input.
    pub text: String,
    /// The error message.
    pub why: String,
}

impl Panels {
    pub(super) fn notify(&mut self, message: impl ToString) {
        self.notice = Some(message.to_string());
    }

    /// Reports a failed edit in a notice and, if it came from the form, at its field.
    pub(super) fn reject(&mut self, edit: &Edit, error: String) {
        if let Edit::Value(path, ValueEdit::Put(value)) = edit {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            self.refusal = Some(Refusal { path: path.clone(), text, why: error.clone() });
        }
        self.notice = Some(error);
    }

    pub(super) fn clear_errors(&mut self) {
        (self.notice, self.refusal) = (None, None);
    }

    /// Opens the text editor, restoring any unapplied changes to the same version.
    pub(super) fn open_text(&mut self, version: &Version) {
        self.text = Some(match self.stashed_text.take() {
            Some((text, base)) if base == *version => text,
            _ => SourceText::new(&version.text()),
        });
    }

    pub(super) fn close_text(&mut self, version: &Version) {
        self.stashed_text = self.text.take().map(|text| (text, version.clone()));
    }
}

/// Which panels are open, and their settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PanelState {
    /// Whether the list of keys is shown.
    pub help: bool,
    /// Whether single letters and signs are shortcuts.
    pub shortcuts: bool,
    /// The card over the page, if there is one.
    pub card: Option<Card>,
    /// Whether the form with every key is open.
    pub setup: bool,
    /// Whether the card of the lock service is open.
    pub about_system: bool,
    /// What is shown beside the reasons.
    pub detail: Detail,
    /// Whether the readings of all clocks are open.
    pub clocks: bool,
    /// Which events the table shows.
    pub filter: Filter,
    /// The axes of the safety map that were chosen; none: as it suits.
    pub map_axes: Option<MapAxes>,
    /// What the run on display is compared with.
    pub compare: Compare,
    /// Whether the timeline is shown alone and large, for a lecture.
    pub presenting: bool,
    /// For which tool the text for course notes is, and what it shows.
    pub embed: Embed,
    /// Whether a shared link has somebody's own lesson in it; none: as it suits.
    pub share_lesson: Option<bool>,
    /// The text that was copied last, and whether the browser allowed it.
    pub copied: Option<(String, bool)>,
}

impl PanelState {
    /// The command that makes a change to these.
    pub(crate) fn arrange(&self, change: impl FnOnce(&mut Self)) -> Command {
        let mut panels = self.clone();
        change(&mut panels);
        Command::SetPanels(panels)
    }
}

/// What the run on display is compared with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Compare {
    /// No other run.
    Nothing,
    /// The same scenario with the fencing switch the other way.
    Fencing,
    /// What was shown before the newest change, or before another scenario was opened.
    Before,
    /// A variant as its author wrote it; none: the scenario without a variant.
    Variant(Option<String>),
}

/// Which events the table shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Filter {
    /// Only events of this process.
    pub process: Option<ProcessId>,
    /// Only events of this kind.
    pub kind: Option<EventKind>,
    /// Only events whose text contains this.
    pub text: String,
}

impl Filter {
    /// Whether an event passes the filter.
    pub(crate) fn matches(&self, row: &Row) -> bool {
        self.process.is_none_or(|process| process == row.process)
            && self.kind.is_none_or(|kind| row.kinds.contains(&kind))
            && row.text.to_ascii_lowercase().contains(&self.text.to_ascii_lowercase())
    }
}

/// A card over the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Card {
    /// A link to the scenario.
    Share,
    /// A text that embeds it in course notes.
    Embed,
    /// Pictures and the scenario's file.
    Export,
    /// What the marks of the timeline mean.
    Key,
    /// The run with every lock service.
    Systems,
}

/// For which tool the text for course notes is, and how the frame shows the scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Embed {
    /// The tool that the notes are made with.
    pub tool: Tool,
    /// The settings of the frame.
    pub settings: Settings,
    /// Whether the frame shows the lesson, where there is one.
    pub lesson: bool,
    /// The step with which the lesson begins, counted from 0; none: the one that is open.
    pub step: Option<usize>,
    /// Whether the answers of tasks are in the link.
    pub answers: bool,
}

word_enums! {
    /// What can be looked up about a run, one at a time.
    pub enum Detail {
        /// Each process in code, with the executing line.
        Code = "Code",
        /// Who knows what at the playhead.
        State = "State",
        /// Everything that happened.
        Events = "Events",
        /// What the monitors found.
        Findings = "Findings",
    }
}

impl Default for PanelState {
    fn default() -> Self {
        Self {
            help: false,
            shortcuts: true,
            card: None,
            setup: false,
            about_system: false,
            detail: Detail::Code,
            clocks: false,
            filter: Filter::default(),
            map_axes: None,
            compare: Compare::Nothing,
            presenting: false,
            embed: Embed {
                tool: Tool::Frame,
                settings: Settings { ui: Ui::Min, ..Settings::default() },
                lesson: true,
                step: None,
                answers: true,
            },
            share_lesson: None,
            copied: None,
        }
    }
}
