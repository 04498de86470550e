//! Tests every reason in a report against raw records and fresh reruns.
//!
//! The checks use neither the `History` queries nor the reruns from which the reasons were made.
//! Each matches on a kind of reason without a wildcard, so a new kind does not compile without one.

mod figure;
mod generate;
mod records;
mod run;

pub use figure::check_figures;
pub use generate::{crowded_run, random_lock_design, random_run};
pub use run::{check_blame, check_run, fault_paths};
