//! The state of the panels around the timeline. It is not part of the scenario.

use crate::app::document::source::SourceText;
use crate::app::edit::cure::Refusal;
use crate::app::edit::tab::Tab;
use crate::app::edit::{Edit, Path, ValueEdit};
use crate::app::explanation::event::{EventKind, Row};
use crate::app::report::DesignForm;
use crate::app::share::options::ShareOptions;
use leaseline_engine::Scenario;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::setting::SettingType as _;
use std::rc::Rc;

/// The state of everything around the timeline.
#[derive(Clone, Debug, Default)]
pub(crate) struct Panels {
    /// The open panels and their options.
    pub layout: PanelState,
    /// A message that stays until it is dismissed or the scenario changes.
    pub notice: Option<String>,
    /// The form value that was last rejected.
    pub field_error: Option<FieldError>,
    /// The number of clicks on a resource's first value. Each one gives its field the focus.
    pub initial_value_clicks: usize,
    /// The reason that the fencing switch stayed off.
    pub cure_refusal: Option<Refusal>,
    /// The answers of "Check my design" as they were typed.
    pub(super) typed_form: Option<TypedForm>,
    /// The contents of the text editor while it is open.
    pub text: Option<SourceText>,
    /// The names and links to grade. They are never saved.
    pub submissions: Rc<str>,
}

/// The text of the design form, which is valid for as long as the document holds `scenario`.
#[derive(Clone, Debug)]
pub(super) struct TypedForm {
    pub form: Rc<DesignForm>,
    pub scenario: Rc<Scenario>,
}

/// An invalid form value. It stays in its field, next to the error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FieldError {
    /// The path of the field.
    pub path: Path,
    /// The user's input.
    pub text: String,
    /// The error message.
    pub message: String,
}

impl Panels {
    pub(super) fn notify(&mut self, message: impl ToString) {
        self.notice = Some(message.to_string());
    }

    /// Reports a failed edit in a notice and, if it came from the form, at its field.
    pub(super) fn reject(&mut self, edit: &Edit, error: String) {
        if let Edit::Value(path, ValueEdit::Put(value)) = edit {
            let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
            self.field_error =
                Some(FieldError { path: path.clone(), text, message: error.clone() });
        } else if let Edit::Ttl(ttl) = edit {
            let path = Path::default().key("service").key("ttl");
            let text = ttl.to_value().to_string();
            self.field_error = Some(FieldError { path, text, message: error.clone() });
        }
        self.notice = Some(error);
    }

    pub(super) fn clear_errors(&mut self) {
        self.notice = None;
        self.field_error = None;
        self.cure_refusal = None;
    }
}

/// An attempt to copy text to the clipboard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct CopyAttempt {
    pub text: String,
    /// Whether the text reached the clipboard. The browser can block access.
    pub succeeded: bool,
}

/// The open panels and their options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PanelState {
    /// Whether the list of keyboard shortcuts is shown.
    pub help: bool,
    /// Whether single-character shortcuts are enabled.
    pub shortcuts: bool,
    /// The open card, if any.
    pub card: Option<Card>,
    /// The selected tab of the code panel, while it is open.
    pub code: Option<Tab>,
    /// Whether a change to a client also applies to those that run the same program.
    pub shares_edits: bool,
    /// Whether the column shows the events instead of the writes, unless it shows the code.
    pub events: bool,
    /// Whether a long table of writes is unfolded.
    pub all_writes: bool,
    /// Whether every event is listed, instead of the story.
    pub all_events: bool,
    /// The search on the Examples page.
    pub search: String,
    /// The event table's filter.
    pub filter: Filter,
    /// Whether presentation mode is on, which shows only an enlarged timeline.
    pub presenting: bool,
    /// The choices in the Share dialog.
    pub share: ShareOptions,
    /// The most recent attempt to copy text.
    pub copied: Option<CopyAttempt>,
}

/// A tab of the column beside the timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ColumnTab {
    Writes,
    Events,
    Code,
}

impl PanelState {
    pub(crate) const fn column_tab(&self) -> ColumnTab {
        match self.code {
            Some(_) => ColumnTab::Code,
            None if self.events => ColumnTab::Events,
            None => ColumnTab::Writes,
        }
    }

    pub(crate) fn show(&mut self, tab: ColumnTab) {
        self.events = tab == ColumnTab::Events;
        self.code = (tab == ColumnTab::Code).then(|| self.code.unwrap_or(Tab::FIRST));
    }
}

/// A filter for the event table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Filter {
    /// Only events of this process.
    pub process: Option<ProcessId>,
    /// Only events of this kind.
    pub kind: Option<EventKind>,
    /// Only events whose text contains this string, ignoring ASCII case.
    pub text: String,
}

impl Filter {
    /// Returns `true` if the row passes the filter.
    pub(crate) fn matches(&self, row: &Row) -> bool {
        self.process.is_none_or(|process| process == row.process)
            && self.kind.is_none_or(|kind| row.kinds.contains(&kind))
            && row.text.to_ascii_lowercase().contains(&self.text.to_ascii_lowercase())
    }
}

/// A card that overlays the page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Card {
    /// Every way to hand the scenario or lesson to others.
    Share,
    /// The file picker and the user's saved scenarios.
    Open,
    /// The timeline's legend.
    Legend,
    /// The form that turns the scenario into an exercise.
    NewExercise,
    /// The grades of students' solutions.
    Grade,
    /// The download of a check for continuous integration.
    CiCheck,
    /// The report as Markdown, for when it cannot be copied to the clipboard.
    Markdown,
}

impl Default for PanelState {
    fn default() -> Self {
        Self {
            help: false,
            shortcuts: true,
            card: None,
            code: None,
            shares_edits: true,
            events: false,
            all_writes: false,
            all_events: false,
            search: String::new(),
            filter: Filter::default(),
            presenting: false,
            share: ShareOptions::default(),
            copied: None,
        }
    }
}
