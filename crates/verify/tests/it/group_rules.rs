//! Raft edge cases that the gallery does not cover.

use leaseline_engine::report::Report;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::history::GroupHistory;
use leaseline_engine::verdict::FindingId;
use leaseline_verify::fixtures::{has_finding, run};
use serde_json::{Value, json};

/// Runs a Raft scenario with 2 ms of one-way latency, in which the register starts as "x = 1".
fn report(mut file: Value) -> Report {
    file["leaseline"] = json!(1);
    file["network"] = json!({ "one_way": "2ms" });
    file["group"]["value"] = json!("x = 1");
    run(&file).report
}

fn history(report: &Report) -> &GroupHistory {
    report.history.group.as_ref().expect("a Raft group")
}

fn at_millis(millis: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(millis)
}

/// C has promised not to vote for another leader for a while, and A's lease depends on that
/// promise. C sees a newer term before the promise expires:
///
/// - At 1.03 s B has become a candidate in term 8. Its vote requests are lost, and it pauses.
/// - From 1.2 s A reaches C again, and each heartbeat renews C's promise.
/// - At 3.06 s B resumes, tells C of term 8, and asks for C's pre-vote.
/// - At 3.08 s A serves a read on its lease. Had C voted, B would have applied a write by then.
#[test]
fn a_replica_keeps_its_promise_after_seeing_a_newer_term() {
    let report = report(json!({
        "group": {
            "replicas": [
                { "name": "A" },
                { "name": "B", "pauses": [{ "at": "1.03s", "for": "2.03s" }] },
                { "name": "C" },
            ],
            "reads": "lease",
            "start": {
                "leader": "A",
                "term": 7,
                "followers": [
                    { "name": "B", "first_timeout": "1.02s" },
                    { "name": "C", "first_timeout": "1.05s" },
                ],
            },
        },
        "until": "4s",
        "clients": [
            {
                "name": "writer",
                "connects_to": "B",
                "starts": "2.9s",
                "steps": [{ "write": "x = 2" }],
            },
            {
                "name": "reader",
                "connects_to": "A",
                "starts": "3.08s",
                "steps": [{ "read": {} }],
            },
        ],
        "faults": [
            { "at": "50ms", "partition": { "between": ["A", "B"] } },
            { "at": "50ms", "for": "1.145s", "partition": { "between": ["A", "C"] } },
            { "at": "1.025s", "for": "10ms", "partition": { "from": "B", "to": "C" } },
        ],
    }));
    let read = history(&report).reads().next().expect("a read");
    assert_eq!(read.completed_at, Some(at_millis(3085)));
    assert!(!has_finding(&report, FindingId::StaleRead), "{}", report.headline);
}

/// C has both writes, B has only the first, and D and E are down. The first write is on three of
/// five replicas and must commit, although C's match index jumps straight to the second write.
#[test]
fn a_write_on_a_quorum_commits_even_if_later_writes_do_not() {
    let report = report(json!({
        "group": {
            "replicas": [
                { "name": "A" },
                { "name": "B" },
                { "name": "C" },
                { "name": "D" },
                { "name": "E" },
            ],
            "start": { "leader": "A", "term": 7 },
        },
        "until": "800ms",
        "clients": [
            {
                "name": "one",
                "connects_to": "A",
                "starts": "100ms",
                "steps": [{ "write": "x = 2" }],
            },
            {
                "name": "two",
                "connects_to": "A",
                "starts": "200ms",
                "steps": [{ "write": "x = 3" }],
            },
        ],
        "faults": [
            { "at": "50ms", "crash": { "process": "D" } },
            { "at": "50ms", "crash": { "process": "E" } },
            { "at": "60ms", "for": "290ms", "partition": { "from": "C", "to": "A" } },
            { "at": "150ms", "partition": { "between": ["A", "B"] } },
        ],
    }));
    let writes = &history(&report).operations;
    assert!(writes[0].completed_at.is_some() && writes[1].completed_at.is_none(), "{writes:?}");
}

/// If the leader accepted a write, its successor would campaign with an incomplete log and lose.
#[test]
fn a_leader_accepts_no_writes_during_a_transfer() {
    let report = report(json!({
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "start": { "leader": "A", "term": 7 },
            "transfers": [{ "at": "510ms", "from": "A", "to": "B" }],
        },
        "until": "2s",
        "clients": [{
            "name": "writer",
            "connects_to": "A",
            "starts": "509ms",
            "steps": [{ "write": "x = 2" }],
        }],
    }));
    let leaders: Vec<_> = history(&report).leaders().collect();
    assert_eq!(leaders.len(), 2);
    // B wins within 20 ms of the transfer, long before an election timeout.
    assert!(leaders[1].range.from < at_millis(530), "{}", report.headline);
    let write = &history(&report).operations[0];
    assert!(write.completed_at.is_some_and(|at| at < at_millis(700)));
}

#[test]
fn a_response_after_the_timeout_is_ignored() {
    let report = report(json!({
        "group": {
            "replicas": [
                { "name": "A", "pauses": [{ "at": "200ms", "for": "7s" }] },
                { "name": "B" },
                { "name": "C" },
            ],
            "reads": "lease",
            "without": ["check-for-each-read"],
            "start": { "leader": "A", "term": 7 },
        },
        "until": "8s",
        "clients": [{
            "name": "reader",
            "connects_to": "A",
            "starts": "193ms",
            "steps": [{ "read": {} }, { "read": {} }],
        }],
    }));
    // The second read reaches A just as it pauses. The reader gives up at 5.2 s, and A sends the
    // data at 7.2 s.
    let completions: Vec<_> = history(&report).reads().map(|read| read.completed_at).collect();
    assert_eq!(completions, [Some(at_millis(198)), None]);
}

/// A heartbeat from term 7 reaches B after A has restarted and won term 8. Its round is higher than
/// any round of term 8. (A leader numbers its heartbeats in *rounds*, and a round that a quorum
/// acknowledges extends the lease.)
#[test]
fn a_rejected_heartbeat_from_an_earlier_term_confirms_no_round() {
    let report = report(json!({
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "reads": "lease",
            "start": {
                "leader": "A",
                "term": 7,
                "followers": [
                    { "name": "B", "first_timeout": "9s" },
                    { "name": "C", "first_timeout": "9s" },
                ],
            },
        },
        "until": "10s",
        "clients": [{ "name": "reader", "starts": "9.5s", "steps": [{ "read": {} }] }],
        "faults": [
            {
                "at": "4.95s",
                "for": "100ms",
                "slow": { "between": ["A", "B"], "one_way": "3s" },
            },
            { "at": "5.2s", "crash": { "process": "A", "restart_after": "100ms" } },
        ],
    }));
    // The real rounds keep extending the lease, so the read needs no round trip to a follower.
    let [read] = &history(&report).operations[..] else { panic!("expected one read") };
    assert_eq!(read.value, "x = 1");
    // The read takes 2 ms each way, and 1 ms at the leader.
    assert_eq!(read.completed_at, Some(at_millis(9500 + 2 + 1 + 2)));
}
