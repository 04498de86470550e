//! Runs the code from a report in two real workers, and stops the first until the second has finished.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use leaseline_engine::scenario::CodeBlock;
use leaseline_verify::conformance::pauses::{
    BillingRun, BillingTrial, PauseResult, PauseTrial, STOP_POINTS,
};
use leaseline_verify::files;
use tempfile::TempDir;

use super::server::Server;
use super::templates::insert;
use super::{Description, Suite};
use crate::record::today;

/// The suite whose server holds the counter.
const DATABASE_SUITE: &str = "psycopg";

// A report has no code for a target that checks nothing.
const PLAIN_SCHEMA: &str = "CREATE TABLE report AS SELECT 'example' AS id, '0' AS body";
const PLAIN_READ: &str = "SELECT body FROM report WHERE id = $1";
const PLAIN_WRITE: &str = "UPDATE report SET body = $2 WHERE id = $1";
const PLAIN_CHARGE: &str = "POST /v1/charges HTTP/1.1\nContent-Length: 0\n\n";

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
    record_billing()
}

fn record_billing() -> Result<()> {
    let trial = BillingTrial::from_report();
    let suite = Suite::find("redis-py").context("there is no such suite")?;
    let mut runs = Vec::new();
    for predicted in trial.predicted() {
        let server = Server::new(suite, BTreeMap::new())?;
        let mut code =
            by_title(if predicted.has_key { &trial.code.fixed } else { &trial.code.control });
        let request = code.remove("Send the provider the same key on every attempt");
        let worker = Worker::new(suite, "billing.py", code)?;
        let output = worker
            .command(&server)
            .env("REQUEST", request.as_deref().unwrap_or(PLAIN_CHARGE))
            .env("WORK_SECONDS", BillingTrial::WORK_SECONDS)
            .env("PAUSE_MILLIS", predicted.pause_millis.to_string())
            .output()?;
        let [requests, charges] = serde_json::from_slice(&output.stdout)?;
        runs.push(BillingRun { requests, charges, ..predicted });
    }
    fs::write(files::root().join(BillingTrial::PATH), serde_json::to_string_pretty(&runs)? + "\n")?;
    ensure!(runs == trial.predicted(), "the billing job contradicts its report: {runs:?}");
    Ok(())
}

fn by_title(blocks: &[CodeBlock]) -> BTreeMap<String, String> {
    blocks.iter().map(|block| (block.title.clone(), block.code.clone())).collect()
}

/// A program from a suite's `templates/` directory, with a report's code in it.
struct Worker<'a> {
    suite: Suite<'a>,
    path: PathBuf,
    _directory: TempDir,
}

impl<'a> Worker<'a> {
    fn new(suite: Suite<'a>, file: &str, code: BTreeMap<String, String>) -> Result<Self> {
        let harness =
            files::read(&format!("crates/conformance/libraries/{}/templates/{file}", suite.name));
        let directory = TempDir::with_prefix("leaseline-conformance-")?;
        let path = directory.path().join(file);
        fs::write(&path, insert(&harness, code)?)?;
        Ok(Self { suite, path, _directory: directory })
    }

    fn command(&self, lock_server: &Server<'_>) -> Command {
        let mut command = self.suite.command("harness");
        command.arg(&self.path).arg(format!("127.0.0.1:{}", lock_server.port));
        command.stderr(Stdio::inherit());
        command
    }
}

/// The place where the workers keep their counter.
trait Store {
    /// Makes writes wait, or lets them through again.
    fn hold_writes(&mut self, holds: bool) -> Result<()>;

    fn counter(&mut self) -> Result<i64>;
}

impl Store for postgres::Client {
    fn hold_writes(&mut self, holds: bool) -> Result<()> {
        Ok(self.batch_execute(if holds {
            "BEGIN; SELECT FROM report FOR UPDATE"
        } else {
            "END"
        })?)
    }

    fn counter(&mut self) -> Result<i64> {
        Ok(self.query_one("SELECT body::bigint FROM report", &[])?.get(0))
    }
}

/// The lock service's own store. Without `STOP_AT`, its worker only prints the counter.
struct LockStore<'a> {
    server: &'a Server<'a>,
    worker: &'a Worker<'a>,
}

