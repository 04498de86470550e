//! Checks that a lesson's link targets are visible, and that its tasks start unsolved but can be
//! solved.

use crate::property::compare;
use crate::scenario::error::Path;
use crate::scenario::lesson::{Mark, Span, Task};
use crate::scenario::{Document, Run, patch};
use crate::time::Instant;
use crate::trace::RecordKind;

/// Simulates each step of a document's lesson and returns the problems found.
pub fn verify_lesson(document: &Document) -> Vec<String> {
    let mut problems = Vec::new();
    for (n, step) in document.lesson.iter().flat_map(|lesson| &lesson.steps).enumerate() {
        let mut add = |message: String| problems.push(format!("lesson.steps[{n}].{message}"));
        let variant = match &step.variant {
            Some(name) => document.variant(name),
            None => Ok(document.clone()),
        };
        let Ok(variant) = variant else { continue };
        let Ok(run) = variant.scenario.run() else { continue };
        let until = step.until.unwrap_or(run.plan.until());
        for (label, mark) in step.say.iter().flatten().filter_map(as_mark) {
            match first_appearance(&run, mark) {
                None => add(format!("say: [{label}] refers to an event that does not happen")),
                Some(at) if at > until && step.task.is_none() => add(format!(
                    "say: [{label}] refers to an event at {at}, but the step ends at {until}"
                )),
                Some(_) => {}
            }
        }
        let Some(task) = &step.task else { continue };
        if is_solved(task, &run) {
            add("task: is already solved".to_owned());
        }
        if let Some(answer) = &task.answer {
            match patch::apply(&variant.value, answer, &Path::Root.key("answer")) {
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
    problems
}

fn is_solved(task: &Task, run: &Run) -> bool {
    compare(&task.expect, &run.report, &run.plan.run_info).is_empty()
}

fn as_mark(span: &Span) -> Option<(&str, &Mark)> {
    match span {
        Span::Mark(label, mark) => Some((label, mark)),
        Span::Text(_) | Span::Term(_) => None,
    }
}

/// Returns the time at which a mark's target first appears, if it ever does.
fn first_appearance(run: &Run, mark: &Mark) -> Option<Instant> {
    let mut records = run.trace.records.iter();
    match mark {
        Mark::Process(_) | Mark::Beliefs | Mark::Tokens => Some(Instant::ZERO),
        Mark::Instant(at) => Some(*at),
        Mark::Grant(n) => run.report.history.grants.get(n - 1).map(|grant| grant.at),
        Mark::Message(name) => records.find_map(|record| match record.kind {
            RecordKind::Sent { label, .. } if label == name.label() => Some(record.at),
            _ => None,
        }),
        Mark::Pause(client, n) => {
            let pauses = &run.plan.run_info.pauses;
            let is_target = |index: u16| {
                let pause = &pauses[usize::from(index)];
                pause.index + 1 == *n && run.plan.run_info.name(pause.process) == client
            };
            records.find_map(|record| match record.kind {
                RecordKind::PauseStarted { pause, .. } if is_target(pause) => Some(record.at),
                _ => None,
            })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the problems of a lesson with the given step, in a paused-holder scenario.
    fn problems(step: &str) -> Vec<String> {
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
    fn valid_lesson_has_no_problems() {
        let say = r#"{ "say": "[A freezes](A.pause#1), a *pause*.", "until": "5s" }"#;
        assert_eq!(problems(say), [""; 0]);
        let task = TASK.replace("VALUE", "3s");
        assert_eq!(problems(&format!(r#"{{ "say": "Shorten it.", {task} }}"#)), [""; 0]);
    }

    #[test]
    fn the_number_of_steps_is_limited() {
        let steps = [r#"{ "say": "Again." }"#; 101].join(",");
        assert_eq!(problems(&steps), ["lesson.steps: must have at most 100 steps (found 101)"]);
    }

    #[test]
    fn task_must_start_unsolved_and_be_solved_by_its_answer() {
        let task = TASK.replace("VALUE", "14s");
        let errors = problems(&format!(r#"{{ "say": "Shorten it.", {task} }}"#));
        assert_eq!(errors, ["lesson.steps[0].task.answer: does not solve the task"]);
        let solved = TASK.replace("VALUE", "3s").replace("accepted\": 0", "accepted\": 1");
        let errors = problems(&format!(r#"{{ "say": "Shorten it.", {solved} }}"#));
        assert_eq!(errors[0], "lesson.steps[0].task: is already solved");
    }

    #[test]
    fn checks_answers_and_mark_targets() {
        let ask = r#"{ "say": "Well?", "ask": [ { "answer": "no" } ] }"#;
        assert_eq!(problems(ask), ["lesson.steps[0].ask: must have an answer marked \"right\""]);
        let late = problems(r#"{ "say": "[B writes](B.write#1)", "until": "5s" }"#);
        assert!(late[0].contains("but the step ends at 5s"), "{late:?}");
        let never = problems(r#"{ "say": "[so](grant#9)" }"#);
        assert!(never[0].contains("does not happen"), "{never:?}");
        let unknown = problems(r#"{ "say": "[C](C)" }"#);
        assert!(unknown[0].contains("unknown target \"C\"; expected"), "{unknown:?}");
    }
}
