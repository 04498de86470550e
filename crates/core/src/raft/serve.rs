//! What a replica does with the requests of clients.

use crate::id::{FencingToken, ProcessId};
use crate::kernel::{Effect, Label, Thread, When};
use crate::protocol::{
    Command, MessageName, Payload, RaftNote, ReadMode, ReplicaRole, SafetyRule, WriteRequest,
};
use crate::raft::Replica;
use crate::raft::replica::{Context, slot};

/// A client's request, and whom to answer under which name.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    client: ProcessId,
    thread: Thread,
    label: Label,
    /// What it writes; none: it reads.
    write: Option<WriteRequest>,
}

impl Request {
    pub(super) const fn is_read(&self) -> bool {
        self.write.is_none()
    }

    pub(super) fn answer(self, payload: Payload, cx: &mut Context<'_>) {
        let label = MessageName::from_label(self.label).answer().label();
        cx.out.push(Effect::Send { to: self.client, thread: self.thread, label, payload });
    }
}

impl Replica {
    pub(super) fn hear_client(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        thread: Thread,
        label: Label,
        payload: Payload,
    ) {
        let write = match payload {
            Payload::Write(write) => Some(write),
            Payload::Read { .. } => None,
            // The resource outside has answered a write that this replica passed on.
            Payload::WriteAnswer { .. } => {
                let to = MessageName::from_label(label).client;
                cx.out.push(Effect::Send { to, thread, label, payload });
                return;
            }
            _ => return,
        };
        self.serve(cx, Request { client: from, thread, label, write });
    }

    /// Serves a request, or keeps it until it knows who can.
    pub(super) fn serve(&mut self, cx: &mut Context<'_>, request: Request) {
        let anybody = request.is_read() && cx.settings.reads == ReadMode::Local;
        if self.memory.role != ReplicaRole::Leader && !anybody {
            self.memory.waiting.push(request);
            // A leader that was heard a moment ago still leads, most likely.
            if cx.now.since(self.memory.heard) < cx.settings.heartbeat.times(2) {
                self.send_clients_on(cx);
            }
            return;
        }
        let needs_entry = match request.write {
            Some(_) => cx.settings.writes_to.is_none(),
            None => cx.settings.reads == ReadMode::Log,
        };
        if needs_entry && self.memory.lead.is_leaving {
            self.memory.waiting.push(request);
            return;
        }
        match request.write {
            Some(write) if cx.settings.writes_to.is_none() => {
                let MessageName { client, n, .. } = MessageName::from_label(request.label);
                let index = self.propose(Command::Write { client, n, value: write.value });
                self.memory.lead.proposed.push((index, request));
                // In its very first moment, the entry goes out with the leader's own.
                if self.memory.lead.round > 0 {
                    self.begin_round(cx);
                }
            }
            _ => self.take(cx, request),
        }
    }

    /// Tells the clients that wait here who leads, if it knows.
    pub(super) fn send_clients_on(&mut self, cx: &mut Context<'_>) {
        let Some(node) = self.memory.leader.filter(|leader| *leader != cx.me) else { return };
        for request in std::mem::take(&mut self.memory.waiting) {
            request.answer(Payload::AskInstead { node }, cx);
        }
    }

    /// Takes a request whose answer needs no entry in the log. It works on all that wait together.
    fn take(&mut self, cx: &mut Context<'_>, request: Request) {
        if self.memory.taken.is_empty() {
            let checks_once = !cx.settings.keeps(SafetyRule::CheckForEachRead);
            self.memory.lease_ran = checks_once && self.lease_runs(cx);
            let when = When::Running(cx.settings.answers_in);
            cx.out.push(Effect::SetTimer { slot: slot::ANSWER, thread: Thread::Any, when });
        }
        self.memory.taken.push(request);
    }

