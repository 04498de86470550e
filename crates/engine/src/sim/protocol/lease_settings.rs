//! The lease settings of a client. They live here because clients apply them and lock services
//! supply their defaults.
//!
//! The file has three parts: two macros, the table of settings that they expand, and the enums of
//! the settings that take a keyword. [`LeaseSettings`] has a value for every setting, grouped into
//! sections. [`LeaseOverrides`] is flat, and has only the values that a scenario specifies.

use crate::sim::kernel::{Readings, When};
use crate::sim::protocol::RequestKind;
use crate::sim::setting::{
    Keyword as _, Setting, SettingKind, SettingType, SettingValue, keyword_enums,
};
use crate::sim::time::{Duration, LocalTime};

/// The default of `request_timeout`.
const DEFAULT_TIMEOUT: Duration = Duration::from_seconds(5);

/// The lifetime of a lease after a grant or renewal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Ttl {
    /// The lease expires after this duration on the lock service's clock.
    After(Duration),
    /// The lease never expires.
    Never,
}

impl Ttl {
    /// Returns the duration, or `None` if the lease never expires.
    pub const fn duration(self) -> Option<Duration> {
        match self {
            Self::After(duration) => Some(duration),
            Self::Never => None,
        }
    }
}

impl SettingType for Ttl {
    fn to_value(self) -> SettingValue {
        self.duration().to_value()
    }

    fn from_value(value: SettingValue) -> Option<Self> {
        Option::from_value(value).map(|duration| duration.map_or(Self::Never, Self::After))
    }
}

