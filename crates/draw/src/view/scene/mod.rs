//! The drawing as plain data.

mod axis;
mod bar_text;
mod client;
mod client_labels;
mod fault;
mod fold;
mod lease;
mod levels;
mod marks;
mod message;
mod original;
mod overlap;
mod pause;
mod place_labels;
mod queue;
mod resource;
mod resource_labels;
mod service;
mod session;
mod stage;
mod values;

#[cfg(test)]
mod tests;

use std::rc::Rc;

use crate::view::gesture::TimelineItem;
use crate::view::{
    Area, Density, Font, Gaps, GroupRun, Label, Layout, Plane, Point, Px, Shape, TimeScale, Tone,
};
use leaseline::id::{ProcessId, RecordNo, StepNo};
use leaseline::property::Report;
use leaseline::protocol::MessageName;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::{History, Operation};
use leaseline::trace::words;
use leaseline::trace::{MonitorConfig, Role, RunInfo, Trace};

use place_labels::{LabelRequests, Urgency, near};
use stage::{Stage, StageOptions};

pub(in crate::view) use fault::fault_bar;
pub use fold::{Bracket, FoldedRow, Folds, Repeated};
pub(in crate::view) use levels::Levels;
pub use marks::*;
pub use original::OriginalOverlay;

/// Everything that is drawn of one run. Lanes are shared, so that a component that draws one
/// compares a pointer, or at worst one lane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    pub layout: Layout,
    pub size: Point,
    /// Between instants and coordinates along the time axis.
    pub scale: TimeScale,
    /// Between (along, across) and (x, y).
    pub plane: Plane,
    pub until: Instant,
    pub time: words::TimeFormat,
    pub axis: Rc<Axis>,
    /// Clients, the lock service, resources.
    pub lanes: Vec<Rc<Lane>>,
    pub overlaps: Rc<Vec<OverlapArea>>,
    /// Of a group of replicas: everything but pauses and names, in sections that can be drawn again apart.
    pub shapes: Vec<Rc<Vec<Shape>>>,
    /// What the drawing shows, for screen readers.
    pub summary: String,
}

/// A run as it is laid out: who takes part, its settings, its records and its report.
pub type RunParts<'a> = (&'a RunInfo, &'a MonitorConfig, &'a Trace, &'a Report);

/// What each part of the drawing is made from.
struct Context<'a> {
    run_info: &'a RunInfo,
    config: &'a MonitorConfig,
    report: &'a Report,
    /// The report's history.
    history: &'a History,
    stage: &'a Stage,
    trace: &'a Trace,
    folds: &'a Folds,
    /// Operations by the record of their request, sorted.
    operations: Vec<(RecordNo, &'a Operation)>,
}

impl Scene {
    /// Shares with an earlier scene what is equal in both, so that drawing it again compares
    /// pointers only.
    pub fn sharing(mut self, earlier: &Self) -> Self {
        fn share<T: PartialEq>(new: &mut Rc<T>, old: &Rc<T>) {
            if new == old {
                *new = Rc::clone(old);
            }
        }
        share(&mut self.axis, &earlier.axis);
        share(&mut self.overlaps, &earlier.overlaps);
        for (new, old) in self.shapes.iter_mut().zip(&earlier.shapes) {
            share(new, old);
        }
        for (new, old) in self.lanes.iter_mut().zip(&earlier.lanes) {
            share(new, old);
        }
        self
    }

    /// Lays out one run.
    pub fn new(
        run_info: &RunInfo,
        config: &MonitorConfig,
        trace: &Trace,
        report: &Report,
        layout: &Layout,
    ) -> Self {
        Self::lay_out((run_info, config, trace, report), report, layout)
    }

    /// Lays out the beginning of a run in lanes of the size that the whole of it needs.
    pub fn part_of(run: RunParts<'_>, whole: &Report, layout: &Layout) -> Self {
        Self::lay_out(run, whole, layout)
    }

