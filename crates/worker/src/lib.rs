//! Explores scenarios in the background for the web page.
//!
//! The worker is a separate WebAssembly module, optimized for speed and loaded on demand. This
//! library holds its messages and the logic that needs no browser.

mod availability;
mod exercise;
mod message;
mod report;

use std::rc::Rc;

use leaseline::analysis::explore::{Explorer, Phase, safety_map};
use leaseline::analysis::questionnaire::most_instructive;
use leaseline::{Answer, Conclusion, Options, Scenario};

use availability::TtlSweep;
use report::ReportJob;

pub use message::{
    DesignState, MapRequest, RequestId, WorkerRequest, WorkerResponse, decode, encode,
};

/// The number of records simulated per step. A step takes less than a millisecond.
const STEP_RECORDS: u64 = 5_000;

/// Serves the page's requests in small steps.
#[derive(Debug, Default)]
pub struct Worker {
    options: Options,
    map: Option<(RequestId, MapRequest)>,
    job: Option<Job>,
    report: Option<ReportJob>,
    sweep: Option<TtlSweep>,
    unscheduled: Option<(RequestId, Rc<Scenario>)>,
    unverified: Option<(RequestId, String)>,
    grading: Option<exercise::Grading>,
    is_paused: bool,
}

#[derive(Debug)]
struct Job {
    id: RequestId,
    explorer: Explorer,
    /// The phase in which the latest update was sent.
    reported_phase: Option<Phase>,
}

impl Worker {
    /// Accepts a request. A request about an invalid scenario gets no response.
    pub fn handle(&mut self, request: WorkerRequest) {
        match request {
            WorkerRequest::SetPaused(is_paused) => self.is_paused = is_paused,
            WorkerRequest::Map(id, map) => self.map = Some((id, map)),
            WorkerRequest::Report(id, scenario) => {
                self.report = ReportJob::new(id, &scenario, self.options, self.report.take());
            }
            WorkerRequest::TtlSeries(id, scenario) => self.sweep = TtlSweep::new(id, &scenario),
            WorkerRequest::Schedule(id, design) => {
                self.unscheduled = design.map(|design| (id, design))
            }
            WorkerRequest::Verify(id, exercise) => self.unverified = Some((id, exercise)),
            WorkerRequest::Grade { id, exercise, submissions } => {
                self.grading = Some(exercise::Grading::new(id, &exercise, &submissions));
            }
            WorkerRequest::Design(id, scenario) => {
                let explorer = Explorer::new(&scenario, self.options).ok();
                self.job = explorer.map(|explorer| Job { id, explorer, reported_phase: None });
            }
        }
    }

    /// Returns whether [`Worker::step`] has work to do.
    pub fn is_busy(&self) -> bool {
        self.map.is_some()
            || self.unverified.is_some()
            || self.grading.is_some()
            || self.unscheduled.is_some()
            || !self.is_paused
                && (self.job.is_some() || self.open_report_id().is_some() || self.sweep.is_some())
    }

    /// Does a small amount of work and passes any responses to `send`.
    pub fn step(&mut self, mut send: impl FnMut(WorkerResponse)) {
        if let Some((id, exercise)) = self.unverified.take() {
            send(WorkerResponse::Problems(id, exercise::verify(&exercise)));
        }
        if let Some(response) = self.grading.as_mut().and_then(exercise::Grading::step) {
            self.grading = None;
            send(response);
        }
        if let Some((id, design)) = self.unscheduled.take() {
            send(WorkerResponse::Schedule(id, Rc::new(most_instructive(&design))));
        }
        // Explore before computing the map: the first response is faster to produce, and the page
        // needs it sooner.
        if !self.is_paused
            && let Some(response) = self.explore()
        {
            send(response);
        }
        if let Some((id, map)) = self.map.take()
            && let Some(cells) = safety_map(&map.scenario, &map.target, map.max, map.size)
        {
            send(WorkerResponse::Map(id, cells));
        }
    }

    /// Returns the number of the request for a report, until that report is complete.
    fn open_report_id(&self) -> Option<RequestId> {
        self.report.as_ref().filter(|report| !report.is_done()).map(|report| report.id)
    }

    /// Advances the exploration or the report, whichever was requested last, or else the TTL chart.
    fn explore(&mut self) -> Option<WorkerResponse> {
        if self.open_report_id() > self.job.as_ref().map(|job| job.id) {
            return self.report.as_mut()?.step();
        }
        let Some(job) = &mut self.job else {
            return self.sweep.as_mut()?.step().inspect(|_| self.sweep = None);
        };
        let response = job.step().map(|state| WorkerResponse::Design(job.id, state));
        self.job.take_if(|job| job.explorer.phase() == Phase::Done);
        response
    }
}

impl Job {
    /// Advances the exploration, and returns its state once per phase.
    fn step(&mut self) -> Option<DesignState> {
        self.explorer.step(STEP_RECORDS);
        let phase = self.explorer.phase();
        (self.reported_phase.replace(phase) != Some(phase))
            .then(|| DesignState::from(&self.explorer))
    }
}

impl From<&Explorer> for DesignState {
    fn from(explorer: &Explorer) -> Self {
        let Conclusion { answer, sentence, assumes, counterexample, coverage, .. } =
            explorer.conclusion();
        let is_searching = explorer.phase() == Phase::Search;
        // Protected comes from the analysis. Every other explanation depends on the search.
        if is_searching && answer != Answer::Protected {
            return Self::default();
        }
        Self {
            answer: Some(answer),
            sentence,
            assumes,
            is_searched: !is_searching,
            counterexample: counterexample.map(Rc::new),
            survived: coverage.schedules - coverage.harmful,
        }
    }
}

#[cfg(test)]
mod tests;