/// Declares [`LeaseSettings`], its sections and [`LeaseOverrides`] from one table.
///
/// A row of a section reads `key: Type = default, kind;`. Its doc comment is also the
/// help text in the form and the schema. Scenario files list the keys flat, in the table's order.
macro_rules! lease_settings {
    (
        { $($(#[doc = $top_doc:literal])+ $top:ident: $top_type:ty, $top_kind:expr;)* }
        $(#[doc = $section_doc:literal] $section:ident: $Section:ident {$(
            $(#[doc = $doc:literal])+
            $field:ident: $type:ty = $default:expr, $kind:expr;
        )*})*
    ) => {
        /// A client's lease handling, with all defaults filled in.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct LeaseSettings {
            $($(#[doc = $top_doc])+ pub $top: $top_type,)*
            $(#[doc = $section_doc] pub $section: $Section,)*
        }

        $(
            #[doc = $section_doc]
            #[derive(Clone, Copy, Debug, PartialEq, Eq)]
            pub struct $Section {
                $($(#[doc = $doc])+ pub $field: $type,)*
            }
        )*

        impl LeaseSettings {
            /// Returns the settings of a minimal client, which never renews and detects a loss only
            /// from a response.
            pub const fn plain(ttl: Ttl) -> Self {
                Self { ttl, renew_every: None, $($section: $Section { $($field: $default,)* },)* }
            }
        }

        lease_overrides! {
            $($(#[doc = $top_doc])+ $top => $top: $top_type, $top_kind;)*
            $($($(#[doc = $doc])+ $field => $section.$field: $type, $kind;)*)*
        }
    };
}

/// Declares [`LeaseOverrides`], given each key's path in [`LeaseSettings`].
macro_rules! lease_overrides {
    ($($(#[doc = $doc:literal])+ $key:ident => $($path:ident).+: $type:ty, $kind:expr;)*) => {
        /// The lease settings that a scenario specifies for a client. A `None` field uses the
        /// default of the lock service's standard client.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
        #[non_exhaustive]
        pub struct LeaseOverrides {
            $($(#[doc = $doc])+ pub $key: Option<$type>,)*
        }

        impl LeaseOverrides {
            /// All settings, in file order.
            pub const SETTINGS: &'static [Setting] = &[
                $(Setting { key: stringify!($key), kind: $kind, description: concat!($($doc),+) },)*
            ];

            /// The keys of all settings, in file order.
            pub const KEYS: &'static [&'static str] = &[$(stringify!($key)),*];

            /// Returns the value of `key`, or `None` if it is unset or unknown.
            pub fn get(&self, key: &str) -> Option<SettingValue> {
                match key {
                    $(stringify!($key) => self.$key.map(SettingType::to_value),)*
                    _ => None,
                }
            }

            /// Sets `key`, if it exists. A value of the wrong type clears the setting.
            pub fn set(&mut self, key: &str, value: SettingValue) {
                match key {
                    $(stringify!($key) => self.$key = SettingType::from_value(value),)*
                    _ => {}
                }
            }

            /// Resets `key` to its default.
            pub fn clear(&mut self, key: &str) {
                match key {
                    $(stringify!($key) => self.$key = None,)*
                    _ => {}
                }
            }

            /// Returns complete settings, using `defaults` for those that are unset.
            pub(crate) fn or(&self, defaults: &LeaseSettings) -> LeaseSettings {
                let mut settings = *defaults;
                $(settings.$($path).+ = self.$key.unwrap_or(defaults.$($path).+);)*
                settings
            }
        }

        impl From<LeaseSettings> for LeaseOverrides {
            fn from(settings: LeaseSettings) -> Self {
                Self { $($key: Some(settings.$($path).+),)* }
            }
        }
    };
}

lease_settings! {
    {
        /// The lease duration that the client requests, or `never`
        ttl: Ttl, SettingKind::POSITIVE_OR_NEVER;
        /// The delay between a response and the next renewal, or `never`
        renew_every: Option<Duration>, SettingKind::POSITIVE_OR_NEVER;
    }

    /// Timeouts and retries of requests.
    retry: Retry {
        /// The minimum time between attempts. A retry also waits for the response or timeout
        retry_every: Duration = Duration::from_millis(500), SettingKind::POSITIVE;
        /// The maximum random delay added between attempts
        retry_jitter: Duration = Duration::ZERO, SettingKind::NON_NEGATIVE;
        /// The time limit of an acquire step without `give_up_after`, or `never`. At the limit, a
        /// client that is not in a queue makes one last attempt before it exits
        acquire_timeout: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
        /// The number of failed attempts after which an acquire step exits, or 0 for no limit
        acquire_attempts: u16 = 0, SettingKind::Number(1000);
        /// The responses that the client waits for if the lock service has independent nodes: a
        /// `quorum`, or `all`. With `all`, one silent node delays every request until its timeout.
        /// With `connect_attempts`, the first connection that a node refuses counts as a denial
        waits_for: WaitsFor = WaitsFor::Quorum, SettingKind::Keyword(WaitsFor::keywords);
        /// The time that the client waits for a response, or `never`. With `never`, reads, writes
        /// and checks still time out after 5 s
        request_timeout: Option<Duration> = Some(DEFAULT_TIMEOUT),
            SettingKind::POSITIVE_OR_NEVER;
        /// The maximum number of retries after a timeout
        retries: u16 = 0, SettingKind::Number(1000);
        /// The number of refused connections after which a request fails while the lock service is
        /// down. With 0, the client keeps connecting until the request times out
        connect_attempts: u16 = 0, SettingKind::Number(1000);
        /// The delay before a request is retried after a timeout or a refused connection
        retry_backoff: Duration = Duration::ZERO, SettingKind::NON_NEGATIVE;
        /// The delay between an unanswered renewal and the next one. With `never`, the client waits
        /// for the request timeout
        renewal_timeout: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
        /// The time without a response after which the client stops renewing, or `never`
        renewal_window: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
        /// The time after the last response from which the client considers its lease lost instead
        /// of sending a renewal, or `never`
        renewal_cutoff: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
        /// The transport to the lock service. A partition loses `datagram` messages. With `tcp`,
        /// messages are retransmitted until the request times out. With `persistent-tcp`, later
        /// messages also wait for the retransmission, until `doubt_timeout` or `reconnect_timeout`
        transport: Transport = Transport::Tcp, SettingKind::Keyword(Transport::keywords);
        /// The time after which the client replaces a silent `persistent-tcp` connection, and loses
        /// the messages in it. With `never`, the operating system gives up after 15 minutes
        reconnect_timeout: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
    }

    /// The client's own estimate of when its lease ends.
    deadline: Deadline {
        /// The time without a successful renewal after which the client considers its lease lost.
        /// Implies `loss_detection`: `deadline`
        renew_deadline: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
        /// The time subtracted from the TTL to get the deadline. Implies `loss_detection`:
        /// `deadline`
        safety_margin: Duration = Duration::ZERO, SettingKind::NON_NEGATIVE;
        /// The time added to the TTL to get the deadline. With `never`, the TTL sets no deadline
        grace_period: Option<Duration> = Some(Duration::ZERO),
            SettingKind::Duration { allow_zero: true, allow_never: true };
        /// The interval between deadline checks. With `0s`, the client checks continuously
        poll_interval: Duration = Duration::ZERO, SettingKind::NON_NEGATIVE;
        /// The time without a response after which the client's lease is in doubt
        doubt_timeout: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
        /// The start of `doubt_timeout`: the last `response`, or the first renewal `request` after
        /// it. With `request`, only the network can cause doubt, as with TCP keepalive
        doubt_counted_from: DoubtCountedFrom = DoubtCountedFrom::Response,
            SettingKind::Keyword(DoubtCountedFrom::keywords);
        /// The reaction when the lease is in doubt: `ignore` it, or treat it as a `loss`
        on_doubt: OnDoubt = OnDoubt::Ignore, SettingKind::Keyword(OnDoubt::keywords);
        /// The event that the deadline counts from: sending the `request`; the `first-request` for
        /// the lock, even if a later one was granted; handling the `reply`; or starting the next
        /// `renewal`, so that a client gets the full time to renew even after a pause. With
        /// `renewal`, the deadline cancels the renewal, even if its response is waiting. With
        /// `timestamp`, the client compares the lease's stored expiry with its own wall clock
        counted_from: CountedFrom = CountedFrom::Reply,
            SettingKind::Keyword(CountedFrom::keywords);
        /// The clock that measures the deadline, and a candidate's wait before it takes over a lock
        /// record: `monotonic` or `wall`
        deadline_clock: ClockKind = ClockKind::Monotonic,
            SettingKind::Keyword(ClockKind::keywords);
        /// The state that a local check reads: the `deadline`; the `ttl`, which ignores
        /// `renew_deadline`; a `flag` that is cleared once a loss is detected and `stop_delay` has
        /// passed; or a `hold-count`, which a loss does not change. A hold count also lets a holder
        /// acquire again without a request
        local_check: LocalCheck = LocalCheck::Deadline,
            SettingKind::Keyword(LocalCheck::keywords);
    }

    /// Detection of a lost lease, and the reaction to it.
    loss: Loss {
        /// The way the client detects a lost lease: `never`, from a `reply`, from its own
        /// `deadline`, or from a lock service `event`. Each option includes the previous ones
        loss_detection: LossDetection = LossDetection::Reply,
            SettingKind::Keyword(LossDetection::keywords);
        /// The reaction to a denied renewal: treat it as a `loss`, or `ignore` it. Setting
        /// `loss_detection` to `reply` implies `loss`
        on_denied_renewal: OnDeniedRenewal = OnDeniedRenewal::Loss,
            SettingKind::Keyword(OnDeniedRenewal::keywords);
        /// The reaction to a lost lease: `ignore` the loss, or `stop` or `restart` the program
        on_loss: OnLoss = OnLoss::Stop, SettingKind::Keyword(OnLoss::keywords);
        /// The reaction to a read or write that is rejected as stale: treat it as a `loss`, or
        /// `ignore` it
        on_rejection: OnRejection = OnRejection::Loss,
            SettingKind::Keyword(OnRejection::keywords);
        /// Whether the client will `give-up` a lost lock, or `reacquire` it in the background. If
        /// that succeeds before the program has stopped, the program continues with its old token
        after_loss: AfterLoss = AfterLoss::GiveUp, SettingKind::Keyword(AfterLoss::keywords);
        /// Whether a restarted client will `forget` its lease, or restore it from disk and
        /// `believe` in it until the deadline
        after_restart: AfterRestart = AfterRestart::Forget,
            SettingKind::Keyword(AfterRestart::keywords);
        /// The time that the client keeps working after it detects a loss
        stop_delay: Duration = Duration::ZERO, SettingKind::NON_NEGATIVE;
        /// Whether the client will `finish` or `cancel` its current step after a loss
        in_flight: InFlight = InFlight::Finish, SettingKind::Keyword(InFlight::keywords);
    }

    /// The conditions for taking over and releasing the lock.
    ownership: Ownership {
        /// The lease duration that a candidate waits before taking over a lock record: the one in
        /// the `record`, or its `own`. Applies only to systems in which clients decide expiry
        takeover_ttl: TakeoverTtl = TakeoverTtl::Record,
            SettingKind::Keyword(TakeoverTtl::keywords);
        /// The condition for a release: `none`, a matching `owner`, a matching `grant`, or a
        /// matching owner in the client's `cached` copy of the lock record, which may be out of
        /// date
        release_checks: ReleaseChecks = ReleaseChecks::Owner,
            SettingKind::Keyword(ReleaseChecks::keywords);
        /// Whether the client releases the lock by itself: `off`, or `on-stop`, which means at a
        /// clean shutdown, at an `exit` step and at its deadline. At the deadline, it keeps
        /// working until that release ends or times out
        auto_release: AutoRelease = AutoRelease::Off,
            SettingKind::Keyword(AutoRelease::keywords);
        /// The handling of a lock request that timed out and may have been granted: `ignore` it,
        /// `release` the lock, or retry and `adopt` the lock
        unknown_acquire: UnknownAcquire = UnknownAcquire::Ignore,
            SettingKind::Keyword(UnknownAcquire::keywords);
        /// Whether an `acquire` step will `retry` after a timeout, a lost connection or an expired
        /// session, or `fail` and end the program
        on_unanswered_acquire: OnUnansweredAcquire = OnUnansweredAcquire::Retry,
            SettingKind::Keyword(OnUnansweredAcquire::keywords);
        /// Whether a holder that acquires the lock again will send another `request`, or `fail`
        /// without asking the lock service
        on_reentry: OnReentry = OnReentry::Request, SettingKind::Keyword(OnReentry::keywords);
    }

    /// The way renewals are sent.
    renewal: Renewal {
        /// The effect of a renewal: extend this `grant` only, extend any grant of the same `owner`,
        /// `reacquire` the lock, or `overwrite` the current lease regardless of its holder
        renewal_mode: RenewalMode = RenewalMode::Grant, SettingKind::Keyword(RenewalMode::keywords);
        /// The sender of renewals: a background `thread`, or the `worker` between steps
        renewed_by: RenewedBy = RenewedBy::Thread, SettingKind::Keyword(RenewedBy::keywords);
        /// The end of renewals: when the client sends its `release`; when the release completes or
        /// the program ends (`exit`); or only when the process crashes (`for-ever`)
        renews_until: RenewsUntil = RenewsUntil::Exit,
            SettingKind::Keyword(RenewsUntil::keywords);
        /// The longest time that a holder may work without polling, or `never`. It polls in every
        /// acquire or wait step. After this time, the library releases the lock, and the program
        /// is told at its next poll
        work_limit: Option<Duration> = None, SettingKind::POSITIVE_OR_NEVER;
    }
}

keyword_enums! {
    /// The event from which a client counts its deadline.
    pub enum CountedFrom {
        /// Sending the request. This is safe regardless of network delay.
        Request = "request",
        /// Sending the first lock request, so that a long wait uses up the lease.
        FirstRequest = "first-request",
        /// Handling the response. A delayed response makes the deadline too late.
        Reply = "reply",
        /// The first renewal attempt after the last success, as in client-go.
        Renewal = "renewal",
        /// The time of day in the response. If another machine stamped it, the deadline is off by
        /// the difference between the clocks. Without a timestamp, this is like `Request`.
        Timestamp = "timestamp",
    }

    /// The event from which a client measures the silence of the lock service.
    pub enum DoubtCountedFrom {
        /// The last response. A pause of the client counts as silence.
        Response = "response",
        /// The first renewal that has yet to be answered.
        Request = "request",
    }

    /// The responses of independent nodes that end a request. A majority decides in either case.
    pub enum WaitsFor {
        /// Enough responses to decide the outcome.
        Quorum = "quorum",
        /// The responses of all nodes, or of a majority once the request has timed out.
        All = "all",
    }

    /// The way messages travel between a client and the lock service.
    pub enum Transport {
        /// Nothing is retransmitted.
        Datagram = "datagram",
        /// The client opens a new connection after a request times out.
        Tcp = "tcp",
        /// The client keeps using a silent connection, as with gRPC.
        PersistentTcp = "persistent-tcp",
    }

    /// One of a process's two clocks.
    pub enum ClockKind {
        /// Never steps, but may stop while the machine is suspended.
        Monotonic = "monotonic",
        /// The time of day; may be stepped.
        Wall = "wall",
    }

    /// The signals from which a client detects a lost lease. Each includes the previous ones.
    pub enum LossDetection {
        /// No detection.
        Never = "never",
        /// A denial or rejection.
        Reply = "reply",
        /// The client's own deadline.
        Deadline = "deadline",
        /// A notification from the lock service.
        Event = "event",
    }

    /// A client's reaction when the lock service denies a renewal.
    pub enum OnDeniedRenewal {
        /// Treats the lease as lost.
        Loss = "loss",
        /// Keeps working, because the library does not report the denial.
        Ignore = "ignore",
    }

    /// A client's reaction to losing its lease.
    pub enum OnLoss {
        /// Keeps working.
        Ignore = "ignore",
        /// Ends the program.
        Stop = "stop",
        /// Runs the program again from its first step.
        Restart = "restart",
    }

    /// The state that a local check reads.
    pub enum LocalCheck {
        /// The client's clock and deadline.
        Deadline = "deadline",
        /// The client's clock and the deadline that the TTL alone sets.
        Ttl = "ttl",
        /// A flag that a background thread clears when it detects a loss.
        Flag = "flag",
        /// The number of acquires without a matching release.
        HoldCount = "hold-count",
    }

    /// A client's handling of a lock that it has lost.
    pub enum AfterLoss {
        /// Only an acquire step requests the lock again.
        GiveUp = "give-up",
        /// The renewal loop requests the lock until it is granted or the program ends.
        Reacquire = "reacquire",
    }

    /// The reaction of a blocking acquire when a request and its retries time out.
    pub enum OnUnansweredAcquire {
        /// Keeps requesting the lock.
        Retry = "retry",
        /// Ends the program.
        Fail = "fail",
    }

    /// The handling of an acquire step when the client believes it already holds the lock.
    pub enum OnReentry {
        /// Leaves the decision to the lock service.
        Request = "request",
        /// Fails the step.
        Fail = "fail",
    }

    /// A client's handling of its lease after a crash and restart.
    pub enum AfterRestart {
        /// The client must acquire the lock again.
        Forget = "forget",
        /// The client restores the lease from disk and trusts it until its deadline.
        Believe = "believe",
    }

    /// A client's reaction when the lock service has been silent for too long.
    pub enum OnDoubt {
        /// Keeps working.
        Ignore = "ignore",
        /// Treats the lease as lost.
        Loss = "loss",
    }

    /// A client's reaction when a resource rejects its request as stale.
    pub enum OnRejection {
        /// Treats the lease as lost.
        Loss = "loss",
        /// Draws no conclusion about the lease.
        Ignore = "ignore",
    }

    /// The treatment of a step that is in progress when a loss is detected.
    pub enum InFlight {
        /// The step runs to completion, including retries.
        Finish = "finish",
        /// The step is canceled. Messages that were already sent still arrive.
        Cancel = "cancel",
    }

    /// The thread that sends renewals.
    pub enum RenewedBy {
        /// A background thread.
        Thread = "thread",
        /// The worker, between steps.
        Worker = "worker",
    }

    /// The point at which a client stops renewing, from earliest to latest.
    pub enum RenewsUntil {
        /// The release is sent.
        Release = "release",
        /// The release completes or the program exits.
        Exit = "exit",
        /// Only a crash stops the renewals.
        Forever = "for-ever",
    }

    /// The semantics of a renewal.
    pub enum RenewalMode {
        /// Extends the lease if the grant matches.
        Grant = "grant",
        /// Extends the lease if the identity matches.
        Owner = "owner",
        /// Requests a new grant.
        Reacquire = "reacquire",
        /// Restores the client's grant unconditionally.
        Overwrite = "overwrite",
    }

    /// The TTL that a candidate waits for before it takes over a lock record.
    pub enum TakeoverTtl {
        /// The TTL stored in the record.
        Record = "record",
        /// The candidate's own TTL.
        Own = "own",
    }

    /// A client's handling of a lock request that timed out and may have been granted.
    pub enum UnknownAcquire {
        /// Treats the request as denied.
        Ignore = "ignore",
        /// Releases the lock if the request created it.
        Release = "release",
        /// Retries at least once, and takes over the lock if an earlier attempt created it.
        Adopt = "adopt",
    }

    /// The condition for a release.
    pub enum ReleaseChecks {
        /// Any client can release the lock.
        Nothing = "none",
        /// The identity must match.
        Owner = "owner",
        /// The grant must match.
        Grant = "grant",
        /// The last lock record that the client saw must name it. The client then reads the record
        /// again and releases whichever holder it finds.
        Cached = "cached",
    }

    /// The occasions on which a client releases the lock without a release step.
    pub enum AutoRelease {
        /// Only a release step releases the lock.
        Off = "off",
        /// A clean shutdown, an exit step, and the client's deadline. At the deadline, the client
        /// reports the loss afterward.
        OnStop = "on-stop",
    }
}

impl Retry {
    /// Returns the timeout of a request. Only the lock library's own requests can lack one.
    pub fn timeout_for(&self, kind: RequestKind) -> Option<Duration> {
        match kind {
            RequestKind::Acquire | RequestKind::Renew | RequestKind::Release => {
                self.request_timeout
            }
            _ => self.request_timeout.or(Some(DEFAULT_TIMEOUT)),
        }
    }

    /// Returns the longest finite timeout of a request, plus the backoff before all of its retries.
    pub fn timeout_with_backoff(&self) -> Duration {
        let reconnects = self.connect_attempts.saturating_sub(1);
        self.request_timeout.unwrap_or(DEFAULT_TIMEOUT)
            + self.retry_backoff.times(u64::from(self.retries.max(reconnects)))
    }
}

impl LocalCheck {
    /// Returns whether the check reads a clock, rather than the library's own state.
    pub const fn reads_clock(self) -> bool {
        matches!(self, Self::Deadline | Self::Ttl)
    }
}

impl ClockKind {
    /// Returns this clock's reading.
    pub(crate) const fn read(self, readings: Readings) -> LocalTime {
        match self {
            Self::Monotonic => readings.monotonic,
            Self::Wall => readings.wall,
        }
    }

    /// Returns the condition that this clock has reached `time`.
    pub(crate) const fn at(self, time: LocalTime) -> When {
        match self {
            Self::Monotonic => When::Monotonic(time),
            Self::Wall => When::Wall(time),
        }
    }
}

impl ReleaseChecks {
    /// Returns whether a release succeeds, given whether its owner and grant match the lock's.
    pub(crate) const fn allow(self, owner_matches: bool, grant_matches: bool) -> bool {
        match self {
            Self::Nothing => true,
            Self::Owner | Self::Cached => owner_matches,
            Self::Grant => grant_matches,
        }
    }
}
