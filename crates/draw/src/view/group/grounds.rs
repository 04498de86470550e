//! The ground: when nobody else can lead, and when two would answer.

use crate::view::group::Run;
use crate::view::group::paint::Paint;
use crate::view::{Anchor, Point, Px, Tone};
use leaseline::time::TimeRange;
use leaseline::trace::words::duration;

pub(super) fn draw(run: &Run<'_>, paint: &mut Paint) {
    let (top, end) = (run.bands.replicas, run.report.history.end);
    let (from, h) = (top + Px::whole(2), run.bands.end - top - Px::whole(4));
    for range in &run.change.alone {
        paint.area(*range, (from, h), "alone");
        if range.to < end {
            paint.post(range.to, (from, from + h), "wall");
        }
    }
    if let Some(both) = run.change.both {
        paint.area(both, (from, h), "wash");
        for at in [both.from, both.to] {
            paint.post(at, (from, from + h), "wash-edge");
        }
    }
}

/// What the colors mean, above the first replica. Written last, because lines cross that place.
pub(super) fn words(run: &Run<'_>, paint: &mut Paint) {
    let below = Px::whole(if paint.plane.is_down() { 13 } else { 18 });
    let base = run.bands.replicas + below;
    for (place, range) in run.change.alone.iter().enumerate() {
        let at = Point::new(paint.at(range.to) - Px::whole(8), base);
        let room = paint.room(*range) - Px::whole(16);
        let texts = alone(run, place, *range);
        paint.fitting(&texts, at, room, (Tone::Strong, Anchor::End), "t-ok on-alone");
    }
    if let Some(both) = run.change.both {
        two_leaders(paint, both, base);
    }
}

/// How long nobody else can lead: for the first time, or again.
fn alone(run: &Run<'_>, place: usize, range: TimeRange) -> [String; 2] {
    let (replica, until) = (run.change.old.replica, run.run_info.time.hundredths(range.to));
    let mut outages = run.report.history.outages_of(replica).map(|it| it.range);
    if outages.any(|it| it.from < range.to && range.to <= it.to) {
        return [format!("nobody can lead before {until}"), format!("nobody before {until}")];
    }
    let leader = run.name(replica);
    match (place, range.to < run.report.history.end) {
        (0, true) => [
            format!("nobody but {leader} can lead before {until}"),
            format!("only {leader} before {until}"),
        ],
        (_, true) => [
            format!("again nobody but {leader} can lead, until {until}"),
            format!("only {leader} until {until}"),
        ],
        (_, false) => [format!("nobody but {leader} can lead"), format!("only {leader}")],
    }
}

/// For how long two leaders would both answer: on the yellow, or behind it if that is too short.
fn two_leaders(paint: &mut Paint, both: TimeRange, base: Px) {
    let long = duration(both.length());
    let texts = [format!("both would answer: {long}"), format!("both: {long}")];
    let inside = paint.room(both) - Px::whole(6);
    if texts.iter().any(|text| Tone::Strong.font().width(text) <= inside) {
        let middle = Px((paint.at(both.from) + paint.at(both.to)).0 / 2);
        let style = (Tone::Strong, Anchor::Middle);
        paint.fitting(&texts, Point::new(middle, base), inside, style, "on-wash");
    } else {
        let behind = paint.at(both.to) + Px::whole(6);
        let room = paint.scale.end() - behind;
        let style = (Tone::Strong, Anchor::Start);
        paint.fitting(&texts, Point::new(behind, base), room, style, "halo");
    }
}
