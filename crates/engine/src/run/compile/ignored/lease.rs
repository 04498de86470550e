//! The conditions under which each lease setting takes effect.
//!
//! Each setting that a client sets explicitly gets at most one warning, from the first of three
//! questions that has an answer:
//!
//! 1. Does the lock service lack it? See [`LeaseUsage::is_supported`].
//! 2. Do the program or other settings make it irrelevant? See [`LeaseUsage::why_unused`].
//! 3. Does it change something, but not what it is meant to? See [`LeaseUsage::caveat`].
//!
//! Settings are identified by their keys in the scenario file. What the client does with them
//! is up to its [`Behavior`].

use crate::model::client::{Behavior, ClientSettings, OnDenial, OpKind};
use crate::model::resource::Check;
use crate::model::service::Features;
use crate::report::WarningKind;
use crate::run::compile::Compiler;
use crate::run::compile::network::is_hosted;
use crate::scenario::error::Path;
use crate::scenario::{Client, Resource};
use crate::sim::protocol::{
    CountedFrom, LeaseOverrides, LeaseSettings, LocalCheck, OnDoubt, OnLoss, OnUnansweredAcquire,
    ReleaseChecks, RenewalMode, Transport, Ttl,
};
use crate::sim::setting::SettingType as _;
use crate::sim::time::Duration;

const GIVES_UP_BEFORE_DEADLINE: &str =
    "the client already gives up at doubt_timeout; set on_doubt to \"ignore\"";
const NEVER_DETECTS_LOSS: &str = "the client never detects a loss";
const NEVER_IN_DOUBT: &str = "the lease is never in doubt; set doubt_timeout";
const NEVER_RENEWS: &str = "the client never renews; set renew_every";
const NO_DEADLINE: &str = "the client has no deadline";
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

        if client.identity.is_some() && !settings.behavior.acquires {
            self.warn_no_effect(path.key("identity"), NEVER_ACQUIRES);
        } else if client.identity.is_some() && !usage.uses_identity() {
            self.warn_no_effect(path.key("identity"), "this lock does not compare identities");
        }

        let path = path.key("lease");
        let has_hosted_resource = self.scenario.resources.iter().any(is_hosted);
        let service = &self.scenario.service;
        let defaults = LeaseOverrides::from(service.default_client(settings.lease.ttl));
        let without_ttl = LeaseOverrides::from(service.default_client(service.effective_ttl()));
        let ttl_sets_timeouts =
            ["request_timeout", "retry_backoff", "reconnect_timeout"].iter().any(|key| {
                client.lease.get(key).is_none() && defaults.get(key) != without_ttl.get(key)
            });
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

            if !settings.behavior.acquires && key == "ttl" && ttl_sets_timeouts {
                self.warn(
                    WarningKind::Caveat,
                    path,
                    &format!("only sets the default timeouts: {NEVER_ACQUIRES}"),
                );
            } else if !settings.behavior.acquires && !applies_to_resources {
                self.warn_no_effect(path, NEVER_ACQUIRES);
            } else if key == "ttl" {
                self.check_ttl(path, Ttl::from_value(value).unwrap_or(Ttl::Never), features);
            } else if defaults.get(key) == Some(value) {
                // A setting that restates the default describes what the client does anyway.
            } else if !usage.is_supported(key, &client.lease) {
                let title = service.system.title;
                self.warn(
                    WarningKind::IgnoredSetting,
                    path,
                    &format!("\"{value}\" is not supported by the {title}"),
                );
            } else if let Some(reason) = usage.why_unused(key) {
                self.warn_no_effect(path, reason);
            } else if let Some(caveat) = usage.caveat(key) {
                self.warn(WarningKind::Caveat, path, caveat);
            }
        }
    }
}

