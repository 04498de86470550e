//! Finding what a pointer or the focus is on.

use leaseline::id::{ProcessId, StepNo};
use leaseline::kernel::Label;
use leaseline::protocol::MessageName;
use leaseline::time::Duration;
use leaseline_draw::view::gesture::{Part, ScaleEnd, Speed, TimelineItem};
use web_sys::Element;

/// A part of the drawing that can be dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hit {
    /// A part of an item of the timeline.
    TimelineItem(TimelineItem, Part),
    /// The playhead.
    Playhead,
}

/// The draggable part that an element belongs to.
pub(super) fn hit(element: &Element) -> Option<Hit> {
    let grip = element.closest("[data-grip],.handle").ok().flatten()?;
    let part = match grip.get_attribute("data-grip").as_deref() {
        Some("start") => Part::Start,
        Some("end") => Part::End,
        Some("body") | None => Part::Body,
        Some(_) => return Some(Hit::Playhead),
    };
    item(&grip).map(|item| Hit::TimelineItem(item, part))
}

/// The item that an element belongs to.
fn item(element: &Element) -> Option<TimelineItem> {
    let holder = element.closest(
        "[data-message],[data-step],[data-place],[data-fault],[data-transfer],[data-speed]",
    );
    let holder = holder.ok().flatten()?;
    let number = |name| holder.get_attribute(name)?.parse::<u64>().ok();
    if let Some(label) = number("data-message") {
        return Some(TimelineItem::Message(MessageName::from_label(Label(label))));
    }
    if let Some(place) = number("data-fault") {
        return Some(TimelineItem::Fault(usize::try_from(place).ok()?));
    }
    if let Some(place) = number("data-transfer") {
        return Some(TimelineItem::Transfer(usize::try_from(place).ok()?));
    }
    let process = ProcessId(u8::try_from(number("data-process")?).ok()?);
    if let (Some(speed), Some(whole)) = (holder.get_attribute("data-speed"), number("data-whole")) {
        let speed = speed.parse().map_or(Speed::Allowance, Speed::Clock);
        let whole = Duration::from_micros(whole);
        return Some(TimelineItem::ScaleEnd(ScaleEnd { process, speed, whole }));
    }
    Some(match number("data-step") {
        Some(step) => TimelineItem::Step { process, step: StepNo(u16::try_from(step).ok()?) },
        None => {
            TimelineItem::Pause { process, place: usize::try_from(number("data-place")?).ok()? }
        }
    })
}
