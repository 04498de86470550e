//! The code that a system's card shows, run against real servers: how a client gets its fencing
//! token, and how the token is checked where one writes.
//!
//! A snippet is the part of a program between two marks, `shown, with PACKAGE` and `end`. What
//! surrounds it connects, takes the lock twice, and prints numbers.

use std::fs;
use std::io::{Error, Result};
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};

use crate::behavior::file;
use crate::play::start_storage;
use crate::server::Folder;
use crate::stage::Stage;
use crate::systems::System;

/// More lines do not fit on a card.
const MOST_LINES: usize = 11;

/// Runs all snippets for a system.
pub fn run(system: &'static System) -> Result<Vec<Value>> {
    let (folder, storage_folder) = (Folder::new()?, Folder::new()?);
    let n_servers = leaseline::lease::System::ALL.iter().find(|it| it.word == system.word);
    let n_servers = n_servers.map_or(1, |it| it.nodes.0);
    let stage = Stage::open(system, n_servers, &folder.0, &json!({}))?;
    let storage = start_storage(&storage_folder)?;
    // Where there is no token, a database may give one.
    let mut places = stage.addresses();
    places.push(storage.address.clone());
    let places: Vec<_> = places.iter().map(String::as_str).collect();
    let address = places[0];
    let mut shown = Vec::new();
    for language in ["py", "go"] {
        let find = |folder: &str, name: &str| {
            let path = file(&format!("snippets/{folder}/{name}.{language}"));
            path.exists().then_some(path)
        };
        let Some(take_lock) = find(system.word, "take_lock") else { continue };
        let tokens = [numbers(&take_lock, &places)?[0], numbers(&take_lock, &places)?[0]];
        let [old, new] = tokens;
        let result = format!("The first holder got token {old}, the next one {new}.");
        shown.push(tell(&take_lock, "Get the token", &result)?);
        if let Some(fence) = find("database", "fence") {
            let tokens = tokens.map(|token| token.to_string());
            let changed = numbers(&fence, &[&storage.address, &tokens[1], &tokens[0]])?;
            let [first, then] = [0, 1].map(|place| rows(changed[place]));
            let result = format!("Token {new} changed {first}, then token {old} changed {then}.");
            shown.push(tell(&fence, "Check it in a database", &result)?);
        }
        if let Some(own_store) = find(system.word, "own_store") {
            let done = numbers(&own_store, &[address])?;
            let [holders, late] = [0, 1].map(|place| applied(done[place]));
            let result = format!("The holder's write was {holders}, the former holder's {late}.");
            let title = format!("Check it in {} itself", system.name);
            shown.push(tell(&own_store, &title, &result)?);
        }
        if let Some(key) = find("database", "idempotency_key") {
            let done = numbers(&key, &[&storage.address])?;
            let [first, second] = [0, 1].map(|place| rows(done[place]));
            let result = format!("The charge added {first}, its repetition {second}.");
            shown.push(tell(&key, "Without tokens: an idempotency key", &result)?);
        }
    }
    Ok(shown)
}

/// Runs the programs that find out what no scenario can ask. Each prints what it found.
pub fn find_out(system: &'static System) -> Result<Vec<Value>> {
    let folder = Folder::new()?;
    let stage = Stage::open(system, 1, &folder.0, &json!({}))?;
    let address = stage.addresses().remove(0);
    let Ok(programs) = fs::read_dir(file(&format!("probes/{}", system.word))) else {
        return Ok(Vec::new());
    };
    let mut programs: Vec<_> = programs.flatten().map(|entry| entry.path()).collect();
    programs.sort();
    let find_out = |program: PathBuf| {
        let found = output(&program, &[&address])?;
        let id = program.file_stem().unwrap_or_default().to_string_lossy().replace('_', "-");
        Ok(json!({ "id": id, "title": found.trim() }))
    };
    programs.into_iter().map(find_out).collect()
}

fn rows(n: u64) -> String {
    match n {
        0 => "none".to_owned(),
        1 => "1 row".to_owned(),
        n => format!("{n} rows"),
    }
}

fn applied(n: u64) -> &'static str {
    if n == 0 { "refused" } else { "applied" }
}

/// Python with the client libraries.
pub fn python() -> PathBuf {
    file("../../.tools/conformance/bin/python")
}

/// Runs a program and returns what it prints.
fn output(program: &Path, arguments: &[&str]) -> Result<String> {
    let mut command = if is_go(program) {
        // Debian's packages of Go libraries are sources in this place.
        let mut command = Command::new("go");
        command.env("GO111MODULE", "off").env("GOPATH", "/usr/share/gocode").arg("run");
        command
    } else {
        Command::new(python())
    };
    let output = command.arg(program).args(arguments).output()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() && !text.trim().is_empty() {
        return Ok(text);
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    Err(Error::other(format!("{}: {text}{errors}", program.display())))
}

fn is_go(program: &Path) -> bool {
    program.extension().is_some_and(|extension| extension == "go")
}

/// Runs a program that prints numbers: one, or two.
fn numbers(program: &Path, arguments: &[&str]) -> Result<Vec<u64>> {
    let text = output(program, arguments)?;
    let numbers = text.split_whitespace().map(|number| number.parse().map_err(Error::other));
    numbers.collect()
}

/// A snippet as the card shows it.
fn tell(program: &Path, title: &str, result: &str) -> Result<Value> {
    let text = fs::read_to_string(program)?;
    let wrong = |what: &str| Error::other(format!("{}: {what}", program.display()));
    let (_, rest) = text.split_once(" shown, with ").ok_or_else(|| wrong("shows nothing"))?;
    let (package, rest) = rest.split_once('\n').ok_or_else(|| wrong("shows nothing"))?;
    let lines: Vec<_> =
        rest.lines().take_while(|line| !matches!(line.trim(), "# end" | "// end")).collect();
    if lines.len() > MOST_LINES {
        return Err(wrong("shows too many lines for a card"));
    }
    let mut versions =
        if is_go(program) { Command::new("dpkg-query") } else { Command::new(python()) };
    if is_go(program) {
        versions.args(["-W", "-f", "${Version}", package]);
    } else {
        let ask = format!("from importlib.metadata import version; print(version('{package}'))");
        versions.args(["-c", &ask]);
    }
    let version = String::from_utf8_lossy(&versions.output()?.stdout).trim().to_owned();
    // Go names a library by its import; Debian adds numbers of its own to a version.
    let import = text.lines().filter_map(|line| line.split('"').nth(1)).find(|it| it.contains('.'));
    let name = if is_go(program) { import.unwrap_or(package) } else { package };
    let version = version.rsplit(':').next().and_then(|version| version.split('-').next());
    let indent = lines.iter().filter(|line| !line.trim().is_empty());
    let indent = indent.map(|line| line.len() - line.trim_start().len()).min().unwrap_or(0);
    let code: Vec<_> = lines.iter().map(|line| line.get(indent..).unwrap_or_default()).collect();
    Ok(json!({
        "title": title,
        "language": if is_go(program) { "Go" } else { "Python" },
        "client": format!("{name} {}", version.unwrap_or_default()),
        "code": code.join("\n").trim_end(),
        "result": result,
    }))
}
