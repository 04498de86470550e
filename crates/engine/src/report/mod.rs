//! The report of one run: everything that `run --json` prints and the page shows.
//!
//! Three things tell a run: the [`Headline`], the [`table`] of writes and the events of its [`story`].
//! Their facts are values, which `wording` puts into words.

mod cause;
mod circumstance;
mod cut_off;
pub mod evidence;
mod facts;
mod finding;
mod hindrance;
mod json;
mod key_records;
mod missing;
mod outcome;
#[cfg(test)]
mod parity_tests;
mod raft;
mod run;
mod story;
mod subject;
mod summary;
pub mod table;
mod tally;
#[cfg(test)]
mod tests;
mod wait;
mod warning;
mod wording;

pub use cause::{Cause, CauseKind};
pub use cause::{Topic, main_causes};
pub use cut_off::CutOff;
pub use finding::Finding;
pub use json::ReportHeader;
pub use missing::{Fate, MissingWrites, Stop};
pub use raft::LeaderChange;
pub use run::{Overlap, Report};
pub use story::{Event, story};
pub use subject::Focus;
pub use tally::{Failure, Piece, PieceState, Stage, Tally};
pub use wait::{IdleWaiter, Wait, WaitPart, WaitState};
pub use warning::{Warning, WarningKind};
pub use wording::{Cells, Harm, Headline};
