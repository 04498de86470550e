//! The conditions under which each check covers an access.
//!
//! A check can only reject requests, so adding one never weakens another. One sufficient check
//! therefore covers a write, wherever that check appears in the resource's list.

use std::collections::{BTreeMap, BTreeSet};

use crate::client::{TokenChoice, WriteElse, WriteOp};
use crate::guarantee::assumption::counter_resets;
use crate::guarantee::program::{AccessSite, LockState};
use crate::guarantee::{Breach, Gap, Guard, Pattern, group};
use crate::id::{KeyId, ValueId};
use crate::lease::{self, ComparedValue, Owner, Tokens};
use crate::protocol::RenewAs;
use crate::resource::{self, Check, Kind};
use crate::scenario::{Plan, Scenario};

/// The claim that a guard covers an access unless one of the listed breaches occurs.
pub(super) struct Claim {
    pub(super) guard: Guard,
    pub(super) unless: Vec<Breach>,
}

impl From<Guard> for Claim {
    fn from(guard: Guard) -> Self {
        Self { guard, unless: Vec::new() }
    }
}

/// A summary of all writes to one resource.
#[derive(Clone, Default)]
struct WriteSummary {
    keys_by_value: BTreeMap<ValueId, BTreeSet<Option<KeyId>>>,
    values_by_key: BTreeMap<KeyId, BTreeSet<ValueId>>,
    has_overwrite: bool,
}

/// A design under analysis.
pub(super) struct Analysis<'a> {
    scenario: &'a Scenario,
    plan: &'a Plan,
    /// The writes to each resource, followed by those to the Raft register.
    writes: Vec<WriteSummary>,
}

impl<'a> Analysis<'a> {
    pub(super) fn new(scenario: &'a Scenario, plan: &'a Plan, sites: &[AccessSite<'_>]) -> Self {
        let mut writes = vec![WriteSummary::default(); plan.resources.len() + 1];
        for write in sites.iter().filter_map(|site| site.write) {
            let summary = &mut writes[write.store.index()];
            summary.has_overwrite |= !write.depends_on_read;
            summary.keys_by_value.entry(write.value).or_default().insert(write.key);
            if let Some(key) = write.key {
                summary.values_by_key.entry(key).or_default().insert(write.value);
            }
        }
        Self { scenario, plan, writes }
    }

    pub(super) fn pattern(&self, site: &AccessSite<'_>) -> Pattern {
        let kind = self.plan.resources.get(site.resource.index()).map(|resource| resource.kind);
        match site.write {
            None if site.message.is_none() => Pattern::CachedRead,
            None => Pattern::Read,
            Some(_) if kind == Some(Kind::Effects) => Pattern::Effect,
            Some(write) if write.depends_on_read => Pattern::ReadModifyWrite,
            Some(_) => Pattern::Overwrite,
        }
    }

    /// Returns an event in the scenario that defeats `claim`.
    pub(super) fn contradiction(&self, claim: &Claim) -> Option<Breach> {
        claim.unless.iter().copied().find(|breach| breach.occurs_in(self.scenario, self.plan))
    }

    /// Returns the strongest claim that an access is safe.
    pub(super) fn best_claim(&self, site: &AccessSite<'_>) -> Result<Claim, Gap> {
        let is_register = site.resource.index() == self.plan.resources.len();
        let is_constant = self.writes[site.resource.index()].keys_by_value.is_empty();
        match (site.write, self.plan.coordinator.raft()) {
            (Some(write), _) if is_register => group::write_claim(write),
            (Some(write), _) => self.write_claim(site, write),
            (None, _) if site.message.is_none() && !is_constant => Err(Gap::CachedRead),
            (None, Some(settings)) if is_register && !is_constant => group::read_claim(settings),
            (None, _) => Ok(Guard::NotNeeded.into()),
        }
    }

    fn resource(&self, site: &AccessSite<'_>) -> &resource::Settings {
        &self.plan.resources[site.resource.index()]
    }

    fn write_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let resource = self.resource(site);
        if let Some(key) = write.key.filter(|_| resource.checks.contains(Check::IdempotencyKey)) {
            let values = &self.writes[site.resource.index()].values_by_key[&key];
            require(values.len() == 1, Gap::KeyReused)?;
        }
        // If a resource has a single effect, applying it once leaves no other update to lose.
        let can_lose_update =
            write.depends_on_read && self.writes[site.resource.index()].keys_by_value.len() > 1;
        let is_effect = match resource.kind {
            Kind::Effects if !can_lose_update => return self.at_most_once_claim(site, write),
            Kind::Effects => true,
            // A key on a log entry declares that a second copy of the entry is harmful.
            Kind::Log => write.key.is_some(),
            Kind::Register => false,
        };
        let mut claim = self.ordering_claim(site, write)?;
        if is_effect {
            claim.unless.extend(self.at_most_once_claim(site, write)?.unless);
        }
        Ok(claim)
    }

