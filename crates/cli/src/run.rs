//! `leaseline run`: runs a scenario and prints the result.

use leaseline_engine::report::ReportHeader;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::trace::listing;

use crate::Result;
use crate::input::{Input, ScenarioArgs};
use crate::output::Output;
use crate::text::report_text;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    input: ScenarioArgs,
    #[command(flatten)]
    format: Format,
}

/// The output format.
#[derive(Debug, clap::Args)]
#[group(multiple = false)]
struct Format {
    /// Print the result as a JSON object.
    #[arg(long)]
    json: bool,
    /// Print every event on a line: number, time, process, cause, and what happened.
    #[arg(long)]
    trace: bool,
    /// Also print the events, the findings and the causes.
    #[arg(short, long)]
    verbose: bool,
}

pub(crate) fn run(arguments: &Arguments) -> Result<Output> {
    let input = arguments.input.load()?;
    let Input { name, variant, ref document, .. } = input;
    let run = input.run(&document.scenario)?;
    let header = ReportHeader { title: &document.scenario.title, variant, warnings: &run.warnings };

    let format = &arguments.format;
    if format.json {
        return Ok(Output::json(&run.report.to_json(&run.plan.run_info, &run.trace, &header)));
    }
    let text = if format.trace {
        plain(&listing(&run.plan.run_info, &run.trace, &run.report.history))
    } else {
        // A scenario without a title is shown by its name.
        let title = if header.title.is_empty() { name } else { header.title };
        let variant = variant.map_or(String::new(), |name| format!(" ({name})"));
        report_text(&run, &format!("{title}{variant}"), format.verbose)
    };
    let mut output = Output::text(text);
    output.warn(name, &run.warnings);
    Ok(output)
}
