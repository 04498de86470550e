//! A band of cells that shows a register's value over time, or a log's entries.
//!
//! Each accepted write starts a new *version*, and each version is one cell in its writer's color.
//! Most of the code finds a way to fit a value into a cell that may be very short.

use leaseline_engine::model::resource::Check;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::describe;

use super::omissions::Omissions;
use super::writes;
use crate::view::canvas::series::MAX_SPACING;
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LINE_HEIGHT, Label, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Outline};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Appearance, Class, Depth, Figure, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::geometry::text::Font;

/// The space between a cell's edge and its text.
const PADDING: Px = px(5);

/// A stored value.
#[derive(Clone)]
struct Cell {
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
    /// Whether the write belongs to a series.
    is_in_series: bool,
    /// The priority of a label outside the cell, if the value deserves one when it does not fit.
    callout: Option<Priority>,
    /// The name of the writer, which stands in for a value that does not fit.
    writer_name: Option<String>,
}

/// Returns a resource's initial value and each accepted value, indexed by version.
fn versions(canvas: &Canvas<'_>, resource: ProcessId) -> Vec<Cell> {
    const MIN_SENTENCE_WORDS: usize = 4;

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
                // Nobody can have "-1 seats".
                notes = if balance.expected < 0 && balance.actual >= 0 && !numeric.is_money() {
                    texts!["oversold"]
                } else {
                    texts!["should be {expected}", "not {expected}"]
                };
            }
            // A correct balance would look finished. A lesson says this above its drawing.
            if version == accepted.len() && canvas.layout.layers.remarks {
                let owed = Omissions { run, resource, now: frame.until }.notes();
                match (notes.first(), owed.first()) {
                    (Some(wrong), Some(owed)) => notes.insert(0, format!("{wrong}; {owed}")),
                    (Some(_), None) => {}
                    (None, _) => notes = owed,
                }
            }
        }
        let shows_version =
            info.has_check(resource, Check::Version) && canvas.layout.layers.versions;
        if shows_version {
            // The version is what a rejected write is compared with, so no remark may replace it.
            notes.iter_mut().for_each(|note| *note = format!("v{version}, {note}"));
            notes.push(format!("v{version}"));
        }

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
        let is_in_series = write.and_then(|op| canvas.series.member(op.sent_record?)).is_some();
        let is_number = info.numeric(resource).is_some();
        let is_named = write.is_some_and(|op| run.report.focus.contains(op.record));
        let callout = match is_named {
            // The headline names the writes to a log, but not their values.
            true if info.keeps_one_value(resource) => Some(Priority::Headline),
            _ => (is_number && write.is_some()).then_some(Priority::Fault),
        };
        if write.is_some() && !info.keeps_one_value(resource) {
            // Without quotes, a sentence such as "A: write from expired lease" reads as a verdict.
            let is_sentence = value.split_whitespace().count() >= MIN_SENTENCE_WORDS;
            value = if is_sentence {
                format!("+\u{a0}“{value}”")
            } else {
                format!("+\u{a0}{value}")
            };
        }
        let writer_name = write.map(|op| info.name(op.client).to_owned());
        cells.push(Cell {
            range,
            value,
            notes,
            writer,
            is_wrong,
            title,
            is_in_series,
            callout,
            writer_name,
        });
    }
    cells
}

/// Draws each value of a register until it is overwritten, or each entry of a log until the next.
pub(super) fn draw(canvas: &mut Canvas<'_>, resource: ProcessId, band: Span) {
    /// The length of the longest number that is written in a large font.
    const MAX_LARGE_CHARS: usize = 8;

    let frame = canvas.frame;
    let mut spare_width = Px::ZERO;
    for cell in merge_series(canvas, resource, versions(canvas, resource)) {
        // A value that is overwritten at the same instant has no length.
        let is_instant =
            cell.range.is_empty() && cell.writer.is_some() && frame.shows(cell.range.from);
        let sliver = is_instant.then(|| Area::from_spans(frame.span(cell.range), band));
        if let Some(area) = frame.area(cell.range, band).or(sliver) {
            if cell.writer.is_none() && canvas.info.numeric(resource).is_some() {
                canvas.set_initial_value(area);
            }
            let is_short_number = cell.value.chars().count() <= MAX_LARGE_CHARS
                && cell.value.contains(char::is_numeric)
                && canvas.info.keeps_one_value(resource);
            let is_large = is_short_number && !frame.is_narrow();
            let tone = if is_large { Tone::Value } else { Tone::Strong };
            spare_width = cell.draw(canvas, area, tone, spare_width);
        }
    }
}

/// Replaces the short cells of a series of writes with one cell for each writer. From the first
/// harm on, all of them share a cell.
fn merge_series(canvas: &Canvas<'_>, resource: ProcessId, cells: Vec<Cell>) -> Vec<Cell> {
    const MIN_MERGED: usize = 3;

    let Canvas { frame, info, .. } = *canvas;
    let is_short = |cell: &Cell| {
        cell.writer.is_some()
            && cell.callout != Some(Priority::Headline)
            && frame.span(cell.range).length() < MAX_SPACING
    };
    // A register's last value matters, but a log's last entry is only one more.
    let ends_series = |cell: &Cell| cell.is_in_series && !info.keeps_one_value(resource);
    let summary = |count| match info.keeps_one_value(resource) {
        true => format!("{count} values"),
        false => format!("+\u{a0}{count} entries"),
    };
    let mut merged = Vec::new();
    for run in cells.chunk_by(|a, b| is_short(a) && (is_short(b) || ends_series(b))) {
        let (before, after) = run.split_at(run.iter().take_while(|cell| !cell.is_wrong).count());
        for part in before.chunk_by(|a, b| a.writer == b.writer).chain([after]) {
            match part {
                [first, .., last]
                    if part.len() >= MIN_MERGED && part.iter().any(|cell| cell.is_in_series) =>
                {
                    let has_one_writer = part.iter().all(|cell| cell.writer == first.writer);
                    let value = summary(part.len());
                    let range = TimeRange::new(first.range.from, last.range.to);
                    merged.push(Cell {
                        range,
                        title: format!(
                            "{value} from {} to {}",
                            frame.time(range.from),
                            frame.time(range.to)
                        ),
                        value,
                        notes: if has_one_writer {
                            Vec::new()
                        } else {
                            texts!["from different clients, mixed", "mixed"]
                        },
                        writer: first.writer.filter(|_| has_one_writer),
                        is_wrong: first.is_wrong,
                        is_in_series: true,
                        callout: None,
                        writer_name: None,
                    });
                }
                _ => merged.extend_from_slice(part),
            }
        }
    }
    merged
}

