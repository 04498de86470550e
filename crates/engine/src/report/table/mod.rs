//! The table of writes: what became of each write, which comparison decided it, and what the data
//! was afterward. The page, `leaseline run` and `run --json` all show this one structure.
//!
//! Every field of a [`Row`] is a fact of the trace. Times are true times, and amounts are in the
//! unit of their resource.
//!
//! ```
//! use leaseline_engine::Document;
//! use leaseline_engine::table::Ground;
//!
//! let json = std::fs::read_to_string("tests/paused-holder.json")?;
//! let run = Document::parse(&json)?.scenario.run()?;
//! let late = run.report.table.rows.iter().find(|row| row.is_late()).expect("A writes late");
//! assert_eq!(run.name(late.client), "A");
//! assert!(matches!(late.grounds[..], [Ground::Fence { token, highest, .. }] if token < highest));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod fold;
mod group;
mod ledger;
mod resource;
mod row;

pub use fold::{Length, Line};
pub use row::{
    Content, Data, FenceOrigin, Ground, Intent, LeaseState, OtherWrite, Row, Status, Table, Update,
    Updates,
};
pub use {
    crate::check::Termination,
    crate::report::missing::{Loss, Obstacle, Stop},
    crate::sim::id::KeyId,
    crate::sim::kernel::LossCause,
    crate::sim::protocol::{LossSignal, MessageName, RequestKind, SkipCause},
    crate::trace::WriteStep,
};

use crate::report::facts::Facts;
use crate::report::missing::MissingWrites;
use crate::sim::protocol::Note;
use crate::sim::sort::SortCompact as _;

impl Table {
    /// Collects the rows of a run. `missing` lists the writes that no resource handled.
    pub(super) fn new(facts: Facts<'_>, missing: &[MissingWrites]) -> Self {
        let mut table = Self::default();
        table.add_resource_rows(facts);
        match facts.raft() {
            Some(raft) => table.add_group_rows(raft, missing),
            None => table.add_undelivered_rows(facts),
        }
        table.add_unneeded_rows(facts);
        let unsent = missing.iter().filter(|it| it.stop.is_some());
        table.rows.extend(unsent.map(Row::missing));
        table.rows.sort_compact_by_key(|row| (!row.has_time(), row.at, row.record));
        table
    }

    /// Adds the writes that a client skipped because of what it had read.
    fn add_unneeded_rows(&mut self, facts: Facts<'_>) {
        for (client, history) in facts.run_info.clients().zip(&facts.history.clients) {
            let mut rest = None;
            for entry in &history.notes {
                let Note::WriteNotNeeded { first, last, cause } = entry.note else { continue };
                // One decision can skip several writes, each of which has a note.
                if rest.replace(first + 1..=last) == Some(first..=last) {
                    continue;
                }
                let Some(write) = facts.run_info.write_info(client, first) else { continue };
                let intent = Intent::Unsent((first..=last).collect());
                self.rows.push(Row {
                    request: Some(MessageName::new(client, RequestKind::Write, first)),
                    grounds: vec![Ground::Condition(cause)],
                    status: Status::NotNeeded,
                    ..Row::new(entry.at, entry.record, client, write.resource, intent)
                });
            }
        }
    }
}

impl Row {
    fn missing(writes: &MissingWrites) -> Self {
        let MissingWrites { at, record, client, resource, .. } = *writes;
        let first = writes.numbers.first();
        Self {
            request: first.map(|n| MessageName::new(client, RequestKind::Write, *n)),
            status: Status::Missing(writes.fate),
            grounds: Vec::from_iter(writes.stop.map(Ground::Stopped)),
            ..Self::new(at, record, client, resource, Intent::Unsent(writes.numbers.clone()))
        }
    }
}
