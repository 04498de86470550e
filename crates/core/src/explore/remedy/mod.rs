//! Proposes design changes, and evaluates each by analyzing and searching the changed scenario.

mod catalog;
mod combine;
mod editor;
mod guard;
mod lock;
mod outage;
mod patch;
mod raft;
mod safeguard;
mod trade_off;

use std::sync::Arc;

use crate::explore::progress::find_blocked;
use crate::explore::search::{Baseline, Search};
use crate::explore::{Answer, Bounds, Budget, Conclusion, Options, Task};
use crate::guarantee::store_caveat;
use crate::scenario::{Scenario, compile};
use crate::setting::keyword_enums;
use crate::time::Duration;
use crate::trace::describe;
use catalog::Role;
use combine::{Planner, Proposal, is_covered};
use outage::Outage;
use trade_off::OriginalDesign;

/// The [`Remedy::id`] of the change that makes clients read before they write.
pub const READ_FIRST_ID: &str = "reads";

keyword_enums! {
    /// The purpose of a design change.
    #[derive(serde::Serialize, serde::Deserialize)]
    pub enum RemedyKind {
        /// Ends or shortens an outage in the scenario's own run.
        Availability = "availability",
        /// Protects the data, or unblocks a client.
        Safety = "safety",
        /// Removes a safeguard from a protected design, to show that the safeguard is needed.
        Safeguard = "safeguard",
    }
}

/// A design change and its effect on both answers.
#[derive(Clone, Debug, PartialEq)]
pub struct Remedy {
    /// A stable identifier, such as `token`. A combination has the identifier of its main change.
    pub id: &'static str,
    /// The purpose of the change.
    pub kind: RemedyKind,
    /// A short description, such as "Storage checks the token".
    pub title: String,
    /// The changed scenario.
    pub scenario: Scenario,
    /// The answer for the changed scenario.
    pub answer: Answer,
    /// The effect on the safety of the data, in one or two sentences.
    pub sentence: String,
    /// The effect on availability, in whole sentences. Empty for a safeguard.
    pub availability: String,
}

impl Remedy {
    /// Returns the change as a JSON Patch (RFC 6902) against the scenario that was explored.
    pub fn patch(&self, original: &Scenario) -> serde_json::Value {
        patch::diff(original, &self.scenario)
    }

    /// Returns a sort key that puts the most effective remedy first.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        (
            self.kind,
            self.answer != Answer::Protected,
            self.id == READ_FIRST_ID,
            self.answer == Answer::Unsafe,
        )
    }
}

/// The evaluation of one design change.
#[derive(Debug)]
pub(super) struct Trial {
    id: &'static str,
    title: String,
    purpose: Purpose,
    /// The effect on the outage in the scenario's own run, if the change helps.
    improvement: Option<String>,
    /// The design to compare availability with, or `None` for a safeguard.
    original: Option<Arc<OriginalDesign>>,
    search: Search,
    is_done: bool,
    /// The result, once the trial is done and if it is worth reporting.
    pub(super) result: Option<Remedy>,
}

