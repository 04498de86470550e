//! Answers the page's questions in slices.

use crate::app::design::search::DesignSearch;
use crate::app::design::{Answered, MapQuestion, Question};

/// What the page asked, and how far the answers are. Whoever runs it decides how long a slice takes.
#[derive(Debug, Default)]
pub struct Explorer {
    /// The newest question about a map, until it is answered.
    map: Option<(u64, MapQuestion)>,
    search: Option<(u64, DesignSearch)>,
    rests: bool,
}

impl Explorer {
    /// Takes a question. One that cannot be read has no answer: the page asks no such thing.
    pub fn ask(&mut self, question: &str) {
        match Question::from_text(question) {
            Some((_, Question::Rest(rests))) => self.rests = rests,
            Some((number, Question::Map(map))) => self.map = Some((number, map)),
            Some((number, Question::Design(scenario))) => {
                self.search = DesignSearch::new(&scenario).map(|search| (number, search));
            }
            None => {}
        }
    }

    /// Whether there is something to do.
    pub fn is_busy(&self) -> bool {
        self.map.is_some() || self.search.is_some() && !self.rests
    }

    /// The answer to the question about a map, if one is open. These are quick, and wanted while
    /// something is dragged.
    pub fn map(&mut self) -> Option<String> {
        let (number, question) = self.map.take()?;
        Some(Answered::Map(question.cells()?).to_text(number))
    }

    /// Goes on with the search for about so many records. Returns whether there is more to try.
    pub fn step(&mut self, n_records: u64) -> bool {
        !self.rests && self.search.as_mut().is_some_and(|(_, search)| search.step(n_records))
    }

    /// Whether something was found out that should be told now: an answer, or what came of a remedy.
    pub fn has_news(&self) -> bool {
        self.search.as_ref().is_some_and(|(_, search)| search.has_news())
    }

    /// What is known about the design. When everything is, the search is over.
    pub fn design(&mut self) -> Option<String> {
        let (number, search) = self.search.as_mut()?;
        let answer = Answered::Design(search.state()).to_text(*number);
        if search.is_done() {
            self.search = None;
        }
        Some(answer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::version::built_in;
    use crate::app::{DesignState, Run};
    use leaseline::explore::{Answer, Cell, MapOf};
    use leaseline::property::Verdict;
    use leaseline::scenario::{Document, Scenario};
    use leaseline::time::Duration;
    use leaseline::trace::words::plain;
    use std::rc::Rc;

    fn unfenced() -> Rc<Scenario> {
        let source = built_in("paused-holder").source;
        Rc::new(source.document.variant("fencing off").unwrap().scenario)
    }

    /// The first answer about the design that satisfies a condition.
    fn answered(explorer: &mut Explorer, is_it: fn(&DesignState) -> bool) -> (u32, DesignState) {
        loop {
            explorer.step(100_000);
            let text = explorer.design().expect("it was asked");
            match Answered::from_text(&text) {
                Some((number, Answered::Design(state))) if is_it(&state) => return (number, state),
                Some((_, Answered::Design(_))) if explorer.is_busy() => {}
                other => panic!("the page cannot use this: {other:?}"),
            }
        }
    }

    #[test]
    fn the_page_reads_what_was_found_out_about_its_newest_question() {
        let mut explorer = Explorer::default();
        explorer.ask(&Question::Design(built_in("two-holders").scenario).to_text(1));
        explorer.step(1);
        explorer.ask(&Question::Design(unfenced()).to_text(2));
        let mut search = DesignSearch::new(&unfenced()).unwrap();
        while search.state().remedies.len() < 2 {
            search.step(100_000);
        }
        let read = answered(&mut explorer, |state| state.remedies.len() == 2);
        assert_eq!(read, (2, search.state()));
        assert_eq!(read.1.answer, Some(Answer::Unsafe));
        assert!(read.1.nearest.is_some());
    }

    #[test]
    fn when_everything_was_tried_there_is_nothing_to_do() {
        let text =
            r#"{ "leaseline": 1, "clients": [ { "name": "A", "steps": [ { "acquire": {} } ] } ] }"#;
        let alone = Document::parse(text).unwrap().scenario;
        let mut explorer = Explorer::default();
        explorer.ask(&Question::Design(Rc::new(alone)).to_text(1));
        while explorer.step(100_000) {}
        assert!(
            explorer.is_busy() && explorer.design().is_some(),
            "the last answer is still to be told"
        );
        assert!(!explorer.is_busy());
    }

    #[test]
    fn a_shorter_pause_has_a_limit_from_which_on_it_does_harm() {
        let mut lucky = Scenario::clone(&unfenced());
        lucky.clients[0].pauses[0].length = Duration::from_seconds(7);
        let mut explorer = Explorer::default();
        explorer.ask(&Question::Design(Rc::new(lucky.clone())).to_text(1));
        let is_final = |state: &DesignState| state.answer.is_some() && state.still.is_none();
        let (_, state) = answered(&mut explorer, is_final);
        assert_eq!(plain(&state.sentence), "Pause A 0.7 s longer and its stale write is accepted.");
        let (pause, limit) = state.limit(&lucky).expect("a longer pause does harm");
        assert_eq!((pause.client, pause.place), (0, 0));
        lucky.clients[0].pauses[0].length = limit;
        assert_eq!(Run::of(&lucky).unwrap().report.verdict, Verdict::Violated);
        assert_eq!(state.limit(&lucky), None, "it is as long now");
    }

    #[test]
    fn a_group_of_replicas_is_explored_as_a_lock_is() {
        let text = include_str!("../../../scenarios/read-index-waits.json");
        let mut explorer = Explorer::default();
        let scenario = Rc::new(Document::parse(text).unwrap().scenario);
        explorer.ask(&Question::Design(scenario).to_text(1));
        let (_, state) = answered(&mut explorer, |state| state.answer.is_some());
        assert_eq!(state.answer, Some(Answer::Protected), "{}", state.sentence);
        assert!(state.tried.iter().any(|line| line.contains("two replicas")), "{:?}", state.tried);
    }

    #[test]
    fn while_something_is_dragged_the_search_waits_and_the_map_does_not() {
        let mut explorer = Explorer::default();
        explorer.ask(&Question::Design(unfenced()).to_text(1));
        explorer.ask(&Question::Rest(true).to_text(2));
        assert!(!explorer.is_busy() && !explorer.step(1));
        let most = (Duration::from_seconds(12), Duration::from_seconds(16));
        let question = MapQuestion {
            scenario: unfenced(),
            of: MapOf::Pause { pause: (0, 0), over_ttl: false },
            sent: Vec::new(),
            most,
            size: (4, 2),
        };
        explorer.ask(&Question::Map(question.clone()).to_text(3));
        let (number, answer) = Answered::from_text(&explorer.map().unwrap()).unwrap();
        let Answered::Map(cells) = answer else { panic!("{answer:?}") };
        assert_eq!((number, cells.len()), (3, 8));
        assert_eq!(Some(&cells), question.cells().as_ref());
        assert!(cells.contains(&Cell::Harmful));
        explorer.ask(&Question::Rest(false).to_text(4));
        assert!(explorer.is_busy());
    }
}
