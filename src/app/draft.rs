//! The draft: what was shown last, for a reload and for the next visit. It holds the step of a lesson,
//! or the scenario with the original behind it.

use crate::app::address::Address;
use crate::app::command::Command;
use crate::app::lesson::{LESSONS, LessonCommand, OpenLesson};
use crate::app::state::App;
use crate::app::version::Version;
use leaseline::scenario::{self, Document, json};
use serde_json::Value;
use std::rc::Rc;

impl App {
    /// The page for a visit: what the address names, or else what the last visit left, or else the
    /// first lesson. `draft` is what the last visit left; none if there was none.
    pub fn visit(address: &Address, draft: Option<&str>) -> Self {
        if address.settings.embedded() {
            return Self::new(address);
        }
        let Some(draft) = draft else {
            let first = || (LESSONS[0].to_owned(), 1);
            let lesson =
                address.lesson.clone().or_else(|| (!address.names_something()).then(first));
            return Self::new(&Address { lesson, ..address.clone() });
        };
        let mut app = Self::new(address);
        if address.link.is_some() {
            // A broken link opened nothing, and a notice says so.
            if app.notice().is_none() {
                app.resume(draft);
            }
        } else if !address.names_something() {
            app.restore(draft);
        }
        app
    }

    /// The scenario and its original, as a text that [`App::restore`] reads.
    pub fn draft(&self) -> String {
        if let Some(lesson) = self.lesson() {
            let (name, step) = lesson.address();
            let base = name.is_none().then(|| lesson.source.document.value.clone());
            let draft =
                serde_json::json!({ "draft": 1, "lesson": name, "base": base, "step": step });
            return draft.to_string();
        }
        let version = self.version();
        let name = &version.source.name;
        serde_json::json!({
            "draft": 1,
            "of": name,
            "base": name.is_none().then(|| version.source.document.value.clone()),
            "variant": version.variant,
            "scenario": version.edited.then(|| scenario::print(&version.scenario)),
        })
        .to_string()
    }

    /// Shows what a draft holds, as one undo step. A draft that cannot be read changes nothing.
    pub(crate) fn open_draft(&mut self, draft: &str) {
        let step = read_step(draft);
        let open =
            |name, step: usize| Command::Lesson(LessonCommand::Open(name, step.saturating_sub(1)));
        if let Some((Some(name), step)) = step {
            self.apply(open(Some(name), step));
        } else if let Some(version) = read(draft) {
            let is_open = |lesson: &OpenLesson| lesson.source.document == version.source.document;
            match step {
                // Its answers are kept.
                Some((_, step)) if self.lesson().is_some_and(is_open) => {
                    self.apply(Command::Lesson(LessonCommand::GoTo(step.saturating_sub(1))));
                }
                Some((_, step)) => {
                    self.go_to(version);
                    self.apply(open(None, step));
                }
                None => self.go_to(version),
            }
        }
    }

    /// Shows a draft after a reload, with nothing to undo.
    pub fn restore(&mut self, draft: &str) {
        self.open_draft(draft);
        self.resume_lesson();
        self.forget_history();
    }

    /// After a reload that opened a link: shows the draft if it holds the same scenario, because
    /// only the draft knows the original. The address knows the step of a lesson.
    pub fn resume(&mut self, draft: &str) {
        let same = |version: &Version| version.scenario == self.version().scenario;
        if read_step(draft).is_none() && read(draft).is_some_and(|version| same(&version)) {
            self.restore(draft);
        }
    }
}

/// The lesson's name, if it is in the gallery, and its step.
fn read_step(draft: &str) -> Option<(Option<String>, usize)> {
    let draft: Value = json::parse_any(draft).ok()?;
    let step = usize::try_from(draft.get("step")?.as_u64()?).ok()?;
    Some((draft.get("lesson")?.as_str().map(str::to_owned), step))
}

fn read(draft: &str) -> Option<Version> {
    let draft: Value = json::parse_any(draft).ok()?;
    let document = |key: &str| match draft.get(key)? {
        Value::Null => None,
        value => Document::from_value(value.clone()).ok(),
    };
    let word = |key: &str| draft.get(key).and_then(Value::as_str);
    let base = match word("of") {
        Some(name) => Version::gallery(name).ok()?,
        None => Version::of_document(document("base")?).ok()?,
    };
    let base = Version::of(base.source, word("variant").map(str::to_owned)).ok()?;
    Some(match document("scenario") {
        Some(edited) => Version { edited: true, scenario: Rc::new(edited.scenario), ..base },
        None => base,
    })
}
