//! Detects an addition that is counted twice in a register's number, or that an old write erases.
//!
//! A write with `add` is one addition, however often it is retried, delivered, or run again through
//! `else: again`. After a restart, the same step makes a new addition.
//!
//! Any write without `add` is a *set*. Each accepted write gives the register a new version, and an
//! addition computes its sum from the version that its client last saw, its *base*.

use crate::check::monitors::updates::AcceptedWrite;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId, ResourceId};
use crate::sim::protocol::{Decision, MessageName};
use crate::trace::{RunInfo, WriteStep};

#[derive(Debug, Default)]
pub(super) struct Additions {
    /// The program steps that write with `add`, sorted. If there are none, nothing is tracked.
    steps: Vec<WriteStep>,
    /// The number of times that each client's program has started over.
    restarts: Vec<u32>,
    /// The attempts that were sent after a restart.
    attempts: Vec<Attempt>,
    /// The writes that were applied, in order. Empty if no program has an addition.
    applied: Vec<AppliedWrite>,
}

clone_in_place!(Additions { steps, restarts, attempts, applied });

/// A write request, and the number of times that its program had started over when it was sent. The
/// name alone is ambiguous, because a restarted program reuses its message names.
#[derive(Clone, Copy, Debug)]
struct Attempt {
    name: MessageName,
    restarts: u32,
}

/// One run of a write step, with all its retries, copies and reruns through `else: again`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Execution {
    client: ProcessId,
    /// The number of the write in the client's program.
    n: u16,
    restarts: u32,
}

#[derive(Clone, Copy, Debug)]
struct AppliedWrite {
    resource: ResourceId,
    execution: Execution,
    /// For an addition, the version that the sum was computed from.
    base: Option<u32>,
    write: AcceptedWrite,
}

/// The relation of an accepted write to the writes before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Application {
    /// The write sets the value instead of adding to it.
    Set,
    /// A copy of an earlier set, or a set that its client's later write has overtaken. It erases
    /// the addition with this record.
    OutdatedSet(RecordId),
    /// The write adds to the number for the first time.
    Addition,
    /// The addition was applied before, but this write does not build on the result.
    RepeatedAddition,
    /// The write adds to a number that already includes the same addition, from this record.
    CountedTwice(RecordId),
}

impl Application {
    pub(super) const fn is_addition(self) -> bool {
        !matches!(self, Self::Set | Self::OutdatedSet(_))
    }

    /// Returns whether the write should have left the number as it was.
    pub(super) const fn is_redundant(self) -> bool {
        !matches!(self, Self::Set | Self::Addition)
    }
}

impl Additions {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.steps.clear();
        self.steps.extend(run_info.additions.keys());
        self.restarts.clear();
        self.restarts.resize(run_info.client_count, 0);
        self.attempts.clear();
        self.applied.clear();
    }

    pub(super) fn on_restart(&mut self, client: ProcessId) {
        self.restarts[client.index()] += 1;
    }

    pub(super) fn on_sent(&mut self, name: MessageName) {
        let restarts = self.restarts[name.client.index()];
        if restarts > 0 && !self.steps.is_empty() {
            self.attempts.push(Attempt { name, restarts });
        }
    }

    /// Returns the number of times that the program had started over when it sent `name`.
    pub(super) fn restarts_before(&self, name: MessageName) -> u32 {
        if self.restarts[name.client.index()] == 0 {
            return 0;
        }
        let sent = self.attempts.iter().rfind(|attempt| attempt.name == name);
        sent.map_or(0, |attempt| attempt.restarts)
    }

    /// Records an accepted write and returns its relation to the writes before it.
    pub(super) fn on_accepted(
        &mut self,
        resource: ResourceId,
        decision: &Decision,
        write: AcceptedWrite,
    ) -> Application {
        if self.steps.is_empty() {
            return Application::Set;
        }

        let MessageName { client, n, .. } = decision.request;
        let execution = Execution { client, n, restarts: self.restarts_before(decision.request) };
        let is_addition = self.steps.binary_search(&WriteStep { client, n }).is_ok();
        let base = decision.computed_from.filter(|_| is_addition);

        let earlier = self.applied.iter().rev().filter(|applied| applied.resource == resource);
        let application = match base {
            Some(base) => classify_addition(execution, base, earlier),
            None => classify_set(execution, decision.computed_from, earlier),
        };
        self.applied.push(AppliedWrite { resource, execution, base, write });
        application
    }
}

/// Classifies an addition, given the earlier writes to its resource, newest first.
fn classify_addition<'a>(
    execution: Execution,
    base: u32,
    earlier: impl Iterator<Item = &'a AppliedWrite>,
) -> Application {
    let mut application = Application::Addition;
    // A write that sets the number erases the applications before it.
    let mut is_erased = false;
    for applied in earlier {
        is_erased |= applied.base.is_none();
        if applied.execution != execution {
            continue;
        }

        // `applied` is an earlier application of the same addition.
        if applied.base == Some(base) {
            // Both have the same base, so they store the same sum.
            return Application::RepeatedAddition;
        }
        if !is_erased {
            let base_includes_it = applied.write.version <= base;
            application = if base_includes_it {
                Application::CountedTwice(applied.write.record)
            } else {
                Application::RepeatedAddition
            };
        }
    }
    application
}

/// Classifies a write that is not an addition, given the earlier writes to its resource, newest
/// first.
fn classify_set<'a>(
    execution: Execution,
    computed_from: Option<u32>,
    mut earlier: impl Iterator<Item = &'a AppliedWrite> + Clone,
) -> Application {
    // A set can erase an addition only if that addition is the newest write.
    let newest = earlier.clone().next();
    let Some(addition) = newest.filter(|applied| applied.base.is_some()) else {
        return Application::Set;
    };
    let has_seen_addition = computed_from.is_some_and(|read| read >= addition.write.version);
    if has_seen_addition {
        return Application::Set;
    }

    // The set is outdated if the same run of the program has already had this write, or a later
    // one, applied.
    let is_outdated = earlier.any(|applied| {
        let other = applied.execution;
        other.client == execution.client
            && other.restarts == execution.restarts
            && other.n >= execution.n
    });
    if is_outdated { Application::OutdatedSet(addition.write.record) } else { Application::Set }
}
