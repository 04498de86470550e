//! Messages on their way, and the tokens that travel with them.

use crate::view::{Area, Density, Font, Placer, Point, Px};
use leaseline::id::ProcessId;
use leaseline::protocol::{Outcome, Payload};
use leaseline::time::Instant;
use leaseline::trace::Role;
use leaseline::trace::history::Message;
use leaseline::trace::words::{self, EventWords};

use super::stage::Room;
use super::{Context, Fate, Lane, Look, MessageMark, Tag};

/// All messages of one client: its requests, and what answers them.
pub(super) fn messages(context: &Context<'_>, client: ProcessId) -> Vec<MessageMark> {
    let mut list = Vec::new();
    for message in context.history.messages.iter().filter(|it| it.name.client == client) {
        let range = context.stage.scale.range();
        let last = message.arrivals().map(|it| it.at).max().or(message.arrives);
        if context.folds.hides(message.answers.unwrap_or(message.record)) {
            continue;
        }
        if message.sent > range.to || last.is_some_and(|last| last < range.from) {
            continue;
        }
        if message.arrival.is_none() {
            let arrives = message.arrives.unwrap_or(range.to);
            list.extend(mark(context, message, arrives, Fate::UnderWay, 0));
        }
        for (n, arrival) in message.arrivals().enumerate() {
            let fate = if arrival.lost.is_some() { Fate::Lost } else { Fate::Arrived };
            list.extend(mark(context, message, arrival.at, fate, n));
        }
    }
    list
}

/// Where on a resource's chart a message arrives or leaves: at the level of its token.
fn level(context: &Context<'_>, message: &Message) -> Option<Px> {
    let operation = context.operation(message.answers.unwrap_or(message.record))?;
    let Role::Resource(n) = context.run_info.role(operation.resource) else { return None };
    Some(super::resource::place(context, operation, &context.stage.resources[n.index()].levels))
}

fn mark(
    context: &Context<'_>,
    message: &Message,
    ends: Instant,
    fate: Fate,
    nth: usize,
) -> Option<MessageMark> {
    let stage = context.stage;
    let resource = [message.from, message.to]
        .into_iter()
        .find(|&it| matches!(context.run_info.role(it), Role::Resource(_)));
    let level = resource.and_then(|_| level(context, message));
    let dock = |process| stage.dock(context.run_info, process, level);
    let mut from = stage.point(message.sent, dock(message.from));
    let mut to = stage.point(ends, dock(message.to));
    match fate {
        // Lost when it was sent: a short line shows that it was sent at all.
        Fate::Lost if ends == message.sent => {
            to = from.towards(to, 0.4);
            let slant = Px::whole(6);
            to = stage.plane.point(stage.plane.along(to) + slant, stage.plane.across(to));
        }
        Fate::Lost => to = from.towards(to, 0.85),
        Fate::Arrived if resource == Some(message.to) => to = short_of(from, to, 9.0),
        _ => {}
    }
    // What lies outside of the plot is cut off.
    let inside = stage.plot().grown(Px(5)).part_inside(from, to);
    let (enters, leaves) = inside.filter(|(enters, leaves)| enters < leaves)?;
    (from, to) = (from.towards(to, enters), from.towards(to, leaves));
    let fate = match fate {
        Fate::Arrived if !stage.shows(ends) => Fate::UnderWay,
        fate => fate,
    };
    let bad = match message.payload {
        Payload::WriteAnswer { outcome, .. } => outcome == Outcome::Rejected,
        Payload::ReadAnswer { refused, .. } => refused.is_some(),
        _ => false,
    };
    Some(MessageMark {
        name: message.name,
        id: message.name.text(context.run_info.name(message.name.client)),
        look: Look::of(message.name.client),
        from,
        to,
        arrives: message.arrives,
        fate,
        to_resource: resource.is_some(),
        bad,
        again: nth > 0,
        pale: false,
        record: message.record,
        title: title(context, message, ends, fate),
    })
}

/// The point `pixels` before the end of a line.
fn short_of(from: Point, to: Point, pixels: f64) -> Point {
    let length = from.distance(to);
    if length <= pixels { to } else { from.towards(to, 1.0 - pixels / length) }
}

fn title(context: &Context<'_>, message: &Message, ends: Instant, fate: Fate) -> String {
    let (run_info, history) = (context.run_info, context.history);
    let words = EventWords { run_info, history, time: words::TimeFormat::instant };
    let who = words::process(run_info, message.from);
    let what = if context.stage.layers.tokens {
        words.sent(message, who)
    } else {
        words.sent(&without_token(message), who)
    };
    let ends = context.run_info.time.instant(ends);
    let end = match fate {
        Fate::Arrived => format!("arrives {ends}"),
        Fate::Lost => format!("lost {ends}"),
        Fate::UnderWay => "still under way".to_owned(),
    };
    format!(
        "{} (sent {}, {end})",
        words::capitalized(&what),
        context.run_info.time.instant(message.sent)
    )
}

fn without_token(message: &Message) -> Message {
    let mut message = message.clone();
    match &mut message.payload {
        Payload::Granted { token, .. } | Payload::Read { token, .. } => *token = None,
        Payload::Write(write) => write.token = None,
        _ => {}
    }
    message
}

/// Boxes with tokens, on the arrows of grants and writes.
pub(super) fn tags(context: &Context<'_>, lanes: &mut [Lane], placer: &mut Placer) {
    let stage = context.stage;
    if stage.room == Room::Tight || stage.density == Density::Min || stage.plane.is_down() {
        return;
    }
    for lane in lanes {
        let messages = lane.messages.iter().filter(|it| !it.again);
        lane.tags = messages.filter_map(|message| tag(context, message, placer)).collect();
    }
}

fn tag(context: &Context<'_>, message: &MessageMark, placer: &mut Placer) -> Option<Tag> {
    let stage = context.stage;
    let sent = context.history.message(message.record)?;
    if matches!(sent.payload, Payload::NewestToken { .. }) || !context.shows_tokens(sent.to) {
        return None;
    }
    let text = words::token_of(&sent.payload)?.to_string();
    let font = Font { bold: true, ..Font::SMALL };
    let (w, h) = (font.width(&text) + Px::whole(8), Px::whole(16));
    // In one row above the lock service where there is room, so that they are easy to compare.
    let row = stage.bar.0 - Px::whole(18);
    let (a, b) = (message.from, message.to);
    let run = (b.y - a.y).get();
    let share = if run == 0.0 { 0.5 } else { ((row - a.y).get() / run).clamp(0.1, 0.9) };
    let step = if run == 0.0 { 0.12 } else { 19.0 / run };
    let shares = [share, share - step, share - 2.0 * step, share - 3.0 * step];
    let middles = shares.into_iter().map(|share| a.towards(b, share.clamp(0.1, 0.9)));
    let boxes = middles.map(|at| Area { x: at.x - w.half(), y: at.y - h.half(), w, h });
    let area = placer.place_area(boxes)?;
    Some(Tag { look: message.look, area, text })
}
