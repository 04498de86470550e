//! A resource's lane: its data over time, its fence, and a mark for each operation.
//!
//! The *fence* is the highest token that the resource has seen; it rejects lower ones. It is drawn
//! as steps, with one *level* for each token, above the *band* that shows the data.

mod cells;
mod effects;
mod fence;
mod levels;
mod marks;
pub(crate) mod omissions;

#[cfg(test)]
mod tests;

use leaseline_engine::Run;
use leaseline_engine::model::resource::Check;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::trace::history::{History, Operation};
use leaseline_engine::trace::{RunInfo, describe};
use leaseline_engine::verdict::FindingId;

use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::frame::NARROW_WIDTH;
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LabelRequest, Placement, Tone};
use crate::view::geometry::layout::Layout;
use crate::view::geometry::metrics::Metrics;
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::lanes::fault;
use crate::view::lanes::fault::Slot;
use effects::Rows;
use levels::Levels;

pub(crate) use effects::{Effect, short_name};
pub(crate) use marks::{Signs, is_victim, label_priority};

/// The contents and geometry of a resource's lane: an optional fence, then a band of data.
pub(crate) struct ResourceTrack {
    pub process: ProcessId,
    pub lane: Span,
    /// The heights of the fence's tokens. Empty without a fence.
    pub levels: Levels,
    /// The position, below the lowest token, at which the shading under the fence ends.
    floor: Px,
    data: DataDisplay,
    /// The vertical extent of the data.
    band: Span,
    /// Whether the lane shows a fence, because the resource compares tokens.
    is_fenced: bool,
    /// Whether the resource either checks tokens or checks nothing yet.
    can_have_fence: bool,
}

/// The way a lane shows its data.
enum DataDisplay {
    /// A register's value over time.
    Values,
    /// A log's entries.
    Entries,
    /// One line with a dot for each write. Used when another resource has a balance or tallies.
    Dots,
    /// A row and a tally for each action that should happen once.
    Effects(Rows),
}

impl ResourceTrack {
    /// Chooses the contents of a lane, which [`Self::arrange`] then positions. `run` may be only
    /// the beginning of the `complete` run.
    pub(crate) fn new(run: &Run, complete: &Run, process: ProcessId, layout: &Layout) -> Self {
        let info = &run.plan.run_info;
        let levels = Levels::from_run(complete, process, layout);
        let has_levels = levels.len() > 0;
        let is_fenced = has_levels && info.compares_tokens(process);

        let is_secondary = !has_balance_or_effects(info, process)
            && info.resources().any(|other| has_balance_or_effects(info, other));
        let data = match Rows::new(run, process) {
            Some(rows) => DataDisplay::Effects(rows),
            None if is_secondary => DataDisplay::Dots,
            None if info.keeps_one_value(process) => DataDisplay::Values,
            None => DataDisplay::Entries,
        };

        Self {
            process,
            lane: Span::default(),
            levels: if is_fenced { levels } else { Levels::default() },
            floor: Px::ZERO,
            data,
            band: Span::default(),
            is_fenced,
            can_have_fence: info.compares_tokens(process) || info.has_check(process, Check::None),
        }
    }

    /// Returns the width that the lane needs before the time axis.
    pub(crate) fn heading_width(&self, run: &Run) -> Px {
        const NAME_MARGINS: Px = px(28);
        const ROW_MARGINS: Px = px(30);

        let name = Font::NAME.width(&describe::heading(&run.plan.run_info, self.process));
        let row_names = self.rows().map_or(Px::ZERO, Rows::width);
        (name + NAME_MARGINS).max(row_names + ROW_MARGINS)
    }

    const fn rows(&self) -> Option<&Rows> {
        if let DataDisplay::Effects(rows) = &self.data { Some(rows) } else { None }
    }

    fn row_count(&self) -> i32 {
        self.rows().map_or(0, |rows| rows.len as i32)
    }

    /// Returns the width that the tallies need after the time axis.
    pub(crate) fn trailing_width(&self, layout: &Layout) -> Px {
        const NARROW_TALLY_WIDTH: Px = px(48);
        const TALLY_WIDTH: Px = px(66);

        match self.data {
            DataDisplay::Effects(_) if px(layout.width as i32) < NARROW_WIDTH => NARROW_TALLY_WIDTH,
            DataDisplay::Effects(_) => TALLY_WIDTH,
            _ => Px::ZERO,
        }
    }

    /// Positions the fence and the band below it.
    pub(crate) fn arrange(&mut self, start: Px, metrics: &Metrics) {
        const FENCE_HEIGHT: Px = px(34);
        /// The room for the heading above the rows of effects.
        const ROWS_HEADING: Px = px(20);
        const EFFECT_ROW_HEIGHT: Px = px(32);
        const MAX_ROWS_HEIGHT: Px = px(144);
        const DOTS_HEIGHT: Px = px(26);
        const CELL_HEIGHT: Px = px(38);

        // The lane keeps the room for its fence, so that nothing moves with the switch.
        let has_fence_room = self.is_fenced || (metrics.keeps_fence_room && self.can_have_fence);
        self.floor = if has_fence_room { start + FENCE_HEIGHT } else { start };
        // The lowest token is just above the floor, and the highest just below the top of the lane.
        self.levels.arrange(self.floor - px(2), start + px(2));

        self.band = match self.data {
            DataDisplay::Effects(_) => {
                let height = (EFFECT_ROW_HEIGHT * self.row_count()).min(MAX_ROWS_HEIGHT);
                Span::with_length(self.floor + ROWS_HEADING, height)
            }
            DataDisplay::Dots => Span::with_length(self.floor, DOTS_HEIGHT),
            _ => Span::with_length(self.floor, CELL_HEIGHT),
        };
        self.lane = Span::new(start, self.band.end);
    }

