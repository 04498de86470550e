//! The messages between the page and the worker.

use std::rc::Rc;

use leaseline_analysis::explore::Conclusion;
use leaseline_analysis::sweep::{Rows, Sweep};
use leaseline_course::judge::Grade;
use leaseline_design::assessment::DesignReport;
use leaseline_engine::Scenario;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// A number that matches responses to their request.
pub type RequestId = u32;

/// A message from the page. It supersedes any earlier request of the same kind.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum WorkerRequest {
    /// Explores a scenario.
    Design(RequestId, Rc<Scenario>),
    /// Builds the report on a scenario's design.
    Report(RequestId, Rc<Scenario>),
    /// Finds the most instructive schedule for a new design, even while paused. `None` only cancels
    /// the previous request.
    Schedule(RequestId, Option<Rc<Scenario>>),
    /// Finds the outcome for every position of one handle, even while paused.
    Sweep(RequestId, Rc<Sweep>),
    /// Pauses or resumes exploring and measuring, to keep drags and playback smooth.
    SetPaused(bool),
    /// Verifies the lesson in a scenario file, given as JSON.
    Verify(RequestId, String),
    /// Grades solutions.
    Grade {
        /// The number of the request.
        id: RequestId,
        /// The teacher's scenario file, as JSON.
        exercise: String,
        /// The pasted names and links.
        submissions: String,
    },
}

/// A message from the worker.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub enum WorkerResponse {
    /// The results so far. Updates follow until the exploration ends.
    Design(RequestId, Rc<DesignState>),
    /// The report so far, which has at least both answers. Updates follow until it is complete.
    Report(RequestId, Rc<DesignReport>),
    /// A new design at its most instructive schedule.
    Schedule(RequestId, Rc<Scenario>),
    /// The result of a sweep.
    Sweep(RequestId, Rows),
    /// The problems of a lesson.
    Problems(RequestId, Vec<leaseline_engine::scenario::Error>),
    /// A grade for each submission, or the reason that nothing can be graded.
    Grades(RequestId, Result<Vec<Grade>, String>),
}

/// The state of an exploration whose rating is known.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DesignState {
    /// The results so far.
    pub conclusion: Conclusion,
    /// Whether the search has ended, so that the conclusion has its attack.
    pub is_searched: bool,
    /// Whether the search for counterexamples to the assumptions has ended too.
    pub is_done: bool,
}

// Both directions go through `serde_json::Value`, as scenario files do, so the WebAssembly needs
// only one instantiation of the JSON parser and printer.

/// Serializes a message as JSON.
pub fn encode(message: &impl Serialize) -> String {
    serde_json::json!(message).to_string()
}

/// Parses a message, or returns `None` if it is malformed.
pub fn decode<T: DeserializeOwned>(text: &str) -> Option<T> {
    let value: serde_json::Value = text.parse().ok()?;
    serde_json::from_value(value).ok()
}
