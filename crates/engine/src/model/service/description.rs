//! Static descriptions of lock services, which drive the file format, the form and the
//! documentation.

use std::fmt;
use std::ops::Deref;

use crate::model::service::promises::{Promises, TokenReset};
use crate::model::service::{Machine, ServiceSettings, Vocabulary};
use crate::sim::protocol::{ErrorNames, LeaseSettings, Ttl};
use crate::sim::setting::{Keyword, Setting, SettingValue};

/// The description of one lock service.
pub struct Description {
    /// The value of `system` in a scenario file.
    pub keyword: &'static str,
    /// The name shown in menus.
    pub name: &'static str,
    /// The name used in sentences, after "the".
    pub title: &'static str,
    /// The name of the server in sentences. Defaults to "the lock service".
    pub server: Option<&'static str>,
    /// A Markdown summary of how the system grants, renews and ends leases.
    pub description: &'static str,
    /// The default TTL.
    pub ttl: Ttl,
    /// The default value of the first fencing token.
    pub first_token: u64,
    /// Whether the nodes are independent, so that clients must collect a quorum themselves.
    pub needs_client_quorum: bool,
    /// Whether a write to the system's own store can check the lock atomically (`lock-key`).
    pub supports_lock_key: bool,
    /// Returns what the tokens and the `lock-key` check promise with the given settings.
    pub(crate) promises: fn(&ServiceSettings) -> Promises,
    /// The kind of entity that owns a lock.
    pub owner: Owner,
    /// Whether the lock is released when the holder's connection closes.
    pub releases_on_disconnect: bool,
    /// The errors that the standard client library reports.
    pub(crate) errors: ErrorNames,
    /// Returns the defaults of the standard client library, given the TTL that the server grants.
    pub client_defaults: fn(Ttl) -> LeaseSettings,
    /// Returns the error with which the server or client library would reject these settings.
    pub validate: fn(&LeaseSettings) -> Option<ConfigError>,
    /// System-specific settings.
    pub settings: &'static [SystemSetting],
    /// System-specific faults.
    pub(crate) faults: &'static [ServiceFault],
    /// The default and maximum number of nodes.
    pub nodes: ClusterSize,
    /// Creates the state machine of one node.
    pub(crate) machine: fn() -> Box<dyn Machine>,
    /// The wording that remedies use for this system.
    pub vocabulary: Vocabulary,
}

/// A setting that only some lock services have.
#[derive(Debug)]
pub struct SystemSetting {
    /// The setting's key, type and description.
    pub setting: Setting,
    /// The value if neither the scenario nor its preset sets one.
    pub default: SettingValue,
}

impl Description {
    /// Returns the system-specific setting with the given key.
    pub fn setting(&self, key: &str) -> Option<&'static SystemSetting> {
        self.settings.iter().find(|entry| entry.setting.key == key)
    }
}

/// The number of nodes that a lock service can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClusterSize {
    /// The number if the scenario does not choose one.
    pub default: usize,
    /// The highest number that a scenario may choose.
    pub max: usize,
}

impl ClusterSize {
    /// A service that is always simulated as a single node.
    pub(super) const ONE: Self = Self { default: 1, max: 1 };
}

/// The owner of a lock, which determines whether a client still holds it after a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// A name, which survives a restart.
    Name,
    /// An id generated at startup. It changes on restart unless the scenario sets an `identity`.
    Process,
    /// A session or connection, which a restart loses.
    Session,
}

/// A configuration error reported by a lock service or its client library.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigError {
    /// The keys involved. The error points at the first one that the client sets, or else at the
    /// service's TTL.
    pub(crate) settings: &'static [&'static str],
    /// The system's own message, with the offending values.
    pub(crate) message: String,
}

/// A fault of the lock service itself.
#[derive(Clone, Copy, Debug)]
pub struct ServiceFault {
    /// The name in a scenario file.
    pub keyword: &'static str,
    /// A verb phrase that follows the server's name in sentences, such as "restarted".
    pub predicate: &'static str,
    /// A noun phrase for sentences, such as "loss of the lease record".
    pub title: &'static str,
    /// A shorter title for places that already name the lock service, such as its lane.
    pub short_title: Option<&'static str>,
    /// A description for the documentation.
    pub description: &'static str,
    /// The way the kernel applies the fault.
    pub effect: FaultEffect,
    /// The effect on the token counter.
    pub token_reset: TokenReset,
}

impl ServiceFault {
    /// Returns whether the fault can reset the token counter.
    pub const fn resets_tokens(&self) -> bool {
        !matches!(self.token_reset, TokenReset::Never)
    }

    /// Marks this token-resetting fault as one that occurs in normal operation.
    pub(super) const fn into_ordinary(self) -> Self {
        Self { token_reset: TokenReset::Ordinary, ..self }
    }
}

/// The effect of a service fault on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultEffect {
    /// Pauses the node. Its clocks keep running.
    Stall,
    /// Steps the node's wall clock.
    StepClock,
    /// Notifies the state machine, then takes the node down for the fault's duration, if any.
    Restart,
    /// Only notifies the state machine.
    Notify,
}

pub(super) const RESTART: ServiceFault = ServiceFault {
    keyword: "restart",
    predicate: "restarted",
    title: "lock service restart",
    short_title: Some("restart"),
    description: "the service restarts with its state intact",
    effect: FaultEffect::Restart,
    token_reset: TokenReset::Never,
};

/// The faults that every lock service has.
const COMMON_FAULTS: &[ServiceFault] = &[
    ServiceFault {
        keyword: "stall",
        predicate: "stalled",
        title: "lock service stall",
        short_title: Some("stall"),
        description: "the service pauses while its clocks keep running",
        effect: FaultEffect::Stall,
        token_reset: TokenReset::Never,
    },
    ServiceFault {
        keyword: "clock-step",
        predicate: "had its clock changed",
        title: "lock service clock jump",
        short_title: Some("clock jump"),
        description: "the service's wall clock jumps forward or back",
        effect: FaultEffect::StepClock,
        token_reset: TokenReset::Never,
    },
    RESTART,
];

/// A supported lock service. Dereferences to its [`Description`].
#[derive(Clone, Copy)]
pub struct System(pub(super) &'static Description);

impl System {
    /// Returns the common and system-specific faults, in menu order.
    pub fn faults(self) -> impl Iterator<Item = &'static ServiceFault> {
        COMMON_FAULTS.iter().chain(self.0.faults)
    }

    /// Looks up a fault by its keyword.
    pub fn fault(self, keyword: &str) -> Option<&'static ServiceFault> {
        self.faults().find(|fault| fault.keyword == keyword)
    }
}

impl Deref for System {
    type Target = Description;

    fn deref(&self) -> &Description {
        self.0
    }
}

impl PartialEq for System {
    fn eq(&self, other: &Self) -> bool {
        self.keyword == other.keyword
    }
}

impl Eq for System {}

impl fmt::Debug for System {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.keyword)
    }
}

impl Default for System {
    fn default() -> Self {
        Self::ALL[0]
    }
}

impl Keyword for System {
    const VALUES: &'static [Self] = Self::ALL;

    fn as_keyword(self) -> &'static str {
        self.keyword
    }
}
