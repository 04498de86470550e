//! Each ruling of the format about what is found, on records written down by hand.

use crate::id::{FencingToken, ProcessId, RecordNo, ValueId};
use crate::property::trace_builder::{A, B, C, SERVICE, TraceBuilder, grant, read, refused, write};
use crate::property::{FindingId, Metrics, Verdict};
use crate::protocol::{Decision, ExitCause, GrantEnd, MessageName, Note, Outcome, Reason};
use crate::resource::{Check, Kind};
use crate::time::{Duration, Instant};
use crate::trace::What;

fn seconds(tenths: u64) -> Duration {
    Duration::from_millis(tenths * 100)
}

/// The ids found, in the order of the format.
fn ids(builder: &TraceBuilder) -> Vec<&'static str> {
    let mut ids: Vec<FindingId> = builder.watched().findings().iter().map(|f| f.id).collect();
    ids.sort();
    ids.into_iter().map(FindingId::word).collect()
}

fn metrics(builder: &TraceBuilder) -> Metrics {
    *builder.watched().metrics()
}

#[test]
fn the_fence_makes_the_late_write_harmless() {
    let builder = TraceBuilder::flagship(refused(write(A, 1), Reason::StaleToken));
    let watched = builder.watched();
    assert_eq!(watched.verdict(), Verdict::Safe);
    let expected = Metrics {
        stale_writes_rejected: 1,
        overlap: seconds(154 - 113),
        longest_unavailable: seconds(110 - 42),
        believed_after_expiry: seconds(154 - 105 + 10),
        ..Metrics::default()
    };
    assert_eq!(*watched.metrics(), expected);
    let mut ids = ids(&builder);
    ids.retain(|id| *id != "never-stepped-down");
    assert_eq!(ids, ["overlap", "stale-write-rejected"]);
    let judged: Vec<_> = watched.operations().iter().map(|j| (j.stale, j.late)).collect();
    assert_eq!(judged, [(false, false), (true, true)]);
}

#[test]
fn without_the_fence_the_stale_write_is_accepted() {
    let builder = TraceBuilder::flagship(write(A, 1));
    assert_eq!(builder.watched().verdict(), Verdict::Violated);
    assert_eq!(ids(&builder), ["overlap", "stale-write-accepted", "late-write-accepted"]);
}

#[test]
fn a_late_write_that_nobody_overtook_is_in_order() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.ends(105, 1, GrantEnd::Expiry);
    builder.grants(110, B);
    builder.decides(120, write(A, 1));
    assert_eq!(ids(&builder), ["late-write-accepted"]);
    assert_eq!(builder.watched().verdict(), Verdict::Safe);
}

#[test]
fn a_write_decided_at_the_instant_of_the_end_is_late_whichever_record_comes_first() {
    for ends_first in [true, false] {
        let mut builder = TraceBuilder::new(200);
        builder.grants(5, A);
        if ends_first {
            builder.ends(105, 1, GrantEnd::Expiry);
            builder.decides(105, write(A, 1));
        } else {
            builder.decides(105, write(A, 1));
            builder.ends(105, 1, GrantEnd::Expiry);
        }
        assert_eq!(metrics(&builder).late_writes_accepted, 1, "ends_first: {ends_first}");
    }
    let mut builder = TraceBuilder::new(105);
    builder.grants(5, A);
    builder.decides(104, write(A, 1));
    builder.decides(104, write(A, 1));
    builder.ends(105, 1, GrantEnd::Expiry);
    builder.decides(105, write(A, 1));
    assert_eq!(metrics(&builder).late_writes_accepted, 1);
}

#[test]
fn a_write_under_no_grant_is_neither_stale_nor_late() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.decides(6, write(A, 1));
    builder.decides(7, Decision { grant: None, ..write(B, 1) });
    assert_eq!(ids(&builder), Vec::<&str>::new());
}

