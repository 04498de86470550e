//! The state of each process at the playhead.
//!
//! Each process gets a section of rows. A client's *belief* is whether it thinks that it holds the
//! lock, and the *truth* is what the lock service says. A resource's *highest token* is the fence
//! below which it rejects operations.

use crate::app::{Command, PanelState, Run, describe};
use crate::ui::widgets::click;
use leaseline::sim::id::{FencingToken, ProcessId};
use leaseline::sim::kernel::readings_at;
use leaseline::sim::protocol::{Outcome, Reason};
use leaseline::sim::time::{Instant, LocalTime};
use leaseline::trace::history::LockBlocker;
use leaseline_draw::Shared;
use leaseline_draw::render::badge_icon;
use leaseline_draw::view::Appearance;
use yew::prelude::*;

/// Properties of [`state_card`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct StateCardProps {
    pub run: Shared<Run>,
    pub at: Instant,
    pub panels: PanelState,
    pub dispatch: Callback<Command>,
}

/// Renders the state of the lock service, clients and resources at one instant.
pub(crate) fn state_card(props: &StateCardProps) -> Html {
    let StateCardProps { run, at, panels, dispatch } = props;
    let run_info = &run.plan.run_info;
    let shows_clocks = panels.clocks;
    let onclick = click(dispatch, panels.update(|panels| panels.clocks = !shows_clocks));
    html! {
        <section class="card state-card" aria-labelledby="state-title" data-testid="state">
            <h2 id="state-title">{ format!("State at {}", time(run, *at)) }</h2>
            <div class="state-parts">
                { service_section(run, *at) }
                { for run_info.clients().map(|id| client_section(run, id, *at)) }
                { for run_info.resources().map(|id| resource_section(run, id, *at)) }
            </div>
            <h3 class="clocks-title">
                <button type="button" class="plain" data-testid="open-clocks" {onclick}
                    aria-expanded={shows_clocks.to_string()}>
                    <span class="angle" aria-hidden="true" />{ "Clock readings" }
                </button>
            </h3>
            if shows_clocks { { clocks(run, *at) } }
        </section>
    }
}

/// Renders each process's monotonic and wall clocks with their offsets from true time.
fn clocks(run: &Run, at: Instant) -> Html {
    let cell = |reading: LocalTime| {
        let text = describe::clock_reading(reading, at);
        html! {
            <td>
                { text.time }
                if let Some(offset) = text.offset { <i class="wrong">{ offset }</i> }
            </td>
        }
    };
    let run_info = &run.plan.run_info;
    let kernel = &run.plan.kernel;
    let rows = (0..kernel.processes.len()).map(|index| {
        let process = ProcessId(index as u8);
        let readings = readings_at(kernel, &run.trace.records, process, at);
        html! {
            <tr key={index} data-testid={format!("clock-{}", run_info.name(process))}>
                <th scope="row">{ describe::heading(run_info, process) }</th>
                { cell(readings.monotonic) }
                { cell(readings.wall) }
            </tr>
        }
    });
    html! {
        <table data-testid="clocks">
            <thead><tr>
                <th scope="col">{ "Process" }</th>
                <th scope="col">{ "Monotonic" }</th>
                <th scope="col">{ "Wall clock" }</th>
            </tr></thead>
            <tbody>{ for rows }</tbody>
        </table>
    }
}

/// Formats an instant in the run's time format.
fn time(run: &Run, at: Instant) -> String {
    run.plan.run_info.time.instant(at)
}

/// A line of a process's state.
struct Row {
    term: &'static str,
    value: Html,
}

impl Row {
    const fn new(term: &'static str, value: Html) -> Self {
        Self { term, value }
    }
}

/// Renders the state of one process. `key` identifies the section among its siblings.
fn section(key: usize, heading: Html, rows: Vec<Row>) -> Html {
    let rows = rows.into_iter().map(|Row { term, value }| {
        html! { <><dt>{ term }</dt><dd>{ value }</dd></> }
    });
    html! {
        <div {key}>
            <h3>{ heading }</h3>
            <dl>{ for rows }</dl>
        </div>
    }
}

