//! A deterministic simulator of leases, process pauses and fencing tokens.
//!
//! Client A acquires a 10-second lease, then pauses for 15 seconds. The lease expires, and B
//! acquires it and writes. A wakes up, unaware of the pause, and writes too. Only a fencing token
//! keeps A from overwriting B's data:
//!
//! ```
//! use leaseline::{Answer, Check, Document, Options, Verdict};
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
//! assert_eq!(scenario.run()?.report.verdict, Verdict::Violated);
//!
//! // With fencing, it rejects the write.
//! scenario.resources[0].check = Some(Check::Token.into());
//! assert_eq!(scenario.run()?.report.verdict, Verdict::Safe);
//!
//! // That was not luck: no other single pause, delay or crash does harm either.
//! let conclusion = scenario.explore(Options { moves: 1, ..Options::default() })?;
//! assert_eq!(conclusion.answer, Answer::Protected);
//! # Ok::<(), leaseline::Errors>(())
//! ```
//!
//! Most programs need only [`Document::parse`], [`Scenario::run`], [`Scenario::explore`] and
//! [`Scenario::assess`].
//!
//! # Modules
//!
//! | Module | Contents |
//! |---|---|
//! | [`sim`] | The discrete-event simulator, with its times, ids and messages |
//! | [`model`] | The simulated clients, lock services, Raft groups and resources |
//! | [`trace`] | Recorded runs and the history derived from them |
//! | [`check`] | Monitors, findings, verdicts and explanations |
//! | [`scenario`] | The file format, validation, the built-in gallery and links |
//! | [`analysis`] | Answers about a design: guarantees, harmful schedules, causes and availability |
//! | [`course`] | Judging and grading attempts at a lesson's tasks |

#![warn(clippy::missing_errors_doc)]

pub mod analysis;
pub mod check;
mod codec;
pub mod course;
pub mod model;
pub mod report;
pub mod run;
pub mod scenario;
pub mod sim;
pub mod trace;

pub use analysis::explore::{Answer, Conclusion, Options};
pub use check::Verdict;
pub use model::resource::Check;
pub use report::{Headline, Report};
pub use run::Run;
pub use scenario::{Document, Errors, Scenario};
