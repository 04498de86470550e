//! The marks that show the outcome of each read and write.
//!
//! In the Simple view, a mark stands where its arrow meets the resource's lane, and has a short
//! label beside it. The Detailed view positions its marks itself and shares only [`draw_operation`]
//! and [`dot`].

use leaseline::check::FindingId;
use leaseline::report::Harm;
use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{Outcome, Reason};
use leaseline::trace::history::Operation;

use super::{DataDisplay, ResourceTrack};
use crate::view::Anchor::{End, Middle, Start};
use crate::view::{
    Appearance, Area, CENTER_TO_BASELINE, Canvas, Depth, Figure, LabelRequest, Placement, Point,
    Priority, Px, Shape, Sign, Span, Subject, Tone, px,
};

/// The radius of a mark in the Simple view.
pub(in crate::view) const RADIUS: Px = px(8);

/// The radius of an accepted write's mark where full-size marks would cover each other.
const CROWDED_RADIUS: Px = px(4);
/// The distance below which marks with the same label form a series.
const SERIES_SPACING: Px = px(100);

/// Returns whether an operation's arrow ends in a mark. A read that succeeds needs none.
pub(super) fn has_mark(op: &Operation) -> bool {
    op.is_write || op.outcome != Outcome::Accepted || op.stale
}

