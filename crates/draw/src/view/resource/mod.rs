//! A resource's lane: a chart of tokens over time, with a sign for each operation.
//!
//! If the resource checks tokens, the chart shows its *fence*: the highest token seen so far.
//! Writes with a lower token are rejected.

mod labels;
mod levels;

use leaseline::id::{FencingToken, ProcessId};
use leaseline::protocol::Outcome;
use leaseline::resource::Check;
use leaseline::time::TimeRange;
use leaseline::trace::history::{History, Operation};
use leaseline::trace::{RunInfo, describe};

use super::{
    Appearance, Area, Canvas, Depth, Figure, FoldKind, Heading, Metrics, Orientation, Point,
    Priority, Px, Shape, Sign, Site, Span, Subject, Tone, center, fault, fold, px,
};

pub(super) use levels::Levels;

/// The geometry of a resource's lane.
pub(super) struct ResourceTrack {
    pub process: ProcessId,
    pub lane: Span,
    pub levels: Levels,
    /// The position, below the lowest token, at which the shading under the fence ends.
    floor: Px,
    /// The band of stored values, which replaces the chart if there are no tokens.
    values: Option<Span>,
}

impl ResourceTrack {
    pub(super) fn new(
        info: &RunInfo,
        process: ProcessId,
        mut levels: Levels,
        start: Px,
        metrics: &Metrics,
        orientation: Orientation,
    ) -> Self {
        if levels.len() == 0 && info.keeps_one_value(process) {
            let [before, gap, band, after] = metrics.values.map(px);
            let line = start + before;
            levels.arrange(line, line, Px::ZERO);
            let values = (line + gap, line + gap + band);
            let lane = (start, values.1 + after);
            return Self { process, lane, levels, floor: line, values: Some(values) };
        }
        let [before, spacing, max, after] = metrics.chart;
        let extent = ((levels.len().max(2) as i32 - 1) * spacing).min(max);
        let lane = (start, start + px(before + extent + after));
        let label = orientation.across(Point::new(levels.width(), px(9)));
        let first = lane.0 + px(before).max(label.half());
        let last = (lane.1 - px(after).max(label.half())).max(first);
        let (low, high, floor) = if metrics.chart_inverted {
            (last, first, lane.1 - px(after / 3))
        } else {
            (first, last, lane.0 + px(3))
        };
        levels.arrange(low, high, label + px(5));
        Self { process, lane, levels, floor, values: None }
    }

    pub(super) fn draw(&self, canvas: &mut Canvas<'_>) {
        let Canvas { frame, info, history, .. } = *canvas;
        let resource = self.process;
        let is_fenced = canvas.shows_tokens(resource)
            && info.compares_tokens(resource)
            && !self.levels.ordinals;
        let checks =
            describe::resource_checks(info.checks(resource)).replace("token", canvas.token_name());
        let summary = format!("{}: {checks}", describe::heading(info, resource));
        let heading = canvas.heading(resource, self.lane, center(self.lane) - px(6), vec![checks]);
        let heading = Heading { reserved_width: self.levels.width() + px(10), ..heading };
        let first = writes(history, resource).next().filter(|_| !is_fenced);
        let line = first.map_or(center(self.lane), |write| self.level(history, write));
        canvas.begin_lane(resource, info.name(resource), line, heading, summary);
        canvas.separator();
        fault::draw(canvas, resource);
        fold::draw(canvas, info.name(resource), |canvas, fold| {
            let is_here = fold.bracket.to == resource && fold.bracket.result == FoldKind::Written;
            canvas.operation(fold.first).filter(|_| is_here).map(|op| self.level(history, op))
        });

        let reads =
            history.reads.iter().filter(|op| op.resource == resource && op.sent_record.is_some());
        let mut signs = Vec::new();
        for op in writes(history, resource).chain(reads).filter(|op| frame.shows(op.decided_at)) {
            if !op.sent_record.is_some_and(|sent| canvas.folds.hides(sent)) {
                let at = frame.point(op.decided_at, self.level(history, op));
                operation(canvas, op, at);
                labels::outcome(canvas, op, at);
                signs.push((at, op));
            }
        }
        match self.values {
            Some(band) => self.stored_values(canvas, band),
            None => labels::values(canvas, signs),
        }
        if canvas.shows_tokens(resource) {
            self.chart(canvas, is_fenced);
        }
        if !is_fenced && canvas.layout.layers.remarks {
            let texts = match info.checks(resource)[0] {
                Check::None => texts!["no fence: every write is applied", "no fence"],
                Check::External => {
                    texts!["no fence is possible: every write is applied", "no fence"]
                }
                _ => Vec::new(),
            };
            canvas.label(Priority::State, Site::Lane(self.lane), Tone::Faint, texts);
        }
    }

