//! The records of a run, the metadata needed to interpret them, and text renderings.

mod aliases;
pub mod describe;
mod hash;
pub mod history;
mod listing;
mod work;

pub(crate) use aliases::{Alias, Aliases};
pub use listing::listing;
pub(crate) use work::{PieceId, Work};

use std::collections::BTreeMap;

use crate::model::resource::{Check, Numeric, ResourceKind};
use crate::sim::id::{KeyId, ProcessId, RecordId, ResourceId, Round, StepId, ValueId};
use crate::sim::kernel::{self, Hop, MessageFault, Observer, Thread, ThrottleSlices};
use crate::sim::protocol::{ErrorNames, MessageName, Note, Payload, ReadMode};
use crate::sim::time::{Duration, Instant, TimeRange};

/// A kernel record with Leaseline's payload and note types.
pub type Record = kernel::KernelRecord<Payload, Note>;
/// The event in a [`Record`].
pub type RecordKind = kernel::KernelRecordKind<Payload, Note>;

/// The static metadata of a run: its processes, and the tables that records index into.
///
/// Processes are numbered: clients, then the lock service's nodes, then resources.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RunInfo {
    /// Every process's name, by [`ProcessId`].
    pub names: Vec<String>,
    /// The number of clients.
    pub client_count: usize,
    /// The number of lock service nodes or Raft replicas.
    pub node_count: usize,
    /// The written values, by [`ValueId`].
    pub(crate) values: Vec<String>,
    /// The idempotency keys, by [`KeyId`].
    pub(crate) keys: Vec<String>,
    /// The values that stand for the same operation, because they share an idempotency key.
    pub aliases: Aliases,
    /// All pauses. Records refer to them by index.
    pub pauses: Vec<PauseInfo>,
    /// All timed faults. Records refer to them by index.
    pub faults: Vec<FaultInfo>,
    /// The faults of single messages.
    pub message_faults: Vec<MessageFaultInfo>,
    /// The clients' programs, indexed by client and then by step.
    pub steps: Vec<Vec<StepInfo>>,
    /// What each client's program sets out to do.
    pub programs: Vec<ProgramInfo>,
    /// The jobs that change several resources, ordered by client.
    pub jobs: Vec<Job>,
    /// The checks of each resource, in order. Every resource has at least one check.
    pub checks: Vec<Vec<Check>>,
    /// The kind of each resource.
    pub kinds: Vec<ResourceKind>,
    /// The registers that hold a number.
    pub numeric: BTreeMap<ProcessId, Numeric>,
    /// The verb for each resource's effects, such as "charged". It comes from the `unit` key.
    pub(crate) effect_verbs: BTreeMap<ProcessId, String>,
    /// The write steps that have `add`.
    pub additions: BTreeMap<WriteStep, AdditionInfo>,
    /// The resources that some client writes to only under a condition.
    pub(crate) tested_resources: Vec<ResourceId>,
    /// The lock service's display name; `None` for a generic service.
    pub service: Option<&'static str>,
    /// Whether the lock service deliberately lets a lease last for twice its TTL.
    pub doubles_ttl: bool,
    /// Whether the lock is a queue's job, which its release marks as done.
    pub(crate) release_completes_job: bool,
    /// Whether the `lock-key` check accepts any member of a group, and not only the holder.
    pub(crate) checks_membership: bool,
    /// Whether the `lock-key` check accepts a former holder until the next grant.
    pub checks_epoch: bool,
    /// The error names that clients report for denied requests and rejected writes.
    pub errors: ErrorNames,
    /// The format of instants in text about this run.
    pub time: describe::TimeFormat,
    /// The group's settings, if the nodes are Raft replicas rather than a lock service.
    pub group: Option<GroupInfo>,
    /// The timing of each client's lease.
    pub(crate) leases: Vec<LeaseInfo>,
    /// The periods in which the scenario's faults keep a client from reaching the lock service.
    pub(crate) outages: Vec<ServiceOutage>,
}

