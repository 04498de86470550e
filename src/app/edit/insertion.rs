//! Adds what a [`Tool`] draws on a lane, which is the line of one process in the timeline.
//!
//! The gesture is a [`Stroke`] from the instant where the pointer went down to the instant where it
//! came up, in either direction. For a click, both instants are the same.

use leaseline_draw::view::interaction::gesture::default_tick;
use leaseline_draw::view::{Stroke, snap};
use leaseline_engine::model::service::FaultEffect;
use leaseline_engine::scenario::{
    ClockStep, Cut, Fault, Pause, PauseCause, PauseStart, ProcessName, Scenario, Transfer,
};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, Offset, TimeRange};
use leaseline_engine::trace::describe::lower_first;

use crate::app::edit::pause::{clamp_duration, clamp_instant};
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::{editable_processes, process_name};
use crate::app::edit::tool::Tool;
use crate::app::edit::{EditError, PauseRef, not_found, operation};
use crate::app::run::ShownScenario;

/// Something drawn on a lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Insertion {
    pub tool: Tool,
    /// The lane's process.
    pub process: ProcessId,
    pub stroke: Stroke,
    /// The start of a pause that has snapped to something.
    pub start: Option<PauseStart>,
    /// The length that a click gives to a pause or fault.
    default_duration: Duration,
    /// The target of [`Tool::ForgetFence`]: the resource whose lane was hit if it checks tokens, or
    /// else the first one that does.
    resource: Option<ProcessName>,
    /// The tool's name, for the description.
    label: String,
}

impl Insertion {
    /// Creates the insertion for a drag or click with `tool` on the lane of `process`.
    pub(crate) fn new(
        shown: &ShownScenario,
        tool: Tool,
        process: ProcessId,
        stroke: Stroke,
    ) -> Self {
        let info = &shown.plan().run_info;
        let fenced = || info.resources().filter(|resource| info.compares_tokens(*resource));
        let resource = fenced().find(|resource| *resource == process).or_else(|| fenced().next());
        Self {
            tool,
            process,
            stroke,
            start: None,
            default_duration: useful_duration(shown),
            resource: resource.map(|resource| info.name(resource).into()),
            label: lower_first(&tool.label(shown)),
        }
    }

    /// Returns the same insertion for another stroke.
    pub(crate) fn with_stroke(&self, stroke: Stroke) -> Self {
        let start = self.start.clone().filter(|_| stroke.range().from == self.stroke.range().from);
        Self { stroke, start, ..self.clone() }
    }

    pub(super) fn apply(&self, scenario: &mut Scenario) -> Result<(), EditError> {
        let process = self.process.index();
        let name = ProcessName::from(process_name(scenario, process));
        let at = clamp_instant(self.stroke.range().from);
        let duration = self.drawn_duration().unwrap_or(self.default_duration);
        // A process that is only clicked stays down.
        let restart_after = self.drawn_duration();

        let fault = match self.tool {
            // These tools add something other than a fault.
            Tool::Pause => {
                let start = self.start.clone().unwrap_or(PauseStart::At(at));
                return add_pause(scenario, process, start, duration);
            }
            Tool::Write => {
                return operation::add(scenario, process, RequestKind::Write, self.stroke.to);
            }
            Tool::Read => {
                return operation::add(scenario, process, RequestKind::Read, self.stroke.to);
            }
            Tool::ClockJump => return self.add_clock_jump(scenario),
            Tool::Transfer => return add_transfer(scenario, process, self.stroke.to),

            Tool::Crash => Fault::Crash { process: name, restart_after, at, label: None },
            Tool::Partition => {
                let cut = match scenario.group {
                    Some(_) => Cut::All(name),
                    None => Cut::Between([name, "service".into()]),
                };
                Fault::Partition { cut, at, duration: Some(duration), label: None }
            }
            Tool::CutFromLeader => {
                let cut = Cut::Between([leader_other_than(scenario, process)?, name]);
                Fault::Partition { cut, at, duration: Some(duration), label: None }
            }
            Tool::SlowLink => {
                let between = [name, usual_peer(scenario, process)];
                // A round trip then takes half as long as a default pause.
                let one_way = self.default_duration.divided_by(4);
                Fault::Slow { between, one_way, at, duration: Some(duration), label: None }
            }
            Tool::ForgetFence => {
                let resource = self.resource.clone().ok_or_else(|| not_found("fence"))?;
                Fault::ForgetFence { resource, at: self.stroke.to, label: None }
            }
            Tool::ServiceFault(keyword) => self.service_fault(scenario, keyword)?,
        };
        scenario.faults.push(fault);
        Ok(())
    }

