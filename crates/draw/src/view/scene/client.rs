//! A client's lane: its line, its steps, what it believes, and its labels.

use crate::view::{Anchor, LabelRequest, Place, Point, Px, Tone};
use leaseline::id::{ProcessId, StepNo};
use leaseline::kernel::Thread;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::StepInfo;
use leaseline::trace::history::{Belief, StepBegun};
use leaseline::trace::words;

use super::stage::{ClientTrack, Room};
use super::{
    BeliefBand, Context, LabelRequests, Lane, LaneKind, Look, OperationMark, StepMark, Stroke,
    StrokeKind, Urgency, client_labels, fault, message, pause, resource, session,
};

/// One client's lane, and requests for its labels.
pub(super) fn lane(context: &Context<'_>, client: ProcessId, labels: &mut LabelRequests) -> Lane {
    let stage = context.stage;
    let track = stage.clients[client.index()];
    let look = Look::of(client);
    let delay = link(context, client);
    let notes: Vec<&str> = delay.iter().map(String::as_str).collect();
    let heading = context.heading(client, track.lane, track.line, &notes);
    let badge = heading.first().map(|label| (look, label.at.shifted(-Px::whole(13), -Px(45))));
    let name = context.run_info.name(client).to_owned();
    let area = stage.lane_area(track.lane);
    let mut lane = Lane {
        process: client,
        name,
        kind: LaneKind::Client(look),
        area,
        summary: words::heading(context.run_info, client),
        badge,
        heading,
        activity: activity(context, client, track),
        sends: sends(context, client, track),
        steps: steps(context, client, track),
        crashes: crashes(context, client, track),
        pauses: pause::pauses(context, client, track, labels),
        faults: fault::faults(context, client, track.lane, labels),
        messages: message::messages(context, client),
        folds: context.folds.of_client(stage, client, track),
        operations: own_reads(context, client, track),
        ..Lane::default()
    };
    for stroke in &lane.activity {
        let thick = Px::whole(2);
        labels.placer.block(crate::view::Area::between(stroke.from, stroke.to).grown(thick));
    }
    for fold in &lane.folds {
        labels.placer.block(fold.pill);
    }
    if stage.room > Room::Tight {
        for message in &lane.messages {
            labels.placer.line(message.from, message.to);
        }
    }
    let beliefs = &context.history.clients[client.index()].beliefs;
    for belief in beliefs.iter().filter(|_| stage.layers.beliefs) {
        bands(context, belief, track, look, &mut lane, labels);
    }
    session::session(context, client, track, &mut lane, labels);
    if stage.room > Room::Tight {
        client_labels::client_labels(context, client, track, labels);
    }
    lane
}

/// How long the client's messages take: the shortest time to whom it writes first, since a fault
/// can only make it longer.
fn link(context: &Context<'_>, client: ProcessId) -> Option<String> {
    let from = || context.history.messages.iter().filter(|it| it.from == client);
    let to = from().next()?.to;
    let delays = from().filter(|it| it.to == to);
    let delay = delays.filter_map(|it| Some(it.arrives?.since(it.sent))).min()?;
    Some(format!("{} one way", words::duration(delay)))
}

/// The pieces of the client's line: none while it is frozen or down.
fn activity(context: &Context<'_>, client: ProcessId, track: ClientTrack) -> Vec<Stroke> {
    let stage = context.stage;
    let history = &context.history.clients[client.index()];
    let until = context.config.until;
    let begins = history.steps.first().map_or(until, |step| step.at);
    let over = history.program_over.unwrap_or(until);
    let pauses = context.history.pauses_of(client);
    let mut gaps: Vec<TimeRange> = pauses
        .filter(|it| context.run_info.pauses[usize::from(it.pause)].scope == Thread::Any)
        .map(|it| it.range)
        .chain(context.history.outages_of(client).map(|outage| outage.range))
        .collect();
    gaps.sort_by_key(|gap| gap.from);
    let mut pieces = vec![
        (TimeRange::new(Instant::ZERO, begins), StrokeKind::Idle),
        (TimeRange::new(begins, over), StrokeKind::Runs),
        (TimeRange::new(over, until), StrokeKind::Idle),
    ];
    let program = &context.run_info.steps[client.index()];
    for (n, step) in history.steps.iter().enumerate() {
        if program.get(step.step.index()).is_some_and(|it| it.kind == "work") {
            let ends = history.steps.get(n + 1).map_or(over, |next| next.at);
            pieces.push((TimeRange::new(step.at, ends), StrokeKind::Works));
        }
    }
    let mut list = Vec::new();
    for (piece, kind) in pieces {
        let mut from = piece.from;
        for gap in gaps.iter().filter(|gap| gap.to > piece.from && gap.from < piece.to) {
            push(stage, TimeRange::new(from, gap.from), track, kind, &mut list);
            from = from.max(gap.to);
        }
        push(stage, TimeRange::new(from, piece.to), track, kind, &mut list);
    }
    list
}

fn push(
    stage: &super::Stage,
    range: TimeRange,
    track: ClientTrack,
    kind: StrokeKind,
    list: &mut Vec<Stroke>,
) {
    if stage.area(range, (track.line, track.line)).is_some() {
        let along = |at| stage.plane.point(stage.scale.x_clamped(at), track.line);
        list.push(Stroke { from: along(range.from), to: along(range.to), kind });
    }
}

/// Where it crashed.
fn crashes(context: &Context<'_>, client: ProcessId, track: ClientTrack) -> Vec<Point> {
    let down = context.history.outages_of(client).map(|outage| outage.range.from);
    down.filter(|&at| context.stage.shows(at))
        .map(|at| context.stage.point(at, track.line))
        .collect()
}

