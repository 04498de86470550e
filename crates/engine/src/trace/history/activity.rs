//! Tracks each client's activity over time.

use crate::sim::id::{ProcessId, StepId};
use crate::sim::protocol::{ExitCause, MessageName, Note, RequestKind};
use crate::sim::time::Instant;
use crate::trace::history::History;
use crate::trace::{Record, RecordKind};

/// A client's activity at one instant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Activity {
    /// The state of its program.
    pub status: ClientStatus,
    /// The index of the most recent pause that is still in effect.
    pub pause: Option<u16>,
}

/// The state of a client's program.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ClientStatus {
    /// The first step has not started.
    #[default]
    NotStarted,
    /// Executing a step.
    Step(StepId),
    /// Waiting to be granted the lock.
    WaitingForLock,
    /// Waiting for the response to a request.
    AwaitingResponse(RequestKind),
    /// The program exited early.
    Exited(ExitCause),
    /// The last step has completed, but the process is still running.
    Finished,
    /// The process has crashed and not restarted.
    Down,
}

/// The state of a client that has nothing to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdleState {
    NotStarted,
    Waiting,
    Finished,
}

impl IdleState {
    /// Says that a pause started in this state.
    pub fn pause_clause(self, name: &str) -> String {
        match self {
            Self::NotStarted => format!("{name} had not started when it was paused"),
            Self::Waiting => format!("{name} was waiting for the lock when it was paused"),
            Self::Finished => format!("{name} had finished when it was paused"),
        }
    }
}

impl History {
    /// Returns a client's state at `at`, if it had nothing to do. Other processes have none.
    pub fn idle_state(&self, client: ProcessId, at: Instant) -> Option<IdleState> {
        let has_been_down = self.outages_of(client).any(|outage| outage.range.from < at);
        self.clients.get(client.index()).filter(|_| at > Instant::ZERO)?;
        match self.activity_at(client, at).status {
            ClientStatus::NotStarted if !has_been_down => Some(IdleState::NotStarted),
            ClientStatus::WaitingForLock => Some(IdleState::Waiting),
            ClientStatus::Finished | ClientStatus::Exited(ExitCause::Step) => {
                Some(IdleState::Finished)
            }
            _ => None,
        }
    }
}

/// The state needed to derive one client's [`Activity`] from its records.
#[derive(Clone, Debug, Default)]
pub(super) struct ActivityTracker {
    step: Option<StepId>,
    /// The request whose response the program is waiting for.
    pending: Option<MessageName>,
    waits_for_lock: bool,
    /// The indexes of the pauses in effect, oldest first.
    pauses: Vec<u16>,
    is_down: bool,
    exit_cause: Option<ExitCause>,
    is_finished: bool,
}

impl ActivityTracker {
    pub(super) fn observe(&mut self, record: &Record) {
        match record.kind {
            RecordKind::Sent { label, .. } => {
                let name = MessageName::from_label(label);
                // Renewals do not block the program.
                if name.kind != RequestKind::Renew {
                    self.pending = Some(name);
                }
            }
            RecordKind::Delivered { label, .. } => {
                let name = MessageName::from_label(label);
                // A paused client does not see the response until it resumes.
                if self.pending.is_some_and(|request| request.response() == name)
                    && self.pauses.is_empty()
                {
                    self.pending = None;
                }
            }
            RecordKind::PauseStarted { pause, .. } => self.pauses.push(pause),
            RecordKind::PauseEnded { pause } => self.pauses.retain(|other| *other != pause),
            RecordKind::Crashed => self.is_down = true,
            RecordKind::Restarted => {
                *self = Self { pauses: std::mem::take(&mut self.pauses), ..Self::default() };
            }
            RecordKind::Note { note, .. } => self.on_note(note),
            _ => {}
        }
    }

    fn on_note(&mut self, note: Note) {
        match note {
            Note::StepStarted { step, .. } => {
                self.step = Some(step);
                self.pending = None;
                self.is_finished = false;
            }
            Note::WaitStarted => self.waits_for_lock = true,
            Note::WaitEnded => self.waits_for_lock = false,
            Note::RequestFailed { request, .. } if self.pending == Some(request) => {
                self.pending = None
            }
            Note::Exited { reason } => self.exit_cause = Some(reason),
            Note::ProgramEnded => self.is_finished = true,
            Note::ProgramRestarted => {
                self.exit_cause = None;
                self.is_finished = false;
            }
            _ => {}
        }
    }

    pub(super) fn activity(&self) -> Activity {
        let status = if self.is_down {
            ClientStatus::Down
        } else if let Some(cause) = self.exit_cause {
            ClientStatus::Exited(cause)
        } else if self.is_finished {
            ClientStatus::Finished
        } else if self.waits_for_lock {
            ClientStatus::WaitingForLock
        } else if let Some(request) = self.pending {
            ClientStatus::AwaitingResponse(request.kind)
        } else {
            self.step.map_or(ClientStatus::NotStarted, ClientStatus::Step)
        };
        Activity { status, pause: self.pauses.last().copied() }
    }
}
