//! The availability of a Raft group, whose leader plays the part of the holder.
//!
//! A follower starts an election after a timeout that it draws between one and two election
//! timeouts. An experiment fixes these draws, so that one chosen follower, the *candidate*, goes
//! first.

use leaseline_engine::model::raft::GroupSettings;
use leaseline_engine::scenario::{
    Client, Cut, Fault, FollowerStart, Group, GroupStart, Network, Pause, PauseStart, ProcessName,
    SERVICE, Scenario, Transfer,
};
use leaseline_engine::sim::time::{Duration, Instant};

use crate::availability::reason::{Disruption, Explanation, FigureReason};
use crate::availability::search::{
    GRAIN, Result, Runner, Threshold, Unknown, around, peak, upper_bound,
};
use crate::availability::watch::Watch;
use crate::availability::{
    AvailabilityMetric, Figure, FigureValue, MICROS_PER_SECOND, clear_faults, scaled,
};

/// The term of a leader that wins the first election of an experiment.
const SECOND_TERM: u32 = 2;
/// The candidate for experiments in which the choice does not matter.
const FIRST_FOLLOWER: usize = 0;
/// The length of an experiment, in election timeouts.
const EXPERIMENT_TIMEOUTS: u64 = 12;
/// The longest outage or pause to try, in election timeouts.
const MAX_FAULT_TIMEOUTS: u64 = 4;

/// The replicas of a group and the links between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RaftDesign {
    group: Group,
    network: Network,
    pub(super) election_timeout: Duration,
    heartbeat: Duration,
}

/// The experiments in which one particular replica is the first leader.
struct Leadership<'a> {
    design: &'a RaftDesign,
    /// The leader's index among the replicas.
    leader: usize,
}

/// An experiment in which a new leader takes over.
#[derive(Default)]
struct Takeover {
    schedule: Scenario,
    /// The time from which the new leader can work.
    at: Instant,
}

impl RaftDesign {
    pub(super) fn new(group: &Group, network: &Network, settings: &GroupSettings) -> Self {
        let mut group = Group {
            start: GroupStart::default(),
            transfers: Vec::new(),
            value: None,
            writes_to: None,
            ..group.clone()
        };
        clear_faults(&mut group.replicas);

        let is_replica = |name: &ProcessName| {
            *name == SERVICE || group.replicas.iter().any(|replica| replica.name == *name)
        };
        let mut network = network.clone();
        network.links.retain(|link| link.between.iter().all(is_replica));

        Self {
            group,
            network,
            election_timeout: settings.election_timeout,
            heartbeat: settings.heartbeat,
        }
    }

    /// Returns whether no timeout lasts longer than its setting says.
    fn has_no_slow_clock(&self) -> bool {
        self.group.replicas.iter().all(|replica| replica.clock.rate_ppm.unwrap_or(0) >= 0)
    }

    /// Measures `metric` with each replica as the leader, skipping interchangeable replicas.
    pub(super) fn measure(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Vec<Figure>> {
        let replicas = &self.group.replicas;
        // Replicas differ only in their clocks and their links.
        let is_distinct = |leader: &usize| {
            !self.network.links.is_empty()
                || replicas[..*leader].iter().all(|other| other.clock != replicas[*leader].clock)
        };
        let measure = |leader| {
            let leadership = Leadership { design: self, leader };
            match metric {
                AvailabilityMetric::Failover | AvailabilityMetric::StuckLock => {
                    leadership.crash(metric, runner)
                }
                AvailabilityMetric::CleanFailover => leadership.transfer(runner),
                AvailabilityMetric::OutageTolerance | AvailabilityMetric::PauseTolerance => {
                    leadership.tolerance(metric, runner)
                }
            }
        };
        (0..replicas.len()).filter(is_distinct).map(measure).collect()
    }
}

impl Leadership<'_> {
    fn name(&self) -> ProcessName {
        self.design.group.replicas[self.leader].name.clone()
    }

    fn followers(&self) -> impl Iterator<Item = &ProcessName> {
        let replicas = self.design.group.replicas.iter().enumerate();
        replicas.filter(|(index, _)| *index != self.leader).map(|(_, replica)| &replica.name)
    }

