//! The width of an exported figure, and the layout that fits that width.
//!
//! A figure is laid out for its width instead of being scaled to it. At the 96 pixels per inch
//! that SVG assumes, its smallest labels measure 8.25 pt. A slide is the exception: it always has
//! the same size, and the drawing is magnified to fill it.

use std::ops::RangeInclusive;
use std::rc::Rc;
use std::str::FromStr;

use leaseline_engine::Run;
use leaseline_engine::sim::time::Instant;

use crate::view::{
    Font, Layers, Layout, Px, Scene, SceneOptions, Slide, Widescreen, picture_range, slides,
};
use leaseline_engine::scenario::ViewMode;

const PIXELS_PER_INCH: f64 = 96.0;
const POINTS_PER_INCH: f64 = 72.0;
/// The units of length, each with its count per inch.
const UNITS: [(&str, f64); 4] = [("cm", 2.54), ("mm", 25.4), ("in", 1.0), ("pt", POINTS_PER_INCH)];
const PIXEL_RANGE: RangeInclusive<u32> = 240..=8000;
/// The size below which printed labels are hard to read, in points.
const MIN_LABEL_POINTS: f64 = 8.0;
/// The corresponding size on a slide.
const MIN_SLIDE_LABEL_POINTS: f64 = 10.0;

/// The width of a figure, parsed from a length such as `12cm`, a number of pixels, or `slide`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Width {
    pixels: u32,
    medium: Medium,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Medium {
    Screen,
    Paper,
    Slide,
}

/// The place of the drawing in a picture. A live figure that keeps to it moves nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Placement {
    /// The layout of the drawing.
    pub layout: Layout,
    /// The width of the picture, in the drawing's units.
    width: Px,
    /// The height of what is above the drawing.
    top: Px,
}

impl Placement {
    /// Returns the height of what is above the drawing, as a share of the picture's width.
    pub fn top_share(self) -> f64 {
        self.top.get() / self.width.get()
    }

    /// Returns whether the labels have at least 9 pixels when the picture is `pixels` wide.
    pub fn is_legible_at(self, pixels: u32) -> bool {
        Font::LABEL.size.get() * f64::from(pixels) / self.width.get() >= 9.0
    }
}

impl Width {
    /// The width of the page's timeline on a large screen.
    pub const SCREEN: Self = Self { pixels: 1034, medium: Medium::Screen };
    /// A whole 16:9 slide, of 1280 by 720 pixels.
    pub const SLIDE: Self = Self { pixels: Widescreen::WIDTH, medium: Medium::Slide };

    /// Lays out a whole run and its summary. The scene is wider than requested only if its lanes
    /// do not fit.
    pub fn lay_out(self, run: &Run, view: ViewMode) -> Scene {
        let options = SceneOptions { shows_summary: true, ..SceneOptions::default() };
        self.lay_out_at(run, run.plan.until(), Layers::of_picture(run, view), options)
    }

    /// Lays out a run as it stands at the instant `now`, in the frame of the whole run.
    pub fn lay_out_at(
        self,
        run: &Run,
        now: Instant,
        layers: Layers,
        options: SceneOptions<'_>,
    ) -> Scene {
        let Some(area) = self.slide_area(run, now, layers, options) else {
            return self.fit(run, now, layers, options);
        };
        let mut scene = lay_out_in(area, run, now, layers, options);
        area.apply(&mut scene);
        scene
    }

    /// Returns where the picture of a whole run has its drawing.
    pub(crate) fn placement(
        self,
        run: &Run,
        layers: Layers,
        options: SceneOptions<'_>,
    ) -> Placement {
        let end = run.plan.until();
        let area = self.slide_area(run, end, layers, options);
        let base = area.map_or(Layout::full(self.pixels), Widescreen::layout);
        let frame = self.lay_out_at(run, end, layers, options).frame;
        Placement {
            layout: picture_layout(base, run, layers),
            width: frame.size.x,
            top: frame.lanes.start,
        }
    }