    /// Draws the lane. `is_below` returns whether a client's lane comes after the resources.
    pub(crate) fn draw(&self, canvas: &mut Canvas<'_>, is_below: impl Fn(ProcessId) -> bool) {
        let Canvas { frame, history, .. } = *canvas;
        let resource = self.process;
        self.begin_lane(canvas);
        let bar = if self.band.is_empty() { self.lane.shrunk(size::GAP_XL) } else { self.band };
        fault::draw_own(canvas, Slot::at_edge(canvas, resource, bar));

        // A read without a request is local, and is drawn in its client's lane.
        let reads =
            history.reads.iter().filter(|op| op.resource == resource && op.sent_record.is_some());
        let ops = writes(history, resource).chain(reads).filter(|op| frame.shows(op.decided_at));
        let mut ops: Vec<_> = ops.collect();
        ops.sort_compact_by_key(|op| op.record);
        if self.is_fenced {
            self.draw_lower_side(canvas, ops.iter().copied().filter(|op| is_below(op.client)));
        }
        self.draw_marks(canvas, ops, is_below);
        self.note_missing_check(canvas);

        match &self.data {
            DataDisplay::Dots => canvas.draw_baseline(self.band.center()),
            DataDisplay::Values | DataDisplay::Entries => cells::draw(canvas, resource, self.band),
            DataDisplay::Effects(rows) => rows.draw(canvas, resource, self.band),
        }
        if self.is_fenced {
            self.draw_chart(canvas);
        }
    }

    /// Begins the lane, with the resource's checks below its name.
    fn begin_lane(&self, canvas: &mut Canvas<'_>) {
        let info = canvas.info;
        let resource = self.process;
        let checks = describe::resource_checks(info.checks(resource), canvas.token_name());
        let summary = format!("{}: {checks}", describe::heading(info, resource));

        // The lane's line is where a knob sits if it has no position of its own.
        let line = match self.rows() {
            Some(rows) => rows.line(self.band, 0),
            None => self.band.center(),
        };
        // The name goes above the rows of effects.
        let baseline = match self.rows() {
            Some(_) => self.band.start - px(6),
            None => line + CENTER_TO_BASELINE,
        };

        let mut heading = canvas.heading(resource, self.lane, baseline);
        // A heading above rows has no bar next to it, so it may fill the whole gutter.
        let is_above_rows = self.rows().is_some();
        heading.reserved_width = if is_above_rows { px(-10) } else { Px::ZERO };
        heading.wraps_upward = is_above_rows;
        canvas.begin_lane(resource, info.name(resource), line, heading, summary);
    }

    /// Notes that the resource cannot check anything, or that it ignores tokens if that is why it
    /// accepted the headline's write.
    fn note_missing_check(&self, canvas: &mut Canvas<'_>) {
        let Canvas { run, info, history, .. } = *canvas;
        if info.has_check(self.process, Check::External) && canvas.layout.layers.remarks {
            // The gutter is full of the names of rows, so the note stands above the data.
            let corner = Point::new(canvas.frame.scale.start(), self.band.start);
            let placements =
                [4, 16, 40, 80].map(|dx| Placement::near(corner, dx, -6, Anchor::Start));
            let within = canvas.frame.plot();
            let request =
                LabelRequest::new(texts!["cannot check"], Tone::Plain, placements.into(), within);
            return canvas.queue_label_request(Priority::Remark, request.uncrossed());
        }

        let is_blamed = |write: &Operation| {
            let finding = run.report.harm(write.record).map(|harm| harm.finding);
            run.report.focus.main == Some(write.record)
                && write.token.is_some()
                && finding == Some(FindingId::StaleWriteAccepted)
        };
        // Below the heading of one resource stands that of the next.
        if info.resources().count() == 1
            && self.has_cells()
            && info.has_check(self.process, Check::None)
            && writes(history, self.process).any(is_blamed)
        {
            let noun = canvas.token_name();
            let texts = texts!["checks no {noun}", "no check"];
            canvas.note_below_heading(self.band.center(), &texts);
        }
    }

    /// Returns whether the lane starts with a fence.
    pub(crate) const fn is_fenced(&self) -> bool {
        self.is_fenced
    }

    /// Returns whether the data is a band of cells, which has its signs outside the lane.
    pub(crate) const fn has_cells(&self) -> bool {
        matches!(self.data, DataDisplay::Values | DataDisplay::Entries)
    }

    /// Returns the position at which an arrow from a client's line at `from` meets the lane. `op`
    /// is `None` if the request never arrives.
    pub(crate) fn arrow_endpoint(&self, op: Option<&Operation>, from: Px) -> Px {
        let Some(op) = op else { return from.clamp(self.lane.start, self.lane.end) };

        // The arrow stops at the rim of the mark, on the side from which it comes.
        let rim = if marks::has_mark(op) { size::SIGN + px(1) } else { Px::ZERO };
        let is_below = from > self.lane.end;
        let landing = self.mark_position(op, is_below);
        from.clamp(landing - rim, landing + rim)
    }
}

/// Returns whether a resource has a balance or tallies, which matter more than other data.
pub(crate) fn has_balance_or_effects(info: &RunInfo, resource: ProcessId) -> bool {
    info.numeric(resource).is_some() || info.has_effects(resource)
}

/// Iterates over the writes that reached a resource, whatever their outcome.
pub(crate) fn writes(
    history: &History,
    resource: ProcessId,
) -> impl Iterator<Item = &Operation> + Clone {
    history.writes.iter().filter(move |write| write.resource == resource)
}