/// The writes and the timing of a client's program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProgramInfo {
    /// The writes before the first `exit` step, with loops unrolled.
    pub writes: Vec<WriteInfo>,
    /// The number of the write that completes the work, if only a release or an exit follows it.
    pub(crate) final_write: Option<u16>,
    /// The client's start, or its last restart after a crash or a shutdown.
    pub(crate) last_start: Instant,
    /// Whether a lost lease can start the program over.
    pub(crate) restarts_on_loss: bool,
    /// Whether the program requests the lock.
    pub(crate) acquires: bool,
    /// Whether the client only runs for leader: its library keeps the lock, and it never releases.
    pub(crate) is_candidate: bool,
    /// Whether the program has a `release` step.
    pub(crate) releases: bool,
    /// The time at which the program would end if it never had to wait.
    pub(crate) earliest_end: Instant,
    /// The library's name for the setting that limits a wait for the lock, if only one does.
    pub(crate) wait_limit_name: Option<&'static str>,
}

impl ProgramInfo {
    /// Returns the last step from which the program can still get to `write`. A later write with
    /// `else: again` can jump back to before it.
    pub(crate) fn last_chance(&self, write: &WriteInfo) -> StepId {
        let returns = |it: &&WriteInfo| it.retry_from.is_some_and(|to| to <= write.step);
        self.writes.iter().rfind(returns).map_or(write.step, |jump| jump.step.max(write.step))
    }
}

/// A round of a scheduled job. It is the same for every client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RoundId {
    /// The time between two ticks. Jobs with different periods have no round in common.
    pub period: Duration,
    /// The number of the round, from 1.
    pub number: u32,
}

/// The start of one round of a scheduled job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Tick {
    pub(crate) round: RoundId,
    /// The earliest time at which the round can be due.
    pub(crate) at: Instant,
    /// Whether the client leaves the round to another one that has the lock.
    pub(crate) is_shared: bool,
}

/// The metadata of a write in a client's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WriteInfo {
    /// The number of the write in the program, as in `A.write#2`.
    pub n: u16,
    /// The resource that applies it.
    pub resource: ProcessId,
    /// The number of times that a loop has run the same step before.
    pub round: u16,
    /// The innermost round of a repeat that contains the write.
    pub(crate) enclosing_round: Option<Round>,
    /// The tick of the outermost scheduled job that contains the write.
    pub(crate) tick: Option<Tick>,
    /// The index in the unrolled program.
    pub(crate) step: StepId,
    /// The step to which a rejection of the write returns, if it has `else: again`.
    pub(crate) retry_from: Option<StepId>,
    pub(crate) value: ValueId,
    /// The idempotency key.
    pub key: Option<KeyId>,
    /// Whether the write is sent only if enough is left.
    pub is_sale: bool,
}

/// Writes to several resources that must all be applied if any one is, such as a debit and its credit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// The client that does the job.
    pub client: ProcessId,
    /// The numbers of its writes, as in `A.write#2`, in ascending order.
    pub parts: Vec<u16>,
}

/// A write in a client's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct WriteStep {
    /// The client.
    pub client: ProcessId,
    /// The number of the write in the program, as in `A.write#2`.
    pub n: u16,
}

/// A write step with `add`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AdditionInfo {
    /// The addition that it makes.
    pub deposit: DepositId,
    pub(crate) amount: i64,
}

/// An addition that a number must include at most once, however often it is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DepositId {
    /// The client that makes it, or `None` if any of several may: it belongs to a queue's job, or
    /// to a shared round.
    pub owner: Option<ProcessId>,
    /// The resource that holds the number.
    pub(crate) resource: ProcessId,
    /// Its round, if that is shared. Clients share a round if they use `try_acquire` in it.
    pub round: Option<RoundId>,
    /// The number of additions to the resource before it in that round, or else in the program.
    pub index: u16,
}

/// A period in which one client cannot reach the lock service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ServiceOutage {
    pub(crate) client: ProcessId,
    pub(crate) range: TimeRange,
}

/// The timing of one client's lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct LeaseInfo {
    pub(crate) ttl: Option<Duration>,
    pub(crate) renew_every: Option<Duration>,
    /// Whether rivals, rather than the lock service, decide that the lease has expired.
    pub(crate) has_client_side_expiry: bool,
    /// Whether a local check reads the library's own state instead of a clock.
    pub(crate) checks_state: bool,
    /// The library's name for the time that a client tries to renew before it gives up.
    pub(crate) renew_deadline_name: Option<&'static str>,
}

