//! Consul: a session with a TTL, and a key that the session acquires.

use std::io::{Error, Result};
use std::path::Path;
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::server::{Node, free_port, own_session};
use crate::systems::{Asked, Client, System};
use crate::wire::{any_of, http};

const LOCK: &str = "/v1/kv/lock";

pub(super) const SYSTEM: System = System {
    word: "consul",
    name: "Consul",
    version: || super::version_of("consul", &["version"], "Consul v"),
    nodes,
    is_ready: |address| {
        // A session needs the node in the catalog, which comes some time after a leader.
        let session = http::ask(address, "PUT", "/v1/session/create", "{}")?;
        let id = session.1["ID"].as_str().ok_or_else(|| Error::other("no session yet"))?;
        http::ask(address, "PUT", &format!("/v1/session/destroy/{id}"), "").map(|_| ())
    },
    leader: |addresses| {
        for (place, address) in addresses.iter().enumerate() {
            let Ok((_, about)) = http::ask(address, "GET", "/v1/agent/self", "") else { continue };
            if about["Stats"]["consul"]["leader"] == "true" {
                return Ok(place);
            }
        }
        Err(Error::other("no leader"))
    },
    connect: |addresses, name, service| {
        let lock_delay = service["lock_delay"].as_str().unwrap_or("15s").to_owned();
        let (addresses, name) = (addresses.to_vec(), name.to_owned());
        Box::new(Holder { addresses, name, lock_delay, session: None, kept: Instant::now() })
    },
    delete: |addresses, _| {
        any_of(&mut addresses.to_vec(), |it| http::ask(it, "DELETE", LOCK, "")).map(|_| ())
    },
};

fn nodes(folder: &Path, n: usize, _: &Value) -> Result<Vec<Node>> {
    let ports: Vec<_> = (0..n).map(|_| [free_port(), free_port(), free_port()]).collect();
    let node = |(number, [http, server, gossip]): (usize, &[u16; 3])| {
        let place = folder.join(format!("node-{number}"));
        std::fs::create_dir_all(&place)?;
        let mut command = own_session("consul");
        command.args(["agent", "-server", "-disable-host-node-id", "-log-level", "error"]);
        command.args(["-bind", "127.0.0.1", "-client", "127.0.0.1", "-data-dir", "data"]);
        command.arg(format!("-bootstrap-expect={n}")).arg(format!("-node=node-{number}"));
        command.arg(format!("-http-port={http}")).arg(format!("-server-port={server}"));
        command.arg(format!("-serf-lan-port={gossip}"));
        command.args(["-serf-wan-port=-1", "-dns-port=-1", "-grpc-port=-1"]);
        command.args(["-hcl", "performance { raft_multiplier = 1 }"]);
        for [_, _, other] in ports.iter().filter(|[_, _, other]| other != gossip) {
            command.arg(format!("-retry-join=127.0.0.1:{other}"));
        }
        command.arg("-retry-interval=1s");
        Node::new(format!("127.0.0.1:{http}"), command, &place)
    };
    (1..).zip(&ports).map(node).collect()
}

#[derive(Debug)]
struct Holder {
    addresses: Vec<String>,
    name: String,
    lock_delay: String,
    session: Option<String>,
    /// When the session was renewed last.
    kept: Instant,
}

impl Holder {
    fn ask(&mut self, method: &str, path: &str, body: &str) -> Result<(u16, Value)> {
        any_of(&mut self.addresses, |address| match http::ask(address, method, path, body)? {
            (500.., answer) => Err(Error::other(format!("{path}: {answer}"))),
            answer => Ok(answer),
        })
    }

    fn session(&self) -> &str {
        self.session.as_deref().unwrap_or("none")
    }
}

impl Client for Holder {
    fn acquire(&mut self, ttl: Duration) -> Result<Asked> {
        // Whoever waits keeps its session.
        if self.session.is_some() && self.kept.elapsed() > ttl / 2 {
            self.renew(ttl)?;
        }
        if self.session.is_none() {
            let wish =
                json!({ "TTL": format!("{}ms", ttl.as_millis()), "LockDelay": self.lock_delay });
            let (_, session) = self.ask("PUT", "/v1/session/create", &wish.to_string())?;
            let id = session["ID"].as_str().ok_or_else(|| Error::other("no session"))?;
            (self.session, self.kept) = (Some(id.to_owned()), Instant::now());
        }
        let (path, name) = (format!("{LOCK}?acquire={}", self.session()), self.name.clone());
        if self.ask("PUT", &path, &name)?.1 != true {
            return Ok(Asked::Refused);
        }
        let (_, entries) = self.ask("GET", LOCK, "")?;
        Ok(Asked::Granted { token: entries[0]["LockIndex"].as_u64() })
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        let (status, _) = self.ask("PUT", &format!("/v1/session/renew/{}", self.session()), "")?;
        self.kept = Instant::now();
        if status != 200 {
            self.session = None;
        }
        Ok(status == 200)
    }

    fn release(&mut self) -> Result<bool> {
        let path = format!("{LOCK}?release={}", self.session());
        // Consul says `false` where the lock was not this session's. The library does not look.
        self.ask("PUT", &path, "").map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let check = json!({ "Verb": "check-session", "Key": "lock", "Session": self.session() });
        let set = json!({ "Verb": "set", "Key": "data", "Value": STANDARD.encode(value) });
        let parts = json!([{ "KV": check }, { "KV": set }]);
        Ok(self.ask("PUT", "/v1/txn", &parts.to_string())?.0 == 200)
    }
}
