//! What would prevent the harm: each remedy is applied to the scenario, run, and explored like it.

mod group;
mod patch;
mod protection;
mod registry;

use serde_json::Value;

use crate::client::OpKind;
use crate::explore::base::Base;
use crate::explore::families::Family;
use crate::explore::nearest::Nearest;
use crate::explore::sweep::Sweep;
use crate::explore::words::grouped;
use crate::explore::{Answer, Bounds, Exploration, Move};
use crate::scenario::Scenario;
use crate::time::{Duration, Instant};
use crate::trace::words;
pub(super) use group::said;
use registry::{Remedy, Site};

/// The trial in which those who write read before.
pub const READS: &str = "reads";

/// A remedy for one scenario, and its exploration.
#[derive(Debug)]
pub struct Trial {
    id: &'static str,
    title: String,
    scenario: Scenario,
    patch: Value,
    exploration: Exploration,
    /// The same with clients that read before they write, where nobody does and that may matter.
    readers: Option<Exploration>,
    /// From which length on the scenario's only pause does harm, without the remedy.
    limit_before: Option<Duration>,
    /// Of a trial that takes away what may protect: how its sentence begins.
    without: Option<&'static str>,
    /// Whether it is to let somebody work who never could.
    unblocks: bool,
}

/// What came of a remedy.
#[derive(Clone, Debug, PartialEq)]
pub struct Tested {
    /// Its name in the registry.
    pub id: &'static str,
    /// What is done: "Storage checks the token".
    pub title: String,
    /// What the scenario would be with it.
    pub answer: Answer,
    /// What came of it.
    pub sentence: String,
    /// The change, as a JSON Patch on the scenario.
    pub patch: Value,
    /// How many schedules were tried with it, and how many did harm.
    pub schedules: u64,
    pub harmful: u64,
}

impl Exploration {
    /// The remedies that can be tried against the harm found so far, or for whoever can never work, each as
    /// a scenario of its own.
    pub fn remedies(&mut self) -> Vec<Trial> {
        let scenario = self.bases[0].scenario.clone();
        let nearest = self.known.nearest.clone();
        let all = match scenario.group {
            _ if nearest.is_none() && self.answer() != Answer::Blocked => return Vec::new(),
            None if scenario.resources.is_empty() => return Vec::new(),
            None if nearest.is_none() => registry::FOR_THE_BLOCKED,
            None => registry::REMEDIES,
            Some(_) => group::REMEDIES,
        };
        let resource = nearest.as_ref().map_or(0, |nearest| self.harmed_resource(nearest));
        // Who asks for certain lengths gets no others.
        let is_chosen = Bounds::usual(&scenario).is_ok_and(|it| it.longest != self.bounds.longest);
        let limit_before = self.pause_limit();
        let ttl = self.bases[0].plan.ttl;
        let trial = |remedy: &Remedy| {
            let mut changed = scenario.clone();
            let title = (remedy.apply)(&mut Site { scenario: &mut changed, resource, ttl })?;
            let usual = Bounds::usual(&changed).ok()?;
            let longest = if is_chosen { Duration::ZERO } else { usual.longest };
            let bounds = Bounds { longest: longest.max(self.bounds.longest), ..self.bounds };
            let exploration = Self::new(&changed, bounds).ok()?;
            let patch = patch::difference(&scenario, &changed);
            let able = self.undisturbed[1].missing.anything();
            let keeps_from_work = exploration.undisturbed[1].missing.anything().without(able);
            let readers = protection::with_reads(&changed)
                .and_then(|reading| Self::new(&reading, Bounds { moves: 1, ..bounds }).ok());
            keeps_from_work.is_empty().then_some(Trial {
                id: remedy.id,
                title,
                scenario: changed,
                readers,
                patch,
                exploration,
                limit_before,
                without: None,
                unblocks: nearest.is_none(),
            })
        };
        all.iter().filter_map(trial).collect()
    }

    /// What may protect the scenario, each as the scenario without it.
    pub fn protections(&self) -> Vec<Trial> {
        let scenario = &self.bases[0].scenario;
        let bounds = Bounds { moves: 1, ..self.bounds };
        let trial = |(id, title, begins, without): (_, _, _, Scenario)| {
            Some(Trial {
                id,
                title,
                patch: patch::difference(scenario, &without),
                exploration: Self::new(&without, bounds).ok()?,
                scenario: without,
                readers: None,
                limit_before: None,
                without: Some(begins),
                unblocks: false,
            })
        };
        let taken_away = protection::taken_away(scenario).into_iter();
        let checks = taken_away.map(|(id, title, without)| (id, title, "Without it", without));
        let reads = protection::with_reads(scenario).map(|reading| {
            (READS, "Clients write without reading first".to_owned(), "If they read first", reading)
        });
        checks.chain(reads).filter_map(trial).collect()
    }

    fn harmed_resource(&self, nearest: &Nearest) -> usize {
        let scenario = &self.bases[0].scenario;
        if let Some(outside) = scenario.group.as_ref().and_then(|group| group.writes_to.as_ref()) {
            return scenario.resources.iter().position(|it| it.name == *outside).unwrap_or(0);
        }
        let written = nearest.harm.request.and_then(|request| {
            let program = &self.bases[0].plan.clients.get(request.client.index())?.program;
            program.iter().find_map(|op| match &op.kind {
                OpKind::Write(write) if op.n == request.n => Some(write.to.index()),
                _ => None,
            })
        });
        written.unwrap_or(0)
    }

