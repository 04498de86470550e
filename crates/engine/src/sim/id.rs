//! Identifiers, which are valid within one run.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::num::NonZeroU32;

/// The id of a process. Clients come first, then nodes or replicas, then resources.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct ProcessId(pub u8);

/// The index of a resource in the scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct ResourceId(pub u8);

/// The index of a written value in the run's string table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct ValueId(pub u16);

/// The index of an idempotency key in the run's string table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct KeyId(pub u16);

/// The identity that a client presents to the lock service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct IdentityId {
    /// The interned name. Several clients may share one.
    pub(crate) name: u8,
    /// The restart count, if the client gets a new identity on each restart; otherwise 0.
    pub(crate) incarnation: u16,
}

/// The index of a step in a program whose repeats are unrolled.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct StepId(pub u16);

/// One round of a repeat, as a half-open range of indexes into the unrolled program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Round {
    pub(crate) start: usize,
    pub(crate) end: usize,
}

/// The number of a record in the trace, starting at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct RecordId(pub NonZeroU32);

/// The number of a grant in chronological order, starting at 1.
///
/// Unlike a token, it exists for every system and never repeats, so monitors use it to detect stale
/// operations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct GrantId(pub NonZeroU32);

/// The number that a lock service issues with a grant, for resources to check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct FencingToken(pub u64);

impl ProcessId {
    /// Returns the id as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl ResourceId {
    /// Returns the id as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl StepId {
    /// Returns the id as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

impl RecordId {
    /// Returns the id of the record that follows `count` earlier ones.
    pub(crate) const fn after(count: u32) -> Self {
        Self(NonZeroU32::MIN.saturating_add(count))
    }

    /// Returns the zero-based index in a stored trace.
    pub const fn index(self) -> usize {
        self.0.get() as usize - 1
    }
}

impl GrantId {
    /// Returns the id of the grant that follows `count` earlier ones.
    pub(crate) const fn after(count: u32) -> Self {
        Self(NonZeroU32::MIN.saturating_add(count))
    }

    /// Returns the zero-based index of the grant.
    pub const fn index(self) -> usize {
        self.0.get() as usize - 1
    }
}

impl fmt::Display for RecordId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for GrantId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for FencingToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