    /// Returns the position of an operation across the time axis.
    pub(super) fn level(&self, history: &History, op: &Operation) -> Px {
        self.levels.across(self.levels.token_of(history, op))
    }

    /// Returns the position at which an arrow from a client's line at `from` meets the lane.
    pub(super) fn port(&self, history: &History, op: Option<&Operation>, from: Px) -> Px {
        op.map_or(from.clamp(self.lane.0, self.lane.1), |op| self.level(history, op))
    }

    /// Draws the highest token seen or, without a fence, the highest token accepted.
    fn chart(&self, canvas: &mut Canvas<'_>, is_fenced: bool) {
        let Canvas { frame, history, metrics, .. } = *canvas;
        let (levels, visible) = (&self.levels, frame.scale.range());
        let mut steps = Vec::new();
        if is_fenced {
            let fences = history.fences(self.process).iter();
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
        let mut line = Vec::new();
        for (index, &(from, token)) in steps.iter().enumerate() {
            let to = steps.get(index + 1).map_or(visible.to, |next| next.0);
            let level = levels.across(token);
            line.extend([from, to].map(|at| frame.orientation.point(frame.along(at), level)));
            if is_fenced {
                // The fence stays at least this high until the resource forgets it.
                let drop = steps[index..].iter().find(|(_, later)| *later < token);
                let along =
                    (frame.along(from), drop.map_or(frame.scale.end(), |(at, _)| frame.along(*at)));
                canvas.shade(frame.orientation.area(along, (level, self.floor)), "on-fence");
            }
        }
        for pair in line.windows(2).filter(|_| metrics.strict_lanes) {
            canvas.placer.block(Area::between(pair[0], pair[1]).grown(px(2)));
        }
        if is_fenced && !steps.is_empty() {
            let (start, end) = frame.line(visible, self.floor);
            let (points, hatch) = ([&line[..], &[end, start]].concat(), Some(metrics.fence_hatch));
            canvas.add(Depth::Shading, Shape::Polyline { points, class: "".into(), hatch });
            let noun = canvas.token_name();
            canvas.label(
                Priority::State,
                Site::FenceStart(line[0]),
                Tone::Fence,
                texts!["highest {noun} seen"],
            );
            // Label the last restart that lowered the fence, or else the last rise.
            let drop = steps.windows(2).rfind(|pair| pair[1].1 < pair[0].1);
            if let [.., (_, before), (at, token)] = *drop.unwrap_or(&steps)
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
                canvas.label(Priority::Outcome, site, Tone::FenceStrong, texts);
            }
        }
        canvas.add(Depth::Bars, Shape::polyline(line, if is_fenced { "step" } else { "no-fence" }));
        for (token, across) in levels.ticks() {
            canvas.add(Depth::Shading, Shape::lines([frame.line(visible, across)], "level"));
            canvas
                .add(Depth::Text, canvas.strategy.level_label(frame, across, &levels.text(token)));
        }
    }

