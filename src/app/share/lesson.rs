//! Links for embedding a lesson from a given step, with or without solutions.

use crate::app::document::version::Source;
use crate::app::lesson::LessonPosition;
use crate::app::share::snippet::LinkTarget;
use leaseline_course::judge::{WorkBudget, requires_progress};
use leaseline_engine::scenario::link::{self, LinkError};
use leaseline_engine::scenario::{Document, Lesson, LessonStep};
use serde_json::Value;

impl Source {
    /// Returns a link target that starts the lesson at step index `first_step`.
    ///
    /// Without `include_answers`, even a gallery lesson is encoded in the link, because the
    /// gallery's copy has the answers.
    pub(crate) fn lesson_target(
        &self,
        first_step: usize,
        include_answers: bool,
    ) -> Result<LinkTarget, LinkError> {
        if include_answers && let Some(name) = self.lesson_name() {
            let position = LessonPosition { name: name.to_owned(), step: first_step + 1 };
            return Ok(LinkTarget::Lesson(position));
        }
        let value = self.lesson_json(first_step, include_answers);
        link::encode_lesson(&Document::from_value(value)?).map(LinkTarget::Link)
    }

    /// Returns the document with a lesson that starts at step index `first_step`.
    pub(in crate::app) fn lesson_json(&self, first_step: usize, include_answers: bool) -> Value {
        let mut value = self.document.value.clone();
        let Some(lesson) = &self.document.lesson else { return value };
        let Some(steps) = value.pointer_mut("/lesson/steps").and_then(Value::as_array_mut) else {
            return value;
        };

        if !include_answers {
            let mut budget = WorkBudget::task();
            for (step, json) in lesson.steps.iter().zip(steps.iter_mut()) {
                strip_answers(step, json, &mut budget);
            }
        }
        drop_steps_before(lesson, steps, first_step);

        // Judging needs a question's right answer and a playhead's target, so those stay in the
        // file. "Show me" must not reveal them.
        if !include_answers {
            value["lesson"]["show_me"] = false.into();
        }
        value
    }
}

/// Removes the steps before index `first_step` from `steps`, the JSON of `lesson`. The last step
/// always stays.
fn drop_steps_before(lesson: &Lesson, steps: &mut Vec<Value>, first_step: usize) {
    // Steps inherit the previous step's variant, so make it explicit on the new first step.
    if let Some(variant) = lesson.steps.get(first_step).and_then(|step| step.variant.clone())
        && let Some(Value::Object(step)) = steps.get_mut(first_step)
    {
        step.insert("variant".to_owned(), variant.into());
    }
    steps.drain(..first_step.min(steps.len() - 1));
}

/// Removes the answers of a step's tasks, and the claims about their outcomes.
///
/// Two keys default to what the answer does, so they are made explicit: `change`, the values that
/// the student may change, and `progress`, whether every client must finish its work.
fn strip_answers(step: &LessonStep, json: &mut Value, budget: &mut WorkBudget) {
    for (index, task) in step.tasks().enumerate() {
        if task.answer.is_none() {
            continue;
        }
        // The first task is under `task`, and the others are listed under `then`.
        let pointer = if index == 0 { "/task".to_owned() } else { format!("/then/{}", index - 1) };
        let Some(Value::Object(keys)) = json.pointer_mut(&pointer) else { continue };
        keys.shift_remove("answer");
        keys.shift_remove("claim");
        keys.insert("change".to_owned(), task.change.clone().into());
        keys.insert("progress".to_owned(), requires_progress(task, budget).into());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::document::version::built_in;

    #[test]
    fn gallery_lesson_is_linked_by_name() {
        let source = built_in("course/two-holders").source;
        let include_answers = true;
        let target = source.lesson_target(4, include_answers).unwrap();
        // The step at index 4 has the number 5.
        let position = LessonPosition { name: "two-holders".to_owned(), step: 5 };
        assert_eq!(target, LinkTarget::Lesson(position));
        let url = "https://a.example/?ui=min&lesson=two-holders&step=5";
        assert_eq!(target.url("https://a.example/", &["ui=min".to_owned()]), url);
    }

    #[test]
    fn stripping_the_answer_preserves_the_rest_of_a_task() {
        for entry in leaseline_course::gallery::course() {
            let source = built_in(entry.name).source;
            let steps = &source.document.lesson.as_ref().unwrap().steps;
            for (index, step) in steps.iter().enumerate().filter(|(_, step)| step.task.is_some()) {
                let include_answers = false;
                let LinkTarget::Link(link) = source.lesson_target(index, include_answers).unwrap()
                else {
                    panic!("a gallery link would reveal the answer");
                };
                let lesson = link::decode(&link).unwrap().lesson.unwrap();
                assert_eq!(lesson.steps.len(), steps.len() - index);
                let linked = &lesson.steps[0];
                let task = step.task.as_ref().unwrap();
                let linked_task = linked.task.as_ref().unwrap();
                assert_eq!(linked.variant, step.variant);
                assert_eq!(linked_task.change, task.change);
                assert_eq!(linked_task.hint, task.hint);
                assert_eq!(linked_task.answer, None);
            }
        }
    }
}
