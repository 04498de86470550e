//! The part of a run that the time axis shows.

use leaseline_engine::sim::protocol::GrantEnd;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::{Run, Verdict};

/// The room after the last event, as a divisor of the time until that event.
const MARGIN_DIVISOR: u64 = 6;

/// Returns the time range in which something happens.
///
/// That is the whole run if its scenario says when it ends. Otherwise the run lasts two TTLs
/// longer than its programs, which would leave most of the axis empty.
pub fn story_range(run: &Run) -> TimeRange {
    // A pause matters only if it outlasts the lease, so there must be room to draw one that does,
    // unless the harm is already there to see.
    let needs_room = run.report.verdict != Verdict::Harmful;
    fit_range(run, needs_room)
}

/// Returns the [`story_range`] for a picture, on which nobody will draw a pause.
pub fn picture_range(run: &Run) -> TimeRange {
    let needs_room = false;
    fit_range(run, needs_room)
}

/// Fits the axis to the events. It includes the first lease's limit if it `needs_room`, or if the
/// events still fill a quarter of it.
fn fit_range(run: &Run, needs_room: bool) -> TimeRange {
    let until = run.plan.until();
    let limit = run.report.history.grants.first().and_then(|first| match first.end_cause() {
        None | Some(GrantEnd::Release) => first.expires_at,
        Some(_) => first.ended_at(),
    });
    let last = last_event(run).map(|last| match limit {
        Some(limit) if needs_room || limit.micros() / 4 <= last.micros() => last.max(limit),
        _ => last,
    });
    let end = match last {
        Some(last) if run.plan.has_default_end && last > Instant::ZERO => {
            last + last.since(Instant::ZERO).divided_by(MARGIN_DIVISOR)
        }
        _ => until,
    };
    TimeRange::new(Instant::ZERO, end.min(until))
}

/// Returns the time of the last event worth showing, or `None` if the story is still going on at
/// the end of the run.
pub fn last_event(run: &Run) -> Option<Instant> {
    let history = &run.report.history;
    let info = &run.plan.run_info;
    // An election can follow the last read or write, and the default end leaves room for it.
    if info.group.is_some() {
        return None;
    }

    let mut times = Vec::new();
    for (client, client_history) in info.clients().zip(&history.clients) {
        let final_crash = history.outages_of(client).find(|outage| !outage.has_ended);
        // A client that neither finishes nor stays down is still going at the end of the run.
        let end = client_history.program_end.or(final_crash.map(|crash| crash.range.from))?;
        times.push(end);
    }
    times.extend(history.writes.iter().chain(&history.reads).map(|op| op.decided_at));
    times.extend(history.pauses.iter().map(|pause| pause.ends_at));
    // A pause that never started is drawn too.
    times.extend(run.plan.kernel.pauses.iter().filter_map(|pause| pause.at));
    times.extend(history.clock_steps.iter().map(|step| step.at));
    times.extend(info.faults.iter().map(|fault| fault.at + fault.duration.unwrap_or_default()));
    times.extend(run.report.key_records.iter().map(|record| record.at));
    times.into_iter().max()
}

#[cfg(test)]
mod tests {
    use leaseline_engine::Document;

    use super::*;

    /// Returns the length of the axis in whole seconds. `keys` are extra top-level keys of the
    /// scenario, and `pauses` are client A's.
    fn axis_seconds(keys: &str, pauses: &str) -> u64 {
        let json = format!(
            r#"{{ "leaseline": 1, {keys} "resources": [{{ "name": "storage" }}], "clients": [
                {{ "name": "A", "steps": [{{ "acquire": {{}} }}, {{ "work": "2s" }}, {{ "write": "a" }}],
                   "pauses": [{pauses}] }},
                {{ "name": "B", "starts": "1s", "steps": [{{ "acquire": {{}} }}, {{ "write": "b" }}] }} ] }}"#
        );
        let run = Document::parse(&json).unwrap().scenario.run().unwrap();
        story_range(&run).to.micros() / 1_000_000
    }

    #[test]
    fn the_axis_ends_soon_after_the_last_write() {
        assert_eq!(axis_seconds("", r#"{ "at": "1s", "for": "14s" }"#), 18);
    }

    #[test]
    fn an_explicit_end_is_kept() {
        assert_eq!(axis_seconds(r#""until": "60s","#, ""), 60);
    }

    #[test]
    fn a_client_that_waits_forever_keeps_the_whole_run_in_view() {
        assert!(axis_seconds(r#""service": { "ttl": "never" },"#, "") >= 20);
    }
}
