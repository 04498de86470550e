//! The conditions under which each lease setting takes effect.
//!
//! Each setting that a client sets explicitly gets at most one warning, from the first of three
//! questions that has an answer:
//!
//! 1. Does the lock service lack it? See [`LeaseUsage::is_supported`].
//! 2. Do the program or other settings make it irrelevant? See [`LeaseUsage::why_unused`].
//! 3. Does it change something, but not what it is meant to? See [`LeaseUsage::caveat`].
//!
//! Settings are identified by their keys in the scenario file. The levels of `loss_detection` are
//! ordered from least to most attentive: never, reply, deadline, event.

use crate::model::client::{ClientSettings, OpKind};
use crate::model::resource::Check;
use crate::model::service::Features;
use crate::run::compile::Compiler;
use crate::run::compile::network::is_hosted;
use crate::scenario::error::Path;
use crate::scenario::{Client, Resource};
use crate::sim::protocol::{
    AfterLoss, AfterRestart, AutoRelease, CountedFrom, LeaseOverrides, LeaseSettings, LocalCheck,
    LossDetection, OnDoubt, OnLoss, OnUnansweredAcquire, ReleaseChecks, RenewalMode, Transport,
    UnknownAcquire,
};
use crate::sim::time::Duration;

const GIVES_UP_BEFORE_DEADLINE: &str =
    "the client already gives up at doubt_timeout; set on_doubt to \"ignore\"";
const NEVER_DETECTS_LOSS: &str = "the client never detects a loss; set loss_detection";
const NEVER_RENEWS: &str = "the client never renews; set renew_every";
const NO_DEADLINE: &str = "the client has no deadline; set renew_deadline";
pub(super) const NEVER_ACQUIRES: &str = "the client never requests a lock";
pub(super) const NO_TTL: &str = "the lease has no TTL";
pub(super) const RETRIES_AT_EXPIRY: &str =
    "a waiting client retries only when the lock is released or due to expire";

/// Returns whether the lock service, rather than a retry interval, decides when a client retries.
pub(super) fn retries_at_expiry(lease: &LeaseSettings, features: Features) -> bool {
    features.reports_remaining_ttl
        && lease.ownership.on_unanswered_acquire == OnUnansweredAcquire::Fail
        && lease.ttl.duration().is_some()
}

/// Returns whether a resource rejects the writes of a former holder.
fn is_fenced(resource: &Resource) -> bool {
    let fences = |check: &Check| check.compares_tokens() || *check == Check::LockKey;
    resource.check.as_ref().is_some_and(|checks| checks.as_slice().iter().any(fences))
}

fn is_acquire(op: &OpKind) -> bool {
    matches!(op, OpKind::Acquire { .. } | OpKind::TryAcquire { .. })
}

impl Compiler<'_> {
    /// Checks the identity and the lease settings of the client at `path`.
    pub(super) fn check_lease(
        &mut self,
        path: &Path<'_>,
        client: &Client,
        settings: &ClientSettings,
        features: Features,
    ) {
        let usage = LeaseUsage {
            has_fenced_resource: self.scenario.resources.iter().any(is_fenced),
            is_shut_down: self.is_shut_down(&client.name),
            ..LeaseUsage::new(settings, features)
        };

        if client.identity.is_some() && !usage.acquires() {
            self.warn_no_effect(path.key("identity"), NEVER_ACQUIRES);
        } else if client.identity.is_some() && !usage.uses_identity() {
            self.warn_no_effect(path.key("identity"), "this lock does not compare identities");
        }

        let path = path.key("lease");
        let has_hosted_resource = self.scenario.resources.iter().any(is_hosted);
        let service = &self.scenario.service;
        let defaults = LeaseOverrides::from(service.default_client(settings.lease.ttl));
        for &key in LeaseOverrides::KEYS {
            let Some(value) = client.lease.get(key) else { continue };
            let path = path.key(key);
            // These settings also govern reads and writes, so even a client without a lock uses
            // them.
            let applies_to_resources = match key {
                "request_timeout" | "retries" | "retry_backoff" => true,
                // A hosted resource is reached over the connection to the lock service.
                "transport" | "reconnect_timeout" | "connect_attempts" => has_hosted_resource,
                _ => false,
            };

            if !usage.acquires() && !applies_to_resources {
                self.warn_no_effect(path, NEVER_ACQUIRES);
            } else if key == "ttl" {
                self.check_ttl(path, settings.lease.ttl, features);
            } else if defaults.get(key) == Some(value) {
                // A setting that restates the default describes what the client does anyway.
            } else if !usage.is_supported(key) {
                let title = service.system.title;
                self.warn_at(path, &format!("\"{value}\" is not supported by the {title}"));
            } else if let Some(reason) = usage.why_unused(key) {
                self.warn_no_effect(path, reason);
            } else if let Some(caveat) = usage.caveat(key) {
                self.warn_at(path, caveat);
            }
        }
    }
}

