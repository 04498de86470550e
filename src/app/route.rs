//! The scenario and display options in the page's URL.

use crate::app::lesson::LessonPosition;
use crate::app::place::Place;
use leaseline_engine::scenario;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::setting::{Keyword, keyword_enums};
use leaseline_engine::sim::time::Instant;

keyword_enums! {
    /// The color theme.
    #[derive(Default)]
    pub enum Theme {
        /// The operating system's preference.
        #[default]
        Auto = "auto",
        /// Dark on light.
        Light = "light",
        /// Light on dark.
        Dark = "dark",
    }
}

keyword_enums! {
    /// The amount of user interface around the timeline.
    #[derive(Default)]
    pub enum Ui {
        /// The whole page.
        #[default]
        Full = "full",
        /// The timeline, verdict, cure's switch and play button, for embedding.
        Minimal = "min",
        /// The timeline alone.
        Bare = "none",
    }
}

/// The URL parameter that keeps students out of the playground.
pub(crate) const NO_PLAYGROUND_QUERY: &str = "workbench=0";

/// The display options.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The color theme.
    pub theme: Theme,
    /// The amount of user interface.
    pub ui: Ui,
    /// Whether the scenario can be edited.
    pub edit: bool,
    /// Whether a lesson can be left for the playground, which gives away its answers. In a URL,
    /// `workbench=0` turns this off.
    pub playground: bool,
    /// The view of the timeline. Lesson steps choose their own view.
    pub view: ViewMode,
    /// Whether an embedded timeline has the strip of outcomes. The playground always has it.
    pub strip: bool,
    /// Whether an embedded timeline has tokens even if nothing checks them, like the playground.
    pub tokens: bool,
    /// Whether the code panel is open at first.
    pub code: bool,
}

/// The controls of an embedded figure whose author has listed them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct FigureControls {
    /// Whether the figure has the switch between the views.
    pub view: bool,
    /// Whether it has the switch for the design's cure, whichever that is.
    pub fencing: bool,
    /// The JSON Pointers of the values that have a handle.
    pub handles: Vec<String>,
}

impl FigureControls {
    /// Parses a list such as `fencing /service/ttl`. Unknown words are ignored.
    fn parse(list: &str) -> Self {
        let words = || list.split([' ', ',']);
        Self {
            view: words().any(|word| word == "view"),
            fencing: words().any(|word| word == "fencing"),
            handles: words().filter(|word| word.starts_with('/')).map(str::to_owned).collect(),
        }
    }
}

/// A parsed URL. Invalid values are ignored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Route {
    /// The encoded scenario in the fragment. It takes precedence over the query.
    pub link: Option<String>,
    /// The JSON of the document that a single HTML file was saved with.
    pub document: Option<String>,
    /// The place, unless it follows from the rest.
    pub place: Option<Place>,
    /// The gallery scenario's name.
    pub scenario: Option<String>,
    /// The variant's name.
    pub variant: Option<String>,
    /// The gallery lesson and step. It takes precedence over the scenario.
    pub lesson: Option<LessonPosition>,
    /// The one-based step number, if the link contains a lesson.
    pub step: Option<usize>,
    /// The playhead's initial position.
    pub at: Option<Instant>,
    /// The only controls of an embedded figure. `None` offers all of them.
    pub controls: Option<FigureControls>,
    /// The display options.
    pub settings: Settings,
    /// A parameter that says what to open and could not be read, such as `page=chek`.
    pub ignored: Option<String>,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            theme: Theme::Auto,
            ui: Ui::Full,
            edit: true,
            playground: true,
            view: ViewMode::Simple,
            strip: false,
            tokens: false,
            code: false,
        }
    }
}

impl Settings {
    /// Returns the value of the `view` parameter, or `None` for the default view.
    pub(crate) fn view_parameter(self) -> Option<&'static str> {
        (self.view != Self::default().view).then_some(self.view.keyword())
    }

    /// Returns the query parameters that carry over to a link to the full page.
    pub(crate) fn shared_query(self) -> Vec<String> {
        Vec::from_iter(self.view_parameter().map(|view| format!("view={view}")))
    }

    /// Returns `true` for the layouts meant for embedding. An embedded page changes neither its URL
    /// nor the browser's storage.
    pub fn is_embedded(self) -> bool {
        self.ui != Ui::Full
    }
}

impl Theme {
    /// Returns the next theme in the theme button's cycle.
    pub const fn next(self) -> Self {
        match self {
            Self::Auto => Self::Light,
            Self::Light => Self::Dark,
            Self::Dark => Self::Auto,
        }
    }
}

impl Route {
    /// Returns `true` if the URL specifies more than display options.
    pub(crate) fn has_target(&self) -> bool {
        self.names_document()
            || self.lesson.is_some()
            || self.at.is_some()
            || self.place.is_some()
            || self.ignored.is_some()
    }

    /// Returns `true` if the URL names the playground or the examples, but no scenario.
    pub(crate) fn needs_document(&self) -> bool {
        matches!(self.place, Some(Place::Playground | Place::Examples)) && !self.names_document()
    }

    /// Returns `true` if the URL specifies a scenario.
    pub(crate) fn names_document(&self) -> bool {
        [&self.link, &self.document, &self.scenario, &self.variant]
            .iter()
            .any(|name| name.is_some())
    }

