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
//!
//! A *site* is a read or write in a program, with the facts that may be true when it runs
//! (`site.may`). The functions here read like a proof about one site. Each `require` is a premise,
//! and the first that fails ends the proof with a [`Gap`]. A premise that the design cannot enforce
//! is assumed instead, by adding the [`Breach`] that would violate it to `unless`.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::guarantee::assumption::counter_resets;
use crate::guarantee::program::{AccessSite, ClientSummary};
use crate::guarantee::{Breach, Gap, Guard, Pattern, group};
use leaseline_engine::model::client::{TokenChoice, WriteElse, WriteOp};
use leaseline_engine::model::resource::{Check, ResourceKind, ResourceSettings};
use leaseline_engine::model::service::{ComparedValue, Owner, ServiceSettings, Tokens};
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::{KeyId, ValueId};
use leaseline_engine::trace::{DepositId, WriteStep};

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

/// A summary of all writes to one resource. Values that are aliases, meaning that they stand for
/// the same operation, count as one.
#[derive(Clone, Default)]
struct WriteSummary {
    /// The idempotency keys that each value is sent with. `None` stands for a write without a key.
    keys_by_value: BTreeMap<ValueId, BTreeSet<Option<KeyId>>>,
    values_by_key: BTreeMap<KeyId, BTreeSet<ValueId>>,
    keys_by_deposit: BTreeMap<DepositId, BTreeSet<Option<KeyId>>>,
}

impl WriteSummary {
    /// Returns the number of distinct values that are written.
    fn value_count(&self) -> usize {
        self.keys_by_value.len()
    }
}

/// The checks of one resource that some write relies on.
#[derive(Clone, Copy, Default)]
struct Reliance {
    fence: bool,
    transaction: bool,
}

/// Ranks what a resource's checks can each show about a write. Smaller is better.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Preference {
    /// The check covers the write. A claim that the scenario does not contradict is best, and then
    /// one with fewer assumptions.
    Claim { is_contradicted: bool, assumption_count: usize },
    /// The check fails for a reason that the user can act on.
    SpecificGap,
    /// The check does not order writes at all.
    Unchecked,
}

/// A design under analysis.
pub(super) struct Analysis<'a> {
    scenario: &'a Scenario,
    plan: &'a Plan,
    clients: Vec<ClientSummary<'a>>,
    /// The writes to each resource, followed by those to the Raft register.
    writes: Vec<WriteSummary>,
    /// Whether the scenario contains [`Breach::Rerun`], which takes a simulation to find out.
    has_rerun: OnceCell<bool>,
    /// The same for [`Breach::JobAbandoned`].
    has_abandoned_job: OnceCell<bool>,
}

impl<'a> Analysis<'a> {
    pub(super) fn new(scenario: &'a Scenario, plan: &'a Plan) -> Self {
        let clients: Vec<_> =
            plan.run_info.clients().map(|client| ClientSummary::new(plan, client)).collect();

        let mut writes = vec![WriteSummary::default(); plan.resources.len() + 1];
        for site in clients.iter().flat_map(|client| &client.sites) {
            let Some(write) = site.write else { continue };
            let summary = &mut writes[write.store.index()];
            if let Some(deposit) = deposit(plan, site) {
                summary.keys_by_deposit.entry(deposit).or_default().insert(write.key);
            }
            let value = plan.run_info.aliases.canonical(write.store, write.value);
            summary.keys_by_value.entry(value).or_default().insert(write.key);
            if let Some(key) = write.key {
                summary.values_by_key.entry(key).or_default().insert(value);
            }
        }
        Self {
            scenario,
            plan,
            clients,
            writes,
            has_rerun: OnceCell::new(),
            has_abandoned_job: OnceCell::new(),
        }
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

        let mut final_claims = Vec::new();
        for (site, claim) in self.sites().zip(claims) {
            let relied_on = reliance[site.resource.index()];
            final_claims.push(claim.and_then(|claim| self.uphold_checks(site, claim, relied_on)));
        }
        final_claims
    }

