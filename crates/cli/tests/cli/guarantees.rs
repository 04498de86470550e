//! Tests assumptions, and the results that must not pass `check`.
//!
//! A protected design rests on assumptions, each with an id. `durable-fence`, for example, assumes
//! that storage never forgets the highest token that it has seen.

use std::process::Output;

use serde_json::{Value, json};

use crate::commands::{assert_bad_input, failed_stdout, parse_json, stderr, stdout, with_input};

/// Returns a scenario file in which two clients write to storage that has `check`.
fn design(check: &str, expect: &Value) -> Value {
    let clients = ["A", "B"].map(|name| {
        json!({ "name": name, "steps": [{ "acquire": {} }, { "write": name }, { "release": {} }] })
    });
    json!({
        "leaseline": 1, "service": { "ttl": "1s" }, "clients": clients, "expect": expect,
        "resources": [{ "name": "storage", "check": check }]
    })
}

/// Runs a command with `file` on standard input.
fn run(arguments: &[&str], file: &Value) -> Output {
    with_input(&[arguments, &["-"]].concat(), file.to_string().as_bytes())
}

/// Runs `leaseline explore` with single moves only, which is fast.
fn explore(extra: &[&str], file: &Value) -> Output {
    run(&[&["explore", "--moves", "1"], extra].concat(), file)
}

#[track_caller]
fn assert_check_passes(options: &[&str], file: &Value) {
    let text = stdout(&run(&[&["check"], options].concat(), file));
    assert!(text.starts_with("ok "), "{text}");
}

#[track_caller]
fn assert_check_fails(file: &Value, message: &str) {
    let output = run(&["check"], file);
    assert!(failed_stdout(&output).starts_with("FAIL"));
    let stderr = stderr(&output);
    assert!(stderr.contains(message), "{stderr}");
}

#[test]
fn explore_lists_assumptions_with_their_counterexamples() {
    let file = design("token", &json!({}));
    let text = stdout(&explore(&["--verbose"], &file));
    assert!(
        text.contains("\nIt assumes that\n") && text.contains("(--why durable-fence)"),
        "{text}"
    );

    let example = parse_json(&explore(&["--why", "durable-fence"], &file));
    assert_eq!(parse_json(&run(&["run", "--json"], &example))["verdict"], "harmful");

    let result = parse_json(&explore(&["--json"], &file));
    let mut assumes = result["assumes"].as_array().expect("a list").iter();
    assert!(assumes.any(|assumed| assumed["counterexample"] == example));
    assert_eq!(result["remedies"], json!([]));
    assert_bad_input(&explore(&["--why", "luck"], &file), &["durable-fence", "luck"]);
}

#[test]
fn explore_says_which_assumptions_are_not_simulated() {
    let mut file = design("lock-key", &json!({}));
    file["service"] = json!({ "system": "kafka" });
    let text = stdout(&explore(&["--verbose"], &file));
    assert!(text.contains("(read-committed, not simulated)"), "{text}");
    assert_eq!(parse_json(&explore(&["--json"], &file))["assumes"][0]["simulated"], false);
    assert_bad_input(&explore(&["--why", "read-committed"], &file), &["not simulated"]);
}

#[test]
fn check_refuses_assumptions_that_are_not_listed() {
    let assuming =
        |ids: &[&str]| design("token", &json!({ "protected": { "assumes": ids, "moves": 1 } }));
    let mut ids = leaseline_analysis::guarantee::assumption_ids();
    assert_check_passes(&[], &assuming(&ids));
    ids.retain(|id| *id != "durable-fence");
    assert_check_fails(&assuming(&ids), r#""durable-fence" is not listed"#);
    assert_check_fails(&assuming(&[]), "is not listed");
    assert_bad_input(&run(&["check"], &assuming(&["luck"])), &["protected.assumes", "luck"]);
}

#[test]
fn unguarded_design_fails_even_if_the_search_finds_nothing() {
    // No pause of at most 1 µs can do harm.
    let file = design("none", &json!({ "protected": { "within": "1us", "moves": 1 } }));
    assert_check_fails(&file, "expected protected, found unknown");
}

#[test]
fn run_that_hits_the_record_limit_fails() {
    // B retries without a break for as long as the paused A holds the lock.
    let mut file = design("none", &json!({ "verdict": "harmless", "progress": true }));
    file["until"] = json!("20s");
    file["service"]["ttl"] = json!("10s");
    file["network"] = json!({ "one_way": "100us" });
    file["clients"][0]["pauses"] = json!([{ "after": "acquire", "for": "13s" }]);
    file["clients"][1]["lease"] = json!({ "retry_every": "1us" });
    assert_check_fails(&file, "reached its limit of records");
}

#[test]
fn explore_reports_availability_with_its_schedules() {
    let file = design("token", &json!({}));
    let text = stdout(&explore(&[], &file));
    assert!(text.contains("Failover takes up to 1.5 s"), "{text}");
    let figures = &parse_json(&explore(&["--json"], &file))["availability"];
    assert_eq!(figures["failover"]["time_us"], 1_500_000);
    assert_eq!(figures["stuck_lock"]["value"], "no");
    let schedule = parse_json(&explore(&["--why", "failover"], &file));
    assert_eq!(figures["failover"]["schedule"], schedule);
}

#[test]
fn check_enforces_availability_limits() {
    let file = |limits: Value| design("token", &json!({ "availability": limits }));
    let met = json!({
        "failover": "2s", "clean_failover": "1s", "outage_tolerance": "1h",
        "pause_tolerance": "900ms", "stuck_lock": false
    });
    assert_check_passes(&["--strict"], &file(met.clone()));
    assert_check_fails(&file(json!({ "failover": "1s" })), "failover: expected at most 1s");
    assert_check_fails(&file(json!({ "pause_tolerance": "1s" })), "expected at least 1s");

    let mut without_ttl = file(met);
    without_ttl["service"]["ttl"] = json!("never");
    assert_check_fails(&without_ttl, "failover: expected at most 2s, found never");
    assert_check_fails(&without_ttl, "stuck_lock: expected no, found yes");
}

#[test]
fn explore_proposes_settings_for_a_need_and_check_enforces_it() {
    let mut file = design("token", &json!({}));
    let result = parse_json(&explore(&["--pause", "5s", "--json"], &file));
    assert_eq!(result["availability"]["pause_tolerance"]["meets_need"], false);
    let markdown = stdout(&explore(&["--pause", "5s", "--markdown"], &file));
    assert!(markdown.contains("To meet your needs"));
    assert_bad_input(&explore(&["--outage", "long"], &file), &["--outage"]);

    file["needs"] = json!({ "pause_tolerance": "5s" });
    assert_check_fails(&file, "pause_tolerance: expected at least 5s");

    // The proposed patch, applied as a variant, meets the need.
    file["variants"] = json!({ "tuned": { "patch": result["needs"]["options"][0]["patch"] } });
    let tuned = explore(&["--variant", "tuned"], &file);
    assert!(stdout(&tuned).contains("Your settings meet your needs."));
}
