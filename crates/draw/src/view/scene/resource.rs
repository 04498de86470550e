//! A resource's lane: a chart of tokens over time with a mark for each write.

use crate::view::{Anchor, Area, Label, Layout, Point, Px, Tone};
use leaseline::id::{FencingToken, ProcessId};
use leaseline::property::Report;
use leaseline::protocol::{Outcome, RequestKind};
use leaseline::trace::RunInfo;
use leaseline::trace::history::Operation;
use leaseline::trace::words;

use super::levels::Levels;
use super::stage::ResourceTrack;
use super::{
    Chart, Context, LabelRequests, Lane, LaneKind, Look, OperationMark, resource_labels, values,
};

/// The writes of one resource, in the order decided.
pub(super) fn operations(
    report: &Report,
    resource: ProcessId,
) -> impl DoubleEndedIterator<Item = &Operation> + Clone {
    let of = move |it: &&Operation| it.resource == resource;
    report.history.writes.iter().filter(of)
}

/// The tokens on the axis of a resource's chart; none where no tokens are shown.
pub(super) fn levels(
    run_info: &RunInfo,
    report: &Report,
    resource: ProcessId,
    layout: &Layout,
) -> Levels {
    if !layout.layers.tokens || !run_info.sees_tokens(resource) {
        return Levels::default();
    }
    let of = || operations(report, resource);
    let ordinals = !report.history.grants.iter().any(|it| it.token.is_some())
        && !of().any(|it| it.token.is_some());
    let mut tokens: Vec<u64> = report
        .history
        .grants
        .iter()
        .filter_map(|it| {
            if ordinals { Some(u64::from(it.ordinal.0.get())) } else { it.token.map(|it| it.0) }
        })
        .chain(of().filter_map(|it| it.token.map(|it| it.0)))
        .collect();
    if !ordinals && run_info.compares_tokens(resource) {
        tokens.extend(of().next().map(|it| it.highest_before.0));
        tokens.extend(of().map(|it| it.highest_after.0));
    }
    Levels::new(tokens, ordinals)
}

/// The place of an operation on the chart: at its token, or at that of its writer's grant.
pub(super) fn place(context: &Context<'_>, operation: &Operation, levels: &Levels) -> Px {
    let grant = operation.grant.and_then(|it| context.history.grants.get(it.index()));
    let number = match grant {
        Some(grant) if levels.ordinals => Some(FencingToken(u64::from(grant.ordinal.0.get()))),
        _ => operation.token.or_else(|| grant.and_then(|it| it.token)),
    };
    levels.across(number.unwrap_or_default())
}

/// The lane, and requests for its labels.
pub(super) fn lane(context: &Context<'_>, resource: ProcessId, labels: &mut LabelRequests) -> Lane {
    let stage = context.stage;
    let track = &stage.resources[context.run_info.resource_place(resource)];
    let middle = Px((track.lane.0 + track.lane.1).0 / 2) - Px::whole(6);
    let chart = chart(context, resource, track);
    let name = context.run_info.name(resource).to_owned();
    let area = stage.lane_area(track.lane);
    let checks = words::resource_checks(context.run_info.checks(resource));
    let mut lane = Lane {
        process: resource,
        name,
        kind: LaneKind::Resource,
        area,
        faults: super::fault::faults(context, resource, track.lane, labels),
        summary: format!("{}: {checks}", words::heading(context.run_info, resource)),
        heading: context.heading(resource, track.lane, middle, &[&checks]),
        ..Lane::default()
    };
    for pair in chart.line.windows(2) {
        // Where time runs down there is so little room that a text may cover it.
        if !stage.plane.is_down() {
            labels.placer.block(Area::between(pair[0], pair[1]).grown(Px::whole(2)));
        }
    }
    let reads = context.history.reads.iter();
    let reads = reads.filter(|it| it.resource == resource && it.sent_record.is_some());
    let mut before: Option<&Operation> = None;
    let mut values = Vec::new();
    lane.folds = context.folds.of_resource(stage, resource, |sent| {
        Some(place(context, context.operation(sent)?, &track.levels))
    });
    lane.folds.iter().for_each(|fold| labels.placer.block(fold.pill));
    let is_drawn = |it: &&Operation| !it.sent_record.is_some_and(|sent| context.folds.hides(sent));
    for operation in operations(context.report, resource).chain(reads).filter(is_drawn) {
        let at = stage.point(operation.decided, place(context, operation, &track.levels));
        if stage.shows(operation.decided) {
            labels
                .placer
                .block(Area::around(at, Px::whole(if operation.is_write { 9 } else { 6 })));
            lane.operations.push(operation_mark(context, operation, at));
            // A value that the same client writes again has no label.
            let again = before
                .is_some_and(|it| it.client == operation.client && it.value == operation.value);
            if operation.is_write && !again && track.values.is_none() && !operation.value.is_empty()
            {
                values.push((at, operation));
            }
            resource_labels::outcome_label(context, operation, at, track.lane, labels);
            before = Some(operation);
        }
    }
    resource_labels::value_labels(context, &values, track.lane, labels);
    resource_labels::fence_labels(context, resource, track, &chart, labels);
    lane.chart = Some(chart);
    lane.values = values::bands(context, resource, track);
    lane
}

