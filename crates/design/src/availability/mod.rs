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
pub mod reason;
mod search;
mod switch;
mod tune;
mod undone;
mod watch;
mod wording;

pub(crate) use figure::with_omissions;
pub use figure::{Availability, AvailabilityMetric, Figure, FigureValue};
pub use tune::{Proposal, Tuning, tune};
pub(crate) use tune::{has_same_settings, tune_after};
pub(crate) use undone::{forgotten_release, missed_rounds};
pub(crate) use wording::OUTAGE_AT_TICK;

use leaseline_engine::run::compile;
use leaseline_engine::scenario::{Errors, Node, Scenario};
use leaseline_engine::sim::time::{Duration, Instant};

use lock::LockDesign;
use raft::RaftDesign;
use search::{Runner, Unknown};

const MICROS_PER_MILLI: u64 = 1000;
const MICROS_PER_SECOND: u64 = 1_000_000;

/// The parts of a scenario that determine its availability.
///
/// Scenarios that differ only in their pauses, faults, start times or seed have equal designs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Design {
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Kind {
    Lock(Box<LockDesign>),
    Raft(Box<RaftDesign>),
}

/// Measures the availability of the scenario's design.
///
/// # Errors
///
/// Fails if the scenario is invalid.
pub fn measure(scenario: &Scenario) -> Result<Availability, Errors> {
    Ok(Design::of(scenario)?.measure())
}

impl Design {
    /// Extracts the design of a scenario without simulating anything.
    ///
    /// # Errors
    ///
    /// Fails if the scenario is invalid.
    pub fn of(scenario: &Scenario) -> Result<Self, Errors> {
        let scenario = &with_explicit_end(scenario);
        let plan = compile(scenario)?.plan;
        let kind = match (&scenario.group, plan.coordinator.raft()) {
            (Some(group), Some(settings)) => {
                Kind::Raft(Box::new(RaftDesign::new(group, &scenario.network, settings)))
            }
            _ => Kind::Lock(Box::new(LockDesign::new(scenario, &plan))),
        };
        Ok(Self { kind })
    }

    /// Measures every figure.
    pub fn measure(&self) -> Availability {
        let figures = AvailabilityMetric::ALL.into_iter().map(|metric| self.figure(metric));
        Availability { figures: figures.collect() }
    }

    /// Measures one figure. Its value is [`FigureValue::Unknown`] if that takes too much work.
    pub fn figure(&self, metric: AvailabilityMetric) -> Figure {
        let without_schedule = |value, sentence: &str| Figure {
            rounds: None,
            metric,
            value,
            sentence: sentence.to_owned(),
            consequence: sentence.to_owned(),
            omission: None,
            explanation: reason::Explanation::default(),
            schedule: None,
        };
        match self.worst_case(metric, &mut Runner::default()) {
            Ok(Some(worst)) => worst,
            Ok(None) => {
                without_schedule(FigureValue::NotApplicable, "No client acquires the lock.")
            }
            Err(Unknown(reason)) => without_schedule(FigureValue::Unknown, reason),
        }
    }

    /// Measures `metric` for each choice of the holder and the successor, and returns the worst
    /// figure. There is none if no client acquires the lock.
    fn worst_case(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> search::Result<Option<Figure>> {
        let cases = match &self.kind {
            Kind::Lock(design) => design.measure(metric, runner)?,
            Kind::Raft(design) => design.measure(metric, runner)?,
        };
        let names = match &self.kind {
            Kind::Lock(design) => wording::Names::of(&design.base.service),
            Kind::Raft(_) => wording::Names::RAFT,
        };
        Ok(cases.into_iter().min_by_key(Figure::merit).map(|worst| names.word(worst)))
    }

    /// Returns whether the figure for `metric` is at least as good as `need`. For a tolerance, this
    /// takes fewer experiments than measuring it.
    fn meets(
        &self,
        metric: AvailabilityMetric,
        need: Duration,
        runner: &mut Runner,
    ) -> search::Result<bool> {
        if let Kind::Lock(design) = &self.kind
            && metric.is_tolerance()
        {
            return design.survives(metric, need, runner);
        }
        // No experiment is needed if the timeout alone takes too long.
        if self.expiry_wait(metric).is_some_and(|wait| wait > need) {
            return Ok(false);
        }
        let worst = self.worst_case(metric, runner)?;
        Ok(worst.is_some_and(|figure| figure.reaches(need)))
    }

    /// Returns the part of a failover time that a successor spends waiting for a timeout, if any.
    fn expiry_wait(&self, metric: AvailabilityMetric) -> Option<Duration> {
        match &self.kind {
            _ if metric.is_tolerance() || metric == AvailabilityMetric::StuckLock => None,
            Kind::Lock(design) => design.expiry_wait(metric),
            Kind::Raft(design) => {
                (metric == AvailabilityMetric::Failover).then_some(design.election_timeout)
            }
        }
    }

    /// Returns the longest TTL, or a Raft group's election timeout. `None` if nothing expires.
    pub fn ttl(&self) -> Option<Duration> {
        match &self.kind {
            Kind::Lock(design) => design.ttl(),
            Kind::Raft(design) => Some(design.election_timeout),
        }
    }

    /// Returns the longest time that a holder goes without a chance to renew, including its waits
    /// and requests.
    pub(crate) fn unrenewed_work(&self) -> Duration {
        match &self.kind {
            Kind::Lock(design) => design.unrenewed_work(),
            Kind::Raft(_) => Duration::ZERO,
        }
    }

    /// Returns whether every holder of a lock releases it.
    fn releases(&self) -> bool {
        matches!(&self.kind, Kind::Lock(design) if design.releases())
    }
}

/// Returns a copy of `scenario` that is cheap to compile. Without an explicit end, compiling would
/// simulate the scenario to find its end.
fn with_explicit_end(scenario: &Scenario) -> Scenario {
    let until = scenario.until.unwrap_or(Instant::ZERO + Duration::from_seconds(1));
    Scenario { until: Some(until), ..scenario.clone() }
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
