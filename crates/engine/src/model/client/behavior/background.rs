//! Reduces a client's settings to the behavior that the guarantee analysis depends on.
//!
//! Every struct here is destructured once without `..`, and every keyword that matters is matched
//! without a wildcard. A new setting therefore does not compile until someone has decided what it
//! means for the argument. Most settings cannot matter, because the argument already allows any
//! request to be late, lost or repeated, and any lease to end at any moment.

use crate::model::client::behavior::Surroundings;
use crate::sim::protocol::{
    AfterLoss, AfterRestart, CountedFrom, Deadline, LeaseSettings, Loss, OnDoubt, OnLoss,
    OnRejection, OnUnansweredAcquire, Ownership, Renewal, RenewalMode, Retry, UnknownAcquire,
};

/// The things that a client's library can do without a step that asks for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Background {
    /// Whether the program can start over while the client still has its old grant and token.
    pub restarts_with_grant: bool,
    /// Whether that grant can still be current when the program starts over.
    pub restarts_with_live_grant: bool,
    /// Whether an acquire step can yield the grant that the client already had.
    pub keeps_grant: bool,
    /// Whether a renewal can replace the grant and token that the program uses.
    pub renewal_replaces_grant: bool,
    /// Whether a renewal can bring back a grant after another client has held the lock.
    pub renewal_revives_grant: bool,
    /// Whether the library can take the lock again in the background, under the same owner ID.
    pub retakes_lock: bool,
    /// Whether a read or write is sent again while an earlier attempt may still be in flight.
    pub retries_requests: bool,
    /// Like `retries_requests`, for the lock request of a `try_acquire` step.
    pub retries_try_acquire: bool,
    /// Like `retries_requests`, for the lock request of an `acquire` step.
    pub retries_acquire: bool,
    /// Whether a restarted process presents its old owner ID.
    pub keeps_identity: bool,
}

impl Background {
    pub(super) fn new(
        lease: &LeaseSettings,
        service: Surroundings,
        restarts_at_check: bool,
    ) -> Self {
        let LeaseSettings { ttl: _, renew_every, retry, deadline: _, loss, ownership, renewal } =
            lease;

        // If so, a client that acts on a loss has really lost its grant.
        // A check can also fail because of the client's clock, or because it times out.
        let knows_of_loss =
            !guesses_loss(lease) && !restarts_at_check && service.reports_only_real_losses;

        let loss = LossHandling::new(loss);
        let retries = Retries::new(retry, ownership);
        // A client that never renews has no mode.
        let mode = renew_every.map(|_| renewal_mode(renewal));
        let overwrites_record = match mode {
            None | Some(RenewalMode::Grant | RenewalMode::Reacquire) => false,
            // Such a client reads the lock record, and writes its own grant over one that looks
            // free or has its name.
            Some(RenewalMode::Owner) => service.clients_decide_expiry,
            Some(RenewalMode::Overwrite) => true,
        };
        let renewal_replaces_grant = mode == Some(RenewalMode::Reacquire);

        Self {
            restarts_with_grant: loss.restarts || loss.restores_lease,
            restarts_with_live_grant: (loss.restarts && !knows_of_loss) || loss.restores_lease,
            // A session that still holds the lock, perhaps because its release was lost, gets the
            // same grant when it asks again. A client that restores its lease or counts its holds
            // does not even ask.
            keeps_grant: service.is_owned_by_session || loss.restores_lease || lease.counts_holds(),
            renewal_replaces_grant,
            renewal_revives_grant: overwrites_record,
            retakes_lock: overwrites_record
                || renewal_replaces_grant
                || (mode.is_some() && loss.reacquires),
            retries_requests: retries.requests,
            retries_try_acquire: retries.try_acquire,
            retries_acquire: retries.acquire,
            keeps_identity: service.keeps_identity,
        }
    }
}

/// The requests that can have two attempts in flight.
struct Retries {
    /// Reads and writes.
    requests: bool,
    try_acquire: bool,
    acquire: bool,
}

