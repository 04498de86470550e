//! `leaseline new`: builds a scenario from the three questions of "Check my design".

use std::path::PathBuf;

use leaseline::Scenario;
use leaseline::analysis::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline::model::service::System;
use leaseline::scenario::{Keyword as _, Preset, Service, closest, parse_duration, print};
use leaseline::sim::time::Duration;
use serde_json::{Value, json};

use crate::input::keyword;
use crate::output::{Output, scenario_file_text, write_file};
use crate::{Error, Result};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// What do you lock with? A preset or a lock service. Omit it to list them with their settings.
    lock: Option<String>,
    /// Settings under the library's own names, such as LeaseDuration=30s.
    #[arg(value_name = "SETTING=VALUE")]
    settings: Vec<String>,
    /// What does the holder do? An effect sends or charges something. With `failover`, only
    /// availability matters.
    #[arg(long, default_value = "overwrite", value_parser = keyword::<Work>(), requires = "lock")]
    work: Work,
    /// How long does the work take?
    #[arg(long, value_name = "DURATION", value_parser = parse_duration, requires = "lock")]
    #[arg(default_value_t = Questionnaire::DEFAULT_DURATION)]
    takes: Duration,
    /// What does the target check?
    #[arg(long, default_value = "none", value_parser = keyword::<TargetCheck>(), requires = "lock")]
    check: TargetCheck,
    /// Write the scenario to this file instead of standard output.
    #[arg(short, long, value_name = "FILE", requires = "lock")]
    output: Option<PathBuf>,
}

pub(crate) fn new(arguments: &Arguments) -> Result<Output> {
    let Some(lock) = &arguments.lock else { return Ok(Output::text(list_locks())) };
    // The questionnaire calls the target's check its guard.
    let Arguments { work, takes: duration, check: guard, .. } = *arguments;
    let service = parse_service(lock, &arguments.settings)?;

    let choices = TargetCheck::choices(service.system, work);
    if !choices.contains(&guard) {
        let allowed = choices.iter().map(|guard| guard.keyword()).collect::<Vec<_>>().join(", ");
        let work = work.keyword();
        let found = guard.keyword();
        return Err(Error(format!(
            "--check: with {lock} and --work {work}, must be one of {allowed} (found {found})"
        )));
    }

    let invalid = |errors| Error::invalid(lock, &errors);
    let scenario = Questionnaire { service, work, duration, guard }.scenario().map_err(invalid)?;
    let text = scenario_file_text(&print(&scenario));

    let mut output = Output::default();
    output.warn(lock, &scenario.run().map_err(invalid)?.warnings);
    match &arguments.output {
        Some(file) => write_file(file, &text)?,
        None => output.stdout = text,
    }
    Ok(output)
}

/// Parses the lock and its settings as the `service` of a scenario file.
fn parse_service(lock: &str, settings: &[String]) -> Result<Service> {
    // Going through the file format gives the same validation and suggestions as for a file.
    let mut keys = json!({});
    for setting in settings {
        let error = || Error(format!("a setting must be SETTING=VALUE (found \"{setting}\")"));
        let (name, value) = setting.split_once('=').ok_or_else(error)?;
        keys[name] = match value.parse::<u64>() {
            Ok(number) => Value::from(number),
            Err(_) => Value::from(value),
        };
    }

    let service = if Preset::named(lock).is_some() {
        keys["name"] = lock.into();
        json!({ "preset": keys })
    } else if System::from_keyword(lock).is_some() {
        keys["system"] = lock.into();
        keys
    } else {
        return Err(unknown_lock(lock));
    };
    let file = json!({ "leaseline": 1, "service": service, "clients": [] });
    let scenario: Scenario =
        serde_json::from_value(file).map_err(|error| Error(format!("{lock}: {error}")))?;
    Ok(scenario.service)
}

fn unknown_lock(lock: &str) -> Error {
    let hint = match closest(lock, &[Preset::names(), System::keywords()].concat()) {
        Some(name) => format!("; did you mean \"{name}\"?"),
        None => format!("\n\n{}", list_locks()),
    };
    Error(format!("{lock}: unknown preset or lock service{hint}"))
}

fn list_locks() -> String {
    const SYSTEMS_PER_LINE: usize = 6;
    let width = Preset::names().into_iter().map(str::len).max().unwrap_or(0);
    let mut text = "Presets, with their default settings:\n".to_owned();
    for preset in Preset::all() {
        text += &format!("  {:width$} ", preset.name);
        for setting in &preset.settings {
            text += &format!(" {}={}", setting.name, setting.default);
        }
        text.push('\n');
    }

    text.push_str("\nLock services, which take settings such as ttl=30s:\n");
    let mut systems = System::keywords();
    // A preset hides a lock service with the same name.
    systems.retain(|system| Preset::named(system).is_none());
    for line in systems.chunks(SYSTEMS_PER_LINE) {
        text += &format!("  {}\n", line.join("  "));
    }

    text.push_str("\nExample:\n");
    text + "  leaseline new client-go LeaseDuration=30s --check token | leaseline explore -\n"
}
