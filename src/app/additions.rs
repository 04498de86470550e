//! The options of the Add menu: clients, pauses and faults.

use crate::app::edit::new_pause;
use crate::app::{
    App, Edit, Path, Selection, ValueEdit, editable_processes, fault_target, form, process_name,
};
use leaseline::id::ProcessId;
use leaseline::time::Instant;
use leaseline::trace::describe::capitalized;
use serde_json::{Value, json};

/// An option of the Add menu.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Addition {
    /// The name that tests use, such as `pause B` or `crash`.
    pub test_id: String,
    /// The menu label.
    pub label: String,
    /// The change to the scenario.
    pub edit: Edit,
    /// The item to select after the edit.
    pub selection: Option<Selection>,
    /// Whether the item starts at the instant that was passed to [`additions`].
    pub is_timed: bool,
}

/// The faults of a client, with their labels.
const CLIENT_FAULTS: [(&str, &str); 3] = [
    ("partition", "partition from the lock service"),
    ("slow", "slow link to the lock service"),
    ("crash", "crash"),
];

/// The faults of a replica, with their labels.
const REPLICA_FAULTS: [(&str, &str); 2] =
    [("isolation", "isolate from the network"), ("crash", "crash")];

/// Returns everything that can be added at `at`: a client, a pause for each client or replica,
/// faults of the selected process, faults of the lock service or group, and a restart of each fenced
/// resource.
pub(crate) fn additions(app: &App, at: Instant) -> Vec<Addition> {
    let scenario = app.scenario();
    let selected = fault_target(app.selection(), scenario);
    let name = process_name(scenario, selected);
    let process_fault = |(keyword, label): (&str, &str)| {
        fault(app, at, keyword, format!("{name}: {label}"), form::new_fault(keyword, name))
    };
    let mut options = vec![client(app)];
    options.extend(editable_processes(scenario).map(|process| {
        let name = process_name(scenario, process);
        Addition {
            test_id: format!("pause {name}"),
            label: format!("Pause of {name}"),
            edit: Edit::AddPause { process, pause: new_pause(scenario, at) },
            selection: None,
            is_timed: true,
        }
    }));
    if scenario.group.is_none() {
        options.extend(CLIENT_FAULTS.map(process_fault));
        options.extend(scenario.service.system.faults().map(|kind| {
            fault(
                app,
                at,
                kind.keyword,
                capitalized(kind.title),
                form::new_service_fault(kind.keyword),
            )
        }));
    } else if selected >= scenario.clients.len() {
        options.extend(REPLICA_FAULTS.map(process_fault));
    }
    options.extend(replica_faults(app, at, ProcessId(selected as u8)));
    let run_info = &app.shown().plan().run_info;
    let fenced = run_info.resources().filter(|resource| run_info.compares_tokens(*resource));
    options.extend(fenced.map(|resource| {
        let name = run_info.name(resource);
        let label = format!("{name}: restart and forget the fence");
        fault(
            app,
            at,
            &format!("forget-fence {name}"),
            label,
            form::new_fault("forget_fence", name),
        )
    }));
    options
}

fn client(app: &App) -> Addition {
    let client_count = app.scenario().clients.len();
    let path = Path::default().key("clients").item(client_count);
    Addition {
        test_id: "client".to_owned(),
        label: "Another client".to_owned(),
        edit: Edit::Value(path, ValueEdit::Insert(form::new_item("Client", app.scenario()))),
        selection: Some(Selection::Process(client_count)),
        is_timed: false,
    }
}

fn fault(app: &App, at: Instant, test_id: &str, label: String, mut value: Value) -> Addition {
    let fault_count = app.scenario().faults.len();
    value["at"] = at.to_string().into();
    let path = Path::default().key("faults").item(fault_count);
    Addition {
        test_id: test_id.to_owned(),
        label,
        edit: Edit::Value(path, ValueEdit::Insert(value)),
        selection: Some(Selection::Fault(fault_count)),
        is_timed: true,
    }
}

/// Returns a partition and a leader transfer between the initial leader and the selected follower.
/// If no follower is selected, returns both options for every follower.
fn replica_faults(app: &App, at: Instant, selected: ProcessId) -> Vec<Addition> {
    let run_info = &app.shown().plan().run_info;
    let group = app.scenario().group.as_ref();
    let Some((group, leader)) =
        group.and_then(|group| Some((group, group.start.leader.as_deref()?)))
    else {
        return Vec::new();
    };
    let followers: Vec<_> =
        run_info.nodes().filter(|node| run_info.name(*node) != leader).collect();
    let is_follower = followers.contains(&selected);
    let others = followers.iter().filter(|node| !is_follower || **node == selected);
    let others = others.map(|node| run_info.name(*node));
    let pairs = others.flat_map(|other| {
        let partition = json!({ "partition": { "between": [leader, other] }, "for": "1s" });
        let label = format!("Partition between {leader} and {other}");
        // A leader can have only one transfer, so a new transfer replaces the existing one.
        let index = group.transfers.iter().position(|transfer| transfer.from == leader);
        let path = Path::default().key("group").key("transfers");
        let transfer = json!({ "at": at.to_string(), "from": leader, "to": other });
        let selection = Some(Selection::Transfer(index.unwrap_or(group.transfers.len())));
        let edit = match index {
            Some(index) => Edit::Value(path.item(index), ValueEdit::Put(transfer)),
            None => Edit::Value(path.item(group.transfers.len()), ValueEdit::Insert(transfer)),
        };
        let transfer = Addition {
            test_id: format!("transfer {other}"),
            label: match index {
                Some(_) => format!("Leader transfer to {other} instead"),
                None => format!("Leader transfer to {other}"),
            },
            edit,
            selection,
            is_timed: true,
        };
        [fault(app, at, &format!("link {other}"), label, partition), transfer]
    });
    pairs.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Command, page};
    use leaseline::scenario::gallery;

    #[test]
    fn every_addition_is_valid_in_every_gallery_scenario() {
        for entry in gallery() {
            let app = page(entry.name);
            for addition in additions(&app, Instant::from_micros(500_000)) {
                let mut changed = app.clone();
                changed.apply(Command::Edit(addition.edit));
                let notice = changed.panels.notice.as_ref();
                assert_eq!(notice, None, "{}: {}", entry.name, addition.label);
                assert!(changed.scenario() != app.scenario(), "{}: {}", entry.name, addition.label);
            }
        }
    }

    #[test]
    fn offers_partitions_and_transfers_for_the_leader() {
        let ids = |app: &App| -> Vec<String> {
            let options = additions(app, Instant::from_micros(500_000));
            options
                .into_iter()
                .map(|addition| addition.test_id)
                .filter(|id| id.contains(['B', 'C']))
                .collect()
        };
        let mut app = page("leader-paused");
        let for_leader = ["pause B", "pause C", "link B", "transfer B", "link C", "transfer C"];
        assert_eq!(ids(&app), for_leader, "A's pause is selected");
        app.apply(Command::Select(Some(Selection::Process(app.scenario().clients.len() + 2))));
        assert_eq!(ids(&app), ["pause B", "pause C", "link C", "transfer C"]);
    }

    #[test]
    fn restarting_a_fenced_resource_lets_the_stale_write_through() {
        let mut app = page("paused-holder");
        let restart = additions(&app, Instant::from_micros(14_000_000)).pop().unwrap();
        assert_eq!(restart.test_id, "forget-fence storage");
        app.apply(Command::Edit(restart.edit));
        assert_eq!(app.shown().run().report.verdict, leaseline::Verdict::Violated);
    }
}
