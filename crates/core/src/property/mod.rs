//! What is wrong in a run: streaming monitors over records, the verdict, the report that says
//! it in sentences, and its comparison with what an author expected.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod expectation;
mod group;
mod linearizable;
mod monitors;
mod report;
#[cfg(test)]
pub(crate) mod trace_builder;

pub use expectation::*;
pub use group::{LeaderChange, is_linearizable};
pub use monitors::*;
pub use report::*;
