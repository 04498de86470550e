//! Scheduled faults: partitions, slow links, crashes, shutdowns, and failures of the lock service.
//!
//! Each set of lanes decides which faults belong to a process and where they go. This module draws
//! them, in one of three ways: a symbol for a crash or shutdown, a line for a fault that takes no
//! time, and a box for one that lasts.

use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::protocol::Note;
use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::history::FaultSpan;
use leaseline_engine::trace::{FaultInfo, Role, SlowLink, describe};

use crate::view::canvas::{Canvas, LabelAction, Priority};
use crate::view::geometry::labels::{Anchor, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::Handle;

/// A fault that occurred in the run.
#[derive(Clone, Copy)]
pub(crate) struct Fault<'a> {
    pub info: &'a FaultInfo,
    /// The process that recorded the fault.
    pub process: ProcessId,
    /// The time in which the fault is active. A fault without a duration lasts to the end of the
    /// run.
    range: TimeRange,
    record: RecordId,
}

/// The place of a process's faults in the current lane.
#[derive(Clone, Copy)]
pub(crate) struct Slot {
    pub process: ProcessId,
    /// The process's line or bar, which gets the faults that happen at one instant.
    pub bar: Span,
    /// The row of the faults that last.
    pub row: Span,
}

impl Slot {
    /// Returns a slot with a thin row at the start of the current lane.
    pub(crate) fn at_edge(canvas: &Canvas<'_>, process: ProcessId, bar: Span) -> Self {
        let row = Span::with_length(canvas.lane_span().start + size::GAP_XS, size::GAP_S);
        Self { process, bar, row }
    }
}

/// Returns the faults that match `filter`, at most one for each entry in the scenario.
pub(crate) fn find<'a>(
    canvas: &Canvas<'a>,
    filter: impl Fn(&FaultSpan, &FaultInfo) -> bool,
) -> Vec<Fault<'a>> {
    let mut faults = Vec::<Fault<'_>>::new();
    let until = canvas.frame.until;
    for span in &canvas.history.faults {
        let info = canvas.info.faults.get(usize::from(span.fault));
        let Some(info) = info.filter(|info| filter(span, info)) else { continue };
        let end = info.duration.map_or(until, |duration| (info.at + duration).min(until));
        // One scenario entry can have several spans: several processes may record it, and a slow
        // restart also records a crash. Keep only the last span.
        faults.retain(|fault| fault.info.index != info.index);
        faults.push(Fault {
            info,
            process: span.process,
            range: TimeRange::new(info.at, end),
            record: span.start_record,
        });
    }
    faults
}

/// Draws the faults that the slot's process recorded.
pub(crate) fn draw_own(canvas: &mut Canvas<'_>, slot: Slot) {
    draw(canvas, &find(canvas, |span, _| span.process == slot.process), slot);
}

/// Draws faults in the current lane.
pub(crate) fn draw(canvas: &mut Canvas<'_>, faults: &[Fault<'_>], slot: Slot) {
    let info = canvas.info;
    // A client or a replica has a line that ends. Any other process is simply down for a while.
    let has_line = info.role(slot.process) == Role::Client
        || (info.group.is_some() && info.role(slot.process) == Role::Service);

    let mut lasting = Vec::new();
    for group in faults.chunk_by(Fault::coincides_with) {
        let fault = group[0];
        if fault.info.crashed.is_some() && has_line {
            fault.draw_termination(canvas, slot);
        } else if fault.info.is_instantaneous || fault.range.is_empty() {
            fault.draw_line(canvas, slot.bar, texts(canvas, group, slot.process));
        } else {
            lasting.push(group);
        }
    }

    let ranges: Vec<_> = lasting.iter().map(|group| group[0].range).collect();
    for (group, row) in lasting.iter().zip(share_row(slot.row, &ranges)) {
        let Some(area) = canvas.frame.visible_bar(group[0].range, row) else { continue };
        group[0].label_box(canvas, area, texts(canvas, group, slot.process));
        for fault in *group {
            fault.add(
                canvas,
                Shape::rounded(area, size::CORNER.min(row.length().half()), "fault"),
                area,
            );
        }
    }
}