/// The way one client uses its lock service.
pub(super) struct LeaseUsage<'a> {
    settings: &'a ClientSettings,
    lease: &'a LeaseSettings,
    features: Features,
    /// Whether any resource rejects the writes of a former holder.
    has_fenced_resource: bool,
    /// Whether a fault shuts the client down.
    is_shut_down: bool,
}

impl<'a> LeaseUsage<'a> {
    /// Returns the usage of a client whose resources have no fence.
    pub(super) const fn new(settings: &'a ClientSettings, features: Features) -> Self {
        Self {
            settings,
            lease: &settings.lease,
            features,
            has_fenced_resource: false,
            is_shut_down: false,
        }
    }

    fn has_step(&self, predicate: fn(&OpKind) -> bool) -> bool {
        self.settings.program.iter().any(|op| predicate(&op.kind))
    }

    pub(super) fn acquires(&self) -> bool {
        self.has_step(is_acquire)
    }

    fn renews(&self) -> bool {
        self.lease.renew_every.is_some()
    }

    /// Returns whether each request goes to several nodes, of which a majority decides.
    fn uses_quorum(&self) -> bool {
        self.settings.fanout > 1
    }

    /// Returns whether the client sets a timer that detects a loss when its deadline passes.
    fn has_deadline_timer(&self) -> bool {
        self.lease.loss.loss_detection >= LossDetection::Deadline
    }

    /// Returns whether the lock service ever compares this client's identity with the holder's.
    fn uses_identity(&self) -> bool {
        let LeaseSettings { renewal, ownership, .. } = self.lease;
        let on_acquire = self.features.recognizes_holder && !self.features.ignores_identity;
        let on_renewal =
            renewal.renewal_mode == RenewalMode::Owner && self.is_supported("renewal_mode");
        let on_release =
            ownership.release_checks == ReleaseChecks::Owner && self.is_supported("release_checks");
        self.features.checks_identity || on_acquire || on_renewal || on_release
    }

    /// Returns whether the client always treats silence as a loss before its deadline passes.
    fn gives_up_before_deadline(&self) -> bool {
        let deadline = &self.lease.deadline;
        let Some(doubt_timeout) = deadline.doubt_timeout else { return false };
        let ttl_deadline = match (self.lease.ttl.duration(), deadline.grace_period) {
            (Some(ttl), Some(grace)) => Some(ttl.saturating_sub(deadline.safety_margin) + grace),
            _ => None,
        };
        deadline.on_doubt == OnDoubt::Loss
            && ttl_deadline.is_none_or(|end| doubt_timeout < end)
            && deadline.renew_deadline.is_none_or(|end| doubt_timeout < end)
    }

    /// Returns whether the program has a local check that reads `state`.
    fn has_local_check(&self, state: LocalCheck) -> bool {
        self.lease.deadline.local_check == state
            && self.has_step(|op| matches!(op, OpKind::CheckLocal { .. }))
    }

    /// Returns whether the program has a local check that reads the clock.
    fn checks_clock(&self) -> bool {
        self.has_local_check(LocalCheck::Deadline) || self.has_local_check(LocalCheck::Ttl)
    }

    /// Returns whether the client ever sends a request again after it fails.
    fn retries(&self) -> bool {
        let LeaseSettings { retry, ownership, .. } = self.lease;
        retry.retries > 0
            || (retry.connect_attempts > 1 && !self.uses_quorum())
            || ownership.unknown_acquire == UnknownAcquire::Adopt
    }

    pub(super) fn acquires_twice(&self) -> bool {
        self.settings.program.iter().filter(|op| is_acquire(&op.kind)).count() > 1
    }

