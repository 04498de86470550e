//! The playhead and the time axis that moves it.

use std::rc::Rc;

use leaseline_engine::sim::time::Instant;
use yew::virtual_dom::VTag;
use yew::{AttrValue, Html, html};

use super::handles::{make_time_slider, within_run};
use super::shape::{plain, rect, text};
use crate::view::geometry::size;
use crate::view::interaction::control::SliderValues;
use crate::view::{Area, Frame, Label, Px, Shape, Span, px};

#[derive(PartialEq)]
pub(super) struct TickLabelProps {
    pub labels: Rc<Vec<Label>>,
    /// The area of the playhead's chip, if there is a playhead.
    pub chip: Option<Area>,
}

#[derive(PartialEq)]
pub(super) struct AxisProps {
    pub frame: Frame,
    pub playhead: Option<Instant>,
    pub passed_event: Option<AttrValue>,
}

#[derive(PartialEq)]
pub(super) struct ChipProps {
    pub frame: Frame,
    pub at: Instant,
    pub editable: bool,
    pub passed_event: Option<AttrValue>,
}

/// Renders the playhead's line, which extends slightly past the lanes.
pub(super) fn line(frame: &Frame, at: Instant) -> Html {
    let y_span = Span::new(frame.lanes.start, frame.lanes.end + size::GAP_M);
    plain(&[Shape::lines([frame.line_at(at, y_span)], "ph")])
}

/// Renders the tick labels that the playhead's chip does not cover.
pub(super) fn tick_labels(TickLabelProps { labels, chip }: &TickLabelProps) -> Html {
    let is_clear =
        |label: &&Label| chip.is_none_or(|chip| !chip.grown(px(3)).overlaps(label.area()));
    let visible = labels.iter().filter(is_clear);
    let texts = visible.map(|label| text(label, &label.class));
    html! { <g class="quiet" aria-hidden="true">{ for texts }</g> }
}

/// Renders the time axis as a slider that moves the playhead. At rest, its value is the end.
pub(super) fn axis(AxisProps { frame, playhead, passed_event }: &AxisProps) -> Html {
    let end = frame.scale.range().to;
    let mut group = VTag::new("g");
    group.add_attribute("class", "playhead");
    group.add_attribute("data-testid", "time-axis");
    group.add_attribute("data-grip", "playhead");
    let values = SliderValues { min: Instant::ZERO, now: playhead.unwrap_or(end), max: end };
    make_time_slider(&mut group, frame, "Time", values);
    announce(&mut group, frame.time(playhead.unwrap_or(end)), passed_event.as_deref());
    group.add_child(rect(frame.axis_area(), Px::ZERO, "hit"));
    group.add_child(rect(frame.axis_area().grown(px(-2)), px(5), "ring"));
    group.into()
}

/// Renders the chip on the axis that shows the playhead's time.
pub(super) fn chip(ChipProps { frame, at, editable, passed_event }: &ChipProps) -> Html {
    let (area, shapes) = frame.playhead_chip(*at);
    let mut group = VTag::new("g");
    for key in ["class", "data-testid", "data-grip"] {
        group.add_attribute(key, "playhead");
    }
    group.add_child(plain(&shapes));

    if *editable {
        // Arrows on both sides show that the chip can be dragged.
        let left = area.x - px(3);
        let right = area.right() + px(3);
        let y = area.middle().y - px(4);
        let d = format!("M{left} {y}l-5 4 5 4ZM{right} {y}l5 4-5 4Z");
        group.add_child(html! { <path class="chip" {d} /> });
    }
    if *editable {
        make_time_slider(&mut group, frame, "Playhead", within_run(frame, *at));
        announce(&mut group, frame.time(*at), passed_event.as_deref());
        group.add_child(rect(area.grown(px(2)), Px::ZERO, "hit"));
        group.add_child(rect(area.grown(px(3)), px(5), "ring"));
    }
    group.into()
}

/// Adds the event that the playhead has passed to the value that screen readers announce.
fn announce(slider: &mut VTag, time: String, event: Option<&str>) {
    if let Some(event) = event {
        slider.add_attribute("aria-valuetext", format!("{time}. Last event: {event}"));
    }
}
