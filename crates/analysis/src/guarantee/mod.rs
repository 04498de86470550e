//! Decides from a design alone whether a guard covers every read and write.
//!
//! The argument needs no simulation. It assumes that any number of instances of each client start
//! at any time, that processes pause, crash and restart, that a lease can end at any moment, and
//! that messages are lost, delayed or delivered twice. An access is covered only if
//! the argument in `rules` applies to it on every path through its program (`program`), given
//! everything that the client's library may do (`settings`). The scenario's own faults matter only
//! if they contradict an [`Assumption`].
//!
//! Each read or write in a program is an [`Access`]. It is either covered by a [`Guard`], or has a
//! [`Gap`] that says why not. A guard may rest on assumptions, each of which rules out one event,
//! its [`Breach`]. A job across resources needs an argument of its own (`jobs`).

mod assumption;
mod group;
mod jobs;
mod program;
mod reason;
mod rules;

pub use assumption::{Assumption, Breach, assumption_ids};
pub(crate) use assumption::{MILLION, clock_speed, duplicates_request, stops_replica_clock};
pub use jobs::{JobFlaw, JobGap};
pub(crate) use reason::store_caveat;

use leaseline_engine::model::client::{Op, OpKind};
use leaseline_engine::run::{Plan, compile};
use leaseline_engine::scenario::{Clock, Errors, Scenario};
use leaseline_engine::sim::id::{ProcessId, ResourceId, StepId};
use leaseline_engine::sim::protocol::{MessageName, SafetyRule};
use leaseline_engine::sim::time::{HORIZON, Instant};

use rules::{Analysis, Claim};

/// The result of analyzing a design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guarantee {
    /// All reads and writes, ordered by client and step.
    pub accesses: Vec<Access>,
    /// The jobs across resources that can stay half done.
    pub job_gaps: Vec<JobGap>,
    /// A sentence that explains why the design is covered, or that describes the first gap.
    pub reason: String,
    /// A sentence that only says how the guards work. `None` unless guards cover the design.
    pub mechanism: Option<String>,
    /// The assumptions on which the covered accesses rest.
    pub assumptions: Vec<Assumption>,
    /// The assumptions that an access would need, but that the scenario itself contradicts.
    pub broken: Vec<Assumption>,
    /// Whether an assumption is about timing, so that the guarantee does not hold for every pause
    /// and delay.
    pub depends_on_timing: bool,
}

/// One read or write in a client's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Access {
    /// The client.
    pub client: ProcessId,
    /// The index in the client's unrolled program.
    pub step: StepId,
    /// The name of the first attempt, or `None` for a read of a local copy.
    pub message: Option<MessageName>,
    /// The resource. A Raft group's register follows the declared resources.
    pub resource: ResourceId,
    /// The way the client uses the resource.
    pub pattern: Pattern,
    /// The guard that covers the access, or the reason that none does. A guard holds only if the
    /// other accesses to the resource are covered too.
    pub cover: Result<Guard, Gap>,
    /// Whether the access is an addition that can be counted twice, whatever other gap it has.
    pub may_repeat: bool,
}

/// A way to use a resource, which determines the harm to prevent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pattern {
    /// A read, which must not miss a confirmed write.
    Read,
    /// A read of the client's own copy, which must not miss a confirmed write either.
    CachedRead,
    /// A write to a register or log, which must not follow a later holder's write.
    Overwrite,
    /// A write computed from a read, which must not lose an update.
    ReadModifyWrite,
    /// A write that must be applied at most once.
    Effect,
}

/// A mechanism that makes an access safe under any timing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guard {
    /// The resource rejects writes with an old token.
    Token,
    /// The resource rejects reads and writes with an old token.
    TokenOnReads,
    /// The write is a compare-and-set on the version that was read.
    Version,
    /// The write checks the lock in the same transaction.
    Transaction,
    /// The resource applies each idempotency key once.
    IdempotencyKey,
    /// The access goes through the Raft log.
    Consensus,
    /// The leader confirms with a quorum that it still leads.
    ReadIndex,
    /// The leader's lease ends before another leader can be elected.
    LeaderLease,
    /// The read cannot be stale, because the data has one copy or never changes.
    NotNeeded,
}

