//! One run of a behavior: its drivers, their programs and the faults.
//!
//! Each client of the scenario is a *driver* process, which wraps the client library, and reaches
//! each server through its own *relay*. One thread per client sends the steps to its driver.
//! Meanwhile, the [`Injector`] pauses drivers with signals, and applies faults to the relays and
//! the servers.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use leaseline_engine::scenario::parse_duration;
use leaseline_verify::conformance::{Behavior, EventLog, Observation, Time};
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::driver::Driver;
use super::process_group::Signaler;
use super::relay::{Direction, Interception, Relay, Treatment};
use super::server::Server;
use super::{Suite, replay};
use crate::client::sleep_until;
use crate::script::{self, Fault, FaultKind, Script, Step};

/// The service faults that affect the whole server. All others are injected by an *operator*,
/// which is an extra driver that is not a client of the scenario.
const SERVER_FAULTS: [&str; 4] = ["restart", "stall", "crash-recovery", "failover"];

/// The server faults that take the server down for their duration.
const OUTAGES: [&str; 3] = ["restart", "crash-recovery", "failover"];

/// A run whose processes have started and are waiting for their first command.
pub struct PreparedRun<'a> {
    behavior: &'a Behavior,
    title: String,
    script: Script,
    drivers: Vec<Driver>,
    injector: Injector<'a>,
}

/// Applies the pauses and faults of a run.
struct Injector<'a> {
    /// The scenario, in which the duration of each restart is replaced with the measured one.
    scenario: Value,
    nodes: Vec<Node<'a>>,
    /// The clients, by name.
    clients: BTreeMap<String, ClientHandle>,
}

/// The means of injecting faults into one client.
struct ClientHandle {
    signaler: Signaler,
    /// The relay to each node.
    relays: Vec<Relay>,
}

/// One of the independent servers of a run. Most systems have only one.
struct Node<'a> {
    port: u16,
    /// The server, unless it is shared with other runs.
    server: Option<Server<'a>>,
    /// An extra driver that injects service faults through the library, if the node has any.
    operator: Option<Driver>,
}

impl<'a> Node<'a> {
    /// Creates a node without an operator. It uses `shared_server`, starting it if necessary,
    /// unless one of its `faults` or the behavior's settings would disturb other runs.
    fn start(
        suite: Suite<'a>,
        behavior: &Behavior,
        faults: &[&str],
        shared_server: &mut Option<Server<'a>>,
    ) -> Result<Self> {
        let start_server = || Server::new(suite, behavior.server.clone());
        let has_server_fault = faults.iter().any(|name| SERVER_FAULTS.contains(name));
        if has_server_fault || !behavior.server.is_empty() {
            let server = start_server()?;
            return Ok(Self { port: server.port, server: Some(server), operator: None });
        }

        let port = match shared_server {
            Some(server) => server.port,
            None => shared_server.insert(start_server()?).port,
        };
        Ok(Self { port, server: None, operator: None })
    }
}

