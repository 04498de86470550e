//! A row and a tally for each effect of a resource, such as each invoice of a payment provider.
//!
//! An *effect* is an action that should happen exactly once, and its *tally* counts how often it
//! really has. If the resource checks idempotency keys, a *tail* after each applied write shows how
//! long its key is remembered.

use std::collections::BTreeMap;

use leaseline_engine::Run;
use leaseline_engine::model::client::OpKind;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::describe::{self, capitalized};
use leaseline_engine::trace::history::Operation;

use super::writes;
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::Anchor::{End, Start};
use crate::view::geometry::labels::{CENTER_TO_BASELINE, Label, LabelRequest, Placement, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Shape, Sign};
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::interaction::control::Target;

/// An action that should happen once.
pub(crate) struct Effect {
    /// The value or idempotency key that identifies the action.
    pub name: String,
    /// The number of times that the action has happened.
    pub count: u32,
    /// Whether the resource skipped one of the action's requests as a duplicate.
    is_skipped: bool,
}

impl Effect {
    /// Counts a resource's effects up to `now`. The effects are listed in program order, including
    /// those that no request has reached, so that rows stay in place while a pause is dragged.
    pub(crate) fn all(run: &Run, resource: ProcessId, now: Instant) -> Vec<Self> {
        let info = &run.plan.run_info;
        let mut effects = Vec::new();
        // The position of each effect in `effects`, by name.
        let mut indices = BTreeMap::new();
        for op in run.plan.clients.iter().flat_map(|client| &client.program) {
            if let OpKind::Write(write) = &op.kind
                && write.store.index() == info.resource_index(resource)
            {
                let name = info.effect_name(resource, write.value);
                indices.entry(name).or_insert_with(|| {
                    effects.push(Self { name: name.to_owned(), count: 0, is_skipped: false });
                    effects.len() - 1
                });
            }
        }

        for write in writes(&run.report.history, resource).take_while(|op| op.decided_at <= now) {
            if let Some(&index) = indices.get(write.effect.as_str()) {
                effects[index].count += u32::from(write.outcome == Outcome::Accepted);
                effects[index].is_skipped |= write.outcome == Outcome::Deduplicated;
            }
        }
        effects
    }

    /// Returns whether the action was repeated, or was skipped without ever having happened.
    pub(crate) const fn is_wrong(&self) -> bool {
        self.count > 1 || (self.count == 0 && self.is_skipped)
    }
}

/// The rows of a resource's effects. If there are too many effects, the last row holds the rest.
pub(super) struct Rows {
    effects: Vec<Effect>,
    /// The number of rows.
    pub len: usize,
}

impl Rows {
    /// Returns `None` if the resource has no effects.
    pub(super) fn new(run: &Run, resource: ProcessId) -> Option<Self> {
        if !run.plan.run_info.has_effects(resource) {
            return None;
        }
        let effects = Effect::all(run, resource, run.report.history.end);
        let max_rows = 6;
        let len = effects.len().min(max_rows);
        (len > 0).then_some(Self { effects, len })
    }

    /// Returns the width of the longest name.
    pub(super) fn width(&self) -> Px {
        (0..self.len).map(|row| Font::LABEL.width(&self.name(row))).max().unwrap_or_default()
    }

    /// Returns the line of a write's row, or the edge of the band for a read.
    pub(super) fn y(&self, band: Span, op: &Operation) -> Px {
        if !op.is_write {
            return band.start;
        }
        let last_row = self.len - 1;
        let own_row = self.effects[..self.len].iter().position(|effect| effect.name == op.effect);
        self.line(band, own_row.unwrap_or(last_row))
    }

    /// Returns the vertical position of the middle of a row.
    pub(super) fn line(&self, band: Span, row: usize) -> Px {
        band.start.lerp(band.end, (row as f64 + 0.5) / self.len as f64)
    }

    /// Returns the effect of a row, or all remaining effects for the last row.
    fn effects(&self, row: usize) -> &[Effect] {
        if row + 1 < self.len { &self.effects[row..=row] } else { &self.effects[row..] }
    }

    fn name(&self, row: usize) -> String {
        match self.effects(row) {
            [effect] => effect.name.replace('\n', " "),
            effects => format!("{} more", effects.len()),
        }
    }

    /// Draws the rows with their names and tallies. The marks on them are drawn elsewhere.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, resource: ProcessId, band: Span) {
        const MAX_TITLE_WIDTH: Px = px(70);

        let frame = canvas.frame;
        let background = Area::from_spans(frame.edge_to_edge(), band);
        canvas.add(Depth::Backdrop, Shape::rect(background, "shelf"));
        canvas.register_shading(background, "on-shelf");

        // The verb heads the column of tallies.
        let verb = capitalized(canvas.info.effect_verb(resource));
        let at = Point::new(tallies_right_edge(frame), band.start - size::GAP_M);
        let title =
            Label { anchor: End, ..Label::truncated(&verb, at, Tone::Strong, MAX_TITLE_WIDTH) };
        canvas.placer.block(title.area());
        canvas.add(Depth::Text, title);

        let row_height = band.length() / self.len as i32;
        for row in 0..self.len {
            let line = self.line(band, row);
            canvas.add(Depth::Shading, Shape::lines([frame.full_line(line)], "row"));
            self.draw_tally(canvas, resource, row, line);
            name_row_in_gutter(canvas, &self.name(row), line, row_height);
        }

