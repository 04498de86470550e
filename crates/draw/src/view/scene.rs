//! The finished layout of a run.
//!
//! [`Scene::with_options`] first cuts a run that is too long to draw down to its beginning. It then
//! measures the content, stacks the lanes, and lets each lane draw itself onto
//! a [`Canvas`]. The *coordinator* is the lock service or the Raft group.

use std::rc::Rc;

use leaseline::Run;
use leaseline::report::Report;
use leaseline::sim::id::{ProcessId, RecordId};
use leaseline::sim::protocol::MessageName;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::{RunInfo, Trace, describe};

use super::canvas::distinctive_ending;
use super::control::{self, Emphasis, Knob, Slider};
use super::excerpt::Notice;
use super::frame::AXIS_HEIGHT;
use super::gesture::TimelineItem;
use super::metrics::Content;
use super::resource::ResourceTrack;
use super::{
    Appearance, Area, Arrow, Canvas, Depth, Figure, Font, Frame, Gaps, Heading, Label, Layout,
    Metrics, Point, Px, Shape, Span, Strip, Subject, Summary, axis, excerpt, lock, motion, px,
    raft, size, story_range, strip, summary,
};

/// Everything that is drawn for one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scene {
    /// The coordinate system.
    pub frame: Frame,
    /// Clients, then the lock service or the replicas, then resources.
    pub lanes: Vec<Lane>,
    /// The lanes that [`SceneOptions::extra_lanes`] asks for.
    pub extra_lanes: Vec<ExtraLane>,
    /// The handles of the sliders that are in view.
    pub knobs: Vec<Knob>,
    /// The space reserved for [`SceneOptions::switch`], if the switch fits on its lane.
    pub switch_area: Option<Area>,
    /// Shapes that belong to no lane.
    pub(crate) background: Stack,
    /// The labels of the time axis, stored separately because the playhead hides some of them.
    pub(crate) tick_labels: Rc<Vec<Label>>,
    /// A description for screen readers.
    pub(crate) summary: String,
}

/// A thin, empty lane that belongs to no process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExtraLane {
    /// The heading.
    pub name: String,
    /// The area, from one edge of the drawing to the other.
    pub area: Area,
}

/// The space that the layout sets aside for an [`ExtraLane`].
pub(super) struct ExtraTrack {
    pub name: String,
    /// The vertical extent.
    pub y_span: Span,
}

/// The part of a scene that belongs to one process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// The process that the lane shows.
    pub process: ProcessId,
    /// The name used in test ids and to match lanes between scenes.
    pub name: String,
    /// The whole lane, including its heading.
    pub(crate) area: Area,
    /// The button around the lane's name and badge, unless there was no room for it.
    pub(crate) name_area: Option<Area>,
    /// The vertical position of the lane's main line.
    pub line: Px,
    /// Whether the lane belongs to a client or a replica, on which a drag draws a pause.
    pub can_pause: bool,
    pub(crate) stack: Stack,
    pub(crate) handles: Rc<Vec<Handle>>,
    pub(super) captions: Vec<MessageCaption>,
}

/// A label or tag that describes a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MessageCaption {
    pub area: Area,
    pub message: MessageName,
}

/// A target for dragging an item along the time axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handle {
    /// The item that a drag edits.
    pub(crate) item: TimelineItem,
    /// The item's bounding box.
    pub area: Area,
    /// The time that the item covers in this run. Empty for a point in time.
    pub range: TimeRange,
    /// The configured duration, if it can be changed. It may extend past the end of the run.
    pub(crate) duration: Option<Duration>,
    pub(crate) record: Option<RecordId>,
    pub(crate) test_id: String,
    /// The accessible name, if the handle is a slider.
    pub(crate) name: Option<String>,
    pub(crate) title: String,
    /// The color of the circle that makes a client's start visible.
    pub(crate) ring: Option<Appearance>,
    /// A thin extension of the target, which joins it to the client's line.
    pub(crate) stem: Option<Area>,
    /// The center of the grip that shows that a delayed message can be dragged.
    pub(crate) grip: Option<Point>,
}

