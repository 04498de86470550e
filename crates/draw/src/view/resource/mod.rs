//! A resource's lane: its data over time, its fence, and a mark for each operation.
//!
//! The *fence* is the highest token that the resource has seen; it rejects lower ones. A *chart*
//! plots tokens over time, with one *level* for each token, and the data is shown in a *band* next
//! to the chart. A *steady* layout is one that is edited in place, so its lanes must keep their
//! sizes whatever happens in the run.

mod cells;
mod effects;
mod fence;
mod labels;
mod levels;
mod marks;

#[cfg(test)]
mod tests;

use leaseline::Run;
use leaseline::check::FindingId;
use leaseline::model::resource::Check;
use leaseline::sim::id::{FencingToken, ProcessId};
use leaseline::sim::protocol::Outcome;
use leaseline::sim::sort::SortCompact as _;
use leaseline::trace::history::{History, Operation};
use leaseline::trace::{RunInfo, describe};

use super::fault::Slot;
use super::fold::PlacedFold;
use super::frame::NARROW_WIDTH;
use super::orientation::ValueMetrics;
use super::{
    CENTER_TO_BASELINE, Canvas, Depth, FoldKind, Font, Layout, Metrics, Orientation, Point,
    Priority, Px, Site, Span, Tone, fault, fold, px, size,
};
use effects::Rows;
use levels::Levels;

pub(super) use effects::{Effect, short_name};
pub(super) use marks::{Signs, label_priority};

/// The contents and geometry of a resource's lane: an optional token chart, then a band of data.
pub(super) struct ResourceTrack {
    pub process: ProcessId,
    pub lane: Span,
    /// The token axis. Without a chart it has no tokens, and puts every sign on one line.
    pub levels: Levels,
    /// The position, below the lowest token, at which the shading under the fence ends.
    floor: Px,
    data: DataDisplay,
    /// The extent of the data across the time axis.
    band: Span,
    has_chart: bool,
    /// Whether the chart shows a fence, because the resource compares tokens.
    is_fenced: bool,
    /// Whether the resource either checks tokens or checks nothing yet.
    can_have_fence: bool,
    is_simple: bool,
    /// The number of gaps between levels that a steady chart has room for: one for each client.
    steady_steps: i32,
}

/// The way a lane shows its data.
enum DataDisplay {
    /// Labels next to the signs of the writes. The lane has no band.
    Labels,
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
    pub(super) fn new(run: &Run, complete: &Run, process: ProcessId, layout: &Layout) -> Self {
        let info = &run.plan.run_info;
        let is_simple = layout.is_simple();
        let levels = Levels::from_run(complete, process, layout);
        let has_levels = levels.len() > 0;
        let is_fenced = has_levels && info.compares_tokens(process) && !levels.uses_ordinals;

        // The Detailed view prefers a chart with labels, unless there are no tokens or the story
        // depends on the stored balance or version.
        let has_cells = is_simple
            || !has_levels
            || info.numeric(process).is_some()
            || info.has_check(process, Check::Version);
        let is_secondary = !has_balance_or_effects(info, process)
            && info.resources().any(|other| has_balance_or_effects(info, other));
        let data = match Rows::new(run, process, layout.orientation) {
            Some(rows) => DataDisplay::Effects(rows),
            None if is_simple && is_secondary => DataDisplay::Dots,
            None if has_cells && info.keeps_one_value(process) => DataDisplay::Values,
            None if is_simple => DataDisplay::Entries,
            None => DataDisplay::Labels,
        };

        // A fence always gets a chart. Unchecked tokens get one only in the Detailed view.
        let has_rows = matches!(data, DataDisplay::Effects(_));
        let has_chart = is_fenced || (has_levels && !is_simple && !has_rows);
        Self {
            process,
            lane: Span::default(),
            levels: if has_chart { levels } else { Levels::default() },
            floor: Px::ZERO,
            data,
            band: Span::default(),
            has_chart,
            is_fenced,
            can_have_fence: info.compares_tokens(process) || info.has_check(process, Check::None),
            is_simple,
            steady_steps: info.client_count.max(2) as i32,
        }
    }

    /// Returns the width that the lane needs before a horizontal time axis.
    pub(super) fn heading_width(&self, run: &Run) -> Px {
        const NAME_MARGINS: Px = px(28);
        const ROW_MARGINS: Px = px(30);

        let name = Font::NAME.width(&describe::heading(&run.plan.run_info, self.process));
        let row_names = self.rows().map_or(Px::ZERO, Rows::width);
        (name + self.axis_width() + NAME_MARGINS).max(row_names + ROW_MARGINS)
    }

