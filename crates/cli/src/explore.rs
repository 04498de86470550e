//! `leaseline explore`: prints the report on a design.
//!
//! The `Assessor` builds the report in stages: safety, availability figures, assumptions, fixes,
//! and settings that meet the user's needs. Each form of output runs only the stages that it
//! prints. A *schedule* is the scenario with extra pauses, delays or crashes, each of which is a
//! *move*.

use std::io::ErrorKind;

use leaseline_analysis::explore::{
    Budget, Clocks, Conclusion, Options, SearchTask, TestedAssumption,
};
use leaseline_design::assessment::{Assessor, DesignReport, Detail, Fix, Stage};
use leaseline_design::availability::{AvailabilityMetric, Design, Figure, Proposal, Tuning};
use leaseline_design::remedy::patch_between;
use leaseline_engine::scenario::{AvailabilityLimits, Keyword as _, parse_duration, quoted};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Rating, Scenario};
use rayon::prelude::*;
use serde::Serialize;
use serde_json::{Value, json};

use crate::input::{Input, ScenarioArgs};
use crate::output::Output;
use crate::progress::Progress;
use crate::{Error, Result};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    input: ScenarioArgs,

    /// Also print how the design breaks, its assumptions, the reason for each figure, every change
    /// that was tried, the extent of the search, and the code for each fix.
    #[arg(short, long, conflicts_with_all = ["json", "markdown", "why"])]
    verbose: bool,
    /// Print the report as Markdown.
    #[arg(long, conflicts_with_all = ["json", "why"])]
    markdown: bool,
    /// The longest pause or delay to try, such as 60s. Defaults to three times the longest TTL, or
    /// more if the scenario has longer durations.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    within: Option<Duration>,
    /// The number of pauses, delays, losses and crashes to combine.
    #[arg(long, value_name = "1|2", default_value_t = 2)]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=2))]
    moves: u8,
    /// Also inject faults that reset the token counter.
    #[arg(long)]
    token_resets: bool,
    /// Let replica clocks drift by up to 50% and stop during pauses. This defeats every leader
    /// lease.
    #[arg(long)]
    bad_clocks: bool,
    /// Search much longer for a harmful schedule. Whether a design is protected does not depend on
    /// the length of the search.
    #[arg(long)]
    thorough: bool,
    /// Print a schedule as a scenario: `harm` for an easily read harmful one, the id of an assumption
    /// to see it broken, or the name of an availability figure, such as `failover`.
    #[arg(long, value_name = "ID", conflicts_with = "json")]
    why: Option<String>,
    /// Print the result as a JSON object.
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    needs: NeedArgs,
}

/// The availability that the design must reach. Each option overrides the scenario's own need.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "Needs (the report proposes settings that meet them)")]
struct NeedArgs {
    /// The longest acceptable failover after a crash, such as 30s.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    failover: Option<Duration>,
    /// The longest acceptable failover after a clean shutdown.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    clean_failover: Option<Duration>,
    /// An outage of the lock service that the holder must survive.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    #[arg(alias = "outage-tolerance")]
    outage: Option<Duration>,
    /// A pause that the holder must survive.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    #[arg(alias = "pause-tolerance")]
    pause: Option<Duration>,
}

impl From<&NeedArgs> for AvailabilityLimits {
    fn from(needs: &NeedArgs) -> Self {
        Self {
            failover: needs.failover,
            clean_failover: needs.clean_failover,
            outage_tolerance: needs.outage,
            pause_tolerance: needs.pause,
            stuck_lock: None,
        }
    }
}

/// The number of records simulated between progress updates: a fraction of a second's work.
const RECORDS_PER_UPDATE: u64 = 1_000_000;

pub(crate) fn explore(arguments: &Arguments) -> Result<Output> {
    let input = arguments.input.load()?;
    let original = &input.document.scenario;
    let scenario = Scenario { needs: arguments.effective_needs(&input), ..original.clone() };
    let mut output = Output::default();
    output.warn(input.name, &input.run(&scenario)?.warnings);

    // The schedule of a figure needs no search.
    // Also accept the names of the flags for needs.
    let keyword = arguments.why.as_deref().map(|id| match id {
        "outage" | "pause" => format!("{id}_tolerance"),
        _ => id.replace('-', "_"),
    });
    if let Some(metric) = keyword.as_deref().and_then(AvailabilityMetric::from_keyword) {
        return Ok(output.with_json(&figure_schedule(&input, &scenario, metric)?));
    }

    let wants_evidence = arguments.verbose || arguments.json || arguments.why.is_some();
    let detail = if wants_evidence { Detail::Full } else { Detail::Brief };
    let mut assessor = Assessor::new(&scenario, arguments.options(), detail)
        .map_err(|errors| input.invalid(&errors))?;

    if let Some(id) = &arguments.why {
        let report = run_through(&mut assessor, Stage::Assumptions);
        let example =
            counterexample(&report.conclusion, id).map_err(|message| input.error(message))?;
        return Ok(output.with_json(example));
    }
    if arguments.json {
        let report = run_through(&mut assessor, Stage::Needs);
        let json = ReportJson::new(original, &report);
        return Ok(output.with_json(&json));
    }
    if arguments.markdown {
        let link = None;
        output.stdout = run_through(&mut assessor, Stage::Needs).to_markdown(link);
        return Ok(output);
    }
    text_report(&mut assessor, detail, output)
}

