//! The argument that an access is safe.
//!
//! A write is covered only if each kind of harm that it could do has been ruled out:
//!
//! - It must not destroy newer data. A version, a fence or a transaction can show that.
//! - An effect or a log entry with a key must not happen twice. Only an idempotency key shows that.
//! - An addition must not be counted twice.
//!
//! A fence or a transaction protects one write only if the other writes cannot slip past it. So if
//! any write relies on such a check, every write to that resource must meet the check's conditions.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::guarantee::assumption::counter_resets;
use crate::analysis::guarantee::program::{AccessSite, ClientSummary};
use crate::analysis::guarantee::{Breach, Gap, Guard, Pattern, group};
use crate::model::client::{TokenChoice, WriteElse, WriteOp};
use crate::model::resource::{Check, ResourceKind, ResourceSettings};
use crate::model::service::{ComparedValue, Owner, ServiceSettings, Tokens};
use crate::run::Plan;
use crate::scenario::Scenario;
use crate::sim::id::{KeyId, ValueId};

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

/// The breaches that must be assumed away for a condition to hold, or the reason that it does not.
type Conditions = Result<Vec<Breach>, Gap>;

/// A summary of all writes to one resource. Values that are aliases count as one.
#[derive(Clone, Default)]
struct WriteSummary {
    /// The idempotency keys that each value is sent with. `None` stands for a write without a key.
    keys_by_value: BTreeMap<ValueId, BTreeSet<Option<KeyId>>>,
    values_by_key: BTreeMap<KeyId, BTreeSet<ValueId>>,
}

/// The checks of one resource that some write relies on.
#[derive(Clone, Copy, Default)]
struct Reliance {
    fence: bool,
    transaction: bool,
}

/// A design under analysis.
pub(super) struct Analysis<'a> {
    scenario: &'a Scenario,
    plan: &'a Plan,
    clients: Vec<ClientSummary<'a>>,
    /// The writes to each resource, followed by those to the Raft register.
    writes: Vec<WriteSummary>,
}

impl<'a> Analysis<'a> {
    pub(super) fn new(scenario: &'a Scenario, plan: &'a Plan) -> Self {
        let clients: Vec<_> =
            plan.run_info.clients().map(|client| ClientSummary::new(plan, client)).collect();

        let mut writes = vec![WriteSummary::default(); plan.resources.len() + 1];
        for write in clients.iter().flat_map(|client| &client.sites).filter_map(|site| site.write) {
            let summary = &mut writes[write.store.index()];
            let value = plan.run_info.aliases.canonical(write.store, write.value);
            summary.keys_by_value.entry(value).or_default().insert(write.key);
            if let Some(key) = write.key {
                summary.values_by_key.entry(key).or_default().insert(value);
            }
        }
        Self { scenario, plan, clients, writes }
    }

