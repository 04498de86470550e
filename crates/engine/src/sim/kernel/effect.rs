//! The interface between the kernel and a process.

use crate::sim::id::ProcessId;
use crate::sim::kernel::{Label, Thread, When};
use crate::sim::time::Instant;

/// An action that a process asks the kernel to perform. Effects are applied in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect<P, N> {
    /// Records a note in the trace.
    Note(N),
    /// Records a note together with a local time, which the kernel converts to true time.
    NoteUntil(N, When),
    /// Sends a message.
    Send {
        /// The receiver.
        to: ProcessId,
        /// The client thread that the message belongs to.
        thread: Thread,
        /// The name of the message.
        label: Label,
        /// The contents of the message.
        payload: P,
    },
    /// Sets a timer, replacing any other in the same slot.
    SetTimer {
        /// The timer slot.
        slot: u8,
        /// The thread that must be running for the timer to fire.
        thread: Thread,
        /// The time to fire.
        when: When,
    },
    /// Cancels a timer.
    CancelTimer {
        /// The timer slot.
        slot: u8,
    },
    /// Sets the alarm, which fires even while the process is paused or down.
    ///
    /// It lets a process record events such as an expiry at the time they really happen.
    SetAlarm {
        /// The time to fire.
        when: When,
    },
    /// Cancels the alarm.
    CancelAlarm,
    /// Schedules the next program step, after the messages and timers that are due now.
    Step,
    /// Takes the process down, in response to [`Wake::Shutdown`].
    Exit,
    /// Tells the kernel that the last thread has ended, so that pauses and shutdowns have no effect.
    Halt,
    /// Pauses the process. Several of these in one batch of effects follow one another.
    StartPause {
        /// An index into [`Setup::pauses`](super::Setup::pauses).
        pause: u16,
    },
}

/// An event that the kernel delivers to a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wake<P> {
    /// A message arrived.
    Message {
        /// The sender.
        from: ProcessId,
        /// The client thread that the message belongs to.
        thread: Thread,
        /// The name of the message.
        label: Label,
        /// The contents of the message.
        payload: P,
    },
    /// A server that is down refused the connection for a message that the process had sent.
    ConnectionRefused {
        /// The server.
        by: ProcessId,
        /// The name of the message.
        label: Label,
    },
    /// A timer fired.
    Timer {
        /// The timer slot.
        slot: u8,
    },
    /// The alarm fired.
    Alarm,
    /// The program may take its next step.
    Step {
        /// The time at which the step would have started without pauses.
        scheduled_at: Instant,
    },
    /// The wall clock was stepped. Delivered even while the process is paused or down.
    ClockStepped,
    /// The process crashed. Its handler should only record the consequences of the crash.
    Crashed,
    /// The process is asked to exit, as by SIGTERM. It does so with [`Effect::Exit`].
    Shutdown,
    /// The process restarted after a crash or a shutdown.
    Restarted,
    /// A fault occurred that the process implements itself.
    Fault {
        /// An index into [`Setup::faults`](super::Setup::faults).
        fault: u16,
    },
}
