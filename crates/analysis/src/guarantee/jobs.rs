//! The argument that a job across resources does not stay half done.
//!
//! No check makes two writes atomic, and a client can crash between them. The only remedy is to run
//! the job again, which is safe if each resource skips the part that it has already applied.

use std::collections::BTreeSet;

use crate::guarantee::{Breach, add_distinct};
use leaseline_engine::run::Plan;
use leaseline_engine::sim::id::{KeyId, ProcessId, ResourceId};
use leaseline_engine::trace::{Job, WriteInfo};

/// A job that can stay half done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JobGap {
    /// The client whose job it is.
    pub client: ProcessId,
    /// The resources that the job writes to, in the order of its writes. There are at least two.
    pub resources: Vec<ResourceId>,
    /// The reason that nothing finishes it.
    pub flaw: JobFlaw,
}

/// The reason that an interrupted job is not finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobFlaw {
    /// Some part has no checked idempotency key, so a rerun would repeat it.
    NoKey,
    /// A different job uses one of its keys, so a resource skips that part of one of them.
    SharedKey,
    /// A rerun may find the stock sold out, even by its own first run, and then skips the rest.
    SellsOut,
    /// The scenario itself contains this event.
    Breach(Breach),
}

/// Returns the breaches that must be assumed away for a rerun to finish `job`.
pub(super) fn rerun_conditions(plan: &Plan, job: &Job) -> Result<Vec<Breach>, JobFlaw> {
    let has_checked_key =
        |part: &WriteInfo| part.key.is_some() && plan.run_info.checks_keys(part.resource);
    if parts(plan, job).any(|part| part.is_sale) {
        return Err(JobFlaw::SellsOut);
    }
    if !parts(plan, job).all(has_checked_key) {
        return Err(JobFlaw::NoKey);
    }
    let own = keys(plan, job);
    let clashes = |other: BTreeSet<ScopedKey>| {
        !other.is_disjoint(&own) && !other.is_subset(&own) && !other.is_superset(&own)
    };
    if plan.run_info.jobs.iter().any(|other| clashes(keys(plan, other))) {
        return Err(JobFlaw::SharedKey);
    }
    let keys_expire = resources(plan, job).into_iter().map(Breach::KeysExpire);
    Ok(keys_expire.chain([Breach::JobAbandoned]).collect())
}

/// An idempotency key, which has a meaning only at one resource.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ScopedKey {
    resource: ProcessId,
    key: Option<KeyId>,
}

fn keys(plan: &Plan, job: &Job) -> BTreeSet<ScopedKey> {
    parts(plan, job).map(|part| ScopedKey { resource: part.resource, key: part.key }).collect()
}

/// Returns the distinct resources that `job` writes to.
pub(super) fn resources(plan: &Plan, job: &Job) -> Vec<ResourceId> {
    let id = |part: &WriteInfo| ResourceId(plan.run_info.resource_index(part.resource) as u8);
    let mut resources = Vec::new();
    add_distinct(&mut resources, parts(plan, job).map(id));
    resources
}

fn parts<'a>(plan: &'a Plan, job: &'a Job) -> impl Iterator<Item = &'a WriteInfo> {
    job.parts.iter().filter_map(|n| plan.run_info.write_info(job.client, *n))
}
