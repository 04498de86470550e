//! The names and tooltips of the lock's lane, and its lock delays.

use crate::view::geometry::labels::Anchor;
use crate::view::geometry::size;
use leaseline_engine::sim::protocol::GrantEnd;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::history::{Grant, GrantEnding};
use leaseline_engine::trace::{RunInfo, describe};

use crate::view::canvas::Canvas;
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::Tone;
use crate::view::geometry::px::{Area, Span, px};
use crate::view::geometry::shape::{Appearance, Depth, Figure, Shape, Subject};

/// The description of the lane for screen readers.
pub(super) const SUMMARY: &str = "Lock service: who really holds the lease";

/// Returns the alternative headings of the lane.
pub(super) fn names(info: &RunInfo) -> Vec<String> {
    vec![describe::service_heading(info), "Lock".to_owned()]
}

/// Groups the shapes of a grant's bar.
pub(super) fn figure(grant: &Grant, area: Area, shapes: Vec<Shape>) -> Figure {
    let appearance = Appearance::for_client(grant.client);
    Figure::new(shapes)
        .subject(Subject::Grant { number: grant.id, token: grant.token, appearance, area })
        .test_id(format!("grant-{}", grant.id))
        .record(grant.record)
}

/// Returns the tooltip of one uninterrupted interval of a grant.
pub(super) fn title(canvas: &Canvas<'_>, grant: &Grant, held: TimeRange) -> String {
    let frame = canvas.frame;
    let name = canvas.info.name(grant.client);
    let mut title = format!("Grant {}", grant.id);
    let token = grant.token.filter(|_| canvas.layout.layers.tokens);
    title.extend(token.map(|token| format!(", {} {token}", canvas.token_name())));
    title += &format!(": {name} holds the lease from {}", frame.time(held.from));
    title.extend(describe_end(frame, grant, held.to).map(|ending| format!(", {ending}")));
    title
}

/// Describes the end of a bar that lasts until `end`, such as "released 4.0 s". If the grant does
/// not end there, gives its scheduled expiry, if it has one.
fn describe_end(frame: &Frame, grant: &Grant, end: Instant) -> Option<String> {
    let ended = grant.ended.filter(|ending| ending.at <= frame.until && ending.at == end);
    let expiry = grant.expires_at.map(|at| GrantEnding { at, cause: GrantEnd::Expiry });
    let GrantEnding { at, cause } = ended.or(expiry)?;
    Some(format!("{} {}", end_cause(cause), frame.time(at)))
}

/// Returns the words for the end of a grant.
pub(super) const fn end_cause(cause: GrantEnd) -> &'static str {
    match cause {
        GrantEnd::Expiry => "expires",
        GrantEnd::Release => "released",
        GrantEnd::Reacquired => "reacquired",
        GrantEnd::Takeover => "taken over",
        GrantEnd::AdminRelease => "revoked",
        GrantEnd::Evicted => "evicted",
        GrantEnd::RecordDeleted => "record deleted",
        GrantEnd::StateLost => "state lost",
        GrantEnd::Disconnected => "disconnected",
        GrantEnd::WorkLimit => "no poll",
        GrantEnd::Rebalance => "rebalance",
        GrantEnd::IdleTimeout => "idle timeout",
    }
}

/// Draws the intervals in which the lock is withheld because its holder did not release it.
pub(super) fn draw_lock_delays(canvas: &mut Canvas<'_>, bar: Span) {
    let frame = canvas.frame;
    let delays = &canvas.history.lock_delays;
    for (index, delay) in delays.iter().enumerate() {
        // A restart can start the delay over.
        let next_start = delays.get(index + 1).map_or(frame.until, |next| next.from);
        let range = TimeRange::new(delay.from, delay.to.min(next_start));
        let Some(area) = canvas.reserve(range, bar) else { continue };

        let from = frame.time(range.from);
        let to = frame.time(range.to);
        let texts =
            texts!["lock-delay: nobody gets it until {to}", "lock-delay until {to}", "lock-delay"];
        let room = area.x_span().shrunk(size::GAP_S);
        canvas.extend(
            Depth::BarText,
            frame.fit(&texts, room, bar.center(), Anchor::Middle, Tone::Plain),
        );
        let title = format!("Lock-delay: nobody gets the lock from {from} to {to}");
        let figure = Figure::new(vec![Shape::rounded(area, px(2), "delay")]);
        canvas.add(Depth::Bars, figure.test_id("lock-delay").title(title));
    }
}
