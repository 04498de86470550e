//! The availability of a lock service and its clients.

mod contender;
mod explain;
mod failover;
mod pair;
mod terms;
mod tolerance;

use crate::analysis::availability::search::{Result, Runner};
use crate::analysis::availability::{AvailabilityMetric, Figure, clear_faults, scaled};
use crate::run::{Plan, compile};
use crate::scenario::defaults::lease_settings;
use crate::scenario::{Client, Network, Scenario};
use crate::sim::protocol::{LeaseSettings, Ttl};
use crate::sim::time::{Duration, Instant};

use contender::Contender;
use pair::Pair;

/// A lock service and the distinct kinds of client that compete for its lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LockDesign {
    /// The lock service and the network, without clients.
    base: Scenario,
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
            match pair.abandoned(metric, runner)? {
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
        let slower = holder.with_fewer_retries(&self.base);
        let holder = slower.as_ref().map_or(holder, |(holder, _)| holder);
        let mut figures = Vec::new();
        for successor in &self.contenders {
            let mut figure =
                Pair::new(&self.base, holder, successor, runner)?.tolerance(metric, runner)?;
            if let Some((_, interval)) = slower
                && metric == AvailabilityMetric::OutageTolerance
                && figure.value.duration() > Some(interval)
            {
                figure.sentence +=
                    &format!(" Measured with retries {} apart.", terms::amount(interval));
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
            let slower = holder.with_fewer_retries(&self.base);
            let holder = slower.as_ref().map_or(holder, |(holder, _)| holder);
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
        let releases = |contender: &Contender| {
            contender.releases(&lease_settings(&self.base, &contender.client.lease))
        };
        if metric == AvailabilityMetric::CleanFailover && self.contenders.iter().all(releases) {
            return None;
        }
        let features = self.base.service.features();
        let ttl = self
            .leases()
            .filter_map(|lease| self.base.service.granted_ttl(lease.ttl).duration())
            .min();
        let lifetime =
            ttl.filter(|_| features.has_ttl)?.times(if features.doubles_ttl { 2 } else { 1 });
        Some(lifetime + features.capped_setting.map_or(Duration::ZERO, |(_, delay)| delay))
    }

    /// Returns the lease settings of each kind of client.
    pub(super) fn leases(&self) -> impl Iterator<Item = LeaseSettings> {
        self.contenders.iter().map(|contender| lease_settings(&self.base, &contender.client.lease))
    }

    /// Returns the longest time that a holder works without renewing.
    pub(super) fn unrenewed_work(&self) -> Duration {
        self.contenders.iter().map(|contender| contender.usage.busy_for).max().unwrap_or_default()
    }

    /// Returns the longest time that a holder works without polling.
    pub(super) fn unpolled_work(&self) -> Duration {
        self.contenders
            .iter()
            .map(|contender| contender.usage.unpolled_for)
            .max()
            .unwrap_or_default()
    }

    pub(super) fn ttl(&self) -> Option<Duration> {
        let ttl = |contender: &Contender| {
            lease_settings(&self.base, &contender.client.lease).ttl.duration()
        };
        self.contenders
            .iter()
            .filter_map(ttl)
            .max()
            .filter(|_| self.base.service.features().has_ttl)
    }

    /// Scales every TTL so that the longest is `ttl`. Returns `None` if the result is invalid.
    pub(super) fn with_ttl(&self, ttl: Duration) -> Option<Self> {
        let longest = self.ttl()?;
        let granted = |ttl| self.base.service.granted_ttl(Ttl::After(ttl)).duration();
        let mut design = self.clone();
        for Contender { client, .. } in &mut design.contenders {
            let old = lease_settings(&self.base, &client.lease);
            let Some(old_ttl) = old.ttl.duration() else { continue };
            let new_ttl = scaled(old_ttl, longest, ttl);
            let from = granted(old_ttl)?;
            let to = granted(new_ttl)?;
            let scale = |duration| scaled(duration, from, to);
            let lease = &mut client.lease;
            lease.ttl = Some(Ttl::After(new_ttl));
            lease.renew_every = Some(old.renew_every.map(scale));
            lease.renewal_window = Some(old.retry.renewal_window.map(scale));
            lease.renew_deadline = Some(old.deadline.renew_deadline.map(scale));
            lease.safety_margin = Some(scale(old.deadline.safety_margin));
            lease.doubt_timeout = Some(old.deadline.doubt_timeout.map(scale));
            // As many attempts as before must fit in the renew deadline.
            if old.deadline.renew_deadline.is_some() {
                lease.request_timeout = Some(old.retry.request_timeout.map(scale));
                lease.retry_every = Some(scale(old.retry.retry_every));
                lease.retry_jitter = Some(scale(old.retry.retry_jitter));
            }
            // An explicit deadline would otherwise change the way the client detects a loss.
            lease.loss_detection = Some(old.loss.loss_detection);
            let clients = vec![Client { name: pair::HOLDER.into(), ..client.clone() }];
            compile(&Scenario { clients, until: Some(Instant::ZERO + ttl), ..self.base.clone() })
                .ok()?;
        }
        Some(design)
    }
}
