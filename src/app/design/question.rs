//! What the page asks the explorer, and what that answers.

use crate::app::design::state::read_scenario;
use crate::app::design::{DesignState, MapQuestion};
use leaseline::explore::Cell;
use leaseline::scenario::{Scenario, print};
use leaseline::setting::Word as _;
use serde_json::Value;
use std::rc::Rc;

/// What the page asks. A question takes the place of the one of its kind that was asked before.
#[derive(Clone, Debug, PartialEq)]
pub enum Question {
    /// Is this design protected, and what would protect it?
    Design(Rc<Scenario>),
    /// Which pauses are dangerous?
    Map(MapQuestion),
    /// Whether the search is to wait: something is being dragged or played.
    Rest(bool),
}

/// What the explorer answers.
#[derive(Clone, Debug, PartialEq)]
pub enum Answered {
    /// What is known about the design; more may follow.
    Design(DesignState),
    /// The cells of the map.
    Map(Vec<Cell>),
}

impl Question {
    /// The question as a text. The answer to it has the same number.
    pub fn to_text(&self, number: u32) -> String {
        let question = match self {
            Self::Design(scenario) => {
                serde_json::json!({ "number": number, "design": print(scenario) })
            }
            Self::Map(map) => serde_json::json!({ "number": number, "map": map.to_json() }),
            Self::Rest(rests) => serde_json::json!({ "number": number, "rest": rests }),
        };
        question.to_string()
    }

    pub(super) fn from_text(text: &str) -> Option<(u64, Self)> {
        let value: Value = serde_json::from_str(text).ok()?;
        let question = if let Some(rests) = value["rest"].as_bool() {
            Self::Rest(rests)
        } else if let Some(map) = value.get("map") {
            Self::Map(MapQuestion::from_json(map)?)
        } else {
            Self::Design(read_scenario(&value["design"])?)
        };
        Some((value["number"].as_u64()?, question))
    }
}

impl Answered {
    pub(super) fn to_text(&self, number: u64) -> String {
        let answer = match self {
            Self::Design(state) => {
                serde_json::json!({ "number": number, "design": state.to_json() })
            }
            Self::Map(cells) => {
                let words: Vec<_> = cells.iter().map(|cell| cell.word()).collect();
                serde_json::json!({ "number": number, "map": words })
            }
        };
        answer.to_string()
    }

    /// Reads an answer, with the number of its question.
    pub fn from_text(text: &str) -> Option<(u32, Self)> {
        let value: Value = serde_json::from_str(text).ok()?;
        let answer = match value["map"].as_array() {
            Some(cells) => {
                let read = |cell: &Value| cell.as_str().and_then(Cell::from_format_word);
                Self::Map(cells.iter().map(read).collect::<Option<_>>()?)
            }
            None => Self::Design(DesignState::from_json(&value["design"])?),
        };
        Some((u32::try_from(value["number"].as_u64()?).ok()?, answer))
    }
}
