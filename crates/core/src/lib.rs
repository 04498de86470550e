//! A deterministic simulator of leases, process pauses and fencing tokens.
//!
//! Client A acquires a 10-second lease, then pauses for 15 seconds. The lease expires, and B
//! acquires it and writes. A wakes up, unaware of the pause, and writes too. Only a fencing token
//! keeps A from overwriting B's data:
//!
//! ```
//! use leaseline::scenario::Check;
//! use leaseline::{Rating, Document, Options, Verdict};
//!
//! let mut scenario = Document::parse(r#"{
//!     "leaseline": 1,
//!     "service": { "ttl": "10s" },
//!     "resources": [{ "name": "storage", "check": "none" }],
//!     "clients": [
//!         { "name": "A", "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
//!           "pauses": [{ "at": "1s", "for": "15s" }] },
//!         { "name": "B", "starts": "11s", "steps": [{ "acquire": {} }, { "write": "b" }] }
//!     ]
//! }"#)?.scenario;
//!
//! // Without fencing, the storage accepts A's stale write.
//! assert_eq!(scenario.run()?.report.verdict, Verdict::Harmful);
//!
//! // With fencing, it rejects the write.
//! scenario.resources[0].check = Some(Check::Token.into());
//! assert!(scenario.run()?.report.is_clean());
//!
//! // That was not luck: no other single pause, delay or crash does harm either.
//! let conclusion = scenario.explore(Options::default().with_moves(1))?;
//! assert_eq!(conclusion.rating, Rating::Protected);
//! # Ok::<(), leaseline::Errors>(())
//! ```
//!
//! The two rules behind this, with no simulator around them, are in [`textbook`].
//!
//! # Entry points
//!
//! | To | Call | Which returns |
//! |---|---|---|
//! | Read a scenario file | [`Document::parse`] | A [`Scenario`], its variants and its [`Expectation`] |
//! | Simulate one run | [`Scenario::run`] | A [`Run`], whose [`Report`] has a [`Verdict`] and [`Finding`]s |
//! | See what a resource ends up with | [`Run::final_data`] | Its values |
//! | Test that run | [`Run::check`] | Each [`Mismatch`] with the expectation |
//! | Ask whether it was luck | [`Scenario::explore`] | A [`Conclusion`], with a counterexample if there is one |
//!
//! The [`scenario`] module has the types that make up a scenario. Invalid input gives [`Errors`],
//! each with a path and an [`ErrorKind`].
//!
//! Availability figures and fixes are in the crate `leaseline-design`, and the built-in scenarios are
//! in `leaseline-course`.
//!
//! # Stability
//!
//! Semantic versioning covers what this documentation shows. The hidden items are public only for
//! the page, the command line tool and the tests, and may change in any release.
//!
//! Results are `#[non_exhaustive]`. The structs in [`scenario`] can be written as literals instead,
//! but gain a field with each new key of the format, so end a literal with `..Default::default()`
//! where there is a default. A [`Step`](scenario::Step) has none: make it with `Step::from(action)`.

#![warn(clippy::missing_errors_doc)]

pub mod scenario;
pub mod textbook;

/// Compiles and runs the README's example.
#[cfg(doctest)]
#[doc = include_str!("../../../README.md")]
struct Readme;

// ARCHITECTURE.md describes these modules.
#[doc(hidden)]
pub mod analysis;
#[doc(hidden)]
pub mod check;
mod codec;
#[cfg(test)]
mod fixtures;
#[doc(hidden)]
pub mod model;
#[doc(hidden)]
pub mod report;
#[doc(hidden)]
pub mod run;
#[doc(hidden)]
pub mod sim;
#[doc(hidden)]
pub mod trace;
#[doc(hidden)]
pub mod verdict;

// Reading a scenario.
#[doc(inline)]
pub use {
    scenario::{Document, Error, ErrorKind, Errors, Scenario, Variant},
    sim::time::{Duration, Instant, Offset, TimeRange},
};

// Running it.
#[doc(inline)]
pub use {
    report::{
        Cause, CauseKind, Event, Fate, Finding, Headline, MissingWrites, Overlap, Report, Warning,
        table,
    },
    run::Run,
    sim::id::{FencingToken, ProcessId, RecordId},
    sim::protocol::{Outcome, Reason},
    trace::history::Operation,
    verdict::{FindingId, Metric, Metrics, Rating, Severity, Verdict},
};

// Checking the run.
#[doc(inline)]
pub use run::Mismatch;
#[doc(inline)]
pub use scenario::{
    AvailabilityLimits, Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader,
    ExpectedRead, ExpectedWrite, Protection,
};

// Exploring the design.
#[doc(inline)]
pub use analysis::explore::{
    Budget, Clocks, Conclusion, Coverage, FaultBounds, Options, TestedAssumption,
};
