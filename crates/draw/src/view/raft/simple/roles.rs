//! The bar of a replica's roles.

use leaseline::sim::protocol::{Payload, RaftMessage, ReplicaRole};
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::history::RoleSpan;

use super::{draw_bar, fits_on_bar, label_beside, terms};
use crate::view::raft::link::MIN_SPACING;
use crate::view::raft::{Group, Replica, replica};
use crate::view::{Canvas, Class, Depth, Point, Priority, Shape, Tone, px};

pub(super) fn draw(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let appearance = replica.appearance();
    let is_old_leader = replica.process == group.change.old.replica;
    for span in visible_roles(canvas, group, replica) {
        let term = span.term;
        let (fill, tone, ink, texts) = match span.role {
            ReplicaRole::Leader => {
                let texts = texts!["leader, term {term}", "term {term}", "{term}"];
                (appearance.solid(), Tone::Name, appearance.on_solid(), texts)
            }
            ReplicaRole::Candidate => {
                let texts = texts!["asks for votes", "candidate"];
                (appearance.tint(), Tone::Holder(appearance.hue), Class::default(), texts)
            }
            ReplicaRole::Follower => {
                let vote =
                    terms::votes(canvas.history, term).find(|vote| vote.from == span.replica);
                let texts = match vote.map(|vote| canvas.info.name(vote.to)) {
                    Some(name) => texts!["votes for {name}", "follower"],
                    None if is_old_leader && span.range.from == group.change.old.range.to => {
                        texts!["steps down", "follower"]
                    }
                    None => texts!["follower"],
                };
                ("follower".into(), Tone::Faint, Class::default(), texts)
            }
        };
        draw_bar(canvas, span.range, replica.role_bar, fill);
        // A leader transfer has its own label, which takes the rest of the bar.
        let transfers = group.history.transfers.iter();
        let end = transfers
            .filter(|transfer| transfer.leader == span.replica && span.range.contains(transfer.at))
            .fold(span.range.to, |end, transfer| end.min(transfer.at));
        let start = span.range.from.max(canvas.frame.scale.range().from);
        let range = replica::unpaused_range(canvas, replica, TimeRange::new(start, end));
        // The first bar introduces the word "leader", so a label that does not fit goes above the
        // bar instead of being abbreviated.
        if span.record == group.change.old.record && !fits_on_bar(canvas, &texts[0], range, tone) {
            let at = Point::new(canvas.frame.along(start) - px(7), replica.role_bar.0 - px(13));
            label_beside(canvas, Priority::Fault, &[at], Tone::Holder(appearance.hue), texts);
        } else {
            canvas.draw_bar_text(&texts, range, replica.role_bar, tone, ink);
        }
    }
    replica::draw_transfers(canvas, group, replica);
}

/// Returns a replica's roles in the visible range. A role that is too brief to see, such as a
/// successful candidacy, becomes part of the preceding role.
fn visible_roles(canvas: &Canvas<'_>, group: Group<'_>, replica: &Replica) -> Vec<RoleSpan> {
    let mut roles: Vec<_> = group.roles(replica.process).copied().collect();
    roles.dedup_by(|span, previous| {
        let (from, to) = canvas.frame.span(span.range);
        // A candidacy without room for its label would be a blank box.
        let min_width = if span.role == ReplicaRole::Candidate { px(40) } else { px(6) };
        let is_brief =
            to - from < min_width && ![span.role, previous.role].contains(&ReplicaRole::Leader);
        let repeats = (span.role, span.term) == (previous.role, previous.term);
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
    let frame = canvas.frame;
    let edge = replica.role_bar.1;
    if frame.along(frame.scale.range().from + group.info.heartbeat) - frame.scale.start()
        < MIN_SPACING
    {
        return;
    }
    let mut rounds: Vec<Instant> = (canvas.history.messages.iter())
        .filter(|message| message.from == replica.process && frame.shows(message.sent_at))
        .filter(|message| {
            matches!(message.payload, Payload::Raft(RaftMessage::AppendEntries { .. }))
        })
        .map(|message| message.sent_at)
        .collect();
    rounds.dedup_by(|at, previous| frame.along(*at) - frame.along(*previous) < MIN_SPACING);
    let notches: Vec<_> =
        rounds.iter().map(|at| frame.line_at(*at, (edge, edge + px(6)))).collect();
    let Some(&(_, first)) = notches.first() else { return };
    canvas.add(Depth::Lines, Shape::lines(notches, replica.appearance().stroke().with("m")));
    if replica.process == group.change.old.replica {
        let at = first.shifted(px(-7), px(9));
        let tone = Tone::Holder(replica.appearance().hue);
        label_beside(canvas, Priority::Event, &[at], tone, texts!["heartbeats"]);
    }
}