impl<'a> PreparedRun<'a> {
    /// Starts the servers, relays and drivers. `storage` is the address of the protected resource.
    pub fn new(
        suite: Suite<'a>,
        behavior: &'a Behavior,
        shared_servers: &mut [Option<Server<'a>>],
        storage: &str,
    ) -> Result<Self> {
        let (scenario, title) = replay::scenario_and_title(behavior)?;
        let script = Script::deserialize(&scenario)?;
        let spawn = |client: &Value, address: String| {
            let mut settings = settings(behavior, &scenario, client);
            settings.extend([format!("address={address}"), format!("storage={storage}")]);
            Driver::spawn(suite, &settings)
        };

        // Start the servers, with an operator for each one that needs it.
        let mut nodes = Vec::new();
        for (index, shared_server) in shared_servers.iter_mut().enumerate() {
            let faults = script.faults.iter().filter(|fault| fault_node(fault) == Some(index));
            let fault_names: Vec<&str> = faults.filter_map(Fault::service_fault).collect();
            let mut node = Node::start(suite, behavior, &fault_names, shared_server)?;
            if fault_names.iter().any(|name| !SERVER_FAULTS.contains(name)) {
                let address = format!("127.0.0.1:{}", node.port);
                node.operator = Some(spawn(&json!({ "name": "operator" }), address)?);
            }
            nodes.push(node);
        }

        // Start the clients. Each gets its own host address, because relays keep the server's port.
        let mut drivers = Vec::new();
        let mut clients = BTreeMap::new();
        for (index, client) in script.clients.iter().enumerate() {
            let host = unused_loopback_address();
            let relays: Vec<Relay> =
                nodes.iter().map(|node| Relay::start(host, node.port)).collect::<Result<_>>()?;
            let addresses: Vec<_> = relays.iter().map(|relay| relay.address.to_string()).collect();
            let driver = spawn(&scenario["clients"][index], addresses.join(","))?;
            let handle = ClientHandle { signaler: driver.signaler(), relays };
            clients.insert(client.name.clone(), handle);
            drivers.push(driver);
        }

        let operators = nodes.iter().filter_map(|node| node.operator.as_ref());
        drivers.iter().chain(operators).try_for_each(Driver::wait_until_ready)?;
        let injector = Injector { scenario, nodes, clients };
        Ok(Self { behavior, title, script, drivers, injector })
    }

    /// Runs the scenario from `start` to its end.
    pub fn execute(self, start: Instant) -> Result<Observation> {
        let Self { behavior, title, script, mut drivers, mut injector } = self;
        let end = start + script.until.to_std();
        thread::scope(|scope| {
            let mut programs = Vec::new();
            for (driver, client) in drivers.iter_mut().zip(&script.clients) {
                programs.push(scope.spawn(move || run_program(driver, client, start, end)));
            }
            injector.run(behavior, &script, start, end)?;
            programs.into_iter().try_for_each(|thread| thread.join().expect("a program panicked"))
        })?;
        sleep_until(end);

        let mut log = EventLog::default();
        for (driver, client) in drivers.iter_mut().zip(&script.clients) {
            driver.check_status()?;
            driver.append_events(&client.name, start, &mut log)?;
        }

        // A relay that is still armed never saw the message that it was meant to lose or delay.
        let mut relays = injector.clients.values().flat_map(|client| &client.relays);
        ensure!(!relays.any(Relay::is_armed), "no request matched `intercept`");

        Ok(Observation {
            id: behavior.id.clone(),
            title,
            within: behavior.within,
            followers_frozen: None,
            not_modeled: behavior.not_modeled.clone(),
            scenario: injector.scenario,
            answers: log.into_responses(),
        })
    }
}

/// Returns an address in 127.1.0.0/16 that no other client uses.
fn unused_loopback_address() -> Ipv4Addr {
    static NEXT: AtomicU32 = AtomicU32::new(Ipv4Addr::new(127, 1, 0, 1).to_bits());
    Ipv4Addr::from_bits(NEXT.fetch_add(1, Ordering::Relaxed))
}

/// Returns a client's settings as `KEY=VALUE`, with durations in milliseconds.
fn settings(behavior: &Behavior, scenario: &Value, client: &Value) -> Vec<String> {
    let service = &scenario["service"];
    let driver_intercept = behavior.intercept.as_ref().filter(|intercept| intercept.by_driver);
    let general = json!({
        "lock": behavior.id,
        "identity": client.get("identity").unwrap_or(&client["name"]),
        "preset": service["preset"].get("name").unwrap_or(&service["preset"]),
        "check": scenario["resources"][0]["check"],
        "drop_from": driver_intercept.map(|intercept| intercept.from),
    });

    let sources = [service, &service["preset"], &client["lease"], &client["clock"], &general];
    let entries = sources.into_iter().filter_map(Value::as_object).flatten();
    entries.chain(&behavior.driver).filter_map(|(key, value)| format_setting(key, value)).collect()
}

/// Formats a setting as `KEY=VALUE`. Returns `None` for a list, an object or `null`.
fn format_setting(key: &str, value: &Value) -> Option<String> {
    let text = match value {
        Value::String(text) => {
            // A clock's offset can be negative.
            let (sign, magnitude) = text.split_at(usize::from(text.starts_with('-')));
            match parse_duration(magnitude) {
                Ok(duration) => format!("{sign}{}", duration.micros() / 1000),
                Err(_) => text.clone(),
            }
        }
        Value::Number(_) | Value::Bool(_) => value.to_string(),
        Value::Array(_) | Value::Object(_) | Value::Null => return None,
    };
    Some(format!("{key}={text}"))
}

/// Sends a client's steps to its driver. A paused driver handles a command once it resumes.
fn run_program(
    driver: &mut Driver,
    client: &script::Client,
    start: Instant,
    end: Instant,
) -> Result<()> {
    sleep_until(start + client.starts.to_std());
    // The number of finished steps of each kind, from which a step gets a name like `write#2`.
    let mut counts = BTreeMap::<&str, usize>::new();
    for (index, step) in client.steps.iter().enumerate() {
        // A release at a fixed time stands for a shutdown. Skip the round trip before it, so that
        // during a pause the release waits in the driver's input, as a signal would.
        if let (Step::WaitUntil(at), Some(Step::Release {})) = (step, client.steps.get(index + 1)) {
            sleep_until((start + at.to_std()).min(end));
            continue;
        }

        // After a sleep, a round trip makes the next step wait for the end of a pause.
        let sleep_then_ping = |wake_at: Instant| {
            sleep_until(wake_at.min(end));
            "work 0".to_owned()
        };
        let command = match step {
            Step::Wait(duration) => sleep_then_ping(Instant::now() + duration.to_std()),
            Step::WaitUntil(at) => sleep_then_ping(start + at.to_std()),
            Step::Work(duration) => format!("work {}", duration.to_std().as_millis()),
            Step::Write(write) => write.command(),
            _ => step.keyword().to_owned(),
        };

        if Instant::now() >= end {
            break;
        }
        let Some(response) = driver.request(&command, end)? else { break };
        // As in the model, a denial or a failed check ends the program.
        if matches!(response.answer.as_str(), "denied" | "not-held") && !step.ignores_failure() {
            driver.signaler().send("KILL")?;
            break;
        }

        // Apply the pauses that are pinned to this step. The injector handles the timed ones.
        let count = counts.entry(step.keyword()).or_default();
        *count += 1;
        let name = format!("{}#{count}", step.keyword());
        for pause in client.pauses.iter().filter(|pause| pause.after.as_ref() == Some(&name)) {
            driver.signaler().send("STOP")?;
            sleep(pause.r#for.to_std());
            driver.signaler().send("CONT")?;
        }
    }
    Ok(())
}

/// Something that the injector does at a fixed time. A fault is given by its index in the script.
enum Event<'a> {
    Signal { client: &'a str, name: &'static str },
    StartFault(usize),
    EndFault(usize),
}

/// Whether a fault is starting or ending.
#[derive(Clone, Copy)]
enum Phase {
    Start,
    End,
}

impl Injector<'_> {
    /// Applies each timed pause and each fault when it is due, until `end`.
    fn run(
        &mut self,
        behavior: &Behavior,
        script: &Script,
        start: Instant,
        end: Instant,
    ) -> Result<()> {
        for (at, event) in schedule(script, behavior) {
            if start + at > end {
                break;
            }
            sleep_until(start + at);
            match event {
                Event::Signal { client, name } => self.client(client)?.signaler.send(name)?,
                Event::StartFault(index) => {
                    self.start_fault(&script.faults[index], behavior, end)?
                }
                Event::EndFault(index) => self.end_fault(&script.faults[index], index, start)?,
            }
        }
        Ok(())
    }

