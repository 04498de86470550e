//! A resource's lane: its data over time, its fence, and a mark for each operation.

mod cells;
mod effects;
mod fence;
mod labels;
mod levels;
mod marks;

#[cfg(test)]
mod tests;

use leaseline::Run;
use leaseline::model::resource::Check;
use leaseline::sim::id::{FencingToken, ProcessId};
use leaseline::sim::protocol::Outcome;
use leaseline::trace::history::{History, Operation};
use leaseline::trace::{RunInfo, describe};

use super::frame::NARROW_WIDTH;
use super::{
    Canvas, Depth, FoldKind, Font, Layout, Metrics, Orientation, Point, Priority, Px, Site, Span,
    Tone, center, fault, fold, px,
};
use effects::Rows;
use levels::Levels;

pub(super) use effects::{Effect, short_name};
pub(super) use marks::{RADIUS as MARK_RADIUS, draw_operation};

/// The height of a row of data in the Detailed view, in pixels.
const ROW_HEIGHT: i32 = 24;

/// The contents and geometry of a resource's lane: an optional token chart, then a band of data.
pub(super) struct ResourceTrack {
    pub process: ProcessId,
    pub lane: Span,
    pub levels: Levels,
    /// The position, below the lowest token, at which the shading under the fence ends.
    floor: Px,
    data: DataDisplay,
    band: Span,
    has_chart: bool,
    is_fenced: bool,
    /// Whether the resource either checks tokens or checks nothing yet.
    can_have_fence: bool,
    is_simple: bool,
    /// The number of gaps between the levels of a steady chart.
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
    Effects(Rows),
}

impl ResourceTrack {
    /// Chooses the contents of a lane, which [`Self::arrange`] then positions. `run` may be only
    /// the beginning of the `complete` run.
    pub(super) fn new(run: &Run, complete: &Run, process: ProcessId, layout: &Layout) -> Self {
        let info = &run.plan.run_info;
        let is_simple = layout.is_simple();
        let levels = Levels::from_run(complete, process, layout);
        let is_fenced = levels.len() > 0 && info.compares_tokens(process) && !levels.uses_ordinals;
        let has_cells = is_simple
            || levels.len() == 0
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
        let has_chart =
            is_fenced || levels.len() > 0 && !is_simple && !matches!(data, DataDisplay::Effects(_));
        let levels = if has_chart { levels } else { Levels::default() };
        let (lane, floor, band) = Default::default();
        let can_have_fence = info.compares_tokens(process) || info.has_check(process, Check::None);
        let steady_steps = info.client_count.max(2) as i32;
        Self {
            process,
            lane,
            levels,
            floor,
            data,
            band,
            has_chart,
            is_fenced,
            can_have_fence,
            is_simple,
            steady_steps,
        }
    }

    /// Returns the width that the lane needs before a horizontal time axis.
    pub(super) fn heading_width(&self, run: &Run) -> Px {
        let name = Font::NAME.width(&describe::heading(&run.plan.run_info, self.process));
        let rows =
            if let DataDisplay::Effects(rows) = &self.data { rows.width() } else { Px::ZERO };
        (name + self.axis_width() + px(28)).max(rows + px(30))
    }

    /// Returns the width that the tallies need after a horizontal time axis.
    pub(super) fn trailing_width(&self, layout: &Layout) -> Px {
        match self.data {
            DataDisplay::Effects(_) if px(layout.width as i32) < NARROW_WIDTH => px(48),
            DataDisplay::Effects(_) => px(66),
            _ => Px::ZERO,
        }
    }

    fn axis_width(&self) -> Px {
        if self.is_simple { Px::ZERO } else { self.levels.width() + px(10) }
    }

