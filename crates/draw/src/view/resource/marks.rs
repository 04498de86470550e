//! The marks that show the outcome of each read and write.

use leaseline::property::FindingId;
use leaseline::protocol::{Outcome, Reason};
use leaseline::trace::history::Operation;

use super::{DataDisplay, ResourceTrack};
use crate::view::Anchor::{End, Middle, Start};
use crate::view::{
    Appearance, Area, Canvas, Depth, Figure, LabelRequest, Placement, Point, Priority, Px, Shape,
    Sign, Subject, Tone, center, px,
};

/// The radius of a mark in the Simple view.
pub(super) const RADIUS: Px = Px(65);

impl ResourceTrack {
    /// Marks an operation in the Simple view. `is_below` is true if the client's lane is below the
    /// resource's.
    pub(super) fn draw_simple_mark(&self, canvas: &mut Canvas<'_>, op: &Operation, is_below: bool) {
        let Canvas { run, frame, info, .. } = *canvas;
        let (sign, verb) = (Sign::from_operation(&run.report, op), info.effect_verb(self.process));
        let mut at = frame.point(op.decided_at, self.mark_position(op, is_below));
        let is_on_row = self.is_on_row(op);
        let (tone, texts) = match (sign, run.report.harm(op.record)) {
            (Sign::Harmful, Some(harm)) if harm.finding == FindingId::DuplicateEffect => {
                (Tone::BadStrong, texts!["{verb} again", "again"])
            }
            (Sign::Harmful, Some(_)) if op.late && matches!(self.data, DataDisplay::Entries) => {
                (Tone::BadStrong, texts!["late"])
            }
            (Sign::Harmful, Some(harm)) => {
                let short = op.stale.then(|| "stale".to_owned());
                (Tone::BadStrong, [harm.cost.clone()].into_iter().chain(short).collect())
            }
            (Sign::Harmful, None) => (Tone::BadStrong, texts!["stale"]),
            (Sign::Rejected, _) if matches!(self.data, DataDisplay::Dots) => {
                let client = info.name(op.client);
                (Tone::FenceStrong, texts!["{client} is rejected", "rejected"])
            }
            (Sign::Rejected, _) => (Tone::FenceStrong, rejection_texts(canvas, op)),
            (Sign::Deduplicated, _) => (Tone::Fence, texts!["skipped"]),
            _ if is_on_row && matches!(self.data, DataDisplay::Dots) => (Tone::Plain, Vec::new()),
            _ if is_on_row => (Tone::Plain, texts!["{verb}"]),
            // A harmless write already appears as a new cell, so it needs only a hover target.
            _ => return add_mark(canvas, op, at, sign, Shape::circle(at, RADIUS, "reach")),
        };
        let outward = if is_below { 1 } else { -1 };
        if sign == Sign::Harmful && !is_on_row {
            let edge = if is_below { self.lane.1 } else { self.lane.0 };
            at = Point::new(at.x + px(14), edge + px(11 * outward));
        }
        let shape = match sign {
            Sign::Accepted => dot(op, at, RADIUS),
            _ => Shape::Sign { at, radius: RADIUS, sign },
        };
        canvas.placer.block(Area::around(at, RADIUS + px(1)));
        add_mark(canvas, op, at, sign, shape);
        let rows =
            if is_on_row { vec![-5, 14] } else { [0, 9, 22].map(|dy| 3 + dy * outward).into() };
        let sides = |dy| [Placement::near(at, 11, dy, Start), Placement::near(at, -11, dy, End)];
        let mut placements: Vec<_> = rows.into_iter().flat_map(sides).collect();
        if is_on_row {
            // The side opposite the arrow is free even if other marks are close.
            placements.push(Placement::near(at, 0, 4 - 15 * outward, Middle));
        } else {
            // The far side of the lane is the last resort.
            let far =
                Point::new(at.x, if is_below { self.lane.0 - px(6) } else { self.lane.1 + px(14) });
            placements.extend(
                [(-8, Start), (24, End)].map(|(dx, anchor)| Placement::near(far, dx, 0, anchor)),
            );
        }
        let within =
            frame.orientation.area((frame.scale.start(), frame.size.x - px(2)), frame.lanes);
        let request = LabelRequest { texts, tone, placements, within, max_crossings: 0 };
        canvas.queue_label_request(
            if sign == Sign::Accepted { Priority::Repetition } else { Priority::Outcome },
            request,
        );
    }

    /// Returns whether an operation is marked on a line rather than at the edge of a cell.
    pub(super) const fn is_on_row(&self, op: &Operation) -> bool {
        op.is_write && matches!(self.data, DataDisplay::Effects(_) | DataDisplay::Dots)
    }

    /// Returns the position at which an operation's arrow ends in the Simple view. An operation
    /// that is not applied stops short of the data.
    pub(super) fn mark_position(&self, op: &Operation, is_below: bool) -> Px {
        let gap = if op.outcome == Outcome::Accepted { Px::ZERO } else { RADIUS + px(1) };
        match &self.data {
            DataDisplay::Effects(rows) if op.is_write => rows.across(self.band, op),
            DataDisplay::Dots => center(self.band),
            _ if is_below => self.band.1 + gap,
            _ if self.has_chart && op.reason == Some(Reason::StaleToken) => {
                self.levels.across(op.highest_before) - gap
            }
            _ => self.band.0 - gap,
        }
    }
}

/// Returns the alternative labels of a rejected operation.
fn rejection_texts(canvas: &Canvas<'_>, op: &Operation) -> Vec<String> {
    let (token, fence) = (op.token.filter(|_| canvas.shows_tokens(op.resource)), op.highest_before);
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
    let (radius, sign) = match Sign::from_operation(&canvas.run.report, op) {
        sign if op.is_write => (px(8), sign),
        Sign::Accepted => (px(6), Sign::Read),
        sign => (px(6), sign),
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
