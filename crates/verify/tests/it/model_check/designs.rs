//! The designs in the table of `docs/reference/guarantees.md`. Each row changes the same basic
//! design, in which three clients acquire the lock, read and write.

use leaseline_engine::{Document, Scenario};
use serde_json::{Value, json};

use super::model::{Fault, Lock};

const CLIENTS: [&str; 3] = ["A", "B", "C"];

/// The purpose of the write: a column of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Usage {
    Overwrite,
    Update,
    Effect,
}

impl Usage {
    pub(super) const ALL: [Self; 3] = [Self::Overwrite, Self::Update, Self::Effect];
}

/// A change to a client, given its index.
type Edit = fn(&mut Value, usize);

// The positions of the steps in the basic design.
const ACQUIRE: usize = 0;
const READ: usize = 1;
const WRITE: usize = 2;

/// A design: a row of the table.
pub(super) struct Row {
    pub(super) title: &'static str,
    /// The model's counterpart of `system`. It is stated here, not taken from the analysis.
    pub(super) lock: Lock,
    /// The usage that is safe although the analysis does not cover it.
    pub(super) unrecognized: Option<Usage>,
    /// The model's counterpart of something that the design itself does.
    pub(super) own_fault: Option<Fault>,
    system: &'static str,
    resources: Vec<Value>,
    edit: Edit,
}

impl Row {
    pub(super) fn new(title: &'static str, check: impl Into<Value>) -> Self {
        let resources = vec![json!({ "name": "target", "check": check.into() })];
        Self {
            title,
            lock: Lock::Strict,
            unrecognized: None,
            own_fault: None,
            system: "generic",
            resources,
            edit: |_, _| {},
        }
    }

    /// Returns a design whose resource checks the token on reads and writes.
    fn fenced(title: &'static str) -> Self {
        Self::new(title, "token").fence_reads()
    }

    fn fence_reads(self) -> Self {
        self.set("fence_on", "reads-and-writes")
    }

    /// Sets a key of the resource.
    fn set(mut self, key: &str, value: &str) -> Self {
        self.resources[0][key] = json!(value);
        self
    }

    /// Uses another lock service, which `lock` models.
    fn on(self, system: &'static str, lock: Lock) -> Self {
        Self { system, lock, ..self }
    }

    fn edit(self, edit: Edit) -> Self {
        Self { edit, ..self }
    }

    /// Builds the design for one cell of the row.
    pub(super) fn design(&self, usage: Usage) -> Scenario {
        let client = |index: usize| {
            let name = CLIENTS[index];
            let write = match usage {
                Usage::Overwrite => json!({ "value": name, "idempotency_key": name }),
                Usage::Update => json!({ "value": name, "idempotency_key": name, "add": 10 }),
                Usage::Effect => json!({ "value": "invoice", "idempotency_key": "invoice" }),
            };
            let steps = json!([{ "acquire": {} }, { "read": {} }, { "write": write }]);
            let mut client = json!({ "name": name, "steps": steps });
            (self.edit)(&mut client, index);
            client
        };

        let mut resources = self.resources.clone();
        match usage {
            Usage::Overwrite => resources[0]["kind"] = json!("register"),
            Usage::Update => resources[0]["initial"] = json!(0),
            Usage::Effect => resources[0]["kind"] = json!("effects"),
        }

        let file = json!({
            "leaseline": 1,
            "until": "60s",
            "service": { "system": self.system },
            "resources": resources,
            "clients": (0..CLIENTS.len()).map(client).collect::<Value>(),
        });
        Document::from_value(file)
            .unwrap_or_else(|errors| panic!("{}: {errors}", self.title))
            .scenario
    }
}

fn steps(client: &mut Value) -> &mut Vec<Value> {
    client["steps"].as_array_mut().expect("a list of steps")
}

fn write(client: &mut Value) -> &mut Value {
    &mut client["steps"][WRITE]["write"]
}

