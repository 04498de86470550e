//! The highlight on the shapes that a word of the text refers to.

use crate::ui::lesson::drawing::find_process;
use leaseline::scenario::Mark;
use leaseline::trace::RunInfo;
use leaseline_draw::view::gesture::TimelineItem;
use leaseline_draw::view::{Area, Point, Scene, Subject, px};
use yew::prelude::*;

/// Renders a glow on the visible shapes of a mark.
pub(super) fn highlight(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Html {
    html! { <g class="spotlight" data-testid="spotlight">{ shapes(scene, mark, run_info) }</g> }
}

fn shapes(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Option<Html> {
    Some(match mark {
        Mark::Process(name) => outline(lane_band(scene, name, run_info)?),
        Mark::Message(name) => scene.message(*name).map(|arrow| line((arrow.from, arrow.to)))?,
        Mark::Instant(at) => line(scene.frame.line_at(*at, scene.frame.lanes)),
        Mark::Pause(name, n) => {
            let process = find_process(run_info, name)?;
            outline(scene.handle(TimelineItem::Pause { process, index: n - 1 })?.area)
        }
        Mark::Grant(_) | Mark::Beliefs | Mark::Tokens => {
            let areas = scene.figures().filter_map(|figure| match (mark, &figure.subject) {
                (Mark::Grant(n), Subject::Grant { number, area, .. }) => {
                    (number.index() + 1 == *n).then_some(*area)
                }
                (Mark::Beliefs, Subject::Belief(area) | Subject::Overlap(area))
                | (Mark::Tokens, Subject::Token(area)) => Some(*area),
                _ => None,
            });
            areas.map(outline).collect()
        }
    })
}

/// Returns the strip around the main line of a named lane, including the lane's heading.
pub(super) fn lane_band(scene: &Scene, name: &str, run_info: &RunInfo) -> Option<Area> {
    let frame = &scene.frame;
    let orientation = scene.frame.orientation;
    let (line, half_width) = match scene.extra_lanes.iter().find(|(heading, _)| heading == name) {
        Some((_, area)) => (orientation.across(area.middle()), px(12)),
        None => (scene.lane(find_process(run_info, name)?)?.line, px(22)),
    };
    let along = (px(5), orientation.along(frame.size) - px(5));
    Some(orientation.area(along, (line - half_width, line + half_width)))
}

fn outline(Area { x, y, w, h }: Area) -> Html {
    html! { <rect {x} {y} width={w} height={h} rx="4" /> }
}

fn line((from, to): (Point, Point)) -> Html {
    html! { <line x1={from.x} y1={from.y} x2={to.x} y2={to.y} /> }
}
