//! Detects running holders that give up or lose a lease that they could have kept.
//!
//! A step-down is needless if the holder was not paused and could have reached the lock service
//! before its lease expired. The periods in which a client cannot reach the service are known in
//! advance, from the scenario's faults. Some step-downs can be judged only by later records, so
//! [`State`] keeps their findings until then.

use crate::check::monitors::grants::GrantTable;
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, ProcessId};
use crate::sim::protocol::{BeliefEnd, ExitCause, GrantEnd, LossSignal, Note};
use crate::sim::time::{Duration, Instant};
use crate::trace::{LeaseInfo, Record, RunInfo, ServiceOutage};
use crate::verdict::FindingId;

#[derive(Debug, Default)]
pub(super) struct StepDowns {
    /// One entry per client.
    holders: Vec<Holder>,
    outages: Vec<ServiceOutage>,
}

clone_in_place!(StepDowns { holders, outages });

/// A client and its latest grant.
#[derive(Clone, Copy, Debug, Default)]
struct Holder {
    lease: LeaseInfo,
    grant: Option<GrantId>,
    state: State,
    /// The time of the grant or of its last renewal.
    renewed_at: Instant,
    /// The expiry without further renewals, or [`Instant::MAX`] if there is no TTL.
    expires_at: Instant,
    /// The latest end of a pause so far, or zero if the client has never been paused.
    paused_until: Instant,
}

/// A client's hold on its latest grant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    #[default]
    NotHolding,
    /// The grant is active, and the client knows of it.
    Holding,
    /// The lease ran out needlessly. The finding counts once the holder stops or is replaced,
    /// because a late renewal may still restore the lease.
    Lapsed(RawFinding),
    /// The holder gave up during an outage that outlasts the TTL. The finding counts if the lock
    /// service keeps the lease anyway.
    GaveUp(RawFinding),
}