    /// Adds to a write's claim the conditions of the checks that any write to its resource relies
    /// on, so that it cannot slip past them.
    fn uphold_checks(
        &self,
        site: &AccessSite<'_>,
        mut claim: Claim,
        relied_on: Reliance,
    ) -> Result<Claim, Gap> {
        let Some(write) = site.write else { return Ok(claim) };
        if relied_on.fence {
            claim.unless.extend(self.fence_conditions(site, write)?);
        }
        if relied_on.transaction {
            claim.unless.extend(self.transaction_conditions(site, write)?);
        }
        Ok(claim)
    }

    /// Classifies a site by the harm that it could do.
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
        claim.unless.iter().copied().find(|breach| {
            let occurs = || breach.occurs_in(self.scenario, self.plan);
            match breach {
                Breach::Rerun => *self.has_rerun.get_or_init(occurs),
                Breach::JobAbandoned => *self.has_abandoned_job.get_or_init(occurs),
                _ => occurs(),
            }
        })
    }

    /// Returns the strongest claim for one site, regardless of what other writes rely on.
    fn best_claim(&self, site: &AccessSite<'_>) -> Result<Claim, Gap> {
        let is_raft_register = site.resource.index() == self.plan.resources.len();
        if let Some(write) = site.write {
            return if is_raft_register {
                group::write_claim(write)
            } else {
                self.write_claim(site, write)
            };
        }

        // A read can be stale only if the data changes and has several copies.
        let is_constant = self.writes_to(site).value_count() == 0;
        let reads_local_copy = site.message.is_none();
        match self.plan.coordinator.raft() {
            _ if is_constant => Ok(Guard::NotNeeded.into()),
            _ if reads_local_copy => Err(Gap::CachedRead),
            Some(settings) if is_raft_register => group::read_claim(settings),
            _ => Ok(Guard::NotNeeded.into()),
        }
    }

    fn client(&self, site: &AccessSite<'_>) -> &ClientSummary<'a> {
        &self.clients[site.client.index()]
    }

    /// Returns the settings of the site's resource, which must not be the Raft register.
    fn resource(&self, site: &AccessSite<'_>) -> &ResourceSettings {
        &self.plan.resources[site.resource.index()]
    }

    /// Returns the summary of all writes to the site's resource.
    fn writes_to(&self, site: &AccessSite<'_>) -> &WriteSummary {
        &self.writes[site.resource.index()]
    }

    /// Claims that a write to a resource does none of the three kinds of harm.
    fn write_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        // These patterns name every field, so that a new one needs a decision here.
        let WriteOp {
            key,
            // The functions below consider these.
            add: _,
            depends_on_read: _,
            to: _,
            store: _,
            value: _,
            token: _,
            on_failure: _,
            retry_from: _,
            // A condition only leaves writes out. It proves nothing, because the client can pause
            // right after it.
            condition: _,
            last_in_round: _,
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

        // The resource would drop this write as a duplicate of a different one with the same key.
        if checks.contains(Check::IdempotencyKey)
            && let Some(key) = key
        {
            let values = &self.writes_to(site).values_by_key[&key];
            require(values.len() == 1, Gap::KeyReused)?;
        }

        let mut claim = if self.needs_order(site, write) {
            self.ordering_claim(site, write)?
        } else {
            // Only a repetition can do harm, and the next step rules that out.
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
        claim.unless.extend(self.counted_once(site)?);
        Ok(claim)
    }

    /// Returns whether a write can do harm by arriving late, even if it is applied only once.
    fn needs_order(&self, site: &AccessSite<'_>, write: &WriteOp) -> bool {
        // If a resource has a single operation, applying it once leaves nothing to put in order.
        let has_one_operation = self.writes_to(site).value_count() == 1;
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
        let keys = &self.writes_to(site).keys_by_value[&value];
        require(keys.len() == 1, Gap::KeysDiffer)?;
        Ok(vec![Breach::KeysExpire(site.resource)])
    }

    /// Returns whether a site is an addition that can be counted twice.
    pub(super) fn may_repeat(&self, site: &AccessSite<'_>) -> bool {
        let Ok(unless) = self.counted_once(site) else { return true };
        self.contradiction(&Claim { guard: Guard::IdempotencyKey, unless }).is_some()
    }

    /// Requires that a site cannot add an amount to a number that already includes it.
    fn counted_once(&self, site: &AccessSite<'_>) -> Conditions {
        let (Some(write), Some(deposit)) = (site.write, deposit(self.plan, site)) else {
            return Ok(Vec::new());
        };

        // A loop could set the number again, and a key would then keep the addition out.
        let sets_number = |other: &AccessSite<'_>| {
            other.resource == site.resource && other.write.is_some_and(|write| write.add.is_none())
        };
        let may_be_reset = site.is_in_loop && self.client(site).sites.iter().any(sets_number);
        require(!may_be_reset, Gap::OwnWritesUnordered)?;

        let resource = self.resource(site);
        let without_key = self.sent_once(site, write, deposit);
        let has_key = write.key.is_some() && resource.checks.contains(Check::IdempotencyKey);
        // Keys that expire do not weaken a design that is safe without them.
        if !has_key || (resource.retention.is_some() && without_key.is_ok()) {
            return without_key;
        }
        require(self.writes_to(site).keys_by_deposit[&deposit].len() == 1, Gap::KeysDiffer)?;
        Ok(vec![Breach::KeysExpire(site.resource)])
    }

    /// Requires that nobody computes an addition afresh once it has been applied.
    fn sent_once(&self, site: &AccessSite<'_>, write: &WriteOp, deposit: DepositId) -> Conditions {
        require(deposit.round.is_none(), Gap::RoundRepeated)?;
        require(deposit.owner.is_some(), Gap::Redelivered)?;

        let service = self.plan.coordinator.lock();
        if service.is_some_and(|service| service.promises().redelivers_uncommitted) {
            // Kafka compares no versions, so a store that does is outside its transaction.
            let checks = &self.resource(site).checks;
            let commits_offset =
                checks.contains(Check::LockKey) && !checks.contains(Check::Version);
            require(commits_offset, Gap::OffsetUncommitted)?;
        }

        // A later write's rejection would repeat this one although it succeeded.
        require(!site.is_in_loop, Gap::CountedTwice)?;

        let can_rerun = !site.is_scheduled;
        let mut unless = Vec::from_iter(can_rerun.then_some(Breach::Rerun));
        if write.on_failure == WriteElse::Again {
            unless.extend(self.rejection_is_final(site, write)?);
        }

        let client = self.client(site);
        if can_rerun && client.restarts_on_loss {
            // The whole job starts over if any other write is unsent or rejected.
            let is_other_write =
                |other: &AccessSite<'_>| other.write.is_some() && other.step != site.step;
            require(!client.sites.iter().any(is_other_write), Gap::CountedTwice)?;
            // It also does if a retry or a copy is rejected after the first attempt has succeeded.
            require(!client.library.retries_requests, Gap::CountedTwice)?;
            unless.push(Breach::WriteDuplicated);
        }
        Ok(unless)
    }

    /// Requires that a rejection proves either that no attempt of the write is ever applied, or
    /// that no later attempt can be. `else: again` repeats a write only after it was rejected.
    fn rejection_is_final(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        let mut unless = Vec::new();
        // A rejection by a fence, or of a client that was fenced out, is final only as long as the
        // resource remembers its fence.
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

        let best = attempts.min_by_key(|attempt| match attempt {
            Ok(claim) => Preference::Claim {
                is_contradicted: self.contradiction(claim).is_some(),
                assumption_count: claim.unless.len(),
            },
            Err(Gap::Unchecked) => Preference::Unchecked,
            Err(_) => Preference::SpecificGap,
        });
        best.unwrap_or(Err(Gap::Unchecked))
    }

    /// Argues that a fence protects the write at `site`, however long its client is paused.
    ///
    /// A fence accepts requests in token order, which is grant order if tokens only increase. So once
    /// a later holder has reached the resource, no earlier one can. The [`Claim`] lists the events
    /// that would defeat this argument, as `unless`. A [`Gap`] says why it does not apply.
    fn fence_claim(&self, site: &AccessSite<'_>, write: &WriteOp) -> Result<Claim, Gap> {
        let mut unless = self.fence_conditions(site, write)?;
        // A write that is computed from a read needs more: the read must raise the fence, or else
        // the previous holder could still write between the two.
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

        // What else is needed depends on the value by which the store recognizes the holder.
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
                let is_reused = service.promises().reuses_owner_ids || self.reuses_identity(site);
                require(!is_reused && !has_unseen_grant, Gap::ComparesIdentity)?;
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

    /// Requires that the read on which a write depends carries the same token as the write.
    fn require_read_under_same_grant(&self, site: &AccessSite<'_>) -> Result<(), Gap> {
        require(!site.may.unread.contains(site.resource), Gap::ReadOutsideLock)?;
        require(!self.client(site).library.renewal_replaces_grant, Gap::TokenChanges)
    }

    /// Requires that later grants have higher tokens.
    fn increasing_tokens(&self, service: &ServiceSettings, site: &AccessSite<'_>) -> Conditions {
        // In most systems, each node has a counter of its own.
        let node = self.plan.clients[site.client.index()].node;
        let nodes_share_state = || service.nodes_share_state();
        let uses_one_counter =
            self.plan.clients.iter().all(|client| client.node == node) || nodes_share_state();
        match service.promises().tokens {
            Tokens::Absent => Err(Gap::NoToken),
            Tokens::Repeating => Err(Gap::TokensRepeat),
            Tokens::ResetBy(fault) => Err(Gap::TokensReset(fault)),
            _ if !uses_one_counter => Err(Gap::TokensRepeat),
            // Consecutive grants to one owner ID share a token.
            Tokens::PerOwner if self.reuses_identity(site) => Err(Gap::TokensRepeat),
            Tokens::PerOwner | Tokens::Counter => {
                let unmet = service.promises().token_preconditions.iter().map(Breach::Unmet);
                Ok(counter_resets(service.system).chain(unmet).collect())
            }
            Tokens::Durable => Ok(Vec::new()),
        }
    }

    /// Requires that the writes made under one grant cannot undo each other.
    ///
    /// They have the same token, so only a version check orders them. Otherwise, the analysis
    /// assumes that they arrive in order. It makes no such assumption for an addition, because
    /// reordering additions loses an update.
    fn own_write_order(&self, site: &AccessSite<'_>, write: &WriteOp) -> Conditions {
        let client = self.client(site);
        let has_version_check = self.resource(site).checks.contains(Check::Version);

        // A Raft leader forwards the writes of all clients under one term, so the late first
        // attempt of a confirmed write can undo another client's write.
        let can_undo_other_client = is_forwarded(write)
            && client.library.retries_requests
            && self.writes_to(site).value_count() > 1;
        if can_undo_other_client && !has_version_check {
            return Ok(vec![Breach::OwnWritesReordered(site.resource)]);
        }

        if has_version_check || !client.rewrites.contains(site.resource) {
            return Ok(Vec::new());
        }

        // The runs of a single step write the same value or make the same deposit, so their order
        // cannot matter.
        let has_other_write = client.sites.iter().any(|other| {
            other.write.is_some() && other.resource == site.resource && other.step != site.step
        });
        if has_other_write {
            require(write.add.is_none(), Gap::OwnWritesUnordered)?;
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

/// Returns the deposit that a site makes, if it is an addition.
fn deposit(plan: &Plan, site: &AccessSite<'_>) -> Option<DepositId> {
    let message = site.write.and(site.message)?;
    let step = WriteStep { client: site.client, n: message.n };
    Some(plan.run_info.additions.get(&step)?.deposit)
}

/// An accepted compare-and-set has seen every earlier write, with or without a lock.
fn version_claim(write: &WriteOp) -> Result<Claim, Gap> {
    require(write.depends_on_read, Gap::BlindVersion)?;
    Ok(Guard::Version.into())
}

/// Returns whether a write goes to a Raft leader, which forwards it to the resource.
fn is_forwarded(write: &WriteOp) -> bool {
    // `to` is where the client sends the write, and `store` is where it is applied.
    write.to != write.store
}

/// Fails with `gap` unless `condition` holds.
const fn require(condition: bool, gap: Gap) -> Result<(), Gap> {
    if condition { Ok(()) } else { Err(gap) }
}
