//! The marks that show the outcome of each read and write.
//!
//! A sign stands where its arrow meets the resource's lane, and has a short label beside it.
//! [`Signs`] keeps signs from covering each other.

use leaseline_engine::report::Harm;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{Outcome, Reason};
use leaseline_engine::trace::history::Operation;
use leaseline_engine::verdict::FindingId;

use super::fence::LOWER_SIDE;
use super::{DataDisplay, ResourceTrack};
use crate::view::canvas::series::Member;
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::Anchor::Middle;
use crate::view::geometry::labels::{CENTER_TO_BASELINE, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Shape, Sign, Subject};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;

/// The distance below which marks with the same label form a series.
const SERIES_SPACING: Px = px(100);

/// Returns whether an operation's arrow ends in a mark. A read that succeeds needs none.
pub(super) fn has_mark(op: &Operation) -> bool {
    op.is_write || op.outcome != Outcome::Accepted || op.stale
}

impl ResourceTrack {
    /// Marks operations. `is_below` returns whether a client's lane is below the
    /// resource's.
    pub(super) fn draw_marks(
        &self,
        canvas: &mut Canvas<'_>,
        ops: Vec<&Operation>,
        is_below: impl Fn(ProcessId) -> bool,
    ) {
        let frame = canvas.frame;
        let mut signs = Signs::default();
        for op in ops {
            let at = frame.point(op.decided_at, self.mark_position(op, is_below(op.client)));
            if has_mark(op) && !matches!(member(canvas, op), Some(Member::Hidden)) {
                signs.draw(canvas, op, at);
            } else {
                add_hidden_sign(canvas, op, at);
            }
        }

        let signs = signs.finish(canvas);
        let texts: Vec<_> = signs.iter().map(|sign| self.mark_texts(canvas, sign.op)).collect();
        for (index, sign) in signs.iter().enumerate() {
            // Neighbors that have the same label share it, unless each has its own row.
            let repeats = index.checked_sub(1).is_some_and(|previous| {
                let other = signs[previous];
                other.op.client == sign.op.client
                    && other.at.y == sign.at.y
                    && sign.at.x - other.at.x < SERIES_SPACING
                    && texts[previous] == texts[index]
            });
            if !repeats || canvas.run.report.focus.main == Some(sign.op.record) {
                self.label_sign(canvas, sign, is_below(sign.op.client), texts[index].clone());
            }
        }
    }

    /// Queues the label of a sign. `is_below` is whether its arrow comes from below.
    fn label_sign(
        &self,
        canvas: &mut Canvas<'_>,
        sign: &PlacedSign<'_>,
        is_below: bool,
        texts: Vec<String>,
    ) {
        let Canvas { run, frame, .. } = *canvas;
        let PlacedSign { op, at, mark } = *sign;
        let (tone, priority) = match Sign::from_operation(&run.report, op) {
            Sign::Harmful if is_victim(canvas, op) => (Tone::Bad, Priority::Outcome),
            Sign::Harmful => (Tone::BadStrong, Priority::Outcome),
            Sign::Rejected => (Tone::FenceStrong, Priority::Outcome),
            _ if canvas.is_quiet() => return,
            Sign::Deduplicated => (Tone::Fence, Priority::Outcome),
            _ if op.late => (Tone::Strong, Priority::State),
            _ => (Tone::Plain, Priority::Repetition),
        };
        let placements = self.mark_placements(op, at, is_below);
        let to_right_edge = Span::new(frame.scale.start(), frame.size.x - size::GAP_XS);

        let within = Area::from_spans(to_right_edge, frame.lanes);
        let request = LabelRequest { texts, tone, placements, within, max_crossings: 0 };
        canvas.queue(label_priority(canvas, op, priority), request, Some(mark));
    }

    /// Returns the alternative labels of a mark. Even the shortest gives the resource's decision.
    fn mark_texts(&self, canvas: &Canvas<'_>, op: &Operation) -> Vec<String> {
        let sign = Sign::from_operation(&canvas.run.report, op);
        let verb = canvas.info.effect_verb(self.process);

        match (sign, canvas.run.report.harm(op.record)) {
            (Sign::Harmful, _) if !op.is_write => texts!["stale read", "stale"],
            // The writes of a series differ in their costs.
            (Sign::Harmful, Some(harm)) if member(canvas, op).is_some() => match harm.finding {
                FindingId::DuplicateEffect => accepted(&format!("all {verb} again")),
                _ if op.stale => accepted("all stale"),
                _ => accepted("all harmful"),
            },
            (Sign::Harmful, Some(harm)) => self.harm_texts(canvas, op, harm),
            (Sign::Harmful, None) => {
                texts![
                    "accepted, late and harmful",
                    "accepted, but late",
                    "accepted,\nbut late",
                    "accepted late"
                ]
            }
            (Sign::Rejected, _) => rejection_texts(canvas, op),
            (Sign::Deduplicated, _) => texts!["skipped"],
            // A series may be late only in part.
            _ if member(canvas, op).is_some() && !op.stale => Vec::new(),
            // Lessons introduce "late" and "stale" one at a time, in their own text.
            _ if let Some(timing) = op.timing().filter(|_| canvas.layout.layers.remarks) => {
                accepted(timing)
            }
            _ if matches!(self.data, DataDisplay::Effects(_)) => texts!["{verb}"],
            _ => Vec::new(),
        }
    }

