//! The discrete-event simulator, and the types that every other module shares.

pub mod copy;
pub mod id;
pub mod kernel;
pub mod protocol;
pub mod setting;
pub mod sort;
pub mod time;
pub(crate) mod time_format;