impl Store for LockStore<'_> {
    fn hold_writes(&mut self, holds: bool) -> Result<()> {
        self.server.signal(if holds { "STOP" } else { "CONT" })
    }

    fn counter(&mut self) -> Result<i64> {
        Ok(serde_json::from_slice(&self.worker.command(self.server).output()?.stdout)?)
    }
}

fn run(trial: PauseTrial) -> Result<PauseResult> {
    let suite = Suite::find(trial.suite).context("there is no such suite")?;
    ensure!(suite.command("install").status()?.success(), "`install` failed");
    let Description { server, version, client, .. } = suite.describe(None)?;
    let code = trial.code();
    let count = if trial.fix == "lock-store" { count_in_lock_store } else { count_in_database };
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

/// Runs both workers against a new lock service, and returns the final counter.
fn count_in_lock_store(
    suite: Suite<'_>,
    file: &str,
    blocks: &[CodeBlock],
    stop_at: &str,
) -> Result<i64> {
    let server = Server::new(suite, BTreeMap::new())?;
    let worker = Worker::new(suite, file, by_title(blocks))?;
    let mut store = LockStore { server: &server, worker: &worker };
    overtake(|| worker.command(&server), stop_at, &mut store)
}

/// Runs both workers against a new lock service and database, and returns the final counter.
fn count_in_database(
    suite: Suite<'_>,
    file: &str,
    blocks: &[CodeBlock],
    stop_at: &str,
) -> Result<i64> {
    let mut code = by_title(blocks);
    let mut take = |title: &str, plain: &str| match code.remove(title) {
        Some(sql) => sql,
        None if file.ends_with(".py") => plain.replace("$1", "%(id)s").replace("$2", "%(body)s"),
        None => plain.to_owned(),
    };

    let database_suite = Suite::find(DATABASE_SUITE).context("no database suite")?;
    let database = Server::new(database_suite, BTreeMap::new())?;
    let lock_server =
        (suite.name != DATABASE_SUITE).then(|| Server::new(suite, BTreeMap::new())).transpose()?;

    let url = format!("postgresql://postgres@127.0.0.1:{}/postgres?sslmode=disable", database.port);
    let connect = || postgres::Client::connect(&url, postgres::NoTls);
    // The report must bring its own schema.
    connect()?.batch_execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")?;
    connect()?.batch_execute(&take("Run once in the lock's database", ""))?;
    connect()?.batch_execute(&take("Run once to set up storage", PLAIN_SCHEMA))?;
    let read = take("Read from storage", PLAIN_READ);
    let write = take("Write to storage", PLAIN_WRITE);

    let worker = Worker::new(suite, file, code)?;
    let command = || {
        let mut command = worker.command(lock_server.as_ref().unwrap_or(&database));
        command.envs([("DATABASE", &url), ("READ", &read), ("WRITE", &write)]);
        command
    };
    overtake(command, stop_at, &mut connect()?)
}

/// Runs a second worker while the first is stopped, and returns the final counter. The first prints
/// its process ID before it stops itself.
fn overtake(worker: impl Fn() -> Command, stop_at: &str, store: &mut impl Store) -> Result<i64> {
    let is_in_flight = stop_at == "in-flight";
    let own_stop = if is_in_flight { "before-write" } else { stop_at };
    let mut first = worker().env("STOP_AT", own_stop).stdout(Stdio::piped()).spawn()?;
    let mut lines = BufReader::new(first.stdout.take().context("no output")?).lines();
    let process_id: u32 = lines.next().context("the first worker ended early")??.parse()?;
    let signal = |name: &str| Command::new("kill").args([name, &process_id.to_string()]).status();

    let mut is_as_planned = true;
    if is_in_flight {
        // A worker cannot stop itself inside its library, so the store keeps it waiting there.
        let settle = || sleep(Duration::from_millis(700));
        settle();
        store.hold_writes(true)?;
        signal("-CONT")?;
        settle();
        signal("-STOP")?;
        store.hold_writes(false)?;
        settle();
        is_as_planned = store.counter()? == 1;
    }

    let second_status = worker().env("STOP_AT", "").status();
    signal("-CONT")?;
    ensure!(first.wait()?.success(), "the first worker failed");
    ensure!(second_status?.success(), "the second worker failed");
    ensure!(is_as_planned, "the first worker was stopped before it had sent its write");
    store.counter()
}