/// The bars that the timeline of a Raft group draws to explain a read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LeaseBars {
    /// The leader's lease and the followers' promises.
    #[default]
    All,
    /// Only the leader's lease.
    Leader,
    /// Neither the lease nor the promises.
    None,
}

/// Optional inputs of a scene.
#[derive(Clone, Copy, Default)]
pub struct SceneOptions<'a> {
    /// The complete run, if only its beginning is drawn. Lanes are sized for the complete run.
    pub complete_run: Option<&'a Run>,
    /// The values that get a knob.
    pub sliders: &'a [Slider],
    /// The prominence of the knobs.
    pub emphasis: Emphasis,
    /// The space to reserve for a switch on a lane.
    pub switch: Option<SwitchSlot<'a>>,
    /// Replacement headings, by lane name.
    pub headings: &'a [(String, String)],
    /// The title above the drawing, or an empty string for none.
    pub title: &'a str,
    /// Whether to write the [`Summary`] into the drawing, as in a standalone picture.
    pub shows_summary: bool,
    /// Blank space above the drawing.
    pub top_margin: Px,
    /// A replacement for the word "token".
    pub token_name: Option<&'a str>,
    /// Fades the messages sent before this instant, except for those in `highlighted`.
    pub fade_before: Option<Instant>,
    /// Messages that are never faded.
    pub highlighted: &'a [MessageName],
    /// The processes that the timeline omits.
    pub hidden_lanes: &'a [ProcessId],
    /// The requests whose arrows the timeline omits.
    pub hidden_messages: &'a [MessageName],
    /// The leases and promises that the timeline of a Raft group draws.
    pub lease_bars: LeaseBars,
    /// The headings of thin, empty lanes that the timeline of a lock adds before the resources.
    pub extra_lanes: &'a [String],
    /// The strip below the time axis.
    pub strip: Option<&'a Strip>,
}

/// The space that a switch needs on a lane.
#[derive(Clone, Copy, Debug)]
pub struct SwitchSlot<'a> {
    /// The name of the lane.
    pub lane: &'a str,
    /// The width of the switch.
    pub width: Px,
}

/// The shapes of a lane, indexed by [`Depth`]. Each list has its own `Rc`, so that scenes can share
/// the lists that are equal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Stack([Option<Rc<Vec<Shape>>>; Depth::Folds as usize + 1]);

/// The lanes of a lock service or a Raft group, including those of its clients.
pub(super) trait CoordinatorLanes {
    /// Returns the vertical position at which the resources start.
    fn end(&self) -> Px;

    /// Positions the lanes that follow the resources, and returns the end of all lanes.
    fn arrange_after_resources(&mut self, resources_end: Px) -> Px {
        resources_end
    }

    /// Returns whether a client's lane comes after the resources.
    fn follows_resources(&self, _client: ProcessId) -> bool {
        false
    }

    /// Returns the lanes that belong to no process.
    fn extra_lanes(&self) -> &[ExtraTrack] {
        &[]
    }

    /// Draws the lanes, and the messages that go to the `resources`, which are already drawn.
    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]);
}

/// The part of a run that the time axis shows.
struct Window {
    range: TimeRange,
    /// The notice that the run goes on, if the axis reaches the point at which it was cut.
    notice: Option<Notice>,
}

impl Window {
    /// Finds the window of a run. `beginning` is the part that is drawn if the run is too long.
    fn new(run: &Run, beginning: Option<&Run>, layout: &Layout) -> Self {
        let wanted = layout.range.unwrap_or_else(|| story_range(run));
        let Some(beginning) = beginning else { return Self { range: wanted, notice: None } };
        let reaches_cut = wanted.to >= beginning.plan.until();
        let notice = reaches_cut.then(|| excerpt::notice(beginning));
        Self { range: excerpt::clamp(wanted, beginning), notice }
    }
}

impl Scene {
    /// Lays out a run.
    pub fn new(run: &Run, layout: &Layout) -> Self {
        Self::with_options(run, layout, SceneOptions::default())
    }

