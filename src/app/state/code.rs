//! What the code panel shows.

use crate::app::code::{LineNote, RuleLine, Spot, line_notes, rule_lines};
use crate::app::edit::tab::Tab;
use crate::app::state::App;
use leaseline_engine::sim::time::Instant;

impl App {
    /// Returns the selected tab, if the panel is open. A lesson has no panel.
    pub(crate) fn code_tab(&self) -> Option<Tab> {
        let tab = self.panels.layout.code.filter(|_| self.lesson().is_none())?;
        Some(if Tab::all(self.scenario()).contains(&tab) { tab } else { Tab::FIRST })
    }

    /// Returns whether the panel can edit the scenario. Otherwise it shows only the code.
    pub(crate) fn can_edit_code(&self) -> bool {
        self.settings.edit && self.controls.is_none()
    }

    /// Returns the notes on a client's lines, as far as the playhead has come.
    pub(crate) fn line_notes(&self, client: usize) -> Vec<LineNote> {
        line_notes(self.shown(), client, self.code_time(), self.shows_tokens())
    }

    /// Returns the lines below a client's steps, with notes as far as the playhead has come.
    pub(crate) fn rule_lines(&self, client: usize) -> Vec<RuleLine> {
        rule_lines(self.shown(), client, self.code_time(), self.shows_tokens())
    }

    /// Returns whether the page mentions tokens. By default, an embed hides unchecked ones.
    pub(crate) fn shows_tokens(&self) -> bool {
        !self.settings.is_embedded()
            || self.settings.tokens
            || self.shown().plan().run_info.uses_tokens()
    }

    /// Returns the instant that the panel describes, or `None` for the whole run.
    pub(crate) fn code_time(&self) -> Option<Instant> {
        self.now().or(self.viewport.visible_playhead())
    }

    /// Returns the parts of the drawing that belong to the line under the pointer.
    pub(crate) fn pointed_spots(&self) -> Option<Vec<Spot>> {
        let line = self.viewport.pointed_line?;
        let client = self.code_tab()?.client(self.scenario())?;
        Some(self.line_notes(client).into_iter().nth(line)?.spots)
    }
}
