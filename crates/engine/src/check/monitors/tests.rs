//! Tests the definition of each finding against handwritten traces.
//!
//! Times are in tenths of a second, and the TTL is 10 s. A number after a client is that of a
//! grant: `write(A, 1)` is a write that A sent under the first grant. `TraceBuilder::new(200)`
//! starts a run that ends at 20 s. `start_pause` announces a pause's end, as the kernel does, but
//! only `resume` ends it.

use crate::check::trace_builder::{
    A, B, C, FIRST_KEY, PROCESS_PAUSE, RENEWER_PAUSE, SECOND_KEY, SERVICE, THROTTLE, TraceBuilder,
    WORKER_PAUSE, grant, read, rejected, write,
};
use crate::model::resource::{Check, ResourceKind};
use crate::sim::id::{FencingToken, ProcessId, RecordId, ValueId};
use crate::sim::kernel::Observer as _;
use crate::sim::protocol::{
    Decision, ExitCause, GrantEnd, MessageName, Note, Outcome, Reason, RequestError,
};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::RecordKind;
use crate::verdict::{FindingId, Metrics, Verdict};

fn tenths(tenths: u64) -> Duration {
    Duration::from_millis(tenths * 100)
}

const CLEAN: (Verdict, bool) = (Verdict::Harmless, true);
const HELD_UP: (Verdict, bool) = (Verdict::Harmless, false);
const NO_FINDINGS: [&str; 0] = [];

/// Turns `write` into the `n`th write of its client's program.
fn nth(n: u16, write: Decision) -> Decision {
    Decision { request: MessageName { n, ..write.request }, ..write }
}

/// Returns the sorted ids of all findings.
/// Returns the verdict, and whether the run made progress.
fn outcome(monitors: &super::Monitors) -> (Verdict, bool) {
    (monitors.verdict(), !monitors.has_hindrance())
}

fn ids(builder: &TraceBuilder) -> Vec<&'static str> {
    let mut ids: Vec<FindingId> =
        builder.monitors().findings().iter().map(|finding| finding.id).collect();
    ids.sort();
    ids.into_iter().map(FindingId::keyword).collect()
}

fn metrics(builder: &TraceBuilder) -> Metrics {
    *builder.monitors().metrics()
}

#[test]
fn the_fence_makes_the_late_write_harmless() {
    let builder = TraceBuilder::paused_holder(rejected(write(A, 1), Reason::StaleToken));
    let monitors = builder.monitors();
    assert_eq!(outcome(&monitors), CLEAN);

    let expected = Metrics {
        stale_writes_rejected: 1,
        // B learns of its grant at 11.3 s, and A keeps its belief until 15.4 s.
        overlap: tenths(154 - 113),
        // B waits for the paused A from 4.2 s until it learns of its own grant.
        longest_unavailable: tenths(113 - 42),
        // A's lease ends at 10.5 s. B's ends at 21 s, one second before the run does.
        believed_after_expiry: tenths(154 - 105) + tenths(220 - 210),
        ..Metrics::default()
    };
    assert_eq!(*monitors.metrics(), expected);

    let mut ids = ids(&builder);
    // The trace never ends B's belief, which this test is not about.
    ids.retain(|id| *id != "never-stepped-down");
    assert_eq!(ids, ["overlap", "stale-write-rejected"]);

    let [write_of_b, write_of_a] = monitors.classifications() else { panic!("two writes") };
    assert!(!write_of_b.stale && !write_of_b.late);
    assert!(write_of_a.stale && write_of_a.late);
}

#[test]
fn without_the_fence_the_stale_write_is_accepted() {
    let builder = TraceBuilder::paused_holder(write(A, 1));
    assert_eq!(builder.monitors().verdict(), Verdict::Harmful);
    assert_eq!(ids(&builder), ["overlap", "stale-write-accepted", "late-write-accepted"]);
}

