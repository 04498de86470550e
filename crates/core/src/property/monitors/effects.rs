//! Effects that took place twice, and writes that did not take place because their key was taken.

use crate::copy::clone_in_place;
use crate::id::{KeyId, RecordNo, ResourceNo, ValueId};
use crate::property::{ClientSet, FindingId};
use crate::protocol::{Decision, Outcome};
use crate::resource::{Check, Kind};
use crate::trace::RunInfo;

/// The writes accepted so far, by what they did.
#[derive(Debug, Default)]
pub(crate) struct Effects {
    n_keys: usize,
    n_values: usize,
    n_clients: usize,
    resources: Vec<ResourceKind>,
    /// By resource and idempotency key: the last accepted write with it.
    by_key: Vec<Option<Keyed>>,
    /// By resource and value: the last accepted write of it, and everybody who wrote it.
    by_value: Vec<(Option<RecordNo>, ClientSet)>,
    /// By write step and client: the step's last accepted write.
    by_step: Vec<Option<RecordNo>>,
    /// The empty text, which says nothing about what a write does.
    nothing: Option<ValueId>,
}

clone_in_place!(Effects {
    n_keys,
    n_values,
    n_clients,
    resources,
    by_key,
    by_value,
    by_step,
    nothing
});

#[derive(Clone, Copy, Debug)]
struct ResourceKind {
    /// Whether each write is an effect of its own. A register that is written the same value again
    /// is as it was.
    keeps_all: bool,
    is_external: bool,
}

/// An accepted write with a key.
#[derive(Clone, Copy, Debug)]
struct Keyed {
    record: RecordNo,
    value: ValueId,
}

impl Effects {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        (self.n_keys, self.n_values) = (run_info.keys.len(), run_info.values.len());
        let empty = run_info.values.iter().position(String::is_empty);
        self.nothing = empty.map(|place| ValueId(place as u16));
        self.resources.clear();
        let kinds = run_info.resources().zip(&run_info.kinds);
        self.resources.extend(kinds.map(|(resource, kind)| ResourceKind {
            keeps_all: *kind != Kind::Register,
            is_external: run_info.has_check(resource, Check::External),
        }));
        self.by_key.clear();
        self.by_key.resize(self.resources.len() * self.n_keys, None);
        self.by_value.clear();
        self.by_value.resize(self.resources.len() * self.n_values, (None, ClientSet::EMPTY));
        self.n_clients = run_info.n_clients;
        self.by_step.clear();
    }

    /// What a decision about a write means for its effect, and the record of the earlier write.
    pub(crate) fn decided(
        &mut self,
        record: RecordNo,
        resource: ResourceNo,
        decision: &Decision,
    ) -> Option<(FindingId, RecordNo)> {
        let same_key = decision.key.and_then(|key| self.by_key[self.key_place(resource, key)]);
        if decision.outcome == Outcome::Deduplicated {
            let other = same_key.filter(|first| first.value != decision.value)?;
            return Some((FindingId::WriteSwallowed, other.record));
        }
        if decision.outcome != Outcome::Accepted {
            return None;
        }
        let kind = self.resources[resource.index()];
        let earlier = match decision.key {
            Some(_) => same_key.map(|first| first.record),
            None => self.same_effect(resource, decision).filter(|_| kind.keeps_all),
        };
        self.remember(record, resource, decision);
        let is_harm = decision.key.is_some() || kind.is_external;
        let id = if is_harm { FindingId::DuplicateEffect } else { FindingId::RepeatedWrite };
        earlier.map(|earlier| (id, earlier))
    }

    /// Without a key, two writes are the same effect if they are the same step of a program (tried
    /// again, delivered twice, or run again after a restart), or if a client writes what another has
    /// written. What it writes again by a step of its own is meant.
    fn same_effect(&self, resource: ResourceNo, decision: &Decision) -> Option<RecordNo> {
        let same_step = self.by_step.get(self.step_place(decision)).copied().flatten();
        let (last, writers) = self.by_value[self.value_place(resource, decision.value)];
        let says_something = self.nothing != Some(decision.value);
        let of_others = last.filter(|_| says_something && !writers.contains(decision.client));
        same_step.or(of_others)
    }

    fn remember(&mut self, record: RecordNo, resource: ResourceNo, decision: &Decision) {
        if let Some(key) = decision.key {
            let place = self.key_place(resource, key);
            self.by_key[place] = Some(Keyed { record, value: decision.value });
        }
        let place = self.value_place(resource, decision.value);
        let (last, writers) = &mut self.by_value[place];
        *last = Some(record);
        writers.insert(decision.client);
        let place = self.step_place(decision);
        self.by_step.resize(self.by_step.len().max(place + 1), None);
        self.by_step[place] = Some(record);
    }

    fn step_place(&self, decision: &Decision) -> usize {
        usize::from(decision.request.n) * self.n_clients + decision.client.index()
    }

    fn key_place(&self, resource: ResourceNo, key: KeyId) -> usize {
        resource.index() * self.n_keys + usize::from(key.0)
    }

    fn value_place(&self, resource: ResourceNo, value: ValueId) -> usize {
        resource.index() * self.n_values + usize::from(value.0)
    }
}
