//! The highlight on the shapes that a word of the text refers to.

use crate::ui::lesson::drawing::find_process;
use leaseline::scenario::Mark;
use leaseline::trace::RunInfo;
use leaseline_draw::view::gesture::TimelineItem;
use leaseline_draw::view::{Area, Point, Scene, Span, Subject, px};
use yew::prelude::*;

/// Renders a glow on the visible shapes of a mark.
pub(super) fn highlight(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Html {
    html! { <g class="spotlight" data-testid="spotlight">{ shapes(scene, mark, run_info) }</g> }
}

fn shapes(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Option<Html> {
    Some(match mark {
        Mark::Process(name) => outline(lane_band(scene, name, run_info)?),
        Mark::Message(name) => {
            let arrow = scene.message(*name)?;
            line(arrow.from, arrow.to)
        }
        Mark::Instant(at) => {
            let (from, to) = scene.frame.line_at(*at, scene.frame.lanes);
            line(from, to)
        }
        // Marks count pauses and grants from 1.
        Mark::Pause(name, number) => {
            let process = find_process(run_info, name)?;
            outline(scene.handle(TimelineItem::Pause { process, index: number - 1 })?.area)
        }
        Mark::Grant(_) | Mark::Beliefs | Mark::Tokens => {
            let areas = scene.figures().filter_map(|figure| match (mark, &figure.subject) {
                (Mark::Grant(marked), Subject::Grant { number, area, .. }) => {
                    (number.index() + 1 == *marked).then_some(*area)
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
    let orientation = scene.frame.orientation;
    let (line, half_width) = match scene.extra_lanes.iter().find(|lane| lane.name == name) {
        Some(lane) => (orientation.across(lane.area.middle()), px(12)),
        None => (scene.lane(find_process(run_info, name)?)?.line, px(22)),
    };
    let inset = px(5);
    let along = Span::new(inset, orientation.along(scene.frame.size) - inset);
    let across = Span::around(line, half_width);
    Some(orientation.area(along, across))
}

fn outline(Area { x, y, w, h }: Area) -> Html {
    html! { <rect {x} {y} width={w} height={h} rx="4" /> }
}

fn line(from: Point, to: Point) -> Html {
    html! { <line x1={from.x} y1={from.y} x2={to.x} y2={to.y} /> }
}
