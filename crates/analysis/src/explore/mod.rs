//! Rates a design: can any of its runs do harm?
//!
//! Only the [guarantee analysis](crate::guarantee) can call a design protected. The
//! search supplies counterexamples for the other designs, and cross-checks the analysis.
//!
//! A *schedule* is the scenario plus a few *moves*. A move injects a single fault: it pauses
//! or crashes a process, delays, drops or duplicates a message, or cuts a link. Start times and
//! extra instances of a client are not part of a design, so a schedule may change them freely.
//!
//! The search has four parts, which run in this order:
//!
//! 1. *Races* (`race`) hold one read or write back while a rival client takes over.
//! 2. Every single move is tried at every duration that matters (`candidates`, `durations`).
//! 3. Promising single moves are extended to pairs (`systematic`).
//! 4. Random schedules combine several moves (`fuzzer`).
//!
//! [`Analyze::explore`](crate::Analyze::explore) runs the whole search in one call. Use an
//! [`Explorer`] to run it in slices or on several threads.
//!
//! The modules are floors, and each uses only those before it: `schedule`, `execute`, `search`,
//! `minimize` and `answer`.

mod answer;
mod execute;
mod minimize;
mod schedule;
mod search;

pub use answer::assumption::TestedAssumption;
pub use answer::conclusion::{Attack, Conclusion};
pub use answer::coverage::{Coverage, format_count};
pub use answer::explorer::{Explorer, Phase};
pub use answer::trial::{Trial, Writes};
pub use schedule::design::{covers_each_resource, design_of, finished_work, is_covered};
pub use schedule::lineup::without_faults;
pub use schedule::options::{Budget, Clocks, FaultBounds, Options};
pub use search::task::SearchTask;
pub use search::waiter::ImpatientWaiter;