    /// Lays out a run with additional inputs.
    ///
    /// If the run has too many events, the scene shows its beginning and says so.
    pub fn with_options(run: &Run, layout: &Layout, options: SceneOptions<'_>) -> Self {
        let summaries = if options.shows_summary {
            Summary::heading(run, px(layout.width as i32 * 100 / layout.zoom()))
        } else {
            Vec::new()
        };
        let Some(beginning) = excerpt::beginning(run, layout) else {
            // The run fits, but the complete run that sizes its lanes may not.
            let complete_beginning =
                options.complete_run.and_then(|run| excerpt::beginning(run, layout));
            let complete_run = complete_beginning.as_ref().or(options.complete_run);
            let options = SceneOptions { complete_run, ..options };
            return Self::lay_out(run, layout, options, &summaries, None);
        };

        let Window { range, notice } = Window::new(run, Some(&beginning), layout);
        let layout = Layout { range: Some(range), ..*layout };
        let options = SceneOptions { complete_run: None, ..options };
        Self::lay_out(&beginning, &layout, options, &summaries, notice.as_ref())
    }

    /// Lays out a run as it stands at the instant `now`. Nothing later is drawn, except for the
    /// expiry of the current lease. The axis and the lanes are the same at every instant.
    pub fn at(run: &Run, now: Instant, layout: &Layout, options: SceneOptions<'_>) -> Self {
        // If the run is too long to draw, its beginning stands in for it.
        let beginning = excerpt::beginning(run, layout);
        let complete = beginning.as_ref().unwrap_or(run);
        if now >= complete.plan.until() {
            return Self::with_options(run, layout, options);
        }

        // The axis and the lanes come from the complete run, and the events from the run so far.
        let Window { range, notice } = Window::new(run, beginning.as_ref(), layout);
        let layout = Layout { range: Some(range), ..*layout };
        let summaries =
            if options.shows_summary { Summary::all(run, Some(now)) } else { Vec::new() };
        let options =
            SceneOptions { complete_run: options.complete_run.or(Some(complete)), ..options };
        Self::lay_out(&complete.so_far(now), &layout, options, &summaries, notice.as_ref())
    }

    /// Positions the lanes and draws them. `run` must be short enough to draw in full.
    fn lay_out(
        run: &Run,
        layout: &Layout,
        mut options: SceneOptions<'_>,
        summaries: &[Summary],
        notice: Option<&Notice>,
    ) -> Self {
        let info = &run.plan.run_info;
        let complete = options.complete_run.unwrap_or(run);
        let mut resources = resource_tracks(run, complete, layout, &options);
        let mut metrics = metrics(run, complete, layout, &resources);
        let title = summary::Title::new(options.title, metrics.width);
        let summary_top = options.top_margin + title.height();
        metrics.origin += summary_top + summary::height(summaries);

        // The tokens of a Raft group are its terms.
        if info.group.is_some() {
            options.token_name.get_or_insert("term");
            resources.iter_mut().for_each(|track| track.levels.prefix = "term ");
        }

        // Stack the lanes. Some clients may follow the resources.
        let mut coordinator = coordinator_lanes(complete, &metrics, &options);
        let resources_end = arrange_resources(&mut resources, coordinator.end(), &metrics);
        let lanes = Span::new(metrics.origin, coordinator.arrange_after_resources(resources_end));

        let scale = metrics.scale;
        let axis = lanes.end + size::GAP_S;
        let timeline_size = Point::new(metrics.width, axis + AXIS_HEIGHT);
        // The drawing grows downward to make room for the strip and the notice.
        let strip_height = options.strip.map_or(Px::ZERO, |_| strip::height(&scale));
        let notice_height = notice.map_or(Px::ZERO, |_| excerpt::NOTICE_HEIGHT);
        let size = timeline_size.shifted(Px::ZERO, strip_height + notice_height);
        let frame = Frame {
            zoom: layout.zoom(),
            fixed_size: None,
            scale,
            size,
            lanes,
            axis,
            until: run.plan.until(),
            is_in_progress: run.plan.until() < complete.plan.until(),
            time_format: info.time,
        };

        let mut canvas = Canvas::new(run, layout, &options, &frame, &metrics);
        let tick_labels = Rc::new(axis::draw(&mut canvas));
        title.draw(&mut canvas, options.top_margin);
        summary::draw(&mut canvas, summaries, summary_top);
        if let Some(notice) = notice {
            excerpt::draw_notice(&mut canvas, notice);
        }

        // Resources come first, because the handles of writes attach to their signs.
        for resource in &resources {
            resource.draw(&mut canvas, |client| coordinator.follows_resources(client));
        }
        coordinator.draw(&mut canvas, &resources);
        if let Some(strip) = options.strip {
            strip::draw(&mut canvas, strip, timeline_size.y);
        }
        motion::draw(&mut canvas);
        let knobs = control::place_knobs(&mut canvas);
        let switch_area = control::reserve_switch_area(&mut canvas);
        let (background, lanes) = canvas.finish();

        let mut summary = description(run, &frame, &lanes, notice);
        if let Some(text) = options.strip.and_then(|strip| strip.description(info.time)) {
            summary = format!("{}. {text}", summary.trim_end_matches('.'));
        }
        let extra_lanes = coordinator
            .extra_lanes()
            .iter()
            .map(|track| ExtraLane {
                name: track.name.clone(),
                area: Area::from_spans(frame.edge_to_edge(), track.y_span),
            })
            .collect();
        Self { frame, lanes, knobs, switch_area, extra_lanes, background, tick_labels, summary }
    }