/// The settings of a Raft group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupInfo {
    /// The minimum time without a heartbeat before a follower campaigns.
    pub election_timeout: Duration,
    /// The interval between heartbeats.
    pub heartbeat: Duration,
    /// The lease duration, measured from the start of the acknowledged heartbeat round.
    pub lease: Duration,
    /// The clock drift that the lease allows for, in parts per million.
    pub drift_allowance_ppm: u32,
    /// The method for serving reads.
    pub reads: ReadMode,
    /// The register's initial value.
    pub value: String,
    /// Whether the leader forwards writes to an external resource.
    pub writes_externally: bool,
    /// Whether a restarted replica forgets its promise not to vote for a new leader.
    pub(crate) forgets_promises: bool,
    /// Whether leases use the wall clock, so that clock steps shift their expiry.
    pub(crate) leases_by_wall_clock: bool,
    /// Each replica's clock drift, in parts per million. Positive means fast.
    pub rates_ppm: Vec<i32>,
    /// The outgoing leader of each transfer, in scenario order.
    pub transfers: Vec<ProcessId>,
}

/// The settings of a pause and its position in the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseInfo {
    /// The paused process.
    pub process: ProcessId,
    /// The index in that process's list of pauses.
    pub index: usize,
    /// The `cause` keyword, such as "gc".
    pub cause: &'static str,
    /// The scenario's words for the event that the pause stands for.
    pub label: Option<String>,
    /// The paused thread; [`Thread::Any`] is the whole process.
    pub scope: Thread,
    /// Whether the pause is pinned to a program step, and so moves with that step.
    pub pinned: bool,
    /// Whether the process's monotonic clock stops during the pause.
    pub stops_clock: bool,
    /// The alternating run and stall durations, if the process is throttled.
    pub slices: Option<ThrottleSlices>,
}

/// The settings of a timed fault and its position in the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultInfo {
    /// A noun phrase, such as "partition between A and service".
    pub description: String,
    /// The description for the lane of the affected process, which need not name that process.
    pub short_description: String,
    /// The scenario's words for the event that the fault stands for.
    pub label: Option<String>,
    /// The index in the scenario's list of all faults.
    pub index: usize,
    /// The start time.
    pub at: Instant,
    /// The configured duration; `None` if the fault is permanent or instantaneous.
    pub duration: Option<Duration>,
    /// Whether the fault takes no time, like a clock step or a lost lock record.
    pub is_instantaneous: bool,
    /// The process that it crashes or shuts down, if any.
    pub crashed: Option<ProcessId>,
    /// The name of the lock service's fault that it is a part of, such as "leader change".
    pub(crate) service_fault: Option<&'static str>,
    /// Whether it is a clean shutdown.
    pub is_shutdown: bool,
    /// The directed links that it cuts.
    pub cuts: Vec<Hop>,
    /// The link that it slows down in both directions, if any.
    pub slow_link: Option<SlowLink>,
    /// Whether it resets the lock service's token counter.
    pub(crate) forgets_tokens: bool,
}

/// A link that a fault slows down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SlowLink {
    /// One direction of the link.
    pub link: Hop,
    /// Whether `link` stands for the links to all of a lock service's several servers.
    pub is_to_all_servers: bool,
    /// The latency while the fault lasts.
    pub one_way: Duration,
}

/// A fault of one message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageFaultInfo {
    /// The index in the scenario's list of all faults.
    pub(crate) index: usize,
    /// The affected message.
    pub message: MessageName,
    /// What happens to it.
    pub fault: MessageFault,
    /// The scenario's words for the event that the fault stands for.
    pub label: Option<String>,
}

/// The metadata of a step in a client's program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepInfo {
    /// The step's keyword, such as "write".
    pub kind: &'static str,
    /// The label from the scenario, if any.
    pub label: Option<String>,
    /// The index of the top-level scenario step that it was expanded from.
    pub source: usize,
}

/// The parameters of the monitors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MonitorConfig {
    /// The TTL, used as the threshold for unavailability; `None` if leases never expire.
    pub ttl: Option<Duration>,
    /// The scheduled end of the run.
    pub until: Instant,
}

