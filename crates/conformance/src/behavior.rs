//! Behaviors: what is tried of each system, and what it did. `behaviors/` holds the first, written by
//! hand, `answers/` the second, written by `record`.

use std::fs;
use std::io::{Error, Result};
use std::path::PathBuf;
use std::sync::Mutex;
use std::thread;

use leaseline::scenario::json::print_readable;
use leaseline::time::Duration;
use serde_json::{Value, json};

use crate::conformance::{Answer, differences, recorded, within};
use crate::play::play;
use crate::snippets;
use crate::systems::{ALL, System, named};
use crate::time;

/// How many behaviors are played at the same time. Most of it is waiting for leases to expire.
const AT_ONCE: usize = 6;

/// A file of this package.
pub fn file(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(name)
}

/// Plays everything that is to be tried of these systems (all, if none is named) and writes down what
/// they did. `etcd/expiry` is one behavior alone, which is printed and not written.
pub fn record(words: &[&str]) -> Result<()> {
    for word in
        if words.is_empty() { ALL.map(|system| system.word).to_vec() } else { words.to_vec() }
    {
        let (word, only) = word.split_once('/').unwrap_or((word, ""));
        let system =
            named(word).ok_or_else(|| Error::other(format!("there is no system `{word}`")))?;
        let text = fs::read_to_string(file(&format!("behaviors/{word}.json")))?;
        let behaviors: Vec<Value> = serde_json::from_str(&text)?;
        let chosen: Vec<_> =
            behaviors.iter().filter(|it| only.is_empty() || it["id"] == only).collect();
        let answers = try_all(system, &chosen)?;
        tell_changes(word, &answers);
        if !only.is_empty() {
            println!("{}", print_readable(&json!(answers), 0, 0));
            continue;
        }
        let text = print_readable(
            &json!({
                "system": system.name,
                "version": (system.version)()?,
                "day": today()?,
                "behaviors": answers,
            "found": snippets::find_out(system)?,
            "snippets": snippets::run(system)?,
            }),
            0,
            0,
        ) + "\n";
        fs::write(file(&format!("answers/{word}.json")), text)?;
    }
    Ok(())
}

/// Runs only the code that the page shows for these systems, and writes down what it did.
pub fn record_snippets(words: &[&str]) -> Result<()> {
    for word in words {
        let system =
            named(word).ok_or_else(|| Error::other(format!("there is no system `{word}`")))?;
        let path = file(&format!("answers/{word}.json"));
        let mut answers: Value = serde_json::from_str(&fs::read_to_string(&path)?)?;
        answers["snippets"] = json!(snippets::run(system)?);
        fs::write(path, print_readable(&answers, 0, 0) + "\n")?;
    }
    Ok(())
}

/// Says what was answered differently than last time: a title may no longer be right then.
fn tell_changes(word: &str, answers: &[Value]) {
    let before = fs::read_to_string(file(&format!("answers/{word}.json"))).unwrap_or_default();
    let before: Value = serde_json::from_str(&before).unwrap_or_default();
    for behavior in before["behaviors"].as_array().into_iter().flatten() {
        let Some(now) = answers.iter().find(|now| now["id"] == behavior["id"]) else { continue };
        for change in differences(&recorded(behavior), &recorded(now), within(now)) {
            eprintln!("{word}/{}: last time {change}", now["id"].as_str().unwrap_or_default());
        }
    }
}

