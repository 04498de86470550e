//! What an author expects of a run.

use serde_json::Value;

use crate::id::FencingToken;
use crate::property::{
    Bounds, Expectation, ExpectedGrant, ExpectedLeader, ExpectedRead, ExpectedWrite, FindingId,
    Metric, Protection,
};
use crate::scenario::error::Place;
use crate::scenario::keys::{
    BOUNDS, EXPECT, EXPECTED_GRANT, EXPECTED_LEADER, EXPECTED_READ, EXPECTED_WRITE, FINDINGS,
    PROTECTION,
};
use crate::scenario::read::object::{self, Object, duration, found, text, unknown, whole, word};
use crate::scenario::{Began, Errors, Scenario, quantity};
use crate::time::{Duration, Instant};

/// Reads an expectation of a run of `scenario`, whose names it may use.
pub(in crate::scenario) fn expectation(
    value: &Value,
    place: &Place<'_>,
    scenario: &Scenario,
    errors: &mut Errors,
) -> Option<Expectation> {
    let value = &*Began::without_times(scenario.began.as_ref(), value);
    let object = Object::open(value, place, &keys(), errors)?;
    let expectation = Expectation {
        verdict: object.get("verdict", errors, word),
        grants: object
            .has("grants")
            .then(|| object.list("grants", errors, grant, ExpectedGrant::default())),
        writes: object
            .has("writes")
            .then(|| object.list("writes", errors, write, ExpectedWrite::default())),
        leaders: object
            .has("leaders")
            .then(|| object.list("leaders", errors, leader, ExpectedLeader::default())),
        reads: object
            .has("reads")
            .then(|| object.list("reads", errors, read, ExpectedRead::default())),
        data: object.get("data", errors, data).unwrap_or_default(),
        metrics: metrics(&object, errors),
        holder_at: object.get("holder_at", errors, holder_at).unwrap_or_default(),
        protected: object.get("protected", errors, protection),
        ..findings(&object, errors)
    };
    names(&expectation, place, scenario, errors);
    Some(expectation)
}

fn keys() -> Vec<&'static str> {
    EXPECT.iter().copied().chain(Metric::ALL.iter().map(|metric| metric.word())).collect()
}

fn metrics(object: &Object<'_>, errors: &mut Errors) -> Vec<(Metric, Bounds)> {
    let read = |metric: Metric| {
        let read = if metric.is_duration() { time } else { count };
        Some((metric, object.get(metric.word(), errors, read)?))
    };
    Metric::ALL.into_iter().filter_map(read).collect()
}

