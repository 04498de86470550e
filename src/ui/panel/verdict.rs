//! The verdict, and the causal chain behind it.

use crate::app::{Command, Run, Shown, describe};
use crate::ui::panel::button::show_record;
use crate::ui::panel::verdict_glyph;
use leaseline::property::Verdict;
use leaseline::time::{Duration, Instant};
use leaseline_draw::Shared;
use yew::prelude::*;

/// What happened, in one sentence with its sign.
pub(crate) fn verdict(run: &Shared<Run>) -> Html {
    sentence(run, Some(verdict_glyph(run.report.verdict, 28)))
}

/// What happened, in one sentence, and for how long nobody could work.
pub(crate) fn outcome(run: &Shared<Run>) -> Html {
    let idle = run.report.metrics.longest_unavailable;
    // A leader without a majority may still answer reads from its lease.
    let who = match run.report.history.group {
        Some(_) => "No leader heard from a majority",
        None => "Nobody could work",
    };
    html! {
        <>
            { sentence(run, None) }
            if idle > Duration::ZERO {
                <p class="idle">{ format!("{who} for {}", describe::duration(idle)) }</p>
            }
        </>
    }
}

fn sentence(run: &Shared<Run>, glyph: Option<Html>) -> Html {
    let report = &run.report;
    let text = describe::capitalized(&describe::typeset(&report.sentence));
    // The first clause says what happened, the rest why.
    let (what, why) = text.split_at(first_clause(&text));
    html! {
        <h2 class={classes!("verdict", report.verdict.word())} data-testid="verdict"
            data-verdict={report.verdict.word()}>
            { for glyph }
            <span><b>{ what }</b>{ why }</span>
        </h2>
    }
}

/// Where the first clause of a sentence ends; a quoted text may have commas of its own.
fn first_clause(text: &str) -> usize {
    let mut quoted = false;
    for (at, letter) in text.char_indices() {
        match letter {
            '“' => quoted = true,
            '”' => quoted = false,
            ',' if !quoted && text[at..].starts_with(", ") => return at + 1,
            _ => {}
        }
    }
    text.len()
}

/// What [`why`] shows.
#[derive(Clone, PartialEq)]
pub(crate) struct WhyProps {
    pub shown: Shared<Shown>,
    /// The last link that the playhead has reached.
    pub current: Option<usize>,
    /// Whether the run is being played. What comes later is then hidden.
    pub playing: bool,
    pub act: Callback<Command>,
}

/// The causal chain. A click on a sentence moves the playhead to its event.
pub(crate) fn why(props: &WhyProps) -> Html {
    let (shown, run) = (&props.shown, props.shown.run());
    let n_shown = if props.playing { props.current.map_or(0, |it| it + 1) } else { usize::MAX };
    let links = run.report.chain.iter().enumerate().take(n_shown).map(|(place, link)| {
        let onclick = show_record(&props.act, link.at, Some(link.record));
        let current = props.current == Some(place);
        html! {
            <li key={place} class={classes!(current.then_some("current"))}>
                <button type="button" {onclick} aria-current={current.then_some("step")}>
                    <span class="number">{ place + 1 }</span>
                    <span class="time">{ run.plan.run_info.time.instant(link.at) }</span>
                    <span>{ describe::without_time(&link.sentence, link.at, run.plan.run_info.time) }</span>
                </button>
            </li>
        }
    });
    if props.playing {
        return html! { <ol class="chain">{ for links }</ol> };
    }
    html! {
        <>
            <ol class="chain">{ for links }</ol>
            <dl class="data">{ for data(run) }</dl>
            if let Some(why) = shown.why_no_fencing() {
                <p class="other-run" data-testid="no-fencing"><span>{ why }</span></p>
            }
        </>
    }
}

/// What each resource holds at the end.
fn data(run: &Run) -> impl Iterator<Item = Html> + '_ {
    let run_info = &run.plan.run_info;
    run_info.resources().map(|resource| {
        let name = run_info.name(resource);
        let data = run.report.history.data_at(resource, Instant::MAX);
        html! {
            <div key={name}>
                <dt>{ format!("{} at the end", describe::capitalized(name)) }</dt>
                <dd><code data-testid={format!("{name}-data")}>{ describe::list_of_texts(&data) }</code></dd>
            </div>
        }
    })
}

/// What another run of the scenario came to, in a sentence.
pub(crate) fn other_run(condition: &str, testid: &'static str, other: &Run) -> Html {
    // Where no read is answered, nothing is wrong, and nothing works.
    let reads = other.report.history.group.iter().flat_map(|group| group.reads());
    let is_silent = reads.map(|read| read.answered.is_none()).reduce(|all, one| all && one);
    let verdict = match other.report.verdict {
        Verdict::Safe if is_silent == Some(true) => Verdict::Degraded,
        verdict => verdict,
    };
    let meaning = match verdict {
        Verdict::Safe => "No harm",
        Verdict::Degraded => "No harm, but somebody could not work",
        Verdict::Violated => "Harm",
    };
    html! {
        <p class="other-run" data-testid={testid}>
            <span role="img" aria-label={meaning}>{ verdict_glyph(verdict, 16) }</span>
            <span>
                <b>{ condition }{ ":" }</b>
                { " " }{ describe::typeset(&other.report.sentence) }
            </span>
        </p>
    }
}
