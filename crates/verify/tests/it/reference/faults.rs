//! Whether a run's faults could have affected its work.

use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::protocol::{MessageName, Note};
use leaseline_engine::trace::RecordKind;

use super::Checker;

impl Checker<'_> {
    /// Returns whether a pause or fault starts before a decision, or before some client's end.
    pub(super) fn has_relevant_fault(&self) -> bool {
        let first_fault = self.records.iter().position(|record| match record.kind {
            RecordKind::PauseStarted { .. } | RecordKind::FaultStarted { .. } => true,
            RecordKind::ClockStepped { .. } => self.run_info.nodes().any(|it| it == record.process),
            RecordKind::Sent { label, .. } => self.plan.kernel.message_faults.iter().any(|it| {
                let is_copy = matches!(it.fault, MessageFault::Duplicate(_));
                it.label == label && !(is_copy && MessageName::from_label(label).reply)
            }),
            _ => false,
        });
        let Some(first_fault) = first_fault else { return false };

        let (before, after) = self.records.split_at(first_fault);
        let has_ended = |client| {
            before.iter().filter(|record| record.process == client).any(|record| {
                matches!(
                    record.kind,
                    RecordKind::Note { note: Note::ProgramEnded | Note::Exited { .. }, .. }
                )
            })
        };
        after.iter().any(|it| matches!(it.kind, RecordKind::Note { note: Note::Decided(_), .. }))
            || !self.run_info.clients().all(has_ended)
    }
}
