//! The scenario as its author wrote it. Each field is a key of the file format.
//!
//! The parser, the printer and the JSON Schema all follow from these declarations,
//! and the doc comments become the schema's descriptions. An omitted key stays `None` or empty, so
//! it is also omitted when the scenario is printed. Defaults are filled in during compilation.

mod client;
mod fault;
mod group;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub use client::{
    Action, CheckMethod, CheckStep, Client, Pause, PauseCause, PauseStart, ServedBy, Step, Write,
};
pub use fault::{Cut, Fault, FaultTime};
pub use group::{FollowerStart, Group, GroupStart, Transfer};

use crate::codec::is_default;
use crate::model::resource::{Checks, ResourceKind};
use crate::model::service::{AUTOCOMMIT, IDLE_TIMEOUT, KeywordSetting, System};
use crate::scenario::format::{Integer, Shorthand, SystemSettings};
use crate::scenario::validate::{
    MAX_AMOUNT, MAX_CLIENTS, MAX_FAULTS, MAX_RATE_PPM, MAX_RESOURCES, MAX_TOKEN,
};
use crate::scenario::{AvailabilityLimits, Library, ProcessName, Timestamp};
use crate::sim::protocol::{ReadMode, Ttl};
use crate::sim::setting::{SettingType as _, SettingValue, keyword_enums};
use crate::sim::time::{Duration, Instant, Offset};

type Token = Integer<0, MAX_TOKEN>;
type Amount = Integer<{ -MAX_AMOUNT }, { MAX_AMOUNT as u64 }>;
type Rate = Integer<{ -MAX_RATE_PPM as i64 }, { MAX_RATE_PPM as u64 }>;

