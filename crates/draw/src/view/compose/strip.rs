//! Draws the [`Strip`] below the time axis.

use leaseline_analysis::sweep::{OutcomeClass, RunOutcome, Stretch};
use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::describe::{self};

use crate::view::canvas::Canvas;
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LINE_HEIGHT, Label, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::scale::TimeScale;
use crate::view::geometry::shape::{Depth, Figure, Hatch, Shape};
use crate::view::geometry::size;
use crate::view::interaction::strip::{Strip, stretch_clause};

/// The space between the labels of the time axis and the bar, in which the pointer sits.
const TOP_MARGIN: Px = px(3);
const BAR_HEIGHT: Px = px(19);
const BOTTOM_MARGIN: Px = px(5);
/// The distance from the top of the first row to that of the second.
const ROW_PITCH: Px = px(22);

/// Returns the height of a strip. Without a gutter that is wide enough, the heading gets a line.
pub(crate) fn height(scale: &TimeScale, has_second_row: bool) -> Px {
    let second_row = if has_second_row { ROW_PITCH } else { Px::ZERO };
    heading_height(scale) + TOP_MARGIN + BAR_HEIGHT + second_row + BOTTOM_MARGIN
}

fn heading_height(scale: &TimeScale) -> Px {
    if has_gutter(scale) { Px::ZERO } else { LINE_HEIGHT + px(2) }
}

fn has_gutter(scale: &TimeScale) -> bool {
    scale.start() >= px(100)
}

/// Draws a strip whose space starts at `top`. Returns the area of its bars, with their margins.
pub(crate) fn draw(canvas: &mut Canvas<'_>, strip: &Strip, top: Px) -> Option<Area> {
    let frame = canvas.frame;
    let bar_top = top + heading_height(&frame.scale) + TOP_MARGIN;
    let bar = Span::with_length(bar_top, BAR_HEIGHT);
    let second_bar = Span::with_length(bar_top + ROW_PITCH, BAR_HEIGHT);
    let all_bars = if strip.cure.is_some() { bar.union(second_bar) } else { bar };
    let scale = frame.scale;
    let area = |range: TimeRange, bar: Span| {
        let x_span = Span::new(scale.x_clamped(range.from), scale.x_clamped(range.to));
        Area::from_spans(x_span, bar)
    };
    canvas.select_lane(None);
    let space = Area::between(Point::new(Px::ZERO, top), Point::new(frame.size.x, all_bars.end));
    canvas.placer.block(space);
    // During playback, the strip would give the ending away.
    if frame.is_in_progress {
        return None;
    }

    let class = if strip.is_pending { "strip is-pending" } else { "strip" };
    let mut figures = vec![Figure::new(heading_labels(canvas, strip, bar)).test_id("strip")];
    let row_figures = |row: &[Stretch], y_span| -> Vec<_> {
        let bars = bars(row, |range| area(range, y_span));
        bars.iter().map(|bar| bar.figure(frame)).collect()
    };
    figures.extend(row_figures(&strip.rows.actual, bar));
    if let Some(cure) = strip.cure
        && !strip.rows.uncured.is_empty()
    {
        let noun = cure.noun();
        let texts = texts!["Without {noun}", "No {noun}", "Without"];
        let heading =
            frame.fit(&texts, frame.gutter(), second_bar.center(), Anchor::Start, Tone::Plain);
        figures
            .push(Figure::new(Vec::from_iter(heading.map(Shape::from))).test_id("strip-unfenced"));
        figures.extend(row_figures(&strip.rows.uncured, second_bar));
    }
    if let Some(stretch) = strip.exception().filter(|stretch| frame.is_on_axis(stretch.from)) {
        let point = area(TimeRange::new(stretch.from, stretch.to), bar);
        let sliver = Area { x: point.x - px(3), w: px(7), ..point };
        figures.push(Figure::new(Bar::new(&stretch, sliver).shapes()).test_id("strip-exception"));
    }
    canvas.extend(Depth::Bars, figures.into_iter().map(|figure| figure.class(class)));

    if let Some(at) = strip.pointer.filter(|at| frame.is_on_axis(*at)) {
        draw_pointer(canvas, strip, Point::new(scale.x_clamped(at), bar.start));
    }

    let covered = TimeRange::new(strip.rows.actual.first()?.from, strip.rows.actual.last()?.to);
    Some(area(covered, all_bars.inset(-TOP_MARGIN, -BOTTOM_MARGIN)))
}

