//! Raft groups.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::codec::is_default;
use crate::scenario::format::Integer;
use crate::scenario::validate::{GROUP_SIZES, MAX_RATE_PPM, MAX_TERM};
use crate::scenario::{Node, ProcessName};
use crate::sim::protocol::{ReadMode, SafetyRule};
use crate::sim::time::{Duration, Instant};

type Drift = Integer<0, { MAX_RATE_PPM as u64 }>;
type Term = Integer<0, { MAX_TERM as u64 }>;

/// A Raft group that replicates one register.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Group {
    /// The replicas.
    #[schemars(length(min = *GROUP_SIZES.start(), max = *GROUP_SIZES.end()))]
    pub replicas: Vec<Node>,
    /// The initial value of the register.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The way the leader serves reads (default `read-index`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reads: Option<ReadMode>,
    /// The minimum election timeout. A follower also denies votes for this long after hearing from
    /// its leader (default `1s`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub election_timeout: Option<Duration>,
    /// The heartbeat interval (default `100ms`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub heartbeat: Option<Duration>,
    /// The clock drift that the leader's lease tolerates, in parts per million (default 100000).
    #[serde(default, with = "Drift", skip_serializing_if = "Option::is_none")]
    pub drift_allowance_ppm: Option<u32>,
    /// The time a replica takes to serve a read (default `1ms`).
    #[serde(rename = "answers_in", skip_serializing_if = "Option::is_none")]
    pub read_time: Option<Duration>,
    /// Safety rules to turn off.
    #[serde(rename = "without", default, skip_serializing_if = "is_default")]
    pub disabled_rules: Vec<SafetyRule>,
    /// A resource that receives the writes, with the leader's term as the fencing token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writes_to: Option<ProcessName>,
    /// The initial state.
    #[serde(default, skip_serializing_if = "is_default")]
    pub start: GroupStart,
    /// Leadership transfers.
    #[serde(default, skip_serializing_if = "is_default")]
    pub transfers: Vec<Transfer>,
}

/// The initial state of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GroupStart {
    /// The initial leader (default: none).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader: Option<ProcessName>,
    /// The initial term (default 1 with a leader, otherwise 0).
    #[serde(default, with = "Term", skip_serializing_if = "Option::is_none")]
    pub term: Option<u32>,
    /// Overrides for individual followers.
    #[serde(default, skip_serializing_if = "is_default")]
    pub followers: Vec<FollowerStart>,
}

/// The initial state of a follower.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct FollowerStart {
    /// The follower.
    pub name: ProcessName,
    /// The time since it last heard from the leader (default: one heartbeat interval).
    #[serde(rename = "heard", skip_serializing_if = "Option::is_none")]
    pub since_heartbeat: Option<Duration>,
    /// Its first election timeout (default: random, from one to two times `election_timeout`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_timeout: Option<Duration>,
}

/// A leadership transfer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Transfer {
    /// The time of the transfer.
    pub at: Instant,
    /// The old leader. Nothing happens if this replica is not the leader at that time.
    pub from: ProcessName,
    /// The new leader.
    pub to: ProcessName,
}
