//! Finds the writes that belong together, although they go to different resources.
//!
//! A round of a repeat is a job of its own if it makes a sale, or if it adds to several resources and
//! is complete: its additions cancel out, or the program only repeats them. Any other write belongs
//! to the job around it, or else to the rest of its program.

use std::collections::BTreeMap;

use crate::sim::id::{ProcessId, Round};
use crate::trace::{Job, RunInfo, WriteInfo};

/// Returns the jobs that change more than one resource.
pub(super) fn find(run_info: &RunInfo) -> Vec<Job> {
    if run_info.numeric.is_empty() || !run_info.writes_to_several_resources() {
        return Vec::new();
    }
    run_info.clients().flat_map(|client| jobs_of(run_info, client)).collect()
}

fn jobs_of(run_info: &RunInfo, client: ProcessId) -> Vec<Job> {
    // A Raft group's own register is not among the resources.
    let is_at_resource = |write: &&WriteInfo| run_info.resources().any(|it| it == write.resource);
    let writes = || run_info.programs[client.index()].writes.iter().filter(is_at_resource);
    let is_addition = |write: &WriteInfo| run_info.addition(client, write.n).is_some();

    let mut rounds = BTreeMap::<Round, Vec<&WriteInfo>>::new();
    for write in writes().filter(|write| is_addition(write)) {
        if let Some(round) = write.enclosing_round {
            rounds.entry(round).or_default().push(write);
        }
    }
    let changes = |additions: &[&WriteInfo]| -> Vec<_> {
        additions.iter().map(|it| (it.resource, run_info.addition(client, it.n))).collect()
    };
    let first_round = rounds.values().next().map(|additions| changes(additions));
    let only_repeats = rounds.values().all(|additions| Some(changes(additions)) == first_round)
        && writes().all(|write| write.enclosing_round.is_some() || !is_addition(write));
    rounds.retain(|_, additions| {
        let amounts = additions.iter().filter_map(|write| run_info.addition(client, write.n));
        let is_complete = only_repeats || amounts.map(i128::from).sum::<i128>() == 0;
        (is_complete && spans_resources(additions)) || additions.iter().any(|write| write.is_sale)
    });

    let sells = writes().any(|write| write.is_sale);
    let mut jobs = BTreeMap::<Option<Round>, Vec<&WriteInfo>>::new();
    for write in writes() {
        let own_round = write.enclosing_round.filter(|round| rounds.contains_key(round));
        let contains_write = |round: &Round| (round.start..round.end).contains(&write.step.index());
        let round = own_round.or_else(|| rounds.keys().copied().rfind(contains_write));

        let parts = jobs.entry(round).or_default();
        let is_effect = sells && run_info.has_effects(write.resource);
        if is_addition(write) || is_effect || parts.iter().any(|part| part.is_sale) {
            parts.push(write);
        }
    }

    let jobs = jobs.into_values().filter(|parts| spans_resources(parts));
    jobs.map(|parts| Job { client, parts: parts.iter().map(|part| part.n).collect() }).collect()
}

fn spans_resources(writes: &[&WriteInfo]) -> bool {
    writes.iter().any(|write| write.resource != writes[0].resource)
}
