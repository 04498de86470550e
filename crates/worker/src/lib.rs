//! Explores scenarios in the background for the web page.
//!
//! The worker is a separate WebAssembly module, optimized for speed and loaded on demand. This
//! library holds its messages and the logic that needs no browser.

mod availability;
mod exercise;
mod message;

use std::rc::Rc;

use leaseline::explore::{Explorer, Phase, safety_map};
use leaseline::questionnaire::most_instructive;
use leaseline::{Answer, Conclusion, Options, Scenario};

use availability::{Measurement, TtlSweep};

pub use message::{
    Assumption, DesignState, MapRequest, Proposal, RequestId, SearchSummary, WorkerRequest,
    WorkerResponse, decode, encode,
};

/// The number of records simulated per step. A step takes less than a millisecond.
const STEP_RECORDS: u64 = 5_000;

/// Serves the page's requests in small steps.
#[derive(Debug, Default)]
pub struct Worker {
    options: Options,
    map: Option<(RequestId, MapRequest)>,
    job: Option<Job>,
    measurement: Option<Measurement>,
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
    /// Whether the page has received an answer.
    is_answered: bool,
}

impl Worker {
    /// Accepts a request. A request about an invalid scenario gets no response.
    pub fn handle(&mut self, request: WorkerRequest) {
        match request {
            WorkerRequest::SetPaused(is_paused) => self.is_paused = is_paused,
            WorkerRequest::Map(id, map) => self.map = Some((id, map)),
            WorkerRequest::Availability(id, scenario) => {
                self.measurement = Measurement::new(id, &scenario)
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
                self.job = explorer.map(|explorer| Job {
                    id,
                    explorer,
                    reported_phase: None,
                    is_answered: false,
                });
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
                && (self.job.is_some() || self.measurement.is_some() || self.sweep.is_some())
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
        // The second answer must not delay the first.
        let may_measure = !self.is_paused && self.job.as_ref().is_none_or(|job| job.is_answered);
        if may_measure && let Some(response) = self.measure() {
            send(response);
        }
        // The remedies wait for the second answer, because each remedy needs its own measurement.
        let may_explore = !(self.is_paused || may_measure && self.measurement.is_some());
        // Explore before computing the map: the first `Design` response is faster to produce, and
        // the page needs it sooner.
        if let Some(job) = self.job.as_mut().filter(|_| may_explore) {
            if let Some(state) = job.step() {
                job.is_answered = state.answer.is_some();
                send(WorkerResponse::Design(job.id, state));
            }
            self.job.take_if(|job| job.explorer.phase() == Phase::Done);
        }
        if let Some((id, map)) = self.map.take()
            && let Some(cells) = safety_map(&map.scenario, &map.target, map.max, map.size)
        {
            send(WorkerResponse::Map(id, cells));
        }
    }

    /// Advances the measurement of the figures or, once those are complete, of the TTL chart.
    fn measure(&mut self) -> Option<WorkerResponse> {
        match &mut self.measurement {
            Some(measurement) => measurement.step().inspect(|_| self.measurement = None),
            None => self.sweep.as_mut()?.step().inspect(|_| self.sweep = None),
        }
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
        let Conclusion { answer, sentence, assumes, coverage, counterexample, remedies, .. } =
            explorer.conclusion();
        let is_searching = explorer.phase() == Phase::Search;
        // Protected comes from the analysis. Every other explanation depends on the search.
        if is_searching && answer != Answer::Protected {
            return Self::default();
        }
        let assumes = assumes.into_iter().map(|assumed| Assumption {
            id: assumed.id.to_owned(),
            sentence: assumed.sentence,
            is_simulated: assumed.is_simulated,
            consequence: assumed.consequence,
            counterexample: assumed.counterexample.map(Rc::new),
        });
        let remedies = remedies.into_iter().map(|remedy| Proposal {
            id: remedy.id.to_owned(),
            title: remedy.title,
            answer: remedy.answer,
            kind: remedy.kind,
            sentence: remedy.sentence,
            availability: remedy.availability,
            scenario: Rc::new(remedy.scenario),
        });
        Self {
            answer: Some(answer),
            sentence,
            assumes: assumes.collect(),
            search: (!is_searching).then(|| SearchSummary {
                schedules: coverage.schedules,
                harmful: coverage.harmful,
                coverage: coverage.lines(),
            }),
            counterexample: counterexample.map(Rc::new),
            remedies: (explorer.phase() == Phase::Done).then(|| remedies.collect()),
        }
    }
}

#[cfg(test)]
mod tests;
