//! Tests history queries against handwritten traces.
//!
//! Times are in tenths of a second. In the paused-holder run, A believes that it holds the lease
//! from 0.6 s to 15.4 s and is paused from 4.2 s to 15.2 s. B waits from 1.7 s to 11.3 s and writes
//! at 12 s. A's write arrives at 15.3 s.

use crate::check::trace_builder::{
    A, B, PROCESS_PAUSE, SERVICE, STORAGE, TraceBuilder, grant, rejected, write,
};
use crate::sim::id::FencingToken;
use crate::sim::protocol::{GrantEnd, Note, Reason};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::history::{BeliefPart, ClientStatus, History};
use crate::trace::{FaultInfo, RecordKind};

/// Converts tenths of a second, the unit of [`TraceBuilder`]'s times, to an instant.
fn tenths(tenths: u64) -> Instant {
    Instant::from_micros(tenths * 100_000)
}

fn history(builder: &TraceBuilder) -> History {
    History::new(&builder.run_info, &builder.config, &builder.trace)
}

/// A's lease expires at 10.5 s during a pause. B takes over, and A's late write is rejected.
fn paused_holder() -> History {
    history(&TraceBuilder::paused_holder(rejected(write(A, 1), Reason::StaleToken)))
}

#[test]
fn only_one_belief_is_correct_at_the_late_write() {
    let history = paused_holder();
    let at = tenths(153);
    let holder = history.holder_at(at).expect("B holds");
    assert_eq!((holder.client, holder.token), (B, Some(FencingToken(34))));

    let belief_of_a = history.belief_at(A, at).expect("A still believes");
    let belief_of_b = history.belief_at(B, at).expect("B believes");
    assert_eq!(history.wrong_since(belief_of_a, at), Some(tenths(105)));
    assert_eq!(history.wrong_since(belief_of_b, at), None);

    let fence = history.fence_at(STORAGE, at).expect("it has seen tokens");
    assert_eq!((fence.highest, fence.since), (FencingToken(34), tenths(120)));
    assert_eq!(history.data_at(STORAGE, at), ["by B"]);
}

#[test]
fn paused_client_keeps_its_belief_between_leases() {
    let history = paused_holder();
    assert_eq!(history.holder_at(tenths(106)), None);
    let belief = history.belief_at(A, tenths(106)).expect("it cannot know");
    assert_eq!(history.wrong_since(belief, tenths(106)), Some(tenths(105)));
    assert_eq!(history.activity_at(A, tenths(106)).pause, Some(PROCESS_PAUSE));
    assert_eq!(history.activity_at(A, tenths(152)).pause, None);

    let parts = history.belief_parts(belief);
    let range = |from, to| TimeRange::new(tenths(from), tenths(to));
    let correct = BeliefPart { range: range(6, 105), is_correct: true };
    let wrong = BeliefPart { range: range(105, 154), is_correct: false };
    assert_eq!(parts, [correct, wrong]);
}

#[test]
fn a_client_waits_until_it_is_granted_the_lease() {
    let history = paused_holder();
    assert!(!history.is_waiting_at(B, tenths(16)) && history.is_waiting_at(B, tenths(17)));
    assert_eq!(history.activity_at(B, tenths(60)).status, ClientStatus::WaitingForLock);
    assert!(history.is_waiting_at(B, tenths(112)) && !history.is_waiting_at(B, tenths(113)));
}

/// A lease can outlive its TTL, so only the lock service's notes determine its end.
#[test]
fn a_lease_holds_until_the_lock_service_says_that_it_ended() {
    let mut builder = TraceBuilder::new(300);
    builder.grant_to(5, A);
    builder.end_grant(120, 1, GrantEnd::Expiry);

    let history = history(&builder);
    assert_eq!(history.service_at(tenths(110)).expires_at, Some(tenths(105)));
    assert!(history.holder_at(tenths(110)).is_some());
    assert!(history.holder_at(tenths(120)).is_none());
}

#[test]
fn overwrite_revives_an_old_grant() {
    let mut builder = TraceBuilder::new(300);
    builder.grant_to(5, A);
    builder.start_belief(6, A, 1);
    builder.end_grant(105, 1, GrantEnd::Expiry);
    builder.note(150, SERVICE, Note::GrantRevived { grant: grant(1) });

    let history = history(&builder);
    let holds = |at| history.holder_at(tenths(at)).is_some();
    assert!(holds(104), "before the expiry");
    assert!(!holds(105) && !holds(149), "between the expiry and the revival");
    assert!(holds(150) && holds(300), "from the revival to the end of the run");

    let parts = history.belief_parts(&history.clients[0].beliefs[0]);
    let flags: Vec<_> = parts.iter().map(|part| part.is_correct).collect();
    assert_eq!(flags, [true, false, true]);
}

#[test]
fn losing_the_lock_record_clears_the_newest_token() {
    let mut builder = TraceBuilder::new(300);
    let info = FaultInfo {
        service_fault: None,
        cuts: Vec::new(),
        slow_link: None,
        description: String::new(),
        short_description: String::new(),
        label: None,
        index: 0,
        at: tenths(150),
        duration: Some(Duration::ZERO),
        is_instantaneous: true,
        crashed: None,
        is_shutdown: false,
        forgets_tokens: true,
    };
    builder.run_info.faults = vec![info];
    builder.grant_with_token(5, A, Some(FencingToken(33)));
    builder.end_grant(50, 1, GrantEnd::Release);
    builder.grant_with_token(60, B, Some(FencingToken(34)));
    builder.end_grant(100, 2, GrantEnd::Release);
    builder.event(150, SERVICE, RecordKind::FaultStarted { fault: 0 });
    builder.grant_with_token(200, A, Some(FencingToken(33)));

    let history = history(&builder);
    let newest = |at| history.service_at(tenths(at)).newest_token.map(|token| token.0);
    assert_eq!(newest(1), None);
    assert_eq!(newest(5), Some(33));
    assert_eq!(newest(60), Some(34));
    assert_eq!(newest(149), Some(34));
    assert_eq!(newest(150), None, "the fault forgets the token");
    assert_eq!(newest(200), Some(33));
}