#[test]
fn a_client_that_was_refused_the_lock_must_not_write_while_another_holds_it() {
    let refused_lock = |grant| Decision { grant, lock_refused: true, ..write(B, 1) };
    for own in [None, Some(grant(1))] {
        let mut builder = TraceBuilder::new(200);
        builder.grants(5, B);
        builder.ends(6, 1, GrantEnd::Release);
        builder.decides(8, refused_lock(own));
        assert_eq!(metrics(&builder).writes_without_lock, 0, "nobody holds it");
        builder.grants(10, A);
        builder.decides(11, refused(refused_lock(own), Reason::NoToken));
        builder.decides(12, Decision { lock_refused: false, ..refused_lock(own) });
        assert_eq!(metrics(&builder).writes_without_lock, 0, "refused; or it never asked");
        builder.decides(13, refused_lock(own));
        builder.ends(14, 2, GrantEnd::Release);
        assert_eq!(metrics(&builder).writes_without_lock, 1);
        assert_eq!(builder.watched().verdict(), Verdict::Violated);
    }
}

/// A was granted the lease first, then B.
fn two_grants() -> TraceBuilder {
    let mut builder = TraceBuilder::new(200);
    builder.run_info.kinds = vec![Kind::Register];
    builder.grants(5, A);
    builder.ends(8, 1, GrantEnd::AdminRelease);
    builder.grants(9, B);
    builder
}

#[test]
fn a_later_holders_read_alone_makes_no_write_stale() {
    let mut builder = two_grants();
    builder.decides(10, read(B, 2));
    builder.decides(11, write(A, 1));
    assert_eq!(ids(&builder), ["late-write-accepted"]);
    builder.decides(12, write(B, 2));
    builder.decides(13, read(A, 1));
    builder.decides(14, write(A, 1));
    assert_eq!(metrics(&builder).stale_writes_accepted, 1);
    let judged: Vec<_> = builder.watched().operations().iter().map(|it| it.stale).collect();
    assert_eq!(judged, [false, false, false, false, true], "A's read saw everything");
}

#[test]
fn a_write_refused_because_of_a_later_holders_read_is_a_stale_write_refused() {
    let refused_after = |read: Decision| {
        let mut builder = two_grants();
        builder.decides(10, read);
        builder.decides(11, refused(write(A, 1), Reason::StaleToken));
        metrics(&builder).stale_writes_rejected
    };
    assert_eq!(refused_after(read(B, 2)), 1, "it raised the fence");
    let without_token = Decision { token: None, ..read(B, 2) };
    assert_eq!(refused_after(without_token), 0);
}

#[test]
fn where_keys_are_checked_a_write_with_a_key_is_judged_by_its_effect() {
    let late = |check, decision: Decision| {
        let mut builder = two_grants();
        builder.run_info.checks = vec![vec![check]];
        builder.decides(10, TraceBuilder::keyed(write(B, 2), 0));
        builder.decides(11, decision);
        metrics(&builder).stale_writes_accepted
    };
    let keyed = TraceBuilder::keyed(write(A, 1), 1);
    assert_eq!(late(Check::IdempotencyKey, keyed), 0);
    assert_eq!(late(Check::External, keyed), 1);
    assert_eq!(late(Check::IdempotencyKey, write(A, 1)), 1, "without a key, its order counts");
}

#[test]
fn a_deduplicated_stale_write_is_neither_accepted_nor_rejected() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.ends(8, 1, GrantEnd::AdminRelease);
    builder.grants(9, B);
    builder.decides(10, TraceBuilder::keyed(write(B, 2), 0));
    let again = TraceBuilder::keyed(write(A, 1), 0);
    let value = write(B, 2).value;
    builder.decides(11, Decision { outcome: Outcome::Deduplicated, value, ..again });
    assert_eq!(ids(&builder), Vec::<&str>::new());
    assert!(builder.watched().operations()[1].stale);
}

#[test]
fn an_update_is_lost_when_another_wrote_since_the_version_that_its_writer_had_read() {
    let update = |client, read| Decision { computed_from: Some(read), ..write(client, 1) };
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.decides(10, update(A, 0));
    assert_eq!(metrics(&builder).lost_updates, 0, "nobody else wrote");
    builder.decides(11, update(A, 0));
    assert_eq!(metrics(&builder).lost_updates, 0, "its own write does not count");
    builder.decides(12, write(B, 1));
    builder.decides(13, write(A, 1));
    builder.decides(14, read(A, 1));
    builder.decides(15, update(A, 2));
    assert_eq!(metrics(&builder).lost_updates, 1, "the answer to the new read had not come");
    builder.decides(16, update(A, 5));
    assert_eq!(metrics(&builder).lost_updates, 1, "now it had");
}

