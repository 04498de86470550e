//! Runs the example code from each system's reference card against real servers. The examples get a
//! fencing token and check it on writes.
//!
//! A snippet is the code between the markers `shown, with PACKAGE` and `end`. The rest of the
//! program sets up the connection and prints the results as numbers. A program fails if its
//! snippet is unsafe when the client pauses between two statements; see `snippets/pauses.py`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, anyhow, ensure};
use leaseline_verify::conformance::{Probe, Snippet};

use crate::cluster::Cluster;
use crate::package_path;
use crate::script::Service;
use crate::systems::System;

/// The maximum number of lines that fit on a card.
const MAX_LINES: usize = 14;

/// Runs all snippets for a system.
pub fn run(system: &'static System) -> Result<Vec<Snippet>> {
    let model =
        leaseline::model::service::System::ALL.iter().find(|model| model.keyword == system.key);
    let server_count = model.map_or(1, |model| model.nodes.default);
    let cluster = Cluster::start(system, server_count, &Service::default())?;
    let database = Cluster::start_storage()?;
    let storage = database.addresses().remove(0);
    // Systems without tokens can get one from the database.
    let mut addresses = cluster.addresses();
    addresses.push(storage.clone());
    let addresses: Vec<_> = addresses.iter().map(String::as_str).collect();
    let address = addresses[0];
    let mut snippets = Vec::new();
    for language in ["py", "go"] {
        let find = |dir: &str, name: &str| {
            let path = package_path(&format!("snippets/{dir}/{name}.{language}"));
            path.exists().then_some(path)
        };
        let Some(take_lock) = find(system.key, "take_lock") else { continue };
        let tokens = [
            run_for_numbers(&take_lock, &addresses)?[0],
            run_for_numbers(&take_lock, &addresses)?[0],
        ];
        let [old, new] = tokens;
        ensure!(old < new, "{}: token {new} follows {old}", take_lock.display());
        let result = format!("The first holder got token {old}, and a later one got {new}.");
        snippets.push(extract(&take_lock, "Get the token", &result)?);
        if let Some(fence) = find("database", "fence") {
            let tokens = tokens.map(|token| token.to_string());
            check_only_first_applies(&fence, &[&storage, &tokens[1], &tokens[0]])?;
            let result = format!("Token {new} was accepted, then token {old} was rejected.");
            snippets.push(extract(&fence, "Check it in a database", &result)?);
        }
        if let Some(own_store) = find(system.key, "own_store") {
            check_only_first_applies(&own_store, &[address])?;
            let result = "The holder's write was applied, and the former holder's was rejected.";
            let title = format!("Check it in {} itself", system.name);
            snippets.push(extract(&own_store, &title, result)?);
        }
        if let Some(program) = find("database", "idempotency_key") {
            check_only_first_applies(&program, &[&storage])?;
            let result = "The charge added 1 row, and the retry added none.";
            snippets.push(extract(&program, "Without tokens: an idempotency key", result)?);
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
        let stdout = output(&program, &[&address])?;
        let id = program.file_stem().unwrap_or_default().to_string_lossy().replace('_', "-");
        Ok(Probe { id, title: stdout.trim().to_owned() })
    };
    programs.into_iter().map(probe).collect()
}

/// Runs a program that writes twice, and fails unless only the first write is applied.
fn check_only_first_applies(program: &Path, arguments: &[&str]) -> Result<()> {
    let applied = run_for_numbers(program, arguments)?;
    ensure!(applied == [1, 0], "{}: expected [1, 0], found {applied:?}", program.display());
    Ok(())
}

/// Returns the path of the Python interpreter that has the client libraries installed.
pub fn python() -> PathBuf {
    package_path("../../.tools/conformance/bin/python")
}

/// Runs a program and returns its standard output.
fn output(program: &Path, arguments: &[&str]) -> Result<String> {
    let mut command = if is_go(program) {
        // Debian installs Go libraries as source code under this GOPATH.
        let mut command = Command::new("go");
        command.env("GO111MODULE", "off").env("GOPATH", "/usr/share/gocode").arg("run");
        command
    } else {
        let mut command = Command::new(python());
        command.env("PYTHONPATH", package_path("snippets")).env("PYTHONDONTWRITEBYTECODE", "1");
        command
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

/// Runs a program and parses its output as whitespace-separated integers.
fn run_for_numbers(program: &Path, arguments: &[&str]) -> Result<Vec<u64>> {
    let text = output(program, arguments)?;
    let numbers = text.split_whitespace().map(|number| Ok(number.parse()?));
    numbers.collect()
}

/// Extracts the marked part of a program.
fn extract(program: &Path, title: &str, result: &str) -> Result<Snippet> {
    let text = fs::read_to_string(program)?;
    let invalid = |message: &str| anyhow!("{}: {message}", program.display());
    let (_, rest) = text.split_once(" shown, with ").ok_or_else(|| invalid("no start marker"))?;
    let (package, rest) = rest.split_once('\n').ok_or_else(|| invalid("empty snippet"))?;
    let mut version_query =
        if is_go(program) { Command::new("dpkg-query") } else { Command::new(python()) };
    if is_go(program) {
        version_query.args(["-W", "-f", "${Version}", package]);
    } else {
        let script = format!("from importlib.metadata import version; print(version('{package}'))");
        version_query.args(["-c", &script]);
    }
    let version = String::from_utf8_lossy(&version_query.output()?.stdout).trim().to_owned();
    // Name a Go library by its import path, and strip Debian's epoch and revision from the version.
    let import =
        text.lines().filter_map(|line| line.split('"').nth(1)).find(|path| path.contains('.'));
    let name = if is_go(program) { import.unwrap_or(package) } else { package };
    let version = version.rsplit(':').next().and_then(|version| version.split('-').next());
    Ok(Snippet {
        title: title.to_owned(),
        language: if is_go(program) { "Go" } else { "Python" }.to_owned(),
        client: format!("{name} {}", version.unwrap_or_default()),
        code: marked_code(rest).with_context(|| program.display().to_string())?,
        result: result.to_owned(),
    })
}

/// Returns the lines of `text` up to the end marker, without their common indentation.
pub fn marked_code(text: &str) -> Result<String> {
    let lines: Vec<_> =
        text.lines().take_while(|line| !matches!(line.trim(), "# end" | "// end")).collect();
    let nonblank_lines = lines.iter().filter(|line| !line.trim().is_empty());
    let indent = nonblank_lines.map(|line| line.len() - line.trim_start().len()).min().unwrap_or(0);
    let code: Vec<_> = lines.iter().map(|line| line.get(indent..).unwrap_or_default()).collect();
    let code = code.join("\n").trim_end().to_owned();
    ensure!(code.lines().count() <= MAX_LINES, "a card has room for {MAX_LINES} lines:\n{code}");
    Ok(code)
}
