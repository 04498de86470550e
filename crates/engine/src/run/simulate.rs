//! The driver that connects the kernel to the state machines of a plan.
//!
//! The kernel decides which process wakes next. The driver passes that event to the process's state
//! machine, and hands the effects that it emits, such as messages and timers, back to the kernel.

use crate::model::client::{Client, Wiring, WriteOp};
use crate::model::raft::Replicas;
use crate::model::resource::{Check, ResourceMachine};
use crate::model::service::{Connection, Probe};
use crate::run::Plan;
use crate::run::contents::VersionLog;
use crate::run::coordinator::Nodes;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, ResourceId};
use crate::sim::kernel::{Effect, Kernel, Observer, Readings, Wake};
use crate::sim::protocol::{Decision, Effects, Membership, Note, Outcome, Payload};
use crate::sim::time::{Duration, Instant};
use crate::trace::{Role, Trace};

/// Runs plans, reusing its buffers. Once they have grown, a lock service run does not allocate.
///
/// A simulator can be cloned in the middle of a run. If several plans differ only in later events,
/// their common beginning needs to be simulated only once.
#[derive(Debug, Default)]
pub struct Simulator {
    pub(super) kernel: Kernel<Payload>,
    pub(super) clients: Vec<Client>,
    nodes: Nodes,
    resources: Vec<ResourceMachine>,
    contents: VersionLog,
    /// The buffer in which the woken process leaves its effects.
    effects: Effects,
    /// The time since which every client has been finished or waiting for the lock, if they all are.
    idle_since: Option<Instant>,
    /// Whether the run has stopped early; see [`Quiescence`].
    is_stopped: bool,
}

clone_in_place!(Simulator {
    kernel,
    clients,
    nodes,
    resources,
    contents,
    effects,
    idle_since,
    is_stopped
});

/// The condition for stopping a run early because nothing more can happen to the resources.
///
/// It holds once every client has finished or has waited for the lock longer than any lease lasts.
#[derive(Clone, Copy, Debug)]
pub struct Quiescence {
    /// The last instant at which a fault starts or ends.
    pub last_fault: Instant,
    /// The wait after which a client is assumed to be blocked forever.
    pub timeout: Duration,
}

/// Runs a plan once and returns all its records.
pub fn simulate(plan: &Plan) -> Trace {
    let mut trace = Trace::default();
    Simulator::default().run(plan, &mut trace);
    trace
}

impl Simulator {
    /// Returns the Raft replicas as the last Raft run left them.
    pub fn group(&self) -> &Replicas {
        self.nodes.group()
    }

    /// Returns whether a client has gone down and rerun its program after sending an addition.
    pub fn has_rerun_addition(&self) -> bool {
        self.clients.iter().any(Client::has_rerun_addition)
    }

    /// Runs a plan to its end and returns the number of records.
    pub fn run<O: Observer<Payload, Note>>(&mut self, plan: &Plan, observer: &mut O) -> u32 {
        self.reset(plan, observer);
        self.run_until(plan, plan.until(), None, observer)
    }

    /// Continues the current run up to and including `until`, or until it reaches `quiescence`.
    ///
    /// Returns the number of records so far.
    pub fn run_until<O: Observer<Payload, Note>>(
        &mut self,
        plan: &Plan,
        until: Instant,
        quiescence: Option<Quiescence>,
        observer: &mut O,
    ) -> u32 {
        while !self.is_stopped
            && let Some((process, wake)) = self.kernel.next_event(&plan.kernel, until, observer)
        {
            self.wake(plan, process, wake);
            self.kernel.apply(&plan.kernel, process, &mut self.effects, observer);
            if let Some(quiescence) = quiescence {
                self.is_stopped = self.is_quiescent(plan, quiescence);
            }
        }
        self.kernel.record_count()
    }

    /// Continues the current run until the observer satisfies `is_done`. Returns the time of the
    /// event that satisfied it, or `None` if the run ended first.
    pub fn run_until_done<O: Observer<Payload, Note>>(
        &mut self,
        plan: &Plan,
        observer: &mut O,
        is_done: &dyn Fn(&O) -> bool,
    ) -> Option<Instant> {
        while !is_done(observer) {
            let (process, wake) = self.kernel.next_event(&plan.kernel, plan.until(), observer)?;
            self.wake(plan, process, wake);
            self.kernel.apply(&plan.kernel, process, &mut self.effects, observer);
        }
        Some(self.kernel.now())
    }

