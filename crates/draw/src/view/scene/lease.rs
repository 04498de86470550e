//! The bars of the lock service's lane: each grant for as long as it held, and what is written on it.

use crate::view::{Anchor, Area, Density, Font, Label, Point, Px, Tone};
use leaseline::protocol::GrantEnd;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::Grant;
use leaseline::trace::words;

use super::{Context, LabelRequests, Lane, LeaseBar, Look, bar_text};

/// Draws one grant for as long as it held without a break.
pub(super) fn bar(
    context: &Context<'_>,
    grant: &Grant,
    held: TimeRange,
    lane: &mut Lane,
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    // A lease that never ends within the run is drawn to its end.
    let until = context.config.until;
    let range = TimeRange::new(held.from, held.to.min(until));
    let Some(area) = stage.area(range, stage.bar) else { return };
    labels.placer.block(area);
    let overtime = grant.overtime().filter(|it| it.to == held.to && it.from < until);
    let in_time = TimeRange::new(range.from, overtime.map_or(range.to, |over| over.from));
    let in_time = stage.area(in_time, stage.bar);
    let name = context.spoken(grant.client);
    let ends = ending(context, grant, held.to, until);
    let number = stage.layers.tokens.then(|| match grant.token {
        Some(token) => format!("#{token}"),
        None => format!("grant {}", grant.ordinal),
    });
    let mut title = match grant.token.filter(|_| stage.layers.tokens) {
        Some(token) => format!("Grant {}, token {token}", grant.ordinal),
        None => format!("Grant {}", grant.ordinal),
    };
    title.push_str(&format!(
        ": {name} holds the lease from {}",
        context.run_info.time.instant(held.from)
    ));
    if let Some(ends) = &ends {
        title.push_str(&format!(", {ends}"));
    }
    if let Some(over) = overtime {
        let length = words::duration(over.length());
        let over = context.run_info.time.instant(over.from);
        title.push_str(&format!(". Its TTL was over at {over}, {length} before"));
    }
    let mut bar = LeaseBar {
        grant: grant.ordinal,
        token: grant.token,
        look: Look::of(grant.client),
        area,
        overtime: overtime.and_then(|it| stage.area(it, stage.bar)),
        badge: None,
        labels: Vec::new(),
        record: grant.record,
        title,
    };
    if stage.plane.is_down() {
        let fits = |number: &String| Font::NAME.width(number) <= area.w;
        let room = in_time.filter(|it| it.h >= Px::whole(18));
        if let Some((number, room)) = number.filter(fits).zip(room) {
            let at = Point::new(room.middle().x, clear(context, room, 110) + Px::whole(4));
            bar.labels.push(Label::fixed(number, at, Anchor::Middle, Tone::Name));
        }
    } else {
        // Where the end of the TTL can be seen, it says more than that of the lease.
        let over = overtime.filter(|_| bar.overtime.is_some_and(|it| it.w > Px::whole(60)));
        let ends = over.map_or(ends, |over| {
            Some(format!("TTL over {}", context.run_info.time.instant(over.from)))
        });
        if let Some(in_time) = in_time {
            let name = context.run_info.name(grant.client);
            write_on(&mut bar, in_time, number, name, ends, stage.density);
        }
    }
    if let Some(area) = bar.overtime {
        still_held(context, grant, area, lane);
    }
    lane.leases.push(bar);
}

/// A place near the middle of a vertical bar, so many tenths of a pixel away from the marks of refusals.
pub(super) fn clear(context: &Context<'_>, area: Area, apart: i32) -> Px {
    let stage = context.stage;
    let along = |at| stage.scale.x_from_instant(at);
    let marks: Vec<_> = context.history.refusals.iter().map(|it| along(it.at)).collect();
    let shares = [0.5, 0.45, 0.55, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8];
    let mut places = shares.into_iter().map(|share| area.y.towards(area.bottom(), share));
    let near = |y: Px| marks.iter().any(|mark| (*mark - y).0.abs() < apart);
    places.find(|&y| !near(y)).unwrap_or(area.middle().y)
}

/// Says on the part of a bar after the end of the TTL that the lease holds.
fn still_held(context: &Context<'_>, grant: &Grant, area: Area, lane: &mut Lane) {
    let ended = grant.ended.filter(|(at, _)| *at <= context.config.until);
    let until = ended
        .map_or(String::new(), |(at, _)| format!(" until {}", context.run_info.time.instant(at)));
    let texts =
        [format!("TTL over, still held{until}"), format!("still held{until}"), "still held".into()];
    let tone = Tone::Holder(Look::of(grant.client).hue);
    bar_text::write(context, lane, area, tone, texts, ["still", "held"]);
}

/// How a grant ended, for the bar's right end.
fn ending(context: &Context<'_>, grant: &Grant, to: Instant, until: Instant) -> Option<String> {
    match grant.ended {
        Some((at, by)) if at <= until && at == to => {
            let at = context.run_info.time.instant(at);
            Some(match by {
                GrantEnd::Expiry => format!("expires {at}"),
                GrantEnd::Release => format!("released {at}"),
                GrantEnd::Reacquired => format!("granted anew {at}"),
                GrantEnd::Takeover => format!("taken over {at}"),
                GrantEnd::AdminRelease => format!("ended by an administrator {at}"),
                GrantEnd::Evicted => format!("evicted {at}"),
                GrantEnd::RecordDeleted => format!("record deleted {at}"),
                GrantEnd::StateLost => format!("forgotten {at}"),
                GrantEnd::Disconnected => format!("disconnected {at}"),
            })
        }
        _ => grant.expires.map(|at| format!("expires {}", context.run_info.time.instant(at))),
    }
}

/// Writes onto a bar what fits: badge, token, holder, end.
fn write_on(
    bar: &mut LeaseBar,
    area: Area,
    number: Option<String>,
    name: &str,
    ends: Option<String>,
    density: Density,
) {
    let y = area.middle().y + Px(45);
    let (mut x, right) = (area.x + Px::whole(9), area.right() - Px::whole(8));
    let font = Font::NAME;
    let badge = Px::whole(16);
    let width = number.as_ref().map_or(Px::ZERO, |number| font.width(number));
    if x + badge + width > right {
        // Where only one of them fits, the token says more than the badge.
        if let Some(number) = number.filter(|_| width <= area.w - Px::whole(4)) {
            let at = Point::new(area.middle().x, y);
            bar.labels.push(Label::fixed(number, at, Anchor::Middle, Tone::Name));
        }
        return;
    }
    bar.badge = Some(Point::new(x + Px::whole(5), area.middle().y));
    x += badge;
    if let Some(number) = number {
        let number = Label::fixed(number, Point::new(x, y), Anchor::Start, Tone::Name);
        x = number.area().right() + Px::whole(6);
        bar.labels.push(number);
        if density == Density::Min {
            return;
        }
    }
    let end_font = Tone::Plain.font();
    let end_width = ends.as_ref().map_or(Px::ZERO, |text| end_font.width(text));
    let holder = format!("held by {name}");
    let with_end = right - x - end_width - Px::whole(10);
    let all = end_font.width(&holder);
    // The holder's name, even shortened, says more than the end.
    let least = Px::whole(80).min(all);
    let room = if least <= with_end { with_end } else { right - x };
    if least <= room {
        bar.labels.push(Label::shortened(&holder, Point::new(x, y), Tone::Plain, room));
    }
    if let (Some(text), true) = (ends, least <= with_end) {
        bar.labels.push(Label::fixed(text, Point::new(right, y), Anchor::End, Tone::Plain));
    }
}
