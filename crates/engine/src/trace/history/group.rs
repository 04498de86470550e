//! The history of a Raft group: roles, leases, promises and register operations.
//!
//! A leader sends its heartbeats in numbered *rounds*. A follower that hears one *promises* not to
//! vote for a new leader for a while. Once a majority has acknowledged a round, the leader has a
//! *lease* that counts from the start of that round.

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::Label;
use crate::sim::protocol::{
    Command, MessageName, Note, Payload, RaftMessage, RaftNote, ReplicaRole, RequestKind,
};
use crate::sim::time::{Duration, Instant, Offset, TimeRange};
use crate::trace::{GroupInfo, Record, RecordKind, Role, RunInfo, Trace};

/// The indexed events of a Raft group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupHistory {
    /// The roles of all replicas, ordered by start time.
    pub roles: Vec<RoleSpan>,
    /// The followers' promises, ordered by start time.
    pub promises: Vec<Promise>,
    /// The leader leases, one per acknowledged heartbeat round.
    pub leases: Vec<LeaseSpan>,
    /// The leader transfers, in chronological order.
    pub transfers: Vec<LeaderTransfer>,
    /// The lease checks, in chronological order.
    pub lease_checks: Vec<LeaseCheck>,
    /// The clients' reads and writes, in the order they were first sent.
    pub operations: Vec<RegisterOperation>,
    /// The committed writes, in log order.
    pub writes: Vec<CommittedWrite>,
}

/// A replica's check of its own leader lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaseCheck {
    /// The replica that checked.
    pub replica: ProcessId,
    /// The time of the check.
    pub at: Instant,
    /// Whether the replica found its lease valid.
    pub is_valid: bool,
}

/// A period in which a replica had one role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleSpan {
    /// The replica.
    pub replica: ProcessId,
    /// Its role.
    pub role: ReplicaRole,
    /// Its term.
    pub term: u32,
    /// The period, which ends at the next role change, a crash or the end of the run.
    pub range: TimeRange,
    /// The record of the role change.
    pub record: RecordId,
}

/// A follower's promise not to vote for a new leader soon after hearing from the current one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Promise {
    /// The follower.
    pub replica: ProcessId,
    /// The leader that it heard from.
    pub leader: ProcessId,
    /// The period in which the promise is binding.
    pub range: TimeRange,
}

/// A leader lease obtained from one heartbeat round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaseSpan {
    /// The leader that holds the lease.
    pub leader: ProcessId,
    /// Its term.
    pub(crate) term: u32,
    /// The period from the start of the round to the lease's expiry.
    pub range: TimeRange,
    /// The time at which the round reached a quorum.
    pub acked_at: Instant,
    /// The record of the round reaching a quorum.
    pub(crate) record: RecordId,
}

/// The start of a leader transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeaderTransfer {
    /// The outgoing leader.
    pub leader: ProcessId,
    /// The intended successor.
    pub to: ProcessId,
    /// The start time.
    pub at: Instant,
    /// Whether the outgoing leader continues to use its lease.
    pub keeps_lease: bool,
    /// The record that started the transfer.
    pub record: RecordId,
}

/// A client's read or write of the register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RegisterOperation {
    /// The requesting client.
    pub client: ProcessId,
    /// The request's sequence number, as in `A.write#2`.
    pub n: u16,
    /// Whether this is a write rather than a read.
    pub is_write: bool,
    /// The time of the first attempt.
    pub sent_at: Instant,
    /// The record of the first attempt.
    pub sent_record: RecordId,
    /// The time at which the response reached the client, if it did.
    pub completed_at: Option<Instant>,
    /// The record of the response's delivery.
    pub(crate) response_record: Option<RecordId>,
    /// The replica that responded.
    pub responder: Option<ProcessId>,
    /// The log index of the value written or read; 0 is the initial value.
    pub version: Option<u32>,
    /// The value written or read.
    pub value: String,
    /// Whether the replica contacted a quorum before serving this read.
    pub quorum_confirmed: bool,
}

impl RegisterOperation {
    /// Returns the time from the first attempt to the response, if there is a response.
    pub fn latency(&self) -> Option<Duration> {
        self.completed_at.map(|at| at.since(self.sent_at))
    }
}

/// A committed write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommittedWrite {
    /// The log index.
    pub index: u32,
    /// The requesting client.
    pub client: ProcessId,
    /// The request's sequence number, as in `A.write#2`.
    pub n: u16,
    /// The time at which it was first applied.
    pub at: Instant,
    /// The first replica to apply it.
    pub replica: ProcessId,
    /// That replica's record of applying it.
    pub(crate) record: RecordId,
}

impl GroupHistory {
    /// Builds the history of a run that ended at `end`, or returns `None` if it has no group.
    pub(super) fn new(run_info: &RunInfo, trace: &Trace, end: Instant) -> Option<Self> {
        let info = run_info.group.as_ref()?;
        let mut builder = Builder {
            run_info,
            info,
            trace,
            end,
            rounds: vec![Vec::new(); run_info.names.len()],
            values: Vec::new(),
            pending: vec![None; run_info.client_count],
            group: Self::default(),
        };
        for record in &trace.records {
            builder.observe(record);
        }
        Some(builder.group)
    }