impl Cell {
    /// Draws the cell, and returns the width that its text leaves free at its end. `spare_width` is
    /// that of the previous cell.
    fn draw(&self, canvas: &mut Canvas<'_>, area: Area, tone: Tone, spare_width: Px) -> Px {
        let (fill, ink): (Class, Class) = match self.writer {
            _ if self.is_wrong => ("cell-wrong".into(), "t-bad".into()),
            Some(writer) => (writer.tint(), writer.ink()),
            None => ("cell".into(), "".into()),
        };
        let mut labels = self.labels(area, tone);

        // A small gap separates neighboring cells.
        let outline =
            if area.w.min(area.h) > px(4) { area.grown(Px::from_tenths(-7)) } else { area };
        let figure = Figure::new(vec![Shape::rounded(outline, px(3), fill)]);
        // Arrows to other resources pass in front of the cell, so that they can be followed.
        canvas.add(Depth::Bars, figure.title(self.title.clone()));
        let mark = canvas.add_mark(MarkKind::Value, Outline::Box(area));
        if labels.is_empty() && !self.value.is_empty() {
            self.label_outside(canvas, mark, spare_width);
            labels.extend(self.writer_label(area));
        }
        let text_end = labels.iter().map(|label| label.area().right()).fold(area.x, Px::max);
        for label in labels {
            canvas.placer.block(label.area());
            canvas.extend(Depth::Text, label.with_class(ink).lines());
        }
        area.right() - text_end
    }

    /// Shows a value that matters, but does not fit its cell. `spare_width` is that of the previous
    /// cell.
    fn label_outside(&self, canvas: &mut Canvas<'_>, mark: Mark, spare_width: Px) {
        let Some(priority) = self.callout else { return };
        let area = mark.outline.bounds();
        let tone = match self.writer {
            Some(writer) if !self.is_wrong => Tone::Holder(writer.hue),
            _ => Tone::Bad,
        };
        let mut texts =
            vec![describe::value(&self.value), Font::LABEL.truncate(&self.value, px(70))];
        texts.dedup();

        // Signs stand above and below a short cell, so the previous cell is the better place.
        let end = Point::new(area.x - size::GAP_S, area.middle().y + CENTER_TO_BASELINE);
        let pointer = Label::new(&format!("{} →", texts[0]), end, Anchor::End, tone);
        if pointer.area().w + size::MIN_LABELED <= spare_width {
            canvas.add(Depth::Text, pointer);
        } else {
            canvas.label_mark(mark, priority, Site::Callout, tone, texts);
        }
    }

    /// Returns the writer's name for a cell that would otherwise be blank, if the name fits.
    fn writer_label(&self, area: Area) -> Option<Label> {
        let label = Label::centered(self.writer_name.as_ref()?, area.middle(), Tone::Strong);
        area.grown(-size::GAP_XS).covers(label.area()).then_some(label)
    }

    /// Lays out the value with a note after it or, if the cell is too short, below it.
    fn labels(&self, area: Area, preferred_tone: Tone) -> Vec<Label> {
        /// The fewest characters, including the ellipsis, to which a value may be truncated.
        const MIN_TRUNCATED_CHARS: usize = 7;

        let room = area.w - PADDING * 2;
        // Fall back to ever narrower fonts.
        let fits = |tone: &Tone| tone.font().width(&self.value) <= room;
        let tone = [preferred_tone, Tone::Strong].into_iter().find(fits).unwrap_or(Tone::Plain);
        let width = tone.font().width(&self.value).min(room);
        // The value is centered in a short cell, and near the start of a long one.
        let x = area.x + (area.w - width).half().min(size::GAP_XL);
        // The visual center of a line is about 35% of the font size above its baseline.
        let baseline = area.middle().y + tone.font().size * 35 / 100;
        let mut value = Label::truncated(&self.value, Point::new(x, baseline), tone, room);

        let is_truncated = value.full.is_some();
        if is_truncated {
            if let Some(wrapped) = self.wrapped_label(area) {
                return vec![wrapped];
            }
            // A fragment of a short value, such as "$1…0", would mislead.
            if value.text.chars().count() < MIN_TRUNCATED_CHARS {
                return Vec::new();
            }
        }

        let note = self.place_note(area, &mut value, width);
        let visible_value = (!self.value.is_empty()).then_some(value);
        visible_value.into_iter().chain(note).collect()
    }

    /// Returns the longest note that fits after or below `value`, which is `value_width` wide.
    /// Moves `value` up if the note goes below it.
    fn place_note(&self, area: Area, value: &mut Label, value_width: Px) -> Option<Label> {
        let gap = if self.value.is_empty() { Px::ZERO } else { size::GAP_M };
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
            if area.h >= size::TWO_LINES
                && let Some(label) = fit(note, below)
            {
                value.at.y += -LINE_HEIGHT.half();
                return Some(label);
            }
        }
        None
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
}
