//! Tests the output and exit code of each command.
//!
//! Many tests use the gallery's `paused-holder`. In it, A gets token 33 and pauses past its lease,
//! B gets token 34 and writes, and A's late write arrives at 15.3 s. Storage rejects that write,
//! except in the variant "fencing off".

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::{Value, json};

pub(crate) const EXIT_SUCCESS: i32 = 0;
pub(crate) const EXIT_FAILED_EXPECTATION: i32 = 1;
const EXIT_BAD_INPUT: i32 = 2;

/// Runs the binary without input.
pub(crate) fn leaseline(arguments: &[&str]) -> Output {
    command(arguments).stdin(Stdio::null()).output().expect("the binary runs")
}

fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_leaseline"));
    command.args(arguments);
    command
}

/// Runs the binary with `input` on standard input.
pub(crate) fn with_input(arguments: &[&str], input: &[u8]) -> Output {
    let mut child = command(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary runs");
    // The child closes the pipe if the input is too long.
    let _ = child.stdin.take().expect("a pipe").write_all(input);
    child.wait_with_output().expect("the binary exits")
}

/// Asserts success, and returns standard output.
#[track_caller]
pub(crate) fn stdout(output: &Output) -> String {
    stdout_with_code(output, EXIT_SUCCESS)
}

/// Asserts that an expectation failed, and returns standard output.
#[track_caller]
pub(crate) fn failed_stdout(output: &Output) -> String {
    stdout_with_code(output, EXIT_FAILED_EXPECTATION)
}

#[track_caller]
fn stdout_with_code(output: &Output, code: i32) -> String {
    assert_eq!(output.status.code(), Some(code), "stderr: {}", stderr(output));
    String::from_utf8(output.stdout.clone()).expect("valid UTF-8")
}

pub(crate) fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// Asserts the exit code for bad input, empty standard output, and `parts` on standard error.
#[track_caller]
pub(crate) fn assert_bad_input(output: &Output, parts: &[&str]) {
    assert_eq!(stdout_with_code(output, EXIT_BAD_INPUT), "");
    let stderr = stderr(output);
    for part in parts {
        assert!(stderr.contains(part), "no {part:?} in: {stderr}");
    }
}

/// Asserts success, and parses standard output.
pub(crate) fn parse_json(output: &Output) -> Value {
    serde_json::from_str(&stdout(output)).expect("JSON")
}

/// Writes a temporary file and returns its path.
fn file(name: &str, text: &str) -> String {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    std::fs::write(&path, text).expect("a writable directory");
    path.to_str().expect("a UTF-8 path").to_owned()
}

/// A scenario in which A acquires the lock and writes. Its variant skips the acquisition, and
/// expects storage to reject the write. `EXPECT` is a placeholder for the base's expectation.
const ONE_WRITE: &str = r#"{
    "leaseline": 1,
    "resources": [ { "name": "storage", "check": "token" } ],
    "clients": [ { "name": "A", "steps": [ { "acquire": {} }, { "write": "x" } ] } ],
    "variants": { "no lease": { "patch": [ { "op": "remove", "path": "/clients/0/steps/0" } ],
        "expect": { "writes": [ { "reason": "no token" } ] } } },
    "expect": EXPECT
}"#;

/// Returns a scenario file with one write, one variant, and the given expectation as JSON.
fn one_write(expect: &str) -> String {
    ONE_WRITE.replace("EXPECT", expect)
}

/// Turns a list of objects into a table with one column per key.
fn pick(list: &Value, keys: &[&str]) -> Value {
    let row = |object: &Value| keys.iter().map(|key| object[key].clone()).collect::<Value>();
    list.as_array().expect("a list").iter().map(row).collect()
}

#[test]
fn run_prints_json() {
    let run = parse_json(&leaseline(&["run", "paused-holder", "--json"]));
    assert_eq!(run["verdict"], "harmless");
    assert_eq!(run["variant"], Value::Null);

    let grants = pick(&run["grants"], &["client", "token", "at_us"]);
    assert_eq!(grants, json!([["A", 33, 500_000], ["B", 34, 11_000_000]]));
    let writes = pick(&run["writes"], &["client", "outcome", "decided_at_us"]);
    assert_eq!(writes, json!([["B", "accepted", 12_000_000], ["A", "rejected", 15_300_000]]));
    assert_eq!(run["writes"][1]["reason"], "stale token");

    let trace = stdout(&leaseline(&["run", "paused-holder", "--trace"]));
    assert_eq!(run["records"], trace.lines().count());
}

