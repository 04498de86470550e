//! Outlines of the original run, drawn over an edited one.

use leaseline::sim::id::RecordId;

use super::{Px, Scene, Shape, Subject, px};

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
        let orientation = edited.frame.orientation;
        let mut overlay = Self::default();
        for lane in &edited.lanes {
            let Some(old) = original.lanes.iter().find(|old| old.name == lane.name) else {
                continue;
            };
            // The lane may have moved or changed size.
            let [from, to] = [old, lane].map(|lane| orientation.spans(lane.area).1);
            let project = |at: Px| to.0.lerp(to.1, (at - from.0).get() / (from.1 - from.0).get());
            for pause in old.pauses().filter(|old| lane.pauses().all(|new| new.range != old.range))
            {
                let (_, across) = orientation.spans(pause.area);
                let area = frame.area(pause.range, (project(across.0), project(across.1)));
                overlay.pauses.extend(area.map(|area| Shape::rounded(area, px(2), "")));
            }
            for figure in old.figures() {
                if let Subject::Operation { at, decided_at, sign, .. } = figure.subject
                    && figure.record.is_some_and(|record| differing.contains(&record))
                {
                    let at =
                        orientation.point(frame.along(decided_at), project(orientation.across(at)));
                    overlay.signs.push(Shape::Sign { at, radius: Px(65), sign });
                }
            }
        }
        overlay
    }
}