fn token(token: Option<FencingToken>) -> Html {
    match token {
        Some(token) => html! { <span class="token">{ token.to_string() }</span> },
        None => html! { <i>{ "none" }</i> },
    }
}

/// Renders a client's name after its badge.
fn client_name(run: &Run, client: ProcessId) -> Html {
    html! {
        <>{ badge_icon(Appearance::for_client(client)) }{ run.plan.run_info.name(client) }</>
    }
}

fn service_section(run: &Run, at: Instant) -> Html {
    /// A key that no client or resource has.
    const SECTION_KEY: usize = usize::MAX;

    let history = &run.report.history;
    let mut rows = match history.holder_at(at) {
        Some(grant) => {
            vec![
                Row::new("holder", client_name(run, grant.client)),
                Row::new("token", token(grant.token)),
            ]
        }
        None => vec![
            Row::new("holder", html! { <i>{ "nobody" }</i> }),
            Row::new("newest token", token(history.service_at(at).newest_token)),
        ],
    };
    rows.extend(history.blocker_at(at).map(|blocker| blocker_row(run, blocker, at)));
    rows.extend(queue_row(run, at));
    rows.extend(granted_ttl_row(run));
    section(SECTION_KEY, html! { describe::service_heading(&run.plan.run_info) }, rows)
}

/// Returns the row that explains why the lock is unavailable and until when.
fn blocker_row(run: &Run, blocker: LockBlocker, at: Instant) -> Row {
    let with_note = |text: String, note: String| html! { <>{ text }<i>{ note }</i></> };
    match blocker {
        LockBlocker::Held { until: None, .. } => Row::new("expires", html! { "never" }),
        LockBlocker::Held { until: Some(until), .. } => {
            let remaining = format!(" in {}", describe::duration(until.since(at)));
            Row::new("expires", with_note(time(run, until), remaining))
        }
        LockBlocker::Overdue { since, until, .. } => {
            let note = match until {
                Some(until) => format!(", still held until {}", time(run, until)),
                None => ", still held".to_owned(),
            };
            Row::new("overdue", with_note(format!("since {}", time(run, since)), note))
        }
        LockBlocker::LockDelay { until } => {
            let text = format!("at {}", time(run, until));
            Row::new("free", with_note(text, " (lock-delay)".to_owned()))
        }
    }
}

/// Returns the row that lists the clients in the lock's queue, if there are any.
fn queue_row(run: &Run, at: Instant) -> Option<Row> {
    let queue = run.report.history.waiters_at(at).filter(|waiter| waiter.in_queue);
    let names: Vec<Html> = queue
        .enumerate()
        .map(|(index, waiter)| {
            let separator = if index > 0 { ", then " } else { "" };
            html! { <>{ separator }{ client_name(run, waiter.client) }</> }
        })
        .collect();
    (!names.is_empty()).then(|| Row::new("next", names.into_iter().collect()))
}

/// Returns the row that compares the granted TTL with the requested one.
fn granted_ttl_row(run: &Run) -> Option<Row> {
    let granted = describe::duration(run.report.history.granted_ttl()?);
    let requested = format!(" (requested {})", describe::duration(run.plan.config().ttl?));
    Some(Row::new("TTL", html! { <>{ granted }<i>{ requested }</i></> }))
}

fn client_section(run: &Run, client: ProcessId, at: Instant) -> Html {
    let run_info = &run.plan.run_info;
    let history = &run.report.history;
    let mut rows = belief_rows(run, client, at);

    let session = history
        .session_at(client, at)
        .map_or("", |state| describe::session(&run_info.errors.session, state));
    if !session.is_empty() {
        rows.push(Row::new("session", html! { session }));
    }
    let activity = describe::activity(run_info, client, history.activity_at(client, at));
    rows.push(Row::new("activity", html! { activity }));

    let heading = html! {
        <>{ badge_icon(Appearance::for_client(client)) }{ describe::heading(run_info, client) }</>
    };
    section(client.index(), heading, rows)
}

