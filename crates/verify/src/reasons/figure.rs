//! Checks the reason for each availability figure against a run of its schedule.
//!
//! A check returns `None` if its evidence is missing, which counts as false.

use leaseline_design::availability::reason::{Disruption, FigureReason, Lifetime, RenewalGap};
use leaseline_design::availability::{Figure, FigureValue};
use leaseline_engine::scenario::{Clock, Fault, print};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{
    BeliefEnd, GrantEnd, LossSignal, Note, OnLoss, ReplicaRole, RequestKind,
};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::{Run, Scenario};

use super::records::{Entry, life_of, notes, sent_name};

const HOLDER: ProcessId = ProcessId(0);
const SUCCESSOR: ProcessId = ProcessId(1);

/// Checks the reason of each figure.
///
/// # Errors
///
/// Returns the first reason that its schedule does not support, with that schedule.
pub fn check_figures(figures: &[Figure]) -> Result<(), String> {
    for figure in figures {
        let Some(reason) = figure.explanation.reason else { continue };
        let schedule = figure.schedule.as_ref().ok_or("a reason needs a schedule")?;
        let run = &schedule.run().map_err(|errors| errors.to_string())?;
        if (Experiment { figure, schedule, run }).shows(reason) != Some(true) {
            return Err(format!("{reason:?} is false in {}", print(schedule)));
        }
    }
    Ok(())
}

/// Returns the first sign that the holder has lost its lease.
fn first_loss(run: &Run) -> Option<Entry> {
    let heeds_loss = run.plan.clients[0].lease.loss.on_loss != OnLoss::Ignore;
    let own = notes(run).find_map(|entry| entry.grant_to(Some(HOLDER)))?;
    notes(run).find(|entry| match entry.note {
        Note::GrantEnded { grant, by } => {
            grant >= own && !matches!(by, GrantEnd::Release | GrantEnd::Reacquired)
        }
        Note::LossDetected { .. } => entry.process == HOLDER && heeds_loss,
        Note::AutoReleaseStarted { .. } => entry.process == HOLDER,
        _ => false,
    })
}

#[derive(Clone, Copy)]
struct Experiment<'a> {
    figure: &'a Figure,
    schedule: &'a Scenario,
    run: &'a Run,
}

