//! Written values that stand for the same operation, because they share an idempotency key.

use crate::sim::copy::clone_in_place;
use crate::sim::id::{KeyId, ResourceId, ValueId};

/// The values that share an operation with another value.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Aliases {
    /// Sorted by resource and value.
    entries: Vec<Alias>,
}

clone_in_place!(Aliases { entries });

/// One value of an operation that has several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Alias {
    pub(crate) resource: ResourceId,
    pub(crate) value: ValueId,
    /// The lowest of the values that stand for the operation.
    pub(crate) canonical: ValueId,
    /// A key that the operation is sent with.
    pub(crate) key: KeyId,
}

impl Aliases {
    /// Creates the table from entries that are sorted by resource and value.
    pub(crate) const fn new(entries: Vec<Alias>) -> Self {
        Self { entries }
    }

    /// Returns the same value for all aliases of `value`.
    pub fn canonical(&self, resource: ResourceId, value: ValueId) -> ValueId {
        self.find(resource, value).map_or(value, |alias| alias.canonical)
    }

    /// Returns the same key for all aliases of `value`, or `None` if it has no aliases.
    pub(crate) fn shared_key(&self, resource: ResourceId, value: ValueId) -> Option<KeyId> {
        let canonical = self.canonical(resource, value);
        self.find(resource, canonical).map(|alias| alias.key)
    }

    fn find(&self, resource: ResourceId, value: ValueId) -> Option<&Alias> {
        let key = |alias: &Alias| (alias.resource, alias.value);
        let index = self.entries.binary_search_by_key(&(resource, value), key).ok()?;
        Some(&self.entries[index])
    }
}
