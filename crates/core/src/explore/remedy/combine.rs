//! Combines design changes until the guarantee analysis covers every access.
//!
//! Trying every subset would take exponential time. Instead, the planner applies all changes that
//! could help, and then drops each change that the analysis does not need.

use std::collections::{BTreeMap, BTreeSet};

use crate::explore::remedy::catalog::{self, Candidate, Role};
use crate::explore::remedy::editor::{Editor, preserve_kinds, uses_lock};
use crate::scenario::Scenario;
use crate::time::{Duration, HORIZON, Instant};

/// A changed design that has yet to be simulated.
#[derive(Debug)]
pub(super) struct Proposal {
    pub(super) id: &'static str,
    pub(super) title: String,
    pub(super) scenario: Scenario,
}

/// One candidate applied to one resource. Both fields are indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    candidate: usize,
    resource: usize,
}

/// A set of changes, which are applied in the order of the catalog.
type Changes = BTreeSet<Change>;

/// Proposes changes to one design.
pub(super) struct Planner<'a> {
    pub(super) scenario: &'a Scenario,
    /// The indexes of the resources to protect, most urgent first.
    pub(super) resources: Vec<usize>,
    /// The longest TTL, or `None` if leases never expire.
    pub(super) ttl: Option<Duration>,
    /// Whether a client makes no progress even without faults.
    pub(super) is_blocked: bool,
}

impl Planner<'_> {
    /// Returns a proposal for each applicable change that has one of the roles, least invasive
    /// first. A proposal includes the other changes that its main change needs.
    pub(super) fn proposals(&self, roles: &[Role]) -> Vec<Proposal> {
        let mut proposals: Vec<(_, Proposal)> = Vec::new();
        for main_change in self.changes(roles) {
            let id = self.catalog()[main_change.candidate].id;
            let is_proposed = proposals.iter().any(|(_, other)| other.id == id);
            if is_proposed || self.apply(&[main_change].into()).1.is_empty() {
                continue;
            }
            let main_change_only = (self.is_blocked || main_change.resource == self.resources[0])
                .then(|| [main_change].into());
            for changes in
                self.minimal_covering_set(main_change).into_iter().chain(main_change_only)
            {
                let (scenario, titles) = self.apply(&changes);
                if proposals.iter().all(|(_, other)| other.scenario != scenario) {
                    let mut titles: Vec<_> = titles.into_values().collect();
                    titles.dedup();
                    let proposal = Proposal { id, title: titles.join(". "), scenario };
                    proposals.push(((self.rank(&changes), changes.len()), proposal));
                    break;
                }
            }
        }
        proposals.sort_by_key(|(rank, _)| *rank);
        proposals.into_iter().map(|(_, proposal)| proposal).collect()
    }

    /// Returns a proposal for each applicable change that may end an outage, in catalog order.
    pub(super) fn outage_proposals(&self) -> Vec<Proposal> {
        let changes = self.changes(&[Role::Availability]).into_iter();
        let proposal = |change: Change| {
            let (scenario, titles) = self.apply(&[change].into());
            let title = titles.into_values().next()?;
            Some(Proposal { id: self.catalog()[change.candidate].id, title, scenario })
        };
        changes.filter(|change| change.resource == 0).filter_map(proposal).collect()
    }

    /// Returns the catalog index of the least desirable change. Repairs to the existing design do
    /// not count, so they come before new guards.
    fn rank(&self, changes: &Changes) -> usize {
        let affects_rank =
            |change: &&Change| matches!(self.role(**change), Role::Guard | Role::Mitigation);
        changes.iter().rfind(affects_rank).map_or(0, |change| change.candidate)
    }

    /// Returns a minimal set of changes that covers the design and depends on `main_change`.
    fn minimal_covering_set(&self, main_change: Change) -> Option<Changes> {
        if self.role(main_change) == Role::Mitigation {
            return None;
        }
        let (_, applied) = [&[][..], &[Role::Support], &[Role::Support, Role::Guard]]
            .into_iter()
            .map(|roles| {
                self.apply(&self.changes(roles).into_iter().chain([main_change]).collect())
            })
            .find(|(scenario, _)| is_covered(scenario))?;
        let mut changes: Changes = applied.into_keys().chain([main_change]).collect();
        let mut extras: Vec<_> =
            changes.iter().rev().copied().filter(|extra| *extra != main_change).collect();
        extras.sort_by_key(|extra| self.role(*extra) != Role::Guard);
        for extra in extras {
            changes.remove(&extra);
            if !self.covers(&changes) {
                changes.insert(extra);
            }
        }
        let others = &changes - &[main_change].into();
        (self.role(main_change) == Role::Progress || !self.covers(&others)).then_some(changes)
    }

    fn covers(&self, changes: &Changes) -> bool {
        is_covered(&self.apply(changes).0)
    }

    /// Returns the changed scenario and the titles of the changes that applied.
    fn apply(&self, changes: &Changes) -> (Scenario, BTreeMap<Change, String>) {
        let Self { scenario: original, is_blocked, .. } = *self;
        let ttl = self.ttl.filter(|_| uses_lock(original));
        let (mut scenario, mut titles) = (original.clone(), BTreeMap::new());
        for &Change { candidate, resource } in changes {
            let mut edited = scenario.clone();
            let mut editor = Editor {
                original,
                scenario: &mut edited,
                resource,
                ttl,
                is_blocked,
                stated_setting: None,
            };
            if let Some(mut title) = (self.catalog()[candidate].apply)(&mut editor) {
                let stated_setting = editor.stated_setting;
                for (name, value) in edited.fold_into_preset(&scenario) {
                    if stated_setting != Some(name) {
                        title = format!("{title} ({name}: {value})");
                    }
                }
                titles.insert(Change { candidate, resource }, title);
                scenario = edited;
            }
        }
        preserve_kinds(original, &mut scenario);
        (scenario, titles)
    }

    fn changes(&self, roles: &[Role]) -> Vec<Change> {
        let all = self.resources.iter().flat_map(|&resource| {
            (0..self.catalog().len()).map(move |candidate| Change { candidate, resource })
        });
        all.filter(|change| roles.contains(&self.role(*change))).collect()
    }

    fn role(&self, change: Change) -> Role {
        self.catalog()[change.candidate].role
    }

    fn catalog(&self) -> &'static [Candidate] {
        if self.scenario.group.is_some() { catalog::RAFT } else { catalog::LOCK }
    }
}

/// Returns whether the scenario is valid and the guarantee analysis covers it.
pub(super) fn is_covered(scenario: &Scenario) -> bool {
    // The analysis ignores the end of the run, and finding the default end takes a simulation.
    let scenario = Scenario { until: Some(Instant::ZERO + HORIZON), ..scenario.clone() };
    scenario.guarantee().is_ok_and(|guarantee| guarantee.is_covered())
}
