//! The selected part of the scenario, which the fields below the timeline edit.

use crate::app::edit::{self, Edit, FaultEdit, MessageEdit, Moment, PauseEdit, PauseRef};
use crate::app::{ShownScenario, move_transfer, remove_transfer};
use leaseline::id::{ProcessId, RecordId, StepId};
use leaseline::protocol::{MessageName, RequestKind};
use leaseline::scenario::{Fault, Scenario, Transfer};
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline::trace::Role;
use leaseline_draw::view::gesture::{Change, Part, TimelineItem};
use std::ops::Range;

/// One part of a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Selection {
    /// A pause.
    Pause(PauseRef),
    /// A message.
    Message(MessageName),
    /// A step of a client's program, numbered with loops unrolled.
    Step {
        /// The client's index.
        client: usize,
        /// The step.
        step: StepId,
    },
    /// A fault, by index.
    Fault(usize),
    /// A leader transfer, by index.
    Transfer(usize),
    /// A client or a replica, by process index.
    Process(usize),
    /// The lock service.
    Service,
    /// A resource, by index.
    Resource(usize),
}

impl Selection {
    /// Returns `true` if the selected item exists in `scenario`.
    pub(crate) fn exists_in(self, scenario: &Scenario) -> bool {
        match self {
            Self::Pause(pause) => pause.get(scenario).is_some(),
            Self::Message(name) => scenario.clients.len() > name.client.index(),
            Self::Step { client, step } => scenario
                .clients
                .get(client)
                .is_some_and(|client| edit::work_before(client, step).is_some()),
            Self::Fault(index) => scenario.faults.get(index).and_then(edit::fault_time).is_some(),
            Self::Transfer(_) => self.transfer(scenario).is_some(),
            Self::Process(process) => editable_processes(scenario).contains(&process),
            Self::Service => scenario.group.is_none(),
            Self::Resource(resource) => resource < scenario.resources.len(),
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
            Self::Step { client: process, .. } | Self::Process(process) => Some(process),
            Self::Fault(index) => match scenario.faults.get(index)? {
                Fault::Crash { process, .. } => find(process),
                _ => None,
            },
            Self::Transfer(_) => find(&self.transfer(scenario)?.from),
            Self::Service | Self::Resource(_) => None,
        }
    }

    /// Returns the first pause of any client or replica.
    pub(super) fn first_pause(scenario: &Scenario) -> Option<Self> {
        editable_processes(scenario)
            .map(|process| Self::Pause(PauseRef { process, index: 0 }))
            .find(|pause| pause.exists_in(scenario))
    }

    /// Updates a selection after an edit that added, removed or renumbered an item.
    pub(super) fn after_edit(
        selection: Option<Self>,
        edit: &Edit,
        before: &Scenario,
        after: &Scenario,
    ) -> Option<Self> {
        match *edit {
            Edit::AddPause { process, .. } => {
                Some(Self::Pause(PauseRef { process, index: before.pauses(process).len() }))
            }
            Edit::RemoveFault(_) => None,
            Edit::WorkBefore { client, step, .. } => {
                let step = edit::moved_step(&before.clients[client], &after.clients[client], step);
                Some(Self::Step { client, step })
            }
            Edit::Moment(Moment::Step(client, step), _)
                if selection == Some(Self::Step { client, step }) =>
            {
                let step = edit::moved_step(&before.clients[client], &after.clients[client], step);
                Some(Self::Step { client, step })
            }
            _ => selection,
        }
    }

    /// Returns the edit that removes the item, if it is removable.
    pub(crate) fn removal(self) -> Option<Edit> {
        match self {
            Self::Pause(pause) => Some(Edit::RemovePause(pause)),
            Self::Fault(index) => Some(Edit::RemoveFault(index)),
            Self::Transfer(index) => Some(remove_transfer(index)),
            _ => None,
        }
    }

