//! The labels on a resource's chart.

use crate::view::{Anchor, Density, Font, LabelRequest, Place, Point, Px, Tone};
use leaseline::id::{FencingToken, ProcessId};
use leaseline::protocol::{Outcome, Reason};
use leaseline::resource::Check;
use leaseline::trace::history::Operation;

use super::resource::operations;
use super::stage::{ResourceTrack, Room};
use super::{Chart, Context, LabelRequests, Urgency};

/// Places left and right of a mark.
fn beside(context: &Context<'_>, at: Point, shift: i32) -> Vec<Place> {
    let gap = Px::whole(14);
    let place = |x, y, anchor| Place::new(Point::new(x, y), anchor);
    if context.stage.plane.is_down() {
        let rows = [24 + shift, -14 - shift, 36 + shift, -26 - shift];
        return rows
            .into_iter()
            .flat_map(|row| {
                let y = at.y + Px::whole(row);
                let edge = context.stage.size.x - Px::whole(3);
                [
                    place(at.x, y, Anchor::Middle),
                    place(edge, y, Anchor::End),
                    place(at.x - Px::whole(40), y, Anchor::Middle),
                ]
            })
            .collect();
    }
    let mut list = Vec::new();
    for row in [shift, shift - 16, shift + 16, shift - 31] {
        let y = at.y + Px::whole(row);
        list.push(place(at.x + gap, y, Anchor::Start));
        list.push(place(at.x - gap, y, Anchor::End));
    }
    list
}

/// Requests the label for the outcome of an operation.
pub(super) fn outcome_label(
    context: &Context<'_>,
    operation: &Operation,
    at: Point,
    lane: (Px, Px),
    labels: &mut LabelRequests,
) {
    // The newest token accepted before, whether or not the resource looked at it.
    let before = operations(context.report, operation.resource)
        .take_while(|it| it.record < operation.record)
        .filter(|it| it.outcome == Outcome::Accepted);
    let newest = before.filter_map(|it| it.token).max();
    let newest = newest.filter(|_| context.shows_tokens(operation.resource));
    // "Stale" is a word about tokens.
    let is_named = context.stage.layers.tokens || !operation.stale;
    if let Some((tone, texts)) = outcome(operation, newest).filter(|_| is_named) {
        let (places, within) = (beside(context, at, -3), context.within(lane));
        let request = LabelRequest::new(texts, tone, places, within);
        labels.add(Urgency::Outcome, operation.resource, request);
    }
}

/// Requests labels for the values of writes. Marks that stand close together share one: several would
/// find room here and there, and nobody could tell whose is whose.
pub(super) fn value_labels(
    context: &Context<'_>,
    writes: &[(Point, &Operation)],
    lane: (Px, Px),
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    if stage.density == Density::Min || stage.room == Room::Tight || stage.plane.is_down() {
        return;
    }
    let font = Font::LABEL;
    let quoted = |it: &Operation, room| format!("“{}”", font.shortened(&it.value, Px::whole(room)));
    let are_close = |(at, one): &(Point, &Operation), (to, next): &(Point, &Operation)| {
        let room = font.width(&quoted(one, 120)) + Px::whole(40);
        one.client == next.client && at.y == to.y && to.x - at.x < room
    };
    let mut told: Vec<Vec<&str>> = Vec::new();
    for group in writes.chunk_by(are_close) {
        let (Some((first, one)), Some((last, end))) = (group.first(), group.last()) else {
            continue;
        };
        let values: Vec<&str> = group.iter().map(|(_, write)| write.value.as_str()).collect();
        let again = group.len() > 1 && told.contains(&values);
        let (mut texts, places) = if group.len() == 1 {
            let texts = [220, 120, 70].map(|room| quoted(one, room)).to_vec();
            (texts, beside(context, *first, 14))
        } else {
            let joint = if group.len() == 2 { "and" } else { "to" };
            let both = |room| format!("{} {joint} {}", quoted(one, room), quoted(end, room));
            let texts = match again {
                true => vec!["the same again".to_owned(), "again".to_owned()],
                false => vec![both(160), both(100), format!("{} writes", group.len())],
            };
            let y = first.y + Px::whole(26);
            let below = Place::new(Point::new(first.x.towards(last.x, 0.5), y), Anchor::Middle);
            let right =
                beside(context, *last, 14).into_iter().filter(|it| it.anchor == Anchor::Start);
            let left =
                beside(context, *first, 14).into_iter().filter(|it| it.anchor == Anchor::End);
            (texts, [below].into_iter().chain(right).chain(left).collect())
        };
        texts.dedup();
        told.push(values);
        let request = LabelRequest::new(texts, Tone::Plain, places, context.within(lane));
        labels.add(Urgency::Remark, one.resource, request);
    }
}

