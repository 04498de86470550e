//! The playhead, and the veil that dims everything after it.

use std::fmt::Write as _;
use std::rc::Rc;

use leaseline::time::Instant;
use yew::virtual_dom::VTag;
use yew::{Html, html};

use super::glyphs::badge;
use super::handles::make_time_slider;
use super::shape::{plain, rect, text};
use crate::Shared;
use crate::view::{Area, Frame, Label, Px, Scene, Shape, Subject, ViewMode, px};

pub(super) fn line(frame: &Frame, at: Instant) -> Html {
    plain(&[Shape::lines([frame.line_at(at, (frame.lanes.0, frame.lanes.1 + px(6)))], "ph")])
}

/// Returns the area after the playhead's line.
pub(super) fn future_area(frame: &Frame, at: Instant) -> Area {
    let across = (frame.lanes.0, frame.lanes.1 + px(3));
    frame.orientation.area((frame.along(at) + Px(5), frame.edge_to_edge().1), across)
}

/// Renders the veil, which the caller clips to the [`future_area`].
pub(super) fn veil(scene: &Scene, playhead: Instant) -> Html {
    let area @ Area { x, y, w, h } = future_area(&scene.frame, playhead);
    let mut d = format!("M{x} {y}h{w}v{h}h{}Z", -w);
    // The sign of a completed operation can extend past the playhead. Cut a hole in the veil so
    // that the sign is not dimmed.
    let r = Px(95);
    for figure in scene.figures() {
        if let Subject::Operation { at, decided_at, .. } = figure.subject
            && decided_at <= playhead
            && area.overlaps(Area::around(at, r))
        {
            let (left, right, y) = (at.x - r, at.x + r, at.y);
            let _ = write!(d, "M{left} {y}A{r} {r} 0 0 0 {right} {y}A{r} {r} 0 0 0 {left} {y}Z");
        }
    }
    html! { <path class="veil" fill-rule="evenodd" {d} /> }
}

/// Redraws the text and badges of solid bars in a color that is legible on the veil.
pub(super) fn dimmed_text(shapes: &Shared<Vec<Shape>>) -> Html {
    let dimmed = shapes.iter().flat_map(Shape::parts).filter_map(|shape| match shape {
        Shape::Text(label) => Some(text(label, &label.class.dimmed()?)),
        Shape::Badge { at, appearance, class } => {
            Some(plain(&[badge(*appearance, *at, class.dimmed()?)]))
        }
        _ => None,
    });
    html! { <g>{ for dimmed }</g> }
}

/// Renders the tick labels that the playhead's chip does not cover.
pub(super) fn tick_labels((labels, chip): &(Rc<Vec<Label>>, Option<Area>)) -> Html {
    let is_clear =
        |label: &&Label| chip.is_none_or(|chip| !chip.grown(px(3)).overlaps(label.area()));
    let visible = labels.iter().filter(is_clear);
    html! { <g class="quiet">{ for visible.map(|label| text(label, &label.class)) }</g> }
}

/// Renders the time axis as a slider that moves the playhead. At rest, its value is the end.
pub(super) fn axis((frame, playhead): &(Frame, Option<Instant>)) -> Html {
    let end = frame.scale.range().to;
    let mut group = VTag::new("g");
    group.add_attribute("class", "playhead");
    group.add_attribute("data-testid", "time-axis");
    group.add_attribute("data-grip", "playhead");
    make_time_slider(&mut group, frame, "Time", [Instant::ZERO, playhead.unwrap_or(end), end]);
    group.add_child(rect(frame.axis_area(), Px::ZERO, "hit"));
    group.add_child(rect(frame.axis_area().grown(px(-2)), px(5), "ring"));
    group.into()
}

pub(super) fn chip((frame, at, editable): &(Frame, Instant, bool)) -> Html {
    let (area, shapes) = frame.playhead_chip(*at);
    let mut group = VTag::new("g");
    for key in ["class", "data-testid", "data-grip"] {
        group.add_attribute(key, "playhead");
    }
    group.add_child(plain(&shapes));
    if *editable && frame.view == ViewMode::Simple {
        // Arrows on both sides show that the chip can be dragged.
        let (left, right, y) = (area.x - px(3), area.right() + px(3), area.middle().y - px(4));
        let d = format!("M{left} {y}l-5 4 5 4ZM{right} {y}l5 4-5 4Z");
        group.add_child(html! { <path class="chip" {d} /> });
    }
    if *editable {
        make_time_slider(&mut group, frame, "Playhead", [Instant::ZERO, *at, frame.until]);
        group.add_child(rect(area.grown(px(2)), Px::ZERO, "hit"));
        group.add_child(rect(area.grown(px(3)), px(5), "ring"));
    }
    group.into()
}
