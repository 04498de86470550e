//! Compiles a scenario into a plan: resolves names, unrolls repeats and fills in defaults.
//!
//! The compiler runs only on a valid scenario, so every name in it refers to something that exists.

mod aliases;
mod client;
mod fault;
mod group;
mod ignored;
mod jobs;
mod network;
mod outages;
mod until;

pub use fault::service_fault;

use std::fmt::Display;

use crate::model::client::ClientSettings;
use crate::model::resource::{Numeric, ResourceSettings};
use crate::model::service::{ComparedValue, ServiceSettings};
use crate::report::{Warning, WarningKind};
use crate::run::compile::network::is_hosted;
use crate::run::{Coordinator, Plan, Simulator};
use crate::scenario::names::Names;
use crate::scenario::{Clock, Errors, FenceOn, Scenario, defaults, validate};
use crate::sim::id::{FencingToken, ProcessId};
use crate::sim::kernel::{self, ClockStepSetup, ProcessSetup};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, HORIZON, Instant};
use crate::trace::RunInfo;

/// A scenario ready to run.
#[derive(Clone, Debug)]
pub struct Compiled {
    /// The input for the simulator.
    pub plan: Plan,
    /// Likely mistakes, such as settings and faults that can never take effect.
    pub warnings: Vec<Warning>,
    /// The number of records that were simulated to find the default end of the run.
    pub(crate) simulated_records: u32,
}

/// Validates a scenario and compiles it into a plan.
///
/// # Errors
///
/// Fails if the scenario is invalid, or if it omits `until` and would run for more than 30 days.
pub fn compile(scenario: &Scenario) -> Result<Compiled, Errors> {
    validate::check(scenario).into_result(())?;
    let until = until::estimate(scenario);
    if until.since(Instant::ZERO) > HORIZON {
        let message = "is required because the run would otherwise last longer than 30 days";
        return Err(Errors::single("until", message));
    }

    let mut compiled = Compiler::new(scenario, until).compile();
    // The estimate ignores waits for the lock, so a trial run may have to extend it.
    if scenario.until.is_none() {
        let mut simulator = Simulator::default();
        compiled.plan.kernel.until =
            until::after_last_program(scenario, &compiled.plan, &mut simulator);
        compiled.simulated_records = simulator.kernel.record_count();
    }
    Ok(compiled)
}

/// The state shared by the compilation passes.
struct Compiler<'a> {
    scenario: &'a Scenario,
    names: Names<'a>,
    run_info: RunInfo,
    kernel: kernel::Setup,
    /// The settings of the lock service. The plan of a Raft group discards them.
    service: ServiceSettings,
    warnings: Vec<Warning>,
    /// See [`Plan::clock_error`].
    clock_error: Duration,
}

impl<'a> Compiler<'a> {
    fn new(scenario: &'a Scenario, until: Instant) -> Self {
        let names = Names::new(scenario);
        let promises = scenario.service.resolved().promises();
        // The nodes come right after the clients.
        let first_node = ProcessId(scenario.clients.len() as u8);
        let node_count = names.nodes().count();
        Self {
            scenario,
            names,
            run_info: RunInfo {
                names: names.processes().map(str::to_owned).collect(),
                client_count: scenario.clients.len(),
                node_count,
                service: scenario.service.system.server,
                release_completes_job: scenario.service.features().release_completes_job,
                doubles_ttl: scenario.service.system.vocabulary.doubles_ttl,
                checks_membership: matches!(promises.lock_key, ComparedValue::Membership { .. }),
                checks_epoch: promises.checks_epoch,
                errors: scenario.service.system.errors,
                time: scenario.time_format(),
                ..RunInfo::default()
            },
            kernel: kernel::Setup { until, ..kernel::Setup::default() },
            service: ServiceSettings {
                seed: scenario.seed.unwrap_or_default(),
                ..defaults::service(&scenario.service, first_node, node_count as u8)
            },
            warnings: Vec::new(),
            clock_error: Duration::ZERO,
        }
    }

