//! The state machine for a lock record that is updated by compare-and-swap.
//!
//! Nothing expires on the server. Clients decide from their own observations when to take over.
//! A client reads the record, and then writes it on the condition that its version is unchanged.
//! The store does not judge whether the previous lease had run out, so it allows any such write.

use crate::model::service::lease::faults::{ADMIN_RELEASE, DELETE_RECORD};
use crate::model::service::promises::Credentials;
use crate::model::service::{
    Effects, Features, Machine, Node, Requester, ServiceSettings, note_until,
};
use crate::sim::id::{FencingToken, GrantId, IdentityId, ProcessId};
use crate::sim::kernel::{Effect, Label, Wake, When};
use crate::sim::protocol::{
    DenialReason, GrantEnd, LockRecord, MessageName, Note, Payload, RecordWrite, ReleaseChecks,
    RenewalMode, RequestKind, Ttl,
};
use crate::sim::time::Duration;

/// The parameters of one system.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// TTLs are rounded down to a multiple of this.
    pub(super) ttl_unit: Duration,
    /// Whether a release deletes the record, instead of leaving it without a holder.
    pub(super) release_deletes: bool,
    /// Returns the token of a new grant.
    pub(super) token: fn(&ServiceSettings, Counts) -> Option<FencingToken>,
}

/// The counters that can serve as tokens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Counts {
    /// The number of holder changes since the record was created.
    pub(super) takeovers: u64,
    /// The number of earlier writes, including those to deleted records.
    pub(super) writes: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Holder {
    grant: GrantId,
    identity: IdentityId,
    client: ProcessId,
    token: Option<FencingToken>,
}

/// The lock record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Row {
    /// The label of the request that last wrote the record.
    version: Label,
    holder: Option<Holder>,
    ttl: Ttl,
    /// See [`Counts::takeovers`].
    takeovers: u64,
}

impl Row {
    fn is_held_by(&self, identity: IdentityId) -> bool {
        self.holder.is_some_and(|holder| holder.identity == identity)
    }
}

/// The state machine of a node that stores one record.
#[derive(Clone, Debug)]
pub(super) struct CasStore {
    rules: Rules,
    row: Option<Row>,
    /// The record as it was before a deletion. Its holder may recreate it.
    deleted_row: Option<Row>,
    /// See [`Counts::writes`].
    writes: u64,
    credentials: Credentials,
}

impl Machine for CasStore {
    fn features(&self, settings: &ServiceSettings) -> Features {
        Features {
            has_ttl: true,
            has_client_side_expiry: true,
            has_tokens: (self.rules.token)(settings, Counts::default()).is_some(),
            recognizes_holder: true,
            renewal_modes: &[RenewalMode::Grant, RenewalMode::Owner],
            release_checks: &ReleaseChecks::ALL,
            tracks_requests: true,
            ..Features::default()
        }
    }

    fn reset(&mut self, _: &Node<'_>, _: &mut Effects) {
        self.row = None;
        self.deleted_row = None;
        self.writes = 0;
        self.credentials.clear();
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.handle_request(node, Requester { client: from, thread, label }, payload, out);
            }
            Wake::Fault { fault } => self.apply_fault(node.settings.fault_keyword(fault), out),
            // The record is durable and does not depend on the server's clocks.
            _ => {}
        }
    }

    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        self.holder()
            .is_some_and(|holder| self.credentials.matches(node.settings, grant, holder.grant))
    }
}

impl CasStore {
    pub(super) fn machine(rules: Rules) -> Box<dyn Machine> {
        Box::new(Self {
            rules,
            row: None,
            deleted_row: None,
            writes: 0,
            credentials: Credentials::default(),
        })
    }

