//! Answers that are places in the drawing: instants to pick, and lanes to drop a shield on.
//!
//! An instant is drawn as a *pin*: a needle across the lanes, with a head to click. The heads of
//! pins that are close together move apart, and a slanted neck joins each to its needle.
//!
//! A question about lanes offers a *shield*, which the student drags onto a lane. The shield
//! follows the pointer through direct DOM changes, and only its drop becomes a command.

use crate::app::command::Command;
use crate::app::lesson::{OpenLesson, TaskCommand, plain_text};
use crate::ui::lesson::figure::answer_label;
use crate::ui::lesson::marks::lane_band;
use crate::ui::lesson::question::correctness_class;
use crate::ui::screen::ScreenPoint;
use crate::ui::widgets::click;
use crate::web;
use leaseline_draw::view::{Point, Px, Scene, Span, px};
use leaseline_engine::scenario::TaskAnswer;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::RunInfo;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// The outline of the shield, centered on the origin.
const SHIELD_PATH: &str = "M0-9 7.5-6.5V0C7.5 5 3.5 8 0 9.5-3.5 8-7.5 5-7.5 0V-6.5Z";
/// The minimum distance between the centers of two pins' heads.
const PIN_SPACING: Px = px(20);
/// The vertical extent of a pin's neck.
const NECK_LENGTH: Px = px(10);
/// The distance from the end of a lane to the center of the shield on it.
const SLOT_INSET: Px = px(11);

/// An answer with a lane or an instant.
#[derive(Clone, PartialEq)]
pub(super) struct AnswerTarget {
    /// The answer's index among those of its question.
    index: usize,
    answer: TaskAnswer,
    /// Whether this is the answer that the student has tried last.
    is_chosen: bool,
    /// The name of the piece that is dropped on a lane, such as "Check".
    piece: String,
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
                piece: answer_label(lesson),
            })
            .collect()
    }

    /// Renders this target, which is one of `all`.
    pub(super) fn view(
        &self,
        all: &[Self],
        scene: &Scene,
        run_info: &RunInfo,
        dispatch: &Callback<Command>,
    ) -> Option<Html> {
        match self.answer.at {
            Some(at) => self.pin(at, all, scene, dispatch),
            None => self.drop_lane(scene, run_info, dispatch),
        }
    }

    const fn command(&self) -> Command {
        Command::Task(TaskCommand::Answer(self.index))
    }

    /// Returns the class that says whether the answer is right, once it has been chosen.
    fn correctness(&self) -> Option<&'static str> {
        self.is_chosen.then_some(correctness_class(self.answer.right))
    }

    /// Renders an instant as a pin. It is not focusable, because the answer also has a button.
    fn pin(
        &self,
        at: Instant,
        all: &[Self],
        scene: &Scene,
        dispatch: &Callback<Command>,
    ) -> Option<Html> {
        let frame = &scene.frame;

        // Find this pin's place among all pins. The sort is stable, so pins at the same instant
        // stay in the order of their answers.
        let mut pins: Vec<&Self> = all.iter().filter(|pin| pin.answer.at.is_some()).collect();
        pins.sort_compact_by_key(|pin| pin.answer.at);
        let instants = pins.iter().filter_map(|pin| pin.answer.at);
        let positions: Vec<_> = instants.map(|at| frame.x(at)).collect();
        let rank = pins.iter().position(|pin| pin.index == self.index)?;

        // The needle crosses the lanes, and its neck bends toward the head.
        let lanes = frame.lanes;
        let (tip, bend) = frame.line_at(at, Span::new(lanes.start, lanes.end - NECK_LENGTH));
        let head = Point::new(head_position(&positions, rank), lanes.end);
        Some(html! {
            <g class={classes!("pin", self.correctness())} aria-hidden="true">
                <line x1={tip.x} y1={tip.y} x2={bend.x} y2={bend.y} />
                <line class="neck" x1={bend.x} y1={bend.y} x2={head.x} y2={head.y} />
                <circle cx={head.x} cy={head.y} r="5"
                    data-testid={format!("instant-{}", self.index + 1)}
                    onclick={click(dispatch, self.command())} onpointerdown={keep_from_timeline}>
                    <title>{ plain_text(&self.answer.answer) }</title>
                </circle>
            </g>
        })
    }

    /// Renders a lane as a button that the shield can be dropped on.
    fn drop_lane(
        &self,
        scene: &Scene,
        run_info: &RunInfo,
        dispatch: &Callback<Command>,
    ) -> Option<Html> {
        let area = lane_band(scene, self.answer.lane.as_ref()?, run_info)?;
        let lane_end = area.x_span().end;
        let slot = Point::new(lane_end - SLOT_INSET, area.middle().y);
        let shield =
            self.is_chosen.then(|| html! { <Shield {slot} dispatch={dispatch.clone()} /> });

        let command = self.command();
        let onclick = click(dispatch, command.clone());
        let dispatch = dispatch.clone();
        let onkeydown = move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | " ") {
                event.prevent_default();
                dispatch.emit(command.clone());
            }
        };
        Some(html! {
            <g class={classes!("drop-lane", self.correctness())} role="button" tabindex="0"
                aria-label={format!("Put “{}” on {}", self.piece, plain_text(&self.answer.answer))}
                aria-current={self.is_chosen.then_some("true")} data-answer={self.index.to_string()}
                data-testid={format!("answer-{}", self.index + 1)}
                {onclick} onpointerdown={keep_from_timeline} {onkeydown}>
                <rect x={area.x} y={area.y} width={area.w} height={area.h} rx="6" />
                <path d={SHIELD_PATH} transform={format!("translate({} {})", slot.x, slot.y)} />
                { shield }
            </g>
        })
    }
}

