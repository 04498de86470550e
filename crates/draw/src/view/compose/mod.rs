//! Builds a [`Scene`] from a run.
//!
//! [`Scene::with_options`] first cuts a run that is too long to draw down to its beginning. It then
//! measures the content, stacks the lanes, and lets each lane draw itself onto a [`Canvas`].

pub(super) mod axis;
mod bands;
pub(super) mod excerpt;
pub(super) mod knobs;
pub(super) mod strip;
pub(super) mod summary;
pub(super) mod widescreen;

use std::rc::Rc;

use leaseline_engine::Run;
use leaseline_engine::report::Report;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::{RunInfo, Trace, describe};

use crate::view::compose::excerpt::Notice;

use crate::view::canvas::heading::Heading;
use crate::view::canvas::options::SceneOptions;
use crate::view::canvas::{Canvas, distinctive_ending};
use crate::view::geometry::frame::{AXIS_HEIGHT, Frame};
use crate::view::geometry::gaps::Gaps;
use crate::view::geometry::labels::LINE_HEIGHT;
use crate::view::geometry::layout::Layout;
use crate::view::geometry::metrics::{Content, Metrics};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::size;
use crate::view::geometry::story_range::story_range;
use crate::view::geometry::text::Font;
use crate::view::lanes::resource::ResourceTrack;
use crate::view::lanes::{CoordinatorLanes, later, lock, motion, raft};
use crate::view::scene::{ExtraLane, Lane, Scene};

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
        let mut scene = Self::lay_out_what_fits(run, layout, options);
        if options.shows_summary {
            bands::append_headline(&mut scene, run);
        }
        scene
    }

    fn lay_out_what_fits(run: &Run, layout: &Layout, options: SceneOptions<'_>) -> Self {
        let Some(beginning) = excerpt::beginning(run, layout) else {
            // The run fits, but the complete run that sizes its lanes may not.
            let complete_beginning =
                options.complete_run.and_then(|run| excerpt::beginning(run, layout));
            let complete_run = complete_beginning.as_ref().or(options.complete_run);
            let options = SceneOptions { complete_run, ..options };
            return Self::lay_out(run, layout, options, None);
        };

        let Window { range, notice } = Window::new(run, Some(&beginning), layout);
        let layout = Layout { range: Some(range), ..*layout };
        let options = SceneOptions { complete_run: None, ..options };
        Self::lay_out(&beginning, &layout, options, notice.as_ref())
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

        let options =
            SceneOptions { complete_run: options.complete_run.or(Some(complete)), ..options };
        let mut scene = Self::lay_out(&complete.so_far(now), &layout, options, notice.as_ref());
        if options.shows_summary {
            bands::append_data(&mut scene, run, now);
        }
        scene
    }

    /// Positions the lanes and draws them. `run` must be short enough to draw in full.
    fn lay_out(
        run: &Run,
        layout: &Layout,
        mut options: SceneOptions<'_>,

        notice: Option<&Notice>,
    ) -> Self {
        let info = &run.plan.run_info;
        let complete = options.complete_run.unwrap_or(run);
        let mut resources = resource_tracks(run, complete, layout, &options);
        let mut metrics = metrics(run, complete, layout, &resources);
        let title = bands::Title::new(options.title, metrics.width);
        metrics.origin += options.top_margin + title.height();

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
        if let Some(fitted) = fit_to_window(layout, &metrics, timeline_size.y) {
            return Self::lay_out(run, &fitted, options, notice);
        }

        // The drawing grows downward to make room for the strip and the notice.
        let strip_height =
            options.strip.map_or(Px::ZERO, |it| strip::height(&scale, it.cure.is_some()));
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

        if let Some(notice) = notice {
            excerpt::draw_notice(&mut canvas, notice);
        }

        // Resources come first, because the handles of writes attach to their signs.
        for resource in &resources {
            resource.draw(&mut canvas, |client| coordinator.follows_resources(client));
        }
        coordinator.draw(&mut canvas, &resources);
        if options.marks_later_writes {
            later::draw(&mut canvas);
        }
        let strip_area =
            options.strip.and_then(|strip| strip::draw(&mut canvas, strip, timeline_size.y));
        motion::draw(&mut canvas);
        let knobs = knobs::place_knobs(&mut canvas);
        let switch_area = knobs::reserve_switch_area(&mut canvas);
        let symbol_areas = canvas.symbols.areas();
        let (background, lanes) = canvas.finish();

        let mut summary = description(run, &frame, &lanes, notice);
        if let Some(text) = options.strip.and_then(|strip| strip.description(info)) {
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
        let mut scene = Self {
            frame,
            lanes,
            knobs,
            switch_area,
            strip_area,
            symbol_areas,
            extra_lanes,
            background,
            tick_labels,
            summary,
        };
        title.draw(&mut scene);
        scene
    }
}

/// Shares out [`Layout::max_height`]: first among the clients' lanes, which then have room for more
/// labels, and then for magnification. Returns `None` if the layout stays as it is.
fn fit_to_window(layout: &Layout, metrics: &Metrics, timeline_height: Px) -> Option<Layout> {
    let available = layout.max_height? as i32;
    // The tallest strip counts even if it is absent, so that neither the first pause nor fencing
    // resizes the drawing.
    let has_second_row = true;
    let needed = (timeline_height + strip::height(&metrics.scale, has_second_row)).whole_pixels();

    let side_count = 2 * metrics.thin_lane_count;
    let share = (available - needed).checked_div(side_count).unwrap_or(0);
    let lane_padding = share.clamp(0, LINE_HEIGHT.whole_pixels());
    let max_zoom = available * 100 / (needed + lane_padding * side_count);
    let fitted = Layout { max_height: None, max_zoom, lane_padding, ..*layout };
    (lane_padding > 0 || fitted.zoom() != layout.zoom()).then_some(fitted)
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
        || complete.report.table.rows.iter().any(|row| row.resource != info.service());
    let is_hidden = |id: &ProcessId| {
        options.hidden_lanes.contains(id)
            || (!layout.layers.unused_resources && !run.plan.is_accessed(*id))
    };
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
