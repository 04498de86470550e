//! ZooKeeper: an ephemeral, sequential node for each client; the lowest number holds the lock. The
//! session is the lease, and whatever the client sends keeps it alive.

use std::io::{Error, Result};
use std::path::Path;
use std::time::Duration;

use leaseline::scenario::parse_duration;
use serde_json::Value;

use crate::server::{Node, free_port, own_session};
use crate::systems::{Asked, Client, System};
use crate::wire::any_of;
use crate::wire::jute::{EPHEMERAL_SEQUENTIAL, PERSISTENT, Session};

const LOCKS: &str = "/locks";
const DATA: &str = "/data";

pub(super) const SYSTEM: System = System {
    word: "zookeeper",
    name: "ZooKeeper",
    version: || {
        let jars = std::fs::read_dir("/usr/share/java")?.flatten();
        let names = jars.map(|jar| jar.file_name().to_string_lossy().into_owned());
        let mut versions = names.filter_map(|name| {
            let version = name.strip_prefix("zookeeper-")?.strip_suffix(".jar")?;
            version.starts_with(|c: char| c.is_ascii_digit()).then(|| version.to_owned())
        });
        versions.next().ok_or_else(|| Error::other("ZooKeeper is not installed"))
    },
    nodes,
    is_ready: |address| {
        let mut session = Session::open(address, Duration::from_secs(4))?;
        for path in [LOCKS, DATA] {
            // It may be there already.
            let _ = session.create(path, "", PERSISTENT)?;
        }
        session.close()
    },
    leader: |addresses| {
        let leads = |address: &String| {
            crate::wire::four_letters(address, "srvr").is_ok_and(|it| it.contains("Mode: leader"))
        };
        addresses.iter().position(leads).ok_or_else(|| Error::other("no leader"))
    },
    connect: |addresses, _, _| {
        Box::new(Holder { addresses: addresses.to_vec(), session: None, node: None })
    },
    delete: |addresses, what| {
        let open = |address: &str| Session::open(address, Duration::from_secs(4));
        let mut session = any_of(&mut addresses.to_vec(), open)?;
        let mut names = session.children(LOCKS)?.unwrap_or_default();
        names.sort();
        names.truncate(if what == "evict" { 1 } else { usize::MAX });
        for name in names {
            let _ = session.delete(&format!("{LOCKS}/{name}"))?;
        }
        if what != "evict" {
            let _ = session.delete(LOCKS)?;
            let _ = session.create(LOCKS, "", PERSISTENT)?;
        }
        session.close()
    },
};

fn nodes(folder: &Path, n: usize, service: &Value) -> Result<Vec<Node>> {
    let tick = service["tick"].as_str().map_or(Ok(2_000), |tick| {
        parse_duration(tick).map(|tick| tick.micros() / 1000).map_err(Error::other)
    })?;
    let ports: Vec<_> = (0..n).map(|_| [free_port(), free_port(), free_port()]).collect();
    let mut members = String::new();
    for (number, [_, peer, election]) in (1..).zip(&ports).filter(|_| n > 1) {
        members += &format!("server.{number}=127.0.0.1:{peer}:{election}\n");
    }
    let node = |(number, [port, ..]): (usize, &[u16; 3])| {
        let place = folder.join(format!("node-{number}"));
        std::fs::create_dir_all(&place)?;
        std::fs::write(place.join("myid"), number.to_string())?;
        let settings = format!(
            "tickTime={tick}\ninitLimit=20\nsyncLimit=10\ndataDir={}\nclientPort={port}\n\
             clientPortAddress=127.0.0.1\nadmin.enableServer=false\n4lw.commands.whitelist=srvr\n{members}",
            place.display()
        );
        std::fs::write(place.join("zoo.cfg"), settings)?;
        let mut command = own_session("java");
        command.args(["-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]);
        command.args(["-cp", "/usr/share/java/zookeeper.jar"]);
        command.arg("org.apache.zookeeper.server.quorum.QuorumPeerMain").arg("zoo.cfg");
        Node::new(format!("127.0.0.1:{port}"), command, &place)
    };
    (1..).zip(&ports).map(node).collect()
}

#[derive(Debug)]
struct Holder {
    addresses: Vec<String>,
    session: Option<Session>,
    /// The own node in line.
    node: Option<String>,
}

/// What became of a request in a session: an answer, or none because the session has expired.
type InSession<T> = Result<Option<T>>;

impl Holder {
    /// Asks within the session, over a new connection if the old one is broken.
    fn ask<T>(&mut self, request: impl Fn(&mut Session) -> Result<T>) -> InSession<T> {
        let Some(session) = &mut self.session else { return Ok(None) };
        if let Ok(answer) = request(session) {
            return Ok(Some(answer));
        }
        let resumed = any_of(&mut self.addresses, |address| session.resume(address))?;
        let Some(mut resumed) = resumed else {
            (self.session, self.node) = (None, None);
            return Ok(None);
        };
        let answer = request(&mut resumed)?;
        self.session = Some(resumed);
        Ok(Some(answer))
    }
}

impl Client for Holder {
    fn acquire(&mut self, ttl: Duration) -> Result<Asked> {
        if self.session.is_none() {
            self.session = Some(any_of(&mut self.addresses, |it| Session::open(it, ttl))?);
        }
        let node = match self.node.clone() {
            Some(node) => node,
            None => {
                let path = format!("{LOCKS}/lock-");
                let made = self.ask(|session| session.create(&path, "", EPHEMERAL_SEQUENTIAL))?;
                match made {
                    Some(Ok(node)) => node,
                    _ => return Ok(Asked::Refused),
                }
            }
        };
        self.node = Some(node.clone());
        let first = self.ask(|session| session.children(LOCKS))?;
        let first = first.and_then(|names| names.ok()?.into_iter().min());
        if first.is_none_or(|first| format!("{LOCKS}/{first}") != node) {
            return Ok(Asked::Refused);
        }
        let number = self.ask(|session| session.czxid(&node))?.and_then(|number| number.ok());
        Ok(number.map_or(Asked::Refused, |id| Asked::Granted { token: Some(id as u64) }))
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        Ok(self.ask(Session::ping)?.is_some())
    }

    fn release(&mut self) -> Result<bool> {
        let Some(node) = self.node.take() else { return Ok(false) };
        // Libraries do not mind if it is gone already.
        self.ask(|session| session.delete(&node)).map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let Some(node) = self.node.clone() else { return Ok(false) };
        let answer = self.ask(|session| session.set_data(DATA, value, Some(&node)))?;
        Ok(answer.is_some_and(|answer| answer.is_ok()))
    }
}
