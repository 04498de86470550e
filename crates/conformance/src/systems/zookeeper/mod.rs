//! ZooKeeper: an ephemeral, sequential node for each client; the lowest number holds the lock. The
//! session is the lease, and any request keeps it alive.

mod jute;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::net::with_failover;
use crate::script::Service;
use crate::server::{Node, free_port, in_new_session};
use crate::systems::{Acquisition, Client, System};
use jute::{EPHEMERAL_SEQUENTIAL, PERSISTENT, Session};

const LOCKS: &str = "/locks";
const DATA: &str = "/data";

pub(super) const SYSTEM: System = System {
    key: "zookeeper",
    name: "ZooKeeper",
    version: || {
        let jars = std::fs::read_dir("/usr/share/java")?.flatten();
        let names = jars.map(|jar| jar.file_name().to_string_lossy().into_owned());
        let mut versions = names.filter_map(|name| {
            let version = name.strip_prefix("zookeeper-")?.strip_suffix(".jar")?;
            version.starts_with(|c: char| c.is_ascii_digit()).then(|| version.to_owned())
        });
        versions.next().context("ZooKeeper is not installed")
    },
    nodes,
    is_ready: |address| {
        let mut session = Session::open(address, Duration::from_secs(4))?;
        for path in [LOCKS, DATA] {
            // The znode may already exist.
            let _ = session.create(path, "", PERSISTENT)?;
        }
        session.close()
    },
    leader: |addresses| {
        let is_leader = |address: &String| {
            jute::four_letter_word(address, "srvr")
                .is_ok_and(|stats| stats.contains("Mode: leader"))
        };
        addresses.iter().position(is_leader).context("no leader")
    },
    connect: |addresses, _, _| {
        Box::new(LockClient { addresses: addresses.to_vec(), session: None, node: None })
    },
    inject: |addresses, fault| {
        let open = |address: &str| Session::open(address, Duration::from_secs(4));
        let mut session = with_failover(&mut addresses.to_vec(), open)?;
        let mut names = session.children(LOCKS)?.unwrap_or_default();
        names.sort();
        names.truncate(if fault == "evict" { 1 } else { usize::MAX });
        for name in names {
            let _ = session.delete(&format!("{LOCKS}/{name}"))?;
        }
        if fault != "evict" {
            let _ = session.delete(LOCKS)?;
            let _ = session.create(LOCKS, "", PERSISTENT)?;
        }
        session.close()
    },
};

fn nodes(dir: &Path, count: usize, service: &Service) -> Result<Vec<Node>> {
    let tick = service.tick.map_or(2_000, |tick| tick.to_std().as_millis());
    let ports: Vec<_> = (0..count).map(|_| [free_port(), free_port(), free_port()]).collect();
    let mut members = String::new();
    for (number, [_, peer, election]) in (1..).zip(&ports).filter(|_| count > 1) {
        members += &format!("server.{number}=127.0.0.1:{peer}:{election}\n");
    }
    let node = |(number, [port, ..]): (usize, &[u16; 3])| {
        let node_dir = dir.join(format!("node-{number}"));
        std::fs::create_dir_all(&node_dir)?;
        std::fs::write(node_dir.join("myid"), number.to_string())?;
        let settings = format!(
            "tickTime={tick}\ninitLimit=20\nsyncLimit=10\ndataDir={}\nclientPort={port}\n\
             clientPortAddress=127.0.0.1\nadmin.enableServer=false\n4lw.commands.whitelist=srvr\n{members}",
            node_dir.display()
        );
        std::fs::write(node_dir.join("zoo.cfg"), settings)?;
        let mut command = in_new_session("java");
        command.args(["-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]);
        command.args(["-cp", "/usr/share/java/zookeeper.jar"]);
        command.arg("org.apache.zookeeper.server.quorum.QuorumPeerMain").arg("zoo.cfg");
        Node::new(format!("127.0.0.1:{port}"), command, &node_dir)
    };
    (1..).zip(&ports).map(node).collect()
}

#[derive(Debug)]
struct LockClient {
    addresses: Vec<String>,
    session: Option<Session>,
    /// This client's znode.
    node: Option<String>,
}

/// A response, or `None` if the session has expired.
type SessionResult<T> = Result<Option<T>>;

impl LockClient {
    /// Sends a request within the session, reconnecting if necessary.
    fn request<T>(&mut self, request: impl Fn(&mut Session) -> Result<T>) -> SessionResult<T> {
        let Some(session) = &mut self.session else { return Ok(None) };
        if let Ok(response) = request(session) {
            return Ok(Some(response));
        }
        let resumed = with_failover(&mut self.addresses, |address| session.resume(address))?;
        let Some(mut resumed) = resumed else {
            self.session = None;
            self.node = None;
            return Ok(None);
        };
        let response = request(&mut resumed)?;
        self.session = Some(resumed);
        Ok(Some(response))
    }
}

impl Client for LockClient {
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        if self.session.is_none() {
            self.session =
                Some(with_failover(&mut self.addresses, |address| Session::open(address, ttl))?);
        }
        let node = match self.node.clone() {
            Some(node) => node,
            None => {
                let path = format!("{LOCKS}/lock-");
                let response =
                    self.request(|session| session.create(&path, "", EPHEMERAL_SEQUENTIAL))?;
                match response {
                    Some(Ok(node)) => node,
                    _ => return Ok(Acquisition::Denied),
                }
            }
        };
        self.node = Some(node.clone());
        let children = self.request(|session| session.children(LOCKS))?;
        let first = children.and_then(|names| names.ok()?.into_iter().min());
        if first.is_none_or(|first| format!("{LOCKS}/{first}") != node) {
            return Ok(Acquisition::Denied);
        }
        let czxid = self.request(|session| session.czxid(&node))?.and_then(|czxid| czxid.ok());
        Ok(czxid.map_or(Acquisition::Denied, |id| Acquisition::Granted { token: Some(id as u64) }))
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        Ok(self.request(Session::ping)?.is_some())
    }

    fn release(&mut self) -> Result<bool> {
        let Some(node) = self.node.take() else { return Ok(false) };
        // Like the client libraries, ignore a missing znode.
        self.request(|session| session.delete(&node)).map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let Some(node) = self.node.clone() else { return Ok(false) };
        let response = self.request(|session| session.set_data(DATA, value, Some(&node)))?;
        Ok(response.is_some_and(|response| response.is_ok()))
    }
}
