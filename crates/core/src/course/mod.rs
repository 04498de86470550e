//! Judging attempts at a lesson's tasks, verifying lessons, and grading solutions.

pub mod csv;
pub mod judge;
