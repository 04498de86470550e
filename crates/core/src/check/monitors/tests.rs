//! Tests the definition of each finding against handwritten traces.

use crate::check::trace_builder::{A, B, C, SERVICE, TraceBuilder, grant, read, rejected, write};
use crate::check::{FindingId, Metrics, Verdict};
use crate::model::resource::{Check, ResourceKind};
use crate::sim::id::{FencingToken, ProcessId, RecordId, ValueId};
use crate::sim::protocol::{Decision, ExitCause, GrantEnd, MessageName, Note, Outcome, Reason};
use crate::sim::time::{Duration, Instant};
use crate::trace::RecordKind;

fn tenths(tenths: u64) -> Duration {
    Duration::from_millis(tenths * 100)
}

/// Returns the sorted ids of all findings.
fn ids(builder: &TraceBuilder) -> Vec<&'static str> {
    let mut ids: Vec<FindingId> = builder.monitors().findings().iter().map(|f| f.id).collect();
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
    assert_eq!(monitors.verdict(), Verdict::Safe);
    let expected = Metrics {
        stale_writes_rejected: 1,
        overlap: tenths(154 - 113),
        longest_unavailable: tenths(110 - 42),
        believed_after_expiry: tenths(154 - 105 + 10),
        ..Metrics::default()
    };
    assert_eq!(*monitors.metrics(), expected);
    let mut ids = ids(&builder);
    ids.retain(|id| *id != "never-stepped-down");
    assert_eq!(ids, ["overlap", "stale-write-rejected"]);
    let flags: Vec<_> = monitors.classifications().iter().map(|op| (op.stale, op.late)).collect();
    assert_eq!(flags, [(false, false), (true, true)]);
}

#[test]
fn without_the_fence_the_stale_write_is_accepted() {
    let builder = TraceBuilder::paused_holder(write(A, 1));
    assert_eq!(builder.monitors().verdict(), Verdict::Violated);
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
    assert_eq!(builder.monitors().verdict(), Verdict::Safe);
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
    let mut builder = TraceBuilder::new(105);
    builder.grant_to(5, A);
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
    assert_eq!(ids(&builder), Vec::<&str>::new());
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
        assert_eq!(builder.monitors().verdict(), Verdict::Violated);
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
    builder.decide(10, TraceBuilder::keyed(write(B, 2), 0));
    let duplicate = TraceBuilder::keyed(write(A, 1), 0);
    let value = write(B, 2).value;
    builder.decide(11, Decision { outcome: Outcome::Deduplicated, value, ..duplicate });
    assert_eq!(ids(&builder), Vec::<&str>::new());
    assert!(builder.monitors().classifications()[1].stale);
}

#[test]
fn write_based_on_an_outdated_read_loses_an_update() {
    let update = |client, read| Decision { computed_from: Some(read), ..write(client, 1) };
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.decide(10, update(A, 0));
    assert_eq!(metrics(&builder).lost_updates, 0, "nobody else wrote");
    builder.decide(11, update(A, 0));
    assert_eq!(metrics(&builder).lost_updates, 0, "its own write does not count");
    builder.decide(12, write(B, 1));
    builder.decide(13, write(A, 1));
    builder.decide(14, read(A, 1));
    builder.decide(15, update(A, 2));
    assert_eq!(metrics(&builder).lost_updates, 1, "the new read was still in flight");
    builder.decide(16, update(A, 5));
    assert_eq!(metrics(&builder).lost_updates, 1, "based on the new read");
}

#[test]
fn a_write_computed_from_what_the_later_holder_wrote_is_not_stale() {
    let accepted = |read| {
        let mut builder = two_grants();
        builder.decide(10, write(B, 2));
        let request = MessageName { n: 2, ..write(B, 2).request };
        builder.decide(11, Decision { request, ..write(B, 2) });
        builder.decide(12, Decision { computed_from: read, ..write(A, 1) });
        ids(&builder)
    };
    assert_eq!(accepted(Some(2)), ["late-write-accepted"]);
    let lost = ["stale-write-accepted", "late-write-accepted", "lost-update"];
    assert_eq!(accepted(Some(1)), lost, "it missed the second write");
    assert_eq!(accepted(None), lost[..2]);
}

