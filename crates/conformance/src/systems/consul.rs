//! Consul: a session with a TTL, and a key that the session acquires.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::net::{http, with_failover};
use crate::script::Service;
use crate::server::{Node, free_port, in_new_session};
use crate::systems::{Acquisition, Client, System};

const LOCK: &str = "/v1/kv/lock";

pub(super) const SYSTEM: System = System {
    key: "consul",
    name: "Consul",
    version: || super::version_of("consul", &["version"], "Consul v"),
    nodes,
    is_ready: |address| {
        // Sessions need the node in the catalog, where it appears shortly after the election.
        let session = http(address, "PUT", "/v1/session/create", "{}")?;
        let id = session.1["ID"].as_str().context("no session yet")?;
        http(address, "PUT", &format!("/v1/session/destroy/{id}"), "").map(|_| ())
    },
    leader: |addresses| {
        for (index, address) in addresses.iter().enumerate() {
            let Ok((_, agent)) = http(address, "GET", "/v1/agent/self", "") else { continue };
            if agent["Stats"]["consul"]["leader"] == "true" {
                return Ok(index);
            }
        }
        Err(anyhow!("no leader"))
    },
    connect: |addresses, name, service| {
        let lock_delay = service.lock_delay.as_deref().unwrap_or("15s").to_owned();
        let addresses = addresses.to_vec();
        let name = name.to_owned();
        Box::new(LockClient {
            addresses,
            name,
            lock_delay,
            session: None,
            last_renewal: Instant::now(),
        })
    },
    inject: |addresses, _| {
        with_failover(&mut addresses.to_vec(), |address| http(address, "DELETE", LOCK, ""))
            .map(|_| ())
    },
};

fn nodes(dir: &Path, count: usize, _: &Service) -> Result<Vec<Node>> {
    let ports: Vec<_> = (0..count).map(|_| [free_port(), free_port(), free_port()]).collect();
    let node = |(number, [http, server, gossip]): (usize, &[u16; 3])| {
        let node_dir = dir.join(format!("node-{number}"));
        std::fs::create_dir_all(&node_dir)?;
        let mut command = in_new_session("consul");
        command.args(["agent", "-server", "-disable-host-node-id", "-log-level", "error"]);
        command.args(["-bind", "127.0.0.1", "-client", "127.0.0.1", "-data-dir", "data"]);
        command.arg(format!("-bootstrap-expect={count}")).arg(format!("-node=node-{number}"));
        command.arg(format!("-http-port={http}")).arg(format!("-server-port={server}"));
        command.arg(format!("-serf-lan-port={gossip}"));
        command.args(["-serf-wan-port=-1", "-dns-port=-1", "-grpc-port=-1"]);
        command.args(["-hcl", "performance { raft_multiplier = 1 }"]);
        for [_, _, other] in ports.iter().filter(|[_, _, other]| other != gossip) {
            command.arg(format!("-retry-join=127.0.0.1:{other}"));
        }
        command.arg("-retry-interval=1s");
        Node::new(format!("127.0.0.1:{http}"), command, &node_dir)
    };
    (1..).zip(&ports).map(node).collect()
}

#[derive(Debug)]
struct LockClient {
    addresses: Vec<String>,
    name: String,
    lock_delay: String,
    session: Option<String>,
    last_renewal: Instant,
}

impl LockClient {
    fn request(&mut self, method: &str, path: &str, body: &str) -> Result<(u16, Value)> {
        with_failover(&mut self.addresses, |address| match http(address, method, path, body)? {
            (500.., response) => Err(anyhow!("{path}: {response}")),
            response => Ok(response),
        })
    }

    fn session(&self) -> &str {
        self.session.as_deref().unwrap_or("none")
    }
}

impl Client for LockClient {
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        // Keep the session alive while waiting.
        if self.session.is_some() && self.last_renewal.elapsed() > ttl / 2 {
            self.renew(ttl)?;
        }
        if self.session.is_none() {
            let options =
                json!({ "TTL": format!("{}ms", ttl.as_millis()), "LockDelay": self.lock_delay });
            let (_, session) = self.request("PUT", "/v1/session/create", &options.to_string())?;
            let id = session["ID"].as_str().context("no session")?;
            self.session = Some(id.to_owned());
            self.last_renewal = Instant::now();
        }
        let path = format!("{LOCK}?acquire={}", self.session());
        let name = self.name.clone();
        if self.request("PUT", &path, &name)?.1 != true {
            return Ok(Acquisition::Denied);
        }
        let (_, entries) = self.request("GET", LOCK, "")?;
        Ok(Acquisition::Granted { token: entries[0]["LockIndex"].as_u64() })
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        let (status, _) =
            self.request("PUT", &format!("/v1/session/renew/{}", self.session()), "")?;
        self.last_renewal = Instant::now();
        if status != 200 {
            self.session = None;
        }
        Ok(status == 200)
    }

    fn release(&mut self) -> Result<bool> {
        let path = format!("{LOCK}?release={}", self.session());
        // Like the client library, ignore whether this session held the lock.
        self.request("PUT", &path, "").map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let check = json!({ "Verb": "check-session", "Key": "lock", "Session": self.session() });
        let set = json!({ "Verb": "set", "Key": "data", "Value": STANDARD.encode(value) });
        let operations = json!([{ "KV": check }, { "KV": set }]);
        Ok(self.request("PUT", "/v1/txn", &operations.to_string())?.0 == 200)
    }
}
