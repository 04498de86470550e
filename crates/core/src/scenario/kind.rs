//! Determines the kind of each resource.

use std::collections::BTreeSet;

use crate::model::resource::{Check, ResourceKind};
use crate::scenario::{Action, Scenario, Step, Write};

impl Scenario {
    /// Returns the kind of the resource at `index`, which decides what counts as harm.
    ///
    /// A declared `register` or `effects` always applies, and `initial` implies a register. Any
    /// other resource is a log, except in two cases that describe effects:
    ///
    /// - The resource is `external` and declares no kind.
    /// - The writers share one job, meaning that one of them writes all the values, and either
    ///   every write has an idempotency key or the resource is `external`. Files that predate the
    ///   `effects` kind describe a billing job this way.
    ///
    /// Neither case applies if a program repeats a value, because the value then cannot identify
    /// a single effect.
    ///
    /// # Panics
    ///
    /// Panics if the scenario has no resource at `index`.
    #[doc(hidden)]
    pub fn resource_kind(&self, index: usize) -> ResourceKind {
        let resource = &self.resources[index];
        match resource.kind {
            Some(kind @ (ResourceKind::Register | ResourceKind::Effects)) => return kind,
            None if resource.initial.is_some() => return ResourceKind::Register,
            Some(ResourceKind::Log) | None => {}
        }

        // For each client that writes to the resource, the values that it writes.
        let mut value_sets = Vec::new();
        let mut all_have_keys = true;
        let mut repeats_value = false;
        for client in &self.clients {
            let mut values = BTreeSet::new();
            visit_writes(&client.steps, 1, &mut |write, runs| {
                if self.resource_written_by(write) == Some(index) {
                    all_have_keys &= write.idempotency_key.is_some();
                    repeats_value |= runs > 1 || !values.insert(&write.value);
                }
            });
            if !values.is_empty() {
                value_sets.push(values);
            }
        }

        let is_external =
            resource.check.as_ref().is_some_and(|checks| checks.contains(Check::External));
        let largest_set = value_sets.iter().max_by_key(|values| values.len());
        let one_client_writes_all = largest_set.is_some_and(|largest| {
            value_sets.iter().flatten().all(|value| largest.contains(value))
        });
        let is_one_job = one_client_writes_all && (all_have_keys || is_external);
        let has_effects = is_one_job || (is_external && resource.kind.is_none());
        if has_effects && !repeats_value { ResourceKind::Effects } else { ResourceKind::Log }
    }

    /// Returns the index of the resource that applies `write`. Returns `None` for a Raft group's
    /// own register and for an unknown resource.
    pub(crate) fn resource_written_by(&self, write: &Write) -> Option<usize> {
        let name = match (&write.to, &self.group) {
            (Some(name), _) => name,
            (None, Some(group)) => group.writes_to.as_ref()?,
            (None, None) => &self.resources.first()?.name,
        };
        self.resources.iter().position(|resource| resource.name == *name)
    }
}

/// Calls `visit` with each write step and the number of times that it runs, given that `steps` as
/// a whole runs `runs` times.
fn visit_writes<'a>(steps: &'a [Step], runs: u32, visit: &mut impl FnMut(&'a Write, u32)) {
    for step in steps {
        match &step.action {
            Action::Write(write) => visit(write, runs),
            Action::Repeat { times, steps, .. } => {
                // Only a scenario that has not been validated can have zero rounds.
                visit_writes(steps, runs.saturating_mul((*times).max(1)), visit);
            }
            _ => {}
        }
    }
}
