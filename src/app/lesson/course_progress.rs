//! The steps of the built-in lessons that the student has solved.

use crate::app::lesson::OpenLesson;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The student's progress in each lesson, by gallery name. Browsers store its serialized form.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CourseProgress(BTreeMap<String, LessonScore>);

/// The student's progress in one lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LessonScore {
    /// The indices of the solved steps.
    pub solved: BTreeSet<usize>,
    /// The number of steps that have a task. Storing it saves parsing every lesson for the menu.
    pub total: usize,
}

impl LessonScore {
    /// Returns `true` if every task is solved.
    pub(crate) fn is_complete(&self) -> bool {
        self.solved.len() >= self.total
    }
}

impl CourseProgress {
    /// Returns the progress in a lesson, or `None` if none of its steps is solved.
    pub(crate) fn score(&self, lesson: &str) -> Option<&LessonScore> {
        self.0.get(lesson)
    }

    /// Records the current step of a built-in lesson, if the step is solved.
    pub(in crate::app) fn record(&mut self, lesson: &OpenLesson) {
        let Some(name) = lesson.source.lesson_name() else { return };
        if !lesson.is_solved() {
            return;
        }
        let score = self.0.entry(name.to_owned()).or_default();
        score.solved.insert(lesson.index());
        // The lesson may have had more steps on an earlier visit.
        score.solved.retain(|index| *index < lesson.steps().len());
        score.total = lesson.steps().iter().filter(|step| step.task.is_some()).count();
    }

    /// Adds the steps that were solved in another tab or on an earlier visit.
    pub(crate) fn merge(&mut self, other: Self) {
        for (name, LessonScore { solved, total }) in other.0 {
            let empty = LessonScore { solved: BTreeSet::new(), total };
            self.0.entry(name).or_insert(empty).solved.extend(solved);
        }
    }
}