fn chart(context: &Context<'_>, resource: ProcessId, track: &ResourceTrack) -> Chart {
    let stage = context.stage;
    let levels = &track.levels;
    let fenced = context.run_info.compares_tokens(resource) && !levels.ordinals;
    if !context.shows_tokens(resource) {
        return Chart::default();
    }
    let (from, to) = (stage.scale.start(), stage.scale.end());
    let mut line = Vec::new();
    let mut raised = Vec::new();
    let mut high: Option<Px> = None;
    for operation in operations(context.report, resource) {
        let level = if fenced {
            let before = levels.across(operation.highest_before);
            if high.is_none() {
                line.push(stage.plane.point(from, before));
                high = Some(before);
            }
            levels.across(operation.highest_after)
        } else {
            if operation.outcome != Outcome::Accepted {
                continue;
            }
            place(context, operation, levels)
        };
        let x = stage.scale.x_clamped(operation.decided);
        let rises =
            high.is_none_or(|high| if stage.plane.is_down() { level > high } else { level < high });
        if rises {
            if let Some(high) = high {
                line.push(stage.plane.point(x, high));
            }
            line.push(stage.plane.point(x, level));
            raised.push(operation.decided);
            high = Some(level);
        }
    }
    if let Some(high) = high {
        line.push(stage.plane.point(to, high));
    }
    let foot = if stage.plane.is_down() {
        track.lane.0 + Px::whole(3)
    } else {
        track.lane.1 - Px::whole(12)
    };
    let numbers = levels
        .numbers()
        .map(|(token, across)| {
            let (at, anchor) = if stage.plane.is_down() {
                (Point::new(across, Px::whole(30)), Anchor::Middle)
            } else {
                (Point::new(from - Px::whole(8), across + Px::whole(4)), Anchor::End)
            };
            Label::fixed(levels.text(token), at, anchor, Tone::Number)
        })
        .collect();
    let ends = |across| (stage.plane.point(from, across), stage.plane.point(to, across));
    Chart {
        fenced,
        foot: vec![stage.plane.point(to, foot), stage.plane.point(from, foot)],
        line,
        levels: levels.numbers().map(|(_, across)| ends(across)).collect(),
        numbers,
        raised,
    }
}

/// The mark of an operation at a point.
pub(super) fn operation_mark(
    context: &Context<'_>,
    operation: &Operation,
    at: Point,
) -> OperationMark {
    let client = operation.client;
    let name =
        operation.sent_record.and_then(|sent| context.history.message(sent)).map(|it| it.name);
    // One attempt with two decisions is a message that was duplicated.
    let first = operation.sent_record.and_then(|sent| context.operation(sent));
    let twin = first.is_some_and(|first| first.record < operation.record);
    // Reads of the own copy send nothing; they are counted.
    let own = || {
        let own = context.history.reads.iter().filter(|it| it.client == client);
        own.filter(|it| it.sent_record.is_none() && it.record <= operation.record).count()
    };
    let number = name.map_or_else(|| format!("own-{}", own()), |name| name.n.to_string());
    let mut id = format!("{}-{number}", context.run_info.name(client));
    if let Some(attempt) = name.map(|name| name.attempt).filter(|&attempt| attempt > 1) {
        id.push_str(&format!(".try{attempt}"));
    }
    if twin {
        id.push_str(".again");
    }
    OperationMark {
        id,
        kind: if operation.is_write { RequestKind::Write } else { RequestKind::Read },
        client,
        look: Look::of(client),
        at,
        decided: operation.decided,
        outcome: operation.outcome,
        stale: operation.stale,
        late: operation.late,
        record: operation.record,
        title: title(context, operation),
    }
}

fn title(context: &Context<'_>, operation: &Operation) -> String {
    let token = operation.token.filter(|_| context.shows_tokens(operation.resource));
    let token = token.map_or(String::new(), |token| format!(" with token {token}"));
    let mut title = format!(
        "{}: {}'s {}{token}: {}",
        context.run_info.time.instant(operation.decided),
        context.run_info.name(operation.client),
        if operation.is_write { "write" } else { "read" },
        operation.outcome.word(),
    );
    if let Some(reason) = operation.reason {
        title.push_str(&format!(", {}", reason.word()));
    }
    match (operation.stale, operation.late) {
        (true, _) => title.push_str(" (stale: a later holder's operation was accepted before)"),
        (_, true) => title.push_str(" (late: its grant was over)"),
        _ => {}
    }
    if operation.is_write {
        title.push_str(&format!(": “{}”", operation.value));
    }
    title
}