    /// Claims that an effect is not repeated. No lock can ensure that, because even the current
    /// holder's request can arrive twice.
    fn at_most_once_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        require(self.resource(site).checks.contains(Check::IdempotencyKey), Gap::NotDeduplicated)?;
        require(write.key.is_some(), Gap::NoKey)?;
        let keys = &self.writes[site.resource.index()].keys_by_value[&write.value];
        require(keys.len() == 1, Gap::KeysDiffer)?;
        let unless = vec![Breach::KeysExpire(site.resource)];
        Ok(Claim { guard: Guard::IdempotencyKey, unless })
    }

    /// Claims that a write destroys no newer data, using the check that assumes the least.
    fn ordering_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let checks = self.resource(site).checks.as_slice();
        let attempts = checks.iter().map(|check| match check {
            Check::None | Check::External | Check::IdempotencyKey => Err(Gap::Unchecked),
            Check::TokenEqual => Err(Gap::LocksOut),
            Check::Version => self.version_claim(site, write),
            Check::Token | Check::TokenOneWriter => self.fence_claim(site, write),
            Check::LockKey => self.transaction_claim(site, write),
        });
        // `Ok` sorts before `Err`, and a specific gap before `Unchecked`.
        let best = attempts.min_by_key(|attempt| match attempt {
            Ok(claim) => Ok((self.contradiction(claim).is_some(), claim.unless.len())),
            Err(gap) => Err(*gap == Gap::Unchecked),
        });
        best.unwrap_or(Err(Gap::Unchecked))
    }

    /// An accepted compare-and-set has seen every earlier write, with or without a lock.
    fn version_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        require(write.depends_on_read, Gap::BlindVersion)?;
        // Overwrites rely on every accepted write raising the fence to its writer's own token.
        let needs_fence = self.writes[site.resource.index()].has_overwrite
            && self.resource(site).checks.fence().is_some();
        require(!needs_fence || write.token != TokenChoice::Reread, Gap::TokenReread)?;
        Ok(Guard::Version.into())
    }

    /// A fence accepts requests in token order, which is grant order if tokens only increase.
    fn fence_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let mut unless = if let Some(service) = self.plan.coordinator.lock() {
            self.require_own_grant(service, site, write)?;
            require(write.token == TokenChoice::Own, Gap::NoToken)?;
            self.require_increasing_tokens(service, site)?
        } else {
            // A Raft leader adds its term to the writes that it forwards. It forwards no reads.
            require(write.to != write.store, Gap::NoToken)?;
            require(!write.depends_on_read, Gap::ReadNotFenced)?;
            Vec::new()
        };
        if write.depends_on_read {
            require_read_under_same_grant(site)?;
            require(self.resource(site).fence_on_reads, Gap::ReadNotFenced)?;
        }
        unless.push(Breach::ResourceRestart(site.resource));
        unless.extend(self.own_write_order_breach(site, write)?);
        let guard = if write.depends_on_read { Guard::TokenOnReads } else { Guard::Token };
        Ok(Claim { guard, unless })
    }

    /// A transaction that finds its own grant current proves that no later holder has written,
    /// provided that a replaced grant never becomes current again.
    fn transaction_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let service = self.plan.coordinator.lock().ok_or(Gap::NoLock)?;
        self.require_own_grant(service, site, write)?;
        let can_revive_grant = self.plan.clients.iter().any(|client| {
            client.lease.renew_every.is_some() && client.lease.renewal.mode == RenewAs::Overwrite
        });
        require(!can_revive_grant, Gap::GrantRevived)?;
        let mut unless = match service.promises().lock_key {
            ComparedValue::Grant => Vec::new(),
            ComparedValue::Token => self.require_increasing_tokens(service, site)?,
            ComparedValue::Identity => {
                // Some stores accept a write without an owner ID whenever the lock is free.
                require(site.lock == LockState::Granted, Gap::NoLock)?;
                require(write.token == TokenChoice::Own, Gap::NoToken)?;
                require(!self.reuses_identity(site), Gap::ComparesIdentity)?;
                vec![Breach::IdentityReused]
            }
            ComparedValue::Membership { needs_poll } => {
                // A writer that cannot have rejoined still presents the membership of its grant.
                let can_rejoin =
                    !needs_poll || site.follows_poll || site.lock == LockState::Requested;
                require(!can_rejoin, Gap::ComparesMembership)?;
                Vec::new()
            }
        };
        unless.extend(service.promises().preconditions.iter().map(Breach::Unmet));
        if write.depends_on_read {
            require_read_under_same_grant(site)?;
        }
        // Unlike a session, an expired record can become valid again if nobody has taken over. A
        // rejected addition can then run a second time under the same grant.
        let can_rerun =
            write.on_failure == WriteElse::Again && service.system.owner != Owner::Session;
        require(write.add.is_none() || !can_rerun, Gap::OwnWritesUnordered)?;
        unless.extend(self.own_write_order_breach(site, write)?);
        Ok(Claim { guard: Guard::Transaction, unless })
    }

    /// Requires that a write presents a grant that belongs to its client alone.
    fn require_own_grant(
        &self,
        service: &lease::Settings,
        site: &AccessSite<'_>,
        write: &WriteOp,
    ) -> Result<(), Gap> {
        let is_granted_or_rejected = match site.lock {
            LockState::NotRequested => false,
            // A denied client has no grant to present, unless it was granted the lock earlier.
            LockState::Requested => !site.acquires_again,
            LockState::Granted | LockState::Released => true,
        };
        require(is_granted_or_rejected, Gap::NoLock)?;
        require(write.token != TokenChoice::Reread, Gap::TokenReread)?;
        let has_sessions = service.system.owner == Owner::Session;
        require(!has_sessions || !self.shares_identity(site), Gap::SharedSession)
    }

    /// Requires that later grants have higher tokens. Returns the faults to assume away.
    fn require_increasing_tokens(
        &self,
        service: &lease::Settings,
        site: &AccessSite<'_>,
    ) -> Result<Vec<Breach>, Gap> {
        // In most systems, each node has a counter of its own.
        let node = self.plan.clients[site.client.index()].node;
        let uses_one_counter = self.plan.clients.iter().all(|client| client.node == node)
            || (service.system.machine)().features(service).is_shared;
        match service.promises().tokens {
            Tokens::Absent => Err(Gap::NoToken),
            Tokens::Repeating => Err(Gap::TokensRepeat),
            Tokens::ResetBy(fault) => Err(Gap::TokensReset(fault)),
            _ if !uses_one_counter => Err(Gap::TokensRepeat),
            Tokens::PerOwner if self.reuses_identity(site) => Err(Gap::TokensRepeat),
            Tokens::PerOwner | Tokens::Counter => Ok(counter_resets(service.system).collect()),
            Tokens::Durable => Ok(Vec::new()),
        }
    }

    /// Returns the breach to assume away if several writes share a grant, which does not order
    /// them. Reordered additions lose an update, so they are reported as a gap instead.
    fn own_write_order_breach(
        &self,
        site: &AccessSite<'_>,
        write: &WriteOp,
    ) -> Result<Option<Breach>, Gap> {
        if self.resource(site).checks.contains(Check::Version) {
            return Ok(None);
        }
        require(
            write.add.is_none() || !(site.shares_grant || site.can_rerun),
            Gap::OwnWritesUnordered,
        )?;
        Ok(site.shares_grant.then_some(Breach::OwnWritesReordered(site.resource)))
    }

    fn shares_identity(&self, site: &AccessSite<'_>) -> bool {
        let identity = self.plan.clients[site.client.index()].identity;
        self.plan.clients.iter().filter(|client| client.identity == identity).count() > 1
    }

    /// Returns whether the design requests several grants under the client's owner ID.
    fn reuses_identity(&self, site: &AccessSite<'_>) -> bool {
        let survives_restart = !self.plan.clients[site.client.index()].new_identity_on_restart;
        survives_restart || site.acquires_again || self.shares_identity(site)
    }
}

fn require_read_under_same_grant(site: &AccessSite<'_>) -> Result<(), Gap> {
    require(site.follows_read, Gap::ReadOutsideLock)?;
    require(!site.changes_grant, Gap::TokenChanges)
}

const fn require(condition: bool, gap: Gap) -> Result<(), Gap> {
    if condition { Ok(()) } else { Err(gap) }
}
