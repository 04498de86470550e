//! Where the numbers stand that the text and the drawing share.

use crate::ui::lesson::drawing::process_named;
use leaseline::scenario::Mark;
use leaseline::trace::RunInfo;
use leaseline_draw::view::{Area, Fate, Lane, LeaseBar, Point, Px, Scene};

/// Half the width of a number's disc, with some air.
const REACH: Px = Px::whole(10);

/// The place of each number; none for what is not in the drawing.
pub(super) fn places(scene: &Scene, marks: &[Mark], run_info: &RunInfo) -> Vec<Option<Point>> {
    let mut taken = taken(scene);
    let bounds = Area::between(Point::default(), scene.size);
    let mut places = Vec::new();
    for mark in marks {
        let candidates = candidates(scene, mark, run_info);
        let is_free = |at: &&Point| {
            let area = Area::around(**at, REACH);
            bounds.covers(area) && !taken.iter().any(|it| it.overlaps(area))
        };
        let place = candidates.iter().find(is_free).or(candidates.first()).copied();
        taken.extend(place.map(|at| Area::around(at, REACH)));
        places.push(place);
    }
    places
}

/// What a number must not cover.
fn taken(scene: &Scene) -> Vec<Area> {
    let of = |lane: &Lane| {
        let on_bars = lane.leases.iter().flat_map(|bar| &bar.labels);
        let on_pauses = lane.pauses.iter().flat_map(|pause| &pause.labels);
        let labels = lane.labels.iter().chain(&lane.heading).chain(on_bars).chain(on_pauses);
        let points = lane.operations.iter().map(|it| (it.at, 8));
        let points = points.chain(lane.refusals.iter().map(|it| (it.at, 5)));
        let points = points.chain(lane.steps.iter().map(|it| (it.at, 3)));
        let points = points.map(|(at, reach)| Area::around(at, Px::whole(reach)));
        let areas = labels.map(|label| label.area()).chain(lane.tags.iter().map(|tag| tag.area));
        areas.chain(points).collect::<Vec<_>>()
    };
    let overlaps = scene.overlaps.iter().flat_map(|it| &it.labels).map(|label| label.area());
    scene.lanes.iter().flat_map(|lane| of(lane)).chain(overlaps).collect()
}

/// Where the number of a mark could stand, best first.
fn candidates(scene: &Scene, mark: &Mark, run_info: &RunInfo) -> Vec<Point> {
    let bars = || scene.lanes.iter().flat_map(|lane| &lane.leases);
    match mark {
        Mark::Process(name) => {
            let process = process_named(run_info, name);
            let lane = scene.lanes.iter().find(|lane| Some(lane.process) == process);
            let heading = lane.and_then(|lane| lane.heading.first());
            heading.map(|it| around(it.area())).unwrap_or_default()
        }
        Mark::Message(name) => {
            let Some(message) = scene.message(*name) else { return Vec::new() };
            if message.fate == Fate::UnderWay {
                return around(Area::around(message.from, Px::whole(3)));
            }
            if message.to_resource {
                // The arrow ends at the edge of the decision's mark.
                let marks = || scene.lanes.iter().flat_map(|lane| &lane.operations).map(|it| it.at);
                let own = marks().find(|at| at.distance(message.to) < 12.0).unwrap_or(message.to);
                let mut places = around(Area::around(own, Px::whole(8)));
                // A number between two marks would seem to belong to the other one.
                let is_nearest = |at: &Point| {
                    marks().all(|it| it == own || it.distance(*at) > 1.6 * own.distance(*at))
                };
                places.sort_by_key(|at| !is_nearest(at));
                return places;
            }
            let aside = |share: f64, by: i32| {
                let at = message.from.towards(message.to, share);
                let by = Px::whole(by);
                if scene.plane.is_down() {
                    at.shifted(Px::ZERO, by)
                } else {
                    at.shifted(by, Px::ZERO)
                }
            };
            let shares = [0.4, 0.6, 0.25, 0.8];
            shares.iter().flat_map(|&share| [aside(share, -13), aside(share, 13)]).collect()
        }
        Mark::Pause(client, n) => {
            let process = process_named(run_info, client);
            let pause = process.and_then(|process| scene.pause(process, n - 1));
            let Some(pause) = pause else { return Vec::new() };
            // Below its beginning.
            let (half, gap) = (Px::whole(8), Px::whole(12));
            let start = if scene.plane.is_down() {
                Point::new(pause.area.x - gap, pause.area.y + half)
            } else {
                Point::new(pause.area.x + half, pause.area.bottom() + gap)
            };
            [vec![start], inside(scene, pause.area)].concat()
        }
        Mark::Grant(n) => {
            let bar = bars().find(|bar| bar.grant.index() + 1 == *n);
            bar.map(|bar: &LeaseBar| inside(scene, bar.area)).unwrap_or_default()
        }
        Mark::Instant(at) => {
            let (along, plot) = (scene.scale.x_clamped(*at), scene.axis.plot);
            let across = if scene.plane.is_down() {
                (plot.x, plot.right())
            } else {
                (plot.y, plot.bottom())
            };
            let (from, to) = (across.0 + Px::whole(12), across.1 - Px::whole(12));
            let beside = [Px::ZERO, -Px::whole(13), Px::whole(13)];
            let on = |across: Px| beside.map(|by| scene.plane.point(along + by, across));
            [from, to].into_iter().flat_map(on).collect()
        }
        Mark::Beliefs => {
            let area = scene.overlaps.first().map(|overlap| overlap.area);
            let band = || scene.lanes.iter().flat_map(|lane| &lane.beliefs).next();
            let area = area.or_else(|| band().map(|band| band.area));
            area.map(|area| inside(scene, area)).unwrap_or_default()
        }
        Mark::Tokens => {
            // The first client's: its writes are what the text speaks of.
            let tag = scene.lanes.iter().find_map(|lane| lane.tags.last());
            let area = tag.map(|tag| tag.area).or_else(|| bars().next().map(|bar| bar.area));
            area.map(around).unwrap_or_default()
        }
    }
}

/// Beside something small.
fn around(area: Area) -> Vec<Point> {
    let (middle, gap) = (area.middle(), Px::whole(11));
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

/// In something large, near its end; else beside it.
fn inside(scene: &Scene, area: Area) -> Vec<Point> {
    let (middle, inset) = (area.middle(), Px::whole(14));
    let mut places = if scene.plane.is_down() {
        vec![
            Point::new(middle.x, area.bottom() - inset),
            Point::new(middle.x, area.y + inset),
            middle,
        ]
    } else {
        vec![
            Point::new(area.right() - inset, middle.y),
            middle,
            Point::new(area.x + inset, middle.y),
        ]
    };
    places.retain(|at| area.covers(Area::around(*at, Px::whole(8))));
    places.extend(around(area));
    places
}
