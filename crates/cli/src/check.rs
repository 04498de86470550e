//! `leaseline check`: runs scenarios with all variants and compares them with their expectations.
//!
//! An expectation can state the outcome of the scenario's own run, that the design is protected in
//! every run, and limits on its availability. A file's lesson is verified too.

use std::path::Path;

use leaseline_analysis::explore::{Conclusion, Explorer, Options, Phase, format_count};
use leaseline_analysis::guarantee::assumption_ids;
use leaseline_course::judge::verify_lesson;
use leaseline_design::assessment::wrap_after;
use leaseline_design::availability;
use leaseline_draw::figure::{FigureFile, is_svg};
use leaseline_engine::run::write_outcome;
use leaseline_engine::scenario::{Expectation, Protection, Variant, quoted};
use leaseline_engine::trace::describe;
use leaseline_engine::verdict::FindingId;
use leaseline_engine::{Document, Rating, Run, Scenario};

use crate::explore::run_in_parallel;
use crate::input::{self, Input};
use crate::output::{FileKind, Output, scenario_file_text, write_file};
use crate::progress::Progress;
use crate::{Error, Result, svg, try_map_all};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// Gallery names, files, or - for standard input.
    #[arg(required = true, value_name = "SCENARIO")]
    scenarios: Vec<String>,
    /// Fail if a scenario or variant has no expectations, is cut off, or has a pause or a fault that
    /// tests nothing.
    #[arg(long)]
    strict: bool,
    /// First record the current outcome of each scenario and variant in its file, as the new
    /// expectation.
    #[arg(long)]
    write: bool,
}

const NO_EXPECTATIONS: &str = "no expectations; run `leaseline check --write FILE` to record \
                                the current outcome";

/// The result for one scenario.
#[derive(Default)]
struct CheckResult {
    /// The number of runs: the base scenario and its variants.
    run_count: usize,
    /// The number of runs that have expectations.
    checked_count: usize,
    /// The number of lesson steps that were played.
    step_count: usize,
    failures: Vec<Failure>,
    warnings: Vec<String>,
    /// The reason and the assumptions of each design that is protected as expected.
    guarantees: Vec<String>,
}

/// A run that differs from its expectation, or a lesson that has problems.
struct Failure {
    /// The name of the variant, "base", "lesson", "picture" or "figure".
    label: String,
    differences: Vec<String>,
}

pub(crate) fn check(arguments: &Arguments) -> Result<Output> {
    let names = &arguments.scenarios;
    if arguments.write {
        write_outcomes(names)?;
    }
    // One bad file must not hide the results of the others.
    let results = try_map_all(names, |name| Ok(check_one(name, arguments)))?;

    let mut output = Output::default();
    let mut failed_count = 0;
    for (name, result) in names.iter().zip(&results) {
        let name = input::display_name(name);
        match result {
            Ok(result) => {
                output.push_line(&summary_line(name, result));
                for guarantee in result.guarantees.iter().filter(|_| names.len() == 1) {
                    output.stdout += &wrap_after("      ", guarantee);
                }
                for Failure { label, differences } in &result.failures {
                    for difference in differences {
                        output.failures += &format!("{name} ({label}): {difference}\n");
                    }
                }
                output.warn(name, &result.warnings);
                failed_count += usize::from(!result.failures.is_empty());
            }
            Err(Error(message)) => {
                output.failures += &format!("{}\n", message.trim_end());
                output.has_bad_input = true;
                failed_count += 1;
            }
        }
    }
    if names.len() > 1 && !output.stdout.is_empty() {
        output.total = format!("{} ok, {failed_count} failed\n", names.len() - failed_count);
    }
    Ok(output)
}

/// Formats a scenario's line of the output.
fn summary_line(name: &str, result: &CheckResult) -> String {
    if !result.failures.is_empty() {
        let labels: Vec<&str> =
            result.failures.iter().map(|failure| failure.label.as_str()).collect();
        return format!("FAIL  {name}  {}", labels.join(", "));
    }

    let runs = match result.run_count {
        1 => "1 run".to_owned(),
        count => format!("{count} runs"),
    };
    let lesson = match result.step_count {
        0 => String::new(),
        1 => "; 1 lesson step".to_owned(),
        count => format!("; {count} lesson steps"),
    };
    match result.run_count - result.checked_count {
        0 => format!("ok    {name}  {runs}{lesson}"),
        unchecked => {
            format!("ok    {name}  {runs}, {unchecked} without expectations{lesson}")
        }
    }
}

