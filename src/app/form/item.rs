//! Creates, copies and labels list items in the setup form.
//!
//! Items are JSON values in the file format. A `kind` is the name of the item's type in the JSON
//! Schema, such as `Client` or `Pause`.

use crate::app::describe;
use crate::app::edit::new_client;
use leaseline::Scenario;
use leaseline::model::service::{FaultEffect, System};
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

/// Returns an item's name, or a short description if it has none.
pub(crate) fn item_title(kind: &str, index: usize, value: &Value) -> String {
    let text = |key: &str| value.get(key).and_then(Value::as_str);
    if let Some(name) = text("name") {
        return name.to_owned();
    }
    if let Some(prose) = text("say").or(text("answer")) {
        return format!("{}. {}", index + 1, excerpt(prose));
    }

    // One key of a step or fault says what it does. The other keys only modify it.
    let mut entries = value.as_object().into_iter().flatten();
    let action = match kind {
        "Step" => entries.find(|(key, _)| *key != "label"),
        "Fault" => entries.find(|(key, _)| !["at", "for", "by"].contains(&key.as_str())),
        _ => None,
    };
    let title = if let Some((key, argument)) = action {
        action_title(key, argument)
    } else if let Some(at) = text("at") {
        format!("{} at {at}", noun(kind))
    } else if let Some(step) = text("after") {
        format!("{} after {step}", noun(kind))
    } else {
        format!("{} {}", noun(kind), index + 1)
    };
    describe::capitalized(&title)
}

/// Returns the title of a step or fault with its most telling detail, as in "work: 3s".
fn action_title(key: &str, argument: &Value) -> String {
    const DETAIL_KEYS: [&str; 7] =
        ["value", "add", "message", "process", "resource", "how", "times"];
    let action = key.replace('_', " ");
    let detail = match argument {
        Value::String(_) => Some(argument),
        _ => DETAIL_KEYS.iter().find_map(|key| argument.get(key)),
    };
    match detail {
        Some(Value::String(text)) => format!("{action}: {text}"),
        Some(amount) if argument.get("add") == Some(amount) => format!("{action}: add {amount}"),
        Some(other) => format!("{action}: {other}"),
        None => action,
    }
}

/// Returns the first few words of `text`.
fn excerpt(text: &str) -> String {
    const MAX_WORDS: usize = 7;
    let mut words = text.split_whitespace();
    let shown: Vec<_> = words.by_ref().take(MAX_WORDS).collect();
    let ellipsis = if words.next().is_some() { " …" } else { "" };
    format!("{}{ellipsis}", shown.join(" "))
}

/// Returns the initial value of an object that needs several keys to be valid.
pub(crate) fn new_object(kind: &str) -> Option<Value> {
    let task = r#"{"expect":{"verdict":"safe"},"change":["/clients/0/pauses/0/for"]}"#;
    (kind == "Task").then(|| parse_literal(task))
}

