//! Rules for resources and for combining their checks.

use crate::resource::{Check, Checks};
use crate::scenario::error::Path;
use crate::scenario::{Keyword as _, Resource, quoted};

use super::Validator;

impl Validator<'_> {
    pub(super) fn resource_settings(&mut self, path: &Path<'_>, resource: &Resource) {
        if let Some(checks) = &resource.check {
            self.checks(&path.key("check"), checks);
        }
        self.token(&path.key("highest_token"), resource.highest_token);
        self.positive(&path.key("retention"), resource.retention);
        self.clock(&path.key("clock"), &resource.clock);
    }

    fn checks(&mut self, path: &Path<'_>, checks: &Checks) {
        let checks = checks.as_slice();
        if checks.is_empty() {
            self.errors.add(path, "must have at least one check (found an empty list)");
        }
        if checks.contains(&Check::LockKey) && !self.system.supports_lock_key {
            let message = format!(
                "\"lock-key\" is not supported by {}, which cannot check the lock and write data \
                 in one transaction",
                self.system.name
            );
            self.errors.add(path, message);
        }
        for (i, check) in checks.iter().enumerate() {
            let keyword = quoted(check.as_keyword());
            let earlier = checks[..i].iter().find_map(|earlier| {
                let other = quoted(earlier.as_keyword());
                if earlier == check {
                    Some(format!("duplicate check {keyword}"))
                } else if check.is_noop() || earlier.is_noop() {
                    Some(format!(
                        "cannot combine {keyword} with {other}: one of them disables checking"
                    ))
                } else if check.compares_tokens() && earlier.compares_tokens() {
                    Some(format!("cannot combine {keyword} with {other}: both compare the token"))
                } else {
                    None
                }
            });
            if let Some(message) = earlier {
                self.errors.add(path.item(i), message);
            }
        }
    }
}
