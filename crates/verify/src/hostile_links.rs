//! Malformed and malicious links. The `hostile_links` example exports them to the browser tests.
//!
//! A link is `#`, the version of the encoding, a dot, and a compressed scenario file in URL-safe
//! Base64.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use leaseline_course::gallery::DEFAULT_SCENARIO;
use leaseline_engine::scenario::link::encode;
use miniz_oxide::deflate::compress_to_vec;
use serde_json::{Value, json};

use crate::fixtures::gallery_document;

/// A link that must be rejected.
pub struct HostileLink {
    /// The name of the test case.
    pub name: &'static str,
    /// The URL fragment, including `#`.
    pub link: String,
    /// A substring of the expected error message.
    pub expected_error: &'static str,
}

impl HostileLink {
    /// Returns a correctly encoded link whose content must be rejected.
    fn packed(name: &'static str, content: Vec<u8>, expected_error: &'static str) -> Self {
        Self { name, link: pack(&content), expected_error }
    }
}

/// Returns all test cases.
pub fn all() -> Vec<HostileLink> {
    [invalid_encodings(), invalid_payloads(), oversized_payloads()].into_iter().flatten().collect()
}

/// A valid file that fits into a link, but asks for more work than the page can do.
pub struct ExpensiveFile {
    /// The name of the test case.
    pub name: &'static str,
    /// The content of the file.
    pub json: Value,
}

impl ExpensiveFile {
    /// Returns the file as a URL fragment, including `#`.
    pub fn link(&self) -> String {
        pack(self.json.to_string().as_bytes())
    }
}

/// Returns scenarios whose runs are too long to draw. To keep the tests fast, they end soon
/// after the limit.
pub fn long_runs() -> Vec<ExpensiveFile> {
    let replicas = json!([{ "name": "A" }, { "name": "B" }, { "name": "C" }]);
    let raft_group = json!({
        "until": "7s",
        "group": { "replicas": replicas, "writes_to": "db" },
        // The fence is ahead of every term, so it rejects every write.
        "resources": [{ "name": "db", "check": "token", "highest_token": 1000 }],
    });
    vec![
        long_run("rejected writes", &json!({})),
        long_run("no latency", &json!({ "network": { "one_way": "0s" } })),
        long_run("long values", &long_values()),
        long_run("restarts", &restarts()),
        long_run("a Raft group", &raft_group),
    ]
}

/// Returns a scenario with endless rejected writes, in which `overrides` replace top-level keys.
fn long_run(name: &'static str, overrides: &Value) -> ExpensiveFile {
    let mut json: Value =
        serde_json::from_str(include_str!("../hostile/endless-rejected-writes.json"))
            .expect("valid JSON");
    json["until"] = "2s".into();
    for (key, value) in overrides.as_object().into_iter().flatten() {
        json[key] = value.clone();
    }
    ExpensiveFile { name, json }
}

/// Returns overrides with which two clients repeat an effect of 4,000 bytes forever.
fn long_values() -> Value {
    let steps = json!([
        { "read": { "from": "fenced" } },
        { "write": { "to": "data", "value": "long ".repeat(800) } },
        { "write": { "to": "fenced", "value": "x", "else": "again" } },
    ]);
    json!({
        "resources": [
            { "name": "data", "kind": "effects" },
            { "name": "fenced", "check": "token" },
        ],
        "clients": identical_clients(2, &steps),
    })
}

/// Returns overrides with which each lease expires before its renewal, and its holder starts over.
fn restarts() -> Value {
    let steps = json!([{ "acquire": {} }, { "work": "80ms" }, { "write": "a" }, { "work": "1s" }]);
    let mut clients = identical_clients(8, &steps);
    for client in &mut clients {
        client["lease"] =
            json!({ "on_loss": "restart", "renew_every": "100ms", "retry_every": "50ms" });
    }
    json!({
        "until": "40s",
        "service": { "ttl": "60ms" },
        "resources": [{ "name": "db" }],
        "clients": clients,
    })
}

fn identical_clients(count: usize, steps: &Value) -> Vec<Value> {
    (0..count).map(|i| json!({ "name": format!("C{i}"), "steps": steps })).collect()
}

