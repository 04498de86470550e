//! Hit testing: maps DOM elements to timeline items.
//!
//! The renderer in `leaseline_draw` describes each element with `data-*` attributes, which this
//! module reads back. `data-grip` names the part of an item that an element drags.

use crate::web;
use leaseline::sim::id::{ProcessId, StepId};
use leaseline::sim::kernel::Label;
use leaseline::sim::protocol::MessageName;
use leaseline_draw::view::interaction::gesture::{Part, TimelineItem};
use std::str::FromStr;
use web_sys::Element;

/// The CSS selector for the elements that stand for timeline items. `data-place` holds the index of
/// a pause among those of its process.
const ITEM_SELECTOR: &str = "[data-message],[data-step],[data-place],[data-fault],[data-transfer]";

/// A part of the drawing that can be dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hit {
    TimelineItem(TimelineItem, Part),
    Playhead,
}

/// Returns the draggable part that contains `element`.
pub(super) fn hit_test(element: &Element) -> Option<Hit> {
    let grip = web::closest(element, "[data-grip],.handle")?;
    let part = match grip.get_attribute("data-grip").as_deref() {
        Some("start") => Part::Start,
        Some("end") => Part::End,
        Some("body") | None => Part::Body,
        // The only other grip is the playhead's.
        Some(_) => return Some(Hit::Playhead),
    };
    item(&grip).map(|item| Hit::TimelineItem(item, part))
}

/// Returns the timeline item that contains `element`.
fn item(element: &Element) -> Option<TimelineItem> {
    let owner = web::closest(element, ITEM_SELECTOR)?;
    if let Some(label) = parse_attribute(&owner, "data-message") {
        return Some(TimelineItem::Message(MessageName::from_label(Label(label))));
    }
    if let Some(index) = parse_attribute(&owner, "data-fault") {
        return Some(TimelineItem::Fault(index));
    }
    if let Some(index) = parse_attribute(&owner, "data-transfer") {
        return Some(TimelineItem::Transfer(index));
    }

    let process = ProcessId(parse_attribute(&owner, "data-process")?);
    if let Some(step) = parse_attribute(&owner, "data-step") {
        return Some(TimelineItem::Step { process, step: StepId(step) });
    }
    let index = parse_attribute(&owner, "data-place")?;
    Some(TimelineItem::Pause { process, index })
}

/// Returns the process whose name contains `element`.
pub(super) fn lane_name(element: &Element) -> Option<ProcessId> {
    number_of(element, "data-lane").map(ProcessId)
}

/// Returns the process whose line contains `element`. Only the keyboard reaches these elements.
pub(super) fn lane_line(element: &Element) -> Option<ProcessId> {
    number_of(element, "data-line").map(ProcessId)
}

/// Parses an attribute of the closest element that has it.
pub(super) fn number_of<T: FromStr>(element: &Element, attribute: &str) -> Option<T> {
    let owner = web::closest(element, &format!("[{attribute}]"))?;
    parse_attribute(&owner, attribute)
}

fn parse_attribute<T: FromStr>(element: &Element, attribute: &str) -> Option<T> {
    element.get_attribute(attribute)?.parse().ok()
}