/// Returns the heading, in the gutter if there is one and otherwise above the bar.
fn heading_labels(canvas: &Canvas<'_>, strip: &Strip, bar: Span) -> Vec<Shape> {
    let frame = canvas.frame;
    let x = frame.margin();
    let heading = format!("If {} here", strip.event);
    if strip.event.is_empty() {
        return Vec::new();
    }
    let row_label = strip.cure.and_then(|cure| {
        let noun = cure.noun();
        let texts = texts!["With {noun}", "With"];
        frame.fit(&texts, frame.gutter(), bar.center(), Anchor::Start, Tone::Plain)
    });
    if !has_gutter(&frame.scale) {
        // The pointer passes between the heading and the bar.
        let at = Point::new(x, bar.start - px(8));
        let heading = Label::truncated(&heading, at, Tone::Strong, frame.size.x - x * 2);
        return [heading].into_iter().chain(row_label).map(Shape::from).collect();
    }

    let width = frame.gutter().length() - px(2);
    let line = |text: &str, baseline| {
        Label::truncated(text, Point::new(x, baseline), Tone::Strong, width).into()
    };
    let baseline = bar.center() + CENTER_TO_BASELINE;
    // A long heading breaks before its last two words, such as "wakes here".
    let split = heading.rmatch_indices(' ').nth(1).map(|(index, _)| index);
    match split.filter(|_| Tone::Strong.font().width(&heading) > width) {
        Some(index) => vec![
            line(&heading[..index], bar.end - LINE_HEIGHT),
            line(&heading[index + 1..], bar.end),
        ],
        None if let Some(label) = row_label => {
            vec![line(&heading, baseline - LINE_HEIGHT), label.into()]
        }
        None => vec![line(&heading, baseline)],
    }
}

/// One or more neighboring stretches that look the same.
struct Bar<'a> {
    stretches: Vec<&'a Stretch>,
    area: Area,
    /// `None` if the outcome is not known.
    class: Option<OutcomeClass>,
    /// The labels that are true of all of the stretches, best first.
    texts: Vec<String>,
}

/// Returns the bars of the visible stretches. Neighbors that a reader could not tell apart, because
/// there is no room for the words in which they differ, share one.
fn bars(stretches: &[Stretch], area: impl Fn(TimeRange) -> Area) -> Vec<Bar<'_>> {
    let mut bars = Vec::<Bar<'_>>::new();
    for stretch in stretches {
        let mut bar = Bar::new(stretch, area(TimeRange::new(stretch.from, stretch.to)));
        if bar.area.w <= Px::ZERO {
            continue;
        }
        // A merged bar has another label, which may be that of the bar before it.
        while let Some(last) = bars.pop_if(|it| it.class == bar.class && it.text() == bar.text()) {
            bar = last.joined(bar);
        }
        bars.push(bar);
    }
    bars
}

impl<'a> Bar<'a> {
    fn new(stretch: &'a Stretch, area: Area) -> Self {
        // The last word is true of the whole class, so that bars which are joined still have one.
        let texts = match &stretch.outcome {
            None => texts!["unknown"],
            Some(RunOutcome { class, label, short_label }) => match class {
                OutcomeClass::Harm => texts!["{label}", "{short_label}", "harm"],
                OutcomeClass::Stopped => {
                    texts!["× {label}", "× {short_label}", "{short_label}", "failure"]
                }
                OutcomeClass::Late => texts!["{label}", "{short_label}", "no harm"],
                OutcomeClass::NoProgress => texts!["{label}", "{short_label}", "no progress"],
                OutcomeClass::CutOff => texts!["{label}", "{short_label}"],
                OutcomeClass::Fine => texts!["✓ {label}", "✓ {short_label}", "{short_label}"],
            },
        };
        let class = stretch.outcome.as_ref().map(|outcome| outcome.class);
        Self { stretches: vec![stretch], area, class, texts }
    }

    fn joined(mut self, next: Self) -> Self {
        self.stretches.extend(next.stretches);
        self.texts.retain(|text| next.texts.contains(text));
        Self { area: self.area.union(next.area), ..self }
    }

    /// Returns the painted part of the bar's area.
    fn painted(&self) -> Area {
        let area = self.area;
        let Some(class) = self.class else { return area };
        let inset = Look::of(class).inset;
        // A gap separates neighbors of one color.
        let gap = if area.w > px(4) { px(1) } else { Px::ZERO };
        Area { y: area.y + inset, w: area.w - gap, h: area.h - inset * 2, ..area }
    }

    /// Returns the longest label that fits.
    fn text(&self) -> Option<&String> {
        let room = self.painted().w - px(4);
        self.texts.iter().find(|text| Tone::Strong.font().width(text) <= room)
    }

    fn figure(&self, frame: &Frame) -> Figure {
        let clauses = self.stretches.iter().map(|it| stretch_clause(it, frame.time_format));
        let title = describe::capitalized(&Vec::from_iter(clauses).join("; "));
        Figure::new(self.shapes()).title(title)
    }