#[test]
fn late_write_without_a_newer_write_is_safe() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.end_grant(105, 1, GrantEnd::Expiry);
    builder.grant_to(110, B);
    builder.decide(120, write(A, 1));
    assert_eq!(ids(&builder), ["late-write-accepted"]);
    assert_eq!(outcome(&builder.monitors()), CLEAN);
}

#[test]
fn write_at_expiry_is_late_in_either_record_order() {
    for ends_first in [true, false] {
        let mut builder = TraceBuilder::new(200);
        builder.grant_to(5, A);
        if ends_first {
            builder.end_grant(105, 1, GrantEnd::Expiry);
            builder.decide(105, write(A, 1));
        } else {
            builder.decide(105, write(A, 1));
            builder.end_grant(105, 1, GrantEnd::Expiry);
        }
        assert_eq!(metrics(&builder).late_writes_accepted, 1, "ends_first: {ends_first}");
    }
}

#[test]
fn write_at_the_last_instant_of_the_run_can_be_late() {
    let mut builder = TraceBuilder::new(105);
    builder.grant_to(5, A);
    // Two writes wait to be classified at the same instant, and neither is late.
    builder.decide(104, write(A, 1));
    builder.decide(104, write(A, 1));
    builder.end_grant(105, 1, GrantEnd::Expiry);
    builder.decide(105, write(A, 1));
    assert_eq!(metrics(&builder).late_writes_accepted, 1);
}

#[test]
fn write_without_a_grant_is_neither_stale_nor_late() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.decide(6, write(A, 1));
    builder.decide(7, Decision { grant: None, ..write(B, 1) });
    assert_eq!(ids(&builder), NO_FINDINGS);
}

#[test]
fn denied_client_must_not_write_while_another_holds_the_lock() {
    let after_denial = |grant| Decision { grant, lock_denied: true, ..write(B, 1) };
    for old_grant in [None, Some(grant(1))] {
        let mut builder = TraceBuilder::new(200);
        builder.grant_to(5, B);
        builder.end_grant(6, 1, GrantEnd::Release);
        builder.decide(8, after_denial(old_grant));
        assert_eq!(metrics(&builder).writes_without_lock, 0, "nobody holds it");

        builder.grant_to(10, A);
        builder.decide(11, rejected(after_denial(old_grant), Reason::NoToken));
        builder.decide(12, Decision { lock_denied: false, ..after_denial(old_grant) });
        assert_eq!(metrics(&builder).writes_without_lock, 0, "rejected, or never denied");

        builder.decide(13, after_denial(old_grant));
        builder.end_grant(14, 2, GrantEnd::Release);
        assert_eq!(metrics(&builder).writes_without_lock, 1);
        assert_eq!(builder.monitors().verdict(), Verdict::Harmful);
    }
}

/// Builds a run in which A and then B are granted the lease.
fn two_grants() -> TraceBuilder {
    let mut builder = TraceBuilder::new(200);
    builder.run_info.kinds = vec![ResourceKind::Register];
    builder.grant_to(5, A);
    builder.end_grant(8, 1, GrantEnd::AdminRelease);
    builder.grant_to(9, B);
    builder
}

#[test]
fn later_read_does_not_make_a_write_stale() {
    let mut builder = two_grants();
    builder.decide(10, read(B, 2));
    builder.decide(11, write(A, 1));
    assert_eq!(ids(&builder), ["late-write-accepted"]);

    builder.decide(12, write(B, 2));
    builder.decide(13, read(A, 1));
    builder.decide(14, write(A, 1));
    assert_eq!(metrics(&builder).stale_writes_accepted, 1);

    let flags: Vec<_> = builder.monitors().classifications().iter().map(|op| op.stale).collect();
    assert_eq!(flags, [false, false, false, false, true], "A's read saw everything");
}

