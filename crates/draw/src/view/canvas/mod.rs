//! Collects the shapes, handles and labels of a scene.
//!
//! Drawing code begins a lane and then adds shapes to it, each at a [`Depth`]. It also tells the
//! [`Placer`] which areas are taken. Most labels are only queued, with a [`Priority`] and the
//! [`Site`] that they annotate. They are placed later, when the obstacles are known, and dropped if
//! there is no room.

pub(super) mod anchor;
pub(super) mod fold;
pub(super) mod heading;
pub(super) mod options;
pub(super) mod series;
mod step_handle;

use crate::view::geometry::layout::Folding;
use crate::view::scene::Caption;
use std::collections::BTreeMap;
use std::rc::Rc;

use leaseline_engine::Run;
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::history::{History, Message, Operation, StepStart};
use leaseline_engine::trace::{MessageFaultInfo, Role, RunInfo, StepInfo, describe};

use crate::view::canvas::anchor::{Rail, RateBar};
use crate::view::canvas::heading::Heading;
use crate::view::canvas::options::SceneOptions;
use crate::view::canvas::series::Series;
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{Anchor, LabelRequest, Owner, Placer, Tone};
use crate::view::geometry::layout::Layout;
use crate::view::geometry::mark::{Mark, MarkKind, Moment, Outline, Symbols};
use crate::view::geometry::metrics::{Metrics, Room};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Class, Depth, Figure, Shape, Subject};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::interaction::control::Target;
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::{Handle, Lane, Stack};

/// The maximum number of labels placed in one pass. This bounds the work, and more would not fit.
const MAX_LABELS: usize = 400;
/// The maximum number of labels that wait to be placed.
const MAX_QUEUED_LABELS: usize = MAX_LABELS * 4;
/// The space between the start of a bar and its text.
pub(crate) const BAR_TEXT_INDENT: Px = px(9);
/// The length at which the label of a step is truncated in a tooltip.
const MAX_STEP_LABEL_BYTES: usize = 200;

/// The order in which labels claim space.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    /// An operation, a value or a cause that the headline names. Its label is never dropped.
    Headline,
    /// A resource's decision.
    Outcome,
    /// A fault, its direct consequence, or another label without which the drawing makes no sense.
    Fault,
    /// A lasting state, such as a belief.
    State,
    /// Something that a process does or learns, such as a restart.
    Event,
    /// An event that tends to recur, such as another denial.
    Repetition,
    /// A detail that the drawing can do without.
    Remark,
}

impl Priority {
    /// Returns the number of lines that may cross a label in a drawing that avoids crossings. Only
    /// outcomes and faults are worth one.
    pub(crate) fn strict_crossing_limit(self) -> usize {
        usize::from(self <= Self::Fault)
    }

    /// Returns the number of rows in which to look for room for a label with a leader line.
    const fn leader_rows(self) -> i32 {
        match self {
            // Enough to reach every lane.
            Self::Headline => 80,
            Self::Outcome | Self::Fault => 4,
            _ => 0,
        }
    }
}

/// An area with a background color, such as an overlap.
struct ShadedArea {
    area: Area,
    /// The CSS class that outlines text in the area's color.
    text_class: &'static str,
}

/// What a press on a label does.
#[derive(Clone, Copy)]
pub(crate) enum LabelAction {
    /// Takes hold of the message, the pause or the fault that the label describes.
    Grab(TimelineItem),
    /// Draws each of the messages that the label counts.
    Unfold,
}

struct ActiveMark {
    mark: Mark,
    action: LabelAction,
}

/// The label to place if another does not fit.
pub(crate) struct Fallback {
    pub request: LabelRequest,
    pub mark: Option<Mark>,
}

/// A label that explains a kind of shape. A quiet drawing has at most one of each.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Remark {
    Waiting,
    Working,
    Overlap,
}

struct QueuedLabel {
    remark: Option<Remark>,
    priority: Priority,
    /// The index of the lane that gets the label, or `None` for the background.
    lane: Option<usize>,
    request: LabelRequest,
    /// The labels to try, in order, if there is no room for `request`.
    fallbacks: Vec<Fallback>,
    mark: Option<Mark>,
}

