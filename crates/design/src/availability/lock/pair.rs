//! Builds experiments for one holder and one successor.
//!
//! In every experiment, the holder is the first client and the successor is the second.

use leaseline_engine::run::compile;
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::scenario::{Action, Client, Clock, Link, MAX_STEPS, Scenario, Step};
use leaseline_engine::sim::protocol::LeaseSettings;
use leaseline_engine::sim::time::{Duration, HORIZON, Instant};

use crate::availability::lock::contender::{Contender, NodeDelay};
use crate::availability::search::{GRAIN, Result, Runner, Unknown};
use crate::availability::watch::Watch;

/// The name of the holder in every experiment.
pub(super) const HOLDER: &str = "holder";
const SUCCESSOR: &str = "successor";

/// The number of attempts or renewals that a schedule can show without becoming hard to read.
pub(super) const MAX_ATTEMPTS: u64 = 100;

/// An upper bound on the number of consecutive messages in one handover.
pub(super) const MAX_HANDOVER_MESSAGES: u64 = 8;

/// What the holder's program does after its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Finish {
    Release,
    KeepLock,
}

/// A holder, a successor, and the time scales of their experiments.
pub(super) struct Pair<'a> {
    /// The lock service and the network, without clients.
    pub(super) base: &'a Scenario,
    pub(super) holder: &'a Contender,
    pub(super) successor: &'a Contender,
    /// The holder's lease settings.
    pub(super) lease: LeaseSettings,
    /// The successor's lease settings.
    pub(super) successor_lease: LeaseSettings,
    /// The successor's maximum retry jitter.
    pub(super) jitter: Duration,
    /// The shorter of the two clients' granted TTLs, or `None` if the lock never expires.
    pub(super) ttl: Option<Duration>,
    /// Whether the successor, rather than the lock service, decides that the lease has expired.
    pub(super) has_client_side_expiry: bool,
    /// An upper bound on how much earlier the successor can take over because of clock skew.
    pub(super) skew: Duration,
    /// A duration that outlasts every timeout in the design.
    pub(super) horizon: Duration,
    /// An upper bound on the interval at which the lock service looks for expired leases.
    pub(super) scan_interval: Duration,
    /// A run in which the holder starts at time zero and works alone, without faults.
    pub(super) baseline: Watch,
    /// The time at which the holder gets the lock in the baseline.
    pub(super) acquired_at: Instant,
}

impl<'a> Pair<'a> {
    /// Works out the time scales, and runs the baseline. Fails if the holder never gets the lock.
    pub(super) fn new(
        base: &'a Scenario,
        holder: &'a Contender,
        successor: &'a Contender,
        runner: &mut Runner,
    ) -> Result<Self> {
        let lease = lease_settings(base, &holder.client.lease);
        let successor_lease = lease_settings(base, &successor.client.lease);
        let service = base.service.resolved();
        let features = base.service.features();

        let granted_ttls = [lease.ttl, successor_lease.ttl]
            .into_iter()
            .filter(|_| features.has_ttl)
            .filter_map(|ttl| base.service.granted_ttl(ttl).duration());
        let shortest_ttl = granted_ttls.clone().min();
        let longest_ttl = granted_ttls.max();
        // The time until the lock service has noticed that the longer lease is over.
        let expiry = match longest_ttl {
            Some(ttl) => service.failover_time(ttl),
            None => Duration::ZERO,
        };

        let clock_offsets = offset_size(&holder.client.clock)
            + offset_size(&successor.client.clock)
            + offset_size(&base.service.clock);
        let uses_client_clocks = features.compares_client_clocks || features.stores_client_clocks;

        let longest_step =
            if lease.renew_every.is_some() { holder.usage.busy_for } else { Duration::ZERO };
        // No sequence of timeouts and messages takes longer than all of them together.
        let all_timeouts = sum(service.timeouts())
            + expiry
            + client_timeouts(&lease).max(client_timeouts(&successor_lease))
            + successor.usage.retry_every.times(2)
            + holder.one_way().max(successor.one_way()).times(MAX_HANDOVER_MESSAGES)
            + longest_step
            + clock_offsets;

        let mut pair = Self {
            base,
            holder,
            successor,
            lease,
            successor_lease,
            jitter: successor_lease.retry.retry_jitter,
            ttl: shortest_ttl,
            has_client_side_expiry: features.has_client_side_expiry,
            skew: if uses_client_clocks { clock_offsets } else { Duration::ZERO },
            // A clock may run at half speed.
            horizon: all_timeouts.times(2),
            scan_interval: expiry.saturating_sub(longest_ttl.unwrap_or_default()),
            // The baseline is an experiment itself, so it needs the other fields first.
            baseline: Watch::default(),
            acquired_at: Instant::ZERO,
        };
        let alone = pair.working(Duration::ZERO, pair.horizon.times(2).min(HORIZON));
        pair.baseline = runner.run(&alone, &|watch| watch.is_settled(Instant::ZERO))?;
        let never_acquires = Unknown("A client cannot get the lock even when the lock is free.");
        pair.acquired_at = pair.baseline.acquired_at.ok_or(never_acquires)?;
        Ok(pair)
    }

