//! The list of design changes.

use crate::explore::remedy::editor::Editor;
use crate::explore::remedy::{guard, lock, outage, raft};

/// Edits a scenario the way its author would and returns a title. If the change does not apply,
/// the function returns `None` and the caller discards the edited scenario.
type Edit = fn(&mut Editor<'_>) -> Option<String>;

/// A design change that may prevent harm or unblock a client.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    pub(super) id: &'static str,
    pub(super) role: Role,
    pub(super) apply: Edit,
}

/// The way in which a change helps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Adds a check that can protect the data.
    Guard,
    /// Supplies something that a guard relies on.
    Support,
    /// Can only make harm less likely.
    Mitigation,
    /// Frees a lock that would be held forever.
    Progress,
    /// Ends an outage in the scenario's own run.
    Availability,
}

const fn candidate(id: &'static str, role: Role, apply: Edit) -> Candidate {
    Candidate { id, role, apply }
}

/// Changes to a design with a lock service. The least invasive guard comes first.
pub(super) const LOCK: &[Candidate] = &[
    candidate("leases-end", Role::Progress, lock::add_ttl),
    candidate("token", Role::Guard, guard::check_token),
    candidate("idempotency-key", Role::Guard, guard::use_idempotency_keys),
    candidate("compare-and-set", Role::Guard, guard::compare_and_set),
    candidate("lock-store", Role::Guard, guard::keep_in_lock_store),
    candidate("compare-and-set", Role::Guard, guard::rewrite_for_compare_and_set),
    candidate("newer-tokens", Role::Support, guard::accept_newer_tokens),
    candidate("fence-reads", Role::Support, guard::fence_reads),
    candidate("token-source", Role::Support, guard::use_best_token),
    candidate("own-token", Role::Support, guard::send_own_token),
    candidate("own-identity", Role::Support, guard::use_own_identities),
    candidate("one-server", Role::Support, guard::use_one_node),
    candidate("exit-if-denied", Role::Support, guard::exit_if_denied),
    candidate("write-under-lock", Role::Support, guard::write_under_lock),
    candidate("read-under-lock", Role::Support, guard::read_under_lock),
    candidate("no-cache", Role::Support, guard::bypass_cache),
    candidate("keep-keys", Role::Support, guard::keep_keys),
    candidate("renew-own", Role::Support, lock::renew_only_if_held),
    candidate("release-own", Role::Support, lock::release_only_if_held),
    candidate("forget-lease", Role::Support, lock::forget_on_restart),
    candidate("server-clock", Role::Mitigation, lock::use_server_clock),
    candidate("no-auto-release", Role::Mitigation, lock::stop_without_release),
    candidate("longer-work-limit", Role::Mitigation, lock::longer_work_limit),
    candidate("longer-ttl", Role::Mitigation, lock::longer_ttl),
    candidate("renew", Role::Mitigation, lock::renew),
    candidate("check-first", Role::Mitigation, lock::check_before_write),
    candidate("stop-in-time", Role::Mitigation, lock::stop_before_expiry),
    candidate("cancel", Role::Mitigation, lock::cancel_on_loss),
    candidate("adopt-unknown", Role::Availability, outage::adopt_unknown),
    candidate("release-unknown", Role::Availability, outage::release_unknown),
    candidate("leases-end", Role::Availability, lock::add_ttl),
    candidate("release", Role::Availability, outage::release_when_done),
    candidate("stop-renewing", Role::Availability, outage::stop_renewing),
    candidate("tolerate-suspension", Role::Availability, outage::tolerate_suspension),
    candidate("count-from-request", Role::Availability, outage::count_from_request),
    candidate("renew-in-background", Role::Availability, outage::renew_in_background),
    candidate("keep-renewing", Role::Availability, outage::keep_renewing),
    candidate("add-timeout", Role::Availability, outage::add_timeout),
    candidate("shorter-timeout", Role::Availability, outage::shorter_timeout),
    candidate("longer-deadline", Role::Availability, outage::longer_deadline),
    candidate("longer-ttl", Role::Availability, outage::longer_ttl),
    candidate("renew", Role::Availability, outage::renew_more_often),
    candidate("retry-sooner", Role::Availability, outage::retry_sooner),
    candidate("longer-timeout", Role::Availability, outage::longer_timeout),
    candidate("retry", Role::Availability, outage::retry_requests),
];

/// Changes to a design with a Raft group.
pub(super) const RAFT: &[Candidate] = &[
    candidate("read-index", Role::Guard, raft::use_read_index),
    candidate("token", Role::Guard, raft::check_term),
    candidate("idempotency-key", Role::Guard, guard::use_idempotency_keys),
    candidate("compare-and-set", Role::Guard, guard::compare_and_set),
    candidate("lease", Role::Support, raft::use_lease),
    candidate("check-each-read", Role::Support, raft::check_each_read),
    candidate("every-rule", Role::Support, raft::enable_all_rules),
    candidate("drift-allowance", Role::Support, raft::allow_more_drift),
    candidate("newer-tokens", Role::Support, guard::accept_newer_tokens),
    candidate("keep-keys", Role::Support, guard::keep_keys),
];