/// The inputs of a scene and everything drawn so far.
///
/// Output goes to the current lane, or to the background if there is none.
pub(crate) struct Canvas<'a> {
    /// The run as far as it is drawn. `info` and `history` are shortcuts into it.
    pub run: &'a Run,
    pub info: &'a RunInfo,
    pub history: &'a History,
    pub layout: &'a Layout,
    pub options: &'a SceneOptions<'a>,
    pub frame: &'a Frame,
    pub metrics: &'a Metrics,
    /// The requests that the timeline draws as bands.
    pub series: Series,
    pub symbols: Symbols,
    /// The space that labels must avoid.
    pub placer: Placer,
    /// The vertical extent of the lock service's bars, once its lane is drawn.
    pub lease_bar: Option<Span>,
    /// Reads and writes, sorted by the record of their request.
    operations: Vec<&'a Operation>,
    shaded_areas: Vec<ShadedArea>,
    queued_labels: Vec<QueuedLabel>,
    /// The marks whose labels respond to a click.
    active_marks: Vec<ActiveMark>,
    /// The lines along which knobs slide, as far as the lanes have set any.
    rails: Vec<Rail>,
    /// The centers of the signs drawn so far, by the record of their operation.
    signs: BTreeMap<RecordId, Point>,
    background: Stack,
    lanes: Vec<Lane>,
    /// An index into `lanes`, or `None` for the background.
    current_lane: Option<usize>,
}

impl<'a> Canvas<'a> {
    pub(crate) fn new(
        run: &'a Run,
        layout: &'a Layout,
        options: &'a SceneOptions<'a>,
        frame: &'a Frame,
        metrics: &'a Metrics,
    ) -> Self {
        let history = &run.report.history;
        let mut operations: Vec<_> = history.writes.iter().chain(&history.reads).collect();
        operations.sort_compact_by_key(|op| op.sent_record);
        let mut canvas = Self {
            run,
            info: &run.plan.run_info,
            history,
            layout,
            options,
            frame,
            metrics,
            series: Series::default(),
            symbols: Symbols::default(),
            placer: Placer::new(frame.bounds()),
            lease_bar: None,
            operations,
            shaded_areas: Vec::new(),
            queued_labels: Vec::new(),
            active_marks: Vec::new(),
            rails: Vec::new(),
            signs: BTreeMap::new(),
            background: Stack::default(),
            lanes: Vec::new(),
            current_lane: None,
        };
        canvas.series = Series::find(&canvas);
        canvas
    }

    /// Places the remaining labels and returns the background and the lanes.
    pub(crate) fn finish(mut self) -> (Stack, Vec<Lane>) {
        self.place_labels(Priority::Remark);
        // A ring that peeks out from behind a symbol or a grip would look like a part of it, and could
        // not be grabbed. It moves up, or down at the top of the drawing.
        for lane in &mut self.lanes {
            for handle in Rc::make_mut(&mut lane.handles) {
                let core = Area::around(handle.area.middle(), size::GAP_XS);
                if handle.ring.is_some() && self.symbols.overlaps(core) {
                    let shift = size::PILL.half() + size::SMALL_SIGN;
                    let has_room_above = handle.area.middle().y - shift >= size::SIGN;
                    handle.area.y += if has_room_above { -shift } else { shift };
                }
                // A grip would hide another request's arrow, and take a press that is meant for it.
                handle.grip.take_if(|at| self.placer.arrows_through(Handle::pill_at(*at)) > 1);
            }
        }
        self.lanes.sort_compact_by_key(|lane| lane.process);
        (self.background, self.lanes)
    }

