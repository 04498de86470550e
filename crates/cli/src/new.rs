//! `leaseline new`: builds a scenario from the three questions of "Check my design".

use std::ffi::OsString;
use std::path::PathBuf;

use leaseline_design::questionnaire::{Habits, Questionnaire, TargetCheck, Work};
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{Keyword as _, Preset, Service, closest, parse_duration, print};
use leaseline_engine::sim::protocol::LeaseOverrides;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::{Errors, Scenario};
use serde_json::{Value, json};

use crate::input::keyword;
use crate::output::{FileKind, Output, scenario_file_text, write_file};
use crate::{Error, Result};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// What do you lock with? A library, or a lock service for any other library. Omit it to list
    /// them with their settings.
    lock: Option<String>,
    /// Settings under the library's own names, such as LeaseDuration=30s. A lock service takes ttl,
    /// renew_every, acquire_timeout (0s tries only once) and on_loss (ignore, stop or restart). Redlock
    /// has five servers, unless you give a number such as nodes=1.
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
    /// Is it a cron job? Then both clients try the lock once in each period of this length.
    #[arg(long, value_name = "DURATION", value_parser = parse_period, requires = "lock")]
    every: Option<Duration>,
    /// What does the target check? An idempotency key can join another check, as in
    /// `version,idempotency-key`.
    #[arg(long, default_value = "none", value_parser = keyword::<TargetCheck>(), requires = "lock")]
    #[arg(value_delimiter = ',')]
    check: Vec<TargetCheck>,
    /// Write the scenario to this file instead of standard output.
    #[arg(short, long, value_name = "FILE", requires = "lock")]
    output: Option<PathBuf>,
}

fn parse_period(text: &str) -> std::result::Result<Duration, String> {
    match parse_duration(text).map_err(|error| error.to_string())? {
        Duration::ZERO => Err("must be longer than 0s".to_owned()),
        period => Ok(period),
    }
}

pub(crate) fn new(arguments: &Arguments) -> Result<Output> {
    let Some(lock) = &arguments.lock else { return Ok(Output::text(list_locks())) };
    let Arguments { work, takes: duration, every, .. } = *arguments;
    let Lock { service, mut habits } = Lock::parse(lock, &arguments.settings)?;

    let choices = TargetCheck::choices(&service, work);
    if let Some(guard) = arguments.check.iter().find(|guard| !choices.contains(guard)) {
        let keywords: Vec<_> = choices.iter().map(|guard| guard.keyword()).collect();
        let allowed = match keywords[..] {
            [only] => only.to_owned(),
            _ => format!("one of {}", keywords.join(", ")),
        };
        let work = work.keyword();
        let found = guard.keyword();
        let reason = TargetCheck::limit(&service).map(|it| format!(". {it}")).unwrap_or_default();
        return Err(Error(format!(
            "--check: with {lock} and --work {work}, must be {allowed} (found {found}){reason}"
        )));
    }

    let guard = match arguments.check[..] {
        [guard] => guard,
        [guard, TargetCheck::IdempotencyKey] | [TargetCheck::IdempotencyKey, guard]
            if let Some(checks) = guard.with_key() =>
        {
            habits.target_checks = checks;
            guard
        }
        _ => {
            let found: Vec<_> = arguments.check.iter().map(|guard| guard.keyword()).collect();
            return Err(Error(format!(
                "--check: must be one check, or one check and idempotency-key (found {})",
                found.join(", ")
            )));
        }
    };

    let invalid = |mut errors: Errors| {
        errors.0.retain(|error| !is_repeated(&error.path));
        Error(in_users_terms(&Error::invalid(lock, &errors).0))
    };
    let scenario = Questionnaire { service, work, duration, every, guard, habits }
        .scenario()
        .map_err(invalid)?;
    let text = scenario_file_text(&print(&scenario));

    let mut output = Output::default();
    let warnings = scenario.run().map_err(invalid)?.warnings;
    let warnings = warnings.iter().filter(|warning| !is_repeated(&warning.path));
    let warnings: Vec<_> = warnings.map(|warning| in_users_terms(&warning.to_string())).collect();
    output.warn(lock, &warnings);
    match &arguments.output {
        Some(file) if file.is_file() => {
            return Err(Error(format!(
                "{}: already exists. It is unchanged; use another file",
                file.display()
            )));
        }
        Some(file) if file.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("svg")) => {
            return Err(Error(format!(
                "{}: `new` writes JSON. Write a .json file, and draw it with `leaseline svg`",
                file.display()
            )));
        }
        Some(file) => write_file(file, FileKind::Scenario, &text)?,
        None => output.stdout = text,
    }
    Ok(output)
}

