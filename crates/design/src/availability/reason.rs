//! The reason for a figure, as a value.
//!
//! Its evidence is the figure's schedule, in which the first client is the holder. Each variant says
//! what a run of that schedule shows, and `leaseline_verify::reasons` tests that it does.

use leaseline_engine::sim::setting::keyword_enums;
use leaseline_engine::sim::time::Duration;
use serde::{Deserialize, Serialize};

/// What an experiment showed, and how it differs from the user's design.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    /// The reason for the figure, if one could be proved.
    pub reason: Option<FigureReason>,
    /// The fault that limits a tolerance.
    pub disruption: Disruption,
    /// Whether the holder gave up its lease before it was taken away.
    pub steps_down: bool,
    /// The fault after which the lock stays held.
    pub mishap: Option<Mishap>,
    /// The limits of the experiment.
    pub caveats: Vec<Caveat>,
}

impl From<Option<FigureReason>> for Explanation {
    fn from(reason: Option<FigureReason>) -> Self {
        Self { reason, ..Self::default() }
    }
}

impl From<FigureReason> for Explanation {
    fn from(reason: FigureReason) -> Self {
        Some(reason).into()
    }
}

/// The reason for a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantNames)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum FigureReason {
    /// The successor waits for `lifetime`, for `lock_delay`, and then for `rest` because of `lag`.
    /// The three add up to the displayed figure.
    Expiry { lifetime: Lifetime, lock_delay: Duration, rest: Duration, lag: Lag },
    /// The holder stops without a release.
    NoRelease,
    /// The holder releases the lock. If `is_prompt`, the successor waits only for messages.
    Release { is_prompt: bool },
    /// The lock outlasts its release, until this long after its grant.
    MinHold(Duration),
    /// The successor takes the lock from a holder that still has it.
    Preemption,
    /// A crash frees the lock. In a second experiment, a dead machine kept it for `dead_machine`.
    Disconnect { dead_machine: Option<Duration> },
    /// The holder's grant has no expiry.
    NoExpiry,
    /// The successor never renews, and never learns that it has the lock.
    UnawareWaiter,
    /// The successor gives up while the lease is still held.
    ImpatientWaiter(Lifetime),
    /// The holder still renews its lease at the end of the run.
    EndlessRenewal,
    /// The tolerance and `gap` fit into `lifetime`, less `margin`. A pause fills it.
    Budget { gap: RenewalGap, lifetime: Lifetime, margin: Duration },
    /// The lease ends without a fault, and `gap` with its messages is at least `lifetime`.
    Overrun { gap: RenewalGap, lifetime: Lifetime },
    /// The lease ends after going without a renewal for this long.
    Unrenewed(Lifetime),
    /// The lease is taken over before this has passed, and some clock is wrong.
    ClockSkew(Lifetime),
    /// The holder loses its lease later, or not at all, in a rerun with a longer `timeout`.
    Timeout { timeout: Timeout, length: Duration },
    /// The holder's own deadline passes.
    OwnDeadline,
    /// The lock service extends the lease, but the holder never gets the confirmation.
    UnconfirmedRenewal,
    /// The lock service ends the grant with the holder's connection, or in a restart.
    Dropped,
    /// The holder gives up because its connection fails.
    ConnectionLost,
    /// The holder stepped down after it had heard nothing from the server.
    Silence,
    /// The library gives up the lock at `limit`. The job alone takes `job`, if that is shorter.
    WorkLimit { limit: Duration, job: Option<Duration> },
    /// The holder never renews, and keeps its lease through the outage.
    NeverRenews(Lifetime),
    /// A follower's election timeout passes, and it becomes the leader.
    Election,
    /// The leader hands its leadership over.
    Transfer,
    /// The leader loses its leadership, and its tolerance is below the election timeout.
    MissedHeartbeats,
}

/// The time for which the lock service keeps a lease that is not renewed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lifetime {
    /// The TTL that the client asked for.
    Ttl(Duration),
    /// The TTL that the lock service granted instead.
    GrantedTtl(Duration),
    /// Twice this TTL.
    DoubledTtl(Duration),
    /// The idle timeout of the holder's connection.
    IdleTimeout(Duration),
}

impl Lifetime {
    /// Returns the whole time.
    pub const fn length(self) -> Duration {
        match self {
            Self::Ttl(length) | Self::GrantedTtl(length) | Self::IdleTimeout(length) => length,
            Self::DoubledTtl(ttl) => ttl.times(2),
        }
    }
}

/// The longest time that a healthy holder goes without renewing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RenewalGap {
    /// The whole job, because nothing renews the lease.
    Job(Duration),
    /// One step, because the holder renews only between steps.
    Step(Duration),
    /// The renewal interval.
    Interval(Duration),
}

impl RenewalGap {
    /// Returns the time.
    pub const fn length(self) -> Duration {
        let (Self::Job(length) | Self::Step(length) | Self::Interval(length)) = self;
        length
    }
}

/// Who takes longer than a few messages to notice that a lease has run out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lag {
    /// The lock service.
    pub server: bool,
    /// The successor.
    pub successor: bool,
}

keyword_enums! {
    /// A lease setting after which the holder stops trying.
    #[derive(Serialize, Deserialize)]
    pub enum Timeout {
        /// The time within which a renewal must succeed.
        RenewDeadline = "renew_deadline",
        /// The silence after which the session is in doubt.
        Doubt = "doubt_timeout",
        /// The time for which a renewal is retried.
        RenewalWindow = "renewal_window",
        /// The time after which no renewal is sent.
        RenewalCutoff = "renewal_cutoff",
    }
}

/// A way in which an experiment differs from the user's design, or a case that it leaves out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Caveat {
    /// A successor that tries only once is started again at this interval.
    AttemptEvery(Duration),
    /// A successor that would give up keeps trying.
    PersistentWaiter,
    /// A successor keeps trying, although it would give up after this long, before the takeover.
    WaiterGivesUp(Duration),
    /// Nothing closes the connection that holds the lock.
    OpenConnection,
    /// The holder works for longer than the user's job does.
    LongerJob,
    /// A job is acknowledged as soon as the outage ends.
    PromptAcknowledgment,
    /// The holder retries at this longer interval, to keep the experiment small.
    SlowRetries(Duration),
    /// The outage tolerance is this long if the server does not restart.
    WithoutRestart(Duration),
    /// The holder makes no write, which could wait for this long before the work limit passes.
    BlockedWrite(Duration),
    /// A cron job asks for the lock only at its ticks, so it needs the lock service then too.
    OutageAtTick,
}

/// A fault that the holder tries to survive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Disruption {
    /// No fault.
    #[default]
    None,
    /// The holder's process pauses while its clocks keep running.
    Pause,
    /// The holder cannot reach the lock service.
    Partition,
    /// The lock service is down, and comes back with its stored state.
    Restart,
}

/// A single fault that might leave the lock held for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mishap {
    /// The holder's process crashes.
    Crash,
    /// The holder's machine dies without closing its connection.
    DeadMachine,
    /// A client's machine dies before it commits its lock request.
    OpenTransaction,
    /// The response that grants the lock is lost, and the client does not ask again.
    LostGrant,
    /// A client locks again after a lost response, but unlocks only once.
    RepeatedGrant,
    /// The holder's release request is lost.
    LostRelease,
}
