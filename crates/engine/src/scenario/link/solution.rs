//! Links to a student's solution of an exercise.
//!
//! A solution link is a link to the student's latest scenario, with the extra key `solution`. That
//! key lists what the student did in each task. The link never says whether a task was solved.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::scenario::link::{LinkError, encode_json, unpack};
use crate::scenario::{Document, Scenario, print};
use crate::sim::time::Instant;

const KEY: &str = "solution";

/// The maximum number of attempts in a link. A lesson has at most 100 steps, each with a `task` and
/// up to 16 more in `then`.
const MAX_ATTEMPTS: usize = 100 * (1 + 16);

/// A student's attempts: one list for each step of the lesson, in the order of that step's tasks.
pub type Solution = Vec<Vec<Attempt>>;

/// A student's response to one task or question.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    /// The scenario with the student's edits.
    pub scenario: Scenario,
    /// The index of the chosen answer, if the task is a question.
    pub choice: Option<usize>,
    /// The position of the playhead, if the task asks for an instant.
    pub playhead: Option<Instant>,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct EncodedAttempt {
    /// `None` stands for the link's own scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    scenario: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    choice: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    playhead: Option<Instant>,
}

/// Encodes a solution as a URL fragment, without the `#`.
///
/// # Errors
///
/// Fails if the solution has no attempts or does not fit in a link.
pub fn encode_solution(solution: &Solution) -> Result<String, LinkError> {
    let last_attempt = solution.iter().flatten().next_back().ok_or(LinkError::NoScenario)?;
    let latest = &last_attempt.scenario;
    let encode = |Attempt { scenario, choice, playhead }: &Attempt| {
        let scenario = (scenario != latest).then(|| print(scenario));
        json!(EncodedAttempt { scenario, choice: *choice, playhead: *playhead })
    };

    let mut json = print(latest);
    json[KEY] = solution.iter().map(|step| step.iter().map(encode).collect::<Value>()).collect();
    encode_json(&json)
}

/// Decodes a link into its document and, if it is a solution link, its solution.
///
/// # Errors
///
/// Fails like [`decode`](super::decode), or if an attempt is malformed.
pub fn decode_solution(link: &str) -> Result<(Document, Option<Solution>), LinkError> {
    let (document, json) = split(&unpack(link)?)?;
    let Some(json) = json else { return Ok((document, None)) };
    let steps: Vec<Vec<EncodedAttempt>> =
        serde_json::from_value(json).map_err(|_| LinkError::Damaged)?;
    if steps.iter().flatten().count() > MAX_ATTEMPTS {
        return Err(LinkError::Damaged);
    }

    let decode = |EncodedAttempt { scenario, choice, playhead }| {
        let scenario = match scenario {
            Some(json) => Document::from_value(json)?.scenario,
            None => document.scenario.clone(),
        };
        Ok(Attempt { scenario, choice, playhead })
    };
    let decode_step = |step: Vec<EncodedAttempt>| step.into_iter().map(decode).collect();
    let solution = steps.into_iter().map(decode_step).collect::<Result<_, LinkError>>()?;
    Ok((document, Some(solution)))
}

/// Splits a link's JSON into the document and the value of the `solution` key.
pub(super) fn split(json: &str) -> Result<(Document, Option<Value>), LinkError> {
    if let Ok(Value::Object(mut keys)) = json.parse()
        && let Some(solution) = keys.shift_remove(KEY)
    {
        return Ok((Document::from_value(keys.into())?, Some(solution)));
    }
    // Parse the text itself, so that errors have positions and duplicate keys are reported.
    Ok((Document::parse(json)?, None))
}
