//! The token axis of a resource's chart.

use crate::view::{Font, Px};
use leaseline::id::FencingToken;

/// The tokens of a run in ascending order, each at its place across time. Only the order counts:
/// neighbors are equally far apart, whatever their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::view) struct Levels {
    tokens: Vec<u64>,
    /// The places of the lowest and the highest token.
    foot: Px,
    head: Px,
    /// How far apart two numbers at the axis must be.
    apart: Px,
    /// Whether the numbers are grants' ordinals, because the system hands out no tokens.
    pub ordinals: bool,
}

/// The most digits of a token that the axis shows.
const MOST_DIGITS: usize = 7;

/// The most numbers that the axis shows.
const MOST_NUMBERS: usize = 6;

impl Levels {
    pub(in crate::view) fn new(mut tokens: Vec<u64>, ordinals: bool) -> Self {
        tokens.sort_by_key(|it| *it);
        tokens.dedup();
        Self { tokens, ordinals, ..Self::default() }
    }

    pub(in crate::view) fn len(&self) -> usize {
        self.tokens.len()
    }

    /// Sets the places of the lowest and the highest token, and how far apart numbers must be.
    pub(in crate::view) fn lay(&mut self, foot: Px, head: Px, apart: Px) {
        (self.foot, self.head, self.apart) = (foot, head, apart);
    }

    /// The place of a token; that of the next lower one if it is not on the axis.
    pub(in crate::view) fn across(&self, token: FencingToken) -> Px {
        let rank = self.tokens.partition_point(|&known| known <= token.0).saturating_sub(1);
        self.at(rank)
    }

    fn at(&self, rank: usize) -> Px {
        // A single token is in the middle.
        let share = match self.tokens.len() {
            0 | 1 => 0.5,
            n => rank as f64 / (n - 1) as f64,
        };
        self.foot.towards(self.head, share)
    }

    /// The text at the axis for a token.
    pub(in crate::view) fn text(&self, token: u64) -> String {
        let text = if self.ordinals { format!("grant {token}") } else { token.to_string() };
        // The last digits are those in which the tokens of a run differ.
        let long = text.len().saturating_sub(MOST_DIGITS);
        if long == 0 || self.ordinals { text } else { format!("…{}", &text[long + 1..]) }
    }

    /// How wide the numbers at the axis are.
    pub(in crate::view) fn width(&self) -> Px {
        let texts = self.numbers().map(|(token, _)| Font::SMALL.width(&self.text(token)));
        texts.max().unwrap_or_default()
    }

    /// The place of the highest token.
    pub(in crate::view) fn top(&self) -> Px {
        self.at(self.tokens.len().saturating_sub(1))
    }

    /// The numbers to be written, with their places.
    pub(in crate::view) fn numbers(&self) -> impl Iterator<Item = (u64, Px)> {
        let room = (self.foot.0 - self.head.0).abs() / self.apart.0.max(1) + 1;
        let most = MOST_NUMBERS.min(room as usize);
        let every = self.tokens.len().div_ceil(most).max(1);
        let last = self.tokens.len().saturating_sub(1);
        let shown = move |rank: &usize| (last - rank).is_multiple_of(every);
        (0..self.tokens.len()).filter(shown).map(|rank| (self.tokens[rank], self.at(rank)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_stand_in_their_order_however_far_apart_their_numbers_are() {
        let mut levels = Levels::new(vec![4821, 33, 4821, 32], false);
        levels.lay(Px::whole(100), Px::whole(48), Px::whole(14));
        let places = [32, 33, 4821].map(|token| levels.across(FencingToken(token)));
        assert_eq!(places, [100, 74, 48].map(Px::whole));
        assert_eq!(levels.across(FencingToken(40)), Px::whole(74), "between two: the lower");
    }

    #[test]
    fn an_axis_of_many_tokens_shows_few_numbers_and_always_the_highest() {
        let mut levels = Levels::new((1..=50).collect(), false);
        levels.lay(Px::whole(100), Px::ZERO, Px::whole(14));
        let numbers: Vec<_> = levels.numbers().map(|(token, _)| token).collect();
        assert!(numbers.len() <= MOST_NUMBERS && numbers.last() == Some(&50), "{numbers:?}");
    }
}
