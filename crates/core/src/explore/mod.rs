//! Searches a scenario's other schedules for harm, to tell a safe design from a lucky run.
//!
//! A *schedule* is the scenario plus one or two *moves*. A move injects a single fault: it pauses
//! or crashes a process, delays, drops or duplicates a message, or cuts a link.
//!
//! [`Scenario::explore`](crate::Scenario::explore) runs the whole search in one call. Use an
//! [`Explorer`] to run it in slices or on several threads.

mod answer;
mod counterexample;
mod describe;
mod driver;
mod families;
mod harness;
mod map;
mod moves;
mod options;
mod order;
mod points;
mod raft;
mod remedy;
mod runner;
mod search;
mod strategy;
mod sweep;

pub use answer::{Answer, Conclusion, Coverage};
pub use describe::format_count;
pub use driver::{Explorer, Phase, Task};
pub use map::{Cell, MapTarget, safety_map};
pub use options::{Bounds, Budget, Clocks, Options};
pub use remedy::{READ_FIRST_ID, Remedy};
