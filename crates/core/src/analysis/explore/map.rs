//! The safety map: a grid of outcomes over the duration of a pause or the delay of a write.
//!
//! Each cell is one run. The rows vary the duration. The columns vary the start of the pause, the
//! TTL, or which write is delayed.

use serde::{Deserialize, Serialize};

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::runner::Runner;
use crate::check::{FindingId, Monitors};
use crate::scenario::{PauseStart, Scenario};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{MessageName, Ttl};
use crate::sim::time::{Duration, Instant};

/// The fault that a safety map varies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MapTarget {
    /// One of the scenario's pauses.
    Pause {
        /// The client's index.
        client: usize,
        /// The index in that client's list of pauses.
        index: usize,
        /// Whether the columns vary the TTL instead of the pause's start.
        over_ttl: bool,
    },
    /// Delayed writes, one per column.
    Writes(Vec<MessageName>),
}

/// The extent and resolution of a safety map.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MapGrid {
    /// The largest start time or TTL. Unused if the columns are writes.
    pub max_x: Duration,
    /// The longest pause or delay.
    pub max_y: Duration,
    /// The number of columns.
    pub columns: usize,
    /// The number of rows.
    pub rows: usize,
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
        let mut findings = monitors.findings().iter();
        if monitors.harms().next().is_some() {
            Self::Harmful
        } else if findings.any(|finding| finding.id == FindingId::StaleWriteRejected) {
            Self::Rejected
        } else {
            Self::Harmless
        }
    }
}

/// Runs the scenario once per cell and returns the outcomes row by row, shortest duration first.
///
/// Returns `None` if the target pause does not exist, or if the target is `Writes` and the scenario
/// is invalid.
pub fn safety_map(scenario: &Scenario, target: &MapTarget, grid: MapGrid) -> Option<Vec<Cell>> {
    let MapGrid { max_x, max_y, columns, rows } = grid;
    let mut runner = Runner::default();
    let mut monitors = Monitors::default();
    let mut cells = vec![Cell::Invalid; columns * rows];
    // Runs the fault `mv` once per row, with that row's duration in place of its own.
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
        MapTarget::Pause { client, index, over_ttl } => {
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
                // The column of an invalid scenario keeps its initial `Cell::Invalid`.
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

/// Divides the range up to `max` into `count` cells, and returns the middle of the one at `index`.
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
    const ROWS: usize = 8;
    const MAX_X: Duration = Duration::from_seconds(12);
    const MAX_Y: Duration = Duration::from_seconds(16);
    const SECONDS_PER_ROW: usize = 2;

    const PAUSE_OVER_START: MapTarget = MapTarget::Pause { client: 0, index: 0, over_ttl: false };
    const PAUSE_OVER_TTL: MapTarget = MapTarget::Pause { client: 0, index: 0, over_ttl: true };

    fn document(name: &str) -> Document {
        Document::parse(gallery_entry(name).unwrap().json).unwrap()
    }

    fn unfenced() -> Document {
        document("paused-holder").variant("fencing off").unwrap()
    }

    /// Returns a map in which each column spans 1 s and each row spans 2 s.
    fn pause_map(document: &Document, target: &MapTarget) -> Vec<Cell> {
        let grid = MapGrid { max_x: MAX_X, max_y: MAX_Y, columns: COLUMNS, rows: ROWS };
        safety_map(&document.scenario, target, grid).unwrap()
    }

    #[test]
    fn fencing_makes_every_pause_harmless() {
        let map = pause_map(&document("paused-holder"), &PAUSE_OVER_START);
        assert!(!map.contains(&Cell::Harmful));
        assert!(map.contains(&Cell::Rejected) && map.contains(&Cell::Harmless));
    }

    #[test]
    fn only_long_pauses_do_harm_without_fencing() {
        let map = pause_map(&unfenced(), &PAUSE_OVER_START);
        // The pauses in this column start between 5 s and 6 s.
        let column = 5;
        let pause_of = |seconds: usize| {
            let row = seconds / SECONDS_PER_ROW;
            map[row * COLUMNS + column]
        };
        assert_eq!(pause_of(14), Cell::Harmful);
        assert_eq!(pause_of(2), Cell::Harmless);
    }

    #[test]
    fn a_longer_ttl_only_moves_the_limit() {
        let map = pause_map(&unfenced(), &PAUSE_OVER_TTL);
        let count_harmful =
            |row: &[Cell]| row.iter().filter(|cell| **cell == Cell::Harmful).count();
        let harmful: Vec<_> = map.chunks(COLUMNS).map(count_harmful).collect();
        assert!(harmful.is_sorted(), "a longer pause does harm with longer TTLs: {harmful:?}");
        assert!(harmful[0] < harmful[ROWS - 1], "{harmful:?}");
    }

    /// A write is harmless as long as it arrives before B's.
    #[test]
    fn later_writes_tolerate_less_delay() {
        const WRITES: usize = 11;
        const DELAYS: usize = 16;
        let scenario = document("stop-before-expiry").scenario;
        let write = |n| MessageName::new(ProcessId(0), RequestKind::Write, n as u16);
        let target = MapTarget::Writes((1..=WRITES).map(write).collect());
        let grid = MapGrid { max_x: Duration::ZERO, max_y: MAX_Y, columns: WRITES, rows: DELAYS };
        let map = safety_map(&scenario, &target, grid).unwrap();

        let count_harmless =
            |column: usize| map.chunks(WRITES).filter(|row| row[column] == Cell::Harmless).count();
        let harmless: Vec<_> = (0..WRITES).map(count_harmless).collect();
        assert!(harmless.is_sorted_by(|earlier, later| earlier >= later), "{harmless:?}");
        // Even the last write tolerates some delay, and even the first does not tolerate all.
        assert!(harmless[WRITES - 1] > 0 && harmless[0] < DELAYS, "{harmless:?}");
    }
}
