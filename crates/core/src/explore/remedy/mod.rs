//! Evaluates design changes by applying each to the scenario and searching the result.

mod lock;
mod patch;
mod raft;
mod safeguard;

use crate::explore::search::{Baseline, Search};
use crate::explore::{Answer, Bounds, Budget, Conclusion, Options, Task, format_count};
use crate::scenario::Scenario;
use crate::time::Duration;
use crate::trace::describe;
use lock::{Candidate, Site};

/// The [`Remedy::id`] of the change that makes clients read before they write.
pub const READ_FIRST_ID: &str = "reads";

/// A design change and its effect. For a protected design, the change removes a safeguard.
#[derive(Clone, Debug, PartialEq)]
pub struct Remedy {
    /// A stable identifier, such as `token`.
    pub id: &'static str,
    /// A short description, such as "Storage checks the token".
    pub title: String,
    /// The changed scenario.
    pub scenario: Scenario,
    /// The answer for the changed scenario.
    pub answer: Answer,
    /// The effect of the change, in one or two sentences.
    pub sentence: String,
    /// The share of schedules that do harm, in parts per million.
    harmful_ppm: u64,
}

impl Remedy {
    /// Returns the change as a JSON Patch (RFC 6902) against the scenario that was explored.
    pub fn patch(&self, original: &Scenario) -> serde_json::Value {
        patch::diff(original, &self.scenario)
    }

    /// Returns a sort key that puts the most effective remedy first.
    pub(super) fn rank(&self) -> impl Ord + use<> {
        (self.answer != Answer::Protected, self.answer != Answer::NotKnown, self.harmful_ppm)
    }
}

/// The evaluation of one design change.
#[derive(Debug)]
pub(super) struct Trial {
    id: &'static str,
    title: String,
    purpose: Purpose,
    search: Search,
    /// A search of the same design with read-modify-write clients, if that could expose harm.
    readers: Option<Search>,
    is_done: bool,
    /// The result, once the trial is done and if it is worth reporting.
    pub(super) result: Option<Remedy>,
}

#[derive(Clone, Copy, Debug)]
enum Purpose {
    /// Prevent harm. `pause_limit` is the shortest harmful pause before the change.
    Prevent { pause_limit: Option<Duration> },
    /// Let a blocked client make progress.
    Unblock,
    /// Show that a safeguard is needed. `condition` opens the resulting sentence.
    Weaken { condition: &'static str },
}

impl Search {
    /// Returns a trial for each remedy that applies to a harmful or blocked design.
    pub(super) fn remedy_trials(&self, options: &Options) -> Vec<Trial> {
        let scenario = &self.original().scenario;
        let harm = self.stats.nearest.as_ref().map(|nearest| nearest.harm);
        let candidates = match harm {
            Some(_) if scenario.group.is_some() => raft::REMEDIES,
            _ if scenario.resources.is_empty() => return Vec::new(),
            Some(_) => lock::REMEDIES,
            None if self.answer() == Answer::Blocked => lock::UNBLOCKING_REMEDIES,
            None => return Vec::new(),
        };
        let (resource, purpose) = match harm {
            Some(_) => (
                self.harmed_resource().unwrap_or(0),
                Purpose::Prevent { pause_limit: self.pause_limit() },
            ),
            None => (0, Purpose::Unblock),
        };
        let ttl = self.original().plan.ttl;
        let blocked = |search: &Self| search.baseline_run(Baseline::FaultFree).starved.clients();
        let trial = |candidate: &Candidate| {
            let mut changed = scenario.clone();
            let title = (candidate.apply)(&mut Site { scenario: &mut changed, resource, ttl })?;
            // A longer TTL calls for longer pauses.
            let max_duration =
                options.bounds(&changed).ok()?.max_duration.max(self.bounds.max_duration);
            let bounds = Bounds { max_duration, ..self.bounds };
            let search = Self::new(&changed, bounds, options.budget).ok()?;
            if !blocked(&search).difference(blocked(self)).is_empty() {
                return None;
            }
            let readers = safeguard::with_reads(&changed).and_then(|with_reads| {
                Self::new(&with_reads, Bounds { moves: 1, ..bounds }, options.budget).ok()
            });
            Some(Trial { readers, ..Trial::new(candidate.id, title, purpose, search) })
        };
        candidates.iter().filter_map(trial).collect()
    }

