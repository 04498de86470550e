//! The time axis and the grid.

use std::rc::Rc;

use yew::{Html, html};

use crate::view::{Area, Axis};

use super::svg::{label, path};

/// Lines at round times, and between lanes.
pub(super) fn grid(axis: &Rc<Axis>) -> Html {
    html! {
        <>
            <path class="grid" d={path(&axis.grid)} />
            <path class="sep" d={path(&axis.separators)} />
            { for axis.breaks.iter().map(|(area, _)| html! {
                <rect class="break" x={area.x} y={area.y} width={area.w} height={area.h} />
            }) }
        </>
    }
}

/// The axis itself.
pub(super) fn axis_line(axis: &Rc<Axis>) -> Html {
    let mut lines = vec![axis.line];
    lines.extend(&axis.ticks);
    html! { <path class="axis" d={path(&lines)} /> }
}

/// The axis's numbers, except for those that the playhead's chip would cut.
pub(super) fn numbers((axis, chip): &(Rc<Axis>, Option<Area>)) -> Html {
    let hides = |area: Area| chip.is_some_and(|chip| chip.overlaps(area));
    let breaks = axis.breaks.iter().map(|(_, label)| label);
    let shown = axis.numbers.iter().chain(breaks).filter(|it| !hides(it.area()));
    html! { <g class="quiet">{ for shown.map(|it| label(it, "")) }</g> }
}
