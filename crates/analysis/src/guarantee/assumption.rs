//! The conditions under which a guard works.
//!
//! A *guard* is a mechanism that makes a read or write safe, such as a fencing token. An
//! [`Assumption`] tells the user what the guard takes for granted. Its [`Breach`] is the event that
//! would make it false, which the search can inject to show the consequence.

use crate::guarantee::{Gap, add_distinct};
use leaseline_engine::check::Monitors;
use leaseline_engine::model::service::{Precondition, System, TokenReset};
use leaseline_engine::run::{Plan, Simulator};
use leaseline_engine::scenario::{Fault, Scenario};
use leaseline_engine::sim::id::{ProcessId, ResourceId};
use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::trace::describe::percent;
use leaseline_engine::verdict::{FindingId, Verdict};

/// The speed of a correct clock, in parts per million.
pub(crate) const MILLION: i64 = 1_000_000;

/// A condition that a guard needs but cannot enforce.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// A stable name, which is one of [`assumption_ids`]. Assumptions about different resources
    /// can share a name.
    pub id: &'static str,
    /// A clause that completes the sentence "Assumes that ...", without a period.
    pub sentence: String,
    /// The event that the assumption excludes.
    pub breach: Breach,
}

/// An event that defeats a guard.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breach {
    /// The lock service suffers the fault with this keyword.
    ServiceFault(&'static str),
    /// The resource restarts and forgets its fence.
    ResourceRestart(ResourceId),
    /// The resource forgets an idempotency key.
    KeysExpire(ResourceId),
    /// A write reaches the resource after a later write by the same holder.
    OwnWritesReordered(ResourceId),
    /// One owner ID is granted the lock twice, because the network delivers a lock request twice or
    /// another process uses the same ID. A client's own retries are a gap instead.
    IdentityReused,
    /// The network delivers a write twice, and its sender hears only that the copy was rejected.
    WriteDuplicated,
    /// A client goes down after it has sent an addition, and reruns its program when it restarts.
    Rerun,
    /// A job across resources is interrupted, and nobody runs it again.
    JobAbandoned,
    /// One replica's clock outruns another's by more than the allowance.
    ClockDrift {
        /// The drift that the lease tolerates, in parts per million.
        allowance_ppm: u32,
    },
    /// A replica's monotonic clock stops.
    ClockStops,
    /// A client does not meet a precondition of the lock service's own check.
    Unmet(&'static Precondition),
}

/// Returns the IDs of all assumptions that the analysis can make.
pub fn assumption_ids() -> Vec<&'static str> {
    // An ID does not depend on the resource or the allowance, so any value will do.
    let general = [
        Breach::ResourceRestart(ResourceId(0)),
        Breach::KeysExpire(ResourceId(0)),
        Breach::OwnWritesReordered(ResourceId(0)),
        Breach::IdentityReused,
        Breach::WriteDuplicated,
        Breach::Rerun,
        Breach::JobAbandoned,
        Breach::ClockDrift { allowance_ppm: 0 },
        Breach::ClockStops,
    ];
    let resets = System::ALL.iter().copied().flat_map(counter_resets);
    let mut ids = Vec::new();
    add_distinct(&mut ids, resets.chain(general).map(Breach::id));
    ids.extend(Precondition::ALL.map(|precondition| precondition.id));
    ids
}

/// Returns the token-resetting faults of `system` that a design may assume away.
pub(super) fn counter_resets(system: System) -> impl Iterator<Item = Breach> {
    let faults =
        system.faults().filter(|fault| matches!(fault.token_reset, TokenReset::Exceptional(_)));
    faults.map(|fault| Breach::ServiceFault(fault.keyword))
}