    /// Returns the operation that a request caused, or the first one if the request was duplicated.
    pub(crate) fn operation(&self, request: RecordId) -> Option<&'a Operation> {
        let index = self.operations.partition_point(|op| op.sent_record < Some(request));
        self.operations.get(index).copied().filter(|op| op.sent_record == Some(request))
    }

    /// Notes where an operation's sign is, so that a handle can be attached to it later.
    pub(crate) fn register_sign(&mut self, operation: RecordId, at: Point) {
        self.signs.insert(operation, at);
    }

    /// Returns the center of the sign in which a request ends, if it has been drawn.
    pub(crate) fn sign_of_request(&self, request: RecordId) -> Option<Point> {
        self.signs.get(&self.operation(request)?.record).copied()
    }

    /// Returns the center of an operation's sign, if it has been drawn.
    pub(crate) fn sign_of(&self, op: &Operation) -> Option<Point> {
        self.signs.get(&op.record).copied()
    }

    /// Returns the scenario's fault of a message, if it has one.
    pub(crate) fn message_fault(&self, name: MessageName) -> Option<&'a MessageFaultInfo> {
        self.info.message_faults.iter().find(|fault| fault.message == name)
    }

    /// Reserves room for a symbol as near to `at` as possible, and returns its center.
    pub(crate) fn place_symbol(&mut self, at: Point, radius: Px, moment: Moment) -> Point {
        let center = self.symbols.free_spot(self.frame, at, radius, moment).unwrap_or(at);
        self.symbols.add(Area::around(center, radius), moment);
        center
    }

    /// Registers something that a label may describe, and keeps labels off it.
    pub(crate) fn add_mark(&mut self, kind: MarkKind, outline: Outline) -> Mark {
        let mark = Mark { kind, outline };
        self.placer.add_mark(mark);
        mark
    }

    /// Makes the labels of a mark respond to a press.
    pub(crate) fn set_label_action(&mut self, mark: Mark, action: LabelAction) {
        self.active_marks.push(ActiveMark { mark, action });
    }

    /// Makes the labels of a mark stand for a message.
    pub(crate) fn set_message(&mut self, mark: Mark, message: MessageName) {
        self.set_label_action(mark, LabelAction::Grab(TimelineItem::Message(message)));
    }

    /// Makes a press on `area` take hold of a message, as one on its arrow does.
    pub(crate) fn add_token(&mut self, area: Area, message: MessageName) {
        if let Some(index) = self.current_lane {
            self.lanes[index].tokens.push(Caption { area, owner: TimelineItem::Message(message) });
        }
    }

    /// Notes the cell of the number that the current lane's resource starts with.
    pub(crate) fn set_initial_value(&mut self, area: Area) {
        if let Some(index) = self.current_lane {
            self.lanes[index].initial_value = Some(area);
        }
    }

    /// Returns the priority of the label of the pause or fault that starts with `record`.
    pub(crate) fn fault_priority(&self, record: RecordId) -> Priority {
        if self.run.report.blames(record) { Priority::Headline } else { Priority::Fault }
    }

    /// Returns the alternative labels for a text from the scenario, which may need several lines.
    pub(crate) fn free_text(&self, text: &str) -> Vec<String> {
        let width = (self.frame.plot().w * 2 / 3).min(px(170));
        let mut texts = vec![text.to_owned(), Font::STRONG.wrap(text, width).join("\n")];
        texts.push(Font::STRONG.truncate(text, width));
        texts.dedup();
        texts
    }

    /// Returns whether the tokens that `process` receives are drawn.
    pub(crate) fn shows_tokens(&self, process: ProcessId) -> bool {
        self.layout.layers.tokens && self.info.sees_tokens(process)
    }

    /// Returns the word for a token, such as "term" in a Raft group.
    pub(crate) fn token_name(&self) -> &'a str {
        self.options.token_name.unwrap_or("token")
    }

    /// Returns the default heading of a process.
    pub(crate) fn heading(&self, process: ProcessId, lane: Span, baseline: Px) -> Heading {
        let name = self.info.name(process);
        let mut names = vec![describe::heading(self.info, process), name.to_owned()];
        names.extend(distinctive_ending(name, &self.info.names).map(str::to_owned));
        Heading { lane, baseline, names, ..Heading::default() }
    }

    /// Writes the first of `texts` that fits below the name of a lane, whose line is at `line`.
    /// The note names a flaw that lasts for the whole run.
    pub(crate) fn note_below_heading(&mut self, line: Px, texts: &[String]) {
        let frame = self.frame;
        // Lessons hide remarks. There, the control that sets the flaw has its own caption.
        if self.layout.layers.remarks && self.metrics.room > Room::Tight {
            let gutter = frame.gutter().inset(Px::ZERO, size::GAP_XS);
            // The name may take two lines.
            let below_name = line + px(20);
            self.extend(
                Depth::Text,
                frame.fit(texts, gutter, below_name, Anchor::Start, Tone::Bad),
            );
        }
    }

    /// Adds a lane and makes it current. `line` is the y of its main line, and
    /// `summary` describes the lane for screen readers.
    pub(crate) fn begin_lane(
        &mut self,
        process: ProcessId,
        name: &str,
        line: Px,
        mut heading: Heading,
        summary: String,
    ) {
        self.apply_custom_title(name, &mut heading);
        let area = Area::from_spans(self.frame.edge_to_edge(), heading.lane);
        let name_shapes = heading.shapes(self.frame);
        let name_area = self.name_area(&heading, &name_shapes);
        let is_replica = self.info.group.is_some() && self.info.role(process) == Role::Service;

        self.current_lane = Some(self.lanes.len());
        self.lanes.push(Lane {
            process,
            name: name.to_owned(),
            area,
            name_area,
            line,
            can_pause: is_replica || self.info.role(process) == Role::Client,
            stack: Stack::default(),
            handles: Rc::default(),
            captions: Vec::new(),
            tokens: Vec::new(),
            initial_value: None,
        });

        let mut shapes = vec![Shape::rect(area, "ground")];
        shapes.extend(name_shapes);
        let figure = Figure::new(shapes).subject(Subject::Heading(summary));
        self.add(Depth::Heading, figure.test_id(format!("lane-{name}")));
    }

    /// Replaces the names of a heading if the options have a title for the lane called `name`.
    fn apply_custom_title(&self, name: &str, heading: &mut Heading) {
        let custom = self.options.headings.iter().find(|(lane, _)| lane == name);
        let Some((_, title)) = custom else { return };
        let title = describe::capitalized(title);

        // A title such as "Program A" can be shortened to the name that it ends with.
        let can_shorten = title.ends_with(name) && heading.appearance.is_some();
        heading.names = if can_shorten { vec![title, name.to_owned()] } else { vec![title] };
    }

    /// Returns the target of the button that a heading's name and badge form.
    fn name_area(&self, heading: &Heading, shapes: &[Shape]) -> Option<Area> {
        /// The distance by which the button reaches into the drawing's left margin.
        const OVERHANG: Px = px(6);

        let parts = shapes.iter().filter_map(|shape| match shape {
            Shape::Text(label) if label.tone == Tone::Name => Some(label.area()),
            Shape::Badge { at, .. } => Some(Area::around(*at, size::SMALL_SIGN)),
            _ => None,
        });
        let content = parts.reduce(Area::union)?;
        let width = (content.w + size::GAP_S * 2).max(Handle::MIN_TARGET);
        let height = (content.h + size::OVERHANG * 2).max(Handle::MIN_TARGET);
        let mut area = Area::centered(content.middle(), width, height);

        // Text widths are estimates, so only a button that fills the gutter looks aligned.
        let gutter_end = self.frame.scale.start() - heading.reserved_width.max(Px::ZERO);
        area.x = self.frame.margin() - OVERHANG;
        area.w = (gutter_end - size::GAP_S).max(content.right()) - area.x;
        Some(Area { x: area.x.max(Px::ZERO), y: area.y.max(Px::ZERO), ..area })
    }

    /// Directs output to the lane of a process, or to the background.
    pub(crate) fn select_lane(&mut self, process: Option<ProcessId>) {
        self.current_lane = self.lanes.iter().position(|lane| Some(lane.process) == process);
    }

    /// Returns the vertical extent of the current lane.
    pub(crate) fn lane_span(&self) -> Span {
        match self.current_lane {
            Some(index) => self.lanes[index].area.y_span(),
            None => self.frame.lanes,
        }
    }

    /// Draws a faint line along the whole time axis.
    pub(crate) fn draw_baseline(&mut self, y: Px) {
        let line = self.frame.full_line(y);
        self.add(Depth::Grid, Shape::lines([line], "sep"));
    }

    /// Adds a shape to the current lane, or to the background.
    pub(crate) fn add(&mut self, depth: Depth, shape: impl Into<Shape>) {
        let stack = match self.current_lane {
            Some(index) => &mut self.lanes[index].stack,
            None => &mut self.background,
        };
        stack.push(depth, shape.into());
    }

    pub(crate) fn extend(&mut self, depth: Depth, shapes: impl IntoIterator<Item: Into<Shape>>) {
        shapes.into_iter().for_each(|shape| self.add(depth, shape));
    }

    /// Adds a handle to the current lane. The background has no handles.
    pub(crate) fn add_handle(&mut self, handle: Handle) {
        if let Some(index) = self.current_lane {
            Rc::make_mut(&mut self.lanes[index].handles).push(handle);
        }
    }

    /// Keeps only the items whose messages can be told apart from the previous one on their link.
    /// Zooming in shows the others.
    pub(crate) fn thin_out<T>(&self, items: &mut Vec<T>, message: impl Fn(&T) -> &Message) {
        let mut last_kept = BTreeMap::new();
        items.retain(|item| {
            let Message { from, to, sent_at, .. } = *message(item);
            let last = last_kept.get(&[from, to]);
            let is_apart = last.is_none_or(|at| self.frame.distance(*at, sent_at) >= size::GAP_XL);
            if is_apart {
                last_kept.insert([from, to], sent_at);
            }
            is_apart
        });
    }

    /// Returns the lanes added so far.
    pub(crate) fn lanes(&self) -> &[Lane] {
        &self.lanes
    }

    /// Returns the first handle of an item, and the process whose lane holds that handle.
    pub(crate) fn find_handle(&self, item: TimelineItem) -> Option<(ProcessId, &Handle)> {
        self.lanes.iter().find_map(|lane| {
            Some((lane.process, lane.handles.iter().find(|handle| handle.item == item)?))
        })
    }

    /// Puts the knob of `target` at `y` instead of on its lane's line. The first call wins.
    pub(crate) fn set_rail(&mut self, target: Target, y: Px) {
        self.rails.push(Rail { target, y, bar: None });
    }

    /// Puts the knob of a clock rate or the drift allowance at the end of a process's bar.
    pub(crate) fn set_rate_rail(
        &mut self,
        target: Target,
        process: ProcessId,
        range: TimeRange,
        bar: Span,
    ) {
        let y = bar.center();
        self.rails.push(Rail { target, y, bar: Some(RateBar { process, range }) });
    }

    pub(crate) fn find_rail(&self, target: Target) -> Option<Rail> {
        self.rails.iter().copied().find(|rail| rail.target == target)
    }

    /// Returns the visible part of a bar and keeps labels off it.
    pub(crate) fn reserve(&mut self, range: TimeRange, y_span: Span) -> Option<Area> {
        self.frame.area(range, y_span).inspect(|area| self.placer.block(*area))
    }

    /// Writes the first of `texts` that fits at the start of a bar.
    pub(crate) fn draw_bar_text(
        &mut self,
        texts: &[String],
        range: TimeRange,
        y_span: Span,
        tone: Tone,
        class: impl Into<Class>,
    ) {
        let x_span = self.frame.span(range).inset(BAR_TEXT_INDENT, size::GAP_S);
        let label = self.frame.fit(texts, x_span, y_span.center(), Anchor::Start, tone);
        self.extend(Depth::BarText, label.map(|label| label.with_class(class)));
    }

    /// Centers `text` on a bar that is too short for the usual indent. Returns whether it fit.
    pub(crate) fn squeeze_bar_text(
        &mut self,
        text: &str,
        range: TimeRange,
        y_span: Span,
        tone: Tone,
    ) -> bool {
        let x_span = self.frame.span(range).shrunk(size::GAP_XS);
        let label =
            self.frame.fit(&[text.to_owned()], x_span, y_span.center(), Anchor::Middle, tone);
        let fits = label.is_some();
        self.extend(Depth::BarText, label);
        fits
    }

    /// Returns whether [`Self::draw_bar_text`] has room for `text` on the bar of `range`.
    pub(crate) fn fits_on_bar(&self, text: &str, range: TimeRange, tone: Tone) -> bool {
        let x_span = self.frame.span(range).inset(BAR_TEXT_INDENT, size::GAP_S);
        tone.font().width(text) <= x_span.length()
    }

    /// Returns the keyword of a client's step, such as "write".
    pub(crate) fn step_kind(&self, client: ProcessId, step: &StepStart) -> Option<&'a str> {
        self.info.steps[client.index()].get(step.step.index()).map(|info| info.kind)
    }

    /// Draws the start of a client's step on its `line`, with a tooltip that covers `range`. The
    /// first step gets the handle that moves the client.
    pub(crate) fn draw_step(
        &mut self,
        client: ProcessId,
        step: &StepStart,
        range: TimeRange,
        line: Px,
    ) {
        let frame = self.frame;
        let Some(info) = self.info.steps[client.index()].get(step.step.index()) else { return };
        if self.history.clients[client.index()].steps.first() == Some(step) {
            self.add_start_handle(client, step, line);
        }
        if !frame.shows(step.at) {
            return;
        }
        let name = self.info.name(client);
        let number = step.step.0 + 1;
        let at = frame.point(step.at, line);
        let around_start = Area::around(at, size::HOVER);

        let hover_area = frame.area(range, Span::around(line, size::HOVER)).unwrap_or(around_start);
        let shapes = vec![Shape::rect(hover_area, "reach")];

        let title = step_title(frame, name, step, info);
        let figure = Figure::new(shapes).test_id(format!("step-{name}-{number}"));
        self.add(Depth::Marks, figure.title(title).record(step.record));
    }

    /// Adds the handle that changes when a client sends a read or write. It lies on the arrow
    /// from `tail` to the sign at `head`, or around `tail` if both are the same.
    pub(crate) fn add_tail_handle(&mut self, request: &Message, tail: Point, head: Point) {
        let client = request.name.client;
        let Some(step) = self.movable_step(request) else { return };

        // The first step already has the handle that moves the client.
        let item = TimelineItem::Step { process: client, step: step.step };
        if let Some(lane) = self.current_lane
            && let Some(start) =
                Rc::make_mut(&mut self.lanes[lane].handles).iter_mut().find(|it| it.item == item)
        {
            start.sends.get_or_insert(request.name);
            return;
        }

        let name = self.info.name(client);
        let kind = describe::request(request.name.kind);
        let sent = self.frame.time(step.at);
        let title = format!("{name} sends its {kind} at {sent}. Drag to change when");

        let area =
            tail_target(tail, head).unwrap_or(Area::centered(tail, Handle::MIN_TARGET, size::TAG));
        let handle = self.step_handle(client, step, title, area);
        self.add_handle(Handle { sends: Some(request.name), ..handle });
    }

    /// Keeps a drag of a request's arrow from moving the step that sends it.
    pub(crate) fn detach_arrow(&mut self, request: MessageName) {
        let Some(lane) = self.current_lane else { return };
        for handle in Rc::make_mut(&mut self.lanes[lane].handles) {
            handle.sends.take_if(|sent| *sent == request);
        }
    }

    /// Returns the step that sent a request, unless that step should get no handle here.
    fn movable_step(&self, request: &Message) -> Option<&'a StepStart> {
        let steps = &self.history.clients[request.name.client.index()].steps;
        let started_count = steps.partition_point(|step| step.record < request.record);
        let step = steps[..started_count].last()?;

        // Each step gets one handle. Both a retry and a restarted program repeat an earlier step.
        let is_retry = request.name.attempt > 1;
        let is_rerun = steps.iter().find(|other| other.step == step.step) != Some(step);
        (!is_retry && !is_rerun).then_some(step)
    }

    /// Adds the handle that delays a message, centered on `at`.
    pub(crate) fn add_head_handle(&mut self, message: &Message, at: Point, radius: Px) {
        let name = message.name;
        let client = self.info.name(name.client);
        let kind = describe::request(name.kind);
        let subject = if name.reply {
            format!("The response to {client}'s {kind}")
        } else {
            format!("{client}'s {kind}")
        };
        let time = message.arrives_at.unwrap_or(message.sent_at);
        let title = match message.arrival.and_then(|arrival| arrival.loss) {
            Some(_) => format!("{subject} is dropped"),
            None => format!("{subject} arrives at {}. Drag to delay it", self.frame.time(time)),
        };
        let test_id = format!("head-{}", name.format(client));
        let item = TimelineItem::Message(name);
        let area = Area::around(at, radius);
        let grip = self.delay_grip(message, at);
        self.add_handle(Handle {
            grip,
            ..Handle::point(item, test_id, title, message.record, time, area)
        });
    }

    /// Returns the place for a grip on the arrow to `head`, if the arrow is a visibly delayed request.
    fn delay_grip(&self, message: &Message, head: Point) -> Option<Point> {
        let line = self.lanes[self.current_lane?].line;
        let tail = self.frame.point(message.sent_at, line);
        let is_delayed = !message.name.reply && head.x - tail.x > size::SHORT_LABEL;
        // The arrow ends at the rim of the sign, and the grip stays behind the arrowhead.
        let rim = head.toward(Point::new(head.x, line), size::SIGN.get());
        (is_delayed && self.frame.shows(message.arrival?.at)).then(|| rim.toward(tail, 22.0))
    }

    /// Registers a shaded area, so that labels on it are outlined with `class`.
    pub(crate) fn register_shading(&mut self, area: Area, class: &'static str) {
        self.shaded_areas.push(ShadedArea { area, text_class: class });
    }

    /// Queues a label for [`Self::place_labels`].
    pub(crate) fn queue_label(
        &mut self,
        priority: Priority,
        site: Site,
        tone: Tone,
        texts: Vec<String>,
    ) {
        self.queue(priority, self.label_request(priority, site, tone, texts), None);
    }

    /// Queues a label that has its own positions and bounds.
    pub(crate) fn queue_label_request(&mut self, priority: Priority, request: LabelRequest) {
        self.queue(priority, request, None);
    }

    /// Queues a remark, and others that take its place if it does not fit.
    pub(crate) fn queue_remark(
        &mut self,
        remark: Remark,
        request: LabelRequest,
        fallbacks: Vec<Fallback>,
    ) {
        self.queued_labels.push(QueuedLabel {
            priority: Priority::Remark,
            lane: self.current_lane,
            request,
            fallbacks,
            mark: None,
            remark: Some(remark),
        });
    }

    /// Queues the label of a mark.
    pub(crate) fn label_mark(
        &mut self,
        mark: Mark,
        priority: Priority,
        site: Site,
        tone: Tone,
        texts: Vec<String>,
    ) {
        self.queue(priority, self.label_request(priority, site, tone, texts), Some(mark));
    }

    /// Queues a label that has its own positions and bounds, and may describe a mark.
    pub(crate) fn queue(&mut self, priority: Priority, request: LabelRequest, mark: Option<Mark>) {
        self.queue_either(priority, request, mark, None);
    }

    /// Like [`Self::queue`], with a second choice.
    pub(crate) fn queue_either(
        &mut self,
        priority: Priority,
        request: LabelRequest,
        mark: Option<Mark>,
        fallback: Option<Fallback>,
    ) {
        let has_room = self.queued_labels.len() < MAX_QUEUED_LABELS;
        if !request.texts.is_empty() && (has_room || priority == Priority::Headline) {
            self.queued_labels.push(QueuedLabel {
                priority,
                lane: self.current_lane,
                request,
                fallbacks: Vec::from_iter(fallback),
                remark: None,
                mark,
            });
        }
    }

    pub(crate) fn label_request(
        &self,
        priority: Priority,
        site: Site,
        tone: Tone,
        texts: Vec<String>,
    ) -> LabelRequest {
        let placements = site.placements();
        let within = self.frame.label_bounds(self.lane_span());
        let max_crossings = priority.strict_crossing_limit();
        LabelRequest { texts, tone, placements, within, max_crossings }
    }

    /// Places the queued labels whose priority is `lowest` or more important.
    pub(crate) fn place_labels(&mut self, lowest: Priority) {
        let mut labels = std::mem::take(&mut self.queued_labels);
        labels.sort_compact_by_key(|label| label.priority);
        labels.truncate(MAX_LABELS);
        // The less important labels stay in the queue.
        let due_count = labels.partition_point(|label| label.priority <= lowest);
        self.queued_labels = labels.split_off(due_count);

        let selected_lane = self.current_lane;
        let frame = self.frame;
        // A label may use the margin after the axis.
        let end = frame.size.x - size::GAP_XS;
        let leader_bounds = Area::from_spans(Span::new(frame.scale.start(), end), frame.lanes);
        let mut said = Vec::new();
        for QueuedLabel { priority, lane, request, fallbacks, mark, remark } in labels {
            if self.is_quiet() && remark.is_some_and(|remark| said.contains(&remark)) {
                continue;
            }
            self.current_lane = lane;
            let leader_rows = match remark {
                // Among many lanes, only a short leader line can be followed.
                _ if self.is_quiet() => priority.leader_rows().min(2),
                // A remark has a mark only as its last resort.
                Some(_) => Priority::Headline.leader_rows(),
                None => priority.leader_rows(),
            };
            let is_optional = self.is_quiet() || (self.layout.has_table && remark.is_some());
            let owner = |mark| Owner { mark, leader_rows, leader_bounds, is_optional };
            let mut choices = [Fallback { request, mark }].into_iter().chain(fallbacks);
            if choices.any(|it| self.place_for(it.request, it.mark.map(owner)).is_some()) {
                said.extend(remark);
            }
        }
        self.current_lane = selected_lane;
    }

    /// Returns whether the drawing is so busy that it leaves the uneventful decisions to the table.
    pub(crate) fn is_quiet(&self) -> bool {
        let crowd = if self.frame.is_narrow() { 3 } else { 4 };
        self.layout.has_table && self.info.client_count >= crowd && self.info.group.is_none()
    }

    /// Places a label immediately and returns its area, or `None` if there is no room.
    pub(crate) fn place(&mut self, request: LabelRequest) -> Option<Area> {
        self.place_for(request, None)
    }

    fn place_for(&mut self, request: LabelRequest, owner: Option<Owner>) -> Option<Area> {
        let (label, placement) = self.placer.place(request, owner)?;
        let area = label.area();

        // The outline of the text matches its background. No color matches a mixed background.
        let touches_shading = self.shaded_areas.iter().any(|shaded| shaded.area.overlaps(area));
        let outline_class = match self.shaded_areas.iter().find(|shaded| shaded.area.covers(area)) {
            Some(shaded) => shaded.text_class,
            None if touches_shading => "on-mixed",
            None => "halo",
        };
        self.extend(Depth::Guides, placement.connector.map(|line| Shape::lines([line], "lead")));
        let lines: Vec<_> = label.with_class(outline_class).lines().map(Shape::Text).collect();
        let active =
            owner.and_then(|owner| self.active_marks.iter().find(|it| it.mark == owner.mark));
        match active.map(|active| active.action) {
            Some(LabelAction::Unfold) if self.layout.layers.folds == Folding::Repeats => {
                let title = "One arrow stands for these messages".to_owned();
                let figure = Figure::new(lines).subject(Subject::Fold).test_id("fold");
                self.add(Depth::Folds, figure.title(title));
            }
            Some(LabelAction::Grab(owner)) if let Some(lane) = self.current_lane => {
                self.lanes[lane].captions.push(Caption { area, owner });
                self.extend(Depth::Text, lines);
            }
            _ => self.extend(Depth::Text, lines),
        }
        Some(area)
    }
}

