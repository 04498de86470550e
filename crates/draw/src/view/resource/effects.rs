//! A row and a tally for each effect of a resource, such as each invoice of a payment provider.

use std::collections::BTreeMap;

use leaseline::Run;
use leaseline::model::client::OpKind;
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::describe::{self, capitalized};
use leaseline::trace::history::Operation;

use super::writes;
use crate::view::Anchor::{End, Middle, Start};
use crate::view::control::Target;
use crate::view::{
    Area, Canvas, Depth, Figure, Font, Label, LabelRequest, Orientation, Placement, Point,
    Priority, Px, Shape, Sign, Span, Tone, px,
};

/// An action that should happen once.
pub(in crate::view) struct Effect {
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
    pub(in crate::view) fn all(run: &Run, resource: ProcessId, now: Instant) -> Vec<Self> {
        let info = &run.plan.run_info;
        let mut effects = Vec::new();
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
    pub(in crate::view) const fn is_wrong(&self) -> bool {
        self.count > 1 || self.count == 0 && self.is_skipped
    }
}

/// The rows of a resource's effects. If there are too many effects, the last row holds the rest.
pub(super) struct Rows {
    effects: Vec<Effect>,
    pub len: usize,
}

impl Rows {
    pub(super) fn new(run: &Run, resource: ProcessId, orientation: Orientation) -> Option<Self> {
        let has_effects = run.plan.run_info.has_effects(resource);
        let effects = has_effects.then(|| Effect::all(run, resource, run.report.history.end))?;
        let len = effects.len().min(if orientation == Orientation::Vertical { 3 } else { 6 });
        (len > 0).then_some(Self { effects, len })
    }

    /// Returns the width of the longest name.
    pub(super) fn width(&self) -> Px {
        (0..self.len).map(|row| Font::LABEL.width(&self.name(row))).max().unwrap_or_default()
    }

    /// Returns the line of a write's row, or the edge of the band for a read.
    pub(super) fn across(&self, band: Span, op: &Operation) -> Px {
        let row = self.effects[..self.len].iter().position(|effect| effect.name == op.effect);
        if op.is_write { self.line(band, row.unwrap_or(self.len - 1)) } else { band.0 }
    }

    pub(super) fn line(&self, band: Span, row: usize) -> Px {
        band.0.lerp(band.1, (row as f64 + 0.5) / self.len as f64)
    }

    fn effects(&self, row: usize) -> &[Effect] {
        if row + 1 < self.len { &self.effects[row..=row] } else { &self.effects[row..] }
    }

    fn name(&self, row: usize) -> String {
        match self.effects(row) {
            [effect] => effect.name.clone(),
            effects => format!("{} more", effects.len()),
        }
    }

    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, resource: ProcessId, band: Span) {
        let frame = canvas.frame;
        let verb = canvas.info.effect_verb(resource);
        let is_horizontal = frame.orientation == Orientation::Horizontal;
        if is_horizontal {
            let background = frame.orientation.area(frame.edge_to_edge(), band);
            canvas.add(Depth::Backdrop, Shape::rect(background, "shelf"));
            canvas.mark_shaded(background, "on-shelf");
            let at = Point::new(frame.size.x - frame.margin().half(), band.0 - px(6));
            let title = Label::truncated(&capitalized(verb), at, Tone::Strong, px(70));
            let title = Label { anchor: End, ..title };
            canvas.placer.block(title.area());
            canvas.add(Depth::Text, title);
        }
        for row in 0..self.len {
            let line = self.line(band, row);
            let name = self.name(row);
            let effects = self.effects(row);
            canvas.add(Depth::Shading, Shape::lines([frame.full_line(line)], "row"));
            // A shared row shows its worst tally.
            let tallies = effects.iter().map(|effect| (effect.is_wrong(), effect.count));
            let (is_wrong, count) = tallies.max().unwrap_or_default();
            let text = format!("{count}×");
            let class = if is_wrong { "t-bad" } else { "" };
            let mut shapes = Vec::new();
            let tally = if is_horizontal {
                let end = frame.size.x - frame.margin().half();
                let at = Point::new(end - px(7), line);
                let sign = Sign::Harmful;
                shapes.extend(is_wrong.then_some(Shape::Sign { at, radius: px(6), sign }));
                Label::new(&text, Point::new(end - px(18), line + px(5)), End, Tone::Name)
            } else {
                Label::new(&text, Point::new(line, frame.scale.end() + px(9)), Middle, Tone::Strong)
            };
            if canvas.placer.place_area([tally.area()].into_iter()).is_some() {
                shapes.push(tally.with_class(class).into());
            }
            let scope = if effects.len() > 1 { "one of " } else { "" };
            let figure = Figure::new(shapes).title(format!("{scope}{name}: {verb} {text}"));
            let id = format!("tally-{}-{}", canvas.info.name(resource), row + 1);
            canvas.add(Depth::Folds, figure.test_id(id));
            label_row(canvas, &name, line, Px((band.1 - band.0).0 / self.len as i32));
        }
        if canvas.info.checks_keys(resource) {
            self.draw_key_retention(canvas, resource, band);
        }
    }

