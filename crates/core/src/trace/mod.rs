//! What happened in a run: the stored records, who took part, and derived renderings.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod ascii;
pub mod describe;
mod hash;
pub mod history;
mod listing;

pub use ascii::ascii;
pub use listing::listing;

use crate::id::{KeyId, ProcessId, RecordNo, ResourceNo, ValueId};
use crate::kernel::{self, Observer, Thread};
use crate::protocol::{ErrorNames, Note, Payload, ReadMode};
use crate::resource::{Check, Kind};
use crate::time::{Duration, Instant};

/// A record of this program's runs.
pub type Record = kernel::Record<Payload, Note>;
/// What a record says.
pub type What = kernel::What<Payload, Note>;

/// Who takes part in a run, and the texts that records name by number.
///
/// Processes are numbered: clients, then the lock service's nodes, then resources.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunInfo {
    /// Every process's name, by [`ProcessId`].
    pub names: Vec<String>,
    pub n_clients: usize,
    /// How many are nodes of the lock service.
    pub n_nodes: usize,
    /// The texts written, by [`ValueId`].
    pub values: Vec<String>,
    /// The idempotency keys, by [`KeyId`].
    pub keys: Vec<String>,
    /// Every pause, by the number that records give it.
    pub pauses: Vec<PauseInfo>,
    /// Every fault with an instant, by the number that records give it.
    pub faults: Vec<FaultInfo>,
    /// Every client's program, by client: what each step is, by [`crate::id::StepNo`].
    pub steps: Vec<Vec<StepInfo>>,
    /// The checks of each resource, in order. Each has at least one.
    pub checks: Vec<Vec<Check>>,
    /// The kind of each resource.
    pub kinds: Vec<Kind>,
    /// What sentences call the lock service, if it has a name of its own.
    pub service: Option<&'static str>,
    /// What clients report when the lock service, or its own store, says no.
    pub errors: ErrorNames,
    /// The format of instants in text about this run.
    pub time: describe::TimeFormat,
    /// The nodes are not those of a lock service, but replicas that keep a register.
    pub group: Option<GroupInfo>,
}

/// What is to be known of a group of replicas.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupInfo {
    pub election_timeout: Duration,
    pub heartbeat: Duration,
    /// How long a lease lasts, from the sending of the round that a majority answered.
    pub lease: Duration,
    pub drift_allowance_ppm: u32,
    pub reads: ReadMode,
    /// What the register holds at first.
    pub value: String,
    /// Whether writes go to a resource outside.
    pub writes_outside: bool,
    /// Whether a replica that has crashed forgets for how long it had promised to vote for nobody else.
    pub forgets_promises: bool,
    /// Whether leases are measured with the wall clock, so that its steps move their end.
    pub leases_by_wall_clock: bool,
    /// How much faster than true time each replica's clock runs, in parts per million.
    pub rates_ppm: Vec<i32>,
    /// Who hands over, in the order of the scenario's list.
    pub transfers: Vec<ProcessId>,
}

/// What a pause is called, and where it stands in the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseInfo {
    pub process: ProcessId,
    /// Its place in that process's own list, from 0.
    pub place: usize,
    /// Its cause in the format's word: "gc".
    pub cause: &'static str,
    /// The thread that it freezes; [`Thread::Any`] is the whole process.
    pub scope: Thread,
    /// Whether it is pinned to a step and moves with it.
    pub pinned: bool,
    /// Whether the process's monotonic clock stands still meanwhile.
    pub stops_clock: bool,
    /// For a throttled process: how long it runs and how long it stalls, in turns.
    pub slices: Option<(Duration, Duration)>,
}

/// What a fault with an instant is called, where it stands in the scenario, and when it happens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultInfo {
    /// What it is: "partition between A and service".
    pub phrase: String,
    /// Its place in the scenario's list of all faults, from 0.
    pub place: usize,
    pub at: Instant,
    /// How long it lasts, as the scenario says; none: to the end of the run, or only an instant.
    pub length: Option<Duration>,
    /// Whether it has no length: a step of a clock, a lost record.
    pub instant: bool,
    /// Whether a client crashes, which has a mark of its own in the drawing.
    pub crashes_client: bool,
    /// The links that it cuts, each in its direction.
    pub cuts: Vec<(ProcessId, ProcessId)>,
    /// Whether it makes the lock service forget which tokens it has handed out.
    pub forgets_tokens: bool,
}

/// What a step of a program is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepInfo {
    /// The format's word: "write".
    pub kind: &'static str,
    pub label: Option<String>,
    /// The place of the step in the scenario's own outermost list, from 0.
    pub source: usize,
}

