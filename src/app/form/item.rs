//! Items of the format's lists: what a new one is, what a copy is, and how one is called.

use crate::app::describe;
use leaseline::Scenario;
use leaseline::lease::{FaultEffect, System};
use serde_json::{Value, json};

/// Returns the noun for a type of the schema.
pub(crate) fn noun(kind: &str) -> String {
    match kind {
        "ClockStep" => "clock step",
        "LessonStep" => "step",
        "FollowerStart" => "follower",
        kind => kind,
    }
    .to_lowercase()
}

/// An item in a few words: its name, or what it is.
pub(crate) fn item_title(kind: &str, place: usize, value: &Value) -> String {
    let text = |key: &str| value.get(key).and_then(Value::as_str);
    if let Some(name) = text("name") {
        return name.to_owned();
    }
    if let Some(said) = text("say").or(text("answer")) {
        return format!("{}. {}", place + 1, beginning(said));
    }
    let mut keys = value.as_object().into_iter().flatten();
    let what = match kind {
        "Step" => keys.find(|(key, _)| *key != "label"),
        "Fault" => keys.find(|(key, _)| !["at", "for", "by"].contains(&key.as_str())),
        _ => None,
    };
    let what = match what {
        Some((key, Value::String(short))) => format!("{}: {short}", key.replace('_', " ")),
        Some((key, inner)) => {
            let about = ["value", "message", "process", "how", "times"];
            let about = about.iter().find_map(|key| inner.get(key));
            let about = about.map(|it| it.as_str().map_or_else(|| it.to_string(), str::to_owned));
            let about = about.map_or_else(String::new, |it| format!(": {it}"));
            format!("{}{about}", key.replace('_', " "))
        }
        None => match (text("at"), text("after")) {
            (Some(at), _) => format!("{} at {at}", noun(kind)),
            (_, Some(step)) => format!("{} after {step}", noun(kind)),
            _ => format!("{} {}", noun(kind), place + 1),
        },
    };
    describe::capitalized(&what)
}

/// The first words of a text.
fn beginning(text: &str) -> String {
    let words: Vec<_> = text.split_whitespace().take(7).collect();
    let rest = if text.split_whitespace().nth(7).is_some() { " …" } else { "" };
    format!("{}{rest}", words.join(" "))
}

/// What an object is before anything is changed about it, if it cannot begin with a single key.
pub(crate) fn new_object(kind: &str) -> Option<Value> {
    let task = r#"{"expect":{"verdict":"safe"},"change":["/clients/0/pauses/0/for"]}"#;
    (kind == "Task").then(|| from_template(task, ""))
}

/// Returns the names that a scenario can refer to: clients, then replicas or `service`, then resources.
pub(crate) fn process_names(scenario: &Scenario) -> Vec<String> {
    let clients = scenario.clients.iter().map(|client| client.name.as_str());
    let service = scenario.group.is_none().then_some("service");
    let nodes =
        scenario.nodes().iter().map(|node| node.name.as_str()).filter(|name| *name != "service");
    let resources = scenario.resources.iter().map(|resource| resource.name.as_str());
    clients.chain(service).chain(nodes).chain(resources).map(str::to_owned).collect()
}

