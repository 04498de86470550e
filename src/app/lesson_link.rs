//! Lessons and exercises for course notes: from a step on, and without their answers if wanted.

use crate::app::snippet::LinkTarget;
use crate::app::version::Source;
use leaseline::scenario::link::{self, LinkError};
use leaseline::scenario::{Document, Lesson};
use serde_json::Value;

impl Source {
    /// What a frame must name to show the document's lesson from a step on, counted from 0. Without
    /// its answers, even a lesson of the gallery is in the link.
    pub(crate) fn lesson_target(
        &self,
        first: usize,
        answers: bool,
    ) -> Result<LinkTarget, LinkError> {
        if let (Some(name), true) = (&self.name, answers) {
            return Ok(LinkTarget::Lesson((name.clone(), first + 1)));
        }
        let mut value = self.document.value.clone();
        if let Some(lesson) = &self.document.lesson
            && let Some(steps) = value.pointer_mut("/lesson/steps").and_then(Value::as_array_mut)
        {
            shorten(lesson, steps, first);
            if !answers {
                steps.iter_mut().for_each(without_answer);
            }
        }
        link::encode_lesson(&Document::from_value(value)?).map(LinkTarget::Link)
    }
}

/// Leaves out the steps before one.
fn shorten(lesson: &Lesson, steps: &mut Vec<Value>, first: usize) {
    // A step that names no variant shows that of the step before.
    if let (Some(variant), Some(Value::Object(step))) =
        (lesson.steps.get(first).and_then(|step| step.variant.clone()), steps.get_mut(first))
    {
        step.insert("variant".to_owned(), variant.into());
    }
    steps.drain(..first.min(steps.len() - 1));
}

/// Replaces a task's answer by the places that it changes, because only those can be changed.
fn without_answer(step: &mut Value) {
    let Some(Value::Object(task)) = step.get_mut("task") else { return };
    let Some(Value::Array(answer)) = task.shift_remove("answer") else { return };
    let places = answer.iter().filter_map(|operation| operation.get("path").cloned()).collect();
    task.entry("change").or_insert(Value::Array(places));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::lesson::LESSONS;
    use crate::app::version::built_in;

    #[test]
    fn a_lesson_of_the_gallery_is_named() {
        let target = built_in("two-holders").source.lesson_target(4, true).unwrap();
        assert_eq!(target, LinkTarget::Lesson(("two-holders".to_owned(), 5)));
        let address = "https://a.example/?ui=min&lesson=two-holders&step=5";
        assert_eq!(target.address("https://a.example/", &["ui=min".to_owned()]), address);
    }

    #[test]
    fn without_its_answer_every_task_of_the_gallery_shows_and_allows_the_same() {
        for name in LESSONS {
            let source = built_in(name).source;
            let steps = &source.document.lesson.as_ref().unwrap().steps;
            for (n, step) in steps.iter().enumerate().filter(|(_, step)| step.task.is_some()) {
                let LinkTarget::Link(link) = source.lesson_target(n, false).unwrap() else {
                    panic!("the gallery's file has the answer");
                };
                let lesson = link::decode(&link).unwrap().lesson.unwrap();
                assert_eq!(lesson.steps.len(), steps.len() - n);
                let (linked, task) = (&lesson.steps[0], step.task.as_ref().unwrap());
                let linked_task = linked.task.as_ref().unwrap();
                assert_eq!((&linked.variant, &linked_task.change), (&step.variant, &task.change));
                assert_eq!((&linked_task.answer, &linked_task.hint), (&None, &task.hint));
            }
        }
    }
}
