//! Placement of the numbered marks that link the text to the drawing.

use crate::ui::lesson::drawing::find_process;
use leaseline::scenario::Mark;
use leaseline::trace::RunInfo;
use leaseline_draw::view::gesture::TimelineItem;
use leaseline_draw::view::{Area, Arrow, Delivery, Figure, Point, Px, Scene, Shape, Subject, px};

/// The radius of a number's disc, including padding.
const RADIUS: Px = px(10);

/// Returns the position of each mark's number, or `None` if the item is not visible.
pub(super) fn positions(scene: &Scene, marks: &[Mark], run_info: &RunInfo) -> Vec<Option<Point>> {
    let mut occupied = occupied_areas(scene);
    let bounds = scene.frame.bounds();
    let mut positions = Vec::new();
    for mark in marks {
        let candidates = candidates(scene, mark, run_info).unwrap_or_default();
        let is_free = |at: &&Point| {
            let area = Area::around(**at, RADIUS);
            bounds.covers(area) && !occupied.iter().any(|other| other.overlaps(area))
        };
        let position = candidates.iter().find(is_free).or(candidates.first()).copied();
        occupied.extend(position.map(|at| Area::around(at, RADIUS)));
        positions.push(position);
    }
    positions
}

/// Returns the areas that a number must not cover.
fn occupied_areas(scene: &Scene) -> Vec<Area> {
    let area = |shape: &Shape| match shape {
        Shape::Text(label) => Some(label.area()),
        Shape::Sign { at, radius, .. } | Shape::Circle { at, radius, .. } => {
            Some(Area::around(*at, *radius))
        }
        _ => None,
    };
    scene.shapes().filter_map(area).chain(scene.figures().filter_map(token_tag)).collect()
}

fn token_tag(figure: &Figure) -> Option<Area> {
    if let Subject::Token(area) = figure.subject { Some(area) } else { None }
}

/// Returns the candidate positions of a mark's number, best first, if the mark is visible.
fn candidates(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Option<Vec<Point>> {
    let (frame, orientation) = (&scene.frame, scene.frame.orientation);
    let mut grants = scene.figures().filter_map(|figure| match figure.subject {
        Subject::Grant { number, area, .. } => Some((number.index() + 1, area)),
        _ => None,
    });
    Some(match mark {
        Mark::Process(name) => {
            positions_around(scene.lane(find_process(run_info, name)?)?.labels().next()?.area())
        }
        Mark::Message(name) => positions_near_arrow(scene, scene.message(*name)?),
        Mark::Pause(client, n) => {
            let process = find_process(run_info, client)?;
            let area = scene.handle(TimelineItem::Pause { process, index: n - 1 })?.area;
            let (along, across) = orientation.spans(area);
            let start = orientation.point(along.0 + px(8), across.1 + px(12));
            [vec![start], positions_inside(scene, area)].concat()
        }
        Mark::Grant(n) => positions_inside(scene, grants.find(|(number, _)| number == n)?.1),
        Mark::Instant(at) => {
            let row = |across| {
                [0, -13, 13].map(|offset| orientation.point(frame.along(*at) + px(offset), across))
            };
            [frame.lanes.0 + px(12), frame.lanes.1 - px(12)].map(row).concat()
        }
        // Prefer an overlap to a single belief. Overlaps are found first, because they belong to
        // the scene's background.
        Mark::Beliefs => scene.figures().find_map(|figure| match figure.subject {
            Subject::Overlap(area) | Subject::Belief(area) => Some(positions_inside(scene, area)),
            _ => None,
        })?,
        Mark::Tokens => {
            // Lessons discuss the token on the first client's last write, so mark that tag.
            let tag =
                scene.lanes.iter().find_map(|lane| lane.figures().filter_map(token_tag).last());
            positions_around(tag.or_else(|| Some(grants.next()?.1))?)
        }
    })
}

fn positions_near_arrow(scene: &Scene, arrow: Arrow) -> Vec<Point> {
    if arrow.delivery == Delivery::InFlight {
        return positions_around(Area::around(arrow.from, px(3)));
    }
    if !arrow.involves_resource {
        let sides =
            |at| [-13, 13].map(|offset| scene.frame.orientation.shift(at, px(offset), Px::ZERO));
        return [0.4, 0.6, 0.25, 0.8]
            .map(|fraction| sides(arrow.from.lerp(arrow.to, fraction)))
            .concat();
    }
    let signs = || {
        scene.figures().filter_map(|figure| match figure.subject {
            Subject::Operation { at, .. } => Some(at),
            _ => None,
        })
    };
    // The arrow stops at the edge of the operation's icon (its sign). Find that icon's center.
    let target = signs().find(|sign| sign.distance(arrow.to) < 12.0).unwrap_or(arrow.to);
    let mut positions = positions_around(Area::around(target, px(8)));
    // Try positions near another sign last, because a number there would be ambiguous.
    positions.sort_by_key(|at| {
        signs().any(|sign| sign != target && sign.distance(*at) <= 1.6 * target.distance(*at))
    });
    positions
}

/// Returns candidate positions around a small area.
fn positions_around(area: Area) -> Vec<Point> {
    let (middle, gap) = (area.middle(), px(11));
    let (left, right) = (area.x - gap, area.right() + gap);
    let (top, bottom) = (area.y - gap, area.bottom() + gap);
    vec![
        Point::new(right, middle.y),
        Point::new(left, middle.y),
        Point::new(middle.x, bottom),
        Point::new(middle.x, top),
        Point::new(right, bottom),
        Point::new(left, bottom),
        Point::new(right, top),
        Point::new(left, top),
    ]
}

/// Returns candidate positions inside a large area, starting at its end, and then around it.
fn positions_inside(scene: &Scene, area: Area) -> Vec<Point> {
    let (orientation, middle) = (scene.frame.orientation, area.middle());
    let ((start, end), _) = orientation.spans(area);
    let at = |along| orientation.point(along, orientation.across(middle));
    let mut positions = vec![at(end - px(14)), middle, at(start + px(14))];
    positions.retain(|at| area.covers(Area::around(*at, px(8))));
    positions.extend(positions_around(area));
    positions
}
