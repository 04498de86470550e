//! The selected part of the scenario, whose settings a popover shows.
//!
//! The drawing has its own names for what can be clicked and dragged: items, knobs and lanes. This
//! module converts between those, a [`Selection`], and the edits that a drag makes.

use crate::app::edit::experiment::is_unheard_rejection;
use crate::app::edit::group::{move_transfer, remove_transfer};
use crate::app::edit::tab::{Tab, editable_processes, process_name};
use crate::app::edit::{self, Edit, FaultEdit, MessageEdit, Path, PauseEdit, PauseRef, ValueEdit};
use crate::app::run::ShownScenario;
use leaseline_analysis::cause::fault_impact;
use leaseline_draw::view::interaction::control::{Knob, Target};
use leaseline_draw::view::interaction::gesture::{Change, Part, TimelineItem};
use leaseline_engine::report::table::Row;
use leaseline_engine::scenario::{Fault, PauseStart, Scenario, Transfer};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

/// One part of a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Selection {
    /// A pause.
    Pause(PauseRef),
    /// A message.
    Message(MessageName),
    /// A fault, by index.
    Fault(usize),
    /// A leader transfer, by index.
    Transfer(usize),
    /// A step of a client's wall clock.
    ClockJump {
        /// The client's index.
        client: usize,
        /// The index among the clock's steps.
        index: usize,
    },
    /// A whole lane, whose settings are in the code panel instead of a popover.
    Lane(Tab),
}

impl Selection {
    /// Returns `true` if the selected item exists in `scenario`.
    pub(crate) fn exists_in(self, scenario: &Scenario) -> bool {
        match self {
            Self::Pause(pause) => pause.get(scenario).is_some(),
            Self::Message(name) => scenario.clients.len() > name.client.index(),
            // A fault without a time belongs to a message, and is selected through that message.
            Self::Fault(index) => scenario.faults.get(index).and_then(Fault::time).is_some(),
            Self::Transfer(_) => self.transfer(scenario).is_some(),
            Self::ClockJump { client, index } => {
                scenario.clients.get(client).is_some_and(|client| index < client.clock.steps.len())
            }
            Self::Lane(tab) => Tab::all(scenario).contains(&tab),
        }
    }

    /// Returns the selected pause.
    pub(crate) const fn pause(self) -> Option<PauseRef> {
        match self {
            Self::Pause(pause) => Some(pause),
            _ => None,
        }
    }

    /// Returns the selected leader transfer.
    pub(crate) fn transfer(self, scenario: &Scenario) -> Option<&Transfer> {
        let Self::Transfer(index) = self else { return None };
        scenario.group.as_ref()?.transfers.get(index)
    }

    /// Returns the index of the client or replica that the selection belongs to.
    pub(crate) fn process(self, scenario: &Scenario) -> Option<usize> {
        let find = |name: &str| {
            editable_processes(scenario).find(|process| process_name(scenario, *process) == name)
        };
        match self {
            Self::Pause(pause) => Some(pause.process),
            Self::Message(name) => Some(name.client.index()),
            Self::ClockJump { client: process, .. } | Self::Lane(Tab::Process(process)) => {
                Some(process)
            }
            Self::Fault(index) => match scenario.faults.get(index)? {
                Fault::Crash { process, .. } | Fault::Shutdown { process, .. } => find(process),
                _ => None,
            },
            Self::Transfer(_) => find(&self.transfer(scenario)?.from),
            Self::Lane(_) => None,
        }
    }

    /// Updates a selection after an edit that added, removed or renumbered an item.
    pub(in crate::app) fn after_edit(
        selection: Option<Self>,
        edit: &Edit,
        before: &Scenario,
    ) -> Option<Self> {
        let removes_selection =
            || selection.and_then(|item| item.removal(before)).as_ref() == Some(edit);
        match edit {
            // Settings would cover the result of what was just drawn.
            Edit::Insert(_) => None,
            // The item's index may now belong to another item.
            Edit::RemovePause(_)
            | Edit::MovePause { .. }
            | Edit::RemoveFault(_)
            | Edit::AddClient => None,
            _ if removes_selection() => None,
            _ => selection,
        }
    }

