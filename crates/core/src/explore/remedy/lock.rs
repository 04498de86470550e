//! Remedies for lock services. Each edits a scenario the way its author would.

use crate::explore::remedy::safeguard::{describe_check, mark_writes_dependent};
use crate::protocol::{CountedFrom, InFlight, LossDetection, ReleaseChecks, Ttl};
use crate::resource::Check;
use crate::scenario::{
    Action, CheckMethod, CheckStep, Client, Resource, Scenario, Step, lease_settings,
};
use crate::time::Duration;
use crate::trace::describe;

/// A design change that may prevent harm.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    pub(super) id: &'static str,
    /// Edits the scenario and returns a title, or `None` if the change does not apply.
    pub(super) apply: fn(&mut Site<'_>) -> Option<String>,
}

/// The scenario to edit and the location of its harm.
pub(super) struct Site<'a> {
    pub(super) scenario: &'a mut Scenario,
    /// The index of the harmed resource.
    pub(super) resource: usize,
    /// The longest TTL, or `None` if leases never expire.
    pub(super) ttl: Option<Duration>,
}

pub(super) const fn remedy(
    id: &'static str,
    apply: fn(&mut Site<'_>) -> Option<String>,
) -> Candidate {
    Candidate { id, apply }
}

/// Remedies for a design that does harm.
pub(super) const REMEDIES: &[Candidate] = &[
    remedy("token", check_token),
    remedy("compare-and-set", compare_and_set),
    remedy("idempotency-key", idempotency_key),
    remedy("lock-store", keep_in_lock_store),
    remedy("longer-ttl", longer_ttl),
    remedy("renew", renew),
    remedy("check-first", check_before_write),
    remedy("stop-in-time", stop_before_expiry),
    remedy("cancel", cancel_on_loss),
    remedy("release-own", release_only_if_held),
];

/// Remedies for a design that blocks a client.
pub(super) const UNBLOCKING_REMEDIES: &[Candidate] =
    &[remedy("leases-end", add_ttl), remedy("newer-tokens", accept_newer_tokens)];

impl Site<'_> {
    pub(super) fn resource(&mut self) -> &mut Resource {
        &mut self.scenario.resources[self.resource]
    }

    /// Adds a check to the resource and returns a title, or `None` if it already has that check.
    pub(super) fn check(&mut self, check: Check) -> Option<String> {
        let resource = self.resource();
        let old = resource.check.clone().unwrap_or_default();
        if old.contains(check) {
            return None;
        }
        let is_compatible = |existing: &Check| {
            !(existing.is_noop() || existing.compares_tokens() && check.compares_tokens())
        };
        let kept = old.as_slice().iter().copied().filter(is_compatible);
        resource.check = Some(kept.chain([check]).collect::<Vec<_>>().into());
        Some(describe::capitalized(&format!("{} {}", resource.name, describe_check(check)?)))
    }

    fn is_external(&mut self) -> bool {
        self.resource().check.as_ref().is_some_and(|checks| checks.contains(Check::External))
    }

    /// Returns a predicate for steps that write to the resource.
    fn writes_to_resource(&self) -> impl Fn(&Step) -> bool + use<> {
        let name = self.scenario.resources[self.resource].name.clone();
        let is_first = self.resource == 0;
        move |step| match &step.action {
            Action::Write(write) => write.to.as_ref().map_or(is_first, |to| *to == name),
            _ => false,
        }
    }
}

fn check_token(site: &mut Site<'_>) -> Option<String> {
    if site.is_external() {
        site.check(Check::Token)?;
        return Some("Check tokens in a service of your own".to_owned());
    }
    site.check(Check::Token)
}

fn add_ttl(site: &mut Site<'_>) -> Option<String> {
    if site.ttl.is_some() {
        return None;
    }
    let ttl = Duration::from_seconds(10);
    site.scenario.set_ttl(Ttl::After(ttl));
    Some(format!("Leases expire after {}", describe::duration(ttl)))
}