    /// Returns the timeline item, or `None` if a whole lane is selected.
    pub(crate) fn item(self) -> Option<TimelineItem> {
        Some(match self {
            Self::Pause(PauseRef { process, index }) => {
                TimelineItem::Pause { process: ProcessId(process as u8), index }
            }
            Self::Message(name) => TimelineItem::Message(name),
            Self::Step { client, step } => {
                TimelineItem::Step { process: ProcessId(client as u8), step }
            }
            Self::Fault(index) => TimelineItem::Fault(index),
            Self::Transfer(index) => TimelineItem::Transfer(index),
            Self::Process(_) | Self::Service | Self::Resource(_) => return None,
        })
    }

    /// Returns the selection that edits the time of a record: the request of a read or write, or
    /// the client that takes over the lock.
    pub(crate) fn from_record(shown: &ShownScenario, record: RecordId) -> Option<Self> {
        let history = &shown.run().report.history;
        if let Some(grant) = history.grants.iter().skip(1).find(|grant| grant.record == record) {
            return Some(Self::Process(grant.client.index()));
        }
        let decided = history.writes.iter().chain(&history.reads).find(|op| op.record == record);
        let name = history.message(decided.and_then(|op| op.sent_record).unwrap_or(record))?.name;
        matches!(name.kind, RequestKind::Read | RequestKind::Write).then_some(Self::Message(name))
    }

    /// Returns the selection for a process's lane.
    pub(crate) fn from_lane(shown: &ShownScenario, process: ProcessId) -> Self {
        match shown.plan().run_info.role(process) {
            Role::Resource(resource) => Self::Resource(resource.index()),
            _ if editable_processes(&shown.scenario).contains(&process.index()) => {
                Self::Process(process.index())
            }
            _ => Self::Service,
        }
    }
}

/// Returns the indices of the processes that can be selected and paused: clients, then replicas.
///
/// The nodes of a lock service are edited together, as [`Selection::Service`].
pub(crate) fn editable_processes(scenario: &Scenario) -> Range<usize> {
    0..scenario.clients.len() + scenario.group.as_ref().map_or(0, |group| group.replicas.len())
}

/// Returns the name of a client or node, or an empty string if the index is out of range.
pub(crate) fn process_name(scenario: &Scenario, process: usize) -> &str {
    let clients = scenario.clients.iter().map(|client| client.name.as_str());
    let nodes = scenario.nodes().iter().map(|node| node.name.as_str());
    clients.chain(nodes).nth(process).unwrap_or_default()
}

/// Returns the process that a new pause or fault applies to. Without a selected process, this is
/// the first replica of a group, or else the first client.
pub(crate) fn fault_target(selected: Option<Selection>, scenario: &Scenario) -> usize {
    let first = if scenario.group.is_some() { scenario.clients.len() } else { 0 };
    selected.and_then(|selection| selection.process(scenario)).unwrap_or(first)
}

impl From<TimelineItem> for Selection {
    fn from(item: TimelineItem) -> Self {
        match item {
            TimelineItem::Pause { process, index } => {
                Self::Pause(PauseRef { process: process.index(), index })
            }
            TimelineItem::Message(name) => Self::Message(name),
            TimelineItem::Step { process, step } => Self::Step { client: process.index(), step },
            TimelineItem::Fault(index) => Self::Fault(index),
            TimelineItem::Transfer(index) => Self::Transfer(index),
        }
    }
}