    /// Returns the edit that removes the item, if it is removable.
    pub(crate) fn removal(self, scenario: &Scenario) -> Option<Edit> {
        match self {
            Self::Pause(pause) => Some(Edit::RemovePause(pause)),
            Self::Fault(index) => Some(Edit::RemoveFault(index)),
            Self::Transfer(index) => Some(remove_transfer(index)),
            Self::Message(name) => Some(Edit::RemoveStep {
                client: name.client.index(),
                step: sending_step(scenario, name)?,
            }),
            Self::ClockJump { .. } => Some(Edit::Value(self.path(scenario), ValueEdit::Remove)),
            Self::Lane(Tab::Process(process)) => {
                let is_client = process < scenario.clients.len();
                let has_other_clients = scenario.clients.len() > 1;
                (is_client && has_other_clients).then_some(Edit::RemoveClient(process))
            }
            Self::Lane(_) => None,
        }
    }

    /// Returns the path of the item's settings in the scenario's JSON.
    pub(crate) fn path(self, scenario: &Scenario) -> Path {
        let root = Path::default();
        let process_path = |process| Tab::Process(process).path(scenario);
        let step_path = |client, step| edit::program::json_path(scenario, client, step);
        match self {
            Self::Pause(pause) => process_path(pause.process).key("pauses").item(pause.index),
            // A message that no step sends has only its faults to edit.
            Self::Message(name) => sending_step(scenario, name)
                .and_then(|step| step_path(name.client.index(), step))
                .unwrap_or_else(|| root.key("faults")),
            Self::Fault(index) => root.key("faults").item(index),
            Self::Transfer(index) => root.key("group").key("transfers").item(index),
            Self::ClockJump { client, index } => {
                process_path(client).key("clock").key("steps").item(index)
            }
            Self::Lane(tab) => tab.path(scenario),
        }
    }

    /// Returns what became of the selected item, as paragraphs: the rows of a read or write, and then
    /// the difference that each of the item's faults makes. That takes a rerun for each fault.
    pub(crate) fn effects(self, shown: &ShownScenario) -> Vec<String> {
        // A client that starts over for ever would fill the popover.
        const MAX_ROWS: usize = 3;

        let scenario = &shown.scenario;
        let run = shown.run();
        let mut paths = Vec::new();
        let mut paragraphs = Vec::new();
        match self {
            Self::Message(name) => {
                let faults = edit::message_fault_indexes(scenario, name).into_iter();
                paths.extend(faults.map(|index| Self::Fault(index).path(scenario)));
                let mut rows = run.report.table.rows_of(name).filter(|_| !name.reply);
                let sentences = |row: &Row| {
                    let mut text = row.sentences(&run.plan.run_info);
                    if is_unheard_rejection(run, row) {
                        let client = run.name(row.client);
                        text += &format!(" {client} had timed out, and never learns the answer.");
                    }
                    text
                };
                paragraphs.extend(rows.by_ref().take(MAX_ROWS).map(sentences));
                paragraphs.extend(rows.next().map(|_| "The table has more.".to_owned()));
            }
            Self::Pause(_) | Self::Fault(_) | Self::Transfer(_) | Self::ClockJump { .. } => {
                paths.push(self.path(scenario))
            }
            Self::Lane(_) => {}
        }
        let impacts = paths.iter().filter_map(|it| fault_impact(run, scenario, &it.to_string()));
        paragraphs.extend(impacts.map(|impact| impact.text));
        paragraphs
    }