/// Returns whether `path` is in the second client's settings, which are the same as the first's.
fn is_repeated(path: &str) -> bool {
    path.starts_with("clients[1].lease.")
}

/// Shortens the paths in a message to the names that the user wrote.
fn in_users_terms(message: &str) -> String {
    message.replace("clients[0].lease.", "")
}

/// Rewrites a library's own flags, such as `--leader-elect-lease-duration 30s`, as settings. The
/// argument parser would take them for options of this program.
pub(crate) fn with_flags_as_settings(words: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut words = words.peekable();
    let mut rewritten: Vec<OsString> = Vec::new();
    while let Some(word) = words.next() {
        let is_for_new = rewritten.get(1).is_some_and(|command| command == "new");
        let flag = word.to_str().and_then(|word| word.strip_prefix("--")).filter(|flag| {
            let name = flag.split_once('=').map_or(*flag, |(name, _)| name);
            is_for_new && Preset::all().iter().any(|preset| preset.find_setting(name).is_some())
        });
        let Some(flag) = flag else {
            rewritten.push(word);
            continue;
        };
        let mut setting = OsString::from(flag);
        if let Some(value) = words.next_if(|_| !flag.contains('=')) {
            setting.push("=");
            setting.push(value);
        }
        rewritten.push(setting);
    }
    rewritten
}

/// The answer to "What do you lock with?".
struct Lock {
    service: Service,
    habits: Habits,
}

impl Lock {
    /// Parses the name of a library or a lock service, and its settings.
    fn parse(name: &str, settings: &[String]) -> Result<Self> {
        let is_library = Preset::named(name).is_some();
        if !is_library && System::from_keyword(name).is_none() {
            return Err(unknown_lock(name));
        }

        // Going through the file format gives the same validation and suggestions as for a file.
        let mut keys = json!({});
        let mut lease = json!({});
        let mut habits = Habits::default();
        let mut node_count = None;
        for setting in settings {
            let error = || Error(format!("a setting must be SETTING=VALUE (found \"{setting}\")"));
            let (key, text) = setting.split_once('=').ok_or_else(error)?;
            let duration = parse_duration(text).ok();
            let value = match (text.parse::<u64>(), duration) {
                (Ok(number), _) => Value::from(number),
                (_, Some(duration)) => Value::from(duration.to_string()),
                _ => Value::from(text),
            };
            if key == "nodes" {
                node_count = Some(value);
            } else if is_library || key == "ttl" || !is_lease_key(key) {
                keys[key] = value;
            } else if key == "acquire_timeout" && (text == "0" || duration == Some(Duration::ZERO))
            {
                habits.tries_once = Some(true);
            } else {
                lease[key] = value;
            }
        }

        keys[if is_library { "name" } else { "system" }] = name.into();
        let mut service = if is_library { json!({ "preset": keys }) } else { keys };
        if let Some(count) = node_count {
            service["nodes"] = count;
        }
        let client = json!({ "name": "A", "lease": lease, "steps": [] });
        let file = json!({ "leaseline": 1, "service": service, "clients": [client] });
        let scenario: Scenario = serde_json::from_value(file).map_err(|error| {
            let message = in_users_terms(&error.to_string());
            Error(format!("{name}: {message}"))
        })?;
        habits.lease = scenario.clients[0].lease;
        Ok(Self { service: scenario.service, habits })
    }
}

