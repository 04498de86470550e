//! What a client does at an instant.

use crate::id::StepNo;
use crate::protocol::{ExitCause, MessageName, Note, RequestKind};
use crate::trace::{Record, What};

/// What a client does, and what holds it up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Activity {
    pub doing: Doing,
    /// The last pause that began and has not ended, by its number.
    pub pause: Option<u16>,
}

/// Where a client's program is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Doing {
    #[default]
    NotStarted,
    Step(StepNo),
    WaitsForLock,
    /// It has asked and has no answer yet.
    AwaitsAnswer(RequestKind),
    Exited(ExitCause),
    /// Its last step is over; the process goes on running.
    Finished,
    Down,
}

/// Follows one client's records.
#[derive(Clone, Debug, Default)]
pub(super) struct Progress {
    step: Option<StepNo>,
    awaits: Option<MessageName>,
    waits_for_lock: bool,
    pauses: Vec<u16>,
    is_down: bool,
    exited: Option<ExitCause>,
    is_finished: bool,
}

impl Progress {
    pub(super) fn follow(&mut self, record: &Record) {
        match record.what {
            What::Sent { label, .. } => {
                let name = MessageName::from_label(label);
                // A keep-alive is not what the program waits for.
                if name.kind != RequestKind::Renew {
                    self.awaits = Some(name);
                }
            }
            What::Delivered { label, .. } => {
                let name = MessageName::from_label(label);
                // A frozen client has the answer only when it wakes.
                if self.awaits.is_some_and(|it| it.answer() == name) && self.pauses.is_empty() {
                    self.awaits = None;
                }
            }
            What::PauseBegan { pause, .. } => self.pauses.push(pause),
            What::PauseEnded { pause } => self.pauses.retain(|it| *it != pause),
            What::Crashed => self.is_down = true,
            What::Restarted => {
                *self = Self { pauses: std::mem::take(&mut self.pauses), ..Self::default() };
            }
            What::Note { note, .. } => self.note(note),
            _ => {}
        }
    }

    fn note(&mut self, note: Note) {
        match note {
            Note::StepBegan { step, .. } => {
                self.step = Some(step);
                self.awaits = None;
                self.is_finished = false;
            }
            Note::WaitBegan => self.waits_for_lock = true,
            Note::WaitEnded => self.waits_for_lock = false,
            Note::TimedOut { request, .. } if self.awaits == Some(request) => self.awaits = None,
            Note::Exited { why } => self.exited = Some(why),
            Note::ProgramEnded => self.is_finished = true,
            Note::ProgramRestarted => (self.exited, self.is_finished) = (None, false),
            _ => {}
        }
    }

    pub(super) fn activity(&self) -> Activity {
        let doing = match (self.exited, self.awaits, self.step) {
            _ if self.is_down => Doing::Down,
            (Some(why), ..) => Doing::Exited(why),
            _ if self.is_finished => Doing::Finished,
            _ if self.waits_for_lock => Doing::WaitsForLock,
            (_, Some(name), _) => Doing::AwaitsAnswer(name.kind),
            (.., Some(step)) => Doing::Step(step),
            _ => Doing::NotStarted,
        };
        Activity { doing, pause: self.pauses.last().copied() }
    }
}
