//! The faults in a report. The [`cause`](crate::analysis::cause) module finds them.

use crate::report::evidence::Consequence;
use crate::sim::id::RecordId;
use crate::sim::time::Instant;

/// A pause or fault that happened in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FaultEvent {
    /// Its path in the scenario, such as `clients[0].pauses[0]`.
    pub path: String,
    /// Its start.
    pub at: Instant,
    /// What happened, as a clause: "A was paused for 4.5 s".
    pub event: String,
    /// The first of `records`, or else the record that is nearest in time.
    pub(crate) record: RecordId,
    /// The records of its start. A fault of a message has none.
    pub(crate) records: Vec<RecordId>,
}

/// The difference that one pause or fault makes to a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultImpact {
    /// One or two full sentences: "Without the pause, no update would have been lost."
    pub text: String,
    /// What the rerun showed. `None` if the fault never happened, or the run is too large.
    pub consequence: Option<Consequence>,
}