    const fn rows(&self) -> Option<&Rows> {
        if let DataDisplay::Effects(rows) = &self.data { Some(rows) } else { None }
    }

    fn row_count(&self) -> i32 {
        self.rows().map_or(0, |rows| rows.len as i32)
    }

    /// Returns the width that the tallies need after a horizontal time axis.
    pub(super) fn trailing_width(&self, layout: &Layout) -> Px {
        const NARROW_TALLY_WIDTH: Px = px(48);
        const TALLY_WIDTH: Px = px(66);

        match self.data {
            DataDisplay::Effects(_) if px(layout.width as i32) < NARROW_WIDTH => NARROW_TALLY_WIDTH,
            DataDisplay::Effects(_) => TALLY_WIDTH,
            _ => Px::ZERO,
        }
    }

    /// Returns the width of the chart's token labels. The Simple view has none.
    fn axis_width(&self) -> Px {
        if self.is_simple { Px::ZERO } else { self.levels.width() + size::GAP_XL }
    }

    /// Positions the lane across the time axis.
    pub(super) fn arrange(&mut self, start: Px, metrics: &Metrics, orientation: Orientation) {
        if self.is_simple {
            self.arrange_simple(start, metrics);
        } else if self.has_chart || matches!(self.data, DataDisplay::Labels) {
            self.arrange_chart(start, metrics, orientation);
        } else {
            self.arrange_band(start, metrics, orientation);
        }
    }

    /// Positions the Simple view's fence and the band below it.
    fn arrange_simple(&mut self, start: Px, metrics: &Metrics) {
        const FENCE_HEIGHT: Px = px(34);
        /// The room for the heading above the rows of effects.
        const ROWS_HEADING: Px = px(20);
        const EFFECT_ROW_HEIGHT: Px = px(32);
        const MAX_ROWS_HEIGHT: Px = px(144);
        const DOTS_HEIGHT: Px = px(26);
        const CELL_HEIGHT: Px = px(38);

        // A steady lane keeps the room for its fence, so that nothing moves with the switch.
        let has_fence_room = self.has_chart || (metrics.steady && self.can_have_fence);
        self.floor = if has_fence_room { start + FENCE_HEIGHT } else { start };
        // The lowest token is just above the floor, and the highest just below the top of the lane.
        self.levels.arrange(self.floor - px(2), start + px(2), Px::ZERO);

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

    /// Positions a detailed lane that has a band of data but no chart.
    fn arrange_band(&mut self, start: Px, metrics: &Metrics, orientation: Orientation) {
        /// The room for the heading above horizontal rows of effects.
        const ROWS_HEADING: Px = px(38);

        let ValueMetrics { before_signs, band } = metrics.values;
        let signs = start + before_signs;
        // Without a chart, all levels coincide.
        self.levels.arrange(signs, signs, Px::ZERO);
        self.band = Span::with_length(signs + band.before, band.thickness);
        self.lane = Span::new(start, self.band.end + band.after);

        if self.rows().is_none() {
            return;
        }

        // Effects have their signs on their rows. The rows fill a column, or set a lane's height.
        match orientation {
            Orientation::Vertical => self.band = self.lane.shrunk(size::GAP_S),
            Orientation::Horizontal => {
                self.band = Span::with_length(start + ROWS_HEADING, size::ROW * self.row_count());
                self.lane.end = self.band.end + size::GAP_S;
            }
        }
    }

    /// Positions a detailed token chart and the band after the chart.
    fn arrange_chart(&mut self, start: Px, metrics: &Metrics, orientation: Orientation) {
        let chart = metrics.chart;
        let steps =
            if metrics.steady { self.steady_steps } else { self.levels.len().max(2) as i32 - 1 };
        let extent = (chart.level_spacing * steps).min(chart.max_extent);
        let end = start + chart.before + extent + chart.after;

        // Columns have a fixed width, so a vertical band takes its space from the chart.
        self.band = match (&self.data, orientation) {
            (DataDisplay::Labels, _) => Span::at(end),
            (_, Orientation::Vertical) => Span::new(end - size::WORD, end),
            (_, Orientation::Horizontal) => {
                Span::with_length(end, size::ROW * self.row_count().max(1))
            }
        };
        let lane_end = if self.band.end > end { self.band.end + size::GAP_S } else { end };
        self.lane = Span::new(start, lane_end);

        // A chart that has lost space to the band gets smaller margins.
        let is_squeezed = self.band.start < end;
        let before = if is_squeezed { px(6) } else { chart.before };
        let after = if is_squeezed { px(10) } else { chart.after };
        self.arrange_levels(before, after, metrics, orientation);
    }

    /// Spreads the levels from the start of the lane to the band, within the margins `before` and
    /// `after`. Puts the floor beyond the lowest token.
    fn arrange_levels(
        &mut self,
        before: Px,
        after: Px,
        metrics: &Metrics,
        orientation: Orientation,
    ) {
        const LABEL_HEIGHT: Px = px(9);
        const LABEL_GAP: Px = px(5);

        // The labels of the outer levels must fit, even if the margins are smaller.
        let start = self.lane.start;
        let label_size = orientation.across(Point::new(self.levels.width(), LABEL_HEIGHT));
        let first_level = start + before.max(label_size.half());
        let last_level = (self.band.start - after.max(label_size.half())).max(first_level);

        let label_spacing = label_size + LABEL_GAP;
        if metrics.chart_inverted {
            self.levels.arrange(last_level, first_level, label_spacing);
            self.floor = self.band.start - px(after.whole_pixels() / 3);
        } else {
            self.levels.arrange(first_level, last_level, label_spacing);
            self.floor = start + px(3);
        }
    }

    /// Draws the lane. `is_below` returns whether a client's lane comes after the resources.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, is_below: impl Fn(ProcessId) -> bool) {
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
        if self.is_simple {
            self.draw_simple_marks(canvas, ops, is_below);
            self.note_missing_check(canvas);
        } else {
            self.draw_signs(canvas, ops);
        }

        match &self.data {
            DataDisplay::Labels => {}
            DataDisplay::Dots => canvas.draw_baseline(self.band.center()),
            DataDisplay::Values | DataDisplay::Entries => cells::draw(canvas, resource, self.band),
            DataDisplay::Effects(rows) => rows.draw(canvas, resource, self.band),
        }
        if self.has_chart {
            self.draw_chart(canvas);
        }
    }

