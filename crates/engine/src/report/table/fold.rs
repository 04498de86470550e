//! Shortens a long table.
//!
//! A *stretch* is a series of rows with the same kind of answer. A fold hides the middle of a
//! stretch, so the reader still sees where each one starts and ends.

use crate::report::table::row::{Row, Status};
use crate::sim::protocol::Outcome;
use crate::sim::sort::SortCompact as _;
use crate::verdict::FindingId;

/// The number of rows up to which nothing is folded.
const MAX_UNFOLDED: usize = 12;

/// How much of a long table to show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// What a reader can take in: no uneventful stretches, and at most 24 chosen rows.
    Summary,
    /// What a page can render on every frame of a drag: at most 200 chosen rows.
    Full,
}

/// A line of the table as it is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Line<'a> {
    /// One row.
    Row(&'a Row),
    /// Two or more rows that are only counted.
    Fold(&'a [Row]),
}

/// A row's claim to be shown, strongest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// The first row with its kind of answer, or the last one with data.
    Essential,
    EventfulEdge,
    UneventfulEdge,
    Eventful,
    Uneventful,
}

/// What the rows of a stretch have in common.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Kind {
    status: Status,
    is_late: bool,
    finding: Option<FindingId>,
}

impl Kind {
    const fn of(row: &Row) -> Self {
        Self { status: row.status, is_late: row.is_late(), finding: row.finding }
    }

    const fn is_eventful(self) -> bool {
        let has_succeeded =
            matches!(self.status, Status::Decided(Outcome::Accepted) | Status::Answered);
        !has_succeeded || self.is_late || self.finding.is_some()
    }

    /// Reads and writes often alternate, which would leave no uneventful stretch to fold.
    fn continues(self, other: Self) -> bool {
        self == other || (!self.is_eventful() && !other.is_eventful())
    }
}

impl Length {
    /// Returns the lines that show `rows`. Between two chosen rows, there is at most one more line.
    pub fn lines(self, rows: &[Row]) -> Vec<Line<'_>> {
        let (max_rows, weakest) = match self {
            _ if rows.len() <= MAX_UNFOLDED => (MAX_UNFOLDED, Rank::Uneventful),
            Self::Summary => (2 * MAX_UNFOLDED, Rank::Eventful),
            Self::Full => (200, Rank::Uneventful),
        };
        let ranks = ranks(rows);
        let mut chosen: Vec<_> = (0..rows.len()).filter(|index| ranks[*index] <= weakest).collect();
        chosen.sort_compact_by_key(|index| ranks[*index]);
        chosen.truncate(max_rows);
        chosen.sort_compact();

        let mut lines = Vec::new();
        let mut start = 0;
        for index in chosen.into_iter().chain([rows.len()]) {
            lines.extend(match &rows[start..index] {
                [] => None,
                [only] => Some(Line::Row(only)),
                hidden => Some(Line::Fold(hidden)),
            });
            lines.extend(rows.get(index).map(Line::Row));
            start = index + 1;
        }
        lines
    }
}

fn ranks(rows: &[Row]) -> Vec<Rank> {
    let last_with_data = rows.iter().rposition(|row| row.data.is_some());
    let mut seen = Vec::new();
    let mut ranks = Vec::new();
    for (index, row) in rows.iter().enumerate() {
        let kind = Kind::of(row);
        let is_first = !seen.contains(&kind);
        seen.extend(is_first.then_some(kind));

        let is_alike = |neighbor: Option<usize>| {
            let neighbor = neighbor.and_then(|index| rows.get(index));
            neighbor.is_some_and(|other| kind.continues(Kind::of(other)))
        };
        let is_edge = !is_alike(index.checked_sub(1)) || !is_alike(Some(index + 1));
        ranks.push(match (kind.is_eventful(), is_edge) {
            _ if is_first || Some(index) == last_with_data => Rank::Essential,
            (true, true) => Rank::EventfulEdge,
            (false, true) => Rank::UneventfulEdge,
            (true, false) => Rank::Eventful,
            (false, false) => Rank::Uneventful,
        });
    }
    ranks
}
