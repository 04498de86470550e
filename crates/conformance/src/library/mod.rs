//! Runs scenarios through real client libraries. See `libraries/README.md`.
//!
//! A *suite* is a directory with a script that starts the library's server, and a *driver*: a small
//! program that calls the library as the runner commands. Each client of a scenario is one driver,
//! and reaches the server through a *relay* that injects network faults.

mod driver;
pub mod pauses;
mod process_group;
mod relay;
mod replay;
mod run;
mod server;
mod snippets;
pub mod templates;

use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use leaseline_verify::conformance::{Behavior, Observation, Recording};
use serde::Deserialize;

use crate::cluster::Cluster;
use crate::package_path;
use crate::record::{render_title, today};
use crate::systems::database;
use run::PreparedRun;
use server::Server;

/// The number of behaviors that run in parallel. Each needs a few client processes.
const CONCURRENCY: usize = 20;
/// The delay between the starts of parallel runs, so that their requests do not coincide.
const STAGGER: Duration = Duration::from_millis(370);

/// A directory in `libraries/`, with a server and a driver for one client library.
#[derive(Clone, Copy)]
pub struct Suite<'a> {
    /// The name of the directory.
    name: &'a str,
}

/// The output of a suite's `describe` function.
#[derive(Deserialize)]
struct Description {
    server: String,
    version: String,
    client: String,
    /// The number of independent servers that a client uses.
    nodes: usize,
}

impl<'a> Suite<'a> {
    /// Returns the suite with this name, if there is one.
    pub fn find(name: &'a str) -> Option<Self> {
        package_path(&format!("libraries/{name}/suite.sh")).exists().then_some(Self { name })
    }

    /// Returns the command line that calls a function of the suite's script.
    fn command_line(self, function: &str) -> [String; 3] {
        [package_path("libraries/run").display().to_string(), self.name.into(), function.into()]
    }

    fn command(self, function: &str) -> Command {
        let [program, args @ ..] = self.command_line(function);
        let mut command = Command::new(program);
        command.args(args);
        command
    }

    /// Returns the versions that the suite uses for its behaviors, or for a preset's templates.
    fn describe(self, preset: Option<&str>) -> Result<Description> {
        let output = self.command("describe").args(preset).stderr(Stdio::inherit()).output()?;
        ensure!(output.status.success(), "{}: `describe` failed", self.name);
        Ok(serde_json::from_slice(&output.stdout)?)
    }

    /// Runs the behaviors and extracts the snippets that they exercise.
    pub fn record(self, behaviors: &[Behavior]) -> Result<Recording> {
        let Description { server, version, client, nodes } = self.describe(None)?;

        let mut observations = Vec::new();
        for batch in behaviors.chunks(CONCURRENCY) {
            observations.extend(self.observe(batch, nodes)?);
        }

        let mut snippets = Vec::new();
        for (behavior, observation) in behaviors.iter().zip(&observations) {
            for title in &behavior.snippets {
                snippets.push(snippets::extract(self, title, &client, observation)?);
            }
        }

        Ok(Recording {
            system: server,
            version,
            client: Some(client),
            day: today()?,
            behaviors: observations,
            found: Vec::new(),
            snippets,
        })
    }

    /// Runs behaviors in parallel. All processes start first, because a starting JVM would delay
    /// the others.
    fn observe(self, behaviors: &[Behavior], node_count: usize) -> Result<Vec<Observation>> {
        let storage = Cluster::start_storage()?;
        let storage_address = storage.addresses().remove(0);
        database::create_driver_tables(&storage_address)?;

        // Each shared server is started by the first run that needs it.
        let mut shared_servers: Vec<Option<Server>> = (0..node_count).map(|_| None).collect();
        let context = |behavior: &Behavior| format!("{}/{}", self.name, behavior.id);
        let mut runs = Vec::new();
        for behavior in behaviors {
            let run = PreparedRun::new(self, behavior, &mut shared_servers, &storage_address);
            runs.push(run.with_context(|| context(behavior))?);
        }

        let first_start = Instant::now() + STAGGER;
        thread::scope(|scope| {
            let mut threads = Vec::new();
            for (index, run) in (0..).zip(runs) {
                threads.push(scope.spawn(move || run.execute(first_start + STAGGER * index)));
            }

            let mut observations = Vec::new();
            for (thread, behavior) in threads.into_iter().zip(behaviors) {
                let result = thread.join().expect("a run panicked");
                let mut observation = result.with_context(|| context(behavior))?;
                observation.title = render_title(&observation.title, &observation.answers);
                eprintln!("{}: {}", context(behavior), observation.title);
                observations.push(observation);
            }
            Ok(observations)
        })
    }
}