    fn shapes(&self) -> Vec<Shape> {
        let area = self.painted();
        let look = self.class.map(Look::of);
        let bar = match &look {
            Some(look) => Shape::rounded(area, px(2).min(area.w.half()), look.class),
            None => Shape::hatched(area, Hatch::Pause, "unknown"),
        };
        let text_class = look.map_or("on-pause", |look| look.text_class);
        let at = area.middle().shifted(Px::ZERO, CENTER_TO_BASELINE);
        let label = self.text().map(|text| Label::new(text, at, Anchor::Middle, Tone::Strong));
        [bar].into_iter().chain(label.map(|label| label.with_class(text_class).into())).collect()
    }
}

/// The appearance of a class of outcomes.
struct Look {
    class: &'static str,
    text_class: &'static str,
    /// The distance by which the bar stays inside the strip, above and below.
    inset: Px,
}

impl Look {
    const fn of(class: OutcomeClass) -> Self {
        let light = Self { class: "fine", text_class: "", inset: px(2) };
        match class {
            OutcomeClass::Harm => Self { class: "harm", text_class: "inverse", inset: Px::ZERO },
            OutcomeClass::Stopped => Self { class: "stopped", text_class: "inverse", inset: px(1) },
            OutcomeClass::Late => Self { class: "late-write", ..light },
            OutcomeClass::NoProgress => Self { class: "stalled", ..light },
            OutcomeClass::CutOff => Self { class: "unfinished", ..light },
            OutcomeClass::Fine => light,
        }
    }
}

/// Draws a triangle that points down at `tip`, and a line up to the handle.
fn draw_pointer(canvas: &mut Canvas<'_>, strip: &Strip, tip: Point) {
    let corners =
        vec![tip, tip.shifted(-size::DOT, -size::DOT), tip.shifted(size::DOT, -size::DOT), tip];
    let figure = Figure::new(vec![Shape::polyline(corners, "pointer")]);
    canvas.add(Depth::Marks, figure.test_id("strip-pointer"));

    let lane = canvas.lanes().iter().find(|lane| Some(lane.process) == strip.process);
    if let Some(lane) = lane {
        // The line stops at the axis, because it would cross the axis's labels.
        let line = (Point::new(tip.x, lane.line), Point::new(tip.x, canvas.frame.axis));
        canvas.add(Depth::BackLines, Shape::lines([line], "plumb"));
    }
}

impl Strip {
    /// Names the outcome at a point in the strip's `area`, which a narrow cell has no room for.
    pub fn describe_at(&self, frame: &Frame, area: Area, at: Point) -> Option<String> {
        let is_second_row = self.cure.is_some() && at.y > area.y + ROW_PITCH;
        let row = if is_second_row { &self.rows.uncured } else { &self.rows.actual };
        let left_out = self.cure.filter(|_| is_second_row);
        let prefix = left_out.map_or(String::new(), |cure| format!("without {}, ", cure.noun()));
        let stretch = row.iter().rfind(|it| frame.scale.x_clamped(it.from) <= at.x)?;
        let clause = stretch_clause(stretch, frame.time_format);
        Some(describe::typeset(&describe::capitalized(&format!("{prefix}{clause}"))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::tests::tenths;

    /// Returns the labels of stretches that are each `width` pixels wide, and in which the writes of
    /// different clients are rejected.
    fn labels(width: i32) -> Vec<Option<String>> {
        let stretch = |(name, index): (&str, u64)| Stretch {
            from: tenths(index),
            to: tenths(index + 1),
            outcome: Some(RunOutcome {
                class: OutcomeClass::Stopped,
                label: format!("{name}'s write is rejected"),
                short_label: format!("{name}: rejected"),
            }),
        };
        let stretches: Vec<_> = ["A", "B", "C"].into_iter().zip(0..).map(stretch).collect();
        let area = |range: TimeRange| {
            let index = (range.from.micros() / tenths(1).micros()) as i32;
            Area { x: px(width * index), y: Px::ZERO, w: px(width), h: BAR_HEIGHT }
        };
        bars(&stretches, area).iter().map(|bar| bar.text().cloned()).collect()
    }

    #[test]
    fn neighbors_differ_in_their_labels_or_are_one_bar() {
        for width in 1..300 {
            let labels = labels(width);
            assert!(labels.array_windows().all(|[one, next]| one != next), "{width}: {labels:?}");
        }
        assert_eq!(labels(200).len(), 3);
        assert_eq!(labels(20), [Some("failure".to_owned())]);
        assert_eq!(labels(5), [None]);
    }
}
