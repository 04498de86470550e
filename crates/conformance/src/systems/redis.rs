//! Redis: `SET key name NX PX ttl`, and scripts that compare the name before they renew or delete.

use std::path::Path;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use redis::{Cmd, Connection, FromRedisValue, cmd};

use crate::net::TIMEOUT;
use crate::script::Service;
use crate::server::{Node, free_port, in_new_session};
use crate::systems::{Acquisition, Client, System};

const LOCK: &str = "lock";
const DATA: &str = "data";

// In each Lua script, `KEYS[1]` is the lock and `ARGV[1]` is the client's name.
const RENEW: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
    return redis.call('pexpire', KEYS[1], ARGV[2]) end return 0";
const RELEASE: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
    return redis.call('del', KEYS[1]) end return 0";
const GUARDED_WRITE: &str = "if redis.call('get', KEYS[1]) == ARGV[1] then \
    redis.call('set', KEYS[2], ARGV[2]) return 1 end return 0";

pub(super) const SYSTEM: System = System {
    key: "redis",
    name: "Redis",
    version: || super::version_of("redis-server", &["--version"], "v="),
    nodes,
    is_ready,
    leader: |addresses| primary(addresses).map(|primary| primary.index),
    connect: |addresses, name, service| {
        Box::new(LockClient {
            addresses: addresses.to_owned(),
            name: name.to_owned(),
            uses_counter: service.token == "counter",
            connection: None,
        })
    },
    inject: |addresses, fault| match fault {
        "failover" => {
            // The old primary has been killed, so only the replicas accept connections.
            for mut replica in addresses.iter().filter_map(|address| connect(address).ok()) {
                cmd("REPLICAOF").arg(&["NO", "ONE"]).exec(&mut replica)?;
            }
            Ok(())
        }
        _ => Ok(cmd("DEL").arg(LOCK).exec(&mut primary(addresses)?.connection)?),
    },
};

/// Configures a primary, followed by its replicas.
fn nodes(dir: &Path, count: usize, service: &Service) -> Result<Vec<Node>> {
    let ports: Vec<_> = (0..count).map(|_| free_port().to_string()).collect();
    let node = |port: &String| {
        let mut command = in_new_session("redis-server");
        command.args(["--bind", "127.0.0.1", "--port", port]);
        // The append-only file is off by default.
        if service.appendonly == "yes" {
            command.args(["--appendonly", "yes", "--appendfsync", "always"]);
        }
        if *port != ports[0] {
            command.args(["--replicaof", "127.0.0.1", &ports[0]]);
        }
        let node_dir = dir.join(port);
        std::fs::create_dir_all(&node_dir)?;
        Node::new(format!("127.0.0.1:{port}"), command, &node_dir)
    };
    ports.iter().map(node).collect()
}

fn connect(address: &str) -> Result<Connection> {
    let client = redis::Client::open(format!("redis://{address}"))?;
    let connection = client.get_connection_with_timeout(TIMEOUT)?;
    connection.set_read_timeout(Some(TIMEOUT))?;
    Ok(connection)
}

fn replication_info(server: &mut Connection) -> Result<String> {
    Ok(cmd("INFO").arg("replication").query(server)?)
}

/// Succeeds if the server is a primary or a replica that has synced. A synced replica is then
/// disconnected from its primary to simulate replication lag.
fn is_ready(address: &str) -> Result<()> {
    const CLOSED_PORT: u16 = 1;
    let mut server = connect(address)?;
    let info = replication_info(&mut server)?;
    // A replica that points at the closed port has been through this function before.
    if info.contains("role:master") || info.contains(&format!("master_port:{CLOSED_PORT}\r")) {
        return Ok(());
    }
    ensure!(info.contains("master_link_status:up"), "the replica is still syncing");
    Ok(cmd("REPLICAOF").arg("127.0.0.1").arg(CLOSED_PORT).exec(&mut server)?)
}

/// The server that accepts writes.
struct Primary {
    /// The index of its address.
    index: usize,
    connection: Connection,
}

/// Finds the primary, as Sentinel would.
fn primary(addresses: &[String]) -> Result<Primary> {
    for (index, address) in addresses.iter().enumerate() {
        let Ok(mut server) = connect(address) else { continue };
        if addresses.len() == 1 || replication_info(&mut server)?.contains("role:master") {
            return Ok(Primary { index, connection: server });
        }
    }
    bail!("there is no primary")
}

struct LockClient {
    addresses: Vec<String>,
    /// Stands in for the random value that identifies the lock's owner.
    name: String,
    /// Whether to take a fencing token from a counter.
    uses_counter: bool,
    connection: Option<Connection>,
}

impl LockClient {
    /// Sends a command, reconnecting first if the previous one failed.
    fn query<T: FromRedisValue>(&mut self, command: &Cmd) -> Result<T> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => primary(&self.addresses)?.connection,
        };
        let reply = command.query(&mut connection)?;
        self.connection = Some(connection);
        Ok(reply)
    }

    /// Runs a Lua script with the client's name and `value` as its arguments.
    fn eval(&mut self, script: &str, keys: &[&str], value: &str) -> Result<bool> {
        self.query(cmd("EVAL").arg(script).arg(keys.len()).arg(keys).arg(&self.name).arg(value))
    }
}

impl Client for LockClient {
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        let ttl = ttl.as_millis().to_string();
        if !self.query::<bool>(cmd("SET").arg(&[LOCK, &self.name, "NX", "PX", &ttl]))? {
            return Ok(Acquisition::Denied);
        }
        let token = if self.uses_counter { self.query(cmd("INCR").arg("token"))? } else { None };
        Ok(Acquisition::Granted { token })
    }

    fn renew(&mut self, ttl: Duration) -> Result<bool> {
        self.eval(RENEW, &[LOCK], &ttl.as_millis().to_string())
    }

    fn release(&mut self) -> Result<bool> {
        // This script needs no value.
        self.eval(RELEASE, &[LOCK], "")
    }

    fn release_unchecked(&mut self) -> Result<bool> {
        self.query(cmd("DEL").arg(LOCK)).map(|()| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        self.eval(GUARDED_WRITE, &[LOCK, DATA], value)
    }
}
