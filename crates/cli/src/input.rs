//! Reads scenarios from the gallery, files, links and standard input.

use std::fs::File;
use std::io::{self, Read};

use crate::BadInput;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use leaseline::property::{Expectation, Report};
use leaseline::scenario::link::{self, LinkError};
use leaseline::scenario::{self, Document, Errors, Scenario};
use leaseline::setting::Word;
use leaseline::trace::{MonitorConfig, RunInfo, Trace};

/// The most bytes that are read of a file. The parser has a lower limit.
const LONGEST: u64 = 1 << 20;

/// A scenario and its run.
pub(crate) struct Ran {
    pub(crate) run_info: RunInfo,
    pub(crate) config: MonitorConfig,
    pub(crate) trace: Trace,
    pub(crate) report: Report,
    pub(crate) warnings: Vec<String>,
}

/// Reads a scenario by its name in the gallery, its file or its link.
pub(crate) fn document(name: &str) -> Result<Document, BadInput> {
    if link::is_link(name) {
        return opened(name);
    }
    Document::parse(&text(name)?).map_err(|errors| bad_input(name, &errors))
}

/// Opens a link: the scenario in it or, if it has none, the scenario of the gallery that it names.
pub(crate) fn opened(link: &str) -> Result<Document, BadInput> {
    let error = match link::decode(link) {
        Ok(document) => return Ok(document),
        Err(error) => error,
    };
    let named = in_query(link, "scenario").filter(|_| error == LinkError::NoScenario);
    let Some(named) = named else { return Err(BadInput(format!("the link: {error}"))) };
    let Some(entry) = scenario::gallery().iter().find(|entry| entry.name == named) else {
        return Err(BadInput(format!("the link: {}", unknown(&named))));
    };
    let document = Document::parse(entry.json).map_err(|errors| bad_input(&named, &errors))?;
    variant(&named, document, in_query(link, "variant").as_deref())
}

/// A variant of the document that was read under that name, or the document as it is.
pub(crate) fn variant(
    name: &str,
    document: Document,
    variant: Option<&str>,
) -> Result<Document, BadInput> {
    match variant {
        Some(variant) => document.variant(variant).map_err(|errors| bad_input(name, &errors)),
        None => Ok(document),
    }
}

/// Returns the first value of a name in the query of an address.
fn in_query(address: &str, name: &str) -> Option<String> {
    let address = link::trimmed(address).split('#').next()?;
    let (_, query) = address.split_once('?')?;
    let mut pairs = form_urlencoded::parse(query.as_bytes());
    pairs.find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

/// Returns what a message calls the scenario.
pub(crate) fn shown(name: &str) -> &str {
    match name {
        "-" => "standard input",
        _ if link::is_link(name) => "the link",
        _ => name,
    }
}

/// Lists errors, one a line, each with the name of the scenario.
pub(crate) fn bad_input(name: &str, errors: &Errors) -> BadInput {
    let name = shown(name);
    let lines: Vec<String> = errors.0.iter().map(|error| format!("{name}: {error}")).collect();
    BadInput(lines.join("\n"))
}

/// Runs a scenario.
pub(crate) fn ran(name: &str, scenario: &Scenario) -> Result<Ran, BadInput> {
    let compiled = scenario::compile(scenario).map_err(|errors| bad_input(name, &errors))?;
    let plan = compiled.plan;
    let trace = scenario::simulate(&plan);
    let mut warnings = compiled.warnings;
    warnings.extend(scenario::unmatched_faults(&plan, &trace));
    let config = plan.config();
    let report = Report::new(&plan.run_info, &config, &trace);
    Ok(Ran { run_info: plan.run_info, config, trace, report, warnings })
}

/// Returns the scenario of a document, without a name, and its variants.
pub(crate) fn runs(
    document: &Document,
) -> impl Iterator<Item = (Option<&str>, &Scenario, Option<&Expectation>)> {
    let variants = document
        .variants
        .iter()
        .map(|variant| (Some(variant.name.as_str()), &variant.scenario, variant.expect.as_ref()));
    [(None, &document.scenario, document.expect.as_ref())].into_iter().chain(variants)
}

fn text(name: &str) -> Result<String, BadInput> {
    if let Some(entry) = scenario::gallery().iter().find(|entry| entry.name == name) {
        return Ok(entry.json.to_owned());
    }
    if name == "-" {
        return standard_input();
    }
    match File::open(name) {
        Ok(file) => read(name, file),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            Err(BadInput(format!("{name}: there is no such file, and {}", unknown(name))))
        }
        Err(error) => Err(BadInput(format!("{name}: cannot be opened: {error}"))),
    }
}

/// Reads a file that is going to be changed.
pub(crate) fn file(name: &str) -> Result<String, BadInput> {
    let is_in_gallery = scenario::gallery_entry(name).is_some();
    if name == "-" || is_in_gallery || link::is_link(name) {
        let name = shown(name);
        return Err(BadInput(format!("{name}: is no file, so nothing can be written into it")));
    }
    text(name)
}

/// Reads all of standard input.
pub(crate) fn standard_input() -> Result<String, BadInput> {
    read("standard input", io::stdin().lock())
}

fn unknown(name: &str) -> String {
    let names: Vec<&str> = scenario::gallery().iter().map(|entry| entry.name).collect();
    let meant = scenario::closest(name, &names);
    let what = meant.map_or_else(
        || format!("it has {}", names.join(", ")),
        |meant| format!("did you mean {meant}?"),
    );
    format!("the gallery has no scenario of the name {name:?}; {what}")
}

fn read(name: &str, from: impl Read) -> Result<String, BadInput> {
    let mut bytes = Vec::new();
    if let Err(error) = from.take(LONGEST).read_to_end(&mut bytes) {
        return Err(BadInput(format!("{name}: cannot be read: {error}")));
    }
    if bytes.len() as u64 == LONGEST {
        return Err(BadInput(format!("{name}: is far too long for a scenario (more than 1 MiB)")));
    }
    String::from_utf8(bytes).map_err(|error| {
        let place = error.utf8_error().valid_up_to();
        BadInput(format!("{name}: is not a text: no UTF-8 at byte {place}"))
    })
}

/// Returns a parser for an option that takes one of `T`'s keywords.
pub(crate) fn keyword<T: Word + Send + Sync>() -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(T::words())
        .try_map(|word| T::from_format_word(&word).ok_or("unknown value"))
}
