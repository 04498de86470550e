//! The availability of a lock service and its clients.
//!
//! Clients with the same settings count as one [`Contender`]. Each figure is measured for every
//! [`Pair`] of contenders, one as the holder and one as its successor.

mod contender;
mod explain;
mod failover;
mod pair;
mod tolerance;

use leaseline_engine::run::Plan;
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::scenario::{Network, Scenario};
use leaseline_engine::sim::protocol::LeaseSettings;
use leaseline_engine::sim::time::Duration;

use crate::availability::reason::{Caveat, Lifetime};
use crate::availability::search::{Result, Runner};
use crate::availability::{AvailabilityMetric, Figure, clear_faults};

use contender::{Contender, SlowedHolder};
use pair::Pair;

/// A lock service and the distinct kinds of client that compete for its lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LockDesign {
    /// The lock service and the network, without clients.
    pub(super) base: Scenario,
    contenders: Vec<Contender>,
}

impl LockDesign {
    pub(super) fn new(scenario: &Scenario, plan: &Plan) -> Self {
        let mut service = scenario.service.clone();
        service.clock.steps.clear();
        clear_faults(&mut service.nodes);
        let network = Network { links: Vec::new(), ..scenario.network.clone() };
        let base = Scenario { service, network, ..Scenario::default() };
        Self { base, contenders: Contender::all(scenario, plan) }
    }

    /// Measures `metric` with each kind of client as the holder and as the successor.
    pub(super) fn measure(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Vec<Figure>> {
        let mut figures = Vec::new();
        for holder in &self.contenders {
            if metric.is_tolerance() {
                figures.extend(self.tolerances(metric, holder, runner)?);
            } else {
                figures.extend(self.handovers(metric, holder, runner)?);
            }
        }
        Ok(figures)
    }

    /// Measures a failover time, or whether the lock can get stuck, with each kind of successor.
    fn handovers(
        &self,
        metric: AvailabilityMetric,
        holder: &Contender,
        runner: &mut Runner,
    ) -> Result<Vec<Figure>> {
        let mut figures = Vec::new();
        let mut abandoned = Vec::new();
        for successor in &self.contenders {
            let pair = Pair::new(&self.base, holder, successor, runner)?;
            match pair.figure_if_successors_give_up(metric, runner)? {
                Some(figure) => abandoned.push(figure),
                None if metric == AvailabilityMetric::StuckLock => {
                    figures.push(pair.stuck_lock(runner)?)
                }
                None => figures.push(pair.failover(metric, runner)?),
            }
        }
        // Clients that give up too soon matter only if no other client takes over.
        Ok(if figures.is_empty() { abandoned } else { figures })
    }

    /// Measures a tolerance with each kind of successor.
    fn tolerances(
        &self,
        metric: AvailabilityMetric,
        holder: &Contender,
        runner: &mut Runner,
    ) -> Result<Vec<Figure>> {
        let slowed = holder.with_fewer_retries(&self.base);
        let holder = slowed.as_ref().map_or(holder, |slowed| &slowed.holder);
        let mut figures = Vec::new();
        for successor in &self.contenders {
            let pair = Pair::new(&self.base, holder, successor, runner)?;
            let mut figure = pair.tolerance(metric, runner)?;
            if let Some(SlowedHolder { interval, .. }) = slowed
                && metric == AvailabilityMetric::OutageTolerance
                && figure.value.duration() > Some(interval)
            {
                figure.explanation.caveats.push(Caveat::SlowRetries(interval));
            }
            if metric == AvailabilityMetric::OutageTolerance
                && holder.usage.period.is_some()
                && !figure.is_bad()
            {
                figure.explanation.caveats.push(Caveat::OutageAtTick);
            }
            figures.push(figure);
        }
        Ok(figures)
    }

    /// Returns whether every kind of holder survives an outage or a pause of the given length.
    pub(super) fn survives(
        &self,
        metric: AvailabilityMetric,
        length: Duration,
        runner: &mut Runner,
    ) -> Result<bool> {
        for holder in &self.contenders {
            let slowed = holder.with_fewer_retries(&self.base);
            let holder = slowed.as_ref().map_or(holder, |slowed| &slowed.holder);
            for successor in &self.contenders {
                let pair = Pair::new(&self.base, holder, successor, runner)?;
                if !pair.survives(metric, length, runner)? {
                    return Ok(false);
                }
            }
        }
        Ok(!self.contenders.is_empty())
    }

    /// Returns the time that the lock stays unavailable after the stop that `metric` is about,
    /// without any delays. Returns `None` if a successor does not wait for a lease to expire.
    pub(super) fn expiry_wait(&self, metric: AvailabilityMetric) -> Option<Duration> {
        let releases = |contender: &Contender| contender.usage.releases_at_shutdown;
        if metric == AvailabilityMetric::CleanFailover && self.contenders.iter().all(releases) {
            return None;
        }

        let service = &self.base.service;
        let features = service.features();
        if !features.has_ttl {
            return None;
        }
        let lifetimes = self.leases().filter_map(|lease| Lifetime::of(service, lease.ttl));
        let lifetime = lifetimes.map(Lifetime::length).min()?;
        let lock_delay = features.capped_setting.map_or(Duration::ZERO, |capped| capped.effective);
        Some(lifetime + lock_delay)
    }

    /// Returns whether every kind of client has a `release` step.
    pub(super) fn releases(&self) -> bool {
        self.contenders.iter().all(|contender| contender.usage.releases)
    }

    /// Returns the lease settings of each kind of client.
    pub(super) fn leases(&self) -> impl Iterator<Item = LeaseSettings> {
        self.contenders.iter().map(|contender| lease_settings(&self.base, &contender.client.lease))
    }

    /// Returns the longest time that a holder works without renewing.
    pub(super) fn unrenewed_work(&self) -> Duration {
        self.contenders.iter().map(|contender| contender.usage.busy_for).max().unwrap_or_default()
    }

    /// Returns the longest time that a holder works without polling its library.
    pub(super) fn unpolled_work(&self) -> Duration {
        let stretches = self.contenders.iter().map(|contender| contender.usage.unpolled_for);
        stretches.max().unwrap_or_default()
    }

    /// Returns the longest TTL that a client requests, or `None` if nothing expires.
    pub(super) fn ttl(&self) -> Option<Duration> {
        if !self.base.service.features().has_ttl {
            return None;
        }
        self.leases().filter_map(|lease| lease.ttl.duration()).max()
    }
}
