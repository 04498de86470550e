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
//! 2. Every single move is tried at every duration that matters (`families`, `sweep`).
//! 3. Promising single moves are extended to pairs (`search`).
//! 4. Random schedules combine several moves (`sampler`).
//!
//! [`Analyze::explore`](crate::Analyze::explore) runs the whole search in one call. Use an
//! [`Explorer`] to run it in slices or on several threads.

mod assumption;
mod conclusion;
mod counterexample;
mod coverage;
mod describe;
mod driver;
mod families;
mod harness;
mod illustration;
mod moves;
mod options;
mod order;
mod points;
mod progress;
mod race;
mod raft;
mod runner;
mod sampler;
mod search;
mod shortest;
mod staging;
mod strategy;
mod sweep;
mod trial;
mod waiter;

pub use assumption::TestedAssumption;
pub use conclusion::{Attack, Conclusion};
pub use coverage::{Coverage, format_count};
pub use driver::{Explorer, Phase, SearchTask};
pub use options::{Budget, Clocks, FaultBounds, Options};
pub use staging::without_faults;
pub use trial::{Trial, Writes, covers_each_resource, design_of, finished_work, is_covered};
pub use waiter::ImpatientWaiter;
