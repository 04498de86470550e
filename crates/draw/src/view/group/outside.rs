//! Writes to a resource outside the group: what came of each, and the highest term that the resource has
//! seen. Only its own check can refuse a leader that is none any more.

use crate::view::group::Run;
use crate::view::group::clients::result;
use crate::view::group::paint::{Paint, Sign};
use crate::view::scene::Levels;
use crate::view::{
    Anchor, Chart, Density, Ground, Label, Lane, LaneKind, Layout, Look, OperationMark, Point, Px,
    Tone,
};
use leaseline::id::{FencingToken, ProcessId, RecordNo};
use leaseline::property::FindingId;
use leaseline::protocol::{Outcome, RequestKind};
use leaseline::time::Instant;
use leaseline::trace::history::{Operation, RoleSpan};
use leaseline::trace::words::{capitalized, resource_checks};

/// What the resource decided about a client's writes, in the client's row.
pub(super) fn writes_of(run: &Run<'_>, paint: &mut Paint, client: ProcessId, y: Px) {
    for write in run.report.history.writes.iter().filter(|it| it.client == client) {
        let (from, to) = (paint.at(asked(run, write)), paint.at(write.decided));
        paint.line(Point::new(from, y), Point::new(to, y), "asks");
        let reach = Px::whole(3);
        paint.line(Point::new(from, y - reach), Point::new(from, y + reach), "sends");
        let term = write.token.unwrap_or_default();
        let (sign, text) = match (write.outcome, is_harmful(run, write.record)) {
            (Outcome::Rejected, _) => {
                let seen = write.highest_before;
                (Sign::Decided(write.outcome), format!("refused: term {term} < {seen}"))
            }
            (_, true) => {
                let seen = highest_before(run, write);
                (Sign::Harmful, format!("accepted: term {term} after {seen}"))
            }
            _ => (Sign::Decided(write.outcome), format!("accepted, term {term}")),
        };
        let is_well = sign == Sign::Decided(Outcome::Accepted);
        let tone = if is_well { Tone::Plain } else { Tone::Outcome };
        let short = if write.outcome == Outcome::Rejected { "refused" } else { "accepted" };
        let texts = [text, short.to_owned()];
        result(run, paint, y, (from, to, paint.scale.end()), sign, (&texts, tone));
    }
}

/// When the client asked for a write. Its leader may have passed it on much later.
fn asked(run: &Run<'_>, write: &Operation) -> Instant {
    let history = &run.report.history;
    let passed_on = write.sent_record.and_then(|sent| history.message(sent));
    let first = passed_on.and_then(|passed_on| {
        let n = (passed_on.name.kind, passed_on.name.n);
        let mut messages = history.messages.iter();
        messages.find(|it| it.from == write.client && (it.name.kind, it.name.n) == n)
    });
    first.map_or(write.sent, |it| it.sent)
}

/// Whether a write of a leader that had been replaced was accepted.
fn is_harmful(run: &Run<'_>, write: RecordNo) -> bool {
    let mut findings = run.report.findings.iter();
    findings.any(|it| it.id == FindingId::StaleWriteAccepted && it.records.contains(&write))
}

/// The highest term with which anything was accepted before. A resource that does not check keeps none.
fn highest_before(run: &Run<'_>, write: &Operation) -> FencingToken {
    let writes = run.report.history.writes.iter().take_while(|it| it.record != write.record);
    let accepted = writes.filter(|it| it.outcome == Outcome::Accepted);
    accepted.filter_map(|it| it.token).max().unwrap_or_default()
}

/// The row of the resource: the highest term that it has seen, and each write at its term.
pub(super) fn row(run: &Run<'_>, paint: &mut Paint, lanes: &mut [Lane], layout: &Layout) {
    let history = &run.report.history;
    let Some(resource) = history.writes.first().map(|it| it.resource) else { return };
    paint.begin_section();
    let lane = &mut lanes[resource.index()];
    let (from, to) = (run.bands.end, run.bands.bottom);
    lane.kind = LaneKind::Resource;
    lane.area = paint.lane((from, to));
    let levels = levels(run, paint, layout);
    heading(run, lane, &levels);
    let chart = chart(run, paint, resource, &levels);
    if !paint.plane.is_down() && layout.density == Density::Full && !layout.low {
        lane.labels = words(run, paint, &levels);
    }
    for write in &history.writes {
        let at = (paint.at(write.decided), levels.across(write.token.unwrap_or_default()));
        let is_by = |it: &&RoleSpan| write.token == Some(FencingToken(it.term.into()));
        let leader = run.group.leaders().find(is_by);
        if let Some(leader) = leader {
            let place = run.replicas().iter().position(|it| *it == leader.replica);
            let bar = run.bands.bar_at(place.unwrap_or_default()) + run.bands.bar;
            let class = format!("m op h{}-line", run.look(leader.replica).hue);
            paint.line(Point::new(at.0, bar), Point::new(at.0, at.1), &class);
        }
        let look = leader.map_or(Look::default(), |it| run.look(it.replica));
        lane.operations.push(mark(run, write, look, paint.plane.point(at.0, at.1)));
    }
    lane.chart = Some(chart);
}

