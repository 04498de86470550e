//! The four places of the page.

use leaseline_engine::sim::setting::keyword_enums;

keyword_enums! {
    /// A place of the page. Each has its own URL.
    #[derive(Default)]
    pub enum Place {
        /// The course.
        Learn = "learn",
        /// One run, edited on its timeline.
        #[default]
        Playground = "playground",
        /// The gallery and the incidents.
        Examples = "examples",
        /// The report on the playground's design.
        Check = "check",
    }
}

impl Place {
    /// Returns the value of the URL's `page` parameter. A lesson or a scenario needs none.
    pub(crate) const fn parameter(self) -> Option<&'static str> {
        match self {
            Self::Learn | Self::Playground => None,
            Self::Examples | Self::Check => Some(self.keyword()),
        }
    }
}