/// The reason that an access is not covered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Gap {
    /// The resource has no check that rejects a late write.
    Unchecked,
    /// The client can write without having been granted the lock.
    NoLock,
    /// The write carries no token.
    NoToken,
    /// The write carries the latest token instead of the client's own.
    TokenReread,
    /// A renewal can replace the token between the read and the write.
    TokenChanges,
    /// Two grants can have the same token.
    TokensRepeat,
    /// The service fault with this keyword resets the token counter.
    TokensReset(&'static str),
    /// Clients with the same identity share one session, and therefore one grant.
    SharedSession,
    /// The resource accepts only the first token, which locks out every later holder.
    LocksOut,
    /// The read does not raise the fence.
    ReadNotFenced,
    /// The read and the write are not made under the same grant.
    ReadOutsideLock,
    /// A compare-and-set guards a value that was not computed from the read.
    BlindVersion,
    /// The transaction compares an owner ID that several grants can share.
    ComparesIdentity,
    /// The transaction checks only that the writer is a member of the group.
    ComparesMembership,
    /// A renewal can restore a grant after a later holder has written.
    GrantRevived,
    /// The resource does not check idempotency keys.
    NotDeduplicated,
    /// The effect has no idempotency key.
    NoKey,
    /// The same effect is also sent under another key, or without a key.
    KeysDiffer,
    /// The same key is also used for another value.
    KeyReused,
    /// The resource forgets its idempotency keys.
    KeysExpire,
    /// The resource forgets its fence.
    FenceForgotten,
    /// A late or repeated write can undo another write made under the same grant.
    OwnWritesUnordered,
    /// The client can repeat an addition that has already been applied.
    CountedTwice,
    /// A queue can give the job to another worker after its addition has been applied.
    Redelivered,
    /// Another node can run a round of a scheduled job after its addition has been applied.
    RoundRepeated,
    /// A consumer can lose its partition between an addition and the commit of its offset. The
    /// search cannot show this, because records are not simulated.
    OffsetUncommitted,
    /// The client reads its own copy.
    CachedRead,
    /// A replica serves the read without knowing that it is the leader.
    UnconfirmedRead,
    /// A rule on which leader leases depend is turned off.
    RuleOff(SafetyRule),
    /// The replicas' clocks drift apart faster than the lease allows.
    ClockDrift,
    /// A replica's clock stops.
    ClockStops,
}

/// Returns the design with every scheduled job starting at round 1, unless they all do already.
fn with_aligned_rounds(scenario: &Scenario, plan: &Plan) -> Option<Scenario> {
    let starts_late = |op: &Op| matches!(op.kind, OpKind::AwaitRound(round) if round.index == 0 && round.number() > 1);
    if !plan.clients.iter().flat_map(|client| &client.program).any(starts_late) {
        return None;
    }
    let mut aligned = Scenario { faults: Vec::new(), ..scenario.clone() };
    for client in &mut aligned.clients {
        client.starts = None;
        client.clock = Clock::default();
        client.pauses.clear();
    }
    Some(aligned)
}

impl Guarantee {
    /// Analyzes the design without simulating it. Fails if the scenario is invalid.
    pub(crate) fn of(scenario: &Scenario) -> Result<Self, Errors> {
        // Without faults, the end of the run does not matter, so spare the work of finding it.
        let until =
            scenario.until.or(scenario.faults.is_empty().then_some(Instant::ZERO + HORIZON));
        let plan = compile(&Scenario { until, ..scenario.clone() })?.plan;
        Ok(Self::new(scenario, &plan))
    }

    /// Analyzes `scenario`, from which `plan` must have been compiled.
    pub fn new(scenario: &Scenario, plan: &Plan) -> Self {
        let own = Self::of_plan(scenario, plan);
        // Start times are no part of a design, but they decide which rounds its clients have in
        // common. So its keys must also work if every client begins with round 1.
        let aligned = own.is_covered().then(|| with_aligned_rounds(scenario, plan)).flatten();
        let aligned = aligned.and_then(|design| Self::of(&design).ok());
        aligned.filter(|it| !it.is_covered() && it.broken.is_empty()).unwrap_or(own)
    }

