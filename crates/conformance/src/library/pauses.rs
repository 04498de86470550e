//! Runs the code from a report in two real workers, and stops the first until the second has finished.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use leaseline::scenario::CodeBlock;
use leaseline_verify::conformance::pauses::{PauseResult, PauseTrial, STOP_POINTS};
use leaseline_verify::files;
use tempfile::TempDir;

use super::server::Server;
use super::templates::insert;
use super::{Description, Suite};
use crate::record::today;

/// The suite whose server holds the counter.
const DATABASE_SUITE: &str = "psycopg";

// A report has no SQL for a target that checks nothing.
const PLAIN_SCHEMA: &str = "CREATE TABLE report AS SELECT 'example' AS id, '0' AS body";
const PLAIN_READ: &str = "SELECT body FROM report WHERE id = $1";
const PLAIN_WRITE: &str = "UPDATE report SET body = $2 WHERE id = $1";

/// Runs every trial and its control, and saves the counters whether or not they are right.
pub fn record() -> Result<()> {
    let mut results = BTreeMap::new();
    for trial in PauseTrial::ALL {
        let result = run(trial).context(trial.name)?;
        eprintln!("{}: {:?} with the fix, {:?} without", trial.name, result.fixed, result.control);
        results.insert(trial.name, result);
    }
    fs::write(
        files::root().join(PauseResult::PATH),
        serde_json::to_string_pretty(&results)? + "\n",
    )?;
    for trial in PauseTrial::ALL {
        ensure!(trial.is_passed_by(&results[trial.name]), "{} failed", trial.name);
    }
    Ok(())
}

fn run(trial: PauseTrial) -> Result<PauseResult> {
    let suite = Suite::find(trial.name).context("there is no such suite")?;
    ensure!(suite.command("install").status()?.success(), "`install` failed");
    let Description { server, version, client, .. } = suite.describe(None)?;
    let code = trial.code();
    let counters = |blocks: &[CodeBlock]| -> Result<Vec<i64>> {
        STOP_POINTS
            .into_iter()
            .map(|point| count(suite, trial.worker, blocks, point).context(point))
            .collect()
    };
    Ok(PauseResult {
        client,
        server: format!("{server} {version}"),
        day: today()?,
        control: counters(&code.control)?,
        fixed: counters(&code.fixed)?,
        fingerprint: code.fingerprint(),
        fix: code.fix,
    })
}

/// Runs both workers against new servers, and returns the final counter.
fn count(suite: Suite<'_>, worker: &str, blocks: &[CodeBlock], stop_at: &str) -> Result<i64> {
    let mut code: BTreeMap<_, _> =
        blocks.iter().map(|block| (block.title.clone(), block.code.clone())).collect();
    let mut take =
        |title: &str, default: &str| code.remove(title).unwrap_or_else(|| default.to_owned());

    let database_suite = Suite::find(DATABASE_SUITE).context("no database suite")?;
    let database = Server::new(database_suite, BTreeMap::new())?;
    let lock_server =
        (suite.name != DATABASE_SUITE).then(|| Server::new(suite, BTreeMap::new())).transpose()?;
    let lock_address = format!("127.0.0.1:{}", lock_server.as_ref().unwrap_or(&database).port);

    let url = format!("postgresql://postgres@127.0.0.1:{}/postgres?sslmode=disable", database.port);
    let connect = || postgres::Client::connect(&url, postgres::NoTls);
    // The report must bring its own schema.
    connect()?.batch_execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")?;
    connect()?.batch_execute(&take("Run once in the lock's database", ""))?;
    connect()?.batch_execute(&take("Run once to set up storage", PLAIN_SCHEMA))?;
    let read = take("Read from storage", PLAIN_READ);
    let write = take("Write to storage", PLAIN_WRITE);

    let harness =
        files::read(&format!("crates/conformance/libraries/{}/templates/{worker}", suite.name));
    let directory = TempDir::with_prefix("leaseline-conformance-")?;
    let program = directory.path().join(worker);
    fs::write(&program, insert(&harness, code)?)?;
    let command = |stop_at: &str| {
        let mut command = suite.command("harness");
        command.arg(&program).arg(&lock_address);
        command
            .envs([("DATABASE", &url), ("READ", &read), ("WRITE", &write)])
            .env("STOP_AT", stop_at);
        command
    };
    overtake(command(stop_at), command(""))?;
    Ok(connect()?.query_one("SELECT body::bigint FROM report", &[])?.get(0))
}

/// Runs `second` while `first` is stopped. `first` prints its process ID before it stops itself.
fn overtake(mut first: Command, mut second: Command) -> Result<()> {
    let mut paused = first.stdout(Stdio::piped()).spawn()?;
    let mut lines = BufReader::new(paused.stdout.take().context("no output")?).lines();
    let process_id: u32 = lines.next().context("the first worker ended early")??.parse()?;
    let second_status = second.status();
    Command::new("kill").args(["-CONT", &process_id.to_string()]).status()?;
    ensure!(paused.wait()?.success(), "the first worker failed");
    ensure!(second_status?.success(), "the second worker failed");
    Ok(())
}
