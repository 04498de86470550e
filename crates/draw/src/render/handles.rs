//! What can be held beside pauses: the heads of messages, the beginnings of steps, faults.
//!
//! They are drawn over everything, and seen only when the pointer or the focus is on them.

use yew::{Html, html};

use crate::Shared;
use crate::view::gesture::{Speed, TimelineItem};
use crate::view::{
    Area, Fate, FaultBar, Lane, MessageMark, Plane, Point, Px, ScaleMark, Scene, StepMark,
};
use leaseline::time::Instant;
use leaseline::trace::words::TimeFormat;

use super::svg::seconds;

/// Of a handle, so many pixels around its middle.
const REACH: Px = Px::whole(9);
/// A fault shorter than this has no handles at its ends: they would cover it.
const ENDS: Px = Px::whole(24);

/// The handles of one lane.
pub(super) fn handles(
    (lane, plane, until, time): &(Shared<Lane>, Plane, Instant, TimeFormat),
) -> Html {
    html! {
        <>
            { for lane.faults.iter().map(|it| fault(it, *plane, *until, *time)) }
            { for lane.messages.iter().filter(|it| can_be_held(it)).map(message) }
            { for lane.steps.iter().map(|it| step(lane, it)) }
            { for lane.scale_end.iter().map(|it| scale_end(lane, it)) }
        </>
    }
}

fn can_be_held(message: &MessageMark) -> bool {
    message.name.can_be_named() && message.fate == Fate::Arrived && !message.again
}

fn message(message: &MessageMark) -> Html {
    let title = format!("{}. Drag its head to delay it", message.title);
    html! {
        <g class="handle" tabindex="-1" data-testid={format!("head-{}", message.id)} data-grip="end"
            data-message={message.name.label().0.to_string()} data-record={message.record.to_string()}>
            <title>{ title }</title>
            <circle cx={message.to.x} cy={message.to.y} r={REACH} />
        </g>
    }
}

fn step(lane: &Lane, step: &StepMark) -> Html {
    let title = format!("{}. Drag it to make the work before it longer", step.title);
    html! {
        <g class="handle" tabindex="-1" data-testid={format!("hold-{}-{}", lane.name, step.step.0 + 1)}
            data-grip="end" data-process={lane.process.0.to_string()}
            data-step={step.step.0.to_string()} data-record={step.record.to_string()}>
            <title>{ title }</title>
            <circle cx={step.at.x} cy={step.at.y} r={REACH} />
        </g>
    }
}

fn scale_end(lane: &Lane, mark: &ScaleMark) -> Html {
    let (area, end) = (mark.area, mark.end);
    let speed = match end.speed {
        Speed::Allowance => "allowance".to_owned(),
        Speed::Clock(place) => place.to_string(),
    };
    html! {
        <g class="handle" data-testid={format!("scale-end-{}", lane.name)} data-grip="end"
            data-process={end.process.0.to_string()} data-speed={speed}
            data-whole={end.whole.micros().to_string()}>
            <title>{ mark.title.clone() }</title>
            <rect x={area.x} y={area.y} width={area.w} height={area.h} rx="3" />
        </g>
    }
}

fn fault(fault: &FaultBar, plane: Plane, until: Instant, time: TimeFormat) -> Html {
    let (testid, of_fault, of_transfer) = match fault.item {
        TimelineItem::Transfer(place) => {
            (format!("transfer-{}", place + 1), None, Some(place.to_string()))
        }
        TimelineItem::Fault(place) => {
            (format!("fault-{}", place + 1), Some(place.to_string()), None)
        }
        _ => return Html::default(),
    };
    let area = fault.area.grown(Px::whole(4));
    let (near, far) = (Point::new(area.x, area.y), Point::new(area.right(), area.bottom()));
    let (from, to) = (plane.along(near), plane.along(far));
    let end = |from: Px, to: Px| plane.area((from, to), (plane.across(near), plane.across(far)));
    let has_ends = fault.lasts.is_some() && to - from > ENDS;
    let thick = Px::whole(8);
    let part = |part: &'static str, area: Area| {
        html! {
            <rect data-grip={part} x={area.x} y={area.y} width={area.w} height={area.h} />
        }
    };
    // A fault that is drawn as a line shows where it can be held.
    let is_line = fault.area.w == Px::ZERO || fault.area.h == Px::ZERO;
    let pill = |part: &'static str, along: Px| {
        let across = Px((plane.across(near) + plane.across(far)).0 / 2);
        let (thin, long) = (Px::whole(4), Px::whole(9));
        let area = plane.area((along - thin, along + thin), (across - long, across + long));
        html! {
            <rect class="pill" data-grip={part} x={area.x} y={area.y} width={area.w} height={area.h} rx="3" />
        }
    };
    html! {
        <g class="handle" role="slider" tabindex="0" aria-label={fault.name.clone()}
            aria-valuemin="0" aria-valuemax={seconds(until.max(fault.begins))}
            aria-valuenow={seconds(fault.begins)} aria-valuetext={time.instant(fault.begins)}
            data-testid={testid} data-fault={of_fault} data-transfer={of_transfer} data-record={fault.record.to_string()}>
            <title>{ format!("{}. Drag it to another time, or its ends", fault.title) }</title>
            { part("body", area) }
            if has_ends { { part("start", end(from, from + thick)) }{ part("end", end(to - thick, to)) } }
            if is_line {
                { pill(if has_ends { "start" } else { "body" }, from + thick.half()) }
                if has_ends { { pill("end", to - thick.half()) } }
            }
        </g>
    }
}

/// A ring around what is selected, where it is no pause.
pub(super) fn ring(scene: &Scene, selected: Option<TimelineItem>) -> Html {
    let round = |at: Point| html! { <circle class="selected" cx={at.x} cy={at.y} r={REACH} /> };
    let shown = match selected {
        Some(TimelineItem::Message(name)) => scene.message(name).map(|it| round(it.to)),
        Some(TimelineItem::Step { process, step }) => scene.step(process, step).map(|it| round(it.at)),
        Some(item @ (TimelineItem::Fault(_) | TimelineItem::Transfer(_))) => scene.fault(item).map(|fault| {
            let area = fault.area.grown(Px::whole(3));
            html! { <rect class="selected" x={area.x} y={area.y} width={area.w} height={area.h} rx="3" /> }
        }),
        Some(TimelineItem::Pause { .. } | TimelineItem::ScaleEnd(_)) | None => None,
    };
    shown.unwrap_or_default()
}