impl Experiment<'_> {
    /// Returns the life of the holder's first grant that no renewal replaces with another.
    fn life(self) -> Vec<Entry> {
        let is_replacement =
            |entry: &Entry| matches!(entry.note, Note::GrantEnded { by: GrantEnd::Reacquired, .. });
        notes(self.run)
            .filter_map(|entry| entry.grant_to(Some(HOLDER)))
            .map(|grant| Vec::from_iter(life_of(self.run, grant)))
            .find(|life| !life.iter().any(is_replacement))
            .unwrap_or_default()
    }

    fn ended_by(self) -> Option<GrantEnd> {
        let Note::GrantEnded { by, .. } = self.life().into_iter().find(Entry::ends_grant)?.note
        else {
            return None;
        };
        Some(by)
    }

    fn last_extension(self, before: Instant) -> Option<Instant> {
        Some(self.life().into_iter().rfind(|it| !it.ends_grant() && it.at < before)?.at)
    }

    fn unrenewed_at_loss(self) -> Option<Duration> {
        let at = first_loss(self.run)?.at;
        Some(at.since(self.last_extension(at)?))
    }

    fn time_of(self, process: ProcessId, is_wanted: fn(Note) -> bool) -> Option<Instant> {
        notes(self.run).find(|it| it.process == process && is_wanted(it.note)).map(|it| it.at)
    }

    fn renews(self, client: ProcessId) -> bool {
        let mut names = self.run.trace.records.iter().filter_map(sent_name);
        names.any(|name| name.client == client && name.kind == RequestKind::Renew)
    }

    /// Returns the time that a dozen messages take, within which two times count as equal.
    fn slack(self) -> Duration {
        let network = &self.schedule.network;
        let usual = network.one_way.unwrap_or(Duration::from_millis(1));
        let slowest = network.links.iter().map(|link| link.one_way).fold(usual, Duration::max);
        slowest.times(12) + Duration::from_millis(5)
    }

    /// Returns whether `lifetime` names the TTL that the lock service granted to some client.
    fn has_lifetime(self, lifetime: Lifetime) -> bool {
        let (Lifetime::Ttl(ttl) | Lifetime::GrantedTtl(ttl) | Lifetime::DoubledTtl(ttl)) = lifetime
        else {
            return self.run.plan.coordinator.lock().and_then(|it| it.idle_timeout())
                == Some(lifetime.length());
        };
        let mut requested = self.run.plan.clients.iter().filter_map(|it| it.lease.ttl.duration());
        requested.any(|it| it == ttl) || self.life().iter().any(|it| it.expiry == Some(it.at + ttl))
    }

    fn has_gap(self, gap: RenewalGap) -> bool {
        let interval = self.run.plan.clients[0].lease.renew_every;
        match gap {
            RenewalGap::Job(length) => {
                let job = self.schedule.clients[0].job();
                interval.is_none() && job <= length + self.slack() && length <= job + self.slack()
            }
            RenewalGap::Step(length) => interval.is_some_and(|interval| interval < length),
            RenewalGap::Interval(length) => interval == Some(length),
        }
    }

    #[expect(clippy::too_many_lines, reason = "one exhaustive match makes a new kind need a check")]
    fn shows(self, reason: FigureReason) -> Option<bool> {
        let Self { figure, schedule, run } = self;
        let slack = self.slack();
        let time = figure.value.duration();
        let released = self.time_of(HOLDER, |note| {
            matches!(note, Note::BeliefEnded { reason: BeliefEnd::Released, .. })
        });
        let takeover = self.time_of(SUCCESSOR, |note| matches!(note, Note::BeliefStarted { .. }));
        let crashed =
            run.trace.records.iter().find(|it| it.kind == RecordKind::Crashed).map(|it| it.at);
        let has_new_leader =
            notes(run).any(|it| it.at > Instant::ZERO && it.role() == Some(ReplicaRole::Leader));
        let election_timeout = run.plan.coordinator.raft().map(|group| group.election_timeout);

        Some(match reason {
            FigureReason::Expiry { lifetime, lock_delay, rest, lag } => {
                let end = self.life().into_iter().find(Entry::ends_grant)?.at;
                let due = self.last_extension(end)? + lifetime.length();
                let total = lifetime.length() + lock_delay + rest;
                self.has_lifetime(lifetime)
                    && due <= end + slack
                    && end + lock_delay <= takeover?
                    && takeover? <= crashed? + total
                    && Figure { value: FigureValue::Time(total), ..figure.clone() }.text()
                        == figure.text()
                    && (!lag.server || end > due)
                    && (lag.server
                        || lag.successor
                        || takeover? <= due + lock_delay + slack.times(2))
            }
            FigureReason::NoRelease => released.is_none(),
            FigureReason::Release { is_prompt } => {
                self.ended_by()? == GrantEnd::Release
                    && (!is_prompt || takeover? <= released? + slack)
            }
            FigureReason::MinHold(length) => {
                released.is_some() && self.life().first()?.at + length <= takeover? + slack
            }
            FigureReason::Preemption => {
                takeover?
                    <= self.time_of(SUCCESSOR, |it| matches!(it, Note::StepStarted { .. }))? + slack
            }
            FigureReason::Disconnect { dead_machine } => {
                self.ended_by()? == GrantEnd::Disconnected
                    && self.holds_a_dead_machines_lock_for(dead_machine, crashed?)?
            }
            FigureReason::NoExpiry => {
                self.life().iter().all(|it| it.expiry.is_none())
                    && self.ended_by() != Some(GrantEnd::Expiry)
            }
            FigureReason::UnawareWaiter => {
                takeover.is_none() && !self.renews(SUCCESSOR) && self.ended_by().is_some()
            }
            FigureReason::ImpatientWaiter(lifetime) => {
                self.has_lifetime(lifetime)
                    && takeover.is_none()
                    && self.time_of(SUCCESSOR, |it| matches!(it, Note::Exited { .. })).is_some()
            }
            FigureReason::EndlessRenewal => {
                let extends =
                    |it: &Entry| matches!(it.note, Note::Renewed { .. } | Note::Granted { .. });
                takeover.is_none() && notes(run).rfind(extends)?.expiry? >= run.plan.until()
            }
            FigureReason::Budget { gap, lifetime, margin } => {
                let used = time? + gap.length() + margin;
                let is_pause = figure.explanation.disruption == Disruption::Pause;
                self.has_lifetime(lifetime)
                    && self.has_gap(gap)
                    && first_loss(run).is_some()
                    && used <= lifetime.length() + slack
                    && (!is_pause || (used + slack).times(10) >= lifetime.length().times(9))
            }
            FigureReason::Overrun { gap, lifetime } => {
                self.has_lifetime(lifetime)
                    && self.has_gap(gap)
                    && first_loss(run).is_some()
                    && gap.length() + slack >= lifetime.length()
            }
            FigureReason::Unrenewed(lifetime) => {
                self.has_lifetime(lifetime)
                    && self.unrenewed_at_loss()? + slack >= lifetime.length()
            }
            FigureReason::ClockSkew(lifetime) => {
                let mut corrected = schedule.clone();
                corrected.clocks_mut().for_each(|clock| *clock = Clock::default());
                let lost_at = first_loss(run)?.at;
                self.unrenewed_at_loss()? < lifetime.length()
                    && first_loss(&corrected.run().ok()?).is_none_or(|loss| loss.at > lost_at)
            }
            FigureReason::Timeout { timeout, length } => {
                let lost_at = first_loss(run)?.at;
                [length.times(2), length + length.divided_by(50)].into_iter().any(|longer| {
                    let mut file = print(schedule);
                    file["clients"][0]["lease"][timeout.keyword()] = longer.to_string().into();
                    let rerun = leaseline_engine::Document::from_value(file)
                        .and_then(|it| it.scenario.run());
                    rerun.is_ok_and(|rerun| first_loss(&rerun).is_none_or(|loss| loss.at > lost_at))
                })
            }
            FigureReason::OwnDeadline => matches!(
                first_loss(run)?.note,
                Note::LossDetected { signal: LossSignal::Deadline, .. }
                    | Note::AutoReleaseStarted { .. }
            ),
            FigureReason::UnconfirmedRenewal => {
                let lost_at = first_loss(run)?.at;
                let own = || notes(run).filter(|it| it.at <= lost_at && it.process == HOLDER);
                let confirmation =
                    own().rfind(|it| matches!(it.note, Note::RenewalConfirmed { .. }));
                let confirmed_at = confirmation.map(|it| it.at);
                // A retransmitted renewal can take effect after it has timed out.
                Some(self.last_extension(lost_at)?) > confirmed_at
                    && own().any(|it| {
                        Some(it.at) > confirmed_at && matches!(it.note, Note::RequestFailed { .. })
                    })
            }
            FigureReason::Dropped => {
                matches!(self.ended_by()?, GrantEnd::Disconnected | GrantEnd::StateLost)
            }
            FigureReason::Silence => matches!(
                first_loss(run)?.note,
                Note::LossDetected { signal: LossSignal::Silence, .. }
            ),
            FigureReason::ConnectionLost => matches!(
                first_loss(run)?.note,
                Note::LossDetected {
                    signal: LossSignal::WatchFailed | LossSignal::Disconnected,
                    ..
                }
            ),
            FigureReason::WorkLimit { limit, job } => {
                self.time_of(HOLDER, |it| matches!(it, Note::WorkLimitExceeded { .. })).is_some()
                    && job.zip(time).is_none_or(|(job, pause)| job + pause <= limit)
            }
            FigureReason::NeverRenews(lifetime) => {
                self.has_lifetime(lifetime)
                    && !self.renews(HOLDER)
                    && figure.value == FigureValue::Unlimited
            }
            FigureReason::Election => has_new_leader && time? <= election_timeout?.times(2) + slack,
            FigureReason::Transfer => {
                has_new_leader && !schedule.group.as_ref()?.transfers.is_empty()
            }
            FigureReason::MissedHeartbeats => {
                let leader = notes(run).find(|it| it.role() == Some(ReplicaRole::Leader))?;
                let steps_down = notes(run).any(|it| {
                    it.process == leader.process
                        && it.at > leader.at
                        && it.role() == Some(ReplicaRole::Follower)
                });
                steps_down && time? <= election_timeout? + slack
            }
        })
    }

    /// Replaces the holder's crash with silence, and compares how long the lock then stays held.
    fn holds_a_dead_machines_lock_for(
        self,
        claimed: Option<Duration>,
        at: Instant,
    ) -> Option<bool> {
        let mut dead = self.schedule.clone();
        dead.clients.truncate(1);
        dead.network.links.clear();
        let cut = leaseline_engine::scenario::Cut::All(dead.clients[0].name.clone());
        dead.faults.insert(0, Fault::Partition { cut, at, duration: None, label: None });
        dead.until = Some(at + claimed.unwrap_or(Duration::from_seconds(86_400)).times(2));
        let end = notes(&dead.run().ok()?).find(Entry::ends_grant).map(|entry| entry.at);
        Some(match claimed {
            Some(length) => end? <= at + length + self.slack(),
            None => end.is_none(),
        })
    }
}
