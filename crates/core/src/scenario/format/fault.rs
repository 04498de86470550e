//! Faults of messages, of the network, of processes and of the lock service.

use serde_json::Value;

use crate::lease::{FaultEffect, System};
use crate::scenario::error::Place;
use crate::scenario::format::{Format, Printed, pair};
use crate::scenario::keys::{CRASH, DELAY, DROP, DUPLICATE, FAULTS, PARTITION, SLOW};
use crate::scenario::read::{Object, duration, found, instant, offset, text, unknown};
use crate::scenario::{Cut, Errors, Fault};
use crate::time::{Duration, Instant};

impl Format for Fault {
    fn read(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Self> {
        fault(value, place, errors)
    }

    fn print(&self) -> Value {
        let on_message = |kind: &str, message: &String, length: Option<(&str, &Duration)>| {
            let mut inner = Printed::default();
            inner.put("message", message);
            if let Some((key, length)) = length {
                inner.put(key, length);
            }
            let mut object = Printed::default();
            object.json(kind, inner.done());
            object
        };
        let timed = |at: &Instant, length: &Option<Duration>, kind: &str, inner: Value| {
            let mut object = Printed::default();
            object.put("at", at);
            object.some("for", length);
            object.json(kind, inner);
            object
        };
        let mut inner = Printed::default();
        let object = match self {
            Self::Delay { message, by } => on_message("delay", message, Some(("by", by))),
            Self::Drop { message } => on_message("drop", message, None),
            Self::Duplicate { message, after } => {
                on_message("duplicate", message, Some(("after", after)))
            }
            Self::Partition { cut, at, length } => timed(at, length, "partition", cut.print()),
            Self::Slow { between, one_way, at, length } => {
                inner.put("between", between);
                inner.put("one_way", one_way);
                timed(at, length, "slow", inner.done())
            }
            Self::Crash { process, restart_after, at } => {
                inner.put("process", process);
                inner.some("restart_after", restart_after);
                timed(at, &None, "crash", inner.done())
            }
            Self::Service { fault, node, at, length, by } => {
                let mut object = timed(at, length, "service", fault.print());
                object.some("by", by);
                object.some("node", node);
                object
            }
        };
        object.done()
    }
}

impl Cut {
    fn print(&self) -> Value {
        let mut object = Printed::default();
        match self {
            Self::All(name) => return name.print(),
            Self::Between(pair) => object.put("between", pair),
            Self::OneWay { from, to } => {
                object.put("from", from);
                object.put("to", to);
            }
        }
        object.done()
    }
}

fn fault(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Fault> {
    let object = Object::open_any(value, place, errors)?;
    let kinds: Vec<&str> =
        object.entries().map(|(key, _)| key).filter(|key| FAULTS.contains(key)).collect();
    let Some(kind) = kinds.first() else {
        errors.add(place, no_kind(&object));
        return None;
    };
    if kinds.len() > 1 {
        let found = kinds.join("\", \"");
        errors.add(place, format!("must be one fault only (found \"{found}\")"));
        return None;
    }
    match *kind {
        "delay" | "drop" | "duplicate" => message(kind, &object, errors),
        "service" => service(&object, errors),
        "partition" => {
            keys(&object, &["at", "for", "partition"], errors);
            let cut = object.get("partition", errors, cut)?;
            let (at, length) = (at(&object, errors), object.get("for", errors, duration));
            Some(Fault::Partition { cut, at, length })
        }
        "slow" => {
            keys(&object, &["at", "for", "slow"], errors);
            let (at, length) = (at(&object, errors), object.get("for", errors, duration));
            let place = place.key("slow");
            let slow = Object::open(object.value("slow")?, &place, SLOW, errors)?;
            let between = slow.need("between", errors, pair).unwrap_or_default();
            let one_way = slow.need("one_way", errors, duration).unwrap_or_default();
            Some(Fault::Slow { between, one_way, at, length })
        }
        _ => {
            keys(&object, &["at", "crash"], errors);
            let at = at(&object, errors);
            let place = place.key("crash");
            let crash = Object::open(object.value("crash")?, &place, CRASH, errors)?;
            let process = crash.need("process", errors, text).unwrap_or_default();
            let restart_after = crash.get("restart_after", errors, duration);
            Some(Fault::Crash { process, restart_after, at })
        }
    }
}

fn no_kind(object: &Object<'_>) -> String {
    const BESIDE: &[&str] = &["at", "for", "by"];
    match object.entries().find(|(key, _)| !BESIDE.contains(key)) {
        Some((key, _)) => format!("\"{key}\" {}", unknown(key, "fault", FAULTS)),
        None => format!("must be one of: {}", FAULTS.join(", ")),
    }
}

/// Tells of keys that this kind of fault may not have.
fn keys(object: &Object<'_>, known: &[&str], errors: &mut Errors) {
    for (key, _) in object.entries().filter(|(key, _)| !known.contains(key)) {
        errors.add(object.place.key(key), unknown(key, "key of this fault", known));
    }
}

fn at(object: &Object<'_>, errors: &mut Errors) -> Instant {
    object.need("at", errors, instant).unwrap_or_default()
}

/// A fault of one message.
fn message(kind: &str, object: &Object<'_>, errors: &mut Errors) -> Option<Fault> {
    for (key, _) in object.entries().filter(|(key, _)| *key != kind) {
        let message = if matches!(key, "at" | "for") {
            "has no place here: the message's name says when".into()
        } else {
            unknown(key, "key of this fault", &[kind])
        };
        errors.add(object.place.key(key), message);
    }
    let (keys, length) = match kind {
        "delay" => (DELAY, Some("by")),
        "duplicate" => (DUPLICATE, Some("after")),
        _ => (DROP, None),
    };
    let place = object.place.key(kind);
    let inner = Object::open(object.value(kind)?, &place, keys, errors)?;
    let message = inner.need("message", errors, text).unwrap_or_default();
    let length = length.and_then(|key| inner.need(key, errors, duration)).unwrap_or_default();
    Some(match kind {
        "delay" => Fault::Delay { message, by: length },
        "duplicate" => Fault::Duplicate { message, after: length },
        _ => Fault::Drop { message },
    })
}

/// What a partition cuts: a link, one direction of it, or every link of one process.
fn cut(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Cut> {
    if let Value::String(name) = value {
        return Some(Cut::All(name.clone()));
    }
    if !value.is_object() {
        let message = format!(
            "must be a process's name, or an object with \"between\" or with \"from\" and \"to\" \
             (found {})",
            found(value)
        );
        errors.add(place, message);
        return None;
    }
    let object = Object::open(value, place, PARTITION, errors)?;
    if object.has("between") {
        if object.has("from") || object.has("to") {
            errors.add(place, "must have either \"between\", or \"from\" and \"to\" (found both)");
        }
        return object.get("between", errors, ends);
    }
    Some(Cut::OneWay {
        from: object.need("from", errors, text).unwrap_or_default(),
        to: object.need("to", errors, text).unwrap_or_default(),
    })
}

/// One name stands for all links of that process.
fn ends(value: &Value, place: &Place<'_>, errors: &mut Errors) -> Option<Cut> {
    if let Some([Value::String(name)]) = value.as_array().map(Vec::as_slice) {
        return Some(Cut::All(name.clone()));
    }
    pair(value, place, errors).map(Cut::Between)
}

/// A fault of the lock service. Whether its system has such a fault is judged by the rules; here
/// any system's will do.
fn service(object: &Object<'_>, errors: &mut Errors) -> Option<Fault> {
    let fault = object.get("service", errors, text)?;
    let effect = System::ALL.iter().find_map(|system| system.fault(&fault)).map(|it| it.effect);
    let known = match effect {
        Some(FaultEffect::Stall | FaultEffect::Restart) => &["at", "for", "service", "node"][..],
        Some(FaultEffect::StepClock) => &["at", "service", "by", "node"],
        Some(FaultEffect::Tell) => &["at", "service", "node"],
        None => &["at", "for", "service", "by", "node"],
    };
    keys(object, known, errors);
    let by = match effect {
        Some(FaultEffect::StepClock) => object.need("by", errors, offset),
        _ => None,
    };
    Some(Fault::Service {
        fault,
        node: object.get("node", errors, text),
        at: at(object, errors),
        length: object.get("for", errors, duration),
        by,
    })
}
