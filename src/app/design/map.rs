//! The safety map as a question and its answer.

use crate::app::design::state::read_scenario;
use leaseline::explore::{Cell, MapOf, safety_map};
use leaseline::kernel::Label;
use leaseline::protocol::MessageName;
use leaseline::scenario::{Scenario, print};
use leaseline::time::{Duration, Instant};
use serde_json::{Value, json};
use std::rc::Rc;

/// Which lengths of a pause do harm, or which delays of a write?
#[derive(Clone, Debug, PartialEq)]
pub struct MapQuestion {
    /// The scenario. Only what the map does not vary counts, so that dragging the pause asks nothing
    /// new.
    pub scenario: Rc<Scenario>,
    /// What it is about.
    pub of: MapOf,
    /// Of writes: when each of them is sent.
    pub sent: Vec<Instant>,
    /// Up to which beginning or TTL, and up to which length or delay.
    pub most: (Duration, Duration),
    /// How many columns and rows.
    pub size: (usize, usize),
}

/// The answer, with the question that it answers.
#[derive(Clone, Debug, PartialEq)]
pub struct SafetyMap {
    /// What was asked.
    pub question: MapQuestion,
    /// What comes of each pause or delay, row by row; the first row has the shortest ones.
    pub cells: Vec<Cell>,
}

impl MapQuestion {
    pub(super) fn to_json(&self) -> Value {
        let (x, y) = self.most;
        let mut value = json!({
            "scenario": print(&self.scenario),
            "sent": self.sent.iter().map(|at| at.micros()).collect::<Vec<_>>(),
            "most": [x.micros(), y.micros()],
            "size": [self.size.0, self.size.1],
        });
        match &self.of {
            MapOf::Pause { pause, over_ttl } => {
                value["pause"] = json!([pause.0, pause.1]);
                value["over_ttl"] = (*over_ttl).into();
            }
            MapOf::Writes(writes) => {
                value["writes"] = writes.iter().map(|it| it.label().0).collect::<Vec<_>>().into();
            }
        }
        value
    }

    pub(super) fn from_json(value: &Value) -> Option<Self> {
        let pair = |key: &str| Some((value[key][0].as_u64()?, value[key][1].as_u64()?));
        let numbers = |key: &str| {
            value[key]
                .as_array()
                .into_iter()
                .flatten()
                .map(Value::as_u64)
                .collect::<Option<Vec<_>>>()
        };
        let place = |(one, other): (u64, u64)| (one as usize, other as usize);
        let (x, y) = pair("most")?;
        let of = match pair("pause") {
            Some(pause) => {
                MapOf::Pause { pause: place(pause), over_ttl: value["over_ttl"].as_bool()? }
            }
            None => {
                let name = |label| MessageName::from_label(Label(label));
                MapOf::Writes(numbers("writes")?.into_iter().map(name).collect())
            }
        };
        Some(Self {
            scenario: read_scenario(&value["scenario"])?,
            of,
            sent: numbers("sent")?.into_iter().map(Instant::from_micros).collect(),
            most: (Duration::from_micros(x), Duration::from_micros(y)),
            size: place(pair("size")?),
        })
    }

    /// Runs each cell; none if there is no such pause.
    pub(super) fn cells(&self) -> Option<Vec<Cell>> {
        safety_map(&self.scenario, &self.of, self.most, self.size)
    }
}