    /// Whether it may answer without asking, as far as it can know.
    fn lease_runs(&self, cx: &mut Context<'_>) -> bool {
        let (memory, lead) = (&self.memory, &self.memory.lead);
        let leads = memory.role == ReplicaRole::Leader && memory.commit >= lead.first;
        match cx.settings.reads {
            ReadMode::Lease => {
                let in_time = lead.lease_until.is_some_and(|until| cx.lease_clock < until);
                let runs = leads && lead.has_lease && in_time;
                cx.note(RaftNote::LeaseChecked { runs });
                runs
            }
            ReadMode::LeaseWithoutClock => leads,
            ReadMode::Local => true,
            ReadMode::ReadIndex | ReadMode::Log => false,
        }
    }

    /// The work on what it has taken is done. What others have sent meanwhile comes after that.
    pub(super) fn answer_taken(&mut self, cx: &mut Context<'_>) {
        let mut may_answer = self.memory.lease_ran;
        let mut asks = false;
        for request in std::mem::take(&mut self.memory.taken) {
            if cx.settings.keeps(SafetyRule::CheckForEachRead) {
                may_answer = self.lease_runs(cx);
            }
            if may_answer {
                self.answer_read(cx, request, false);
            } else if self.memory.role != ReplicaRole::Leader {
                self.memory.waiting.push(request);
            } else if cx.settings.reads == ReadMode::Log && request.is_read() {
                let index = self.propose(Command::Read);
                self.memory.lead.proposed.push((index, request));
                asks = true;
            } else {
                let round = self.memory.lead.round + 1;
                self.memory.lead.asking.push((round, request));
                asks = true;
            }
        }
        if asks {
            self.begin_round(cx);
        }
        for (from, message) in std::mem::take(&mut self.memory.unread) {
            self.hear(cx, from, message);
        }
    }

    /// A follower has answered a round. Once a majority has, nobody else led when it was sent: that is
    /// what a lease and a read rest on.
    pub(super) fn count_round(&mut self, cx: &mut Context<'_>, round: u32) {
        let lead = &mut self.memory.lead;
        if round > lead.confirmed {
            let others = cx.settings.others(cx.me).map(|other| cx.settings.place(other));
            let answered = others.filter(|place| lead.answered[*place] >= round).count();
            if !cx.settings.is_majority(answered + 1) {
                return;
            }
            lead.confirmed = round;
            let note = RaftNote::RoundAnswered { term: self.term, round };
            if !lead.has_lease {
                cx.note(note);
            } else if lead.round - round < lead.sent.len() as u32 {
                let sent = lead.sent[round as usize % lead.sent.len()];
                let until = sent + cx.settings.lease();
                lead.lease_until = Some(until);
                // An answer that came too late gives no lease.
                if cx.lease_clock < until {
                    cx.note_lease(note, until);
                } else {
                    cx.note(note);
                }
            }
        }
        // Before its own first entry is committed, it may not know of the last writes.
        if self.memory.commit < self.memory.lead.first {
            return;
        }
        let confirmed = self.memory.lead.confirmed;
        while let Some(place) = self.memory.lead.asking.iter().position(|it| it.0 <= confirmed) {
            let (_, request) = self.memory.lead.asking.remove(place);
            self.answer_read(cx, request, true);
        }
    }

    /// Answers from its own copy, or passes a write on to the resource outside.
    pub(super) fn answer_read(
        &mut self,
        cx: &mut Context<'_>,
        request: Request,
        asked_majority: bool,
    ) {
        let MessageName { client, n, .. } = MessageName::from_label(request.label);
        match (request.write, cx.settings.writes_to) {
            (Some(write), Some(to)) => {
                let token = Some(FencingToken(self.term.into()));
                let payload = Payload::Write(WriteRequest { token, ..write });
                let (thread, label) = (request.thread, request.label);
                cx.out.push(Effect::Send { to, thread, label, payload });
            }
            _ => {
                cx.note(RaftNote::ReadServed { client, n, asked_majority });
                let version = self.memory.version;
                request.answer(Payload::ReadAnswer { refused: None, version }, cx);
            }
        }
    }
}
