//! What a lesson draws over the timeline: numbers, a question mark, the time that is left, arrows at
//! handles.

use crate::app::{Command, LessonCommand, Run};
use crate::ui::lesson::LessonDrawing;
use crate::ui::lesson::numbers::places;
use leaseline::scenario::Mark;
use leaseline::trace::words;
use leaseline_draw::view::gesture::{Part, TimelineItem};
use leaseline_draw::view::{Anchor, Area, Label, Lane, Point, Px, Scene, Tone};
use yew::prelude::*;

impl LessonDrawing {
    /// Everything that lies over the timeline. An answer's number answers when it is clicked; the
    /// keyboard has the answers themselves.
    pub fn overlay(&self, scene: &Scene, run: &Run, act: &Callback<Command>) -> Html {
        let (w, h) = (scene.size.x, scene.size.y);
        let numbers = places(scene, &self.marks, &run.plan.run_info);
        html! {
            <svg class="ll lesson-marks" viewBox={format!("0 0 {w} {h}")} aria-hidden="true">
                { for self.time_left(scene, run) }
                { for self.running(scene) }
                { instants(self, scene) }
                if self.invites { { for self.handles.iter().filter_map(|it| arrows(scene, *it)) } }
                { for self.question_mark(scene) }
                { for numbers.into_iter().enumerate().filter_map(|(n, at)| {
                    Some(number(n, at?, self.answers.get(n).copied().flatten(), act))
                }) }
            </svg>
        }
    }

    /// Where the message that the question is about would arrive. When it does is part of the answer,
    /// so the sign stands right after now.
    fn question_mark(&self, scene: &Scene) -> Option<Html> {
        let (now, name) = (self.now?, self.asks_about?);
        let history = &self.whole.run().report.history;
        let message = history.messages.iter().find(|message| message.name == name)?;
        let plane = scene.plane;
        let lane = |process| scene.lanes.iter().find(|lane| lane.process == process);
        let now = scene.scale.x_clamped(now);
        // From where the message is, if it is under way.
        let from = match scene.message(name) {
            Some(drawn) => {
                let (sent, ends) = (plane.along(drawn.from), plane.along(drawn.to));
                let share = (now - sent).get() / (ends - sent).get().max(1.0);
                plane.across(drawn.from.towards(drawn.to, share.min(1.0)))
            }
            None => plane.across(lane(message.from)?.activity.first()?.from),
        };
        let to = row(scene, lane(message.to)?);
        let along = (now + Px::whole(34)).min(scene.scale.end() - Px::whole(14));
        let [start, turn, end] = [(now, from), (along, from), (along, to)]
            .map(|(along, across)| plane.point(along, across));
        let short = end.towards(turn, 18.0 / end.distance(turn).max(18.0));
        let who = words::process(&self.whole.plan().run_info, message.from);
        let text = format!("{who}’s {}", words::request(name.kind));
        let at = if plane.is_down() {
            Point::new(start.x + Px::whole(10), turn.y - Px::whole(7))
        } else {
            Point::new(turn.x + Px::whole(8), turn.y + Px::whole(4))
        };
        let d = format!("M{} {}L{} {}L{} {}", start.x, start.y, turn.x, turn.y, short.x, short.y);
        Some(html! {
            <g class="open-question" data-testid="open-question">
                <path {d} />
                <circle cx={end.x} cy={end.y} r="14" />
                <text class="sign" x={end.x} y={end.y + Px(55)}>{ "?" }</text>
                <text x={at.x} y={at.y}>{ text }</text>
            </g>
        })
    }

    /// What covers the new part of the run, and withdraws as time runs on.
    fn running(&self, scene: &Scene) -> Option<Html> {
        let from = scene.scale.x_clamped(self.runs_from?);
        let to =
            self.now.map_or(scene.scale.end() + Px::whole(2), |now| scene.scale.x_clamped(now));
        let plot = scene.axis.plot;
        let (class, area) = if scene.plane.is_down() {
            ("running down", Area { y: from, h: to - from, ..plot })
        } else {
            ("running", Area { x: from, w: to - from, ..plot })
        };
        let key = format!("{from} {to}");
        Some(html! { <rect {key} {class} x={area.x} y={area.y} width={area.w} height={area.h} /> })
    }

