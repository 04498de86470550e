//! The state of each process at the playhead.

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
    let run = &props.run;
    let open = props.panels.clocks;
    let onclick = click(&props.dispatch, props.panels.update(|panels| panels.clocks = !open));
    let run_info = &run.plan.run_info;
    html! {
        <section class="card state-card" aria-labelledby="state-title" data-testid="state">
            <h2 id="state-title">{ format!("State at {}", props.run.plan.run_info.time.instant(props.at)) }</h2>
            <div class="state-parts">
                { service(run, props.at) }
                { for run_info.clients().map(|id| client(run, id, props.at)) }
                { for run_info.resources().map(|id| resource(run, id, props.at)) }
            </div>
            <h3 class="clocks-title">
                <button type="button" class="plain" data-testid="open-clocks" {onclick}
                    aria-expanded={if open { "true" } else { "false" }}>
                    <span class="angle" aria-hidden="true" />{ "Clock readings" }
                </button>
            </h3>
            if open { { clocks(run, props.at) } }
        </section>
    }
}

/// Renders each process's monotonic and wall clocks with their offsets from true time.
fn clocks(run: &Run, at: Instant) -> Html {
    let cell = |reading: LocalTime| {
        let (text, offset) = describe::clock_reading(reading, at);
        html! { <td>{ text }if let Some(offset) = offset { <i class="wrong">{ offset }</i> }</td> }
    };
    let run_info = &run.plan.run_info;
    let setup = &run.plan.kernel;
    let records = &run.trace.records;
    let rows = (0..setup.processes.len()).map(|index| {
        let process = ProcessId(index as u8);
        let now = readings_at(setup, records, process, at);
        html! {
            <tr key={index} data-testid={format!("clock-{}", run_info.name(process))}>
                <th scope="row">{ describe::heading(run_info, process) }</th>
                { cell(now.monotonic) }
                { cell(now.wall) }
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

fn section(key: usize, heading: Html, rows: Vec<(&'static str, Html)>) -> Html {
    html! {
        <div {key}>
            <h3>{ heading }</h3>
            <dl>
                { for rows.into_iter().map(|(term, value)| html! {
                    <><dt>{ term }</dt><dd>{ value }</dd></>
                }) }
            </dl>
        </div>
    }
}

fn token(token: Option<FencingToken>) -> Html {
    match token {
        Some(token) => html! { <span class="token">{ token.to_string() }</span> },
        None => html! { <i>{ "none" }</i> },
    }
}

fn name(run: &Run, client: ProcessId) -> Html {
    html! {
        <>{ badge_icon(Appearance::for_client(client)) }{ run.plan.run_info.name(client) }</>
    }
}

fn service(run: &Run, at: Instant) -> Html {
    let history = &run.report.history;
    let newest_token = history.service_at(at).newest_token;
    let mut rows = match history.holder_at(at) {
        Some(grant) => vec![("holder", name(run, grant.client)), ("token", token(grant.token))],
        None => {
            vec![("holder", html! { <i>{ "nobody" }</i> }), ("newest token", token(newest_token))]
        }
    };
    rows.extend(history.blocker_at(at).map(|reason| unavailable_row(run, reason, at)));
    let queue = history.waiters_at(at).filter(|waiter| waiter.in_queue);
    let names = queue.enumerate().map(|(index, waiter)| {
        let separator = if index > 0 { ", then " } else { "" };
        html! { <>{ separator }{ name(run, waiter.client) }</> }
    });
    let names: Vec<Html> = names.collect();
    if !names.is_empty() {
        rows.push(("next", names.into_iter().collect()));
    }
    if let Some((granted, requested)) = history.granted_ttl().zip(run.plan.config().ttl) {
        let requested = format!(" (requested {})", describe::duration(requested));
        rows.push(("TTL", html! { <>{ describe::duration(granted) }<i>{ requested }</i></> }));
    }
    section(usize::MAX, html! { describe::service_heading(&run.plan.run_info) }, rows)
}

/// Returns the row that explains why the lock is unavailable and until when.
fn unavailable_row(run: &Run, reason: LockBlocker, at: Instant) -> (&'static str, Html) {
    match reason {
        LockBlocker::Held { until: None, .. } => ("expires", html! { "never" }),
        LockBlocker::Held { until: Some(until), .. } => {
            let remaining = format!(" in {}", describe::duration(until.since(at)));
            (
                "expires",
                html! { <>{ run.plan.run_info.time.instant(until) }<i>{ remaining }</i></> },
            )
        }
        LockBlocker::Overdue { since, until, .. } => {
            let until = until.map_or(String::new(), |at| {
                format!(" until {}", run.plan.run_info.time.instant(at))
            });
            let held = format!(", still held{until}");
            (
                "overdue",
                html! { <>{ format!("since {}", run.plan.run_info.time.instant(since)) }<i>{ held }</i></> },
            )
        }
        LockBlocker::LockDelay { until } => (
            "free",
            html! { <>{ format!("at {}", run.plan.run_info.time.instant(until)) }<i>{ " (lock-delay)" }</i></> },
        ),
    }
}

fn client(run: &Run, client: ProcessId, at: Instant) -> Html {
    let run_info = &run.plan.run_info;
    let history = &run.report.history;
    let mut rows = match history.belief_at(client, at) {
        Some(belief) => {
            let truth = match history.wrong_since(belief, at) {
                None => html! { <span class="right">{ " = truth" }</span> },
                Some(since) => html! {
                    <span class="wrong">{ format!(" ≠ truth since {}", run.plan.run_info.time.instant(since)) }</span>
                },
            };
            vec![
                ("belief", html! { <>{ "holder" }{ truth }</> }),
                ("token", token(history.grant(belief.grant).and_then(|grant| grant.token))),
            ]
        }
        None => vec![("belief", html! { "not the holder" })],
    };
    let session = history.session_at(client, at);
    let session = session.map_or("", |state| describe::session(&run_info.errors.session, state));
    if !session.is_empty() {
        rows.push(("session", html! { session }));
    }
    let activity = describe::activity(run_info, client, history.activity_at(client, at));
    rows.push(("activity", html! { activity }));
    let heading = html! {
        <>{ badge_icon(Appearance::for_client(client)) }{ describe::heading(run_info, client) }</>
    };
    section(client.index(), heading, rows)
}

fn resource(run: &Run, process: ProcessId, at: Instant) -> Html {
    let run_info = &run.plan.run_info;
    let history = &run.report.history;
    let mut rows = Vec::new();
    if run_info.compares_tokens(process) {
        let highest = match history.fence_at(process, at) {
            Some(fence) => html! {
                <>
                    { token(Some(fence.highest)) }
                    if fence.since > Instant::ZERO {
                        <i>{ format!(" since {}", run.plan.run_info.time.instant(fence.since)) }</i>
                    }
                </>
            },
            None => token(None),
        };
        rows.push(("highest token", highest));
    }
    rows.push(("data", html! { <code>{ describe::contents(run, process, at) }</code> }));
    if let Some(operation) = history.last_operation_at(process, at) {
        let decided_at = operation.decided_at;
        let visible_token = operation.token.filter(|_| run_info.sees_tokens(process));
        let term = if decided_at == at { "arriving" } else { "last" };
        let (class, outcome) = match (operation.outcome, operation.reason) {
            (Outcome::Accepted, _) => match run.report.harm(operation.record) {
                Some(harm) => ("wrong", format!("accepted, {}", harm.cost)),
                None => ("right", "accepted".to_owned()),
            },
            (Outcome::Deduplicated, _) => ("", "duplicate".to_owned()),
            (Outcome::Rejected, reason) => {
                ("wrong", format!("rejected, {}", reason.map_or("", Reason::keyword)))
            }
        };
        rows.push((
            term,
            html! {
                <>
                    if visible_token.is_some() { { token(visible_token) }{ " " } }
                    <span {class}>{ outcome }</span>
                    if decided_at != at { <i>{ format!(" at {}", run.plan.run_info.time.instant(decided_at)) }</i> }
                </>
            },
        ));
    }
    section(process.index(), html! { describe::heading(run_info, process) }, rows)
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::model::service::System;
    use leaseline::scenario::Document;
    use leaseline_draw::part::render_to_string;

    /// Returns the card's text without markup.
    fn text_at(json: &str, micros: u64) -> String {
        let document = Document::parse(json).expect("scenario should parse");
        let props = StateCardProps {
            run: Shared::new(Run::from_scenario(&document.scenario).expect("scenario should run")),
            at: Instant::from_micros(micros),
            panels: PanelState::default(),
            dispatch: Callback::noop(),
        };
        let html = render_to_string(props, state_card);
        let texts = html.split('<').filter_map(|part| part.split_once('>'));
        let texts: Vec<&str> =
            texts.map(|(_, text)| text).filter(|text| !text.is_empty()).collect();
        let text = texts.join(" ").replace('\u{a0}', " ");
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    fn gallery(name: &str) -> &'static str {
        leaseline::course::gallery::gallery()
            .iter()
            .find(|entry| entry.name == name)
            .expect("gallery entry should exist")
            .json
    }

    #[test]
    fn shows_stale_belief_at_the_late_write() {
        let text = text_at(gallery("paused-holder"), 15_300_000);
        for expected in ["State at 15.3 s", "≠ truth since 10.5 s", "highest token 34", "rejected"]
        {
            assert!(text.contains(expected), "{expected}: {text}");
        }
        let text = text_at(gallery("paused-holder"), 5_149_046);
        assert!(text.contains("State at 5.1 s") && text.contains("paused: GC pause"), "{text}");
    }

    #[test]
    fn deleting_the_record_clears_the_newest_token() {
        let json = r#"{"leaseline":1,"title":"","until":"9s","service":{"first_token":33},
            "clients":[{"name":"A","steps":[{"acquire":{}},{"work":"1s"},{"release":{}}]}],
            "faults":[{"service":"delete-record","at":"5s"}]}"#;
        assert!(text_at(json, 4_000_000).contains("newest token 33"));
        assert!(text_at(json, 6_000_000).contains("newest token none"));
    }

    #[test]
    fn shows_unavailability_reason_and_queue() {
        let mut overdue = 0;
        let mut delayed = 0;
        let mut queued = 0;
        for system in System::ALL {
            let json = format!(
                r#"{{"leaseline":1,"title":"","until":"2m","service":{{"system":"{}"}},"clients":[
                {{"name":"A","steps":[{{"acquire":{{}}}},{{"work":"2m"}}],"pauses":[{{"at":"1s","for":"2m"}}]}},
                {{"name":"B","starts":"2s","steps":[{{"acquire":{{}}}}]}},
                {{"name":"C","starts":"3s","steps":[{{"acquire":{{}}}}]}}]}}"#,
                system.keyword
            );
            let document = Document::parse(&json).expect("scenario should parse");
            let history = &Run::from_scenario(&document.scenario)
                .expect("scenario should run")
                .report
                .history;
            let assert_shows = |at: Instant, expected: &str| {
                let text = text_at(&json, at.micros());
                assert!(text.contains(expected), "{}: {text}", system.keyword);
                1
            };
            let overtimes = history.grants.iter().filter_map(|grant| grant.overtime());
            overdue +=
                overtimes.map(|overtime| assert_shows(overtime.from, "overdue since")).sum::<u32>();
            let delays = history.lock_delays.iter();
            delayed += delays.map(|delay| assert_shows(delay.from, "(lock-delay)")).sum::<u32>();
            if let [_, c] = history.waiters[..]
                && c.in_queue
            {
                queued += assert_shows(c.range.from, "next B, then C");
            }
        }
        assert!(overdue > 3 && delayed > 0 && queued > 1, "{overdue}, {delayed}, {queued}");
    }

    #[test]
    fn external_api_has_no_highest_token() {
        let text = text_at(gallery("external-api"), 20_000_000);
        assert!(!text.contains("highest token"), "{text}");
    }
}
