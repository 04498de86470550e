//! Runs a scenario with real processes and injects its faults.
//!
//! Each client is a copy of this program, running [`crate::client`]. The runner starts the servers
//! and the clients, tells the clients when to start, applies each pause and fault when it is due,
//! and then collects the responses that the clients printed.

use std::io::{BufRead as _, BufReader};
use std::process::{Child, Stdio};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, Result, bail, ensure};
use leaseline_verify::conformance::{Behavior, Response, Time};
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::client::{Config, Message, sleep_until};
use crate::cluster::Cluster;
use crate::script::{Client, FaultKind, Script};
use crate::server::{in_new_session, signal};
use crate::systems::System;

/// The delay before the run starts, so that every client can read the start time.
const START_DELAY: Duration = Duration::from_millis(50);

/// Something that the runner does at a fixed time. Clients and faults are indexes into the script.
enum Event {
    Signal { client: usize, name: &'static str },
    PauseFollowers,
    ResumeFollowers,
    StartFault(usize),
    EndFault(usize),
}

/// Runs a scenario once and returns the responses in order of arrival.
///
/// Servers take time to recover, so each fault in `scenario` is updated with its measured duration.
pub fn run(
    system: &'static System,
    behavior: &Behavior,
    scenario: &mut Value,
) -> Result<Vec<Response>> {
    let script = Script::deserialize(&*scenario)?;
    let mut cluster = Cluster::start(system, behavior.servers.unwrap_or(1), &script.service)?;
    // A resource with a `lock-key` check lives in the lock service's own store.
    let has_storage = script.resources.first().is_some_and(|resource| resource.check != "lock-key");
    let storage = has_storage.then(Cluster::start_storage).transpose()?;

    let (sender, receiver) = channel();
    let mut clients = Vec::new();
    for (index, client) in script.clients.iter().enumerate() {
        let mut addresses = cluster.addresses_for(&client.name, &script.faults);
        if behavior.followers_frozen.is_some() {
            // Only the leader will respond, so move its address from last to first.
            addresses.reverse();
        }
        let storage = storage.as_ref().and_then(|storage| storage.addresses().pop());
        let config = Config { scenario: scenario.clone(), index, addresses, storage };
        clients.push(ClientProcess::spawn(&config, sender.clone())?);
    }
    // Without this sender, the channel closes once every client has exited.
    drop(sender);

    // An `Instant` cannot be sent to another process, so the clients get the wall-clock time.
    let start = Instant::now() + START_DELAY;
    let wall_start = SystemTime::now() + START_DELAY;
    for client in &mut clients {
        serde_json::to_writer(client.process.stdin.take().context("no pipe")?, &wall_start)?;
    }

    for (at, event) in schedule(&script, behavior) {
        sleep_until(start + at);
        match event {
            Event::Signal { client, name } => clients[client].signal_group(name)?,
            Event::PauseFollowers => cluster.pause_followers()?,
            Event::ResumeFollowers => cluster.resume_all()?,
            Event::StartFault(index) => {
                let fault = &script.faults[index];
                // The only fault that names a client is its crash.
                let is_target = |client: &Client| fault.target() == Some(&client.name);
                match script.clients.iter().position(is_target) {
                    Some(client) => clients[client].kill(),
                    None => cluster.start_fault(fault)?,
                }
            }
            Event::EndFault(index) => {
                let fault = &script.faults[index];
                cluster.end_fault(fault)?;

                // Replace the fault's planned duration with the one that it really had.
                let measured = json!(Time::from_elapsed((start + fault.at.to_std()).elapsed()));
                let recorded = &mut scenario["faults"][index];
                match fault.kind {
                    FaultKind::Crash { .. } => recorded["crash"]["restart_after"] = measured,
                    _ => recorded["for"] = measured,
                }
            }
        }
    }

    let responses = collect(&receiver, clients.len(), start + script.until.to_std())?;
    for client in clients.iter_mut().filter(|client| !client.is_killed) {
        if let Some(status) = client.process.try_wait()? {
            bail!("a client exited unexpectedly: {status}");
        }
    }
    Ok(responses)
}

/// Returns the start and end of every pause and fault, sorted by time.
fn schedule(script: &Script, behavior: &Behavior) -> Vec<(Duration, Event)> {
    let mut events = Vec::new();
    let mut add = |at: Time, duration: Option<Time>, start, end| {
        events.push((at.to_std(), start));
        events.extend(duration.map(|duration| (at.to_std() + duration.to_std(), end)));
    };
    for (client, settings) in script.clients.iter().enumerate() {
        let signal = |name| Event::Signal { client, name };
        for pause in &settings.pauses {
            add(pause.at, Some(pause.r#for), signal("STOP"), signal("CONT"));
        }
    }
    for (index, fault) in script.faults.iter().enumerate() {
        add(fault.at, fault.duration(), Event::StartFault(index), Event::EndFault(index));
    }
    if let Some((at, duration)) = behavior.followers_frozen {
        add(at, Some(duration), Event::PauseFollowers, Event::ResumeFollowers);
    }
    events.sort_by_key(|(at, _)| *at);
    events
}

/// Collects responses until the deadline, or until all `running` clients are done.
fn collect(
    lines: &Receiver<String>,
    mut running: usize,
    deadline: Instant,
) -> Result<Vec<Response>> {
    let mut received = Vec::new();
    while running > 0
        && let Ok(line) = lines.recv_timeout(deadline.saturating_duration_since(Instant::now()))
    {
        match serde_json::from_str(&line)? {
            Message::Response(response) => received.push(response),
            Message::Done => running -= 1,
        }
    }

    // `push_to` compares each response with the earlier ones, so they must be in order.
    received.sort_by_key(|response| response.at.bounds());
    let mut responses = Vec::new();
    for response in received {
        response.push_to(&mut responses);
    }
    Ok(responses)
}

/// A client process, killed on drop.
struct ClientProcess {
    process: Child,
    /// Whether the runner killed the process, in which case its exit is expected.
    is_killed: bool,
}

impl ClientProcess {
    /// Starts this program as a client, waits until it is ready, and forwards its output.
    fn spawn(config: &Config, output: Sender<String>) -> Result<Self> {
        let mut process = in_new_session(&std::env::current_exe()?.to_string_lossy())
            .args(["client", &serde_json::to_string(config)?])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;
        let stdout = BufReader::new(process.stdout.take().context("no pipe")?);
        let mut lines = stdout.lines().map_while(Result::ok);
        // The first line only signals that the client is ready.
        ensure!(lines.next().is_some(), "a client failed to start");
        thread::spawn(move || lines.try_for_each(|line| output.send(line)));
        Ok(Self { process, is_killed: false })
    }

    /// Signals the client together with any processes that it started.
    fn signal_group(&self, name: &str) -> Result<()> {
        // A negative PID names the whole process group.
        signal(-i64::from(self.process.id()), name)
    }

    fn kill(&mut self) {
        self.is_killed = true;
        // The process may have exited already.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for ClientProcess {
    fn drop(&mut self) {
        self.kill();
    }
}
