//! The drawing of a group of replicas. Two scales face each other: the lease of the leader, and the
//! promises of its followers to vote for nobody else. As long as a majority is bound by a promise, the
//! ground is green; where two leaders would both answer reads, it is yellow.
//!
//! What can be dragged stands in lanes, as in every scene, and so does a resource outside the group; the
//! rest is shapes.

mod bands;
mod clients;
mod grounds;
mod links;
mod modes;
mod outside;
mod paint;
mod pauses;
mod replicas;
mod scales;
#[cfg(test)]
mod tests;

pub use paint::{Shape, Sign};

use std::rc::Rc;

use crate::view::{
    Anchor, Axis, Density, Label, Lane, Layout, Look, Point, Px, Scene, TimeScale, Tone, ticks,
};
use leaseline::id::ProcessId;
use leaseline::property::{LeaderChange, Report};
use leaseline::protocol::ReadMode;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::GroupHistory;
use leaseline::trace::words::TimeFormat;
use leaseline::trace::{GroupInfo, RunInfo};

use bands::Bands;
use paint::Paint;

/// How much room is left behind the end of the time axis.
const BEHIND: Px = Px::whole(28);
/// Where time runs to the right, nothing could be read below this width.
const LEAST_WIDTH: u32 = 700;
/// How long the time axis is where it runs down.
const LENGTH_DOWN: u32 = 540;

/// A run of a group, as it is drawn.
#[derive(Clone, Copy)]
pub struct GroupRun<'a> {
    pub run_info: &'a RunInfo,
    pub report: &'a Report,
}

/// What the parts of the drawing share.
#[derive(Clone, Copy)]
struct Run<'a> {
    run_info: &'a RunInfo,
    info: &'a GroupInfo,
    report: &'a Report,
    group: &'a GroupHistory,
    change: &'a LeaderChange,
    bands: Bands,
}

