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
use leaseline_engine::model::service;
use leaseline_verify::conformance::{Probe, Snippet};

use crate::cluster::Cluster;
use crate::package_path;
use crate::script::Service;
use crate::systems::System;

/// The maximum number of lines that fit on a card.
const MAX_LINES: usize = 14;

/// Runs all snippets for a system.
pub fn run(system: &'static System) -> Result<Vec<Snippet>> {
    // Start as many servers as the model has by default.
    let model = service::System::ALL.iter().find(|model| model.keyword == system.key);
    let server_count = model.map_or(1, |model| model.nodes.default);
    let cluster = Cluster::start(system, server_count, &Service::default())?;
    let database = Cluster::start_storage()?;
    let storage = database.addresses().remove(0);

    // Systems without tokens can get one from the database.
    let mut addresses = cluster.addresses();
    addresses.push(storage.clone());
    let addresses: Vec<_> = addresses.iter().map(String::as_str).collect();
    let first_server = addresses[0];

    let mut snippets = Vec::new();
    for language in ["py", "go"] {
        let find = |dir: &str, name: &str| {
            let path = package_path(&format!("snippets/{dir}/{name}.{language}"));
            path.exists().then_some(path)
        };

        // Each run of this program takes the lock and prints its token.
        let Some(take_lock) = find(system.key, "take_lock") else { continue };
        let old_token = run_for_numbers(&take_lock, &addresses)?[0];
        let new_token = run_for_numbers(&take_lock, &addresses)?[0];
        ensure!(
            old_token < new_token,
            "{}: token {new_token} follows {old_token}",
            take_lock.display()
        );
        let result =
            format!("The first holder got token {old_token}, and a later one got {new_token}.");
        snippets.push(extract(&take_lock, "Get the token", &result)?);

        if let Some(fence) = find("database", "fence") {
            check_only_first_applies(
                &fence,
                &[&storage, &new_token.to_string(), &old_token.to_string()],
            )?;
            let result =
                format!("Token {new_token} was accepted, then token {old_token} was rejected.");
            snippets.push(extract(&fence, "Check it in a database", &result)?);
        }
        if let Some(own_store) = find(system.key, "own_store") {
            check_only_first_applies(&own_store, &[first_server])?;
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
    // Only some systems have a directory of probes.
    let Ok(entries) = fs::read_dir(package_path(&format!("probes/{}", system.key))) else {
        return Ok(Vec::new());
    };
    let mut programs: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    programs.sort();

    let probe = |program: PathBuf| {
        let stdout = output(&program, &[&address])?;
        let id = program.file_stem().unwrap_or_default().to_string_lossy().replace('_', "-");
        Ok(Probe { id, title: stdout.trim().to_owned() })
    };
    programs.into_iter().map(probe).collect()
}

/// Runs a program that writes twice, and fails unless only the first write is applied. The program
/// prints 1 for each write that was applied, and 0 for each other.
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

    let (language, name, version) = if is_go(program) {
        ("Go", go_import_path(&text).unwrap_or(package), debian_version(package)?)
    } else {
        ("Python", package, python_version(package)?)
    };
    Ok(Snippet {
        title: title.to_owned(),
        language: language.to_owned(),
        client: format!("{name} {}", upstream_version(&version)),
        code: marked_code(rest).with_context(|| program.display().to_string())?,
        result: result.to_owned(),
    })
}

/// Returns the import path of the library in a Go program: the first quoted text with a dot.
fn go_import_path(source: &str) -> Option<&str> {
    source.lines().filter_map(|line| line.split('"').nth(1)).find(|path| path.contains('.'))
}

fn debian_version(package: &str) -> Result<String> {
    trimmed_stdout(Command::new("dpkg-query").args(["-W", "-f", "${Version}", package]))
}

fn python_version(package: &str) -> Result<String> {
    let script = format!("from importlib.metadata import version; print(version('{package}'))");
    trimmed_stdout(Command::new(python()).args(["-c", &script]))
}

fn trimmed_stdout(command: &mut Command) -> Result<String> {
    Ok(String::from_utf8_lossy(&command.output()?.stdout).trim().to_owned())
}

/// Strips Debian's epoch and revision from a version: `1:3.4.2-5` becomes `3.4.2`.
fn upstream_version(version: &str) -> &str {
    let without_epoch = version.rsplit_once(':').map_or(version, |(_, rest)| rest);
    without_epoch.split_once('-').map_or(without_epoch, |(upstream, _)| upstream)
}

/// Returns the lines of `text` up to the end marker, without their common indentation.
pub fn marked_code(text: &str) -> Result<String> {
    let lines: Vec<_> =
        text.lines().take_while(|line| !matches!(line.trim(), "# end" | "// end")).collect();
    let nonblank_lines = lines.iter().filter(|line| !line.trim().is_empty());
    let indent = nonblank_lines.map(|line| line.len() - line.trim_start().len()).min().unwrap_or(0);
    let dedented: Vec<_> =
        lines.iter().map(|line| line.get(indent..).unwrap_or_default()).collect();
    let code = dedented.join("\n").trim_end().to_owned();
    ensure!(code.lines().count() <= MAX_LINES, "a card has room for {MAX_LINES} lines:\n{code}");
    Ok(code)
}
