//! Finds out in slices whether a design is protected, and what would protect it.

use crate::app::design::{DesignState, Proposal};
use leaseline::explore::{
    Answer, Bounds, Exploration, READS, Tested, Trial, grouped, sort_remedies,
};
use leaseline::scenario::Scenario;
use std::rc::Rc;

/// How many records the runs with one move may have, for the scenario and for each remedy. Where that
/// is too little, the harm that is shown need not be the nearest one.
const BUDGET: u64 = 60_000_000;
/// How many records the runs with pairs of moves may have. What is not known by then stays so.
const BUDGET_OF_PAIRS: u64 = 12_000_000;

/// The exploration of one scenario and its remedies. First every single move is tried, because that
/// is quick and gives an answer; then the remedies; and last pairs of moves, as far as the budget goes.
/// Where only a pair does harm, the remedies against that follow.
#[derive(Debug)]
pub(super) struct DesignSearch {
    part: Part,
    left: u64,
    has_news: bool,
    single: Exploration,
    pairs: Exploration,
    /// Remedies that are still to be tried, the next one last.
    open: Vec<Trial>,
    tested: Vec<Tested>,
    /// The scenario with each remedy, by the remedy's name.
    changed: Vec<(&'static str, Rc<Scenario>)>,
}

/// What is being tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd)]
enum Part {
    Single,
    Remedies,
    Pairs,
    RemediesOfPairs,
    Done,
}

impl DesignSearch {
    /// Begins with a scenario. None if it cannot be run.
    pub(super) fn new(scenario: &Scenario) -> Option<Self> {
        let bounds = Bounds::usual(scenario).ok()?;
        let exploration = |moves| Exploration::new(scenario, Bounds { moves, ..bounds }).ok();
        Some(Self {
            part: Part::Single,
            left: BUDGET,
            // Whether the run itself does harm is known at once.
            has_news: true,
            single: exploration(1)?,
            pairs: exploration(2)?,
            open: Vec::new(),
            tested: Vec::new(),
            changed: Vec::new(),
        })
    }

    /// Goes on for about so many records. Returns whether there is more to try.
    pub(super) fn step(&mut self, n_records: u64) -> bool {
        let goes_on = match self.part {
            Part::Single => self.single.step(n_records),
            Part::Remedies | Part::RemediesOfPairs => {
                self.open.last_mut().is_some_and(|trial| trial.step(n_records))
            }
            Part::Pairs => self.pairs.step(n_records),
            Part::Done => return false,
        };
        self.left = self.left.saturating_sub(n_records);
        if !goes_on || self.left == 0 {
            self.end_part();
            self.left = if self.part >= Part::Pairs { BUDGET_OF_PAIRS } else { BUDGET };
        }
        self.part != Part::Done
    }

    /// Whether everything was tried that the budget allows.
    pub(super) fn is_done(&self) -> bool {
        self.part == Part::Done
    }

    /// Whether a part has ended since the state was last asked for.
    pub(super) fn has_news(&self) -> bool {
        self.has_news
    }

    fn end_part(&mut self) {
        self.has_news = true;
        self.part = match self.part {
            Part::Single => {
                self.open = match self.single.answer() {
                    Answer::Protected => self.single.protections(),
                    _ => self.single.remedies(),
                };
                self.open.reverse();
                Part::Remedies
            }
            part @ (Part::Remedies | Part::RemediesOfPairs) => {
                let trial = self.open.pop();
                if let Some((one, trial)) = trial.and_then(|mut it| Some((it.result()?, it))) {
                    self.changed.push((one.id, Rc::new(trial.scenario().clone())));
                    self.tested.push(one);
                    sort_remedies(&mut self.tested);
                }
                part
            }
            Part::Pairs if self.does_harm_in_pairs() => {
                self.tested.clear();
                self.changed.clear();
                self.open = self.pairs.remedies();
                self.open.reverse();
                Part::RemediesOfPairs
            }
            Part::Pairs | Part::Done => Part::Done,
        };
        if self.part == Part::RemediesOfPairs && self.open.is_empty() {
            self.part = Part::Done;
        }
        if self.part == Part::Remedies && self.open.is_empty() {
            // What one move can do need not be done with two.
            let is_open = self.single.answer() == Answer::Protected;
            self.part = if is_open { Part::Pairs } else { Part::Done };
        }
    }

    fn does_harm_in_pairs(&self) -> bool {
        matches!(self.pairs.answer(), Answer::Lucky | Answer::Unsafe)
    }

