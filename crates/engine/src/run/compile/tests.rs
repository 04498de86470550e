//! Tests the plans and the warnings that scenarios compile to.

use crate::model::client::{OpKind, PinnedPause, TimedRound};
use crate::model::resource::Check;
use crate::model::service::ScheduledFault;
use crate::report::Warning;
use crate::run::{Compiled, Plan, compile};
use crate::scenario::Document;
use crate::sim::id::{ProcessId, ValueId};
use crate::sim::kernel::{FaultKind, Hop, MessageFault, MessageFaultSetup};
use crate::sim::protocol::{LossDetection, MessageName, RequestKind, Ttl};
use crate::sim::time::{Duration, Instant};

#[track_caller]
fn compiled(text: &str) -> Compiled {
    let document = Document::parse(text).unwrap_or_else(|errors| panic!("{errors}"));
    compile(&document.scenario).unwrap_or_else(|errors| panic!("{errors}"))
}

/// Builds a scenario with one resource and one client, A. `rest` adds keys to the client.
fn with_steps(steps: &str, rest: &str) -> String {
    format!(
        r#"{{ "leaseline": 1, "resources": [ {{ "name": "storage" }} ],
            "clients": [ {{ "name": "A", "steps": [ {steps} ] {rest} }} ] }}"#
    )
}

fn seconds(seconds: u64) -> Instant {
    Instant::ZERO + Duration::from_seconds(seconds)
}

/// Returns the latency of the link between two named processes.
fn one_way(plan: &Plan, from: &str, to: &str) -> Duration {
    let names = &plan.run_info.names;
    let index = |name| names.iter().position(|known| known == name).unwrap();
    plan.kernel.one_way[index(from) * names.len() + index(to)]
}

fn texts(warnings: &[Warning]) -> Vec<String> {
    warnings.iter().map(Warning::to_string).collect()
}

#[test]
fn compiles_the_paused_holder() {
    let Compiled { plan, warnings, .. } =
        compiled(&crate::fixtures::document("paused-holder").value.to_string());
    assert!(warnings.is_empty());
    assert_eq!(plan.run_info.names, ["A", "B", "service", "storage"]);
    assert_eq!(plan.run_info.client_count, 2);
    assert_eq!(plan.run_info.node_count, 1);
    assert_eq!(plan.run_info.checks, [[Check::Token]]);
    assert_eq!(plan.until(), seconds(22));
    assert_eq!(plan.coordinator.lock().unwrap().first_token.0, 33);
    assert_eq!(plan.clients[1].lease.retry.retry_every, Duration::from_seconds(3));
    assert_eq!(plan.clients[0].lease.ttl, Ttl::After(Duration::from_seconds(10)));

    assert_eq!(one_way(&plan, "A", "service"), Duration::from_millis(100));
    assert_eq!(one_way(&plan, "B", "storage"), Duration::from_millis(300));
    assert_eq!(one_way(&plan, "storage", "B"), Duration::from_millis(300));

    assert_eq!(plan.kernel.pauses[0].duration, Duration::from_seconds(11));
    assert_eq!(plan.run_info.value(ValueId(1)), "B: write under valid lease");
}

#[test]
fn unrolls_repeats_and_numbers_requests_in_program_order() {
    let plan = compiled(&with_steps(
        r#"{ "try_acquire": {} }, { "check": "local" },
           { "repeat": { "times": 3, "every": "1s", "steps": [
               { "write": "x" },
               { "repeat": { "times": 2, "steps": [ { "check": "service" } ] } } ] } },
           { "acquire": {} }"#,
        "",
    ))
    .plan;
    let program = &plan.clients[0].program;

    let await_round = |index, end| {
        let every = Duration::from_seconds(1);
        OpKind::AwaitRound(TimedRound {
            repeat: 2,
            index,
            end,
            every,
            is_scheduled: false,
            periods_before: 0,
            tick: None,
        })
    };
    assert_eq!(program[2].kind, await_round(0, 6));
    assert_eq!(program[6].kind, await_round(1, 10));
    assert_eq!(program[10].kind, await_round(2, 14));

    // Each kind of request is numbered separately. A round's timing operation has the number 0.
    let expected_numbers: [&[u16]; 5] = [
        &[1, 1],       // try_acquire, check
        &[0, 1, 2, 3], // first round: timing, write, check, check
        &[0, 2, 4, 5], // second round
        &[0, 3, 6, 7], // third round
        &[2],          // acquire
    ];
    let numbers: Vec<u16> = program.iter().map(|op| op.n).collect();
    assert_eq!(numbers, expected_numbers.concat());

    // All operations of the repeat come from the top-level step at index 2.
    let sources: Vec<u16> = program.iter().map(|op| op.source).collect();
    assert_eq!(sources, [0, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 3]);

    assert_eq!(plan.run_info.steps[0].len(), program.len());
    assert_eq!(plan.run_info.steps[0][2].kind, "repeat");
}

