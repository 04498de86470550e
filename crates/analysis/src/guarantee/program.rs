//! Follows every path through each program, and finds what may be true at its reads and writes.
//!
//! This is a forward data-flow analysis. A step leads to the next step, a rejected write with
//! `else: again` leads back to its read, a skipped round leads to its end, and a restart leads from any step to the first.
//!
//! The state at a step is a [`MayBe`]: the facts that are true on at least one path to it. Paths
//! that meet combine their facts, until nothing changes. Each reachable read or write then becomes
//! a *site*, about which `rules` argues. Loops with a fixed count are already unrolled.

use leaseline_engine::model::client::{
    Background, Else, OnDenial, Op, OpKind, WriteElse, WriteOp, reachable, scheduled_round,
};
use leaseline_engine::run::Plan;
use leaseline_engine::sim::id::{ProcessId, ResourceId, StepId};
use leaseline_engine::sim::protocol::{MessageName, RequestKind};

/// What the analysis knows about one client.
pub(super) struct ClientSummary<'a> {
    /// What the client's library can do by itself.
    pub(super) library: Background,
    /// The reachable reads and writes.
    pub(super) sites: Vec<AccessSite<'a>>,
    /// Whether the program has an `acquire` or `try_acquire` step.
    pub(super) requests_lock: bool,
    /// Whether a step can request the lock after the client has had a grant.
    pub(super) acquires_again: bool,
    /// Whether two attempts of one lock request can be in flight, so that both may be granted.
    pub(super) retries_lock_request: bool,
    /// Whether a lost lease can start the program over.
    pub(super) restarts_on_loss: bool,
    /// Whether the program has a `fence_out` step.
    pub(super) fences_out: bool,
    /// The resources that the client can write to more than once under one grant.
    pub(super) rewrites: ResourceSet,
}

/// A read or write.
pub(super) struct AccessSite<'a> {
    pub(super) client: ProcessId,
    pub(super) step: StepId,
    /// The request, or `None` for a read of a local copy.
    pub(super) message: Option<MessageName>,
    pub(super) resource: ResourceId,
    /// The write, or `None` for a read.
    pub(super) write: Option<&'a WriteOp>,
    /// The state in which the client may reach this step.
    pub(super) may: MayBe,
    /// Whether a later, rejected write can make this step run again.
    pub(super) is_in_loop: bool,
    /// Whether the step is in a round of a scheduled job, which no restart runs again.
    pub(super) is_scheduled: bool,
}

/// The facts that hold on at least one of the paths to a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MayBe {
    /// The program has not requested the lock.
    pub(super) unrequested: bool,
    /// The client has a grant to present, although it may have ended.
    granted: bool,
    /// The latest lock request failed.
    pub(super) denied: bool,
    /// The latest lock request failed, and the client still presents an earlier grant.
    pub(super) denied_with_old_grant: bool,
    /// The client has released the lock since its latest grant.
    pub(super) released: bool,
    /// The client has polled its library since its latest grant, which lets some libraries rejoin a
    /// group.
    pub(super) polled: bool,
    /// The resources that were not read since the last acquire or release step.
    pub(super) unread: ResourceSet,
    /// The resources that were written to under the current grant.
    written: ResourceSet,
}

/// A set of resources, which may include the Raft register. Each resource is one bit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ResourceSet(u32);

impl ResourceSet {
    const EMPTY: Self = Self(0);
    const ALL: Self = Self(u32::MAX);

    pub(super) const fn contains(self, resource: ResourceId) -> bool {
        self.0 & (1 << resource.0) != 0
    }

    const fn with(self, resource: ResourceId) -> Self {
        Self(self.0 | (1 << resource.0))
    }

    const fn without(self, resource: ResourceId) -> Self {
        Self(self.0 & !(1 << resource.0))
    }

