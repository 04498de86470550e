//! Finds the written values that stand for the same operation.
//!
//! Two workers that send the same mail may word it differently, but they give it the same
//! idempotency key. On effects and logs, a shared key therefore makes two values aliases. The
//! exception is a key that one client's program uses for several values: that key is too coarse to
//! name an operation, so the values tell the operations apart.

use std::collections::{BTreeMap, BTreeSet};

use crate::model::client::{ClientSettings, OpKind};
use crate::model::resource::ResourceKind;
use crate::sim::id::{KeyId, ResourceId, ValueId};
use crate::trace::{Alias, Aliases, RunInfo, WriteStep};

/// Finds the aliases in the clients' programs.
pub(super) fn find(clients: &[ClientSettings], run_info: &RunInfo) -> Aliases {
    let mut entries = Vec::new();
    for (kind, index) in run_info.kinds.iter().zip(0..) {
        let resource = ResourceId(index);
        let mut values = values_by_key(clients, resource);
        if *kind == ResourceKind::Register {
            // Clients that share a deposit make the same one, even if their amounts differ.
            values.retain(|key, values| {
                values.len() > 1 && names_one_deposit(run_info, resource, *key)
            });
        }
        entries.extend(resource_aliases(resource, values));
    }
    Aliases::new(entries)
}

/// Returns whether all writes with `key` make the same deposit.
fn names_one_deposit(run_info: &RunInfo, resource: ResourceId, key: KeyId) -> bool {
    let resource = run_info.resource(resource);
    let mut deposits = BTreeSet::new();
    for (client, program) in run_info.clients().zip(&run_info.programs) {
        for write in
            program.writes.iter().filter(|it| it.resource == resource && it.key == Some(key))
        {
            let Some(addition) = run_info.additions.get(&WriteStep { client, n: write.n }) else {
                return false;
            };
            deposits.insert(addition.deposit);
        }
    }
    deposits.len() == 1
}

/// Returns the aliases at one resource, sorted by value.
fn resource_aliases(
    resource: ResourceId,
    values_by_key: BTreeMap<KeyId, BTreeSet<ValueId>>,
) -> Vec<Alias> {
    // A disjoint-set forest in which each value points to a lower one, or to itself.
    let mut forest: BTreeMap<ValueId, Alias> = BTreeMap::new();
    for (key, values) in values_by_key {
        if values.len() < 2 {
            continue;
        }
        let mut roots = BTreeSet::new();
        for value in values {
            forest.entry(value).or_insert(Alias { resource, value, canonical: value, key });
            roots.insert(root(&forest, value));
        }
        // Merge the sets of all values that share this key.
        let Some(lowest) = roots.pop_first() else { continue };
        for value in roots {
            forest.entry(value).and_modify(|alias| alias.canonical = lowest);
        }
    }
    forest.values().map(|alias| Alias { canonical: root(&forest, alias.value), ..*alias }).collect()
}

/// Returns the value that represents the set of `value`.
fn root(forest: &BTreeMap<ValueId, Alias>, mut value: ValueId) -> ValueId {
    while forest[&value].canonical != value {
        value = forest[&value].canonical;
    }
    value
}

/// Returns the values that are sent with each key, except for keys that one program uses for
/// several values.
fn values_by_key(
    clients: &[ClientSettings],
    resource: ResourceId,
) -> BTreeMap<KeyId, BTreeSet<ValueId>> {
    let mut values: BTreeMap<KeyId, BTreeSet<ValueId>> = BTreeMap::new();
    let mut coarse_keys = BTreeSet::new();
    for client in clients {
        let mut first_values = BTreeMap::new();
        for op in &client.program {
            if let OpKind::Write(write) = &op.kind
                && write.store == resource
                && let Some(key) = write.key
            {
                values.entry(key).or_default().insert(write.value);
                let first_value = *first_values.entry(key).or_insert(write.value);
                if first_value != write.value {
                    coarse_keys.insert(key);
                }
            }
        }
    }
    values.retain(|key, _| !coarse_keys.contains(key));
    values
}
