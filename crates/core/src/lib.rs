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
//! | [`scenario`] | The file format, validation, the built-in gallery and links |
//! | [`kernel`] | The discrete-event simulator: clocks, network, pauses and faults |
//! | [`client`], [`lease`], [`raft`], [`resource`] | The simulated processes |
//! | [`protocol`] | The messages that processes exchange and the events they record |
//! | [`trace`] | Recorded runs and the history derived from them |
//! | [`property`] | Monitors, findings, verdicts and explanations |
//! | [`guarantee`] | The analysis that decides whether a design is safe under any timing |
//! | [`availability`] | Failover time, outage and pause tolerance, and stuck locks |
//! | [`cause`] | Reruns that find the faults and settings behind a harmful run |
//! | [`explore`] | The search for harmful schedules |
//! | [`assessment`] | The report on a design: both answers, the fixes, and settings that meet a need |
//! | [`questionnaire`] | Building a scenario from three answers about a design |
//! | [`judge`] | Judging attempts at a lesson's tasks, and verifying lessons |
//! | [`csv`] | CSV fields that a spreadsheet cannot run as formulas |
//! | [`sort`] | Stable sorting that keeps WebAssembly modules small |
//! | [`time`], [`id`], [`setting`] | Basic types |

#![warn(clippy::missing_errors_doc)]

pub mod assessment;
pub mod availability;
pub mod cause;
pub mod client;
mod codec;
mod copy;
pub mod csv;
pub mod explore;
pub mod guarantee;
pub mod id;
pub mod judge;
pub mod kernel;
pub mod lease;
pub mod property;
pub mod protocol;
pub mod questionnaire;
pub mod raft;
pub mod resource;
pub mod scenario;
pub mod setting;
pub mod sort;
pub mod time;
pub mod trace;

pub use explore::{Answer, Conclusion, Options};
pub use property::{Headline, Report, Verdict};
pub use resource::Check;
pub use scenario::{Document, Errors, Run, Scenario};
