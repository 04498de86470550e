//! Elections: who stands, who votes, and how a leader comes and goes.

use crate::id::ProcessId;
use crate::protocol::{Command, LogPosition, RaftMessage, RaftNote, ReplicaRole, SafetyRule};
use crate::raft::Replica;
use crate::raft::replica::{Context, Lead, earlier, slot};

impl Replica {
    /// It has heard from no leader for too long. First it asks who would vote for it, so that nobody
    /// who is merely cut off raises the term.
    pub(super) fn stand(&mut self, cx: &mut Context<'_>) {
        if self.memory.role != ReplicaRole::Leader {
            self.memory.leader = None;
            self.memory.heard = cx.now;
            self.memory.patience = self.draw(cx);
            self.wait_for_leader(cx);
            self.ask_for_votes(cx, true, false);
        }
    }

    /// Asks all others for their vote, or whether they would give it.
    pub(super) fn ask_for_votes(&mut self, cx: &mut Context<'_>, trial: bool, handed_over: bool) {
        if !trial {
            self.term += 1;
            self.voted_for = Some(cx.me);
        }
        self.memory.is_trial = trial;
        self.memory.votes = bit(cx, cx.me);
        self.become_role(cx, ReplicaRole::Candidate);
        let term = self.term + u32::from(trial);
        let message = RaftMessage::AskVote { term, trial, handed_over, last: self.last() };
        for other in cx.settings.others(cx.me) {
            self.send(cx, other, message);
        }
    }

    pub(super) fn asked_for_vote(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        (term, trial, handed_over): (u32, bool, bool),
        last: LogPosition,
    ) {
        if !handed_over && self.has_promised(cx) {
            // As if it had not heard. A leader's lease rests on this.
            return;
        }
        if term > self.term && !trial {
            self.follow(cx, term, None);
        }
        let own = self.last();
        let is_complete = (last.term, last.index) >= (own.term, own.index);
        let is_free = match trial {
            true => term > self.term,
            false => term == self.term && self.voted_for.is_none_or(|voted| voted == from),
        };
        let granted = is_complete && is_free;
        if granted && !trial {
            self.voted_for = Some(from);
            // Whose word it had has handed over.
            self.memory.quiet_until = cx.now;
            self.memory.heard = cx.now;
            self.wait_for_leader(cx);
        }
        let term = if granted { term } else { self.term };
        self.send(cx, from, RaftMessage::Vote { term, trial, granted });
    }

    /// Whether it votes for nobody now: it leads, or has heard from a leader lately, or may have heard
    /// from one before it crashed.
    fn has_promised(&self, cx: &Context<'_>) -> bool {
        let leads = self.memory.role == ReplicaRole::Leader;
        (leads && cx.settings.keeps(SafetyRule::VoteRefusal)) || cx.now < self.memory.quiet_until
    }

    pub(super) fn count_vote(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        term: u32,
        trial: bool,
        granted: bool,
    ) {
        if !granted {
            if term > self.term {
                self.follow(cx, term, None);
            }
            return;
        }
        let asked = self.term + u32::from(trial);
        let is_candidate = self.memory.role == ReplicaRole::Candidate;
        if !is_candidate || trial != self.memory.is_trial || term != asked {
            return;
        }
        self.memory.votes |= bit(cx, from);
        if cx.settings.is_majority(self.memory.votes.count_ones() as usize) {
            if trial { self.ask_for_votes(cx, false, false) } else { self.lead(cx) }
        }
    }

    /// It is elected. Its first entry says nothing, but commits what earlier leaders left behind.
    fn lead(&mut self, cx: &mut Context<'_>) {
        let next = self.log.len() as u32 + 1;
        self.memory.lead = Lead { next: [next; _], first: next, ..Lead::default() };
        self.take_office(cx);
        self.propose(Command::Nothing);
        self.serve_waiting(cx);
        self.beat(cx);
    }

    /// Serves what clients have asked for meanwhile.
    fn serve_waiting(&mut self, cx: &mut Context<'_>) {
        for request in std::mem::take(&mut self.memory.waiting) {
            self.serve(cx, request);
        }
    }

