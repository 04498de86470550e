//! The JSON files in `crates/conformance/`: behaviors to test and recorded server responses.

use std::collections::BTreeMap;
use std::fmt;

use leaseline_engine::scenario::parse_duration;
use leaseline_engine::sim::time::Duration;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::files;

/// A hand-written test case in `behaviors/`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Behavior {
    /// An identifier that is unique within the system.
    pub id: String,
    /// A template with placeholders for measured values.
    pub title: String,
    /// The tolerance for response times.
    pub within: Time,
    /// Overrides, keyed by JSON Pointer, that disable the rule under test.
    #[serde(default)]
    pub broken_by: Map<String, Value>,
    /// A sentence on what the model does instead, if it is known to differ. Replaces `broken_by`.
    pub not_modeled: Option<String>,
    /// Additional settings for a library's drivers.
    #[serde(default)]
    pub driver: Map<String, Value>,
    /// Environment variables for a library's server, which is then not shared with other behaviors.
    #[serde(default)]
    pub server: BTreeMap<String, String>,
    /// The way to recognize the message that the scenario drops or delays.
    pub intercept: Option<Intercept>,
    /// The titles of the snippets in a library's driver that this behavior exercises.
    #[serde(default)]
    pub snippets: Vec<String>,
    /// If set, `scenario` is a design, and Leaseline supplies the schedule.
    pub replay: Option<Replay>,
    /// The cluster size. Defaults to 1.
    pub servers: Option<usize>,
    /// The number of runs. Defaults to 1.
    pub rounds: Option<usize>,
    /// The start and duration of a pause of all followers. A scenario cannot express this, because
    /// the model has one process for the whole cluster.
    pub followers_frozen: Option<(Time, Time)>,
    /// The scenario, without the keys that all behaviors share.
    pub scenario: Value,
}

/// Identifies a request on the wire.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Intercept {
    /// The time at which the search for the request begins.
    pub from: Time,
    /// Text that the request contains. By default, any request matches.
    #[serde(default)]
    pub containing: String,
    /// Whether the driver drops the response. The relay can only silence a whole connection.
    #[serde(default)]
    pub by_driver: bool,
}

/// A schedule that Leaseline finds for a design.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Replay {
    /// The harmful schedule that the search finds.
    Counterexample,
    /// The same schedule with the first remedy applied.
    Remedy,
    /// The schedule behind the failover time.
    Failover,
}

/// A file in `answers/`: everything recorded for one system.
#[derive(Debug, Deserialize, Serialize)]
pub struct Recording {
    /// The server's display name, which says if the server is an emulator.
    pub system: String,
    /// The server version.
    pub version: String,
    /// The name and version of the client library. Without one, the runner sent the requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The recording date in UTC, as `YYYY-MM-DD`.
    pub day: String,
    /// The result of each behavior.
    pub behaviors: Vec<Observation>,
    /// The result of each probe.
    pub found: Vec<Probe>,
    /// The examples that were run.
    pub snippets: Vec<Snippet>,
}

impl Behavior {
    /// Loads a system's behaviors. Panics if the file is missing or invalid.
    pub fn load(system: &str) -> Vec<Self> {
        load(&format!("crates/conformance/behaviors/{system}.json"))
    }
}

impl Recording {
    /// Returns the path of a system's recording, relative to the workspace root.
    pub fn path(system: &str) -> String {
        format!("crates/conformance/answers/{system}.json")
    }

    /// Loads a system's recording. Panics if the file is missing or invalid.
    pub fn load(system: &str) -> Self {
        load(&Self::path(system))
    }
}