    /// From which length on the scenario's only pause does harm, if a shorter one does none.
    fn pause_limit(&mut self) -> Option<Duration> {
        let Base { scenario, plan, .. } = &self.bases[0];
        let processes = plan.run_info.clients().chain(plan.run_info.nodes());
        let mut pauses = processes.flat_map(|process| {
            scenario.pauses(process.index()).iter().map(move |pause| (process, pause.length))
        });
        let (process, was) = pauses.next().filter(|_| pauses.next().is_none())?;
        let longest = Some(self.bounds.longest.micros());
        let first = Move::Resize { process, place: 0, was, length: was };
        let mut sweep =
            Sweep::new(Family { from: Instant::ZERO, last: Instant::ZERO, first, longest });
        // The shortest length that is tried.
        let least = if scenario.group.is_some() { 1000 } else { 1 };
        while let Some((one, ran)) = sweep.next(&mut self.runner, &mut self.bases[0], &[]) {
            if ran.harm.is_some() {
                // A harm that any pause does has no limit.
                return one.length().filter(|length| length.micros() > least);
            }
        }
        None
    }
}

impl Trial {
    /// Goes on exploring, as [`Exploration::step`] does.
    pub fn step(&mut self, n_records: u64) -> bool {
        self.exploration.step(n_records) || self.step_with_readers(n_records)
    }

    /// Goes on with clients that read before they write, until that does harm. Returns whether there is more
    /// to try.
    pub fn step_with_readers(&mut self, n_records: u64) -> bool {
        let does_harm = matches!(self.exploration.answer(), Answer::Lucky | Answer::Unsafe);
        let readers = self.readers.as_mut().filter(|it| !does_harm && it.tried().harmful == 0);
        readers.is_some_and(|it| it.step(n_records))
    }

    /// Its exploration, to go on with in another way.
    pub const fn exploration(&mut self) -> &mut Exploration {
        &mut self.exploration
    }

    /// The scenario with the remedy.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// What came of it so far; none if it prevents harm only because somebody can no longer work, or if
    /// what was taken away protects from nothing.
    pub fn result(&mut self) -> Option<Tested> {
        let conclusion = self.exploration.conclusion();
        let tried = conclusion.tried;
        let n = grouped(tried.schedules);
        let does_harm = matches!(conclusion.answer, Answer::Lucky | Answer::Unsafe);
        let harms_readers = self.readers.as_ref().is_some_and(|it| it.tried().harmful > 0);
        let mut sentence = match conclusion.answer {
            _ if self.without.is_some() && tried.harmful == 0 => return None,
            _ if let Some(begins) = self.without => {
                let verb = if tried.harmful == 1 { "does" } else { "do" };
                format!("{begins}, {} of {n} schedules {verb} harm.", grouped(tried.harmful))
            }
            Answer::Blocked => return None,
            Answer::Protected if tried.moves == 1 => format!(
                "Protects: none of {n} schedules does harm, with one disturbance at a time."
            ),
            Answer::Protected => format!("Protects: none of {n} schedules does harm."),
            // Longer pauses were not tried.
            Answer::NotKnown if tried.moves >= tried.bounds.moves => conclusion.sentence.clone(),
            Answer::NotKnown if tried.moves == 0 => {
                format!("None of {n} schedules does harm. There are too many to try.")
            }
            Answer::NotKnown => format!(
                "None of {n} schedules does harm. There are too many pairs of pauses, delays, losses and \
                 crashes to try them all."
            ),
            Answer::Lucky | Answer::Unsafe => {
                match (self.limit_before, self.exploration.pause_limit()) {
                    (Some(before), Some(after)) if after > before => format!(
                        "Only moves the limit for this pause, from {} to {}.",
                        words::duration(before),
                        words::duration(after)
                    ),
                    _ if conclusion.answer == Answer::Unsafe => {
                        "Does not help: this run does harm.".to_owned()
                    }
                    _ => format!("Still does harm: {}", conclusion.sentence),
                }
            }
        };
        if self.unblocks {
            sentence.insert_str(0, "Everybody can work then. ");
        }
        if harms_readers && !does_harm {
            sentence.push_str(" It is not enough if clients read before they write.");
        }
        Some(Tested {
            id: self.id,
            title: self.title.clone(),
            answer: conclusion.answer,
            sentence,
            patch: self.patch.clone(),
            schedules: tried.schedules,
            harmful: tried.harmful,
        })
    }
}

/// Puts what protects first, then that of which no harm is known, then what leaves the fewest
/// harmful schedules.
pub fn sort_remedies(tested: &mut [Tested]) {
    tested.sort_by_key(|one| {
        let rank = match one.answer {
            Answer::Protected => 0,
            Answer::NotKnown => 1,
            _ => 2,
        };
        (rank, one.harmful * 1_000_000 / one.schedules.max(1))
    });
}