#[test]
fn paused_holder_is_harmful_without_fencing() {
    let run =
        parse_json(&leaseline(&["run", "paused-holder", "--variant", "fencing off", "--json"]));
    assert_eq!(run["verdict"], "harmful");
    assert_eq!(run["variant"], "fencing off");
    assert_eq!(run["metrics"]["stale_writes_accepted"], 1);
    let expected = ["B: write under valid lease", "A: write from expired lease"];
    assert_eq!(run["data"]["storage"], json!(expected));
}

#[test]
fn json_has_exactly_the_documented_keys() {
    let run = parse_json(&leaseline(&["run", "paused-holder", "--json"]));
    let keys: Vec<&str> = run.as_object().expect("an object").keys().map(String::as_str).collect();
    let expected = [
        "leaseline",
        "title",
        "variant",
        "verdict",
        "progress",
        "sentence",
        "causes",
        "cut_off",
        "events",
        "table",
        "grants",
        "writes",
        "reads",
        "overlaps",
        "unavailable",
        "data",
        "findings",
        "metrics",
        "records",
        "trace_hash",
        "warnings",
    ];
    assert_eq!(keys, expected);
}

#[test]
fn the_table_has_numbers_in_json() {
    let run = parse_json(&leaseline(&["run", "two-deposits", "--json"]));
    let rows = pick(&run["table"], &["token", "base", "amount", "lease", "lease_us"]);
    assert_eq!(rows, json!([[34, 100, 20, "left", 6_500_000], [33, 100, 50, "ended", 6_900_000]]));
    assert_eq!(run["table"][1]["data"]["missing_amount"], 20);
}

#[test]
fn output_fits_a_terminal() {
    let fitted = |arguments: &[&str]| {
        let text = stdout(&leaseline(arguments));
        assert!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
        text
    };
    for entry in leaseline_course::gallery::gallery() {
        fitted(&["run", entry.name, "-v"]);
    }
    fitted(&["list", "-v"]);
    fitted(&["--help"]);
    fitted(&["explore", "two-deposits"]);

    let run = fitted(&["run", "two-deposits"]);
    assert!(run.lines().count() < 24 && run.ends_with("A was paused for 14 s.\n"), "{run}");
}

#[test]
fn a_file_is_not_overwritten_or_misnamed() {
    let existing = file("existing.json", &one_write("{}"));
    assert_bad_input(&leaseline(&["new", "redis", "-o", &existing]), &["already exists"]);
    let figure = existing.replace(".json", ".leaseline.svg");
    assert_bad_input(&leaseline(&["new", "redis", "-o", &figure]), &["writes JSON"]);
    let image = file("figure.png", "");
    assert_bad_input(&leaseline(&["svg", "two-deposits", "-o", &image]), &["For a PNG"]);
}

#[test]
fn a_fragment_needs_no_hash_sign() {
    let link = stdout(&leaseline(&["link", "two-deposits"]));
    let (_, fragment) = link.trim().split_once('#').expect("a fragment");
    assert_eq!(parse_json(&leaseline(&["run", fragment, "--json"]))["verdict"], "harmful");
}

#[test]
fn run_prints_report_events_and_trace() {
    let report = stdout(&leaseline(&["run", "paused-holder"]));
    assert!(report.contains("Harmless: Storage rejected A's late write"), "{report}");
    let unfenced = stdout(&leaseline(&["run", "paused-holder", "--variant", "fencing off"]));
    assert!(unfenced.contains("\nHarmful: "), "{unfenced}");
    let verbose = stdout(&leaseline(&["run", "paused-holder", "-v"]));
    assert!(verbose.contains("A's lease expires") && !report.contains("expires"), "{verbose}");
    let records = stdout(&leaseline(&["run", "paused-holder", "--trace"]));
    // Each line starts with the number of its record.
    assert!(records.starts_with(" 1  "), "{records}");
}