/// The role of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// A client.
    Client,
    /// A lock service node or Raft replica.
    Service,
    /// A resource.
    Resource(ResourceId),
}

impl RunInfo {
    /// Returns whether a client's local checks read its clock, rather than a flag or a hold count.
    pub fn checks_clock(&self, client: ProcessId) -> bool {
        self.leases.get(client.index()).is_none_or(|lease| !lease.checks_state)
    }

    /// Returns a process's name.
    pub fn name(&self, process: ProcessId) -> &str {
        &self.names[process.index()]
    }

    /// Returns a process's role.
    pub fn role(&self, process: ProcessId) -> Role {
        let index = process.index();
        if index < self.client_count {
            Role::Client
        } else if index < self.first_resource() {
            Role::Service
        } else {
            Role::Resource(ResourceId(self.resource_index(process) as u8))
        }
    }

    /// Returns the process index of the first resource.
    const fn first_resource(&self) -> usize {
        self.client_count + self.node_count
    }

    /// Returns the clients in scenario order.
    pub fn clients(&self) -> impl DoubleEndedIterator<Item = ProcessId> + use<> {
        (0..self.client_count as u8).map(ProcessId)
    }

    /// Returns the lock service's first node.
    pub fn service(&self) -> ProcessId {
        ProcessId(self.client_count as u8)
    }

    /// Returns all lock service nodes or Raft replicas.
    pub fn nodes(&self) -> impl DoubleEndedIterator<Item = ProcessId> + use<> {
        (self.client_count as u8..self.first_resource() as u8).map(ProcessId)
    }

    /// Returns the number of resources.
    pub(crate) fn resource_count(&self) -> usize {
        self.names.len() - self.first_resource()
    }

    /// Returns the resources in scenario order.
    pub fn resources(&self) -> impl DoubleEndedIterator<Item = ProcessId> + use<> {
        (self.first_resource() as u8..self.names.len() as u8).map(ProcessId)
    }

    /// Returns a resource's process id.
    pub fn resource(&self, resource: ResourceId) -> ProcessId {
        ProcessId(self.first_resource() as u8 + resource.0)
    }

    /// Returns a resource's index in per-resource tables.
    pub fn resource_index(&self, resource: ProcessId) -> usize {
        resource.index() - self.first_resource()
    }

    /// Returns a resource's checks, in order.
    pub fn checks(&self, resource: ProcessId) -> &[Check] {
        &self.checks[self.resource_index(resource)]
    }

    /// Returns whether a resource performs `check`.
    pub fn has_check(&self, resource: ProcessId, check: Check) -> bool {
        self.checks(resource).contains(&check)
    }

    /// Returns whether requests to a process can carry tokens. External APIs do not accept them.
    pub fn sees_tokens(&self, process: ProcessId) -> bool {
        match self.role(process) {
            Role::Resource(_) => !self.has_check(process, Check::External),
            _ => true,
        }
    }

    /// Returns whether a resource keeps only the last value written.
    pub fn keeps_one_value(&self, resource: ProcessId) -> bool {
        self.kinds[self.resource_index(resource)] == ResourceKind::Register
    }

    /// Returns whether each write to a resource is an effect that must happen at most once.
    pub fn has_effects(&self, resource: ProcessId) -> bool {
        self.kinds[self.resource_index(resource)] == ResourceKind::Effects
    }

    /// Returns the word for an applied effect of a resource, such as "charged".
    pub fn effect_verb(&self, resource: ProcessId) -> &str {
        self.effect_verbs.get(&resource).map_or("done", String::as_str)
    }

    /// Returns the amount that a client's `n`th write adds, or `None` if that write has no `add`.
    pub fn addition(&self, client: ProcessId, n: u16) -> Option<i64> {
        self.additions.get(&WriteStep { client, n }).map(|addition| addition.amount)
    }

    /// Returns whether the programs write to more than one resource.
    pub fn writes_to_several_resources(&self) -> bool {
        let mut writes = self.programs.iter().flat_map(|program| &program.writes);
        writes.next().is_some_and(|first| writes.any(|other| other.resource != first.resource))
    }