impl Scene {
    /// Lays out a run with a group of replicas. Below it stands what its most important read comes to in
    /// other runs of the same schedule: one for each way to read.
    pub fn of_group(
        run: GroupRun<'_>,
        others: &[(ReadMode, GroupRun<'_>)],
        layout: &Layout,
    ) -> Self {
        let RunInfo { n_clients, n_nodes, .. } = *run.run_info;
        let has_outside = run.run_info.group.as_ref().is_some_and(|group| group.writes_outside);
        let bands = Bands::new(layout, (n_clients, n_nodes), has_outside);
        let is_down = bands.plane.is_down();
        // Where time runs down, they stand below the drawing only, a frame has no room for them, and where
        // leaders write to a resource outside, nobody reads.
        let has_rows = !is_down && layout.density == Density::Full && !has_outside;
        let others = if has_rows { others } else { &[] };
        let mut paint = Paint::new(time_scale(run.report, layout, &bands), bands.plane);
        let mut lanes = blank_lanes(run.run_info);
        if let Some(run) = Run::of(run, bands) {
            draw(&run, &mut paint, &mut lanes, layout);
            for (place, (mode, other)) in others.iter().enumerate() {
                paint.begin_section();
                if let Some(other) = Run::of(*other, bands) {
                    modes::row(&run, &other, *mode, &mut paint, place);
                }
            }
        } else {
            let at = Point::new(bands.names, Px::whole(40));
            let text = "Nobody is elected in this run.";
            paint.label(Label::fixed(text, at, Anchor::Start, Tone::Strong), "");
        }
        let rows = if others.is_empty() { Px::ZERO } else { modes::height(others.len()) };
        let ends = bands.bottom + rows;
        let size = match is_down {
            true => {
                let width = ends.max(Px::whole(layout.width as i32));
                Point::new(width, paint.scale.end() + Px::whole(12))
            }
            false => Point::new(paint.scale.end() + BEHIND, ends + Px::whole(28)),
        };
        Self {
            layout: *layout,
            size,
            scale: paint.scale,
            plane: bands.plane,
            until: run.report.history.end,
            time: run.run_info.time,
            axis: Rc::new(time_axis(run.run_info.time, &paint.scale, &bands, ends)),
            lanes: lanes.into_iter().map(Rc::new).collect(),
            overlaps: Rc::default(),
            shapes: paint.sections.into_iter().map(Rc::new).collect(),
            summary: format!("{}: {}", run.report.verdict.title(), run.report.sentence),
        }
    }
}

/// Everything about one run, from back to front.
fn draw(run: &Run<'_>, paint: &mut Paint, lanes: &mut [Lane], layout: &Layout) {
    paint.begin_section();
    grounds::draw(run, paint);
    let to = paint.scale.end() + BEHIND;
    for across in [run.bands.replicas, run.bands.end, run.bands.bottom] {
        paint.line(Point::new(Px::ZERO, across), Point::new(to, across), "sep");
    }
    paint.divide_section();
    replicas::draw(run, paint, lanes);
    clients::draw(run, paint, lanes);
    if run.info.writes_outside {
        outside::row(run, paint, lanes, layout);
    }
    paint.begin_section();
    grounds::words(run, paint);
}

/// The time that is drawn, and how long it is.
fn time_scale(report: &Report, layout: &Layout, bands: &Bands) -> TimeScale {
    let range = layout.range.unwrap_or(TimeRange::new(Instant::ZERO, report.history.end));
    let length = match bands.plane.is_down() {
        true => Px::whole(layout.length.unwrap_or(LENGTH_DOWN) as i32),
        false => Px::whole(layout.width.max(LEAST_WIDTH) as i32) - bands.names - BEHIND,
    };
    TimeScale::new(range, bands.names, length)
}

/// A lane for each process, which is found by its place.
fn blank_lanes(run_info: &RunInfo) -> Vec<Lane> {
    let all = run_info.names.iter().enumerate();
    let lane = |(place, name): (usize, &String)| Lane {
        process: ProcessId(place as u8),
        name: name.clone(),
        summary: name.clone(),
        ..Lane::default()
    };
    all.map(lane).collect()
}

impl<'a> Run<'a> {
    fn of(run: GroupRun<'a>, bands: Bands) -> Option<Self> {
        let GroupRun { run_info, report } = run;
        Some(Self {
            run_info,
            info: run_info.group.as_ref()?,
            report,
            group: report.history.group.as_ref()?,
            change: report.leader_change.as_ref()?,
            bands,
        })
    }

    /// The replicas: first the leader whose lease is drawn, then the others in their order.
    fn replicas(&self) -> Vec<ProcessId> {
        let mut all: Vec<ProcessId> = self.run_info.nodes().collect();
        all.sort_by_key(|replica| *replica != self.change.old.replica);
        all
    }

    fn name(&self, process: ProcessId) -> &str {
        self.run_info.name(process)
    }

    /// How fast a replica's clock is, in parts per million.
    fn rate_ppm(&self, replica: ProcessId) -> i32 {
        let place = replica.index() - self.run_info.n_clients;
        self.info.rates_ppm.get(place).copied().unwrap_or_default()
    }

    /// A replica keeps its color and badge wherever it stands.
    fn look(&self, replica: ProcessId) -> Look {
        let place = (replica.index() - self.run_info.n_clients) as u8 % 6;
        Look { hue: place, badge: place }
    }

    /// Who led at an instant, in the newest term.
    fn leader_at(&self, at: Instant) -> Option<ProcessId> {
        let mut leads = self.group.leaders().rev().filter(|it| it.range.from <= at);
        leads.next().map(|it| it.replica)
    }
}

/// Lines at round times, and the axis with its numbers: below the drawing, or left of it.
fn time_axis(time: TimeFormat, scale: &TimeScale, bands: &Bands, ends: Px) -> Axis {
    let plane = bands.plane;
    let is_down = plane.is_down();
    let (line, first) = if is_down { (bands.edge, ends) } else { (ends, Px::whole(6)) };
    let along = (scale.start(), scale.end());
    let mut axis = Axis {
        line: (plane.point(along.0, line), plane.point(along.1, line)),
        grid: Vec::new(),
        ticks: Vec::new(),
        numbers: Vec::new(),
        breaks: Vec::new(),
        separators: Vec::new(),
        plot: plane.area(along, (bands.edge, ends)),
    };
    for tick in ticks(
        scale,
        time,
        if is_down {
            36.0
        } else if time.began.is_some() {
            80.0
        } else {
            56.0
        },
    ) {
        let at = scale.x_from_instant(tick.at);
        if !is_down {
            let reach = Px::whole(if tick.text.is_some() { 7 } else { 4 });
            axis.ticks.push((Point::new(at, line), Point::new(at, line + reach)));
        }
        let Some(text) = tick.text else { continue };
        axis.grid.push((plane.point(at, first), plane.point(at, line)));
        axis.numbers.push(if is_down {
            let number = text.split('\u{a0}').next().unwrap_or_default().to_owned();
            let place = Point::new(line - Px::whole(6), at + Px::whole(4));
            Label::fixed(number, place, Anchor::End, Tone::Number)
        } else {
            let place = Point::new(at, line + Px::whole(20));
            Label::fixed(text, place, Anchor::Middle, Tone::Number)
        });
    }
    axis
}
