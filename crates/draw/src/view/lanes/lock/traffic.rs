//! The requests that a client sends to the lock service, and their responses.
//!
//! These arrows are drawn only with [`Layers::messages`](crate::view::geometry::layout::Layers::messages). They pass
//! in front of the lanes between the client and the lock, and are labeled at the lock's end.
//! Otherwise the storage would seem to send them.

use super::ProgramTrack;
use super::arrows::ArrowSpec;
use super::message::{ArrowClasses, is_lost};
use crate::view::canvas::{Canvas, LabelAction, Priority};
use crate::view::geometry::labels::{Anchor, LabelRequest, Placement, Tone};
use crate::view::geometry::layout::Folding;
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::px::{Area, Px, Span, px};
use crate::view::geometry::shape::{Appearance, Arrow, Subject};
use crate::view::geometry::size;
use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::protocol::{MessageName, Payload, RequestKind};
use leaseline_engine::trace::history::Message;
use leaseline_engine::trace::{Role, describe};
use std::collections::BTreeMap;

/// A request with its immediate response, or a message that the lock service sends later.
#[derive(Clone, Copy)]
struct Exchange<'a> {
    opening: &'a Message,
    response: Option<&'a Message>,
    /// The number of nodes to which the request goes. One arrow stands for all of the copies.
    copies: usize,
}

/// Exchanges with the same label, of which only the first is drawn.
struct Fold<'a> {
    first: Exchange<'a>,
    last: Exchange<'a>,
    text: String,
    count: usize,
}

/// Draws the messages of a client that have no arrow yet. The lock's lane ends at `lock_edge`.
pub(super) fn draw(canvas: &mut Canvas<'_>, program: &ProgramTrack, lock_edge: Px) {
    let appearance = Appearance::for_client(program.client);
    let outbound = Span::new(program.line, lock_edge);
    let already_drawn = drawn_messages(canvas, program);

    let mut folds = folds(canvas, exchanges(canvas, program));
    // The requests of a client that starts over endlessly never fold, because each starts a lease.
    if folds.len() > 300 {
        canvas.thin_out(&mut folds, |fold| fold.first.opening);
    }
    for fold in folds {
        let mut labeled_arrow = None;
        for message in fold.first.messages().filter(|it| !already_drawn.contains(&it.name)) {
            let is_request = message.from == program.client;
            let y_span = if is_request { outbound } else { outbound.reversed() };
            let shaft =
                appearance.stroke().with(if is_request { "m hair" } else { "m hair reply" });
            let classes = ArrowClasses { shaft, head: appearance.arrowhead() };
            let arrow = ArrowSpec::new(message, y_span, classes).draw(canvas);
            labeled_arrow = arrow.or(labeled_arrow);
        }
        if let Some(arrow) = labeled_arrow {
            label(canvas, program, &fold, arrow, lock_edge);
        }
    }
}

/// Returns the messages whose first delivery is drawn in any case, because it explains the run.
fn drawn_messages(canvas: &Canvas<'_>, program: &ProgramTrack) -> Vec<MessageName> {
    let lanes = canvas.lanes().iter().filter(|lane| lane.process == program.client);
    let names = lanes.flat_map(|lane| lane.figures()).filter_map(|figure| match figure.subject {
        Subject::Message(arrow) => Some(arrow.name),
        _ => None,
    });
    let is_duplicated = |name| {
        canvas.message_fault(name).is_some_and(|it| matches!(it.fault, MessageFault::Duplicate(_)))
    };
    names.filter(|name| !is_duplicated(*name)).collect()
}

/// Returns the visible exchanges between a client and the lock service, in order.
fn exchanges<'a>(canvas: &Canvas<'a>, program: &ProgramTrack) -> Vec<Exchange<'a>> {
    let Canvas { frame, info, history, options, .. } = *canvas;
    let is_relevant = |message: &&Message| {
        let ends = [message.from, message.to];
        ends.contains(&program.client)
            && ends.iter().any(|end| info.role(*end) == Role::Service)
            && !options.hidden_messages.contains(&message.name)
    };

    let mut exchanges = Vec::<Exchange<'a>>::new();
    let mut index_by_request = BTreeMap::new();
    for message in history.messages.iter().filter(is_relevant) {
        if let Some(&index) = message.in_reply_to.and_then(|it| index_by_request.get(&it)) {
            let exchange: &mut Exchange<'a> = &mut exchanges[index];
            let is_immediate = exchange.opening.arrives_at == Some(message.sent_at);
            if exchange.copies > 1 || (is_immediate && exchange.response.is_none()) {
                exchange.response.get_or_insert(message);
                continue;
            }
        }

        match exchanges.last_mut().filter(|last| last.has_copy(message)) {
            Some(last) => last.add_copy(message),
            None => exchanges.push(Exchange { opening: message, response: None, copies: 1 }),
        }
        index_by_request.insert(message.record, exchanges.len() - 1);
    }
    exchanges.retain(|exchange| exchange.messages().any(|it| frame.shows(it.sent_at)));
    exchanges
}

