//! Detects whether any pause or fault could have affected the work.
//!
//! One that starts after every client has finished cannot, and neither can a fault of a message that
//! is never sent.

use crate::check::ClientSet;
use crate::sim::copy::clone_in_place;
use crate::sim::id::ProcessId;
use crate::sim::kernel::{Label, MessageFault};
use crate::sim::protocol::Note;
use crate::trace::{MessageFaultInfo, Record, RecordKind, RunInfo};

#[derive(Debug, Default)]
pub(super) struct Disturbance {
    /// The messages that have a fault.
    faulty_messages: Vec<Label>,
    /// The first node of the lock service.
    service: u8,
    /// The first resource, which follows the last node.
    first_resource: u8,
    unfinished: ClientSet,
    has_fault: bool,
    is_disturbed: bool,
}

clone_in_place!(Disturbance {
    faulty_messages,
    service,
    first_resource,
    unfinished,
    has_fault,
    is_disturbed
});

impl Disturbance {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        // A client ignores the copy of a response.
        let matters = |info: &&MessageFaultInfo| {
            !info.message.reply || !matches!(info.fault, MessageFault::Duplicate(_))
        };
        let faults = run_info.message_faults.iter().filter(matters);
        self.faulty_messages.clear();
        self.faulty_messages.extend(faults.map(|info| info.message.label()));

        self.service = run_info.service().0;
        self.first_resource = self.service + run_info.node_count as u8;
        self.unfinished = ClientSet::EMPTY;
        run_info.clients().for_each(|client| self.unfinished.insert(client));
        self.has_fault = false;
        self.is_disturbed = false;
    }

    /// Returns whether a pause or fault started before a read or write, or before the last client
    /// finished.
    pub(super) const fn is_disturbed(&self) -> bool {
        self.is_disturbed
    }

    /// Returns whether the monitor needs the record of every message.
    pub(super) const fn wants_messages(&self) -> bool {
        !self.has_fault && !self.faulty_messages.is_empty()
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record) {
        match record.kind {
            RecordKind::PauseStarted { .. } | RecordKind::FaultStarted { .. } => self.on_fault(),
            RecordKind::ClockStepped { .. } if self.is_node(record.process) => self.on_fault(),
            RecordKind::Sent { label, .. } if self.faulty_messages.contains(&label) => {
                self.on_fault()
            }
            RecordKind::Note { note: Note::Decided(_), .. } => self.is_disturbed |= self.has_fault,
            RecordKind::Note { note: Note::ProgramEnded | Note::Exited { .. }, .. } => {
                self.unfinished.remove(record.process)
            }
            _ => {}
        }
    }

    fn is_node(&self, process: ProcessId) -> bool {
        (self.service..self.first_resource).contains(&process.0)
    }

    fn on_fault(&mut self) {
        self.has_fault = true;
        self.is_disturbed |= !self.unfinished.is_empty();
    }
}