    /// Returns an experiment in which the holder starts after `offset` and does its job. A holder
    /// that renews its lease might hold the lock for any length of time, and works for `length`.
    pub(super) fn working(&self, offset: Duration, length: Duration) -> Scenario {
        if self.lease.renew_every.is_some() {
            return Scenario {
                until: Some(Instant::ZERO + length),
                ..self.holding(offset, length, Finish::KeepLock)
            };
        }
        self.holding(offset, self.holder.usage.busy_for.max(GRAIN.times(2)), Finish::Release)
    }

    /// Returns an experiment in which the holder starts after `offset` and works for `length`.
    pub(super) fn holding(&self, offset: Duration, length: Duration, finish: Finish) -> Scenario {
        let busy_for = self.holder.usage.busy_for;
        let renews_between_steps = self.lease.renew_every.is_some() && busy_for > Duration::ZERO;
        let work = if renews_between_steps {
            // Repeat the program's longest step, which delays the renewals the most. The repeats
            // may end before `length`, because a worker that runs out of steps keeps renewing.
            let times = length.micros().div_ceil(busy_for.micros()).clamp(1, MAX_STEPS / 4);
            repeat(times, vec![Action::Work(busy_for)])
        } else {
            Action::Work(length)
        };
        let mut actions = vec![Action::Acquire { retry_every: None, give_up_after: None }, work];
        if finish == Finish::Release {
            actions.push(Action::Release);
        }

        let starts = Instant::ZERO + offset;
        let mut scenario =
            Scenario { until: Some(starts + length + self.horizon), ..self.base.clone() };
        add_client(&mut scenario, HOLDER, self.holder, starts, actions);
        scenario
    }

    /// Adds a successor that runs `prelude`, asks for the lock at exact intervals, works briefly,
    /// and releases the lock. `scenario` must have the holder as its only client.
    pub(super) fn with_successor(
        &self,
        scenario: &Scenario,
        starts: Instant,
        mut prelude: Vec<Action>,
        interval: Duration,
    ) -> Scenario {
        let mut scenario = scenario.clone();
        let acquire = Action::Acquire { retry_every: Some(interval), give_up_after: None };
        prelude.extend([acquire, Action::Work(self.margin()), Action::Release]);
        add_client(&mut scenario, SUCCESSOR, self.successor, starts, prelude);

        let successor = successor_mut(&mut scenario);
        // Some systems keep a separate lock on each node.
        successor.connects_to.clone_from(&self.holder.client.connects_to);
        if self.jitter > Duration::ZERO {
            successor.lease.retry_jitter = Some(Duration::ZERO);
        }
        scenario
    }

