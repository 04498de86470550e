//! Runs a plan: wakes each process when the kernel says so, and carries out what it wants.

use crate::client::{Client, Wiring};
use crate::copy::clone_in_place;
use crate::id::ProcessId;
use crate::kernel::{Effect, Kernel, Observer, Wake};
use crate::lease::Service;
use crate::protocol::{Note, Outcome, Payload};
use crate::raft::Group;
use crate::resource::{Check, Resource};
use crate::scenario::Plan;
use crate::time::{Duration, Instant};
use crate::trace::{Role, Trace};

/// Runs plans, one after the other. It keeps its memory from run to run: a warm run whose
/// observer allocates nothing allocates nothing.
///
/// A run can be stopped anywhere, and copies of it gone on with: plans that differ only in what comes later
/// have the same beginning.
#[derive(Debug, Default)]
pub struct Simulator {
    kernel: Kernel<Payload>,
    clients: Vec<Client>,
    service: Service,
    group: Group,
    resources: Vec<Resource>,
    effects: Vec<Effect<Payload, Note>>,
    /// When a client last did something else than wait for the lock.
    stirred: Instant,
    /// Nothing new could happen any more.
    rests: bool,
}

clone_in_place!(Simulator { kernel, clients, service, group, resources, effects, stirred, rests });

/// What it takes until nothing new can happen any more: for those who want to know what happens to the
/// resources, however long that takes. Every client is at its end then, or has waited for the lock for
/// longer than any lease would have lasted.
#[derive(Clone, Copy, Debug)]
pub struct Rest {
    /// After this instant no fault begins or ends.
    pub last_fault: Instant,
    /// Who has waited for the lock for so long waits for ever.
    pub patience: Duration,
}

/// Runs a plan once and keeps all its records.
pub fn simulate(plan: &Plan) -> Trace {
    let mut trace = Trace::default();
    Simulator::default().run(plan, &mut trace);
    trace
}

impl Simulator {
    /// The replicas as the last run left them, for those who check their logs.
    pub fn group(&self) -> &Group {
        &self.group
    }

    /// Runs a plan from the beginning to its end, and returns the number of records.
    pub fn run<O: Observer<Payload, Note>>(&mut self, plan: &Plan, observer: &mut O) -> u32 {
        self.begin(plan, observer);
        self.go_on(plan, plan.until(), None, observer)
    }

    /// Goes on with a run that was begun, to that instant, or until it is at rest if that is asked for.
    /// Returns the number of records so far.
    pub fn go_on<O: Observer<Payload, Note>>(
        &mut self,
        plan: &Plan,
        until: Instant,
        rest: Option<Rest>,
        observer: &mut O,
    ) -> u32 {
        while !self.rests
            && let Some((process, wake)) = self.kernel.next(&plan.kernel, until, observer)
        {
            self.wake(plan, process, wake);
            self.kernel.apply(&plan.kernel, process, &mut self.effects, observer);
            if let Some(rest) = rest {
                self.rests = self.is_at_rest(plan, rest);
            }
        }
        self.kernel.n_records()
    }

    fn is_at_rest(&mut self, plan: &Plan, Rest { last_fault, patience }: Rest) -> bool {
        let now = self.kernel.now();
        let clients = || self.clients.iter().zip(&plan.clients);
        if !clients().all(|(client, settings)| client.is_over(settings) || client.waits()) {
            self.stirred = now;
            return false;
        }
        let all_over = clients().all(|(client, settings)| client.is_over(settings));
        let stirred = self.stirred.max(last_fault);
        // A replica that wakes after all clients are done tells nobody anything, unless it writes elsewhere.
        let tells_nobody = plan.group.as_ref().is_some_and(|group| group.writes_to.is_none());
        now > if all_over { last_fault } else { stirred + patience }
            && (self.kernel.is_idle() || all_over && tells_nobody)
    }

    /// Begins a run of this plan. Nothing has happened yet.
    pub fn begin<O: Observer<Payload, Note>>(&mut self, plan: &Plan, observer: &mut O) {
        let n_resources = plan.resources.len();
        (self.stirred, self.rests) = (Instant::ZERO, false);
        self.kernel.begin(&plan.kernel);
        if plan.group.is_none() {
            self.service.prepare(&plan.service);
        }
        for node in plan.run_info.nodes() {
            let now = self.kernel.readings(node);
            match &plan.group {
                Some(group) => self.group.begin(group, node, now, &mut self.effects),
                None => self.service.begin(&plan.service, node, now, &mut self.effects),
            }
            self.kernel.apply(&plan.kernel, node, &mut self.effects, observer);
        }
        // Machines beyond this plan's number stay for the next one.
        if self.clients.len() < plan.clients.len() {
            self.clients.resize_with(plan.clients.len(), Client::default);
        }
        if self.resources.len() < n_resources {
            self.resources.resize_with(n_resources, Resource::default);
        }
        for (resource, settings) in self.resources.iter_mut().zip(&plan.resources) {
            resource.begin(settings);
        }
        for (index, settings) in plan.clients.iter().enumerate() {
            // A register counts as the last of them.
            let n_known = n_resources + usize::from(plan.group.is_some());
            self.clients[index].begin(settings, n_known);
            self.kernel.start(ProcessId(index as u8), settings.starts);
        }
    }

    #[inline(always)]
    fn wake(&mut self, plan: &Plan, process: ProcessId, wake: Wake<Payload>) {
        let now = self.kernel.readings(process);
        let out = &mut self.effects;
        match plan.run_info.role(process) {
            Role::Client => {
                let wiring = Wiring {
                    me: process,
                    service: plan.clients[process.index()].node,
                    first_resource: ProcessId(
                        (plan.run_info.n_clients + plan.run_info.n_nodes) as u8,
                    ),
                    n_resources: plan.resources.len() as u8,
                };
                let index = process.index();
                self.clients[index].wake(&plan.clients[index], wiring, now, wake, out);
            }
            Role::Service => match &plan.group {
                Some(group) => self.group.wake(group, process, now, wake, out),
                None => self.service.wake(&plan.service, process, now, wake, out),
            },
            Role::Resource(number) => {
                let index = number.index();
                let (service, kernel) = (&self.service, &self.kernel);
                let holds = |grant| {
                    let now = kernel.readings(plan.service.first_node);
                    plan.group.is_none() && service.holds(&plan.service, now, grant)
                };
                let settings = &plan.resources[index];
                self.resources[index].wake(settings, now, wake, holds, out);
                let is_write = |effect: &Effect<Payload, Note>| match effect {
                    Effect::Note(Note::Decided(it)) => {
                        it.is_write && it.outcome == Outcome::Accepted
                    }
                    _ => false,
                };
                if settings.checks.has(Check::LockKey) && out.iter().any(is_write) {
                    self.service.store_changed();
                }
            }
        }
    }
}
