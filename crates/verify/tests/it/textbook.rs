//! The simulator agrees with `leaseline::textbook`, and both print what the course's sources do.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use fastrand::Rng;
use leaseline::textbook::{Denial, FencingToken, LockService, Storage};
use leaseline_engine::sim::id::GrantId;
use leaseline_engine::sim::kernel::KernelRecordKind;
use leaseline_engine::sim::protocol::{DenialReason, Payload, Ttl};
use leaseline_engine::{Operation, Outcome, Reason, Run};
use leaseline_verify::cases;
use leaseline_verify::fixtures::{gallery_document, gallery_variant, run};
use serde_json::{Value, json};

thread_local! {
    /// The lines that an example has printed.
    static PRINTED: RefCell<Vec<String>> = RefCell::default();
}

/// Takes the place of the standard macro in the two examples below.
macro_rules! println {
    ($($arguments:tt)*) => {
        super::PRINTED.with_borrow_mut(|lines| lines.push(format!($($arguments)*)))
    };
}

#[path = "../../../leaseline/examples/fencing_tokens.rs"]
mod fencing_tokens;
#[path = "../../../leaseline/examples/labs_lease.rs"]
mod labs_lease;

#[test]
fn the_lab_and_its_simulation_print_the_same_as_their_source() {
    let expected = [
        r#"without fencing: ["B: write under valid lease" "A: write from expired lease"]"#,
        "A rejected: storage: stale fencing token",
        r#"with fencing: ["B: write under valid lease"]"#,
    ];
    labs_lease::main().unwrap();
    assert_eq!(PRINTED.take(), expected);

    let unfenced = gallery_variant("paused-holder", "fencing off").run().unwrap();
    let fenced = gallery_document("paused-holder").scenario.run().unwrap();
    let data = |run: &Run| labs_lease::list(&run.final_data("storage").unwrap());
    let mut simulated = vec![format!("without fencing: {}", data(&unfenced))];
    for write in &fenced.report.history.writes {
        if write.reason == Some(Reason::StaleToken) {
            let client = fenced.plan.run_info.name(write.client);
            simulated.push(format!("{client} rejected: storage: stale fencing token"));
        }
    }
    simulated.push(format!("with fencing: {}", data(&fenced)));
    assert_eq!(simulated, expected);
}

#[test]
fn tokens_33_and_34_and_their_simulation_print_the_same_as_their_source() {
    let expected = [
        "stored 'from client 1' with token 33",
        "stored 'from client 2' with token 34",
        "rejected 'late write from client 1' (token 33 < 34)",
    ];
    fencing_tokens::main().unwrap();
    assert_eq!(PRINTED.take(), expected);

    let line = |write: &Operation| {
        let Operation { value, highest_before, .. } = write;
        let token = write.token.unwrap();
        match write.outcome {
            Outcome::Rejected => format!("rejected '{value}' (token {token} < {highest_before})"),
            _ => format!("stored '{value}' with token {token}"),
        }
    };
    let run = gallery_document("tokens-33-34").scenario.run().unwrap();
    assert_eq!(Vec::from_iter(run.report.history.writes.iter().map(line)), expected);
}

/// A response of the lock service or the storage.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Response {
    Granted(FencingToken),
    Renewed,
    Released,
    Denied(Denial),
    Accepted,
    Rejected,
}

impl Response {
    /// Returns `None` for a request or a notification.
    fn simulated(payload: Payload) -> Option<Self> {
        Some(match payload {
            Payload::Granted { token, .. } => {
                Self::Granted(FencingToken(token.expect("a token").0))
            }
            Payload::Renewed { .. } => Self::Renewed,
            Payload::Released { .. } => Self::Released,
            Payload::Denied { reason } => Self::Denied(match reason {
                DenialReason::Held => Denial::Held,
                DenialReason::Expired => Denial::Expired,
                DenialReason::NotHolder => Denial::NotHolder,
                other => panic!("the textbook never answers {other:?}"),
            }),
            Payload::WriteResponse { outcome: Outcome::Accepted, .. } => Self::Accepted,
            Payload::WriteResponse { .. } => Self::Rejected,
            _ => return None,
        })
    }
}

/// The textbook's lock service and storage, behind the simulator's protocol.
struct Replay {
    lock: LockService,
    storage: Storage,
    /// The token of each grant so far. The protocol identifies a lease by its grant's index.
    tokens: Vec<FencingToken>,
}

