//! The rules that changed settings must obey. None of them needs a simulation.

use leaseline_analysis::Analyze as _;
use leaseline_engine::scenario::{Scenario, Service};
use leaseline_engine::sim::protocol::{CountedFrom, LeaseSettings, Ttl};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::{capitalized, short_duration, with_article};

use crate::availability::lock::LockDesign;
use crate::availability::{Design, Kind, with_explicit_end};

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

/// Checks a change against the original design, whose good properties the change must keep.
pub(super) struct Rules {
    /// The design before any change.
    design: Design,
    /// Whether the guarantee analysis finds a check for every read and write.
    is_covered: bool,
}

impl Rules {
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

        let design = Design::of(scenario).map_err(|_| Refusal::Invalid)?;
        if let (Kind::Lock(before), Kind::Lock(after)) = (&self.design.kind, &design.kind) {
            check_ttl(service, before, after)?;
            check_renewals(service, before, after)?;
        }
        Ok(design)
    }

    /// Returns whether a changed scenario is still protected, if the original is.
    pub(super) fn keeps_protection(&self, scenario: &Scenario) -> bool {
        !self.is_covered || is_covered(scenario)
    }
}

/// Checks that the server grants a changed TTL as requested, and that the job fits into it.
fn check_ttl(service: &Service, before: &LockDesign, after: &LockDesign) -> Result<(), Refusal> {
    let Some(ttl) = after.ttl().filter(|ttl| Some(*ttl) != before.ttl()) else { return Ok(()) };

    let granted = service.granted_ttl(Ttl::After(ttl)).duration().unwrap_or(ttl);
    if granted != ttl {
        let server = server_subject(service);
        let bound = if granted < ttl { "at most" } else { "at least" };
        let reason = service.setting_name("tick").filter(|_| granted > ttl);
        let reason = reason.map(|name| format!(", unless you lower its `{name}`"));
        let sentence = format!(
            "{server} grants a {} of {bound} {}{}.",
            ttl_name(service),
            short_duration(granted),
            reason.unwrap_or_default()
        );
        return Err(Refusal::Limit(sentence));
    }

    let work = after.unrenewed_work();
    if ttl <= work {
        let sentence = format!(
            "{} must be longer than the job ({}).",
            capitalized(&ttl_phrase(service)),
            short_duration(work)
        );
        return Err(Refusal::Limit(sentence));
    }
    Ok(())
}

/// Checks that renew deadlines and renewal intervals still fit into the TTL, as far as they did.
fn check_renewals(
    service: &Service,
    before: &LockDesign,
    after: &LockDesign,
) -> Result<(), Refusal> {
    if before.leases().all(steps_down_in_time) && !after.leases().all(steps_down_in_time) {
        let sentence = "The holder must give up before its lease expires.".to_owned();
        return Err(Refusal::Mismatch(sentence));
    }

    // A design that had fewer renewals per TTL than usual need not gain any.
    let required = before.leases().filter_map(renewals_per_ttl).fold(RENEWALS_PER_TTL, u64::min);
    let has_too_few =
        after.leases().filter_map(renewals_per_ttl).any(|count| count < required.max(1));
    // The interval counts only if the user has a setting for it.
    let has_own_interval =
        service.preset.is_none() || service.setting_name("renew_every").is_some();
    if has_own_interval && has_too_few {
        let sentence =
            format!("{} must leave time for several renewals.", capitalized(&ttl_phrase(service)));
        return Err(Refusal::Mismatch(sentence));
    }
    Ok(())
}

/// Returns the library's name for the TTL as code, or else the lock service's term.
pub(super) fn ttl_name(service: &Service) -> String {
    match service.setting_name("ttl") {
        Some(name) => format!("`{name}`"),
        None => service.system.vocabulary.ttl_term(),
    }
}

/// Returns the name of the TTL with its article, if it needs one.
pub(super) fn ttl_phrase(service: &Service) -> String {
    with_article(&ttl_name(service))
}

/// Returns the name of the server for the start of a sentence.
pub(super) fn server_subject(service: &Service) -> String {
    let name = service.system.server.unwrap_or("the lock service");
    name.strip_prefix("the ").map_or_else(|| name.to_owned(), |noun| format!("The {noun}"))
}

/// Returns whether the guarantee analysis finds a check for every read and write.
fn is_covered(scenario: &Scenario) -> bool {
    with_explicit_end(scenario).guarantee().is_ok_and(|guarantee| guarantee.covers_each_resource())
}

/// Returns whether a holder's renew deadline, if it has one, passes before its lease expires.
fn steps_down_in_time(lease: LeaseSettings) -> bool {
    let (Some(deadline), Some(ttl)) = (lease.deadline.renew_deadline, lease.ttl.duration()) else {
        return true;
    };
    // A deadline that counts from the next renewal starts one interval into the lease.
    let starts_after = match lease.deadline.counted_from {
        CountedFrom::Renewal => lease.renew_every.unwrap_or_default(),
        _ => Duration::ZERO,
    };
    starts_after + deadline < ttl
}

fn renewals_per_ttl(lease: LeaseSettings) -> Option<u64> {
    lease.ttl.duration()?.micros().checked_div(lease.renew_every?.micros())
}
