//! Puts a counterexample of the search on the user's own timeline.

use std::rc::Rc;

use leaseline_engine::{Scenario, Verdict};

use crate::app::describe;
use crate::app::edit::Edit;

/// Returns the edit that gives `own` the schedule of `harmful`. Returns `None` unless a simulation
/// shows that the harm also happens with all of the user's clients.
pub(crate) fn attack(own: &Scenario, harmful: &Scenario, summary: &str) -> Option<Edit> {
    let attacked =
        [Bystanders::Stay, Bystanders::StartLast].into_iter().find_map(|bystanders| {
            let scenario = with_all_clients(own, harmful, bystanders);
            let report = scenario.run().ok()?.report;
            // The search ends its run soon after the harm, but a cure needs the rest of the story.
            let longer = report.cut_off.and_then(|_| scenario.running_past(report.history.end));
            (report.verdict == Verdict::Harmful).then(|| longer.unwrap_or(scenario))
        })?;

    let mut sentences = vec![summary.to_owned()];
    for (index, client) in attacked.clients.iter().enumerate() {
        let name = describe::leading_name(&client.name);
        let start = client.starts.unwrap_or_default();
        match own.clients.get(index) {
            None => sentences.push(format!("{name} is another instance of the same program.")),
            Some(old) if old.starts.unwrap_or_default() != start => sentences
                .push(format!("{name} now starts at {}.", attacked.time_format().instant(start))),
            Some(_) => {}
        }
    }
    sentences.push("Undo brings back your run.".to_owned());
    Some(Edit::Attack(Rc::new(attacked), sentences.join(" ")))
}

/// What to do with the clients that the search left out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Bystanders {
    Stay,
    StartLast,
}

/// Returns `harmful` with the clients of `own` in their order, followed by any extra instances.
fn with_all_clients(own: &Scenario, harmful: &Scenario, bystanders: Bystanders) -> Scenario {
    let mut scenario = Scenario { clients: own.clients.clone(), ..harmful.clone() };
    for client in &mut scenario.clients {
        client.pauses.clear();
        if bystanders == Bystanders::StartLast {
            client.starts = harmful.until;
        }
    }
    // A client without steps only stands in for one that was left out.
    for staged in harmful.clients.iter().filter(|client| !client.steps.is_empty()) {
        match scenario.clients.iter_mut().find(|client| client.name == staged.name) {
            Some(client) => client.clone_from(staged),
            None => scenario.clients.push(staged.clone()),
        }
    }

    let added_links = harmful.network.links.iter().filter(|link| !own.network.links.contains(link));
    scenario.network.links = own.network.links.iter().chain(added_links).cloned().collect();
    scenario
}
