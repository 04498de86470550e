//! Draws a sweep as an SVG map with one cell per run.

use std::fmt::Write as _;

use crate::sweep::{Cell, Grid, round_step};
use leaseline::time::Duration;
use leaseline_draw::pictures::{Theme, apply_theme, escape};

/// The plot's width and height, in pixels.
const PLOT: [f64; 2] = [560.0, 320.0];
/// The plot's height if there is only one axis.
const SINGLE_ROW_HEIGHT: f64 = 48.0;
const LEFT: f64 = 72.0;
const TOP: f64 = 56.0;
const RIGHT: f64 = 32.0;
/// The minimum distance between labels on the x and y axes.
const LABEL_GAP: [f64; 2] = [56.0, 28.0];

/// Each outcome has its own pattern, so the map is readable without color.
const STYLE: &str = "\
.sweep text { font: 400 11.5px var(--sans); fill: var(--ink2); font-variant-numeric: tabular-nums; }
.sweep .title { font-weight: 600; font-size: 13px; fill: var(--ink); }
.sweep .ground { fill: var(--surface); }
.sweep .safe { fill: var(--safe); }
.sweep .refused { fill: var(--fence-tint); }
.sweep .degraded { fill: var(--pause); }
.sweep .unsafe { fill: var(--bad-tint); }
.sweep .pickets { stroke: var(--fence-line); stroke-width: 1.5; fill: none; }
.sweep .dots { fill: var(--pause-b); }
.sweep .hatch { stroke: var(--bad); stroke-width: 1.1; fill: none; }
.sweep .frame { stroke: var(--line2); fill: none; }
.sweep .own { stroke: var(--ink); stroke-width: 1.2; fill: none; }
.sweep .spot { stroke: var(--ink); stroke-width: 2; fill: var(--surface); }";

const PATTERNS: &str = "<defs>\
<pattern id=\"sweep-refused\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\">\
<rect class=\"refused\" width=\"6\" height=\"6\"/><path class=\"pickets\" d=\"M3 0v6\"/></pattern>\
<pattern id=\"sweep-degraded\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\">\
<rect class=\"degraded\" width=\"6\" height=\"6\"/><circle class=\"dots\" cx=\"3\" cy=\"3\" r=\"1\"/></pattern>\
<pattern id=\"sweep-unsafe\" width=\"6\" height=\"6\" patternUnits=\"userSpaceOnUse\">\
<rect class=\"unsafe\" width=\"6\" height=\"6\"/><path class=\"hatch\" d=\"M0 0L6 6M6 0L0 6\"/></pattern>\
</defs>";

impl Cell {
    const fn fill(self) -> &'static str {
        match self {
            Self::Safe => "class=\"safe\"",
            Self::Rejected => "fill=\"url(#sweep-refused)\"",
            Self::Degraded => "fill=\"url(#sweep-degraded)\"",
            Self::Unsafe => "fill=\"url(#sweep-unsafe)\"",
        }
    }
}

/// One axis of the map.
struct Scale<'a> {
    name: &'a str,
    values: &'a [Duration],
    original: Option<Duration>,
    length: f64,
}

impl Scale<'_> {
    fn cell_size(&self) -> f64 {
        self.length / self.values.len() as f64
    }

    /// Returns the index and text of each label, preferring round values.
    fn labels(&self, gap: f64) -> Vec<(usize, String)> {
        let ends = self.values.first().zip(self.values.last());
        let span_micros = ends.map_or(0, |(first, last)| last.saturating_sub(*first).micros());
        let step = round_step(span_micros, (self.length / gap) as u64);
        let all = || self.values.iter().enumerate().map(|(n, value)| (n, value.to_string()));
        let is_round = |(n, _): &(usize, String)| self.values[*n].micros().is_multiple_of(step);
        let labels: Vec<_> = all().filter(is_round).collect();
        if labels.len() > 1 {
            return labels;
        }
        all().step_by((gap / self.cell_size()).ceil().max(1.0) as usize).collect()
    }

    /// Returns the position of the scenario's own value, if it is in range.
    fn original_position(&self) -> Option<f64> {
        let (first, last, original) = (self.values.first()?, self.values.last()?, self.original?);
        let step = self.values.get(1).map_or(1.0, |second| second.seconds() - first.seconds());
        let offset = (original.seconds() - first.seconds()) / step + 0.5;
        (*first <= original && original <= *last).then_some(offset * self.cell_size())
    }
}