#[test]
fn write_fenced_by_a_later_read_counts_as_stale() {
    let rejected_after = |read: Decision| {
        let mut builder = two_grants();
        builder.decide(10, read);
        builder.decide(11, rejected(write(A, 1), Reason::StaleToken));
        metrics(&builder).stale_writes_rejected
    };
    assert_eq!(rejected_after(read(B, 2)), 1, "it raised the fence");

    let without_token = Decision { token: None, ..read(B, 2) };
    assert_eq!(rejected_after(without_token), 0);
}

#[test]
fn a_deduplicated_stale_write_is_neither_accepted_nor_rejected() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.end_grant(8, 1, GrantEnd::AdminRelease);
    builder.grant_to(9, B);
    builder.decide(10, TraceBuilder::keyed(write(B, 2), FIRST_KEY));
    let duplicate = TraceBuilder::keyed(write(A, 1), FIRST_KEY);
    let value = write(B, 2).value;
    builder.decide(11, Decision { outcome: Outcome::Deduplicated, value, ..duplicate });
    assert_eq!(ids(&builder), NO_FINDINGS);
    assert!(builder.monitors().classifications()[1].stale);
}

#[test]
fn write_based_on_an_outdated_read_loses_an_update() {
    let update_from = |version| Decision { computed_from: Some(version), ..write(A, 1) };
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);

    builder.decide(10, update_from(0)); // Version 1.
    assert_eq!(metrics(&builder).lost_updates, 0, "nobody else wrote");

    builder.decide(11, update_from(0)); // Version 2.
    assert_eq!(metrics(&builder).lost_updates, 0, "its own write does not count");

    builder.decide(12, write(B, 1)); // Version 3.
    builder.decide(13, write(A, 1)); // Version 4.
    builder.decide(14, read(A, 1));
    builder.decide(15, update_from(2)); // Version 5, which misses B's write.
    assert_eq!(metrics(&builder).lost_updates, 1, "the new read was still in flight");

    builder.decide(16, update_from(5));
    assert_eq!(metrics(&builder).lost_updates, 1, "based on the new read");
}

#[test]
fn a_write_computed_from_what_the_later_holder_wrote_is_not_stale() {
    // B writes versions 1 and 2, and then A writes under its older grant.
    let findings_after_reading = |version| {
        let mut builder = two_grants();
        builder.decide(10, write(B, 2));
        builder.decide(11, nth(2, write(B, 2)));
        builder.decide(12, Decision { computed_from: version, ..write(A, 1) });
        ids(&builder)
    };
    assert_eq!(findings_after_reading(Some(2)), ["late-write-accepted"]);
    assert_eq!(
        findings_after_reading(Some(1)),
        ["stale-write-accepted", "late-write-accepted", "lost-update"],
        "it missed the second write"
    );
    assert_eq!(findings_after_reading(None), ["stale-write-accepted", "late-write-accepted"]);
}

#[test]
fn an_effect_is_duplicated_by_the_second_accepted_write_of_its_value() {
    let mut builder = TraceBuilder::new(200);
    builder.run_info.kinds = vec![ResourceKind::Effects];
    builder.grant_to(5, A);
    builder.decide(10, TraceBuilder::keyed(write(A, 1), FIRST_KEY));
    builder.decide(11, TraceBuilder::keyed(write(B, 1), SECOND_KEY));
    let duplicate = TraceBuilder::keyed(write(B, 1), FIRST_KEY);
    builder.decide(12, Decision { outcome: Outcome::Deduplicated, ..duplicate });
    builder.decide(13, rejected(duplicate, Reason::StaleToken));
    assert_eq!(metrics(&builder).duplicate_effects, 0);

    builder.decide(14, duplicate);
    assert_eq!(metrics(&builder).duplicate_effects, 1);

    builder.decide(15, duplicate);
    assert_eq!(metrics(&builder).duplicate_effects, 2);
}

