//! Elections, and the term as a fencing token that each replica checks.
//!
//! A follower rejects messages from a term older than its own, just as a resource rejects an old
//! token. So each follower gets a *fence* on top of its bar, which rises when it learns of a newer
//! term. The old leader's first `AppendEntries` message after that, a *stale append*, runs into it.

use leaseline_engine::sim::protocol::{Payload, RaftMessage};
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::describe::duration;
use leaseline_engine::trace::history::{History, Message, RoleSpan};

use super::{Tracks, facing_edge, label_beside, peer_arrow};
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{Anchor, Tone};
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Hatch, Shape, Sign};
use crate::view::geometry::size;
use crate::view::lanes::raft::{Group, Replica};

/// The height of a fence during the old leader's term.
const LOW_FENCE_HEIGHT: Px = px(4);
/// The height of a fence once the follower has seen a newer term.
const HIGH_FENCE_HEIGHT: Px = px(18);

/// A message of the old leader's term that reached a follower in a newer term.
struct StaleAppend<'a> {
    message: &'a Message,
    arrived_at: Instant,
    /// The follower's first term after the old leader's.
    new_term: u32,
}

/// Iterates over the votes that were granted in a term.
pub(super) fn votes(history: &History, term: u32) -> impl Iterator<Item = &Message> {
    let vote = RaftMessage::RequestVoteResponse { term, pre_vote: false, granted: true };
    history.messages.iter().filter(move |message| message.payload == Payload::Raft(vote))
}

/// Draws each follower's fence and stale append, and the election of the new leader. Without
/// fences, the first follower shows the silence that led to the election instead.
pub(super) fn draw(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    // If the leaders write to a resource, the resource's fence is the one that matters.
    let shows_appends = !group.info.writes_externally;
    let has_fences = shows_appends && canvas.layout.layers.tokens;
    let old = &group.change.old;
    let followers = tracks.replicas.iter().filter(|replica| replica.process != old.replica);

    for (index, follower) in followers.enumerate() {
        canvas.select_lane(Some(follower.process));
        let new_term_role = group.roles(follower.process).find(|span| span.term > old.term);
        if has_fences {
            draw_fence(canvas, group, follower, new_term_role);
        } else if index == 0 {
            draw_silence(canvas, group, follower);
        }

        if shows_appends
            && let Some(leader) = tracks.replica(old.replica)
            && let Some(role) = new_term_role
            && let Some(append) = first_stale_append(canvas.history, group, role)
        {
            draw_stale_append(canvas, group, leader, follower, &append);
        }
    }
    draw_election(canvas, group, tracks);
}

/// Draws a bracket over the longest interval in which a follower heard nothing from the old leader.
fn draw_silence(canvas: &mut Canvas<'_>, group: Group<'_>, follower: &Replica) {
    const LABEL_RISE: Px = px(9);

    let end = group.change.next.map_or(canvas.history.end, |next| next.range.from);
    let heartbeat_times = group.promises(follower.process).map(|promise| promise.range.from);
    let times: Vec<_> = heartbeat_times.filter(|at| *at < end).chain([end]).collect();
    let gaps = times.windows(2).map(|pair| TimeRange::new(pair[0], pair[1]));
    let Some(range) = gaps.max_by_key(|gap| gap.duration()) else { return };
    // A gap of less than two heartbeat intervals is normal.
    if range.duration().divided_by(2) < group.info.heartbeat {
        return;
    }

    let frame = canvas.frame;
    let y = follower.role_bar.start - size::LABEL_ROW;
    let ends = Span::with_length(y, size::GAP_S);
    if canvas.reserve(range, ends).is_none() {
        return;
    }
    let lines =
        [frame.line(range, y), frame.line_at(range.from, ends), frame.line_at(range.to, ends)];
    canvas.add(Depth::Lines, Shape::lines(lines, "lead"));

    let at = Point::new(frame.x(range.from), y - LABEL_RISE);
    let time = duration(range.duration());
    label_beside(canvas, Priority::State, &[at], Tone::Plain, texts!["{time} of silence"]);
}

/// Draws the fence on top of a follower's role bar. The fence rises when `new_term_role` starts.
fn draw_fence(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    follower: &Replica,
    new_term_role: Option<&RoleSpan>,
) {
    let frame = canvas.frame;
    let base = follower.role_bar.start;
    let raised_at = new_term_role.map_or(frame.until, |span| span.range.from);
    let sections = [
        (TimeRange::new(Instant::ZERO, raised_at), LOW_FENCE_HEIGHT),
        (TimeRange::new(raised_at, frame.until), HIGH_FENCE_HEIGHT),
    ];
    let mut outline = Vec::new();
    for (range, height) in sections {
        let Some(area) = canvas.reserve(range, Span::new(base - height, base)) else { continue };
        canvas.add(Depth::Bars, Shape::hatched(area, Hatch::Fence, ""));
        outline.extend([area.x, area.right()].map(|x| Point::new(x, area.y)));
    }
    canvas.add(Depth::Lines, Shape::polyline(outline, "step"));

    // The label ends before the sign of the rejected message.
    let Some(role) = new_term_role else { return };
    let append = first_stale_append(canvas.history, group, role);
    let label_end = append.map_or(frame.until, |append| append.arrived_at);
    let room = frame.span(TimeRange::new(raised_at, label_end)).inset(size::GAP_L, size::GAP_L);
    let term = role.term;
    let texts = texts!["fence: term {term}", "term {term}", "{term}"];
    let label = frame.fit(
        &texts,
        room,
        base - HIGH_FENCE_HEIGHT.half() + px(1),
        Anchor::Start,
        Tone::FenceStrong,
    );
    canvas.extend(Depth::BarText, label.map(|label| label.with_class("on-fence")));
}

