//! A lesson's timeline overlay: highlights, answers, marked instants and the question mark.
//!
//! The overlay is a second SVG with the same coordinates as the drawing.

use crate::app::command::Command;
use crate::app::run::Run;
use crate::ui::lesson::LessonDrawing;
use crate::ui::lesson::marks::highlight;
use leaseline_draw::render::plain;
use leaseline_draw::view::{Point, Px, Scene, Shape, px};
use leaseline_engine::scenario::Mark;
use leaseline_engine::trace::describe;
use yew::prelude::*;

/// How far after the end of the visible run the question mark sits.
const QUESTION_OFFSET: Px = px(34);
/// The radius of the circle around the question mark.
const QUESTION_RADIUS: Px = px(14);
/// The offset of the question mark's baseline from the circle's center.
const QUESTION_BASELINE: Px = Px::from_tenths(55);
/// The distance in pixels from the question mark's center at which the line to it stops.
const LINE_GAP: f64 = 18.0;

impl LessonDrawing {
    /// Renders the overlay.
    pub(crate) fn overlay(&self, scene: &Scene, run: &Run, dispatch: &Callback<Command>) -> Html {
        let size = scene.frame.size;
        let run_info = &run.plan.run_info;
        let highlights = self.highlighted.iter().map(|mark| highlight(scene, mark, run_info));
        let targets = self
            .targets
            .iter()
            .filter_map(|target| target.view(&self.targets, scene, run_info, dispatch));
        html! {
            <svg class="ll lesson-marks"
                viewBox={format!("0 0 {} {}", size.x, size.y)} role="none">
                <g aria-hidden="true">
                    { instant_lines(self, scene) }
                    { for self.question_mark(scene) }
                    { for highlights }
                </g>
                { for targets }
            </svg>
        }
    }

    /// Renders a question mark on the lane that receives `question_message`. The question mark sits
    /// just after `now`, because the real arrival time would give away the answer.
    fn question_mark(&self, scene: &Scene) -> Option<Html> {
        let now = self.now?;
        let name = self.question_message?;
        let history = &self.untruncated.run().report.history;
        let message = history.messages.iter().find(|message| message.name == name)?;

        // The line runs along the time axis, and then turns toward the recipient's lane. It starts
        // at the message's current position if the message is in flight.
        let start_y = match scene.message(name) {
            Some(arrow) => arrow.to.y,
            None => scene.lane(message.from)?.line,
        };
        let start_x = scene.frame.x(now);
        let end_x = (start_x + QUESTION_OFFSET).min(scene.frame.scale.end() - QUESTION_RADIUS);
        let start = Point::new(start_x, start_y);
        let corner = Point::new(end_x, start_y);
        let end = Point::new(end_x, scene.lane(message.to)?.line);

        // Stop the line short of the circle, but never before the corner.
        let tip = end.lerp(corner, LINE_GAP / end.distance(corner).max(LINE_GAP));
        let line =
            format!("M{} {}L{} {}L{} {}", start.x, start.y, corner.x, corner.y, tip.x, tip.y);

        let sender = describe::process(&self.untruncated.plan().run_info, message.from);
        let label = format!("{sender}’s {}", describe::request(name.kind));
        // The label sits just above and to the right of the corner.
        let label_at = corner.shifted(px(8), px(-4));
        Some(html! {
            <g class="open-question" data-testid="open-question">
                <path d={line} />
                <circle cx={end.x} cy={end.y} r="14" />
                <text class="sign" x={end.x} y={end.y + QUESTION_BASELINE}>{ "?" }</text>
                <text x={label_at.x} y={label_at.y}>{ label }</text>
            </g>
        })
    }
}

/// Renders a line across all lanes at each marked instant.
fn instant_lines(drawing: &LessonDrawing, scene: &Scene) -> Html {
    let line = |mark: &Mark| {
        let Mark::Instant(at) = mark else { return None };
        // The playhead's line is already drawn where the step stops the run.
        if Some(*at) == drawing.now {
            return None;
        }
        let ends = scene.frame.line_at(*at, scene.frame.lanes);
        Some(plain(&[Shape::lines([ends], "instant")]))
    };
    drawing.marks.iter().filter_map(line).collect()
}