    /// Returns the positions in [`Self::followers`] that are worth trying as the candidate. If all
    /// replicas are alike, one is enough.
    fn candidates(&self) -> std::ops::Range<usize> {
        let replicas = &self.design.group.replicas;
        let is_symmetric = self.design.network.links.is_empty()
            && replicas.iter().all(|replica| replica.clock == replicas[0].clock);
        let followers = replicas.len() - 1;
        if is_symmetric { 0..1 } else { 0..followers }
    }

    /// Returns an experiment in which the follower `candidate` draws the shortest election timeout.
    fn early_election(&self, candidate: usize) -> Scenario {
        self.experiment(candidate, self.design.election_timeout)
    }

    /// Returns an experiment in which the follower `candidate` draws the election timeout
    /// `timeout`, and the other followers draw the longest.
    fn experiment(&self, candidate: usize, timeout: Duration) -> Scenario {
        let &RaftDesign { ref group, ref network, election_timeout, heartbeat } = self.design;
        let longest_timeout = election_timeout.times(2);
        let followers = self.followers().enumerate().map(|(index, name)| FollowerStart {
            name: name.clone(),
            since_heartbeat: None,
            first_timeout: Some(if index == candidate { timeout } else { longest_timeout }),
        });
        let followers = followers.collect();
        let group = Group {
            election_timeout: Some(election_timeout),
            heartbeat: Some(heartbeat),
            start: GroupStart { leader: Some(self.name()), term: None, followers },
            ..group.clone()
        };
        Scenario {
            until: Some(Instant::ZERO + election_timeout.times(EXPERIMENT_TIMEOUTS)),
            group: Some(group),
            network: network.clone(),
            clients: vec![Client { name: "client".into(), ..Client::default() }],
            ..Scenario::default()
        }
    }

    /// Runs the group without faults, beyond the leader's first quorum check and heartbeat `round`.
    fn baseline(&self, round: usize, runner: &mut Runner) -> Result<Watch> {
        let end = Instant::ZERO + self.design.election_timeout + self.design.heartbeat;
        // A leader with a slow clock takes longer to get to that round.
        let is_past_round = |watch: &Watch| !watch.round_times(round + 1).is_empty();
        runner.run(&self.early_election(FIRST_FOLLOWER), &|watch| {
            watch.loss.is_some() || (watch.is_settled(end) && is_past_round(watch))
        })
    }

    /// Ends an experiment shortly after `at`, for display.
    fn ending(&self, scenario: Scenario, at: Instant) -> Scenario {
        Scenario { until: Some(at + self.design.election_timeout.divided_by(2)), ..scenario }
    }

    /// Returns the time just after the leader's third heartbeat. The followers' timeouts have just
    /// restarted then, so a crash takes longest to notice.
    fn after_heartbeat(&self) -> Instant {
        let rate_ppm = self.design.group.replicas[self.leader].clock.rate_ppm.unwrap_or(0);
        let second = Duration::from_seconds(1);
        let local_second =
            Duration::from_micros(MICROS_PER_SECOND.saturating_add_signed(rate_ppm.into()));
        // The leader times the two intervals on its own clock, which may drift.
        let two_intervals = scaled(self.design.heartbeat.times(2), local_second, second);
        Instant::ZERO + two_intervals + GRAIN
    }

    /// Returns the latest takeover in any of `experiments`.
    fn slowest(&self, experiments: Vec<Scenario>, runner: &mut Runner) -> Result<Takeover> {
        let no_leader = Unknown("No new leader emerged within ten election timeouts.");
        let mut slowest = Takeover::default();
        for scenario in experiments {
            let at = runner.takeover(&scenario)?.ok_or(no_leader)?;
            if at > slowest.at {
                slowest = Takeover { schedule: self.ending(scenario, at), at };
            }
        }
        Ok(slowest)
    }

