//! Puts the facts of a report into words. Nothing here reads the trace, or decides what happened.
//!
//! Most functions return a *clause*: a sentence without its capital letter and final period.

mod circumstance;
mod evidence;
mod finding;
mod harm;
mod headline;
mod hindrance;
mod outcome;
mod stop;
mod table;

pub use harm::Harm;
pub(super) use harm::harms;
pub use headline::Headline;
pub use table::Cells;
