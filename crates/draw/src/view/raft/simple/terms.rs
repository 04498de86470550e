//! Elections, and the term as a fencing token that each replica checks.

use leaseline::sim::protocol::{Payload, RaftMessage};
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::describe::duration;
use leaseline::trace::history::{History, Message, RoleSpan};

use super::{Tracks, arrow, facing_edge, label_beside};
use crate::view::raft::{Group, Replica};
use crate::view::{
    Anchor, Area, Canvas, Depth, Figure, Hatch, Point, Priority, Px, Shape, Sign, Tone, center, px,
};

/// The heights of a fence during the old leader's term and after that term.
const FENCE_HEIGHTS: [Px; 2] = [px(4), px(18)];

/// Iterates over the votes that were granted in a term.
pub(super) fn votes(history: &History, term: u32) -> impl Iterator<Item = &Message> {
    let vote = RaftMessage::RequestVoteResponse { term, pre_vote: false, granted: true };
    history.messages.iter().filter(move |message| message.payload == Payload::Raft(vote))
}

pub(super) fn draw(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    // If the leaders write to a resource, the resource's fence is the one that matters.
    let shows_appends = !group.info.writes_externally;
    let has_fences = shows_appends && canvas.layout.layers.tokens;
    let followers =
        tracks.replicas.iter().filter(|replica| replica.process != group.change.old.replica);
    let mut stale_appends = 0;
    for (position, follower) in (0..).zip(followers) {
        canvas.select_lane(Some(follower.process));
        let new_term_role =
            group.roles(follower.process).find(|span| span.term > group.change.old.term);
        if has_fences {
            draw_fence(canvas, group, follower, new_term_role);
        } else if position == 0 {
            draw_silence(canvas, group, follower);
        }
        if let Some((leader, new_term_role)) =
            tracks.replica(group.change.old.replica).zip(new_term_role)
            && shows_appends
            && first_stale_append(canvas.history, group, follower, new_term_role.range.from)
                .is_some()
        {
            draw_stale_append(canvas, group, [leader, follower], new_term_role, stale_appends);
            stale_appends += 1;
        }
    }
    draw_election(canvas, group, tracks);
}

/// Draws a bracket over the longest interval in which a follower heard nothing from the old leader.
fn draw_silence(canvas: &mut Canvas<'_>, group: Group<'_>, follower: &Replica) {
    let end = group.change.next.map_or(canvas.history.end, |next| next.range.from);
    let heartbeat_times = group.promises(follower.process).map(|promise| promise.range.from);
    let times: Vec<_> = heartbeat_times.filter(|at| *at < end).chain([end]).collect();
    let gaps = times.windows(2).map(|pair| TimeRange::new(pair[0], pair[1]));
    let Some(range) = gaps.max_by_key(|gap| gap.duration()) else { return };
    let frame = canvas.frame;
    let across = follower.role_bar.0 - px(12);
    let ends = (across, across + px(5));
    if range.duration().divided_by(2) < group.info.heartbeat
        || canvas.reserve(range, ends).is_none()
    {
        return;
    }
    let lines =
        [frame.line(range, across), frame.line_at(range.from, ends), frame.line_at(range.to, ends)];
    canvas.add(Depth::Lines, Shape::lines(lines, "lead"));
    let at = Point::new(frame.along(range.from), across - px(9));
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
    let base = follower.role_bar.0;
    let raised_at = new_term_role.map_or(frame.until, |span| span.range.from);
    let ranges = [TimeRange::new(Instant::ZERO, raised_at), TimeRange::new(raised_at, frame.until)];
    let mut outline = Vec::new();
    for (range, height) in ranges.into_iter().zip(FENCE_HEIGHTS) {
        let Some(area) = canvas.reserve(range, (base - height, base)) else { continue };
        canvas.add(Depth::Bars, Shape::hatched(area, Hatch::Fence, ""));
        outline.extend([area.x, area.right()].map(|x| Point::new(x, area.y)));
    }
    canvas.add(Depth::Lines, Shape::polyline(outline, "step"));
    let Some(term) = new_term_role.map(|span| span.term) else { return };
    let stale_append = first_stale_append(canvas.history, group, follower, raised_at);
    let (from, to) =
        frame.span(TimeRange::new(raised_at, stale_append.map_or(frame.until, |(_, at)| at)));
    let texts = texts!["fence: term {term}", "term {term}", "{term}"];
    let label = frame.fit(
        &texts,
        (from + px(8), to - px(9)),
        base - px(8),
        Anchor::Start,
        Tone::FenceStrong,
    );
    canvas.extend(Depth::BarText, label.map(|label| label.with_class("on-fence")));
}