    /// Combines the URL of a single HTML file with the route that the file was saved with.
    ///
    /// The URL can name another target, unless the file is limited to one lesson.
    pub(crate) fn in_file(self, saved: Self) -> Self {
        let playground = saved.settings.playground && self.settings.playground;
        let settings = Settings { playground, ..self.settings };

        // The playhead and the step always come from the URL, and do not count as a target here.
        let Self { at, step, .. } = self;
        let url = Self { at: None, ..self };
        let is_limited_to_lesson = !saved.settings.playground;
        let target = if url.has_target() && !is_limited_to_lesson { url } else { saved };
        Self { at, step, settings, ..target }
    }

    /// Parses a query string, given a function that looks up its parameters.
    pub(crate) fn from_query(query: impl Fn(&str) -> Option<String>) -> Self {
        fn parse_keyword<T: Keyword + Default>(text: Option<String>) -> T {
            text.and_then(|text| T::from_keyword(&text)).unwrap_or_default()
        }
        // A link at the end of a sentence often takes the punctuation along. Only a variant's name
        // can end like that.
        let variant = query("variant");
        let query =
            |name: &str| query(name).map(|value| scenario::link::trimmed(&value).to_owned());

        let step = query("step").and_then(|step| step.parse().ok());
        let place = query("page").and_then(|text| Place::from_keyword(&text));
        let unread = |name: &str, is_read: bool| {
            query(name).filter(|_| !is_read).map(|value| format!("{name}={value}"))
        };
        Self {
            ignored: unread("page", place.is_some()).or_else(|| unread("step", step.is_some())),
            link: None,
            document: None,
            place,
            scenario: query("scenario").filter(|name| !name.is_empty()),
            variant: variant.filter(|name| !name.is_empty()),
            lesson: query("lesson")
                .filter(|name| !name.is_empty())
                .map(|name| LessonPosition { name, step: step.unwrap_or(1) }),
            step,
            at: query("t")
                .and_then(|text| scenario::parse_duration(&text).ok())
                .map(|after| Instant::ZERO + after),
            controls: query("controls").as_deref().map(FigureControls::parse),
            settings: Settings {
                theme: parse_keyword(query("theme")),
                ui: parse_keyword(query("ui")),
                edit: query("edit").as_deref() != Some("0"),
                playground: query("workbench").as_deref() != Some("0"),
                view: query("view")
                    .and_then(|text| ViewMode::from_keyword(&text))
                    .unwrap_or(Settings::default().view),
                strip: query("strip").as_deref() == Some("1"),
                tokens: query("tokens").as_deref() == Some("1"),
                code: query("code").as_deref() == Some("1"),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(query: &[(&str, &str)], expected: Route) {
        let get = |name: &str| {
            query.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned())
        };
        assert_eq!(Route::from_query(get), expected);
    }

    #[test]
    fn a_damaged_parameter_is_repaired_or_reported() {
        check(&[("page", "check).")], Route { place: Some(Place::Check), ..Route::default() });
        check(&[("step", "2.")], Route { step: Some(2), ..Route::default() });
        check(
            &[("page", "chek")],
            Route { ignored: Some("page=chek".to_owned()), ..Route::default() },
        );
    }

    #[test]
    fn a_fragment_survives_escaping_and_tracking() {
        let link = crate::app::state::page("two-deposits").document.version().link().unwrap();
        let escaped = link.replace('-', "%2D").replace('.', "%2E");
        for damaged in [format!("{link}?utm_source=x"), format!("{link}&fbclid=x"), escaped + "%22"]
        {
            assert_eq!(scenario::link::decode(&damaged), scenario::link::decode(&link));
        }
    }

    #[test]
    fn empty_query_yields_the_defaults() {
        check(&[], Route::default());
    }

    #[test]
    fn parses_scenario_variant_time_and_settings() {
        check(
            &[
                ("scenario", "paused-holder"),
                ("variant", "fencing off"),
                ("t", "15.4s"),
                ("theme", "dark"),
                ("ui", "min"),
                ("edit", "0"),
                ("view", "simple"),
                ("strip", "1"),
                ("controls", "fencing /service/ttl"),
            ],
            Route {
                ignored: None,
                link: None,
                document: None,
                place: None,
                scenario: Some("paused-holder".to_owned()),
                variant: Some("fencing off".to_owned()),
                lesson: None,
                step: None,
                at: Some(Instant::from_micros(15_400_000)),
                controls: Some(FigureControls {
                    view: false,
                    fencing: true,
                    handles: vec!["/service/ttl".to_owned()],
                }),
                settings: Settings {
                    tokens: false,
                    code: false,
                    theme: Theme::Dark,
                    ui: Ui::Minimal,
                    edit: false,
                    playground: true,
                    view: ViewMode::Simple,
                    strip: true,
                },
            },
        );
    }

    #[test]
    fn lesson_starts_at_the_given_step() {
        let lesson = |step| Some(LessonPosition { name: "two-holders".to_owned(), step });
        let query = [("lesson", "two-holders"), ("step", "3")];
        check(&query, Route { lesson: lesson(3), step: Some(3), ..Route::default() });
        check(&query[..1], Route { lesson: lesson(1), ..Route::default() });
    }

    #[test]
    fn bad_values_fall_back_and_unknown_names_are_ignored() {
        check(
            &[("theme", "pink"), ("ui", "huge"), ("t", "soon"), ("edit", "maybe"), ("x", "y")],
            Route::default(),
        );
    }

    #[test]
    fn every_ui_except_full_is_embedded() {
        let is_embedded = |ui| Settings { ui, ..Default::default() }.is_embedded();
        assert!(!is_embedded(Ui::Full));
        assert!(is_embedded(Ui::Minimal));
        assert!(is_embedded(Ui::Bare));
    }
}
