//! Combines design changes until the guarantee analysis covers every access.
//!
//! Trying every subset would take exponential time. Instead, the planner applies all changes that
//! could help, and then drops each change that the analysis does not need.
//!
//! An *access* is a read or write, and a design is *covered* if the analysis proves all of them
//! safe. The *catalog* lists the candidate changes, least invasive first. Each proposal is built
//! around one *main change*, and the others in it are only there to make that change work.

use std::collections::{BTreeMap, BTreeSet};

use leaseline_analysis::Analyze as _;
use leaseline_analysis::cause::blamed_key;
use leaseline_analysis::explore::{Explorer, covers_each_resource, is_covered};
use leaseline_engine::run::compile;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::Duration;

use crate::remedy::catalog::{self, Candidate, Role};
use crate::remedy::editor::{Editor, preserve_kinds, uses_lock};
use crate::remedy::{library, undo};

/// A changed design that has yet to be simulated. Its texts are in Markdown.
#[derive(Clone, Debug)]
pub(crate) struct Proposal {
    /// The identifier of the main change.
    pub(crate) id: &'static str,
    pub(crate) title: String,
    /// A lowercase phrase for a list of changes.
    pub(crate) label: String,
    /// A sentence on how to make the main change, if the title does not suffice.
    pub(crate) note: Option<String>,
    pub(crate) scenario: Scenario,
}

impl Proposal {
    /// Creates a proposal whose title says everything.
    pub(crate) fn new(id: &'static str, title: String, scenario: Scenario) -> Self {
        let label = format!("“{title}”");
        Self { id, title, label, note: None, scenario }
    }

    /// Returns this proposal together with each change that has `role`, unless that change costs it
    /// its protection.
    pub(crate) fn extensions(&self, role: Role) -> Vec<Self> {
        let Ok(compiled) = compile(&self.scenario) else { return Vec::new() };
        let planner = Planner {
            scenario: &self.scenario,
            resources: vec![0],
            ttl: compiled.plan.ttl,
            is_blocked: false,
            fault_length: Duration::ZERO,
        };
        let protects = is_covered(&self.scenario);
        // A second way to keep the lease would make the first pointless.
        let is_redundant = |id| {
            id == self.id || [id, self.id].iter().all(|id| catalog::has_role(id, Role::Mitigation))
        };
        let changes = planner.single_changes(&[role]).into_iter();
        changes
            .filter(|change| {
                !is_redundant(change.id) && (!protects || is_covered(&change.scenario))
            })
            .map(|change| Self {
                title: format!("{}. {}", self.title, change.title),
                label: format!("{} with {}", self.label, change.label),
                scenario: change.scenario,
                ..self.clone()
            })
            .collect()
    }
}

/// The wording of a change that was applied.
struct Wording {
    title: String,
    note: Option<String>,
    label: Option<&'static str>,
}

/// The result of applying a set of changes.
struct Applied {
    scenario: Scenario,
    /// The changes that had an effect.
    wordings: BTreeMap<Change, Wording>,
}

/// One candidate applied to one resource. Both fields are indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Change {
    candidate: usize,
    resource: usize,
}

/// A set of changes, which are applied in the order of the catalog.
type Changes = BTreeSet<Change>;

/// A test of how much of a design the analysis covers.
type Coverage = fn(&Scenario) -> bool;

/// How invasive a set of changes is. The fields are compared in order, and smaller is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// The highest catalog index of a guard or mitigation in the set, or 0 if it has none. Repairs
    /// to the existing design therefore come before new guards.
    worst_candidate: usize,
    change_count: usize,
}

struct RankedProposal {
    rank: Rank,
    proposal: Proposal,
}

/// Proposes changes to one design.
pub(crate) struct Planner<'a> {
    pub(super) scenario: &'a Scenario,
    /// The indexes of the resources to protect, most urgent first. Never empty.
    pub(super) resources: Vec<usize>,
    /// The longest TTL, or `None` if leases never expire.
    pub(super) ttl: Option<Duration>,
    /// Whether a client makes no progress even without faults.
    pub(super) is_blocked: bool,
    /// The longest fault that a longer lease or wait should outlast, or zero.
    pub(super) fault_length: Duration,
}

impl<'a> Planner<'a> {
    /// Returns a planner for `scenario`, whose design `explorer` has searched.
    pub(crate) fn new(scenario: &'a Scenario, explorer: &Explorer) -> Self {
        Self {
            scenario,
            resources: explorer.resources_by_urgency(),
            ttl: explorer.ttl(),
            is_blocked: explorer.is_blocked_without_faults(),
            fault_length: Duration::ZERO,
        }
    }

    /// Sizes the changes for a fault of the given length.
    pub(crate) fn outlasting(self, fault_length: Duration) -> Self {
        Self { fault_length, ..self }
    }

