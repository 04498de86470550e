//! Whether the page has a strip of outcomes, and what it follows.

use crate::app::place::Place;
use crate::app::playground::strip::{SweepSource, edited_parameter};
use crate::app::state::App;
use leaseline_analysis::sweep::Rows;
use leaseline_draw::view::interaction::strip::main_handle;

impl App {
    /// Returns what the strip depends on, or `None` if the page has no strip.
    pub(crate) fn sweep_source(&self) -> Option<SweepSource> {
        let has_strip = match self.lesson() {
            Some(lesson) => lesson.step().strip,
            // Slides reveal the run step by step, and need the room.
            None if self.panels.layout.presenting => false,
            None if self.settings.is_embedded() => self.settings.strip,
            None => self.place() == Place::Playground,
        };
        if !has_strip {
            return None;
        }

        let has_fixed_end = self.lesson().is_some();
        Some(SweepSource::new(&self.document, self.viewport.followed, has_fixed_end))
    }

    /// Returns whether the strip should leave a handle that the user has let go of, because its
    /// `rows` show that it makes no difference.
    pub(crate) fn follows_bystander(&self, rows: &Rows) -> bool {
        let is_in_use = self.viewport.is_handle_held || self.document.is_previewing();
        self.viewport.followed.is_some()
            && !is_in_use
            && !rows.vary()
            && main_handle(self.shown().run()).is_some()
    }

    /// Returns whether the edit in progress changes something that the strip does not vary, so that
    /// the strip is not true of the scenario on display.
    pub(crate) fn has_left_strip(&self) -> bool {
        let committed = &self.document.version().scenario;
        self.document
            .previewed_edit()
            .is_some_and(|edit| edited_parameter(edit, committed).is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::Edit;
    use crate::app::state::page_of_file;
    use leaseline_analysis::sweep::{Edge, Parameter, Sweep};

    fn sweep(app: &App) -> Sweep {
        app.sweep_source().unwrap().sweep().unwrap()
    }

    #[test]
    fn the_strip_follows_the_cause_unless_a_bystander_is_held() {
        let pause_of = |process| Parameter::Pause { process, index: 0, edge: Edge::End };
        let mut app = page_of_file("pictures/strip-bystander.json");
        assert_eq!(sweep(&app).parameter, pause_of(1));
        app.apply(Command::Edit(Edit::Cure(false)));
        assert_eq!(sweep(&app).parameter, pause_of(1));

        for (process, is_bystander) in [(3, true), (1, false)] {
            app.apply(Command::Follow(pause_of(process)));
            let rows = sweep(&app).run();
            assert!(!app.follows_bystander(&rows));
            app.apply(Command::LetGo);
            assert_eq!(app.follows_bystander(&rows), is_bystander);
        }
    }
}