/// Returns the rows that say whether a client believes that it holds the lock, and if it is right.
fn belief_rows(run: &Run, client: ProcessId, at: Instant) -> Vec<Row> {
    let history = &run.report.history;
    let Some(belief) = history.belief_at(client, at) else {
        return vec![Row::new("belief", html! { "not the holder" })];
    };
    let truth = match history.wrong_since(belief, at) {
        None => html! { <span class="right">{ " = truth" }</span> },
        Some(since) => html! {
            <span class="wrong">{ format!(" ≠ truth since {}", time(run, since)) }</span>
        },
    };
    let held_token = history.grant(belief.grant).and_then(|grant| grant.token);
    vec![
        Row::new("belief", html! { <>{ "holder" }{ truth }</> }),
        Row::new("token", token(held_token)),
    ]
}

fn resource_section(run: &Run, process: ProcessId, at: Instant) -> Html {
    let run_info = &run.plan.run_info;
    let mut rows = Vec::new();
    if run_info.compares_tokens(process) {
        rows.push(Row::new("highest token", highest_token(run, process, at)));
    }
    rows.push(Row::new("data", html! { <code>{ describe::contents(run, process, at) }</code> }));
    rows.extend(last_operation_row(run, process, at));
    section(process.index(), html! { describe::heading(run_info, process) }, rows)
}

fn highest_token(run: &Run, resource: ProcessId, at: Instant) -> Html {
    let Some(fence) = run.report.history.fence_at(resource, at) else { return token(None) };
    html! {
        <>
            { token(Some(fence.highest)) }
            if fence.since > Instant::ZERO {
                <i>{ format!(" since {}", time(run, fence.since)) }</i>
            }
        </>
    }
}