    /// Returns a trial for each safeguard that a protected design may depend on.
    pub(super) fn safeguard_trials(&self, budget: Budget) -> Vec<Trial> {
        let scenario = &self.original().scenario;
        let trial = |id, title, condition, weakened: Scenario| {
            let search = Self::new(&weakened, Bounds { moves: 1, ..self.bounds }, budget).ok()?;
            Some(Trial::new(id, title, Purpose::Weaken { condition }, search))
        };
        let reads = safeguard::with_reads(scenario).and_then(|with_reads| {
            let title = "Clients write without reading first".to_owned();
            trial(READ_FIRST_ID, title, "If they read first", with_reads)
        });
        safeguard::removals(scenario)
            .into_iter()
            .filter_map(|(id, title, weakened)| trial(id, title, "Without it", weakened))
            .chain(reads)
            .collect()
    }
}

impl Task for Trial {
    fn step(&mut self, records: u64) {
        if !self.search.is_done() {
            self.search.step(records);
        } else if let Some(readers) = &mut self.readers
            && !readers.is_done()
            && self.search.stats.harmful + readers.stats.harmful == 0
        {
            readers.step(records);
        } else {
            self.result = self.evaluate();
            self.is_done = true;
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
    fn new(id: &'static str, title: String, purpose: Purpose, search: Search) -> Self {
        let search = search.until_first_harm();
        Self { id, title, purpose, search, readers: None, is_done: false, result: None }
    }

    /// Returns the trial's result, or `None` if the remedy blocks a client or the removed safeguard
    /// is not needed.
    fn evaluate(&self) -> Option<Remedy> {
        let conclusion = self.search.conclusion();
        let Conclusion { answer, coverage, .. } = conclusion;
        let mut sentence = match self.purpose {
            Purpose::Prevent { pause_limit } => self.effect(conclusion, pause_limit)?,
            Purpose::Unblock => {
                format!("Every client can make progress. {}", self.effect(conclusion, None)?)
            }
            Purpose::Weaken { .. } if coverage.harmful == 0 => return None,
            Purpose::Weaken { condition } => {
                let verb = if coverage.harmful == 1 { "does" } else { "do" };
                let (harmful, total) =
                    (format_count(coverage.harmful), format_count(coverage.schedules));
                format!("{condition}, {harmful} of {total} schedules {verb} harm.")
            }
        };
        let harms_readers = self.readers.as_ref().is_some_and(|search| search.stats.harmful > 0);
        if harms_readers && !answer.is_harmful() {
            sentence.push_str(" It is not enough if clients read before they write.");
        }
        Some(Remedy {
            id: self.id,
            title: self.title.clone(),
            scenario: self.search.original().scenario.clone(),
            answer,
            sentence,
            harmful_ppm: coverage.harmful * 1_000_000 / coverage.schedules,
        })
    }

    fn effect(&self, conclusion: Conclusion, old_limit: Option<Duration>) -> Option<String> {
        let Conclusion { answer, coverage, sentence, .. } = conclusion;
        if answer.is_harmful()
            && let Some(old) = old_limit
            && let Some(new) = self.search.pause_limit().filter(|new| *new > old)
        {
            let (old, new) = (describe::duration(old), describe::duration(new));
            return Some(format!("Only raises the limit for this pause, from {old} to {new}."));
        }
        let n = format_count(coverage.schedules);
        Some(match answer {
            Answer::Blocked => return None,
            Answer::Protected if coverage.moves == 1 => {
                format!("Protects: none of {n} schedules does harm, with one fault at a time.")
            }
            Answer::Protected => format!("Protects: none of {n} schedules does harm."),
            Answer::NotKnown if coverage.moves >= coverage.bounds.moves => sentence,
            Answer::NotKnown if coverage.moves == 0 => {
                format!("None of {n} schedules does harm. There are too many to try.")
            }
            Answer::NotKnown => format!(
                "None of {n} schedules does harm. There are too many pairs of pauses, delays, \
                 losses and crashes to try them all."
            ),
            Answer::Unsafe => "Does not help: this run does harm.".to_owned(),
            Answer::Lucky => format!("Still does harm: {sentence}"),
        })
    }
}