/// Returns a new list item of the given schema type that fits the scenario.
pub(crate) fn new_item(kind: &str, scenario: &Scenario) -> Value {
    let names = process_names(scenario);
    let client = names.first().map_or("A", String::as_str);
    let replicas = scenario.group.iter().flat_map(|group| &group.replicas);
    let mut replicas = replicas.map(|replica| replica.name.as_str());
    let (first, last) = (replicas.next(), replicas.next_back());
    let new_process = |template| from_template(template, &free_name(&names, ""));
    match kind {
        "Step" => from_template(r#"{"work":"1s"}"#, ""),
        "Pause" => from_template(r#"{"at":"1s","for":"2s","cause":"gc"}"#, ""),
        "Fault" if scenario.group.is_some() => new_fault("isolation", client),
        "Fault" => new_fault("partition", client),
        "Link" => json!({ "between": [client, last.unwrap_or("service")], "one_way": "100ms" }),
        "Transfer" => json!({ "at": "1s", "from": first, "to": last }),
        "FollowerStart" => json!({ "name": last }),
        "ClockStep" => from_template(r#"{"at":"1s","by":"1s"}"#, ""),
        "LessonStep" => from_template(r#"{"say":"What happens here?"}"#, ""),
        "Answer" => from_template(r#"{"answer":"This","right":true}"#, ""),
        "Resource" => {
            from_template(r#"{"name":"$","check":"token"}"#, &free_name(&names, "storage"))
        }
        "Node" => new_process(r#"{"name":"$"}"#),
        "Client" if scenario.group.is_some() => {
            new_process(r#"{"name":"$","steps":[{"read":{}}]}"#)
        }
        "Client" if scenario.resources.is_empty() => {
            new_process(r#"{"name":"$","steps":[{"acquire":{}},{"work":"1s"}]}"#)
        }
        "Client" => new_process(
            r#"{"name":"$","steps":[{"acquire":{}},{"work":"1s"},{"write":"written by $"}]}"#,
        ),
        _ => json!({}),
    }
}

/// Parses a template, with `name` in place of `$`. Templates compile to less code than `json!`.
fn from_template(template: &str, name: &str) -> Value {
    template.replace('$', name).parse().unwrap_or_default()
}

/// Copies an item. A copy of a process gets an unused name.
pub(crate) fn copied(kind: &str, item: &Value, processes: &[String]) -> Value {
    let mut copy = item.clone();
    let stem = match kind {
        "Client" | "Node" => "",
        "Resource" => "storage",
        _ => return copy,
    };
    copy["name"] = free_name(processes, stem).into();
    copy
}

/// A name that no process has: the next letter, or the stem with a number.
fn free_name(processes: &[String], stem: &str) -> String {
    let is_free = |name: &String| !processes.contains(name);
    let letters = ('A'..='Z').map(String::from).filter(|_| stem.is_empty());
    let plain = [stem.to_owned()].into_iter().filter(|_| !stem.is_empty());
    let stem = if stem.is_empty() { "client-" } else { stem };
    let numbered = (2..).map(|n| format!("{stem}{n}"));
    letters.chain(plain).chain(numbered).find(is_free).unwrap_or_default()
}

/// A step of that kind before anything is changed about it.
pub(crate) fn new_step(action: &str, client: &str) -> Value {
    let payload = match action {
        "work" | "wait" => r#""1s""#,
        "wait_until" => r#""10s""#,
        "check" => r#""service""#,
        "write" => r#""a value""#,
        "fence_out" => r#"{"client":"$"}"#,
        "repeat" => r#"{"times":2,"steps":[{"work":"1s"}]}"#,
        _ => "{}",
    };
    from_template(&format!("{{\"{action}\":{payload}}}"), client)
}

/// A fault of that kind before anything is changed about it.
pub(crate) fn new_fault(fault: &str, client: &str) -> Value {
    let template = match fault {
        "delay" => r#"{"delay":{"message":"$.write#1","by":"1s"}}"#,
        "drop" => r#"{"drop":{"message":"$.write#1"}}"#,
        "duplicate" => r#"{"duplicate":{"message":"$.write#1","after":"1s"}}"#,
        "slow" => r#"{"slow":{"between":["$","service"],"one_way":"1s"},"at":"1s","for":"2s"}"#,
        "crash" => r#"{"crash":{"process":"$","restart_after":"2s"},"at":"1s"}"#,
        "isolation" => r#"{"partition":"$","at":"1s","for":"1s"}"#,
        "service" => return new_service_fault("restart"),
        _ => r#"{"partition":{"between":["$","service"]},"at":"1s","for":"2s"}"#,
    };
    from_template(template, client)
}

/// A fault of the lock service before anything is changed about it.
pub(crate) fn new_service_fault(what: &str) -> Value {
    let effect = System::ALL.iter().find_map(|system| system.fault(what)).map(|it| it.effect);
    let template = match effect {
        Some(FaultEffect::Stall) => r#"{"service":"$","at":"1s","for":"2s"}"#,
        Some(FaultEffect::StepClock) => r#"{"service":"$","at":"1s","by":"1s"}"#,
        _ => r#"{"service":"$","at":"1s"}"#,
    };
    from_template(template, what)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::form::Field;
    use crate::app::{Path, ValueEdit};
    use leaseline::scenario::{Document, gallery_entry};

    fn gallery(name: &str) -> Scenario {
        Document::parse(gallery_entry(name).unwrap().json).unwrap().scenario
    }

    fn names() -> Vec<String> {
        ["A", "B", "service", "storage"].map(str::to_owned).to_vec()
    }

    /// Whether a scenario with these is one.
    #[track_caller]
    fn fits(client: &Value, fault: Option<Value>) {
        let value = json!({
            "leaseline": 1,
            "title": "t",
            "resources": [{ "name": "storage" }],
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "write": "x" }] }, client],
            "faults": fault.into_iter().collect::<Vec<_>>(),
        });
        Document::from_value(value).unwrap_or_else(|errors| panic!("{errors}"));
    }

    #[test]
    fn every_new_item_fits_the_format() {
        let client = new_item("Client", &gallery("paused-holder"));
        fits(&client, None);
        for action in Field::root().property("clients").item().property("steps").item().variants() {
            // A step that needs a lease comes after one that acquires it.
            let steps = json!([{ "acquire": {} }, new_step(action, "A")]);
            fits(&json!({ "name": "C", "steps": steps }), None);
        }
        for fault in Field::root().property("faults").item().variants() {
            fits(&client, Some(new_fault(fault, "A")));
        }
        for fault in System::default().faults() {
            fits(&client, Some(new_service_fault(fault.word)));
        }
        let pause = new_item("Pause", &gallery("paused-holder"));
        fits(&json!({ "name": "C", "pauses": [pause] , "steps": [{ "work": "1s" }] }), None);
    }

    #[test]
    fn new_items_fit_a_raft_group() {
        let mut scenario = gallery("leader-paused");
        scenario.group.as_mut().unwrap().start.followers.clear();
        for list in [
            "clients",
            "faults",
            "network.links",
            "group.replicas",
            "group.transfers",
            "group.start.followers",
        ] {
            let path = list.split('.').fold(Path::default(), |path, key| path.key(key)).item(0);
            let edit = ValueEdit::Insert(new_item(path.field().type_name(), &scenario));
            edit.apply(&path, &mut scenario).unwrap_or_else(|error| panic!("{list}: {error}"));
        }
    }

    #[test]
    fn a_new_process_has_a_name_of_its_own() {
        assert_eq!(new_item("Client", &gallery("paused-holder"))["name"], "C");
        assert_eq!(new_item("Resource", &gallery("paused-holder"))["name"], "storage2");
        let storage = json!({ "name": "storage" });
        assert_eq!(copied("Resource", &storage, &names())["name"], "storage2");
        let copy = copied("Client", &json!({ "name": "A", "starts": "1s" }), &names());
        assert_eq!(copy, json!({ "name": "C", "starts": "1s" }));
        assert_eq!(copied("Step", &json!({ "work": "1s" }), &names()), json!({ "work": "1s" }));
    }

    #[test]
    fn items_are_called_by_what_they_are() {
        assert_eq!(item_title("Client", 0, &json!({ "name": "A" })), "A");
        assert_eq!(item_title("Step", 2, &json!({ "label": "l", "work": "3s" })), "Work: 3s");
        let write = json!({ "write": { "value": "x", "token": "none" } });
        assert_eq!(item_title("Step", 2, &write), "Write: x");
        assert_eq!(item_title("Fault", 0, &new_fault("drop", "A")), "Drop: A.write#1");
        assert_eq!(item_title("Pause", 0, &json!({ "at": "1s" })), "Pause at 1s");
    }
}