    /// Draws each accepted value until it is overwritten.
    fn stored_values(&self, canvas: &mut Canvas<'_>, band: Span) {
        let (frame, name) = (canvas.frame, canvas.info.name(self.process));
        let accepted =
            writes(canvas.history, self.process).filter(|op| op.outcome == Outcome::Accepted);
        let ends = accepted.clone().skip(1).map(|next| next.decided_at).chain([frame.until]);
        let balances = canvas.history.balances(self.process);
        for (write, end) in accepted.zip(ends) {
            let Some(area) = frame.area(TimeRange::new(write.decided_at, end), band) else {
                continue;
            };
            let appearance = Appearance::for_client(write.client);
            let mut shapes = vec![Shape::rect(area, appearance.tint())];
            let count = balances.partition_point(|balance| balance.write <= Some(write.record));
            let value = match canvas.info.numeric(self.process).zip(balances[..count].last()) {
                Some((numeric, balance)) => numeric.format(balance.actual),
                None => write.value.clone(),
            };
            let label = labels::wrapped(&value, area, Tone::Holder(appearance.hue));
            if let Some(label) = &label {
                canvas.placer.block(label.area());
            }
            shapes.extend(label.iter().flat_map(|label| label.lines()).map(Shape::Text));
            let (from, to) = (frame.time(write.decided_at), frame.time(end));
            let title = format!("{name} holds “{value}”, from {from} to {to}");
            canvas.add(Depth::Bars, Figure::new(shapes).title(title));
        }
    }
}

fn writes(history: &History, resource: ProcessId) -> impl Iterator<Item = &Operation> + Clone {
    history.writes.iter().filter(move |write| write.resource == resource)
}

/// Returns the highest token accepted before `op`, even if the resource ignores tokens.
pub(super) fn highest_accepted(history: &History, op: &Operation) -> Option<FencingToken> {
    let earlier = writes(history, op.resource).take_while(|write| write.record < op.record);
    earlier.filter(|write| write.outcome == Outcome::Accepted).filter_map(|write| write.token).max()
}

/// Draws the sign of a read or write.
pub(super) fn operation(canvas: &mut Canvas<'_>, op: &Operation, at: Point) {
    let Operation { decided_at: decided, outcome, stale, late, .. } = *op;
    let (kind, radius, sign) = match Sign::from_operation(&canvas.run.report, op) {
        sign if op.is_write => ("write", px(8), sign),
        Sign::Accepted => ("read", px(6), Sign::Read),
        sign => ("read", px(6), sign),
    };
    canvas.placer.block(Area::around(at, radius + px(1)));

    let client = canvas.info.name(op.client);
    let mut title = format!("{}: {client}'s {kind}", canvas.frame.time(decided));
    let token = op.token.filter(|_| canvas.shows_tokens(op.resource));
    title.extend(token.map(|token| format!(" with {} {token}", canvas.token_name())));
    title += &format!(": {}", outcome.keyword());
    title.extend(op.reason.map(|reason| format!(", {}", reason.keyword())));
    if let Some(harm) = canvas.run.report.harm(op.record) {
        title += &format!(" ({})", harm.cost);
    } else if stale {
        title += " (stale: a later holder's operation was already accepted)";
    } else if late {
        title += " (late: its grant had ended)";
    }
    title.extend(op.is_write.then(|| format!(": “{}”", op.value)));

    let figure = Figure::new(vec![Shape::Sign { at, radius, sign }])
        .subject(Subject::Operation { at, decided, outcome, sign, stale, late })
        .test_id(format!("{kind}-{client}-{}", operation_id(canvas, op)));
    canvas.add(Depth::Marks, figure.title(title).record(op.record));
}

/// Identifies an operation among its client's reads or writes.
fn operation_id(canvas: &Canvas<'_>, op: &Operation) -> String {
    let Some(request) = op.sent_record.and_then(|sent| canvas.history.message(sent)) else {
        let reads = canvas.history.reads.iter().filter(|read| read.client == op.client);
        let local = reads.filter(|read| read.sent_record.is_none() && read.record <= op.record);
        return format!("own-{}", local.count());
    };
    let mut id = request.name.n.to_string();
    if request.name.attempt > 1 {
        id += &format!(".try{}", request.name.attempt);
    }
    if canvas.operation(request.record).is_some_and(|first| first.record < op.record) {
        id += ".again";
    }
    id
}
