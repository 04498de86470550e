//! A bit set of clients.

use crate::sim::id::ProcessId;

/// A set of clients, in which bit `i` stands for client `i`. A run has at most 64 clients.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientSet(u64);

impl ClientSet {
    /// The empty set.
    pub const EMPTY: Self = Self(0);

    /// Returns a set that contains only `client`.
    pub const fn only(client: ProcessId) -> Self {
        Self(1 << (client.0 as u32 % u64::BITS))
    }

    /// Adds a client.
    pub const fn insert(&mut self, client: ProcessId) {
        self.0 |= Self::only(client).0;
    }

    /// Removes a client.
    pub(crate) const fn remove(&mut self, client: ProcessId) {
        self.0 &= !Self::only(client).0;
    }

    /// Returns whether the set contains `client`.
    pub const fn contains(self, client: ProcessId) -> bool {
        self.0 & Self::only(client).0 != 0
    }

    /// Returns the number of clients.
    pub(crate) const fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// Returns whether the set is empty.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the clients in either set.
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Returns the clients in both sets.
    pub(crate) const fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Returns the clients in `self` but not in `other`.
    pub const fn difference(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// Iterates over the clients in scenario order.
    pub fn iter(self) -> impl Iterator<Item = ProcessId> {
        let mut remaining = self.0;
        std::iter::from_fn(move || {
            let first = (remaining != 0).then(|| ProcessId(remaining.trailing_zeros() as u8));
            // Clear the lowest set bit.
            remaining &= remaining.wrapping_sub(1);
            first
        })
    }
}
