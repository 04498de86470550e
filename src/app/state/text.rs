//! "Edit as text". The text follows the timeline until the user types in it. From then on it is
//! *pending*, and stays until the user runs it or discards it, even if the editor is closed.

use crate::app::document::source::SourceText;
use crate::app::document::version::Version;
use crate::app::state::App;
use leaseline_engine::scenario::{Document, Errors};

/// Text that has not been run.
#[derive(Clone, Debug)]
pub(super) struct PendingText {
    text: String,
    /// The version that it was typed over, or `None` if it comes from a file with errors.
    base: Option<Version>,
    /// The name of the file whose source it is.
    file_name: Option<String>,
    /// Whether the user has typed in it. Otherwise its file still has it.
    is_typed: bool,
}

impl App {
    /// Returns `true` if closing the page would lose changes in the text editor.
    pub(crate) fn has_unsaved_text(&self) -> bool {
        self.pending_text.as_ref().is_some_and(|pending| pending.is_typed)
    }

    /// Says how the editor's text differs from the timeline, if it does.
    pub(crate) fn text_status(&self) -> Option<&'static str> {
        let base = &self.pending_text.as_ref()?.base;
        Some(if base.as_ref().is_some_and(|base| base != self.document.version()) {
            "The timeline has changed since you typed this. The text will run as a separate scenario."
        } else {
            "This text has not been run."
        })
    }

    /// Says what the file of "Save as JSON" lacks, if anything.
    pub(crate) fn file_caveat(&self) -> Option<String> {
        let caveat =
            "The file has the scenario on the timeline, without the text that you have not run.";
        self.has_unsaved_text()
            .then(|| caveat.to_owned())
            .or_else(|| self.document.version().omissions())
    }

    pub(super) fn open_text(&mut self) {
        self.panels.text = Some(match &self.pending_text {
            Some(pending) => SourceText::new(&pending.text),
            None => SourceText::new(&self.document.version().text()),
        });
    }

    pub(super) fn type_text(&mut self, text: &str) {
        let version = self.document.version();
        let pending = self.pending_text.take().unwrap_or_else(|| PendingText {
            text: String::new(),
            base: Some(version.clone()),
            file_name: version.source.figure_name.clone(),
            is_typed: false,
        });
        if text != version.text() {
            self.pending_text =
                Some(PendingText { text: text.to_owned(), is_typed: true, ..pending });
        }
        self.panels.clear_errors();
        self.open_text();
    }

    /// Shows the JSON of a file that cannot be run, unless that would replace the user's own text.
    pub(super) fn edit_invalid_file(
        &mut self,
        json: &str,
        file_name: Option<String>,
        notice: &str,
    ) {
        if self.has_unsaved_text() {
            self.panels
                .notify(format!("{notice} To see them, first run or discard your own text."));
        } else {
            self.panels.notify(notice);
            self.pending_text =
                Some(PendingText { text: json.to_owned(), base: None, file_name, is_typed: false });
        }
        self.open_text();
    }

    pub(super) fn run_text(&mut self) {
        match self.apply_text() {
            Ok(()) => self.panels.text = None,
            Err(errors) => self.panels.notify(errors),
        }
    }

    /// Opens the pending text, if there is any. It is an edit of the current document only if it was
    /// typed over that document as it is now. Otherwise it would erase the edits that it lacks.
    pub(super) fn apply_text(&mut self) -> Result<(), Errors> {
        let Some(pending) = &self.pending_text else { return Ok(()) };
        let mut version =
            Version::from_file(Document::parse(&pending.text)?, pending.file_name.clone())?;
        let current = self.document.version();
        if pending.base.as_ref() == Some(current) {
            version.id = current.id;
        }

        self.open(version.clone());
        self.pending_text.take_if(|_| *self.document.version() == version);
        Ok(())
    }

    pub(super) fn discard_text(&mut self) {
        self.pending_text = None;
        self.panels.clear_errors();
        self.open_text();
    }

    pub(super) fn close_text(&mut self) {
        self.panels.text = None;
        if self.has_unsaved_text() {
            self.panels.notify("Your text has not been run. Edit as text still has it.");
        }
    }

    /// Makes the text follow a change of the scenario. `before` is the version before the command.
    pub(super) fn sync_text(&mut self, before: &Version) {
        let version = self.document.version();
        if version == before {
            return;
        }
        let Some(shown) = &self.panels.text else {
            self.pending_text.take_if(|pending| !pending.is_typed);
            return;
        };
        // Text that has just been run keeps its formatting.
        if shown.text.parse().ok() != Some(version.to_json()) {
            self.open_text();
        }
    }
}