#[derive(Clone, Copy, Debug)]
enum Purpose {
    /// Prevent harm. `min_harmful_pause` is the shortest harmful pause before the change.
    Prevent { min_harmful_pause: Option<Duration> },
    /// End an outage. `old_answer` is the answer before the change.
    Recover { old_answer: Answer },
    /// Let a blocked client make progress.
    Unblock,
    /// Show that a safeguard is needed. `condition` opens the resulting sentence.
    Weaken { condition: &'static str },
}

impl Search {
    /// Returns a trial for each remedy for an outage or for unprotected data.
    pub(super) fn remedy_trials(&self, options: &Options) -> Vec<Trial> {
        let (scenario, ttl) = (&self.original().scenario, self.original().plan.ttl);
        let (answer, is_blocked) = (self.answer(), self.is_blocked_without_faults());
        let mut roles = Vec::new();
        if self.blocked.is_some() {
            roles.push(Role::Progress);
        }
        if answer != Answer::Protected && (answer != Answer::Blocked || is_blocked) {
            roles.extend([Role::Guard, Role::Support, Role::Mitigation]);
        }
        let purpose = match answer {
            Answer::Blocked => Purpose::Unblock,
            _ => Purpose::Prevent { min_harmful_pause: self.min_harmful_pause() },
        };
        let warning_count = |scenario: &Scenario| {
            // A change that makes a wrong clock irrelevant has worked.
            let mut scenario = scenario.clone();
            for clock in scenario.clocks_mut() {
                clock.offset = None;
                clock.steps.clear();
            }
            Some(compile(&scenario).ok()?.warnings.len())
        };
        let old_warning_count = warning_count(scenario);
        let original = OriginalDesign::new(scenario).map(Arc::new);
        let outage = Outage::of(scenario).filter(|outage| !outage.is_empty());
        let trial = |proposal: Proposal, purpose| {
            // A new warning means that the lock service ignores part of the change.
            if warning_count(&proposal.scenario) > old_warning_count {
                return None;
            }
            // A longer TTL calls for longer pauses.
            let max_duration =
                options.bounds(&proposal.scenario).ok()?.max_duration.max(self.bounds.max_duration);
            Trial::new(proposal, purpose, Bounds { max_duration, ..self.bounds }, options.budget)
                .map(|trial| Trial { original: original.clone(), ..trial })
        };
        let planner = Planner { scenario, resources: self.resources_by_urgency(), ttl, is_blocked };
        let mut trials: Vec<Trial> = Vec::new();
        if let Some(outage) = outage {
            trials.extend(planner.outage_proposals().into_iter().filter_map(|proposal| {
                let improvement = Some(outage.improvement(&proposal.scenario)?);
                Some(Trial {
                    improvement,
                    ..trial(proposal, Purpose::Recover { old_answer: answer })?
                })
            }));
        }
        for proposal in planner.proposals(&roles) {
            if trials.iter().all(|other| other.id != proposal.id) {
                let is_useful =
                    |trial: &Trial| answer != Answer::Blocked || trial.search.blocked.is_none();
                trials.extend(trial(proposal, purpose).filter(is_useful));
            }
        }
        trials
    }

    /// Returns a trial for each safeguard that a protected design may depend on.
    pub(super) fn safeguard_trials(&self, budget: Budget) -> Vec<Trial> {
        let scenario = &self.original().scenario;
        let trial = |proposal, condition| {
            Trial::new(proposal, Purpose::Weaken { condition }, self.bounds, budget)
        };
        let reads = safeguard::with_unfenced_reads(scenario).and_then(|scenario| {
            let title = "Clients write without reading first".to_owned();
            trial(Proposal { id: READ_FIRST_ID, title, scenario }, "If they read first")
        });
        let removals = safeguard::removals(scenario).into_iter();
        removals.filter_map(|proposal| trial(proposal, "Without it")).chain(reads).collect()
    }

    fn is_blocked_without_faults(&self) -> bool {
        // The search does not look for blocked clients if the scenario does harm. Check for them
        // here, because a token check that blocks them would still block them after a remedy.
        let checks_tokens = self.original().scenario.resources.iter().any(editor::checks_tokens);
        let blocked =
            self.blocked.or_else(|| checks_tokens.then(|| find_blocked(self.original()))?);
        blocked.is_some_and(|blocked| blocked.after_crash_of.is_none())
    }

    /// Returns whether a client gets its turn but has no write accepted, even without faults.
    fn loses_work(&self) -> bool {
        let starved = self.baseline_run(Baseline::FaultFree).starved;
        !starved.write.difference(starved.lock).is_empty()
    }

    /// Returns the index of each resource: the harmed one, the uncovered ones, then the others.
    fn resources_by_urgency(&self) -> Vec<usize> {
        let harmed = self.harmed_resource();
        let has_gap =
            |index| self.guarantee.gaps().any(|(access, _)| access.resource.index() == index);
        // The extra index stands for a Raft group's register, or for a design without resources.
        let mut resources: Vec<_> = (0..=self.original().scenario.resources.len()).collect();
        resources.sort_by_key(|&index| (harmed != Some(index), !has_gap(index)));
        resources
    }
}

impl Task for Trial {
    fn step(&mut self, records: u64) {
        if self.search.is_done() {
            self.result = self.evaluate();
            self.is_done = true;
        } else {
            self.search.step(records);
        }
    }

    fn is_done(&self) -> bool {
        self.is_done
    }