/// Prints the two answers after the warnings in `output`, and returns the rest of the report.
///
/// The fixes take most of the time, so the answers do not wait for them.
fn text_report(assessor: &mut Assessor, detail: Detail, mut output: Output) -> Result<Output> {
    output.stdout = run_through(assessor, Stage::Figures).answers_text();
    match output.print() {
        Ok(()) => {}
        // Nobody is reading anymore, so skip the rest of the work.
        Err(error) if error.kind() == ErrorKind::BrokenPipe => return Ok(Output::default()),
        Err(error) => return Err(Error(format!("leaseline: cannot write: {error}"))),
    }

    let report = run_through(assessor, Stage::Needs);
    Ok(Output::text(report.details_text(detail) + hint(&report, detail)))
}

/// Returns the schedule that demonstrates an availability figure.
fn figure_schedule(
    input: &Input<'_>,
    scenario: &Scenario,
    metric: AvailabilityMetric,
) -> Result<Scenario> {
    let design = Design::of(scenario).map_err(|errors| input.invalid(&errors))?;
    let Figure { schedule, sentence, .. } = design.figure(metric);
    schedule.ok_or_else(|| input.error(format!("there is no schedule to show. {sentence}")))
}

impl Arguments {
    /// Takes each need from the command line, or else from the file, as `leaseline check` does.
    fn effective_needs(&self, input: &Input<'_>) -> AvailabilityLimits {
        let expected = input.document.expect.as_ref().map(|expect| expect.availability);
        let from_file = expected.unwrap_or_default().or(input.document.scenario.needs);
        AvailabilityLimits::from(&self.needs).or(from_file)
    }

    fn options(&self) -> Options {
        Options::default()
            .with_max_duration(self.within)
            .with_moves(self.moves)
            .with_token_resets(self.token_resets)
            .with_clocks(self.bad_clocks.then_some(Clocks::BAD))
            .with_budget(if self.thorough { Budget::THOROUGH } else { Budget::QUICK })
    }
}

/// Returns the closing line, which says how to get more.
fn hint(report: &DesignReport, detail: Detail) -> &'static str {
    match detail {
        Detail::Brief if report.conclusion.rating == Rating::Unknown => {
            "Use --thorough or --within to search further, and --verbose for details.\n"
        }
        Detail::Full if report.conclusion.rating == Rating::Unknown => {
            "\nUse --thorough or --within to search further.\n"
        }
        Detail::Brief if report.needs.is_empty() => {
            "Use --verbose for details and code, or state a need such as --outage 60s.\n"
        }
        Detail::Brief => "Use --verbose for details and code.\n",
        Detail::Full if failing_run(&report.conclusion).is_none() => {
            "\nUse --why with a figure such as failover to get its schedule.\n"
        }
        Detail::Full => {
            "\nUse --why harm, or --why with a figure such as failover, to get its schedule.\n"
        }
    }
}

/// Advances the assessor to the end of `last_stage`, and returns the results so far.
fn run_through(assessor: &mut Assessor, last_stage: Stage) -> DesignReport {
    while assessor.stage() <= last_stage {
        let stage = assessor.stage();
        let progress = Progress::new(match stage {
            Stage::Safety => "Trying other schedules",
            Stage::Assumptions => "Testing the assumptions",
            _ => "Trying fixes",
        });
        while assessor.stage() == stage {
            assessor.step_with(|tasks| run_in_parallel(tasks, &progress));
        }
    }
    assessor.report()
}

/// Finishes the tasks, using all cores and reporting progress.
pub(crate) fn run_in_parallel(tasks: &mut [&mut dyn SearchTask], progress: &Progress) {
    // Tasks vary widely in cost, so rayon must not batch them.
    tasks.par_iter_mut().with_max_len(1).for_each(|task| {
        while !task.is_done() {
            let before = task.schedules();
            task.step(RECORDS_PER_UPDATE);
            progress.add(task.schedules().saturating_sub(before));
        }
    });
}

/// Returns the run that shows why a design is not protected.
fn failing_run(conclusion: &Conclusion) -> Option<&Scenario> {
    conclusion.counterexample.as_ref().or(conclusion.blocked_run.as_ref())
}