#[test]
fn pauses_refer_to_steps_by_label_or_kind() {
    let text = with_steps(
        r#"{ "acquire": {} }, { "check": "local", "label": "look" }, { "write": "a" },
           { "repeat": { "times": 2, "every": "1s",
                         "steps": [ { "write": "b", "label": "b" } ] } }"#,
        r#", "pauses": [ { "after": "write#3", "for": "1s" }, { "after": "look", "for": "1s" },
            { "after": "check", "for": "1s" }, { "after": "b", "for": "1s" },
            { "after": "b#2", "for": "1s" }, { "at": "1s", "for": "1s" } ]"#,
    );
    let plan = compiled(&text).plan;

    // The program is: 0 acquire, 1 check, 2 write, 3 start of the repeat, 4 write, 5 wait for the
    // next round, 6 write. The pins are sorted by step.
    let expected = [
        PinnedPause { after_step: 1, pause: 1 }, // look
        PinnedPause { after_step: 1, pause: 2 }, // check
        PinnedPause { after_step: 4, pause: 3 }, // b
        PinnedPause { after_step: 6, pause: 0 }, // write#3
        PinnedPause { after_step: 6, pause: 4 }, // b#2
    ];
    assert_eq!(plan.clients[0].pinned_pauses, expected);
    assert!(plan.kernel.pauses[0].at.is_none());
    assert!(plan.run_info.pauses[0].pinned && !plan.run_info.pauses[5].pinned);
}

#[test]
fn write_retry_restarts_at_the_last_read() {
    let retry_from_of_last_step = |steps: &str| {
        let plan = compiled(&with_steps(steps, "")).plan;
        match &plan.clients[0].program.last().unwrap().kind {
            OpKind::Write(write) => write.retry_from,
            other => panic!("expected a write, found {other:?}"),
        }
    };

    let with_read =
        r#"{ "read": {} }, { "work": "1s" }, { "write": { "value": "a", "else": "again" } }"#;
    assert_eq!(retry_from_of_last_step(with_read), 0);

    let without_read = r#"{ "work": "1s" }, { "write": { "value": "a" } }"#;
    assert_eq!(retry_from_of_last_step(without_read), 1, "only the write is repeated");
}

