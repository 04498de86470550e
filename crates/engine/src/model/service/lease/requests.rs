//! Connects the server to the simulator: decodes its messages, and sends denials and notifications.

use super::faults::Snapshot;
use super::rules::{AtExpiry, Rules};
use super::{Lease, LeaseServer, Request};
use crate::model::service::promises::Credentials;
use crate::model::service::{
    Effects, Features, Machine, Node, Requester, ServiceSettings, note_until, notify_about_grant,
};
use crate::sim::id::{FencingToken, GrantId};
use crate::sim::kernel::{Effect, Readings, Wake};
use crate::sim::protocol::{
    DenialReason, GrantEnd, Note, Payload, ReleaseChecks, RenewalMode, RequestKind, Serial,
};
use crate::sim::time::LocalTime;

impl Machine for LeaseServer {
    fn features(&self, settings: &ServiceSettings) -> Features {
        let rules = (self.make_rules)(settings);
        let hold_count = 1;
        Features {
            has_ttl: true,
            has_tokens: rules.has_tokens,
            recognizes_holder: rules.hooks.on_reentry(hold_count).is_some(),
            checks_identity: !rules.identifies_grant,
            has_events: rules.has_events,
            is_shared: rules.is_shared,
            has_versions: rules.has_versions,
            has_timestamp: rules.has_timestamp,
            stores_client_clocks: rules.is_stamped_by_client,
            compares_client_clocks: rules.is_compared_by_client,
            reports_remaining_ttl: rules.hooks.reports_remaining_ttl(),
            renewal_modes: &RenewalMode::ALL,
            release_checks: &[ReleaseChecks::Nothing, ReleaseChecks::Owner, ReleaseChecks::Grant],
            tracks_requests: true,
            ..Features::default()
        }
    }

    fn reset(&mut self, node: &Node<'_>, _: &mut Effects) {
        self.rules = (self.make_rules)(node.settings);
        self.lease = None;
        self.next_token = node.settings.first_token;
        self.latest_token = None;
        self.kept_until = None;
        self.subscribers.clear();
        self.replica = self.snapshot();
        self.saved_at = None;
        self.host = None;
        self.credentials.clear();
    }

    fn wake(&mut self, node: &Node<'_>, wake: Wake<Payload>, out: &mut Effects) {
        match wake {
            Wake::Message { from, thread, label, payload } => {
                self.handle_message(node, Requester { client: from, thread, label }, payload, out);
            }
            // Only the current host's clock decides when the lease ends.
            Wake::Alarm | Wake::ClockStepped if self.host != Some(node.me) => {}
            Wake::Alarm => self.note_expiry(node.now, out),
            Wake::ClockStepped => self.handle_clock_step(node.now, out),
            Wake::Fault { fault } => self.apply_fault(node, fault, out),
            Wake::Crashed => {
                // A `restart` fault saves the row and takes the node down at the same instant.
                let is_saved = self.saved_at == Some(node.now.monotonic);
                if self.rules.is_in_memory && !is_saved {
                    self.delete(node.settings, GrantEnd::StateLost, out);
                }
            }
            Wake::Restarted
            | Wake::Timer { .. }
            | Wake::Step { .. }
            | Wake::Shutdown
            | Wake::ConnectionRefused { .. } => {}
        }
    }

    fn holds(&self, node: &Node<'_>, grant: GrantId) -> bool {
        self.live_lease(node.now)
            .is_some_and(|lease| self.credentials.matches(node.settings, grant, lease.grant))
    }

    fn is_shared(&self) -> bool {
        self.rules.is_shared
    }

    fn accepts_write_without_grant(&self, now: Readings) -> bool {
        self.rules.is_writable_when_free && self.live_lease(now).is_none()
    }

    fn store_changed(&mut self, now: Readings) {
        if self.accepts_write_without_grant(now) {
            // A write while the lock is free keeps an expired lease from being renewed. The lease
            // stays in the row, so that its expiry is still noted.
            self.lease = self.lease.map(|lease| Lease { is_broken: true, ..lease });
        }
        // A failover keeps the simulated data. Replication is in order, so the replica must then
        // also have every earlier write to the row.
        self.replica = self.snapshot();
    }
}

impl LeaseServer {
    pub(in crate::model::service) fn machine(
        make_rules: fn(&ServiceSettings) -> Rules,
    ) -> Box<dyn Machine> {
        Box::new(Self::new(make_rules))
    }

    pub(in crate::model::service) fn new(make_rules: fn(&ServiceSettings) -> Rules) -> Self {
        Self {
            make_rules,
            rules: Rules::DEFAULT,
            lease: None,
            next_token: FencingToken::default(),
            latest_token: None,
            kept_until: None,
            subscribers: Vec::new(),
            replica: Snapshot::default(),
            saved_at: None,
            host: None,
            credentials: Credentials::default(),
        }
    }

    /// Handles a request, and keeps the host and the replica up to date.
    fn handle_message(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        // Changing to another host's clock has the same effect as a clock step.
        let previous_host = self.host.replace(node.me);
        if previous_host.is_some_and(|host| host != node.me) {
            self.handle_clock_step(node.now, out);
        }

        let before = self.rules.has_replica.then(|| self.snapshot());
        self.handle_request(node, requester, payload, out);
        // The replica lags one write behind.
        if let Some(before) = before
            && before != self.snapshot()
        {
            self.replica = before;
        }
    }

