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
    /// - The writers share one job, meaning that one of them writes all the values, and either every
    ///   write has an idempotency key or the resource is `external`. Files that predate the
    ///   `effects` kind describe a billing job this way.
    ///
    /// Neither case applies if a program repeats a value, because the value then cannot identify
    /// a single effect.
    ///
    /// # Panics
    ///
    /// Panics if the scenario has no resource at `index`.
    pub fn resource_kind(&self, index: usize) -> ResourceKind {
        let resource = &self.resources[index];
        match resource.kind {
            Some(kind @ (ResourceKind::Register | ResourceKind::Effects)) => return kind,
            None if resource.initial.is_some() => return ResourceKind::Register,
            Some(ResourceKind::Log) | None => {}
        }
        let mut value_sets = Vec::new();
        let mut has_keys = true;
        let mut repeats_value = false;
        for client in &self.clients {
            let mut values = BTreeSet::new();
            visit_writes(&client.steps, false, &mut |write, is_repeated| {
                if self.resource_written_by(write) == Some(index) {
                    has_keys &= write.idempotency_key.is_some();
                    repeats_value |= is_repeated || !values.insert(&write.value);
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
        let is_one_job = one_client_writes_all && (has_keys || is_external);
        let has_effects = is_one_job || is_external && resource.kind.is_none();
        if has_effects && !repeats_value { ResourceKind::Effects } else { ResourceKind::Log }
    }

    /// Returns the index of the resource that applies `write`. Returns `None` for a Raft group's
    /// own register and for an unknown resource.
    pub(super) fn resource_written_by(&self, write: &Write) -> Option<usize> {
        let name = match (&write.to, &self.group) {
            (Some(name), _) => name,
            (None, Some(group)) => group.writes_to.as_ref()?,
            (None, None) => &self.resources.first()?.name,
        };
        self.resources.iter().position(|resource| resource.name == *name)
    }
}

/// Calls `visit` with each write step, and a flag that is set if the step runs more than once.
fn visit_writes<'a>(steps: &'a [Step], is_repeated: bool, visit: &mut impl FnMut(&'a Write, bool)) {
    for step in steps {
        match &step.action {
            Action::Write(write) => visit(write, is_repeated),
            Action::Repeat { times, steps, .. } => {
                visit_writes(steps, is_repeated || *times > 1, visit);
            }
            _ => {}
        }
    }
}
