//! The state machine for locks that belong to sessions.
//!
//! A client opens a session when it requests the lock, keeps it alive while it waits or works, and
//! closes it on release. When the holder's session ends, the lock passes to a waiter.
//!
//! A session claims the lock by writing an *entry*: a key in etcd or Consul, or a node in
//! ZooKeeper. Every write to the store has the next *revision*. In a *fair* lock, waiters write
//! their entries on arrival and are served in order of revision. Otherwise they all retry when the
//! lock is freed, and the first request wins.
//!
//! Consul adds a *lock delay*, for which nobody gets the lock after its holder's session has been
//! invalidated.

mod faults;
mod members;
mod rules;

pub(super) use faults::{LEADER_CHANGE, OLD_LEADER};
pub(super) use members::{ExpiredWaiter, SharedIdentity};
pub(super) use rules::{Hooks, Rules, TokenSource};

use crate::model::service::promises::ComparedValue;
use crate::model::service::{
    CappedSetting, Effects, Features, Machine, Node, Requester, ServiceSettings, note_until,
    notify_client,
};
use crate::sim::id::{FencingToken, GrantId, IdentityId};
use crate::sim::kernel::{Effect, Label, Readings, Thread, Wake, When, scramble_seed};
use crate::sim::protocol::{
    DenialReason, GrantEnd, Membership, MessageName, Note, Payload, RequestKind, Ttl,
};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, LocalTime};

/// A client session. Times are on the server's monotonic clock unless noted.
#[derive(Clone, Copy, Debug)]
pub(super) struct Session {
    identity: IdentityId,
    /// The client's latest lock request.
    pub(super) requester: Requester,
    /// Whether the client subscribes to loss events.
    pub(super) watch: bool,
    ttl: Ttl,
    /// The time from which the TTL counts.
    renewed_at: LocalTime,
    /// The time at which the server will decide to expire the session.
    pub(super) expires: Option<LocalTime>,
    /// The wall clock time that `expires` was computed from.
    pub(super) wall_expiry: LocalTime,
    status: Status,
    /// The revision of the lock entry, which orders the queue.
    create_revision: u64,
    /// The token of the lock entry. Meaningless until there is an entry.
    token: FencingToken,
    /// The session's latest grant, which may have ended if its entry was deleted.
    pub(super) grant: Option<GrantId>,
    /// The number of releases needed to free the lock.
    pub(super) hold_count: u32,
    /// Whether the client has sent a keep-alive.
    has_keep_alive: bool,
    /// A renewal that came too late, and is denied when the session closes.
    late_renewal: Option<Requester>,
}

/// A session's relation to the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Status {
    /// The session is open, but neither holds the lock nor waits for it.
    Idle,
    Waiting,
    /// The client has been told to retry.
    Notified,
    /// The request arrived while the end of the holder's session was being committed.
    Committing {
        /// Whether the request may be queued if it does not get the lock.
        waits: bool,
    },
    Holding,
}

/// The state that the sender of a keep-alive believes it is in.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KeepAlive {
    FromHolder,
    FromWaiter,
}

/// The state of a session-based lock service.
#[derive(Clone, Debug)]
pub(super) struct Sessions {
    /// Derives `rules` from the settings at the start of each run.
    make_rules: fn(&ServiceSettings) -> Rules,
    pub(super) rules: Rules,
    /// The open sessions, oldest first.
    pub(super) sessions: Vec<Session>,
    /// The waiters whose sessions have expired, unless they are [`ExpiredWaiter::Forgotten`].
    expired_waiters: Vec<Session>,
    /// The end of the latest lock delay.
    pub(super) lock_delay_end: Option<LocalTime>,
    /// The revision of the next write to the store, which hosted resources also advance.
    pub(super) revision: u64,
    /// The first token for [`TokenSource::Counter`].
    pub(super) counter_base: u64,
    /// The number of entries written since the counter was last reset.
    entry_count: u64,
    latest_grant: Option<GrantId>,
    latest_token: Option<FencingToken>,
    /// The time at which the last grant ended, or the run started.
    last_released: LocalTime,
    /// The number of notifications sent, which numbers their messages.
    event_count: u16,
    /// Whether the next leader is a restarted server, which replays its log.
    pub(super) replays_log: bool,
    /// The grant whose renewals still go to a deposed leader.
    grant_at_old_leader: Option<GrantId>,
    /// The grant that a rebalance is taking from its holder.
    revoked_grant: Option<GrantId>,
    /// The owner of each grant, in order. Kept only for [`ComparedValue::Membership`].
    owners: Vec<IdentityId>,
}

