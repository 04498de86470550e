//! The settings of a lease record whose expiry is a wall clock timestamp that clients can see.
//!
//! The machine that writes the timestamp need not be the one that compares it. If their clocks
//! disagree, the lease ends early or late by the difference.

use crate::model::service::lease::rules::Rules;
use crate::model::service::{KeywordSetting, ServiceSettings, SystemSetting};
use crate::sim::protocol::ClockKind;
use crate::sim::setting::{Setting, SettingKind, SettingValue};

const STAMPED_BY_KEY: &str = "stamped_by";
const COMPARED_BY_KEY: &str = "compared_by";

pub(super) const STAMPED_BY: SystemSetting = SystemSetting {
    setting: Setting {
        key: STAMPED_BY_KEY,
        kind: SettingKind::Keyword(|| vec!["service", "client"]),
        description: "The wall clock used to compute the expiry: the lock service's (`service`) or \
            the requesting client's (`client`)",
    },
    default: SettingValue::Keyword("service"),
};

pub(super) const COMPARED_BY: SystemSetting = SystemSetting {
    setting: Setting {
        key: COMPARED_BY_KEY,
        kind: SettingKind::Keyword(|| vec!["service", "client"]),
        description: "The clock that a lock request or renewal compares the expiry with: the lock \
            service's (`service`) or the requesting client's wall clock (`client`). With `client`, \
            the timeline shows the expiry one TTL after the request",
    },
    default: SettingValue::Keyword("service"),
};

/// The settings that keep clients' clocks out of the expiry.
pub(super) const SERVER_CLOCK_SETTINGS: &[KeywordSetting] = &[
    KeywordSetting { key: STAMPED_BY_KEY, keyword: "service" },
    KeywordSetting { key: COMPARED_BY_KEY, keyword: "service" },
];

impl Rules {
    /// Applies [`STAMPED_BY`] and [`COMPARED_BY`]. The server keeps [`Rules::clock`] only if it
    /// both stamps and compares the expiry.
    pub(super) fn with_timestamp(self, settings: &ServiceSettings) -> Self {
        let is_stamped_by_client = settings.is_set_to(STAMPED_BY_KEY, "client");
        let is_compared_by_client = settings.is_set_to(COMPARED_BY_KEY, "client");
        let clock = if is_compared_by_client {
            // The server's clock only measures the TTL for the trace, so a jump of its wall clock
            // must not move it.
            ClockKind::Monotonic
        } else if is_stamped_by_client {
            ClockKind::Wall
        } else {
            self.clock
        };
        Self { clock, has_timestamp: true, is_stamped_by_client, is_compared_by_client, ..self }
    }
}
