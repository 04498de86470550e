//! etcd over its HTTP gateway. As in `clientv3/concurrency`, each client attaches a key to its
//! lease. The key's creation revision is both the client's queue position and its token.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::net::{HttpResponse, http, with_failover};
use crate::script::Service;
use crate::server::{Node, free_port, in_new_session};
use crate::systems::{Acquisition, Client, System};

const LOCK: &str = "lock/";
/// The exclusive end of the key range with the prefix `LOCK`.
const LOCK_END: &str = "lock0";
const DATA: &str = "data";

pub(super) const SYSTEM: System = System {
    key: "etcd",
    name: "etcd",
    version: || super::version_of("etcd", &["--version"], "Version: "),
    nodes,
    is_ready: |address| request(address, "kv/range", &json!({ "key": encode(DATA) })).map(|_| ()),
    leader,
    connect: |addresses, _, _| {
        let addresses = addresses.to_vec();
        Box::new(LockClient { addresses, lease: None, key: None, last_renewal: Instant::now() })
    },
    // Deletes the holder's key, whatever the fault.
    inject: |addresses, _| {
        let mut addresses = addresses.to_vec();
        let first = with_failover(&mut addresses, |address| {
            request(address, "kv/range", &oldest_key_query())
        })?;
        let key = json!({ "key": first["kvs"][0]["key"] });
        with_failover(&mut addresses, |address| request(address, "kv/deleterange", &key))
            .map(|_| ())
    },
};

/// One server of a cluster.
struct Member {
    name: String,
    client_address: String,
    peer_url: String,
}

fn nodes(dir: &Path, count: usize, _: &Service) -> Result<Vec<Node>> {
    let new_member = |number| Member {
        name: format!("node-{number}"),
        client_address: format!("127.0.0.1:{}", free_port()),
        peer_url: format!("http://127.0.0.1:{}", free_port()),
    };
    let members: Vec<Member> = (1..=count).map(new_member).collect();
    let peers: Vec<_> =
        members.iter().map(|member| format!("{}={}", member.name, member.peer_url)).collect();

    let node = |Member { name, client_address, peer_url }| {
        let client_url = format!("http://{client_address}");
        let mut command = in_new_session("etcd");
        command.args(["--name", &name, "--data-dir", &name]);
        command.args(["--log-level", "error", "--logger", "zap"]);
        command.args(["--listen-client-urls", &client_url, "--advertise-client-urls", &client_url]);
        command.args(["--listen-peer-urls", &peer_url, "--initial-advertise-peer-urls", &peer_url]);
        command.args(["--initial-cluster", &peers.join(",")]);
        Node::new(client_address, command, dir)
    };
    members.into_iter().map(node).collect()
}

fn leader(addresses: &[String]) -> Result<usize> {
    for (index, address) in addresses.iter().enumerate() {
        let Ok(status) = request(address, "maintenance/status", &json!({})) else { continue };
        if status["leader"].is_string() && status["leader"] == status["header"]["member_id"] {
            return Ok(index);
        }
    }
    Err(anyhow!("no leader"))
}

fn request(address: &str, endpoint: &str, body: &Value) -> Result<Value> {
    match http(address, "POST", &format!("/v3/{endpoint}"), &body.to_string())? {
        HttpResponse { status: 200, body } => Ok(body),
        HttpResponse { status, body } => Err(anyhow!("{status}: {body}")),
    }
}

/// Builds a query for the oldest key, whose owner holds the lock.
fn oldest_key_query() -> Value {
    json!({
        "key": encode(LOCK), "range_end": encode(LOCK_END),
        "sort_target": "CREATE", "sort_order": "ASCEND", "limit": "1",
    })
}

fn encode(text: &str) -> String {
    STANDARD.encode(text)
}

/// Parses a 64-bit integer, which the gateway encodes as a string.
fn parse_u64(value: &Value) -> Option<u64> {
    value.as_str()?.parse().ok()
}

/// A client's place in the queue.
#[derive(Clone, Debug)]
struct QueueKey {
    name: String,
    create_revision: u64,
}

