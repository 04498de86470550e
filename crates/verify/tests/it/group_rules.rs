//! Raft edge cases that the gallery does not cover.

use leaseline::check::FindingId;
use leaseline::report::Report;
use leaseline::scenario::Document;
use leaseline::sim::time::Instant;

/// Runs a scenario built from two JSON fragments: the group's keys and the top-level keys.
fn report(group: &str, rest: &str) -> Report {
    let text = format!(
        r#"{{ "leaseline": 1, "network": {{ "one_way": "2ms" }},
            "group": {{ "value": "x = 1", {group} }}, {rest} }}"#
    );
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}"));
    document.scenario.run().expect("the scenario compiles").report
}

fn responses(report: &Report) -> Vec<(&str, Option<Instant>)> {
    let group = report.history.group.as_ref().expect("a Raft group");
    group
        .operations
        .iter()
        .map(|operation| (operation.value.as_str(), operation.completed_at))
        .collect()
}

/// C has promised not to vote for another leader for a while, and A's lease depends on that
/// promise. C sees a newer term before the promise expires.
#[test]
fn a_replica_keeps_its_promise_after_seeing_a_newer_term() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B", "pauses": [ { "at": "1.03s", "for": "2.03s" } ] },
             { "name": "C" } ],
           "reads": "lease",
           "start": { "leader": "A", "term": 7, "followers": [
             { "name": "B", "first_timeout": "1.02s" }, { "name": "C", "first_timeout": "1.05s" } ] }"#,
        r#""until": "4s",
           "clients": [
             { "name": "writer", "connects_to": "B", "starts": "2.9s", "steps": [ { "write": "x = 2" } ] },
             { "name": "reader", "connects_to": "A", "starts": "3.08s", "steps": [ { "read": {} } ] } ],
           "faults": [
             { "at": "50ms", "partition": { "between": ["A", "B"] } },
             { "at": "50ms", "for": "1.145s", "partition": { "between": ["A", "C"] } },
             { "at": "1.025s", "for": "10ms", "partition": { "from": "B", "to": "C" } } ]"#,
    );
    let is_stale = |id: FindingId| id == FindingId::StaleRead;
    assert!(!report.findings.iter().any(|finding| is_stale(finding.id)), "{}", report.headline);
}

/// C has both writes, B has only the first, and D and E are down. The first write is on three of
/// five replicas and must commit, although C's match index jumps straight to the second write.
#[test]
fn a_write_on_a_quorum_commits_even_if_later_writes_do_not() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B" }, { "name": "C" }, { "name": "D" }, { "name": "E" } ],
           "start": { "leader": "A", "term": 7 }"#,
        r#""until": "800ms",
           "clients": [
             { "name": "one", "connects_to": "A", "starts": "100ms", "steps": [ { "write": "x = 2" } ] },
             { "name": "two", "connects_to": "A", "starts": "200ms", "steps": [ { "write": "x = 3" } ] } ],
           "faults": [
             { "at": "50ms", "crash": { "process": "D" } }, { "at": "50ms", "crash": { "process": "E" } },
             { "at": "60ms", "for": "290ms", "partition": { "from": "C", "to": "A" } },
             { "at": "150ms", "partition": { "between": ["A", "B"] } } ]"#,
    );
    let responses = responses(&report);
    assert!(responses[0].1.is_some() && responses[1].1.is_none(), "{responses:?}");
}

/// If the leader accepted a write, its successor would campaign with an incomplete log and lose.
#[test]
fn a_leader_accepts_no_writes_during_a_transfer() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B" }, { "name": "C" } ],
           "start": { "leader": "A", "term": 7 }, "transfers": [ { "at": "510ms", "from": "A", "to": "B" } ]"#,
        r#""until": "2s",
           "clients": [
             { "name": "writer", "connects_to": "A", "starts": "509ms", "steps": [ { "write": "x = 2" } ] } ]"#,
    );
    let leaders: Vec<_> = report.history.group.as_ref().expect("a group").leaders().collect();
    assert_eq!(leaders.len(), 2);
    assert!(leaders[1].range.from < Instant::from_micros(530_000), "{}", report.headline);
    assert!(responses(&report)[0].1.is_some_and(|at| at < Instant::from_micros(700_000)));
}

#[test]
fn a_response_after_the_timeout_is_ignored() {
    let report = report(
        r#""replicas": [ { "name": "A", "pauses": [ { "at": "200ms", "for": "7s" } ] }, { "name": "B" },
             { "name": "C" } ],
           "reads": "lease", "without": ["check-for-each-read"], "start": { "leader": "A", "term": 7 }"#,
        r#""until": "8s",
           "clients": [
             { "name": "reader", "connects_to": "A", "starts": "190ms",
               "steps": [ { "read": {} }, { "read": {} } ] } ]"#,
    );
    assert!(
        report.history.group.as_ref().expect("a group").reads().all(|read| {
            read.completed_at.is_none_or(|at| at < Instant::from_micros(7_000_000))
        })
    );
}

/// A heartbeat from term 7 reaches B after A has restarted and won term 8. Its round is higher than
/// any round of term 8.
#[test]
fn a_rejected_heartbeat_from_an_earlier_term_confirms_no_round() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B" }, { "name": "C" } ],
           "reads": "lease",
           "start": { "leader": "A", "term": 7, "followers": [
             { "name": "B", "first_timeout": "9s" }, { "name": "C", "first_timeout": "9s" } ] }"#,
        r#""until": "10s",
           "clients": [ { "name": "reader", "starts": "9.5s", "steps": [ { "read": {} } ] } ],
           "faults": [
             { "at": "4.95s", "for": "100ms", "slow": { "between": ["A", "B"], "one_way": "3s" } },
             { "at": "5.2s", "crash": { "process": "A", "restart_after": "100ms" } } ]"#,
    );
    // The real rounds keep extending the lease, so the read needs no round trip to a follower.
    assert_eq!(responses(&report), [("x = 1", Some(Instant::from_micros(9_505_000)))]);
}