    /// Positions the lane across the time axis.
    pub(super) fn arrange(&mut self, start: Px, metrics: &Metrics, orientation: Orientation) {
        let rows = if let DataDisplay::Effects(rows) = &self.data { rows.len as i32 } else { 0 };
        if self.is_simple {
            // A steady lane keeps the room for its fence, so that nothing moves with the switch.
            let has_room = self.has_chart || metrics.steady && self.can_have_fence;
            self.floor = start + px(if has_room { 34 } else { 0 });
            self.levels.arrange(self.floor - px(2), start + px(2), Px::ZERO);
            let (before, size) = match self.data {
                DataDisplay::Effects(_) => (20, (rows * 32).min(144)),
                DataDisplay::Dots => (0, 26),
                _ => (0, 38),
            };
            self.band = (self.floor + px(before), self.floor + px(before + size));
            self.lane = (start, self.band.1);
        } else if self.has_chart || matches!(self.data, DataDisplay::Labels) {
            self.arrange_chart(start, metrics, orientation, rows);
        } else {
            let [before, gap, size, after] = metrics.values.map(px);
            let line = start + before;
            let end = start + before + gap + size + after;
            self.levels.arrange(line, line, Px::ZERO);
            (self.band, self.lane.1) = match orientation {
                _ if rows == 0 => ((line + gap, end - after), end),
                Orientation::Vertical => ((start + px(4), end - px(4)), end),
                Orientation::Horizontal => {
                    let end = start + px(38 + rows * ROW_HEIGHT);
                    ((start + px(38), end), end + px(4))
                }
            };
            self.lane.0 = start;
        }
    }

    /// Positions a detailed token chart and the band after the chart.
    fn arrange_chart(&mut self, start: Px, metrics: &Metrics, orientation: Orientation, rows: i32) {
        let [before, spacing, max, after] = metrics.chart;
        let steps =
            if metrics.steady { self.steady_steps } else { self.levels.len().max(2) as i32 - 1 };
        let extent = (steps * spacing).min(max);
        let end = start + px(before + extent + after);
        // Columns have a fixed width, so a vertical band takes its space from the chart.
        self.band = match (&self.data, orientation) {
            (DataDisplay::Labels, _) => (end, end),
            (_, Orientation::Vertical) => (end - px(40), end),
            (_, Orientation::Horizontal) => (end, end + px(rows.max(1) * ROW_HEIGHT)),
        };
        let (before, after) = if self.band.0 < end { (6, 10) } else { (before, after) };
        let margin = if self.band.1 > end { px(4) } else { Px::ZERO };
        self.lane = (start, self.band.1 + margin);
        let label = orientation.across(Point::new(self.levels.width(), px(9)));
        let first = start + px(before).max(label.half());
        let last = (self.band.0 - px(after).max(label.half())).max(first);
        let (low, high, floor) = if metrics.chart_inverted {
            (last, first, self.band.0 - px(after / 3))
        } else {
            (first, last, start + px(3))
        };
        self.levels.arrange(low, high, label + px(5));
        self.floor = floor;
    }

