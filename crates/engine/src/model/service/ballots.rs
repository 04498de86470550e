//! Quorum tracking across independent nodes.
//!
//! In Redlock, a node *votes* for a client's attempt by setting its own copy of the lock key. The
//! grant starts when a majority has voted, and ends when a majority no longer has the key.
//!
//! No real node knows whether a client has a majority. This shared state exists so that the trace
//! can show when a grant starts and ends.

use crate::model::service::{Effects, Node, note_until};
use crate::sim::id::{GrantId, ProcessId};
use crate::sim::kernel::{Effect, Label, When};
use crate::sim::protocol::{GrantEnd, Note};

/// The votes for one attempt to acquire the lock.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ballot {
    attempt: Label,
    /// The nodes that ever accepted the attempt, as a bit set.
    accepted_by: u32,
    /// The nodes that still have the key, as a bit set.
    held_by: u32,
    /// Set once a majority has accepted.
    grant: Option<GrantId>,
    /// Whether a majority still has the key.
    has_quorum: bool,
    /// The label of the latest renewal, or of the attempt until there is one.
    renewal: Label,
    /// The nodes that applied that renewal, as a bit set.
    renewed_by: u32,
}

impl Ballot {
    const fn new(attempt: Label) -> Self {
        Self {
            attempt,
            accepted_by: 0,
            held_by: 0,
            grant: None,
            has_quorum: false,
            renewal: attempt,
            renewed_by: 0,
        }
    }
}

impl Node<'_> {
    fn majority(&self) -> u32 {
        u32::from(self.settings.node_count) / 2 + 1
    }

    /// Returns this node's bit in the sets of a [`Ballot`].
    fn node_mask(&self) -> u32 {
        1 << (self.me.0 - self.settings.first_node.0)
    }

    /// Records that this node accepted `attempt`. Returns the grant once a majority has accepted.
    pub(super) fn record_vote(
        &self,
        attempt: Label,
        client: ProcessId,
        until: Option<When>,
        out: &mut Effects,
    ) -> Option<GrantId> {
        let mut ballots = self.ballots.borrow_mut();
        let existing = ballots.iter().position(|ballot| ballot.attempt == attempt);
        let index = existing.unwrap_or_else(|| {
            ballots.push(Ballot::new(attempt));
            ballots.len() - 1
        });
        let ballot = &mut ballots[index];
        ballot.accepted_by |= self.node_mask();
        ballot.held_by |= self.node_mask();

        if let Some(grant) = ballot.grant
            && !ballot.has_quorum
            && ballot.held_by.count_ones() >= self.majority()
        {
            // Late votes have made up for keys that expired.
            ballot.has_quorum = true;
            note_until(Note::GrantRevived { grant }, until, out);
        } else if ballot.grant.is_none() && ballot.accepted_by.count_ones() >= self.majority() {
            let grant = self.next_grant();
            ballot.grant = Some(grant);
            ballot.has_quorum = true;
            note_until(Note::Granted { grant, client, token: None }, until, out);
            // The key may already have expired on a node that voted earlier.
            self.check_quorum(ballot, GrantEnd::Expiry, out);
        }
        ballot.grant
    }

    /// Records that this node extended its key.
    pub(super) fn record_renewal(
        &self,
        attempt: Label,
        renewal: Label,
        until: Option<When>,
        out: &mut Effects,
    ) {
        let mut ballots = self.ballots.borrow_mut();
        let Some(ballot) = ballots.iter_mut().find(|ballot| ballot.attempt == attempt) else {
            return;
        };

        if ballot.renewal != renewal {
            ballot.renewal = renewal;
            ballot.renewed_by = 0;
        }
        let is_copy = ballot.renewed_by & self.node_mask() != 0;
        ballot.renewed_by |= self.node_mask();
        // The trace shows the renewal once, when it reaches a majority.
        if let Some(grant) = ballot.grant
            && !is_copy
            && ballot.renewed_by.count_ones() == self.majority()
        {
            note_until(Note::Renewed { grant }, until, out);
        }
    }

    /// Records that this node no longer has the key of `attempt`.
    pub(super) fn record_removal(&self, attempt: Label, by: GrantEnd, out: &mut Effects) {
        let mut ballots = self.ballots.borrow_mut();
        let Some(ballot) = ballots.iter_mut().find(|ballot| ballot.attempt == attempt) else {
            return;
        };
        ballot.held_by &= !self.node_mask();
        self.check_quorum(ballot, by, out);
    }

    pub(super) fn grant_of(&self, attempt: Label) -> Option<GrantId> {
        self.ballots.borrow().iter().find(|ballot| ballot.attempt == attempt)?.grant
    }

    /// Ends the grant if a majority no longer has its key.
    fn check_quorum(&self, ballot: &mut Ballot, by: GrantEnd, out: &mut Effects) {
        if let Some(grant) = ballot.grant
            && ballot.has_quorum
            && ballot.held_by.count_ones() < self.majority()
        {
            ballot.has_quorum = false;
            out.push(Effect::Note(Note::GrantEnded { grant, by }));
        }
    }
}