/// Returns the first message of the old leader's term that reached a follower after `raised_at`,
/// and the time of its arrival.
fn first_stale_append<'a>(
    history: &'a History,
    group: Group<'_>,
    follower: &Replica,
    raised_at: Instant,
) -> Option<(&'a Message, Instant)> {
    history.messages.iter().filter(|message| message.to == follower.process).find_map(|message| {
        let Payload::Raft(RaftMessage::AppendEntries { term, .. }) = message.payload else {
            return None;
        };
        let arrival = message.arrival.filter(|arrival| arrival.loss.is_none())?;
        (term == group.change.old.term && arrival.at > raised_at).then_some((message, arrival.at))
    })
}

/// Draws the old leader's first message to a follower that had moved on to a newer term.
fn draw_stale_append(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    [leader, follower]: [&Replica; 2],
    new_term_role: &RoleSpan,
    position: i32,
) {
    let frame = canvas.frame;
    let has_fence = canvas.layout.layers.tokens;
    let stale_append =
        first_stale_append(canvas.history, group, follower, new_term_role.range.from);
    let Some((message, arrived_at)) = stale_append.filter(|(_, at)| frame.shows(*at)) else {
        return;
    };
    let from = Point::new(frame.along(message.sent_at), leader.role_bar.1);
    // Simultaneous arrows fan out, so that no arrow seems to pass through another follower's
    // rejection sign.
    let x = (frame.along(arrived_at) + px(30 * position)).min(frame.scale.end());
    let old_term = group.change.old.term;
    let new_term = new_term_role.term;
    let mut to = Point::new(x, follower.role_bar.0);
    if has_fence {
        let at = to.shifted(Px::ZERO, -FENCE_HEIGHTS[1]);
        let radius = px(7);
        let name = canvas.info.name(follower.process);
        let sign = Figure::new(vec![Shape::Sign { at, radius, sign: Sign::Rejected }]);
        canvas.add(
            Depth::Marks,
            sign.title(format!("{name} has seen term {new_term} and rejects term {old_term}")),
        );
        canvas.placer.block(Area::around(at, radius));
        let texts = texts!["{old_term} < {new_term}: rejected", "rejected"];
        label_beside(
            canvas,
            Priority::Outcome,
            &[at.shifted(Px::ZERO, px(-14))],
            Tone::FenceStrong,
            texts,
        );
        to = at.toward(from, radius.get());
    }
    let shapes = arrow(canvas, from, to, leader);
    canvas.add(Depth::BackLines, Figure::new(shapes.into()).record(message.record));
    if position == 0 {
        let at = from.toward(to, 18.0);
        let tone = Tone::Holder(leader.appearance().hue);
        label_beside(
            canvas,
            Priority::Event,
            &[at],
            tone,
            texts!["orders, term {old_term}", "term {old_term}"],
        );
    }
}

/// Draws the votes that gave the new leader its majority.
fn draw_election(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let Some(next) = group.change.next.filter(|next| canvas.frame.shows(next.range.from)) else {
        return;
    };
    let Some(winner) = tracks.replica(next.replica) else { return };
    let is_counted = |vote: &&Message| {
        vote.to == next.replica
            && vote
                .arrival
                .is_some_and(|arrival| arrival.loss.is_none() && arrival.record < next.record)
    };
    let voters: Vec<_> =
        votes(canvas.history, next.term).filter(is_counted).map(|vote| vote.from).collect();
    let x = canvas.frame.along(next.range.from);
    let mut sites = Vec::new();
    canvas.select_lane(Some(next.replica));
    for voter in voters.iter().filter_map(|voter| tracks.replica(*voter)) {
        let from = Point::new(x, facing_edge(voter.role_bar, center(winner.role_bar)));
        let to = Point::new(x, facing_edge(winner.role_bar, from.y));
        let shapes = arrow(canvas, from, to, voter);
        canvas.extend(Depth::BackLines, shapes);
        sites.push(to.toward(from, 20.0));
    }
    // The winner also votes for itself.
    let count = voters.len() + 1;
    let total = canvas.info.node_count;
    let texts = texts!["elected by {count} of {total}", "{count} of {total} votes"];
    label_beside(canvas, Priority::Event, &sites, Tone::Plain, texts);
}
