//! Deciding from the last read whether to send a write.

use crate::model::client::context::Context;
use crate::model::client::program::Versions;
use crate::model::client::{Condition, WriteOp};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ResourceId, ValueId};
use crate::sim::protocol::SkipCause;

/// What a program remembers for the conditions of its writes.
#[derive(Debug, Default)]
pub(super) struct Conditions {
    /// The latest decision not to write.
    skip: Option<Skip>,
    /// The client's own writes that it knows to be accepted.
    own_writes: Vec<OwnWrite>,
}

clone_in_place!(Conditions { skip, own_writes });

/// A decision not to send the writes with the numbers `first..=last`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Skip {
    pub(super) first: u16,
    pub(super) last: u16,
    /// `None` if the read failed.
    pub(super) cause: Option<SkipCause>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct OwnWrite {
    resource: ResourceId,
    value: ValueId,
}

impl Conditions {
    pub(super) fn clear(&mut self) {
        self.skip = None;
        self.own_writes.clear();
    }

    pub(super) fn record_accepted(&mut self, write: &WriteOp) {
        self.own_writes.push(OwnWrite { resource: write.store, value: write.value });
    }

    /// Returns the decision that keeps the program's `n`th write from being sent, if there is one.
    pub(super) fn decide(
        &mut self,
        cx: &Context<'_>,
        n: u16,
        write: &WriteOp,
        seen: Versions,
    ) -> Option<Skip> {
        // A program that goes back to the deciding write decides anew.
        self.skip.take_if(|skip| n <= skip.first);
        if self.skip.is_some_and(|skip| n <= skip.last) {
            return self.skip;
        }

        let own_write = OwnWrite { resource: write.store, value: write.value };
        let needs_read = write.depends_on_read || write.condition.is_some();
        let cause = if needs_read && seen.lacks_read_result {
            None
        } else {
            Some(match write.condition? {
                Condition::EnoughLeft => (cx.test)(write, seen.latest)?,
                Condition::NotDone if self.own_writes.contains(&own_write) => {
                    SkipCause::AlreadyDone
                }
                // The response to a write does not tell the client about the effects of others.
                Condition::NotDone => (cx.test)(write, seen.last_read)?,
            })
        };

        if write.condition == Some(Condition::EnoughLeft) {
            self.skip = Some(Skip { first: n, last: write.last_in_round, cause });
            return self.skip;
        }
        Some(Skip { first: n, last: n, cause })
    }
}