/// Returns the names of all processes: clients, then replicas or `service`, then resources.
pub(crate) fn process_names(scenario: &Scenario) -> Vec<String> {
    let clients = scenario.clients.iter().map(|client| client.name.as_str());
    let service = scenario.group.is_none().then_some("service");
    // A lock service may have a node that is itself called `service`. List that name once.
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
    let first_replica = replicas.next();
    let last_replica = replicas.next_back();

    match kind {
        "Step" => parse_literal(r#"{"work":"1s"}"#),
        "Pause" => parse_literal(r#"{"at":"1s","for":"2s","cause":"gc"}"#),
        "Fault" if scenario.group.is_some() => new_fault("isolation", client),
        "Fault" => new_fault("partition", client),
        "Link" => {
            json!({ "between": [client, last_replica.unwrap_or("service")], "one_way": "100ms" })
        }
        "Transfer" => json!({ "at": "1s", "from": first_replica, "to": last_replica }),
        "FollowerStart" => json!({ "name": last_replica }),
        "ClockStep" => parse_literal(r#"{"at":"1s","by":"1s"}"#),
        "LessonStep" => parse_literal(r#"{"say":"What happens here?"}"#),
        "TaskAnswer" => parse_literal(r#"{"answer":"This","right":true}"#),
        "Resource" => {
            from_template(r#"{"name":"$","check":"token"}"#, &unused_resource_name(&names))
        }
        "Node" => from_template(r#"{"name":"$"}"#, &unused_letter(&names)),
        "Client" => {
            // Serialize the client as part of a scenario, exactly as a file would hold it.
            let alone = Scenario { clients: vec![new_client(scenario)], ..Scenario::default() };
            leaseline::scenario::print(&alone)["clients"][0].take()
        }
        _ => json!({}),
    }
}

/// Parses a JSON literal of this file. Literals compile to less code than `json!`.
///
/// Invalid JSON becomes `null`, which fails validation when the item is added to the scenario.
fn parse_literal(json: &str) -> Value {
    json.parse().unwrap_or_default()
}

/// Parses a JSON literal, with `name` in place of `$`.
fn from_template(template: &str, name: &str) -> Value {
    parse_literal(&template.replace('$', name))
}

/// Copies an item. A copy of a process gets an unused name.
pub(crate) fn copy_item(kind: &str, item: &Value, processes: &[String]) -> Value {
    let mut copy = item.clone();
    match kind {
        "Client" | "Node" => copy["name"] = unused_letter(processes).into(),
        "Resource" => copy["name"] = unused_resource_name(processes).into(),
        _ => {}
    }
    copy
}

/// Returns the first letter that is not a process's name, or else a name such as "client-2".
fn unused_letter(processes: &[String]) -> String {
    let letter = ('A'..='Z').map(String::from).find(|name| !processes.contains(name));
    letter.unwrap_or_else(|| unused_numbered_name(processes, "client-"))
}

/// Returns "storage", with a number appended if that name is taken.
fn unused_resource_name(processes: &[String]) -> String {
    let name = "storage".to_owned();
    if processes.contains(&name) { unused_numbered_name(processes, &name) } else { name }
}

fn unused_numbered_name(processes: &[String], prefix: &str) -> String {
    let mut names = (2..).map(|number| format!("{prefix}{number}"));
    names.find(|name| !processes.contains(name)).expect("the numbers never end")
}

/// Returns a new step with default values.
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

/// Returns a new fault with default values. `process` names a resource for `forget_fence`, and a
/// client or replica for the other faults. `fault` is the fault's key in the file, or "isolation"
/// for a partition that cuts a process off from all others.
pub(crate) fn new_fault(fault: &str, process: &str) -> Value {
    let template = match fault {
        "delay" => r#"{"delay":{"message":"$.write#1","by":"1s"}}"#,
        "drop" => r#"{"drop":{"message":"$.write#1"}}"#,
        "duplicate" => r#"{"duplicate":{"message":"$.write#1","after":"1s"}}"#,
        "slow" => r#"{"slow":{"between":["$","service"],"one_way":"1s"},"at":"1s","for":"2s"}"#,
        "crash" => r#"{"crash":{"process":"$","restart_after":"2s"},"at":"1s"}"#,
        "shutdown" => r#"{"shutdown":{"process":"$","restart_after":"2s"},"at":"1s"}"#,
        "forget_fence" => r#"{"forget_fence":{"resource":"$"},"at":"1s"}"#,
        "isolation" => r#"{"partition":"$","at":"1s","for":"1s"}"#,
        "service" => return new_service_fault("restart"),
        _ => r#"{"partition":{"between":["$","service"]},"at":"1s","for":"2s"}"#,
    };
    from_template(template, process)
}

/// Returns a new lock service fault with default values.
pub(crate) fn new_service_fault(keyword: &str) -> Value {
    let effect =
        System::ALL.iter().find_map(|system| system.fault(keyword)).map(|fault| fault.effect);
    let template = match effect {
        Some(FaultEffect::Stall) => r#"{"service":"$","at":"1s","for":"2s"}"#,
        Some(FaultEffect::StepClock) => r#"{"service":"$","at":"1s","by":"1s"}"#,
        _ => r#"{"service":"$","at":"1s"}"#,
    };
    from_template(template, keyword)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::form::Field;
    use crate::app::{Path, ValueEdit};
    use leaseline::course::gallery::gallery_entry;
    use leaseline::scenario::Document;

    fn gallery(name: &str) -> Scenario {
        Document::parse(gallery_entry(name).unwrap().json).unwrap().scenario
    }

    fn names() -> Vec<String> {
        ["A", "B", "service", "storage"].map(str::to_owned).to_vec()
    }

    /// Asserts that a scenario with this client and fault is valid.
    #[track_caller]
    fn assert_valid(client: &Value, fault: Option<Value>) {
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
    fn every_new_item_is_valid() {
        let client = new_item("Client", &gallery("paused-holder"));
        assert_valid(&client, None);

        for action in Field::root().property("clients").item().property("steps").item().variants() {
            // A step that needs a lease comes after one that acquires it.
            let steps = json!([{ "acquire": {} }, new_step(action, "A")]);
            assert_valid(&json!({ "name": "C", "steps": steps }), None);
        }

        for fault in Field::root().property("faults").item().variants() {
            let value = new_fault(fault, if fault == "forget_fence" { "storage" } else { "A" });
            assert!(value.get(fault).is_some(), "{fault} has no template");
            assert_valid(&client, Some(value));
        }
        for fault in System::default().faults() {
            assert_valid(&client, Some(new_service_fault(fault.keyword)));
        }

        let pause = new_item("Pause", &gallery("paused-holder"));
        assert_valid(
            &json!({ "name": "C", "pauses": [pause] , "steps": [{ "work": "1s" }] }),
            None,
        );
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
    fn new_process_gets_a_unique_name() {
        assert_eq!(new_item("Client", &gallery("paused-holder"))["name"], "C");
        assert_eq!(new_item("Resource", &gallery("paused-holder"))["name"], "storage2");
        let storage = json!({ "name": "storage" });
        assert_eq!(copy_item("Resource", &storage, &names())["name"], "storage2");
        let copy = copy_item("Client", &json!({ "name": "A", "starts": "1s" }), &names());
        assert_eq!(copy, json!({ "name": "C", "starts": "1s" }));
        assert_eq!(copy_item("Step", &json!({ "work": "1s" }), &names()), json!({ "work": "1s" }));
    }

    #[test]
    fn titles_describe_their_items() {
        assert_eq!(item_title("Client", 0, &json!({ "name": "A" })), "A");
        assert_eq!(item_title("Step", 2, &json!({ "label": "l", "work": "3s" })), "Work: 3s");
        let write = json!({ "write": { "value": "x", "token": "none" } });
        assert_eq!(item_title("Step", 2, &write), "Write: x");
        assert_eq!(item_title("Step", 2, &json!({ "write": { "add": 20 } })), "Write: add 20");
        assert_eq!(item_title("Fault", 0, &new_fault("drop", "A")), "Drop: A.write#1");
        assert_eq!(item_title("Pause", 0, &json!({ "at": "1s" })), "Pause at 1s");
    }
}
