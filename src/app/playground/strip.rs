//! Chooses what the strip below the time axis shows.
//!
//! The strip *follows* one handle: the one that is held or focused, or that was last if it makes a
//! difference, or else that of the headline's cause. Its sweep is
//! of the committed scenario, so that it stays the same throughout a drag.

use std::rc::Rc;

use leaseline_analysis::sweep::{Edge, Parameter, Sweep};
use leaseline_draw::Shared;
use leaseline_draw::view::Stroke;
use leaseline_draw::view::interaction::control::{Slider, Target};
use leaseline_draw::view::interaction::gesture::{Grip, Part, TimelineItem, default_tick};
use leaseline_draw::view::interaction::strip;
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::run::Extent;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::sim::time::{Duration, Instant};

use crate::app::document::OpenDocument;
use crate::app::edit::tool::Tool;
use crate::app::edit::{Edit, FaultEdit, Insertion, MessageEdit, PauseEdit};
use crate::app::run::ShownScenario;

/// Everything that a strip's sweep depends on. It is cheap to compare, unlike the sweep.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SweepSource {
    committed: Shared<ShownScenario>,
    followed: Option<Parameter>,
    /// The pause or fault that is being drawn, at its shortest.
    insertion: Option<Insertion>,
    /// Whether the end of the run stays where it is, as in a lesson.
    has_fixed_end: bool,
    uncured_reads: Option<ReadMode>,
}

impl SweepSource {
    pub(in crate::app) fn new(
        document: &OpenDocument,
        followed: Option<Parameter>,
        has_fixed_end: bool,
    ) -> Self {
        let committed = document.committed().clone();
        let insertion = match document.previewed_edit() {
            Some(Edit::Insert(insertion))
                if inserted_parameter(insertion, &committed.scenario).is_some() =>
            {
                let Stroke { from, to } = insertion.stroke;
                let tick = default_tick(committed.axis_end());
                let to = if to < from { from - tick } else { from + tick };
                Some(insertion.with_stroke(Stroke { from, to }))
            }
            _ => None,
        };
        Self {
            committed,
            followed,
            insertion,
            has_fixed_end,
            uncured_reads: document.reads_before_cure(),
        }
    }

    /// Returns the sweep of the followed handle, or else of the run's main one.
    pub(crate) fn sweep(&self) -> Option<Sweep> {
        let committed = &self.committed;
        let mut shown = committed.clone();
        if let Some(insertion) = &self.insertion {
            let mut scenario = Scenario::clone(&committed.scenario);
            Edit::Insert(insertion.clone()).apply(&mut scenario).ok()?;
            shown = Shared::new(ShownScenario::new(Rc::new(scenario)).ok()?);
        }

        let mut parameters = self.followed.into_iter().chain(strip::main_handle(shown.run()));
        let sweep = parameters.find_map(|it| strip::sweep(&shown.scenario, shown.run(), it))?;
        // A drag is measured against the committed scenario, and keeps its axis.
        let extent = Extent::of(&committed.scenario, committed.run());
        let extent = (!self.has_fixed_end).then_some(extent);
        Some(Sweep {
            extent,
            uncured_reads: self.uncured_reads,
            axis_end: committed.axis_end(),
            ..sweep
        })
    }
}

/// Returns the parameter that a drag of an item's part changes, if a strip can follow it.
pub(crate) fn item_parameter(item: TimelineItem, part: Part) -> Option<Parameter> {
    let edge = match part {
        Part::Start => Edge::Start,
        Part::End => Edge::End,
        Part::Body => Edge::Both,
    };
    match item {
        TimelineItem::Pause { process, index } => {
            Some(Parameter::Pause { process: process.index(), index, edge })
        }
        TimelineItem::Fault(index) => Some(Parameter::Fault { index, edge }),
        TimelineItem::Message(name) => Some(Parameter::delay(name)),
        TimelineItem::Step { process, step: StepId(0) } => {
            Some(Parameter::Start { client: process.index() })
        }
        TimelineItem::Step { .. } | TimelineItem::Transfer(_) => None,
    }
}

