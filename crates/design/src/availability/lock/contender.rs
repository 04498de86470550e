//! Reduces clients to the facts that affect availability.
//!
//! An experiment does not run the user's program. It runs a short program of its own, with the
//! lease settings of a [`Contender`] and the few durations that [`Usage`] takes from the original.

use std::collections::BTreeMap;

use leaseline_engine::model::client::{ClientSettings, OnDenial, OpKind};
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::scenario::{Client, Clock, ProcessName, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::RenewedBy;
use leaseline_engine::sim::time::{Duration, Instant};

use crate::availability::MICROS_PER_SECOND;

/// A kind of client that acquires the lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Contender {
    /// The lease settings, clock and node, without a name or a program.
    pub(super) client: Client,
    /// The one-way delay to each node of the lock service.
    pub(super) delays: Vec<NodeDelay>,
    pub(super) usage: Usage,
}

/// The delay between a client and one node of the lock service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct NodeDelay {
    pub(super) node: ProcessName,
    pub(super) one_way: Duration,
}

/// A holder whose retries are spaced out, so that they fit into a run.
pub(super) struct SlowedHolder {
    pub(super) holder: Contender,
    /// The new time between retries.
    pub(super) interval: Duration,
}

/// The way a program uses the lock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Usage {
    /// The longest interval between attempts to acquire the lock, without jitter.
    pub(super) retry_every: Duration,
    /// Whether the program has a step that can give up before it gets the lock.
    pub(super) gives_up: bool,
    /// The longest time from the program's first attempt to its last, or `None` if it never stops
    /// trying. Experiments ignore it, unless a successor must watch the lock for longer.
    pub(super) patience: Option<Duration>,
    /// Whether the program has a `try_acquire` step. The service cannot queue or notify such a
    /// client.
    pub(super) makes_single_attempts: bool,
    /// The period of a cron job that asks for the lock at its ticks, and at no other time.
    pub(super) period: Option<Duration>,
    /// Whether the program has a `release` step.
    pub(super) releases: bool,
    /// Whether the client releases the lock at a clean shutdown.
    pub(super) releases_at_shutdown: bool,
    /// The longest stretch of work without a chance to renew: the whole critical section of a
    /// client that never renews, or the longest step of a worker that renews between steps.
    pub(super) busy_for: Duration,
    /// The longest time that the program holds the lock without polling its library, as a Kafka
    /// consumer does with `poll`. The work limit applies to this time.
    pub(super) unpolled_for: Duration,
    /// The part of the work limit that the program leaves unused. Experiments ignore that limit.
    pub(super) work_slack: Option<Duration>,
}

impl Contender {
    /// Returns the scenario's contenders. Clients with equal settings become one contender, which
    /// has the worst traits of their programs.
    pub(super) fn all(scenario: &Scenario, plan: &Plan) -> Vec<Self> {
        let mut contenders: Vec<Self> = Vec::new();
        for (id, client) in plan.run_info.clients().zip(&scenario.clients) {
            let Some(new) = Self::of(plan, id, client) else { continue };
            let is_alike = |known: &Self| known.client == new.client && known.delays == new.delays;
            match contenders.iter().position(is_alike) {
                Some(index) => contenders[index].usage.merge(new.usage),
                None => contenders.push(new),
            }
        }
        contenders
    }

    /// Reduces one client. Returns `None` if its program never acquires the lock.
    fn of(plan: &Plan, id: ProcessId, client: &Client) -> Option<Self> {
        let mut usage = Usage::of(plan, id)?;
        usage.period = client.period().filter(|_| asks_only_at_ticks(&plan.clients[id.index()]));
        let mut client = Client {
            connects_to: client.connects_to.clone(),
            clock: Clock { steps: Vec::new(), ..client.clock.clone() },
            lease: client.lease,
            ..Client::default()
        };

        // An experiment's clients never give up. `Usage::patience` remembers these two limits.
        // `Some(None)` and `Some(0)` both override a limit with "no limit".
        let lease = &plan.clients[id.index()].lease;
        if lease.retry.acquire_timeout.is_some() {
            client.lease.acquire_timeout = Some(None);
        }
        if lease.retry.acquire_attempts > 0 {
            client.lease.acquire_attempts = Some(0);
        }

        // An experiment's holder never polls, so keep the limit only if the program reaches it.
        if let Some(limit) = lease.renewal.work_limit
            && usage.unpolled_for < limit
        {
            usage.work_slack = Some(limit.saturating_sub(usage.unpolled_for));
            client.lease.work_limit = Some(None);
        }

        let delay_to = |node| NodeDelay {
            node: plan.run_info.name(node).into(),
            one_way: one_way(plan, id, node),
        };
        let delays = plan.run_info.nodes().map(delay_to).collect();
        Some(Self { client, delays, usage })
    }

