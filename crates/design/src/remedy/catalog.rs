//! The list of design changes.
//!
//! Each entry pairs an identifier and a [`Role`] with the function that makes the change. The order
//! matters: changes are applied in this order, and an earlier guard ranks as less invasive. A
//! change that can help in two ways is listed once for each role.

use crate::remedy::editor::Editor;
use crate::remedy::{guard, lock, outage, raft, undo};

/// Edits a scenario the way its author would and returns a title. If the change does not apply,
/// the function returns `None` and the caller discards the edited scenario.
type Edit = fn(&mut Editor<'_>) -> Option<String>;

/// A design change that may prevent harm or keep work going.
#[derive(Clone, Copy)]
pub(super) struct Candidate {
    /// A stable identifier. Presets refer to it, and several candidates can share one.
    pub(super) id: &'static str,
    pub(super) role: Role,
    pub(super) apply: Edit,
    /// Whether the change is possible only if the client library supports it. The other changes
    /// concern the user's own code and storage.
    pub(super) needs_library: bool,
    /// A noun phrase for a list of changes, in which `{ttl}` stands for the name of the TTL.
    pub(super) label: Option<&'static str>,
}

/// The way in which a change helps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// Adds a check that can protect the data.
    Guard,
    /// Supplies something that a guard relies on.
    Support,
    /// Can only make harm less likely.
    Mitigation,
    /// Frees a lock that would be held forever.
    Progress,
    /// Keeps the lease through a short outage.
    Tolerance,
    /// Keeps a waiter trying until the holder has finished.
    Patience,
    /// Hands the lock over at a clean shutdown.
    Handover,
    /// Ends an outage in the scenario's own run.
    Availability,
    /// Lets a job finish that another change would cut short.
    Completion,
    /// Undoes the setting that the headline blames, if no other change does.
    Undo,
}

/// Returns a change to the user's own code or storage.
const fn own(id: &'static str, role: Role, apply: Edit) -> Candidate {
    Candidate { id, role, apply, needs_library: false, label: None }
}

/// Returns a change that the client library must support.
const fn library(id: &'static str, role: Role, apply: Edit) -> Candidate {
    Candidate { needs_library: true, ..own(id, role, apply) }
}

impl Candidate {
    const fn labeled(self, label: &'static str) -> Self {
        Self { label: Some(label), ..self }
    }
}

/// Returns whether a change to a design with a lock service has this identifier and role.
pub(crate) fn has_role(id: &str, role: Role) -> bool {
    LOCK.iter().any(|candidate| candidate.id == id && candidate.role == role)
}

