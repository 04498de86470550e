//! The code that a system's card shows, run against real servers: how a client gets its fencing
//! token, and how the token is checked where one writes.
//!
//! A snippet is the part of a program between two marks, `shown, with PACKAGE` and `end`. What
//! surrounds it connects, takes the lock twice, and prints numbers.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, anyhow};
use leaseline_verify::conformance::{Probe, Snippet};

use crate::cluster::Cluster;
use crate::package_path;
use crate::script::Service;
use crate::systems::System;

/// More lines do not fit on a card.
const MAX_LINES: usize = 11;

/// Runs all snippets for a system.
pub fn run(system: &'static System) -> Result<Vec<Snippet>> {
    let n_servers = leaseline::lease::System::ALL.iter().find(|model| model.word == system.key);
    let n_servers = n_servers.map_or(1, |model| model.nodes.0);
    let cluster = Cluster::start(system, n_servers, &Service::default())?;
    let database = Cluster::start_storage()?;
    let storage = database.addresses().remove(0);
    // Where there is no token, a database may give one.
    let mut addresses = cluster.addresses();
    addresses.push(storage.clone());
    let addresses: Vec<_> = addresses.iter().map(String::as_str).collect();
    let address = addresses[0];
    let mut snippets = Vec::new();
    for language in ["py", "go"] {
        let find = |folder: &str, name: &str| {
            let path = package_path(&format!("snippets/{folder}/{name}.{language}"));
            path.exists().then_some(path)
        };
        let Some(take_lock) = find(system.key, "take_lock") else { continue };
        let tokens = [numbers(&take_lock, &addresses)?[0], numbers(&take_lock, &addresses)?[0]];
        let [old, new] = tokens;
        let result = format!("The first holder got token {old}, the next one {new}.");
        snippets.push(extract(&take_lock, "Get the token", &result)?);
        if let Some(fence) = find("database", "fence") {
            let tokens = tokens.map(|token| token.to_string());
            let changed = numbers(&fence, &[&storage, &tokens[1], &tokens[0]])?;
            let [first, then] = [0, 1].map(|index| rows(changed[index]));
            let result = format!("Token {new} changed {first}, then token {old} changed {then}.");
            snippets.push(extract(&fence, "Check it in a database", &result)?);
        }
        if let Some(own_store) = find(system.key, "own_store") {
            let done = numbers(&own_store, &[address])?;
            let [holders, late] = [0, 1].map(|index| applied(done[index]));
            let result = format!("The holder's write was {holders}, the former holder's {late}.");
            let title = format!("Check it in {} itself", system.name);
            snippets.push(extract(&own_store, &title, &result)?);
        }
        if let Some(key) = find("database", "idempotency_key") {
            let done = numbers(&key, &[&storage])?;
            let [first, second] = [0, 1].map(|index| rows(done[index]));
            let result = format!("The charge added {first}, its repetition {second}.");
            snippets.push(extract(&key, "Without tokens: an idempotency key", &result)?);
        }
    }
    Ok(snippets)
}

/// Runs the programs that test what a scenario cannot express.
pub fn run_probes(system: &'static System) -> Result<Vec<Probe>> {
    let cluster = Cluster::start(system, 1, &Service::default())?;
    let address = cluster.addresses().remove(0);
    let Ok(programs) = fs::read_dir(package_path(&format!("probes/{}", system.key))) else {
        return Ok(Vec::new());
    };
    let mut programs: Vec<_> = programs.flatten().map(|entry| entry.path()).collect();
    programs.sort();
    let probe = |program: PathBuf| {
        let found = output(&program, &[&address])?;
        let id = program.file_stem().unwrap_or_default().to_string_lossy().replace('_', "-");
        Ok(Probe { id, title: found.trim().to_owned() })
    };
    programs.into_iter().map(probe).collect()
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
    package_path("../../.tools/conformance/bin/python")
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
    Err(anyhow!("{}: {text}{errors}", program.display()))
}

fn is_go(program: &Path) -> bool {
    program.extension().is_some_and(|extension| extension == "go")
}

/// Runs a program that prints numbers: one, or two.
fn numbers(program: &Path, arguments: &[&str]) -> Result<Vec<u64>> {
    let text = output(program, arguments)?;
    let numbers = text.split_whitespace().map(|number| Ok(number.parse()?));
    numbers.collect()
}

/// Extracts the marked part of a program.
fn extract(program: &Path, title: &str, result: &str) -> Result<Snippet> {
    let text = fs::read_to_string(program)?;
    let invalid = |what: &str| anyhow!("{}: {what}", program.display());
    let (_, rest) = text.split_once(" shown, with ").ok_or_else(|| invalid("shows nothing"))?;
    let (package, rest) = rest.split_once('\n').ok_or_else(|| invalid("shows nothing"))?;
    let lines: Vec<_> =
        rest.lines().take_while(|line| !matches!(line.trim(), "# end" | "// end")).collect();
    if lines.len() > MAX_LINES {
        return Err(invalid("shows too many lines for a card"));
    }
    let mut versions =
        if is_go(program) { Command::new("dpkg-query") } else { Command::new(python()) };
    if is_go(program) {
        versions.args(["-W", "-f", "${Version}", package]);
    } else {
        let script = format!("from importlib.metadata import version; print(version('{package}'))");
        versions.args(["-c", &script]);
    }
    let version = String::from_utf8_lossy(&versions.output()?.stdout).trim().to_owned();
    // Go names a library by its import; Debian adds numbers of its own to a version.
    let import =
        text.lines().filter_map(|line| line.split('"').nth(1)).find(|path| path.contains('.'));
    let name = if is_go(program) { import.unwrap_or(package) } else { package };
    let version = version.rsplit(':').next().and_then(|version| version.split('-').next());
    let indent = lines.iter().filter(|line| !line.trim().is_empty());
    let indent = indent.map(|line| line.len() - line.trim_start().len()).min().unwrap_or(0);
    let code: Vec<_> = lines.iter().map(|line| line.get(indent..).unwrap_or_default()).collect();
    Ok(Snippet {
        title: title.to_owned(),
        language: if is_go(program) { "Go" } else { "Python" }.to_owned(),
        client: format!("{name} {}", version.unwrap_or_default()),
        code: code.join("\n").trim_end().to_owned(),
        result: result.to_owned(),
    })
}
