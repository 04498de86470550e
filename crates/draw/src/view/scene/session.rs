//! How a client's session with the lock service stands, where the service has names for that.

use crate::view::{LabelRequest, Tone};
use leaseline::id::ProcessId;
use leaseline::time::TimeRange;
use leaseline::trace::history::SessionState;
use leaseline::trace::words;

use super::stage::ClientTrack;
use super::{Context, LabelRequests, Lane, SessionDoubt, Urgency, near};

/// Draws when a client was not sure of its session, and labels the changes.
pub(super) fn session(
    context: &Context<'_>,
    client: ProcessId,
    track: ClientTrack,
    lane: &mut Lane,
    labels: &mut LabelRequests,
) {
    let (stage, names) = (context.stage, context.run_info.errors.session);
    let changes = context.history.session_changes(client);
    for (n, change) in changes.iter().enumerate() {
        let name = match change.state {
            SessionState::Connected if n == 0 || changes[n - 1].state == SessionState::Lost => "",
            SessionState::Connected => names.back,
            SessionState::InDoubt => names.in_doubt,
            SessionState::Lost => names.lost,
        };
        if name.is_empty() {
            continue;
        }
        if stage.shows(change.at) {
            let places = near(stage, change.at, track.line, 3, 10);
            let within = context.within(track.lane);
            let request = LabelRequest::new(vec![name.to_owned()], Tone::Plain, places, within);
            labels.add(Urgency::News, client, request);
        }
        if change.state == SessionState::InDoubt && stage.layers.beliefs {
            let until = changes.get(n + 1).map_or(context.config.until, |next| next.at);
            doubt(context, client, track, TimeRange::new(change.at, until), lane);
        }
    }
}

/// Marks the part of a belief in which the client was not sure, as long as it was right.
fn doubt(
    context: &Context<'_>,
    client: ProcessId,
    track: ClientTrack,
    range: TimeRange,
    lane: &mut Lane,
) {
    let Some(belief) = context.history.belief_at(client, range.from) else { return };
    let parts = context.history.belief_parts(belief).into_iter();
    for (part, _) in parts.filter(|(_, is_right)| *is_right) {
        let range = TimeRange::new(part.from.max(range.from), part.to.min(range.to));
        if range.from < range.to
            && let Some(area) = context.stage.area(range, track.belief)
        {
            let (who, length) = (context.spoken(client), words::duration(range.length()));
            let title = format!("{who} is not sure of its session for {length}");
            lane.doubts.push(SessionDoubt { area, title });
        }
    }
}
