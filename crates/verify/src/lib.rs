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

/// Returns how many of its `full` number of generated cases a slow test should run: a fifth with
/// `LEASELINE_CASES=sample`, which `./dev test` sets, and otherwise all.
pub fn cases<T: From<u8> + std::ops::Div<Output = T>>(full: T) -> T {
    let is_sample = std::env::var_os("LEASELINE_CASES").is_some_and(|value| value == "sample");
    if is_sample { full / T::from(5) } else { full }
}

/// Compiles and runs the README's example.
#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;
