//! Reading: one walk over the JSON value that collects everything wrong with its shape. What
//! depends on more than one place (names, limits, ranges) is judged afterwards, on the scenario,
//! by [`crate::scenario::rules`].

mod expect;
mod object;
mod setting;

use serde_json::{Map, Value};

pub(super) use expect::expectation;
pub use object::closest;
pub(super) use object::*;
pub(super) use setting::{setting, too_large};

use crate::scenario::error::Place;
use crate::scenario::keys::SCENARIO;
use crate::scenario::{Errors, Scenario};

/// The version of the format that this program reads and writes.
const FORMAT: u64 = 1;

/// The scenario as JSON: keys in the format's order, nothing that was omitted, the short form where
/// there is one.
pub fn print(scenario: &Scenario) -> Value {
    let mut object = Map::new();
    object.insert("leaseline".to_owned(), FORMAT.into());
    scenario.print_keys(&mut object);
    let mut value = object.into();
    if let Some(began) = &scenario.began {
        began.put_times(&mut value);
    }
    value
}

/// Reads a scenario. What is wrong is told, and a stand-in takes its place.
pub(super) fn scenario(value: &Value, errors: &mut Errors) -> Scenario {
    let Some(object) = Object::open(value, &Place::Root, SCENARIO, errors) else {
        return Scenario::default();
    };
    object.need("leaseline", errors, version);
    object.need("clients", errors, |_, _, _| Some(()));
    Scenario::read_keys(&object, errors)
}

fn version(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<u64> {
    let version = value.as_u64().filter(|version| *version == FORMAT);
    if version.is_none() {
        let found = object::found(value);
        errors.add(place, format!("must be {FORMAT}, the version of the format (found {found})"));
    }
    version
}
