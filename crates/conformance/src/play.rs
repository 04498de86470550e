//! Plays a scenario for real: lock service and clients are processes, and faults happen to them.

use std::io::{BufRead as _, BufReader, Error, Result, Write as _};
use std::process::{Child, ChildStdin, Stdio};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use serde_json::{Value, json};

use crate::client::{DONE, READY};
use crate::conformance::Answer;
use crate::server::{Folder, Node, own_session, signal_session, wait_until};
use crate::stage::Stage;
use crate::systems::{System, database};
use crate::{model_time, time};

/// Something that happens at a time: a client or the followers are frozen or woken, a fault begins or ends.
enum Event {
    Signal { client: usize, name: &'static str },
    FollowersFreeze,
    FollowersWake,
    FaultBegins(usize),
    FaultEnds(usize),
}

/// Plays a scenario once and returns what the clients were answered, in order. Where reality does not
/// do what it is told to the millisecond (a server needs its time to start), the scenario is
/// corrected: it says what happened.
///
/// `frozen` is when all servers but the leader are frozen, and for how long: a scenario cannot say that,
/// since one process stands for all of them in the model.
pub fn play(
    system: &'static System,
    n_servers: usize,
    frozen: &Value,
    scenario: &mut Value,
) -> Result<Vec<Answer>> {
    let folder = Folder::new()?;
    let mut stage = Stage::open(system, n_servers, &folder.0, scenario)?;
    let check = scenario["resources"][0]["check"].as_str().unwrap_or("lock-key").to_owned();
    let storage_folder = Folder::new()?;
    let storage = if check == "lock-key" { None } else { Some(start_storage(&storage_folder)?) };
    let orders = |client: &Value| {
        let mut addresses = stage.addresses_for(client, scenario);
        if frozen.is_array() {
            // The leader first: nobody else will answer.
            addresses.reverse();
        }
        json!({
            "system": system.word, "addresses": addresses,
            "service": scenario["service"], "check": check, "client": client,
            "storage": storage.as_ref().map(|node| &node.address),
        })
    };
    let (says, heard) = channel();
    let clients = scenario["clients"].as_array().into_iter().flatten();
    let clients = clients.map(|client| ClientProcess::start(&orders(client), says.clone()));
    let mut clients: Vec<_> = clients.collect::<Result<_>>()?;
    drop(says);
    let start = SystemTime::now() + Duration::from_millis(50);
    let since_1970 = start.duration_since(SystemTime::UNIX_EPOCH).map_err(Error::other)?;
    for client in &mut clients {
        client.begin(since_1970)?;
    }
    let start = Instant::now() + start.duration_since(SystemTime::now()).unwrap_or_default();

    let mut lines = Vec::new();
    for (at, event) in events(scenario, frozen)? {
        listen(&heard, start + at, &mut lines, usize::MAX);
        match event {
            Event::Signal { client, name } => signal_session(clients[client].process.id(), name)?,
            Event::FollowersFreeze => stage.freeze_followers()?,
            Event::FollowersWake => stage.wake_followers()?,
            Event::FaultBegins(number) => {
                let fault = &scenario["faults"][number];
                let names = scenario["clients"].as_array().into_iter().flatten();
                match names.map(|it| &it["name"]).position(|it| *it == fault["crash"]["process"]) {
                    Some(client) => clients[client].kill(),
                    None => stage.begin_fault(fault)?,
                }
            }
            Event::FaultEnds(number) => {
                stage.end_fault(&scenario["faults"][number])?;
                let began = time(&scenario["faults"][number]["at"])?;
                let lasted = model_time(start.elapsed().saturating_sub(began));
                *length(&mut scenario["faults"][number]) = json!(lasted.to_string());
            }
        }
    }
    listen(&heard, start + time(&scenario["until"])?, &mut lines, clients.len());
    for client in clients.iter_mut().filter(|it| !it.is_killed) {
        if let Some(status) = client.process.try_wait()? {
            return Err(Error::other(format!("a client ended by itself: {status}")));
        }
    }
    read_answers(&lines, since_1970)
}

/// Starts the table that the leases protect.
pub fn start_storage(folder: &Folder) -> Result<Node> {
    let mut node = (database::SYSTEM.nodes)(&folder.0, 1, &Value::Null)?.remove(0);
    node.start()?;
    wait_until("the storage", || (database::SYSTEM.is_ready)(&node.address))?;
    Ok(node)
}

/// Everything that happens to the clients and the lock service, in order.
fn events(scenario: &Value, frozen: &Value) -> Result<Vec<(Duration, Event)>> {
    let mut events = Vec::new();
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    for (client, settings) in list(&scenario["clients"]).iter().enumerate() {
        for pause in list(&settings["pauses"]) {
            let at = time(&pause["at"])?;
            events.push((at, Event::Signal { client, name: "STOP" }));
            events.push((at + time(&pause["for"])?, Event::Signal { client, name: "CONT" }));
        }
    }
    for (number, fault) in list(&scenario["faults"]).iter().enumerate() {
        let at = time(&fault["at"])?;
        events.push((at, Event::FaultBegins(number)));
        let length = length(&mut fault.clone()).clone();
        if length.is_string() {
            events.push((at + time(&length)?, Event::FaultEnds(number)));
        }
    }
    if let [at, length] = &list(frozen)[..] {
        events.push((time(at)?, Event::FollowersFreeze));
        events.push((time(at)? + time(length)?, Event::FollowersWake));
    }
    events.sort_by_key(|(at, _)| *at);
    Ok(events)
}

/// Where a fault says how long it lasts.
fn length(fault: &mut Value) -> &mut Value {
    if fault["crash"].is_object() {
        &mut fault["crash"]["restart_after"]
    } else {
        &mut fault["for"]
    }
}

/// Collects what the clients say until a certain time, or until so many have taken all their steps.
fn listen(heard: &Receiver<String>, until: Instant, lines: &mut Vec<String>, n_clients: usize) {
    let is_done = |line: &String| line.contains(DONE);
    while lines.iter().filter(|line| is_done(line)).count() < n_clients {
        let left = until.saturating_duration_since(Instant::now());
        let Ok(line) = heard.recv_timeout(left) else { break };
        lines.push(line);
    }
    // Where no client is left, nobody speaks, and the time passes all the same.
    if n_clients == usize::MAX {
        thread::sleep(until.saturating_duration_since(Instant::now()));
    }
}

fn read_answers(lines: &[String], since_1970: Duration) -> Result<Vec<Answer>> {
    let mut answers = Vec::new();
    for line in lines.iter().filter(|line| !line.contains(DONE)) {
        let mut words = line.split(' ');
        let [at, to, answer, token] = [(); 4].map(|()| words.next().unwrap_or_default());
        let at = Duration::from_micros(at.parse().map_err(Error::other)?);
        let at = model_time(at.saturating_sub(since_1970));
        let (to, answer, token) = (to.to_owned(), answer.to_owned(), token.parse().ok());
        answers.push(Answer { to, answer, token, at: (at, at) });
    }
    answers.sort_by_key(|answer| answer.at);
    let mut list = Vec::new();
    answers.into_iter().for_each(|answer| answer.push_to(&mut list));
    Ok(list)
}

/// A client, killed in the end.
struct ClientProcess {
    process: Child,
    hears: ChildStdin,
    is_killed: bool,
}

impl ClientProcess {
    /// Starts this program as a client. Another thread reads what it says.
    fn start(orders: &Value, says: Sender<String>) -> Result<Self> {
        let mut command = own_session(&std::env::current_exe()?.to_string_lossy());
        command.args(["client", &orders.to_string()]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = command.spawn()?;
        let pipes = process.stdin.take().zip(process.stdout.take());
        let (hears, output) = pipes.ok_or_else(|| Error::other("no pipes"))?;
        let mut output = BufReader::new(output);
        let mut first = String::new();
        output.read_line(&mut first)?;
        if first.trim() != READY {
            return Err(Error::other(format!("a client says {first:?}")));
        }
        thread::spawn(move || {
            for line in output.lines().map_while(Result::ok) {
                // Nobody listens any more once the scenario is over.
                if says.send(line).is_err() {
                    break;
                }
            }
        });
        Ok(Self { process, hears, is_killed: false })
    }

    /// Lets it begin at that time since 1970.
    fn begin(&mut self, start: Duration) -> Result<()> {
        writeln!(self.hears, "{}", start.as_micros())
    }

    fn kill(&mut self) {
        self.is_killed = true;
        // It may have ended by itself.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for ClientProcess {
    fn drop(&mut self) {
        self.kill();
    }
}
