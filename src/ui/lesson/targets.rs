//! Answers that are places in the drawing: instants to pick, and lanes to drop a shield on.

use crate::app::{Command, OpenLesson, TaskCommand, plain_text};
use crate::ui::lesson::marks::lane_band;
use crate::ui::lesson::question::correctness_class;
use crate::ui::widgets::click;
use crate::web;
use leaseline::scenario::TaskAnswer;
use leaseline::sim::sort::SortCompact as _;
use leaseline::trace::RunInfo;
use leaseline_draw::view::{Area, Point, Px, Scene, px};
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The outline of the shield, centered on the origin.
const SHIELD_PATH: &str = "M0-9 7.5-6.5V0C7.5 5 3.5 8 0 9.5-3.5 8-7.5 5-7.5 0V-6.5Z";
/// The minimum distance between the centers of two pins' heads.
const PIN_SPACING: Px = px(20);

/// An answer with a lane or an instant.
#[derive(Clone, PartialEq)]
pub(super) struct AnswerTarget {
    index: usize,
    answer: TaskAnswer,
    is_chosen: bool,
}

impl AnswerTarget {
    /// Returns the targets of the current question.
    pub(super) fn all(lesson: &OpenLesson) -> Vec<Self> {
        let chosen = lesson.progress.chosen_answers.last();
        let answers = lesson.answers().iter().enumerate();
        answers
            .filter(|(_, answer)| answer.lane.is_some() || answer.at.is_some())
            .map(|(index, answer)| Self {
                index,
                answer: answer.clone(),
                is_chosen: chosen == Some(&index),
            })
            .collect()
    }

    /// Renders one of `all` targets. An instant is not focusable, because it also has a button.
    pub(super) fn view(
        &self,
        all: &[Self],
        scene: &Scene,
        run_info: &RunInfo,
        dispatch: &Callback<Command>,
    ) -> Option<Html> {
        let frame = &scene.frame;
        let command = Command::Task(TaskCommand::Answer(self.index));
        let correctness = self.is_chosen.then_some(correctness_class(self.answer.right));
        let onclick = click(dispatch, command.clone());
        let name = plain_text(&self.answer.answer);
        // Keep the press from reaching the timeline, which would capture the pointer and the click.
        let onpointerdown = |event: PointerEvent| event.stop_propagation();
        if let Some(at) = self.answer.at {
            let mut pins: Vec<_> =
                all.iter().filter_map(|pin| Some((pin.answer.at?, pin.index))).collect();
            pins.sort_compact();
            let positions: Vec<_> = pins.iter().map(|(at, _)| frame.along(*at)).collect();
            let rank = pins.iter().position(|(_, index)| *index == self.index)?;
            let to = frame.orientation.point(head_position(&positions, rank), frame.lanes.1);
            let (from, bend) = frame.line_at(at, (frame.lanes.0, frame.lanes.1 - px(10)));
            return Some(html! {
                <g class={classes!("pin", correctness)} aria-hidden="true">
                    <line x1={from.x} y1={from.y} x2={bend.x} y2={bend.y} />
                    <line class="neck" x1={bend.x} y1={bend.y} x2={to.x} y2={to.y} />
                    <circle cx={to.x} cy={to.y} r="5" data-testid={format!("instant-{}", self.index + 1)}
                        {onclick} {onpointerdown}><title>{ name }</title></circle>
                </g>
            });
        }
        let area @ Area { x, y, w, h } = lane_band(scene, self.answer.lane.as_ref()?, run_info)?;
        let ((_, end), _) = frame.orientation.spans(area);
        let slot = frame.orientation.point(end - px(11), frame.orientation.across(area.middle()));
        let shield =
            self.is_chosen.then(|| html! { <Shield {slot} dispatch={dispatch.clone()} /> });
        let dispatch = dispatch.clone();
        let onkeydown = move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                dispatch.emit(command.clone());
            }
        };
        Some(html! {
            <g class={classes!("drop-lane", correctness)} role="button" tabindex="0" aria-label={name}
                aria-pressed={self.is_chosen.to_string()} data-answer={self.index.to_string()}
                data-testid={format!("answer-{}", self.index + 1)} {onclick} {onpointerdown} {onkeydown}>
                <rect {x} {y} width={w} height={h} rx="6" />
                <path d={SHIELD_PATH} transform={format!("translate({} {})", slot.x, slot.y)} />
                { shield }
            </g>
        })
    }
}