/// Keeps a press from reaching the timeline, which would capture the pointer and the click.
fn keep_from_timeline(event: PointerEvent) {
    event.stop_propagation();
}

/// Returns the position of a pin's head, given the sorted positions of all pins. Heads that are too
/// close move apart: each lies midway between where its earlier and later neighbors would push it.
///
/// For example, with a spacing of 20, take pins at 100 and 106. The first would push the second to
/// 120, and the second would push the first to 86. Their heads end up at 93 and 113.
fn head_position(pins: &[Px], index: usize) -> Px {
    let mut pushed_later = pins[0];
    for &pin in &pins[1..=index] {
        pushed_later = pin.max(pushed_later + PIN_SPACING);
    }

    let last = pins.len() - 1;
    let mut pushed_earlier = pins[last];
    for &pin in pins[index..last].iter().rev() {
        pushed_earlier = pin.min(pushed_earlier - PIN_SPACING);
    }

    (pushed_later + pushed_earlier) / 2
}

/// Properties of [`Shield`].
#[derive(PartialEq, Properties)]
pub(super) struct ShieldProps {
    /// The text beside the shield while it is above the drawing.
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
    let handler = |action: ShieldAction| {
        let node = node.clone();
        let drag = drag.clone();
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: PointerEvent| {
            let Some(shield) = node.cast::<HtmlElement>() else { return };
            let answer = drag.borrow_mut().handle(action, &shield, &event);
            if let Some(index) = answer {
                dispatch.emit(Command::Task(TaskCommand::Answer(index)));
            }
        })
    };
    let onpointerdown = handler(ShieldAction::Grab);
    let onpointermove = handler(ShieldAction::Move);
    let onpointerup = handler(ShieldAction::Drop);
    let onpointercancel = handler(ShieldAction::Cancel);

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
        <span ref={node} class="piece" data-testid="guard" {onpointerdown} {onpointermove}
            {onpointerup} {onpointercancel}>
            <svg viewBox="-10 -10 20 20" width="20" height="20" aria-hidden="true">
                <path d={SHIELD_PATH} />
            </svg>
            { &props.label }
        </span>
    }
}

/// What a pointer event does to the shield.
#[derive(Clone, Copy)]
enum ShieldAction {
    Grab,
    Move,
    Drop,
    Cancel,
}

/// A drag of the shield.
#[derive(Default)]
struct ShieldDrag {
    /// The pointer's position when it was pressed, or `None` if the shield is not held.
    origin: Option<ScreenPoint>,
    /// The lane under the pointer.
    lane: Option<Element>,
}

impl ShieldDrag {
    /// Handles a pointer event. Returns the index of the answer that the shield was dropped on.
    fn handle(
        &mut self,
        action: ShieldAction,
        shield: &HtmlElement,
        event: &PointerEvent,
    ) -> Option<usize> {
        match action {
            ShieldAction::Grab => self.grab(shield, event),
            ShieldAction::Move => self.follow_pointer(shield, ScreenPoint::of(event)),
            ShieldAction::Cancel => {
                self.release(shield);
            }
            ShieldAction::Drop => {
                let lane = self.release(shield)?;
                // `drop_lane` stores the answer's index in this attribute.
                return lane.get_attribute("data-answer")?.parse().ok();
            }
        }
        None
    }

    fn grab(&mut self, shield: &HtmlElement, event: &PointerEvent) {
        let is_main_button = event.button() == 0;
        if is_main_button && web::capture_pointer(shield, event) {
            web::set_attribute(shield, "data-held", "");
            self.origin = Some(ScreenPoint::of(event));
        }
    }

    /// Moves the shield with the pointer, and highlights the lane below it.
    fn follow_pointer(&mut self, shield: &HtmlElement, pointer: ScreenPoint) {
        let Some(origin) = self.origin else { return };
        let offset = format!("{}px {}px", pointer.x - origin.x, pointer.y - origin.y);
        web::set_style(shield, "translate", &offset);

        self.leave_lane();
        self.lane = lane_at(pointer);
        if let Some(lane) = &self.lane {
            web::set_attribute(lane, "data-over", "");
        }
    }

    /// Puts the shield back, and returns the lane that it was over.
    fn release(&mut self, shield: &HtmlElement) -> Option<Element> {
        self.origin = None;
        web::ok_or_log("remove a style", shield.style().remove_property("translate"));
        web::remove_attribute(shield, "data-held");
        self.leave_lane()
    }

    /// Removes the highlight from the lane under the pointer, and returns that lane.
    fn leave_lane(&mut self) -> Option<Element> {
        let lane = self.lane.take()?;
        web::remove_attribute(&lane, "data-over");
        Some(lane)
    }
}

/// Returns the lane at a position on the screen, if it is an answer.
fn lane_at(point: ScreenPoint) -> Option<Element> {
    let element = web::document()?.element_from_point(point.x as f32, point.y as f32)?;
    web::closest(&element, "[data-answer]")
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