    fn lay_out(
        (run_info, config, trace, report): RunParts<'_>,
        sized_by: &Report,
        layout: &Layout,
    ) -> Self {
        if run_info.group.is_some() {
            return Self::of_group(GroupRun { run_info, report }, &[], layout);
        }
        let history = &report.history;
        let levels = run_info
            .resources()
            .map(|it| resource::levels(run_info, sized_by, it, layout))
            .collect();
        let gaps =
            if layout.collapse { quiet(trace, report, config.until) } else { Gaps::default() };
        let options = StageOptions { layout, gaps };
        let stage = Stage::new(run_info, config, &sized_by.history, levels, options);
        let mut operations: Vec<_> = history
            .writes
            .iter()
            .chain(&history.reads)
            .filter_map(|it| Some((it.sent_record?, it)))
            .collect();
        operations.sort_by_key(|(sent, _)| *sent);
        let folds = Folds::new(trace, report, layout.layers.folds);
        let (stage, folds) = (&stage, &folds);
        let context =
            Context { run_info, config, report, history, stage, trace, folds, operations };
        let mut labels = LabelRequests::new(stage);
        let mut lanes: Vec<Lane> = Vec::with_capacity(run_info.names.len());
        for client in run_info.clients() {
            lanes.push(client::lane(&context, client, &mut labels));
        }
        lanes.push(service::lane(&context, &mut labels));
        for resource in run_info.resources() {
            lanes.push(resource::lane(&context, resource, &mut labels));
        }
        // Boxes with tokens are placed first, so that labels avoid them.
        message::tags(&context, &mut lanes, &mut labels.placer);
        let mut overlaps =
            if layout.layers.beliefs { overlap::overlaps(&context) } else { Vec::new() };
        labels.place(&context, &mut lanes, &mut overlaps);
        let summary = format!(
            "Timeline from {} to {}: {} clients, {}, {}",
            run_info.time.instant(stage.scale.range().from),
            run_info.time.instant(stage.scale.range().to),
            run_info.n_clients,
            words::service(run_info),
            run_info.resources().map(|it| run_info.name(it)).collect::<Vec<_>>().join(", "),
        );
        Self {
            layout: *layout,
            size: stage.size,
            scale: stage.scale,
            plane: stage.plane,
            until: config.until,
            time: run_info.time,
            axis: Rc::new(axis::axis(stage, run_info.time)),
            lanes: lanes.into_iter().map(Rc::new).collect(),
            overlaps: Rc::new(overlaps),
            shapes: Vec::new(),
            summary,
        }
    }

    /// The pause at that place in that process's own list, if it happened in this run.
    pub fn pause(&self, process: ProcessId, place: usize) -> Option<&PauseMark> {
        let lane = self.lanes.iter().find(|lane| lane.process == process)?;
        lane.pauses.iter().find(|pause| pause.place == place)
    }

    /// The bar of a fault with an instant, or of a leader's handing over.
    pub fn fault(&self, item: TimelineItem) -> Option<&FaultBar> {
        self.lanes.iter().flat_map(|lane| &lane.faults).find(|fault| fault.item == item)
    }

    /// A message, by its name: its first arrival.
    pub fn message(&self, name: MessageName) -> Option<&MessageMark> {
        let lane = self.lanes.get(name.client.index())?;
        lane.messages.iter().find(|message| message.name == name)
    }

    /// When a step of a client's program began for the first time.
    pub fn step(&self, process: ProcessId, step: StepNo) -> Option<&StepMark> {
        let lane = self.lanes.get(process.index())?;
        lane.steps.iter().find(|mark| mark.step == step)
    }

    /// The process in whose lane a point of the drawing lies.
    pub fn lane_at(&self, at: Point) -> Option<ProcessId> {
        let here = Area::around(at, Px::ZERO);
        self.lanes.iter().find(|lane| lane.area.covers(here)).map(|lane| lane.process)
    }

    /// Everything that happens, from the first to the last instant drawn.
    pub fn whole(&self) -> TimeRange {
        TimeRange::new(Instant::ZERO, self.until)
    }
}

