//! The interface between a lock service node and the simulator.

use std::cell::{Cell, RefCell};
use std::fmt;

use crate::model::service::ballots::Ballot;
use crate::model::service::connections::{KEEPALIVE_IDLE, KEEPALIVE_INTERVAL};
use crate::model::service::{Connection, Features, Keepalive, Probe, System};
use crate::sim::id::{FencingToken, GrantId, ProcessId};
use crate::sim::kernel::{Effect, Label, Readings, Thread, Wake, When};
use crate::sim::protocol::{
    DenialReason, Effects, Membership, MessageName, Note, Payload, RequestKind, Ttl,
};
use crate::sim::setting::{SettingType as _, SettingValue};
use crate::sim::time::Duration;

/// The key of the setting that takes the place of a TTL if a lock belongs to a connection.
pub const IDLE_TIMEOUT: &str = "idle_timeout";
/// The key of the setting that says whether each statement commits by itself.
pub(crate) const AUTOCOMMIT: &str = "autocommit";
/// The key of the setting for the time after a grant in which a release does not free the lock.
pub const MIN_HOLD: &str = "min_hold";

/// The key of the setting for the interval at which the server deletes unused locks.
pub(super) const CLEANUP_INTERVAL_KEY: &str = "cleanup_interval";
/// The key of the setting for the idle time after which the server forgets a lock.
pub(super) const ID_EXPIRY_KEY: &str = "id_expiry";

/// The state machine of one node. It sees only its messages, clocks and settings.
pub(crate) trait Machine: fmt::Debug + Send + CloneMachine {
    /// Returns the optional behavior that this state machine implements.
    fn features(&self, settings: &ServiceSettings) -> Features;

    /// Resets the node for a new run. It may set timers and send messages to its peers.
    fn reset(&mut self, node: &Node<'_>, out: &mut Effects);

    /// Handles one event.
    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects);

    /// Returns whether a write made under `grant` passes the `lock-key` check, which must compare
    /// only the value that the system's [promises](ServiceSettings::promises) declare.
    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool;

    /// Returns whether the `lock-key` check passes for the former holder of `grant`, because it has
    /// rejoined its group.
    fn is_member(&self, _: &Node<'_>, _grant: GrantId, _: Membership) -> bool {
        false
    }

    /// Returns whether the `lock-key` check passes for a client that has never held the lock.
    fn accepts_write_without_grant(&self, _now: Readings) -> bool {
        false
    }

    /// Called when a resource in the service's own store accepts a write.
    fn store_changed(&mut self, _now: Readings) {}

    /// Returns whether all nodes are hosts of one store. If so, the first node's state machine
    /// serves them all.
    fn is_shared(&self) -> bool {
        false
    }

    /// Returns the TTL that the service grants when a client asks for `requested`.
    fn granted_ttl(&self, _: &ServiceSettings, requested: Ttl) -> Ttl {
        requested
    }

    /// Returns the longest time a healthy service lets a holder keep the lock without renewing.
    fn failover_time(&self, _: &ServiceSettings, ttl: Duration) -> Duration {
        ttl
    }
}

/// `Clone` for boxed machines.
pub(crate) trait CloneMachine {
    fn clone_box(&self) -> Box<dyn Machine>;
}

impl<M: Machine + Clone + 'static> CloneMachine for M {
    fn clone_box(&self) -> Box<dyn Machine> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn Machine> {
    fn clone(&self) -> Self {
        (**self).clone_box()
    }
}

/// One occurrence of a system-specific fault in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduledFault {
    /// The index in [`Setup::faults`](crate::sim::kernel::Setup::faults).
    pub index: u16,
    /// The keyword of the kind of fault, such as "leader-change".
    pub keyword: &'static str,
}

/// The settings of a lock service, with all defaults filled in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceSettings {
    /// The system to simulate.
    pub system: System,
    /// The token of the first grant.
    pub first_token: FencingToken,
    /// The first node. The others have consecutive ids.
    pub first_node: ProcessId,
    /// The number of nodes.
    pub node_count: u8,
    /// The seed for races between clients.
    pub seed: u64,
    /// The values of the system-specific settings, in the order in which the system lists them.
    pub values: Vec<SettingValue>,
    /// The faults that the nodes apply themselves when the kernel notifies them.
    pub faults: Vec<ScheduledFault>,
}

impl ServiceSettings {
    /// Returns whether all nodes are hosts of one store.
    pub fn nodes_share_state(&self) -> bool {
        (self.system.machine)().features(self).is_shared
    }

    /// Returns the longest time until the service can grant an abandoned lease of `ttl` again.
    pub fn failover_time(&self, ttl: Duration) -> Duration {
        (self.system.machine)().failover_time(self, ttl)
    }

    /// Returns the time after which the server closes a silent holder's connection, if it does.
    pub fn idle_timeout(&self) -> Option<Duration> {
        // A connection with an open transaction does not count as idle.
        self.duration(IDLE_TIMEOUT).filter(|_| self.commits_automatically())
    }

