//! Measures whether work continues: failover time, outage and pause tolerance, and stuck locks.
//!
//! A [`Design`] is a scenario without its schedule. Each [`Figure`] comes from small experiments on
//! the design, in which a holder suffers one fault while a successor waits. Every experiment is an
//! ordinary scenario, so the worst experiment can be shown as the figure's schedule.
//!
//! `docs/reference/availability.md` defines the figures.

mod figure;
mod lock;
mod raft;
mod search;
mod switch;
mod tune;
mod watch;

pub use figure::{Availability, AvailabilityMetric, Figure, FigureValue, TtlPoint};
pub use tune::{Proposal, Tuning};

use crate::run::compile;
use crate::scenario::{Errors, Node, Scenario};
use crate::sim::time::{Duration, Instant};

use lock::LockDesign;
use raft::RaftDesign;
use search::{Runner, Unknown};

/// The parts of a scenario that determine its availability.
///
/// Scenarios that differ only in their pauses, faults, start times or seed have equal designs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Design(Kind);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Kind {
    Lock(Box<LockDesign>),
    Raft(Box<RaftDesign>),
}

impl Scenario {
    /// Measures the availability of the scenario's design.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    pub fn availability(&self) -> Result<Availability, Errors> {
        Ok(Design::of(self)?.measure())
    }
}

impl Design {
    /// Extracts the design of a scenario without simulating anything.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    pub fn of(scenario: &Scenario) -> Result<Self, Errors> {
        // Without an explicit end, compiling would simulate the scenario to find its end.
        let until = scenario.until.or(Some(Instant::ZERO + Duration::from_seconds(1)));
        let scenario = &Scenario { until, ..scenario.clone() };
        let plan = compile(scenario)?.plan;
        Ok(Self(match scenario.group.as_ref().zip(plan.coordinator.raft()) {
            Some((group, settings)) => {
                Kind::Raft(Box::new(RaftDesign::new(group, &scenario.network, settings)))
            }
            None => Kind::Lock(Box::new(LockDesign::new(scenario, &plan))),
        }))
    }

    /// Measures every figure.
    pub fn measure(&self) -> Availability {
        Availability {
            figures: AvailabilityMetric::ALL
                .into_iter()
                .map(|metric| self.figure(metric))
                .collect(),
        }
    }

    /// Measures one figure. The value is [`FigureValue::NotKnown`] if that would take too much work.
    pub fn figure(&self, metric: AvailabilityMetric) -> Figure {
        let cases = self.cases(metric, &mut Runner::default());
        let without_schedule = |value, sentence: &str| Figure {
            metric,
            value,
            sentence: sentence.to_owned(),
            consequence: sentence.to_owned(),
            schedule: None,
        };
        match cases.map(|cases| cases.into_iter().min_by_key(Figure::merit)) {
            Ok(Some(worst)) => worst,
            Ok(None) => {
                without_schedule(FigureValue::NotApplicable, "No client acquires the lock.")
            }
            Err(Unknown(reason)) => without_schedule(FigureValue::NotKnown, reason),
        }
    }

    /// Measures `metric` for each choice of the holder and the successor.
    fn cases(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> search::Result<Vec<Figure>> {
        match &self.0 {
            Kind::Lock(design) => design.measure(metric, runner),
            Kind::Raft(design) => design.measure(metric, runner),
        }
    }

    /// Returns whether the figure for `metric` is at least as good as `need`. For a tolerance, this
    /// takes fewer experiments than measuring it.
    fn meets(
        &self,
        metric: AvailabilityMetric,
        need: Duration,
        runner: &mut Runner,
    ) -> search::Result<bool> {
        match &self.0 {
            Kind::Lock(design) if metric.is_tolerance() => design.survives(metric, need, runner),
            _ if self.expiry_wait(metric) > Some(need) => Ok(false),
            _ => {
                let worst = self.cases(metric, runner)?.into_iter().min_by_key(Figure::merit);
                Ok(worst.is_some_and(|figure| metric.is_met(figure.value, need)))
            }
        }
    }

    /// Returns the part of a failover time that a successor spends waiting for a timeout, if any.
    fn expiry_wait(&self, metric: AvailabilityMetric) -> Option<Duration> {
        match &self.0 {
            _ if metric.is_tolerance() => None,
            Kind::Lock(design) => design.expiry_wait(metric),
            Kind::Raft(design) => {
                (metric == AvailabilityMetric::Failover).then_some(design.election_timeout)
            }
        }
    }

    /// Returns the longest TTL, or a Raft group's election timeout. `None` if nothing expires.
    pub fn ttl(&self) -> Option<Duration> {
        match &self.0 {
            Kind::Lock(design) => design.ttl(),
            Kind::Raft(design) => Some(design.election_timeout),
        }
    }

    /// Returns the TTLs to compare, in ascending order and including the design's own TTL.
    pub fn ttl_choices(&self) -> Vec<Duration> {
        let around =
            |ttl: Duration| [2, 4, 6, 12, 18].map(|sixths| ttl.times(sixths).divided_by(6));
        let choices = self.ttl().into_iter().flat_map(around);
        // Some lock services accept only whole seconds.
        let rounded = |ttl: Duration| match ttl.micros() / 1_000_000 {
            seconds @ 2.. if Some(ttl) != self.ttl() => Duration::from_seconds(seconds),
            _ => ttl,
        };
        choices.map(rounded).collect()
    }

    /// Measures the design with another TTL. Renewal intervals and deadlines scale with the TTL.
    ///
    /// Returns `None` if the design has no TTL or the system rejects the resulting settings.
    pub fn at_ttl(&self, ttl: Duration) -> Option<TtlPoint> {
        let design = Self(match &self.0 {
            Kind::Lock(design) => Kind::Lock(Box::new(design.with_ttl(ttl)?)),
            Kind::Raft(design) => Kind::Raft(Box::new(design.with_election_timeout(ttl)?)),
        });
        Some(TtlPoint {
            ttl,
            failover: design.figure(AvailabilityMetric::Failover).value,
            outage_tolerance: design.figure(AvailabilityMetric::OutageTolerance).value,
            pause_tolerance: design.figure(AvailabilityMetric::PauseTolerance).value,
        })
    }

    /// Measures the design at each valid TTL among [`Self::ttl_choices`].
    pub fn ttl_series(&self) -> Vec<TtlPoint> {
        self.ttl_choices().into_iter().filter_map(|ttl| self.at_ttl(ttl)).collect()
    }
}

/// Removes the pauses and clock steps of `nodes`, which belong to the schedule.
fn clear_faults(nodes: &mut [Node]) {
    for node in nodes {
        node.pauses.clear();
        node.clock.steps.clear();
    }
}

/// Returns `duration` multiplied by `to / from`.
fn scaled(duration: Duration, from: Duration, to: Duration) -> Duration {
    let product = u128::from(duration.micros()) * u128::from(to.micros());
    let micros = product / u128::from(from.micros().max(1));
    Duration::from_micros(micros.try_into().unwrap_or(u64::MAX))
}