    /// Measures the failover time after the leader's crash, or shows that the group recovers.
    fn crash(&self, metric: AvailabilityMetric, runner: &mut Runner) -> Result<Figure> {
        let at = self.after_heartbeat();
        let timeout = self.design.election_timeout;
        // Only the failover time depends on the candidate's worst timeout.
        let range = if metric == AvailabilityMetric::Failover { timeout } else { Duration::ZERO };
        let mut experiments = Vec::new();
        for candidate in self.candidates() {
            let crashed = |extra| Scenario {
                faults: vec![Fault::Crash {
                    process: self.name(),
                    restart_after: None,
                    at,
                    label: None,
                }],
                ..self.experiment(candidate, timeout + extra)
            };
            // Find the longest timeout with which the candidate still wins the first election.
            // Votes can split any number of times, so only that election has a bound.
            let extra = peak(range, GRAIN, &mut |extra| {
                let watch = runner.run(&crashed(extra), &|watch| watch.takeover_at.is_some())?;
                let takeover_at = watch.takeover_at.filter(|_| watch.term == SECOND_TERM);
                Ok(takeover_at.map_or(0, Instant::micros))
            })?;
            experiments.push(crashed(extra));
        }
        let takeover = self.slowest(experiments, runner)?;

        if metric == AvailabilityMetric::StuckLock {
            return Ok(Figure::new(metric, FigureValue::No, None, takeover.schedule));
        }
        let time = upper_bound(takeover.at.since(at));
        let reason = self.design.has_no_slow_clock().then_some(FigureReason::Election);
        Ok(Figure::new(metric, FigureValue::Time(time), reason, takeover.schedule))
    }

    /// Measures the failover time of a clean shutdown, which is a leadership transfer.
    fn transfer(&self, runner: &mut Runner) -> Result<Figure> {
        let metric = AvailabilityMetric::CleanFailover;
        let at = self.after_heartbeat();
        let transfer_to = |to: &ProcessName| {
            let mut scenario = self.early_election(FIRST_FOLLOWER);
            if let Some(group) = &mut scenario.group {
                group.transfers.push(Transfer { at, from: self.name(), to: to.clone() });
            }
            scenario
        };
        let takeover = self.slowest(self.followers().map(transfer_to).collect(), runner)?;

        let time = upper_bound(takeover.at.since(at));
        Ok(Figure::new(metric, FigureValue::Time(time), FigureReason::Transfer, takeover.schedule))
    }

    /// Returns an experiment in which the leader is cut off or paused, depending on `metric`.
    fn disrupted(
        &self,
        metric: AvailabilityMetric,
        candidate: usize,
        at: Instant,
        duration: Duration,
    ) -> Scenario {
        let mut scenario = self.early_election(candidate);
        if metric == AvailabilityMetric::OutageTolerance {
            scenario.faults.push(Fault::Partition {
                cut: Cut::All(self.name()),
                at,
                duration: Some(duration),
                label: None,
            });
        } else if let Some(group) = &mut scenario.group {
            let pause = Pause { start: PauseStart::At(at), duration, ..Pause::default() };
            group.replicas[self.leader].pauses.push(pause);
        }
        scenario
    }

    /// Finds the longest outage or pause that the leader survives.
    fn tolerance(&self, metric: AvailabilityMetric, runner: &mut Runner) -> Result<Figure> {
        let &RaftDesign { election_timeout, heartbeat, .. } = self.design;
        // Followers treat all heartbeats alike, but the leader checks for a quorum once per
        // election timeout. It is closest to failing that check if it misses the first responses
        // after the previous check, so the faults start around that heartbeat.
        let round = election_timeout.micros().div_ceil(heartbeat.micros()) as usize;
        let baseline = self.baseline(round, runner)?;
        if let Some(loss) = baseline.loss {
            let schedule = self.ending(self.early_election(FIRST_FOLLOWER), loss.at);
            return Ok(Figure::new(metric, FigureValue::Never, None, schedule));
        }

        let mut threshold = Threshold::new(election_timeout.times(MAX_FAULT_TIMEOUTS));
        let mut worst = None;
        for candidate in self.candidates() {
            for at in around(baseline.round_times(round)) {
                threshold.lower(&mut |duration| {
                    let scenario = self.disrupted(metric, candidate, at, duration);
                    let watch = runner.run(&scenario, &|watch| watch.is_settled(at + duration))?;
                    if let Some(loss) = watch.loss {
                        worst = Some(self.ending(scenario, loss.at + election_timeout));
                    }
                    Ok(watch.loss.is_some())
                })?;
            }
        }
        let schedule =
            worst.ok_or(Unknown("No new leader emerged within four election timeouts."))?;

        let disruption = if metric == AvailabilityMetric::OutageTolerance {
            Disruption::Partition
        } else {
            Disruption::Pause
        };
        let time = threshold.tolerance();
        let reason = (time <= election_timeout).then_some(FigureReason::MissedHeartbeats);
        let explanation = Explanation { disruption, ..reason.into() };
        Ok(Figure::new(metric, FigureValue::Time(time), explanation, schedule))
    }
}