/// The way one client uses its lock service.
pub(super) struct LeaseUsage<'a> {
    settings: &'a ClientSettings,
    lease: &'a LeaseSettings,
    behavior: &'a Behavior,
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
            behavior: &settings.behavior,
            features,
            has_fenced_resource: false,
            is_shut_down: false,
        }
    }

    fn has_step(&self, predicate: fn(&OpKind) -> bool) -> bool {
        self.settings.program.iter().any(|op| predicate(&op.kind))
    }

    /// Returns whether the program can reach an unchecked release although it was denied the lock.
    fn may_delete_after_denial(&self) -> bool {
        let ops = self.settings.program.iter().map(|op| &op.kind);
        let mut later =
            ops.skip_while(|op| **op != OpKind::TryAcquire { on_failure: OnDenial::Continue });
        self.lease.ownership.release_checks == ReleaseChecks::Nothing
            && later.any(|op| *op == OpKind::Release)
    }

    fn renews(&self) -> bool {
        self.lease.renew_every.is_some()
    }

    /// Returns whether each request goes to several nodes, of which a majority decides.
    fn uses_quorum(&self) -> bool {
        self.settings.fanout > 1
    }

    /// Returns whether the lock service ever compares this client's identity with the holder's.
    fn uses_identity(&self) -> bool {
        let LeaseSettings { renewal, ownership, .. } = self.lease;
        let on_acquire = self.features.recognizes_holder && !self.features.ignores_identity;
        let on_renewal = renewal.renewal_mode == RenewalMode::Owner
            && self.features.renewal_modes.contains(&RenewalMode::Owner);
        let on_release = ownership.release_checks == ReleaseChecks::Owner
            && self.features.release_checks.contains(&ReleaseChecks::Owner);
        self.features.checks_identity || on_acquire || on_renewal || on_release
    }

    /// Returns whether the lock service supports the value that `lease` has for the setting `key`.
    fn is_supported(&self, key: &str, lease: &LeaseOverrides) -> bool {
        match key {
            "connect_attempts" => self.settings.waits_for_every_node(),
            _ => self.features.supports(key, lease),
        }
    }

    /// Returns the reason that a supported setting cannot affect this client, if there is any.
    fn why_unused(&self, key: &str) -> Option<&'static str> {
        match key {
            // These settings also control the takeover of a lock record.
            "renewal_mode" | "deadline_clock" if self.features.has_client_side_expiry => None,
            // This setting also decides whether a late response to a renewal counts.
            "counted_from" if self.renews() && self.lease.retry.renewal_timeout.is_some() => None,
            "after_loss" | "renewal_mode" | "renewal_timeout" | "renewal_window"
            | "renewal_cutoff" | "renewed_by" | "renews_until" | "on_denied_renewal"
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
            "retry_backoff" if !self.behavior.retries => "no request is retried; set retries",
            "waits_for" if !self.uses_quorum() => "each request goes to only one node",
            _ => return None,
        })
    }

    /// Like [`Self::why_unused`], for the settings that need a certain step in the program.
    fn why_step_setting_is_unused(&self, key: &str) -> Option<&'static str> {
        // An operation "polls" if it only waits, for the lock or for time to pass.
        let works = self.has_step(|op| !op.polls());

        Some(match key {
            "local_check" if !self.behavior.checks_locally && !self.behavior.acquires_twice => {
                "the program has no local check"
            }
            "on_reentry" if !self.behavior.acquires_twice => {
                "the program acquires the lock only once"
            }
            "on_reentry" if self.lease.counts_holds() => {
                "the client counts its holds instead; change local_check"
            }
            "release_checks" if !self.behavior.releases => "the client never releases the lock",
            "work_limit" if !works => "the client only waits",
            _ => return None,
        })
    }

    /// Like [`Self::why_unused`], for the settings that control the reaction to a lost lease.
    fn why_loss_setting_is_unused(&self, key: &str) -> Option<&'static str> {
        let LeaseSettings { deadline, loss, renewal, .. } = self.lease;
        let ignores_replies = !self.lease.heeds_responses();
        let treats_doubt_as_loss = deadline.on_doubt == OnDoubt::Loss;
        let rereads_record =
            self.features.has_client_side_expiry && renewal.renewal_mode == RenewalMode::Owner;
        let uses_stop_delay = loss.on_loss == OnLoss::Stop
            || (self.behavior.checks_locally && deadline.local_check == LocalCheck::Flag);

        // The first arm that matches wins, so a key's most basic reason comes first.
        Some(match key {
            "on_denied_renewal" | "on_rejection" if ignores_replies => NEVER_DETECTS_LOSS,
            "on_denied_renewal" if rereads_record => {
                "the client reads the lock record again after a denial, until its deadline"
            }
            "on_rejection" if !self.has_fenced_resource => "no resource rejects a former holder",
            "doubt_counted_from" if deadline.doubt_timeout.is_none() => NEVER_IN_DOUBT,
            "on_doubt" if treats_doubt_as_loss && deadline.doubt_timeout.is_none() => {
                NEVER_IN_DOUBT
            }
            "on_loss" | "after_loss" | "stop_delay" | "in_flight" if !self.lease.detects_loss() => {
                NEVER_DETECTS_LOSS
            }
            "stop_delay" if !uses_stop_delay => "on_loss is not \"stop\"",
            "after_loss" | "in_flight" if loss.on_loss == OnLoss::Ignore => "on_loss is \"ignore\"",
            _ => return None,
        })
    }

    /// Like [`Self::why_unused`], for the settings that determine the client's deadline.
    pub(super) fn why_deadline_is_unused(&self, key: &str) -> Option<&'static str> {
        let ttl = self.lease.ttl;
        Some(match key {
            "safety_margin" | "grace_period" if ttl.duration().is_none() => NO_TTL,
            "safety_margin" if !self.lease.ttl_sets_deadline() => {
                "the TTL sets no deadline for this client"
            }
            "poll_interval" | "counted_from" | "deadline_clock" if !self.lease.has_deadline() => {
                NO_DEADLINE
            }
            "poll_interval" if !self.lease.has_deadline_timer() => {
                "loss_detection is not \"deadline\" or \"event\""
            }
            _ if !self.behavior.consults_deadline => "the client never checks its deadline",
            _ => return None,
        })
    }

    /// Returns a warning about a setting that has side effects but does not serve its purpose.
    fn caveat(&self, key: &str) -> Option<&'static str> {
        match key {
            "loss_detection" | "on_loss" | "in_flight" => self.loss_caveat(key),
            "renew_deadline" | "safety_margin" | "grace_period" | "poll_interval"
            | "counted_from" | "deadline_clock" => self.deadline_caveat(key),
            "auto_release" if !self.behavior.notices_deadline && !self.stops_cleanly() => Some(
                "affects only the failover after a shutdown, because no deadline stops the client",
            ),
            "retry_every" | "retry_jitter" if retries_at_expiry(self.lease, self.features) => {
                Some(RETRIES_AT_EXPIRY)
            }
            "release_checks" if self.may_delete_after_denial() => Some(
                "a release after a denied try_acquire is not simulated; a real one would delete \
                 the holder's lock",
            ),
            "renewal_window" if self.stops_before_retrying_renewal() => {
                Some("the deadline passes before a renewal is retried")
            }
            "after_restart" if !self.lease.has_deadline() => {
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
        let LeaseSettings { deadline, retry, .. } = self.lease;
        let retry_delay = retry.renewal_timeout.unwrap_or(retry.retry_every);
        self.lease.has_deadline_timer()
            && self.behavior.stops_on_loss
            && deadline.renew_deadline.is_some_and(|limit| limit <= retry_delay)
    }

    /// Like [`Self::caveat`], for the settings that control how a loss is detected and handled.
    fn loss_caveat(&self, key: &str) -> Option<&'static str> {
        let LeaseSettings { deadline, loss, .. } = self.lease;
        let has_timer = self.lease.has_deadline_timer();
        let heeds_only_responses = self.lease.heeds_responses() && !has_timer;
        // A passive client neither renews nor reacts to silence, so it learns of a loss only from
        // the responses to the requests in its program.
        let is_passive = !self.renews() && deadline.on_doubt == OnDoubt::Ignore;
        let learns_between_steps =
            is_passive && heeds_only_responses && loss.stop_delay == Duration::ZERO;
        // It never asks the lock service, and even its release would report success.
        let is_never_told = is_passive
            && !has_timer
            && !self.has_step(|op| matches!(op, OpKind::CheckService { .. }))
            && self.features.confirms_stale_release;

        Some(match key {
            "loss_detection" | "on_loss" if is_never_told => {
                "only a renewal would reveal a loss; set renew_every"
            }
            "in_flight" if learns_between_steps => {
                "the client detects a loss only when a step ends"
            }
            "loss_detection" if heeds_only_responses && self.lease.gives_up_before_deadline() => {
                GIVES_UP_BEFORE_DEADLINE
            }
            "loss_detection"
                if has_timer && !self.lease.watches_lock() && !self.lease.has_deadline() =>
            {
                NO_DEADLINE
            }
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
        let is_unchecked = !self.lease.has_deadline_timer() && !self.behavior.checks_clock;

        Some(match key {
            "renew_deadline" | "safety_margin" | "grace_period" | "poll_interval"
                if self.lease.gives_up_before_deadline() =>
            {
                GIVES_UP_BEFORE_DEADLINE
            }
            "counted_from" if from_renewal && !self.renews() => NEVER_RENEWS,
            "safety_margin" | "grace_period" if from_renewal && !self.behavior.checks_clock => {
                "does not stop a client that counts from \"renewal\"; set renew_deadline instead"
            }
            "safety_margin" | "grace_period" if !from_renewal && limit_precedes_ttl => {
                "does not move the deadline, because renew_deadline comes first"
            }
            // This setting also controls the takeover of a lock record.
            "deadline_clock" if self.features.has_client_side_expiry => return None,
            "renew_deadline" | "safety_margin" | "grace_period" | "counted_from"
            | "deadline_clock"
                if is_unchecked && !self.behavior.acquires_twice =>
            {
                "the program never checks its deadline; set loss_detection to \"deadline\""
            }
            _ => return None,
        })
    }
}
