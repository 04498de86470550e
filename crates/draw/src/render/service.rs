//! The lock service's lane: leases, lock-delays, who waits in line, and refusals.

use yew::{Html, html};

use crate::view::{Area, DelayBar, Lane, LeaseBar, Point, Px, QueueBar, RefusalMark};

use super::defs::Hatch;
use super::glyphs::badge;
use super::svg::{label, path};

/// Everything that lasts.
pub(super) fn bars(lane: &Lane, id: &str) -> Html {
    html! {
        <>
            { for lane.delays.iter().map(delay) }
            { for lane.leases.iter().map(|it| bar(it, id)) }
            { for lane.queue.iter().map(place_in_line) }
        </>
    }
}

fn delay(delay: &DelayBar) -> Html {
    let Area { x, y, w, h } = delay.area;
    html! {
        <g data-testid="lock-delay">
            <title>{ delay.title.clone() }</title>
            <rect class="delay" {x} {y} width={w} height={h} rx="2" />
        </g>
    }
}

fn place_in_line(place: &QueueBar) -> Html {
    let Area { x, y, w, h } = place.area;
    let class = place.look.map_or("delay".to_owned(), |look| format!("h{}-tint", look.hue));
    let look = place.badge.and(place.look).unwrap_or_default();
    html! {
        <g data-testid="in-line">
            <title>{ place.title.clone() }</title>
            <rect {class} {x} {y} width={w} height={h} rx="2" />
            { for place.badge.map(|at| badge(look, at, &format!("h{}-ink", look.hue))) }
        </g>
    }
}

fn bar(bar: &LeaseBar, id: &str) -> Html {
    let (hue, area) = (bar.look.hue, bar.area);
    let on = format!("h{hue}-on");
    let token = bar.token.map(|token| token.to_string());
    html! {
        <g data-testid={format!("grant-{}", bar.grant)} data-token={token} data-record={bar.record.to_string()}>
            <title>{ bar.title.clone() }</title>
            <rect class={format!("h{hue}")} x={area.x} y={area.y} width={area.w} height={area.h} rx="2" />
            { for bar.overtime.map(|it| html! {
                <>
                    <rect class={format!("overtime h{hue}-tint")} x={it.x} y={it.y} width={it.w} height={it.h} />
                    <rect x={it.x} y={it.y} width={it.w} height={it.h} fill={Hatch::Overtime.fill(id)} />
                </>
            }) }
            { for bar.badge.map(|at| badge(bar.look, at, &on)) }
            { for bar.labels.iter().map(|it| label(it, &format!("on {on}"))) }
        </g>
    }
}

/// The same words in ink: on the dimmed part of a bar those in its own color cannot be read.
pub(super) fn bar_texts_after(lane: &Lane) -> Html {
    let of = |bar: &LeaseBar| {
        let ink = format!("h{}-ink", bar.look.hue);
        html! {
            <g aria-hidden="true">
                { for bar.badge.map(|at| badge(bar.look, at, &ink)) }
                { for bar.labels.iter().map(|it| label(it, &format!("on {ink}"))) }
            </g>
        }
    };
    lane.leases.iter().map(of).collect()
}

/// A request that was refused.
pub(super) fn refusal(refusal: &RefusalMark) -> Html {
    html! {
        <g class="refusal" data-record={refusal.record.to_string()}>
            <title>{ refusal.title.clone() }</title>
            <circle cx={refusal.at.x} cy={refusal.at.y} r="4.5" />
            <path d={slash(refusal.at)} />
        </g>
    }
}

fn slash(at: Point) -> String {
    let reach = Px::whole(3);
    path(&[(at.shifted(-reach, reach), at.shifted(reach, -reach))])
}
