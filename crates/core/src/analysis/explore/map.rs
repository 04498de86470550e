//! The safety map: a grid of outcomes over the duration of a pause or the delay of a write.

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::runner::Runner;
use crate::check::{FindingId, Monitors};
use crate::scenario::{PauseStart, Scenario};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{MessageName, Ttl};
use crate::sim::time::{Duration, Instant};
use serde::{Deserialize, Serialize};

/// The fault that a safety map varies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MapTarget {
    /// One of the scenario's pauses.
    Pause {
        /// The client's index, and the pause's index within that client.
        pause: (usize, usize),
        /// Whether the columns vary the TTL instead of the pause's start.
        over_ttl: bool,
    },
    /// Delayed writes, one per column.
    Writes(Vec<MessageName>),
}

/// The outcome of one run in a safety map.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cell {
    /// The scenario is invalid with this TTL.
    Invalid,
    /// No harm, and no stale write.
    Harmless,
    /// A resource rejected a stale write.
    Rejected,
    /// The run did harm.
    Harmful,
}

impl Cell {
    fn from_monitors(monitors: &Monitors) -> Self {
        let is_rejection = |id| matches!(id, FindingId::StaleWriteRejected);
        if monitors.harms().next().is_some() {
            Self::Harmful
        } else if monitors.findings().iter().any(|finding| is_rejection(finding.id)) {
            Self::Rejected
        } else {
            Self::Harmless
        }
    }
}

/// Runs the scenario once per cell and returns the outcomes row by row, shortest duration first.
///
/// `max_x` is the largest start time or TTL, and `max_y` the longest pause or delay. Returns `None`
/// if the target pause does not exist, or if the target is `Writes` and the scenario is invalid.
pub fn safety_map(
    scenario: &Scenario,
    target: &MapTarget,
    (max_x, max_y): (Duration, Duration),
    (columns, rows): (usize, usize),
) -> Option<Vec<Cell>> {
    let mut runner = Runner::default();
    let mut monitors = Monitors::default();
    let mut cells = vec![Cell::Invalid; columns * rows];
    let mut fill_column = |harness: &mut Harness, column: usize, mv: Move| {
        for row in 0..rows {
            let mv = mv.with_duration(cell_center(max_y, rows, row).micros());
            monitors.reset(&harness.plan.run_info, &harness.plan.config());
            runner.run_with(harness, &[mv], &mut monitors);
            monitors.finish();
            cells[row * columns + column] = Cell::from_monitors(&monitors);
        }
    };
    match *target {
        MapTarget::Pause { pause: (client, index), over_ttl } => {
            let original = scenario.clients.get(client)?.pauses.get(index)?.duration;
            let process = ProcessId(u8::try_from(client).ok()?);
            let resize =
                Move::Resize { process, index: index as u16, original, duration: original };
            for column in 0..columns {
                let x = cell_center(max_x, columns, column);
                let mut scenario = scenario.clone();
                if over_ttl {
                    scenario.set_ttl(Ttl::After(x));
                } else {
                    scenario.clients[client].pauses[index].start =
                        PauseStart::At(Instant::ZERO + x);
                }
                if let Ok(mut harness) = Harness::new(scenario) {
                    fill_column(&mut harness, column, resize);
                }
            }
        }
        MapTarget::Writes(ref writes) => {
            let mut harness = Harness::new(scenario.clone()).ok()?;
            for (column, &message) in writes.iter().enumerate().take(columns) {
                fill_column(&mut harness, column, Move::Delay { message, by: Duration::ZERO });
            }
        }
    }
    Some(cells)
}

fn cell_center(max: Duration, count: usize, index: usize) -> Duration {
    Duration::from_micros(max.micros() * (2 * index as u64 + 1) / (2 * count as u64))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::gallery::gallery_entry;
    use crate::scenario::Document;
    use crate::sim::protocol::RequestKind;

    const COLUMNS: usize = 12;

    fn map(variant: Option<&str>, over_ttl: bool) -> Vec<Cell> {
        let document = Document::parse(gallery_entry("paused-holder").unwrap().json).unwrap();
        let document = variant.map_or(document.clone(), |name| document.variant(name).unwrap());
        let ranges = (Duration::from_seconds(12), Duration::from_seconds(16));
        let target = MapTarget::Pause { pause: (0, 0), over_ttl };
        safety_map(&document.scenario, &target, ranges, (COLUMNS, 8)).unwrap()
    }

    #[test]
    fn fencing_makes_every_pause_harmless() {
        let map = map(None, false);
        assert!(!map.contains(&Cell::Harmful));
        assert!(map.contains(&Cell::Rejected) && map.contains(&Cell::Harmless));
    }

    #[test]
    fn only_long_pauses_do_harm_without_fencing() {
        let map = map(Some("fencing off"), false);
        let at = |start: usize, duration: usize| map[duration / 2 * COLUMNS + start];
        assert_eq!((at(5, 14), at(5, 2)), (Cell::Harmful, Cell::Harmless));
    }

    #[test]
    fn a_longer_ttl_only_moves_the_limit() {
        let map = map(Some("fencing off"), true);
        let harmful = |row: &[Cell]| row.iter().filter(|cell| **cell == Cell::Harmful).count();
        let rows: Vec<_> = map.chunks(COLUMNS).map(harmful).collect();
        assert!(rows.is_sorted(), "a longer pause does harm with longer TTLs: {rows:?}");
        assert!(rows[0] < rows[7], "{rows:?}");
    }

    /// A write is harmless as long as it arrives before B's.
    #[test]
    fn later_writes_tolerate_less_delay() {
        let document = Document::parse(gallery_entry("stop-before-expiry").unwrap().json).unwrap();
        let write = |n| MessageName {
            client: ProcessId(0),
            kind: RequestKind::Write,
            n,
            attempt: 1,
            reply: false,
        };
        let target = MapTarget::Writes((1..=11).map(write).collect());
        let max = (Duration::ZERO, Duration::from_seconds(16));
        let map = safety_map(&document.scenario, &target, max, (11, 16)).unwrap();
        let harmless =
            |column| (0..16usize).filter(|row| map[row * 11 + column] == Cell::Harmless).count();
        let columns: Vec<_> = (0..11).map(harmless).collect();
        assert!(columns.is_sorted_by(|left, right| left >= right), "{columns:?}");
        assert!(columns[10] > 0 && columns[0] < 16, "{columns:?}");
    }
}
