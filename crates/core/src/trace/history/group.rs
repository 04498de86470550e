//! What happened in a group of replicas: who led when, how long leases and promises lasted, and what
//! clients were told of the register.

use crate::id::{ProcessId, RecordNo};
use crate::kernel::Label;
use crate::protocol::{
    Command, MessageName, Note, Payload, RaftMessage, RaftNote, ReplicaRole, RequestKind,
};
use crate::time::{Instant, Offset, TimeRange};
use crate::trace::{GroupInfo, Record, Role, RunInfo, Trace, What};

/// Everything that happened in a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupHistory {
    /// What each replica was, in the order of beginning.
    pub roles: Vec<RoleSpan>,
    pub promises: Vec<Promise>,
    pub leases: Vec<LeaseSpan>,
    /// When leaders told others to take over.
    pub hand_overs: Vec<HandOver>,
    /// When replicas looked whether their lease runs, and whether it did.
    pub checks: Vec<(ProcessId, Instant, bool)>,
    /// What clients asked of the register, in the order of asking.
    pub operations: Vec<RegisterOperation>,
    /// The writes in the order of the log, each when the first replica applied it.
    pub writes: Vec<CommittedWrite>,
}

/// A replica was this for so long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleSpan {
    pub replica: ProcessId,
    pub role: ReplicaRole,
    pub term: u32,
    pub range: TimeRange,
    pub record: RecordNo,
}

/// A follower has heard from its leader, and votes for nobody else for so long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promise {
    pub replica: ProcessId,
    pub leader: ProcessId,
    pub range: TimeRange,
    /// It ended early: its leader handed over, or the replica forgot it in a crash.
    pub is_released: bool,
}

/// A majority has answered a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaseSpan {
    pub leader: ProcessId,
    pub term: u32,
    /// From the sending of the round to the end of the lease.
    pub range: TimeRange,
    pub answered: Instant,
    pub record: RecordNo,
}

/// A leader told another replica to take over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HandOver {
    pub leader: ProcessId,
    pub to: ProcessId,
    pub at: Instant,
    pub keeps_lease: bool,
    pub record: RecordNo,
}

/// A client's read or write of the register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisterOperation {
    pub client: ProcessId,
    pub n: u16,
    pub is_write: bool,
    pub sent: Instant,
    pub sent_record: RecordNo,
    /// When the answer reached the client; none: it never did.
    pub answered: Option<Instant>,
    pub answer_record: Option<RecordNo>,
    /// Who answered.
    pub by: Option<ProcessId>,
    /// Which write it made or saw: the place in the log; 0 is what the register held at first.
    pub version: Option<u32>,
    /// What it wrote or read.
    pub value: String,
    /// Of an answered read: whether a majority was asked first.
    pub asked_majority: bool,
}

/// A write that is committed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommittedWrite {
    /// Its place in the log.
    pub index: u32,
    pub client: ProcessId,
    pub n: u16,
    pub at: Instant,
    pub by: ProcessId,
    pub record: RecordNo,
}

impl GroupHistory {
    /// Reads a run that ended at `end`; none if it has no group.
    pub(super) fn new(run_info: &RunInfo, trace: &Trace, end: Instant) -> Option<Self> {
        let info = run_info.group.as_ref()?;
        let mut reader = Reader {
            run_info,
            info,
            trace,
            end,
            rounds: vec![Vec::new(); run_info.names.len()],
            texts: Vec::new(),
            awaited: vec![None; run_info.n_clients],
            group: Self::default(),
        };
        for record in &trace.records {
            reader.read(record);
        }
        Some(reader.group)
    }

    /// The times of leadership, in order.
    pub fn leaders(&self) -> impl DoubleEndedIterator<Item = &RoleSpan> {
        self.roles.iter().filter(|span| span.role == ReplicaRole::Leader)
    }

    /// When a leader gave up its lease to hand over.
    pub fn given_up(&self, leader: ProcessId) -> impl Iterator<Item = Instant> {
        let own = move |it: &&HandOver| it.leader == leader && !it.keeps_lease;
        self.hand_overs.iter().filter(own).map(|it| it.at)
    }