/// Returns the tooltip of a step of the client called `name`.
fn step_title(frame: &Frame, name: &str, step: &StepStart, info: &StepInfo) -> String {
    let number = step.step.0 + 1;
    let mut title = format!("{name}, step {number}: {}", info.kind.replace('_', " "));
    if let Some(label) = &info.label {
        let end = label.floor_char_boundary(MAX_STEP_LABEL_BYTES);
        let ellipsis = if end < label.len() { "…" } else { "" };
        title += &format!(" ({}{ellipsis})", &label[..end]);
    }
    title += &format!(", started at {}", frame.time(step.at));
    if step.due_at < step.at {
        title += &format!("; it was due at {}", frame.time(step.due_at));
    }
    title
}

/// Returns the part of an arrow that moves its request, or `None` if the arrow is too short. The
/// part stays off the client's line, where a drag draws a pause, and off the handle at `head`.
fn tail_target(tail: Point, head: Point) -> Option<Area> {
    const MAX_REACH: Px = px(36);

    let rise = head.y - tail.y;
    let distance = rise.max(-rise);
    let reach = (distance - Handle::SIGN_REACH).min(MAX_REACH);
    if reach <= size::GAP_L {
        return None;
    }

    let on_arrow = |offset: Px| tail.lerp(head, offset.get() / distance.get());
    let near_end = on_arrow(size::GAP_L);
    let middle = on_arrow((size::GAP_L + reach).half());
    let far_end = on_arrow(reach);
    let y_span = Span::new(near_end.y, far_end.y);
    // On a slanted arrow, the target runs from below the tail to the token in its middle.
    let x_span = Span::at(tail.x).union(Span::at(middle.x));
    Some(Area::from_spans(x_span.grown(Handle::MIN_TARGET.half()), y_span))
}

/// Returns a name without the leading words that it shares with another name, such as "oslo" for
/// "worker-oslo". Returns `None` if the rest is a number, because truncation keeps trailing digits.
pub(crate) fn distinctive_ending<'a>(name: &'a str, names: &[String]) -> Option<&'a str> {
    let is_shared =
        |start: &str| names.iter().any(|other| other != name && other.starts_with(start));
    let mut splits = name.rmatch_indices(['-', '_']).map(|(index, _)| name.split_at(index + 1));
    let (_, ending) = splits.find(|(start, _)| is_shared(start))?;
    ending.contains(char::is_alphabetic).then_some(ending)
}
