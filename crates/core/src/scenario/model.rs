//! The scenario as a document: what a person wrote, with nothing filled in.
//!
//! An omitted key is `None` (or an empty list) here, so that a printed document is as short as
//! the one that was read. Defaults are filled in when a [`crate::scenario::Plan`] is made.

// The fields are the format's keys; docs/scenario-format.md says what each means.
#![allow(missing_docs)]

use crate::client::{Else, TokenChoice, WriteElse};
use crate::kernel::Thread;
use crate::lease::System;
use crate::protocol::{LeaseChoices, ReadMode, SafetyRule, Ttl};
use crate::resource::{Checks, Kind};
use crate::scenario::Began;
use crate::scenario::format::objects;
use crate::setting::{self, Word, word_enums};
use crate::time::{Duration, Instant, Offset};

objects! {
    /// One scenario: what happens to whom, and with which settings. Variants and expectations are
    /// kept beside it, in the [`crate::scenario::Document`].
    pub struct Scenario {
        own title: String,
        own summary: String,
        may source: Source,
        /// Then times of day may stand where instants do.
        may began: Began,
        may until: Instant,
        may seed: u64,
        own service: Service,
        may group: Group,
        own resources: Vec<Resource>,
        own network: Network,
        own clients: Vec<Client>,
        own faults: Vec<Fault>,
    }

    /// Where a scenario comes from.
    pub struct Source {
        need label: String,
        may url: String,
    }

    /// One node of a lock service that has several, or one replica of a group.
    pub struct Node {
        need name: String,
        own clock: Clock,
        own pauses: Vec<Pause>,
    }

    /// Replicas that keep one register with Raft.
    pub struct Group {
        need replicas: Vec<Node>,
        may value: String,
        may reads: ReadMode,
        may election_timeout: Duration,
        may heartbeat: Duration,
        may drift_allowance_ppm: u32,
        may answers_in: Duration,
        own without: Vec<SafetyRule>,
        may writes_to: String,
        own start: GroupStart,
        own transfers: Vec<Transfer>,
    }

    /// How a group begins: without a leader, or in the middle of one's term.
    pub struct GroupStart {
        may leader: String,
        may term: u32,
        own followers: Vec<FollowerStart>,
    }

    /// What a follower has heard before the run, and how long it waits for its leader at first.
    pub struct FollowerStart {
        need name: String,
        may heard: Duration,
        may first_timeout: Duration,
    }

    /// A leader is told to hand its leadership over.
    pub struct Transfer {
        need at: Instant,
        need from: String,
        need to: String,
    }

    /// A process's clocks.
    pub struct Clock {
        /// How much faster than true time both clocks run, in parts per million (±500,000).
        may rate_ppm: i32,
        /// How far ahead the wall clock is at the beginning.
        may offset: Offset,
        /// Steps of the wall clock.
        own steps: Vec<ClockStep>,
    }

    /// One step of a wall clock.
    pub struct ClockStep {
        need at: Instant,
        need by: Offset,
    }

    /// Something a lease protects.
    pub struct Resource {
        need name: String,
        may check: Checks,
        may kind: Kind,
        may highest_token: u64,
        may retention: Duration,
        may fence_on: FenceOn,
        own clock: Clock,
    }

    /// Delays.
    pub struct Network {
        may one_way: Duration,
        own links: Vec<Link>,
    }

    /// The delay between two processes, in both directions.
    pub struct Link {
        need between: [String; 2],
        need one_way: Duration,
    }

    /// A client.
    pub struct Client {
        need name: String,
        may identity: String,
        may connects_to: String,
        may starts: Instant,
        own clock: Clock,
        own lease: LeaseChoices,
        own steps: Vec<Step>,
        own pauses: Vec<Pause>,
    }
}

impl Scenario {
    /// The same schedule with each way to read the register of a group. Empty without a group, and where
    /// writes go elsewhere, so that nobody reads it.
    pub fn in_every_way_to_read(&self) -> Vec<(ReadMode, Self)> {
        let group = self.group.as_ref().filter(|group| group.writes_to.is_none());
        let with = |group: &Group, reads: ReadMode| {
            let group = Group { reads: Some(reads), ..group.clone() };
            (reads, Self { group: Some(group), ..self.clone() })
        };
        let all = |group| ReadMode::ALL.into_iter().map(|reads| with(group, reads)).collect();
        group.map(all).unwrap_or_default()
    }

    /// The pauses of a process, by its number in a run: clients come first, then nodes.
    pub fn pauses(&self, process: usize) -> &[Pause] {
        let n_clients = self.clients.len();
        match self.clients.get(process) {
            Some(client) => &client.pauses,
            None => self.nodes().get(process - n_clients).map_or(&[], |node| &node.pauses),
        }
    }

    /// Gives every lease this length.
    pub fn set_ttl(&mut self, ttl: Ttl) {
        self.service.ttl = Some(ttl);
        for client in &mut self.clients {
            client.lease.ttl = None;
        }
    }