/// Returns whether `key` is a setting of the clients, or looks like a misspelling of one that the
/// questions ask about.
fn is_lease_key(key: &str) -> bool {
    LeaseOverrides::KEYS.contains(&key) || closest(key, &ASKED_KEYS).is_some()
}

const ASKED_KEYS: [&str; 3] = ["renew_every", "acquire_timeout", "on_loss"];

/// Parts of the names of job queues, whose vendor or store would suggest the wrong lock service.
const QUEUE_WORDS: &[&str] = &[
    "asynq",
    "beanstalk",
    "celery",
    "dramatiq",
    "hangfire",
    "jetstream",
    "mq",
    "pgboss",
    "pubsub",
    "queue",
    "resque",
    "servicebus",
    "sidekiq",
    "tasks",
];

/// Suggests the entry that is nearest to an unknown name, and the way to enter any other library.
fn unknown_lock(lock: &str) -> Error {
    let lock_lowercase = lock.to_lowercase();
    let names = [Preset::names(), System::keywords()].concat();
    let misspelled = closest(&lock_lowercase, &names);
    // A library is usually named after its lock service, as in `ioredis-lock` or `python-etcd3`.
    let is_related = |name: &&str| {
        let stem = name.split('-').next().unwrap_or(name);
        lock_lowercase.contains(stem) || (lock.len() > 2 && name.contains(&lock_lowercase))
    };
    let letters = lock_lowercase.replace(['-', '_', '/'], "");
    let names_queue = QUEUE_WORDS.iter().any(|word| letters.contains(word));
    let is_queue =
        |system: &&System| Service { system: **system, ..Service::default() }.is_job_queue();
    let queue = System::ALL.iter().find(is_queue).filter(|_| names_queue).map(|it| it.keyword);
    let service = queue.or_else(|| System::keywords().into_iter().find(is_related));
    let related = service.or_else(|| Preset::names().into_iter().find(is_related));
    let hint = match misspelled.or(related) {
        Some(name) => format!("; did you mean \"{name}\"?"),
        None => ".".to_owned(),
    };
    let example = service.unwrap_or(Service::default().system.keyword);
    Error(format!(
        "{lock}: unknown library or lock service{hint}\n\
         For any other library, name its lock service: \
         leaseline new {example} ttl=30s renew_every=10s\n\
         `leaseline new` lists them all."
    ))
}

fn list_locks() -> String {
    const SYSTEMS_PER_LINE: usize = 6;
    let width = Preset::names().into_iter().map(str::len).max().unwrap_or(0);
    let mut text = "Libraries, with their default settings:\n".to_owned();
    for preset in Preset::all() {
        text += &format!("  {:width$} ", preset.name);
        for setting in &preset.settings {
            text += &format!(" {}={}", setting.name, setting.default);
        }
        text.push('\n');
    }

    text.push_str("\nFor any other library, name its lock service:\n");
    let mut systems = System::keywords();
    // A preset hides a lock service with the same name.
    systems.retain(|system| Preset::named(system).is_none());
    for line in systems.chunks(SYSTEMS_PER_LINE) {
        text += &format!("  {}\n", line.join("  "));
    }
    text + "
and say what you know of these:
  ttl=30s              How long does the lease last?
  renew_every=10s      How often does the holder renew it, if not `never`?
  renew_deadline=10s   Within what time must a renewal succeed? Kubernetes requires this.
  acquire_timeout=5s   How long does a waiter try? 0s tries once, `never` waits forever.
  on_loss=ignore       What happens when the lease is lost: ignore, stop or restart?

Examples:
  leaseline new client-go LeaseDuration=30s --check token | leaseline explore -
  leaseline new redis ttl=30s renew_every=15s --takes 2m | leaseline explore -
"
}
