//! The rules that changed settings must obey. None of them needs a simulation.

use crate::analysis::availability::{Design, Kind};
use crate::scenario::{Scenario, Service};
use crate::sim::protocol::{CountedFrom, LeaseSettings, Ttl};
use crate::sim::time::{Duration, Instant};
use crate::trace::describe::short_duration;

/// The number of renewals that must fit into a TTL, so that one of them may fail.
pub(super) const RENEWALS_PER_TTL: u64 = 3;

/// The reason that settings are not allowed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    /// A sentence about a limit that other settings do not lift.
    Limit(String),
    /// A sentence about settings that do not fit together.
    Mismatch(String),
    /// The lock service or the simulator rejects the settings.
    Invalid,
}

/// The design before any change, whose good properties a change must keep.
pub(super) struct Limits {
    design: Design,
    is_covered: bool,
}

impl Limits {
    pub(super) fn new(scenario: &Scenario, design: &Design) -> Self {
        Self { design: design.clone(), is_covered: is_covered(scenario) }
    }

    /// Returns the design of a changed scenario, if the change is allowed.
    pub(super) fn check(&self, scenario: &Scenario) -> Result<Design, Refusal> {
        let service = &scenario.service;
        if let Some(rule) = service.preset.as_ref().and_then(|library| library.broken_rule()) {
            let condition =
                rule.when.as_ref().map(|when| format!(" if `{when}`")).unwrap_or_default();
            let sentence = format!("The library requires `{}`{condition}.", rule.requires);
            return Err(Refusal::Mismatch(sentence));
        }
        let name = service.setting_name("ttl").unwrap_or("ttl");
        let server = server_subject(service);
        let design = Design::of(scenario).map_err(|_| Refusal::Invalid)?;
        if let (Kind::Lock(before), Kind::Lock(after)) = (&self.design.0, &design.0) {
            if let Some(ttl) = after.ttl().filter(|ttl| Some(*ttl) != before.ttl()) {
                let granted = service.granted_ttl(Ttl::After(ttl)).duration().unwrap_or(ttl);
                if granted != ttl {
                    let bound = if granted < ttl { "at most" } else { "at least" };
                    return Err(Refusal::Limit(format!(
                        "{server} grants a `{name}` of {bound} {}.",
                        short_duration(granted)
                    )));
                }
                let work = after.unrenewed_work();
                if ttl <= work {
                    return Err(Refusal::Limit(format!(
                        "`{name}` must be longer than the job ({}).",
                        short_duration(work)
                    )));
                }
            }
            if before.leases().all(steps_down_in_time) && !after.leases().all(steps_down_in_time) {
                return Err(Refusal::Mismatch(
                    "The holder must give up before its lease expires.".to_owned(),
                ));
            }
            let has_own_interval = service.setting_name("renew_every").is_some();
            let fewest =
                before.leases().filter_map(renewals_per_ttl).fold(RENEWALS_PER_TTL, u64::min);
            if has_own_interval
                && after.leases().filter_map(renewals_per_ttl).any(|count| count < fewest.max(1))
            {
                return Err(Refusal::Mismatch(format!(
                    "`{name}` must leave time for several renewals."
                )));
            }
        }
        Ok(design)
    }

    /// Returns whether a changed scenario is still protected, if the original is.
    pub(super) fn keeps_protection(&self, scenario: &Scenario) -> bool {
        !self.is_covered || is_covered(scenario)
    }
}

/// Returns the name of the server for the start of a sentence.
pub(super) fn server_subject(service: &Service) -> String {
    let name = service.system.server.unwrap_or("the lock service");
    name.strip_prefix("the ").map_or_else(|| name.to_owned(), |noun| format!("The {noun}"))
}

fn is_covered(scenario: &Scenario) -> bool {
    // Without an explicit end, compiling would simulate the scenario to find its end.
    let until = scenario.until.or(Some(Instant::ZERO + Duration::from_seconds(1)));
    Scenario { until, ..scenario.clone() }.guarantee().is_ok_and(|guarantee| guarantee.is_covered())
}

/// Returns whether a holder's renew deadline, if it has one, passes before its lease expires.
fn steps_down_in_time(lease: LeaseSettings) -> bool {
    let delay = lease.renew_every.filter(|_| lease.deadline.counted_from == CountedFrom::Renewal);
    let times = lease.deadline.renew_deadline.zip(lease.ttl.duration());
    times.is_none_or(|(deadline, ttl)| delay.unwrap_or_default() + deadline < ttl)
}

fn renewals_per_ttl(lease: LeaseSettings) -> Option<u64> {
    lease.ttl.duration()?.micros().checked_div(lease.renew_every?.micros())
}
