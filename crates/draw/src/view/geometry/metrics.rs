//! Chooses the dimensions of a drawing from its width and its content.

use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::describe::TimeFormat;

use crate::view::geometry::frame::NARROW_WIDTH;
use crate::view::geometry::gaps::Gaps;
use crate::view::geometry::layout::{Density, Layout};
use crate::view::geometry::px::{Px, px};
use crate::view::geometry::scale::TimeScale;
use crate::view::geometry::size;

/// Leaves room for the playhead's chip at the end of the axis.
const RIGHT_MARGIN: Px = px(24);
const MIN_AXIS_LENGTH: Px = px(120);

/// The properties of a run that affect the [`Metrics`].
pub(crate) struct Content {
    /// The time that the axis shows.
    pub range: TimeRange,
    /// The idle intervals that the axis collapses.
    pub gaps: Gaps,
    pub time_format: TimeFormat,
    pub client_count: i32,
    pub is_raft: bool,
    /// The width of the widest heading, including its indent.
    pub heading_width: Px,
    /// The width that the headings need to wrap between words, including their indents.
    pub min_heading_width: Px,
    /// The width that lanes need after the end of the time axis.
    pub trailing_width: Px,
}

impl Content {
    const fn room(&self) -> Room {
        match self.client_count {
            0..=3 => Room::Ample,
            4..=10 => Room::Limited,
            _ => Room::Tight,
        }
    }
}

/// The space available for labels in a client's lane.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Room {
    /// No labels.
    Tight,
    /// One row of labels.
    Limited,
    /// Several rows of labels.
    Ample,
}

/// The dimensions of a drawing.
pub(crate) struct Metrics {
    /// The mapping from time to x.
    pub scale: TimeScale,
    /// The width before magnification.
    pub width: Px,
    /// The top of the first lane.
    pub origin: Px,
    /// The minimum distance between tick labels, in pixels.
    pub tick_spacing: f64,
    pub room: Room,
    pub is_full_density: bool,
    /// See [`Layout::steady`].
    pub steady: bool,
    /// Whether a resource without a fence takes as much room as one with it.
    pub keeps_fence_room: bool,
    /// Whether this is a playground on a laptop, with so few clients that their lanes may be tall.
    pub has_spare_height: bool,
    /// The number of lanes that would have a use for more height.
    pub thin_lane_count: i32,
    /// See [`Layout::lane_padding`].
    pub lane_padding: Px,
}

impl Metrics {
    pub(crate) fn new(layout: &Layout, content: &Content) -> Self {
        // The drawing is laid out at a smaller width and then magnified. `zoom` is in percent.
        let exact_width = px(layout.width as i32) * 100 / layout.zoom();
        let width = px(layout.width as i32 * 100 / layout.zoom());
        let gutter = gutter(width, content);
        let right_margin = RIGHT_MARGIN.max(content.trailing_width);
        let axis_length = (width - gutter - right_margin).max(MIN_AXIS_LENGTH);
        let scale = TimeScale::new(content.range, gutter, axis_length).with_gaps(content.gaps);

        let shows_time_of_day = content.time_format.start.is_some();
        let is_wide_lock = width >= NARROW_WIDTH && !content.is_raft;
        let has_spare_height = layout.has_table && is_wide_lock && content.client_count <= 2;
        Self {
            scale,
            width: exact_width.max(scale.end() + RIGHT_MARGIN),
            origin: Px::ZERO,
            tick_spacing: if shows_time_of_day || is_wide_lock { 80.0 } else { 56.0 },
            room: content.room(),
            is_full_density: layout.density == Density::Full,
            steady: layout.steady,
            keeps_fence_room: layout.steady || layout.layers.fence_room,
            has_spare_height,
            thin_lane_count: if has_spare_height || content.is_raft {
                0
            } else {
                content.client_count
            },
            lane_padding: px(layout.lane_padding),
        }
    }
}

/// Returns the width of the headings in a drawing that is `width` wide.
fn gutter(width: Px, content: &Content) -> Px {
    const MIN_WIDE_GUTTER: Px = px(120);

    let gutter = if width < NARROW_WIDTH {
        narrow_gutter(width, content.heading_width)
    } else {
        let quarter = px(width.whole_pixels() / 4);
        content.heading_width.max(MIN_WIDE_GUTTER).min(quarter)
    };

    // The axis gives up a little more, up to 30% of the drawing, to keep words whole.
    let unbroken = content.min_heading_width + size::GAP_L;
    gutter.max(unbroken.min(px(width.whole_pixels() * 3 / 10)))
}

/// Returns the width of the headings on a phone, where long names get what the axis can spare.
fn narrow_gutter(width: Px, heading_width: Px) -> Px {
    const MIN_GUTTER: Px = px(70);
    /// The width that headings may have even if the axis cannot spare it.
    const GUARANTEED_WIDTH: Px = px(78);
    /// The width that the drawing prefers to keep for everything but the headings.
    const PLOT_WIDTH: Px = px(340);
    /// The width that the smaller margins of a heading save.
    const MARGIN_SAVING: Px = px(18);

    let needed = px(heading_width.whole_pixels()) - MARGIN_SAVING;
    let spare = width - PLOT_WIDTH;
    let max = needed.min(spare).max(GUARANTEED_WIDTH);
    heading_width.max(MIN_GUTTER).min(max)
}