#[test]
fn repeated_write_to_an_external_api_is_a_duplicate_effect() {
    let findings_for = |check, kind, first: Decision, second: Decision| {
        let mut builder = TraceBuilder::new(200);
        builder.run_info.checks = vec![vec![check]];
        builder.run_info.kinds = vec![kind];
        builder.grant_to(5, A);
        builder.decide(10, first);
        builder.decide(11, second);
        ids(&builder)
    };
    // A client's `n`th write, with the same value for all clients.
    let step = |n, client| Decision { value: ValueId(0), ..nth(n, write(client, 1)) };

    for (check, expected) in
        [(Check::External, "duplicate-effect"), (Check::None, "repeated-write")]
    {
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), step(1, A)),
            [expected],
            "a retry"
        );
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), step(2, B)),
            [expected],
            "same value from another client"
        );
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), step(2, A)),
            NO_FINDINGS,
            "intentional"
        );
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), write(B, 1)),
            NO_FINDINGS,
            "another value"
        );
        assert_eq!(
            findings_for(check, ResourceKind::Register, step(1, A), step(1, A)),
            NO_FINDINGS,
            "nothing changed"
        );
        let first_use = TraceBuilder::keyed(step(1, B), FIRST_KEY);
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), first_use),
            ["duplicate-effect"],
            "a new key does not make a new effect"
        );
    }
}

#[test]
fn a_write_whose_key_was_used_for_another_value_is_a_key_collision() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.decide(10, TraceBuilder::keyed(write(A, 1), FIRST_KEY));
    let deduplicated =
        Decision { outcome: Outcome::Deduplicated, ..TraceBuilder::keyed(write(B, 1), FIRST_KEY) };
    builder.decide(11, Decision { value: write(A, 1).value, ..deduplicated });
    assert_eq!(ids(&builder), NO_FINDINGS);

    builder.decide(12, deduplicated);
    assert_eq!(ids(&builder), ["key-collision"]);
    assert_eq!(outcome(&builder.monitors()), HELD_UP);
}

#[test]
fn a_holders_own_writes_may_overtake_each_other_without_harm() {
    // A holds grant 1 and then grant 2. The storage accepts `first` before `second`.
    let reordered = |first: Decision, second: Decision, between: Option<Note>| {
        let mut builder = TraceBuilder::new(200);
        builder.run_info.kinds = vec![ResourceKind::Register];
        builder.grant_to(5, A);
        builder.end_grant(6, 1, GrantEnd::Reacquired);
        builder.grant_to(6, A);
        builder.decide(10, first);
        if let Some(note) = between {
            builder.note(11, A, note);
        }
        builder.decide(12, second);
        assert_ne!(outcome(&builder.monitors()), HELD_UP);
        ids(&builder).contains(&"own-writes-reordered")
    };
    let under_old_grant = |n| nth(n, write(A, 1));
    let under_new_grant = |n| nth(n, write(A, 2));

    assert!(reordered(under_new_grant(2), under_new_grant(1), None));
    assert!(!reordered(under_new_grant(1), under_new_grant(2), None), "in order");
    assert!(!reordered(under_new_grant(2), under_old_grant(1), None), "stale instead");
    assert!(!reordered(under_old_grant(2), under_new_grant(1), None), "under a newer grant");

    let restart = Some(Note::ProgramRestarted);
    assert!(!reordered(under_new_grant(2), under_new_grant(1), restart), "sent later");
}

#[test]
fn local_copy_is_stale_if_it_misses_a_confirmed_write() {
    // The last argument of `read_cache` is the copy's version: 1 after A's write, 2 after B's.
    let mut builder = TraceBuilder::new(200);
    builder.decide(10, write(A, 1));
    builder.deliver_response(11, A);
    builder.read_cache(12, A, 1);
    builder.decide(13, write(B, 1));
    builder.read_cache(14, A, 1);
    assert_eq!(metrics(&builder).stale_reads, 0, "B does not know yet that its write was accepted");

    builder.deliver_response(15, B);
    builder.read_cache(16, A, 1);
    builder.read_cache(17, B, 2);
    assert_eq!(metrics(&builder).stale_reads, 1, "only A's copy is stale");

    builder.read_cache(18, A, 2);
    assert_eq!(metrics(&builder).stale_reads, 1, "A has read again");
}