    /// The rest of the lease that is held now: the one thing known ahead.
    fn time_left(&self, scene: &Scene, run: &Run) -> Option<Html> {
        let now = self.now?;
        let grant = run.report.history.holder_at(now)?;
        let expires = grant.expires.filter(|expires| *expires > now)?;
        let mut bars = scene.lanes.iter().flat_map(|lane| &lane.leases);
        let bar = bars.rfind(|bar| bar.grant == grant.ordinal)?;
        let (from, to) = (scene.scale.x_clamped(now), scene.scale.x_clamped(expires));
        let Area { x, y, w, h } = if scene.plane.is_down() {
            Area { y: from, h: to - from, ..bar.area }
        } else {
            Area { x: from, w: to - from, ..bar.area }
        };
        let hue = bar.look.hue;
        let text = format!("until {}", self.whole.plan().run_info.time.instant(expires));
        let at = Point::new(x + w - Px::whole(8), y + h.half() + Px::whole(4));
        let label = Label::fixed(text, at, Anchor::End, Tone::Holder(hue));
        let fits = label.area().x > x + Px::whole(4) && expires <= self.whole.plan().until();
        Some(html! {
            <>
                <rect class={format!("time-left h{hue}-tint")} {x} {y} width={w} height={h} rx="2" />
                if fits { <text class={format!("h{hue}-ink")} x={at.x} y={at.y} text-anchor="end">{ label.text }</text> }
            </>
        })
    }
}

/// The place across time at which a row shows what arrives there.
fn row(scene: &Scene, lane: &Lane) -> Px {
    let is_fenced = lane.chart.as_ref().is_some_and(|chart| chart.fenced);
    let first = lane.operations.first().filter(|_| !is_fenced).map(|operation| operation.at);
    scene.plane.across(first.unwrap_or(lane.area.middle()))
}

/// The number of a mark, counted from 0, and the answer in which it stands.
fn number(n: usize, at: Point, answer: Option<usize>, act: &Callback<Command>) -> Html {
    let answers = answer.map(|answer| {
        act.reform(move |_: MouseEvent| Command::Lesson(LessonCommand::Answer(answer)))
    });
    // The timeline would take the pointer, and the click with it.
    let onpointerdown =
        answer.map(|_| Callback::from(|event: PointerEvent| event.stop_propagation()));
    html! {
        <g key={n} class={classes!("mark", format!("m{}", n + 1), answer.map(|_| "is-answer"))}
            data-testid={format!("mark-{}", n + 1)} onclick={answers} {onpointerdown}>
            <circle class="mark-ring" cx={at.x} cy={at.y} r="13" />
            <circle class="mark-disc" cx={at.x} cy={at.y} r="8" />
            <text x={at.x} y={at.y + Px(37)}>{ n + 1 }</text>
        </g>
    }
}

/// A line through all rows at each instant that has a number.
fn instants(drawing: &LessonDrawing, scene: &Scene) -> Html {
    let plot = scene.axis.plot;
    let line = |mark: &Mark| {
        let Mark::Instant(at) = mark else { return None };
        let along = scene.scale.x_clamped(*at);
        let d = if scene.plane.is_down() {
            format!("M{} {along}H{}", plot.x, plot.right())
        } else {
            format!("M{along} {}V{}", plot.y, plot.bottom())
        };
        (Some(*at) != drawing.now).then(|| html! { <path class="instant" d={d} /> })
    };
    drawing.marks.iter().filter_map(line).collect()
}

/// Arrows on both sides of a handle.
fn arrows(scene: &Scene, (item, part): (TimelineItem, Part)) -> Option<Html> {
    let TimelineItem::Pause { process, place } = item else { return None };
    let pause = scene.pause(process, place)?;
    let (before, after) =
        if part == Part::Body { (pause.start, pause.end) } else { (pause.end, pause.end) };
    let down = scene.plane.is_down();
    let gap = Px::whole(14);
    let (back, forth) = if down {
        let (back, forth) = (before.shifted(Px::ZERO, -gap), after.shifted(Px::ZERO, gap));
        (
            format!("M{} {}v-20m-4 5l4-5l4 5", back.x, back.y),
            format!("M{} {}v20m-4-5l4 5l4-5", forth.x, forth.y),
        )
    } else {
        let (back, forth) = (before.shifted(-gap, Px::ZERO), after.shifted(gap, Px::ZERO));
        (
            format!("M{} {}h-24m6-4l-6 4l6 4", back.x, back.y),
            format!("M{} {}h24m-6-4l6 4l-6 4", forth.x, forth.y),
        )
    };
    // On a short pause, the first one would cover its name.
    let length = if down { pause.area.h } else { pause.area.w };
    let has_room = part == Part::Body || length > Px::whole(140);
    let d = if has_room { back + &forth } else { forth };
    Some(html! { <path class="invites" d={d} /> })
}