impl Retries {
    fn new(retry: &Retry, ownership: &Ownership) -> Self {
        let Retry {
            request_timeout,
            retries,
            // An attempt whose connection is refused never arrives.
            connect_attempts: _,
            // These only decide when a request is sent or arrives, or when the client gives up.
            retry_every: _,
            retry_jitter: _,
            acquire_timeout: _,
            acquire_attempts: _,
            waits_for: _,
            retry_backoff: _,
            renewal_timeout: _,
            renewal_window: _,
            renewal_cutoff: _,
            transport: _,
            reconnect_timeout: _,
        } = retry;
        let Ownership {
            unknown_acquire,
            on_unanswered_acquire,
            // These only decide when a grant ends, or whether an acquire step fails.
            takeover_ttl: _,
            release_checks: _,
            auto_release: _,
            on_reentry: _,
        } = ownership;

        // To adopt a grant whose response it missed, a client must ask again.
        let always_retries_once = match unknown_acquire {
            UnknownAcquire::Adopt => true,
            UnknownAcquire::Ignore | UnknownAcquire::Release => false,
        };
        let keeps_asking = match on_unanswered_acquire {
            OnUnansweredAcquire::Retry => true,
            OnUnansweredAcquire::Fail => false,
        };

        // A request without a timeout is never retried. Reads and writes always have one.
        let lock_requests_time_out = request_timeout.is_some();
        let try_acquire = lock_requests_time_out && (*retries > 0 || always_retries_once);
        Self {
            requests: *retries > 0,
            try_acquire,
            acquire: try_acquire || (lock_requests_time_out && keeps_asking),
        }
    }
}

/// The ways in which a client continues after it loses its lease or its process.
struct LossHandling {
    /// Whether the program starts over after a loss.
    restarts: bool,
    /// Whether the library asks for the lock again after a loss.
    reacquires: bool,
    /// Whether a restarted process believes that it still has its lease.
    restores_lease: bool,
}

impl LossHandling {
    const fn new(loss: &Loss) -> Self {
        let Loss {
            on_loss,
            after_loss,
            after_restart,
            // These only decide whether and when the client notices a loss and acts on it. See also
            // `guesses_loss`.
            loss_detection: _,
            on_denied_renewal: _,
            on_rejection: _,
            stop_delay: _,
            in_flight: _,
        } = loss;
        Self {
            restarts: match on_loss {
                OnLoss::Restart => true,
                OnLoss::Ignore | OnLoss::Stop => false,
            },
            reacquires: match after_loss {
                AfterLoss::Reacquire => true,
                AfterLoss::GiveUp => false,
            },
            restores_lease: match after_restart {
                AfterRestart::Believe => true,
                AfterRestart::Forget => false,
            },
        }
    }
}

/// Returns whether the client can give up a lease without being told that it has ended.
fn guesses_loss(lease: &LeaseSettings) -> bool {
    let Deadline {
        renew_deadline,
        grace_period,
        counted_from,
        on_doubt,
        // These only decide when the client reaches that conclusion, or what a local check says.
        safety_margin: _,
        poll_interval: _,
        doubt_timeout: _,
        doubt_counted_from: _,
        deadline_clock: _,
        local_check: _,
    } = lease.deadline;
    let has_deadline =
        renew_deadline.is_some() || grace_period.is_some() || counted_from == CountedFrom::Renewal;
    has_deadline
        || on_doubt != OnDoubt::Ignore
        || lease.loss.on_rejection != OnRejection::Ignore
        || lease.renewal.work_limit.is_some()
        // With several renewals in flight, a denial may be about an earlier grant.
        || lease.retry.renewal_timeout.is_some()
}

const fn renewal_mode(renewal: &Renewal) -> RenewalMode {
    // The others only decide when renewals are sent, and when they stop.
    let Renewal { renewal_mode, renewed_by: _, renews_until: _, work_limit: _ } = renewal;
    *renewal_mode
}
