//! Rules for expectations.

use crate::codec::{quoted, unknown};
use crate::scenario::error::Path;
use crate::scenario::{Errors, Expectation, Scenario};

/// Reports the names in an expectation that the scenario does not define.
pub(in crate::scenario) fn expectation(
    expected: &Expectation,
    path: &Path<'_>,
    scenario: &Scenario,
    errors: &mut Errors,
) {
    let clients: Vec<&str> = scenario.clients.iter().map(|client| client.name.as_str()).collect();
    let resources: Vec<&str> =
        scenario.resources.iter().map(|resource| resource.name.as_str()).collect();
    let mut check_name = |name: Option<&String>, noun: &str, known: &[&str], path: Path<'_>| {
        if let Some(name) = name.filter(|name| !known.contains(&name.as_str())) {
            errors.add(path, format!("{} (found {})", unknown(name, noun, known), quoted(name)));
        }
    };

    let list = path.key("grants");
    for (i, grant) in expected.grants.iter().flatten().enumerate() {
        check_name(grant.client.as_ref(), "client", &clients, list.item(i).key("client"));
    }

    let list = path.key("writes");
    for (i, write) in expected.writes.iter().flatten().enumerate() {
        let entry = list.item(i);
        check_name(write.client.as_ref(), "client", &clients, entry.key("client"));
        check_name(write.resource.as_ref(), "resource", &resources, entry.key("resource"));
    }

    let replicas: Vec<&str> = scenario.nodes().iter().map(|node| node.name.as_str()).collect();
    let list = path.key("leaders");
    for (i, leader) in expected.leaders.iter().flatten().enumerate() {
        check_name(leader.replica.as_ref(), "replica", &replicas, list.item(i).key("replica"));
    }

    let list = path.key("reads");
    for (i, read) in expected.reads.iter().flatten().enumerate() {
        check_name(read.client.as_ref(), "client", &clients, list.item(i).key("client"));
    }

    let list = path.key("data");
    for (name, _) in &expected.data {
        check_name(Some(name), "resource", &resources, list.key(name));
    }

    let list = path.key("tallies");
    for name in expected.tallies.keys() {
        check_name(Some(name), "resource", &resources, list.key(name));
    }

    let list = path.key("holder_at");
    for (at, holder) in &expected.holder_at {
        check_name(holder.as_ref(), "client", &clients, list.key(&at.to_string()));
    }
}
