//! What a press on the drawing means: what a drag from there moves, and what a click does.
//!
//! The scene's hit test says what is under the pointer. The [`Intent`] adds what the page allows,
//! and gives the cursor. So the cursor, the highlight and the drag cannot disagree.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::request;

use leaseline_draw::view::interaction::gesture::{
    Grip, Part, Precision, TimelineItem, default_tick,
};
use leaseline_draw::view::{Folding, Point, Pointer, PointerTarget, Scene, Strip};
use std::rc::Rc;

use crate::app::command::Command;
use crate::app::edit::Edit;
use crate::app::edit::selection::{Selection, item_span};
use crate::app::edit::tool::Tool;
use crate::app::playground::strip::{slider_parameter, swept_grip};
use crate::app::playground::subject::{ItemDrag, StrokeDrag, Subject, SweptHandle};
use crate::app::run::ShownScenario;

/// A drawing, and what the page lets the user do with it.
#[derive(Clone, Copy)]
pub(crate) struct Surface<'a> {
    pub scene: &'a Scene,
    pub shown: &'a ShownScenario,
    pub strip: Option<&'a Rc<Strip>>,
    /// The tool that draws on lanes. Without one, only the scene's knobs can be dragged.
    pub tool: Option<Tool>,
    /// Whether a click on a line adds something.
    pub can_add_by_click: bool,
    /// Whether the playhead can be moved.
    pub can_scrub: bool,
    /// Whether repeated requests can be unfolded.
    pub can_unfold: bool,
}

/// The meaning of a press at some position.
pub(crate) struct Intent {
    /// The thing that the press takes hold of.
    pub target: PointerTarget,
    /// What follows the pointer in a drag, if anything does.
    pub subject: Option<Subject>,
    /// The command to run if the pointer is released where it was pressed.
    pub on_click: Option<Command>,
}

impl Intent {
    const fn click(target: PointerTarget, command: Command) -> Self {
        Self { target, subject: None, on_click: Some(command) }
    }

    /// Tells apart the two drags of a read or write, which lie only a few pixels from each other.
    pub(crate) fn hint(&self) -> Option<String> {
        self.subject.as_ref()?;
        match self.target {
            PointerTarget::Item(TimelineItem::Message(name), _) if !name.reply => {
                Some(format!("Drag to delay the {} in the network", request(name.kind)))
            }
            PointerTarget::Message(name) => {
                Some(format!("Drag to change when the {} is sent", request(name.kind)))
            }
            _ => None,
        }
    }

    /// Returns the CSS cursor that promises what the press does.
    pub(crate) const fn cursor(&self) -> &'static str {
        match (&self.subject, self.target) {
            (Some(Subject::Stroke(_)), _) => "crosshair",
            (Some(_), PointerTarget::Item(_, Part::Body)) => "grab",
            (Some(_), _) => "ew-resize",
            (None, PointerTarget::Lane { .. }) => "not-allowed",
            (None, _) if matches!(self.on_click, None | Some(Command::Rest)) => "default",
            (None, _) => "pointer",
        }
    }
}

