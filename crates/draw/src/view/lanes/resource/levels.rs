//! The token axis of a resource's chart.
//!
//! Each distinct token has one *level*. Levels are spaced by rank, because real tokens can jump by
//! thousands and only their order matters.

use leaseline_engine::Run;
use leaseline_engine::sim::id::{FencingToken, ProcessId};
use leaseline_engine::sim::sort::SortCompact as _;

use super::writes;
use crate::view::geometry::layout::Layout;
use crate::view::geometry::px::Px;

/// The length of the longest token that is shown in full.
const MAX_DIGITS: usize = 7;

/// The tokens of a run in ascending order, evenly spaced regardless of their values.
#[derive(Default)]
pub(crate) struct Levels {
    tokens: Vec<u64>,
    /// The positions of the lowest and the highest token.
    low: Px,
    high: Px,
    /// The text before each number on the axis.
    pub prefix: &'static str,
}

impl Levels {
    /// Collects the tokens of a resource's chart. The result is empty if tokens are hidden.
    pub(crate) fn from_run(run: &Run, resource: ProcessId, layout: &Layout) -> Self {
        let info = &run.plan.run_info;
        let history = &run.report.history;
        if !layout.layers.tokens || !info.sees_tokens(resource) {
            return Self::default();
        }

        let mut tokens: Vec<_> = history.grants.iter().filter_map(|grant| grant.token).collect();
        tokens.extend(writes(history, resource).filter_map(|write| write.token));
        if tokens.is_empty() {
            return Self::default();
        }
        if info.compares_tokens(resource) {
            tokens.extend(history.fences(resource).iter().map(|fence| fence.highest));
        }
        Self::new(tokens.into_iter().map(|token| token.0).collect())
    }

    fn new(mut tokens: Vec<u64>) -> Self {
        tokens.sort_compact();
        tokens.dedup();
        Self { tokens, ..Self::default() }
    }

    pub(super) fn len(&self) -> usize {
        self.tokens.len()
    }

    /// Sets the positions of the lowest and the highest level.
    pub(super) fn arrange(&mut self, low: Px, high: Px) {
        self.low = low;
        self.high = high;
    }

    /// Returns the position of a token, rounding down if it is not on the axis.
    pub(super) fn y(&self, token: FencingToken) -> Px {
        let count_up_to_token = self.tokens.partition_point(|&known| known <= token.0);
        self.position(count_up_to_token.saturating_sub(1))
    }

    /// Returns the position of the highest token.
    pub(crate) fn top(&self) -> Px {
        self.position(self.len().saturating_sub(1))
    }

    fn position(&self, rank: usize) -> Px {
        // A single level lies in the middle.
        let fraction = if self.len() > 1 { rank as f64 / (self.len() - 1) as f64 } else { 0.5 };
        self.low.lerp(self.high, fraction)
    }

    /// Formats a token. Long tokens keep their last digits, which are the ones that differ.
    pub(super) fn text(&self, token: u64) -> String {
        let digits = token.to_string();
        match digits.len().saturating_sub(MAX_DIGITS) {
            0 => format!("{}{digits}", self.prefix),
            // The ellipsis takes the place of one more digit.
            excess => format!("…{}", &digits[excess + 1..]),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::geometry::px::px;

    #[test]
    fn tokens_are_evenly_spaced_by_rank() {
        let mut levels = Levels::new(vec![4821, 33, 4821, 32]);
        levels.arrange(px(100), px(48));
        let positions = [32, 33, 4821].map(|token| levels.y(FencingToken(token)));
        assert_eq!(positions, [100, 74, 48].map(px));
        assert_eq!(levels.y(FencingToken(40)), px(74), "unknown tokens round down");
    }
}
