//! Pauses of clients and replicas, with what is needed to move them.

use crate::view::group::Run;
use crate::view::group::paint::Paint;
use crate::view::{Anchor, Label, PauseMark, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::time::TimeRange;
use leaseline::trace::history::PauseSpan;
use leaseline::trace::words::{duration, pause_effect};

/// The pauses of a process on its bar, which begins there and is so thick.
pub(super) fn pauses(
    run: &Run<'_>,
    paint: &Paint,
    process: ProcessId,
    (bar, thick): (Px, Px),
) -> Vec<PauseMark> {
    let (name, plane) = (run.name(process), paint.plane);
    // It stands out from the bar where there is room for that.
    let edge = Px::whole(if run.bands.bar < Px::whole(26) { 1 } else { 3 });
    let across = (bar - edge, bar + thick + edge);
    let middle = Px((across.0 + across.1).0 / 2);
    let mark = |span: &PauseSpan| {
        let info = run.run_info.pauses.get(usize::from(span.pause))?;
        // Who crashes is no longer frozen.
        let crashes = run.report.history.outages_of(process).map(|it| it.range.from);
        let crash = crashes.filter(|at| span.range.contains(*at)).min();
        let range = TimeRange::new(span.range.from, crash.unwrap_or(span.range.to));
        let (from, long) = (paint.at(range.from), paint.room(range));
        let lasts = span.ends.since(span.range.from);
        let time = duration(lasts);
        let texts = [format!("{name} is frozen for {time}"), format!("frozen for {time}"), time];
        let fits = |text: &String| Tone::Pause.font().width(text) <= long - Px::whole(44);
        let text = texts.into_iter().find(fits);
        // Turned letters stand to the right of their baseline.
        let base = middle + Px::whole(if plane.is_down() { -4 } else { 4 });
        let at = plane.point(from + Px::whole(32), base);
        Some(PauseMark {
            process,
            place: info.place,
            record: span.began,
            range,
            lasts,
            cut: crash.is_some() || range.to >= run.report.history.end,
            pinned: info.pinned,
            scope: info.scope,
            throttled: info.slices.is_some(),
            area: plane.area((from, from + long), across),
            start: plane.point(from, middle),
            end: plane.point(from + long, middle),
            due: Vec::new(),
            sign: (long > Px::whole(34)).then(|| plane.point(from + Px::whole(20), middle)),
            labels: text
                .map(|text| Label::fixed(text, at, Anchor::Start, Tone::Pause))
                .into_iter()
                .collect(),
            turned: plane.is_down(),
            title: format!("{name} is {}", pause_effect(info, lasts)),
        })
    };
    let spans = run.report.history.pauses_of(process);
    spans.filter(|span| paint.room(span.range) > Px::ZERO).filter_map(mark).collect()
}
