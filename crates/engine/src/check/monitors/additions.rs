//! Detects an addition that is counted twice in a register's number, or that an old write erases.
//!
//! A write step with `add` is one *deposit*, however often it is retried, delivered or run again.
//! The workers of a queue and the nodes of a cron job share their deposits; see [`DepositId`].
//!
//! Any write without `add` is a *set*. Each accepted write gives the register a new version, and an
//! addition computes its sum from the version that its client last saw, its *base*.

use crate::check::monitors::updates::AcceptedWrite;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId, ResourceId};
use crate::sim::protocol::{Decision, MessageName};
use crate::trace::{AdditionInfo, DepositId, RunInfo, WriteStep};

#[derive(Debug, Default)]
pub(super) struct Additions {
    /// The program steps that write with `add`, sorted. If there are none, nothing is tracked.
    steps: Vec<WriteStep>,
    /// What each of `steps` adds.
    additions: Vec<AdditionInfo>,
    /// The number of times that each client's program has started over.
    restarts: Vec<u32>,
    /// The attempts that were sent after a restart.
    attempts: Vec<Attempt>,
    /// The writes that were applied, in order. Empty if no program has an addition.
    applied: Vec<AppliedWrite>,
}

clone_in_place!(Additions { steps, additions, restarts, attempts, applied });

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
    /// `None` for a set.
    sum: Option<Sum>,
    /// The first version that was computed in the same way, and so holds the same number.
    original: u32,
    write: AcceptedWrite,
}

/// The computation of an addition. Equal sums include the same deposits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Sum {
    /// The [`AppliedWrite::original`] of the version that was read.
    base: u32,
    addition: AdditionInfo,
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
    /// The write stores the sum that the register already holds.
    Unchanged,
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
        self.additions.clear();
        self.additions.extend(run_info.additions.values());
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
    fn restarts_before(&self, name: MessageName) -> u32 {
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
        let step = self.steps.binary_search(&WriteStep { client, n }).ok();
        let earlier = self.applied.iter().rev().filter(|applied| applied.resource == resource);

        let sum = step.zip(decision.computed_from).map(|(step, version)| {
            let read = earlier.clone().find(|applied| applied.write.version == version);
            Sum { base: read.map_or(version, |read| read.original), addition: self.additions[step] }
        });
        let twin = sum.and_then(|sum| earlier.clone().find(|applied| applied.sum == Some(sum)));
        let original = twin.map_or(write.version, |twin| twin.original);
        let is_unchanged = earlier.clone().next().is_some_and(|last| last.original == original);

        let application = match sum {
            Some(_) if is_unchanged => Application::Unchanged,
            Some(_) if twin.is_some() => Application::RepeatedAddition,
            Some(sum) => classify_addition(sum.addition.deposit, sum.base, earlier),
            None => classify_set(execution, decision.computed_from, earlier),
        };
        self.applied.push(AppliedWrite { resource, execution, sum, original, write });
        application
    }
}

/// Classifies a new sum, given the earlier writes to its resource, newest first.
fn classify_addition<'a>(
    deposit: DepositId,
    base: u32,
    earlier: impl Iterator<Item = &'a AppliedWrite>,
) -> Application {
    let mut application = Application::Addition;
    // The versions that went into the sum form a chain. This is its next link.
    let mut ancestor = base;
    for applied in earlier {
        // A write that sets the number erases the deposits before it.
        let Some(sum) = applied.sum else { break };
        let is_included = applied.write.version == ancestor;
        if is_included {
            ancestor = sum.base;
        }
        if sum.addition.deposit == deposit {
            if is_included {
                return Application::CountedTwice(applied.write.record);
            }
            application = Application::RepeatedAddition;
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
    let Some(addition) = newest.filter(|applied| applied.sum.is_some()) else {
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
