//! Chain links for clean shutdowns.

use crate::report::explain::chain::Chain;
use crate::report::explain::chain::Priority::Helpful;
use crate::sim::id::ProcessId;
use crate::sim::protocol::{BeliefEnd, Note};
use crate::sim::time::Instant;
use crate::trace::history::ClientNote;

impl Chain<'_> {
    /// Adds the shutdowns that started by `until`.
    pub(super) fn add_shutdowns(&mut self, until: Instant) {
        let facts = self.facts;
        for client in facts.run_info.clients() {
            let notes = facts.notes_between(client, Instant::ZERO, until);
            for start in notes.filter(|entry| entry.note == Note::ShutdownStarted) {
                self.add_shutdown(client, start);
            }
        }
    }

    /// Adds the shutdown that begins with the note `start`, and what it did to the lease.
    fn add_shutdown(&mut self, client: ProcessId, start: &ClientNote) {
        let facts = self.facts;
        let notes = || facts.notes_at(client, start.at);
        // Another link may already report the exit that the shutdown caused.
        let is_told = |entry: &ClientNote| {
            matches!(entry.note, Note::Exited { .. })
                && self.candidates.iter().any(|candidate| candidate.link.record == entry.record)
        };
        if notes().any(is_told) {
            return;
        }

        let mut consequences = notes().filter(|entry| entry.record > start.record);
        let action = consequences.find_map(|entry| match entry.note {
            Note::BeliefEnded { reason: BeliefEnd::Released, .. } => {
                Some("began to shut down and sent a release")
            }
            Note::BeliefEnded { .. } => Some("shut down without releasing the lease"),
            _ => None,
        });
        let has_resumed = facts.pauses(client).any(|pause| pause.span.range.to == start.at);
        let resumed = if has_resumed { "resumed, then " } else { "" };
        let action = action.unwrap_or("shut down");
        self.add(Helpful, start.record, format!("{} {resumed}{action}", facts.name(client)));
    }
}
