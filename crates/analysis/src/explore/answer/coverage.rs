//! Describes the extent of a search.

use crate::explore::schedule::options::{Clocks, FaultBounds};
use crate::explore::search::fuzzer::MAX_MOVES;
use leaseline_engine::trace::describe;

/// The extent of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[non_exhaustive]
pub struct Coverage {
    /// The number of schedules checked.
    pub schedules: u64,
    /// The number of schedules that do harm.
    pub harmful: u64,
    /// The depth that the search finished: 1 for all single moves, or 2 for the sampled pairs too.
    pub moves: u8,
    /// The number of schedules that hit the simulator's record limit.
    pub truncated: u64,
    /// The limits on the injected faults.
    pub bounds: FaultBounds,
    /// The number of schedules that were races, which hold a request back while a rival runs.
    pub(crate) races: u64,
    /// Whether the budget ran out before every race was tried.
    pub(crate) races_cut_short: bool,
    /// The number of schedules with two moves, not counting races.
    pub(crate) pairs: u64,
    /// The number of random schedules with several moves.
    pub(crate) samples: u64,
    /// Whether the design has a Raft group rather than a lock service.
    pub(crate) is_raft: bool,
}

impl Coverage {
    /// Describes what the search did and did not cover, one item per line.
    pub fn lines(&self) -> Vec<String> {
        let max_duration = describe::duration(self.bounds.max_duration);
        let harmful = match self.harmful {
            0 => "none does harm".to_owned(),
            1 => "1 does harm".to_owned(),
            n => format!("{} do harm", format_count(n)),
        };
        let mut lines = vec![format!("{} schedules: {harmful}", format_count(self.schedules))];

        lines.extend(if self.is_raft {
            self.raft_lines(&max_duration)
        } else {
            lock_lines(&max_duration)
        });
        lines.push(match self.moves {
            0 => "A sample of these, one at a time".to_owned(),
            _ if self.is_raft => "Each of these, one at a time, at sampled durations".to_owned(),
            _ => "Each of these, one at a time".to_owned(),
        });

        if self.pairs > 0 {
            lines.push(format!("Sampled pairs of these: {}", format_count(self.pairs)));
        }
        if self.races > 0 {
            let limit = if self.races_cut_short { " (stopped at the search limit)" } else { "" };
            lines.push(format!(
                "Races between a late request and a rival, which may change start times, add an \
                 instance, and use more and longer faults: {}{limit}",
                format_count(self.races)
            ));
        }
        if self.samples > 0 {
            lines.push(format!(
                "Random combinations of up to {MAX_MOVES} of these and partitions: {}",
                format_count(self.samples)
            ));
        }
        if self.truncated > 0 {
            lines.push(format!("Schedules too long to finish: {}", format_count(self.truncated)));
        }

        if self.is_raft && !self.bounds.clocks.may_stop {
            lines.push("Not tried: pauses in which a clock stops".to_owned());
        }
        if !self.is_raft && !self.bounds.resets_tokens {
            lines.push("Not tried: token counter resets outside normal operation".to_owned());
        }
        lines
    }

    /// Lists the kinds of fault that the search injects into a design with a Raft group.
    fn raft_lines(&self, max_duration: &str) -> Vec<String> {
        let Clocks { drift_ppm, may_stop } = self.bounds.clocks;
        let mut lines = vec![
            format!("Replica or client pauses at any event, for up to {max_duration}"),
            format!("Partitions between two replicas or around one, for up to {max_duration}"),
            format!("Replica crashes, permanent or for up to {max_duration}"),
            format!("Each client message dropped, duplicated, or delayed by up to {max_duration}"),
            "Leader transfers".to_owned(),
            format!("Clock drift of up to {}% between replicas", describe::percent(drift_ppm)),
        ];
        if may_stop {
            lines.push("Pauses in which the replica's clock stops".to_owned());
        }
        lines
    }
}

/// Lists the kinds of fault that the search injects into a design with a lock service.
fn lock_lines(max_duration: &str) -> Vec<String> {
    vec![
        format!("Client pauses at any event or between steps, for up to {max_duration}"),
        format!("Each message dropped, duplicated, or delayed by up to {max_duration}"),
        format!("Client crashes, permanent or for up to {max_duration}"),
        "Lock service faults".to_owned(),
    ]
}

/// Formats a number with thousands separators: "2,844".
pub fn format_count(n: u64) -> String {
    let digits = n.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}