    /// Returns a proposal for each applicable change that has one of the roles, least invasive
    /// first. A proposal includes the other changes that its main change needs to protect the data.
    pub(crate) fn combinations(&self, roles: &[Role]) -> Vec<Proposal> {
        let mut ranked: Vec<RankedProposal> = Vec::new();
        for main_change in self.changes(roles) {
            let id = self.candidate(main_change).id;
            let is_proposed = ranked.iter().any(|other| other.proposal.id == id);
            if is_proposed || !self.has_effect(main_change) {
                continue;
            }

            // Take the first set of changes that gives a new design.
            for changes in self.sets_around(main_change) {
                let Some(proposal) = self.propose(main_change, &changes) else { continue };
                if ranked.iter().all(|other| other.proposal.scenario != proposal.scenario) {
                    ranked.push(RankedProposal { rank: self.rank(&changes), proposal });
                    break;
                }
            }
        }
        ranked.sort_by_key(|entry| entry.rank);
        ranked.into_iter().map(|entry| entry.proposal).collect()
    }

    /// Returns a proposal for each applicable change that has one of the roles, by itself. Changes
    /// that the library has a switch for come first, and the others are in catalog order.
    pub(crate) fn single_changes(&self, roles: &[Role]) -> Vec<Proposal> {
        let changes = self.changes(roles).into_iter();
        let mut proposals: Vec<_> = changes
            .filter(|change| self.is_most_urgent(*change))
            .filter_map(|change| self.propose(change, &Changes::from([change])))
            .collect();

        let preset = self.scenario.service.preset.as_ref().map(|library| library.preset);
        let has_switch = |proposal: &Proposal| {
            let entry = preset.and_then(|preset| preset.remedy(proposal.id));
            entry.is_some_and(|entry| !entry.sets.is_empty())
        };
        // `false` sorts before `true`.
        proposals.sort_by_key(|proposal| !has_switch(proposal));
        proposals
    }

    /// Returns the change that undoes the setting that the headline blames, if the user can make it.
    pub(crate) fn undo(&self) -> Option<Proposal> {
        let key = blamed_key(&self.scenario.explain().ok()?)?;
        let roles = [Role::Guard, Role::Support, Role::Mitigation, Role::Availability, Role::Undo];
        let changes = self.changes(&roles);
        undo::remedies_for(key).find_map(|id| {
            let mut matching = changes.iter().filter(|change| self.candidate(**change).id == id);
            matching.find_map(|&change| self.propose(change, &Changes::from([change])))
        })
    }

    /// Returns the sets of changes to propose for `main_change`, best first: one that covers the
    /// design, then one that covers each resource, and then the change by itself.
    fn sets_around(&self, main_change: Change) -> Vec<Changes> {
        let mut sets = Vec::new();
        sets.extend(self.minimal_covering_set(main_change, is_covered));
        if self.scenario.resources.len() > 1 && !covers_each_resource(self.scenario) {
            sets.extend(self.minimal_covering_set(main_change, covers_each_resource));
        }
        if self.is_blocked || self.is_most_urgent(main_change) {
            sets.push(Changes::from([main_change]));
        }
        sets
    }

    fn has_effect(&self, change: Change) -> bool {
        !self.apply(&Changes::from([change])).wordings.is_empty()
    }

    /// Returns whether a change applies to the most urgent resource.
    fn is_most_urgent(&self, change: Change) -> bool {
        change.resource == self.resources[0]
    }

    /// Applies `changes`. Returns `None` if they have no effect, or give an invalid scenario or one
    /// in which the lock service ignores part of the change.
    fn propose(&self, main_change: Change, changes: &Changes) -> Option<Proposal> {
        let Applied { scenario, wordings } = self.apply(changes);
        if wordings.is_empty() {
            return None;
        }
        // The compiler warns about each setting that has no effect. A rerun has shown the effect of an
        // undo, if only on one client.
        let adds_warning = warning_count(&scenario)? > warning_count(self.scenario)?;
        if adds_warning && self.role(main_change) != Role::Undo {
            return None;
        }

        // One change can apply to several resources under the same title.
        let mut titles: Vec<_> = wordings.values().map(|wording| wording.title.as_str()).collect();
        titles.dedup();
        let candidate = self.candidate(main_change);
        let mut proposal = Proposal::new(candidate.id, titles.join(". "), scenario);
        if let Some(label) = self.label(main_change, &wordings) {
            proposal.label = label;
        }
        proposal.note = wordings.values().find_map(|wording| wording.note.clone());
        Some(proposal)
    }

    /// Returns a short name for `main_change` and for any other guard that comes with it, or
    /// `None` if one of them has no such name.
    fn label(&self, main_change: Change, wordings: &BTreeMap<Change, Wording>) -> Option<String> {
        let is_other_guard = |change: &Change| {
            self.role(*change) == Role::Guard && change.candidate != main_change.candidate
        };
        let other_guards = wordings.keys().copied().filter(is_other_guard);
        let mut labels = Vec::new();
        for change in std::iter::once(main_change).chain(other_guards) {
            let own_label = wordings.get(&change).and_then(|wording| wording.label);
            labels.push(own_label.or(self.candidate(change).label)?);
        }
        labels.dedup();
        Some(labels.join(" with ").replace("{ttl}", &self.ttl_name()))
    }