/// Returns the part of `row` for each range. Ranges that overlap get thinner parts, side by side.
fn share_row(row: Span, ranges: &[TimeRange]) -> Vec<Span> {
    let overlap = |a: &TimeRange, b: &TimeRange| a.from < b.to && b.from < a.to;
    let mut levels = Vec::<i32>::new();
    for range in ranges {
        let is_free = |level: &i32| {
            ranges
                .iter()
                .zip(&levels)
                .all(|(other, taken)| taken != level || !overlap(range, other))
        };
        levels.push((0..).find(is_free).unwrap_or_default());
    }

    let pitch = row.length() / (levels.iter().max().unwrap_or(&0) + 1);
    let part = |(range, level): (&TimeRange, i32)| {
        if ranges.iter().filter(|other| overlap(range, other)).count() <= 1 {
            return row;
        }
        Span::with_length(row.start + pitch * level, (pitch - size::GAP_XS).max(px(1)))
    };
    ranges.iter().zip(levels).map(part).collect()
}

/// Returns the alternative labels of coinciding faults on the lane of `process`.
fn texts(canvas: &Canvas<'_>, group: &[Fault<'_>], process: ProcessId) -> Vec<String> {
    let info = canvas.info;
    let fault = group[0].info;
    if let Some(label) = &fault.label {
        return canvas.free_text(label);
    }
    // The box is on the same side of a client's line for every link, so only its label can tell.
    if let Some(SlowLink { link, is_to_all_servers, one_way }) = fault.slow_link {
        let [from, to] = [link.from, link.to].map(|end| match info.role(end) {
            Role::Service if is_to_all_servers => "all servers",
            _ => describe::process(info, end),
        });
        let name = match process {
            _ if process == link.from => format!("slow link to {to}"),
            _ if process == link.to => format!("slow link to {from}"),
            _ => format!("slow link between {from} and {to}"),
        };
        let latency = describe::short_duration(one_way);
        return texts!["{name}, {latency} one way", "{name}", "slow link"];
    }
    if fault.cuts.is_empty() {
        let description = &fault.short_description;
        let name = description.split(',').next().unwrap_or(description);
        return texts!["{description}", "{name}"];
    }

    let cuts = || group.iter().flat_map(|fault| &fault.info.cuts);
    let others = (0..info.names.len() as u8).map(ProcessId).filter(|other| *other != process);
    let is_cut_off =
        |other: &ProcessId| cuts().any(|link| link.touches(process) && link.touches(*other));
    let peers: Vec<_> = others.clone().filter(is_cut_off).collect();
    let whom = if peers.len() > 1 && peers.len() == others.count() {
        "all others".to_owned()
    } else if peers.len() > 1 && peers.iter().copied().eq(info.nodes()) {
        "all servers".to_owned()
    } else {
        describe::list(&Vec::from_iter(peers.iter().map(|peer| describe::process(info, *peer))))
    };
    let is_one_way = cuts().any(|link| cuts().all(|other| *other != link.reversed()));
    let kind = if is_one_way { "one-way partition" } else { "partition" };
    if peers.is_empty() {
        return texts!["{kind}"];
    }
    // Between the lanes of replicas, only both names tell who is cut off.
    if let [peer] = peers[..]
        && info.group.is_some()
        && !is_one_way
        && [process, peer].iter().all(|it| info.role(*it) == Role::Service)
    {
        let is_unreachable = |node: &ProcessId| {
            cuts().any(|link| link.from == peer && link.to == *node)
                && !canvas.options.hidden_lanes.contains(node)
        };
        let names: Vec<_> = info.nodes().filter(is_unreachable).map(|it| info.name(it)).collect();
        let names = names.join(" or ");
        return texts![
            "partition: {whom} cannot reach {names}",
            "partition from {whom}",
            "{whom}–{names} partition",
            "partition"
        ];
    }
    // Between two clients, or next to the rows of the servers, a box could belong to either side.
    let is_partial =
        peers.iter().all(|peer| info.role(*peer) == Role::Service) && peers.len() < info.node_count;
    if (info.client_count > 2 || is_partial) && info.role(process) == Role::Client {
        let name = info.name(process);
        return texts!["{name}'s {kind} from {whom}", "{name}'s partition", "partition"];
    }
    texts!["{kind} from {whom}", "partition"]
}