/// The kernel timer slots of the server.
mod slot {
    pub(super) const EXPIRY: u8 = 0;
    pub(super) const NEW_LEADER: u8 = 1;
}

impl Machine for Sessions {
    fn features(&self, settings: &ServiceSettings) -> Features {
        let rules = (self.make_rules)(settings);
        Features {
            has_ttl: true,
            doubles_ttl: rules.ttl_multiplier == 2,
            has_tokens: true,
            has_fixed_first_token: rules.has_fixed_first_token,
            recognizes_holder: true,
            ignores_identity: rules.ignores_identity,
            has_events: true,
            has_sessions: true,
            capped_setting: Some(CappedSetting { key: "lock_delay", effective: rules.lock_delay }),
            tracks_requests: true,
            cleanup_interval: Some(rules.cleanup_interval).filter(|time| *time > Duration::ZERO),
            ..Features::default()
        }
    }

    fn reset(&mut self, node: &Node<'_>, _: &mut Effects) {
        // Keep the two buffers, and reset everything else.
        self.sessions.clear();
        self.owners.clear();
        *self = Self {
            rules: (self.make_rules)(node.settings),
            sessions: std::mem::take(&mut self.sessions),
            owners: std::mem::take(&mut self.owners),
            revision: node.settings.first_token.0,
            counter_base: node.settings.first_token.0,
            last_released: node.now.monotonic,
            ..Self::new(self.make_rules)
        };
        self.rules.hooks.on_reset(self);
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.handle_request(node, Requester { client: from, thread, label }, payload, out);
            }
            Wake::Timer { slot: slot::EXPIRY } => self.expire_sessions(node, out),
            Wake::Timer { slot: slot::NEW_LEADER } => {
                self.rules.hooks.on_shutdown(self, out);
                self.become_leader(node, out);
            }
            Wake::Restarted => self.become_leader(node, out),
            Wake::Crashed => return self.rules.hooks.on_shutdown(self, out),
            Wake::Fault { fault } => {
                self.apply_fault(node, node.settings.fault_keyword(fault), out)
            }
            Wake::ClockStepped => return self.rules.hooks.on_clock_step(self, node.now, out),
            Wake::Alarm
            | Wake::Timer { .. }
            | Wake::Step { .. }
            | Wake::Shutdown
            | Wake::ConnectionRefused { .. } => {
                return;
            }
        }
        // Any event that gets here may have opened, renewed or closed a session.
        self.set_expiry_timer(out);
    }

    /// Models a transaction on the holder's entry, which succeeds until the entry is deleted, even
    /// past the TTL. A transaction on an epoch succeeds until the next grant.
    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        if node.settings.promises().checks_epoch {
            return self.latest_grant == Some(grant);
        }
        self.held_grant() == Some(grant)
    }

    fn is_member(&self, node: &Node<'_>, grant: GrantId, membership: Membership) -> bool {
        self.has_rejoined(node, grant, membership)
    }

    fn store_changed(&mut self, _now: Readings) {
        self.next_revision();
    }

    fn granted_ttl(&self, settings: &ServiceSettings, requested: Ttl) -> Ttl {
        (self.make_rules)(settings).granted_ttl(requested)
    }

    fn failover_time(&self, settings: &ServiceSettings, ttl: Duration) -> Duration {
        let rules = (self.make_rules)(settings);
        // Rounding up adds at most one unit.
        let ttl = ttl.clamp(rules.min_ttl, rules.max_ttl) + rules.ttl_unit;
        let slack = rules.scan_interval + rules.failover_grace + rules.commit_time;
        ttl.times(rules.ttl_multiplier) + slack + rules.lock_delay
    }
}

impl Sessions {
    pub(super) fn machine(make_rules: fn(&ServiceSettings) -> Rules) -> Box<dyn Machine> {
        Box::new(Self::new(make_rules))
    }