    fn of_plan(scenario: &Scenario, plan: &Plan) -> Self {
        let analysis = Analysis::new(scenario, plan);
        let mut accesses = Vec::new();
        let mut assumed = Vec::new();
        let mut broken = Vec::new();
        for (site, claim) in analysis.sites().zip(analysis.claims()) {
            // A claim names a guard and the breaches that would defeat it. If the scenario contains
            // one of them, the access has a gap. Otherwise they become assumptions.
            let cover = claim.and_then(|claim| {
                if let Some(breach) = analysis.contradiction(&claim) {
                    add_distinct(&mut broken, [breach]);
                    return Err(breach.gap());
                }
                add_distinct(&mut assumed, claim.unless);
                Ok(claim.guard)
            });
            accesses.push(Access {
                client: site.client,
                step: site.step,
                message: site.message,
                resource: site.resource,
                pattern: analysis.pattern(site),
                cover,
                may_repeat: analysis.may_repeat(site),
            });
        }

        let mut job_gaps = Vec::new();
        for job in &plan.run_info.jobs {
            let flaw = jobs::rerun_conditions(plan, job).and_then(|unless| {
                let claim = Claim { guard: Guard::IdempotencyKey, unless };
                if let Some(breach) = analysis.contradiction(&claim) {
                    add_distinct(&mut broken, [breach]);
                    return Err(JobFlaw::Breach(breach));
                }
                add_distinct(&mut assumed, claim.unless);
                Ok(())
            });
            if let Err(flaw) = flaw {
                let resources = jobs::resources(plan, job);
                add_distinct(&mut job_gaps, [JobGap { client: job.client, resources, flaw }]);
            }
        }

        let describe = |breach| Assumption::new(scenario, breach);
        let reason = reason::describe(scenario, plan, &accesses, &job_gaps, &assumed);
        Self {
            reason: reason.sentence,
            mechanism: reason.mechanism,
            depends_on_timing: assumed.iter().any(|breach| breach.timing_condition(plan).is_some()),
            assumptions: assumed.into_iter().map(describe).collect(),
            broken: broken.into_iter().map(describe).collect(),
            accesses,
            job_gaps,
        }
    }

    /// Returns whether no access and no job has a gap. A design without accesses is covered.
    pub fn is_covered(&self) -> bool {
        self.covers_each_resource() && self.job_gaps.is_empty()
    }

    /// Returns whether some client has a job across resources.
    pub fn has_jobs(&self) -> bool {
        let is_about_jobs = |assumption: &Assumption| assumption.breach == Breach::JobAbandoned;
        !self.job_gaps.is_empty() || self.assumptions.iter().any(is_about_jobs)
    }

    /// Returns whether no access has a gap, even if a job across resources can stay half done.
    pub fn covers_each_resource(&self) -> bool {
        self.gaps().next().is_none()
    }

    /// Returns whether any client reads or writes.
    pub fn has_accesses(&self) -> bool {
        !self.accesses.is_empty()
    }

    /// Returns whether any client writes.
    pub fn has_writes(&self) -> bool {
        let is_read =
            |access: &Access| matches!(access.pattern, Pattern::Read | Pattern::CachedRead);
        !self.accesses.iter().all(is_read)
    }

    /// Returns the accesses that are not covered, each with its gap.
    pub fn gaps(&self) -> impl Iterator<Item = (&Access, Gap)> {
        self.accesses.iter().filter_map(|access| Some((access, access.cover.err()?)))
    }
}

/// Appends the items that `list` does not contain yet.
fn add_distinct<T: PartialEq>(list: &mut Vec<T>, items: impl IntoIterator<Item = T>) {
    for item in items {
        if !list.contains(&item) {
            list.push(item);
        }
    }
}
