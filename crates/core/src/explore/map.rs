//! The safety map: what comes of a pause, wherever it begins and however long it lasts, or of writes that
//! arrive late.

use crate::explore::Move;
use crate::explore::base::Base;
use crate::explore::runner::Runner;
use crate::id::ProcessId;
use crate::property::{FindingId, Monitors};
use crate::protocol::{MessageName, Ttl};
use crate::scenario::{PauseStart, Scenario};
use crate::setting::word_enums;
use crate::time::{Duration, Instant};

/// What a safety map is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MapOf {
    /// A pause, by its client and its place there.
    Pause {
        pause: (usize, usize),
        /// Whether the columns are TTLs; otherwise they are beginnings of the pause.
        over_ttl: bool,
    },
    /// Writes that arrive late: a column for each.
    Writes(Vec<MessageName>),
}

word_enums! {
    /// What came of one run.
    pub enum Cell {
        /// There is no such scenario: the system or a client cannot work with that TTL.
        Impossible = "impossible",
        /// No harm, and nothing had to be refused.
        Harmless = "harmless",
        /// A resource refused an outdated write.
        Refused = "refused",
        /// Harm was done.
        Harmful = "harmful",
    }
}

impl Cell {
    fn of(monitors: &Monitors) -> Self {
        let refused = |id| matches!(id, FindingId::StaleWriteRejected);
        if monitors.harms().next().is_some() {
            Self::Harmful
        } else if monitors.findings().iter().any(|found| refused(found.id)) {
            Self::Refused
        } else {
            Self::Harmless
        }
    }
}

/// Runs the scenario once for each cell. Returns what came of it row by row; the first row has the shortest
/// pauses or delays. `most`: up to which beginning or TTL the columns go, and up to which length the rows.
/// None: there is no such pause.
pub fn safety_map(
    scenario: &Scenario,
    of: &MapOf,
    most: (Duration, Duration),
    size: (usize, usize),
) -> Option<Vec<Cell>> {
    let mut run = Cells { runner: Runner::default(), monitors: Monitors::default(), size, most };
    match of {
        MapOf::Pause { pause, over_ttl } => run.of_pause(scenario.clone(), *pause, *over_ttl),
        MapOf::Writes(writes) => run.of_writes(scenario.clone(), writes),
    }
}

struct Cells {
    runner: Runner,
    monitors: Monitors,
    size: (usize, usize),
    most: (Duration, Duration),
}

impl Cells {
    fn of_pause(
        &mut self,
        mut scenario: Scenario,
        (client, place): (usize, usize),
        over_ttl: bool,
    ) -> Option<Vec<Cell>> {
        let was = scenario.clients.get(client)?.pauses.get(place)?.length;
        let process = ProcessId(u8::try_from(client).ok()?);
        let mut cells = self.impossible();
        for column in 0..self.size.0 {
            let x = middle(self.most.0, self.size.0, column);
            if over_ttl {
                scenario.set_ttl(Ttl::After(x));
            } else {
                let start = PauseStart::At(Instant::ZERO + x);
                scenario.clients[client].pauses[place].start = start;
            }
            let Ok(mut base) = Base::new(scenario.clone()) else { continue };
            let resize = |length| Move::Resize { process, place: place as u16, was, length };
            self.column(&mut base, column, resize, &mut cells);
        }
        Some(cells)
    }

    fn of_writes(&mut self, scenario: Scenario, writes: &[MessageName]) -> Option<Vec<Cell>> {
        let mut cells = self.impossible();
        let mut base = Base::new(scenario).ok()?;
        for (column, message) in writes.iter().copied().enumerate().take(self.size.0) {
            self.column(&mut base, column, |by| Move::Delay { message, by }, &mut cells);
        }
        Some(cells)
    }

    fn column(
        &mut self,
        base: &mut Base,
        column: usize,
        with: impl Fn(Duration) -> Move,
        cells: &mut [Cell],
    ) {
        for row in 0..self.size.1 {
            let one = with(middle(self.most.1, self.size.1, row));
            self.monitors.reset(&base.plan.run_info, &base.plan.config());
            self.runner.show(base, &[one], &mut self.monitors);
            self.monitors.finish();
            cells[row * self.size.0 + column] = Cell::of(&self.monitors);
        }
    }

    fn impossible(&self) -> Vec<Cell> {
        vec![Cell::Impossible; self.size.0 * self.size.1]
    }
}

/// The middle of the cell at this place, of `n` that share the whole.
fn middle(whole: Duration, n: usize, place: usize) -> Duration {
    Duration::from_micros(whole.micros() * (2 * place as u64 + 1) / (2 * n.max(1) as u64))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::RequestKind;
    use crate::scenario::{Document, gallery_entry};

    const COLUMNS: usize = 12;

    fn map(variant: Option<&str>, over_ttl: bool) -> Vec<Cell> {
        let document = Document::parse(gallery_entry("paused-holder").unwrap().json).unwrap();
        let document = variant.map_or(document.clone(), |name| document.variant(name).unwrap());
        let ranges = (Duration::from_seconds(12), Duration::from_seconds(16));
        let of = MapOf::Pause { pause: (0, 0), over_ttl };
        safety_map(&document.scenario, &of, ranges, (COLUMNS, 8)).unwrap()
    }

    #[test]
    fn with_a_fence_no_pause_does_harm_and_long_ones_are_refused() {
        let map = map(None, false);
        assert!(!map.contains(&Cell::Harmful));
        assert!(map.contains(&Cell::Refused) && map.contains(&Cell::Harmless));
    }

    #[test]
    fn without_it_a_long_pause_after_the_grant_does_harm_and_a_short_one_does_not() {
        let map = map(Some("fencing off"), false);
        let at = |start: usize, length: usize| map[length / 2 * COLUMNS + start];
        assert_eq!((at(5, 14), at(5, 2)), (Cell::Harmful, Cell::Harmless));
    }

    #[test]
    fn without_it_a_longer_ttl_only_moves_the_limit() {
        let map = map(Some("fencing off"), true);
        let harmful = |row: &[Cell]| row.iter().filter(|cell| **cell == Cell::Harmful).count();
        let rows: Vec<_> = map.chunks(COLUMNS).map(harmful).collect();
        assert!(rows.is_sorted(), "a longer pause does harm with longer TTLs: {rows:?}");
        assert!(rows[0] < rows[7], "{rows:?}");
    }

    /// The earlier a write is sent, the later it may come: until B writes.
    #[test]
    fn of_many_writes_the_last_may_be_late_by_the_least() {
        let document = Document::parse(gallery_entry("stop-before-expiry").unwrap().json).unwrap();
        let write = |n| MessageName {
            client: ProcessId(0),
            kind: RequestKind::Write,
            n,
            attempt: 1,
            reply: false,
        };
        let of = MapOf::Writes((1..=11).map(write).collect());
        let most = (Duration::ZERO, Duration::from_seconds(16));
        let map = safety_map(&document.scenario, &of, most, (11, 16)).unwrap();
        let harmless =
            |column| (0..16usize).filter(|row| map[row * 11 + column] == Cell::Harmless).count();
        let columns: Vec<_> = (0..11).map(harmless).collect();
        assert!(columns.is_sorted_by(|one, next| one >= next), "{columns:?}");
        assert!(columns[10] > 0 && columns[0] < 16, "{columns:?}");
    }
}
