//! A band of cells that shows a register's value over time, or a log's entries.
//!
//! Each accepted write starts a new *version*, and each version is one cell in its writer's color.
//! Most of the code finds a way to fit a value into a cell that may be very short.

use leaseline::model::resource::Check;
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::{Instant, TimeRange};

use super::writes;
use crate::view::labels::LINE_HEIGHT;
use crate::view::{
    Anchor, Appearance, Area, CENTER_TO_BASELINE, Canvas, Class, Depth, Figure, Font, Label,
    Orientation, Point, Px, Shape, Span, Tone, px,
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
    /// Whether the write did harm or, for a balance, whether the amount is not what it should be.
    is_wrong: bool,
    /// The tooltip.
    title: String,
}

/// Returns a resource's initial value and each accepted value, indexed by version.
pub(super) fn versions(canvas: &Canvas<'_>, resource: ProcessId) -> Vec<Cell> {
    let Canvas { run, frame, info, history, .. } = *canvas;
    let accepted: Vec<_> =
        writes(history, resource).filter(|op| op.outcome == Outcome::Accepted).collect();
    let name = info.name(resource);
    let balances = history.balances(resource);

    let mut cells = Vec::new();
    for version in 0..=accepted.len() {
        // Version 0 is the initial value, which no write produced.
        let write = version.checked_sub(1).map(|index| accepted[index]);
        let end = accepted.get(version).map_or(frame.until, |next| next.decided_at);
        let range = TimeRange::new(write.map_or(Instant::ZERO, |op| op.decided_at), end);

        let mut value = write.map_or_else(String::new, |op| op.value.clone());
        let mut is_wrong = write.is_some_and(|op| run.report.harm(op.record).is_some());
        let mut notes = Vec::new();
        // A numeric resource shows its balance instead of the written text.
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
        let mut title = if !info.keeps_one_value(resource) {
            format!("{from}: “{value}” is appended to {name}")
        } else if value.is_empty() {
            format!("{name} is empty from {from} to {to}")
        } else {
            format!("{name} holds “{value}”, from {from} to {to}")
        };
        title.extend(notes.first().map(|note| format!(" ({note})")));
        let writer = write.map(|op| Appearance::for_client(op.client));
        cells.push(Cell { range, value, notes, writer, is_wrong, title });
    }
    cells
}

/// Draws each value until it is overwritten.
pub(super) fn draw(canvas: &mut Canvas<'_>, band: Span, cells: &[Cell]) {
    /// The length of the longest number that is written in a large font.
    const MAX_LARGE_CHARS: usize = 8;

    for cell in cells {
        if let Some(area) = canvas.frame.area(cell.range, band) {
            let is_short_number = cell.value.chars().count() <= MAX_LARGE_CHARS
                && cell.value.contains(char::is_numeric);
            let is_large = is_short_number && canvas.is_simple() && !canvas.frame.is_narrow();
            cell.draw(canvas, area, if is_large { Tone::Value } else { Tone::Strong });
        }
    }
}

