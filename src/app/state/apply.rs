//! Carrying out commands.

use crate::app::command::{Command, Direction};
use crate::app::edit::{Edit, PauseRef};
use crate::app::history::History;
use crate::app::playback::advance;
use crate::app::run::Shown;
use crate::app::selection::Selection;
use crate::app::source::Source as SourceText;
use crate::app::state::{App, Notice};
use crate::app::version::Version;
use leaseline::scenario::Document;
use leaseline::time::Instant;
use leaseline_draw::Shared;
use leaseline_draw::view::Folding;
use std::rc::Rc;

/// The scenario that "New" shows.
const EMPTY: &str = r#"{
  "leaseline": 1,
  "title": "New scenario",
  "resources": [ { "name": "storage", "check": "token" } ],
  "clients": [ { "name": "A", "steps": [ { "acquire": {} } ] } ]
}"#;

impl App {
    /// Carries out a command. If it is not possible, a notice says why.
    pub fn apply(&mut self, command: Command) {
        match command {
            Command::SelectScenario(name) => match Version::gallery(&name) {
                Ok(version) => self.go_to(version),
                Err(why) => self.show_notice(why),
            },
            Command::SelectVariant(variant) => self.select_variant(variant),
            Command::Load(text) => self.load(&text),
            Command::OpenText => self.open_text(),
            Command::CheckText(text) => self.text = Some(SourceText::new(&text)),
            Command::CloseText => self.close_text(),
            Command::New => self.load(EMPTY),
            Command::OpenLink(link) => self.open_link(&link),
            Command::OpenDraft(draft) => self.open_draft(&draft),
            Command::Edit(Edit::Value(path, edit)) if path.is_in_lesson() => {
                self.edit_lesson(path, edit);
            }
            Command::Edit(edit) => {
                self.commit();
                self.preview(edit);
                self.commit();
            }
            Command::Preview(edit) => self.preview(edit),
            Command::Drag(edit) => self.drag(edit),
            Command::Commit => self.commit(),
            Command::Cancel => self.cancel(),
            Command::Undo => self.undo(),
            Command::Redo => self.undo_or_redo("Redone.", History::redo),
            Command::Reset => self.select_variant(self.version.variant.clone()),
            Command::SetPlayhead(at) => {
                self.playback.playing = false;
                self.playhead = at.min(self.until());
                self.playhead_untouched = false;
            }
            Command::StepEvent(direction) => self.step(direction, self.unfolds()),
            Command::StepThrough(direction) => self.step(direction, true),
            Command::Play(playing) => self.play(playing),
            Command::Tick(watched) if self.playback.playing => {
                let speed = self.playback.speed;
                (self.playhead, self.playback.playing) =
                    advance(self.playhead, speed, watched, self.until());
            }
            Command::Tick(_) => {}
            Command::SetSpeed(speed) => self.playback.speed = speed,
            Command::Select(selection) => self.selection = selection,
            Command::PointAt(record) => self.pointed = record,
            Command::SetWindow(window) => self.window = window.filter(|it| it.from < it.to),
            Command::Zoom(factor) => self.zoom(factor),
            Command::Pan(share) => self.pan(share),
            Command::CollapseGaps(on) => self.collapses_gaps = on,
            Command::Fold(folding) => self.folding = folding,
            Command::SetPanels(panels) => self.panels = panels,
            Command::SetTheme(theme) => self.settings.theme = theme,
            Command::Lesson(command) => self.teach(command),
            Command::ShowNotice(why) => self.show_notice(why),
            Command::DismissNotice => self.notice = None,
        }
    }

    pub(crate) fn show_notice(&mut self, why: String) {
        self.notice = Some(Notice(why));
    }

    /// Opens the scenario as a text, or what was written there before and not run.
    fn open_text(&mut self) {
        let unfinished = self.unfinished.take().filter(|(_, beside)| *beside == self.version);
        let text = unfinished.map(|(text, _)| text);
        self.text = Some(text.unwrap_or_else(|| SourceText::new(&self.version.text())));
    }

    fn close_text(&mut self) {
        let own = self.version.text();
        let changed = self.text.take().filter(|it| it.text != own);
        self.unfinished = changed.map(|text| (text, self.version.clone()));
    }

    /// Shows a scenario given as JSON, or opens the text with its errors.
    fn load(&mut self, text: &str) {
        match Document::parse(text).and_then(Version::of_document) {
            Ok(version) => {
                self.text = None;
                self.go_to(version);
            }
            Err(_) => {
                self.show_notice("This text has errors, so it is not run.".to_owned());
                self.text = Some(SourceText::new(text));
            }
        }
    }

    /// Shows another version, as one undo step.
    pub(crate) fn go_to(&mut self, version: Version) {
        self.commit();
        match Shown::new(version.scenario.clone()) {
            Ok(shown) => {
                let before = std::mem::replace(&mut self.version, version);
                if before != self.version {
                    Rc::make_mut(&mut self.history).record(before);
                }
                self.shown = Shared::new(shown);
                self.leave_lesson();
                (self.notice, self.refusal) = (None, None);
                self.last_change = self.version.name();
                self.reset_view();
            }
            Err(errors) => self.show_notice(errors.to_string()),
        }
    }

    fn select_variant(&mut self, variant: Option<String>) {
        match Version::of(self.version.source.clone(), variant) {
            Ok(version) => self.go_to(version),
            Err(why) => self.show_notice(why.to_string()),
        }
    }

    /// After another scenario was opened: moves the playhead to the decisive moment, selects the
    /// first pause, and shows the whole run.
    pub(super) fn reset_view(&mut self) {
        self.playback.playing = false;
        (self.window, self.collapses_gaps) = (None, false);
        self.folding = Folding::Repeats;
        self.playhead = self.shown.run().report.opens_at();
        self.playhead_untouched = true;
        let scenario = &self.version.scenario;
        // Nodes of a lock service have no pauses that can be seen.
        let n_replicas = scenario.group.as_ref().map_or(0, |group| group.replicas.len());
        self.selection = (0..scenario.clients.len() + n_replicas)
            .find(|process| !scenario.pauses(*process).is_empty())
            .map(|client| Selection::Pause(PauseRef { client, place: 0 }));
    }

    fn step(&mut self, direction: Direction, unfolds: bool) {
        self.playback.playing = false;
        let events = self.shown.run().steps(unfolds);
        let there = match direction {
            Direction::Back => events.previous(self.playhead).unwrap_or(Instant::ZERO),
            Direction::Forward => events.next(self.playhead).unwrap_or(self.until()),
        };
        self.playhead = there;
        self.playhead_untouched = false;
    }

    fn play(&mut self, playing: bool) {
        if playing && (self.playhead_untouched || self.playhead >= self.until()) {
            self.playhead = Instant::ZERO;
        }
        self.playhead_untouched = false;
        self.playback.playing = playing;
    }
}
