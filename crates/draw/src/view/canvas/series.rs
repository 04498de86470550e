//! Series of like requests, each of which the timeline draws as one band with a count.
//!
//! One request in the middle of a series keeps its arrow and its sign. Whether requests are close
//! enough to fold depends on the scale, so zooming in unfolds them.

use std::collections::BTreeMap;

use leaseline_engine::sim::id::{FencingToken, ProcessId, RecordId};
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::Message;

use crate::view::canvas::Canvas;
use crate::view::geometry::layout::Folding;
use crate::view::geometry::px::{Px, px};
use crate::view::geometry::shape::Sign;
use crate::view::geometry::size;

/// The fewest requests that are folded although each has room for its sign.
const MIN_LEN: usize = 6;
/// The largest distance between two requests of a series. Wider gaps have room for labels.
pub(crate) const MAX_SPACING: Px = px(64);

/// Requests that are drawn as one.
#[derive(Clone, Copy)]
pub(crate) struct Band {
    pub count: usize,
    /// The times at which the first and the last request were sent.
    pub sent: TimeRange,
    /// The times at which they arrived or were lost.
    pub arrived: TimeRange,
}

/// The part that a request plays in a series.
#[derive(Clone, Copy)]
pub(crate) enum Member {
    /// The request that stands for the series.
    Shown(Band),
    Hidden,
}

/// The series of a drawing.
#[derive(Default)]
pub(crate) struct Series {
    /// The requests that belong to a series, by their records.
    members: BTreeMap<RecordId, Member>,
    /// The series that have no arrow of their own, by the record of the request before them.
    sequels: BTreeMap<RecordId, Band>,
}

/// Everything in which the requests of a series agree.
#[derive(Clone, Copy, PartialEq)]
struct Likeness<'a> {
    /// `None` for a request that was lost.
    sign: Option<Sign>,
    is_stale: bool,
    token: Option<FencingToken>,
    /// The effect, if each effect has its own row.
    effect: Option<&'a str>,
}

#[derive(Clone, Copy)]
struct Request<'a> {
    record: RecordId,
    flight: TimeRange,
    likeness: Likeness<'a>,
    /// Whether the request must not be part of a band.
    stands_alone: bool,
}

impl Series {
    /// Finds the series in the visible part of a run.
    pub(crate) fn find(canvas: &Canvas<'_>) -> Self {
        let mut series = Self::default();
        let info = canvas.info;
        let folds = canvas.layout.layers.folds != Folding::Nothing;
        if !folds || info.group.is_some() {
            return series;
        }

        for client in info.clients() {
            for resource in info.resources() {
                let writes = requests(canvas, client, resource, RequestKind::Write);
                let bands = series.fold(canvas, &writes);

                // The reads of a loop disappear into the band of its writes.
                let mut reads = requests(canvas, client, resource, RequestKind::Read);
                for read in &mut reads {
                    let is_plain = !read.stands_alone && read.likeness.sign == Some(Sign::Accepted);
                    if is_plain && bands.iter().any(|band| band.sent.contains(read.flight.from)) {
                        series.members.insert(read.record, Member::Hidden);
                        read.stands_alone = true;
                    }
                }
                series.fold(canvas, &reads);
            }
        }
        series
    }

    /// Returns the part that a request plays, or `None` if it is drawn by itself.
    pub(crate) fn member(&self, request: RecordId) -> Option<Member> {
        self.members.get(&request).copied()
    }

    /// Returns the short series that follows a request and shares its arrow and its labels.
    pub(crate) fn sequel(&self, request: RecordId) -> Option<Band> {
        self.sequels.get(&request).copied()
    }

    /// Folds long series, and short ones whose signs would nearly touch.
    fn fold(&mut self, canvas: &Canvas<'_>, requests: &[Request<'_>]) -> Vec<Band> {
        let frame = canvas.frame;
        let are_within = |spacing: Px| {
            move |a: &Request<'_>, b: &Request<'_>| {
                let tails = frame.distance(a.flight.from, b.flight.from);
                let heads = frame.distance(a.flight.to, b.flight.to);
                let are_parallel = (tails - heads).max(heads - tails) < size::MIN_SLANT;
                let can_fold = !a.stands_alone && !b.stands_alone;
                can_fold && a.likeness == b.likeness && tails < spacing && are_parallel
            }
        };

        let mut bands = Vec::new();
        for series in requests.chunk_by(are_within(MAX_SPACING)) {
            let spacing = if series.len() >= MIN_LEN { MAX_SPACING } else { size::MIN_LABELED };
            for members in series.chunk_by(are_within(spacing)) {
                let [first, .., last] = members else { continue };
                let band = Band {
                    count: members.len(),
                    sent: TimeRange::new(first.flight.from, last.flight.from),
                    arrived: TimeRange::new(first.flight.to, last.flight.to),
                };
                for request in members {
                    self.members.insert(request.record, Member::Hidden);
                }
                // Two arrows need room for two sets of labels.
                let middle = members[members.len() / 2];
                let previous = requests.iter().rfind(|other| other.record < first.record);
                let leader = previous.filter(|previous| {
                    previous.stands_alone
                        && previous.likeness == first.likeness
                        && !self.members.contains_key(&previous.record)
                        && frame.distance(previous.flight.to, middle.flight.to) < MAX_SPACING * 2
                });
                if let Some(leader) = leader {
                    self.sequels.insert(leader.record, band);
                } else {
                    self.members.insert(middle.record, Member::Shown(band));
                }
                bands.push(band);
            }
        }
        bands
    }
}

/// Returns a client's visible requests of one kind to a resource, in order.
fn requests<'a>(
    canvas: &Canvas<'a>,
    client: ProcessId,
    resource: ProcessId,
    kind: RequestKind,
) -> Vec<Request<'a>> {
    let Canvas { run, frame, info, history, options, .. } = *canvas;
    let is_wanted = |message: &&Message| {
        message.from == client && message.to == resource && message.name.kind == kind
    };

    let mut requests = Vec::new();
    let mut has_done_harm = false;
    for message in history.messages.iter().filter(is_wanted) {
        let Some(arrival) = message.arrival else { continue };
        if !frame.shows(message.sent_at) || !frame.shows(arrival.at) {
            continue;
        }
        let op = canvas.operation(message.record);
        let sign = op.map(|op| Sign::from_operation(&run.report, op));
        let is_first_harm = sign == Some(Sign::Harmful) && !has_done_harm;
        has_done_harm |= is_first_harm;

        let stands_alone = is_first_harm
            || op.is_some_and(|op| run.report.focus.contains(op.record))
            || canvas.message_fault(message.name).is_some()
            || !message.duplicates.is_empty()
            || options.highlighted.contains(&message.name)
            || options.hidden_messages.contains(&message.name);
        let likeness = Likeness {
            sign,
            is_stale: op.is_some_and(|op| op.stale),
            token: describe::token_of(&message.payload),
            effect: op.filter(|_| info.has_effects(resource)).map(|op| op.effect.as_str()),
        };
        let flight = TimeRange::new(message.sent_at, arrival.at);
        requests.push(Request { record: message.record, flight, likeness, stands_alone });
    }
    requests
}