/// Changes to a design with a lock service. The least invasive guard comes first.
pub(super) const LOCK: &[Candidate] = &[
    library("leases-end", Role::Progress, lock::add_ttl),
    own("wait-for-lock", Role::Progress, lock::wait_for_lock),
    library("keep-trying", Role::Progress, lock::keep_trying),
    library("wait-longer", Role::Progress, lock::wait_longer),
    library("add-timeout", Role::Progress, outage::add_timeout),
    library("release-unknown", Role::Progress, outage::release_unknown),
    library("tolerate-suspension", Role::Tolerance, outage::tolerate_suspension),
    library("wait-longer", Role::Patience, lock::wait_longer),
    library("release", Role::Handover, outage::release_when_done),
    library("token", Role::Guard, guard::check_token).labeled("a fencing token"),
    own("idempotency-key", Role::Guard, guard::use_idempotency_keys).labeled("an idempotency key"),
    own("compare-and-set", Role::Guard, guard::compare_and_set).labeled("compare-and-set"),
    library("lock-store", Role::Guard, guard::keep_in_lock_store)
        .labeled("checking the lock in each write"),
    own("compare-and-set", Role::Guard, guard::rewrite_for_compare_and_set)
        .labeled("compare-and-set on writes computed from a read"),
    own("newer-tokens", Role::Support, guard::accept_newer_tokens),
    own("fence-reads", Role::Support, guard::fence_reads).labeled("fencing reads"),
    own("token-source", Role::Support, guard::use_best_token).labeled("another token"),
    own("own-token", Role::Support, guard::send_own_token),
    own("own-identity", Role::Support, guard::use_own_identities),
    own("one-server", Role::Support, guard::use_one_node),
    own("exit-if-denied", Role::Support, guard::exit_if_denied),
    own("write-under-lock", Role::Support, guard::write_under_lock),
    own("read-under-lock", Role::Support, guard::read_under_lock),
    own("no-cache", Role::Support, guard::bypass_cache),
    own("keep-keys", Role::Support, guard::keep_keys),
    own("renew-own", Role::Support, lock::renew_only_if_held),
    own("release-own", Role::Support, lock::release_only_if_held),
    own("forget-lease", Role::Support, lock::forget_on_restart),
    library("shorter-deadline", Role::Support, lock::deadline_below_ttl),
    own("rerun-jobs", Role::Support, guard::rerun_jobs),
    library("server-clock", Role::Mitigation, lock::use_server_clock)
        .labeled("using the server's clock"),
    library("no-auto-release", Role::Mitigation, lock::stop_without_release)
        .labeled("not releasing the lease"),
    library("hold-longer", Role::Mitigation, lock::hold_longer).labeled("keeping the lock longer"),
    library("longer-work-limit", Role::Mitigation, lock::longer_work_limit)
        .labeled("more time between polls"),
    library("longer-ttl", Role::Mitigation, lock::longer_ttl).labeled("a longer {ttl}"),
    library("renew", Role::Mitigation, lock::renew).labeled("renewing the lease"),
    library("renew-more-often", Role::Mitigation, lock::renew_sooner)
        .labeled("renewing more often"),
    library("check-first", Role::Mitigation, lock::check_before_write)
        .labeled("checking the lease before writing"),
    library("stop-in-time", Role::Mitigation, lock::stop_before_expiry)
        .labeled("stopping before expiry"),
    library("cancel", Role::Mitigation, lock::cancel_on_loss)
        .labeled("canceling the work after a loss"),
    library("adopt-unknown", Role::Availability, outage::adopt_unknown),
    library("release-unknown", Role::Availability, outage::release_unknown),
    library("leases-end", Role::Availability, lock::add_ttl),
    library("short-lease", Role::Availability, lock::renew_short_lease)
        .labeled("a short {ttl} with renewals"),
    library("release", Role::Availability, outage::release_when_done),
    library("stop-renewing", Role::Availability, outage::stop_renewing),
    library("tolerate-suspension", Role::Availability, outage::tolerate_suspension),
    library("count-from-request", Role::Availability, outage::count_from_request),
    library("renew-in-background", Role::Availability, outage::renew_in_background),
    library("keep-renewing", Role::Availability, outage::keep_renewing),
    library("add-timeout", Role::Availability, outage::add_timeout),
    library("shorter-timeout", Role::Availability, outage::shorter_timeout),
    library("longer-deadline", Role::Availability, outage::longer_deadline),
    library("longer-ttl", Role::Availability, outage::longer_ttl),
    library("renew-more-often", Role::Availability, outage::renew_more_often),
    library("retry-sooner", Role::Availability, outage::retry_sooner),
    library("longer-timeout", Role::Availability, outage::longer_timeout),
    library("retry", Role::Availability, outage::retry_requests),
    library("longer-work-limit", Role::Completion, lock::longer_work_limit)
        .labeled("more time between polls"),
    library("longer-ttl", Role::Completion, lock::longer_ttl).labeled("a longer {ttl}"),
    library("renew", Role::Completion, lock::renew).labeled("renewals"),
    library("renew-more-often", Role::Completion, lock::renew_sooner).labeled("more renewals"),
    library("wait-longer", Role::Completion, lock::wait_longer).labeled("a longer wait"),
    own("wait-for-lock", Role::Completion, lock::wait_for_lock).labeled("a wait for the lock"),
    own("redo-rejected", Role::Completion, guard::redo_rejected).labeled("a retry"),
    library(undo::ID, Role::Undo, undo::undo_blamed_setting),
    library("reset-option", Role::Undo, undo::reset_option),
];

/// Changes to a design with a Raft group.
pub(super) const RAFT: &[Candidate] = &[
    own("read-index", Role::Guard, raft::use_read_index),
    own("token", Role::Guard, raft::check_term),
    own("idempotency-key", Role::Guard, guard::use_idempotency_keys),
    own("compare-and-set", Role::Guard, guard::compare_and_set),
    own("lease", Role::Support, raft::use_lease),
    own("check-each-read", Role::Support, raft::check_each_read),
    own("every-rule", Role::Support, raft::enable_all_rules),
    own("drift-allowance", Role::Support, raft::allow_more_drift)
        .labeled("allowing for more drift"),
    own("newer-tokens", Role::Support, guard::accept_newer_tokens),
    own("keep-keys", Role::Support, guard::keep_keys),
    own("rerun-jobs", Role::Support, guard::rerun_jobs),
];