    /// Returns the periods of leadership, in order.
    pub fn leaders(&self) -> impl DoubleEndedIterator<Item = &RoleSpan> {
        self.roles.iter().filter(|span| span.role == ReplicaRole::Leader)
    }

    /// Returns the times at which a leader gave up its lease for a transfer.
    pub(crate) fn lease_releases(&self, leader: ProcessId) -> impl Iterator<Item = Instant> {
        let is_release =
            move |transfer: &&LeaderTransfer| transfer.leader == leader && !transfer.keeps_lease;
        self.transfers.iter().filter(is_release).map(|transfer| transfer.at)
    }

    /// Returns the reads, in the order they were first sent.
    pub fn reads(&self) -> impl DoubleEndedIterator<Item = &RegisterOperation> {
        self.operations.iter().filter(|operation| !operation.is_write)
    }
}

/// The first broadcast of a heartbeat round.
#[derive(Clone, Copy)]
struct RoundStart {
    round: u32,
    at: Instant,
}

/// The value of a committed write.
struct CommittedValue {
    log_index: u32,
    value: String,
}

struct Builder<'a> {
    run_info: &'a RunInfo,
    info: &'a GroupInfo,
    trace: &'a Trace,
    end: Instant,
    /// The start time of each heartbeat round, indexed by process.
    rounds: Vec<Vec<RoundStart>>,
    /// The values of the committed writes, which responses refer to by log index.
    values: Vec<CommittedValue>,
    /// Each client's attempt in flight. The client ignores responses to earlier attempts.
    pending: Vec<Option<MessageName>>,
    group: GroupHistory,
}