/// Folds the exchanges that repeat during one lease or one wait.
fn folds<'a>(canvas: &Canvas<'_>, exchanges: Vec<Exchange<'a>>) -> Vec<Fold<'a>> {
    let can_fold = |exchange: Exchange<'_>| {
        canvas.layout.layers.folds == Folding::Repeats
            && !exchange.starts_lease(canvas)
            && exchange.messages().all(|message| canvas.message_fault(message.name).is_none())
    };
    let continues = |earlier: &Message, later: &Message| {
        let beliefs = &canvas.history.clients[later.name.client.index()].beliefs;
        let leases_before = |at| beliefs.partition_point(|belief| belief.range.from <= at);
        leases_before(earlier.sent_at) == leases_before(later.sent_at)
    };

    let mut folds = Vec::<Fold<'a>>::new();
    for exchange in exchanges {
        let text = exchange.text();
        let open = folds.iter_mut().rfind(|fold| fold.text == text).filter(|fold| {
            can_fold(fold.last)
                && can_fold(exchange)
                && continues(fold.last.opening, exchange.opening)
        });
        match open {
            Some(fold) => {
                fold.last = exchange;
                fold.count += 1;
            }
            None => folds.push(Fold { first: exchange, last: exchange, text, count: 1 }),
        }
    }
    folds
}

/// Labels the end of an arrow that is nearer to the lock.
fn label(
    canvas: &mut Canvas<'_>,
    program: &ProgramTrack,
    fold: &Fold<'_>,
    arrow: Arrow,
    lock_edge: Px,
) {
    let Fold { text, count, .. } = fold;
    let mut texts = if *count > 1 {
        texts!["{text}, {count} times", "{text} ×{count}"]
    } else {
        texts!["{text}"]
    };
    // In another client's lane, the label says whose message it is.
    if program.lane.start > lock_edge {
        let name = canvas.info.name(program.client);
        texts = texts.iter().map(|text| format!("{name}: {text}")).collect();
    }

    let top = if arrow.from.y < arrow.to.y { arrow.from } else { arrow.to };
    let end = Area::between(top, top.shifted(px(1), size::TEXT_BOX));
    let mark = canvas.add_mark(MarkKind::Traffic, Outline::Box(end));
    if *count > 1 {
        canvas.set_label_action(mark, LabelAction::Unfold);
    } else {
        canvas.set_message(mark, arrow.name);
    }

    let row = |dy| [8, 14].map(|dx| Placement::either_side(top, dx, dy)).concat();
    let mut placements = [16, 12, 30, 38].map(row).concat();
    // The repeats follow the arrow, and so does their count.
    placements.retain(|placement| *count == 1 || placement.anchor == Anchor::Start);
    let tone = Tone::Holder(Appearance::for_client(program.client).hue);
    let within = canvas.frame.label_bounds(canvas.frame.lanes);
    let request = LabelRequest::new(texts, tone, placements, within);
    // Without its label, a fold would pass for a single request. A grant is what the others lead to.
    let is_essential = *count > 1 || fold.first.starts_lease(canvas);
    let priority = if is_essential { Priority::Fault } else { Priority::Repetition };
    canvas.queue(priority, request.uncrossed(), Some(mark));
}

impl<'a> Exchange<'a> {
    fn messages(self) -> impl Iterator<Item = &'a Message> {
        [self.opening].into_iter().chain(self.response)
    }

    /// Returns whether the client is granted the lock during this exchange.
    fn starts_lease(self, canvas: &Canvas<'_>) -> bool {
        let Message { name, sent_at, .. } = *self.opening;
        let end = self.response.and_then(|response| response.arrives_at).unwrap_or(sent_at);
        let grants = &canvas.history.grants;
        let later = &grants[grants.partition_point(|grant| grant.at < sent_at)..];
        later.iter().take_while(|grant| grant.at <= end).any(|grant| grant.client == name.client)
    }

    /// Returns whether `message` takes the same request to another node.
    fn has_copy(self, message: &Message) -> bool {
        let Message { name, sent_at, to, .. } = *self.opening;
        message.name == name && message.sent_at == sent_at && message.to != to
    }

    /// Counts another copy of the request. The arrow shows a loss only if every copy is lost.
    fn add_copy(&mut self, message: &'a Message) {
        self.copies += 1;
        if is_lost(self.opening) {
            self.opening = message;
        }
    }

    /// Says what the lock service answered, or else names the request.
    fn text(self) -> String {
        let Self { opening, response, copies } = self;
        let kind = opening.name.kind;
        let request = match opening.payload {
            Payload::Rollback { .. } => "rollback",
            Payload::Withdraw { .. } => "withdrawal",
            Payload::Commit { .. } => "commit",
            _ if opening.name.reply => "response",
            _ if kind == RequestKind::Acquire => "request",
            _ => describe::request(kind),
        };
        // Each node gives its own answer.
        if copies > 1 {
            return format!("{request} to {copies} nodes");
        }
        if is_lost(opening) {
            return format!("{request} dropped");
        }

        let answer = match response.unwrap_or(opening).payload {
            Payload::Granted { .. } => "granted",
            Payload::Queued => "in the queue",
            Payload::Renewed { .. } => "renewed",
            Payload::Released { .. } => "released",
            Payload::Denied { .. } | Payload::HeldFor { .. } if kind == RequestKind::Acquire => {
                "denied"
            }
            Payload::Denied { .. } => &format!("{} denied", describe::request(kind)),
            Payload::StillHeld { .. } | Payload::CheckResponse { holds: true } => "still held",
            Payload::CheckResponse { holds: false } => "no longer held",
            Payload::LeaseLost { .. } => "lease is gone",
            Payload::Record(_) => "gets the record",
            Payload::Disconnected => "disconnected",
            _ => request,
        };
        if response.is_some_and(is_lost) {
            format!("{answer}, reply dropped")
        } else {
            answer.to_owned()
        }
    }
}
