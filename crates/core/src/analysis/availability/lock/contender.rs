//! Reduces clients to the facts that affect availability.

use crate::model::client::{Else, MAX_REPEAT_DEPTH, OpKind};
use crate::run::Plan;
use crate::scenario::defaults::lease_settings;
use crate::scenario::{Client, Clock, ProcessName, Scenario};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{AutoRelease, LeaseSettings, RenewedBy};
use crate::sim::time::{Duration, Instant};

/// A kind of client that acquires the lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Contender {
    /// The lease settings, clock and node, without a name or a program.
    pub(super) client: Client,
    /// The one-way delay to each node of the lock service.
    pub(super) delays: Vec<(ProcessName, Duration)>,
    pub(super) usage: Usage,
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
    /// Whether the program makes single attempts, so that the service cannot queue or notify it.
    pub(super) polls: bool,
    pub(super) releases: bool,
    /// The longest stretch of work without a chance to renew: the whole critical section of a
    /// client that never renews, or the longest step of a worker that renews between steps.
    pub(super) busy_for: Duration,
    /// The longest time that the program holds the lock without polling.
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
            let Some(mut usage) = Usage::of(plan, id) else { continue };
            let mut client = Client {
                connects_to: client.connects_to.clone(),
                clock: Clock { steps: Vec::new(), ..client.clock.clone() },
                lease: client.lease,
                ..Client::default()
            };
            if plan.clients[id.index()].lease.retry.acquire_timeout.is_some() {
                client.lease.acquire_timeout = Some(None);
            }
            if plan.clients[id.index()].lease.retry.acquire_attempts > 0 {
                client.lease.acquire_attempts = Some(0);
            }
            // An experiment's holder never polls, so keep the limit only if the program reaches it.
            let work_limit = plan.clients[id.index()].lease.renewal.work_limit;
            if let Some(limit) = work_limit.filter(|limit| usage.unpolled_for < *limit) {
                usage.work_slack = Some(limit.saturating_sub(usage.unpolled_for));
                client.lease.work_limit = Some(None);
            }
            let delay = |node| (plan.run_info.name(node).into(), one_way(plan, id, node));
            let delays: Vec<_> = plan.run_info.nodes().map(delay).collect();
            match contenders
                .iter_mut()
                .find(|other| other.client == client && other.delays == delays)
            {
                Some(Self { usage: known, .. }) => {
                    known.retry_every = known.retry_every.max(usage.retry_every);
                    known.gives_up |= usage.gives_up;
                    // One patient client is enough to replace a dead holder.
                    known.patience = known.patience.zip(usage.patience).map(|(a, b)| a.max(b));
                    known.unpolled_for = known.unpolled_for.max(usage.unpolled_for);
                    known.work_slack = known.work_slack.into_iter().chain(usage.work_slack).min();
                    known.polls |= usage.polls;
                    known.releases &= usage.releases;
                    known.busy_for = known.busy_for.max(usage.busy_for);
                }
                None => contenders.push(Self { client, delays, usage }),
            }
        }
        contenders
    }

    /// Returns a holder that retries less often, with its retry interval, if this holder would
    /// retry more often during an outage than a run can hold.
    pub(super) fn with_fewer_retries(&self, base: &Scenario) -> Option<(Self, Duration)> {
        const MAX_RETRIES: u64 = 1200;
        const FEWER_RETRIES: u64 = 300;
        let lease = lease_settings(base, &self.client.lease);
        let retry = lease.retry;
        let ttl = base.service.granted_ttl(lease.ttl).duration();
        let span =
            lease.renew_every.and(ttl.into_iter().chain(lease.deadline.renew_deadline).min())?;
        if span <= retry.renewal_timeout.unwrap_or(retry.retry_every).times(MAX_RETRIES) {
            return None;
        }
        let interval =
            Duration::from_seconds(span.divided_by(FEWER_RETRIES).micros().div_ceil(1_000_000));
        // Such a client already waits for its timeout, even if its connection is refused.
        let waits = retry.renewal_timeout.is_none() && retry.connect_attempts == 0;
        if waits && retry.request_timeout.is_none_or(|timeout| timeout >= interval) {
            return None;
        }
        let mut holder = self.clone();
        match retry.renewal_timeout {
            Some(_) => holder.client.lease.renewal_timeout = Some(Some(interval)),
            None => holder.client.lease.retry_every = Some(interval),
        }
        Some((holder, interval))
    }

    /// Returns whether the client, whose settings are `lease`, releases the lock at a shutdown.
    pub(super) fn releases(&self, lease: &LeaseSettings) -> bool {
        self.usage.releases || lease.ownership.auto_release == AutoRelease::OnStop
    }

    /// Returns the one-way delay to the most distant node.
    pub(super) fn one_way(&self) -> Duration {
        self.delays.iter().map(|(_, delay)| *delay).max().unwrap_or_default()
    }
}

