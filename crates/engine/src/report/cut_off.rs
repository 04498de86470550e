//! The only definition of a run that is *cut off*: one that ends too soon to be judged.

use crate::report::facts::Facts;
use crate::report::missing::{Fate, MissingWrites, Stop};
use crate::report::wait::Wait;
use crate::sim::id::ProcessId;
use crate::trace::history::ClientStatus;

/// The way in which a run ended too soon. Such a run has no progress, and its harm may be yet to come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CutOff {
    /// It reached the limit on records, so a later end would not help.
    Truncated,
    /// These clients had work open at its end. There is at least one.
    Before(Vec<ProcessId>),
}

impl Facts<'_> {
    /// Returns how the run was cut off, if it was. A client has work open if it would still read or
    /// write in a longer run, if the fate of one of its writes is not settled, or if it is waiting
    /// to take over.
    pub(super) fn cut_off(&self, missing: &[MissingWrites], waits: &[Wait]) -> Option<CutOff> {
        if self.history.is_truncated {
            return Some(CutOff::Truncated);
        }
        // The part of a run up to the playhead has not ended at all.
        let continuing = self.continuing?;

        let end = self.history.end;
        let has_open_write = |client| {
            let mut own = missing.iter().filter(|writes| writes.client == client);
            // A Raft leader without a majority can hold a write for ever.
            self.raft().is_none()
                && own.any(|writes| matches!(writes.fate, Fate::InFlight | Fate::NotSentYet))
        };
        // Once a wait counts as a hindrance, its end no longer matters.
        let is_failing_over =
            !self.monitors.has_hindrance() && waits.last().is_some_and(|wait| wait.range.to == end);
        let is_taking_over = |client| {
            is_failing_over
                && self.history.activity_at(client, end).status == ClientStatus::WaitingForLock
        };
        let mut clients = Vec::from_iter(self.run_info.clients().filter(|&client| {
            continuing.contains(&client) || has_open_write(client) || is_taking_over(client)
        }));

        // The run is not waiting for a client whose leader means to keep the lock.
        let is_standby = |client: &ProcessId| {
            let stop = self.ending(*client).map(|ending| ending.stop);
            matches!(stop, Some(Stop::StoodBy(leader)) if !self.run_info.programs[leader.index()].releases)
        };
        if !clients.iter().all(is_standby) {
            clients.retain(|client| !is_standby(client));
        }
        (!clients.is_empty()).then_some(CutOff::Before(clients))
    }
}