#[test]
fn a_write_computed_from_what_the_later_holder_wrote_is_not_stale() {
    let accepted = |read| {
        let mut builder = two_grants();
        builder.decides(10, write(B, 2));
        builder.decides(11, write(B, 2));
        builder.decides(12, Decision { computed_from: read, ..write(A, 1) });
        ids(&builder)
    };
    assert_eq!(accepted(Some(2)), ["late-write-accepted"]);
    let lost = ["stale-write-accepted", "late-write-accepted", "lost-update"];
    assert_eq!(accepted(Some(1)), lost, "it missed the second write");
    assert_eq!(accepted(None), lost[..2]);
}

#[test]
fn an_effect_is_duplicated_by_the_second_accepted_write_with_its_key() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.decides(10, TraceBuilder::keyed(write(A, 1), 0));
    builder.decides(11, TraceBuilder::keyed(write(A, 1), 1));
    let again = TraceBuilder::keyed(write(B, 1), 0);
    builder.decides(12, Decision { outcome: Outcome::Deduplicated, ..again });
    builder.decides(13, refused(again, Reason::StaleToken));
    assert_eq!(metrics(&builder).duplicate_effects, 0);
    builder.decides(14, again);
    assert_eq!(metrics(&builder).duplicate_effects, 1);
    builder.decides(15, again);
    assert_eq!(metrics(&builder).duplicate_effects, 2);
}

#[test]
fn at_an_outside_api_the_same_write_is_the_same_effect() {
    let again = |check, kind, first: Decision, second: Decision| {
        let mut builder = TraceBuilder::new(200);
        (builder.run_info.checks, builder.run_info.kinds) = (vec![vec![check]], vec![kind]);
        builder.grants(5, A);
        builder.decides(10, first);
        builder.decides(11, second);
        ids(&builder)
    };
    let step = |n, client| {
        let request = MessageName { n, ..write(client, 1).request };
        Decision { request, value: ValueId(0), ..write(client, 1) }
    };
    let nothing = Vec::<&str>::new();
    for (check, found) in [(Check::External, "duplicate-effect"), (Check::None, "repeated-write")] {
        assert_eq!(again(check, Kind::Log, step(1, A), step(1, A)), [found], "tried again");
        assert_eq!(
            again(check, Kind::Log, step(1, A), step(2, B)),
            [found],
            "another did the same"
        );
        assert_eq!(again(check, Kind::Log, step(1, A), step(2, A)), nothing, "its program says so");
        assert_eq!(again(check, Kind::Log, step(1, A), write(B, 1)), nothing, "another value");
        assert_eq!(
            again(check, Kind::Register, step(1, A), step(1, A)),
            nothing,
            "nothing changed"
        );
        let first_use = TraceBuilder::keyed(step(1, B), 0);
        assert_eq!(
            again(check, Kind::Log, step(1, A), first_use),
            nothing,
            "the first use of a key"
        );
    }
}

#[test]
fn a_write_whose_key_was_used_for_another_value_is_swallowed() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.decides(10, TraceBuilder::keyed(write(A, 1), 0));
    let known = Decision { outcome: Outcome::Deduplicated, ..TraceBuilder::keyed(write(B, 1), 0) };
    builder.decides(11, Decision { value: write(A, 1).value, ..known });
    assert_eq!(ids(&builder), Vec::<&str>::new());
    builder.decides(12, known);
    assert_eq!(ids(&builder), ["write-swallowed"]);
    assert_eq!(builder.watched().verdict(), Verdict::Degraded);
}

