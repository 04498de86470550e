//! The built-in scenarios and lessons, and the judging and grading of their tasks.

pub mod gallery;
pub mod judge;