    fn new(make_rules: fn(&ServiceSettings) -> Rules) -> Self {
        Self {
            make_rules,
            rules: Rules::DEFAULT,
            sessions: Vec::new(),
            expired_waiters: Vec::new(),
            lock_delay_end: None,
            revision: 0,
            counter_base: 0,
            entry_count: 0,
            latest_grant: None,
            latest_token: None,
            last_released: LocalTime::default(),
            event_count: 0,
            replays_log: true,
            grant_at_old_leader: None,
            revoked_grant: None,
            owners: Vec::new(),
        }
    }

    /// Returns the index of the session that holds the lock.
    pub(super) fn holder(&self) -> Option<usize> {
        self.sessions.iter().position(|session| session.status == Status::Holding)
    }

    fn held_grant(&self) -> Option<GrantId> {
        self.sessions[self.holder()?].grant
    }

    /// Returns the time since which the lock has had no holder or waiter.
    pub(super) fn idle_since(&self) -> Option<LocalTime> {
        let is_idle = self.sessions.iter().all(|session| session.status == Status::Idle);
        is_idle.then_some(self.last_released)
    }

    /// Returns the time at which the expiry of `session` takes effect.
    fn closes_at(&self, session: &Session) -> Option<LocalTime> {
        Some(session.expires? + self.rules.commit_time)
    }

    pub(super) fn set_expiry_timer(&self, out: &mut Effects) {
        let earliest = self.sessions.iter().filter_map(|session| self.closes_at(session)).min();
        out.push(match earliest {
            Some(at) => timer(slot::EXPIRY, at),
            None => Effect::CancelTimer { slot: slot::EXPIRY },
        });
    }

    pub(super) fn reset_counter(&mut self) {
        self.entry_count = 0;
    }

    /// Counts a write to the store and returns its revision.
    pub(super) fn next_revision(&mut self) -> u64 {
        let revision = self.revision;
        self.revision = revision.saturating_add(1);
        revision
    }

