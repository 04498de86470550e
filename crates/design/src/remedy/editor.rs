//! The scenario under repair, and helpers for editing its programs.
//!
//! A remedy is a function that changes the scenario in an [`Editor`]. It works on one resource at a
//! time, and [`Target`] picks out the steps that read or write that resource. A write is *blind* if
//! its value does not depend on an earlier read.

use std::collections::BTreeMap;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::guarantee::{Gap, JobFlaw};
use leaseline_engine::model::resource::{Check, Checks, ResourceKind};
use leaseline_engine::model::service::{IDLE_TIMEOUT, Vocabulary};
use leaseline_engine::scenario::{Action, Client, ProcessName, Resource, Scenario, Step, Write};
use leaseline_engine::sim::id::ResourceId;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::with_article;

/// A scenario to edit and the resource to protect.
pub(super) struct Editor<'a> {
    /// The scenario before any change.
    pub(super) original: &'a Scenario,
    /// The copy that is being edited.
    pub(super) scenario: &'a mut Scenario,
    /// The index of the resource. A Raft group's register comes after the last resource.
    pub(super) resource: usize,
    /// The longest TTL, or `None` if leases never expire or no client takes the lock.
    pub(super) ttl: Option<Duration>,
    /// Whether a client makes no progress even without faults.
    pub(super) is_blocked: bool,
    /// The longest fault that a longer lease or wait should outlast, or zero.
    pub(super) fault_length: Duration,
    /// The setting whose new value the remedy's title already states, if any.
    pub(super) stated_setting: Option<&'static str>,
    /// A sentence on how to make the change, if the title does not suffice.
    pub(super) note: Option<String>,
    /// A short name for the change, if the one in the catalog would leave out part of it.
    pub(super) label: Option<&'static str>,
}

/// Recognizes the steps that access one resource.
pub(super) struct Target {
    name: ProcessName,
    /// Whether steps that name no resource go to this resource.
    is_default: bool,
}

impl Editor<'_> {
    /// Returns the resource to protect, or `None` for a Raft group's register.
    pub(super) fn resource(&mut self) -> Option<&mut Resource> {
        self.scenario.resources.get_mut(self.resource)
    }

    /// Returns the filter for the resource's steps, or `None` for a Raft group's register.
    pub(super) fn target(&self) -> Option<Target> {
        Target::new(self.scenario, self.resource)
    }

    /// Returns the lock service's terms, with the library's name for the TTL if it has one.
    pub(super) fn vocabulary(&self) -> Vocabulary {
        let service = &self.scenario.service;
        let vocabulary = service.system.vocabulary;
        Vocabulary { ttl: service.setting_name("ttl").or(vocabulary.ttl), ..vocabulary }
    }

    /// Returns the library's name for a general setting as Markdown code, if the library has it.
    pub(super) fn setting_code(&self, key: &str) -> Option<String> {
        self.scenario.service.setting_name(key).map(|name| format!("`{name}`"))
    }

    /// Returns the name of the TTL for a title that states its new value, and records that in
    /// `stated_setting`. `general` is the lock service's name for it.
    pub(super) fn state_ttl_name(&mut self) -> String {
        let service = &self.scenario.service;
        // A lock that belongs to a connection has an idle timeout in place of a TTL.
        self.stated_setting = service.setting_name("ttl").or(service.setting_name(IDLE_TIMEOUT));
        match self.stated_setting {
            Some(name) => format!("`{name}`"),
            None => with_article(&self.vocabulary().ttl_term()),
        }
    }

    /// Returns " to NAME" if the scenario has several resources, and otherwise nothing. The
    /// resource must not be a Raft group's register, which has no name.
    pub(super) fn destination(&self) -> String {
        match &self.scenario.resources[..] {
            [_] => String::new(),
            resources => format!(" to {}", resources[self.resource].name),
        }
    }

    /// Returns the kind of the resource, or `None` for a Raft group's register.
    pub(super) fn kind(&self) -> Option<ResourceKind> {
        let exists = self.resource < self.original.resources.len();
        exists.then(|| self.original.resource_kind(self.resource))
    }

    /// Returns whether the resource is storage to which the user can add checks, as opposed to
    /// a side effect or somebody else's system.
    pub(super) fn can_add_checks(&self) -> bool {
        self.kind().is_some_and(|kind| kind != ResourceKind::Effects)
            && !checks(&self.original.resources[self.resource]).contains(&Check::External)
    }

    pub(super) fn checks_tokens(&self) -> bool {
        self.scenario.resources.get(self.resource).is_some_and(checks_tokens)
    }

    /// Returns whether an addition to the resource can be counted twice or mistaken for another, or
    /// is part of a job that has to be safe to rerun.
    pub(super) fn additions_need_keys(&self) -> bool {
        let Ok(guarantee) = self.scenario.guarantee() else { return false };
        let is_number = self.scenario.resources[self.resource].initial.is_some();
        let is_own = |resource: &ResourceId| resource.index() == self.resource;
        let mut jobs = guarantee.job_gaps.iter().filter(|job| job.flaw == JobFlaw::NoKey);
        let mut accesses = guarantee.accesses.iter().filter(|access| is_own(&access.resource));
        jobs.any(|job| job.resources.iter().any(is_own))
            || accesses.any(|access| {
                access.may_repeat || (is_number && access.cover == Err(Gap::KeyReused))
            })
    }

    /// Returns whether one client sends the resource different values under the same key.
    pub(super) fn has_coarse_key(&mut self) -> bool {
        let Some(target) = self.target() else { return false };
        for client in &mut self.scenario.clients {
            let mut first_value_by_key = BTreeMap::new();
            for write in target.writes_in(&mut client.steps) {
                let Some(key) = &write.idempotency_key else { continue };
                let first_value = first_value_by_key.entry(key).or_insert(&write.value);
                if **first_value != write.value {
                    return true;
                }
            }
        }
        false
    }

    /// Returns every client's writes to the resource.
    pub(super) fn writes(&mut self) -> Vec<&mut Write> {
        let Some(target) = self.target() else { return Vec::new() };
        let clients = self.scenario.clients.iter_mut();
        clients.flat_map(|client| target.writes_in(&mut client.steps)).collect()
    }
}