    /// Returns the timeline item, or `None` if a whole lane is selected.
    pub(crate) fn item(self) -> Option<TimelineItem> {
        Some(match self {
            Self::Pause(PauseRef { process, index }) => {
                TimelineItem::Pause { process: ProcessId(process as u8), index }
            }
            Self::Message(name) => TimelineItem::Message(name),
            Self::Fault(index) => TimelineItem::Fault(index),
            Self::Transfer(index) => TimelineItem::Transfer(index),
            Self::ClockJump { .. } | Self::Lane(_) => {
                return None;
            }
        })
    }

    /// Returns what a click on an item selects. The tail of an arrow stands for its read or write,
    /// and the circle at the start of a line stands for its client.
    pub(crate) fn from_click(shown: &ShownScenario, item: TimelineItem) -> Self {
        let TimelineItem::Step { process, step } = item else { return item.into() };
        let messages = shown.run().report.history.messages.iter().map(|message| message.name);
        let mut requests = messages.filter(|name| name.client == process);
        let request = requests.find(|name| sending_step(&shown.scenario, *name) == Some(step));
        request.map_or(Self::Lane(Tab::Process(process.index())), Self::Message)
    }

    /// Returns the owner of the value that a knob edits.
    pub(crate) fn from_knob(shown: &ShownScenario, knob: &Knob) -> Self {
        match knob.slider.target {
            Target::ClockStep(client, at)
                if let Some(jump) = Self::clock_jump(shown, client, at) =>
            {
                jump
            }
            Target::Renewal(client) | Target::Margin(client) => {
                Self::Lane(Tab::Process(client.index()))
            }
            _ => Self::from_lane(shown, knob.process),
        }
    }

    /// Returns the jump of a client's clock at an instant.
    pub(crate) fn clock_jump(
        shown: &ShownScenario,
        client: ProcessId,
        at: Instant,
    ) -> Option<Self> {
        let client = client.index();
        let steps = &shown.scenario.clients.get(client)?.clock.steps;
        let index = steps.iter().position(|step| step.at == at)?;
        Some(Self::ClockJump { client, index })
    }

    /// Returns the selection for a process's lane.
    pub(crate) fn from_lane(shown: &ShownScenario, process: ProcessId) -> Self {
        Self::Lane(Tab::of_lane(shown, process))
    }
}

/// Returns the step that sends a read or write.
pub(crate) fn sending_step(scenario: &Scenario, name: MessageName) -> Option<StepId> {
    // `n` counts the client's steps of this kind, as the names of unrolled steps do.
    let request = match name.kind {
        _ if name.reply => return None,
        RequestKind::Read => format!("read#{}", name.n),
        RequestKind::Write => format!("write#{}", name.n),
        _ => return None,
    };
    let steps = edit::program::unroll(scenario.clients.get(name.client.index())?);
    steps.into_iter().find(|step| step.request.as_ref() == Some(&request)).map(|step| step.id)
}

impl From<TimelineItem> for Selection {
    fn from(item: TimelineItem) -> Self {
        match item {
            TimelineItem::Pause { process, index } => {
                Self::Pause(PauseRef { process: process.index(), index })
            }
            TimelineItem::Message(name) => Self::Message(name),
            TimelineItem::Step { process, .. } => Self::Lane(Tab::Process(process.index())),
            TimelineItem::Fault(index) => Self::Fault(index),
            TimelineItem::Transfer(index) => Self::Transfer(index),
        }
    }
}

