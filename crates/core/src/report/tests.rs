//! Tests the report's wording against handwritten traces.
//!
//! The first argument of each [`TraceBuilder`] method is a time in tenths of a second, and that of
//! `new` is the end of the run. Grants are numbered from 1, so `write(A, 1)` is a write by A under
//! the first grant.

use crate::check::trace_builder::{A, B, STORAGE, TraceBuilder, grant, rejected, write};
use crate::model::resource::{Check, ResourceKind};
use crate::report::{Report, ReportHeader};
use crate::sim::id::{FencingToken, ValueId};
use crate::sim::protocol::{Decision, ExitCause, GrantEnd, LossSignal, Note, Outcome, Reason};
use crate::sim::time::Instant;
use crate::trace::RecordKind;

/// The index of a scenario's first pause.
const FIRST_PAUSE: u16 = 0;

/// Renders the headline, chain links, notes and findings, one per line.
fn render(report: &Report) -> String {
    let mut text = format!("{}: {}\n", report.verdict.keyword(), report.headline);
    for link in &report.chain {
        text.push_str(&format!("- {}\n", link.sentence));
    }
    for note in &report.notes {
        text.push_str(&format!("* {note}\n"));
    }
    for finding in &report.findings {
        text.push_str(&format!("[{}] {}\n", finding.id.keyword(), finding.sentence));
    }
    text.replace('\u{a0}', " ")
}

/// Returns the final contents of the storage.
fn data(builder: &TraceBuilder) -> Vec<String> {
    builder.report().history.data_at(STORAGE, Instant::MAX)
}

/// Returns the verdict and headline.
fn sentence(builder: &TraceBuilder) -> String {
    render(&builder.report()).lines().next().unwrap_or_default().to_owned()
}

#[test]
fn register_keeps_the_last_value_and_log_keeps_all() {
    let mut builder = TraceBuilder::new(100);
    builder.grant_to(5, A);
    builder.decide(6, write(A, 1));
    builder.decide(7, write(B, 1));
    builder.decide(8, Decision { outcome: Outcome::Deduplicated, ..write(A, 1) });
    builder.decide(9, rejected(write(A, 1), Reason::NoToken));
    assert_eq!(data(&builder), ["by A", "by B"]);
    builder.run_info.kinds = vec![ResourceKind::Register];
    assert_eq!(data(&builder), ["by B"]);
}

#[test]
fn uneventful_runs_have_a_headline() {
    let mut builder = TraceBuilder::new(100);
    assert_eq!(sentence(&builder), "safe: No work was done. Nobody got the lock.");

    builder.grant_to(5, A);
    assert_eq!(sentence(&builder), "safe: No work was done.");

    builder.note(6, A, Note::Exited { reason: ExitCause::CheckFailed });
    assert_eq!(sentence(&builder), "safe: No work was done. A quit after a failed check.");

    builder.decide(7, write(A, 1));
    insta::assert_snapshot!("quiet", render(&builder.report()));

    builder.decide(8, Decision { grant: None, ..write(B, 1) });
    assert_eq!(sentence(&builder), "safe: B wrote without the lock, but did no harm.");
}

#[test]
fn describes_a_defective_token_and_a_truncated_run() {
    let mut builder = TraceBuilder::new(200);
    let token = Some(FencingToken(33));
    builder.grant_with_token(5, A, token);
    builder.grant_with_token(20, B, token);
    builder.event(60, A, RecordKind::Truncated);
    insta::assert_snapshot!("defective-token", render(&builder.report()));
}

#[test]
fn a_chain_has_at_most_seven_sentences_in_order() {
    let mut builder = TraceBuilder::new(2000);
    // Nine grants, each with a write and an expiry, give far more than seven candidates.
    for number in 1..=9 {
        let start = u64::from(number - 1) * 110;
        builder.grant_to(start + 5, A);
        builder.decide(start + 20, write(A, number));
        builder.end_grant(start + 105, number, GrantEnd::Expiry);
    }
    let chain = builder.report().chain;
    assert_eq!(chain.len(), 7);
    assert!(chain.is_sorted_by_key(|link| link.record));
}

#[test]
fn json_keys_are_in_the_documented_order() {
    let builder = TraceBuilder::paused_holder(rejected(write(A, 1), Reason::StaleToken));
    let header = ReportHeader { title: "Paused holder", variant: None, warnings: &[] };
    let object = builder.report().to_json(&builder.run_info, &builder.trace, &header);
    let text = serde_json::to_string_pretty(&object).expect("serializable");
    // Mask the hash, because it changes with every new kind of record.
    let hash = format!("{:016x}", builder.trace.fingerprint());
    insta::assert_snapshot!("flagship-json", text.replace(&hash, "(hash)"));
}