/// Returns the checks, used as intended.
pub(super) fn guards() -> Vec<Row> {
    vec![
        Row::new("`none`", "none"),
        Row::new("`external`", "external"),
        Row::new("`token`, on writes", "token"),
        Row::fenced("`token`, on reads and writes"),
        Row::new("`token-one-writer`, on writes", "token-one-writer"),
        Row::new("`token-one-writer`, on reads and writes", "token-one-writer").fence_reads(),
        Row::new("`token-equal`", "token-equal"),
        Row::new("`version`", "version"),
        Row::new("`lock-key` that compares the grant", "lock-key"),
        Row::new("`lock-key` that compares the owner ID; no lock request is retried", "lock-key")
            .on("dynamodb", Lock::ComparesIdentity)
            .edit(|client, _| client["lease"] = json!({ "request_timeout": "never" })),
        Row::new("`lock-key` that compares group membership", "lock-key")
            .on("kafka-group", Lock::ComparesMembership),
        Row::new("`idempotency-key`", "idempotency-key"),
        Row::new("`token` on writes, then `version`", ["token", "version"]),
        Row::new("`idempotency-key`, then `token` on writes", ["idempotency-key", "token"]),
        Row::new("`idempotency-key`, then `version`", ["idempotency-key", "version"]),
    ]
}

/// Returns mistakes and other variations in the programs.
pub(super) fn variations() -> Vec<Row> {
    let read_first: Edit = |client, _| steps(client).swap(ACQUIRE, READ);
    let share_identity: Edit = |client, _| client["identity"] = json!("shared");
    let share_identity_without_retries: Edit = |client, _| {
        client["identity"] = json!("shared");
        client["lease"] = json!({ "request_timeout": "never" });
    };
    let start_over: Edit =
        |client, _| client["lease"] = json!({ "on_loss": "restart", "request_timeout": "never" });
    let owner_check = |title| Row::new(title, "lock-key").on("dynamodb", Lock::ComparesIdentity);

    let mut run_record = Row::new("No check; a run record is claimed first", "none");
    run_record.resources.push(json!({ "name": "runs", "kind": "register", "check": "version" }));

    vec![
        Row::fenced("Fence; `token: none`")
            .edit(|client, _| write(client)["token"] = json!("none")),
        Row::fenced("Fence; `token: reread`")
            .edit(|client, _| write(client)["token"] = json!("reread")),
        Row::fenced("Fence; the read precedes the acquire").edit(read_first),
        Row::fenced("Fence; the read uses a local copy")
            .edit(|client, _| client["steps"][READ]["read"]["served_by"] = json!("own-copy")),
        Row::fenced("Fence; a renewal can get a new token").edit(|client, _| {
            client["lease"] = json!({ "renew_every": "3s", "renewal_mode": "reacquire" });
        }),
        Row::fenced("Fence; shared owner ID, new token per grant").edit(share_identity),
        Row::fenced("Fence; shared owner ID, new token per owner")
            .on("kubernetes", Lock::TokenPerIdentity)
            .edit(share_identity),
        Row {
            unrecognized: Some(Usage::Overwrite),
            ..Row::new("`version`; the read precedes the acquire", "version").edit(read_first)
        },
        Row::new("`lock-key`; the read precedes the acquire", "lock-key").edit(read_first),
        owner_check("`lock-key` on the owner ID; shared owner ID")
            .edit(share_identity_without_retries),
        owner_check("`lock-key` on the owner ID; a client acquires again").edit(start_over),
        Row {
            own_fault: Some(Fault::ReuseIdentity),
            ..owner_check("`lock-key` on the owner ID; a lock request is retried")
        },
        Row::new("`idempotency-key`; each client has its own key", "idempotency-key")
            .edit(|client, index| write(client)["idempotency_key"] = json!(CLIENTS[index])),
        Row {
            own_fault: Some(Fault::ExpireKeys),
            ..Row::new("`idempotency-key`; finite `retention`", "idempotency-key")
                .set("retention", "24h")
        },
        Row::new("Job queue; `version`", "version").on("job-queue", Lock::Queue),
        Row::new("Job queue; `version`, and a key for the job", ["idempotency-key", "version"])
            .on("job-queue", Lock::Queue)
            .edit(|client, _| {
                if write(client).get("add").is_some() {
                    write(client)["idempotency_key"] = json!("job");
                }
            }),
        Row::new("No check; the client asks the lock service first", "none")
            .edit(|client, _| steps(client).insert(WRITE, json!({ "check": "service" }))),
        Row::new("No check; `fence_out` of one other client", "none").edit(|client, index| {
            let previous = CLIENTS[(index + CLIENTS.len() - 1) % CLIENTS.len()];
            steps(client).insert(READ, json!({ "fence_out": { "client": previous } }));
        }),
        run_record.edit(|client, _| {
            let claim =
                json!({ "to": "runs", "value": "x", "depends_on_read": true, "else": "exit" });
            let claim_run = [json!({ "read": { "from": "runs" } }), json!({ "write": claim })];
            steps(client).splice(READ..READ, claim_run);
        }),
    ]
}
