//! The lease settings of a client. They live here because clients apply them and lock services
//! supply their defaults.

use crate::kernel::{Readings, When};
use crate::setting::{Kind, Setting, Typed, Value, Word as _, word_enums};
use crate::time::{Duration, LocalTime};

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
    pub const fn length(self) -> Option<Duration> {
        match self {
            Self::After(length) => Some(length),
            Self::Never => None,
        }
    }
}

impl Typed for Ttl {
    fn to_value(self) -> Value {
        self.length().to_value()
    }

    fn from_value(value: Value) -> Option<Self> {
        Option::from_value(value).map(|length| length.map_or(Self::Never, Self::After))
    }
}

/// Declares [`LeaseSettings`], its sections and [`LeaseChoices`] from one table.
///
/// A row of a section reads `file_key => field: Type = default, kind;`. Its doc comment is also the
/// help text in the form and the schema. Scenario files list the keys flat, in the table's order.
macro_rules! lease_settings {
    (
        { $($(#[doc = $top_doc:literal])+ $top:ident: $top_type:ty, $top_kind:expr;)* }
        $(#[doc = $section_doc:literal] $section:ident: $Section:ident {$(
            $(#[doc = $doc:literal])+
            $key:ident => $field:ident: $type:ty = $default:expr, $kind:expr;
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

        lease_choices! {
            $($(#[doc = $top_doc])+ $top => $top: $top_type, $top_kind;)*
            $($($(#[doc = $doc])+ $key => $section.$field: $type, $kind;)*)*
        }
    };
}

/// Declares [`LeaseChoices`], given each key's path in [`LeaseSettings`].
macro_rules! lease_choices {
    ($($(#[doc = $about:literal])+ $key:ident => $($path:ident).+: $type:ty, $kind:expr;)*) => {
        /// What a scenario says about how a client handles its lease. What it does not say (none)
        /// is as the lock service's usual client does it.
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
        pub struct LeaseChoices {
            $($(#[doc = $about])+ pub $key: Option<$type>,)*
        }

        impl LeaseChoices {
            /// Every setting, in the format's order.
            pub const SETTINGS: &'static [Setting] = &[
                $(Setting { key: stringify!($key), kind: $kind, about: concat!($($about),+) },)*
            ];

            /// Their keys.
            pub const KEYS: &'static [&'static str] = &[$(stringify!($key)),*];

            /// What is chosen for the setting of that name.
            pub fn get(&self, key: &str) -> Option<Value> {
                match key {
                    $(stringify!($key) => self.$key.map(Typed::to_value),)*
                    _ => None,
                }
            }

            /// Chooses a value for the setting of that name.
            pub fn set(&mut self, key: &str, value: Value) {
                match key {
                    $(stringify!($key) => self.$key = Typed::from_value(value),)*
                    _ => {}
                }
            }

            /// Leaves the setting of that name to the usual client.
            pub fn clear(&mut self, key: &str) {
                match key {
                    $(stringify!($key) => self.$key = None,)*
                    _ => {}
                }
            }

            /// The choices, and where there is none, what is usual.
            pub fn or(&self, usual: &LeaseSettings) -> LeaseSettings {
                let mut settings = *usual;
                $(settings.$($path).+ = self.$key.unwrap_or(usual.$($path).+);)*
                settings
            }
        }

        impl From<LeaseSettings> for LeaseChoices {
            fn from(settings: LeaseSettings) -> Self {
                Self { $($key: Some(settings.$($path).+),)* }
            }
        }
    };
}

lease_settings! {
    {
        /// How long the lease it asks for lives, or `never`
        ttl: Ttl, Kind::OR_NEVER;
        /// How long after the last answer it renews, or `never`
        renew_every: Option<Duration>, Kind::OR_NEVER;
    }

    /// Timeouts and retries of requests.
    retry: Retry {
        /// Least time from one attempt to the next; never before the answer or its timeout
        retry_every => interval: Duration = Duration::from_millis(500), Kind::POSITIVE;
        /// At random, up to so much longer from one attempt to the next
        retry_jitter => jitter: Duration = Duration::ZERO, Kind::LENGTH;
        /// How long it waits for any answer
        request_timeout => timeout: Duration = Duration::from_seconds(5), Kind::POSITIVE;
        /// How many more times it asks when no answer came
        retries => limit: u16 = 0, Kind::Number(1000);
        /// How long after a renewal without an answer it sends the next one; `never`: not before it has
        /// stopped waiting for the answer
        renew_retry => renewal_timeout: Option<Duration> = None, Kind::OR_NEVER;
        /// It never renews again once no renewal has been answered for so long; `never`: it goes on trying
        renews_for => renewal_window: Option<Duration> = None, Kind::OR_NEVER;
    }

    /// The client's own estimate of when its lease ends.
    deadline: Deadline {
        /// It stops believing when no renewal has succeeded for so long. Implies `learns_of_loss`:
        /// `deadline`
        renew_deadline => limit: Option<Duration> = None, Kind::OR_NEVER;
        /// How long before the end of the TTL its deadline is. Implies `learns_of_loss`: `deadline`
        safety_margin => safety_margin: Duration = Duration::ZERO, Kind::LENGTH;
        /// How long after the end of the TTL its deadline is; `never`: it has none
        overtime => grace_period: Option<Duration> = Some(Duration::ZERO),
            Kind::Duration { zero: true, never: true };
        /// How often it looks whether its deadline has passed; `0s`: all the time
        looks_every => poll_interval: Duration = Duration::ZERO, Kind::LENGTH;
        /// It is no longer sure of its lease when it has heard nothing for so long
        doubts_after => doubt_timeout: Option<Duration> = None, Kind::OR_NEVER;
        /// What it does when it is not sure: `ignore` that, or take it for a `loss`
        on_doubt => on_doubt: OnDoubt = OnDoubt::Ignore, Kind::Word(OnDoubt::words);
        /// The deadline counts from sending the `request`; from its `first-request` for the lock, also if
        /// only a later one was granted; from handling the `reply`; or from when it next begins to try a
        /// `renewal`: a client that wakes late then tries that long once more
        counted_from => counted_from: CountedFrom = CountedFrom::Reply,
            Kind::Word(CountedFrom::words);
        /// The deadline is read on its `monotonic` or its `wall` clock
        deadline_clock => clock: ClockKind = ClockKind::Monotonic, Kind::Word(ClockKind::words);
    }

    /// Detection of a lost lease, and the reaction to it.
    loss: Loss {
        /// How it learns that the lease is gone: `never`; from a `reply` that says so; from its own
        /// `deadline`; from the lock service's `event`. Each includes those before it
        learns_of_loss => detection: LearnsOfLoss = LearnsOfLoss::Reply,
            Kind::Word(LearnsOfLoss::words);
        /// What it does then: `ignore` it, `stop` the program, or `restart` it
        on_loss => action: OnLoss = OnLoss::Stop, Kind::Word(OnLoss::words);
        /// After a restart of its process it will `forget` its lease, or `believe` in it until the deadline,
        /// because it has saved both
        after_restart => after_restart: AfterRestart = AfterRestart::Forget,
            Kind::Word(AfterRestart::words);
        /// How long it works on after learning of the loss, before it stops
        stop_after => stop_delay: Duration = Duration::ZERO, Kind::LENGTH;
        /// Whether it will `finish` or `cancel` what it began before the loss
        in_flight => in_flight: InFlight = InFlight::Finish, Kind::Word(InFlight::words);
    }

    /// The conditions for taking over and releasing the lock.
    ownership: Ownership {
        /// Where clients judge the lock's record themselves, a candidate waits for the lease duration in
        /// the `record`, or for its `own`
        judges_by => takeover_ttl: JudgesBy = JudgesBy::Record, Kind::Word(JudgesBy::words);
        /// What its release must match: `none`, the `owner`, or the `grant`
        release_checks => release_checks: ReleaseChecks = ReleaseChecks::Owner,
            Kind::Word(ReleaseChecks::words);
    }

    /// The way renewals are sent.
    renewal: Renewal {
        /// What its renewal extends: this `grant` only; whatever the `owner` holds; `reacquire`: it asks
        /// for a new grant; `overwrite`: it writes its old grant back, whoever holds the lease
        renew_as => mode: RenewAs = RenewAs::Grant, Kind::Word(RenewAs::words);
        /// Who renews: a `thread` of its own, or the `worker` between its steps
        renewed_by => sender: RenewedBy = RenewedBy::Thread, Kind::Word(RenewedBy::words);
        /// It renews until it sends its `release`; until the release is answered or its program `exit`s;
        /// or `for-ever`, whatever the program does
        renews_until => until: RenewsUntil = RenewsUntil::Exit, Kind::Word(RenewsUntil::words);
    }
}

word_enums! {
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
    }

    /// One of a process's two clocks.
    pub enum ClockKind {
        /// Never steps, but may stop while the machine is suspended.
        Monotonic = "monotonic",
        /// The time of day; may be stepped.
        Wall = "wall",
    }

    /// The signals from which a client detects a lost lease. Each includes the previous ones.
    pub enum LearnsOfLoss {
        /// No detection.
        Never = "never",
        /// A denial or rejection.
        Reply = "reply",
        /// The client's own deadline.
        Deadline = "deadline",
        /// A notification from the lock service.
        Event = "event",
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

    /// The fate of a client's lease after a crash and restart.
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
        ForEver = "for-ever",
    }

    /// The semantics of a renewal.
    pub enum RenewAs {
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
    pub enum JudgesBy {
        /// The TTL stored in the record.
        Record = "record",
        /// The candidate's own TTL.
        Own = "own",
    }

    /// The condition for a release.
    pub enum ReleaseChecks {
        /// Any client can release the lock.
        Nothing = "none",
        /// The identity must match.
        Owner = "owner",
        /// The grant must match.
        Grant = "grant",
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
    pub const fn allow(self, names_owner: bool, names_grant: bool) -> bool {
        match self {
            Self::Nothing => true,
            Self::Owner => names_owner,
            Self::Grant => names_grant,
        }
    }
}