    /// Reuses the unchanged parts of an earlier scene, so that rendering can skip them by
    /// comparing pointers.
    pub fn sharing(mut self, earlier: &Self) -> Self {
        share(&mut self.tick_labels, &earlier.tick_labels);
        self.background.share(&earlier.background);
        for (new, old) in self.lanes.iter_mut().zip(&earlier.lanes) {
            new.stack.share(&old.stack);
            share(&mut new.handles, &old.handles);
        }
        self
    }

    /// Returns the lane of a process, if it has one.
    pub fn lane(&self, process: ProcessId) -> Option<&Lane> {
        self.lanes.iter().find(|lane| lane.process == process)
    }

    /// Returns the lane that contains a point.
    pub fn lane_at(&self, at: Point) -> Option<&Lane> {
        let point = Area::around(at, Px::ZERO);
        self.lanes.iter().find(|lane| lane.area.covers(point))
    }

    /// Returns the first handle of an item, if it is visible.
    pub fn handle(&self, item: TimelineItem) -> Option<&Handle> {
        self.lanes.iter().flat_map(|lane| lane.handles.iter()).find(|handle| handle.item == item)
    }

    /// Returns the first arrow of a message, if it is visible.
    pub fn message(&self, name: MessageName) -> Option<Arrow> {
        self.lane(name.client)?.figures().find_map(|figure| match figure.subject {
            Subject::Message(arrow) if arrow.name == name => Some(arrow),
            _ => None,
        })
    }

    /// Returns the message whose label, tag or arrow is at a point.
    pub fn message_at(&self, at: Point) -> Option<MessageName> {
        let mut captions = self.lanes.iter().flat_map(|lane| &lane.captions);
        if let Some(caption) = captions.find(|it| it.area.overlaps(Area::around(at, size::GAP_XS)))
        {
            return Some(caption.message);
        }

        let reach = Area::around(at, size::GAP_M);
        let arrows = self.figures().filter_map(|figure| match figure.subject {
            Subject::Message(arrow) if reach.intersects_line(arrow.from, arrow.to) => Some(arrow),
            _ => None,
        });
        let distance = |arrow: &Arrow| Px::nearest(at.distance(at.projected(arrow.from, arrow.to)));
        arrows.min_by_key(distance).map(|arrow| arrow.name)
    }

    /// Iterates over all figures, starting with those of the background.
    pub fn figures(&self) -> impl Iterator<Item = &Figure> {
        self.stacks().flat_map(Stack::iter).filter_map(Shape::as_figure)
    }

    /// Iterates over all shapes, replacing each figure with its parts.
    pub fn shapes(&self) -> impl Iterator<Item = &Shape> {
        self.stacks().flat_map(Stack::iter).flat_map(Shape::parts)
    }

