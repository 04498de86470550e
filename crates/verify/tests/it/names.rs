//! Names may contain spaces, punctuation and any script.

use leaseline_analysis::explore::Budget;
use leaseline_course::judge::verify_lesson_with_budget;
use leaseline_engine::scenario::print;
use leaseline_engine::trace::listing;
use leaseline_engine::{Document, Errors};
use serde_json::json;

const NAMES: [&str; 8] = [
    "Client 1",
    "Überweisung 1",
    "ロック",
    "order service",
    "api.example.com",
    "worker (old)",
    "ग्राहक",
    "Bob's <a> & \"b\"",
];

/// Returns a file that refers to `client` and `resource` in every way that the format has.
fn document(client: &str, resource: &str) -> Result<Document, Errors> {
    let write = json!({ "write": { "value": "a", "to": resource } });
    let say = format!("[a]({client}), [b]({client}.pause#1) and [c]({client}.write#1)");
    Document::from_value(json!({
        "leaseline": 1,
        "resources": [{ "name": resource, "check": "token" }],
        "network": { "links": [{ "between": [client, resource], "one_way": "1s" }] },
        "clients": [
            { "name": client, "steps": [{ "acquire": {} }, write],
              "pauses": [{ "after": "acquire#1", "for": "9s" }] },
            { "name": "B", "starts": "11s", "steps": [{ "acquire": {} }, write] }
        ],
        "faults": [{ "delay": { "message": format!("{client}.write#1"), "by": "5s" } }],
        "lesson": { "rows": { "service": "ロック 1", client: "顧客" }, "steps": [{
            "say": say,
            "hide": [format!("{client}.write#1.reply")],
            "claim": { "run": { "data": { resource: ["a"] }, "stale_writes_rejected": 1 } }
        }] }
    }))
}

#[test]
fn references_resolve() {
    for (client, resource) in NAMES.into_iter().zip(NAMES.into_iter().rev()) {
        let document = document(client, resource).unwrap_or_else(|errors| panic!("{errors}"));
        assert_eq!(verify_lesson_with_budget(&document, Budget::QUICK), []);
        let scenario = &document.scenario;
        assert_eq!(Document::from_value(print(scenario)).unwrap().scenario, *scenario);
        let outcome = scenario.run().unwrap().report.headline.outcome;
        assert_eq!(outcome, format!("{resource} rejected {client}'s late write."));
    }
}

#[test]
fn the_schema_agrees_with_the_validator() {
    let schema = jsonschema::validator_for(&leaseline_engine::scenario::schema()).unwrap();
    let invalid = ["", " A", "A ", "A#1", "A\nB", "A\tB"];
    for name in NAMES.into_iter().chain(invalid) {
        let file = json!({ "leaseline": 1, "clients": [{ "name": name, "steps": [] }] });
        assert_eq!(schema.is_valid(&file), NAMES.contains(&name), "{name:?}");
        assert_eq!(Document::from_value(file).is_ok(), NAMES.contains(&name), "{name:?}");
    }
}

#[test]
fn errors_quote_names_legibly() {
    let errors = document("Bob's ग्राहक ", "storage").unwrap_err();
    assert_eq!(
        errors.0[0].to_string(),
        "clients[0].name: must not start or end with a space (found \"Bob's ग्राहक \")"
    );
}

#[test]
fn the_trace_gives_wide_characters_two_columns() {
    let trace = |client| {
        let run = document(client, "storage").unwrap().scenario.run().unwrap();
        listing(&run.plan.run_info, &run.trace, &run.report.history)
    };
    // Six wide characters take as many columns as the twelve of "twelve-cells".
    assert_eq!(
        trace("クライアント").replace("クライアント", "twelve-cells"),
        trace("twelve-cells")
    );
}