    /// Returns the area that a run fills, if this is the width of a slide.
    fn slide_area(
        self,
        run: &Run,
        now: Instant,
        layers: Layers,
        options: SceneOptions<'_>,
    ) -> Option<Widescreen> {
        let measure = |area| lay_out_in(area, run, now, layers, options).frame.size;
        (self.medium == Medium::Slide).then(|| Widescreen::around(measure))
    }

    /// Lays out a captioned image for each event of a run's story, and a last one for the outcome.
    /// All have the same size, axis and lanes.
    pub fn slides(self, run: &Run, layers: Layers) -> Vec<Slide> {
        let options = SceneOptions::default();
        if self.medium != Medium::Slide {
            return slides(run, layers.tokens, |now| self.fit(run, now, layers, options));
        }

        let draw =
            |area| slides(run, layers.tokens, |now| lay_out_in(area, run, now, layers, options));
        // A story has at least the slide with the outcome.
        let area = Widescreen::around(|area| draw(area)[0].scene.frame.size);
        let mut story = draw(area);
        for slide in &mut story {
            area.apply(Rc::make_mut(&mut slide.scene));
        }
        story
    }

    /// Lays out a run for a screen or for paper.
    fn fit(self, run: &Run, now: Instant, layers: Layers, options: SceneOptions<'_>) -> Scene {
        let layout = picture_layout(Layout::full(self.pixels), run, layers);
        Scene::at(run, now, &layout, options)
    }

    /// Returns the size of the smallest labels, in points, when `scene` is shown at this width.
    pub fn label_points(self, scene: &Scene) -> f64 {
        let scale = f64::from(self.pixels) / scene.frame.size.x.get();
        Font::SMALL.size.get() * scale * POINTS_PER_INCH / PIXELS_PER_INCH
    }

    /// Returns a warning if `scene` is hard to read at this width.
    pub fn warning(self, scene: &Scene) -> Option<String> {
        let points = self.label_points(scene);
        // Round down to a tenth, so that the number is never shown as reaching the limit.
        let shown = (points * 10.0).floor() / 10.0;
        match self.medium {
            Medium::Slide => (points < MIN_SLIDE_LABEL_POINTS).then(|| {
                format!("The lanes are too tall for a slide. Its labels are only {shown:.1} pt.")
            }),
            Medium::Screen | Medium::Paper => (points < MIN_LABEL_POINTS).then(|| {
                format!(
                    "The lanes need a wider figure. Scaled to this width, its labels are only \
                     {shown:.1} pt."
                )
            }),
        }
    }
}

/// Lays out a run in the area of a slide.
fn lay_out_in(
    area: Widescreen,
    run: &Run,
    now: Instant,
    layers: Layers,
    options: SceneOptions<'_>,
) -> Scene {
    let layout = picture_layout(area.layout(), run, layers);
    Scene::at(run, now, &layout, SceneOptions { top_margin: area.top_margin, ..options })
}

/// Adapts a layout to the picture of a run. Its lanes are steady, like those of a live figure.
fn picture_layout(base: Layout, run: &Run, layers: Layers) -> Layout {
    Layout { steady: true, range: Some(picture_range(run)), layers, ..base }
}

impl FromStr for Width {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const SYNTAX_ERROR: &str =
            "must be a number with the unit cm, mm, in, pt or px, such as 12cm, or the word slide";

        let text = text.trim().to_ascii_lowercase().replace(',', ".");
        if text == "slide" {
            return Ok(Self::SLIDE);
        }

        let paper_unit = UNITS.iter().find(|(unit, _)| text.ends_with(unit));
        let (unit, per_inch) = paper_unit.copied().unwrap_or(("px", PIXELS_PER_INCH));
        let digits = text.strip_suffix(unit).unwrap_or(&text);
        // `str::parse` would add its float tables to the page, which already has serde_json's.
        let number: f64 = serde_json::from_str(digits.trim_end().trim_end_matches('.'))
            .map_err(|_| SYNTAX_ERROR)?;

        // Round down, so that the figure never extends into the margin.
        let pixels = (number * PIXELS_PER_INCH / per_inch) as u32;
        if !PIXEL_RANGE.contains(&pixels) {
            return Err("must be from 240 to 8000 pixels, or from 6.4cm to 211cm");
        }
        let medium = if paper_unit.is_some() { Medium::Paper } else { Medium::Screen };
        Ok(Self { pixels, medium })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::tests::{
        gallery_run, gallery_runs, paused_holder, stress_runs, unfenced_paused_holder,
    };
    use crate::view::{Point, px};

