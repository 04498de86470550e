//! Explores scenarios in the background for the web page.
//!
//! The worker is a separate WebAssembly module, optimized for speed and loaded on demand. This
//! library holds its messages and the logic that needs no browser.

mod message;

use std::rc::Rc;

use leaseline::explore::{Explorer, Phase, format_count, safety_map};
use leaseline::{Answer, Conclusion, Options};

pub use message::{
    DesignState, MapRequest, Proposal, RequestId, WorkerRequest, WorkerResponse, decode, encode,
};

/// The number of records simulated per step. A step takes less than a millisecond.
const STEP_RECORDS: u64 = 5_000;
/// The time between updates within a phase, in milliseconds.
const UPDATE_INTERVAL_MS: f64 = 150.0;

/// Serves the page's requests in small steps.
#[derive(Debug, Default)]
pub struct Worker {
    map: Option<(RequestId, MapRequest)>,
    job: Option<Job>,
    is_paused: bool,
}

#[derive(Debug)]
struct Job {
    id: RequestId,
    explorer: Explorer,
    last_sent: Option<DesignState>,
    next_update_ms: f64,
}

impl Worker {
    /// Accepts a request. A request with an invalid scenario gets no response.
    pub fn handle(&mut self, request: WorkerRequest) {
        match request {
            WorkerRequest::SetPaused(is_paused) => self.is_paused = is_paused,
            WorkerRequest::Map(id, map) => self.map = Some((id, map)),
            WorkerRequest::Design(id, scenario) => {
                let explorer = Explorer::new(&scenario, Options::default()).ok();
                self.job = explorer.map(|explorer| Job {
                    id,
                    explorer,
                    last_sent: None,
                    next_update_ms: 0.0,
                });
            }
        }
    }

    /// Returns whether [`Worker::step`] has work to do.
    pub fn is_busy(&self) -> bool {
        self.map.is_some() || self.job.is_some() && !self.is_paused
    }

    /// Does a small amount of work and passes any responses to `send`. The current time, `now_ms`,
    /// limits the rate of updates.
    pub fn step(&mut self, now_ms: f64, mut send: impl FnMut(WorkerResponse)) {
        // Explore before computing the map: the first `Design` response is faster to produce, and
        // the page needs it sooner.
        if let Some(job) = self.job.as_mut().filter(|_| !self.is_paused) {
            if let Some(state) = job.step(now_ms) {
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
}

impl Job {
    /// Advances the exploration, and returns its state if an update is due and anything changed.
    fn step(&mut self, now_ms: f64) -> Option<DesignState> {
        let phase = self.explorer.phase();
        self.explorer.step(STEP_RECORDS);
        if self.explorer.phase() == phase && now_ms < self.next_update_ms {
            return None;
        }
        self.next_update_ms = now_ms + UPDATE_INTERVAL_MS;
        let state = DesignState::from(&self.explorer);
        (self.last_sent.as_ref() != Some(&state)).then(|| self.last_sent.insert(state).clone())
    }
}

impl From<&Explorer> for DesignState {
    fn from(explorer: &Explorer) -> Self {
        let Conclusion { answer, sentence, coverage, counterexample, remedies, .. } =
            explorer.conclusion();
        let (phase, count) = (explorer.phase(), format_count(explorer.schedules()));
        let no_harm = format!("No harm in the first {count} schedules.");
        let is_pending = (phase, answer) == (Phase::Search, Answer::NotKnown);
        let progress = match (phase, answer) {
            (Phase::Search, Answer::Lucky) => Some(format!(
                "Still searching: a smaller change may be enough. {count} schedules so far."
            )),
            _ => None,
        };
        let remedies = remedies.into_iter().map(|remedy| Proposal {
            id: remedy.id.to_owned(),
            title: remedy.title,
            answer: remedy.answer,
            sentence: remedy.sentence,
            scenario: Rc::new(remedy.scenario),
        });
        Self {
            answer: (!is_pending).then_some(answer),
            sentence: if is_pending { no_harm } else { sentence },
            progress,
            schedules: coverage.schedules,
            harmful: coverage.harmful,
            coverage: coverage.lines(),
            counterexample: counterexample.map(Rc::new),
            remedies_complete: phase == Phase::Done,
            remedies: remedies.collect(),
        }
    }
}

#[cfg(test)]
mod tests;
