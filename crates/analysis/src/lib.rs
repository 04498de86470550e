//! Answers about a design, as opposed to the engine's verdict on one run.
//!
//! **This API is internal and unstable.** It serves the page, the command line tool and the other
//! crates of the workspace. Programs should depend on the crate `leaseline`.
//!
//! [`Analyze`] has the entry points. [`sweep`] gives the outcome for every position of one handle.

pub mod cause;
pub mod explore;
#[cfg(test)]
mod fixtures;
pub mod guarantee;
pub mod sweep;

use explore::{Conclusion, Explorer, Options};
use guarantee::Guarantee;
use leaseline_engine::{Errors, Run, Scenario};

/// The questions that a [`Scenario`] can be asked beyond its own run.
///
/// Every answer is deterministic, and fails only with the errors of an invalid scenario.
pub trait Analyze {
    /// Like [`Scenario::run`], but also finds the causes of any harm or long wait.
    fn explain(&self) -> Result<Run, Errors>;

    /// Analyzes the design without simulating it.
    fn guarantee(&self) -> Result<Guarantee, Errors>;

    /// Rates the design. Use an [`Explorer`] to do so in slices or on several threads.
    fn explore(&self, options: Options) -> Result<Conclusion, Errors>;
}

impl Analyze for Scenario {
    fn explain(&self) -> Result<Run, Errors> {
        Ok(cause::with_causes(self.run()?, self))
    }

    fn guarantee(&self) -> Result<Guarantee, Errors> {
        Guarantee::of(self)
    }

    fn explore(&self, options: Options) -> Result<Conclusion, Errors> {
        Ok(Explorer::new(self, options)?.finish())
    }
}
