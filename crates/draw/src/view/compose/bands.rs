//! The bands around a picture's drawing: its title above, and its headline below.
//!
//! A live figure has its header and its footer in the same places.

use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::typeset;
use leaseline_engine::{Run, Verdict};

use crate::view::compose::summary::{self, Summary};
use crate::view::geometry::labels::{Label, Tone};
use crate::view::geometry::px::{Point, Px, px};
use crate::view::geometry::shape::{Depth, Figure, Shape};
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::scene::Scene;

const LINE_HEIGHT: Px = px(18);
/// The space above and below a band's lines, together.
const PADDING: Px = px(18);
/// The height of the footer, which has room for the live figure's three lines and buttons.
const MIN_FOOTER_HEIGHT: Px = px(56);

/// The title of a picture.
pub(super) struct Title {
    lines: Vec<String>,
}

impl Title {
    const MAX_LINES: usize = 3;

    /// Wraps `text` for a picture that is `width` wide.
    pub(super) fn new(text: &str, width: Px) -> Self {
        let mut lines = Font::NAME.wrap(&typeset(text), width - size::WORD);
        if lines.len() > Self::MAX_LINES {
            // The last line takes the rest, and is cut with an ellipsis when it is drawn.
            let rest = lines.split_off(Self::MAX_LINES - 1);
            lines.push(rest.join(" "));
        }
        Self { lines }
    }

    pub(super) fn height(&self) -> Px {
        if self.lines.is_empty() { Px::ZERO } else { band_height(self.lines.len()) }
    }

    /// Draws the title right above a scene's lanes.
    pub(super) fn draw(&self, scene: &mut Scene) {
        if self.lines.is_empty() {
            return;
        }
        let bottom = scene.frame.lanes.start;
        let lines = self.lines.iter().zip(baselines(bottom - self.height()));
        let labels =
            lines.map(|(text, baseline)| line(scene, text, Tone::Name, baseline)).collect();
        add_band(scene, labels, bottom, "picture-title");
    }
}

/// Extends a scene downward, and writes the run's headline there.
pub(super) fn append_headline(scene: &mut Scene, run: &Run) {
    let headline = &run.report.headline;
    let wrap = |text: &str, tone: Tone| {
        let lines = tone.font().wrap(&typeset(text), scene.frame.size.x - size::WORD);
        lines.into_iter().map(move |line| (line, tone))
    };
    let reason = headline.reason.as_deref().unwrap_or_default();
    let lines = wrap(&headline.outcome, Tone::Name).chain(wrap(reason, Tone::Plain));

    let is_harm = run.report.verdict == Verdict::Harmful;
    let lines: Vec<_> = lines.zip(baselines(scene.frame.size.y)).collect();
    let labels = lines.iter().map(|((text, tone), baseline)| {
        let class = if is_harm && *tone == Tone::Name { "t-bad" } else { "" };
        line(scene, text, *tone, *baseline).with_class(class)
    });
    append_footer(scene, labels.collect(), lines.len());
}

/// Extends a scene downward, and writes the state of the data at `now` there.
pub(super) fn append_data(scene: &mut Scene, run: &Run, now: Instant) {
    let summaries = Summary::all(run, Some(now));
    let lines = summaries.iter().zip(baselines(scene.frame.size.y));
    let labels = lines.flat_map(|(it, baseline)| summary::labels(it, &scene.frame, baseline));
    append_footer(scene, labels.collect(), summaries.len());
}

fn append_footer(scene: &mut Scene, labels: Vec<Label>, line_count: usize) {
    add_band(scene, labels, scene.frame.size.y, "picture-footer");
    scene.frame.size.y += band_height(line_count).max(MIN_FOOTER_HEIGHT);
}

/// Adds the labels of a band, and the line at `edge` that separates it from the drawing.
fn add_band(scene: &mut Scene, labels: Vec<Label>, edge: Px, test_id: &'static str) {
    let ends = (Point::new(Px::ZERO, edge), Point::new(scene.frame.size.x, edge));
    let mut shapes = vec![Shape::lines([ends], "sep")];
    shapes.extend(labels.into_iter().map(Shape::Text));
    scene.background.push(Depth::Text, Figure::new(shapes).test_id(test_id).into());
}

fn line(scene: &Scene, text: &str, tone: Tone, baseline: Px) -> Label {
    let at = Point::new(scene.frame.margin(), baseline);
    Label::truncated(text, at, tone, scene.frame.size.x - at.x - size::GAP_S)
}

fn band_height(line_count: usize) -> Px {
    LINE_HEIGHT * line_count as i32 + PADDING
}

/// Returns the baselines of a band that starts at `top`.
fn baselines(top: Px) -> impl Iterator<Item = Px> {
    (1..).map(move |line| top + size::GAP_S + LINE_HEIGHT * line)
}
