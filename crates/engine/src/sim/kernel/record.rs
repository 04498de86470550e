//! Trace records and their observers.

use serde::Serialize;

use crate::sim::id::{ProcessId, RecordId};
use crate::sim::time::{Instant, Offset};

/// An opaque message name, which the kernel uses to match message faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Label(pub u64);

/// One event in a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct KernelRecord<P, N> {
    /// The position in the trace.
    pub number: RecordId,
    /// The record that directly caused this one.
    pub cause: Option<RecordId>,
    /// The true time of the event.
    pub at: Instant,
    /// The process at which the event happened.
    pub process: ProcessId,
    /// The event itself.
    pub kind: KernelRecordKind<P, N>,
}

/// The kind and details of a [`KernelRecord`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum KernelRecordKind<P, N> {
    /// The process sent a message. This record's number identifies the message.
    Sent {
        /// The receiver.
        to: ProcessId,
        /// The name of the message.
        label: Label,
        /// The contents of the message.
        payload: P,
        /// The expected arrival time, or `None` if the message was lost immediately. The message
        /// arrives later if it has to be retransmitted on the way.
        arrives_at: Option<Instant>,
    },
    /// A message or a duplicate of it arrived. A paused process handles it after resuming.
    Delivered {
        /// The [`Sent`](Self::Sent) record of the message.
        message: RecordId,
        /// The sender.
        from: ProcessId,
        /// The name of the message.
        label: Label,
    },
    /// A message to the process was lost.
    Lost {
        /// The [`Sent`](Self::Sent) record of the message.
        message: RecordId,
        /// The sender.
        from: ProcessId,
        /// The name of the message.
        label: Label,
        /// The cause of the loss.
        reason: LossCause,
    },
    /// A pause started.
    PauseStarted {
        /// An index into [`Setup::pauses`](super::Setup::pauses).
        pause: u16,
        /// The scheduled end of the pause. A crash may end it sooner.
        until: Instant,
    },
    /// A pause ended. An overlapping pause may still be active. The record has a cause only if a
    /// crash ended the pause early.
    PauseEnded {
        /// An index into [`Setup::pauses`](super::Setup::pauses).
        pause: u16,
    },
    /// The process crashed.
    Crashed,
    /// The process restarted.
    Restarted,
    /// The wall clock was stepped.
    ClockStepped {
        /// The size of the step; negative is backward.
        by: Offset,
    },
    /// A fault involving the process started.
    FaultStarted {
        /// An index into [`Setup::faults`](super::Setup::faults).
        fault: u16,
    },
    /// A fault involving the process ended.
    FaultEnded {
        /// An index into [`Setup::faults`](super::Setup::faults).
        fault: u16,
    },
    /// The process recorded a note.
    Note {
        /// The contents of the note.
        note: N,
        /// A related time, such as an expiry, converted from local to true time.
        refers_to: Option<Instant>,
    },
    /// The run stopped because it reached the limit of 100,000 records.
    Truncated,
}

/// The cause of a lost message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum LossCause {
    /// The link was partitioned when the message was sent or when it arrived.
    Partition,
    /// A message fault dropped the message.
    Dropped,
    /// The receiver had crashed.
    ReceiverDown,
}

/// A consumer of records as a run produces them.
pub trait Observer<P, N> {
    /// Called for each record, in order.
    fn observe(&mut self, record: &KernelRecord<P, N>);

    /// Returns whether the observer needs this note. Skipped records are numbered but not built.
    fn wants_note(&self, _note: &N) -> bool {
        true
    }

    /// Returns whether the observer needs the [`Sent`](KernelRecordKind::Sent) record for this
    /// payload.
    fn wants_message(&self, _payload: &P) -> bool {
        true
    }

    /// Returns whether the observer needs the [`Delivered`](KernelRecordKind::Delivered) record of
    /// the message with this label.
    fn wants_delivery(&self, _label: Label) -> bool {
        true
    }

    /// Called when a timer is set or canceled. The alarm uses the slot after the last timer.
    ///
    /// The due time is `None` if the timer was canceled or depends on a paused thread.
    fn timer_changed(&mut self, _process: ProcessId, _slot: u8, _due_at: Option<Instant>) {}
}