/// Declares [`Scenario`] and `ScenarioKeys`, a private struct with the same fields that derives the
/// serde and schema code. `Scenario`'s own serde implementations wrap the derived code, adding the
/// format version and times of day.
macro_rules! scenario {
    ($(
        $(#[doc = $doc:literal])+ $(#[serde $serde:tt])? $(#[schemars $schemars:tt])?
        pub $key:ident: $type:ty,
    )*) => {
        /// The processes of a simulation, their programs, and the faults they suffer.
        ///
        /// It serializes in the file format. Variants, expectations and lessons belong to the
        /// [`Document`](crate::Document).
        #[derive(Clone, Debug, Default, PartialEq, Eq)]
        pub struct Scenario {
            $($(#[doc = $doc])+ pub $key: $type,)*
        }

        #[derive(Serialize, Deserialize, JsonSchema)]
        #[serde(remote = "Scenario", deny_unknown_fields)]
        #[schemars(inline)]
        pub(super) struct ScenarioKeys {
            $($(#[doc = $doc])+ $(#[serde $serde])? $(#[schemars $schemars])? $key: $type,)*
        }
    };
}

scenario! {
    /// A short title.
    #[serde(default, skip_serializing_if = "is_default")]
    pub title: String,
    /// A summary in one or two sentences.
    #[serde(default, skip_serializing_if = "is_default")]
    pub summary: String,
    /// The text or incident that the scenario is based on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<Source>,
    /// The timestamp at which the run starts (default: set by the earliest time of day, if any).
    #[serde(rename = "began", skip_serializing_if = "Option::is_none")]
    pub start_time: Option<Timestamp>,
    /// The end of the run (default: after the last scheduled event and the last program).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Instant>,
    /// The seed for jitter and election timeouts (default 0).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seed: Option<u64>,
    /// The lock service.
    #[serde(default, skip_serializing_if = "is_default")]
    pub service: Service,
    /// A Raft group, which replaces the lock service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<Group>,
    /// The resources that the lease protects.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(length(max = MAX_RESOURCES))]
    pub resources: Vec<Resource>,
    /// Message delays.
    #[serde(default, skip_serializing_if = "is_default")]
    pub network: Network,
    /// The clients.
    #[schemars(length(min = 1, max = MAX_CLIENTS))]
    pub clients: Vec<Client>,
    /// Faults other than pauses.
    #[serde(default, skip_serializing_if = "is_default")]
    #[schemars(length(max = MAX_FAULTS))]
    pub faults: Vec<Fault>,
    /// The availability that the design must reach. It does not affect a run.
    #[serde(default, skip_serializing_if = "is_default")]
    pub needs: AvailabilityLimits,
}

impl Scenario {
    /// Returns a copy of the scenario for each Raft read mode. The result is empty if there is no
    /// group, or if its writes go to a resource instead of the register.
    pub fn with_each_read_mode(&self) -> Vec<(ReadMode, Self)> {
        let Some(group) = self.group.as_ref().filter(|group| group.writes_to.is_none()) else {
            return Vec::new();
        };
        let with_mode = |reads: ReadMode| {
            let group = Group { reads: Some(reads), ..group.clone() };
            (reads, Self { group: Some(group), ..self.clone() })
        };
        ReadMode::ALL.into_iter().map(with_mode).collect()
    }

    /// Returns the pauses of the process at an index. Clients come first, then nodes.
    pub fn pauses(&self, process: usize) -> &[Pause] {
        let client_count = self.clients.len();
        match self.clients.get(process) {
            Some(client) => &client.pauses,
            None => self.nodes().get(process - client_count).map_or(&[], |node| &node.pauses),
        }
    }

    /// Sets the TTL of all leases, clearing per-client overrides.
    ///
    /// If the lock service has an idle timeout instead of a TTL, sets that timeout.
    pub fn set_ttl(&mut self, ttl: Ttl) {
        let service = &mut self.service;
        if service.system.setting(IDLE_TIMEOUT).is_some() {
            service.set_setting(IDLE_TIMEOUT, ttl.to_value());
            if ttl != Ttl::Never {
                // Otherwise, the connection would never count as idle.
                service.configure(&[KeywordSetting { key: AUTOCOMMIT, keyword: "yes" }]);
            }
        } else {
            service.ttl = Some(ttl);
        }
        for client in &mut self.clients {
            client.lease.ttl = None;
        }
    }

    /// Returns a process's pauses mutably.
    pub fn pauses_mut(&mut self, process: usize) -> Option<&mut Vec<Pause>> {
        let client_count = self.clients.len();
        if process < client_count {
            return Some(&mut self.clients[process].pauses);
        }
        let nodes = match &mut self.group {
            Some(group) => &mut group.replicas,
            None => &mut self.service.nodes,
        };
        nodes.get_mut(process - client_count).map(|node| &mut node.pauses)
    }

    /// Returns the clocks of the clients, the lock service and the nodes or replicas.
    pub fn clocks_mut(&mut self) -> impl Iterator<Item = &mut Clock> {
        let replicas = self.group.iter_mut().flat_map(|group| &mut group.replicas);
        let nodes = self.service.nodes.iter_mut().chain(replicas).map(|node| &mut node.clock);
        let clients = self.clients.iter_mut().map(|client| &mut client.clock);
        clients.chain([&mut self.service.clock]).chain(nodes)
    }

    /// Returns the longest time that one client spends on work steps. A loop counts once.
    pub fn longest_job(&self) -> Duration {
        self.clients.iter().map(Client::job).max().unwrap_or_default()
    }

    /// Returns the Raft replicas, or the explicitly declared nodes of the lock service.
    pub fn nodes(&self) -> &[Node] {
        self.group.as_ref().map_or(&self.service.nodes, |group| &group.replicas)
    }
}

impl Client {
    /// Returns the total duration of the `work` steps, counting each `repeat` once.
    pub fn job(&self) -> Duration {
        fn total_work(steps: &[Step]) -> Duration {
            steps.iter().fold(Duration::ZERO, |total, step| match &step.action {
                Action::Work(duration) => total + *duration,
                Action::Repeat { steps, .. } => total + total_work(steps),
                _ => total,
            })
        }
        total_work(&self.steps)
    }
}

/// Returns the duration of a pause or fault, given its keys `at`, `for` and `until`.
fn duration_from_keys(
    at: Option<Instant>,
    duration: Option<Duration>,
    until: Option<Instant>,
) -> Result<Option<Duration>, &'static str> {
    match (at, duration, until) {
        (_, _, None) => Ok(duration),
        (_, Some(_), _) => Err(r#"must have only one of "for" and "until""#),
        (None, ..) => Err(r#"must have "at" in order to have "until""#),
        (Some(at), _, Some(until)) if at < until => Ok(Some(until.since(at))),
        _ => Err(r#"must have an "until" that is later than "at""#),
    }
}

/// The origin of a scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Source {
    /// The name of the source.
    pub label: String,
    /// A link to the source.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(pattern("^https?://"))]
    pub url: Option<String>,
}

/// The lock service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Service {
    /// The system to simulate.
    #[serde(default, skip_serializing_if = "is_default")]
    pub system: System,
    /// A client library and its own settings, as listed in docs/reference/presets.md. Implies `system`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preset: Option<Library>,
    /// The TTL of clients that do not set their own (default: depends on the system).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ttl: Option<Ttl>,
    /// The first fencing token issued (default: depends on the system).
    #[serde(default, with = "Token", skip_serializing_if = "Option::is_none")]
    pub first_token: Option<u64>,
    /// The clocks of nodes that do not set their own.
    #[serde(default, skip_serializing_if = "is_default")]
    pub clock: Clock,
    /// The nodes, or just their number (default: depends on the system).
    #[serde(default, skip_serializing_if = "is_default", with = "Shorthand::<Vec<Node>>")]
    pub nodes: Vec<Node>,
    /// The settings that are specific to the system.
    #[serde(rename = "$flatten", with = "SystemSettings")]
    pub settings: Vec<(&'static str, SettingValue)>,
}

/// A node of a lock service, or a replica of a Raft group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Node {
    /// A unique name.
    #[schemars(extend("x-kind" = "name"))]
    pub name: ProcessName,
    /// The node's clocks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub clock: Clock,
    /// The node's pauses.
    #[serde(default, skip_serializing_if = "is_default")]
    pub pauses: Vec<Pause>,
}

/// The monotonic clock and the wall clock of a process.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Clock {
    /// The drift of both clocks, in parts per million. Positive is fast.
    #[serde(default, with = "Rate", skip_serializing_if = "Option::is_none")]
    pub rate_ppm: Option<i32>,
    /// The initial offset of the wall clock. Positive is ahead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub offset: Option<Offset>,
    /// Jumps of the wall clock.
    #[serde(default, skip_serializing_if = "is_default")]
    pub steps: Vec<ClockStep>,
}

/// A jump of a wall clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClockStep {
    /// The time of the jump.
    pub at: Instant,
    /// The size of the jump. Positive is forward.
    pub by: Offset,
}

/// A store or API that the lease protects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Resource {
    /// A unique name.
    #[schemars(extend("x-kind" = "name"))]
    pub name: ProcessName,
    /// The checks that a request must pass, in order (default `none`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub check: Option<Checks>,
    /// Whether a write replaces the value, appends to a log, or has an effect such as a charge
    /// (default `log`; `register` with `initial`; `effects` if the resource is `external`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<ResourceKind>,
    /// The number that a register holds at the start, such as a balance.
    #[serde(default, with = "Amount", skip_serializing_if = "Option::is_none")]
    pub initial: Option<i64>,
    /// The unit in which that number is displayed, such as `$` or `seats`. For effects, the word
    /// that their tally counts, such as `charged`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// The highest token seen before the run (default 0).
    #[serde(default, with = "Token", skip_serializing_if = "Option::is_none")]
    pub highest_token: Option<u64>,
    /// The time for which idempotency keys are kept (default: forever).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retention: Option<Duration>,
    /// The operations that raise the fence (default `writes`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fence_on: Option<FenceOn>,
    /// The resource's clocks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub clock: Clock,
}

keyword_enums! {
    /// The operations that raise a resource's fence.
    pub enum FenceOn {
        /// Only writes.
        Writes = "writes",
        /// Writes, and reads that carry a token.
        ReadsAndWrites = "reads-and-writes",
    }
}

/// Message delays.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Network {
    /// The one-way delay of links that are not listed (default `1ms`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub one_way: Option<Duration>,
    /// Links with their own delay.
    #[serde(default, skip_serializing_if = "is_default")]
    pub links: Vec<Link>,
}

/// The delay between two processes, in both directions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Link {
    /// The two endpoints.
    pub between: [ProcessName; 2],
    /// The one-way delay.
    pub one_way: Duration,
}