impl Assumption {
    pub(super) fn new(scenario: &Scenario, breach: Breach) -> Self {
        let name = |resource: ResourceId| &scenario.resources[resource.index()].name;
        let sentence = match breach {
            Breach::ServiceFault(keyword) => {
                match scenario.service.system.fault(keyword).map(|fault| fault.token_reset) {
                    Some(TokenReset::Exceptional(clause)) => clause.to_owned(),
                    _ => "the token counter is never reset".to_owned(),
                }
            }
            Breach::ResourceRestart(resource) => {
                format!("the fence at {} survives every restart", name(resource))
            }
            Breach::KeysExpire(_) if scenario.resources.len() == 1 => {
                "idempotency keys are never forgotten".to_owned()
            }
            Breach::KeysExpire(resource) => {
                format!("{} never forgets an idempotency key", name(resource))
            }
            Breach::OwnWritesReordered(resource) => format!(
                "each holder's writes reach {} in order: the check does not order one holder's \
                 own writes",
                name(resource)
            ),
            Breach::IdentityReused => {
                "each lock request uses a new owner ID and is delivered only once".to_owned()
            }
            Breach::WriteDuplicated => "the network never delivers a write twice".to_owned(),
            Breach::Rerun => "no restart or resend makes a client redo an update".to_owned(),
            Breach::JobAbandoned => "someone reruns each job until it finishes".to_owned(),
            Breach::ClockDrift { allowance_ppm } => format!(
                "no replica's clock runs more than {}% faster than another's",
                percent(allowance_ppm)
            ),
            Breach::ClockStops => {
                "no replica's clock stops, as in a suspended virtual machine".to_owned()
            }
            Breach::Unmet(precondition) => precondition.clause.to_owned(),
        };
        Self { id: breach.id(), sentence, breach }
    }
}

impl Breach {
    fn id(self) -> &'static str {
        match self {
            // `failover` alone is the name of an availability figure.
            Self::ServiceFault("failover") => "replica-failover",
            Self::ServiceFault(keyword) => keyword,
            Self::ResourceRestart(_) => "durable-fence",
            Self::KeysExpire(_) => "keys-kept",
            Self::OwnWritesReordered(_) => "own-writes-in-order",
            Self::IdentityReused => "fresh-identity",
            Self::WriteDuplicated => "writes-arrive-once",
            Self::Rerun => "no-rerun",
            Self::JobAbandoned => "jobs-finish",
            Self::ClockDrift { .. } => "bounded-drift",
            Self::ClockStops => "clocks-run",
            Self::Unmet(precondition) => precondition.id,
        }
    }

    /// Returns whether the simulator can produce the event.
    pub(crate) const fn is_simulated(self) -> bool {
        !matches!(self, Self::Unmet(Precondition { violation: None, .. }))
    }

    /// If the event is a matter of timing rather than a failure or a mistake, returns a clause that
    /// rules it out and can follow "as long as".
    pub(super) fn timing_condition(self, plan: &Plan) -> Option<&'static str> {
        match self {
            Self::OwnWritesReordered(_) => Some("each holder's own writes arrive in order"),
            Self::ClockDrift { .. } | Self::ClockStops => {
                Some("the clocks stay within their limits")
            }
            Self::JobAbandoned => Some("someone reruns each job until it finishes"),
            Self::ServiceFault(keyword) => {
                // Some services restart their tokens after the lock has been idle for a while.
                let idle_reset = plan.coordinator.lock()?.promises().idle_reset;
                (idle_reset == Some(keyword))
                    .then_some("no pause lasts until the tokens start over")
            }
            Self::ResourceRestart(_)
            | Self::KeysExpire(_)
            | Self::IdentityReused
            | Self::WriteDuplicated
            | Self::Rerun
            | Self::Unmet(_) => None,
        }
    }

    /// Returns the kind of request whose second delivery causes the event, if there is one.
    pub const fn duplicated_request(self) -> Option<RequestKind> {
        match self {
            Self::IdentityReused => Some(RequestKind::Acquire),
            Self::WriteDuplicated => Some(RequestKind::Write),
            _ => None,
        }
    }

    /// Returns the gap that the event opens.
    pub(super) const fn gap(self) -> Gap {
        match self {
            Self::ServiceFault(keyword) => Gap::TokensReset(keyword),
            Self::ResourceRestart(_) => Gap::FenceForgotten,
            Self::KeysExpire(_) => Gap::KeysExpire,
            Self::OwnWritesReordered(_) => Gap::OwnWritesUnordered,
            Self::IdentityReused => Gap::ComparesIdentity,
            Self::WriteDuplicated | Self::Rerun => Gap::CountedTwice,
            Self::ClockDrift { .. } => Gap::ClockDrift,
            Self::ClockStops => Gap::ClockStops,
            Self::JobAbandoned | Self::Unmet(_) => Gap::Unchecked,
        }
    }

    /// Returns whether the scenario includes the event at any time, even after its run ends.
    pub(super) fn occurs_in(self, scenario: &Scenario, plan: &Plan) -> bool {
        let mut faults = scenario.faults.iter();
        match self {
            Self::ServiceFault(keyword) => faults
                .any(|fault| matches!(fault, Fault::Service { fault, .. } if fault == keyword)),
            Self::ResourceRestart(id) => {
                let name = &scenario.resources[id.index()].name;
                faults.any(|fault| match fault {
                    Fault::ForgetFence { resource, .. } => resource == name,
                    _ => false,
                })
            }
            Self::KeysExpire(resource) => plan.resources[resource.index()].retention.is_some(),
            // Whether a delay reorders two writes depends on timing. The guarantee against other
            // holders stands either way.
            Self::OwnWritesReordered(_) => false,
            // A setting that violates a precondition weakens the service's promises instead.
            Self::Unmet(_) => false,
            Self::IdentityReused | Self::WriteDuplicated => {
                self.duplicated_request().is_some_and(|kind| duplicates_request(plan, kind))
            }
            Self::Rerun => reruns_addition(scenario, plan),
            Self::JobAbandoned => leaves_job_half_done(plan),
            Self::ClockDrift { allowance_ppm } => exceeds_drift(plan, allowance_ppm),
            Self::ClockStops => stops_replica_clock(plan),
        }
    }
}

