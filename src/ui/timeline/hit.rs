//! Hit testing: maps DOM elements to timeline items.

use leaseline::sim::id::{ProcessId, StepId};
use leaseline::sim::kernel::Label;
use leaseline::sim::protocol::MessageName;
use leaseline_draw::view::gesture::{Part, TimelineItem};
use web_sys::Element;

/// A part of the drawing that can be dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hit {
    TimelineItem(TimelineItem, Part),
    Playhead,
}

/// Returns the draggable part that contains `element`.
pub(super) fn hit_test(element: &Element) -> Option<Hit> {
    let grip = element.closest("[data-grip],.handle").ok().flatten()?;
    let part = match grip.get_attribute("data-grip").as_deref() {
        Some("start") => Part::Start,
        Some("end") => Part::End,
        Some("body") | None => Part::Body,
        Some(_) => return Some(Hit::Playhead),
    };
    item(&grip).map(|item| Hit::TimelineItem(item, part))
}

/// Returns the timeline item that contains `element`.
fn item(element: &Element) -> Option<TimelineItem> {
    let owner =
        element.closest("[data-message],[data-step],[data-place],[data-fault],[data-transfer]");
    let owner = owner.ok().flatten()?;
    let number = |name| owner.get_attribute(name)?.parse::<u64>().ok();
    if let Some(label) = number("data-message") {
        return Some(TimelineItem::Message(MessageName::from_label(Label(label))));
    }
    if let Some(index) = number("data-fault") {
        return Some(TimelineItem::Fault(usize::try_from(index).ok()?));
    }
    if let Some(index) = number("data-transfer") {
        return Some(TimelineItem::Transfer(usize::try_from(index).ok()?));
    }
    let process = ProcessId(u8::try_from(number("data-process")?).ok()?);
    Some(match number("data-step") {
        Some(step) => TimelineItem::Step { process, step: StepId(u16::try_from(step).ok()?) },
        None => {
            TimelineItem::Pause { process, index: usize::try_from(number("data-place")?).ok()? }
        }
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
pub(super) fn number_of<T: std::str::FromStr>(element: &Element, attribute: &str) -> Option<T> {
    element.closest(&format!("[{attribute}]")).ok()??.get_attribute(attribute)?.parse().ok()
}
