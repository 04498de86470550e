//! Explores scenarios in the background for the web page.
//!
//! The worker runs in its own instance of the page's WebAssembly module. This library holds its
//! messages and its logic, and needs no browser.
//!
//! Each request becomes a job. [`Worker::step`] does a little work at a time, so that the caller
//! can deliver newer requests in between, which replace the jobs of the same kind.

mod exercise;
mod message;
mod report;

use std::rc::Rc;

use leaseline_analysis::explore::{Explorer, Options, Phase};
use leaseline_analysis::sweep::Sweeper;
use leaseline_design::questionnaire::most_instructive;
use leaseline_engine::Scenario;

use exercise::Grading;
use report::ReportJob;

pub use message::{DesignState, RequestId, WorkerRequest, WorkerResponse, decode, encode};

/// The number of trace records simulated per step. A step takes less than a millisecond.
const STEP_RECORDS: u64 = 5_000;

/// Serves the page's requests in small steps. It keeps only the latest request of each kind.
#[derive(Debug, Default)]
pub struct Worker {
    options: Options,

    // The jobs that stop while the worker is paused.
    exploration: Option<Exploration>,
    report: Option<ReportJob>,
    is_paused: bool,

    // The jobs that run even then.
    sweep: Option<Pending<Sweeper>>,
    /// A new design that still needs the pause or crash that best shows how it behaves.
    design_to_schedule: Option<Pending<Rc<Scenario>>>,
    /// A scenario file, as JSON.
    exercise_to_verify: Option<Pending<String>>,
    grading: Option<Grading>,
}

/// A request that is waiting for its only response.
#[derive(Debug)]
struct Pending<T> {
    id: RequestId,
    input: T,
}

/// An exploration in progress.
#[derive(Debug)]
struct Exploration {
    id: RequestId,
    explorer: Explorer,
    /// The phase in which the latest update was sent. There is none before the rating is known.
    reported_phase: Option<Phase>,
}

impl Worker {
    /// Accepts a request. A request about an invalid scenario gets no response, because the page
    /// runs the scenario itself and shows the error.
    pub fn handle(&mut self, request: WorkerRequest) {
        match request {
            WorkerRequest::SetPaused(is_paused) => self.is_paused = is_paused,
            WorkerRequest::Design(id, scenario) => {
                self.exploration = Exploration::new(id, &scenario, self.options);
            }
            WorkerRequest::Report(id, scenario) => {
                self.report = ReportJob::new(id, &scenario, self.options, self.report.take());
            }
            WorkerRequest::Sweep(id, sweep) => {
                self.sweep = Some(Pending { id, input: Sweeper::new(Rc::unwrap_or_clone(sweep)) });
            }
            WorkerRequest::Schedule(id, design) => {
                self.design_to_schedule = design.map(|input| Pending { id, input });
            }
            WorkerRequest::Verify(id, input) => {
                self.exercise_to_verify = Some(Pending { id, input });
            }
            WorkerRequest::Grade { id, exercise, submissions } => {
                self.grading = Some(Grading::new(id, &exercise, &submissions));
            }
        }
    }

    /// Returns whether [`Worker::step`] has work to do.
    pub fn is_busy(&self) -> bool {
        let has_urgent_job = self.sweep.is_some()
            || self.design_to_schedule.is_some()
            || self.exercise_to_verify.is_some()
            || self.grading.is_some();
        let has_pausable_job = self.exploration.is_some() || self.unfinished_report_id().is_some();
        has_urgent_job || (has_pausable_job && !self.is_paused)
    }

    /// Does a small amount of work and passes any responses to `send`.
    pub fn step(&mut self, mut send: impl FnMut(WorkerResponse)) {
        if let Some(Pending { id, input }) = self.exercise_to_verify.take() {
            send(WorkerResponse::Problems(id, exercise::verify(&input)));
        }
        if let Some(response) = self.grading.as_mut().and_then(Grading::step) {
            self.grading = None;
            send(response);
        }
        if let Some(Pending { id, input }) = self.design_to_schedule.take() {
            send(WorkerResponse::Schedule(id, Rc::new(most_instructive(&input))));
        }

        // A sweep goes before a search, because it is much shorter and the user may be dragging.
        if let Some(Pending { id, input: sweeper }) = &mut self.sweep {
            if !sweeper.step() {
                send(WorkerResponse::Sweep(*id, sweeper.rows()));
                self.sweep = None;
            }
        } else if !self.is_paused
            && let Some(response) = self.step_pausable_job()
        {
            send(response);
        }
    }

    /// Returns the number of the request for a report, until that report is complete.
    fn unfinished_report_id(&self) -> Option<RequestId> {
        self.report.as_ref().filter(|report| !report.is_done()).map(|report| report.id)
    }

    /// Advances the exploration or the report, whichever was requested last, or else the TTL series.
    fn step_pausable_job(&mut self) -> Option<WorkerResponse> {
        // Later requests have higher numbers, and `None` is less than any number.
        let exploration_id = self.exploration.as_ref().map(|exploration| exploration.id);
        if self.unfinished_report_id() > exploration_id {
            return self.report.as_mut()?.step();
        }

        if let Some(exploration) = &mut self.exploration {
            let response = exploration.step();
            if exploration.explorer.phase() == Phase::Done {
                self.exploration = None;
            }
            return response;
        }

        None
    }
}

impl Exploration {
    /// Starts an exploration, or returns `None` if the scenario is invalid.
    fn new(id: RequestId, scenario: &Scenario, options: Options) -> Option<Self> {
        let explorer = Explorer::new(scenario, options).ok()?.with_attack();
        Some(Self { id, explorer, reported_phase: None })
    }

    /// Advances the exploration, and responds with its state once per phase.
    fn step(&mut self) -> Option<WorkerResponse> {
        self.explorer.step(STEP_RECORDS);
        let phase = self.explorer.phase();
        if self.explorer.rating().is_none() || self.reported_phase == Some(phase) {
            return None;
        }
        self.reported_phase = Some(phase);
        Some(WorkerResponse::Design(self.id, Rc::new(DesignState::from(&self.explorer))))
    }
}

impl From<&Explorer> for DesignState {
    fn from(explorer: &Explorer) -> Self {
        Self {
            conclusion: explorer.conclusion(),
            is_searched: explorer.phase() > Phase::Search,
            is_done: explorer.phase() == Phase::Done,
        }
    }
}

#[cfg(test)]
mod tests;
