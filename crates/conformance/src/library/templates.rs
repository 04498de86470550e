//! Runs the presets' configuration templates against the real libraries.
//!
//! A *harness* is a small program with a marker for each template. It provides the names that the
//! template assumes, and prints what the library and the server made of the settings.

use std::collections::BTreeMap;
use std::fs;

use anyhow::{Context as _, Result, ensure};
use leaseline_verify::conformance::{TemplateCase, TemplateCheck, TemplateResult};
use leaseline_verify::files;
use tempfile::TempDir;

use super::server::Server;
use super::{Description, Suite};
use crate::record::today;

/// Runs the named checks, or all of them, even if an earlier one fails. A check that fails loses
/// its recorded result.
pub fn record(names: &[&str]) -> Result<()> {
    let mut checks = TemplateCheck::load_all();
    let known: Vec<_> = checks.iter().map(|check| check.name.as_str()).collect();
    for name in names {
        ensure!(known.contains(name), "unknown preset `{name}`; expected {}", known.join(", "));
    }
    checks.retain(|check| names.is_empty() || names.contains(&check.name.as_str()));

    let mut failed = Vec::new();
    for check in &checks {
        let outcome = run(check);
        let mut results = TemplateResult::load_all();
        match outcome {
            Ok(result) => {
                eprintln!("{}: passed with {}", check.name, result.client);
                results.insert(check.name.clone(), result);
            }
            Err(error) => {
                eprintln!("Error: {}: {error:#}", check.name);
                results.remove(&check.name);
                failed.push(check.name.as_str());
            }
        }
        let text = serde_json::to_string_pretty(&results)? + "\n";
        fs::write(files::root().join(TemplateResult::PATH), text)?;
    }
    ensure!(failed.is_empty(), "these templates failed: {}", failed.join(", "));
    Ok(())
}

fn run(check: &TemplateCheck) -> Result<TemplateResult> {
    let suite = Suite::find(&check.suite).context("there is no such suite")?;
    for function in ["install", "install_templates"] {
        ensure!(suite.command(function).status()?.success(), "`{function}` failed");
    }
    let Description { server, version, client, nodes } = suite.describe(Some(&check.name))?;
    for case in &check.cases {
        run_case(suite, nodes, check, case).with_context(|| format!("with {:?}", case.settings))?;
    }
    Ok(TemplateResult {
        client,
        server: format!("{server} {version}"),
        day: today()?,
        checked: check.checks.clone(),
        fingerprint: check.fingerprint(),
    })
}

/// Runs the harness once, against new servers.
fn run_case(
    suite: Suite<'_>,
    node_count: usize,
    check: &TemplateCheck,
    case: &TemplateCase,
) -> Result<()> {
    let mut code = check.code(case);
    let config = check.server_config.as_ref().and_then(|title| code.remove(title));
    let environment = BTreeMap::from([("CONFIG".to_owned(), config.unwrap_or_default())]);
    let servers = (0..node_count).map(|_| Server::new(suite, environment.clone()));
    let servers = servers.collect::<Result<Vec<_>>>()?;

    let harness =
        format!("crates/conformance/libraries/{}/templates/{}", suite.name, check.harness);
    let directory = TempDir::with_prefix("leaseline-conformance-")?;
    let program = directory.path().join(&check.harness);
    fs::write(&program, insert(&lines_for(case, &files::read(&harness)), code)?)?;

    let addresses = servers.iter().map(|server| format!("127.0.0.1:{}", server.port));
    let output = suite.command("harness").arg(&program).args(addresses).output()?;
    let printed = String::from_utf8(output.stdout)?;
    ensure!(
        output.status.success() && printed.lines().eq(&case.prints),
        "expected:\n{}\nfound ({}):\n{printed}{}",
        case.prints.join("\n"),
        output.status,
        String::from_utf8_lossy(&output.stderr),
    );
    Ok(())
}

/// Omits the lines from a comment `with: NAME` to the comment `end`, unless `case` has a check or a
/// setting of that name.
fn lines_for(case: &TemplateCase, harness: &str) -> String {
    let mut lines = Vec::new();
    let mut applies = true;
    for line in harness.lines() {
        let text = line.trim_start_matches([' ', '\t', '#', '/']);
        if let Some(name) = text.strip_prefix("with: ") {
            applies = case.settings.contains_key(name)
                || case.check.is_some_and(|check| check.keyword() == name);
        } else if text == "end" {
            applies = true;
        } else if applies {
            lines.push(line);
        }
    }
    lines.join("\n")
}

/// Replaces each comment `template: TITLE` with the code of that title, or with nothing if the
/// settings omit it.
pub(super) fn insert(harness: &str, mut code: BTreeMap<String, String>) -> Result<String> {
    let mut program = String::new();
    for line in harness.lines() {
        let Some((comment, title)) = line.split_once(" template: ") else {
            program += &format!("{line}\n");
            continue;
        };
        let indent = comment.trim_end_matches(['#', '/']);
        for line in code.remove(title).unwrap_or_default().lines() {
            program += &format!("{indent}{line}\n");
        }
    }
    ensure!(code.is_empty(), "the harness has no marker for {:?}", code.keys());
    Ok(program)
}
