//! Figure files: SVG pictures that carry their own source.
//!
//! The source is a scenario file with a `figure` key, inside `<metadata id="leaseline">`. That
//! element's `data-hash` identifies the source from which the picture was drawn. `www/embed.js` reads
//! the same element to make a figure live.

mod read;

use std::rc::Rc;

use leaseline_engine::scenario::json::{MAX_FILE_BYTES, pretty_print};
use leaseline_engine::scenario::{FigureOptions, ViewMode, link, print};
use leaseline_engine::{Document, Errors, Run, Scenario};
use serde_json::{Value, json};

use crate::pictures::{Picture, stable_hash};
use crate::view::{Layers, SceneOptions, Strip};
use crate::{Placement, Width};

pub use read::{FigureSource, is_only_a_picture, is_svg};

/// The end of a figure's file name, by which `www/embed.js` recognizes it.
pub const EXTENSION: &str = ".leaseline.svg";

/// The reason that a figure cannot be drawn. It displays as a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FigureError {
    /// The width is invalid. Contains the error of [`FigureFile::width`].
    #[error("The width {0}.")]
    Width(&'static str),
    /// The file could not be opened again.
    #[error("This scenario is too large for a figure, whose source must fit into 256 KiB.")]
    TooLarge,
}

/// Everything that determines the bytes of a figure file.
#[derive(Clone, Debug, PartialEq)]
pub struct FigureFile {
    /// The options of the picture and of the live figure.
    pub options: FigureOptions,
    scenario: Scenario,
    /// The scenario file, whose `figure` key `options` overrides.
    file: Value,
}

impl FigureFile {
    /// Creates the figure of a document's base scenario, with the document's options.
    ///
    /// A document that is already a figure's source stays as its author wrote it. Of any other, only
    /// the scenario is kept, because a lesson and its variants can hold an exercise's solution.
    pub fn new(document: &Document) -> Self {
        let is_source = document.figure.is_some() && document.lesson.is_none();
        Self {
            options: document.figure.clone().unwrap_or_default(),
            scenario: document.scenario.clone(),
            file: if is_source { document.value.clone() } else { print(&document.scenario) },
        }
    }

    /// Creates the figure of a variant. The title and the summary that it inherits describe another
    /// run, so the title gains the variant's name, and the summary is left out.
    ///
    /// # Errors
    ///
    /// Fails if no variant is called `name`.
    pub fn of_variant(document: &Document, name: &str) -> Result<Self, Errors> {
        let base = &document.scenario;
        let mut scenario = document.variant(name)?.scenario;
        if scenario.title == base.title && !base.title.is_empty() {
            scenario.title = format!("{} ({name})", base.title);
        }
        if scenario.summary == base.summary {
            scenario.summary.clear();
        }
        let options = document.figure.clone().unwrap_or_default();
        Ok(Self { options, file: print(&scenario), scenario })
    }

    /// Returns the scenario that the figure shows.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the title, which may be empty.
    pub fn title(&self) -> &str {
        &self.scenario.title
    }

