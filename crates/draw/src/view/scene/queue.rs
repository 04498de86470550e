//! Who waits in line at the lock service: rows beside the lease, the next one nearest to it.

use crate::view::{Anchor, Area, Font, Ground, Label, Point, Px, Tone};
use leaseline::time::TimeRange;
use leaseline::trace::history::{PlaceInLine, Waiter};
use leaseline::trace::words;

use super::{Context, LabelRequests, Lane, Look, QueueBar};

/// Draws the places in line, row by row.
pub(super) fn places(context: &Context<'_>, lane: &mut Lane, labels: &mut LabelRequests) {
    let rows = &context.stage.queue;
    for mut place in context.history.places_in_line(rows.len()) {
        place.range = TimeRange::new(place.range.from, place.range.to.min(context.config.until));
        if let Some(area) = context.stage.area(place.range, rows[place.place]) {
            labels.placer.block(area);
            draw(context, &place, area, lane);
        }
    }
}

fn draw(context: &Context<'_>, place: &PlaceInLine<'_>, area: Area, lane: &mut Lane) {
    let name = |waiter: &&Waiter| context.run_info.name(waiter.client);
    let names: Vec<&str> = place.who.iter().map(name).collect();
    let turn = if place.place == 0 { "next" } else { "then" };
    let all = names.join(", then ");
    let texts = match names.len() {
        1 => [format!("{turn}: {all}"), all, String::new()],
        n => [format!("{turn}: {all}"), all, format!("{n} wait")],
    };
    let only = place.who.first().filter(|_| names.len() == 1);
    let look = only.map(|waiter| Look::of(waiter.client));
    let waits = if names.len() == 1 { "waits" } else { "wait" };
    let who = format!("{} {waits}", words::list(&names));
    let turn = match place.place {
        0 => "next to get the lock".to_owned(),
        1 => "behind 1 other".to_owned(),
        n => format!("behind {n} others"),
    };
    let (from, to) = (
        context.run_info.time.instant(place.range.from),
        context.run_info.time.instant(place.range.to),
    );
    let title = format!("{who} in line, {turn}, from {from} to {to}");
    let is_down = context.stage.plane.is_down();
    let badge = Point::new(area.middle().x, area.y + Px::whole(8));
    let has_badge = is_down && look.is_some() && area.h >= Px::whole(16);
    lane.queue.push(QueueBar { look, area, badge: has_badge.then_some(badge), title });
    let fits =
        |text: &String| !text.is_empty() && Font::LABEL.width(text) + Px::whole(10) <= area.w;
    if let Some(text) = texts.into_iter().find(fits).filter(|_| !is_down) {
        let at = Point::new(area.x + Px::whole(6), area.middle().y + Px::whole(4));
        let tone = look.map_or(Tone::Plain, |look| Tone::Holder(look.hue));
        let label = Label::fixed(text, at, Anchor::Start, tone);
        lane.labels.push(Label { ground: Ground::Mixed, ..label });
    }
}