#[test]
fn abandoned_write_is_not_confirmed() {
    let stale_reads = |event: RecordKind| {
        let mut builder = TraceBuilder::new(200);
        builder.decide(10, write(B, 1));
        builder.event(11, B, event);
        builder.deliver_response(12, B);
        builder.read_cache(13, A, 0);
        metrics(&builder).stale_reads
    };
    let note = |note| RecordKind::Note { note, refers_to: None };
    assert_eq!(stale_reads(note(Note::ProgramEnded)), 1);

    let request = write(B, 1).request;
    let error = RequestError::TimedOut;
    assert_eq!(stale_reads(note(Note::RequestFailed { request, error, is_final: true })), 0);
    assert_eq!(stale_reads(note(Note::Exited { reason: ExitCause::Loss })), 0);
    assert_eq!(stale_reads(RecordKind::Crashed), 0);
}

#[test]
fn rejecting_the_current_holder_is_reported() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.decide(10, rejected(write(A, 1), Reason::TokenDiffers));
    builder.decide(11, rejected(read(A, 1), Reason::TokenDiffers));
    builder.end_grant(105, 1, GrantEnd::Expiry);
    builder.decide(110, rejected(write(A, 1), Reason::TokenDiffers));
    assert_eq!(ids(&builder), ["valid-write-rejected"]);
    assert_eq!(outcome(&builder.monitors()), HELD_UP);
}

#[test]
fn overlaps_are_maximal_and_never_empty() {
    let mut builder = TraceBuilder::new(200);
    for client in [A, B, C] {
        builder.grant_to(5, client);
    }
    builder.start_belief(10, A, 1);
    // A belief that lasts no time is not an overlap.
    builder.start_belief(20, B, 2);
    builder.end_belief(20, B, 2);
    builder.start_belief(30, B, 2);
    // C replaces B at the same instant, so all three form one overlap.
    builder.end_belief(40, B, 2);
    builder.start_belief(40, C, 3);
    builder.end_belief(50, A, 1);
    builder.start_belief(60, A, 1);
    let monitors = builder.monitors();
    let range = |from, to| TimeRange::new(Instant::ZERO + tenths(from), Instant::ZERO + tenths(to));
    let [first, second] = monitors.overlaps() else { panic!("two overlaps") };
    assert_eq!(first.range, range(30, 50));
    assert_eq!(first.clients.len(), 3);
    assert_eq!(second.range, range(60, 200));
    assert_eq!(second.clients.len(), 2);
    assert_eq!(monitors.metrics().overlap, tenths(20 + 140));
    assert_eq!(outcome(&monitors), CLEAN, "overlap alone is not a violation");
}

#[test]
fn a_crash_ends_belief() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.start_belief(10, A, 1);
    builder.start_belief(10, B, 1);
    builder.event(20, A, RecordKind::Crashed);
    assert_eq!(metrics(&builder).overlap, tenths(10));
}

#[test]
fn belief_after_expiry_sums_over_clients_and_stops_at_revival() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.start_belief(6, A, 1);
    builder.end_grant(105, 1, GrantEnd::Takeover);
    builder.grant_to(105, B);
    builder.start_belief(108, B, 2);
    builder.note(115, SERVICE, Note::GrantRevived { grant: grant(1) });
    builder.end_grant(120, 2, GrantEnd::Takeover);
    builder.end_belief(124, B, 2);
    builder.end_belief(130, A, 1);

    let until_revival_of_a = tenths(115 - 105);
    let until_b_gives_up = tenths(124 - 120);
    assert_eq!(metrics(&builder).believed_after_expiry, until_revival_of_a + until_b_gives_up);
}

