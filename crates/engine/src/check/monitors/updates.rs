//! Detects lost updates, both at a resource and in a Raft group's register.
//!
//! An update is lost if a write was computed from a version that does not include it.

use crate::sim::id::{ProcessId, RecordId};

/// The identity of a write. All retries and duplicate deliveries of a write share it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Update {
    pub(super) client: ProcessId,
    /// The number of the write in the client's program.
    pub(super) n: u16,
    /// The version that the value was computed from, if it depends on a read.
    pub(super) base: Option<u32>,
}

/// An accepted write and the resulting version.
#[derive(Clone, Copy, Debug)]
pub(crate) struct AcceptedWrite {
    pub(crate) record: RecordId,
    pub(crate) version: u32,
}

#[derive(Clone, Copy, Debug)]
struct AppliedUpdate {
    update: Update,
    write: AcceptedWrite,
}

/// The latest updates to one piece of data.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Updates {
    last: Option<AppliedUpdate>,
    /// The last write by any client other than the client in `last`.
    last_by_other: Option<AcceptedWrite>,
}

impl Updates {
    /// Records an applied write, and returns the newest update that the write erases, if any.
    ///
    /// A write is assumed to include its client's own earlier writes. An addition is the exception,
    /// because its result depends only on the base version.
    ///
    /// Applying a write twice in a row counts as one update.
    pub(super) fn apply(
        &mut self,
        update: Update,
        is_addition: bool,
        write: AcceptedWrite,
    ) -> Option<RecordId> {
        if self.last.is_some_and(|last| last.update == update) {
            return None;
        }

        let previous = self.last.replace(AppliedUpdate { update, write })?;
        if previous.update.client != update.client {
            self.last_by_other = Some(previous.write);
        }

        // A write that depends on no read overwrites the data on purpose.
        let base = update.base?;
        let at_risk = if is_addition { previous.write } else { self.last_by_other? };
        (at_risk.version > base).then_some(at_risk.record)
    }

    /// Returns the first version that contains the last update.
    pub(super) fn version(&self) -> u32 {
        self.last.map_or(0, |last| last.write.version)
    }
}
