//! Rules for resources and for combining their checks.

use crate::model::resource::{Check, Checks, ResourceKind};
use crate::scenario::error::Path;
use crate::scenario::{Keyword as _, Resource, Write, quoted};

use super::{MAX_AMOUNT, Validator};

impl Validator<'_> {
    pub(super) fn check_resource_settings(&mut self, path: &Path<'_>, resource: &Resource) {
        if let Some(checks) = &resource.check {
            self.check_resource_checks(&path.key("check"), checks);
        }
        self.check_token(&path.key("highest_token"), resource.highest_token);
        self.check_positive(&path.key("retention"), resource.retention);
        self.check_clock(&path.key("clock"), &resource.clock);
        self.check_amount(&path.key("initial"), resource.initial);
        self.check_non_empty(&path.key("unit"), resource.unit.as_deref());

        if resource.initial.is_some()
            && let Some(kind @ (ResourceKind::Log | ResourceKind::Effects)) = resource.kind
        {
            let found = quoted(kind.as_keyword());
            let message = format!("requires the kind \"register\" (found {found})");
            self.errors.add(path.key("initial"), message);
        }
        if resource.unit.is_some()
            && resource.initial.is_none()
            && resource.kind != Some(ResourceKind::Effects)
        {
            self.errors.add(path.key("unit"), "requires \"initial\" or the kind \"effects\"");
        }
    }

    /// Checks that a write with `add` goes to a register that holds a number.
    pub(super) fn check_addition(&mut self, path: &Path<'_>, write: &Write) {
        if write.add.is_none() {
            return;
        }
        self.check_amount(&path.key("add"), write.add);
        let target = self.scenario.resource_written_by(write);
        if target.is_none_or(|index| self.scenario.resources[index].initial.is_none()) {
            let message = "requires a resource with \"initial\", the number to add to";
            self.errors.add(path.key("add"), message);
        }
        if write.depends_on_read == Some(false) {
            let message = "must be true or omitted in a write with \"add\" (found false)";
            self.errors.add(path.key("depends_on_read"), message);
        }
    }

    fn check_amount(&mut self, path: &Path<'_>, amount: Option<i64>) {
        if let Some(amount) = amount.filter(|amount| amount.saturating_abs() > MAX_AMOUNT) {
            let message = format!("must be from -{MAX_AMOUNT} to {MAX_AMOUNT} (found {amount})");
            self.errors.add(path, message);
        }
    }

    fn check_resource_checks(&mut self, path: &Path<'_>, checks: &Checks) {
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
            let conflict = checks[..i].iter().find_map(|earlier| conflict(*earlier, *check));
            if let Some(message) = conflict {
                self.errors.add(path.item(i), message);
            }
        }
    }
}

/// Returns an error message if `check` cannot follow `earlier` in a resource's list of checks.
fn conflict(earlier: Check, check: Check) -> Option<String> {
    let keyword = quoted(check.as_keyword());
    let other = quoted(earlier.as_keyword());
    if earlier == check {
        Some(format!("duplicate check {keyword}"))
    } else if check.is_noop() || earlier.is_noop() {
        Some(format!("cannot combine {keyword} with {other}: one of them disables checking"))
    } else if check.compares_tokens() && earlier.compares_tokens() {
        Some(format!("cannot combine {keyword} with {other}: both compare the token"))
    } else {
        None
    }
}
