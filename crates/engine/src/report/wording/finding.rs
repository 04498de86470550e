//! One template for the findings that have no row in the table.

use crate::report::finding::Finding;
use crate::trace::{RunInfo, describe};
use crate::verdict::FindingId;

impl Finding {
    /// Returns what was found and when, as a sentence. Returns `None` for a finding about a read or
    /// write, which its row in the table tells.
    pub fn sentence(&self, run_info: &RunInfo) -> Option<String> {
        let names: Vec<_> = self.clients.iter().map(|client| run_info.name(*client)).collect();
        let who = describe::list(&names);
        let clause = match self.id {
            FindingId::Overlap if names.len() > 2 => {
                format!("at least two of {who} believed they held the lease")
            }
            FindingId::Overlap => format!("{who} both believed they held the lease"),
            FindingId::Unavailability if run_info.group.is_none() => {
                format!("no client could work, although {who} wanted the lock")
            }
            FindingId::Unavailability | FindingId::NoLeader => {
                "no leader reached a majority".to_owned()
            }
            FindingId::OrphanedLock => format!("{who} was gone, but held the lock"),
            FindingId::StuckHolder => format!("{who} was paused, but held the lock"),
            FindingId::UnawareHolder => format!("{who} held the lock, but was not using it"),
            FindingId::NeedlessStepDown => {
                format!("{who} did not keep a lease that it could have renewed")
            }
            FindingId::WorkStopped => format!("{who} stopped with its work unfinished"),
            FindingId::HalfDone => format!("{who} left a job half done"),
            FindingId::ExpiredLate => format!("{who} waited for a lease that had outlived its TTL"),
            FindingId::LockDelay => format!("{who} waited during a lock delay"),
            FindingId::ThunderingHerd => format!("{who} were all woken for one lock"),
            FindingId::NeverSteppedDown => format!("{who} still believed that it held the lease"),
            FindingId::DefectiveToken => "a new token was no higher than an earlier one".to_owned(),
            FindingId::LeaseResurrected => format!("{who}'s old lease was revived"),
            FindingId::TwoLeaders => "two leaders would have acted without a majority".to_owned(),
            FindingId::RunTruncated => "the run reached its limit of records".to_owned(),
            _ => return None,
        };
        let time = |at| describe::instant(run_info, at);
        Some(match self.duration {
            Some(duration) => {
                format!("From {} to {}, {clause}.", time(self.at), time(self.at + duration))
            }
            None => format!("At {}, {clause}.", time(self.at)),
        })
    }
}
