//! A chart of tokens over time.
//!
//! If the resource checks tokens, the chart shows its *fence*: the highest token seen so far.
//! Writes with a lower token are rejected.

use leaseline::sim::id::FencingToken;
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::{Instant, TimeRange};

use super::{ResourceTrack, writes};
use crate::view::control::Target;
use crate::view::{
    Anchor, Area, Canvas, Depth, Label, LabelRequest, Placement, Point, Priority, Shape, Site,
    Tone, center, px,
};

/// A step in the chart's line: its time and the new token.
type Step = (Instant, FencingToken);

impl ResourceTrack {
    /// Draws the highest token seen or, without a fence, the highest token accepted.
    pub(super) fn draw_chart(&self, canvas: &mut Canvas<'_>) {
        let is_fenced = self.is_fenced;
        let Canvas { frame, history, metrics, .. } = *canvas;
        let levels = &self.levels;
        let visible = frame.visible_range();
        let mut steps = Vec::new();
        if is_fenced {
            // Only the first decision reveals the token with which the fence started.
            let complete = canvas.options.complete_run.unwrap_or(canvas.run);
            let fences = complete.report.history.fences(self.process).iter();
            let fences = fences.take_while(|fence| fence.since <= frame.until);
            steps.extend(fences.map(|fence| (fence.since, fence.highest)));
        } else {
            for write in writes(history, self.process).filter(|op| op.outcome == Outcome::Accepted)
            {
                let token = levels.token_of(history, write);
                if steps.last().is_none_or(|(_, highest)| *highest < token) {
                    steps.push((write.decided_at, token));
                }
            }
        }
        canvas.set_rail(Target::Fence(self.process), center((levels.top(), self.floor)));
        let mut line = Vec::new();
        for (index, &(from, token)) in steps.iter().enumerate() {
            let to = steps.get(index + 1).map_or(visible.to, |next| next.0);
            let level = levels.across(token);
            line.extend([from, to].map(|at| frame.orientation.point(frame.along(at), level)));
            if is_fenced {
                // The fence stays at least this high until the resource forgets it.
                let decrease = steps[index..].iter().find(|(_, later)| *later < token);
                let along = (
                    frame.along(from),
                    decrease.map_or(frame.scale.end(), |(at, _)| frame.along(*at)),
                );
                canvas.mark_shaded(frame.orientation.area(along, (level, self.floor)), "on-fence");
            }
        }
        for pair in line.windows(2).filter(|_| metrics.confines_labels) {
            canvas.placer.block(Area::between(pair[0], pair[1]).grown(px(if self.is_simple {
                1
            } else {
                2
            })));
        }
        if is_fenced && !steps.is_empty() {
            let (start, end) = frame.line(visible, self.floor);
            let points = [&line[..], &[end, start]].concat();
            let hatch = Some(metrics.fence_hatch);
            canvas.add(Depth::Shading, Shape::Polyline { points, class: "".into(), hatch });
            if canvas.is_simple() {
                self.label_each_step(canvas, &steps);
            } else {
                self.explain_fence(canvas, &steps, line[0]);
            }
        }
        canvas.add(Depth::Bars, Shape::polyline(line, if is_fenced { "step" } else { "no-fence" }));
        for (token, across) in levels.ticks().filter(|_| !self.is_simple) {
            canvas.add(Depth::Shading, Shape::lines([frame.line(visible, across)], "level"));
            canvas
                .add(Depth::Text, canvas.strategy.level_label(frame, across, &levels.text(token)));
        }
    }

    /// Labels the start of the fence and its most important change.
    fn explain_fence(&self, canvas: &mut Canvas<'_>, steps: &[Step], start: Point) {
        let frame = canvas.frame;
        let levels = &self.levels;
        let noun = canvas.token_name();
        canvas.queue_label(
            Priority::State,
            Site::FenceStart(start),
            Tone::Fence,
            texts!["highest {noun} seen"],
        );
        // Label the last restart that lowered the fence, or else the last rise.
        let decrease = steps.windows(2).rfind(|pair| pair[1].1 < pair[0].1);
        if let [.., (_, before), (at, token)] = *decrease.unwrap_or(steps)
            && frame.shows(at)
        {
            let texts = if token < before {
                texts!["a restart: the fence forgets {before}", "fence lost"]
            } else {
                texts![
                    "the fence rises to {token}: lower {noun}s are now rejected",
                    "the fence rises to {token}",
                    "fence: {token}",
                ]
            };
            let site = Site::FenceRise(frame.point(at, levels.across(token)));
            canvas.queue_label(Priority::Outcome, site, Tone::FenceStrong, texts);
        }
    }

    /// Names the fence in the gutter, and writes the token on each of its steps.
    fn label_each_step(&self, canvas: &mut Canvas<'_>, steps: &[Step]) {
        let frame = canvas.frame;
        let noun = canvas.token_name();
        let settings = &canvas.run.plan.resources[canvas.info.resource_index(self.process)];
        let at = Point::new(frame.margin(), self.floor - px(7));
        canvas.add(Depth::Text, Label::new("Fence", at, Anchor::Start, Tone::FenceStrong));
        for (index, &(from, token)) in steps.iter().enumerate() {
            let range =
                TimeRange::new(from, steps.get(index + 1).map_or(frame.until, |next| next.0));
            let Some(within) = frame.area(range, (self.lane.0, self.floor)) else { continue };
            let start = Point::new(within.x, self.levels.across(token));
            let text = self.levels.text(token.0);
            let (tone, texts) = match (token.0, index) {
                (0, 0) if !settings.fence_on_reads => (Tone::Fence, texts!["no write yet"]),
                (0, 0) => (Tone::Fence, texts!["no {noun} seen yet"]),
                (0, _) => (Tone::Fence, texts!["fence forgotten", "forgotten"]),
                _ => (Tone::FenceStrong, vec![text]),
            };
            let row = |dy| [14, 5, 40, 80].map(|dx| Placement::near(start, dx, dy, Anchor::Start));
            let placements = [17, 12, -5].map(row).concat();
            canvas.queue_label_request(
                Priority::Outcome,
                LabelRequest::new(texts, tone, placements, within),
            );
        }
    }
}