/// The label for a write's outcome, if it is worth one.
fn outcome(operation: &Operation, newest: Option<FencingToken>) -> Option<(Tone, Vec<String>)> {
    let short = |text: &str| text.to_owned();
    let token = operation.token;
    let highest = operation.highest_before;
    match (operation.outcome, operation.reason) {
        (Outcome::Accepted, _) if operation.stale && !operation.is_write => {
            Some((Tone::Outcome, vec![short("a stale read"), short("stale")]))
        }
        (Outcome::Accepted, _) if operation.stale => {
            let mut texts = Vec::new();
            if let (Some(token), Some(newest)) = (token, newest) {
                texts.push(format!("{token} after {newest}: accepted anyway"));
                texts.push(format!("{token} after {newest}: accepted"));
            }
            texts.extend([short("stale, accepted anyway"), short("stale")]);
            Some((Tone::Outcome, texts))
        }
        (Outcome::Accepted, _) => None,
        (Outcome::Rejected, Some(Reason::StaleToken)) => {
            let mut texts = Vec::new();
            if let Some(token) = token {
                texts.push(format!("{token} < {highest}: rejected"));
            }
            texts.push(short("rejected"));
            Some((Tone::Outcome, texts))
        }
        (Outcome::Rejected, reason) => {
            let why = reason.map(|it| format!("rejected: {}", it.word()));
            let texts = why.into_iter().chain([short("rejected")]).collect();
            Some((Tone::Outcome, texts))
        }
        (Outcome::Deduplicated, _) => Some((
            Tone::Strong,
            vec![short("seen before: not applied again"), short("deduplicated")],
        )),
    }
}

/// Requests the labels of the fence: what the line is, and where it rose.
pub(super) fn fence_labels(
    context: &Context<'_>,
    resource: ProcessId,
    track: &ResourceTrack,
    chart: &Chart,
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    let within = context.within(track.lane);
    if !chart.fenced {
        let texts: &[&str] = match context.run_info.checks(resource)[0] {
            Check::None => &["no fence: every write is applied", "no fence"],
            Check::External => &["no fence is possible: every write is applied", "no fence"],
            _ => &[],
        };
        let texts = texts.iter().map(|&text| text.to_owned()).collect();
        let places = if stage.plane.is_down() {
            vec![Place::new(
                Point::new(track.lane.1, stage.scale.start() + Px::whole(14)),
                Anchor::End,
            )]
        } else {
            vec![Place::new(
                Point::new(stage.scale.start() + Px::whole(8), track.lane.1 - Px::whole(8)),
                Anchor::Start,
            )]
        };
        let tone = Tone::Faint;
        let request = LabelRequest::new(texts, tone, places, within);
        labels.add_remark(Urgency::Belief, resource, request);
        return;
    }
    if let (Some(first), false) = (chart.line.first(), stage.plane.is_down()) {
        let x = stage.scale.start() + Px::whole(8);
        let places = [-8, 15]
            .map(|dy| Place::new(Point::new(x, first.y + Px::whole(dy)), Anchor::Start))
            .to_vec();
        let texts = vec!["highest token seen".to_owned()];
        labels.add(
            Urgency::Belief,
            resource,
            LabelRequest::new(texts, Tone::Fence, places, within),
        );
    }
    // Only the last rise has a label.
    let Some(&raised) = chart.raised.last() else { return };
    let mut rises = operations(context.report, resource).filter(|it| it.decided == raised);
    let Some(operation) = rises.next_back().filter(|it| stage.shows(it.decided)) else { return };
    rise(context, operation, track, labels);
}

fn rise(
    context: &Context<'_>,
    operation: &Operation,
    track: &ResourceTrack,
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    let highest = operation.highest_after;
    let at = stage.point(operation.decided, track.levels.across(highest));
    let texts = vec![
        format!("the fence rises to {highest}: lower tokens are refused from here"),
        format!("the fence rises to {highest}"),
        format!("fence: {highest}"),
    ];
    let places = if stage.plane.is_down() {
        let y = at.y - Px::whole(13);
        vec![
            Place::new(Point::new(at.x + Px::whole(16), y), Anchor::End),
            Place::new(Point::new(at.x + Px::whole(16), y - Px::whole(12)), Anchor::End),
            Place::new(Point::new(at.x + Px::whole(16), at.y + Px::whole(22)), Anchor::End),
        ]
    } else {
        let x = at.x - Px::whole(14);
        [4, -13, 20].map(|dy| Place::new(Point::new(x, at.y + Px::whole(dy)), Anchor::End)).to_vec()
    };
    let within = context.within(track.lane);
    let tone = Tone::FenceStrong;
    labels.add(
        Urgency::Outcome,
        operation.resource,
        LabelRequest::new(texts, tone, places, within),
    );
}
