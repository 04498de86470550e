//! The bar of a replica's roles.
//!
//! A leader's bar is solid, a candidate's is pale, and a follower's is neutral. Small notches below
//! the bar mark the rounds of heartbeats that the replica sends.

use crate::view::geometry::px::Px;
use leaseline_engine::sim::protocol::{Payload, RaftMessage, ReplicaRole};
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::history::RoleSpan;

use super::{LABEL_GAP, draw_bar, label_beside, size, terms};
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::Tone;
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::px::{Point, Span, px};
use crate::view::geometry::shape::{Class, Depth, Shape};
use crate::view::geometry::site::Site;
use crate::view::lanes::raft::{Group, Replica, replica};

/// Heartbeats that are closer than this would merge into a gray band.
const MIN_SPACING: Px = px(5);

/// The colors and the label of one role's bar.
struct RoleStyle {
    fill: Class,
    tone: Tone,
    text_class: Class,
    texts: Vec<String>,
    /// Whether the label names a vote, which explains the election and must not be dropped.
    is_vote: bool,
}

/// Draws a replica's roles and its leader transfers.
pub(super) fn draw(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let frame = canvas.frame;
    let bar = replica.role_bar;
    for span in visible_roles(canvas, group, replica) {
        let RoleStyle { fill, tone, text_class, texts, is_vote } =
            style(canvas, group, replica, &span);
        draw_bar(canvas, span.range, bar, fill);

        let start = span.range.from.max(frame.scale.range().from);
        let visible = replica::before_transfer(group, &span, TimeRange::new(start, span.range.to));
        let text_range = replica::unpaused_range(canvas, replica, visible);

        // The first bar introduces the word "leader", so a label that does not fit goes above the
        // bar instead of being abbreviated.
        let is_first_leader = span.record == group.change.old.record;
        if is_first_leader && !canvas.fits_on_bar(&texts[0], text_range, tone) {
            // `label_beside` adds `LABEL_GAP` again, so the text lines up with the bar.
            let above_bar = Point::new(frame.x(start) - px(LABEL_GAP), bar.start - size::LABEL_ROW);
            let tone = Tone::Holder(replica.appearance().hue);
            // Off the bar, a bare number would mean nothing.
            let texts = texts[..texts.len() - 1].to_vec();
            label_beside(canvas, Priority::Fault, &[above_bar], tone, texts);
        } else if is_vote && !canvas.fits_on_bar(&texts[0], text_range, tone) {
            if canvas.squeeze_bar_text(&texts[0], text_range, bar, tone) {
                continue;
            }
            let Some(area) = frame.area(span.range, bar) else { continue };
            let mark = canvas.add_mark(MarkKind::Value, Outline::Box(area));
            canvas.label_mark(mark, Priority::Fault, Site::Callout, tone, texts);
        } else {
            canvas.draw_bar_text(&texts, text_range, bar, tone, text_class);
        }
    }
    replica::draw_transfers(canvas, group, replica);
}

fn style(canvas: &Canvas<'_>, group: Group<'_>, replica: &Replica, span: &RoleSpan) -> RoleStyle {
    let appearance = replica.appearance();
    let term = span.term;
    match span.role {
        ReplicaRole::Leader => RoleStyle {
            fill: appearance.solid(),
            tone: Tone::Name,
            text_class: appearance.on_solid(),
            texts: texts!["leader, term {term}", "term {term}", "{term}"],
            is_vote: false,
        },
        ReplicaRole::Candidate => RoleStyle {
            fill: appearance.tint(),
            tone: Tone::Holder(appearance.hue),
            text_class: Class::default(),
            texts: texts!["asks for votes", "candidate"],
            is_vote: false,
        },
        ReplicaRole::Follower => {
            let old_leader = &group.change.old;
            let steps_down =
                replica.process == old_leader.replica && span.range.from == old_leader.range.to;
            let vote = terms::votes(canvas.history, term).find(|vote| vote.from == span.replica);
            let texts = match vote.map(|vote| canvas.info.name(vote.to)) {
                Some(name) => texts!["votes for {name}"],
                None if steps_down => texts!["steps down", "follower"],
                None => texts!["follower"],
            };
            RoleStyle {
                fill: "follower".into(),
                tone: Tone::Faint,
                text_class: Class::default(),
                texts,
                is_vote: vote.is_some(),
            }
        }
    }
}

/// Returns a replica's roles in the visible range. A role that is too brief to see, such as a
/// successful candidacy, becomes part of the preceding role.
fn visible_roles(canvas: &Canvas<'_>, group: Group<'_>, replica: &Replica) -> Vec<RoleSpan> {
    let mut roles: Vec<_> = group.roles(replica.process).copied().collect();
    // `dedup_by` removes `span` if the closure returns true.
    roles.dedup_by(|span, previous| {
        // A candidacy without room for its label would be a blank box.
        let min_width =
            if span.role == ReplicaRole::Candidate { size::WORD } else { size::MIN_BAR };
        let involves_leader =
            span.role == ReplicaRole::Leader || previous.role == ReplicaRole::Leader;
        let is_brief = canvas.frame.span(span.range).length() < min_width && !involves_leader;
        let has_voted = |span: &RoleSpan| {
            terms::votes(canvas.history, span.term).any(|vote| vote.from == span.replica)
        };
        let only_follows =
            || span.role == ReplicaRole::Follower && !has_voted(span) && !has_voted(previous);
        let repeats = span.role == previous.role && (span.term == previous.term || only_follows());
        let merges = previous.range.to == span.range.from && (is_brief || repeats);
        if merges {
            previous.range.to = span.range.to;
        }
        merges
    });
    roles.retain(|span| canvas.frame.area(span.range, replica.role_bar).is_some());
    roles
}

/// Draws a notch below the role bar for each round of heartbeats.
pub(super) fn draw_heartbeats(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let Canvas { frame, history, .. } = *canvas;
    if are_heartbeats_too_dense(frame, group) {
        return;
    }

    let heartbeats = history.messages.iter().filter(|message| {
        message.from == replica.process
            && matches!(message.payload, Payload::Raft(RaftMessage::AppendEntries { .. }))
    });
    let mut rounds: Vec<Instant> =
        heartbeats.map(|message| message.sent_at).filter(|at| frame.shows(*at)).collect();
    rounds.dedup_by(|at, previous| frame.distance(*previous, *at) < MIN_SPACING);

    let y_span = Span::with_length(replica.role_bar.end, size::GAP_M);
    let notches: Vec<_> = rounds.iter().map(|at| frame.line_at(*at, y_span)).collect();
    let Some(&(_, first_tip)) = notches.first() else { return };
    canvas.add(Depth::Lines, Shape::lines(notches, replica.appearance().stroke().with("m")));

    if replica.process == group.change.old.replica {
        let below_first = first_tip.shifted(-px(LABEL_GAP), px(9));
        let tone = Tone::Holder(replica.appearance().hue);
        label_beside(canvas, Priority::Event, &[below_first], tone, texts!["heartbeats"]);
    }
}

/// Returns whether consecutive rounds of heartbeats are less than [`MIN_SPACING`] apart.
fn are_heartbeats_too_dense(frame: &Frame, group: Group<'_>) -> bool {
    let second_round = frame.scale.range().from + group.info.heartbeat;
    frame.x(second_round) - frame.scale.start() < MIN_SPACING
}
