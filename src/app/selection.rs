//! The selected part of the scenario, which the fields below the timeline edit.

use crate::app::edit::{self, Edit, FaultEdit, MessageEdit, PauseEdit, PauseRef};
use crate::app::{Shown, move_transfer, remove_transfer, set_speed};
use leaseline::id::{ProcessId, StepNo};
use leaseline::protocol::MessageName;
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
    /// A step of a client's program, numbered as in the run.
    Step {
        /// The client's place in the scenario.
        client: usize,
        /// The step.
        step: StepNo,
    },
    /// A fault, by its place in the scenario's list.
    Fault(usize),
    /// A leader's handing over, by its place in the group's list.
    Transfer(usize),
    /// A client or a replica, by process index.
    Process(usize),
    /// The lock service.
    Service,
    /// A resource, by its place in the scenario.
    Resource(usize),
}

impl Selection {
    /// Whether the scenario (still) has it.
    pub(crate) fn is_in(self, scenario: &Scenario) -> bool {
        match self {
            Self::Pause(pause) => pause.get(scenario).is_some(),
            Self::Message(name) => scenario.clients.len() > name.client.index(),
            Self::Step { client, step } => {
                scenario.clients.get(client).is_some_and(|it| edit::work_before(it, step).is_some())
            }
            Self::Fault(place) => scenario.faults.get(place).and_then(edit::fault_time).is_some(),
            Self::Transfer(_) => self.transfer(scenario).is_some(),
            Self::Process(process) => editable_processes(scenario).contains(&process),
            Self::Service => scenario.group.is_none(),
            Self::Resource(resource) => resource < scenario.resources.len(),
        }
    }

    /// The selected pause.
    pub(crate) const fn pause(self) -> Option<PauseRef> {
        match self {
            Self::Pause(pause) => Some(pause),
            _ => None,
        }
    }

    /// The selected handing over.
    pub(crate) fn transfer(self, scenario: &Scenario) -> Option<&Transfer> {
        let Self::Transfer(place) = self else { return None };
        scenario.group.as_ref()?.transfers.get(place)
    }