    fn handle_request(
        &mut self,
        node: &Node<'_>,
        requester: Requester,
        payload: Payload,
        out: &mut Effects,
    ) {
        let now = node.now;
        match payload {
            Payload::Acquire { waits, wall, .. } if self.is_kept(now, wall) => {
                // To a client that asks only once, this means that the job has just run.
                let reason = if waits { DenialReason::Held } else { DenialReason::Done };
                requester.deny(RequestKind::Acquire, reason, out);
            }
            Payload::Acquire { identity, ttl, watch, adopts, wall, .. } => {
                if adopts {
                    self.drop_lease_of_earlier_attempt(now, requester.label, out);
                }
                let kind = RequestKind::Acquire;
                let watch = watch && self.rules.has_events;
                let version = Serial::NONE;
                let request = Request { requester, kind, identity, version, ttl, wall, watch };
                self.acquire(node, request, out);
            }
            Payload::Renew { identity, grant, version, renewal_mode, ttl, watch, wall } => {
                let kind = RequestKind::Renew;
                let watch = watch && self.rules.has_events;
                let request = Request { requester, kind, identity, version, ttl, wall, watch };
                match renewal_mode {
                    RenewalMode::Reacquire => self.acquire(node, request, out),
                    RenewalMode::Overwrite => self.overwrite(now, request, grant, out),
                    RenewalMode::Grant => {
                        self.renew(now, request, |lease| lease.is_grant(grant, version), out)
                    }
                    RenewalMode::Owner => {
                        self.renew(now, request, |lease| lease.identity == identity, out)
                    }
                }
            }
            Payload::Release { identity, grant, version, checks, wall } => {
                let is_match = |lease: &Lease| {
                    checks.allow(lease.identity == identity, lease.is_grant(grant, version))
                };
                match self.live_lease(now).copied().filter(is_match) {
                    Some(lease) if lease.hold_count > 1 => {
                        self.release_one_hold(now, lease, requester, out)
                    }
                    Some(lease) => {
                        self.release(lease, requester, out);
                        // The holder's time may still be in the future of the next client.
                        let is_stamped =
                            self.rules.stamps_release && self.rules.is_stamped_by_client;
                        self.kept_until = lease.min_hold_end.max(is_stamped.then_some(wall));
                        requester.respond(Payload::Released { grant }, out);
                    }
                    None => self.release_without_lease(requester, grant, checks, is_match, out),
                }
            }
            Payload::Rollback { attempt } => {
                if let Some(lease) = self.lease_created_by(now, attempt) {
                    self.release(lease, requester, out);
                }
            }
            Payload::Check { identity, grant } => {
                let holds = self.live_lease(now).is_some_and(|lease| {
                    if self.rules.identifies_grant {
                        lease.grant == grant
                    } else {
                        lease.identity == identity
                    }
                });
                requester.respond_to_check(holds, out);
            }
            Payload::GetLatestToken => {
                requester.respond(Payload::LatestToken { token: self.latest_token }, out);
            }
            _ => {}
        }
    }

    /// Denies a request because the lock is held.
    pub(super) fn deny_contender(&mut self, now: Readings, request: Request, out: &mut Effects) {
        let Request { requester, kind, .. } = request;
        let client = requester.client;
        out.push(Effect::Note(Note::Denied { client, request: kind, reason: DenialReason::Held }));
        requester.respond(self.rules.hooks.on_contention(self, now, client), out);
    }

    /// Returns the reason for denying a request that does not match a valid lease.
    pub(super) fn denial_reason(&self, is_match: impl Fn(&Lease) -> bool) -> DenialReason {
        let is_expired = self.lease.as_ref().is_some_and(is_match);
        if is_expired { DenialReason::Expired } else { DenialReason::NotHolder }
    }

    /// Tells the waiting clients that `grant` has been released.
    pub(super) fn notify_subscribers(&mut self, grant: GrantId, out: &mut Effects) {
        for client in self.subscribers.drain(..) {
            notify_about_grant(client, grant, Payload::LockAvailable, out);
        }
    }

    /// Adds `note` to the trace along with the expiry time, and sets the alarm for that time.
    pub(super) fn note_until(&self, note: Note, expires: Option<LocalTime>, out: &mut Effects) {
        // Nothing happens to a preemptible lease at its expiry time.
        let expires = expires.filter(|_| self.rules.at_expiry != AtExpiry::Preemptible);
        note_until(note, expires.map(|at| self.rules.clock.at(at)), out);
        self.set_alarm(expires, out);
    }

    pub(in crate::model::service) fn set_alarm(
        &self,
        expires: Option<LocalTime>,
        out: &mut Effects,
    ) {
        out.push(match expires {
            Some(at) => Effect::SetAlarm { when: self.rules.clock.at(at) },
            None => Effect::CancelAlarm,
        });
    }
}

/// Tells the holder that it has lost the lease, if the holder is watching the lock.
pub(super) fn notify_loss(lease: &Lease, out: &mut Effects) {
    if lease.watch {
        let grant = lease.grant;
        notify_about_grant(lease.client, grant, Payload::LeaseLost { grant }, out);
    }
}