    fn client(&self, name: &str) -> Result<&ClientHandle> {
        self.clients.get(name).with_context(|| format!("`{name}` is not a client"))
    }

    fn node_of(&self, fault: &Fault) -> Result<usize> {
        let index = fault_node(fault).filter(|index| *index < self.nodes.len());
        index.context("a fault names an unknown node")
    }

    fn start_fault(&mut self, fault: &Fault, behavior: &Behavior, end: Instant) -> Result<()> {
        let node = self.node_of(fault)?;
        let Node { server, operator, .. } = &mut self.nodes[node];
        // A node has a server of its own if one of its faults is in `SERVER_FAULTS`.
        match (&fault.kind, server) {
            (FaultKind::Crash { process, restart_after }, _) => {
                ensure!(restart_after.is_none(), "use a second client instead of `restart_after`");
                self.client(process)?.signaler.send("KILL")
            }
            (FaultKind::Partition(cut), _) => self.partition(cut, Phase::Start),
            (FaultKind::Drop { message }, _) => self.intercept(behavior, message, Treatment::Lose),
            (FaultKind::Delay { message, by }, _) => {
                self.intercept(behavior, message, Treatment::Delay(by.to_std()))
            }
            (FaultKind::Service(name), Some(server)) if OUTAGES.contains(&name.as_str()) => {
                for client in self.clients.values() {
                    client.relays[node].refuse_connections()?;
                }
                if name != "restart" {
                    server.call(&name.replace('-', "_"))?;
                }
                server.stop()?;
                // A failover has no duration, because the model's replica takes over immediately.
                if fault.duration().is_none() && name == "failover" {
                    server.start()?;
                    self.clients.values().try_for_each(|client| client.relays[node].listen())?;
                }
                Ok(())
            }
            (FaultKind::Service(name), Some(server)) if name == "stall" => server.signal("STOP"),
            (FaultKind::Service(name), _) => {
                let operator = operator.as_mut().context("no operator")?;
                let response = operator.request(&format!("fault {name}"), end)?;
                response.map(drop).with_context(|| format!("cannot inject `{name}`"))
            }
        }
    }