    /// Begins the lane, with the resource's checks below its name.
    fn begin_lane(&self, canvas: &mut Canvas<'_>) {
        let info = canvas.info;
        let history = canvas.history;
        let resource = self.process;
        let checks = describe::resource_checks(info.checks(resource), canvas.token_name());
        let summary = format!("{}: {checks}", describe::heading(info, resource));

        // The lane's line is where a knob sits if it has no position of its own.
        let line = match self.rows() {
            Some(rows) => rows.line(self.band, 0),
            None if self.is_simple => self.band.center(),
            None => match writes(history, resource).next() {
                Some(first_write) if !self.is_fenced => self.level(history, first_write),
                _ => self.lane.center(),
            },
        };
        // The name goes above the rows of effects. In the Detailed view, a note follows it.
        let baseline = match self.rows() {
            Some(_) if self.is_simple => self.band.start - px(6),
            Some(_) => self.lane.start + px(17),
            None if self.is_simple => line + CENTER_TO_BASELINE,
            None => self.lane.center() - px(6),
        };

        let mut heading = canvas.heading(resource, self.lane, baseline, vec![checks]);
        // A heading above rows has no bar next to it, so it may fill the whole gutter.
        let is_above_rows = self.is_simple && self.rows().is_some();
        heading.reserved_width = if is_above_rows { px(-10) } else { self.axis_width() };
        heading.wraps_upward = is_above_rows;
        heading.notes_end = self.rows().map(|_| self.band.start);
        canvas.begin_lane(resource, info.name(resource), line, heading, summary);
        canvas.draw_separator();
    }

    /// Draws the signs, brackets and labels of the Detailed view.
    fn draw_signs(&self, canvas: &mut Canvas<'_>, ops: Vec<&Operation>) {
        let Canvas { frame, history, .. } = *canvas;
        self.draw_brackets(canvas);

        let mut signs = Signs::default();
        for op in ops {
            let is_folded = op.sent_record.is_some_and(|sent| canvas.folds.hides(sent));
            if !is_folded {
                let at = frame.point(op.decided_at, self.level(history, op));
                signs.draw(canvas, op, at);
            }
            // An accepted write whose sign is hidden or on the chart leaves a dot on its row.
            if let Some(rows) = self.rows()
                && (is_folded || self.has_chart)
                && op.is_write
                && op.outcome == Outcome::Accepted
            {
                let at = frame.point(op.decided_at, rows.across(self.band, op));
                canvas.add(Depth::Marks, marks::dot(op, at, size::DOT));
            }
        }
        let signs = signs.finish(canvas);
        labels::draw_outcomes(canvas, &signs);
        if matches!(self.data, DataDisplay::Labels) {
            labels::draw_values(canvas, signs);
        }
        if canvas.layout.layers.remarks {
            self.label_missing_fence(canvas);
        }
    }