    const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl<'a> ClientSummary<'a> {
    pub(super) fn new(plan: &'a Plan, client: ProcessId) -> Self {
        let settings = &plan.clients[client.index()];
        let library = settings.behavior.background;
        let program = reachable(&settings.program);
        let states = reachable_states(program, library);
        let in_loop = steps_in_loops(program);

        let mut summary = Self {
            library,
            sites: Vec::new(),
            requests_lock: false,
            acquires_again: false,
            retries_lock_request: false,
            restarts_on_loss: settings.behavior.restarts,
            fences_out: false,
            rewrites: ResourceSet::EMPTY,
        };

        for (index, (op, may)) in program.iter().zip(states).enumerate() {
            let Some(may) = may else { continue };
            let site = |resource, request: Option<RequestKind>, write| AccessSite {
                client,
                step: StepId(index as u16),
                message: request.map(|kind| MessageName::new(client, kind, op.n)),
                resource,
                write,
                may,
                is_in_loop: in_loop[index],
                is_scheduled: scheduled_round(program, index).is_some(),
            };
            match &op.kind {
                OpKind::Read { from, cached } => {
                    let request = if *cached { None } else { Some(RequestKind::Read) };
                    summary.sites.push(site(*from, request, None));
                }
                OpKind::Write(write) => {
                    if may.written.contains(write.store) {
                        summary.rewrites = summary.rewrites.with(write.store);
                    }
                    summary.sites.push(site(write.store, Some(RequestKind::Write), Some(write)));
                }
                OpKind::Acquire { .. } => {
                    summary.requests_lock = true;
                    summary.acquires_again |= may.granted;
                    summary.retries_lock_request |= library.retries_acquire;
                }
                OpKind::TryAcquire { .. } => {
                    summary.requests_lock = true;
                    summary.acquires_again |= may.granted;
                    summary.retries_lock_request |= library.retries_try_acquire;
                }
                OpKind::FenceOut { .. } => summary.fences_out = true,
                // `MayBe::after` accounts for the remaining steps.
                _ => {}
            }
        }
        summary
    }
}

impl MayBe {
    /// The state of a new process.
    const START: Self = Self {
        unrequested: true,
        granted: false,
        denied: false,
        denied_with_old_grant: false,
        released: false,
        polled: false,
        unread: ResourceSet::ALL,
        written: ResourceSet::EMPTY,
    };

    /// Returns the facts that hold in either state.
    const fn or(self, other: Self) -> Self {
        Self {
            unrequested: self.unrequested || other.unrequested,
            granted: self.granted || other.granted,
            denied: self.denied || other.denied,
            denied_with_old_grant: self.denied_with_old_grant || other.denied_with_old_grant,
            released: self.released || other.released,
            polled: self.polled || other.polled,
            unread: self.unread.union(other.unread),
            written: self.written.union(other.written),
        }
    }

    /// Returns the state in which the next step starts, or `None` if the program ends with `op`.
    ///
    /// The patterns name every step and every field, so that a new one needs a decision here.
    fn after(self, op: &OpKind, library: Background) -> Option<Self> {
        Some(match *op {
            OpKind::Acquire { retry_every: _, give_up_after: _ }
            | OpKind::TryAcquire { on_failure: OnDenial::Exit | OnDenial::SkipRound(_) } => {
                self.after_grant(library)
            }
            OpKind::TryAcquire { on_failure: OnDenial::Continue } => {
                self.after_grant(library).or(self.after_denial())
            }
            OpKind::Release => Self { released: true, unread: ResourceSet::ALL, ..self },
            OpKind::Read { from, cached: false } => {
                Self { unread: self.unread.without(from), ..self }
            }
            OpKind::Write(WriteOp { store, .. }) => {
                Self { written: self.written.with(store), ..self }
            }
            OpKind::Exit => return None,
            // A check proves nothing, because the client can pause right after it. A client that is
            // fenced out only has more requests rejected.
            OpKind::CheckLocal { on_failure: Else::Exit | Else::Continue }
            | OpKind::CheckService { on_failure: Else::Exit | Else::Continue }
            | OpKind::FenceOut { client: _, from: _ }
            | OpKind::Read { from: _, cached: true }
            | OpKind::Work(_)
            | OpKind::Wait(_)
            | OpKind::WaitUntil(_)
            | OpKind::AwaitRound(_) => Self { polled: self.polled || op.polls(), ..self },
        })
    }

