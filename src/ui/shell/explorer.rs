//! Connects the page to the worker that explores the current scenario.

use crate::app::{App, Card, MapPosition, OpenLesson, Place, SafetyMap};
use crate::ui::worker::{self, Listener};
use js_sys::Function;
use leaseline::analysis::assessment::DesignReport;
use leaseline::scenario::Scenario;
use leaseline_draw::Shared;
use leaseline_worker::{
    DesignState, MapRequest, RequestId, WorkerRequest, WorkerResponse, decode, encode,
};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::prelude::*;
use yew::prelude::*;

/// The worker's results so far.
pub(crate) struct ExplorerResults {
    /// The state of the current scenario's exploration, once the first update has arrived.
    pub design: Option<Rc<DesignState>>,

    /// The latest safety map. It may lag behind during a drag.
    pub map: Option<Shared<SafetyMap>>,
    /// The reports that have arrived while "Check my design" was open.
    pub reports: Reports,
    /// Restarts the worker. Present only after a failure.
    pub retry: Option<Callback<()>>,
}

/// The latest reports. While the worker is busy, they may describe an earlier design.
#[derive(Clone, Default)]
pub(crate) struct Reports {
    /// The latest report, which has at least both answers.
    pub latest: Option<ShownReport>,
    /// The latest report that has its fixes.
    pub complete: Option<ShownReport>,
}

/// A report with the user's current needs.
#[derive(Clone, PartialEq)]
pub(crate) struct ShownReport {
    pub report: Shared<DesignReport>,
    /// Whether the design has changed since the report was requested.
    pub is_outdated: bool,
}

impl Reports {
    /// Returns the report on the current design, once nothing is missing from it.
    pub(crate) fn finished(&self) -> Option<&Shared<DesignReport>> {
        let ShownReport { report, is_outdated } = self.complete.as_ref()?;
        (!is_outdated && (report.needs.is_empty() || report.tuning.is_some())).then_some(report)
    }
}

/// The connection to the worker, with the latest request of each kind.
#[derive(Default)]
struct Connection {
    /// Sends a message. `None` until the worker is started.
    post: Option<Function>,
    /// Keeps the subscription to the worker's messages alive.
    listener: Option<Rc<Listener>>,
    last_id: RequestId,
    design: Option<(RequestId, Rc<Scenario>)>,
    map: Option<(RequestId, MapRequest)>,
    report: Option<(RequestId, Rc<Scenario>)>,
    is_paused: bool,
    /// An update that is held back during a drag or playback, so that the layout does not shift
    /// under the pointer.
    deferred: Option<DesignUpdate>,
}

/// The results that the page currently needs.
#[derive(Clone, PartialEq)]
struct Query {
    scenario: Rc<Scenario>,
    /// Whether to explore the scenario's own run.
    wants_answer: bool,
    wants_report: bool,
    map: Option<MapRequest>,
}

impl Query {
    /// Returns `None` if nothing on display depends on the worker.
    fn of(app: &App) -> Option<Self> {
        let panels = &app.panels.layout;
        let is_full_page = !app.settings.is_embedded() && !panels.presenting;
        let wants_report = is_full_page && app.place() == Place::Check;
        let exports_check = matches!(panels.card, Some(Card::Export | Card::CiCheck));
        let wants_answer = is_full_page && app.place() == Place::Playground
            || wants_report && exports_check
            || app.lesson().is_some_and(OpenLesson::is_searching);
        let position = (wants_report && panels.safety_map).then(|| MapPosition::new(app));
        (wants_answer || wants_report).then(|| Self {
            scenario: app.document.version().scenario.clone(),
            wants_answer,
            wants_report,
            map: position.flatten().map(|position| position.request),
        })
    }
}

/// A report and the scenario that it was requested for.
#[derive(Clone, PartialEq)]
struct ReportUpdate {
    scenario: Rc<Scenario>,
    report: Shared<DesignReport>,
}

