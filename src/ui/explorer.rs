//! Connects the page to the worker that explores the current scenario.
//!
//! This module makes three kinds of request: *design* (can another schedule harm this scenario?),
//! *report* (everything in "Check my design") and *sweep* (the strip of outcomes). On each
//! render, a [`Query`] says which of them the page needs, and the [`Connection`] sends those whose input has
//! changed. Responses arrive later and carry their request's id, so that a response to anything but
//! the latest request of its kind can be ignored.

use crate::app::command::Command;
use crate::app::lesson::OpenLesson;
use crate::app::panels::Card;
use crate::app::place::Place;
use crate::app::state::App;
use crate::ui::worker::{self, Listener, Sender};
use leaseline_analysis::sweep::{Rows, Sweep};
use leaseline_design::assessment::DesignReport;
use leaseline_draw::Shared;
use leaseline_draw::view::Strip;
use leaseline_engine::scenario::Scenario;
use leaseline_worker::{DesignState, RequestId, WorkerRequest, WorkerResponse, decode};
use std::cell::RefCell;
use std::rc::Rc;
use yew::prelude::*;

/// The worker's results so far.
pub(crate) struct ExplorerResults {
    /// The state of the current scenario's exploration, once the first update has arrived.
    pub design: Option<Rc<DesignState>>,
    /// The strip below the time axis, if the page has one.
    pub strip: Option<Rc<Strip>>,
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

/// A report, adapted to the user's current availability needs, such as a maximum failover time.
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
        // The tuning, a search for settings that meet the needs, is the last part to arrive.
        let awaits_tuning = !report.needs.is_empty() && report.tuning.is_none();
        (!is_outdated && !awaits_tuning).then_some(report)
    }
}

/// A request that has been sent to the worker.
struct Sent<T> {
    id: RequestId,
    input: T,
}

/// Returns the input of the request that a response answers, unless that request is superseded.
fn current_input<T>(latest: Option<&Sent<T>>, response_id: RequestId) -> Option<&T> {
    latest.filter(|sent| sent.id == response_id).map(|sent| &sent.input)
}

/// Notes a new request if `input` differs from that of the latest one, and returns its id.
fn note_if_changed<T: Clone + PartialEq>(
    latest: &mut Option<Sent<T>>,
    input: &T,
    last_id: &mut RequestId,
) -> Option<RequestId> {
    if latest.as_ref().is_some_and(|sent| sent.input == *input) {
        return None;
    }
    *last_id += 1;
    *latest = Some(Sent { id: *last_id, input: input.clone() });
    Some(*last_id)
}

/// The connection to the worker, with the latest request of each kind.
#[derive(Default)]
struct Connection {
    /// `None` until the worker is started.
    sender: Option<Sender>,
    /// Keeps the subscription to the worker's messages alive.
    listener: Option<Rc<Listener>>,
    /// The id of the latest request of any kind. Ids only increase.
    last_id: RequestId,
    design: Option<Sent<Rc<Scenario>>>,
    sweep: Option<Sent<Rc<Sweep>>>,
    report: Option<Sent<Rc<Scenario>>>,
    /// Whether the worker has been told to pause its search.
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
    /// Whether to build the report of "Check my design".
    wants_report: bool,
    /// The sweep behind the strip, if there is a strip and a handle for it to follow.
    sweep: Option<Rc<Sweep>>,
}

