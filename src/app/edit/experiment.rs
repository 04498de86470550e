//! The changes to a client's program that one of its writes offers.

use leaseline_engine::Run;
use leaseline_engine::report::Stop;
use leaseline_engine::scenario::{Action, Write, WriteElse, step_path};
use leaseline_engine::sim::protocol::{
    LeaseSettings, LossDetection, MessageName, Note, OnLoss, OnRejection, Outcome, RequestError,
    RequestKind,
};
use leaseline_engine::table::{Ground, Row, Status};

use crate::app::edit::program::{StepPath, outline, step_at};
use crate::app::edit::selection::sending_step;
use crate::app::edit::step::LeaseKeyword;
use crate::app::edit::{ClientEdit, NewStep, StepEdit};
use crate::app::run::ShownScenario;

/// A change that can be switched on and off.
#[derive(Debug)]
pub(crate) struct Experiment {
    pub is_on: bool,
    /// The edit that switches it to the other state.
    pub toggle: ClientEdit,
}

impl Experiment {
    /// Checks the lease right before a write. Returns `None` if the client takes no lock.
    pub(crate) fn check_first(shown: &ShownScenario, message: MessageName) -> Option<Self> {
        let (path, _) = write_step(shown, message)?;
        let client = &shown.scenario.clients[message.client.index()];
        let mut requests = outline(&client.steps).into_iter().map(|step| step.action.request());
        if !requests.any(|request| request == Some(RequestKind::Acquire)) {
            return None;
        }

        let (index, parent) = path.split_last()?;
        let previous = index.checked_sub(1).map(|index| [parent, &[index]].concat());
        let check = previous.filter(|previous| {
            step_at(client, previous).is_some_and(|step| matches!(step.action, Action::Check(_)))
        });
        Some(match check {
            Some(check) => Self { is_on: true, toggle: ClientEdit::Remove(check) },
            None => Self { is_on: false, toggle: ClientEdit::Insert(path, NewStep::Check) },
        })
    }

    /// Redoes a rejected write: with a new lease if its old one was the reason, and with a new read
    /// if the data's version was. A write that its client gave up with the lease needs a new
    /// lease too. Returns `None` for any other write, and if the client had stopped waiting.
    pub(crate) fn start_over(shown: &ShownScenario, message: MessageName) -> Option<Self> {
        let (path, write) = write_step(shown, message)?;
        let mut rows = shown.run().report.table.rows_of(message);
        let failure = rows.find(|row| {
            matches!(row.status, Status::Decided(Outcome::Rejected) | Status::Missing(_))
        })?;
        if is_unheard_rejection(shown.run(), failure) {
            return None;
        }

        match failure.grounds.first()? {
            Ground::Version { .. } => {
                let is_on = write.on_failure == Some(WriteElse::Again);
                let reaction = if is_on { WriteElse::Continue } else { WriteElse::Again };
                Some(Self {
                    is_on,
                    toggle: ClientEdit::Change(path, StepEdit::OnRejection(reaction)),
                })
            }
            Ground::Fence { .. }
            | Ground::SharedToken(_)
            | Ground::NotHolder(_)
            | Ground::FencedOut
            | Ground::Stopped(
                Stop::CheckFailed | Stop::Overslept | Stop::LostLease(_) | Stop::GaveUpLease(_),
            ) => Some(Self::restart(&shown.plan().clients[message.client.index()].lease)),
            _ => None,
        }
    }

    /// Restarts the program when a rejection shows that the lease is lost.
    fn restart(lease: &LeaseSettings) -> Self {
        let set = |key, value| LeaseKeyword { key, value };
        let mut settings = Vec::new();
        if lease.loss.on_loss != OnLoss::Restart {
            settings.push(set("on_loss", "restart"));
        }
        if lease.loss.on_rejection == OnRejection::Ignore {
            settings.push(set("on_rejection", "loss"));
        }
        // The program sees a rejection, even if its library never reports a loss.
        if lease.loss.loss_detection == LossDetection::Never {
            settings.push(set("loss_detection", "reply"));
        }

        let is_on = settings.is_empty();
        let settings = if is_on { vec![set("on_loss", "stop")] } else { settings };
        Self { is_on, toggle: ClientEdit::Keywords(settings) }
    }
}

/// Returns whether a write was rejected after its client had given up waiting for the answer.
pub(super) fn is_unheard_rejection(run: &Run, row: &Row) -> bool {
    let is_rejected = row.status == Status::Decided(Outcome::Rejected);
    let Some(sent) = row.sent_record.filter(|_| is_rejected && !row.is_duplicate) else {
        return false;
    };
    let Some(client) = run.report.history.clients.get(row.client.index()) else { return false };
    let mut meanwhile = client.notes.iter().filter(|it| (sent..row.record).contains(&it.record));
    meanwhile.any(|it| {
        let Note::RequestFailed { request, error, is_final } = it.note else { return false };
        is_final && error == RequestError::TimedOut && Some(request) == row.request
    })
}

/// Returns the step that sends a write under a lock service.
fn write_step(shown: &ShownScenario, message: MessageName) -> Option<(StepPath, &Write)> {
    let scenario = &shown.scenario;
    let client =
        scenario.clients.get(message.client.index()).filter(|_| scenario.group.is_none())?;
    let path = step_path(client, sending_step(scenario, message)?)?;
    match &step_at(client, &path)?.action {
        Action::Write(write) => Some((path, write)),
        _ => None,
    }
}