/// Returns the first message of the old leader's term that reached a follower after its first
/// role in a newer term began.
fn first_stale_append<'a>(
    history: &'a History,
    group: Group<'_>,
    new_term_role: &RoleSpan,
) -> Option<StaleAppend<'a>> {
    let mut received =
        history.messages.iter().filter(|message| message.to == new_term_role.replica);
    received.find_map(|message| {
        let Payload::Raft(RaftMessage::AppendEntries { term, .. }) = message.payload else {
            return None;
        };
        let arrived_at = message.arrival.filter(|arrival| arrival.loss.is_none())?.at;
        let is_stale = term == group.change.old.term && arrived_at > new_term_role.range.from;
        is_stale.then_some(StaleAppend { message, arrived_at, new_term: new_term_role.term })
    })
}

/// Draws the old leader's first message to a follower that had moved on to a newer term.
fn draw_stale_append(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    leader: &Replica,
    follower: &Replica,
    append: &StaleAppend<'_>,
) {
    const SIGN_LABEL_RISE: Px = px(14);
    /// The distance in pixels from the head of the arrow to its label.
    const LABEL_DISTANCE: f64 = 18.0;

    let frame = canvas.frame;
    let StaleAppend { message, arrived_at, new_term } = *append;
    if !frame.shows(arrived_at) {
        return;
    }
    let old_term = group.change.old.term;
    let from = Point::new(frame.x(message.sent_at), leader.role_bar.end);
    let mut to = Point::new(frame.x(arrived_at), follower.role_bar.start);

    // If there is a fence, the arrow ends at a sign on top of it.
    if canvas.layout.layers.tokens {
        let at = to.shifted(Px::ZERO, -HIGH_FENCE_HEIGHT);
        let name = canvas.info.name(follower.process);
        let title = format!("{name} has seen term {new_term} and rejects term {old_term}");
        let sign = Shape::Sign { at, radius: size::SIGN, sign: Sign::Rejected };
        canvas.add(Depth::Marks, Figure::new(vec![sign]).title(title));
        let mark =
            canvas.add_mark(MarkKind::Outcome, Outline::Disc { center: at, radius: size::SIGN });

        let texts = texts!["{old_term} < {new_term}: rejected", "rejected"];
        let above_sign = at.shifted(Px::ZERO, -SIGN_LABEL_RISE);
        super::label_mark_beside(
            canvas,
            Some(mark),
            Priority::Outcome,
            &[above_sign],
            Tone::FenceStrong,
            texts,
        );
        to = at.toward(from, size::SIGN.get());
    }

    let order = peer_arrow(canvas, from, to, leader);
    let appearance = leader.appearance();
    canvas.add(Depth::BackLines, order.record(message.record));

    let name = canvas.info.name(leader.process);
    let near_head = to.toward(from, LABEL_DISTANCE);
    let texts = texts!["{name}'s orders, term {old_term}", "{name}'s orders", "term {old_term}"];
    label_beside(canvas, Priority::Event, &[near_head], Tone::Holder(appearance.hue), texts);
}

/// Draws the votes that gave the new leader its majority.
fn draw_election(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    /// The distance in pixels from the head of a vote's arrow to the label.
    const LABEL_DISTANCE: f64 = 20.0;

    let Some(next) = group.change.next.filter(|next| canvas.frame.shows(next.range.from)) else {
        return;
    };
    let Some(winner) = tracks.replica(next.replica) else { return };
    // A vote counts if it arrived before the winner became the leader.
    let is_counted = |vote: &&Message| {
        let delivery = vote.arrival.filter(|arrival| arrival.loss.is_none());
        vote.to == next.replica && delivery.is_some_and(|arrival| arrival.record < next.record)
    };
    let voters: Vec<_> =
        votes(canvas.history, next.term).filter(is_counted).map(|vote| vote.from).collect();

    let x = canvas.frame.x(next.range.from);
    let mut label_points = Vec::new();
    canvas.select_lane(Some(next.replica));
    for voter in voters.iter().filter_map(|voter| tracks.replica(*voter)) {
        let from = Point::new(x, facing_edge(voter.role_bar, winner.role_bar.center()));
        let to = Point::new(x, facing_edge(winner.role_bar, from.y));
        let vote = peer_arrow(canvas, from, to, voter);
        canvas.add(Depth::BackLines, vote);
        label_points.push(to.toward(from, LABEL_DISTANCE));
    }

    // The winner also votes for itself.
    let count = voters.len() + 1;
    let total = canvas.info.node_count;
    let texts = texts!["elected by {count} of {total}", "{count} of {total} votes"];
    label_beside(canvas, Priority::Event, &label_points, Tone::Plain, texts);
}
