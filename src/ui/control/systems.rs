//! The card of the lock service, and the same run with every lock service.

use crate::app::{App, Card, Command, Edit, Replay, describe};
use crate::ui::control::sheet;
use crate::ui::panel::{Picture, click, icon, verdict_glyph};
use leaseline::lease::System;
use leaseline::property::Verdict;
use leaseline_draw::part::{keyed, part};
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Density, Folding, Layers, Layout, Orientation, Scene};
use std::rc::Rc;
use yew::prelude::*;

/// What is to be known of the lock service on display. Its text is loaded when the card is there
/// (`www/system-card.js`).
pub(crate) fn about_system(app: &App, act: &Callback<Command>) -> Html {
    if !app.panels.layout.about_system {
        return Html::default();
    }
    let system = app.scenario().service.system;
    let close = app.panels.layout.arrange(|panels| panels.about_system = false);
    let all = app.panels.layout.arrange(|panels| panels.card = Some(Card::Systems));
    html! {
        <section class="system" aria-labelledby="system-title" data-testid="system">
            <div class="card-head">
                <h2 id="system-title">{ system.name }</h2>
                <button type="button" class="plain" aria-label="Close the card" data-testid="close-system"
                    onclick={click(act, close)}>{ icon(Picture::CLOSE) }</button>
            </div>
            <button type="button" class="button" data-testid="every-system" onclick={click(act, all)}>
                { "Same pause, every system" }
            </button>
            <system-card system={system.word}></system-card>
        </section>
    }
}

/// The run on display with every lock service, as far as they have been run.
pub(crate) fn every_system(app: &App, replays: &[Replay], act: &Callback<Command>) -> Html {
    let close = app.panels.layout.arrange(|panels| panels.card = None);
    let now = app.scenario().service.system;
    let left = System::ALL.len() - replays.len();
    let pictures = replays.iter().map(|replay| {
        let props = ReplayProps {
            replay: replay.clone(),
            is_current: replay.system == now,
            act: act.clone(),
            close: close.clone(),
        };
        keyed(replay.system.word, props, picture)
    });
    let inside = html! {
        <>
            <p>{ "The same clients and the same pauses. What differs is how each system ends a lease, who gets it next and what a client hears of it." }</p>
            <ul class="replays" data-testid="replays" data-left={left.to_string()}>{ for pictures }</ul>
            if left > 0 { <p role="status">{ format!("{left} more to run…") }</p> }
        </>
    };
    sheet("Same pause, every system", "systems", act, close.clone(), inside)
}

#[derive(PartialEq)]
struct ReplayProps {
    replay: Replay,
    is_current: bool,
    act: Callback<Command>,
    close: Command,
}

fn picture(props: &ReplayProps) -> Html {
    let ReplayProps { replay, is_current, act, close } = props;
    let Replay { system, scenario, run } = replay;
    let choose = (!is_current).then(|| {
        let (act, close) = (act.clone(), close.clone());
        let edit = Edit::Whole(scenario.clone(), format!("The lock service is {}", system.name));
        Callback::from(move |_: MouseEvent| {
            act.emit(Command::Edit(edit.clone()));
            act.emit(close.clone());
        })
    });
    let ttl = run.as_ref().ok().and_then(|run| run.plan.ttl);
    let (said, verdict, drawing) = match run {
        Ok(run) => {
            let report = &run.report;
            let scene = Scene::new(run, &SMALL);
            let drawing = TimelineProps::picture(Rc::new(scene), format!("replay-{}", system.word));
            let said = describe::capitalized(&describe::typeset(&report.sentence));
            (said, Some(report.verdict), part(drawing, timeline))
        }
        Err(why) => (why.clone(), None, Html::default()),
    };
    html! {
        <li class={classes!(is_current.then_some("current"))} data-testid={format!("replay-{}", system.word)}
            data-verdict={verdict.map(Verdict::word)}>
            <div class="row">
                <h3>{ system.name }</h3>
                if let Some(ttl) = ttl { <span class="default">{ format!("TTL {}", describe::duration(ttl)) }</span> }
                if let Some(onclick) = choose {
                    <button type="button" class="button" {onclick} aria-label={format!("Show the run with {}", system.name)}>{ "Show" }</button>
                } else {
                    <span class="default">{ "on display" }</span>
                }
            </div>
            <p class="row">{ for verdict.map(|it| verdict_glyph(it, 16)) }<span>{ said }</span></p>
            <div class="stage">{ drawing }</div>
        </li>
    }
}

/// As little as shows who holds the lock, who is paused and what storage does.
const SMALL: Layout = Layout {
    width: 520,
    orientation: Orientation::Horizontal,
    density: Density::Min,
    low: false,
    range: None,
    collapse: false,
    length: None,
    layers: Layers { tokens: true, beliefs: true, remarks: false, folds: Folding::Refusals },
};