impl ReportUpdate {
    /// Adapts the report to the current scenario. Only its tuning depends on the needs.
    fn shown_for(&self, current: &Scenario) -> ShownReport {
        let needs = current.needs;
        let is_outdated = *current != Scenario { needs, ..Scenario::clone(&self.scenario) };
        let report = match self.report.needs == needs {
            true => self.report.clone(),
            false => Shared::new(DesignReport {
                needs,
                tuning: None,
                ..DesignReport::clone(&self.report)
            }),
        };
        ShownReport { report, is_outdated }
    }
}

/// Returns the latest reports. They are forgotten when the user leaves, unless they are current.
#[hook]
fn use_reports(update: Option<ReportUpdate>, scenario: &Rc<Scenario>, is_open: bool) -> Reports {
    let kept = use_mut_ref(Reports::default);
    let complete = use_mut_ref(|| None::<ReportUpdate>);
    let reports = use_memo((update, scenario.clone(), is_open), |(update, scenario, is_open)| {
        if !is_open {
            kept.take();
            complete.take();
            return Reports::default();
        }
        let latest = update.as_ref().map(|update| update.shown_for(scenario));
        // An outdated report only holds the place of the next one while the user edits the design.
        let was_shown = kept.borrow().latest.is_some();
        let latest = latest.filter(|latest| !latest.is_outdated || was_shown);
        if latest.as_ref().is_some_and(|latest| latest.report.advice.is_some()) {
            complete.replace(update.clone());
        }
        let complete = complete.borrow().as_ref().map(|update| update.shown_for(scenario));
        kept.replace(Reports { latest, complete });
        kept.borrow().clone()
    });
    Reports::clone(&reports)
}

/// A scenario and the state of its exploration.
type DesignUpdate = (Rc<Scenario>, Rc<DesignState>);

/// Explores the current scenario while its answer is on display or an attack needs the search.
#[hook]
pub(super) fn use_explorer(app: &App) -> ExplorerResults {
    let connection = use_mut_ref(Connection::default);
    let design = use_state(|| None::<DesignUpdate>);

    let map = use_state(|| None::<Shared<SafetyMap>>);
    let report = use_state(|| None::<ReportUpdate>);
    let failed_scenario = use_state(|| None::<Rc<Scenario>>);
    let scenario = app.document.version().scenario.clone();
    let query = Query::of(app);
    let is_report = query.as_ref().is_some_and(|query| query.wants_report);
    let is_paused = app.document.is_previewing() || app.viewport.playback.playing;
    // Send requests now instead of in an effect, so that the worker searches during this render.
    connection.borrow_mut().sync(query.as_ref(), is_paused);
    let setters = Setters {
        design: design.setter(),
        map: map.setter(),
        report: report.setter(),
        failed_scenario: failed_scenario.setter(),
    };
    use_effect_with(
        (query, is_paused, failed_scenario.clone()),
        move |(query, is_paused, failed_scenario)| {
            let Some(Query { scenario, .. }) = query else { return };
            if let Some(deferred) = connection.borrow_mut().deferred.take_if(|_| !*is_paused) {
                setters.design.set(Some(deferred));
            }
            if connection.borrow().post.is_none() && failed_scenario.as_ref() != Some(scenario) {
                let failed_scenario = setters.failed_scenario.clone();
                let post = connect(&connection, setters);
                if post.is_none() {
                    // The loader script is missing.
                    failed_scenario.set(Some(scenario.clone()));
                }
                let mut connection = connection.borrow_mut();
                connection.post = post;
                connection.sync(query.as_ref(), *is_paused);
            }
        },
    );
    let update = design.as_ref().filter(|(current, _)| *current == scenario);
    let reports = use_reports((*report).clone(), &scenario, is_report);
    let setter = failed_scenario.setter();
    let retry = Callback::from(move |()| setter.set(None));
    let has_failed = failed_scenario.as_ref() == Some(&scenario);
    ExplorerResults {
        design: update.map(|(_, state)| state.clone()),
        map: (*map).clone(),
        reports,
        retry: has_failed.then_some(retry),
    }
}

struct Setters {
    design: UseStateSetter<Option<DesignUpdate>>,
    map: UseStateSetter<Option<Shared<SafetyMap>>>,
    report: UseStateSetter<Option<ReportUpdate>>,
    /// The scenario that was being explored when the worker failed.
    failed_scenario: UseStateSetter<Option<Rc<Scenario>>>,
}