/// Updates the expectations in all files, or in none if any file is invalid.
fn write_outcomes(names: &[String]) -> Result<()> {
    let texts = try_map_all(names, |name| {
        let text = input::read_editable(name)?;
        let record =
            |json: &str| write_outcome(json).map_err(|errors| Error::invalid(name, &errors));
        if !is_svg(&text) {
            return record(&text);
        }
        let source = scenario_file_text(&Input::parse(name, &text)?.document.value);
        let recorded = Input::parse(name, &record(&source)?)?;
        Ok(svg::redraw(&recorded, &text)?.stdout)
    })?;
    names.iter().zip(&texts).try_for_each(|(name, text)| {
        let kind = if is_svg(text) { FileKind::Picture } else { FileKind::Scenario };
        write_file(Path::new(name), kind, text)
    })
}

/// Rates a design that is expected to be protected.
fn explore(input: &Input<'_>, scenario: &Scenario, expected: &Protection) -> Result<Conclusion> {
    // A misspelled assumption is bad input rather than a failed expectation.
    let known_ids = assumption_ids();
    let mut listed_ids = expected.assumes.iter().flatten();
    if let Some(id) = listed_ids.find(|id| !known_ids.contains(&id.as_str())) {
        let known_ids = known_ids.join(", ");
        return Err(input.error(format!(
            "expect.protected.assumes: must list only {known_ids} (found {})",
            quoted(id)
        )));
    }

    let defaults = Options::default();
    let moves = expected.moves.unwrap_or(defaults.moves);
    let options = defaults.with_max_duration(expected.within).with_moves(moves);
    let mut explorer = Explorer::new(scenario, options).map_err(|errors| input.invalid(&errors))?;

    // The rating is known once the search ends, so the explorer's later phases are not needed.
    let progress = Progress::new("Trying other schedules");
    while explorer.phase() == Phase::Search {
        explorer.step_with(|tasks| run_in_parallel(tasks, &progress));
    }
    Ok(explorer.conclusion())
}

/// Describes the guarantee of a design, or returns the ways in which it falls short of `expected`.
fn expect_protected(conclusion: &Conclusion, expected: &Protection) -> Result<String, Vec<String>> {
    let sentence = describe::plain(&conclusion.sentence);
    if conclusion.rating != Rating::Protected {
        let rating = conclusion.rating.keyword();
        return Err(vec![format!("protected: expected protected, found {rating}. {sentence}")]);
    }

    // The sentence would repeat the assumptions.
    let reason = if conclusion.assumes.is_empty() { format!(" {sentence}") } else { String::new() };
    let mut lines = vec![format!("Protected.{reason}")];
    let mut unlisted = Vec::new();
    for assumed in &conclusion.assumes {
        let id = &assumed.id;
        let clause = describe::plain(&assumed.sentence);
        lines.push(format!("Assumes that {clause} ({id})."));
        // Without a list, every assumption is accepted.
        let is_accepted = expected.assumes.as_ref().is_none_or(|listed| listed.contains(id));
        if !is_accepted {
            unlisted.push(format!(
                "protected.assumes: {} is not listed, but the design assumes that {clause}",
                quoted(id)
            ));
        }
    }
    lines.push(format!(
        "Cross-checked against {} schedules.",
        format_count(conclusion.coverage.schedules)
    ));

    // The further lines are indented below the first, which `check` indents itself.
    if unlisted.is_empty() { Ok(lines.join("\n        ")) } else { Err(unlisted) }
}

/// Checks one scenario with its variants and its lesson.
fn check_one(name: &str, arguments: &Arguments) -> Result<CheckResult> {
    let input = Input::load(name, None)?;
    let mut result = CheckResult::default();
    for (variant, scenario) in input.scenarios() {
        result.check_run(&input, variant, scenario, arguments)?;
    }
    result.check_lesson(&input.document);
    if input.is_outdated {
        let problem =
            format!("was not drawn from this source; run `leaseline svg --update {name}`");
        result.add_differences("picture", vec![problem]);
    }
    if input.document.figure.is_some() {
        let problem = FigureFile::new(&input.document).why_not_live();
        result.add_differences("figure", Vec::from_iter(problem));
    }
    Ok(result)
}