    /// Draws the lane. `is_below` returns whether a client's lane comes after the resources.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, is_below: impl Fn(ProcessId) -> bool) {
        let Canvas { frame, history, .. } = *canvas;
        let resource = self.process;
        self.begin_lane(canvas);
        fault::draw(canvas, resource);
        let reads =
            history.reads.iter().filter(|op| op.resource == resource && op.sent_record.is_some());
        let ops = writes(history, resource).chain(reads).filter(|op| frame.shows(op.decided_at));
        if self.is_simple {
            self.draw_simple_marks(canvas, ops, is_below);
        } else {
            self.draw_signs(canvas, ops);
        }
        match &self.data {
            DataDisplay::Labels => {}
            DataDisplay::Dots => canvas.draw_baseline(center(self.band)),
            DataDisplay::Values => {
                cells::draw(canvas, self.band, &cells::versions(canvas, resource))
            }
            DataDisplay::Entries => {
                cells::draw_entries(canvas, self.band, &cells::versions(canvas, resource))
            }
            DataDisplay::Effects(rows) => rows.draw(canvas, resource, self.band),
        }
        if self.has_chart {
            self.draw_chart(canvas);
        }
    }

    fn begin_lane(&self, canvas: &mut Canvas<'_>) {
        let info = canvas.info;
        let history = canvas.history;
        let resource = self.process;
        let checks = describe::resource_checks(info.checks(resource), canvas.token_name());
        let summary = format!("{}: {checks}", describe::heading(info, resource));
        let first = writes(history, resource).next().filter(|_| !self.is_fenced);
        let middle = center(self.lane);
        let (line, baseline) = match &self.data {
            DataDisplay::Effects(rows) if self.is_simple => {
                (rows.line(self.band, 0), self.band.0 - px(6))
            }
            DataDisplay::Effects(rows) => (rows.line(self.band, 0), self.lane.0 + px(17)),
            _ if self.is_simple => (center(self.band), center(self.band) + px(4)),
            _ => (first.map_or(middle, |write| self.level(history, write)), middle - px(6)),
        };
        let mut heading = canvas.heading(resource, self.lane, baseline, vec![checks]);
        // A heading above rows has no bar next to it, so it may fill the whole gutter.
        let is_above_rows = self.is_simple && matches!(self.data, DataDisplay::Effects(_));
        heading.reserved_width = if is_above_rows { px(-10) } else { self.axis_width() };
        heading.wraps_upward = is_above_rows;
        heading.notes_end = matches!(self.data, DataDisplay::Effects(_)).then_some(self.band.0);
        canvas.begin_lane(resource, info.name(resource), line, heading, summary);
        canvas.draw_separator();
    }

    /// Draws the signs, brackets and labels of the Detailed view.
    fn draw_signs<'a>(&self, canvas: &mut Canvas<'_>, ops: impl Iterator<Item = &'a Operation>) {
        let Canvas { frame, info, history, .. } = *canvas;
        fold::draw(canvas, info.name(self.process), |canvas, fold| {
            let is_here =
                fold.bracket.to == self.process && fold.bracket.result == FoldKind::Written;
            canvas.operation(fold.first_request).filter(|_| is_here).map(|op| match self.data {
                // The folded writes may belong to different rows.
                DataDisplay::Effects(_) if !self.has_chart => center((self.lane.0, self.band.0)),
                _ => self.level(history, op),
            })
        });
        let mut signs = Vec::new();
        for op in ops {
            let is_folded = op.sent_record.is_some_and(|sent| canvas.folds.hides(sent));
            if !is_folded {
                let at = frame.point(op.decided_at, self.level(history, op));
                draw_operation(canvas, op, at);
                labels::draw_outcome(canvas, op, at);
                signs.push((at, op));
            }
            if let DataDisplay::Effects(rows) = &self.data
                && (is_folded || self.has_chart)
                && op.is_write
                && op.outcome == Outcome::Accepted
            {
                let at = frame.point(op.decided_at, rows.across(self.band, op));
                canvas.add(Depth::Marks, marks::dot(op, at, px(5)));
            }
        }
        if matches!(self.data, DataDisplay::Labels) {
            labels::draw_values(canvas, signs);
        }
        let texts = match info.checks(self.process)[0] {
            _ if !canvas.layout.layers.remarks => return,
            Check::None => texts!["no fence: every write is applied", "no fence"],
            Check::External => texts!["no fence is possible: every write is applied", "no fence"],
            _ => return,
        };
        canvas.queue_label(
            Priority::State,
            Site::Lane((self.lane.0, self.band.0)),
            Tone::Faint,
            texts,
        );
    }

    /// Returns the position of an operation's sign across the time axis in the Detailed view.
    pub(super) fn level(&self, history: &History, op: &Operation) -> Px {
        match &self.data {
            DataDisplay::Effects(rows) if !self.has_chart => rows.across(self.band, op),
            _ => self.levels.across(self.levels.token_of(history, op)),
        }
    }

    /// Returns the position at which an arrow from a client's line at `from` meets the lane. `op`
    /// is `None` if the request never arrives.
    pub(super) fn arrow_endpoint(&self, history: &History, op: Option<&Operation>, from: Px) -> Px {
        let Some(op) = op else { return from.clamp(self.lane.0, self.lane.1) };
        if !self.is_simple {
            return self.level(history, op);
        }
        let rim = if marks::has_mark(op) { marks::RADIUS + px(1) } else { Px::ZERO };
        let landing = self.mark_position(op, from > self.lane.1);
        from.clamp(landing - rim, landing + rim)
    }
}

/// Returns whether a resource has a balance or tallies, which matter more than other data.
pub(super) fn has_balance_or_effects(info: &RunInfo, resource: ProcessId) -> bool {
    info.numeric(resource).is_some() || info.has_effects(resource)
}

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