    /// Runs the passes. Their order matters, because later passes read the `kernel` and the
    /// `run_info` that earlier ones fill in.
    fn compile(mut self) -> Compiled {
        self.compile_processes();
        self.compile_network();
        let resources = self.compile_resources();

        let clients: Vec<ClientSettings> =
            self.scenario.clients.iter().map(|client| self.compile_client(client)).collect();
        for (node, process) in self.scenario.nodes().iter().zip(self.run_info.nodes()) {
            for (index, pause) in node.pauses.iter().enumerate() {
                self.add_pause(process, index, pause);
            }
        }

        self.compile_connections(&clients);
        self.compile_faults(&clients);
        self.compile_outages(&clients);
        self.mark_forwarded_writes(&clients);

        self.run_info.aliases = aliases::find(&clients, &self.run_info);
        self.run_info.jobs = jobs::find(&self.run_info);
        self.warn_about_numeric_writes(&clients);

        let group = self.scenario.group.as_ref().map(|group| self.compile_group(group));
        if group.is_some() {
            self.warn_about_lock_settings(&clients, &resources);
        }
        self.warn_about_ignored_settings(&clients);

        // Clients of a Raft group never request a lease.
        let ttl = match group {
            Some(_) => None,
            None if self.scenario.service.features().has_ttl => longest_ttl(&clients),
            None => self.service.idle_timeout(),
        };
        Compiled {
            simulated_records: 0,
            plan: Plan {
                has_default_end: self.scenario.until.is_none(),
                ttl,
                clock_error: self.clock_error,
                coordinator: group.map_or(Coordinator::Lock(self.service), Coordinator::Raft),
                run_info: self.run_info,
                kernel: self.kernel,
                resources,
                clients,
            },
            warnings: self.warnings,
        }
    }

    /// Gives each process its clock, in the order of the process IDs: clients, nodes, resources.
    fn compile_processes(&mut self) {
        let service = self.run_info.service();
        let clients = self.scenario.clients.iter().map(|client| process_setup(&client.clock));
        let resources = self.scenario.resources.iter().map(|resource| ProcessSetup {
            hosted_by: is_hosted(resource).then_some(service),
            ..process_setup(&resource.clock)
        });
        let declared_nodes = self.scenario.nodes();
        let nodes = (0..self.run_info.node_count).map(|index| match declared_nodes.get(index) {
            // Nodes inherit the service's clock settings by default.
            Some(node) if node.clock != Clock::default() => process_setup(&node.clock),
            _ => process_setup(&self.scenario.service.clock),
        });
        self.kernel.processes = clients.chain(nodes).chain(resources).collect();
    }

    fn compile_resources(&mut self) -> Vec<ResourceSettings> {
        let mut resources = Vec::new();
        for (index, resource) in self.scenario.resources.iter().enumerate() {
            resources.push(ResourceSettings {
                checks: resource.check.clone().unwrap_or_default(),
                kind: self.scenario.resource_kind(index),
                highest_token: FencingToken(resource.highest_token.unwrap_or(0)),
                retention: resource.retention,
                fence_on_reads: resource.fence_on == Some(FenceOn::ReadsAndWrites),
            });
        }

        self.run_info.checks =
            resources.iter().map(|resource| resource.checks.as_slice().to_vec()).collect();
        self.run_info.kinds = resources.iter().map(|resource| resource.kind).collect();
        for (process, resource) in self.run_info.resources().zip(&self.scenario.resources) {
            // `unit` is the unit of a register's number, or else the verb of an effect's tally.
            if let Some(initial) = resource.initial {
                let unit = resource.unit.clone().unwrap_or_default();
                self.run_info.numeric.insert(process, Numeric { initial, unit });
            } else if let Some(verb) = &resource.unit {
                self.run_info.effect_verbs.insert(process, verb.clone());
            }
        }
        resources
    }

    fn warn(&mut self, kind: WarningKind, path: impl Display, message: &str) {
        self.warnings.push(Warning { kind, path: path.to_string(), message: message.to_owned() });
    }
}

/// Unwraps the result of looking up a process by a name that validation has checked.
///
/// The lookup always succeeds. The fallback exists only so that no scenario can cause a panic.
fn validated(process: Option<ProcessId>) -> ProcessId {
    process.unwrap_or(ProcessId(0))
}

fn process_setup(clock: &Clock) -> ProcessSetup {
    let mut clock_steps: Vec<_> =
        clock.steps.iter().map(|step| ClockStepSetup { at: step.at, by: step.by }).collect();
    clock_steps.sort_compact_by_key(|step| step.at);
    ProcessSetup {
        rate_ppm: clock.rate_ppm.unwrap_or(0),
        offset: clock.offset.unwrap_or_default(),
        clock_steps,
        ..ProcessSetup::default()
    }
}

/// Returns the longest TTL that any client requests. Monitors use it to detect excessive waits.
fn longest_ttl(clients: &[ClientSettings]) -> Option<Duration> {
    clients.iter().filter_map(|client| client.lease.ttl.duration()).max()
}

#[cfg(test)]
mod node_tests;
#[cfg(test)]
mod tests;
