//! The log: how a leader brings it to its followers, and when an entry counts as committed.

use crate::id::ProcessId;
use crate::protocol::{
    Command, LogEntry, LogPosition, Outcome, Payload, RaftMessage, RaftNote, ReplicaRole,
};
use crate::raft::Replica;
use crate::raft::election::bit;
use crate::raft::replica::{Context, slot};
use crate::raft::serve::Request;

/// The most entries that go to one follower at a time.
const AT_ONCE: usize = 8;

impl Replica {
    /// Puts a command into the log. The next round brings it to the others.
    pub(super) fn propose(&mut self, command: Command) -> u32 {
        self.log.push(LogEntry { term: self.term, command });
        self.log.len() as u32
    }

    /// The leader's next round is due.
    pub(super) fn beat(&mut self, cx: &mut Context<'_>) {
        if self.memory.role == ReplicaRole::Leader {
            cx.set_timer(slot::HEARTBEAT, cx.now + cx.settings.heartbeat);
            self.begin_round(cx);
        }
    }

    /// Asks all others whether it still leads, and sends what they lack.
    pub(super) fn begin_round(&mut self, cx: &mut Context<'_>) {
        let lead = &mut self.memory.lead;
        lead.round += 1;
        let place = lead.round as usize % lead.sent.len();
        lead.sent[place] = cx.lease_clock;
        for other in cx.settings.others(cx.me) {
            self.send_entries(cx, other);
        }
    }

    /// Sends the entries that a follower lacks, one a message; without any, only the question.
    fn send_entries(&mut self, cx: &mut Context<'_>, to: ProcessId) {
        let place = cx.settings.place(to);
        for n in 0..AT_ONCE {
            let next = self.memory.lead.next[place];
            let entry = self.log.get(next as usize - 1).copied();
            if entry.is_none() && n > 0 {
                break;
            }
            let previous = self.position(next - 1);
            let (term, round, commit) = (self.term, self.memory.lead.round, self.memory.commit);
            self.send(cx, to, RaftMessage::Append { term, round, previous, entry, commit });
            self.memory.lead.next[place] += u32::from(entry.is_some());
        }
    }

    pub(super) fn append(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        (term, round): (u32, u32),
        previous: LogPosition,
        entry: Option<LogEntry>,
        commit: u32,
    ) {
        if term < self.term {
            let message = RaftMessage::Appended { term: self.term, round, fits: false, agreed: 0 };
            self.send(cx, from, message);
            return;
        }
        let memory = &self.memory;
        if term > self.term || memory.role != ReplicaRole::Follower || memory.leader != Some(from) {
            self.follow(cx, term, Some(from));
        }
        self.memory.heard = cx.now;
        self.promise(cx, from);
        self.wait_for_leader(cx);
        self.send_clients_on(cx);

        let own_length = self.log.len() as u32;
        let fits = previous.index <= own_length && self.position(previous.index) == previous;
        let agreed = if fits {
            self.take_entry(previous.index, entry)
        } else {
            // The leader goes back from there until the logs agree.
            own_length.min(previous.index.saturating_sub(1))
        };
        if fits {
            self.commit_to(cx, commit.min(agreed));
        }
        self.send(cx, from, RaftMessage::Appended { term, round, fits, agreed });
    }

    /// Puts an entry behind that index, instead of what another leader left there. Returns up to where
    /// the log is now the leader's.
    fn take_entry(&mut self, behind: u32, entry: Option<LogEntry>) -> u32 {
        let Some(entry) = entry else { return behind };
        let place = behind as usize;
        if self.log.get(place).is_none_or(|old| old.term != entry.term) {
            self.log.truncate(place);
            self.log.push(entry);
        }
        behind + 1
    }

    pub(super) fn appended(
        &mut self,
        cx: &mut Context<'_>,
        from: ProcessId,
        (term, round): (u32, u32),
        fits: bool,
        agreed: u32,
    ) {
        if term > self.term {
            self.follow(cx, term, None);
            return;
        }
        if self.memory.role != ReplicaRole::Leader || term < self.term {
            return;
        }
        let place = cx.settings.place(from);
        let contact = bit(cx, from);
        let lead = &mut self.memory.lead;
        lead.contact |= contact;
        lead.answered[place] = lead.answered[place].max(round);
        if fits {
            lead.agreed[place] = lead.agreed[place].max(agreed);
            lead.next[place] = lead.next[place].max(agreed + 1);
            self.count_commit(cx);
            self.tell_to_take_over(cx);
        } else {
            lead.next[place] = agreed.max(lead.agreed[place]) + 1;
            self.send_entries(cx, from);
        }
        self.count_round(cx, round);
    }

    /// An entry is committed once a majority has it. Earlier leaders' entries are so only together with
    /// one of its own term: until then, another leader could still replace them.
    fn count_commit(&mut self, cx: &mut Context<'_>) {
        let n = cx.settings.replicas.len();
        let mut agreed = self.memory.lead.agreed;
        agreed[cx.settings.place(cx.me)] = self.log.len() as u32;
        agreed[..n].sort_unstable();
        // From this place on, it is a majority.
        let index = agreed[(n - 1) / 2];
        if index > self.memory.commit && self.position(index).term == self.term {
            self.commit_to(cx, index);
        }
    }

    /// Applies what is committed, in order.
    fn commit_to(&mut self, cx: &mut Context<'_>, index: u32) {
        while self.memory.commit < index {
            let entry = self.log[self.memory.commit as usize];
            self.memory.commit += 1;
            let index = self.memory.commit;
            cx.note(RaftNote::Applied { index, entry });
            let version = match entry.command {
                Command::Write { client, n, .. } => self.apply_write(client, n),
                Command::Nothing | Command::Read => self.memory.version,
            };
            self.answer_proposed(cx, version);
        }
    }

    /// Applies a write, unless it is a repetition. Returns the entry that wrote it first.
    fn apply_write(&mut self, client: ProcessId, n: u16) -> u32 {
        let memory = &mut self.memory;
        if memory.written.len() <= client.index() {
            memory.written.resize(client.index() + 1, (0, 0));
        }
        let last = &mut memory.written[client.index()];
        if n > last.0 {
            *last = (n, memory.commit);
            memory.version = memory.commit;
        }
        last.1
    }

    /// Answers whoever waits for the entry that was just applied.
    fn answer_proposed(&mut self, cx: &mut Context<'_>, version: u32) {
        let index = self.memory.commit;
        let is_it = |it: &(u32, Request)| it.0 == index;
        while let Some(place) = self.memory.lead.proposed.iter().position(is_it) {
            let (_, request) = self.memory.lead.proposed.remove(place);
            if request.is_read() {
                self.answer_read(cx, request, true);
            } else {
                let (outcome, reason) = (Outcome::Accepted, None);
                request.answer(Payload::WriteAnswer { outcome, reason, version }, cx);
            }
        }
    }
}