/// Returns whether the scenario's own run does harm after a restart has made a client rerun an
/// addition. A restart that does no harm says nothing about the design.
fn reruns_addition(scenario: &Scenario, plan: &Plan) -> bool {
    let is_restart = |fault: &Fault| {
        matches!(
            fault,
            Fault::Crash { restart_after: Some(_), .. }
                | Fault::Shutdown { restart_after: Some(_), .. }
        )
    };
    if !scenario.faults.iter().any(is_restart) {
        return false;
    }
    let mut simulator = Simulator::default();
    let monitors = judged(plan, &mut simulator);
    simulator.has_rerun_addition() && monitors.verdict() == Verdict::Harmful
}

fn leaves_job_half_done(plan: &Plan) -> bool {
    judged(plan, &mut Simulator::default()).harms().any(|harm| harm.id == FindingId::HalfDone)
}

fn judged(plan: &Plan, simulator: &mut Simulator) -> Monitors {
    let mut monitors = Monitors::new(&plan.run_info, &plan.config());
    simulator.run(plan, &mut monitors);
    monitors.finish();
    monitors
}

/// Returns the microseconds that a process's clock advances in one second of true time.
pub(crate) fn clock_speed(plan: &Plan, process: ProcessId) -> i64 {
    MILLION + i64::from(plan.kernel.processes[process.index()].rate_ppm)
}

/// Returns whether one replica's clock outruns another's by more than `allowance_ppm`.
fn exceeds_drift(plan: &Plan, allowance_ppm: u32) -> bool {
    let speeds = || plan.run_info.nodes().map(|node| clock_speed(plan, node));
    let slowest = speeds().min().unwrap_or(MILLION);
    let fastest = speeds().max().unwrap_or(MILLION);
    // This compares `fastest / slowest` with the allowed ratio, without rounding.
    fastest * MILLION > slowest * (MILLION + i64::from(allowance_ppm))
}

/// Returns whether any replica has a pause in which its clock stops.
pub(crate) fn stops_replica_clock(plan: &Plan) -> bool {
    let is_replica = |process| plan.run_info.nodes().any(|node| node == process);
    plan.kernel.pauses.iter().any(|pause| pause.stops_clock && is_replica(pause.process))
}

/// Returns whether the network delivers a request of this kind twice.
pub(crate) fn duplicates_request(plan: &Plan, kind: RequestKind) -> bool {
    plan.kernel.message_faults.iter().any(|entry| {
        let name = MessageName::from_label(entry.label);
        let is_request = name.kind == kind && !name.reply;
        is_request && matches!(entry.fault, MessageFault::Duplicate(_))
    })
}