impl Fault<'_> {
    /// Returns whether two partitions look like one, and so share a label.
    pub(crate) fn coincides_with(&self, other: &Self) -> bool {
        let is_plain = |fault: &Self| !fault.info.cuts.is_empty() && fault.info.label.is_none();
        is_plain(self) && is_plain(other) && self.range == other.range
    }

    /// Returns whether a shutdown finds no process that is not already on its way out.
    fn is_ignored(&self, canvas: &Canvas<'_>) -> bool {
        let mut notes = canvas.history.clients[self.process.index()].notes.iter();
        !notes.any(|it| it.note == Note::ShutdownStarted && it.at == self.range.from)
    }

    /// Draws a crash as a cross and a shutdown as a stop sign, and any restart as a ring.
    fn draw_termination(&self, canvas: &mut Canvas<'_>, slot: Slot) {
        let Canvas { frame, history, .. } = *canvas;
        let TimeRange { from, to } = self.range;
        let line = slot.bar.center();
        // Of several faults that keep a process down, the one that ends last shows the restart.
        let mut outages = history.outages_of(slot.process);
        let outage = outages.find(|outage| outage.range.to >= to).filter(|it| it.has_ended);
        let restarts = self.info.duration.is_some()
            && outage.is_some_and(|it| it.range.to == to || it.range.from == it.range.to)
            && frame.shows(to);
        let is_brief = frame.shows(from) && frame.distance(from, to) < size::SHORT_LABEL;

        if frame.shows(from) {
            let moment = Moment::new(from, self.record);
            let at = canvas.place_symbol(frame.point(from, line), size::SIGN, moment);
            let is_paused = history.pauses_of(slot.process).any(|pause| pause.range.contains(from));
            let radius = size::SIGN - px(1);
            let stop_sign = Shape::rounded(Area::around(at, radius), size::CORNER, "shutdown");
            let (shape, verb) = match self.info.is_shutdown {
                false => (Shape::cross(at, radius, "lost crash"), "crashes"),
                // A paused client cannot act on the signal yet.
                true if is_paused => (stop_sign, "told to shut down"),
                true if self.is_ignored(canvas) => (stop_sign, "no effect"),
                true => (stop_sign, "shuts down"),
            };
            let texts = match &self.info.label {
                Some(label) => canvas.free_text(label),
                None if restarts && is_brief && !(self.info.is_shutdown && is_paused) => {
                    texts!["{verb} and restarts", "{verb}"]
                }
                None => texts!["{verb}"],
            };

            // If the process restarts, the handle covers the whole downtime.
            let symbol = Area::around(at, size::SIGN + size::GAP_XS);
            let y_span = symbol.y_span();
            let downtime = self.info.duration.and_then(|_| frame.area(self.range, y_span));
            self.add(canvas, shape, downtime.map_or(symbol, |area| area.union(symbol)));
            let mark = self.add_mark(canvas, MarkKind::Event, symbol);
            let priority = canvas.fault_priority(self.record);
            canvas.label_mark(mark, priority, Site::LineEnd(symbol), Tone::BadStrong, texts);
        }

        if restarts {
            let moment = Moment::new(to, self.record);
            let center = canvas.place_symbol(frame.point(to, line), size::DOT, moment);
            canvas.add(Depth::Marks, Shape::circle(center, size::DOT - px(1), "turn"));
            if !is_brief {
                let mark =
                    canvas.add_mark(MarkKind::Event, Outline::Disc { center, radius: size::DOT });
                let site = Site::Around(mark.outline.bounds());
                let mut texts = texts!["restarts"];
                let is_client = canvas.info.role(slot.process) == Role::Client;
                if is_client && history.belief_at(slot.process, to).is_some() {
                    texts.insert(0, "restarts, and trusts its saved lease".to_owned());
                }
                canvas.label_mark(mark, Priority::Event, site, Tone::Plain, texts);
            }
        }
    }

    /// Draws a fault that takes no time as a line across `bar`.
    fn draw_line(&self, canvas: &mut Canvas<'_>, bar: Span, texts: Vec<String>) {
        if canvas.frame.shows(self.info.at) {
            let (from, to) = canvas.frame.line_at(self.info.at, bar.grown(size::OVERHANG));
            let area = Area::between(from, to);
            self.add(canvas, Shape::lines([(from, to)], "lost crash"), area.grown(size::OVERHANG));
            let mark = self.add_mark(canvas, MarkKind::Event, area.grown(size::GAP_XS));
            let priority = canvas.fault_priority(self.record);
            canvas.label_mark(mark, priority, Site::Around(area), Tone::Bad, texts);
        }
    }

    /// Labels the box of a lasting fault on the inside if there is room, or else next to it.
    fn label_box(&self, canvas: &mut Canvas<'_>, area: Area, texts: Vec<String>) {
        let frame = canvas.frame;
        let x_span = area.x_span().inset(size::GAP_XL, size::GAP_XS);
        let y_span = area.y_span();
        // Between replicas, a label that says who is cut off is better than one that fits inside.
        let needs_names = canvas.info.group.is_some() && !self.info.cuts.is_empty();
        let inner = if needs_names && texts.len() > 1 { &texts[..texts.len() - 1] } else { &texts };
        let label = [Anchor::Start, Anchor::Middle, Anchor::End]
            .into_iter()
            .filter_map(|anchor| frame.fit(inner, x_span, y_span.center(), anchor, Tone::Bad))
            .filter(|label| {
                y_span.length() >= size::TEXT_BOX
                    && !label.text.contains('\n')
                    && canvas.placer.is_free(label.area())
            })
            .min_by_key(|label| canvas.placer.crossings(label.area()));

        let mark = self.add_mark(canvas, MarkKind::Interval, area);
        match label {
            Some(label) => {
                // The outline of a neighboring label would cut into the box.
                canvas.placer.block(area.grown(size::GAP_XS));
                canvas.add(Depth::Text, label.with_class("halo"));
            }
            None => {
                let priority = canvas.fault_priority(self.record);
                canvas.label_mark(mark, priority, Site::Fault(area), Tone::Bad, texts);
            }
        }
    }

    /// Adds a mark whose label moves the fault.
    fn add_mark(&self, canvas: &mut Canvas<'_>, kind: MarkKind, area: Area) -> Mark {
        let mark = canvas.add_mark(kind, Outline::Box(area));
        canvas.set_label_action(mark, LabelAction::Grab(TimelineItem::Fault(self.info.index)));
        mark
    }

    /// Adds the fault's shape, with a handle that covers `area`.
    fn add(&self, canvas: &mut Canvas<'_>, shape: Shape, area: Area) {
        let name = self.info.label.as_ref().unwrap_or(&self.info.description);
        let [from, to] = [self.range.from, self.range.to].map(|at| canvas.frame.time(at));
        let subject = describe::sentence_case(canvas.info, name);
        let title = if self.info.is_instantaneous {
            format!("{subject} at {from}")
        } else {
            format!("{subject}, from {from} to {to}")
        };

        // Arrows and other lines stay visible in front of a box.
        let depth = if matches!(shape, Shape::Rect { class, .. } if class == "fault".into()) {
            Depth::Shading
        } else {
            Depth::Marks
        };
        canvas.add(depth, Figure::new(vec![shape]).title(title.clone()).record(self.record));
        canvas.add_handle(Handle {
            item: TimelineItem::Fault(self.info.index),
            area,
            range: self.range,
            duration: self.info.duration,
            record: Some(self.record),
            test_id: format!("fault-{}", self.info.index + 1),
            name: Some(name.clone()),
            title: format!("{title}. Drag to move or resize it"),
            ring: None,
            sends: None,
            grip: None,
        });
    }
}
