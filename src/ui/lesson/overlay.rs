//! A lesson's timeline overlay: highlights, answers, question mark and remaining lease time.

use crate::app::{Command, Run};
use crate::ui::lesson::LessonDrawing;
use crate::ui::lesson::marks::highlight;
use leaseline::scenario::Mark;
use leaseline::trace::describe;
use leaseline_draw::render::plain;
use leaseline_draw::view::{Px, Scene, Shape, px};
use yew::prelude::*;

impl LessonDrawing {
    /// Renders the overlay.
    pub(crate) fn overlay(&self, scene: &Scene, run: &Run, dispatch: &Callback<Command>) -> Html {
        let w = scene.frame.size.x;
        let h = scene.frame.size.y;
        let run_info = &run.plan.run_info;
        html! {
            <svg class={classes!(scene.frame.svg_class(), "lesson-marks")}
                viewBox={format!("0 0 {w} {h}")} role="none">
                <g aria-hidden="true">
                    { instant_lines(self, scene) }
                    { for self.question_mark(scene) }
                    { for self.highlighted.iter().map(|mark| highlight(scene, mark, run_info)) }
                </g>
                { for self.targets.iter().filter_map(|target| target.view(&self.targets, scene, run_info, dispatch)) }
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
        let orientation = scene.frame.orientation;
        let now = scene.frame.along(now);
        // Start at the message's current position if it is in flight.
        let from = match scene.message(name) {
            Some(arrow) => orientation.across(arrow.to),
            None => scene.lane(message.from)?.line,
        };
        let to = scene.lane(message.to)?.line;
        let along = (now + px(34)).min(scene.frame.scale.end() - px(14));
        let [start, corner, end] = [(now, from), (along, from), (along, to)]
            .map(|(along, across)| orientation.point(along, across));
        let tip = end.lerp(corner, 18.0 / end.distance(corner).max(18.0));
        let sender = describe::process(&self.untruncated.plan().run_info, message.from);
        let text = format!("{sender}’s {}", describe::request(name.kind));
        let at = corner.shifted(px(8), px(-4));
        let d = format!("M{} {}L{} {}L{} {}", start.x, start.y, corner.x, corner.y, tip.x, tip.y);
        Some(html! {
            <g class="open-question" data-testid="open-question">
                <path {d} />
                <circle cx={end.x} cy={end.y} r="14" />
                <text class="sign" x={end.x} y={end.y + Px(55)}>{ "?" }</text>
                <text x={at.x} y={at.y}>{ text }</text>
            </g>
        })
    }
}

/// Renders a line across all lanes at each marked instant.
fn instant_lines(drawing: &LessonDrawing, scene: &Scene) -> Html {
    let line = |mark: &Mark| {
        let Mark::Instant(at) = mark else { return None };
        let line = Shape::lines([scene.frame.line_at(*at, scene.frame.lanes)], "instant");
        (Some(*at) != drawing.now).then(|| plain(&[line]))
    };
    drawing.marks.iter().filter_map(line).collect()
}
