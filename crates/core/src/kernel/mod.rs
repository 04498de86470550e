//! The discrete-event simulation: a queue of what is due, processes with clocks and pauses, links
//! with delays and faults. It is generic over what messages carry and what processes note, and
//! knows nothing of leases, tokens or resources.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod effect;
mod network;
mod process;
mod queue;
mod random;
mod readings;
mod record;
mod setup;
mod simulation;
mod throttle;

pub use effect::*;
pub use process::{Readings, TIMER_SLOTS, When};
pub(crate) use random::splitmix64;
pub use readings::readings_at;
pub use record::*;
pub use setup::*;
pub use simulation::*;
