//! A chart of tokens over time.
//!
//! If the resource checks tokens, the chart shows its *fence*: the highest token seen so far.
//! Writes with a lower token are rejected. The fence is a line of steps, with one *level* for each
//! token. The area between that line and the *floor* of the chart is hatched.

use leaseline_engine::sim::id::FencingToken;
use leaseline_engine::sim::protocol::Reason;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::history::Operation;

use super::ResourceTrack;
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{Anchor, Label, LabelRequest, Placement, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Hatch, Shape};
use crate::view::interaction::control::Target;

/// The thickness of the fence below the data.
pub(super) const LOWER_SIDE: Px = px(6);

/// A step in the chart's line, which lasts until the next one.
#[derive(Clone, Copy)]
struct Step {
    at: Instant,
    token: FencingToken,
}

impl ResourceTrack {
    /// Draws the highest token seen.
    pub(super) fn draw_chart(&self, canvas: &mut Canvas<'_>) {
        let frame = canvas.frame;
        let visible = frame.visible_range();
        let steps = self.fence_steps(canvas);
        let chart = Span::new(self.levels.top(), self.floor);
        canvas.set_rail(Target::Fence(self.process), chart.center());

        // Each step adds two points, so `line` is empty only if `steps` is.
        let mut line = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            let end = steps.get(index + 1).map_or(visible.to, |next| next.at);
            let level = self.levels.y(step.token);
            line.extend([step.at, end].map(|at| Point::new(frame.x(at), level)));
        }
        // Keep labels off the line.
        for &[from, to] in line.array_windows() {
            canvas.placer.block(Area::between(from, to).grown(px(1)));
        }

        if !steps.is_empty() {
            self.shade_fence(canvas, &steps, &line);
            self.label_each_step(canvas, &steps);
        }
        canvas.add(Depth::Bars, Shape::polyline(line, "step"));
    }

    /// Repeats below the data each step of the fence that stops one of `ops`, which come from below.
    pub(super) fn draw_lower_side<'a>(
        &self,
        canvas: &mut Canvas<'_>,
        ops: impl Iterator<Item = &'a Operation> + Clone,
    ) {
        let frame = canvas.frame;
        let steps = self.fence_steps(canvas);
        let y_span = Span::with_length(self.band.end, LOWER_SIDE);
        for (index, step) in steps.iter().enumerate() {
            let end = steps.get(index + 1).map_or(frame.until, |next| next.at);
            let is_stopped = |op: &Operation| {
                op.reason == Some(Reason::StaleToken)
                    && op.highest_before == step.token
                    && (step.at..=end).contains(&op.decided_at)
            };
            let range = TimeRange::new(step.at, end);
            if ops.clone().any(is_stopped)
                && let Some(area) = frame.area(range, y_span)
            {
                let edge = frame.line(range, y_span.end);
                canvas.add(Depth::Shading, Shape::hatched(area, Hatch::Fence, ""));
                canvas.add(Depth::Bars, Shape::lines([edge], "step"));
                canvas.placer.block(area.grown(px(1)));
            }
        }
    }

    /// Returns the changes of the fence so far.
    fn fence_steps(&self, canvas: &Canvas<'_>) -> Vec<Step> {
        // Only the first decision reveals the token with which the fence started.
        let complete = canvas.options.complete_run.unwrap_or(canvas.run);
        let fences = complete.report.history.fences(self.process).iter();
        fences
            .take_while(|fence| fence.since <= canvas.frame.until)
            .map(|fence| Step { at: fence.since, token: fence.highest })
            .collect()
    }

    /// Hatches the area between the fence's `line` and the floor.
    fn shade_fence(&self, canvas: &mut Canvas<'_>, steps: &[Step], line: &[Point]) {
        let frame = canvas.frame;
        for (index, step) in steps.iter().enumerate() {
            // The fence stays at least this high until the resource forgets it.
            let decrease = steps[index..].iter().find(|later| later.token < step.token);
            let end = decrease.map_or(frame.scale.end(), |lower| frame.x(lower.at));
            let x_span = Span::new(frame.x(step.at), end);
            let y_span = Span::new(self.levels.y(step.token), self.floor);
            canvas.register_shading(Area::from_spans(x_span, y_span), "on-fence");
        }

        let (floor_start, floor_end) = frame.line(frame.visible_range(), self.floor);
        let points = [line, &[floor_end, floor_start]].concat();
        let hatch = Some(Hatch::Fence);
        canvas.add(Depth::Shading, Shape::Polyline { points, class: "".into(), hatch });
    }

    /// Names the fence in the gutter, and writes the token on each of its steps.
    fn label_each_step(&self, canvas: &mut Canvas<'_>, steps: &[Step]) {
        let frame = canvas.frame;
        let noun = canvas.token_name();
        let settings = &canvas.run.plan.resources[canvas.info.resource_index(self.process)];
        let in_gutter = Point::new(frame.margin(), self.floor - px(7));
        canvas.add(Depth::Text, Label::new("Fence", in_gutter, Anchor::Start, Tone::FenceStrong));

        let chart = Span::new(self.lane.start, self.floor);
        for (index, &Step { at, token }) in steps.iter().enumerate() {
            let end = steps.get(index + 1).map_or(frame.until, |next| next.at);
            let Some(mut within) = frame.area(TimeRange::new(at, end), chart) else { continue };
            // A step that has only just begun has no room for its number yet.
            if frame.now() == Some(end) {
                within.w = frame.scale.end() - within.x;
            }

            // A fence at zero rejects nothing.
            let is_raised = token != FencingToken(0);
            let tone = if is_raised { Tone::FenceStrong } else { Tone::Fence };
            let texts = if is_raised {
                vec![self.levels.text(token.0)]
            } else if index > 0 {
                texts!["fence forgotten", "forgotten"]
            } else if settings.fence_on_reads {
                texts!["no {noun} seen yet"]
            } else {
                texts!["no write yet"]
            };

            // Try two rows below the step's line, and then one above it. Offsets are in pixels.
            let start = Point::new(within.x, self.levels.y(token));
            let row = |dy| [14, 5, 40, 80].map(|dx| Placement::near(start, dx, dy, Anchor::Start));
            let request = LabelRequest::new(texts, tone, [17, 12, -5].map(row).concat(), within);
            canvas.queue_label_request(Priority::Outcome, request);
        }
    }
}