    /// Returns the alternative labels of a write that did `harm`.
    fn harm_texts(&self, canvas: &Canvas<'_>, op: &Operation, harm: &Harm) -> Vec<String> {
        if harm.finding == FindingId::DuplicateEffect && op.addition.is_none() {
            let verb = canvas.info.effect_verb(self.process);
            return texts!["accepted, {verb} again", "accepted,\n{verb} again"];
        }
        // The entry of a log is labeled by its timing rather than by its cost.
        if matches!(self.data, DataDisplay::Entries)
            && let Some(timing) = op.timing()
        {
            return accepted(timing);
        }

        let cost = &harm.cost;
        let mut texts = texts!["accepted, {cost}", "accepted,\n{cost}", "accepted"];
        if let Some(token) = op.token.filter(|token| *token == op.highest_before)
            && op.stale
            && canvas.info.compares_tokens(op.resource)
            && canvas.shows_tokens(op.resource)
        {
            texts.insert(0, format!("{token} = {token}: accepted, {cost}"));
            texts.insert(2, format!("{token} = {token}: accepted"));
        }
        // The sign is on the write that erases the update, so the label says whose update it was.
        let mut writes = canvas.history.writes.iter();
        let previous = writes.rfind(|it| {
            it.record < op.record && it.resource == op.resource && it.outcome == Outcome::Accepted
        });
        if let Some(previous) = previous.filter(|it| it.client != op.client)
            && harm.finding == FindingId::LostUpdate
            && canvas.info.keeps_one_value(op.resource)
            && op.addition.is_none()
        {
            texts.insert(0, format!("accepted, {}'s {cost}", canvas.info.name(previous.client)));
        }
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
        let rows = [0, 9, 18, 24].map(|dy| 3 + dy * toward_client);
        // A knob on the mark takes up the nearer places.
        let beside_knob = Placement::either_side(at, 32, 3);
        rows.into_iter().flat_map(sides).chain(beside_knob).collect()
    }

    /// Returns whether an operation is marked on a line rather than at the edge of a cell.
    pub(super) const fn is_on_row(&self, op: &Operation) -> bool {
        op.is_write && matches!(self.data, DataDisplay::Effects(_) | DataDisplay::Dots)
    }

    /// Returns the position at which an operation's arrow ends.
    pub(super) fn mark_position(&self, op: &Operation, is_below: bool) -> Px {
        let gap = if has_mark(op) { size::SIGN + px(1) } else { Px::ZERO };
        match &self.data {
            DataDisplay::Effects(rows) if op.is_write => rows.y(self.band, op),
            // A write with a stale token stops at the top of the fence.
            _ if !is_below && self.is_fenced && op.reason == Some(Reason::StaleToken) => {
                self.levels.y(op.highest_before).min(self.band.start - gap)
            }
            DataDisplay::Dots => self.band.center(),
            _ if is_below && self.is_fenced && op.reason == Some(Reason::StaleToken) => {
                self.band.end + LOWER_SIDE + gap / 2
            }
            _ if is_below => self.band.end + gap,
            _ => self.band.start - gap,
        }
    }
}

/// Offers "accepted" with a `detail`, and then without.
fn accepted(detail: &str) -> Vec<String> {
    texts!["accepted, {detail}", "accepted"]
}

/// Returns the alternative labels of a rejected operation.
fn rejection_texts(canvas: &Canvas<'_>, op: &Operation) -> Vec<String> {
    let token = op.token.filter(|_| canvas.shows_tokens(op.resource));
    let fence = op.highest_before;
    let mut texts = match (op.reason, token) {
        (Some(Reason::StaleToken), Some(token)) => {
            texts!["{token} < {fence}: rejected", "{token} < {fence}:\nrejected", "rejected"]
        }
        (Some(Reason::VersionChanged), _) if canvas.layout.layers.versions => {
            texts!["old version: rejected", "rejected"]
        }
        (Some(Reason::NoToken), _) => texts!["no token: rejected", "rejected"],
        (Some(Reason::NotTheHolder), _) => texts!["not the holder: rejected", "rejected"],
        (Some(Reason::TokenDiffers), _) => texts!["wrong token: rejected", "rejected"],
        (Some(Reason::FencedOut), _) => texts!["fenced out: rejected", "rejected"],
        _ => texts!["rejected"],
    };
    // A label between two resources could belong to either.
    if has_several_resources(canvas) {
        texts.insert(0, format!("{} by {}", texts[0], canvas.info.name(op.resource)));
    }
    texts
}