    /// Iterates over all text.
    pub fn labels(&self) -> impl Iterator<Item = &Label> {
        self.shapes().filter_map(Shape::as_label).chain(self.tick_labels.iter())
    }

    pub(crate) fn stacks(&self) -> impl Iterator<Item = &Stack> {
        [&self.background].into_iter().chain(self.lanes.iter().map(|lane| &lane.stack))
    }
}

impl Lane {
    /// Iterates over the lane's figures, from back to front.
    pub fn figures(&self) -> impl Iterator<Item = &Figure> {
        self.stack.iter().filter_map(Shape::as_figure)
    }

    /// Iterates over the lane's text, starting with its heading.
    pub fn labels(&self) -> impl Iterator<Item = &Label> {
        self.stack.iter().flat_map(Shape::parts).filter_map(Shape::as_label)
    }

    /// Iterates over the handles of the lane's visible pauses.
    pub fn pauses(&self) -> impl Iterator<Item = &Handle> {
        self.handles.iter().filter(|handle| handle.is_pause())
    }
}

impl Handle {
    /// The minimum size of a pointer target.
    pub(crate) const MIN_TARGET: Px = px(24);
    /// The distance from the center of an operation's sign to the edge of its handle.
    pub(super) const SIGN_REACH: Px = px(13);

    /// Creates a handle for a point in time.
    pub(super) fn point(
        item: TimelineItem,
        test_id: String,
        title: String,
        record: RecordId,
        time: Instant,
        area: Area,
    ) -> Self {
        let range = TimeRange::new(time, time);
        let record = Some(record);
        Self {
            item,
            area,
            range,
            duration: None,
            record,
            test_id,
            name: None,
            title,
            ring: None,
            stem: None,
            grip: None,
        }
    }

    pub(crate) const fn is_pause(&self) -> bool {
        matches!(self.item, TimelineItem::Pause { .. })
    }
}

impl Stack {
    pub(crate) const fn get(&self, depth: Depth) -> Option<&Rc<Vec<Shape>>> {
        self.0[depth as usize].as_ref()
    }

    pub(super) fn push(&mut self, depth: Depth, shape: Shape) {
        Rc::make_mut(self.0[depth as usize].get_or_insert_default()).push(shape);
    }

    /// Iterates over the shapes from back to front.
    pub(super) fn iter(&self) -> impl Iterator<Item = &Shape> {
        self.0.iter().flatten().flat_map(|shapes| shapes.iter())
    }

    fn share(&mut self, earlier: &Self) {
        self.0.iter_mut().zip(&earlier.0).for_each(|(new, old)| share(new, old));
    }
}

/// Describes a drawing for screen readers.
fn description(run: &Run, frame: &Frame, lanes: &[Lane], notice: Option<&Notice>) -> String {
    let names: Vec<_> =
        lanes.iter().map(|lane| describe::process(&run.plan.run_info, lane.process)).collect();
    let from = frame.time(frame.scale.range().from);
    let to = frame.time(frame.scale.range().to);
    let text = format!("Timeline from {from} to {to}: {}", names.join(", "));
    match notice {
        Some(notice) => format!("{text}. {} {}", notice.problem, notice.extent),
        None => text,
    }
}

/// Replaces `new` with a clone of `old` if they are equal, so that their `Rc`s point to one value.
fn share<T: Clone + PartialEq>(new: &mut T, old: &T) {
    if new == old {
        new.clone_from(old);
    }
}

/// Returns the lanes of the resources that are shown, without their positions.
fn resource_tracks(
    run: &Run,
    complete: &Run,
    layout: &Layout,
    options: &SceneOptions<'_>,
) -> Vec<ResourceTrack> {
    let info = &run.plan.run_info;
    // The clients of a Raft group can also write to a resource themselves.
    let uses_resources = info.group.as_ref().is_none_or(|group| group.writes_externally)
        || !complete.report.history.writes.is_empty();
    let is_hidden = |id: &ProcessId| options.hidden_lanes.contains(id);
    info.resources()
        .filter(|resource| uses_resources && !is_hidden(resource))
        .map(|resource| ResourceTrack::new(run, complete, resource, layout))
        .collect()
}