    /// Returns whether each statement commits by itself, as it does in a system without SQL.
    pub(crate) fn commits_automatically(&self) -> bool {
        !self.is_set_to(AUTOCOMMIT, "no")
    }

    /// Returns the time after a grant in which a release does not free the lock, if there is one.
    pub fn min_hold(&self) -> Option<Duration> {
        self.duration(MIN_HOLD).filter(|duration| *duration > Duration::ZERO)
    }

    /// Returns the system-specific durations that can delay a failover.
    pub fn timeouts(&self) -> impl Iterator<Item = Duration> {
        let keys = self.system.settings.iter().map(|entry| entry.setting.key);
        // These two only decide when an unused lock is forgotten.
        let cleanup = [CLEANUP_INTERVAL_KEY, ID_EXPIRY_KEY];
        let keepalive = [KEEPALIVE_IDLE.setting.key, KEEPALIVE_INTERVAL.setting.key];
        keys.filter(move |key| !cleanup.contains(key) && !keepalive.contains(key))
            .filter_map(|key| self.duration(key))
            .chain(self.keepalive().map(Keepalive::longest_wait))
    }

    /// Returns the value of a system-specific setting.
    pub(super) fn value(&self, key: &str) -> Option<SettingValue> {
        let index = self.system.settings.iter().position(|entry| entry.setting.key == key)?;
        self.values.get(index).copied()
    }

    /// Returns the value of a duration setting, or `None` if it is "never".
    pub(super) fn duration(&self, key: &str) -> Option<Duration> {
        self.value(key).and_then(Duration::from_value)
    }

    /// Returns whether the setting `key` is set to `keyword`.
    pub(super) fn is_set_to(&self, key: &str, keyword: &'static str) -> bool {
        self.value(key) == Some(SettingValue::Keyword(keyword))
    }

    /// Returns the keyword of a fault, or an empty string if it is not a service fault.
    pub(super) fn fault_keyword(&self, fault: u16) -> &'static str {
        let entry = self.faults.iter().find(|entry| entry.index == fault);
        entry.map_or("", |entry| entry.keyword)
    }
}

/// Sends a TCP keepalive probe, and returns its result. Probes take no time and leave no trace.
pub(crate) type Prober<'a> = &'a dyn Fn(Connection) -> Probe;

/// The inputs of a node while it handles one event.
pub(crate) struct Node<'a> {
    pub(super) settings: &'a ServiceSettings,
    pub(super) me: ProcessId,
    pub(super) now: Readings,
    pub(super) probe: Prober<'a>,
    /// The number of grants across all nodes.
    pub(super) grant_count: &'a Cell<u32>,
    /// The votes of independent nodes, which all nodes share.
    pub(super) ballots: &'a RefCell<Vec<Ballot>>,
}

impl Node<'_> {
    /// Returns a grant id that is unique across nodes. Real systems have no such id, but the
    /// monitors need it.
    pub(super) fn next_grant(&self) -> GrantId {
        let count = self.grant_count.get();
        self.grant_count.set(count + 1);
        GrantId::after(count)
    }
}

/// The return address of a request. Can be stored to respond later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Requester {
    pub(super) client: ProcessId,
    pub(super) thread: Thread,
    /// The name of the request, from which that of the response is derived.
    pub(super) label: Label,
}

impl Requester {
    pub(super) fn respond(self, payload: Payload, out: &mut Effects) {
        let label = MessageName::from_label(self.label).response().label();
        out.push(Effect::Send { to: self.client, thread: self.thread, label, payload });
    }

    /// Records the result of a check of the lock and sends it.
    pub(super) fn respond_to_check(self, holds: bool, out: &mut Effects) {
        out.push(Effect::Note(Note::CheckServed { client: self.client, holds }));
        self.respond(Payload::CheckResponse { holds }, out);
    }

    /// Records a denial and sends it.
    pub(super) fn deny(self, request: RequestKind, reason: DenialReason, out: &mut Effects) {
        out.push(Effect::Note(Note::Denied { client: self.client, request, reason }));
        self.respond(Payload::Denied { reason }, out);
    }
}

/// Sends an unsolicited event to a client. `n` is the number in the message's name.
pub(super) fn notify_client(client: ProcessId, n: u16, payload: Payload, out: &mut Effects) {
    let label = MessageName::new(client, RequestKind::Event, n).label();
    out.push(Effect::Send { to: client, thread: Thread::Any, label, payload });
}

/// Sends an unsolicited event about `grant`, whose number goes into the message's name.
pub(super) fn notify_about_grant(
    client: ProcessId,
    grant: GrantId,
    payload: Payload,
    out: &mut Effects,
) {
    notify_client(client, grant.0.get() as u16, payload, out);
}

/// Adds `note` to the trace, along with the time at which the lease is due to expire, if any.
pub(super) fn note_until(note: Note, until: Option<When>, out: &mut Effects) {
    out.push(match until {
        Some(when) => Effect::NoteUntil(note, when),
        None => Effect::Note(note),
    });
}
