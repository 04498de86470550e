//! The built-in scenarios and lessons, and the judging and grading of their tasks.

pub mod csv;
pub mod gallery;
pub mod judge;
