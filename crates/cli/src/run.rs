//! `leaseline run`: runs a scenario and prints the result.

use crate::text::report_text;
use crate::{BadInput, Output, input};
use leaseline::property::Heading;
use leaseline::trace::words::plain;
use leaseline::trace::{ascii, listing};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// A name of the gallery, a file, a link, or - for standard input.
    scenario: String,
    /// Run this variant of it.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
    #[command(flatten)]
    form: Form,
}

/// The form of the result.
#[derive(Debug, clap::Args)]
#[group(multiple = false)]
struct Form {
    /// Print the result as a JSON object.
    #[arg(long)]
    json: bool,
    /// Print every event on a line: number, time, process, cause, and what happened.
    #[arg(long)]
    trace: bool,
    /// Print a timeline as text, and what happened.
    #[arg(long)]
    ascii: bool,
}

pub(crate) fn run(arguments: &Arguments) -> Result<Output, BadInput> {
    let name = arguments.scenario.as_str();
    let variant = arguments.variant.as_deref();
    let document = input::variant(name, input::document(name)?, variant)?;
    let ran = input::ran(name, &document.scenario)?;
    let heading = Heading { title: &document.scenario.title, variant, warnings: &ran.warnings };
    let form = &arguments.form;
    let mut remarks = String::new();
    if !form.json {
        for warning in &ran.warnings {
            remarks.push_str(&format!("{}: warning: {warning}\n", input::shown(name)));
        }
    }
    let result = if form.json {
        let object = ran.report.to_json(&ran.run_info, &ran.trace, &heading);
        format!("{object:#}\n")
    } else if form.trace {
        plain(&listing(&ran.run_info, &ran.trace, &ran.report.history))
    } else if form.ascii {
        plain(&ascii(&ran.run_info, &ran.trace, &ran.report.history))
    } else {
        // A scenario without a title is shown by its name.
        let title = if heading.title.is_empty() { input::shown(name) } else { heading.title };
        plain(&report_text(&ran, &Heading { title, ..heading }))
    };
    Ok(Output { result, remarks, failed: false })
}
