//! Finds a place for a popover that hides as little of the drawing as possible.

/// The space between the popover and whatever it avoids, in pixels.
const GAP: f64 = 8.0;

/// A rectangle on the screen, in CSS pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Rect {
    pub left: f64,
    pub top: f64,
    pub width: f64,
    pub height: f64,
}

/// The things that a popover should leave visible, from most to least important.
pub(crate) struct Obstacles {
    /// The item that the popover edits.
    pub item: Option<Rect>,
    /// The write that the headline names.
    pub main_write: Option<Rect>,
    /// The strip and the signs of the other writes.
    pub others: Vec<Rect>,
}

impl Rect {
    pub(crate) fn right(self) -> f64 {
        self.left + self.width
    }

    pub(crate) fn bottom(self) -> f64 {
        self.top + self.height
    }

    fn overlaps(self, other: Self) -> bool {
        self.left < other.right()
            && other.left < self.right()
            && self.top < other.bottom()
            && other.top < self.bottom()
    }

    /// Moves the rectangle into `bounds`. If it does not fit, its top left corner stays inside.
    fn moved_into(self, bounds: Self) -> Self {
        let left = self.left.min(bounds.right() - self.width - GAP).max(bounds.left + GAP);
        let top = self.top.min(bounds.bottom() - self.height - GAP).max(bounds.top + GAP);
        Self { left, top, ..self }
    }
}

impl Obstacles {
    /// Returns whether a popover covers its item or the headline's write.
    pub(crate) fn are_hidden_by(&self, popover: Rect) -> bool {
        self.item.iter().chain(&self.main_write).any(|it| it.overlaps(popover))
    }

    /// Returns the position within `bounds` that covers the least, and is nearest to `preferred`.
    pub(crate) fn avoid(&self, preferred: Rect, bounds: Rect) -> Rect {
        // A best position is the preferred one, or else touches an obstacle on each axis.
        let mut lefts = vec![preferred.left];
        let mut tops = vec![preferred.top];
        for obstacle in self.item.iter().chain(&self.main_write).chain(&self.others) {
            lefts.extend([obstacle.left - GAP - preferred.width, obstacle.right() + GAP]);
            tops.extend([obstacle.top - GAP - preferred.height, obstacle.bottom() + GAP]);
        }
        let candidates = tops.iter().flat_map(|&top| {
            lefts.iter().map(move |&left| Rect { left, top, ..preferred }.moved_into(bounds))
        });

        let cost = |popover: &Rect| {
            let covers = |obstacle: &Rect| obstacle.overlaps(*popover);
            let distance = (popover.left - preferred.left).hypot(popover.top - preferred.top);
            // A lesser obstacle is worth a move of about the popover's own size.
            let penalty = self.others.iter().filter(|it| covers(it)).count() as f64 * 300.0;
            (
                self.item.iter().any(covers),
                self.main_write.iter().any(covers),
                (distance + penalty) as u32,
            )
        };
        candidates.min_by_key(cost).unwrap_or(preferred)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const WINDOW: Rect = Rect { left: 40.0, top: 0.0, width: 1284.0, height: 768.0 };

    proptest! {
        #[test]
        fn a_popover_covers_neither_its_item_nor_the_main_write(
            item_left in 190.0..1000.0,
            item_width in 10.0..300.0,
            item_top in 200.0..560.0,
            write_left in 190.0..1300.0,
            write_top in 300.0..500.0,
            width in 250.0..450.0,
            height in 60.0..190.0,
        ) {
            let item = Rect { left: item_left, top: item_top, width: item_width, height: 30.0 };
            let write = Rect { left: write_left, top: write_top, width: 20.0, height: 20.0 };
            let obstacles = Obstacles { item: Some(item), main_write: Some(write), others: Vec::new() };
            let popover = obstacles.avoid(Rect { width, height, ..item }, WINDOW);
            prop_assert!(!obstacles.are_hidden_by(popover), "{popover:?}");
            prop_assert_eq!(popover.moved_into(WINDOW), popover);
        }
    }
}
