//! Test support shared by the workspace: input generators and reference implementations.

pub mod advice;
pub mod brute_force;
pub mod conformance;
#[cfg(not(target_arch = "wasm32"))]
pub mod drawing;
pub mod files;
pub mod fingerprints;
pub mod fixtures;
#[cfg(not(target_arch = "wasm32"))]
pub mod fuzz;
pub mod guarantees;
pub mod hostile_links;
pub mod raft_schedules;
pub mod random;
pub mod reasons;
pub mod reports;
#[cfg(not(target_arch = "wasm32"))]
pub mod strategy;