    #[test]
    fn lengths_are_converted_to_pixels() {
        for text in ["480", "480px", "5in", "360pt", "127.1mm", " 12,71 CM ", "5. in"] {
            assert_eq!(text.parse::<Width>().unwrap().pixels, 480, "{text}");
        }
        for text in ["", "cm", "12", "12em", "-12cm", "NaNcm", "inf", "6.3cm", "212cm"] {
            assert!(text.parse::<Width>().is_err(), "{text}");
        }
    }

    #[test]
    fn the_gallery_is_readable_at_text_width() {
        for (name, run) in gallery_runs() {
            for (text, width_points) in [("12cm", 340.0), ("16cm", 453.0)] {
                for view in [ViewMode::Simple, ViewMode::Detailed] {
                    let scene = text.parse::<Width>().unwrap().lay_out(&run, view);
                    let size = scene.frame.size;
                    let font = scene.labels().map(|label| label.tone.font().size).min().unwrap();
                    let case = format!("{name}, {view:?}, {text}: {size:?}");
                    assert!(font.get() * width_points / size.x.get() >= MIN_LABEL_POINTS, "{case}");
                    assert!(
                        size.y <= px((width_points * 2.1) as i32),
                        "too tall for a page: {case}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_slide_is_16_to_9_and_the_drawing_fills_it() {
        let names = ["paused-holder", "jepsen-etcd", "leader-paused", "billing-twice"];
        let runs = names.map(|name| (name.to_owned(), gallery_run(name)));
        for (name, run) in runs.into_iter().chain(stress_runs().into_iter().take(1)) {
            for (view, shows_summary) in
                [(ViewMode::Simple, true), (ViewMode::Simple, false), (ViewMode::Detailed, true)]
            {
                let options = SceneOptions { shows_summary, ..SceneOptions::default() };
                let scene = Width::SLIDE.lay_out_at(
                    &run,
                    run.plan.until(),
                    Layers::of_picture(&run, view),
                    options,
                );
                let frame = scene.frame;
                let case = format!("{name}, {view:?}: {frame:?}");
                assert_eq!(frame.pixel_size(), Point::new(px(1280), px(720)), "{case}");
                assert_eq!(frame.size.x.tenths() * 9, frame.size.y.tenths() * 16, "{case}");

                let areas: Vec<_> = scene.labels().map(|label| label.area()).collect();
                assert!(areas.iter().all(|area| frame.bounds().covers(*area)), "{case}");
                let top = areas.iter().map(|area| area.y).min().unwrap();
                let bottom = areas.iter().map(|area| area.bottom()).max().unwrap();
                assert!((bottom - top).get() > 0.8 * frame.size.y.get(), "{case}");
                assert!(frame.scale.end().get() > 0.85 * frame.size.x.get(), "{case}");
            }
        }
    }

    #[test]
    fn only_a_fenced_figure_shows_tokens() {
        for is_fenced in [true, false] {
            let run = if is_fenced { paused_holder() } else { unfenced_paused_holder() };
            for width in [Width::SCREEN, Width::SLIDE] {
                for view in [ViewMode::Simple, ViewMode::Detailed] {
                    let scene = width.lay_out(&run, view);
                    let has_token = scene.labels().any(|label| label.text.contains("33"));
                    assert_eq!(has_token, is_fenced, "{width:?}, {view:?}");
                }
            }
            let story = Width::SCREEN.slides(&run, Layers::of_picture(&run, ViewMode::Simple));
            assert_eq!(story.iter().any(|slide| slide.caption.contains("33")), is_fenced);
        }
    }

    #[test]
    fn a_figure_that_does_not_fit_gets_a_warning() {
        let run = gallery_run("leader-paused");
        let width = "6.5cm".parse::<Width>().unwrap();
        assert_eq!(width.warning(&width.lay_out(&run, ViewMode::Simple)), None);
        assert!(width.warning(&Scene::new(&run, &Layout::full(600))).is_some());
    }
}