impl Surface<'_> {
    /// Returns what dragging and clicking do at a point, or `None` if neither does anything.
    pub(crate) fn intent(&self, at: Point, pointer: Pointer) -> Option<Intent> {
        let mut targets = self.scene.targets_at(at, pointer).into_iter();
        let direct = targets.find_map(|target| self.intent_on(target, at, pointer));
        if direct.is_some() || self.tool.is_some() {
            return direct;
        }

        // With nothing to draw, the rest of the drawing serves the knobs, and then the playhead.
        if let Some(index) = self.scene.knob_in_row(at) {
            let knob = Box::new(self.scene.knobs[index].clone());
            let subject = Subject::Knob { pressed_at: knob.center.x, knob };
            return Some(self.slider(PointerTarget::Knob(index), subject, at));
        }
        let is_past_headings = at.x >= self.scene.frame.scale.start();
        self.intent_on(PointerTarget::Axis, at, pointer).filter(|_| is_past_headings)
    }

    /// Returns a grip on part of an item. The duration comes from the scenario, because the drawing
    /// may clip the item.
    pub(crate) fn grip(&self, item: TimelineItem, part: Part) -> Option<Grip> {
        let range = self.scene.handle(item)?.range;
        let (start, duration) = item_span(&self.shown.scenario, item, range.from)?;
        Some(Grip { item, part, start, duration, tick: self.tick() })
    }

    /// Returns the step by which drags and arrow keys change a time.
    pub(crate) fn tick(&self) -> Duration {
        default_tick(self.shown.axis_end())
    }

    /// Returns the meaning of a press on one target, or `None` if the page has no use for it.
    fn intent_on(&self, target: PointerTarget, at: Point, pointer: Pointer) -> Option<Intent> {
        let Self { scene, shown, .. } = *self;
        let select = |selection| Command::Select(Some(selection));
        let drag = |item, part| {
            let drag = ItemDrag::new(self.grip(item, part)?, self, at, pointer);
            Some(Subject::Item(Box::new(drag)))
        };

        match (target, self.tool) {
            (PointerTarget::Fold, _) => {
                self.can_unfold.then_some(Intent::click(target, Command::Fold(Folding::Nothing)))
            }
            (PointerTarget::Axis, _) => {
                self.can_scrub.then(|| self.slider(target, Subject::Playhead, at))
            }
            (PointerTarget::Strip, _) => Some(self.slider(target, self.strip_subject()?, at)),
            (PointerTarget::Knob(index), tool) => {
                let knob = &scene.knobs[index];
                let subject = Subject::Knob { knob: Box::new(knob.clone()), pressed_at: at.x };
                let on_click = match tool {
                    Some(_) => Some(select(Selection::from_knob(shown, knob))),
                    // The block that a knob moves is a part of its row.
                    None if !knob.is_at(at) => {
                        let pressed_at = knob.center.x;
                        let row = Subject::Knob { knob: Box::new(knob.clone()), pressed_at };
                        self.slider(target, row, at).on_click
                    }
                    None => None,
                };
                Some(Intent { target, subject: Some(subject), on_click })
            }
            (_, None) => None,

            (PointerTarget::Item(item, Part::Body), Some(tool))
                if tool.draws_over(item, &shown.scenario) =>
            {
                // A drag draws, but a click still opens what is there.
                let mut targets = scene.targets_at(at, pointer).into_iter();
                let lane = targets.find(|it| matches!(it, PointerTarget::Lane { .. }))?;
                let on_click = Some(select(Selection::from_click(shown, item)));
                Some(Intent { on_click, ..self.intent_on(lane, at, pointer)? })
            }
            (PointerTarget::Item(item, part), _) => Some(Intent {
                target,
                subject: Some(drag(item, part)?),
                on_click: Some(select(Selection::from_click(shown, item))),
            }),
            (PointerTarget::Message(name), _) => Some(Intent {
                target,
                subject: scene.sending_step(name).and_then(|step| drag(step, Part::End)),
                on_click: name.is_addressable().then(|| select(Selection::Message(name))),
            }),
            (PointerTarget::ClockJump(client, at), _) => {
                Some(Intent::click(target, select(Selection::clock_jump(shown, client, at)?)))
            }
            // A click on nothing hides the playhead.
            (PointerTarget::Background, _) => Some(Intent::click(target, Command::Rest)),
            (PointerTarget::InitialValue(_), Some(tool)) if tool.works_on_any_lane() => None,
            (PointerTarget::InitialValue(process), _) => {
                let lane = Selection::from_lane(shown, process);
                Some(Intent::click(target, Command::EditInitialValue(lane)))
            }
            (PointerTarget::Name(process), _) => {
                Some(Intent::click(target, select(Selection::from_lane(shown, process))))
            }
            (PointerTarget::Lane { process, is_on_line }, Some(tool)) => {
                self.stroke(tool, process, is_on_line, at, pointer)
            }
        }
    }

    /// Returns the intent of a press on a slider's track, where a click does what a drag to that
    /// point would do.
    fn slider(&self, target: PointerTarget, subject: Subject, at: Point) -> Intent {
        let command = subject.clone().move_to(at, Precision::Normal, &self.scene.frame.scale);
        let on_click = command.map(|command| match command {
            Command::Drag(edit) => Command::Edit(edit),
            other => other,
        });
        Intent { target, subject: Some(subject), on_click }
    }

    /// Returns the handle that the strip follows, if the user may move it.
    fn strip_subject(&self) -> Option<Subject> {
        let strip = self.strip?;
        let parameter = strip.parameter?;
        let mut knobs = self.scene.knobs.iter();
        let handle = match knobs.find(|knob| slider_parameter(&knob.slider) == Some(parameter)) {
            Some(knob) => SweptHandle::Knob(Box::new(knob.clone())),
            None if self.tool.is_some() => {
                SweptHandle::Item(swept_grip(parameter, strip.span, self.tick())?)
            }
            None => return None,
        };
        Some(Subject::Strip { handle, strip: strip.clone(), tick: self.tick() })
    }

    /// Returns the intent of a press on an empty stretch of a lane, if `tool` works there.
    fn stroke(
        &self,
        tool: Tool,
        process: ProcessId,
        is_on_line: bool,
        at: Point,
        pointer: Pointer,
    ) -> Option<Intent> {
        let can_pause = self.scene.lane(process)?.can_pause;
        let target = PointerTarget::Lane { process, is_on_line };
        if !can_pause && !tool.works_on_any_lane() {
            // A tool that the user has chosen shows where it cannot be used.
            let notice =
                format!("That tool does not work on this row. {}.", tool.instruction(self.shown));
            return (tool != Tool::Pause)
                .then_some(Intent::click(target, Command::ShowNotice(notice)));
        }
        let drag = StrokeDrag::new(self, tool, process, at.x, pointer);

        // Far from a client's line, a click is more likely meant for the band or a label.
        let can_add = self.can_add_by_click && (is_on_line || !can_pause);
        let on_click = can_add.then(|| Command::Edit(Edit::Insert(drag.insertion.clone())));
        Some(Intent { target, subject: Some(Subject::Stroke(Box::new(drag))), on_click })
    }
}
