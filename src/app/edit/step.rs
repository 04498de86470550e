//! The edits that the code panel makes to a client, and to the *peers* that run the same program.

use leaseline_engine::scenario::{
    Action, CheckMethod, CheckStep, Condition, Else, ProcessName, Scenario, WriteElse,
};
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::sim::time::{Duration, Instant};

use crate::app::direction::Direction;
use crate::app::edit::cure::heed_rejections;
use crate::app::edit::operation::{ensure_resource, later_sibling, new_operation};
use crate::app::edit::program::{self, StepPath, WrittenStep, outline, step_at};
use crate::app::edit::resource::add_read;
use crate::app::edit::tab::Tab;
use crate::app::edit::{EditError, ValueEdit, not_found};

/// A change to a client's program or lease settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ClientEdit {
    /// Adds a step where it usually belongs.
    Add(NewStep),
    /// Adds a step right before another.
    Insert(StepPath, NewStep),
    /// Changes an argument of a step.
    Change(StepPath, StepEdit),
    /// Moves a step by one line.
    Move(StepPath, Direction),
    /// Removes a step, or a whole loop.
    Remove(StepPath),
    /// Makes the program a cron job with this period, or makes a cron job run once.
    Schedule(Option<Duration>),
    /// Changes the lease setting with this key.
    Lease(&'static str, ValueEdit),
    /// Flips a switch, which may take several changes.
    Switch { switch: ClientSwitch, edits: Vec<Self> },
}

/// A switch in a client's settings, or in those of one of its writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ClientSwitch {
    CheckFirst(MessageName),
    StartOver(MessageName),
    Renewal,
    Schedule,
    StopBeforeExpiry,
    UseWallClock,
}

keyword_enums! {
    /// A kind of step that can be added.
    pub enum NewStep {
        /// Asks the lock service whether the lease is still held.
        Check = "check",
        /// Asks the client's own clock or state.
        LocalCheck = "local-check",
        /// Reads the resource.
        Read = "read",
        /// Works for a moment and writes, after a read if the write needs one.
        Write = "write",
        /// Computes.
        Work = "work",
        /// Sleeps.
        Sleep = "sleep",
        /// Takes the lock.
        Acquire = "acquire",
        /// Gives the lock back.
        Release = "release",
    }
}

/// A new argument for a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum StepEdit {
    /// The length of work or a sleep, or the time from the start of the run to the end of a sleep.
    Duration(Duration),
    /// The amount that a write adds.
    Amount(i64),
    /// The text that a write stores.
    Value(String),
    /// A write's idempotency key. An empty one removes it.
    Key(String),
    /// A write's condition. Setting one adds the read that it needs.
    Condition(Option<Condition>),
    /// The resource of a read or write.
    Target(ProcessName),
    /// The number of rounds of a loop.
    Rounds(u32),
    /// The time between the rounds of a loop.
    Period(Duration),
    /// The way a check is made.
    Method(CheckMethod),
    /// The reaction to a failed check.
    OnFailure(Option<Else>),
    /// The kind of a lock request, with its reaction to a denial.
    Request(Action),
    /// The reaction to a rejected write.
    OnRejection(WriteElse),
}

impl ClientEdit {
    /// Returns the edit that gives the lease setting `key` a keyword or a duration.
    pub(crate) fn set(key: &'static str, value: &str) -> Self {
        Self::Lease(key, ValueEdit::Put(value.into()))
    }

    pub(super) fn apply(
        &self,
        scenario: &mut Scenario,
        client: usize,
        peers: &[usize],
    ) -> Result<(), EditError> {
        let mut targets = [&[client], peers].concat();
        if targets.iter().any(|index| *index >= scenario.clients.len()) {
            return Err(not_found("client"));
        }
        if let Self::Change(path, edit) = self {
            let action =
                |index: usize| step_at(&scenario.clients[index], path).map(|it| &it.action);
            targets
                .retain(|&index| index == client || edit.is_shared(action(client), action(index)));
        }
        targets.into_iter().try_for_each(|index| self.apply_to(scenario, index))?;
        // These change what a client makes of a rejection, which the Fencing switch has set up.
        if matches!(
            self,
            Self::Switch { switch: ClientSwitch::StopBeforeExpiry, .. } | Self::Lease("on_loss", _)
        ) {
            heed_rejections(scenario);
        }
        Ok(())
    }