#[derive(Debug)]
struct LockClient {
    addresses: Vec<String>,
    /// The lease ID.
    lease: Option<String>,
    /// This client's key, while it waits for the lock or holds it.
    key: Option<QueueKey>,
    last_renewal: Instant,
}

impl LockClient {
    fn request(&mut self, endpoint: &str, body: &Value) -> Result<Value> {
        with_failover(&mut self.addresses, |address| request(address, endpoint, body))
    }

    /// Joins the queue, unless already in it.
    fn enqueue(&mut self, ttl: Duration) -> Result<QueueKey> {
        if let Some(key) = &self.key {
            return Ok(key.clone());
        }

        let lease = match self.lease.clone() {
            Some(lease) => lease,
            None => {
                let ttl = ttl.as_secs().to_string();
                let response = self.request("lease/grant", &json!({ "TTL": ttl }))?;
                self.last_renewal = Instant::now();
                response["ID"].as_str().context("no lease")?.to_owned()
            }
        };
        self.lease = Some(lease.clone());

        let name = format!("{LOCK}{:x}", lease.parse::<u64>()?);
        let encoded_name = encode(&name);
        // Like the client library, create the key only if it does not exist.
        let put = json!({
            "compare": [{ "target": "CREATE", "key": encoded_name, "create_revision": "0" }],
            "success": [{ "request_put": { "key": encoded_name, "lease": lease } }],
            "failure": [{ "request_range": { "key": encoded_name } }],
        });

        let response = self.request("kv/txn", &put)?;
        // A new key has the revision of this transaction. An existing key has its own.
        let revision = if response["succeeded"] == true {
            parse_u64(&response["header"]["revision"])
        } else {
            parse_u64(&response["responses"][0]["response_range"]["kvs"][0]["create_revision"])
        };
        let key = QueueKey { name, create_revision: revision.context("no revision")? };
        self.key = Some(key.clone());
        Ok(key)
    }
}

impl Client for LockClient {
    fn acquire(&mut self, ttl: Duration) -> Result<Acquisition> {
        // Keep the lease alive while waiting.
        if self.lease.is_some() && self.last_renewal.elapsed() > ttl / 3 {
            self.renew(ttl)?;
        }
        let revision = self.enqueue(ttl)?.create_revision;
        let first = self.request("kv/range", &oldest_key_query())?;
        let is_first = parse_u64(&first["kvs"][0]["create_revision"]) == Some(revision);
        Ok(if is_first {
            Acquisition::Granted { token: Some(revision) }
        } else {
            Acquisition::Denied
        })
    }

    fn renew(&mut self, _: Duration) -> Result<bool> {
        let lease = self.lease.clone();
        let response = self.request("lease/keepalive", &json!({ "ID": lease }))?;
        self.last_renewal = Instant::now();
        // An expired lease has a TTL of 0, which the gateway omits.
        let is_alive = parse_u64(&response["result"]["TTL"]).is_some_and(|ttl| ttl > 0);
        if !is_alive {
            self.lease = None;
            self.key = None;
        }
        Ok(is_alive)
    }

    fn release(&mut self) -> Result<bool> {
        let Some(QueueKey { name, .. }) = self.key.take() else { return Ok(false) };
        // Like the client library, ignore whether the key existed.
        self.request("kv/deleterange", &json!({ "key": encode(&name) })).map(|_| true)
    }

    fn write_guarded(&mut self, value: &str) -> Result<bool> {
        let Some(QueueKey { name, create_revision }) = &self.key else { return Ok(false) };
        // The key still has this creation revision only if it has not been deleted.
        let guard = json!([{
            "target": "CREATE", "key": encode(name), "create_revision": create_revision.to_string(),
        }]);
        let put = json!({ "request_put": { "key": encode(DATA), "value": encode(value) } });
        let response = self.request("kv/txn", &json!({ "compare": guard, "success": [put] }))?;
        Ok(response["succeeded"] == true)
    }
}