/// Draws the entries of a log, each only as long as its text.
pub(super) fn draw_entries(canvas: &mut Canvas<'_>, band: Span, cells: &[Cell]) {
    const MIN_LENGTH: Px = px(3);
    const TEXT_MARGINS: Px = px(22);
    const MIN_SENTENCE_WORDS: usize = 4;

    let frame = canvas.frame;
    let background = frame.area(TimeRange::new(Instant::ZERO, frame.until), band);
    canvas.extend(Depth::Shading, background.map(|area| Shape::rounded(area, px(3), "shelf")));
    // The initial value has no writer and is no entry.
    for cell in cells.iter().filter(|cell| cell.writer.is_some() && frame.shows(cell.range.from)) {
        // Without quotes, a sentence such as "A: write from expired lease" reads as a verdict.
        let is_sentence = cell.value.split_whitespace().count() >= MIN_SENTENCE_WORDS;
        let value = if is_sentence { format!("“{}”", cell.value) } else { cell.value.clone() };
        let cell = Cell { value, ..cell.clone() };

        let until_next = frame.span(cell.range);
        let text_length = Font::STRONG.width(&cell.value) + TEXT_MARGINS;
        let along =
            Span::with_length(until_next.start, until_next.length().clamp(MIN_LENGTH, text_length));
        cell.draw(canvas, frame.orientation.area(along, band), Tone::Strong);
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
    fn horizontal_labels(&self, area: Area, preferred_tone: Tone) -> Vec<Label> {
        const MAX_INDENT: Px = px(10);
        /// The fewest characters, including the ellipsis, to which a value may be truncated.
        const MIN_TRUNCATED_CHARS: usize = 7;

        let room = area.w - PADDING * 2;
        // Fall back to ever narrower fonts.
        let fits = |tone: &Tone| tone.font().width(&self.value) <= room;
        let tone = [preferred_tone, Tone::Strong].into_iter().find(fits).unwrap_or(Tone::Plain);
        let width = tone.font().width(&self.value).min(room);
        // The value is centered in a short cell, and near the start of a long one.
        let x = area.x + (area.w - width).half().min(MAX_INDENT);
        // The visual center of a line is about 35% of the font size above its baseline.
        let baseline = area.middle().y + tone.font().size * 35 / 100;
        let mut value = Label::truncated(&self.value, Point::new(x, baseline), tone, room);

        let is_truncated = value.full.is_some();
        if is_truncated {
            if let Some(wrapped) = self.wrapped_label(area) {
                return vec![wrapped];
            }
            // A fragment of a short value, such as "$1…0", would mislead. Rotate it instead.
            if value.text.chars().count() < MIN_TRUNCATED_CHARS {
                return Vec::from_iter(self.rotated_label(area, tone));
            }
        }

        let note = self.place_note(area, &mut value, width);
        let visible_value = (!self.value.is_empty()).then_some(value);
        visible_value.into_iter().chain(note).collect()
    }

    /// Returns the longest note that fits after or below `value`, which is `value_width` wide.
    /// Moves `value` up if the note goes below it.
    fn place_note(&self, area: Area, value: &mut Label, value_width: Px) -> Option<Label> {
        const GAP: Px = px(6);
        const MIN_TWO_LINE_HEIGHT: Px = px(30);

        let gap = if self.value.is_empty() { Px::ZERO } else { GAP };
        let after = value.at.shifted(value_width + gap, Px::ZERO);
        let below = value.at.shifted(Px::ZERO, LINE_HEIGHT.half());
        let fit = |note: &str, at| {
            let label = Label::new(note, at, Anchor::Start, Tone::Plain);
            area.grown(px(-1)).covers(label.area()).then_some(label)
        };
        for note in &self.notes {
            if let Some(label) = fit(note, after) {
                return Some(label);
            }
            if area.h >= MIN_TWO_LINE_HEIGHT
                && let Some(label) = fit(note, below)
            {
                value.at.y += -LINE_HEIGHT.half();
                return Some(label);
            }
        }
        None
    }

    /// Writes the value across the time axis, if it fits that way.
    fn rotated_label(&self, area: Area, tone: Tone) -> Option<Label> {
        const BASELINE_SHIFT: Px = Px(-35);

        // Rotated letters extend to the right of their baseline.
        let at = area.middle().shifted(BASELINE_SHIFT, Px::ZERO);
        let label = Label { rotated: true, ..Label::new(&self.value, at, Anchor::Middle, tone) };
        area.grown(Px(-5)).covers(label.area()).then_some(label)
    }

    /// Centers the whole value on at most two lines, if that fits with less padding.
    fn wrapped_label(&self, area: Area) -> Option<Label> {
        let inner = area.grown(-PADDING.half());
        let lines = Font::LABEL.wrap(&self.value, inner.w - PADDING);
        let rise = if lines.len() > 1 { LINE_HEIGHT.half() } else { Px::ZERO };
        let at = area.middle().shifted(Px::ZERO, CENTER_TO_BASELINE - rise);
        let label = Label::new(&lines.join("\n"), at, Anchor::Middle, Tone::Plain);
        inner.covers(label.area()).then_some(label)
    }

    /// Wraps the value and a note to fit a narrow column.
    fn vertical_labels(&self, area: Area) -> Vec<Label> {
        const INDENT: Px = px(4);
        const FIRST_BASELINE: Px = px(14);
        const SIDE_MARGINS: Px = px(6);
        /// The fewest characters, including the ellipsis, that are worth showing.
        const MIN_TRUNCATED_CHARS: usize = 4;

        let at = Point::new(area.x + INDENT, area.y + FIRST_BASELINE);
        let width = area.w - SIDE_MARGINS;
        let wrap = |text: &str| Font::LABEL.wrap(text.trim(), width).join("\n");

        // Try the value with each note, then on its own, and then truncated.
        let mut texts: Vec<_> =
            self.notes.iter().map(|note| wrap(&format!("{} {note}", self.value))).collect();
        texts.push(wrap(&self.value));
        let truncated = Font::LABEL.truncate(&self.value, width);
        if truncated.chars().count() >= MIN_TRUNCATED_CHARS {
            texts.push(truncated);
        }
        let mut labels = texts.iter().map(|text| Label::new(text, at, Anchor::Start, Tone::Plain));
        Vec::from_iter(labels.find(|label| area.covers(label.area())))
    }
}