impl StepDowns {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.holders.clear();
        let holder = |lease: &LeaseInfo| Holder { lease: *lease, ..Holder::default() };
        self.holders.extend(run_info.leases.iter().map(holder));
        self.holders.resize(run_info.client_count, Holder::default());
        self.outages.clone_from(&run_info.outages);
    }

    pub(super) fn on_paused(&mut self, process: ProcessId, until: Instant) {
        if let Some(holder) = self.holders.get_mut(process.index()) {
            holder.paused_until = holder.paused_until.max(until);
        }
    }

    pub(super) fn on_pause_cut_short(&mut self, process: ProcessId, at: Instant) {
        if let Some(holder) = self.holders.get_mut(process.index()) {
            holder.paused_until = at;
        }
    }

    /// Handles a note after `grants` has been updated. `expiry` is the time that the note refers to.
    #[inline]
    pub(super) fn on_note(
        &mut self,
        record: &Record,
        note: &Note,
        expiry: Option<Instant>,
        grants: &GrantTable,
        findings: &mut Vec<RawFinding>,
    ) {
        let client = record.process;
        match *note {
            Note::Granted { grant, client: grantee, .. } => {
                self.on_granted(grantee, grant, record.at, expiry, findings);
            }
            Note::Renewed { grant } | Note::GrantRevived { grant } | Note::TtlReset { grant } => {
                let Some(owner) = self.client_of(grant, grants) else { return };
                let holder = &mut self.holders[owner.index()];
                let was_kept = match note {
                    Note::TtlReset { .. } => true,
                    // The service would have ended an expired grant, although it may do so late.
                    Note::Renewed { .. } if !holder.lease.has_client_side_expiry => true,
                    // A retransmitted renewal can succeed long after a rival could have taken over.
                    _ => record.at <= holder.expires_at,
                };
                holder.extend(record.at, expiry);
                findings.extend(self.on_extended(owner, record.at, was_kept));
            }
            Note::BeliefStarted { grant, .. }
                if grants.is_active(grant) && self.client_of(grant, grants) == Some(client) =>
            {
                self.holders[client.index()].state = State::Holding;
            }
            Note::GrantEnded { grant, by } => {
                if let Some(owner) = self.client_of(grant, grants) {
                    self.on_grant_ended(record, owner, by);
                }
            }
            // The client stepped down earlier, when its automatic release started.
            Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. }
                if matches!(self.holders[client.index()].state, State::GaveUp(_)) => {}
            // The `Exited` note that follows has the cause.
            Note::BeliefEnded { reason: BeliefEnd::Exited, .. } => {}
            // The step-down was judged when the client stopped believing in its lease.
            Note::Exited { reason: ExitCause::Loss } => {}
            Note::BeliefEnded { reason: BeliefEnd::Lost(signal), .. }
                if signal != LossSignal::WriteRejected =>
            {
                findings.extend(self.on_step_down(record));
            }
            Note::Exited { reason: ExitCause::CheckFailed } | Note::AutoReleaseStarted { .. } => {
                findings.extend(self.on_step_down(record));
            }
            // Any other end, such as a release or a rejected write, is not a needless step-down.
            Note::BeliefEnded { .. } | Note::Exited { .. } => {
                self.holders[client.index()].state = State::NotHolding;
            }
            _ => {}
        }
    }

    fn on_granted(
        &mut self,
        client: ProcessId,
        grant: GrantId,
        at: Instant,
        expiry: Option<Instant>,
        findings: &mut Vec<RawFinding>,
    ) {
        // The client starts `Holding` only when it learns of the grant.
        let holder = &mut self.holders[client.index()];
        holder.grant = Some(grant);
        holder.state = State::NotHolding;
        holder.extend(at, expiry);

        // Any holder whose lease had lapsed has now been replaced.
        for other in &mut self.holders {
            if let State::Lapsed(finding) = other.state {
                findings.push(finding);
                other.state = State::NotHolding;
            }
        }
    }

    /// Settles a deferred finding after the lock service has extended a client's lease. `was_kept`
    /// is whether the lease lasted until this extension without a gap.
    fn on_extended(
        &mut self,
        client: ProcessId,
        at: Instant,
        was_kept: bool,
    ) -> Option<RawFinding> {
        let index = client.index();
        match self.holders[index].state {
            State::Lapsed(_) => self.holders[index].state = State::Holding,
            // The client was right to give up.
            State::GaveUp(_) if !was_kept => self.holders[index].state = State::NotHolding,
            // The lease has survived the outage.
            State::GaveUp(finding) if self.is_reachable(client, at) => {
                self.holders[index].state = State::NotHolding;
                return Some(finding);
            }
            _ => {}
        }
        None
    }

    /// Returns whether a client that stops `now` does so because of trouble with the lock service,
    /// rather than because it was paused or has used up a lease that it never renews.
    pub(super) fn is_service_to_blame(
        &self,
        client: ProcessId,
        now: Instant,
        has_service_lost_grant: bool,
    ) -> bool {
        let holder = &self.holders[client.index()];
        let is_cut_off = !self.is_reachable(client, now);
        match holder.lease.renew_every {
            Some(_) => is_cut_off || !holder.was_paused(now),
            None => now < holder.expires_at && (is_cut_off || has_service_lost_grant),
        }
    }

    /// Returns whether a client is paused, or has been since its next renewal became due.
    pub(super) fn was_paused(&self, client: ProcessId, now: Instant) -> bool {
        self.holders[client.index()].was_paused(now)
    }

    /// Returns whether no client can reach the lock service.
    pub(super) fn is_unreachable_for_all(&self, at: Instant) -> bool {
        (0..self.holders.len()).all(|index| !self.is_reachable(ProcessId(index as u8), at))
    }

    /// Returns the client whose latest grant is `grant`.
    fn client_of(&self, grant: GrantId, grants: &GrantTable) -> Option<ProcessId> {
        let client = grants.get(grant)?.client;
        (self.holders[client.index()].grant == Some(grant)).then_some(client)
    }

    fn on_grant_ended(&mut self, record: &Record, client: ProcessId, by: GrantEnd) {
        let holder = &self.holders[client.index()];
        let has_run_out =
            matches!(by, GrantEnd::Expiry | GrantEnd::IdleTimeout | GrantEnd::Takeover)
                && record.at >= holder.expires_at;
        let is_needless = holder.state == State::Holding
            && holder.lease.renew_every.is_some()
            && has_run_out
            && !holder.was_paused(record.at)
            && self.is_reachable_before_expiry(client);
        self.holders[client.index()].state = if is_needless {
            State::Lapsed(holder.finding(client, record))
        } else {
            State::NotHolding
        };
    }

    /// Returns a finding if the client of `record` stepped down needlessly.
    fn on_step_down(&mut self, record: &Record) -> Option<RawFinding> {
        let client = record.process;
        let at = record.at;
        let state = std::mem::take(&mut self.holders[client.index()].state);
        let holder = &self.holders[client.index()];
        let finding = match state {
            State::Lapsed(finding) => return Some(finding),
            State::Holding if !holder.was_paused(at) => holder.finding(client, record),
            _ => return None,
        };

        // A holder that does not renew has to stop eventually, but not with most of its lease left.
        let time_left = holder.expires_at.since(at);
        let time_used = at.since(holder.renewed_at);
        if holder.lease.renew_every.is_none() && time_left <= time_used {
            return None;
        }

        let could_renew_now = at < holder.expires_at && self.is_reachable(client, at);
        if could_renew_now || self.is_reachable_before_expiry(client) {
            return Some(finding);
        }
        self.holders[client.index()].state = State::GaveUp(finding);
        None
    }

    /// Returns whether `client` can reach the lock service.
    fn is_reachable(&self, client: ProcessId, at: Instant) -> bool {
        !self.outages.iter().any(|outage| outage.client == client && outage.range.contains(at))
    }

    /// Returns whether `client` can reach the lock service in the last microsecond of its lease.
    fn is_reachable_before_expiry(&self, client: ProcessId) -> bool {
        let expires_at = self.holders[client.index()].expires_at;
        self.is_reachable(client, expires_at - Duration::from_micros(1))
    }
}

impl Holder {
    /// Records a grant or renewal. A service that leaves expiry to its clients states no `expiry`.
    fn extend(&mut self, at: Instant, expiry: Option<Instant>) {
        self.renewed_at = at;
        self.expires_at = expiry.or(self.lease.ttl.map(|ttl| at + ttl)).unwrap_or(Instant::MAX);
    }

    /// Returns whether the client is paused, or has been since its next renewal became due.
    fn was_paused(&self, now: Instant) -> bool {
        let due_at = self.renewed_at + self.lease.renew_every.unwrap_or_default();
        self.paused_until > Instant::ZERO && self.paused_until >= due_at.min(now)
    }

    fn finding(&self, client: ProcessId, record: &Record) -> RawFinding {
        RawFinding {
            grant: self.grant,
            evidence: Evidence { earlier: None, offending: Some(record.number) },
            ..RawFinding::new(FindingId::NeedlessStepDown, record.at, ClientSet::only(client))
        }
    }
}
