use leaseline::explore::{Cell, MapTarget, READ_FIRST_ID};
use leaseline::scenario::gallery_entry;
use leaseline::time::Duration;
use leaseline::{Document, Scenario};

use super::*;

fn gallery(name: &str, variant: Option<&str>) -> Rc<Scenario> {
    let document = Document::parse(gallery_entry(name).unwrap().json).unwrap();
    variant.map(|name| document.variant(name).unwrap()).unwrap_or(document).scenario.into()
}

/// Stands in for the page, and checks that every message survives serialization.
#[derive(Default)]
struct Page {
    worker: Worker,
    now_ms: f64,
}

impl Page {
    fn exploring(scenario: Rc<Scenario>) -> Self {
        let mut page = Self::default();
        page.send(WorkerRequest::Design(1, scenario));
        page
    }

    fn send(&mut self, request: WorkerRequest) {
        assert_eq!(decode(&encode(&request)).as_ref(), Some(&request));
        self.worker.handle(request);
    }

    fn receive(&mut self) -> WorkerResponse {
        let mut responses = Vec::new();
        while responses.is_empty() {
            assert!(self.worker.is_busy(), "no response is coming");
            self.now_ms += 10.0;
            self.worker.step(self.now_ms, |response| responses.push(response));
        }
        assert_eq!(decode(&encode(&responses)).as_ref(), Some(&responses));
        responses.remove(0)
    }

    fn wait_for(&mut self, condition: fn(&DesignState) -> bool) -> DesignState {
        loop {
            match self.receive() {
                WorkerResponse::Design(_, state) if condition(&state) => return state,
                _ => {}
            }
        }
    }
}

#[test]
fn a_new_request_supersedes_the_old_one() {
    let mut page = Page::exploring(gallery("two-holders-fenced", None));
    page.receive();
    page.send(WorkerRequest::Design(2, gallery("paused-holder", Some("fencing off"))));
    let WorkerResponse::Design(id, state) = page.receive() else { panic!("expected a design") };
    assert_eq!((id, state.answer), (2, Some(Answer::Unsafe)));
    let state = page.wait_for(|state| state.remedies_complete);
    assert_eq!(state.remedies[0].answer, Answer::Protected);
    assert!(!page.worker.is_busy());
}

#[test]
fn pausing_stops_the_search_but_not_the_map() {
    let scenario = gallery("paused-holder", Some("fencing off"));
    let mut page = Page::exploring(scenario.clone());
    page.send(WorkerRequest::SetPaused(true));
    assert!(!page.worker.is_busy());
    let target = MapTarget::Pause { pause: (0, 0), over_ttl: false };
    let max = (Duration::from_seconds(12), Duration::from_seconds(16));
    page.send(WorkerRequest::Map(
        2,
        MapRequest { scenario, target, send_times: vec![], max, size: (4, 2) },
    ));
    let WorkerResponse::Map(2, cells) = page.receive() else { panic!("expected a map") };
    assert!(cells.len() == 8 && cells.contains(&Cell::Harmful));
    page.send(WorkerRequest::SetPaused(false));
    assert!(page.worker.is_busy());
}

#[test]
fn a_protected_design_lists_its_safeguards() {
    for (name, variant, id, prefix) in [
        ("external-api", Some("idempotent"), "idempotency-key", "Without it, "),
        ("fence-not-yet-raised", Some("compare and set"), "version", "Without it, "),
        ("tokens-33-34", None, READ_FIRST_ID, "If they read first, "),
    ] {
        let state =
            Page::exploring(gallery(name, variant)).wait_for(|state| state.remedies_complete);
        assert_eq!(state.answer, Some(Answer::Protected), "{name}");
        let safeguard = state.remedies.iter().find(|remedy| remedy.id == id).expect(name);
        assert!(safeguard.sentence.starts_with(prefix), "{}", safeguard.sentence);
        assert_eq!(
            state.sentence.ends_with("read before they write."),
            id == READ_FIRST_ID,
            "{name}"
        );
    }
}

#[test]
fn raft_groups_are_explored_too() {
    let state =
        Page::exploring(gallery("read-index-waits", None)).wait_for(|state| state.answer.is_some());
    assert_eq!(state.answer, Some(Answer::Protected), "{}", state.sentence);
    assert!(state.coverage.iter().any(|line| line.contains("two replicas")));
}

#[test]
fn a_harmful_pair_replaces_the_safeguards_with_remedies() {
    let text = r#"{ "leaseline": 1, "service": { "ttl": "1s" },
        "resources": [ { "name": "storage", "check": "version" } ],
        "clients": [
          { "name": "A", "steps": [ { "acquire": {} }, { "read": {} }, { "check": "service" }, { "write": "a" } ] },
          { "name": "B", "starts": "1s", "steps": [ { "acquire": {} }, { "read": {} }, { "write": "b" } ] } ] }"#;
    let mut page = Page::exploring(Document::parse(text).unwrap().scenario.into());
    let state = page.wait_for(|state| state.remedies_complete);
    assert_eq!((state.answer, state.remedies.len()), (Some(Answer::Protected), 1));
    assert_eq!(page.wait_for(|state| state.answer == Some(Answer::Lucky)).remedies, []);
    let best = page.wait_for(|state| !state.remedies.is_empty()).remedies.remove(0);
    assert_eq!((best.id.as_str(), best.answer), ("token", Answer::Protected));
}

/// The search reaches this scenario's closest counterexample late, so a budget that is too small
/// would miss it.
#[test]
fn the_budget_covers_every_single_move() {
    let mut page = Page::exploring(gallery("stop-before-expiry", None));
    assert!(page.wait_for(|state| state.answer.is_some()).progress.is_some());
    let state = page.wait_for(|state| state.progress.is_none());
    assert!(state.sentence.starts_with("If A's 11th write is delayed"), "{}", state.sentence);
    assert_eq!(page.worker.job.unwrap().explorer.conclusion().coverage.moves, 1);
}
