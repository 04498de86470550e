//! Runs the test cases in `behaviors/` and records the results in `answers/`.

use std::fs;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use leaseline_engine::scenario::json::pretty_print;
use leaseline_engine::scenario::parse_duration;
use leaseline_verify::conformance::{Behavior, Observation, Recording, Response, Snippet};
use leaseline_verify::files;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::library::Suite;
use crate::systems::{self, System};
use crate::{runner, snippets};

/// The number of behaviors that run in parallel. They mostly wait for leases to expire.
const CONCURRENCY: usize = 6;

/// Records a system, such as `etcd`, or only some of its behaviors, such as `etcd/expiry,crash`.
pub fn record(target: &str) -> Result<()> {
    let (key, ids) = match target.split_once('/') {
        Some((key, ids)) => (key, Some(ids)),
        None => (target, None),
    };

    let mut behaviors = Behavior::load(key);
    let all_ids: Vec<_> = behaviors.iter().map(|behavior| behavior.id.clone()).collect();
    if let Some(ids) = ids {
        for id in ids.split(',') {
            ensure!(all_ids.iter().any(|known| known == id), "{key}: expected one of {all_ids:?}");
        }
        behaviors.retain(|behavior| ids.split(',').any(|id| id == behavior.id));
    }

    // A key names either a client library's suite, or a system with a client in this program.
    let mut recording = match Suite::find(key) {
        Some(suite) => suite.record(&behaviors)?,
        None => record_requests(systems::find(key)?, &behaviors)?,
    };
    if files::exists(&Recording::path(key)) {
        report_changes(key, &recording.behaviors);
        if ids.is_some() {
            recording = merge(Recording::load(key), recording, &all_ids);
        }
    }
    save(key, &recording)
}

/// Records a system through the runner's own client, one request at a time.
fn record_requests(system: &'static System, behaviors: &[Behavior]) -> Result<Recording> {
    // Make each behavior a task of its own, because their durations differ widely.
    let runs = behaviors.par_iter().with_max_len(1).map(|behavior| {
        observe(system, behavior).with_context(|| format!("{}/{}", system.key, behavior.id))
    });
    let pool = rayon::ThreadPoolBuilder::new().num_threads(CONCURRENCY).build()?;
    Ok(Recording {
        system: system.name.to_owned(),
        version: (system.version)()?,
        client: None,
        day: today()?,
        behaviors: pool.install(|| runs.collect::<Result<_>>())?,
        found: snippets::run_probes(system)?,
        snippets: snippets::run(system)?,
    })
}

/// Copies any behaviors and snippets missing in `new` from `old`. `order` lists the behaviors' ids.
fn merge(old: Recording, mut new: Recording, order: &[String]) -> Recording {
    // The new observations come first, so that they win over old ones with the same id.
    let mut observations: Vec<_> = new.behaviors.into_iter().chain(old.behaviors).collect();
    let take = |id: &String| {
        let index = observations.iter().position(|observation| observation.id == *id)?;
        Some(observations.remove(index))
    };
    new.behaviors = order.iter().filter_map(take).collect();

    let mut snippets = old.snippets;
    for snippet in new.snippets {
        let is_same =
            |old: &&mut Snippet| old.title == snippet.title && old.language == snippet.language;
        match snippets.iter_mut().find(is_same) {
            Some(old) => *old = snippet,
            None => snippets.push(snippet),
        }
    }
    Recording { snippets, ..new }
}

/// Returns the date in UTC, as `YYYY-MM-DD`.
pub fn today() -> Result<String> {
    let date = Command::new("date").args(["-u", "+%F"]).output()?.stdout;
    Ok(String::from_utf8(date)?.trim().to_owned())
}

/// Records only the example code of a system.
pub fn record_snippets(key: &str) -> Result<()> {
    let snippets = snippets::run(systems::find(key)?)?;
    save(key, &Recording { snippets, ..Recording::load(key) })
}

fn save(key: &str, recording: &Recording) -> Result<()> {
    let text = pretty_print(&json!(recording), 0, 0) + "\n";
    Ok(fs::write(files::root().join(Recording::path(key)), text)?)
}

