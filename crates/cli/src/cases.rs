//! `leaseline cases`: what the page about real incidents says, for the page's build.

use serde_json::{Value, json};

use crate::parallel::in_parallel;
use crate::{BadInput, Output, input};
use leaseline::scenario::link;
use leaseline::trace::words::plain;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// The files.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
}

/// Runs each scenario with its variants, and prints a JSON list with what came of them and a link to
/// each.
pub(crate) fn cases(arguments: &Arguments) -> Result<Output, BadInput> {
    let cases: Result<Vec<Value>, BadInput> =
        in_parallel(&arguments.files, |file| case(file)).into_iter().collect();
    Ok(Output { result: format!("{}\n", Value::Array(cases?)), ..Output::default() })
}

fn case(file: &str) -> Result<Value, BadInput> {
    let document = input::document(file)?;
    let scenario = &document.scenario;
    let mut runs = Vec::new();
    for (variant, run, _) in input::runs(&document) {
        let report = input::ran(file, run)?.report;
        let link = link::encode(run).map_err(|error| BadInput(format!("{file}: {error}")))?;
        let variant = document.variants.iter().find(|it| Some(it.name.as_str()) == variant);
        runs.push(json!({
            "title": variant.map(|it| it.title.as_ref().unwrap_or(&it.name)),
            "verdict": report.verdict.word(),
            "sentence": plain(&report.sentence),
            "link": link,
        }));
    }
    let source = scenario.source.as_ref();
    Ok(json!({
        "title": scenario.title,
        "summary": scenario.summary,
        "service": match scenario.group {
            Some(_) => "Leaders that answer reads",
            None => scenario.service.system.name,
        },
        "source": source.map(|it| json!({ "label": it.label, "url": it.url })),
        "runs": runs,
    }))
}
