//! Who knows what at the playhead.

use crate::app::{Command, PanelState, Run, describe};
use crate::ui::panel::click;
use leaseline::id::{FencingToken, ProcessId};
use leaseline::kernel::readings_at;
use leaseline::protocol::{Outcome, Reason};
use leaseline::time::{Instant, LocalTime};
use leaseline::trace::history::NotFree;
use leaseline_draw::Shared;
use leaseline_draw::render::badge_icon;
use leaseline_draw::view::Look;
use yew::prelude::*;

/// Properties of [`state_card`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct StateCardProps {
    pub run: Shared<Run>,
    pub at: Instant,
    pub panels: PanelState,
    pub act: Callback<Command>,
}

/// The lock service, each client, each resource: what it knows at that instant.
pub(crate) fn state_card(props: &StateCardProps) -> Html {
    let run = &props.run;
    let open = props.panels.clocks;
    let onclick = click(&props.act, props.panels.arrange(|panels| panels.clocks = !open));
    let run_info = &run.plan.run_info;
    html! {
        <section class="card state-card" aria-labelledby="state-title" data-testid="state">
            <h2 id="state-title">{ format!("State at {}", props.run.plan.run_info.time.instant(props.at)) }</h2>
            <div class="state-parts">
                { service(run, props.at) }
                { for run_info.clients().map(|it| client(run, it, props.at)) }
                { for run_info.resources().map(|it| resource(run, it, props.at)) }
            </div>
            <h3 class="clocks-title">
                <button type="button" class="plain" data-testid="open-clocks" {onclick}
                    aria-expanded={if open { "true" } else { "false" }}>
                    <span class="angle" aria-hidden="true" />{ "What each clock shows" }
                </button>
            </h3>
            if open { { clocks(run, props.at) } }
        </section>
    }
}