/// Prints the responses that changed since the last recording. A behavior's title describes the
/// outcome, so a change may mean that the title needs rewriting.
fn report_changes(key: &str, observations: &[Observation]) {
    for old in Recording::load(key).behaviors {
        let new = observations.iter().filter(|new| new.id == old.id);
        for change in new.flat_map(|new| old.differences(&new.answers)) {
            eprintln!("Changed: {key}/{change}");
        }
    }
}

/// Runs a behavior as many times as it has rounds, and combines the results.
fn observe(system: &'static System, behavior: &Behavior) -> Result<Observation> {
    let mut scenario = with_defaults(system, &behavior.scenario);
    let mut answers = runner::run(system, behavior, &mut scenario)?;
    // Further rounds must give the same answers. They only widen the ranges of arrival times.
    for _ in 1..behavior.rounds.unwrap_or(1) {
        let round = runner::run(system, behavior, &mut scenario.clone())?;
        for (first, next) in answers.iter_mut().zip(round) {
            let agree = first.to == next.to && first.answer == next.answer;
            ensure!(agree, "the rounds disagree: {first:?}, then {next:?}");
            first.at = first.at.union(next.at);
        }
    }

    let title = render_title(&behavior.title, &answers);
    eprintln!("{}: {title}", system.key);
    Ok(Observation {
        id: behavior.id.clone(),
        title,
        within: behavior.within,
        followers_frozen: behavior.followers_frozen,
        not_modeled: behavior.not_modeled.clone(),
        scenario,
        answers,
    })
}

/// Adds the keys that all scenarios of a system share.
fn with_defaults(system: &System, partial: &Value) -> Value {
    let mut scenario = json!({ "leaseline": 1, "service": { "system": system.key } });
    for (key, value) in partial.as_object().into_iter().flatten() {
        match (&mut scenario[key], value.clone()) {
            (Value::Object(defaults), Value::Object(settings)) => defaults.extend(settings),
            (slot, value) => *slot = value,
        }
    }

    for client in scenario["clients"].as_array_mut().into_iter().flatten() {
        // Keep sending requests after losing the lock, to see how the server responds.
        client["lease"]["on_loss"] = json!("ignore");
        // Test the server, not the automatic renewal of its client library.
        if client["lease"]["renew_every"].is_null() {
            client["lease"]["renew_every"] = json!("never");
        }
    }
    scenario
}

/// Fills in the placeholders of a title:
///
/// - `{B.acquire#1}` is the answer to that request, such as "granted".
/// - `{B.acquire#1 token}` is its token.
/// - `{B.acquire#1 after 3s}` is the time from 3 s into the run until the response.
///
/// A placeholder without a response stays as it is, so that the run is saved and a test reports it.
pub fn render_title(template: &str, responses: &[Response]) -> String {
    let mut title = String::new();
    // The pieces alternate between text and placeholders.
    let mut pieces = template.split(['{', '}']);
    while let Some(text) = pieces.next() {
        title += text;
        let Some(placeholder) = pieces.next() else { break };
        title += &fill(placeholder, responses).unwrap_or_else(|| format!("{{{placeholder}}}"));
    }
    title
}

/// Returns the text for a placeholder, or `None` if it is malformed or names no response.
fn fill(placeholder: &str, responses: &[Response]) -> Option<String> {
    /// A narrower range of times, in seconds, is shown as one number.
    const MIN_RANGE: f64 = 0.05;

    let words: Vec<_> = placeholder.split(' ').collect();
    let (request, modifiers) = words.split_first()?;
    let response = responses.iter().find(|response| response.to == *request)?;
    Some(match modifiers {
        ["token"] => response.token.map_or("none".to_owned(), |token| token.to_string()),
        ["after", instant] => {
            let origin = parse_duration(instant).ok()?.seconds();
            let [min, max] = response.at.bounds().map(|at| at.seconds() - origin);
            if max - min < MIN_RANGE {
                format!("{max:.1} s")
            } else {
                format!("{min:.1} to {max:.1} s")
            }
        }
        _ => response.answer.clone(),
    })
}
