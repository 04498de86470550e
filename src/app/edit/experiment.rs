//! The switches that change a client's program or rules.

use leaseline_engine::model::resource::Check;
use leaseline_engine::scenario::defaults::client_settings;
use leaseline_engine::scenario::{Action, Client, Write, WriteElse, step_path};
use leaseline_engine::sim::protocol::{
    CountedFrom, InFlight, LeaseSettings, LossDetection, MessageName, Note, OnLoss, OnRejection,
    Outcome, RequestError, RequestKind,
};
use leaseline_engine::table::{Row, Status};
use leaseline_engine::{Duration, Run, Scenario, Warning};

use crate::app::edit::program::{StepPath, outline, step_at};
use crate::app::edit::selection::sending_step;
use crate::app::edit::step::ClientSwitch;
use crate::app::edit::tab::Tab;
use crate::app::edit::{ClientEdit, NewStep, StepEdit, ValueEdit};
use crate::app::run::ShownScenario;
use leaseline_engine::run::compile;

/// The settings that Stop before expiry owns, besides the margin.
const STOP_KEYS: [&str; 4] = ["loss_detection", "grace_period", "stop_delay", "in_flight"];

/// A change that can be switched on and off.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Experiment {
    pub is_on: bool,
    /// The edit that switches it to the other state.
    pub toggle: ClientEdit,
}

impl Experiment {
    fn new(switch: ClientSwitch, is_on: bool, edits: Vec<ClientEdit>) -> Self {
        Self { is_on, toggle: ClientEdit::Switch { switch, edits } }
    }

    /// Runs a client's program as a cron job. Returns `None` if it takes no lock.
    pub(crate) fn schedule(scenario: &Scenario, client: usize) -> Option<Self> {
        let client = Some(&scenario.clients[client]).filter(|client| takes_lock(client))?;
        let is_on = client.period().is_some();
        let [minute, hour, day] = [60, 3600, 24 * 3600].map(Duration::from_seconds);
        let period =
            [minute, hour].into_iter().find(|it| *it > scenario.longest_job()).unwrap_or(day);
        let edit = ClientEdit::Schedule((!is_on).then_some(period));
        Some(Self::new(ClientSwitch::Schedule, is_on, vec![edit]))
    }

    /// Renews a client's lease every third of its TTL. Returns `None` if it has no lease that expires,
    /// or if its library renews without being asked.
    pub(crate) fn renewal(scenario: &Scenario, client: usize) -> Option<Self> {
        let lease = expiring_lease(scenario, client)?;
        if scenario.service.default_client(lease.ttl).renew_every.is_some() {
            return None;
        }
        let is_on = lease.renew_every.is_some();
        let edit = if is_on {
            ClientEdit::Lease("renew_every", ValueEdit::Remove)
        } else {
            // A field shows 3.3 s better than 3.333 s.
            let millis = lease.ttl.duration()?.divided_by(3).micros() / 1000;
            let rounded = if millis > 1000 { millis / 100 * 100 } else { millis.max(1) };
            ClientEdit::set("renew_every", &Duration::from_millis(rounded).to_string())
        };
        Some(Self::new(ClientSwitch::Renewal, is_on, vec![edit]))
    }

    /// Cancels a client's work at its own deadline. Returns `None` if it has no lease that expires.
    pub(crate) fn stop_before_expiry(scenario: &Scenario, client: usize) -> Option<Self> {
        let lease = expiring_lease(scenario, client)?;
        let mut edits = changes_to_stop_in_time(scenario, client);
        let is_on = edits.is_empty();
        if is_on {
            let keys = ["safety_margin"].into_iter().chain(STOP_KEYS);
            edits.extend(keys.map(|key| ClientEdit::Lease(key, ValueEdit::Remove)));
            // Some libraries stop in time by default.
            let typical = scenario.service.default_client(lease.ttl);
            if typical.loss.in_flight == InFlight::Cancel {
                edits.push(ClientEdit::set("in_flight", "finish"));
            }
        } else if lease.deadline.counted_from == CountedFrom::Reply
            && lease.deadline.safety_margin == Duration::ZERO
            && !lease.gives_up_before_expiry()
        {
            edits.push(ClientEdit::set("safety_margin", &first_margin(scenario).to_string()));
        }
        Some(Self::new(ClientSwitch::StopBeforeExpiry, is_on, edits))
    }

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
        let is_on = check.is_some();
        let edit = check.map_or(ClientEdit::Insert(path, NewStep::Check), ClientEdit::Remove);
        Some(Self::new(ClientSwitch::CheckFirst(message), is_on, vec![edit]))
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
            if !is_on && settings.behavior.stops_on_loss && !settings.behavior.restarts {
                edits.push(ClientEdit::set("on_loss", "restart"));
            }
            return Some(Self::new(ClientSwitch::StartOver(message), is_on, edits));
        }

        // A scheduled job never redoes a round.
        let client = &scenario.clients[client];
        (takes_lock(client) && !client.is_scheduled())
            .then(|| Self::restart(&settings.lease, message))
    }

    /// Restarts the program when a rejection shows that the lease is lost.
    fn restart(lease: &LeaseSettings, message: MessageName) -> Self {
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
        Self::new(ClientSwitch::StartOver(message), is_on, settings)
    }
}

