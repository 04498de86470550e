//! What a resource held, and when, as bands.

use crate::view::{Anchor, Area, Font, Label, Point, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::protocol::Outcome;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::Operation;

use super::resource::operations;
use super::stage::ResourceTrack;
use super::{Context, Look, ValueBand};

/// The height of a line of text.
const LINE: i32 = 15;

/// Each accepted write with the time for which its value was the newest. `writes` are those of one
/// resource, in their order.
pub(super) fn held_values<'a>(
    writes: impl Iterator<Item = &'a Operation>,
    until: Instant,
) -> Vec<(&'a Operation, TimeRange)> {
    let accepted: Vec<_> = writes.filter(|it| it.outcome == Outcome::Accepted).collect();
    let ends = accepted.iter().skip(1).map(|next| next.decided).chain([until]);
    let ranges = accepted.iter().zip(ends);
    ranges.map(|(write, end)| (*write, TimeRange::new(write.decided, end))).collect()
}

/// The bands of a resource's values, where its lane has room for them.
pub(super) fn bands(
    context: &Context<'_>,
    resource: ProcessId,
    track: &ResourceTrack,
) -> Vec<ValueBand> {
    let Some(across) = track.values else { return Vec::new() };
    let writes = operations(context.report, resource);
    let band = |(write, range): (&Operation, TimeRange)| {
        let area = context.stage.area(range, across)?;
        let look = Look::of(write.client);
        let holds = format!("{} holds “{}”", context.run_info.name(resource), write.value);
        let times =
            (context.run_info.time.instant(range.from), context.run_info.time.instant(range.to));
        Some(ValueBand {
            look,
            area,
            labels: texts(&write.value, area, Tone::Holder(look.hue)),
            title: format!("{holds}, from {} to {}", times.0, times.1),
        })
    };
    held_values(writes, context.config.until).into_iter().filter_map(band).collect()
}

/// The value, as far as it fits into its band.
fn texts(value: &str, area: Area, tone: Tone) -> Vec<Label> {
    let room = area.w - Px::whole(8);
    let lines = Font::LABEL.wrapped(value, room);
    let n_lines = (area.h.0 / Px::whole(LINE).0) as usize;
    let fits = |line: &String| Font::LABEL.width(line) <= room;
    if lines.len() > n_lines || !lines.iter().all(fits) {
        let short = Font::LABEL.shortened(value, room);
        let says_something = n_lines > 0 && short.chars().count() > 3;
        return says_something.then(|| line(short, area, 0, tone)).into_iter().collect();
    }
    lines.into_iter().enumerate().map(|(n, text)| line(text, area, n, tone)).collect()
}

fn line(text: String, area: Area, n: usize, tone: Tone) -> Label {
    let at = area.y + Px::whole(13 + LINE * n as i32);
    Label::fixed(text, Point::new(area.x + Px::whole(5), at), Anchor::Start, tone)
}
