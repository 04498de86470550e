//! Leaseline: leases, pauses and fencing tokens on a timeline.
//!
//! The modules in reading order: [`time`] and [`id`] are the small types, `copy` copies,
//! [`setting`] describes settings; [`kernel`] is the simulation; [`protocol`] the words its processes speak;
//! [`lease`], [`resource`] and [`client`] are the processes, and [`raft`] the replicas of a register;
//! [`trace`] is what they leave behind; [`property`] finds what is wrong in it; [`scenario`] is the file
//! format and the gallery; [`explore`] runs other schedules of a scenario.

pub mod client;
mod codec;
mod copy;
pub mod explore;
pub mod id;
pub mod kernel;
pub mod lease;
pub mod property;
pub mod protocol;
pub mod raft;
pub mod resource;
pub mod scenario;
pub mod setting;
pub mod time;
pub mod trace;

pub use scenario::{Document, Run, Scenario};
