//! Maps between the elements that can have the focus and the timeline items that they stand for.
//!
//! The renderer in `leaseline_draw` describes each element with `data-*` attributes, which this
//! module reads back. `data-grip` names the part of an item that an element drags.

use crate::web;
use leaseline_draw::view::interaction::gesture::{Part, TimelineItem};
use leaseline_draw::view::{PointerTarget, Scene};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::kernel::Label;
use leaseline_engine::sim::protocol::MessageName;
use std::str::FromStr;
use web_sys::Element;

/// The CSS selector for the elements that stand for timeline items. `data-place` holds the index of
/// a pause among those of its process.
const ITEM_SELECTOR: &str = "[data-message],[data-step],[data-place],[data-fault],[data-transfer]";

/// A part of the drawing that can be dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FocusedHandle {
    TimelineItem(TimelineItem, Part),
    Playhead,
}

/// Returns the draggable part that contains `element`.
pub(super) fn handle_of(element: &Element) -> Option<FocusedHandle> {
    let grip = web::closest(element, "[data-grip],.handle")?;
    let part = match grip.get_attribute("data-grip").as_deref() {
        Some("start") => Part::Start,
        Some("end") => Part::End,
        Some("body") | None => Part::Body,
        // The only other grip is the playhead's.
        Some(_) => return Some(FocusedHandle::Playhead),
    };
    item(&grip).map(|item| FocusedHandle::TimelineItem(item, part))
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

/// Returns a CSS selector for the element that gets the focus when a pointer presses on `target`.
pub(super) fn selector(scene: &Scene, target: PointerTarget) -> Option<String> {
    let of_item = |item, part: Part| match item {
        TimelineItem::Pause { process, index } => {
            format!(
                "[data-process='{}'][data-place='{index}'][data-grip={}]",
                process.0,
                part.keyword()
            )
        }
        TimelineItem::Step { process, step } => {
            format!("[data-process='{}'][data-step='{}']", process.0, step.0)
        }
        TimelineItem::Message(name) => format!("[data-message='{}']", name.label().0),
        TimelineItem::Fault(index) => format!("[data-fault='{index}']"),
        TimelineItem::Transfer(index) => format!("[data-transfer='{index}']"),
    };
    Some(match target {
        PointerTarget::Item(item, part) => of_item(item, part),
        PointerTarget::Message(name) => {
            of_item(scene.sending_step(name).unwrap_or(TimelineItem::Message(name)), Part::End)
        }
        PointerTarget::Knob(index) => format!("[data-knob='{index}']"),
        PointerTarget::Name(process) => format!("[data-lane='{}']", process.0),
        PointerTarget::Axis => "[data-grip=playhead]".to_owned(),
        _ => return None,
    })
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