/// What the verdict is measured by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MonitorConfig {
    /// One TTL, the yardstick for "too long"; none where leases never expire.
    pub ttl: Option<Duration>,
    pub until: Instant,
}

/// What a process is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Client,
    /// A node of the lock service.
    Service,
    Resource(ResourceNo),
}

impl RunInfo {
    /// The process's name.
    pub fn name(&self, process: ProcessId) -> &str {
        &self.names[process.index()]
    }

    /// What the process is.
    pub fn role(&self, process: ProcessId) -> Role {
        match process.index() {
            i if i < self.n_clients => Role::Client,
            i if i < self.n_clients + self.n_nodes => Role::Service,
            i => Role::Resource(ResourceNo((i - self.n_clients - self.n_nodes) as u8)),
        }
    }

    /// The clients, in the order of the scenario.
    pub fn clients(&self) -> impl DoubleEndedIterator<Item = ProcessId> + use<> {
        (0..self.n_clients as u8).map(ProcessId)
    }

    /// The lock service (its first node).
    pub fn service(&self) -> ProcessId {
        ProcessId(self.n_clients as u8)
    }

    /// All nodes of the lock service.
    pub fn nodes(&self) -> impl DoubleEndedIterator<Item = ProcessId> + use<> {
        (self.n_clients as u8..(self.n_clients + self.n_nodes) as u8).map(ProcessId)
    }

    /// How many resources there are.
    pub fn n_resources(&self) -> usize {
        self.names.len() - self.n_clients - self.n_nodes
    }

    /// The resources, in the order of the scenario.
    pub fn resources(&self) -> impl DoubleEndedIterator<Item = ProcessId> + use<> {
        ((self.n_clients + self.n_nodes) as u8..self.names.len() as u8).map(ProcessId)
    }

    /// The process of a resource.
    pub fn resource(&self, resource: ResourceNo) -> ProcessId {
        ProcessId((self.n_clients + self.n_nodes) as u8 + resource.0)
    }

    /// The place of a resource's process in tables indexed by resource.
    pub fn resource_place(&self, resource: ProcessId) -> usize {
        resource.index() - self.n_clients - self.n_nodes
    }

    /// Returns a resource's checks, in order.
    pub fn checks(&self, resource: ProcessId) -> &[Check] {
        &self.checks[self.resource_place(resource)]
    }

    /// Whether a resource makes this check.
    pub fn has_check(&self, resource: ProcessId, check: Check) -> bool {
        self.checks(resource).contains(&check)
    }

    /// Whether a process is shown tokens; an outside API takes none.
    pub fn sees_tokens(&self, process: ProcessId) -> bool {
        match self.role(process) {
            Role::Resource(_) => !self.has_check(process, Check::External),
            _ => true,
        }
    }

    /// Whether a resource holds only the value written last.
    pub fn keeps_one_value(&self, resource: ProcessId) -> bool {
        self.kinds[self.resource_place(resource)] == Kind::Register
    }

    /// Whether a resource compares the tokens of writes.
    pub fn compares_tokens(&self, resource: ProcessId) -> bool {
        self.checks(resource).iter().any(|check| check.compares_tokens())
    }

    /// Whether a resource recognizes a write by its idempotency key.
    pub fn checks_keys(&self, resource: ProcessId) -> bool {
        self.has_check(resource, Check::IdempotencyKey)
    }

    /// A written text.
    pub fn value(&self, value: ValueId) -> &str {
        &self.values[value.0 as usize]
    }

    /// An idempotency key.
    pub fn key(&self, key: KeyId) -> &str {
        &self.keys[key.0 as usize]
    }
}

/// The records of one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trace {
    /// In the order of happening; record number n stands at place n - 1.
    pub records: Vec<Record>,
}

impl Trace {
    /// The record of that number.
    pub fn get(&self, number: RecordNo) -> &Record {
        &self.records[number.index()]
    }

    /// The sending of the request that a decision, an answer or the end of a grant came from.
    pub fn request_behind(&self, record: &Record) -> Option<&Record> {
        let mut cause = record.cause?;
        loop {
            let record = self.get(cause);
            match record.what {
                What::Sent { .. } => return Some(record),
                What::Delivered { message, .. } => cause = message,
                _ => cause = record.cause?,
            }
        }
    }
}

impl Observer<Payload, Note> for Trace {
    fn observe(&mut self, record: &Record) {
        self.records.push(*record);
    }
}