#[test]
fn a_holders_own_writes_may_overtake_each_other_without_harm() {
    let nth = |n, number| {
        let request = MessageName { n, ..write(A, number).request };
        Decision { request, ..write(A, number) }
    };
    let reordered = |first: Decision, second: Decision, between: Option<Note>| {
        let mut builder = TraceBuilder::new(200);
        builder.run_info.kinds = vec![Kind::Register];
        builder.grants(5, A);
        builder.ends(6, 1, GrantEnd::Reacquired);
        builder.grants(6, A);
        builder.decides(10, first);
        if let Some(note) = between {
            builder.note(11, A, note);
        }
        builder.decides(12, second);
        assert_ne!(builder.watched().verdict(), Verdict::Degraded);
        ids(&builder).contains(&"own-writes-reordered")
    };
    assert!(reordered(nth(2, 2), nth(1, 2), None));
    assert!(!reordered(nth(1, 2), nth(2, 2), None), "in order");
    assert!(!reordered(nth(2, 2), nth(1, 1), None), "under an older grant: stale");
    assert!(!reordered(nth(2, 1), nth(1, 2), None), "under a newer grant");
    assert!(!reordered(nth(2, 2), nth(1, 2), Some(Note::ProgramRestarted)), "sent later");
}

#[test]
fn an_own_copy_is_stale_if_it_lacks_a_write_that_another_client_knows_to_be_accepted() {
    let mut builder = TraceBuilder::new(200);
    builder.decides(10, write(A, 1));
    builder.hears(11, A);
    builder.reads_own_copy(12, A, 1);
    builder.decides(13, write(B, 1));
    builder.reads_own_copy(14, A, 1);
    assert_eq!(metrics(&builder).stale_reads, 0, "B does not know yet that its write was accepted");
    builder.hears(15, B);
    builder.reads_own_copy(16, A, 1);
    builder.reads_own_copy(17, B, 2);
    assert_eq!(metrics(&builder).stale_reads, 1, "the copy of A alone is too old");
    builder.reads_own_copy(18, A, 2);
    assert_eq!(metrics(&builder).stale_reads, 1, "A has read again");
}

#[test]
fn an_answer_that_is_no_longer_awaited_confirms_nothing() {
    let stale_reads = |meanwhile: What| {
        let mut builder = TraceBuilder::new(200);
        builder.decides(10, write(B, 1));
        builder.what(11, B, meanwhile);
        builder.hears(12, B);
        builder.reads_own_copy(13, A, 0);
        metrics(&builder).stale_reads
    };
    let note = |note| What::Note { note, refers_to: None };
    assert_eq!(stale_reads(note(Note::ProgramEnded)), 1);
    let request = write(B, 1).request;
    assert_eq!(stale_reads(note(Note::TimedOut { request, last: true })), 0);
    assert_eq!(stale_reads(note(Note::Exited { why: ExitCause::Loss })), 0);
    assert_eq!(stale_reads(What::Crashed), 0);
}

#[test]
fn a_refusal_is_rightful_only_when_the_grant_is_over() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.decides(10, refused(write(A, 1), Reason::TokenDiffers));
    builder.decides(11, refused(read(A, 1), Reason::TokenDiffers));
    builder.ends(105, 1, GrantEnd::Expiry);
    builder.decides(110, refused(write(A, 1), Reason::TokenDiffers));
    assert_eq!(ids(&builder), ["rightful-write-refused"]);
    assert_eq!(builder.watched().verdict(), Verdict::Degraded);
}

#[test]
fn overlaps_are_maximal_and_never_empty() {
    let mut builder = TraceBuilder::new(200);
    for client in [A, B, C] {
        builder.grants(5, client);
    }
    builder.believes(10, A, 1);
    // Gone in the same instant: no overlap.
    builder.believes(20, B, 2);
    builder.disbelieves(20, B, 2);
    builder.believes(30, B, 2);
    // B hands over to C within one instant: one overlap of all three.
    builder.disbelieves(40, B, 2);
    builder.believes(40, C, 3);
    builder.disbelieves(50, A, 1);
    builder.believes(60, A, 1);
    let watched = builder.watched();
    let found: Vec<_> = (watched.overlaps().iter())
        .map(|o| (o.range.from.micros() / 100_000, o.range.to.micros() / 100_000, o.clients.len()))
        .collect();
    assert_eq!(found, [(30, 50, 3), (60, 200, 2)]);
    assert_eq!(watched.metrics().overlap, seconds(20 + 140));
    assert_eq!(watched.verdict(), Verdict::Safe, "overlap alone is no violation");
}