#[test]
fn run_ends_two_ttls_after_the_last_scheduled_event() {
    let until = |steps: &str, rest: &str| compiled(&with_steps(steps, rest)).plan.until();

    // The default TTL is 10 s.
    assert_eq!(until("", ""), seconds(20));
    assert_eq!(until(r#"{ "wait_until": "7s" }"#, ""), seconds(27));

    // The program starts at 2 s, takes 4 s, and is paused for 5 s.
    let pauses = r#", "starts": "2s", "pauses": [ { "at": "1s", "for": "5s" } ]"#;
    assert_eq!(until(r#"{ "work": "3s" }, { "wait": "1s" }"#, pauses), seconds(31));

    // If no lease expires, a TTL of 10 s is assumed.
    let never =
        r#", "lease": { "ttl": "never" }, "clock": { "steps": [ { "at": "9s", "by": "1h" } ] }"#;
    assert_eq!(until("", never), seconds(29));

    let long = r#", "lease": { "ttl": "1m" }"#;
    assert_eq!(until("", long), seconds(120));

    // The last round starts at 8 s and ends at 9 s.
    let rounds = r#"{ "repeat": { "times": 5, "every": "2s", "steps": [ { "work": "1s" } ] } }"#;
    assert_eq!(until(rounds, ""), seconds(29));
}

#[test]
fn a_derived_end_beyond_the_horizon_is_an_error() {
    let text = with_steps(r#"{ "work": "1s" }"#, r#", "lease": { "ttl": "720h" }"#);
    let errors = compile(&Document::parse(&text).unwrap().scenario).unwrap_err();
    assert!(errors.to_string().starts_with("until: is required"), "{errors}");
}

/// A scenario with a placeholder for its faults. Its process IDs are: 0 A, 1 B, 2 service, 3
/// storage and 4 row. The `lock-key` check puts `row` inside the lock service.
const TEMPLATE: &str = r#"{ "leaseline": 1,
    "resources": [ { "name": "storage" }, { "name": "row", "check": "lock-key" } ],
    "network": { "one_way": "2ms", "links": [ { "between": ["service", "A"], "one_way": "7ms" } ] },
    "clients": [ { "name": "A",
                   "steps": [ { "acquire": {} }, { "check": "local" }, { "write": "x" } ] },
                 { "name": "B", "steps": [ { "acquire": {} } ],
                   "identity": "A", "lease": { "renew_every": "3s" } } ],
    "faults": [ FAULTS ] }"#;

fn with_faults(faults: &str) -> Compiled {
    compiled(&TEMPLATE.replace("FAULTS", faults))
}

#[test]
fn hosted_resource_shares_service_links_and_faults() {
    let plan = with_faults(r#"{ "at": "1s", "partition": { "from": "A", "to": "service" } }"#).plan;
    let a = ProcessId(0);
    let service = ProcessId(2);
    let row = ProcessId(4);

    assert_eq!(plan.kernel.processes[row.index()].hosted_by, Some(service));
    assert_eq!(one_way(&plan, "A", "row"), Duration::from_millis(7));
    assert_eq!(one_way(&plan, "A", "storage"), Duration::from_millis(2));
    let links = vec![Hop { from: a, to: service }, Hop { from: a, to: row }];
    assert_eq!(plan.kernel.faults[0].kind, FaultKind::Partition(links));
    assert_eq!(plan.run_info.faults[0].description, "partition from A to service");
    assert_eq!(plan.clients[1].identity, plan.clients[0].identity);
}

#[test]
fn partitioning_one_process_cuts_all_its_links() {
    let plan = with_faults(r#"{ "at": "1s", "for": "2s", "partition": "B" }"#).plan;
    let FaultKind::Partition(links) = &plan.kernel.faults[0].kind else {
        panic!("not a partition")
    };
    assert_eq!(links.len(), 2 * 4, "both directions to each of the four other processes");
    assert_eq!(plan.kernel.faults[0].duration, Some(Duration::from_seconds(2)));

    let alone =
        with_faults(r#"{ "at": "1s", "for": "2s", "partition": { "between": ["B"] } }"#).plan;
    assert_eq!(alone.kernel.faults, plan.kernel.faults);
}

#[test]
fn message_faults_become_labels_and_those_that_match_nothing_become_warnings() {
    let Compiled { plan, warnings, .. } = with_faults(
        r#"{ "delay": { "message": "A.write#1", "by": "9s" } },
           { "drop": { "message": "A.acquire#1.try3.reply" } },
           { "duplicate": { "message": "B.renew#7", "after": "1s" } },
           { "drop": { "message": "A.write#2" } },
           { "drop": { "message": "A.check#1" } },
           { "drop": { "message": "A.renew#1" } }"#,
    );

    let a = ProcessId(0);
    let b = ProcessId(1);
    let acquire = MessageName::new(a, RequestKind::Acquire, 1);
    let third_response = MessageName { attempt: 3, reply: true, ..acquire };
    let write = MessageName::new(a, RequestKind::Write, 1);
    let renewal = MessageName::new(b, RequestKind::Renew, 7);
    assert_eq!(
        plan.kernel.message_faults,
        [
            MessageFaultSetup { label: third_response.label(), fault: MessageFault::Drop },
            MessageFaultSetup {
                label: write.label(),
                fault: MessageFault::Delay(Duration::from_seconds(9))
            },
            MessageFaultSetup {
                label: renewal.label(),
                fault: MessageFault::Duplicate(Duration::from_seconds(1))
            },
        ]
    );

    assert_eq!(
        texts(&warnings),
        [
            "faults[3].drop.message: \"A.write#2\" matches nothing: A never sends write#2 \
             (write requests in its program: 1)",
            "faults[4].drop.message: \"A.check#1\" matches nothing: A never sends check#1 \
             (check requests in its program: 0)",
            "faults[5].drop.message: \"A.renew#1\" matches nothing: A never renews",
        ]
    );
}

#[test]
fn service_faults_keep_their_indexes() {
    let plan = with_faults(
        r#"{ "at": "1s", "service": "stall", "for": "2s" },
           { "at": "2s", "service": "evict" },
           { "at": "3s", "service": "restart-without-state", "for": "1s" },
           { "at": "4s", "service": "clock-step", "by": "-1h" },
           { "at": "5s", "crash": { "process": "A", "restart_after": "20s" } },
           { "at": "6s", "slow": { "between": ["A", "storage"], "one_way": "5s" } }"#,
    )
    .plan;
    let a = ProcessId(0);
    let service = ProcessId(2);
    let storage = ProcessId(3);
    let faults = &plan.kernel.faults;

    assert_eq!(
        plan.coordinator.lock().unwrap().faults,
        [
            ScheduledFault { index: 1, keyword: "evict" },
            ScheduledFault { index: 2, keyword: "restart-without-state" }
        ]
    );
    assert_eq!(faults[1].kind, FaultKind::Custom(service));

    // The restart's downtime becomes an extra crash, which shifts the later faults by one.
    assert_eq!(faults[3].kind, FaultKind::Crash(service, Some(Duration::from_seconds(1))));
    assert_eq!(plan.run_info.faults.len(), faults.len());
    assert_eq!(plan.run_info.faults[4].description, "lock service clock jump by -1h");
    let links = vec![Hop { from: a, to: storage }, Hop { from: storage, to: a }];
    assert_eq!(faults[6].kind, FaultKind::Slow(links, Duration::from_seconds(5)));
}

#[test]
fn warns_about_a_fault_after_the_end() {
    let text = TEMPLATE
        .replace("FAULTS", r#"{ "at": "9s", "service": "stall" }"#)
        .replace(r#""leaseline": 1,"#, r#""leaseline": 1, "until": "9s","#);
    let warnings = compiled(&text).warnings;
    assert_eq!(texts(&warnings), ["faults[0].at: matches nothing: the run ends at 9s"]);
}

#[test]
fn explicit_deadline_is_enforced_or_produces_a_warning() {
    let with_lease = |lease: &str| {
        compiled(&with_steps(r#"{ "acquire": {} }"#, &format!(r#", "lease": {{ {lease} }}"#)))
    };

    let enforced = with_lease(r#""safety_margin": "1s""#);
    assert_eq!(enforced.plan.clients[0].lease.loss.loss_detection, LossDetection::Deadline);
    assert_eq!(enforced.warnings, []);

    let ignored = with_lease(r#""renew_deadline": "5s", "loss_detection": "reply""#);
    assert_eq!(ignored.plan.clients[0].lease.loss.loss_detection, LossDetection::Reply);
    let warning = "clients[0].lease.renew_deadline: has no effect: the client never checks its \
        deadline";
    assert_eq!(texts(&ignored.warnings), [warning]);

    let neither = with_lease(r#""safety_margin": "0s""#);
    assert_eq!(neither.plan.clients[0].lease.loss.loss_detection, LossDetection::Reply);
}

#[test]
fn lock_settings_in_a_raft_group_are_warnings() {
    let Compiled { plan, warnings, .. } = compiled(
        r#"{ "leaseline": 1, "until": "2s",
             "group": { "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }] },
             "resources": [{ "name": "storage", "check": "lock-key" }],
             "clients": [{ "name": "P",
                           "steps": [{ "write": { "value": "x", "token": "reread" } }] }] }"#,
    );
    let paths: Vec<_> = warnings.iter().map(|warning| &warning.path).collect();
    assert_eq!(paths, ["clients[0].steps", "resources[0].check"]);

    // The scenario must still run without panicking.
    plan.run();
}