impl Query {
    /// Returns `None` if nothing on display depends on the worker.
    fn of(app: &App, sweep: Option<Rc<Sweep>>) -> Option<Self> {
        let panels = &app.panels.layout;
        let is_full_page = !app.settings.is_embedded() && !panels.presenting;
        let wants_report = is_full_page && app.place() == Place::Check;

        let is_playground = is_full_page && app.place() == Place::Playground;
        // An exported CI check requires protection only if the answer is Protected.
        let exports_check = panels.card == Some(Card::CiCheck);
        let is_attacking = app.lesson().is_some_and(OpenLesson::is_searching);
        let wants_answer = is_playground || (wants_report && exports_check) || is_attacking;
        if !wants_answer && !wants_report && sweep.is_none() {
            return None;
        }

        Some(Self {
            scenario: app.document.version().scenario.clone(),
            wants_answer,
            wants_report,
            sweep,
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
        let reported_design = Scenario { needs, ..Scenario::clone(&self.scenario) };
        let is_outdated = *current != reported_design;

        let report = if self.report.needs == needs {
            self.report.clone()
        } else {
            let mut report = DesignReport::clone(&self.report);
            report.needs = needs;
            report.tuning = None;
            Shared::new(report)
        };
        ShownReport { report, is_outdated }
    }
}

/// Returns the latest reports. They are forgotten when the user leaves, unless they are current.
#[hook]
fn use_reports(update: Option<ReportUpdate>, scenario: &Rc<Scenario>, is_open: bool) -> Reports {
    // Whether a report was on display before this change of the inputs.
    let was_shown = use_mut_ref(|| false);
    let last_complete = use_mut_ref(|| None::<ReportUpdate>);
    let reports = use_memo((update, scenario.clone(), is_open), |(update, scenario, is_open)| {
        if !is_open {
            was_shown.replace(false);
            last_complete.replace(None);
            return Reports::default();
        }

        // An outdated report only holds the place of the next one while the user edits the design.
        let latest = update
            .as_ref()
            .map(|update| update.shown_for(scenario))
            .filter(|latest| !latest.is_outdated || *was_shown.borrow());
        was_shown.replace(latest.is_some());

        let has_fixes = latest.as_ref().is_some_and(|latest| latest.report.advice.is_some());
        if has_fixes {
            last_complete.replace(update.clone());
        }
        let complete = last_complete.borrow().as_ref().map(|update| update.shown_for(scenario));
        Reports { latest, complete }
    });
    Reports::clone(&reports)
}

/// A scenario and the state of its exploration.
#[derive(Debug, PartialEq)]
struct DesignUpdate {
    scenario: Rc<Scenario>,
    state: Rc<DesignState>,
}

/// A sweep and its result.
#[derive(PartialEq)]
struct SweepUpdate {
    sweep: Rc<Sweep>,
    rows: Rc<Rows>,
}

/// Returns the strip for the current sweep. Until its result arrives, an earlier result for the
/// same handle keeps its place, so that the strip does not flicker after each edit.
fn strip(app: &App, sweep: &Rc<Sweep>, latest: Option<&SweepUpdate>) -> Strip {
    let latest = latest.filter(|latest| latest.sweep.parameter == sweep.parameter);
    let rows = latest.map(|latest| latest.rows.clone()).unwrap_or_default();
    let strip = Strip::new(sweep, rows, app.scenario(), app.shown().run());
    let is_current = latest.is_some_and(|latest| latest.sweep == *sweep) && !app.has_left_strip();
    if is_current { strip } else { strip.pending() }
}

/// Explores the current scenario while its answer is on display or an attack needs the search.
#[hook]
pub(crate) fn use_explorer(app: &App, dispatch: &Callback<Command>) -> ExplorerResults {
    let connection = use_mut_ref(Connection::default);
    let design = use_state(|| None::<DesignUpdate>);
    let swept = use_state(|| None::<SweepUpdate>);
    let report = use_state(|| None::<ReportUpdate>);
    let failed_scenario = use_state(|| None::<Rc<Scenario>>);

    let scenario = app.document.version().scenario.clone();
    let source = app.sweep_source();
    let has_strip = source.is_some();
    let sweep = use_memo(source, |source| source.as_ref()?.sweep().map(Rc::new));
    let query = Query::of(app, Option::clone(&sweep));
    let wants_report = query.as_ref().is_some_and(|query| query.wants_report);
    let is_paused = app.document.is_previewing() || app.viewport.playback.playing;
    // Send requests now instead of in an effect, so that the worker searches during this render.
    connection.borrow_mut().sync(query.as_ref(), is_paused);

    let setters = Setters {
        design: design.setter(),
        swept: swept.setter(),
        report: report.setter(),
        failed_scenario: failed_scenario.setter(),
    };
    let inputs = (query, is_paused, failed_scenario.clone());
    use_effect_with(inputs, move |(query, is_paused, failed_scenario)| {
        let Some(query) = query else { return };

        // Show the update that was held back during a drag or playback.
        if !is_paused && let Some(deferred) = connection.borrow_mut().deferred.take() {
            setters.design.set(Some(deferred));
        }

        // Start the worker when it is first needed. After a failure, it restarts only for another
        // scenario or on a retry.
        let is_connected = connection.borrow().sender.is_some();
        let has_failed = failed_scenario.as_ref() == Some(&query.scenario);
        if !is_connected && !has_failed {
            connect(&connection, setters, query);
            // The `sync` during the render had no worker to send to.
            connection.borrow_mut().sync(Some(query), *is_paused);
        }
    });

    let is_bystander = swept.as_ref().is_some_and(|update| {
        app.follows_bystander(&update.rows) && Some(&update.sweep) == Option::as_ref(&sweep)
    });
    let dispatch = dispatch.clone();
    use_effect_with(is_bystander, move |&is_bystander| {
        if is_bystander {
            dispatch.emit(Command::FollowCause);
        }
    });

    let current_design = design.as_ref().filter(|update| update.scenario == scenario);
    let reports = use_reports((*report).clone(), &scenario, wants_report);
    let has_failed = failed_scenario.as_ref() == Some(&scenario);
    let retry = Callback::from(move |()| failed_scenario.set(None));
    let strip = Option::as_ref(&sweep).map(|sweep| strip(app, sweep, swept.as_ref()));
    ExplorerResults {
        design: current_design.map(|update| update.state.clone()),
        strip: has_strip.then(|| Rc::new(strip.unwrap_or_else(|| Strip::empty(&scenario)))),
        reports,
        retry: has_failed.then_some(retry),
    }
}

/// The setters of the state that the worker's messages change.
struct Setters {
    design: UseStateSetter<Option<DesignUpdate>>,
    swept: UseStateSetter<Option<SweepUpdate>>,
    report: UseStateSetter<Option<ReportUpdate>>,
    /// The scenario that was being explored when the worker failed.
    failed_scenario: UseStateSetter<Option<Rc<Scenario>>>,
}

/// Subscribes to the worker. If it cannot be started, marks the scenario of `query` as failed.
fn connect(connection: &Rc<RefCell<Connection>>, setters: Setters, query: &Query) {
    let failed_scenario = setters.failed_scenario.clone();
    let shared = connection.clone();
    let listener: Rc<Listener> = Rc::new(move |message| {
        let mut connection = shared.borrow_mut();
        match message {
            Some(message) => connection.handle_message(message, &setters),
            None => setters.failed_scenario.set(connection.reset()),
        }
    });
    connection.borrow_mut().listener = Some(listener.clone());

    let sender = worker::connect(&listener);
    if sender.is_none() {
        failed_scenario.set(Some(query.scenario.clone()));
    }
    connection.borrow_mut().sender = sender;
}

impl Connection {
    /// Forgets a worker that has failed, and returns the scenario that it was asked about last.
    fn reset(&mut self) -> Option<Rc<Scenario>> {
        let Self { design, report, .. } = std::mem::take(self);
        let latest = design.into_iter().chain(report).max_by_key(|sent| sent.id)?;
        Some(latest.input)
    }

    /// Stores the result in a message, unless it answers a superseded request.
    fn handle_message(&mut self, message: &str, setters: &Setters) {
        match decode(message) {
            Some(WorkerResponse::Design(id, state)) => {
                if let Some(update) = self.receive_design(id, state) {
                    setters.design.set(Some(update));
                }
            }
            Some(WorkerResponse::Sweep(id, rows)) => {
                if let Some(sweep) = current_input(self.sweep.as_ref(), id) {
                    let rows = Rc::new(rows);
                    setters.swept.set(Some(SweepUpdate { sweep: sweep.clone(), rows }));
                }
            }
            Some(WorkerResponse::Report(id, report)) => {
                if let Some(scenario) = current_input(self.report.as_ref(), id) {
                    let report = Shared::new(Rc::unwrap_or_clone(report));
                    setters.report.set(Some(ReportUpdate { scenario: scenario.clone(), report }));
                }
            }
            // The other responses are for `use_reply`, which shares the worker.
            _ => {}
        }
    }

    /// Returns the update to show now. A response to a superseded request is ignored, and a
    /// response that arrives while the search is paused is deferred.
    fn receive_design(&mut self, id: RequestId, state: Rc<DesignState>) -> Option<DesignUpdate> {
        let scenario = current_input(self.design.as_ref(), id)?.clone();
        let update = DesignUpdate { scenario, state };
        if self.is_paused {
            self.deferred = Some(update);
            return None;
        }
        self.deferred = None;
        Some(update)
    }

    /// Sends the requests that have changed. The search also pauses while there is no query.
    fn sync(&mut self, query: Option<&Query>, is_paused: bool) {
        let Some(sender) = &self.sender else { return };
        let should_pause = is_paused || query.is_none();
        if self.is_paused != should_pause {
            self.is_paused = should_pause;
            sender.send(&WorkerRequest::SetPaused(should_pause));
        }

        let Some(Query { scenario, wants_answer, wants_report, sweep }) = query else { return };
        if *wants_answer
            && let Some(id) = note_if_changed(&mut self.design, scenario, &mut self.last_id)
        {
            sender.send(&WorkerRequest::Design(id, scenario.clone()));
        }
        if *wants_report
            && let Some(id) = note_if_changed(&mut self.report, scenario, &mut self.last_id)
        {
            sender.send(&WorkerRequest::Report(id, scenario.clone()));
        }
        if let Some(sweep) = sweep
            && let Some(id) = note_if_changed(&mut self.sweep, sweep, &mut self.last_id)
        {
            sender.send(&WorkerRequest::Sweep(id, sweep.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline_analysis::Analyze as _;

    #[test]
    fn only_a_current_response_replaces_the_deferred_update() {
        let superseded_id = 1;
        let current_id = 2;
        let design = Some(Sent { id: current_id, input: Rc::default() });
        let mut connection = Connection { design, is_paused: true, ..Connection::default() };

        let conclusion = crate::app::state::page("paused-holder")
            .scenario()
            .explore(leaseline_analysis::explore::Options::default().with_moves(1))
            .unwrap();
        let state = Rc::new(DesignState { conclusion, is_searched: true, is_done: true });
        assert_eq!(connection.receive_design(current_id, state.clone()), None);
        assert_eq!(connection.receive_design(superseded_id, state.clone()), None);
        assert!(connection.deferred.is_some());

        connection.is_paused = false;
        assert!(connection.receive_design(current_id, state.clone()).is_some());
        assert_eq!(connection.deferred, None);
    }
}