fn levels(run: &Run<'_>, paint: &Paint, layout: &Layout) -> Levels {
    let writes = &run.report.history.writes;
    let known = writes.iter().flat_map(|it| {
        // Zero: nothing was seen before, or nobody looks.
        [it.token.unwrap_or_default(), it.highest_before].into_iter().filter(|it| it.0 > 0)
    });
    let mut levels = Levels::new(known.map(|it| it.0).collect(), false);
    let (from, to) = (run.bands.end, run.bands.bottom);
    match (paint.plane.is_down(), layout.density) {
        (true, _) => levels.lay(from + Px::whole(16), to - Px::whole(12), Px::whole(14)),
        (_, Density::Full) if !layout.low => {
            levels.lay(to - Px::whole(32), from + Px::whole(28), Px::whole(14))
        }
        _ => levels.lay(to - Px::whole(18), from + Px::whole(14), Px::whole(14)),
    }
    levels
}

fn heading(run: &Run<'_>, lane: &mut Lane, levels: &Levels) {
    let (bands, name) = (&run.bands, capitalized(run.name(lane.process)));
    let checks = match run.run_info.compares_tokens(lane.process) {
        true => "checks the term".to_owned(),
        false => resource_checks(run.run_info.checks(lane.process)),
    };
    lane.summary = format!("{name}: {checks}");
    let middle = Px((bands.end + bands.bottom).0 / 2);
    lane.heading = if bands.plane.is_down() {
        let at = Point::new(bands.end + Px::whole(4), Px::whole(16));
        vec![Label::shortened(&name, at, Tone::Name, bands.bottom - at.x)]
    } else {
        let x = Px::whole(16);
        let room = bands.names - x - levels.width() - Px::whole(16);
        let line = |below, text: &str, tone| {
            Label::shortened(text, Point::new(x, middle + Px::whole(below)), tone, room)
        };
        vec![line(-4, &name, Tone::Name), line(12, &checks, Tone::Faint)]
    };
}

/// The highest term seen, and what is refused below it. Without a check: the highest accepted.
fn chart(run: &Run<'_>, paint: &Paint, resource: ProcessId, levels: &Levels) -> Chart {
    let (plane, bands) = (paint.plane, &run.bands);
    let (start, end) = (paint.scale.start(), paint.scale.end());
    let fenced = run.run_info.compares_tokens(resource);
    let writes = run.report.history.writes.iter();
    let first = writes.clone().next().map_or(FencingToken(0), |it| it.highest_before);
    let mut line = Vec::new();
    let mut high = (first.0 > 0).then_some(first);
    line.extend(high.map(|first| plane.point(start, levels.across(first))));
    for write in writes.filter(|it| it.outcome == Outcome::Accepted) {
        let (token, along) = (write.token.unwrap_or_default(), paint.at(write.decided));
        if high.is_none_or(|high| high < token) {
            line.extend(high.map(|high| plane.point(along, levels.across(high))));
            line.push(plane.point(along, levels.across(token)));
            high = Some(token);
        }
    }
    line.extend(high.map(|high| plane.point(end, levels.across(high))));
    let foot = if plane.is_down() { bands.end + Px::whole(4) } else { bands.bottom - Px::whole(8) };
    let numbers = levels.numbers().map(|(term, across)| match plane.is_down() {
        true => (term.to_string(), Point::new(across, Px::whole(30)), Anchor::Middle),
        false => {
            let at = Point::new(start - Px::whole(8), across + Px::whole(4));
            (format!("term {term}"), at, Anchor::End)
        }
    });
    Chart {
        fenced,
        foot: vec![plane.point(end, foot), plane.point(start, foot)],
        line,
        levels: levels
            .numbers()
            .map(|(_, across)| (plane.point(start, across), plane.point(end, across)))
            .collect(),
        numbers: numbers
            .map(|(text, at, anchor)| Label::fixed(text, at, anchor, Tone::Number))
            .collect(),
        raised: Vec::new(),
    }
}

/// What the line is, and from where on a lower term is refused.
fn words(run: &Run<'_>, paint: &Paint, levels: &Levels) -> Vec<Label> {
    let writes = &run.report.history.writes;
    let raising = writes.iter().find(|it| it.highest_before < it.highest_after);
    let Some(raising) = raising else { return Vec::new() };
    let along = paint.at(raising.decided);
    let term = raising.highest_after;
    let label = |text: String, x: Px, term, above, anchor| {
        let at = Point::new(x, levels.across(term) - Px::whole(above));
        Label { ground: Ground::Surface, ..Label::fixed(text, at, anchor, Tone::Fence) }
    };
    let start = paint.scale.start() + Px::whole(10);
    let says = format!("term {term}: lower terms are refused from here");
    let mut labels = vec![label(says, along - Px::whole(14), term, -4, Anchor::End)];
    if raising.highest_before.0 > 0 {
        let seen = "highest term seen".to_owned();
        labels.push(label(seen, start, raising.highest_before, 6, Anchor::Start));
    }
    labels.retain(|it| it.area().x >= paint.scale.start());
    labels
}

fn mark(run: &Run<'_>, write: &Operation, look: Look, at: Point) -> OperationMark {
    let (client, term) = (run.name(write.client), write.token.unwrap_or_default());
    let message = write.sent_record.and_then(|sent| run.report.history.message(sent));
    let n = message.map_or(1, |it| it.name.n);
    let (when, what) = (run.run_info.time.instant(write.decided), write.outcome.word());
    OperationMark {
        id: format!("{client}-{n}"),
        kind: RequestKind::Write,
        client: write.client,
        look,
        at,
        decided: write.decided,
        outcome: write.outcome,
        stale: is_harmful(run, write.record),
        late: false,
        record: write.record,
        title: format!("{when}: {client}'s write with term {term}: {what}"),
    }
}