        if canvas.info.checks_keys(resource) {
            self.draw_key_retention(canvas, resource, band);
        }
    }

    /// Writes how often a row's effect has happened, after the end of the axis.
    fn draw_tally(&self, canvas: &mut Canvas<'_>, resource: ProcessId, row: usize, line: Px) {
        const NUMBER_INSET: Px = px(18);

        let Canvas { frame, info, .. } = *canvas;
        let effects = self.effects(row);
        // A shared row shows its worst tally.
        let worst = effects.iter().max_by_key(|effect| (effect.is_wrong(), effect.count));
        let Some(worst) = worst else { return };
        let text = format!("{}×", worst.count);

        let mut shapes = Vec::new();
        // The number leaves room for a warning sign to its right.
        let right = tallies_right_edge(frame);
        if worst.is_wrong() {
            let at = Point::new(right - size::SIGN, line);
            shapes.push(Shape::Sign { at, radius: size::SMALL_SIGN, sign: Sign::Harmful });
        }
        let tally =
            Label::new(&text, Point::new(right - NUMBER_INSET, line + px(5)), End, Tone::Name);
        if canvas.placer.place_area([tally.area()].into_iter()).is_some() {
            let class = if worst.is_wrong() { "t-bad" } else { "" };
            shapes.push(tally.with_class(class).into());
        }

        let scope = if effects.len() > 1 { "one of " } else { "" };
        let title = format!("{scope}{}: {} {text}", self.name(row), info.effect_verb(resource));
        let test_id = format!("tally-{}-{}", info.name(resource), row + 1);
        canvas.add(Depth::Folds, Figure::new(shapes).title(title).test_id(test_id));
    }

    /// Draws a tail from each applied write until the resource forgets the write's key.
    fn draw_key_retention(&self, canvas: &mut Canvas<'_>, resource: ProcessId, band: Span) {
        let Canvas { run, frame, info, history, .. } = *canvas;
        let retention = run.plan.resources[info.resource_index(resource)].retention;
        // The resource measures the retention period on its own clock.
        let rate = 1.0 + f64::from(run.plan.kernel.processes[resource.index()].rate_ppm) / 1e6;
        let true_retention =
            retention.map(|time| Duration::from_micros((time.micros() as f64 / rate) as u64));
        let period = match retention {
            Some(time) => format!("for {}", describe::duration(time)),
            None => "forever".to_owned(),
        };

        let accepted = writes(history, resource).filter(|op| op.outcome == Outcome::Accepted);
        let keyed_writes = accepted.filter_map(|write| Some((write, write.key?)));
        for (index, (write, key)) in keyed_writes.enumerate() {
            let line = self.y(band, write);
            // The first tail carries the knob for the retention period, and the only label.
            if index == 0 {
                canvas.set_rail(Target::Retention(resource), line);
            }
            let end = true_retention.map_or(frame.until, |true_retention| {
                (write.decided_at + true_retention).min(frame.until)
            });
            let range = TimeRange::new(write.decided_at, end);
            let Some(area) = frame.area(range, Span::around(line, px(2))) else { continue };

            let title = format!("The key “{}” is remembered {period}", info.key(key));
            // A repeated effect gets a pale tail, so that the end of the first tail stays visible.
            let class = if run.report.harm(write.record).is_some() {
                "key-tail unused"
            } else {
                "key-tail"
            };
            canvas.placer.block(area);
            let tail = Figure::new(vec![Shape::rounded(area, px(2), class)]);
            canvas.add(Depth::Activity, tail.title(title));
            if index == 0 {
                label_key_tail(canvas, area);
            }
        }
    }
}

/// Labels a key's tail from below, at the first of several spots that is free.
fn label_key_tail(canvas: &mut Canvas<'_>, tail: Area) {
    const SPOT_COUNT: i32 = 12;
    /// The distance between spots, in pixels.
    const SPOT_PITCH: i32 = 24;
    const ROOM_BELOW: Px = px(20);

    let start = Point::new(tail.x, tail.middle().y);
    let spots =
        (0..SPOT_COUNT).map(|n| Placement::near(start, 12 + SPOT_PITCH * n, 14, Start)).collect();
    let within = Area { h: ROOM_BELOW, ..tail };
    let request =
        LabelRequest::new(texts!["key remembered", "key kept"], Tone::Fence, spots, within);
    canvas.queue_label_request(Priority::Remark, request.uncrossed());
}

fn tallies_right_edge(frame: &Frame) -> Px {
    frame.size.x - frame.margin().half()
}

/// Returns the first part of a name such as "Invoice 1 · Bakery".
pub(crate) fn short_name(name: &str) -> &str {
    name.split(" · ").next().unwrap_or(name)
}

/// Names a row. The name takes two lines if the row is high enough.
fn name_row_in_gutter(canvas: &mut Canvas<'_>, name: &str, line: Px, row_height: Px) {
    let gutter = canvas.frame.gutter();
    let width = gutter.length() - px(4);
    let text = if Font::LABEL.width(name) <= width { name } else { short_name(name) };
    let mut write = |text: &str, baseline| {
        let at = Point::new(gutter.start, baseline);
        canvas.add(Depth::Text, Label::truncated(text, at, Tone::Plain, width));
    };

    let baseline = line + CENTER_TO_BASELINE;
    match &Font::LABEL.wrap(text, width)[..] {
        [first, second] if row_height >= size::TWO_LINES => {
            write(first, baseline - px(7));
            write(second, baseline + px(6));
        }
        _ => write(text, baseline),
    }
}
