//! Puts the result of the analysis into words.
//!
//! Each *access* (a read or write) has either a *guard* that makes it safe, or a *gap* that says
//! why it is not. One gap is enough to explain an unsafe design. A safe design is explained by all
//! of its guards.

use crate::guarantee::{Access, Breach, Gap, Guard, JobFlaw, JobGap, Pattern, add_distinct};
use leaseline_engine::run::Plan;
use leaseline_engine::scenario::{Keyword as _, Scenario};
use leaseline_engine::sim::id::ResourceId;
use leaseline_engine::trace::describe::{capitalized, duration, list, percent};

/// The result of the analysis in words.
pub(super) struct Reason {
    /// See [`Guarantee::reason`](super::Guarantee::reason).
    pub(super) sentence: String,
    /// See [`Guarantee::mechanism`](super::Guarantee::mechanism).
    pub(super) mechanism: Option<String>,
}

impl From<String> for Reason {
    fn from(sentence: String) -> Self {
        Self { sentence, mechanism: None }
    }
}

/// Describes the first gap, or all guards if there is no gap. `assumed` lists the breaches that the
/// guards depend on not happening.
pub(super) fn describe(
    scenario: &Scenario,
    plan: &Plan,
    accesses: &[Access],
    job_gaps: &[JobGap],
    assumed: &[Breach],
) -> Reason {
    if accesses.is_empty() {
        return "No client reads or writes, so there is nothing to protect.".to_owned().into();
    }
    for access in accesses {
        if let Err(gap) = access.cover {
            return describe_gap(scenario, plan, access, gap).into();
        }
    }

    if let Some(gap) = job_gaps.first() {
        return describe_job_gap(scenario, plan, gap).into();
    }

    let mut guards = Vec::new();
    add_distinct(&mut guards, accesses.iter().filter_map(|access| access.cover.ok()));
    let mut clauses = Vec::new();
    let mut harms = Vec::new();
    for guard in guards {
        let resources = guarded_resources(scenario, accesses, guard);
        if let Some(wording) = describe_guard(guard, &resources) {
            add_distinct(&mut clauses, [wording.clause]);
            add_distinct(&mut harms, [wording.harm]);
        }
    }
    // Name the harm only if all guards prevent the same one.
    let harm = match harms[..] {
        [] => return "No client writes, so no read can be stale.".to_owned().into(),
        [harm] => harm,
        _ => "do harm",
    };

    let mechanism = capitalized(&clauses.join(", and "));
    let caveat =
        store_caveat(plan, accesses).map(|clause| format!("; {clause}")).unwrap_or_default();
    // "No pause or delay can do harm" would be false if an assumption is about timing.
    let mut conditions = Vec::new();
    add_distinct(
        &mut conditions,
        assumed.iter().filter_map(|breach| breach.timing_condition(plan)),
    );
    let is_separate = plan.run_info.writes_to_several_resources();
    let scope = if is_separate {
        "Each resource is protected. Nothing makes the writes to different resources atomic. "
    } else {
        ""
    };
    let guards = format!("{scope}{mechanism}{caveat}.");
    let sentence = if !conditions.is_empty() {
        format!("{guards} The protection lasts as long as {}.", conditions.join(" and "))
    } else if is_separate {
        guards.clone()
    } else {
        format!("{mechanism}, so no pause or delay can {harm}{caveat}.")
    };
    Reason { sentence, mechanism: Some(guards) }
}

/// Lists the names of the resources at which `guard` covers an access.
fn guarded_resources(scenario: &Scenario, accesses: &[Access], guard: Guard) -> String {
    let guarded = accesses.iter().filter(|access| access.cover == Ok(guard));
    let mut resources = Vec::new();
    add_distinct(&mut resources, guarded.map(|access| access.resource));
    let names: Vec<_> = resources.into_iter().map(|resource| name(scenario, resource)).collect();
    list(&names)
}

/// Returns the lock service's warning about its own store as a clause, if the data lives there.
pub(crate) fn store_caveat(plan: &Plan, accesses: &[Access]) -> Option<&'static str> {
    let uses_store = accesses.iter().any(|access| access.cover == Ok(Guard::Transaction));
    plan.coordinator.lock().filter(|_| uses_store)?.promises().caveat
}

/// Returns a resource's name. The ID after the last resource is a Raft group's register.
fn name(scenario: &Scenario, resource: ResourceId) -> &str {
    scenario.resources.get(resource.index()).map_or("the register", |resource| &resource.name)
}

/// A guard in words.
struct GuardWording {
    /// How the guard works.
    clause: String,
    /// What the guard prevents, as a verb phrase.
    harm: &'static str,
}

/// Describes a guard at the named resources, or returns `None` if no guard is needed.
fn describe_guard(guard: Guard, resources: &str) -> Option<GuardWording> {
    const STALE_WRITE: &str = "let a stale write through";
    const LOST_UPDATE: &str = "lose an update";
    const STALE_READ: &str = "make a read stale";
    Some(match guard {
        Guard::Token => GuardWording {
            clause: format!("the fence at {resources} rejects writes with an old token"),
            harm: STALE_WRITE,
        },
        Guard::TokenOnReads => GuardWording {
            clause: format!("the fence at {resources} rejects reads and writes with an old token"),
            harm: LOST_UPDATE,
        },
        Guard::Version => GuardWording {
            clause: format!(
                "a write to {resources} succeeds only if nothing changed since its read"
            ),
            harm: LOST_UPDATE,
        },
        Guard::Transaction => GuardWording {
            clause: format!("each write to {resources} checks the lock in the same transaction"),
            harm: STALE_WRITE,
        },
        Guard::IdempotencyKey => GuardWording {
            clause: format!(
                "every repeat of a request to {resources} has the same idempotency key"
            ),
            harm: "repeat an effect",
        },
        Guard::Consensus => GuardWording {
            clause: "a majority agrees on the order of the log".to_owned(),
            harm: STALE_READ,
        },
        Guard::ReadIndex => GuardWording {
            clause: "the leader confirms each read with a majority".to_owned(),
            harm: STALE_READ,
        },
        Guard::LeaderLease => GuardWording {
            clause: "a leader's lease ends before the next election".to_owned(),
            harm: STALE_READ,
        },
        Guard::NotNeeded => return None,
    })
}

