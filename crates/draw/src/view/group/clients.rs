//! What clients know: which value is confirmed, and what each read and write came to.

use crate::view::group::paint::{Paint, Sign};
use crate::view::group::pauses::pauses;
use crate::view::group::{Run, outside};
use crate::view::{Anchor, Area, Label, Lane, Point, Px, StepMark, Tone};
use leaseline::id::ProcessId;
use leaseline::protocol::Outcome;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::{RegisterOperation, StepBegun};
use leaseline::trace::words::{duration, quoted};

pub(super) fn draw(run: &Run<'_>, paint: &mut Paint, lanes: &mut [Lane]) {
    paint.begin_section();
    if !run.info.writes_outside {
        confirmed(run, paint);
    }
    for (place, client) in run.run_info.clients().enumerate() {
        let line = run.bands.client(place);
        paint.begin_section();
        heading(run, paint, &mut lanes[client.index()], line);
        let thick = Px::whole(14);
        lanes[client.index()].pauses = pauses(run, paint, client, (line - thick.half(), thick));
        for operation in run.group.operations.iter().filter(|it| it.client == client) {
            self::operation(run, paint, operation, line);
        }
        if run.info.writes_outside {
            outside::writes_of(run, paint, client, line);
        }
        lanes[client.index()].steps = requests(run, paint, client, line);
    }
}

/// Where it sends a read or a write: there it can be held and moved.
fn requests(run: &Run<'_>, paint: &Paint, client: ProcessId, line: Px) -> Vec<StepMark> {
    let begun = run.report.history.clients[client.index()].steps.iter();
    let mark = |step: &StepBegun| {
        let kind = run.run_info.steps[client.index()].get(step.step.index())?.kind;
        let at = paint.plane.point(paint.at(step.at), line);
        matches!(kind, "read" | "write").then(|| StepMark {
            step: step.step,
            at,
            begins: step.at,
            reach: Area::around(at, Px::whole(12)),
            sends: true,
            record: step.record,
            title: format!(
                "{} sends its {kind} at {}",
                run.name(client),
                run.run_info.time.hundredths(step.at)
            ),
        })
    };
    begun.filter_map(mark).collect()
}

fn heading(run: &Run<'_>, paint: &Paint, lane: &mut Lane, line: Px) {
    let (bands, room) = (&run.bands, run.bands.client_room());
    let is_down = bands.plane.is_down();
    let (name, room, from) = match is_down {
        true => (Point::new(line - Px::whole(4), Px::whole(16)), room - Px::whole(8), Px::whole(8)),
        false => {
            let name = Point::new(Px::whole(16), line + Px::whole(4));
            (name, bands.names - Px::whole(24), room.half())
        }
    };
    lane.heading = vec![Label::shortened(run.name(lane.process), name, Tone::Name, room)];
    let across = (line - from, line - from + bands.client_room());
    lane.area = paint.lane(across);
}

/// The newest value that a writer knows to be written. An old answer below it is seen at once.
fn confirmed(run: &Run<'_>, paint: &mut Paint) {
    let strip = run.bands.strip;
    let base = strip.0 + strip.1.half() + Px::whole(4);
    // Where time runs down, the strip is too narrow for a name.
    if !paint.plane.is_down() {
        let name = Point::new(Px::whole(16), base);
        paint.label(Label::fixed("confirmed", name, Anchor::Start, Tone::Name), "");
    }
    let writes = run.group.operations.iter().filter(|it| it.is_write);
    let mut known: Vec<(Instant, u32, Option<ProcessId>, &str)> = writes
        .filter_map(|it| Some((it.answered?, it.version?, it.by, it.value.as_str())))
        .collect();
    known.sort_by_key(|it| it.0);
    let first = (Instant::ZERO, 0, run.leader_at(Instant::ZERO), run.info.value.as_str());
    let mut shown = vec![first];
    // A write that is confirmed late may be older than what is known already.
    for one in known {
        if shown.last().is_none_or(|last| last.1 < one.1) {
            shown.push(one);
        }
    }
    let end = run.report.history.end;
    for (place, (from, _, by, value)) in shown.iter().enumerate() {
        let range = TimeRange::new(*from, shown.get(place + 1).map_or(end, |next| next.0));
        let hue = by.map_or(0, |by| run.look(by).hue);
        paint.area(range, strip, &format!("h{hue}-tint"));
        let value = quoted(value);
        let texts = match place {
            0 => vec![value],
            _ => vec![
                format!("{value}, confirmed at {}", run.run_info.time.hundredths(*from)),
                value,
            ],
        };
        let at = Point::new(paint.at(*from) + Px::whole(10), base);
        let room = paint.room(range) - Px::whole(26);
        paint.fitting(&texts, at, room, (Tone::Holder(hue), Anchor::Start), "t-em");
    }
}