#[test]
fn a_crash_ends_belief() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.believes(10, A, 1);
    builder.believes(10, B, 1);
    builder.what(20, A, What::Crashed);
    assert_eq!(metrics(&builder).overlap, seconds(10));
}

#[test]
fn belief_after_the_end_is_summed_over_clients_and_mended_by_a_revival() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.believes(6, A, 1);
    builder.ends(105, 1, GrantEnd::Takeover);
    builder.grants(105, B);
    builder.believes(108, B, 2);
    builder.note(115, SERVICE, Note::GrantRevived { grant: grant(1) });
    builder.ends(120, 2, GrantEnd::Takeover);
    builder.disbelieves(124, B, 2);
    builder.disbelieves(130, A, 1);
    assert_eq!(metrics(&builder).believed_after_expiry, seconds(10 + 4));
}

#[test]
fn a_client_that_believes_to_the_end_never_stepped_down_if_another_was_granted() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.believes(6, A, 1);
    builder.ends(105, 1, GrantEnd::Expiry);
    assert_eq!(ids(&builder), Vec::<&str>::new());
    builder.grants(110, A);
    assert_eq!(ids(&builder), Vec::<&str>::new(), "the later grant is its own");
    builder.grants(120, B);
    assert_eq!(ids(&builder), ["never-stepped-down"]);
    builder.disbelieves(130, A, 1);
    assert_eq!(ids(&builder), Vec::<&str>::new());
}

#[test]
fn a_token_not_greater_than_an_earlier_one_is_defective() {
    let mut builder = TraceBuilder::new(200);
    for (at, token) in [(5, Some(33)), (6, None), (7, Some(34)), (8, Some(34)), (9, Some(33))] {
        builder.grants_token(at, A, token.map(FencingToken));
    }
    assert_eq!(ids(&builder), ["defective-token", "defective-token"]);
}

#[test]
fn a_grant_that_was_over_and_holds_again_is_a_lease_that_came_back() {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.note(20, SERVICE, Note::GrantRevived { grant: grant(1) });
    assert_eq!(ids(&builder), Vec::<&str>::new(), "it was not over");
    builder.ends(105, 1, GrantEnd::Expiry);
    builder.note(115, SERVICE, Note::GrantRevived { grant: grant(1) });
    assert_eq!(ids(&builder), ["lease-came-back"]);
    assert_eq!(builder.watched().verdict(), Verdict::Safe);
}

/// A holds from 0.5 s on; B waits from 1.0 s to 15.0 s.
fn waiting(client: impl Fn(&mut TraceBuilder)) -> TraceBuilder {
    let mut builder = TraceBuilder::new(200);
    builder.grants(5, A);
    builder.believes(5, A, 1);
    builder.note(10, B, Note::WaitBegan);
    client(&mut builder);
    builder.note(150, B, Note::WaitEnded);
    builder
}

#[test]
fn a_holder_that_can_run_is_no_unavailability() {
    assert_eq!(metrics(&waiting(|_| {})).longest_unavailable, Duration::ZERO);
    let ended = waiting(|builder| {
        builder.note(20, A, Note::ProgramEnded);
    });
    assert_eq!(metrics(&ended).longest_unavailable, Duration::ZERO, "it lives on");
    let renewer = waiting(|builder| {
        builder.pause(20, A, 2, 180);
    });
    assert_eq!(metrics(&renewer).longest_unavailable, Duration::ZERO);
    let throttled = waiting(|builder| {
        builder.pause(20, A, 3, 180);
    });
    assert_eq!(metrics(&throttled).longest_unavailable, Duration::ZERO, "it runs in turns");
}

#[test]
fn nobody_holding_while_somebody_waits_is_unavailability() {
    let builder = waiting(|builder| {
        builder.ends(30, 1, GrantEnd::Evicted);
    });
    assert_eq!(metrics(&builder).longest_unavailable, seconds(120));
    assert_eq!(ids(&builder), ["unavailable"]);
    assert_eq!(builder.watched().verdict(), Verdict::Degraded);
}