impl Target {
    pub(super) fn new(scenario: &Scenario, index: usize) -> Option<Self> {
        let name = scenario.resources.get(index)?.name.clone();
        // A step that names no resource goes to the one that a Raft leader forwards writes to, or
        // else to the scenario's first.
        let is_default = match &scenario.group {
            Some(group) => group.writes_to.as_ref() == Some(&name),
            None => index == 0,
        };
        Some(Self { name, is_default })
    }

    fn matches(&self, name: Option<&ProcessName>) -> bool {
        name.map_or(self.is_default, |name| *name == self.name)
    }

    pub(super) fn is_written_by(&self, step: &Step) -> bool {
        matches!(&step.action, Action::Write(write) if self.matches(write.to.as_ref()))
    }

    pub(super) fn is_read_by(&self, step: &Step) -> bool {
        matches!(&step.action, Action::Read { from, .. } if self.matches(from.as_ref()))
    }

    /// Returns a program's writes to the resource, including those inside repeats.
    pub(super) fn writes_in<'a>(&self, steps: &'a mut [Step]) -> Vec<&'a mut Write> {
        let steps = flatten(steps).into_iter();
        steps.filter(|step| self.is_written_by(step)).filter_map(as_write).collect()
    }

    /// Adds a read after each acquire that leads to a write without a read, and at the start of a
    /// program that would still write before it reads. Returns whether a read was added.
    pub(super) fn insert_reads(&self, steps: &mut Vec<Step>) -> bool {
        let changed = self.insert_reads_after_acquires(steps);
        let still_writes_first = self.writes_first(steps);
        if still_writes_first {
            steps.insert(0, self.read_step());
        }
        changed || still_writes_first
    }

    fn insert_reads_after_acquires(&self, steps: &mut Vec<Step>) -> bool {
        let mut changed = false;
        // Going backward keeps an insertion from shifting the steps that are still to be visited.
        for index in (0..steps.len()).rev() {
            if let Action::Repeat { steps: inner, .. } = &mut steps[index].action {
                changed |= self.insert_reads_after_acquires(inner);
            } else if is_acquire(&steps[index]) && self.writes_first(&mut steps[index..]) {
                steps.insert(index + 1, self.read_step());
                changed = true;
            }
        }
        changed
    }

    /// Returns whether the first access to the resource is a write.
    fn writes_first(&self, steps: &mut [Step]) -> bool {
        let mut steps = flatten(steps).into_iter();
        let first = steps.find(|step| self.is_read_by(step) || self.is_written_by(step));
        first.is_some_and(|step| self.is_written_by(step))
    }

    fn read_step(&self) -> Step {
        let from = (!self.is_default).then(|| self.name.clone());
        Step { label: None, action: Action::Read { from, served_by: None } }
    }

    /// Turns every write into a read-modify-write. Returns whether any write was blind.
    pub(super) fn base_writes_on_reads(&self, scenario: &mut Scenario) -> bool {
        let mut changed = false;
        let steps = all_steps(scenario).filter(|step| self.is_written_by(step));
        for write in steps.filter_map(as_write).filter(|write| is_blind(write)) {
            write.depends_on_read = Some(true);
            changed = true;
        }
        for client in &mut scenario.clients {
            self.insert_reads(&mut client.steps);
        }
        changed
    }
}