/// Converts a gesture into an edit of only the dragged part. For example, a pinned pause stays
/// pinned when its end is dragged.
pub(crate) fn gesture_edit(part: Part, change: Change) -> Edit {
    let Change { item, start, duration } = change;
    let range = TimeRange::new(start, start + duration);
    match item {
        TimelineItem::Pause { process, index } => Edit::Pause(
            PauseRef { process: process.index(), index },
            match part {
                Part::Start => PauseEdit::Range(range),
                Part::End => PauseEdit::Duration(duration),
                Part::Body => PauseEdit::Move(start),
            },
        ),
        TimelineItem::Message(name) => Edit::Message(name, MessageEdit::Delay(duration)),
        TimelineItem::Step { process, step } => {
            Edit::WorkBefore { client: process.index(), step, duration }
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
/// delay or the work before a step. `at` is the start of a pause or step in the run, or the arrival
/// time of a message.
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
        TimelineItem::Step { process, step } => {
            let client = scenario.clients.get(process.index())?;
            let work = edit::work_before(client, step)?.duration();
            Some((at - work, work))
        }
        TimelineItem::Fault(index) => {
            let (at, duration) = edit::fault_time(scenario.faults.get(index)?)?;
            Some((at, duration.unwrap_or_default()))
        }
        TimelineItem::Transfer(_) => {
            Some((Selection::from(item).transfer(scenario)?.at, Duration::ZERO))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{App, Command, additions, page};
    use leaseline::protocol::Outcome;

    fn write_of(app: &App, client: u8) -> (Instant, Outcome) {
        let writes = &app.shown().run().report.history.writes;
        let write = writes
            .iter()
            .find(|write| write.client == ProcessId(client))
            .expect("the client writes");
        (write.decided_at, write.outcome)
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
        let (arrival, _) = write_of(&app, 0);
        let (start, duration) = item_span(app.scenario(), TimelineItem::Message(WRITE), arrival)
            .expect("writes can be delayed");
        assert_eq!((start, duration), (arrival, Duration::ZERO));
        let by = Duration::from_seconds(2);
        let change = Change { item: TimelineItem::Message(WRITE), start, duration: by };
        app.apply(Command::Preview(gesture_edit(Part::End, change)));
        app.apply(Command::Commit);
        assert_eq!(write_of(&app, 0).0, arrival + by);
        assert_eq!(app.document.last_change(), "A.write#1 is delayed by 2.0\u{a0}s.");
        let span = item_span(app.scenario(), TimelineItem::Message(WRITE), arrival + by);
        assert_eq!(span, Some((arrival, by)), "same start, new delay");
        app.apply(Command::Undo);
        assert_eq!(write_of(&app, 0).0, arrival);
    }

    #[test]
    fn a_crash_belongs_to_its_client_or_replica() {
        for name in ["paused-holder", "leader-paused"] {
            let mut app = page(name);
            let process = editable_processes(app.scenario()).end - 1;
            app.apply(Command::Select(Some(Selection::Process(process))));
            let mut additions = additions(&app, Instant::from_micros(500_000)).into_iter();
            let crash = additions.find(|addition| addition.test_id == "crash").expect("can crash");
            app.apply(Command::Edit(crash.edit));
            assert_eq!(fault_target(crash.selection, app.scenario()), process, "{name}");
        }
    }

    #[test]
    fn dragged_step_stays_selected_when_work_is_inserted() {
        let mut app = page("paused-holder");
        let write_step = StepId(2);
        let (before, _) = write_of(&app, 1);
        let delay_write =
            Edit::WorkBefore { client: 1, step: write_step, duration: Duration::from_seconds(3) };
        app.apply(Command::Edit(delay_write));
        assert!(write_of(&app, 1).0 > before);
        assert_eq!(app.selection(), Some(Selection::Step { client: 1, step: write_step }));
        let insert_work =
            Edit::WorkBefore { client: 1, step: StepId(1), duration: Duration::from_seconds(1) };
        app.apply(Command::Edit(insert_work));
        assert_eq!(app.selection(), Some(Selection::Step { client: 1, step: StepId(2) }));
    }

    #[test]
    fn dragged_step_stays_selected_in_any_iteration_of_a_repeat() {
        let text = r#"{ "leaseline": 1, "resources": [{ "name": "storage" }], "clients": [
            { "name": "A", "steps": [{ "acquire": {} },
              { "repeat": { "times": 3, "steps": [{ "read": {} }, { "write": "x" }] } }] }] }"#;
        let before = leaseline::Document::parse(text).unwrap().scenario;
        for (old, new) in [(0, 0), (1, 2), (2, 3), (4, 6), (5, 8)] {
            let duration = Duration::from_seconds(1);
            let edit = Edit::WorkBefore { client: 0, step: StepId(old), duration };
            let mut after = before.clone();
            edit.apply(&mut after).unwrap();
            let selection = Selection::after_edit(None, &edit, &before, &after);
            assert_eq!(selection, Some(Selection::Step { client: 0, step: StepId(new) }));
        }
    }
}
