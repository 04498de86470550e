//! Consul: a session with a TTL, and a key that the session acquires.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::json;

use crate::net::{HttpResponse, http, with_failover};
use crate::script::Service;
use crate::server::{Node, free_port, in_new_session};
use crate::systems::{Acquisition, Client, System};

const LOCK: &str = "/v1/kv/lock";
const DEFAULT_LOCK_DELAY: &str = "15s";
const HTTP_OK: u16 = 200;

pub(super) const SYSTEM: System = System {
    key: "consul",
    name: "Consul",
    version: || super::version_of("consul", &["version"], "Consul v"),
    nodes,
    is_ready: |address| {
        // Sessions need the node in the catalog, where it appears shortly after the election.
        let session = http(address, "PUT", "/v1/session/create", "{}")?;
        let id = session.body["ID"].as_str().context("no session yet")?;
        http(address, "PUT", &format!("/v1/session/destroy/{id}"), "").map(|_| ())
    },
    leader: |addresses| {
        for (index, address) in addresses.iter().enumerate() {
            let Ok(agent) = http(address, "GET", "/v1/agent/self", "") else { continue };
            if agent.body["Stats"]["consul"]["leader"] == "true" {
                return Ok(index);
            }
        }
        Err(anyhow!("no leader"))
    },
    connect: |addresses, name, service| {
        Box::new(LockClient {
            addresses: addresses.to_vec(),
            name: name.to_owned(),
            lock_delay: service.lock_delay.as_deref().unwrap_or(DEFAULT_LOCK_DELAY).to_owned(),
            session: None,
            last_renewal: Instant::now(),
        })
    },
    // Deletes the lock's key, whatever the fault.
    inject: |addresses, _| {
        with_failover(&mut addresses.to_vec(), |address| http(address, "DELETE", LOCK, ""))
            .map(|_| ())
    },
};

/// The ports of one server.
struct Ports {
    http: u16,
    server: u16,
    gossip: u16,
}

fn nodes(dir: &Path, count: usize, _: &Service) -> Result<Vec<Node>> {
    let new_ports = |_| Ports { http: free_port(), server: free_port(), gossip: free_port() };
    let ports: Vec<Ports> = (0..count).map(new_ports).collect();

    let mut nodes = Vec::new();
    for (number, Ports { http, server, gossip }) in (1..).zip(&ports) {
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
        for other in ports.iter().filter(|other| other.gossip != *gossip) {
            command.arg(format!("-retry-join=127.0.0.1:{}", other.gossip));
        }
        command.arg("-retry-interval=1s");
        nodes.push(Node::new(format!("127.0.0.1:{http}"), command, &node_dir)?);
    }
    Ok(nodes)
}

#[derive(Debug)]
struct LockClient {
    addresses: Vec<String>,
    name: String,
    lock_delay: String,
    /// The session ID.
    session: Option<String>,
    last_renewal: Instant,
}

impl LockClient {
    /// Sends a request. A server error counts as no response, so the next server is tried.
    fn request(&mut self, method: &str, path: &str, body: &str) -> Result<HttpResponse> {
        with_failover(&mut self.addresses, |address| match http(address, method, path, body)? {
            HttpResponse { status: 500.., body } => Err(anyhow!("{path}: {body}")),
            response => Ok(response),
        })
    }

    /// Returns the session ID, or a placeholder that names no session.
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
            let session = self.request("PUT", "/v1/session/create", &options.to_string())?.body;
            let id = session["ID"].as_str().context("no session")?;
            self.session = Some(id.to_owned());
            self.last_renewal = Instant::now();
        }

        let path = format!("{LOCK}?acquire={}", self.session());
        let name = self.name.clone();
        let is_acquired = self.request("PUT", &path, &name)?.body == true;
        if !is_acquired {
            return Ok(Acquisition::Denied);
        }

        // The token is the number of times that the key has been acquired.
        let entries = self.request("GET", LOCK, "")?.body;
        Ok(Acquisition::Granted { token: entries[0]["LockIndex"].as_u64() })
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        let path = format!("/v1/session/renew/{}", self.session());
        let is_alive = self.request("PUT", &path, "")?.status == HTTP_OK;
        self.last_renewal = Instant::now();
        if !is_alive {
            self.session = None;
        }
        Ok(is_alive)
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
        Ok(self.request("PUT", "/v1/txn", &operations.to_string())?.status == HTTP_OK)
    }
}
