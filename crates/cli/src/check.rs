//! `leaseline check`: runs scenarios with all variants and compares them with their expectations.

use std::fmt::Write as _;
use std::path::Path;

use crate::explore::explored;
use crate::parallel::in_parallel;
use crate::{BadInput, Output, input, svg};
use leaseline::explore::{Answer, Bounds};
use leaseline::property::{Expectation, Mismatch, Protection, compare};
use leaseline::scenario::{Document, Errors, Scenario, verify_lesson, write_outcome};
use leaseline::trace::words;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// Names of the gallery, files, or - for standard input.
    #[arg(required = true, value_name = "SCENARIO")]
    scenarios: Vec<String>,
    /// Fail for a scenario or variant that expects nothing.
    #[arg(long)]
    strict: bool,
    /// First write the present outcome of each scenario and variant into its file, as what is
    /// expected from now on.
    #[arg(long)]
    write: bool,
}

const NOTHING_EXPECTED: &str = "expects nothing; `leaseline check --write FILE` writes its present \
                                outcome into the file";

/// The result for one scenario.
#[derive(Default)]
struct Checked {
    n_runs: usize,
    n_expecting: usize,
    /// The runs that differ from their expectation, each with the differences.
    failures: Vec<(String, Vec<String>)>,
    warnings: Vec<String>,
    /// What was tried with the runs that must be protected.
    tried: Vec<String>,
}

pub(crate) fn check(arguments: &Arguments) -> Result<Output, BadInput> {
    let names = &arguments.scenarios;
    if arguments.write {
        write_outcomes(names)?;
    }
    let mut checked = Vec::new();
    let mut wrong = Vec::new();
    for result in in_parallel(names, |name| check_one(name, arguments.strict)) {
        match result {
            Ok(one) => checked.push(one),
            Err(BadInput(message)) => wrong.push(message),
        }
    }
    // An incomplete list could be mistaken for a complete one.
    if !wrong.is_empty() {
        return Err(BadInput(wrong.join("\n")));
    }
    let width = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let mut output = Output::default();
    for (name, one) in names.iter().zip(&checked) {
        let _ = writeln!(output.result, "{}", line(name, width, one));
        for tried in &one.tried {
            let _ = writeln!(output.result, "      {tried}");
        }
        output.failed |= !one.failures.is_empty();
        for (run, differences) in &one.failures {
            for difference in differences {
                let _ = writeln!(output.remarks, "{name} ({run}): {difference}");
            }
        }
        for warning in &one.warnings {
            let _ = writeln!(output.remarks, "{name}: warning: {warning}");
        }
    }
    Ok(output)
}

fn line(name: &str, width: usize, one: &Checked) -> String {
    if !one.failures.is_empty() {
        let runs: Vec<&str> = one.failures.iter().map(|(run, _)| run.as_str()).collect();
        return format!("FAIL  {name:<width$}  {}", runs.join(", "));
    }
    let runs = if one.n_runs == 1 { "1 run".to_owned() } else { format!("{} runs", one.n_runs) };
    match one.n_runs - one.n_expecting {
        0 => format!("ok    {name:<width$}  {runs}"),
        silent => format!("ok    {name:<width$}  {runs}, {silent} without expectations"),
    }
}

/// Writes all files, or none if something is wrong with one.
fn write_outcomes(names: &[String]) -> Result<(), BadInput> {
    let (mut files, mut wrong) = (Vec::new(), Vec::new());
    for written in in_parallel(names, |name| {
        let old = input::file(name)?;
        write_outcome(&old).map_err(|errors| input::bad_input(name, &errors))
    }) {
        match written {
            Ok(text) => files.push(text),
            Err(BadInput(message)) => wrong.push(message),
        }
    }
    if !wrong.is_empty() {
        return Err(BadInput(wrong.join("\n")));
    }
    names.iter().zip(&files).try_for_each(|(name, text)| svg::write(Path::new(name), text))
}

/// Explores a scenario that must be protected. Returns what was tried, or why it is not.
fn protected(
    scenario: &Scenario,
    protection: Protection,
) -> Result<Result<String, Mismatch>, Errors> {
    let usual = Bounds::usual(scenario)?;
    let bounds = Bounds {
        longest: protection.within.unwrap_or(usual.longest),
        moves: protection.moves.unwrap_or(usual.moves),
        ..usual
    };
    let conclusion = explored(scenario, bounds)?.conclusion();
    if conclusion.answer != Answer::Protected {
        let answer = conclusion.answer.word();
        return Ok(Err(Mismatch {
            path: "protected".to_owned(),
            expected: Answer::Protected.word().to_owned(),
            found: format!("{answer}. {}", words::plain(&conclusion.sentence)),
        }));
    }
    let (n, moves) = (conclusion.tried.schedules, conclusion.tried.moves);
    let moves =
        if moves == 1 { "1 disturbance".to_owned() } else { format!("{moves} disturbances") };
    let longest = bounds.longest;
    Ok(Ok(format!("none of {n} schedules does harm, with up to {moves} of up to {longest}")))
}

fn check_one(name: &str, strict: bool) -> Result<Checked, BadInput> {
    let document: Document = input::document(name)?;
    let mut checked = Checked::default();
    for (variant, scenario, expect) in input::runs(&document) {
        let ran = input::ran(name, scenario)?;
        checked.n_runs += 1;
        let of = |text: String| match variant {
            Some(variant) => format!("{variant}: {text}"),
            None => text,
        };
        checked.warnings.extend(ran.warnings.into_iter().map(of));
        let expect = expect.filter(|expect| **expect != Expectation::default());
        checked.n_expecting += usize::from(expect.is_some());
        let mut differences: Vec<String> = match expect {
            Some(expect) => {
                let differences = compare(expect, &ran.report, &ran.run_info);
                differences.iter().map(ToString::to_string).collect()
            }
            None if strict => vec![NOTHING_EXPECTED.to_owned()],
            None => Vec::new(),
        };
        if let Some(protection) = expect.and_then(|expect| expect.protected) {
            match protected(scenario, protection).map_err(|it| input::bad_input(name, &it))? {
                Ok(tried) => {
                    checked.tried.push(format!("{}: {tried}", variant.unwrap_or("base")));
                }
                Err(difference) => differences.push(difference.to_string()),
            }
        }
        if !differences.is_empty() {
            checked.failures.push((variant.unwrap_or("base").to_owned(), differences));
        }
    }
    let wrong = verify_lesson(&document);
    if !wrong.is_empty() {
        checked.failures.push(("lesson".to_owned(), wrong));
    }
    Ok(checked)
}
