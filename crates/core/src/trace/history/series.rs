//! Who stands in line for the lock.

use crate::time::{Instant, TimeRange};
use crate::trace::history::{History, Waiter};

/// A place in the line, for as long as it stays as it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlaceInLine<'a> {
    /// How many stand before it.
    pub place: usize,
    /// Who has it. At the end of a long line, several share the last place that is shown.
    pub who: Vec<&'a Waiter>,
    pub range: TimeRange,
}

impl History {
    /// Who stood in line for the lock, the next one first, from each change to the one after it.
    fn lines(&self) -> Vec<(TimeRange, Vec<&Waiter>)> {
        let in_line = || self.waiters.iter().filter(|it| it.in_line && !it.range.is_empty());
        let mut changes: Vec<Instant> =
            in_line().flat_map(|it| [it.range.from, it.range.to]).collect();
        changes.sort_by_key(|at| *at);
        changes.dedup();
        let between = changes.windows(2).map(|pair| TimeRange::new(pair[0], pair[1]));
        let line_in =
            |range: TimeRange| in_line().filter(|it| it.range.contains(range.from)).collect();
        between.map(|range| (range, line_in(range))).collect()
    }

    /// How many stood in line at the same time.
    pub fn longest_line(&self) -> usize {
        self.lines().iter().map(|(_, line)| line.len()).max().unwrap_or(0)
    }

    /// The first places in line; the last of them is that of everybody for whom none is left.
    pub fn places_in_line(&self, most: usize) -> Vec<PlaceInLine<'_>> {
        let mut places: Vec<PlaceInLine<'_>> = Vec::new();
        for (range, line) in self.lines() {
            for place in 0..line.len().min(most) {
                let end = if place + 1 == most { line.len() } else { place + 1 };
                let who = line[place..end].to_vec();
                let mut before = places.iter_mut().rev();
                match before.find(|it| it.place == place) {
                    Some(before) if before.who == who && before.range.to == range.from => {
                        before.range.to = range.to;
                    }
                    _ => places.push(PlaceInLine { place, who, range }),
                }
            }
        }
        places
    }
}