impl Builder<'_> {
    fn observe(&mut self, record: &Record) {
        let at = record.at;
        match record.kind {
            RecordKind::Sent {
                payload: Payload::Raft(RaftMessage::AppendEntries { round, .. }),
                ..
            } => {
                let rounds = &mut self.rounds[record.process.index()];
                if rounds.last().is_none_or(|last| last.round != round) {
                    rounds.push(RoundStart { round, at });
                }
            }
            // A vote ends the follower's promises. Only during a leader transfer does a follower
            // vote while a promise is still binding.
            RecordKind::Sent {
                payload:
                    Payload::Raft(RaftMessage::RequestVoteResponse {
                        pre_vote: false,
                        granted: true,
                        ..
                    }),
                ..
            } => self.end_promises(record.process, at),
            RecordKind::Sent { to, label, payload, .. } => {
                self.on_request(record, to, label, payload)
            }
            RecordKind::Delivered { message, .. } => self.on_response(record, message),
            RecordKind::Crashed => self.end_role(record.process, at),
            RecordKind::Restarted if self.info.forgets_promises => {
                self.end_promises(record.process, at)
            }
            RecordKind::ClockStepped { by } if self.info.leases_by_wall_clock => {
                self.shift_leases(record.process, at, by)
            }
            RecordKind::Note { note: Note::Raft(ref note), refers_to } => {
                self.on_note(record, note, refers_to);
            }
            RecordKind::Note { note: Note::RequestFailed { .. }, .. } => {
                if let Some(pending) = self.pending.get_mut(record.process.index()) {
                    *pending = None;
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

    /// Shifts unexpired leases after a wall clock step. A backward step extends them.
    fn shift_leases(&mut self, leader: ProcessId, at: Instant, by: Offset) {
        let leases = self.group.leases.iter_mut().filter(|lease| lease.leader == leader);
        for lease in leases.filter(|lease| lease.range.to > at) {
            let end = lease.range.to.micros().saturating_add_signed(-by.micros());
            lease.range.to = Instant::from_micros(end).max(at);
        }
    }

    fn end_promises(&mut self, replica: ProcessId, at: Instant) {
        let promises = self.group.promises.iter_mut().filter(|promise| promise.replica == replica);
        for promise in promises.filter(|promise| promise.range.to > at) {
            promise.range.to = at;
        }
    }

    /// Handles a replica's note. `until` is the end of the promise or lease that the note starts.
    fn on_note(&mut self, record: &Record, note: &RaftNote, until: Option<Instant>) {
        let replica = record.process;
        let at = record.at;
        match *note {
            RaftNote::RoleChanged { role, term } => {
                self.end_role(replica, at);
                // The target of a leader transfer campaigns before its promise expires.
                if role == ReplicaRole::Candidate {
                    self.end_promises(replica, at);
                }
                let range = TimeRange::new(at, self.end);
                let span = RoleSpan { replica, role, term, range, record: record.number };
                self.group.roles.push(span);
            }
            RaftNote::Promised { leader } => {
                let range = TimeRange::new(at, until.unwrap_or(at));
                self.group.promises.push(Promise { replica, leader, range });
            }
            RaftNote::RoundAcked { term, round } => {
                // A round without an end time earned no lease.
                if let Some(expires_at) = until {
                    self.add_lease(record, term, round, expires_at);
                }
            }
            RaftNote::LeaseChecked { valid } => {
                self.group.lease_checks.push(LeaseCheck { replica, at, is_valid: valid })
            }
            RaftNote::Applied { index, entry } => self.on_applied(record, index, entry.command),
            RaftNote::ReadServed { client, n, quorum_confirmed } => {
                if let Some(operation) = self.operation(client, RequestKind::Read, n) {
                    operation.quorum_confirmed = quorum_confirmed;
                }
            }
            RaftNote::TransferStarted { to, keeps_lease } => {
                self.group.transfers.push(LeaderTransfer {
                    leader: replica,
                    to,
                    at,
                    keeps_lease,
                    record: record.number,
                });
            }
        }
    }

    /// Adds the lease that a leader gets when `round` reaches a quorum.
    fn add_lease(&mut self, record: &Record, term: u32, round: u32, expires_at: Instant) {
        let leader = record.process;
        let start = self.rounds[leader.index()].iter().rfind(|start| start.round == round);
        let started_at = start.map_or(record.at, |start| start.at);
        self.group.leases.push(LeaseSpan {
            leader,
            term,
            range: TimeRange::new(started_at, expires_at),
            acked_at: record.at,
            record: record.number,
        });
    }

    /// Handles a replica's application of the log entry at `index`.
    fn on_applied(&mut self, record: &Record, index: u32, command: Command) {
        let Command::Write { client, n, value } = command else { return };
        // Keep only the first time a write is applied. Every replica applies it, and the log may
        // contain it more than once.
        if self.group.writes.iter().any(|write| write.client == client && write.n == n) {
            return;
        }

        self.group.writes.push(CommittedWrite {
            index,
            client,
            n,
            at: record.at,
            replica: record.process,
            record: record.number,
        });
        let value = self.run_info.value(value).to_owned();
        self.values.push(CommittedValue { log_index: index, value });
        if let Some(operation) = self.operation(client, RequestKind::Write, n) {
            operation.version = Some(index);
        }
    }

    /// Returns a client's `n`th write, or its `n`th read for any other `kind`.
    fn operation(
        &mut self,
        client: ProcessId,
        kind: RequestKind,
        n: u16,
    ) -> Option<&mut RegisterOperation> {
        let is_write = kind == RequestKind::Write;
        let mut operations = self.group.operations.iter_mut();
        operations.rfind(|op| op.client == client && op.n == n && op.is_write == is_write)
    }

    /// Tracks a client's request, and adds an operation on the first attempt.
    fn on_request(&mut self, record: &Record, to: ProcessId, label: Label, payload: Payload) {
        let is_request_to_group = self.run_info.role(record.process) == Role::Client
            && self.run_info.role(to) == Role::Service;
        if !is_request_to_group {
            return;
        }
        let value = match payload {
            // A read has the initial value until its response names a later write.
            Payload::Read { .. } => self.info.value.clone(),
            Payload::Write(write) if !self.info.writes_externally => {
                self.run_info.value(write.value).to_owned()
            }
            _ => return,
        };

        let name = MessageName::from_label(label);
        self.pending[record.process.index()] = Some(name);
        if self.operation(name.client, name.kind, name.n).is_none() {
            self.group.operations.push(RegisterOperation {
                client: name.client,
                n: name.n,
                is_write: name.kind == RequestKind::Write,
                sent_at: record.at,
                sent_record: record.number,
                completed_at: None,
                response_record: None,
                responder: None,
                version: None,
                value,
                quorum_confirmed: false,
            });
        }
    }

    /// Completes an operation, if `message` responds to the attempt that its client is waiting for.
    fn on_response(&mut self, record: &Record, message: RecordId) {
        let sent = self.trace.get(message);
        let RecordKind::Sent { label, payload, .. } = sent.kind else { return };
        let version = match payload {
            Payload::ReadResponse { version, .. } | Payload::WriteResponse { version, .. } => {
                version
            }
            _ => return,
        };

        let name = MessageName::from_label(label);
        let Some(pending) = self.pending.get_mut(record.process.index()) else { return };
        if pending.take_if(|request| request.response() == name).is_none() {
            return;
        }

        // Nothing is found for the initial value, which a read already has.
        let committed = self.values.iter().find(|committed| committed.log_index == version);
        let value = committed.map(|committed| committed.value.clone());
        let Some(operation) = self.operation(name.client, name.kind, name.n) else { return };
        operation.completed_at = Some(record.at);
        operation.response_record = Some(record.number);
        operation.responder = Some(sent.process);
        operation.version = Some(version);
        if !operation.is_write
            && let Some(value) = value
        {
            operation.value = value;
        }
    }
}