    fn add_clock_jump(&self, scenario: &mut Scenario) -> Result<(), EditError> {
        let client = scenario.clients.get_mut(self.process.index());
        let steps = &mut client.ok_or_else(|| not_found("client"))?.clock.steps;
        steps.push(ClockStep { at: self.stroke.from, by: self.clock_jump() });
        steps.sort_compact_by_key(|step| step.at);
        Ok(())
    }

    /// Creates one of the lock service's own faults. Its effect decides what the stroke means.
    fn service_fault(&self, scenario: &Scenario, keyword: &str) -> Result<Fault, EditError> {
        let kind = scenario.service.system.fault(keyword).ok_or_else(|| not_found("fault"))?;
        let mut at = self.stroke.range().from;
        let mut duration = None;
        let mut by = None;
        match kind.effect {
            FaultEffect::Stall => duration = self.drawn_duration().or(Some(self.default_duration)),
            FaultEffect::Restart => duration = self.drawn_duration(),
            FaultEffect::StepClock => {
                at = self.stroke.from;
                by = Some(self.clock_jump());
            }
            FaultEffect::Notify => at = self.stroke.to,
        }
        Ok(Fault::Service { fault: keyword.to_owned(), node: None, at, duration, by, label: None })
    }

    /// Returns the time that is covered by what a click adds. It is empty for a single event.
    pub(crate) fn range_of_click(&self, shown: &ShownScenario) -> TimeRange {
        let at = self.stroke.from;
        let effect = match self.tool {
            Tool::ServiceFault(keyword) => {
                shown.scenario.service.system.fault(keyword).map(|it| it.effect)
            }
            _ => None,
        };
        let end = match (self.tool, effect) {
            // A process that is only clicked stays down.
            (Tool::Crash, _) => shown.axis_end(),
            (Tool::ClockJump, _) | (_, Some(FaultEffect::StepClock)) => {
                at + self.default_duration.divided_by(2)
            }
            (_, Some(FaultEffect::Restart)) => at,
            (tool, _) if tool.has_length(shown) => at + self.default_duration,
            _ => at,
        };
        TimeRange::new(at, end.max(at))
    }

    /// Returns the length of the drag, or `None` for a click.
    fn drawn_duration(&self) -> Option<Duration> {
        let range = self.stroke.range();
        (!range.is_empty()).then(|| clamp_duration(range.duration()))
    }

    /// Returns the jump that takes a clock from the start of the stroke to its end. A click
    /// jumps ahead by half the default duration.
    fn clock_jump(&self) -> Offset {
        let size = self.drawn_duration().unwrap_or(self.default_duration.divided_by(2));
        let sign = if self.stroke.to < self.stroke.from { -1 } else { 1 };
        Offset::from_micros(sign * size.micros() as i64)
    }

    /// Describes the insertion in one sentence.
    pub(super) fn describe(&self, scenario: &Scenario) -> String {
        let label = &self.label;
        let at = scenario.time_format().instant(self.stroke.range().from);
        if self.tool.works_on_any_lane() {
            return format!("Added at {at}: {label}.");
        }
        format!("Added a {label} to {} at {at}.", process_name(scenario, self.process.index()))
    }

    /// Explains why a new read or write is not where it was placed, if it is not.
    pub(crate) fn displacement(&self, shown: &ShownScenario) -> Option<String> {
        let Selection::Message(name) = self.selection(shown)? else { return None };
        let mut messages = shown.run().report.history.messages.iter();
        let sent_at = messages.find(|message| message.name == name)?.sent_at;
        // A difference below 2% of the time axis is not worth a message.
        let tolerance = shown.axis_end().since(Instant::ZERO).divided_by(50);
        let client = process_name(&shown.scenario, self.process.index());
        let time = shown.plan().run_info.time.instant(sent_at);
        (sent_at.since(self.stroke.to) > tolerance).then(|| {
            format!("{client} was waiting or paused then, so the {} follows at {time}.", self.label)
        })
    }

