//! What independent nodes have granted together. Each of them knows only its own key; that a majority
//! holds for one client is what observers see.

use crate::id::{GrantNo, ProcessId};
use crate::kernel::{Effect, Label, When};
use crate::lease::{Effects, Node};
use crate::protocol::{GrantEnd, Note};

/// One attempt to get the lock: what the nodes have said to it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ballot {
    attempt: Label,
    /// How many nodes have ever said yes.
    n_yes: u32,
    /// The nodes that hold for it now, one bit each.
    held_by: u32,
    /// Its grant, once a majority has said yes.
    grant: Option<GrantNo>,
    /// Whether a majority holds for it now.
    holds: bool,
    /// The last renewal, and how many nodes have followed it.
    renewal: (Label, u32),
}

impl Node<'_> {
    fn majority(&self) -> u32 {
        u32::from(self.settings.n_nodes) / 2 + 1
    }

    fn bit(&self) -> u32 {
        1 << (self.me.0 - self.settings.first_node.0)
    }

    /// This node says yes to an attempt, until then. Gives the grant, if there is one now.
    pub(super) fn says_yes(
        &self,
        attempt: Label,
        client: ProcessId,
        until: Option<When>,
        out: &mut Effects,
    ) -> Option<GrantNo> {
        let mut ballots = self.ballots.borrow_mut();
        let place = ballots.iter().position(|ballot| ballot.attempt == attempt);
        let place = place.unwrap_or_else(|| {
            let renewal = (attempt, 0);
            let (n_yes, held_by, grant, holds) = (0, 0, None, false);
            ballots.push(Ballot { attempt, n_yes, held_by, grant, holds, renewal });
            ballots.len() - 1
        });
        let ballot = &mut ballots[place];
        ballot.n_yes += 1;
        ballot.held_by |= self.bit();
        if ballot.grant.is_none() && ballot.n_yes >= self.majority() {
            let grant = self.next_grant();
            (ballot.grant, ballot.holds) = (Some(grant), true);
            note_until(Note::Granted { grant, client, token: None }, until, out);
            // A node that said yes first may have lost its key already.
            self.count(ballot, GrantEnd::Expiry, out);
        }
        ballot.grant
    }

    /// This node has renewed its key.
    pub(super) fn renews(
        &self,
        attempt: Label,
        renewal: Label,
        until: Option<When>,
        out: &mut Effects,
    ) {
        let mut ballots = self.ballots.borrow_mut();
        let Some(ballot) = ballots.iter_mut().find(|it| it.attempt == attempt) else { return };
        if ballot.renewal.0 != renewal {
            ballot.renewal = (renewal, 0);
        }
        ballot.renewal.1 += 1;
        if let Some(grant) = ballot.grant.filter(|_| ballot.renewal.1 == self.majority()) {
            note_until(Note::Renewed { grant }, until, out);
        }
    }

    /// This node no longer holds for an attempt.
    pub(super) fn ends(&self, attempt: Label, by: GrantEnd, out: &mut Effects) {
        let mut ballots = self.ballots.borrow_mut();
        let Some(ballot) = ballots.iter_mut().find(|it| it.attempt == attempt) else { return };
        ballot.held_by &= !self.bit();
        self.count(ballot, by, out);
    }

    /// The grant of an attempt.
    pub(super) fn grant_of(&self, attempt: Label) -> Option<GrantNo> {
        self.ballots.borrow().iter().find(|it| it.attempt == attempt)?.grant
    }

    fn count(&self, ballot: &mut Ballot, by: GrantEnd, out: &mut Effects) {
        if let Some(grant) = ballot.grant.filter(|_| ballot.holds)
            && ballot.held_by.count_ones() < self.majority()
        {
            ballot.holds = false;
            out.push(Effect::Note(Note::GrantEnded { grant, by }));
        }
    }
}

fn note_until(note: Note, until: Option<When>, out: &mut Effects) {
    out.push(match until {
        Some(when) => Effect::NoteUntil(note, when),
        None => Effect::Note(note),
    });
}