impl CheckResult {
    /// Checks the scenario of `variant`, or the base scenario for `None`.
    fn check_run(
        &mut self,
        input: &Input<'_>,
        variant: Option<&Variant>,
        scenario: &Scenario,
        arguments: &Arguments,
    ) -> Result<()> {
        let label = variant.map_or("base", |variant| &variant.name);
        let written = variant.map_or(&input.document.expect, |variant| &variant.expect);
        // An empty expectation counts as none.
        let expect = written.as_ref().filter(|expect| **expect != Expectation::default());

        let run = input.run(scenario)?;
        self.run_count += 1;
        self.checked_count += usize::from(expect.is_some());

        let mut differences = Vec::new();
        if arguments.strict {
            differences.extend(run.why_inconclusive().iter().map(|reason| describe::plain(reason)));
        }
        self.add_warnings(&run, variant, &differences);
        if arguments.strict && expect.is_none() {
            differences.push(NO_EXPECTATIONS.to_owned());
        }
        differences.extend(outcome_differences(&run, expect));
        if let Some(expected) = expect.and_then(|expect| expect.protected.as_ref()) {
            let conclusion = explore(input, scenario, expected)?;
            match expect_protected(&conclusion, expected) {
                Ok(guarantee) => self.guarantees.push(format!("{label}: {guarantee}")),
                Err(shortfalls) => differences.extend(shortfalls),
            }
        }
        differences.extend(availability_shortfalls(input, scenario, expect)?);
        self.add_differences(label, differences);
        Ok(())
    }

    /// Plays the document's lesson, if it has one.
    fn check_lesson(&mut self, document: &Document) {
        self.step_count = document.lesson.as_ref().map_or(0, |lesson| lesson.steps.len());
        let problems = verify_lesson(document).iter().map(ToString::to_string).collect();
        self.add_differences("lesson", problems);
    }

    /// Adds a run's warnings, and a note if it was cut off, unless they are among its `failures`.
    fn add_warnings(&mut self, run: &Run, variant: Option<&Variant>, failures: &[String]) {
        let warnings = run.warnings.iter().map(ToString::to_string).chain(run.cut_off_clause());
        for warning in warnings.map(|it| describe::plain(&it)).filter(|it| !failures.contains(it)) {
            self.warnings.push(match variant {
                Some(variant) => format!("{}: {warning}", variant.name),
                None => warning,
            });
        }
    }

    /// Records a failure, unless there are no differences.
    fn add_differences(&mut self, label: &str, differences: Vec<String>) {
        if !differences.is_empty() {
            self.failures.push(Failure { label: label.to_owned(), differences });
        }
    }
}

/// Returns the ways in which a run's outcome differs from its expectation.
fn outcome_differences(run: &Run, expect: Option<&Expectation>) -> Vec<String> {
    let mut differences = Vec::new();
    if let Some(expect) = expect {
        let mismatches = run.check(expect);
        differences.extend(mismatches.iter().map(ToString::to_string));
    }

    // A run that hit the record limit proves nothing, unless the limit is what the file tests.
    let expects_truncation =
        expect.is_some_and(|expect| expect.findings.has.contains(&FindingId::RunTruncated));
    let truncation =
        run.report.findings.iter().find(|finding| finding.id == FindingId::RunTruncated);
    if !expects_truncation && let Some(finding) = truncation {
        differences.extend(finding.sentence(&run.plan.run_info).as_deref().map(describe::plain));
    }
    differences
}

/// Returns the ways in which a design misses its expected availability or the scenario's needs.
fn availability_shortfalls(
    input: &Input<'_>,
    scenario: &Scenario,
    expect: Option<&Expectation>,
) -> Result<Vec<String>> {
    let expected = expect.map(|expect| expect.availability).unwrap_or_default();
    // For each figure, an expected limit takes precedence over the scenario's need.
    let limits = expected.or(scenario.needs);
    if limits.is_empty() {
        return Ok(Vec::new());
    }
    let availability = availability::measure(scenario).map_err(|errors| input.invalid(&errors))?;
    Ok(availability.shortfalls(&limits))
}
