//! What can be added to a scenario at an instant: clients, pauses, faults.

use crate::app::edit::new_pause;
use crate::app::{
    App, Edit, Path, Selection, ValueEdit, editable_processes, form, process_name,
    process_to_disturb,
};
use leaseline::id::ProcessId;
use leaseline::time::Instant;
use leaseline::trace::describe::capitalized;
use serde_json::{Value, json};

/// One thing that can be added.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Addition {
    /// Its name for tests: `pause B`, `crash`.
    pub word: String,
    /// What the menu says.
    pub label: String,
    /// The change to the scenario.
    pub edit: Edit,
    /// What is selected then, so that it can be changed.
    pub selects: Option<Selection>,
    /// Whether it begins at the instant.
    pub has_instant: bool,
}

/// The faults of a client, with their labels.
const CLIENT_FAULTS: [(&str, &str); 3] = [
    ("partition", "partition from the lock service"),
    ("slow", "slow link to the lock service"),
    ("crash", "crash"),
];

/// The same of a replica.
const REPLICA_FAULTS: [(&str, &str); 2] =
    [("isolation", "cut off from everybody"), ("crash", "crash")];

/// Another client, a pause for each client or replica, faults of the selected one (or of the first), and
/// faults of the lock service or of the group.
pub(crate) fn additions(app: &App, at: Instant) -> Vec<Addition> {
    let scenario = app.scenario();
    let selected = process_to_disturb(app.selection(), scenario);
    let name = process_name(scenario, selected);
    let process_fault = |(word, label): (&str, &str)| {
        fault(app, at, word, format!("{name}: {label}"), form::new_fault(word, name))
    };
    let mut all = vec![client(app)];
    all.extend(editable_processes(scenario).map(|process| {
        let name = process_name(scenario, process);
        Addition {
            word: format!("pause {name}"),
            label: format!("Pause of {name}"),
            edit: Edit::AddPause { client: process, pause: new_pause(scenario, at) },
            selects: None,
            has_instant: true,
        }
    }));
    if scenario.group.is_none() {
        all.extend(CLIENT_FAULTS.map(process_fault));
        all.extend(scenario.service.system.faults().map(|kind| {
            fault(app, at, kind.word, capitalized(kind.title), form::new_service_fault(kind.word))
        }));
    } else if selected >= scenario.clients.len() {
        all.extend(REPLICA_FAULTS.map(process_fault));
    }
    all.extend(among_replicas(app, at, ProcessId(selected as u8)));
    all
}

fn client(app: &App) -> Addition {
    let n_clients = app.scenario().clients.len();
    let path = Path::default().key("clients").item(n_clients);
    Addition {
        word: "client".to_owned(),
        label: "Another client".to_owned(),
        edit: Edit::Value(path, ValueEdit::Insert(form::new_item("Client", app.scenario()))),
        selects: Some(Selection::Process(n_clients)),
        has_instant: false,
    }
}

fn fault(app: &App, at: Instant, word: &str, label: String, mut value: Value) -> Addition {
    let n_faults = app.scenario().faults.len();
    value["at"] = at.to_string().into();
    let path = Path::default().key("faults").item(n_faults);
    Addition {
        word: word.to_owned(),
        label,
        edit: Edit::Value(path, ValueEdit::Insert(value)),
        selects: Some(Selection::Fault(n_faults)),
        has_instant: true,
    }
}

/// What can happen between the first leader and the selected replica, or any other if the leader is
/// selected: their link is cut, or the leader hands over.
fn among_replicas(app: &App, at: Instant, selected: ProcessId) -> Vec<Addition> {
    let run_info = &app.shown().plan().run_info;
    let group = app.scenario().group.as_ref();
    let Some((group, leader)) = group.and_then(|it| Some((it, it.start.leader.as_deref()?))) else {
        return Vec::new();
    };
    let followers: Vec<_> = run_info.nodes().filter(|it| run_info.name(*it) != leader).collect();
    let is_follower = followers.contains(&selected);
    let others = followers.iter().filter(|it| !is_follower || **it == selected);
    let others = others.map(|it| run_info.name(*it));
    let both = others.flat_map(|other| {
        let cut = json!({ "partition": { "between": [leader, other] }, "for": "1s" });
        let label = format!("Link between {leader} and {other} is cut");
        // A leader hands over only once.
        let place = group.transfers.iter().position(|it| it.from == leader);
        let path = Path::default().key("group").key("transfers");
        let transfer = json!({ "at": at.to_string(), "from": leader, "to": other });
        let selects = Some(Selection::Transfer(place.unwrap_or(group.transfers.len())));
        let edit = match place {
            Some(place) => Edit::Value(path.item(place), ValueEdit::Put(transfer)),
            None => Edit::Value(path.item(group.transfers.len()), ValueEdit::Insert(transfer)),
        };
        let transfer = Addition {
            word: format!("transfer {other}"),
            label: match place {
                Some(_) => format!("{leader} hands over to {other} instead"),
                None => format!("{leader} hands over to {other}"),
            },
            edit,
            selects,
            has_instant: true,
        };
        [fault(app, at, &format!("link {other}"), label, cut), transfer]
    });
    both.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{Command, page};
    use leaseline::scenario::gallery;

    #[test]
    fn whatever_can_be_added_fits_into_every_scenario_of_the_gallery() {
        for entry in gallery() {
            let app = page(entry.name);
            for one in additions(&app, Instant::from_micros(500_000)) {
                let mut changed = app.clone();
                changed.apply(Command::Edit(one.edit));
                let said = changed.panels.notice.as_ref();
                assert_eq!(said, None, "{}: {}", entry.name, one.label);
                assert!(changed.scenario() != app.scenario(), "{}: {}", entry.name, one.label);
            }
        }
    }

    #[test]
    fn a_leaders_links_are_cut_and_it_hands_over() {
        let words = |app: &App| -> Vec<String> {
            let all = additions(app, Instant::from_micros(500_000));
            all.into_iter().map(|it| it.word).filter(|it| it.contains(['B', 'C'])).collect()
        };
        let mut app = page("leader-paused");
        let of_leader = ["pause B", "pause C", "link B", "transfer B", "link C", "transfer C"];
        assert_eq!(words(&app), of_leader, "the pause of A is selected");
        app.apply(Command::Select(Some(Selection::Process(app.scenario().clients.len() + 2))));
        assert_eq!(words(&app), ["pause B", "pause C", "link C", "transfer C"]);
    }
}
