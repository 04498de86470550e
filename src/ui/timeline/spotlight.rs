//! Highlights what the line of code or the row of the table under the pointer stands for.

use super::StageProps;
use crate::app::code::Spot;
use leaseline_draw::render::plain;
use leaseline_draw::view::{Area, Point, Scene, px};
use yew::prelude::*;

/// Renders outlines around what one line of code did.
pub(super) fn spotlight(scene: &Scene, spots: &[Spot]) -> Html {
    let frame = &scene.frame;
    let visible = frame.scale.range();
    let outline = |Spot { lanes, range }: &Spot| {
        if range.to < visible.from || range.from > visible.to {
            return None;
        }
        let start = Point::new(frame.x(range.from.max(visible.from)), scene.lane(lanes[0])?.line);
        let end = Point::new(frame.x(range.to.min(visible.to)), scene.lane(lanes[1])?.line);
        // The margin clears a pause's block and a check's diamond.
        let Area { x, y, w, h } = Area::between(start, end).grown(px(18));
        Some(html! { <rect {x} {y} width={w} height={h} rx="12" /> })
    };
    html! {
        if !spots.is_empty() { { overlay(scene, "spotlight", "pointed", spots.iter().filter_map(outline).collect()) } }
    }
}

/// Renders a glow around the arrow and the sign of a row.
pub(super) fn pointed_row(scene: &Scene, props: &StageProps) -> Html {
    let record = props.pointed_row.filter(|_| !props.previewing);
    let rows = &props.shown.run().report.table.rows;
    let row = record.and_then(|record| rows.iter().find(|row| row.record == record));
    html! {
        if let Some(row) = row { { overlay(scene, "spotlight", "pointed is-row", plain(&scene.glow(row))) } }
    }
}

/// Renders a layer that scales with the drawing.
pub(super) fn overlay(
    scene: &Scene,
    test_id: &'static str,
    class: &'static str,
    content: Html,
) -> Html {
    let size = scene.frame.size;
    html! {
        <svg {class} data-testid={test_id} aria-hidden="true" preserveAspectRatio="xMidYMin"
            viewBox={format!("0 0 {} {}", size.x, size.y)}>
            { content }
        </svg>
    }
}