#[test]
fn never_stepped_down_requires_a_successor() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.start_belief(6, A, 1);
    builder.end_grant(105, 1, GrantEnd::Expiry);
    assert_eq!(ids(&builder), NO_FINDINGS);

    builder.grant_to(110, A);
    assert_eq!(ids(&builder), NO_FINDINGS, "the later grant is its own");

    builder.grant_to(120, B);
    assert_eq!(ids(&builder), ["never-stepped-down"]);

    builder.end_belief(130, A, 1);
    assert_eq!(ids(&builder), NO_FINDINGS);
}

#[test]
fn a_token_not_greater_than_an_earlier_one_is_defective() {
    let mut builder = TraceBuilder::new(200);
    for (at, token) in [(5, Some(33)), (6, None), (7, Some(34)), (8, Some(34)), (9, Some(33))] {
        builder.grant_with_token(at, A, token.map(FencingToken));
    }
    assert_eq!(ids(&builder), ["defective-token", "defective-token"]);
}

#[test]
fn revived_grant_is_reported() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.note(20, SERVICE, Note::GrantRevived { grant: grant(1) });
    assert_eq!(ids(&builder), NO_FINDINGS, "the grant had not ended");

    builder.end_grant(105, 1, GrantEnd::Expiry);
    builder.note(115, SERVICE, Note::GrantRevived { grant: grant(1) });
    assert_eq!(ids(&builder), ["lease-resurrected"]);
    assert_eq!(outcome(&builder.monitors()), CLEAN);
}

/// Builds a run in which A holds the lease from 0.5 s and B waits from 1.0 s to 15.0 s.
fn with_waiter(add_events: impl Fn(&mut TraceBuilder)) -> TraceBuilder {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.start_belief(5, A, 1);
    builder.note(10, B, Note::WaitStarted);
    add_events(&mut builder);
    builder.note(150, B, Note::WaitEnded);
    builder
}

#[test]
fn running_holder_counts_as_available() {
    assert_eq!(metrics(&with_waiter(|_| {})).longest_unavailable, Duration::ZERO);

    let ended = with_waiter(|builder| {
        builder.note(20, A, Note::ProgramEnded);
    });
    assert_eq!(metrics(&ended).longest_unavailable, tenths(130), "finished without renewals");

    let renewer = with_waiter(|builder| {
        builder.start_pause(20, A, RENEWER_PAUSE, 180);
    });
    assert_eq!(metrics(&renewer).longest_unavailable, Duration::ZERO);

    let throttled = with_waiter(|builder| {
        builder.start_pause(20, A, THROTTLE, 180);
    });
    assert_eq!(metrics(&throttled).longest_unavailable, Duration::ZERO, "only throttled");
}

#[test]
fn waiting_for_a_free_lock_counts_as_unavailable() {
    let builder = with_waiter(|builder| {
        builder.end_grant(30, 1, GrantEnd::Evicted);
    });
    assert_eq!(metrics(&builder).longest_unavailable, tenths(120));
    assert_eq!(ids(&builder), ["unavailable"]);
    assert_eq!(outcome(&builder.monitors()), HELD_UP);
}

#[test]
fn exactly_one_ttl_is_not_too_long() {
    for (end, expected) in [(130, vec![]), (131, vec!["unavailable"])] {
        let mut builder = TraceBuilder::new(200);
        builder.note(30, B, Note::WaitStarted);
        builder.note(end, B, Note::WaitEnded);
        assert_eq!(ids(&builder), expected);
    }
}

#[test]
fn pauses_nest() {
    let builder = with_waiter(|builder| {
        builder.start_pause(20, A, PROCESS_PAUSE, 40);
        builder.start_pause(30, A, WORKER_PAUSE, 60);
        builder.resume(40, A, PROCESS_PAUSE);
        builder.resume(60, A, WORKER_PAUSE);
    });
    assert_eq!(metrics(&builder).longest_unavailable, tenths(40));
    assert_eq!(ids(&builder), NO_FINDINGS);
}