impl ResourceTrack {
    /// Marks operations in the Simple view. `is_below` returns whether a client's lane is below the
    /// resource's.
    pub(super) fn draw_simple_marks<'a>(
        &self,
        canvas: &mut Canvas<'_>,
        ops: impl Iterator<Item = &'a Operation>,
        is_below: impl Fn(ProcessId) -> bool,
    ) {
        let Canvas { run, frame, .. } = *canvas;
        let texts_of = |canvas: &Canvas<'_>, op| {
            self.mark_texts(canvas, op, Sign::from_operation(&run.report, op))
        };
        let has_rows = self.rows().is_some();
        let mut ops = ops.peekable();
        while let Some(op) = ops.next() {
            let mut texts = texts_of(canvas, op);
            let continues = ops.peek().is_some_and(|next| {
                let distance = frame.distance(op.decided_at, next.decided_at);
                let is_close = Px::ZERO <= distance && distance < SERIES_SPACING;
                next.client == op.client && is_close && texts_of(canvas, next) == texts
            });
            // Only the last mark of a series has room beside it, unless each has its own row.
            if continues && !has_rows {
                texts.clear();
            }
            self.draw_simple_mark(canvas, op, is_below(op.client), texts);
        }
    }

    /// Draws one mark and queues its label. `is_below` is whether the arrow comes from below.
    fn draw_simple_mark(
        &self,
        canvas: &mut Canvas<'_>,
        op: &Operation,
        is_below: bool,
        texts: Vec<String>,
    ) {
        let Canvas { run, frame, .. } = *canvas;
        let sign = Sign::from_operation(&run.report, op);
        let at = frame.point(op.decided_at, self.mark_position(op, is_below));
        if !has_mark(op) {
            // An invisible circle still provides the tooltip.
            return add_mark(canvas, op, at, sign, Shape::circle(at, RADIUS, "reach"));
        }

        let is_crowded = sign == Sign::Accepted && canvas.has_mark_near(at, RADIUS + RADIUS);
        let radius = if is_crowded { CROWDED_RADIUS } else { RADIUS };
        canvas.placer.block(Area::around(at, radius + px(1)));
        add_mark(canvas, op, at, sign, Shape::Sign { at, radius, sign });

        let (tone, priority) = match sign {
            Sign::Harmful => (Tone::BadStrong, Priority::Outcome),
            Sign::Rejected => (Tone::FenceStrong, Priority::Outcome),
            Sign::Deduplicated => (Tone::Fence, Priority::Outcome),
            _ if op.late => (Tone::Strong, Priority::State),
            _ => (Tone::Plain, Priority::Repetition),
        };
        let placements = self.mark_placements(op, at, is_below);
        let to_right_edge = Span::new(frame.scale.start(), frame.size.x - px(2));
        let within = frame.orientation.area(to_right_edge, frame.lanes);
        let request = LabelRequest { texts, tone, placements, within, max_crossings: 0 };
        canvas.queue_label_request(priority, request);
    }

    /// Returns the alternative labels of a mark.
    fn mark_texts(&self, canvas: &Canvas<'_>, op: &Operation, sign: Sign) -> Vec<String> {
        let verb = canvas.info.effect_verb(self.process);
        let remark = timing_remark(canvas, op);

        match (sign, canvas.run.report.harm(op.record)) {
            (Sign::Harmful, Some(harm)) => self.harm_texts(canvas, op, harm),
            (Sign::Harmful, None) => texts!["stale"],
            (Sign::Rejected, _) if matches!(self.data, DataDisplay::Dots) => {
                let client = canvas.info.name(op.client);
                texts!["{client} is rejected", "rejected"]
            }
            (Sign::Rejected, _) => with_remark(remark, rejection_texts(canvas, op)),
            (Sign::Deduplicated, _) => texts!["skipped"],
            _ if let Some(remark) = remark => texts!["{remark}, but accepted", "{remark}"],
            _ if matches!(self.data, DataDisplay::Effects(_)) => texts!["{verb}"],
            _ => Vec::new(),
        }
    }

    /// Returns the alternative labels of an operation that did `harm`.
    fn harm_texts(&self, canvas: &Canvas<'_>, op: &Operation, harm: &Harm) -> Vec<String> {
        if harm.finding == FindingId::DuplicateEffect && op.addition.is_none() {
            let verb = canvas.info.effect_verb(self.process);
            return texts!["{verb} again", "again"];
        }

        let remark = timing_remark(canvas, op);
        // The entry of a log is labeled by its timing rather than by its cost.
        if matches!(self.data, DataDisplay::Entries)
            && let Some(timing) = op.timing()
        {
            return match remark {
                Some(_) => texts!["{timing}, but accepted", "{timing}"],
                None => texts!["{timing}"],
            };
        }

        let mut texts = with_remark(remark, vec![harm.cost.clone()]);
        texts.extend(op.timing().map(str::to_owned));
        texts
    }

    /// Returns the candidate positions of the label of a mark at `at`.
    fn mark_placements(&self, op: &Operation, at: Point, is_below: bool) -> Vec<Placement> {
        // The numbers are offsets in pixels from the mark to the label's baseline.
        let toward_client = if is_below { 1 } else { -1 };
        let sides = |dy| Placement::either_side(at, 13, dy);
        if self.is_on_row(op) {
            // The side opposite the arrow is free even if other marks are close.
            let dy = CENTER_TO_BASELINE.whole_pixels() - 17 * toward_client;
            let opposite = Placement::near(at, 0, dy, Middle);
            return [-5, 14].into_iter().flat_map(sides).chain([opposite]).collect();
        }

        // Start level with the mark, and then move toward the client.
        let rows = [0, 9, 22].map(|dy| 3 + dy * toward_client);
        // The far side of the lane is the last resort.
        let far_baseline = if is_below { self.lane.start - px(6) } else { self.lane.end + px(14) };
        let far_side = Point::new(at.x, far_baseline);
        let far = [Placement::near(far_side, -8, 0, Start), Placement::near(far_side, 24, 0, End)];
        rows.into_iter().flat_map(sides).chain(far).collect()
    }

    /// Returns whether an operation is marked on a line rather than at the edge of a cell.
    pub(super) const fn is_on_row(&self, op: &Operation) -> bool {
        op.is_write && matches!(self.data, DataDisplay::Effects(_) | DataDisplay::Dots)
    }

    /// Returns the position at which an operation's arrow ends in the Simple view.
    pub(super) fn mark_position(&self, op: &Operation, is_below: bool) -> Px {
        let gap = if has_mark(op) { RADIUS + px(1) } else { Px::ZERO };
        match &self.data {
            DataDisplay::Effects(rows) if op.is_write => rows.across(self.band, op),
            DataDisplay::Dots => self.band.center(),
            _ if is_below => self.band.end + gap,
            // A write with a stale token stops on top of the fence.
            _ if self.has_chart && op.reason == Some(Reason::StaleToken) => {
                self.levels.across(op.highest_before) - gap
            }
            _ => self.band.start - gap,
        }
    }
}