fn grant(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<ExpectedGrant> {
    let object = Object::open(value, place, EXPECTED_GRANT, errors)?;
    Some(ExpectedGrant {
        client: object.get("client", errors, text),
        token: object.get("token", errors, |value, place, errors| {
            or_null(value, |value| whole(value, place, errors)).map(|token| token.map(FencingToken))
        }),
        at: object.get("at", errors, time),
    })
}

fn write(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<ExpectedWrite> {
    let object = Object::open(value, place, EXPECTED_WRITE, errors)?;
    Some(ExpectedWrite {
        client: object.get("client", errors, text),
        resource: object.get("resource", errors, text),
        value: object.get("value", errors, text),
        outcome: object.get("outcome", errors, word),
        reason: object.get("reason", errors, |value, place, errors| {
            or_null(value, |value| word(value, place, errors))
        }),
        at: object.get("at", errors, time),
    })
}

fn leader(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<ExpectedLeader> {
    let object = Object::open(value, place, EXPECTED_LEADER, errors)?;
    Some(ExpectedLeader {
        replica: object.get("replica", errors, text),
        term: object.get("term", errors, whole),
        at: object.get("at", errors, time),
    })
}

fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<ExpectedRead> {
    let object = Object::open(value, place, EXPECTED_READ, errors)?;
    Some(ExpectedRead {
        client: object.get("client", errors, text),
        value: object.get("value", errors, |value, place, errors| {
            or_null(value, |value| text(value, place, errors))
        }),
        at: object.get("at", errors, time),
    })
}

/// `null` says that there must be none.
fn or_null<T>(value: &Value, read: impl FnOnce(&Value) -> Option<T>) -> Option<Option<T>> {
    if value.is_null() { Some(None) } else { read(value).map(Some) }
}

fn data(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<Vec<(String, Vec<String>)>> {
    let object = Object::open_any(value, place, errors)?;
    let values = |(name, value): (&str, &Value)| {
        let values = object::list(value, &place.key(name), errors, text, String::new());
        (name.to_owned(), values)
    };
    Some(object.entries().map(values).collect())
}

fn findings(object: &Object<'_>, errors: &mut Errors) -> Expectation {
    let place = object.place.key("findings");
    let findings =
        object.value("findings").and_then(|value| Object::open(value, &place, FINDINGS, errors));
    let mut ids = |key: &str| {
        let ids = findings.as_ref().map(|object| object.list(key, errors, finding, None));
        ids.into_iter().flatten().flatten().collect()
    };
    Expectation { has: ids("has"), lacks: ids("lacks"), ..Expectation::default() }
}

fn finding(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Option<FindingId>> {
    Some(word(value, place, errors))
}

fn holder_at(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
) -> Option<Vec<(Instant, Option<String>)>> {
    let object = Object::open_any(value, place, errors)?;
    let mut holders = Vec::new();
    for (key, value) in object.entries() {
        let place = place.key(key);
        let at =
            quantity::duration(key).map_err(|wrong| errors.add(place, format!("the key {wrong}")));
        let holder = or_null(value, |value| text(value, &place, errors));
        if let (Ok(at), Some(holder)) = (at, holder) {
            holders.push((Instant::ZERO + at, holder));
        }
    }
    Some(holders)
}

fn protection(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Protection> {
    match value {
        Value::Bool(true) => return Some(Protection::default()),
        Value::Object(_) => {}
        other => {
            let found = found(other);
            errors.add(place, format!("must be true, or an object with bounds (found {found})"));
            return None;
        }
    }
    let object = Object::open(value, place, PROTECTION, errors)?;
    let moves = object.get("moves", errors, whole);
    if let Some(moves) = moves.filter(|moves| !(1..=2).contains(moves)) {
        errors.add(place.key("moves"), format!("must be 1 or 2 (found {moves})"));
    }
    Some(Protection { within: object.get("within", errors, duration), moves })
}

fn count(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Bounds> {
    bounds(value, place, errors, whole)
}

/// An instant or a duration, in microseconds.
fn time(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Bounds> {
    bounds(value, place, errors, |value, place, errors| {
        duration(value, place, errors).map(Duration::micros)
    })
}

/// A number, or an object with bounds for one.
fn bounds(
    value: &Value,
    place: &Place<'_>,
    errors: &mut Errors,
    read: object::Read<u64>,
) -> Option<Bounds> {
    if !value.is_object() {
        return read(value, place, errors).map(Bounds::exactly);
    }
    let object = Object::open(value, place, BOUNDS, errors)?;
    if !object.has("min") && !object.has("max") {
        errors.add(place, "must have \"min\" or \"max\" or both (found neither)");
    }
    let bounds =
        Bounds { min: object.get("min", errors, read), max: object.get("max", errors, read) };
    if let (Some(min), Some(max)) = (bounds.min, bounds.max)
        && min > max
    {
        let [min, max] = ["min", "max"].map(|key| object.value(key).map_or("".into(), found));
        let message = format!("must have a min that is not above its max (found {min} and {max})");
        errors.add(place, message);
    }
    Some(bounds)
}

/// Tells of names that the scenario does not have.
fn names(expected: &Expectation, place: &Place<'_>, scenario: &Scenario, errors: &mut Errors) {
    let clients: Vec<&str> = scenario.clients.iter().map(|c| c.name.as_str()).collect();
    let resources: Vec<&str> = scenario.resources.iter().map(|r| r.name.as_str()).collect();
    let mut known = |name: Option<&String>, what: &str, known: &[&str], place: Place<'_>| {
        if let Some(name) = name.filter(|name| !known.contains(&name.as_str())) {
            errors.add(place, format!("{} {}", object::quoted(name), unknown(name, what, known)));
        }
    };
    let list = place.key("grants");
    for (i, grant) in expected.grants.iter().flatten().enumerate() {
        known(grant.client.as_ref(), "client", &clients, list.item(i).key("client"));
    }
    let list = place.key("writes");
    for (i, write) in expected.writes.iter().flatten().enumerate() {
        let entry = list.item(i);
        known(write.client.as_ref(), "client", &clients, entry.key("client"));
        known(write.resource.as_ref(), "resource", &resources, entry.key("resource"));
    }
    let replicas: Vec<&str> = scenario.nodes().iter().map(|it| it.name.as_str()).collect();
    let list = place.key("leaders");
    for (i, leader) in expected.leaders.iter().flatten().enumerate() {
        known(leader.replica.as_ref(), "replica", &replicas, list.item(i).key("replica"));
    }
    let list = place.key("reads");
    for (i, read) in expected.reads.iter().flatten().enumerate() {
        known(read.client.as_ref(), "client", &clients, list.item(i).key("client"));
    }
    let list = place.key("data");
    for (name, _) in &expected.data {
        known(Some(name), "resource", &resources, list.key(name));
    }
    let list = place.key("holder_at");
    for (at, holder) in &expected.holder_at {
        known(holder.as_ref(), "client", &clients, list.key(&at.to_string()));
    }
}
