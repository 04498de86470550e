//! The marks and the headline blame the client that wrote late.

use std::fmt::Write as _;

use leaseline_analysis::Analyze as _;
use leaseline_draw::view::Sign;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Duration, Verdict};
use leaseline_verify::cases;
use leaseline_verify::fixtures::{NamedDocument, documents_in, gallery_document, parse};
use serde_json::json;

const DIRECTORY: &str = "crates/verify/tests/it/regressions/blame";

#[test]
fn runs_that_once_blamed_the_wrong_thing() {
    let mut text = String::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        let report = document.scenario.explain().unwrap().report;
        writeln!(text, "{}: {}", &name[DIRECTORY.len() + 1..], report.headline).unwrap();
    }
    insta::assert_snapshot!(plain(&text));
}

#[test]
fn the_paused_clients_write_is_marked_harmful_exactly_if_money_is_lost() {
    let mut scenario = gallery_document("course/two-holders").scenario;
    for tenths in 10..=150 {
        scenario.clients[0].pauses[0].duration = Duration::from_millis(100 * tenths);
        let run = scenario.run().unwrap();
        let write = run.writes().iter().find(|write| run.name(write.client) == "A").unwrap();
        let row = run.report.table.rows.iter().find(|row| row.record == write.record).unwrap();
        let sign = Sign::from_operation(&run.report, write);
        assert_eq!(
            sign == Sign::Harmful,
            run.final_data("storage").unwrap() != ["$170"],
            "{tenths}"
        );
        assert_eq!(Sign::from_row(row), Some(sign), "{tenths}");
    }
}

#[test]
fn a_lost_update_is_never_blamed_on_a_client_whose_writes_were_all_in_time() {
    let mut blamed_count = 0;
    for seed in 0..cases(2000) {
        let rng = &mut fastrand::Rng::with_seed(seed);
        let mut time = || format!("{}ms", 100 * rng.u32(1..160));
        let mut file = json!(gallery_document("two-deposits").scenario);
        file["until"] = json!("90s");
        file["clients"][0]["pauses"][0]["for"] = json!(time());
        file["clients"][1]["pauses"] = json!([{ "at": time(), "for": time() }]);
        file["faults"] =
            json!([{ "at": time(), "crash": { "process": "A", "restart_after": time() } }]);

        let run = parse(&file).explain().unwrap();
        if run.report.verdict != Verdict::Harmful || !run.report.headline.outcome.contains("lost") {
            continue;
        }
        for client in run.report.causes.iter().filter_map(|cause| cause.process) {
            assert!(
                run.writes().iter().any(|write| write.client == client && write.late),
                "{file}"
            );
            blamed_count += 1;
        }
    }
    assert!(blamed_count > cases(50), "{blamed_count}");
}