#[test]
fn names_with_spaces_and_markup_work_in_arguments_and_pictures() {
    let name = "注文 <1> & \"x=y\"";
    let scenario = json!({ "leaseline": 1, "resources": [{ "name": "order service" }],
        "clients": [{ "name": name, "steps": [{ "acquire": {} }, { "write": "a" }],
            "pauses": [{ "at": "0s", "for": "2s" }] }] });
    for view in ["simple", "detailed"] {
        let output = with_input(&["svg", "-", "--view", view], scenario.to_string().as_bytes());
        let text = stdout(&output);
        let picture = roxmltree::Document::parse(&text).expect("well-formed XML");

        // The name must not end up in an attribute that is an identifier or refers to one.
        let attributes = picture.descendants().flat_map(|node| node.attributes());
        for attribute in attributes.filter(|attribute| attribute.value().contains("注文")) {
            assert!(
                !["id", "class", "fill", "clip-path"].contains(&attribute.name()),
                "{attribute:?}"
            );
        }
    }
}

#[test]
fn output_formats_are_mutually_exclusive() {
    assert_bad_input(
        &leaseline(&["run", "paused-holder", "--json", "--trace"]),
        &["cannot be used with"],
    );
}

#[test]
fn unknown_variant_lists_the_alternatives() {
    let run = leaseline(&["run", "paused-holder", "--variant", "fencing of"]);
    assert_bad_input(&run, &["no variant \"fencing of\"", "\"fencing off\"", "\"no pause\""]);
}

#[test]
fn unknown_scenario_points_to_the_gallery() {
    assert_bad_input(&leaseline(&["run", "no-such"]), &["no-such", "leaseline list"]);
}

#[test]
fn directory_is_not_a_scenario() {
    assert_bad_input(&leaseline(&["run", env!("CARGO_MANIFEST_DIR")]), &["cannot be read"]);
}

#[test]
fn all_validation_errors_are_printed_with_their_path() {
    let invalid = r#"{ "leaseline": 1, "resources": [{ "name": "storage", "check": [] }],
        "clients": [{ "name": "A", "steps": [{ "read": { "from": "disk" } }] }] }"#;
    let run = with_input(&["run", "-"], invalid.as_bytes());
    assert_bad_input(
        &run,
        &["standard input: resources[0].check", "standard input: clients[0].steps[0]"],
    );
}

#[test]
fn hostile_input_fails_without_panicking() {
    let deep = "[".repeat(200_000);
    // The parser accepts 256 KiB, and the command reads at most 1 MiB.
    let over_parser_limit = " ".repeat(300 * 1024);
    let over_read_limit = " ".repeat(3 * 1024 * 1024);
    let inputs: [&[u8]; 8] = [
        b"",
        b"{}",
        b"null",
        b"\xff\xfe",
        b"{\"leaseline\": 2}",
        deep.as_bytes(),
        over_parser_limit.as_bytes(),
        over_read_limit.as_bytes(),
    ];
    for input in inputs {
        for arguments in [["run", "-"], ["check", "-"]] {
            let output = with_input(&arguments, input);
            assert_bad_input(&output, &["standard input: "]);
            let stderr = stderr(&output);
            assert!(!stderr.contains("panicked"), "{stderr}");
        }
    }
}

#[test]
fn file_and_stdin_give_the_same_result() {
    let path = file("alike.json", &one_write("{}"));
    let from_file = parse_json(&leaseline(&["run", &path, "--json"]));
    let from_stdin = parse_json(&with_input(&["run", "-", "--json"], one_write("{}").as_bytes()));
    assert_eq!(from_file, from_stdin);
    assert_eq!(from_file["data"]["storage"], json!(["x"]));
}