#[test]
fn an_effect_is_duplicated_by_the_second_accepted_write_of_its_value() {
    let mut builder = TraceBuilder::new(200);
    builder.run_info.kinds = vec![ResourceKind::Effects];
    builder.grant_to(5, A);
    builder.decide(10, TraceBuilder::keyed(write(A, 1), 0));
    builder.decide(11, TraceBuilder::keyed(write(B, 1), 1));
    let duplicate = TraceBuilder::keyed(write(B, 1), 0);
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
    let step = |n, client| {
        let request = MessageName { n, ..write(client, 1).request };
        Decision { request, value: ValueId(0), ..write(client, 1) }
    };
    let nothing = Vec::<&str>::new();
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
            nothing,
            "intentional"
        );
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), write(B, 1)),
            nothing,
            "another value"
        );
        assert_eq!(
            findings_for(check, ResourceKind::Register, step(1, A), step(1, A)),
            nothing,
            "nothing changed"
        );
        let first_use = TraceBuilder::keyed(step(1, B), 0);
        assert_eq!(
            findings_for(check, ResourceKind::Log, step(1, A), first_use),
            ["duplicate-effect"],
            "a new key does not make a new effect"
        );
    }
}

#[test]
fn a_write_whose_key_was_used_for_another_value_is_swallowed() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.decide(10, TraceBuilder::keyed(write(A, 1), 0));
    let deduplicated =
        Decision { outcome: Outcome::Deduplicated, ..TraceBuilder::keyed(write(B, 1), 0) };
    builder.decide(11, Decision { value: write(A, 1).value, ..deduplicated });
    assert_eq!(ids(&builder), Vec::<&str>::new());
    builder.decide(12, deduplicated);
    assert_eq!(ids(&builder), ["key-collision"]);
    assert_eq!(builder.monitors().verdict(), Verdict::Degraded);
}

#[test]
fn a_holders_own_writes_may_overtake_each_other_without_harm() {
    let nth = |n, number| {
        let request = MessageName { n, ..write(A, number).request };
        Decision { request, ..write(A, number) }
    };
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
        assert_ne!(builder.monitors().verdict(), Verdict::Degraded);
        ids(&builder).contains(&"own-writes-reordered")
    };
    assert!(reordered(nth(2, 2), nth(1, 2), None));
    assert!(!reordered(nth(1, 2), nth(2, 2), None), "in order");
    assert!(!reordered(nth(2, 2), nth(1, 1), None), "under an older grant: stale");
    assert!(!reordered(nth(2, 1), nth(1, 2), None), "under a newer grant");
    assert!(!reordered(nth(2, 2), nth(1, 2), Some(Note::ProgramRestarted)), "sent later");
}

#[test]
fn local_copy_is_stale_if_it_misses_a_confirmed_write() {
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
    let error = crate::sim::protocol::RequestError::TimedOut;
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
    assert_eq!(builder.monitors().verdict(), Verdict::Degraded);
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
    let overlaps: Vec<_> = (monitors.overlaps().iter())
        .map(|o| (o.range.from.micros() / 100_000, o.range.to.micros() / 100_000, o.clients.len()))
        .collect();
    assert_eq!(overlaps, [(30, 50, 3), (60, 200, 2)]);
    assert_eq!(monitors.metrics().overlap, tenths(20 + 140));
    assert_eq!(monitors.verdict(), Verdict::Safe, "overlap alone is not a violation");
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
    assert_eq!(metrics(&builder).believed_after_expiry, tenths(10 + 4));
}