    /// Returns whether a resource holds something that can run out: a number that a condition tests,
    /// or one that counts things.
    pub(crate) fn is_stock(&self, resource: ProcessId) -> bool {
        self.tested_resources.iter().any(|id| self.resource(*id) == resource)
            || self.numeric(resource).is_some_and(|it| !it.is_money() && !it.unit.is_empty())
    }

    /// Returns whether the scenario's faults keep a client from reaching the lock service.
    pub(crate) fn is_cut_off(&self, client: ProcessId, at: Instant) -> bool {
        self.outages.iter().any(|outage| outage.client == client && outage.range.contains(at))
    }

    /// Returns the write with the number `n` in a client's program.
    pub fn write_info(&self, client: ProcessId, n: u16) -> Option<&WriteInfo> {
        let writes = &self.programs.get(client.index())?.writes;
        writes.get(writes.binary_search_by_key(&n, |write| write.n).ok()?)
    }

    /// Formats the amount of a client's `n`th write, if that write pays money into an account.
    pub fn deposit(&self, client: ProcessId, n: u16) -> Option<String> {
        let write = self.write_info(client, n)?;
        let account = self.numeric(write.resource).filter(|number| number.is_money())?;
        let amount = self.addition(client, n).filter(|amount| *amount > 0)?;
        Some(account.format(amount))
    }

    /// Names a client's `n`th write: "second write", or just "write" if the client has no other.
    pub fn write_noun(&self, client: ProcessId, n: u16) -> String {
        let program = self.programs.get(client.index());
        if program.is_none_or(|program| program.writes.len() <= 1) {
            return "write".to_owned();
        }
        let ordinals = ["first", "second", "third", "fourth", "fifth"];
        match ordinals.get(usize::from(n).wrapping_sub(1)) {
            Some(ordinal) => format!("{ordinal} write"),
            None => format!("write number\u{a0}{n}"),
        }
    }

    /// Returns the settings of a register that holds a number, or `None` for any other resource.
    pub fn numeric(&self, resource: ProcessId) -> Option<&Numeric> {
        self.numeric.get(&resource)
    }

    /// Returns whether a resource compares the tokens of writes.
    pub fn compares_tokens(&self, resource: ProcessId) -> bool {
        self.checks(resource).iter().any(|check| check.compares_tokens())
    }

    /// Returns whether tokens decide anything. In a figure without fencing, they would suggest a
    /// protection that the design does not have. A Raft group always needs its terms.
    pub fn uses_tokens(&self) -> bool {
        let is_fenced = |resource| {
            self.compares_tokens(resource)
                || (self.checks_epoch && self.has_check(resource, Check::LockKey))
        };
        self.group.is_some() || self.resources().any(is_fenced)
    }

    /// Returns whether a resource deduplicates writes by idempotency key.
    pub fn checks_keys(&self, resource: ProcessId) -> bool {
        self.has_check(resource, Check::IdempotencyKey)
    }

    /// Looks up a written value.
    pub fn value(&self, value: ValueId) -> &str {
        &self.values[value.0 as usize]
    }

    /// Returns the name of the effect that a write to `resource` has: its value, or its idempotency
    /// key if other clients send that key with other values.
    pub fn effect_name(&self, resource: ProcessId, value: ValueId) -> &str {
        let resource = ResourceId(self.resource_index(resource) as u8);
        match self.aliases.shared_key(resource, value) {
            Some(key) => self.key(key),
            None => self.value(value),
        }
    }

    /// Looks up an idempotency key.
    pub fn key(&self, key: KeyId) -> &str {
        &self.keys[key.0 as usize]
    }
}

/// The records of one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trace {
    /// The records in chronological order. Record `n` is at index `n - 1`.
    pub records: Vec<Record>,
}

impl Trace {
    /// Returns the record with the given id. Panics if it is not in this trace.
    pub fn get(&self, id: RecordId) -> &Record {
        &self.records[id.index()]
    }

    /// Follows a record's causes back to the nearest `Sent` record. For a resource's decision, that
    /// is the request that it decided on.
    pub fn originating_request(&self, record: &Record) -> Option<&Record> {
        let mut cause = record.cause?;
        loop {
            let record = self.get(cause);
            match record.kind {
                RecordKind::Sent { .. } => return Some(record),
                RecordKind::Delivered { message, .. } => cause = message,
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