    /// What is known so far.
    pub(super) fn state(&mut self) -> DesignState {
        self.has_news = false;
        // Until all pairs were tried, the answer is that for single moves.
        let tries_pairs = self.single.answer() == Answer::Protected && self.part >= Part::Pairs;
        let of_pairs = tries_pairs && self.pairs.answer() != Answer::NotKnown;
        let conclusion = if of_pairs { self.pairs.conclusion() } else { self.single.conclusion() };
        let tried = &conclusion.tried;
        let n = grouped(tried.schedules);
        let is_open = self.part == Part::Single && conclusion.answer == Answer::NotKnown;
        let still = match (self.part, conclusion.answer) {
            (Part::Single, Answer::Lucky) => Some(format!(
                "Still searching: a smaller change may be enough. {n} schedules so far."
            )),
            (Part::Pairs, Answer::Protected) => {
                let n = grouped(self.pairs.tried().schedules);
                Some(format!(
                    "Still trying pairs of disturbances. No harm in the first {n} schedules."
                ))
            }
            _ => None,
        };
        // What protects from one move is no remedy against two.
        let tested = match self.part == Part::Pairs && self.does_harm_in_pairs() {
            true => &[][..],
            false => &self.tested,
        };
        let proposal = |one: &Tested| {
            let (_, scenario) = self.changed.iter().find(|(id, _)| *id == one.id)?;
            Some(Proposal {
                id: one.id.to_owned(),
                title: one.title.clone(),
                answer: one.answer,
                sentence: one.sentence.clone(),
                scenario: scenario.clone(),
            })
        };
        let mut sentence = match is_open {
            true => format!("No harm in the first {n} schedules."),
            false => conclusion.sentence,
        };
        if conclusion.answer == Answer::Protected && tested.iter().any(|one| one.id == READS) {
            sentence.push_str(" That does not hold if clients read before they write.");
        }
        DesignState {
            answer: (!is_open).then_some(conclusion.answer),
            sentence,
            still,
            schedules: tried.schedules,
            harmful: tried.harmful,
            tried: tried.lines(),
            nearest: conclusion.nearest.map(Rc::new),
            compared: matches!(self.part, Part::Pairs | Part::Done),
            remedies: tested.iter().filter_map(proposal).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::version::built_in;

    fn searched(name: &str, variant: Option<&str>) -> DesignState {
        let source = built_in(name).source;
        let version = crate::app::Version::of(source, variant.map(str::to_owned)).unwrap();
        let mut search = DesignSearch::new(&version.scenario).unwrap();
        // Pairs of moves take too long for a test.
        while search.part != Part::Pairs && search.step(100_000) {}
        search.state()
    }

    #[test]
    fn what_protects_is_found_by_taking_it_away() {
        let protects = |name, variant| {
            let state = searched(name, variant);
            assert_eq!(state.answer, Some(Answer::Protected), "{name}");
            let remedies = state.remedies.into_iter();
            remedies.map(|it| (it.id, it.title, it.sentence)).collect::<Vec<_>>()
        };
        let keys = protects("external-api", Some("idempotent"));
        assert_eq!(keys.len(), 1, "{keys:?}");
        assert_eq!(keys[0].0, "idempotency-key");
        assert!(keys[0].2.starts_with("Without it, "), "{keys:?}");
        let versions = protects("fence-not-yet-raised", Some("compare and set"));
        assert!(versions.iter().any(|it| it.1.contains("compares the version")), "{versions:?}");
    }

    #[test]
    fn a_fence_protects_and_without_it_the_check_is_offered() {
        let state = searched("paused-holder", None);
        assert_eq!(state.answer, Some(Answer::Protected), "{}", state.sentence);
        let state = searched("paused-holder", Some("fencing off"));
        assert_eq!(state.answer, Some(Answer::Unsafe));
        let best = state.remedies.first().expect("something helps");
        assert_eq!(best.answer, Answer::Protected, "{}", best.title);
        let mut search = DesignSearch::new(&best.scenario).unwrap();
        while search.part == Part::Single && search.step(100_000) {}
        assert_eq!(search.state().answer, Some(Answer::Protected));
    }

    #[test]
    fn a_token_does_not_protect_those_who_read_before_they_write() {
        let state = searched("tokens-33-34", None);
        let reads = state.remedies.iter().find(|one| one.id == READS).expect("nobody reads");
        assert!(reads.sentence.starts_with("If they read first, "), "{}", reads.sentence);
        assert!(
            state.sentence.ends_with("if clients read before they write."),
            "{}",
            state.sentence
        );
    }

    /// The version check protects from any one disturbance. To offer to take it away would be wrong then.
    #[test]
    fn where_only_a_pair_does_harm_remedies_are_sought_against_that() {
        let text = r#"{ "leaseline": 1, "service": { "ttl": "1s" },
            "resources": [ { "name": "storage", "check": "version" } ],
            "clients": [
              { "name": "A", "steps": [ { "acquire": {} }, { "read": {} }, { "check": "service" }, { "write": "a" } ] },
              { "name": "B", "starts": "1s", "steps": [ { "acquire": {} }, { "read": {} }, { "write": "b" } ] } ] }"#;
        let scenario = &leaseline::scenario::Document::parse(text).expect("it is valid").scenario;
        let mut search = DesignSearch::new(scenario).expect("it can be run");
        while search.part != Part::Pairs && search.step(100_000) {}
        let state = search.state();
        assert_eq!((state.answer, state.remedies.len()), (Some(Answer::Protected), 1));
        while !search.does_harm_in_pairs() && search.step(20_000) {}
        let state = search.state();
        assert_eq!((state.answer, state.remedies.len()), (Some(Answer::Lucky), 0));
        while search.part == Part::Pairs && search.step(20_000) {}
        assert_eq!(search.part, Part::RemediesOfPairs);
        while search.tested.is_empty() && search.step(100_000) {}
        let state = search.state();
        assert_eq!(
            (state.remedies[0].id.as_str(), state.remedies[0].answer),
            ("token", Answer::Protected)
        );
    }

    /// The nearest harm of this scenario is found late: a smaller budget showed another one.
    #[test]
    fn the_budget_is_enough_for_every_single_move() {
        let scenario = &leaseline::scenario::Document::parse(
            leaseline::scenario::gallery_entry("stop-before-expiry").unwrap().json,
        )
        .unwrap()
        .scenario;
        let mut search = DesignSearch::new(scenario).unwrap();
        while search.single.answer() == Answer::NotKnown {
            assert!(search.state().sentence.starts_with("No harm in the first "));
            search.step(20_000);
        }
        let still = search.state().still.expect("a nearer one may follow");
        assert!(still.starts_with("Still searching"), "{still}");
        while search.part == Part::Single && search.step(100_000) {}
        assert!(!search.single.step(1), "single moves are left");
        assert_eq!(search.state().still, None);
        let sentence = search.state().sentence;
        assert!(sentence.starts_with("Delay A's 11th write"), "{sentence}");
    }
}