    /// Returns whether the run can stop early. Also keeps `idle_since` up to date.
    fn is_quiescent(&mut self, plan: &Plan, quiescence: Quiescence) -> bool {
        let now = self.kernel.now();
        let clients = || self.clients.iter().zip(&plan.clients);
        let all_idle =
            clients().all(|(client, settings)| client.is_finished(settings) || client.is_waiting());
        if !all_idle {
            self.idle_since = None;
            return false;
        }
        let idle_since = *self.idle_since.get_or_insert(now);

        // A waiting client gets time to acquire the lock after the last fault or activity.
        let all_finished = clients().all(|(client, settings)| client.is_finished(settings));
        let quiet_at = if all_finished {
            quiescence.last_fault
        } else {
            quiescence.last_fault.max(idle_since) + quiescence.timeout
        };
        if now <= quiet_at {
            return false;
        }

        // The kernel is idle if no message is in flight and every process is running. Once all
        // clients are done, a paused replica matters only if it writes to a resource.
        let is_self_contained =
            plan.coordinator.raft().is_some_and(|group| group.writes_to.is_none());
        self.kernel.is_idle() || (all_finished && is_self_contained)
    }

    /// Resets the simulator to the start of `plan`.
    pub fn reset<O: Observer<Payload, Note>>(&mut self, plan: &Plan, observer: &mut O) {
        let resource_count = plan.resources.len();
        self.idle_since = None;
        self.is_stopped = false;
        self.contents.clear();
        self.kernel.reset(&plan.kernel);

        for node in plan.run_info.nodes() {
            let now = self.kernel.readings(node);
            self.nodes.reset(&plan.coordinator, node, now, &mut self.effects);
            self.kernel.apply(&plan.kernel, node, &mut self.effects, observer);
        }

        // Never shrink these lists: a later plan can reuse the extra clients and resources.
        if self.clients.len() < plan.clients.len() {
            self.clients.resize_with(plan.clients.len(), Client::default);
        }
        if self.resources.len() < resource_count {
            self.resources.resize_with(resource_count, ResourceMachine::default);
        }

        for (resource, settings) in self.resources.iter_mut().zip(&plan.resources) {
            resource.reset(settings);
        }
        for (index, settings) in plan.clients.iter().enumerate() {
            self.clients[index].reset(settings, resource_count);
            self.kernel.start(ProcessId(index as u8), settings.starts_at);
        }
    }

    /// Passes an event to the state machine of `process`, which leaves its effects in the buffer.
    #[inline(always)]
    fn wake(&mut self, plan: &Plan, process: ProcessId, wake: Wake<Payload>) {
        let now = self.kernel.readings(process);
        let out = &mut self.effects;
        match plan.run_info.role(process) {
            Role::Client => {
                let settings = &plan.clients[process.index()];
                let wiring = Wiring {
                    me: process,
                    service: settings.node,
                    first_resource: plan.run_info.resource(ResourceId(0)),
                    resource_count: plan.resources.len() as u8,
                };
                let test =
                    |write: &WriteOp, version| self.contents.test(&plan.run_info, write, version);
                self.clients[process.index()].wake(settings, wiring, now, wake, &test, out);
            }
            Role::Service => {
                let probe = |Connection { client, number }| {
                    if !self.kernel.is_reachable(process, client) {
                        Probe::Unanswered
                    } else if self.clients[client.index()].open_connection() == Some(number) {
                        Probe::Acknowledged
                    } else {
                        Probe::Reset
                    }
                };
                self.nodes.wake(&plan.coordinator, process, now, wake, &probe, out);
            }
            Role::Resource(id) => self.wake_resource(plan, id, now, wake),
        }
    }

    /// Wakes a resource. One with the `lock-key` check lives in the lock service's own store, so it
    /// consults and updates the service directly, without messages.
    #[inline(always)]
    fn wake_resource(&mut self, plan: &Plan, id: ResourceId, now: Readings, wake: Wake<Payload>) {
        let settings = &plan.resources[id.index()];
        let service = plan.run_info.service();

        // The `lock-key` check of some systems compares the writer's group membership.
        let membership = match wake {
            Wake::Message { payload: Payload::Write(write), .. } => write.membership,
            _ => Membership::Original,
        };
        let holds_lock = |grant| {
            let service_now = self.kernel.readings(service);
            self.nodes.holds(&plan.coordinator, service_now, grant, membership)
        };
        self.resources[id.index()].wake(settings, now, wake, holds_lock, &mut self.effects);

        let Some(write) = self.effects.iter().find_map(accepted_write) else { return };
        self.contents.push(&plan.run_info, id, write);
        if settings.checks.contains(Check::LockKey) {
            self.nodes.store_changed(self.kernel.readings(service));
        }
    }
}

fn accepted_write(effect: &Effect<Payload, Note>) -> Option<&Decision> {
    match effect {
        Effect::Note(Note::Decided(decision)) => {
            (decision.is_write && decision.outcome == Outcome::Accepted).then_some(decision)
        }
        _ => None,
    }
}