/// Returns lessons whose first task takes too long to judge.
pub fn long_tasks() -> Vec<ExpensiveFile> {
    let long_runs: Value =
        serde_json::from_str(include_str!("../hostile/thousands-of-long-goal-runs.json"))
            .expect("valid JSON");

    // Each run is short, but the simulator looks past its end to see whether work was cut off.
    let mut long_lookahead = long_runs.clone();
    long_lookahead["until"] = "1ms".into();
    // Such a run has no progress, so a goal that asked for it would end the judging early.
    let task = &mut long_lookahead["lesson"]["steps"][0]["task"];
    task["expect"] = json!({ "verdict": "harmless" });
    for goal in task["goals"].as_array_mut().into_iter().flatten() {
        goal["expect"] = json!({ "verdict": "harmless" });
    }

    let mut large_scenario = long_lookahead.clone();
    large_scenario["summary"] = "x".repeat(4_000).into();
    for client in large_scenario["clients"].as_array_mut().into_iter().flatten() {
        client["steps"] = json!([]);
    }
    vec![
        ExpensiveFile { name: "long runs", json: long_runs },
        ExpensiveFile { name: "long lookahead", json: long_lookahead },
        ExpensiveFile { name: "large scenario", json: large_scenario },
    ]
}

/// Encodes arbitrary bytes as a link.
pub(crate) fn pack(content: &[u8]) -> String {
    const COMPRESSION_LEVEL: u8 = 9;
    let compressed = compress_to_vec(content, COMPRESSION_LEVEL);
    format!("#1.{}", URL_SAFE_NO_PAD.encode(compressed))
}

/// Returns links that cannot be decoded.
fn invalid_encodings() -> Vec<HostileLink> {
    let valid = encode(&gallery_document(DEFAULT_SCENARIO).scenario).expect("a short scenario");
    let hostile = |name, link, expected_error| HostileLink { name, link, expected_error };
    let truncated = |eighths: usize| format!("#{}", &valid[..valid.len() * eighths / 8]);
    vec![
        hostile("empty", "#1.".into(), "cut off"),
        hostile("no version", "#hello".into(), "not a link to a scenario"),
        hostile("markup", "#<img src=x onerror=alert(1)>".into(), "not a link to a scenario"),
        hostile("the next version", valid.replacen("1.", "#2.", 1), "newer version"),
        hostile("an overflowing version", "#99999999999999999999.abc".into(), "newer version"),
        hostile("a negative version", "#-1.abc".into(), "not a link to a scenario"),
        hostile("an eighth of a link", truncated(1), "link"),
        hostile("half a link", truncated(4), "cut off"),
        hostile("seven eighths of a link", truncated(7), "cut off"),
        hostile("standard Base64", "#1.ab+/".into(), "`+`"),
        hostile("padding", "#1.Zg==".into(), "no padding"),
        hostile("a control character", "#1.ab\u{1b}[31mcd".into(), "U+001B"),
        hostile("a right-to-left override", "#1.ab\u{202e}cd".into(), "U+202E"),
        hostile("percent escapes", "#1.ab%00cd".into(), "U+0000"),
        hostile("lowercased", format!("#{}", valid.to_lowercase()), "link"),
        hostile("trailing data", format!("#{valid}AAAA"), "extra characters"),
        hostile("noise", format!("#1.{}", "qW9_".repeat(500)), "link"),
        hostile("too long", format!("#1.{}", "A".repeat(8_000)), "more than the 8000"),
        hostile("far too long", format!("#1.{}", "A".repeat(1_000_000)), "more than the 8000"),
    ]
}

