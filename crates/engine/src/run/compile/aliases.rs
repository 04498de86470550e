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
use crate::trace::{Alias, Aliases, RunInfo};

/// Finds the aliases in the clients' programs.
pub(super) fn find(clients: &[ClientSettings], run_info: &RunInfo) -> Aliases {
    // A queue's workers make the same deposits, even if their amounts differ.
    let shares_deposits = run_info.additions.values().any(|it| it.deposit.owner.is_none());
    let mut entries = Vec::new();
    for (index, resource) in run_info.resources().enumerate() {
        let has_shared_deposits = shares_deposits && run_info.numeric(resource).is_some();
        if run_info.kinds[index] != ResourceKind::Register || has_shared_deposits {
            entries.extend(resource_aliases(clients, ResourceId(index as u8)));
        }
    }
    Aliases::new(entries)
}

/// Returns the aliases at one resource, sorted by value.
fn resource_aliases(clients: &[ClientSettings], resource: ResourceId) -> Vec<Alias> {
    // A disjoint-set forest in which each value points to a lower one, or to itself.
    let mut forest: BTreeMap<ValueId, Alias> = BTreeMap::new();
    for (key, values) in values_by_key(clients, resource) {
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