/// Returns the harmful schedule, or the scenario that breaks the assumption `id`, or an error
/// message.
fn counterexample<'a>(conclusion: &'a Conclusion, id: &str) -> Result<&'a Scenario, String> {
    if id == "harm"
        && let Some(example) = failing_run(conclusion)
    {
        return Ok(example);
    }

    // Assumptions about different resources can share an ID.
    let matching: Vec<_> = conclusion.assumes.iter().filter(|assumed| assumed.id == id).collect();
    if let Some(example) = matching.iter().find_map(|assumed| assumed.counterexample.as_ref()) {
        return Ok(example);
    }
    if matching.iter().any(|assumed| !assumed.is_simulated) {
        return Err(format!(
            "there is no counterexample for {}, because it is not simulated",
            quoted(id)
        ));
    }
    if !matching.is_empty() {
        return Err(format!(
            "the search found no counterexample for {}; try --thorough",
            quoted(id)
        ));
    }

    let mut allowed = Vec::new();
    if failing_run(conclusion).is_some() {
        allowed.push("harm");
    }
    allowed.extend(conclusion.assumes.iter().map(|assumed| assumed.id.as_str()));
    allowed.extend(AvailabilityMetric::keywords());
    Err(format!(
        "for this design, --why must be one of {} (found {})",
        allowed.join(", "),
        quoted(id)
    ))
}

/// The output of `--json`.
#[derive(Serialize)]
struct ReportJson {
    rating: Rating,
    /// The number of schedules checked.
    tried: u64,
    /// The number of moves per schedule that the search finished.
    moves: u8,
    /// The longest pause or delay that was tried.
    within_us: u64,
    sentence: String,
    /// A harmful schedule.
    nearest: Option<Scenario>,
    /// The design changes that were tried, each with a patch that applies it.
    remedies: Vec<Value>,
    /// What the fixes cannot achieve.
    limits: Vec<String>,
    /// The assumptions of a protected design.
    assumes: Vec<Value>,
    /// The availability figures, by keyword.
    availability: Value,
    /// The settings that meet the needs, if there are needs.
    needs: Option<Value>,
}

impl ReportJson {
    /// Converts `report`. Its patches are relative to `scenario`, which is the user's own file.
    fn new(scenario: &Scenario, report: &DesignReport) -> Self {
        let coverage = report.conclusion.coverage;
        let advice = report.advice.clone().unwrap_or_default();
        let mut remedies = Vec::new();
        for (kind, fixes) in [
            ("protects", &advice.protects),
            ("helps", &advice.helps),
            ("not-enough", &advice.insufficient),
        ] {
            remedies.extend(fixes.iter().map(|fix| fix_json(kind, fix, scenario)));
        }

        let figure_entry =
            |figure: &Figure| (figure.metric.keyword(), figure_json(figure, &report.needs));
        Self {
            rating: report.conclusion.rating,
            tried: coverage.schedules,
            moves: coverage.moves,
            within_us: coverage.bounds.max_duration.micros(),
            sentence: plain(&report.conclusion.sentence),
            nearest: report.conclusion.counterexample.clone(),
            remedies,
            limits: advice.limits.iter().map(|limit| plain(&limit.text)).collect(),
            assumes: report.conclusion.assumes.iter().map(assumption_json).collect(),
            availability: report.figures.iter().map(figure_entry).collect(),
            needs: report.tuning.as_ref().map(|tuning| tuning_json(tuning, scenario)),
        }
    }
}

fn assumption_json(assumption: &TestedAssumption) -> Value {
    json!({
        "id": assumption.id,
        "sentence": plain(&assumption.sentence),
        "simulated": assumption.is_simulated,
        "consequence": assumption.consequence.as_deref().map(plain),
        "counterexample": assumption.counterexample,
    })
}

fn fix_json(kind: &str, fix: &Fix, scenario: &Scenario) -> Value {
    json!({
        "id": fix.id,
        "kind": kind,
        "rating": fix.rating,
        "title": plain(&fix.title),
        "sentence": plain(&format!("{}. {}", fix.title, fix.explanation())),
        "patch": patch_between(scenario, &fix.scenario),
        "code": fix.code,
    })
}

fn figure_json(figure: &Figure, needs: &AvailabilityLimits) -> Value {
    json!({
        "value": figure.value.keyword(),
        "time_us": figure.value.duration().map(Duration::micros),
        "meets_need": figure.meets(needs),
        "sentence": plain(&figure.sentence),
        "schedule": figure.schedule,
    })
}

fn tuning_json(tuning: &Tuning, scenario: &Scenario) -> Value {
    let option = |option: &Proposal| {
        json!({
            "title": plain(&option.title),
            "effect": plain(&option.effect),
            "patch": patch_between(scenario, &option.scenario),
            "code": option.code,
        })
    };
    match tuning {
        Tuning::Met => json!({ "result": "met", "options": [] }),
        Tuning::Found(proposal) => json!({ "result": "found", "options": [option(proposal)] }),
        Tuning::Conflict { sentence, closest } => {
            let options: Vec<_> = closest.iter().map(option).collect();
            json!({ "result": "conflict", "sentence": plain(sentence), "options": options })
        }
    }
}