    /// The reads of the register, in the order of asking.
    pub fn reads(&self) -> impl DoubleEndedIterator<Item = &RegisterOperation> {
        self.operations.iter().filter(|operation| !operation.is_write)
    }
}

struct Reader<'a> {
    run_info: &'a RunInfo,
    info: &'a GroupInfo,
    trace: &'a Trace,
    end: Instant,
    /// By process: when it sent each round.
    rounds: Vec<Vec<(u32, Instant)>>,
    /// What each write in the log writes.
    texts: Vec<(u32, String)>,
    /// By client: the attempt whose answer it waits for. Any other answer it ignores.
    awaited: Vec<Option<MessageName>>,
    group: GroupHistory,
}

impl Reader<'_> {
    fn read(&mut self, record: &Record) {
        let at = record.at;
        match record.what {
            What::Sent {
                payload: Payload::Raft(RaftMessage::AppendEntries { round, .. }), ..
            } => {
                let rounds = &mut self.rounds[record.process.index()];
                if rounds.last().is_none_or(|(last, _)| *last != round) {
                    rounds.push((round, at));
                }
            }
            // It votes before its promise ends only for whom its leader has named.
            What::Sent {
                payload:
                    Payload::Raft(RaftMessage::RequestVoteResponse {
                        pre_vote: false,
                        granted: true,
                        ..
                    }),
                ..
            } => self.end_promises(record.process, at),
            What::Sent { to, label, payload, .. } => self.asked(record, to, label, payload),
            What::Delivered { message, .. } => self.answered(record, message),
            What::Crashed => self.end_role(record.process, at),
            What::Restarted if self.info.forgets_promises => self.end_promises(record.process, at),
            What::ClockStepped { by } if self.info.leases_by_wall_clock => {
                self.move_lease(record.process, at, by)
            }
            What::Note { note: Note::Raft(ref note), refers_to } => {
                self.noted(record, note, refers_to);
            }
            What::Note { note: Note::TimedOut { .. }, .. } => {
                if let Some(awaited) = self.awaited.get_mut(record.process.index()) {
                    *awaited = None;
                }
            }
            _ => {}
        }
    }

    fn end_role(&mut self, replica: ProcessId, at: Instant) {
        let mut roles = self.group.roles.iter_mut().rev();
        if let Some(span) = roles.find(|span| span.replica == replica) {
            span.range.to = span.range.to.min(at);
        }
    }

    /// A wall clock that is set back shows the end of the lease so much later.
    fn move_lease(&mut self, leader: ProcessId, at: Instant, by: Offset) {
        let leases = self.group.leases.iter_mut().filter(|it| it.leader == leader);
        for lease in leases.filter(|it| it.range.to > at) {
            let end = lease.range.to.micros().saturating_add_signed(-by.micros());
            lease.range.to = Instant::from_micros(end).max(at);
        }
    }

    fn end_promises(&mut self, replica: ProcessId, at: Instant) {
        let promises = self.group.promises.iter_mut().filter(|it| it.replica == replica);
        for promise in promises.filter(|it| it.range.to > at) {
            promise.range.to = at;
            promise.is_released = true;
        }
    }

    fn noted(&mut self, record: &Record, note: &RaftNote, refers_to: Option<Instant>) {
        let (replica, at) = (record.process, record.at);
        let until = refers_to.unwrap_or(at);
        match *note {
            RaftNote::RoleChanged { role, term } => {
                self.end_role(replica, at);
                // Who was told to take over stands before its promise ends.
                if role == ReplicaRole::Candidate {
                    self.end_promises(replica, at);
                }
                let range = TimeRange::new(at, self.end);
                let record = record.number;
                self.group.roles.push(RoleSpan { replica, role, term, range, record });
            }
            RaftNote::Promised { leader } => {
                let range = TimeRange::new(at, until);
                let is_released = false;
                self.group.promises.push(Promise { replica, leader, range, is_released });
            }
            RaftNote::RoundAcked { .. } if refers_to.is_none() => {}
            RaftNote::RoundAcked { term, round } => {
                let mut rounds = self.rounds[replica.index()].iter().rev();
                let sent = rounds.find(|(sent, _)| *sent == round).map_or(at, |(_, at)| *at);
                let range = TimeRange::new(sent, until);
                let (leader, record) = (replica, record.number);
                self.group.leases.push(LeaseSpan { leader, term, range, answered: at, record });
            }
            RaftNote::LeaseChecked { valid } => self.group.checks.push((replica, at, valid)),
            RaftNote::Applied { index, entry } => {
                let Command::Write { client, n, value } = entry.command else { return };
                // The others apply it later, and a repetition changes nothing.
                if self.group.writes.iter().any(|it| (it.client, it.n) == (client, n)) {
                    return;
                }
                let (by, record) = (replica, record.number);
                self.group.writes.push(CommittedWrite { index, client, n, at, by, record });
                self.texts.push((index, self.run_info.value(value).to_owned()));
                if let Some(operation) = self.operation(client, n, true) {
                    operation.version = Some(index);
                }
            }
            RaftNote::ReadServed { client, n, asked_majority } => {
                if let Some(operation) = self.operation(client, n, false) {
                    operation.asked_majority = asked_majority;
                }
            }
            RaftNote::TransferStarted { to, keeps_lease } => {
                let (leader, record) = (replica, record.number);
                self.group.hand_overs.push(HandOver { leader, to, at, keeps_lease, record });
            }
        }
    }

    fn operation(
        &mut self,
        client: ProcessId,
        n: u16,
        is_write: bool,
    ) -> Option<&mut RegisterOperation> {
        let key = (client, n, is_write);
        let mut operations = self.group.operations.iter_mut().rev();
        operations.find(|it| (it.client, it.n, it.is_write) == key)
    }

    /// A client asks for the first time.
    fn asked(&mut self, record: &Record, to: ProcessId, label: Label, what: Payload) {
        let name = MessageName::from_label(label);
        let is_client = self.run_info.role(record.process) == Role::Client;
        let outside = self.info.writes_outside;
        let value = match what {
            Payload::Read { .. } => self.info.value.clone(),
            Payload::Write(write) if !outside => self.run_info.value(write.value).to_owned(),
            _ => return,
        };
        let is_write = name.kind == RequestKind::Write;
        let is_first = self.operation(name.client, name.n, is_write).is_none();
        if !is_client || self.run_info.role(to) != Role::Service {
            return;
        }
        self.awaited[record.process.index()] = Some(name);
        if is_first {
            self.group.operations.push(RegisterOperation {
                client: name.client,
                n: name.n,
                is_write,
                sent: record.at,
                sent_record: record.number,
                answered: None,
                answer_record: None,
                by: None,
                version: None,
                value,
                asked_majority: false,
            });
        }
    }

    fn answered(&mut self, record: &Record, message: RecordNo) {
        let What::Sent { label, payload, .. } = self.trace.get(message).what else { return };
        let by = self.trace.get(message).process;
        let (Payload::ReadAnswer { version, .. } | Payload::WriteAnswer { version, .. }) = payload
        else {
            return;
        };
        let name = MessageName::from_label(label);
        let Some(awaited) = self.awaited.get_mut(record.process.index()) else { return };
        if awaited.take_if(|it| it.answer() == name).is_none() {
            return;
        }
        let written = self.texts.iter().find(|(index, _)| *index == version).cloned();
        if let Some(operation) =
            self.operation(name.client, name.n, name.kind == RequestKind::Write)
        {
            operation.answered = Some(record.at);
            operation.answer_record = Some(record.number);
            operation.by = Some(by);
            operation.version = Some(version);
            if let Some((_, value)) = written.filter(|_| !operation.is_write) {
                operation.value = value;
            }
        }
    }
}