/// Both clocks of every process, beside true time.
fn clocks(run: &Run, at: Instant) -> Html {
    let cell = |shows: LocalTime| {
        let (text, off) = describe::reading(shows, at);
        html! { <td>{ text }if let Some(off) = off { <i class="wrong">{ off }</i> }</td> }
    };
    let (run_info, setup, records) = (&run.plan.run_info, &run.plan.kernel, &run.trace.records);
    let rows = (0..setup.processes.len()).map(|place| {
        let process = ProcessId(place as u8);
        let now = readings_at(setup, records, process, at);
        html! {
            <tr key={place} data-testid={format!("clock-{}", run_info.name(process))}>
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
                <th scope="col">{ "Time of day" }</th>
            </tr></thead>
            <tbody>{ for rows }</tbody>
        </table>
    }
}

fn part(key: usize, heading: Html, rows: Vec<(&'static str, Html)>) -> Html {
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
        <>{ badge_icon(Look::of(client)) }{ run.plan.run_info.name(client) }</>
    }
}

fn service(run: &Run, at: Instant) -> Html {
    let history = &run.report.history;
    let newest = history.service_at(at).newest_token;
    let mut rows = match history.holder_at(at) {
        Some(grant) => vec![("holder", name(run, grant.client)), ("token", token(grant.token))],
        None => vec![("holder", html! { <i>{ "nobody" }</i> }), ("newest token", token(newest))],
    };
    rows.extend(history.not_free_at(at).map(|why| not_free(run, why, at)));
    let line = history.waiters_at(at).filter(|waiter| waiter.in_line);
    let names = line.enumerate().map(|(place, waiter)| {
        let then = if place > 0 { ", then " } else { "" };
        html! { <>{ then }{ name(run, waiter.client) }</> }
    });
    let names: Vec<Html> = names.collect();
    if !names.is_empty() {
        rows.push(("next", names.into_iter().collect()));
    }
    if let Some((given, asked)) = history.ttl_given().zip(run.plan.config().ttl) {
        let asked = format!(" (asked for {})", describe::duration(asked));
        rows.push(("TTL", html! { <>{ describe::duration(given) }<i>{ asked }</i></> }));
    }
    part(usize::MAX, html! { describe::service_heading(&run.plan.run_info) }, rows)
}

/// Until when the lock is not free, and why.
fn not_free(run: &Run, why: NotFree, at: Instant) -> (&'static str, Html) {
    match why {
        NotFree::Held { until: None, .. } => ("expires", html! { "never" }),
        NotFree::Held { until: Some(until), .. } => {
            let left = format!(" in {}", describe::duration(until.since(at)));
            ("expires", html! { <>{ run.plan.run_info.time.instant(until) }<i>{ left }</i></> })
        }
        NotFree::Overdue { since, until, .. } => {
            let until = until.map_or(String::new(), |at| {
                format!(" until {}", run.plan.run_info.time.instant(at))
            });
            let held = format!(", still held{until}");
            (
                "TTL over",
                html! { <>{ format!("since {}", run.plan.run_info.time.instant(since)) }<i>{ held }</i></> },
            )
        }
        NotFree::LockDelay { until } => (
            "free",
            html! { <>{ format!("from {} on", run.plan.run_info.time.instant(until)) }<i>{ " (lock-delay)" }</i></> },
        ),
    }
}

fn client(run: &Run, client: ProcessId, at: Instant) -> Html {
    let (run_info, history) = (&run.plan.run_info, &run.report.history);
    let mut rows = match history.belief_at(client, at) {
        Some(belief) => {
            let truth = match history.wrong_since(belief, at) {
                None => html! { <span class="right">{ " = truth" }</span> },
                Some(since) => html! {
                    <span class="wrong">{ format!(" ≠ truth since {}", run.plan.run_info.time.instant(since)) }</span>
                },
            };
            vec![
                ("believes it holds", html! { <>{ "yes" }{ truth }</> }),
                ("token", token(history.grant(belief.grant).and_then(|grant| grant.token))),
            ]
        }
        None => vec![("believes it holds", html! { "no" })],
    };
    let session = history.session_at(client, at);
    let session = session.map_or("", |state| describe::session(&run_info.errors.session, state));
    if !session.is_empty() {
        rows.push(("session", html! { session }));
    }
    let doing = describe::activity(run_info, client, history.activity_at(client, at));
    rows.push(("doing", html! { doing }));
    let heading = html! {
        <>{ badge_icon(Look::of(client)) }{ describe::heading(run_info, client) }</>
    };
    part(client.index(), heading, rows)
}

fn resource(run: &Run, process: ProcessId, at: Instant) -> Html {
    let (run_info, history) = (&run.plan.run_info, &run.report.history);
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
    let data = history.data_at(process, at);
    rows.push(("data", html! { <code>{ describe::list_of_texts(&data) }</code> }));
    if let Some(operation) = history.last_operation_at(process, at) {
        let when = operation.decided;
        let shown = operation.token.filter(|_| run_info.sees_tokens(process));
        let term = if when == at { "arriving" } else { "last" };
        let (class, what) = match (operation.outcome, operation.reason) {
            (Outcome::Accepted, _) => ("right", "accepted".to_owned()),
            (Outcome::Deduplicated, _) => ("", "a repetition".to_owned()),
            (Outcome::Rejected, why) => {
                ("wrong", format!("refused, {}", why.map_or("", Reason::word)))
            }
        };
        rows.push((
            term,
            html! {
                <>
                    if shown.is_some() { { token(shown) }{ " " } }
                    <span {class}>{ what }</span>
                    if when != at { <i>{ format!(" at {}", run.plan.run_info.time.instant(when)) }</i> }
                </>
            },
        ));
    }
    part(process.index(), html! { describe::heading(run_info, process) }, rows)
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::lease::System;
    use leaseline::scenario::Document;
    use leaseline_draw::part::text_of;

    /// What the card says, without its markup.
    fn text_at(json: &str, micros: u64) -> String {
        let document = Document::parse(json).expect("it is valid");
        let props = StateCardProps {
            run: Shared::new(Run::of(&document.scenario).expect("it runs")),
            at: Instant::from_micros(micros),
            panels: PanelState::default(),
            act: Callback::noop(),
        };
        let html = text_of(props, state_card);
        let texts = html.split('<').filter_map(|part| part.split_once('>'));
        let texts: Vec<&str> =
            texts.map(|(_, text)| text).filter(|text| !text.is_empty()).collect();
        let text = texts.join(" ").replace('\u{a0}', " ");
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    fn gallery(name: &str) -> &'static str {
        leaseline::scenario::gallery()
            .iter()
            .find(|entry| entry.name == name)
            .expect("it exists")
            .json
    }

    #[test]
    fn at_the_late_write_the_card_says_who_is_wrong() {
        let text = text_at(gallery("paused-holder"), 15_300_000);
        for part in ["State at 15.3 s", "≠ truth since 10.5 s", "highest token 34", "refused"] {
            assert!(text.contains(part), "{part}: {text}");
        }
        let text = text_at(gallery("paused-holder"), 5_149_046);
        assert!(text.contains("State at 5.1 s") && text.contains("frozen: GC pause"), "{text}");
    }

    #[test]
    fn the_newest_token_is_forgotten_with_the_record() {
        let json = r#"{"leaseline":1,"title":"","until":"9s","service":{"first_token":33},
            "clients":[{"name":"A","steps":[{"acquire":{}},{"work":"1s"},{"release":{}}]}],
            "faults":[{"service":"delete-record","at":"5s"}]}"#;
        assert!(text_at(json, 4_000_000).contains("newest token 33"));
        assert!(text_at(json, 6_000_000).contains("newest token none"));
    }

    #[test]
    fn the_card_says_why_a_lock_is_not_free_and_who_is_next() {
        let (mut overdue, mut delayed, mut in_line) = (0, 0, 0);
        for system in System::ALL {
            let json = format!(
                r#"{{"leaseline":1,"title":"","until":"2m","service":{{"system":"{}"}},"clients":[
                {{"name":"A","steps":[{{"acquire":{{}}}},{{"work":"2m"}}],"pauses":[{{"at":"1s","for":"2m"}}]}},
                {{"name":"B","starts":"2s","steps":[{{"acquire":{{}}}}]}},
                {{"name":"C","starts":"3s","steps":[{{"acquire":{{}}}}]}}]}}"#,
                system.word
            );
            let document = Document::parse(&json).expect("it is valid");
            let history = &Run::of(&document.scenario).expect("it runs").report.history;
            let says = |at: Instant, part: &str| {
                let text = text_at(&json, at.micros());
                assert!(text.contains(part), "{}: {text}", system.word);
                1
            };
            let late = history.grants.iter().filter_map(|grant| grant.overtime());
            overdue += late.map(|over| says(over.from, "TTL over since")).sum::<u32>();
            let delays = history.lock_delays.iter();
            delayed += delays.map(|delay| says(delay.from, "(lock-delay)")).sum::<u32>();
            if let [_, c] = history.waiters[..]
                && c.in_line
            {
                in_line += says(c.range.from, "next B, then C");
            }
        }
        assert!(overdue > 3 && delayed > 0 && in_line > 1, "{overdue}, {delayed}, {in_line}");
    }

    #[test]
    fn an_outside_api_has_no_highest_token() {
        let text = text_at(gallery("external-api"), 20_000_000);
        assert!(!text.contains("highest token"), "{text}");
    }
}
