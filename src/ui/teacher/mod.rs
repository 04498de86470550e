//! Tools for teachers: checking an exercise while it is written, and grading its solutions.

mod bar;
mod grade;
mod ready;

pub(crate) use bar::exercise_bar;
pub(crate) use grade::grade_dialog;
pub(crate) use ready::WhenReady;
