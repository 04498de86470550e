//! A deterministic discrete-event simulator of processes, clocks, pauses and network faults.
//!
//! The kernel is generic over the message payload `P` and the note type `N`. It knows nothing about
//! leases, tokens or resources.

mod effect;
mod network;
mod process;
mod queue;
mod random;
mod readings;
mod record;
mod retransmission;
mod setup;
mod simulation;
mod throttle;
mod union;

pub(crate) use effect::{Effect, Wake};
pub use process::Readings;
pub use process::{TIMER_SLOTS, When, drifted};
pub(crate) use random::scramble_seed;
pub use random::splitmix64;
pub use readings::readings_at;
pub use record::{KernelRecord, KernelRecordKind, Label, LossCause, Observer};
pub(crate) use retransmission::MAX_BACKOFF;
pub(crate) use setup::{ClockStepSetup, Connections, RelayedRequest};
pub use setup::{
    FaultKind, FaultSetup, Hop, MessageFault, MessageFaultSetup, PauseSetup, ProcessSetup, Setup,
    Thread, ThrottleSlices,
};
pub(crate) use simulation::Kernel;