/// Returns the position of a pin's head, given the sorted positions of all pins. Heads that are too
/// close move apart: each lies midway between where its earlier and later neighbors would push it.
fn head_position(pins: &[Px], index: usize) -> Px {
    let forward = pins[..=index].iter().copied().reduce(|head, pin| pin.max(head + PIN_SPACING));
    let back = pins[index..].iter().copied().rev().reduce(|head, pin| pin.min(head - PIN_SPACING));
    forward.zip(back).map_or(pins[index], |(forward, back)| Px(forward.0.midpoint(back.0)))
}

/// Properties of [`Shield`].
#[derive(PartialEq, Properties)]
pub(super) struct ShieldProps {
    #[prop_or_default]
    pub(super) label: String,
    /// The place in the drawing where the shield has been dropped. `None` is above the drawing.
    #[prop_or_default]
    pub(super) slot: Option<Point>,
    pub(super) dispatch: Callback<Command>,
}

/// The shield that the student drags onto a lane. Keyboard users press the lane instead.
#[component]
pub(super) fn Shield(props: &ShieldProps) -> Html {
    let node = use_node_ref();
    let drag = use_mut_ref(ShieldDrag::default);
    let on = |handler: fn(&mut ShieldDrag, &HtmlElement, &PointerEvent) -> Option<usize>| {
        let node = node.clone();
        let drag = drag.clone();
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: PointerEvent| {
            let answer =
                node.cast().and_then(|shield| handler(&mut drag.borrow_mut(), &shield, &event));
            if let Some(index) = answer {
                dispatch.emit(Command::Task(TaskCommand::Answer(index)));
            }
        })
    };
    let onpointerdown = on(ShieldDrag::start);
    let onpointermove = on(ShieldDrag::follow_pointer);
    let onpointerup = on(ShieldDrag::release);
    let onpointercancel = on(|drag, shield, event| drag.release(shield, event).and(None));
    if let Some(slot) = props.slot {
        // The click that ends a drag would choose the lane that the shield has just left.
        let onclick = |event: MouseEvent| event.stop_propagation();
        return html! {
            <g ref={node} class="placed-piece" data-testid="placed-guard" {onclick}
                {onpointerdown} {onpointermove} {onpointerup} {onpointercancel}>
                <circle cx={slot.x} cy={slot.y} r="20" />
                <path d={SHIELD_PATH} transform={format!("translate({} {})", slot.x, slot.y)} />
            </g>
        };
    }
    html! {
        <span ref={node} class="piece" data-testid="guard"
            {onpointerdown} {onpointermove} {onpointerup} {onpointercancel}>
            <svg viewBox="-10 -10 20 20" width="20" height="20" aria-hidden="true"><path d={SHIELD_PATH} /></svg>
            { &props.label }
        </span>
    }
}

/// A drag of the shield. Each handler returns the index of the answer to choose, if any.
#[derive(Default)]
struct ShieldDrag {
    /// The pointer's position when it was pressed, in screen pixels.
    origin: Option<(i32, i32)>,
    /// The lane under the pointer.
    lane: Option<Element>,
}

impl ShieldDrag {
    fn start(&mut self, shield: &HtmlElement, event: &PointerEvent) -> Option<usize> {
        if event.button() == 0 {
            shield.set_pointer_capture(event.pointer_id()).ok()?;
            shield.set_attribute("data-held", "").ok()?;
            self.origin = Some((event.client_x(), event.client_y()));
        }
        None
    }

    fn follow_pointer(&mut self, shield: &HtmlElement, event: &PointerEvent) -> Option<usize> {
        let (left, top) = self.origin?;
        let x = event.client_x();
        let y = event.client_y();
        shield.style().set_property("translate", &format!("{}px {}px", x - left, y - top)).ok()?;
        self.leave_lane();
        let below = web::document()?.element_from_point(x as f32, y as f32)?;
        self.lane = below.closest("[data-answer]").ok()?;
        self.lane.as_ref()?.set_attribute("data-over", "").ok()?;
        None
    }

    fn release(&mut self, shield: &HtmlElement, _: &PointerEvent) -> Option<usize> {
        self.origin = None;
        shield.style().remove_property("translate").ok()?;
        shield.remove_attribute("data-held").ok()?;
        self.leave_lane()?.get_attribute("data-answer")?.parse().ok()
    }

    fn leave_lane(&mut self) -> Option<Element> {
        let lane = self.lane.take()?;
        lane.remove_attribute("data-over").ok()?;
        Some(lane)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_crowded_pins_move_apart() {
        let pins = [100, 106, 200, 300, 300, 300].map(px);
        let heads: Vec<_> = (0..pins.len()).map(|index| head_position(&pins, index)).collect();
        assert_eq!(heads, [93, 113, 200, 280, 300, 320].map(px));
    }
}
