//! A band of cells that shows a register's value over time, or a log's entries.

use leaseline::model::resource::Check;
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::{Instant, TimeRange};

use super::writes;
use crate::view::{
    Anchor, Appearance, Area, Canvas, Class, Depth, Figure, Font, Label, Orientation, Point, Px,
    Shape, Span, Tone, px,
};

/// The space between a cell's edge and its text.
const PADDING: Px = px(5);

/// A stored value.
#[derive(Clone)]
pub(super) struct Cell {
    range: TimeRange,
    value: String,
    /// Alternative remarks on the value, from longest to shortest.
    notes: Vec<String>,
    /// The writer, or `None` for the initial value.
    writer: Option<Appearance>,
    is_wrong: bool,
    /// The tooltip.
    title: String,
}

/// Returns a resource's initial value and each accepted value, indexed by version.
pub(super) fn versions(canvas: &Canvas<'_>, resource: ProcessId) -> Vec<Cell> {
    let Canvas { run, frame, info, history, .. } = *canvas;
    let accepted = writes(history, resource).filter(|op| op.outcome == Outcome::Accepted);
    let ends = accepted.clone().map(|next| next.decided_at).chain([frame.until]);
    let name = info.name(resource);
    let balances = history.balances(resource);
    let mut cells = Vec::new();
    for (version, (write, end)) in
        [None].into_iter().chain(accepted.map(Some)).zip(ends).enumerate()
    {
        let range = TimeRange::new(write.map_or(Instant::ZERO, |op| op.decided_at), end);
        let mut value = write.map_or_else(String::new, |op| op.value.clone());
        let mut is_wrong = write.is_some_and(|op| run.report.harm(op.record).is_some());
        let mut notes = Vec::new();
        if let Some((numeric, balance)) = info.numeric(resource).zip(balances.get(version)) {
            value = numeric.format(balance.actual);
            is_wrong = balance.actual != balance.expected;
            if is_wrong {
                let expected = numeric.format(balance.expected);
                notes = texts!["should be {expected}", "not {expected}"];
            }
        }
        notes.extend(info.has_check(resource, Check::Version).then(|| format!("v{version}")));
        let from = frame.time(range.from);
        let to = frame.time(end);
        let mut title = match (info.keeps_one_value(resource), value.is_empty()) {
            (true, true) => format!("{name} is empty from {from} to {to}"),
            (true, false) => format!("{name} holds “{value}”, from {from} to {to}"),
            (false, _) => format!("{from}: “{value}” is appended to {name}"),
        };
        title.extend(notes.first().map(|note| format!(" ({note})")));
        let writer = write.map(|op| Appearance::for_client(op.client));
        cells.push(Cell { range, value, notes, writer, is_wrong, title });
    }
    cells
}

/// Draws each value until it is overwritten.
pub(super) fn draw(canvas: &mut Canvas<'_>, band: Span, cells: &[Cell]) {
    for cell in cells {
        if let Some(area) = canvas.frame.area(cell.range, band) {
            let is_short = cell.value.chars().count() <= 8 && cell.value.contains(char::is_numeric);
            let is_large = is_short && canvas.is_simple() && !canvas.frame.is_narrow();
            cell.draw(canvas, area, if is_large { Tone::Value } else { Tone::Strong });
        }
    }
}

/// Draws the entries of a log, each only as long as its text.
pub(super) fn draw_entries(canvas: &mut Canvas<'_>, band: Span, cells: &[Cell]) {
    let frame = canvas.frame;
    let background = frame.area(TimeRange::new(Instant::ZERO, frame.until), band);
    canvas.extend(Depth::Shading, background.map(|area| Shape::rounded(area, px(3), "shelf")));
    for cell in cells.iter().filter(|cell| cell.writer.is_some() && frame.shows(cell.range.from)) {
        // Without quotes, a sentence such as "A: write from expired lease" reads as a verdict.
        let is_sentence = cell.value.split_whitespace().count() > 3;
        let value = if is_sentence { format!("“{}”", cell.value) } else { cell.value.clone() };
        let cell = Cell { value, ..cell.clone() };
        let (from, to) = frame.span(cell.range);
        let length = (to - from).clamp(px(3), Font::STRONG.width(&cell.value) + px(22));
        cell.draw(canvas, frame.orientation.area((from, from + length), band), Tone::Strong);
    }
}