    /// Returns the reachable reads and writes, ordered by client and step.
    pub(super) fn sites(&self) -> impl Iterator<Item = &AccessSite<'a>> {
        self.clients.iter().flat_map(|client| &client.sites)
    }

    /// Returns the strongest claim for each of [`Self::sites`].
    pub(super) fn claims(&self) -> Vec<Result<Claim, Gap>> {
        let claims: Vec<_> = self.sites().map(|site| self.best_claim(site)).collect();

        let mut reliance = vec![Reliance::default(); self.writes.len()];
        for (site, claim) in self.sites().zip(&claims) {
            let guard = claim.as_ref().map(|claim| claim.guard);
            let relied_on = &mut reliance[site.resource.index()];
            relied_on.fence |= matches!(guard, Ok(Guard::Token | Guard::TokenOnReads));
            relied_on.transaction |= guard == Ok(Guard::Transaction);
        }

        // Every write must meet the conditions of the checks that other writes rely on.
        let with_shared_conditions = |(site, claim): (&AccessSite<'_>, Result<Claim, Gap>)| {
            let mut claim = claim?;
            let Some(write) = site.write else { return Ok(claim) };
            let relied_on = reliance[site.resource.index()];
            if relied_on.fence {
                claim.unless.extend(self.fence_conditions(site, write)?);
            }
            if relied_on.transaction {
                claim.unless.extend(self.transaction_conditions(site, write)?);
            }
            Ok(claim)
        };
        self.sites().zip(claims).map(with_shared_conditions).collect()
    }

    pub(super) fn pattern(&self, site: &AccessSite<'_>) -> Pattern {
        let kind = self.plan.resources.get(site.resource.index()).map(|resource| resource.kind);
        match site.write {
            None if site.message.is_none() => Pattern::CachedRead,
            None => Pattern::Read,
            Some(_) if kind == Some(ResourceKind::Effects) => Pattern::Effect,
            Some(write) if write.depends_on_read => Pattern::ReadModifyWrite,
            Some(_) => Pattern::Overwrite,
        }
    }

    /// Returns an event in the scenario that defeats `claim`.
    pub(super) fn contradiction(&self, claim: &Claim) -> Option<Breach> {
        claim.unless.iter().copied().find(|breach| breach.occurs_in(self.scenario, self.plan))
    }

    fn best_claim(&self, site: &AccessSite<'_>) -> Result<Claim, Gap> {
        let is_raft_register = site.resource.index() == self.plan.resources.len();
        let is_constant = self.writes[site.resource.index()].keys_by_value.is_empty();
        match (site.write, self.plan.coordinator.raft()) {
            (Some(write), _) if is_raft_register => group::write_claim(write),
            (Some(write), _) => self.write_claim(site, write),
            (None, _) if site.message.is_none() && !is_constant => Err(Gap::CachedRead),
            (None, Some(settings)) if is_raft_register && !is_constant => {
                group::read_claim(settings)
            }
            (None, _) => Ok(Guard::NotNeeded.into()),
        }
    }

    fn client(&self, site: &AccessSite<'_>) -> &ClientSummary<'a> {
        &self.clients[site.client.index()]
    }

    fn resource(&self, site: &AccessSite<'_>) -> &ResourceSettings {
        &self.plan.resources[site.resource.index()]
    }

    fn write_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        // These patterns name every field, so that a new one needs a decision here.
        let WriteOp {
            key,
            add,
            // The functions below consider these.
            depends_on_read: _,
            to: _,
            store: _,
            value: _,
            token: _,
            on_failure: _,
            retry_from: _,
        } = *write;
        let ResourceSettings {
            checks,
            kind,
            fence_on_reads: _,
            // `Breach::KeysExpire` considers this.
            retention: _,
            // A higher fence only rejects more requests.
            highest_token: _,
        } = self.resource(site);

        if checks.contains(Check::IdempotencyKey)
            && let Some(key) = key
        {
            let values = &self.writes[site.resource.index()].values_by_key[&key];
            require(values.len() == 1, Gap::KeyReused)?;
        }

        let mut claim = if self.needs_order(site, write) {
            self.ordering_claim(site, write)?
        } else {
            Guard::IdempotencyKey.into()
        };

        let must_happen_once = match kind {
            ResourceKind::Effects => true,
            // A key on a log entry declares that a second copy of the entry is harmful.
            ResourceKind::Log => key.is_some(),
            ResourceKind::Register => false,
        };
        if must_happen_once {
            claim.unless.extend(self.at_most_once(site, write)?);
        }
        if add.is_some() {
            claim.unless.extend(self.counted_once(site, write)?);
        }
        Ok(claim)
    }

    /// Returns whether a write can do harm by arriving late, even if it is applied only once.
    fn needs_order(&self, site: &AccessSite<'_>, write: &WriteOp) -> bool {
        // If a resource has a single operation, applying it once leaves nothing to put in order.
        let has_one_operation = self.writes[site.resource.index()].keys_by_value.len() == 1;
        match self.resource(site).kind {
            ResourceKind::Effects => write.depends_on_read && !has_one_operation,
            ResourceKind::Log => {
                // Without grants or terms, no entry is older than another.
                let is_unordered = !write.depends_on_read
                    && !is_forwarded(write)
                    && !self.clients.iter().any(|client| client.requests_lock);
                let happens_once =
                    (has_one_operation || is_unordered) && self.at_most_once(site, write).is_ok();
                // Even the only entry is harmful if a denied client writes it. A denial also
                // outlasts a restart.
                let may_be_denied =
                    site.may.denied || (site.may.unrequested && self.client(site).requests_lock);
                !happens_once || may_be_denied
            }
            ResourceKind::Register => true,
        }
    }

    /// Requires that an operation is not repeated. No lock can ensure that, because even the
    /// current holder's request can arrive twice.
    fn at_most_once(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        require(self.resource(site).checks.contains(Check::IdempotencyKey), Gap::NotDeduplicated)?;
        require(write.key.is_some(), Gap::NoKey)?;
        let value = self.plan.run_info.aliases.canonical(write.store, write.value);
        let keys = &self.writes[site.resource.index()].keys_by_value[&value];
        require(keys.len() == 1, Gap::KeysDiffer)?;
        Ok(vec![Breach::KeysExpire(site.resource)])
    }

    /// Requires that `else: again` cannot add an amount to a number that already includes it.
    fn counted_once(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        if !site.is_in_loop && write.on_failure != WriteElse::Again {
            return Ok(Vec::new());
        }

        // The loop could set the number again, and the key would then keep the addition out.
        let sets_number = |other: &AccessSite<'_>| {
            other.resource == site.resource && other.write.is_some_and(|write| write.add.is_none())
        };
        let may_be_reset = site.is_in_loop && self.client(site).sites.iter().any(sets_number);
        require(!may_be_reset, Gap::OwnWritesUnordered)?;

        if write.key.is_some() && self.resource(site).checks.contains(Check::IdempotencyKey) {
            return Ok(vec![Breach::KeysExpire(site.resource)]);
        }
        require(!site.is_in_loop, Gap::CountedTwice)?;
        self.rejection_is_final(site, write)
    }

    /// Requires that a rejection proves either that no attempt of the write is ever applied, or
    /// that no later attempt can be. `else: again` repeats a write only after it was rejected.
    fn rejection_is_final(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        let mut unless = Vec::new();
        let mut needs_fence = self.clients.iter().any(|client| client.fences_out);
        for check in self.resource(site).checks.as_slice() {
            match check {
                Check::None | Check::External | Check::IdempotencyKey => {}
                // A retry or copy of a successful write is rejected, because that write changed the
                // version. A Raft leader that redirects a write may have forwarded it too.
                Check::Version => {
                    let can_retry =
                        self.client(site).library.retries_requests || is_forwarded(write);
                    require(!can_retry, Gap::CountedTwice)?;
                    unless.push(Breach::WriteDuplicated);
                }
                Check::Token | Check::TokenOneWriter | Check::TokenEqual => needs_fence = true,
                // Unlike a session, an expired record can become valid again if nobody has taken
                // over.
                Check::LockKey => {
                    let is_final = self.plan.coordinator.lock().is_some_and(|service| {
                        service.system.owner == Owner::Session
                            && service.promises().lock_key == ComparedValue::Grant
                    });
                    require(is_final, Gap::CountedTwice)?;
                }
            }
        }
        unless.extend(needs_fence.then_some(Breach::ResourceRestart(site.resource)));
        Ok(unless)
    }

    /// Claims that a write destroys no newer data, using the check that assumes the least.
    fn ordering_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let checks = self.resource(site).checks.as_slice();
        let attempts = checks.iter().map(|check| match check {
            Check::None | Check::External | Check::IdempotencyKey => Err(Gap::Unchecked),
            Check::TokenEqual => Err(Gap::LocksOut),
            Check::Version => version_claim(write),
            Check::Token | Check::TokenOneWriter => self.fence_claim(site, write),
            Check::LockKey => self.transaction_claim(site, write),
        });

        // Prefer a claim that the scenario does not contradict, and then one with fewer
        // assumptions. `Ok` sorts before `Err`, and a specific gap before `Unchecked`.
        let best = attempts.min_by_key(|attempt| match attempt {
            Ok(claim) => Ok((self.contradiction(claim).is_some(), claim.unless.len())),
            Err(gap) => Err(*gap == Gap::Unchecked),
        });
        best.unwrap_or(Err(Gap::Unchecked))
    }

    /// A fence accepts requests in token order, which is grant order if tokens only increase.
    fn fence_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let mut unless = self.fence_conditions(site, write)?;
        if write.depends_on_read {
            // A Raft leader forwards no reads.
            require(self.plan.coordinator.lock().is_some(), Gap::ReadNotFenced)?;
            self.require_read_under_same_grant(site)?;
            require(self.resource(site).fence_on_reads, Gap::ReadNotFenced)?;
        }
        unless.extend(self.own_write_order(site, write)?);
        let guard = if write.depends_on_read { Guard::TokenOnReads } else { Guard::Token };
        Ok(Claim { guard, unless })
    }

    /// Requires that a write carries a token that identifies its grant.
    fn fence_conditions(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        let mut unless = if let Some(service) = self.plan.coordinator.lock() {
            self.require_own_grant(service, site, write)?;
            require(write.token == TokenChoice::Own, Gap::NoToken)?;
            self.increasing_tokens(service, site)?
        } else {
            // A Raft leader adds its term to the writes that it forwards.
            require(is_forwarded(write), Gap::NoToken)?;
            Vec::new()
        };
        unless.push(Breach::ResourceRestart(site.resource));
        Ok(unless)
    }

    /// A transaction that finds its own grant current proves that no later holder has written.
    fn transaction_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let mut unless = self.transaction_conditions(site, write)?;
        if write.depends_on_read {
            self.require_read_under_same_grant(site)?;
        }
        unless.extend(self.own_write_order(site, write)?);
        Ok(Claim { guard: Guard::Transaction, unless })
    }

    /// Requires that a write passes the `lock-key` check only under the latest grant, and that a
    /// replaced grant never becomes the latest again.
    fn transaction_conditions(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        let service = self.plan.coordinator.lock().ok_or(Gap::NoLock)?;
        self.require_own_grant(service, site, write)?;
        let can_revive_grant =
            self.clients.iter().any(|client| client.library.renewal_revives_grant);
        require(!can_revive_grant, Gap::GrantRevived)?;

        let mut unless = match service.promises().lock_key {
            ComparedValue::Grant => Vec::new(),
            ComparedValue::Token => self.increasing_tokens(service, site)?,
            ComparedValue::Identity => {
                // Some stores accept a write without an owner ID whenever the lock is free.
                require(!site.may.denied && !site.may.released, Gap::NoLock)?;
                require(write.token == TokenChoice::Own, Gap::NoToken)?;
                // A grant that the program never sees is enough to let its old write through.
                let client = self.client(site);
                let has_unseen_grant = client.retries_lock_request || client.library.retakes_lock;
                require(!self.reuses_identity(site) && !has_unseen_grant, Gap::ComparesIdentity)?;
                vec![Breach::IdentityReused]
            }
            ComparedValue::Membership { needs_poll } => {
                // A writer that cannot have rejoined still presents the membership of its grant.
                require(needs_poll && !site.may.polled, Gap::ComparesMembership)?;
                Vec::new()
            }
        };
        unless.extend(service.promises().preconditions.iter().map(Breach::Unmet));
        Ok(unless)
    }

    /// Requires that a write presents either no grant, or one that belongs to its client alone.
    fn require_own_grant(
        &self,
        service: &ServiceSettings,
        site: &AccessSite<'_>,
        write: &WriteOp,
    ) -> Result<(), Gap> {
        require(!site.may.unrequested && !site.may.denied_with_old_grant, Gap::NoLock)?;
        match write.token {
            TokenChoice::Own | TokenChoice::Absent => {}
            TokenChoice::Reread => return Err(Gap::TokenReread),
        }
        let has_sessions = service.system.owner == Owner::Session;
        require(!has_sessions || !self.shares_identity(site), Gap::SharedSession)
    }

    fn require_read_under_same_grant(&self, site: &AccessSite<'_>) -> Result<(), Gap> {
        require(!site.may.unread.contains(site.resource), Gap::ReadOutsideLock)?;
        require(!self.client(site).library.renewal_replaces_grant, Gap::TokenChanges)
    }

    /// Requires that later grants have higher tokens.
    fn increasing_tokens(&self, service: &ServiceSettings, site: &AccessSite<'_>) -> Conditions {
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

    /// A grant does not order the writes that share it. Reordering them is assumed away if it does
    /// no harm. It does harm to an addition, which then loses an update.
    fn own_write_order(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        let client = self.client(site);
        let is_ordered = self.resource(site).checks.contains(Check::Version);

        // A Raft leader forwards the writes of all clients under one term, so the late first
        // attempt of a confirmed write can undo another client's write.
        let can_undo_other_client = is_forwarded(write)
            && client.library.retries_requests
            && self.writes[site.resource.index()].keys_by_value.len() > 1;
        if can_undo_other_client && !is_ordered {
            return Ok(vec![Breach::OwnWritesReordered(site.resource)]);
        }

        if is_ordered || !client.rewrites.contains(site.resource) {
            return Ok(Vec::new());
        }
        require(write.add.is_none(), Gap::OwnWritesUnordered)?;

        // The runs of a single step write the same value, so their order cannot matter.
        let has_other_write = client.sites.iter().any(|other| {
            other.write.is_some() && other.resource == site.resource && other.step != site.step
        });
        if has_other_write {
            Ok(vec![Breach::OwnWritesReordered(site.resource)])
        } else {
            Ok(Vec::new())
        }
    }

    /// Returns whether another client has the same identity.
    fn shares_identity(&self, site: &AccessSite<'_>) -> bool {
        let identity = self.plan.clients[site.client.index()].identity;
        self.plan.clients.iter().filter(|client| client.identity == identity).count() > 1
    }

    /// Returns whether writes can carry different grants that have the client's owner ID.
    fn reuses_identity(&self, site: &AccessSite<'_>) -> bool {
        let client = self.client(site);
        client.library.keeps_identity
            || client.library.renewal_replaces_grant
            || client.acquires_again
            || self.shares_identity(site)
    }
}

/// An accepted compare-and-set has seen every earlier write, with or without a lock.
fn version_claim(write: &WriteOp) -> Result<Claim, Gap> {
    require(write.depends_on_read, Gap::BlindVersion)?;
    Ok(Guard::Version.into())
}

/// Returns whether a write goes to a Raft leader, which forwards it to the resource.
fn is_forwarded(write: &WriteOp) -> bool {
    write.to != write.store
}

const fn require(condition: bool, gap: Gap) -> Result<(), Gap> {
    if condition { Ok(()) } else { Err(gap) }
}
