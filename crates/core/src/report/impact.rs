//! The effects of faults in a report. The [`cause`](crate::analysis::cause) module finds them.

use crate::report::evidence::{Circumstance, Consequence};
use crate::sim::id::RecordId;
use crate::sim::time::{Instant, TimeRange};

/// What one pause or fault did to a run, or why it did nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FaultImpact {
    /// Its path in the scenario, such as `clients[0].pauses[0]`.
    pub path: String,
    /// Its start, or the end of the run if it never started.
    pub at: Instant,
    /// What happened, as a clause: "A was paused for 4.5 s".
    pub event: String,
    /// One or two full sentences: "A's write arrived with 1.6 s of its lease left. It delayed B's
    /// write by 4.5 s."
    pub effect: String,
    /// The time for which it lasts.
    #[doc(hidden)]
    pub period: TimeRange,
    /// The evidence for the first sentence of `effect`.
    #[doc(hidden)]
    pub circumstance: Option<Circumstance>,
    /// The evidence for the second. `None` if the rerun did not fit in the budget.
    #[doc(hidden)]
    pub consequence: Option<Consequence>,
    /// The first of `records`, or else the record that is nearest in time.
    pub(crate) record: RecordId,
    /// The records of its start. A fault of a message has none.
    pub(crate) records: Vec<RecordId>,
}