/// Returns "stale" or "late" if that applies to an operation and the layout shows remarks. Lessons
/// hide them, and introduce these words one at a time in their own text.
fn timing_remark(canvas: &Canvas<'_>, op: &Operation) -> Option<&'static str> {
    op.timing().filter(|_| canvas.layout.layers.remarks)
}

/// Puts `remark` before each text, and keeps the shortest text without it as the last resort.
fn with_remark(remark: Option<&str>, texts: Vec<String>) -> Vec<String> {
    let Some(remark) = remark else { return texts };
    let longer = texts.iter().map(|text| format!("{remark}, {text}"));
    longer.chain(texts.last().cloned()).collect()
}

/// Returns the alternative labels of a rejected operation.
fn rejection_texts(canvas: &Canvas<'_>, op: &Operation) -> Vec<String> {
    let token = op.token.filter(|_| canvas.shows_tokens(op.resource));
    let fence = op.highest_before;
    match (op.reason, token) {
        (Some(Reason::StaleToken), Some(token)) => {
            texts!["{token} < {fence}: rejected", "rejected"]
        }
        (Some(Reason::VersionChanged), _) => texts!["old version: rejected", "rejected"],
        (Some(Reason::NoToken), _) => texts!["no token: rejected", "rejected"],
        _ => texts!["rejected"],
    }
}

/// Returns a dot in the color of an operation's client.
pub(super) const fn dot(op: &Operation, at: Point, radius: Px) -> Shape {
    Shape::Circle { at, radius, class: Appearance::for_client(op.client).solid() }
}

/// Draws the sign of a read or write.
pub(in crate::view) fn draw_operation(canvas: &mut Canvas<'_>, op: &Operation, at: Point) {
    const WRITE_RADIUS: Px = px(8);
    const READ_RADIUS: Px = px(6);

    let radius = if op.is_write { WRITE_RADIUS } else { READ_RADIUS };
    let sign = match Sign::from_operation(&canvas.run.report, op) {
        Sign::Accepted if !op.is_write => Sign::Read,
        sign => sign,
    };
    canvas.placer.block(Area::around(at, radius + px(1)));
    add_mark(canvas, op, at, sign, Shape::Sign { at, radius, sign });
}

/// Adds an operation's mark with its tooltip.
fn add_mark(canvas: &mut Canvas<'_>, op: &Operation, at: Point, sign: Sign, mark: Shape) {
    let Operation { decided_at, outcome, stale, late, .. } = *op;
    let kind = if op.is_write { "write" } else { "read" };
    let client = canvas.info.name(op.client);
    let mut title = format!("{}: {client}'s {kind}", canvas.frame.time(decided_at));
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

    let figure = Figure::new(vec![mark])
        .subject(Subject::Operation { at, decided_at, outcome, sign, stale, late })
        .test_id(format!("{kind}-{client}-{}", operation_id(canvas, op)));
    canvas.add(Depth::Marks, figure.title(title).record(op.record));
    canvas.register_mark(op.record, at);
}

/// Identifies an operation among its client's reads or writes.
fn operation_id(canvas: &Canvas<'_>, op: &Operation) -> String {
    let Some(request) = op.sent_record.and_then(|sent| canvas.history.message(sent)) else {
        // A local read has no request to take its number from.
        let reads = canvas.history.reads.iter().filter(|read| read.client == op.client);
        let local = reads.filter(|read| read.sent_record.is_none() && read.record <= op.record);
        return format!("own-{}", local.count());
    };
    let mut id = request.name.n.to_string();
    if request.name.attempt > 1 {
        id += &format!(".try{}", request.name.attempt);
    }
    // A duplicated request causes a second operation.
    if canvas.operation(request.record).is_some_and(|first| first.record < op.record) {
        id += ".again";
    }
    id
}
