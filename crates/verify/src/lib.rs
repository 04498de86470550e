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

/// Counts generated cases, so that a law cannot pass by skipping them as invalid.
#[derive(Debug, Default)]
pub struct Validity {
    total: usize,
    invalid: usize,
}

impl Validity {
    /// Counts a case, and returns it if it is valid.
    pub fn keep<T, E>(&mut self, case: Result<T, E>) -> Option<T> {
        self.total += 1;
        self.invalid += usize::from(case.is_err());
        case.ok()
    }

    /// Asserts that there were cases, and that at most `percent` of them were invalid.
    #[track_caller]
    pub fn assert_at_most(&self, percent: usize) {
        let Self { total, invalid } = *self;
        assert!(
            total > 0 && invalid * 100 <= total * percent,
            "{invalid} of {total} cases were invalid"
        );
    }
}

/// Compiles and runs the README's example.
#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;