#[test]
fn never_stepped_down_requires_a_successor() {
    let mut builder = TraceBuilder::new(200);
    builder.grant_to(5, A);
    builder.start_belief(6, A, 1);
    builder.end_grant(105, 1, GrantEnd::Expiry);
    assert_eq!(ids(&builder), Vec::<&str>::new());
    builder.grant_to(110, A);
    assert_eq!(ids(&builder), Vec::<&str>::new(), "the later grant is its own");
    builder.grant_to(120, B);
    assert_eq!(ids(&builder), ["never-stepped-down"]);
    builder.end_belief(130, A, 1);
    assert_eq!(ids(&builder), Vec::<&str>::new());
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
    assert_eq!(ids(&builder), Vec::<&str>::new(), "the grant had not ended");
    builder.end_grant(105, 1, GrantEnd::Expiry);
    builder.note(115, SERVICE, Note::GrantRevived { grant: grant(1) });
    assert_eq!(ids(&builder), ["lease-resurrected"]);
    assert_eq!(builder.monitors().verdict(), Verdict::Safe);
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
    assert_eq!(metrics(&ended).longest_unavailable, Duration::ZERO, "still running");
    let renewer = with_waiter(|builder| {
        builder.pause(20, A, 2, 180);
    });
    assert_eq!(metrics(&renewer).longest_unavailable, Duration::ZERO);
    let throttled = with_waiter(|builder| {
        builder.pause(20, A, 3, 180);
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
    assert_eq!(builder.monitors().verdict(), Verdict::Degraded);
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
        builder.pause(20, A, 0, 40);
        builder.pause(30, A, 1, 60);
        builder.resume(40, A, 0);
        builder.resume(60, A, 1);
    });
    assert_eq!(metrics(&builder).longest_unavailable, tenths(40));
    assert_eq!(ids(&builder), Vec::<&str>::new());
}

#[test]
fn holder_paused_longer_than_a_ttl_is_stuck() {
    let builder = with_waiter(|builder| {
        builder.pause(20, A, 1, 140);
        builder.resume(140, A, 1);
    });
    assert_eq!(ids(&builder), ["unavailable", "stuck-holder"]);
    let short = with_waiter(|builder| {
        builder.pause(20, A, 1, 140);
        builder.end_grant(105, 1, GrantEnd::Expiry);
        builder.grant_to(106, B);
        builder.resume(140, A, 1);
        builder.end_belief(140, A, 1);
    });
    assert_eq!(ids(&short), Vec::<&str>::new());
}

#[test]
fn a_lease_that_outlives_its_holder_by_a_ttl_is_held_by_the_dead() {
    let crashed = with_waiter(|builder| {
        builder.event(20, A, RecordKind::Crashed);
    });
    assert_eq!(ids(&crashed), ["unavailable", "orphaned-lock"]);
    let exited = with_waiter(|builder| {
        builder.note(20, A, Note::Exited { reason: ExitCause::Step });
    });
    assert_eq!(ids(&exited), ["unavailable", "orphaned-lock"]);
    let restarted = with_waiter(|builder| {
        builder.event(20, A, RecordKind::Crashed);
        builder.event(90, A, RecordKind::Restarted);
    });
    assert_eq!(ids(&restarted), Vec::<&str>::new());
    assert_eq!(metrics(&restarted).longest_unavailable, tenths(70));
}

