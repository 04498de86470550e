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
/// The default `tickTime`, in milliseconds.
const DEFAULT_TICK_MS: u128 = 2_000;
/// The timeout of the short sessions that set up the server or inject a fault.
const ADMIN_TIMEOUT: Duration = Duration::from_secs(4);

pub(super) const SYSTEM: System = System {
    key: "zookeeper",
    name: "ZooKeeper",
    // The version is in the name of a file such as `zookeeper-3.8.0.jar`.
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
        let mut session = Session::open(address, ADMIN_TIMEOUT)?;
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
        Box::new(LockClient { addresses: addresses.to_vec(), session: None, znode: None })
    },
    inject,
};

/// Deletes the holder's znode for `evict`. Any other fault deletes all lock znodes and recreates
/// their parent.
fn inject(addresses: &[String], fault: &str) -> Result<()> {
    let open = |address: &str| Session::open(address, ADMIN_TIMEOUT);
    let mut session = with_failover(&mut addresses.to_vec(), open)?;
    let mut names = session.children(LOCKS)?.unwrap_or_default();
    names.sort();

    // Ignore the server's error codes, because a znode can disappear along with its session.
    if fault == "evict" {
        if let Some(holder) = names.first() {
            let _ = session.delete(&format!("{LOCKS}/{holder}"))?;
        }
    } else {
        for name in names {
            let _ = session.delete(&format!("{LOCKS}/{name}"))?;
        }
        let _ = session.delete(LOCKS)?;
        let _ = session.create(LOCKS, "", PERSISTENT)?;
    }
    session.close()
}

/// The ports of one server.
struct Ports {
    client: u16,
    peer: u16,
    election: u16,
}

fn nodes(dir: &Path, count: usize, service: &Service) -> Result<Vec<Node>> {
    let tick_ms = service.tick.map_or(DEFAULT_TICK_MS, |tick| tick.to_std().as_millis());
    let new_ports = |_| Ports { client: free_port(), peer: free_port(), election: free_port() };
    let ports: Vec<Ports> = (0..count).map(new_ports).collect();

    // A single server runs standalone, without a list of members.
    let mut members = String::new();
    if count > 1 {
        for (number, Ports { peer, election, .. }) in (1..).zip(&ports) {
            members += &format!("server.{number}=127.0.0.1:{peer}:{election}\n");
        }
    }

    let mut nodes = Vec::new();
    for (number, Ports { client: client_port, .. }) in (1..).zip(&ports) {
        let node_dir = dir.join(format!("node-{number}"));
        std::fs::create_dir_all(&node_dir)?;
        std::fs::write(node_dir.join("myid"), format!("{number}"))?;
        let settings = format!(
            "tickTime={tick_ms}\n\
             initLimit=20\n\
             syncLimit=10\n\
             dataDir={}\n\
             clientPort={client_port}\n\
             clientPortAddress=127.0.0.1\n\
             admin.enableServer=false\n\
             4lw.commands.whitelist=srvr\n\
             {members}",
            node_dir.display()
        );
        std::fs::write(node_dir.join("zoo.cfg"), settings)?;

        let mut command = in_new_session("java");
        command.args(["-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]);
        command.args(["-cp", "/usr/share/java/zookeeper.jar"]);
        command.arg("org.apache.zookeeper.server.quorum.QuorumPeerMain").arg("zoo.cfg");
        nodes.push(Node::new(format!("127.0.0.1:{client_port}"), command, &node_dir)?);
    }
    Ok(nodes)
}

#[derive(Debug)]
struct LockClient {
    addresses: Vec<String>,
    session: Option<Session>,
    /// This client's znode.
    znode: Option<String>,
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

        // The connection failed, but the session may still be alive.
        let resumed = with_failover(&mut self.addresses, |address| session.resume(address))?;
        let Some(mut resumed) = resumed else {
            self.session = None;
            self.znode = None;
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

        if self.znode.is_none() {
            let prefix = format!("{LOCKS}/lock-");
            let created =
                self.request(|session| session.create(&prefix, "", EPHEMERAL_SEQUENTIAL))?;
            self.znode = created.and_then(Result::ok);
        }
        // An expired session or an error code counts as a denial, here and below.
        let Some(znode) = self.znode.clone() else { return Ok(Acquisition::Denied) };

        let children = self.request(|session| session.children(LOCKS))?;
        let lowest = children.and_then(Result::ok).and_then(|names| names.into_iter().min());
        let is_first = lowest.is_some_and(|name| format!("{LOCKS}/{name}") == znode);
        if !is_first {
            return Ok(Acquisition::Denied);
        }

        // The token is the ID of the transaction that created the znode.
        Ok(match self.request(|session| session.czxid(&znode))? {
            Some(Ok(czxid)) => Acquisition::Granted { token: Some(czxid as u64) },
            _ => Acquisition::Denied,
        })
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        Ok(self.request(Session::ping)?.is_some())
    }

    fn release(&mut self) -> Result<bool> {
        let Some(znode) = self.znode.take() else { return Ok(false) };
        // Like the client libraries, ignore a missing znode.
        self.request(|session| session.delete(&znode)).map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let Some(znode) = self.znode.clone() else { return Ok(false) };
        let response = self.request(|session| session.set_data_guarded(DATA, value, &znode))?;
        Ok(response.is_some_and(|response| response.is_ok()))
    }
}