    fn holder(&self) -> Option<Holder> {
        self.row?.holder
    }

    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        match payload {
            // A lock request only reads the record. The client decides whether to overwrite it.
            Payload::Acquire { ttl, .. } => {
                let record = LockRecord {
                    version: self.row.map(|row| row.version),
                    identity: self.holder().map(|holder| holder.identity),
                    ttl: self.row.map_or(ttl, |row| row.ttl),
                };
                requester.respond(Payload::Record(record), out);
            }
            Payload::WriteRecord(write) => self.write(node, requester, write, out),
            Payload::Release { identity, grant, checks, .. } => {
                let is_match = |holder: Holder| {
                    checks.allow(holder.identity == identity, holder.grant == grant)
                };
                if self.holder().is_some_and(is_match) {
                    self.free_lock(requester.label, GrantEnd::Release, out);
                } else if checks != ReleaseChecks::Nothing {
                    requester.deny(RequestKind::Release, DenialReason::NotHolder, out);
                    return;
                }
                // An unconditional release succeeds even if the lock is free.
                requester.respond(Payload::Released { grant }, out);
            }
            Payload::ReleaseRecord { grant, version } => {
                let is_unchanged = self.row.is_some_and(|row| row.version == version);
                if is_unchanged && self.holder().is_some_and(|holder| holder.grant == grant) {
                    self.free_lock(requester.label, GrantEnd::Release, out);
                    requester.respond(Payload::Released { grant }, out);
                } else {
                    requester.deny(RequestKind::Release, DenialReason::NotHolder, out);
                }
            }
            Payload::Rollback { attempt } => {
                let wrote_record = |row: Row| MessageName::is_attempt_up_to(row.version, attempt);
                if self.row.is_some_and(wrote_record) {
                    self.free_lock(requester.label, GrantEnd::Release, out);
                }
            }
            Payload::Check { identity, .. } => {
                let holds = self.holder().is_some_and(|holder| holder.identity == identity);
                requester.respond_to_check(holds, out);
            }
            Payload::GetLatestToken => {
                let token = self.holder().and_then(|holder| holder.token);
                requester.respond(Payload::LatestToken { token }, out);
            }
            _ => {}
        }
    }

    /// Replaces the record if it still has the version that the writer saw.
    fn write(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        write: RecordWrite,
        out: &mut Effects,
    ) {
        let kind = MessageName::from_label(requester.label).kind;
        if write.replaces != self.row.map(|row| row.version) {
            let reason =
                if write.renews.is_some() { DenialReason::NotHolder } else { DenialReason::Held };
            requester.deny(kind, reason, out);
            return;
        }

        // A write is a renewal only if the record names the writer. A holder that finds its record
        // deleted recreates it, so the deleted record counts too.
        let previous = self.row.or(self.deleted_row).filter(|row| row.is_held_by(write.identity));
        match (write.renews, previous) {
            (Some(grant), Some(previous)) => {
                self.renew(node, requester, write, grant, previous, out)
            }
            _ => self.acquire(node, requester, write, out),
        }
    }

    /// Rewrites `previous`, the record that names the writer as the holder.
    fn renew(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        write: RecordWrite,
        grant: GrantId,
        previous: Row,
        out: &mut Effects,
    ) {
        let note = if self.holder().is_some_and(|holder| holder.grant == grant) {
            Note::Renewed { grant }
        } else {
            // The record was deleted, or overwritten by another process with the same identity.
            self.end_grant(GrantEnd::Takeover, out);
            Note::GrantRevived { grant }
        };

        let client = requester.client;
        let holder = previous.holder.map(|holder| Holder { grant, client, ..holder });
        // A holder that recreates a deleted record copies the count from memory, but only while it
        // trusts its lease.
        let starts_over = self.row.is_none() && write.is_expired;
        let takeovers = if starts_over { 0 } else { previous.takeovers };
        let row = Row { version: requester.label, holder, ttl: write.ttl, takeovers };
        self.store(node, row, note, out);
        requester.respond(Payload::Renewed { grant, stamped_at: None }, out);
    }

    fn acquire(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        write: RecordWrite,
        out: &mut Effects,
    ) {
        let is_own = self.row.is_some_and(|row| row.is_held_by(write.identity));
        self.end_grant(if is_own { GrantEnd::Reacquired } else { GrantEnd::Takeover }, out);

        let takeovers = match self.row {
            None => 0,
            Some(row) if is_own => row.takeovers,
            Some(row) => row.takeovers + 1,
        };
        let counts = Counts { takeovers, writes: self.writes };
        let token = (self.rules.token)(node.settings, counts);

        let grant = node.next_grant();
        let client = requester.client;
        self.credentials.push(write.identity, token);
        let holder = Some(Holder { grant, identity: write.identity, client, token });
        let row = Row { version: requester.label, holder, ttl: write.ttl, takeovers };
        self.store(node, row, Note::Granted { grant, client, token }, out);
        requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
    }

    /// Writes `row`, with its TTL rounded down, and adds `note` to the trace.
    fn store(&mut self, node: &Node<'_>, row: Row, note: Note, out: &mut Effects) {
        let ttl_unit = self.rules.ttl_unit.micros();
        let truncate =
            |duration: Duration| Duration::from_micros(duration.micros() / ttl_unit * ttl_unit);
        let ttl = row.ttl.duration().map(truncate);
        self.row = Some(Row { ttl: ttl.map_or(Ttl::Never, Ttl::After), ..row });
        self.deleted_row = None;
        self.writes += 1;
        // Nothing expires on the server, so the note's expiry time is the earliest time at which
        // another client could take over.
        note_until(note, ttl.map(|ttl| When::Monotonic(node.now.monotonic + ttl)), out);
    }

    /// Clears the holder, so that the next client need not wait.
    fn free_lock(&mut self, version: Label, by: GrantEnd, out: &mut Effects) {
        self.end_grant(by, out);
        self.writes += 1;
        if self.rules.release_deletes {
            self.row = None;
            self.deleted_row = None;
        } else if let Some(row) = &mut self.row {
            row.version = version;
            row.holder = None;
        }
    }

    fn end_grant(&self, by: GrantEnd, out: &mut Effects) {
        if let Some(holder) = self.holder() {
            out.push(Effect::Note(Note::GrantEnded { grant: holder.grant, by }));
        }
    }

    fn apply_fault(&mut self, fault: &str, out: &mut Effects) {
        if fault == ADMIN_RELEASE.keyword {
            // A version is normally the label of the request that wrote it. This write has no
            // request, so use the write count, which cannot collide with a message label.
            self.free_lock(Label(self.writes), GrantEnd::AdminRelease, out);
        } else if fault == DELETE_RECORD.keyword {
            self.end_grant(GrantEnd::RecordDeleted, out);
            self.deleted_row = self.row.take();
        }
    }
}