/// Returns the grip that changes a parameter, whose span is from `start` to `end`. A TTL has a knob
/// instead.
pub(super) fn swept_grip(
    parameter: Parameter,
    [start, end]: [Instant; 2],
    tick: Duration,
) -> Option<Grip> {
    let grip = |item, edge| {
        let part = match edge {
            Edge::Start => Part::Start,
            Edge::End => Part::End,
            Edge::Both => Part::Body,
        };
        Grip { item, part, start, duration: end.since(start), tick }
    };
    Some(match parameter {
        Parameter::Pause { process, index, edge } => {
            grip(TimelineItem::Pause { process: ProcessId(process as u8), index }, edge)
        }
        Parameter::Fault { index, edge } => grip(TimelineItem::Fault(index), edge),
        Parameter::Delay { .. } => grip(TimelineItem::Message(parameter.message()?), Edge::End),
        Parameter::Start { client } => {
            // A step is dragged as the end of a span that starts with the run.
            let item = TimelineItem::Step { process: ProcessId(client as u8), step: StepId(0) };
            Grip {
                start: Instant::ZERO,
                duration: end.since(Instant::ZERO),
                ..grip(item, Edge::End)
            }
        }
        Parameter::Ttl { .. } => return None,
    })
}

/// Returns the parameter that a slider changes, if a strip can follow it.
pub(crate) fn slider_parameter(slider: &Slider) -> Option<Parameter> {
    match slider.target {
        Target::Start(item) => item_parameter(item, Part::Body),
        Target::Length(item) => item_parameter(item, Part::End),
        Target::Delay(name) => Some(Parameter::delay(name)),
        Target::Ttl(client) => Some(Parameter::Ttl { client: client.index() }),
        _ => None,
    }
}

/// Returns the parameter that an edit of `scenario` changes, if it changes only one that a strip
/// can follow.
pub(in crate::app) fn edited_parameter(edit: &Edit, scenario: &Scenario) -> Option<Parameter> {
    match edit {
        Edit::Pause(pause, edit) => {
            let edge = match edit {
                PauseEdit::Range(..) => Edge::Start,
                PauseEdit::Duration(_) => Edge::End,
                PauseEdit::Move(_) => Edge::Both,
                _ => return None,
            };
            Some(Parameter::Pause { process: pause.process, index: pause.index, edge })
        }
        Edit::Fault(index, edit) => {
            let edge = match edit {
                FaultEdit::Range(_) => Edge::Start,
                FaultEdit::Duration(Some(_)) => Edge::End,
                FaultEdit::Move(_) => Edge::Both,
                _ => return None,
            };
            Some(Parameter::Fault { index: *index, edge })
        }
        Edit::Message(name, MessageEdit::Delay(_)) => Some(Parameter::delay(*name)),
        Edit::MoveStep { client, step: StepId(0), .. } => {
            Some(Parameter::Start { client: *client })
        }
        Edit::Sliders(sliders) if let [slider] = sliders.as_slice() => slider_parameter(slider),
        Edit::Insert(insertion) => inserted_parameter(insertion, scenario),
        _ => None,
    }
}

/// Returns the end of the stroke that draws a pause or a lasting fault onto `scenario`.
fn inserted_parameter(insertion: &Insertion, scenario: &Scenario) -> Option<Parameter> {
    let Stroke { from, to } = insertion.stroke;
    let edge = if to < from { Edge::Start } else { Edge::End };
    let process = insertion.process.index();
    let index = scenario.faults.len();
    match insertion.tool {
        Tool::Pause => {
            Some(Parameter::Pause { process, index: scenario.pauses(process).len(), edge })
        }
        // A process that is only clicked stays down, so its fault has no end.
        Tool::Crash if from == to => Some(Parameter::Fault { index, edge: Edge::Both }),
        Tool::Crash | Tool::Partition | Tool::CutFromLeader | Tool::SlowLink => {
            Some(Parameter::Fault { index, edge })
        }
        Tool::ServiceFault(keyword) => {
            let is_stall = scenario.service.system.fault(keyword)?.effect == FaultEffect::Stall;
            is_stall.then_some(Parameter::Fault { index, edge })
        }
        Tool::Write | Tool::Read | Tool::ClockJump | Tool::ForgetFence | Tool::Transfer => None,
    }
}