/// A read or write: from the request to the answer, with what came of it.
fn operation(run: &Run<'_>, paint: &mut Paint, it: &RegisterOperation, y: Px) {
    let end = run.report.history.end;
    let (from, to) = (paint.at(it.sent), paint.at(it.answered.unwrap_or(end)));
    let stale = run.change.stale.iter().find(|(read, _)| *read == it.sent_record);
    let tone = if stale.is_some() { Tone::Outcome } else { Tone::Plain };
    let mut texts = says(run, it, stale.is_some());
    if let Some((_, known)) = stale {
        // How long before the read the newer value was known.
        let (x, up) = (paint.at(*known), y - Px::whole(10));
        let text = duration(it.sent.since(*known));
        let at = Point::new(Px((x + from).0 / 2), up + Px::whole(4));
        let room = from - x - Px::whole(4);
        if stands_before(paint, to, &texts, tone) {
            // The texts would lie on each other.
            texts = texts.into_iter().map(|says| format!("{says} by {text}")).collect();
        } else {
            paint.line(Point::new(x, y), Point::new(from, y), "late-dim");
            paint.fitting(&[text], at, room, (Tone::Bad, Anchor::Middle), "halo t-em");
        }
    }
    let class = if it.answered.is_some() { "asks" } else { "asks open" };
    paint.line(Point::new(from, y), Point::new(to, y), class);
    if let Some(by) = it.by {
        let hue = run.look(by).hue;
        paint.line(
            Point::new(to, y),
            Point::new(to, run.bands.replicas),
            &format!("m h{hue}-line"),
        );
    }
    let reach = Px::whole(3);
    paint.line(Point::new(from, y - reach), Point::new(from, y + reach), "sends");
    let Some(answered) = it.answered else {
        let tone = Tone::Strong;
        if paint.plane.is_down() {
            let room = (to - from, run.bands.client_room() - Px::whole(18));
            paint.beside(&texts, Point::new(from + Px::whole(14), y + Px::whole(6)), room, tone);
        } else {
            let at = Point::new(from + Px::whole(10), y - Px::whole(5));
            paint.fitting(&texts, at, to - from, (tone, Anchor::Start), "halo");
        }
        return;
    };
    let later = run.group.operations.iter().filter(|other| other.client == it.client);
    let next = later.map(|other| other.sent).filter(|sent| *sent >= answered).min();
    let until = next.map_or(paint.scale.end(), |at| paint.at(at));
    result(run, paint, y, (from, to, until), sign_of(run, it), (&texts, tone));
}

/// What became of an answered read or write.
pub(super) fn sign_of(run: &Run<'_>, it: &RegisterOperation) -> Sign {
    if run.change.stale.iter().any(|(read, _)| *read == it.sent_record) {
        return Sign::Harmful;
    }
    // Somebody knew of a newer value when the answer came, but not yet when the read was sent.
    let is_old = !it.is_write
        && run.group.operations.iter().any(|other| {
            other.version > it.version && other.answered.is_some() && other.answered < it.answered
        });
    if is_old { Sign::OldButAllowed } else { Sign::Decided(Outcome::Accepted) }
}

/// What came of a request that took `from` and `to`: its mark, and a text that may go on `until` there.
pub(super) fn result(
    run: &Run<'_>,
    paint: &mut Paint,
    y: Px,
    (from, to, until): (Px, Px, Px),
    sign: Sign,
    (texts, tone): (&[String], Tone),
) {
    let behind = to + Px::whole(12);
    let base = y + Px::whole(4);
    if paint.plane.is_down() {
        paint.mark(Point::new(behind, y), sign);
        let room =
            (until.max(behind + Px::whole(14)) - behind, run.bands.client_room() - Px::whole(24));
        let last = paint.scale.end() - Px::whole(32);
        let at = Point::new((behind + Px::whole(4)).min(last), y + Px::whole(12));
        paint.beside(texts, at, room, tone);
        return;
    }
    paint.mark(Point::new(behind, y), sign);
    if stands_before(paint, to, texts, tone) {
        let at = Point::new(from - Px::whole(8), base);
        paint.clear(texts, at, at.x - run.bands.names - Px::whole(4), (tone, Anchor::End));
    } else {
        let at = Point::new(to + BEHIND, base);
        paint.clear(texts, at, room_behind(paint, to), (tone, Anchor::Start));
    }
}

/// From the end of a request to the text behind its mark.
const BEHIND: Px = Px::whole(25);

/// How much room there is for a text behind the mark of a request that ended at `to`.
fn room_behind(paint: &Paint, to: Px) -> Px {
    paint.scale.end() - to - BEHIND
}

/// Whether that stands before the request, because it ended near the right edge. The last of the texts does
/// not say which value it was, so it is no reason to stay behind.
fn stands_before(paint: &Paint, to: Px, texts: &[String], tone: Tone) -> bool {
    let needed = texts.get(texts.len().saturating_sub(2));
    let needed = needed.map_or(Px::ZERO, |text| tone.font().width(text));
    !paint.plane.is_down() && needed > room_behind(paint, to)
}

fn says(run: &Run<'_>, it: &RegisterOperation, stale: bool) -> Vec<String> {
    let value = quoted(&it.value);
    let by = it.by.map_or("", |by| run.name(by));
    match (it.is_write, it.answered) {
        (_, None) => vec!["no answer".to_owned()],
        (true, _) => vec![format!("{value} is written"), "written".to_owned()],
        (false, _) if stale => {
            let short = format!("{value}: stale");
            vec![format!("{by} answers {value}: stale"), short, "stale".to_owned()]
        }
        (false, _) if sign_of(run, it) == Sign::OldButAllowed => {
            vec![format!("{by} answers {value}: allowed, asked before"), "allowed".to_owned()]
        }
        (false, _) => vec![format!("{by} answers {value}"), value],
    }
}