    fn schedules(&self) -> u64 {
        self.search.schedules()
    }
}

impl Trial {
    /// Starts a trial, or returns `None` if the changed scenario is invalid.
    fn new(proposal: Proposal, purpose: Purpose, bounds: Bounds, budget: Budget) -> Option<Self> {
        let Proposal { id, title, scenario } = proposal;
        // The search only cross-checks a design that the analysis covers.
        let budget = if is_covered(&scenario) { budget.divided_by(10) } else { budget };
        let search = Search::new(&scenario, bounds, budget).ok()?.until_first_harm();
        Some(Self {
            id,
            title,
            purpose,
            improvement: None,
            original: None,
            search,
            is_done: false,
            result: None,
        })
    }

    /// Returns the trial's result, or `None` if the change only keeps a client from writing, or if
    /// the removed safeguard is not needed.
    fn evaluate(&self) -> Option<Remedy> {
        let conclusion = self.search.conclusion();
        let answer = conclusion.answer;
        let sentence = match self.purpose {
            Purpose::Prevent { .. } if answer == Answer::NotKnown && self.search.loses_work() => {
                return None;
            }
            Purpose::Prevent { min_harmful_pause } => {
                self.describe_effect(conclusion, min_harmful_pause)
            }
            Purpose::Recover { old_answer }
                if old_answer != Answer::Blocked || self.search.blocked.is_some() =>
            {
                match answer {
                    _ if !self.search.guarantee.has_accesses() => String::new(),
                    Answer::Protected if old_answer == answer => {
                        "The data stays protected.".to_owned()
                    }
                    Answer::Lucky if old_answer == answer => {
                        "The data is still not protected.".to_owned()
                    }
                    Answer::Lucky => format!("Puts the data at risk: {}", conclusion.sentence),
                    _ => self.describe_effect(conclusion, None),
                }
            }
            Purpose::Unblock | Purpose::Recover { .. } => {
                format!(
                    "Every client can make progress. {}",
                    self.describe_effect(conclusion, None)
                )
            }
            Purpose::Weaken { condition } => match answer {
                Answer::Unsafe => format!("{condition}, this run does harm."),
                Answer::Lucky => format!("{condition}, another schedule does harm."),
                Answer::NotKnown => format!("{condition}, the guarantee no longer holds."),
                Answer::Protected | Answer::Blocked => return None,
            },
        };
        let scenario = self.search.original().scenario.clone();
        let kind = match self.purpose {
            Purpose::Recover { .. } => RemedyKind::Availability,
            Purpose::Prevent { .. } | Purpose::Unblock => RemedyKind::Safety,
            Purpose::Weaken { .. } => RemedyKind::Safeguard,
        };
        let change =
            self.original.as_ref().and_then(|original| original.describe_change(&scenario));
        let availability =
            self.improvement.iter().cloned().chain(change).collect::<Vec<_>>().join(" ");
        Some(Remedy {
            id: self.id,
            kind,
            title: self.title.clone(),
            scenario,
            answer,
            sentence,
            availability,
        })
    }

    fn describe_effect(&self, conclusion: Conclusion, old_limit: Option<Duration>) -> String {
        let Conclusion { answer, sentence, assumes, .. } = conclusion;
        if answer.is_harmful()
            && let Some(old) = old_limit
            && let Some(new) = self.search.min_harmful_pause().filter(|new| *new > old)
            && let (old, new) = (describe::duration(old), describe::duration(new))
            && old != new
        {
            return format!("Only raises the limit for this pause, from {old} to {new}.");
        }
        match answer {
            Answer::Protected => {
                let assumptions = match assumes.len() {
                    0 => String::new(),
                    1 => ", under 1 assumption".to_owned(),
                    count => format!(", under {count} assumptions"),
                };
                let caveat = safeguard::with_unfenced_reads(&self.search.original().scenario)
                    .map_or(
                        "",
                        |_| " The token check is not enough if clients read before they write.",
                    );
                let cost = if self.search.loses_work() {
                    " With this timing, a client gets no write accepted even without faults."
                } else {
                    ""
                };
                let Search { guarantee, .. } = &self.search;
                let limit = store_caveat(&self.search.original().plan, &guarantee.accesses);
                let scope = match guarantee.depends_on_timing {
                    true => "the data",
                    false => "against any pause or delay",
                };
                format!("Protects {scope}{assumptions}{limit}.{caveat}{cost}")
            }
            Answer::Blocked => format!("Leaves a client blocked: {sentence}"),
            Answer::NotKnown => sentence,
            Answer::Unsafe => "Does not help: this run does harm.".to_owned(),
            Answer::Lucky => format!("Still does harm: {sentence}"),
        }
    }
}
