//! The outline around what one line of code did.

use crate::app::code::Spot;
use leaseline_draw::view::{Area, Point, Scene, px};
use yew::prelude::*;

/// Renders the outlines in an overlay that scales with the drawing.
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
        if !spots.is_empty() {
            <svg class="pointed" data-testid="spotlight" aria-hidden="true"
                preserveAspectRatio="xMidYMin"
                viewBox={format!("0 0 {} {}", frame.size.x, frame.size.y)}>
                { for spots.iter().filter_map(outline) }
            </svg>
        }
    }
}
