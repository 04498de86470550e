//! Drives a [`Worker`] as the page would. The first field of a message is its request ID.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::sweep::{Parameter, Sweep};
use leaseline_course::gallery::{gallery, gallery_entry};
use leaseline_design::assessment::{DesignReport, Detail, assess};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::{Document, Rating, Scenario, Verdict};

use super::*;

fn document(name: &str) -> Document {
    Document::parse(gallery_entry(name).unwrap().json).unwrap()
}

fn scenario(name: &str) -> Rc<Scenario> {
    Rc::new(document(name).scenario)
}

/// Returns a scenario whose own run does harm.
fn unfenced() -> Rc<Scenario> {
    Rc::new(document("paused-holder").variant("fencing off").unwrap().scenario)
}

/// Stands in for the page, and checks that every message survives serialization.
#[derive(Default)]
struct Page {
    worker: Worker,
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

    /// Steps the worker until it responds, and returns its first response.
    fn receive(&mut self) -> WorkerResponse {
        let mut responses = Vec::new();
        while responses.is_empty() {
            assert!(self.worker.is_busy(), "no response is coming");
            self.worker.step(|response| responses.push(response));
        }
        assert_eq!(decode(&encode(&responses)).as_ref(), Some(&responses));
        responses.remove(0)
    }

    /// Returns the first state of the exploration that meets `condition`.
    fn wait_for(&mut self, condition: fn(&DesignState) -> bool) -> Rc<DesignState> {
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
    let mut page = Page::exploring(scenario("two-holders-fenced"));
    // Let the first exploration get under way.
    page.receive();
    page.send(WorkerRequest::Design(2, unfenced()));
    let WorkerResponse::Design(2, state) = page.receive() else { panic!("an outdated response") };
    assert_eq!(state.conclusion.rating, Rating::Unprotected);
}

#[test]
fn pausing_stops_the_search_but_not_a_sweep() {
    let scenario = unfenced();
    let mut page = Page::exploring(scenario.clone());
    page.send(WorkerRequest::SetPaused(true));
    assert!(!page.worker.is_busy());

    let sweep = Sweep {
        uncured_reads: None,
        scenario: Scenario::clone(&scenario),
        parameter: Parameter::Start { client: 1 },
        span: [Instant::ZERO; 2],
        axis_end: Instant::ZERO + Duration::from_seconds(20),
        step: Duration::from_seconds(1),
        extent: None,
    };
    page.send(WorkerRequest::Sweep(2, Rc::new(sweep.clone())));
    assert_eq!(page.receive(), WorkerResponse::Sweep(2, sweep.run()));
    assert!(!page.worker.is_busy());

    page.send(WorkerRequest::SetPaused(false));
    assert!(page.worker.is_busy());
}

#[test]
fn a_report_arrives_in_two_updates_and_is_reused_for_a_new_need() {
    let scenario = unfenced();
    let mut page = Page::default();

    // The first update has the two answers (the cards), and the second adds the advice.
    page.send(WorkerRequest::Report(1, scenario.clone()));
    let WorkerResponse::Report(1, first) = page.receive() else { panic!("expected a report") };
    let WorkerResponse::Report(1, last) = page.receive() else { panic!("expected a report") };
    assert_eq!(first.cards(), last.cards());
    assert!(first.advice.is_none());
    assert_eq!(*last, assess(&scenario, Options::default(), Detail::Full).unwrap());
    assert!(!page.worker.is_busy());

    // With only a new need, a single update has both the old advice and the settings that meet it.
    let mut with_need = Scenario::clone(&scenario);
    with_need.needs.failover = Some(Duration::from_seconds(8));
    page.send(WorkerRequest::Report(2, with_need.into()));
    let WorkerResponse::Report(2, tuned) = page.receive() else { panic!("expected a report") };
    assert!(tuned.tuning.is_some());
    let titles = |report: &DesignReport| {
        let changes = report.advice.iter().flat_map(|advice| advice.changes());
        changes.map(|fix| fix.title.clone()).collect::<Vec<_>>()
    };
    assert_eq!(titles(&tuned), titles(&last));
    assert!(!page.worker.is_busy());
}

#[test]
fn a_protected_design_is_answered_first_and_later_results_only_add_to_it() {
    let mut page = Page::exploring(scenario("paused-holder"));
    let first = page.wait_for(|_| true);
    assert_eq!(first.conclusion.rating, Rating::Protected);
    assert!(!first.is_searched);

    // The updates continue until every assumption has a counterexample, each of which does harm.
    let last = page.wait_for(|state| state.is_done).conclusion.clone();
    let first = first.conclusion.clone();
    assert_eq!(first.sentence, last.sentence);
    assert_eq!(first.assumes.len(), last.assumes.len());
    assert!(!last.assumes.is_empty());
    for (early, late) in first.assumes.into_iter().zip(last.assumes) {
        assert_eq!(early.sentence, late.sentence);
        let run = late.counterexample.expect(&late.id).run().unwrap();
        assert_eq!(run.report.verdict, Verdict::Harmful, "{}", late.id);
    }
}

/// `leaseline explore` uses the default options and does the work in much larger steps. The budget
/// is reduced on both sides to keep the test fast.
#[test]
fn the_page_agrees_with_the_command_line_on_the_whole_gallery() {
    assert_eq!(Worker::default().options, Options::default());
    let budget = Options::default().budget.divided_by(40);
    let options = Options::default().with_budget(budget);
    for name in gallery().iter().map(|entry| entry.name) {
        let scenario = scenario(name);
        let conclusion = scenario.explore(options).unwrap();
        let mut page = Page { worker: Worker { options, ..Worker::default() } };
        page.send(WorkerRequest::Design(1, scenario));
        let state = page.wait_for(|state| state.is_searched);

        let state = &state.conclusion;
        assert_eq!(state.rating, conclusion.rating, "{name}");
        let ids = state.assumes.iter().map(|assumed| &assumed.id);
        assert!(ids.eq(conclusion.assumes.iter().map(|assumed| &assumed.id)), "{name}");
    }
}