/// The long stretches of a run in which nothing happens.
pub fn quiet(trace: &Trace, report: &Report, until: Instant) -> Gaps {
    let mut busy: Vec<Instant> = trace.records.iter().map(|record| record.at).collect();
    let held = report.history.grants.iter().flat_map(|it| &it.held);
    let believed = report.history.beliefs().map(|it| &it.range);
    busy.extend(held.chain(believed).map(|range| range.to));
    Gaps::of(busy, until)
}

impl Context<'_> {
    /// Whether the drawing shows the tokens that reach a process.
    fn shows_tokens(&self, process: ProcessId) -> bool {
        self.stage.layers.tokens && self.run_info.sees_tokens(process)
    }

    /// What a resource first decided about a request.
    fn operation(&self, sent: RecordNo) -> Option<&Operation> {
        let place = self.operations.partition_point(|(it, _)| *it < sent);
        self.operations.get(place).filter(|(it, _)| *it == sent).map(|(_, operation)| *operation)
    }

    /// Where labels of a lane must stay: beside it, or anywhere where time runs down.
    fn within(&self, lane: (Px, Px)) -> Area {
        let stage = self.stage;
        let plot = stage.plot();
        // What comes after a run that is cut short stays blank.
        let ends = stage.scale.x_clamped(self.config.until);
        if stage.plane.is_down() {
            let (x, h) = (Px::whole(36), plot.h.min(ends - plot.y));
            return Area { x, w: stage.size.x - x - Px::whole(2), h, ..plot };
        }
        let inset = Px::whole(1);
        let is_cut = ends < plot.right();
        let w = if is_cut { ends - plot.x } else { plot.w + Px::whole(20) };
        Area { y: lane.0 + inset, h: lane.1 - lane.0 - inset - inset, w, ..plot }
    }

    /// What the drawing calls a process.
    fn spoken(&self, process: ProcessId) -> &str {
        words::process(self.run_info, process)
    }

    /// "Client A" or "Lock service", or, where there is no room for that, "A" or "Lock".
    fn name_within(&self, process: ProcessId, room: Px) -> String {
        let name = words::heading(self.run_info, process);
        if Tone::Name.font().width(&name) <= room {
            return name;
        }
        match self.run_info.role(process) {
            Role::Service if self.run_info.n_nodes <= 1 => "Lock".to_owned(),
            _ => self.run_info.name(process).to_owned(),
        }
    }

    /// The heading of a lane: its name, what it is, shortened to the room there is.
    fn heading(&self, process: ProcessId, lane: (Px, Px), line: Px, notes: &[&str]) -> Vec<Label> {
        let stage = self.stage;
        let is_client = self.run_info.role(process) == Role::Client;
        if stage.plane.is_down() {
            // Up to the next name or its badge.
            let room = lane.1 - lane.0 - Px::whole(if is_client { 22 } else { 8 });
            let badge = Px::whole(if is_client { 15 } else { 2 });
            return vec![Label::shortened(
                &self.name_within(process, room),
                Point::new(lane.0 + badge, Px::whole(14)),
                Tone::Name,
                room,
            )];
        }
        let x = Px::whole(if is_client { 40 } else { 20 });
        // Resources leave room for the numbers of their axis.
        let numbers = match self.run_info.role(process) {
            Role::Resource(n) => stage.resources[n.index()].levels.width() + Px::whole(10),
            _ => Px::ZERO,
        };
        let room = stage.scale.start() - x - numbers - Px::whole(6);
        let name = self.name_within(process, room);
        let mut list = vec![Label::shortened(&name, Point::new(x, line), Tone::Name, room)];
        if stage.density == Density::Full && stage.layers.remarks {
            let mut y = line;
            for note in notes {
                for piece in Font::LABEL.wrapped(note, room) {
                    y += Px::whole(15);
                    if y + Px::whole(4) < lane.1 {
                        list.push(Label::shortened(&piece, Point::new(x, y), Tone::Faint, room));
                    }
                }
            }
        }
        list
    }
}