/// Subscribes to the worker and returns the function that sends it messages.
fn connect(connection: &Rc<RefCell<Connection>>, setters: Setters) -> Option<Function> {
    let shared = connection.clone();
    let listener: Rc<Listener> = Rc::new(move |text| {
        let mut connection = shared.borrow_mut();
        let Some(text) = text else {
            let Connection { design, report, .. } = std::mem::take(&mut *connection);
            let current = design.into_iter().chain(report).max_by_key(|(id, _)| *id);
            setters.failed_scenario.set(current.map(|(_, scenario)| scenario));
            return;
        };
        match decode(text) {
            Some(WorkerResponse::Design(id, state)) => {
                if let Some(update) = connection.receive(id, state) {
                    setters.design.set(Some(update));
                }
            }
            Some(WorkerResponse::Map(id, cells)) => {
                let current = connection.map.as_ref().filter(|(latest_id, _)| *latest_id == id);
                if let Some((_, request)) = current {
                    setters
                        .map
                        .set(Some(Shared::new(SafetyMap { request: request.clone(), cells })));
                }
            }
            Some(WorkerResponse::Report(id, report)) => {
                let current = connection.report.as_ref().filter(|(latest_id, _)| *latest_id == id);
                if let Some((_, scenario)) = current {
                    let report = Shared::new(Rc::unwrap_or_clone(report));
                    setters.report.set(Some(ReportUpdate { scenario: scenario.clone(), report }));
                }
            }
            _ => {}
        }
    });
    connection.borrow_mut().listener = Some(listener.clone());
    worker::connect(&listener)
}

impl Connection {
    /// Returns the update to show now. A response to a superseded request is ignored, and a
    /// response that arrives while the search is paused is deferred.
    fn receive(&mut self, id: RequestId, state: DesignState) -> Option<DesignUpdate> {
        let (_, scenario) = self.design.as_ref().filter(|(latest_id, _)| *latest_id == id)?;
        self.deferred = Some((scenario.clone(), Rc::new(state)));
        self.deferred.take_if(|_| !self.is_paused)
    }

    /// Sends the requests that have changed. The search also pauses while there is no query.
    fn sync(&mut self, query: Option<&Query>, is_paused: bool) {
        let Some(post) = &self.post else { return };
        let send = |request: WorkerRequest| {
            let _ = post.call1(&JsValue::NULL, &encode(&request).into());
        };
        let is_paused = is_paused || query.is_none();
        if std::mem::replace(&mut self.is_paused, is_paused) != is_paused {
            send(WorkerRequest::SetPaused(is_paused));
        }
        let Some(Query { scenario, wants_answer, wants_report, map }) = query else { return };
        if *wants_answer && self.design.as_ref().is_none_or(|(_, previous)| previous != scenario) {
            self.last_id += 1;
            self.design = Some((self.last_id, scenario.clone()));
            send(WorkerRequest::Design(self.last_id, scenario.clone()));
        }
        if *wants_report && self.report.as_ref().is_none_or(|(_, previous)| previous != scenario) {
            self.last_id += 1;
            self.report = Some((self.last_id, scenario.clone()));
            send(WorkerRequest::Report(self.last_id, scenario.clone()));
        }
        let Some(map) = map else { return };
        if self.map.as_ref().is_none_or(|(_, previous)| previous != map) {
            self.last_id += 1;
            self.map = Some((self.last_id, map.clone()));
            send(WorkerRequest::Map(self.last_id, map.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_current_response_replaces_the_deferred_update() {
        let design = Some((2, Rc::default()));
        let mut connection = Connection { design, is_paused: true, ..Connection::default() };
        assert_eq!(connection.receive(2, DesignState::default()), None);
        assert_eq!(connection.receive(1, DesignState::default()), None);
        assert!(connection.deferred.is_some());
        connection.is_paused = false;
        assert!(connection.receive(2, DesignState::default()).is_some());
        assert_eq!(connection.deferred, None);
    }
}