/// Explicitly sets the kind of each resource whose implied kind an edit would otherwise change.
///
/// If a scenario omits a resource's kind, the kind is inferred from the writes, which a remedy may
/// have changed.
pub(super) fn preserve_kinds(original: &Scenario, changed: &mut Scenario) {
    for index in 0..original.resources.len() {
        let kind = original.resource_kind(index);
        if changed.resource_kind(index) != kind {
            changed.resources[index].kind = Some(kind);
        }
    }
}

pub(super) fn checks(resource: &Resource) -> &[Check] {
    resource.check.as_ref().map_or(&[], Checks::as_slice)
}

pub(super) fn checks_tokens(resource: &Resource) -> bool {
    checks(resource).iter().any(|check| check.compares_tokens())
}

/// Removes the matching checks, and the settings that only those checks use.
pub(super) fn remove_checks(resource: &mut Resource, matches: impl Fn(Check) -> bool) {
    let (removed, kept): (Vec<_>, Vec<_>) =
        checks(resource).iter().copied().partition(|check| matches(*check));
    if removed.iter().any(|check| check.compares_tokens()) {
        resource.fence_on = None;
        resource.highest_token = None;
    }
    if removed.contains(&Check::IdempotencyKey) {
        resource.retention = None;
    }
    resource.check = Some(if kept.is_empty() { Check::None.into() } else { kept.into() });
}

/// Returns whether the written value is independent of what the client read.
pub(crate) fn is_blind(write: &Write) -> bool {
    write.depends_on_read != Some(true) && write.add.is_none()
}

pub(super) fn as_write(step: &mut Step) -> Option<&mut Write> {
    match &mut step.action {
        Action::Write(write) => Some(write),
        _ => None,
    }
}

/// Returns the steps in program order, with each repeat replaced by its body.
fn flatten(steps: &mut [Step]) -> Vec<&mut Step> {
    let mut flat = Vec::new();
    for step in steps {
        match step {
            Step { action: Action::Repeat { steps, .. }, .. } => flat.extend(flatten(steps)),
            step => flat.push(step),
        }
    }
    flat
}

pub(super) fn all_steps(scenario: &mut Scenario) -> impl Iterator<Item = &mut Step> {
    scenario.clients.iter_mut().flat_map(|client| flatten(&mut client.steps))
}

pub(super) fn uses_lock(scenario: &Scenario) -> bool {
    scenario.clients.iter().any(|client| any_step(&client.steps, &is_acquire))
}

/// Returns the clients that acquire the lock.
pub(super) fn holders(scenario: &mut Scenario) -> impl Iterator<Item = &mut Client> {
    scenario.clients.iter_mut().filter(|client| any_step(&client.steps, &is_acquire))
}

/// Returns the body of the repeat that is the whole program and takes the lock, or else `steps`.
pub(super) fn locking_steps(steps: &mut Vec<Step>) -> &mut Vec<Step> {
    let is_one_repeat = matches!(steps[..], [Step { action: Action::Repeat { .. }, .. }]);
    if !is_one_repeat || !any_step(steps, &is_acquire) {
        return steps;
    }
    let Action::Repeat { steps: round, .. } = &mut steps[0].action else {
        unreachable!("matched above")
    };
    locking_steps(round)
}

pub(super) fn is_acquire(step: &Step) -> bool {
    matches!(step.action, Action::Acquire { .. } | Action::TryAcquire { .. })
}

/// Returns whether any step matches, including steps inside repeats.
pub(crate) fn any_step(steps: &[Step], predicate: &dyn Fn(&Step) -> bool) -> bool {
    steps.iter().any(|step| match &step.action {
        Action::Repeat { steps, .. } => any_step(steps, predicate),
        _ => predicate(step),
    })
}