    /// Returns whether the client derives a deadline from its TTL. A `grace_period` of `never`,
    /// which is stored as `None`, turns that off.
    fn ttl_sets_deadline(&self) -> bool {
        self.lease.ttl.duration().is_some() && self.lease.deadline.grace_period.is_some()
    }

    /// Returns whether the client has a time after which it considers its lease expired.
    fn has_deadline(&self) -> bool {
        let deadline = &self.lease.deadline;
        let counts_from_renewal =
            deadline.counted_from == CountedFrom::Renewal && self.lease.ttl.duration().is_some();
        self.ttl_sets_deadline() || deadline.renew_deadline.is_some() || counts_from_renewal
    }

    fn stops_at_deadline(&self) -> bool {
        self.has_deadline_timer() && self.has_deadline() && !self.gives_up_before_deadline()
    }

    /// Returns whether the lock service supports the client's value of the setting `key`.
    fn is_supported(&self, key: &str) -> bool {
        let Self { lease, features, .. } = self;
        match key {
            "connect_attempts" => self.settings.waits_for_every_node(),
            "unknown_acquire" => features.tracks_requests,
            "after_loss" => features.has_sessions || lease.loss.after_loss == AfterLoss::GiveUp,
            "counted_from" => {
                features.has_timestamp || lease.deadline.counted_from != CountedFrom::Timestamp
            }
            "takeover_ttl" => features.has_client_side_expiry,
            "renewal_mode" => features.renewal_modes.contains(&lease.renewal.renewal_mode),
            "release_checks" => features.release_checks.contains(&lease.ownership.release_checks),
            "loss_detection" => {
                features.has_events || lease.loss.loss_detection != LossDetection::Event
            }
            _ => true,
        }
    }