    /// Returns the picture's width.
    ///
    /// # Errors
    ///
    /// Says which widths are allowed, if the option is not one of them.
    pub fn width(&self) -> Result<Width, &'static str> {
        self.options.width.as_deref().map_or(Ok(Width::SCREEN), str::parse)
    }

    /// Lays out `run`, the scenario's explained run, as a picture that carries its source.
    ///
    /// # Errors
    ///
    /// Fails if the width is invalid or the source is too large.
    pub fn picture(&self, run: &Run) -> Result<Picture, FigureError> {
        let width = self.width().map_err(FigureError::Width)?;
        let metadata = self.metadata();
        if metadata.len() > MAX_FILE_BYTES {
            return Err(FigureError::TooLarge);
        }

        let strip = self.has_strip(run).then(|| Strip::of_main_handle(&self.scenario, run));
        let heading = self.heading();
        let options = self.scene_options(&heading, strip.as_ref());
        let end = run.plan.until();
        let playhead = self.options.at.map(|at| at.min(end));
        let scene = width.lay_out_at(run, playhead.unwrap_or(end), self.layers(run), options);
        Ok(Picture {
            playhead,
            theme: self.options.theme.unwrap_or_default(),
            metadata,
            ..Picture::new(Rc::new(scene), self.title(), run.description())
        })
    }

    /// Returns where the picture of `run` has its drawing, or `None` if its width is invalid.
    pub fn placement(&self, run: &Run) -> Option<Placement> {
        // An empty strip takes as much room, and needs no sweep.
        let strip = self.has_strip(run).then(|| Strip::empty(&self.scenario));
        Some(self.width().ok()?.placement(
            run,
            self.layers(run),
            self.scene_options(&self.heading(), strip.as_ref()),
        ))
    }

    /// Returns why the figure would stay a picture in notes, if it would.
    pub fn why_not_live(&self) -> Option<String> {
        // `www/embed.js` hands the source to the page in a link.
        let document = Document::from_value(self.source()).ok()?;
        link::encode_lesson(&document).err()?;
        Some(format!(
            "this figure cannot come alive, because its source does not fit into a link of {} \
             characters",
            link::MAX_LINK_LEN
        ))
    }

    /// Lays out a picture for each event of `run`, and one for its outcome. Each has its caption as
    /// its description, and no source.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::width`].
    pub fn story(&self, run: &Run) -> Result<Vec<Picture>, &'static str> {
        let slides = self.width()?.slides(run, self.layers(run));
        let pictures = slides.into_iter().map(|slide| Picture {
            playhead: slide.playhead,
            theme: self.options.theme.unwrap_or_default(),
            ..Picture::new(slide.scene, self.title(), slide.caption)
        });
        Ok(pictures.collect())
    }

    fn has_strip(&self, run: &Run) -> bool {
        self.options.strip == Some(true) && !run.report.history.pauses.is_empty()
    }

    /// Returns the title. A slide has no switch to show that its cure is on, so its heading says so.
    fn heading(&self) -> String {
        let title = self.title();
        let is_slide = self.options.width.as_deref() == Some("slide");
        // The title of a variant already ends in its name.
        match self.scenario.active_cure().filter(|_| is_slide && !title.ends_with(')')) {
            Some(cure) if title.is_empty() => format!("With {}", cure.noun()),
            Some(cure) => format!("{title} (with {})", cure.noun()),
            None => title.to_owned(),
        }
    }

    fn scene_options<'a>(&self, heading: &'a str, strip: Option<&'a Strip>) -> SceneOptions<'a> {
        let has_heading = self.options.heading.unwrap_or(true);
        SceneOptions {
            title: if has_heading { heading } else { "" },
            shows_summary: has_heading,
            strip,
            ..SceneOptions::default()
        }
    }

    fn layers(&self, run: &Run) -> Layers {
        let mut layers = Layers::of_picture(run, self.options.view.unwrap_or(ViewMode::Simple));
        layers.tokens |= self.options.tokens == Some(true);
        layers
    }

    fn source(&self) -> Value {
        let mut source = self.file.clone();
        source["figure"] = json!(self.options.clone().without_defaults());
        source
    }

    /// Returns a hash of the source that ignores its formatting and the order of its keys.
    fn hash(&self) -> String {
        let mut source = self.source();
        source.sort_all_objects();
        format!("{:08x}", stable_hash(&source.to_string()))
    }

    /// Returns the `<metadata>` element, on lines of its own.
    fn metadata(&self) -> String {
        let indent = 0;
        let column = 0;
        let mut json = pretty_print(&self.source(), indent, column);
        // Indentation must not push a large scenario over the size limit.
        if json.len() > MAX_FILE_BYTES / 2 {
            json = self.source().to_string();
        }
        // XML reserves or forbids these characters. JSON has them only in strings, so with JSON's
        // escapes, the text means the same in an editor and to an XML parser.
        for character in ['<', '>', '&', '\u{fffe}', '\u{ffff}'] {
            json = json.replace(character, &format!("\\u{:04x}", u32::from(character)));
        }
        let hash = self.hash();
        format!("\n<metadata id=\"leaseline\" data-hash=\"{hash}\">\n{json}\n</metadata>\n")
    }
}
