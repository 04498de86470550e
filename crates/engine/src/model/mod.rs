//! The simulated processes. They share only [`crate::sim`], so none can inspect another's state.

pub mod client;
pub mod raft;
pub mod resource;
pub mod service;
