//! A deterministic simulator of leases, process pauses and fencing tokens.
//!
//! Client A acquires a 10-second lease, and is paused for 15 seconds. The lease expires, and B
//! acquires it and writes. A wakes up, unaware of the pause, and writes too. Only a fencing token
//! keeps A from overwriting B's data:
//!
//! ```
//! use leaseline::{Check, Client, Decision, Scenario, Verdict, secs};
//!
//! let story = |check| {
//!     Scenario::with_lease(secs(10))
//!         .resource("storage", check)
//!         .client(Client::new("A").acquire().pause(secs(15)).write("a"))
//!         .client(Client::new("B").starts_at(secs(11)).acquire().write("b"))
//! };
//!
//! // If the storage checks nothing, it accepts A's stale write.
//! assert_eq!(story(Check::None).run()?.verdict(), Verdict::Harmful);
//!
//! // If it checks tokens, it rejects the write.
//! let run = story(Check::Token).run()?;
//! assert_eq!(run.writes()[1].client, "A");
//! assert_eq!(run.writes()[1].decision, Decision::Rejected);
//!
//! // That was not luck. Otherwise, this would panic with a run that does harm.
//! story(Check::Token).explore()?.assert_protected();
//! # Ok::<(), leaseline::Error>(())
//! ```
//!
//! A [`Scenario`] answers three questions:
//!
//! | Question | Call | Answer |
//! |---|---|---|
//! | Did this run do harm? | [`Scenario::run`] | a [`Run`] with a [`Verdict`] |
//! | Did its work get done? | [`Run::made_progress`] | yes or no; see also [`Run::longest_wait`] |
//! | Could any run do harm? | [`Scenario::explore`] | an [`Exploration`] with a [`Rating`] |
//!
//! Time is simulated, and the same scenario always gives the same answers. They are about a model
//! of your design: none of your own code runs.
//!
//! Steps are methods of [`Client`], and faults are methods of [`Scenario`]. For the rest:
//!
//! | To model | Call |
//! |---|---|
//! | a real lock service, or a client library | [`Scenario::service`], [`Scenario::preset`] |
//! | a lease that is renewed | [`Client::renew_every`] |
//! | a balance, or a charge | [`Scenario::balance`], [`Scenario::effects`] |
//! | a write to a second resource | [`Client::target`] |
//! | a cron job | [`Client::every`] |
//! | any other setting | [`Scenario::set`] |
//!
//! The two rules behind it all, with no simulator around them, are in [`textbook`].
//!
//! # Defaults
//!
//! Print a [`Run`] to check that it tells the story that you meant. Unless you set something else:
//!
//! - The lock service is a generic one, whose clients never renew and retry every 500 ms.
//! - A real one, such as `etcd`, brings its own client's habits. That client renews its lease, so it
//!   keeps the lock until you [release](Client::release) it or it crashes.
//! - A message takes 1 ms. A client waits 5 s for a response, and then goes on with its program.
//! - Durations are rounded down to whole microseconds.
//! - The run ends two TTLs after the last fault and the last program.
//!
//! # Adding the dependency
//!
//! The crate is not in a registry. Run `cargo add --dev leaseline --git URL`, where `URL` is its Git
//! repository, or `file://` and the path of a clone.
//!
//! It turns on the feature `preserve_order` of `serde_json`, which Cargo applies to your own use of
//! that crate in the same build.

#![warn(clippy::missing_errors_doc, clippy::missing_panics_doc)]

mod client;
mod exploration;
mod json;
mod run;
mod scenario;
pub mod textbook;

use std::time::Duration;

pub use client::Client;
pub use exploration::{Exploration, Rating};
pub use run::{Decision, Run, Verdict, Write};
pub use scenario::{Check, Error, OptionValue, Scenario};

/// Short for [`Duration::from_secs`].
pub const fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

/// Short for [`Duration::from_millis`].
pub const fn millis(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}