/// Returns links that decode, but not to a valid scenario file.
fn invalid_payloads() -> Vec<HostileLink> {
    let hostile = HostileLink::packed;
    let nested_arrays = |n| [vec![b'['; n], vec![b']'; n]].concat();
    // Returns a file whose only client has the extra `fields`, each followed by a comma.
    let client = |fields: &str| {
        let text = format!(
            r#"{{"leaseline":1,"clients":[{{"name":"A",{fields}"steps":[{{"work":"1s"}}]}}]}}"#
        );
        text.into_bytes()
    };
    let many_clients = |n: usize| {
        let clients: Vec<_> = (0..n).map(|i| format!(r#"{{"name":"C{i}","steps":[]}}"#)).collect();
        format!(r#"{{"leaseline":1,"clients":[{}]}}"#, clients.join(",")).into_bytes()
    };
    vec![
        hostile("a zip bomb of zeros", vec![0; 5_000_000], "unpacks to more"),
        // One byte more than the 256 KiB that a file may have.
        hostile("a zip bomb of spaces", vec![b' '; 262_145], "unpacks to more"),
        hostile("a zip bomb of brackets", vec![b'['; 4_000_000], "unpacks to more"),
        hostile("deep nesting", nested_arrays(100_000), "too deep"),
        hostile("deep nesting, never closed", vec![b'['; 200_000], "too deep"),
        hostile("nested objects", br#"{"a":"#.repeat(40_000), "too deep"),
        hostile("invalid UTF-8", vec![0xff, 0xfe, 0xfd], "unpacked"),
        hostile("nothing", Vec::new(), "invalid scenario"),
        hostile("not JSON", b"hello".to_vec(), "invalid JSON"),
        hostile("an empty object", b"{}".to_vec(), "leaseline"),
        hostile("a list", b"[1,2,3]".to_vec(), "object"),
        hostile("a huge number", br#"{"leaseline":1e999}"#.to_vec(), "invalid scenario"),
        hostile(
            "a huge version",
            br#"{"leaseline":18446744073709551615,"clients":[]}"#.to_vec(),
            "leaseline",
        ),
        hostile("a huge duration", client(r#""starts":"99999999999999999999999h","#), "starts"),
        hostile("a bare number", client(r#""starts":5,"#), "starts"),
        hostile(
            "many digits",
            client(&format!(r#""starts":"{}s","#, "9".repeat(200_000))),
            "starts",
        ),
        hostile("many clients", many_clients(200), "64"),
        hostile(
            "many keys",
            client(&(0..1_000).map(|i| format!(r#""k{i}":1,"#)).collect::<String>()),
            "k0",
        ),
        hostile("a duplicate key", client(r#""name":"B","#), "duplicate key"),
        hostile("nested repeats", nested_repeats(), "1000"),
        hostile(
            "control characters in a name",
            br#"{"leaseline":1,"clients":[{"name":"\u0000\u001b[31m","steps":[]}]}"#.to_vec(),
            "name",
        ),
    ]
}

/// Returns links to short files that would multiply their size when parsed. For example, each
/// variant and each step of a lesson is a full copy of the scenario.
fn oversized_payloads() -> Vec<HostileLink> {
    let hostile = HostileLink::packed;
    // Returns a file of about 48 kB, with `value` at `key`.
    let file = |key: &str, value: Value| {
        let steps = vec![json!({ "write": "x".repeat(4_000) }); 12];
        let mut file = json!({
            "leaseline": 1,
            "resources": [{ "name": "db" }],
            "clients": [{ "name": "A", "steps": steps }],
        });
        file[key] = value;
        file.to_string().into_bytes()
    };
    let lesson = |step: Value, count| file("lesson", json!({ "steps": vec![step; count] }));

    let variants = (0..64).map(|i| (format!("v{i}"), json!({ "patch": [] }))).collect();
    let large_switch =
        json!({ "path": "/title", "options": vec![json!({ "label": "", "value": "" }); 16] });
    let copy = json!([{ "op": "copy", "from": "/clients/0/steps", "path": "/clients/0/pauses" }]);
    let clock = json!({ "steps": vec![json!({ "at": "1s", "by": "1s" }); 300] });
    let answers = vec![json!({ "answer": "a", "right": true }); 500];

    vec![
        hostile("large variants", file("variants", variants), "for each variant"),
        hostile("large lesson steps", lesson(json!({ "say": "" }), 100), "for each step"),
        hostile(
            "large switches",
            lesson(json!({ "say": "", "task": { "controls": [large_switch] } }), 1),
            "handles and options",
        ),
        hostile("a large copy", lesson(json!({ "say": "", "set": copy }), 1), "too large"),
        hostile("many answers", lesson(json!({ "say": "", "ask": answers }), 1), "at most 16"),
        hostile(
            "many hidden names",
            lesson(json!({ "say": "", "hide": vec!["A"; 500] }), 1),
            "at most 100",
        ),
        hostile("many clock steps", file("service", json!({ "clock": clock })), "256 clock steps"),
    ]
}

/// Returns a scenario with ten nested loops of 1,000 iterations each.
fn nested_repeats() -> Vec<u8> {
    let mut step = r#"{"work":"1s"}"#.to_owned();
    for _ in 0..10 {
        step = format!(r#"{{"repeat":{{"times":1000,"steps":[{step}]}}}}"#);
    }
    format!(r#"{{"leaseline":1,"clients":[{{"name":"A","steps":[{step}]}}]}}"#).into_bytes()
}
