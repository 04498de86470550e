//! Connects the page to the worker that explores the current scenario.

use crate::app::{App, MapPosition, MeasuredDesign, OpenLesson, Place, SafetyMap};
use crate::ui::report::AvailabilityResults;
use crate::ui::worker::{self, Listener};
use js_sys::Function;
use leaseline::availability::Figure;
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
    /// The latest exploration that has finished, which may be of an earlier scenario.
    pub finished: Option<Rc<DesignState>>,
    /// The latest safety map. It may lag behind during a drag.
    pub map: Option<Shared<SafetyMap>>,
    /// The measurement of the current design.
    pub availability: AvailabilityResults,
    /// Restarts the worker. Present only after a failure.
    pub retry: Option<Callback<()>>,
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
    measured: Option<(RequestId, MeasuredDesign)>,
    is_paused: bool,
    /// An update that is held back during a drag or playback, so that the layout does not shift
    /// under the pointer.
    deferred: Option<DesignUpdate>,
}

/// A scenario to explore, a map to compute and a design to measure.
type Query = (Rc<Scenario>, Option<MapRequest>, Option<MeasuredDesign>);

/// A design and its availability figures.
type Measurement = (MeasuredDesign, Shared<Vec<Rc<Figure>>>);

/// A scenario and the state of its exploration.
type DesignUpdate = (Rc<Scenario>, Rc<DesignState>);

/// Explores the current scenario while its answer is on display or an attack needs the search.
#[hook]
pub(super) fn use_explorer(app: &App) -> ExplorerResults {
    let connection = use_mut_ref(Connection::default);
    let design = use_state(|| None::<DesignUpdate>);
    let finished = use_mut_ref(|| None::<Rc<DesignState>>);
    let map = use_state(|| None::<Shared<SafetyMap>>);
    let measurement = use_state(|| None::<Measurement>);
    let failed_scenario = use_state(|| None::<Rc<Scenario>>);
    let scenario = app.document.version().scenario.clone();
    let is_full_page = !app.settings.is_embedded() && !app.panels.layout.presenting;
    let is_report = is_full_page && app.place() == Place::Check;
    let is_visible = is_report || is_full_page && app.place() == Place::Playground;
    let version = is_report.then(|| app.document.version().clone());
    let measured =
        Option::clone(&*use_memo(version, |version| version.as_ref()?.measured_design()));
    let query = if is_visible {
        let position = (is_report && app.panels.layout.safety_map).then(|| MapPosition::new(app));
        let map = position.flatten().map(|position| position.request);
        Some((scenario.clone(), map, measured.clone()))
    } else {
        app.lesson().is_some_and(OpenLesson::is_searching).then(|| (scenario.clone(), None, None))
    };
    let is_paused = app.document.is_previewing() || app.viewport.playback.playing;
    // Send requests now instead of in an effect, so that the worker searches during this render.
    connection.borrow_mut().sync(query.as_ref(), is_paused);
    let setters = Setters {
        design: design.setter(),
        map: map.setter(),
        measurement: measurement.setter(),
        failed_scenario: failed_scenario.setter(),
    };
    use_effect_with(
        (query, is_paused, failed_scenario.clone()),
        move |(query, is_paused, failed_scenario)| {
            let Some((scenario, ..)) = query else { return };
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
    if let Some((_, state)) = update.filter(|(_, state)| state.remedies.is_some()) {
        finished.replace(Some(state.clone()));
    } else if !is_report {
        finished.take();
    }
    let finished = finished.borrow().clone();
    let setter = failed_scenario.setter();
    let retry = Callback::from(move |()| setter.set(None));
    let has_failed = failed_scenario.as_ref() == Some(&scenario);
    let measurement = measurement.as_ref().filter(|(design, _)| Some(design) == measured.as_ref());
    let figures = measurement.map(|(_, figures)| figures.clone());
    ExplorerResults {
        design: update.map(|(_, state)| state.clone()),
        finished,
        map: (*map).clone(),
        availability: AvailabilityResults { measured, figures, has_failed },
        retry: has_failed.then_some(retry),
    }
}

struct Setters {
    design: UseStateSetter<Option<DesignUpdate>>,
    map: UseStateSetter<Option<Shared<SafetyMap>>>,
    measurement: UseStateSetter<Option<Measurement>>,
    /// The scenario that was being explored when the worker failed.
    failed_scenario: UseStateSetter<Option<Rc<Scenario>>>,
}

/// Subscribes to the worker and returns the function that sends it messages.
fn connect(connection: &Rc<RefCell<Connection>>, setters: Setters) -> Option<Function> {
    let shared = connection.clone();
    let listener: Rc<Listener> = Rc::new(move |text| {
        let mut connection = shared.borrow_mut();
        let Some(text) = text else {
            let current = std::mem::take(&mut *connection).design;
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
            Some(WorkerResponse::Availability(id, figures)) => {
                let current =
                    connection.measured.as_ref().filter(|(latest_id, _)| *latest_id == id);
                if let Some((_, measured)) = current {
                    let figures = Shared::new(figures.into_iter().map(Rc::new).collect());
                    setters.measurement.set(Some((measured.clone(), figures)));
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
        let Some((scenario, map, measured)) = query else { return };
        if self.design.as_ref().is_none_or(|(_, previous)| previous != scenario) {
            self.last_id += 1;
            self.design = Some((self.last_id, scenario.clone()));
            send(WorkerRequest::Design(self.last_id, scenario.clone()));
        }
        if let Some(measured) = measured
            && self.measured.as_ref().is_none_or(|(_, previous)| previous != measured)
        {
            self.last_id += 1;
            self.measured = Some((self.last_id, measured.clone()));
            send(WorkerRequest::Availability(self.last_id, measured.scenario.clone()));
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
