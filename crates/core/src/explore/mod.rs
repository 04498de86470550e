//! Runs other schedules of a scenario, to find out whether its design is protected or was lucky.
//!
//! A *schedule* is the scenario with a few [`Move`]s: a client is paused somewhere, a message is
//! late, lost or doubled, somebody crashes, a replica is cut off. An [`Exploration`] runs them in slices and can be asked
//! at any time for what it knows.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod answer;
mod base;
mod bounds;
mod families;
mod group;
mod map;
mod moves;
mod nearest;
mod occasions;
mod order;
mod remedy;
mod runner;
mod search;
mod sweep;
mod words;

pub use answer::*;
pub use bounds::{Bounds, Clocks};
pub use group::GroupMove;
pub use map::{Cell, MapOf, safety_map};
pub use moves::{Move, Start};
pub use remedy::{READS, Tested, Trial, sort_remedies};
pub use search::Exploration;
pub use words::grouped;
