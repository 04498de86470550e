//! What the drawing shows under a mouse: the thing that a press would take hold of, or a preview of
//! what it would add.

use super::StageProps;
use super::spotlight::overlay;
use crate::app::command::Command;
use crate::app::playground::intent::Intent;
use crate::app::playground::snapping::SnapPoint;
use crate::app::playground::subject::Subject;
use leaseline_draw::render::plain;
use leaseline_draw::view::{Point, PointerTarget, Px, Scene};
use leaseline_engine::sim::time::Instant;
use yew::prelude::*;

/// Renders the promise of a press at `at`. It is an overlay, so that moving it does not repaint the
/// drawing.
pub(super) fn promise(scene: &Scene, props: &StageProps, intent: &Intent, at: Point) -> Html {
    let shown = &props.shown;
    if intent.target == PointerTarget::Strip
        && let Some(area) = scene.strip_area
        && let Some(text) =
            props.strip.as_ref().and_then(|strip| strip.describe_at(&scene.frame, area, at))
    {
        let style = position(scene, Point::new(at.x, area.y));
        return html! { <p class="strip-tip" data-testid="strip-tip" {style}>{ text }</p> };
    }
    if let Some(subject @ Subject::Stroke(drag)) = &intent.subject
        && let Some(lane) = scene.lane(drag.insertion.process)
    {
        let insertion = &drag.insertion;
        let click_adds = matches!(intent.on_click, Some(Command::Edit(_)));
        let added =
            if click_adds { insertion.range_of_click(shown) } else { insertion.stroke.range() };
        let hint = match subject.snap_point() {
            Some(point) => format!("Pause {} {}", lane.name, point.hint),
            None => insertion.tool.hint(shown, &lane.name, click_adds),
        };
        let mut shapes = vec![scene.ghost(lane, added)];
        shapes.extend(scene.hint(lane, at.x, &hint, subject.snap_point().is_some()));
        return overlay(scene, "ghost", "ll ghost-layer", plain(&shapes));
    }

    let tooltip = match intent.target {
        PointerTarget::Knob(index) => scene.knobs[index].tooltip.as_slice(),
        _ => &[],
    };
    let content = html! {
        <>
            <g class="grabbed">{ plain(&scene.highlight(intent.target)) }</g>
            <g class="knob-tip is-hovered">{ plain(tooltip) }</g>
        </>
    };
    html! {
        <>
            { overlay(scene, "grabbed", "ll ghost-layer", content) }
            if let Some(hint) = intent.hint() {
                <p class="strip-tip is-hint" data-testid="drag-hint" style={position(scene, at)}>
                    { hint }
                </p>
            }
        </>
    }
}

/// Says where the pause that is being dragged has snapped to.
pub(super) fn snap_hint(scene: &Scene, point: &SnapPoint) -> Option<Html> {
    let lane = scene.lane(point.process)?;
    let is_essential = true;
    let shapes = scene.hint(lane, scene.frame.x(point.at), point.hint, is_essential);
    Some(overlay(scene, "snap-hint", "ll ghost-layer", plain(&shapes)))
}

/// Invites the student to drag the playhead, which is `at` its first position.
pub(super) fn playhead_hint(scene: &Scene, at: Instant) -> Html {
    let style = position(scene, Point::new(scene.frame.x(at), scene.frame.axis));
    html! { <p class="strip-tip" aria-hidden="true" {style}>{ "← Drag me →" }</p> }
}

/// Returns a style that sets `--x` and `--y` to a point of the drawing, in percent of its size.
pub(super) fn position(scene: &Scene, at: Point) -> String {
    let size = scene.frame.size;
    let per_mille = |part: Px, whole: Px| (1000.0 * part.get() / whole.get()) as i32;
    format!(
        "--x: calc({}% / 10); --y: calc({}% / 10)",
        per_mille(at.x, size.x),
        per_mille(at.y, size.y)
    )
}