    /// Spaces out this holder's retries, if an outage would cause more than a run can hold.
    pub(super) fn with_fewer_retries(&self, base: &Scenario) -> Option<SlowedHolder> {
        /// The most retries that an outage may cause at the holder's own interval.
        const MAX_RETRIES: u64 = 1200;
        /// The most retries that it causes at the new interval.
        const FEWER_RETRIES: u64 = 300;

        let lease = lease_settings(base, &self.client.lease);
        let retry = lease.retry;
        // A holder retries its renewals, if it has any, until its lease or its deadline ends.
        let ttl = base.service.granted_ttl(lease.ttl).duration();
        let first_limit = ttl.into_iter().chain(lease.deadline.renew_deadline).min();
        let retries_for = first_limit.filter(|_| lease.renew_every.is_some())?;
        let own_interval = retry.renewal_timeout.unwrap_or(retry.retry_every);
        if retries_for <= own_interval.times(MAX_RETRIES) {
            return None;
        }

        let seconds = retries_for.divided_by(FEWER_RETRIES).micros().div_ceil(MICROS_PER_SECOND);
        let interval = Duration::from_seconds(seconds);
        // Some clients wait for the request timeout before each retry, even if the connection is
        // refused. A long timeout already spaces out their retries.
        let waits_for_timeout = retry.renewal_timeout.is_none() && retry.connect_attempts == 0;
        if waits_for_timeout && retry.request_timeout.is_none_or(|timeout| timeout >= interval) {
            return None;
        }

        let mut holder = self.clone();
        match retry.renewal_timeout {
            Some(_) => holder.client.lease.renewal_timeout = Some(Some(interval)),
            None => holder.client.lease.retry_every = Some(interval),
        }
        Some(SlowedHolder { holder, interval })
    }

    /// Returns the one-way delay to the most distant node.
    pub(super) fn one_way(&self) -> Duration {
        self.delays.iter().map(|delay| delay.one_way).max().unwrap_or_default()
    }

    /// Returns the one-way delay to the nearest node.
    pub(super) fn shortest_one_way(&self) -> Duration {
        self.delays.iter().map(|delay| delay.one_way).min().unwrap_or_default()
    }

    /// Returns the round-trip time to the most distant node.
    pub(super) fn round_trip(&self) -> Duration {
        self.one_way().times(2)
    }
}

impl Usage {
    /// Summarizes a client's program. Returns `None` if the program never acquires the lock.
    ///
    /// This walks through the program as if every attempt got the lock immediately.
    fn of(plan: &Plan, client: ProcessId) -> Option<Self> {
        let settings = &plan.clients[client.index()];
        let lease = &settings.lease;
        let round_trip = |to| one_way(plan, client, to).times(2);
        let to_resource = |resource| round_trip(plan.run_info.resource(resource));

        let mut usage = Self {
            patience: patience(plan, client),
            releases_at_shutdown: settings.behavior.releases_at_shutdown,
            ..Self::default()
        };
        let mut clock = ProgramClock::new(settings.starts_at);
        // The start of the current critical section, if any.
        let mut held_since = None;
        let mut unpolled_since = clock.now;
        for op in &settings.program {
            let step_start = clock.now;
            match op.kind {
                OpKind::Acquire { retry_every, give_up_after } => {
                    let interval = retry_every.unwrap_or(lease.retry.retry_every);
                    usage.retry_every = usage.retry_every.max(interval);
                    usage.gives_up |= give_up_after.is_some();
                    held_since = Some(clock.now);
                }
                OpKind::TryAcquire { on_failure } => {
                    let interval = match on_failure {
                        OnDenial::SkipRound(round) => round.every,
                        _ => lease.retry.retry_every,
                    };
                    usage.retry_every = usage.retry_every.max(interval);
                    usage.gives_up = true;
                    usage.makes_single_attempts = true;
                    held_since = Some(clock.now);
                }
                OpKind::Release => {
                    usage.releases = true;
                    held_since = None;
                }
                OpKind::Read { from, cached: false } => clock.now += to_resource(from),
                OpKind::Write(ref write) => clock.now += to_resource(write.to),
                OpKind::CheckService { .. } => clock.now += round_trip(settings.node),
                OpKind::Exit => break,
                _ => clock.advance(&op.kind),
            }

            if op.kind.polls() || held_since.is_none() {
                unpolled_since = clock.now;
            }
            usage.unpolled_for = usage.unpolled_for.max(clock.now.since(unpolled_since));

            // Find the start of the work that has had no chance to renew. A worker renews between
            // its steps, and a separate thread renews at any time.
            let busy_since = match (lease.renew_every, lease.renewal.renewed_by) {
                // A sleep needs the lock only if more work follows under the same grant.
                (None, _) => held_since.filter(|_| !is_sleep(&op.kind)),
                (Some(_), RenewedBy::Worker) => held_since.and(Some(step_start)),
                (Some(_), RenewedBy::Thread) => None,
            };
            if let Some(busy_since) = busy_since {
                usage.busy_for = usage.busy_for.max(clock.now.since(busy_since));
            }
        }

        // Only a step that acquires the lock sets the interval.
        let acquires = usage.retry_every > Duration::ZERO;
        acquires.then_some(usage)
    }

