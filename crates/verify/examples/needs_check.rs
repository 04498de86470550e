//! Checks the search for settings on needs that are known to have an answer.
//!
//! Each need is taken from the figures of some known settings, rounded outward to whole seconds.
//! The search starts from the library's defaults, and knows nothing about those settings.
//!
//! Usage: `./dev needs-check`.

use std::process::ExitCode;

use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{Detail, assess};
use leaseline_design::availability::{self, Availability, AvailabilityMetric, Tuning, tune};
use leaseline_design::questionnaire::Work;
use leaseline_engine::scenario::{AvailabilityLimits, Scenario};
use leaseline_engine::sim::time::Duration;
use leaseline_verify::fixtures::answers;

/// Settings that an operator might have, each after the name of its library or lock service.
const KNOWN: [&str; 33] = [
    "client-go LeaseDuration=137s RenewDeadline=107s RetryPeriod=26s",
    "client-go LeaseDuration=60s RenewDeadline=50s RetryPeriod=1s",
    "client-go LeaseDuration=8s RenewDeadline=6s RetryPeriod=1s",
    "controller-runtime LeaseDuration=25s RenewDeadline=22s RetryPeriod=500ms",
    "controller-runtime LeaseDuration=200s RenewDeadline=190s RetryPeriod=5s",
    "etcd-concurrency WithTTL=44",
    "etcd-concurrency WithTTL=11",
    "etcd-concurrency WithTTL=200",
    "patroni ttl=47 loop_wait=3 retry_timeout=22",
    "patroni ttl=130 loop_wait=10 retry_timeout=60",
    "curator sessionTimeoutMs=17000 connectionStateErrorPolicy=session",
    "curator sessionTimeoutMs=400000 maxSessionTimeout=400000 connectionStateErrorPolicy=session",
    "curator-mutex sessionTimeoutMs=23000",
    "consul-session SessionTTL=11s LockDelay=1s",
    "consul-session SessionTTL=70s LockDelay=5s",
    "redis-py timeout=13",
    "redis-py timeout=43 reacquire=2s",
    "redisson lockWatchdogTimeout=11s",
    "redisson lockWatchdogTimeout=95s",
    "redsync WithExpiry=22s Extend=3s",
    "node-redlock duration=60s automaticExtensionThreshold=50s",
    "bullmq lockDuration=300000",
    "bullmq lockDuration=47000 lockRenewTime=5000 stalledInterval=2000",
    "shedlock lockAtMostFor=47s",
    "kafka-consumer session.timeout.ms=13000 heartbeat.interval.ms=1000",
    "kafka-consumer session.timeout.ms=110000 heartbeat.interval.ms=2000",
    "kafka-controller zookeeper.session.timeout.ms=33000",
    "dynamodb-lock-client leaseDuration=37s heartbeatPeriod=2s",
    "azure-storage-blob lease_duration=33 renew=5s",
    "sqs VisibilityTimeout=310 ChangeMessageVisibility=10s",
    "sqs VisibilityTimeout=17",
    "redis ttl=41s renew_every=4s",
    "etcd ttl=23s",
];

/// The figures to need together.
const COMBINATIONS: [&[AvailabilityMetric]; 7] = {
    use AvailabilityMetric::{CleanFailover, Failover, OutageTolerance, PauseTolerance};
    [
        &[Failover],
        &[OutageTolerance],
        &[PauseTolerance],
        &[Failover, OutageTolerance],
        &[Failover, PauseTolerance],
        &[CleanFailover, PauseTolerance],
        &[Failover, OutageTolerance, PauseTolerance],
    ]
};

fn design(lock: &str) -> Scenario {
    answers(lock, Work::Failover, "4s").design().expect("valid settings")
}

/// Returns needs that `figures` meet. `slack_percent` relaxes each of them.
fn needs(
    figures: &Availability,
    metrics: &[AvailabilityMetric],
    slack_percent: u64,
) -> AvailabilityLimits {
    const SECOND: u64 = 1_000_000;
    let mut needs = AvailabilityLimits::default();
    for &metric in metrics {
        let Some(time) = figures.value(metric).duration() else { continue };
        let slack = time.micros() * slack_percent / 100;
        let seconds = match metric {
            AvailabilityMetric::Failover | AvailabilityMetric::CleanFailover => {
                (time.micros() + slack).div_ceil(SECOND)
            }
            _ => (time.micros() - slack) / SECOND,
        };
        metric.set_need(&mut needs, (seconds > 0).then(|| Duration::from_seconds(seconds)));
    }
    needs
}

/// Searches for settings. After a conflict, asks for the slower report, which can add a fix to them.
fn answer(design: &Scenario, needs: &AvailabilityLimits, figures: &Availability) -> Tuning {
    let tuning = tune(design, needs, figures).expect("a valid design");
    if !matches!(tuning, Tuning::Conflict { .. }) {
        return tuning;
    }
    let mut design = design.clone();
    design.needs = *needs;
    let report = assess(&design, Options::default(), Detail::Brief).expect("a valid design");
    report.tuning.unwrap_or(tuning)
}

fn main() -> ExitCode {
    let mut need_count = 0;
    let mut refusal_count = 0;
    for known in KNOWN {
        let known_figures = availability::measure(&design(known)).expect("a valid design");
        let start = design(known.split(' ').next().expect("a name"));
        let figures = availability::measure(&start).expect("a valid design");
        for metrics in COMBINATIONS {
            // Relaxing a need must not turn its answer into a conflict.
            for slack_percent in [0, 3, 10, 30] {
                let needs = needs(&known_figures, metrics, slack_percent);
                need_count += usize::from(!needs.is_empty());
                match answer(&start, &needs, &figures) {
                    Tuning::Met => {}
                    Tuning::Found(proposal) => {
                        let measured =
                            availability::measure(&proposal.scenario).expect("valid settings");
                        assert_eq!(measured.shortfalls(&needs), [""; 0], "{}", proposal.title);
                    }
                    Tuning::Conflict { sentence, .. } => {
                        println!("{known}: {sentence}");
                        refusal_count += 1;
                    }
                }
            }
        }
    }
    println!("{refusal_count} of {need_count} needs were refused");
    if refusal_count == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