    fn apply_to(&self, scenario: &mut Scenario, client: usize) -> Result<(), EditError> {
        match self {
            Self::Add(step) => {
                let program = &scenario.clients[client];
                let mut path = step.position(&outline(program.job_steps()));
                if program.period().is_some() {
                    path.insert(0, 0);
                }
                step.insert(scenario, client, &path)
            }
            Self::Insert(path, step) => step.insert(scenario, client, path),
            Self::Change(path, edit) => {
                program::update(scenario, client, path, |action| edit.apply(action))?;
                if let Some(Action::Write(write)) =
                    step_at(&scenario.clients[client], path).map(|it| &it.action)
                    && write.condition.is_some()
                    && let Some(resource) = scenario.resource_written_by(write)
                {
                    add_read(scenario, resource, client)?;
                }
                Ok(())
            }
            Self::Move(path, direction) => program::shift(scenario, client, path, *direction),
            Self::Remove(path) => program::remove_at(scenario, client, path.clone()),
            Self::Schedule(period) => program::schedule(scenario, client, *period),
            Self::Lease(key, edit) => {
                let path = Tab::Process(client).path(scenario).key("lease").key(key);
                edit.apply(&path, scenario)
            }
            Self::Switch { edits, .. } => {
                edits.iter().try_for_each(|edit| edit.apply_to(scenario, client))
            }
        }
    }

    /// Returns the start of a sentence that ends with the client's name.
    pub(super) const fn description(&self) -> &'static str {
        match self {
            Self::Add(_) | Self::Insert(..) => "Added a step to",
            Self::Change(..) => "Changed a step of",
            Self::Move(..) => "Moved a step of",
            Self::Remove(_) => "Removed a step from",
            Self::Schedule(_) | Self::Lease(..) | Self::Switch { .. } => "Changed the program of",
        }
    }

    /// Returns whether both edits come from one control.
    pub(super) fn continues(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Change(one, edit), Self::Change(other, other_edit)) => {
                one == other && std::mem::discriminant(edit) == std::mem::discriminant(other_edit)
            }
            (Self::Switch { switch: one, .. }, Self::Switch { switch: other, .. }) => one == other,
            (Self::Lease(one, _), Self::Lease(other, _)) => one == other,
            _ => false,
        }
    }
}

impl StepEdit {
    /// Returns whether a change to the step `own` also applies to a peer's step.
    fn is_shared(&self, own: Option<&Action>, peers: Option<&Action>) -> bool {
        match self {
            // Work takes as long as it takes, but a common sleep is part of the design.
            Self::Duration(_) => matches!(own, Some(Action::Wait(_))) && own == peers,
            Self::Amount(_) => false,
            // Clients that write the same text do the same work, and a new name must keep it so.
            Self::Value(_) | Self::Key(_) => match (own, peers) {
                (Some(Action::Write(own)), Some(Action::Write(peers))) => {
                    own.value == peers.value
                        && own.add.is_none()
                        && (matches!(self, Self::Value(_))
                            || own.idempotency_key == peers.idempotency_key)
                }
                _ => false,
            },
            _ => true,
        }
    }

    /// Sets the argument, if the action has it.
    fn apply(&self, action: &mut Action) {
        match (self.clone(), action) {
            (Self::Duration(new), Action::Work(duration) | Action::Wait(duration)) => {
                *duration = new
            }
            (Self::Duration(new), Action::WaitUntil(at)) => *at = Instant::ZERO + new,
            (Self::Amount(amount), Action::Write(write)) => write.add = Some(amount),
            (Self::Value(value), Action::Write(write)) => write.value = value,
            (Self::Key(key), Action::Write(write)) => {
                write.idempotency_key = Some(key).filter(|key| !key.is_empty())
            }
            (Self::Condition(new), Action::Write(write)) => write.condition = new,
            (Self::Target(name), Action::Write(write)) => write.to = Some(name),
            (Self::Target(name), Action::Read { from, .. }) => *from = Some(name),
            (Self::Rounds(rounds), Action::Repeat { times, .. }) => *times = rounds,
            (Self::Period(period), Action::Repeat { every, .. }) => *every = Some(period),
            (Self::Method(method), Action::Check(check)) => check.method = method,
            (Self::OnFailure(new), Action::Check(check)) => check.on_failure = new,
            // A request that goes on waiting keeps its limits.
            (Self::Request(Action::Acquire { .. }), Action::Acquire { .. }) => {}
            (Self::Request(new), action @ (Action::Acquire { .. } | Action::TryAcquire { .. })) => {
                *action = new
            }
            (Self::OnRejection(new), Action::Write(write)) => write.on_failure = Some(new),
            _ => {}
        }
    }
}

