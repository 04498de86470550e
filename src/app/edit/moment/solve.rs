//! Searches for a scenario in which a step or a takeover happens at a given time.
//!
//! Both times are results of the simulation, so every candidate is verified by running it. A
//! *takeover* is a grant of the lock that follows a grant to another client.

use crate::app::edit::moment::{Moment, Period};
use crate::app::edit::step::set_work_before;
use crate::app::edit::{EditError, PauseRef, WorkBefore, moved_step, not_found, work_before};
use leaseline::scenario::{Action, step_path};
use leaseline::sim::id::{ProcessId, StepId};
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::history::{Grant, LockBlocker};
use leaseline::{Run, Scenario};

/// The largest distance from the target that counts as a match, in microseconds.
const TOLERANCE_MICROS: u64 = 500;
/// The number of records after which a search gives up.
const MAX_RECORDS: usize = 1_000_000;
/// The number of intervals between the start times that are tried for a takeover. A prime keeps
/// the start times from sharing one phase of the retry interval.
const START_INTERVALS: u64 = 23;
/// The number of seeds that are tried for a takeover. The seed determines the jitter of retries.
const SEEDS: u64 = 8;

/// The state of a search for an event at `target`.
struct Search {
    target: Instant,
    /// The best candidate so far.
    nearest: Option<Candidate>,
    /// The number of records in all runs so far.
    records: usize,
}

/// A scenario that was tried.
struct Candidate {
    scenario: Scenario,
    /// The time of the event in this scenario's run.
    at: Instant,
}

/// Two consecutive grants to different clients.
pub(super) struct Handover<'a> {
    pub old: &'a Grant,
    pub new: &'a Grant,
}

impl Search {
    const fn new(target: Instant) -> Self {
        Self { target, nearest: None, records: 0 }
    }

    /// Runs a candidate and returns the time of `moment`. Returns `None` if the search is over, the
    /// candidate is invalid, or the event does not happen.
    fn attempt(&mut self, candidate: Scenario, moment: Moment) -> Option<Instant> {
        if self.is_over() {
            return None;
        }
        let Ok(run) = candidate.run() else { return None };
        self.records += run.trace.records.len();
        let at = moment.time(&candidate, &run)?;
        if distance(at, self.target) < self.best_distance() {
            self.nearest = Some(Candidate { scenario: candidate, at });
        }
        Some(at)
    }

    /// Tries `duration` for the work or wait before a step, and returns when the step then starts.
    fn attempt_work(
        &mut self,
        original: &Scenario,
        client: usize,
        step: StepId,
        duration: Duration,
    ) -> Option<Instant> {
        let mut candidate = original.clone();
        if let Some(until) = wait_until_before(&mut candidate, client, step) {
            *until = Instant::ZERO + duration;
            return self.attempt(candidate, Moment::Step(client, step));
        }

        // A program that has no room for another step is an invalid candidate.
        set_work_before(&mut candidate, client, step, duration).ok()?;
        // Inserting work renumbers the step.
        let step = moved_step(&original.clients[client], &candidate.clients[client], step);
        self.attempt(candidate, Moment::Step(client, step))
    }

    /// Returns how far the best candidate is from the target, in microseconds.
    fn best_distance(&self) -> u64 {
        self.nearest.as_ref().map_or(u64::MAX, |nearest| distance(nearest.at, self.target))
    }

    fn is_over(&self) -> bool {
        self.best_distance() == 0 || self.records > MAX_RECORDS
    }

    /// Returns the matching scenario. Without a match, the error says that `client` does not
    /// perform `action` at the target, and why. `run` is the run of the unchanged scenario.
    fn finish(
        self,
        run: &Run,
        client: usize,
        action: &str,
        reason: &str,
    ) -> Result<Scenario, EditError> {
        let nearest_time = match self.nearest {
            Some(nearest) if distance(nearest.at, self.target) <= TOLERANCE_MICROS => {
                return Ok(nearest.scenario);
            }
            nearest => nearest.map(|nearest| nearest.at),
        };
        if self.records > MAX_RECORDS {
            return Err(EditError("The run is too long to search for that time.".to_owned()));
        }

        let info = &run.plan.run_info;
        let client = ProcessId(client as u8);
        let name = info.name(client);
        let target = info.time.exact(self.target);
        // A client that is not running at the target needs no other reason.
        let downtime = describe_downtime(run, client, self.target);
        let reason = downtime.as_deref().unwrap_or(reason);
        let mut message = format!("{name} cannot {action} at {target}. {reason}");
        if let Some(at) = nearest_time {
            message += &format!(" The nearest time found is {}.", info.time.exact(at));
        }
        Err(EditError(message))
    }
}

