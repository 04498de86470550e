//! The preview of what a drag on a lane would draw.

use super::StageProps;
use leaseline::sim::id::ProcessId;
use leaseline_draw::render::plain;
use leaseline_draw::view::{Px, Scene};
use yew::prelude::*;

/// A position on a lane that can be drawn on.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Hover {
    pub process: ProcessId,
    /// The horizontal position.
    pub x: Px,
}

/// Renders the preview in an overlay, so that moving it does not repaint the drawing.
pub(super) fn ghost(scene: &Scene, hover: Hover, props: &StageProps) -> Option<Html> {
    let lane = scene.lane(hover.process)?;
    let hint = props.tool.hint(&props.shown, &lane.name);
    let shapes = scene.ghost(lane, hover.x, props.tool.has_length(&props.shown), &hint);
    let size = scene.frame.size;
    let pixels = scene.frame.pixel_size();
    Some(html! {
        <svg class="ll ghost-layer" data-testid="ghost" width={pixels.x} height={pixels.y}
            viewBox={format!("0 0 {} {}", size.x, size.y)} aria-hidden="true">
            { plain(&shapes) }
        </svg>
    })
}
