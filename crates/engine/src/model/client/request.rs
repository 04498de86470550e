//! Outstanding requests: retries and quorum counting.
//!
//! If the lock service has independent nodes, as in Redlock, each node's response is a *vote*. The
//! votes are combined into the response that a single server would have sent, so the rest of the
//! client handles both cases alike.

use std::mem;

use crate::model::client::context::Context;
use crate::model::client::lease::deadline;
use crate::sim::id::{GrantId, ProcessId};
use crate::sim::kernel::Readings;
use crate::sim::protocol::{
    DenialReason, MessageName, Note, Payload, RequestError, RequestKind, WaitsFor,
};
use crate::sim::time::Duration;

/// A request that is waiting for its response.
#[derive(Clone, Copy, Debug)]
pub(super) struct Request {
    pub(super) name: MessageName,
    /// The time of the latest attempt.
    pub(super) sent_at: Readings,
    /// The number of resources that must respond. Exceeds 1 only for a `fence_out` step.
    pub(super) recipient_count: u8,
    /// The nodes or resources that have responded, as a bit set.
    responders: u16,
    /// The number of retries left after timeouts.
    retries_left: u16,
    /// The number of retries left after refused connections.
    reconnects_left: u16,
    /// Whether the last attempt has failed, and the next one is waiting for its backoff to end.
    is_backing_off: bool,
    votes: Votes,
}

/// The responses of independent nodes to one attempt.
#[derive(Clone, Copy, Debug, Default)]
struct Votes {
    yes_count: u8,
    no_count: u8,
    /// The grant, once known. Nodes include it in their votes only after a quorum has accepted.
    grant: Option<GrantId>,
    /// The reason for the latest denial.
    denial: Option<DenialReason>,
    /// Whether the timeout has ended the wait for the remaining nodes.
    is_closed: bool,
}

impl Request {
    pub(super) fn new(cx: &Context<'_>, name: MessageName) -> Self {
        let retry = &cx.lease().retry;
        Self {
            name,
            sent_at: cx.now,
            recipient_count: 1,
            responders: 0,
            retries_left: retry.retries,
            // The limit includes the first attempt.
            reconnects_left: retry.connect_attempts.saturating_sub(1),
            is_backing_off: false,
            votes: Votes::default(),
        }
    }

    /// Returns whether `response` belongs to an attempt that is still outstanding.
    pub(super) fn is_answered_by(&self, response: MessageName) -> bool {
        self.name.response() == response && !self.is_backing_off
    }

    /// Returns whether this is a write whose latest attempt may still be answered.
    pub(super) fn is_write_in_flight(&self) -> bool {
        self.name.kind == RequestKind::Write && !self.is_backing_off
    }

    /// Makes the current attempt the last.
    pub(super) fn forgo_retries(&mut self) {
        self.retries_left = 0;
        self.reconnects_left = 0;
    }

    /// Allows a retry even if the client's limit is zero.
    pub(super) fn ensure_retry(&mut self) {
        self.retries_left = self.retries_left.max(1);
    }

    /// Records a failed attempt. If a retry remains, uses it up and returns the backoff before it.
    pub(super) fn take_retry(
        &mut self,
        cx: &mut Context<'_>,
        error: RequestError,
    ) -> Option<Duration> {
        let left = match error {
            RequestError::TimedOut => &mut self.retries_left,
            RequestError::ConnectionRefused => &mut self.reconnects_left,
        };
        let is_final = *left == 0;
        cx.note(Note::RequestFailed { request: self.name, error, is_final });
        if is_final {
            return None;
        }

        *left -= 1;
        self.is_backing_off = true;
        Some(cx.lease().retry.retry_backoff)
    }

    /// Ends the backoff, if there is one. Returns whether the next attempt is now due.
    pub(super) fn end_backoff(&mut self, cx: &Context<'_>) -> bool {
        let is_due = mem::take(&mut self.is_backing_off);
        if is_due {
            self.sent_at = cx.now;
            self.votes = Votes::default();
            self.responders = 0;
        }
        is_due
    }

    /// Counts a response of one of several nodes or resources, and returns the combined response
    /// once enough of them have responded. Any other response is returned unchanged.
    #[inline]
    pub(super) fn tally(
        &mut self,
        cx: &Context<'_>,
        from: ProcessId,
        response: Payload,
    ) -> Option<Payload> {
        let node_count = cx.settings.fanout;
        let is_vote = match response {
            Payload::Vote { .. } => true,
            // Once the vote is closed, a denial is the combined response from `close_vote`.
            Payload::Denied { .. } => cx.needs_client_quorum() && !self.votes.is_closed,
            Payload::FencedOut { .. } => {
                self.responders |= 1 << (from.0 - cx.wiring.first_resource.0);
                let is_last = self.responders.count_ones() == u32::from(self.recipient_count);
                return is_last.then_some(response);
            }
            _ => false,
        };
        if !is_vote {
            return Some(response);
        }

        // Each node has one vote, however often its response arrives.
        let node = 1 << (from.0 - cx.wiring.service.0);
        if self.responders & node != 0 {
            return None;
        }
        self.responders |= node;

        let votes = &mut self.votes;
        if let Payload::Denied { reason } = response {
            votes.no_count += 1;
            votes.denial = Some(reason);
        } else if let Payload::Vote { grant } = response {
            votes.yes_count += 1;
            votes.grant = votes.grant.or(grant);
        }
        let has_all_votes = votes.yes_count + votes.no_count >= node_count;
        let may_decide = has_all_votes || cx.lease().retry.waits_for == WaitsFor::Quorum;
        if may_decide { self.outcome(cx) } else { None }
    }

    /// Stops waiting for silent nodes. Returns the combined response if the votes so far decide it.
    pub(super) fn close_vote(&mut self, cx: &Context<'_>) -> Option<Payload> {
        let outcome = self.outcome(cx).filter(|_| cx.lease().retry.waits_for == WaitsFor::All);
        self.votes.is_closed = outcome.is_some();
        outcome
    }

    /// Returns the combined response, if the remaining votes cannot change it.
    fn outcome(&self, cx: &Context<'_>) -> Option<Payload> {
        let node_count = cx.settings.fanout;
        let votes = &self.votes;
        let quorum = node_count / 2 + 1;
        if votes.yes_count >= quorum
            && let Some(grant) = votes.grant
        {
            return Some(match self.name.kind {
                RequestKind::Acquire if self.is_lease_unexpired(cx) => {
                    Payload::Granted { grant, token: None, stamped_at: None }
                }
                // Collecting the votes took up the whole lease.
                RequestKind::Acquire => Payload::Denied { reason: DenialReason::Expired },
                RequestKind::Renew => Payload::Renewed { grant, stamped_at: None },
                RequestKind::Check => Payload::CheckResponse { holds: true },
                _ => Payload::Released { grant },
            });
        }

        let is_quorum_possible = votes.no_count <= node_count - quorum;
        if is_quorum_possible {
            return None;
        }
        let reason = votes.denial?;
        Some(match self.name.kind {
            RequestKind::Check => Payload::CheckResponse { holds: false },
            _ => Payload::Denied { reason },
        })
    }

    /// Returns whether a lease that this request obtained would still be valid.
    fn is_lease_unexpired(&self, cx: &Context<'_>) -> bool {
        // Independent nodes never adjust the requested TTL.
        let negotiated_ttl = None;
        cx.is_before(deadline(cx, negotiated_ttl, self.sent_at))
    }
}