impl Cell {
    fn draw(&self, canvas: &mut Canvas<'_>, area: Area, tone: Tone) {
        let (fill, ink): (Class, Class) = match self.writer {
            _ if self.is_wrong => ("cell-wrong".into(), "t-bad".into()),
            Some(writer) => (writer.tint(), writer.ink()),
            None => ("cell".into(), "".into()),
        };
        let labels = match canvas.frame.orientation {
            Orientation::Horizontal => self.horizontal_labels(area, tone),
            Orientation::Vertical => self.vertical_labels(area),
        };
        // A small gap separates neighboring cells.
        let outline = if area.w.min(area.h) > px(4) { area.grown(Px(-7)) } else { area };
        let figure = Figure::new(vec![Shape::rounded(outline, px(3), fill)]);
        // Arrows to other resources pass behind the cell.
        canvas.add(Depth::BarText, figure.title(self.title.clone()));
        if canvas.metrics.confines_labels {
            canvas.placer.block(area);
        }
        for label in labels {
            canvas.placer.block(label.area());
            canvas.extend(Depth::Text, label.with_class(ink).lines());
        }
    }

    /// Lays out the value with a note after it or, if the cell is too short, below it.
    fn horizontal_labels(&self, area: Area, tone: Tone) -> Vec<Label> {
        let room = area.w - PADDING - PADDING;
        let fits = |tone: &Tone| tone.font().width(&self.value) <= room;
        let tone = [tone, Tone::Strong].into_iter().find(fits).unwrap_or(Tone::Plain);
        let width = tone.font().width(&self.value).min(room);
        let x = area.x + (area.w - width).half().min(px(10));
        let at = Point::new(x, area.middle().y + Px(tone.font().size.0 * 35 / 100));
        let mut value = Label::truncated(&self.value, at, tone, room);
        if value.full.is_some() {
            if let Some(wrapped) = self.wrapped_label(area) {
                return vec![wrapped];
            }
            // A fragment of a short value, such as "$1…0", would mislead. Rotate it instead.
            if value.text.chars().count() < 7 {
                let at = area.middle().shifted(Px(-35), Px::ZERO);
                let rotated =
                    Label { rotated: true, ..Label::new(&self.value, at, Anchor::Middle, tone) };
                return Vec::from_iter(
                    area.grown(Px(-5)).covers(rotated.area()).then_some(rotated),
                );
            }
        }
        let after = at.shifted(width + px(if self.value.is_empty() { 0 } else { 6 }), Px::ZERO);
        let positions = [after, at.shifted(Px::ZERO, px(7))];
        let has_two_lines = area.h >= px(30);
        let note = (self.notes.iter())
            .flat_map(|note| positions.map(|at| Label::new(note, at, Anchor::Start, Tone::Plain)))
            .find(|note| {
                area.grown(px(-1)).covers(note.area()) && (note.at == after || has_two_lines)
            });
        if note.as_ref().is_some_and(|note| note.at != after) {
            value.at.y += px(-7);
        }
        [value].into_iter().filter(|_| !self.value.is_empty()).chain(note).collect()
    }

    /// Centers the whole value on at most two lines, if that fits with less padding.
    fn wrapped_label(&self, area: Area) -> Option<Label> {
        let inner = area.grown(-PADDING.half());
        let lines = Font::LABEL.wrap(&self.value, inner.w - PADDING);
        let at = area.middle().shifted(Px::ZERO, px(if lines.len() > 1 { -3 } else { 4 }));
        let label = Label::new(&lines.join("\n"), at, Anchor::Middle, Tone::Plain);
        inner.covers(label.area()).then_some(label)
    }

    /// Wraps the value and a note to fit a narrow column.
    fn vertical_labels(&self, area: Area) -> Vec<Label> {
        let at = Point::new(area.x + px(4), area.y + px(14));
        let width = area.w - px(6);
        let texts = self.notes.iter().map(|note| format!("{} {note}", self.value));
        let texts = texts.chain([self.value.clone()]);
        let wrapped = texts.map(|text| Font::LABEL.wrap(text.trim(), width).join("\n"));
        let short = Some(Font::LABEL.truncate(&self.value, width));
        let texts = wrapped.chain(short.filter(|text| text.chars().count() > 3));
        let mut labels = texts.map(|text| Label::new(&text, at, Anchor::Start, Tone::Plain));
        Vec::from_iter(labels.find(|label| area.covers(label.area())))
    }
}
