//! How far a client's job has got, which decides whether the client does it again.
//!
//! The *job* is the program up to its last write. A client that starts over after a lost lease does
//! not redo a job that it takes to be done. A crash erases that knowledge, so only a program that
//! has finished is spared a rerun.

/// The progress of one run of the program.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Job {
    pub(super) has_sent_last_write: bool,
    /// Whether a write with `add` was sent, in this run of the program or an earlier one. Those of
    /// a scheduled job do not count, because it never redoes a round.
    pub(super) has_sent_addition: bool,
    /// The first step whose write was rejected and has not been tried again.
    pub(super) rejected_step: Option<u16>,
    /// Whether the program has reached its end.
    pub(super) has_finished: bool,
    /// Whether a restarted process has begun the job again after an addition was sent.
    pub(super) has_rerun_addition: bool,
}

impl Job {
    /// Returns whether the client has sent its last write and knows of no rejection. A write that
    /// timed out may have landed, so it counts as done.
    pub(super) const fn is_done(self) -> bool {
        self.has_sent_last_write && self.rejected_step.is_none()
    }

    /// Forgets the steps from `step` on, because they are about to run again.
    pub(super) fn rewind(&mut self, step: u16) {
        self.has_sent_last_write = false;
        self.has_finished = false;
        self.rejected_step.take_if(|rejected| *rejected >= step);
    }
}
