//! Redis: `SET key name NX PX ttl`, and scripts that compare the name before they renew or delete.

use std::io::{Error, Result};
use std::path::Path;
use std::time::Duration;

use serde_json::Value;

use crate::server::{Node, free_port, own_session};
use crate::systems::{Asked, Client, System};
use crate::wire::resp::{Redis, Reply};

const LOCK: &str = "lock";
const DATA: &str = "data";
const RENEW: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";
const RELEASE: &str =
    "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
const GUARDED_WRITE: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('set', KEYS[2], ARGV[2]) return 1 end return 0";

pub(super) const SYSTEM: System = System {
    word: "redis",
    name: "Redis",
    version: || super::version_of("redis-server", &["--version"], "v="),
    nodes,
    is_ready,
    leader: |addresses| primary(addresses).map(|(place, _)| place),
    connect: |addresses, name, service| {
        let (addresses, name) = (addresses.to_owned(), name.to_owned());
        let counts = service["token"] == "counter";
        Box::new(Holder { addresses, name, counts, connection: None })
    },
    delete: |addresses, what| match what {
        "failover" => {
            let mut replicas = addresses.iter().filter_map(|it| Redis::connect(it).ok());
            replicas.try_for_each(|mut it| it.ask(&["REPLICAOF", "NO", "ONE"]).map(|_| ()))
        }
        _ => primary(addresses)?.1.ask(&["DEL", LOCK]).map(|_| ()),
    },
};

/// The first is the primary, the others its replicas.
fn nodes(folder: &Path, n: usize, service: &Value) -> Result<Vec<Node>> {
    let ports: Vec<_> = (0..n).map(|_| free_port().to_string()).collect();
    let node = |port: &String| {
        let mut command = own_session("redis-server");
        command.args(["--bind", "127.0.0.1", "--port", port]);
        // Debian's settings have no log of writes.
        if service["appendonly"] == "yes" {
            command.args(["--appendonly", "yes", "--appendfsync", "always"]);
        }
        if *port != ports[0] {
            command.args(["--replicaof", "127.0.0.1", &ports[0]]);
        }
        let place = folder.join(port);
        std::fs::create_dir_all(&place)?;
        Node::new(format!("127.0.0.1:{port}"), command, &place)
    };
    ports.iter().map(node).collect()
}

/// A replica is ready when it has copied everything. From then on it hears nothing of its primary: so it
/// lacks what is written last, as every replica does for a moment.
fn is_ready(address: &str) -> Result<()> {
    const NOBODY: &str = "1";
    let mut server = Redis::connect(address)?;
    let Reply::Text(state) = server.ask(&["INFO", "replication"])? else {
        return Err(Error::other("it does not say what it is"));
    };
    if state.contains("role:master") || state.contains(&format!("master_port:{NOBODY}\r")) {
        return Ok(());
    }
    if !state.contains("master_link_status:up") {
        return Err(Error::other("it still copies"));
    }
    server.ask(&["REPLICAOF", "127.0.0.1", NOBODY]).map(|_| ())
}

/// The server that accepts writes, and its place. Clients of several servers are told so by Sentinel.
fn primary(addresses: &[String]) -> Result<(usize, Redis)> {
    for (place, address) in addresses.iter().enumerate() {
        let Ok(mut server) = Redis::connect(address) else { continue };
        if addresses.len() == 1 {
            return Ok((place, server));
        }
        if let Reply::Text(state) = server.ask(&["INFO", "replication"])?
            && state.contains("role:master")
        {
            return Ok((place, server));
        }
    }
    Err(Error::other("there is no primary"))
}

#[derive(Debug)]
struct Holder {
    addresses: Vec<String>,
    /// The random value of the recipe: it must tell clients apart, and names do.
    name: String,
    /// Whether it takes a token from a counter beside the lock.
    counts: bool,
    connection: Option<Redis>,
}

impl Holder {
    /// Sends a command. After a failure the next one begins with a new connection.
    fn ask(&mut self, command: &[&str]) -> Result<Reply> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => primary(&self.addresses)?.1,
        };
        let reply = connection.ask(command)?;
        self.connection = Some(connection);
        Ok(reply)
    }

    fn run(&mut self, script: &str, keys: &[&str], value: &str) -> Result<bool> {
        let (n_keys, name) = (keys.len().to_string(), self.name.clone());
        let mut command = vec!["EVAL", script, &n_keys];
        command.extend(keys);
        command.extend([name.as_str(), value]);
        Ok(self.ask(&command)? == Reply::Number(1))
    }
}

impl Client for Holder {
    fn acquire(&mut self, ttl: Duration) -> Result<Asked> {
        let (name, ttl) = (self.name.clone(), ttl.as_millis().to_string());
        let reply = self.ask(&["SET", LOCK, &name, "NX", "PX", &ttl])?;
        if reply == Reply::Nothing {
            return Ok(Asked::Refused);
        }
        let counted = if self.counts { self.ask(&["INCR", "token"])? } else { Reply::Nothing };
        let token = if let Reply::Number(token) = counted { Some(token as u64) } else { None };
        Ok(Asked::Granted { token })
    }

    fn renew(&mut self, ttl: Duration) -> Result<bool> {
        self.run(RENEW, &[LOCK], &ttl.as_millis().to_string())
    }

    fn release(&mut self) -> Result<bool> {
        self.run(RELEASE, &[LOCK], "")
    }

    fn release_unchecked(&mut self) -> Result<bool> {
        self.ask(&["DEL", LOCK]).map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        self.run(GUARDED_WRITE, &[LOCK, DATA], value)
    }
}
