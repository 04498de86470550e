//! Detects duplicate effects, and writes that were dropped because they reused an idempotency key.
//!
//! An *effect* is a write that must happen only once, such as a charge. Values that stand for the
//! same operation are *aliases*, and one of them is *canonical*; see [`Aliases`].
//!
//! The tables have two dimensions but are stored flat, so that a reset does not allocate.

use crate::check::ClientSet;
use crate::model::resource::{Check, ResourceKind};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{KeyId, RecordId, ResourceId, ValueId};
use crate::sim::protocol::{Decision, Outcome};
use crate::trace::{Aliases, RunInfo};
use crate::verdict::FindingId;

#[derive(Debug, Default)]
pub(crate) struct Effects {
    key_count: usize,
    value_count: usize,
    client_count: usize,
    resources: Vec<Target>,
    aliases: Aliases,
    /// The last accepted write, indexed by resource and idempotency key.
    by_key: Vec<Option<KeyedWrite>>,
    /// The accepted writes, indexed by resource and value.
    by_value: Vec<ValueWrites>,
    /// The last accepted write, indexed by write step and client.
    by_step: Vec<Option<RecordId>>,
    /// The id of the empty string. Two writes are not the same effect just because both are empty.
    empty_value: Option<ValueId>,
}

clone_in_place!(Effects {
    key_count,
    value_count,
    client_count,
    resources,
    aliases,
    by_key,
    by_value,
    by_step,
    empty_value
});

/// The settings of a resource that decide what counts as a duplicate.
#[derive(Clone, Copy, Debug)]
struct Target {
    kind: ResourceKind,
    /// Whether the resource is an external API, which cannot check anything.
    is_external: bool,
}

/// An accepted write with an idempotency key.
#[derive(Clone, Copy, Debug)]
struct KeyedWrite {
    record: RecordId,
    /// The canonical value.
    value: ValueId,
}

/// The accepted writes of one value to one resource.
#[derive(Clone, Copy, Debug, Default)]
struct ValueWrites {
    last: Option<RecordId>,
    writers: ClientSet,
}

/// A write that repeats an earlier one, or reuses its idempotency key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Repetition {
    pub(crate) finding: FindingId,
    pub(crate) earlier: RecordId,
}

impl Effects {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        self.key_count = run_info.keys.len();
        self.value_count = run_info.values.len();
        self.client_count = run_info.client_count;
        let empty = run_info.values.iter().position(String::is_empty);
        self.empty_value = empty.map(|index| ValueId(index as u16));

        self.resources.clear();
        let kinds = run_info.resources().zip(&run_info.kinds);
        self.resources.extend(kinds.map(|(resource, kind)| Target {
            kind: *kind,
            is_external: run_info.has_check(resource, Check::External),
        }));
        self.aliases.clone_from(&run_info.aliases);

        self.by_key.clear();
        self.by_key.resize(self.resources.len() * self.key_count, None);
        self.by_value.clear();
        self.by_value.resize(self.resources.len() * self.value_count, ValueWrites::default());
        self.by_step.clear();
    }

    /// Records a write. Returns the earlier write that it clashes with, if any.
    pub(crate) fn on_decision(
        &mut self,
        record: RecordId,
        resource: ResourceId,
        decision: &Decision,
    ) -> Option<Repetition> {
        let same_key = decision.key.and_then(|key| self.by_key[self.key_index(resource, key)]);
        let canonical = self.aliases.canonical(resource, decision.value);

        if decision.outcome == Outcome::Deduplicated {
            // Dropping a write is wrong only if its key was first used for a different operation.
            let other = same_key.filter(|first| first.value != canonical)?;
            return Some(Repetition { finding: FindingId::KeyCollision, earlier: other.record });
        }
        if decision.outcome != Outcome::Accepted {
            return None;
        }

        let Target { kind, is_external } = self.resources[resource.index()];
        let earlier = match kind {
            // Writing the same value to a register again changes nothing.
            ResourceKind::Register => None,
            ResourceKind::Effects => self.by_value[self.value_index(resource, decision.value)].last,
            ResourceKind::Log => {
                let same_entry = same_key.filter(|first| first.value == canonical);
                same_entry.map(|first| first.record).or(self.same_log_entry(resource, decision))
            }
        };
        self.record_write(record, resource, decision);

        // A log entry is also an effect if it has an idempotency key or goes to an external system.
        let is_harm = kind == ResourceKind::Effects || decision.key.is_some() || is_external;
        let finding = if is_harm { FindingId::DuplicateEffect } else { FindingId::RepeatedWrite };
        earlier.map(|earlier| Repetition { finding, earlier })
    }

    /// Returns the earlier write that a log entry duplicates: one from the same step (a retry,
    /// redelivery or restart), or one with the same value from another client. If a client repeats
    /// its own value in a different step, that is assumed to be intentional.
    fn same_log_entry(&self, resource: ResourceId, decision: &Decision) -> Option<RecordId> {
        let same_step = self.by_step.get(self.step_index(decision)).copied().flatten();
        let ValueWrites { last, writers } =
            self.by_value[self.value_index(resource, decision.value)];
        let has_value = self.empty_value != Some(decision.value);
        let by_other_client = last.filter(|_| has_value && !writers.contains(decision.client));
        same_step.or(by_other_client)
    }

    fn record_write(&mut self, record: RecordId, resource: ResourceId, decision: &Decision) {
        if let Some(key) = decision.key {
            let index = self.key_index(resource, key);
            let value = self.aliases.canonical(resource, decision.value);
            self.by_key[index] = Some(KeyedWrite { record, value });
        }

        let value_index = self.value_index(resource, decision.value);
        let ValueWrites { last, writers } = &mut self.by_value[value_index];
        *last = Some(record);
        writers.insert(decision.client);

        let step_index = self.step_index(decision);
        if step_index >= self.by_step.len() {
            self.by_step.resize(step_index + 1, None);
        }
        self.by_step[step_index] = Some(record);
    }

    /// Returns the index in `by_step`. The write's number selects the row, so the table can grow
    /// without moving its entries.
    fn step_index(&self, decision: &Decision) -> usize {
        usize::from(decision.request.n) * self.client_count + decision.client.index()
    }

    fn key_index(&self, resource: ResourceId, key: KeyId) -> usize {
        resource.index() * self.key_count + usize::from(key.0)
    }

    /// Returns the index in `by_value`. The aliases of an effect share an entry. Those of a log
    /// entry do not, because a log may hold one value under several keys.
    fn value_index(&self, resource: ResourceId, value: ValueId) -> usize {
        let value = match self.resources[resource.index()].kind {
            ResourceKind::Effects => self.aliases.canonical(resource, value),
            ResourceKind::Log | ResourceKind::Register => value,
        };
        resource.index() * self.value_count + usize::from(value.0)
    }
}