    /// The same list, to be changed.
    pub fn pauses_mut(&mut self, process: usize) -> Option<&mut Vec<Pause>> {
        let n_clients = self.clients.len();
        if process < n_clients {
            return Some(&mut self.clients[process].pauses);
        }
        let nodes = match &mut self.group {
            Some(group) => &mut group.replicas,
            None => &mut self.service.nodes,
        };
        nodes.get_mut(process - n_clients).map(|node| &mut node.pauses)
    }

    /// The nodes that it lists: the replicas of its group, or those of its lock service.
    pub fn nodes(&self) -> &[Node] {
        self.group.as_ref().map_or(&self.service.nodes, |group| &group.replicas)
    }
}

word_enums! {
    /// Which operations raise a resource's fence.
    pub enum FenceOn {
        Writes = "writes",
        ReadsAndWrites = "reads-and-writes",
    }
}

/// The lock service.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Service {
    pub system: System,
    pub ttl: Option<Ttl>,
    pub first_token: Option<u64>,
    pub clock: Clock,
    /// Its nodes; none: as many as the system usually has.
    pub nodes: Vec<Node>,
    /// The system's own settings.
    pub settings: Vec<(&'static str, setting::Value)>,
}

/// One step of a client's program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub label: Option<String>,
    pub action: Action,
}

impl Default for Step {
    fn default() -> Self {
        Self { label: None, action: Action::Work(Duration::ZERO) }
    }
}

/// What a step does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Acquire { retry_every: Option<Duration>, give_up_after: Option<Duration> },
    TryAcquire { or: Option<Else> },
    Work(Duration),
    Wait(Duration),
    WaitUntil(Instant),
    Check { how: CheckHow, or: Option<Else> },
    Read { from: Option<String>, served_by: Option<ServedBy> },
    Write(Write),
    FenceOut { client: String, from: Option<String> },
    Release,
    Exit,
    Repeat { times: u32, every: Option<Duration>, steps: Vec<Step> },
}

word_enums! {
    /// Where a client looks whether it still holds the lease.
    pub enum CheckHow {
        /// At its own clock.
        Local = "local",
        /// At the lock service.
        Service = "service",
    }

    /// Who answers a read.
    pub enum ServedBy {
        Resource = "resource",
        OwnCopy = "own-copy",
    }
}

objects! {
    /// A write step.
    pub struct Write {
        need value: String,
        may to: String,
        may idempotency_key: String,
        may token: TokenChoice,
        may depends_on_read: bool,
        may or "else": WriteElse,
    }
}

/// A pause.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pause {
    pub start: PauseStart,
    pub length: Duration,
    pub cause: Option<PauseCause>,
    pub scope: Option<Thread>,
    /// Overrides what the cause does to the monotonic clock.
    pub stops_clock: Option<bool>,
    /// For cpu-throttle: how long it runs and how long it stalls, in turns.
    pub run: Option<Duration>,
    pub stall: Option<Duration>,
}

/// The kernel has no words of its own.
impl Word for Thread {
    const VALUES: &'static [Self] = &[Self::Any, Self::Worker, Self::Renewer];

    fn format_word(self) -> &'static str {
        match self {
            Self::Any => "process",
            Self::Worker => "worker",
            Self::Renewer => "renewer",
        }
    }
}

/// When a pause begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PauseStart {
    /// At an instant of true time.
    At(Instant),
    /// After a step: its label, or its kind with a number, as in `write#2`.
    After(String),
}

impl PauseStart {
    /// The instant, unless it stands after a step.
    pub const fn at(&self) -> Option<Instant> {
        match self {
            Self::At(at) => Some(*at),
            Self::After(_) => None,
        }
    }
}

impl Default for PauseStart {
    fn default() -> Self {
        Self::At(Instant::ZERO)
    }
}

word_enums! {
    /// Why a process stops, in the words people use.
    pub enum PauseCause {
        Gc = "gc",
        Sigstop = "sigstop",
        Swap = "swap",
        Debugger = "debugger",
        DiskStall = "disk-stall",
        VmMigration = "vm-migration",
        Suspend = "suspend",
        CpuThrottle = "cpu-throttle",
    }
}

impl PauseCause {
    /// Whether the process's monotonic clock stands still meanwhile.
    pub const fn stops_clock(self) -> bool {
        matches!(self, Self::VmMigration | Self::Suspend)
    }
}

/// A fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    Delay {
        message: String,
        by: Duration,
    },
    Drop {
        message: String,
    },
    Duplicate {
        message: String,
        after: Duration,
    },
    Partition {
        cut: Cut,
        at: Instant,
        length: Option<Duration>,
    },
    Slow {
        between: [String; 2],
        one_way: Duration,
        at: Instant,
        length: Option<Duration>,
    },
    Crash {
        process: String,
        restart_after: Option<Duration>,
        at: Instant,
    },
    /// A fault of the lock service, by its word; `length` is how long it lasts, `by` how far a clock
    /// is set.
    Service {
        fault: String,
        node: Option<String>,
        at: Instant,
        length: Option<Duration>,
        by: Option<Offset>,
    },
}

impl Default for Fault {
    fn default() -> Self {
        Self::Drop { message: String::new() }
    }
}

/// What a partition cuts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cut {
    /// Both directions of one link.
    Between([String; 2]),
    /// One direction.
    OneWay { from: String, to: String },
    /// All links of one process.
    All(String),
}
