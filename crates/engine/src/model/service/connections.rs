//! The rules of connections, for the lock services that tie a lock or a transaction to one.
//!
//! Each incarnation of a client (its process, from a start to a crash or exit) has one connection.
//! A real connection delivers in order, but simulated messages can overtake each other. So:
//!
//! - A request that arrives after its connection has closed is dropped.
//! - The news that a connection has closed affects only that one and earlier ones. It can arrive
//!   after requests on the next connection.

use crate::model::service::{Requester, ServiceSettings, SystemSetting};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{MessageName, Serial};
use crate::sim::setting::{Setting, SettingKind, SettingValue};
use crate::sim::time::Duration;

/// One connection of one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Connection {
    pub(crate) client: ProcessId,
    pub(crate) number: Serial,
}

/// What a server knows about its clients' connections.
#[derive(Clone, Debug, Default)]
pub(super) struct Connections {
    /// For each client, the lowest number of a connection that may still be open.
    first_open: Vec<Serial>,
}

impl Connections {
    pub(super) fn reset(&mut self, settings: &ServiceSettings) {
        self.first_open.clear();
        // Clients have the ids below the first node's.
        self.first_open.resize(settings.first_node.index(), Serial::default());
    }

    /// Handles a `Disconnected` message, whose number is that of the client's next connection.
    pub(super) fn close(&mut self, notice: Requester) {
        let next = Serial(MessageName::from_label(notice.label).n);
        let first_open = &mut self.first_open[notice.client.index()];
        *first_open = next.max(*first_open);
    }

    pub(super) fn is_closed(&self, connection: Connection) -> bool {
        connection.number < self.first_open[connection.client.index()]
    }

    /// Returns a client's earliest connection that may still be open.
    pub(super) fn first_open(&self, client: ProcessId) -> Connection {
        Connection { client, number: self.first_open[client.index()] }
    }
}

/// The result of a TCP keepalive probe. The peer's kernel answers, even if the process is paused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Probe {
    Acknowledged,
    /// The peer's machine is reachable, but no longer has the connection.
    Reset,
    Unanswered,
}

/// A server's TCP keepalive, as in Linux's `tcp(7)`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Keepalive {
    /// The silence before the first probe.
    pub(super) idle: Duration,
    /// The time that the server waits for the answer to a probe.
    pub(super) interval: Duration,
    /// The number of unanswered probes after which the server closes the connection.
    pub(super) count: u64,
}

impl Keepalive {
    /// Returns the time from the last packet of a dead machine until its connection closes.
    pub(crate) fn longest_wait(self) -> Duration {
        self.idle + self.interval.times(self.count)
    }
}

pub(super) const KEEPALIVE_IDLE: SystemSetting = SystemSetting {
    setting: Setting {
        key: "keepalive_idle",
        kind: SettingKind::POSITIVE_OR_NEVER,
        description: "The silence after which the database probes the holder's connection with TCP \
            keepalive, or `never`. A paused client answers the probes, but a dead or partitioned \
            machine does not. Linux waits 2 hours by default",
    },
    default: SettingValue::Never,
};

pub(super) const KEEPALIVE_INTERVAL: SystemSetting = SystemSetting {
    setting: Setting {
        key: "keepalive_interval",
        kind: SettingKind::POSITIVE,
        description: "The time between TCP keepalive probes that get no answer",
    },
    default: SettingValue::Duration(Duration::from_seconds(75)),
};

pub(super) const KEEPALIVE_COUNT: SystemSetting = SystemSetting {
    setting: Setting {
        key: "keepalive_count",
        kind: SettingKind::Number(127),
        description: "The number of unanswered TCP keepalive probes after which the database \
            closes the connection. As in PostgreSQL, 0 selects Linux's default of 9",
    },
    default: SettingValue::Number(DEFAULT_PROBE_COUNT),
};

const DEFAULT_PROBE_COUNT: u64 = 9;

impl ServiceSettings {
    /// Returns the way the server probes a holder's connection, if it does.
    pub(crate) fn keepalive(&self) -> Option<Keepalive> {
        let idle = self.duration(KEEPALIVE_IDLE.setting.key)?;
        let interval = self.duration(KEEPALIVE_INTERVAL.setting.key)?;
        let count = match self.value(KEEPALIVE_COUNT.setting.key)? {
            SettingValue::Number(count @ 1..) => count,
            _ => DEFAULT_PROBE_COUNT,
        };
        Some(Keepalive { idle, interval, count })
    }
}