    fn end_fault(&mut self, fault: &Fault, index: usize, start: Instant) -> Result<()> {
        let node = self.node_of(fault)?;
        match (&fault.kind, &mut self.nodes[node].server) {
            (FaultKind::Partition(cut), _) => self.partition(cut, Phase::End),
            (FaultKind::Service(name), Some(server)) if name == "stall" => server.signal("CONT"),
            (FaultKind::Service(name), Some(server)) if OUTAGES.contains(&name.as_str()) => {
                server.start()?;
                self.clients.values().try_for_each(|client| client.relays[node].listen())?;
                // Record the real downtime, which includes the time that the server took to start.
                let downtime = Time::from_elapsed((start + fault.at.to_std()).elapsed());
                self.scenario["faults"][index]["for"] = json!(downtime);
                Ok(())
            }
            _ => bail!("only partitions, stalls and restarts can have a duration"),
        }
    }

    /// Starts or ends a partition between a client and either one node or the whole service.
    fn partition(&self, cut: &script::Cut, phase: Phase) -> Result<()> {
        // In a one-way cut, the end that is a client determines the direction.
        let (client, peer, directions): (_, _, &[_]) = match cut {
            script::Cut::Between { between: [client, peer] } => {
                (client, peer, &[Direction::Request, Direction::Response])
            }
            script::Cut::OneWay { from, to } if self.clients.contains_key(from) => {
                (from, to, &[Direction::Request])
            }
            script::Cut::OneWay { from, to } => (to, from, &[Direction::Response]),
        };

        let all_relays = &self.client(client)?.relays;
        let relays = match peer.as_str() {
            "service" => &all_relays[..],
            node => node_index(node)
                .and_then(|index| all_relays.get(index..=index))
                .with_context(|| format!("`{peer}` is neither `service` nor a node"))?,
        };

        let blocked = match phase {
            Phase::Start => directions,
            Phase::End => &[],
        };
        relays.iter().try_for_each(|relay| relay.partition(blocked))
    }

    /// Arms the relays of the client that sends `message`, unless its driver injects the fault.
    fn intercept(&self, behavior: &Behavior, message: &str, treatment: Treatment) -> Result<()> {
        let intercept = behavior.intercept.as_ref().context("a message fault needs `intercept`")?;
        if intercept.by_driver {
            return Ok(());
        }

        // A message has a name like `A.renew#1` or `A.renew#1.reply`.
        let client = message.split('.').next().unwrap_or_default();
        let is_response = message.ends_with(".reply");
        for relay in &self.client(client)?.relays {
            relay.intercept(Interception {
                direction: if is_response { Direction::Response } else { Direction::Request },
                pattern: intercept.containing.clone().into_bytes(),
                treatment,
            });
        }
        Ok(())
    }
}

/// Returns the index of the node that a service fault affects. The default is the first node.
fn fault_node(fault: &Fault) -> Option<usize> {
    fault.node.as_deref().map_or(Some(0), node_index)
}

/// Returns the index of a node such as `node-1`.
fn node_index(name: &str) -> Option<usize> {
    name.strip_prefix("node-")?.parse::<usize>().ok()?.checked_sub(1)
}

/// Returns the start and end of every timed pause and every fault, sorted by time.
fn schedule<'a>(script: &'a Script, behavior: &Behavior) -> Vec<(Duration, Event<'a>)> {
    let mut events = Vec::new();
    for client in &script.clients {
        let signal = |name| Event::Signal { client: &client.name, name };
        for pause in client.pauses.iter().filter(|pause| pause.after.is_none()) {
            events.push((pause.at.to_std(), signal("STOP")));
            events.push((pause.at.to_std() + pause.r#for.to_std(), signal("CONT")));
        }
    }
    for (index, fault) in script.faults.iter().enumerate() {
        // A message fault has no time of its own, so the behavior says when to arm the relays.
        let at = match (&fault.kind, &behavior.intercept) {
            (FaultKind::Drop { .. } | FaultKind::Delay { .. }, Some(intercept)) => intercept.from,
            _ => fault.at,
        };
        events.push((at.to_std(), Event::StartFault(index)));
        let ends_at = fault.duration().map(|duration| at.to_std() + duration.to_std());
        events.extend(ends_at.map(|at| (at, Event::EndFault(index))));
    }
    events.sort_by_key(|(at, _)| *at);
    events
}