/// Where it read its own copy, which no other process takes part in.
fn own_reads(context: &Context<'_>, client: ProcessId, track: ClientTrack) -> Vec<OperationMark> {
    let reads = context.history.reads.iter().filter(|it| it.client == client);
    let own = reads.filter(|it| it.sent_record.is_none() && context.stage.shows(it.decided));
    own.map(|it| {
        let at = context.stage.point(it.decided, track.line);
        resource::operation_mark(context, it, at)
    })
    .collect()
}

/// Where it sends something.
fn sends(context: &Context<'_>, client: ProcessId, track: ClientTrack) -> Vec<Point> {
    let sent = context.history.messages.iter().filter(|it| it.from == client);
    let shown = sent.filter(|it| context.stage.shows(it.sent) && !context.folds.hides(it.record));
    shown.map(|it| context.stage.point(it.sent, track.line)).collect()
}

fn steps(context: &Context<'_>, client: ProcessId, track: ClientTrack) -> Vec<StepMark> {
    let stage = context.stage;
    let history = &context.history.clients[client.index()];
    let mut list = Vec::new();
    for (n, step) in history.steps.iter().enumerate() {
        let ends = history.steps.get(n + 1).map(|next| next.at).or(history.program_over);
        let range = TimeRange::new(step.at, ends.unwrap_or(context.config.until));
        if !stage.shows(step.at) {
            continue;
        }
        let reach = (track.line - Px::whole(12), track.line + Px::whole(12));
        let at = stage.point(step.at, track.line);
        list.push(StepMark {
            step: step.step,
            at,
            begins: step.at,
            reach: stage.area(range, reach).unwrap_or(crate::view::Area::around(at, Px::whole(12))),
            sends: info(context, client, step.step).is_some_and(step_sends),
            record: step.record,
            title: step_title(context, client, step),
        });
    }
    list
}

/// What a step of the program is.
pub(super) fn info<'a>(
    context: &Context<'a>,
    client: ProcessId,
    step: StepNo,
) -> Option<&'a StepInfo> {
    context.run_info.steps[client.index()].get(step.index())
}

fn step_sends(step: &StepInfo) -> bool {
    matches!(
        step.kind,
        "acquire" | "try_acquire" | "check" | "read" | "write" | "release" | "fence_out"
    )
}

fn step_title(context: &Context<'_>, client: ProcessId, step: &StepBegun) -> String {
    let what = info(context, client, step.step);
    let name = context.run_info.name(client);
    let mut title = format!("{name}, step {}", step.step.0 + 1);
    if let Some(what) = what {
        title.push_str(": ");
        title.push_str(&what.kind.replace('_', " "));
        if let Some(label) = &what.label {
            title.push_str(&format!(" ({label})"));
        }
    }
    title.push_str(&format!(", began at {}", context.run_info.time.instant(step.at)));
    if step.due < step.at {
        title.push_str(&format!("; it was due at {}", context.run_info.time.instant(step.due)));
    }
    title
}

/// A belief in parts, right and wrong, with its labels and guides.
fn bands(
    context: &Context<'_>,
    belief: &Belief,
    track: ClientTrack,
    look: Look,
    lane: &mut Lane,
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    let name = context.spoken(belief.client);
    for (range, is_right) in context.history.belief_parts(belief) {
        let late = !is_right;
        let Some(area) = stage.area(range, track.belief) else { continue };
        labels.placer.block(area);
        let length = words::duration(range.length());
        let title = if late {
            format!("{name} still believes that it holds the lease, {length} after its end")
        } else {
            format!("{name} believes that it holds the lease, and it does: {length}")
        };
        if late {
            let along = stage.scale.x_clamped(range.from);
            if stage.shows(range.from) {
                let reach = (track.belief.0 - Px::whole(4), stage.bar.0);
                lane.guides
                    .push((stage.plane.point(along, reach.0), stage.plane.point(along, reach.1)));
            }
        }
        let texts = if late {
            vec![
                format!("still believes, {length} after expiry"),
                format!("still believes, {length}"),
                "still believes".to_owned(),
            ]
        } else {
            vec!["believes it is the holder".to_owned(), "believes".to_owned()]
        };
        if stage.room > Room::Tight {
            let urgency = if late { Urgency::Wakes } else { Urgency::Belief };
            let tone = if late { Tone::Bad } else { Tone::Holder(look.hue) };
            let places = under(stage, range, track);
            let within = context.within(track.lane);
            labels.add(urgency, belief.client, LabelRequest::new(texts, tone, places, within));
        }
        let record = belief.began;
        lane.beliefs.push(BeliefBand { look, area, late, range, record, title });
    }
}

/// Places below a band, or to its right where time runs down.
fn under(stage: &super::Stage, range: TimeRange, track: ClientTrack) -> Vec<Place> {
    let (from, to) = (stage.scale.x_clamped(range.from), stage.scale.x_clamped(range.to));
    if stage.plane.is_down() {
        let x = track.belief.1 + Px::whole(5);
        let rows = ((to - from).0 / 140).clamp(1, 12);
        return (0..rows)
            .map(|row| Place::new(Point::new(x, from + Px::whole(12 + 14 * row)), Anchor::Start))
            .collect();
    }
    let y = track.belief.1 + Px::whole(14);
    let columns = ((to - from).0 / 200).clamp(1, 16);
    let mut list: Vec<_> = (0..columns)
        .map(|column| from + Px::whole(5 + 20 * column))
        .map(|x| Place::new(Point::new(x, y), Anchor::Start))
        .collect();
    list.insert(1, Place::new(Point::new(to - Px::whole(5), y), Anchor::End));
    list
}