impl NewStep {
    /// Returns the step's name in the menu.
    pub(crate) const fn label(self) -> &'static str {
        match self {
            Self::Check => "Check: ask the lock service",
            Self::LocalCheck => "Check: its own clock or flag",
            Self::Read => "Read",
            Self::Write => "Work, then write",
            Self::Work => "Work",
            Self::Sleep => "Sleep",
            Self::Acquire => "Acquire the lock",
            Self::Release => "Release the lock",
        }
    }

    /// Returns whether the step needs a lock service.
    pub(crate) const fn needs_lock(self) -> bool {
        matches!(self, Self::Check | Self::LocalCheck | Self::Acquire | Self::Release)
    }

    fn insert(
        self,
        scenario: &mut Scenario,
        client: usize,
        path: &[usize],
    ) -> Result<(), EditError> {
        if matches!(self, Self::Read | Self::Write) {
            ensure_resource(scenario);
        }
        // A Raft group's whole story takes a second or two.
        let moment = Duration::from_millis(if scenario.group.is_some() { 100 } else { 1000 });
        let check = |method| vec![Action::Check(CheckStep { method, on_failure: None })];
        let actions = match self {
            Self::Check => check(CheckMethod::Service),
            Self::LocalCheck => check(CheckMethod::Local),
            Self::Read => new_operation(scenario, client, RequestKind::Read),
            // Without work in between, two writes would be drawn as one.
            Self::Write => {
                [vec![Action::Work(moment)], new_operation(scenario, client, RequestKind::Write)]
                    .concat()
            }
            Self::Work => vec![Action::Work(moment)],
            Self::Sleep => vec![Action::Wait(moment)],
            Self::Acquire => vec![Action::Acquire { retry_every: None, give_up_after: None }],
            Self::Release => vec![Action::Release],
        };
        program::insert(scenario, client, path, actions)
    }

    /// Returns the path that the new step gets among `steps`.
    fn position(self, steps: &[WrittenStep<'_>]) -> StepPath {
        // A last lease without a write has just been added, and is the one to fill.
        let last = |kind| steps.iter().rposition(|step| step.action.request() == Some(kind));
        let empty_lease =
            last(RequestKind::Acquire).filter(|at| Some(*at) > last(RequestKind::Write));
        let steps = &steps[empty_lease.unwrap_or(0)..];

        let of_kind = |kind| steps.iter().filter(move |step| step.action.request() == Some(kind));
        let before = |step: &WrittenStep<'_>| step.path.clone();
        let after = |step: &WrittenStep<'_>| later_sibling(&step.path, 1);
        let exit = steps.last().filter(|step| *step.action == Action::Exit);
        let end = exit.map_or(vec![steps.last().map_or(0, |step| step.path[0] + 1)], before);

        let mut writes = of_kind(RequestKind::Write);
        let position = match self {
            Self::Check | Self::LocalCheck => {
                let checked: Vec<_> = of_kind(RequestKind::Check).map(after).collect();
                writes.map(before).min_by_key(|path| checked.contains(path))
            }
            Self::Read | Self::Work => writes.next().map(before),
            Self::Write => writes.next_back().map(after),
            Self::Acquire if of_kind(RequestKind::Acquire).next().is_none() => Some(vec![0]),
            Self::Sleep | Self::Acquire | Self::Release => return end,
        };
        position.or_else(|| of_kind(RequestKind::Release).next_back().map(before)).unwrap_or(end)
    }
}