    /// Returns the index of the client or replica that the selection belongs to.
    pub(crate) fn process(self, scenario: &Scenario) -> Option<usize> {
        let find = |name: &str| {
            editable_processes(scenario).find(|process| process_name(scenario, *process) == name)
        };
        match self {
            Self::Pause(pause) => Some(pause.client),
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
            .map(|client| Self::Pause(PauseRef { client, place: 0 }))
            .find(|pause| pause.is_in(scenario))
    }

    /// Updates a selection after an edit that added, removed or renumbered an item.
    pub(super) fn after_edit(
        selection: Option<Self>,
        edit: &Edit,
        before: &Scenario,
        after: &Scenario,
    ) -> Option<Self> {
        match *edit {
            Edit::AddPause { client, .. } => {
                Some(Self::Pause(PauseRef { client, place: before.pauses(client).len() }))
            }
            Edit::RemoveFault(_) => None,
            Edit::WorkBefore { client, step, .. } => {
                let inserted =
                    after.clients[client].steps.len() > before.clients[client].steps.len();
                Some(Self::Step { client, step: StepNo(step.0 + u16::from(inserted)) })
            }
            _ => selection,
        }
    }

    /// The edit that removes it, if it can be removed.
    pub(crate) fn removal(self) -> Option<Edit> {
        match self {
            Self::Pause(pause) => Some(Edit::RemovePause(pause)),
            Self::Fault(place) => Some(Edit::RemoveFault(place)),
            Self::Transfer(place) => Some(remove_transfer(place)),
            _ => None,
        }
    }

    /// What it is in the timeline; none for a whole row.
    pub(crate) fn item(self) -> Option<TimelineItem> {
        Some(match self {
            Self::Pause(PauseRef { client, place }) => {
                TimelineItem::Pause { process: ProcessId(client as u8), place }
            }
            Self::Message(name) => TimelineItem::Message(name),
            Self::Step { client, step } => {
                TimelineItem::Step { process: ProcessId(client as u8), step }
            }
            Self::Fault(place) => TimelineItem::Fault(place),
            Self::Transfer(place) => TimelineItem::Transfer(place),
            Self::Process(_) | Self::Service | Self::Resource(_) => return None,
        })
    }

    /// Returns the selection for a process's lane.
    pub(crate) fn row(shown: &Shown, process: ProcessId) -> Self {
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

/// The process that a new pause or fault is for: that of the selection, or else the first client; in a
/// group, where pauses of replicas are what matters, the first replica.
pub(crate) fn process_to_disturb(selected: Option<Selection>, scenario: &Scenario) -> usize {
    let first = if scenario.group.is_some() { scenario.clients.len() } else { 0 };
    selected.and_then(|selection| selection.process(scenario)).unwrap_or(first)
}

impl From<TimelineItem> for Selection {
    fn from(item: TimelineItem) -> Self {
        match item {
            TimelineItem::Pause { process, place } => {
                Self::Pause(PauseRef { client: process.index(), place })
            }
            TimelineItem::Message(name) => Self::Message(name),
            TimelineItem::Step { process, step } => Self::Step { client: process.index(), step },
            TimelineItem::Fault(place) => Self::Fault(place),
            TimelineItem::Transfer(place) => Self::Transfer(place),
            TimelineItem::ScaleEnd(end) => Self::Process(end.process.index()),
        }
    }
}

/// The edit that a gesture makes. It changes only what was moved: a pause that follows a step still
/// does when its end is dragged.
pub(crate) fn edit_of(part: Part, change: Change) -> Edit {
    let Change { item, start, length } = change;
    let range = TimeRange::new(start, start + length);
    match item {
        TimelineItem::Pause { process, place } => Edit::Pause(
            PauseRef { client: process.index(), place },
            match part {
                Part::Start => PauseEdit::Range(range),
                Part::End => PauseEdit::Length(length),
                Part::Body => PauseEdit::Move(start),
            },
        ),
        TimelineItem::Message(name) => Edit::Message(name, MessageEdit::Delay(length)),
        TimelineItem::Step { process, step } => {
            Edit::WorkBefore { client: process.index(), step, length }
        }
        TimelineItem::Fault(place) => Edit::Fault(
            place,
            match part {
                Part::Start => FaultEdit::Range(range),
                Part::End => FaultEdit::Length(Some(length)),
                Part::Body => FaultEdit::Move(start),
            },
        ),
        TimelineItem::Transfer(place) => move_transfer(place, start),
        TimelineItem::ScaleEnd(end) => set_speed(end.speed, end.percent(length)),
    }
}

/// The beginning and length of the time span that dragging an item changes. `at` is when a pause or
/// a step begins in the run, or when a message arrives. The length is what the edit sets: a
/// message's delay, or the work before a step.
pub(crate) fn item_span(
    scenario: &Scenario,
    item: TimelineItem,
    at: Instant,
) -> Option<(Instant, Duration)> {
    match item {
        TimelineItem::Pause { process, place } => {
            let pause = PauseRef { client: process.index(), place };
            Some((at, pause.get(scenario)?.length))
        }
        TimelineItem::Message(name) if name.can_be_named() => {
            let delay = edit::faults(scenario, name).delay;
            Some((at - delay, delay))
        }
        // Only the drawing knows where that is.
        TimelineItem::Message(_) | TimelineItem::ScaleEnd(_) => None,
        TimelineItem::Step { process, step } => {
            let client = scenario.clients.get(process.index())?;
            let lead = edit::work_before(client, step)?.length();
            Some((at - lead, lead))
        }
        TimelineItem::Fault(place) => {
            let (at, length) = edit::fault_time(scenario.faults.get(place)?)?;
            Some((at, length.unwrap_or_default()))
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
    use leaseline::protocol::{Outcome, RequestKind};

    fn write_of(app: &App, client: u8) -> (Instant, Outcome) {
        let writes = &app.shown().run().report.history.writes;
        let write = writes.iter().find(|it| it.client == ProcessId(client)).expect("it writes");
        (write.decided, write.outcome)
    }

    const WRITE: MessageName = MessageName {
        client: ProcessId(0),
        kind: RequestKind::Write,
        n: 1,
        attempt: 1,
        reply: false,
    };

    #[test]
    fn a_message_held_at_its_head_is_delayed_and_undo_brings_it_in_time() {
        let mut app = page("paused-holder");
        let (arrives, _) = write_of(&app, 0);
        let (start, length) = item_span(app.scenario(), TimelineItem::Message(WRITE), arrives)
            .expect("it can be delayed");
        assert_eq!((start, length), (arrives, Duration::ZERO));
        let by = Duration::from_seconds(2);
        let change = Change { item: TimelineItem::Message(WRITE), start, length: by };
        app.apply(Command::Preview(edit_of(Part::End, change)));
        app.apply(Command::Commit);
        assert_eq!(write_of(&app, 0).0, arrives + by);
        assert_eq!(app.document.last_change(), "A.write#1 is delayed by 2.0\u{a0}s.");
        let held = item_span(app.scenario(), TimelineItem::Message(WRITE), arrives + by);
        assert_eq!(held, Some((arrives, by)), "as before, and now with its delay");
        app.apply(Command::Undo);
        assert_eq!(write_of(&app, 0).0, arrives);
    }

    #[test]
    fn a_crash_belongs_to_its_client_or_replica() {
        for name in ["paused-holder", "leader-paused"] {
            let mut app = page(name);
            let process = editable_processes(app.scenario()).end - 1;
            app.apply(Command::Select(Some(Selection::Process(process))));
            let mut additions = additions(&app, Instant::from_micros(500_000)).into_iter();
            let crash = additions.find(|addition| addition.word == "crash").expect("can crash");
            app.apply(Command::Edit(crash.edit));
            assert_eq!(process_to_disturb(crash.selects, app.scenario()), process, "{name}");
        }
    }

    #[test]
    fn a_step_held_begins_later_and_stays_selected_when_work_is_put_before_it() {
        let mut app = page("paused-holder");
        let writes = StepNo(2);
        let (before, _) = write_of(&app, 1);
        let held = Edit::WorkBefore { client: 1, step: writes, length: Duration::from_seconds(3) };
        app.apply(Command::Edit(held));
        assert!(write_of(&app, 1).0 > before);
        assert_eq!(app.selection(), Some(Selection::Step { client: 1, step: writes }));
        let acquires =
            Edit::WorkBefore { client: 1, step: StepNo(1), length: Duration::from_seconds(1) };
        app.apply(Command::Edit(acquires));
        assert_eq!(app.selection(), Some(Selection::Step { client: 1, step: StepNo(2) }));
    }
}
