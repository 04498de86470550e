//! A chart of tokens over time.
//!
//! If the resource checks tokens, the chart shows its *fence*: the highest token seen so far.
//! Writes with a lower token are rejected. The fence is a line of steps, with one *level* for each
//! token. The area between that line and the *floor* of the chart is hatched.

use leaseline::sim::id::FencingToken;
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::history::History;

use super::{ResourceTrack, writes};
use crate::view::control::Target;
use crate::view::{
    Anchor, Area, Canvas, Depth, Label, LabelRequest, Placement, Point, Priority, Shape, Site,
    Span, Tone, px,
};

/// A step in the chart's line, which lasts until the next one.
#[derive(Clone, Copy)]
struct Step {
    at: Instant,
    token: FencingToken,
}

impl ResourceTrack {
    /// Draws the highest token seen or, without a fence, the highest token accepted.
    pub(super) fn draw_chart(&self, canvas: &mut Canvas<'_>) {
        let Canvas { frame, history, metrics, strategy, .. } = *canvas;
        let visible = frame.visible_range();
        let steps =
            if self.is_fenced { self.fence_steps(canvas) } else { self.accepted_steps(history) };
        let chart = Span::new(self.levels.top(), self.floor);
        canvas.set_rail(Target::Fence(self.process), chart.center());

        // Each step adds two points, so `line` is empty only if `steps` is.
        let mut line = Vec::new();
        for (index, step) in steps.iter().enumerate() {
            let end = steps.get(index + 1).map_or(visible.to, |next| next.at);
            let level = self.levels.across(step.token);
            line.extend([step.at, end].map(|at| frame.orientation.point(frame.along(at), level)));
        }
        // Keep labels off the line.
        if metrics.confines_labels {
            let clearance = if self.is_simple { px(1) } else { px(2) };
            for &[from, to] in line.array_windows() {
                canvas.placer.block(Area::between(from, to).grown(clearance));
            }
        }

        if self.is_fenced && !steps.is_empty() {
            self.shade_fence(canvas, &steps, &line);
            if self.is_simple {
                self.label_each_step(canvas, &steps);
            } else {
                self.explain_fence(canvas, &steps, line[0]);
            }
        }
        let class = if self.is_fenced { "step" } else { "no-fence" };
        canvas.add(Depth::Bars, Shape::polyline(line, class));

        if !self.is_simple {
            for (token, across) in self.levels.ticks() {
                canvas.add(Depth::Shading, Shape::lines([frame.line(visible, across)], "level"));
                let label = strategy.level_label(frame, across, &self.levels.text(token));
                canvas.add(Depth::Text, label);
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

    /// Returns a step for each accepted write whose token is the highest so far.
    fn accepted_steps(&self, history: &History) -> Vec<Step> {
        let mut steps = Vec::<Step>::new();
        for write in writes(history, self.process).filter(|op| op.outcome == Outcome::Accepted) {
            let token = self.levels.token_of(history, write);
            if steps.last().is_none_or(|highest| highest.token < token) {
                steps.push(Step { at: write.decided_at, token });
            }
        }
        steps
    }

    /// Hatches the area between the fence's `line` and the floor.
    fn shade_fence(&self, canvas: &mut Canvas<'_>, steps: &[Step], line: &[Point]) {
        let frame = canvas.frame;
        for (index, step) in steps.iter().enumerate() {
            // The fence stays at least this high until the resource forgets it.
            let decrease = steps[index..].iter().find(|later| later.token < step.token);
            let end = decrease.map_or(frame.scale.end(), |lower| frame.along(lower.at));
            let along = Span::new(frame.along(step.at), end);
            let across = Span::new(self.levels.across(step.token), self.floor);
            canvas.mark_shaded(frame.orientation.area(along, across), "on-fence");
        }

        let (floor_start, floor_end) = frame.line(frame.visible_range(), self.floor);
        let points = [line, &[floor_end, floor_start]].concat();
        let hatch = Some(canvas.metrics.fence_hatch);
        canvas.add(Depth::Shading, Shape::Polyline { points, class: "".into(), hatch });
    }

    /// Labels the start of the fence and its most important change.
    fn explain_fence(&self, canvas: &mut Canvas<'_>, steps: &[Step], start: Point) {
        let frame = canvas.frame;
        let noun = canvas.token_name();
        let texts = texts!["highest {noun} seen"];
        canvas.queue_label(Priority::State, Site::FenceStart(start), Tone::Fence, texts);

        // Label the last restart that lowered the fence, or else the last rise.
        let last_drop = steps.array_windows().rfind(|[before, after]| after.token < before.token);
        let last_change = steps.last_chunk::<2>();
        let Some(&[before, after]) = last_drop.or(last_change) else { return };
        let Step { at, token } = after;
        if !frame.shows(at) {
            return;
        }
        let texts = if token < before.token {
            let forgotten = before.token;
            texts!["a restart: the fence forgets {forgotten}", "fence lost"]
        } else {
            texts![
                "the fence rises to {token}: lower {noun}s are now rejected",
                "the fence rises to {token}",
                "fence: {token}",
            ]
        };
        let site = Site::FenceRise(frame.point(at, self.levels.across(token)));
        canvas.queue_label(Priority::Outcome, site, Tone::FenceStrong, texts);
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
            let Some(within) = frame.area(TimeRange::new(at, end), chart) else { continue };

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
            let start = Point::new(within.x, self.levels.across(token));
            let row = |dy| [14, 5, 40, 80].map(|dx| Placement::near(start, dx, dy, Anchor::Start));
            let request = LabelRequest::new(texts, tone, [17, 12, -5].map(row).concat(), within);
            canvas.queue_label_request(Priority::Outcome, request);
        }
    }
}
