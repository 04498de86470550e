//! `leaseline cases`: generates the data for the page about real incidents.

use leaseline::Verdict;
use leaseline::scenario::link;
use leaseline::trace::describe::plain;
use serde::Serialize;

use crate::input::Input;
use crate::output::Output;
use crate::{Result, try_map_all};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The scenario files.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
}

#[derive(Serialize)]
struct Case {
    title: String,
    summary: String,
    service: &'static str,
    source: Option<Source>,
    runs: Vec<CaseRun>,
}

/// An incident's source. Unlike in a scenario file, a missing URL is serialized as `null`.
#[derive(Serialize)]
struct Source {
    label: String,
    url: Option<String>,
}

#[derive(Serialize)]
struct CaseRun {
    /// The variant's title, or `None` for the base scenario.
    title: Option<String>,
    verdict: Verdict,
    sentence: String,
    link: String,
}

pub(crate) fn cases(arguments: &Arguments) -> Result<Output> {
    Ok(Output::compact_json(&try_map_all(&arguments.files, case)?))
}

fn case(file: &str) -> Result<Case> {
    let input = Input::load(file, None)?;
    let mut runs = Vec::new();
    for (variant, scenario) in input.scenarios() {
        let report = input.run(scenario)?.report;
        runs.push(CaseRun {
            title: variant.map(|variant| variant.title.as_ref().unwrap_or(&variant.name).clone()),
            verdict: report.verdict,
            sentence: plain(&report.headline.to_string()),
            link: link::encode(scenario).map_err(|error| input.error(error))?,
        });
    }
    let scenario = input.document.scenario;
    Ok(Case {
        title: scenario.title,
        summary: scenario.summary,
        service: match scenario.group {
            Some(_) => "Leaders that answer reads",
            None => scenario.service.system.name,
        },
        source: scenario.source.map(|source| Source { label: source.label, url: source.url }),
        runs,
    })
}