/// Converts a gesture into an edit of only the dragged part. For example, a pinned pause stays
/// pinned when its end is dragged. `change` is the new value of the span from [`item_span`].
pub(crate) fn gesture_edit(part: Part, change: Change) -> Edit {
    let Change { item, start, duration } = change;
    let range = TimeRange::new(start, start + duration);
    match item {
        TimelineItem::Pause { process, index } => Edit::Pause(
            PauseRef { process: process.index(), index },
            match part {
                Part::Start => PauseEdit::Range(PauseStart::At(start), duration),
                Part::End => PauseEdit::Duration(duration),
                Part::Body => PauseEdit::Move(PauseStart::At(start)),
            },
        ),
        TimelineItem::Message(name) => Edit::Message(name, MessageEdit::Delay(duration)),
        TimelineItem::Step { process, step } => {
            Edit::MoveStep { client: process.index(), step, to: range.to }
        }
        TimelineItem::Fault(index) => Edit::Fault(
            index,
            match part {
                Part::Start => FaultEdit::Range(range),
                Part::End => FaultEdit::Duration(Some(duration)),
                Part::Body => FaultEdit::Move(start),
            },
        ),
        TimelineItem::Transfer(index) => move_transfer(index, start),
    }
}

/// Returns the start and duration of the span that dragging an item edits, such as a message's
/// delay. `at` is the start of a pause or step in the run, or the arrival time of a message.
pub(crate) fn item_span(
    scenario: &Scenario,
    item: TimelineItem,
    at: Instant,
) -> Option<(Instant, Duration)> {
    match item {
        TimelineItem::Pause { process, index } => {
            let pause = PauseRef { process: process.index(), index };
            Some((at, pause.get(scenario)?.duration))
        }
        TimelineItem::Message(name) if name.is_addressable() => {
            let delay = edit::message_faults(scenario, name).delay;
            Some((at - delay, delay))
        }
        // Faults cannot target the remaining messages.
        TimelineItem::Message(_) => None,
        // A step is dragged as the end of a span that starts with the run.
        TimelineItem::Step { .. } => Some((Instant::ZERO, at.since(Instant::ZERO))),
        TimelineItem::Fault(index) => {
            let time = scenario.faults.get(index)?.time()?;
            Some((time.start, time.duration.unwrap_or_default()))
        }
        TimelineItem::Transfer(_) => {
            Some((Selection::from(item).transfer(scenario)?.at, Duration::ZERO))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::state::{App, page};

    /// Returns the time at which A's write reaches the storage.
    fn write_arrival(app: &App) -> Instant {
        let mut writes = app.shown().run().report.history.writes.iter();
        writes.find(|write| write.client == WRITE.client).expect("A writes").decided_at
    }

    const WRITE: MessageName = MessageName {
        client: ProcessId(0),
        kind: RequestKind::Write,
        n: 1,
        attempt: 1,
        reply: false,
    };

    #[test]
    fn dragging_an_arrowhead_delays_the_message_until_undone() {
        let mut app = page("paused-holder");
        let arrival = write_arrival(&app);
        let (start, duration) = item_span(app.scenario(), TimelineItem::Message(WRITE), arrival)
            .expect("writes can be delayed");
        assert_eq!((start, duration), (arrival, Duration::ZERO));

        let by = Duration::from_seconds(2);
        let change = Change { item: TimelineItem::Message(WRITE), start, duration: by };
        app.apply(Command::Preview(gesture_edit(Part::End, change)));
        app.apply(Command::Commit);
        assert_eq!(write_arrival(&app), arrival + by);
        assert_eq!(app.document.last_change(), "A’s write is delayed by 2.0\u{a0}s.");
        let span = item_span(app.scenario(), TimelineItem::Message(WRITE), arrival + by);
        assert_eq!(span, Some((arrival, by)), "same start, new delay");

        app.apply(Command::Undo);
        assert_eq!(write_arrival(&app), arrival);
    }

    #[test]
    fn a_click_on_a_tail_selects_its_write_and_a_click_on_a_start_selects_its_client() {
        let app = page("paused-holder");
        let click = |step| {
            Selection::from_click(
                app.shown(),
                TimelineItem::Step { process: ProcessId(0), step: StepId(step) },
            )
        };
        // A's program is: acquire, work, check, wait, write.
        assert_eq!(click(4), Selection::Message(WRITE));
        assert_eq!(click(0), Selection::Lane(Tab::FIRST));
    }
}