#[test]
fn holder_paused_longer_than_a_ttl_is_stuck() {
    let builder = with_waiter(|builder| {
        builder.start_pause(20, A, WORKER_PAUSE, 140);
        builder.resume(140, A, WORKER_PAUSE);
    });
    assert_eq!(ids(&builder), ["unavailable", "stuck-holder", "expired-late"]);

    let short = with_waiter(|builder| {
        builder.start_pause(20, A, WORKER_PAUSE, 140);
        builder.end_grant(105, 1, GrantEnd::Expiry);
        builder.grant_to(106, B);
        builder.start_belief(106, B, 2);
        builder.resume(140, A, WORKER_PAUSE);
        builder.end_belief(140, A, 1);
    });
    assert_eq!(ids(&short), ["overlap"]);
}

#[test]
fn a_lease_that_outlives_its_holder_by_a_ttl_is_orphaned() {
    let crashed = with_waiter(|builder| {
        builder.event(20, A, RecordKind::Crashed);
    });
    assert_eq!(ids(&crashed), ["unavailable", "orphaned-lock", "work-stopped", "expired-late"]);

    let exited = with_waiter(|builder| {
        builder.note(20, A, Note::Exited { reason: ExitCause::Step });
    });
    assert_eq!(ids(&exited), ["unavailable", "orphaned-lock", "expired-late"]);

    let restarted = with_waiter(|builder| {
        builder.event(20, A, RecordKind::Crashed);
        builder.event(90, A, RecordKind::Restarted);
    });
    assert_eq!(ids(&restarted), ids(&crashed), "the new process does not know of the grant");
}

#[test]
fn lock_without_a_ttl_is_reported_if_its_holder_never_comes_back() {
    let without_ttl = |mut builder: TraceBuilder| {
        builder.config.ttl = None;
        builder
    };
    let crashed = without_ttl(with_waiter(|builder| {
        builder.event(149, A, RecordKind::Crashed);
    }));
    assert_eq!(ids(&crashed), ["orphaned-lock", "work-stopped"]);

    let passed_on = without_ttl(with_waiter(|builder| {
        builder.event(100, A, RecordKind::Crashed);
        builder.end_grant(101, 1, GrantEnd::Disconnected);
    }));
    assert_eq!(ids(&passed_on), ["work-stopped"], "the lock service noticed");

    let resumed = without_ttl(with_waiter(|builder| {
        builder.start_pause(20, A, PROCESS_PAUSE, 110);
        builder.resume(110, A, PROCESS_PAUSE);
    }));
    assert_eq!(ids(&resumed), NO_FINDINGS, "a worker that resumes soon is not stuck");

    let mut stuck = TraceBuilder::new(200);
    stuck.config.ttl = None;
    stuck.grant_to(5, A);
    stuck.start_belief(5, A, 1);
    stuck.note(10, B, Note::WaitStarted);
    stuck.start_pause(20, A, PROCESS_PAUSE, 500);
    assert_eq!(ids(&stuck), ["unavailable", "stuck-holder"]);
}

/// A holder is unaware if the response to its lock request is lost or late, or if it has given
/// the lease up.
#[test]
fn unaware_holder_blocks_other_clients() {
    let unaware = |granted_at, ends_at| {
        let mut builder = TraceBuilder::new(200);
        builder.note(granted_at, B, Note::WaitStarted);
        builder.grant_to(granted_at, A);
        builder.end_grant(ends_at, 1, GrantEnd::Expiry);
        builder.grant_to(ends_at, B);
        builder.note(ends_at, B, Note::WaitEnded);
        builder
    };
    assert_eq!(ids(&unaware(5, 105)), ["unaware-holder"], "such a grant lasts one TTL");
    assert_eq!(outcome(&unaware(5, 105).monitors()), HELD_UP);
    assert_eq!(ids(&unaware(5, 104)), NO_FINDINGS);

    let gave_up = with_waiter(|builder| {
        builder.end_belief(20, A, 1);
    });
    assert_eq!(ids(&gave_up), ["unavailable", "unaware-holder", "expired-late"]);

    let aware = with_waiter(|builder| {
        builder.end_belief(20, A, 1);
        builder.start_belief(100, A, 1);
    });
    assert_eq!(ids(&aware), NO_FINDINGS);
}

