//! The data behind each version of a resource, for the conditions of writes.
//!
//! Messages carry only versions. A client that has read a version knows the data of that version,
//! and looks it up here.

use crate::model::client::{Condition, WriteOp};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ResourceId, ValueId};
use crate::sim::protocol::{Decision, SkipCause};
use crate::trace::RunInfo;

/// The accepted writes to the resources that a condition tests.
#[derive(Debug, Default)]
pub(super) struct VersionLog {
    entries: Vec<Entry>,
}

clone_in_place!(VersionLog { entries });

#[derive(Clone, Copy, Debug)]
struct Entry {
    resource: ResourceId,
    version: u32,
    effect: ValueId,
    /// The stored number, or 0 if the resource holds none.
    number: i64,
}

impl VersionLog {
    pub(super) fn clear(&mut self) {
        self.entries.clear();
    }

    /// Records a write that `resource` has accepted.
    pub(super) fn push(&mut self, info: &RunInfo, resource: ResourceId, write: &Decision) {
        if !info.tested_resources.contains(&resource) {
            return;
        }
        let number = match info.addition(write.client, write.request.n) {
            Some(amount) => self.number(info, resource, write.computed_from.unwrap_or(0)) + amount,
            None => {
                let numeric = info.numeric(info.resource(resource));
                numeric.and_then(|numeric| numeric.parse(info.value(write.value))).unwrap_or(0)
            }
        };
        let effect = info.aliases.canonical(resource, write.value);
        self.entries.push(Entry { resource, version: write.version, effect, number });
    }

    /// Returns why the condition of `write` is false at `version`, if it is.
    pub(super) fn test(&self, info: &RunInfo, write: &WriteOp, version: u32) -> Option<SkipCause> {
        let resource = write.store;
        match write.condition? {
            Condition::EnoughLeft => {
                let left = self.number(info, resource, version);
                let is_sold_out = left <= 0 && !info.numeric(info.resource(resource))?.is_money();
                let cause = if is_sold_out { SkipCause::NoneLeft } else { SkipCause::NotEnough };
                (left + write.add? < 0).then_some(cause)
            }
            Condition::NotDone => {
                let effect = info.aliases.canonical(resource, write.value);
                let has_happened = self.entries.iter().any(|entry| {
                    entry.resource == resource && entry.version <= version && entry.effect == effect
                });
                has_happened.then_some(SkipCause::AlreadyDone)
            }
        }
    }

    fn number(&self, info: &RunInfo, resource: ResourceId, version: u32) -> i64 {
        match self.entries.iter().rfind(|it| it.resource == resource && it.version == version) {
            Some(entry) => entry.number,
            None => info.numeric(info.resource(resource)).map_or(0, |numeric| numeric.initial),
        }
    }
}