/// Describes the pause or outage that a client is in at an instant, if any.
fn describe_downtime(run: &Run, client: ProcessId, at: Instant) -> Option<String> {
    let history = &run.report.history;
    let time = |at| run.plan.run_info.time.exact(at);
    let pauses = history.pauses_of(client).map(|pause| ("paused", pause.range));
    let outages = history.outages_of(client).map(|outage| ("down", outage.range));
    let (state, range) = pauses.chain(outages).find(|(_, range)| range.contains(at))?;
    Some(format!("It is {state} from {} to {}.", time(range.from), time(range.to)))
}

/// Returns the time between two instants, in microseconds.
const fn distance(one: Instant, other: Instant) -> u64 {
    one.micros().abs_diff(other.micros())
}

/// Makes a step start at `target` by resizing the work or wait before it.
pub(super) fn step(
    scenario: &mut Scenario,
    client: usize,
    step: StepId,
    target: Instant,
) -> Result<(), EditError> {
    let run = scenario.run()?;
    let work = scenario.clients.get(client).and_then(|client| work_before(client, step));
    let work = work.ok_or_else(|| not_found("step"))?;
    let current = Moment::Step(client, step).time(scenario, &run);
    if matches!(work, WorkBefore::Work(_)) {
        unpin_pauses_before(scenario, &run, client, step)?;
    }

    // Unless a pause or a loop interferes, the step moves by as much as the work grows.
    let mut search = Search::new(target);
    let first_guess = (target + work.duration()).since(current.unwrap_or(target));
    search.attempt_work(scenario, client, step, first_guess);

    // Otherwise, bisect. The upper bound leaves room for a wait on a fast clock.
    let mut low_micros = 0;
    let mut high_micros = 2 * target.micros() + 1;
    while low_micros < high_micros && !search.is_over() {
        let middle = low_micros.midpoint(high_micros);
        match search.attempt_work(scenario, client, step, Duration::from_micros(middle)) {
            Some(at) if at < target => low_micros = middle + 1,
            // The step starts too late, or not at all.
            _ => high_micros = middle,
        }
    }

    let reason = match &search.nearest {
        Some(nearest) if nearest.at > target => "Its earlier steps have not finished by then.",
        _ => "Its program stops before then, for example because it gives up the lease.",
    };
    *scenario = search.finish(&run, client, "start this step", reason)?;
    Ok(())
}

/// Gives a fixed start to each pause that starts during the work before `step`, or at its end. A
/// pause that is pinned to that work would otherwise move when the work is resized.
fn unpin_pauses_before(
    scenario: &mut Scenario,
    run: &Run,
    client: usize,
    step: StepId,
) -> Result<(), EditError> {
    let Some(work_end) = Moment::Step(client, step).time(scenario, run) else { return Ok(()) };
    let work = StepId(step.0.saturating_sub(1));
    let work_start = Moment::Step(client, work).time(scenario, run);

    for index in 0..scenario.pauses(client).len() {
        let pause = Period::Pause(PauseRef { process: client, index });
        if let Some(start) = pause.start(scenario, run)
            && work_start.is_none_or(|work_start| work_start < start)
            && start <= work_end
        {
            pause.set(scenario, start, None)?;
        }
    }
    Ok(())
}

/// Returns the instant of the top-level `wait_until` that directly precedes a step.
fn wait_until_before(scenario: &mut Scenario, client: usize, step: StepId) -> Option<&mut Instant> {
    let client = &mut scenario.clients[client];
    let [index] = step_path(client, step)?[..] else { return None };
    match &mut client.steps[index.checked_sub(1)?].action {
        Action::WaitUntil(until) => Some(until),
        _ => None,
    }
}

/// Returns the grants of a client's first takeover.
pub(super) fn handover(run: &Run, client: usize) -> Option<Handover<'_>> {
    let pairs = run.report.history.grants.windows(2);
    let mut handovers = pairs.map(|pair| Handover { old: &pair[0], new: &pair[1] });
    handovers.find(|Handover { old, new }| new.client.index() == client && old.client != new.client)
}

