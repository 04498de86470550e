//! The sliders and switches of the timeline.
//!
//! A *slider* binds a value of the scenario to a knob that the user drags in the drawing. A
//! *switch* is a row of buttons that chooses between values.

use super::StageProps;
use crate::app::command::Command;
use crate::app::control;
use crate::ui::widgets::{Switch, option_switch};
use leaseline_draw::view::interaction::control::{Emphasis, Slider};
use leaseline_draw::view::{Area, Scene, SwitchSlot, px};
use leaseline_engine::scenario::Control;
use yew::prelude::*;

/// The controls of a lesson's task, or those of the playground.
#[derive(Default, PartialEq)]
pub(super) struct Controls {
    pub(super) sliders: Vec<Slider>,
    /// How much the sliders' knobs stand out.
    pub(super) emphasis: Emphasis,
    switches: Vec<Switch>,
}

impl Controls {
    pub(super) fn new(props: &StageProps) -> Self {
        match &props.lesson {
            Some(lesson) => {
                let emphasis =
                    if lesson.shows_drag_hints { Emphasis::Inviting } else { Emphasis::Strong };
                Self {
                    sliders: control::sliders(&lesson.controls, &props.shown),
                    emphasis,
                    switches: lesson.switches.clone(),
                }
            }
            None if let Some(figure) = props.figure.as_ref().filter(|_| props.can_edit) => {
                let handle =
                    |path: &String| Control { path: Some(path.clone()), ..Control::default() };
                let controls: Vec<_> = figure.handles.iter().map(handle).collect();
                let is_touched = props.is_edited || props.previewing;
                Self {
                    sliders: control::sliders(&controls, &props.shown),
                    emphasis: if is_touched { Emphasis::Strong } else { Emphasis::Inviting },
                    switches: Vec::new(),
                }
            }
            None if props.can_edit => Self {
                sliders: control::playground_sliders(&props.shown, props.tab),
                ..Self::default()
            },
            None => Self::default(),
        }
    }

    /// Returns the lane and the width of a task's only switch. Several switches are easier to
    /// compare side by side, so they all go above the drawing.
    pub(super) fn lane_switch_slot(&self) -> Option<SwitchSlot<'_>> {
        let [Switch { lane: Some(lane), label, options, .. }] = self.switches.as_slice() else {
            return None;
        };
        let texts = options.iter().map(|option| &option.label).chain([label]);
        let width: usize = texts.map(|text| estimate_width(text)).sum();
        Some(SwitchSlot { lane, width: px(width as i32) })
    }

    /// Renders the switches that do not fit on a lane.
    pub(super) fn top_switches(&self, scene: &Scene, dispatch: &Callback<Command>) -> Html {
        html! {
            if !self.switches.is_empty() && scene.switch_area.is_none() {
                <div class="switches">
                    { for self.switches.iter().map(|switch| option_switch(switch, dispatch)) }
                </div>
            }
        }
    }

    /// Renders the switch that sits on a lane, in an overlay that scales with the drawing.
    pub(super) fn lane_overlay(&self, scene: &Scene, dispatch: &Callback<Command>) -> Option<Html> {
        let Area { x, y, w, h } = scene.switch_area?;
        let size = scene.frame.size;
        let switch = option_switch(self.switches.first()?, dispatch);
        Some(html! {
            <svg class="lane-switch" viewBox={format!("0 0 {} {}", size.x, size.y)}
                role="presentation">
                <foreignObject {x} {y} width={w} height={h}>
                    <div xmlns="http://www.w3.org/1999/xhtml">{ switch }</div>
                </foreignObject>
            </svg>
        })
    }
}

/// Estimates the width of a switch's label or of one of its options, in pixels.
fn estimate_width(text: &str) -> usize {
    // An average character is 6.5 px wide.
    const TWO_CHARACTERS_PX: usize = 13;
    const PADDING_PX: usize = 17;
    text.chars().count() * TWO_CHARACTERS_PX / 2 + PADDING_PX
}