    /// It leads since before the run began, and its followers have heard from it.
    pub(super) fn begin_as_leader(&mut self, cx: &mut Context<'_>) {
        let settings = cx.settings;
        let mut lead = Lead { next: [2; _], agreed: [1; _], first: 1, ..Lead::default() };
        let hear = |it: &&crate::raft::ReplicaStart| it.heard <= settings.heartbeat;
        if settings.is_majority(settings.replicas.iter().filter(hear).count()) {
            lead.lease_until = Some(earlier(cx.lease_clock, settings.heartbeat) + settings.lease());
        }
        self.memory.lead = lead;
        self.take_office(cx);
        // They have answered just before.
        self.memory.lead.contact = u8::MAX;
        self.beat(cx);
    }

    fn take_office(&mut self, cx: &mut Context<'_>) {
        self.memory.leader = Some(cx.me);
        self.memory.lead.contact = bit(cx, cx.me);
        self.become_role(cx, ReplicaRole::Leader);
        cx.cancel_timer(slot::ELECTION);
        cx.set_timer(slot::QUORUM, cx.now + cx.settings.election_timeout);
    }

    /// Once in an election timeout a leader looks whether a majority has answered since. If not, it
    /// steps down, and votes as everybody does.
    pub(super) fn check_quorum(&mut self, cx: &mut Context<'_>) {
        let lead = &mut self.memory.lead;
        if !cx.settings.is_majority(lead.contact.count_ones() as usize) {
            self.follow(cx, self.term, None);
            return;
        }
        lead.contact = bit(cx, cx.me);
        cx.set_timer(slot::QUORUM, cx.now + cx.settings.election_timeout);
        // Its successor has not come: it goes on.
        if std::mem::take(&mut lead.is_leaving) {
            lead.hands_over_to = None;
            self.serve_waiting(cx);
        }
    }

    /// Becomes a follower in that term; of whom, it may not know yet.
    pub(super) fn follow(&mut self, cx: &mut Context<'_>, term: u32, leader: Option<ProcessId>) {
        if term > self.term {
            (self.term, self.voted_for) = (term, None);
        }
        let has_led = self.memory.role == ReplicaRole::Leader;
        self.memory.leader = leader;
        self.become_role(cx, ReplicaRole::Follower);
        if has_led {
            cx.cancel_timer(slot::HEARTBEAT);
            cx.cancel_timer(slot::QUORUM);
            // What it could not finish is for the next leader. A write that was applied after all is
            // known by its number.
            let Lead { proposed, asking, .. } = std::mem::take(&mut self.memory.lead);
            self.memory.waiting.extend(proposed.into_iter().chain(asking).map(|(_, it)| it));
            self.memory.heard = cx.now;
            self.memory.patience = self.draw(cx);
            self.wait_for_leader(cx);
        }
    }

    fn become_role(&mut self, cx: &mut Context<'_>, role: ReplicaRole) {
        self.memory.role = role;
        cx.note(RaftNote::Became { role, term: self.term });
    }

    /// Somebody wants another leader. The lease ends first: the next leader need not wait for it.
    pub(super) fn hand_over(&mut self, cx: &mut Context<'_>) {
        let start = &cx.settings.replicas[cx.settings.place(cx.me)];
        let Some((_, to)) = start.hands_over else { return };
        if self.memory.role != ReplicaRole::Leader {
            return;
        }
        let keeps_lease = !cx.settings.keeps(SafetyRule::LeaseEndsAtTransfer);
        self.memory.lead.has_lease &= keeps_lease;
        cx.note(RaftNote::HandsOver { to, keeps_lease });
        self.memory.lead.hands_over_to = Some(to);
        self.memory.lead.is_leaving = true;
        // Its successor has a whole election timeout to come.
        cx.set_timer(slot::QUORUM, cx.now + cx.settings.election_timeout);
        self.tell_to_take_over(cx);
    }

    /// Tells its successor to stand, once that one has the whole log.
    pub(super) fn tell_to_take_over(&mut self, cx: &mut Context<'_>) {
        let lead = &mut self.memory.lead;
        let Some(to) = lead.hands_over_to else { return };
        if lead.agreed[cx.settings.place(to)] == self.log.len() as u32 {
            lead.hands_over_to = None;
            self.send(cx, to, RaftMessage::TakeOver { term: self.term });
        }
    }
}

/// A replica's bit among votes and answers.
pub(super) fn bit(cx: &Context<'_>, replica: ProcessId) -> u8 {
    1 << cx.settings.place(replica)
}