/// Makes a client take over at `target` by changing when it asks for the lock. Only its start time
/// and the seed change, never a setting.
pub(super) fn takeover(
    scenario: &mut Scenario,
    client: usize,
    target: Instant,
) -> Result<(), EditError> {
    let run = scenario.run()?;
    let current = Moment::ClientStart(client).time(scenario, &run);
    let current = current.ok_or_else(|| not_found("client"))?;

    // Try the current start time first, and then times spread from the first grant to the target.
    let first_grant = run.report.history.grants.first().map_or(Instant::ZERO, |grant| grant.at);
    let span = target.since(first_grant);
    let mut starts = vec![current];
    starts.extend(
        (0..=START_INTERVALS).map(|n| first_grant + span.times(n).divided_by(START_INTERVALS)),
    );

    // Likewise, try the current seed first. Flipping its low bits gives seeds that all differ.
    let other_seeds = (1..SEEDS).map(|n| Some(scenario.seed.unwrap_or(0) ^ n));

    let mut search = Search::new(target);
    for seed in [scenario.seed].into_iter().chain(other_seeds) {
        let mut attempt = |start| {
            let mut candidate = Scenario { seed, ..scenario.clone() };
            candidate.clients[client].starts = Some(start);
            search.attempt(candidate, Moment::Takeover(client))
        };
        for &start in &starts {
            let Some(takeover) = attempt(start) else { continue };
            // Shift all of the client's requests, so that the successful one falls on the target.
            let time_to_take_over = takeover.since(start);
            attempt(target - time_to_take_over);
        }
    }
    *scenario = search.finish(&run, client, "take over", &obstacle(&run, client, target))?;
    Ok(())
}

/// Explains what keeps a client from getting the lock at an instant.
fn obstacle(run: &Run, client: usize, at: Instant) -> String {
    let history = &run.report.history;
    let info = &run.plan.run_info;
    let time = |at| info.time.exact(at);
    let holder = history.holder_at(at).filter(|grant| grant.client.index() != client);
    match (history.blocker_at(at), holder) {
        (Some(LockBlocker::LockDelay { until }), _) => {
            format!("The lock-delay lasts until {}.", time(until))
        }
        (Some(LockBlocker::Held { until: None, .. }), Some(grant)) => {
            format!("{} holds the lock, which has no expiry time.", info.name(grant.client))
        }
        (Some(LockBlocker::Held { until: Some(until), .. }), Some(grant)) => {
            let renewal = grant.renewals.iter().rfind(|renewal| renewal.at <= at);
            let (verb, since) =
                renewal.map_or(("got", grant.at), |renewal| ("renewed", renewal.at));
            format!(
                "{} {verb} the lease at {}, and the TTL keeps it valid until {}.",
                info.name(grant.client),
                time(since),
                time(until)
            )
        }
        (Some(LockBlocker::Overdue { since, .. }), Some(_)) => {
            format!("The TTL runs out at {}, but the expiry is noticed later.", time(since))
        }
        _ => "None of the start times that were tried gets it the lock then.".to_owned(),
    }
}

/// Tells the user what was changed to move a client's takeover, or returns `None` if the client
/// starts when it did before. `run` is the run of `after`.
pub(crate) fn takeover_notice(
    before: &Scenario,
    after: &Scenario,
    run: &Run,
    client: usize,
) -> Option<String> {
    let Handover { old, new } = handover(run, client)?;
    let info = &run.plan.run_info;
    let start = after.clients[client].starts?;
    if before.clients[client].starts == Some(start) {
        return None;
    }

    let name = info.name(new.client);
    let time = |at| info.time.exact(at);
    let jitter = if before.seed == after.seed { "" } else { ", with another seed for its jitter" };
    let mut notice =
        format!("To take over at {}, {name} now starts at {}{jitter}.", time(new.at), time(start));
    if let Some(expiry) = old.expires_at.filter(|expiry| *expiry < start) {
        notice += &format!(
            " The old lease was over by {}. If {name} was already waiting, look for what delayed \
             it.",
            time(expiry)
        );
    }
    Some(notice)
}