#[test]
fn unaware_holder_without_a_ttl_is_reported_unless_it_lets_go() {
    let without_ttl = |add_events: fn(&mut TraceBuilder)| {
        let mut builder = TraceBuilder::new(200);
        builder.config.ttl = None;
        builder.grant_to(5, A);
        builder.note(10, B, Note::WaitStarted);
        add_events(&mut builder);
        builder
    };
    assert_eq!(ids(&without_ttl(|_| {})), ["unavailable", "unaware-holder"]);

    let released = without_ttl(|builder| {
        builder.end_grant(100, 1, GrantEnd::Release);
        builder.grant_to(100, B);
        builder.note(100, B, Note::WaitEnded);
        builder.start_belief(100, B, 2);
    });
    assert_eq!(ids(&released), NO_FINDINGS);
}

#[test]
fn crash_ends_the_wait() {
    let mut builder = TraceBuilder::new(400);
    builder.note(10, B, Note::WaitStarted);
    builder.event(50, B, RecordKind::Crashed);
    assert_eq!(metrics(&builder).longest_unavailable, tenths(40));
}

#[test]
fn truncated_run_is_checked_up_to_the_truncation() {
    let mut builder = TraceBuilder::new(400);
    builder.note(10, B, Note::WaitStarted);
    builder.event(60, ProcessId(0), RecordKind::Truncated);
    assert_eq!(metrics(&builder).longest_unavailable, tenths(50));
    assert_eq!(ids(&builder), ["run-truncated"]);
}

#[test]
fn reset_clears_the_previous_run() {
    let first = TraceBuilder::paused_holder(write(A, 1));
    let second = with_waiter(|_| {});
    let mut monitors = first.monitors();
    monitors.reset(&second.run_info, &second.config);
    for record in &second.trace.records {
        monitors.observe(record);
    }
    monitors.finish();
    assert_eq!(monitors.metrics(), second.monitors().metrics());
    assert_eq!(monitors.findings(), second.monitors().findings());
    assert_eq!(outcome(&monitors), CLEAN);
}

#[test]
fn findings_name_the_records_that_prove_them() {
    let builder = TraceBuilder::paused_holder(write(A, 1));
    let monitors = builder.monitors();
    let stale =
        monitors.findings().iter().find(|finding| finding.id == FindingId::StaleWriteAccepted);
    let evidence = stale.expect("a stale write").evidence;
    let time_of = |record| builder.trace.get(record).at;
    assert_eq!(evidence.earlier.map(time_of), Some(Instant::ZERO + tenths(120)));
    assert_eq!(evidence.offending.map(time_of), Some(Instant::ZERO + tenths(153)));

    let all_records = monitors.findings().iter().flat_map(|finding| finding.evidence.records());
    assert!(all_records.max() < Some(RecordId::after(builder.trace.records.len() as u32)));
}

#[test]
fn harms_identify_the_write_and_its_time() {
    let mut builder = TraceBuilder::paused_holder(nth(2, write(A, 1)));
    builder.decide(170, TraceBuilder::keyed(write(B, 2), FIRST_KEY));
    let monitors = builder.monitors();
    let harms = monitors.harms().map(|harm| {
        let name = builder.run_info.name(harm.clients.iter().next().expect("a client"));
        let request = harm.request.expect("a write");
        format!("{} {} {}", harm.at, request.format(name), harm.id.keyword())
    });
    assert_eq!(
        harms.collect::<Vec<_>>(),
        ["15.3s A.write#2 stale-write-accepted", "17s B.write#1 duplicate-effect"]
    );
}