fn accept_newer_tokens(site: &mut Site<'_>) -> Option<String> {
    let resource = site.resource();
    let checks = resource.check.clone()?;
    let relax = |check| if check == Check::TokenEqual { Check::Token } else { check };
    let changed: Vec<_> = checks.as_slice().iter().copied().map(relax).collect();
    resource.check = Some(changed.into());
    let name = describe::capitalized(&resource.name);
    checks.contains(Check::TokenEqual).then(|| format!("{name} also accepts newer tokens"))
}

fn compare_and_set(site: &mut Site<'_>) -> Option<String> {
    if site.is_external() {
        return None;
    }
    let mut title = site.check(Check::Version)?;
    if insert_reads(site) {
        title.push_str("; clients read first");
    }
    // Compare-and-set implies read-modify-write.
    let clients = site.scenario.clients.iter_mut();
    clients.for_each(|client| mark_writes_dependent(&mut client.steps));
    Some(title)
}

/// Adds a read to each client that writes without reading. Returns whether any read was added.
pub(super) fn insert_reads(site: &mut Site<'_>) -> bool {
    let writes = site.writes_to_resource();
    let name = site.resource().name.clone();
    let read = Action::Read { from: (site.resource > 0).then_some(name), served_by: None };
    let mut changed = false;
    for client in &mut site.scenario.clients {
        let reads = |step: &Step| matches!(step.action, Action::Read { .. });
        if any_step(&client.steps, &writes) && !any_step(&client.steps, &reads) {
            // Read right after acquiring the lock.
            let after = client.steps.iter().position(is_acquire).map_or(0, |index| index + 1);
            client.steps.insert(after, Step { label: None, action: read.clone() });
            changed = true;
        }
    }
    changed
}

fn idempotency_key(site: &mut Site<'_>) -> Option<String> {
    let writes = site.writes_to_resource();
    let has_key = |step: &Step| match &step.action {
        Action::Write(write) => writes(step) && write.idempotency_key.is_some(),
        _ => false,
    };
    if !site.scenario.clients.iter().any(|client| any_step(&client.steps, &has_key)) {
        return None;
    }
    site.check(Check::IdempotencyKey)
}

fn keep_in_lock_store(site: &mut Site<'_>) -> Option<String> {
    if site.is_external() || !site.scenario.service.system.supports_lock_key {
        return None;
    }
    site.check(Check::LockKey)?;
    Some("Keep the data in the lock service's own store".to_owned())
}

/// Common TTLs, in seconds.
const TTLS: [u64; 8] = [5, 10, 30, 60, 120, 600, 1800, 3600];

fn longer_ttl(site: &mut Site<'_>) -> Option<String> {
    let min_ttl = site.ttl?.times(4);
    let longer = TTLS.into_iter().map(Duration::from_seconds).find(|ttl| *ttl >= min_ttl)?;
    site.scenario.set_ttl(Ttl::After(longer));
    Some(format!("Longer TTL: {}", describe::duration(longer)))
}

fn renew(site: &mut Site<'_>) -> Option<String> {
    let every = renewal_interval(site.ttl?);
    let mut changed = false;
    let original = site.scenario.clone();
    for client in holders(site.scenario) {
        let renews =
            lease_settings(&original, &client.lease).renew_every.is_some_and(|old| old <= every);
        let releases = any_step(&client.steps, &|step| matches!(step.action, Action::Release));
        if !renews {
            client.lease.renew_every = Some(Some(every));
        }
        if !releases {
            client.steps.push(Step { label: None, action: Action::Release });
        }
        changed |= !renews || !releases;
    }
    changed.then(|| {
        format!("Renew every {} and release after the last step", describe::duration(every))
    })
}

fn check_before_write(site: &mut Site<'_>) -> Option<String> {
    let writes = site.writes_to_resource();
    let check = Action::Check(CheckStep { how: CheckMethod::Service, or: None });
    let mut changed = false;
    for client in holders(site.scenario) {
        changed |= insert_before(&mut client.steps, &writes, &check);
    }
    changed.then(|| "Check the lease right before writing".to_owned())
}

