//! Whether a lesson works: its marks are there when they are named, and its tasks can be solved and
//! are not solved from the start.

use crate::property::compare;
use crate::scenario::error::Place;
use crate::scenario::lesson::{Mark, Span, Task};
use crate::scenario::{Document, Run, patch};
use crate::time::Instant;
use crate::trace::What;

/// Everything wrong with a document's lesson that only running it can show.
pub fn verify_lesson(document: &Document) -> Vec<String> {
    let mut wrong = Vec::new();
    for (n, step) in document.lesson.iter().flat_map(|lesson| &lesson.steps).enumerate() {
        let mut add = |what: String| wrong.push(format!("lesson.steps[{n}].{what}"));
        let shown = match &step.variant {
            Some(name) => document.variant(name),
            None => Ok(document.clone()),
        };
        let Ok(shown) = shown else { continue };
        let Ok(run) = shown.scenario.run() else { continue };
        let until = step.until.unwrap_or(run.plan.until());
        for (words, mark) in step.say.iter().flatten().filter_map(marked) {
            match appears(&run, mark) {
                None => add(format!("say: [{words}] points at what does not happen in this run")),
                Some(at) if at > until && step.task.is_none() => add(format!(
                    "say: [{words}] points at what happens at {at}, and the step shows time until \
                     {until} only"
                )),
                Some(_) => {}
            }
        }
        let Some(task) = &step.task else { continue };
        if is_solved(task, &run) {
            add("task: is solved from the start".to_owned());
        }
        if let Some(answer) = &task.answer {
            match patch::apply(&shown.value, answer, &Place::Root.key("answer")) {
                Err(errors) => add(format!("task.{errors}")),
                Ok(value) => {
                    match Document::from_value(value).and_then(|solved| solved.scenario.run()) {
                        Err(errors) => {
                            add(format!("task.answer: makes the scenario invalid: {errors}"))
                        }
                        Ok(run) if is_solved(task, &run) => {}
                        Ok(_) => add("task.answer: does not solve the task".to_owned()),
                    }
                }
            }
        }
    }
    wrong
}

fn is_solved(task: &Task, run: &Run) -> bool {
    compare(&task.expect, &run.report, &run.plan.run_info).is_empty()
}

fn marked(span: &Span) -> Option<(&str, &Mark)> {
    match span {
        Span::Mark(words, mark) => Some((words, mark)),
        Span::Text(_) | Span::Term(_) => None,
    }
}

/// When what a mark points at first appears; none: never.
fn appears(run: &Run, mark: &Mark) -> Option<Instant> {
    let mut records = run.trace.records.iter();
    match mark {
        Mark::Process(_) | Mark::Beliefs | Mark::Tokens => Some(Instant::ZERO),
        Mark::Instant(at) => Some(*at),
        Mark::Grant(n) => run.report.history.grants.get(n - 1).map(|grant| grant.at),
        Mark::Message(name) => records.find_map(|record| match record.what {
            What::Sent { label, .. } if label == name.label() => Some(record.at),
            _ => None,
        }),
        Mark::Pause(client, n) => {
            let pauses = &run.plan.run_info.pauses;
            let is_it = |number: u16| {
                let pause = &pauses[usize::from(number)];
                pause.place + 1 == *n && run.plan.run_info.name(pause.process) == client
            };
            records.find_map(|record| match record.what {
                What::PauseBegan { pause, .. } if is_it(pause) => Some(record.at),
                _ => None,
            })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What is wrong with a lesson of one step about a pause that is too long.
    fn wrong(step: &str) -> Vec<String> {
        let text = format!(
            r#"{{ "leaseline": 1, "until": "30s", "resources": [ {{ "name": "storage" }} ],
                "clients": [
                  {{ "name": "A", "steps": [ {{ "acquire": {{}} }}, {{ "work": "2s" }}, {{ "write": "a" }} ],
                     "pauses": [ {{ "at": "1s", "for": "15s" }} ] }},
                  {{ "name": "B", "starts": "2s", "steps": [ {{ "acquire": {{}} }}, {{ "write": "b" }} ] }} ],
                "lesson": {{ "steps": [ {step} ] }} }}"#
        );
        match Document::parse(&text) {
            Ok(document) => verify_lesson(&document),
            Err(errors) => errors.0.iter().map(ToString::to_string).collect(),
        }
    }

    const TASK: &str = r#""task": { "expect": { "stale_writes_accepted": 0 }, "answer":
        [ { "op": "replace", "path": "/clients/0/pauses/0/for", "value": "VALUE" } ] }"#;

    #[test]
    fn a_lesson_that_works_has_nothing_wrong() {
        let say = r#"{ "say": "[A freezes](A.pause#1), a *pause*.", "until": "5s" }"#;
        assert_eq!(wrong(say), [""; 0]);
        let task = TASK.replace("VALUE", "3s");
        assert_eq!(wrong(&format!(r#"{{ "say": "Shorten it.", {task} }}"#)), [""; 0]);
    }

    #[test]
    fn the_number_of_steps_is_limited() {
        let steps = [r#"{ "say": "Again." }"#; 101].join(",");
        assert_eq!(wrong(&steps), ["lesson.steps: may have at most 100 steps (found 101)"]);
    }

    #[test]
    fn a_task_must_be_open_and_its_answer_must_solve_it() {
        let task = TASK.replace("VALUE", "14s");
        let found = wrong(&format!(r#"{{ "say": "Shorten it.", {task} }}"#));
        assert_eq!(found, ["lesson.steps[0].task.answer: does not solve the task"]);
        let solved = TASK.replace("VALUE", "3s").replace("accepted\": 0", "accepted\": 1");
        let found = wrong(&format!(r#"{{ "say": "Shorten it.", {solved} }}"#));
        assert_eq!(found[0], "lesson.steps[0].task: is solved from the start");
    }

    #[test]
    fn a_question_has_a_right_answer_and_a_mark_is_there() {
        let ask = r#"{ "say": "Well?", "ask": [ { "answer": "no" } ] }"#;
        assert_eq!(wrong(ask), ["lesson.steps[0].ask: must have an answer that is \"right\""]);
        let late = wrong(r#"{ "say": "[B writes](B.write#1)", "until": "5s" }"#);
        assert!(late[0].contains("and the step shows time until 5s only"), "{late:?}");
        let never = wrong(r#"{ "say": "[so](grant#9)" }"#);
        assert!(never[0].contains("does not happen"), "{never:?}");
        let unknown = wrong(r#"{ "say": "[C](C)" }"#);
        assert!(unknown[0].contains("points at \"C\"; it can point at"), "{unknown:?}");
    }
}