impl Usage {
    /// Summarizes a client's program. Returns `None` if the program never acquires the lock.
    fn of(plan: &Plan, client: ProcessId) -> Option<Self> {
        let settings = &plan.clients[client.index()];
        let lease = &settings.lease;
        let round_trip = |to| one_way(plan, client, to).times(2);
        let to_resource = |resource| round_trip(plan.run_info.resource(resource));
        let mut usage = Self::default();
        let mut now = settings.starts_at;
        let mut held_since = None;
        let mut repeat_starts = [Instant::ZERO; MAX_REPEAT_DEPTH];
        let mut polled_at = now;
        for op in &settings.program {
            let step_start = now;
            match op.kind {
                OpKind::Acquire { retry_every, give_up_after } => {
                    usage.retry_every =
                        usage.retry_every.max(retry_every.unwrap_or(lease.retry.retry_every));
                    usage.gives_up |= give_up_after.is_some();
                    held_since = Some(now);
                }
                OpKind::TryAcquire { .. } => {
                    usage.retry_every = usage.retry_every.max(lease.retry.retry_every);
                    usage.gives_up = true;
                    usage.polls = true;
                    held_since = Some(now);
                }
                OpKind::Release => (usage.releases, held_since) = (true, None),
                OpKind::Work(duration) | OpKind::Wait(duration) => now += duration,
                OpKind::WaitUntil(at) => now = now.max(at),
                OpKind::Read { from, cached: false } => now += to_resource(from),
                OpKind::Write(ref write) => now += to_resource(write.to),
                OpKind::CheckService { .. } => now += round_trip(settings.node),
                OpKind::RepeatStart { slot } => repeat_starts[usize::from(slot)] = now,
                OpKind::AwaitIteration { slot, after } => {
                    now = now.max(repeat_starts[usize::from(slot)] + after);
                }
                OpKind::Exit => break,
                _ => {}
            }
            if op.kind.polls() || held_since.is_none() {
                polled_at = now;
            }
            usage.unpolled_for = usage.unpolled_for.max(now.since(polled_at));
            // A sleep needs the lock only if more work follows under the same grant.
            let is_sleep = matches!(
                op.kind,
                OpKind::Wait(_) | OpKind::WaitUntil(_) | OpKind::AwaitIteration { .. }
            );
            let busy_since = match (lease.renew_every, lease.renewal.renewed_by) {
                (None, _) => held_since.filter(|_| !is_sleep),
                (Some(_), RenewedBy::Worker) => held_since.and(Some(step_start)),
                (Some(_), RenewedBy::Thread) => None,
            };
            usage.busy_for = usage.busy_for.max(now.since(busy_since.unwrap_or(now)));
        }
        usage.patience = patience(plan, client);
        (usage.retry_every > Duration::ZERO).then_some(usage)
    }
}

/// Returns how long a client keeps trying if every attempt is denied, or `None` if it never stops.
fn patience(plan: &Plan, client: ProcessId) -> Option<Duration> {
    let settings = &plan.clients[client.index()];
    let retry = &settings.lease.retry;
    let round_trip = one_way(plan, client, settings.node).times(2);
    let mut now = settings.starts_at;
    let mut repeat_starts = [Instant::ZERO; MAX_REPEAT_DEPTH];
    let mut first = None;
    let mut patience = Duration::ZERO;
    for op in &settings.program {
        match op.kind {
            OpKind::Acquire { retry_every, give_up_after } => {
                let period =
                    retry_every.unwrap_or(retry.retry_every) + retry.retry_jitter + round_trip;
                let retries = retry.acquire_attempts.checked_sub(1);
                let limits = [
                    give_up_after.or(retry.acquire_timeout),
                    retries.map(|count| period.times(count.into())),
                ];
                return Some(now.since(first.unwrap_or(now)) + limits.into_iter().flatten().min()?);
            }
            OpKind::TryAcquire { on_failure } => {
                patience = now.since(*first.get_or_insert(now));
                if on_failure == Else::Exit {
                    break;
                }
                now += round_trip;
            }
            OpKind::Work(duration) | OpKind::Wait(duration) => now += duration,
            OpKind::WaitUntil(at) => now = now.max(at),
            OpKind::RepeatStart { slot } => repeat_starts[usize::from(slot)] = now,
            OpKind::AwaitIteration { slot, after } => {
                now = now.max(repeat_starts[usize::from(slot)] + after)
            }
            OpKind::Exit => break,
            _ => {}
        }
    }
    Some(patience)
}

fn one_way(plan: &Plan, from: ProcessId, to: ProcessId) -> Duration {
    plan.kernel.one_way[from.index() * plan.kernel.processes.len() + to.index()]
}