fn stop_before_expiry(site: &mut Site<'_>) -> Option<String> {
    let ttl = site.ttl?;
    let margin = Duration::from_micros(ttl.micros() / 5);
    let writes = site.writes_to_resource();
    let check = Action::Check(CheckStep { how: CheckMethod::Local, or: None });
    let mut changed = false;
    for client in holders(site.scenario) {
        let old = client.lease;
        client.lease.safety_margin = old.safety_margin.max(Some(margin));
        client.lease.counted_from = Some(CountedFrom::Request);
        client.lease.learns_of_loss = old.learns_of_loss.max(Some(LossDetection::Deadline));
        client.lease.in_flight = Some(InFlight::Cancel);
        // Without renewals, the client would stop before its work is done.
        client.lease.renew_every = Some(old.renew_every.flatten().or(Some(renewal_interval(ttl))));
        changed |= client.lease != old;
        changed |= insert_before(&mut client.steps, &writes, &check);
    }
    changed.then(|| format!("Renew, and stop {} before expiry", describe::duration(margin)))
}

fn cancel_on_loss(site: &mut Site<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(site.scenario) {
        let old = client.lease;
        client.lease.learns_of_loss = Some(LossDetection::Event);
        client.lease.in_flight = Some(InFlight::Cancel);
        changed |= client.lease != old;
    }
    changed.then(|| "Cancel the work on learning that the lease is lost".to_owned())
}

fn release_only_if_held(site: &mut Site<'_>) -> Option<String> {
    let mut changed = false;
    for client in holders(site.scenario) {
        changed |= client.lease.release_checks == Some(ReleaseChecks::Nothing);
        client.lease.release_checks = Some(ReleaseChecks::Grant);
    }
    changed.then(|| "Release the lease only if the client still holds it".to_owned())
}

/// Returns a third of the TTL, so that the lease survives a lost renewal. Intervals longer than a
/// second are rounded down to whole seconds.
fn renewal_interval(ttl: Duration) -> Duration {
    let millis = ttl.micros() / 3000;
    Duration::from_millis(if millis > 1000 { millis / 1000 * 1000 } else { millis.max(1) })
}

/// Returns the clients that acquire the lock.
fn holders(scenario: &mut Scenario) -> impl Iterator<Item = &mut Client> {
    scenario.clients.iter_mut().filter(|client| any_step(&client.steps, &is_acquire))
}

fn is_acquire(step: &Step) -> bool {
    matches!(step.action, Action::Acquire { .. } | Action::TryAcquire { .. })
}

/// Returns whether any step matches, including steps inside repeats.
fn any_step(steps: &[Step], predicate: &dyn Fn(&Step) -> bool) -> bool {
    steps.iter().any(|step| match &step.action {
        Action::Repeat { steps, .. } => any_step(steps, predicate),
        _ => predicate(step),
    })
}

/// Inserts `new` before each matching step, unless it is already there. Returns whether anything
/// changed.
fn insert_before(steps: &mut Vec<Step>, predicate: &dyn Fn(&Step) -> bool, new: &Action) -> bool {
    let mut changed = false;
    let mut index = 0;
    while index < steps.len() {
        if let Action::Repeat { steps: inner, .. } = &mut steps[index].action {
            changed |= insert_before(inner, predicate, new);
        } else if predicate(&steps[index]) && (index == 0 || steps[index - 1].action != *new) {
            steps.insert(index, Step { label: None, action: new.clone() });
            index += 1;
            changed = true;
        }
        index += 1;
    }
    changed
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lease::System;

    #[test]
    fn lock_store_is_offered_only_if_it_can_guard_writes() {
        for system in System::ALL {
            let mut scenario = Scenario::default();
            scenario.service.system = *system;
            scenario.resources.push(Resource::default());
            let mut site = Site { scenario: &mut scenario, resource: 0, ttl: None };
            let is_offered = keep_in_lock_store(&mut site).is_some();
            assert_eq!(is_offered, system.supports_lock_key, "{}", system.keyword);
        }
    }
}