/// Returns the row with the outcome of the resource's most recent operation, if it has had one.
fn last_operation_row(run: &Run, resource: ProcessId, at: Instant) -> Option<Row> {
    let operation = run.report.history.last_operation_at(resource, at)?;
    // An operation that is decided at the playhead needs no time.
    let is_arriving = operation.decided_at == at;
    let visible_token = operation.token.filter(|_| run.plan.run_info.sees_tokens(resource));
    let (class, outcome) = match operation.outcome {
        Outcome::Accepted => match run.report.harm(operation.record) {
            Some(harm) => ("wrong", format!("accepted, {}", harm.cost)),
            None => ("right", "accepted".to_owned()),
        },
        Outcome::Deduplicated => ("", "duplicate".to_owned()),
        Outcome::Rejected => {
            ("wrong", format!("rejected, {}", operation.reason.map_or("", Reason::keyword)))
        }
    };

    let value = html! {
        <>
            if visible_token.is_some() { { token(visible_token) }{ " " } }
            <span {class}>{ outcome }</span>
            if !is_arriving { <i>{ format!(" at {}", time(run, operation.decided_at)) }</i> }
        </>
    };
    Some(Row::new(if is_arriving { "arriving" } else { "last" }, value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::course::gallery::gallery;
    use leaseline::model::service::System;
    use leaseline::scenario::Document;
    use leaseline_draw::part::render_to_string;
    use serde_json::json;

    fn run(json: &str) -> Shared<Run> {
        let document = Document::parse(json).expect("scenario should parse");
        Shared::new(Run::from_scenario(&document.scenario).expect("scenario should run"))
    }

    fn gallery_run(name: &str) -> Shared<Run> {
        let entry = gallery().iter().find(|entry| entry.name == name);
        run(entry.expect("gallery entry should exist").json)
    }

    const fn millis(millis: u64) -> Instant {
        Instant::from_micros(millis * 1000)
    }

    /// Returns the card's words without markup, separated by single spaces.
    fn text_at(run: &Shared<Run>, at: Instant) -> String {
        let props = StateCardProps {
            run: run.clone(),
            at,
            panels: PanelState::default(),
            dispatch: Callback::noop(),
        };
        let html = render_to_string(props, state_card);
        let text_nodes =
            html.split('<').filter_map(|chunk| chunk.split_once('>')).map(|(_tag, text)| text);
        // `split_whitespace` also splits at no-break spaces.
        let words: Vec<&str> = text_nodes.flat_map(str::split_whitespace).collect();
        words.join(" ")
    }

    #[track_caller]
    fn assert_shows(run: &Shared<Run>, at: Instant, expected: &str) {
        let text = text_at(run, at);
        assert!(text.contains(expected), "{expected:?} is not in: {text}");
    }

    #[test]
    fn shows_stale_belief_at_the_late_write() {
        let run = gallery_run("paused-holder");

        // A's lease expires at 10.5 s, during its pause. B then writes with token 34.
        let late_write = millis(15_300);
        assert_shows(&run, late_write, "State at 15.3 s");
        assert_shows(&run, late_write, "≠ truth since 10.5 s");
        assert_shows(&run, late_write, "highest token 34");
        assert_shows(&run, late_write, "rejected");

        let during_pause = Instant::from_micros(5_149_046);
        assert_shows(&run, during_pause, "State at 5.1 s");
        assert_shows(&run, during_pause, "paused: GC pause");
    }

    #[test]
    fn deleting_the_record_clears_the_newest_token() {
        let json = r#"{
            "leaseline": 1, "title": "", "until": "9s",
            "service": {"first_token": 33},
            "clients": [{"name": "A", "steps": [{"acquire": {}}, {"work": "1s"}, {"release": {}}]}],
            "faults": [{"service": "delete-record", "at": "5s"}]
        }"#;
        let run = run(json);
        assert_shows(&run, millis(4000), "newest token 33");
        assert_shows(&run, millis(6000), "newest token none");
    }

    /// Runs a scenario in which A pauses while it holds the lock, and then B and C request it.
    fn contended_run(system: System) -> Shared<Run> {
        let scenario = json!({
            "leaseline": 1, "title": "", "until": "2m",
            "service": {"system": system.keyword},
            "clients": [
                {
                    "name": "A",
                    "steps": [{"acquire": {}}, {"work": "2m"}],
                    "pauses": [{"at": "1s", "for": "2m"}]
                },
                {"name": "B", "starts": "2s", "steps": [{"acquire": {}}]},
                {"name": "C", "starts": "3s", "steps": [{"acquire": {}}]}
            ]
        });
        run(&scenario.to_string())
    }

    #[test]
    fn shows_unavailability_reason_and_queue() {
        let mut overdue_count = 0;
        let mut delay_count = 0;
        let mut queue_count = 0;
        for system in System::ALL {
            let run = contended_run(*system);
            let history = &run.report.history;
            // An overtime is a period in which a grant is past its expiry, but still held.
            for overtime in history.grants.iter().filter_map(|grant| grant.overtime()) {
                assert_shows(&run, overtime.from, "overdue since");
                overdue_count += 1;
            }
            for delay in &history.lock_delays {
                assert_shows(&run, delay.from, "(lock-delay)");
                delay_count += 1;
            }
            if let [_, second_waiter] = history.waiters[..]
                && second_waiter.in_queue
            {
                assert_shows(&run, second_waiter.range.from, "next B, then C");
                queue_count += 1;
            }
        }

        // Only some lock services reach each state, so make sure that all states were checked.
        assert!(overdue_count > 3, "only {overdue_count} grants were overdue");
        assert!(delay_count > 0, "no lock service had a lock-delay");
        assert!(queue_count > 1, "only {queue_count} lock services had a queue");
    }

    #[test]
    fn external_api_has_no_highest_token() {
        let text = text_at(&gallery_run("external-api"), millis(20_000));
        assert!(!text.contains("highest token"), "{text}");
    }
}
