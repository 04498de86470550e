//! What the page's address says: which scenario, and how to show it.

use crate::app::lesson::LessonPlace;
use leaseline::scenario;
use leaseline::setting::{Word, word_enums};
use leaseline::time::Instant;

word_enums! {
    /// The colors of the page.
    #[derive(Default)]
    pub enum Theme {
        /// As the system is set.
        #[default]
        Auto = "auto",
        /// Dark on light.
        Light = "light",
        /// Light on dark.
        Dark = "dark",
    }
}

word_enums! {
    /// How much of the page to show.
    #[derive(Default)]
    pub enum Ui {
        /// All of it.
        #[default]
        Full = "full",
        /// The timeline, the verdict, the switch and play: for a frame in course notes.
        Min = "min",
        /// The timeline alone.
        Bare = "none",
    }
}

/// How the page shows a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The colors.
    pub theme: Theme,
    /// How much of the page.
    pub ui: Ui,
    /// Whether the scenario can be edited.
    pub edit: bool,
}

/// What an address asks for. Values that are not understood are ignored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Address {
    /// The link behind `#`, if there is one. It takes precedence over the query.
    pub link: Option<String>,
    /// The gallery scenario's name.
    pub scenario: Option<String>,
    /// The variant's name.
    pub variant: Option<String>,
    /// The lesson's name, and the step from 1. It takes precedence over the scenario.
    pub lesson: Option<LessonPlace>,
    /// The step, from 1, if the link holds a lesson.
    pub step: Option<usize>,
    /// The playhead's first position.
    pub at: Option<Instant>,
    /// How the page shows it.
    pub settings: Settings,
}

impl Default for Settings {
    fn default() -> Self {
        Self { theme: Theme::Auto, ui: Ui::Full, edit: true }
    }
}

impl Settings {
    /// Whether the page is in a frame of somebody else's page. It then changes neither its address
    /// nor the browser's storage.
    pub fn embedded(self) -> bool {
        self.ui != Ui::Full
    }
}

impl Theme {
    /// The theme to which the button switches.
    pub const fn next(self) -> Self {
        match self {
            Self::Auto => Self::Light,
            Self::Light => Self::Dark,
            Self::Dark => Self::Auto,
        }
    }
}

impl Address {
    /// Whether it says what to show, and not only how.
    pub(crate) fn names_something(&self) -> bool {
        let names = [&self.link, &self.scenario, &self.variant];
        names.iter().any(|name| name.is_some()) || self.lesson.is_some() || self.at.is_some()
    }

    /// Reads a query, given a function that looks up its values.
    pub(crate) fn read(query: impl Fn(&str) -> Option<String>) -> Self {
        fn word<T: Word + Default>(text: Option<String>) -> T {
            text.and_then(|text| T::from_format_word(&text)).unwrap_or_default()
        }
        let step = query("step").and_then(|step| step.parse().ok());
        Self {
            link: None,
            scenario: query("scenario").filter(|name| !name.is_empty()),
            variant: query("variant").filter(|name| !name.is_empty()),
            lesson: query("lesson")
                .filter(|name| !name.is_empty())
                .map(|name| (name, step.unwrap_or(1))),
            step,
            at: query("t")
                .and_then(|text| scenario::parse_duration(&text).ok())
                .map(|after| Instant::ZERO + after),
            settings: Settings {
                theme: word(query("theme")),
                ui: word(query("ui")),
                edit: query("edit").as_deref() != Some("0"),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(query: &[(&str, &str)], expected: Address) {
        let get = |name: &str| {
            query.iter().find(|(each, _)| *each == name).map(|(_, value)| (*value).to_owned())
        };
        assert_eq!(Address::read(get), expected);
    }

    #[test]
    fn an_empty_query_is_the_whole_page() {
        check(&[], Address::default());
    }

    #[test]
    fn the_query_names_scenario_variant_instant_and_display() {
        check(
            &[
                ("scenario", "paused-holder"),
                ("variant", "fencing off"),
                ("t", "15.4s"),
                ("theme", "dark"),
                ("ui", "min"),
                ("edit", "0"),
            ],
            Address {
                link: None,
                scenario: Some("paused-holder".to_owned()),
                variant: Some("fencing off".to_owned()),
                lesson: None,
                step: None,
                at: Some(Instant::from_micros(15_400_000)),
                settings: Settings { theme: Theme::Dark, ui: Ui::Min, edit: false },
            },
        );
    }

    #[test]
    fn a_lesson_begins_at_the_step_that_is_named() {
        let lesson = |step| Some(("two-holders".to_owned(), step));
        let query = [("lesson", "two-holders"), ("step", "3")];
        check(&query, Address { lesson: lesson(3), step: Some(3), ..Address::default() });
        check(&query[..1], Address { lesson: lesson(1), ..Address::default() });
    }

    #[test]
    fn bad_values_fall_back_and_unknown_names_are_ignored() {
        check(
            &[("theme", "pink"), ("ui", "huge"), ("t", "soon"), ("edit", "maybe"), ("x", "y")],
            Address::default(),
        );
    }

    #[test]
    fn only_the_whole_page_keeps_a_draft() {
        let embedded = |ui| Settings { ui, ..Default::default() }.embedded();
        assert_eq!(
            (embedded(Ui::Full), embedded(Ui::Min), embedded(Ui::Bare)),
            (false, true, true)
        );
    }
}
