//! The positions that a label may take around the thing that it annotates.

use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::Anchor::{End, Middle, Start};
use crate::view::geometry::labels::Placement;
use crate::view::geometry::px::{Area, Point, Px, Span, px};

/// The thing that a label annotates. [`Site::placements`] turns it into candidate positions.
#[derive(Clone, Copy)]
pub(crate) enum Site {
    /// A shape that may be labeled above or below.
    Around(Area),
    /// A symbol that ends its line, and so may also be labeled on the side of later times.
    LineEnd(Area),
    /// A shape that may be labeled to its right or left.
    Beside(Area),
    /// A shape that may be labeled only on the side of later times.
    After(Area),
    /// The box of a fault that has no room for its label.
    Fault(Area),
    /// A shape that is labeled below its middle.
    Below(Area),
    /// A shape among close neighbors, whose label always needs a leader line.
    Callout,
}

impl Site {
    /// Returns the candidate positions of a label, best first.
    // The numbers are offsets in pixels from the site to the label's baseline: right, then down.
    pub(crate) fn placements(self) -> Vec<Placement> {
        let near = Placement::near;
        let below =
            |area: Area, x, dx, dy, anchor| near(Point::new(x, area.bottom()), dx, dy, anchor);
        match self {
            Self::Around(area) => placements_around(area),
            Self::LineEnd(area) => {
                [placements_around(area), Self::After(area).placements()].concat()
            }
            Self::Beside(area) => {
                let left = Point::new(area.x, area.middle().y);
                let right = Point::new(area.right(), area.middle().y);
                let row = |dy| [near(right, 6, dy, Start), near(left, -6, dy, End)];
                let mut placements = [4, -3, 11, -11, 19].map(row).concat();
                placements.extend([near(right, 16, 4, Start), near(left, -16, 4, End)]);
                placements
            }
            Self::After(area) => {
                let mut placements = Self::Beside(area).placements();
                placements.retain(|placement| placement.anchor == Start);
                placements
            }
            Self::Callout => Vec::new(),
            Self::Fault(area) => {
                let mut placements = Self::Beside(area).placements();
                placements.truncate(2);
                placements.extend([
                    below(area, area.x, 0, 11, Start),
                    below(area, area.right(), 0, 11, End),
                ]);
                placements.push(near(Point::new(area.x, area.y), 0, -5, Start));
                placements
            }
            Self::Below(area) => vec![below(area, area.middle().x, 0, 14, Middle)],
        }
    }
}

impl Frame {
    /// Returns the area available to the labels of a lane.
    pub(crate) fn label_bounds(&self, lane: Span) -> Area {
        // If the run ends before the axis does, keep labels out of the blank space after the run.
        // Otherwise they may reach a little into the right margin.
        const OVERHANG: Px = px(16);

        // During playback, a label takes the side on which it will stay.
        let run_end = if self.is_in_progress { self.scale.end() } else { self.x(self.until) };
        let end = if run_end < self.scale.end() { run_end } else { run_end + OVERHANG };
        Area::from_spans(Span::new(self.scale.start(), end), lane.shrunk(px(1)))
    }
}

/// Returns positions in the row above an area, and then in the row below it.
fn placements_around(area: Area) -> Vec<Placement> {
    let above = area.y - px(9);
    let below = area.bottom() + px(15);
    let mut placements = Vec::new();
    for baseline in [above, below] {
        let at = |x| Point::new(x, baseline);
        placements.push(Placement::near(at(area.middle().x), 0, 0, Middle));
        placements.push(Placement::near(at(area.x), 0, 0, Start));
        placements.push(Placement::near(at(area.right()), 0, 0, End));
        placements.extend(Placement::either_side(at(area.middle().x), 8, 0));
    }
    // A knob and its caption may take up the space next to the shape.
    placements.extend(Placement::either_side(Point::new(area.middle().x, above), 52, 0));
    placements
}