    /// Returns the added item, given the edited scenario. A pause, transfer or fault is the last of
    /// its list. A read or write is the request that is sent nearest to the end of the stroke.
    pub(crate) fn selection(&self, shown: &ShownScenario) -> Option<Selection> {
        let scenario = &shown.scenario;
        let process = self.process.index();
        let nearest_request = |kind| {
            let messages = shown.run().report.history.messages.iter();
            let requests = messages.filter(|message| {
                message.from == self.process
                    && message.name.kind == kind
                    && message.name.attempt == 1
            });
            let nearest = requests
                .min_by_key(|message| message.sent_at.micros().abs_diff(self.stroke.to.micros()));
            nearest.map(|message| Selection::Message(message.name))
        };
        match self.tool {
            Tool::Pause => {
                let index = scenario.pauses(process).len().checked_sub(1)?;
                Some(Selection::Pause(PauseRef { process, index }))
            }
            Tool::Write => nearest_request(RequestKind::Write),
            Tool::Read => nearest_request(RequestKind::Read),
            Tool::ClockJump => {
                let steps = &scenario.clients.get(process)?.clock.steps;
                let index = steps.iter().rposition(|step| step.at == self.stroke.from)?;
                Some(Selection::ClockJump { client: process, index })
            }
            Tool::Transfer => {
                scenario.group.as_ref()?.transfers.len().checked_sub(1).map(Selection::Transfer)
            }
            _ => scenario.faults.len().checked_sub(1).map(Selection::Fault),
        }
    }
}

/// Returns a duration that outlasts a lease or starts an election, unless that would cover most of
/// the time axis.
fn useful_duration(shown: &ShownScenario) -> Duration {
    let plan = shown.plan();
    let axis_length = shown.axis_end().since(Instant::ZERO);
    let limit = axis_length.times(3).divided_by(5); // 60% of the axis
    let wanted = match (plan.coordinator.raft(), plan.ttl) {
        (Some(group), _) => group.election_timeout.times(2),
        // 20% longer than the lease.
        (None, Some(ttl)) => ttl + ttl.divided_by(5),
        // No duration outlasts a lease that never expires.
        (None, None) => limit.divided_by(2),
    };
    let rounded = snap(Instant::ZERO + wanted.min(limit), default_tick(plan.until()));
    clamp_duration(rounded.since(Instant::ZERO))
}

/// Returns the first leader of the group, if `process` is one of its followers.
fn leader_other_than(scenario: &Scenario, process: usize) -> Result<ProcessName, EditError> {
    let leader = scenario.group.as_ref().and_then(|group| group.start.leader.clone());
    let leader = leader.ok_or_else(|| not_found("leader"))?;
    // Processes are numbered with the clients first.
    let is_client = process < scenario.clients.len();
    let is_leader = *leader == *process_name(scenario, process);
    if is_client || is_leader {
        return Err(EditError(format!("Draw this on one of {leader}'s followers.")));
    }
    Ok(leader)
}

/// Returns the process that `process` mostly talks to.
fn usual_peer(scenario: &Scenario, process: usize) -> ProcessName {
    if scenario.group.is_none() {
        return "service".into();
    }
    let client = scenario.clients.get(process);
    if let Some(replica) = client.and_then(|client| client.connects_to.clone()) {
        return replica;
    }
    // A follower talks to the leader. For anyone else, take the first other replica.
    leader_other_than(scenario, process).unwrap_or_else(|_| {
        let mut replicas = editable_processes(scenario).skip(scenario.clients.len());
        let other = replicas.find(|replica| *replica != process).unwrap_or(process);
        process_name(scenario, other).into()
    })
}

fn add_pause(
    scenario: &mut Scenario,
    process: usize,
    start: PauseStart,
    duration: Duration,
) -> Result<(), EditError> {
    let pauses = scenario.pauses_mut(process).ok_or_else(|| not_found("process"))?;
    pauses.push(Pause { start, duration, cause: Some(PauseCause::Gc), ..Pause::default() });
    Ok(())
}

fn add_transfer(scenario: &mut Scenario, follower: usize, at: Instant) -> Result<(), EditError> {
    let from = leader_other_than(scenario, follower)?;
    let to = process_name(scenario, follower).into();
    let group = scenario.group.as_mut().ok_or_else(|| not_found("group"))?;
    // A leader can hand over only once.
    group.transfers.retain(|transfer| transfer.from != from);
    group.transfers.push(Transfer { at, from, to });
    Ok(())
}