/// Says why a job can stay half done.
fn describe_job_gap(scenario: &Scenario, plan: &Plan, gap: &JobGap) -> String {
    let client = plan.run_info.name(gap.client);
    let names: Vec<_> = gap.resources.iter().map(|resource| name(scenario, *resource)).collect();
    let writes = format!("{client}'s writes to {}", list(&names));
    let rerun = match gap.flaw {
        JobFlaw::NoKey => "",
        JobFlaw::SharedKey => " A different job uses one of the same idempotency keys.",
        JobFlaw::SellsOut => " A rerun that finds nothing left does not finish the job either.",
        JobFlaw::Breach(Breach::JobAbandoned) => " Nobody runs the job again.",
        JobFlaw::Breach(_) => " A rerun is safe only until the idempotency keys expire.",
    };
    format!("Fencing is not a transaction: {writes} succeed or fail separately.{rerun}")
}

/// Says in one sentence why `access` is not safe.
fn describe_gap(scenario: &Scenario, plan: &Plan, access: &Access, gap: Gap) -> String {
    let client = plan.run_info.name(access.client);
    let resource = name(scenario, access.resource);
    let write = format!("{client}'s write to {resource}");
    let check = format!("The check at {resource}");
    match gap {
        Gap::Unchecked if access.pattern == Pattern::ReadModifyWrite => {
            format!("Nothing checks {write} for changes made since its read.")
        }
        Gap::Unchecked => format!("Nothing checks {write}."),
        Gap::NoLock => format!("{write} can be sent without the lock."),
        Gap::NoToken => format!("{write} carries no token."),
        Gap::TokenReread => format!("{write} carries the latest token instead of its own."),
        Gap::TokenChanges => format!("{write} can carry a newer token than its read."),
        Gap::TokensRepeat => format!("{check} needs increasing tokens, but these can repeat."),
        Gap::TokensReset(keyword) => {
            let title = scenario.service.system.fault(keyword).map_or(keyword, |fault| fault.title);
            format!("{check} needs increasing tokens, but they can repeat after any {title}.")
        }
        Gap::SharedSession => format!("{check} cannot tell apart clients that share an identity."),
        Gap::LocksOut => format!("{check} locks out every holder but the first."),
        Gap::ReadNotFenced => format!("{write} depends on a read that does not raise the fence."),
        Gap::ReadOutsideLock => format!("{write} depends on data not read under the same lease."),
        Gap::BlindVersion => {
            format!("{check} compares versions, which do not show who holds the lock.")
        }
        Gap::ComparesIdentity => format!("{check} compares an owner ID that two leases can share."),
        Gap::ComparesMembership => format!("{check} accepts any member, not only the holder."),
        Gap::GrantRevived => format!("{check} trusts a lock that a late renewal can overwrite."),
        Gap::NotDeduplicated => format!("Nothing keeps {write} from taking effect twice."),
        Gap::NoKey => format!("{write} has no idempotency key."),
        Gap::KeysDiffer => format!("{write} and a repeat of it have different idempotency keys."),
        Gap::KeyReused => format!("{write} shares its idempotency key with a different write."),
        Gap::KeysExpire => {
            let retention = plan.resources[access.resource.index()].retention.unwrap_or_default();
            format!(
                "{write} is safe unless a repeat comes more than {} later.",
                duration(retention)
            )
        }
        Gap::FenceForgotten => format!("{check} works only until a restart erases the fence."),
        Gap::OwnWritesUnordered => format!(
            "{check} cannot tell a holder's older write from its newer one under the same lease."
        ),
        Gap::CountedTwice => format!("{write} can run again after it has succeeded."),
        Gap::Redelivered => {
            format!("The queue can deliver the job again after {write} has succeeded.")
        }
        Gap::RoundRepeated => {
            format!("A node that is late can run the same round again after {write} has succeeded.")
        }
        Gap::OffsetUncommitted => format!(
            "If {client} pauses between its write and its offset commit, its successor gets the \
             same record and counts it again."
        ),
        Gap::CachedRead => format!("{client}'s own copy of {resource} can be out of date."),
        Gap::UnconfirmedRead => {
            format!("{client}'s read can be served by a replica that is not the current leader.")
        }
        Gap::RuleOff(rule) => {
            format!("Lease reads depend on the rule \"{}\", which is off.", rule.as_keyword())
        }
        Gap::ClockDrift => {
            let allowance = plan.coordinator.raft().map_or(0, |group| group.drift_allowance_ppm);
            format!(
                "The clocks drift by more than the {}% that the lease allows.",
                percent(allowance)
            )
        }
        Gap::ClockStops => "Lease reads are safe only if no replica's clock stops.".to_owned(),
    }
}