    /// Takes on the worst traits of another program.
    fn merge(&mut self, other: Self) {
        self.retry_every = self.retry_every.max(other.retry_every);
        self.gives_up |= other.gives_up;
        self.makes_single_attempts |= other.makes_single_attempts;
        self.period = self.period.filter(|period| other.period == Some(*period));
        self.releases &= other.releases;
        self.releases_at_shutdown &= other.releases_at_shutdown;
        self.busy_for = self.busy_for.max(other.busy_for);
        self.unpolled_for = self.unpolled_for.max(other.unpolled_for);
        self.work_slack = self.work_slack.into_iter().chain(other.work_slack).min();
        // Patience is the exception: one patient client is enough to replace a dead holder.
        self.patience = match (self.patience, other.patience) {
            (Some(own), Some(others)) => Some(own.max(others)),
            _ => None,
        };
    }
}

/// Estimates the time at each step of a program, without simulating it.
struct ProgramClock {
    now: Instant,
    /// The start of each `repeat`, by the index of its first operation.
    repeat_starts: BTreeMap<u16, Instant>,
}

impl ProgramClock {
    const fn new(start: Instant) -> Self {
        Self { now: start, repeat_starts: BTreeMap::new() }
    }

    /// Lets the time of a step's work or sleep pass. The caller adds the time of any requests.
    fn advance(&mut self, step: &OpKind) {
        match *step {
            OpKind::Work(duration) | OpKind::Wait(duration) => self.now += duration,
            OpKind::WaitUntil(at) => self.now = self.now.max(at),
            OpKind::AwaitRound(round) if let Some(tick) = round.tick => {
                self.now = self.now.max(tick.at)
            }
            OpKind::AwaitRound(round) => {
                let start = *self.repeat_starts.entry(round.repeat).or_insert(self.now);
                self.now = self.now.max(start + round.every.times(round.index.into()));
            }
            _ => {}
        }
    }
}

fn asks_only_at_ticks(client: &ClientSettings) -> bool {
    client.program.array_windows().all(|[before, op]| match op.kind {
        OpKind::TryAcquire { on_failure: OnDenial::SkipRound(round) } => {
            round.tick.is_some() && before.kind == OpKind::AwaitRound(round)
        }
        _ => !op.kind.is_acquire(),
    })
}

const fn is_sleep(step: &OpKind) -> bool {
    matches!(step, OpKind::Wait(_) | OpKind::WaitUntil(_) | OpKind::AwaitRound(_))
}

/// Returns how long a client keeps trying if every attempt is denied, or `None` if it never stops.
fn patience(plan: &Plan, client: ProcessId) -> Option<Duration> {
    let settings = &plan.clients[client.index()];
    let retry = &settings.lease.retry;
    let round_trip = one_way(plan, client, settings.node).times(2);

    let mut clock = ProgramClock::new(settings.starts_at);
    let mut first_attempt = None;
    let mut patience = Duration::ZERO;
    let mut next = 0;
    while let Some(op) = settings.program.get(next) {
        next += 1;
        match op.kind {
            OpKind::Acquire { retry_every, give_up_after } => {
                let period =
                    retry_every.unwrap_or(retry.retry_every) + retry.retry_jitter + round_trip;
                // Zero attempts stand for no limit.
                let max_retries = retry.acquire_attempts.checked_sub(1);
                let retry_limit = max_retries.map(|count| period.times(count.into()));
                let timeout = give_up_after.or(retry.acquire_timeout);
                // The first limit ends the attempts. Without any, the client never stops.
                let tries_for = timeout.into_iter().chain(retry_limit).min()?;
                let tried_before = clock.now.since(first_attempt.unwrap_or(clock.now));
                return Some(tried_before + tries_for);
            }
            OpKind::TryAcquire { on_failure } => {
                let first_at = *first_attempt.get_or_insert(clock.now);
                patience = clock.now.since(first_at);
                match on_failure {
                    OnDenial::Exit => break,
                    OnDenial::SkipRound(round) => next = round.end.into(),
                    OnDenial::Continue => {}
                }
                clock.now += round_trip;
            }
            OpKind::Exit => break,
            _ => clock.advance(&op.kind),
        }
    }
    Some(patience)
}

/// Looks up the delay of a link in the kernel's matrix, which has one row for each sender.
fn one_way(plan: &Plan, from: ProcessId, to: ProcessId) -> Duration {
    plan.kernel.one_way[from.index() * plan.kernel.processes.len() + to.index()]
}