/// Returns whether a holder's write lost an update only because a late write had landed before it.
pub(crate) fn is_victim(canvas: &Canvas<'_>, op: &Operation) -> bool {
    let earlier =
        canvas.history.accepted_writes(op.resource).take_while(|it| it.record < op.record);
    !op.late && earlier.last().is_some_and(|it| canvas.run.report.is_intrusion(it.record))
}

fn has_several_resources(canvas: &Canvas<'_>) -> bool {
    canvas.info.resources().nth(1).is_some()
}

/// Returns the part that an operation's request plays in a series.
fn member(canvas: &Canvas<'_>, op: &Operation) -> Option<Member> {
    canvas.series.member(op.sent_record?)
}

/// Returns the priority of an operation's label, which is `usual` unless the headline is about it.
pub(crate) fn label_priority(canvas: &Canvas<'_>, op: &Operation, usual: Priority) -> Priority {
    if canvas.run.report.focus.main == Some(op.record) { Priority::Headline } else { usual }
}

/// An operation whose sign is visible.
#[derive(Clone, Copy)]
pub(crate) struct PlacedSign<'a> {
    pub op: &'a Operation,
    /// The center of the sign.
    pub at: Point,
    pub mark: Mark,
}

struct CountedSign<'a> {
    placed: PlacedSign<'a>,
    sign: Sign,
    /// The number of operations that the sign stands for.
    count: usize,
}

/// The signs of one lane. A sign that would cover another moves aside or, in a crowd, merges into
/// an equal one.
#[derive(Default)]
pub(crate) struct Signs<'a>(Vec<CountedSign<'a>>);

impl<'a> Signs<'a> {
    /// Draws the sign of a read or write near `at`. Call this in chronological order.
    pub(crate) fn draw(&mut self, canvas: &mut Canvas<'_>, op: &'a Operation, at: Point) {
        /// The distance from its true position beyond which a sign would misstate its time.
        const MAX_SHIFT: Px = px(26);

        let Canvas { run, frame, .. } = *canvas;
        let sign = match Sign::from_operation(&run.report, op) {
            Sign::Accepted if !op.is_write => Sign::Read,
            sign => sign,
        };
        let radius = if sign == Sign::Read { size::SMALL_SIGN } else { size::SIGN };
        let moment = Moment::new(op.decided_at, op.record);
        let spot = canvas.symbols.free_spot(frame, at, radius, moment);

        let is_crowded = spot.is_none_or(|spot| spot.distance(at) > MAX_SHIFT.get());
        let is_twin = |other: &&mut CountedSign<'_>| {
            other.sign == sign
                && (spot.is_none() || other.placed.at.distance(at) <= 2.0 * MAX_SHIFT.get())
        };
        if is_crowded
            && !run.report.focus.contains(op.record)
            && let Some(twin) = self.0.iter_mut().rfind(is_twin)
        {
            twin.count += 1;
            return add_hidden_sign(canvas, op, at);
        }

        // A full row leaves only the one next to it.
        let beside = at.shifted(Px::ZERO, -(size::SIGN * 2 + size::GAP_XS));
        let at = canvas.place_symbol(spot.unwrap_or(beside), radius, moment);
        add_mark(canvas, op, at, sign, Shape::Sign { at, radius, sign });
        let mark = canvas
            .add_mark(MarkKind::Outcome, Outline::Disc { center: at, radius: radius + px(1) });
        if let Some(request) = op.sent_record.and_then(|record| canvas.history.message(record)) {
            canvas.set_message(mark, request.name);
        }
        self.0.push(CountedSign { placed: PlacedSign { op, at, mark }, sign, count: 1 });
    }

    /// Labels the merged signs with their counts, and returns all visible signs.
    pub(crate) fn finish(self, canvas: &mut Canvas<'_>) -> Vec<PlacedSign<'a>> {
        for CountedSign { placed, count, .. } in self.0.iter().filter(|sign| sign.count > 1) {
            let site = Site::Around(Area::around(placed.at, size::GAP_S));
            canvas.label_mark(placed.mark, Priority::State, site, Tone::Plain, texts!["×{count}"]);
        }
        self.0.into_iter().map(|sign| sign.placed).collect()
    }
}

/// Adds an invisible circle, which still provides an operation's tooltip.
fn add_hidden_sign(canvas: &mut Canvas<'_>, op: &Operation, at: Point) {
    let sign = Sign::from_operation(&canvas.run.report, op);
    add_mark(canvas, op, at, sign, Shape::circle(at, size::SIGN, "reach"));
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

    let is_main = canvas.run.report.focus.main == Some(op.record);
    let figure = Figure { class: is_main.then_some("is-main"), ..Figure::new(vec![mark]) }
        .subject(Subject::Operation { at, decided_at, outcome, sign, stale, late })
        .test_id(format!("{kind}-{client}-{}", operation_id(canvas, op)));
    canvas.add(Depth::Marks, figure.title(title).record(op.record));
    canvas.register_sign(op.record, at);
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
