//! The options of a figure, which travel with its scenario.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::scenario::ViewMode;
use crate::sim::setting::keyword_enums;
use crate::sim::time::Instant;

/// The appearance of a figure, as a picture and once it is live.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FigureOptions {
    /// The picture's width, such as "760px", "12cm" or "slide". The default is "1034px".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub width: Option<String>,
    /// The picture's colors. The default is "light". A live figure follows its page.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub theme: Option<PictureTheme>,
    /// Whether the picture has the title above it and the headline below. The default is true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heading: Option<bool>,
    /// With "detailed", the lock's messages are drawn too. The default is "simple".
    #[serde(skip_serializing_if = "Option::is_none")]
    pub view: Option<ViewMode>,
    /// Whether to add the strip of outcomes. The default is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub strip: Option<bool>,
    /// Whether to draw tokens even if nothing checks them. The default is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tokens: Option<bool>,
    /// The position of the playhead. Later events are hidden.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at: Option<Instant>,
    /// Whether the live figure is the timeline alone. The default is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bare: Option<bool>,
    /// Whether readers can edit the live figure. The default is true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub edit: Option<bool>,
    /// Whether the live figure shows the code. The default is false.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code: Option<bool>,
    /// The only controls of the live figure: "view", "fencing", and a JSON Pointer for each handle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub controls: Option<Vec<String>>,
}

keyword_enums! {
    /// The color scheme of a picture.
    #[derive(Default)]
    pub enum PictureTheme {
        /// The page's light colors.
        #[default]
        Light = "light",
        /// The page's dark colors.
        Dark = "dark",
        /// Light or dark, following the viewer's system setting.
        Auto = "auto",
        /// Black and white.
        Print = "print",
    }
}

impl FigureOptions {
    /// Unsets each switch and keyword that has its default value, so that equal choices print alike.
    pub fn without_defaults(self) -> Self {
        Self {
            theme: self.theme.filter(|theme| *theme != PictureTheme::default()),
            heading: self.heading.filter(|is_on| !is_on),
            view: self.view.filter(|view| *view != ViewMode::Simple),
            strip: self.strip.filter(|is_on| *is_on),
            tokens: self.tokens.filter(|is_on| *is_on),
            bare: self.bare.filter(|is_on| *is_on),
            edit: self.edit.filter(|is_on| !is_on),
            code: self.code.filter(|is_on| *is_on),
            ..self
        }
    }
}