#[test]
fn lock_without_a_ttl_is_lost_when_its_holder_crashes() {
    let without_ttl = |mut builder: TraceBuilder| {
        builder.config.ttl = None;
        builder
    };
    let crashed = without_ttl(with_waiter(|builder| {
        builder.event(149, A, RecordKind::Crashed);
    }));
    assert_eq!(ids(&crashed), ["orphaned-lock"]);
    let passed_on = without_ttl(with_waiter(|builder| {
        builder.event(100, A, RecordKind::Crashed);
        builder.end_grant(101, 1, GrantEnd::Disconnected);
    }));
    assert_eq!(ids(&passed_on), Vec::<&str>::new(), "the lock service noticed");
    let resumed = without_ttl(with_waiter(|builder| {
        builder.pause(20, A, 0, 110);
        builder.resume(110, A, 0);
    }));
    assert_eq!(ids(&resumed), Vec::<&str>::new(), "a worker that resumes soon is not stuck");
    let mut stuck = TraceBuilder::new(200);
    stuck.config.ttl = None;
    stuck.grant_to(5, A);
    stuck.start_belief(5, A, 1);
    stuck.note(10, B, Note::WaitStarted);
    stuck.pause(20, A, 0, 500);
    assert_eq!(ids(&stuck), ["unavailable", "stuck-holder"]);
}

/// A holder is unaware if the response to its lock request is lost or late, or if it has given
/// the lease up.
#[test]
fn unaware_holder_blocks_other_clients() {
    let unaware = |granted_at, ends_at| {
        let mut builder = TraceBuilder::new(200);
        builder.note(1, B, Note::WaitStarted);
        builder.grant_to(granted_at, A);
        builder.end_grant(ends_at, 1, GrantEnd::Expiry);
        builder.grant_to(ends_at, B);
        builder.note(ends_at, B, Note::WaitEnded);
        builder
    };
    assert_eq!(ids(&unaware(5, 105)), ["unaware-holder"], "such a grant lasts one TTL");
    assert_eq!(unaware(5, 105).monitors().verdict(), Verdict::Degraded);
    assert_eq!(ids(&unaware(5, 104)), Vec::<&str>::new());
    let gave_up = with_waiter(|builder| {
        builder.end_belief(20, A, 1);
    });
    assert_eq!(ids(&gave_up), ["unaware-holder"]);
    let aware = with_waiter(|builder| {
        builder.end_belief(20, A, 1);
        builder.start_belief(100, A, 1);
    });
    assert_eq!(ids(&aware), Vec::<&str>::new());
    let without_ttl = |add_events: fn(&mut TraceBuilder)| {
        let mut builder = TraceBuilder::new(200);
        builder.config.ttl = None;
        builder.grant_to(5, A);
        builder.note(10, B, Note::WaitStarted);
        add_events(&mut builder);
        builder
    };
    assert_eq!(ids(&without_ttl(|_| {})), ["unaware-holder"]);
    let released = without_ttl(|builder| {
        builder.end_grant(100, 1, GrantEnd::Release);
        builder.grant_to(100, B);
        builder.note(100, B, Note::WaitEnded);
        builder.start_belief(100, B, 2);
    });
    assert_eq!(ids(&released), Vec::<&str>::new());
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
    use crate::sim::kernel::Observer as _;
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
    assert_eq!(monitors.verdict(), Verdict::Safe);
}

#[test]
fn findings_name_the_records_that_prove_them() {
    let builder = TraceBuilder::paused_holder(write(A, 1));
    let monitors = builder.monitors();
    let stale = monitors.findings().iter().find(|f| f.id == FindingId::StaleWriteAccepted);
    let evidence = stale.expect("a stale write").evidence;
    let time_of = |record| builder.trace.get(record).at;
    assert_eq!(evidence.earlier.map(time_of), Some(Instant::ZERO + tenths(120)));
    assert_eq!(evidence.offending.map(time_of), Some(Instant::ZERO + tenths(153)));

    let all_records = monitors.findings().iter().flat_map(|finding| finding.evidence.records());
    assert!(all_records.max() <= Some(RecordId::after(builder.trace.records.len() as u32)));
}

#[test]
fn harms_identify_the_write_and_its_time() {
    let second_write =
        Decision { request: MessageName { n: 2, ..write(A, 1).request }, ..write(A, 1) };
    let mut builder = TraceBuilder::paused_holder(second_write);
    builder.decide(170, TraceBuilder::keyed(write(B, 2), 0));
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