    /// Opens a session and returns its index.
    fn open(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        identity: IdentityId,
        ttl: Ttl,
        watch: bool,
        out: &mut Effects,
    ) -> usize {
        let ttl = self.negotiate_ttl(requester, ttl, out);
        self.rules.hooks.on_open(self);
        let mut session = Session {
            identity,
            requester,
            watch,
            ttl,
            renewed_at: LocalTime::default(),
            expires: None,
            wall_expiry: LocalTime::default(),
            status: Status::Idle,
            create_revision: 0,
            token: FencingToken::default(),
            grant: None,
            hold_count: 0,
            has_keep_alive: false,
            late_renewal: None,
        };
        session.extend(&self.rules, node.now, Duration::ZERO);
        self.sessions.push(session);
        self.sessions.len() - 1
    }

    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        match payload {
            Payload::Acquire { identity, .. }
                if let Some(index) = self.contested_session(requester, identity) =>
            {
                self.contest_session(node, index, requester, out);
            }
            Payload::Acquire { identity, ttl, watch, waits, .. } => {
                if self.forget_expired_waiter(requester, identity) {
                    return requester.deny(RequestKind::Acquire, DenialReason::Expired, out);
                }
                let existing =
                    self.sessions.iter().position(|session| session.identity == identity);
                let index = existing
                    .unwrap_or_else(|| self.open(node, requester, identity, ttl, watch, out));
                self.handle_lock_request(node, index, requester, waits, out);
            }
            // The deposed leader serves only renewals. Other requests need a quorum, so they go
            // to the new leader.
            Payload::Renew { grant, .. } if self.grant_at_old_leader == Some(grant) => {
                requester.respond(Payload::Renewed { grant, stamped_at: None }, out);
            }
            Payload::Renew { grant, .. } => {
                self.renew(node, requester, self.session_of(grant), KeepAlive::FromHolder, out);
                self.request_revocation(grant, requester.client, out);
            }
            Payload::Revoked { grant } => self.complete_rebalance(node, grant, out),
            Payload::KeepWaiting { identity } => {
                let index = self.newest_session(requester, identity);
                self.renew(node, requester, index, KeepAlive::FromWaiter, out);
            }
            Payload::Withdraw { identity } => {
                if let Some(index) = self.newest_session(requester, identity) {
                    self.close(node, index, GrantEnd::Release, out);
                }
            }
            Payload::Rollback { attempt } => self.roll_back(node, attempt, out),
            Payload::Release { grant, .. } => self.release(node, requester, grant, out),
            Payload::Check { grant, .. } => {
                let index = self.session_of(grant);
                let holds =
                    index.is_some_and(|index| self.sessions[index].status == Status::Holding);
                requester.respond_to_check(holds, out);
            }
            Payload::GetLatestToken => {
                requester.respond(Payload::LatestToken { token: self.latest_token }, out);
            }
            _ => {}
        }
    }

    /// Handles a lock request in the open session at `index`.
    fn handle_lock_request(
        &mut self,
        node: &Node<'_>,
        index: usize,
        requester: Requester,
        waits: bool,
        out: &mut Effects,
    ) {
        let session = &mut self.sessions[index];
        if session.status == Status::Holding {
            self.rules.hooks.on_reentry(session, requester);
        }
        session.requester = requester;

        // A background request for a lost lock also serves as a keep-alive.
        let is_background = MessageName::from_label(requester.label).kind == RequestKind::Renew;
        if is_background && matches!(session.status, Status::Holding | Status::Waiting) {
            self.renew(node, requester, Some(index), KeepAlive::FromWaiter, out);
        } else {
            self.acquire(node, index, waits, out);
        }
    }

    /// Removes one hold of `grant`, and closes its session if that was the last.
    fn release(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        grant: GrantId,
        out: &mut Effects,
    ) {
        if let Some(index) = self.session_of(grant) {
            let session = &mut self.sessions[index];
            if session.hold_count > 1 {
                session.hold_count -= 1;
                let token = Some(session.token);
                return requester.respond(Payload::StillHeld { grant, token }, out);
            }
            self.close(node, index, GrantEnd::Release, out);
        }
        // Deleting an entry that no longer exists is not an error.
        requester.respond(Payload::Released { grant }, out);
    }

    /// Closes the session that `attempt` or an earlier attempt of that request opened.
    fn roll_back(&mut self, node: &Node<'_>, attempt: Label, out: &mut Effects) {
        let is_match =
            |session: &Session| MessageName::is_attempt_up_to(session.requester.label, attempt);
        if let Some(index) = self.sessions.iter().position(is_match) {
            self.close(node, index, GrantEnd::Release, out);
        }
    }

    fn session_of(&self, grant: GrantId) -> Option<usize> {
        self.sessions.iter().position(|session| session.grant == Some(grant))
    }

    /// Returns a client's newest session. A restarted client has forgotten the earlier ones.
    fn newest_session(&self, requester: Requester, identity: IdentityId) -> Option<usize> {
        let is_match = |session: &Session| {
            session.identity == identity && session.requester.client == requester.client
        };
        self.sessions.iter().rposition(is_match)
    }

    /// Returns the TTL of a new session, and notifies the client if it differs from `requested`.
    fn negotiate_ttl(&self, requester: Requester, requested: Ttl, out: &mut Effects) -> Ttl {
        let granted = self.rules.granted_ttl(requested);
        if granted != requested {
            // Other notifications are numbered from 1. This one stays out of their count.
            let event_number = 0;
            notify_client(
                requester.client,
                event_number,
                Payload::TtlAdjusted { ttl: granted },
                out,
            );
        }
        granted
    }

    /// Grants, queues or denies the latest lock request of the session at `index`.
    fn acquire(&mut self, node: &Node<'_>, index: usize, waits: bool, out: &mut Effects) {
        let Session { requester, status, grant, token, .. } = self.sessions[index];
        // A repeated request gets the same response again.
        if status == Status::Holding
            && let Some(grant) = grant
        {
            let response = Payload::Granted { grant, token: Some(token), stamped_at: None };
            return requester.respond(response, out);
        }
        if status == Status::Waiting {
            return requester.respond(Payload::Queued, out);
        }

        let now = node.now.monotonic;
        let holder = self.holder();
        let is_held = holder.is_some();
        let holder_expiry = holder.and_then(|holder| self.sessions[holder].expires);
        let is_holder_expiring = holder_expiry.is_some_and(|at| at <= now);
        let is_delayed = self.lock_delay_end.is_some_and(|until| now < until);

        if !is_held && !is_delayed {
            self.create_entry(now, index);
            self.grant(node, index, out);
        } else if is_holder_expiring && !is_delayed && !self.rules.is_fair {
            // The holder's session is being closed, but the lock delay has not started yet. The
            // request passes the lock-delay check now and commits once that session has ended.
            self.sessions[index].create_revision = self.next_revision();
            self.sessions[index].status = Status::Committing { waits };
        } else if !waits {
            // A client that does not wait has no further use for its session.
            self.sessions.remove(index);
            let reason = if is_held { DenialReason::Held } else { DenialReason::LockDelay };
            requester.deny(RequestKind::Acquire, reason, out);
        } else if is_held {
            self.enqueue(now, index, out);
        } else {
            // The lock is free, but the lock delay is still running. Polling stands in for
            // keep-alives, unless the client sends those: then its session ends if they stop.
            let session = &mut self.sessions[index];
            session.status = Status::Idle;
            if !session.has_keep_alive {
                session.extend(&self.rules, node.now, Duration::ZERO);
            }
            requester.deny(RequestKind::Acquire, DenialReason::LockDelay, out);
        }
    }

    /// Makes a session wait for the lock. In a fair lock, this already determines its token.
    fn enqueue(&mut self, now: LocalTime, index: usize, out: &mut Effects) {
        let is_fifo = self.rules.is_fair;
        if is_fifo {
            self.create_entry(now, index);
        }

        let session = &mut self.sessions[index];
        session.status = Status::Waiting;
        let token = is_fifo.then_some(session.token);
        out.push(Effect::Note(Note::Queued { client: session.requester.client, token, is_fifo }));
        session.requester.respond(Payload::Queued, out);
    }

    /// Writes a session's lock entry, which determines its queue position and token.
    fn create_entry(&mut self, now: LocalTime, index: usize) {
        self.rules.hooks.on_create_entry(self, now);
        let revision = self.next_revision();
        let session = &mut self.sessions[index];
        session.create_revision = revision;
        session.token = FencingToken(match self.rules.token_source {
            TokenSource::Revision => revision,
            TokenSource::Counter => self.counter_base.saturating_add(self.entry_count),
            TokenSource::Constant => 0,
        });
        self.entry_count += 1;
    }

    fn grant(&mut self, node: &Node<'_>, index: usize, out: &mut Effects) {
        let grant = node.next_grant();
        let session = &mut self.sessions[index];
        // Unless grants are pushed, a waiter learns of its grant at its next keep-alive.
        let responds_now = self.rules.pushes_grants || session.status != Status::Waiting;
        session.status = Status::Holding;
        session.grant = Some(grant);
        session.hold_count = 1;

        let client = session.requester.client;
        let token = Some(session.token);
        session.note(Note::Granted { grant, client, token }, out);
        if responds_now {
            session.requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
        }

        self.latest_grant = Some(grant);
        self.latest_token = token;
        if let ComparedValue::Membership { .. } = node.settings.promises().lock_key {
            self.owners.push(session.identity);
        }
    }

    /// Handles a keep-alive for the session at `index`, which is `None` if the session has closed.
    /// The response to a waiter repeats any event that it may have missed.
    fn renew(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        index: Option<usize>,
        keep_alive: KeepAlive,
        out: &mut Effects,
    ) {
        let Some(index) = index else {
            requester.deny(RequestKind::Renew, DenialReason::Expired, out);
            return;
        };

        let session = &mut self.sessions[index];
        session.has_keep_alive = true;
        let renewable_until =
            if self.rules.renews_after_ttl { session.expires } else { session.ttl_end() };
        if renewable_until.is_none_or(|until| node.now.monotonic < until) {
            session.extend(&self.rules, node.now, Duration::ZERO);
        } else {
            let is_acknowledged = self.rules.hooks.on_late_renewal(session, requester);
            if !is_acknowledged {
                return;
            }
        }

        let is_waiter = keep_alive == KeepAlive::FromWaiter;
        let response = match (session.status, session.grant) {
            (Status::Waiting | Status::Idle, _) if is_waiter => Payload::Queued,
            (Status::Notified, _) => Payload::LockAvailable,
            (Status::Holding, Some(grant)) if is_waiter => {
                Payload::Granted { grant, token: Some(session.token), stamped_at: None }
            }
            // The renewal concerns only the session, so it succeeds even if the entry is gone.
            (_, Some(grant)) => Payload::Renewed { grant, stamped_at: None },
            // The session's lock request is still being committed, and gets its own response.
            _ => return,
        };
        if let (Status::Holding, Some(grant)) = (session.status, session.grant) {
            session.note(Note::Renewed { grant }, out);
        }
        requester.respond(response, out);
    }

    fn expire_sessions(&mut self, node: &Node<'_>, out: &mut Effects) {
        self.rules.hooks.on_scan(self, node.now);

        // Close waiters first, so that the lock does not pass to an expired session. Closing
        // removes a session, so go backward to keep the remaining indexes valid.
        for index in (0..self.sessions.len()).rev() {
            if self.sessions[index].status != Status::Holding && self.is_expired(index, node.now) {
                self.close(node, index, GrantEnd::Expiry, out);
            }
        }
        if let Some(holder) = self.holder()
            && self.is_expired(holder, node.now)
        {
            self.close(node, holder, GrantEnd::Expiry, out);
        }
    }

    fn is_expired(&self, index: usize, now: Readings) -> bool {
        self.closes_at(&self.sessions[index]).is_some_and(|at| at <= now.monotonic)
    }

    /// Closes a session and removes its lock entry.
    fn close(&mut self, node: &Node<'_>, index: usize, by: GrantEnd, out: &mut Effects) {
        let session = self.sessions.remove(index);
        if let Some(requester) = session.late_renewal {
            requester.deny(RequestKind::Renew, DenialReason::Expired, out);
        }
        if by == GrantEnd::Expiry {
            self.remember_expired_waiter(session);
        }
        match session.status {
            Status::Holding => self.free_lock(node, session, by, out),
            Status::Waiting | Status::Notified => {
                // Removing the waiter counts as a write to the store.
                self.next_revision();
                out.push(Effect::Note(Note::Dequeued { client: session.requester.client }));
            }
            Status::Idle | Status::Committing { .. } => {}
        }
    }

    /// Ends the grant of `session` and passes the lock on.
    fn free_lock(&mut self, node: &Node<'_>, session: Session, by: GrantEnd, out: &mut Effects) {
        let Some(grant) = session.grant else { return };
        out.push(Effect::Note(Note::GrantEnded { grant, by }));
        // Deleting the entry is a write to the store.
        self.next_revision();
        self.last_released = node.now.monotonic;

        let is_deleted = by == GrantEnd::RecordDeleted;
        let is_invalidated = matches!(by, GrantEnd::Expiry | GrantEnd::AdminRelease);
        // A holder that still talks to a deposed leader hears nothing from the new one.
        let is_watching = session.watch && self.grant_at_old_leader != Some(grant);
        if is_watching && (is_deleted || is_invalidated) {
            self.notify(session.requester, Payload::LeaseLost { grant }, out);
        }
        if is_deleted {
            self.reset_counter();
        } else if is_invalidated {
            self.rules.hooks.on_invalidate(self, node, out);
        }

        if self.rules.is_fair && !is_deleted {
            self.serve_queue(node, out);
        } else {
            self.serve_committing(node, out);
            self.notify_waiters(node, out);
            self.notify_expired_waiters(out);
        }
    }

    /// Tells every waiter to retry. The one that is notified first wins the race, so the order
    /// starts at a pseudorandom session.
    fn notify_waiters(&mut self, node: &Node<'_>, out: &mut Effects) {
        if self.sessions.is_empty() {
            return;
        }
        // Rotating by the number of notifications varies the winner from one race to the next.
        let random = scramble_seed(node.settings.seed).rotate_left(self.event_count.into());
        let first = (random % self.sessions.len() as u64) as usize;
        for index in (first..self.sessions.len()).chain(0..first) {
            if self.sessions[index].status == Status::Waiting {
                self.sessions[index].status = Status::Notified;
                self.notify(self.sessions[index].requester, Payload::LockAvailable, out);
            }
        }
    }

    /// Grants the free lock to the first waiter, and to any expired waiters ahead of it.
    fn serve_queue(&mut self, node: &Node<'_>, out: &mut Effects) {
        let next = self.oldest_entry(|status| status == Status::Waiting);
        let waiter_revision = next.map(|index| self.sessions[index].create_revision);
        let is_ahead = |session: &mut Session| {
            waiter_revision.is_none_or(|revision| session.create_revision < revision)
        };

        // With `ExpiredWaiter::Granted`, an expired waiter is still told that it has the lock when
        // its turn comes. Its session is gone, so the grant ends as soon as it starts.
        self.expired_waiters.sort_compact_by_key(|session| session.create_revision);
        for session in self.expired_waiters.extract_if(.., is_ahead) {
            let grant = node.next_grant();
            let token = Some(session.token);
            let client = session.requester.client;
            out.push(Effect::Note(Note::Granted { grant, client, token }));
            out.push(Effect::Note(Note::GrantEnded { grant, by: GrantEnd::Expiry }));
            session.requester.respond(Payload::Granted { grant, token, stamped_at: None }, out);
        }

        if let Some(index) = next {
            self.grant(node, index, out);
        }
    }

    /// Returns the index of the session with the lowest revision among those whose status matches.
    fn oldest_entry(&self, is_match: impl Fn(Status) -> bool) -> Option<usize> {
        (0..self.sessions.len())
            .filter(|index| is_match(self.sessions[*index].status))
            .min_by_key(|index| self.sessions[*index].create_revision)
    }

    /// Serves the requests that arrived while the end of the holder's session was being committed.
    /// The earliest request gets the lock despite the lock delay.
    fn serve_committing(&mut self, node: &Node<'_>, out: &mut Effects) {
        if let Some(first) = self.oldest_entry(|status| matches!(status, Status::Committing { .. }))
        {
            self.create_entry(node.now.monotonic, first);
            self.grant(node, first, out);
        }

        // Go backward, because `acquire` removes the session of a request that does not wait.
        for index in (0..self.sessions.len()).rev() {
            if let Status::Committing { waits } = self.sessions[index].status {
                self.sessions[index].status = Status::Idle;
                self.acquire(node, index, waits, out);
            }
        }
    }

    /// Sends an unsolicited event to the client of `requester`.
    pub(super) fn notify(&mut self, requester: Requester, payload: Payload, out: &mut Effects) {
        self.event_count = self.event_count.wrapping_add(1);
        notify_client(requester.client, self.event_count, payload, out);
    }

    /// Denies all lock requests for the next [`Rules::lock_delay`].
    pub(super) fn start_lock_delay(&mut self, now: LocalTime, out: &mut Effects) {
        if self.rules.lock_delay > Duration::ZERO {
            let until = now + self.rules.lock_delay;
            self.lock_delay_end = Some(until);
            out.push(Effect::NoteUntil(Note::LockDelayed, When::Monotonic(until)));
        }
    }

    /// Deletes the lock, including its counter.
    pub(super) fn delete_lock(&mut self, node: &Node<'_>, out: &mut Effects) {
        match self.holder() {
            Some(index) => self.delete_entry(node, index, GrantEnd::RecordDeleted, out),
            None => self.reset_counter(),
        }
    }

    /// Deletes the holder's entry but leaves its session open.
    fn delete_entry(&mut self, node: &Node<'_>, index: usize, by: GrantEnd, out: &mut Effects) {
        self.sessions[index].status = Status::Idle;
        self.free_lock(node, self.sessions[index], by, out);
    }
}