    /// Draws a tail from each applied write until the resource forgets the write's key.
    fn draw_key_retention(&self, canvas: &mut Canvas<'_>, resource: ProcessId, band: Span) {
        let Canvas { run, frame, info, history, .. } = *canvas;
        let retention = run.plan.resources[info.resource_index(resource)].retention;
        // The resource measures the retention period on its own clock.
        let rate = 1.0 + f64::from(run.plan.kernel.processes[resource.index()].rate_ppm) / 1e6;
        let true_retention =
            retention.map(|time| Duration::from_micros((time.micros() as f64 / rate) as u64));
        let period = retention
            .map_or("forever".to_owned(), |time| format!("for {}", describe::duration(time)));
        let accepted = writes(history, resource).filter(|op| op.outcome == Outcome::Accepted);
        for (index, (write, key)) in accepted.filter_map(|op| Some((op, op.key?))).enumerate() {
            let line = self.across(band, write);
            if index == 0 {
                canvas.set_rail(Target::Retention(resource), line);
            }
            let end = true_retention.map_or(frame.until, |true_retention| {
                (write.decided_at + true_retention).min(frame.until)
            });
            let range = TimeRange::new(write.decided_at, end);
            let Some(area) = frame.area(range, (line - px(2), line + px(2))) else { continue };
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
            if index == 0 && frame.orientation == Orientation::Horizontal {
                let start = Point::new(area.x, line);
                let spots =
                    (0..12).map(|n| Placement::near(start, 12 + 24 * n, 14, Start)).collect();
                let texts = texts!["key remembered", "key kept"];
                let within = Area { h: px(20), ..area };
                let request = LabelRequest::new(texts, Tone::Fence, spots, within);
                canvas.queue_label_request(
                    Priority::Remark,
                    LabelRequest { max_crossings: 0, ..request },
                );
            }
        }
    }
}

/// Returns the first part of a name such as "Invoice 1 · Bakery".
pub(in crate::view) fn short_name(name: &str) -> &str {
    name.split(" · ").next().unwrap_or(name)
}

/// Names a row in the gutter or, in a vertical layout, beside a free stretch of its line.
fn label_row(canvas: &mut Canvas<'_>, name: &str, line: Px, height: Px) {
    let frame = canvas.frame;
    let short = short_name(name);
    if frame.orientation == Orientation::Horizontal {
        let at = Point::new(frame.margin(), line + px(4));
        let width = frame.scale.start() - frame.margin() - px(4);
        let text = if Font::LABEL.width(name) <= width { name } else { short };
        let lines = Font::LABEL.wrap(text, width);
        if let [first, second] = &lines[..]
            && height >= px(28)
        {
            for (text, dy) in [(first, -7), (second, 6)] {
                let at = at.shifted(Px::ZERO, px(dy));
                canvas.add(Depth::Text, Label::truncated(text, at, Tone::Plain, width));
            }
            return;
        }
        return canvas.add(Depth::Text, Label::truncated(text, at, Tone::Plain, width));
    }
    let texts = [Font::LABEL.truncate(short, px(110))];
    let label = (0..40)
        .map(|n| (frame.scale.start(), frame.scale.end() - px(8 + 20 * n)))
        .filter_map(|along| frame.fit(&texts, along, line - px(10), End, Tone::Faint))
        .find(|label| canvas.placer.is_free(label.area()));
    label.iter().for_each(|label| canvas.placer.block(label.area()));
    canvas.extend(Depth::Text, label.map(|label| label.with_class("halo")));
}