/// Positions the resources one after another from `start`, and returns the end of the last.
fn arrange_resources(tracks: &mut [ResourceTrack], start: Px, metrics: &Metrics) -> Px {
    let mut end = start;
    let mut follows_cells = false;
    for (index, track) in tracks.iter_mut().enumerate() {
        if index > 0 {
            // A band of cells needs a row for its signs, and so does the top of a fence.
            let has_signs = follows_cells || track.has_cells() || track.is_fenced();
            end += if has_signs { size::SIGN * 2 + size::GAP_S } else { size::GAP_M };
        }
        follows_cells = track.has_cells();
        track.arrange(end, metrics);
        end = track.lane.end;
    }
    end
}

/// Positions the lanes of the lock service or the Raft group.
fn coordinator_lanes<'a>(
    run: &Run,
    metrics: &Metrics,
    options: &SceneOptions<'a>,
) -> Box<dyn CoordinatorLanes + 'a> {
    let info = &run.plan.run_info;
    match &info.group {
        None => Box::new(lock::Tracks::new(run, metrics, options)),
        Some(group) => Box::new(raft::Tracks::new(run, group, metrics, options)),
    }
}

/// Measures the content of a drawing, and chooses the dimensions that suit it.
fn metrics(run: &Run, complete: &Run, layout: &Layout, tracks: &[ResourceTrack]) -> Metrics {
    let info = &run.plan.run_info;
    let gaps = if layout.collapse {
        idle_gaps(&complete.trace, &complete.report, complete.plan.until())
    } else {
        Gaps::default()
    };
    let trailing_widths = tracks.iter().map(|track| track.trailing_width(layout));
    let content = Content {
        range: layout.range.unwrap_or_else(|| story_range(run)),
        gaps,
        time_format: info.time,
        client_count: info.client_count as i32,
        is_raft: info.group.is_some(),

        heading_width: heading_width(info, complete, tracks),
        min_heading_width: min_heading_width(info, tracks),
        trailing_width: trailing_widths.max().unwrap_or_default(),
    };
    Metrics::new(layout, &content)
}

/// Returns the width that the widest heading needs on one line.
fn heading_width(info: &RunInfo, complete: &Run, tracks: &[ResourceTrack]) -> Px {
    /// The room in a client's heading for the badge and the margins.
    const CLIENT_PADDING: Px = px(48);

    let name_width = |client| Font::NAME.width(&describe::heading(info, client));
    let client_widths = info.clients().map(|client| name_width(client) + CLIENT_PADDING);
    let resource_widths = tracks.iter().map(|track| track.heading_width(complete));
    client_widths.chain(resource_widths).max().unwrap_or_default()
}

/// Returns the width that the headings need if names are shortened and wrapped onto two lines.
fn min_heading_width(info: &RunInfo, tracks: &[ResourceTrack]) -> Px {
    let name_width = |process| {
        let name = info.name(process);
        Font::NAME.two_line_width(distinctive_ending(name, &info.names).unwrap_or(name))
    };
    // The clients of a Raft group have no badges.
    let indent = if info.group.is_some() { Px::ZERO } else { Heading::BADGE_INDENT };
    let client_widths = info.clients().map(|client| name_width(client) + indent);
    let resource_widths = tracks.iter().map(|track| name_width(track.process));
    client_widths.chain(resource_widths).max().unwrap_or_default()
}

/// Finds the long intervals in which nothing happens.
pub fn idle_gaps(trace: &Trace, report: &Report, until: Instant) -> Gaps {
    let mut event_times: Vec<Instant> = trace.records.iter().map(|record| record.at).collect();
    // The ends of leases and beliefs count as events too.
    let held = report.history.grants.iter().flat_map(|grant| &grant.held);
    let beliefs = report.history.beliefs().map(|belief| &belief.range);
    event_times.extend(held.chain(beliefs).map(|range| range.to));
    Gaps::from_events(event_times, until)
}