    /// Returns the state after a successful lock request, which clears most facts.
    const fn after_grant(self, library: Background) -> Self {
        // If this can be the same grant as before, the earlier writes were made under it too.
        let written = if library.keeps_grant { self.written } else { ResourceSet::EMPTY };
        Self { unrequested: false, granted: true, written, ..Self::START }
    }

    /// Returns the state after a failed lock request. The client keeps any earlier token.
    const fn after_denial(self) -> Self {
        Self {
            unrequested: false,
            denied: true,
            denied_with_old_grant: self.granted,
            polled: true,
            unread: ResourceSet::ALL,
            ..self
        }
    }
}

/// Returns the state before each step and after the last, or `None` where no path leads.
fn reachable_states(program: &[Op], library: Background) -> Vec<Option<MayBe>> {
    let mut states = vec![None; program.len() + 1];
    states[0] = Some(MayBe::START);
    // Facts are only ever added, so a few passes reach the fixed point.
    loop {
        let previous_pass = states.clone();
        for (index, op) in program.iter().enumerate() {
            let Some(before) = states[index] else { continue };
            let mut reach = |target: usize, state: MayBe| {
                states[target] = Some(states[target].map_or(state, |known| known.or(state)));
            };
            // A rejected write jumps back with the state from before it, so the jump does not count
            // that write. `Analysis::counted_once` covers the case that it was applied after all.
            if let Some(target) = jump_target(op) {
                reach(target, before);
            }
            let Some(after) = before.after(&op.kind, library) else { continue };
            reach(index + 1, after);

            match op.kind {
                OpKind::AwaitRound(round) if round.is_scheduled => reach(round.end.into(), after),
                OpKind::TryAcquire { on_failure: OnDenial::SkipRound(round) } => {
                    reach(round.end.into(), before.after_denial())
                }
                _ => {}
            }
        }

        // The program can start over after any step. Without its grant, it starts in the state
        // `START`, which the first step already has.
        if library.restarts_with_grant {
            let any = states.iter().flatten().fold(MayBe::START, |any, state| any.or(*state));
            let written =
                if library.restarts_with_live_grant { any.written } else { ResourceSet::EMPTY };
            // A scheduled job goes on after its round instead.
            let round_ends = program.iter().filter_map(|op| match op.kind {
                OpKind::AwaitRound(round) if round.is_scheduled => Some(usize::from(round.end)),
                _ => None,
            });
            for target in round_ends.chain([0]) {
                states[target] = states[target].map(|known| known.or(MayBe { written, ..any }));
            }
        }
        if states == previous_pass {
            return states;
        }
    }
}

/// Returns the step, at or before `op`, at which the program continues if `op` fails.
fn jump_target(op: &Op) -> Option<usize> {
    let OpKind::Write(write) = &op.kind else { return None };
    match write.on_failure {
        WriteElse::Again => Some(write.retry_from.into()),
        WriteElse::Continue | WriteElse::Exit => None,
    }
}

/// Returns for each step whether a later, rejected write can make it run again.
fn steps_in_loops(program: &[Op]) -> Vec<bool> {
    let mut in_loop = vec![false; program.len()];
    // A step is in a loop if some later step jumps to it or before it. Going backward, this is the
    // earliest target of the steps seen so far.
    let mut earliest_target = program.len();
    for (index, op) in program.iter().enumerate().rev() {
        in_loop[index] = index >= earliest_target;
        if let Some(target) = jump_target(op) {
            earliest_target = earliest_target.min(target);
        }
    }
    in_loop
}
