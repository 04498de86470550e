//! The changes to a client's program that one of its writes offers.

use leaseline_engine::Run;
use leaseline_engine::model::resource::Check;
use leaseline_engine::scenario::{Action, Client, Write, WriteElse, step_path};
use leaseline_engine::sim::protocol::{
    LeaseSettings, LossDetection, MessageName, Note, OnLoss, OnRejection, Outcome, RequestError,
    RequestKind,
};
use leaseline_engine::table::{Row, Status};

use crate::app::edit::program::{StepPath, outline, step_at};
use crate::app::edit::selection::sending_step;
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
        if !takes_lock(client) {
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

    /// Redoes a write if it is rejected: with a new read if the data's version decides that, and
    /// otherwise with a new lease. Returns `None` if there is neither a version nor a lease.
    pub(crate) fn start_over(shown: &ShownScenario, message: MessageName) -> Option<Self> {
        let (path, write) = write_step(shown, message)?;
        let scenario = &shown.scenario;
        let resource = scenario.resources.get(scenario.resource_written_by(write)?)?;
        let client = message.client.index();
        let settings = &shown.plan().clients[client];
        // The first check that fails gives the answer.
        let mut checks = resource.checks().iter();
        if checks.find(|check| **check != Check::IdempotencyKey) == Some(&Check::Version) {
            let is_on = write.on_failure == Some(WriteElse::Again);
            let reaction = if is_on { WriteElse::Continue } else { WriteElse::Again };
            let mut edits = vec![ClientEdit::Change(path, StepEdit::OnRejection(reaction))];
            // A client that quits with its lease would never get to its second attempt.
            if !is_on && settings.behavior.stops_on_loss {
                edits.push(ClientEdit::set("on_loss", "restart"));
            }
            return Some(Self { is_on, toggle: ClientEdit::All(edits) });
        }

        takes_lock(&scenario.clients[client]).then(|| Self::restart(&settings.lease))
    }

    /// Restarts the program when a rejection shows that the lease is lost.
    fn restart(lease: &LeaseSettings) -> Self {
        let set = ClientEdit::set;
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
        Self { is_on, toggle: ClientEdit::All(settings) }
    }
}

fn takes_lock(client: &Client) -> bool {
    outline(&client.steps).iter().any(|step| step.action.request() == Some(RequestKind::Acquire))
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
