//! What is drawn of a group of replicas beside names and pauses.

use std::rc::Rc;

use yew::{AttrValue, Html, html};

use crate::Shared;
use crate::part::keyed;
use crate::view::Shape;

use super::defs::Hatch;
use super::glyphs::{badge, sign};
use super::svg::{label, path, turned};

/// All shapes, from back to front.
pub(super) fn group(sections: &[Rc<Vec<Shape>>], id: &AttrValue) -> Html {
    let of = |(place, shapes): (usize, &Rc<Vec<Shape>>)| {
        keyed(place, (Shared::from(Rc::clone(shapes)), id.clone()), section)
    };
    html! { <g data-testid="group">{ for sections.iter().enumerate().map(of) }</g> }
}

fn section((shapes, id): &(Shared<Vec<Shape>>, AttrValue)) -> Html {
    html! { <g>{ for shapes.iter().map(|it| shape(it, id)) }</g> }
}

fn shape(shape: &Shape, id: &str) -> Html {
    match shape {
        Shape::Area { area, class, late } => html! {
            <rect class={class.clone()} x={area.x} y={area.y} width={area.w} height={area.h}
                fill={late.then(|| Hatch::Late.fill(id))} />
        },
        Shape::Lines { lines, class } => html! { <path class={class.clone()} d={path(lines)} /> },
        Shape::Text { label: it, class, turned: false } => label(it, class),
        Shape::Text { label: it, class, turned: true } => turned(it, class),
        Shape::Badge { look, at, class } => badge(*look, *at, class),
        Shape::Mark { at, sign: what } => sign(*at, *what, 80),
    }
}
