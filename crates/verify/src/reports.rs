//! Checks what a design's report promises, by running ordinary scenarios instead of the search.

use fastrand::Rng;
use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{Detail, assess};
use leaseline_design::questionnaire::{Habits, Questionnaire, TargetCheck, Work};
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{Library, Pause, PauseStart, Preset, Service};
use leaseline_engine::sim::protocol::{Note, Outcome, Ttl};
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::{Scenario, Verdict};

/// Returns a valid design that somebody could enter in *Check my design*.
pub fn random_design(seed: u64) -> Scenario {
    let mut rng = Rng::with_seed(seed);
    loop {
        let mut habits = Habits::default();
        let mut service = Service::default();
        if rng.u8(..4) == 0 {
            let ttl = Duration::from_seconds(rng.u64(3..=60));
            service.system = *rng.choice(System::ALL).expect("a system");
            service.ttl = Some(Ttl::After(ttl));
            habits.lease.renew_every =
                rng.bool().then(|| Some(ttl.divided_by(10).times(rng.u64(2..10))));
        } else {
            let library = random_library(&mut rng);
            service.system = library.preset.system;
            service.preset = Some(library);
        }
        let work = rng
            .choice([Work::Update, Work::Update, Work::Overwrite, Work::Effect])
            .expect("some work");
        let guard = rng
            .choice(TargetCheck::choices(&service, work))
            .filter(|_| rng.u8(..3) == 0)
            .unwrap_or(TargetCheck::None);
        let duration = Duration::from_millis(
            rng.choice([200, 1500, 4000, 12_000, 45_000, 120_000]).expect("a length"),
        );
        let answers = Questionnaire { service, work, duration, every: None, guard, habits };
        if let Ok(design) = answers.design() {
            return design;
        }
    }
}

fn random_library(rng: &mut Rng) -> Library {
    let mut library = Library::new(rng.choice(Preset::all()).expect("a preset"));
    for setting in &library.preset.settings {
        let text = match setting.default_value() {
            _ if rng.u8(..3) > 0 => continue,
            SettingValue::Duration(usual) => usual.times(rng.u64(1..=8)).divided_by(4).to_string(),
            SettingValue::Never => format!("{}s", rng.u64(2..=40)),
            _ => rng.choice(&setting.choices).unwrap_or(&setting.default).clone(),
        };
        library.set(&setting.name, &text).expect("a well-formed value");
    }
    library
}

/// Checks the harmful pause and the fixes in the report on a design with two clients and no faults.
///
/// # Errors
///
/// Describes the first promise that does not hold.
pub fn check_report(design: &Scenario) -> Result<(), String> {
    let report = assess(design, Options::default().with_moves(1), Detail::Brief)
        .map_err(|errors| errors.to_string())?;
    let refuted = |claim: &str, scenario: &Scenario| {
        format!("{claim} is false in {}", leaseline_engine::scenario::print(scenario))
    };
    let shorter =
        report.conclusion.harmful_pause.and_then(|pause| shorter_harmful_pause(design, pause));
    if let Some(scenario) = &shorter {
        return Err(refuted(&report.conclusion.sentence, scenario));
    }
    if let (Some(timing), Some(scenario)) =
        (&report.conclusion.timing, &report.conclusion.timed_run)
        && !can_be_reproduced(timing, design, scenario)
    {
        return Err(refuted("“How it breaks”", scenario));
    }

    // A new Kafka producer fences the old one in the middle of its job, so any protection costs that job.
    // The report must then warn about it.
    let preempts = design.service.system.keyword == "kafka";
    let fixes = report.advice.iter().flat_map(|advice| advice.offered());
    let mut fixes = fixes.filter(|fix| !(preempts && fix.adds_protection && fix.cost.is_some()));
    match fixes.find(|fix| finished_jobs(&fix.scenario) < finished_jobs(design)) {
        Some(fix) => Err(refuted(&format!("That “{}” keeps the jobs", fix.title), design)),
        None => Ok(()),
    }
}

/// Returns whether `scenario` does harm, and `timing` has the exact numbers that a user needs to
/// get its start times and pauses from `design`.
fn can_be_reproduced(timing: &str, design: &Scenario, scenario: &Scenario) -> bool {
    let format = scenario.time_format();
    let mut numbers = Vec::new();
    for (client, original) in scenario.clients.iter().zip(&design.clients) {
        let starts = client.starts.unwrap_or_default();
        if starts != original.starts.unwrap_or_default() && !client.steps.is_empty() {
            numbers.push(format.exact(starts));
        }
        for pause in &client.pauses {
            numbers.push(format!("{}\u{a0}s", pause.duration.seconds()));
            if let PauseStart::At(at) = pause.start {
                numbers.push(format.exact(at));
            }
        }
    }
    numbers.iter().all(|number| timing.contains(&format!(" {number}")))
        && scenario.run().is_ok_and(|run| run.report.verdict == Verdict::Harmful)
}

/// Tries a grid of pauses that are at most 0.8 times as long as `reported`, and of rivals' arrivals.
fn shorter_harmful_pause(design: &Scenario, reported: Duration) -> Option<Scenario> {
    const START_COUNT: u64 = 41;

    let history = design.run().ok()?.report.history;
    let job = history.writes.first()?.decided_at.since(Instant::ZERO);
    let even =
        (1..=START_COUNT).map(|index| Instant::ZERO + job.times(index).divided_by(START_COUNT));
    let renewals = history.grants.first()?.renewals.iter().take(8);
    let before_renewals = renewals.map(|renewal| renewal.at - Duration::from_millis(20));
    for start in even.chain(before_renewals) {
        for duration in [8, 4].map(|tenths| reported.times(tenths).divided_by(10)) {
            for percent in [0, 50, 90, 99, 120] {
                let mut scenario = design.clone();
                scenario.clients[0].pauses.push(Pause {
                    start: PauseStart::At(start),
                    duration,
                    ..Pause::default()
                });
                scenario.clients[1].starts = Some(start + duration.times(percent).divided_by(100));
                if scenario.run().is_ok_and(|run| run.report.verdict == Verdict::Harmful) {
                    return Some(scenario);
                }
            }
        }
    }
    None
}

/// Counts the jobs whose one write succeeds or is found done, less one if the run does harm.
fn finished_jobs(design: &Scenario) -> usize {
    let report = design.run().expect("a valid design").report;
    let succeeds =
        |client: &usize| {
            let mut notes = report.history.clients[*client].notes.iter();
            notes.any(|it| matches!(it.note, Note::WriteNotNeeded { .. }))
                || report.history.writes.iter().any(|write| {
                    write.client.index() == *client && write.outcome != Outcome::Rejected
                })
        };
    let job_count = if design.service.system.keyword == "job-queue" { 1 } else { 2 };
    let written_count = (0..design.clients.len()).filter(succeeds).take(job_count).count();
    written_count.saturating_sub(usize::from(report.verdict == Verdict::Harmful))
}