#[test]
fn exactly_one_ttl_is_not_too_long() {
    for (end, expected) in [(130, vec![]), (131, vec!["unavailable"])] {
        let mut builder = TraceBuilder::new(200);
        builder.note(30, B, Note::WaitBegan);
        builder.note(end, B, Note::WaitEnded);
        assert_eq!(ids(&builder), expected);
    }
}

#[test]
fn pauses_nest() {
    let builder = waiting(|builder| {
        builder.pause(20, A, 0, 40);
        builder.pause(30, A, 1, 60);
        builder.wakes(40, A, 0);
        builder.wakes(60, A, 1);
    });
    assert_eq!(metrics(&builder).longest_unavailable, seconds(40));
    assert_eq!(ids(&builder), Vec::<&str>::new());
}

#[test]
fn a_worker_frozen_longer_than_a_ttl_while_its_lease_is_kept_is_stuck() {
    let builder = waiting(|builder| {
        builder.pause(20, A, 1, 140);
        builder.wakes(140, A, 1);
    });
    assert_eq!(ids(&builder), ["unavailable", "held-by-a-stuck-worker"]);
    let short = waiting(|builder| {
        builder.pause(20, A, 1, 140);
        builder.ends(105, 1, GrantEnd::Expiry);
        builder.grants(106, B);
        builder.wakes(140, A, 1);
        builder.disbelieves(140, A, 1);
    });
    assert_eq!(ids(&short), Vec::<&str>::new());
}

#[test]
fn a_lease_that_outlives_its_holder_by_a_ttl_is_held_by_the_dead() {
    let crashed = waiting(|builder| {
        builder.what(20, A, What::Crashed);
    });
    assert_eq!(ids(&crashed), ["unavailable", "held-by-the-dead"]);
    let exited = waiting(|builder| {
        builder.note(20, A, Note::Exited { why: ExitCause::Step });
    });
    assert_eq!(ids(&exited), ["unavailable", "held-by-the-dead"]);
    let restarted = waiting(|builder| {
        builder.what(20, A, What::Crashed);
        builder.what(90, A, What::Restarted);
    });
    assert_eq!(ids(&restarted), Vec::<&str>::new());
    assert_eq!(metrics(&restarted).longest_unavailable, seconds(70));
}

#[test]
fn a_lock_that_never_expires_is_lost_with_its_holder_at_once() {
    let never = |mut builder: TraceBuilder| {
        builder.config.ttl = None;
        builder
    };
    let crashed = never(waiting(|builder| {
        builder.what(149, A, What::Crashed);
    }));
    assert_eq!(ids(&crashed), ["held-by-the-dead"]);
    let passed_on = never(waiting(|builder| {
        builder.what(100, A, What::Crashed);
        builder.ends(101, 1, GrantEnd::Disconnected);
    }));
    assert_eq!(ids(&passed_on), Vec::<&str>::new(), "the lock service heard of it");
    let woke = never(waiting(|builder| {
        builder.pause(20, A, 0, 140);
        builder.wakes(140, A, 0);
    }));
    assert_eq!(ids(&woke), Vec::<&str>::new(), "a frozen worker that wakes is not stuck");
    let mut stuck = TraceBuilder::new(200);
    stuck.config.ttl = None;
    stuck.grants(5, A);
    stuck.note(10, B, Note::WaitBegan);
    stuck.pause(20, A, 0, 500);
    assert_eq!(ids(&stuck), ["held-by-a-stuck-worker"]);
}

