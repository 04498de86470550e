//! Tests the report's wording against handwritten traces.
//!
//! The first argument of each [`TraceBuilder`] method is a time in tenths of a second, and that of
//! `new` is the end of the run. Grants are numbered from 1, so `write(A, 1)` is a write by A under
//! the first grant.

use crate::check::trace_builder::{A, B, STORAGE, TraceBuilder, rejected, write};
use crate::model::resource::{Check, ResourceKind};
use crate::report::{Report, ReportHeader};
use crate::sim::id::{FencingToken, ValueId};
use crate::sim::protocol::{Decision, ExitCause, GrantEnd, Note, Outcome, Reason};
use crate::sim::time::Instant;
use crate::trace::RecordKind;
use crate::verdict::FindingId;

/// The index of a scenario's first pause.
const FIRST_PAUSE: u16 = 0;

/// Renders the headline, chain links, notes and findings, one per line.
fn render(report: &Report) -> String {
    let mut text = format!("{}: {}\n", report.verdict.keyword(), report.headline);
    for finding in &report.findings {
        text.push_str(&format!("[{}] at {}\n", finding.id.keyword(), finding.at));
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
    assert_eq!(sentence(&builder), "harmless: Nobody worked under the lock.");

    builder.grant_to(5, A);
    assert_eq!(sentence(&builder), "harmless: Nobody worked under the lock.");

    builder.note(6, A, Note::Exited { reason: ExitCause::CheckFailed });
    assert_eq!(sentence(&builder), "harmless: A quit after a failed check.");

    builder.decide(7, write(A, 1));
    insta::assert_snapshot!("quiet", render(&builder.report()));

    builder.decide(8, Decision { grant: None, ..write(B, 1) });
    assert_eq!(sentence(&builder), "harmless: B wrote without the lock, but did no harm.");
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
fn the_key_records_are_few_and_in_order() {
    let mut builder = TraceBuilder::new(2000);
    // Nine grants, each with a write and an expiry, give far more candidates than fit.
    for number in 1..=9 {
        let start = u64::from(number - 1) * 110;
        builder.grant_to(start + 5, A);
        builder.decide(start + 20, write(A, number));
        builder.end_grant(start + 105, number, GrantEnd::Expiry);
    }
    let records = builder.report().key_records;
    assert_eq!(records.len(), 8);
    assert!(records.is_sorted_by_key(|record| record.number));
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
        assert!(run(check).report().has_finding(FindingId::RepeatedWrite));
    }

    assert_eq!(
        sentence(&run(Check::External)),
        "harmful: “by A” happened twice. B redid A's work."
    );

    let mut register = run(Check::None);
    register.run_info.kinds = vec![ResourceKind::Register];
    assert!(
        !register.report().has_finding(FindingId::RepeatedWrite),
        "writing it again changes nothing"
    );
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