fn today() -> Result<String> {
    let output = std::process::Command::new("date").args(["-u", "+%F"]).output()?;
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Plays the behaviors, some at the same time, each with servers of its own.
fn try_all(system: &'static System, behaviors: &[&Value]) -> Result<Vec<Value>> {
    let next = Mutex::new(0..behaviors.len());
    let results = Mutex::new(vec![Value::Null; behaviors.len()]);
    thread::scope(|scope| {
        let work = || -> Result<()> {
            loop {
                let Some(place) = next.lock().map_err(|_| Error::other("a player failed"))?.next()
                else {
                    return Ok(());
                };
                let behavior = behaviors[place];
                let result = try_one(system, behavior).map_err(|error| {
                    Error::other(format!("{}/{}: {error}", system.word, behavior["id"]))
                })?;
                eprintln!("{}: {}", system.word, result["title"].as_str().unwrap_or_default());
                results.lock().map_err(|_| Error::other("a player failed"))?[place] = result;
            }
        };
        let players: Vec<_> =
            (0..AT_ONCE.min(behaviors.len())).map(|_| scope.spawn(work)).collect();
        for player in players {
            player.join().map_err(|_| Error::other("a player failed"))??;
        }
        Ok::<_, Error>(())
    })?;
    results.into_inner().map_err(|_| Error::other("a player failed"))
}

/// Plays a behavior as many times as it says.
fn try_one(system: &'static System, behavior: &Value) -> Result<Value> {
    let mut scenario = complete(system, &behavior["scenario"]);
    let n_servers = behavior["servers"].as_u64().unwrap_or(1) as usize;
    let frozen = &behavior["followers_frozen"];
    let mut answers = play(system, n_servers, frozen, &mut scenario)?;
    for _ in 1..behavior["rounds"].as_u64().unwrap_or(1) {
        for (known, other) in
            answers.iter_mut().zip(play(system, n_servers, frozen, &mut scenario.clone())?)
        {
            if (&known.to, &known.answer) != (&other.to, &other.answer) {
                return Err(Error::other(format!("once {known:?}, once {other:?}")));
            }
            known.at = (known.at.0.min(other.at.0), known.at.1.max(other.at.1));
        }
    }
    let title = title(behavior["title"].as_str().unwrap_or_default(), &answers)?;
    let answers: Vec<_> = answers.iter().map(print).collect();
    let mut result = json!({ "id": behavior["id"], "title": title, "within": behavior["within"] });
    if frozen.is_array() {
        result["followers_frozen"] = frozen.clone();
    }
    result["scenario"] = scenario;
    result["answers"] = json!(answers);
    Ok(result)
}

/// The scenario with what all of a system's have in common.
fn complete(system: &System, scenario: &Value) -> Value {
    let mut whole = json!({ "leaseline": 1, "service": { "system": system.word } });
    for (key, value) in scenario.as_object().into_iter().flatten() {
        match (key.as_str(), value.as_object()) {
            ("service", Some(settings)) => {
                let service = whole["service"].as_object_mut();
                service.into_iter().for_each(|it| it.extend(settings.clone()));
            }
            _ => whole[key] = value.clone(),
        }
    }
    for client in whole["clients"].as_array_mut().into_iter().flatten() {
        // Only so does a client show what it is answered after a loss.
        client["lease"]["on_loss"] = json!("ignore");
        // What a system's usual client does by itself is not asked here.
        if client["lease"]["renew_every"].is_null() {
            client["lease"]["renew_every"] = json!("never");
        }
    }
    whole
}

fn print(answer: &Answer) -> Value {
    let (from, to) = answer.at;
    let at = if from == to {
        json!(from.to_string())
    } else {
        json!({ "min": from.to_string(), "max": to.to_string() })
    };
    let mut printed = json!({ "to": answer.to, "answer": answer.answer, "at": at });
    if let Some(token) = answer.token {
        printed["token"] = json!(token);
    }
    printed
}

/// A title with what was measured in its places: `{B.acquire#1 token}`, or `{B.acquire#1 after 3s}`
/// for how long after an instant.
fn title(template: &str, answers: &[Answer]) -> Result<String> {
    let mut title = String::new();
    let mut pieces = template.split(['{', '}']);
    while let Some(text) = pieces.next() {
        title += text;
        let Some(place) = pieces.next() else { break };
        let words: Vec<_> = place.split(' ').collect();
        let answer = answers.iter().find(|answer| answer.to == words[0]);
        let answer = answer.ok_or_else(|| Error::other(format!("no answer to {}", words[0])))?;
        title += &match words[1..] {
            ["token"] => answer.token.map_or("none".to_owned(), |token| token.to_string()),
            ["after", instant] => {
                let zero = time(&json!(instant))?.as_micros() as u64;
                let seconds = |at: Duration| (at.micros() as f64 - zero as f64) / 1e6;
                let (from, to) = (seconds(answer.at.0), seconds(answer.at.1));
                if to - from < 0.05 {
                    format!("{to:.1} s")
                } else {
                    format!("{from:.1} to {to:.1} s")
                }
            }
            _ => answer.answer.clone(),
        };
    }
    Ok(title)
}
