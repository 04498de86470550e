//! The messages between replicas, which are drawn only with
//! [`Layers::messages`](crate::view::geometry::layout::Layers::messages).

use super::{Tracks, facing_edge, label_mark_beside};
use crate::view::canvas::{Canvas, LabelAction, Priority};
use crate::view::geometry::labels::Tone;
use crate::view::geometry::layout::Folding;
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::shape::{Depth, Figure, Shape, Subject};
use crate::view::geometry::size;
use leaseline_engine::sim::protocol::{Payload, RaftMessage};
use leaseline_engine::trace::history::Message;

/// Messages between two replicas that say the same, of which only the first is drawn.
struct Fold<'a> {
    first: &'a Message,
    last: &'a Message,
    content: Content,
    is_lost: bool,
    count: usize,
}

/// What a message says, as far as its arrow shows.
#[derive(Clone, Copy, PartialEq)]
struct Content {
    noun: &'static str,
    term: u32,
    is_response: bool,
}

/// Draws the messages between the visible replicas.
pub(super) fn draw(canvas: &mut Canvas<'_>, tracks: &Tracks) {
    let mut folds = folds(canvas);
    // Endless elections never fold, because each has a new term.
    if folds.len() > 1000 {
        canvas.thin_out(&mut folds, |fold| fold.first);
    }
    for fold in folds {
        draw_fold(canvas, tracks, &fold);
    }
}

/// Groups the messages whose whole flight is visible.
fn folds<'a>(canvas: &Canvas<'a>) -> Vec<Fold<'a>> {
    let Canvas { frame, info, history, layout, .. } = *canvas;
    let mut folds = Vec::<Fold<'a>>::new();
    for message in history.messages.iter().filter(|message| frame.shows(message.sent_at)) {
        let Payload::Raft(payload) = message.payload else { continue };
        let Some(arrival) = message.arrival.filter(|it| frame.shows(it.at)) else { continue };
        let content = Content::new(payload);
        let is_lost = arrival.loss.is_some();

        let latest = folds.iter_mut().rfind(|fold| {
            fold.first.from == message.from
                && fold.first.to == message.to
                && fold.content == content
        });
        let open = latest.filter(|fold| {
            // Even unfolded, arrows that would run into each other stay one.
            let is_crowded = frame.distance(fold.first.sent_at, message.sent_at) < size::GAP_XL;
            let silence = message.sent_at.since(fold.last.sent_at);
            // A slow clock can double the interval between heartbeats.
            let is_steady =
                info.group.as_ref().is_some_and(|it| silence.divided_by(3) < it.heartbeat);
            is_steady
                && fold.is_lost == is_lost
                && (layout.layers.folds == Folding::Repeats || is_crowded)
        });
        match open {
            Some(fold) => {
                fold.last = message;
                fold.count += 1;
            }
            None => folds.push(Fold { first: message, last: message, content, is_lost, count: 1 }),
        }
    }
    folds
}

fn draw_fold(canvas: &mut Canvas<'_>, tracks: &Tracks, fold: &Fold<'_>) {
    let Canvas { frame, info, .. } = *canvas;
    let Fold { first, content, is_lost, count, .. } = *fold;
    let Content { noun, term, is_response } = content;
    let Some(sender) = tracks.replica(first.from) else { return };
    let Some(recipient) = tracks.replica(first.to) else { return };
    let Some(arrival) = first.arrival else { return };

    let tail = frame.point(first.sent_at, facing_edge(sender.role_bar, recipient.role_bar.start));
    let mut head = frame.point(arrival.at, facing_edge(recipient.role_bar, tail.y));
    let appearance = sender.appearance();
    let shaft = appearance.stroke().with(if is_response { "m hair reply" } else { "m hair" });
    let shapes = if is_lost {
        head = head.toward(tail, size::GAP_L.get());
        [Shape::lines([(tail, head)], shaft), Shape::cross(head, size::CROSS, "lost")]
    } else {
        Shape::arrow(tail, head, shaft, appearance.arrowhead())
    };

    let fate = if is_lost { " dropped" } else { "" };
    let texts = match count {
        1 => texts!["{noun}{fate}"],
        _ => texts!["{noun}{fate}, {count} times", "{noun}{fate} ×{count}"],
    };
    let time = frame.precise_time(first.sent_at);
    let route = format!("{} to {}", info.name(first.from), info.name(first.to));
    let title = format!("{time}, {route}, term {term}: {}", texts[0]);
    canvas.select_lane(Some(first.from));
    let figure = Figure::new(shapes.into()).subject(Subject::Traffic { from: tail, to: head });
    canvas.add(Depth::Lines, figure.title(title).record(first.record));
    canvas.placer.avoid_line(tail, head);

    // A response stands right beside its request, whose label serves for both.
    if !is_response {
        let points = [10.0, 24.0].map(|distance| head.toward(tail, distance));
        let mark = canvas.add_mark(MarkKind::Traffic, Outline::Line { from: points[1], to: head });
        if count > 1 {
            canvas.set_label_action(mark, LabelAction::Unfold);
        }
        let tone = Tone::Holder(appearance.hue);
        label_mark_beside(canvas, Some(mark), Priority::Repetition, &points, tone, texts);
    }
}

impl Content {
    fn new(message: RaftMessage) -> Self {
        use RaftMessage::{
            AppendEntries, AppendEntriesResponse, RequestVote, RequestVoteResponse, TimeoutNow,
        };

        let request = |noun, term| Self { noun, term, is_response: false };
        let response = |noun, term| Self { noun, term, is_response: true };
        match message {
            AppendEntries { term, entry: None, .. } => request("heartbeat", term),
            AppendEntries { term, .. } => request("log entry", term),
            AppendEntriesResponse { term, success: true, .. } => response("acknowledgment", term),
            AppendEntriesResponse { term, .. } => response("rejection", term),
            RequestVote { term, pre_vote: true, .. } => request("pre-vote request", term),
            RequestVote { term, .. } => request("vote request", term),
            RequestVoteResponse { term, granted: false, .. } => response("refusal", term),
            RequestVoteResponse { term, pre_vote: true, .. } => response("pre-vote", term),
            RequestVoteResponse { term, .. } => response("vote", term),
            TimeoutNow { term } => request("handover", term),
        }
    }
}