    /// Draws the brackets that stand for repeated writes to this resource.
    fn draw_brackets(&self, canvas: &mut Canvas<'_>) {
        let Canvas { info, history, .. } = *canvas;
        let mut brackets = Vec::new();
        for &fold in canvas.folds.iter() {
            if fold.bracket.to != self.process || fold.bracket.result != FoldKind::Written {
                continue;
            }
            let Some(first_write) = canvas.operation(fold.first_request) else { continue };
            let across = if self.rows().is_some() && !self.has_chart {
                // The folded writes may belong to different rows, so the bracket precedes them all.
                Span::new(self.lane.start, self.band.start).center()
            } else {
                self.level(history, first_write)
            };
            brackets.push(PlacedFold { fold, across });
        }
        fold::draw(canvas, info.name(self.process), &brackets);
    }

    /// Notes below the Simple view's heading that the resource ignores tokens, if that is why it
    /// accepted the headline's write.
    fn note_missing_check(&self, canvas: &mut Canvas<'_>) {
        let Canvas { run, info, history, .. } = *canvas;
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

    /// Says that the resource applies every write, if it checks nothing.
    fn label_missing_fence(&self, canvas: &mut Canvas<'_>) {
        let texts = match canvas.info.checks(self.process).first() {
            Some(Check::None) => texts!["no fence: every write is applied", "no fence"],
            Some(Check::External) => {
                texts!["no fence is possible: every write is applied", "no fence"]
            }
            _ => return,
        };
        let site = Site::Lane(Span::new(self.lane.start, self.band.start));
        canvas.queue_label(Priority::State, site, Tone::Faint, texts);
    }

    /// Returns the position of an operation's sign across the time axis in the Detailed view.
    pub(super) fn level(&self, history: &History, op: &Operation) -> Px {
        match &self.data {
            DataDisplay::Effects(rows) if !self.has_chart => rows.across(self.band, op),
            _ => self.levels.across(self.levels.token_of(history, op)),
        }
    }

    /// Returns whether the lane starts with a fence.
    pub(super) const fn is_fenced(&self) -> bool {
        self.is_fenced
    }

    /// Returns whether the data is a band of cells, which has its signs outside the lane.
    pub(super) const fn has_cells(&self) -> bool {
        matches!(self.data, DataDisplay::Values | DataDisplay::Entries)
    }

    /// Returns the position at which an arrow from a client's line at `from` meets the lane. `op`
    /// is `None` if the request never arrives.
    pub(super) fn arrow_endpoint(&self, history: &History, op: Option<&Operation>, from: Px) -> Px {
        let Some(op) = op else { return from.clamp(self.lane.start, self.lane.end) };
        if !self.is_simple {
            return self.level(history, op);
        }

        // The arrow stops at the rim of the mark, on the side from which it comes.
        let rim = if marks::has_mark(op) { size::SIGN + px(1) } else { Px::ZERO };
        let is_below = from > self.lane.end;
        let landing = self.mark_position(op, is_below);
        from.clamp(landing - rim, landing + rim)
    }
}

/// Returns whether a resource has a balance or tallies, which matter more than other data.
pub(super) fn has_balance_or_effects(info: &RunInfo, resource: ProcessId) -> bool {
    info.numeric(resource).is_some() || info.has_effects(resource)
}

/// Iterates over the writes that reached a resource, whatever their outcome.
pub(super) fn writes(
    history: &History,
    resource: ProcessId,
) -> impl Iterator<Item = &Operation> + Clone {
    history.writes.iter().filter(move |write| write.resource == resource)
}

/// Returns the highest token accepted before `op`, even if the resource ignores tokens.
pub(super) fn highest_accepted(history: &History, op: &Operation) -> Option<FencingToken> {
    let earlier = writes(history, op.resource).take_while(|write| write.record < op.record);
    earlier.filter(|write| write.outcome == Outcome::Accepted).filter_map(|write| write.token).max()
}