pub(super) fn load<T: DeserializeOwned>(path: &str) -> T {
    serde_json::from_str(&files::read(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The result of running a [`Behavior`] against real servers.
#[derive(Debug, Deserialize, Serialize)]
pub struct Observation {
    /// See [`Behavior::id`].
    pub id: String,
    /// The behavior's title, with measured values filled in.
    pub title: String,
    /// The tolerance for response times.
    pub within: Time,
    /// See [`Behavior::followers_frozen`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub followers_frozen: Option<(Time, Time)>,
    /// See [`Behavior::not_modeled`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_modeled: Option<String>,
    /// The complete scenario, with the measured duration of each fault.
    pub scenario: Value,
    /// The responses, in order of arrival.
    pub answers: Vec<Response>,
}

/// The output of a program in `probes/`.
#[derive(Debug, Deserialize, Serialize)]
pub struct Probe {
    /// The program's file stem, in kebab case.
    pub id: String,
    /// The sentence that the program printed.
    pub title: String,
}

/// Example code for a system's reference card, and the result of running the code.
#[derive(Debug, Deserialize, Serialize)]
pub struct Snippet {
    /// The heading on the card.
    pub title: String,
    /// "Go", "Java" or "Python".
    pub language: String,
    /// The name and version of the client library.
    pub client: String,
    /// The source code between the markers.
    pub code: String,
    /// A sentence that describes the outcome.
    pub result: String,
}

/// The response to one request, or an [event](super::EventLog) that a client library reported.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Response {
    /// The name of the request, such as `A.acquire#1`.
    pub to: String,
    /// The outcome in one word, such as "granted" or "rejected".
    pub answer: String,
    /// The arrival time at the client.
    pub at: Arrival,
    /// The fencing token, if one was granted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<u64>,
    /// The library's own name for the outcome, such as an exception. It is not compared.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

impl Response {
    /// Appends the response to `list`, replacing any earlier response to the same request.
    /// Skips a renewal response that has the same result as the client's previous renewal.
    pub fn push_to(self, list: &mut Vec<Self>) {
        if let Some((client, _)) = self.to.split_once(".renew") {
            let renewals = format!("{client}.renew");
            let last = list.iter().rfind(|earlier| earlier.to.starts_with(&renewals));
            if last.is_some_and(|last| last.answer == self.answer) {
                return;
            }
        }
        list.retain(|earlier| earlier.to != self.to);
        list.push(self);
    }
}

/// Formats as "granted 2 at 0.0 to 0.1 s".
impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.answer)?;
        if let Some(token) = self.token {
            write!(f, " {token}")?;
        }
        if let Some(detail) = &self.detail {
            write!(f, " (`{detail}`)")?;
        }
        let [min, max] = self.at.bounds().map(|at| format!("{:.1}", at.seconds()));
        if min == max { write!(f, " at {max} s") } else { write!(f, " at {min} to {max} s") }
    }
}

/// The arrival time of a response over all rounds, measured from the start of the run.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(untagged)]
pub enum Arrival {
    /// The same time in every round.
    At(Time),
    /// An inclusive range of times.
    Between {
        /// The earliest arrival.
        min: Time,
        /// The latest arrival.
        max: Time,
    },
}

impl Arrival {
    /// Returns the earliest and the latest time.
    pub fn bounds(self) -> [Duration; 2] {
        match self {
            Self::At(at) => [at.0; 2],
            Self::Between { min, max } => [min.0, max.0],
        }
    }

    /// Returns the smallest range that covers both `self` and `other`.
    pub fn union(self, other: Self) -> Self {
        let [own_min, own_max] = self.bounds();
        let [other_min, other_max] = other.bounds();
        let min = Time(own_min.min(other_min));
        let max = Time(own_max.max(other_max));
        if min.0 == max.0 { self } else { Self::Between { min, max } }
    }
}

/// A duration in the scenario format that converts to and from [`std::time::Duration`].
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[serde(try_from = "String", into = "String")]
pub struct Time(pub Duration);

impl Time {
    /// Rounds a measurement down to milliseconds.
    pub fn from_elapsed(elapsed: std::time::Duration) -> Self {
        Self(Duration::from_millis(elapsed.as_millis() as u64))
    }

    /// Converts to a standard library duration.
    pub fn to_std(self) -> std::time::Duration {
        std::time::Duration::from_micros(self.0.micros())
    }
}

impl TryFrom<String> for Time {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        parse_duration(&text).map(Self)
    }
}

impl From<Time> for String {
    fn from(time: Time) -> Self {
        time.0.to_string()
    }
}