/// Draws the map. Values increase rightward and upward.
pub(super) fn map(grid: &Grid, theme: Theme) -> String {
    let has_rows = grid.names.len() > 1;
    let height = if has_rows { PLOT[1] } else { SINGLE_ROW_HEIGHT };
    let scale = |n: usize, values, length| Scale {
        name: grid.names.get(n).map_or("", String::as_str),
        values,
        original: grid.original.get(n).copied().flatten(),
        length,
    };
    let (x, y) = (scale(0, &grid.columns, PLOT[0]), scale(1, &grid.rows, height));
    let bottom = TOP + height;
    let (width, total_height) =
        (LEFT + PLOT[0] + RIGHT, bottom + 48.0 + 20.0 * grid.legend().count() as f64);
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"sweep\" width=\"{width}\" \
         height=\"{total_height}\" viewBox=\"0 0 {width} {total_height}\" role=\"img\"><title>"
    );
    escape(&grid.title, &mut svg);
    let _ = write!(
        svg,
        "</title><style>{}</style>{PATTERNS}<rect class=\"ground\" width=\"100%\" height=\"100%\"/>",
        apply_theme(STYLE, theme)
    );
    draw_text(&mut svg, "class=\"title\"", LEFT, 20.0, &grid.title);
    draw_cells(&mut svg, grid, &x, &y);
    let _ = write!(
        svg,
        "<rect class=\"frame\" x=\"{LEFT}\" y=\"{TOP}\" width=\"{}\" height=\"{height}\"/>",
        PLOT[0]
    );
    draw_crosshairs(&mut svg, &x, &y);
    for (n, label) in x.labels(LABEL_GAP[0]) {
        let middle = LEFT + (n as f64 + 0.5) * x.cell_size();
        draw_text(&mut svg, "text-anchor=\"middle\"", middle, bottom + 16.0, &label);
    }
    draw_text(&mut svg, "text-anchor=\"end\"", LEFT + PLOT[0], bottom + 32.0, x.name);
    if has_rows {
        for (n, label) in y.labels(LABEL_GAP[1]) {
            let middle = bottom - (n as f64 + 0.5) * y.cell_size() + 4.0;
            draw_text(&mut svg, "text-anchor=\"end\"", LEFT - 8.0, middle, &label);
        }
        draw_text(&mut svg, "", LEFT, TOP - 10.0, y.name);
    }
    for (line, (cell, description)) in grid.legend().enumerate() {
        let top = bottom + 40.0 + 20.0 * line as f64;
        for attribute in [cell.fill(), "class=\"frame\""] {
            let _ = write!(
                svg,
                "<rect {attribute} x=\"{LEFT}\" y=\"{top}\" width=\"14\" height=\"14\"/>"
            );
        }
        draw_text(&mut svg, "", LEFT + 22.0, top + 11.0, &description);
    }
    svg.push_str("</svg>\n");
    svg
}

/// Draws the cells, merging equal neighbors within a row.
fn draw_cells(svg: &mut String, grid: &Grid, x: &Scale<'_>, y: &Scale<'_>) {
    for row in 0..grid.rows.len() {
        let top = TOP + y.length - (row + 1) as f64 * y.cell_size();
        let mut from = 0;
        while from < grid.columns.len() {
            let cell = grid.cell(from, row);
            let same =
                (from..grid.columns.len()).take_while(|column| grid.cell(*column, row) == cell);
            let to = from + same.count();
            let (left, width) =
                (LEFT + from as f64 * x.cell_size(), (to - from) as f64 * x.cell_size());
            let _ = write!(
                svg,
                "<rect {} x=\"{left:.1}\" y=\"{top:.1}\" width=\"{width:.1}\" height=\"{:.1}\"/>",
                cell.fill(),
                y.cell_size() + 0.5
            );
            from = to;
        }
    }
}

/// Draws crosshairs at the scenario's own values.
fn draw_crosshairs(svg: &mut String, x: &Scale<'_>, y: &Scale<'_>) {
    let (x_offset, y_offset) = (x.original_position(), y.original_position());
    let bottom = TOP + y.length;
    if let Some(x_offset) = x_offset {
        let _ = write!(svg, "<path class=\"own\" d=\"M{:.1} {TOP}V{bottom}\"/>", LEFT + x_offset);
    }
    if let Some(y_offset) = y_offset {
        let _ = write!(
            svg,
            "<path class=\"own\" d=\"M{LEFT} {:.1}h{}\"/>",
            bottom - y_offset,
            x.length
        );
    }
    if let (Some(x_offset), Some(y_offset)) = (x_offset, y_offset) {
        let (x_offset, y_offset) = (LEFT + x_offset, bottom - y_offset);
        let _ = write!(
            svg,
            "<circle class=\"spot\" cx=\"{x_offset:.1}\" cy=\"{y_offset:.1}\" r=\"5\">\
             <title>the original scenario</title></circle>"
        );
    }
}

fn draw_text(svg: &mut String, attributes: &str, x: f64, y: f64, text: &str) {
    let _ = write!(svg, "<text {attributes} x=\"{x:.1}\" y=\"{y:.1}\">");
    escape(text, svg);
    svg.push_str("</text>");
}
