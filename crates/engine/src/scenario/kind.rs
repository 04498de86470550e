//! Determines the kind of each resource.

use std::collections::BTreeSet;

use crate::model::resource::{Check, ResourceKind};
use crate::scenario::{Action, Condition, ProcessName, Scenario, Step, Write};

impl Scenario {
    /// Returns the kind of the resource at `index`, which decides what counts as harm.
    ///
    /// A declared `register` or `effects` always applies, and `initial` implies a register. A
    /// write with `not-done` implies effects, unless the resource declares a kind. Any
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
    pub fn resource_kind(&self, index: usize) -> ResourceKind {
        let resource = &self.resources[index];
        match resource.kind {
            Some(kind @ (ResourceKind::Register | ResourceKind::Effects)) => return kind,
            None if resource.initial.is_some() => return ResourceKind::Register,
            Some(ResourceKind::Log) | None => {}
        }

        let writers = self.writers_of(index);
        if writers.tests_effects && resource.kind.is_none() {
            return ResourceKind::Effects;
        }
        if writers.repeats_value {
            return ResourceKind::Log;
        }

        let is_external =
            resource.check.as_ref().is_some_and(|checks| checks.contains(Check::External));
        let is_undeclared_external = is_external && resource.kind.is_none();
        let is_one_job = writers.one_writes_all() && (writers.all_have_keys || is_external);
        if is_undeclared_external || is_one_job { ResourceKind::Effects } else { ResourceKind::Log }
    }

    /// Summarizes what the clients write to the resource at `index`.
    fn writers_of(&self, index: usize) -> Writers<'_> {
        let mut writers = Writers { all_have_keys: true, ..Writers::default() };
        for client in &self.clients {
            let mut values = BTreeSet::new();
            visit_writes(&client.steps, 1, &mut |write, runs| {
                if self.resource_written_by(write) == Some(index) {
                    let is_new_value = values.insert(write.value.as_str());
                    writers.repeats_value |= runs > 1 || !is_new_value;
                    writers.all_have_keys &= write.idempotency_key.is_some();
                    writers.tests_effects |= write.condition == Some(Condition::NotDone);
                }
            });
            if !values.is_empty() {
                writers.values.push(values);
            }
        }
        writers
    }

    /// Like [`Self::resource_written_by`], for a read with this `from`.
    pub fn resource_read_by(&self, from: Option<&ProcessName>) -> Option<usize> {
        let is_source = |name| from.map_or(self.group.is_none(), |from| from == name);
        self.resources.iter().position(|resource| is_source(&resource.name))
    }

    /// Returns the index of the resource that applies `write`. Returns `None` for a Raft group's
    /// own register and for an unknown resource.
    pub fn resource_written_by(&self, write: &Write) -> Option<usize> {
        let name = match (&write.to, &self.group) {
            (Some(name), _) => name,
            (None, Some(group)) => group.writes_to.as_ref()?,
            (None, None) => &self.resources.first()?.name,
        };
        self.resources.iter().position(|resource| resource.name == *name)
    }
}

/// The writes to one resource.
#[derive(Default)]
struct Writers<'a> {
    /// For each client that writes to the resource, the values that it writes.
    values: Vec<BTreeSet<&'a str>>,
    /// Whether every write has an idempotency key.
    all_have_keys: bool,
    /// Whether any one program writes the same value more than once.
    repeats_value: bool,
    /// Whether any write is sent only if its effect has not happened.
    tests_effects: bool,
}

impl Writers<'_> {
    /// Returns whether one client writes every value that any client writes.
    fn one_writes_all(&self) -> bool {
        let largest = self.values.iter().max_by_key(|values| values.len());
        largest.is_some_and(|all| self.values.iter().flatten().all(|value| all.contains(value)))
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
