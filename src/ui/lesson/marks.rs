//! The highlight on the shapes that a word of the text refers to.
//!
//! Such a word is a *mark*. It can name a process, a message, an instant, a pause or a grant, or
//! else all beliefs or all tokens.

use crate::ui::lesson::drawing::find_process;
use leaseline_draw::view::interaction::gesture::TimelineItem;
use leaseline_draw::view::{Area, Point, Px, Scene, Span, Subject, px};
use leaseline_engine::scenario::Mark;
use leaseline_engine::trace::RunInfo;
use yew::prelude::*;

/// How far the strip of a process's lane extends to each side of its line.
const BAND_HALF_WIDTH: Px = px(22);
/// How far the strip of an extra lane extends to each side of its middle.
const EXTRA_BAND_HALF_WIDTH: Px = px(12);
/// The gap between each end of a strip and the edge of the drawing.
const BAND_INSET: Px = px(5);

/// Renders a glow on the visible shapes of a mark.
pub(super) fn highlight(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Html {
    html! { <g class="spotlight" data-testid="spotlight">{ shapes(scene, mark, run_info) }</g> }
}

/// Returns the shapes of the glow, or `None` if the mark's subject is not in the scene.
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
            let areas = scene.figures().filter_map(|figure| marked_area(mark, &figure.subject));
            areas.map(outline).collect()
        }
    })
}

/// Returns the area of a figure's subject if `mark` refers to it.
fn marked_area(mark: &Mark, subject: &Subject) -> Option<Area> {
    match (mark, subject) {
        (Mark::Grant(marked_number), Subject::Grant { number, area, .. }) => {
            (number.index() + 1 == *marked_number).then_some(*area)
        }
        (Mark::Beliefs, Subject::Overlap(area)) | (Mark::Tokens, Subject::Token(area)) => {
            Some(*area)
        }
        _ => None,
    }
}

/// Returns the strip around the main line of a named lane, including the lane's heading.
pub(super) fn lane_band(scene: &Scene, name: &str, run_info: &RunInfo) -> Option<Area> {
    // An extra lane belongs to no process. It exists only as the answer to a question.
    let y_span = match scene.extra_lanes.iter().find(|lane| lane.name == name) {
        Some(lane) => Span::around(lane.area.middle().y, EXTRA_BAND_HALF_WIDTH),
        None => Span::around(scene.lane(find_process(run_info, name)?)?.line, BAND_HALF_WIDTH),
    };
    let x_span = Span::new(BAND_INSET, scene.frame.size.x - BAND_INSET);
    Some(Area::from_spans(x_span, y_span))
}

fn outline(Area { x, y, w, h }: Area) -> Html {
    html! { <rect {x} {y} width={w} height={h} rx="4" /> }
}

fn line(from: Point, to: Point) -> Html {
    html! { <line x1={from.x} y1={from.y} x2={to.x} y2={to.y} /> }
}