    /// Returns the reason that a supported setting cannot affect this client, if there is any.
    fn why_unused(&self, key: &str) -> Option<&'static str> {
        match key {
            // These settings also control the takeover of a lock record.
            "renewal_mode" | "deadline_clock" if self.features.has_client_side_expiry => None,
            // This setting also decides whether a late response to a renewal counts.
            "counted_from" if self.renews() && self.lease.retry.renewal_timeout.is_some() => None,
            "after_loss" | "renewal_mode" | "renewal_timeout" | "renewal_window" | "renewed_by"
            | "renews_until" | "on_denied_renewal"
                if !self.renews() =>
            {
                Some(NEVER_RENEWS)
            }
            "renew_deadline" | "safety_margin" | "grace_period" | "poll_interval"
            | "counted_from" | "deadline_clock" => self.why_deadline_is_unused(key),
            // Each remaining key belongs to at most one of these groups.
            _ => self
                .why_request_setting_is_unused(key)
                .or_else(|| self.why_step_setting_is_unused(key))
                .or_else(|| self.why_loss_setting_is_unused(key)),
        }
    }

    /// Like [`Self::why_unused`], for the settings that control how requests are sent and retried.
    fn why_request_setting_is_unused(&self, key: &str) -> Option<&'static str> {
        let retry = &self.lease.retry;
        let waits_for_lock = self.has_step(|op| matches!(op, OpKind::Acquire { .. }));
        // An acquire step's own keys override the client's settings.
        let inherits_timeout =
            self.has_step(|op| matches!(op, OpKind::Acquire { give_up_after: None, .. }));
        let inherits_interval =
            self.has_step(|op| matches!(op, OpKind::Acquire { retry_every: None, .. }));
        let renewal_uses_interval = self.renews() && retry.renewal_timeout.is_none();

        // The first arm that matches wins, so a key's most basic reason comes first.
        Some(match key {
            "retry_every" if !inherits_interval && !renewal_uses_interval => {
                "no acquire step or renewal uses this interval"
            }
            "retry_jitter" | "on_unanswered_acquire" | "acquire_timeout" | "acquire_attempts"
                if !waits_for_lock =>
            {
                "the client never waits for the lock"
            }
            "acquire_timeout" if !inherits_timeout => "give_up_after overrides it",
            "connect_attempts" if retry.transport == Transport::Datagram => {
                "the \"datagram\" transport has no connections"
            }
            "reconnect_timeout" if retry.transport != Transport::PersistentTcp => {
                "transport is not \"persistent-tcp\""
            }
            "retry_backoff" if !self.retries() => "no request is retried; set retries",
            "waits_for" if !self.uses_quorum() => "each request goes to only one node",
            _ => return None,
        })
    }

    /// Like [`Self::why_unused`], for the settings that need a certain step in the program.
    fn why_step_setting_is_unused(&self, key: &str) -> Option<&'static str> {
        let local_check = self.lease.deadline.local_check;
        let releases = self.has_step(|op| matches!(op, OpKind::Release))
            || self.lease.ownership.auto_release != AutoRelease::Off;
        // An operation "polls" if it only waits, for the lock or for time to pass.
        let works = self.has_step(|op| !op.polls());

        Some(match key {
            "local_check" if !self.has_local_check(local_check) && !self.acquires_twice() => {
                "the program has no local check"
            }
            "on_reentry" if !self.acquires_twice() => "the program acquires the lock only once",
            "on_reentry" if local_check == LocalCheck::HoldCount => {
                "the client counts its holds instead; change local_check"
            }
            "release_checks" if !releases => "the client never releases the lock",
            "work_limit" if !works => "the client only waits",
            _ => return None,
        })
    }

    /// Like [`Self::why_unused`], for the settings that control the reaction to a lost lease.
    fn why_loss_setting_is_unused(&self, key: &str) -> Option<&'static str> {
        let LeaseSettings { deadline, loss, renewal, .. } = self.lease;
        let ignores_replies = loss.loss_detection == LossDetection::Never;
        let treats_doubt_as_loss = deadline.on_doubt == OnDoubt::Loss;
        let detects_silence = treats_doubt_as_loss && deadline.doubt_timeout.is_some();
        let rereads_record =
            self.features.has_client_side_expiry && renewal.renewal_mode == RenewalMode::Owner;
        let uses_stop_delay =
            loss.on_loss == OnLoss::Stop || self.has_local_check(LocalCheck::Flag);

        // The first arm that matches wins, so a key's most basic reason comes first.
        Some(match key {
            "on_denied_renewal" | "on_rejection" if ignores_replies => NEVER_DETECTS_LOSS,
            "on_denied_renewal" if rereads_record => {
                "the client reads the lock record again after a denial, until its deadline"
            }
            "on_rejection" if !self.has_fenced_resource => "no resource rejects a former holder",
            "on_doubt" if treats_doubt_as_loss && deadline.doubt_timeout.is_none() => {
                "the lease is never in doubt; set doubt_timeout"
            }
            "on_loss" | "after_loss" | "stop_delay" | "in_flight"
                if ignores_replies && !detects_silence =>
            {
                NEVER_DETECTS_LOSS
            }
            "stop_delay" if !uses_stop_delay => "on_loss is not \"stop\"",
            "after_loss" | "in_flight" if loss.on_loss == OnLoss::Ignore => "on_loss is \"ignore\"",
            _ => return None,
        })
    }

    /// Like [`Self::why_unused`], for the settings that determine the client's deadline.
    pub(super) fn why_deadline_is_unused(&self, key: &str) -> Option<&'static str> {
        let LeaseSettings { loss, ttl, .. } = self.lease;
        // A timer or a local check consults the deadline. So do a restart that restores the lease,
        // a quorum lock, and the renewal of a lock whose expiry is up to the clients.
        let is_checked = self.has_deadline_timer()
            || self.checks_clock()
            || loss.after_restart == AfterRestart::Believe
            || self.uses_quorum()
            || (self.features.has_client_side_expiry && self.renews());

        Some(match key {
            "safety_margin" | "grace_period" if ttl.duration().is_none() => NO_TTL,
            "safety_margin" if !self.ttl_sets_deadline() => {
                "the TTL sets no deadline for this client; set grace_period to \"0s\""
            }
            "poll_interval" | "counted_from" | "deadline_clock" if !self.has_deadline() => {
                NO_DEADLINE
            }
            "poll_interval" if !self.has_deadline_timer() => {
                "loss_detection is not \"deadline\" or \"event\""
            }
            _ if !is_checked => {
                "the client never checks its deadline; set loss_detection to \"deadline\" or add a \
                 local check"
            }
            _ => return None,
        })
    }

    /// Returns a warning about a setting that has side effects but does not serve its purpose.
    fn caveat(&self, key: &str) -> Option<&'static str> {
        match key {
            "loss_detection" | "on_loss" | "in_flight" => self.loss_caveat(key),
            "renew_deadline" | "safety_margin" | "grace_period" | "poll_interval"
            | "counted_from" | "deadline_clock" => self.deadline_caveat(key),
            "auto_release" if !self.stops_at_deadline() && !self.stops_cleanly() => Some(
                "affects only the failover after a shutdown, because no deadline stops the client",
            ),
            "retry_every" | "retry_jitter" if retries_at_expiry(self.lease, self.features) => {
                Some(RETRIES_AT_EXPIRY)
            }
            "renewal_window" if self.stops_before_retrying_renewal() => {
                Some("the deadline passes before a renewal is retried")
            }
            "after_restart" if !self.has_deadline() => {
                Some("only a lease with a deadline is restored; set renew_deadline")
            }
            _ => None,
        }
    }

    /// Returns whether a shutdown or an exit step stops the client.
    fn stops_cleanly(&self) -> bool {
        self.is_shut_down || self.has_step(|op| matches!(op, OpKind::Exit))
    }

    fn stops_before_retrying_renewal(&self) -> bool {
        let LeaseSettings { deadline, loss, retry, .. } = self.lease;
        let retry_delay = retry.renewal_timeout.unwrap_or(retry.retry_every);
        self.has_deadline_timer()
            && loss.on_loss != OnLoss::Ignore
            && deadline.renew_deadline.is_some_and(|limit| limit <= retry_delay)
    }

    /// Like [`Self::caveat`], for the settings that control how a loss is detected and handled.
    fn loss_caveat(&self, key: &str) -> Option<&'static str> {
        let LeaseSettings { deadline, loss, .. } = self.lease;
        let detection = loss.loss_detection;
        // A passive client neither renews nor reacts to silence, so it learns of a loss only from
        // the responses to the requests in its program.
        let is_passive = !self.renews() && deadline.on_doubt == OnDoubt::Ignore;
        let learns_between_steps =
            is_passive && detection == LossDetection::Reply && loss.stop_delay == Duration::ZERO;
        // It never asks the lock service, and even its release would report success.
        let is_never_told = is_passive
            && detection <= LossDetection::Reply
            && !self.has_step(|op| matches!(op, OpKind::CheckService { .. }))
            && self.features.confirms_stale_release;

        Some(match key {
            "loss_detection" | "on_loss" if is_never_told => {
                "only a renewal would reveal a loss; set renew_every"
            }
            "in_flight" if learns_between_steps => {
                "the client detects a loss only when a step ends"
            }
            "loss_detection" => match detection {
                LossDetection::Reply if self.gives_up_before_deadline() => GIVES_UP_BEFORE_DEADLINE,
                LossDetection::Deadline if !self.has_deadline() => NO_DEADLINE,
                _ => return None,
            },
            _ => return None,
        })
    }

    /// Like [`Self::caveat`], for the settings that determine the client's deadline.
    fn deadline_caveat(&self, key: &str) -> Option<&'static str> {
        let deadline = &self.lease.deadline;
        let from_renewal = deadline.counted_from == CountedFrom::Renewal;
        let limit_precedes_ttl = match (deadline.renew_deadline, self.lease.ttl.duration()) {
            (Some(limit), Some(ttl)) => limit + deadline.safety_margin <= ttl,
            _ => false,
        };
        let is_unchecked = !self.has_deadline_timer() && !self.checks_clock();

        Some(match key {
            "renew_deadline" | "safety_margin" | "grace_period" | "poll_interval"
                if self.gives_up_before_deadline() =>
            {
                GIVES_UP_BEFORE_DEADLINE
            }
            "counted_from" if from_renewal && !self.renews() => NEVER_RENEWS,
            "safety_margin" | "grace_period" if from_renewal && !self.checks_clock() => {
                "does not stop a client that counts from \"renewal\"; set renew_deadline instead"
            }
            "safety_margin" | "grace_period" if !from_renewal && limit_precedes_ttl => {
                "does not move the deadline, because renew_deadline comes first"
            }
            // This setting also controls the takeover of a lock record.
            "deadline_clock" if self.features.has_client_side_expiry => return None,
            "renew_deadline" | "safety_margin" | "grace_period" | "counted_from"
            | "deadline_clock"
                if is_unchecked =>
            {
                "the program never checks its deadline; set loss_detection to \"deadline\""
            }
            _ => return None,
        })
    }
}