#[test]
fn late_write_by_the_holder_mentions_the_older_grant() {
    let mut builder = TraceBuilder::new(100);
    builder.run_info.checks = vec![vec![Check::None]];
    builder.grant_to(1, A);
    builder.start_belief(2, A, 1);
    builder.end_grant(11, 1, GrantEnd::Reacquired);
    builder.grant_to(11, A);
    builder.decide(33, write(A, 1));
    let text = render(&builder.report());
    assert!(text.contains("under an old grant, while A held a newer one"));
    assert!(!text.contains("lease ended"), "{text}");
}

#[test]
fn chain_mentions_that_the_client_learned_of_its_loss() {
    /// When A learns of the loss, relative to the expiry of its lease and to a pause.
    #[derive(Clone, Copy, Debug, PartialEq)]
    enum Learns {
        BeforeExpiry,
        BetweenPauseAndExpiry,
        BetweenExpiryAndPause,
    }

    let loss = Note::LossDetected { grant: grant(1), signal: LossSignal::Deadline };
    for learns in
        [Learns::BeforeExpiry, Learns::BetweenPauseAndExpiry, Learns::BetweenExpiryAndPause]
    {
        let mut builder = TraceBuilder::new(200);
        builder.run_info.checks = vec![vec![Check::None]];
        builder.grant_to(5, A);
        builder.start_belief(6, A, 1);

        if learns == Learns::BetweenPauseAndExpiry {
            builder.start_pause(60, A, FIRST_PAUSE, 70);
            builder.resume(70, A, FIRST_PAUSE);
        }
        if learns == Learns::BetweenExpiryAndPause {
            builder.end_grant(105, 1, GrantEnd::Expiry);
            builder.note(108, A, loss);
        } else {
            builder.note(95, A, loss);
            builder.end_grant(105, 1, GrantEnd::Expiry);
        }

        builder.grant_to(110, B);
        builder.decide(115, write(B, 2));
        if learns == Learns::BetweenExpiryAndPause {
            builder.start_pause(120, A, FIRST_PAUSE, 140);
            builder.resume(140, A, FIRST_PAUSE);
        }
        let sent = builder.send_write(150, A, 1);
        builder.decide_on(153, Some(sent), write(A, 1));

        let text = render(&builder.report());
        assert!(!text.contains("not notified"), "{learns:?}: {text}");
        assert!(text.contains("A learned that its lease was gone"), "{learns:?}: {text}");
    }
}

#[test]
fn paused_waiter_is_blamed_for_its_own_wait() {
    let mut builder = TraceBuilder::new(400);
    builder.grant_to(5, A);
    builder.note(10, B, Note::WaitStarted);
    builder.start_pause(15, B, FIRST_PAUSE, 300);
    builder.end_grant(20, 1, GrantEnd::Release);
    builder.resume(300, B, FIRST_PAUSE);
    builder.grant_to(301, B);
    builder.note(302, B, Note::WaitEnded);
    insta::assert_snapshot!("frozen-waiter", render(&builder.report()));
}

#[test]
fn the_same_value_accepted_twice_may_be_the_same_effect() {
    let same = |client, number| Decision { value: ValueId(0), ..write(client, number) };
    let run = |check| {
        let mut builder = TraceBuilder::new(200);
        builder.run_info.checks = vec![vec![check]];
        builder.grant_to(5, A);
        builder.end_grant(105, 1, GrantEnd::Expiry);
        builder.decide(108, same(A, 1));
        builder.grant_to(110, B);
        builder.decide(120, same(B, 2));
        builder
    };
    for check in [Check::None, Check::Token] {
        let text = run(check).report().description();
        assert!(text.contains("may be the same effect"), "{text}");
    }

    assert_eq!(
        sentence(&run(Check::External)),
        "violated: “by A” happened twice. B redid A's work."
    );

    let mut register = run(Check::None);
    register.run_info.kinds = vec![ResourceKind::Register];
    let text = register.report().description();
    assert!(!text.contains("same effect"), "writing it again changes nothing");
}

#[test]
fn text_about_an_external_api_omits_tokens() {
    let mut builder = TraceBuilder::paused_holder(write(A, 1));
    builder.run_info.checks = vec![vec![Check::External]];
    let text = render(&builder.report());
    let relevant = text.lines().filter(|line| line.contains("storage") || line.contains("write"));
    assert!(relevant.clone().count() > 0, "{text}");
    for line in relevant {
        assert!(!line.contains("with token") && !line.contains("does not check tokens"), "{line}");
    }
}
