//! Rules for resources, above all which checks can stand together.

use crate::resource::{Check, Checks};
use crate::scenario::error::Place;
use crate::scenario::{Resource, Word as _, quoted};

use super::Rules;

impl Rules<'_> {
    pub(super) fn settings_of(&mut self, place: &Place<'_>, resource: &Resource) {
        if let Some(checks) = &resource.check {
            self.checks(&place.key("check"), checks);
        }
        self.token(&place.key("highest_token"), resource.highest_token);
        self.positive(&place.key("retention"), resource.retention);
        self.clock(&place.key("clock"), &resource.clock);
    }

    fn checks(&mut self, place: &Place<'_>, checks: &Checks) {
        let checks = checks.as_slice();
        if checks.is_empty() {
            self.errors.add(place, "must have at least one check (found an empty list)");
        }
        if checks.contains(&Check::LockKey) && !self.system.guards_own_store {
            let message = format!(
                "cannot be \"lock-key\" with {}: no transaction there covers both the lock and other \
                 data",
                self.system.name
            );
            self.errors.add(place, message);
        }
        for (i, check) in checks.iter().enumerate() {
            let word = quoted(check.format_word());
            let earlier = checks[..i].iter().find_map(|earlier| {
                let other = quoted(earlier.format_word());
                if earlier == check {
                    Some(format!("must be a check of its own (found {word} a second time)"))
                } else if check.is_nothing() || earlier.is_nothing() {
                    Some(format!(
                        "cannot stand beside {other} (found {word}): one of them means no check"
                    ))
                } else if check.compares_tokens() && earlier.compares_tokens() {
                    Some(format!(
                        "cannot stand beside {other} (found {word}): both compare the token"
                    ))
                } else {
                    None
                }
            });
            if let Some(message) = earlier {
                self.errors.add(place.item(i), message);
            }
        }
    }
}