/// The answer was lost or came too late, or the holder had given the lease up.
#[test]
fn a_lease_whose_holder_does_not_know_of_it_keeps_the_others_out() {
    let never_heard = |granted, ends| {
        let mut builder = TraceBuilder::new(200);
        builder.note(1, B, Note::WaitBegan);
        builder.grants(granted, A);
        builder.ends(ends, 1, GrantEnd::Expiry);
        builder.grants(ends, B);
        builder.note(ends, B, Note::WaitEnded);
        builder
    };
    assert_eq!(ids(&never_heard(5, 105)), ["held-without-knowing"], "such a grant lasts one TTL");
    assert_eq!(never_heard(5, 105).watched().verdict(), Verdict::Degraded);
    assert_eq!(ids(&never_heard(5, 104)), Vec::<&str>::new());
    let gave_up = waiting(|builder| {
        builder.disbelieves(20, A, 1);
    });
    assert_eq!(ids(&gave_up), ["held-without-knowing"]);
    let heard = waiting(|builder| {
        builder.disbelieves(20, A, 1);
        builder.believes(100, A, 1);
    });
    assert_eq!(ids(&heard), Vec::<&str>::new());
    let for_ever = |last: fn(&mut TraceBuilder)| {
        let mut builder = TraceBuilder::new(200);
        builder.config.ttl = None;
        builder.grants(5, A);
        builder.note(10, B, Note::WaitBegan);
        last(&mut builder);
        builder
    };
    assert_eq!(ids(&for_ever(|_| {})), ["held-without-knowing"]);
    let released = for_ever(|builder| {
        builder.ends(150, 1, GrantEnd::Release);
        builder.grants(150, B);
        builder.note(150, B, Note::WaitEnded);
    });
    assert_eq!(ids(&released), Vec::<&str>::new());
}

#[test]
fn a_crashed_client_waits_no_longer() {
    let mut builder = TraceBuilder::new(400);
    builder.note(10, B, Note::WaitBegan);
    builder.what(50, B, What::Crashed);
    assert_eq!(metrics(&builder).longest_unavailable, seconds(40));
}

#[test]
fn a_run_cut_short_is_judged_up_to_the_cut() {
    let mut builder = TraceBuilder::new(400);
    builder.note(10, B, Note::WaitBegan);
    builder.what(60, ProcessId(0), What::CutShort);
    assert_eq!(metrics(&builder).longest_unavailable, seconds(50));
    assert_eq!(ids(&builder), ["run-cut-short"]);
}

#[test]
fn a_second_run_starts_afresh() {
    use crate::kernel::Observer as _;
    let first = TraceBuilder::flagship(write(A, 1));
    let second = waiting(|_| {});
    let mut monitors = first.watched();
    monitors.reset(&second.run_info, &second.config);
    for record in &second.trace.records {
        monitors.observe(record);
    }
    monitors.finish();
    assert_eq!(monitors.metrics(), second.watched().metrics());
    assert_eq!(monitors.findings(), second.watched().findings());
    assert_eq!(monitors.verdict(), Verdict::Safe);
}

#[test]
fn findings_name_the_records_that_prove_them() {
    let builder = TraceBuilder::flagship(write(A, 1));
    let watched = builder.watched();
    let stale = watched.findings().iter().find(|f| f.id == FindingId::StaleWriteAccepted);
    let records =
        stale.expect("found").records.map(|record| builder.trace.get(record.expect("two")));
    assert_eq!(records.map(|record| record.at), [120, 153].map(|t| Instant::ZERO + seconds(t)));
    let every = watched.findings().iter().flat_map(|found| found.records).flatten();
    assert!(every.max() <= Some(RecordNo::after(builder.trace.records.len() as u32)));
}

#[test]
fn each_harm_says_which_write_did_it_and_when() {
    let again = Decision { request: MessageName { n: 2, ..write(A, 1).request }, ..write(A, 1) };
    let mut builder = TraceBuilder::flagship(again);
    builder.decides(160, TraceBuilder::keyed(write(B, 2), 0));
    builder.decides(170, TraceBuilder::keyed(write(B, 2), 0));
    let watched = builder.watched();
    let harms = watched.harms().map(|harm| {
        let name = builder.run_info.name(harm.clients.iter().next().expect("whose"));
        let request = harm.request.expect("a write");
        format!("{} {} {}", harm.at, request.text(name), harm.id.word())
    });
    assert_eq!(
        harms.collect::<Vec<_>>(),
        ["15.3s A.write#2 stale-write-accepted", "17s B.write#1 duplicate-effect"]
    );
}