/// Returns a client's settings, if it takes a lease that expires.
fn expiring_lease(scenario: &Scenario, client: usize) -> Option<LeaseSettings> {
    let client = &scenario.clients[client];
    let lease = client_settings(scenario, client);
    (takes_lock(client) && lease.ttl.duration().is_some()).then_some(lease)
}

/// Returns one round trip, because a lease has begun by the time its response arrives.
fn first_margin(scenario: &Scenario) -> Duration {
    scenario.network.default_one_way().times(2)
}

/// Returns the changes without which a client would work on past its lease's expiry.
fn changes_to_stop_in_time(scenario: &Scenario, client: usize) -> Vec<ClientEdit> {
    let client = &scenario.clients[client];
    let lease = client_settings(scenario, client);
    let mut edits = Vec::new();
    let mut set_if = |is_needed: bool, key, value| {
        edits.extend(is_needed.then(|| ClientEdit::set(key, value)));
    };
    if !lease.gives_up_before_expiry() {
        set_if(!lease.has_deadline_timer(), "loss_detection", "deadline");
        set_if(lease.deadline.grace_period != Some(Duration::ZERO), "grace_period", "0s");
    }
    let loss = lease.loss;
    set_if(loss.on_loss == OnLoss::Ignore, "on_loss", client.stopping_reaction().keyword());
    set_if(loss.on_loss != OnLoss::Restart && loss.stop_delay > Duration::ZERO, "stop_delay", "0s");
    set_if(loss.in_flight != InFlight::Cancel, "in_flight", "cancel");
    edits
}

/// Removes the settings of Stop before expiry, except for a margin that the user chose. Returns
/// whether the switch was on because of them.
pub(super) fn take_stop_before_expiry(scenario: &mut Scenario, client: usize) -> bool {
    let is_on = Experiment::stop_before_expiry(scenario, client).is_some_and(|it| it.is_on);
    let margin = first_margin(scenario);
    let lease = &mut scenario.clients[client].lease;
    let is_chosen = is_on && STOP_KEYS.iter().any(|key| lease.get(key).is_some());
    if is_chosen {
        STOP_KEYS.iter().for_each(|key| lease.clear(key));
        lease.safety_margin.take_if(|own| *own == margin);
    }
    is_chosen
}

/// Turns Stop before expiry back on, if the client still has that switch.
pub(super) fn restore_stop_before_expiry(scenario: &mut Scenario, client: usize) {
    let Some(switch) = Experiment::stop_before_expiry(scenario, client) else { return };
    let mut stopping = scenario.clone();
    if switch.is_on {
        // This library stops by default, but the choice must outlast the next change of service.
        scenario.clients[client].lease.in_flight = Some(InFlight::Cancel);
    } else if switch.toggle.apply(&mut stopping, client, &[]).is_ok() {
        *scenario = stopping;
    }
}

/// Returns the edit that makes the offset or the jumps of a client's clock matter. Returns `None` if
/// they already do, or if they cannot under this lock service.
pub(crate) fn make_clock_matter(shown: &ShownScenario, client: usize) -> Option<ClientEdit> {
    let scenario = &shown.scenario;
    let own = Tab::Process(client).path(scenario);
    let settings =
        [own.key("clock"), own.key("lease").key("deadline_clock")].map(|it| it.to_string());
    let is_ignored = |warnings: &[Warning]| {
        warnings.iter().any(|warning| settings.iter().any(|path| warning.path.starts_with(path)))
    };
    if !is_ignored(&shown.run().warnings) {
        return None;
    }

    let clock = &scenario.clients[client].clock;
    let mut edits = changes_to_stop_in_time(scenario, client);
    if clock.offset.unwrap_or_default().micros() != 0 {
        edits.push(ClientEdit::set("counted_from", "timestamp"));
    }
    if !clock.steps.is_empty() {
        edits.push(ClientEdit::set("deadline_clock", "wall"));
    }

    let edit = ClientEdit::Switch { switch: ClientSwitch::UseWallClock, edits };
    let mut changed = Scenario::clone(scenario);
    edit.apply(&mut changed, client, &[]).ok()?;
    (!is_ignored(&compile(&changed).ok()?.warnings)).then_some(edit)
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
