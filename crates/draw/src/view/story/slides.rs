//! A run's story as a series of still images that line up.
//!
//! There is one slide for each *beat*, which is an event that the [`Story`] gives a caption.

use std::rc::Rc;

use leaseline_engine::Run;
use leaseline_engine::sim::time::Instant;

use crate::view::compose::summary::{self, Summary};
use crate::view::geometry::labels::{Label, Tone};
use crate::view::geometry::px::{Point, Px, px};
use crate::view::geometry::shape::{Depth, Shape};
use crate::view::geometry::size;
use crate::view::scene::Scene;
use crate::view::story::Story;

/// The distance between the baselines of a caption.
const LINE_HEIGHT: Px = px(22);

/// One image of a story.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slide {
    /// The drawing, with the caption below it.
    pub scene: Rc<Scene>,
    /// The time of the event, or `None` for the last slide, which shows the outcome.
    pub playhead: Option<Instant>,
    /// The text of the caption.
    pub caption: String,
}

/// A slide whose text has been wrapped but not drawn.
struct Draft {
    scene: Scene,
    playhead: Option<Instant>,
    caption: String,
    lines: Vec<String>,
    summaries: Vec<Summary>,
}

/// Returns a slide for each beat and one for the outcome, all of the same size. `lay_out` draws the
/// run at an instant. It must leave out the summary, whose height changes during a run.
pub(crate) fn slides(
    run: &Run,
    mentions_tokens: bool,
    lay_out: impl Fn(Instant) -> Scene,
) -> Vec<Slide> {
    let complete = lay_out(run.plan.until());
    let range = complete.frame.scale.range();
    let story =
        if mentions_tokens { Story::new(run, range) } else { Story::without_tokens(run, range) };

    let beats = story.beats().iter();
    let mut drafts: Vec<_> = beats
        .map(|beat| Draft::new(run, lay_out(beat.stop), Some(beat.at), beat.caption.clone()))
        .collect();
    let outcome = format!("{}: {}", run.report.title(), run.report.headline);
    drafts.push(Draft::new(run, complete, None, outcome));

    // Every slide gets room for the longest text.
    let line_count = drafts
        .iter()
        .map(|draft| draft.lines.len() + draft.summaries.len())
        .max()
        .unwrap_or_default();
    let text_height = LINE_HEIGHT * line_count as i32 + size::BELOW_CAPTION;
    drafts.into_iter().map(|draft| draft.finish(text_height)).collect()
}

impl Draft {
    fn new(run: &Run, scene: Scene, playhead: Option<Instant>, caption: String) -> Self {
        let lines = Tone::Value.font().wrap(&caption, text_width(&scene));
        Self { scene, playhead, caption, lines, summaries: Summary::all(run, playhead) }
    }

    /// Extends the drawing downward by `text_height`, and writes the caption and the state of the
    /// data there.
    fn finish(self, text_height: Px) -> Slide {
        let Self { mut scene, playhead, caption, lines, summaries } = self;
        let frame = scene.frame;
        let mut baselines = (1..).map(|line| frame.size.y + LINE_HEIGHT * line);
        let mut labels = Vec::new();
        for (text, baseline) in lines.iter().zip(&mut baselines) {
            // A single word can be wider than the image.
            let at = Point::new(frame.margin(), baseline);
            labels.push(Label::truncated(text, at, Tone::Value, text_width(&scene)));
        }
        for (summary, baseline) in summaries.iter().zip(baselines) {
            labels.extend(summary::labels(summary, &frame, baseline));
        }

        for label in labels {
            scene.background.push(Depth::Text, Shape::Text(label));
        }
        scene.frame.size.y += text_height;
        Slide { scene: Rc::new(scene), playhead, caption }
    }
}

fn text_width(scene: &Scene) -> Px {
    let margin = scene.frame.margin();
    scene.frame.size.x - margin - margin
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Width;
    use crate::view::Layers;
    use crate::view::tests::{gallery_run, paused_holder, unfenced_paused_holder};
    use leaseline_engine::scenario::ViewMode;

    /// Returns the text that lies below the lanes, in the order that it was drawn.
    fn text_below_lanes(scene: &Scene) -> String {
        let bottom = scene.lanes.iter().map(|lane| lane.area.bottom()).max().unwrap();
        let labels = scene.background.iter().filter_map(|shape| match shape {
            Shape::Text(label) if label.at.y > bottom => Some(label),
            _ => None,
        });
        let inside = labels.filter(|label| {
            label.area().bottom() <= scene.frame.size.y
                && label.area().right() <= scene.frame.size.x
        });
        inside.map(|label| label.text.as_str()).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn slides_line_up_and_contain_their_captions() {
        // The Raft run has no summary at first, and gains one later.
        for run in [paused_holder(), unfenced_paused_holder(), gallery_run("leader-paused")] {
            for (width, view) in [
                ("720", ViewMode::Simple),
                ("12cm", ViewMode::Detailed),
                ("slide", ViewMode::Simple),
            ] {
                let slides =
                    width.parse::<Width>().unwrap().slides(&run, Layers::of_picture(&run, view));
                let (outcome, events) = slides.split_last().unwrap();
                assert!(events.len() >= 3 && events.iter().all(|slide| slide.playhead.is_some()));
                assert!(outcome.caption.ends_with(&run.report.headline.to_string()));
                let lanes = |slide: &Slide| -> Vec<_> {
                    slide.scene.lanes.iter().map(|lane| lane.area).collect()
                };
                for Slide { scene, caption, .. } in &slides {
                    assert_eq!(scene.frame.size, outcome.scene.frame.size, "{caption}");
                    assert_eq!(scene.frame.scale, outcome.scene.frame.scale, "{caption}");
                    assert!(text_below_lanes(scene).contains(caption), "{caption}");
                }
                for slide in events {
                    assert_eq!(lanes(slide), lanes(outcome), "{}", slide.caption);
                }
            }
        }
    }
}
