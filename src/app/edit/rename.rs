//! Renames a process and all references to it.

use crate::app::edit::client::replace_name;
use crate::app::edit::operation::for_each_write;
use crate::app::edit::schema::{Field, FieldKind};
use leaseline_engine::scenario::{Scenario, message_client, print};
use serde_json::Value;

/// Serializes the scenario with a process renamed. The JSON Schema determines which strings refer
/// to a process.
pub(super) fn rename(scenario: &Scenario, old: &str, new: &str) -> Value {
    let mut scenario = scenario.clone();
    // A client's identity defaults to its name, and other clients may share that identity.
    // Rename the shared identity too, so that those clients still match the renamed one.
    if scenario.clients.iter().any(|client| client.name == old && client.identity.is_none()) {
        let identities = scenario.clients.iter_mut().flat_map(|client| &mut client.identity);
        for identity in identities.filter(|identity| *identity == old) {
            new.clone_into(identity);
        }
    }

    // A value such as "A's data" should go on naming its writer.
    for client in scenario.clients.iter_mut().filter(|client| client.name == old) {
        for_each_write(&mut client.steps, &mut |write| {
            replace_name(&mut write.value, old, new);
        });
    }

    let mut value = print(&scenario);
    replace(&mut value, Field::root(), old, new);
    value
}

/// Renames the process in every string within `value` that its schema, `field`, marks as a process
/// name or a message name.
fn replace(value: &mut Value, field: Field, old: &str, new: &str) {
    match value {
        Value::Array(items) => {
            items.iter_mut().for_each(|item| replace(item, field.item(), old, new))
        }
        Value::Object(object) => {
            for (key, value) in object {
                replace(value, field.property(key), old, new);
            }
        }
        Value::String(text) => {
            // The string may abbreviate a list or an object, as in `"partition": "A"`.
            let field = field.short_form().unwrap_or(field);
            let has_name = field.type_name() == "ProcessName" || field.kind() == FieldKind::Message;
            // Either way, the string starts with the process: `A`, or `A.write#1`.
            let process = message_client(text).unwrap_or(text);
            if has_name && process == old {
                text.replace_range(..old.len(), new);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use crate::app::command::Command;
    use crate::app::edit::{Edit, Path, ValueEdit};
    use crate::app::state::{App, page};
    use leaseline_course::gallery::gallery;
    use leaseline_engine::scenario::{Document, print};

    const SCENARIO: &str = r#"{
        "leaseline": 1, "title": "t",
        "resources": [{ "name": "storage" }],
        "network": { "links": [{ "between": ["A", "storage"], "one_way": "1s" }] },
        "clients": [
            { "name": "A", "steps": [
                { "acquire": {} },
                { "repeat": { "times": 2, "steps": [
                    { "write": { "value": "plan A", "to": "storage" } }
                ] } },
                { "read": { "from": "storage" } }
            ] },
            { "name": "B", "identity": "A", "steps": [
                { "acquire": {} }, { "fence_out": { "client": "A", "from": "storage" } }
            ] }
        ],
        "faults": [
            { "delay": { "message": "A.write#1", "by": "1s" } },
            { "partition": { "between": ["A", "service"] }, "at": "1s" },
            { "partition": { "from": "storage", "to": "A" }, "at": "1s" },
            { "partition": "A", "at": "1s" },
            { "crash": { "process": "A" }, "at": "9s" }
        ]
    }"#;

    /// Renames the first item of `list`, and returns the app and its scenario as JSON.
    fn renamed(list: &str, name: &str) -> (App, String) {
        let mut app = page("paused-holder");
        app.apply(Command::Load(SCENARIO.to_owned()));
        let path = Path::default().key(list).item(0).key("name");
        app.apply(Command::Edit(Edit::Value(path, ValueEdit::Put(name.into()))));
        let text = print(app.scenario()).to_string();
        (app, text)
    }

    #[test]
    fn updates_every_reference_in_one_undo_step() {
        let (mut app, text) = renamed("clients", "worker");
        assert_eq!(app.panels.notice, None);
        assert!(!text.contains("\"A\""), "{text}");
        assert!(text.contains("plan A"), "a value is not a reference: {text}");
        assert!(text.contains("worker.write#1"), "{text}");
        app.apply(Command::Undo);
        assert!(!app.document.is_edited());
        let (_, text) = renamed("resources", "disk");
        assert!(!text.contains("storage"), "{text}");
    }

    #[test]
    fn names_may_contain_spaces_and_dots() {
        let (mut app, _) = renamed("clients", "storage.eu 1");
        let path = |list| Path::default().key(list).item(0).key("name");
        app.apply(Command::Edit(Edit::Value(path("resources"), ValueEdit::Put("disk".into()))));
        app.apply(Command::Edit(Edit::Value(path("clients"), ValueEdit::Put("注文 1".into()))));
        let text = print(app.scenario()).to_string();
        assert!(text.contains("注文 1.write#1") && !text.contains("storage"), "{text}");
    }

    #[test]
    fn every_process_in_the_gallery_can_be_renamed() {
        let root = Path::default();
        for entry in gallery() {
            let mut scenario = Document::parse(entry.json).unwrap().scenario;
            let value = print(&scenario);
            for list in
                [root.key("clients"), root.key("resources"), root.key("group").key("replicas")]
            {
                for path in (0..).map(|index| list.item(index).key("name")) {
                    let Some(old) = path.get(&value).and_then(|name| name.as_str()) else { break };
                    let result =
                        ValueEdit::Put(format!("new-{old}").into()).apply(&path, &mut scenario);
                    assert_eq!(result, Ok(()), "{}: {path}", entry.name);
                }
            }
        }
    }

    #[test]
    fn rejects_a_duplicate_name() {
        let (app, _) = renamed("clients", "B");
        assert!(app.panels.notice.is_some() && !app.document.is_edited());
    }
}
