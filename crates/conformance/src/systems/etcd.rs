//! etcd over its HTTP gateway: a lease, and a key under it whose creation revision is its place in
//! line and its token, as in `clientv3/concurrency`.

use std::io::{Error, Result};
use std::path::Path;
use std::time::{Duration, Instant};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::server::{Node, free_port, own_session};
use crate::systems::{Asked, Client, System};
use crate::wire::{any_of, http};

const LOCK: &str = "lock/";
/// The key after all that begin with `LOCK`.
const LOCK_END: &str = "lock0";
const DATA: &str = "data";

pub(super) const SYSTEM: System = System {
    word: "etcd",
    name: "etcd",
    version: || super::version_of("etcd", &["--version"], "Version: "),
    nodes,
    is_ready: |address| ask(address, "kv/range", &json!({ "key": coded(DATA) })).map(|_| ()),
    leader,
    connect: |addresses, _, _| {
        let addresses = addresses.to_vec();
        Box::new(Holder { addresses, lease: None, key: None, kept: Instant::now() })
    },
    delete: |addresses, _| {
        let mut addresses = addresses.to_vec();
        let first = any_of(&mut addresses, |it| ask(it, "kv/range", &oldest_key()))?;
        let key = json!({ "key": first["kvs"][0]["key"] });
        any_of(&mut addresses, |it| ask(it, "kv/deleterange", &key)).map(|_| ())
    },
};

fn nodes(folder: &Path, n: usize, _: &Value) -> Result<Vec<Node>> {
    let ports: Vec<_> = (0..n).map(|_| (free_port(), free_port())).collect();
    let peers: Vec<_> = ports
        .iter()
        .zip(1..)
        .map(|((_, peer), i)| format!("node-{i}=http://127.0.0.1:{peer}"))
        .collect();
    let node = |(i, (client, peer)): (usize, &(u16, u16))| {
        let (client, peer) =
            (format!("http://127.0.0.1:{client}"), format!("http://127.0.0.1:{peer}"));
        let name = format!("node-{}", i + 1);
        let mut command = own_session("etcd");
        command.args([
            "--name",
            &name,
            "--data-dir",
            &name,
            "--log-level",
            "error",
            "--logger",
            "zap",
        ]);
        command.args(["--listen-client-urls", &client, "--advertise-client-urls", &client]);
        command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
        command.args(["--initial-cluster", &peers.join(",")]);
        Node::new(client["http://".len()..].to_owned(), command, folder)
    };
    ports.iter().enumerate().map(node).collect()
}

fn leader(addresses: &[String]) -> Result<usize> {
    for (place, address) in addresses.iter().enumerate() {
        let Ok(status) = ask(address, "maintenance/status", &json!({})) else { continue };
        if status["leader"].is_string() && status["leader"] == status["header"]["member_id"] {
            return Ok(place);
        }
    }
    Err(Error::other("no leader"))
}

fn ask(address: &str, what: &str, body: &Value) -> Result<Value> {
    match http::ask(address, "POST", &format!("/v3/{what}"), &body.to_string())? {
        (200, answer) => Ok(answer),
        (status, answer) => Err(Error::other(format!("{status}: {answer}"))),
    }
}

/// Asks for the first key in line, whose client holds the lock.
fn oldest_key() -> Value {
    json!({
        "key": coded(LOCK), "range_end": coded(LOCK_END),
        "sort_target": "CREATE", "sort_order": "ASCEND", "limit": "1",
    })
}

fn coded(text: &str) -> String {
    STANDARD.encode(text)
}

/// The gateway writes long numbers as texts.
fn number(value: &Value) -> Option<u64> {
    value.as_str()?.parse().ok()
}

#[derive(Debug)]
struct Holder {
    addresses: Vec<String>,
    /// The lease's number, as the gateway writes it.
    lease: Option<String>,
    /// The own key in line, and the revision that created it.
    key: Option<(String, u64)>,
    /// When the lease was renewed last.
    kept: Instant,
}

impl Holder {
    fn ask(&mut self, what: &str, body: &Value) -> Result<Value> {
        any_of(&mut self.addresses, |address| ask(address, what, body))
    }

    /// Takes a place in line, if it has none.
    fn queue(&mut self, ttl: Duration) -> Result<(String, u64)> {
        if let Some(key) = &self.key {
            return Ok(key.clone());
        }
        let lease = match self.lease.clone() {
            Some(lease) => lease,
            None => {
                let ttl = ttl.as_secs().to_string();
                let granted = self.ask("lease/grant", &json!({ "TTL": ttl }))?;
                self.kept = Instant::now();
                granted["ID"].as_str().ok_or_else(|| Error::other("no lease"))?.to_owned()
            }
        };
        self.lease = Some(lease.clone());
        let name = format!("{LOCK}{:x}", lease.parse::<u64>().map_err(Error::other)?);
        let key = coded(&name);
        // As the library does: create the key, unless it is there.
        let put = json!({
            "compare": [{ "target": "CREATE", "key": key, "create_revision": "0" }],
            "success": [{ "request_put": { "key": key, "lease": lease } }],
            "failure": [{ "request_range": { "key": key } }],
        });
        let answer = self.ask("kv/txn", &put)?;
        let revision = if answer["succeeded"] == true {
            number(&answer["header"]["revision"])
        } else {
            number(&answer["responses"][0]["response_range"]["kvs"][0]["create_revision"])
        };
        let key = (name, revision.ok_or_else(|| Error::other("no revision"))?);
        self.key = Some(key.clone());
        Ok(key)
    }
}

impl Client for Holder {
    fn acquire(&mut self, ttl: Duration) -> Result<Asked> {
        // Whoever waits keeps its place.
        if self.lease.is_some() && self.kept.elapsed() > ttl / 3 {
            self.renew(ttl)?;
        }
        let (_, revision) = self.queue(ttl)?;
        let first = self.ask("kv/range", &oldest_key())?;
        let is_first = number(&first["kvs"][0]["create_revision"]) == Some(revision);
        Ok(if is_first { Asked::Granted { token: Some(revision) } } else { Asked::Refused })
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        let lease = self.lease.clone();
        let answer = self.ask("lease/keepalive", &json!({ "ID": lease }))?;
        self.kept = Instant::now();
        // A lease that is gone is answered with a TTL of 0, which the gateway leaves out.
        let is_alive = number(&answer["result"]["TTL"]).is_some_and(|ttl| ttl > 0);
        if !is_alive {
            (self.lease, self.key) = (None, None);
        }
        Ok(is_alive)
    }

    fn release(&mut self) -> Result<bool> {
        let Some((name, _)) = self.key.take() else { return Ok(false) };
        // The library does not look whether there was anything to delete.
        self.ask("kv/deleterange", &json!({ "key": coded(&name) })).map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let Some((name, revision)) = &self.key else { return Ok(false) };
        let guard = json!([{
            "target": "CREATE", "key": coded(name), "create_revision": revision.to_string(),
        }]);
        let put = json!({ "request_put": { "key": coded(DATA), "value": coded(value) } });
        let answer = self.ask("kv/txn", &json!({ "compare": guard, "success": [put] }))?;
        Ok(answer["succeeded"] == true)
    }
}
