//! Tests `leaseline new`.

use std::process::Output;

use crate::commands::{assert_bad_input, parse_json, stdout, with_input};

fn new(arguments: &str) -> Output {
    let arguments: Vec<_> = ["new"].into_iter().chain(arguments.split_whitespace()).collect();
    with_input(&arguments, b"")
}

#[test]
fn prints_a_scenario_that_runs() {
    for (arguments, verdict) in
        [("patroni ttl=40", "harmful"), ("generic ttl=5s --check token", "harmless")]
    {
        let file = stdout(&new(arguments));
        let run = parse_json(&with_input(&["run", "--json", "-"], file.as_bytes()));
        assert_eq!(run["verdict"], verdict);
    }
}

#[test]
fn lists_the_locks_and_explains_bad_answers() {
    assert!(stdout(&new("")).contains("LeaseDuration=15s"));
    assert_bad_input(&new("clientgo"), &["did you mean \"client-go\""]);
    assert_bad_input(&new("client-go LeaseDuration"), &["SETTING=VALUE"]);
    assert_bad_input(&new("client-go LeaseDuration=5s"), &["greater than renewDeadline"]);
    assert_bad_input(&new("client-go --check lock-key"), &["none, token, version"]);
}

#[test]
fn takes_any_library_and_settings_as_people_write_them() {
    let file = parse_json(&new("job-queue ttl=30s renew_every=15s acquire_timeout=1d"));
    assert_eq!(file["clients"][1]["lease"]["renew_every"], "15s");
    let file = parse_json(&new("client-go --leader-elect-lease-duration 30s --work failover"));
    assert_eq!(file["service"]["preset"]["LeaseDuration"], "30s");

    assert_bad_input(&new("redis renew_every=0s"), &["redis: renew_every: must be longer"]);
    assert_bad_input(&new("ioredis-lock"), &["did you mean \"redis\""]);
    assert_bad_input(&new("patroni --check token"), &["PostgreSQL does not check"]);
}
