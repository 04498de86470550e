//! The round durations that a person would configure, and a search among them.

use leaseline_engine::sim::time::{Duration, HORIZON};

const MILLISECOND: Duration = Duration::from_millis(1);
const SECOND: Duration = Duration::from_seconds(1);
const MINUTE: Duration = Duration::from_seconds(60);
const HOUR: Duration = Duration::from_seconds(3600);

/// The spacing of the durations to choose from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ladder {
    /// Values such as 35 s and 15 min.
    Round,
    /// Also values such as 37 s and 17 min, for needs that leave little room.
    Fine,
}

impl Ladder {
    /// Returns the durations from `shortest` to 30 days, in ascending order.
    pub(super) fn rungs(self, shortest: Duration) -> Vec<Duration> {
        // The numbers of seconds, minutes and hours.
        let counts: Vec<u64> = match self {
            Self::Round => (1..=10)
                .chain([12])
                .chain((15..60).step_by(5))
                .chain((60..=100).step_by(10))
                .chain([150])
                .collect(),
            Self::Fine => (1..=600).collect(),
        };
        let millis =
            [10, 20, 50, 100, 200, 300, 400, 500, 800].map(|count| MILLISECOND.times(count));
        let days = [1, 2, 7, 14, 30].map(|count| HOUR.times(24 * count));
        let multiples = [SECOND, MINUTE, HOUR]
            .into_iter()
            .flat_map(|unit| counts.iter().map(move |count| unit.times(*count)));

        let mut rungs: Vec<_> = multiples.chain(millis).chain(days).collect();
        // A setting that must be at least a second long usually takes only whole seconds.
        if self == Self::Fine && shortest < SECOND {
            rungs.extend((1..100).map(|tenths| MILLISECOND.times(100 * tenths)));
        }
        rungs.retain(|rung| (shortest..=HORIZON).contains(rung));
        rungs.sort_unstable();
        rungs.dedup();
        rungs
    }
}

/// Returns the first index below `count` that passes `test`, given that all later indexes pass too.
///
/// This is an exponential search from `guess`, so an exact guess takes two tests.
pub(super) fn first_passing(
    count: usize,
    guess: usize,
    test: &mut dyn FnMut(usize) -> bool,
) -> Option<usize> {
    // Everything below `low` fails, and everything from `high` on passes.
    let mut low = 0;
    let mut high = count;
    let mut index = guess.min(count.checked_sub(1)?);
    // The distance to the next index doubles with each test.
    let mut stride = 1;
    while low < high {
        if test(index) {
            high = index;
        } else {
            low = index + 1;
        }
        // Stride away from the guess until both results have occurred, and then bisect.
        index = if high == count {
            (index + stride).min(count - 1)
        } else if low == 0 {
            index.saturating_sub(stride)
        } else {
            low.midpoint(high)
        };
        stride *= 2;
    }
    (high < count).then_some(high)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_search_finds_the_first_passing_index_from_any_guess() {
        for count in 0..12 {
            for first in 0..=count {
                for guess in 0..14 {
                    let found = first_passing(count, guess, &mut |index| {
                        assert!(index < count);
                        index >= first
                    });
                    assert_eq!(found, (first < count).then_some(first));
                }
            }
        }
    }
}
