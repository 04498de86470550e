//! Renaming a process, with everything that refers to it.

use leaseline::scenario::{Action, Cut, Fault, Scenario, Step};

/// Gives the client, node or resource called `old` another name, and changes every reference to it.
pub(super) fn rename(scenario: &mut Scenario, old: &str, new: &str) {
    let swap = |name: &mut String| {
        if name == old {
            new.clone_into(name);
        }
    };
    // A client without an identity of its own goes by its name; others may share that identity.
    let is_identity = scenario.clients.iter().any(|it| it.name == old && it.identity.is_none());
    for client in &mut scenario.clients {
        swap(&mut client.name);
        client.connects_to.iter_mut().for_each(swap);
        if is_identity {
            client.identity.iter_mut().for_each(swap);
        }
        steps(&mut client.steps, &swap);
    }
    scenario.resources.iter_mut().for_each(|resource| swap(&mut resource.name));
    scenario.service.nodes.iter_mut().for_each(|node| swap(&mut node.name));
    scenario.network.links.iter_mut().flat_map(|link| &mut link.between).for_each(swap);
    for fault in &mut scenario.faults {
        match fault {
            Fault::Delay { message, .. }
            | Fault::Drop { message }
            | Fault::Duplicate { message, .. } => {
                if let Some((client, rest)) = message.split_once('.')
                    && client == old
                {
                    *message = format!("{new}.{rest}");
                }
            }
            Fault::Partition { cut: Cut::Between(pair), .. }
            | Fault::Slow { between: pair, .. } => {
                pair.iter_mut().for_each(swap);
            }
            Fault::Partition { cut: Cut::OneWay { from, to }, .. } => {
                swap(from);
                swap(to);
            }
            Fault::Partition { cut: Cut::All(name), .. } | Fault::Crash { process: name, .. } => {
                swap(name);
            }
            Fault::Service { .. } => {}
        }
    }
}

fn steps(list: &mut [Step], swap: &impl Fn(&mut String)) {
    for step in list {
        match &mut step.action {
            Action::Read { from, .. } => from.iter_mut().for_each(swap),
            Action::Write(write) => write.to.iter_mut().for_each(swap),
            Action::FenceOut { client, from } => {
                swap(client);
                from.iter_mut().for_each(swap);
            }
            Action::Repeat { steps: inner, .. } => steps(inner, swap),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::app::{Address, App, Command, Edit, Path, ValueEdit};
    use leaseline::scenario::print;

    const SCENARIO: &str = r#"{
        "leaseline": 1, "title": "t",
        "resources": [{ "name": "storage" }],
        "network": { "links": [{ "between": ["A", "storage"], "one_way": "1s" }] },
        "clients": [
            { "name": "A", "steps": [
                { "acquire": {} },
                { "repeat": { "times": 2, "steps": [{ "write": { "value": "A", "to": "storage" } }] } },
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

    fn renamed(list: &str, name: &str) -> (App, String) {
        let mut app = App::new(&Address::default());
        app.apply(Command::Load(SCENARIO.to_owned()));
        let path = Path::default().key(list).item(0).key("name");
        app.apply(Command::Edit(Edit::Value(path, ValueEdit::Put(name.into()))));
        let text = print(app.scenario()).to_string();
        (app, text)
    }

    #[test]
    fn every_reference_follows_in_one_undo_step() {
        let (mut app, text) = renamed("clients", "worker");
        assert_eq!(app.panels.notice, None);
        // What it writes is a value and no reference.
        assert_eq!(text.matches("\"A\"").count(), 1, "{text}");
        assert!(text.contains("worker.write#1"), "{text}");
        app.apply(Command::Undo);
        assert!(!app.document.is_edited());
        let (_, text) = renamed("resources", "disk");
        assert!(!text.contains("storage"), "{text}");
    }

    #[test]
    fn a_name_that_another_process_has_is_refused() {
        let (app, _) = renamed("clients", "B");
        assert!(app.panels.notice.is_some() && !app.document.is_edited());
    }
}