    /// Adds three successors that each run `acquire` once, starting `interval` apart.
    pub(super) fn with_callers(
        &self,
        scenario: &Scenario,
        acquire: &Action,
        first: Instant,
        interval: Duration,
    ) -> Scenario {
        const CALLERS: u64 = 3;
        let mut scenario = scenario.clone();
        for index in 0..CALLERS {
            let name = format!("{SUCCESSOR}-{}", index + 1);
            let actions = vec![acquire.clone(), Action::Work(self.margin()), Action::Release];
            let starts = first + interval.times(index);
            add_client(&mut scenario, &name, self.successor, starts, actions);
        }
        scenario.until = Some(first + interval.times(CALLERS));
        scenario
    }

    /// Returns the successor's longest interval between attempts.
    pub(super) fn slowest_retry(&self) -> Duration {
        self.successor.usage.retry_every + self.jitter
    }

    /// Returns a duration that is short, but visible on the timeline of an experiment.
    pub(super) fn margin(&self) -> Duration {
        const MARGINS_PER_TTL: u64 = 5;
        let margin = match self.ttl {
            Some(ttl) => ttl.divided_by(MARGINS_PER_TTL).max(GRAIN),
            None => Duration::from_seconds(1),
        };
        // Frequent renewals would crowd the timeline.
        match self.lease.renew_every {
            Some(interval) => margin.min(interval.times(MAX_ATTEMPTS / MARGINS_PER_TTL)),
            None => margin,
        }
    }
}

/// Returns the holder of an experiment.
pub(super) fn holder_mut(experiment: &mut Scenario) -> &mut Client {
    &mut experiment.clients[0]
}

/// Returns the client that [`Pair::with_successor`] added to an experiment.
pub(super) fn successor_mut(experiment: &mut Scenario) -> &mut Client {
    &mut experiment.clients[1]
}

/// Returns the sum of a client's intervals and timeouts, apart from the TTL.
fn client_timeouts(lease: &LeaseSettings) -> Duration {
    let retry = &lease.retry;
    let deadline = &lease.deadline;
    let optional =
        [lease.renew_every, deadline.renew_deadline, deadline.grace_period, deadline.doubt_timeout];
    let fixed = retry.timeout_with_backoff() + retry.retry_jitter.times(2) + deadline.poll_interval;
    fixed + sum(optional.into_iter().flatten())
}

fn sum(durations: impl Iterator<Item = Duration>) -> Duration {
    durations.fold(Duration::ZERO, |sum, duration| sum + duration)
}

/// Returns how far a clock is ahead or behind.
fn offset_size(clock: &Clock) -> Duration {
    Duration::from_micros(clock.offset.unwrap_or_default().micros().unsigned_abs())
}

/// Adds a client of the given kind, with links for the delays that differ from the network's.
fn add_client(
    scenario: &mut Scenario,
    name: &str,
    contender: &Contender,
    starts: Instant,
    actions: Vec<Action>,
) {
    let starts = Some(starts);
    let steps = steps(actions);
    scenario.clients.push(Client { name: name.into(), starts, steps, ..contender.client.clone() });
    for NodeDelay { node, one_way } in &contender.delays {
        if *one_way != scenario.network.default_one_way() {
            let link = Link { between: [name.into(), node.clone()], one_way: *one_way };
            scenario.network.links.push(link);
        }
    }
}

pub(super) fn steps(actions: Vec<Action>) -> Vec<Step> {
    actions.into_iter().map(|action| Step { action, label: None }).collect()
}

pub(super) fn repeat(times: u64, actions: Vec<Action>) -> Action {
    Action::Repeat { times: times as u32, every: None, steps: steps(actions) }
}

/// Lets an experiment end after its last program, so that the user can edit its schedule freely.
pub(super) fn open_ended(scenario: Scenario) -> Scenario {
    let open = Scenario { until: None, ..scenario.clone() };
    if compile(&open).is_ok() { open } else { scenario }
}
