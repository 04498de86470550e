//! Tools for teachers: checking an exercise while it is written, and grading its solutions.

mod bar;
mod grade;

pub(crate) use bar::exercise_bar;
pub(crate) use grade::grade_card;
