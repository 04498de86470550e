use leaseline::analysis::assessment::Detail;
use leaseline::analysis::explore::{Cell, MapTarget};
use leaseline::course::gallery::gallery_entry;
use leaseline::sim::time::Duration;
use leaseline::{Document, Scenario, Verdict};

use super::*;

fn gallery(name: &str, variant: Option<&str>) -> Rc<Scenario> {
    let document = Document::parse(gallery_entry(name).unwrap().json).unwrap();
    variant.map(|name| document.variant(name).unwrap()).unwrap_or(document).scenario.into()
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

    fn receive(&mut self) -> WorkerResponse {
        let mut responses = Vec::new();
        while responses.is_empty() {
            assert!(self.worker.is_busy(), "no response is coming");
            self.worker.step(|response| responses.push(response));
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
    assert!(matches!(page.receive(), WorkerResponse::Design(2, _)));
    assert_eq!(page.wait_for(|state| state.is_searched).answer, Some(Answer::Unsafe));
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
fn a_report_has_both_answers_before_its_fixes_and_a_need_repeats_neither() {
    let scenario = gallery("paused-holder", Some("fencing off"));
    let mut page = Page::default();
    page.send(WorkerRequest::Report(1, scenario.clone()));
    let WorkerResponse::Report(1, first) = page.receive() else { panic!("expected a report") };
    let WorkerResponse::Report(1, last) = page.receive() else { panic!("expected a report") };
    assert_eq!((first.cards(), first.advice.is_none()), (last.cards(), true));
    assert_eq!(*last, scenario.assess(Options::default(), Detail::Full).unwrap());
    assert!(!page.worker.is_busy());

    let mut with_need = Scenario::clone(&scenario);
    with_need.needs.failover = Some(Duration::from_seconds(8));
    page.send(WorkerRequest::Report(2, with_need.into()));
    let WorkerResponse::Report(2, tuned) = page.receive() else { panic!("expected a report") };
    assert!(tuned.tuning.is_some() && tuned.advice == last.advice);
    assert!(!page.worker.is_busy());
}

#[test]
fn a_protected_design_is_answered_first_and_later_results_only_add_to_it() {
    let mut page = Page::exploring(gallery("paused-holder", None));
    let first = page.wait_for(|_| true);
    assert_eq!((first.answer, first.is_searched), (Some(Answer::Protected), false));
    let last =
        page.wait_for(|state| state.assumes.iter().all(|assumed| assumed.counterexample.is_some()));
    assert_eq!((first.sentence, first.assumes.len()), (last.sentence, last.assumes.len()));
    assert!(!last.assumes.is_empty());
    for (early, late) in first.assumes.into_iter().zip(last.assumes) {
        assert_eq!(early.sentence, late.sentence);
        let run = late.counterexample.expect(&late.id).run().unwrap();
        assert_eq!(run.report.verdict, Verdict::Violated, "{}", late.id);
    }
}

/// `leaseline explore` uses the default options and does the work in much larger steps. The budget
/// is reduced on both sides to keep the test fast.
#[test]
fn the_page_agrees_with_the_command_line_on_the_whole_gallery() {
    assert_eq!(Worker::default().options, Options::default());
    let budget = Options::default().budget.divided_by(40);
    let options = Options { budget, ..Options::default() };
    for name in leaseline::course::gallery::gallery().iter().map(|entry| entry.name) {
        let scenario = gallery(name, None);
        let cli = scenario.explore(options).unwrap();
        let mut page = Page { worker: Worker { options, ..Worker::default() } };
        page.send(WorkerRequest::Design(1, scenario));
        let page = page.wait_for(|state| state.is_searched);
        assert_eq!((page.answer, page.sentence), (Some(cli.answer), cli.sentence), "{name}");
        assert_eq!(page.counterexample.as_deref(), cli.counterexample.as_ref(), "{name}");

        let ids = page.assumes.iter().map(|assumption| &assumption.id);
        assert!(ids.eq(cli.assumes.iter().map(|assumed| &assumed.id)), "{name}");
    }
}