    /// Returns the library's name for the TTL as Markdown code, or else the lock service's term.
    fn ttl_name(&self) -> String {
        let service = &self.scenario.service;
        match service.setting_name("ttl") {
            Some(name) => format!("`{name}`"),
            None => service.system.vocabulary.ttl.unwrap_or("lease").to_owned(),
        }
    }

    fn rank(&self, changes: &Changes) -> Rank {
        let affects_rank =
            |change: &&Change| matches!(self.role(**change), Role::Guard | Role::Mitigation);
        // The set is sorted by catalog index, so the last match is the worst.
        let worst = changes.iter().rfind(affects_rank);
        Rank {
            worst_candidate: worst.map_or(0, |change| change.candidate),
            change_count: changes.len(),
        }
    }

    /// Returns a minimal set of changes that passes `is_covered` and depends on `main_change`.
    fn minimal_covering_set(&self, main_change: Change, is_covered: Coverage) -> Option<Changes> {
        /// The roles of the changes to add to the main change, until the design is covered.
        const ESCALATION: [&[Role]; 3] = [&[], &[Role::Support], &[Role::Support, Role::Guard]];
        // A mitigation only makes harm less likely, so no proof depends on it.
        if self.role(main_change) == Role::Mitigation {
            return None;
        }

        let apply_with = |roles: &[Role]| {
            let mut changes = Changes::from_iter(self.changes(roles));
            changes.insert(main_change);
            self.apply(&changes)
        };
        let covered =
            ESCALATION.into_iter().map(apply_with).find(|applied| is_covered(&applied.scenario))?;
        let effective = covered.wordings.into_keys().chain([main_change]).collect();
        let changes = self.without_unneeded(effective, main_change, is_covered);

        // A change that frees the lock is needed even if the others alone cover the design.
        let mut others = changes.clone();
        others.remove(&main_change);
        let is_needed =
            self.role(main_change) == Role::Progress || !is_covered(&self.apply(&others).scenario);
        is_needed.then_some(changes)
    }

    /// Drops each change other than `main_change` without which the design is still covered.
    fn without_unneeded(
        &self,
        mut changes: Changes,
        main_change: Change,
        is_covered: Coverage,
    ) -> Changes {
        // Try to drop guards first, and later entries of the catalog before earlier ones.
        let mut extras: Vec<_> =
            changes.iter().rev().copied().filter(|extra| *extra != main_change).collect();
        extras.sort_by_key(|extra| self.role(*extra) != Role::Guard);
        for extra in extras {
            changes.remove(&extra);
            if !is_covered(&self.apply(&changes).scenario) {
                changes.insert(extra);
            }
        }
        changes
    }

    /// Applies each change in turn, and skips those that do not apply.
    fn apply(&self, changes: &Changes) -> Applied {
        let Self { scenario: original, is_blocked, fault_length, .. } = *self;
        let ttl = self.ttl.filter(|_| uses_lock(original));
        let mut applied = Applied { scenario: original.clone(), wordings: BTreeMap::new() };
        for &change in changes {
            // A change that does not apply may leave its edit half done, so it works on a copy.
            let mut edited = applied.scenario.clone();
            let mut editor = Editor {
                original,
                scenario: &mut edited,
                resource: change.resource,
                ttl,
                is_blocked,
                fault_length,
                stated_setting: None,
                note: None,
                label: None,
            };
            if let Some(title) = library::apply(self.candidate(change), &mut editor) {
                let Editor { note, label, .. } = editor;
                applied.wordings.insert(change, Wording { title, note, label });
                applied.scenario = edited;
            }
        }
        preserve_kinds(original, &mut applied.scenario);
        applied
    }

    /// Returns every change that has one of the roles, for the most urgent resource first.
    fn changes(&self, roles: &[Role]) -> Vec<Change> {
        let all = self.resources.iter().flat_map(|&resource| {
            (0..self.catalog().len()).map(move |candidate| Change { candidate, resource })
        });
        all.filter(|change| roles.contains(&self.role(*change))).collect()
    }

    fn role(&self, change: Change) -> Role {
        self.candidate(change).role
    }

    fn candidate(&self, change: Change) -> &'static Candidate {
        &self.catalog()[change.candidate]
    }

    fn catalog(&self) -> &'static [Candidate] {
        if self.scenario.group.is_some() { catalog::RAFT } else { catalog::LOCK }
    }
}

/// Returns the number of settings that have no effect, or `None` if the scenario is invalid.
fn warning_count(scenario: &Scenario) -> Option<usize> {
    // A wrong clock that has no effect causes a warning too. Leave that warning out, because a
    // change that makes a wrong clock irrelevant has worked.
    let mut scenario = scenario.clone();
    for clock in scenario.clocks_mut() {
        clock.offset = None;
        clock.steps.clear();
    }
    Some(compile(&scenario).ok()?.warnings.len())
}