#[test]
fn check_exits_with_0_on_success() {
    let path = file("holds.json", &one_write(r#"{ "verdict": "harmless", "progress": true }"#));
    let output = leaseline(&["check", &path, "tokens-33-34"]);
    let text = stdout(&output);
    assert_eq!(text.lines().count(), 3, "one line per scenario, and a total: {text}");
    assert!(text.lines().take(2).all(|line| line.starts_with("ok ")), "{text}");
    assert!(text.lines().next().is_some_and(|line| line.contains("holds.json")), "{text}");
}

#[test]
fn check_exits_with_1_and_reports_mismatches() {
    let expect = r#"{ "verdict": "harmless", "progress": false, "grants": [ { "client": "A", "at": "7s" } ] }"#;
    let path = file("fails.json", &one_write(expect));
    let output = leaseline(&["check", "tokens-33-34", &path]);
    let text = failed_stdout(&output);
    assert!(text.ends_with("1 ok, 1 failed\n"), "{text}");
    assert!(text.contains("FAIL"), "{text}");
    let stderr = stderr(&output);
    for part in
        ["(base): progress: expected false, found true", "grants[0].at: expected 7s, found 1ms"]
    {
        assert!(stderr.contains(part), "no {part:?} in: {stderr}");
    }
}

#[test]
fn check_includes_variants() {
    // Make the variant expect the wrong reason for the rejection.
    let text = one_write("{}").replace("no token", "stale token");
    let output = leaseline(&["check", &file("variant.json", &text)]);
    assert!(failed_stdout(&output).contains("no lease"));
}

#[test]
fn check_names_every_bad_input() {
    let bad = file("bad.json", "{}");
    let output = leaseline(&["check", &bad, "no-such"]);
    assert_bad_input(&output, &["bad.json", "no-such"]);
}

#[test]
fn check_keeps_the_order_of_many_files() {
    let names: Vec<String> =
        (0..40).map(|n| file(&format!("many-{n}.json"), &one_write("{}"))).collect();
    let mut arguments = vec!["check"];
    arguments.extend(names.iter().map(String::as_str));
    let text = stdout(&leaseline(&arguments));
    assert_eq!(text.lines().count(), names.len() + 1, "{text}");
    for (line, name) in text.lines().zip(&names) {
        assert!(line.contains(name), "{line} is not about {name}");
    }
}

#[test]
fn the_gallery_is_listed() {
    let text = stdout(&leaseline(&["list", "-v"]));
    assert!(text.contains("paused-holder") && text.contains("--variant \"fencing off\""), "{text}");
    let list = parse_json(&leaseline(&["list", "--json"]));
    let entry =
        list.as_array().expect("a list").iter().find(|entry| entry["name"] == "paused-holder");
    assert_eq!(entry.expect("it is listed")["title"], "Paused holder, late write");
}

#[test]
fn svg_labels_the_lock_delay() {
    let scenario = r#"{ "leaseline": 1, "service": { "system": "consul", "ttl": "10s" },
        "clients": [ { "name": "A", "steps": [ { "acquire": {} }, { "exit": {} } ] },
                     { "name": "B", "starts": "1s", "steps": [ { "acquire": {} } ] } ] }"#;
    let picture = stdout(&leaseline(&["svg", &file("lock-delay.json", scenario)]));
    assert!(picture.contains(">lock-delay: nobody") && !picture.contains("free for"), "{picture}");
}

#[test]
fn svg_writes_to_stdout_or_a_file() {
    let picture = stdout(&leaseline(&["svg", "paused-holder"]));
    assert!(picture.starts_with("<svg ") && picture.ends_with("</svg>\n"), "{picture}");
    assert!(picture.contains("<title>Paused holder, late write</title>"));

    let path = file("picture.svg", "");
    let output = leaseline(&["svg", "paused-holder", "-o", &path]);
    assert_eq!(stdout(&output), "");
    assert_eq!(std::fs::read_to_string(&path).expect("written"), picture);

    let dark = stdout(&leaseline(&["svg", "paused-holder", "--theme", "dark"]));
    assert_ne!(dark, picture);
    let unfenced = stdout(&leaseline(&["svg", "paused-holder", "--variant", "fencing off"]));
    assert_ne!(unfenced, picture);
}

#[test]
fn svg_reports_input_and_output_errors() {
    assert_bad_input(&leaseline(&["svg", "no-such"]), &["no-such"]);
    assert_bad_input(&leaseline(&["svg", "paused-holder", "--theme", "pink"]), &["pink"]);
    let directory = env!("CARGO_TARGET_TMPDIR");
    assert_bad_input(
        &leaseline(&["svg", "paused-holder", "-o", directory]),
        &["cannot be written"],
    );
}

#[test]
fn help_has_examples() {
    for arguments in [vec!["--help"], vec!["run", "--help"]] {
        let text = stdout(&leaseline(&arguments));
        assert!(text.contains("leaseline run"), "{text}");
    }
    assert!(stdout(&leaseline(&["--help"])).contains("Examples:"));
    assert_bad_input(&leaseline(&[]), &["Usage"]);
    assert_bad_input(&leaseline(&["frobnicate"]), &["frobnicate"]);
}

#[test]
fn broken_pipe_is_not_an_error() {
    let mut child = command(&["run", "paused-holder", "--json"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary runs");
    drop(child.stdout.take());
    let output = child.wait_with_output().expect("the binary exits");
    assert_eq!(stderr(&output), "");
    assert_eq!(output.status.code(), Some(EXIT_SUCCESS));
}

/// Runs `leaseline link` and returns the link.
fn link_to(arguments: &[&str]) -> String {
    let output = leaseline(&[&["link"], arguments].concat());
    stdout(&output).trim_end().to_owned()
}

#[test]
fn link_and_scenario_give_the_same_trace() {
    let link = link_to(&[
        "paused-holder",
        "--variant",
        "fencing off",
        "--base",
        "https://a.example/v1/?ui=min",
    ]);
    assert!(link.starts_with("https://a.example/v1/?ui=min#1."), "{link}");
    let run = parse_json(&leaseline(&["run", &link, "--json"]));
    let original =
        parse_json(&leaseline(&["run", "paused-holder", "--variant", "fencing off", "--json"]));
    assert_eq!(run["verdict"], "harmful");
    assert_eq!(run["trace_hash"], original["trace_hash"]);
}

#[test]
fn link_and_open_round_trip() {
    let link = link_to(&["tokens-33-34"]);
    let opened = stdout(&leaseline(&["open", &link]));
    let value: Value = serde_json::from_str(&opened).expect("JSON");
    assert_eq!(value["title"], "Tokens 33 and 34");
    let second_link = with_input(&["link", "-"], opened.as_bytes());
    assert_eq!(stdout(&second_link).trim_end(), link);

    let without_hash = link.trim_start_matches('#');
    for form in [link.as_str(), without_hash, &format!("https://a.example/{link}")] {
        assert_eq!(stdout(&leaseline(&["open", form])), opened);
    }
    assert_eq!(stdout(&with_input(&["open", "-"], format!("{link}\n").as_bytes())), opened);
}

#[test]
fn url_query_selects_a_gallery_scenario() {
    let url = "https://a.example/?scenario=paused-holder&variant=fencing%20off&theme=dark";
    assert_eq!(parse_json(&leaseline(&["run", url, "--json"]))["verdict"], "harmful");
    assert_bad_input(
        &leaseline(&["run", "https://a.example/?scenario=nothing"]),
        &["nothing", "leaseline list"],
    );
    assert_bad_input(&leaseline(&["run", "https://a.example/"]), &["contains no scenario"]);
}

#[test]
fn a_damaged_link_is_bad_input() {
    let link = link_to(&["paused-holder"]);
    let truncated = &link[..100];
    assert_bad_input(&leaseline(&["open", truncated]), &["the link: ", "cut off"]);
    // The number before the dot is the version of the link format.
    assert_bad_input(&leaseline(&["run", "#2.abc"]), &["newer version"]);
    assert_bad_input(
        &leaseline(&["link", "paused-holder", "--base", "https://a.example/#x"]),
        &["--base"],
    );
    assert_bad_input(&leaseline(&["link", "paused-holder", "--variant", "no such"]), &["no such"]);
}

/// A file size limit simulates a full disk.
#[cfg(unix)]
#[test]
fn failed_write_leaves_the_file_intact() {
    // Pad the scenario, so that it is far larger than the limit of one block.
    let steps = r#"{ "work": "1s" }, "#.repeat(400);
    let old = one_write("{}").replace("\"steps\": [", &format!("\"steps\": [{steps}"));
    let path = file("full-disk.json", &old);

    // With the signal ignored, a write past the limit fails instead of killing the process.
    let script = r#"trap '' XFSZ; ulimit -f 1; exec "$0" check --write "$1""#;
    let output = Command::new("sh")
        .args(["-c", script, env!("CARGO_BIN_EXE_leaseline"), &path])
        .output()
        .expect("there is a shell");
    assert_bad_input(&output, &["full-disk.json: cannot be written: "]);
    assert_eq!(std::fs::read_to_string(&path).expect("the file"), old);
}

#[test]
fn misspelled_name_gets_a_suggestion() {
    assert_bad_input(&leaseline(&["run", "paused-holdr"]), &["did you mean paused-holder?"]);
}

#[test]
fn strict_requires_expectations() {
    let path = file("strict.json", &one_write("{}"));
    assert!(stdout(&leaseline(&["check", &path])).contains("1 without expectations"));

    let output = leaseline(&["check", "--strict", "paused-holder", &path]);
    let text = failed_stdout(&output);
    assert!(text.contains("FAIL") && text.contains("strict.json  base\n"), "{text}");
    let stderr = stderr(&output);
    assert!(stderr.contains("strict.json (base): no expectations; "), "{stderr}");

    let expectation = r#""expect": { "writes": [ { "reason": "no token" } ] }"#;
    let scenario = one_write("{}").replace(expectation, r#""title": "it expects nothing""#);
    let output = leaseline(&["check", "--strict", &file("strict-variant.json", &scenario)]);
    assert!(failed_stdout(&output).contains("base, no lease"), "a variant counts, too");
}

#[test]
fn write_records_the_current_outcome() {
    // Without the token check, the variant's write is accepted, contrary to its old expectation.
    let path =
        file("kept.json", &one_write("{}").replace("\"check\": \"token\"", "\"check\": \"none\""));
    let output = leaseline(&["check", "--write", "--strict", &path]);
    assert!(stdout(&output).starts_with("ok "));
    let written = std::fs::read_to_string(&path).expect("the file");
    assert!(
        written.contains(r#"{ "client": "A", "outcome": "accepted", "at": "3ms" }"#),
        "{written}"
    );

    let changed = written.replace("\"check\": \"none\"", "\"check\": \"token\"");
    let output = leaseline(&["check", &file("changed.json", &changed)]);
    assert!(failed_stdout(&output).contains("no lease"), "a write without a token is now rejected");
}

#[test]
fn write_changes_nothing_if_any_input_is_invalid() {
    let good = file("unwritten.json", &one_write("{}"));
    let bad = file("wrong.json", "{}");
    let output = leaseline(&["check", "--write", &good, &bad, "paused-holder", "-"]);
    assert_bad_input(
        &output,
        &["wrong.json", "paused-holder: not a file", "standard input: not a file"],
    );
    assert_eq!(std::fs::read_to_string(&good).expect("the file"), one_write("{}"));
}

#[test]
fn pictures_are_well_formed_xml_with_any_title() {
    let scenario = br#"{ "leaseline": 1, "title": "a\uffff<&]]>",
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }] }"#;
    roxmltree::Document::parse(&stdout(&with_input(&["svg", "-"], scenario))).unwrap();
}

#[test]
fn explore_reports_answer_and_remedies() {
    let scenario = file(
        "unfenced.json",
        r#"{ "leaseline": 1, "service": { "ttl": "1s" }, "resources": [ { "name": "storage" } ],
            "clients": [ { "name": "A", "steps": [ { "acquire": {} }, { "write": "a" } ] },
                         { "name": "B", "steps": [ { "acquire": {} }, { "write": "b" } ] } ] }"#,
    );
    let text = stdout(&leaseline(&["explore", &scenario, "--moves", "1"]));
    assert!(text.starts_with("Is the data safe?    Unprotected\n"), "{text}");
    assert!(
        text.contains("What protects the data\n  1. Send a fencing token with every write\n"),
        "{text}"
    );
    assert!(text.lines().count() <= 25, "the brief report should fit on a screen: {text}");

    let common = ["explore", &scenario, "--moves", "1", "--within", "2500ms"];
    let explore = |extra: &[&str]| leaseline(&[&common, extra].concat());
    let result = parse_json(&explore(&["--json"]));
    let keys: Vec<_> = result.as_object().expect("an object").keys().collect();
    let expected = [
        "rating",
        "tried",
        "moves",
        "within_us",
        "sentence",
        "nearest",
        "remedies",
        "limits",
        "assumes",
        "availability",
        "needs",
    ];
    assert_eq!(keys, expected);
    assert_eq!(result["rating"], "unprotected");
    assert_eq!(result["within_us"], 2_500_000);
    assert_eq!(result["nearest"], parse_json(&explore(&["--why", "harm"])));

    // The counterexample reproduces the harm.
    let nearest = file("nearest.json", &result["nearest"].to_string());
    assert_eq!(parse_json(&leaseline(&["run", &nearest, "--json"]))["verdict"], "harmful");
    assert_bad_input(&leaseline(&["explore", &scenario, "--within", "soon"]), &["--within"]);
}

#[test]
fn check_verifies_the_protected_expectation() {
    // Checks a variant of `paused-holder` with `protected` as its only expectation. Opening a link
    // to the variant yields it as a scenario file.
    let check_with = |variant: &str, protected: &str| {
        let output = leaseline(&["open", &link_to(&["paused-holder", "--variant", variant])]);
        let mut scenario: Value = serde_json::from_str(&stdout(&output)).expect("JSON");
        let protected: Value = serde_json::from_str(protected).expect("JSON");
        scenario["expect"] = json!({ "protected": protected });
        leaseline(&["check", &file(&format!("{variant}.json"), &scenario.to_string())])
    };
    let fenced = stdout(&check_with("no pause", r#"{ "moves": 1, "within": "25s" }"#));
    assert!(fenced.contains("\n      base: Protected.\n"), "{fenced}");
    assert!(fenced.contains(" (durable-fence).\n"), "{fenced}");

    let unfenced = check_with("fencing off", r#"{ "moves": 1 }"#);
    assert!(failed_stdout(&unfenced).starts_with("FAIL"));
    let message = stderr(&unfenced);
    assert!(message.contains("protected: expected protected, found unprotected. "), "{message}");
    assert_bad_input(
        &check_with("no pause", "false"),
        &["expect.protected: must be true, or an object"],
    );
    assert_bad_input(
        &check_with("no pause", r#"{ "moves": 3 }"#),
        &["expect.protected.moves: must be 1 or 2"],
    );
}

#[test]
fn began_switches_output_to_times_of_day() {
    let scenario = file(
        "began.json",
        r#"{ "leaseline": 1, "title": "A night", "began": "2026-12-01T02:59:58Z",
            "service": { "ttl": "10s" }, "resources": [ { "name": "storage" } ],
            "clients": [ { "name": "A", "starts": "03:00:00",
                           "steps": [ { "acquire": {} }, { "write": "a" } ],
                           "pauses": [ { "at": "03:00:00.5", "for": "1s" } ] } ] }"#,
    );
    let text = stdout(&leaseline(&["run", &scenario, "--trace"]));
    // The pause starts 2.5 s into the run.
    assert!(text.contains("03:00:00.5") && !text.contains("2.5 s"), "{text}");
    let text = stdout(&leaseline(&["run", &scenario]));
    assert!(text.contains("03:00:0"), "{text}");
    let svg = stdout(&leaseline(&["svg", &scenario]));
    assert!(svg.contains(">03:00:04<"), "{svg}");
    assert_bad_input(
        &with_input(&["run", "-"], br#"{ "leaseline": 1, "until": "03:00:00", "clients": [] }"#),
        &["until: must be an elapsed time", "`began`"],
    );
}

#[test]
fn check_counts_the_steps_of_a_lesson() {
    assert!(stdout(&leaseline(&["check", "course/two-holders"])).contains("; 4 lesson steps"));
}

#[test]
fn svg_writes_a_story_as_numbered_files() {
    let directory = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("story");
    if directory.exists() {
        std::fs::remove_dir_all(&directory).unwrap();
    }
    let arguments = ["svg", "paused-holder", "--story", directory.to_str().unwrap()];
    let listing = stdout(&leaseline(&arguments));
    assert!(listing.lines().count() > 3, "{listing}");
    assert_eq!(std::fs::read_dir(&directory).unwrap().count(), listing.lines().count());

    for (line, number) in listing.lines().zip(1..) {
        let (file, caption) = line.split_once(".svg  ").unwrap();
        assert!(file.ends_with(&format!("{number:02}")), "{line}");
        let picture = std::fs::read_to_string(format!("{file}.svg")).unwrap();
        let caption = caption.replace('<', "&lt;");
        assert!(picture.contains(&format!("<desc>{caption}</desc>")), "{line}");
    }
    assert_bad_input(&leaseline(&[&arguments[..], &["--at", "1s"]].concat()), &["--story", "--at"]);
}
