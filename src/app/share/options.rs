//! The choices in the Share dialog.

use crate::app::route::{Settings, Theme, Ui};
use crate::app::share::snippet::Method;
use leaseline_engine::scenario::{FigureOptions, PictureTheme};
use leaseline_engine::sim::setting::keyword_enums;
use serde::{Deserialize, Serialize};

keyword_enums! {
    /// A tab of the Share dialog.
    #[derive(Default)]
    pub enum ShareTab {
        /// A link.
        #[default]
        Link = "link",
        /// A live figure, an element or an iframe.
        Notes = "notes",
        /// Images.
        Slides = "slides",
        /// A single HTML file.
        Offline = "offline",
    }

    /// What is shared.
    pub enum Contents {
        /// The current lesson or exercise.
        Lesson = "lesson",
        /// The scenario on display.
        Scenario = "scenario",
        /// All lessons and the playground.
        Course = "course",
    }

    /// The file format of an image.
    #[derive(Default)]
    pub enum ImageFormat {
        /// Pixels.
        #[default]
        Png = "png",
        /// A figure, which carries its scenario.
        Svg = "svg",
    }
}

/// The choices in the Share dialog. Where one is `None`, it follows from what is on display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ShareOptions {
    pub tab: ShareTab,
    pub contents: Option<Contents>,
    /// The index of the step at which a lesson starts.
    pub step: Option<usize>,
    /// Whether a lesson keeps the answers to its tasks.
    pub answers: Option<bool>,
    pub method: Method,
    pub figure: FigureChoices,
    pub format: ImageFormat,
    /// Whether to save one image for each event.
    pub is_story: bool,
}

impl ShareOptions {
    /// Forgets the choices that were about one lesson, so that the next exercise is not handed out
    /// with its answers or without its task.
    pub(crate) fn forget_lesson(&mut self) {
        self.contents = None;
        self.step = None;
        self.answers = None;
    }
}

/// The options of a figure that the dialog offers. The browser remembers them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct FigureChoices {
    /// The width as it was typed, such as `12cm`.
    pub width: String,
    pub theme: PictureTheme,
    pub heading: bool,
    pub strip: bool,
    pub edit: bool,
}

impl FigureChoices {
    /// The width of a typical column of text.
    pub(crate) const NOTES_WIDTH: &str = "760px";

    /// Returns the choices that reproduce a figure's file.
    pub(crate) fn of(options: &FigureOptions) -> Self {
        Self {
            width: options.width.clone().unwrap_or_else(|| "1034px".to_owned()),
            theme: options.theme.unwrap_or_default(),
            heading: options.heading != Some(false),
            strip: options.strip == Some(true),
            edit: options.edit != Some(false),
        }
    }

    /// Changes a figure's `options` to these choices, and keeps those that the dialog lacks.
    pub(crate) fn apply(&self, options: FigureOptions) -> FigureOptions {
        // The live figure has what the picture has, unless its file says otherwise.
        let is_heading_new = self.heading != Self::of(&options).heading;
        FigureOptions {
            width: Some(self.width.clone()),
            theme: Some(self.theme),
            heading: Some(self.heading),
            bare: if is_heading_new { Some(!self.heading) } else { options.bare },
            strip: Some(self.strip),
            edit: Some(self.edit),
            tokens: Some(true),
            ..options
        }
    }

    /// Returns the settings of a frame that looks like the figure.
    pub(crate) fn frame_settings(&self) -> Settings {
        Settings {
            ui: if self.heading { Ui::Minimal } else { Ui::Bare },
            theme: match self.theme {
                PictureTheme::Light | PictureTheme::Print => Theme::Light,
                PictureTheme::Dark => Theme::Dark,
                PictureTheme::Auto => Theme::Auto,
            },
            strip: self.strip,
            edit: self.edit,
            tokens: true,
            ..Settings::default()
        }
    }
}

impl Default for FigureChoices {
    fn default() -> Self {
        Self { width: Self::NOTES_WIDTH.to_owned(), ..Self::of(&FigureOptions::default()) }
    }
}