impl Session {
    /// Restarts the TTL, with `grace` added.
    fn extend(&mut self, rules: &Rules, now: Readings, grace: Duration) {
        self.renewed_at = now.monotonic + grace;
        if let Some(ttl) = self.ttl.duration() {
            self.expire_at(rules, now, now.wall + grace + ttl.times(rules.ttl_multiplier));
        }
    }

    /// Schedules the expiry for the first scan after the wall clock is expected to read `wall`.
    pub(super) fn expire_at(&mut self, rules: &Rules, now: Readings, wall: LocalTime) {
        let due_at = (now.monotonic + wall.since(now.wall)).next_multiple(rules.scan_interval);
        self.expires = (self.ttl != Ttl::Never).then_some(due_at);
        self.wall_expiry = wall;
    }

    /// Returns the time at which the TTL runs out. The server may expire the session later.
    pub(super) fn ttl_end(&self) -> Option<LocalTime> {
        self.ttl.duration().map(|ttl| self.renewed_at + ttl)
    }

    /// Adds `note` to the trace, along with the time at which the TTL runs out.
    fn note(&self, note: Note, out: &mut Effects) {
        note_until(note, self.ttl_end().map(When::Monotonic), out);
    }
}

fn timer(slot: u8, at: LocalTime) -> Effect<Payload, Note> {
    Effect::SetTimer { slot, thread: Thread::Any, when: When::Monotonic(at) }
}
