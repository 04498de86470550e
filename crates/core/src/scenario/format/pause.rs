//! Pauses.

use serde_json::Value;

use crate::scenario::error::Place;
use crate::scenario::format::{Format, Printed};
use crate::scenario::keys::PAUSE;
use crate::scenario::read::{Object, instant, one_of, text};
use crate::scenario::{Errors, Pause, PauseStart};

/// What `clock` may be.
const CLOCK: [&str; 2] = ["runs", "stops"];

impl Format for Pause {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        let object = Object::open(value, place, PAUSE, errors)?;
        let at = object.get("at", errors, instant).map(PauseStart::At);
        let after = object.get("after", errors, text).map(PauseStart::After);
        if object.has("at") == object.has("after") {
            let found = if object.has("at") { "both" } else { "neither" };
            let message = "must have either \"at\" (an instant) or \"after\" (a step)";
            errors.add(place, format!("{message} (found {found})"));
        }
        Some(Self {
            start: at.or(after).unwrap_or_default(),
            length: object.need("for", errors, Format::read).unwrap_or_default(),
            cause: object.get("cause", errors, Format::read),
            scope: object.get("scope", errors, Format::read),
            stops_clock: object.get("clock", errors, stops_clock),
            run: object.get("run", errors, Format::read),
            stall: object.get("stall", errors, Format::read),
        })
    }

    fn print(&self) -> Value {
        let mut object = Printed::default();
        match &self.start {
            PauseStart::At(at) => object.put("at", at),
            PauseStart::After(step) => object.put("after", step),
        }
        object.put("for", &self.length);
        object.some("cause", &self.cause);
        object.some("scope", &self.scope);
        object.some("clock", &self.stops_clock.map(|stops| CLOCK[usize::from(stops)].to_owned()));
        object.some("run", &self.run);
        object.some("stall", &self.stall);
        object.done()
    }
}

fn stops_clock(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<bool> {
    let word = value.as_str().and_then(|word| CLOCK.iter().position(|known| *known == word));
    if word.is_none() {
        errors.add(place, one_of(&CLOCK, value));
    }
    word.map(|i| i == 1)
}
