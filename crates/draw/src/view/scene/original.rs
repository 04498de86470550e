//! Outlines of the original run, drawn over an edited one.

use crate::view::geometry::px::Point;
use leaseline::sim::id::RecordId;

use crate::view::geometry::px::{Px, Span, px};
use crate::view::geometry::shape::{Shape, Subject};
use crate::view::geometry::size;
use crate::view::scene::Scene;

/// The parts of the original run that an edit changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OriginalOverlay {
    /// Pauses that were moved or removed.
    pub(crate) pauses: Vec<Shape>,
    /// Operations that had a different outcome.
    pub(crate) signs: Vec<Shape>,
}

impl OriginalOverlay {
    /// Compares two scenes, matching lanes by name. `differing` lists the records of the original
    /// operations whose outcome changed.
    pub fn new(edited: &Scene, original: &Scene, differing: &[RecordId]) -> Self {
        let frame = &edited.frame;
        let mut overlay = Self::default();
        for lane in &edited.lanes {
            let Some(old) = original.lanes.iter().find(|old| old.name == lane.name) else {
                continue;
            };

            // The lane may have moved or changed size.
            let old_span = old.area.y_span();
            let new_span = lane.area.y_span();
            let project = |y: Px| {
                let fraction = (y - old_span.start).get() / old_span.length().get();
                new_span.start.lerp(new_span.end, fraction)
            };

            // Outline the pauses that the edited run no longer has at the same time.
            for pause in old.pauses() {
                if lane.pauses().any(|new| new.range == pause.range) {
                    continue;
                }
                let y_span = pause.area.y_span();
                let area =
                    frame.area(pause.range, Span::new(project(y_span.start), project(y_span.end)));
                overlay.pauses.extend(area.map(|area| Shape::rounded(area, px(2), "")));
            }

            // Repeat the signs of the operations that ended differently.
            for figure in old.figures() {
                if let Subject::Operation { at, decided_at, sign, .. } = figure.subject
                    && figure.record.is_some_and(|record| differing.contains(&record))
                {
                    let at = Point::new(frame.x(decided_at), project(at.y));
                    overlay.signs.push(Shape::Sign { at, radius: size::SMALL_SIGN, sign });
                }
            }
        }
        overlay
    }
}