impl Replay {
    /// Returns `None` if `payload` is not a request.
    fn respond(&mut self, client: &str, payload: Payload, now: Duration) -> Option<Response> {
        let token_of = |grant: GrantId| self.tokens[grant.index()];
        let result = match payload {
            Payload::Acquire { ttl, .. } => {
                let result = self.lock.acquire(client, duration(ttl), now);
                self.tokens.extend(result.ok());
                result.map(Response::Granted)
            }
            Payload::Renew { grant, ttl, .. } => {
                let result = self.lock.renew(token_of(grant), duration(ttl), now);
                result.map(|()| Response::Renewed)
            }
            Payload::Release { grant, .. } => {
                self.lock.release(token_of(grant), now).map(|()| Response::Released)
            }
            Payload::Write(write) => {
                match self.storage.write(FencingToken(write.token.expect("a token").0), client) {
                    Ok(()) => Ok(Response::Accepted),
                    Err(_) => Ok(Response::Rejected),
                }
            }
            _ => return None,
        };
        Some(result.unwrap_or_else(Response::Denied))
    }
}

fn duration(ttl: Ttl) -> Duration {
    Duration::from_micros(ttl.duration().expect("a TTL").micros())
}

/// Returns a multiple of half a second, so that many requests arrive exactly at an expiry.
fn time(rng: &mut Rng, max_seconds: u32) -> String {
    format!("{}ms", 500 * rng.u32(1..=2 * max_seconds))
}

fn random_client(rng: &mut Rng, name: &str) -> Value {
    let job = json!([
        { "acquire": {} },
        { "work": time(rng, 4) },
        { "write": name },
        { "work": time(rng, 4) },
        { "write": name },
        { "release": {} },
    ]);
    let mut lease = json!({
        "ttl": time(rng, 8),
        "retry_every": "500ms",
        "release_checks": "grant",
        "on_loss": rng.choice(["ignore", "stop", "restart"]),
    });
    if rng.bool() {
        lease["renew_every"] = json!(time(rng, 3));
    }
    let pauses: Vec<_> =
        (0..rng.u8(..3)).map(|_| json!({ "at": time(rng, 15), "for": time(rng, 10) })).collect();
    json!({ "name": name, "starts": time(rng, 4), "lease": lease, "steps": job, "pauses": pauses })
}

fn random_fault(rng: &mut Rng, names: &[&str]) -> Value {
    let client = rng.choice(names).expect("a client");
    if rng.u8(..3) == 0 {
        let crash = json!({ "process": client, "restart_after": time(rng, 5) });
        return json!({ "at": time(rng, 15), "crash": crash });
    }
    let kind = rng.choice(["acquire", "renew", "write", "release"]).expect("a kind");
    let direction = rng.choice(["", ".reply"]).expect("a direction");
    json!({ "delay": { "message": format!("{client}.{kind}#1{direction}"), "by": time(rng, 10) } })
}

#[test]
fn the_generic_lock_and_the_storage_answer_as_the_textbook_does() {
    let mut counts = BTreeMap::<String, u32>::new();
    for seed in 0..cases(2000) {
        let rng = &mut Rng::with_seed(seed);
        let names = &["A", "B", "C", "D", "E"][..rng.usize(2..=5)];
        let is_fenced = rng.bool();
        let first_token = rng.u64(1..100);
        let file = json!({
            "leaseline": 1,
            "until": "60s",
            "service": { "system": "generic", "first_token": first_token },
            "network": { "one_way": rng.choice(["0s", "250ms"]) },
            "resources": [{ "name": "storage", "check": if is_fenced { "token" } else { "none" } }],
            "clients": Vec::from_iter(names.iter().map(|name| random_client(rng, name))),
            "faults": Vec::from_iter((0..rng.u8(..5)).map(|_| random_fault(rng, names))),
        });
        let Run { plan, trace, .. } = run(&file);

        let mut replay = Replay {
            lock: LockService::new(FencingToken(first_token)),
            storage: if is_fenced { Storage::with_fencing() } else { Storage::without_fencing() },
            tokens: Vec::new(),
        };
        // Both servers respond at once, so a response follows the delivery of its request.
        let mut expected = None;
        for record in &trace.records {
            match record.kind {
                KernelRecordKind::Delivered { message, from, .. } => {
                    assert_eq!(expected, None, "a response is missing in {file}");
                    let KernelRecordKind::Sent { payload, .. } = trace.get(message).kind else {
                        panic!("a message was delivered without being sent");
                    };
                    let now = Duration::from_micros(record.at.micros());
                    expected = replay.respond(plan.run_info.name(from), payload, now);
                }
                KernelRecordKind::Sent { payload, .. } => {
                    let Some(response) = Response::simulated(payload) else { continue };
                    assert_eq!(Some(response), expected.take(), "at {} in {file}", record.at);
                    let kind = match response {
                        Response::Granted(_) => "Granted".to_owned(),
                        other => format!("{other:?}"),
                    };
                    *counts.entry(kind).or_default() += 1;
                }
                _ => {}
            }
        }
    }
    // There are five other kinds of response besides the three denials.
    assert!(counts.len() == 8 && counts.values().all(|count| *count >= 20), "{counts:?}");
}
