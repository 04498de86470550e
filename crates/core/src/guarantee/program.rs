//! Finds the reads and writes in each program, and relates them to the program's lock requests.

use std::collections::BTreeMap;

use crate::client::{Else, Op, OpKind, WriteElse, WriteOp};
use crate::id::{ProcessId, ResourceId, StepId};
use crate::lease::Owner;
use crate::protocol::{AfterRestart, LocalCheck, MessageName, OnLoss, RenewAs, RequestKind};
use crate::scenario::Plan;

/// A read or write, with the facts that hold on every path that leads to it.
pub(super) struct AccessSite<'a> {
    pub(super) client: ProcessId,
    pub(super) step: StepId,
    pub(super) message: Option<MessageName>,
    pub(super) resource: ResourceId,
    /// The write, or `None` for a read.
    pub(super) write: Option<&'a WriteOp>,
    pub(super) lock: LockState,
    /// Whether the resource was read since the last step that acquired or released the lock.
    pub(super) follows_read: bool,
    /// Whether the client can poll between its latest acquire step and this step.
    pub(super) follows_poll: bool,
    /// Whether the client can get several grants without crashing in between.
    pub(super) acquires_again: bool,
    /// Whether a renewal or a loop can replace the grant between two steps.
    pub(super) changes_grant: bool,
    /// Whether another step can write to the resource under the same grant.
    pub(super) shares_grant: bool,
    /// Whether a restart or a later step's loop can run this step twice under the same grant.
    pub(super) can_rerun: bool,
}

/// The state of the lock after the program's latest acquire or release step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LockState {
    NotRequested,
    /// The program continues even if its request was denied.
    Requested,
    Granted,
    Released,
}

/// Returns the reachable reads and writes of all clients.
pub(super) fn sites(plan: &Plan) -> Vec<AccessSite<'_>> {
    plan.run_info.clients().flat_map(|client| client_sites(plan, client)).collect()
}

fn client_sites(plan: &Plan, client: ProcessId) -> Vec<AccessSite<'_>> {
    let settings = &plan.clients[client.index()];
    let lease = &settings.lease;
    let program = settings.program.split(|op| op.kind == OpKind::Exit).next().unwrap_or_default();
    let in_loop = steps_in_loops(program);
    let restarts = lease.loss.action == OnLoss::Restart;
    let changes_grant = (lease.renew_every.is_some() && lease.renewal.mode == RenewAs::Reacquire)
        || program.iter().zip(&in_loop).any(|(op, in_loop)| *in_loop && is_acquire(op));
    let acquires_again =
        restarts || changes_grant || program.iter().filter(|op| is_acquire(op)).count() > 1;
    // A session that still holds the lock, perhaps because its release was lost, gets the same
    // grant when it asks again. A client that counts its holds does not even ask.
    let keeps_grant = lease.deadline.local_check == LocalCheck::HoldCount
        || plan.coordinator.lock().is_some_and(|service| service.system.owner == Owner::Session);
    let can_rerun = lease.loss.after_restart == AfterRestart::Believe || (restarts && keeps_grant);

    let mut sites: Vec<AccessSite<'_>> = Vec::new();
    let mut lock = LockState::NotRequested;
    let mut follows_poll = false;
    let mut is_read = vec![false; plan.resources.len() + 1];
    // The index in `sites` of the last write to each resource under the current grant.
    let mut last_writes = BTreeMap::new();
    for (index, op) in program.iter().enumerate() {
        if op.kind.polls() {
            follows_poll = !is_acquire(op);
        }
        if let Some(next) = lock.after(&op.kind) {
            lock = next;
            is_read.fill(false);
            if lock == LockState::Granted && !keeps_grant {
                last_writes.clear();
            }
        }
        let (resource, request, write) = match &op.kind {
            OpKind::Read { from, cached } => (*from, (!cached).then_some(RequestKind::Read), None),
            OpKind::Write(write) => (write.store, Some(RequestKind::Write), Some(write)),
            _ => continue,
        };
        let earlier_write = write.and_then(|_| last_writes.insert(resource, sites.len()));
        if let Some(earlier) = earlier_write {
            sites[earlier].shares_grant = true;
        }
        sites.push(AccessSite {
            client,
            step: StepId(index as u16),
            message: request.map(|kind| MessageName::new(client, kind, op.n)),
            resource,
            write,
            lock,
            follows_read: is_read[resource.index()],
            follows_poll: follows_poll || in_loop[index],
            acquires_again,
            changes_grant,
            shares_grant: earlier_write.is_some(),
            can_rerun: can_rerun || in_loop[index],
        });
        is_read[resource.index()] |= request == Some(RequestKind::Read);
    }
    sites
}

impl LockState {
    /// Returns the state after `op`, or `None` if `op` does not affect the lock.
    fn after(self, op: &OpKind) -> Option<Self> {
        match op {
            OpKind::TryAcquire { on_failure: Else::Continue } => Some(Self::Requested),
            OpKind::Acquire { .. } | OpKind::TryAcquire { .. } => Some(Self::Granted),
            OpKind::Release if self == Self::Granted => Some(Self::Released),
            OpKind::Release => Some(self),
            _ => None,
        }
    }
}

const fn is_acquire(op: &Op) -> bool {
    matches!(op.kind, OpKind::Acquire { .. } | OpKind::TryAcquire { .. })
}

/// Returns for each step whether a later, rejected write can make it run again.
fn steps_in_loops(program: &[Op]) -> Vec<bool> {
    let mut in_loop = vec![false; program.len()];
    let mut earliest_target = program.len();
    for (index, op) in program.iter().enumerate().rev() {
        in_loop[index] = index >= earliest_target;
        if let OpKind::Write(WriteOp { on_failure: WriteElse::Again, retry_from, .. }) = op.kind {
            earliest_target = earliest_target.min(retry_from.into());
        }
    }
    in_loop
}
