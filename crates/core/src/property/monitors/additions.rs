//! Detects an addition that is counted twice in a register's number.
//!
//! A write with `add` is one addition, however often it is retried, delivered, or run again through
//! `else: again`. After a restart, the same step makes a new addition.

use std::iter;

use crate::copy::clone_in_place;
use crate::id::{ProcessId, RecordId, ResourceId};
use crate::property::monitors::updates::AcceptedWrite;
use crate::protocol::{Decision, MessageName};
use crate::trace::RunInfo;

#[derive(Debug, Default)]
pub(super) struct Additions {
    /// The client and number of each write with `add`, sorted.
    steps: Vec<(ProcessId, u16)>,
    /// The number of times that each client's program has started over.
    restarts: Vec<u32>,
    /// The attempts that were sent after a restart.
    attempts: Vec<Attempt>,
    applied: Vec<AppliedAddition>,
    /// For each of `steps`, the index in `applied` of its latest application.
    latest: Vec<Option<usize>>,
    /// For each resource, the version of the last write that set the number instead of adding.
    set_versions: Vec<u32>,
}

clone_in_place!(Additions { steps, restarts, attempts, applied, latest, set_versions });

#[derive(Clone, Copy, Debug)]
struct Attempt {
    name: MessageName,
    restarts: u32,
}

#[derive(Clone, Copy, Debug)]
struct AppliedAddition {
    restarts: u32,
    /// The version that the sum was computed from.
    base: u32,
    write: AcceptedWrite,
    /// The index in `applied` of the previous application of the same step.
    previous: Option<usize>,
}

/// The relation of an accepted write to the additions before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Application {
    /// The write sets the value instead of adding to it.
    NotAnAddition,
    First,
    /// The addition was applied before, but this write does not build on the result.
    Repeated,
    /// The write adds to a number that already includes the same addition, from this record.
    CountedTwice(RecordId),
}

impl Additions {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.steps.clear();
        self.steps.extend(run_info.additions.keys());
        self.restarts.clear();
        self.restarts.resize(run_info.client_count, 0);
        self.attempts.clear();
        self.applied.clear();
        self.latest.clear();
        self.latest.resize(self.steps.len(), None);
        self.set_versions.clear();
        self.set_versions.resize(run_info.resource_count(), 0);
    }

    pub(super) fn on_restart(&mut self, client: ProcessId) {
        self.restarts[client.index()] += 1;
    }

    pub(super) fn on_sent(&mut self, name: MessageName) {
        let restarts = self.restarts[name.client.index()];
        if restarts > 0 && self.step_index(name).is_some() {
            self.attempts.push(Attempt { name, restarts });
        }
    }

    pub(super) fn on_accepted(
        &mut self,
        resource: ResourceId,
        decision: &Decision,
        write: AcceptedWrite,
    ) -> Application {
        let step = self.step_index(decision.request);
        let Some((step, base)) = step.zip(decision.computed_from) else {
            self.set_versions[resource.index()] = write.version;
            return Application::NotAnAddition;
        };
        let restarts = self.restarts_before(decision.request);
        let previous = self.latest[step].replace(self.applied.len());
        let addition = AppliedAddition { restarts, base, write, previous };
        self.applied.push(addition);
        self.classify(addition, self.set_versions[resource.index()])
    }

    fn classify(&self, addition: AppliedAddition, set_version: u32) -> Application {
        let previous = |later: &AppliedAddition| later.previous.map(|index| self.applied[index]);
        let mut application = Application::First;
        for earlier in iter::successors(previous(&addition), previous) {
            // The same sum of the same numbers is a copy, even if a restart lies in between.
            if earlier.base == addition.base {
                return Application::Repeated;
            }
            // A write that sets the number erases the earlier application.
            if earlier.restarts == addition.restarts && earlier.write.version > set_version {
                application = match earlier.write.version <= addition.base {
                    true => Application::CountedTwice(earlier.write.record),
                    false => Application::Repeated,
                };
            }
        }
        application
    }

    /// Returns the number of times that the program had started over when it sent `name`.
    fn restarts_before(&self, name: MessageName) -> u32 {
        if self.restarts[name.client.index()] == 0 {
            return 0;
        }
        let sent = self.attempts.iter().rfind(|attempt| attempt.name == name);
        sent.map_or(0, |attempt| attempt.restarts)
    }

    fn step_index(&self, name: MessageName) -> Option<usize> {
        self.steps.binary_search(&(name.client, name.n)).ok()
    }
}
